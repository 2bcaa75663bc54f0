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

INSERT INTO public.audit VALUES (1, 't0123456789', '2027-01-01 08:41:34.892302+00', 'root', 'migrate', '{"from": [], "to": ["c032"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2027-01-01 08:41:37.777426+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2027-01-01 08:41:55.38843+00', 'root', 'waiting now', '{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2027-01-01 08:42:02.399084+00', 'root', 'pause', '{"type": "task.Charge"}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2027-01-01 08:42:05.29086+00', 'root', 'read', '{"page": "waiting list", "commands": ["4ec2cdb2-a067-880a-969f-3e94dddc0f01"]}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2027-01-01 08:42:08.045742+00', 'root', 'read', '{"page": "history", "aggregate": "1", "aggregate_type": "booking"}', 'root');
INSERT INTO public.audit VALUES (13, 't0123456789', '2027-01-01 08:42:10.795092+00', 'root', 'read', '{"page": "history", "aggregate": "4", "aggregate_type": "booking"}', 'root');
INSERT INTO public.audit VALUES (15, 't0123456789', '2027-01-01 08:42:14.125983+00', 'root', 'read', '{"page": "history", "aggregate": "0", "aggregate_type": "delivery"}', 'root');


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

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'The event cannot be translated: ValueError: The code has not been corrected yet.', '97852772-4e05-8d55-b0b4-47fcdddc0f01', 'parcel.Scanned', '{}', 'Traceback (most recent call last):
  File "worker/processing/translation.py", line 145, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 75, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
