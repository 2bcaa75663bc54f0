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
-- Name: entities; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.entities (
    id uuid NOT NULL,
    value text,
    version integer NOT NULL,
    CONSTRAINT ck_entities_version_is_positive CHECK ((version > 0))
);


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
-- Name: retries id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.retries ALTER COLUMN id SET DEFAULT nextval('public.retries_id_seq'::regclass);


--
-- Data for Name: alembic_version; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.alembic_version VALUES ('c034');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2027-01-05 16:59:11.993106+00', 'root', 'migrate', '{"from": [], "to": ["c034"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2027-01-05 16:59:12.641366+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2027-01-05 16:59:27.279711+00', 'root', 'read', '{"page": "dead list", "letters": [3, 2, 1]}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2027-01-05 16:59:28.465622+00', 'root', 'dead group', '{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2027-01-05 16:59:31.591716+00', 'root', 'waiting cancel', '{"ids": ["73b0ba88-2832-4621-b3f4-edc324aba26c"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2027-01-05 16:59:32.474921+00', 'root', 'dead replay', '{"ids": [2], "letters": 1}', 'root');


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letter_groups VALUES ('t0123456789', '4246dcea21e9', 'mended on Monday', 'ann', true, NULL, 2);


--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'RuntimeError: the handler has a bug', '474172c3-162d-4d25-af2e-d27824a47726', 'entity.UpdateValue', '{}', 'Traceback (most recent call last):
  File "worker/processing/settlement.py", line 247, in _run
    handled = self._run_handler(command, item, expected_version)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/processing/settlement.py", line 276, in _run_handler
    events = self._dispatcher.handle(command)  # The project''s handler runs here.
             ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/dispatch.py", line 200, in handle
    return handler.handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/command_handler.py", line 271, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
', '["2027-01-05T16:59:14.794+00:00"]', '\x7b22636f6d6d616e645f6964223a202234373431373263332d313632642d346432352d616632652d643237383234613437373236222c2022656e746974795f6964223a202265396665383262612d383262352d343533392d626137652d613935376233653938346663222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "474172c3-162d-4d25-af2e-d27824a47726", "headers": {}}', '2027-01-05 16:59:14.796236+00', '4246dcea21e9');
INSERT INTO public.dead_letters VALUES (3, 't0123456789', 'unsendable', 'error: int too large to convert', '50386ae8-f2f6-4078-8165-962abc939011', 'entity.Created', '{}', NULL, '[]', '\x7b226576656e745f6964223a2265386162343666642d623332352d343236302d393133622d373964613030653631613333222c22636f6d6d616e645f6964223a2235303338366165382d663266362d343037382d383136352d393632616263393339303131222c2274696d657374616d70223a22323032372d30312d30355431363a35393a31332e3534393739362b30303a3030222c22656e746974795f6964223a2265396665383262612d383262352d343533392d626137652d613935376233653938346663227d', 201, '{"sent-as": "event", "message_id": "e8ab46fd-b325-4260-913b-79da00e61a33", "correlation_id": "50386ae8-f2f6-4078-8165-962abc939011", "timestamp": -1, "headers": {"causation-id": "50386ae8-f2f6-4078-8165-962abc939011", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "e9fe82ba-82b5-4539-ba7e-a957b3e984fc", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "e9fe82ba-82b5-4539-ba7e-a957b3e984fc"}', '2027-01-05 16:59:19.708091+00', '4330adbc22c0');
INSERT INTO public.dead_letters VALUES (4, 't0123456789', 'cancelled', 'Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)', '73b0ba88-2832-4621-b3f4-edc324aba26c', 'entity.UpdateValue', '{}', NULL, '["2027-01-05T16:59:30.288+00:00"]', '\x7b22636f6d6d616e645f6964223a202237336230626138382d323833322d343632312d623366342d656463333234616261323663222c2022656e746974795f6964223a202265396665383262612d383262352d343533392d626137652d613935376233653938346663222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "73b0ba88-2832-4621-b3f4-edc324aba26c", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-05T16:59:30.288+00:00"}}', '2027-01-05 16:59:31.629869+00', 'cc30eea536fc');


--
-- Data for Name: entities; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.entities VALUES ('e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'value 19', 22);
INSERT INTO public.entities VALUES ('4304c499-d5e3-48fd-a4cd-022479d0530f', NULL, 1);
INSERT INTO public.entities VALUES ('deb05c40-6663-4d60-9b94-6cc4a88de2dc', NULL, 1);


--
-- Data for Name: further_subjects; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', '384f6cfb-4454-47e4-90f0-c44932fb37b9', 'f4fe28fcfd2bbf76077f215e9efc6710b63fdcf552225310b815090b840096c3', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"4c0f3017-1435-43da-a784-53038da89ee9\",\"command_id\":\"384f6cfb-4454-47e4-90f0-c44932fb37b9\",\"timestamp\":\"2027-01-05T16:59:13.571247+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"one\"}","message_id":"4c0f3017-1435-43da-a784-53038da89ee9","correlation_id":"384f6cfb-4454-47e4-90f0-c44932fb37b9","timestamp":1799168353,"headers":{"causation-id":"384f6cfb-4454-47e4-90f0-c44932fb37b9","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":2,"new-version":2},"events":[]}', '2027-01-05 16:59:13.571612+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '50386ae8-f2f6-4078-8165-962abc939011', '43887c029cdf4265caa8fc84e7eb1918e6c29f0447fceaa7e08f9d678a12e7f4', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"e8ab46fd-b325-4260-913b-79da00e61a33\",\"command_id\":\"50386ae8-f2f6-4078-8165-962abc939011\",\"timestamp\":\"2027-01-05T16:59:13.549796+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\"}","message_id":"e8ab46fd-b325-4260-913b-79da00e61a33","correlation_id":"50386ae8-f2f6-4078-8165-962abc939011","timestamp":1799168353,"headers":{"causation-id":"50386ae8-f2f6-4078-8165-962abc939011","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:13.571612+00', 'entity.Create', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '474172c3-162d-4d25-af2e-d27824a47726', 'dc1725f64877c617e1d4584ab8630fc5288ee28d82318bf96e49822e1e7d3727', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"26e62b2c-c443-43c4-976a-db9e6f149a49\",\"command_id\":\"474172c3-162d-4d25-af2e-d27824a47726\",\"timestamp\":\"2027-01-05T16:59:14.796601+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}","message_id":"26e62b2c-c443-43c4-976a-db9e6f149a49","correlation_id":"474172c3-162d-4d25-af2e-d27824a47726","timestamp":1799168354,"headers":{"causation-id":"474172c3-162d-4d25-af2e-d27824a47726","schema-version":1},"events":[],"aggregate_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate_type":"entity","error":"RuntimeError: the handler has a bug","failed_at":["2027-01-05T16:59:14.794+00:00"]}', '2027-01-05 16:59:14.80351+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '418a8aea-393e-45be-98d4-8db7843215f7', '6a58ff2a184cb7fff7bea0351462fe33ec71c0a15a1e7679e968f194fe1678b9', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"50456bd0-f6ae-447c-9883-922d8cfb0737\",\"command_id\":\"418a8aea-393e-45be-98d4-8db7843215f7\",\"timestamp\":\"2027-01-05T16:59:15.804318+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity d5d1b1e9-2d26-488c-be3f-a2a091d34ea8.\"}","message_id":"50456bd0-f6ae-447c-9883-922d8cfb0737","correlation_id":"418a8aea-393e-45be-98d4-8db7843215f7","timestamp":1799168355,"headers":{"causation-id":"418a8aea-393e-45be-98d4-8db7843215f7","schema-version":1,"new-version":0},"events":[],"aggregate_id":"d5d1b1e9-2d26-488c-be3f-a2a091d34ea8","aggregate_type":"entity"}', '2027-01-05 16:59:15.806392+00', 'entity.UpdateValue', 'entity', 'd5d1b1e9-2d26-488c-be3f-a2a091d34ea8');
INSERT INTO public.inbox VALUES ('t0123456789', '6f1dcdff-c0fa-4942-accd-60a588583754', '0ce3be4f0fcc55e1588d0fedd68665dd894bbb7dc122f08f205483ab48ae5b91', 'applied', 1, '{"type":"order.Closed","body":"{\"event_id\":\"eb2964bb-9810-4876-80ee-07c9c2f874b2\",\"command_id\":\"6f1dcdff-c0fa-4942-accd-60a588583754\",\"timestamp\":\"2027-01-05T16:59:17.714882+00:00\",\"order_id\":\"30bd09b3-861b-46cd-b0db-8cc3b8e94341\"}","message_id":"eb2964bb-9810-4876-80ee-07c9c2f874b2","correlation_id":"6f1dcdff-c0fa-4942-accd-60a588583754","timestamp":1799168357,"headers":{"causation-id":"6f1dcdff-c0fa-4942-accd-60a588583754","schema-version":1,"aggregate-type":"order","aggregate-id":"30bd09b3-861b-46cd-b0db-8cc3b8e94341","aggregate-version":2,"new-version":2},"events":[]}', '2027-01-05 16:59:17.736698+00', 'order.Close', 'order', '30bd09b3-861b-46cd-b0db-8cc3b8e94341');
INSERT INTO public.inbox VALUES ('t0123456789', '77962feb-e96e-42ca-b45b-4651734f9390', '051e5927a3aa1974023eca24684c46b925944e0152eea5a9ce5b92aa4dce1f89', 'applied', 1, '{"type":"order.Placed","body":"{\"event_id\":\"92dd2ef7-cc7e-48a5-bcc2-59300eb400e4\",\"command_id\":\"77962feb-e96e-42ca-b45b-4651734f9390\",\"timestamp\":\"2027-01-05T16:59:17.593466+00:00\",\"order_id\":\"30bd09b3-861b-46cd-b0db-8cc3b8e94341\"}","message_id":"92dd2ef7-cc7e-48a5-bcc2-59300eb400e4","correlation_id":"77962feb-e96e-42ca-b45b-4651734f9390","timestamp":1799168357,"headers":{"causation-id":"77962feb-e96e-42ca-b45b-4651734f9390","schema-version":1,"aggregate-type":"order","aggregate-id":"30bd09b3-861b-46cd-b0db-8cc3b8e94341","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:17.736698+00', 'order.Place', 'order', '30bd09b3-861b-46cd-b0db-8cc3b8e94341');
INSERT INTO public.inbox VALUES ('t0123456789', '00ed5da4-e8cd-437e-83e3-c9ea1f19caff', '9bbbd77b83f2278c9e5bc7a7ffb14bd0edbba3ffb6e76df6679a2e3d1d5f86cc', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"43c90a12-858f-4223-9464-09dc41453bd0\",\"command_id\":\"00ed5da4-e8cd-437e-83e3-c9ea1f19caff\",\"timestamp\":\"2027-01-05T16:59:21.252351+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 1\"}","message_id":"43c90a12-858f-4223-9464-09dc41453bd0","correlation_id":"00ed5da4-e8cd-437e-83e3-c9ea1f19caff","timestamp":1799168361,"headers":{"causation-id":"00ed5da4-e8cd-437e-83e3-c9ea1f19caff","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":4,"new-version":4},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', 'aa1b7ba0-002a-48d0-8711-a511b155258f', '4963c4f4dd9e1eafefcbda0979bbf9fd461502830d3cc4be349f5ef551b59f50', 'retrying', 2, NULL, '2027-01-05 16:59:32.54572+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '0208c86f-fbc1-4ed0-b5be-1216aa805259', 'aaae2b502de2581789922b2b77536f7d3dca49474c5d02b5720b2098117777d3', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"b26fe6c5-9c06-4680-bc1c-7c9bec43667f\",\"command_id\":\"0208c86f-fbc1-4ed0-b5be-1216aa805259\",\"timestamp\":\"2027-01-05T16:59:21.253535+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 9\"}","message_id":"b26fe6c5-9c06-4680-bc1c-7c9bec43667f","correlation_id":"0208c86f-fbc1-4ed0-b5be-1216aa805259","timestamp":1799168361,"headers":{"causation-id":"0208c86f-fbc1-4ed0-b5be-1216aa805259","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":12,"new-version":12},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '2930fd5b-b992-4862-9809-487bc0a62d23', '6d115312bdf061d16cbacf1205328ac54fc2afb3d4daf7577914dac823882624', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"924cc801-6704-47a4-820d-93c359ff6c5d\",\"command_id\":\"2930fd5b-b992-4862-9809-487bc0a62d23\",\"timestamp\":\"2027-01-05T16:59:21.253814+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 14\"}","message_id":"924cc801-6704-47a4-820d-93c359ff6c5d","correlation_id":"2930fd5b-b992-4862-9809-487bc0a62d23","timestamp":1799168361,"headers":{"causation-id":"2930fd5b-b992-4862-9809-487bc0a62d23","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":17,"new-version":17},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '2d6ac683-50b0-4ad8-80c1-b01a9b836cd8', 'd77debdc6d37972ea7b35545bb081809d50ea17b2796c4a0c7e8ea5118895dac', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"e550134c-cee1-4479-9968-5ac98527ec07\",\"command_id\":\"2d6ac683-50b0-4ad8-80c1-b01a9b836cd8\",\"timestamp\":\"2027-01-05T16:59:21.252984+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 4\"}","message_id":"e550134c-cee1-4479-9968-5ac98527ec07","correlation_id":"2d6ac683-50b0-4ad8-80c1-b01a9b836cd8","timestamp":1799168361,"headers":{"causation-id":"2d6ac683-50b0-4ad8-80c1-b01a9b836cd8","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":7,"new-version":7},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '386771fb-f9d7-4dd3-a37b-3b2c6b2a60df', 'b3d092ecbda725d313744352554747bd56130e3ad70fc9fc8d3ed2a9cd1a7519', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"47605c24-c9ba-4dc7-a26b-b7b24a93ea82\",\"command_id\":\"386771fb-f9d7-4dd3-a37b-3b2c6b2a60df\",\"timestamp\":\"2027-01-05T16:59:21.253158+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 6\"}","message_id":"47605c24-c9ba-4dc7-a26b-b7b24a93ea82","correlation_id":"386771fb-f9d7-4dd3-a37b-3b2c6b2a60df","timestamp":1799168361,"headers":{"causation-id":"386771fb-f9d7-4dd3-a37b-3b2c6b2a60df","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":9,"new-version":9},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '597e5fe2-edab-43fe-8aac-4243a8d34bd7', '93cc5625a5683bb1d17ba1ae3a639a1a87803aed768856b54b3c8b9740c33078', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"df6c8b63-9586-4f09-a058-208acc18adf5\",\"command_id\":\"597e5fe2-edab-43fe-8aac-4243a8d34bd7\",\"timestamp\":\"2027-01-05T16:59:21.253924+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 16\"}","message_id":"df6c8b63-9586-4f09-a058-208acc18adf5","correlation_id":"597e5fe2-edab-43fe-8aac-4243a8d34bd7","timestamp":1799168361,"headers":{"causation-id":"597e5fe2-edab-43fe-8aac-4243a8d34bd7","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":19,"new-version":19},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '5e9e0f7d-a9c5-4184-b6b4-7d7e8446c15c', '3af7b2b3243200862ec3ff30e63e1ebd33d1fdb62a6300964aeca6f55721e7ee', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"13ff0cec-075e-43bf-81e1-141d84942b29\",\"command_id\":\"5e9e0f7d-a9c5-4184-b6b4-7d7e8446c15c\",\"timestamp\":\"2027-01-05T16:59:21.253465+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 8\"}","message_id":"13ff0cec-075e-43bf-81e1-141d84942b29","correlation_id":"5e9e0f7d-a9c5-4184-b6b4-7d7e8446c15c","timestamp":1799168361,"headers":{"causation-id":"5e9e0f7d-a9c5-4184-b6b4-7d7e8446c15c","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":11,"new-version":11},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '62be1a54-259f-4dfb-b252-759c715fdb7f', 'f615275a73985aaf2a54a1098160eacaf7de88577e7e4cb939cb7a0bd4fadda8', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"7580e2a4-6e0a-4636-bd21-9ab3dc4eff3c\",\"command_id\":\"62be1a54-259f-4dfb-b252-759c715fdb7f\",\"timestamp\":\"2027-01-05T16:59:21.253870+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 15\"}","message_id":"7580e2a4-6e0a-4636-bd21-9ab3dc4eff3c","correlation_id":"62be1a54-259f-4dfb-b252-759c715fdb7f","timestamp":1799168361,"headers":{"causation-id":"62be1a54-259f-4dfb-b252-759c715fdb7f","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":18,"new-version":18},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '7d1f0019-25af-40f1-b6e6-caef74ede31d', '140f421791e357d47dc487120843d35e3d9a47b19d5fcc66939033782422bf75', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"a57dd74c-8589-4fb7-b5e3-ee7329d54f5b\",\"command_id\":\"7d1f0019-25af-40f1-b6e6-caef74ede31d\",\"timestamp\":\"2027-01-05T16:59:21.253709+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 12\"}","message_id":"a57dd74c-8589-4fb7-b5e3-ee7329d54f5b","correlation_id":"7d1f0019-25af-40f1-b6e6-caef74ede31d","timestamp":1799168361,"headers":{"causation-id":"7d1f0019-25af-40f1-b6e6-caef74ede31d","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":15,"new-version":15},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '881b377e-2b21-4a3f-9e15-23a51e3113b0', '2975f10b33768afe2a4236f2095b2664809c8251fb83a0007806478be2edf5e7', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"ec0cb416-1d24-4bc3-9e91-6b59039c2448\",\"command_id\":\"881b377e-2b21-4a3f-9e15-23a51e3113b0\",\"timestamp\":\"2027-01-05T16:59:21.254082+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 19\"}","message_id":"ec0cb416-1d24-4bc3-9e91-6b59039c2448","correlation_id":"881b377e-2b21-4a3f-9e15-23a51e3113b0","timestamp":1799168361,"headers":{"causation-id":"881b377e-2b21-4a3f-9e15-23a51e3113b0","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":22,"new-version":22},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '99cdb2ea-7d4e-4792-ae9c-73c168861a1e', 'af9977b3311a83eb96092ec80746b82ad4f660e4e84a37a56c4edf4aae378b80', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"64e6e1ed-d543-4949-bc3b-d1dc070ce8fa\",\"command_id\":\"99cdb2ea-7d4e-4792-ae9c-73c168861a1e\",\"timestamp\":\"2027-01-05T16:59:21.252829+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 3\"}","message_id":"64e6e1ed-d543-4949-bc3b-d1dc070ce8fa","correlation_id":"99cdb2ea-7d4e-4792-ae9c-73c168861a1e","timestamp":1799168361,"headers":{"causation-id":"99cdb2ea-7d4e-4792-ae9c-73c168861a1e","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":6,"new-version":6},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '9d5a2661-c64a-4b5e-89ea-f452fafecb2d', 'bea8028637acbd1df969596faf78cc275444c8829e29702f7f9c8bf4e0d7bbc3', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"21f2a7b2-d181-43bd-bd4c-057b3d7ef9aa\",\"command_id\":\"9d5a2661-c64a-4b5e-89ea-f452fafecb2d\",\"timestamp\":\"2027-01-05T16:59:21.253595+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 10\"}","message_id":"21f2a7b2-d181-43bd-bd4c-057b3d7ef9aa","correlation_id":"9d5a2661-c64a-4b5e-89ea-f452fafecb2d","timestamp":1799168361,"headers":{"causation-id":"9d5a2661-c64a-4b5e-89ea-f452fafecb2d","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":13,"new-version":13},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', 'a4d815d9-72e3-429b-b84a-0ffa04905f5a', '7f638a34ce59f443184d2bbe707d99a77055b6cd8e20594dd1621caf5e633f64', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"806c61ba-e7a7-435b-badf-a099ff4cb4c8\",\"command_id\":\"a4d815d9-72e3-429b-b84a-0ffa04905f5a\",\"timestamp\":\"2027-01-05T16:59:21.253084+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 5\"}","message_id":"806c61ba-e7a7-435b-badf-a099ff4cb4c8","correlation_id":"a4d815d9-72e3-429b-b84a-0ffa04905f5a","timestamp":1799168361,"headers":{"causation-id":"a4d815d9-72e3-429b-b84a-0ffa04905f5a","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":8,"new-version":8},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', 'c9fe39b8-1d97-4b10-b42b-2d5d48a41639', '2d540615b6942536b8606a8cd0a879af1c3f89350ecdcc989dd2aa8c2f91f279', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"2c299008-1868-48f8-9945-8a59c4ca64aa\",\"command_id\":\"c9fe39b8-1d97-4b10-b42b-2d5d48a41639\",\"timestamp\":\"2027-01-05T16:59:21.253337+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 7\"}","message_id":"2c299008-1868-48f8-9945-8a59c4ca64aa","correlation_id":"c9fe39b8-1d97-4b10-b42b-2d5d48a41639","timestamp":1799168361,"headers":{"causation-id":"c9fe39b8-1d97-4b10-b42b-2d5d48a41639","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":10,"new-version":10},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', 'cfa1ca2f-bcdf-442a-aecb-519347eab483', '1da2640333e3c13e8cd6a114bb5c760ff7dc484a4d802ddde060358c7752de52', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"1d091190-96fd-472b-88d0-15fff1ffa174\",\"command_id\":\"cfa1ca2f-bcdf-442a-aecb-519347eab483\",\"timestamp\":\"2027-01-05T16:59:21.253976+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 17\"}","message_id":"1d091190-96fd-472b-88d0-15fff1ffa174","correlation_id":"cfa1ca2f-bcdf-442a-aecb-519347eab483","timestamp":1799168361,"headers":{"causation-id":"cfa1ca2f-bcdf-442a-aecb-519347eab483","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":20,"new-version":20},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', 'd2d8eba3-6b67-4fa3-88f5-8d849ded3007', '92b3a97e8ee46b73f8c9fb14f919153c1fbdd14bca17143c9e83f775ea320c15', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"72ccef71-b5ba-4504-98bb-3d2b620ec18a\",\"command_id\":\"d2d8eba3-6b67-4fa3-88f5-8d849ded3007\",\"timestamp\":\"2027-01-05T16:59:21.254029+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 18\"}","message_id":"72ccef71-b5ba-4504-98bb-3d2b620ec18a","correlation_id":"d2d8eba3-6b67-4fa3-88f5-8d849ded3007","timestamp":1799168361,"headers":{"causation-id":"d2d8eba3-6b67-4fa3-88f5-8d849ded3007","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":21,"new-version":21},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', 'e491dd66-4d59-4266-866f-4fd82c9c2151', '8801bc88e387a940feb15cffcc92a886e86139f1e4c5a7f0635724129278229b', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"046ad74c-0237-4e03-9a2b-6dcd70fa74c3\",\"command_id\":\"e491dd66-4d59-4266-866f-4fd82c9c2151\",\"timestamp\":\"2027-01-05T16:59:21.253761+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 13\"}","message_id":"046ad74c-0237-4e03-9a2b-6dcd70fa74c3","correlation_id":"e491dd66-4d59-4266-866f-4fd82c9c2151","timestamp":1799168361,"headers":{"causation-id":"e491dd66-4d59-4266-866f-4fd82c9c2151","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":16,"new-version":16},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', 'e4c42dc1-1a07-4562-9d37-0f2d8940101a', '4aa65daf5a8030d7cfb26938e2046a38e9cc9c9c2dd25fa3bc0e1f72de06668a', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"7be6d7ee-b84e-4335-98ee-ffc124213252\",\"command_id\":\"e4c42dc1-1a07-4562-9d37-0f2d8940101a\",\"timestamp\":\"2027-01-05T16:59:21.253653+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 11\"}","message_id":"7be6d7ee-b84e-4335-98ee-ffc124213252","correlation_id":"e4c42dc1-1a07-4562-9d37-0f2d8940101a","timestamp":1799168361,"headers":{"causation-id":"e4c42dc1-1a07-4562-9d37-0f2d8940101a","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":14,"new-version":14},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', 'f7df7b51-6d77-47c4-975a-221f66a966a6', 'ec669c431358292d0beb0899164aaa9211069b51303d04eb8aac5eaeab2ee4ef', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"37b6eeee-cf05-42e7-ae14-a67d741b8da8\",\"command_id\":\"f7df7b51-6d77-47c4-975a-221f66a966a6\",\"timestamp\":\"2027-01-05T16:59:21.252606+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 2\"}","message_id":"37b6eeee-cf05-42e7-ae14-a67d741b8da8","correlation_id":"f7df7b51-6d77-47c4-975a-221f66a966a6","timestamp":1799168361,"headers":{"causation-id":"f7df7b51-6d77-47c4-975a-221f66a966a6","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":5,"new-version":5},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', 'ff604f9e-f8d9-4e67-9bc7-7aade5d8853f', '8deb3610380a35ab230809b29951560a1b1964771b6fdd73043f51e25d6a5ce9', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"3b141273-6621-43f4-9ed0-953d5d4864bb\",\"command_id\":\"ff604f9e-f8d9-4e67-9bc7-7aade5d8853f\",\"timestamp\":\"2027-01-05T16:59:21.235866+00:00\",\"entity_id\":\"e9fe82ba-82b5-4539-ba7e-a957b3e984fc\",\"value\":\"value 0\"}","message_id":"3b141273-6621-43f4-9ed0-953d5d4864bb","correlation_id":"ff604f9e-f8d9-4e67-9bc7-7aade5d8853f","timestamp":1799168361,"headers":{"causation-id":"ff604f9e-f8d9-4e67-9bc7-7aade5d8853f","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":3,"new-version":3},"events":[]}', '2027-01-05 16:59:21.254296+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');
INSERT INTO public.inbox VALUES ('t0123456789', '4e95d271-9db0-4f58-8da1-41551f1304de', '8487ff9e677ad23972387106c17edef62d77cb5054c0f3e351219f3bd7c02481', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"9e119c51-ba8d-40f2-8943-7f650047f146\",\"command_id\":\"4e95d271-9db0-4f58-8da1-41551f1304de\",\"timestamp\":\"2027-01-05T16:59:22.753209+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 711eee48-ef6b-4752-b044-dbdfe975a400.\"}","message_id":"9e119c51-ba8d-40f2-8943-7f650047f146","correlation_id":"4e95d271-9db0-4f58-8da1-41551f1304de","timestamp":1799168362,"headers":{"user-id":"ann","causation-id":"4e95d271-9db0-4f58-8da1-41551f1304de","schema-version":1,"new-version":0},"events":[],"aggregate_id":"711eee48-ef6b-4752-b044-dbdfe975a400","aggregate_type":"entity"}', '2027-01-05 16:59:22.755034+00', 'entity.UpdateValue', 'entity', '711eee48-ef6b-4752-b044-dbdfe975a400');
INSERT INTO public.inbox VALUES ('t0123456789', '9845b4f3-e802-4dc7-8783-205fbc3251df', '9a3eec5b76018081ef243354a64c5a2a0fd42a3fccdadc542267b2263032affa', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"7ec621f4-ef84-4be5-abfd-ef1cecaf09a4\",\"command_id\":\"9845b4f3-e802-4dc7-8783-205fbc3251df\",\"timestamp\":\"2027-01-05T16:59:24.773435+00:00\",\"entity_id\":\"deb05c40-6663-4d60-9b94-6cc4a88de2dc\"}","message_id":"7ec621f4-ef84-4be5-abfd-ef1cecaf09a4","correlation_id":"9845b4f3-e802-4dc7-8783-205fbc3251df","timestamp":1799168364,"headers":{"causation-id":"9845b4f3-e802-4dc7-8783-205fbc3251df","schema-version":1,"aggregate-type":"entity","aggregate-id":"deb05c40-6663-4d60-9b94-6cc4a88de2dc","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:24.776649+00', 'entity.Create', 'entity', 'deb05c40-6663-4d60-9b94-6cc4a88de2dc');
INSERT INTO public.inbox VALUES ('t0123456789', 'f1d7eda9-3723-460b-8a92-5965ddc7b83e', 'b20bcea32be2382468481d2334df9d3e7592bd5c8f4ce98e32198099d2b291ce', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"789d0aca-57e9-48b5-9dd5-beb511616f6a\",\"command_id\":\"f1d7eda9-3723-460b-8a92-5965ddc7b83e\",\"timestamp\":\"2027-01-05T16:59:24.747500+00:00\",\"entity_id\":\"4304c499-d5e3-48fd-a4cd-022479d0530f\"}","message_id":"789d0aca-57e9-48b5-9dd5-beb511616f6a","correlation_id":"f1d7eda9-3723-460b-8a92-5965ddc7b83e","timestamp":1799168364,"headers":{"causation-id":"f1d7eda9-3723-460b-8a92-5965ddc7b83e","schema-version":1,"aggregate-type":"entity","aggregate-id":"4304c499-d5e3-48fd-a4cd-022479d0530f","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:24.776649+00', 'entity.Create', 'entity', '4304c499-d5e3-48fd-a4cd-022479d0530f');
INSERT INTO public.inbox VALUES ('t0123456789', '051c38f1-4a03-4610-b1dc-e9747dd7dcb5', '03c1bb76da4c9a6f449ee8b92d5bccc144734a1e3a48338885fec4b75f9dfbb8', 'retrying', 2, NULL, '2027-01-05 16:59:26.412513+00', 'entity.UpdateValue', 'entity', '4304c499-d5e3-48fd-a4cd-022479d0530f');
INSERT INTO public.inbox VALUES ('t0123456789', '505bd318-2b1a-4001-9e0a-0e00a852afa5', 'b5dbabbbec08e73a9dfafd4bd429c7738535e66d1ead7fb2c7885b19dbce0c52', 'retrying', 1, NULL, '2027-01-05 16:59:26.412513+00', 'entity.UpdateValue', 'entity', 'deb05c40-6663-4d60-9b94-6cc4a88de2dc');
INSERT INTO public.inbox VALUES ('t0123456789', 'ccf8a549-f061-49c5-a039-40589b61e5ab', 'f0c620c6ec90c2610b623f979034477dde4b5821ef8bccd17a3e9440dbf7c2bd', 'retrying', 1, NULL, '2027-01-05 16:59:26.412513+00', 'entity.UpdateValue', 'entity', '4304c499-d5e3-48fd-a4cd-022479d0530f');
INSERT INTO public.inbox VALUES ('t0123456789', '73b0ba88-2832-4621-b3f4-edc324aba26c', '4af1fefbecf82a77ef99bdab40a31ceccde55326b2a646b7f2a9a16d9cafb482', 'failed', 2, '{"type":"CommandFailed","body":"{\"event_id\":\"7215f4d7-e1b7-44b6-a986-2c42bf14f87c\",\"command_id\":\"73b0ba88-2832-4621-b3f4-edc324aba26c\",\"timestamp\":\"2027-01-05T16:59:31.630021+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}","message_id":"7215f4d7-e1b7-44b6-a986-2c42bf14f87c","correlation_id":"73b0ba88-2832-4621-b3f4-edc324aba26c","timestamp":1799168371,"headers":{"causation-id":"73b0ba88-2832-4621-b3f4-edc324aba26c","schema-version":1},"events":[],"aggregate_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate_type":"entity","error":"Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)","failed_at":["2027-01-05T16:59:30.288+00:00"]}', '2027-01-05 16:59:31.630276+00', 'entity.UpdateValue', 'entity', 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc');


--
-- Data for Name: incoming_commands; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operation_commands VALUES (1, 'aa1b7ba0-002a-48d0-8711-a511b155258f', '4246dcea21e9');


--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operations VALUES (1, 't0123456789', 'root', '{"ids": [2]}', '2027-01-05 16:59:32.481183+00', '2027-01-05 16:59:32.563468+00', 'done', NULL, 1, 1, 0, 0, 0, 0, 0, NULL);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"3b141273-6621-43f4-9ed0-953d5d4864bb","command_id":"ff604f9e-f8d9-4e67-9bc7-7aade5d8853f","timestamp":"2027-01-05T16:59:21.235866+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 0"}', '3b141273-6621-43f4-9ed0-953d5d4864bb', 'ff604f9e-f8d9-4e67-9bc7-7aade5d8853f', 1799168361, '{"causation-id":"ff604f9e-f8d9-4e67-9bc7-7aade5d8853f","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (19, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"43c90a12-858f-4223-9464-09dc41453bd0","command_id":"00ed5da4-e8cd-437e-83e3-c9ea1f19caff","timestamp":"2027-01-05T16:59:21.252351+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 1"}', '43c90a12-858f-4223-9464-09dc41453bd0', '00ed5da4-e8cd-437e-83e3-c9ea1f19caff', 1799168361, '{"causation-id":"00ed5da4-e8cd-437e-83e3-c9ea1f19caff","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":4,"new-version":4}');
INSERT INTO public.outbox VALUES (20, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"37b6eeee-cf05-42e7-ae14-a67d741b8da8","command_id":"f7df7b51-6d77-47c4-975a-221f66a966a6","timestamp":"2027-01-05T16:59:21.252606+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 2"}', '37b6eeee-cf05-42e7-ae14-a67d741b8da8', 'f7df7b51-6d77-47c4-975a-221f66a966a6', 1799168361, '{"causation-id":"f7df7b51-6d77-47c4-975a-221f66a966a6","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":5,"new-version":5}');
INSERT INTO public.outbox VALUES (21, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"64e6e1ed-d543-4949-bc3b-d1dc070ce8fa","command_id":"99cdb2ea-7d4e-4792-ae9c-73c168861a1e","timestamp":"2027-01-05T16:59:21.252829+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 3"}', '64e6e1ed-d543-4949-bc3b-d1dc070ce8fa', '99cdb2ea-7d4e-4792-ae9c-73c168861a1e', 1799168361, '{"causation-id":"99cdb2ea-7d4e-4792-ae9c-73c168861a1e","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":6,"new-version":6}');
INSERT INTO public.outbox VALUES (22, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"e550134c-cee1-4479-9968-5ac98527ec07","command_id":"2d6ac683-50b0-4ad8-80c1-b01a9b836cd8","timestamp":"2027-01-05T16:59:21.252984+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 4"}', 'e550134c-cee1-4479-9968-5ac98527ec07', '2d6ac683-50b0-4ad8-80c1-b01a9b836cd8', 1799168361, '{"causation-id":"2d6ac683-50b0-4ad8-80c1-b01a9b836cd8","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":7,"new-version":7}');
INSERT INTO public.outbox VALUES (23, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"806c61ba-e7a7-435b-badf-a099ff4cb4c8","command_id":"a4d815d9-72e3-429b-b84a-0ffa04905f5a","timestamp":"2027-01-05T16:59:21.253084+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 5"}', '806c61ba-e7a7-435b-badf-a099ff4cb4c8', 'a4d815d9-72e3-429b-b84a-0ffa04905f5a', 1799168361, '{"causation-id":"a4d815d9-72e3-429b-b84a-0ffa04905f5a","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":8,"new-version":8}');
INSERT INTO public.outbox VALUES (24, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"47605c24-c9ba-4dc7-a26b-b7b24a93ea82","command_id":"386771fb-f9d7-4dd3-a37b-3b2c6b2a60df","timestamp":"2027-01-05T16:59:21.253158+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 6"}', '47605c24-c9ba-4dc7-a26b-b7b24a93ea82', '386771fb-f9d7-4dd3-a37b-3b2c6b2a60df', 1799168361, '{"causation-id":"386771fb-f9d7-4dd3-a37b-3b2c6b2a60df","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":9,"new-version":9}');
INSERT INTO public.outbox VALUES (25, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"2c299008-1868-48f8-9945-8a59c4ca64aa","command_id":"c9fe39b8-1d97-4b10-b42b-2d5d48a41639","timestamp":"2027-01-05T16:59:21.253337+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 7"}', '2c299008-1868-48f8-9945-8a59c4ca64aa', 'c9fe39b8-1d97-4b10-b42b-2d5d48a41639', 1799168361, '{"causation-id":"c9fe39b8-1d97-4b10-b42b-2d5d48a41639","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":10,"new-version":10}');
INSERT INTO public.outbox VALUES (26, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"13ff0cec-075e-43bf-81e1-141d84942b29","command_id":"5e9e0f7d-a9c5-4184-b6b4-7d7e8446c15c","timestamp":"2027-01-05T16:59:21.253465+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 8"}', '13ff0cec-075e-43bf-81e1-141d84942b29', '5e9e0f7d-a9c5-4184-b6b4-7d7e8446c15c', 1799168361, '{"causation-id":"5e9e0f7d-a9c5-4184-b6b4-7d7e8446c15c","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":11,"new-version":11}');
INSERT INTO public.outbox VALUES (27, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"b26fe6c5-9c06-4680-bc1c-7c9bec43667f","command_id":"0208c86f-fbc1-4ed0-b5be-1216aa805259","timestamp":"2027-01-05T16:59:21.253535+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 9"}', 'b26fe6c5-9c06-4680-bc1c-7c9bec43667f', '0208c86f-fbc1-4ed0-b5be-1216aa805259', 1799168361, '{"causation-id":"0208c86f-fbc1-4ed0-b5be-1216aa805259","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":12,"new-version":12}');
INSERT INTO public.outbox VALUES (28, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"21f2a7b2-d181-43bd-bd4c-057b3d7ef9aa","command_id":"9d5a2661-c64a-4b5e-89ea-f452fafecb2d","timestamp":"2027-01-05T16:59:21.253595+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 10"}', '21f2a7b2-d181-43bd-bd4c-057b3d7ef9aa', '9d5a2661-c64a-4b5e-89ea-f452fafecb2d', 1799168361, '{"causation-id":"9d5a2661-c64a-4b5e-89ea-f452fafecb2d","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":13,"new-version":13}');
INSERT INTO public.outbox VALUES (29, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"7be6d7ee-b84e-4335-98ee-ffc124213252","command_id":"e4c42dc1-1a07-4562-9d37-0f2d8940101a","timestamp":"2027-01-05T16:59:21.253653+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 11"}', '7be6d7ee-b84e-4335-98ee-ffc124213252', 'e4c42dc1-1a07-4562-9d37-0f2d8940101a', 1799168361, '{"causation-id":"e4c42dc1-1a07-4562-9d37-0f2d8940101a","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":14,"new-version":14}');
INSERT INTO public.outbox VALUES (30, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"a57dd74c-8589-4fb7-b5e3-ee7329d54f5b","command_id":"7d1f0019-25af-40f1-b6e6-caef74ede31d","timestamp":"2027-01-05T16:59:21.253709+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 12"}', 'a57dd74c-8589-4fb7-b5e3-ee7329d54f5b', '7d1f0019-25af-40f1-b6e6-caef74ede31d', 1799168361, '{"causation-id":"7d1f0019-25af-40f1-b6e6-caef74ede31d","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":15,"new-version":15}');
INSERT INTO public.outbox VALUES (31, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"046ad74c-0237-4e03-9a2b-6dcd70fa74c3","command_id":"e491dd66-4d59-4266-866f-4fd82c9c2151","timestamp":"2027-01-05T16:59:21.253761+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 13"}', '046ad74c-0237-4e03-9a2b-6dcd70fa74c3', 'e491dd66-4d59-4266-866f-4fd82c9c2151', 1799168361, '{"causation-id":"e491dd66-4d59-4266-866f-4fd82c9c2151","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":16,"new-version":16}');
INSERT INTO public.outbox VALUES (32, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"924cc801-6704-47a4-820d-93c359ff6c5d","command_id":"2930fd5b-b992-4862-9809-487bc0a62d23","timestamp":"2027-01-05T16:59:21.253814+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 14"}', '924cc801-6704-47a4-820d-93c359ff6c5d', '2930fd5b-b992-4862-9809-487bc0a62d23', 1799168361, '{"causation-id":"2930fd5b-b992-4862-9809-487bc0a62d23","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":17,"new-version":17}');
INSERT INTO public.outbox VALUES (33, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"7580e2a4-6e0a-4636-bd21-9ab3dc4eff3c","command_id":"62be1a54-259f-4dfb-b252-759c715fdb7f","timestamp":"2027-01-05T16:59:21.253870+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 15"}', '7580e2a4-6e0a-4636-bd21-9ab3dc4eff3c', '62be1a54-259f-4dfb-b252-759c715fdb7f', 1799168361, '{"causation-id":"62be1a54-259f-4dfb-b252-759c715fdb7f","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":18,"new-version":18}');
INSERT INTO public.outbox VALUES (34, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"df6c8b63-9586-4f09-a058-208acc18adf5","command_id":"597e5fe2-edab-43fe-8aac-4243a8d34bd7","timestamp":"2027-01-05T16:59:21.253924+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 16"}', 'df6c8b63-9586-4f09-a058-208acc18adf5', '597e5fe2-edab-43fe-8aac-4243a8d34bd7', 1799168361, '{"causation-id":"597e5fe2-edab-43fe-8aac-4243a8d34bd7","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":19,"new-version":19}');
INSERT INTO public.outbox VALUES (35, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"1d091190-96fd-472b-88d0-15fff1ffa174","command_id":"cfa1ca2f-bcdf-442a-aecb-519347eab483","timestamp":"2027-01-05T16:59:21.253976+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 17"}', '1d091190-96fd-472b-88d0-15fff1ffa174', 'cfa1ca2f-bcdf-442a-aecb-519347eab483', 1799168361, '{"causation-id":"cfa1ca2f-bcdf-442a-aecb-519347eab483","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":20,"new-version":20}');
INSERT INTO public.outbox VALUES (36, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"72ccef71-b5ba-4504-98bb-3d2b620ec18a","command_id":"d2d8eba3-6b67-4fa3-88f5-8d849ded3007","timestamp":"2027-01-05T16:59:21.254029+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 18"}', '72ccef71-b5ba-4504-98bb-3d2b620ec18a', 'd2d8eba3-6b67-4fa3-88f5-8d849ded3007', 1799168361, '{"causation-id":"d2d8eba3-6b67-4fa3-88f5-8d849ded3007","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":21,"new-version":21}');
INSERT INTO public.outbox VALUES (37, 't0123456789', NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', 'entity.Updated', '{"event_id":"ec0cb416-1d24-4bc3-9e91-6b59039c2448","command_id":"881b377e-2b21-4a3f-9e15-23a51e3113b0","timestamp":"2027-01-05T16:59:21.254082+00:00","entity_id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","value":"value 19"}', 'ec0cb416-1d24-4bc3-9e91-6b59039c2448', '881b377e-2b21-4a3f-9e15-23a51e3113b0', 1799168361, '{"causation-id":"881b377e-2b21-4a3f-9e15-23a51e3113b0","schema-version":1,"aggregate-type":"entity","aggregate-id":"e9fe82ba-82b5-4539-ba7e-a957b3e984fc","aggregate-version":22,"new-version":22}');
INSERT INTO public.outbox VALUES (40, 't0123456789', NULL, NULL, 'CommandRejected', '{"event_id":"9e119c51-ba8d-40f2-8943-7f650047f146","command_id":"4e95d271-9db0-4f58-8da1-41551f1304de","timestamp":"2027-01-05T16:59:22.753209+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity 711eee48-ef6b-4752-b044-dbdfe975a400."}', '9e119c51-ba8d-40f2-8943-7f650047f146', '4e95d271-9db0-4f58-8da1-41551f1304de', 1799168362, '{"user-id":"ann","causation-id":"4e95d271-9db0-4f58-8da1-41551f1304de","schema-version":1,"new-version":0}');
INSERT INTO public.outbox VALUES (43, 't0123456789', NULL, '4304c499-d5e3-48fd-a4cd-022479d0530f', 'entity.Created', '{"event_id":"789d0aca-57e9-48b5-9dd5-beb511616f6a","command_id":"f1d7eda9-3723-460b-8a92-5965ddc7b83e","timestamp":"2027-01-05T16:59:24.747500+00:00","entity_id":"4304c499-d5e3-48fd-a4cd-022479d0530f"}', '789d0aca-57e9-48b5-9dd5-beb511616f6a', 'f1d7eda9-3723-460b-8a92-5965ddc7b83e', 1799168364, '{"causation-id":"f1d7eda9-3723-460b-8a92-5965ddc7b83e","schema-version":1,"aggregate-type":"entity","aggregate-id":"4304c499-d5e3-48fd-a4cd-022479d0530f","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (44, 't0123456789', NULL, 'deb05c40-6663-4d60-9b94-6cc4a88de2dc', 'entity.Created', '{"event_id":"7ec621f4-ef84-4be5-abfd-ef1cecaf09a4","command_id":"9845b4f3-e802-4dc7-8783-205fbc3251df","timestamp":"2027-01-05T16:59:24.773435+00:00","entity_id":"deb05c40-6663-4d60-9b94-6cc4a88de2dc"}', '7ec621f4-ef84-4be5-abfd-ef1cecaf09a4', '9845b4f3-e802-4dc7-8783-205fbc3251df', 1799168364, '{"causation-id":"9845b4f3-e802-4dc7-8783-205fbc3251df","schema-version":1,"aggregate-type":"entity","aggregate-id":"deb05c40-6663-4d60-9b94-6cc4a88de2dc","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (49, 't0123456789', NULL, NULL, 'CommandFailed', '{"event_id":"7215f4d7-e1b7-44b6-a986-2c42bf14f87c","command_id":"73b0ba88-2832-4621-b3f4-edc324aba26c","timestamp":"2027-01-05T16:59:31.630021+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}', '7215f4d7-e1b7-44b6-a986-2c42bf14f87c', '73b0ba88-2832-4621-b3f4-edc324aba26c', 1799168371, '{"causation-id":"73b0ba88-2832-4621-b3f4-edc324aba26c","schema-version":1}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2027-01-05 16:59:12.689938+00');


--
-- Data for Name: outbox_publications; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('7d87a2fa-cc1a-4617-85df-6ecf2282babc', 't0123456789', 'consumer', 'consumer', 'vm', 1470, '0.9.0+g80ea029d5', '2027-01-05 16:59:25.782099+00', '2027-01-05 16:59:26.595297+00', false, 0, 0.7306177680354288, 0.7476057300498002, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('5b6eba16-2c39-4306-87f3-d0286d5d954b', 't0123456789', 'consumer', 'consumer', 'vm', 1191, '0.9.0+g80ea029d5', '2027-01-05 16:59:13.286133+00', '2027-01-05 16:59:13.655546+00', false, 0, 0.19929565659447782, 0.6825375860596059, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('e64367b4-92d6-48c0-b961-28404b5c4b46', 't0123456789', 'consumer', 'consumer', 'vm', 1524, '0.9.0+g80ea029d5', '2027-01-05 16:59:29.775355+00', '2027-01-05 16:59:30.461507+00', false, 0, 0.47096431224974306, 0.5753539722384005, '[]', NULL, true, NULL, true, 't0123456789.commands.lock1', NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('c1647466-0bab-438d-b71a-078f7da23ec6', 't0123456789', 'consumer', 'consumer', 'vm', 1210, '0.9.0+g80ea029d5', '2027-01-05 16:59:14.485172+00', '2027-01-05 16:59:14.913678+00', false, 0, 0.1919570397342691, 0.6349065223584003, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('20ddda56-7891-458d-8932-dcd3e8511943', 't0123456789', 'consumer', 'consumer', 'vm', 1267, '0.9.0+g80ea029d5', '2027-01-05 16:59:15.597049+00', '2027-01-05 16:59:16.004205+00', false, 0, 0.056188186575503785, 0.30976374768903103, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('63ac5d04-fdf3-4490-8d9d-60209f6312b7', 't0123456789', 'relay', 'relay', 'vm', 1336, '0.9.0+g80ea029d5', '2027-01-05 16:59:19.249402+00', '2027-01-05 16:59:19.977852+00', false, 0, 0, 0, '[]', NULL, true, NULL, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('ba788c28-d026-43c4-8909-aa7f704e23ad', 't0123456789', 'consumer', 'consumer', 'vm', 1304, '0.9.0+g80ea029d5', '2027-01-05 16:59:17.157351+00', '2027-01-05 16:59:17.860184+00', false, 0, 1, 0.7102759333221846, '[]', NULL, true, NULL, true, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('6e2d0727-7e31-4ad1-9b31-51dcd98529be', 't0123456789', 'consumer', 'consumer', 'vm', 1362, '0.9.0+g80ea029d5', '2027-01-05 16:59:20.874081+00', '2027-01-05 16:59:21.530065+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('0eac806a-540e-4439-8283-af02233e97b7', 't0123456789', 'consumer', 'consumer', 'vm', 1386, '0.9.0+g80ea029d5', '2027-01-05 16:59:22.406388+00', '2027-01-05 16:59:22.955241+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('dbb2df2a-a6b5-43f4-92c4-7eedcb65210f', 't0123456789', 'consumer', 'consumer', 'vm', 1427, '0.9.0+g80ea029d5', '2027-01-05 16:59:24.365645+00', '2027-01-05 16:59:25.056143+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');


--
-- Data for Name: remembered_migrations; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.removed VALUES ('t0123456789', 'order', '30bd09b3-861b-46cd-b0db-8cc3b8e94341', 2, NULL, NULL);


--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a202263636638613534392d663036312d343963352d613033392d343035383962363165356162222c2022656e746974795f6964223a202234333034633439392d643565332d343866642d613463642d303232343739643035333066222c202276616c7565223a2022626568696e64227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"ccf8a549-f061-49c5-a039-40589b61e5ab","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'ccf8a549-f061-49c5-a039-40589b61e5ab', 1, 0, NULL, 'turn', '4304c499-d5e3-48fd-a4cd-022479d0530f', 1799168366412215, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (1, 't0123456789', '2027-01-05 16:59:31.647286+00', '\x7b22636f6d6d616e645f6964223a202230353163333866312d346130332d343631302d623164632d653937343764643764636235222c2022656e746974795f6964223a202234333034633439392d643565332d343866642d613463642d303232343739643035333066222c202276616c7565223a202262756720756e74696c2032227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"051c38f1-4a03-4610-b1dc-e9747dd7dcb5","headers":{"retry-attempt":2,"retry-first":1,"retry-history":"2027-01-05T16:59:26.403+00:00"}}', '051c38f1-4a03-4610-b1dc-e9747dd7dcb5', 2, 0, 'RuntimeError: the handler has a bug, for now (at support/misbehaving.py:84 in update)', 'attempt', '4304c499-d5e3-48fd-a4cd-022479d0530f', 1799168366411749, 0, '[["nobody",null]]', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (3, 't0123456789', '2027-01-05 16:59:31.647286+00', '\x7b22636f6d6d616e645f6964223a202235303562643331382d326231612d343030312d396530612d306530306138353261666135222c2022656e746974795f6964223a202264656230356334302d363636332d346436302d396239342d366363346138386465326463222c202276616c7565223a2022696e20616e20686f7572227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"505bd318-2b1a-4001-9e0a-0e00a852afa5","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', '505bd318-2b1a-4001-9e0a-0e00a852afa5', 1, 0, NULL, 'date', NULL, 1799171966332497, 0, NULL, 'deb05c40-6663-4d60-9b94-6cc4a88de2dc', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (5, 't0123456789', '2027-01-05 16:59:31.647286+00', '\x7b22636f6d6d616e645f6964223a202261613162376261302d303032612d343864302d383731312d613531316231353532353866222c2022656e746974795f6964223a202265396665383262612d383262352d343533392d626137652d613935376233653938346663222c202276616c7565223a20226275672c20666f72206e6f77227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"aa1b7ba0-002a-48d0-8711-a511b155258f","headers":{"retry-attempt":2,"retry-first":2,"retry-history":"","retry-origin":"2027-01-05T16:59:14.801000+00:00 2","retry-error":"RuntimeError: the handler has a bug"}}', 'aa1b7ba0-002a-48d0-8711-a511b155258f', 2, 0, NULL, 'attempt', NULL, 1799168372529168, 0, NULL, 'e9fe82ba-82b5-4539-ba7e-a957b3e984fc', NULL, NULL, NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, 'shop', '2027-01-05 16:59:13.638504+00', '2027-01-05 16:59:13.638504+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Close', 1, '(says no name)', '2027-01-05 16:59:17.826473+00', '2027-01-05 16:59:17.826473+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Place', 1, '(says no name)', '2027-01-05 16:59:17.826473+00', '2027-01-05 16:59:17.826473+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, '(says no name)', '2027-01-05 16:59:25.037242+00', '2027-01-05 16:59:25.037242+00', 2);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.UpdateValue', 1, '(says no name)', '2027-01-05 16:59:13.638504+00', '2027-01-05 16:59:30.423592+00', 30);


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
-- Name: audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.audit_id_seq', 11, true);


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

SELECT pg_catalog.setval('public.operations_id_seq', 1, true);


--
-- Name: outbox_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_id_seq', 49, true);


--
-- Name: outbox_publications_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_publications_id_seq', 1, false);


--
-- Name: retries_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.retries_id_seq', 5, true);


--
-- Name: alembic_version alembic_version_pkc; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.alembic_version
    ADD CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num);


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
-- Name: entities pk_entities; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.entities
    ADD CONSTRAINT pk_entities PRIMARY KEY (id);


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


