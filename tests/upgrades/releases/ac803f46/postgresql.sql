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

INSERT INTO public.alembic_version VALUES ('c030');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2026-12-30 06:42:04.969916+00', 'root', 'migrate', '{"from": [], "to": ["c030"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2026-12-30 06:42:06.933088+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2026-12-30 06:42:37.792008+00', 'root', 'read', '{"page": "dead list", "letters": [3, 2, 1]}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2026-12-30 06:42:42.011382+00', 'root', 'dead group', '{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2026-12-30 06:42:47.767858+00', 'root', 'waiting cancel', '{"ids": ["727ce2aa-ca5c-4af2-8638-6f0448f4fd70"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2026-12-30 06:42:50.270691+00', 'root', 'dead replay', '{"ids": [2], "letters": 1}', 'root');


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letter_groups VALUES ('t0123456789', '4246dcea21e9', 'mended on Monday', 'ann', true, NULL, 2);


--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'RuntimeError: the handler has a bug', '4de290cc-612d-4ef6-9fcd-e8f2db42a798', 'entity.UpdateValue', '{}', 'Traceback (most recent call last):
  File "worker/processing/settlement.py", line 190, in _run
    outcome, details = self._run_handler(command, item.message, expected_version)
                       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/processing/settlement.py", line 218, in _run_handler
    returned = self._dispatcher.handle(command)
               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/dispatch.py", line 123, in handle
    return handler.handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/command_handler.py", line 249, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
', '["2026-12-30T06:42:13.642+00:00"]', '\x7b22636f6d6d616e645f6964223a202234646532393063632d363132642d346566362d396663642d653866326462343261373938222c2022656e746974795f6964223a202263663761646239662d333634302d343366652d393561632d376262353034383334316335222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "4de290cc-612d-4ef6-9fcd-e8f2db42a798", "headers": {}}', '2026-12-30 06:42:13.643491+00', '4246dcea21e9');
INSERT INTO public.dead_letters VALUES (3, 't0123456789', 'unsendable', 'error: int too large to convert', '168dd73e-8311-440c-9547-60a5ad35c957', 'entity.Created', '{}', NULL, '[]', '\x7b226576656e745f6964223a2234356436626265392d346566382d346338362d386637352d383030313732656434636566222c22636f6d6d616e645f6964223a2231363864643733652d383331312d343430632d393534372d363061356164333563393537222c2274696d657374616d70223a22323032362d31322d33305430363a34323a30392e3935373938332b30303a3030222c22656e746974795f6964223a2263663761646239662d333634302d343366652d393561632d376262353034383334316335227d', 201, '{"sent-as": "event", "message_id": "45d6bbe9-4ef8-4c86-8f75-800172ed4cef", "correlation_id": "168dd73e-8311-440c-9547-60a5ad35c957", "timestamp": -1, "headers": {"causation-id": "168dd73e-8311-440c-9547-60a5ad35c957", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cf7adb9f-3640-43fe-95ac-7bb5048341c5", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "cf7adb9f-3640-43fe-95ac-7bb5048341c5"}', '2026-12-30 06:42:23.046056+00', '4330adbc22c0');
INSERT INTO public.dead_letters VALUES (4, 't0123456789', 'cancelled', 'Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)', '727ce2aa-ca5c-4af2-8638-6f0448f4fd70', 'entity.UpdateValue', '{}', NULL, '["2026-12-30T06:42:44.804+00:00"]', '\x7b22636f6d6d616e645f6964223a202237323763653261612d636135632d346166322d383633382d366630343438663466643730222c2022656e746974795f6964223a202263663761646239662d333634302d343366652d393561632d376262353034383334316335222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "727ce2aa-ca5c-4af2-8638-6f0448f4fd70", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-30T06:42:44.804+00:00"}}', '2026-12-30 06:42:47.792489+00', 'cc30eea536fc');


--
-- Data for Name: entities; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.entities VALUES ('cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'value 19', 22);
INSERT INTO public.entities VALUES ('0748e55c-514f-4862-bed4-090df0c30fb0', NULL, 1);
INSERT INTO public.entities VALUES ('46baa872-8b94-4c43-bef1-493ba0248a3d', NULL, 1);


--
-- Data for Name: further_subjects; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', '168dd73e-8311-440c-9547-60a5ad35c957', '88975e414b34fb1bbe7331b6d662c5a975e2ac85390fb065b3ba76826f9e6b18', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"45d6bbe9-4ef8-4c86-8f75-800172ed4cef\",\"command_id\":\"168dd73e-8311-440c-9547-60a5ad35c957\",\"timestamp\":\"2026-12-30T06:42:09.957983+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\"}","message_id":"45d6bbe9-4ef8-4c86-8f75-800172ed4cef","correlation_id":"168dd73e-8311-440c-9547-60a5ad35c957","timestamp":1798612929,"headers":{"causation-id":"168dd73e-8311-440c-9547-60a5ad35c957","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:42:09.958666+00', 'entity.Create', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', 'ef7750da-1a60-4b70-a2dd-8447a18071bd', 'b13a41cb94db449c1d486ff9ac59606985c3fbd88a0c78843431953f1aec38f8', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"500cf596-99e0-49c2-941a-bc7cb0c6ab66\",\"command_id\":\"ef7750da-1a60-4b70-a2dd-8447a18071bd\",\"timestamp\":\"2026-12-30T06:42:09.958234+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"one\"}","message_id":"500cf596-99e0-49c2-941a-bc7cb0c6ab66","correlation_id":"ef7750da-1a60-4b70-a2dd-8447a18071bd","timestamp":1798612929,"headers":{"causation-id":"ef7750da-1a60-4b70-a2dd-8447a18071bd","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":2,"new-version":2},"events":[]}', '2026-12-30 06:42:09.958666+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '4de290cc-612d-4ef6-9fcd-e8f2db42a798', '83e4e0e6050277942d2ecd1e4ccb7dc1944af4794748ef67cc1eece22cf45683', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"899523ad-1bd0-49b5-ba53-a2bb38baad43\",\"command_id\":\"4de290cc-612d-4ef6-9fcd-e8f2db42a798\",\"timestamp\":\"2026-12-30T06:42:13.644422+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}","message_id":"899523ad-1bd0-49b5-ba53-a2bb38baad43","correlation_id":"4de290cc-612d-4ef6-9fcd-e8f2db42a798","timestamp":1798612933,"headers":{"causation-id":"4de290cc-612d-4ef6-9fcd-e8f2db42a798","schema-version":1},"events":[],"aggregate_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate_type":"entity","error":"RuntimeError: the handler has a bug","failed_at":["2026-12-30T06:42:13.642+00:00"]}', '2026-12-30 06:42:13.64945+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', 'ab604244-710f-4c0f-994a-06bd1fecfa07', '377813ab3964ba24ca69124f02444832a4bb43b25f7f8f63392402f9e61f9c20', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"7fc7ec36-ddf7-49fe-9246-9978ee53b56e\",\"command_id\":\"ab604244-710f-4c0f-994a-06bd1fecfa07\",\"timestamp\":\"2026-12-30T06:42:17.097897+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity ba93d2bd-0052-45c4-a9b1-5109624553b6.\"}","message_id":"7fc7ec36-ddf7-49fe-9246-9978ee53b56e","correlation_id":"ab604244-710f-4c0f-994a-06bd1fecfa07","timestamp":1798612937,"headers":{"causation-id":"ab604244-710f-4c0f-994a-06bd1fecfa07","schema-version":1,"new-version":0},"events":[],"aggregate_id":"ba93d2bd-0052-45c4-a9b1-5109624553b6","aggregate_type":"entity"}', '2026-12-30 06:42:17.099627+00', 'entity.UpdateValue', 'entity', 'ba93d2bd-0052-45c4-a9b1-5109624553b6');
INSERT INTO public.inbox VALUES ('t0123456789', '69ea8ddf-a54f-4cdb-829c-edff5f80d823', '42516143d223625f7f97d245ce7fafb2df3ce4ddc6d076f0d68c833d420a3fcf', 'applied', 1, '{"type":"order.Closed","body":"{\"event_id\":\"57347dba-2910-48d9-bd8c-f0395283cb20\",\"command_id\":\"69ea8ddf-a54f-4cdb-829c-edff5f80d823\",\"timestamp\":\"2026-12-30T06:42:20.664583+00:00\",\"order_id\":\"c77a9793-71ce-4c72-ad48-1643f6ed55a2\"}","message_id":"57347dba-2910-48d9-bd8c-f0395283cb20","correlation_id":"69ea8ddf-a54f-4cdb-829c-edff5f80d823","timestamp":1798612940,"headers":{"causation-id":"69ea8ddf-a54f-4cdb-829c-edff5f80d823","schema-version":1,"aggregate-type":"order","aggregate-id":"c77a9793-71ce-4c72-ad48-1643f6ed55a2","aggregate-version":2,"new-version":2},"events":[]}', '2026-12-30 06:42:20.677816+00', 'order.Close', 'order', 'c77a9793-71ce-4c72-ad48-1643f6ed55a2');
INSERT INTO public.inbox VALUES ('t0123456789', '8de00a5f-43fc-4711-85d8-9e18993cb49f', 'a6101467d51c4ca4152378164a5c4aab21df119ca256590bbc4f571382fe4555', 'applied', 1, '{"type":"order.Placed","body":"{\"event_id\":\"4123d75a-4146-4e40-9f4a-d0f9089160d9\",\"command_id\":\"8de00a5f-43fc-4711-85d8-9e18993cb49f\",\"timestamp\":\"2026-12-30T06:42:20.664153+00:00\",\"order_id\":\"c77a9793-71ce-4c72-ad48-1643f6ed55a2\"}","message_id":"4123d75a-4146-4e40-9f4a-d0f9089160d9","correlation_id":"8de00a5f-43fc-4711-85d8-9e18993cb49f","timestamp":1798612940,"headers":{"causation-id":"8de00a5f-43fc-4711-85d8-9e18993cb49f","schema-version":1,"aggregate-type":"order","aggregate-id":"c77a9793-71ce-4c72-ad48-1643f6ed55a2","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:42:20.677816+00', 'order.Place', 'order', 'c77a9793-71ce-4c72-ad48-1643f6ed55a2');
INSERT INTO public.inbox VALUES ('t0123456789', '0a1b8537-9a35-4078-a2bb-52edbc05c639', '320022fc6b666608a13a630cc74527786121e9922339240b24c47d6ee4a2240e', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"f125f834-3833-4b92-ac9f-f266aa9f93b3\",\"command_id\":\"0a1b8537-9a35-4078-a2bb-52edbc05c639\",\"timestamp\":\"2026-12-30T06:42:26.677675+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 1\"}","message_id":"f125f834-3833-4b92-ac9f-f266aa9f93b3","correlation_id":"0a1b8537-9a35-4078-a2bb-52edbc05c639","timestamp":1798612946,"headers":{"causation-id":"0a1b8537-9a35-4078-a2bb-52edbc05c639","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":4,"new-version":4},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', 'dbbdf10f-4d2b-4337-a297-de485d8e53d8', 'a82afd5b67df1a3b97a7af07f979ac6ae844a483e66eb0a9a6f1c05129f7cad3', 'retrying', 2, NULL, '2026-12-30 06:42:50.346801+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '0bba9034-df1c-405a-9fc8-0378ae79a6ac', 'f550443b30a8a2caf811c1f00158e95374bcdead764f68064092712adfd11b38', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"4b2b870a-b632-4a70-bb08-020d72c2f813\",\"command_id\":\"0bba9034-df1c-405a-9fc8-0378ae79a6ac\",\"timestamp\":\"2026-12-30T06:42:26.677231+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 0\"}","message_id":"4b2b870a-b632-4a70-bb08-020d72c2f813","correlation_id":"0bba9034-df1c-405a-9fc8-0378ae79a6ac","timestamp":1798612946,"headers":{"causation-id":"0bba9034-df1c-405a-9fc8-0378ae79a6ac","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":3,"new-version":3},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '236e79b4-9970-41ae-a759-b45c8cf2ebc8', '1cfcacb0d96d23b0f6cc4618a96c5155fa62a3dba820bdc45c78619c720753d4', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"174d61af-22d1-477a-9776-ded8adbd00ef\",\"command_id\":\"236e79b4-9970-41ae-a759-b45c8cf2ebc8\",\"timestamp\":\"2026-12-30T06:42:26.678641+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 6\"}","message_id":"174d61af-22d1-477a-9776-ded8adbd00ef","correlation_id":"236e79b4-9970-41ae-a759-b45c8cf2ebc8","timestamp":1798612946,"headers":{"causation-id":"236e79b4-9970-41ae-a759-b45c8cf2ebc8","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":9,"new-version":9},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '241cc395-890c-4da8-8713-1c907ad87edd', '239089c3596e5b371087197442f5ae62e71853c3e01898f331af02bcfa10b5c8', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"e4f99a35-ef94-47ea-aca3-7adefff8758c\",\"command_id\":\"241cc395-890c-4da8-8713-1c907ad87edd\",\"timestamp\":\"2026-12-30T06:42:26.679146+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 9\"}","message_id":"e4f99a35-ef94-47ea-aca3-7adefff8758c","correlation_id":"241cc395-890c-4da8-8713-1c907ad87edd","timestamp":1798612946,"headers":{"causation-id":"241cc395-890c-4da8-8713-1c907ad87edd","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":12,"new-version":12},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '2ca37eee-27b6-4267-ae50-4c1fbf808ce3', '28ada95692fb8fb391b5dbb5f87818035d924fd3ce3ae68dfa862b353d687712', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"93164b54-8304-4693-87f3-9d88af70722c\",\"command_id\":\"2ca37eee-27b6-4267-ae50-4c1fbf808ce3\",\"timestamp\":\"2026-12-30T06:42:26.677963+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 2\"}","message_id":"93164b54-8304-4693-87f3-9d88af70722c","correlation_id":"2ca37eee-27b6-4267-ae50-4c1fbf808ce3","timestamp":1798612946,"headers":{"causation-id":"2ca37eee-27b6-4267-ae50-4c1fbf808ce3","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":5,"new-version":5},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '3458d086-937e-4803-9c8e-939b7c4f1413', 'e38a6fb956e0b23f39dae74cd60dea41df8209fd8f5cd4d4f556ac0c4956b25e', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"09f5385f-2813-4eea-ab42-d24a667ba527\",\"command_id\":\"3458d086-937e-4803-9c8e-939b7c4f1413\",\"timestamp\":\"2026-12-30T06:42:26.678336+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 4\"}","message_id":"09f5385f-2813-4eea-ab42-d24a667ba527","correlation_id":"3458d086-937e-4803-9c8e-939b7c4f1413","timestamp":1798612946,"headers":{"causation-id":"3458d086-937e-4803-9c8e-939b7c4f1413","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":7,"new-version":7},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '350c3132-1a33-4d47-b59f-ad9ec87c5142', '1dd71860ead55aa20abeac6af87385eb38e6ef330035a948c201828edd109abd', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"0900315b-7b40-4b5a-9c60-15d9bcbbf364\",\"command_id\":\"350c3132-1a33-4d47-b59f-ad9ec87c5142\",\"timestamp\":\"2026-12-30T06:42:26.680356+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 19\"}","message_id":"0900315b-7b40-4b5a-9c60-15d9bcbbf364","correlation_id":"350c3132-1a33-4d47-b59f-ad9ec87c5142","timestamp":1798612946,"headers":{"causation-id":"350c3132-1a33-4d47-b59f-ad9ec87c5142","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":22,"new-version":22},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '37381033-d6de-4ce0-b6cb-7b443c96844e', 'de012e361d3386f372511d2a3792dad08b8d8bd1d8afc02a05b5bfa936478d2c', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"26dbef6e-65d8-4eb3-b4bd-6a887eb7290b\",\"command_id\":\"37381033-d6de-4ce0-b6cb-7b443c96844e\",\"timestamp\":\"2026-12-30T06:42:26.679609+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 13\"}","message_id":"26dbef6e-65d8-4eb3-b4bd-6a887eb7290b","correlation_id":"37381033-d6de-4ce0-b6cb-7b443c96844e","timestamp":1798612946,"headers":{"causation-id":"37381033-d6de-4ce0-b6cb-7b443c96844e","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":16,"new-version":16},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '37678e06-cf91-414d-9022-dacdad7e5fdb', '59576db5f458c1439a52c0a97367613c79ad68adc82fbb2dc161ad8ccaef5902', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"38a21434-4b3e-48f9-b20b-e12716e7faeb\",\"command_id\":\"37678e06-cf91-414d-9022-dacdad7e5fdb\",\"timestamp\":\"2026-12-30T06:42:26.678494+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 5\"}","message_id":"38a21434-4b3e-48f9-b20b-e12716e7faeb","correlation_id":"37678e06-cf91-414d-9022-dacdad7e5fdb","timestamp":1798612946,"headers":{"causation-id":"37678e06-cf91-414d-9022-dacdad7e5fdb","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":8,"new-version":8},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '4f10b04b-e4ce-448f-9180-38cc68b41591', 'e9a8b185e51201d14f6abcd2546fa657a0a20d5443070d46e160707a15a398ac', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"3e1fb311-5d2f-41e5-8825-a0c6970c2f65\",\"command_id\":\"4f10b04b-e4ce-448f-9180-38cc68b41591\",\"timestamp\":\"2026-12-30T06:42:26.679982+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 16\"}","message_id":"3e1fb311-5d2f-41e5-8825-a0c6970c2f65","correlation_id":"4f10b04b-e4ce-448f-9180-38cc68b41591","timestamp":1798612946,"headers":{"causation-id":"4f10b04b-e4ce-448f-9180-38cc68b41591","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":19,"new-version":19},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '64ff535b-04b4-4f3f-b859-34aea635bc7d', 'c91920c0adc15eec08c55552cac04f1bea121c20eecf48b54ca0438c6da62ec5', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"87b01612-0401-4db5-aed9-b0b887da846b\",\"command_id\":\"64ff535b-04b4-4f3f-b859-34aea635bc7d\",\"timestamp\":\"2026-12-30T06:42:26.679722+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 14\"}","message_id":"87b01612-0401-4db5-aed9-b0b887da846b","correlation_id":"64ff535b-04b4-4f3f-b859-34aea635bc7d","timestamp":1798612946,"headers":{"causation-id":"64ff535b-04b4-4f3f-b859-34aea635bc7d","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":17,"new-version":17},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '776175e8-94cb-4079-b8bb-5603c534625d', '23942b292bc92d73e43721207810a5aa164e8af49357cf346c89d55590f3b20b', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"d4a8a216-e8fe-4759-a312-16a5008f8dc7\",\"command_id\":\"776175e8-94cb-4079-b8bb-5603c534625d\",\"timestamp\":\"2026-12-30T06:42:26.680242+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 18\"}","message_id":"d4a8a216-e8fe-4759-a312-16a5008f8dc7","correlation_id":"776175e8-94cb-4079-b8bb-5603c534625d","timestamp":1798612946,"headers":{"causation-id":"776175e8-94cb-4079-b8bb-5603c534625d","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":21,"new-version":21},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '81f25c4c-45a7-42ec-a7b5-6f1f8eb9b8bd', '499e1078ede79f5feafae564a454dcb7a9aa65e6a3e1cbed25f07d3468679742', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"af840d61-5bd7-48d3-ba6a-8b81e286c196\",\"command_id\":\"81f25c4c-45a7-42ec-a7b5-6f1f8eb9b8bd\",\"timestamp\":\"2026-12-30T06:42:26.678158+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 3\"}","message_id":"af840d61-5bd7-48d3-ba6a-8b81e286c196","correlation_id":"81f25c4c-45a7-42ec-a7b5-6f1f8eb9b8bd","timestamp":1798612946,"headers":{"causation-id":"81f25c4c-45a7-42ec-a7b5-6f1f8eb9b8bd","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":6,"new-version":6},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '95aa5162-88d8-4f69-82dc-45ab94e304fc', '612de32ff320be6e7de7576a82002611d62df22625694c7841867ef5ddeddac1', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"f226eea5-bcf4-4cd5-9d9e-6f41936ae1fe\",\"command_id\":\"95aa5162-88d8-4f69-82dc-45ab94e304fc\",\"timestamp\":\"2026-12-30T06:42:26.679265+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 10\"}","message_id":"f226eea5-bcf4-4cd5-9d9e-6f41936ae1fe","correlation_id":"95aa5162-88d8-4f69-82dc-45ab94e304fc","timestamp":1798612946,"headers":{"causation-id":"95aa5162-88d8-4f69-82dc-45ab94e304fc","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":13,"new-version":13},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', 'd84abdfd-e102-4538-8e96-63a74aff591e', '221bdde522f0fc8e7490fe423e6d367c0ae08842309eab8545b0c6416717598d', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"f3b2ae92-f503-4632-a832-55b9873798da\",\"command_id\":\"d84abdfd-e102-4538-8e96-63a74aff591e\",\"timestamp\":\"2026-12-30T06:42:26.679496+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 12\"}","message_id":"f3b2ae92-f503-4632-a832-55b9873798da","correlation_id":"d84abdfd-e102-4538-8e96-63a74aff591e","timestamp":1798612946,"headers":{"causation-id":"d84abdfd-e102-4538-8e96-63a74aff591e","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":15,"new-version":15},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', 'df993cb3-0da8-4927-8bf2-69bd614351af', 'e367a754b979e2f7064d0ba92082ee04af012cb4008ba7f12b0574edb9728eb9', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"e8383a9c-b145-4efb-b5aa-aac29a979351\",\"command_id\":\"df993cb3-0da8-4927-8bf2-69bd614351af\",\"timestamp\":\"2026-12-30T06:42:26.679868+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 15\"}","message_id":"e8383a9c-b145-4efb-b5aa-aac29a979351","correlation_id":"df993cb3-0da8-4927-8bf2-69bd614351af","timestamp":1798612946,"headers":{"causation-id":"df993cb3-0da8-4927-8bf2-69bd614351af","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":18,"new-version":18},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', 'e1824988-ede6-4c39-83d1-8088519c0449', '301819f59cfb133a6173404f44fe50b7bff091ef741ad4a8ad42c8409a195455', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"2e15586e-6ad4-4aa6-85bd-8a1c30121f2e\",\"command_id\":\"e1824988-ede6-4c39-83d1-8088519c0449\",\"timestamp\":\"2026-12-30T06:42:26.679015+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 8\"}","message_id":"2e15586e-6ad4-4aa6-85bd-8a1c30121f2e","correlation_id":"e1824988-ede6-4c39-83d1-8088519c0449","timestamp":1798612946,"headers":{"causation-id":"e1824988-ede6-4c39-83d1-8088519c0449","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":11,"new-version":11},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', 'e1c323b2-93f4-4828-8913-cdfba4b2a22d', '1319c643b1621cf45da2a9229772a21f00440d484619ef232640e6e5a895480b', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"da4261e5-8673-424e-a126-60f4520727ec\",\"command_id\":\"e1c323b2-93f4-4828-8913-cdfba4b2a22d\",\"timestamp\":\"2026-12-30T06:42:26.678856+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 7\"}","message_id":"da4261e5-8673-424e-a126-60f4520727ec","correlation_id":"e1c323b2-93f4-4828-8913-cdfba4b2a22d","timestamp":1798612946,"headers":{"causation-id":"e1c323b2-93f4-4828-8913-cdfba4b2a22d","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":10,"new-version":10},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', 'f7b70211-2150-4df2-8b4d-849e7752fd70', '91e1e316f33fd40f648f60f58186a0e9dc23161d2f797baa2f3dfa72627283da', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"f7aa0989-eeae-459d-b185-4434be3c01d3\",\"command_id\":\"f7b70211-2150-4df2-8b4d-849e7752fd70\",\"timestamp\":\"2026-12-30T06:42:26.680125+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 17\"}","message_id":"f7aa0989-eeae-459d-b185-4434be3c01d3","correlation_id":"f7b70211-2150-4df2-8b4d-849e7752fd70","timestamp":1798612946,"headers":{"causation-id":"f7b70211-2150-4df2-8b4d-849e7752fd70","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":20,"new-version":20},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', 'ffd41c80-73cc-4e1b-9015-20c3b4b2a982', '6e0e28a99d1fcbfa0afc3fa999997b2cce32146b4fdde569fcf10689e0675392', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"f519cf65-39fc-4332-8cef-d6a46a6554b7\",\"command_id\":\"ffd41c80-73cc-4e1b-9015-20c3b4b2a982\",\"timestamp\":\"2026-12-30T06:42:26.679382+00:00\",\"entity_id\":\"cf7adb9f-3640-43fe-95ac-7bb5048341c5\",\"value\":\"value 11\"}","message_id":"f519cf65-39fc-4332-8cef-d6a46a6554b7","correlation_id":"ffd41c80-73cc-4e1b-9015-20c3b4b2a982","timestamp":1798612946,"headers":{"causation-id":"ffd41c80-73cc-4e1b-9015-20c3b4b2a982","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":14,"new-version":14},"events":[]}', '2026-12-30 06:42:26.680969+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');
INSERT INTO public.inbox VALUES ('t0123456789', '92ee9525-aeda-41ca-9842-20378284d935', '2d9a307af2ba4463d1ba328c28c927ff991efac8e2eb05a1f55a69fdb7f82798', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"44d445d4-46bd-4e92-b74b-3d8a1b2c9905\",\"command_id\":\"92ee9525-aeda-41ca-9842-20378284d935\",\"timestamp\":\"2026-12-30T06:42:29.956843+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity ef5e9d5c-ab85-4040-9bc4-f6d28d85fd50.\"}","message_id":"44d445d4-46bd-4e92-b74b-3d8a1b2c9905","correlation_id":"92ee9525-aeda-41ca-9842-20378284d935","timestamp":1798612949,"headers":{"user-id":"ann","causation-id":"92ee9525-aeda-41ca-9842-20378284d935","schema-version":1,"new-version":0},"events":[],"aggregate_id":"ef5e9d5c-ab85-4040-9bc4-f6d28d85fd50","aggregate_type":"entity"}', '2026-12-30 06:42:29.959411+00', 'entity.UpdateValue', 'entity', 'ef5e9d5c-ab85-4040-9bc4-f6d28d85fd50');
INSERT INTO public.inbox VALUES ('t0123456789', '40ab06a2-4482-4aa6-b61f-5d4fe8e1dfa1', '246e12e9a3eabda5325075902403903de6564cdaa7438e07827ffdf21ed5b98b', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"49eddd88-2faa-43fd-9677-cc7b6fa13c4b\",\"command_id\":\"40ab06a2-4482-4aa6-b61f-5d4fe8e1dfa1\",\"timestamp\":\"2026-12-30T06:42:32.803966+00:00\",\"entity_id\":\"0748e55c-514f-4862-bed4-090df0c30fb0\"}","message_id":"49eddd88-2faa-43fd-9677-cc7b6fa13c4b","correlation_id":"40ab06a2-4482-4aa6-b61f-5d4fe8e1dfa1","timestamp":1798612952,"headers":{"causation-id":"40ab06a2-4482-4aa6-b61f-5d4fe8e1dfa1","schema-version":1,"aggregate-type":"entity","aggregate-id":"0748e55c-514f-4862-bed4-090df0c30fb0","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:42:32.804542+00', 'entity.Create', 'entity', '0748e55c-514f-4862-bed4-090df0c30fb0');
INSERT INTO public.inbox VALUES ('t0123456789', '55a879b6-3e97-48b3-9868-21f708994b3c', 'e83474f9e4216eb5801125c694c4c9db91528e8280765a86e76fe70835b2d246', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"54f5a55b-6efe-45f4-9bb1-a8653db101d6\",\"command_id\":\"55a879b6-3e97-48b3-9868-21f708994b3c\",\"timestamp\":\"2026-12-30T06:42:32.804182+00:00\",\"entity_id\":\"46baa872-8b94-4c43-bef1-493ba0248a3d\"}","message_id":"54f5a55b-6efe-45f4-9bb1-a8653db101d6","correlation_id":"55a879b6-3e97-48b3-9868-21f708994b3c","timestamp":1798612952,"headers":{"causation-id":"55a879b6-3e97-48b3-9868-21f708994b3c","schema-version":1,"aggregate-type":"entity","aggregate-id":"46baa872-8b94-4c43-bef1-493ba0248a3d","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:42:32.804542+00', 'entity.Create', 'entity', '46baa872-8b94-4c43-bef1-493ba0248a3d');
INSERT INTO public.inbox VALUES ('t0123456789', '11f95210-3b2d-4c56-850f-f5cdfd650cf5', 'cdbe3ff0bedbc6ce4933085a8805e72c06e37658a704eb14daca98557647a012', 'retrying', 1, NULL, '2026-12-30 06:42:35.475235+00', 'entity.UpdateValue', 'entity', '46baa872-8b94-4c43-bef1-493ba0248a3d');
INSERT INTO public.inbox VALUES ('t0123456789', '6c928028-388c-4f3a-b182-8b0918513288', 'e9cabab700584228758f6a1d3d9830e700a0a81c87c91a174dc465a00cf90382', 'retrying', 2, NULL, '2026-12-30 06:42:35.475235+00', 'entity.UpdateValue', 'entity', '0748e55c-514f-4862-bed4-090df0c30fb0');
INSERT INTO public.inbox VALUES ('t0123456789', 'c718f448-ad02-465a-8c65-7a60ce9001d5', '8b55fe1d1163248a3905754715b9d3ccffedbfd762314a6f4ffa14d658155611', 'retrying', 1, NULL, '2026-12-30 06:42:35.475235+00', 'entity.UpdateValue', 'entity', '0748e55c-514f-4862-bed4-090df0c30fb0');
INSERT INTO public.inbox VALUES ('t0123456789', '727ce2aa-ca5c-4af2-8638-6f0448f4fd70', 'eaa4a6dfecf8d4f6e445647bb50738497f3d2ada6c7dc230ca13810a90a915e3', 'failed', 2, '{"type":"CommandFailed","body":"{\"event_id\":\"b0b4e7a4-cd5c-48e0-9b94-67b747c623ec\",\"command_id\":\"727ce2aa-ca5c-4af2-8638-6f0448f4fd70\",\"timestamp\":\"2026-12-30T06:42:47.792632+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}","message_id":"b0b4e7a4-cd5c-48e0-9b94-67b747c623ec","correlation_id":"727ce2aa-ca5c-4af2-8638-6f0448f4fd70","timestamp":1798612967,"headers":{"causation-id":"727ce2aa-ca5c-4af2-8638-6f0448f4fd70","schema-version":1},"events":[],"aggregate_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate_type":"entity","error":"Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)","failed_at":["2026-12-30T06:42:44.804+00:00"]}', '2026-12-30 06:42:47.794364+00', 'entity.UpdateValue', 'entity', 'cf7adb9f-3640-43fe-95ac-7bb5048341c5');


--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operation_commands VALUES (1, 'dbbdf10f-4d2b-4337-a297-de485d8e53d8', '4246dcea21e9');


--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operations VALUES (1, 't0123456789', 'root', '{"ids": [2]}', '2026-12-30 06:42:50.272557+00', '2026-12-30 06:42:50.367943+00', 'done', NULL, 1, 1, 0, 0, 0, 0, 0, NULL);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"4b2b870a-b632-4a70-bb08-020d72c2f813","command_id":"0bba9034-df1c-405a-9fc8-0378ae79a6ac","timestamp":"2026-12-30T06:42:26.677231+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 0"}', '4b2b870a-b632-4a70-bb08-020d72c2f813', '0bba9034-df1c-405a-9fc8-0378ae79a6ac', 1798612946, '{"causation-id":"0bba9034-df1c-405a-9fc8-0378ae79a6ac","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (19, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"f125f834-3833-4b92-ac9f-f266aa9f93b3","command_id":"0a1b8537-9a35-4078-a2bb-52edbc05c639","timestamp":"2026-12-30T06:42:26.677675+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 1"}', 'f125f834-3833-4b92-ac9f-f266aa9f93b3', '0a1b8537-9a35-4078-a2bb-52edbc05c639', 1798612946, '{"causation-id":"0a1b8537-9a35-4078-a2bb-52edbc05c639","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":4,"new-version":4}');
INSERT INTO public.outbox VALUES (20, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"93164b54-8304-4693-87f3-9d88af70722c","command_id":"2ca37eee-27b6-4267-ae50-4c1fbf808ce3","timestamp":"2026-12-30T06:42:26.677963+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 2"}', '93164b54-8304-4693-87f3-9d88af70722c', '2ca37eee-27b6-4267-ae50-4c1fbf808ce3', 1798612946, '{"causation-id":"2ca37eee-27b6-4267-ae50-4c1fbf808ce3","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":5,"new-version":5}');
INSERT INTO public.outbox VALUES (21, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"af840d61-5bd7-48d3-ba6a-8b81e286c196","command_id":"81f25c4c-45a7-42ec-a7b5-6f1f8eb9b8bd","timestamp":"2026-12-30T06:42:26.678158+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 3"}', 'af840d61-5bd7-48d3-ba6a-8b81e286c196', '81f25c4c-45a7-42ec-a7b5-6f1f8eb9b8bd', 1798612946, '{"causation-id":"81f25c4c-45a7-42ec-a7b5-6f1f8eb9b8bd","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":6,"new-version":6}');
INSERT INTO public.outbox VALUES (22, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"09f5385f-2813-4eea-ab42-d24a667ba527","command_id":"3458d086-937e-4803-9c8e-939b7c4f1413","timestamp":"2026-12-30T06:42:26.678336+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 4"}', '09f5385f-2813-4eea-ab42-d24a667ba527', '3458d086-937e-4803-9c8e-939b7c4f1413', 1798612946, '{"causation-id":"3458d086-937e-4803-9c8e-939b7c4f1413","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":7,"new-version":7}');
INSERT INTO public.outbox VALUES (23, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"38a21434-4b3e-48f9-b20b-e12716e7faeb","command_id":"37678e06-cf91-414d-9022-dacdad7e5fdb","timestamp":"2026-12-30T06:42:26.678494+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 5"}', '38a21434-4b3e-48f9-b20b-e12716e7faeb', '37678e06-cf91-414d-9022-dacdad7e5fdb', 1798612946, '{"causation-id":"37678e06-cf91-414d-9022-dacdad7e5fdb","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":8,"new-version":8}');
INSERT INTO public.outbox VALUES (24, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"174d61af-22d1-477a-9776-ded8adbd00ef","command_id":"236e79b4-9970-41ae-a759-b45c8cf2ebc8","timestamp":"2026-12-30T06:42:26.678641+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 6"}', '174d61af-22d1-477a-9776-ded8adbd00ef', '236e79b4-9970-41ae-a759-b45c8cf2ebc8', 1798612946, '{"causation-id":"236e79b4-9970-41ae-a759-b45c8cf2ebc8","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":9,"new-version":9}');
INSERT INTO public.outbox VALUES (25, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"da4261e5-8673-424e-a126-60f4520727ec","command_id":"e1c323b2-93f4-4828-8913-cdfba4b2a22d","timestamp":"2026-12-30T06:42:26.678856+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 7"}', 'da4261e5-8673-424e-a126-60f4520727ec', 'e1c323b2-93f4-4828-8913-cdfba4b2a22d', 1798612946, '{"causation-id":"e1c323b2-93f4-4828-8913-cdfba4b2a22d","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":10,"new-version":10}');
INSERT INTO public.outbox VALUES (26, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"2e15586e-6ad4-4aa6-85bd-8a1c30121f2e","command_id":"e1824988-ede6-4c39-83d1-8088519c0449","timestamp":"2026-12-30T06:42:26.679015+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 8"}', '2e15586e-6ad4-4aa6-85bd-8a1c30121f2e', 'e1824988-ede6-4c39-83d1-8088519c0449', 1798612946, '{"causation-id":"e1824988-ede6-4c39-83d1-8088519c0449","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":11,"new-version":11}');
INSERT INTO public.outbox VALUES (27, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"e4f99a35-ef94-47ea-aca3-7adefff8758c","command_id":"241cc395-890c-4da8-8713-1c907ad87edd","timestamp":"2026-12-30T06:42:26.679146+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 9"}', 'e4f99a35-ef94-47ea-aca3-7adefff8758c', '241cc395-890c-4da8-8713-1c907ad87edd', 1798612946, '{"causation-id":"241cc395-890c-4da8-8713-1c907ad87edd","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":12,"new-version":12}');
INSERT INTO public.outbox VALUES (28, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"f226eea5-bcf4-4cd5-9d9e-6f41936ae1fe","command_id":"95aa5162-88d8-4f69-82dc-45ab94e304fc","timestamp":"2026-12-30T06:42:26.679265+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 10"}', 'f226eea5-bcf4-4cd5-9d9e-6f41936ae1fe', '95aa5162-88d8-4f69-82dc-45ab94e304fc', 1798612946, '{"causation-id":"95aa5162-88d8-4f69-82dc-45ab94e304fc","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":13,"new-version":13}');
INSERT INTO public.outbox VALUES (29, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"f519cf65-39fc-4332-8cef-d6a46a6554b7","command_id":"ffd41c80-73cc-4e1b-9015-20c3b4b2a982","timestamp":"2026-12-30T06:42:26.679382+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 11"}', 'f519cf65-39fc-4332-8cef-d6a46a6554b7', 'ffd41c80-73cc-4e1b-9015-20c3b4b2a982', 1798612946, '{"causation-id":"ffd41c80-73cc-4e1b-9015-20c3b4b2a982","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":14,"new-version":14}');
INSERT INTO public.outbox VALUES (30, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"f3b2ae92-f503-4632-a832-55b9873798da","command_id":"d84abdfd-e102-4538-8e96-63a74aff591e","timestamp":"2026-12-30T06:42:26.679496+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 12"}', 'f3b2ae92-f503-4632-a832-55b9873798da', 'd84abdfd-e102-4538-8e96-63a74aff591e', 1798612946, '{"causation-id":"d84abdfd-e102-4538-8e96-63a74aff591e","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":15,"new-version":15}');
INSERT INTO public.outbox VALUES (31, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"26dbef6e-65d8-4eb3-b4bd-6a887eb7290b","command_id":"37381033-d6de-4ce0-b6cb-7b443c96844e","timestamp":"2026-12-30T06:42:26.679609+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 13"}', '26dbef6e-65d8-4eb3-b4bd-6a887eb7290b', '37381033-d6de-4ce0-b6cb-7b443c96844e', 1798612946, '{"causation-id":"37381033-d6de-4ce0-b6cb-7b443c96844e","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":16,"new-version":16}');
INSERT INTO public.outbox VALUES (32, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"87b01612-0401-4db5-aed9-b0b887da846b","command_id":"64ff535b-04b4-4f3f-b859-34aea635bc7d","timestamp":"2026-12-30T06:42:26.679722+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 14"}', '87b01612-0401-4db5-aed9-b0b887da846b', '64ff535b-04b4-4f3f-b859-34aea635bc7d', 1798612946, '{"causation-id":"64ff535b-04b4-4f3f-b859-34aea635bc7d","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":17,"new-version":17}');
INSERT INTO public.outbox VALUES (33, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"e8383a9c-b145-4efb-b5aa-aac29a979351","command_id":"df993cb3-0da8-4927-8bf2-69bd614351af","timestamp":"2026-12-30T06:42:26.679868+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 15"}', 'e8383a9c-b145-4efb-b5aa-aac29a979351', 'df993cb3-0da8-4927-8bf2-69bd614351af', 1798612946, '{"causation-id":"df993cb3-0da8-4927-8bf2-69bd614351af","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":18,"new-version":18}');
INSERT INTO public.outbox VALUES (34, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"3e1fb311-5d2f-41e5-8825-a0c6970c2f65","command_id":"4f10b04b-e4ce-448f-9180-38cc68b41591","timestamp":"2026-12-30T06:42:26.679982+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 16"}', '3e1fb311-5d2f-41e5-8825-a0c6970c2f65', '4f10b04b-e4ce-448f-9180-38cc68b41591', 1798612946, '{"causation-id":"4f10b04b-e4ce-448f-9180-38cc68b41591","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":19,"new-version":19}');
INSERT INTO public.outbox VALUES (35, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"f7aa0989-eeae-459d-b185-4434be3c01d3","command_id":"f7b70211-2150-4df2-8b4d-849e7752fd70","timestamp":"2026-12-30T06:42:26.680125+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 17"}', 'f7aa0989-eeae-459d-b185-4434be3c01d3', 'f7b70211-2150-4df2-8b4d-849e7752fd70', 1798612946, '{"causation-id":"f7b70211-2150-4df2-8b4d-849e7752fd70","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":20,"new-version":20}');
INSERT INTO public.outbox VALUES (36, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"d4a8a216-e8fe-4759-a312-16a5008f8dc7","command_id":"776175e8-94cb-4079-b8bb-5603c534625d","timestamp":"2026-12-30T06:42:26.680242+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 18"}', 'd4a8a216-e8fe-4759-a312-16a5008f8dc7', '776175e8-94cb-4079-b8bb-5603c534625d', 1798612946, '{"causation-id":"776175e8-94cb-4079-b8bb-5603c534625d","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":21,"new-version":21}');
INSERT INTO public.outbox VALUES (37, 't0123456789', NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', 'entity.Updated', '{"event_id":"0900315b-7b40-4b5a-9c60-15d9bcbbf364","command_id":"350c3132-1a33-4d47-b59f-ad9ec87c5142","timestamp":"2026-12-30T06:42:26.680356+00:00","entity_id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","value":"value 19"}', '0900315b-7b40-4b5a-9c60-15d9bcbbf364', '350c3132-1a33-4d47-b59f-ad9ec87c5142', 1798612946, '{"causation-id":"350c3132-1a33-4d47-b59f-ad9ec87c5142","schema-version":1,"aggregate-type":"entity","aggregate-id":"cf7adb9f-3640-43fe-95ac-7bb5048341c5","aggregate-version":22,"new-version":22}');
INSERT INTO public.outbox VALUES (40, 't0123456789', NULL, NULL, 'CommandRejected', '{"event_id":"44d445d4-46bd-4e92-b74b-3d8a1b2c9905","command_id":"92ee9525-aeda-41ca-9842-20378284d935","timestamp":"2026-12-30T06:42:29.956843+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity ef5e9d5c-ab85-4040-9bc4-f6d28d85fd50."}', '44d445d4-46bd-4e92-b74b-3d8a1b2c9905', '92ee9525-aeda-41ca-9842-20378284d935', 1798612949, '{"user-id":"ann","causation-id":"92ee9525-aeda-41ca-9842-20378284d935","schema-version":1,"new-version":0}');
INSERT INTO public.outbox VALUES (43, 't0123456789', NULL, '0748e55c-514f-4862-bed4-090df0c30fb0', 'entity.Created', '{"event_id":"49eddd88-2faa-43fd-9677-cc7b6fa13c4b","command_id":"40ab06a2-4482-4aa6-b61f-5d4fe8e1dfa1","timestamp":"2026-12-30T06:42:32.803966+00:00","entity_id":"0748e55c-514f-4862-bed4-090df0c30fb0"}', '49eddd88-2faa-43fd-9677-cc7b6fa13c4b', '40ab06a2-4482-4aa6-b61f-5d4fe8e1dfa1', 1798612952, '{"causation-id":"40ab06a2-4482-4aa6-b61f-5d4fe8e1dfa1","schema-version":1,"aggregate-type":"entity","aggregate-id":"0748e55c-514f-4862-bed4-090df0c30fb0","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (44, 't0123456789', NULL, '46baa872-8b94-4c43-bef1-493ba0248a3d', 'entity.Created', '{"event_id":"54f5a55b-6efe-45f4-9bb1-a8653db101d6","command_id":"55a879b6-3e97-48b3-9868-21f708994b3c","timestamp":"2026-12-30T06:42:32.804182+00:00","entity_id":"46baa872-8b94-4c43-bef1-493ba0248a3d"}', '54f5a55b-6efe-45f4-9bb1-a8653db101d6', '55a879b6-3e97-48b3-9868-21f708994b3c', 1798612952, '{"causation-id":"55a879b6-3e97-48b3-9868-21f708994b3c","schema-version":1,"aggregate-type":"entity","aggregate-id":"46baa872-8b94-4c43-bef1-493ba0248a3d","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (49, 't0123456789', NULL, NULL, 'CommandFailed', '{"event_id":"b0b4e7a4-cd5c-48e0-9b94-67b747c623ec","command_id":"727ce2aa-ca5c-4af2-8638-6f0448f4fd70","timestamp":"2026-12-30T06:42:47.792632+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}', 'b0b4e7a4-cd5c-48e0-9b94-67b747c623ec', '727ce2aa-ca5c-4af2-8638-6f0448f4fd70', 1798612967, '{"causation-id":"727ce2aa-ca5c-4af2-8638-6f0448f4fd70","schema-version":1}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2026-12-30 06:42:06.974847+00');


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('775397e5-de63-4aff-8a11-3b28da717852', 't0123456789', 'consumer', 'consumer', 'vm', 17732, '0.6.0+gac803f468', '2026-12-30 06:42:35.298372+00', '2026-12-30 06:42:35.914426+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('d0ea934b-7b31-406b-9301-0984c9dafee7', 't0123456789', 'consumer', 'consumer', 'vm', 17131, '0.6.0+gac803f468', '2026-12-30 06:42:09.751136+00', '2026-12-30 06:42:10.38645+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('758aa970-eb60-4782-a3c6-7b9705e59986', 't0123456789', 'consumer', 'consumer', 'vm', 17208, '0.6.0+gac803f468', '2026-12-30 06:42:13.355054+00', '2026-12-30 06:42:13.760414+00', false, 0, 0.14329038632160268, 0.6328966251003157, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('e04dbee4-ac37-4c40-886b-94a4b61a1ef7', 't0123456789', 'consumer', 'consumer', 'vm', 17954, '0.6.0+gac803f468', '2026-12-30 06:42:44.390522+00', '2026-12-30 06:42:45.09277+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, 't0123456789.commands.lock1', NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('50689eaf-1ce6-4b6d-8cde-543514035aee', 't0123456789', 'consumer', 'consumer', 'vm', 17284, '0.6.0+gac803f468', '2026-12-30 06:42:16.701888+00', '2026-12-30 06:42:17.129664+00', false, 0, 0.05758148155983013, 0.46509357536790696, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('7eded0f7-fa0f-4aa5-a41a-0152e5cecabc', 't0123456789', 'relay', 'relay', 'vm', 17451, '0.6.0+gac803f468', '2026-12-30 06:42:22.87194+00', '2026-12-30 06:42:23.446144+00', false, 0, 0, 0, '[]', NULL, true, NULL, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('c587d837-9e7b-4d9b-8fc8-497fd7052f72', 't0123456789', 'consumer', 'consumer', 'vm', 17359, '0.6.0+gac803f468', '2026-12-30 06:42:20.372527+00', '2026-12-30 06:42:21.025704+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('954a1c01-3529-4406-8806-e6b0614dc38f', 't0123456789', 'consumer', 'consumer', 'vm', 17502, '0.6.0+gac803f468', '2026-12-30 06:42:26.453312+00', '2026-12-30 06:42:27.072021+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('a349ca55-44c9-4618-9435-35da51a98528', 't0123456789', 'consumer', 'consumer', 'vm', 17579, '0.6.0+gac803f468', '2026-12-30 06:42:29.760534+00', '2026-12-30 06:42:30.381045+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('7aec2838-c1d5-44ad-8ae1-30dd2de7fd90', 't0123456789', 'consumer', 'consumer', 'vm', 17670, '0.6.0+gac803f468', '2026-12-30 06:42:32.638083+00', '2026-12-30 06:42:33.253523+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.removed VALUES ('t0123456789', 'order', 'c77a9793-71ce-4c72-ad48-1643f6ed55a2', 2, NULL, NULL);


--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a202263373138663434382d616430322d343635612d386336352d376136306365393030316435222c2022656e746974795f6964223a202230373438653535632d353134662d343836322d626564342d303930646630633330666230222c202276616c7565223a2022626568696e64227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"c718f448-ad02-465a-8c65-7a60ce9001d5","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'c718f448-ad02-465a-8c65-7a60ce9001d5', 1, 0, NULL, 'turn', '0748e55c-514f-4862-bed4-090df0c30fb0', 1798612955475092, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (1, 't0123456789', '2026-12-30 06:42:49.465553+00', '\x7b22636f6d6d616e645f6964223a202236633932383032382d333838632d346633612d623138322d386230393138353133323838222c2022656e746974795f6964223a202230373438653535632d353134662d343836322d626564342d303930646630633330666230222c202276616c7565223a202262756720756e74696c2032227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"6c928028-388c-4f3a-b182-8b0918513288","headers":{"retry-attempt":2,"retry-first":1,"retry-history":"2026-12-30T06:42:35.473+00:00"}}', '6c928028-388c-4f3a-b182-8b0918513288', 2, 0, 'RuntimeError: the handler has a bug, for now (at support/misbehaving.py:84 in update)', 'attempt', '0748e55c-514f-4862-bed4-090df0c30fb0', 1798612955474865, 0, '[["nobody",null]]', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (3, 't0123456789', '2026-12-30 06:42:49.465553+00', '\x7b22636f6d6d616e645f6964223a202231316639353231302d336232642d346335362d383530662d663563646664363530636635222c2022656e746974795f6964223a202234366261613837322d386239342d346334332d626566312d343933626130323438613364222c202276616c7565223a2022696e20616e20686f7572227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"11f95210-3b2d-4c56-850f-f5cdfd650cf5","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', '11f95210-3b2d-4c56-850f-f5cdfd650cf5', 1, 0, NULL, 'date', NULL, 1798616555466302, 0, NULL, '46baa872-8b94-4c43-bef1-493ba0248a3d', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (5, 't0123456789', '2026-12-30 06:42:49.465553+00', '\x7b22636f6d6d616e645f6964223a202264626264663130662d346432622d343333372d613239372d646534383564386535336438222c2022656e746974795f6964223a202263663761646239662d333634302d343366652d393561632d376262353034383334316335222c202276616c7565223a20226275672c20666f72206e6f77227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"dbbdf10f-4d2b-4337-a297-de485d8e53d8","headers":{"retry-attempt":2,"retry-first":2,"retry-history":"","retry-origin":"2026-12-30T06:42:13.644000+00:00 2","retry-error":"RuntimeError: the handler has a bug"}}', 'dbbdf10f-4d2b-4337-a297-de485d8e53d8', 2, 0, NULL, 'attempt', NULL, 1798612970339682, 0, NULL, 'cf7adb9f-3640-43fe-95ac-7bb5048341c5', NULL, NULL, NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, 'shop', '2026-12-30 06:42:10.364348+00', '2026-12-30 06:42:10.364348+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Close', 1, '(says no name)', '2026-12-30 06:42:21.009463+00', '2026-12-30 06:42:21.009463+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Place', 1, '(says no name)', '2026-12-30 06:42:21.009463+00', '2026-12-30 06:42:21.009463+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, '(says no name)', '2026-12-30 06:42:33.234566+00', '2026-12-30 06:42:33.234566+00', 2);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.UpdateValue', 1, '(says no name)', '2026-12-30 06:42:10.364348+00', '2026-12-30 06:42:45.060346+00', 30);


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
-- Name: ix_retries_deadlines; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_deadlines ON public.retries USING btree (component, COALESCE((properties ->> 'type'::text), ''::text), due_at, id) WHERE (reason = 'date'::text);


--
-- Name: ix_retries_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_due ON public.retries USING btree (component, due_at, id);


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


