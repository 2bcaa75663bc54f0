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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:58:45.850507','root','migrate','{"from": [], "to": ["c034"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:58:47.145471','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:59:01.599684','root','read','{"page": "dead list", "letters": [3, 2, 1]}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 16:59:03.566829','root','dead group','{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-05 16:59:06.690464','root','waiting cancel','{"ids": ["94cc6c8d-adfc-4ce2-8226-8d9038293146"], "commands": 1}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2027-01-05 16:59:07.499790','root','dead replay','{"ids": [2], "letters": 1}','root');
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','failed','RuntimeError: the handler has a bug','ab3ff976a4414b96a5ca3e0d4dea6de7','entity.UpdateValue','{}','Traceback (most recent call last):
  File "worker/processing/settlement.py", line 247, in _run
    handled = self._run_handler(command, item, expected_version)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/processing/settlement.py", line 276, in _run_handler
    events = self._dispatcher.handle(command)  # The project''s handler runs here.
             ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/dispatch.py", line 200, in handle
    return handler.handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/command_handler.py", line 271, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
','["2027-01-05T16:58:50.792+00:00"]',X'7B22636F6D6D616E645F6964223A202261623366663937362D613434312D346239362D613563612D336530643464656136646537222C2022656E746974795F6964223A202239396131393564332D393235652D343839642D623366632D343762613465363132326361222C202276616C7565223A2022627567227D',123,'{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "ab3ff976-a441-4b96-a5ca-3e0d4dea6de7", "headers": {}}','2027-01-05 16:58:50.798625','4246dcea21e9');
INSERT INTO "dead_letters" VALUES(3,'t0123456789','unsendable','error: int too large to convert','cd49f940a36d4c40a8f85a62af177b23','entity.Created','{}',NULL,'[]',X'7B226576656E745F6964223A2232633237663666382D356233352D343731622D623765662D366338386364623938333262222C22636F6D6D616E645F6964223A2263643439663934302D613336642D346334302D613866382D356136326166313737623233222C2274696D657374616D70223A22323032372D30312D30355431363A35383A34392E3139313336312B30303A3030222C22656E746974795F6964223A2239396131393564332D393235652D343839642D623366632D343762613465363132326361227D',201,'{"sent-as": "event", "message_id": "2c27f6f8-5b35-471b-b7ef-6c88cdb9832b", "correlation_id": "cd49f940-a36d-4c40-a8f8-5a62af177b23", "timestamp": -1, "headers": {"causation-id": "cd49f940-a36d-4c40-a8f8-5a62af177b23", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "99a195d3-925e-489d-b3fc-47ba4e6122ca"}','2027-01-05 16:58:55.298932','4330adbc22c0');
INSERT INTO "dead_letters" VALUES(4,'t0123456789','cancelled','Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)','94cc6c8dadfc4ce282268d9038293146','entity.UpdateValue','{}',NULL,'["2027-01-05T16:59:05.266+00:00"]',X'7B22636F6D6D616E645F6964223A202239346363366338642D616466632D346365322D383232362D386439303338323933313436222C2022656E746974795F6964223A202239396131393564332D393235652D343839642D623366632D343762613465363132326361222C202276616C7565223A2022627567227D',123,'{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "94cc6c8d-adfc-4ce2-8226-8d9038293146", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-05T16:59:05.266+00:00"}}','2027-01-05 16:59:06.711094','cc30eea536fc');
CREATE TABLE entities (
	id CHAR(32) NOT NULL, 
	value TEXT, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_entities PRIMARY KEY (id), 
	CONSTRAINT ck_entities_version_is_positive CHECK (version > 0)
);
INSERT INTO "entities" VALUES('99a195d3925e489db3fc47ba4e6122ca','value 19',22);
INSERT INTO "entities" VALUES('427da9a2fdde43c599dde875e56acf01',NULL,1);
INSERT INTO "entities" VALUES('b1d6e33af109443ebd07825b8f8c3d14',NULL,1);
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
INSERT INTO "inbox" VALUES('t0123456789','844b32efd8c34b81823be012abf36fcd','dbeba57b9fe399c983fea8f1a270bc929e5860ea215898f31c34919ff7a66722','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"57ada657-4d30-4f26-9634-e4f703275c8e\",\"command_id\":\"844b32ef-d8c3-4b81-823b-e012abf36fcd\",\"timestamp\":\"2027-01-05T16:58:49.210158+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"one\"}", "message_id": "57ada657-4d30-4f26-9634-e4f703275c8e", "correlation_id": "844b32ef-d8c3-4b81-823b-e012abf36fcd", "timestamp": 1799168329, "headers": {"causation-id": "844b32ef-d8c3-4b81-823b-e012abf36fcd", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:58:49.211712','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','cd49f940a36d4c40a8f85a62af177b23','6802b04cfe85632610f43728a6e8ddce848a724975f8784e187995f771cf263b','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"2c27f6f8-5b35-471b-b7ef-6c88cdb9832b\",\"command_id\":\"cd49f940-a36d-4c40-a8f8-5a62af177b23\",\"timestamp\":\"2027-01-05T16:58:49.191361+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\"}", "message_id": "2c27f6f8-5b35-471b-b7ef-6c88cdb9832b", "correlation_id": "cd49f940-a36d-4c40-a8f8-5a62af177b23", "timestamp": 1799168329, "headers": {"causation-id": "cd49f940-a36d-4c40-a8f8-5a62af177b23", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:58:49.211712','entity.Create','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','399fcc30d4574c70bcbf08fa2e216024','80a8bfaf17b5114d44b9c0b6ace4bcf03df6a197bf3c50c627b10b4827014964','retrying',2,NULL,'2027-01-05 16:59:07.531761','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','ab3ff976a4414b96a5ca3e0d4dea6de7','7016f5d74a2ec79398e30a4ceb7a889f02d870e40d1a4997b891baa70ba344b2','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"b30c4183-2e2b-4a88-8571-73da5f52bbaa\",\"command_id\":\"ab3ff976-a441-4b96-a5ca-3e0d4dea6de7\",\"timestamp\":\"2027-01-05T16:58:50.799044+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}", "message_id": "b30c4183-2e2b-4a88-8571-73da5f52bbaa", "correlation_id": "ab3ff976-a441-4b96-a5ca-3e0d4dea6de7", "timestamp": 1799168330, "headers": {"causation-id": "ab3ff976-a441-4b96-a5ca-3e0d4dea6de7", "schema-version": 1}, "events": [], "aggregate_id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate_type": "entity", "error": "RuntimeError: the handler has a bug", "failed_at": ["2027-01-05T16:58:50.792+00:00"]}','2027-01-05 16:58:50.804941','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','9bb6ba720f284a46b1e1c53e78e51297','02f694cbf84a8d48c4ed9278ef4f8c65cedb07b70acdf4ecd5d6ddc6b8079533','rejected',1,'{"type": "CommandRejected", "body": "{\"event_id\":\"7d2aa991-db98-468b-96bc-4e2d8cb17829\",\"command_id\":\"9bb6ba72-0f28-4a46-b1e1-c53e78e51297\",\"timestamp\":\"2027-01-05T16:58:52.443169+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 4521835b-d6a3-42b4-ad4a-4eed5920e426.\"}", "message_id": "7d2aa991-db98-468b-96bc-4e2d8cb17829", "correlation_id": "9bb6ba72-0f28-4a46-b1e1-c53e78e51297", "timestamp": 1799168332, "headers": {"causation-id": "9bb6ba72-0f28-4a46-b1e1-c53e78e51297", "schema-version": 1, "new-version": 0}, "events": [], "aggregate_id": "4521835b-d6a3-42b4-ad4a-4eed5920e426", "aggregate_type": "entity"}','2027-01-05 16:58:52.443929','entity.UpdateValue','entity','4521835b-d6a3-42b4-ad4a-4eed5920e426');
INSERT INTO "inbox" VALUES('t0123456789','5f0f7b8d6add4846bf38b76a0cde3131','d740c037594aa454726cef6e0c6705073ba252ace3aeeebc38f627da588ff3c5','applied',1,'{"type": "order.Closed", "body": "{\"event_id\":\"87cbd45f-7f09-4ae4-be35-6f3b8227b908\",\"command_id\":\"5f0f7b8d-6add-4846-bf38-b76a0cde3131\",\"timestamp\":\"2027-01-05T16:58:53.947226+00:00\",\"order_id\":\"77b62889-3129-4a2e-a6f0-6a09b9d71455\"}", "message_id": "87cbd45f-7f09-4ae4-be35-6f3b8227b908", "correlation_id": "5f0f7b8d-6add-4846-bf38-b76a0cde3131", "timestamp": 1799168333, "headers": {"causation-id": "5f0f7b8d-6add-4846-bf38-b76a0cde3131", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "77b62889-3129-4a2e-a6f0-6a09b9d71455", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-05 16:58:53.963544','order.Close','order','77b62889-3129-4a2e-a6f0-6a09b9d71455');
INSERT INTO "inbox" VALUES('t0123456789','a936755cbfce4854aa2bf4fd39c4618c','9bcaf66f579254b056cdf1484b5aaefa5b6d215b9c0520df66e51192e47cc432','applied',1,'{"type": "order.Placed", "body": "{\"event_id\":\"4cb88a11-009b-4579-b008-cac6bc923db0\",\"command_id\":\"a936755c-bfce-4854-aa2b-f4fd39c4618c\",\"timestamp\":\"2027-01-05T16:58:53.906964+00:00\",\"order_id\":\"77b62889-3129-4a2e-a6f0-6a09b9d71455\"}", "message_id": "4cb88a11-009b-4579-b008-cac6bc923db0", "correlation_id": "a936755c-bfce-4854-aa2b-f4fd39c4618c", "timestamp": 1799168333, "headers": {"causation-id": "a936755c-bfce-4854-aa2b-f4fd39c4618c", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "77b62889-3129-4a2e-a6f0-6a09b9d71455", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:58:53.963544','order.Place','order','77b62889-3129-4a2e-a6f0-6a09b9d71455');
INSERT INTO "inbox" VALUES('t0123456789','0c4b668c2305413096d07a6fb34587a7','36d12d46929e9e60e9ab1d0294e81b012afc4bd3c4e70b5ab9ab35a0cdc2400b','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"22ca1b99-de0c-4e3c-bd2f-52cc940ff0b4\",\"command_id\":\"0c4b668c-2305-4130-96d0-7a6fb34587a7\",\"timestamp\":\"2027-01-05T16:58:56.477230+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 18\"}", "message_id": "22ca1b99-de0c-4e3c-bd2f-52cc940ff0b4", "correlation_id": "0c4b668c-2305-4130-96d0-7a6fb34587a7", "timestamp": 1799168336, "headers": {"causation-id": "0c4b668c-2305-4130-96d0-7a6fb34587a7", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 21, "new-version": 21}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','2203b027ad3b464b9b6fafeac1cee198','9a5e24f2c603d77b03df7779f6ec32d2e227c7e561933bd1f77e4cc28de6e989','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"e7b10f42-47c5-4e5a-8794-5cac5b99b553\",\"command_id\":\"2203b027-ad3b-464b-9b6f-afeac1cee198\",\"timestamp\":\"2027-01-05T16:58:56.477303+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 19\"}", "message_id": "e7b10f42-47c5-4e5a-8794-5cac5b99b553", "correlation_id": "2203b027-ad3b-464b-9b6f-afeac1cee198", "timestamp": 1799168336, "headers": {"causation-id": "2203b027-ad3b-464b-9b6f-afeac1cee198", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 22, "new-version": 22}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','2855581880824a4d91af9db580c8f554','5696ff70ab6f54185b7ef837e57ee22ab367ae3a217783acdbe2b290a2cb0503','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"ba41fefb-9641-40cf-9a4a-6f8c15360f44\",\"command_id\":\"28555818-8082-4a4d-91af-9db580c8f554\",\"timestamp\":\"2027-01-05T16:58:56.472967+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 4\"}", "message_id": "ba41fefb-9641-40cf-9a4a-6f8c15360f44", "correlation_id": "28555818-8082-4a4d-91af-9db580c8f554", "timestamp": 1799168336, "headers": {"causation-id": "28555818-8082-4a4d-91af-9db580c8f554", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 7, "new-version": 7}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','2cfe60fc80784ffaa4da175e68c39aea','ece7c761e1da75da18fe40276e2886a4a8a09c28d5dde08c6909caed1961d800','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"fd453c7c-32e3-427a-a5b8-b9c028ea2484\",\"command_id\":\"2cfe60fc-8078-4ffa-a4da-175e68c39aea\",\"timestamp\":\"2027-01-05T16:58:56.473399+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 9\"}", "message_id": "fd453c7c-32e3-427a-a5b8-b9c028ea2484", "correlation_id": "2cfe60fc-8078-4ffa-a4da-175e68c39aea", "timestamp": 1799168336, "headers": {"causation-id": "2cfe60fc-8078-4ffa-a4da-175e68c39aea", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 12, "new-version": 12}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','3e9daa4df9b54214911e3bf6eacb9303','b10e7555c78a21dc620c861c404049a00c36f98e89d5fd2c910afcda8be54508','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"51ea7c8a-e1ac-49dd-a000-ff0c23d46330\",\"command_id\":\"3e9daa4d-f9b5-4214-911e-3bf6eacb9303\",\"timestamp\":\"2027-01-05T16:58:56.472473+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 1\"}", "message_id": "51ea7c8a-e1ac-49dd-a000-ff0c23d46330", "correlation_id": "3e9daa4d-f9b5-4214-911e-3bf6eacb9303", "timestamp": 1799168336, "headers": {"causation-id": "3e9daa4d-f9b5-4214-911e-3bf6eacb9303", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 4, "new-version": 4}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','41952e8555d0482fbf42b02095300e21','2555d2fea9fe19f2a4fd32eebbe1f71c27f61ac3521b00175d96b96265bdf4f3','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"ce7bb6d5-e59c-4d7f-b360-9fa27cc7eaca\",\"command_id\":\"41952e85-55d0-482f-bf42-b02095300e21\",\"timestamp\":\"2027-01-05T16:58:56.473225+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 7\"}", "message_id": "ce7bb6d5-e59c-4d7f-b360-9fa27cc7eaca", "correlation_id": "41952e85-55d0-482f-bf42-b02095300e21", "timestamp": 1799168336, "headers": {"causation-id": "41952e85-55d0-482f-bf42-b02095300e21", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 10, "new-version": 10}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','486864a985b645b89253433264bd6bc8','ade21a74d6bf013c9fbadec84750aa66c230aae32901a8fe005674d7d0697dfd','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"d2b0d1cc-94b0-43e0-ad10-508cfb4ed727\",\"command_id\":\"486864a9-85b6-45b8-9253-433264bd6bc8\",\"timestamp\":\"2027-01-05T16:58:56.472650+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 2\"}", "message_id": "d2b0d1cc-94b0-43e0-ad10-508cfb4ed727", "correlation_id": "486864a9-85b6-45b8-9253-433264bd6bc8", "timestamp": 1799168336, "headers": {"causation-id": "486864a9-85b6-45b8-9253-433264bd6bc8", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 5, "new-version": 5}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','51623e50046a43d8b98719e45c1dc20a','a541225897f60c9db851c371b472d7ebcac9aefaa9725460ad7a2eaaf15d3a05','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"202ae609-cd27-4e3b-9bce-dd288a2189a5\",\"command_id\":\"51623e50-046a-43d8-b987-19e45c1dc20a\",\"timestamp\":\"2027-01-05T16:58:56.477054+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 16\"}", "message_id": "202ae609-cd27-4e3b-9bce-dd288a2189a5", "correlation_id": "51623e50-046a-43d8-b987-19e45c1dc20a", "timestamp": 1799168336, "headers": {"causation-id": "51623e50-046a-43d8-b987-19e45c1dc20a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 19, "new-version": 19}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','789b0420b9f24621b37556d0da3dde41','c14491abafcf52739caef29830cd5bdd64d4dd647eb06960d065f536ef812f53','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"a9fd1b3f-128d-4659-82ef-bcd50682c4d6\",\"command_id\":\"789b0420-b9f2-4621-b375-56d0da3dde41\",\"timestamp\":\"2027-01-05T16:58:56.473117+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 6\"}", "message_id": "a9fd1b3f-128d-4659-82ef-bcd50682c4d6", "correlation_id": "789b0420-b9f2-4621-b375-56d0da3dde41", "timestamp": 1799168336, "headers": {"causation-id": "789b0420-b9f2-4621-b375-56d0da3dde41", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 9, "new-version": 9}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','7ab6b8ea81e14e839f237522af8756fb','63ec052e66d70b3c098057a0e30894e758ebf21e15aa40507fd3ec497461dc48','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"bc0d75a1-7497-40d8-9fc7-79f16a9e6abe\",\"command_id\":\"7ab6b8ea-81e1-4e83-9f23-7522af8756fb\",\"timestamp\":\"2027-01-05T16:58:56.473048+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 5\"}", "message_id": "bc0d75a1-7497-40d8-9fc7-79f16a9e6abe", "correlation_id": "7ab6b8ea-81e1-4e83-9f23-7522af8756fb", "timestamp": 1799168336, "headers": {"causation-id": "7ab6b8ea-81e1-4e83-9f23-7522af8756fb", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 8, "new-version": 8}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','8e165429e27b4d6281aaee893ef06675','f67334ea68443a8fa55c9153b4daa1b606a29fdb75f36b7d0970541b4f4cc202','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"49f32d53-c58f-42ed-a098-1aaa90e44420\",\"command_id\":\"8e165429-e27b-4d62-81aa-ee893ef06675\",\"timestamp\":\"2027-01-05T16:58:56.472861+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 3\"}", "message_id": "49f32d53-c58f-42ed-a098-1aaa90e44420", "correlation_id": "8e165429-e27b-4d62-81aa-ee893ef06675", "timestamp": 1799168336, "headers": {"causation-id": "8e165429-e27b-4d62-81aa-ee893ef06675", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 6, "new-version": 6}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','957a33566ee04d2ab4472a12f9962c12','470f4e3737cf2afa7fee432945aef72c6ef8c39d0f48efdb5ba164b612b58660','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"52cfffc4-8281-48b4-917f-22fe44702a0f\",\"command_id\":\"957a3356-6ee0-4d2a-b447-2a12f9962c12\",\"timestamp\":\"2027-01-05T16:58:56.473457+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 10\"}", "message_id": "52cfffc4-8281-48b4-917f-22fe44702a0f", "correlation_id": "957a3356-6ee0-4d2a-b447-2a12f9962c12", "timestamp": 1799168336, "headers": {"causation-id": "957a3356-6ee0-4d2a-b447-2a12f9962c12", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 13, "new-version": 13}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','a6558e3fddba4fa3bd356d5f1d65a736','078b1810181287f33de7d90f5f4b184929bbaec6a3401f26fd1a42cf2b019272','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"11c2822e-db49-4b8d-85da-ada03c8c5fc0\",\"command_id\":\"a6558e3f-ddba-4fa3-bd35-6d5f1d65a736\",\"timestamp\":\"2027-01-05T16:58:56.465733+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 0\"}", "message_id": "11c2822e-db49-4b8d-85da-ada03c8c5fc0", "correlation_id": "a6558e3f-ddba-4fa3-bd35-6d5f1d65a736", "timestamp": 1799168336, "headers": {"causation-id": "a6558e3f-ddba-4fa3-bd35-6d5f1d65a736", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 3, "new-version": 3}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','a8dbb35cbc14457e8fcdddd660eb23bd','50c5eb6e0d55a9eec63a35ab1ad38bba5a2dcf1b77df9b62745f6e81e819c891','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"fd4b4653-5e40-40a3-8c79-bc28477c0b4d\",\"command_id\":\"a8dbb35c-bc14-457e-8fcd-ddd660eb23bd\",\"timestamp\":\"2027-01-05T16:58:56.473658+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 14\"}", "message_id": "fd4b4653-5e40-40a3-8c79-bc28477c0b4d", "correlation_id": "a8dbb35c-bc14-457e-8fcd-ddd660eb23bd", "timestamp": 1799168336, "headers": {"causation-id": "a8dbb35c-bc14-457e-8fcd-ddd660eb23bd", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 17, "new-version": 17}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','af7125239ba440c68677ba3dd72db53f','e1e58f74005d7f4f98ed06af808e18b92f32feba128e09934ffed86850c05c30','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"1b96f5d2-94dd-45d5-8172-128789e64dd7\",\"command_id\":\"af712523-9ba4-40c6-8677-ba3dd72db53f\",\"timestamp\":\"2027-01-05T16:58:56.473333+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 8\"}", "message_id": "1b96f5d2-94dd-45d5-8172-128789e64dd7", "correlation_id": "af712523-9ba4-40c6-8677-ba3dd72db53f", "timestamp": 1799168336, "headers": {"causation-id": "af712523-9ba4-40c6-8677-ba3dd72db53f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 11, "new-version": 11}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','b4fb30ac8e0441d1a6282ead25d29041','b7cdc0b58c6adaae134a0089fbebdd61a8ecebc3d299c5ee815dc6c0058a65f2','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"b788e599-72e4-4483-a2d2-253bb61b3e19\",\"command_id\":\"b4fb30ac-8e04-41d1-a628-2ead25d29041\",\"timestamp\":\"2027-01-05T16:58:56.476966+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 15\"}", "message_id": "b788e599-72e4-4483-a2d2-253bb61b3e19", "correlation_id": "b4fb30ac-8e04-41d1-a628-2ead25d29041", "timestamp": 1799168336, "headers": {"causation-id": "b4fb30ac-8e04-41d1-a628-2ead25d29041", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 18, "new-version": 18}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','d1675ac3a12347dab2a61b03ded4a446','531cd6ff2e764401d6ea48cbc78c21d68b409e9f8de0d7ca10ebd3baadbe2f91','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"dbfb9fba-601d-4243-a511-6c1c6ed734f7\",\"command_id\":\"d1675ac3-a123-47da-b2a6-1b03ded4a446\",\"timestamp\":\"2027-01-05T16:58:56.477168+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 17\"}", "message_id": "dbfb9fba-601d-4243-a511-6c1c6ed734f7", "correlation_id": "d1675ac3-a123-47da-b2a6-1b03ded4a446", "timestamp": 1799168336, "headers": {"causation-id": "d1675ac3-a123-47da-b2a6-1b03ded4a446", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 20, "new-version": 20}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','d6c2f9c4c5e649ac9dfe3759470d1efa','3ef63e1063b523043605c0ceddad0536919939b95990b04d7cb62f1896399c8b','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"be1126e0-3b8f-4b47-8172-528544201d83\",\"command_id\":\"d6c2f9c4-c5e6-49ac-9dfe-3759470d1efa\",\"timestamp\":\"2027-01-05T16:58:56.473561+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 12\"}", "message_id": "be1126e0-3b8f-4b47-8172-528544201d83", "correlation_id": "d6c2f9c4-c5e6-49ac-9dfe-3759470d1efa", "timestamp": 1799168336, "headers": {"causation-id": "d6c2f9c4-c5e6-49ac-9dfe-3759470d1efa", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 15, "new-version": 15}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','e137a69ce8f54b679e98fa01cd117979','14b7b724554868bedabc2c0466f9aeec5828a5a9f4523ddd42a6c928caea598b','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"b24b13f5-088b-4825-ba94-23673e24a6ed\",\"command_id\":\"e137a69c-e8f5-4b67-9e98-fa01cd117979\",\"timestamp\":\"2027-01-05T16:58:56.473609+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 13\"}", "message_id": "b24b13f5-088b-4825-ba94-23673e24a6ed", "correlation_id": "e137a69c-e8f5-4b67-9e98-fa01cd117979", "timestamp": 1799168336, "headers": {"causation-id": "e137a69c-e8f5-4b67-9e98-fa01cd117979", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 16, "new-version": 16}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','f1b6d3ab55c340c7931f4aaa28bc5943','cbbf04276a9c3b1bef1f5863b7ca459f1bc06a573e0937a67fc3c8b3d7ad53a8','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"bed61381-b246-4452-97d4-ea2489269894\",\"command_id\":\"f1b6d3ab-55c3-40c7-931f-4aaa28bc5943\",\"timestamp\":\"2027-01-05T16:58:56.473509+00:00\",\"entity_id\":\"99a195d3-925e-489d-b3fc-47ba4e6122ca\",\"value\":\"value 11\"}", "message_id": "bed61381-b246-4452-97d4-ea2489269894", "correlation_id": "f1b6d3ab-55c3-40c7-931f-4aaa28bc5943", "timestamp": 1799168336, "headers": {"causation-id": "f1b6d3ab-55c3-40c7-931f-4aaa28bc5943", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 14, "new-version": 14}, "events": []}','2027-01-05 16:58:56.478678','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
INSERT INTO "inbox" VALUES('t0123456789','eab6660e5dd34cf392d2e31b7a18ee61','757b692d0ddfbe7bd8ba4cbd52e62a00f590cedbc0cbab1d1b3a9f12fd9dd1d6','rejected',1,'{"type": "CommandRejected", "body": "{\"event_id\":\"96bb202b-b950-46ee-b6ed-60359d59e856\",\"command_id\":\"eab6660e-5dd3-4cf3-92d2-e31b7a18ee61\",\"timestamp\":\"2027-01-05T16:58:57.940187+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 6d7e8f3e-2f29-421c-9473-4fde6ba317ee.\"}", "message_id": "96bb202b-b950-46ee-b6ed-60359d59e856", "correlation_id": "eab6660e-5dd3-4cf3-92d2-e31b7a18ee61", "timestamp": 1799168337, "headers": {"user-id": "ann", "causation-id": "eab6660e-5dd3-4cf3-92d2-e31b7a18ee61", "schema-version": 1, "new-version": 0}, "events": [], "aggregate_id": "6d7e8f3e-2f29-421c-9473-4fde6ba317ee", "aggregate_type": "entity"}','2027-01-05 16:58:57.946215','entity.UpdateValue','entity','6d7e8f3e-2f29-421c-9473-4fde6ba317ee');
INSERT INTO "inbox" VALUES('t0123456789','920c37ab42304a7896d5b651fbe4dc5a','24bd5115faff2776083f96c483d1b06926569c4c7a8020fa7e994d9a74103878','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"7896ccdc-cb07-453e-811d-4c83f5f1eff3\",\"command_id\":\"920c37ab-4230-4a78-96d5-b651fbe4dc5a\",\"timestamp\":\"2027-01-05T16:58:58.954908+00:00\",\"entity_id\":\"b1d6e33a-f109-443e-bd07-825b8f8c3d14\"}", "message_id": "7896ccdc-cb07-453e-811d-4c83f5f1eff3", "correlation_id": "920c37ab-4230-4a78-96d5-b651fbe4dc5a", "timestamp": 1799168338, "headers": {"causation-id": "920c37ab-4230-4a78-96d5-b651fbe4dc5a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "b1d6e33a-f109-443e-bd07-825b8f8c3d14", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:58:58.955846','entity.Create','entity','b1d6e33a-f109-443e-bd07-825b8f8c3d14');
INSERT INTO "inbox" VALUES('t0123456789','d6e87bb1a8b8488c93d5bd264059ef1f','49846e0625d1042f9043456462aa2e9e0ee17ca7ea6cd35f019d8ed2761d1ddc','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"5ab34ae7-6a9c-4091-b202-960381a98862\",\"command_id\":\"d6e87bb1-a8b8-488c-93d5-bd264059ef1f\",\"timestamp\":\"2027-01-05T16:58:58.948682+00:00\",\"entity_id\":\"427da9a2-fdde-43c5-99dd-e875e56acf01\"}", "message_id": "5ab34ae7-6a9c-4091-b202-960381a98862", "correlation_id": "d6e87bb1-a8b8-488c-93d5-bd264059ef1f", "timestamp": 1799168338, "headers": {"causation-id": "d6e87bb1-a8b8-488c-93d5-bd264059ef1f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "427da9a2-fdde-43c5-99dd-e875e56acf01", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:58:58.955846','entity.Create','entity','427da9a2-fdde-43c5-99dd-e875e56acf01');
INSERT INTO "inbox" VALUES('t0123456789','7f932970ba41495b902346332811851c','9ffe9d440bc24bd98dfbe5bce740f247ee6b232900cf07e2a8f4f855197818b4','retrying',2,NULL,'2027-01-05 16:59:00.408006','entity.UpdateValue','entity','427da9a2-fdde-43c5-99dd-e875e56acf01');
INSERT INTO "inbox" VALUES('t0123456789','d53a62ea757f4d638b07cd85c87ef70b','e8d0f016174bb4588eb7e2853458a541f490387e665175d38e9fed7bbc8808a4','retrying',1,NULL,'2027-01-05 16:59:00.408006','entity.UpdateValue','entity','427da9a2-fdde-43c5-99dd-e875e56acf01');
INSERT INTO "inbox" VALUES('t0123456789','f8fca37a467042218aacff1731dab8a5','d3b5e88e8b31b6ca0a54a259e4520ab67798e1726eefaf1916bc12f0493a0c6e','retrying',1,NULL,'2027-01-05 16:59:00.408006','entity.UpdateValue','entity','b1d6e33a-f109-443e-bd07-825b8f8c3d14');
INSERT INTO "inbox" VALUES('t0123456789','94cc6c8dadfc4ce282268d9038293146','52c3f4f2a59e625f131d10168d0778f20814e1dc9949ccb21dd7832120e5c4a7','failed',2,'{"type": "CommandFailed", "body": "{\"event_id\":\"45f1abbd-b31f-41b7-8380-e70aaa2999ee\",\"command_id\":\"94cc6c8d-adfc-4ce2-8226-8d9038293146\",\"timestamp\":\"2027-01-05T16:59:06.711323+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}", "message_id": "45f1abbd-b31f-41b7-8380-e70aaa2999ee", "correlation_id": "94cc6c8d-adfc-4ce2-8226-8d9038293146", "timestamp": 1799168346, "headers": {"causation-id": "94cc6c8d-adfc-4ce2-8226-8d9038293146", "schema-version": 1}, "events": [], "aggregate_id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate_type": "entity", "error": "Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)", "failed_at": ["2027-01-05T16:59:05.266+00:00"]}','2027-01-05 16:59:06.711787','entity.UpdateValue','entity','99a195d3-925e-489d-b3fc-47ba4e6122ca');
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
INSERT INTO "operation_commands" VALUES(1,'399fcc30d4574c70bcbf08fa2e216024','4246dcea21e9');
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
INSERT INTO "operations" VALUES(1,'t0123456789','root','{"ids": [2]}','2027-01-05 16:59:07.502339','2027-01-05 16:59:07.535706','done',NULL,1,1,0,0,0,0,0,NULL);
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
INSERT INTO "outbox" VALUES(8,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"11c2822e-db49-4b8d-85da-ada03c8c5fc0","command_id":"a6558e3f-ddba-4fa3-bd35-6d5f1d65a736","timestamp":"2027-01-05T16:58:56.465733+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 0"}','11c2822e-db49-4b8d-85da-ada03c8c5fc0','a6558e3f-ddba-4fa3-bd35-6d5f1d65a736',1799168336,'{"causation-id": "a6558e3f-ddba-4fa3-bd35-6d5f1d65a736", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 3, "new-version": 3}');
INSERT INTO "outbox" VALUES(9,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"51ea7c8a-e1ac-49dd-a000-ff0c23d46330","command_id":"3e9daa4d-f9b5-4214-911e-3bf6eacb9303","timestamp":"2027-01-05T16:58:56.472473+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 1"}','51ea7c8a-e1ac-49dd-a000-ff0c23d46330','3e9daa4d-f9b5-4214-911e-3bf6eacb9303',1799168336,'{"causation-id": "3e9daa4d-f9b5-4214-911e-3bf6eacb9303", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 4, "new-version": 4}');
INSERT INTO "outbox" VALUES(10,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"d2b0d1cc-94b0-43e0-ad10-508cfb4ed727","command_id":"486864a9-85b6-45b8-9253-433264bd6bc8","timestamp":"2027-01-05T16:58:56.472650+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 2"}','d2b0d1cc-94b0-43e0-ad10-508cfb4ed727','486864a9-85b6-45b8-9253-433264bd6bc8',1799168336,'{"causation-id": "486864a9-85b6-45b8-9253-433264bd6bc8", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 5, "new-version": 5}');
INSERT INTO "outbox" VALUES(11,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"49f32d53-c58f-42ed-a098-1aaa90e44420","command_id":"8e165429-e27b-4d62-81aa-ee893ef06675","timestamp":"2027-01-05T16:58:56.472861+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 3"}','49f32d53-c58f-42ed-a098-1aaa90e44420','8e165429-e27b-4d62-81aa-ee893ef06675',1799168336,'{"causation-id": "8e165429-e27b-4d62-81aa-ee893ef06675", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 6, "new-version": 6}');
INSERT INTO "outbox" VALUES(12,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"ba41fefb-9641-40cf-9a4a-6f8c15360f44","command_id":"28555818-8082-4a4d-91af-9db580c8f554","timestamp":"2027-01-05T16:58:56.472967+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 4"}','ba41fefb-9641-40cf-9a4a-6f8c15360f44','28555818-8082-4a4d-91af-9db580c8f554',1799168336,'{"causation-id": "28555818-8082-4a4d-91af-9db580c8f554", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 7, "new-version": 7}');
INSERT INTO "outbox" VALUES(13,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"bc0d75a1-7497-40d8-9fc7-79f16a9e6abe","command_id":"7ab6b8ea-81e1-4e83-9f23-7522af8756fb","timestamp":"2027-01-05T16:58:56.473048+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 5"}','bc0d75a1-7497-40d8-9fc7-79f16a9e6abe','7ab6b8ea-81e1-4e83-9f23-7522af8756fb',1799168336,'{"causation-id": "7ab6b8ea-81e1-4e83-9f23-7522af8756fb", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 8, "new-version": 8}');
INSERT INTO "outbox" VALUES(14,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"a9fd1b3f-128d-4659-82ef-bcd50682c4d6","command_id":"789b0420-b9f2-4621-b375-56d0da3dde41","timestamp":"2027-01-05T16:58:56.473117+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 6"}','a9fd1b3f-128d-4659-82ef-bcd50682c4d6','789b0420-b9f2-4621-b375-56d0da3dde41',1799168336,'{"causation-id": "789b0420-b9f2-4621-b375-56d0da3dde41", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 9, "new-version": 9}');
INSERT INTO "outbox" VALUES(15,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"ce7bb6d5-e59c-4d7f-b360-9fa27cc7eaca","command_id":"41952e85-55d0-482f-bf42-b02095300e21","timestamp":"2027-01-05T16:58:56.473225+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 7"}','ce7bb6d5-e59c-4d7f-b360-9fa27cc7eaca','41952e85-55d0-482f-bf42-b02095300e21',1799168336,'{"causation-id": "41952e85-55d0-482f-bf42-b02095300e21", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 10, "new-version": 10}');
INSERT INTO "outbox" VALUES(16,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"1b96f5d2-94dd-45d5-8172-128789e64dd7","command_id":"af712523-9ba4-40c6-8677-ba3dd72db53f","timestamp":"2027-01-05T16:58:56.473333+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 8"}','1b96f5d2-94dd-45d5-8172-128789e64dd7','af712523-9ba4-40c6-8677-ba3dd72db53f',1799168336,'{"causation-id": "af712523-9ba4-40c6-8677-ba3dd72db53f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 11, "new-version": 11}');
INSERT INTO "outbox" VALUES(17,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"fd453c7c-32e3-427a-a5b8-b9c028ea2484","command_id":"2cfe60fc-8078-4ffa-a4da-175e68c39aea","timestamp":"2027-01-05T16:58:56.473399+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 9"}','fd453c7c-32e3-427a-a5b8-b9c028ea2484','2cfe60fc-8078-4ffa-a4da-175e68c39aea',1799168336,'{"causation-id": "2cfe60fc-8078-4ffa-a4da-175e68c39aea", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 12, "new-version": 12}');
INSERT INTO "outbox" VALUES(18,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"52cfffc4-8281-48b4-917f-22fe44702a0f","command_id":"957a3356-6ee0-4d2a-b447-2a12f9962c12","timestamp":"2027-01-05T16:58:56.473457+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 10"}','52cfffc4-8281-48b4-917f-22fe44702a0f','957a3356-6ee0-4d2a-b447-2a12f9962c12',1799168336,'{"causation-id": "957a3356-6ee0-4d2a-b447-2a12f9962c12", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 13, "new-version": 13}');
INSERT INTO "outbox" VALUES(19,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"bed61381-b246-4452-97d4-ea2489269894","command_id":"f1b6d3ab-55c3-40c7-931f-4aaa28bc5943","timestamp":"2027-01-05T16:58:56.473509+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 11"}','bed61381-b246-4452-97d4-ea2489269894','f1b6d3ab-55c3-40c7-931f-4aaa28bc5943',1799168336,'{"causation-id": "f1b6d3ab-55c3-40c7-931f-4aaa28bc5943", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 14, "new-version": 14}');
INSERT INTO "outbox" VALUES(20,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"be1126e0-3b8f-4b47-8172-528544201d83","command_id":"d6c2f9c4-c5e6-49ac-9dfe-3759470d1efa","timestamp":"2027-01-05T16:58:56.473561+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 12"}','be1126e0-3b8f-4b47-8172-528544201d83','d6c2f9c4-c5e6-49ac-9dfe-3759470d1efa',1799168336,'{"causation-id": "d6c2f9c4-c5e6-49ac-9dfe-3759470d1efa", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 15, "new-version": 15}');
INSERT INTO "outbox" VALUES(21,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"b24b13f5-088b-4825-ba94-23673e24a6ed","command_id":"e137a69c-e8f5-4b67-9e98-fa01cd117979","timestamp":"2027-01-05T16:58:56.473609+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 13"}','b24b13f5-088b-4825-ba94-23673e24a6ed','e137a69c-e8f5-4b67-9e98-fa01cd117979',1799168336,'{"causation-id": "e137a69c-e8f5-4b67-9e98-fa01cd117979", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 16, "new-version": 16}');
INSERT INTO "outbox" VALUES(22,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"fd4b4653-5e40-40a3-8c79-bc28477c0b4d","command_id":"a8dbb35c-bc14-457e-8fcd-ddd660eb23bd","timestamp":"2027-01-05T16:58:56.473658+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 14"}','fd4b4653-5e40-40a3-8c79-bc28477c0b4d','a8dbb35c-bc14-457e-8fcd-ddd660eb23bd',1799168336,'{"causation-id": "a8dbb35c-bc14-457e-8fcd-ddd660eb23bd", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 17, "new-version": 17}');
INSERT INTO "outbox" VALUES(23,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"b788e599-72e4-4483-a2d2-253bb61b3e19","command_id":"b4fb30ac-8e04-41d1-a628-2ead25d29041","timestamp":"2027-01-05T16:58:56.476966+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 15"}','b788e599-72e4-4483-a2d2-253bb61b3e19','b4fb30ac-8e04-41d1-a628-2ead25d29041',1799168336,'{"causation-id": "b4fb30ac-8e04-41d1-a628-2ead25d29041", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 18, "new-version": 18}');
INSERT INTO "outbox" VALUES(24,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"202ae609-cd27-4e3b-9bce-dd288a2189a5","command_id":"51623e50-046a-43d8-b987-19e45c1dc20a","timestamp":"2027-01-05T16:58:56.477054+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 16"}','202ae609-cd27-4e3b-9bce-dd288a2189a5','51623e50-046a-43d8-b987-19e45c1dc20a',1799168336,'{"causation-id": "51623e50-046a-43d8-b987-19e45c1dc20a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 19, "new-version": 19}');
INSERT INTO "outbox" VALUES(25,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"dbfb9fba-601d-4243-a511-6c1c6ed734f7","command_id":"d1675ac3-a123-47da-b2a6-1b03ded4a446","timestamp":"2027-01-05T16:58:56.477168+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 17"}','dbfb9fba-601d-4243-a511-6c1c6ed734f7','d1675ac3-a123-47da-b2a6-1b03ded4a446',1799168336,'{"causation-id": "d1675ac3-a123-47da-b2a6-1b03ded4a446", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 20, "new-version": 20}');
INSERT INTO "outbox" VALUES(26,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"22ca1b99-de0c-4e3c-bd2f-52cc940ff0b4","command_id":"0c4b668c-2305-4130-96d0-7a6fb34587a7","timestamp":"2027-01-05T16:58:56.477230+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 18"}','22ca1b99-de0c-4e3c-bd2f-52cc940ff0b4','0c4b668c-2305-4130-96d0-7a6fb34587a7',1799168336,'{"causation-id": "0c4b668c-2305-4130-96d0-7a6fb34587a7", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 21, "new-version": 21}');
INSERT INTO "outbox" VALUES(27,'t0123456789',NULL,'99a195d3925e489db3fc47ba4e6122ca','entity.Updated','{"event_id":"e7b10f42-47c5-4e5a-8794-5cac5b99b553","command_id":"2203b027-ad3b-464b-9b6f-afeac1cee198","timestamp":"2027-01-05T16:58:56.477303+00:00","entity_id":"99a195d3-925e-489d-b3fc-47ba4e6122ca","value":"value 19"}','e7b10f42-47c5-4e5a-8794-5cac5b99b553','2203b027-ad3b-464b-9b6f-afeac1cee198',1799168336,'{"causation-id": "2203b027-ad3b-464b-9b6f-afeac1cee198", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "99a195d3-925e-489d-b3fc-47ba4e6122ca", "aggregate-version": 22, "new-version": 22}');
INSERT INTO "outbox" VALUES(28,'t0123456789',NULL,NULL,'CommandRejected','{"event_id":"96bb202b-b950-46ee-b6ed-60359d59e856","command_id":"eab6660e-5dd3-4cf3-92d2-e31b7a18ee61","timestamp":"2027-01-05T16:58:57.940187+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity 6d7e8f3e-2f29-421c-9473-4fde6ba317ee."}','96bb202b-b950-46ee-b6ed-60359d59e856','eab6660e-5dd3-4cf3-92d2-e31b7a18ee61',1799168337,'{"user-id": "ann", "causation-id": "eab6660e-5dd3-4cf3-92d2-e31b7a18ee61", "schema-version": 1, "new-version": 0}');
INSERT INTO "outbox" VALUES(29,'t0123456789',NULL,'427da9a2fdde43c599dde875e56acf01','entity.Created','{"event_id":"5ab34ae7-6a9c-4091-b202-960381a98862","command_id":"d6e87bb1-a8b8-488c-93d5-bd264059ef1f","timestamp":"2027-01-05T16:58:58.948682+00:00","entity_id":"427da9a2-fdde-43c5-99dd-e875e56acf01"}','5ab34ae7-6a9c-4091-b202-960381a98862','d6e87bb1-a8b8-488c-93d5-bd264059ef1f',1799168338,'{"causation-id": "d6e87bb1-a8b8-488c-93d5-bd264059ef1f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "427da9a2-fdde-43c5-99dd-e875e56acf01", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(30,'t0123456789',NULL,'b1d6e33af109443ebd07825b8f8c3d14','entity.Created','{"event_id":"7896ccdc-cb07-453e-811d-4c83f5f1eff3","command_id":"920c37ab-4230-4a78-96d5-b651fbe4dc5a","timestamp":"2027-01-05T16:58:58.954908+00:00","entity_id":"b1d6e33a-f109-443e-bd07-825b8f8c3d14"}','7896ccdc-cb07-453e-811d-4c83f5f1eff3','920c37ab-4230-4a78-96d5-b651fbe4dc5a',1799168338,'{"causation-id": "920c37ab-4230-4a78-96d5-b651fbe4dc5a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "b1d6e33a-f109-443e-bd07-825b8f8c3d14", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(31,'t0123456789',NULL,NULL,'CommandFailed','{"event_id":"45f1abbd-b31f-41b7-8380-e70aaa2999ee","command_id":"94cc6c8d-adfc-4ce2-8226-8d9038293146","timestamp":"2027-01-05T16:59:06.711323+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}','45f1abbd-b31f-41b7-8380-e70aaa2999ee','94cc6c8d-adfc-4ce2-8226-8d9038293146',1799168346,'{"causation-id": "94cc6c8d-adfc-4ce2-8226-8d9038293146", "schema-version": 1}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-05 16:58:47.202321');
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
INSERT INTO "processes" VALUES('09ac0bc37d6741f8aa788fdb5da30e77','t0123456789','consumer','consumer','vm',664,'0.9.0+g80ea029d5','2027-01-05 16:58:48.870415','2027-01-05 16:58:49.514288',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('320e3e365cb04e9cbbd9f305dae08dae','t0123456789','consumer','consumer','vm',700,'0.9.0+g80ea029d5','2027-01-05 16:58:50.521732','2027-01-05 16:58:50.899768',0,0,1.77758953133086872178e-01,5.18288763771345140085e-01,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('bba68f541c474c4a9abb129634d2a0aa','t0123456789','consumer','consumer','vm',738,'0.9.0+g80ea029d5','2027-01-05 16:58:52.223579','2027-01-05 16:58:52.648425',0,0,2.3309653862021852827e-02,1.88492059442767478927e-02,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('72c4016aaefc4211953c49134147806e','t0123456789','consumer','consumer','vm',777,'0.9.0+g80ea029d5','2027-01-05 16:58:53.622848','2027-01-05 16:58:54.110139',0,0,0.186755627198629,4.24227035222380699508e-01,'[]',NULL,1,NULL,1,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('f46881e998eb45729590883114b4dba1','t0123456789','relay','relay','vm',808,'0.9.0+g80ea029d5','2027-01-05 16:58:55.133823','2027-01-05 16:58:55.488913',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('08438ee0d98148779f795a3835cc31f5','t0123456789','consumer','consumer','vm',828,'0.9.0+g80ea029d5','2027-01-05 16:58:56.324145','2027-01-05 16:58:56.665737',0,0,1.01719712945197132691e-01,3.95231001480278898441e-01,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('693fb585457e4f35ac7fe935fafe7a93','t0123456789','consumer','consumer','vm',862,'0.9.0+g80ea029d5','2027-01-05 16:58:57.686282','2027-01-05 16:58:58.039356',0,0,1.0578682074675564706e-01,0.52505628110867,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('e9691e7e8c3045baa7f407ae05e4a1a7','t0123456789','consumer','consumer','vm',884,'0.9.0+g80ea029d5','2027-01-05 16:58:58.792838','2027-01-05 16:58:59.149178',0,0,7.81377090992770861888e-02,2.82493402230714396594e-01,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('0c814649e3a74ca9bca937a8e4bb54b6','t0123456789','consumer','consumer','vm',907,'0.9.0+g80ea029d5','2027-01-05 16:59:00.174207','2027-01-05 16:59:00.505826',0,0,1.43459564564497765726e-01,4.05355116908936552455e-01,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('f37b8fb842614017aa01eaed471102a9','t0123456789','consumer','consumer','vm',983,'0.9.0+g80ea029d5','2027-01-05 16:59:04.753589','2027-01-05 16:59:05.435378',0,0,7.86958724373360118953e-01,6.57877129728146270437e-01,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1',NULL,NULL,NULL,NULL,NULL,NULL,'{}');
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
INSERT INTO "removed" VALUES('t0123456789','order','77b6288931294a2ea6f06a09b9d71455',2,NULL,NULL);
CREATE TABLE retries (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	due_at DATETIME NOT NULL, 
	body BLOB NOT NULL, 
	properties JSON NOT NULL
, command_id CHAR(32), attempt INTEGER, sends INTEGER DEFAULT '0' NOT NULL, error TEXT, reason TEXT, line CHAR(32), place BIGINT, starts INTEGER DEFAULT '0' NOT NULL, askers JSON, joins CHAR(32), task_type TEXT, task_due_at DATETIME, task_lease CHAR(32), task_began_at DATETIME);
INSERT INTO "retries" VALUES(1,'t0123456789','2027-01-05 16:59:06.606671',X'7B22636F6D6D616E645F6964223A202237663933323937302D626134312D343935622D393032332D343633333238313138353163222C2022656E746974795F6964223A202234323764613961322D666464652D343363352D393964642D653837356535366163663031222C202276616C7565223A202262756720756E74696C2032227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "7f932970-ba41-495b-9023-46332811851c", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-05T16:59:00.406+00:00"}}','7f932970ba41495b902346332811851c',2,0,'RuntimeError: the handler has a bug, for now (at support/misbehaving.py:84 in update)','attempt','427da9a2fdde43c599dde875e56acf01',1799168340407489,0,'[["nobody", null]]',NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(2,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A202264353361363265612D373537662D346436332D386230372D636438356338376566373062222C2022656E746974795F6964223A202234323764613961322D666464652D343363352D393964642D653837356535366163663031222C202276616C7565223A2022626568696E64227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "d53a62ea-757f-4d63-8b07-cd85c87ef70b", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','d53a62ea757f4d638b07cd85c87ef70b',1,0,NULL,'turn','427da9a2fdde43c599dde875e56acf01',1799168340407812,0,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(3,'t0123456789','2027-01-05 16:59:06.606671',X'7B22636F6D6D616E645F6964223A202266386663613337612D343637302D343232312D386161632D666631373331646162386135222C2022656E746974795F6964223A202262316436653333612D663130392D343433652D626430372D383235623866386333643134222C202276616C7565223A2022696E20616E20686F7572227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "f8fca37a-4670-4221-8aac-ff1731dab8a5", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','f8fca37a467042218aacff1731dab8a5',1,0,NULL,'date',NULL,1799171940383925,0,NULL,'b1d6e33af109443ebd07825b8f8c3d14',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(5,'t0123456789','2027-01-05 16:59:06.606671',X'7B22636F6D6D616E645F6964223A202233393966636333302D643435372D346337302D626362662D303866613265323136303234222C2022656E746974795F6964223A202239396131393564332D393235652D343839642D623366632D343762613465363132326361222C202276616C7565223A20226275672C20666F72206E6F77227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "399fcc30-d457-4c70-bcbf-08fa2e216024", "headers": {"retry-attempt": 2, "retry-first": 2, "retry-history": "", "retry-origin": "2027-01-05T16:58:50.799000+00:00 2", "retry-error": "RuntimeError: the handler has a bug"}}','399fcc30d4574c70bcbf08fa2e216024',2,0,NULL,'attempt',NULL,1799168347524064,0,NULL,'99a195d3925e489db3fc47ba4e6122ca',NULL,NULL,NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','entity.Create',1,'shop','2027-01-05 16:58:49.477052','2027-01-05 16:58:49.477052',1);
INSERT INTO "senders" VALUES('t0123456789','entity.UpdateValue',1,'(says no name)','2027-01-05 16:58:49.477052','2027-01-05 16:59:05.412836',30);
INSERT INTO "senders" VALUES('t0123456789','order.Close',1,'(says no name)','2027-01-05 16:58:54.085306','2027-01-05 16:58:54.085306',1);
INSERT INTO "senders" VALUES('t0123456789','order.Place',1,'(says no name)','2027-01-05 16:58:54.085306','2027-01-05 16:58:54.085306',1);
INSERT INTO "senders" VALUES('t0123456789','entity.Create',1,'(says no name)','2027-01-05 16:58:59.130799','2027-01-05 16:58:59.130799',2);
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
INSERT INTO "sqlite_sequence" VALUES('audit',6);
INSERT INTO "sqlite_sequence" VALUES('outbox',31);
INSERT INTO "sqlite_sequence" VALUES('dead_letters',4);
INSERT INTO "sqlite_sequence" VALUES('retries',5);
INSERT INTO "sqlite_sequence" VALUES('operations',1);
COMMIT;
