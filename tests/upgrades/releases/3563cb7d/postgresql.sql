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

INSERT INTO public.alembic_version VALUES ('c032');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2027-01-01 08:38:47.0473+00', 'root', 'migrate', '{"from": [], "to": ["c032"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2027-01-01 08:38:52.470601+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2027-01-01 08:40:05.504998+00', 'root', 'read', '{"page": "dead list", "letters": [3, 2, 1]}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2027-01-01 08:40:15.870166+00', 'root', 'dead group', '{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2027-01-01 08:40:25.624036+00', 'root', 'waiting cancel', '{"ids": ["903bf536-02f5-4045-9691-59944403b8cc"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2027-01-01 08:40:30.166917+00', 'root', 'dead replay', '{"ids": [2], "letters": 1}', 'root');


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letter_groups VALUES ('t0123456789', '4246dcea21e9', 'mended on Monday', 'ann', true, NULL, 2);


--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'RuntimeError: the handler has a bug', 'fd6b74cd-2053-4525-aa96-282617c13996', 'entity.UpdateValue', '{}', 'Traceback (most recent call last):
  File "worker/processing/settlement.py", line 193, in _run
    outcome, details = self._run_handler(command, item, expected_version)
                       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/processing/settlement.py", line 223, in _run_handler
    returned = self._dispatcher.handle(command)
               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/dispatch.py", line 123, in handle
    return handler.handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/command_handler.py", line 255, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
', '["2027-01-01T08:39:06.052+00:00"]', '\x7b22636f6d6d616e645f6964223a202266643662373463642d323035332d343532352d616139362d323832363137633133393936222c2022656e746974795f6964223a202238323832373332332d393538352d343237332d396162382d663361366230393432363562222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "fd6b74cd-2053-4525-aa96-282617c13996", "headers": {}}', '2027-01-01 08:39:06.055162+00', '4246dcea21e9');
INSERT INTO public.dead_letters VALUES (3, 't0123456789', 'unsendable', 'error: int too large to convert', 'effbc142-5606-4eac-aaa7-b4ec599c9725', 'entity.Created', '{}', NULL, '[]', '\x7b226576656e745f6964223a2231306637356262362d386238342d343535612d386233642d316631393766623233373466222c22636f6d6d616e645f6964223a2265666662633134322d353630362d346561632d616161372d623465633539396339373235222c2274696d657374616d70223a22323032372d30312d30315430383a33383a35382e3936353432302b30303a3030222c22656e746974795f6964223a2238323832373332332d393538352d343237332d396162382d663361366230393432363562227d', 201, '{"sent-as": "event", "message_id": "10f75bb6-8b84-455a-8b3d-1f197fb2374f", "correlation_id": "effbc142-5606-4eac-aaa7-b4ec599c9725", "timestamp": -1, "headers": {"causation-id": "effbc142-5606-4eac-aaa7-b4ec599c9725", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "82827323-9585-4273-9ab8-f3a6b094265b", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "82827323-9585-4273-9ab8-f3a6b094265b"}', '2027-01-01 08:39:28.595475+00', '4330adbc22c0');
INSERT INTO public.dead_letters VALUES (4, 't0123456789', 'cancelled', 'Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)', '903bf536-02f5-4045-9691-59944403b8cc', 'entity.UpdateValue', '{}', NULL, '["2027-01-01T08:40:21.846+00:00"]', '\x7b22636f6d6d616e645f6964223a202239303362663533362d303266352d343034352d393639312d353939343434303362386363222c2022656e746974795f6964223a202238323832373332332d393538352d343237332d396162382d663361366230393432363562222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "903bf536-02f5-4045-9691-59944403b8cc", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-01T08:40:21.846+00:00"}}', '2027-01-01 08:40:25.662672+00', 'cc30eea536fc');


--
-- Data for Name: entities; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.entities VALUES ('82827323-9585-4273-9ab8-f3a6b094265b', 'value 19', 22);
INSERT INTO public.entities VALUES ('bf330e83-5c46-4470-bb53-63dccac56255', NULL, 1);
INSERT INTO public.entities VALUES ('e4a1b98e-f442-47be-84ea-3578a54ec543', NULL, 1);


--
-- Data for Name: further_subjects; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', 'dfdc2bf2-fe05-4996-9f22-14674b63d6e6', 'e681d24c60877477631ddbaff7f548fbae137b879d8d8a7c1f66ce7e4557f8e2', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"e3efd5a7-2421-4c1c-8b78-467d57bd6c56\",\"command_id\":\"dfdc2bf2-fe05-4996-9f22-14674b63d6e6\",\"timestamp\":\"2027-01-01T08:38:58.965974+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"one\"}","message_id":"e3efd5a7-2421-4c1c-8b78-467d57bd6c56","correlation_id":"dfdc2bf2-fe05-4996-9f22-14674b63d6e6","timestamp":1798792738,"headers":{"causation-id":"dfdc2bf2-fe05-4996-9f22-14674b63d6e6","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":2,"new-version":2},"events":[]}', '2027-01-01 08:38:58.966738+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'effbc142-5606-4eac-aaa7-b4ec599c9725', '4ee01e7462d96ebc59d62cbdaacc44adaff25807678f3ec89d46ca75d188d5e0', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"10f75bb6-8b84-455a-8b3d-1f197fb2374f\",\"command_id\":\"effbc142-5606-4eac-aaa7-b4ec599c9725\",\"timestamp\":\"2027-01-01T08:38:58.965420+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\"}","message_id":"10f75bb6-8b84-455a-8b3d-1f197fb2374f","correlation_id":"effbc142-5606-4eac-aaa7-b4ec599c9725","timestamp":1798792738,"headers":{"causation-id":"effbc142-5606-4eac-aaa7-b4ec599c9725","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:38:58.966738+00', 'entity.Create', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'fd6b74cd-2053-4525-aa96-282617c13996', 'e6cd24fa4c5f058151a1af81567ec2a00b1f3880ea47353d123c9d34884cd483', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"126450c2-6f43-4018-8e0e-2bbb82f2a76c\",\"command_id\":\"fd6b74cd-2053-4525-aa96-282617c13996\",\"timestamp\":\"2027-01-01T08:39:06.055628+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}","message_id":"126450c2-6f43-4018-8e0e-2bbb82f2a76c","correlation_id":"fd6b74cd-2053-4525-aa96-282617c13996","timestamp":1798792746,"headers":{"causation-id":"fd6b74cd-2053-4525-aa96-282617c13996","schema-version":1},"events":[],"aggregate_id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate_type":"entity","error":"RuntimeError: the handler has a bug","failed_at":["2027-01-01T08:39:06.052+00:00"]}', '2027-01-01 08:39:06.069091+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'a2b39cc0-cbba-42f3-afc5-d1a5b9d8f9ee', 'c6206aa00baf057be302c0c97bca72fad1d9bf29e09b09365cf1164dc939d9e7', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"6dd3bda9-0e18-4c3d-bee2-477e0de2422f\",\"command_id\":\"a2b39cc0-cbba-42f3-afc5-d1a5b9d8f9ee\",\"timestamp\":\"2027-01-01T08:39:13.679258+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity b395898a-9124-405b-82a2-eeebe0f6741c.\"}","message_id":"6dd3bda9-0e18-4c3d-bee2-477e0de2422f","correlation_id":"a2b39cc0-cbba-42f3-afc5-d1a5b9d8f9ee","timestamp":1798792753,"headers":{"causation-id":"a2b39cc0-cbba-42f3-afc5-d1a5b9d8f9ee","schema-version":1,"new-version":0},"events":[],"aggregate_id":"b395898a-9124-405b-82a2-eeebe0f6741c","aggregate_type":"entity"}', '2027-01-01 08:39:13.692691+00', 'entity.UpdateValue', 'entity', 'b395898a-9124-405b-82a2-eeebe0f6741c');
INSERT INTO public.inbox VALUES ('t0123456789', '72622e43-8767-4bc4-a772-e75a870426d5', 'e94b0c827f6f7e9d541baa216722a0a343c44717ff7840ccd51a645fa2b5c7a9', 'applied', 1, '{"type":"order.Closed","body":"{\"event_id\":\"d0ffd0c5-fdff-4078-b6a3-54e32ae8619c\",\"command_id\":\"72622e43-8767-4bc4-a772-e75a870426d5\",\"timestamp\":\"2027-01-01T08:39:21.517309+00:00\",\"order_id\":\"f3d03799-de48-4929-bc08-bab73a1e4f3a\"}","message_id":"d0ffd0c5-fdff-4078-b6a3-54e32ae8619c","correlation_id":"72622e43-8767-4bc4-a772-e75a870426d5","timestamp":1798792761,"headers":{"causation-id":"72622e43-8767-4bc4-a772-e75a870426d5","schema-version":1,"aggregate-type":"order","aggregate-id":"f3d03799-de48-4929-bc08-bab73a1e4f3a","aggregate-version":2,"new-version":2},"events":[]}', '2027-01-01 08:39:21.563997+00', 'order.Close', 'order', 'f3d03799-de48-4929-bc08-bab73a1e4f3a');
INSERT INTO public.inbox VALUES ('t0123456789', '7756f386-9600-48c0-a2b8-e74124fd6dc7', 'c0968182aee6a2542f883bf150db5fb10d32e0772336b5c7d36a223b6956741a', 'applied', 1, '{"type":"order.Placed","body":"{\"event_id\":\"7c9fd7db-fd60-4a32-81d2-921f6bf06b4d\",\"command_id\":\"7756f386-9600-48c0-a2b8-e74124fd6dc7\",\"timestamp\":\"2027-01-01T08:39:21.516573+00:00\",\"order_id\":\"f3d03799-de48-4929-bc08-bab73a1e4f3a\"}","message_id":"7c9fd7db-fd60-4a32-81d2-921f6bf06b4d","correlation_id":"7756f386-9600-48c0-a2b8-e74124fd6dc7","timestamp":1798792761,"headers":{"causation-id":"7756f386-9600-48c0-a2b8-e74124fd6dc7","schema-version":1,"aggregate-type":"order","aggregate-id":"f3d03799-de48-4929-bc08-bab73a1e4f3a","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:39:21.563997+00', 'order.Place', 'order', 'f3d03799-de48-4929-bc08-bab73a1e4f3a');
INSERT INTO public.inbox VALUES ('t0123456789', '02a202a4-7568-4030-b955-df9ab1d5ceee', 'f30d55d6b2786ee718ab89ced9d7b53c3c166a91efc20d37e4e819c16be09abf', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"a9be10d9-59e8-4ace-bc22-776973ea5c32\",\"command_id\":\"02a202a4-7568-4030-b955-df9ab1d5ceee\",\"timestamp\":\"2027-01-01T08:39:36.891176+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 6\"}","message_id":"a9be10d9-59e8-4ace-bc22-776973ea5c32","correlation_id":"02a202a4-7568-4030-b955-df9ab1d5ceee","timestamp":1798792776,"headers":{"causation-id":"02a202a4-7568-4030-b955-df9ab1d5ceee","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":9,"new-version":9},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'a61b4df8-4bef-4f95-8c4c-b9950eea72e7', '2c7afe65e30b56172e8977bb1fd74bc1f8d60c4ca47dbb2dc7f8ea5e10dd4c2d', 'retrying', 2, NULL, '2027-01-01 08:40:30.249253+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '0b81e963-ea96-4394-bd33-675fb85e9ac3', 'c8d194b4814e274349fcfe4ee0685d79e82152f2dcc0d5adf17d48c7ccddac2f', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"3d2eac02-d243-44f6-a8ca-7e7e654cb88c\",\"command_id\":\"0b81e963-ea96-4394-bd33-675fb85e9ac3\",\"timestamp\":\"2027-01-01T08:39:36.890984+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 5\"}","message_id":"3d2eac02-d243-44f6-a8ca-7e7e654cb88c","correlation_id":"0b81e963-ea96-4394-bd33-675fb85e9ac3","timestamp":1798792776,"headers":{"causation-id":"0b81e963-ea96-4394-bd33-675fb85e9ac3","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":8,"new-version":8},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '1a7ad1f8-8a3e-43bf-97d4-102a37ec9b8a', '53f13927d873b96d502f4615d0775551ca9c61713733a1db7df887fd4a6ac944', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"66655e84-633e-4483-a003-2233385c1568\",\"command_id\":\"1a7ad1f8-8a3e-43bf-97d4-102a37ec9b8a\",\"timestamp\":\"2027-01-01T08:39:36.894004+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 13\"}","message_id":"66655e84-633e-4483-a003-2233385c1568","correlation_id":"1a7ad1f8-8a3e-43bf-97d4-102a37ec9b8a","timestamp":1798792776,"headers":{"causation-id":"1a7ad1f8-8a3e-43bf-97d4-102a37ec9b8a","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":16,"new-version":16},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '1f081d47-6aa5-42f0-a458-da1d8a5d0226', '889e1be97f7e49a233d8571ef029d870bb5cac5c86f1afabb9864ac5e918b5c3', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"5a567214-3b7d-4477-98ee-95854020aa12\",\"command_id\":\"1f081d47-6aa5-42f0-a458-da1d8a5d0226\",\"timestamp\":\"2027-01-01T08:39:36.890771+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 4\"}","message_id":"5a567214-3b7d-4477-98ee-95854020aa12","correlation_id":"1f081d47-6aa5-42f0-a458-da1d8a5d0226","timestamp":1798792776,"headers":{"causation-id":"1f081d47-6aa5-42f0-a458-da1d8a5d0226","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":7,"new-version":7},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '35f77c89-ec7a-4216-96b2-a7332bcdbe78', 'd3d6ab3c6798c05812113388e494870a4a0e080e14b6f082f11e97a372694da0', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"5eb21b9d-43b4-418d-a066-c3529be2ec33\",\"command_id\":\"35f77c89-ec7a-4216-96b2-a7332bcdbe78\",\"timestamp\":\"2027-01-01T08:39:36.896926+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 18\"}","message_id":"5eb21b9d-43b4-418d-a066-c3529be2ec33","correlation_id":"35f77c89-ec7a-4216-96b2-a7332bcdbe78","timestamp":1798792776,"headers":{"causation-id":"35f77c89-ec7a-4216-96b2-a7332bcdbe78","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":21,"new-version":21},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '41f604ba-081f-4151-a531-f763ff63dae0', '04dc9a8357d46a8c25329573011c205c9bb8fa96789867b94decf634888c6b39', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"c42c4c83-f9f4-4aa1-b5dc-cae9fb32b6ab\",\"command_id\":\"41f604ba-081f-4151-a531-f763ff63dae0\",\"timestamp\":\"2027-01-01T08:39:36.890305+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 3\"}","message_id":"c42c4c83-f9f4-4aa1-b5dc-cae9fb32b6ab","correlation_id":"41f604ba-081f-4151-a531-f763ff63dae0","timestamp":1798792776,"headers":{"causation-id":"41f604ba-081f-4151-a531-f763ff63dae0","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":6,"new-version":6},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '4da7227f-312e-40cb-a95a-bf48fbf9db91', '1c2d7f6141750c7a7cac5ce34a985dd014a6ff6ef1164b4404d170040801708d', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"285459bd-b7a5-4e4f-83ba-cdac09d60edd\",\"command_id\":\"4da7227f-312e-40cb-a95a-bf48fbf9db91\",\"timestamp\":\"2027-01-01T08:39:36.897071+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 19\"}","message_id":"285459bd-b7a5-4e4f-83ba-cdac09d60edd","correlation_id":"4da7227f-312e-40cb-a95a-bf48fbf9db91","timestamp":1798792776,"headers":{"causation-id":"4da7227f-312e-40cb-a95a-bf48fbf9db91","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":22,"new-version":22},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '54bd8507-0400-4766-8776-ec37b20d0330', '63eb9c11ee7a14ee617566d428f560fbca9cbdb46073641da5add89cf21d69a9', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"2329d6fb-03b6-4b83-ba60-8178b3172ca0\",\"command_id\":\"54bd8507-0400-4766-8776-ec37b20d0330\",\"timestamp\":\"2027-01-01T08:39:36.883992+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 2\"}","message_id":"2329d6fb-03b6-4b83-ba60-8178b3172ca0","correlation_id":"54bd8507-0400-4766-8776-ec37b20d0330","timestamp":1798792776,"headers":{"causation-id":"54bd8507-0400-4766-8776-ec37b20d0330","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":5,"new-version":5},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '5f882856-6cd6-4f73-8fad-cd284946e86e', '1eef9f3168addfec284c13cd745b5466f00aecbdbb36cc0f2857c9d7f70fcecd', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"c6cb7df5-52dc-467b-96ba-54f3af160a2a\",\"command_id\":\"5f882856-6cd6-4f73-8fad-cd284946e86e\",\"timestamp\":\"2027-01-01T08:39:36.893827+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 12\"}","message_id":"c6cb7df5-52dc-467b-96ba-54f3af160a2a","correlation_id":"5f882856-6cd6-4f73-8fad-cd284946e86e","timestamp":1798792776,"headers":{"causation-id":"5f882856-6cd6-4f73-8fad-cd284946e86e","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":15,"new-version":15},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '6d602cd1-a2d9-4283-9e31-57bd4b5af37a', 'ac2f237113fa73ef48bb8cffe8248fa9d1d4ed0dc5bbab823bf2546e30aa35e9', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"fe5cf0e6-4c0a-47b2-bbea-3c3e4eb8e7ca\",\"command_id\":\"6d602cd1-a2d9-4283-9e31-57bd4b5af37a\",\"timestamp\":\"2027-01-01T08:39:36.893470+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 11\"}","message_id":"fe5cf0e6-4c0a-47b2-bbea-3c3e4eb8e7ca","correlation_id":"6d602cd1-a2d9-4283-9e31-57bd4b5af37a","timestamp":1798792776,"headers":{"causation-id":"6d602cd1-a2d9-4283-9e31-57bd4b5af37a","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":14,"new-version":14},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '7549a5b8-d21e-462c-8f35-888951b63a6e', '3b9107258ce2f8ef1c7f4554c52d989bb8bfe0a938eb11f35295b9feeb651e55', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"725aeb5d-7279-41eb-926e-7ea93e4bd28c\",\"command_id\":\"7549a5b8-d21e-462c-8f35-888951b63a6e\",\"timestamp\":\"2027-01-01T08:39:36.896582+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 16\"}","message_id":"725aeb5d-7279-41eb-926e-7ea93e4bd28c","correlation_id":"7549a5b8-d21e-462c-8f35-888951b63a6e","timestamp":1798792776,"headers":{"causation-id":"7549a5b8-d21e-462c-8f35-888951b63a6e","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":19,"new-version":19},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '787bab55-98f7-4078-8f73-ddad51df92f1', '4a47f16a5b41cdf4f92aa1335d6d4a9e4d50ee3b23ded145c4d326ed579e9c61', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"4f7d9525-69a5-4d8c-aa57-89bccf6136fe\",\"command_id\":\"787bab55-98f7-4078-8f73-ddad51df92f1\",\"timestamp\":\"2027-01-01T08:39:36.894307+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 15\"}","message_id":"4f7d9525-69a5-4d8c-aa57-89bccf6136fe","correlation_id":"787bab55-98f7-4078-8f73-ddad51df92f1","timestamp":1798792776,"headers":{"causation-id":"787bab55-98f7-4078-8f73-ddad51df92f1","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":18,"new-version":18},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '7c266e76-889b-4afd-8212-1ab4f3e28bd6', '3eef9b2182b06ba09954191e69af8efebfb8e33ef8af53acfe7b119d655f246b', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"a7c20c40-3b46-4ea2-ac1a-318a2c674e89\",\"command_id\":\"7c266e76-889b-4afd-8212-1ab4f3e28bd6\",\"timestamp\":\"2027-01-01T08:39:36.891981+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 10\"}","message_id":"a7c20c40-3b46-4ea2-ac1a-318a2c674e89","correlation_id":"7c266e76-889b-4afd-8212-1ab4f3e28bd6","timestamp":1798792776,"headers":{"causation-id":"7c266e76-889b-4afd-8212-1ab4f3e28bd6","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":13,"new-version":13},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '9acb970b-de96-458a-b30f-efbe87964c88', '7936719be5edda0cfacd61572b3764da15ca314e49839aa74c50a4296facc3f8', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"abf82aed-fe83-4a04-990d-702c940c62c1\",\"command_id\":\"9acb970b-de96-458a-b30f-efbe87964c88\",\"timestamp\":\"2027-01-01T08:39:36.896777+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 17\"}","message_id":"abf82aed-fe83-4a04-990d-702c940c62c1","correlation_id":"9acb970b-de96-458a-b30f-efbe87964c88","timestamp":1798792776,"headers":{"causation-id":"9acb970b-de96-458a-b30f-efbe87964c88","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":20,"new-version":20},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'b87a49b3-f4ce-45b5-9af0-94b387f111e2', '5ad459f3a30119a0d6726123219a180cc6217dc3abd09eb17414a97f5c45c2be', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"82906b6f-2212-43e6-b14f-2fae2b529be1\",\"command_id\":\"b87a49b3-f4ce-45b5-9af0-94b387f111e2\",\"timestamp\":\"2027-01-01T08:39:36.883777+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 1\"}","message_id":"82906b6f-2212-43e6-b14f-2fae2b529be1","correlation_id":"b87a49b3-f4ce-45b5-9af0-94b387f111e2","timestamp":1798792776,"headers":{"causation-id":"b87a49b3-f4ce-45b5-9af0-94b387f111e2","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":4,"new-version":4},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'c060d99a-c993-46a0-8a49-0aa07ad400cd', 'cee5faf53b04eb1b504dc2dfe6822479b7f9a24e5374a18312d5ecf062b291c1', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"fbafbaad-ccb3-4799-b061-e956833f364d\",\"command_id\":\"c060d99a-c993-46a0-8a49-0aa07ad400cd\",\"timestamp\":\"2027-01-01T08:39:36.894145+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 14\"}","message_id":"fbafbaad-ccb3-4799-b061-e956833f364d","correlation_id":"c060d99a-c993-46a0-8a49-0aa07ad400cd","timestamp":1798792776,"headers":{"causation-id":"c060d99a-c993-46a0-8a49-0aa07ad400cd","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":17,"new-version":17},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'c79856a5-41b2-42be-9a6d-8ab4be0fbbae', '2b25d4a27eb79d2b721f300bc2fec0d9319d60ad1d73eb99028d7f2a2a26b564', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"d42cf96d-a23a-47fa-b746-53cbb5d265c0\",\"command_id\":\"c79856a5-41b2-42be-9a6d-8ab4be0fbbae\",\"timestamp\":\"2027-01-01T08:39:36.891646+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 8\"}","message_id":"d42cf96d-a23a-47fa-b746-53cbb5d265c0","correlation_id":"c79856a5-41b2-42be-9a6d-8ab4be0fbbae","timestamp":1798792776,"headers":{"causation-id":"c79856a5-41b2-42be-9a6d-8ab4be0fbbae","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":11,"new-version":11},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'e5c86e4a-0019-420b-9cd2-b7b994a1749d', '186a9b5d6f3bd9b8a2a2f140479a0c8812593d99307b3896011317b12a0e00fb', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"1ae4dc05-b29c-4ffa-9c1d-93049e0f8b23\",\"command_id\":\"e5c86e4a-0019-420b-9cd2-b7b994a1749d\",\"timestamp\":\"2027-01-01T08:39:36.891434+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 7\"}","message_id":"1ae4dc05-b29c-4ffa-9c1d-93049e0f8b23","correlation_id":"e5c86e4a-0019-420b-9cd2-b7b994a1749d","timestamp":1798792776,"headers":{"causation-id":"e5c86e4a-0019-420b-9cd2-b7b994a1749d","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":10,"new-version":10},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'eb77961a-716f-4d73-b2c5-cbda55ee8c58', '40b39f6a57d0a8856b36e56d53e83cc08f03a9443a8df27b4f5c9d223a7ddfcf', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"aea4534b-08a6-4b76-9126-ea89b3aca043\",\"command_id\":\"eb77961a-716f-4d73-b2c5-cbda55ee8c58\",\"timestamp\":\"2027-01-01T08:39:36.883318+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 0\"}","message_id":"aea4534b-08a6-4b76-9126-ea89b3aca043","correlation_id":"eb77961a-716f-4d73-b2c5-cbda55ee8c58","timestamp":1798792776,"headers":{"causation-id":"eb77961a-716f-4d73-b2c5-cbda55ee8c58","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":3,"new-version":3},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', 'f9530bea-44d1-44fc-81db-0fceed339dad', 'fe645549190f1b483034f30d2d30d89ba0bb586c8665748ebbd6115e88e09edb', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"b02b3d57-7cf6-45cf-b085-ce6bb17ee11a\",\"command_id\":\"f9530bea-44d1-44fc-81db-0fceed339dad\",\"timestamp\":\"2027-01-01T08:39:36.891834+00:00\",\"entity_id\":\"82827323-9585-4273-9ab8-f3a6b094265b\",\"value\":\"value 9\"}","message_id":"b02b3d57-7cf6-45cf-b085-ce6bb17ee11a","correlation_id":"f9530bea-44d1-44fc-81db-0fceed339dad","timestamp":1798792776,"headers":{"causation-id":"f9530bea-44d1-44fc-81db-0fceed339dad","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":12,"new-version":12},"events":[]}', '2027-01-01 08:39:36.898433+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');
INSERT INTO public.inbox VALUES ('t0123456789', '0160a422-8463-42c2-94dd-5fbd3e975a95', 'e445edde22cd8842e09f301b3302afe6f049c2cfa1fa07d3fcdf6bcce1e664ad', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"84594be3-e6b8-407c-8d1b-eb2cb072d7ed\",\"command_id\":\"0160a422-8463-42c2-94dd-5fbd3e975a95\",\"timestamp\":\"2027-01-01T08:39:44.786581+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity dff0cc18-0768-4063-b03f-afe35b08c63f.\"}","message_id":"84594be3-e6b8-407c-8d1b-eb2cb072d7ed","correlation_id":"0160a422-8463-42c2-94dd-5fbd3e975a95","timestamp":1798792784,"headers":{"user-id":"ann","causation-id":"0160a422-8463-42c2-94dd-5fbd3e975a95","schema-version":1,"new-version":0},"events":[],"aggregate_id":"dff0cc18-0768-4063-b03f-afe35b08c63f","aggregate_type":"entity"}', '2027-01-01 08:39:44.789866+00', 'entity.UpdateValue', 'entity', 'dff0cc18-0768-4063-b03f-afe35b08c63f');
INSERT INTO public.inbox VALUES ('t0123456789', '1cd9b3d9-04ee-4a34-932b-0a9d922fc7b1', 'f9dcd35ee39096d756aca23f2b68e1abe713856144a0f4a2152f684e71416767', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"044bbaa3-d19d-4b77-aa9d-9d0157c9483c\",\"command_id\":\"1cd9b3d9-04ee-4a34-932b-0a9d922fc7b1\",\"timestamp\":\"2027-01-01T08:39:52.949110+00:00\",\"entity_id\":\"e4a1b98e-f442-47be-84ea-3578a54ec543\"}","message_id":"044bbaa3-d19d-4b77-aa9d-9d0157c9483c","correlation_id":"1cd9b3d9-04ee-4a34-932b-0a9d922fc7b1","timestamp":1798792792,"headers":{"causation-id":"1cd9b3d9-04ee-4a34-932b-0a9d922fc7b1","schema-version":1,"aggregate-type":"entity","aggregate-id":"e4a1b98e-f442-47be-84ea-3578a54ec543","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:39:52.950613+00', 'entity.Create', 'entity', 'e4a1b98e-f442-47be-84ea-3578a54ec543');
INSERT INTO public.inbox VALUES ('t0123456789', '3714e121-4b2a-410a-9073-aa335aeff5bb', '77601c90801c2dc7231b2c8a179e9da83445b2669b03e62d67488bf40b3cb82f', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"dc4153d1-ea84-4b5e-a122-ca9591f37d42\",\"command_id\":\"3714e121-4b2a-410a-9073-aa335aeff5bb\",\"timestamp\":\"2027-01-01T08:39:52.949638+00:00\",\"entity_id\":\"bf330e83-5c46-4470-bb53-63dccac56255\"}","message_id":"dc4153d1-ea84-4b5e-a122-ca9591f37d42","correlation_id":"3714e121-4b2a-410a-9073-aa335aeff5bb","timestamp":1798792792,"headers":{"causation-id":"3714e121-4b2a-410a-9073-aa335aeff5bb","schema-version":1,"aggregate-type":"entity","aggregate-id":"bf330e83-5c46-4470-bb53-63dccac56255","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:39:52.950613+00', 'entity.Create', 'entity', 'bf330e83-5c46-4470-bb53-63dccac56255');
INSERT INTO public.inbox VALUES ('t0123456789', '1c7d3b38-cced-49f0-a624-1f2424ab088e', 'd9ebb4449e43ec8f0ad940f0b12f4404be463e3d000a266e2fe57d9516abd7ef', 'retrying', 1, NULL, '2027-01-01 08:39:59.699058+00', 'entity.UpdateValue', 'entity', 'bf330e83-5c46-4470-bb53-63dccac56255');
INSERT INTO public.inbox VALUES ('t0123456789', '45605560-07fb-404a-9d59-0438007d2aab', '2d34e0fe8b71214c8d4e61a95f0433460d238cc9b97c1edf26163f4599d182c8', 'retrying', 2, NULL, '2027-01-01 08:39:59.699058+00', 'entity.UpdateValue', 'entity', 'e4a1b98e-f442-47be-84ea-3578a54ec543');
INSERT INTO public.inbox VALUES ('t0123456789', 'f655a32d-5f04-4ca8-9e34-47dec14348ae', '1dae9f42b56431be2cbcf0ee0e0a6a4675667d2701f6ab42abca39f3c429c65d', 'retrying', 1, NULL, '2027-01-01 08:39:59.699058+00', 'entity.UpdateValue', 'entity', 'e4a1b98e-f442-47be-84ea-3578a54ec543');
INSERT INTO public.inbox VALUES ('t0123456789', '903bf536-02f5-4045-9691-59944403b8cc', 'ee67f03460c3a4f796b623e6d331e592b01c97761f4d5fa756202ea406fbdba1', 'failed', 2, '{"type":"CommandFailed","body":"{\"event_id\":\"78e8bcc8-bb2a-49eb-9713-ef844e5f6baa\",\"command_id\":\"903bf536-02f5-4045-9691-59944403b8cc\",\"timestamp\":\"2027-01-01T08:40:25.662993+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}","message_id":"78e8bcc8-bb2a-49eb-9713-ef844e5f6baa","correlation_id":"903bf536-02f5-4045-9691-59944403b8cc","timestamp":1798792825,"headers":{"causation-id":"903bf536-02f5-4045-9691-59944403b8cc","schema-version":1},"events":[],"aggregate_id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate_type":"entity","error":"Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)","failed_at":["2027-01-01T08:40:21.846+00:00"]}', '2027-01-01 08:40:25.66308+00', 'entity.UpdateValue', 'entity', '82827323-9585-4273-9ab8-f3a6b094265b');


--
-- Data for Name: incoming_commands; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operation_commands VALUES (1, 'a61b4df8-4bef-4f95-8c4c-b9950eea72e7', '4246dcea21e9');


--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operations VALUES (1, 't0123456789', 'root', '{"ids": [2]}', '2027-01-01 08:40:30.171709+00', '2027-01-01 08:40:30.287463+00', 'done', NULL, 1, 1, 0, 0, 0, 0, 0, NULL);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"aea4534b-08a6-4b76-9126-ea89b3aca043","command_id":"eb77961a-716f-4d73-b2c5-cbda55ee8c58","timestamp":"2027-01-01T08:39:36.883318+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 0"}', 'aea4534b-08a6-4b76-9126-ea89b3aca043', 'eb77961a-716f-4d73-b2c5-cbda55ee8c58', 1798792776, '{"causation-id":"eb77961a-716f-4d73-b2c5-cbda55ee8c58","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (19, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"82906b6f-2212-43e6-b14f-2fae2b529be1","command_id":"b87a49b3-f4ce-45b5-9af0-94b387f111e2","timestamp":"2027-01-01T08:39:36.883777+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 1"}', '82906b6f-2212-43e6-b14f-2fae2b529be1', 'b87a49b3-f4ce-45b5-9af0-94b387f111e2', 1798792776, '{"causation-id":"b87a49b3-f4ce-45b5-9af0-94b387f111e2","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":4,"new-version":4}');
INSERT INTO public.outbox VALUES (20, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"2329d6fb-03b6-4b83-ba60-8178b3172ca0","command_id":"54bd8507-0400-4766-8776-ec37b20d0330","timestamp":"2027-01-01T08:39:36.883992+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 2"}', '2329d6fb-03b6-4b83-ba60-8178b3172ca0', '54bd8507-0400-4766-8776-ec37b20d0330', 1798792776, '{"causation-id":"54bd8507-0400-4766-8776-ec37b20d0330","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":5,"new-version":5}');
INSERT INTO public.outbox VALUES (21, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"c42c4c83-f9f4-4aa1-b5dc-cae9fb32b6ab","command_id":"41f604ba-081f-4151-a531-f763ff63dae0","timestamp":"2027-01-01T08:39:36.890305+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 3"}', 'c42c4c83-f9f4-4aa1-b5dc-cae9fb32b6ab', '41f604ba-081f-4151-a531-f763ff63dae0', 1798792776, '{"causation-id":"41f604ba-081f-4151-a531-f763ff63dae0","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":6,"new-version":6}');
INSERT INTO public.outbox VALUES (22, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"5a567214-3b7d-4477-98ee-95854020aa12","command_id":"1f081d47-6aa5-42f0-a458-da1d8a5d0226","timestamp":"2027-01-01T08:39:36.890771+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 4"}', '5a567214-3b7d-4477-98ee-95854020aa12', '1f081d47-6aa5-42f0-a458-da1d8a5d0226', 1798792776, '{"causation-id":"1f081d47-6aa5-42f0-a458-da1d8a5d0226","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":7,"new-version":7}');
INSERT INTO public.outbox VALUES (23, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"3d2eac02-d243-44f6-a8ca-7e7e654cb88c","command_id":"0b81e963-ea96-4394-bd33-675fb85e9ac3","timestamp":"2027-01-01T08:39:36.890984+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 5"}', '3d2eac02-d243-44f6-a8ca-7e7e654cb88c', '0b81e963-ea96-4394-bd33-675fb85e9ac3', 1798792776, '{"causation-id":"0b81e963-ea96-4394-bd33-675fb85e9ac3","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":8,"new-version":8}');
INSERT INTO public.outbox VALUES (24, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"a9be10d9-59e8-4ace-bc22-776973ea5c32","command_id":"02a202a4-7568-4030-b955-df9ab1d5ceee","timestamp":"2027-01-01T08:39:36.891176+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 6"}', 'a9be10d9-59e8-4ace-bc22-776973ea5c32', '02a202a4-7568-4030-b955-df9ab1d5ceee', 1798792776, '{"causation-id":"02a202a4-7568-4030-b955-df9ab1d5ceee","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":9,"new-version":9}');
INSERT INTO public.outbox VALUES (25, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"1ae4dc05-b29c-4ffa-9c1d-93049e0f8b23","command_id":"e5c86e4a-0019-420b-9cd2-b7b994a1749d","timestamp":"2027-01-01T08:39:36.891434+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 7"}', '1ae4dc05-b29c-4ffa-9c1d-93049e0f8b23', 'e5c86e4a-0019-420b-9cd2-b7b994a1749d', 1798792776, '{"causation-id":"e5c86e4a-0019-420b-9cd2-b7b994a1749d","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":10,"new-version":10}');
INSERT INTO public.outbox VALUES (26, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"d42cf96d-a23a-47fa-b746-53cbb5d265c0","command_id":"c79856a5-41b2-42be-9a6d-8ab4be0fbbae","timestamp":"2027-01-01T08:39:36.891646+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 8"}', 'd42cf96d-a23a-47fa-b746-53cbb5d265c0', 'c79856a5-41b2-42be-9a6d-8ab4be0fbbae', 1798792776, '{"causation-id":"c79856a5-41b2-42be-9a6d-8ab4be0fbbae","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":11,"new-version":11}');
INSERT INTO public.outbox VALUES (27, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"b02b3d57-7cf6-45cf-b085-ce6bb17ee11a","command_id":"f9530bea-44d1-44fc-81db-0fceed339dad","timestamp":"2027-01-01T08:39:36.891834+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 9"}', 'b02b3d57-7cf6-45cf-b085-ce6bb17ee11a', 'f9530bea-44d1-44fc-81db-0fceed339dad', 1798792776, '{"causation-id":"f9530bea-44d1-44fc-81db-0fceed339dad","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":12,"new-version":12}');
INSERT INTO public.outbox VALUES (28, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"a7c20c40-3b46-4ea2-ac1a-318a2c674e89","command_id":"7c266e76-889b-4afd-8212-1ab4f3e28bd6","timestamp":"2027-01-01T08:39:36.891981+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 10"}', 'a7c20c40-3b46-4ea2-ac1a-318a2c674e89', '7c266e76-889b-4afd-8212-1ab4f3e28bd6', 1798792776, '{"causation-id":"7c266e76-889b-4afd-8212-1ab4f3e28bd6","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":13,"new-version":13}');
INSERT INTO public.outbox VALUES (29, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"fe5cf0e6-4c0a-47b2-bbea-3c3e4eb8e7ca","command_id":"6d602cd1-a2d9-4283-9e31-57bd4b5af37a","timestamp":"2027-01-01T08:39:36.893470+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 11"}', 'fe5cf0e6-4c0a-47b2-bbea-3c3e4eb8e7ca', '6d602cd1-a2d9-4283-9e31-57bd4b5af37a', 1798792776, '{"causation-id":"6d602cd1-a2d9-4283-9e31-57bd4b5af37a","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":14,"new-version":14}');
INSERT INTO public.outbox VALUES (30, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"c6cb7df5-52dc-467b-96ba-54f3af160a2a","command_id":"5f882856-6cd6-4f73-8fad-cd284946e86e","timestamp":"2027-01-01T08:39:36.893827+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 12"}', 'c6cb7df5-52dc-467b-96ba-54f3af160a2a', '5f882856-6cd6-4f73-8fad-cd284946e86e', 1798792776, '{"causation-id":"5f882856-6cd6-4f73-8fad-cd284946e86e","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":15,"new-version":15}');
INSERT INTO public.outbox VALUES (31, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"66655e84-633e-4483-a003-2233385c1568","command_id":"1a7ad1f8-8a3e-43bf-97d4-102a37ec9b8a","timestamp":"2027-01-01T08:39:36.894004+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 13"}', '66655e84-633e-4483-a003-2233385c1568', '1a7ad1f8-8a3e-43bf-97d4-102a37ec9b8a', 1798792776, '{"causation-id":"1a7ad1f8-8a3e-43bf-97d4-102a37ec9b8a","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":16,"new-version":16}');
INSERT INTO public.outbox VALUES (32, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"fbafbaad-ccb3-4799-b061-e956833f364d","command_id":"c060d99a-c993-46a0-8a49-0aa07ad400cd","timestamp":"2027-01-01T08:39:36.894145+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 14"}', 'fbafbaad-ccb3-4799-b061-e956833f364d', 'c060d99a-c993-46a0-8a49-0aa07ad400cd', 1798792776, '{"causation-id":"c060d99a-c993-46a0-8a49-0aa07ad400cd","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":17,"new-version":17}');
INSERT INTO public.outbox VALUES (33, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"4f7d9525-69a5-4d8c-aa57-89bccf6136fe","command_id":"787bab55-98f7-4078-8f73-ddad51df92f1","timestamp":"2027-01-01T08:39:36.894307+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 15"}', '4f7d9525-69a5-4d8c-aa57-89bccf6136fe', '787bab55-98f7-4078-8f73-ddad51df92f1', 1798792776, '{"causation-id":"787bab55-98f7-4078-8f73-ddad51df92f1","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":18,"new-version":18}');
INSERT INTO public.outbox VALUES (34, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"725aeb5d-7279-41eb-926e-7ea93e4bd28c","command_id":"7549a5b8-d21e-462c-8f35-888951b63a6e","timestamp":"2027-01-01T08:39:36.896582+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 16"}', '725aeb5d-7279-41eb-926e-7ea93e4bd28c', '7549a5b8-d21e-462c-8f35-888951b63a6e', 1798792776, '{"causation-id":"7549a5b8-d21e-462c-8f35-888951b63a6e","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":19,"new-version":19}');
INSERT INTO public.outbox VALUES (35, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"abf82aed-fe83-4a04-990d-702c940c62c1","command_id":"9acb970b-de96-458a-b30f-efbe87964c88","timestamp":"2027-01-01T08:39:36.896777+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 17"}', 'abf82aed-fe83-4a04-990d-702c940c62c1', '9acb970b-de96-458a-b30f-efbe87964c88', 1798792776, '{"causation-id":"9acb970b-de96-458a-b30f-efbe87964c88","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":20,"new-version":20}');
INSERT INTO public.outbox VALUES (36, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"5eb21b9d-43b4-418d-a066-c3529be2ec33","command_id":"35f77c89-ec7a-4216-96b2-a7332bcdbe78","timestamp":"2027-01-01T08:39:36.896926+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 18"}', '5eb21b9d-43b4-418d-a066-c3529be2ec33', '35f77c89-ec7a-4216-96b2-a7332bcdbe78', 1798792776, '{"causation-id":"35f77c89-ec7a-4216-96b2-a7332bcdbe78","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":21,"new-version":21}');
INSERT INTO public.outbox VALUES (37, 't0123456789', NULL, '82827323-9585-4273-9ab8-f3a6b094265b', 'entity.Updated', '{"event_id":"285459bd-b7a5-4e4f-83ba-cdac09d60edd","command_id":"4da7227f-312e-40cb-a95a-bf48fbf9db91","timestamp":"2027-01-01T08:39:36.897071+00:00","entity_id":"82827323-9585-4273-9ab8-f3a6b094265b","value":"value 19"}', '285459bd-b7a5-4e4f-83ba-cdac09d60edd', '4da7227f-312e-40cb-a95a-bf48fbf9db91', 1798792776, '{"causation-id":"4da7227f-312e-40cb-a95a-bf48fbf9db91","schema-version":1,"aggregate-type":"entity","aggregate-id":"82827323-9585-4273-9ab8-f3a6b094265b","aggregate-version":22,"new-version":22}');
INSERT INTO public.outbox VALUES (40, 't0123456789', NULL, NULL, 'CommandRejected', '{"event_id":"84594be3-e6b8-407c-8d1b-eb2cb072d7ed","command_id":"0160a422-8463-42c2-94dd-5fbd3e975a95","timestamp":"2027-01-01T08:39:44.786581+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity dff0cc18-0768-4063-b03f-afe35b08c63f."}', '84594be3-e6b8-407c-8d1b-eb2cb072d7ed', '0160a422-8463-42c2-94dd-5fbd3e975a95', 1798792784, '{"user-id":"ann","causation-id":"0160a422-8463-42c2-94dd-5fbd3e975a95","schema-version":1,"new-version":0}');
INSERT INTO public.outbox VALUES (43, 't0123456789', NULL, 'e4a1b98e-f442-47be-84ea-3578a54ec543', 'entity.Created', '{"event_id":"044bbaa3-d19d-4b77-aa9d-9d0157c9483c","command_id":"1cd9b3d9-04ee-4a34-932b-0a9d922fc7b1","timestamp":"2027-01-01T08:39:52.949110+00:00","entity_id":"e4a1b98e-f442-47be-84ea-3578a54ec543"}', '044bbaa3-d19d-4b77-aa9d-9d0157c9483c', '1cd9b3d9-04ee-4a34-932b-0a9d922fc7b1', 1798792792, '{"causation-id":"1cd9b3d9-04ee-4a34-932b-0a9d922fc7b1","schema-version":1,"aggregate-type":"entity","aggregate-id":"e4a1b98e-f442-47be-84ea-3578a54ec543","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (44, 't0123456789', NULL, 'bf330e83-5c46-4470-bb53-63dccac56255', 'entity.Created', '{"event_id":"dc4153d1-ea84-4b5e-a122-ca9591f37d42","command_id":"3714e121-4b2a-410a-9073-aa335aeff5bb","timestamp":"2027-01-01T08:39:52.949638+00:00","entity_id":"bf330e83-5c46-4470-bb53-63dccac56255"}', 'dc4153d1-ea84-4b5e-a122-ca9591f37d42', '3714e121-4b2a-410a-9073-aa335aeff5bb', 1798792792, '{"causation-id":"3714e121-4b2a-410a-9073-aa335aeff5bb","schema-version":1,"aggregate-type":"entity","aggregate-id":"bf330e83-5c46-4470-bb53-63dccac56255","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (49, 't0123456789', NULL, NULL, 'CommandFailed', '{"event_id":"78e8bcc8-bb2a-49eb-9713-ef844e5f6baa","command_id":"903bf536-02f5-4045-9691-59944403b8cc","timestamp":"2027-01-01T08:40:25.662993+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}', '78e8bcc8-bb2a-49eb-9713-ef844e5f6baa', '903bf536-02f5-4045-9691-59944403b8cc', 1798792825, '{"causation-id":"903bf536-02f5-4045-9691-59944403b8cc","schema-version":1}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2027-01-01 08:38:52.541618+00');


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('f3bcc116-a2a0-45e7-9891-c0d292b50b47', 't0123456789', 'consumer', 'consumer', 'vm', 12296, '0.7.0+g3563cb7dd', '2027-01-01 08:40:21.435404+00', '2027-01-01 08:40:21.988605+00', false, 0, 0.12987180444797583, 0.4811023950232606, '[]', NULL, true, NULL, true, 't0123456789.commands.lock1', NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('fb6b7550-ea71-40fc-9af6-7a8425f4b8d5', 't0123456789', 'consumer', 'consumer', 'vm', 11641, '0.7.0+g3563cb7dd', '2027-01-01 08:38:58.426116+00', '2027-01-01 08:38:59.424978+00', false, 0, 0.1972985118229201, 0.6095206409334184, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('24b0352b-3c4b-4398-9e71-a88075530e73', 't0123456789', 'consumer', 'consumer', 'vm', 11696, '0.7.0+g3563cb7dd', '2027-01-01 08:39:05.360779+00', '2027-01-01 08:39:06.226509+00', false, 0, 0.12652537346493897, 0.6091458937869423, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('311c0673-f090-4edb-a6b0-1afb4f168b85', 't0123456789', 'consumer', 'consumer', 'vm', 11756, '0.7.0+g3563cb7dd', '2027-01-01 08:39:13.033169+00', '2027-01-01 08:39:14.003996+00', false, 0, 0.08610656891588897, 0.6585753840712575, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('ce4958cb-401b-4959-841b-0331d2c55077', 't0123456789', 'relay', 'relay', 'vm', 11878, '0.7.0+g3563cb7dd', '2027-01-01 08:39:27.925467+00', '2027-01-01 08:39:29.370846+00', false, 0, 0, 0, '[]', NULL, true, NULL, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('33793ead-0b0f-4cd8-ae35-46cc7e0c10dd', 't0123456789', 'consumer', 'consumer', 'vm', 11812, '0.7.0+g3563cb7dd', '2027-01-01 08:39:20.706201+00', '2027-01-01 08:39:21.73375+00', false, 0, 0.12894926421796382, 0.6400843727860451, '[]', NULL, true, NULL, true, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('18b70c94-f32e-4dbf-83e7-514e345ac229', 't0123456789', 'consumer', 'consumer', 'vm', 11933, '0.7.0+g3563cb7dd', '2027-01-01 08:39:36.301808+00', '2027-01-01 08:39:37.260313+00', false, 0, 0.24718817480147828, 0.5931003821192917, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('94622509-c1b6-4c20-9d98-d790626f2deb', 't0123456789', 'consumer', 'consumer', 'vm', 12027, '0.7.0+g3563cb7dd', '2027-01-01 08:39:44.086979+00', '2027-01-01 08:39:45.169111+00', false, 0, 0.061255455861105194, 0.5763173953047858, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('9ed1815d-6df1-4db8-b8df-95b762de3185', 't0123456789', 'consumer', 'consumer', 'vm', 12090, '0.7.0+g3563cb7dd', '2027-01-01 08:39:52.42504+00', '2027-01-01 08:39:53.342889+00', false, 0, 0.2562459996663825, 0.632398228552964, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('5968da65-1715-4a4a-a823-ed7914e95f01', 't0123456789', 'consumer', 'consumer', 'vm', 12160, '0.7.0+g3563cb7dd', '2027-01-01 08:39:59.067286+00', '2027-01-01 08:40:00.021697+00', false, 0, 0.30628987313048545, 0.6765503471887198, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.removed VALUES ('t0123456789', 'order', 'f3d03799-de48-4929-bc08-bab73a1e4f3a', 2, NULL, NULL);


--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a202266363535613332642d356630342d346361382d396533342d343764656331343334386165222c2022656e746974795f6964223a202265346131623938652d663434322d343762652d383465612d333537386135346563353433222c202276616c7565223a2022626568696e64227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"f655a32d-5f04-4ca8-9e34-47dec14348ae","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'f655a32d-5f04-4ca8-9e34-47dec14348ae', 1, 0, NULL, 'turn', 'e4a1b98e-f442-47be-84ea-3578a54ec543', 1798792799698867, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (1, 't0123456789', '2027-01-01 08:40:29.41696+00', '\x7b22636f6d6d616e645f6964223a202234353630353536302d303766622d343034612d396435392d303433383030376432616162222c2022656e746974795f6964223a202265346131623938652d663434322d343762652d383465612d333537386135346563353433222c202276616c7565223a202262756720756e74696c2032227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"45605560-07fb-404a-9d59-0438007d2aab","headers":{"retry-attempt":2,"retry-first":1,"retry-history":"2027-01-01T08:39:59.697+00:00"}}', '45605560-07fb-404a-9d59-0438007d2aab', 2, 0, 'RuntimeError: the handler has a bug, for now (at support/misbehaving.py:84 in update)', 'attempt', 'e4a1b98e-f442-47be-84ea-3578a54ec543', 1798792799698578, 0, '[["nobody",null]]', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (3, 't0123456789', '2027-01-01 08:40:29.41696+00', '\x7b22636f6d6d616e645f6964223a202231633764336233382d636365642d343966302d613632342d316632343234616230383865222c2022656e746974795f6964223a202262663333306538332d356334362d343437302d626235332d363364636361633536323535222c202276616c7565223a2022696e20616e20686f7572227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"1c7d3b38-cced-49f0-a624-1f2424ab088e","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', '1c7d3b38-cced-49f0-a624-1f2424ab088e', 1, 0, NULL, 'date', NULL, 1798796399641004, 0, NULL, 'bf330e83-5c46-4470-bb53-63dccac56255', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (5, 't0123456789', '2027-01-01 08:40:29.41696+00', '\x7b22636f6d6d616e645f6964223a202261363162346466382d346265662d346639352d386334632d623939353065656137326537222c2022656e746974795f6964223a202238323832373332332d393538352d343237332d396162382d663361366230393432363562222c202276616c7565223a20226275672c20666f72206e6f77227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"a61b4df8-4bef-4f95-8c4c-b9950eea72e7","headers":{"retry-attempt":2,"retry-first":2,"retry-history":"","retry-origin":"2027-01-01T08:39:06.058000+00:00 2","retry-error":"RuntimeError: the handler has a bug"}}', 'a61b4df8-4bef-4f95-8c4c-b9950eea72e7', 2, 0, NULL, 'attempt', NULL, 1798792830239975, 0, NULL, '82827323-9585-4273-9ab8-f3a6b094265b', NULL, NULL, NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, 'shop', '2027-01-01 08:38:59.398175+00', '2027-01-01 08:38:59.398175+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Close', 1, '(says no name)', '2027-01-01 08:39:21.70734+00', '2027-01-01 08:39:21.70734+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Place', 1, '(says no name)', '2027-01-01 08:39:21.70734+00', '2027-01-01 08:39:21.70734+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, '(says no name)', '2027-01-01 08:39:53.311842+00', '2027-01-01 08:39:53.311842+00', 2);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.UpdateValue', 1, '(says no name)', '2027-01-01 08:38:59.398175+00', '2027-01-01 08:40:21.95335+00', 30);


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