', '[]', '\x7b2270617263656c223a20302c2022706c616365223a202241746c616e746973227d', 34, '{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.f26dd13568104baba5aa03f25834f301", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}', '2027-01-01 08:41:49.76707+00', '7a4eb93ea064');
INSERT INTO public.dead_letters VALUES (2, 't0123456789', 'rejected', 'card-refused: The provider has refused the card.', '583a9b94-a2d1-83d6-af71-82c6dddc0f01', 'task.Charge', '{}', 'Traceback (most recent call last):
  File "worker/tasks/attempt.py", line 160, in run
    return isolated_context().run(self._run_in_span, self._handler, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 175, in _run_in_span
    return self._decode_and_handle(handler, message)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 185, in _decode_and_handle
    follow_ups = call_method(handler, decoded.command, message, self._component.settings)
                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 204, in call_method
    return handler.handle(task)
           ^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 282, in handle
    return _follow_ups_of_call(self, method, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 307, in _follow_ups_of_call
    result = method(handler, *arguments)
             ^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 49, in charge
    raise CardRefused("The provider has refused the card.")
tests.upgrades.stored_work.CardRefused: The provider has refused the card.
', '["2027-01-01T08:41:59.680+00:00"]', '\x7b22636f6d6d616e645f6964223a2235383361396239342d613264312d383364362d616637312d383263366464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a34392e3837303330322b30303a3030222c22626f6f6b696e675f6964223a342c22616d6f756e74223a31307d', 127, '{"type": "task.Charge", "message_id": "583a9b94-a2d1-83d6-af71-82c6dddc0f01", "correlation_id": "41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622", "headers": {"retry-cause": "41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-given-up": 1}}', '2027-01-01 08:41:59.682637+00', '99c151381781');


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

INSERT INTO public.inbox VALUES ('t0123456789', '7f43febe-c132-850f-8f36-8d4cdddc0f01', '68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912', 'retrying', 1, NULL, '2027-01-01 08:41:42.258126+00', 'RunSchedule', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '85f345e7-fe43-4b43-8590-032ae32faf5d', 'fabba3407a4297b63bb272d6239af64a09541b32bd492e7c5fad26826c5d116f', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"c25db2af-4996-4903-9d33-77ff5d472e53\",\"command_id\":\"85f345e7-fe43-4b43-8590-032ae32faf5d\",\"timestamp\":\"2027-01-01T08:41:44.882514+00:00\",\"booking_id\":1}","message_id":"c25db2af-4996-4903-9d33-77ff5d472e53","correlation_id":"85f345e7-fe43-4b43-8590-032ae32faf5d","timestamp":1798792904,"headers":{"causation-id":"85f345e7-fe43-4b43-8590-032ae32faf5d","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:41:44.914044+00', 'booking.Book', 'booking', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'b19644e9-4645-4ebd-a3fc-208f95aad758', 'e95942ba8943b48372c476372729ca2198e384d409e45cf4ea9e616c15d59288', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"d778029e-e882-4052-a9be-9a35a6a956b0\",\"command_id\":\"b19644e9-4645-4ebd-a3fc-208f95aad758\",\"timestamp\":\"2027-01-01T08:41:44.875239+00:00\",\"timer_id\":\"2864074d-9ed4-4dce-8946-41694e910c51\"}","message_id":"d778029e-e882-4052-a9be-9a35a6a956b0","correlation_id":"b19644e9-4645-4ebd-a3fc-208f95aad758","timestamp":1798792904,"headers":{"causation-id":"b19644e9-4645-4ebd-a3fc-208f95aad758","schema-version":1,"aggregate-type":"timer","aggregate-id":"2864074d-9ed4-4dce-8946-41694e910c51","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:41:44.914044+00', 'timer.Start', 'timer', '2864074d-9ed4-4dce-8946-41694e910c51');
INSERT INTO public.inbox VALUES ('t0123456789', 'ab7eefc0-d412-8441-beb6-cbc1dddc0f01', '88cc25e2a476c0ee76bea7c91ef9cd92d430e7e6f5c7991f1f59de335602e76c', 'applied', 1, '{"type":"timer.Rung","body":"{\"event_id\":\"13aec2e2-5fd4-4bfd-945a-8c8e945213f1\",\"command_id\":\"ab7eefc0-d412-8441-beb6-cbc1dddc0f01\",\"timestamp\":\"2027-01-01T08:41:45.005460+00:00\",\"timer_id\":\"2864074d-9ed4-4dce-8946-41694e910c51\",\"remaining\":0}","message_id":"13aec2e2-5fd4-4bfd-945a-8c8e945213f1","correlation_id":"b19644e9-4645-4ebd-a3fc-208f95aad758","timestamp":1798792905,"headers":{"causation-id":"ab7eefc0-d412-8441-beb6-cbc1dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"2864074d-9ed4-4dce-8946-41694e910c51","aggregate-version":2,"new-version":2},"events":[],"cause_id":"b19644e9-4645-4ebd-a3fc-208f95aad758"}', '2027-01-01 08:41:45.005389+00', 'timer.Ring', 'timer', '2864074d-9ed4-4dce-8946-41694e910c51');
INSERT INTO public.inbox VALUES ('t0123456789', '8a714622-f66e-8b74-972b-6848dddc0f01', '8f6f9a3a54e24557b9b667e2c4f0ced97e3af69304a3c1ac48aaf078cddec85c', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"aa8b81ea-0b52-46c3-b8f2-20f11249557d\",\"command_id\":\"8a714622-f66e-8b74-972b-6848dddc0f01\",\"timestamp\":\"2027-01-01T08:41:45.097789+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}","message_id":"aa8b81ea-0b52-46c3-b8f2-20f11249557d","correlation_id":"Brno","timestamp":1798792905,"headers":{"causation-id":"8a714622-f66e-8b74-972b-6848dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1},"events":[],"exchange":"carrier.f26dd13568104baba5aa03f25834f301","routing_key":""}', '2027-01-01 08:41:45.097912+00', 'delivery.RecordScan', 'delivery', '0');
INSERT INTO public.inbox VALUES ('t0123456789', '63f0abf7-3663-8bf1-be2f-94e2dddc0f01', '39e517911ff3f981cd70c11c3c59c5d3b6c4299229d282f585b228fde837f894', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"f1a29882-0922-4a01-9af8-54ee2a4f0ff2\",\"command_id\":\"63f0abf7-3663-8bf1-be2f-94e2dddc0f01\",\"timestamp\":\"2027-01-01T08:41:49.074499+00:00\",\"command_type\":\"task.Charge\"}","message_id":"f1a29882-0922-4a01-9af8-54ee2a4f0ff2","correlation_id":"85f345e7-fe43-4b43-8590-032ae32faf5d","timestamp":1798792909,"headers":{"causation-id":"63f0abf7-3663-8bf1-be2f-94e2dddc0f01","schema-version":1},"events":[],"aggregate_id":"1","aggregate_type":"booking","follow_up_ids":["83292627-9e46-80bd-8640-246ddddc0f01","b47a2746-2586-8fe0-9977-3d66dddc0f01","930a1f8a-8855-8c44-8b5b-1ba8dddc0f01"],"cause_id":"85f345e7-fe43-4b43-8590-032ae32faf5d"}', '2027-01-01 08:41:49.074859+00', 'task.Charge', 'booking', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '83292627-9e46-80bd-8640-246ddddc0f01', '1dfa54a6b8662f8ca39edd806ff0335bdfd21e7dfa4122a1c008ca64f68c67dc', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"f9e46f66-6dc0-4ead-8d42-ffa88750adaf\",\"command_id\":\"83292627-9e46-80bd-8640-246ddddc0f01\",\"timestamp\":\"2027-01-01T08:41:49.121416+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}","message_id":"f9e46f66-6dc0-4ead-8d42-ffa88750adaf","correlation_id":"85f345e7-fe43-4b43-8590-032ae32faf5d","timestamp":1798792909,"headers":{"causation-id":"83292627-9e46-80bd-8640-246ddddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[],"cause_id":"63f0abf7-3663-8bf1-be2f-94e2dddc0f01"}', '2027-01-01 08:41:49.121261+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '930a1f8a-8855-8c44-8b5b-1ba8dddc0f01', '4fb7648a194b90a81aef53830dbe542548cde1ffe9c2d41c4c99fa17b7d9fed5', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"fbd6ec46-bfdc-4a6c-94bf-00d4e71e44d5\",\"command_id\":\"930a1f8a-8855-8c44-8b5b-1ba8dddc0f01\",\"timestamp\":\"2027-01-01T08:41:49.121982+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"fbd6ec46-bfdc-4a6c-94bf-00d4e71e44d5","correlation_id":"85f345e7-fe43-4b43-8590-032ae32faf5d","timestamp":1798792909,"headers":{"causation-id":"930a1f8a-8855-8c44-8b5b-1ba8dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3},"events":[],"cause_id":"63f0abf7-3663-8bf1-be2f-94e2dddc0f01"}', '2027-01-01 08:41:49.121261+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'b47a2746-2586-8fe0-9977-3d66dddc0f01', 'a1285401ff963833593cf8f11617370e621aebbd928602e29d2bd0828c6c4c21', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"b3a3fc3a-f0e0-4f96-a6be-02c5b68da31f\",\"command_id\":\"b47a2746-2586-8fe0-9977-3d66dddc0f01\",\"timestamp\":\"2027-01-01T08:41:49.121788+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"b3a3fc3a-f0e0-4f96-a6be-02c5b68da31f","correlation_id":"85f345e7-fe43-4b43-8590-032ae32faf5d","timestamp":1798792909,"headers":{"causation-id":"b47a2746-2586-8fe0-9977-3d66dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2},"events":[],"cause_id":"63f0abf7-3663-8bf1-be2f-94e2dddc0f01"}', '2027-01-01 08:41:49.121261+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '97852772-4e05-8d55-b0b4-47fcdddc0f01', '33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"1966120a-fe1c-40ab-8086-4c5f004ba305\",\"command_id\":\"97852772-4e05-8d55-b0b4-47fcdddc0f01\",\"timestamp\":\"2027-01-01T08:41:49.768424+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}","message_id":"1966120a-fe1c-40ab-8086-4c5f004ba305","correlation_id":"97852772-4e05-8d55-b0b4-47fcdddc0f01","timestamp":1798792909,"headers":{"causation-id":"97852772-4e05-8d55-b0b4-47fcdddc0f01","schema-version":1},"events":[],"error":"The event cannot be translated: ValueError: The code has not been corrected yet.","exchange":"carrier.f26dd13568104baba5aa03f25834f301","routing_key":""}', '2027-01-01 08:41:49.767791+00', 'parcel.Scanned', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '5ccbe1e5-bf27-438a-926b-d3429edb30af', '2845f16c4127186f817e783d37ac1419f73492340e41dbf7e9780da7dec17603', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"23435eb0-6dbd-4731-9a85-d3c0ff28c161\",\"command_id\":\"5ccbe1e5-bf27-438a-926b-d3429edb30af\",\"timestamp\":\"2027-01-01T08:41:49.788095+00:00\",\"timer_id\":\"361a0970-b312-40fd-aa19-91e07503782d\"}","message_id":"23435eb0-6dbd-4731-9a85-d3c0ff28c161","correlation_id":"5ccbe1e5-bf27-438a-926b-d3429edb30af","timestamp":1798792909,"headers":{"causation-id":"5ccbe1e5-bf27-438a-926b-d3429edb30af","schema-version":1,"aggregate-type":"timer","aggregate-id":"361a0970-b312-40fd-aa19-91e07503782d","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:41:49.787907+00', 'timer.Start', 'timer', '361a0970-b312-40fd-aa19-91e07503782d');
INSERT INTO public.inbox VALUES ('t0123456789', '88716eef-52f8-8f46-ad46-e1bedddc0f01', '679ead2f480bde467aa2ac6d22b2c04f01595b55c434933ede6dc89dbefada16', 'retrying', 1, NULL, '2027-01-01 08:41:49.787907+00', 'timer.Ring', 'timer', '361a0970-b312-40fd-aa19-91e07503782d');
INSERT INTO public.inbox VALUES ('t0123456789', '27363272-0672-8163-b6ae-ebf1dddc0f01', 'cfea91f8526288640863052f0787ba54b6daac5ebc845805d9f4ee226fea461d', 'retrying', 1, NULL, '2027-01-01 08:41:49.812488+00', 'timer.Ring', 'timer', 'b930cad2-699b-4f1c-928f-490802fc43e1');
INSERT INTO public.inbox VALUES ('t0123456789', '2c9b1b19-b88d-4c6d-84eb-006365fbd568', '1ca76d6e2118b600d5d21dd549da76c837107285b97c81ab62bf6d3c5984ebe0', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"e10ce0a8-922f-42d3-a03b-b22e6237b470\",\"command_id\":\"2c9b1b19-b88d-4c6d-84eb-006365fbd568\",\"timestamp\":\"2027-01-01T08:41:49.810212+00:00\",\"timer_id\":\"b930cad2-699b-4f1c-928f-490802fc43e1\"}","message_id":"e10ce0a8-922f-42d3-a03b-b22e6237b470","correlation_id":"2c9b1b19-b88d-4c6d-84eb-006365fbd568","timestamp":1798792909,"headers":{"causation-id":"2c9b1b19-b88d-4c6d-84eb-006365fbd568","schema-version":1,"aggregate-type":"timer","aggregate-id":"b930cad2-699b-4f1c-928f-490802fc43e1","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:41:49.812488+00', 'timer.Start', 'timer', 'b930cad2-699b-4f1c-928f-490802fc43e1');
INSERT INTO public.inbox VALUES ('t0123456789', '548a6f4f-0e3a-486f-a132-6b8c55019164', '5154261dcad941b33a75538964117436400a355082d3dcf4c210b73bdfb2bce8', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"9831283d-ee7a-4b1c-ba8b-c23460029ae8\",\"command_id\":\"548a6f4f-0e3a-486f-a132-6b8c55019164\",\"timestamp\":\"2027-01-01T08:41:49.810943+00:00\",\"booking_id\":2}","message_id":"9831283d-ee7a-4b1c-ba8b-c23460029ae8","correlation_id":"548a6f4f-0e3a-486f-a132-6b8c55019164","timestamp":1798792909,"headers":{"causation-id":"548a6f4f-0e3a-486f-a132-6b8c55019164","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:41:49.812488+00', 'booking.Book', 'booking', '2');
INSERT INTO public.inbox VALUES ('t0123456789', '3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c', 'ab65f9cb6a90655a54440806bbbb45664caa71020218ec38f2dff3858d37c046', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"8a2866a8-3ece-4a43-81d7-4cac683747b6\",\"command_id\":\"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c\",\"timestamp\":\"2027-01-01T08:41:49.840041+00:00\",\"booking_id\":3}","message_id":"8a2866a8-3ece-4a43-81d7-4cac683747b6","correlation_id":"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c","timestamp":1798792909,"headers":{"causation-id":"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:41:49.839843+00', 'booking.Book', 'booking', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622', 'a1035284ecec536e83055df81e4b2b59ad4c2ee932787a1ad313ade8fda05677', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"3b26df1f-ffd5-49fb-8e1c-0353bf5e8a3d\",\"command_id\":\"41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622\",\"timestamp\":\"2027-01-01T08:41:49.870344+00:00\",\"booking_id\":4}","message_id":"3b26df1f-ffd5-49fb-8e1c-0353bf5e8a3d","correlation_id":"41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622","timestamp":1798792909,"headers":{"causation-id":"41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:41:49.870133+00', 'booking.Book', 'booking', '4');
INSERT INTO public.inbox VALUES ('t0123456789', '29baaf25-6836-4c0f-8752-97b5e7433fb4', '70b79276354bd66d2d85b8fafef846950514e8547c20a441d103ecb329369342', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"191c2659-0cfe-4d5d-bd8e-8a0b90a99175\",\"command_id\":\"29baaf25-6836-4c0f-8752-97b5e7433fb4\",\"timestamp\":\"2027-01-01T08:41:49.885946+00:00\",\"booking_id\":5}","message_id":"191c2659-0cfe-4d5d-bd8e-8a0b90a99175","correlation_id":"29baaf25-6836-4c0f-8752-97b5e7433fb4","timestamp":1798792909,"headers":{"causation-id":"29baaf25-6836-4c0f-8752-97b5e7433fb4","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:41:49.885737+00', 'booking.Book', 'booking', '5');
INSERT INTO public.inbox VALUES ('t0123456789', '7de2f9db-ef17-800e-899b-50dadddc0f01', '45ce6d81d8d82bccddc7afe56278e2efd5ba9847bdf7347deb28b047f53cf74f', 'retrying', 1, NULL, '2027-01-01 08:41:49.885737+00', 'task.Charge', 'booking', '5');
INSERT INTO public.inbox VALUES ('t0123456789', '53b5a690-9d18-8200-88c5-9098dddc0f01', 'd1e34bc7f62c5ac79698bd301241d55373b4ebdf10967cbedd71daa7f3378c83', 'retrying', 1, NULL, '2027-01-01 08:41:49.906754+00', 'task.Charge', 'booking', '6');
INSERT INTO public.inbox VALUES ('t0123456789', '9ad8ad86-a33d-491b-b8f8-840ec81a911e', 'd4632550e02e514966600237292ec9f1a904d57568a8ab8c3cfb0d4a9bed2040', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"c5db91e4-65ef-4e89-989f-ad677e527b88\",\"command_id\":\"9ad8ad86-a33d-491b-b8f8-840ec81a911e\",\"timestamp\":\"2027-01-01T08:41:49.907090+00:00\",\"booking_id\":6}","message_id":"c5db91e4-65ef-4e89-989f-ad677e527b88","correlation_id":"9ad8ad86-a33d-491b-b8f8-840ec81a911e","timestamp":1798792909,"headers":{"causation-id":"9ad8ad86-a33d-491b-b8f8-840ec81a911e","schema-version":1,"aggregate-type":"booking","aggregate-id":"6","aggregate-version":1,"new-version":1},"events":[]}', '2027-01-01 08:41:49.906754+00', 'booking.Book', 'booking', '6');
INSERT INTO public.inbox VALUES ('t0123456789', '645245f7-085e-8dd1-9ed7-f906dddc0f01', '1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"895f0ff8-c82f-43f4-bb32-e28c22d98088\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2027-01-01T08:41:55.476703+00:00\",\"command_type\":\"RunSchedule\"}","message_id":"895f0ff8-c82f-43f4-bb32-e28c22d98088","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1798792915,"headers":{"causation-id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1},"events":[],"follow_up_ids":["d03c946d-53a0-8bd8-8d6a-bb10dddc0f01","0c2df684-baf1-8aa0-8869-47dbdddc0f01","6a9a5e25-1087-8453-b134-4484dddc0f01","251f4af7-8008-8a3f-8546-8137dddc0f01"],"schedule":"fees-0","planned_at":"2028-02-29T00:00:00+00:00"}', '2027-01-01 08:41:55.476225+00', 'RunSchedule', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '0c2df684-baf1-8aa0-8869-47dbdddc0f01', 'f3242eda22496093cf6d80ec09b6cef52157edb969f8814cfb2542eb55f54074', 'retrying', 1, NULL, '2027-01-01 08:41:55.476225+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', '251f4af7-8008-8a3f-8546-8137dddc0f01', 'a998b0c8bbd80803c863861f5d012cdb3dea1c2738236f0da90d756eebcd3a50', 'retrying', 1, NULL, '2027-01-01 08:41:55.476225+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', '6a9a5e25-1087-8453-b134-4484dddc0f01', 'c989640ec49b2e66b0666cd802f6442392fefb34a185e41abc278023798c0d9c', 'retrying', 1, NULL, '2027-01-01 08:41:55.476225+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', '4ec2cdb2-a067-880a-969f-3e94dddc0f01', '12378be50d1681806b101b9f81d992169873652f5bae4e9344f04e3803f6d651', 'retrying', 2, NULL, '2027-01-01 08:41:59.610133+00', 'task.Charge', 'booking', '2');
INSERT INTO public.inbox VALUES ('t0123456789', 'd03c946d-53a0-8bd8-8d6a-bb10dddc0f01', 'fe08e7db94fef2e087cd211d4d2429e5b07ac411ecce7cc795aacbcae83cafaf', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"d880847b-94d7-47a4-9a97-cfdc80af1f9d\",\"command_id\":\"d03c946d-53a0-8bd8-8d6a-bb10dddc0f01\",\"timestamp\":\"2027-01-01T08:41:55.556096+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}","message_id":"d880847b-94d7-47a4-9a97-cfdc80af1f9d","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1798792915,"headers":{"causation-id":"d03c946d-53a0-8bd8-8d6a-bb10dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1},"events":[],"cause_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01"}', '2027-01-01 08:41:55.555764+00', 'delivery.RecordScan', 'delivery', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', '493159a9-efb6-86bf-8939-2ff8dddc0f01', '1536858b96c7b934851803bc42d9b63052200dbd8e0a883c959e4831fa63c275', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"ff3023af-3d41-4839-a1e9-f3819176c1b6\",\"command_id\":\"493159a9-efb6-86bf-8939-2ff8dddc0f01\",\"timestamp\":\"2027-01-01T08:41:59.648266+00:00\",\"command_type\":\"task.Charge\"}","message_id":"ff3023af-3d41-4839-a1e9-f3819176c1b6","correlation_id":"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c","timestamp":1798792919,"headers":{"causation-id":"493159a9-efb6-86bf-8939-2ff8dddc0f01","schema-version":1},"events":[],"aggregate_id":"3","aggregate_type":"booking","follow_up_ids":["f4662b1c-0dc0-83db-a91f-ac02dddc0f01","dc994b76-cc1e-82c4-813d-b012dddc0f01","b597adac-b7eb-84c4-9524-d3ebdddc0f01"],"cause_id":"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c"}', '2027-01-01 08:41:59.648677+00', 'task.Charge', 'booking', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'b597adac-b7eb-84c4-9524-d3ebdddc0f01', '469e6d0ac6e99696eca0893ba7d7c5a20e84df12e74457c1e41764837c0e1768', 'retrying', 1, NULL, '2027-01-01 08:41:59.648677+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'dc994b76-cc1e-82c4-813d-b012dddc0f01', 'f756751fe936be1af476036ca1d5d43c1c7f82d2906ae877d0e00bf486cb6148', 'retrying', 1, NULL, '2027-01-01 08:41:59.648677+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'f4662b1c-0dc0-83db-a91f-ac02dddc0f01', 'ac9ff2abe11da8052bdf950b040544d49fc2502c15716e250bddbf36062a65bd', 'retrying', 1, NULL, '2027-01-01 08:41:59.648677+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '583a9b94-a2d1-83d6-af71-82c6dddc0f01', '0c45d71778f708000bd1a022fe504e300b18e58cf957579fd4853d8165e48cf0', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"c2eec118-bd72-46d7-87ad-68dd55bc4637\",\"command_id\":\"583a9b94-a2d1-83d6-af71-82c6dddc0f01\",\"timestamp\":\"2027-01-01T08:41:59.683093+00:00\",\"command_type\":\"task.Charge\",\"code\":\"rejected\",\"reason\":\"card-refused: The provider has refused the card.\"}","message_id":"c2eec118-bd72-46d7-87ad-68dd55bc4637","correlation_id":"41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622","timestamp":1798792919,"headers":{"causation-id":"583a9b94-a2d1-83d6-af71-82c6dddc0f01","schema-version":1},"events":[],"aggregate_id":"4","aggregate_type":"booking","error":"card-refused: The provider has refused the card.","failed_at":["2027-01-01T08:41:59.680+00:00"],"cause_id":"41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622"}', '2027-01-01 08:41:59.683522+00', 'task.Charge', 'booking', '4');
INSERT INTO public.inbox VALUES ('t0123456789', 'd4cb29bb-0b0e-8db8-bb85-6dcbdddc0f01', '67c6a6548e99107a7bd055e3f239b0cedad39d7babb657eb35b1056e6430c7b5', 'retrying', 1, NULL, '2027-01-01 08:41:59.683522+00', 'task.Charge:give-up', 'booking', '4');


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

INSERT INTO public.outbox VALUES (3, 't0123456789', NULL, '2864074d-9ed4-4dce-8946-41694e910c51', 'timer.Started', '{"event_id":"d778029e-e882-4052-a9be-9a35a6a956b0","command_id":"b19644e9-4645-4ebd-a3fc-208f95aad758","timestamp":"2027-01-01T08:41:44.875239+00:00","timer_id":"2864074d-9ed4-4dce-8946-41694e910c51"}', 'd778029e-e882-4052-a9be-9a35a6a956b0', 'b19644e9-4645-4ebd-a3fc-208f95aad758', 1798792904, '{"causation-id":"b19644e9-4645-4ebd-a3fc-208f95aad758","schema-version":1,"aggregate-type":"timer","aggregate-id":"2864074d-9ed4-4dce-8946-41694e910c51","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (4, 't0123456789', NULL, 'ad654689-9c34-8d0e-834c-14255678ed02', 'booking.Booked', '{"event_id":"c25db2af-4996-4903-9d33-77ff5d472e53","command_id":"85f345e7-fe43-4b43-8590-032ae32faf5d","timestamp":"2027-01-01T08:41:44.882514+00:00","booking_id":1}', 'c25db2af-4996-4903-9d33-77ff5d472e53', '85f345e7-fe43-4b43-8590-032ae32faf5d', 1798792904, '{"causation-id":"85f345e7-fe43-4b43-8590-032ae32faf5d","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (5, 't0123456789', NULL, '2864074d-9ed4-4dce-8946-41694e910c51', 'timer.Rung', '{"event_id":"13aec2e2-5fd4-4bfd-945a-8c8e945213f1","command_id":"ab7eefc0-d412-8441-beb6-cbc1dddc0f01","timestamp":"2027-01-01T08:41:45.005460+00:00","timer_id":"2864074d-9ed4-4dce-8946-41694e910c51","remaining":0}', '13aec2e2-5fd4-4bfd-945a-8c8e945213f1', 'b19644e9-4645-4ebd-a3fc-208f95aad758', 1798792905, '{"causation-id":"ab7eefc0-d412-8441-beb6-cbc1dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"2864074d-9ed4-4dce-8946-41694e910c51","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (6, 't0123456789', NULL, 'b6e2cc5e-776b-85c2-8588-2172ae44af85', 'delivery.Moved', '{"event_id":"aa8b81ea-0b52-46c3-b8f2-20f11249557d","command_id":"8a714622-f66e-8b74-972b-6848dddc0f01","timestamp":"2027-01-01T08:41:45.097789+00:00","delivery_id":0,"place":"Brno"}', 'aa8b81ea-0b52-46c3-b8f2-20f11249557d', 'Brno', 1798792905, '{"causation-id":"8a714622-f66e-8b74-972b-6848dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (8, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"f9e46f66-6dc0-4ead-8d42-ffa88750adaf","command_id":"83292627-9e46-80bd-8640-246ddddc0f01","timestamp":"2027-01-01T08:41:49.121416+00:00","delivery_id":1,"place":"depot 10"}', 'f9e46f66-6dc0-4ead-8d42-ffa88750adaf', '85f345e7-fe43-4b43-8590-032ae32faf5d', 1798792909, '{"causation-id":"83292627-9e46-80bd-8640-246ddddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (9, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"b3a3fc3a-f0e0-4f96-a6be-02c5b68da31f","command_id":"b47a2746-2586-8fe0-9977-3d66dddc0f01","timestamp":"2027-01-01T08:41:49.121788+00:00","delivery_id":1,"place":"van 10"}', 'b3a3fc3a-f0e0-4f96-a6be-02c5b68da31f', '85f345e7-fe43-4b43-8590-032ae32faf5d', 1798792909, '{"causation-id":"b47a2746-2586-8fe0-9977-3d66dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (10, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"fbd6ec46-bfdc-4a6c-94bf-00d4e71e44d5","command_id":"930a1f8a-8855-8c44-8b5b-1ba8dddc0f01","timestamp":"2027-01-01T08:41:49.121982+00:00","delivery_id":1,"place":"van 10"}', 'fbd6ec46-bfdc-4a6c-94bf-00d4e71e44d5', '85f345e7-fe43-4b43-8590-032ae32faf5d', 1798792909, '{"causation-id":"930a1f8a-8855-8c44-8b5b-1ba8dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (11, 't0123456789', NULL, '361a0970-b312-40fd-aa19-91e07503782d', 'timer.Started', '{"event_id":"23435eb0-6dbd-4731-9a85-d3c0ff28c161","command_id":"5ccbe1e5-bf27-438a-926b-d3429edb30af","timestamp":"2027-01-01T08:41:49.788095+00:00","timer_id":"361a0970-b312-40fd-aa19-91e07503782d"}', '23435eb0-6dbd-4731-9a85-d3c0ff28c161', '5ccbe1e5-bf27-438a-926b-d3429edb30af', 1798792909, '{"causation-id":"5ccbe1e5-bf27-438a-926b-d3429edb30af","schema-version":1,"aggregate-type":"timer","aggregate-id":"361a0970-b312-40fd-aa19-91e07503782d","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (12, 't0123456789', NULL, 'b930cad2-699b-4f1c-928f-490802fc43e1', 'timer.Started', '{"event_id":"e10ce0a8-922f-42d3-a03b-b22e6237b470","command_id":"2c9b1b19-b88d-4c6d-84eb-006365fbd568","timestamp":"2027-01-01T08:41:49.810212+00:00","timer_id":"b930cad2-699b-4f1c-928f-490802fc43e1"}', 'e10ce0a8-922f-42d3-a03b-b22e6237b470', '2c9b1b19-b88d-4c6d-84eb-006365fbd568', 1798792909, '{"causation-id":"2c9b1b19-b88d-4c6d-84eb-006365fbd568","schema-version":1,"aggregate-type":"timer","aggregate-id":"b930cad2-699b-4f1c-928f-490802fc43e1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (13, 't0123456789', NULL, '307a0b57-5d11-8c80-8a34-e0df53c05070', 'booking.Booked', '{"event_id":"9831283d-ee7a-4b1c-ba8b-c23460029ae8","command_id":"548a6f4f-0e3a-486f-a132-6b8c55019164","timestamp":"2027-01-01T08:41:49.810943+00:00","booking_id":2}', '9831283d-ee7a-4b1c-ba8b-c23460029ae8', '548a6f4f-0e3a-486f-a132-6b8c55019164', 1798792909, '{"causation-id":"548a6f4f-0e3a-486f-a132-6b8c55019164","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (14, 't0123456789', NULL, '11bafb64-a577-81c0-86b6-662710056dd5', 'booking.Booked', '{"event_id":"8a2866a8-3ece-4a43-81d7-4cac683747b6","command_id":"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c","timestamp":"2027-01-01T08:41:49.840041+00:00","booking_id":3}', '8a2866a8-3ece-4a43-81d7-4cac683747b6', '3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c', 1798792909, '{"causation-id":"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (15, 't0123456789', NULL, '665ec776-a79d-8058-932f-c4417de4c9b7', 'booking.Booked', '{"event_id":"3b26df1f-ffd5-49fb-8e1c-0353bf5e8a3d","command_id":"41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622","timestamp":"2027-01-01T08:41:49.870344+00:00","booking_id":4}', '3b26df1f-ffd5-49fb-8e1c-0353bf5e8a3d', '41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622', 1798792909, '{"causation-id":"41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (16, 't0123456789', NULL, '3c6e7484-ab2e-89f0-9c62-51852512e47f', 'booking.Booked', '{"event_id":"191c2659-0cfe-4d5d-bd8e-8a0b90a99175","command_id":"29baaf25-6836-4c0f-8752-97b5e7433fb4","timestamp":"2027-01-01T08:41:49.885946+00:00","booking_id":5}', '191c2659-0cfe-4d5d-bd8e-8a0b90a99175', '29baaf25-6836-4c0f-8752-97b5e7433fb4', 1798792909, '{"causation-id":"29baaf25-6836-4c0f-8752-97b5e7433fb4","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (17, 't0123456789', NULL, 'd200f522-742b-8dc7-8eb3-447774a5475c', 'booking.Booked', '{"event_id":"c5db91e4-65ef-4e89-989f-ad677e527b88","command_id":"9ad8ad86-a33d-491b-b8f8-840ec81a911e","timestamp":"2027-01-01T08:41:49.907090+00:00","booking_id":6}', 'c5db91e4-65ef-4e89-989f-ad677e527b88', '9ad8ad86-a33d-491b-b8f8-840ec81a911e', 1798792909, '{"causation-id":"9ad8ad86-a33d-491b-b8f8-840ec81a911e","schema-version":1,"aggregate-type":"booking","aggregate-id":"6","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, 'f2ccc6fa-5f05-8420-9533-749c89c8a0be', 'delivery.Moved', '{"event_id":"d880847b-94d7-47a4-9a97-cfdc80af1f9d","command_id":"d03c946d-53a0-8bd8-8d6a-bb10dddc0f01","timestamp":"2027-01-01T08:41:55.556096+00:00","delivery_id":1835395200,"place":"planned"}', 'd880847b-94d7-47a4-9a97-cfdc80af1f9d', '645245f7-085e-8dd1-9ed7-f906dddc0f01', 1798792915, '{"causation-id":"d03c946d-53a0-8bd8-8d6a-bb10dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2027-01-01 08:41:37.836404+00');


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('a98b5816-2f73-4f8a-8014-1ad47a194d1d', 't0123456789', 'tasks', 'tasks', 'vm', 13023, '0.7.0+g3563cb7dd', '2027-01-01 08:41:48.84743+00', '2027-01-01 08:41:49.677178+00', false, 0, 0, 0, '[]', NULL, true, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{"task.Charge":{"succeeded":0.1,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":1798792909.102895},"task.Charge:give-up":{"succeeded":0.0,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":null}}');
INSERT INTO public.processes VALUES ('edfc674b-a74b-4697-bd5e-a0b745a1e80d', 't0123456789', 'consumer', 'consumer', 'vm', 13010, '0.7.0+g3563cb7dd', '2027-01-01 08:41:42.05065+00', '2027-01-01 08:41:55.748304+00', false, 0, 0.13206116804009121, 0.6867758535612468, '[["active",13.174809127000117,0.000026532999982009642]]', NULL, true, NULL, true, 't0123456789.commands.lock1', 'tests unknown', '{"refused_bindings":null,"arrivals":[{"exchange":"carrier.f26dd13568104baba5aa03f25834f301","name":"parcel.Scanned","versions":[1],"subscribed_version_at":1798792910.635432,"other_version_at":null}],"unmatched":[]}', NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('495d9bae-0647-4994-bb1f-8a53f07c50e9', 't0123456789', 'tasks', 'tasks', 'vm', 13052, '0.7.0+g3563cb7dd', '2027-01-01 08:41:59.393777+00', '2027-01-01 08:41:59.906049+00', true, 1, 0.2805280463356604, 0, '[["active",0.000016340000001946464,null]]', NULL, false, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{"task.Charge":{"succeeded":0.1,"failed":0.2,"overloaded":0.0,"deferred":0.0,"last_success_at":1798792919.671681},"task.Charge:give-up":{"succeeded":0.0,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":null}}');


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '2028-02-29 00:30:00+00', '\x7b22636f6d6d616e645f6964223a2237663433666562652d633133322d383530662d386633362d386434636464646330663031222c2274696d657374616d70223a22323032382d30322d32395430303a33303a30302b30303a3030222c227363686564756c65223a22666565732d31222c22706c616e6e65645f6174223a22323032382d30322d32395430303a33303a30302b30303a3030227d', '{"type":"RunSchedule","message_id":"7f43febe-c132-850f-8f36-8d4cdddc0f01","headers":{"schema-version":1,"retry-schedule":"fees-1","retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '7f43febe-c132-850f-8f36-8d4cdddc0f01', 1, 0, NULL, 'date', NULL, 1835397000000000, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (8, 't0123456789', '2027-01-01 09:41:49.784542+00', '\x7b22636f6d6d616e645f6964223a2238383731366565662d353266382d386634362d616434362d653162656464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a34392e3738383034312b30303a3030222c2274696d65725f6964223a2233363161303937302d623331322d343066642d616131392d393165303735303337383264222c227365636f6e6473223a333630302c2274696d6573223a312c22666565223a22302e3030227d', '{"type":"timer.Ring","message_id":"88716eef-52f8-8f46-ad46-e1bedddc0f01","correlation_id":"5ccbe1e5-bf27-438a-926b-d3429edb30af","headers":{"retry-cause":"5ccbe1e5-bf27-438a-926b-d3429edb30af","schema-version":1,"retry-internal":1,"retry-defaults":"[\"seconds\",\"times\",\"fee\"]","retry-attempt":1,"retry-first":1,"retry-history":""}}', '88716eef-52f8-8f46-ad46-e1bedddc0f01', 1, 0, NULL, 'date', NULL, 1798796509784542, 0, NULL, '361a0970-b312-40fd-aa19-91e07503782d', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (10, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2234656332636462322d613036372d383830612d393639662d336539346464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a34392e3831303931322b30303a3030222c22626f6f6b696e675f6964223a322c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"4ec2cdb2-a067-880a-969f-3e94dddc0f01","correlation_id":"548a6f4f-0e3a-486f-a132-6b8c55019164","headers":{"retry-cause":"548a6f4f-0e3a-486f-a132-6b8c55019164","schema-version":1,"retry-internal":1,"retry-attempt":2,"retry-first":1,"retry-history":"2027-01-01T08:41:59.603+00:00","retry-last":0}}', '4ec2cdb2-a067-880a-969f-3e94dddc0f01', 2, 0, 'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:47 in charge)', 'task', NULL, 1798792909807306, 0, NULL, NULL, 'task.Charge', '2027-01-01 09:48:10.436947+00', NULL, '2027-01-01 08:41:59.549994+00');
INSERT INTO public.retries VALUES (9, 't0123456789', '2126-12-08 08:41:49.807306+00', '\x7b22636f6d6d616e645f6964223a2232373336333237322d303637322d383136332d623661652d656266316464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a34392e3831303136322b30303a3030222c2274696d65725f6964223a2262393330636164322d363939622d346631632d393238662d343930383032666334336531222c227365636f6e6473223a333135333630303030302c2274696d6573223a312c22666565223a22302e3030227d', '{"type":"timer.Ring","message_id":"27363272-0672-8163-b6ae-ebf1dddc0f01","correlation_id":"2c9b1b19-b88d-4c6d-84eb-006365fbd568","headers":{"retry-cause":"2c9b1b19-b88d-4c6d-84eb-006365fbd568","schema-version":1,"retry-internal":1,"retry-defaults":"[\"seconds\",\"times\",\"fee\"]","retry-attempt":1,"retry-first":1,"retry-history":""}}', '27363272-0672-8163-b6ae-ebf1dddc0f01', 1, 0, NULL, 'date', NULL, 4952392909807306, 0, NULL, 'b930cad2-699b-4f1c-928f-490802fc43e1', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (14, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2235336235613639302d396431382d383230302d383863352d393039386464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a34392e3930373035302b30303a3030222c22626f6f6b696e675f6964223a362c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"53b5a690-9d18-8200-88c5-9098dddc0f01","correlation_id":"9ad8ad86-a33d-491b-b8f8-840ec81a911e","headers":{"retry-cause":"9ad8ad86-a33d-491b-b8f8-840ec81a911e","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '53b5a690-9d18-8200-88c5-9098dddc0f01', 1, 0, NULL, 'task', NULL, 1798792909903840, 0, NULL, NULL, 'task.Charge', '2027-01-01 08:41:49.90384+00', NULL, NULL);
INSERT INTO public.retries VALUES (16, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2230633264663638342d626166312d386161302d383836392d343764626464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a35352e3436393737322b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a317d', '{"type":"task.Charge","message_id":"0c2df684-baf1-8aa0-8869-47dbdddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '0c2df684-baf1-8aa0-8869-47dbdddc0f01', 1, 0, NULL, 'task', NULL, 1798792915465205, 0, NULL, NULL, 'task.Charge', '2027-01-01 08:41:55.465205+00', NULL, NULL);
INSERT INTO public.retries VALUES (17, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2236613961356532352d313038372d383435332d623133342d343438346464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a35352e3436393739342b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a327d', '{"type":"task.Charge","message_id":"6a9a5e25-1087-8453-b134-4484dddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '6a9a5e25-1087-8453-b134-4484dddc0f01', 1, 0, NULL, 'task', NULL, 1798792915465205, 0, NULL, NULL, 'task.Charge', '2027-01-01 08:41:55.465205+00', NULL, NULL);
INSERT INTO public.retries VALUES (18, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2232353166346166372d383030382d386133662d383534362d383133376464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a35352e3436393830392b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a337d', '{"type":"task.Charge","message_id":"251f4af7-8008-8a3f-8546-8137dddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '251f4af7-8008-8a3f-8546-8137dddc0f01', 1, 0, NULL, 'task', NULL, 1798792915465205, 0, NULL, NULL, 'task.Charge', '2027-01-01 08:41:55.465205+00', NULL, NULL);
INSERT INTO public.retries VALUES (13, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2237646532663964622d656631372d383030652d383939622d353064616464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a34392e3838353839352b30303a3030222c22626f6f6b696e675f6964223a352c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"7de2f9db-ef17-800e-899b-50dadddc0f01","correlation_id":"29baaf25-6836-4c0f-8752-97b5e7433fb4","headers":{"retry-cause":"29baaf25-6836-4c0f-8752-97b5e7433fb4","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '7de2f9db-ef17-800e-899b-50dadddc0f01', 1, 0, NULL, 'task', NULL, 1798792909882061, 1, NULL, NULL, 'task.Charge', '2027-01-01 08:44:29.709759+00', '1f6bf99e-cf31-45a7-8f5f-d3b968912798', '2027-01-01 08:41:59.710086+00');
INSERT INTO public.retries VALUES (19, 't0123456789', '2027-01-01 08:41:59.648063+00', '\x7b22636f6d6d616e645f6964223a2266343636326231632d306463302d383364622d613931662d616330326464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a35392e3633323536342b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a226465706f74203130227d', '{"type":"delivery.RecordScan","message_id":"f4662b1c-0dc0-83db-a91f-ac02dddc0f01","correlation_id":"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c","headers":{"retry-cause":"493159a9-efb6-86bf-8939-2ff8dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'f4662b1c-0dc0-83db-a91f-ac02dddc0f01', 1, 0, NULL, 'date', NULL, 1798792919648063, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (20, 't0123456789', '2027-01-01 08:41:59.648063+00', '\x7b22636f6d6d616e645f6964223a2264633939346237362d636331652d383263342d383133642d623031326464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a35392e3633323538352b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type":"delivery.RecordScan","message_id":"dc994b76-cc1e-82c4-813d-b012dddc0f01","correlation_id":"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c","headers":{"retry-cause":"493159a9-efb6-86bf-8939-2ff8dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'dc994b76-cc1e-82c4-813d-b012dddc0f01', 1, 0, NULL, 'date', NULL, 1798792919648063, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (21, 't0123456789', '2027-01-01 08:41:59.648063+00', '\x7b22636f6d6d616e645f6964223a2262353937616461632d623765622d383463342d393532342d643365626464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a35392e3633323539382b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type":"delivery.RecordScan","message_id":"b597adac-b7eb-84c4-9524-d3ebdddc0f01","correlation_id":"3f4e3816-9c19-47dc-9fd9-0b19e70b7a6c","headers":{"retry-cause":"493159a9-efb6-86bf-8939-2ff8dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'b597adac-b7eb-84c4-9524-d3ebdddc0f01', 1, 0, NULL, 'date', NULL, 1798792919648063, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (22, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2264346362323962622d306230652d386462382d626238352d366463626464646330663031222c2274696d657374616d70223a22323032372d30312d30315430383a34313a34392e3837303330322b30303a3030222c22626f6f6b696e675f6964223a342c22616d6f756e74223a31307d', '{"type":"task.Charge:give-up","message_id":"d4cb29bb-0b0e-8db8-bb85-6dcbdddc0f01","correlation_id":"41eb1cc9-d42c-47fc-a3a3-c5e8b9e07622","headers":{"schema-version":1,"retry-attempt":1,"retry-first":1,"retry-history":"","retry-cause":"583a9b94-a2d1-83d6-af71-82c6dddc0f01","retry-internal":1,"retry-reason":"card-refused: The provider has refused the card."}}', 'd4cb29bb-0b0e-8db8-bb85-6dcbdddc0f01', 1, 0, NULL, 'task', NULL, 1798792919682500, 0, NULL, NULL, 'task.Charge:give-up', '2027-01-01 08:41:59.6825+00', NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'booking.Book', 1, '(says no name)', '2027-01-01 08:41:46.974764+00', '2027-01-01 08:41:52.024898+00', 6);
INSERT INTO public.senders VALUES ('t0123456789', 'timer.Start', 1, '(says no name)', '2027-01-01 08:41:46.974764+00', '2027-01-01 08:41:52.024898+00', 3);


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

INSERT INTO public.task_pauses VALUES ('t0123456789', 'task.Charge', '2027-01-01 08:42:02.402185+00', NULL);


--
-- Data for Name: task_rates; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: timers; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.timers VALUES ('2864074d-9ed4-4dce-8946-41694e910c51', 1, 2);
INSERT INTO public.timers VALUES ('361a0970-b312-40fd-aa19-91e07503782d', 0, 1);
INSERT INTO public.timers VALUES ('b930cad2-699b-4f1c-928f-490802fc43e1', 0, 1);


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


