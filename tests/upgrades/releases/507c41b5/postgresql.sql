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

INSERT INTO public.audit VALUES (1, 't0123456789', '2027-01-03 07:46:36.503233+00', 'root', 'migrate', '{"from": [], "to": ["c032"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2027-01-03 07:46:44.31059+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2027-01-03 07:48:25.643688+00', 'root', 'read', '{"page": "dead list", "letters": [3, 2, 1]}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2027-01-03 07:48:38.712521+00', 'root', 'dead group', '{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2027-01-03 07:48:55.842266+00', 'root', 'waiting cancel', '{"ids": ["72644eac-9261-499e-a463-ac162e059412"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2027-01-03 07:49:04.527031+00', 'root', 'dead replay', '{"ids": [2], "letters": 1}', 'root');


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letter_groups VALUES ('t0123456789', '4246dcea21e9', 'mended on Monday', 'ann', true, NULL, 2);


--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'RuntimeError: the handler has a bug', '5b739440-2998-4d87-a24e-3c2a63ebbbd0', 'entity.UpdateValue', '{}', 'Traceback (most recent call last):
  File "worker/processing/settlement.py", line 194, in _run
    outcome, details = self._run_handler(command, item, expected_version)
                       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/processing/settlement.py", line 224, in _run_handler
    returned = self._dispatcher.handle(command)
               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/dispatch.py", line 194, in handle
    return handler.handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/command_handler.py", line 258, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
', '["2027-01-03T07:47:04.393+00:00"]', '\x7b22636f6d6d616e645f6964223a202235623733393434302d323939382d346438372d613234652d336332613633656262626430222c2022656e746974795f6964223a202234653865313338362d373863622d343965362d393737362d393733356339356366633136222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "5b739440-2998-4d87-a24e-3c2a63ebbbd0", "headers": {}}', '2027-01-03 07:47:04.407626+00', '4246dcea21e9');
INSERT INTO public.dead_letters VALUES (3, 't0123456789', 'unsendable', 'error: int too large to convert', 'ba7be9f0-21c5-4f6b-8af0-98517c01cb73', 'entity.Created', '{}', NULL, '[]', '\x7b226576656e745f6964223a2266663463313066362d323933662d343932362d393930612d373830643032333833373961222c22636f6d6d616e645f6964223a2262613762653966302d323163352d346636622d386166302d393835313763303163623733222c2274696d657374616d70223a22323032372d30312d30335430373a34363a35362e3034373434372b30303a3030222c22656e746974795f6964223a2234653865313338362d373863622d343965362d393737362d393733356339356366633136227d', 201, '{"sent-as": "event", "message_id": "ff4c10f6-293f-4926-990a-780d0238379a", "correlation_id": "ba7be9f0-21c5-4f6b-8af0-98517c01cb73", "timestamp": -1, "headers": {"causation-id": "ba7be9f0-21c5-4f6b-8af0-98517c01cb73", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "4e8e1386-78cb-49e6-9776-9735c95cfc16", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "4e8e1386-78cb-49e6-9776-9735c95cfc16"}', '2027-01-03 07:47:32.938231+00', '4330adbc22c0');
INSERT INTO public.dead_letters VALUES (4, 't0123456789', 'cancelled', 'Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)', '72644eac-9261-499e-a463-ac162e059412', 'entity.UpdateValue', '{}', NULL, '["2027-01-03T07:48:48.292+00:00"]', '\x7b22636f6d6d616e645f6964223a202237323634346561632d393236312d343939652d613436332d616331363265303539343132222c2022656e746974795f6964223a202234653865313338362d373863622d343965362d393737362d393733356339356366633136222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "72644eac-9261-499e-a463-ac162e059412", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-03T07:48:48.292+00:00"}}', '2027-01-03 07:48:55.895924+00', 'cc30eea536fc');


--
-- Data for Name: entities; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.entities VALUES ('4e8e1386-78cb-49e6-9776-9735c95cfc16', 'value 19', 22);
INSERT INTO public.entities VALUES ('92dfe9e0-eb63-4d23-96f2-1efced116cbf', NULL, 1);
INSERT INTO public.entities VALUES ('fbadacc1-d296-4dc9-b383-45657abe325b', NULL, 1);


