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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-03 07:40:43.123775','root','migrate','{"from": [], "to": ["0001_cards", "c032"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-03 07:40:49.501651','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-03 07:41:37.975185','root','read','{"page": "show", "aggregate": "1", "aggregate_type": "card"}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-03 07:41:45.409129','root','read','{"page": "show", "aggregate": "1", "aggregate_type": "till"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-03 07:41:51.662210','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "card"}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2027-01-03 07:41:57.783161','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "till"}','root');
CREATE TABLE balances (
	event_id CHAR(32) NOT NULL, 
	balance BIGINT NOT NULL, 
	CONSTRAINT pk_balances PRIMARY KEY (event_id)
);
INSERT INTO "balances" VALUES('b94f3232238c48818a12094f4867dc5a',1);
INSERT INTO "balances" VALUES('ba0e3a288da343c099ee6cb5aefe57da',3);
INSERT INTO "balances" VALUES('eab63977c72f4e5893a5f20fe75cf875',7);
CREATE TABLE cards (
	id BIGINT NOT NULL, 
	balance BIGINT NOT NULL, 
	validity MICROSECONDS_INT NOT NULL, 
	details TEXT NOT NULL, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_cards PRIMARY KEY (id), 
	CONSTRAINT ck_cards_version_is_positive CHECK (version > 0)
);
INSERT INTO "cards" VALUES(1,7,604800000003,'{"1":[1,1.5,true,null,{"city":"Žilina"}],"2":[2,1.5,true,null,{"city":"Žilina"}],"4":[4,1.5,true,null,{"city":"Žilina"}]}',3);
CREATE TABLE copies (
	card_id BIGINT NOT NULL, 
	balance BIGINT NOT NULL, 
	CONSTRAINT pk_copies PRIMARY KEY (card_id)
);
INSERT INTO "copies" VALUES(1,7);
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
INSERT INTO "inbox" VALUES('t0123456789','58cf4100fe4b8eccbe4c3ff9dddc0f01','d2f29b0cfd7338ccdd4e1680c47f89434341c2bf188453f850c7cbfccd701c02','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"56709ec0-5b19-4388-ba8c-f9914337d732\",\"command_id\":\"58cf4100-fe4b-8ecc-be4c-3ff9dddc0f01\",\"timestamp\":\"2027-01-03T07:41:05.324839+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "56709ec0-5b19-4388-ba8c-f9914337d732", "correlation_id": "cced315f-a8ed-484f-8f79-fc7917297cff", "timestamp": 1798962065, "headers": {"causation-id": "58cf4100-fe4b-8ecc-be4c-3ff9dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "card", "follow_up_ids": ["0a522049-663c-826a-a497-b230dddc0f01"], "cause_id": "cced315f-a8ed-484f-8f79-fc7917297cff"}','2027-01-03 07:41:05.325107','task.Charge','card','1');
INSERT INTO "inbox" VALUES('t0123456789','cced315fa8ed484f8f79fc7917297cff','6cadeb7b7cb1c90f6298e07ff702eefda0ed5b20fff0f7d9ba479344a0022281','applied',1,'{"type": "card.ToppedUp", "body": "{\"event_id\":\"b94f3232-238c-4881-8a12-094f4867dc5a\",\"command_id\":\"cced315f-a8ed-484f-8f79-fc7917297cff\",\"timestamp\":\"2027-01-03T07:41:05.130720+00:00\",\"card_id\":1,\"balance\":1,\"extension\":\"P1DT0.000001S\",\"details\":{\"1\":[1,1.5,true,null,{\"city\":\"\u017dilina\"}]}}", "message_id": "b94f3232-238c-4881-8a12-094f4867dc5a", "correlation_id": "cced315f-a8ed-484f-8f79-fc7917297cff", "timestamp": 1798962065, "headers": {"causation-id": "cced315f-a8ed-484f-8f79-fc7917297cff", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:41:05.160349','card.TopUp','card','1');
INSERT INTO "inbox" VALUES('t0123456789','0a522049663c826aa497b230dddc0f01','163c704afe78a6be3de25feff67d58ce6e38e49e6ce7b7f154779bf20188922f','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"6bec1fb3-a0b7-4241-a06c-1bfb1c7c6a95\",\"command_id\":\"0a522049-663c-826a-a497-b230dddc0f01\",\"timestamp\":\"2027-01-03T07:41:05.484947+00:00\",\"command_type\":\"till.Collect\"}", "message_id": "6bec1fb3-a0b7-4241-a06c-1bfb1c7c6a95", "correlation_id": "cced315f-a8ed-484f-8f79-fc7917297cff", "timestamp": 1798962065, "headers": {"causation-id": "0a522049-663c-826a-a497-b230dddc0f01", "schema-version": 1, "new-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "till", "private_events": [{"type": "till.Collected", "body": "{\"event_id\":\"9a10185d-9c7d-42ae-b5e2-d98d869d995d\",\"command_id\":\"0a522049-663c-826a-a497-b230dddc0f01\",\"timestamp\":\"2027-01-03T07:41:05.484563+00:00\",\"till_id\":1,\"cents\":1}", "message_id": "9a10185d-9c7d-42ae-b5e2-d98d869d995d", "correlation_id": "cced315f-a8ed-484f-8f79-fc7917297cff", "timestamp": 1798962065, "headers": {"schema-version": 1, "aggregate-type": "till", "aggregate-id": "1", "aggregate-version": 1}}], "cause_id": "58cf4100-fe4b-8ecc-be4c-3ff9dddc0f01"}','2027-01-03 07:41:05.495091','till.Collect','till','1');
INSERT INTO "inbox" VALUES('t0123456789','7c200c01d63041af857f81cf3cf8ccf4','a9eb7021760ce618d44b38d237332c55bc45560d76388a2fa00c438a391366a4','applied',1,'{"type": "card.ToppedUp", "body": "{\"event_id\":\"ba0e3a28-8da3-43c0-99ee-6cb5aefe57da\",\"command_id\":\"7c200c01-d630-41af-857f-81cf3cf8ccf4\",\"timestamp\":\"2027-01-03T07:41:20.881674+00:00\",\"card_id\":1,\"balance\":3,\"extension\":\"P2DT0.000001S\",\"details\":{\"2\":[2,1.5,true,null,{\"city\":\"\u017dilina\"}]}}", "message_id": "ba0e3a28-8da3-43c0-99ee-6cb5aefe57da", "correlation_id": "7c200c01-d630-41af-857f-81cf3cf8ccf4", "timestamp": 1798962080, "headers": {"causation-id": "7c200c01-d630-41af-857f-81cf3cf8ccf4", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-03 07:41:20.930046','card.TopUp','card','1');
INSERT INTO "inbox" VALUES('t0123456789','d34093942e9342b88dddfc2818ca2855','63c0dba322122f2c470eec02e760a47e4efc99421d155911e0721d991a840b1c','applied',1,'{"type": "card.ToppedUp", "body": "{\"event_id\":\"eab63977-c72f-4e58-93a5-f20fe75cf875\",\"command_id\":\"d3409394-2e93-42b8-8ddd-fc2818ca2855\",\"timestamp\":\"2027-01-03T07:41:20.904540+00:00\",\"card_id\":1,\"balance\":7,\"extension\":\"P4DT0.000001S\",\"details\":{\"4\":[4,1.5,true,null,{\"city\":\"\u017dilina\"}]}}", "message_id": "eab63977-c72f-4e58-93a5-f20fe75cf875", "correlation_id": "d3409394-2e93-42b8-8ddd-fc2818ca2855", "timestamp": 1798962080, "headers": {"causation-id": "d3409394-2e93-42b8-8ddd-fc2818ca2855", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}, "events": []}','2027-01-03 07:41:20.930046','card.TopUp','card','1');
INSERT INTO "inbox" VALUES('t0123456789','e8105869018381399163a472dddc0f01','6bbed30a3f59b4f4139a3f155dcb18b7f431b68d17e4feceeabbcbf5c191b88c','retrying',1,NULL,'2027-01-03 07:41:20.930046','task.Charge','card','1');
INSERT INTO "inbox" VALUES('t0123456789','f094f86229ca818eb92c2626dddc0f01','651b0badf309dcb898d5ee6bb78970fe21ea1e1163fad51af4cfa5ad129d2b2b','retrying',1,NULL,'2027-01-03 07:41:20.930046','task.Charge','card','1');
CREATE TABLE incoming_commands (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	type TEXT NOT NULL, 
	body TEXT NOT NULL, 
	headers TEXT, 
	sent_at DATETIME DEFAULT CURRENT_TIMESTAMP NOT NULL, 
	deliveries INTEGER DEFAULT '0' NOT NULL
);
INSERT INTO "incoming_commands" VALUES(4,'t0123456789','card.TopUp','{"command_id":"427ee138-dc9d-471d-b2a3-540267736870","timestamp":"2027-01-03T07:41:26.939616+00:00","card_id":1,"cents":8,"extension":"P8DT0.000001S","details":{"8":[8,1.5,true,null,{"city":"Žilina"}]}}','{"schema-version": 1}','2027-01-03 07:41:26',0);
INSERT INTO "incoming_commands" VALUES(5,'t0123456789','card.TopUp','{"command_id":"6c4322e6-59bb-4e69-8535-431a38f633a0","timestamp":"2027-01-03T07:41:26.947959+00:00","card_id":1,"cents":-1,"extension":"-PT23H59M59.999999S","details":{"-1":[-1,1.5,true,null,{"city":"Žilina"}]}}','{"schema-version": 1}','2027-01-03 07:41:26',0);
INSERT INTO "incoming_commands" VALUES(6,'t0123456789','card.TopUp','{"command_id":"bb991774-cf5c-46c1-8596-6c90b8852b8b","timestamp":"2027-01-03T07:41:26.949474+00:00","card_id":1,"cents":16,"extension":"P16DT0.000001S","details":{"16":[16,1.5,true,null,{"city":"Žilina"}]}}','{"schema-version": 1}','2027-01-03 07:41:26',0);
INSERT INTO "incoming_commands" VALUES(7,'t0123456789','card.TopUp','{"command_id": "6b260b7c-0b34-4470-8e09-93898460ef14", "card_id": 1, "cents": 32, "extension": "P32DT0.000001S", "details": {"32": [32, 1.5, true, null, {"city": "\u017dilina"}]}}','{"user-id": "ann"}','2027-01-03 07:41:28',0);
INSERT INTO "incoming_commands" VALUES(8,'t0123456789','card.TopUp','{"command_id": "6b260b7c-0b34-4470-8e09-93898460ef14", "card_id": 1, "cents": 32, "extension": "P32DT0.000001S", "details": {"32": [32, 1.5, true, null, {"city": "\u017dilina"}]}}','{"user-id": "ann"}','2027-01-03 07:41:28',0);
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
INSERT INTO "outbox" VALUES(1,'t0123456789',NULL,'c3908a50d2908d798a3ac56ba51cdf5f','card.ToppedUp','{"event_id":"b94f3232-238c-4881-8a12-094f4867dc5a","command_id":"cced315f-a8ed-484f-8f79-fc7917297cff","timestamp":"2027-01-03T07:41:05.130720+00:00","card_id":1,"balance":1,"extension":"P1DT0.000001S","details":{"1":[1,1.5,true,null,{"city":"Žilina"}]}}','b94f3232-238c-4881-8a12-094f4867dc5a','cced315f-a8ed-484f-8f79-fc7917297cff',1798962065,'{"causation-id": "cced315f-a8ed-484f-8f79-fc7917297cff", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(2,'t0123456789',NULL,'c3908a50d2908d798a3ac56ba51cdf5f','card.ToppedUp','{"event_id":"ba0e3a28-8da3-43c0-99ee-6cb5aefe57da","command_id":"7c200c01-d630-41af-857f-81cf3cf8ccf4","timestamp":"2027-01-03T07:41:20.881674+00:00","card_id":1,"balance":3,"extension":"P2DT0.000001S","details":{"2":[2,1.5,true,null,{"city":"Žilina"}]}}','ba0e3a28-8da3-43c0-99ee-6cb5aefe57da','7c200c01-d630-41af-857f-81cf3cf8ccf4',1798962080,'{"causation-id": "7c200c01-d630-41af-857f-81cf3cf8ccf4", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(3,'t0123456789',NULL,'c3908a50d2908d798a3ac56ba51cdf5f','card.ToppedUp','{"event_id":"eab63977-c72f-4e58-93a5-f20fe75cf875","command_id":"d3409394-2e93-42b8-8ddd-fc2818ca2855","timestamp":"2027-01-03T07:41:20.904540+00:00","card_id":1,"balance":7,"extension":"P4DT0.000001S","details":{"4":[4,1.5,true,null,{"city":"Žilina"}]}}','eab63977-c72f-4e58-93a5-f20fe75cf875','d3409394-2e93-42b8-8ddd-fc2818ca2855',1798962080,'{"causation-id": "d3409394-2e93-42b8-8ddd-fc2818ca2855", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-03 07:40:49.608107');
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
INSERT INTO "processes" VALUES('2cf74c97fa0c4419b85e636f9382dd49','t0123456789','tasks','tasks','vm',4473,'0.8.0+g507c41b55','2027-01-03 07:41:03.787240','2027-01-03 07:41:06.353731',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.1, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": 1798962065.371664}}');
INSERT INTO "processes" VALUES('95c9c091da0d4fe185cfe35ef8f8d189','t0123456789','consumer','consumer','vm',4472,'0.8.0+g507c41b55','2027-01-03 07:41:03.784942','2027-01-03 07:41:05.886342',0,0,2.28298708937069966262e-01,6.32630008060366288979e-01,'[]',NULL,1,NULL,1,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('0389cd261eae480e803620c705e41906','t0123456789','consumer','consumer','vm',4552,'0.8.0+g507c41b55','2027-01-03 07:41:17.215325','2027-01-03 07:41:21.406853',0,0,5.36661326182713671606e-01,7.01296331006614259706e-01,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1','shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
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
INSERT INTO "retries" VALUES(3,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2266303934663836322D323963612D383138652D623932632D323632366464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A34313A32302E3838313630392B30303A3030222C2263656E7473223A322C22657874656E73696F6E223A2250324454302E30303030303153222C2264657461696C73223A7B2232223A5B322C312E352C747275652C6E756C6C2C7B2263697479223A22C5BD696C696E61227D5D7D7D','{"type": "task.Charge", "message_id": "f094f862-29ca-818e-b92c-2626dddc0f01", "correlation_id": "7c200c01-d630-41af-857f-81cf3cf8ccf4", "headers": {"retry-cause": "7c200c01-d630-41af-857f-81cf3cf8ccf4", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','f094f86229ca818eb92c2626dddc0f01',1,0,NULL,'task',NULL,1798962080868962,0,NULL,NULL,'task.Charge','2027-01-03 07:41:20.868962',NULL,NULL);
INSERT INTO "retries" VALUES(4,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2265383130353836392D303138332D383133392D393136332D613437326464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A34313A32302E3930343438352B30303A3030222C2263656E7473223A342C22657874656E73696F6E223A2250344454302E30303030303153222C2264657461696C73223A7B2234223A5B342C312E352C747275652C6E756C6C2C7B2263697479223A22C5BD696C696E61227D5D7D7D','{"type": "task.Charge", "message_id": "e8105869-0183-8139-9163-a472dddc0f01", "correlation_id": "d3409394-2e93-42b8-8ddd-fc2818ca2855", "headers": {"retry-cause": "d3409394-2e93-42b8-8ddd-fc2818ca2855", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','e8105869018381399163a472dddc0f01',1,0,NULL,'task',NULL,1798962080868962,0,NULL,NULL,'task.Charge','2027-01-03 07:41:20.868962',NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','card.TopUp',1,'database','2027-01-03 07:41:05.839956','2027-01-03 07:41:21.374188',3);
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
	extensions TEXT NOT NULL, 
	details TEXT, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_tills PRIMARY KEY (id), 
	CONSTRAINT ck_tills_version_is_positive CHECK (version > 0)
);
INSERT INTO "tills" VALUES(1,1,'["P1DT0.000001S"]','[{"1":[1,1.5,true,null,{"city":"Žilina"}]}]',1);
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
CREATE TRIGGER copy_balance AFTER UPDATE ON cards FOR EACH ROW BEGIN INSERT INTO copies VALUES (NEW.id, NEW.balance) ON CONFLICT (card_id) DO UPDATE SET balance = NEW.balance; END;
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',6);
INSERT INTO "sqlite_sequence" VALUES('incoming_commands',8);
INSERT INTO "sqlite_sequence" VALUES('outbox',3);
INSERT INTO "sqlite_sequence" VALUES('retries',4);
COMMIT;
