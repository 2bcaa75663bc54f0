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

INSERT INTO public.alembic_version VALUES ('c034');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2027-01-05 16:59:47.365503+00', 'root', 'migrate', '{"from": [], "to": ["c034"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2027-01-05 16:59:47.80319+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2027-01-05 16:59:53.369681+00', 'root', 'waiting now', '{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2027-01-05 16:59:54.629545+00', 'root', 'pause', '{"type": "task.Charge"}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2027-01-05 16:59:55.110689+00', 'root', 'read', '{"page": "waiting list", "commands": ["bfeed96f-4666-83c8-81ab-becadddc0f01"]}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2027-01-05 16:59:55.561737+00', 'root', 'read', '{"page": "history", "aggregate": "1", "aggregate_type": "booking"}', 'root');
INSERT INTO public.audit VALUES (13, 't0123456789', '2027-01-05 16:59:55.99911+00', 'root', 'read', '{"page": "history", "aggregate": "4", "aggregate_type": "booking"}', 'root');
INSERT INTO public.audit VALUES (15, 't0123456789', '2027-01-05 16:59:56.438337+00', 'root', 'read', '{"page": "history", "aggregate": "0", "aggregate_type": "delivery"}', 'root');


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

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'The event cannot be translated: ValueError: The code has not been corrected yet.', '134b03b0-9db6-88b6-9fdf-cfa7dddc0f01', 'parcel.Scanned', '{}', 'Traceback (most recent call last):
  File "worker/processing/translation.py", line 175, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 75, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
', '[]', '\x7b2270617263656c223a20302c2022706c616365223a202241746c616e746973227d', 34, '{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.572597dc3b704c9f89d960aaf9ff98ee", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}', '2027-01-05 16:59:52.279332+00', '7a4eb93ea064');
INSERT INTO public.dead_letters VALUES (2, 't0123456789', 'rejected', 'card-refused: The provider has refused the card.', 'ee579096-badb-8f2f-bbfb-df88dddc0f01', 'task.Charge', '{}', 'Traceback (most recent call last):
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
', '["2027-01-05T16:59:54.186+00:00"]', '\x7b22636f6d6d616e645f6964223a2265653537393039362d626164622d386632662d626266622d646638386464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35322e3433313631352b30303a3030222c22626f6f6b696e675f6964223a342c22616d6f756e74223a31307d', 127, '{"type": "task.Charge", "message_id": "ee579096-badb-8f2f-bbfb-df88dddc0f01", "correlation_id": "e829cbe2-41d3-4533-b077-78413517a4dc", "headers": {"retry-cause": "e829cbe2-41d3-4533-b077-78413517a4dc", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-given-up": 1}}', '2027-01-05 16:59:54.186898+00', '99c151381781');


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

INSERT INTO public.inbox VALUES ('t0123456789', '7f43febe-c132-850f-8f36-8d4cdddc0f01', '68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912', 'retrying', 1, NULL, '2027-01-05 16:59:48.496444+00', 'RunSchedule', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '64622e9f-5fff-45f8-a49a-d39a948343f9', '4892b1b94fbf517d928297d0c4429fe0a04f35237214dc23c4d8df262e43e710', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"b56a700b-941f-40bb-81d0-903fd050d7f1\",\"command_id\":\"64622e9f-5fff-45f8-a49a-d39a948343f9\",\"timestamp\":\"2027-01-05T16:59:50.782307+00:00\",\"timer_id\":\"179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f\"}","message_id":"b56a700b-941f-40bb-81d0-903fd050d7f1","correlation_id":"64622e9f-5fff-45f8-a49a-d39a948343f9","timestamp":1799168390,"headers":{"causation-id":"64622e9f-5fff-45f8-a49a-d39a948343f9","schema-version":1,"aggregate-type":"timer","aggregate-id":"179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:50.785202+00', 'timer.Start', 'timer', '179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f');
INSERT INTO public.inbox VALUES ('t0123456789', 'a6c37e29-7016-81b0-8af8-ed22dddc0f01', 'b2c812837ac3df8e3fb21192f2baa336d1a6f83e4920c896796f0d99fc0ee833', 'applied', 1, '{"type":"timer.Rung","body":"{\"event_id\":\"ee07fc94-9d59-4a69-8268-6e08ee078b4b\",\"command_id\":\"a6c37e29-7016-81b0-8af8-ed22dddc0f01\",\"timestamp\":\"2027-01-05T16:59:50.821400+00:00\",\"timer_id\":\"179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f\",\"remaining\":0}","message_id":"ee07fc94-9d59-4a69-8268-6e08ee078b4b","correlation_id":"64622e9f-5fff-45f8-a49a-d39a948343f9","timestamp":1799168390,"headers":{"causation-id":"a6c37e29-7016-81b0-8af8-ed22dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f","aggregate-version":2,"new-version":2},"events":[],"cause_id":"64622e9f-5fff-45f8-a49a-d39a948343f9"}', '2027-01-05 16:59:50.822007+00', 'timer.Ring', 'timer', '179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f');
INSERT INTO public.inbox VALUES ('t0123456789', '8e0314e8-b977-8bd4-ac0b-58cfdddc0f01', '71c5bc9b509d4ad3cc09b5ef6cd76a747ae8ba6ea83bc6f9ffb6450bbe6d73a3', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"97904783-327b-4450-bdf6-396b284145fe\",\"command_id\":\"8e0314e8-b977-8bd4-ac0b-58cfdddc0f01\",\"timestamp\":\"2027-01-05T16:59:50.851565+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}","message_id":"97904783-327b-4450-bdf6-396b284145fe","correlation_id":"Brno","timestamp":1799168390,"headers":{"causation-id":"8e0314e8-b977-8bd4-ac0b-58cfdddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1},"events":[],"exchange":"carrier.572597dc3b704c9f89d960aaf9ff98ee","routing_key":""}', '2027-01-05 16:59:50.852395+00', 'delivery.RecordScan', 'delivery', '0');
INSERT INTO public.inbox VALUES ('t0123456789', '63dc904b-a2c7-4413-9711-f0fc779bd6be', 'da9011e761d8f1632ad532798939832a96bc57c7462d88594d49a8fd7d2d3db9', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"f32ab230-a9f7-4828-afb7-03556bb08d4b\",\"command_id\":\"63dc904b-a2c7-4413-9711-f0fc779bd6be\",\"timestamp\":\"2027-01-05T16:59:50.881579+00:00\",\"booking_id\":1}","message_id":"f32ab230-a9f7-4828-afb7-03556bb08d4b","correlation_id":"63dc904b-a2c7-4413-9711-f0fc779bd6be","timestamp":1799168390,"headers":{"causation-id":"63dc904b-a2c7-4413-9711-f0fc779bd6be","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:50.886026+00', 'booking.Book', 'booking', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '1c81d5f7-8d2b-8765-bad5-e36bdddc0f01', '7c2098d3ce39bb0d6f291dcd07b29fa6550dd034938988e969a8455263969418', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"b03c865a-ded0-4b62-a19c-112231406bcf\",\"command_id\":\"1c81d5f7-8d2b-8765-bad5-e36bdddc0f01\",\"timestamp\":\"2027-01-05T16:59:51.641749+00:00\",\"command_type\":\"task.Charge\"}","message_id":"b03c865a-ded0-4b62-a19c-112231406bcf","correlation_id":"63dc904b-a2c7-4413-9711-f0fc779bd6be","timestamp":1799168391,"headers":{"causation-id":"1c81d5f7-8d2b-8765-bad5-e36bdddc0f01","schema-version":1},"events":[],"aggregate_id":"1","aggregate_type":"booking","follow_up_ids":["f4cd6ec4-9076-80c7-ab2d-e5e7dddc0f01","f90aa43e-1bb0-8410-8534-19b1dddc0f01","aa1c2e07-d87f-8e84-9d1a-0814dddc0f01"],"cause_id":"63dc904b-a2c7-4413-9711-f0fc779bd6be"}', '2027-01-05 16:59:51.642042+00', 'task.Charge', 'booking', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'aa1c2e07-d87f-8e84-9d1a-0814dddc0f01', 'ff57a46bad17952e1163c05389672de13902c494e0adb4251cfc2b97a543a5ea', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"e7844000-24a4-441f-b2d1-d4beb84c5be1\",\"command_id\":\"aa1c2e07-d87f-8e84-9d1a-0814dddc0f01\",\"timestamp\":\"2027-01-05T16:59:51.698930+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"e7844000-24a4-441f-b2d1-d4beb84c5be1","correlation_id":"63dc904b-a2c7-4413-9711-f0fc779bd6be","timestamp":1799168391,"headers":{"causation-id":"aa1c2e07-d87f-8e84-9d1a-0814dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3},"events":[],"cause_id":"1c81d5f7-8d2b-8765-bad5-e36bdddc0f01"}', '2027-01-05 16:59:51.699324+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'f4cd6ec4-9076-80c7-ab2d-e5e7dddc0f01', 'deb9ba9c3224432ec1d3a444de105eb66725f8511fdf1f22fd55727ac2d6682c', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"b8eccb97-d411-4982-8b54-ef607d6b4f5b\",\"command_id\":\"f4cd6ec4-9076-80c7-ab2d-e5e7dddc0f01\",\"timestamp\":\"2027-01-05T16:59:51.675559+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}","message_id":"b8eccb97-d411-4982-8b54-ef607d6b4f5b","correlation_id":"63dc904b-a2c7-4413-9711-f0fc779bd6be","timestamp":1799168391,"headers":{"causation-id":"f4cd6ec4-9076-80c7-ab2d-e5e7dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[],"cause_id":"1c81d5f7-8d2b-8765-bad5-e36bdddc0f01"}', '2027-01-05 16:59:51.699324+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'f90aa43e-1bb0-8410-8534-19b1dddc0f01', '59b88c8a03940b10d50c9e6e014df3c4b4b489249293a1734230a42e7f3c7421', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"2849813a-4697-4b2d-b671-1cab96338e38\",\"command_id\":\"f90aa43e-1bb0-8410-8534-19b1dddc0f01\",\"timestamp\":\"2027-01-05T16:59:51.698391+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"2849813a-4697-4b2d-b671-1cab96338e38","correlation_id":"63dc904b-a2c7-4413-9711-f0fc779bd6be","timestamp":1799168391,"headers":{"causation-id":"f90aa43e-1bb0-8410-8534-19b1dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2},"events":[],"cause_id":"1c81d5f7-8d2b-8765-bad5-e36bdddc0f01"}', '2027-01-05 16:59:51.699324+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '134b03b0-9db6-88b6-9fdf-cfa7dddc0f01', '33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"faf62a2b-f8ea-4e7f-a5dd-41204e8d037e\",\"command_id\":\"134b03b0-9db6-88b6-9fdf-cfa7dddc0f01\",\"timestamp\":\"2027-01-05T16:59:52.279735+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}","message_id":"faf62a2b-f8ea-4e7f-a5dd-41204e8d037e","correlation_id":"134b03b0-9db6-88b6-9fdf-cfa7dddc0f01","timestamp":1799168392,"headers":{"causation-id":"134b03b0-9db6-88b6-9fdf-cfa7dddc0f01","schema-version":1},"events":[],"error":"The event cannot be translated: ValueError: The code has not been corrected yet.","exchange":"carrier.572597dc3b704c9f89d960aaf9ff98ee","routing_key":""}', '2027-01-05 16:59:52.280171+00', 'parcel.Scanned', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '197f1f1b-07b7-4570-bd38-98e937366363', '57817b6ec4f2eb6825e14c012e4c58724a4c50dba50cf0caafe42ac796f1b0af', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"a852040f-167e-4a20-b3df-c6287228de28\",\"command_id\":\"197f1f1b-07b7-4570-bd38-98e937366363\",\"timestamp\":\"2027-01-05T16:59:52.311547+00:00\",\"timer_id\":\"80a82671-3c5b-45ee-912a-2d3f97ec38f7\"}","message_id":"a852040f-167e-4a20-b3df-c6287228de28","correlation_id":"197f1f1b-07b7-4570-bd38-98e937366363","timestamp":1799168392,"headers":{"causation-id":"197f1f1b-07b7-4570-bd38-98e937366363","schema-version":1,"aggregate-type":"timer","aggregate-id":"80a82671-3c5b-45ee-912a-2d3f97ec38f7","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:52.312792+00', 'timer.Start', 'timer', '80a82671-3c5b-45ee-912a-2d3f97ec38f7');
INSERT INTO public.inbox VALUES ('t0123456789', '8c3d96f4-dbd0-8b39-a8b0-978cdddc0f01', '5bbf82b18237f1e78fe08ae55f2cf20b58838abf36ee8ff2394e32e4bc60e1f8', 'retrying', 1, NULL, '2027-01-05 16:59:52.312792+00', 'timer.Ring', 'timer', '80a82671-3c5b-45ee-912a-2d3f97ec38f7');
INSERT INTO public.inbox VALUES ('t0123456789', '645d3d4a-2dab-4f75-bf6f-e8e1d2f44dd7', '0473f51ce3b4ac7f2dceb658665345140d38f78f38e000c4d22d8da1b2a50de4', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"1dbb483d-33d6-4683-aede-f3a28d58ad43\",\"command_id\":\"645d3d4a-2dab-4f75-bf6f-e8e1d2f44dd7\",\"timestamp\":\"2027-01-05T16:59:52.337466+00:00\",\"timer_id\":\"beed3615-f59f-4e96-993f-96976dddfa21\"}","message_id":"1dbb483d-33d6-4683-aede-f3a28d58ad43","correlation_id":"645d3d4a-2dab-4f75-bf6f-e8e1d2f44dd7","timestamp":1799168392,"headers":{"causation-id":"645d3d4a-2dab-4f75-bf6f-e8e1d2f44dd7","schema-version":1,"aggregate-type":"timer","aggregate-id":"beed3615-f59f-4e96-993f-96976dddfa21","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:52.370352+00', 'timer.Start', 'timer', 'beed3615-f59f-4e96-993f-96976dddfa21');
INSERT INTO public.inbox VALUES ('t0123456789', '706f91f7-b319-4ad0-813e-57e24e33a9c2', 'b436fcaed8cfa3639f1dd54266337a6f1618b8c289f9e3bcf33f4e38d673f804', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"f9c17f62-6d98-4ed2-a5c4-c26982960f53\",\"command_id\":\"706f91f7-b319-4ad0-813e-57e24e33a9c2\",\"timestamp\":\"2027-01-05T16:59:52.349000+00:00\",\"booking_id\":2}","message_id":"f9c17f62-6d98-4ed2-a5c4-c26982960f53","correlation_id":"706f91f7-b319-4ad0-813e-57e24e33a9c2","timestamp":1799168392,"headers":{"causation-id":"706f91f7-b319-4ad0-813e-57e24e33a9c2","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:52.370352+00', 'booking.Book', 'booking', '2');
INSERT INTO public.inbox VALUES ('t0123456789', '9ab2b225-5c7b-8bb4-ac69-69b7dddc0f01', '19c26f955c83f0a5df586d519345acf3bde0c66979316571926e5a02745a8a8b', 'retrying', 1, NULL, '2027-01-05 16:59:52.370352+00', 'timer.Ring', 'timer', 'beed3615-f59f-4e96-993f-96976dddfa21');
INSERT INTO public.inbox VALUES ('t0123456789', 'ef946939-66e6-46bb-9f44-ab8f442cb017', '2b5cd3a8b99aece90585a127d99a85c08dbb93a28767b60ff7774a4109f0fea1', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"e0944d31-8745-46d2-9408-565cb484b457\",\"command_id\":\"ef946939-66e6-46bb-9f44-ab8f442cb017\",\"timestamp\":\"2027-01-05T16:59:52.416613+00:00\",\"booking_id\":3}","message_id":"e0944d31-8745-46d2-9408-565cb484b457","correlation_id":"ef946939-66e6-46bb-9f44-ab8f442cb017","timestamp":1799168392,"headers":{"causation-id":"ef946939-66e6-46bb-9f44-ab8f442cb017","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:52.417858+00', 'booking.Book', 'booking', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'e829cbe2-41d3-4533-b077-78413517a4dc', '526c0c9bd00c978353248432a24c089fe1f02b294bc78bc6cf2bd4d5292a4847', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"f501cf1b-a1b7-4364-8b30-619a8500cfce\",\"command_id\":\"e829cbe2-41d3-4533-b077-78413517a4dc\",\"timestamp\":\"2027-01-05T16:59:52.431692+00:00\",\"booking_id\":4}","message_id":"f501cf1b-a1b7-4364-8b30-619a8500cfce","correlation_id":"e829cbe2-41d3-4533-b077-78413517a4dc","timestamp":1799168392,"headers":{"causation-id":"e829cbe2-41d3-4533-b077-78413517a4dc","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:52.433065+00', 'booking.Book', 'booking', '4');
INSERT INTO public.inbox VALUES ('t0123456789', '24ca93ea-a03d-4750-8e7e-c6204fa140d2', 'ea7372ea62558ddbbc23acad1de4b38d3d5af12144b1a45116a885c10f5ed875', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"caf4f93e-d8b2-4359-8427-c92c7b865a3a\",\"command_id\":\"24ca93ea-a03d-4750-8e7e-c6204fa140d2\",\"timestamp\":\"2027-01-05T16:59:52.446758+00:00\",\"booking_id\":5}","message_id":"caf4f93e-d8b2-4359-8427-c92c7b865a3a","correlation_id":"24ca93ea-a03d-4750-8e7e-c6204fa140d2","timestamp":1799168392,"headers":{"causation-id":"24ca93ea-a03d-4750-8e7e-c6204fa140d2","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:52.447813+00', 'booking.Book', 'booking', '5');
INSERT INTO public.inbox VALUES ('t0123456789', '9791ae31-ea00-8d37-8c79-2c65dddc0f01', 'cc39d582e8a724b3ca83a6f8f2b9d86a493978d33eb982c1dc7f02de7611d40e', 'retrying', 1, NULL, '2027-01-05 16:59:52.447813+00', 'task.Charge', 'booking', '5');
INSERT INTO public.inbox VALUES ('t0123456789', '671695ac-62c6-8a7d-9913-f86bdddc0f01', '611adcf768d4e31f88a3ecf86c55fddffd11a4fda42c2faf28f45fc9d02daf48', 'retrying', 1, NULL, '2027-01-05 16:59:52.465122+00', 'task.Charge', 'booking', '6');
INSERT INTO public.inbox VALUES ('t0123456789', 'cbd87d5c-4769-4fe4-9559-d35df69147ab', 'c198522099a005c0c681680037702deb3e9bbd75e93ccec7fffc5dbf0a7acc5d', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"631f1546-ed33-4550-9a9b-39ca45d17f4e\",\"command_id\":\"cbd87d5c-4769-4fe4-9559-d35df69147ab\",\"timestamp\":\"2027-01-05T16:59:52.464060+00:00\",\"booking_id\":6}","message_id":"631f1546-ed33-4550-9a9b-39ca45d17f4e","correlation_id":"cbd87d5c-4769-4fe4-9559-d35df69147ab","timestamp":1799168392,"headers":{"causation-id":"cbd87d5c-4769-4fe4-9559-d35df69147ab","schema-version":1,"aggregate-type":"booking","aggregate-id":"6","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-05 16:59:52.465122+00', 'booking.Book', 'booking', '6');
INSERT INTO public.inbox VALUES ('t0123456789', '645245f7-085e-8dd1-9ed7-f906dddc0f01', '1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"27165654-02b8-4ad7-ac54-dfe1e13701f0\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2027-01-05T16:59:53.395439+00:00\",\"command_type\":\"RunSchedule\"}","message_id":"27165654-02b8-4ad7-ac54-dfe1e13701f0","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1799168393,"headers":{"causation-id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1},"events":[],"follow_up_ids":["1361795c-c8f6-887e-9f8c-43eddddc0f01","8d1555e6-cb91-80b9-8773-77c1dddc0f01","df827fc4-07e3-845d-9ae0-b362dddc0f01","c28f07ef-332d-86b4-af2d-552bdddc0f01"],"schedule":"fees-0","planned_at":"2028-02-29T00:00:00+00:00"}', '2027-01-05 16:59:53.395589+00', 'RunSchedule', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '8d1555e6-cb91-80b9-8773-77c1dddc0f01', '606e7a67960c8bca6c2c70c2819185becaa0b758a96c61f6fe35a937631f5afc', 'retrying', 1, NULL, '2027-01-05 16:59:53.395589+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', 'c28f07ef-332d-86b4-af2d-552bdddc0f01', '1d8cb812f26580bb8f5b2a12f34b299763a8b3decc48e9a8eeab34b7fcb46b03', 'retrying', 1, NULL, '2027-01-05 16:59:53.395589+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', 'df827fc4-07e3-845d-9ae0-b362dddc0f01', '8657964b4cc37b3ba91d7525317f3cc21ad05cd0f1c6912b2c36d312d56e27ca', 'retrying', 1, NULL, '2027-01-05 16:59:53.395589+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', 'bfeed96f-4666-83c8-81ab-becadddc0f01', 'db2b51074623cee2bb26f68180cce8a2591fb2334b48bb9116c5261400e18077', 'retrying', 2, NULL, '2027-01-05 16:59:54.153813+00', 'task.Charge', 'booking', '2');
INSERT INTO public.inbox VALUES ('t0123456789', '1361795c-c8f6-887e-9f8c-43eddddc0f01', '1abbe6fa401e1533c6c53902a6e4ae52050c2e9ab108d602c5a2700ae2fd29ee', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"f0987a50-0a92-4140-8810-3b23eb9462ad\",\"command_id\":\"1361795c-c8f6-887e-9f8c-43eddddc0f01\",\"timestamp\":\"2027-01-05T16:59:53.424273+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}","message_id":"f0987a50-0a92-4140-8810-3b23eb9462ad","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1799168393,"headers":{"causation-id":"1361795c-c8f6-887e-9f8c-43eddddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1},"events":[],"cause_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01"}', '2027-01-05 16:59:53.424685+00', 'delivery.RecordScan', 'delivery', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', '3889c7d3-4ff8-8bee-b820-b8eddddc0f01', '0611e7e18230951b7128feb82a5c20e8ecfa3af560c9b50b7f61ebd5adf99434', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"471eabb0-36cd-4887-9894-0b3b377d92fe\",\"command_id\":\"3889c7d3-4ff8-8bee-b820-b8eddddc0f01\",\"timestamp\":\"2027-01-05T16:59:54.166574+00:00\",\"command_type\":\"task.Charge\"}","message_id":"471eabb0-36cd-4887-9894-0b3b377d92fe","correlation_id":"ef946939-66e6-46bb-9f44-ab8f442cb017","timestamp":1799168394,"headers":{"causation-id":"3889c7d3-4ff8-8bee-b820-b8eddddc0f01","schema-version":1},"events":[],"aggregate_id":"3","aggregate_type":"booking","follow_up_ids":["34b10f68-bd6f-84c0-824d-07ffdddc0f01","705b5775-4893-803b-88e6-25c1dddc0f01","06e03e1a-da68-879b-bc8c-f973dddc0f01"],"cause_id":"ef946939-66e6-46bb-9f44-ab8f442cb017"}', '2027-01-05 16:59:54.166717+00', 'task.Charge', 'booking', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '06e03e1a-da68-879b-bc8c-f973dddc0f01', '1705c5aa7e4015821255ce512e0049a7ec50857ffec460d16c18a2206a20828e', 'retrying', 1, NULL, '2027-01-05 16:59:54.166717+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '34b10f68-bd6f-84c0-824d-07ffdddc0f01', 'f6451379b0426297ae86df041abedb38ae530d6289e4e8ad76ddf46dfcd57467', 'retrying', 1, NULL, '2027-01-05 16:59:54.166717+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '705b5775-4893-803b-88e6-25c1dddc0f01', 'eb598d603cba23c00e5eca8017b5e194e0e9b17c03e40f7a311a2e1b2aab21b3', 'retrying', 1, NULL, '2027-01-05 16:59:54.166717+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'ee579096-badb-8f2f-bbfb-df88dddc0f01', '3646aeaddfee10b2ef7c63172ac48df44effcb651985e244f3325d55cac2656e', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"44e8233d-a463-490c-ab5a-dd18e3615ea1\",\"command_id\":\"ee579096-badb-8f2f-bbfb-df88dddc0f01\",\"timestamp\":\"2027-01-05T16:59:54.187230+00:00\",\"command_type\":\"task.Charge\",\"code\":\"rejected\",\"reason\":\"card-refused: The provider has refused the card.\"}","message_id":"44e8233d-a463-490c-ab5a-dd18e3615ea1","correlation_id":"e829cbe2-41d3-4533-b077-78413517a4dc","timestamp":1799168394,"headers":{"causation-id":"ee579096-badb-8f2f-bbfb-df88dddc0f01","schema-version":1},"events":[],"aggregate_id":"4","aggregate_type":"booking","error":"card-refused: The provider has refused the card.","failed_at":["2027-01-05T16:59:54.186+00:00"],"cause_id":"e829cbe2-41d3-4533-b077-78413517a4dc"}', '2027-01-05 16:59:54.18741+00', 'task.Charge', 'booking', '4');
INSERT INTO public.inbox VALUES ('t0123456789', 'e68b9c62-bfc1-80dd-8ffa-d649dddc0f01', '1ca3bd943b7e54c1518d254cb8d691cb553539365bfdd1be712b5da5e9fbdafa', 'retrying', 1, NULL, '2027-01-05 16:59:54.18741+00', 'task.Charge:give-up', 'booking', '4');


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

INSERT INTO public.outbox VALUES (3, 't0123456789', NULL, '179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f', 'timer.Started', '{"event_id":"b56a700b-941f-40bb-81d0-903fd050d7f1","command_id":"64622e9f-5fff-45f8-a49a-d39a948343f9","timestamp":"2027-01-05T16:59:50.782307+00:00","timer_id":"179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f"}', 'b56a700b-941f-40bb-81d0-903fd050d7f1', '64622e9f-5fff-45f8-a49a-d39a948343f9', 1799168390, '{"causation-id":"64622e9f-5fff-45f8-a49a-d39a948343f9","schema-version":1,"aggregate-type":"timer","aggregate-id":"179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (4, 't0123456789', NULL, '179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f', 'timer.Rung', '{"event_id":"ee07fc94-9d59-4a69-8268-6e08ee078b4b","command_id":"a6c37e29-7016-81b0-8af8-ed22dddc0f01","timestamp":"2027-01-05T16:59:50.821400+00:00","timer_id":"179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f","remaining":0}', 'ee07fc94-9d59-4a69-8268-6e08ee078b4b', '64622e9f-5fff-45f8-a49a-d39a948343f9', 1799168390, '{"causation-id":"a6c37e29-7016-81b0-8af8-ed22dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (5, 't0123456789', NULL, 'b6e2cc5e-776b-85c2-8588-2172ae44af85', 'delivery.Moved', '{"event_id":"97904783-327b-4450-bdf6-396b284145fe","command_id":"8e0314e8-b977-8bd4-ac0b-58cfdddc0f01","timestamp":"2027-01-05T16:59:50.851565+00:00","delivery_id":0,"place":"Brno"}', '97904783-327b-4450-bdf6-396b284145fe', 'Brno', 1799168390, '{"causation-id":"8e0314e8-b977-8bd4-ac0b-58cfdddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (6, 't0123456789', NULL, 'ad654689-9c34-8d0e-834c-14255678ed02', 'booking.Booked', '{"event_id":"f32ab230-a9f7-4828-afb7-03556bb08d4b","command_id":"63dc904b-a2c7-4413-9711-f0fc779bd6be","timestamp":"2027-01-05T16:59:50.881579+00:00","booking_id":1}', 'f32ab230-a9f7-4828-afb7-03556bb08d4b', '63dc904b-a2c7-4413-9711-f0fc779bd6be', 1799168390, '{"causation-id":"63dc904b-a2c7-4413-9711-f0fc779bd6be","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (8, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"b8eccb97-d411-4982-8b54-ef607d6b4f5b","command_id":"f4cd6ec4-9076-80c7-ab2d-e5e7dddc0f01","timestamp":"2027-01-05T16:59:51.675559+00:00","delivery_id":1,"place":"depot 10"}', 'b8eccb97-d411-4982-8b54-ef607d6b4f5b', '63dc904b-a2c7-4413-9711-f0fc779bd6be', 1799168391, '{"causation-id":"f4cd6ec4-9076-80c7-ab2d-e5e7dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (9, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"2849813a-4697-4b2d-b671-1cab96338e38","command_id":"f90aa43e-1bb0-8410-8534-19b1dddc0f01","timestamp":"2027-01-05T16:59:51.698391+00:00","delivery_id":1,"place":"van 10"}', '2849813a-4697-4b2d-b671-1cab96338e38', '63dc904b-a2c7-4413-9711-f0fc779bd6be', 1799168391, '{"causation-id":"f90aa43e-1bb0-8410-8534-19b1dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (10, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"e7844000-24a4-441f-b2d1-d4beb84c5be1","command_id":"aa1c2e07-d87f-8e84-9d1a-0814dddc0f01","timestamp":"2027-01-05T16:59:51.698930+00:00","delivery_id":1,"place":"van 10"}', 'e7844000-24a4-441f-b2d1-d4beb84c5be1', '63dc904b-a2c7-4413-9711-f0fc779bd6be', 1799168391, '{"causation-id":"aa1c2e07-d87f-8e84-9d1a-0814dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (11, 't0123456789', NULL, '80a82671-3c5b-45ee-912a-2d3f97ec38f7', 'timer.Started', '{"event_id":"a852040f-167e-4a20-b3df-c6287228de28","command_id":"197f1f1b-07b7-4570-bd38-98e937366363","timestamp":"2027-01-05T16:59:52.311547+00:00","timer_id":"80a82671-3c5b-45ee-912a-2d3f97ec38f7"}', 'a852040f-167e-4a20-b3df-c6287228de28', '197f1f1b-07b7-4570-bd38-98e937366363', 1799168392, '{"causation-id":"197f1f1b-07b7-4570-bd38-98e937366363","schema-version":1,"aggregate-type":"timer","aggregate-id":"80a82671-3c5b-45ee-912a-2d3f97ec38f7","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (12, 't0123456789', NULL, 'beed3615-f59f-4e96-993f-96976dddfa21', 'timer.Started', '{"event_id":"1dbb483d-33d6-4683-aede-f3a28d58ad43","command_id":"645d3d4a-2dab-4f75-bf6f-e8e1d2f44dd7","timestamp":"2027-01-05T16:59:52.337466+00:00","timer_id":"beed3615-f59f-4e96-993f-96976dddfa21"}', '1dbb483d-33d6-4683-aede-f3a28d58ad43', '645d3d4a-2dab-4f75-bf6f-e8e1d2f44dd7', 1799168392, '{"causation-id":"645d3d4a-2dab-4f75-bf6f-e8e1d2f44dd7","schema-version":1,"aggregate-type":"timer","aggregate-id":"beed3615-f59f-4e96-993f-96976dddfa21","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (13, 't0123456789', NULL, '307a0b57-5d11-8c80-8a34-e0df53c05070', 'booking.Booked', '{"event_id":"f9c17f62-6d98-4ed2-a5c4-c26982960f53","command_id":"706f91f7-b319-4ad0-813e-57e24e33a9c2","timestamp":"2027-01-05T16:59:52.349000+00:00","booking_id":2}', 'f9c17f62-6d98-4ed2-a5c4-c26982960f53', '706f91f7-b319-4ad0-813e-57e24e33a9c2', 1799168392, '{"causation-id":"706f91f7-b319-4ad0-813e-57e24e33a9c2","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (14, 't0123456789', NULL, '11bafb64-a577-81c0-86b6-662710056dd5', 'booking.Booked', '{"event_id":"e0944d31-8745-46d2-9408-565cb484b457","command_id":"ef946939-66e6-46bb-9f44-ab8f442cb017","timestamp":"2027-01-05T16:59:52.416613+00:00","booking_id":3}', 'e0944d31-8745-46d2-9408-565cb484b457', 'ef946939-66e6-46bb-9f44-ab8f442cb017', 1799168392, '{"causation-id":"ef946939-66e6-46bb-9f44-ab8f442cb017","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (15, 't0123456789', NULL, '665ec776-a79d-8058-932f-c4417de4c9b7', 'booking.Booked', '{"event_id":"f501cf1b-a1b7-4364-8b30-619a8500cfce","command_id":"e829cbe2-41d3-4533-b077-78413517a4dc","timestamp":"2027-01-05T16:59:52.431692+00:00","booking_id":4}', 'f501cf1b-a1b7-4364-8b30-619a8500cfce', 'e829cbe2-41d3-4533-b077-78413517a4dc', 1799168392, '{"causation-id":"e829cbe2-41d3-4533-b077-78413517a4dc","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (16, 't0123456789', NULL, '3c6e7484-ab2e-89f0-9c62-51852512e47f', 'booking.Booked', '{"event_id":"caf4f93e-d8b2-4359-8427-c92c7b865a3a","command_id":"24ca93ea-a03d-4750-8e7e-c6204fa140d2","timestamp":"2027-01-05T16:59:52.446758+00:00","booking_id":5}', 'caf4f93e-d8b2-4359-8427-c92c7b865a3a', '24ca93ea-a03d-4750-8e7e-c6204fa140d2', 1799168392, '{"causation-id":"24ca93ea-a03d-4750-8e7e-c6204fa140d2","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (17, 't0123456789', NULL, 'd200f522-742b-8dc7-8eb3-447774a5475c', 'booking.Booked', '{"event_id":"631f1546-ed33-4550-9a9b-39ca45d17f4e","command_id":"cbd87d5c-4769-4fe4-9559-d35df69147ab","timestamp":"2027-01-05T16:59:52.464060+00:00","booking_id":6}', '631f1546-ed33-4550-9a9b-39ca45d17f4e', 'cbd87d5c-4769-4fe4-9559-d35df69147ab', 1799168392, '{"causation-id":"cbd87d5c-4769-4fe4-9559-d35df69147ab","schema-version":1,"aggregate-type":"booking","aggregate-id":"6","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, 'f2ccc6fa-5f05-8420-9533-749c89c8a0be', 'delivery.Moved', '{"event_id":"f0987a50-0a92-4140-8810-3b23eb9462ad","command_id":"1361795c-c8f6-887e-9f8c-43eddddc0f01","timestamp":"2027-01-05T16:59:53.424273+00:00","delivery_id":1835395200,"place":"planned"}', 'f0987a50-0a92-4140-8810-3b23eb9462ad', '645245f7-085e-8dd1-9ed7-f906dddc0f01', 1799168393, '{"causation-id":"1361795c-c8f6-887e-9f8c-43eddddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2027-01-05 16:59:47.830773+00');


--
-- Data for Name: outbox_publications; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('86264268-3d29-45f0-99a2-6d4cbea4113b', 't0123456789', 'tasks', 'tasks', 'vm', 1856, '0.9.0+g80ea029d5', '2027-01-05 16:59:51.503441+00', '2027-01-05 16:59:52.23299+00', false, 0, 0, 0, '[]', NULL, true, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{"task.Charge":{"succeeded":0.1,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":1799168391.662988},"task.Charge:give-up":{"succeeded":0.0,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":null}}');
INSERT INTO public.processes VALUES ('c8c5b82b-dba5-4cdd-bced-4269e10246f7', 't0123456789', 'consumer', 'consumer', 'vm', 1824, '0.9.0+g80ea029d5', '2027-01-05 16:59:48.357982+00', '2027-01-05 16:59:53.630413+00', false, 0, 0.04716177808665434, 0.49716253196164983, '[["active",4.764071557000079,0.000016855000012583332]]', NULL, true, NULL, true, 't0123456789.commands.lock1', 'tests unknown', '{"refused_bindings":null,"arrivals":[{"exchange":"carrier.572597dc3b704c9f89d960aaf9ff98ee","name":"parcel.Scanned","versions":[1],"subscribed_version_at":1799168392.900012,"other_version_at":null}],"unmatched":[],"queues":[]}', NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('e6d144f6-e057-4f8f-a29b-4f85fe6ae3d0', 't0123456789', 'tasks', 'tasks', 'vm', 1901, '0.9.0+g80ea029d5', '2027-01-05 16:59:54.049896+00', '2027-01-05 16:59:54.049896+00', false, 0, 0, 0, '[]', NULL, false, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{"task.Charge":{"succeeded":0.0,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":null},"task.Charge:give-up":{"succeeded":0.0,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":null}}');


--
-- Data for Name: remembered_migrations; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '2028-02-29 00:30:00+00', '\x7b22636f6d6d616e645f6964223a2237663433666562652d633133322d383530662d386633362d386434636464646330663031222c2274696d657374616d70223a22323032382d30322d32395430303a33303a30302b30303a3030222c227363686564756c65223a22666565732d31222c22706c616e6e65645f6174223a22323032382d30322d32395430303a33303a30302b30303a3030227d', '{"type":"RunSchedule","message_id":"7f43febe-c132-850f-8f36-8d4cdddc0f01","headers":{"schema-version":1,"retry-schedule":"fees-1","retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '7f43febe-c132-850f-8f36-8d4cdddc0f01', 1, 0, NULL, 'date', NULL, 1835397000000000, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (8, 't0123456789', '2027-01-05 17:59:52.308244+00', '\x7b22636f6d6d616e645f6964223a2238633364393666342d646264302d386233392d613862302d393738636464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35322e3331313436362b30303a3030222c2274696d65725f6964223a2238306138323637312d336335622d343565652d393132612d326433663937656333386637222c227365636f6e6473223a333630302c2274696d6573223a312c22666565223a22302e3030227d', '{"type":"timer.Ring","message_id":"8c3d96f4-dbd0-8b39-a8b0-978cdddc0f01","correlation_id":"197f1f1b-07b7-4570-bd38-98e937366363","headers":{"retry-cause":"197f1f1b-07b7-4570-bd38-98e937366363","schema-version":1,"retry-internal":1,"retry-defaults":"[\"seconds\",\"times\",\"fee\"]","retry-attempt":1,"retry-first":1,"retry-history":""}}', '8c3d96f4-dbd0-8b39-a8b0-978cdddc0f01', 1, 0, NULL, 'date', NULL, 1799171992308244, 0, NULL, '80a82671-3c5b-45ee-912a-2d3f97ec38f7', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (10, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2262666565643936662d343636362d383363382d383161622d626563616464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35322e3334383933312b30303a3030222c22626f6f6b696e675f6964223a322c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"bfeed96f-4666-83c8-81ab-becadddc0f01","correlation_id":"706f91f7-b319-4ad0-813e-57e24e33a9c2","headers":{"retry-cause":"706f91f7-b319-4ad0-813e-57e24e33a9c2","schema-version":1,"retry-internal":1,"retry-attempt":2,"retry-first":1,"retry-history":"2027-01-05T16:59:54.150+00:00","retry-last":0}}', 'bfeed96f-4666-83c8-81ab-becadddc0f01', 2, 0, 'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:47 in charge)', 'task', NULL, 1799168392334173, 0, NULL, NULL, 'task.Charge', '2027-01-05 18:09:13.889345+00', NULL, '2027-01-05 16:59:54.126959+00');
INSERT INTO public.retries VALUES (9, 't0123456789', '2126-12-12 16:59:52.334173+00', '\x7b22636f6d6d616e645f6964223a2239616232623232352d356337622d386262342d616336392d363962376464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35322e3333373338352b30303a3030222c2274696d65725f6964223a2262656564333631352d663539662d346539362d393933662d393639373664646466613231222c227365636f6e6473223a333135333630303030302c2274696d6573223a312c22666565223a22302e3030227d', '{"type":"timer.Ring","message_id":"9ab2b225-5c7b-8bb4-ac69-69b7dddc0f01","correlation_id":"645d3d4a-2dab-4f75-bf6f-e8e1d2f44dd7","headers":{"retry-cause":"645d3d4a-2dab-4f75-bf6f-e8e1d2f44dd7","schema-version":1,"retry-internal":1,"retry-defaults":"[\"seconds\",\"times\",\"fee\"]","retry-attempt":1,"retry-first":1,"retry-history":""}}', '9ab2b225-5c7b-8bb4-ac69-69b7dddc0f01', 1, 0, NULL, 'date', NULL, 4952768392334173, 0, NULL, 'beed3615-f59f-4e96-993f-96976dddfa21', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (14, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2236373136393561632d363263362d386137642d393931332d663836626464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35322e3436333939382b30303a3030222c22626f6f6b696e675f6964223a362c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"671695ac-62c6-8a7d-9913-f86bdddc0f01","correlation_id":"cbd87d5c-4769-4fe4-9559-d35df69147ab","headers":{"retry-cause":"cbd87d5c-4769-4fe4-9559-d35df69147ab","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '671695ac-62c6-8a7d-9913-f86bdddc0f01', 1, 0, NULL, 'task', NULL, 1799168392462217, 0, NULL, NULL, 'task.Charge', '2027-01-05 16:59:52.462217+00', NULL, NULL);
INSERT INTO public.retries VALUES (16, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2238643135353565362d636239312d383062392d383737332d373763316464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35332e3339343536362b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a317d', '{"type":"task.Charge","message_id":"8d1555e6-cb91-80b9-8773-77c1dddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '8d1555e6-cb91-80b9-8773-77c1dddc0f01', 1, 0, NULL, 'task', NULL, 1799168393393353, 0, NULL, NULL, 'task.Charge', '2027-01-05 16:59:53.393353+00', NULL, NULL);
INSERT INTO public.retries VALUES (17, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2264663832376663342d303765332d383435642d396165302d623336326464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35332e3339343537352b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a327d', '{"type":"task.Charge","message_id":"df827fc4-07e3-845d-9ae0-b362dddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'df827fc4-07e3-845d-9ae0-b362dddc0f01', 1, 0, NULL, 'task', NULL, 1799168393393353, 0, NULL, NULL, 'task.Charge', '2027-01-05 16:59:53.393353+00', NULL, NULL);
INSERT INTO public.retries VALUES (18, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2263323866303765662d333332642d383662342d616632642d353532626464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35332e3339343537382b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a337d', '{"type":"task.Charge","message_id":"c28f07ef-332d-86b4-af2d-552bdddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'c28f07ef-332d-86b4-af2d-552bdddc0f01', 1, 0, NULL, 'task', NULL, 1799168393393353, 0, NULL, NULL, 'task.Charge', '2027-01-05 16:59:53.393353+00', NULL, NULL);
INSERT INTO public.retries VALUES (13, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2239373931616533312d656130302d386433372d386337392d326336356464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35322e3434363638312b30303a3030222c22626f6f6b696e675f6964223a352c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"9791ae31-ea00-8d37-8c79-2c65dddc0f01","correlation_id":"24ca93ea-a03d-4750-8e7e-c6204fa140d2","headers":{"retry-cause":"24ca93ea-a03d-4750-8e7e-c6204fa140d2","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '9791ae31-ea00-8d37-8c79-2c65dddc0f01', 1, 0, NULL, 'task', NULL, 1799168392443961, 1, NULL, NULL, 'task.Charge', '2027-01-05 17:02:24.199221+00', 'e6d144f6-e057-4f8f-91a3-97e274666da8', '2027-01-05 16:59:54.199435+00');
INSERT INTO public.retries VALUES (19, 't0123456789', '2027-01-05 16:59:54.166425+00', '\x7b22636f6d6d616e645f6964223a2233346231306636382d626436662d383463302d383234642d303766666464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35342e3136333136302b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a226465706f74203130227d', '{"type":"delivery.RecordScan","message_id":"34b10f68-bd6f-84c0-824d-07ffdddc0f01","correlation_id":"ef946939-66e6-46bb-9f44-ab8f442cb017","headers":{"retry-cause":"3889c7d3-4ff8-8bee-b820-b8eddddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '34b10f68-bd6f-84c0-824d-07ffdddc0f01', 1, 0, NULL, 'date', NULL, 1799168394166425, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (20, 't0123456789', '2027-01-05 16:59:54.166425+00', '\x7b22636f6d6d616e645f6964223a2237303562353737352d343839332d383033622d383865362d323563316464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35342e3136333137312b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type":"delivery.RecordScan","message_id":"705b5775-4893-803b-88e6-25c1dddc0f01","correlation_id":"ef946939-66e6-46bb-9f44-ab8f442cb017","headers":{"retry-cause":"3889c7d3-4ff8-8bee-b820-b8eddddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '705b5775-4893-803b-88e6-25c1dddc0f01', 1, 0, NULL, 'date', NULL, 1799168394166425, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (21, 't0123456789', '2027-01-05 16:59:54.166425+00', '\x7b22636f6d6d616e645f6964223a2230366530336531612d646136382d383739622d626338632d663937336464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35342e3136333137342b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type":"delivery.RecordScan","message_id":"06e03e1a-da68-879b-bc8c-f973dddc0f01","correlation_id":"ef946939-66e6-46bb-9f44-ab8f442cb017","headers":{"retry-cause":"3889c7d3-4ff8-8bee-b820-b8eddddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '06e03e1a-da68-879b-bc8c-f973dddc0f01', 1, 0, NULL, 'date', NULL, 1799168394166425, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (22, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2265363862396336322d626663312d383064642d386666612d643634396464646330663031222c2274696d657374616d70223a22323032372d30312d30355431363a35393a35322e3433313631352b30303a3030222c22626f6f6b696e675f6964223a342c22616d6f756e74223a31307d', '{"type":"task.Charge:give-up","message_id":"e68b9c62-bfc1-80dd-8ffa-d649dddc0f01","correlation_id":"e829cbe2-41d3-4533-b077-78413517a4dc","headers":{"schema-version":1,"retry-attempt":1,"retry-first":1,"retry-history":"","retry-cause":"ee579096-badb-8f2f-bbfb-df88dddc0f01","retry-internal":1,"retry-reason":"card-refused: The provider has refused the card."}}', 'e68b9c62-bfc1-80dd-8ffa-d649dddc0f01', 1, 0, NULL, 'task', NULL, 1799168394186817, 0, NULL, NULL, 'task.Charge:give-up', '2027-01-05 16:59:54.186817+00', NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'booking.Book', 1, '(says no name)', '2027-01-05 16:59:53.411979+00', '2027-01-05 16:59:53.411979+00', 6);
INSERT INTO public.senders VALUES ('t0123456789', 'timer.Start', 1, '(says no name)', '2027-01-05 16:59:53.411979+00', '2027-01-05 16:59:53.411979+00', 3);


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

INSERT INTO public.task_pauses VALUES ('t0123456789', 'task.Charge', '2027-01-05 16:59:54.630642+00', NULL);


--
-- Data for Name: task_rates; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: timers; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.timers VALUES ('179ff4c3-f3d2-4e56-aff2-dc7d3f904b3f', 1, 2);
INSERT INTO public.timers VALUES ('80a82671-3c5b-45ee-912a-2d3f97ec38f7', 0, 1);
INSERT INTO public.timers VALUES ('beed3615-f59f-4e96-993f-96976dddfa21', 0, 1);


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
-- Name: outbox_publications_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_publications_id_seq', 1, false);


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


