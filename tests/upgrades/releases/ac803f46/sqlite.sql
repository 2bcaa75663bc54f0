BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c030');
CREATE TABLE audit (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	at DATETIME NOT NULL, 
	actor TEXT NOT NULL, 
	action TEXT NOT NULL, 
	parameters JSON NOT NULL
, os_user TEXT);
INSERT INTO "audit" VALUES(1,'t0123456789','2026-12-30 06:40:19.965639','root','migrate','{"from": [], "to": ["c030"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2026-12-30 06:40:21.255141','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2026-12-30 06:40:42.097995','root','read','{"page": "dead list", "letters": [3, 2, 1]}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2026-12-30 06:40:44.761787','root','dead group','{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2026-12-30 06:40:47.826282','root','waiting cancel','{"ids": ["bf33aa44-99a4-4260-8e94-1760ec6e4050"], "commands": 1}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2026-12-30 06:40:48.958625','root','dead replay','{"ids": [2], "letters": 1}','root');
CREATE TABLE dead_letter_groups (
	component TEXT NOT NULL, 
	fingerprint TEXT NOT NULL, 
	note TEXT, 
	owner TEXT, 
	on_hold BOOLEAN DEFAULT 0 NOT NULL, held_until DATETIME, held_count INTEGER, 
	CONSTRAINT pk_dead_letter_groups PRIMARY KEY (component, fingerprint)
);
INSERT INTO "dead_letter_groups" VALUES('t0123456789','4246dcea21e9','mended on Monday','ann',1,NULL,2);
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','failed','RuntimeError: the handler has a bug','1fe8f26701e64446b3fc25351ee4ed4e','entity.UpdateValue','{}','Traceback (most recent call last):
  File "worker/processing/settlement.py", line 190, in _run
    outcome, details = self._run_handler(command, item.message, expected_version)
                       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/processing/settlement.py", line 218, in _run_handler
    returned = self._dispatcher.handle(command)
               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/dispatch.py", line 123, in handle
    return handler.handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/command_handler.py", line 249, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
