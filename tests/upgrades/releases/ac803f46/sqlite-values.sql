BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c030');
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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:45:13.052354','root','migrate','{"from": [], "to": ["0001_order", "c030"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:45:14.576350','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:45:24.480342','root','migrate','{"from": ["0001_order", "c030"], "to": ["0002_orders_have_more_fields", "c030"]}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 16:45:30.556584','root','read','{"page": "show", "aggregate": "5b251efa-797d-45d2-9eae-708305fe343d", "aggregate_type": "order"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-05 16:45:31.678797','root','read','{"page": "show", "aggregate": "e58ae43f-68c7-41c2-9520-4e9d2a9eaeab", "aggregate_type": "order"}','root');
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
INSERT INTO "inbox" VALUES('t0123456789','6011b68a80de43ff97d304e201057877','5d0711e1867d1fa79080ee21d420859268212bc402f13242d947318ded9794e8','applied',1,'{"type": "order.Updated", "body": "{\"event_id\":\"aab72103-4daa-4ad7-9ca0-11731860e171\",\"command_id\":\"6011b68a-80de-43ff-97d3-04e201057877\",\"timestamp\":\"2027-01-05T16:45:18.268190+00:00\",\"order_id\":\"5b251efa-797d-45d2-9eae-708305fe343d\",\"value\":\"older\"}", "message_id": "aab72103-4daa-4ad7-9ca0-11731860e171", "correlation_id": "6011b68a-80de-43ff-97d3-04e201057877", "timestamp": 1799167518, "headers": {"causation-id": "6011b68a-80de-43ff-97d3-04e201057877", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "5b251efa-797d-45d2-9eae-708305fe343d", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:45:18.273299','order.UpdateValue','order','5b251efa-797d-45d2-9eae-708305fe343d');
INSERT INTO "inbox" VALUES('t0123456789','89607a9325764045bae0da327d330f61','bd9339c6b1f3a40fae3b73424e351c9a95f7b9ab19947b4cd5b0cdd20dd9cd74','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"0cf75e7c-544f-4332-93b2-e3d2f59ad714\",\"command_id\":\"89607a93-2576-4045-bae0-da327d330f61\",\"timestamp\":\"2027-01-05T16:45:18.267988+00:00\",\"order_id\":\"5b251efa-797d-45d2-9eae-708305fe343d\"}", "message_id": "0cf75e7c-544f-4332-93b2-e3d2f59ad714", "correlation_id": "89607a93-2576-4045-bae0-da327d330f61", "timestamp": 1799167518, "headers": {"causation-id": "89607a93-2576-4045-bae0-da327d330f61", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "5b251efa-797d-45d2-9eae-708305fe343d", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:45:18.273299','order.Create','order','5b251efa-797d-45d2-9eae-708305fe343d');
INSERT INTO "inbox" VALUES('t0123456789','0e2b674faa504b4b8a7e94deac98ba38','a0e61d30bd2a7720d14e0168a71256b745973ee9fa2b105f9b9d7352405cc3bd','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"a14a16dc-625e-4a0f-9f78-14a5006d0307\",\"command_id\":\"0e2b674f-aa50-4b4b-8a7e-94deac98ba38\",\"timestamp\":\"2027-01-05T16:45:28.783562+00:00\",\"order_id\":\"e58ae43f-68c7-41c2-9520-4e9d2a9eaeab\"}", "message_id": "a14a16dc-625e-4a0f-9f78-14a5006d0307", "correlation_id": "0e2b674f-aa50-4b4b-8a7e-94deac98ba38", "timestamp": 1799167528, "headers": {"causation-id": "0e2b674f-aa50-4b4b-8a7e-94deac98ba38", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "e58ae43f-68c7-41c2-9520-4e9d2a9eaeab", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:45:28.784545','order.Create','order','e58ae43f-68c7-41c2-9520-4e9d2a9eaeab');
INSERT INTO "inbox" VALUES('t0123456789','f13060eea2ce4b12a9859e90d352efbc','c106372d8c9b8324d456ee01824ae57f3632656ddaa8ece2a24bf5a79ede8e7f','applied',1,'{"type": "order.Revised", "body": "{\"event_id\":\"7ccec518-ce28-480d-aad8-179cbbd550fe\",\"command_id\":\"f13060ee-a2ce-4b12-a985-9e90d352efbc\",\"timestamp\":\"2027-01-05T16:45:28.783747+00:00\",\"order_id\":\"e58ae43f-68c7-41c2-9520-4e9d2a9eaeab\",\"total\":\"9007199254740993.10\",\"status\":\"paid\",\"address\":{\"city\":\"\u017dilina\",\"zip\":\"010 01\"},\"lines\":[{\"product\":\"tea\",\"price\":\"9007199254740993.60\"},{\"product\":\"coupon\",\"price\":\"-0.50\"}],\"paid_at\":\"2026-01-31T12:00:00.000001+00:00\"}", "message_id": "7ccec518-ce28-480d-aad8-179cbbd550fe", "correlation_id": "f13060ee-a2ce-4b12-a985-9e90d352efbc", "timestamp": 1799167528, "headers": {"causation-id": "f13060ee-a2ce-4b12-a985-9e90d352efbc", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "e58ae43f-68c7-41c2-9520-4e9d2a9eaeab", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:45:28.784545','order.Revise','order','e58ae43f-68c7-41c2-9520-4e9d2a9eaeab');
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
INSERT INTO "orders" VALUES('5b251efa797d45d29eae708305fe343d','older',2,0,'open',NULL,'[]',NULL);
INSERT INTO "orders" VALUES('e58ae43f68c741c295204e9d2a9eaeab',NULL,2,900719925474099310,'paid','{"city":"Žilina","zip":"010 01"}','[{"product":"tea","price":"9007199254740993.60"},{"product":"coupon","price":"-0.50"}]','2026-01-31 12:00:00.000001');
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
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-05 16:45:14.594653');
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
INSERT INTO "processes" VALUES('0725437b8b7343adbfce5b9eee745ff5','t0123456789','relay','relay','vm',14578,'0.9.0+g80ea029d5','2027-01-05 16:45:17.826337','2027-01-05 16:45:20.467641',0,0,0.0,0.0,'[["active", 2.1147006170000395, 1.4151000073070463e-05]]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('96c24ebb22954f31959e0ff0fc74a0cc','t0123456789','consumer','consumer','vm',14577,'0.9.0+g80ea029d5','2027-01-05 16:45:18.120153','2027-01-05 16:45:20.311926',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('afe085ff236540558726740a379a9389','t0123456789','consumer','consumer','vm',14860,'0.9.0+g80ea029d5','2027-01-05 16:45:28.585618','2027-01-05 16:45:29.177586',0,0,0.0,0.0,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1','shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('a0b69a3859da4b9c85df5bcd332a42fd','t0123456789','relay','relay','vm',14861,'0.9.0+g80ea029d5','2027-01-05 16:45:28.603457','2027-01-05 16:45:29.280269',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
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
INSERT INTO "senders" VALUES('t0123456789','order.Create',1,'(says no name)','2027-01-05 16:45:20.294634','2027-01-05 16:45:29.170290',2);
INSERT INTO "senders" VALUES('t0123456789','order.UpdateValue',1,'(says no name)','2027-01-05 16:45:20.294634','2027-01-05 16:45:20.294634',1);
INSERT INTO "senders" VALUES('t0123456789','order.Revise',1,'(says no name)','2027-01-05 16:45:29.170290','2027-01-05 16:45:29.170290',1);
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
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',5);
INSERT INTO "sqlite_sequence" VALUES('outbox',4);
COMMIT;
