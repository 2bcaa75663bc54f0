BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c013');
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
);
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:42:09.176082','root','migrate','{"from": [], "to": ["0001_order", "c013"]}');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:42:09.973361','root','declare','{}');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:42:14.119427','root','migrate','{"from": ["0001_order", "c013"], "to": ["0002_orders_have_more_fields", "c013"]}');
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
INSERT INTO "inbox" VALUES('t0123456789','222f3582df6e4f17afbce4591b9cdfd8','51d57db0d882c8fb1b69f1c3f78e429b4330bb9235858fd0ad7d19aa14eff7c4','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"e3329ff3-3f14-403e-84ec-5a09d6303186\",\"command_id\":\"222f3582-df6e-4f17-afbc-e4591b9cdfd8\",\"timestamp\":\"2027-01-05T16:42:11.676624+00:00\",\"order_id\":\"515216b1-068d-469d-8721-b17c3bd36bdb\"}", "message_id": "e3329ff3-3f14-403e-84ec-5a09d6303186", "correlation_id": "222f3582-df6e-4f17-afbc-e4591b9cdfd8", "timestamp": 1799167331, "headers": {"causation-id": "222f3582-df6e-4f17-afbc-e4591b9cdfd8", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "515216b1-068d-469d-8721-b17c3bd36bdb", "aggregate-version": 1}}','2027-01-05 16:42:11.677347');
INSERT INTO "inbox" VALUES('t0123456789','e3cb32918c6c49c383fd5460cce5864d','4343f0472a641253d43415327dcf7a84251915b5bac37669ec5c4347b34191b5','applied',1,'{"type": "order.Updated", "body": "{\"event_id\":\"5c4102d3-3949-4657-9ffc-4ffc7eb63e90\",\"command_id\":\"e3cb3291-8c6c-49c3-83fd-5460cce5864d\",\"timestamp\":\"2027-01-05T16:42:11.682943+00:00\",\"order_id\":\"515216b1-068d-469d-8721-b17c3bd36bdb\",\"value\":\"older\"}", "message_id": "5c4102d3-3949-4657-9ffc-4ffc7eb63e90", "correlation_id": "e3cb3291-8c6c-49c3-83fd-5460cce5864d", "timestamp": 1799167331, "headers": {"causation-id": "e3cb3291-8c6c-49c3-83fd-5460cce5864d", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "515216b1-068d-469d-8721-b17c3bd36bdb", "aggregate-version": 2}}','2027-01-05 16:42:11.683681');
INSERT INTO "inbox" VALUES('t0123456789','b53e212be15a44e9b34bd06411c62fe8','1b0f274ea9bda1f9846e1db87f5342c2aeb263eaefb28fa9dbafe58dde14a721','applied',1,'{"type": "order.Created", "body": "{\"event_id\":\"7c7c9d7c-1ad4-466a-aa61-89dd2c218943\",\"command_id\":\"b53e212b-e15a-44e9-b34b-d06411c62fe8\",\"timestamp\":\"2027-01-05T16:42:15.614785+00:00\",\"order_id\":\"62ec6c57-839a-4bea-bb31-30f9ea384845\"}", "message_id": "7c7c9d7c-1ad4-466a-aa61-89dd2c218943", "correlation_id": "b53e212b-e15a-44e9-b34b-d06411c62fe8", "timestamp": 1799167335, "headers": {"causation-id": "b53e212b-e15a-44e9-b34b-d06411c62fe8", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "62ec6c57-839a-4bea-bb31-30f9ea384845", "aggregate-version": 1}}','2027-01-05 16:42:15.615426');
INSERT INTO "inbox" VALUES('t0123456789','0774c86ef44e45f29fe7b31d3281e27f','5ec0ab26be2a6fdbc3b91bd53a033de745889226b8eec80cb4dc7d9bcdd95b0b','applied',1,'{"type": "order.Revised", "body": "{\"event_id\":\"4ad50802-5459-47dd-a706-5b37fdfbdb08\",\"command_id\":\"0774c86e-f44e-45f2-9fe7-b31d3281e27f\",\"timestamp\":\"2027-01-05T16:42:15.630640+00:00\",\"order_id\":\"62ec6c57-839a-4bea-bb31-30f9ea384845\",\"total\":\"9007199254740993.10\",\"status\":\"paid\",\"address\":{\"city\":\"\u017dilina\",\"zip\":\"010 01\"},\"lines\":[{\"product\":\"tea\",\"price\":\"9007199254740993.60\"},{\"product\":\"coupon\",\"price\":\"-0.50\"}],\"paid_at\":\"2026-01-31T12:00:00.000001+00:00\"}", "message_id": "4ad50802-5459-47dd-a706-5b37fdfbdb08", "correlation_id": "0774c86e-f44e-45f2-9fe7-b31d3281e27f", "timestamp": 1799167335, "headers": {"causation-id": "0774c86e-f44e-45f2-9fe7-b31d3281e27f", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "62ec6c57-839a-4bea-bb31-30f9ea384845", "aggregate-version": 2}}','2027-01-05 16:42:15.636824');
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
);
CREATE TABLE orders (
	id CHAR(32) NOT NULL, 
	value TEXT, 
	version INTEGER NOT NULL, total BIGINT, status TEXT, address TEXT, lines TEXT, paid_at DATETIME, 
	CONSTRAINT pk_orders PRIMARY KEY (id), 
	CONSTRAINT ck_orders_version_is_positive CHECK (version > 0)
);
INSERT INTO "orders" VALUES('515216b1068d469d8721b17c3bd36bdb','older',2,NULL,NULL,NULL,NULL,NULL);
INSERT INTO "orders" VALUES('62ec6c57839a4beabb3130f9ea384845',NULL,2,900719925474099310,'paid','{"city":"Žilina","zip":"010 01"}','[{"product":"tea","price":"9007199254740993.60"},{"product":"coupon","price":"-0.50"}]','2026-01-31 12:00:00.000001');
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
, command_id CHAR(32), attempt INTEGER, sends INTEGER DEFAULT '0' NOT NULL, error TEXT, reason TEXT, line CHAR(32), place BIGINT, starts INTEGER DEFAULT '0' NOT NULL);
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
INSERT INTO "senders" VALUES('t0123456789','order.Create',1,'(says no name)','2027-01-05 16:42:12.161624','2027-01-05 16:42:16.082102',2);
INSERT INTO "senders" VALUES('t0123456789','order.UpdateValue',1,'(says no name)','2027-01-05 16:42:12.161624','2027-01-05 16:42:12.161624',1);
INSERT INTO "senders" VALUES('t0123456789','order.Revise',1,'(says no name)','2027-01-05 16:42:16.082102','2027-01-05 16:42:16.082102',1);
CREATE INDEX ix_inbox_recorded_at ON inbox (recorded_at);
CREATE INDEX ix_retries_component_due_at ON retries (component, due_at);
CREATE INDEX ix_dead_letters_command_id ON dead_letters (command_id);
CREATE INDEX ix_dead_letters_died_at ON dead_letters (died_at);
CREATE INDEX ix_retries_component_command_id ON retries (component, command_id);
CREATE INDEX ix_outbox_events ON outbox (component, id) WHERE reply_to IS NULL;
CREATE INDEX ix_outbox_replies ON outbox (component, id) WHERE reply_to IS NOT NULL;
CREATE INDEX ix_operations_component_id ON operations (component, id);
CREATE INDEX ix_dead_letters_component_fingerprint ON dead_letters (component, fingerprint);
CREATE INDEX ix_audit_component_id ON audit (component, id);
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
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',3);
INSERT INTO "sqlite_sequence" VALUES('outbox',4);
COMMIT;
