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
    id bigint NOT NULL,
    state text NOT NULL,
    version integer NOT NULL,
    CONSTRAINT ck_bookings_version_is_positive CHECK ((version > 0))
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
-- Name: deliveries; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.deliveries (
    id bigint NOT NULL,
    place text NOT NULL,
    version integer NOT NULL,
    CONSTRAINT ck_deliveries_version_is_positive CHECK ((version > 0))
);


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
-- Name: timers; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.timers (
    id uuid NOT NULL,
    rings bigint NOT NULL,
    version integer NOT NULL,
    CONSTRAINT ck_timers_version_is_positive CHECK ((version > 0))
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

INSERT INTO public.audit VALUES (1, 't0123456789', '2027-01-03 07:52:05.290867+00', 'root', 'migrate', '{"from": [], "to": ["c032"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2027-01-03 07:52:16.032845+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2027-01-03 07:52:44.503093+00', 'root', 'waiting now', '{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2027-01-03 07:52:50.699215+00', 'root', 'pause', '{"type": "task.Charge"}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2027-01-03 07:52:53.261658+00', 'root', 'read', '{"page": "waiting list", "commands": ["3a1c4c62-3b34-89b5-b58e-4d27dddc0f01"]}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2027-01-03 07:52:55.66557+00', 'root', 'read', '{"page": "history", "aggregate": "1", "aggregate_type": "booking"}', 'root');
INSERT INTO public.audit VALUES (13, 't0123456789', '2027-01-03 07:52:58.561069+00', 'root', 'read', '{"page": "history", "aggregate": "4", "aggregate_type": "booking"}', 'root');
INSERT INTO public.audit VALUES (15, 't0123456789', '2027-01-03 07:53:01.142707+00', 'root', 'read', '{"page": "history", "aggregate": "0", "aggregate_type": "delivery"}', 'root');


--
-- Data for Name: bookings; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.bookings VALUES (1, 'open', 1);
INSERT INTO public.bookings VALUES (2, 'open', 1);
INSERT INTO public.bookings VALUES (3, 'open', 1);
INSERT INTO public.bookings VALUES (4, 'open', 1);
INSERT INTO public.bookings VALUES (5, 'open', 1);
INSERT INTO public.bookings VALUES (6, 'open', 1);


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'The event cannot be translated: ValueError: The code has not been corrected yet.', '7521bcc3-45b1-868e-a4fc-33a5dddc0f01', 'parcel.Scanned', '{}', 'Traceback (most recent call last):
  File "worker/processing/translation.py", line 145, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 75, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
', '[]', '\x7b2270617263656c223a20302c2022706c616365223a202241746c616e746973227d', 34, '{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.9ed2d7465a174b92b1b74d8ae58a9d8a", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}', '2027-01-03 07:52:37.87042+00', '7a4eb93ea064');
INSERT INTO public.dead_letters VALUES (2, 't0123456789', 'rejected', 'card-refused: The provider has refused the card.', '630ff6dc-a915-8f2a-8927-9149dddc0f01', 'task.Charge', '{}', 'Traceback (most recent call last):
  File "worker/tasks/attempt.py", line 195, in run
    return isolated_context().run(self._handle, self._handler, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 211, in _handle
    follow_ups = call_method(handler, task, message, self._component.settings)
                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 286, in call_method
    return handler.handle(task)
           ^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 279, in handle
    return _follow_ups_of_call(self, method_for(self, task), task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 312, in _follow_ups_of_call
    result = method(handler, *arguments)
             ^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 49, in charge
    raise CardRefused("The provider has refused the card.")
tests.upgrades.stored_work.CardRefused: The provider has refused the card.
', '["2027-01-03T07:52:48.386+00:00"]', '\x7b22636f6d6d616e645f6964223a2236333066663664632d613931352d386632612d383932372d393134396464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a33382e3334343233332b30303a3030222c22626f6f6b696e675f6964223a342c22616d6f756e74223a31307d', 127, '{"type": "task.Charge", "message_id": "630ff6dc-a915-8f2a-8927-9149dddc0f01", "correlation_id": "d3817acf-71b9-4b9c-81e0-c8b047a7abbc", "headers": {"retry-cause": "d3817acf-71b9-4b9c-81e0-c8b047a7abbc", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-given-up": 1}}', '2027-01-03 07:52:48.388335+00', '99c151381781');


--
-- Data for Name: deliveries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.deliveries VALUES (0, 'Brno', 1);
INSERT INTO public.deliveries VALUES (1, 'van 10', 3);
INSERT INTO public.deliveries VALUES (1835395200, 'planned', 1);


--
-- Data for Name: entities; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: further_subjects; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', '7f43febe-c132-850f-8f36-8d4cdddc0f01', '68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912', 'retrying', 1, NULL, '2027-01-03 07:52:26.643904+00', 'RunSchedule', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '4f57816c-5c95-4830-bd7c-8fc3c32bce5a', '673358935f16fb6a9a00ee3abd4df20030f07ad6e2614a170f367cdcef4fdfc3', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"b6e8d88f-025e-4ed7-a074-71974e5faad4\",\"command_id\":\"4f57816c-5c95-4830-bd7c-8fc3c32bce5a\",\"timestamp\":\"2027-01-03T07:52:29.600027+00:00\",\"timer_id\":\"6e9a03e3-ffea-448b-a22f-05f9da724bcc\"}","message_id":"b6e8d88f-025e-4ed7-a074-71974e5faad4","correlation_id":"4f57816c-5c95-4830-bd7c-8fc3c32bce5a","timestamp":1798962749,"headers":{"causation-id":"4f57816c-5c95-4830-bd7c-8fc3c32bce5a","schema-version":1,"aggregate-type":"timer","aggregate-id":"6e9a03e3-ffea-448b-a22f-05f9da724bcc","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:52:29.620119+00', 'timer.Start', 'timer', '6e9a03e3-ffea-448b-a22f-05f9da724bcc');
INSERT INTO public.inbox VALUES ('t0123456789', '31f69eb6-8688-8e11-a562-d426dddc0f01', 'a67626c1ba311a81f5f12039a3ca769890a94488ffb41a242b2c614783b710ac', 'applied', 1, '{"type":"timer.Rung","body":"{\"event_id\":\"3dba16fc-1b63-4df2-9ba6-004f2916c7e8\",\"command_id\":\"31f69eb6-8688-8e11-a562-d426dddc0f01\",\"timestamp\":\"2027-01-03T07:52:29.771177+00:00\",\"timer_id\":\"6e9a03e3-ffea-448b-a22f-05f9da724bcc\",\"remaining\":0}","message_id":"3dba16fc-1b63-4df2-9ba6-004f2916c7e8","correlation_id":"4f57816c-5c95-4830-bd7c-8fc3c32bce5a","timestamp":1798962749,"headers":{"causation-id":"31f69eb6-8688-8e11-a562-d426dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"6e9a03e3-ffea-448b-a22f-05f9da724bcc","aggregate-version":2,"new-version":2},"events":[],"cause_id":"4f57816c-5c95-4830-bd7c-8fc3c32bce5a"}', '2027-01-03 07:52:29.771957+00', 'timer.Ring', 'timer', '6e9a03e3-ffea-448b-a22f-05f9da724bcc');
INSERT INTO public.inbox VALUES ('t0123456789', 'd62275af-b2aa-8e80-900b-6cb9dddc0f01', '13db9619be5c2a62df44c0750d7bcc3e423e142a6fa20ad7b3e28a2cd24dfdc9', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"1ddbf535-04ea-49e0-9286-6c889597f3d2\",\"command_id\":\"d62275af-b2aa-8e80-900b-6cb9dddc0f01\",\"timestamp\":\"2027-01-03T07:52:29.883364+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}","message_id":"1ddbf535-04ea-49e0-9286-6c889597f3d2","correlation_id":"Brno","timestamp":1798962749,"headers":{"causation-id":"d62275af-b2aa-8e80-900b-6cb9dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1},"events":[],"exchange":"carrier.9ed2d7465a174b92b1b74d8ae58a9d8a","routing_key":""}', '2027-01-03 07:52:29.884099+00', 'delivery.RecordScan', 'delivery', '0');
INSERT INTO public.inbox VALUES ('t0123456789', '7ed6e0e5-2a7d-4193-b006-b3a481908e7f', '8075d08ce65fdc3d95712059a9fb4fe2b7ad6e4d1dacff48bd8cd05bb41bf9fb', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"35c4294f-6f83-4ccf-8bdc-25693833d57f\",\"command_id\":\"7ed6e0e5-2a7d-4193-b006-b3a481908e7f\",\"timestamp\":\"2027-01-03T07:52:29.995772+00:00\",\"booking_id\":1}","message_id":"35c4294f-6f83-4ccf-8bdc-25693833d57f","correlation_id":"7ed6e0e5-2a7d-4193-b006-b3a481908e7f","timestamp":1798962749,"headers":{"causation-id":"7ed6e0e5-2a7d-4193-b006-b3a481908e7f","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:52:30.013214+00', 'booking.Book', 'booking', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '6122c26b-0ad0-826d-8698-3b1cdddc0f01', '14b72da34dde8af49d4d9ee18d0ba5c8bc60153c707ddd9fc8f2da4d7fe6fb36', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"3269a1cb-1c55-4997-87aa-b86241ee992b\",\"command_id\":\"6122c26b-0ad0-826d-8698-3b1cdddc0f01\",\"timestamp\":\"2027-01-03T07:52:36.820058+00:00\",\"command_type\":\"task.Charge\"}","message_id":"3269a1cb-1c55-4997-87aa-b86241ee992b","correlation_id":"7ed6e0e5-2a7d-4193-b006-b3a481908e7f","timestamp":1798962756,"headers":{"causation-id":"6122c26b-0ad0-826d-8698-3b1cdddc0f01","schema-version":1},"events":[],"aggregate_id":"1","aggregate_type":"booking","follow_up_ids":["304d2ecc-36cb-8305-9488-d85ddddc0f01","585b2c9e-2d3c-8476-9a78-223bdddc0f01","28d95536-79b4-8981-9d11-dc4adddc0f01"],"cause_id":"7ed6e0e5-2a7d-4193-b006-b3a481908e7f"}', '2027-01-03 07:52:36.820592+00', 'task.Charge', 'booking', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '28d95536-79b4-8981-9d11-dc4adddc0f01', '73ec66758d3a5762ed3f789b6becb31e65f343d67ec183f01f531a7576871769', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"188d68ea-e397-4fe1-a54a-1ba3e8699a14\",\"command_id\":\"28d95536-79b4-8981-9d11-dc4adddc0f01\",\"timestamp\":\"2027-01-03T07:52:36.962361+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"188d68ea-e397-4fe1-a54a-1ba3e8699a14","correlation_id":"7ed6e0e5-2a7d-4193-b006-b3a481908e7f","timestamp":1798962756,"headers":{"causation-id":"28d95536-79b4-8981-9d11-dc4adddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3},"events":[],"cause_id":"6122c26b-0ad0-826d-8698-3b1cdddc0f01"}', '2027-01-03 07:52:36.963228+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '304d2ecc-36cb-8305-9488-d85ddddc0f01', 'be41a9cf1ebfa101420c12ad3dc0f0d71532d462bf31cd06b8f8fd275bb9295d', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"9e13765c-2c70-4a97-b9d4-b55f648bf28e\",\"command_id\":\"304d2ecc-36cb-8305-9488-d85ddddc0f01\",\"timestamp\":\"2027-01-03T07:52:36.931530+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}","message_id":"9e13765c-2c70-4a97-b9d4-b55f648bf28e","correlation_id":"7ed6e0e5-2a7d-4193-b006-b3a481908e7f","timestamp":1798962756,"headers":{"causation-id":"304d2ecc-36cb-8305-9488-d85ddddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[],"cause_id":"6122c26b-0ad0-826d-8698-3b1cdddc0f01"}', '2027-01-03 07:52:36.963228+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '585b2c9e-2d3c-8476-9a78-223bdddc0f01', 'b5c6494b37a680632d769407ceff853cc31c0f1c58d1c61466ef4c3f7fd43efe', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"70f4b9d5-2cbb-481b-ad73-e412ac08eccb\",\"command_id\":\"585b2c9e-2d3c-8476-9a78-223bdddc0f01\",\"timestamp\":\"2027-01-03T07:52:36.960005+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"70f4b9d5-2cbb-481b-ad73-e412ac08eccb","correlation_id":"7ed6e0e5-2a7d-4193-b006-b3a481908e7f","timestamp":1798962756,"headers":{"causation-id":"585b2c9e-2d3c-8476-9a78-223bdddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2},"events":[],"cause_id":"6122c26b-0ad0-826d-8698-3b1cdddc0f01"}', '2027-01-03 07:52:36.963228+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '7521bcc3-45b1-868e-a4fc-33a5dddc0f01', '33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"0b0261d1-43b3-47d6-8347-67201ad43c0f\",\"command_id\":\"7521bcc3-45b1-868e-a4fc-33a5dddc0f01\",\"timestamp\":\"2027-01-03T07:52:37.874690+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}","message_id":"0b0261d1-43b3-47d6-8347-67201ad43c0f","correlation_id":"7521bcc3-45b1-868e-a4fc-33a5dddc0f01","timestamp":1798962757,"headers":{"causation-id":"7521bcc3-45b1-868e-a4fc-33a5dddc0f01","schema-version":1},"events":[],"error":"The event cannot be translated: ValueError: The code has not been corrected yet.","exchange":"carrier.9ed2d7465a174b92b1b74d8ae58a9d8a","routing_key":""}', '2027-01-03 07:52:37.87548+00', 'parcel.Scanned', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', 'e49ca7ba-60fe-8786-872c-e7badddc0f01', '59e26328c58667d15b9c22a07b05e174ae0d90f0c89be61059d70b27d533da49', 'retrying', 1, NULL, '2027-01-03 07:52:37.995751+00', 'timer.Ring', 'timer', '0e982a53-6822-41d4-8abf-6918ed3094ad');
INSERT INTO public.inbox VALUES ('t0123456789', 'f3702423-af46-4478-a0f3-cd309ea921a7', 'a83541827fe0f21e5a80f5fa56448fe8759a133f7796a2b1b9825837f894e858', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"a32ae2db-4ef2-4abf-96e4-1f92d98ecdd3\",\"command_id\":\"f3702423-af46-4478-a0f3-cd309ea921a7\",\"timestamp\":\"2027-01-03T07:52:37.994333+00:00\",\"timer_id\":\"0e982a53-6822-41d4-8abf-6918ed3094ad\"}","message_id":"a32ae2db-4ef2-4abf-96e4-1f92d98ecdd3","correlation_id":"f3702423-af46-4478-a0f3-cd309ea921a7","timestamp":1798962757,"headers":{"causation-id":"f3702423-af46-4478-a0f3-cd309ea921a7","schema-version":1,"aggregate-type":"timer","aggregate-id":"0e982a53-6822-41d4-8abf-6918ed3094ad","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:52:37.995751+00', 'timer.Start', 'timer', '0e982a53-6822-41d4-8abf-6918ed3094ad');
INSERT INTO public.inbox VALUES ('t0123456789', '6466d07e-edef-4fc2-b843-35ecf4297721', '7dfc6187f35f61be2b64b1475393e709aed11231ed880afa5067cc79044d8411', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"7be3a682-ece3-4dd8-b629-c15b7cac87b3\",\"command_id\":\"6466d07e-edef-4fc2-b843-35ecf4297721\",\"timestamp\":\"2027-01-03T07:52:38.084387+00:00\",\"timer_id\":\"d26149e0-8180-4074-9252-623cc18caac7\"}","message_id":"7be3a682-ece3-4dd8-b629-c15b7cac87b3","correlation_id":"6466d07e-edef-4fc2-b843-35ecf4297721","timestamp":1798962758,"headers":{"causation-id":"6466d07e-edef-4fc2-b843-35ecf4297721","schema-version":1,"aggregate-type":"timer","aggregate-id":"d26149e0-8180-4074-9252-623cc18caac7","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:52:38.178703+00', 'timer.Start', 'timer', 'd26149e0-8180-4074-9252-623cc18caac7');
INSERT INTO public.inbox VALUES ('t0123456789', 'e16d5124-99ec-45c2-a4c5-32ce63f0b314', '39ff78470e64a8a530b98993ef217a7f4ba7018f08759cb10e75735fabee1a76', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"88cfb7eb-2674-4ccf-b415-194464c6e0d6\",\"command_id\":\"e16d5124-99ec-45c2-a4c5-32ce63f0b314\",\"timestamp\":\"2027-01-03T07:52:38.119413+00:00\",\"booking_id\":2}","message_id":"88cfb7eb-2674-4ccf-b415-194464c6e0d6","correlation_id":"e16d5124-99ec-45c2-a4c5-32ce63f0b314","timestamp":1798962758,"headers":{"causation-id":"e16d5124-99ec-45c2-a4c5-32ce63f0b314","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:52:38.178703+00', 'booking.Book', 'booking', '2');
INSERT INTO public.inbox VALUES ('t0123456789', 'e1911456-6387-8d1f-82fe-0f5adddc0f01', '1a1a1af528ed669cc321adcdc32c0c37ab232e48405f3e7d92f3daa77c464cf3', 'retrying', 1, NULL, '2027-01-03 07:52:38.178703+00', 'timer.Ring', 'timer', 'd26149e0-8180-4074-9252-623cc18caac7');
INSERT INTO public.inbox VALUES ('t0123456789', 'c73b8e1f-c367-4680-abe5-36a85a80ea6c', 'a5dd8e7997bcb03e310b208c4bb66fa0eeff2e9fa433590c9019dff6bddbeeb6', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"08d1cb9f-73f7-4038-b302-a0640f3aafc8\",\"command_id\":\"c73b8e1f-c367-4680-abe5-36a85a80ea6c\",\"timestamp\":\"2027-01-03T07:52:38.300216+00:00\",\"booking_id\":3}","message_id":"08d1cb9f-73f7-4038-b302-a0640f3aafc8","correlation_id":"c73b8e1f-c367-4680-abe5-36a85a80ea6c","timestamp":1798962758,"headers":{"causation-id":"c73b8e1f-c367-4680-abe5-36a85a80ea6c","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:52:38.301373+00', 'booking.Book', 'booking', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'd3817acf-71b9-4b9c-81e0-c8b047a7abbc', '16551b59a59c31ada777a3745b019bef6405d7dae86349478a6398e86648e852', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"01021e1e-df36-4552-bd34-1e6a8e11510e\",\"command_id\":\"d3817acf-71b9-4b9c-81e0-c8b047a7abbc\",\"timestamp\":\"2027-01-03T07:52:38.344295+00:00\",\"booking_id\":4}","message_id":"01021e1e-df36-4552-bd34-1e6a8e11510e","correlation_id":"d3817acf-71b9-4b9c-81e0-c8b047a7abbc","timestamp":1798962758,"headers":{"causation-id":"d3817acf-71b9-4b9c-81e0-c8b047a7abbc","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:52:38.345299+00', 'booking.Book', 'booking', '4');
INSERT INTO public.inbox VALUES ('t0123456789', 'c3b92fdd-3d25-499f-95b2-48441584107b', '505d408e838622ce0a2fbda3cccf56e45bf3486f179dbdefb97a3263084bc2a9', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"68d3b7a2-de19-4ce0-8659-28c36863fc0d\",\"command_id\":\"c3b92fdd-3d25-499f-95b2-48441584107b\",\"timestamp\":\"2027-01-03T07:52:38.387074+00:00\",\"booking_id\":5}","message_id":"68d3b7a2-de19-4ce0-8659-28c36863fc0d","correlation_id":"c3b92fdd-3d25-499f-95b2-48441584107b","timestamp":1798962758,"headers":{"causation-id":"c3b92fdd-3d25-499f-95b2-48441584107b","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:52:38.387978+00', 'booking.Book', 'booking', '5');
INSERT INTO public.inbox VALUES ('t0123456789', 'cd991d30-fb15-8635-84cc-1145dddc0f01', '9174205503914bbfa92f681fc6fc0c04fff78706b230e0baa223aea7fae6c76e', 'retrying', 1, NULL, '2027-01-03 07:52:38.387978+00', 'task.Charge', 'booking', '5');
INSERT INTO public.inbox VALUES ('t0123456789', '7bb9f9f6-17fe-8caa-9187-87eadddc0f01', '6bcf8f429d057e823ec504cb8d2c8487fc4481f3ea4455bd62b3bf42ea43b1ce', 'retrying', 1, NULL, '2027-01-03 07:52:38.440404+00', 'task.Charge', 'booking', '6');
INSERT INTO public.inbox VALUES ('t0123456789', 'bd923916-5ffb-4d42-af69-df5a2f84d86e', '7530300761036a8a5d17d7544def4bf801712398d60d9aa50067ad04fb89e105', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"f218092b-6f0e-4992-8261-0c4300051563\",\"command_id\":\"bd923916-5ffb-4d42-af69-df5a2f84d86e\",\"timestamp\":\"2027-01-03T07:52:38.433481+00:00\",\"booking_id\":6}","message_id":"f218092b-6f0e-4992-8261-0c4300051563","correlation_id":"bd923916-5ffb-4d42-af69-df5a2f84d86e","timestamp":1798962758,"headers":{"causation-id":"bd923916-5ffb-4d42-af69-df5a2f84d86e","schema-version":1,"aggregate-type":"booking","aggregate-id":"6","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-03 07:52:38.440404+00', 'booking.Book', 'booking', '6');
INSERT INTO public.inbox VALUES ('t0123456789', '645245f7-085e-8dd1-9ed7-f906dddc0f01', '1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"c45c3dae-0013-424f-89a5-0f70a2249df3\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2027-01-03T07:52:44.595777+00:00\",\"command_type\":\"RunSchedule\"}","message_id":"c45c3dae-0013-424f-89a5-0f70a2249df3","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1798962764,"headers":{"causation-id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1},"events":[],"follow_up_ids":["ca68243b-8248-8a30-bfe3-6abcdddc0f01","7415c010-af83-8648-bddf-3a20dddc0f01","afe44ffb-296f-8473-9c1b-9ab0dddc0f01","3b3f729e-b44d-8c04-aa73-30fddddc0f01"],"schedule":"fees-0","planned_at":"2028-02-29T00:00:00+00:00"}', '2027-01-03 07:52:44.596513+00', 'RunSchedule', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '3b3f729e-b44d-8c04-aa73-30fddddc0f01', '0230e864ebb0147008ac4791d23ea98e6ab937b85b7e7b0e9b66b46652f0112d', 'retrying', 1, NULL, '2027-01-03 07:52:44.596513+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', '7415c010-af83-8648-bddf-3a20dddc0f01', '6f0228ba9198c8d6557f44553ce0245fb25261afee525236ad24bab01b99e1ee', 'retrying', 1, NULL, '2027-01-03 07:52:44.596513+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', 'afe44ffb-296f-8473-9c1b-9ab0dddc0f01', '191118a817670dd4486fb8bb5a93a9dc89d17701e9ffc0c451863d1f9f514f10', 'retrying', 1, NULL, '2027-01-03 07:52:44.596513+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', '3a1c4c62-3b34-89b5-b58e-4d27dddc0f01', 'b749b9af62b95bad6116a37e6160e7ba24f1f54e5c30c0441a991d3c83b409bf', 'retrying', 2, NULL, '2027-01-03 07:52:48.294385+00', 'task.Charge', 'booking', '2');
INSERT INTO public.inbox VALUES ('t0123456789', 'ca68243b-8248-8a30-bfe3-6abcdddc0f01', '4e8e65d73351eab6d215a8e2a668ba8fdb3a66d67a70a24783e914b2dc152cfd', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"8a3c491b-3ac3-42f4-8c2e-900f1c3972c4\",\"command_id\":\"ca68243b-8248-8a30-bfe3-6abcdddc0f01\",\"timestamp\":\"2027-01-03T07:52:44.688795+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}","message_id":"8a3c491b-3ac3-42f4-8c2e-900f1c3972c4","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1798962764,"headers":{"causation-id":"ca68243b-8248-8a30-bfe3-6abcdddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1},"events":[],"cause_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01"}', '2027-01-03 07:52:44.68985+00', 'delivery.RecordScan', 'delivery', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', 'e5157407-78d2-8a27-9bbf-336ddddc0f01', 'efd0179a999ecb3e148b9b2bf85767fe153962ed77bbc191732811b38ddbe839', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"0ff42474-5b55-418b-9422-c46e37e8fa98\",\"command_id\":\"e5157407-78d2-8a27-9bbf-336ddddc0f01\",\"timestamp\":\"2027-01-03T07:52:48.339938+00:00\",\"command_type\":\"task.Charge\"}","message_id":"0ff42474-5b55-418b-9422-c46e37e8fa98","correlation_id":"c73b8e1f-c367-4680-abe5-36a85a80ea6c","timestamp":1798962768,"headers":{"causation-id":"e5157407-78d2-8a27-9bbf-336ddddc0f01","schema-version":1},"events":[],"aggregate_id":"3","aggregate_type":"booking","follow_up_ids":["9b0a4062-548e-8c59-a09a-a321dddc0f01","dfaac61a-7f88-88d6-8a44-c285dddc0f01","7626a1c0-8d9b-8c91-9f7a-abc6dddc0f01"],"cause_id":"c73b8e1f-c367-4680-abe5-36a85a80ea6c"}', '2027-01-03 07:52:48.340449+00', 'task.Charge', 'booking', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '7626a1c0-8d9b-8c91-9f7a-abc6dddc0f01', 'fa0e29beee1488cc34d6b393d61bcb274c9be54464d50fb343d1c4d129bf022e', 'retrying', 1, NULL, '2027-01-03 07:52:48.340449+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '9b0a4062-548e-8c59-a09a-a321dddc0f01', 'e68df1298e1030dd65733ed0a1f4bfaf117f7c7b4841947600af3397c00b70fc', 'retrying', 1, NULL, '2027-01-03 07:52:48.340449+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'dfaac61a-7f88-88d6-8a44-c285dddc0f01', 'b39572cf4736fe8ab3ed731a36d70e1477761e91302b5559ef0e576f23bfb5f5', 'retrying', 1, NULL, '2027-01-03 07:52:48.340449+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '630ff6dc-a915-8f2a-8927-9149dddc0f01', 'b5650e983a2dd9015e99551bb69ff367f3793a1c222e1de252b124a670551498', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"efd28987-a2ff-43a7-98ef-5f238af0fb71\",\"command_id\":\"630ff6dc-a915-8f2a-8927-9149dddc0f01\",\"timestamp\":\"2027-01-03T07:52:48.389021+00:00\",\"command_type\":\"task.Charge\",\"code\":\"rejected\",\"reason\":\"card-refused: The provider has refused the card.\"}","message_id":"efd28987-a2ff-43a7-98ef-5f238af0fb71","correlation_id":"d3817acf-71b9-4b9c-81e0-c8b047a7abbc","timestamp":1798962768,"headers":{"causation-id":"630ff6dc-a915-8f2a-8927-9149dddc0f01","schema-version":1},"events":[],"aggregate_id":"4","aggregate_type":"booking","error":"card-refused: The provider has refused the card.","failed_at":["2027-01-03T07:52:48.386+00:00"],"cause_id":"d3817acf-71b9-4b9c-81e0-c8b047a7abbc"}', '2027-01-03 07:52:48.389523+00', 'task.Charge', 'booking', '4');
INSERT INTO public.inbox VALUES ('t0123456789', 'b07b9eb9-0904-82fc-89b2-7ac2dddc0f01', '9d9cea952fe706a2e2934bcf7cc015494d3f5896d9091a0cca78d52701c653b4', 'retrying', 1, NULL, '2027-01-03 07:52:48.389523+00', 'task.Charge:give-up', 'booking', '4');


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

INSERT INTO public.outbox VALUES (3, 't0123456789', NULL, '6e9a03e3-ffea-448b-a22f-05f9da724bcc', 'timer.Started', '{"event_id":"b6e8d88f-025e-4ed7-a074-71974e5faad4","command_id":"4f57816c-5c95-4830-bd7c-8fc3c32bce5a","timestamp":"2027-01-03T07:52:29.600027+00:00","timer_id":"6e9a03e3-ffea-448b-a22f-05f9da724bcc"}', 'b6e8d88f-025e-4ed7-a074-71974e5faad4', '4f57816c-5c95-4830-bd7c-8fc3c32bce5a', 1798962749, '{"causation-id":"4f57816c-5c95-4830-bd7c-8fc3c32bce5a","schema-version":1,"aggregate-type":"timer","aggregate-id":"6e9a03e3-ffea-448b-a22f-05f9da724bcc","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (4, 't0123456789', NULL, '6e9a03e3-ffea-448b-a22f-05f9da724bcc', 'timer.Rung', '{"event_id":"3dba16fc-1b63-4df2-9ba6-004f2916c7e8","command_id":"31f69eb6-8688-8e11-a562-d426dddc0f01","timestamp":"2027-01-03T07:52:29.771177+00:00","timer_id":"6e9a03e3-ffea-448b-a22f-05f9da724bcc","remaining":0}', '3dba16fc-1b63-4df2-9ba6-004f2916c7e8', '4f57816c-5c95-4830-bd7c-8fc3c32bce5a', 1798962749, '{"causation-id":"31f69eb6-8688-8e11-a562-d426dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"6e9a03e3-ffea-448b-a22f-05f9da724bcc","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (5, 't0123456789', NULL, 'b6e2cc5e-776b-85c2-8588-2172ae44af85', 'delivery.Moved', '{"event_id":"1ddbf535-04ea-49e0-9286-6c889597f3d2","command_id":"d62275af-b2aa-8e80-900b-6cb9dddc0f01","timestamp":"2027-01-03T07:52:29.883364+00:00","delivery_id":0,"place":"Brno"}', '1ddbf535-04ea-49e0-9286-6c889597f3d2', 'Brno', 1798962749, '{"causation-id":"d62275af-b2aa-8e80-900b-6cb9dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (6, 't0123456789', NULL, 'ad654689-9c34-8d0e-834c-14255678ed02', 'booking.Booked', '{"event_id":"35c4294f-6f83-4ccf-8bdc-25693833d57f","command_id":"7ed6e0e5-2a7d-4193-b006-b3a481908e7f","timestamp":"2027-01-03T07:52:29.995772+00:00","booking_id":1}', '35c4294f-6f83-4ccf-8bdc-25693833d57f', '7ed6e0e5-2a7d-4193-b006-b3a481908e7f', 1798962749, '{"causation-id":"7ed6e0e5-2a7d-4193-b006-b3a481908e7f","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (8, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"9e13765c-2c70-4a97-b9d4-b55f648bf28e","command_id":"304d2ecc-36cb-8305-9488-d85ddddc0f01","timestamp":"2027-01-03T07:52:36.931530+00:00","delivery_id":1,"place":"depot 10"}', '9e13765c-2c70-4a97-b9d4-b55f648bf28e', '7ed6e0e5-2a7d-4193-b006-b3a481908e7f', 1798962756, '{"causation-id":"304d2ecc-36cb-8305-9488-d85ddddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (9, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"70f4b9d5-2cbb-481b-ad73-e412ac08eccb","command_id":"585b2c9e-2d3c-8476-9a78-223bdddc0f01","timestamp":"2027-01-03T07:52:36.960005+00:00","delivery_id":1,"place":"van 10"}', '70f4b9d5-2cbb-481b-ad73-e412ac08eccb', '7ed6e0e5-2a7d-4193-b006-b3a481908e7f', 1798962756, '{"causation-id":"585b2c9e-2d3c-8476-9a78-223bdddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (10, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"188d68ea-e397-4fe1-a54a-1ba3e8699a14","command_id":"28d95536-79b4-8981-9d11-dc4adddc0f01","timestamp":"2027-01-03T07:52:36.962361+00:00","delivery_id":1,"place":"van 10"}', '188d68ea-e397-4fe1-a54a-1ba3e8699a14', '7ed6e0e5-2a7d-4193-b006-b3a481908e7f', 1798962756, '{"causation-id":"28d95536-79b4-8981-9d11-dc4adddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (11, 't0123456789', NULL, '0e982a53-6822-41d4-8abf-6918ed3094ad', 'timer.Started', '{"event_id":"a32ae2db-4ef2-4abf-96e4-1f92d98ecdd3","command_id":"f3702423-af46-4478-a0f3-cd309ea921a7","timestamp":"2027-01-03T07:52:37.994333+00:00","timer_id":"0e982a53-6822-41d4-8abf-6918ed3094ad"}', 'a32ae2db-4ef2-4abf-96e4-1f92d98ecdd3', 'f3702423-af46-4478-a0f3-cd309ea921a7', 1798962757, '{"causation-id":"f3702423-af46-4478-a0f3-cd309ea921a7","schema-version":1,"aggregate-type":"timer","aggregate-id":"0e982a53-6822-41d4-8abf-6918ed3094ad","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (12, 't0123456789', NULL, 'd26149e0-8180-4074-9252-623cc18caac7', 'timer.Started', '{"event_id":"7be3a682-ece3-4dd8-b629-c15b7cac87b3","command_id":"6466d07e-edef-4fc2-b843-35ecf4297721","timestamp":"2027-01-03T07:52:38.084387+00:00","timer_id":"d26149e0-8180-4074-9252-623cc18caac7"}', '7be3a682-ece3-4dd8-b629-c15b7cac87b3', '6466d07e-edef-4fc2-b843-35ecf4297721', 1798962758, '{"causation-id":"6466d07e-edef-4fc2-b843-35ecf4297721","schema-version":1,"aggregate-type":"timer","aggregate-id":"d26149e0-8180-4074-9252-623cc18caac7","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (13, 't0123456789', NULL, '307a0b57-5d11-8c80-8a34-e0df53c05070', 'booking.Booked', '{"event_id":"88cfb7eb-2674-4ccf-b415-194464c6e0d6","command_id":"e16d5124-99ec-45c2-a4c5-32ce63f0b314","timestamp":"2027-01-03T07:52:38.119413+00:00","booking_id":2}', '88cfb7eb-2674-4ccf-b415-194464c6e0d6', 'e16d5124-99ec-45c2-a4c5-32ce63f0b314', 1798962758, '{"causation-id":"e16d5124-99ec-45c2-a4c5-32ce63f0b314","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (14, 't0123456789', NULL, '11bafb64-a577-81c0-86b6-662710056dd5', 'booking.Booked', '{"event_id":"08d1cb9f-73f7-4038-b302-a0640f3aafc8","command_id":"c73b8e1f-c367-4680-abe5-36a85a80ea6c","timestamp":"2027-01-03T07:52:38.300216+00:00","booking_id":3}', '08d1cb9f-73f7-4038-b302-a0640f3aafc8', 'c73b8e1f-c367-4680-abe5-36a85a80ea6c', 1798962758, '{"causation-id":"c73b8e1f-c367-4680-abe5-36a85a80ea6c","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (15, 't0123456789', NULL, '665ec776-a79d-8058-932f-c4417de4c9b7', 'booking.Booked', '{"event_id":"01021e1e-df36-4552-bd34-1e6a8e11510e","command_id":"d3817acf-71b9-4b9c-81e0-c8b047a7abbc","timestamp":"2027-01-03T07:52:38.344295+00:00","booking_id":4}', '01021e1e-df36-4552-bd34-1e6a8e11510e', 'd3817acf-71b9-4b9c-81e0-c8b047a7abbc', 1798962758, '{"causation-id":"d3817acf-71b9-4b9c-81e0-c8b047a7abbc","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (16, 't0123456789', NULL, '3c6e7484-ab2e-89f0-9c62-51852512e47f', 'booking.Booked', '{"event_id":"68d3b7a2-de19-4ce0-8659-28c36863fc0d","command_id":"c3b92fdd-3d25-499f-95b2-48441584107b","timestamp":"2027-01-03T07:52:38.387074+00:00","booking_id":5}', '68d3b7a2-de19-4ce0-8659-28c36863fc0d', 'c3b92fdd-3d25-499f-95b2-48441584107b', 1798962758, '{"causation-id":"c3b92fdd-3d25-499f-95b2-48441584107b","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (17, 't0123456789', NULL, 'd200f522-742b-8dc7-8eb3-447774a5475c', 'booking.Booked', '{"event_id":"f218092b-6f0e-4992-8261-0c4300051563","command_id":"bd923916-5ffb-4d42-af69-df5a2f84d86e","timestamp":"2027-01-03T07:52:38.433481+00:00","booking_id":6}', 'f218092b-6f0e-4992-8261-0c4300051563', 'bd923916-5ffb-4d42-af69-df5a2f84d86e', 1798962758, '{"causation-id":"bd923916-5ffb-4d42-af69-df5a2f84d86e","schema-version":1,"aggregate-type":"booking","aggregate-id":"6","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, 'f2ccc6fa-5f05-8420-9533-749c89c8a0be', 'delivery.Moved', '{"event_id":"8a3c491b-3ac3-42f4-8c2e-900f1c3972c4","command_id":"ca68243b-8248-8a30-bfe3-6abcdddc0f01","timestamp":"2027-01-03T07:52:44.688795+00:00","delivery_id":1835395200,"place":"planned"}', '8a3c491b-3ac3-42f4-8c2e-900f1c3972c4', '645245f7-085e-8dd1-9ed7-f906dddc0f01', 1798962764, '{"causation-id":"ca68243b-8248-8a30-bfe3-6abcdddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2027-01-03 07:52:16.259363+00');


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('0263c03d-ad03-4045-a98f-552301d15cb0', 't0123456789', 'tasks', 'tasks', 'vm', 12363, '0.8.0+g507c41b55', '2027-01-03 07:52:36.297875+00', '2027-01-03 07:52:37.495195+00', false, 0, 0.03854365971802917, 0, '[]', NULL, true, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{"task.Charge":{"succeeded":0.1,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":1798962756.906056},"task.Charge:give-up":{"succeeded":0.0,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":null}}');
INSERT INTO public.processes VALUES ('cca63986-65f6-4c6a-9546-5aaf5f78a29b', 't0123456789', 'consumer', 'consumer', 'vm', 12152, '0.8.0+g507c41b55', '2027-01-03 07:52:25.697263+00', '2027-01-03 07:52:44.752313+00', false, 0, 0.08303947406772835, 0.5846890112523999, '[["active",17.983759458000122,0.000031769000088388566]]', NULL, true, NULL, true, 't0123456789.commands.lock1', 'tests unknown', '{"refused_bindings":null,"arrivals":[{"exchange":"carrier.9ed2d7465a174b92b1b74d8ae58a9d8a","name":"parcel.Scanned","versions":[1],"subscribed_version_at":1798962758.979085,"other_version_at":null}],"unmatched":[]}', NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('24eda560-3ab7-4f81-8fdc-82bf0eb60e26', 't0123456789', 'tasks', 'tasks', 'vm', 12405, '0.8.0+g507c41b55', '2027-01-03 07:52:48.065564+00', '2027-01-03 07:52:48.065564+00', false, 0, 0, 0, '[]', NULL, false, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{}');


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '2028-02-29 00:30:00+00', '\x7b22636f6d6d616e645f6964223a2237663433666562652d633133322d383530662d386633362d386434636464646330663031222c2274696d657374616d70223a22323032382d30322d32395430303a33303a30302b30303a3030222c227363686564756c65223a22666565732d31222c22706c616e6e65645f6174223a22323032382d30322d32395430303a33303a30302b30303a3030227d', '{"type":"RunSchedule","message_id":"7f43febe-c132-850f-8f36-8d4cdddc0f01","headers":{"schema-version":1,"retry-schedule":"fees-1","retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '7f43febe-c132-850f-8f36-8d4cdddc0f01', 1, 0, NULL, 'date', NULL, 1835397000000000, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (8, 't0123456789', '2027-01-03 08:52:37.986013+00', '\x7b22636f6d6d616e645f6964223a2265343963613762612d363066652d383738362d383732632d653762616464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a33372e3939343234332b30303a3030222c2274696d65725f6964223a2230653938326135332d363832322d343164342d386162662d363931386564333039346164222c227365636f6e6473223a333630302c2274696d6573223a312c22666565223a22302e3030227d', '{"type":"timer.Ring","message_id":"e49ca7ba-60fe-8786-872c-e7badddc0f01","correlation_id":"f3702423-af46-4478-a0f3-cd309ea921a7","headers":{"retry-cause":"f3702423-af46-4478-a0f3-cd309ea921a7","schema-version":1,"retry-internal":1,"retry-defaults":"[\"seconds\",\"times\",\"fee\"]","retry-attempt":1,"retry-first":1,"retry-history":""}}', 'e49ca7ba-60fe-8786-872c-e7badddc0f01', 1, 0, NULL, 'date', NULL, 1798966357986013, 0, NULL, '0e982a53-6822-41d4-8abf-6918ed3094ad', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (10, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2233613163346336322d336233342d383962352d623538652d346432376464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a33382e3131393330382b30303a3030222c22626f6f6b696e675f6964223a322c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"3a1c4c62-3b34-89b5-b58e-4d27dddc0f01","correlation_id":"e16d5124-99ec-45c2-a4c5-32ce63f0b314","headers":{"retry-cause":"e16d5124-99ec-45c2-a4c5-32ce63f0b314","schema-version":1,"retry-internal":1,"retry-attempt":2,"retry-first":1,"retry-history":"2027-01-03T07:52:48.284+00:00","retry-last":0}}', '3a1c4c62-3b34-89b5-b58e-4d27dddc0f01', 2, 0, 'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:47 in charge)', 'task', NULL, 1798962758075398, 0, NULL, NULL, 'task.Charge', '2027-01-03 09:01:38.001484+00', NULL, '2027-01-03 07:52:48.218475+00');
INSERT INTO public.retries VALUES (9, 't0123456789', '2126-12-10 07:52:38.075398+00', '\x7b22636f6d6d616e645f6964223a2265313931313435362d363338372d386431662d383266652d306635616464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a33382e3038343236362b30303a3030222c2274696d65725f6964223a2264323631343965302d383138302d343037342d393235322d363233636331386361616337222c227365636f6e6473223a333135333630303030302c2274696d6573223a312c22666565223a22302e3030227d', '{"type":"timer.Ring","message_id":"e1911456-6387-8d1f-82fe-0f5adddc0f01","correlation_id":"6466d07e-edef-4fc2-b843-35ecf4297721","headers":{"retry-cause":"6466d07e-edef-4fc2-b843-35ecf4297721","schema-version":1,"retry-internal":1,"retry-defaults":"[\"seconds\",\"times\",\"fee\"]","retry-attempt":1,"retry-first":1,"retry-history":""}}', 'e1911456-6387-8d1f-82fe-0f5adddc0f01', 1, 0, NULL, 'date', NULL, 4952562758075398, 0, NULL, 'd26149e0-8180-4074-9252-623cc18caac7', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (14, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2237626239663966362d313766652d386361612d393138372d383765616464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a33382e3433333432362b30303a3030222c22626f6f6b696e675f6964223a362c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"7bb9f9f6-17fe-8caa-9187-87eadddc0f01","correlation_id":"bd923916-5ffb-4d42-af69-df5a2f84d86e","headers":{"retry-cause":"bd923916-5ffb-4d42-af69-df5a2f84d86e","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '7bb9f9f6-17fe-8caa-9187-87eadddc0f01', 1, 0, NULL, 'task', NULL, 1798962758431289, 0, NULL, NULL, 'task.Charge', '2027-01-03 07:52:38.431289+00', NULL, NULL);
INSERT INTO public.retries VALUES (16, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2237343135633031302d616638332d383634382d626464662d336132306464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a34342e3538383134322b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a317d', '{"type":"task.Charge","message_id":"7415c010-af83-8648-bddf-3a20dddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '7415c010-af83-8648-bddf-3a20dddc0f01', 1, 0, NULL, 'task', NULL, 1798962764579214, 0, NULL, NULL, 'task.Charge', '2027-01-03 07:52:44.579214+00', NULL, NULL);
INSERT INTO public.retries VALUES (17, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2261666534346666622d323936662d383437332d396331622d396162306464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a34342e3538383136382b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a327d', '{"type":"task.Charge","message_id":"afe44ffb-296f-8473-9c1b-9ab0dddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'afe44ffb-296f-8473-9c1b-9ab0dddc0f01', 1, 0, NULL, 'task', NULL, 1798962764579214, 0, NULL, NULL, 'task.Charge', '2027-01-03 07:52:44.579214+00', NULL, NULL);
INSERT INTO public.retries VALUES (18, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2233623366373239652d623434642d386330342d616137332d333066646464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a34342e3538383138362b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a337d', '{"type":"task.Charge","message_id":"3b3f729e-b44d-8c04-aa73-30fddddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '3b3f729e-b44d-8c04-aa73-30fddddc0f01', 1, 0, NULL, 'task', NULL, 1798962764579214, 0, NULL, NULL, 'task.Charge', '2027-01-03 07:52:44.579214+00', NULL, NULL);
INSERT INTO public.retries VALUES (13, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2263643939316433302d666231352d383633352d383463632d313134356464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a33382e3338373031382b30303a3030222c22626f6f6b696e675f6964223a352c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"cd991d30-fb15-8635-84cc-1145dddc0f01","correlation_id":"c3b92fdd-3d25-499f-95b2-48441584107b","headers":{"retry-cause":"c3b92fdd-3d25-499f-95b2-48441584107b","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'cd991d30-fb15-8635-84cc-1145dddc0f01', 1, 0, NULL, 'task', NULL, 1798962758381195, 1, NULL, NULL, 'task.Charge', '2027-01-03 07:55:18.418224+00', 'ed69fff7-c170-404f-af11-588b341a3585', '2027-01-03 07:52:48.418561+00');
INSERT INTO public.retries VALUES (19, 't0123456789', '2027-01-03 07:52:48.339675+00', '\x7b22636f6d6d616e645f6964223a2239623061343036322d353438652d386335392d613039612d613332316464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a34382e3332333534302b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a226465706f74203130227d', '{"type":"delivery.RecordScan","message_id":"9b0a4062-548e-8c59-a09a-a321dddc0f01","correlation_id":"c73b8e1f-c367-4680-abe5-36a85a80ea6c","headers":{"retry-cause":"e5157407-78d2-8a27-9bbf-336ddddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '9b0a4062-548e-8c59-a09a-a321dddc0f01', 1, 0, NULL, 'date', NULL, 1798962768339675, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (20, 't0123456789', '2027-01-03 07:52:48.339675+00', '\x7b22636f6d6d616e645f6964223a2264666161633631612d376638382d383864362d386134342d633238356464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a34382e3332333537302b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type":"delivery.RecordScan","message_id":"dfaac61a-7f88-88d6-8a44-c285dddc0f01","correlation_id":"c73b8e1f-c367-4680-abe5-36a85a80ea6c","headers":{"retry-cause":"e5157407-78d2-8a27-9bbf-336ddddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'dfaac61a-7f88-88d6-8a44-c285dddc0f01', 1, 0, NULL, 'date', NULL, 1798962768339675, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (21, 't0123456789', '2027-01-03 07:52:48.339675+00', '\x7b22636f6d6d616e645f6964223a2237363236613163302d386439622d386339312d396637612d616263366464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a34382e3332333538362b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type":"delivery.RecordScan","message_id":"7626a1c0-8d9b-8c91-9f7a-abc6dddc0f01","correlation_id":"c73b8e1f-c367-4680-abe5-36a85a80ea6c","headers":{"retry-cause":"e5157407-78d2-8a27-9bbf-336ddddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '7626a1c0-8d9b-8c91-9f7a-abc6dddc0f01', 1, 0, NULL, 'date', NULL, 1798962768339675, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (22, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2262303762396562392d303930342d383266632d383962322d376163326464646330663031222c2274696d657374616d70223a22323032372d30312d30335430373a35323a33382e3334343233332b30303a3030222c22626f6f6b696e675f6964223a342c22616d6f756e74223a31307d', '{"type":"task.Charge:give-up","message_id":"b07b9eb9-0904-82fc-89b2-7ac2dddc0f01","correlation_id":"d3817acf-71b9-4b9c-81e0-c8b047a7abbc","headers":{"schema-version":1,"retry-attempt":1,"retry-first":1,"retry-history":"","retry-cause":"630ff6dc-a915-8f2a-8927-9149dddc0f01","retry-internal":1,"retry-reason":"card-refused: The provider has refused the card."}}', 'b07b9eb9-0904-82fc-89b2-7ac2dddc0f01', 1, 0, NULL, 'task', NULL, 1798962768388181, 0, NULL, NULL, 'task.Charge:give-up', '2027-01-03 07:52:48.388181+00', NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'booking.Book', 1, '(says no name)', '2027-01-03 07:52:30.553368+00', '2027-01-03 07:52:40.703646+00', 6);
INSERT INTO public.senders VALUES ('t0123456789', 'timer.Start', 1, '(says no name)', '2027-01-03 07:52:30.553368+00', '2027-01-03 07:52:40.703646+00', 3);


--
-- Data for Name: shard_keys; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.shard_keys VALUES ('t0123456789', '0');
INSERT INTO public.shard_keys VALUES ('t0123456789', '1');
INSERT INTO public.shard_keys VALUES ('t0123456789', '2');
INSERT INTO public.shard_keys VALUES ('t0123456789', '3');
INSERT INTO public.shard_keys VALUES ('t0123456789', '4');
INSERT INTO public.shard_keys VALUES ('t0123456789', '5');
INSERT INTO public.shard_keys VALUES ('t0123456789', '6');
INSERT INTO public.shard_keys VALUES ('t0123456789', '7');
INSERT INTO public.shard_keys VALUES ('t0123456789', '8');
INSERT INTO public.shard_keys VALUES ('t0123456789', '9');
INSERT INTO public.shard_keys VALUES ('t0123456789', 'a');
INSERT INTO public.shard_keys VALUES ('t0123456789', 'b');
INSERT INTO public.shard_keys VALUES ('t0123456789', 'c');
INSERT INTO public.shard_keys VALUES ('t0123456789', 'd');
INSERT INTO public.shard_keys VALUES ('t0123456789', 'e');
INSERT INTO public.shard_keys VALUES ('t0123456789', 'f');


--
-- Data for Name: task_pauses; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.task_pauses VALUES ('t0123456789', 'task.Charge', '2027-01-03 07:52:50.702737+00', NULL);


--
-- Data for Name: task_rates; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: timers; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.timers VALUES ('6e9a03e3-ffea-448b-a22f-05f9da724bcc', 1, 2);
INSERT INTO public.timers VALUES ('0e982a53-6822-41d4-8abf-6918ed3094ad', 0, 1);
INSERT INTO public.timers VALUES ('d26149e0-8180-4074-9252-623cc18caac7', 0, 1);


--
-- Name: audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.audit_id_seq', 15, true);


--
-- Name: dead_letters_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.dead_letters_id_seq', 2, true);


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

SELECT pg_catalog.setval('public.outbox_id_seq', 19, true);


--
-- Name: retries_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.retries_id_seq', 22, true);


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
-- Name: bookings pk_bookings; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.bookings
    ADD CONSTRAINT pk_bookings PRIMARY KEY (id);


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
-- Name: deliveries pk_deliveries; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.deliveries
    ADD CONSTRAINT pk_deliveries PRIMARY KEY (id);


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
-- Name: timers pk_timers; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.timers
    ADD CONSTRAINT pk_timers PRIMARY KEY (id);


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


