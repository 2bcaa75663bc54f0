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

INSERT INTO public.audit VALUES (1, 't0123456789', '2026-12-27 00:49:19.899325+00', 'root', 'migrate', '{"from": [], "to": ["c022"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2026-12-27 00:49:22.809129+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2026-12-27 00:49:39.170342+00', 'root', 'waiting now', '{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2026-12-27 00:49:45.529364+00', 'root', 'read', '{"page": "waiting list", "commands": ["b655ed9d-17e1-8e1e-ad91-c0c6dddc0f01"]}', 'root');


--
-- Data for Name: bookings; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.bookings VALUES (1, 'open', 1);
INSERT INTO public.bookings VALUES (2, 'open', 1);
INSERT INTO public.bookings VALUES (3, 'open', 1);
INSERT INTO public.bookings VALUES (4, 'open', 1);
INSERT INTO public.bookings VALUES (5, 'open', 1);


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'The event cannot be translated: ValueError: The code has not been corrected yet.', '80aa0b77-e9aa-8fc6-9325-ffbadddc0f01', 'parcel.Scanned', '{}', 'Traceback (most recent call last):
  File "worker/consumer/subscriptions/translation.py", line 109, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 59, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
', '[]', '\x7b2270617263656c223a20302c2022706c616365223a202241746c616e746973227d', 34, '{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.98944a8cb0c2433da14ae602a61e9812", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}', '2026-12-27 00:49:33.469508+00', '7a4eb93ea064');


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
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', '7f43febe-c132-850f-8f36-8d4cdddc0f01', '68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912', 'retrying', 1, NULL, '2026-12-27 00:49:26.532047+00');
INSERT INTO public.inbox VALUES ('t0123456789', '589c0aec-1d6b-4a73-a45c-6a2213e5f9c8', 'a409b5f241b06612e88adef7ef06f868fb5a6e3741246e7b12dd69691a15cbd0', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"8475f0cf-42d0-4eeb-983f-531bd65260b9\",\"command_id\":\"589c0aec-1d6b-4a73-a45c-6a2213e5f9c8\",\"timestamp\":\"2026-12-27T00:49:29.181193+00:00\",\"timer_id\":\"945a6fcc-e83b-4962-bdc1-3b83aee79c21\"}","message_id":"8475f0cf-42d0-4eeb-983f-531bd65260b9","correlation_id":"589c0aec-1d6b-4a73-a45c-6a2213e5f9c8","timestamp":1798332569,"headers":{"causation-id":"589c0aec-1d6b-4a73-a45c-6a2213e5f9c8","schema-version":1,"aggregate-type":"timer","aggregate-id":"945a6fcc-e83b-4962-bdc1-3b83aee79c21","aggregate-version":1,"new-version":1}}', '2026-12-27 00:49:29.191911+00');
INSERT INTO public.inbox VALUES ('t0123456789', '10536f6f-7ae9-8d71-a5cb-a486dddc0f01', '90844e014abd424680644bf9e75ff5148ef63c63a32925a6ebc4aa2d85af2b1a', 'applied', 1, '{"type":"timer.Rung","body":"{\"event_id\":\"9174f395-db60-4aa7-957c-bc13f32b1715\",\"command_id\":\"10536f6f-7ae9-8d71-a5cb-a486dddc0f01\",\"timestamp\":\"2026-12-27T00:49:29.385508+00:00\",\"timer_id\":\"945a6fcc-e83b-4962-bdc1-3b83aee79c21\",\"remaining\":0}","message_id":"9174f395-db60-4aa7-957c-bc13f32b1715","correlation_id":"589c0aec-1d6b-4a73-a45c-6a2213e5f9c8","timestamp":1798332569,"headers":{"causation-id":"10536f6f-7ae9-8d71-a5cb-a486dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"945a6fcc-e83b-4962-bdc1-3b83aee79c21","aggregate-version":2,"new-version":2},"cause_id":"589c0aec-1d6b-4a73-a45c-6a2213e5f9c8"}', '2026-12-27 00:49:29.382308+00');
INSERT INTO public.inbox VALUES ('t0123456789', '483c089c-b5ec-80b6-b8c3-1a7adddc0f01', '01a3f8ed9d6e9fba6bc21f8f5810f8b217ca2e91b036bfa7172c0fc58752dcb8', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"e838a501-5fcf-4c5d-8910-ef2f393e90c3\",\"command_id\":\"483c089c-b5ec-80b6-b8c3-1a7adddc0f01\",\"timestamp\":\"2026-12-27T00:49:29.499029+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}","message_id":"e838a501-5fcf-4c5d-8910-ef2f393e90c3","correlation_id":"Brno","timestamp":1798332569,"headers":{"causation-id":"483c089c-b5ec-80b6-b8c3-1a7adddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1},"exchange":"carrier.98944a8cb0c2433da14ae602a61e9812","routing_key":""}', '2026-12-27 00:49:29.515284+00');
INSERT INTO public.inbox VALUES ('t0123456789', '2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c', 'e1971766597fb8441a47a0e17b4728492e23ee36b3b5641508567921b5af4fe8', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"cfc17b88-e2e7-4d8b-acdc-7a68a376fa20\",\"command_id\":\"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c\",\"timestamp\":\"2026-12-27T00:49:29.555379+00:00\",\"booking_id\":1}","message_id":"cfc17b88-e2e7-4d8b-acdc-7a68a376fa20","correlation_id":"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c","timestamp":1798332569,"headers":{"causation-id":"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1}}', '2026-12-27 00:49:29.571796+00');
INSERT INTO public.inbox VALUES ('t0123456789', '2166bd50-1a63-8df7-b741-21cfdddc0f01', '37e01b2e23607f6c95acbc7f221d134c4dde118e86ae6f9f6c0b94249e63edd6', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"77d8f161-41ed-405c-9a67-804b3fa23043\",\"command_id\":\"2166bd50-1a63-8df7-b741-21cfdddc0f01\",\"timestamp\":\"2026-12-27T00:49:32.654958+00:00\",\"command_type\":\"task.Charge\"}","message_id":"77d8f161-41ed-405c-9a67-804b3fa23043","correlation_id":"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c","timestamp":1798332572,"headers":{"causation-id":"2166bd50-1a63-8df7-b741-21cfdddc0f01","schema-version":1},"cause_id":"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c"}', '2026-12-27 00:49:32.655793+00');
INSERT INTO public.inbox VALUES ('t0123456789', '5587f8ff-6084-8f5d-9a6f-2be0dddc0f01', 'c9911ca1dbeea5fe9599f600a078663adf7c4452ac3088ac6898849a7866e3a5', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"9dc80d8d-f8d5-4d84-823f-7e20e97cbeee\",\"command_id\":\"5587f8ff-6084-8f5d-9a6f-2be0dddc0f01\",\"timestamp\":\"2026-12-27T00:49:32.768007+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"9dc80d8d-f8d5-4d84-823f-7e20e97cbeee","correlation_id":"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c","timestamp":1798332572,"headers":{"causation-id":"5587f8ff-6084-8f5d-9a6f-2be0dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2},"cause_id":"2166bd50-1a63-8df7-b741-21cfdddc0f01"}', '2026-12-27 00:49:32.768088+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'adb29d88-9876-8c80-868e-5391dddc0f01', '8644b1d23a4120f06ff30a2e033a41a8157b6336a7ebcdf61aac7de792556847', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"994e5e67-c317-4f39-970f-79588e32a3ec\",\"command_id\":\"adb29d88-9876-8c80-868e-5391dddc0f01\",\"timestamp\":\"2026-12-27T00:49:32.767589+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}","message_id":"994e5e67-c317-4f39-970f-79588e32a3ec","correlation_id":"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c","timestamp":1798332572,"headers":{"causation-id":"adb29d88-9876-8c80-868e-5391dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1},"cause_id":"2166bd50-1a63-8df7-b741-21cfdddc0f01"}', '2026-12-27 00:49:32.768088+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'e2b4efee-38af-8224-9b2c-1e49dddc0f01', 'b038cf7d8dc3070d9ef1d9cc37b2fa82971bc9a8db1cd03c03b9b7f14d3b0484', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"d47407f2-217e-4c86-8624-759c64c23ac6\",\"command_id\":\"e2b4efee-38af-8224-9b2c-1e49dddc0f01\",\"timestamp\":\"2026-12-27T00:49:32.768252+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}","message_id":"d47407f2-217e-4c86-8624-759c64c23ac6","correlation_id":"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c","timestamp":1798332572,"headers":{"causation-id":"e2b4efee-38af-8224-9b2c-1e49dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3},"cause_id":"2166bd50-1a63-8df7-b741-21cfdddc0f01"}', '2026-12-27 00:49:32.768088+00');
INSERT INTO public.inbox VALUES ('t0123456789', '80aa0b77-e9aa-8fc6-9325-ffbadddc0f01', '33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"989fcbff-6c4a-4dba-826b-733441cd86c8\",\"command_id\":\"80aa0b77-e9aa-8fc6-9325-ffbadddc0f01\",\"timestamp\":\"2026-12-27T00:49:33.473603+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}","message_id":"989fcbff-6c4a-4dba-826b-733441cd86c8","correlation_id":"80aa0b77-e9aa-8fc6-9325-ffbadddc0f01","timestamp":1798332573,"headers":{"causation-id":"80aa0b77-e9aa-8fc6-9325-ffbadddc0f01","schema-version":1},"exchange":"carrier.98944a8cb0c2433da14ae602a61e9812","routing_key":""}', '2026-12-27 00:49:33.470086+00');
INSERT INTO public.inbox VALUES ('t0123456789', '1e4261f4-5b7e-8fe9-86f5-584bdddc0f01', 'ab030d62c937ef6f9ff331ca44851de2af638dd78b8b37e1800ca9f84d31c917', 'retrying', 1, NULL, '2026-12-27 00:49:33.531565+00');
INSERT INTO public.inbox VALUES ('t0123456789', '21342ea6-6e25-4336-81d3-c233afa2df3a', '8024cabe275524b0f1132b01778e84bee4926e98ee9c7fb9df101a1d215b6aea', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"7efe8f1e-5908-485b-a758-06faf625d110\",\"command_id\":\"21342ea6-6e25-4336-81d3-c233afa2df3a\",\"timestamp\":\"2026-12-27T00:49:33.530200+00:00\",\"timer_id\":\"62ec5a62-a9d3-4e7d-8dd9-cd029e59b564\"}","message_id":"7efe8f1e-5908-485b-a758-06faf625d110","correlation_id":"21342ea6-6e25-4336-81d3-c233afa2df3a","timestamp":1798332573,"headers":{"causation-id":"21342ea6-6e25-4336-81d3-c233afa2df3a","schema-version":1,"aggregate-type":"timer","aggregate-id":"62ec5a62-a9d3-4e7d-8dd9-cd029e59b564","aggregate-version":1,"new-version":1}}', '2026-12-27 00:49:33.531565+00');
INSERT INTO public.inbox VALUES ('t0123456789', '4670838d-bbed-4900-b8fd-b57e883fd77c', '85b60522991ec2a17accde609944cbf92b99216b937c29444fca70a97db0d116', 'applied', 1, '{"type":"timer.Started","body":"{\"event_id\":\"2cdf7021-319a-491f-bf08-392f0618690b\",\"command_id\":\"4670838d-bbed-4900-b8fd-b57e883fd77c\",\"timestamp\":\"2026-12-27T00:49:33.526411+00:00\",\"timer_id\":\"55ddef8a-2fc2-4561-b730-c4c4e1d9cf12\"}","message_id":"2cdf7021-319a-491f-bf08-392f0618690b","correlation_id":"4670838d-bbed-4900-b8fd-b57e883fd77c","timestamp":1798332573,"headers":{"causation-id":"4670838d-bbed-4900-b8fd-b57e883fd77c","schema-version":1,"aggregate-type":"timer","aggregate-id":"55ddef8a-2fc2-4561-b730-c4c4e1d9cf12","aggregate-version":1,"new-version":1}}', '2026-12-27 00:49:33.531565+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'febf34b4-53fb-8758-af0c-025adddc0f01', 'b451bf1ca20f5b05ad5cca24f29dbf30cc22903bc2509bb0a1744e75cd363b34', 'retrying', 1, NULL, '2026-12-27 00:49:33.531565+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'b7a12750-3971-492f-832e-7386f600bbbe', 'e89f82a678ce01304d63043922f3849c504a36250eeeb98bad2a5ff6289b4111', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"309445a9-8fd5-4d16-b197-2b891e1e4172\",\"command_id\":\"b7a12750-3971-492f-832e-7386f600bbbe\",\"timestamp\":\"2026-12-27T00:49:33.552848+00:00\",\"booking_id\":2}","message_id":"309445a9-8fd5-4d16-b197-2b891e1e4172","correlation_id":"b7a12750-3971-492f-832e-7386f600bbbe","timestamp":1798332573,"headers":{"causation-id":"b7a12750-3971-492f-832e-7386f600bbbe","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1}}', '2026-12-27 00:49:33.556189+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'a8af21d9-062c-47f8-bf93-31ddd4144950', 'ddef39573895869ec15a6b3ead8a95629ab8d7d0e19bde4528d8d9cb1aa3b623', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"22eb1757-c741-43f7-97ad-e6b8c20d08c4\",\"command_id\":\"a8af21d9-062c-47f8-bf93-31ddd4144950\",\"timestamp\":\"2026-12-27T00:49:33.583155+00:00\",\"booking_id\":3}","message_id":"22eb1757-c741-43f7-97ad-e6b8c20d08c4","correlation_id":"a8af21d9-062c-47f8-bf93-31ddd4144950","timestamp":1798332573,"headers":{"causation-id":"a8af21d9-062c-47f8-bf93-31ddd4144950","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1}}', '2026-12-27 00:49:33.587493+00');
INSERT INTO public.inbox VALUES ('t0123456789', '05f67475-7d67-870c-a563-ebd2dddc0f01', '26cd2358658523d8099a28dfbf3d2abdde3b6d9dbf8f415ae808d4d7b01f597e', 'retrying', 1, NULL, '2026-12-27 00:49:33.627356+00');
INSERT INTO public.inbox VALUES ('t0123456789', '4928500b-400d-492a-8160-c2ff5283e1bf', '7df6166f283c49e423d7114f90592a0b48f3736a5a1d571badb1827e791bf276', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"04ad2471-5cc7-41b2-845f-0cb3877ce610\",\"command_id\":\"4928500b-400d-492a-8160-c2ff5283e1bf\",\"timestamp\":\"2026-12-27T00:49:33.627386+00:00\",\"booking_id\":4}","message_id":"04ad2471-5cc7-41b2-845f-0cb3877ce610","correlation_id":"4928500b-400d-492a-8160-c2ff5283e1bf","timestamp":1798332573,"headers":{"causation-id":"4928500b-400d-492a-8160-c2ff5283e1bf","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1}}', '2026-12-27 00:49:33.627356+00');
INSERT INTO public.inbox VALUES ('t0123456789', '26f2d933-4eac-4020-a4f2-f52c799e587d', '2c0437ba9da3f0e7670db7f27d360d2a204ff9861d03dd6da7da1b36de42b032', 'applied', 1, '{"type":"booking.Booked","body":"{\"event_id\":\"ca35dd99-538d-4e0e-9053-08e3b7b96260\",\"command_id\":\"26f2d933-4eac-4020-a4f2-f52c799e587d\",\"timestamp\":\"2026-12-27T00:49:33.665694+00:00\",\"booking_id\":5}","message_id":"ca35dd99-538d-4e0e-9053-08e3b7b96260","correlation_id":"26f2d933-4eac-4020-a4f2-f52c799e587d","timestamp":1798332573,"headers":{"causation-id":"26f2d933-4eac-4020-a4f2-f52c799e587d","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1}}', '2026-12-27 00:49:33.670049+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'c7fc90a8-0fb2-8efe-ae63-0222dddc0f01', '0c0d8aa1b3ef5012774938c9a3480e59625d7083b1b6e657d6111bb518321474', 'retrying', 1, NULL, '2026-12-27 00:49:33.670049+00');
INSERT INTO public.inbox VALUES ('t0123456789', '645245f7-085e-8dd1-9ed7-f906dddc0f01', '1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"a93088ae-fb06-40c8-97f3-7012ac71aaf1\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2026-12-27T00:49:39.235122+00:00\",\"command_type\":\"RunSchedule\"}","message_id":"a93088ae-fb06-40c8-97f3-7012ac71aaf1","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1798332579,"headers":{"causation-id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","schema-version":1},"schedule":"fees-0","planned_at":"2028-02-29T00:00:00+00:00"}', '2026-12-27 00:49:39.232651+00');
INSERT INTO public.inbox VALUES ('t0123456789', '71cd9d14-489e-8cb8-8652-80e5dddc0f01', '1ef6370f7ac82a8e082c43b6911ca755732c1ee1a36c565c3336111e697ec522', 'retrying', 1, NULL, '2026-12-27 00:49:39.232594+00');
INSERT INTO public.inbox VALUES ('t0123456789', '9520e699-c24c-8e06-943a-f490dddc0f01', '2234ba24609a259ca48227a6a7f127148b3499854d54409cdecbddde45cac4fa', 'retrying', 1, NULL, '2026-12-27 00:49:39.232594+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'c32a0b14-fc60-8fa1-96e8-173bdddc0f01', 'cede82cbda46a2c39fe195edf217ef63d4d637d690755c6dd03605dec574e59a', 'retrying', 1, NULL, '2026-12-27 00:49:39.232594+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'd9a8fc66-a5aa-8178-9832-3f8fdddc0f01', 'a82916e961c59cfee3c414420b854513e34be96fa2fcfc735aa83558dd9c2fc6', 'applied', 1, '{"type":"delivery.Moved","body":"{\"event_id\":\"3d9fc47b-91c7-4937-9d38-8e67da49c1be\",\"command_id\":\"d9a8fc66-a5aa-8178-9832-3f8fdddc0f01\",\"timestamp\":\"2026-12-27T00:49:39.314122+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}","message_id":"3d9fc47b-91c7-4937-9d38-8e67da49c1be","correlation_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01","timestamp":1798332579,"headers":{"causation-id":"d9a8fc66-a5aa-8178-9832-3f8fdddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1},"cause_id":"645245f7-085e-8dd1-9ed7-f906dddc0f01"}', '2026-12-27 00:49:39.458782+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'b655ed9d-17e1-8e1e-ad91-c0c6dddc0f01', '8a4c15f51a2a610091e3b68d3efbb4e67c9d196f77594a499d70c96324bc92fa', 'retrying', 2, NULL, '2026-12-27 00:49:42.70504+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'b2f827ff-74da-833c-ad24-deeadddc0f01', 'b1d2b89fbe92a459ae9067ffbfc96a8d00748b23ee6e78dd9e0532694845909a', 'applied', 1, '{"type":"CommandAccepted","body":"{\"event_id\":\"2c245449-8463-409c-9382-bffdbe750d7a\",\"command_id\":\"b2f827ff-74da-833c-ad24-deeadddc0f01\",\"timestamp\":\"2026-12-27T00:49:42.738930+00:00\",\"command_type\":\"task.Charge\"}","message_id":"2c245449-8463-409c-9382-bffdbe750d7a","correlation_id":"a8af21d9-062c-47f8-bf93-31ddd4144950","timestamp":1798332582,"headers":{"causation-id":"b2f827ff-74da-833c-ad24-deeadddc0f01","schema-version":1},"cause_id":"a8af21d9-062c-47f8-bf93-31ddd4144950"}', '2026-12-27 00:49:42.741311+00');
INSERT INTO public.inbox VALUES ('t0123456789', '1ee8b245-7868-884b-863d-8808dddc0f01', '086ae5e1e6563dd2172264e51b8b3f8de8a1762677b29f9d9c06f22f2abbef0e', 'retrying', 1, NULL, '2026-12-27 00:49:42.741246+00');
INSERT INTO public.inbox VALUES ('t0123456789', '68c8679a-0d2e-851e-88e2-9998dddc0f01', '6542dc0c0215ce1d1545a9a8abf976253a71211b74cdf64d7910150eb9d8d952', 'retrying', 1, NULL, '2026-12-27 00:49:42.741246+00');
INSERT INTO public.inbox VALUES ('t0123456789', '7b019cec-fbb6-8e74-b2d4-aa05dddc0f01', '40c09f563e08f48a57a25cc37f6ea2d1c0142b822a5a912da3926f5b26b44fbf', 'retrying', 1, NULL, '2026-12-27 00:49:42.741246+00');


--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (3, 't0123456789', NULL, '945a6fcc-e83b-4962-bdc1-3b83aee79c21', 'timer.Started', '{"event_id":"8475f0cf-42d0-4eeb-983f-531bd65260b9","command_id":"589c0aec-1d6b-4a73-a45c-6a2213e5f9c8","timestamp":"2026-12-27T00:49:29.181193+00:00","timer_id":"945a6fcc-e83b-4962-bdc1-3b83aee79c21"}', '8475f0cf-42d0-4eeb-983f-531bd65260b9', '589c0aec-1d6b-4a73-a45c-6a2213e5f9c8', 1798332569, '{"causation-id":"589c0aec-1d6b-4a73-a45c-6a2213e5f9c8","schema-version":1,"aggregate-type":"timer","aggregate-id":"945a6fcc-e83b-4962-bdc1-3b83aee79c21","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (4, 't0123456789', NULL, '945a6fcc-e83b-4962-bdc1-3b83aee79c21', 'timer.Rung', '{"event_id":"9174f395-db60-4aa7-957c-bc13f32b1715","command_id":"10536f6f-7ae9-8d71-a5cb-a486dddc0f01","timestamp":"2026-12-27T00:49:29.385508+00:00","timer_id":"945a6fcc-e83b-4962-bdc1-3b83aee79c21","remaining":0}', '9174f395-db60-4aa7-957c-bc13f32b1715', '589c0aec-1d6b-4a73-a45c-6a2213e5f9c8', 1798332569, '{"causation-id":"10536f6f-7ae9-8d71-a5cb-a486dddc0f01","schema-version":1,"aggregate-type":"timer","aggregate-id":"945a6fcc-e83b-4962-bdc1-3b83aee79c21","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (5, 't0123456789', NULL, 'b6e2cc5e-776b-85c2-8588-2172ae44af85', 'delivery.Moved', '{"event_id":"e838a501-5fcf-4c5d-8910-ef2f393e90c3","command_id":"483c089c-b5ec-80b6-b8c3-1a7adddc0f01","timestamp":"2026-12-27T00:49:29.499029+00:00","delivery_id":0,"place":"Brno"}', 'e838a501-5fcf-4c5d-8910-ef2f393e90c3', 'Brno', 1798332569, '{"causation-id":"483c089c-b5ec-80b6-b8c3-1a7adddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"0","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (6, 't0123456789', NULL, 'ad654689-9c34-8d0e-834c-14255678ed02', 'booking.Booked', '{"event_id":"cfc17b88-e2e7-4d8b-acdc-7a68a376fa20","command_id":"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c","timestamp":"2026-12-27T00:49:29.555379+00:00","booking_id":1}', 'cfc17b88-e2e7-4d8b-acdc-7a68a376fa20', '2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c', 1798332569, '{"causation-id":"2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c","schema-version":1,"aggregate-type":"booking","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (8, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"994e5e67-c317-4f39-970f-79588e32a3ec","command_id":"adb29d88-9876-8c80-868e-5391dddc0f01","timestamp":"2026-12-27T00:49:32.767589+00:00","delivery_id":1,"place":"depot 10"}', '994e5e67-c317-4f39-970f-79588e32a3ec', '2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c', 1798332572, '{"causation-id":"adb29d88-9876-8c80-868e-5391dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (9, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"9dc80d8d-f8d5-4d84-823f-7e20e97cbeee","command_id":"5587f8ff-6084-8f5d-9a6f-2be0dddc0f01","timestamp":"2026-12-27T00:49:32.768007+00:00","delivery_id":1,"place":"van 10"}', '9dc80d8d-f8d5-4d84-823f-7e20e97cbeee', '2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c', 1798332572, '{"causation-id":"5587f8ff-6084-8f5d-9a6f-2be0dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":2,"new-version":2}');
INSERT INTO public.outbox VALUES (10, 't0123456789', NULL, 'b21a58bd-cb2a-85ec-a22f-a52e9ddbc7be', 'delivery.Moved', '{"event_id":"d47407f2-217e-4c86-8624-759c64c23ac6","command_id":"e2b4efee-38af-8224-9b2c-1e49dddc0f01","timestamp":"2026-12-27T00:49:32.768252+00:00","delivery_id":1,"place":"van 10"}', 'd47407f2-217e-4c86-8624-759c64c23ac6', '2a32e302-1fee-4a8e-9e49-c6e2f5fb1c1c', 1798332572, '{"causation-id":"e2b4efee-38af-8224-9b2c-1e49dddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (11, 't0123456789', NULL, '55ddef8a-2fc2-4561-b730-c4c4e1d9cf12', 'timer.Started', '{"event_id":"2cdf7021-319a-491f-bf08-392f0618690b","command_id":"4670838d-bbed-4900-b8fd-b57e883fd77c","timestamp":"2026-12-27T00:49:33.526411+00:00","timer_id":"55ddef8a-2fc2-4561-b730-c4c4e1d9cf12"}', '2cdf7021-319a-491f-bf08-392f0618690b', '4670838d-bbed-4900-b8fd-b57e883fd77c', 1798332573, '{"causation-id":"4670838d-bbed-4900-b8fd-b57e883fd77c","schema-version":1,"aggregate-type":"timer","aggregate-id":"55ddef8a-2fc2-4561-b730-c4c4e1d9cf12","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (12, 't0123456789', NULL, '62ec5a62-a9d3-4e7d-8dd9-cd029e59b564', 'timer.Started', '{"event_id":"7efe8f1e-5908-485b-a758-06faf625d110","command_id":"21342ea6-6e25-4336-81d3-c233afa2df3a","timestamp":"2026-12-27T00:49:33.530200+00:00","timer_id":"62ec5a62-a9d3-4e7d-8dd9-cd029e59b564"}', '7efe8f1e-5908-485b-a758-06faf625d110', '21342ea6-6e25-4336-81d3-c233afa2df3a', 1798332573, '{"causation-id":"21342ea6-6e25-4336-81d3-c233afa2df3a","schema-version":1,"aggregate-type":"timer","aggregate-id":"62ec5a62-a9d3-4e7d-8dd9-cd029e59b564","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (13, 't0123456789', NULL, '307a0b57-5d11-8c80-8a34-e0df53c05070', 'booking.Booked', '{"event_id":"309445a9-8fd5-4d16-b197-2b891e1e4172","command_id":"b7a12750-3971-492f-832e-7386f600bbbe","timestamp":"2026-12-27T00:49:33.552848+00:00","booking_id":2}', '309445a9-8fd5-4d16-b197-2b891e1e4172', 'b7a12750-3971-492f-832e-7386f600bbbe', 1798332573, '{"causation-id":"b7a12750-3971-492f-832e-7386f600bbbe","schema-version":1,"aggregate-type":"booking","aggregate-id":"2","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (14, 't0123456789', NULL, '11bafb64-a577-81c0-86b6-662710056dd5', 'booking.Booked', '{"event_id":"22eb1757-c741-43f7-97ad-e6b8c20d08c4","command_id":"a8af21d9-062c-47f8-bf93-31ddd4144950","timestamp":"2026-12-27T00:49:33.583155+00:00","booking_id":3}', '22eb1757-c741-43f7-97ad-e6b8c20d08c4', 'a8af21d9-062c-47f8-bf93-31ddd4144950', 1798332573, '{"causation-id":"a8af21d9-062c-47f8-bf93-31ddd4144950","schema-version":1,"aggregate-type":"booking","aggregate-id":"3","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (15, 't0123456789', NULL, '665ec776-a79d-8058-932f-c4417de4c9b7', 'booking.Booked', '{"event_id":"04ad2471-5cc7-41b2-845f-0cb3877ce610","command_id":"4928500b-400d-492a-8160-c2ff5283e1bf","timestamp":"2026-12-27T00:49:33.627386+00:00","booking_id":4}', '04ad2471-5cc7-41b2-845f-0cb3877ce610', '4928500b-400d-492a-8160-c2ff5283e1bf', 1798332573, '{"causation-id":"4928500b-400d-492a-8160-c2ff5283e1bf","schema-version":1,"aggregate-type":"booking","aggregate-id":"4","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (16, 't0123456789', NULL, '3c6e7484-ab2e-89f0-9c62-51852512e47f', 'booking.Booked', '{"event_id":"ca35dd99-538d-4e0e-9053-08e3b7b96260","command_id":"26f2d933-4eac-4020-a4f2-f52c799e587d","timestamp":"2026-12-27T00:49:33.665694+00:00","booking_id":5}', 'ca35dd99-538d-4e0e-9053-08e3b7b96260', '26f2d933-4eac-4020-a4f2-f52c799e587d', 1798332573, '{"causation-id":"26f2d933-4eac-4020-a4f2-f52c799e587d","schema-version":1,"aggregate-type":"booking","aggregate-id":"5","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (17, 't0123456789', NULL, 'f2ccc6fa-5f05-8420-9533-749c89c8a0be', 'delivery.Moved', '{"event_id":"3d9fc47b-91c7-4937-9d38-8e67da49c1be","command_id":"d9a8fc66-a5aa-8178-9832-3f8fdddc0f01","timestamp":"2026-12-27T00:49:39.314122+00:00","delivery_id":1835395200,"place":"planned"}', '3d9fc47b-91c7-4937-9d38-8e67da49c1be', '645245f7-085e-8dd1-9ed7-f906dddc0f01', 1798332579, '{"causation-id":"d9a8fc66-a5aa-8178-9832-3f8fdddc0f01","schema-version":1,"aggregate-type":"delivery","aggregate-id":"1835395200","aggregate-version":1,"new-version":1}');


--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('42de53e5-479f-4976-8ddc-3f31496da61e', 't0123456789', 'tasks', 'tasks', 'vm', 20617, '0.1.0+g7b8521ac6', '2026-12-27 00:49:32.467886+00', '2026-12-27 00:49:33.216782+00', false, 0, 0, 0, '[]', NULL, true, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('b16ebfe7-9643-4fb0-a02c-44ddf73cbafa', 't0123456789', 'consumer', 'consumer', 'vm', 20507, '0.1.0+g7b8521ac6', '2026-12-27 00:49:26.209083+00', '2026-12-27 00:49:39.662544+00', false, 0, 0.35764403498470243, 0.8736252733218753, '[["active",12.927127263000102,0.00005499300004885299]]', NULL, true, NULL, true, 't0123456789.commands.lock1', 'tests unknown', '{"refused_bindings":null,"arrivals":[{"exchange":"carrier.98944a8cb0c2433da14ae602a61e9812","name":"parcel.Scanned","versions":[1],"subscribed_version_at":1798332574.935354,"other_version_at":null}]}', NULL, NULL, NULL, NULL);
INSERT INTO public.processes VALUES ('214ef825-973d-4ff8-b95e-0636596055d0', 't0123456789', 'tasks', 'tasks', 'vm', 20711, '0.1.0+g7b8521ac6', '2026-12-27 00:49:42.421717+00', '2026-12-27 00:49:42.421717+00', false, 0, 0, 0, '[]', NULL, false, NULL, false, NULL, 'tests unknown', NULL, NULL, NULL, NULL, NULL);


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '2028-02-29 00:30:00+00', '\x7b22636f6d6d616e645f6964223a2237663433666562652d633133322d383530662d386633362d386434636464646330663031222c2274696d657374616d70223a22323032382d30322d32395430303a33303a30302b30303a3030222c227363686564756c65223a22666565732d31222c22706c616e6e65645f6174223a22323032382d30322d32395430303a33303a30302b30303a3030227d', '{"type": "RunSchedule", "message_id": "7f43febe-c132-850f-8f36-8d4cdddc0f01", "headers": {"schema-version": 1, "retry-schedule": "fees-1", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '7f43febe-c132-850f-8f36-8d4cdddc0f01', 1, 0, NULL, 'date', NULL, 1835397000000000, 0, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (10, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2262363535656439642d313765312d386531652d616439312d633063366464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a33332e3535323830372b30303a3030222c22626f6f6b696e675f6964223a322c22616d6f756e74223a31307d', '{"type": "task.Charge", "message_id": "b655ed9d-17e1-8e1e-ad91-c0c6dddc0f01", "correlation_id": "b7a12750-3971-492f-832e-7386f600bbbe", "headers": {"schema-version": 1, "retry-cause": "b7a12750-3971-492f-832e-7386f600bbbe", "retry-internal": 1, "retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-27T00:49:42.696+00:00"}}', 'b655ed9d-17e1-8e1e-ad91-c0c6dddc0f01', 2, 0, 'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:39 in charge)', 'task', NULL, 1798332573547699, 0, NULL, NULL, 'task.Charge', '2026-12-27 01:53:10.884683+00', NULL, '2026-12-27 00:49:42.60721+00');
INSERT INTO public.retries VALUES (8, 't0123456789', '2026-12-27 01:49:33.520879+00', '\x7b22636f6d6d616e645f6964223a2266656266333462342d353366622d383735382d616630632d303235616464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a33332e3532363335322b30303a3030222c2274696d65725f6964223a2235356464656638612d326663322d343536312d623733302d633463346531643963663132222c227365636f6e6473223a333630302c2274696d6573223a312c22666565223a22302e3030227d', '{"type": "timer.Ring", "message_id": "febf34b4-53fb-8758-af0c-025adddc0f01", "correlation_id": "4670838d-bbed-4900-b8fd-b57e883fd77c", "headers": {"schema-version": 1, "retry-cause": "4670838d-bbed-4900-b8fd-b57e883fd77c", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', 'febf34b4-53fb-8758-af0c-025adddc0f01', 1, 0, NULL, 'date', NULL, 1798336173520879, 0, NULL, '55ddef8a-2fc2-4561-b730-c4c4e1d9cf12', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (9, 't0123456789', '2126-12-03 00:49:33.520879+00', '\x7b22636f6d6d616e645f6964223a2231653432363166342d356237652d386665392d383666352d353834626464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a33332e3533303136322b30303a3030222c2274696d65725f6964223a2236326563356136322d613964332d346537642d386464392d636430323965353962353634222c227365636f6e6473223a333135333630303030302c2274696d6573223a312c22666565223a22302e3030227d', '{"type": "timer.Ring", "message_id": "1e4261f4-5b7e-8fe9-86f5-584bdddc0f01", "correlation_id": "21342ea6-6e25-4336-81d3-c233afa2df3a", "headers": {"schema-version": 1, "retry-cause": "21342ea6-6e25-4336-81d3-c233afa2df3a", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '1e4261f4-5b7e-8fe9-86f5-584bdddc0f01', 1, 0, NULL, 'date', NULL, 4951932573520879, 0, NULL, '62ec5a62-a9d3-4e7d-8dd9-cd029e59b564', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (13, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2263376663393061382d306662322d386566652d616536332d303232326464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a33332e3636353634322b30303a3030222c22626f6f6b696e675f6964223a352c22616d6f756e74223a31307d', '{"type": "task.Charge", "message_id": "c7fc90a8-0fb2-8efe-ae63-0222dddc0f01", "correlation_id": "26f2d933-4eac-4020-a4f2-f52c799e587d", "headers": {"schema-version": 1, "retry-cause": "26f2d933-4eac-4020-a4f2-f52c799e587d", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', 'c7fc90a8-0fb2-8efe-ae63-0222dddc0f01', 1, 0, NULL, 'task', NULL, 1798332573660222, 0, NULL, NULL, 'task.Charge', '2026-12-27 00:49:33.660222+00', NULL, NULL);
INSERT INTO public.retries VALUES (15, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2239353230653639392d633234632d386530362d393433612d663439306464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a33392e3233333831342b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a317d', '{"type": "task.Charge", "message_id": "9520e699-c24c-8e06-943a-f490dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"schema-version": 1, "retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '9520e699-c24c-8e06-943a-f490dddc0f01', 1, 0, NULL, 'task', NULL, 1798332579228058, 0, NULL, NULL, 'task.Charge', '2026-12-27 00:49:39.228058+00', NULL, NULL);
INSERT INTO public.retries VALUES (16, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2237316364396431342d343839652d386362382d383635322d383065356464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a33392e3233333833302b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a327d', '{"type": "task.Charge", "message_id": "71cd9d14-489e-8cb8-8652-80e5dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"schema-version": 1, "retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '71cd9d14-489e-8cb8-8652-80e5dddc0f01', 1, 0, NULL, 'task', NULL, 1798332579228058, 0, NULL, NULL, 'task.Charge', '2026-12-27 00:49:39.228058+00', NULL, NULL);
INSERT INTO public.retries VALUES (17, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2263333261306231342d666336302d386661312d393665382d313733626464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a33392e3233333833382b30303a3030222c22626f6f6b696e675f6964223a313833353339353230302c22616d6f756e74223a337d', '{"type": "task.Charge", "message_id": "c32a0b14-fc60-8fa1-96e8-173bdddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"schema-version": 1, "retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', 'c32a0b14-fc60-8fa1-96e8-173bdddc0f01', 1, 0, NULL, 'task', NULL, 1798332579228058, 0, NULL, NULL, 'task.Charge', '2026-12-27 00:49:39.228058+00', NULL, NULL);
INSERT INTO public.retries VALUES (18, 't0123456789', '2026-12-27 00:49:42.740598+00', '\x7b22636f6d6d616e645f6964223a2231656538623234352d373836382d383834622d383633642d383830386464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a34322e3732383835342b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a226465706f74203130227d', '{"type": "delivery.RecordScan", "message_id": "1ee8b245-7868-884b-863d-8808dddc0f01", "correlation_id": "a8af21d9-062c-47f8-bf93-31ddd4144950", "headers": {"schema-version": 1, "retry-cause": "b2f827ff-74da-833c-ad24-deeadddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '1ee8b245-7868-884b-863d-8808dddc0f01', 1, 0, NULL, 'date', NULL, 1798332582740598, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (12, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a2230356636373437352d376436372d383730632d613536332d656264326464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a33332e3632373333382b30303a3030222c22626f6f6b696e675f6964223a342c22616d6f756e74223a31307d', '{"type": "task.Charge", "message_id": "05f67475-7d67-870c-a563-ebd2dddc0f01", "correlation_id": "4928500b-400d-492a-8160-c2ff5283e1bf", "headers": {"schema-version": 1, "retry-cause": "4928500b-400d-492a-8160-c2ff5283e1bf", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '05f67475-7d67-870c-a563-ebd2dddc0f01', 1, 0, NULL, 'task', NULL, 1798332573622051, 1, NULL, NULL, 'task.Charge', '2026-12-27 00:52:12.782999+00', '6275f945-6b12-468e-a439-1c19b8edba43', '2026-12-27 00:49:42.783027+00');
INSERT INTO public.retries VALUES (19, 't0123456789', '2026-12-27 00:49:42.740598+00', '\x7b22636f6d6d616e645f6964223a2236386338363739612d306432652d383531652d383865322d393939386464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a34322e3732383837342b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type": "delivery.RecordScan", "message_id": "68c8679a-0d2e-851e-88e2-9998dddc0f01", "correlation_id": "a8af21d9-062c-47f8-bf93-31ddd4144950", "headers": {"schema-version": 1, "retry-cause": "b2f827ff-74da-833c-ad24-deeadddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '68c8679a-0d2e-851e-88e2-9998dddc0f01', 1, 0, NULL, 'date', NULL, 1798332582740598, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);
INSERT INTO public.retries VALUES (20, 't0123456789', '2026-12-27 00:49:42.740598+00', '\x7b22636f6d6d616e645f6964223a2237623031396365632d666262362d386537342d623264342d616130356464646330663031222c2274696d657374616d70223a22323032362d31322d32375430303a34393a34322e3732383838342b30303a3030222c2264656c69766572795f6964223a332c22706c616365223a2276616e203130227d', '{"type": "delivery.RecordScan", "message_id": "7b019cec-fbb6-8e74-b2d4-aa05dddc0f01", "correlation_id": "a8af21d9-062c-47f8-bf93-31ddd4144950", "headers": {"schema-version": 1, "retry-cause": "b2f827ff-74da-833c-ad24-deeadddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '7b019cec-fbb6-8e74-b2d4-aa05dddc0f01', 1, 0, NULL, 'date', NULL, 1798332582740598, 0, NULL, 'e64bb416-54cb-85d4-9912-ebaf468eee94', NULL, NULL, NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'booking.Book', 1, '(says no name)', '2026-12-27 00:49:31.117945+00', '2026-12-27 00:49:36.314945+00', 5);
INSERT INTO public.senders VALUES ('t0123456789', 'timer.Start', 1, '(says no name)', '2026-12-27 00:49:31.117945+00', '2026-12-27 00:49:36.314945+00', 3);


--
-- Data for Name: timers; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.timers VALUES ('945a6fcc-e83b-4962-bdc1-3b83aee79c21', 1, 2);
INSERT INTO public.timers VALUES ('55ddef8a-2fc2-4561-b730-c4c4e1d9cf12', 0, 1);
INSERT INTO public.timers VALUES ('62ec5a62-a9d3-4e7d-8dd9-cd029e59b564', 0, 1);


--
-- Name: audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.audit_id_seq', 7, true);


--
-- Name: dead_letters_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.dead_letters_id_seq', 1, true);


--
-- Name: operations_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.operations_id_seq', 1, false);


--
-- Name: outbox_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_id_seq', 18, true);


--
-- Name: retries_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.retries_id_seq', 20, true);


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


