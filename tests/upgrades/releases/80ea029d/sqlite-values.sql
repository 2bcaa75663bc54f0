BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c034');
CREATE TABLE alembic_version_shop (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_shop_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version_shop" VALUES('0001_orders');
CREATE TABLE audit (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	at DATETIME NOT NULL, 
	actor TEXT NOT NULL, 
	action TEXT NOT NULL, 
	parameters JSON NOT NULL
, os_user TEXT);
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:57:03.644454','root','migrate','{"from": [], "to": ["0001_orders", "c034"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:57:06.046056','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:57:15.120840','root','read','{"page": "show", "aggregate": "7d2873f1-fff7-4dcd-9867-c40fff5842fd", "aggregate_type": "order"}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 16:57:17.568868','root','read','{"page": "show", "aggregate": "c6508114-ea71-420c-8ce1-ac36232913bf", "aggregate_type": "order"}','root');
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
INSERT INTO "inbox" VALUES('t0123456789','3892b114cfb94836a99cb10a185be802','75f13c0b6d29930089d4ce2b06fc072c841094a46e5f918c5e35315eb3818cc7','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"c14991f1-f72b-4811-82fe-f959687632e4\",\"command_id\":\"3892b114-cfb9-4836-a99c-b10a185be802\",\"timestamp\":\"2027-01-05T16:57:11.615347+00:00\",\"order_id\":\"c6508114-ea71-420c-8ce1-ac36232913bf\"}", "message_id": "c14991f1-f72b-4811-82fe-f959687632e4", "correlation_id": "3892b114-cfb9-4836-a99c-b10a185be802", "timestamp": 1799168231, "headers": {"causation-id": "3892b114-cfb9-4836-a99c-b10a185be802", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "c6508114-ea71-420c-8ce1-ac36232913bf", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:57:11.670241','order.Create','order','c6508114-ea71-420c-8ce1-ac36232913bf');
INSERT INTO "inbox" VALUES('t0123456789','466734d766c846bfa666b6c619aedf05','1449be024550d50060d71e33423fcfb217b2a95578290a92007100bf5b03945e','applied',1,'{"type": "order.Revised", "body": "{\"event_id\":\"3b547ea6-15cf-4dfc-b998-f525595014b4\",\"command_id\":\"466734d7-66c8-46bf-a666-b6c619aedf05\",\"timestamp\":\"2027-01-05T16:57:11.615976+00:00\",\"order_id\":\"c6508114-ea71-420c-8ce1-ac36232913bf\",\"total\":\"9007199254740993.10\",\"status\":\"paid\",\"address\":{\"city\":\"\u017dilina\",\"zip\":\"010 01\"},\"lines\":[{\"product\":\"tea\",\"price\":\"9007199254740993.60\"},{\"product\":\"coupon\",\"price\":\"-0.50\"}],\"paid_at\":\"2026-01-31T12:00:00.000001+00:00\"}", "message_id": "3b547ea6-15cf-4dfc-b998-f525595014b4", "correlation_id": "466734d7-66c8-46bf-a666-b6c619aedf05", "timestamp": 1799168231, "headers": {"causation-id": "466734d7-66c8-46bf-a666-b6c619aedf05", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "c6508114-ea71-420c-8ce1-ac36232913bf", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:57:11.670241','order.Revise','order','c6508114-ea71-420c-8ce1-ac36232913bf');
INSERT INTO "inbox" VALUES('t0123456789','57e2c2ef548d46db9a5b0f3b5281ff19','940399fe267aece023798e008addb1b886eb64485be8f82caf24ef5c9b75eee1','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"c01e1dfd-6099-4187-bae0-ea9da04cdace\",\"command_id\":\"57e2c2ef-548d-46db-9a5b-0f3b5281ff19\",\"timestamp\":\"2027-01-05T16:57:11.546885+00:00\",\"order_id\":\"7d2873f1-fff7-4dcd-9867-c40fff5842fd\"}", "message_id": "c01e1dfd-6099-4187-bae0-ea9da04cdace", "correlation_id": "57e2c2ef-548d-46db-9a5b-0f3b5281ff19", "timestamp": 1799168231, "headers": {"causation-id": "57e2c2ef-548d-46db-9a5b-0f3b5281ff19", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "7d2873f1-fff7-4dcd-9867-c40fff5842fd", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:57:11.670241','order.Create','order','7d2873f1-fff7-4dcd-9867-c40fff5842fd');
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
	total DECIMAL_INT(18,2) NOT NULL, 
	status TEXT NOT NULL, 
	address TEXT, 
	lines TEXT NOT NULL, 
	paid_at DATETIME, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_orders PRIMARY KEY (id), 
	CONSTRAINT ck_orders_version_is_positive CHECK (version > 0)
);
INSERT INTO "orders" VALUES('7d2873f1fff74dcd9867c40fff5842fd',NULL,0,'open',NULL,'[]',NULL,1);
INSERT INTO "orders" VALUES('c6508114ea71420c8ce1ac36232913bf',NULL,900719925474099310,'paid','{"city":"Žilina","zip":"010 01"}','[{"product":"tea","price":"9007199254740993.60"},{"product":"coupon","price":"-0.50"}]','2026-01-31 12:00:00.000001',2);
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
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-05 16:57:06.158471');
CREATE TABLE outbox_publications (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	exchange TEXT NOT NULL, 
	routing_key TEXT NOT NULL, 
	mandatory BOOLEAN NOT NULL, 
	properties JSON NOT NULL, 
	body BLOB NOT NULL, 
	is_json BOOLEAN NOT NULL, 
	aggregate_type TEXT NOT NULL, 
	aggregate_id TEXT NOT NULL, 
	command_id CHAR(32) NOT NULL, 
	stored_at DATETIME NOT NULL, 
	obstacle TEXT
);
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
INSERT INTO "processes" VALUES('84bff5a55f6b4b679043ac0ba5439864','t0123456789','consumer','consumer','vm',30991,'0.9.0+g80ea029d5','2027-01-05 16:57:10.395041','2027-01-05 16:57:12.366800',0,0,3.46472018145253690679e-01,8.73052123446498296033e-01,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1','shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('02c965d75f7944d59509379056de2eef','t0123456789','relay','relay','vm',30993,'0.9.0+g80ea029d5','2027-01-05 16:57:10.594895','2027-01-05 16:57:12.591234',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
CREATE TABLE remembered_migrations (
	version_table TEXT NOT NULL, 
	revision TEXT NOT NULL, 
	CONSTRAINT pk_remembered_migrations PRIMARY KEY (version_table, revision)
);
INSERT INTO "remembered_migrations" VALUES('alembic_version_shop','0001_orders');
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
INSERT INTO "senders" VALUES('t0123456789','order.Create',1,'(says no name)','2027-01-05 16:57:12.317908','2027-01-05 16:57:12.317908',2);
INSERT INTO "senders" VALUES('t0123456789','order.Revise',1,'(says no name)','2027-01-05 16:57:12.317908','2027-01-05 16:57:12.317908',1);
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
CREATE INDEX ix_outbox_publications_order ON outbox_publications (component, exchange, id);
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',4);
INSERT INTO "sqlite_sequence" VALUES('outbox',3);
COMMIT;
