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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:48:02.215392','root','migrate','{"from": [], "to": ["0001_order", "c032"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:48:11.711217','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:49:02.760072','root','migrate','{"from": ["0001_order", "c032"], "to": ["0002_orders_have_more_fields", "c032"]}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 16:49:36.119025','root','read','{"page": "show", "aggregate": "528fd228-c931-4511-af61-cf00d0a90c4a", "aggregate_type": "order"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-05 16:49:48.856532','root','read','{"page": "show", "aggregate": "bb33860a-c09c-4f81-980f-a949d5dfa491", "aggregate_type": "order"}','root');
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
INSERT INTO "inbox" VALUES('t0123456789','2e9e9aec7e1c4489a45e6107cadaa88d','703211fbd419ce63074b9824003c0ab9b18bd8470c92c5e7deb98e59bd6ad74d','applied',1,'{"type": "order.Updated", "body": "{\"event_id\":\"86e26274-094e-48dd-9557-56a456b67bf8\",\"command_id\":\"2e9e9aec-7e1c-4489-a45e-6107cadaa88d\",\"timestamp\":\"2027-01-05T16:48:33.168867+00:00\",\"order_id\":\"528fd228-c931-4511-af61-cf00d0a90c4a\",\"value\":\"older\"}", "message_id": "86e26274-094e-48dd-9557-56a456b67bf8", "correlation_id": "2e9e9aec-7e1c-4489-a45e-6107cadaa88d", "timestamp": 1799167713, "headers": {"causation-id": "2e9e9aec-7e1c-4489-a45e-6107cadaa88d", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "528fd228-c931-4511-af61-cf00d0a90c4a", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:48:33.170227','order.UpdateValue','order','528fd228-c931-4511-af61-cf00d0a90c4a');
INSERT INTO "inbox" VALUES('t0123456789','dc2d2c79cc9d4434a20fb7a576db2ebe','8c5815245189a3422ca12a6d1444ab014570f00bc746db6897a7f42b4b5ca0b9','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"e8229bb0-0559-4b3b-9dd9-5f79c0c9605a\",\"command_id\":\"dc2d2c79-cc9d-4434-a20f-b7a576db2ebe\",\"timestamp\":\"2027-01-05T16:48:33.150376+00:00\",\"order_id\":\"528fd228-c931-4511-af61-cf00d0a90c4a\"}", "message_id": "e8229bb0-0559-4b3b-9dd9-5f79c0c9605a", "correlation_id": "dc2d2c79-cc9d-4434-a20f-b7a576db2ebe", "timestamp": 1799167713, "headers": {"causation-id": "dc2d2c79-cc9d-4434-a20f-b7a576db2ebe", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "528fd228-c931-4511-af61-cf00d0a90c4a", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:48:33.170227','order.Create','order','528fd228-c931-4511-af61-cf00d0a90c4a');
INSERT INTO "inbox" VALUES('t0123456789','5a3d4f093f4743a7bef929da4b43f550','c267672930f9e223778808249f631fd9d6254f801cddb7cb358e7e246d1a658a','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"48db3427-9313-4150-a648-f88a1d737515\",\"command_id\":\"5a3d4f09-3f47-43a7-bef9-29da4b43f550\",\"timestamp\":\"2027-01-05T16:49:25.256429+00:00\",\"order_id\":\"bb33860a-c09c-4f81-980f-a949d5dfa491\"}", "message_id": "48db3427-9313-4150-a648-f88a1d737515", "correlation_id": "5a3d4f09-3f47-43a7-bef9-29da4b43f550", "timestamp": 1799167765, "headers": {"causation-id": "5a3d4f09-3f47-43a7-bef9-29da4b43f550", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "bb33860a-c09c-4f81-980f-a949d5dfa491", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:49:25.311813','order.Create','order','bb33860a-c09c-4f81-980f-a949d5dfa491');
INSERT INTO "inbox" VALUES('t0123456789','ef2eab9bf6af4879bfc098a602477cec','573bb127c136f94ddc0edc624039b05198ed61e9849715904f40536e09629658','applied',1,'{"type": "order.Revised", "body": "{\"event_id\":\"4d3b53bf-5c70-48a0-b447-32ca3f2fa9f9\",\"command_id\":\"ef2eab9b-f6af-4879-bfc0-98a602477cec\",\"timestamp\":\"2027-01-05T16:49:25.303661+00:00\",\"order_id\":\"bb33860a-c09c-4f81-980f-a949d5dfa491\",\"total\":\"9007199254740993.10\",\"status\":\"paid\",\"address\":{\"city\":\"\u017dilina\",\"zip\":\"010 01\"},\"lines\":[{\"product\":\"tea\",\"price\":\"9007199254740993.60\"},{\"product\":\"coupon\",\"price\":\"-0.50\"}],\"paid_at\":\"2026-01-31T12:00:00.000001+00:00\"}", "message_id": "4d3b53bf-5c70-48a0-b447-32ca3f2fa9f9", "correlation_id": "ef2eab9b-f6af-4879-bfc0-98a602477cec", "timestamp": 1799167765, "headers": {"causation-id": "ef2eab9b-f6af-4879-bfc0-98a602477cec", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "bb33860a-c09c-4f81-980f-a949d5dfa491", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:49:25.311813','order.Revise','order','bb33860a-c09c-4f81-980f-a949d5dfa491');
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
INSERT INTO "orders" VALUES('528fd228c9314511af61cf00d0a90c4a','older',2,0,'open',NULL,'[]',NULL);
INSERT INTO "orders" VALUES('bb33860ac09c4f81980fa949d5dfa491',NULL,2,900719925474099310,'paid','{"city":"Žilina","zip":"010 01"}','[{"product":"tea","price":"9007199254740993.60"},{"product":"coupon","price":"-0.50"}]','2026-01-31 12:00:00.000001');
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
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-05 16:48:11.885484');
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
INSERT INTO "processes" VALUES('c824825700c547e6be68339b595b9c99','t0123456789','relay','relay','vm',19220,'0.9.0+g80ea029d5','2027-01-05 16:48:30.885248','2027-01-05 16:48:34.026039',0,0,0.0,0.0,'[["active", 2.0209065069999497, 1.6043999949033605e-05]]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('60b1c7f30a8040b6bcf9605da0309a17','t0123456789','consumer','consumer','vm',19217,'0.9.0+g80ea029d5','2027-01-05 16:48:31.997235','2027-01-05 16:48:33.521621',0,0,4.18292736093787809181e-01,8.64613591785538315726e-01,'[]',NULL,1,NULL,1,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('1c8d879567614884bab281b020c3caaf','t0123456789','consumer','consumer','vm',20635,'0.9.0+g80ea029d5','2027-01-05 16:49:23.879943','2027-01-05 16:49:25.615302',0,0,9.39654897847914533093e-02,8.46160465294536590086e-01,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1','shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('5978705264a44bbcad6df7169e4e1e15','t0123456789','relay','relay','vm',20636,'0.9.0+g80ea029d5','2027-01-05 16:49:24.361231','2027-01-05 16:49:26.293801',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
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
INSERT INTO "senders" VALUES('t0123456789','order.Create',1,'(says no name)','2027-01-05 16:48:33.468683','2027-01-05 16:49:25.537528',2);
INSERT INTO "senders" VALUES('t0123456789','order.UpdateValue',1,'(says no name)','2027-01-05 16:48:33.468683','2027-01-05 16:48:33.468683',1);
INSERT INTO "senders" VALUES('t0123456789','order.Revise',1,'(says no name)','2027-01-05 16:49:25.537528','2027-01-05 16:49:25.537528',1);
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
