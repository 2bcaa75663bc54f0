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
    SET search_path TO '$user', 'public'
    AS $$
    DECLARE
        old bigint[];
    BEGIN
        IF NOT audit_is_ours('audit'::regclass) THEN
            IF audit_days() IS NULL THEN
                RAISE EXCEPTION 'migrate was run without AUDIT_RETENTION_DAYS';
            END IF;
            border := least(border, now() - make_interval(secs => audit_days() * 86400));
        END IF;
        SELECT array_agg(id) INTO old FROM (
            SELECT id, at FROM audit WHERE component = own AND id > since ORDER BY id LIMIT most
        ) AS first WHERE at < border;
        UPDATE audit SET action = '[forgotten]' WHERE id = ANY (old);
        RETURN QUERY DELETE FROM audit WHERE id = ANY (old) RETURNING id;
    END $$;


--
-- Name: audit_is_append_only(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.audit_is_append_only() RETURNS trigger
    LANGUAGE plpgsql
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
    SET search_path TO '$user', 'public'
    AS $$ BEGIN
        -- Not by its name, which a temporary table may have, too.
        IF NOT audit_is_ours(TG_RELID) THEN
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
    SET search_path TO '$user', 'public'
    AS $_$
        SELECT pg_has_role(session_user, relowner, 'MEMBER')
        FROM pg_class WHERE oid = $1
    $_$;


--
-- Name: audit_masked(bigint, json); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.audit_masked(entry bigint, masked json) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO '$user', 'public'
    AS $$ BEGIN
        UPDATE audit SET parameters = masked WHERE id = entry;
        INSERT INTO audit (component, at, actor, action, parameters)
        SELECT component, clock_timestamp(), session_user, 'mask', json_build_object('entry', id)
        FROM audit WHERE id = entry;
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
    hung_command uuid
);


