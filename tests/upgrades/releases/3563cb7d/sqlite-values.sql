BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c032');
CREATE TABLE alembic_version_shop (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_shop_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version_shop" VALUES('0002_orders_have_more_fields');
CREATE TABLE audit (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	at DATETIME NOT NULL, 
	actor TEXT NOT NULL, 
	action TEXT NOT NULL, 
	parameters JSON NOT NULL
, os_user TEXT);
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:46:14.812505','root','migrate','{"from": [], "to": ["0001_order", "c032"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:46:17.105145','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:46:32.391484','root','migrate','{"from": ["0001_order", "c032"], "to": ["0002_orders_have_more_fields", "c032"]}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 16:46:43.789759','root','read','{"page": "show", "aggregate": "7aca9bc6-82a0-476f-8454-45249a7e7efa", "aggregate_type": "order"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-05 16:46:46.713116','root','read','{"page": "show", "aggregate": "323f18c3-e3ad-48e0-a4d3-22e07feb725e", "aggregate_type": "order"}','root');
CREATE TABLE dead_letter_groups (
	component TEXT NOT NULL, 
	fingerprint TEXT NOT NULL, 
	note TEXT, 
	owner TEXT, 
	on_hold BOOLEAN DEFAULT 0 NOT NULL, held_until DATETIME, held_count INTEGER, 
	CONSTRAINT pk_dead_letter_groups PRIMARY KEY (component, fingerprint)
);
CREATE TABLE dead_letters (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	kind TEXT NOT NULL, 
	reason TEXT NOT NULL, 
	command_id CHAR(32), 
	type TEXT, 
	errors JSON NOT NULL, 
	traceback TEXT, 
	attempts JSON NOT NULL, 
	body BLOB NOT NULL, 
	body_bytes INTEGER NOT NULL, 
	properties JSON NOT NULL, 
	died_at DATETIME NOT NULL
, fingerprint TEXT);
CREATE TABLE further_subjects (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	command_id CHAR(32) NOT NULL, 
	subject_type TEXT NOT NULL, 
	subject_id TEXT NOT NULL, 
	recorded_at DATETIME NOT NULL
);
CREATE TABLE inbox (
	component TEXT NOT NULL, 
	command_id CHAR(32) NOT NULL, 
	digest TEXT NOT NULL, 
	status TEXT NOT NULL, 
	attempt INTEGER NOT NULL, 
	outcome JSON, 
	recorded_at DATETIME NOT NULL, type TEXT, subject_type TEXT, subject_id TEXT, 
	CONSTRAINT pk_inbox PRIMARY KEY (component, command_id), 
	CONSTRAINT ck_inbox_status CHECK (status IN ('applied', 'rejected', 'failed', 'retrying'))
);
INSERT INTO "inbox" VALUES('t0123456789','cf3efccfc09f43e09fa55dd2cdca022c','a72cbe03b63205bae2b3990d83d78f9945db83ed54090601eb9d2fea97e4aab4','applied',1,'{"type": "order.Updated", "body": "{\"event_id\":\"0b1150a9-dd62-4cee-a144-f13df8b72da8\",\"command_id\":\"cf3efccf-c09f-43e0-9fa5-5dd2cdca022c\",\"timestamp\":\"2027-01-05T16:46:25.282539+00:00\",\"order_id\":\"7aca9bc6-82a0-476f-8454-45249a7e7efa\",\"value\":\"older\"}", "message_id": "0b1150a9-dd62-4cee-a144-f13df8b72da8", "correlation_id": "cf3efccf-c09f-43e0-9fa5-5dd2cdca022c", "timestamp": 1799167585, "headers": {"causation-id": "cf3efccf-c09f-43e0-9fa5-5dd2cdca022c", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "7aca9bc6-82a0-476f-8454-45249a7e7efa", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:46:25.283751','order.UpdateValue','order','7aca9bc6-82a0-476f-8454-45249a7e7efa');
INSERT INTO "inbox" VALUES('t0123456789','f7b9d06c2ca2407fa35777726517bb82','ec51cb2f6000407401701c1fcc05d55690d0465bc5aad3d6df9901848dd8c749','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"64b9e51d-6885-4177-b9c4-42e828243813\",\"command_id\":\"f7b9d06c-2ca2-407f-a357-77726517bb82\",\"timestamp\":\"2027-01-05T16:46:25.282252+00:00\",\"order_id\":\"7aca9bc6-82a0-476f-8454-45249a7e7efa\"}", "message_id": "64b9e51d-6885-4177-b9c4-42e828243813", "correlation_id": "f7b9d06c-2ca2-407f-a357-77726517bb82", "timestamp": 1799167585, "headers": {"causation-id": "f7b9d06c-2ca2-407f-a357-77726517bb82", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "7aca9bc6-82a0-476f-8454-45249a7e7efa", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:46:25.283751','order.Create','order','7aca9bc6-82a0-476f-8454-45249a7e7efa');
INSERT INTO "inbox" VALUES('t0123456789','0da3aa2699954a0e87022ed34038d7fd','6bc3d224c75daec6ec9ca4f7ab7a7ad69240c643d6608a118229c57cb52c51a7','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"ea258e31-90fa-4ba1-b036-b72ef14ba0e6\",\"command_id\":\"0da3aa26-9995-4a0e-8702-2ed34038d7fd\",\"timestamp\":\"2027-01-05T16:46:39.810189+00:00\",\"order_id\":\"323f18c3-e3ad-48e0-a4d3-22e07feb725e\"}", "message_id": "ea258e31-90fa-4ba1-b036-b72ef14ba0e6", "correlation_id": "0da3aa26-9995-4a0e-8702-2ed34038d7fd", "timestamp": 1799167599, "headers": {"causation-id": "0da3aa26-9995-4a0e-8702-2ed34038d7fd", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "323f18c3-e3ad-48e0-a4d3-22e07feb725e", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:46:39.819091','order.Create','order','323f18c3-e3ad-48e0-a4d3-22e07feb725e');
INSERT INTO "inbox" VALUES('t0123456789','cc1193f8a5c54c7bb6345b4d9fa06afc','1b8e9815a4c9fdb03e2ef9c0ff1d972cb597286046a6f2660955ed4fdbac454c','applied',1,'{"type": "order.Revised", "body": "{\"event_id\":\"59d01e05-24c0-430b-8ccb-f4b2bcba2458\",\"command_id\":\"cc1193f8-a5c5-4c7b-b634-5b4d9fa06afc\",\"timestamp\":\"2027-01-05T16:46:39.810489+00:00\",\"order_id\":\"323f18c3-e3ad-48e0-a4d3-22e07feb725e\",\"total\":\"9007199254740993.10\",\"status\":\"paid\",\"address\":{\"city\":\"\u017dilina\",\"zip\":\"010 01\"},\"lines\":[{\"product\":\"tea\",\"price\":\"9007199254740993.60\"},{\"product\":\"coupon\",\"price\":\"-0.50\"}],\"paid_at\":\"2026-01-31T12:00:00.000001+00:00\"}", "message_id": "59d01e05-24c0-430b-8ccb-f4b2bcba2458", "correlation_id": "cc1193f8-a5c5-4c7b-b634-5b4d9fa06afc", "timestamp": 1799167599, "headers": {"causation-id": "cc1193f8-a5c5-4c7b-b634-5b4d9fa06afc", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "323f18c3-e3ad-48e0-a4d3-22e07feb725e", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:46:39.819091','order.Revise','order','323f18c3-e3ad-48e0-a4d3-22e07feb725e');
CREATE TABLE incoming_commands (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	type TEXT NOT NULL, 
	body TEXT NOT NULL, 
	headers TEXT, 
	sent_at DATETIME DEFAULT CURRENT_TIMESTAMP NOT NULL, 
	deliveries INTEGER DEFAULT '0' NOT NULL
);
CREATE TABLE operation_commands (
	operation_id BIGINT NOT NULL, 
	command_id CHAR(32) NOT NULL, 
	fingerprint TEXT NOT NULL, 
	CONSTRAINT pk_operation_commands PRIMARY KEY (operation_id, command_id)
);
CREATE TABLE operations (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	actor TEXT NOT NULL, 
	selection JSON NOT NULL, 
	began_at DATETIME NOT NULL, 
	seen_at DATETIME NOT NULL, 
	state TEXT NOT NULL, 
	reason TEXT, 
	asked INTEGER DEFAULT '0' NOT NULL, 
	sent INTEGER DEFAULT '0' NOT NULL, 
	applied INTEGER DEFAULT '0' NOT NULL, 
	rejected INTEGER DEFAULT '0' NOT NULL, 
	failed_again INTEGER DEFAULT '0' NOT NULL, 
	skipped INTEGER DEFAULT '0' NOT NULL, 
	cancelled INTEGER DEFAULT '0' NOT NULL
, snapshot JSON);
CREATE TABLE orders (
	id CHAR(32) NOT NULL, 
	value TEXT, 
	version INTEGER NOT NULL, total DECIMAL_INT(18,2) DEFAULT '0' NOT NULL, status TEXT DEFAULT 'open' NOT NULL, address TEXT, lines TEXT DEFAULT '[]' NOT NULL, paid_at DATETIME, 
	CONSTRAINT pk_orders PRIMARY KEY (id), 
	CONSTRAINT ck_orders_version_is_positive CHECK (version > 0)
);
INSERT INTO "orders" VALUES('7aca9bc682a0476f845445249a7e7efa','older',2,0,'open',NULL,'[]',NULL);
INSERT INTO "orders" VALUES('323f18c3e3ad48e0a4d322e07feb725e',NULL,2,900719925474099310,'paid','{"city":"Žilina","zip":"010 01"}','[{"product":"tea","price":"9007199254740993.60"},{"product":"coupon","price":"-0.50"}]','2026-01-31 12:00:00.000001');
CREATE TABLE outbox (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	reply_to TEXT, 
	aggregate_id CHAR(32), 
	type TEXT NOT NULL, 
	body TEXT NOT NULL, 
	message_id TEXT NOT NULL, 
	correlation_id TEXT NOT NULL, 
	timestamp BIGINT NOT NULL, 
	headers JSON NOT NULL
);
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-05 16:46:17.127820');
CREATE TABLE outbox_routes (
	component TEXT NOT NULL, 
	type TEXT NOT NULL, 
	is_routed BOOLEAN NOT NULL, 
	returned BIGINT NOT NULL, 
	returned_since DATETIME, 
	returned_until DATETIME, 
	CONSTRAINT pk_outbox_routes PRIMARY KEY (component, type)
);
INSERT INTO "outbox_routes" VALUES('t0123456789','',1,0,NULL,NULL);
CREATE TABLE processes (
	id CHAR(32) NOT NULL, 
	component TEXT NOT NULL, 
	role TEXT NOT NULL, 
	name TEXT NOT NULL, 
	host TEXT NOT NULL, 
	pid INTEGER NOT NULL, 
	release TEXT NOT NULL, 
	began_at DATETIME NOT NULL, 
	seen_at DATETIME NOT NULL, 
	is_active BOOLEAN NOT NULL, 
	held INTEGER NOT NULL, 
	busy FLOAT NOT NULL, 
	waiting FLOAT NOT NULL, 
	spans JSON NOT NULL, 
	command CHAR(32), 
	has_stopped BOOLEAN NOT NULL, 
	hung_command CHAR(32), uses_token BOOLEAN, token TEXT, project_release TEXT, subscriptions JSON, command_type TEXT, aggregate_type TEXT, aggregate_id TEXT, hung_stack TEXT, tasks JSON, 
	CONSTRAINT pk_processes PRIMARY KEY (id)
);
INSERT INTO "processes" VALUES('1f24295b2fa74beb915406a52f6b2665','t0123456789','relay','relay','vm',16047,'0.9.0+g80ea029d5','2027-01-05 16:46:24.318703','2027-01-05 16:46:25.774000',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('6b8498899da34c01865bdd14b79b2dfa','t0123456789','consumer','consumer','vm',16046,'0.9.0+g80ea029d5','2027-01-05 16:46:24.935189','2027-01-05 16:46:25.621902',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('8ab025dc49464c81bfbc3e48c0330a9d','t0123456789','relay','relay','vm',16416,'0.9.0+g80ea029d5','2027-01-05 16:46:39.079601','2027-01-05 16:46:40.587892',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('edbf3e831c5f464a82a47cb9026bbbc2','t0123456789','consumer','consumer','vm',16415,'0.9.0+g80ea029d5','2027-01-05 16:46:39.285466','2027-01-05 16:46:40.392894',0,0,0.0,0.0,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1','shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
CREATE TABLE removed (
	component TEXT NOT NULL, 
	aggregate_type TEXT NOT NULL, 
	aggregate_id CHAR(32) NOT NULL, 
	version INTEGER NOT NULL, integer_id BIGINT, text_id TEXT, 
	CONSTRAINT pk_removed PRIMARY KEY (component, aggregate_type, aggregate_id)
);
CREATE TABLE retries (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	due_at DATETIME NOT NULL, 
	body BLOB NOT NULL, 
	properties JSON NOT NULL
, command_id CHAR(32), attempt INTEGER, sends INTEGER DEFAULT '0' NOT NULL, error TEXT, reason TEXT, line CHAR(32), place BIGINT, starts INTEGER DEFAULT '0' NOT NULL, askers JSON, joins CHAR(32), task_type TEXT, task_due_at DATETIME, task_lease CHAR(32), task_began_at DATETIME);
CREATE TABLE senders (
	component TEXT NOT NULL, 
	type TEXT NOT NULL, 
	version INTEGER NOT NULL, 
	sender TEXT NOT NULL, 
	first_seen DATETIME NOT NULL, 
	last_seen DATETIME NOT NULL, 
	commands BIGINT NOT NULL, 
	CONSTRAINT pk_senders PRIMARY KEY (component, type, version, sender)
);
INSERT INTO "senders" VALUES('t0123456789','order.Create',1,'(says no name)','2027-01-05 16:46:25.597159','2027-01-05 16:46:40.377461',2);
INSERT INTO "senders" VALUES('t0123456789','order.UpdateValue',1,'(says no name)','2027-01-05 16:46:25.597159','2027-01-05 16:46:25.597159',1);
INSERT INTO "senders" VALUES('t0123456789','order.Revise',1,'(says no name)','2027-01-05 16:46:40.377461','2027-01-05 16:46:40.377461',1);
CREATE TABLE shard_keys (
	component TEXT NOT NULL, 
	"key" TEXT NOT NULL, 
	CONSTRAINT pk_shard_keys PRIMARY KEY (component, "key")
);
CREATE TABLE task_pauses (
	component TEXT NOT NULL, 
	type TEXT NOT NULL, 
	paused_at DATETIME NOT NULL, 
	resumed_at DATETIME, 
	CONSTRAINT pk_task_pauses PRIMARY KEY (component, type, paused_at)
);
CREATE TABLE task_rates (
	component TEXT NOT NULL, 
	handler TEXT NOT NULL, 
	next_at FLOAT NOT NULL, 
	CONSTRAINT pk_task_rates PRIMARY KEY (component, handler, next_at)
);
CREATE INDEX ix_inbox_recorded_at ON inbox (recorded_at);
CREATE INDEX ix_dead_letters_command_id ON dead_letters (command_id);
CREATE INDEX ix_dead_letters_died_at ON dead_letters (died_at);
CREATE INDEX ix_operations_component_id ON operations (component, id);
CREATE INDEX ix_audit_component_id ON audit (component, id);
CREATE INDEX ix_retries_component_command_id ON retries (component, command_id);
CREATE INDEX ix_outbox_events ON outbox (component, id) WHERE reply_to IS NULL;
CREATE INDEX ix_outbox_replies ON outbox (component, id) WHERE reply_to IS NOT NULL;
CREATE INDEX ix_dead_letters_component_fingerprint ON dead_letters (component, fingerprint);
CREATE TRIGGER audit_has_no_update BEFORE UPDATE ON audit 
    WHEN NOT (
        (NEW.id, NEW.component, NEW.at) = (OLD.id, OLD.component, OLD.at)
        AND NEW.action IN (OLD.action, '[forgotten]')
        AND NEW.actor IN (OLD.actor, '[forgotten]')
        AND (NEW.parameters = OLD.parameters OR instr(NEW.parameters, '[forgotten]') > 0)
    )
    
            BEGIN SELECT RAISE(ABORT, 'the table audit is append-only'); END;
CREATE TRIGGER audit_has_no_delete BEFORE DELETE ON audit WHEN OLD.action <> '[forgotten]'
            BEGIN SELECT RAISE(ABORT, 'the table audit is append-only'); END;
CREATE INDEX ix_retries_sent ON retries (component) WHERE sends > 0;
CREATE INDEX ix_processes_component ON processes (component);
CREATE INDEX ix_operations_snapshots ON operations (component) WHERE snapshot IS NOT NULL;
CREATE INDEX ix_retries_due ON retries (component, due_at, id);
CREATE INDEX ix_retries_line_order ON retries (component, line, place, id) WHERE line IS NOT NULL;
CREATE INDEX ix_retries_joins_order ON retries (joins, due_at, id) WHERE joins IS NOT NULL;
CREATE INDEX ix_removed_integer_id ON removed (component, aggregate_type, integer_id) WHERE integer_id IS NOT NULL;
CREATE INDEX ix_removed_text_id ON removed (component, aggregate_type, text_id) WHERE text_id IS NOT NULL;
CREATE INDEX ix_retries_tasks ON retries (component, task_type, task_due_at, id) WHERE task_type IS NOT NULL;
CREATE INDEX ix_retries_undated ON retries (component) WHERE coalesce(reason, '') NOT IN ('date', 'task');
CREATE INDEX ix_retries_joined ON retries (joins, due_at) WHERE joins IS NOT NULL AND (reason = 'turn' OR (reason = 'attempt' AND error IS NULL));
CREATE INDEX ix_inbox_ended ON inbox (component, recorded_at) WHERE status <> 'retrying';
CREATE INDEX ix_retries_deadlines ON retries (component, coalesce(json_extract(properties, '$.type'), ''), due_at, id) WHERE reason = 'date';
CREATE INDEX ix_retries_tried ON retries (component) WHERE task_began_at IS NOT NULL OR (reason = 'task' AND CAST(properties AS TEXT) LIKE '%retry-origin%');
CREATE INDEX ix_retries_sample ON retries (component) WHERE id % 257 = 0;
CREATE INDEX ix_retries_undated_order ON retries (component, due_at, id) WHERE coalesce(reason, '') NOT IN ('date', 'task');
CREATE UNIQUE INDEX ix_task_pauses_open ON task_pauses (component, type) WHERE resumed_at IS NULL;
CREATE INDEX ix_further_subjects_subject ON further_subjects (subject_id, subject_type, recorded_at);
CREATE INDEX ix_further_subjects_command_id ON further_subjects (command_id);
CREATE INDEX ix_inbox_subject ON inbox (subject_id, subject_type, recorded_at) WHERE subject_id IS NOT NULL;
CREATE INDEX ix_inbox_untyped ON inbox (component, recorded_at) WHERE type IS NULL;
CREATE INDEX ix_incoming_commands_component_id ON incoming_commands (component, id);
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',5);
INSERT INTO "sqlite_sequence" VALUES('outbox',4);
COMMIT;