','["2026-12-30T06:40:24.758+00:00"]',X'7B22636F6D6D616E645F6964223A202231666538663236372D303165362D343434362D623366632D323533353165653465643465222C2022656E746974795F6964223A202263643531663531662D313430382D343034372D613438622D373366396533666164356366222C202276616C7565223A2022627567227D',123,'{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "1fe8f267-01e6-4446-b3fc-25351ee4ed4e", "headers": {}}','2026-12-30 06:40:24.759802','4246dcea21e9');
INSERT INTO "dead_letters" VALUES(3,'t0123456789','unsendable','error: int too large to convert','76b3f9a01ea34f4292fa5c0fa086fcef','entity.Created','{}',NULL,'[]',X'7B226576656E745F6964223A2262653161346630642D346566382D343233312D383064352D393463653734376330653162222C22636F6D6D616E645F6964223A2237366233663961302D316561332D346634322D393266612D356330666130383666636566222C2274696D657374616D70223A22323032362D31322D33305430363A34303A32322E3737363031352B30303A3030222C22656E746974795F6964223A2263643531663531662D313430382D343034372D613438622D373366396533666164356366227D',201,'{"sent-as": "event", "message_id": "be1a4f0d-4ef8-4231-80d5-94ce747c0e1b", "correlation_id": "76b3f9a0-1ea3-4f42-92fa-5c0fa086fcef", "timestamp": -1, "headers": {"causation-id": "76b3f9a0-1ea3-4f42-92fa-5c0fa086fcef", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf"}','2026-12-30 06:40:31.177235','4330adbc22c0');
INSERT INTO "dead_letters" VALUES(4,'t0123456789','cancelled','Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)','bf33aa4499a442608e941760ec6e4050','entity.UpdateValue','{}',NULL,'["2026-12-30T06:40:46.235+00:00"]',X'7B22636F6D6D616E645F6964223A202262663333616134342D393961342D343236302D386539342D313736306563366534303530222C2022656E746974795F6964223A202263643531663531662D313430382D343034372D613438622D373366396533666164356366222C202276616C7565223A2022627567227D',123,'{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "bf33aa44-99a4-4260-8e94-1760ec6e4050", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-30T06:40:46.235+00:00"}}','2026-12-30 06:40:47.832556','cc30eea536fc');
CREATE TABLE entities (
	id CHAR(32) NOT NULL, 
	value TEXT, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_entities PRIMARY KEY (id), 
	CONSTRAINT ck_entities_version_is_positive CHECK (version > 0)
);
INSERT INTO "entities" VALUES('cd51f51f14084047a48b73f9e3fad5cf','value 19',22);
INSERT INTO "entities" VALUES('172c8c838b114a639b134c36ec5bd946',NULL,1);
INSERT INTO "entities" VALUES('a0ba41e9b8b34422bfe43c71b1112ca8',NULL,1);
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
INSERT INTO "inbox" VALUES('t0123456789','693fff9d4fcb4b9491bbf1537a07454b','14bfe2a2cc931387a2d5484829e0b19d5020c9f0ff117578238a5dea5e714e03','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"16545ca4-0981-4e63-85ce-00c28e1b3a4f\",\"command_id\":\"693fff9d-4fcb-4b94-91bb-f1537a07454b\",\"timestamp\":\"2026-12-30T06:40:22.776227+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"one\"}", "message_id": "16545ca4-0981-4e63-85ce-00c28e1b3a4f", "correlation_id": "693fff9d-4fcb-4b94-91bb-f1537a07454b", "timestamp": 1798612822, "headers": {"causation-id": "693fff9d-4fcb-4b94-91bb-f1537a07454b", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 2, "new-version": 2}, "events": []}','2026-12-30 06:40:22.776960','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','76b3f9a01ea34f4292fa5c0fa086fcef','e6ff57065a55865ef72c647a3c38d942b73a0206c44a7aad943a320a45e67791','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"be1a4f0d-4ef8-4231-80d5-94ce747c0e1b\",\"command_id\":\"76b3f9a0-1ea3-4f42-92fa-5c0fa086fcef\",\"timestamp\":\"2026-12-30T06:40:22.776015+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\"}", "message_id": "be1a4f0d-4ef8-4231-80d5-94ce747c0e1b", "correlation_id": "76b3f9a0-1ea3-4f42-92fa-5c0fa086fcef", "timestamp": 1798612822, "headers": {"causation-id": "76b3f9a0-1ea3-4f42-92fa-5c0fa086fcef", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:40:22.776960','entity.Create','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','1fe8f26701e64446b3fc25351ee4ed4e','deac5d4ea00c8e3daff955a6a3b8854089f40c017e9f28cc7439d7b1008a35df','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"d25496c7-ea1b-4d40-b151-143f153961f3\",\"command_id\":\"1fe8f267-01e6-4446-b3fc-25351ee4ed4e\",\"timestamp\":\"2026-12-30T06:40:24.760071+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}", "message_id": "d25496c7-ea1b-4d40-b151-143f153961f3", "correlation_id": "1fe8f267-01e6-4446-b3fc-25351ee4ed4e", "timestamp": 1798612824, "headers": {"causation-id": "1fe8f267-01e6-4446-b3fc-25351ee4ed4e", "schema-version": 1}, "events": [], "aggregate_id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate_type": "entity", "error": "RuntimeError: the handler has a bug", "failed_at": ["2026-12-30T06:40:24.758+00:00"]}','2026-12-30 06:40:24.761250','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','817fbd04420b492aa911169c527ebc29','e57733b6626328e83e7c133c290ad9768e2db1bc30d162ef6b3a3fffbc773650','retrying',2,NULL,'2026-12-30 06:40:48.975000','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','ca1ce672e31146d78c5f411f98f63b68','a8ec898c9068095fb5c662e3203b2a33babc91ca71fbecd9316c99eafdb5f771','rejected',1,'{"type": "CommandRejected", "body": "{\"event_id\":\"aa818dc3-07d6-41f4-b04f-7db58c691b8e\",\"command_id\":\"ca1ce672-e311-46d7-8c5f-411f98f63b68\",\"timestamp\":\"2026-12-30T06:40:26.766611+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 4bac3df0-ecf7-47a9-a6d0-bc82c331848f.\"}", "message_id": "aa818dc3-07d6-41f4-b04f-7db58c691b8e", "correlation_id": "ca1ce672-e311-46d7-8c5f-411f98f63b68", "timestamp": 1798612826, "headers": {"causation-id": "ca1ce672-e311-46d7-8c5f-411f98f63b68", "schema-version": 1, "new-version": 0}, "events": [], "aggregate_id": "4bac3df0-ecf7-47a9-a6d0-bc82c331848f", "aggregate_type": "entity"}','2026-12-30 06:40:26.767639','entity.UpdateValue','entity','4bac3df0-ecf7-47a9-a6d0-bc82c331848f');
INSERT INTO "inbox" VALUES('t0123456789','68f55602ce854fa994b7912f468e026c','e83555726239a5cc6898cc675b75fd78034977cd7ed6684af4372d5986c5a301','applied',1,'{"type": "order.Closed", "body": "{\"event_id\":\"f50f0741-6fcb-4eb7-be6c-b72ea039b5fa\",\"command_id\":\"68f55602-ce85-4fa9-94b7-912f468e026c\",\"timestamp\":\"2026-12-30T06:40:29.251876+00:00\",\"order_id\":\"376f861d-9f45-4eb0-ac9e-225bbeabd6e3\"}", "message_id": "f50f0741-6fcb-4eb7-be6c-b72ea039b5fa", "correlation_id": "68f55602-ce85-4fa9-94b7-912f468e026c", "timestamp": 1798612829, "headers": {"causation-id": "68f55602-ce85-4fa9-94b7-912f468e026c", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "376f861d-9f45-4eb0-ac9e-225bbeabd6e3", "aggregate-version": 2, "new-version": 2}, "events": []}','2026-12-30 06:40:29.256827','order.Close','order','376f861d-9f45-4eb0-ac9e-225bbeabd6e3');
INSERT INTO "inbox" VALUES('t0123456789','9288e3d8a9204f1d883e44b91f92cb27','affa26a0f734fd794a910a05d4c2b1aa696b0f021afc394e276049cfde1ec5d7','applied',1,'{"type": "order.Placed", "body": "{\"event_id\":\"51cc0570-820d-461b-8633-31a59a1b46b5\",\"command_id\":\"9288e3d8-a920-4f1d-883e-44b91f92cb27\",\"timestamp\":\"2026-12-30T06:40:29.251488+00:00\",\"order_id\":\"376f861d-9f45-4eb0-ac9e-225bbeabd6e3\"}", "message_id": "51cc0570-820d-461b-8633-31a59a1b46b5", "correlation_id": "9288e3d8-a920-4f1d-883e-44b91f92cb27", "timestamp": 1798612829, "headers": {"causation-id": "9288e3d8-a920-4f1d-883e-44b91f92cb27", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "376f861d-9f45-4eb0-ac9e-225bbeabd6e3", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:40:29.256827','order.Place','order','376f861d-9f45-4eb0-ac9e-225bbeabd6e3');
INSERT INTO "inbox" VALUES('t0123456789','2e072fc0708544fa9168aab2bb95b233','3adc6b3433dbd35ab8f480ae7e2aafd932d55e2edc6cc0738987986e3cff5026','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"36b54fff-d6e8-4a59-8a59-e10e3fc5d5ac\",\"command_id\":\"2e072fc0-7085-44fa-9168-aab2bb95b233\",\"timestamp\":\"2026-12-30T06:40:32.920182+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 15\"}", "message_id": "36b54fff-d6e8-4a59-8a59-e10e3fc5d5ac", "correlation_id": "2e072fc0-7085-44fa-9168-aab2bb95b233", "timestamp": 1798612832, "headers": {"causation-id": "2e072fc0-7085-44fa-9168-aab2bb95b233", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 18, "new-version": 18}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','350cdde31b7f49c69d371f6c215fba92','2eed38dc42b8f50f9cb128913bb9ecb4077160d92c19f014836aeeea7016e8e5','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"0036d588-6928-40c9-835e-e3e39e43d9f0\",\"command_id\":\"350cdde3-1b7f-49c6-9d37-1f6c215fba92\",\"timestamp\":\"2026-12-30T06:40:32.919466+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 5\"}", "message_id": "0036d588-6928-40c9-835e-e3e39e43d9f0", "correlation_id": "350cdde3-1b7f-49c6-9d37-1f6c215fba92", "timestamp": 1798612832, "headers": {"causation-id": "350cdde3-1b7f-49c6-9d37-1f6c215fba92", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 8, "new-version": 8}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','3599b477064d4a6c935d707d10a42089','3286ca9af2242b1acd5cde37c3e6f0020642fd7ed1ae15370e6b7a58ef66dc30','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"8366064d-1cad-4c2f-8c92-c1d1a8331154\",\"command_id\":\"3599b477-064d-4a6c-935d-707d10a42089\",\"timestamp\":\"2026-12-30T06:40:32.919893+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 10\"}", "message_id": "8366064d-1cad-4c2f-8c92-c1d1a8331154", "correlation_id": "3599b477-064d-4a6c-935d-707d10a42089", "timestamp": 1798612832, "headers": {"causation-id": "3599b477-064d-4a6c-935d-707d10a42089", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 13, "new-version": 13}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','3bfcdd4763614676b36d6db5ab2c55cb','4edfad0d4457abc52cd1e4695a2a2705f1f9d1f767f470a3e55f4d04bd9579f1','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"70d133b1-709d-48a0-b22a-a90775ac04c8\",\"command_id\":\"3bfcdd47-6361-4676-b36d-6db5ab2c55cb\",\"timestamp\":\"2026-12-30T06:40:32.919954+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 11\"}", "message_id": "70d133b1-709d-48a0-b22a-a90775ac04c8", "correlation_id": "3bfcdd47-6361-4676-b36d-6db5ab2c55cb", "timestamp": 1798612832, "headers": {"causation-id": "3bfcdd47-6361-4676-b36d-6db5ab2c55cb", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 14, "new-version": 14}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','429b15f7e62c4baeba8117ca670ff3c6','094b3e2e3d736c66e1498127a829235613159633017b347c6dc04952443e37a2','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"39c456d7-9cda-48b4-aa5d-25e18c798f47\",\"command_id\":\"429b15f7-e62c-4bae-ba81-17ca670ff3c6\",\"timestamp\":\"2026-12-30T06:40:32.920359+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 18\"}", "message_id": "39c456d7-9cda-48b4-aa5d-25e18c798f47", "correlation_id": "429b15f7-e62c-4bae-ba81-17ca670ff3c6", "timestamp": 1798612832, "headers": {"causation-id": "429b15f7-e62c-4bae-ba81-17ca670ff3c6", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 21, "new-version": 21}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','50f63d1a680f4b33b6434ae278aa4395','2a51add8683fff5fad239a892040e92d18e16c8a4d064317fd9415d48f9ae702','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"e23d3e98-f467-4020-b1ca-747d20e2ec11\",\"command_id\":\"50f63d1a-680f-4b33-b643-4ae278aa4395\",\"timestamp\":\"2026-12-30T06:40:32.919127+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 1\"}", "message_id": "e23d3e98-f467-4020-b1ca-747d20e2ec11", "correlation_id": "50f63d1a-680f-4b33-b643-4ae278aa4395", "timestamp": 1798612832, "headers": {"causation-id": "50f63d1a-680f-4b33-b643-4ae278aa4395", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 4, "new-version": 4}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','5a8597c2d1e74639b82fc121749c7849','0d41cda6750ecae8bdd8bc2d74182a05fc7b0eca364924d03ba2f5f7b1fb414b','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"4c17b28e-232d-4cf9-9265-350302a839e3\",\"command_id\":\"5a8597c2-d1e7-4639-b82f-c121749c7849\",\"timestamp\":\"2026-12-30T06:40:32.919303+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 3\"}", "message_id": "4c17b28e-232d-4cf9-9265-350302a839e3", "correlation_id": "5a8597c2-d1e7-4639-b82f-c121749c7849", "timestamp": 1798612832, "headers": {"causation-id": "5a8597c2-d1e7-4639-b82f-c121749c7849", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 6, "new-version": 6}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','73a24f50de454704b1565f7073ea467d','3243efaa536115024b8a2f2778083aeff308265e2485404a5b9a14ef9a139e0a','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"4bcc8d05-9f89-4dd5-bb34-96661e728b00\",\"command_id\":\"73a24f50-de45-4704-b156-5f7073ea467d\",\"timestamp\":\"2026-12-30T06:40:32.919757+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 8\"}", "message_id": "4bcc8d05-9f89-4dd5-bb34-96661e728b00", "correlation_id": "73a24f50-de45-4704-b156-5f7073ea467d", "timestamp": 1798612832, "headers": {"causation-id": "73a24f50-de45-4704-b156-5f7073ea467d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 11, "new-version": 11}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','82156125cac645869c3cbea279b8915d','aa0fb24f871847f38c56cecde14c733fdf9d276a4691edaded956eb57514ea35','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"83eed3d7-2dba-48e5-a11d-e477d276da19\",\"command_id\":\"82156125-cac6-4586-9c3c-bea279b8915d\",\"timestamp\":\"2026-12-30T06:40:32.919389+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 4\"}", "message_id": "83eed3d7-2dba-48e5-a11d-e477d276da19", "correlation_id": "82156125-cac6-4586-9c3c-bea279b8915d", "timestamp": 1798612832, "headers": {"causation-id": "82156125-cac6-4586-9c3c-bea279b8915d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 7, "new-version": 7}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','828a2d2dcc034b549761098d22779bf7','f66caf9fe95dadc1f700213afff705523a2bd92bec019b64b511bbb4adafab85','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"e2313e23-279a-4343-872b-3fc1e61a27b2\",\"command_id\":\"828a2d2d-cc03-4b54-9761-098d22779bf7\",\"timestamp\":\"2026-12-30T06:40:32.919648+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 7\"}", "message_id": "e2313e23-279a-4343-872b-3fc1e61a27b2", "correlation_id": "828a2d2d-cc03-4b54-9761-098d22779bf7", "timestamp": 1798612832, "headers": {"causation-id": "828a2d2d-cc03-4b54-9761-098d22779bf7", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 10, "new-version": 10}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','86a05d12cefa448eb47c5609b382f8d7','f0191d966eca7ed6683d0225893f7832a2fb4bee46f8eb8988c817c7c81fa1be','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"354035ac-5b0a-4d4a-b762-9ec72cb92660\",\"command_id\":\"86a05d12-cefa-448e-b47c-5609b382f8d7\",\"timestamp\":\"2026-12-30T06:40:32.919833+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 9\"}", "message_id": "354035ac-5b0a-4d4a-b762-9ec72cb92660", "correlation_id": "86a05d12-cefa-448e-b47c-5609b382f8d7", "timestamp": 1798612832, "headers": {"causation-id": "86a05d12-cefa-448e-b47c-5609b382f8d7", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 12, "new-version": 12}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','92968b9413304a3895a5121fdc669322','e6815868042796ce99eb78ff2e56ea87b1722a558d2eda84292b2f2bb1852a1f','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"0618e4d5-19a6-475d-b544-b0f510775297\",\"command_id\":\"92968b94-1330-4a38-95a5-121fdc669322\",\"timestamp\":\"2026-12-30T06:40:32.918938+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 0\"}", "message_id": "0618e4d5-19a6-475d-b544-b0f510775297", "correlation_id": "92968b94-1330-4a38-95a5-121fdc669322", "timestamp": 1798612832, "headers": {"causation-id": "92968b94-1330-4a38-95a5-121fdc669322", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 3, "new-version": 3}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','9837cd048b7a4e3c85f6f172a3f58402','67da8e9afd80ad3d11e418aee915e38e3d9462fd43d15795f8b66eede768213e','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"a5155850-655e-486c-94b9-0715e275c73e\",\"command_id\":\"9837cd04-8b7a-4e3c-85f6-f172a3f58402\",\"timestamp\":\"2026-12-30T06:40:32.920012+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 12\"}", "message_id": "a5155850-655e-486c-94b9-0715e275c73e", "correlation_id": "9837cd04-8b7a-4e3c-85f6-f172a3f58402", "timestamp": 1798612832, "headers": {"causation-id": "9837cd04-8b7a-4e3c-85f6-f172a3f58402", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 15, "new-version": 15}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','9d3d669db0704ebb9fb042d42902198f','537776f359f76354c11dd0163877bc33597917d0902150ffcec561e14d056903','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"8a7b5799-08df-4cd5-bd98-daffa44d7500\",\"command_id\":\"9d3d669d-b070-4ebb-9fb0-42d42902198f\",\"timestamp\":\"2026-12-30T06:40:32.920300+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 17\"}", "message_id": "8a7b5799-08df-4cd5-bd98-daffa44d7500", "correlation_id": "9d3d669d-b070-4ebb-9fb0-42d42902198f", "timestamp": 1798612832, "headers": {"causation-id": "9d3d669d-b070-4ebb-9fb0-42d42902198f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 20, "new-version": 20}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','b6fb61462cf04825aa1a046454204452','635aacfc1bee8ae11dad4033794db7f2f4031527ee2a968ec7f7a1d97fda2b61','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"8ca8274f-b556-43d5-b479-63172106cb4c\",\"command_id\":\"b6fb6146-2cf0-4825-aa1a-046454204452\",\"timestamp\":\"2026-12-30T06:40:32.920419+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 19\"}", "message_id": "8ca8274f-b556-43d5-b479-63172106cb4c", "correlation_id": "b6fb6146-2cf0-4825-aa1a-046454204452", "timestamp": 1798612832, "headers": {"causation-id": "b6fb6146-2cf0-4825-aa1a-046454204452", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 22, "new-version": 22}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','b9081b1b930d44e8bb82aa4619d87c37','7d419564eee4eaa8108b7a3366c1918bbdead1e15e8ad308c109d3a9e8c7c12f','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"21245b25-7acc-48d3-ab9d-17b4ba0628af\",\"command_id\":\"b9081b1b-930d-44e8-bb82-aa4619d87c37\",\"timestamp\":\"2026-12-30T06:40:32.920125+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 14\"}", "message_id": "21245b25-7acc-48d3-ab9d-17b4ba0628af", "correlation_id": "b9081b1b-930d-44e8-bb82-aa4619d87c37", "timestamp": 1798612832, "headers": {"causation-id": "b9081b1b-930d-44e8-bb82-aa4619d87c37", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 17, "new-version": 17}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','d6ff3670fd084db2909a1073fc09c4a8','01d7a164dbb1a7ebd824fea4d86533370ea19626b61fd8243b23520080ded6b4','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"2248a4b4-3ead-4aee-9a51-a1f5ced8fdb1\",\"command_id\":\"d6ff3670-fd08-4db2-909a-1073fc09c4a8\",\"timestamp\":\"2026-12-30T06:40:32.919219+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 2\"}", "message_id": "2248a4b4-3ead-4aee-9a51-a1f5ced8fdb1", "correlation_id": "d6ff3670-fd08-4db2-909a-1073fc09c4a8", "timestamp": 1798612832, "headers": {"causation-id": "d6ff3670-fd08-4db2-909a-1073fc09c4a8", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 5, "new-version": 5}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','eb35c9e3bd1b4f51880d24698147f3e1','5435054eda61bf4008a7db9ab06e2931b4eaa693c8ea442dadf83c65684047e5','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"92c7ace7-e858-4863-970b-8085788ed5ab\",\"command_id\":\"eb35c9e3-bd1b-4f51-880d-24698147f3e1\",\"timestamp\":\"2026-12-30T06:40:32.919551+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 6\"}", "message_id": "92c7ace7-e858-4863-970b-8085788ed5ab", "correlation_id": "eb35c9e3-bd1b-4f51-880d-24698147f3e1", "timestamp": 1798612832, "headers": {"causation-id": "eb35c9e3-bd1b-4f51-880d-24698147f3e1", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 9, "new-version": 9}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','eb35d1849dfb44cda0f4d45b32d3b19e','188c85395326f44c4e8a11737375abc6f547a7def117f99fcac36855eb1f9f82','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"ae99e213-a87f-4ffc-8fe7-6a323d177b46\",\"command_id\":\"eb35d184-9dfb-44cd-a0f4-d45b32d3b19e\",\"timestamp\":\"2026-12-30T06:40:32.920068+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 13\"}", "message_id": "ae99e213-a87f-4ffc-8fe7-6a323d177b46", "correlation_id": "eb35d184-9dfb-44cd-a0f4-d45b32d3b19e", "timestamp": 1798612832, "headers": {"causation-id": "eb35d184-9dfb-44cd-a0f4-d45b32d3b19e", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 16, "new-version": 16}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','ed64aca0cfed4a89bb0db562f98c7806','0fb75d23dac379b333e71cae0a8fae306ff4a718118ea474199f6d4fe41f81db','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"27fc6c60-c03e-4d37-88ca-fbccd9b4fe18\",\"command_id\":\"ed64aca0-cfed-4a89-bb0d-b562f98c7806\",\"timestamp\":\"2026-12-30T06:40:32.920238+00:00\",\"entity_id\":\"cd51f51f-1408-4047-a48b-73f9e3fad5cf\",\"value\":\"value 16\"}", "message_id": "27fc6c60-c03e-4d37-88ca-fbccd9b4fe18", "correlation_id": "ed64aca0-cfed-4a89-bb0d-b562f98c7806", "timestamp": 1798612832, "headers": {"causation-id": "ed64aca0-cfed-4a89-bb0d-b562f98c7806", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 19, "new-version": 19}, "events": []}','2026-12-30 06:40:32.921487','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
INSERT INTO "inbox" VALUES('t0123456789','7a729854c5e34101a9e0d7e488a44bd5','b73a5cc3708865f626fbf465b332e9882ca96aa99a2d9cba16da5e20bcac209f','rejected',1,'{"type": "CommandRejected", "body": "{\"event_id\":\"97e912c8-5c77-4d93-835d-7ea846c62e70\",\"command_id\":\"7a729854-c5e3-4101-a9e0-d7e488a44bd5\",\"timestamp\":\"2026-12-30T06:40:35.277518+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 74dc2680-eb1c-4d61-a6c7-578bc24cfd83.\"}", "message_id": "97e912c8-5c77-4d93-835d-7ea846c62e70", "correlation_id": "7a729854-c5e3-4101-a9e0-d7e488a44bd5", "timestamp": 1798612835, "headers": {"user-id": "ann", "causation-id": "7a729854-c5e3-4101-a9e0-d7e488a44bd5", "schema-version": 1, "new-version": 0}, "events": [], "aggregate_id": "74dc2680-eb1c-4d61-a6c7-578bc24cfd83", "aggregate_type": "entity"}','2026-12-30 06:40:35.278311','entity.UpdateValue','entity','74dc2680-eb1c-4d61-a6c7-578bc24cfd83');
INSERT INTO "inbox" VALUES('t0123456789','314a24c062404b4ca942e798e1ba1d3a','7ca9a4ef4a50395212156a65c5b927780d721b8d559cb9622d69546ace6f2079','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"01f6e5f1-f662-4e4c-b19e-09360ee3b863\",\"command_id\":\"314a24c0-6240-4b4c-a942-e798e1ba1d3a\",\"timestamp\":\"2026-12-30T06:40:37.403881+00:00\",\"entity_id\":\"a0ba41e9-b8b3-4422-bfe4-3c71b1112ca8\"}", "message_id": "01f6e5f1-f662-4e4c-b19e-09360ee3b863", "correlation_id": "314a24c0-6240-4b4c-a942-e798e1ba1d3a", "timestamp": 1798612837, "headers": {"causation-id": "314a24c0-6240-4b4c-a942-e798e1ba1d3a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "a0ba41e9-b8b3-4422-bfe4-3c71b1112ca8", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:40:37.405102','entity.Create','entity','a0ba41e9-b8b3-4422-bfe4-3c71b1112ca8');
INSERT INTO "inbox" VALUES('t0123456789','5ee28dcbe7204654af3d9b24372a716f','0d84814f1ac7f45e2aa49bf138ef355b0057baadddb685003898c86308c36079','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"097f0f2c-1ef9-4665-bdb8-c2b8231b5465\",\"command_id\":\"5ee28dcb-e720-4654-af3d-9b24372a716f\",\"timestamp\":\"2026-12-30T06:40:37.404143+00:00\",\"entity_id\":\"172c8c83-8b11-4a63-9b13-4c36ec5bd946\"}", "message_id": "097f0f2c-1ef9-4665-bdb8-c2b8231b5465", "correlation_id": "5ee28dcb-e720-4654-af3d-9b24372a716f", "timestamp": 1798612837, "headers": {"causation-id": "5ee28dcb-e720-4654-af3d-9b24372a716f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "172c8c83-8b11-4a63-9b13-4c36ec5bd946", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:40:37.405102','entity.Create','entity','172c8c83-8b11-4a63-9b13-4c36ec5bd946');
INSERT INTO "inbox" VALUES('t0123456789','40b87e8421814d1f9be1b94603b11b77','3b59dd63b6eae7d191bed59a5ddad06da19cdbc7c7cf44855475ebd0fef24e99','retrying',1,NULL,'2026-12-30 06:40:39.915520','entity.UpdateValue','entity','172c8c83-8b11-4a63-9b13-4c36ec5bd946');
INSERT INTO "inbox" VALUES('t0123456789','c44d42f9a1d84578ac0bc5803c5465cd','aaf17689aff574f63d136788ac6a334584072a024a38c2164e23677378a89fcb','retrying',2,NULL,'2026-12-30 06:40:39.915520','entity.UpdateValue','entity','a0ba41e9-b8b3-4422-bfe4-3c71b1112ca8');
INSERT INTO "inbox" VALUES('t0123456789','eb70903f4c594918ac548b6b6f836b4c','c970518a8bb23132f602600a6d5871bb5c1c3f8a47b8167a61dee61950d12bb8','retrying',1,NULL,'2026-12-30 06:40:39.915520','entity.UpdateValue','entity','a0ba41e9-b8b3-4422-bfe4-3c71b1112ca8');
INSERT INTO "inbox" VALUES('t0123456789','bf33aa4499a442608e941760ec6e4050','a84648aad581571f47bca1a40458eb5857ce4c68f07884e7589fecadeb45ed45','failed',2,'{"type": "CommandFailed", "body": "{\"event_id\":\"3acb0bb5-fc8f-4c8a-a4c9-0891a6d98d75\",\"command_id\":\"bf33aa44-99a4-4260-8e94-1760ec6e4050\",\"timestamp\":\"2026-12-30T06:40:47.832650+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}", "message_id": "3acb0bb5-fc8f-4c8a-a4c9-0891a6d98d75", "correlation_id": "bf33aa44-99a4-4260-8e94-1760ec6e4050", "timestamp": 1798612847, "headers": {"causation-id": "bf33aa44-99a4-4260-8e94-1760ec6e4050", "schema-version": 1}, "events": [], "aggregate_id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate_type": "entity", "error": "Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)", "failed_at": ["2026-12-30T06:40:46.235+00:00"]}','2026-12-30 06:40:47.832866','entity.UpdateValue','entity','cd51f51f-1408-4047-a48b-73f9e3fad5cf');
CREATE TABLE operation_commands (
	operation_id BIGINT NOT NULL, 
	command_id CHAR(32) NOT NULL, 
	fingerprint TEXT NOT NULL, 
	CONSTRAINT pk_operation_commands PRIMARY KEY (operation_id, command_id)
);
INSERT INTO "operation_commands" VALUES(1,'817fbd04420b492aa911169c527ebc29','4246dcea21e9');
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
INSERT INTO "operations" VALUES(1,'t0123456789','root','{"ids": [2]}','2026-12-30 06:40:48.960090','2026-12-30 06:40:48.977757','done',NULL,1,1,0,0,0,0,0,NULL);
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
INSERT INTO "outbox" VALUES(8,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"0618e4d5-19a6-475d-b544-b0f510775297","command_id":"92968b94-1330-4a38-95a5-121fdc669322","timestamp":"2026-12-30T06:40:32.918938+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 0"}','0618e4d5-19a6-475d-b544-b0f510775297','92968b94-1330-4a38-95a5-121fdc669322',1798612832,'{"causation-id": "92968b94-1330-4a38-95a5-121fdc669322", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 3, "new-version": 3}');
INSERT INTO "outbox" VALUES(9,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"e23d3e98-f467-4020-b1ca-747d20e2ec11","command_id":"50f63d1a-680f-4b33-b643-4ae278aa4395","timestamp":"2026-12-30T06:40:32.919127+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 1"}','e23d3e98-f467-4020-b1ca-747d20e2ec11','50f63d1a-680f-4b33-b643-4ae278aa4395',1798612832,'{"causation-id": "50f63d1a-680f-4b33-b643-4ae278aa4395", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 4, "new-version": 4}');
INSERT INTO "outbox" VALUES(10,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"2248a4b4-3ead-4aee-9a51-a1f5ced8fdb1","command_id":"d6ff3670-fd08-4db2-909a-1073fc09c4a8","timestamp":"2026-12-30T06:40:32.919219+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 2"}','2248a4b4-3ead-4aee-9a51-a1f5ced8fdb1','d6ff3670-fd08-4db2-909a-1073fc09c4a8',1798612832,'{"causation-id": "d6ff3670-fd08-4db2-909a-1073fc09c4a8", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 5, "new-version": 5}');
INSERT INTO "outbox" VALUES(11,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"4c17b28e-232d-4cf9-9265-350302a839e3","command_id":"5a8597c2-d1e7-4639-b82f-c121749c7849","timestamp":"2026-12-30T06:40:32.919303+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 3"}','4c17b28e-232d-4cf9-9265-350302a839e3','5a8597c2-d1e7-4639-b82f-c121749c7849',1798612832,'{"causation-id": "5a8597c2-d1e7-4639-b82f-c121749c7849", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 6, "new-version": 6}');
INSERT INTO "outbox" VALUES(12,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"83eed3d7-2dba-48e5-a11d-e477d276da19","command_id":"82156125-cac6-4586-9c3c-bea279b8915d","timestamp":"2026-12-30T06:40:32.919389+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 4"}','83eed3d7-2dba-48e5-a11d-e477d276da19','82156125-cac6-4586-9c3c-bea279b8915d',1798612832,'{"causation-id": "82156125-cac6-4586-9c3c-bea279b8915d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 7, "new-version": 7}');
INSERT INTO "outbox" VALUES(13,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"0036d588-6928-40c9-835e-e3e39e43d9f0","command_id":"350cdde3-1b7f-49c6-9d37-1f6c215fba92","timestamp":"2026-12-30T06:40:32.919466+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 5"}','0036d588-6928-40c9-835e-e3e39e43d9f0','350cdde3-1b7f-49c6-9d37-1f6c215fba92',1798612832,'{"causation-id": "350cdde3-1b7f-49c6-9d37-1f6c215fba92", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 8, "new-version": 8}');
INSERT INTO "outbox" VALUES(14,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"92c7ace7-e858-4863-970b-8085788ed5ab","command_id":"eb35c9e3-bd1b-4f51-880d-24698147f3e1","timestamp":"2026-12-30T06:40:32.919551+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 6"}','92c7ace7-e858-4863-970b-8085788ed5ab','eb35c9e3-bd1b-4f51-880d-24698147f3e1',1798612832,'{"causation-id": "eb35c9e3-bd1b-4f51-880d-24698147f3e1", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 9, "new-version": 9}');
INSERT INTO "outbox" VALUES(15,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"e2313e23-279a-4343-872b-3fc1e61a27b2","command_id":"828a2d2d-cc03-4b54-9761-098d22779bf7","timestamp":"2026-12-30T06:40:32.919648+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 7"}','e2313e23-279a-4343-872b-3fc1e61a27b2','828a2d2d-cc03-4b54-9761-098d22779bf7',1798612832,'{"causation-id": "828a2d2d-cc03-4b54-9761-098d22779bf7", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 10, "new-version": 10}');
INSERT INTO "outbox" VALUES(16,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"4bcc8d05-9f89-4dd5-bb34-96661e728b00","command_id":"73a24f50-de45-4704-b156-5f7073ea467d","timestamp":"2026-12-30T06:40:32.919757+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 8"}','4bcc8d05-9f89-4dd5-bb34-96661e728b00','73a24f50-de45-4704-b156-5f7073ea467d',1798612832,'{"causation-id": "73a24f50-de45-4704-b156-5f7073ea467d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 11, "new-version": 11}');
INSERT INTO "outbox" VALUES(17,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"354035ac-5b0a-4d4a-b762-9ec72cb92660","command_id":"86a05d12-cefa-448e-b47c-5609b382f8d7","timestamp":"2026-12-30T06:40:32.919833+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 9"}','354035ac-5b0a-4d4a-b762-9ec72cb92660','86a05d12-cefa-448e-b47c-5609b382f8d7',1798612832,'{"causation-id": "86a05d12-cefa-448e-b47c-5609b382f8d7", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 12, "new-version": 12}');
INSERT INTO "outbox" VALUES(18,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"8366064d-1cad-4c2f-8c92-c1d1a8331154","command_id":"3599b477-064d-4a6c-935d-707d10a42089","timestamp":"2026-12-30T06:40:32.919893+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 10"}','8366064d-1cad-4c2f-8c92-c1d1a8331154','3599b477-064d-4a6c-935d-707d10a42089',1798612832,'{"causation-id": "3599b477-064d-4a6c-935d-707d10a42089", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 13, "new-version": 13}');
INSERT INTO "outbox" VALUES(19,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"70d133b1-709d-48a0-b22a-a90775ac04c8","command_id":"3bfcdd47-6361-4676-b36d-6db5ab2c55cb","timestamp":"2026-12-30T06:40:32.919954+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 11"}','70d133b1-709d-48a0-b22a-a90775ac04c8','3bfcdd47-6361-4676-b36d-6db5ab2c55cb',1798612832,'{"causation-id": "3bfcdd47-6361-4676-b36d-6db5ab2c55cb", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 14, "new-version": 14}');
INSERT INTO "outbox" VALUES(20,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"a5155850-655e-486c-94b9-0715e275c73e","command_id":"9837cd04-8b7a-4e3c-85f6-f172a3f58402","timestamp":"2026-12-30T06:40:32.920012+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 12"}','a5155850-655e-486c-94b9-0715e275c73e','9837cd04-8b7a-4e3c-85f6-f172a3f58402',1798612832,'{"causation-id": "9837cd04-8b7a-4e3c-85f6-f172a3f58402", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 15, "new-version": 15}');
INSERT INTO "outbox" VALUES(21,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"ae99e213-a87f-4ffc-8fe7-6a323d177b46","command_id":"eb35d184-9dfb-44cd-a0f4-d45b32d3b19e","timestamp":"2026-12-30T06:40:32.920068+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 13"}','ae99e213-a87f-4ffc-8fe7-6a323d177b46','eb35d184-9dfb-44cd-a0f4-d45b32d3b19e',1798612832,'{"causation-id": "eb35d184-9dfb-44cd-a0f4-d45b32d3b19e", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 16, "new-version": 16}');
INSERT INTO "outbox" VALUES(22,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"21245b25-7acc-48d3-ab9d-17b4ba0628af","command_id":"b9081b1b-930d-44e8-bb82-aa4619d87c37","timestamp":"2026-12-30T06:40:32.920125+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 14"}','21245b25-7acc-48d3-ab9d-17b4ba0628af','b9081b1b-930d-44e8-bb82-aa4619d87c37',1798612832,'{"causation-id": "b9081b1b-930d-44e8-bb82-aa4619d87c37", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 17, "new-version": 17}');
INSERT INTO "outbox" VALUES(23,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"36b54fff-d6e8-4a59-8a59-e10e3fc5d5ac","command_id":"2e072fc0-7085-44fa-9168-aab2bb95b233","timestamp":"2026-12-30T06:40:32.920182+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 15"}','36b54fff-d6e8-4a59-8a59-e10e3fc5d5ac','2e072fc0-7085-44fa-9168-aab2bb95b233',1798612832,'{"causation-id": "2e072fc0-7085-44fa-9168-aab2bb95b233", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 18, "new-version": 18}');
INSERT INTO "outbox" VALUES(24,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"27fc6c60-c03e-4d37-88ca-fbccd9b4fe18","command_id":"ed64aca0-cfed-4a89-bb0d-b562f98c7806","timestamp":"2026-12-30T06:40:32.920238+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 16"}','27fc6c60-c03e-4d37-88ca-fbccd9b4fe18','ed64aca0-cfed-4a89-bb0d-b562f98c7806',1798612832,'{"causation-id": "ed64aca0-cfed-4a89-bb0d-b562f98c7806", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 19, "new-version": 19}');
INSERT INTO "outbox" VALUES(25,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"8a7b5799-08df-4cd5-bd98-daffa44d7500","command_id":"9d3d669d-b070-4ebb-9fb0-42d42902198f","timestamp":"2026-12-30T06:40:32.920300+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 17"}','8a7b5799-08df-4cd5-bd98-daffa44d7500','9d3d669d-b070-4ebb-9fb0-42d42902198f',1798612832,'{"causation-id": "9d3d669d-b070-4ebb-9fb0-42d42902198f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 20, "new-version": 20}');
INSERT INTO "outbox" VALUES(26,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"39c456d7-9cda-48b4-aa5d-25e18c798f47","command_id":"429b15f7-e62c-4bae-ba81-17ca670ff3c6","timestamp":"2026-12-30T06:40:32.920359+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 18"}','39c456d7-9cda-48b4-aa5d-25e18c798f47','429b15f7-e62c-4bae-ba81-17ca670ff3c6',1798612832,'{"causation-id": "429b15f7-e62c-4bae-ba81-17ca670ff3c6", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 21, "new-version": 21}');
INSERT INTO "outbox" VALUES(27,'t0123456789',NULL,'cd51f51f14084047a48b73f9e3fad5cf','entity.Updated','{"event_id":"8ca8274f-b556-43d5-b479-63172106cb4c","command_id":"b6fb6146-2cf0-4825-aa1a-046454204452","timestamp":"2026-12-30T06:40:32.920419+00:00","entity_id":"cd51f51f-1408-4047-a48b-73f9e3fad5cf","value":"value 19"}','8ca8274f-b556-43d5-b479-63172106cb4c','b6fb6146-2cf0-4825-aa1a-046454204452',1798612832,'{"causation-id": "b6fb6146-2cf0-4825-aa1a-046454204452", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "cd51f51f-1408-4047-a48b-73f9e3fad5cf", "aggregate-version": 22, "new-version": 22}');
INSERT INTO "outbox" VALUES(28,'t0123456789',NULL,NULL,'CommandRejected','{"event_id":"97e912c8-5c77-4d93-835d-7ea846c62e70","command_id":"7a729854-c5e3-4101-a9e0-d7e488a44bd5","timestamp":"2026-12-30T06:40:35.277518+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity 74dc2680-eb1c-4d61-a6c7-578bc24cfd83."}','97e912c8-5c77-4d93-835d-7ea846c62e70','7a729854-c5e3-4101-a9e0-d7e488a44bd5',1798612835,'{"user-id": "ann", "causation-id": "7a729854-c5e3-4101-a9e0-d7e488a44bd5", "schema-version": 1, "new-version": 0}');
INSERT INTO "outbox" VALUES(29,'t0123456789',NULL,'a0ba41e9b8b34422bfe43c71b1112ca8','entity.Created','{"event_id":"01f6e5f1-f662-4e4c-b19e-09360ee3b863","command_id":"314a24c0-6240-4b4c-a942-e798e1ba1d3a","timestamp":"2026-12-30T06:40:37.403881+00:00","entity_id":"a0ba41e9-b8b3-4422-bfe4-3c71b1112ca8"}','01f6e5f1-f662-4e4c-b19e-09360ee3b863','314a24c0-6240-4b4c-a942-e798e1ba1d3a',1798612837,'{"causation-id": "314a24c0-6240-4b4c-a942-e798e1ba1d3a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "a0ba41e9-b8b3-4422-bfe4-3c71b1112ca8", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(30,'t0123456789',NULL,'172c8c838b114a639b134c36ec5bd946','entity.Created','{"event_id":"097f0f2c-1ef9-4665-bdb8-c2b8231b5465","command_id":"5ee28dcb-e720-4654-af3d-9b24372a716f","timestamp":"2026-12-30T06:40:37.404143+00:00","entity_id":"172c8c83-8b11-4a63-9b13-4c36ec5bd946"}','097f0f2c-1ef9-4665-bdb8-c2b8231b5465','5ee28dcb-e720-4654-af3d-9b24372a716f',1798612837,'{"causation-id": "5ee28dcb-e720-4654-af3d-9b24372a716f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "172c8c83-8b11-4a63-9b13-4c36ec5bd946", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(31,'t0123456789',NULL,NULL,'CommandFailed','{"event_id":"3acb0bb5-fc8f-4c8a-a4c9-0891a6d98d75","command_id":"bf33aa44-99a4-4260-8e94-1760ec6e4050","timestamp":"2026-12-30T06:40:47.832650+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}','3acb0bb5-fc8f-4c8a-a4c9-0891a6d98d75','bf33aa44-99a4-4260-8e94-1760ec6e4050',1798612847,'{"causation-id": "bf33aa44-99a4-4260-8e94-1760ec6e4050", "schema-version": 1}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2026-12-30 06:40:21.272373');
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
INSERT INTO "processes" VALUES('eeed9d6f07f9474f89c2a5b1d0e3fc20','t0123456789','consumer','consumer','vm',15941,'0.6.0+gac803f468','2026-12-30 06:40:22.691863','2026-12-30 06:40:23.243605',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('53f06255970e40daba1479b004b4565c','t0123456789','consumer','consumer','vm',15951,'0.6.0+gac803f468','2026-12-30 06:40:24.663841','2026-12-30 06:40:25.222988',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('baf22c801fe74ed4b18e6a8e43cd31b1','t0123456789','consumer','consumer','vm',15960,'0.6.0+gac803f468','2026-12-30 06:40:26.667430','2026-12-30 06:40:27.225543',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('eae7880282bb4df9bfebd20c34878344','t0123456789','consumer','consumer','vm',15969,'0.6.0+gac803f468','2026-12-30 06:40:29.145687','2026-12-30 06:40:29.283390',0,0,1.50731746241892172744e-01,0.0,'[]',NULL,1,NULL,1,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('0755920ccd5840a69fd2e845ff8f5f1b','t0123456789','relay','relay','vm',15978,'0.6.0+gac803f468','2026-12-30 06:40:31.075633','2026-12-30 06:40:31.355413',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('1bb5fa06e9a34b29aa0d913cb71fbec1','t0123456789','consumer','consumer','vm',15984,'0.6.0+gac803f468','2026-12-30 06:40:32.836746','2026-12-30 06:40:33.389973',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('c78f9d40f4f74164ab4ebdfd043ec0a4','t0123456789','consumer','consumer','vm',15994,'0.6.0+gac803f468','2026-12-30 06:40:35.187590','2026-12-30 06:40:35.742463',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('f3f23014a916440d9dff8bef2570911c','t0123456789','consumer','consumer','vm',16003,'0.6.0+gac803f468','2026-12-30 06:40:37.296649','2026-12-30 06:40:37.861313',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('63b7e393b9e9432e97ed985a33d499f5','t0123456789','consumer','consumer','vm',16013,'0.6.0+gac803f468','2026-12-30 06:40:39.818205','2026-12-30 06:40:40.372009',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('e29d40e7445e41f8bc137217c1385e15','t0123456789','consumer','consumer','vm',16061,'0.6.0+gac803f468','2026-12-30 06:40:46.151214','2026-12-30 06:40:46.698818',0,0,0.0,0.0,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1',NULL,NULL,NULL,NULL,NULL,NULL,'{}');
CREATE TABLE removed (
	component TEXT NOT NULL, 
	aggregate_type TEXT NOT NULL, 
	aggregate_id CHAR(32) NOT NULL, 
	version INTEGER NOT NULL, integer_id BIGINT, text_id TEXT, 
	CONSTRAINT pk_removed PRIMARY KEY (component, aggregate_type, aggregate_id)
);
INSERT INTO "removed" VALUES('t0123456789','order','376f861d9f454eb0ac9e225bbeabd6e3',2,NULL,NULL);
CREATE TABLE retries (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	due_at DATETIME NOT NULL, 
	body BLOB NOT NULL, 
	properties JSON NOT NULL
, command_id CHAR(32), attempt INTEGER, sends INTEGER DEFAULT '0' NOT NULL, error TEXT, reason TEXT, line CHAR(32), place BIGINT, starts INTEGER DEFAULT '0' NOT NULL, askers JSON, joins CHAR(32), task_type TEXT, task_due_at DATETIME, task_lease CHAR(32), task_began_at DATETIME);
INSERT INTO "retries" VALUES(1,'t0123456789','2026-12-30 06:40:48.009702',X'7B22636F6D6D616E645F6964223A202263343464343266392D613164382D343537382D616330622D633538303363353436356364222C2022656E746974795F6964223A202261306261343165392D623862332D343432322D626665342D336337316231313132636138222C202276616C7565223A202262756720756E74696C2032227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "c44d42f9-a1d8-4578-ac0b-c5803c5465cd", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-30T06:40:39.913+00:00"}}','c44d42f9a1d84578ac0bc5803c5465cd',2,0,'RuntimeError: the handler has a bug, for now (at support/misbehaving.py:84 in update)','attempt','a0ba41e9b8b34422bfe43c71b1112ca8',1798612839915109,0,'[["nobody", null]]',NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(2,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A202265623730393033662D346335392D343931382D616335342D386236623666383336623463222C2022656E746974795F6964223A202261306261343165392D623862332D343432322D626665342D336337316231313132636138222C202276616C7565223A2022626568696E64227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "eb70903f-4c59-4918-ac54-8b6b6f836b4c", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','eb70903f4c594918ac548b6b6f836b4c',1,0,NULL,'turn','a0ba41e9b8b34422bfe43c71b1112ca8',1798612839915346,0,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(3,'t0123456789','2026-12-30 06:40:48.009702',X'7B22636F6D6D616E645F6964223A202234306238376538342D323138312D346431662D396265312D623934363033623131623737222C2022656E746974795F6964223A202231373263386338332D386231312D346136332D396231332D346333366563356264393436222C202276616C7565223A2022696E20616E20686F7572227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "40b87e84-2181-4d1f-9be1-b94603b11b77", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','40b87e8421814d1f9be1b94603b11b77',1,0,NULL,'date',NULL,1798616439906593,0,NULL,'172c8c838b114a639b134c36ec5bd946',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(5,'t0123456789','2026-12-30 06:40:48.009702',X'7B22636F6D6D616E645F6964223A202238313766626430342D343230622D343932612D613931312D313639633532376562633239222C2022656E746974795F6964223A202263643531663531662D313430382D343034372D613438622D373366396533666164356366222C202276616C7565223A20226275672C20666F72206E6F77227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "817fbd04-420b-492a-a911-169c527ebc29", "headers": {"retry-attempt": 2, "retry-first": 2, "retry-history": "", "retry-origin": "2026-12-30T06:40:24.760000+00:00 2", "retry-error": "RuntimeError: the handler has a bug"}}','817fbd04420b492aa911169c527ebc29',2,0,NULL,'attempt',NULL,1798612848972217,0,NULL,'cd51f51f14084047a48b73f9e3fad5cf',NULL,NULL,NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','entity.Create',1,'shop','2026-12-30 06:40:23.236112','2026-12-30 06:40:23.236112',1);
INSERT INTO "senders" VALUES('t0123456789','entity.UpdateValue',1,'(says no name)','2026-12-30 06:40:23.236112','2026-12-30 06:40:46.692931',30);
INSERT INTO "senders" VALUES('t0123456789','order.Close',1,'(says no name)','2026-12-30 06:40:29.274161','2026-12-30 06:40:29.274161',1);
INSERT INTO "senders" VALUES('t0123456789','order.Place',1,'(says no name)','2026-12-30 06:40:29.274161','2026-12-30 06:40:29.274161',1);
INSERT INTO "senders" VALUES('t0123456789','entity.Create',1,'(says no name)','2026-12-30 06:40:37.854176','2026-12-30 06:40:37.854176',2);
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
INSERT INTO "sqlite_sequence" VALUES('audit',6);
INSERT INTO "sqlite_sequence" VALUES('outbox',31);
INSERT INTO "sqlite_sequence" VALUES('dead_letters',4);
INSERT INTO "sqlite_sequence" VALUES('retries',5);
INSERT INTO "sqlite_sequence" VALUES('operations',1);
COMMIT;