--
-- Name: removed; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.removed (
    component text NOT NULL,
    aggregate_type text NOT NULL,
    aggregate_id uuid NOT NULL,
    version integer NOT NULL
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
    joins uuid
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

INSERT INTO public.alembic_version VALUES ('c016');


--
-- Data for Name: audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.audit VALUES (1, 't0123456789', '2026-12-26 10:46:08.327587+00', 'root', 'migrate', '{"from": [], "to": ["c016"]}', 'root');
INSERT INTO public.audit VALUES (3, 't0123456789', '2026-12-26 10:46:08.891145+00', 'root', 'declare', '{}', 'root');
INSERT INTO public.audit VALUES (5, 't0123456789', '2026-12-26 10:46:21.960216+00', 'root', 'read', '{"page": "dead list", "letters": [3, 2, 1]}', 'root');
INSERT INTO public.audit VALUES (7, 't0123456789', '2026-12-26 10:46:23.125798+00', 'root', 'dead group', '{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}', 'root');
INSERT INTO public.audit VALUES (9, 't0123456789', '2026-12-26 10:46:25.158092+00', 'root', 'waiting cancel', '{"ids": ["05f5b416-d911-4b71-8296-e45c7a70ef15"], "commands": 1}', 'root');
INSERT INTO public.audit VALUES (11, 't0123456789', '2026-12-26 10:46:25.881046+00', 'root', 'dead replay', '{"ids": [2], "letters": 1}', 'root');


--
-- Data for Name: dead_letter_groups; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letter_groups VALUES ('t0123456789', '4246dcea21e9', 'mended on Monday', 'ann', true, NULL, 2);


--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.dead_letters VALUES (1, 't0123456789', 'failed', 'RuntimeError: the handler has a bug', 'c477e77f-0e6d-4a13-8c3c-f3b91620a6d7', 'entity.UpdateValue', '{}', 'Traceback (most recent call last):
  File "worker/consumer/settlement.py", line 58, in settle
    return self._apply(received)
           ^^^^^^^^^^^^^^^^^^^^^
  File "worker/consumer/settlement.py", line 152, in _apply
    outcome = self._handlers.handle(command)[0]
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/component.py", line 185, in handle
    return self._handlers[type(command)].handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/handling.py", line 149, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
', '["2026-12-26T10:46:11.351+00:00"]', '\x7b22636f6d6d616e645f6964223a202263343737653737662d306536642d346131332d386333632d663362393136323061366437222c2022656e746974795f6964223a202264646162346164362d353233312d343236392d626437642d396237643630396363353664222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "c477e77f-0e6d-4a13-8c3c-f3b91620a6d7", "headers": {}}', '2026-12-26 10:46:11.35346+00', '4246dcea21e9');
INSERT INTO public.dead_letters VALUES (3, 't0123456789', 'unsendable', 'error: int too large to convert', 'be54f02e-6956-45dd-ac28-c7400484d6f9', 'entity.Created', '{}', NULL, '[]', '\x7b226576656e745f6964223a2266626438303038322d373831312d346132352d616133302d343663393735333563396436222c22636f6d6d616e645f6964223a2262653534663032652d363935362d343564642d616332382d633734303034383464366639222c2274696d657374616d70223a22323032362d31322d32365431303a34363a30392e3933363730302b30303a3030222c22656e746974795f6964223a2264646162346164362d353233312d343236392d626437642d396237643630396363353664227d', 201, '{"sent-as": "event", "message_id": "fbd80082-7811-4a25-aa30-46c97535c9d6", "correlation_id": "be54f02e-6956-45dd-ac28-c7400484d6f9", "timestamp": -1, "headers": {"causation-id": "be54f02e-6956-45dd-ac28-c7400484d6f9", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "ddab4ad6-5231-4269-bd7d-9b7d609cc56d", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "ddab4ad6-5231-4269-bd7d-9b7d609cc56d"}', '2026-12-26 10:46:14.972733+00', '4330adbc22c0');
INSERT INTO public.dead_letters VALUES (4, 't0123456789', 'cancelled', 'Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug', '05f5b416-d911-4b71-8296-e45c7a70ef15', 'entity.UpdateValue', '{}', NULL, '["2026-12-26T10:46:24.049+00:00"]', '\x7b22636f6d6d616e645f6964223a202230356635623431362d643931312d346237312d383239362d653435633761373065663135222c2022656e746974795f6964223a202264646162346164362d353233312d343236392d626437642d396237643630396363353664222c202276616c7565223a2022627567227d', 123, '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "05f5b416-d911-4b71-8296-e45c7a70ef15", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-26T10:46:24.049+00:00"}}', '2026-12-26 10:46:25.177392+00', 'df1880ab62db');


--
-- Data for Name: entities; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.entities VALUES ('ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'value 19', 22);
INSERT INTO public.entities VALUES ('6373bc2d-863a-4afa-8466-03a8eeb69e30', NULL, 1);
INSERT INTO public.entities VALUES ('6ca0f426-1d65-4797-9c92-4c2fb5814e5d', NULL, 1);


--
-- Data for Name: inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.inbox VALUES ('t0123456789', '4f8e8875-85f0-4063-8321-ac2cc9398965', '0b3f567f7ca5e1badd2d19f34ba69ef166f18c8dea27e5b6003568300be2c89d', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"3bcc71d7-cb14-4799-8701-cd3fdec1964a\",\"command_id\":\"4f8e8875-85f0-4063-8321-ac2cc9398965\",\"timestamp\":\"2026-12-26T10:46:09.937218+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"one\"}","message_id":"3bcc71d7-cb14-4799-8701-cd3fdec1964a","correlation_id":"4f8e8875-85f0-4063-8321-ac2cc9398965","timestamp":1798281969,"headers":{"causation-id":"4f8e8875-85f0-4063-8321-ac2cc9398965","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":2,"new-version":2}}', '2026-12-26 10:46:09.940669+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'be54f02e-6956-45dd-ac28-c7400484d6f9', 'a71284697d834bc2909c63336a3cdb6e31b57ef67b7900c8243dfda2a0fe0cd6', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"fbd80082-7811-4a25-aa30-46c97535c9d6\",\"command_id\":\"be54f02e-6956-45dd-ac28-c7400484d6f9\",\"timestamp\":\"2026-12-26T10:46:09.936700+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\"}","message_id":"fbd80082-7811-4a25-aa30-46c97535c9d6","correlation_id":"be54f02e-6956-45dd-ac28-c7400484d6f9","timestamp":1798281969,"headers":{"causation-id":"be54f02e-6956-45dd-ac28-c7400484d6f9","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":1,"new-version":1}}', '2026-12-26 10:46:09.940669+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'c477e77f-0e6d-4a13-8c3c-f3b91620a6d7', 'cd8bf52299277909d0b9940daddeda3acac2a9fc2258f23bb275673bbfd6e2fa', 'failed', 1, '{"type":"CommandFailed","body":"{\"event_id\":\"e534855e-76c6-4c09-9cf6-5edbb75091a0\",\"command_id\":\"c477e77f-0e6d-4a13-8c3c-f3b91620a6d7\",\"timestamp\":\"2026-12-26T10:46:11.353732+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}","message_id":"e534855e-76c6-4c09-9cf6-5edbb75091a0","correlation_id":"c477e77f-0e6d-4a13-8c3c-f3b91620a6d7","timestamp":1798281971,"headers":{"causation-id":"c477e77f-0e6d-4a13-8c3c-f3b91620a6d7","schema-version":1},"aggregate_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d"}', '2026-12-26 10:46:11.3556+00');
INSERT INTO public.inbox VALUES ('t0123456789', '3afbdc2a-9a6d-400b-8ab6-808ca9e6b717', '09de309619a95fb75b79e1b0f8c4d6e08d8762aa3f2fce751cd838a8ad19310b', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"43ec97eb-e0bf-4967-a527-33ce9cf59374\",\"command_id\":\"3afbdc2a-9a6d-400b-8ab6-808ca9e6b717\",\"timestamp\":\"2026-12-26T10:46:12.645505+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity c1067952-e554-4a39-b4c4-06ad40460f39.\"}","message_id":"43ec97eb-e0bf-4967-a527-33ce9cf59374","correlation_id":"3afbdc2a-9a6d-400b-8ab6-808ca9e6b717","timestamp":1798281972,"headers":{"causation-id":"3afbdc2a-9a6d-400b-8ab6-808ca9e6b717","schema-version":1,"new-version":0},"aggregate_id":"c1067952-e554-4a39-b4c4-06ad40460f39"}', '2026-12-26 10:46:12.647681+00');
INSERT INTO public.inbox VALUES ('t0123456789', '9f5789bb-cd66-4e0b-bb5a-75ec507e85b3', 'f3d1f25debd0416cf4a619c60e2baed2b3739b28b0978481ad0d0c7853bfffd0', 'applied', 1, '{"type":"order.Placed","body":"{\"event_id\":\"f9ab7443-a360-4f75-8cb8-94df529e0581\",\"command_id\":\"9f5789bb-cd66-4e0b-bb5a-75ec507e85b3\",\"timestamp\":\"2026-12-26T10:46:13.582748+00:00\",\"order_id\":\"1ec16515-e7cb-45c4-ba33-b22f0786c76b\"}","message_id":"f9ab7443-a360-4f75-8cb8-94df529e0581","correlation_id":"9f5789bb-cd66-4e0b-bb5a-75ec507e85b3","timestamp":1798281973,"headers":{"causation-id":"9f5789bb-cd66-4e0b-bb5a-75ec507e85b3","schema-version":1,"aggregate-type":"order","aggregate-id":"1ec16515-e7cb-45c4-ba33-b22f0786c76b","aggregate-version":1,"new-version":1}}', '2026-12-26 10:46:13.59372+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'b04a4812-99ab-4be1-8f4b-106df90f0357', '013edfa13ef06fa3f48b5522ce61bbbebe73a90c3fe160e93beb266e693763af', 'applied', 1, '{"type":"order.Closed","body":"{\"event_id\":\"0c25e1e6-2bc5-4c59-ad20-ed17a15c1e8d\",\"command_id\":\"b04a4812-99ab-4be1-8f4b-106df90f0357\",\"timestamp\":\"2026-12-26T10:46:13.583055+00:00\",\"order_id\":\"1ec16515-e7cb-45c4-ba33-b22f0786c76b\"}","message_id":"0c25e1e6-2bc5-4c59-ad20-ed17a15c1e8d","correlation_id":"b04a4812-99ab-4be1-8f4b-106df90f0357","timestamp":1798281973,"headers":{"causation-id":"b04a4812-99ab-4be1-8f4b-106df90f0357","schema-version":1,"aggregate-type":"order","aggregate-id":"1ec16515-e7cb-45c4-ba33-b22f0786c76b","aggregate-version":2,"new-version":2}}', '2026-12-26 10:46:13.59372+00');
INSERT INTO public.inbox VALUES ('t0123456789', '0b284148-8724-48e3-ab7d-b2599bd1f872', '5d260ac9562f216c7349c44d202628ae645e621d5e3be120b5ccfb26047a001c', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"fb195b42-1ebb-4a82-9a16-f17fe7899136\",\"command_id\":\"0b284148-8724-48e3-ab7d-b2599bd1f872\",\"timestamp\":\"2026-12-26T10:46:16.470990+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 19\"}","message_id":"fb195b42-1ebb-4a82-9a16-f17fe7899136","correlation_id":"0b284148-8724-48e3-ab7d-b2599bd1f872","timestamp":1798281976,"headers":{"causation-id":"0b284148-8724-48e3-ab7d-b2599bd1f872","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":22,"new-version":22}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '11822361-91b2-4e24-b6e8-1b6dadd55c99', '6ff62d82a3e0f98159d937af2c8adf53bfbfcad66f687f7cb2ed47212bbe6851', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"e22fedd2-be35-4e15-98ce-91cb1aaad069\",\"command_id\":\"11822361-91b2-4e24-b6e8-1b6dadd55c99\",\"timestamp\":\"2026-12-26T10:46:16.470447+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 13\"}","message_id":"e22fedd2-be35-4e15-98ce-91cb1aaad069","correlation_id":"11822361-91b2-4e24-b6e8-1b6dadd55c99","timestamp":1798281976,"headers":{"causation-id":"11822361-91b2-4e24-b6e8-1b6dadd55c99","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":16,"new-version":16}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '2095b8d8-7a59-4ea4-8af8-5d8201f8d2e2', '2ca2cccd539f08f8dc1ed28d1dc26c2c5dfe9ae89268a45bb206acc9b18ca883', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"836c6e46-b2fc-4e7e-baa8-fc8816d7340c\",\"command_id\":\"2095b8d8-7a59-4ea4-8af8-5d8201f8d2e2\",\"timestamp\":\"2026-12-26T10:46:16.470644+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 15\"}","message_id":"836c6e46-b2fc-4e7e-baa8-fc8816d7340c","correlation_id":"2095b8d8-7a59-4ea4-8af8-5d8201f8d2e2","timestamp":1798281976,"headers":{"causation-id":"2095b8d8-7a59-4ea4-8af8-5d8201f8d2e2","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":18,"new-version":18}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '249d94d8-609e-4bdd-a6b7-bfbf32a54c1c', '73f3167e30d676262d15439af79f47d6fa629f59e006e77f628117d77aac5c43', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"301b8ae9-e31a-4409-956f-41b46038749a\",\"command_id\":\"249d94d8-609e-4bdd-a6b7-bfbf32a54c1c\",\"timestamp\":\"2026-12-26T10:46:16.469989+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 9\"}","message_id":"301b8ae9-e31a-4409-956f-41b46038749a","correlation_id":"249d94d8-609e-4bdd-a6b7-bfbf32a54c1c","timestamp":1798281976,"headers":{"causation-id":"249d94d8-609e-4bdd-a6b7-bfbf32a54c1c","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":12,"new-version":12}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '35d48e8a-5505-44b7-8abe-91dad0206c87', 'cb5d5504c334d3c4751f4283c532d01c3835caaee9996ef0aa32ddde66efc7bf', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"a3d170e6-8a82-4ac3-8a86-aa73af870ae5\",\"command_id\":\"35d48e8a-5505-44b7-8abe-91dad0206c87\",\"timestamp\":\"2026-12-26T10:46:16.469537+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 5\"}","message_id":"a3d170e6-8a82-4ac3-8a86-aa73af870ae5","correlation_id":"35d48e8a-5505-44b7-8abe-91dad0206c87","timestamp":1798281976,"headers":{"causation-id":"35d48e8a-5505-44b7-8abe-91dad0206c87","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":8,"new-version":8}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '4ce7727f-19c2-4bbf-990e-46692d58138e', 'bc0a17f71cef651e0dedfa18528e7bd3e1a6caa32a51a8f54f3ddf06e3573792', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"8396e13f-5350-4f5a-a75d-6ab1421cbe1c\",\"command_id\":\"4ce7727f-19c2-4bbf-990e-46692d58138e\",\"timestamp\":\"2026-12-26T10:46:16.469784+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 7\"}","message_id":"8396e13f-5350-4f5a-a75d-6ab1421cbe1c","correlation_id":"4ce7727f-19c2-4bbf-990e-46692d58138e","timestamp":1798281976,"headers":{"causation-id":"4ce7727f-19c2-4bbf-990e-46692d58138e","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":10,"new-version":10}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '54da85ef-a876-49d4-8da4-30d4e000e07d', 'f9c1a24dd6d69e9ebec7215ed03a040ffa00b980dbc1df4763f086ae740ed1a0', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"715acf1f-7290-402e-9f58-fcae90964430\",\"command_id\":\"54da85ef-a876-49d4-8da4-30d4e000e07d\",\"timestamp\":\"2026-12-26T10:46:16.469304+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 3\"}","message_id":"715acf1f-7290-402e-9f58-fcae90964430","correlation_id":"54da85ef-a876-49d4-8da4-30d4e000e07d","timestamp":1798281976,"headers":{"causation-id":"54da85ef-a876-49d4-8da4-30d4e000e07d","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":6,"new-version":6}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '6364df01-75db-4089-aa19-e42714a4c944', 'd6b4daf007745aaa7894c615cd89592ba493409c483ace6aa613b76e49a5cb02', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"bb1dbfc6-04bf-4219-a95f-e374ce8cd782\",\"command_id\":\"6364df01-75db-4089-aa19-e42714a4c944\",\"timestamp\":\"2026-12-26T10:46:16.470163+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 10\"}","message_id":"bb1dbfc6-04bf-4219-a95f-e374ce8cd782","correlation_id":"6364df01-75db-4089-aa19-e42714a4c944","timestamp":1798281976,"headers":{"causation-id":"6364df01-75db-4089-aa19-e42714a4c944","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":13,"new-version":13}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '75dec731-6741-4a95-8a92-efe5c4648100', '1aaea7720a4521fea000af2153475d1ada0203ca6e1e78ba3b9945114abd92cb', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"50fa6fc3-7f00-4347-b989-812173d6a490\",\"command_id\":\"75dec731-6741-4a95-8a92-efe5c4648100\",\"timestamp\":\"2026-12-26T10:46:16.469898+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 8\"}","message_id":"50fa6fc3-7f00-4347-b989-812173d6a490","correlation_id":"75dec731-6741-4a95-8a92-efe5c4648100","timestamp":1798281976,"headers":{"causation-id":"75dec731-6741-4a95-8a92-efe5c4648100","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":11,"new-version":11}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '924b2788-827c-462b-8a4c-4448736595ec', '73a60f28dff1b84e85ea0dc7d7596033296b8163d6faa6f0fdf6a8a50e9053e9', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"6bb8dd57-0f93-4416-ad7c-f49e4d671eb0\",\"command_id\":\"924b2788-827c-462b-8a4c-4448736595ec\",\"timestamp\":\"2026-12-26T10:46:16.470896+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 18\"}","message_id":"6bb8dd57-0f93-4416-ad7c-f49e4d671eb0","correlation_id":"924b2788-827c-462b-8a4c-4448736595ec","timestamp":1798281976,"headers":{"causation-id":"924b2788-827c-462b-8a4c-4448736595ec","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":21,"new-version":21}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '98b6b912-2a3c-4971-bec4-2042aca734ed', 'ce41624470d201bf3c09fb0886565722d55442f76d45961dcf4c4914ad7331ab', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"a466eec0-9901-418e-92a6-edfbd00c0928\",\"command_id\":\"98b6b912-2a3c-4971-bec4-2042aca734ed\",\"timestamp\":\"2026-12-26T10:46:16.469179+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 2\"}","message_id":"a466eec0-9901-418e-92a6-edfbd00c0928","correlation_id":"98b6b912-2a3c-4971-bec4-2042aca734ed","timestamp":1798281976,"headers":{"causation-id":"98b6b912-2a3c-4971-bec4-2042aca734ed","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":5,"new-version":5}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'a2f65bf4-463c-41dd-847d-f3fd8d763654', '5a64636fdde926acc9b50428787feca7d1e8c974c9a9de14b5cfb9ece1402cac', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"7f7c3971-5661-4ce4-b13f-0543ee5b4b2e\",\"command_id\":\"a2f65bf4-463c-41dd-847d-f3fd8d763654\",\"timestamp\":\"2026-12-26T10:46:16.470557+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 14\"}","message_id":"7f7c3971-5661-4ce4-b13f-0543ee5b4b2e","correlation_id":"a2f65bf4-463c-41dd-847d-f3fd8d763654","timestamp":1798281976,"headers":{"causation-id":"a2f65bf4-463c-41dd-847d-f3fd8d763654","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":17,"new-version":17}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'b8597f6c-cdb2-469a-9b63-97b6020344aa', '8b214b23858ceedb33c8bb4e0fdf5a568c34adde8b3df103c0626ca5c2869a85', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"8111cd3b-e1d6-4d8f-afc1-bf3cb3e17be4\",\"command_id\":\"b8597f6c-cdb2-469a-9b63-97b6020344aa\",\"timestamp\":\"2026-12-26T10:46:16.469655+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 6\"}","message_id":"8111cd3b-e1d6-4d8f-afc1-bf3cb3e17be4","correlation_id":"b8597f6c-cdb2-469a-9b63-97b6020344aa","timestamp":1798281976,"headers":{"causation-id":"b8597f6c-cdb2-469a-9b63-97b6020344aa","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":9,"new-version":9}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '97d60b33-59d3-4bfc-931d-90992c1812ea', '2ea111d58cbd608c5cd0b25ac12a9a6115d6f01d7825be275bb22bf7a2411cf0', 'retrying', 1, NULL, '2026-12-26 10:46:20.903116+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'c42d8bbb-e8b9-4771-969b-23e2b77c1483', '5ad904fbcad2dab1cb4791f2860d28396984dff7f821a7360d3f945f6d417ab6', 'retrying', 1, NULL, '2026-12-26 10:46:20.903116+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'bccf902b-e4ca-4a4c-ae28-ea11a67e297a', 'eedba5a951136c2c928ff86073ade2caea77157ae2f1010cd7a778cfd961972c', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"90ed76f3-b54a-45a4-a32c-a4a6eb65626b\",\"command_id\":\"bccf902b-e4ca-4a4c-ae28-ea11a67e297a\",\"timestamp\":\"2026-12-26T10:46:16.468999+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 1\"}","message_id":"90ed76f3-b54a-45a4-a32c-a4a6eb65626b","correlation_id":"bccf902b-e4ca-4a4c-ae28-ea11a67e297a","timestamp":1798281976,"headers":{"causation-id":"bccf902b-e4ca-4a4c-ae28-ea11a67e297a","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":4,"new-version":4}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'c1cc124b-a305-423d-bfc5-e576f6cacb08', 'f2e22016d28ba0c1aa7f4e79a357ad2637004c7c385dbf5bb2ecea74e43eb5ff', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"b2ef84de-9633-4cf1-aff1-f5fa3bf25775\",\"command_id\":\"c1cc124b-a305-423d-bfc5-e576f6cacb08\",\"timestamp\":\"2026-12-26T10:46:16.469415+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 4\"}","message_id":"b2ef84de-9633-4cf1-aff1-f5fa3bf25775","correlation_id":"c1cc124b-a305-423d-bfc5-e576f6cacb08","timestamp":1798281976,"headers":{"causation-id":"c1cc124b-a305-423d-bfc5-e576f6cacb08","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":7,"new-version":7}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'c8e6aba2-48da-4064-8222-2f0bf6319702', '3edd3303aedb41429084869e7a46d7c8f9f1672ff468d5398db035995e90ed35', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"a5c67930-c1a4-4272-b308-2180543116ca\",\"command_id\":\"c8e6aba2-48da-4064-8222-2f0bf6319702\",\"timestamp\":\"2026-12-26T10:46:16.470361+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 12\"}","message_id":"a5c67930-c1a4-4272-b308-2180543116ca","correlation_id":"c8e6aba2-48da-4064-8222-2f0bf6319702","timestamp":1798281976,"headers":{"causation-id":"c8e6aba2-48da-4064-8222-2f0bf6319702","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":15,"new-version":15}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'd7fdf273-6cd4-4434-8055-d7ff64528852', '29e39dbeb1a9e995a193314425c0ef87ce6099c68b7fa1476357d5e4c7eab292', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"d3915098-a301-402d-9b1b-83d712458924\",\"command_id\":\"d7fdf273-6cd4-4434-8055-d7ff64528852\",\"timestamp\":\"2026-12-26T10:46:16.470270+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 11\"}","message_id":"d3915098-a301-402d-9b1b-83d712458924","correlation_id":"d7fdf273-6cd4-4434-8055-d7ff64528852","timestamp":1798281976,"headers":{"causation-id":"d7fdf273-6cd4-4434-8055-d7ff64528852","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":14,"new-version":14}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'dc9dcd9d-7a3f-4196-881a-0b89f9e33e91', 'b5fc9b99cf5893b3ee8289b4cddf0c1b0e068dd25f3cf80c2068800e55e180e4', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"dba0e0c0-3556-4a4a-8a91-3a1da6817187\",\"command_id\":\"dc9dcd9d-7a3f-4196-881a-0b89f9e33e91\",\"timestamp\":\"2026-12-26T10:46:16.470727+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 16\"}","message_id":"dba0e0c0-3556-4a4a-8a91-3a1da6817187","correlation_id":"dc9dcd9d-7a3f-4196-881a-0b89f9e33e91","timestamp":1798281976,"headers":{"causation-id":"dc9dcd9d-7a3f-4196-881a-0b89f9e33e91","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":19,"new-version":19}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'e443e053-9090-46cc-8312-14aa77dc09d5', '772cab2c675b6ff3a73187086a789773dd41147e5a82b0beebb0671457b14c1e', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"1e7e5d4a-5eb4-4326-b646-fc988940556e\",\"command_id\":\"e443e053-9090-46cc-8312-14aa77dc09d5\",\"timestamp\":\"2026-12-26T10:46:16.468655+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 0\"}","message_id":"1e7e5d4a-5eb4-4326-b646-fc988940556e","correlation_id":"e443e053-9090-46cc-8312-14aa77dc09d5","timestamp":1798281976,"headers":{"causation-id":"e443e053-9090-46cc-8312-14aa77dc09d5","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":3,"new-version":3}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', 'e8305232-16ec-426d-a88b-4cb5c73ddecf', '8f87996cfa1327eb809bcd712ee49b76754921f7667578d2fd9c99b9349d6614', 'applied', 1, '{"type":"entity.Updated","body":"{\"event_id\":\"422a02e2-1f0b-4382-9acb-4b25ede56b98\",\"command_id\":\"e8305232-16ec-426d-a88b-4cb5c73ddecf\",\"timestamp\":\"2026-12-26T10:46:16.470811+00:00\",\"entity_id\":\"ddab4ad6-5231-4269-bd7d-9b7d609cc56d\",\"value\":\"value 17\"}","message_id":"422a02e2-1f0b-4382-9acb-4b25ede56b98","correlation_id":"e8305232-16ec-426d-a88b-4cb5c73ddecf","timestamp":1798281976,"headers":{"causation-id":"e8305232-16ec-426d-a88b-4cb5c73ddecf","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":20,"new-version":20}}', '2026-12-26 10:46:16.474393+00');
INSERT INTO public.inbox VALUES ('t0123456789', '7d5bd939-97a0-4aaa-bb67-4aca5010bfb5', 'a468a355d298ad78ae4ebbef0b7dcb13b06061d7d81f46d111ec988bfd71b6c2', 'rejected', 1, '{"type":"CommandRejected","body":"{\"event_id\":\"0a133a41-12d2-4ae7-8dc2-b16084d4f1b9\",\"command_id\":\"7d5bd939-97a0-4aaa-bb67-4aca5010bfb5\",\"timestamp\":\"2026-12-26T10:46:18.261721+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 4c4f9093-02c9-4be5-9fb3-0280c600b2b9.\"}","message_id":"0a133a41-12d2-4ae7-8dc2-b16084d4f1b9","correlation_id":"7d5bd939-97a0-4aaa-bb67-4aca5010bfb5","timestamp":1798281978,"headers":{"user-id":"ann","causation-id":"7d5bd939-97a0-4aaa-bb67-4aca5010bfb5","schema-version":1,"new-version":0},"aggregate_id":"4c4f9093-02c9-4be5-9fb3-0280c600b2b9"}', '2026-12-26 10:46:18.264246+00');
INSERT INTO public.inbox VALUES ('t0123456789', '6c4364d6-5cab-428c-bf3d-0f36b10993da', '28dea06ec731d8ce096793e661bc4f838dfb32edb8e5ea22e11280bf1da57768', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"42f7fac6-626c-4d5d-b930-7f2abb1e51ad\",\"command_id\":\"6c4364d6-5cab-428c-bf3d-0f36b10993da\",\"timestamp\":\"2026-12-26T10:46:19.622801+00:00\",\"entity_id\":\"6ca0f426-1d65-4797-9c92-4c2fb5814e5d\"}","message_id":"42f7fac6-626c-4d5d-b930-7f2abb1e51ad","correlation_id":"6c4364d6-5cab-428c-bf3d-0f36b10993da","timestamp":1798281979,"headers":{"causation-id":"6c4364d6-5cab-428c-bf3d-0f36b10993da","schema-version":1,"aggregate-type":"entity","aggregate-id":"6ca0f426-1d65-4797-9c92-4c2fb5814e5d","aggregate-version":1,"new-version":1}}', '2026-12-26 10:46:19.626885+00');
INSERT INTO public.inbox VALUES ('t0123456789', '81b2019b-13c0-4daf-95d0-bc570ad8ae77', 'cf5cd9bcce18de7fe1f33582329e780db45dcf8ad9f156a77e092630b4b091f7', 'applied', 1, '{"type":"entity.Created","body":"{\"event_id\":\"0e252025-cfe6-4968-a896-91e449813819\",\"command_id\":\"81b2019b-13c0-4daf-95d0-bc570ad8ae77\",\"timestamp\":\"2026-12-26T10:46:19.622438+00:00\",\"entity_id\":\"6373bc2d-863a-4afa-8466-03a8eeb69e30\"}","message_id":"0e252025-cfe6-4968-a896-91e449813819","correlation_id":"81b2019b-13c0-4daf-95d0-bc570ad8ae77","timestamp":1798281979,"headers":{"causation-id":"81b2019b-13c0-4daf-95d0-bc570ad8ae77","schema-version":1,"aggregate-type":"entity","aggregate-id":"6373bc2d-863a-4afa-8466-03a8eeb69e30","aggregate-version":1,"new-version":1}}', '2026-12-26 10:46:19.626885+00');
INSERT INTO public.inbox VALUES ('t0123456789', '29ff15a2-f8fe-44a1-a59b-9ee4485efe9b', '5d6f16b852f26baddc4adcfc0833438fd9380012624045b9e43f3ed0c4aa7d4b', 'retrying', 2, NULL, '2026-12-26 10:46:20.903116+00');
INSERT INTO public.inbox VALUES ('t0123456789', '05f5b416-d911-4b71-8296-e45c7a70ef15', 'd04b7a9c62ff691d0b30f4526c7b6b96702171c77f336ed125e4bc54e5e9b2d5', 'failed', 2, '{"type":"CommandFailed","body":"{\"event_id\":\"98ac973e-b60e-4b6c-87b0-509db67d712b\",\"command_id\":\"05f5b416-d911-4b71-8296-e45c7a70ef15\",\"timestamp\":\"2026-12-26T10:46:25.177518+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}","message_id":"98ac973e-b60e-4b6c-87b0-509db67d712b","correlation_id":"05f5b416-d911-4b71-8296-e45c7a70ef15","timestamp":1798281985,"headers":{"causation-id":"05f5b416-d911-4b71-8296-e45c7a70ef15","schema-version":1},"aggregate_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d"}', '2026-12-26 10:46:25.177825+00');
INSERT INTO public.inbox VALUES ('t0123456789', '35defd03-5e09-40cf-8dd5-ab868951e6b8', 'aa7fab5e8b0eb4a7772cca541cd32feb24d3dd0420aa84bc817fe078b8ed660d', 'retrying', 2, NULL, '2026-12-26 10:46:25.912189+00');


--
-- Data for Name: operation_commands; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operation_commands VALUES (1, '35defd03-5e09-40cf-8dd5-ab868951e6b8', '4246dcea21e9');


--
-- Data for Name: operations; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.operations VALUES (1, 't0123456789', 'root', '{"ids": [2]}', '2026-12-26 10:46:25.882777+00', '2026-12-26 10:46:25.925357+00', 'done', NULL, 1, 1, 0, 0, 0, 0, 0, NULL);


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.outbox VALUES (18, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"1e7e5d4a-5eb4-4326-b646-fc988940556e","command_id":"e443e053-9090-46cc-8312-14aa77dc09d5","timestamp":"2026-12-26T10:46:16.468655+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 0"}', '1e7e5d4a-5eb4-4326-b646-fc988940556e', 'e443e053-9090-46cc-8312-14aa77dc09d5', 1798281976, '{"causation-id":"e443e053-9090-46cc-8312-14aa77dc09d5","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":3,"new-version":3}');
INSERT INTO public.outbox VALUES (19, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"90ed76f3-b54a-45a4-a32c-a4a6eb65626b","command_id":"bccf902b-e4ca-4a4c-ae28-ea11a67e297a","timestamp":"2026-12-26T10:46:16.468999+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 1"}', '90ed76f3-b54a-45a4-a32c-a4a6eb65626b', 'bccf902b-e4ca-4a4c-ae28-ea11a67e297a', 1798281976, '{"causation-id":"bccf902b-e4ca-4a4c-ae28-ea11a67e297a","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":4,"new-version":4}');
INSERT INTO public.outbox VALUES (20, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"a466eec0-9901-418e-92a6-edfbd00c0928","command_id":"98b6b912-2a3c-4971-bec4-2042aca734ed","timestamp":"2026-12-26T10:46:16.469179+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 2"}', 'a466eec0-9901-418e-92a6-edfbd00c0928', '98b6b912-2a3c-4971-bec4-2042aca734ed', 1798281976, '{"causation-id":"98b6b912-2a3c-4971-bec4-2042aca734ed","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":5,"new-version":5}');
INSERT INTO public.outbox VALUES (21, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"715acf1f-7290-402e-9f58-fcae90964430","command_id":"54da85ef-a876-49d4-8da4-30d4e000e07d","timestamp":"2026-12-26T10:46:16.469304+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 3"}', '715acf1f-7290-402e-9f58-fcae90964430', '54da85ef-a876-49d4-8da4-30d4e000e07d', 1798281976, '{"causation-id":"54da85ef-a876-49d4-8da4-30d4e000e07d","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":6,"new-version":6}');
INSERT INTO public.outbox VALUES (22, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"b2ef84de-9633-4cf1-aff1-f5fa3bf25775","command_id":"c1cc124b-a305-423d-bfc5-e576f6cacb08","timestamp":"2026-12-26T10:46:16.469415+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 4"}', 'b2ef84de-9633-4cf1-aff1-f5fa3bf25775', 'c1cc124b-a305-423d-bfc5-e576f6cacb08', 1798281976, '{"causation-id":"c1cc124b-a305-423d-bfc5-e576f6cacb08","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":7,"new-version":7}');
INSERT INTO public.outbox VALUES (23, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"a3d170e6-8a82-4ac3-8a86-aa73af870ae5","command_id":"35d48e8a-5505-44b7-8abe-91dad0206c87","timestamp":"2026-12-26T10:46:16.469537+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 5"}', 'a3d170e6-8a82-4ac3-8a86-aa73af870ae5', '35d48e8a-5505-44b7-8abe-91dad0206c87', 1798281976, '{"causation-id":"35d48e8a-5505-44b7-8abe-91dad0206c87","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":8,"new-version":8}');
INSERT INTO public.outbox VALUES (24, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"8111cd3b-e1d6-4d8f-afc1-bf3cb3e17be4","command_id":"b8597f6c-cdb2-469a-9b63-97b6020344aa","timestamp":"2026-12-26T10:46:16.469655+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 6"}', '8111cd3b-e1d6-4d8f-afc1-bf3cb3e17be4', 'b8597f6c-cdb2-469a-9b63-97b6020344aa', 1798281976, '{"causation-id":"b8597f6c-cdb2-469a-9b63-97b6020344aa","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":9,"new-version":9}');
INSERT INTO public.outbox VALUES (25, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"8396e13f-5350-4f5a-a75d-6ab1421cbe1c","command_id":"4ce7727f-19c2-4bbf-990e-46692d58138e","timestamp":"2026-12-26T10:46:16.469784+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 7"}', '8396e13f-5350-4f5a-a75d-6ab1421cbe1c', '4ce7727f-19c2-4bbf-990e-46692d58138e', 1798281976, '{"causation-id":"4ce7727f-19c2-4bbf-990e-46692d58138e","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":10,"new-version":10}');
INSERT INTO public.outbox VALUES (26, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"50fa6fc3-7f00-4347-b989-812173d6a490","command_id":"75dec731-6741-4a95-8a92-efe5c4648100","timestamp":"2026-12-26T10:46:16.469898+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 8"}', '50fa6fc3-7f00-4347-b989-812173d6a490', '75dec731-6741-4a95-8a92-efe5c4648100', 1798281976, '{"causation-id":"75dec731-6741-4a95-8a92-efe5c4648100","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":11,"new-version":11}');
INSERT INTO public.outbox VALUES (27, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"301b8ae9-e31a-4409-956f-41b46038749a","command_id":"249d94d8-609e-4bdd-a6b7-bfbf32a54c1c","timestamp":"2026-12-26T10:46:16.469989+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 9"}', '301b8ae9-e31a-4409-956f-41b46038749a', '249d94d8-609e-4bdd-a6b7-bfbf32a54c1c', 1798281976, '{"causation-id":"249d94d8-609e-4bdd-a6b7-bfbf32a54c1c","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":12,"new-version":12}');
INSERT INTO public.outbox VALUES (28, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"bb1dbfc6-04bf-4219-a95f-e374ce8cd782","command_id":"6364df01-75db-4089-aa19-e42714a4c944","timestamp":"2026-12-26T10:46:16.470163+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 10"}', 'bb1dbfc6-04bf-4219-a95f-e374ce8cd782', '6364df01-75db-4089-aa19-e42714a4c944', 1798281976, '{"causation-id":"6364df01-75db-4089-aa19-e42714a4c944","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":13,"new-version":13}');
INSERT INTO public.outbox VALUES (29, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"d3915098-a301-402d-9b1b-83d712458924","command_id":"d7fdf273-6cd4-4434-8055-d7ff64528852","timestamp":"2026-12-26T10:46:16.470270+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 11"}', 'd3915098-a301-402d-9b1b-83d712458924', 'd7fdf273-6cd4-4434-8055-d7ff64528852', 1798281976, '{"causation-id":"d7fdf273-6cd4-4434-8055-d7ff64528852","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":14,"new-version":14}');
INSERT INTO public.outbox VALUES (30, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"a5c67930-c1a4-4272-b308-2180543116ca","command_id":"c8e6aba2-48da-4064-8222-2f0bf6319702","timestamp":"2026-12-26T10:46:16.470361+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 12"}', 'a5c67930-c1a4-4272-b308-2180543116ca', 'c8e6aba2-48da-4064-8222-2f0bf6319702', 1798281976, '{"causation-id":"c8e6aba2-48da-4064-8222-2f0bf6319702","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":15,"new-version":15}');
INSERT INTO public.outbox VALUES (31, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"e22fedd2-be35-4e15-98ce-91cb1aaad069","command_id":"11822361-91b2-4e24-b6e8-1b6dadd55c99","timestamp":"2026-12-26T10:46:16.470447+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 13"}', 'e22fedd2-be35-4e15-98ce-91cb1aaad069', '11822361-91b2-4e24-b6e8-1b6dadd55c99', 1798281976, '{"causation-id":"11822361-91b2-4e24-b6e8-1b6dadd55c99","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":16,"new-version":16}');
INSERT INTO public.outbox VALUES (32, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"7f7c3971-5661-4ce4-b13f-0543ee5b4b2e","command_id":"a2f65bf4-463c-41dd-847d-f3fd8d763654","timestamp":"2026-12-26T10:46:16.470557+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 14"}', '7f7c3971-5661-4ce4-b13f-0543ee5b4b2e', 'a2f65bf4-463c-41dd-847d-f3fd8d763654', 1798281976, '{"causation-id":"a2f65bf4-463c-41dd-847d-f3fd8d763654","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":17,"new-version":17}');
INSERT INTO public.outbox VALUES (33, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"836c6e46-b2fc-4e7e-baa8-fc8816d7340c","command_id":"2095b8d8-7a59-4ea4-8af8-5d8201f8d2e2","timestamp":"2026-12-26T10:46:16.470644+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 15"}', '836c6e46-b2fc-4e7e-baa8-fc8816d7340c', '2095b8d8-7a59-4ea4-8af8-5d8201f8d2e2', 1798281976, '{"causation-id":"2095b8d8-7a59-4ea4-8af8-5d8201f8d2e2","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":18,"new-version":18}');
INSERT INTO public.outbox VALUES (34, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"dba0e0c0-3556-4a4a-8a91-3a1da6817187","command_id":"dc9dcd9d-7a3f-4196-881a-0b89f9e33e91","timestamp":"2026-12-26T10:46:16.470727+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 16"}', 'dba0e0c0-3556-4a4a-8a91-3a1da6817187', 'dc9dcd9d-7a3f-4196-881a-0b89f9e33e91', 1798281976, '{"causation-id":"dc9dcd9d-7a3f-4196-881a-0b89f9e33e91","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":19,"new-version":19}');
INSERT INTO public.outbox VALUES (35, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"422a02e2-1f0b-4382-9acb-4b25ede56b98","command_id":"e8305232-16ec-426d-a88b-4cb5c73ddecf","timestamp":"2026-12-26T10:46:16.470811+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 17"}', '422a02e2-1f0b-4382-9acb-4b25ede56b98', 'e8305232-16ec-426d-a88b-4cb5c73ddecf', 1798281976, '{"causation-id":"e8305232-16ec-426d-a88b-4cb5c73ddecf","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":20,"new-version":20}');
INSERT INTO public.outbox VALUES (36, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"6bb8dd57-0f93-4416-ad7c-f49e4d671eb0","command_id":"924b2788-827c-462b-8a4c-4448736595ec","timestamp":"2026-12-26T10:46:16.470896+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 18"}', '6bb8dd57-0f93-4416-ad7c-f49e4d671eb0', '924b2788-827c-462b-8a4c-4448736595ec', 1798281976, '{"causation-id":"924b2788-827c-462b-8a4c-4448736595ec","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":21,"new-version":21}');
INSERT INTO public.outbox VALUES (37, 't0123456789', NULL, 'ddab4ad6-5231-4269-bd7d-9b7d609cc56d', 'entity.Updated', '{"event_id":"fb195b42-1ebb-4a82-9a16-f17fe7899136","command_id":"0b284148-8724-48e3-ab7d-b2599bd1f872","timestamp":"2026-12-26T10:46:16.470990+00:00","entity_id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","value":"value 19"}', 'fb195b42-1ebb-4a82-9a16-f17fe7899136', '0b284148-8724-48e3-ab7d-b2599bd1f872', 1798281976, '{"causation-id":"0b284148-8724-48e3-ab7d-b2599bd1f872","schema-version":1,"aggregate-type":"entity","aggregate-id":"ddab4ad6-5231-4269-bd7d-9b7d609cc56d","aggregate-version":22,"new-version":22}');
INSERT INTO public.outbox VALUES (40, 't0123456789', NULL, NULL, 'CommandRejected', '{"event_id":"0a133a41-12d2-4ae7-8dc2-b16084d4f1b9","command_id":"7d5bd939-97a0-4aaa-bb67-4aca5010bfb5","timestamp":"2026-12-26T10:46:18.261721+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity 4c4f9093-02c9-4be5-9fb3-0280c600b2b9."}', '0a133a41-12d2-4ae7-8dc2-b16084d4f1b9', '7d5bd939-97a0-4aaa-bb67-4aca5010bfb5', 1798281978, '{"user-id":"ann","causation-id":"7d5bd939-97a0-4aaa-bb67-4aca5010bfb5","schema-version":1,"new-version":0}');
INSERT INTO public.outbox VALUES (43, 't0123456789', NULL, '6373bc2d-863a-4afa-8466-03a8eeb69e30', 'entity.Created', '{"event_id":"0e252025-cfe6-4968-a896-91e449813819","command_id":"81b2019b-13c0-4daf-95d0-bc570ad8ae77","timestamp":"2026-12-26T10:46:19.622438+00:00","entity_id":"6373bc2d-863a-4afa-8466-03a8eeb69e30"}', '0e252025-cfe6-4968-a896-91e449813819', '81b2019b-13c0-4daf-95d0-bc570ad8ae77', 1798281979, '{"causation-id":"81b2019b-13c0-4daf-95d0-bc570ad8ae77","schema-version":1,"aggregate-type":"entity","aggregate-id":"6373bc2d-863a-4afa-8466-03a8eeb69e30","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (44, 't0123456789', NULL, '6ca0f426-1d65-4797-9c92-4c2fb5814e5d', 'entity.Created', '{"event_id":"42f7fac6-626c-4d5d-b930-7f2abb1e51ad","command_id":"6c4364d6-5cab-428c-bf3d-0f36b10993da","timestamp":"2026-12-26T10:46:19.622801+00:00","entity_id":"6ca0f426-1d65-4797-9c92-4c2fb5814e5d"}', '42f7fac6-626c-4d5d-b930-7f2abb1e51ad', '6c4364d6-5cab-428c-bf3d-0f36b10993da', 1798281979, '{"causation-id":"6c4364d6-5cab-428c-bf3d-0f36b10993da","schema-version":1,"aggregate-type":"entity","aggregate-id":"6ca0f426-1d65-4797-9c92-4c2fb5814e5d","aggregate-version":1,"new-version":1}');
INSERT INTO public.outbox VALUES (49, 't0123456789', NULL, NULL, 'CommandFailed', '{"event_id":"98ac973e-b60e-4b6c-87b0-509db67d712b","command_id":"05f5b416-d911-4b71-8296-e45c7a70ef15","timestamp":"2026-12-26T10:46:25.177518+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}', '98ac973e-b60e-4b6c-87b0-509db67d712b', '05f5b416-d911-4b71-8296-e45c7a70ef15', 1798281985, '{"causation-id":"05f5b416-d911-4b71-8296-e45c7a70ef15","schema-version":1}');


--
-- Data for Name: processes; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.processes VALUES ('30f1c355-681d-4f2b-8349-62095eaaa9f6', 't0123456789', 'consumer', 'consumer', 'vm', 9083, '0.1.0+g9cf2ed872', '2026-12-26 10:46:09.747534+00', '2026-12-26 10:46:10.351234+00', false, 0, 0, 0, '[]', NULL, true, NULL);
INSERT INTO public.processes VALUES ('7628a8ed-72ce-4c0e-bb8e-dd9fbe5079b0', 't0123456789', 'consumer', 'consumer', 'vm', 9101, '0.1.0+g9cf2ed872', '2026-12-26 10:46:11.18894+00', '2026-12-26 10:46:11.771207+00', false, 0, 0, 0, '[]', NULL, true, NULL);
INSERT INTO public.processes VALUES ('4b7d0868-bdd5-4e60-b2cb-904aaa1d606e', 't0123456789', 'consumer', 'consumer', 'vm', 9128, '0.1.0+g9cf2ed872', '2026-12-26 10:46:12.457425+00', '2026-12-26 10:46:12.670154+00', false, 0, 0.13487735516404878, 0.27049112380648066, '[]', NULL, true, NULL);
INSERT INTO public.processes VALUES ('400facf1-2a22-42d6-b90b-4c3c23bef873', 't0123456789', 'consumer', 'consumer', 'vm', 9143, '0.1.0+g9cf2ed872', '2026-12-26 10:46:13.39937+00', '2026-12-26 10:46:13.995446+00', false, 0, 0, 0, '[]', NULL, true, NULL);
INSERT INTO public.processes VALUES ('8c9eacf4-4d88-4953-95e3-95bde2f00768', 't0123456789', 'relay', 'relay', 'vm', 9235, '0.1.0+g9cf2ed872', '2026-12-26 10:46:14.797788+00', '2026-12-26 10:46:15.386059+00', false, 0, 0, 0, '[]', NULL, true, NULL);
INSERT INTO public.processes VALUES ('55576d84-f7b8-47d6-9c39-096a1ba0fd50', 't0123456789', 'consumer', 'consumer', 'vm', 9313, '0.1.0+g9cf2ed872', '2026-12-26 10:46:16.244121+00', '2026-12-26 10:46:16.838416+00', false, 0, 0, 0, '[]', NULL, true, NULL);
INSERT INTO public.processes VALUES ('017a3a90-f03e-44ab-ab34-fe2fe640ca2b', 't0123456789', 'consumer', 'consumer', 'vm', 9327, '0.1.0+g9cf2ed872', '2026-12-26 10:46:18.030219+00', '2026-12-26 10:46:18.651969+00', false, 0, 0, 0, '[]', NULL, true, NULL);
INSERT INTO public.processes VALUES ('ef74cb33-a7cd-467b-85db-0fe8c7e3244e', 't0123456789', 'consumer', 'consumer', 'vm', 9405, '0.1.0+g9cf2ed872', '2026-12-26 10:46:19.368857+00', '2026-12-26 10:46:20.0285+00', false, 0, 0, 0, '[]', NULL, true, NULL);
INSERT INTO public.processes VALUES ('172f499c-a228-47cb-b0d4-af6fbd7357c0', 't0123456789', 'consumer', 'consumer', 'vm', 9422, '0.1.0+g9cf2ed872', '2026-12-26 10:46:20.771644+00', '2026-12-26 10:46:21.346555+00', false, 0, 0, 0, '[]', NULL, true, NULL);
INSERT INTO public.processes VALUES ('3c844fbc-b96d-45a0-8850-c98c67b5cdb8', 't0123456789', 'consumer', 'consumer', 'vm', 9516, '0.1.0+g9cf2ed872', '2026-12-26 10:46:23.844429+00', '2026-12-26 10:46:24.458696+00', false, 0, 0, 0, '[]', NULL, true, NULL);


--
-- Data for Name: removed; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.removed VALUES ('t0123456789', 'order', '1ec16515-e7cb-45c4-ba33-b22f0786c76b', 2);


--
-- Data for Name: retries; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.retries VALUES (2, 't0123456789', '9000-01-01 00:00:00+00', '\x7b22636f6d6d616e645f6964223a202263343264386262622d653862392d343737312d393639622d323365326237376331343833222c2022656e746974795f6964223a202236333733626332642d383633612d346166612d383436362d303361386565623639653330222c202276616c7565223a2022626568696e64227d', '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "c42d8bbb-e8b9-4771-969b-23e2b77c1483", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', 'c42d8bbb-e8b9-4771-969b-23e2b77c1483', 1, 0, NULL, 'turn', '6373bc2d-863a-4afa-8466-03a8eeb69e30', 1798281980902990, 0, NULL, NULL);
INSERT INTO public.retries VALUES (1, 't0123456789', '2026-12-26 10:46:24.978315+00', '\x7b22636f6d6d616e645f6964223a202232396666313561322d663866652d343461312d613539622d396565343438356566653962222c2022656e746974795f6964223a202236333733626332642d383633612d346166612d383436362d303361386565623639653330222c202276616c7565223a202262756720756e74696c2032227d', '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "29ff15a2-f8fe-44a1-a59b-9ee4485efe9b", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-26T10:46:20.902+00:00"}}', '29ff15a2-f8fe-44a1-a59b-9ee4485efe9b', 2, 0, 'RuntimeError: the handler has a bug, for now', 'attempt', '6373bc2d-863a-4afa-8466-03a8eeb69e30', 1798281980902828, 0, '[["nobody",null]]', NULL);
INSERT INTO public.retries VALUES (3, 't0123456789', '2026-12-26 10:46:24.978315+00', '\x7b22636f6d6d616e645f6964223a202239376436306233332d353964332d346266632d393331642d393039393263313831326561222c2022656e746974795f6964223a202236636130663432362d316436352d343739372d396339322d346332666235383134653564222c202276616c7565223a2022696e20616e20686f7572227d', '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "97d60b33-59d3-4bfc-931d-90992c1812ea", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}', '97d60b33-59d3-4bfc-931d-90992c1812ea', 1, 0, NULL, 'date', NULL, 1798285580903007, 0, NULL, '6ca0f426-1d65-4797-9c92-4c2fb5814e5d');
INSERT INTO public.retries VALUES (5, 't0123456789', '2026-12-26 10:46:24.978315+00', '\x7b22636f6d6d616e645f6964223a202233356465666430332d356530392d343063662d386464352d616238363839353165366238222c2022656e746974795f6964223a202264646162346164362d353233312d343236392d626437642d396237643630396363353664222c202276616c7565223a20226275672c20666f72206e6f77227d', '{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "35defd03-5e09-40cf-8dd5-ab868951e6b8", "headers": {"retry-attempt": 2, "retry-first": 2, "retry-history": "", "retry-origin": "2026-12-26T10:46:11.354000+00:00 2"}}', '35defd03-5e09-40cf-8dd5-ab868951e6b8', 2, 0, NULL, 'attempt', NULL, 1798281985903746, 0, NULL, NULL);


--
-- Data for Name: senders; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, 'shop', '2026-12-26 10:46:10.332527+00', '2026-12-26 10:46:10.332527+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Close', 1, '(says no name)', '2026-12-26 10:46:13.978619+00', '2026-12-26 10:46:13.978619+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'order.Place', 1, '(says no name)', '2026-12-26 10:46:13.978619+00', '2026-12-26 10:46:13.978619+00', 1);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.Create', 1, '(says no name)', '2026-12-26 10:46:20.015322+00', '2026-12-26 10:46:20.015322+00', 2);
INSERT INTO public.senders VALUES ('t0123456789', 'entity.UpdateValue', 1, '(says no name)', '2026-12-26 10:46:10.332527+00', '2026-12-26 10:46:24.445836+00', 30);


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
-- Name: ix_retries_component_command_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_component_command_id ON public.retries USING btree (component, command_id);


--
-- Name: ix_retries_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_due ON public.retries USING btree (component, due_at, id);


--
-- Name: ix_retries_joins; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_joins ON public.retries USING btree (component, joins) WHERE (joins IS NOT NULL);


--
-- Name: ix_retries_lines; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_lines ON public.retries USING btree (component, line) WHERE (line IS NOT NULL);


--
-- Name: ix_retries_sent; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ix_retries_sent ON public.retries USING btree (component) WHERE (sends > 0);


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


