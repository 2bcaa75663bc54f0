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
INSERT INTO "alembic_version_shop" VALUES('0001_cards');
CREATE TABLE audit (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	at DATETIME NOT NULL, 
	actor TEXT NOT NULL, 
	action TEXT NOT NULL, 
	parameters JSON NOT NULL
, os_user TEXT);
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-01 08:34:06.671055','root','migrate','{"from": [], "to": ["0001_cards", "c032"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-01 08:34:11.694443','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-01 08:35:15.454857','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "card"}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-01 08:35:24.472080','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "till"}','root');
CREATE TABLE balances (
	event_id CHAR(32) NOT NULL, 
	balance BIGINT NOT NULL, 
	CONSTRAINT pk_balances PRIMARY KEY (event_id)
);
INSERT INTO "balances" VALUES('f53a052120c24848ad0e97ab30e2c154',1);
INSERT INTO "balances" VALUES('83b3c93ca7744539bf3f6d08ff8369aa',3);
INSERT INTO "balances" VALUES('2bf44b3facfb4daf9febd6ce0f4d78e5',7);
CREATE TABLE cards (
	id BIGINT NOT NULL, 
	balance BIGINT NOT NULL, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_cards PRIMARY KEY (id), 
	CONSTRAINT ck_cards_version_is_positive CHECK (version > 0)
);
INSERT INTO "cards" VALUES(1,7,3);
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
INSERT INTO "inbox" VALUES('t0123456789','29a7032833814cdc94182257f66c480f','008b943846f9d5f20966ba12fd4de7752d3d6e2adfb993ab8ed88694a4b4e024','applied',1,'{"type": "card.ToppedUp", "body": "{\"event_id\":\"f53a0521-20c2-4848-ad0e-97ab30e2c154\",\"command_id\":\"29a70328-3381-4cdc-9418-2257f66c480f\",\"timestamp\":\"2027-01-01T08:34:38.471707+00:00\",\"card_id\":1,\"balance\":1}", "message_id": "f53a0521-20c2-4848-ad0e-97ab30e2c154", "correlation_id": "29a70328-3381-4cdc-9418-2257f66c480f", "timestamp": 1798792478, "headers": {"causation-id": "29a70328-3381-4cdc-9418-2257f66c480f", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:34:38.506277','card.TopUp','card','1');
INSERT INTO "inbox" VALUES('t0123456789','42cc9844400c8b94853f4fa9dddc0f01','ea379587ede2528058a9b96f894c5e88905c19030e05b556c0dc0ace33843ef8','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"15122355-f80b-480d-9137-816d5172fa87\",\"command_id\":\"42cc9844-400c-8b94-853f-4fa9dddc0f01\",\"timestamp\":\"2027-01-01T08:34:38.674465+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "15122355-f80b-480d-9137-816d5172fa87", "correlation_id": "29a70328-3381-4cdc-9418-2257f66c480f", "timestamp": 1798792478, "headers": {"causation-id": "42cc9844-400c-8b94-853f-4fa9dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "card", "follow_up_ids": ["6d769860-5266-839c-8430-2b6cdddc0f01"], "cause_id": "29a70328-3381-4cdc-9418-2257f66c480f"}','2027-01-01 08:34:38.674802','task.Charge','card','1');
INSERT INTO "inbox" VALUES('t0123456789','6d7698605266839c84302b6cdddc0f01','548b75ee63ec05afdc1071aae354c0eccbe5aef52b781585e90880c75dd98c7c','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"8cdb02eb-34fe-499e-bf9b-0c92e2ccdab6\",\"command_id\":\"6d769860-5266-839c-8430-2b6cdddc0f01\",\"timestamp\":\"2027-01-01T08:34:39.301378+00:00\",\"command_type\":\"till.Collect\"}", "message_id": "8cdb02eb-34fe-499e-bf9b-0c92e2ccdab6", "correlation_id": "29a70328-3381-4cdc-9418-2257f66c480f", "timestamp": 1798792479, "headers": {"causation-id": "6d769860-5266-839c-8430-2b6cdddc0f01", "schema-version": 1, "new-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "till", "private_events": [{"type": "till.Collected", "body": "{\"event_id\":\"026fb1d2-5abe-4e12-8c3b-3bc1c0877a03\",\"command_id\":\"6d769860-5266-839c-8430-2b6cdddc0f01\",\"timestamp\":\"2027-01-01T08:34:39.301019+00:00\",\"till_id\":1,\"cents\":1}", "message_id": "026fb1d2-5abe-4e12-8c3b-3bc1c0877a03", "correlation_id": "29a70328-3381-4cdc-9418-2257f66c480f", "timestamp": 1798792479, "headers": {"schema-version": 1, "aggregate-type": "till", "aggregate-id": "1", "aggregate-version": 1}}], "cause_id": "42cc9844-400c-8b94-853f-4fa9dddc0f01"}','2027-01-01 08:34:39.303498','till.Collect','till','1');
INSERT INTO "inbox" VALUES('t0123456789','1bc7d9a9e9a1406696afdee73066ece0','c8d1d441df468dcb8d1acb6908d1890f6b1d6b6e93a90d6162ddac5f97197c32','applied',1,'{"type": "card.ToppedUp", "body": "{\"event_id\":\"83b3c93c-a774-4539-bf3f-6d08ff8369aa\",\"command_id\":\"1bc7d9a9-e9a1-4066-96af-dee73066ece0\",\"timestamp\":\"2027-01-01T08:35:03.841192+00:00\",\"card_id\":1,\"balance\":3}", "message_id": "83b3c93c-a774-4539-bf3f-6d08ff8369aa", "correlation_id": "1bc7d9a9-e9a1-4066-96af-dee73066ece0", "timestamp": 1798792503, "headers": {"causation-id": "1bc7d9a9-e9a1-4066-96af-dee73066ece0", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-01 08:35:03.884872','card.TopUp','card','1');
INSERT INTO "inbox" VALUES('t0123456789','37a079b354d44182a89e53d4d5457174','e5747dbd6a4e6add2b093267a843d4299d96d199a2486dbb9388a57ddeedabbc','applied',1,'{"type": "card.ToppedUp", "body": "{\"event_id\":\"2bf44b3f-acfb-4daf-9feb-d6ce0f4d78e5\",\"command_id\":\"37a079b3-54d4-4182-a89e-53d4d5457174\",\"timestamp\":\"2027-01-01T08:35:03.862825+00:00\",\"card_id\":1,\"balance\":7}", "message_id": "2bf44b3f-acfb-4daf-9feb-d6ce0f4d78e5", "correlation_id": "37a079b3-54d4-4182-a89e-53d4d5457174", "timestamp": 1798792503, "headers": {"causation-id": "37a079b3-54d4-4182-a89e-53d4d5457174", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}, "events": []}','2027-01-01 08:35:03.884872','card.TopUp','card','1');
INSERT INTO "inbox" VALUES('t0123456789','6a7e130b28008b318d4cb510dddc0f01','b256e9216fc7961f6520df1eca031623fcfedd7f6e0e7451b843dd7b83eee3ea','retrying',1,NULL,'2027-01-01 08:35:03.884872','task.Charge','card','1');
INSERT INTO "inbox" VALUES('t0123456789','e3601ed2fc2c803faeaa0852dddc0f01','4be13ba14e357fd505d4c81f1d70f851bdb0e6f87575bd197e5c2aee7a1f789a','retrying',1,NULL,'2027-01-01 08:35:03.884872','task.Charge','card','1');
CREATE TABLE incoming_commands (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	type TEXT NOT NULL, 
	body TEXT NOT NULL, 
	headers TEXT, 
	sent_at DATETIME DEFAULT CURRENT_TIMESTAMP NOT NULL, 
	deliveries INTEGER DEFAULT '0' NOT NULL
);
INSERT INTO "incoming_commands" VALUES(4,'t0123456789','card.TopUp','{"command_id":"3549339f-9380-4586-b125-f5243029b479","timestamp":"2027-01-01T08:35:09.618277+00:00","card_id":1,"cents":8}','{"schema-version": 1}','2027-01-01 08:35:09',0);
INSERT INTO "incoming_commands" VALUES(5,'t0123456789','card.TopUp','{"command_id":"f3f1a924-dd6a-442b-87e2-7ca7b53c40ff","timestamp":"2027-01-01T08:35:09.626062+00:00","card_id":1,"cents":-1}','{"schema-version": 1}','2027-01-01 08:35:09',0);
INSERT INTO "incoming_commands" VALUES(6,'t0123456789','card.TopUp','{"command_id":"15c792bb-c35b-4387-aff5-94417ac266d5","timestamp":"2027-01-01T08:35:09.627118+00:00","card_id":1,"cents":16}','{"schema-version": 1}','2027-01-01 08:35:09',0);
INSERT INTO "incoming_commands" VALUES(7,'t0123456789','card.TopUp','{"command_id": "2cdca6f7-c382-4d73-ac78-b10c54d025fd", "card_id": 1, "cents": 32}','{"user-id": "ann"}','2027-01-01 08:35:10',0);
INSERT INTO "incoming_commands" VALUES(8,'t0123456789','card.TopUp','{"command_id": "2cdca6f7-c382-4d73-ac78-b10c54d025fd", "card_id": 1, "cents": 32}','{"user-id": "ann"}','2027-01-01 08:35:10',0);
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
INSERT INTO "outbox" VALUES(1,'t0123456789',NULL,'c3908a50d2908d798a3ac56ba51cdf5f','card.ToppedUp','{"event_id":"f53a0521-20c2-4848-ad0e-97ab30e2c154","command_id":"29a70328-3381-4cdc-9418-2257f66c480f","timestamp":"2027-01-01T08:34:38.471707+00:00","card_id":1,"balance":1}','f53a0521-20c2-4848-ad0e-97ab30e2c154','29a70328-3381-4cdc-9418-2257f66c480f',1798792478,'{"causation-id": "29a70328-3381-4cdc-9418-2257f66c480f", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(2,'t0123456789',NULL,'c3908a50d2908d798a3ac56ba51cdf5f','card.ToppedUp','{"event_id":"83b3c93c-a774-4539-bf3f-6d08ff8369aa","command_id":"1bc7d9a9-e9a1-4066-96af-dee73066ece0","timestamp":"2027-01-01T08:35:03.841192+00:00","card_id":1,"balance":3}','83b3c93c-a774-4539-bf3f-6d08ff8369aa','1bc7d9a9-e9a1-4066-96af-dee73066ece0',1798792503,'{"causation-id": "1bc7d9a9-e9a1-4066-96af-dee73066ece0", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(3,'t0123456789',NULL,'c3908a50d2908d798a3ac56ba51cdf5f','card.ToppedUp','{"event_id":"2bf44b3f-acfb-4daf-9feb-d6ce0f4d78e5","command_id":"37a079b3-54d4-4182-a89e-53d4d5457174","timestamp":"2027-01-01T08:35:03.862825+00:00","card_id":1,"balance":7}','2bf44b3f-acfb-4daf-9feb-d6ce0f4d78e5','37a079b3-54d4-4182-a89e-53d4d5457174',1798792503,'{"causation-id": "37a079b3-54d4-4182-a89e-53d4d5457174", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-01 08:34:11.810549');
CREATE TABLE outbox_routes (
	component TEXT NOT NULL, 
	type TEXT NOT NULL, 
	is_routed BOOLEAN NOT NULL, 
	returned BIGINT NOT NULL, 
	returned_since DATETIME, 
	returned_until DATETIME, 
	CONSTRAINT pk_outbox_routes PRIMARY KEY (component, type)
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
	hung_command CHAR(32), uses_token BOOLEAN, token TEXT, project_release TEXT, subscriptions JSON, command_type TEXT, aggregate_type TEXT, aggregate_id TEXT, hung_stack TEXT, tasks JSON, 
	CONSTRAINT pk_processes PRIMARY KEY (id)
);
INSERT INTO "processes" VALUES('4851fa9379ed40889ca65831938475aa','t0123456789','consumer','consumer','vm',10031,'0.7.0+g3563cb7dd','2027-01-01 08:34:35.466854','2027-01-01 08:34:39.850052',0,0,1.85930783225477347375e-01,7.42971916882081195865e-01,'[]',NULL,1,NULL,1,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('d302e42a0bcf432597dd9235507ffe50','t0123456789','tasks','tasks','vm',10032,'0.7.0+g3563cb7dd','2027-01-01 08:34:35.536534','2027-01-01 08:34:40.308591',0,0,5.17608624704598944965e-03,0.0,'[["active", 2.0119538639999064, 2.5947000040105195e-05]]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.1, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": 1798792478.718803}}');
INSERT INTO "processes" VALUES('442cd0d0298c4ac2bed75166fa6912e2','t0123456789','consumer','consumer','vm',10227,'0.7.0+g3563cb7dd','2027-01-01 08:34:59.825964','2027-01-01 08:35:04.140430',0,0,3.78103720992507275067e-01,6.34902050511556348411e-01,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1','shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
CREATE TABLE receipts (
	id INTEGER NOT NULL, 
	cents INTEGER NOT NULL, 
	CONSTRAINT pk_receipts PRIMARY KEY (id)
);
INSERT INTO "receipts" VALUES(1,1);
INSERT INTO "receipts" VALUES(2,2);
INSERT INTO "receipts" VALUES(3,4);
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
INSERT INTO "retries" VALUES(3,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2265333630316564322D666332632D383033662D616561612D303835326464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A33353A30332E3834313131332B30303A3030222C2263656E7473223A327D','{"type": "task.Charge", "message_id": "e3601ed2-fc2c-803f-aeaa-0852dddc0f01", "correlation_id": "1bc7d9a9-e9a1-4066-96af-dee73066ece0", "headers": {"retry-cause": "1bc7d9a9-e9a1-4066-96af-dee73066ece0", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','e3601ed2fc2c803faeaa0852dddc0f01',1,0,NULL,'task',NULL,1798792503829791,0,NULL,NULL,'task.Charge','2027-01-01 08:35:03.829791',NULL,NULL);
INSERT INTO "retries" VALUES(4,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2236613765313330622D323830302D386233312D386434632D623531306464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A33353A30332E3836323734362B30303A3030222C2263656E7473223A347D','{"type": "task.Charge", "message_id": "6a7e130b-2800-8b31-8d4c-b510dddc0f01", "correlation_id": "37a079b3-54d4-4182-a89e-53d4d5457174", "headers": {"retry-cause": "37a079b3-54d4-4182-a89e-53d4d5457174", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','6a7e130b28008b318d4cb510dddc0f01',1,0,NULL,'task',NULL,1798792503829791,0,NULL,NULL,'task.Charge','2027-01-01 08:35:03.829791',NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','card.TopUp',1,'database','2027-01-01 08:34:39.787152','2027-01-01 08:35:04.110296',3);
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
CREATE TABLE tills (
	id BIGINT NOT NULL, 
	cents BIGINT NOT NULL, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_tills PRIMARY KEY (id), 
	CONSTRAINT ck_tills_version_is_positive CHECK (version > 0)
);
INSERT INTO "tills" VALUES(1,1,1);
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
INSERT INTO "sqlite_sequence" VALUES('audit',4);
INSERT INTO "sqlite_sequence" VALUES('incoming_commands',8);
INSERT INTO "sqlite_sequence" VALUES('outbox',3);
INSERT INTO "sqlite_sequence" VALUES('retries',4);
COMMIT;
