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
-- Name: bookings; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.bookings (
    id integer NOT NULL,
    wallet_id integer NOT NULL,
    cents integer NOT NULL
);


--
-- Name: bookings_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.bookings_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: bookings_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.bookings_id_seq OWNED BY public.bookings.id;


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
-- Name: wallets; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.wallets (
    id integer NOT NULL,
    cents integer NOT NULL
);


--
-- Name: wallets_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.wallets_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: wallets_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.wallets_id_seq OWNED BY public.wallets.id;


--
-- Name: audit id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.audit ALTER COLUMN id SET DEFAULT nextval('public.audit_id_seq'::regclass);


--
-- Name: bookings id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.bookings ALTER COLUMN id SET DEFAULT nextval('public.bookings_id_seq'::regclass);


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
-- Name: retries id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.retries ALTER COLUMN id SET DEFAULT nextval('public.retries_id_seq'::regclass);


--
-- Name: wallets id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.wallets ALTER COLUMN id SET DEFAULT nextval('public.wallets_id_seq'::regclass);


--
-- Data for Name: alembic_version; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.alembic_version VALUES ('c034');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2027-01-05 17:01:18.286244+00', 'root', 'migrate', '{"from": [], "to": ["c034"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2027-01-05 17:01:18.86188+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2027-01-05 17:01:27.260612+00', 'root', 'set-aside', '{"exchange": "bank.7e8e1d87d360488280e0d719cfffc57a.ledger", "publications": 1}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2027-01-05 17:01:28.45169+00', 'root', 'read', '{"page": "waiting list", "commands": ["3be84e7c-df29-4309-a3f3-7db5b993e08d"]}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2027-01-05 17:01:29.183154+00', 'root', 'read', '{"page": "history", "aggregate": "1", "aggregate_type": "wallet"}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2027-01-05 17:01:29.852275+00', 'root', 'read', '{"page": "history", "aggregate": "2", "aggregate_type": "wallet"}', 'root');


--
-- Data for Name: bookings; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.bookings VALUES (1, 1, 1);
INSERT INTO public.bookings VALUES (2, 1, 2);
INSERT INTO public.bookings VALUES (3, 1, 4);
INSERT INTO public.bookings VALUES (4, 1, 8);
INSERT INTO public.bookings VALUES (5, 1, 16);


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'unsendable', 'A publication for the exchange ''bank.7e8e1d87d360488280e0d719cfffc57a.archive''. It is mandatory, and no queue has taken it.', 'e1ccd463-ad63-4761-8314-60377d1a219e', 'Copy', '{}', NULL, '[]', '\x00ff31', 3, '{"headers": {"aggregate-type": "wallet", "aggregate-id": "1"}, "publication": {"exchange": "bank.7e8e1d87d360488280e0d719cfffc57a.archive", "routing_key": "wallet.1", "mandatory": true, "properties": {"message_id": "copy-1-1", "correlation_id": "wallet-1", "timestamp": 1799168479, "headers": {}, "type": "Copy", "content_type": "application/octet-stream", "content_encoding": "identity"}}}', '2027-01-05 17:01:25.69068+00', '91f226b5a42f');
INSERT INTO public.dead_letters VALUES (2, 't0123456789', 'unsendable', 'A publication for the exchange ''bank.7e8e1d87d360488280e0d719cfffc57a.archive''. It is mandatory, and no queue has taken it.', 'f6c7c090-9c7e-814b-914d-64f3dddc0f01', 'Copy', '{}', NULL, '[]', '\x00ff32', 3, '{"headers": {"aggregate-type": "wallet", "aggregate-id": "1"}, "publication": {"exchange": "bank.7e8e1d87d360488280e0d719cfffc57a.archive", "routing_key": "wallet.1", "mandatory": true, "properties": {"message_id": "copy-1-3", "correlation_id": "wallet-1", "timestamp": 1799168482, "headers": {}, "type": "Copy", "content_type": "application/octet-stream", "content_encoding": "identity"}}}', '2027-01-05 17:01:25.707563+00', '91f226b5a42f');
INSERT INTO public.dead_letters VALUES (3, 't0123456789', 'unsendable', 'A publication for the exchange ''bank.7e8e1d87d360488280e0d719cfffc57a.ledger''. An operator has set it aside.', 'c05334eb-00cf-46de-aa38-0ca98191610c', NULL, '{}', NULL, '[]', '\x7b2263656e7473223a342c2263697479223a22c5bd696c696e61227d', 28, '{"headers": {"aggregate-type": "wallet", "aggregate-id": "1"}, "publication": {"exchange": "bank.7e8e1d87d360488280e0d719cfffc57a.ledger", "routing_key": "wallet.1", "mandatory": false, "properties": {"message_id": "c42aa5bc-db68-5406-839b-9661f5b95d94", "correlation_id": "c05334eb-00cf-46de-aa38-0ca98191610c", "timestamp": 1799168486, "headers": {"v": 2, "tags": ["\u017e", true, null], "origin": {"branch": 7}}, "content_type": "application/json"}}}', '2027-01-05 17:01:27.282272+00', '5b4c9c74fe5a');
INSERT INTO public.dead_letters VALUES (4, 't0123456789', 'failed', 'The event cannot be translated: ValueError: The function has not been corrected yet.', '788cfae9-1de1-839f-8cfb-e3c7dddc0f01', NULL, '{}', 'Traceback (most recent call last):
  File "worker/processing/translation.py", line 175, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "shop/component.py", line 87, in translate
    raise ValueError("The function has not been corrected yet.")
ValueError: The function has not been corrected yet.
', '[]', '\x7b2277616c6c6574223a20312c202263656e7473223a203132387d', 27, '{"message_id": "1-128", "headers": {"retry-exchange": "", "retry-routing-key": "bank.7e8e1d87d360488280e0d719cfffc57a.transfers", "retry-queue": "bank.7e8e1d87d360488280e0d719cfffc57a.transfers", "retry-event": 1, "retry-internal": 1}}', '2027-01-05 17:01:27.401886+00', '717481c5997c');


--
-- Data for Name: further_subjects; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', 'e1ccd463-ad63-4761-8314-60377d1a219e', 'abe51484ad2ac42fcaa528a85ec7cfe24b7250abd46b3f83db676502bb0d4938', 'applied', 1, '{"type":"wallet.Booked","body":"{\"event_id\":\"99ca2fff-06e2-4d1b-bb19-e8358bba216e\",\"command_id\":\"e1ccd463-ad63-4761-8314-60377d1a219e\",\"timestamp\":\"2027-01-05T17:01:19.843726+00:00\",\"wallet_id\":1,\"balance\":1}","message_id":"99ca2fff-06e2-4d1b-bb19-e8358bba216e","correlation_id":"e1ccd463-ad63-4761-8314-60377d1a219e","timestamp":1799168479,"headers":{"causation-id":"e1ccd463-ad63-4761-8314-60377d1a219e","schema-version":1,"aggregate-type":"wallet","aggregate-id":"1"},"events":[]}', '2027-01-05 17:01:19.848967+00', 'wallet.Book', 'wallet', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'f6c7c090-9c7e-814b-914d-64f3dddc0f01', '5eef9646defbeb7313d1ee887f22844d6796ac755fb8341ff430053d8a76a714', 'applied', 1, '{"type":"wallet.Booked","body":"{\"event_id\":\"aa2e5461-49f8-4dbb-b8ab-0d69619f3ecc\",\"command_id\":\"f6c7c090-9c7e-814b-914d-64f3dddc0f01\",\"timestamp\":\"2027-01-05T17:01:22.062565+00:00\",\"wallet_id\":1,\"balance\":3}","message_id":"aa2e5461-49f8-4dbb-b8ab-0d69619f3ecc","correlation_id":"1-2","timestamp":1799168482,"headers":{"causation-id":"f6c7c090-9c7e-814b-914d-64f3dddc0f01","schema-version":1,"aggregate-type":"wallet","aggregate-id":"1"},"events":[],"exchange":"","routing_key":"bank.7e8e1d87d360488280e0d719cfffc57a.transfers"}', '2027-01-05 17:01:22.06577+00', 'wallet.Book', 'wallet', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'c05334eb-00cf-46de-aa38-0ca98191610c', 'd00d893b11a0a8711464f7ff8b411cbdc1e9b9e21a987b735c3003b293fbd372', 'applied', 1, '{"type":"wallet.Booked","body":"{\"event_id\":\"2888f1ce-1d1a-4423-ba23-d83bff1c0bb5\",\"command_id\":\"c05334eb-00cf-46de-aa38-0ca98191610c\",\"timestamp\":\"2027-01-05T17:01:26.659267+00:00\",\"wallet_id\":1,\"balance\":7}","message_id":"2888f1ce-1d1a-4423-ba23-d83bff1c0bb5","correlation_id":"c05334eb-00cf-46de-aa38-0ca98191610c","timestamp":1799168486,"headers":{"causation-id":"c05334eb-00cf-46de-aa38-0ca98191610c","schema-version":1,"aggregate-type":"wallet","aggregate-id":"1"},"events":[]}', '2027-01-05 17:01:26.6619+00', 'wallet.Book', 'wallet', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'ad8f089e-3f60-8729-9856-798cdddc0f01', 'eff89ae2bfced70536e42131295ec82b1497b5e713e846d2defc7d25114a3032', 'applied', 1, '{"type":"wallet.Booked","body":"{\"event_id\":\"80fa9115-68a0-44bf-98e6-4a50dcdf3d67\",\"command_id\":\"ad8f089e-3f60-8729-9856-798cdddc0f01\",\"timestamp\":\"2027-01-05T17:01:27.327244+00:00\",\"wallet_id\":1,\"balance\":15}","message_id":"80fa9115-68a0-44bf-98e6-4a50dcdf3d67","correlation_id":"1-8","timestamp":1799168487,"headers":{"causation-id":"ad8f089e-3f60-8729-9856-798cdddc0f01","schema-version":1,"aggregate-type":"wallet","aggregate-id":"1"},"events":[],"exchange":"","routing_key":"bank.7e8e1d87d360488280e0d719cfffc57a.transfers"}', '2027-01-05 17:01:27.329926+00', 'wallet.Book', 'wallet', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'e0877eb3-dd03-890e-8df4-f90fdddc0f01', 'd2026bb6c58a350d0ceb1711568bb32da7733825dc22e9f8f3fca61f44cfa952', 'applied', 1, '{"type":"wallet.Booked","body":"{\"event_id\":\"aaf04ad8-5352-44fb-9de7-f2d775304624\",\"command_id\":\"e0877eb3-dd03-890e-8df4-f90fdddc0f01\",\"timestamp\":\"2027-01-05T17:01:27.346336+00:00\",\"wallet_id\":1,\"balance\":31}","message_id":"aaf04ad8-5352-44fb-9de7-f2d775304624","correlation_id":"1-16","timestamp":1799168487,"headers":{"causation-id":"e0877eb3-dd03-890e-8df4-f90fdddc0f01","schema-version":1,"aggregate-type":"wallet","aggregate-id":"1"},"events":[],"exchange":"","routing_key":"bank.7e8e1d87d360488280e0d719cfffc57a.transfers"}', '2027-01-05 17:01:27.349057+00', 'wallet.Book', 'wallet', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'bed08af2-41fa-4b73-8e8f-2cba29ec45cd', '3aebe7571ba26968ca2c7c657a6c66c7d39b65fb025996af2309a451aae98566', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"1e09fa49-97a6-4379-920c-41787d2d4c92\",\"command_id\":\"bed08af2-41fa-4b73-8e8f-2cba29ec45cd\",\"timestamp\":\"2027-01-05T17:01:27.375983+00:00\",\"command_type\":\"wallet.Book\",\"code\":\"refused\",\"reason\":\"The amount is negative.\"}","message_id":"1e09fa49-97a6-4379-920c-41787d2d4c92","correlation_id":"bed08af2-41fa-4b73-8e8f-2cba29ec45cd","timestamp":1799168487,"headers":{"causation-id":"bed08af2-41fa-4b73-8e8f-2cba29ec45cd","schema-version":1},"events":[],"aggregate_id":"1","aggregate_type":"wallet"}', '2027-01-05 17:01:27.37654+00', 'wallet.Book', 'wallet', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '788cfae9-1de1-839f-8cfb-e3c7dddc0f01', '96f67e5c1fcbdda9a1f486c0c532b0ce66e432e5fe5a37f5bac269a717195651', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"a749666c-27cd-4c36-ac0b-5e7b36c585f2\",\"command_id\":\"788cfae9-1de1-839f-8cfb-e3c7dddc0f01\",\"timestamp\":\"2027-01-05T17:01:27.402197+00:00\",\"command_type\":\"\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The function has not been corrected yet.\"}","message_id":"a749666c-27cd-4c36-ac0b-5e7b36c585f2","correlation_id":"788cfae9-1de1-839f-8cfb-e3c7dddc0f01","timestamp":1799168487,"headers":{"causation-id":"788cfae9-1de1-839f-8cfb-e3c7dddc0f01","schema-version":1},"events":[],"error":"The event cannot be translated: ValueError: The function has not been corrected yet.","exchange":"","routing_key":"bank.7e8e1d87d360488280e0d719cfffc57a.transfers"}', '2027-01-05 17:01:27.402554+00', '', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '3be84e7c-df29-4309-a3f3-7db5b993e08d', 'b6bb7adc04873963bcbe50e95772ab6317467233d23c608082f86873cf0aeb74', 'retrying', 2, NULL, '2027-01-05 17:01:27.439188+00', 'wallet.Book', 'wallet', '2');
INSERT INTO public.inbox VALUES ('t0123456789', '3d5e0f64-87b0-47cd-891e-ed29ee53e04e', '7567dc1b9e1c9cca27508cfe621c6271485a9c8c7b2a591b69f59aec76034f00', 'retrying', 1, NULL, '2027-01-05 17:01:27.479688+00', 'wallet.Book', 'wallet', '2');
INSERT INTO public.inbox VALUES ('t0123456789', '555dc4d6-1e75-4c14-8b4d-0ac8a281ce49', 'b102f236b0a5809c0dcdfde465b2696df75bbf1d016549aadc04fdf1d09018a8', 'retrying', 1, NULL, '2027-01-05 17:01:27.479689+00', 'wallet.Book', 'wallet', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'cc28fd94-a608-8a7d-a4b7-aa4edddc0f01', '6df7e9494d0f5a7551996f8ebcaae7ef08704c859befdc4dd4cc4ef6280009df', 'retrying', 1, NULL, '2027-01-05 17:01:27.503803+00', 'wallet.Book', 'wallet', '2');


--
-- Data for Name: incoming_commands; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (6, 't0123456789', NULL, '6ae8ae9a-95dc-8600-88e0-8c06fa108e37', 'wallet.Booked', '{"event_id":"2888f1ce-1d1a-4423-ba23-d83bff1c0bb5","command_id":"c05334eb-00cf-46de-aa38-0ca98191610c","timestamp":"2027-01-05T17:01:26.659267+00:00","wallet_id":1,"balance":7}', '2888f1ce-1d1a-4423-ba23-d83bff1c0bb5', 'c05334eb-00cf-46de-aa38-0ca98191610c', 1799168486, '{"causation-id":"c05334eb-00cf-46de-aa38-0ca98191610c","schema-version":1,"aggregate-type":"wallet","aggregate-id":"1"}');
INSERT INTO public.outbox VALUES (7, 't0123456789', NULL, '6ae8ae9a-95dc-8600-88e0-8c06fa108e37', 'wallet.Booked', '{"event_id":"80fa9115-68a0-44bf-98e6-4a50dcdf3d67","command_id":"ad8f089e-3f60-8729-9856-798cdddc0f01","timestamp":"2027-01-05T17:01:27.327244+00:00","wallet_id":1,"balance":15}', '80fa9115-68a0-44bf-98e6-4a50dcdf3d67', '1-8', 1799168487, '{"causation-id":"ad8f089e-3f60-8729-9856-798cdddc0f01","schema-version":1,"aggregate-type":"wallet","aggregate-id":"1"}');
INSERT INTO public.outbox VALUES (8, 't0123456789', NULL, '6ae8ae9a-95dc-8600-88e0-8c06fa108e37', 'wallet.Booked', '{"event_id":"aaf04ad8-5352-44fb-9de7-f2d775304624","command_id":"e0877eb3-dd03-890e-8df4-f90fdddc0f01","timestamp":"2027-01-05T17:01:27.346336+00:00","wallet_id":1,"balance":31}', 'aaf04ad8-5352-44fb-9de7-f2d775304624', '1-16', 1799168487, '{"causation-id":"e0877eb3-dd03-890e-8df4-f90fdddc0f01","schema-version":1,"aggregate-type":"wallet","aggregate-id":"1"}');
INSERT INTO public.outbox VALUES (9, 't0123456789', NULL, NULL, 'CommandRejected', '{"event_id":"1e09fa49-97a6-4379-920c-41787d2d4c92","command_id":"bed08af2-41fa-4b73-8e8f-2cba29ec45cd","timestamp":"2027-01-05T17:01:27.375983+00:00","command_type":"wallet.Book","code":"refused","reason":"The amount is negative."}', '1e09fa49-97a6-4379-920c-41787d2d4c92', 'bed08af2-41fa-4b73-8e8f-2cba29ec45cd', 1799168487, '{"causation-id":"bed08af2-41fa-4b73-8e8f-2cba29ec45cd","schema-version":1}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2027-01-05 17:01:18.898989+00');


--
-- Data for Name: outbox_publications; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_publications VALUES (6, 't0123456789', 'bank.7e8e1d87d360488280e0d719cfffc57a.archive', 'wallet.1', true, '{"message_id":"copy-1-7","correlation_id":"wallet-1","timestamp":1799168486,"headers":{},"type":"Copy","content_type":"application/octet-stream","content_encoding":"identity"}', '\x00ff34', false, 'wallet', '1', 'c05334eb-00cf-46de-aa38-0ca98191610c', '2027-01-05 17:01:26.649683+00', NULL);
INSERT INTO public.outbox_publications VALUES (7, 't0123456789', 'bank.7e8e1d87d360488280e0d719cfffc57a.ledger', 'wallet.1', false, '{"message_id":"46b9e3ca-5226-5af8-b794-9922d2788add","correlation_id":"1-8","timestamp":1799168487,"headers":{"v":2,"tags":["ž",true,null],"origin":{"branch":7}},"content_type":"application/json"}', '\x7b2263656e7473223a382c2263697479223a22c5bd696c696e61227d', true, 'wallet', '1', 'ad8f089e-3f60-8729-9856-798cdddc0f01', '2027-01-05 17:01:27.319074+00', NULL);
INSERT INTO public.outbox_publications VALUES (8, 't0123456789', 'bank.7e8e1d87d360488280e0d719cfffc57a.archive', 'wallet.1', true, '{"message_id":"copy-1-15","correlation_id":"wallet-1","timestamp":1799168487,"headers":{},"type":"Copy","content_type":"application/octet-stream","content_encoding":"identity"}', '\x00ff38', false, 'wallet', '1', 'ad8f089e-3f60-8729-9856-798cdddc0f01', '2027-01-05 17:01:27.319074+00', NULL);
INSERT INTO public.outbox_publications VALUES (9, 't0123456789', 'bank.7e8e1d87d360488280e0d719cfffc57a.ledger', 'wallet.1', false, '{"message_id":"577c8696-3bd6-5c0b-ba00-cbd33aa70e2c","correlation_id":"1-16","timestamp":1799168487,"headers":{"v":2,"tags":["ž",true,null],"origin":{"branch":7}},"content_type":"application/json"}', '\x7b2263656e7473223a31362c2263697479223a22c5bd696c696e61227d', true, 'wallet', '1', 'e0877eb3-dd03-890e-8df4-f90fdddc0f01', '2027-01-05 17:01:27.33768+00', NULL);
INSERT INTO public.outbox_publications VALUES (10, 't0123456789', 'bank.7e8e1d87d360488280e0d719cfffc57a.archive', 'wallet.1', true, '{"message_id":"copy-1-31","correlation_id":"wallet-1","timestamp":1799168487,"headers":{},"type":"Copy","content_type":"application/octet-stream","content_encoding":"identity"}', '\x00ff3136', false, 'wallet', '1', 'e0877eb3-dd03-890e-8df4-f90fdddc0f01', '2027-01-05 17:01:27.33768+00', NULL);


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('189c56de-571a-4907-bd4a-55a9788ce290', 't0123456789', 'relay', 'relay', 'vm', 2901, '0.9.0+g80ea029d5', '2027-01-05 17:01:20.488521+00', '2027-01-05 17:01:26.580259+00', false, 0, 0, 0, '[["active",5.584498690000146,0.000019429000076343073]]', NULL, true, NULL, false, NULL, 'shop unknown', NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('97218e0f-d714-4120-9376-1909e51cc7d6', 't0123456789', 'consumer', 'consumer', 'vm', 2885, '0.9.0+g80ea029d5', '2027-01-05 17:01:19.63873+00', '2027-01-05 17:01:27.702676+00', false, 0, 0.11264848917400042, 0.31352058801575955, '[["active",7.554692749999958,0.00002696999990803306]]', NULL, true, NULL, true, 't0123456789.commands.lock1', 'shop unknown', '{"refused_bindings":null,"arrivals":[],"unmatched":[],"queues":[{"name":"bank.7e8e1d87d360488280e0d719cfffc57a.transfers","state":"standby","subscribed_at":1799168482.046344,"has_left":true}]}', NULL, NULL, NULL, NULL, '{}');


--
-- Data for Name: remembered_migrations; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '2027-01-05 18:12:32.142818+00', '\x7b22636f6d6d616e645f6964223a202233626538346537632d646632392d343330392d613366332d376462356239393365303864222c202277616c6c65745f6964223a20322c202263656e7473223a2031337d', '{"type":"wallet.Book","content_type":"application/json","message_id":"3be84e7c-df29-4309-a3f3-7db5b993e08d","headers":{"retry-attempt":2,"retry-first":1,"retry-history":"2027-01-05T17:01:27.436+00:00"}}', '3be84e7c-df29-4309-a3f3-7db5b993e08d', 2, 0, 'ValueError: The handler has not been corrected yet. (at shop/component.py:63 in book)', 'attempt', '2025f2e4-6a9b-882e-8470-8ac704765908', 1799168487439029, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (3, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a202233643565306636342d383762302d343763642d383931652d656432396565353365303465222c202277616c6c65745f6964223a20322c202263656e7473223a2032367d', '{"type":"wallet.Book","content_type":"application/json","message_id":"3d5e0f64-87b0-47cd-891e-ed29ee53e04e","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', '3d5e0f64-87b0-47cd-891e-ed29ee53e04e', 1, 0, NULL, 'turn', '2025f2e4-6a9b-882e-8470-8ac704765908', 1799168487479075, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (4, 't0123456789', '2027-01-05 18:01:27.452943+00', '\x7b22636f6d6d616e645f6964223a202235353564633464362d316537352d346331342d386234642d306163386132383163653439222c202277616c6c65745f6964223a20332c202263656e7473223a20357d', '{"type":"wallet.Book","content_type":"application/json","message_id":"555dc4d6-1e75-4c14-8b4d-0ac8a281ce49","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', '555dc4d6-1e75-4c14-8b4d-0ac8a281ce49', 1, 0, NULL, 'date', NULL, 1799172087452943, 0, NULL, '87d25c44-d702-8cc4-ab21-070d706056b3', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (5, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2263633238666439342d613630382d386137642d613462372d616134656464646330663031222c2274696d657374616d70223a22323032372d30312d30355431373a30313a32372e3439323437352b30303a3030222c2277616c6c65745f6964223a322c2263656e7473223a33397d', '{"type":"wallet.Book","message_id":"cc28fd94-a608-8a7d-a4b7-aa4edddc0f01","correlation_id":"2-39","headers":{"retry-exchange":"","retry-routing-key":"bank.7e8e1d87d360488280e0d719cfffc57a.transfers","retry-queue":"bank.7e8e1d87d360488280e0d719cfffc57a.transfers","schema-version":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'cc28fd94-a608-8a7d-a4b7-aa4edddc0f01', 1, 0, NULL, 'turn', '2025f2e4-6a9b-882e-8470-8ac704765908', 1799168487503609, 0, NULL, NULL, NULL, NULL, NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'wallet.Book', 1, '(says no name)', '2027-01-05 17:01:24.643738+00', '2027-01-05 17:01:27.689823+00', 6);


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
-- Data for Name: wallets; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.wallets VALUES (2, 0);
INSERT INTO public.wallets VALUES (3, 0);
INSERT INTO public.wallets VALUES (4, 0);
INSERT INTO public.wallets VALUES (1, 31);


--
-- Name: audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.audit_id_seq', 11, true);


--
-- Name: bookings_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.bookings_id_seq', 7, true);


--
-- Name: dead_letters_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.dead_letters_id_seq', 4, true);


--
-- Name: further_subjects_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.further_subjects_id_seq', 1, false);


--
-- Name: incoming_commands_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.incoming_commands_id_seq', 1, false);


--
-- Name: operations_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.operations_id_seq', 1, false);


--
-- Name: outbox_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_id_seq', 9, true);


--
-- Name: outbox_publications_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_publications_id_seq', 10, true);


--
-- Name: retries_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.retries_id_seq', 5, true);


--
-- Name: wallets_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.wallets_id_seq', 1, false);


--
-- Name: alembic_version alembic_version_pkc; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alembic_version
    ADD CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num);


--
-- Name: bookings bookings_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.bookings
    ADD CONSTRAINT bookings_pkey PRIMARY KEY (id);


--
-- Name: audit pk_audit; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.audit
    ADD CONSTRAINT pk_audit PRIMARY KEY (id);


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
-- Name: wallets wallets_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.wallets
    ADD CONSTRAINT wallets_pkey PRIMARY KEY (id);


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
-- PostgreSQL database dump complete
--


