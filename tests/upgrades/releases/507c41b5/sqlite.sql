BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c032');
CREATE TABLE audit (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	at DATETIME NOT NULL, 
	actor TEXT NOT NULL, 
	action TEXT NOT NULL, 
	parameters JSON NOT NULL
, os_user TEXT);
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-03 07:43:50.311136','root','migrate','{"from": [], "to": ["c032"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-03 07:43:56.157207','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-03 07:45:20.768667','root','read','{"page": "dead list", "letters": [3, 2, 1]}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-03 07:45:36.093305','root','dead group','{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-03 07:45:48.441853','root','waiting cancel','{"ids": ["4de9474b-daed-4295-acd5-379aaa1069aa"], "commands": 1}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2027-01-03 07:45:53.799280','root','dead replay','{"ids": [2], "letters": 1}','root');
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','failed','RuntimeError: the handler has a bug','e50ad1bc001541f3aca23c9b91f8d158','entity.UpdateValue','{}','Traceback (most recent call last):
  File "worker/processing/settlement.py", line 194, in _run
    outcome, details = self._run_handler(command, item, expected_version)
                       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/processing/settlement.py", line 224, in _run_handler
    returned = self._dispatcher.handle(command)
               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/dispatch.py", line 194, in handle
    return handler.handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/command_handler.py", line 258, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
','["2027-01-03T07:44:12.349+00:00"]',X'7B22636F6D6D616E645F6964223A202265353061643162632D303031352D343166332D616361322D336339623931663864313538222C2022656E746974795F6964223A202235333963373736352D383238362D346264642D613163342D393164626261306230383166222C202276616C7565223A2022627567227D',123,'{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "e50ad1bc-0015-41f3-aca2-3c9b91f8d158", "headers": {}}','2027-01-03 07:44:12.361458','4246dcea21e9');
INSERT INTO "dead_letters" VALUES(3,'t0123456789','unsendable','error: int too large to convert','d376dba52f6541b28ffc89b26edb54e2','entity.Created','{}',NULL,'[]',X'7B226576656E745F6964223A2261636566323136362D366365662D346362302D383431362D626630636339656562353966222C22636F6D6D616E645F6964223A2264333736646261352D326636352D343162322D386666632D383962323665646235346532222C2274696D657374616D70223A22323032372D30312D30335430373A34343A30342E3633313735322B30303A3030222C22656E746974795F6964223A2235333963373736352D383238362D346264642D613163342D393164626261306230383166227D',201,'{"sent-as": "event", "message_id": "acef2166-6cef-4cb0-8416-bf0cc9eeb59f", "correlation_id": "d376dba5-2f65-41b2-8ffc-89b26edb54e2", "timestamp": -1, "headers": {"causation-id": "d376dba5-2f65-41b2-8ffc-89b26edb54e2", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "539c7765-8286-4bdd-a1c4-91dbba0b081f"}','2027-01-03 07:44:39.731417','4330adbc22c0');
INSERT INTO "dead_letters" VALUES(4,'t0123456789','cancelled','Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)','4de9474bdaed4295acd5379aaa1069aa','entity.UpdateValue','{}',NULL,'["2027-01-03T07:45:43.580+00:00"]',X'7B22636F6D6D616E645F6964223A202234646539343734622D646165642D343239352D616364352D333739616161313036396161222C2022656E746974795F6964223A202235333963373736352D383238362D346264642D613163342D393164626261306230383166222C202276616C7565223A2022627567227D',123,'{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "4de9474b-daed-4295-acd5-379aaa1069aa", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-03T07:45:43.580+00:00"}}','2027-01-03 07:45:48.498263','cc30eea536fc');
CREATE TABLE entities (
	id CHAR(32) NOT NULL, 
	value TEXT, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_entities PRIMARY KEY (id), 
	CONSTRAINT ck_entities_version_is_positive CHECK (version > 0)
);
INSERT INTO "entities" VALUES('539c776582864bdda1c491dbba0b081f','value 19',22);
INSERT INTO "entities" VALUES('6948595a59fa48369833696b15ecd66f',NULL,1);
INSERT INTO "entities" VALUES('d82006a28bd04e349d47a868a09a846a',NULL,1);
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
INSERT INTO "inbox" VALUES('t0123456789','d376dba52f6541b28ffc89b26edb54e2','ec617841af1410f88bab9b5531f062d4e4c2d1a8d4151d9ceeab94c72f034722','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"acef2166-6cef-4cb0-8416-bf0cc9eeb59f\",\"command_id\":\"d376dba5-2f65-41b2-8ffc-89b26edb54e2\",\"timestamp\":\"2027-01-03T07:44:04.631752+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\"}", "message_id": "acef2166-6cef-4cb0-8416-bf0cc9eeb59f", "correlation_id": "d376dba5-2f65-41b2-8ffc-89b26edb54e2", "timestamp": 1798962244, "headers": {"causation-id": "d376dba5-2f65-41b2-8ffc-89b26edb54e2", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:44:04.687197','entity.Create','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','fbd9ef5e2d044a70a2b9772362be7e4a','98451897a30d12ca5a166b6cbeaf79ea0aff190ba165b0cb30a503890ddce737','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"d569ee23-4abe-4822-9bfa-c7826d2dcabd\",\"command_id\":\"fbd9ef5e-2d04-4a70-a2b9-772362be7e4a\",\"timestamp\":\"2027-01-03T07:44:04.676839+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"one\"}", "message_id": "d569ee23-4abe-4822-9bfa-c7826d2dcabd", "correlation_id": "fbd9ef5e-2d04-4a70-a2b9-772362be7e4a", "timestamp": 1798962244, "headers": {"causation-id": "fbd9ef5e-2d04-4a70-a2b9-772362be7e4a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-03 07:44:04.687197','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','37552158abe8424c934c0757f49537e7','ea0691d2c2682f3312a2af4b628f8684dc0bf0cddb06140e109f17bb29959ae0','retrying',2,NULL,'2027-01-03 07:45:53.937148','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','e50ad1bc001541f3aca23c9b91f8d158','16de7ac4bfb55d24b8bb97156fd06a06df068accf52162956d09590b0ddd7c5d','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"7a6775a7-fbb0-4d4d-bda8-275e88eb5336\",\"command_id\":\"e50ad1bc-0015-41f3-aca2-3c9b91f8d158\",\"timestamp\":\"2027-01-03T07:44:12.362215+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}", "message_id": "7a6775a7-fbb0-4d4d-bda8-275e88eb5336", "correlation_id": "e50ad1bc-0015-41f3-aca2-3c9b91f8d158", "timestamp": 1798962252, "headers": {"causation-id": "e50ad1bc-0015-41f3-aca2-3c9b91f8d158", "schema-version": 1}, "events": [], "aggregate_id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate_type": "entity", "error": "RuntimeError: the handler has a bug", "failed_at": ["2027-01-03T07:44:12.349+00:00"]}','2027-01-03 07:44:12.373803','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','5024b4862ba34d5394a9e3a90e727d0c','10b15cb6ebcbb471538efb924d677e1e7ccd7fe108c86f3c636582d7c0346daa','rejected',1,'{"type": "CommandRejected", "body": "{\"event_id\":\"678d01b1-6d81-400f-8264-bcac8ea857ae\",\"command_id\":\"5024b486-2ba3-4d53-94a9-e3a90e727d0c\",\"timestamp\":\"2027-01-03T07:44:22.642711+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity d88bd0cf-33bf-43f0-adfd-682d024a94de.\"}", "message_id": "678d01b1-6d81-400f-8264-bcac8ea857ae", "correlation_id": "5024b486-2ba3-4d53-94a9-e3a90e727d0c", "timestamp": 1798962262, "headers": {"causation-id": "5024b486-2ba3-4d53-94a9-e3a90e727d0c", "schema-version": 1, "new-version": 0}, "events": [], "aggregate_id": "d88bd0cf-33bf-43f0-adfd-682d024a94de", "aggregate_type": "entity"}','2027-01-03 07:44:22.645154','entity.UpdateValue','entity','d88bd0cf-33bf-43f0-adfd-682d024a94de');
INSERT INTO "inbox" VALUES('t0123456789','16a18e3cc9134694bf6da2ef9d6bf3af','89f3faba627aff5b4453a670c24bfe013205a22cb381142ea9b87174a0c98d28','applied',1,'{"type": "order.Placed", "body": "{\"event_id\":\"2147b9c2-dcc0-402e-a85d-62a819b5121e\",\"command_id\":\"16a18e3c-c913-4694-bf6d-a2ef9d6bf3af\",\"timestamp\":\"2027-01-03T07:44:32.403871+00:00\",\"order_id\":\"0daaca48-655b-4782-81f8-16f49aa14bd7\"}", "message_id": "2147b9c2-dcc0-402e-a85d-62a819b5121e", "correlation_id": "16a18e3c-c913-4694-bf6d-a2ef9d6bf3af", "timestamp": 1798962272, "headers": {"causation-id": "16a18e3c-c913-4694-bf6d-a2ef9d6bf3af", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "0daaca48-655b-4782-81f8-16f49aa14bd7", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:44:32.569477','order.Place','order','0daaca48-655b-4782-81f8-16f49aa14bd7');
INSERT INTO "inbox" VALUES('t0123456789','af5748fab979462294113f9d6bcd723a','a89fcbdefe81a809db7c08a301784d51daed5586c621cd24db490adceeabe965','applied',1,'{"type": "order.Closed", "body": "{\"event_id\":\"58441655-d75d-4278-867d-a5cf3f826b94\",\"command_id\":\"af5748fa-b979-4622-9411-3f9d6bcd723a\",\"timestamp\":\"2027-01-03T07:44:32.551171+00:00\",\"order_id\":\"0daaca48-655b-4782-81f8-16f49aa14bd7\"}", "message_id": "58441655-d75d-4278-867d-a5cf3f826b94", "correlation_id": "af5748fa-b979-4622-9411-3f9d6bcd723a", "timestamp": 1798962272, "headers": {"causation-id": "af5748fa-b979-4622-9411-3f9d6bcd723a", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "0daaca48-655b-4782-81f8-16f49aa14bd7", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-03 07:44:32.569477','order.Close','order','0daaca48-655b-4782-81f8-16f49aa14bd7');
INSERT INTO "inbox" VALUES('t0123456789','0228993e43c24aa5a43ea8e6d325a839','1ad6f9cad621c1b51f76381e9f1c6989c0600075d60251c03f9ff4e2bf93c9f7','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"eebe1728-fb73-4b47-bf0d-e9cc7e5562ca\",\"command_id\":\"0228993e-43c2-4aa5-a43e-a8e6d325a839\",\"timestamp\":\"2027-01-03T07:44:48.439706+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 17\"}", "message_id": "eebe1728-fb73-4b47-bf0d-e9cc7e5562ca", "correlation_id": "0228993e-43c2-4aa5-a43e-a8e6d325a839", "timestamp": 1798962288, "headers": {"causation-id": "0228993e-43c2-4aa5-a43e-a8e6d325a839", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 20, "new-version": 20}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','087a459a5615485ea1c04234bbd6f58a','ccb1fafcf995ff2858b77b7450ed03c1bc0e92e32bd45a45b42aca91f3bada11','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"894c26c1-dc56-4f27-9236-1857f8ee5e74\",\"command_id\":\"087a459a-5615-485e-a1c0-4234bbd6f58a\",\"timestamp\":\"2027-01-03T07:44:48.443063+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 19\"}", "message_id": "894c26c1-dc56-4f27-9236-1857f8ee5e74", "correlation_id": "087a459a-5615-485e-a1c0-4234bbd6f58a", "timestamp": 1798962288, "headers": {"causation-id": "087a459a-5615-485e-a1c0-4234bbd6f58a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 22, "new-version": 22}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','091bb973bfa6442bbff7c7043565dcd6','ddc713f87ec62a0ba219093d024225814bb2dc62369c02bdbae3061afd2cc4bc','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"bd69a9c1-13b7-4b61-b5b4-b9cf2e3d6e01\",\"command_id\":\"091bb973-bfa6-442b-bff7-c7043565dcd6\",\"timestamp\":\"2027-01-03T07:44:48.435785+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 10\"}", "message_id": "bd69a9c1-13b7-4b61-b5b4-b9cf2e3d6e01", "correlation_id": "091bb973-bfa6-442b-bff7-c7043565dcd6", "timestamp": 1798962288, "headers": {"causation-id": "091bb973-bfa6-442b-bff7-c7043565dcd6", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 13, "new-version": 13}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','1626398f05924f1187c88e97e8b2864c','b144cabec53e7e25e82c9d992e57699864cfd25271b0598ea387ce9f16ddd9f5','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"d4b100ba-66fe-4d66-8a8c-c8241da9ba33\",\"command_id\":\"1626398f-0592-4f11-87c8-8e97e8b2864c\",\"timestamp\":\"2027-01-03T07:44:48.422123+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 3\"}", "message_id": "d4b100ba-66fe-4d66-8a8c-c8241da9ba33", "correlation_id": "1626398f-0592-4f11-87c8-8e97e8b2864c", "timestamp": 1798962288, "headers": {"causation-id": "1626398f-0592-4f11-87c8-8e97e8b2864c", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 6, "new-version": 6}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','1e3670b593a1409e9e21c41160f8376d','1881ef641c5cd2041cbbcef7ec883e7e5e984cddd69896fb0aab41f7677a9aa8','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"86bc5121-dd13-4d64-9416-b61cde9f9960\",\"command_id\":\"1e3670b5-93a1-409e-9e21-c41160f8376d\",\"timestamp\":\"2027-01-03T07:44:48.435603+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 9\"}", "message_id": "86bc5121-dd13-4d64-9416-b61cde9f9960", "correlation_id": "1e3670b5-93a1-409e-9e21-c41160f8376d", "timestamp": 1798962288, "headers": {"causation-id": "1e3670b5-93a1-409e-9e21-c41160f8376d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 12, "new-version": 12}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','2df55c708dcd4a7494b5f8949fcb66d1','395b7436d844ab07cff06e6b2464e1ddb903c33eb14766f7f0c4bd857eac282c','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"3f1cefb3-1113-4a7b-89db-22d0503e7e50\",\"command_id\":\"2df55c70-8dcd-4a74-94b5-f8949fcb66d1\",\"timestamp\":\"2027-01-03T07:44:48.439538+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 16\"}", "message_id": "3f1cefb3-1113-4a7b-89db-22d0503e7e50", "correlation_id": "2df55c70-8dcd-4a74-94b5-f8949fcb66d1", "timestamp": 1798962288, "headers": {"causation-id": "2df55c70-8dcd-4a74-94b5-f8949fcb66d1", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 19, "new-version": 19}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','312c67a79aa342148e83a55f702c3404','0521d2e16db32c1fdc674b47f1f47ce9da59a45ed163e3f2599c6ab3f013049f','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"9efe3089-28cd-4e20-a820-ec2de07cfbb6\",\"command_id\":\"312c67a7-9aa3-4214-8e83-a55f702c3404\",\"timestamp\":\"2027-01-03T07:44:48.434643+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 6\"}", "message_id": "9efe3089-28cd-4e20-a820-ec2de07cfbb6", "correlation_id": "312c67a7-9aa3-4214-8e83-a55f702c3404", "timestamp": 1798962288, "headers": {"causation-id": "312c67a7-9aa3-4214-8e83-a55f702c3404", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 9, "new-version": 9}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','36998092eb3e473f86ecd371a7cbfd98','a7a695c021377bdd0e756fc6d389482cf152017eed71a842339c419db394da3f','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"c310d48a-f8f8-4a82-848b-c87008c28b8b\",\"command_id\":\"36998092-eb3e-473f-86ec-d371a7cbfd98\",\"timestamp\":\"2027-01-03T07:44:48.442616+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 18\"}", "message_id": "c310d48a-f8f8-4a82-848b-c87008c28b8b", "correlation_id": "36998092-eb3e-473f-86ec-d371a7cbfd98", "timestamp": 1798962288, "headers": {"causation-id": "36998092-eb3e-473f-86ec-d371a7cbfd98", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 21, "new-version": 21}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','3fbfdd1df83c4cbabe5bafcdf11ad86d','f04863caa8f337b931fd713a367cb3b28f60449c24c7b797d0886818acd984aa','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"a1727010-b1ff-4bd8-8622-3e8b60a5709f\",\"command_id\":\"3fbfdd1d-f83c-4cba-be5b-afcdf11ad86d\",\"timestamp\":\"2027-01-03T07:44:48.421866+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 2\"}", "message_id": "a1727010-b1ff-4bd8-8622-3e8b60a5709f", "correlation_id": "3fbfdd1d-f83c-4cba-be5b-afcdf11ad86d", "timestamp": 1798962288, "headers": {"causation-id": "3fbfdd1d-f83c-4cba-be5b-afcdf11ad86d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 5, "new-version": 5}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','4f8ddfe8eac847aaa10059c1d1c2c2ff','ae6b409e48c40148f7f7449aa54218549edcdea4b697df07c40c38937a367ecc','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"8c00286a-bc68-4047-89ce-7e5b138be77e\",\"command_id\":\"4f8ddfe8-eac8-47aa-a100-59c1d1c2c2ff\",\"timestamp\":\"2027-01-03T07:44:48.431649+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 5\"}", "message_id": "8c00286a-bc68-4047-89ce-7e5b138be77e", "correlation_id": "4f8ddfe8-eac8-47aa-a100-59c1d1c2c2ff", "timestamp": 1798962288, "headers": {"causation-id": "4f8ddfe8-eac8-47aa-a100-59c1d1c2c2ff", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 8, "new-version": 8}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','6dd1458d7046471487e5f0737e8fe1e5','2a852106e896dd341d30800b64bbd0273509b1503aa82da3a34d0da91d6eda01','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"2a7aaa53-b67d-4ee4-b243-be3cbc5478bf\",\"command_id\":\"6dd1458d-7046-4714-87e5-f0737e8fe1e5\",\"timestamp\":\"2027-01-03T07:44:48.422381+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 4\"}", "message_id": "2a7aaa53-b67d-4ee4-b243-be3cbc5478bf", "correlation_id": "6dd1458d-7046-4714-87e5-f0737e8fe1e5", "timestamp": 1798962288, "headers": {"causation-id": "6dd1458d-7046-4714-87e5-f0737e8fe1e5", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 7, "new-version": 7}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','88994d3399c645318a1c4a72058d8b6c','1d59560fdd75ea448dcabae8bc4a832813633a1bbe9db161a12a873b7c100c96','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"cb1493b0-acc1-46a4-8da2-3571c880e426\",\"command_id\":\"88994d33-99c6-4531-8a1c-4a72058d8b6c\",\"timestamp\":\"2027-01-03T07:44:48.435963+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 11\"}", "message_id": "cb1493b0-acc1-46a4-8da2-3571c880e426", "correlation_id": "88994d33-99c6-4531-8a1c-4a72058d8b6c", "timestamp": 1798962288, "headers": {"causation-id": "88994d33-99c6-4531-8a1c-4a72058d8b6c", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 14, "new-version": 14}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','8fbc7fd498404c7abeb0315cb68402bb','7bb35e8120ca6bd8b2264b6f720451759ca649fd46472bfa3a6880278cee1f17','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"4578b071-5cae-41cf-b10e-c6255789f051\",\"command_id\":\"8fbc7fd4-9840-4c7a-beb0-315cb68402bb\",\"timestamp\":\"2027-01-03T07:44:48.421381+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 1\"}", "message_id": "4578b071-5cae-41cf-b10e-c6255789f051", "correlation_id": "8fbc7fd4-9840-4c7a-beb0-315cb68402bb", "timestamp": 1798962288, "headers": {"causation-id": "8fbc7fd4-9840-4c7a-beb0-315cb68402bb", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 4, "new-version": 4}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','93b681bb6d424b889421cd1cbddc7b4d','54677b46031d49d94640a32e05a6b1738d39ce830fbbbec4c3859cdf51df3abf','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"cf965839-74a0-492a-a8d0-84b7ea0dc754\",\"command_id\":\"93b681bb-6d42-4b88-9421-cd1cbddc7b4d\",\"timestamp\":\"2027-01-03T07:44:48.435390+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 8\"}", "message_id": "cf965839-74a0-492a-a8d0-84b7ea0dc754", "correlation_id": "93b681bb-6d42-4b88-9421-cd1cbddc7b4d", "timestamp": 1798962288, "headers": {"causation-id": "93b681bb-6d42-4b88-9421-cd1cbddc7b4d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 11, "new-version": 11}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','a00a5098ce48461fbe144b65ede9078a','206da66fa583f4d88f5d5642087227b0e8c321961ddfd76a4e5a68218dca0a2d','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"a14a0fa7-c44d-4bfa-b72e-df4ac396baab\",\"command_id\":\"a00a5098-ce48-461f-be14-4b65ede9078a\",\"timestamp\":\"2027-01-03T07:44:48.439325+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 15\"}", "message_id": "a14a0fa7-c44d-4bfa-b72e-df4ac396baab", "correlation_id": "a00a5098-ce48-461f-be14-4b65ede9078a", "timestamp": 1798962288, "headers": {"causation-id": "a00a5098-ce48-461f-be14-4b65ede9078a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 18, "new-version": 18}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','a6fe7b49c4804247a80ccacb2ea9ee43','280acea4024c2751652b851a36b73b0ebbcb254926a4acf5586ff9677eb61560','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"e0960237-cde8-467b-8acb-1b95f8a662fe\",\"command_id\":\"a6fe7b49-c480-4247-a80c-cacb2ea9ee43\",\"timestamp\":\"2027-01-03T07:44:48.436175+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 12\"}", "message_id": "e0960237-cde8-467b-8acb-1b95f8a662fe", "correlation_id": "a6fe7b49-c480-4247-a80c-cacb2ea9ee43", "timestamp": 1798962288, "headers": {"causation-id": "a6fe7b49-c480-4247-a80c-cacb2ea9ee43", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 15, "new-version": 15}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','d6d8edef9d974f358cfd4e7462f47d66','1cac622621e2c10dbcd2dd4c7a1765bf866121a46a0dd3755a4edc882dfe26f3','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"83adaf77-3a76-4a6f-935a-f22ea0265c91\",\"command_id\":\"d6d8edef-9d97-4f35-8cfd-4e7462f47d66\",\"timestamp\":\"2027-01-03T07:44:48.435114+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 7\"}", "message_id": "83adaf77-3a76-4a6f-935a-f22ea0265c91", "correlation_id": "d6d8edef-9d97-4f35-8cfd-4e7462f47d66", "timestamp": 1798962288, "headers": {"causation-id": "d6d8edef-9d97-4f35-8cfd-4e7462f47d66", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 10, "new-version": 10}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','d79783d733f24aa5a27bf03319fb9ce8','424898b28a999c3bbfad0f4bd114ec32930b0add09bf76623ff46f322a039177','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"b7144556-d494-4eed-b063-5a288c8bb8bc\",\"command_id\":\"d79783d7-33f2-4aa5-a27b-f03319fb9ce8\",\"timestamp\":\"2027-01-03T07:44:48.398205+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 0\"}", "message_id": "b7144556-d494-4eed-b063-5a288c8bb8bc", "correlation_id": "d79783d7-33f2-4aa5-a27b-f03319fb9ce8", "timestamp": 1798962288, "headers": {"causation-id": "d79783d7-33f2-4aa5-a27b-f03319fb9ce8", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 3, "new-version": 3}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','daad87b647b24a01a6a304f69cb9596b','80da4149d5b950a42425607a95e5c6e80ef2a91e8e584e39f61b8598f0e2a84e','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"df6ee097-5b6e-4c64-8c05-4fc289f65283\",\"command_id\":\"daad87b6-47b2-4a01-a6a3-04f69cb9596b\",\"timestamp\":\"2027-01-03T07:44:48.438917+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 13\"}", "message_id": "df6ee097-5b6e-4c64-8c05-4fc289f65283", "correlation_id": "daad87b6-47b2-4a01-a6a3-04f69cb9596b", "timestamp": 1798962288, "headers": {"causation-id": "daad87b6-47b2-4a01-a6a3-04f69cb9596b", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 16, "new-version": 16}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','fb9e0561808e49078530c100684c44b1','849560a36ac7287cb9d2bd0fa23859185a83b9940b4e93a5c6d20ce9416af1ef','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"5de01114-9a11-461a-9d25-600e9c182a38\",\"command_id\":\"fb9e0561-808e-4907-8530-c100684c44b1\",\"timestamp\":\"2027-01-03T07:44:48.439153+00:00\",\"entity_id\":\"539c7765-8286-4bdd-a1c4-91dbba0b081f\",\"value\":\"value 14\"}", "message_id": "5de01114-9a11-461a-9d25-600e9c182a38", "correlation_id": "fb9e0561-808e-4907-8530-c100684c44b1", "timestamp": 1798962288, "headers": {"causation-id": "fb9e0561-808e-4907-8530-c100684c44b1", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 17, "new-version": 17}, "events": []}','2027-01-03 07:44:48.445862','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
INSERT INTO "inbox" VALUES('t0123456789','92a70a6314ea4dea9a38bc7908067880','b91eb8adf36fdc0d52f72fbde2fca4a0e553ef6095bd62b01383bb7adc8a5361','rejected',1,'{"type": "CommandRejected", "body": "{\"event_id\":\"1b2e8baa-36f1-45cc-953e-37c98ac611dd\",\"command_id\":\"92a70a63-14ea-4dea-9a38-bc7908067880\",\"timestamp\":\"2027-01-03T07:44:57.080391+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 275aea51-d87a-4474-86bc-1ee7ab17b2d4.\"}", "message_id": "1b2e8baa-36f1-45cc-953e-37c98ac611dd", "correlation_id": "92a70a63-14ea-4dea-9a38-bc7908067880", "timestamp": 1798962297, "headers": {"user-id": "ann", "causation-id": "92a70a63-14ea-4dea-9a38-bc7908067880", "schema-version": 1, "new-version": 0}, "events": [], "aggregate_id": "275aea51-d87a-4474-86bc-1ee7ab17b2d4", "aggregate_type": "entity"}','2027-01-03 07:44:57.089915','entity.UpdateValue','entity','275aea51-d87a-4474-86bc-1ee7ab17b2d4');
INSERT INTO "inbox" VALUES('t0123456789','a69da008c996401f99ea09cbf70946f0','a8795762e6029996c279b24e05ab1e50b62be980654e3ffd9511f1e7cfb2fc75','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"876dcade-84aa-4d33-be52-8b6da0370137\",\"command_id\":\"a69da008-c996-401f-99ea-09cbf70946f0\",\"timestamp\":\"2027-01-03T07:45:03.485950+00:00\",\"entity_id\":\"d82006a2-8bd0-4e34-9d47-a868a09a846a\"}", "message_id": "876dcade-84aa-4d33-be52-8b6da0370137", "correlation_id": "a69da008-c996-401f-99ea-09cbf70946f0", "timestamp": 1798962303, "headers": {"causation-id": "a69da008-c996-401f-99ea-09cbf70946f0", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "d82006a2-8bd0-4e34-9d47-a868a09a846a", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:45:03.491641','entity.Create','entity','d82006a2-8bd0-4e34-9d47-a868a09a846a');
INSERT INTO "inbox" VALUES('t0123456789','fca447d5db1841b19db31bc1fdff9f13','ac172107f85fe2cdbdaa63f1e743a83c32c2ba5dda00725162f7f68bdde32f70','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"0892c137-27c8-4692-b584-eba749b4eddb\",\"command_id\":\"fca447d5-db18-41b1-9db3-1bc1fdff9f13\",\"timestamp\":\"2027-01-03T07:45:03.476718+00:00\",\"entity_id\":\"6948595a-59fa-4836-9833-696b15ecd66f\"}", "message_id": "0892c137-27c8-4692-b584-eba749b4eddb", "correlation_id": "fca447d5-db18-41b1-9db3-1bc1fdff9f13", "timestamp": 1798962303, "headers": {"causation-id": "fca447d5-db18-41b1-9db3-1bc1fdff9f13", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "6948595a-59fa-4836-9833-696b15ecd66f", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:45:03.491641','entity.Create','entity','6948595a-59fa-4836-9833-696b15ecd66f');
INSERT INTO "inbox" VALUES('t0123456789','85fd159a86b945a39321e9ecdedab0f1','cbe92d2993fb8da9e7a67cd338b42950482837ff8e508b7b73fc450a19207adc','retrying',2,NULL,'2027-01-03 07:45:12.598273','entity.UpdateValue','entity','6948595a-59fa-4836-9833-696b15ecd66f');
INSERT INTO "inbox" VALUES('t0123456789','b983a5135ac44fa5a8ea0c6a26a8ee59','5c4306403b9774c108dc8db963c8438148eec05d28d14deabaccb712c530a462','retrying',1,NULL,'2027-01-03 07:45:12.598273','entity.UpdateValue','entity','6948595a-59fa-4836-9833-696b15ecd66f');
INSERT INTO "inbox" VALUES('t0123456789','e87e6499a7ec4cca99bfc29a859df32c','a3b77fc0bc782723834c0455634c63e450bed8ab46a8c76264c1a425230e27ed','retrying',1,NULL,'2027-01-03 07:45:12.598273','entity.UpdateValue','entity','d82006a2-8bd0-4e34-9d47-a868a09a846a');
INSERT INTO "inbox" VALUES('t0123456789','4de9474bdaed4295acd5379aaa1069aa','ad57704202a868c7a69cd1a7016da43edd947fde2232e5defc8b0d3a22a2d289','failed',2,'{"type": "CommandFailed", "body": "{\"event_id\":\"2909a98f-a841-4e79-b2a0-655593c1aa00\",\"command_id\":\"4de9474b-daed-4295-acd5-379aaa1069aa\",\"timestamp\":\"2027-01-03T07:45:48.498424+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}", "message_id": "2909a98f-a841-4e79-b2a0-655593c1aa00", "correlation_id": "4de9474b-daed-4295-acd5-379aaa1069aa", "timestamp": 1798962348, "headers": {"causation-id": "4de9474b-daed-4295-acd5-379aaa1069aa", "schema-version": 1}, "events": [], "aggregate_id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate_type": "entity", "error": "Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)", "failed_at": ["2027-01-03T07:45:43.580+00:00"]}','2027-01-03 07:45:48.503304','entity.UpdateValue','entity','539c7765-8286-4bdd-a1c4-91dbba0b081f');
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
INSERT INTO "operation_commands" VALUES(1,'37552158abe8424c934c0757f49537e7','4246dcea21e9');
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
INSERT INTO "operations" VALUES(1,'t0123456789','root','{"ids": [2]}','2027-01-03 07:45:53.813440','2027-01-03 07:45:53.947509','done',NULL,1,1,0,0,0,0,0,NULL);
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
INSERT INTO "outbox" VALUES(8,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"b7144556-d494-4eed-b063-5a288c8bb8bc","command_id":"d79783d7-33f2-4aa5-a27b-f03319fb9ce8","timestamp":"2027-01-03T07:44:48.398205+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 0"}','b7144556-d494-4eed-b063-5a288c8bb8bc','d79783d7-33f2-4aa5-a27b-f03319fb9ce8',1798962288,'{"causation-id": "d79783d7-33f2-4aa5-a27b-f03319fb9ce8", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 3, "new-version": 3}');
INSERT INTO "outbox" VALUES(9,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"4578b071-5cae-41cf-b10e-c6255789f051","command_id":"8fbc7fd4-9840-4c7a-beb0-315cb68402bb","timestamp":"2027-01-03T07:44:48.421381+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 1"}','4578b071-5cae-41cf-b10e-c6255789f051','8fbc7fd4-9840-4c7a-beb0-315cb68402bb',1798962288,'{"causation-id": "8fbc7fd4-9840-4c7a-beb0-315cb68402bb", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 4, "new-version": 4}');
INSERT INTO "outbox" VALUES(10,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"a1727010-b1ff-4bd8-8622-3e8b60a5709f","command_id":"3fbfdd1d-f83c-4cba-be5b-afcdf11ad86d","timestamp":"2027-01-03T07:44:48.421866+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 2"}','a1727010-b1ff-4bd8-8622-3e8b60a5709f','3fbfdd1d-f83c-4cba-be5b-afcdf11ad86d',1798962288,'{"causation-id": "3fbfdd1d-f83c-4cba-be5b-afcdf11ad86d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 5, "new-version": 5}');
INSERT INTO "outbox" VALUES(11,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"d4b100ba-66fe-4d66-8a8c-c8241da9ba33","command_id":"1626398f-0592-4f11-87c8-8e97e8b2864c","timestamp":"2027-01-03T07:44:48.422123+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 3"}','d4b100ba-66fe-4d66-8a8c-c8241da9ba33','1626398f-0592-4f11-87c8-8e97e8b2864c',1798962288,'{"causation-id": "1626398f-0592-4f11-87c8-8e97e8b2864c", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 6, "new-version": 6}');
INSERT INTO "outbox" VALUES(12,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"2a7aaa53-b67d-4ee4-b243-be3cbc5478bf","command_id":"6dd1458d-7046-4714-87e5-f0737e8fe1e5","timestamp":"2027-01-03T07:44:48.422381+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 4"}','2a7aaa53-b67d-4ee4-b243-be3cbc5478bf','6dd1458d-7046-4714-87e5-f0737e8fe1e5',1798962288,'{"causation-id": "6dd1458d-7046-4714-87e5-f0737e8fe1e5", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 7, "new-version": 7}');
INSERT INTO "outbox" VALUES(13,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"8c00286a-bc68-4047-89ce-7e5b138be77e","command_id":"4f8ddfe8-eac8-47aa-a100-59c1d1c2c2ff","timestamp":"2027-01-03T07:44:48.431649+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 5"}','8c00286a-bc68-4047-89ce-7e5b138be77e','4f8ddfe8-eac8-47aa-a100-59c1d1c2c2ff',1798962288,'{"causation-id": "4f8ddfe8-eac8-47aa-a100-59c1d1c2c2ff", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 8, "new-version": 8}');
INSERT INTO "outbox" VALUES(14,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"9efe3089-28cd-4e20-a820-ec2de07cfbb6","command_id":"312c67a7-9aa3-4214-8e83-a55f702c3404","timestamp":"2027-01-03T07:44:48.434643+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 6"}','9efe3089-28cd-4e20-a820-ec2de07cfbb6','312c67a7-9aa3-4214-8e83-a55f702c3404',1798962288,'{"causation-id": "312c67a7-9aa3-4214-8e83-a55f702c3404", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 9, "new-version": 9}');
INSERT INTO "outbox" VALUES(15,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"83adaf77-3a76-4a6f-935a-f22ea0265c91","command_id":"d6d8edef-9d97-4f35-8cfd-4e7462f47d66","timestamp":"2027-01-03T07:44:48.435114+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 7"}','83adaf77-3a76-4a6f-935a-f22ea0265c91','d6d8edef-9d97-4f35-8cfd-4e7462f47d66',1798962288,'{"causation-id": "d6d8edef-9d97-4f35-8cfd-4e7462f47d66", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 10, "new-version": 10}');
INSERT INTO "outbox" VALUES(16,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"cf965839-74a0-492a-a8d0-84b7ea0dc754","command_id":"93b681bb-6d42-4b88-9421-cd1cbddc7b4d","timestamp":"2027-01-03T07:44:48.435390+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 8"}','cf965839-74a0-492a-a8d0-84b7ea0dc754','93b681bb-6d42-4b88-9421-cd1cbddc7b4d',1798962288,'{"causation-id": "93b681bb-6d42-4b88-9421-cd1cbddc7b4d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 11, "new-version": 11}');
INSERT INTO "outbox" VALUES(17,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"86bc5121-dd13-4d64-9416-b61cde9f9960","command_id":"1e3670b5-93a1-409e-9e21-c41160f8376d","timestamp":"2027-01-03T07:44:48.435603+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 9"}','86bc5121-dd13-4d64-9416-b61cde9f9960','1e3670b5-93a1-409e-9e21-c41160f8376d',1798962288,'{"causation-id": "1e3670b5-93a1-409e-9e21-c41160f8376d", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 12, "new-version": 12}');
INSERT INTO "outbox" VALUES(18,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"bd69a9c1-13b7-4b61-b5b4-b9cf2e3d6e01","command_id":"091bb973-bfa6-442b-bff7-c7043565dcd6","timestamp":"2027-01-03T07:44:48.435785+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 10"}','bd69a9c1-13b7-4b61-b5b4-b9cf2e3d6e01','091bb973-bfa6-442b-bff7-c7043565dcd6',1798962288,'{"causation-id": "091bb973-bfa6-442b-bff7-c7043565dcd6", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 13, "new-version": 13}');
INSERT INTO "outbox" VALUES(19,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"cb1493b0-acc1-46a4-8da2-3571c880e426","command_id":"88994d33-99c6-4531-8a1c-4a72058d8b6c","timestamp":"2027-01-03T07:44:48.435963+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 11"}','cb1493b0-acc1-46a4-8da2-3571c880e426','88994d33-99c6-4531-8a1c-4a72058d8b6c',1798962288,'{"causation-id": "88994d33-99c6-4531-8a1c-4a72058d8b6c", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 14, "new-version": 14}');
INSERT INTO "outbox" VALUES(20,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"e0960237-cde8-467b-8acb-1b95f8a662fe","command_id":"a6fe7b49-c480-4247-a80c-cacb2ea9ee43","timestamp":"2027-01-03T07:44:48.436175+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 12"}','e0960237-cde8-467b-8acb-1b95f8a662fe','a6fe7b49-c480-4247-a80c-cacb2ea9ee43',1798962288,'{"causation-id": "a6fe7b49-c480-4247-a80c-cacb2ea9ee43", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 15, "new-version": 15}');
INSERT INTO "outbox" VALUES(21,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"df6ee097-5b6e-4c64-8c05-4fc289f65283","command_id":"daad87b6-47b2-4a01-a6a3-04f69cb9596b","timestamp":"2027-01-03T07:44:48.438917+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 13"}','df6ee097-5b6e-4c64-8c05-4fc289f65283','daad87b6-47b2-4a01-a6a3-04f69cb9596b',1798962288,'{"causation-id": "daad87b6-47b2-4a01-a6a3-04f69cb9596b", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 16, "new-version": 16}');
INSERT INTO "outbox" VALUES(22,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"5de01114-9a11-461a-9d25-600e9c182a38","command_id":"fb9e0561-808e-4907-8530-c100684c44b1","timestamp":"2027-01-03T07:44:48.439153+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 14"}','5de01114-9a11-461a-9d25-600e9c182a38','fb9e0561-808e-4907-8530-c100684c44b1',1798962288,'{"causation-id": "fb9e0561-808e-4907-8530-c100684c44b1", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 17, "new-version": 17}');
INSERT INTO "outbox" VALUES(23,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"a14a0fa7-c44d-4bfa-b72e-df4ac396baab","command_id":"a00a5098-ce48-461f-be14-4b65ede9078a","timestamp":"2027-01-03T07:44:48.439325+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 15"}','a14a0fa7-c44d-4bfa-b72e-df4ac396baab','a00a5098-ce48-461f-be14-4b65ede9078a',1798962288,'{"causation-id": "a00a5098-ce48-461f-be14-4b65ede9078a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 18, "new-version": 18}');
INSERT INTO "outbox" VALUES(24,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"3f1cefb3-1113-4a7b-89db-22d0503e7e50","command_id":"2df55c70-8dcd-4a74-94b5-f8949fcb66d1","timestamp":"2027-01-03T07:44:48.439538+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 16"}','3f1cefb3-1113-4a7b-89db-22d0503e7e50','2df55c70-8dcd-4a74-94b5-f8949fcb66d1',1798962288,'{"causation-id": "2df55c70-8dcd-4a74-94b5-f8949fcb66d1", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 19, "new-version": 19}');
INSERT INTO "outbox" VALUES(25,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"eebe1728-fb73-4b47-bf0d-e9cc7e5562ca","command_id":"0228993e-43c2-4aa5-a43e-a8e6d325a839","timestamp":"2027-01-03T07:44:48.439706+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 17"}','eebe1728-fb73-4b47-bf0d-e9cc7e5562ca','0228993e-43c2-4aa5-a43e-a8e6d325a839',1798962288,'{"causation-id": "0228993e-43c2-4aa5-a43e-a8e6d325a839", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 20, "new-version": 20}');
INSERT INTO "outbox" VALUES(26,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"c310d48a-f8f8-4a82-848b-c87008c28b8b","command_id":"36998092-eb3e-473f-86ec-d371a7cbfd98","timestamp":"2027-01-03T07:44:48.442616+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 18"}','c310d48a-f8f8-4a82-848b-c87008c28b8b','36998092-eb3e-473f-86ec-d371a7cbfd98',1798962288,'{"causation-id": "36998092-eb3e-473f-86ec-d371a7cbfd98", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 21, "new-version": 21}');
INSERT INTO "outbox" VALUES(27,'t0123456789',NULL,'539c776582864bdda1c491dbba0b081f','entity.Updated','{"event_id":"894c26c1-dc56-4f27-9236-1857f8ee5e74","command_id":"087a459a-5615-485e-a1c0-4234bbd6f58a","timestamp":"2027-01-03T07:44:48.443063+00:00","entity_id":"539c7765-8286-4bdd-a1c4-91dbba0b081f","value":"value 19"}','894c26c1-dc56-4f27-9236-1857f8ee5e74','087a459a-5615-485e-a1c0-4234bbd6f58a',1798962288,'{"causation-id": "087a459a-5615-485e-a1c0-4234bbd6f58a", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "539c7765-8286-4bdd-a1c4-91dbba0b081f", "aggregate-version": 22, "new-version": 22}');
INSERT INTO "outbox" VALUES(28,'t0123456789',NULL,NULL,'CommandRejected','{"event_id":"1b2e8baa-36f1-45cc-953e-37c98ac611dd","command_id":"92a70a63-14ea-4dea-9a38-bc7908067880","timestamp":"2027-01-03T07:44:57.080391+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity 275aea51-d87a-4474-86bc-1ee7ab17b2d4."}','1b2e8baa-36f1-45cc-953e-37c98ac611dd','92a70a63-14ea-4dea-9a38-bc7908067880',1798962297,'{"user-id": "ann", "causation-id": "92a70a63-14ea-4dea-9a38-bc7908067880", "schema-version": 1, "new-version": 0}');
INSERT INTO "outbox" VALUES(29,'t0123456789',NULL,'6948595a59fa48369833696b15ecd66f','entity.Created','{"event_id":"0892c137-27c8-4692-b584-eba749b4eddb","command_id":"fca447d5-db18-41b1-9db3-1bc1fdff9f13","timestamp":"2027-01-03T07:45:03.476718+00:00","entity_id":"6948595a-59fa-4836-9833-696b15ecd66f"}','0892c137-27c8-4692-b584-eba749b4eddb','fca447d5-db18-41b1-9db3-1bc1fdff9f13',1798962303,'{"causation-id": "fca447d5-db18-41b1-9db3-1bc1fdff9f13", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "6948595a-59fa-4836-9833-696b15ecd66f", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(30,'t0123456789',NULL,'d82006a28bd04e349d47a868a09a846a','entity.Created','{"event_id":"876dcade-84aa-4d33-be52-8b6da0370137","command_id":"a69da008-c996-401f-99ea-09cbf70946f0","timestamp":"2027-01-03T07:45:03.485950+00:00","entity_id":"d82006a2-8bd0-4e34-9d47-a868a09a846a"}','876dcade-84aa-4d33-be52-8b6da0370137','a69da008-c996-401f-99ea-09cbf70946f0',1798962303,'{"causation-id": "a69da008-c996-401f-99ea-09cbf70946f0", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "d82006a2-8bd0-4e34-9d47-a868a09a846a", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(31,'t0123456789',NULL,NULL,'CommandFailed','{"event_id":"2909a98f-a841-4e79-b2a0-655593c1aa00","command_id":"4de9474b-daed-4295-acd5-379aaa1069aa","timestamp":"2027-01-03T07:45:48.498424+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}','2909a98f-a841-4e79-b2a0-655593c1aa00','4de9474b-daed-4295-acd5-379aaa1069aa',1798962348,'{"causation-id": "4de9474b-daed-4295-acd5-379aaa1069aa", "schema-version": 1}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-03 07:43:56.227037');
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
INSERT INTO "processes" VALUES('81907600d1cd47949c3d108c8abcd193','t0123456789','consumer','consumer','vm',5465,'0.8.0+g507c41b55','2027-01-03 07:44:04.057616','2027-01-03 07:44:04.974900',0,0,4.86259766375303326135e-01,7.48648046105926168181e-01,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('48ad79b9c1b248c588f0962a82ca871f','t0123456789','consumer','consumer','vm',5508,'0.8.0+g507c41b55','2027-01-03 07:44:11.923253','2027-01-03 07:44:12.967221',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('f803446eaa1e444fb5242e5573796e79','t0123456789','consumer','consumer','vm',5570,'0.8.0+g507c41b55','2027-01-03 07:44:21.969004','2027-01-03 07:44:23.118843',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('29a59df1ff15412085e74a21b21657c5','t0123456789','consumer','consumer','vm',5632,'0.8.0+g507c41b55','2027-01-03 07:44:31.836494','2027-01-03 07:44:32.846853',0,0,7.59271740362638558607e-01,6.95451617010639400184e-01,'[]',NULL,1,NULL,1,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('c518767492bf4404954f7481970eaf04','t0123456789','relay','relay','vm',5696,'0.8.0+g507c41b55','2027-01-03 07:44:39.291695','2027-01-03 07:44:40.098432',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('9addd64a93f24d5a9f88eb94613cfce3','t0123456789','consumer','consumer','vm',5746,'0.8.0+g507c41b55','2027-01-03 07:44:47.769171','2027-01-03 07:44:48.663594',0,0,5.71262702985752324202e-01,6.831745687641848086e-01,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('7547379b3c6c4535a581be5fbe762b4a','t0123456789','consumer','consumer','vm',5811,'0.8.0+g507c41b55','2027-01-03 07:44:56.465338','2027-01-03 07:44:57.268404',0,0,5.8006437024505208555e-01,7.75933696934152261626e-01,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('d9c2c3a899e648edb88e59d87e64774b','t0123456789','consumer','consumer','vm',5867,'0.8.0+g507c41b55','2027-01-03 07:45:03.114751','2027-01-03 07:45:03.794705',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('9a8d20b98f294ebab68cc0e7ee9f1b48','t0123456789','consumer','consumer','vm',5902,'0.8.0+g507c41b55','2027-01-03 07:45:11.838401','2027-01-03 07:45:13.153582',0,0,4.0509970352934748794e-01,7.66198997704490847304e-01,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('558d5861d3df4a6fba02f89c43ba0164','t0123456789','consumer','consumer','vm',6126,'0.8.0+g507c41b55','2027-01-03 07:45:43.166280','2027-01-03 07:45:43.915887',0,0,0.0,0.0,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1',NULL,NULL,NULL,NULL,NULL,NULL,'{}');
CREATE TABLE removed (
	component TEXT NOT NULL, 
	aggregate_type TEXT NOT NULL, 
	aggregate_id CHAR(32) NOT NULL, 
	version INTEGER NOT NULL, integer_id BIGINT, text_id TEXT, 
	CONSTRAINT pk_removed PRIMARY KEY (component, aggregate_type, aggregate_id)
);
INSERT INTO "removed" VALUES('t0123456789','order','0daaca48655b478281f816f49aa14bd7',2,NULL,NULL);
CREATE TABLE retries (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	due_at DATETIME NOT NULL, 
	body BLOB NOT NULL, 
	properties JSON NOT NULL
, command_id CHAR(32), attempt INTEGER, sends INTEGER DEFAULT '0' NOT NULL, error TEXT, reason TEXT, line CHAR(32), place BIGINT, starts INTEGER DEFAULT '0' NOT NULL, askers JSON, joins CHAR(32), task_type TEXT, task_due_at DATETIME, task_lease CHAR(32), task_began_at DATETIME);
INSERT INTO "retries" VALUES(1,'t0123456789','2027-01-03 07:45:53.126198',X'7B22636F6D6D616E645F6964223A202238356664313539612D383662392D343561332D393332312D653965636465646162306631222C2022656E746974795F6964223A202236393438353935612D353966612D343833362D393833332D363936623135656364363666222C202276616C7565223A202262756720756E74696C2032227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "85fd159a-86b9-45a3-9321-e9ecdedab0f1", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-03T07:45:12.581+00:00"}}','85fd159a86b945a39321e9ecdedab0f1',2,0,'RuntimeError: the handler has a bug, for now (at support/misbehaving.py:84 in update)','attempt','6948595a59fa48369833696b15ecd66f',1798962312596997,0,'[["nobody", null]]',NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(2,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A202262393833613531332D356163342D346661352D613865612D306336613236613865653539222C2022656E746974795F6964223A202236393438353935612D353966612D343833362D393833332D363936623135656364363666222C202276616C7565223A2022626568696E64227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "b983a513-5ac4-4fa5-a8ea-0c6a26a8ee59", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','b983a5135ac44fa5a8ea0c6a26a8ee59',1,0,NULL,'turn','6948595a59fa48369833696b15ecd66f',1798962312597832,0,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(3,'t0123456789','2027-01-03 07:45:53.126198',X'7B22636F6D6D616E645F6964223A202265383765363439392D613765632D346363612D393962662D633239613835396466333263222C2022656E746974795F6964223A202264383230303661322D386264302D346533342D396434372D613836386130396138343661222C202276616C7565223A2022696E20616E20686F7572227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "e87e6499-a7ec-4cca-99bf-c29a859df32c", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','e87e6499a7ec4cca99bfc29a859df32c',1,0,NULL,'date',NULL,1798965912446218,0,NULL,'d82006a28bd04e349d47a868a09a846a',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(5,'t0123456789','2027-01-03 07:45:53.126198',X'7B22636F6D6D616E645F6964223A202233373535323135382D616265382D343234632D393334632D303735376634393533376537222C2022656E746974795F6964223A202235333963373736352D383238362D346264642D613163342D393164626261306230383166222C202276616C7565223A20226275672C20666F72206E6F77227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "37552158-abe8-424c-934c-0757f49537e7", "headers": {"retry-attempt": 2, "retry-first": 2, "retry-history": "", "retry-origin": "2027-01-03T07:44:12.371000+00:00 2", "retry-error": "RuntimeError: the handler has a bug"}}','37552158abe8424c934c0757f49537e7',2,0,NULL,'attempt',NULL,1798962353903100,0,NULL,'539c776582864bdda1c491dbba0b081f',NULL,NULL,NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','entity.Create',1,'shop','2027-01-03 07:44:04.933406','2027-01-03 07:44:04.933406',1);
INSERT INTO "senders" VALUES('t0123456789','entity.UpdateValue',1,'(says no name)','2027-01-03 07:44:04.933406','2027-01-03 07:45:43.872849',30);
INSERT INTO "senders" VALUES('t0123456789','order.Close',1,'(says no name)','2027-01-03 07:44:32.803789','2027-01-03 07:44:32.803789',1);
INSERT INTO "senders" VALUES('t0123456789','order.Place',1,'(says no name)','2027-01-03 07:44:32.803789','2027-01-03 07:44:32.803789',1);
INSERT INTO "senders" VALUES('t0123456789','entity.Create',1,'(says no name)','2027-01-03 07:45:03.755317','2027-01-03 07:45:03.755317',2);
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
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',6);
INSERT INTO "sqlite_sequence" VALUES('outbox',31);
INSERT INTO "sqlite_sequence" VALUES('dead_letters',4);
INSERT INTO "sqlite_sequence" VALUES('retries',5);
INSERT INTO "sqlite_sequence" VALUES('operations',1);
COMMIT;
