--
-- PostgreSQL database dump
--


-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: audit_days(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.audit_days() RETURNS double precision
    LANGUAGE sql IMMUTABLE
    AS $$SELECT NULL::float$$;


--
-- Name: audit_ended(text, bigint, timestamp with time zone, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.audit_ended(own text, since bigint, border timestamp with time zone, most bigint) RETURNS SETOF bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    DECLARE
        old bigint[];
    BEGIN
        -- The argument has the exact type, so that no overloaded function is a better match.
        IF NOT public.audit_is_ours('public.audit'::regclass::oid) THEN
            IF public.audit_days() IS NULL THEN
                RAISE EXCEPTION 'migrate was run without AUDIT_RETENTION_DAYS';
            END IF;
            border := least(border, now() - make_interval(secs => public.audit_days() * 86400));
        END IF;
        SELECT array_agg(id) INTO old FROM (
            SELECT id, at FROM public.audit WHERE component = own AND id > since ORDER BY id LIMIT most
        ) AS first WHERE at < border;
        UPDATE public.audit SET action = '[forgotten]' WHERE id = ANY (old);
        RETURN QUERY DELETE FROM public.audit WHERE id = ANY (old) RETURNING id;
    END $$;


--
-- Name: audit_is_append_only(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.audit_is_append_only() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ BEGIN
        IF TG_OP = 'DELETE' THEN
            IF OLD.action = '[forgotten]' THEN RETURN OLD; END IF;
        ELSIF TG_OP = 'UPDATE' THEN
            IF (NEW.id, NEW.component, NEW.at) = (OLD.id, OLD.component, OLD.at)
                AND NEW.action IN (OLD.action, '[forgotten]')
                AND NEW.actor IN (OLD.actor, '[forgotten]')
                AND (NEW.parameters::text = OLD.parameters::text
                    OR strpos(NEW.parameters::text, '[forgotten]') > 0)
            THEN RETURN NEW; END IF;
        END IF;
        RAISE EXCEPTION 'the table audit is append-only';
    END $$;


--
-- Name: audit_is_logged(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.audit_is_logged() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ BEGIN
        IF NOT public.audit_is_ours(TG_RELID) THEN
            NEW.at := clock_timestamp();
            NEW.id := nextval(pg_get_serial_sequence(TG_RELID::regclass::text, 'id'));
        END IF;
        RAISE LOG 'audit of %: % (%): % %',
            NEW.component, NEW.actor, NEW.os_user, NEW.action, NEW.parameters;
        RETURN NEW;
    END $$;


--
-- Name: audit_is_ours(oid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.audit_is_ours(audit oid) RETURNS boolean
    LANGUAGE sql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
        SELECT pg_has_role(session_user, relowner, 'MEMBER')
        FROM pg_class WHERE oid = $1
    $_$;


--
-- Name: audit_masked(bigint, json); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.audit_masked(entry bigint, masked json) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$ BEGIN
        UPDATE public.audit SET parameters = masked WHERE id = entry;
        INSERT INTO public.audit (component, at, actor, action, parameters)
        SELECT component, clock_timestamp(), session_user, 'mask', json_build_object('entry', id)
        FROM public.audit WHERE id = entry;
    END $$;


--
-- Name: write_copy(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.write_copy() RETURNS trigger
    LANGUAGE plpgsql
    AS $$ BEGIN INSERT INTO copies VALUES (NEW.id, NEW.balance) ON CONFLICT (card_id) DO UPDATE SET balance = NEW.balance; RETURN NULL; END $$;


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: alembic_version; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.alembic_version (
    version_num character varying(32) NOT NULL
);


--
-- Name: alembic_version_shop; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.alembic_version_shop (
    version_num character varying(32) NOT NULL
);


--
-- Name: audit; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.audit (
    id bigint NOT NULL,
    component text NOT NULL,
    at timestamp with time zone NOT NULL,
    actor text NOT NULL,
    action text NOT NULL,
    parameters json NOT NULL,
    os_user text
);


--
-- Name: audit_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.audit_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: audit_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.audit_id_seq OWNED BY public.audit.id;


--
-- Name: balances; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.balances (
    event_id uuid NOT NULL,
    balance bigint NOT NULL
);


--
-- Name: cards; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.cards (
    id bigint NOT NULL,
    balance bigint NOT NULL,
    validity interval NOT NULL,
    details text NOT NULL,
    version integer NOT NULL,
    CONSTRAINT ck_cards_version_is_positive CHECK ((version > 0))
);


--
-- Name: copies; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.copies (
    card_id bigint NOT NULL,
    balance bigint NOT NULL
);


--
-- Name: copies_card_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.copies_card_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: copies_card_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.copies_card_id_seq OWNED BY public.copies.card_id;


--
-- Name: dead_letter_groups; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.dead_letter_groups (
    component text NOT NULL,
    fingerprint text NOT NULL,
    note text,
    owner text,
    on_hold boolean DEFAULT false NOT NULL,
    held_until timestamp with time zone,
    held_count integer
);


--
-- Name: dead_letters; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.dead_letters (
    id bigint NOT NULL,
    component text NOT NULL,
    kind text NOT NULL,
    reason text NOT NULL,
    command_id uuid,
    type text,
    errors json NOT NULL,
    traceback text,
    attempts json NOT NULL,
    body bytea NOT NULL,
    body_bytes integer NOT NULL,
    properties json NOT NULL,
    died_at timestamp with time zone NOT NULL,
    fingerprint text
);


--
-- Name: dead_letters_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.dead_letters_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: dead_letters_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.dead_letters_id_seq OWNED BY public.dead_letters.id;


--
-- Name: further_subjects; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.further_subjects (
    id bigint NOT NULL,
    component text NOT NULL,
    command_id uuid NOT NULL,
    subject_type text NOT NULL COLLATE pg_catalog."C",
    subject_id text NOT NULL COLLATE pg_catalog."C",
    recorded_at timestamp with time zone NOT NULL
);


--
-- Name: further_subjects_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.further_subjects_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: further_subjects_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.further_subjects_id_seq OWNED BY public.further_subjects.id;


--
-- Name: inbox; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.inbox (
    component text NOT NULL,
    command_id uuid NOT NULL,
    digest text NOT NULL,
    status text NOT NULL,
    attempt integer NOT NULL,
    outcome json,
    recorded_at timestamp with time zone NOT NULL,
    type text,
    subject_type text COLLATE pg_catalog."C",
    subject_id text COLLATE pg_catalog."C",
    CONSTRAINT ck_inbox_status CHECK ((status = ANY (ARRAY['applied'::text, 'rejected'::text, 'failed'::text, 'retrying'::text])))
);
ALTER TABLE ONLY public.inbox ALTER COLUMN outcome SET STORAGE EXTERNAL;


--
-- Name: incoming_commands; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.incoming_commands (
    id bigint NOT NULL,
    component text NOT NULL,
    type text NOT NULL,
    body text NOT NULL,
    headers text,
    sent_at timestamp with time zone DEFAULT now() NOT NULL,
    deliveries integer DEFAULT 0 NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='5000', autovacuum_vacuum_cost_delay='0');


--
-- Name: incoming_commands_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.incoming_commands ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.incoming_commands_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: operation_commands; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.operation_commands (
    operation_id bigint NOT NULL,
    command_id uuid NOT NULL,
    fingerprint text NOT NULL
);


--
-- Name: operations; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.operations (
    id bigint NOT NULL,
    component text NOT NULL,
    actor text NOT NULL,
    selection json NOT NULL,
    began_at timestamp with time zone NOT NULL,
    seen_at timestamp with time zone NOT NULL,
    state text NOT NULL,
    reason text,
    asked integer DEFAULT 0 NOT NULL,
    sent integer DEFAULT 0 NOT NULL,
    applied integer DEFAULT 0 NOT NULL,
    rejected integer DEFAULT 0 NOT NULL,
    failed_again integer DEFAULT 0 NOT NULL,
    skipped integer DEFAULT 0 NOT NULL,
    cancelled integer DEFAULT 0 NOT NULL,
    snapshot json
);


--
-- Name: operations_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.operations_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: operations_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.operations_id_seq OWNED BY public.operations.id;


--
-- Name: outbox; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox (
    id bigint NOT NULL,
    component text NOT NULL,
    reply_to text,
    aggregate_id uuid,
    type text NOT NULL,
    body text NOT NULL,
    message_id text NOT NULL,
    correlation_id text NOT NULL,
    "timestamp" bigint NOT NULL,
    headers json NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='5000', autovacuum_vacuum_cost_delay='0');
ALTER TABLE ONLY public.outbox ALTER COLUMN body SET STORAGE EXTERNAL;


--
-- Name: outbox_exchanges; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_exchanges (
    component text NOT NULL,
    missing_at timestamp with time zone NOT NULL
);


--
-- Name: outbox_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.outbox_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: outbox_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.outbox_id_seq OWNED BY public.outbox.id;


--
-- Name: outbox_publications; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_publications (
    id bigint NOT NULL,
    component text NOT NULL,
    exchange text NOT NULL COLLATE pg_catalog."C",
    routing_key text NOT NULL,
    mandatory boolean NOT NULL,
    properties json NOT NULL,
    body bytea NOT NULL,
    is_json boolean NOT NULL,
    aggregate_type text NOT NULL,
    aggregate_id text NOT NULL,
    command_id uuid NOT NULL,
    stored_at timestamp with time zone NOT NULL,
    obstacle text
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='5000', autovacuum_vacuum_cost_delay='0');


--
-- Name: outbox_publications_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.outbox_publications ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.outbox_publications_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: outbox_routes; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_routes (
    component text NOT NULL,
    type text NOT NULL,
    is_routed boolean NOT NULL,
    returned bigint NOT NULL,
    returned_since timestamp with time zone,
    returned_until timestamp with time zone
);


--
-- Name: processes; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.processes (
    id uuid NOT NULL,
    component text NOT NULL,
    role text NOT NULL,
    name text NOT NULL,
    host text NOT NULL,
    pid integer NOT NULL,
    release text NOT NULL,
    began_at timestamp with time zone NOT NULL,
    seen_at timestamp with time zone NOT NULL,
    is_active boolean NOT NULL,
    held integer NOT NULL,
    busy double precision NOT NULL,
    waiting double precision NOT NULL,
    spans json NOT NULL,
    command uuid,
    has_stopped boolean NOT NULL,
    hung_command uuid,
    uses_token boolean,
    token text,
    project_release text,
    subscriptions json,
    command_type text,
    aggregate_type text,
    aggregate_id text,
    hung_stack text,
    tasks json
);


--
-- Name: receipts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.receipts (
    id integer NOT NULL,
    cents integer NOT NULL
);


--
-- Name: receipts_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.receipts_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: receipts_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.receipts_id_seq OWNED BY public.receipts.id;


--
-- Name: remembered_migrations; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.remembered_migrations (
    version_table text NOT NULL,
    revision text NOT NULL
);


--
-- Name: removed; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.removed (
    component text NOT NULL,
    aggregate_type text NOT NULL,
    aggregate_id uuid NOT NULL,
    version integer NOT NULL,
    integer_id bigint,
    text_id text COLLATE pg_catalog."C"
);


--
-- Name: retries; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.retries (
    id bigint NOT NULL,
    component text NOT NULL,
    due_at timestamp with time zone NOT NULL,
    body bytea NOT NULL,
    properties json NOT NULL,
    command_id uuid,
    attempt integer,
    sends integer DEFAULT 0 NOT NULL,
    error text,
    reason text,
    line uuid,
    place bigint,
    starts integer DEFAULT 0 NOT NULL,
    askers json,
    joins uuid,
    task_type text,
    task_due_at timestamp with time zone,
    task_lease uuid,
    task_began_at timestamp with time zone
)
WITH (fillfactor='50');


--
-- Name: retries_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.retries_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: retries_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.retries_id_seq OWNED BY public.retries.id;


--
-- Name: senders; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.senders (
    component text NOT NULL,
    type text NOT NULL,
    version integer NOT NULL,
    sender text NOT NULL,
    first_seen timestamp with time zone NOT NULL,
    last_seen timestamp with time zone NOT NULL,
    commands bigint NOT NULL
);


--
-- Name: shard_keys; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.shard_keys (
    component text NOT NULL,
    key text NOT NULL
);


--
-- Name: task_pauses; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.task_pauses (
    component text NOT NULL,
    type text NOT NULL,
    paused_at timestamp with time zone NOT NULL,
    resumed_at timestamp with time zone
);


--
-- Name: task_rates; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.task_rates (
    component text NOT NULL,
    handler text NOT NULL,
    next_at double precision NOT NULL
);


--
-- Name: tills; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.tills (
    id bigint NOT NULL,
    cents bigint NOT NULL,
    extensions text NOT NULL,
    details text,
    version integer NOT NULL,
    CONSTRAINT ck_tills_version_is_positive CHECK ((version > 0))
);


--
-- Name: audit id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.audit ALTER COLUMN id SET DEFAULT nextval('public.audit_id_seq'::regclass);


--
-- Name: copies card_id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.copies ALTER COLUMN card_id SET DEFAULT nextval('public.copies_card_id_seq'::regclass);


--
-- Name: dead_letters id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.dead_letters ALTER COLUMN id SET DEFAULT nextval('public.dead_letters_id_seq'::regclass);


--
-- Name: further_subjects id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.further_subjects ALTER COLUMN id SET DEFAULT nextval('public.further_subjects_id_seq'::regclass);


--
-- Name: operations id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.operations ALTER COLUMN id SET DEFAULT nextval('public.operations_id_seq'::regclass);


--
-- Name: outbox id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox ALTER COLUMN id SET DEFAULT nextval('public.outbox_id_seq'::regclass);


--
-- Name: receipts id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.receipts ALTER COLUMN id SET DEFAULT nextval('public.receipts_id_seq'::regclass);


--
-- Name: retries id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.retries ALTER COLUMN id SET DEFAULT nextval('public.retries_id_seq'::regclass);


--
-- Data for Name: alembic_version; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.alembic_version VALUES ('c034');


--
-- Data for Name: alembic_version_shop; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.alembic_version_shop VALUES ('0001_cards');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2027-01-05 16:58:23.710694+00', 'root', 'migrate', '{"from": [], "to": ["0001_cards", "c034"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2027-01-05 16:58:24.837887+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2027-01-05 16:58:38.022728+00', 'root', 'read', '{"page": "show", "aggregate": "1", "aggregate_type": "card"}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2027-01-05 16:58:39.14259+00', 'root', 'read', '{"page": "show", "aggregate": "1", "aggregate_type": "till"}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2027-01-05 16:58:41.335397+00', 'root', 'read', '{"page": "history", "aggregate": "1", "aggregate_type": "card"}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2027-01-05 16:58:43.340162+00', 'root', 'read', '{"page": "history", "aggregate": "1", "aggregate_type": "till"}', 'root');


--
-- Data for Name: balances; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.balances VALUES ('71e5611f-705d-494f-abc4-1547a98fc515', 1);
INSERT INTO public.balances VALUES ('854d274a-627b-475c-9b03-92345a508b81', 3);
INSERT INTO public.balances VALUES ('ffeb7aef-9bff-43e7-a23d-2bb030ebce05', 7);


--
-- Data for Name: cards; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.cards VALUES (1, 7, '7 days 00:00:00.000003', '{"1":[1,1.5,true,null,{"city":"Žilina"}],"2":[2,1.5,true,null,{"city":"Žilina"}],"4":[4,1.5,true,null,{"city":"Žilina"}]}', 3);


--
-- Data for Name: copies; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.copies VALUES (1, 7);


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: further_subjects; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', '3a3c74f1-e482-4632-bc73-bcaa3969796f', 'c983bff05e639ff4a3715546aad64bf0fb5c8d0398245424a76808cc80437396', 'applied', 1, '{"type":"card.ToppedUp","body":"{\"event_id\":\"71e5611f-705d-494f-abc4-1547a98fc515\",\"command_id\":\"3a3c74f1-e482-4632-bc73-bcaa3969796f\",\"timestamp\":\"2027-01-05T16:58:29.414789+00:00\",\"card_id\":1,\"balance\":1,\"extension\":\"P1DT0.000001S\",\"details\":{\"1\":[1,1.5,true,null,{\"city\":\"Žilina\"}]}}","message_id":"71e5611f-705d-494f-abc4-1547a98fc515","correlation_id":"3a3c74f1-e482-4632-bc73-bcaa3969796f","timestamp":1799168309,"headers":{"causation-id":"3a3c74f1-e482-4632-bc73-bcaa3969796f","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:58:29.457867+00', 'card.TopUp', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '0718231c-b7f8-8bca-8aac-9d4adddc0f01', 'b5fd4b8e63da5adcbb62f11800753a0c7ff5ad55c08c62a66d77fa4e2bcdd7c8', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"b113def0-b231-416b-bff9-4319190f7adb\",\"command_id\":\"0718231c-b7f8-8bca-8aac-9d4adddc0f01\",\"timestamp\":\"2027-01-05T16:58:29.533234+00:00\",\"command_type\":\"task.Charge\"}","message_id":"b113def0-b231-416b-bff9-4319190f7adb","correlation_id":"3a3c74f1-e482-4632-bc73-bcaa3969796f","timestamp":1799168309,"headers":{"causation-id":"0718231c-b7f8-8bca-8aac-9d4adddc0f01","schema-version":1},"events":[],"aggregate_id":"1","aggregate_type":"card","follow_up_ids":["68db4d87-8988-8f06-b816-6922dddc0f01"],"cause_id":"3a3c74f1-e482-4632-bc73-bcaa3969796f"}', '2027-01-05 16:58:29.533421+00', 'task.Charge', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '68db4d87-8988-8f06-b816-6922dddc0f01', '2466063ef042a991184255793198234faaca522fed11518ca591b06af7a79946', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"821a5a03-b3ad-44d8-97fe-a35b360551a8\",\"command_id\":\"68db4d87-8988-8f06-b816-6922dddc0f01\",\"timestamp\":\"2027-01-05T16:58:29.607402+00:00\",\"command_type\":\"till.Collect\"}","message_id":"821a5a03-b3ad-44d8-97fe-a35b360551a8","correlation_id":"3a3c74f1-e482-4632-bc73-bcaa3969796f","timestamp":1799168309,"headers":{"causation-id":"68db4d87-8988-8f06-b816-6922dddc0f01","schema-version":1,"new-version":1},"events":[],"aggregate_id":"1","aggregate_type":"till","private_events":[{"type":"till.Collected","body":"{\"event_id\":\"90b8b16e-1674-4c64-a979-26cec96785f3\",\"command_id\":\"68db4d87-8988-8f06-b816-6922dddc0f01\",\"timestamp\":\"2027-01-05T16:58:29.606968+00:00\",\"till_id\":1,\"cents\":1}","message_id":"90b8b16e-1674-4c64-a979-26cec96785f3","correlation_id":"3a3c74f1-e482-4632-bc73-bcaa3969796f","timestamp":1799168309,"headers":{"schema-version":1,"aggregate-type":"till","aggregate-id":"1","aggregate-version":1}}],"cause_id":"0718231c-b7f8-8bca-8aac-9d4adddc0f01"}', '2027-01-05 16:58:29.607667+00', 'till.Collect', 'till', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '45d2ec2e-b8cd-4f5a-9b00-da01e4d955eb', '5e808df3206d2fcfaafff68f57852d3b49a5fbc100e1f7fb2fe37698b2ffc5a0', 'applied', 1, '{"type":"card.ToppedUp","body":"{\"event_id\":\"854d274a-627b-475c-9b03-92345a508b81\",\"command_id\":\"45d2ec2e-b8cd-4f5a-9b00-da01e4d955eb\",\"timestamp\":\"2027-01-05T16:58:35.747521+00:00\",\"card_id\":1,\"balance\":3,\"extension\":\"P2DT0.000001S\",\"details\":{\"2\":[2,1.5,true,null,{\"city\":\"Žilina\"}]}}","message_id":"854d274a-627b-475c-9b03-92345a508b81","correlation_id":"45d2ec2e-b8cd-4f5a-9b00-da01e4d955eb","timestamp":1799168315,"headers":{"causation-id":"45d2ec2e-b8cd-4f5a-9b00-da01e4d955eb","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":2,"new-version":2},"events":[]}', '2027-01-05 16:58:35.800553+00', 'card.TopUp', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '54c75a18-a914-892b-85cc-a8fedddc0f01', 'fc8b316d9cd2628b7618dd05ffda3c21b0a2970fdf2fe56a58338e95be7f0168', 'retrying', 1, NULL, '2027-01-05 16:58:35.800553+00', 'task.Charge', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'eb7f1e61-3025-80f6-b2ec-f1dcdddc0f01', 'fa1d54d6a2efdb1429487830a81840ff4d76840a51609f13a36964bf2f73ddc2', 'retrying', 1, NULL, '2027-01-05 16:58:35.800553+00', 'task.Charge', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'ed4b0cd3-0cbb-4395-9ada-532bbe5a9926', '45482df1329a80e0759a27dd3ce1bbcd8b4ddb1b646abb30e62c5b568bb49cff', 'applied', 1, '{"type":"card.ToppedUp","body":"{\"event_id\":\"ffeb7aef-9bff-43e7-a23d-2bb030ebce05\",\"command_id\":\"ed4b0cd3-0cbb-4395-9ada-532bbe5a9926\",\"timestamp\":\"2027-01-05T16:58:35.786238+00:00\",\"card_id\":1,\"balance\":7,\"extension\":\"P4DT0.000001S\",\"details\":{\"4\":[4,1.5,true,null,{\"city\":\"Žilina\"}]}}","message_id":"ffeb7aef-9bff-43e7-a23d-2bb030ebce05","correlation_id":"ed4b0cd3-0cbb-4395-9ada-532bbe5a9926","timestamp":1799168315,"headers":{"causation-id":"ed4b0cd3-0cbb-4395-9ada-532bbe5a9926","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":3,"new-version":3},"events":[]}', '2027-01-05 16:58:35.800553+00', 'card.TopUp', 'card', '1');


--
-- Data for Name: incoming_commands; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.incoming_commands VALUES (4, 't0123456789', 'card.TopUp', '{"command_id":"3d9a4241-c22a-43ee-8ba9-47198815f0b6","timestamp":"2027-01-05T16:58:37.090063+00:00","card_id":1,"cents":8,"extension":"P8DT0.000001S","details":{"8":[8,1.5,true,null,{"city":"Žilina"}]}}', '{"schema-version": 1}', '2027-01-05 16:58:37.097865+00', 0);
INSERT INTO public.incoming_commands VALUES (5, 't0123456789', 'card.TopUp', '{"command_id":"7b0e3af1-c211-4687-9b00-0788724d4c67","timestamp":"2027-01-05T16:58:37.099485+00:00","card_id":1,"cents":-1,"extension":"-PT23H59M59.999999S","details":{"-1":[-1,1.5,true,null,{"city":"Žilina"}]}}', '{"schema-version": 1}', '2027-01-05 16:58:37.097865+00', 0);
INSERT INTO public.incoming_commands VALUES (6, 't0123456789', 'card.TopUp', '{"command_id":"3aa04cd4-668c-4c93-8fed-b4596b384485","timestamp":"2027-01-05T16:58:37.106026+00:00","card_id":1,"cents":16,"extension":"P16DT0.000001S","details":{"16":[16,1.5,true,null,{"city":"Žilina"}]}}', '{"schema-version": 1}', '2027-01-05 16:58:37.097865+00', 0);
INSERT INTO public.incoming_commands VALUES (7, 't0123456789', 'card.TopUp', '{"command_id": "d4a70e43-5739-423c-8a53-312977d2bb78", "card_id": 1, "cents": 32, "extension": "P32DT0.000001S", "details": {"32": [32, 1.5, true, null, {"city": "\u017dilina"}]}}', '{"user-id": "ann"}', '2027-01-05 16:58:37.142342+00', 0);
INSERT INTO public.incoming_commands VALUES (8, 't0123456789', 'card.TopUp', '{"command_id": "d4a70e43-5739-423c-8a53-312977d2bb78", "card_id": 1, "cents": 32, "extension": "P32DT0.000001S", "details": {"32": [32, 1.5, true, null, {"city": "\u017dilina"}]}}', '{"user-id": "ann"}', '2027-01-05 16:58:37.156151+00', 0);


--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (4, 't0123456789', NULL, 'c3908a50-d290-8d79-8a3a-c56ba51cdf5f', 'card.ToppedUp', '{"event_id":"71e5611f-705d-494f-abc4-1547a98fc515","command_id":"3a3c74f1-e482-4632-bc73-bcaa3969796f","timestamp":"2027-01-05T16:58:29.414789+00:00","card_id":1,"balance":1,"extension":"P1DT0.000001S","details":{"1":[1,1.5,true,null,{"city":"Žilina"}]}}', '71e5611f-705d-494f-abc4-1547a98fc515', '3a3c74f1-e482-4632-bc73-bcaa3969796f', 1799168309, '{"causation-id":"3a3c74f1-e482-4632-bc73-bcaa3969796f","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (7, 't0123456789', NULL, 'c3908a50-d290-8d79-8a3a-c56ba51cdf5f', 'card.ToppedUp', '{"event_id":"854d274a-627b-475c-9b03-92345a508b81","command_id":"45d2ec2e-b8cd-4f5a-9b00-da01e4d955eb","timestamp":"2027-01-05T16:58:35.747521+00:00","card_id":1,"balance":3,"extension":"P2DT0.000001S","details":{"2":[2,1.5,true,null,{"city":"Žilina"}]}}', '854d274a-627b-475c-9b03-92345a508b81', '45d2ec2e-b8cd-4f5a-9b00-da01e4d955eb', 1799168315, '{"causation-id":"45d2ec2e-b8cd-4f5a-9b00-da01e4d955eb","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (8, 't0123456789', NULL, 'c3908a50-d290-8d79-8a3a-c56ba51cdf5f', 'card.ToppedUp', '{"event_id":"ffeb7aef-9bff-43e7-a23d-2bb030ebce05","command_id":"ed4b0cd3-0cbb-4395-9ada-532bbe5a9926","timestamp":"2027-01-05T16:58:35.786238+00:00","card_id":1,"balance":7,"extension":"P4DT0.000001S","details":{"4":[4,1.5,true,null,{"city":"Žilina"}]}}', 'ffeb7aef-9bff-43e7-a23d-2bb030ebce05', 'ed4b0cd3-0cbb-4395-9ada-532bbe5a9926', 1799168315, '{"causation-id":"ed4b0cd3-0cbb-4395-9ada-532bbe5a9926","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":3,"new-version":3}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2027-01-05 16:58:24.910093+00');


--
-- Data for Name: outbox_publications; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('f49e0276-11d0-404f-a4c5-ef43b18ba566', 't0123456789', 'tasks', 'tasks', 'vm', 32618, '0.9.0+g80ea029d5', '2027-01-05 16:58:28.600919+00', '2027-01-05 16:58:30.59501+00', false, 0, 0.005425910445943146, 0, '[]', NULL, true, NULL, false, NULL, 'shop unknown', NULL, NULL, NULL, NULL, NULL, '{"task.Charge":{"succeeded":0.1,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":1799168309.577056}}');
INSERT INTO public.processes VALUES ('31014637-c9bd-4296-9d93-5f32b671132c', 't0123456789', 'consumer', 'consumer', 'vm', 32613, '0.9.0+g80ea029d5', '2027-01-05 16:58:28.590281+00', '2027-01-05 16:58:30.203812+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, 'shop unknown', NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('459e209f-8bae-474d-b8bc-296ab35f4a7a', 't0123456789', 'consumer', 'consumer', 'vm', 32757, '0.9.0+g80ea029d5', '2027-01-05 16:58:32.663334+00', '2027-01-05 16:58:36.280457+00', false, 0, 0.47371691284585143, 0.7602608028783825, '[]', NULL, true, NULL, true, 't0123456789.commands.lock1', 'shop unknown', NULL, NULL, NULL, NULL, NULL, '{}');


--
-- Data for Name: receipts; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.receipts VALUES (1, 1);
INSERT INTO public.receipts VALUES (3, 2);
INSERT INTO public.receipts VALUES (4, 4);


--
-- Data for Name: remembered_migrations; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.remembered_migrations VALUES ('alembic_version_shop', '0001_cards');


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (3, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2265623766316536312d333032352d383066362d623265632d663164636464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35383a33352e3734373437322b30303a3030222c2263656e7473223a322c22657874656e73696f6e223a2250324454302e30303030303153222c2264657461696c73223a7b2232223a5b322c312e352c747275652c6e756c6c2c7b2263697479223a22c5bd696c696e61227d5d7d7d', '{"type":"task.Charge","message_id":"eb7f1e61-3025-80f6-b2ec-f1dcdddc0f01","correlation_id":"45d2ec2e-b8cd-4f5a-9b00-da01e4d955eb","headers":{"retry-cause":"45d2ec2e-b8cd-4f5a-9b00-da01e4d955eb","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'eb7f1e61-3025-80f6-b2ec-f1dcdddc0f01', 1, 0, NULL, 'task', NULL, 1799168315740916, 0, NULL, NULL, 'task.Charge', '2027-01-05 16:58:35.740916+00', NULL, NULL);
INSERT INTO public.retries VALUES (4, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2235346337356131382d613931342d383932622d383563632d613866656464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35383a33352e3738363139372b30303a3030222c2263656e7473223a342c22657874656e73696f6e223a2250344454302e30303030303153222c2264657461696c73223a7b2234223a5b342c312e352c747275652c6e756c6c2c7b2263697479223a22c5bd696c696e61227d5d7d7d', '{"type":"task.Charge","message_id":"54c75a18-a914-892b-85cc-a8fedddc0f01","correlation_id":"ed4b0cd3-0cbb-4395-9ada-532bbe5a9926","headers":{"retry-cause":"ed4b0cd3-0cbb-4395-9ada-532bbe5a9926","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '54c75a18-a914-892b-85cc-a8fedddc0f01', 1, 0, NULL, 'task', NULL, 1799168315740916, 0, NULL, NULL, 'task.Charge', '2027-01-05 16:58:35.740916+00', NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'card.TopUp', 1, 'database', '2027-01-05 16:58:30.158849+00', '2027-01-05 16:58:36.252498+00', 3);


--
-- Data for Name: shard_keys; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: task_pauses; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: task_rates; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: tills; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.tills VALUES (1, 1, '["P1DT0.000001S"]', '[{"1":[1,1.5,true,null,{"city":"Žilina"}]}]', 1);


--
-- Name: audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.audit_id_seq', 11, true);


--
-- Name: copies_card_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.copies_card_id_seq', 1, false);


--
-- Name: dead_letters_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.dead_letters_id_seq', 1, false);


--
-- Name: further_subjects_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.further_subjects_id_seq', 1, false);


--
-- Name: incoming_commands_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.incoming_commands_id_seq', 8, true);


--
-- Name: operations_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.operations_id_seq', 1, false);


--
-- Name: outbox_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_id_seq', 8, true);


--
-- Name: outbox_publications_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_publications_id_seq', 1, false);


--
-- Name: receipts_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.receipts_id_seq', 4, true);


--
-- Name: retries_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.retries_id_seq', 4, true);


--
-- Name: alembic_version alembic_version_pkc; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alembic_version
    ADD CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num);


--
-- Name: alembic_version_shop alembic_version_shop_pkc; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alembic_version_shop
    ADD CONSTRAINT alembic_version_shop_pkc PRIMARY KEY (version_num);


--
-- Name: audit pk_audit; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.audit
    ADD CONSTRAINT pk_audit PRIMARY KEY (id);


--
-- Name: balances pk_balances; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.balances
    ADD CONSTRAINT pk_balances PRIMARY KEY (event_id);


--
-- Name: cards pk_cards; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cards
    ADD CONSTRAINT pk_cards PRIMARY KEY (id);


--
-- Name: copies pk_copies; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.copies
    ADD CONSTRAINT pk_copies PRIMARY KEY (card_id);


--
-- Name: dead_letter_groups pk_dead_letter_groups; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.dead_letter_groups
    ADD CONSTRAINT pk_dead_letter_groups PRIMARY KEY (component, fingerprint);


--
-- Name: dead_letters pk_dead_letters; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.dead_letters
    ADD CONSTRAINT pk_dead_letters PRIMARY KEY (id);


--
-- Name: further_subjects pk_further_subjects; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.further_subjects
    ADD CONSTRAINT pk_further_subjects PRIMARY KEY (id);


--
-- Name: inbox pk_inbox; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.inbox
    ADD CONSTRAINT pk_inbox PRIMARY KEY (component, command_id);


--
-- Name: incoming_commands pk_incoming_commands; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.incoming_commands
    ADD CONSTRAINT pk_incoming_commands PRIMARY KEY (id);


--
-- Name: operation_commands pk_operation_commands; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.operation_commands
    ADD CONSTRAINT pk_operation_commands PRIMARY KEY (operation_id, command_id);


--
-- Name: operations pk_operations; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.operations
    ADD CONSTRAINT pk_operations PRIMARY KEY (id);


--
-- Name: outbox pk_outbox; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT pk_outbox PRIMARY KEY (id);


--
-- Name: outbox_exchanges pk_outbox_exchanges; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_exchanges
    ADD CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component);


--
-- Name: outbox_publications pk_outbox_publications; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_publications
    ADD CONSTRAINT pk_outbox_publications PRIMARY KEY (id);


--
-- Name: outbox_routes pk_outbox_routes; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_routes
    ADD CONSTRAINT pk_outbox_routes PRIMARY KEY (component, type);


--
-- Name: processes pk_processes; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.processes
    ADD CONSTRAINT pk_processes PRIMARY KEY (id);


--
-- Name: receipts pk_receipts; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.receipts
    ADD CONSTRAINT pk_receipts PRIMARY KEY (id);


--
-- Name: remembered_migrations pk_remembered_migrations; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.remembered_migrations
    ADD CONSTRAINT pk_remembered_migrations PRIMARY KEY (version_table, revision);


--
-- Name: removed pk_removed; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.removed
    ADD CONSTRAINT pk_removed PRIMARY KEY (component, aggregate_type, aggregate_id);


--
-- Name: retries pk_retries; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.retries
    ADD CONSTRAINT pk_retries PRIMARY KEY (id);


--
-- Name: senders pk_senders; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.senders
    ADD CONSTRAINT pk_senders PRIMARY KEY (component, type, version, sender);


--
-- Name: shard_keys pk_shard_keys; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.shard_keys
    ADD CONSTRAINT pk_shard_keys PRIMARY KEY (component, key);


--
-- Name: task_pauses pk_task_pauses; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.task_pauses
    ADD CONSTRAINT pk_task_pauses PRIMARY KEY (component, type, paused_at);


--
-- Name: task_rates pk_task_rates; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.task_rates
    ADD CONSTRAINT pk_task_rates PRIMARY KEY (component, handler, next_at);


--
-- Name: tills pk_tills; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.tills
    ADD CONSTRAINT pk_tills PRIMARY KEY (id);


--
-- Name: ix_audit_component_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_audit_component_id ON public.audit USING btree (component, id);


--
-- Name: ix_dead_letters_command_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_dead_letters_command_id ON public.dead_letters USING btree (command_id);


--
-- Name: ix_dead_letters_component_fingerprint; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_dead_letters_component_fingerprint ON public.dead_letters USING btree (component, fingerprint);


--
-- Name: ix_dead_letters_died_at; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_dead_letters_died_at ON public.dead_letters USING btree (died_at);


--
-- Name: ix_further_subjects_command_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_further_subjects_command_id ON public.further_subjects USING btree (command_id);


--
-- Name: ix_further_subjects_subject; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_further_subjects_subject ON public.further_subjects USING btree (subject_id, subject_type, recorded_at);


--
-- Name: ix_inbox_ended; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_inbox_ended ON public.inbox USING btree (component, recorded_at) WHERE (status <> 'retrying'::text);


--
-- Name: ix_inbox_recorded_at; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_inbox_recorded_at ON public.inbox USING btree (recorded_at);


--
-- Name: ix_inbox_subject; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_inbox_subject ON public.inbox USING btree (subject_id, subject_type, recorded_at) WHERE (subject_id IS NOT NULL);


--
-- Name: ix_inbox_untyped; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_inbox_untyped ON public.inbox USING btree (component, recorded_at) WHERE (type IS NULL);


--
-- Name: ix_incoming_commands_component_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_incoming_commands_component_id ON public.incoming_commands USING btree (component, id);


--
-- Name: ix_operations_component_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_operations_component_id ON public.operations USING btree (component, id);


--
-- Name: ix_operations_snapshots; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_operations_snapshots ON public.operations USING btree (component) WHERE (snapshot IS NOT NULL);


--
-- Name: ix_outbox_events; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_outbox_events ON public.outbox USING btree (component, id) WHERE (reply_to IS NULL);


--
-- Name: ix_outbox_publications_order; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_outbox_publications_order ON public.outbox_publications USING btree (component, exchange, id);


--
-- Name: ix_outbox_replies; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_outbox_replies ON public.outbox USING btree (component, id) WHERE (reply_to IS NOT NULL);


--
-- Name: ix_processes_component; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_processes_component ON public.processes USING btree (component);


--
-- Name: ix_removed_integer_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_removed_integer_id ON public.removed USING btree (component, aggregate_type, integer_id) WHERE (integer_id IS NOT NULL);


--
-- Name: ix_removed_text_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_removed_text_id ON public.removed USING btree (component, aggregate_type, text_id) WHERE (text_id IS NOT NULL);


--
-- Name: ix_retries_component_command_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_component_command_id ON public.retries USING btree (component, command_id) WHERE (command_id IS NOT NULL);


--
-- Name: ix_retries_deadlines; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_deadlines ON public.retries USING btree (component, COALESCE((properties ->> 'type'::text), ''::text), due_at, id) WHERE (reason = 'date'::text);


--
-- Name: ix_retries_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_due ON public.retries USING btree (component, due_at, id) WHERE ((due_at IS NOT NULL) OR (component >= ''::text));


--
-- Name: ix_retries_joined; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_joined ON public.retries USING btree (joins, due_at) WHERE ((joins IS NOT NULL) AND ((reason = 'turn'::text) OR ((reason = 'attempt'::text) AND (error IS NULL))));


--
-- Name: ix_retries_joins_order; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_joins_order ON public.retries USING btree (joins, due_at, id) WHERE (joins IS NOT NULL);


--
-- Name: ix_retries_line_order; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_line_order ON public.retries USING btree (component, line, place, id) WHERE (line IS NOT NULL);


--
-- Name: ix_retries_sample; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_sample ON public.retries USING btree (component) WHERE ((id % (257)::bigint) = 0);


--
-- Name: ix_retries_sent; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_sent ON public.retries USING btree (component) WHERE (sends > 0);


--
-- Name: ix_retries_tasks; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_tasks ON public.retries USING btree (component, task_type, task_due_at, id) WHERE (task_type IS NOT NULL);


--
-- Name: ix_retries_tried; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_tried ON public.retries USING btree (component) WHERE ((task_began_at IS NOT NULL) OR ((reason = 'task'::text) AND ((properties)::text ~~ '%retry-origin%'::text)));


--
-- Name: ix_retries_undated; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_undated ON public.retries USING btree (component) WHERE (COALESCE(reason, ''::text) <> ALL (ARRAY['date'::text, 'task'::text]));


--
-- Name: ix_retries_undated_order; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_undated_order ON public.retries USING btree (component, due_at, id) WHERE (COALESCE(reason, ''::text) <> ALL (ARRAY['date'::text, 'task'::text]));


--
-- Name: ix_task_pauses_open; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX ix_task_pauses_open ON public.task_pauses USING btree (component, type) WHERE (resumed_at IS NULL);


--
-- Name: audit audit_is_append_only; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER audit_is_append_only BEFORE DELETE OR UPDATE ON public.audit FOR EACH ROW EXECUTE FUNCTION public.audit_is_append_only();


--
-- Name: audit audit_is_logged; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER audit_is_logged BEFORE INSERT ON public.audit FOR EACH ROW EXECUTE FUNCTION public.audit_is_logged();


--
-- Name: audit audit_is_never_emptied; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER audit_is_never_emptied BEFORE TRUNCATE ON public.audit FOR EACH STATEMENT EXECUTE FUNCTION public.audit_is_append_only();


--
-- Name: cards copy_balance; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER copy_balance AFTER UPDATE ON public.cards FOR EACH ROW EXECUTE FUNCTION public.write_copy();


--
-- PostgreSQL database dump complete
--


