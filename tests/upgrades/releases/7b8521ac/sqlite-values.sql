BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c022');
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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:44:23.493598','root','migrate','{"from": [], "to": ["0001_order", "c022"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:44:27.603034','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:44:39.349666','root','migrate','{"from": ["0001_order", "c022"], "to": ["0002_orders_have_more_fields", "c022"]}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 16:44:44.936955','root','read','{"page": "show", "aggregate": "bafc808b-75bf-41a1-8744-df418e18bd64", "aggregate_type": "order"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-05 16:44:45.953837','root','read','{"page": "show", "aggregate": "4e26b356-2b52-4cbf-81da-0c83f42adfaf", "aggregate_type": "order"}','root');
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
INSERT INTO "inbox" VALUES('t0123456789','9dad527b55634ca2944ab13a5f8af62f','a8d811d7f60f5f44f4573a6c19e3bfef21d6b9fc63ed87f24e67b768bebf64c1','applied',1,'{"type": "order.Updated", "body": "{\"event_id\":\"145c23dd-f3de-449e-90ae-e1813440a3af\",\"command_id\":\"9dad527b-5563-4ca2-944a-b13a5f8af62f\",\"timestamp\":\"2027-01-05T16:44:34.570249+00:00\",\"order_id\":\"bafc808b-75bf-41a1-8744-df418e18bd64\",\"value\":\"older\"}", "message_id": "145c23dd-f3de-449e-90ae-e1813440a3af", "correlation_id": "9dad527b-5563-4ca2-944a-b13a5f8af62f", "timestamp": 1799167474, "headers": {"causation-id": "9dad527b-5563-4ca2-944a-b13a5f8af62f", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "bafc808b-75bf-41a1-8744-df418e18bd64", "aggregate-version": 2, "new-version": 2}}','2027-01-05 16:44:34.570804');
INSERT INTO "inbox" VALUES('t0123456789','e735dcf5916d47a3b2a1f584bab27a76','ba6264169c3b234178bccbb10aae479db7a20876692330ea8a6b5b7a1c456eed','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"b1a32a76-31d9-4b55-b176-2c8185aa4dd7\",\"command_id\":\"e735dcf5-916d-47a3-b2a1-f584bab27a76\",\"timestamp\":\"2027-01-05T16:44:34.570056+00:00\",\"order_id\":\"bafc808b-75bf-41a1-8744-df418e18bd64\"}", "message_id": "b1a32a76-31d9-4b55-b176-2c8185aa4dd7", "correlation_id": "e735dcf5-916d-47a3-b2a1-f584bab27a76", "timestamp": 1799167474, "headers": {"causation-id": "e735dcf5-916d-47a3-b2a1-f584bab27a76", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "bafc808b-75bf-41a1-8744-df418e18bd64", "aggregate-version": 1, "new-version": 1}}','2027-01-05 16:44:34.570804');
INSERT INTO "inbox" VALUES('t0123456789','518c3d7503a247f9b9bc20132d5ab232','ca183ccc84957c175e343e57fde62d5e7c292734ed84bce225bb0916b4644872','applied',1,'{"type": "order.Revised", "body": "{\"event_id\":\"dec1a6ea-9a42-431a-ab80-2026756d0035\",\"command_id\":\"518c3d75-03a2-47f9-b9bc-20132d5ab232\",\"timestamp\":\"2027-01-05T16:44:43.014030+00:00\",\"order_id\":\"4e26b356-2b52-4cbf-81da-0c83f42adfaf\",\"total\":\"9007199254740993.10\",\"status\":\"paid\",\"address\":{\"city\":\"\u017dilina\",\"zip\":\"010 01\"},\"lines\":[{\"product\":\"tea\",\"price\":\"9007199254740993.60\"},{\"product\":\"coupon\",\"price\":\"-0.50\"}],\"paid_at\":\"2026-01-31T12:00:00.000001+00:00\"}", "message_id": "dec1a6ea-9a42-431a-ab80-2026756d0035", "correlation_id": "518c3d75-03a2-47f9-b9bc-20132d5ab232", "timestamp": 1799167483, "headers": {"causation-id": "518c3d75-03a2-47f9-b9bc-20132d5ab232", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "4e26b356-2b52-4cbf-81da-0c83f42adfaf", "aggregate-version": 2, "new-version": 2}}','2027-01-05 16:44:43.015903');
INSERT INTO "inbox" VALUES('t0123456789','c462afdc921347eda315cf04f24f34cb','fb80cd2f9f6b3a3a5ecee37ecf9ef807ed8714c5cbcd6b6dcc6d0d78d4ee9b5a','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"9ec6d98a-1a47-46ff-9d03-b367d7638981\",\"command_id\":\"c462afdc-9213-47ed-a315-cf04f24f34cb\",\"timestamp\":\"2027-01-05T16:44:43.013727+00:00\",\"order_id\":\"4e26b356-2b52-4cbf-81da-0c83f42adfaf\"}", "message_id": "9ec6d98a-1a47-46ff-9d03-b367d7638981", "correlation_id": "c462afdc-9213-47ed-a315-cf04f24f34cb", "timestamp": 1799167483, "headers": {"causation-id": "c462afdc-9213-47ed-a315-cf04f24f34cb", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "4e26b356-2b52-4cbf-81da-0c83f42adfaf", "aggregate-version": 1, "new-version": 1}}','2027-01-05 16:44:43.015903');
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
INSERT INTO "orders" VALUES('bafc808b75bf41a18744df418e18bd64','older',2,0,'open',NULL,'[]',NULL);
INSERT INTO "orders" VALUES('4e26b3562b524cbf81da0c83f42adfaf',NULL,2,900719925474099310,'paid','{"city":"Žilina","zip":"010 01"}','[{"product":"tea","price":"9007199254740993.60"},{"product":"coupon","price":"-0.50"}]','2026-01-31 12:00:00.000001');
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
	hung_command CHAR(32), uses_token BOOLEAN, token TEXT, project_release TEXT, subscriptions JSON, command_type TEXT, aggregate_type TEXT, aggregate_id TEXT, hung_stack TEXT, 
	CONSTRAINT pk_processes PRIMARY KEY (id)
);
INSERT INTO "processes" VALUES('1b266a4cb75f4c1b834017e93d927360','t0123456789','relay','relay','vm',13432,'0.9.0+g80ea029d5','2027-01-05 16:44:34.287573','2027-01-05 16:44:35.242558',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL);
INSERT INTO "processes" VALUES('2d58c508102c4ee8b9c8dc4198882875','t0123456789','consumer','consumer','vm',13431,'0.9.0+g80ea029d5','2027-01-05 16:44:34.378398','2027-01-05 16:44:35.023107',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL);
INSERT INTO "processes" VALUES('923168b10fe74ffd9ae3d263e14aec73','t0123456789','relay','relay','vm',13564,'0.9.0+g80ea029d5','2027-01-05 16:44:42.676165','2027-01-05 16:44:43.600859',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL);
INSERT INTO "processes" VALUES('f9c58aece7c5495da6698ff1b8b8ffd5','t0123456789','consumer','consumer','vm',13563,'0.9.0+g80ea029d5','2027-01-05 16:44:42.863363','2027-01-05 16:44:43.458298',0,0,0.0,0.0,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1','shop unknown',NULL,NULL,NULL,NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','order.Create',1,'(says no name)','2027-01-05 16:44:35.002865','2027-01-05 16:44:43.447620',2);
INSERT INTO "senders" VALUES('t0123456789','order.UpdateValue',1,'(says no name)','2027-01-05 16:44:35.002865','2027-01-05 16:44:35.002865',1);
INSERT INTO "senders" VALUES('t0123456789','order.Revise',1,'(says no name)','2027-01-05 16:44:43.447620','2027-01-05 16:44:43.447620',1);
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
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',5);
INSERT INTO "sqlite_sequence" VALUES('outbox',4);
COMMIT;
