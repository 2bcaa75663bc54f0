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
    version integer NOT NULL,
    CONSTRAINT ck_cards_version_is_positive CHECK ((version > 0))
);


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
    version integer NOT NULL,
    CONSTRAINT ck_tills_version_is_positive CHECK ((version > 0))
);


--
-- Name: audit id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.audit ALTER COLUMN id SET DEFAULT nextval('public.audit_id_seq'::regclass);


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

INSERT INTO public.alembic_version VALUES ('c032');


--
-- Data for Name: alembic_version_shop; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.alembic_version_shop VALUES ('0001_cards');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2027-01-01 08:35:44.189139+00', 'root', 'migrate', '{"from": [], "to": ["0001_cards", "c032"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2027-01-01 08:35:49.230587+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2027-01-01 08:36:33.023993+00', 'root', 'read', '{"page": "history", "aggregate": "1", "aggregate_type": "card"}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2027-01-01 08:36:40.955812+00', 'root', 'read', '{"page": "history", "aggregate": "1", "aggregate_type": "till"}', 'root');


--
-- Data for Name: balances; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.balances VALUES ('2d422fad-0cb1-4917-9b1b-7a83bb73f3a3', 1);
INSERT INTO public.balances VALUES ('03377293-9cec-4054-ba4e-494207287a27', 3);
INSERT INTO public.balances VALUES ('5ce75a27-ce20-4063-b21d-2ed882c77f80', 7);


--
-- Data for Name: cards; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.cards VALUES (1, 7, 3);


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

INSERT INTO public.inbox VALUES ('t0123456789', '073337f0-fd58-41ae-8913-a08ec3b5900c', 'a5d50d385b0067acef94079466172a8de2ae5b5d569b306391f1e0170cc599a8', 'applied', 1, '{"type":"card.ToppedUp","body":"{\"event_id\":\"2d422fad-0cb1-4917-9b1b-7a83bb73f3a3\",\"command_id\":\"073337f0-fd58-41ae-8913-a08ec3b5900c\",\"timestamp\":\"2027-01-01T08:36:05.604734+00:00\",\"card_id\":1,\"balance\":1}","message_id":"2d422fad-0cb1-4917-9b1b-7a83bb73f3a3","correlation_id":"073337f0-fd58-41ae-8913-a08ec3b5900c","timestamp":1798792565,"headers":{"causation-id":"073337f0-fd58-41ae-8913-a08ec3b5900c","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:36:05.624505+00', 'card.TopUp', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'c097f430-556f-8d51-93ca-2a49dddc0f01', '7fc865a0fda088fd9781c7ea5207ddb7f45a398d0612a163d88a7aec0ecc0f88', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"94e9ffc5-9530-4ce3-ad1a-4b0751fa5353\",\"command_id\":\"c097f430-556f-8d51-93ca-2a49dddc0f01\",\"timestamp\":\"2027-01-01T08:36:05.741618+00:00\",\"command_type\":\"task.Charge\"}","message_id":"94e9ffc5-9530-4ce3-ad1a-4b0751fa5353","correlation_id":"073337f0-fd58-41ae-8913-a08ec3b5900c","timestamp":1798792565,"headers":{"causation-id":"c097f430-556f-8d51-93ca-2a49dddc0f01","schema-version":1},"events":[],"aggregate_id":"1","aggregate_type":"card","follow_up_ids":["af0d473d-6dc1-8bd9-9c53-48cadddc0f01"],"cause_id":"073337f0-fd58-41ae-8913-a08ec3b5900c"}', '2027-01-01 08:36:05.738615+00', 'task.Charge', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'af0d473d-6dc1-8bd9-9c53-48cadddc0f01', '129f52ee903f8dfc16072c02f379f6864783aeb3dae053dc1f00341f1a7838b7', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"c101fb04-d1b7-4ad9-8849-fb3a50ed6227\",\"command_id\":\"af0d473d-6dc1-8bd9-9c53-48cadddc0f01\",\"timestamp\":\"2027-01-01T08:36:05.848432+00:00\",\"command_type\":\"till.Collect\"}","message_id":"c101fb04-d1b7-4ad9-8849-fb3a50ed6227","correlation_id":"073337f0-fd58-41ae-8913-a08ec3b5900c","timestamp":1798792565,"headers":{"causation-id":"af0d473d-6dc1-8bd9-9c53-48cadddc0f01","schema-version":1,"new-version":1},"events":[],"aggregate_id":"1","aggregate_type":"till","private_events":[{"type":"till.Collected","body":"{\"event_id\":\"7a7dc1d2-4dc4-432e-aaea-5734bf779326\",\"command_id\":\"af0d473d-6dc1-8bd9-9c53-48cadddc0f01\",\"timestamp\":\"2027-01-01T08:36:05.847878+00:00\",\"till_id\":1,\"cents\":1}","message_id":"7a7dc1d2-4dc4-432e-aaea-5734bf779326","correlation_id":"073337f0-fd58-41ae-8913-a08ec3b5900c","timestamp":1798792565,"headers":{"schema-version":1,"aggregate-type":"till","aggregate-id":"1","aggregate-version":1}}],"cause_id":"c097f430-556f-8d51-93ca-2a49dddc0f01"}', '2027-01-01 08:36:05.849507+00', 'till.Collect', 'till', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '1de668e0-9725-4652-ba14-752252b23edb', 'd7fe93d671e8cc2e2bf5d98cf632df5cb9912d6d67025f3364904f52d12eff42', 'applied', 1, '{"type":"card.ToppedUp","body":"{\"event_id\":\"03377293-9cec-4054-ba4e-494207287a27\",\"command_id\":\"1de668e0-9725-4652-ba14-752252b23edb\",\"timestamp\":\"2027-01-01T08:36:20.216754+00:00\",\"card_id\":1,\"balance\":3}","message_id":"03377293-9cec-4054-ba4e-494207287a27","correlation_id":"1de668e0-9725-4652-ba14-752252b23edb","timestamp":1798792580,"headers":{"causation-id":"1de668e0-9725-4652-ba14-752252b23edb","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":2,"new-version":2},"events":[]}', '2027-01-01 08:36:20.320572+00', 'card.TopUp', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'aa22b0d6-f031-4ea8-a20a-cdf737f7353d', 'e2a757bfd3ca5cc9f60f9f3241a8ac19e739664ff871e4d6101f505cbdbc8449', 'applied', 1, '{"type":"card.ToppedUp","body":"{\"event_id\":\"5ce75a27-ce20-4063-b21d-2ed882c77f80\",\"command_id\":\"aa22b0d6-f031-4ea8-a20a-cdf737f7353d\",\"timestamp\":\"2027-01-01T08:36:20.288620+00:00\",\"card_id\":1,\"balance\":7}","message_id":"5ce75a27-ce20-4063-b21d-2ed882c77f80","correlation_id":"aa22b0d6-f031-4ea8-a20a-cdf737f7353d","timestamp":1798792580,"headers":{"causation-id":"aa22b0d6-f031-4ea8-a20a-cdf737f7353d","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":3,"new-version":3},"events":[]}', '2027-01-01 08:36:20.320572+00', 'card.TopUp', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'd5298b70-8170-8a6f-9a02-a87edddc0f01', 'fe06064dbf012f756af143cac1981ff7692eeeefda97ce47f831dc8774d8a5ff', 'retrying', 1, NULL, '2027-01-01 08:36:20.320572+00', 'task.Charge', 'card', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'eae2989a-b65b-860f-85ee-97d4dddc0f01', 'b93247e4dbd0f77ef2b849afcec5b8d7bb696015e5c5f3aeb4d1a0e39f382c0c', 'retrying', 1, NULL, '2027-01-01 08:36:20.320572+00', 'task.Charge', 'card', '1');


--
-- Data for Name: incoming_commands; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.incoming_commands VALUES (4, 't0123456789', 'card.TopUp', '{"command_id":"d4bf21a2-cfb3-4979-a8e9-55b73c3da03e","timestamp":"2027-01-01T08:36:26.322379+00:00","card_id":1,"cents":8}', '{"schema-version": 1}', '2027-01-01 08:36:26.328179+00', 0);
INSERT INTO public.incoming_commands VALUES (5, 't0123456789', 'card.TopUp', '{"command_id":"a0d33e95-778f-4746-9737-2355362092fc","timestamp":"2027-01-01T08:36:26.330915+00:00","card_id":1,"cents":-1}', '{"schema-version": 1}', '2027-01-01 08:36:26.328179+00', 0);
INSERT INTO public.incoming_commands VALUES (6, 't0123456789', 'card.TopUp', '{"command_id":"90b5d8f2-3fe0-425f-b81c-adf9faad32a2","timestamp":"2027-01-01T08:36:26.336700+00:00","card_id":1,"cents":16}', '{"schema-version": 1}', '2027-01-01 08:36:26.328179+00', 0);
INSERT INTO public.incoming_commands VALUES (7, 't0123456789', 'card.TopUp', '{"command_id": "40fc7a30-d357-4919-8446-deefdc9b4aba", "card_id": 1, "cents": 32}', '{"user-id": "ann"}', '2027-01-01 08:36:27.253286+00', 0);
INSERT INTO public.incoming_commands VALUES (8, 't0123456789', 'card.TopUp', '{"command_id": "40fc7a30-d357-4919-8446-deefdc9b4aba", "card_id": 1, "cents": 32}', '{"user-id": "ann"}', '2027-01-01 08:36:27.280179+00', 0);


--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (4, 't0123456789', NULL, 'c3908a50-d290-8d79-8a3a-c56ba51cdf5f', 'card.ToppedUp', '{"event_id":"2d422fad-0cb1-4917-9b1b-7a83bb73f3a3","command_id":"073337f0-fd58-41ae-8913-a08ec3b5900c","timestamp":"2027-01-01T08:36:05.604734+00:00","card_id":1,"balance":1}', '2d422fad-0cb1-4917-9b1b-7a83bb73f3a3', '073337f0-fd58-41ae-8913-a08ec3b5900c', 1798792565, '{"causation-id":"073337f0-fd58-41ae-8913-a08ec3b5900c","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (7, 't0123456789', NULL, 'c3908a50-d290-8d79-8a3a-c56ba51cdf5f', 'card.ToppedUp', '{"event_id":"03377293-9cec-4054-ba4e-494207287a27","command_id":"1de668e0-9725-4652-ba14-752252b23edb","timestamp":"2027-01-01T08:36:20.216754+00:00","card_id":1,"balance":3}', '03377293-9cec-4054-ba4e-494207287a27', '1de668e0-9725-4652-ba14-752252b23edb', 1798792580, '{"causation-id":"1de668e0-9725-4652-ba14-752252b23edb","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (8, 't0123456789', NULL, 'c3908a50-d290-8d79-8a3a-c56ba51cdf5f', 'card.ToppedUp', '{"event_id":"5ce75a27-ce20-4063-b21d-2ed882c77f80","command_id":"aa22b0d6-f031-4ea8-a20a-cdf737f7353d","timestamp":"2027-01-01T08:36:20.288620+00:00","card_id":1,"balance":7}', '5ce75a27-ce20-4063-b21d-2ed882c77f80', 'aa22b0d6-f031-4ea8-a20a-cdf737f7353d', 1798792580, '{"causation-id":"aa22b0d6-f031-4ea8-a20a-cdf737f7353d","schema-version":1,"aggregate-type":"card","aggregate-id":"1","aggregate-version":3,"new-version":3}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2027-01-01 08:35:49.328055+00');


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('f9a20a20-b117-4801-b931-645d13cea6da', 't0123456789', 'tasks', 'tasks', 'vm', 10765, '0.7.0+g3563cb7dd', '2027-01-01 08:36:03.56651+00', '2027-01-01 08:36:06.320327+00', false, 0, 0.007988839264148794, 0, '[]', NULL, true, NULL, false, NULL, 'shop unknown', NULL, NULL, NULL, NULL, NULL, '{"task.Charge":{"succeeded":0.1,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":1798792565.797116}}');
INSERT INTO public.processes VALUES ('fcdf6fe1-0fef-4ef6-80c4-a2ce2dfea8f4', 't0123456789', 'consumer', 'consumer', 'vm', 10764, '0.7.0+g3563cb7dd', '2027-01-01 08:36:04.675501+00', '2027-01-01 08:36:06.015735+00', false, 0, 0.3039579849102293, 0.5269176539163296, '[]', NULL, true, NULL, true, NULL, 'shop unknown', NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('6b683863-9577-4d48-84ad-abd20073c903', 't0123456789', 'consumer', 'consumer', 'vm', 10845, '0.7.0+g3563cb7dd', '2027-01-01 08:36:17.082211+00', '2027-01-01 08:36:21.065366+00', false, 0, 0.3586023497367205, 0.7964176147255856, '[]', NULL, true, NULL, true, 't0123456789.commands.lock1', 'shop unknown', NULL, NULL, NULL, NULL, NULL, '{}');


--
-- Data for Name: receipts; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.receipts VALUES (1, 1);
INSERT INTO public.receipts VALUES (3, 2);
INSERT INTO public.receipts VALUES (4, 4);


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (3, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2264353239386237302d383137302d386136662d396130322d613837656464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a33363a32302e3231363731302b30303a3030222c2263656e7473223a327d', '{"type":"task.Charge","message_id":"d5298b70-8170-8a6f-9a02-a87edddc0f01","correlation_id":"1de668e0-9725-4652-ba14-752252b23edb","headers":{"retry-cause":"1de668e0-9725-4652-ba14-752252b23edb","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'd5298b70-8170-8a6f-9a02-a87edddc0f01', 1, 0, NULL, 'task', NULL, 1798792580209039, 0, NULL, NULL, 'task.Charge', '2027-01-01 08:36:20.209039+00', NULL, NULL);
INSERT INTO public.retries VALUES (4, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2265616532393839612d623635622d383630662d383565652d393764346464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a33363a32302e3238383537362b30303a3030222c2263656e7473223a347d', '{"type":"task.Charge","message_id":"eae2989a-b65b-860f-85ee-97d4dddc0f01","correlation_id":"aa22b0d6-f031-4ea8-a20a-cdf737f7353d","headers":{"retry-cause":"aa22b0d6-f031-4ea8-a20a-cdf737f7353d","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'eae2989a-b65b-860f-85ee-97d4dddc0f01', 1, 0, NULL, 'task', NULL, 1798792580209039, 0, NULL, NULL, 'task.Charge', '2027-01-01 08:36:20.209039+00', NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'card.TopUp', 1, 'database', '2027-01-01 08:36:05.979096+00', '2027-01-01 08:36:21.013151+00', 3);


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

INSERT INTO public.tills VALUES (1, 1, 1);


--
-- Name: audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.audit_id_seq', 7, true);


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
-- PostgreSQL database dump complete
--


