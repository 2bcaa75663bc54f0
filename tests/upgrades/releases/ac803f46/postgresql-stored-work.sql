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

INSERT INTO public.alembic_version VALUES ('c030');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2026-12-30 06:43:01.118694+00', 'root', 'migrate', '{"from": [], "to": ["c030"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2026-12-30 06:43:03.844626+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2026-12-30 06:43:17.086329+00', 'root', 'waiting now', '{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2026-12-30 06:43:20.886934+00', 'root', 'pause', '{"type": "task.Charge"}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2026-12-30 06:43:22.534619+00', 'root', 'read', '{"page": "waiting list", "commands": ["d06aad74-773c-8432-a584-70d2dddc0f01"]}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2026-12-30 06:43:24.392856+00', 'root', 'read', '{"page": "history", "aggregate": "1", "aggregate_type": "booking"}', 'root');
INSERT INTO public.audit VALUES (13, 't0123456789', '2026-12-30 06:43:26.398193+00', 'root', 'read', '{"page": "history", "aggregate": "4", "aggregate_type": "booking"}', 'root');
INSERT INTO public.audit VALUES (15, 't0123456789', '2026-12-30 06:43:28.492296+00', 'root', 'read', '{"page": "history", "aggregate": "0", "aggregate_type": "delivery"}', 'root');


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

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'The event cannot be translated: ValueError: The code has not been corrected yet.', 'b78bbb85-fa57-8870-a7f2-4c86dddc0f01', 'parcel.Scanned', '{}', 'Traceback (most recent call last):
  File "worker/processing/translation.py", line 147, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 75, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
', '[]', '\x7b2270617263656c223a20302c2022706c616365223a202241746c616e746973227d', 34, '{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.6f15f05de5a74fc1bf36d9db1be55ed9", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}', '2026-12-30 06:43:13.292781+00', '7a4eb93ea064');
INSERT INTO public.dead_letters VALUES (2, 't0123456789', 'rejected', 'card-refused: The provider has refused the card.', '2b2d88b0-be04-8b21-ab99-4f2fdddc0f01', 'task.Charge', '{}', 'Traceback (most recent call last):
  File "worker/tasks/attempt.py", line 142, in run
    return isolated_context().run(self._run_in_span, self._handler, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 156, in _run_in_span
    return self._decode_and_handle(handler, message)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 166, in _decode_and_handle
    follow_ups = call_method(handler, decoded.command, message)
                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 177, in call_method
    return handler.handle(task)
           ^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 212, in handle
    return _follow_ups_of_call(self, method, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 232, in _follow_ups_of_call
    result = method(handler, *arguments)
             ^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 49, in charge
    raise CardRefused("The provider has refused the card.")
tests.upgrades.stored_work.CardRefused: The provider has refused the card.
', '["2026-12-30T06:43:19.227+00:00"]', '\x7b22636f6d6d616e645f6964223a2232623264383862302d626530342d386232312d616239392d346632666464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31332e3432393938382b30303a3030222c22626f6f6b696e675f6964223a342c22616d6f756e74223a31307d', 127, '{"type": "task.Charge", "message_id": "2b2d88b0-be04-8b21-ab99-4f2fdddc0f01", "correlation_id": "30948ade-ec4e-4a0b-93fd-e7bfa15a41b4", "headers": {"retry-cause": "30948ade-ec4e-4a0b-93fd-e7bfa15a41b4", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-given-up": 1}}', '2026-12-30 06:43:19.228745+00', '99c151381781');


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

INSERT INTO public.inbox VALUES ('t0123456789', '7f43febe-c132-850f-8f36-8d4cdddc0f01', '68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912', 'retrying', 1, NULL, '2026-12-30 06:43:06.25064+00', 'RunSchedule', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '21a3d203-58e8-4d55-94e6-8ae93fddd7e7', 'f23b30a515ecc826493a17fb600caa4db827e9da49a897e0bfc7a81a52ef6aa3', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"450d8d00-292e-42b2-9460-9bb15abc2017\",\"command_id\":\"21a3d203-58e8-4d55-94e6-8ae93fddd7e7\",\"timestamp\":\"2026-12-30T06:43:08.929318+00:00\",\"booking_id\":1}","message_id":"450d8d00-292e-42b2-9460-9bb15abc2017","correlation_id":"21a3d203-58e8-4d55-94e6-8ae93fddd7e7","timestamp":1798612988,"headers":{"causation-id":"21a3d203-58e8-4d55-94e6-8ae93fddd7e7","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:43:08.964973+00', 'booking.Book', 'booking', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '616a5d03-db8d-483e-94ad-b5a9daa56551', '7ed591fb50f89074faf73d5753aa19bcc3c16090b2e537a1b0335848705ecee8', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"71d6efe1-8bfb-415f-8801-81bc8ea538ca\",\"command_id\":\"616a5d03-db8d-483e-94ad-b5a9daa56551\",\"timestamp\":\"2026-12-30T06:43:08.928237+00:00\",\"timer_id\":\"bb3c4d56-36e0-4c06-b020-a7fc219cdd60\"}","message_id":"71d6efe1-8bfb-415f-8801-81bc8ea538ca","correlation_id":"616a5d03-db8d-483e-94ad-b5a9daa56551","timestamp":1798612988,"headers":{"causation-id":"616a5d03-db8d-483e-94ad-b5a9daa56551","schema-version":1,"aggregate-type":"timer","aggregate-id":"bb3c4d56-36e0-4c06-b020-a7fc219cdd60","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:43:08.964973+00', 'timer.Start', 'timer', 'bb3c4d56-36e0-4c06-b020-a7fc219cdd60');
INSERT INTO public.inbox VALUES ('t0123456789', 'ea3f5fbf-033a-8be7-a1c2-5beedddc0f01', 'd497912de6a0a865f0026a8a879caf21bcf122d219f9f294ae4bce31c03a7ba6', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"8871db21-d230-4fd4-bad6-e88ad73a475e\",\"command_id\":\"ea3f5fbf-033a-8be7-a1c2-5beedddc0f01\",\"timestamp\":\"2026-12-30T06:43:08.987484+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}","message_id":"8871db21-d230-4fd4-bad6-e88ad73a475e","correlation_id":"Brno","timestamp":1798612988,"headers":{"causation-id":"ea3f5fbf-033a-8be7-a1c2-5beedddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1},"events":[],"exchange":"carrier.6f15f05de5a74fc1bf36d9db1be55ed9","routing_key":""}', '2026-12-30 06:43:08.98649+00', 'delivery.RecordScan', 'delivery', '0');
INSERT INTO public.inbox VALUES ('t0123456789', '7d84b598-d0c5-8c54-b7d4-6072dddc0f01', 'c7a93d10c99bcbaa440d7f2090f9bef4cab66ad43b53e27459f3f2744b367ad4', 'applied', 1, '{"type":"timer.Rung","body":"{\"event_id\":\"e08f3a0c-c3d2-42c8-8ca5-e90ffbddd172\",\"command_id\":\"7d84b598-d0c5-8c54-b7d4-6072dddc0f01\",\"timestamp\":\"2026-12-30T06:43:09.014789+00:00\",\"timer_id\":\"bb3c4d56-36e0-4c06-b020-a7fc219cdd60\",\"remaining\":0}","message_id":"e08f3a0c-c3d2-42c8-8ca5-e90ffbddd172","correlation_id":"616a5d03-db8d-483e-94ad-b5a9daa56551","timestamp":1798612989,"headers":{"causation-id":"7d84b598-d0c5-8c54-b7d4-6072dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"bb3c4d56-36e0-4c06-b020-a7fc219cdd60","aggregate-version":2,"new-version":2},"events":[],"cause_id":"616a5d03-db8d-483e-94ad-b5a9daa56551"}', '2026-12-30 06:43:09.013658+00', 'timer.Ring', 'timer', 'bb3c4d56-36e0-4c06-b020-a7fc219cdd60');
INSERT INTO public.inbox VALUES ('t0123456789', '32245e01-3ab3-8304-8b3c-78ebdddc0f01', '23761d102db5eb14e0a6266cfb73f89696555bd05a41979d8d082b775e7120a3', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"70c0b164-2a80-47f9-8612-524655eb20a6\",\"command_id\":\"32245e01-3ab3-8304-8b3c-78ebdddc0f01\",\"timestamp\":\"2026-12-30T06:43:12.596474+00:00\",\"command_type\":\"task.Charge\"}","message_id":"70c0b164-2a80-47f9-8612-524655eb20a6","correlation_id":"21a3d203-58e8-4d55-94e6-8ae93fddd7e7","timestamp":1798612992,"headers":{"causation-id":"32245e01-3ab3-8304-8b3c-78ebdddc0f01","schema-version":1},"events":[],"aggregate_id":"1","aggregate_type":"booking","follow_up_ids":["70d8a294-dc1a-8833-8545-13d1dddc0f01","e1d2d85b-8732-8e13-b171-9b38dddc0f01","c79fda9f-ed51-87f2-85f4-40aadddc0f01"],"cause_id":"21a3d203-58e8-4d55-94e6-8ae93fddd7e7"}', '2026-12-30 06:43:12.596732+00', 'task.Charge', 'booking', '1');
INSERT INTO public.inbox VALUES ('t0123456789', '70d8a294-dc1a-8833-8545-13d1dddc0f01', '64419973d1d68ec55ac677187d24c3aca6e1cf535766b923a7d56adffb929da4', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"20dfabd2-8711-4788-9109-ed903c4ae124\",\"command_id\":\"70d8a294-dc1a-8833-8545-13d1dddc0f01\",\"timestamp\":\"2026-12-30T06:43:12.626856+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}","message_id":"20dfabd2-8711-4788-9109-ed903c4ae124","correlation_id":"21a3d203-58e8-4d55-94e6-8ae93fddd7e7","timestamp":1798612992,"headers":{"causation-id":"70d8a294-dc1a-8833-8545-13d1dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1},"events":[],"cause_id":"32245e01-3ab3-8304-8b3c-78ebdddc0f01"}', '2026-12-30 06:43:12.626303+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'c79fda9f-ed51-87f2-85f4-40aadddc0f01', '6ea42be90b7b6bf80c8153f3091dc4aa42d6c88a0856bf98169a89250fbadf54', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"dd40cf5d-42a3-4d17-ab4f-940d6fb81e21\",\"command_id\":\"c79fda9f-ed51-87f2-85f4-40aadddc0f01\",\"timestamp\":\"2026-12-30T06:43:12.627463+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"dd40cf5d-42a3-4d17-ab4f-940d6fb81e21","correlation_id":"21a3d203-58e8-4d55-94e6-8ae93fddd7e7","timestamp":1798612992,"headers":{"causation-id":"c79fda9f-ed51-87f2-85f4-40aadddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3},"events":[],"cause_id":"32245e01-3ab3-8304-8b3c-78ebdddc0f01"}', '2026-12-30 06:43:12.626303+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'e1d2d85b-8732-8e13-b171-9b38dddc0f01', 'e6b0c0bcdd427eba02db45c14dfc6ce8e17783369442726df1deec52ec4e7d9e', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"b6d8b73e-a8f3-4ddd-b5d1-ec97a0d181a5\",\"command_id\":\"e1d2d85b-8732-8e13-b171-9b38dddc0f01\",\"timestamp\":\"2026-12-30T06:43:12.627263+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"b6d8b73e-a8f3-4ddd-b5d1-ec97a0d181a5","correlation_id":"21a3d203-58e8-4d55-94e6-8ae93fddd7e7","timestamp":1798612992,"headers":{"causation-id":"e1d2d85b-8732-8e13-b171-9b38dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2},"events":[],"cause_id":"32245e01-3ab3-8304-8b3c-78ebdddc0f01"}', '2026-12-30 06:43:12.626303+00', 'delivery.RecordScan', 'delivery', '1');
INSERT INTO public.inbox VALUES ('t0123456789', 'b78bbb85-fa57-8870-a7f2-4c86dddc0f01', '33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"657987c4-c80c-40f7-9ebb-df6a0f90aa68\",\"command_id\":\"b78bbb85-fa57-8870-a7f2-4c86dddc0f01\",\"timestamp\":\"2026-12-30T06:43:13.294937+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}","message_id":"657987c4-c80c-40f7-9ebb-df6a0f90aa68","correlation_id":"b78bbb85-fa57-8870-a7f2-4c86dddc0f01","timestamp":1798612993,"headers":{"causation-id":"b78bbb85-fa57-8870-a7f2-4c86dddc0f01","schema-version":1},"events":[],"error":"The event cannot be translated: ValueError: The code has not been corrected yet.","exchange":"carrier.6f15f05de5a74fc1bf36d9db1be55ed9","routing_key":""}', '2026-12-30 06:43:13.294148+00', 'parcel.Scanned', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '79ab08a4-5e93-83bf-94a1-eef5dddc0f01', 'dc128829f7c10e73b10f18dab903b1e5e3dce359a2ff2ef81853a13a39b4093b', 'retrying', 1, NULL, '2026-12-30 06:43:13.3326+00', 'timer.Ring', 'timer', 'c410379c-10dd-4860-b91a-f041c4532aee');
INSERT INTO public.inbox VALUES ('t0123456789', '99a50d03-f25a-4f5b-bc24-c3c957a06f58', '5d736f19442dd2ec5aa377c9d57d71f37d28042263caa9b1e760f65c43a24ff5', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"ec5c526d-1354-45c1-82e3-c1cc25e9f558\",\"command_id\":\"99a50d03-f25a-4f5b-bc24-c3c957a06f58\",\"timestamp\":\"2026-12-30T06:43:13.333012+00:00\",\"timer_id\":\"c410379c-10dd-4860-b91a-f041c4532aee\"}","message_id":"ec5c526d-1354-45c1-82e3-c1cc25e9f558","correlation_id":"99a50d03-f25a-4f5b-bc24-c3c957a06f58","timestamp":1798612993,"headers":{"causation-id":"99a50d03-f25a-4f5b-bc24-c3c957a06f58","schema-version":1,"aggregate-type":"timer","aggregate-id":"c410379c-10dd-4860-b91a-f041c4532aee","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:43:13.3326+00', 'timer.Start', 'timer', 'c410379c-10dd-4860-b91a-f041c4532aee');
INSERT INTO public.inbox VALUES ('t0123456789', 'c4df07d5-cd4a-4cf8-90b1-40e264435704', 'e83ab41fb7512e8d6716be92287a0039a0a2372f7e629ddde1688a54fb24692e', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"52afd9ea-9314-46b2-bb89-287e133377bd\",\"command_id\":\"c4df07d5-cd4a-4cf8-90b1-40e264435704\",\"timestamp\":\"2026-12-30T06:43:13.356117+00:00\",\"timer_id\":\"0b67a95a-ad89-44fb-b370-d951b78bdc2b\"}","message_id":"52afd9ea-9314-46b2-bb89-287e133377bd","correlation_id":"c4df07d5-cd4a-4cf8-90b1-40e264435704","timestamp":1798612993,"headers":{"causation-id":"c4df07d5-cd4a-4cf8-90b1-40e264435704","schema-version":1,"aggregate-type":"timer","aggregate-id":"0b67a95a-ad89-44fb-b370-d951b78bdc2b","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:43:13.357243+00', 'timer.Start', 'timer', '0b67a95a-ad89-44fb-b370-d951b78bdc2b');
INSERT INTO public.inbox VALUES ('t0123456789', 'ced2b33d-ce04-8964-80f1-e36cdddc0f01', '9c68dc63745b7f2784a529e6029de95107eaaad4dcb0d6aa40c04ba03068132d', 'retrying', 1, NULL, '2026-12-30 06:43:13.357243+00', 'timer.Ring', 'timer', '0b67a95a-ad89-44fb-b370-d951b78bdc2b');
INSERT INTO public.inbox VALUES ('t0123456789', 'ff149a77-1538-432d-9385-64e4940f6759', 'a80949662465f6d99cd74862069f8ebdf1f995461825207226ce89c7a250ed5f', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"882961a4-d273-4b85-98f9-14e9537b8caf\",\"command_id\":\"ff149a77-1538-432d-9385-64e4940f6759\",\"timestamp\":\"2026-12-30T06:43:13.356860+00:00\",\"booking_id\":2}","message_id":"882961a4-d273-4b85-98f9-14e9537b8caf","correlation_id":"ff149a77-1538-432d-9385-64e4940f6759","timestamp":1798612993,"headers":{"causation-id":"ff149a77-1538-432d-9385-64e4940f6759","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:43:13.357243+00', 'booking.Book', 'booking', '2');
INSERT INTO public.inbox VALUES ('t0123456789', 'e0d40a5f-c58b-4e49-83a6-bc6267539d52', '4a4ff38feda96bbd63612a6b59155373fe06c9e6e23b1ed34a160e96469c2eae', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"5c0062a6-e1db-4aac-8394-a277389d566d\",\"command_id\":\"e0d40a5f-c58b-4e49-83a6-bc6267539d52\",\"timestamp\":\"2026-12-30T06:43:13.388006+00:00\",\"booking_id\":3}","message_id":"5c0062a6-e1db-4aac-8394-a277389d566d","correlation_id":"e0d40a5f-c58b-4e49-83a6-bc6267539d52","timestamp":1798612993,"headers":{"causation-id":"e0d40a5f-c58b-4e49-83a6-bc6267539d52","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:43:13.387275+00', 'booking.Book', 'booking', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '30948ade-ec4e-4a0b-93fd-e7bfa15a41b4', 'bf568cbe5612384ccacf76ad2931cb2b7614234811ba67e232fcd185f6a7d127', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"08daae31-e3cb-497f-9a33-805d286f0caa\",\"command_id\":\"30948ade-ec4e-4a0b-93fd-e7bfa15a41b4\",\"timestamp\":\"2026-12-30T06:43:13.430036+00:00\",\"booking_id\":4}","message_id":"08daae31-e3cb-497f-9a33-805d286f0caa","correlation_id":"30948ade-ec4e-4a0b-93fd-e7bfa15a41b4","timestamp":1798612993,"headers":{"causation-id":"30948ade-ec4e-4a0b-93fd-e7bfa15a41b4","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:43:13.429738+00', 'booking.Book', 'booking', '4');
INSERT INTO public.inbox VALUES ('t0123456789', '2042e7d0-067d-4f42-8274-d7791737f184', '110b5fd0655e725e09d889c2c9795102c5d3f7209ef21f4c09de350470611725', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"a654e319-815b-4a14-beb8-9755c7e5a440\",\"command_id\":\"2042e7d0-067d-4f42-8274-d7791737f184\",\"timestamp\":\"2026-12-30T06:43:13.457578+00:00\",\"booking_id\":5}","message_id":"a654e319-815b-4a14-beb8-9755c7e5a440","correlation_id":"2042e7d0-067d-4f42-8274-d7791737f184","timestamp":1798612993,"headers":{"causation-id":"2042e7d0-067d-4f42-8274-d7791737f184","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:43:13.457052+00', 'booking.Book', 'booking', '5');
INSERT INTO public.inbox VALUES ('t0123456789', '6571058c-83fd-811e-a1c1-b05fdddc0f01', '8f10988f4892e84b6075c2418a4b64a4b68d23091ee68dc2515b606acaaf14f6', 'retrying', 1, NULL, '2026-12-30 06:43:13.457052+00', 'task.Charge', 'booking', '5');
INSERT INTO public.inbox VALUES ('t0123456789', '45b99ac6-90df-4b9d-8529-9347c190c562', '3ca1655ad773f8607d7f28cd414b5e1514609ab2dbb65444b24768deb16ae45b', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"d2b8699e-d0df-417d-981e-cd24406a9cca\",\"command_id\":\"45b99ac6-90df-4b9d-8529-9347c190c562\",\"timestamp\":\"2026-12-30T06:43:13.475240+00:00\",\"booking_id\":6}","message_id":"d2b8699e-d0df-417d-981e-cd24406a9cca","correlation_id":"45b99ac6-90df-4b9d-8529-9347c190c562","timestamp":1798612993,"headers":{"causation-id":"45b99ac6-90df-4b9d-8529-9347c190c562","schema-version":1,"aggregate-type":"booking","aggregate-id":"6","aggregate-version":1,"new-version":1},"events":[]}', '2026-12-30 06:43:13.474474+00', 'booking.Book', 'booking', '6');
INSERT INTO public.inbox VALUES ('t0123456789', 'ce884648-6871-889a-801a-3cb9dddc0f01', '212bfddcf3aef914e3ea5997ecdd26e0bb0f1fc02d3f55f133d06a8aafc078a1', 'retrying', 1, NULL, '2026-12-30 06:43:13.474474+00', 'task.Charge', 'booking', '6');
INSERT INTO public.inbox VALUES ('t0123456789', '645245f7-085e-8dd1-9ed7-f906dddc0f01', '1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"302e66fd-6e0c-4ed3-9925-97f3557f623a\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2026-12-30T06:43:17.105243+00:00\",\"command_type\":\"RunSchedule\"}","message_id":"302e66fd-6e0c-4ed3-9925-97f3557f623a","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1798612997,"headers":{"causation-id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1},"events":[],"follow_up_ids":["05c62ec0-6cef-8b11-91ee-956ddddc0f01","a40f30bc-2b7c-8649-9c28-bf23dddc0f01","8d6119e4-5e85-89f1-a09b-15f5dddc0f01","cc118a7c-9fe3-8400-8aa5-25d3dddc0f01"],"schedule":"fees-0","planned_at":"2028-02-29T00:00:00+00:00"}', '2026-12-30 06:43:17.10409+00', 'RunSchedule', NULL, NULL);
INSERT INTO public.inbox VALUES ('t0123456789', '8d6119e4-5e85-89f1-a09b-15f5dddc0f01', '817a832f259adf383cd91427e77752d088c1e19dcaef54356d128a43cc379df8', 'retrying', 1, NULL, '2026-12-30 06:43:17.10409+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', 'a40f30bc-2b7c-8649-9c28-bf23dddc0f01', 'b243658244cf44f4f369176613916541de47ce9fa7f3b1c51220dea74ac024ee', 'retrying', 1, NULL, '2026-12-30 06:43:17.10409+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', 'cc118a7c-9fe3-8400-8aa5-25d3dddc0f01', '451c8629fcb2966604e31b1d0caa0420625cf22d4d62787af364ba9acc9763e0', 'retrying', 1, NULL, '2026-12-30 06:43:17.10409+00', 'task.Charge', 'booking', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', 'd06aad74-773c-8432-a584-70d2dddc0f01', 'f8bc99ee29b5bdccf1929ddd8794e317921a755ca6aa1d53e81be7cafc3a9675', 'retrying', 2, NULL, '2026-12-30 06:43:19.194393+00', 'task.Charge', 'booking', '2');
INSERT INTO public.inbox VALUES ('t0123456789', '05c62ec0-6cef-8b11-91ee-956ddddc0f01', 'c59ad6b71885dbe9b1685e0120b305d21a4e43f5e263af685184fbf1721499a3', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"160ac014-6442-4b98-b770-b95f494bf7be\",\"command_id\":\"05c62ec0-6cef-8b11-91ee-956ddddc0f01\",\"timestamp\":\"2026-12-30T06:43:17.117893+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}","message_id":"160ac014-6442-4b98-b770-b95f494bf7be","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1798612997,"headers":{"causation-id":"05c62ec0-6cef-8b11-91ee-956ddddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1},"events":[],"cause_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01"}', '2026-12-30 06:43:17.116724+00', 'delivery.RecordScan', 'delivery', '1835395200');
INSERT INTO public.inbox VALUES ('t0123456789', '181bb2fe-b278-8ac8-829f-3c70dddc0f01', '9b9ed3799861674781d84f477cbd12ccbfce42034304dd806c6b009173bc0d43', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"3e9e8165-ee40-4b1e-b9b9-c95a65705861\",\"command_id\":\"181bb2fe-b278-8ac8-829f-3c70dddc0f01\",\"timestamp\":\"2026-12-30T06:43:19.205936+00:00\",\"command_type\":\"task.Charge\"}","message_id":"3e9e8165-ee40-4b1e-b9b9-c95a65705861","correlation_id":"e0d40a5f-c58b-4e49-83a6-bc6267539d52","timestamp":1798612999,"headers":{"causation-id":"181bb2fe-b278-8ac8-829f-3c70dddc0f01","schema-version":1},"events":[],"aggregate_id":"3","aggregate_type":"booking","follow_up_ids":["38d09ec8-b73b-8677-91bf-ce99dddc0f01","c7fc35a0-5e1e-8c2f-8896-bb5fdddc0f01","e506dddb-cf04-8b4c-b0a9-d4f1dddc0f01"],"cause_id":"e0d40a5f-c58b-4e49-83a6-bc6267539d52"}', '2026-12-30 06:43:19.206298+00', 'task.Charge', 'booking', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '38d09ec8-b73b-8677-91bf-ce99dddc0f01', '763fc70ce45acff1e80d43c7993ced77d1dd72ba68cb9a88e70ca4abee2dac6e', 'retrying', 1, NULL, '2026-12-30 06:43:19.206298+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'c7fc35a0-5e1e-8c2f-8896-bb5fdddc0f01', '9ea3815991142bee2742c3f060b9977367cc664a92126cbbde43c9c0d85cc454', 'retrying', 1, NULL, '2026-12-30 06:43:19.206298+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', 'e506dddb-cf04-8b4c-b0a9-d4f1dddc0f01', '605530c0c087cf3eeb0b160b8523135fbd271acba7b3eba2f8f7c37adb3df5e1', 'retrying', 1, NULL, '2026-12-30 06:43:19.206298+00', 'delivery.RecordScan', 'delivery', '3');
INSERT INTO public.inbox VALUES ('t0123456789', '2b2d88b0-be04-8b21-ab99-4f2fdddc0f01', '29a3c81f947b92ff9f8a48992289e848d5d685f3106ed91e22a2116ba1920912', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"7320f05c-cf7d-44e0-b728-787d541d5e85\",\"command_id\":\"2b2d88b0-be04-8b21-ab99-4f2fdddc0f01\",\"timestamp\":\"2026-12-30T06:43:19.228992+00:00\",\"command_type\":\"task.Charge\",\"code\":\"rejected\",\"reason\":\"card-refused: The provider has refused the card.\"}","message_id":"7320f05c-cf7d-44e0-b728-787d541d5e85","correlation_id":"30948ade-ec4e-4a0b-93fd-e7bfa15a41b4","timestamp":1798612999,"headers":{"causation-id":"2b2d88b0-be04-8b21-ab99-4f2fdddc0f01","schema-version":1},"events":[],"aggregate_id":"4","aggregate_type":"booking","error":"card-refused: The provider has refused the card.","failed_at":["2026-12-30T06:43:19.227+00:00"],"cause_id":"30948ade-ec4e-4a0b-93fd-e7bfa15a41b4"}', '2026-12-30 06:43:19.229325+00', 'task.Charge', 'booking', '4');
INSERT INTO public.inbox VALUES ('t0123456789', '0dca901e-f17f-8e0a-bb34-9127dddc0f01', '3e7000bbc9088ef2f864a71d9c2a3e3c87bf5d34008fa2c3a4185f217d0f3a0e', 'retrying', 1, NULL, '2026-12-30 06:43:19.229325+00', 'task.Charge:give-up', 'booking', '4');


--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (3, 't0123456789', NULL, 'bb3c4d56-36e0-4c06-b020-a7fc219cdd60', 'timer.Started', '{"event_id":"71d6efe1-8bfb-415f-8801-81bc8ea538ca","command_id":"616a5d03-db8d-483e-94ad-b5a9daa56551","timestamp":"2026-12-30T06:43:08.928237+00:00","timer_id":"bb3c4d56-36e0-4c06-b020-a7fc219cdd60"}', '71d6efe1-8bfb-415f-8801-81bc8ea538ca', '616a5d03-db8d-483e-94ad-b5a9daa56551', 1798612988, '{"causation-id":"616a5d03-db8d-483e-94ad-b5a9daa56551","schema-version":1,"aggregate-type":"timer","aggregate-id":"bb3c4d56-36e0-4c06-b020-a7fc219cdd60","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (4, 't0123456789', NULL, 'ad654689-9c34-8d0e-834c-14255678ed02', 'booking.Booked', '{"event_id":"450d8d00-292e-42b2-9460-9bb15abc2017","command_id":"21a3d203-58e8-4d55-94e6-8ae93fddd7e7","timestamp":"2026-12-30T06:43:08.929318+00:00","booking_id":1}', '450d8d00-292e-42b2-9460-9bb15abc2017', '21a3d203-58e8-4d55-94e6-8ae93fddd7e7', 1798612988, '{"causation-id":"21a3d203-58e8-4d55-94e6-8ae93fddd7e7","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (5, 't0123456789', NULL, 'b6e2cc5e-776b-85c2-8588-2172ae44af85', 'delivery.Moved', '{"event_id":"8871db21-d230-4fd4-bad6-e88ad73a475e","command_id":"ea3f5fbf-033a-8be7-a1c2-5beedddc0f01","timestamp":"2026-12-30T06:43:08.987484+00:00","delivery_id":0,"place":"Brno"}', '8871db21-d230-4fd4-bad6-e88ad73a475e', 'Brno', 1798612988, '{"causation-id":"ea3f5fbf-033a-8be7-a1c2-5beedddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (6, 't0123456789', NULL, 'bb3c4d56-36e0-4c06-b020-a7fc219cdd60', 'timer.Rung', '{"event_id":"e08f3a0c-c3d2-42c8-8ca5-e90ffbddd172","command_id":"7d84b598-d0c5-8c54-b7d4-6072dddc0f01","timestamp":"2026-12-30T06:43:09.014789+00:00","timer_id":"bb3c4d56-36e0-4c06-b020-a7fc219cdd60","remaining":0}', 'e08f3a0c-c3d2-42c8-8ca5-e90ffbddd172', '616a5d03-db8d-483e-94ad-b5a9daa56551', 1798612989, '{"causation-id":"7d84b598-d0c5-8c54-b7d4-6072dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"bb3c4d56-36e0-4c06-b020-a7fc219cdd60","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (8, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"20dfabd2-8711-4788-9109-ed903c4ae124","command_id":"70d8a294-dc1a-8833-8545-13d1dddc0f01","timestamp":"2026-12-30T06:43:12.626856+00:00","delivery_id":1,"place":"depot 10"}', '20dfabd2-8711-4788-9109-ed903c4ae124', '21a3d203-58e8-4d55-94e6-8ae93fddd7e7', 1798612992, '{"causation-id":"70d8a294-dc1a-8833-8545-13d1dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (9, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"b6d8b73e-a8f3-4ddd-b5d1-ec97a0d181a5","command_id":"e1d2d85b-8732-8e13-b171-9b38dddc0f01","timestamp":"2026-12-30T06:43:12.627263+00:00","delivery_id":1,"place":"van 10"}', 'b6d8b73e-a8f3-4ddd-b5d1-ec97a0d181a5', '21a3d203-58e8-4d55-94e6-8ae93fddd7e7', 1798612992, '{"causation-id":"e1d2d85b-8732-8e13-b171-9b38dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (10, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"dd40cf5d-42a3-4d17-ab4f-940d6fb81e21","command_id":"c79fda9f-ed51-87f2-85f4-40aadddc0f01","timestamp":"2026-12-30T06:43:12.627463+00:00","delivery_id":1,"place":"van 10"}', 'dd40cf5d-42a3-4d17-ab4f-940d6fb81e21', '21a3d203-58e8-4d55-94e6-8ae93fddd7e7', 1798612992, '{"causation-id":"c79fda9f-ed51-87f2-85f4-40aadddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (11, 't0123456789', NULL, 'c410379c-10dd-4860-b91a-f041c4532aee', 'timer.Started', '{"event_id":"ec5c526d-1354-45c1-82e3-c1cc25e9f558","command_id":"99a50d03-f25a-4f5b-bc24-c3c957a06f58","timestamp":"2026-12-30T06:43:13.333012+00:00","timer_id":"c410379c-10dd-4860-b91a-f041c4532aee"}', 'ec5c526d-1354-45c1-82e3-c1cc25e9f558', '99a50d03-f25a-4f5b-bc24-c3c957a06f58', 1798612993, '{"causation-id":"99a50d03-f25a-4f5b-bc24-c3c957a06f58","schema-version":1,"aggregate-type":"timer","aggregate-id":"c410379c-10dd-4860-b91a-f041c4532aee","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (12, 't0123456789', NULL, '0b67a95a-ad89-44fb-b370-d951b78bdc2b', 'timer.Started', '{"event_id":"52afd9ea-9314-46b2-bb89-287e133377bd","command_id":"c4df07d5-cd4a-4cf8-90b1-40e264435704","timestamp":"2026-12-30T06:43:13.356117+00:00","timer_id":"0b67a95a-ad89-44fb-b370-d951b78bdc2b"}', '52afd9ea-9314-46b2-bb89-287e133377bd', 'c4df07d5-cd4a-4cf8-90b1-40e264435704', 1798612993, '{"causation-id":"c4df07d5-cd4a-4cf8-90b1-40e264435704","schema-version":1,"aggregate-type":"timer","aggregate-id":"0b67a95a-ad89-44fb-b370-d951b78bdc2b","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (13, 't0123456789', NULL, '307a0b57-5d11-8c80-8a34-e0df53c05070', 'booking.Booked', '{"event_id":"882961a4-d273-4b85-98f9-14e9537b8caf","command_id":"ff149a77-1538-432d-9385-64e4940f6759","timestamp":"2026-12-30T06:43:13.356860+00:00","booking_id":2}', '882961a4-d273-4b85-98f9-14e9537b8caf', 'ff149a77-1538-432d-9385-64e4940f6759', 1798612993, '{"causation-id":"ff149a77-1538-432d-9385-64e4940f6759","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (14, 't0123456789', NULL, '11bafb64-a577-81c0-86b6-662710056dd5', 'booking.Booked', '{"event_id":"5c0062a6-e1db-4aac-8394-a277389d566d","command_id":"e0d40a5f-c58b-4e49-83a6-bc6267539d52","timestamp":"2026-12-30T06:43:13.388006+00:00","booking_id":3}', '5c0062a6-e1db-4aac-8394-a277389d566d', 'e0d40a5f-c58b-4e49-83a6-bc6267539d52', 1798612993, '{"causation-id":"e0d40a5f-c58b-4e49-83a6-bc6267539d52","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (15, 't0123456789', NULL, '665ec776-a79d-8058-932f-c4417de4c9b7', 'booking.Booked', '{"event_id":"08daae31-e3cb-497f-9a33-805d286f0caa","command_id":"30948ade-ec4e-4a0b-93fd-e7bfa15a41b4","timestamp":"2026-12-30T06:43:13.430036+00:00","booking_id":4}', '08daae31-e3cb-497f-9a33-805d286f0caa', '30948ade-ec4e-4a0b-93fd-e7bfa15a41b4', 1798612993, '{"causation-id":"30948ade-ec4e-4a0b-93fd-e7bfa15a41b4","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (16, 't0123456789', NULL, '3c6e7484-ab2e-89f0-9c62-51852512e47f', 'booking.Booked', '{"event_id":"a654e319-815b-4a14-beb8-9755c7e5a440","command_id":"2042e7d0-067d-4f42-8274-d7791737f184","timestamp":"2026-12-30T06:43:13.457578+00:00","booking_id":5}', 'a654e319-815b-4a14-beb8-9755c7e5a440', '2042e7d0-067d-4f42-8274-d7791737f184', 1798612993, '{"causation-id":"2042e7d0-067d-4f42-8274-d7791737f184","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (17, 't0123456789', NULL, 'd200f522-742b-8dc7-8eb3-447774a5475c', 'booking.Booked', '{"event_id":"d2b8699e-d0df-417d-981e-cd24406a9cca","command_id":"45b99ac6-90df-4b9d-8529-9347c190c562","timestamp":"2026-12-30T06:43:13.475240+00:00","booking_id":6}', 'd2b8699e-d0df-417d-981e-cd24406a9cca', '45b99ac6-90df-4b9d-8529-9347c190c562', 1798612993, '{"causation-id":"45b99ac6-90df-4b9d-8529-9347c190c562","schema-version":1,"aggregate-type":"booking","aggregate-id":"6","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, 'f2ccc6fa-5f05-8420-9533-749c89c8a0be', 'delivery.Moved', '{"event_id":"160ac014-6442-4b98-b770-b95f494bf7be","command_id":"05c62ec0-6cef-8b11-91ee-956ddddc0f01","timestamp":"2026-12-30T06:43:17.117893+00:00","delivery_id":1835395200,"place":"planned"}', '160ac014-6442-4b98-b770-b95f494bf7be', '645245f7-085e-8dd1-9ed7-f906dddc0f01', 1798612997, '{"causation-id":"05c62ec0-6cef-8b11-91ee-956ddddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1}');


--
-- Data for Name: outbox_exchanges; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox_exchanges VALUES ('t0123456789', '2026-12-30 06:43:03.869626+00');


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('048b823c-ddee-4b41-81e3-ce42ec465113', 't0123456789', 'tasks', 'tasks', 'vm', 18688, '0.6.0+gac803f468', '2026-12-30 06:43:12.393749+00', '2026-12-30 06:43:13.187561+00', false, 0, 0, 0, '[]', NULL, true, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{"task.Charge":{"succeeded":0.1,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":1798612992.615037},"task.Charge:give-up":{"succeeded":0.0,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":null}}');
INSERT INTO public.processes VALUES ('b8bd8675-74fa-4b4c-8ced-10b00fd4b9cd', 't0123456789', 'consumer', 'consumer', 'vm', 18576, '0.6.0+gac803f468', '2026-12-30 06:43:06.102366+00', '2026-12-30 06:43:17.631915+00', false, 0, 0.020864014918361828, 0.36590678032951907, '[["active",11.013852291000035,0.00003577699999368633]]', NULL, true, NULL, true, 't0123456789.commands.lock1', 'tests unknown', '{"refused_bindings":null,"arrivals":[{"exchange":"carrier.6f15f05de5a74fc1bf36d9db1be55ed9","name":"parcel.Scanned","versions":[1],"subscribed_version_at":1798612994.661773,"other_version_at":null}],"unmatched":[]}', NULL, NULL, NULL, NULL, '{}');
INSERT INTO public.processes VALUES ('40cfe4c0-1bd1-4613-9303-63f616d11b56', 't0123456789', 'tasks', 'tasks', 'vm', 18881, '0.6.0+gac803f468', '2026-12-30 06:43:19.098578+00', '2026-12-30 06:43:19.098578+00', false, 0, 0, 0, '[]', NULL, false, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL, '{"task.Charge":{"succeeded":0.0,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":null},"task.Charge:give-up":{"succeeded":0.0,"failed":0.0,"overloaded":0.0,"deferred":0.0,"last_success_at":null}}');


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '2028-02-29 00:30:00+00', '\x7b22636f6d6d616e645f6964223a2237663433666562652d633133322d383530662d386633362d386434636464646330663031222c2274696d657374616d70223a22323032382d30322d32395430303a33303a30302b30303a3030222c227363686564756c65223a22666565732d31222c22706c616e6e65645f6174223a22323032382d30322d32395430303a33303a30302b30303a3030227d', '{"type":"RunSchedule","message_id":"7f43febe-c132-850f-8f36-8d4cdddc0f01","headers":{"schema-version":1,"retry-schedule":"fees-1","retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '7f43febe-c132-850f-8f36-8d4cdddc0f01', 1, 0, NULL, 'date', NULL, 1835397000000000, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (8, 't0123456789', '2026-12-30 07:43:13.328899+00', '\x7b22636f6d6d616e645f6964223a2237396162303861342d356539332d383362662d393461312d656566356464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31332e3333323935332b30303a3030222c2274696d65725f6964223a2263343130333739632d313064642d343836302d623931612d663034316334353332616565222c227365636f6e6473223a333630302c2274696d6573223a312c22666565223a22302e3030227d', '{"type":"timer.Ring","message_id":"79ab08a4-5e93-83bf-94a1-eef5dddc0f01","correlation_id":"99a50d03-f25a-4f5b-bc24-c3c957a06f58","headers":{"retry-cause":"99a50d03-f25a-4f5b-bc24-c3c957a06f58","schema-version":1,"retry-internal":1,"retry-defaults":"[\"seconds\",\"times\",\"fee\"]","retry-attempt":1,"retry-first":1,"retry-history":""}}', '79ab08a4-5e93-83bf-94a1-eef5dddc0f01', 1, 0, NULL, 'date', NULL, 1798616593328899, 0, NULL, 'c410379c-10dd-4860-b91a-f041c4532aee', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (10, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2264303661616437342d373733632d383433322d613538342d373064326464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31332e3335363832362b30303a3030222c22626f6f6b696e675f6964223a322c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"d06aad74-773c-8432-a584-70d2dddc0f01","correlation_id":"ff149a77-1538-432d-9385-64e4940f6759","headers":{"retry-cause":"ff149a77-1538-432d-9385-64e4940f6759","schema-version":1,"retry-internal":1,"retry-attempt":2,"retry-first":1,"retry-history":"2026-12-30T06:43:19.191+00:00","retry-last":0}}', 'd06aad74-773c-8432-a584-70d2dddc0f01', 2, 0, 'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:47 in charge)', 'task', NULL, 1798612993352978, 0, NULL, NULL, 'task.Charge', '2026-12-30 07:49:07.310685+00', NULL, '2026-12-30 06:43:19.169846+00');
INSERT INTO public.retries VALUES (9, 't0123456789', '2126-12-06 06:43:13.352978+00', '\x7b22636f6d6d616e645f6964223a2263656432623333642d636530342d383936342d383066312d653336636464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31332e3335363037302b30303a3030222c2274696d65725f6964223a2230623637613935612d616438392d343466622d623337302d643935316237386264633262222c227365636f6e6473223a333135333630303030302c2274696d6573223a312c22666565223a22302e3030227d', '{"type":"timer.Ring","message_id":"ced2b33d-ce04-8964-80f1-e36cdddc0f01","correlation_id":"c4df07d5-cd4a-4cf8-90b1-40e264435704","headers":{"retry-cause":"c4df07d5-cd4a-4cf8-90b1-40e264435704","schema-version":1,"retry-internal":1,"retry-defaults":"[\"seconds\",\"times\",\"fee\"]","retry-attempt":1,"retry-first":1,"retry-history":""}}', 'ced2b33d-ce04-8964-80f1-e36cdddc0f01', 1, 0, NULL, 'date', NULL, 4952212993352978, 0, NULL, '0b67a95a-ad89-44fb-b370-d951b78bdc2b', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (14, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2263653838343634382d363837312d383839612d383031612d336362396464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31332e3437353139332b30303a3030222c22626f6f6b696e675f6964223a362c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"ce884648-6871-889a-801a-3cb9dddc0f01","correlation_id":"45b99ac6-90df-4b9d-8529-9347c190c562","headers":{"retry-cause":"45b99ac6-90df-4b9d-8529-9347c190c562","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'ce884648-6871-889a-801a-3cb9dddc0f01', 1, 0, NULL, 'task', NULL, 1798612993472043, 0, NULL, NULL, 'task.Charge', '2026-12-30 06:43:13.472043+00', NULL, NULL);
INSERT INTO public.retries VALUES (16, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2261343066333062632d326237632d383634392d396332382d626632336464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31372e3130343334372b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a317d', '{"type":"task.Charge","message_id":"a40f30bc-2b7c-8649-9c28-bf23dddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'a40f30bc-2b7c-8649-9c28-bf23dddc0f01', 1, 0, NULL, 'task', NULL, 1798612997101712, 0, NULL, NULL, 'task.Charge', '2026-12-30 06:43:17.101712+00', NULL, NULL);
INSERT INTO public.retries VALUES (17, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2238643631313965342d356538352d383966312d613039622d313566356464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31372e3130343335382b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a327d', '{"type":"task.Charge","message_id":"8d6119e4-5e85-89f1-a09b-15f5dddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '8d6119e4-5e85-89f1-a09b-15f5dddc0f01', 1, 0, NULL, 'task', NULL, 1798612997101712, 0, NULL, NULL, 'task.Charge', '2026-12-30 06:43:17.101712+00', NULL, NULL);
INSERT INTO public.retries VALUES (18, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2263633131386137632d396665332d383430302d386161352d323564336464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31372e3130343336322b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a337d', '{"type":"task.Charge","message_id":"cc118a7c-9fe3-8400-8aa5-25d3dddc0f01","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","headers":{"retry-cause":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'cc118a7c-9fe3-8400-8aa5-25d3dddc0f01', 1, 0, NULL, 'task', NULL, 1798612997101712, 0, NULL, NULL, 'task.Charge', '2026-12-30 06:43:17.101712+00', NULL, NULL);
INSERT INTO public.retries VALUES (13, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2236353731303538632d383366642d383131652d613163312d623035666464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31332e3435373439392b30303a3030222c22626f6f6b696e675f6964223a352c22616d6f756e74223a31307d', '{"type":"task.Charge","message_id":"6571058c-83fd-811e-a1c1-b05fdddc0f01","correlation_id":"2042e7d0-067d-4f42-8274-d7791737f184","headers":{"retry-cause":"2042e7d0-067d-4f42-8274-d7791737f184","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '6571058c-83fd-811e-a1c1-b05fdddc0f01', 1, 0, NULL, 'task', NULL, 1798612993454034, 1, NULL, NULL, 'task.Charge', '2026-12-30 06:45:49.242057+00', '6953fdb3-a923-442d-9ed4-51d24093ad0c', '2026-12-30 06:43:19.242254+00');
INSERT INTO public.retries VALUES (19, 't0123456789', '2026-12-30 06:43:19.205862+00', '\x7b22636f6d6d616e645f6964223a2233386430396563382d623733622d383637372d393162662d636539396464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31392e3230323035382b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a226465706f74203130227d', '{"type":"delivery.RecordScan","message_id":"38d09ec8-b73b-8677-91bf-ce99dddc0f01","correlation_id":"e0d40a5f-c58b-4e49-83a6-bc6267539d52","headers":{"retry-cause":"181bb2fe-b278-8ac8-829f-3c70dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', '38d09ec8-b73b-8677-91bf-ce99dddc0f01', 1, 0, NULL, 'date', NULL, 1798612999205862, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (20, 't0123456789', '2026-12-30 06:43:19.205862+00', '\x7b22636f6d6d616e645f6964223a2263376663333561302d356531652d386332662d383839362d626235666464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31392e3230323038342b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type":"delivery.RecordScan","message_id":"c7fc35a0-5e1e-8c2f-8896-bb5fdddc0f01","correlation_id":"e0d40a5f-c58b-4e49-83a6-bc6267539d52","headers":{"retry-cause":"181bb2fe-b278-8ac8-829f-3c70dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'c7fc35a0-5e1e-8c2f-8896-bb5fdddc0f01', 1, 0, NULL, 'date', NULL, 1798612999205862, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (21, 't0123456789', '2026-12-30 06:43:19.205862+00', '\x7b22636f6d6d616e645f6964223a2265353036646464622d636630342d386234632d623061392d643466316464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31392e3230323039352b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type":"delivery.RecordScan","message_id":"e506dddb-cf04-8b4c-b0a9-d4f1dddc0f01","correlation_id":"e0d40a5f-c58b-4e49-83a6-bc6267539d52","headers":{"retry-cause":"181bb2fe-b278-8ac8-829f-3c70dddc0f01","schema-version":1,"retry-internal":1,"retry-attempt":1,"retry-first":1,"retry-history":""}}', 'e506dddb-cf04-8b4c-b0a9-d4f1dddc0f01', 1, 0, NULL, 'date', NULL, 1798612999205862, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (22, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2230646361393031652d663137662d386530612d626233342d393132376464646330663031222c2274696d657374616d70223a22323032362d31322d33305430363a34333a31332e3432393938382b30303a3030222c22626f6f6b696e675f6964223a342c22616d6f756e74223a31307d', '{"type":"task.Charge:give-up","message_id":"0dca901e-f17f-8e0a-bb34-9127dddc0f01","correlation_id":"30948ade-ec4e-4a0b-93fd-e7bfa15a41b4","headers":{"schema-version":1,"retry-attempt":1,"retry-first":1,"retry-history":"","retry-cause":"2b2d88b0-be04-8b21-ab99-4f2fdddc0f01","retry-internal":1,"retry-reason":"card-refused: The provider has refused the card."}}', '0dca901e-f17f-8e0a-bb34-9127dddc0f01', 1, 0, NULL, 'task', NULL, 1798612999228674, 0, NULL, NULL, 'task.Charge:give-up', '2026-12-30 06:43:19.228674+00', NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'booking.Book', 1, '(says no name)', '2026-12-30 06:43:11.057907+00', '2026-12-30 06:43:16.151699+00', 6);
INSERT INTO public.senders VALUES ('t0123456789', 'timer.Start', 1, '(says no name)', '2026-12-30 06:43:11.057907+00', '2026-12-30 06:43:16.151699+00', 3);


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

INSERT INTO public.task_pauses VALUES ('t0123456789', 'task.Charge', '2026-12-30 06:43:20.887979+00', NULL);


--
-- Data for Name: task_rates; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: timers; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.timers VALUES ('bb3c4d56-36e0-4c06-b020-a7fc219cdd60', 1, 2);
INSERT INTO public.timers VALUES ('c410379c-10dd-4860-b91a-f041c4532aee', 0, 1);
INSERT INTO public.timers VALUES ('0b67a95a-ad89-44fb-b370-d951b78bdc2b', 0, 1);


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