--
-- Data for Name: further_subjects; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', '97ba39ee-6022-4ab8-a8e8-94a94288c872', 'f7f0a6c1ceecd2f62842284ea740e2a18c660534f4f338d10dc13ba4ba944f7f', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"7a90ab8a-aeb0-472a-b796-c90394180e6f\",\"command_id\":\"97ba39ee-6022-4ab8-a8e8-94a94288c872\",\"timestamp\":\"2027-01-03T07:46:56.097942+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"one\"}","message_id":"7a90ab8a-aeb0-472a-b796-c90394180e6f","correlation_id":"97ba39ee-6022-4ab8-a8e8-94a94288c872","timestamp":1798962416,"headers":{"causation-id":"97ba39ee-6022-4ab8-a8e8-94a94288c872","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":2,"new-version":2},"events":[]}', '2027-01-03 07:46:56.098901+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', 'ba7be9f0-21c5-4f6b-8af0-98517c01cb73', '72fd7b9f033f625c09ad11e9ab2a535f9e0a5244e5ecf7b4df778b5a50cff1ad', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"ff4c10f6-293f-4926-990a-780d0238379a\",\"command_id\":\"ba7be9f0-21c5-4f6b-8af0-98517c01cb73\",\"timestamp\":\"2027-01-03T07:46:56.047447+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\"}","message_id":"ff4c10f6-293f-4926-990a-780d0238379a","correlation_id":"ba7be9f0-21c5-4f6b-8af0-98517c01cb73","timestamp":1798962416,"headers":{"causation-id":"ba7be9f0-21c5-4f6b-8af0-98517c01cb73","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:46:56.098901+00', 'entity.Create', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '5b739440-2998-4d87-a24e-3c2a63ebbbd0', '85ae2e581bc05888b2a4eb9d03d5974aa2ce942cd991598a737380289523b4bd', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"32a7da6f-3e32-4727-8825-a66a2f4a2a4c\",\"command_id\":\"5b739440-2998-4d87-a24e-3c2a63ebbbd0\",\"timestamp\":\"2027-01-03T07:47:04.408224+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}","message_id":"32a7da6f-3e32-4727-8825-a66a2f4a2a4c","correlation_id":"5b739440-2998-4d87-a24e-3c2a63ebbbd0","timestamp":1798962424,"headers":{"causation-id":"5b739440-2998-4d87-a24e-3c2a63ebbbd0","schema-version":1},"events":[],"aggregate_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate_type":"entity","error":"RuntimeError: the handler has a bug","failed_at":["2027-01-03T07:47:04.393+00:00"]}', '2027-01-03 07:47:04.422383+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '4c498c3e-84ae-48a0-a8fa-e16944ab0738', '650e287857d6fcd1587cd9e596998729d500a717cc9dde54eb6e5e4cff22ee31', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"579d76ea-8991-4b1e-9de1-75e4c18286ce\",\"command_id\":\"4c498c3e-84ae-48a0-a8fa-e16944ab0738\",\"timestamp\":\"2027-01-03T07:47:13.568342+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 995be450-3fa2-484a-9810-8ea08db59329.\"}","message_id":"579d76ea-8991-4b1e-9de1-75e4c18286ce","correlation_id":"4c498c3e-84ae-48a0-a8fa-e16944ab0738","timestamp":1798962433,"headers":{"causation-id":"4c498c3e-84ae-48a0-a8fa-e16944ab0738","schema-version":1,"new-version":0},"events":[],"aggregate_id":"995be450-3fa2-484a-9810-8ea08db59329","aggregate_type":"entity"}', '2027-01-03 07:47:13.576083+00', 'entity.UpdateValue', 'entity', '995be450-3fa2-484a-9810-8ea08db59329');
INSERT INTO public.inbox VALUES ('t0123456789', 'ee7489ce-c975-4aaa-97d4-f19fe44b0578', '284fbe678382c80a43f95c58ea132781a68735b673f3369fa09ed8888056067e', 'applied', 1, '{"type":"order.Placed","body":"{\"event_id\":\"4f0e0a35-4b71-4913-a8d4-72eefbaaaf09\",\"command_id\":\"ee7489ce-c975-4aaa-97d4-f19fe44b0578\",\"timestamp\":\"2027-01-03T07:47:22.182856+00:00\",\"order_id\":\"477d8e9a-87bb-4f44-a62b-b1800ab22e26\"}","message_id":"4f0e0a35-4b71-4913-a8d4-72eefbaaaf09","correlation_id":"ee7489ce-c975-4aaa-97d4-f19fe44b0578","timestamp":1798962442,"headers":{"causation-id":"ee7489ce-c975-4aaa-97d4-f19fe44b0578","schema-version":1,"aggregate-type":"order","aggregate-id":"477d8e9a-87bb-4f44-a62b-b1800ab22e26","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:47:22.39108+00', 'order.Place', 'order', '477d8e9a-87bb-4f44-a62b-b1800ab22e26');
INSERT INTO public.inbox VALUES ('t0123456789', 'f48987c7-159d-4bd8-a987-517d20bf5e7c', '02d5fb682cbfeaf717dd32205d24eeec2b48b2eec3dc88497cd9b1b49e3b1c18', 'applied', 1, '{"type":"order.Closed","body":"{\"event_id\":\"0d1b6da4-41b1-4002-9cda-3213227d4fe4\",\"command_id\":\"f48987c7-159d-4bd8-a987-517d20bf5e7c\",\"timestamp\":\"2027-01-03T07:47:22.340365+00:00\",\"order_id\":\"477d8e9a-87bb-4f44-a62b-b1800ab22e26\"}","message_id":"0d1b6da4-41b1-4002-9cda-3213227d4fe4","correlation_id":"f48987c7-159d-4bd8-a987-517d20bf5e7c","timestamp":1798962442,"headers":{"causation-id":"f48987c7-159d-4bd8-a987-517d20bf5e7c","schema-version":1,"aggregate-type":"order","aggregate-id":"477d8e9a-87bb-4f44-a62b-b1800ab22e26","aggregate-version":2,"new-version":2},"events":[]}', '2027-01-03 07:47:22.39108+00', 'order.Close', 'order', '477d8e9a-87bb-4f44-a62b-b1800ab22e26');
INSERT INTO public.inbox VALUES ('t0123456789', '0c2f012f-c1a7-48f8-9cb6-0bab63c25730', '14422f6af1f1350175553e9210bb61d7b82eecb9ddb2364cafde56b1699ef808', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"d8350d75-7794-4bd3-a1de-d9a2fc5e1404\",\"command_id\":\"0c2f012f-c1a7-48f8-9cb6-0bab63c25730\",\"timestamp\":\"2027-01-03T07:47:43.761436+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 16\"}","message_id":"d8350d75-7794-4bd3-a1de-d9a2fc5e1404","correlation_id":"0c2f012f-c1a7-48f8-9cb6-0bab63c25730","timestamp":1798962463,"headers":{"causation-id":"0c2f012f-c1a7-48f8-9cb6-0bab63c25730","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":19,"new-version":19},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '128d785e-9d99-4504-972f-30d5baf15aad', '0cff00489ae8b74f641140d5eca67e57b2cd2325fb98c424f520667bef34b4a5', 'retrying', 2, NULL, '2027-01-03 07:49:04.788152+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '21f42d62-edc3-4235-afd7-a13b2fb777c2', '5dd4be95cb09fdd5d11116c4840eb69e29b548ba255968dea82ad92b0d16292f', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"c773149c-5b84-4a2f-b554-8b9de0bd42a1\",\"command_id\":\"21f42d62-edc3-4235-afd7-a13b2fb777c2\",\"timestamp\":\"2027-01-03T07:47:43.754877+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 11\"}","message_id":"c773149c-5b84-4a2f-b554-8b9de0bd42a1","correlation_id":"21f42d62-edc3-4235-afd7-a13b2fb777c2","timestamp":1798962463,"headers":{"causation-id":"21f42d62-edc3-4235-afd7-a13b2fb777c2","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":14,"new-version":14},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '314ae527-8df3-4738-af14-90c205d7e20d', '30b5814429cd3d511e96375ba86ac32c92a5b0ce881b597d29c8b8171d27bf82', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"36464ae4-fb41-44c2-a8ec-46157347e26e\",\"command_id\":\"314ae527-8df3-4738-af14-90c205d7e20d\",\"timestamp\":\"2027-01-03T07:47:43.748573+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 2\"}","message_id":"36464ae4-fb41-44c2-a8ec-46157347e26e","correlation_id":"314ae527-8df3-4738-af14-90c205d7e20d","timestamp":1798962463,"headers":{"causation-id":"314ae527-8df3-4738-af14-90c205d7e20d","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":5,"new-version":5},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '37500242-6348-4e5b-8987-cbf427682a63', 'fcea66132534eafb2f7f01bfd142dc70b093ef281d626f81098e252cf92c1371', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"fa6ad32d-f3a5-4d8d-97ed-026bbd6d7a43\",\"command_id\":\"37500242-6348-4e5b-8987-cbf427682a63\",\"timestamp\":\"2027-01-03T07:47:43.748855+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 3\"}","message_id":"fa6ad32d-f3a5-4d8d-97ed-026bbd6d7a43","correlation_id":"37500242-6348-4e5b-8987-cbf427682a63","timestamp":1798962463,"headers":{"causation-id":"37500242-6348-4e5b-8987-cbf427682a63","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":6,"new-version":6},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '3b76cf4b-cf51-4f42-99a5-f1a45f1b0079', '3340a335bfed696af4363c25d028379642592fad6662b3bbe5a2156d1331e7a8', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"e7d219b4-47d7-4174-b743-4f84a3cb459f\",\"command_id\":\"3b76cf4b-cf51-4f42-99a5-f1a45f1b0079\",\"timestamp\":\"2027-01-03T07:47:43.754692+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 10\"}","message_id":"e7d219b4-47d7-4174-b743-4f84a3cb459f","correlation_id":"3b76cf4b-cf51-4f42-99a5-f1a45f1b0079","timestamp":1798962463,"headers":{"causation-id":"3b76cf4b-cf51-4f42-99a5-f1a45f1b0079","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":13,"new-version":13},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '4a75cfbc-9c19-457c-b30a-c57e1d14fad2', 'e7257e2582b2323f081d9d6b3d82489a9c97336c3f327981e62189c27c8c6c79', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"1dbbf8e4-96cd-467d-821f-4dcdd4717772\",\"command_id\":\"4a75cfbc-9c19-457c-b30a-c57e1d14fad2\",\"timestamp\":\"2027-01-03T07:47:43.761631+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 17\"}","message_id":"1dbbf8e4-96cd-467d-821f-4dcdd4717772","correlation_id":"4a75cfbc-9c19-457c-b30a-c57e1d14fad2","timestamp":1798962463,"headers":{"causation-id":"4a75cfbc-9c19-457c-b30a-c57e1d14fad2","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":20,"new-version":20},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '4a961038-b79a-4243-85a9-3646267ad5b4', '35050097a59bf327360dfe13c2a0e6a6067967365adac3d216b8d1d73d930f5f', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"1358f51b-f028-4ba6-a1bf-e56752217c7e\",\"command_id\":\"4a961038-b79a-4243-85a9-3646267ad5b4\",\"timestamp\":\"2027-01-03T07:47:43.760925+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 13\"}","message_id":"1358f51b-f028-4ba6-a1bf-e56752217c7e","correlation_id":"4a961038-b79a-4243-85a9-3646267ad5b4","timestamp":1798962463,"headers":{"causation-id":"4a961038-b79a-4243-85a9-3646267ad5b4","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":16,"new-version":16},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '4e9d968f-6cf7-4fda-b9be-2d5bf0ea8c16', '19c25aaeb5d1016d58d460710ea2c751c1553a4bd2f22ffd30ab386ef969e5db', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"702cc319-0eb2-48e7-9528-5bfe87e30e87\",\"command_id\":\"4e9d968f-6cf7-4fda-b9be-2d5bf0ea8c16\",\"timestamp\":\"2027-01-03T07:47:43.761110+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 14\"}","message_id":"702cc319-0eb2-48e7-9528-5bfe87e30e87","correlation_id":"4e9d968f-6cf7-4fda-b9be-2d5bf0ea8c16","timestamp":1798962463,"headers":{"causation-id":"4e9d968f-6cf7-4fda-b9be-2d5bf0ea8c16","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":17,"new-version":17},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '583e10fe-b471-4c98-885f-9f5cba80807c', '1d6afa740bd0be456345da8d97fde724cb4bb663762dcff757b4b8f1436d2d09', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"fa8ea482-a78a-4732-b803-5e538221eb2d\",\"command_id\":\"583e10fe-b471-4c98-885f-9f5cba80807c\",\"timestamp\":\"2027-01-03T07:47:43.700844+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 0\"}","message_id":"fa8ea482-a78a-4732-b803-5e538221eb2d","correlation_id":"583e10fe-b471-4c98-885f-9f5cba80807c","timestamp":1798962463,"headers":{"causation-id":"583e10fe-b471-4c98-885f-9f5cba80807c","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":3,"new-version":3},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '5b36a144-73dd-419f-bd99-8bd5838c6e6a', 'ab54025281cfc32a1594c5d275af01fc682f426216a44b8b0eb492fd735c0aec', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"b3d5a47a-52c0-41f2-98d3-94ba7ce60baa\",\"command_id\":\"5b36a144-73dd-419f-bd99-8bd5838c6e6a\",\"timestamp\":\"2027-01-03T07:47:43.753846+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 7\"}","message_id":"b3d5a47a-52c0-41f2-98d3-94ba7ce60baa","correlation_id":"5b36a144-73dd-419f-bd99-8bd5838c6e6a","timestamp":1798962463,"headers":{"causation-id":"5b36a144-73dd-419f-bd99-8bd5838c6e6a","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":10,"new-version":10},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '5e4d8c73-0dd7-46b4-b4c2-a1a3d9e855e7', '5c3eada56fab2bf2d96b78099b4cf1ec1c69aa402e525d4eb67857457edda510', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"54426da6-45e1-4aea-a49f-b3cc10067e6e\",\"command_id\":\"5e4d8c73-0dd7-46b4-b4c2-a1a3d9e855e7\",\"timestamp\":\"2027-01-03T07:47:43.749615+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 6\"}","message_id":"54426da6-45e1-4aea-a49f-b3cc10067e6e","correlation_id":"5e4d8c73-0dd7-46b4-b4c2-a1a3d9e855e7","timestamp":1798962463,"headers":{"causation-id":"5e4d8c73-0dd7-46b4-b4c2-a1a3d9e855e7","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":9,"new-version":9},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '71c37b90-6a75-4ac6-8159-0aa73ebd7559', 'ecbd8d98c52e8e153ff99c9683c2595f156ff729b1d331343d7b86dfef17378d', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"e766b68a-172d-41c4-98c2-d65d04bcab2c\",\"command_id\":\"71c37b90-6a75-4ac6-8159-0aa73ebd7559\",\"timestamp\":\"2027-01-03T07:47:43.749118+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 4\"}","message_id":"e766b68a-172d-41c4-98c2-d65d04bcab2c","correlation_id":"71c37b90-6a75-4ac6-8159-0aa73ebd7559","timestamp":1798962463,"headers":{"causation-id":"71c37b90-6a75-4ac6-8159-0aa73ebd7559","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":7,"new-version":7},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '91dc9229-1eb7-4b89-94f3-ba54dcba3b4a', '5fb5905febc1db15c0a45ab17cee18fa1f38c6d8a3c2bb26b92f00ff4c83d8d8', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"39c3bef5-f8cf-4ba4-90b7-a29c5f5bf815\",\"command_id\":\"91dc9229-1eb7-4b89-94f3-ba54dcba3b4a\",\"timestamp\":\"2027-01-03T07:47:43.754366+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 9\"}","message_id":"39c3bef5-f8cf-4ba4-90b7-a29c5f5bf815","correlation_id":"91dc9229-1eb7-4b89-94f3-ba54dcba3b4a","timestamp":1798962463,"headers":{"causation-id":"91dc9229-1eb7-4b89-94f3-ba54dcba3b4a","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":12,"new-version":12},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', 'a5daede2-4ae2-488c-8c3d-32e24088ad0a', 'a5429a865fccc9d5e9f2449d951edeb2e4c8aa2f28f1d77b33780a32f04e79a9', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"bdc89445-f0a9-47b7-8cde-01da4004f72c\",\"command_id\":\"a5daede2-4ae2-488c-8c3d-32e24088ad0a\",\"timestamp\":\"2027-01-03T07:47:43.761274+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 15\"}","message_id":"bdc89445-f0a9-47b7-8cde-01da4004f72c","correlation_id":"a5daede2-4ae2-488c-8c3d-32e24088ad0a","timestamp":1798962463,"headers":{"causation-id":"a5daede2-4ae2-488c-8c3d-32e24088ad0a","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":18,"new-version":18},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', 'b20ff2d4-02a1-434f-8105-b0f8c4092c43', '5d1f2a8577cb309954bb279e54b9a85c2ddd75497c3f208f6aba21f24ee4a0c3', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"1230fe1a-c5ab-4d62-b686-c1fb290cb02e\",\"command_id\":\"b20ff2d4-02a1-434f-8105-b0f8c4092c43\",\"timestamp\":\"2027-01-03T07:47:43.760485+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 12\"}","message_id":"1230fe1a-c5ab-4d62-b686-c1fb290cb02e","correlation_id":"b20ff2d4-02a1-434f-8105-b0f8c4092c43","timestamp":1798962463,"headers":{"causation-id":"b20ff2d4-02a1-434f-8105-b0f8c4092c43","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":15,"new-version":15},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', 'bdc2e872-785b-4ef0-a991-bccc12633f68', 'f3086fc0cc76ccad00b691db6ed12d43a9204addd3de1511db24bd108f998efa', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"94603aa8-6abc-48c0-b9ae-162bb1497598\",\"command_id\":\"bdc2e872-785b-4ef0-a991-bccc12633f68\",\"timestamp\":\"2027-01-03T07:47:43.761848+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 18\"}","message_id":"94603aa8-6abc-48c0-b9ae-162bb1497598","correlation_id":"bdc2e872-785b-4ef0-a991-bccc12633f68","timestamp":1798962463,"headers":{"causation-id":"bdc2e872-785b-4ef0-a991-bccc12633f68","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":21,"new-version":21},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', 'e4a00a13-1388-46ea-9d16-c036c064540d', '606f444be8b6c52e4f258087ffba369582963d355ed052e9c39e66bbba4c677e', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"6f94d5b5-c9fd-48fd-866f-f4993e889802\",\"command_id\":\"e4a00a13-1388-46ea-9d16-c036c064540d\",\"timestamp\":\"2027-01-03T07:47:43.762021+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 19\"}","message_id":"6f94d5b5-c9fd-48fd-866f-f4993e889802","correlation_id":"e4a00a13-1388-46ea-9d16-c036c064540d","timestamp":1798962463,"headers":{"causation-id":"e4a00a13-1388-46ea-9d16-c036c064540d","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":22,"new-version":22},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', 'fa8c3c65-1034-46bf-b765-3bf05349256a', '391cd279519c65f069fc99053c2d0a380f2c2d3c11070fa5711676d62d4c480f', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"e81b8060-4e9b-49ee-9c32-785b51e6a20f\",\"command_id\":\"fa8c3c65-1034-46bf-b765-3bf05349256a\",\"timestamp\":\"2027-01-03T07:47:43.749357+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 5\"}","message_id":"e81b8060-4e9b-49ee-9c32-785b51e6a20f","correlation_id":"fa8c3c65-1034-46bf-b765-3bf05349256a","timestamp":1798962463,"headers":{"causation-id":"fa8c3c65-1034-46bf-b765-3bf05349256a","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":8,"new-version":8},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', 'fc2c87d1-859d-438d-b2d5-1f83d6cdfbbc', '1f80351b18f0b0c0db15ce384d00baf704ce23c091774c2f6cf21011b3464596', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"64c35353-7a6a-4671-8449-f00f49ffc55a\",\"command_id\":\"fc2c87d1-859d-438d-b2d5-1f83d6cdfbbc\",\"timestamp\":\"2027-01-03T07:47:43.754178+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 8\"}","message_id":"64c35353-7a6a-4671-8449-f00f49ffc55a","correlation_id":"fc2c87d1-859d-438d-b2d5-1f83d6cdfbbc","timestamp":1798962463,"headers":{"causation-id":"fc2c87d1-859d-438d-b2d5-1f83d6cdfbbc","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":11,"new-version":11},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', 'fc7c372d-f240-454d-a778-f7e709628ac0', 'bc9c2143563b5c3cd9ff14718b12d99d60d7ef6cc9eb9dadf5f7f40890a8442f', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"17f4761b-e7e7-47a0-8e09-9dee8195711e\",\"command_id\":\"fc7c372d-f240-454d-a778-f7e709628ac0\",\"timestamp\":\"2027-01-03T07:47:43.748098+00:00\",\"entity_id\":\"4e8e1386-78cb-49e6-9776-9735c95cfc16\",\"value\":\"value 1\"}","message_id":"17f4761b-e7e7-47a0-8e09-9dee8195711e","correlation_id":"fc7c372d-f240-454d-a778-f7e709628ac0","timestamp":1798962463,"headers":{"causation-id":"fc7c372d-f240-454d-a778-f7e709628ac0","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":4,"new-version":4},"events":[]}', '2027-01-03 07:47:43.762457+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');
INSERT INTO public.inbox VALUES ('t0123456789', '36e376c8-7d3f-46ea-b2e0-df1dc01d7ace', 'a94d8d5b5735ba9d12163cb0f7f4a05925fdf074220591dc9d2b3aed4163c7d7', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"ece281be-1b34-436a-a80f-bd77931c9505\",\"command_id\":\"36e376c8-7d3f-46ea-b2e0-df1dc01d7ace\",\"timestamp\":\"2027-01-03T07:47:54.559919+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 07a27f45-4987-4bfc-bded-c87e7fee0f90.\"}","message_id":"ece281be-1b34-436a-a80f-bd77931c9505","correlation_id":"36e376c8-7d3f-46ea-b2e0-df1dc01d7ace","timestamp":1798962474,"headers":{"user-id":"ann","causation-id":"36e376c8-7d3f-46ea-b2e0-df1dc01d7ace","schema-version":1,"new-version":0},"events":[],"aggregate_id":"07a27f45-4987-4bfc-bded-c87e7fee0f90","aggregate_type":"entity"}', '2027-01-03 07:47:54.571752+00', 'entity.UpdateValue', 'entity', '07a27f45-4987-4bfc-bded-c87e7fee0f90');
INSERT INTO public.inbox VALUES ('t0123456789', '6db6fb8f-bb21-40da-827c-415597789e7d', '7d779b4748c23624d6bfc995290e16a049e61a8a196f08134269d3dc892c4be4', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"5c9429b9-e554-48ec-ae25-405c2518cd86\",\"command_id\":\"6db6fb8f-bb21-40da-827c-415597789e7d\",\"timestamp\":\"2027-01-03T07:48:07.250416+00:00\",\"entity_id\":\"fbadacc1-d296-4dc9-b383-45657abe325b\"}","message_id":"5c9429b9-e554-48ec-ae25-405c2518cd86","correlation_id":"6db6fb8f-bb21-40da-827c-415597789e7d","timestamp":1798962487,"headers":{"causation-id":"6db6fb8f-bb21-40da-827c-415597789e7d","schema-version":1,"aggregate-type":"entity","aggregate-id":"fbadacc1-d296-4dc9-b383-45657abe325b","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:48:07.295063+00', 'entity.Create', 'entity', 'fbadacc1-d296-4dc9-b383-45657abe325b');
INSERT INTO public.inbox VALUES ('t0123456789', '828d5978-092c-4a96-8cf6-41b8242cdad7', '117cbe1bd47daf9a3d7ffa2ce67da4b30ad2e5875a9eef334248cb49d87288ed', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"b3c8f045-2f33-4cf8-a0bb-39cdc75c06ab\",\"command_id\":\"828d5978-092c-4a96-8cf6-41b8242cdad7\",\"timestamp\":\"2027-01-03T07:48:07.304042+00:00\",\"entity_id\":\"92dfe9e0-eb63-4d23-96f2-1efced116cbf\"}","message_id":"b3c8f045-2f33-4cf8-a0bb-39cdc75c06ab","correlation_id":"828d5978-092c-4a96-8cf6-41b8242cdad7","timestamp":1798962487,"headers":{"causation-id":"828d5978-092c-4a96-8cf6-41b8242cdad7","schema-version":1,"aggregate-type":"entity","aggregate-id":"92dfe9e0-eb63-4d23-96f2-1efced116cbf","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:48:07.295063+00', 'entity.Create', 'entity', '92dfe9e0-eb63-4d23-96f2-1efced116cbf');
INSERT INTO public.inbox VALUES ('t0123456789', '71212178-851f-4b17-bb9f-e6812f35f37b', 'b71187524aaa9414c2dc7211dee7861d36c3c86711f730d88bea275684ca1707', 'retrying', 1, NULL, '2027-01-03 07:48:17.762699+00', 'entity.UpdateValue', 'entity', '92dfe9e0-eb63-4d23-96f2-1efced116cbf');
INSERT INTO public.inbox VALUES ('t0123456789', '946b3815-5fc1-4f2e-b1bf-9dc0a2b6b0c4', '74ab698b1e3340339832ed00ae3533885331c7697761a9824d3c5afc44330a46', 'retrying', 1, NULL, '2027-01-03 07:48:17.762699+00', 'entity.UpdateValue', 'entity', 'fbadacc1-d296-4dc9-b383-45657abe325b');
INSERT INTO public.inbox VALUES ('t0123456789', '95538196-ad18-4881-a82a-006bc3515f2e', '93953d2e6f7ab75834fb1b7d6ba28302d76d35f63a2a19d87cc275940e9cf1e2', 'retrying', 2, NULL, '2027-01-03 07:48:17.762699+00', 'entity.UpdateValue', 'entity', 'fbadacc1-d296-4dc9-b383-45657abe325b');
INSERT INTO public.inbox VALUES ('t0123456789', '72644eac-9261-499e-a463-ac162e059412', '7fc7445c2f523b873ed9e32f82459b4a1801434a885f2120b1bf32f572b53969', 'failed', 2, '{"type":"CommandFailed","body":"{\"event_id\":\"1a9daa3a-3970-4ca5-a179-803ef6c9d2a5\",\"command_id\":\"72644eac-9261-499e-a463-ac162e059412\",\"timestamp\":\"2027-01-03T07:48:55.895985+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}","message_id":"1a9daa3a-3970-4ca5-a179-803ef6c9d2a5","correlation_id":"72644eac-9261-499e-a463-ac162e059412","timestamp":1798962535,"headers":{"causation-id":"72644eac-9261-499e-a463-ac162e059412","schema-version":1},"events":[],"aggregate_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate_type":"entity","error":"Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)","failed_at":["2027-01-03T07:48:48.292+00:00"]}', '2027-01-03 07:48:55.896404+00', 'entity.UpdateValue', 'entity', '4e8e1386-78cb-49e6-9776-9735c95cfc16');


--
-- Data for Name: incoming_commands; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operation_commands VALUES (1, '128d785e-9d99-4504-972f-30d5baf15aad', '4246dcea21e9');


--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operations VALUES (1, 't0123456789', 'root', '{"ids": [2]}', '2027-01-03 07:49:04.535724+00', '2027-01-03 07:49:04.839429+00', 'done', NULL, 1, 1, 0, 0, 0, 0, 0, NULL);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"fa8ea482-a78a-4732-b803-5e538221eb2d","command_id":"583e10fe-b471-4c98-885f-9f5cba80807c","timestamp":"2027-01-03T07:47:43.700844+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 0"}', 'fa8ea482-a78a-4732-b803-5e538221eb2d', '583e10fe-b471-4c98-885f-9f5cba80807c', 1798962463, '{"causation-id":"583e10fe-b471-4c98-885f-9f5cba80807c","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (19, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"17f4761b-e7e7-47a0-8e09-9dee8195711e","command_id":"fc7c372d-f240-454d-a778-f7e709628ac0","timestamp":"2027-01-03T07:47:43.748098+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 1"}', '17f4761b-e7e7-47a0-8e09-9dee8195711e', 'fc7c372d-f240-454d-a778-f7e709628ac0', 1798962463, '{"causation-id":"fc7c372d-f240-454d-a778-f7e709628ac0","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":4,"new-version":4}');
INSERT INTO public.outbox VALUES (20, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"36464ae4-fb41-44c2-a8ec-46157347e26e","command_id":"314ae527-8df3-4738-af14-90c205d7e20d","timestamp":"2027-01-03T07:47:43.748573+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 2"}', '36464ae4-fb41-44c2-a8ec-46157347e26e', '314ae527-8df3-4738-af14-90c205d7e20d', 1798962463, '{"causation-id":"314ae527-8df3-4738-af14-90c205d7e20d","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":5,"new-version":5}');
INSERT INTO public.outbox VALUES (21, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"fa6ad32d-f3a5-4d8d-97ed-026bbd6d7a43","command_id":"37500242-6348-4e5b-8987-cbf427682a63","timestamp":"2027-01-03T07:47:43.748855+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 3"}', 'fa6ad32d-f3a5-4d8d-97ed-026bbd6d7a43', '37500242-6348-4e5b-8987-cbf427682a63', 1798962463, '{"causation-id":"37500242-6348-4e5b-8987-cbf427682a63","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":6,"new-version":6}');
INSERT INTO public.outbox VALUES (22, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"e766b68a-172d-41c4-98c2-d65d04bcab2c","command_id":"71c37b90-6a75-4ac6-8159-0aa73ebd7559","timestamp":"2027-01-03T07:47:43.749118+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 4"}', 'e766b68a-172d-41c4-98c2-d65d04bcab2c', '71c37b90-6a75-4ac6-8159-0aa73ebd7559', 1798962463, '{"causation-id":"71c37b90-6a75-4ac6-8159-0aa73ebd7559","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":7,"new-version":7}');
INSERT INTO public.outbox VALUES (23, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"e81b8060-4e9b-49ee-9c32-785b51e6a20f","command_id":"fa8c3c65-1034-46bf-b765-3bf05349256a","timestamp":"2027-01-03T07:47:43.749357+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 5"}', 'e81b8060-4e9b-49ee-9c32-785b51e6a20f', 'fa8c3c65-1034-46bf-b765-3bf05349256a', 1798962463, '{"causation-id":"fa8c3c65-1034-46bf-b765-3bf05349256a","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":8,"new-version":8}');
INSERT INTO public.outbox VALUES (24, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"54426da6-45e1-4aea-a49f-b3cc10067e6e","command_id":"5e4d8c73-0dd7-46b4-b4c2-a1a3d9e855e7","timestamp":"2027-01-03T07:47:43.749615+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 6"}', '54426da6-45e1-4aea-a49f-b3cc10067e6e', '5e4d8c73-0dd7-46b4-b4c2-a1a3d9e855e7', 1798962463, '{"causation-id":"5e4d8c73-0dd7-46b4-b4c2-a1a3d9e855e7","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":9,"new-version":9}');
INSERT INTO public.outbox VALUES (25, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"b3d5a47a-52c0-41f2-98d3-94ba7ce60baa","command_id":"5b36a144-73dd-419f-bd99-8bd5838c6e6a","timestamp":"2027-01-03T07:47:43.753846+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 7"}', 'b3d5a47a-52c0-41f2-98d3-94ba7ce60baa', '5b36a144-73dd-419f-bd99-8bd5838c6e6a', 1798962463, '{"causation-id":"5b36a144-73dd-419f-bd99-8bd5838c6e6a","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":10,"new-version":10}');
INSERT INTO public.outbox VALUES (26, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"64c35353-7a6a-4671-8449-f00f49ffc55a","command_id":"fc2c87d1-859d-438d-b2d5-1f83d6cdfbbc","timestamp":"2027-01-03T07:47:43.754178+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 8"}', '64c35353-7a6a-4671-8449-f00f49ffc55a', 'fc2c87d1-859d-438d-b2d5-1f83d6cdfbbc', 1798962463, '{"causation-id":"fc2c87d1-859d-438d-b2d5-1f83d6cdfbbc","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":11,"new-version":11}');
INSERT INTO public.outbox VALUES (27, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"39c3bef5-f8cf-4ba4-90b7-a29c5f5bf815","command_id":"91dc9229-1eb7-4b89-94f3-ba54dcba3b4a","timestamp":"2027-01-03T07:47:43.754366+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 9"}', '39c3bef5-f8cf-4ba4-90b7-a29c5f5bf815', '91dc9229-1eb7-4b89-94f3-ba54dcba3b4a', 1798962463, '{"causation-id":"91dc9229-1eb7-4b89-94f3-ba54dcba3b4a","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":12,"new-version":12}');
INSERT INTO public.outbox VALUES (28, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"e7d219b4-47d7-4174-b743-4f84a3cb459f","command_id":"3b76cf4b-cf51-4f42-99a5-f1a45f1b0079","timestamp":"2027-01-03T07:47:43.754692+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 10"}', 'e7d219b4-47d7-4174-b743-4f84a3cb459f', '3b76cf4b-cf51-4f42-99a5-f1a45f1b0079', 1798962463, '{"causation-id":"3b76cf4b-cf51-4f42-99a5-f1a45f1b0079","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":13,"new-version":13}');
INSERT INTO public.outbox VALUES (29, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"c773149c-5b84-4a2f-b554-8b9de0bd42a1","command_id":"21f42d62-edc3-4235-afd7-a13b2fb777c2","timestamp":"2027-01-03T07:47:43.754877+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 11"}', 'c773149c-5b84-4a2f-b554-8b9de0bd42a1', '21f42d62-edc3-4235-afd7-a13b2fb777c2', 1798962463, '{"causation-id":"21f42d62-edc3-4235-afd7-a13b2fb777c2","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":14,"new-version":14}');
INSERT INTO public.outbox VALUES (30, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"1230fe1a-c5ab-4d62-b686-c1fb290cb02e","command_id":"b20ff2d4-02a1-434f-8105-b0f8c4092c43","timestamp":"2027-01-03T07:47:43.760485+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 12"}', '1230fe1a-c5ab-4d62-b686-c1fb290cb02e', 'b20ff2d4-02a1-434f-8105-b0f8c4092c43', 1798962463, '{"causation-id":"b20ff2d4-02a1-434f-8105-b0f8c4092c43","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":15,"new-version":15}');
INSERT INTO public.outbox VALUES (31, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"1358f51b-f028-4ba6-a1bf-e56752217c7e","command_id":"4a961038-b79a-4243-85a9-3646267ad5b4","timestamp":"2027-01-03T07:47:43.760925+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 13"}', '1358f51b-f028-4ba6-a1bf-e56752217c7e', '4a961038-b79a-4243-85a9-3646267ad5b4', 1798962463, '{"causation-id":"4a961038-b79a-4243-85a9-3646267ad5b4","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":16,"new-version":16}');
INSERT INTO public.outbox VALUES (32, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"702cc319-0eb2-48e7-9528-5bfe87e30e87","command_id":"4e9d968f-6cf7-4fda-b9be-2d5bf0ea8c16","timestamp":"2027-01-03T07:47:43.761110+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 14"}', '702cc319-0eb2-48e7-9528-5bfe87e30e87', '4e9d968f-6cf7-4fda-b9be-2d5bf0ea8c16', 1798962463, '{"causation-id":"4e9d968f-6cf7-4fda-b9be-2d5bf0ea8c16","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":17,"new-version":17}');
INSERT INTO public.outbox VALUES (33, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"bdc89445-f0a9-47b7-8cde-01da4004f72c","command_id":"a5daede2-4ae2-488c-8c3d-32e24088ad0a","timestamp":"2027-01-03T07:47:43.761274+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 15"}', 'bdc89445-f0a9-47b7-8cde-01da4004f72c', 'a5daede2-4ae2-488c-8c3d-32e24088ad0a', 1798962463, '{"causation-id":"a5daede2-4ae2-488c-8c3d-32e24088ad0a","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":18,"new-version":18}');
INSERT INTO public.outbox VALUES (34, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"d8350d75-7794-4bd3-a1de-d9a2fc5e1404","command_id":"0c2f012f-c1a7-48f8-9cb6-0bab63c25730","timestamp":"2027-01-03T07:47:43.761436+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 16"}', 'd8350d75-7794-4bd3-a1de-d9a2fc5e1404', '0c2f012f-c1a7-48f8-9cb6-0bab63c25730', 1798962463, '{"causation-id":"0c2f012f-c1a7-48f8-9cb6-0bab63c25730","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":19,"new-version":19}');
INSERT INTO public.outbox VALUES (35, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"1dbbf8e4-96cd-467d-821f-4dcdd4717772","command_id":"4a75cfbc-9c19-457c-b30a-c57e1d14fad2","timestamp":"2027-01-03T07:47:43.761631+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 17"}', '1dbbf8e4-96cd-467d-821f-4dcdd4717772', '4a75cfbc-9c19-457c-b30a-c57e1d14fad2', 1798962463, '{"causation-id":"4a75cfbc-9c19-457c-b30a-c57e1d14fad2","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":20,"new-version":20}');
INSERT INTO public.outbox VALUES (36, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"94603aa8-6abc-48c0-b9ae-162bb1497598","command_id":"bdc2e872-785b-4ef0-a991-bccc12633f68","timestamp":"2027-01-03T07:47:43.761848+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 18"}', '94603aa8-6abc-48c0-b9ae-162bb1497598', 'bdc2e872-785b-4ef0-a991-bccc12633f68', 1798962463, '{"causation-id":"bdc2e872-785b-4ef0-a991-bccc12633f68","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":21,"new-version":21}');
INSERT INTO public.outbox VALUES (37, 't0123456789', NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', 'entity.Updated', '{"event_id":"6f94d5b5-c9fd-48fd-866f-f4993e889802","command_id":"e4a00a13-1388-46ea-9d16-c036c064540d","timestamp":"2027-01-03T07:47:43.762021+00:00","entity_id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","value":"value 19"}', '6f94d5b5-c9fd-48fd-866f-f4993e889802', 'e4a00a13-1388-46ea-9d16-c036c064540d', 1798962463, '{"causation-id":"e4a00a13-1388-46ea-9d16-c036c064540d","schema-version":1,"aggregate-type":"entity","aggregate-id":"4e8e1386-78cb-49e6-9776-9735c95cfc16","aggregate-version":22,"new-version":22}');
INSERT INTO public.outbox VALUES (40, 't0123456789', NULL, NULL, 'CommandRejected', '{"event_id":"ece281be-1b34-436a-a80f-bd77931c9505","command_id":"36e376c8-7d3f-46ea-b2e0-df1dc01d7ace","timestamp":"2027-01-03T07:47:54.559919+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity 07a27f45-4987-4bfc-bded-c87e7fee0f90."}', 'ece281be-1b34-436a-a80f-bd77931c9505', '36e376c8-7d3f-46ea-b2e0-df1dc01d7ace', 1798962474, '{"user-id":"ann","causation-id":"36e376c8-7d3f-46ea-b2e0-df1dc01d7ace","schema-version":1,"new-version":0}');
INSERT INTO public.outbox VALUES (43, 't0123456789', NULL, 'fbadacc1-d296-4dc9-b383-45657abe325b', 'entity.Created', '{"event_id":"5c9429b9-e554-48ec-ae25-405c2518cd86","command_id":"6db6fb8f-bb21-40da-827c-415597789e7d","timestamp":"2027-01-03T07:48:07.250416+00:00","entity_id":"fbadacc1-d296-4dc9-b383-45657abe325b"}', '5c9429b9-e554-48ec-ae25-405c2518cd86', '6db6fb8f-bb21-40da-827c-415597789e7d', 1798962487, '{"causation-id":"6db6fb8f-bb21-40da-827c-415597789e7d","schema-version":1,"aggregate-type":"entity","aggregate-id":"fbadacc1-d296-4dc9-b383-45657abe325b","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (44, 't0123456789', NULL, '92dfe9e0-eb63-4d23-96f2-1efced116cbf', 'entity.Created', '{"event_id":"b3c8f045-2f33-4cf8-a0bb-39cdc75c06ab","command_id":"828d5978-092c-4a96-8cf6-41b8242cdad7","timestamp":"2027-01-03T07:48:07.304042+00:00","entity_id":"92dfe9e0-eb63-4d23-96f2-1efced116cbf"}', 'b3c8f045-2f33-4cf8-a0bb-39cdc75c06ab', '828d5978-092c-4a96-8cf6-41b8242cdad7', 1798962487, '{"causation-id":"828d5978-092c-4a96-8cf6-41b8242cdad7","schema-version":1,"aggregate-type":"entity","aggregate-id":"92dfe9e0-eb63-4d23-96f2-1efced116cbf","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (49, 't0123456789', NULL, NULL, 'CommandFailed', '{"event_id":"1a9daa3a-3970-4ca5-a179-803ef6c9d2a5","command_id":"72644eac-9261-499e-a463-ac162e059412","timestamp":"2027-01-03T07:48:55.895985+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}', '1a9daa3a-3970-4ca5-a179-803ef6c9d2a5', '72644eac-9261-499e-a463-ac162e059412', 1798962535, '{"causation-id":"72644eac-9261-499e-a463-ac162e059412","schema-version":1}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2027-01-03 07:46:44.450696+00');


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('d0803387-26f7-4109-92a4-31471462468a', 't0123456789', 'consumer', 'consumer', 'vm', 6889, '0.8.0+g507c41b55', '2027-01-03 07:46:55.135529+00', '2027-01-03 07:46:56.435531+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('bd18de5d-f36b-464d-ad83-b371a62083dc', 't0123456789', 'consumer', 'consumer', 'vm', 8058, '0.8.0+g507c41b55', '2027-01-03 07:48:16.750868+00', '2027-01-03 07:48:18.06284+00', false, 0, 1, 0.7829305297827617, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('ad7bc86e-9dab-404f-89a2-08e7603f5a7d', 't0123456789', 'consumer', 'consumer', 'vm', 6979, '0.8.0+g507c41b55', '2027-01-03 07:47:03.886671+00', '2027-01-03 07:47:05.232394+00', false, 0, 0.40487549987810045, 0.8410166345716297, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('ed4b0b94-90a5-4fa6-84c7-7109e77f8566', 't0123456789', 'consumer', 'consumer', 'vm', 8530, '0.8.0+g507c41b55', '2027-01-03 07:48:47.636159+00', '2027-01-03 07:48:48.611293+00', false, 0, 0.4656098024407627, 0.7130482046399509, '[]', NULL, true, NULL, true, 't0123456789.commands.lock1', NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('ccddbd04-6dad-4019-a97a-86f6ef8e97fc', 't0123456789', 'consumer', 'consumer', 'vm', 7102, '0.8.0+g507c41b55', '2027-01-03 07:47:12.900665+00', '2027-01-03 07:47:13.697409+00', false, 0, 0.13770951458950953, 0.746412305534154, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('7c6b25e4-d51b-470e-8214-81c1fbc5622d', 't0123456789', 'relay', 'relay', 'vm', 7385, '0.8.0+g507c41b55', '2027-01-03 07:47:31.99299+00', '2027-01-03 07:47:33.678242+00', false, 0, 0, 0, '[]', NULL, true, NULL, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('b981bd47-167d-4cdc-9ee4-2f85f49e8421', 't0123456789', 'consumer', 'consumer', 'vm', 7251, '0.8.0+g507c41b55', '2027-01-03 07:47:21.300785+00', '2027-01-03 07:47:23.113605+00', false, 0, 0.49661680877427744, 0.7874823457894353, '[]', NULL, true, NULL, true, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('6718cc22-97df-48f1-b1e4-bc03ee4abd0a', 't0123456789', 'consumer', 'consumer', 'vm', 7527, '0.8.0+g507c41b55', '2027-01-03 07:47:42.91461+00', '2027-01-03 07:47:44.53919+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('7628aace-1b69-4718-8aa1-3f4174697050', 't0123456789', 'consumer', 'consumer', 'vm', 7677, '0.8.0+g507c41b55', '2027-01-03 07:47:53.2855+00', '2027-01-03 07:47:54.809936+00', false, 0, 0.07408226666909427, 0.7484754709822969, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('ca3987f4-c7f3-4dc8-9a90-77df67e4b855', 't0123456789', 'consumer', 'consumer', 'vm', 7822, '0.8.0+g507c41b55', '2027-01-03 07:48:06.421513+00', '2027-01-03 07:48:07.927179+00', false, 0, 0, 0, '[]', NULL, true, NULL, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}');


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.removed VALUES ('t0123456789', 'order', '477d8e9a-87bb-4f44-a62b-b1800ab22e26', 2, NULL, NULL);


--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a202239343662333831352d356663312d346632652d623162662d396463306132623662306334222c2022656e746974795f6964223a202266626164616363312d643239362d346463392d623338332d343536353761626533323562222c202276616c7565223a2022626568696e64227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"946b3815-5fc1-4f2e-b1bf-9dc0a2b6b0c4","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', '946b3815-5fc1-4f2e-b1bf-9dc0a2b6b0c4', 1, 0, NULL, 'turn', 'fbadacc1-d296-4dc9-b383-45657abe325b', 1798962497761713, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (1, 't0123456789', '2027-01-03 07:49:04.154441+00', '\x7b22636f6d6d616e645f6964223a202239353533383139362d616431382d343838312d613832612d303036626333353135663265222c2022656e746974795f6964223a202266626164616363312d643239362d346463392d623338332d343536353761626533323562222c202276616c7565223a202262756720756e74696c2032227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"95538196-ad18-4881-a82a-006bc3515f2e","headers":{"retry-attempt":2,"retry-first":1,"retry-history":"2027-01-03T07:48:17.743+00:00"}}', '95538196-ad18-4881-a82a-006bc3515f2e', 2, 0, 'RuntimeError: the handler has a bug, for now (at support/misbehaving.py:84 in update)', 'attempt', 'fbadacc1-d296-4dc9-b383-45657abe325b', 1798962497752553, 0, '[["nobody",null]]', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (3, 't0123456789', '2027-01-03 07:49:04.154441+00', '\x7b22636f6d6d616e645f6964223a202237313231323137382d383531662d346231372d626239662d653638313266333566333762222c2022656e746974795f6964223a202239326466653965302d656236332d346432332d393666322d316566636564313136636266222c202276616c7565223a2022696e20616e20686f7572227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"71212178-851f-4b17-bb9f-e6812f35f37b","headers":{"retry-attempt":1,"retry-first":1,"retry-history":""}}', '71212178-851f-4b17-bb9f-e6812f35f37b', 1, 0, NULL, 'date', NULL, 1798966097637313, 0, NULL, '92dfe9e0-eb63-4d23-96f2-1efced116cbf', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (5, 't0123456789', '2027-01-03 07:49:04.154441+00', '\x7b22636f6d6d616e645f6964223a202231323864373835652d396439392d343530342d393732662d333064356261663135616164222c2022656e746974795f6964223a202234653865313338362d373863622d343965362d393737362d393733356339356366633136222c202276616c7565223a20226275672c20666f72206e6f77227d', '{"type":"entity.UpdateValue","content_type":"application/json","message_id":"128d785e-9d99-4504-972f-30d5baf15aad","headers":{"retry-attempt":2,"retry-first":2,"retry-history":"","retry-origin":"2027-01-03T07:47:04.408000+00:00 2","retry-error":"RuntimeError: the handler has a bug"}}', '128d785e-9d99-4504-972f-30d5baf15aad', 2, 0, NULL, 'attempt', NULL, 1798962544763587, 0, NULL, '4e8e1386-78cb-49e6-9776-9735c95cfc16', NULL, NULL, NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, 'shop', '2027-01-03 07:46:56.351589+00', '2027-01-03 07:46:56.351589+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Close', 1, '(says no name)', '2027-01-03 07:47:23.070944+00', '2027-01-03 07:47:23.070944+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Place', 1, '(says no name)', '2027-01-03 07:47:23.070944+00', '2027-01-03 07:47:23.070944+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, '(says no name)', '2027-01-03 07:48:07.851899+00', '2027-01-03 07:48:07.851899+00', 2);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.UpdateValue', 1, '(says no name)', '2027-01-03 07:46:56.351589+00', '2027-01-03 07:48:48.576234+00', 30);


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


