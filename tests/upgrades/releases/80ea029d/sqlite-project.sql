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
INSERT INTO "alembic_version_shop" VALUES('0001_cards');
CREATE TABLE audit (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	at DATETIME NOT NULL, 
	actor TEXT NOT NULL, 
	action TEXT NOT NULL, 
	parameters JSON NOT NULL
, os_user TEXT);
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:57:48.054946','root','migrate','{"from": [], "to": ["0001_cards", "c034"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:57:51.152172','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:58:15.828170','root','read','{"page": "show", "aggregate": "1", "aggregate_type": "card"}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 16:58:18.404076','root','read','{"page": "show", "aggregate": "1", "aggregate_type": "till"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-05 16:58:19.227660','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "card"}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2027-01-05 16:58:19.933244','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "till"}','root');
CREATE TABLE balances (
	event_id CHAR(32) NOT NULL, 
	balance BIGINT NOT NULL, 
	CONSTRAINT pk_balances PRIMARY KEY (event_id)
);
INSERT INTO "balances" VALUES('33d8773bf97b4285b9e700779d37ab93',1);
INSERT INTO "balances" VALUES('24fdb966f91045b89571d75cd3e9da97',3);
INSERT INTO "balances" VALUES('01f55a17aa784978938513bffd474871',7);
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
INSERT INTO "inbox" VALUES('t0123456789','d29d82425e0742fb9daa9a52c6843121','6ac6de2ab5541f8cc29de5ddc6060f13ba4aa59b5886fba1455512494f2b0f96','applied',1,'{"type": "card.ToppedUp", "body": "{\"event_id\":\"33d8773b-f97b-4285-b9e7-00779d37ab93\",\"command_id\":\"d29d8242-5e07-42fb-9daa-9a52c6843121\",\"timestamp\":\"2027-01-05T16:58:00.323562+00:00\",\"card_id\":1,\"balance\":1,\"extension\":\"P1DT0.000001S\",\"details\":{\"1\":[1,1.5,true,null,{\"city\":\"\u017dilina\"}]}}", "message_id": "33d8773b-f97b-4285-b9e7-00779d37ab93", "correlation_id": "d29d8242-5e07-42fb-9daa-9a52c6843121", "timestamp": 1799168280, "headers": {"causation-id": "d29d8242-5e07-42fb-9daa-9a52c6843121", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:58:00.369949','card.TopUp','card','1');
INSERT INTO "inbox" VALUES('t0123456789','e75c5dd45e75851d9d0286dadddc0f01','b1a071e08c36615910086d21106119e4be4cbdec50853cc87fcbafad14b1f82c','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"d7adad16-f0bd-4753-be24-3c0982f90e61\",\"command_id\":\"e75c5dd4-5e75-851d-9d02-86dadddc0f01\",\"timestamp\":\"2027-01-05T16:58:00.584155+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "d7adad16-f0bd-4753-be24-3c0982f90e61", "correlation_id": "d29d8242-5e07-42fb-9daa-9a52c6843121", "timestamp": 1799168280, "headers": {"causation-id": "e75c5dd4-5e75-851d-9d02-86dadddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "card", "follow_up_ids": ["83a12edf-2226-8bc8-813f-a0d2dddc0f01"], "cause_id": "d29d8242-5e07-42fb-9daa-9a52c6843121"}','2027-01-05 16:58:00.584373','task.Charge','card','1');
INSERT INTO "inbox" VALUES('t0123456789','83a12edf22268bc8813fa0d2dddc0f01','2b083e3b32881ab39306a55b1d8dc266deaeaaf950c97cc05358aeaf9425ece6','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"ac77c905-4d72-4cfc-a90a-19201e70f221\",\"command_id\":\"83a12edf-2226-8bc8-813f-a0d2dddc0f01\",\"timestamp\":\"2027-01-05T16:58:01.150562+00:00\",\"command_type\":\"till.Collect\"}", "message_id": "ac77c905-4d72-4cfc-a90a-19201e70f221", "correlation_id": "d29d8242-5e07-42fb-9daa-9a52c6843121", "timestamp": 1799168281, "headers": {"causation-id": "83a12edf-2226-8bc8-813f-a0d2dddc0f01", "schema-version": 1, "new-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "till", "private_events": [{"type": "till.Collected", "body": "{\"event_id\":\"e7553d39-ddc2-48fe-b806-66413365dab7\",\"command_id\":\"83a12edf-2226-8bc8-813f-a0d2dddc0f01\",\"timestamp\":\"2027-01-05T16:58:01.150048+00:00\",\"till_id\":1,\"cents\":1}", "message_id": "e7553d39-ddc2-48fe-b806-66413365dab7", "correlation_id": "d29d8242-5e07-42fb-9daa-9a52c6843121", "timestamp": 1799168281, "headers": {"schema-version": 1, "aggregate-type": "till", "aggregate-id": "1", "aggregate-version": 1}}], "cause_id": "e75c5dd4-5e75-851d-9d02-86dadddc0f01"}','2027-01-05 16:58:01.152333','till.Collect','till','1');
INSERT INTO "inbox" VALUES('t0123456789','0dccd6d989d78d558397faeddddc0f01','b00e33b2900b7c0a30124d610719bb2be1310e78b1dcf9ad793e18a4611695d2','retrying',1,NULL,'2027-01-05 16:58:12.016271','task.Charge','card','1');
INSERT INTO "inbox" VALUES('t0123456789','2a57ca0e4503408db83430d190253f87','a7e2364cd07015d191b1c4b5b3663860b8ae7cb5a7bd3313316e41a96358e04c','applied',1,'{"type": "card.ToppedUp", "body": "{\"event_id\":\"01f55a17-aa78-4978-9385-13bffd474871\",\"command_id\":\"2a57ca0e-4503-408d-b834-30d190253f87\",\"timestamp\":\"2027-01-05T16:58:11.967407+00:00\",\"card_id\":1,\"balance\":7,\"extension\":\"P4DT0.000001S\",\"details\":{\"4\":[4,1.5,true,null,{\"city\":\"\u017dilina\"}]}}", "message_id": "01f55a17-aa78-4978-9385-13bffd474871", "correlation_id": "2a57ca0e-4503-408d-b834-30d190253f87", "timestamp": 1799168291, "headers": {"causation-id": "2a57ca0e-4503-408d-b834-30d190253f87", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}, "events": []}','2027-01-05 16:58:12.016271','card.TopUp','card','1');
INSERT INTO "inbox" VALUES('t0123456789','2ca82f6456c74de389f135741d86e781','a082198ee3238a7c0d4b2b031b655840efaa6f7239445de1466b85b761554f48','applied',1,'{"type": "card.ToppedUp", "body": "{\"event_id\":\"24fdb966-f910-45b8-9571-d75cd3e9da97\",\"command_id\":\"2ca82f64-56c7-4de3-89f1-35741d86e781\",\"timestamp\":\"2027-01-05T16:58:11.935406+00:00\",\"card_id\":1,\"balance\":3,\"extension\":\"P2DT0.000001S\",\"details\":{\"2\":[2,1.5,true,null,{\"city\":\"\u017dilina\"}]}}", "message_id": "24fdb966-f910-45b8-9571-d75cd3e9da97", "correlation_id": "2ca82f64-56c7-4de3-89f1-35741d86e781", "timestamp": 1799168291, "headers": {"causation-id": "2ca82f64-56c7-4de3-89f1-35741d86e781", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:58:12.016271','card.TopUp','card','1');
INSERT INTO "inbox" VALUES('t0123456789','fe3603b0d9c58ccabfc801c7dddc0f01','cc35873ce47c6b601c3c3edfec3800505c731bf217df80fe6fdc050b8cceb4b4','retrying',1,NULL,'2027-01-05 16:58:12.016271','task.Charge','card','1');
CREATE TABLE incoming_commands (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	type TEXT NOT NULL, 
	body TEXT NOT NULL, 
	headers TEXT, 
	sent_at DATETIME DEFAULT CURRENT_TIMESTAMP NOT NULL, 
	deliveries INTEGER DEFAULT '0' NOT NULL
);
INSERT INTO "incoming_commands" VALUES(4,'t0123456789','card.TopUp','{"command_id":"f75faa97-100e-4c17-8859-2641feeff897","timestamp":"2027-01-05T16:58:13.369304+00:00","card_id":1,"cents":8,"extension":"P8DT0.000001S","details":{"8":[8,1.5,true,null,{"city":"Žilina"}]}}','{"schema-version": 1}','2027-01-05 16:58:13',0);
INSERT INTO "incoming_commands" VALUES(5,'t0123456789','card.TopUp','{"command_id":"6297cc19-2537-4d32-a12e-7f33778f710f","timestamp":"2027-01-05T16:58:13.375268+00:00","card_id":1,"cents":-1,"extension":"-PT23H59M59.999999S","details":{"-1":[-1,1.5,true,null,{"city":"Žilina"}]}}','{"schema-version": 1}','2027-01-05 16:58:13',0);
INSERT INTO "incoming_commands" VALUES(6,'t0123456789','card.TopUp','{"command_id":"71c0b1aa-3180-4955-943e-f48f9a2e92ed","timestamp":"2027-01-05T16:58:13.377368+00:00","card_id":1,"cents":16,"extension":"P16DT0.000001S","details":{"16":[16,1.5,true,null,{"city":"Žilina"}]}}','{"schema-version": 1}','2027-01-05 16:58:13',0);
INSERT INTO "incoming_commands" VALUES(7,'t0123456789','card.TopUp','{"command_id": "0905d44c-6104-47fc-8ae2-2a13e6bd2f8c", "card_id": 1, "cents": 32, "extension": "P32DT0.000001S", "details": {"32": [32, 1.5, true, null, {"city": "\u017dilina"}]}}','{"user-id": "ann"}','2027-01-05 16:58:13',0);
INSERT INTO "incoming_commands" VALUES(8,'t0123456789','card.TopUp','{"command_id": "0905d44c-6104-47fc-8ae2-2a13e6bd2f8c", "card_id": 1, "cents": 32, "extension": "P32DT0.000001S", "details": {"32": [32, 1.5, true, null, {"city": "\u017dilina"}]}}','{"user-id": "ann"}','2027-01-05 16:58:13',0);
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
INSERT INTO "outbox" VALUES(1,'t0123456789',NULL,'c3908a50d2908d798a3ac56ba51cdf5f','card.ToppedUp','{"event_id":"33d8773b-f97b-4285-b9e7-00779d37ab93","command_id":"d29d8242-5e07-42fb-9daa-9a52c6843121","timestamp":"2027-01-05T16:58:00.323562+00:00","card_id":1,"balance":1,"extension":"P1DT0.000001S","details":{"1":[1,1.5,true,null,{"city":"Žilina"}]}}','33d8773b-f97b-4285-b9e7-00779d37ab93','d29d8242-5e07-42fb-9daa-9a52c6843121',1799168280,'{"causation-id": "d29d8242-5e07-42fb-9daa-9a52c6843121", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(2,'t0123456789',NULL,'c3908a50d2908d798a3ac56ba51cdf5f','card.ToppedUp','{"event_id":"24fdb966-f910-45b8-9571-d75cd3e9da97","command_id":"2ca82f64-56c7-4de3-89f1-35741d86e781","timestamp":"2027-01-05T16:58:11.935406+00:00","card_id":1,"balance":3,"extension":"P2DT0.000001S","details":{"2":[2,1.5,true,null,{"city":"Žilina"}]}}','24fdb966-f910-45b8-9571-d75cd3e9da97','2ca82f64-56c7-4de3-89f1-35741d86e781',1799168291,'{"causation-id": "2ca82f64-56c7-4de3-89f1-35741d86e781", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(3,'t0123456789',NULL,'c3908a50d2908d798a3ac56ba51cdf5f','card.ToppedUp','{"event_id":"01f55a17-aa78-4978-9385-13bffd474871","command_id":"2a57ca0e-4503-408d-b834-30d190253f87","timestamp":"2027-01-05T16:58:11.967407+00:00","card_id":1,"balance":7,"extension":"P4DT0.000001S","details":{"4":[4,1.5,true,null,{"city":"Žilina"}]}}','01f55a17-aa78-4978-9385-13bffd474871','2a57ca0e-4503-408d-b834-30d190253f87',1799168291,'{"causation-id": "2a57ca0e-4503-408d-b834-30d190253f87", "schema-version": 1, "aggregate-type": "card", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-05 16:57:51.266859');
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
INSERT INTO "processes" VALUES('59657872163b41c184b653f1dd160212','t0123456789','consumer','consumer','vm',31970,'0.9.0+g80ea029d5','2027-01-05 16:57:57.502510','2027-01-05 16:58:01.498536',0,0,2.78593688114320392479e-01,7.99479166746822178524e-01,'[]',NULL,1,NULL,1,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('4033a80476cb4cde8809b6e207d06304','t0123456789','tasks','tasks','vm',31972,'0.9.0+g80ea029d5','2027-01-05 16:57:57.899600','2027-01-05 16:58:01.639171',0,0,8.50356096677630859947e-03,0.0,'[]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.1, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": 1799168280.656549}}');
INSERT INTO "processes" VALUES('3d5a1bf50caa42b3b62bce441344234d','t0123456789','consumer','consumer','vm',32086,'0.9.0+g80ea029d5','2027-01-05 16:58:07.584379','2027-01-05 16:58:12.190153',0,0,7.57448336567942304142e-01,7.93610816600973767442e-01,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1','shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
CREATE TABLE receipts (
	id INTEGER NOT NULL, 
	cents INTEGER NOT NULL, 
	CONSTRAINT pk_receipts PRIMARY KEY (id)
);
INSERT INTO "receipts" VALUES(1,1);
INSERT INTO "receipts" VALUES(2,2);
INSERT INTO "receipts" VALUES(3,4);
CREATE TABLE remembered_migrations (
	version_table TEXT NOT NULL, 
	revision TEXT NOT NULL, 
	CONSTRAINT pk_remembered_migrations PRIMARY KEY (version_table, revision)
);
INSERT INTO "remembered_migrations" VALUES('alembic_version_shop','0001_cards');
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
INSERT INTO "retries" VALUES(3,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2230646363643664392D383964372D386435352D383339372D666165646464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35383A31312E3933323134392B30303A3030222C2263656E7473223A322C22657874656E73696F6E223A2250324454302E30303030303153222C2264657461696C73223A7B2232223A5B322C312E352C747275652C6E756C6C2C7B2263697479223A22C5BD696C696E61227D5D7D7D','{"type": "task.Charge", "message_id": "0dccd6d9-89d7-8d55-8397-faeddddc0f01", "correlation_id": "2ca82f64-56c7-4de3-89f1-35741d86e781", "headers": {"retry-cause": "2ca82f64-56c7-4de3-89f1-35741d86e781", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','0dccd6d989d78d558397faeddddc0f01',1,0,NULL,'task',NULL,1799168291903640,0,NULL,NULL,'task.Charge','2027-01-05 16:58:11.903640',NULL,NULL);
INSERT INTO "retries" VALUES(4,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2266653336303362302D643963352D386363612D626663382D303163376464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35383A31312E3936373336322B30303A3030222C2263656E7473223A342C22657874656E73696F6E223A2250344454302E30303030303153222C2264657461696C73223A7B2234223A5B342C312E352C747275652C6E756C6C2C7B2263697479223A22C5BD696C696E61227D5D7D7D','{"type": "task.Charge", "message_id": "fe3603b0-d9c5-8cca-bfc8-01c7dddc0f01", "correlation_id": "2a57ca0e-4503-408d-b834-30d190253f87", "headers": {"retry-cause": "2a57ca0e-4503-408d-b834-30d190253f87", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','fe3603b0d9c58ccabfc801c7dddc0f01',1,0,NULL,'task',NULL,1799168291903640,0,NULL,NULL,'task.Charge','2027-01-05 16:58:11.903640',NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','card.TopUp',1,'database','2027-01-05 16:58:01.436636','2027-01-05 16:58:12.135303',3);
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
CREATE INDEX ix_outbox_publications_order ON outbox_publications (component, exchange, id);
CREATE TRIGGER copy_balance AFTER UPDATE ON cards FOR EACH ROW BEGIN INSERT INTO copies VALUES (NEW.id, NEW.balance) ON CONFLICT (card_id) DO UPDATE SET balance = NEW.balance; END;
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',6);
INSERT INTO "sqlite_sequence" VALUES('incoming_commands',8);
INSERT INTO "sqlite_sequence" VALUES('outbox',3);
INSERT INTO "sqlite_sequence" VALUES('retries',4);
COMMIT;
