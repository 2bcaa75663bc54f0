BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c034');
CREATE TABLE audit (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	at DATETIME NOT NULL, 
	actor TEXT NOT NULL, 
	action TEXT NOT NULL, 
	parameters JSON NOT NULL
, os_user TEXT);
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 17:01:04.696536','root','migrate','{"from": [], "to": ["c034"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 17:01:05.219429','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 17:01:11.927095','root','set-aside','{"exchange": "bank.9581da22ce93450a952c2cf6a552081e.ledger", "publications": 1}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 17:01:12.592182','root','read','{"page": "waiting list", "commands": ["1d60d18c-4885-4fd6-83bb-8a4a2d5a1fea"]}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-05 17:01:12.992040','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "wallet"}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2027-01-05 17:01:13.391380','root','read','{"page": "history", "aggregate": "2", "aggregate_type": "wallet"}','root');
CREATE TABLE bookings (
	id INTEGER NOT NULL, 
	wallet_id INTEGER NOT NULL, 
	cents INTEGER NOT NULL, 
	PRIMARY KEY (id)
);
INSERT INTO "bookings" VALUES(1,1,1);
INSERT INTO "bookings" VALUES(2,1,2);
INSERT INTO "bookings" VALUES(3,1,4);
INSERT INTO "bookings" VALUES(4,1,8);
INSERT INTO "bookings" VALUES(5,1,16);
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','unsendable','A publication for the exchange ''bank.9581da22ce93450a952c2cf6a552081e.archive''. It is mandatory, and no queue has taken it.','2c075d7da90c42a08960e2524840f44e','Copy','{}',NULL,'[]',X'00FF31',3,'{"headers": {"aggregate-type": "wallet", "aggregate-id": "1"}, "publication": {"exchange": "bank.9581da22ce93450a952c2cf6a552081e.archive", "routing_key": "wallet.1", "mandatory": true, "properties": {"message_id": "copy-1-1", "correlation_id": "wallet-1", "timestamp": 1799168465, "headers": {}, "type": "Copy", "content_type": "application/octet-stream", "content_encoding": "identity"}}}','2027-01-05 17:01:11.326289','91f226b5a42f');
INSERT INTO "dead_letters" VALUES(2,'t0123456789','unsendable','A publication for the exchange ''bank.9581da22ce93450a952c2cf6a552081e.archive''. It is mandatory, and no queue has taken it.','d1de33fa6267876988d62402dddc0f01','Copy','{}',NULL,'[]',X'00FF32',3,'{"headers": {"aggregate-type": "wallet", "aggregate-id": "1"}, "publication": {"exchange": "bank.9581da22ce93450a952c2cf6a552081e.archive", "routing_key": "wallet.1", "mandatory": true, "properties": {"message_id": "copy-1-3", "correlation_id": "wallet-1", "timestamp": 1799168468, "headers": {}, "type": "Copy", "content_type": "application/octet-stream", "content_encoding": "identity"}}}','2027-01-05 17:01:11.334465','91f226b5a42f');
INSERT INTO "dead_letters" VALUES(3,'t0123456789','unsendable','A publication for the exchange ''bank.9581da22ce93450a952c2cf6a552081e.ledger''. An operator has set it aside.','1e02748be5924866ad534fc04fb40f8a',NULL,'{}',NULL,'[]',X'7B2263656E7473223A342C2263697479223A22C5BD696C696E61227D',28,'{"headers": {"aggregate-type": "wallet", "aggregate-id": "1"}, "publication": {"exchange": "bank.9581da22ce93450a952c2cf6a552081e.ledger", "routing_key": "wallet.1", "mandatory": false, "properties": {"message_id": "d723664e-5bb6-587c-95e0-6e7c220b44ca", "correlation_id": "1e02748b-e592-4866-ad53-4fc04fb40f8a", "timestamp": 1799168471, "headers": {"v": 2, "tags": ["\u017e", true, null], "origin": {"branch": 7}}, "content_type": "application/json"}}}','2027-01-05 17:01:11.937217','5b4c9c74fe5a');
INSERT INTO "dead_letters" VALUES(4,'t0123456789','failed','The event cannot be translated: ValueError: The function has not been corrected yet.','35ce994c3e1c8fe2887de1a8dddc0f01',NULL,'{}','Traceback (most recent call last):
  File "worker/processing/translation.py", line 175, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "shop/component.py", line 87, in translate
    raise ValueError("The function has not been corrected yet.")
ValueError: The function has not been corrected yet.
','[]',X'7B2277616C6C6574223A20312C202263656E7473223A203132387D',27,'{"message_id": "1-128", "headers": {"retry-exchange": "", "retry-routing-key": "bank.9581da22ce93450a952c2cf6a552081e.transfers", "retry-queue": "bank.9581da22ce93450a952c2cf6a552081e.transfers", "retry-event": 1, "retry-internal": 1}}','2027-01-05 17:01:11.997608','717481c5997c');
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
INSERT INTO "inbox" VALUES('t0123456789','2c075d7da90c42a08960e2524840f44e','c0d15ee2be5f3891fdca6dbce61860a7902625b3331ebc2df028c57f895528ec','applied',1,'{"type": "wallet.Booked", "body": "{\"event_id\":\"e48419ee-4bc5-4744-aba7-58676d4a5ac3\",\"command_id\":\"2c075d7d-a90c-42a0-8960-e2524840f44e\",\"timestamp\":\"2027-01-05T17:01:05.792988+00:00\",\"wallet_id\":1,\"balance\":1}", "message_id": "e48419ee-4bc5-4744-aba7-58676d4a5ac3", "correlation_id": "2c075d7d-a90c-42a0-8960-e2524840f44e", "timestamp": 1799168465, "headers": {"causation-id": "2c075d7d-a90c-42a0-8960-e2524840f44e", "schema-version": 1, "aggregate-type": "wallet", "aggregate-id": "1"}, "events": []}','2027-01-05 17:01:05.794832','wallet.Book','wallet','1');
INSERT INTO "inbox" VALUES('t0123456789','d1de33fa6267876988d62402dddc0f01','590d1d0df684cf098c16b6095abd59f0c64a65c42b1f798d70ab4c1d5383f493','applied',1,'{"type": "wallet.Booked", "body": "{\"event_id\":\"414ae279-8e8d-4599-925d-9cf69954be05\",\"command_id\":\"d1de33fa-6267-8769-88d6-2402dddc0f01\",\"timestamp\":\"2027-01-05T17:01:08.011302+00:00\",\"wallet_id\":1,\"balance\":3}", "message_id": "414ae279-8e8d-4599-925d-9cf69954be05", "correlation_id": "1-2", "timestamp": 1799168468, "headers": {"causation-id": "d1de33fa-6267-8769-88d6-2402dddc0f01", "schema-version": 1, "aggregate-type": "wallet", "aggregate-id": "1"}, "events": [], "exchange": "", "routing_key": "bank.9581da22ce93450a952c2cf6a552081e.transfers"}','2027-01-05 17:01:08.013434','wallet.Book','wallet','1');
INSERT INTO "inbox" VALUES('t0123456789','1e02748be5924866ad534fc04fb40f8a','ded2d165627f028d6e462aaec10ded1d134b177c4837d49d6676203014abb868','applied',1,'{"type": "wallet.Booked", "body": "{\"event_id\":\"738fa849-0d50-4ca8-bff0-d2ec0d8ffe09\",\"command_id\":\"1e02748b-e592-4866-ad53-4fc04fb40f8a\",\"timestamp\":\"2027-01-05T17:01:11.539980+00:00\",\"wallet_id\":1,\"balance\":7}", "message_id": "738fa849-0d50-4ca8-bff0-d2ec0d8ffe09", "correlation_id": "1e02748b-e592-4866-ad53-4fc04fb40f8a", "timestamp": 1799168471, "headers": {"causation-id": "1e02748b-e592-4866-ad53-4fc04fb40f8a", "schema-version": 1, "aggregate-type": "wallet", "aggregate-id": "1"}, "events": []}','2027-01-05 17:01:11.541792','wallet.Book','wallet','1');
INSERT INTO "inbox" VALUES('t0123456789','91a244dd5af08c38899e664fdddc0f01','307864d1c0cb8eab1dcecf1de8a9822b0d68abbd3feae5ee5e95af21b684aa01','applied',1,'{"type": "wallet.Booked", "body": "{\"event_id\":\"4ad99d52-db10-441f-9644-96597b92a128\",\"command_id\":\"91a244dd-5af0-8c38-899e-664fdddc0f01\",\"timestamp\":\"2027-01-05T17:01:11.958893+00:00\",\"wallet_id\":1,\"balance\":15}", "message_id": "4ad99d52-db10-441f-9644-96597b92a128", "correlation_id": "1-8", "timestamp": 1799168471, "headers": {"causation-id": "91a244dd-5af0-8c38-899e-664fdddc0f01", "schema-version": 1, "aggregate-type": "wallet", "aggregate-id": "1"}, "events": [], "exchange": "", "routing_key": "bank.9581da22ce93450a952c2cf6a552081e.transfers"}','2027-01-05 17:01:11.960657','wallet.Book','wallet','1');
INSERT INTO "inbox" VALUES('t0123456789','879986d8bf6585d6af7d2ad2dddc0f01','3059f0524a55bde5478a0614ffc59a607e45c25439fd66704ae51a8eefe743d8','applied',1,'{"type": "wallet.Booked", "body": "{\"event_id\":\"3ad36dea-2be8-4a2e-831b-30acd491e953\",\"command_id\":\"879986d8-bf65-85d6-af7d-2ad2dddc0f01\",\"timestamp\":\"2027-01-05T17:01:11.969246+00:00\",\"wallet_id\":1,\"balance\":31}", "message_id": "3ad36dea-2be8-4a2e-831b-30acd491e953", "correlation_id": "1-16", "timestamp": 1799168471, "headers": {"causation-id": "879986d8-bf65-85d6-af7d-2ad2dddc0f01", "schema-version": 1, "aggregate-type": "wallet", "aggregate-id": "1"}, "events": [], "exchange": "", "routing_key": "bank.9581da22ce93450a952c2cf6a552081e.transfers"}','2027-01-05 17:01:11.970497','wallet.Book','wallet','1');
INSERT INTO "inbox" VALUES('t0123456789','1c0917097f13494aac9f82ee040cc611','1975c23a86570857bd5f79a820b9d32d75a3d43747d5e72a35b2763dc62535db','rejected',1,'{"type": "CommandRejected", "body": "{\"event_id\":\"150b5648-fc4e-4a0d-b895-02ab331550eb\",\"command_id\":\"1c091709-7f13-494a-ac9f-82ee040cc611\",\"timestamp\":\"2027-01-05T17:01:11.982235+00:00\",\"command_type\":\"wallet.Book\",\"code\":\"refused\",\"reason\":\"The amount is negative.\"}", "message_id": "150b5648-fc4e-4a0d-b895-02ab331550eb", "correlation_id": "1c091709-7f13-494a-ac9f-82ee040cc611", "timestamp": 1799168471, "headers": {"causation-id": "1c091709-7f13-494a-ac9f-82ee040cc611", "schema-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "wallet"}','2027-01-05 17:01:11.982484','wallet.Book','wallet','1');
INSERT INTO "inbox" VALUES('t0123456789','35ce994c3e1c8fe2887de1a8dddc0f01','96f67e5c1fcbdda9a1f486c0c532b0ce66e432e5fe5a37f5bac269a717195651','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"a2e6f93c-4324-42a2-990f-1558035248c0\",\"command_id\":\"35ce994c-3e1c-8fe2-887d-e1a8dddc0f01\",\"timestamp\":\"2027-01-05T17:01:11.997902+00:00\",\"command_type\":\"\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The function has not been corrected yet.\"}", "message_id": "a2e6f93c-4324-42a2-990f-1558035248c0", "correlation_id": "35ce994c-3e1c-8fe2-887d-e1a8dddc0f01", "timestamp": 1799168471, "headers": {"causation-id": "35ce994c-3e1c-8fe2-887d-e1a8dddc0f01", "schema-version": 1}, "events": [], "error": "The event cannot be translated: ValueError: The function has not been corrected yet.", "exchange": "", "routing_key": "bank.9581da22ce93450a952c2cf6a552081e.transfers"}','2027-01-05 17:01:11.998276','',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','1d60d18c48854fd683bb8a4a2d5a1fea','98b571da68dc963738151414a95be4e57b5f2c6fae36a787ae3ab543389e1f8b','retrying',2,NULL,'2027-01-05 17:01:12.020272','wallet.Book','wallet','2');
INSERT INTO "inbox" VALUES('t0123456789','6fca88f6ab044101b281dcfead8e6693','38957aaaff1eeed3df8f2366c8dccf4d4a559ba17f7a003bfad0c76db18fa33d','retrying',1,NULL,'2027-01-05 17:01:12.038544','wallet.Book','wallet','2');
INSERT INTO "inbox" VALUES('t0123456789','a8c2a36b9cb149839118ddd3cacefa3b','4c0a0bfc0586d49d3590fec1006e151ed9ef8054c36e1a3f092ab2955a89a4b6','retrying',1,NULL,'2027-01-05 17:01:12.038545','wallet.Book','wallet','3');
INSERT INTO "inbox" VALUES('t0123456789','cbc7742a6caa84b18944eafcdddc0f01','91e17a3fa2962ed0d8c718ab950b1bb9dd58cbfbd1b3a0f87b9422b9d0063f5d','retrying',1,NULL,'2027-01-05 17:01:12.050679','wallet.Book','wallet','2');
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
INSERT INTO "outbox" VALUES(3,'t0123456789',NULL,'6ae8ae9a95dc860088e08c06fa108e37','wallet.Booked','{"event_id":"738fa849-0d50-4ca8-bff0-d2ec0d8ffe09","command_id":"1e02748b-e592-4866-ad53-4fc04fb40f8a","timestamp":"2027-01-05T17:01:11.539980+00:00","wallet_id":1,"balance":7}','738fa849-0d50-4ca8-bff0-d2ec0d8ffe09','1e02748b-e592-4866-ad53-4fc04fb40f8a',1799168471,'{"causation-id": "1e02748b-e592-4866-ad53-4fc04fb40f8a", "schema-version": 1, "aggregate-type": "wallet", "aggregate-id": "1"}');
INSERT INTO "outbox" VALUES(4,'t0123456789',NULL,'6ae8ae9a95dc860088e08c06fa108e37','wallet.Booked','{"event_id":"4ad99d52-db10-441f-9644-96597b92a128","command_id":"91a244dd-5af0-8c38-899e-664fdddc0f01","timestamp":"2027-01-05T17:01:11.958893+00:00","wallet_id":1,"balance":15}','4ad99d52-db10-441f-9644-96597b92a128','1-8',1799168471,'{"causation-id": "91a244dd-5af0-8c38-899e-664fdddc0f01", "schema-version": 1, "aggregate-type": "wallet", "aggregate-id": "1"}');
INSERT INTO "outbox" VALUES(5,'t0123456789',NULL,'6ae8ae9a95dc860088e08c06fa108e37','wallet.Booked','{"event_id":"3ad36dea-2be8-4a2e-831b-30acd491e953","command_id":"879986d8-bf65-85d6-af7d-2ad2dddc0f01","timestamp":"2027-01-05T17:01:11.969246+00:00","wallet_id":1,"balance":31}','3ad36dea-2be8-4a2e-831b-30acd491e953','1-16',1799168471,'{"causation-id": "879986d8-bf65-85d6-af7d-2ad2dddc0f01", "schema-version": 1, "aggregate-type": "wallet", "aggregate-id": "1"}');
INSERT INTO "outbox" VALUES(6,'t0123456789',NULL,NULL,'CommandRejected','{"event_id":"150b5648-fc4e-4a0d-b895-02ab331550eb","command_id":"1c091709-7f13-494a-ac9f-82ee040cc611","timestamp":"2027-01-05T17:01:11.982235+00:00","command_type":"wallet.Book","code":"refused","reason":"The amount is negative."}','150b5648-fc4e-4a0d-b895-02ab331550eb','1c091709-7f13-494a-ac9f-82ee040cc611',1799168471,'{"causation-id": "1c091709-7f13-494a-ac9f-82ee040cc611", "schema-version": 1}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-05 17:01:05.247343');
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
INSERT INTO "outbox_publications" VALUES(6,'t0123456789','bank.9581da22ce93450a952c2cf6a552081e.archive','wallet.1',1,'{"message_id": "copy-1-7", "correlation_id": "wallet-1", "timestamp": 1799168471, "headers": {}, "type": "Copy", "content_type": "application/octet-stream", "content_encoding": "identity"}',X'00FF34',0,'wallet','1','1e02748be5924866ad534fc04fb40f8a','2027-01-05 17:01:11.535972',NULL);
INSERT INTO "outbox_publications" VALUES(7,'t0123456789','bank.9581da22ce93450a952c2cf6a552081e.ledger','wallet.1',0,'{"message_id": "3ab00f41-039d-5ee3-8d9d-409d51adb83f", "correlation_id": "1-8", "timestamp": 1799168471, "headers": {"v": 2, "tags": ["\u017e", true, null], "origin": {"branch": 7}}, "content_type": "application/json"}',X'7B2263656E7473223A382C2263697479223A22C5BD696C696E61227D',1,'wallet','1','91a244dd5af08c38899e664fdddc0f01','2027-01-05 17:01:11.954147',NULL);
INSERT INTO "outbox_publications" VALUES(8,'t0123456789','bank.9581da22ce93450a952c2cf6a552081e.archive','wallet.1',1,'{"message_id": "copy-1-15", "correlation_id": "wallet-1", "timestamp": 1799168471, "headers": {}, "type": "Copy", "content_type": "application/octet-stream", "content_encoding": "identity"}',X'00FF38',0,'wallet','1','91a244dd5af08c38899e664fdddc0f01','2027-01-05 17:01:11.954147',NULL);
INSERT INTO "outbox_publications" VALUES(9,'t0123456789','bank.9581da22ce93450a952c2cf6a552081e.ledger','wallet.1',0,'{"message_id": "b78bb83b-8c67-5a5b-b4cb-929c84ff890a", "correlation_id": "1-16", "timestamp": 1799168471, "headers": {"v": 2, "tags": ["\u017e", true, null], "origin": {"branch": 7}}, "content_type": "application/json"}',X'7B2263656E7473223A31362C2263697479223A22C5BD696C696E61227D',1,'wallet','1','879986d8bf6585d6af7d2ad2dddc0f01','2027-01-05 17:01:11.965358',NULL);
INSERT INTO "outbox_publications" VALUES(10,'t0123456789','bank.9581da22ce93450a952c2cf6a552081e.archive','wallet.1',1,'{"message_id": "copy-1-31", "correlation_id": "wallet-1", "timestamp": 1799168471, "headers": {}, "type": "Copy", "content_type": "application/octet-stream", "content_encoding": "identity"}',X'00FF3136',0,'wallet','1','879986d8bf6585d6af7d2ad2dddc0f01','2027-01-05 17:01:11.965358',NULL);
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
INSERT INTO "processes" VALUES('61cd57f249f74ba3b5e6ccdf854cffcd','t0123456789','consumer','consumer','vm',2690,'0.9.0+g80ea029d5','2027-01-05 17:01:05.701391','2027-01-05 17:01:12.218373',0,0,3.81948168720438185896e-02,3.80248567820596905519e-02,'[["active", 6.006985257999986, 1.6704000017853105e-05]]',NULL,1,NULL,1,'t0123456789.commands.lock1','shop unknown','{"refused_bindings": null, "arrivals": [], "unmatched": [], "queues": [{"name": "bank.9581da22ce93450a952c2cf6a552081e.transfers", "state": "standby", "subscribed_at": 1799168467.998088, "has_left": true}]}',NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('f83ec0c98ba24496b9b4efa11fddc095','t0123456789','relay','relay','vm',2700,'0.9.0+g80ea029d5','2027-01-05 17:01:06.247081','2027-01-05 17:01:11.478955',0,0,0.0,0.0,'[["active", 4.72413331000007, 2.656900005604257e-05]]',NULL,1,NULL,0,NULL,'shop unknown',NULL,NULL,NULL,NULL,NULL,'{}');
CREATE TABLE remembered_migrations (
	version_table TEXT NOT NULL, 
	revision TEXT NOT NULL, 
	CONSTRAINT pk_remembered_migrations PRIMARY KEY (version_table, revision)
);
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
INSERT INTO "retries" VALUES(1,'t0123456789','2027-01-05 18:16:05.555335',X'7B22636F6D6D616E645F6964223A202231643630643138632D343838352D346664362D383362622D386134613264356131666561222C202277616C6C65745F6964223A20322C202263656E7473223A2031337D','{"type": "wallet.Book", "content_type": "application/json", "message_id": "1d60d18c-4885-4fd6-83bb-8a4a2d5a1fea", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-05T17:01:12.018+00:00"}}','1d60d18c48854fd683bb8a4a2d5a1fea',2,0,'ValueError: The handler has not been corrected yet. (at shop/component.py:63 in book)','attempt','2025f2e46a9b882e84708ac704765908',1799168472020148,0,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(2,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A202236666361383866362D616230342D343130312D623238312D646366656164386536363933222C202277616C6C65745F6964223A20322C202263656E7473223A2032367D','{"type": "wallet.Book", "content_type": "application/json", "message_id": "6fca88f6-ab04-4101-b281-dcfead8e6693", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','6fca88f6ab044101b281dcfead8e6693',1,0,NULL,'turn','2025f2e46a9b882e84708ac704765908',1799168472038190,0,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(3,'t0123456789','2027-01-05 18:01:12.024522',X'7B22636F6D6D616E645F6964223A202261386332613336622D396362312D343938332D393131382D646464336361636566613362222C202277616C6C65745F6964223A20332C202263656E7473223A20357D','{"type": "wallet.Book", "content_type": "application/json", "message_id": "a8c2a36b-9cb1-4983-9118-ddd3cacefa3b", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','a8c2a36b9cb149839118ddd3cacefa3b',1,0,NULL,'date',NULL,1799172072024522,0,NULL,'87d25c44d7028cc4ab21070d706056b3',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(4,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2263626337373432612D366361612D383462312D383934342D656166636464646330663031222C2274696D657374616D70223A22323032372D30312D30355431373A30313A31322E3034363931332B30303A3030222C2277616C6C65745F6964223A322C2263656E7473223A33397D','{"type": "wallet.Book", "message_id": "cbc7742a-6caa-84b1-8944-eafcdddc0f01", "correlation_id": "2-39", "headers": {"retry-exchange": "", "retry-routing-key": "bank.9581da22ce93450a952c2cf6a552081e.transfers", "retry-queue": "bank.9581da22ce93450a952c2cf6a552081e.transfers", "schema-version": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','cbc7742a6caa84b18944eafcdddc0f01',1,0,NULL,'turn','2025f2e46a9b882e84708ac704765908',1799168472050573,0,NULL,NULL,NULL,NULL,NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','wallet.Book',1,'(says no name)','2027-01-05 17:01:10.803217','2027-01-05 17:01:12.210271',6);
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
CREATE TABLE wallets (
	id INTEGER NOT NULL, 
	cents INTEGER NOT NULL, 
	PRIMARY KEY (id)
);
INSERT INTO "wallets" VALUES(1,31);
INSERT INTO "wallets" VALUES(2,0);
INSERT INTO "wallets" VALUES(3,0);
INSERT INTO "wallets" VALUES(4,0);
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
INSERT INTO "sqlite_sequence" VALUES('audit',6);
INSERT INTO "sqlite_sequence" VALUES('outbox',6);
INSERT INTO "sqlite_sequence" VALUES('outbox_publications',10);
INSERT INTO "sqlite_sequence" VALUES('dead_letters',4);
INSERT INTO "sqlite_sequence" VALUES('retries',4);
COMMIT;
