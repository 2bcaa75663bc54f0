BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c016');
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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:42:45.512639','root','migrate','{"from": [], "to": ["0001_order", "c016"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:42:46.725286','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:42:53.224960','root','migrate','{"from": ["0001_order", "c016"], "to": ["0002_orders_have_more_fields", "c016"]}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 16:43:02.137515','root','read','{"page": "show", "aggregate": "c0c9b8b4-2043-404f-9549-8fdff9fa09ff"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-05 16:43:07.384065','root','read','{"page": "show", "aggregate": "ecc8c608-1390-464a-8ce4-a2179855117a"}','root');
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
CREATE TABLE entities (
	id CHAR(32) NOT NULL, 
	value TEXT, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_entities PRIMARY KEY (id), 
	CONSTRAINT ck_entities_version_is_positive CHECK (version > 0)
);
CREATE TABLE inbox (
	component TEXT NOT NULL, 
	command_id CHAR(32) NOT NULL, 
	digest TEXT NOT NULL, 
	status TEXT NOT NULL, 
	attempt INTEGER NOT NULL, 
	outcome JSON, 
	recorded_at DATETIME NOT NULL, 
	CONSTRAINT pk_inbox PRIMARY KEY (component, command_id), 
	CONSTRAINT ck_inbox_status CHECK (status IN ('applied', 'rejected', 'failed', 'retrying'))
);
INSERT INTO "inbox" VALUES('t0123456789','4e9b369784014c0f8d5af6ec694415f9','da0896b8dc07ac1309dd5a888b5ffc816ae03e1e7bc685c931a1fbce5c07fc7e','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"bffb5ea7-8e8a-41eb-af56-33ee825a268f\",\"command_id\":\"4e9b3697-8401-4c0f-8d5a-f6ec694415f9\",\"timestamp\":\"2027-01-05T16:42:49.484975+00:00\",\"order_id\":\"c0c9b8b4-2043-404f-9549-8fdff9fa09ff\"}", "message_id": "bffb5ea7-8e8a-41eb-af56-33ee825a268f", "correlation_id": "4e9b3697-8401-4c0f-8d5a-f6ec694415f9", "timestamp": 1799167369, "headers": {"causation-id": "4e9b3697-8401-4c0f-8d5a-f6ec694415f9", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "c0c9b8b4-2043-404f-9549-8fdff9fa09ff", "aggregate-version": 1, "new-version": 1}}','2027-01-05 16:42:49.485770');
INSERT INTO "inbox" VALUES('t0123456789','928fc36416a54d519c3028d9db58e464','b176033777ed59e1139333f30412940ebcb88999f61e1b7bbc61414ed8ffd151','applied',1,'{"type": "order.Updated", "body": "{\"event_id\":\"b09adfc4-4848-4dad-b951-3edc5685d1f7\",\"command_id\":\"928fc364-16a5-4d51-9c30-28d9db58e464\",\"timestamp\":\"2027-01-05T16:42:49.485158+00:00\",\"order_id\":\"c0c9b8b4-2043-404f-9549-8fdff9fa09ff\",\"value\":\"older\"}", "message_id": "b09adfc4-4848-4dad-b951-3edc5685d1f7", "correlation_id": "928fc364-16a5-4d51-9c30-28d9db58e464", "timestamp": 1799167369, "headers": {"causation-id": "928fc364-16a5-4d51-9c30-28d9db58e464", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "c0c9b8b4-2043-404f-9549-8fdff9fa09ff", "aggregate-version": 2, "new-version": 2}}','2027-01-05 16:42:49.485770');
INSERT INTO "inbox" VALUES('t0123456789','14f813c79c95413d8c1161fcb3a54cb7','518df42bda025d90d6f50a269cacde02c90c566674330bf6e0f5672157413119','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"a5e79db2-4acc-4c57-aa8b-bc60d54297cd\",\"command_id\":\"14f813c7-9c95-413d-8c11-61fcb3a54cb7\",\"timestamp\":\"2027-01-05T16:42:57.034872+00:00\",\"order_id\":\"ecc8c608-1390-464a-8ce4-a2179855117a\"}", "message_id": "a5e79db2-4acc-4c57-aa8b-bc60d54297cd", "correlation_id": "14f813c7-9c95-413d-8c11-61fcb3a54cb7", "timestamp": 1799167377, "headers": {"causation-id": "14f813c7-9c95-413d-8c11-61fcb3a54cb7", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "ecc8c608-1390-464a-8ce4-a2179855117a", "aggregate-version": 1, "new-version": 1}}','2027-01-05 16:42:57.035970');
INSERT INTO "inbox" VALUES('t0123456789','6f133d4f43e447c8ba2c67ca4f97a6f2','9180bd8dbb56e6ecd6688fc873a5979238f05273e157bb2068de7612a08afde8','applied',1,'{"type": "order.Revised", "body": "{\"event_id\":\"60724cf2-2a9e-41b1-8dce-06b6b9afb721\",\"command_id\":\"6f133d4f-43e4-47c8-ba2c-67ca4f97a6f2\",\"timestamp\":\"2027-01-05T16:42:57.035082+00:00\",\"order_id\":\"ecc8c608-1390-464a-8ce4-a2179855117a\",\"total\":\"9007199254740993.10\",\"status\":\"paid\",\"address\":{\"city\":\"\u017dilina\",\"zip\":\"010 01\"},\"lines\":[{\"product\":\"tea\",\"price\":\"9007199254740993.60\"},{\"product\":\"coupon\",\"price\":\"-0.50\"}],\"paid_at\":\"2026-01-31T12:00:00.000001+00:00\"}", "message_id": "60724cf2-2a9e-41b1-8dce-06b6b9afb721", "correlation_id": "6f133d4f-43e4-47c8-ba2c-67ca4f97a6f2", "timestamp": 1799167377, "headers": {"causation-id": "6f133d4f-43e4-47c8-ba2c-67ca4f97a6f2", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "ecc8c608-1390-464a-8ce4-a2179855117a", "aggregate-version": 2, "new-version": 2}}','2027-01-05 16:42:57.035970');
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
	version INTEGER NOT NULL, total BIGINT DEFAULT '0' NOT NULL, status TEXT DEFAULT 'open' NOT NULL, address TEXT, lines TEXT DEFAULT '[]' NOT NULL, paid_at DATETIME, 
	CONSTRAINT pk_orders PRIMARY KEY (id), 
	CONSTRAINT ck_orders_version_is_positive CHECK (version > 0)
);
INSERT INTO "orders" VALUES('c0c9b8b42043404f95498fdff9fa09ff','older',2,0,'open',NULL,'[]',NULL);
INSERT INTO "orders" VALUES('ecc8c6081390464a8ce4a2179855117a',NULL,2,900719925474099310,'paid','{"city":"Žilina","zip":"010 01"}','[{"product":"tea","price":"9007199254740993.60"},{"product":"coupon","price":"-0.50"}]','2026-01-31 12:00:00.000001');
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
	hung_command CHAR(32), 
	CONSTRAINT pk_processes PRIMARY KEY (id)
);
INSERT INTO "processes" VALUES('52f2bc6b85c64ed4b2398429e4bad90b','t0123456789','consumer','consumer','vm',10927,'0.9.0+g80ea029d5','2027-01-05 16:42:49.334508','2027-01-05 16:42:49.892059',0,0,0.0,0.0,'[]',NULL,1,NULL);
INSERT INTO "processes" VALUES('8d4627f8b26e406a937e9b500a983373','t0123456789','relay','relay','vm',10928,'0.9.0+g80ea029d5','2027-01-05 16:42:49.534878','2027-01-05 16:42:50.011893',0,0,0.0,0.0,'[]',NULL,1,NULL);
INSERT INTO "processes" VALUES('b51f0d24435942e79552e6a37d657fc2','t0123456789','relay','relay','vm',11078,'0.9.0+g80ea029d5','2027-01-05 16:42:56.641807','2027-01-05 16:42:57.697028',0,0,0.0,0.0,'[]',NULL,1,NULL);
INSERT INTO "processes" VALUES('a0277db4a5b5490a918f22603901924c','t0123456789','consumer','consumer','vm',11073,'0.9.0+g80ea029d5','2027-01-05 16:42:56.868106','2027-01-05 16:42:57.460962',0,0,0.0,0.0,'[]',NULL,1,NULL);
CREATE TABLE removed (
	component TEXT NOT NULL, 
	aggregate_type TEXT NOT NULL, 
	aggregate_id CHAR(32) NOT NULL, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_removed PRIMARY KEY (component, aggregate_type, aggregate_id)
);
CREATE TABLE retries (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	due_at DATETIME NOT NULL, 
	body BLOB NOT NULL, 
	properties JSON NOT NULL
, command_id CHAR(32), attempt INTEGER, sends INTEGER DEFAULT '0' NOT NULL, error TEXT, reason TEXT, line CHAR(32), place BIGINT, starts INTEGER DEFAULT '0' NOT NULL, askers JSON, joins CHAR(32));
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
INSERT INTO "senders" VALUES('t0123456789','order.Create',1,'(says no name)','2027-01-05 16:42:49.881323','2027-01-05 16:42:57.420161',2);
INSERT INTO "senders" VALUES('t0123456789','order.UpdateValue',1,'(says no name)','2027-01-05 16:42:49.881323','2027-01-05 16:42:49.881323',1);
INSERT INTO "senders" VALUES('t0123456789','order.Revise',1,'(says no name)','2027-01-05 16:42:57.420161','2027-01-05 16:42:57.420161',1);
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
CREATE INDEX ix_retries_lines ON retries (component, line) WHERE line IS NOT NULL;
CREATE INDEX ix_retries_sent ON retries (component) WHERE sends > 0;
CREATE INDEX ix_processes_component ON processes (component);
CREATE INDEX ix_retries_joins ON retries (component, joins) WHERE joins IS NOT NULL;
CREATE INDEX ix_operations_snapshots ON operations (component) WHERE snapshot IS NOT NULL;
CREATE INDEX ix_retries_due ON retries (component, due_at, id);
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',5);
INSERT INTO "sqlite_sequence" VALUES('outbox',4);
COMMIT;
