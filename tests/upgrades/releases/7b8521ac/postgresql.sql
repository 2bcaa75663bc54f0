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
    CONSTRAINT ck_inbox_status CHECK ((status = ANY (ARRAY['applied'::text, 'rejected'::text, 'failed'::text, 'retrying'::text])))
);
ALTER TABLE ONLY public.inbox ALTER COLUMN outcome SET STORAGE EXTERNAL;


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
    hung_stack text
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
);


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
-- Name: audit id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.audit ALTER COLUMN id SET DEFAULT nextval('public.audit_id_seq'::regclass);


--
-- Name: dead_letters id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.dead_letters ALTER COLUMN id SET DEFAULT nextval('public.dead_letters_id_seq'::regclass);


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

INSERT INTO public.alembic_version VALUES ('c022');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2026-12-27 00:48:07.010994+00', 'root', 'migrate', '{"from": [], "to": ["c022"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2026-12-27 00:48:09.323918+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2026-12-27 00:48:49.154289+00', 'root', 'read', '{"page": "dead list", "letters": [3, 2, 1]}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2026-12-27 00:48:55.551708+00', 'root', 'dead group', '{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2026-12-27 00:49:02.508814+00', 'root', 'waiting cancel', '{"ids": ["19abc98b-80ed-4525-9b6a-a875123a1b1b"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2026-12-27 00:49:05.405869+00', 'root', 'dead replay', '{"ids": [2], "letters": 1}', 'root');


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letter_groups VALUES ('t0123456789', '4246dcea21e9', 'mended on Monday', 'ann', true, NULL, 2);


--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'RuntimeError: the handler has a bug', 'bac3308f-f1ed-466e-9f73-b875f307c66d', 'entity.UpdateValue', '{}', 'Traceback (most recent call last):
  File "worker/consumer/settlement.py", line 125, in _run_command_and_record_result
    outcome = self.handler_runner.run(command, item.message, expected_version)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/consumer/handler_runner.py", line 77, in run
    outcome_event = self._handlers.handle(command)[0]
                    ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/dispatch.py", line 108, in handle
    return self._handlers[type(command)].handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/command_handler.py", line 224, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
', '["2026-12-27T00:48:15.903+00:00"]', '\x7b22636f6d6d616e645f6964223a202262616333333038662d663165642d343636652d396637332d623837356633303763363664222c2022656e746974795f6964223a202233386366336261312d633564622d343133622d623837382d353836643438623438376536222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "bac3308f-f1ed-466e-9f73-b875f307c66d", "headers": {}}', '2026-12-27 00:48:15.905656+00', '4246dcea21e9');
INSERT INTO public.dead_letters VALUES (3, 't0123456789', 'unsendable', 'error: int too large to convert', '6bb3d609-3d01-492f-8767-589e4776f7ca', 'entity.Created', '{}', NULL, '[]', '\x7b226576656e745f6964223a2235383863316630642d323138332d346266342d396435372d336666623861613839373232222c22636f6d6d616e645f6964223a2236626233643630392d336430312d343932662d383736372d353839653437373666376361222c2274696d657374616d70223a22323032362d31322d32375430303a34383a31322e3134343030392b30303a3030222c22656e746974795f6964223a2233386366336261312d633564622d343133622d623837382d353836643438623438376536227d', 201, '{"sent-as": "event", "message_id": "588c1f0d-2183-4bf4-9d57-3ffb8aa89722", "correlation_id": "6bb3d609-3d01-492f-8767-589e4776f7ca", "timestamp": -1, "headers": {"causation-id": "6bb3d609-3d01-492f-8767-589e4776f7ca", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "38cf3ba1-c5db-413b-b878-586d48b487e6", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "38cf3ba1-c5db-413b-b878-586d48b487e6"}', '2026-12-27 00:48:27.847154+00', '4330adbc22c0');
INSERT INTO public.dead_letters VALUES (4, 't0123456789', 'cancelled', 'Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)', '19abc98b-80ed-4525-9b6a-a875123a1b1b', 'entity.UpdateValue', '{}', NULL, '["2026-12-27T00:48:59.594+00:00"]', '\x7b22636f6d6d616e645f6964223a202231396162633938622d383065642d343532352d396236612d613837353132336131623162222c2022656e746974795f6964223a202233386366336261312d633564622d343133622d623837382d353836643438623438376536222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "19abc98b-80ed-4525-9b6a-a875123a1b1b", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-27T00:48:59.594+00:00"}}', '2026-12-27 00:49:02.552792+00', 'cc30eea536fc');


--
-- Data for Name: entities; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.entities VALUES ('38cf3ba1-c5db-413b-b878-586d48b487e6', 'value 19', 22);
INSERT INTO public.entities VALUES ('24e8bddc-e25d-4e69-a2a7-ef4f80046bc5', NULL, 1);
INSERT INTO public.entities VALUES ('6d47544d-709d-470f-9d05-1b43ac5de121', NULL, 1);


--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', '0dca1846-33e0-4273-b70e-6ebf7b572596', '3ce7ce4fbe19d024eea8d7bdd1e04b9f7f577af0d645997f357f95c6cc6a8271', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"d584e142-5ce1-4f2a-b106-a59d4afe23c9\",\"command_id\":\"0dca1846-33e0-4273-b70e-6ebf7b572596\",\"timestamp\":\"2026-12-27T00:48:12.144451+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"one\"}","message_id":"d584e142-5ce1-4f2a-b106-a59d4afe23c9","correlation_id":"0dca1846-33e0-4273-b70e-6ebf7b572596","timestamp":1798332492,"headers":{"causation-id":"0dca1846-33e0-4273-b70e-6ebf7b572596","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":2,"new-version":2}}', '2026-12-27 00:48:12.152779+00');
INSERT INTO public.inbox VALUES ('t0123456789', '6bb3d609-3d01-492f-8767-589e4776f7ca', '3e3b84229ef73be714c003a8d1e51da7267c71466e8132309222027a5c7a12a5', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"588c1f0d-2183-4bf4-9d57-3ffb8aa89722\",\"command_id\":\"6bb3d609-3d01-492f-8767-589e4776f7ca\",\"timestamp\":\"2026-12-27T00:48:12.144009+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\"}","message_id":"588c1f0d-2183-4bf4-9d57-3ffb8aa89722","correlation_id":"6bb3d609-3d01-492f-8767-589e4776f7ca","timestamp":1798332492,"headers":{"causation-id":"6bb3d609-3d01-492f-8767-589e4776f7ca","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":1,"new-version":1}}', '2026-12-27 00:48:12.152779+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'bac3308f-f1ed-466e-9f73-b875f307c66d', '2a75c9c221f5d1a74846f5dbd8555b3ae35136c756b42b360683b5f76fd41775', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"4e30c4cb-8488-4374-a817-37e1c8d41a60\",\"command_id\":\"bac3308f-f1ed-466e-9f73-b875f307c66d\",\"timestamp\":\"2026-12-27T00:48:15.906001+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}","message_id":"4e30c4cb-8488-4374-a817-37e1c8d41a60","correlation_id":"bac3308f-f1ed-466e-9f73-b875f307c66d","timestamp":1798332495,"headers":{"causation-id":"bac3308f-f1ed-466e-9f73-b875f307c66d","schema-version":1},"aggregate_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate_type":"entity"}', '2026-12-27 00:48:15.91227+00');
INSERT INTO public.inbox VALUES ('t0123456789', '989e4d1f-c5e4-48fc-a718-375c7cb31e03', 'f7f943eb58425bba26fc6509e378f32618605196f71bd5e3c447d494a239e585', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"51662381-20d2-4ed3-bcb4-d7a9059e1480\",\"command_id\":\"989e4d1f-c5e4-48fc-a718-375c7cb31e03\",\"timestamp\":\"2026-12-27T00:48:19.303505+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity d58df521-3c04-4bff-9958-f7d66b72167a.\"}","message_id":"51662381-20d2-4ed3-bcb4-d7a9059e1480","correlation_id":"989e4d1f-c5e4-48fc-a718-375c7cb31e03","timestamp":1798332499,"headers":{"causation-id":"989e4d1f-c5e4-48fc-a718-375c7cb31e03","schema-version":1,"new-version":0},"aggregate_id":"d58df521-3c04-4bff-9958-f7d66b72167a","aggregate_type":"entity"}', '2026-12-27 00:48:19.306394+00');
INSERT INTO public.inbox VALUES ('t0123456789', '105ff141-0741-48cf-908b-79b9a95c386b', '363ee4864f852f6a51eb531738d087ee5c9237f2a32eb530251da7bb96026279', 'applied', 1, '{"type":"order.Placed","body":"{\"event_id\":\"048a99fd-dc87-4e72-8fc7-7ec933e55efb\",\"command_id\":\"105ff141-0741-48cf-908b-79b9a95c386b\",\"timestamp\":\"2026-12-27T00:48:24.147824+00:00\",\"order_id\":\"f6e711a6-bf77-42cc-b629-8bc4d361742b\"}","message_id":"048a99fd-dc87-4e72-8fc7-7ec933e55efb","correlation_id":"105ff141-0741-48cf-908b-79b9a95c386b","timestamp":1798332504,"headers":{"causation-id":"105ff141-0741-48cf-908b-79b9a95c386b","schema-version":1,"aggregate-type":"order","aggregate-id":"f6e711a6-bf77-42cc-b629-8bc4d361742b","aggregate-version":1,"new-version":1}}', '2026-12-27 00:48:24.175275+00');
INSERT INTO public.inbox VALUES ('t0123456789', '2b3f0695-b8c7-4127-b608-01969d583819', '2935068a300887c10c6ebd8005c3ec7d76c092e59030c93888a52cda947d1ef8', 'applied', 1, '{"type":"order.Closed","body":"{\"event_id\":\"0f02abc5-af4f-4262-a70b-4c52219409af\",\"command_id\":\"2b3f0695-b8c7-4127-b608-01969d583819\",\"timestamp\":\"2026-12-27T00:48:24.148137+00:00\",\"order_id\":\"f6e711a6-bf77-42cc-b629-8bc4d361742b\"}","message_id":"0f02abc5-af4f-4262-a70b-4c52219409af","correlation_id":"2b3f0695-b8c7-4127-b608-01969d583819","timestamp":1798332504,"headers":{"causation-id":"2b3f0695-b8c7-4127-b608-01969d583819","schema-version":1,"aggregate-type":"order","aggregate-id":"f6e711a6-bf77-42cc-b629-8bc4d361742b","aggregate-version":2,"new-version":2}}', '2026-12-27 00:48:24.175275+00');
INSERT INTO public.inbox VALUES ('t0123456789', '13b573b6-fc98-46e3-baa7-fc4e3553dd85', 'c9050e873e08b8e23f683190e2bc8e2264a36240bb7ebd927fdb8b3fab0da9c9', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"85b4e144-2697-49b2-964c-9dc8f7fcd73f\",\"command_id\":\"13b573b6-fc98-46e3-baa7-fc4e3553dd85\",\"timestamp\":\"2026-12-27T00:48:31.737650+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 17\"}","message_id":"85b4e144-2697-49b2-964c-9dc8f7fcd73f","correlation_id":"13b573b6-fc98-46e3-baa7-fc4e3553dd85","timestamp":1798332511,"headers":{"causation-id":"13b573b6-fc98-46e3-baa7-fc4e3553dd85","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":20,"new-version":20}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', '16ce997d-6d4d-4ef2-893d-6a9f9ad8816a', '58719ddb679d26407ca7f344ab82af2b7b9fbb5cabca5c886ac9d64c86f91797', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"ce1ecd85-2607-4150-9df3-b51b25cbba35\",\"command_id\":\"16ce997d-6d4d-4ef2-893d-6a9f9ad8816a\",\"timestamp\":\"2026-12-27T00:48:31.736383+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 4\"}","message_id":"ce1ecd85-2607-4150-9df3-b51b25cbba35","correlation_id":"16ce997d-6d4d-4ef2-893d-6a9f9ad8816a","timestamp":1798332511,"headers":{"causation-id":"16ce997d-6d4d-4ef2-893d-6a9f9ad8816a","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":7,"new-version":7}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', '1f351a51-3d75-47a0-9426-11a1e436aa0d', '13f89cae77a9f6567405fc27c34b08501ae6bf6423c2af47fd78cfb3baf1c4a8', 'retrying', 2, NULL, '2026-12-27 00:49:05.44703+00');
INSERT INTO public.inbox VALUES ('t0123456789', '3490975c-5ab2-415f-92c1-c96a18b8ca58', 'd3ec53fc0a8c1570bd3fb6584674becbe86d01d8a50631336a93c78339293267', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"9d40110d-c986-4830-bf79-beb8e16f7d8d\",\"command_id\":\"3490975c-5ab2-415f-92c1-c96a18b8ca58\",\"timestamp\":\"2026-12-27T00:48:31.736153+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 2\"}","message_id":"9d40110d-c986-4830-bf79-beb8e16f7d8d","correlation_id":"3490975c-5ab2-415f-92c1-c96a18b8ca58","timestamp":1798332511,"headers":{"causation-id":"3490975c-5ab2-415f-92c1-c96a18b8ca58","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":5,"new-version":5}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', '38bc31c2-05de-4f74-aa0f-4eefb4348dff', 'd5b4a58bdf737ec18192580fc2c018928997a49cd11f2362563eb79438856b51', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"736c2deb-f3c5-4f8e-b694-2ccc9c71e570\",\"command_id\":\"38bc31c2-05de-4f74-aa0f-4eefb4348dff\",\"timestamp\":\"2026-12-27T00:48:31.736016+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 1\"}","message_id":"736c2deb-f3c5-4f8e-b694-2ccc9c71e570","correlation_id":"38bc31c2-05de-4f74-aa0f-4eefb4348dff","timestamp":1798332511,"headers":{"causation-id":"38bc31c2-05de-4f74-aa0f-4eefb4348dff","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":4,"new-version":4}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', '3b5ceaeb-569f-4003-a8b3-afda0c98861a', '5884315b982208d082b86d384f32bc46e920f60e03aa761eaee49ab8ecf71217', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"f7b3dce9-13ee-4801-9392-4440ad3d53d5\",\"command_id\":\"3b5ceaeb-569f-4003-a8b3-afda0c98861a\",\"timestamp\":\"2026-12-27T00:48:31.737486+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 15\"}","message_id":"f7b3dce9-13ee-4801-9392-4440ad3d53d5","correlation_id":"3b5ceaeb-569f-4003-a8b3-afda0c98861a","timestamp":1798332511,"headers":{"causation-id":"3b5ceaeb-569f-4003-a8b3-afda0c98861a","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":18,"new-version":18}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', '484e9c43-2bc0-466f-bbaa-b162a7005473', '06f5cb0a517d401ab8176e175ea415dd04aeec6f3ee3de49c256fb6a53283d8c', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"9ae9eaad-04de-46b4-a5a0-e30b25e56218\",\"command_id\":\"484e9c43-2bc0-466f-bbaa-b162a7005473\",\"timestamp\":\"2026-12-27T00:48:31.737236+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 12\"}","message_id":"9ae9eaad-04de-46b4-a5a0-e30b25e56218","correlation_id":"484e9c43-2bc0-466f-bbaa-b162a7005473","timestamp":1798332511,"headers":{"causation-id":"484e9c43-2bc0-466f-bbaa-b162a7005473","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":15,"new-version":15}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', '4ac2fa7c-0b27-40ad-a94c-95b38487cd56', '65e3a1973444fc15842d4a21ad32896b17ee865d88f39a120a76302cf3c04385', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"0a320afc-87f2-42e3-bd89-443dcfd4bfc5\",\"command_id\":\"4ac2fa7c-0b27-40ad-a94c-95b38487cd56\",\"timestamp\":\"2026-12-27T00:48:31.737838+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 19\"}","message_id":"0a320afc-87f2-42e3-bd89-443dcfd4bfc5","correlation_id":"4ac2fa7c-0b27-40ad-a94c-95b38487cd56","timestamp":1798332511,"headers":{"causation-id":"4ac2fa7c-0b27-40ad-a94c-95b38487cd56","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":22,"new-version":22}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', '61b6ece1-4d77-4f24-bc54-7ad6f15be626', 'd4082d67280a29fa4fef17b6601acfdfd8c644d69615c1a9b2e6c819718db623', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"6d4ae400-b3ad-49b6-bbfe-f37fcfb409a0\",\"command_id\":\"61b6ece1-4d77-4f24-bc54-7ad6f15be626\",\"timestamp\":\"2026-12-27T00:48:31.735638+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 0\"}","message_id":"6d4ae400-b3ad-49b6-bbfe-f37fcfb409a0","correlation_id":"61b6ece1-4d77-4f24-bc54-7ad6f15be626","timestamp":1798332511,"headers":{"causation-id":"61b6ece1-4d77-4f24-bc54-7ad6f15be626","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":3,"new-version":3}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', '793f9aa3-c4b0-40dc-ba9c-d6ac7d384c21', 'e4a1f99bfb08ced3812a8a447649462d22aa7dd3d0028823a103f9e89559d29e', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"95986069-c08c-4251-8706-3f10be2bfe92\",\"command_id\":\"793f9aa3-c4b0-40dc-ba9c-d6ac7d384c21\",\"timestamp\":\"2026-12-27T00:48:31.737569+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 16\"}","message_id":"95986069-c08c-4251-8706-3f10be2bfe92","correlation_id":"793f9aa3-c4b0-40dc-ba9c-d6ac7d384c21","timestamp":1798332511,"headers":{"causation-id":"793f9aa3-c4b0-40dc-ba9c-d6ac7d384c21","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":19,"new-version":19}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', '9a42111b-bbf5-4607-a46d-bf63d3241829', 'b0e1077d45555801f6c119ed43fe956810bd04fc93a60675fb00a2f769ae6849', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"cd215d18-d243-48fa-bb00-63f7e8db2647\",\"command_id\":\"9a42111b-bbf5-4607-a46d-bf63d3241829\",\"timestamp\":\"2026-12-27T00:48:31.736269+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 3\"}","message_id":"cd215d18-d243-48fa-bb00-63f7e8db2647","correlation_id":"9a42111b-bbf5-4607-a46d-bf63d3241829","timestamp":1798332511,"headers":{"causation-id":"9a42111b-bbf5-4607-a46d-bf63d3241829","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":6,"new-version":6}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'a090ba98-327e-4442-bbe0-0ee335ee33ac', 'bf5cd54c5c86bc2db8727394fe74a6996eb0e60861aa415bea3f662c3cda0710', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"059da463-38cf-4397-bea8-5530c3b3c8d4\",\"command_id\":\"a090ba98-327e-4442-bbe0-0ee335ee33ac\",\"timestamp\":\"2026-12-27T00:48:31.737728+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 18\"}","message_id":"059da463-38cf-4397-bea8-5530c3b3c8d4","correlation_id":"a090ba98-327e-4442-bbe0-0ee335ee33ac","timestamp":1798332511,"headers":{"causation-id":"a090ba98-327e-4442-bbe0-0ee335ee33ac","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":21,"new-version":21}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'badb87dc-c5bb-47ed-b2da-6506b4e5787d', 'e13077a9c4e3dd86315ba1f1c342d08fe6524208c194a7861a756d64bce34c7f', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"53da7480-6934-46d7-b235-7186aea0791a\",\"command_id\":\"badb87dc-c5bb-47ed-b2da-6506b4e5787d\",\"timestamp\":\"2026-12-27T00:48:31.736896+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 8\"}","message_id":"53da7480-6934-46d7-b235-7186aea0791a","correlation_id":"badb87dc-c5bb-47ed-b2da-6506b4e5787d","timestamp":1798332511,"headers":{"causation-id":"badb87dc-c5bb-47ed-b2da-6506b4e5787d","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":11,"new-version":11}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'bc28c298-dcd5-48cc-b6c2-a66ec7d1ceda', '9b580ec022e46c23ef9b171eeef4c676440ab42b4e391ca5f7c26cb11d4e77e8', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"573d4a2d-52a2-4dbc-a907-01aa05f37538\",\"command_id\":\"bc28c298-dcd5-48cc-b6c2-a66ec7d1ceda\",\"timestamp\":\"2026-12-27T00:48:31.736611+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 6\"}","message_id":"573d4a2d-52a2-4dbc-a907-01aa05f37538","correlation_id":"bc28c298-dcd5-48cc-b6c2-a66ec7d1ceda","timestamp":1798332511,"headers":{"causation-id":"bc28c298-dcd5-48cc-b6c2-a66ec7d1ceda","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":9,"new-version":9}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'c2dc1de1-f231-4429-b35b-c010f802c46d', 'ae1656dcf1b8742c6530ecae3bfd2b3ace5cc277f35e1bd1d9c096b237977382', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"50037f2f-9e9d-48d6-9cd7-41c08ac7ca52\",\"command_id\":\"c2dc1de1-f231-4429-b35b-c010f802c46d\",\"timestamp\":\"2026-12-27T00:48:31.737314+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 13\"}","message_id":"50037f2f-9e9d-48d6-9cd7-41c08ac7ca52","correlation_id":"c2dc1de1-f231-4429-b35b-c010f802c46d","timestamp":1798332511,"headers":{"causation-id":"c2dc1de1-f231-4429-b35b-c010f802c46d","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":16,"new-version":16}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'c94c0743-4c62-4259-9c60-3c77573c8dff', '22e6ca96f6a05a3357c10869aa4779a5aa7ab99dbc4ae2de8e2b1ccaf8a19bd8', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"4b8ce341-9bd4-47a1-9294-c38de046beff\",\"command_id\":\"c94c0743-4c62-4259-9c60-3c77573c8dff\",\"timestamp\":\"2026-12-27T00:48:31.736500+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 5\"}","message_id":"4b8ce341-9bd4-47a1-9294-c38de046beff","correlation_id":"c94c0743-4c62-4259-9c60-3c77573c8dff","timestamp":1798332511,"headers":{"causation-id":"c94c0743-4c62-4259-9c60-3c77573c8dff","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":8,"new-version":8}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'dee59379-f6d0-4246-a211-c0a038ffb424', '0c68e67dc698aae069177c707581dc9b1585efa5563dedf00e7d4a07efe14a1c', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"240d12f5-058d-4685-8a71-d2b8706d464d\",\"command_id\":\"dee59379-f6d0-4246-a211-c0a038ffb424\",\"timestamp\":\"2026-12-27T00:48:31.737158+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 11\"}","message_id":"240d12f5-058d-4685-8a71-d2b8706d464d","correlation_id":"dee59379-f6d0-4246-a211-c0a038ffb424","timestamp":1798332511,"headers":{"causation-id":"dee59379-f6d0-4246-a211-c0a038ffb424","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":14,"new-version":14}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'e3428745-011d-4895-a55e-030c72457e81', 'dbda9f539a55f56d38ce5a909b003fd5d4a55f740e587d1e6612254dd0dc1d37', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"a611a617-64ac-4e1f-81a3-fa16e58eab51\",\"command_id\":\"e3428745-011d-4895-a55e-030c72457e81\",\"timestamp\":\"2026-12-27T00:48:31.737403+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 14\"}","message_id":"a611a617-64ac-4e1f-81a3-fa16e58eab51","correlation_id":"e3428745-011d-4895-a55e-030c72457e81","timestamp":1798332511,"headers":{"causation-id":"e3428745-011d-4895-a55e-030c72457e81","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":17,"new-version":17}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'eba14783-428f-4a0b-a979-b966977ae67a', '5b51be2f6a1710d42d9497afb372a50698e91eed616cfa87d7f2c64073fcf53a', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"a2434bae-cec6-4f10-8cf9-4470e7affc78\",\"command_id\":\"eba14783-428f-4a0b-a979-b966977ae67a\",\"timestamp\":\"2026-12-27T00:48:31.736740+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 7\"}","message_id":"a2434bae-cec6-4f10-8cf9-4470e7affc78","correlation_id":"eba14783-428f-4a0b-a979-b966977ae67a","timestamp":1798332511,"headers":{"causation-id":"eba14783-428f-4a0b-a979-b966977ae67a","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":10,"new-version":10}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'ebc26f8c-22ae-446b-a32d-bdbcdabb3f50', 'b93568f1a8d23b0685350ace78485cfab80b704a5a59ae24bd0e39058db5cd4e', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"8ea23f91-d994-4913-8603-18163d97baeb\",\"command_id\":\"ebc26f8c-22ae-446b-a32d-bdbcdabb3f50\",\"timestamp\":\"2026-12-27T00:48:31.737074+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 10\"}","message_id":"8ea23f91-d994-4913-8603-18163d97baeb","correlation_id":"ebc26f8c-22ae-446b-a32d-bdbcdabb3f50","timestamp":1798332511,"headers":{"causation-id":"ebc26f8c-22ae-446b-a32d-bdbcdabb3f50","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":13,"new-version":13}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'fba546b8-4e15-4dc6-9dd6-83260ac8bf13', '094021dfbe7a8acdbd999dc722e0267082057a8dc0c29d636b945b7c90e46836', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"c4531c64-6243-4018-adc6-26aa76640cd4\",\"command_id\":\"fba546b8-4e15-4dc6-9dd6-83260ac8bf13\",\"timestamp\":\"2026-12-27T00:48:31.736991+00:00\",\"entity_id\":\"38cf3ba1-c5db-413b-b878-586d48b487e6\",\"value\":\"value 9\"}","message_id":"c4531c64-6243-4018-adc6-26aa76640cd4","correlation_id":"fba546b8-4e15-4dc6-9dd6-83260ac8bf13","timestamp":1798332511,"headers":{"causation-id":"fba546b8-4e15-4dc6-9dd6-83260ac8bf13","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":12,"new-version":12}}', '2026-12-27 00:48:31.738599+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'ba383b5a-5a26-4701-8483-1b3a7c2d2b87', 'da6d15c4c29ff7f88c8920650d50f9c4db819248e7d2bf799c8239a53c0bffbd', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"d184ddca-2d88-4806-b5f1-40dd5f2904b1\",\"command_id\":\"ba383b5a-5a26-4701-8483-1b3a7c2d2b87\",\"timestamp\":\"2026-12-27T00:48:35.376498+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity bede83cd-9c74-4ad8-9f65-446e2b5dc97d.\"}","message_id":"d184ddca-2d88-4806-b5f1-40dd5f2904b1","correlation_id":"ba383b5a-5a26-4701-8483-1b3a7c2d2b87","timestamp":1798332515,"headers":{"user-id":"ann","causation-id":"ba383b5a-5a26-4701-8483-1b3a7c2d2b87","schema-version":1,"new-version":0},"aggregate_id":"bede83cd-9c74-4ad8-9f65-446e2b5dc97d","aggregate_type":"entity"}', '2026-12-27 00:48:35.379944+00');
INSERT INTO public.inbox VALUES ('t0123456789', '2fbc4c91-629a-4cc4-8229-59a9546fb588', '43456f94a1b3cd581b43196ede924ec2cc9024dfe8a5b99ec53156151f593553', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"92c65447-a88f-44d4-8bc7-7c177e43900f\",\"command_id\":\"2fbc4c91-629a-4cc4-8229-59a9546fb588\",\"timestamp\":\"2026-12-27T00:48:39.243288+00:00\",\"entity_id\":\"6d47544d-709d-470f-9d05-1b43ac5de121\"}","message_id":"92c65447-a88f-44d4-8bc7-7c177e43900f","correlation_id":"2fbc4c91-629a-4cc4-8229-59a9546fb588","timestamp":1798332519,"headers":{"causation-id":"2fbc4c91-629a-4cc4-8229-59a9546fb588","schema-version":1,"aggregate-type":"entity","aggregate-id":"6d47544d-709d-470f-9d05-1b43ac5de121","aggregate-version":1,"new-version":1}}', '2026-12-27 00:48:39.250963+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'b7d8e72c-2c61-4f00-a300-25ad34f9e31f', '32ea2e70227982726185cfbbe435d82743ebe84f725b21d9924f15edb4bbe0a8', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"8bbbd2c9-3509-476e-8018-5af64c294e02\",\"command_id\":\"b7d8e72c-2c61-4f00-a300-25ad34f9e31f\",\"timestamp\":\"2026-12-27T00:48:39.242931+00:00\",\"entity_id\":\"24e8bddc-e25d-4e69-a2a7-ef4f80046bc5\"}","message_id":"8bbbd2c9-3509-476e-8018-5af64c294e02","correlation_id":"b7d8e72c-2c61-4f00-a300-25ad34f9e31f","timestamp":1798332519,"headers":{"causation-id":"b7d8e72c-2c61-4f00-a300-25ad34f9e31f","schema-version":1,"aggregate-type":"entity","aggregate-id":"24e8bddc-e25d-4e69-a2a7-ef4f80046bc5","aggregate-version":1,"new-version":1}}', '2026-12-27 00:48:39.250963+00');
INSERT INTO public.inbox VALUES ('t0123456789', '1c694dc8-3b7c-4cfc-a6f3-39a3919664cd', 'e0643cc1f842bae1776ed6f0306902c9e9a39cec6c1b242c61952e82d80e891d', 'retrying', 2, NULL, '2026-12-27 00:48:45.03204+00');
INSERT INTO public.inbox VALUES ('t0123456789', '5a59f37b-40e3-4e34-9646-887cccd4e7d3', 'd9886c139c7807a31652f574a81a449f2781f96db9a6d9b75d741c677fe40cf9', 'retrying', 1, NULL, '2026-12-27 00:48:45.03204+00');
INSERT INTO public.inbox VALUES ('t0123456789', '705bb98d-57ff-46f7-9d11-a677dda3a998', '31b9f95f25bbb796741218c8778cf43a322431766910364524859ecb829621df', 'retrying', 1, NULL, '2026-12-27 00:48:45.03204+00');
INSERT INTO public.inbox VALUES ('t0123456789', '19abc98b-80ed-4525-9b6a-a875123a1b1b', '52b1a8f92f3f704dca65509c1c562d147cbd17c63189ce633e75214764fb68ff', 'failed', 2, '{"type":"CommandFailed","body":"{\"event_id\":\"d23ba777-cfbb-4e8b-b105-1afc303791bf\",\"command_id\":\"19abc98b-80ed-4525-9b6a-a875123a1b1b\",\"timestamp\":\"2026-12-27T00:49:02.552774+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}","message_id":"d23ba777-cfbb-4e8b-b105-1afc303791bf","correlation_id":"19abc98b-80ed-4525-9b6a-a875123a1b1b","timestamp":1798332542,"headers":{"causation-id":"19abc98b-80ed-4525-9b6a-a875123a1b1b","schema-version":1},"aggregate_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate_type":"entity"}', '2026-12-27 00:49:02.553239+00');


--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operation_commands VALUES (1, '1f351a51-3d75-47a0-9426-11a1e436aa0d', '4246dcea21e9');


--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operations VALUES (1, 't0123456789', 'root', '{"ids": [2]}', '2026-12-27 00:49:05.411235+00', '2026-12-27 00:49:05.481249+00', 'done', NULL, 1, 1, 0, 0, 0, 0, 0, NULL);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"6d4ae400-b3ad-49b6-bbfe-f37fcfb409a0","command_id":"61b6ece1-4d77-4f24-bc54-7ad6f15be626","timestamp":"2026-12-27T00:48:31.735638+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 0"}', '6d4ae400-b3ad-49b6-bbfe-f37fcfb409a0', '61b6ece1-4d77-4f24-bc54-7ad6f15be626', 1798332511, '{"causation-id":"61b6ece1-4d77-4f24-bc54-7ad6f15be626","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (19, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"736c2deb-f3c5-4f8e-b694-2ccc9c71e570","command_id":"38bc31c2-05de-4f74-aa0f-4eefb4348dff","timestamp":"2026-12-27T00:48:31.736016+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 1"}', '736c2deb-f3c5-4f8e-b694-2ccc9c71e570', '38bc31c2-05de-4f74-aa0f-4eefb4348dff', 1798332511, '{"causation-id":"38bc31c2-05de-4f74-aa0f-4eefb4348dff","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":4,"new-version":4}');
INSERT INTO public.outbox VALUES (20, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"9d40110d-c986-4830-bf79-beb8e16f7d8d","command_id":"3490975c-5ab2-415f-92c1-c96a18b8ca58","timestamp":"2026-12-27T00:48:31.736153+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 2"}', '9d40110d-c986-4830-bf79-beb8e16f7d8d', '3490975c-5ab2-415f-92c1-c96a18b8ca58', 1798332511, '{"causation-id":"3490975c-5ab2-415f-92c1-c96a18b8ca58","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":5,"new-version":5}');
INSERT INTO public.outbox VALUES (21, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"cd215d18-d243-48fa-bb00-63f7e8db2647","command_id":"9a42111b-bbf5-4607-a46d-bf63d3241829","timestamp":"2026-12-27T00:48:31.736269+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 3"}', 'cd215d18-d243-48fa-bb00-63f7e8db2647', '9a42111b-bbf5-4607-a46d-bf63d3241829', 1798332511, '{"causation-id":"9a42111b-bbf5-4607-a46d-bf63d3241829","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":6,"new-version":6}');
INSERT INTO public.outbox VALUES (22, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"ce1ecd85-2607-4150-9df3-b51b25cbba35","command_id":"16ce997d-6d4d-4ef2-893d-6a9f9ad8816a","timestamp":"2026-12-27T00:48:31.736383+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 4"}', 'ce1ecd85-2607-4150-9df3-b51b25cbba35', '16ce997d-6d4d-4ef2-893d-6a9f9ad8816a', 1798332511, '{"causation-id":"16ce997d-6d4d-4ef2-893d-6a9f9ad8816a","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":7,"new-version":7}');
INSERT INTO public.outbox VALUES (23, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"4b8ce341-9bd4-47a1-9294-c38de046beff","command_id":"c94c0743-4c62-4259-9c60-3c77573c8dff","timestamp":"2026-12-27T00:48:31.736500+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 5"}', '4b8ce341-9bd4-47a1-9294-c38de046beff', 'c94c0743-4c62-4259-9c60-3c77573c8dff', 1798332511, '{"causation-id":"c94c0743-4c62-4259-9c60-3c77573c8dff","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":8,"new-version":8}');
INSERT INTO public.outbox VALUES (24, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"573d4a2d-52a2-4dbc-a907-01aa05f37538","command_id":"bc28c298-dcd5-48cc-b6c2-a66ec7d1ceda","timestamp":"2026-12-27T00:48:31.736611+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 6"}', '573d4a2d-52a2-4dbc-a907-01aa05f37538', 'bc28c298-dcd5-48cc-b6c2-a66ec7d1ceda', 1798332511, '{"causation-id":"bc28c298-dcd5-48cc-b6c2-a66ec7d1ceda","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":9,"new-version":9}');
INSERT INTO public.outbox VALUES (25, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"a2434bae-cec6-4f10-8cf9-4470e7affc78","command_id":"eba14783-428f-4a0b-a979-b966977ae67a","timestamp":"2026-12-27T00:48:31.736740+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 7"}', 'a2434bae-cec6-4f10-8cf9-4470e7affc78', 'eba14783-428f-4a0b-a979-b966977ae67a', 1798332511, '{"causation-id":"eba14783-428f-4a0b-a979-b966977ae67a","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":10,"new-version":10}');
INSERT INTO public.outbox VALUES (26, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"53da7480-6934-46d7-b235-7186aea0791a","command_id":"badb87dc-c5bb-47ed-b2da-6506b4e5787d","timestamp":"2026-12-27T00:48:31.736896+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 8"}', '53da7480-6934-46d7-b235-7186aea0791a', 'badb87dc-c5bb-47ed-b2da-6506b4e5787d', 1798332511, '{"causation-id":"badb87dc-c5bb-47ed-b2da-6506b4e5787d","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":11,"new-version":11}');
INSERT INTO public.outbox VALUES (27, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"c4531c64-6243-4018-adc6-26aa76640cd4","command_id":"fba546b8-4e15-4dc6-9dd6-83260ac8bf13","timestamp":"2026-12-27T00:48:31.736991+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 9"}', 'c4531c64-6243-4018-adc6-26aa76640cd4', 'fba546b8-4e15-4dc6-9dd6-83260ac8bf13', 1798332511, '{"causation-id":"fba546b8-4e15-4dc6-9dd6-83260ac8bf13","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":12,"new-version":12}');
INSERT INTO public.outbox VALUES (28, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"8ea23f91-d994-4913-8603-18163d97baeb","command_id":"ebc26f8c-22ae-446b-a32d-bdbcdabb3f50","timestamp":"2026-12-27T00:48:31.737074+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 10"}', '8ea23f91-d994-4913-8603-18163d97baeb', 'ebc26f8c-22ae-446b-a32d-bdbcdabb3f50', 1798332511, '{"causation-id":"ebc26f8c-22ae-446b-a32d-bdbcdabb3f50","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":13,"new-version":13}');
INSERT INTO public.outbox VALUES (29, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"240d12f5-058d-4685-8a71-d2b8706d464d","command_id":"dee59379-f6d0-4246-a211-c0a038ffb424","timestamp":"2026-12-27T00:48:31.737158+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 11"}', '240d12f5-058d-4685-8a71-d2b8706d464d', 'dee59379-f6d0-4246-a211-c0a038ffb424', 1798332511, '{"causation-id":"dee59379-f6d0-4246-a211-c0a038ffb424","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":14,"new-version":14}');
INSERT INTO public.outbox VALUES (30, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"9ae9eaad-04de-46b4-a5a0-e30b25e56218","command_id":"484e9c43-2bc0-466f-bbaa-b162a7005473","timestamp":"2026-12-27T00:48:31.737236+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 12"}', '9ae9eaad-04de-46b4-a5a0-e30b25e56218', '484e9c43-2bc0-466f-bbaa-b162a7005473', 1798332511, '{"causation-id":"484e9c43-2bc0-466f-bbaa-b162a7005473","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":15,"new-version":15}');
INSERT INTO public.outbox VALUES (31, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"50037f2f-9e9d-48d6-9cd7-41c08ac7ca52","command_id":"c2dc1de1-f231-4429-b35b-c010f802c46d","timestamp":"2026-12-27T00:48:31.737314+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 13"}', '50037f2f-9e9d-48d6-9cd7-41c08ac7ca52', 'c2dc1de1-f231-4429-b35b-c010f802c46d', 1798332511, '{"causation-id":"c2dc1de1-f231-4429-b35b-c010f802c46d","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":16,"new-version":16}');
INSERT INTO public.outbox VALUES (32, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"a611a617-64ac-4e1f-81a3-fa16e58eab51","command_id":"e3428745-011d-4895-a55e-030c72457e81","timestamp":"2026-12-27T00:48:31.737403+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 14"}', 'a611a617-64ac-4e1f-81a3-fa16e58eab51', 'e3428745-011d-4895-a55e-030c72457e81', 1798332511, '{"causation-id":"e3428745-011d-4895-a55e-030c72457e81","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":17,"new-version":17}');
INSERT INTO public.outbox VALUES (33, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"f7b3dce9-13ee-4801-9392-4440ad3d53d5","command_id":"3b5ceaeb-569f-4003-a8b3-afda0c98861a","timestamp":"2026-12-27T00:48:31.737486+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 15"}', 'f7b3dce9-13ee-4801-9392-4440ad3d53d5', '3b5ceaeb-569f-4003-a8b3-afda0c98861a', 1798332511, '{"causation-id":"3b5ceaeb-569f-4003-a8b3-afda0c98861a","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":18,"new-version":18}');
INSERT INTO public.outbox VALUES (34, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"95986069-c08c-4251-8706-3f10be2bfe92","command_id":"793f9aa3-c4b0-40dc-ba9c-d6ac7d384c21","timestamp":"2026-12-27T00:48:31.737569+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 16"}', '95986069-c08c-4251-8706-3f10be2bfe92', '793f9aa3-c4b0-40dc-ba9c-d6ac7d384c21', 1798332511, '{"causation-id":"793f9aa3-c4b0-40dc-ba9c-d6ac7d384c21","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":19,"new-version":19}');
INSERT INTO public.outbox VALUES (35, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"85b4e144-2697-49b2-964c-9dc8f7fcd73f","command_id":"13b573b6-fc98-46e3-baa7-fc4e3553dd85","timestamp":"2026-12-27T00:48:31.737650+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 17"}', '85b4e144-2697-49b2-964c-9dc8f7fcd73f', '13b573b6-fc98-46e3-baa7-fc4e3553dd85', 1798332511, '{"causation-id":"13b573b6-fc98-46e3-baa7-fc4e3553dd85","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":20,"new-version":20}');
INSERT INTO public.outbox VALUES (36, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"059da463-38cf-4397-bea8-5530c3b3c8d4","command_id":"a090ba98-327e-4442-bbe0-0ee335ee33ac","timestamp":"2026-12-27T00:48:31.737728+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 18"}', '059da463-38cf-4397-bea8-5530c3b3c8d4', 'a090ba98-327e-4442-bbe0-0ee335ee33ac', 1798332511, '{"causation-id":"a090ba98-327e-4442-bbe0-0ee335ee33ac","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":21,"new-version":21}');
INSERT INTO public.outbox VALUES (37, 't0123456789', NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', 'entity.Updated', '{"event_id":"0a320afc-87f2-42e3-bd89-443dcfd4bfc5","command_id":"4ac2fa7c-0b27-40ad-a94c-95b38487cd56","timestamp":"2026-12-27T00:48:31.737838+00:00","entity_id":"38cf3ba1-c5db-413b-b878-586d48b487e6","value":"value 19"}', '0a320afc-87f2-42e3-bd89-443dcfd4bfc5', '4ac2fa7c-0b27-40ad-a94c-95b38487cd56', 1798332511, '{"causation-id":"4ac2fa7c-0b27-40ad-a94c-95b38487cd56","schema-version":1,"aggregate-type":"entity","aggregate-id":"38cf3ba1-c5db-413b-b878-586d48b487e6","aggregate-version":22,"new-version":22}');
INSERT INTO public.outbox VALUES (40, 't0123456789', NULL, NULL, 'CommandRejected', '{"event_id":"d184ddca-2d88-4806-b5f1-40dd5f2904b1","command_id":"ba383b5a-5a26-4701-8483-1b3a7c2d2b87","timestamp":"2026-12-27T00:48:35.376498+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity bede83cd-9c74-4ad8-9f65-446e2b5dc97d."}', 'd184ddca-2d88-4806-b5f1-40dd5f2904b1', 'ba383b5a-5a26-4701-8483-1b3a7c2d2b87', 1798332515, '{"user-id":"ann","causation-id":"ba383b5a-5a26-4701-8483-1b3a7c2d2b87","schema-version":1,"new-version":0}');
INSERT INTO public.outbox VALUES (43, 't0123456789', NULL, '24e8bddc-e25d-4e69-a2a7-ef4f80046bc5', 'entity.Created', '{"event_id":"8bbbd2c9-3509-476e-8018-5af64c294e02","command_id":"b7d8e72c-2c61-4f00-a300-25ad34f9e31f","timestamp":"2026-12-27T00:48:39.242931+00:00","entity_id":"24e8bddc-e25d-4e69-a2a7-ef4f80046bc5"}', '8bbbd2c9-3509-476e-8018-5af64c294e02', 'b7d8e72c-2c61-4f00-a300-25ad34f9e31f', 1798332519, '{"causation-id":"b7d8e72c-2c61-4f00-a300-25ad34f9e31f","schema-version":1,"aggregate-type":"entity","aggregate-id":"24e8bddc-e25d-4e69-a2a7-ef4f80046bc5","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (44, 't0123456789', NULL, '6d47544d-709d-470f-9d05-1b43ac5de121', 'entity.Created', '{"event_id":"92c65447-a88f-44d4-8bc7-7c177e43900f","command_id":"2fbc4c91-629a-4cc4-8229-59a9546fb588","timestamp":"2026-12-27T00:48:39.243288+00:00","entity_id":"6d47544d-709d-470f-9d05-1b43ac5de121"}', '92c65447-a88f-44d4-8bc7-7c177e43900f', '2fbc4c91-629a-4cc4-8229-59a9546fb588', 1798332519, '{"causation-id":"2fbc4c91-629a-4cc4-8229-59a9546fb588","schema-version":1,"aggregate-type":"entity","aggregate-id":"6d47544d-709d-470f-9d05-1b43ac5de121","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (49, 't0123456789', NULL, NULL, 'CommandFailed', '{"event_id":"d23ba777-cfbb-4e8b-b105-1afc303791bf","command_id":"19abc98b-80ed-4525-9b6a-a875123a1b1b","timestamp":"2026-12-27T00:49:02.552774+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}', 'd23ba777-cfbb-4e8b-b105-1afc303791bf', '19abc98b-80ed-4525-9b6a-a875123a1b1b', 1798332542, '{"causation-id":"19abc98b-80ed-4525-9b6a-a875123a1b1b","schema-version":1}');


--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('4ca6d729-7274-4d08-a0f6-033284088fbf', 't0123456789', 'consumer', 'consumer', 'vm', 20002, '0.1.0+g7b8521ac6', '2026-12-27 00:48:44.54181+00', '2026-12-27 00:48:45.317664+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('a8423f38-6df0-43f7-86d3-fd74c084af5e', 't0123456789', 'consumer', 'consumer', 'vm', 19666, '0.1.0+g7b8521ac6', '2026-12-27 00:48:11.831705+00', '2026-12-27 00:48:12.514876+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('6725b9db-bb37-47c7-ac11-dd0d484ce0d8', 't0123456789', 'consumer', 'consumer', 'vm', 20144, '0.1.0+g7b8521ac6', '2026-12-27 00:48:59.173712+00', '2026-12-27 00:48:59.93346+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, 't0123456789.commands.lock1', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('fc05a033-20cc-4fee-a72d-f8e8b3ff1b5e', 't0123456789', 'consumer', 'consumer', 'vm', 19683, '0.1.0+g7b8521ac6', '2026-12-27 00:48:15.500377+00', '2026-12-27 00:48:16.23105+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('c6adf80e-f688-4d1e-955f-9d9ade98ee85', 't0123456789', 'consumer', 'consumer', 'vm', 19712, '0.1.0+g7b8521ac6', '2026-12-27 00:48:18.943982+00', '2026-12-27 00:48:19.570784+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('83885004-acac-41a3-93a0-9c6ce47b0a4e', 't0123456789', 'relay', 'relay', 'vm', 19801, '0.1.0+g7b8521ac6', '2026-12-27 00:48:27.491496+00', '2026-12-27 00:48:28.194916+00', false, 0, 0, 0, '[]', NULL, true, NULL, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('57f89498-2a77-43a3-be44-c4c75c1ab5c6', 't0123456789', 'consumer', 'consumer', 'vm', 19740, '0.1.0+g7b8521ac6', '2026-12-27 00:48:23.648891+00', '2026-12-27 00:48:24.552338+00', false, 0, 0.25856529034607517, 0.6378127538375338, '[]', NULL, true, NULL, true, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('df9a3281-cd41-4559-ad41-487158c13758', 't0123456789', 'consumer', 'consumer', 'vm', 19828, '0.1.0+g7b8521ac6', '2026-12-27 00:48:31.47095+00', '2026-12-27 00:48:32.098885+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('23dc4779-322c-4771-9c32-ad79d26ae442', 't0123456789', 'consumer', 'consumer', 'vm', 19879, '0.1.0+g7b8521ac6', '2026-12-27 00:48:34.949321+00', '2026-12-27 00:48:35.435786+00', false, 0, 0.05773922796965408, 0.45269356545953243, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('25e1ed9d-bcc6-4d2d-82c3-d27c5342bfcb', 't0123456789', 'consumer', 'consumer', 'vm', 19927, '0.1.0+g7b8521ac6', '2026-12-27 00:48:38.672579+00', '2026-12-27 00:48:39.70076+00', false, 0, 0.14943370883851623, 0.7025869326606436, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL);


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.removed VALUES ('t0123456789', 'order', 'f6e711a6-bf77-42cc-b629-8bc4d361742b', 2, NULL, NULL);


--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a202235613539663337622d343065332d346533342d393634362d383837636363643465376433222c2022656e746974795f6964223a202232346538626464632d653235642d346536392d613261372d656634663830303436626335222c202276616c7565223a2022626568696e64227d', '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "5a59f37b-40e3-4e34-9646-887cccd4e7d3", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '5a59f37b-40e3-4e34-9646-887cccd4e7d3', 1, 0, NULL, 'turn', '24e8bddc-e25d-4e69-a2a7-ef4f80046bc5', 1798332525031781, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (1, 't0123456789', '2026-12-27 00:49:04.627985+00', '\x7b22636f6d6d616e645f6964223a202231633639346463382d336237632d346366632d613666332d333961333931393636346364222c2022656e746974795f6964223a202232346538626464632d653235642d346536392d613261372d656634663830303436626335222c202276616c7565223a202262756720756e74696c2032227d', '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "1c694dc8-3b7c-4cfc-a6f3-39a3919664cd", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-27T00:48:45.029+00:00"}}', '1c694dc8-3b7c-4cfc-a6f3-39a3919664cd', 2, 0, 'RuntimeError: the handler has a bug, for now (at support/misbehaving.py:84 in update)', 'attempt', '24e8bddc-e25d-4e69-a2a7-ef4f80046bc5', 1798332525031505, 0, '[["nobody",null]]', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (3, 't0123456789', '2026-12-27 00:49:04.627985+00', '\x7b22636f6d6d616e645f6964223a202237303562623938642d353766662d343666372d396431312d613637376464613361393938222c2022656e746974795f6964223a202236643437353434642d373039642d343730662d396430352d316234336163356465313231222c202276616c7565223a2022696e20616e20686f7572227d', '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "705bb98d-57ff-46f7-9d11-a677dda3a998", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '705bb98d-57ff-46f7-9d11-a677dda3a998', 1, 0, NULL, 'date', NULL, 1798336125016358, 0, NULL, '6d47544d-709d-470f-9d05-1b43ac5de121', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (5, 't0123456789', '2026-12-27 00:49:04.627985+00', '\x7b22636f6d6d616e645f6964223a202231663335316135312d336437352d343761302d393432362d313161316534333661613064222c2022656e746974795f6964223a202233386366336261312d633564622d343133622d623837382d353836643438623438376536222c202276616c7565223a20226275672c20666f72206e6f77227d', '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "1f351a51-3d75-47a0-9426-11a1e436aa0d", "headers": {"retry-attempt": 2, "retry-first": 2, "retry-history": "", "retry-origin": "2026-12-27T00:48:15.906000+00:00 2"}}', '1f351a51-3d75-47a0-9426-11a1e436aa0d', 2, 0, NULL, 'attempt', NULL, 1798332545429965, 0, NULL, '38cf3ba1-c5db-413b-b878-586d48b487e6', NULL, NULL, NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, 'shop', '2026-12-27 00:48:12.490576+00', '2026-12-27 00:48:12.490576+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Close', 1, '(says no name)', '2026-12-27 00:48:24.528441+00', '2026-12-27 00:48:24.528441+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Place', 1, '(says no name)', '2026-12-27 00:48:24.528441+00', '2026-12-27 00:48:24.528441+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, '(says no name)', '2026-12-27 00:48:39.662036+00', '2026-12-27 00:48:39.662036+00', 2);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.UpdateValue', 1, '(says no name)', '2026-12-27 00:48:12.490576+00', '2026-12-27 00:48:59.897939+00', 30);


--
-- Name: audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.audit_id_seq', 11, true);


--
-- Name: dead_letters_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.dead_letters_id_seq', 4, true);


--
-- Name: operations_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.operations_id_seq', 1, true);


--
-- Name: outbox_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_id_seq', 49, true);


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
-- Name: inbox pk_inbox; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.inbox
    ADD CONSTRAINT pk_inbox PRIMARY KEY (component, command_id);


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
-- Name: processes pk_processes; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.processes
    ADD CONSTRAINT pk_processes PRIMARY KEY (id);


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
-- Name: ix_inbox_recorded_at; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_inbox_recorded_at ON public.inbox USING btree (recorded_at);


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

CREATE INDEX ix_retries_component_command_id ON public.retries USING btree (component, command_id);


--
-- Name: ix_retries_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_due ON public.retries USING btree (component, due_at, id);


--
-- Name: ix_retries_joins_order; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_joins_order ON public.retries USING btree (joins, due_at, id) WHERE (joins IS NOT NULL);


--
-- Name: ix_retries_line_order; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_line_order ON public.retries USING btree (component, line, place, id) WHERE (line IS NOT NULL);


--
-- Name: ix_retries_sent; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_sent ON public.retries USING btree (component) WHERE (sends > 0);


--
-- Name: ix_retries_tasks; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_tasks ON public.retries USING btree (component, task_type, task_due_at, id) WHERE (task_type IS NOT NULL);


--
-- Name: ix_retries_undated; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_undated ON public.retries USING btree (component) WHERE (COALESCE(reason, ''::text) <> ALL (ARRAY['date'::text, 'task'::text]));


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


