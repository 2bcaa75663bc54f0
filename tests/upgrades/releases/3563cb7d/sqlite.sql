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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-01 08:36:51.529555','root','migrate','{"from": [], "to": ["c032"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-01 08:36:55.609223','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-01 08:37:57.694979','root','read','{"page": "dead list", "letters": [3, 2, 1]}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-01 08:38:05.060607','root','dead group','{"group": "4246dcea21e9", "changed": ["note", "owner"], "on_hold": true}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-01 08:38:15.137362','root','waiting cancel','{"ids": ["fdd940ec-087e-4e5d-adb7-97fdc6f8467e"], "commands": 1}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2027-01-01 08:38:19.478277','root','dead replay','{"ids": [2], "letters": 1}','root');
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','failed','RuntimeError: the handler has a bug','61c82a8974ba4080b18398c2d5eb3cf2','entity.UpdateValue','{}','Traceback (most recent call last):
  File "worker/processing/settlement.py", line 193, in _run
    outcome, details = self._run_handler(command, item, expected_version)
                       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/processing/settlement.py", line 223, in _run_handler
    returned = self._dispatcher.handle(command)
               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/dispatch.py", line 123, in handle
    return handler.handle(command)
           ^^^^^^^^^^^^^^^^^^^^^^^
  File "domain/command_handler.py", line 255, in handle
    result = method(self, command)
             ^^^^^^^^^^^^^^^^^^^^^
  File "tests/support/misbehaving.py", line 79, in update
    raise RuntimeError("the handler has a bug")
RuntimeError: the handler has a bug
','["2027-01-01T08:37:10.735+00:00"]',X'7B22636F6D6D616E645F6964223A202236316338326138392D373462612D343038302D623138332D393863326435656233636632222C2022656E746974795F6964223A202235633737303037632D363331342D346438362D393730312D373432306332626133306238222C202276616C7565223A2022627567227D',123,'{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "61c82a89-74ba-4080-b183-98c2d5eb3cf2", "headers": {}}','2027-01-01 08:37:10.749097','4246dcea21e9');
INSERT INTO "dead_letters" VALUES(3,'t0123456789','unsendable','error: int too large to convert','730cdce8b5c44a70a201c49077d91acf','entity.Created','{}',NULL,'[]',X'7B226576656E745F6964223A2261333337653339302D383230652D343032332D623235652D613164303835316131303238222C22636F6D6D616E645F6964223A2237333063646365382D623563342D346137302D613230312D633439303737643931616366222C2274696D657374616D70223A22323032372D30312D30315430383A33373A30362E3131353634362B30303A3030222C22656E746974795F6964223A2235633737303037632D363331342D346438362D393730312D373432306332626133306238227D',201,'{"sent-as": "event", "message_id": "a337e390-820e-4023-b25e-a1d0851a1028", "correlation_id": "730cdce8-b5c4-4a70-a201-c49077d91acf", "timestamp": -1, "headers": {"causation-id": "730cdce8-b5c4-4a70-a201-c49077d91acf", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 1, "new-version": 1}, "reply_to": null, "aggregate_id": "5c77007c-6314-4d86-9701-7420c2ba30b8"}','2027-01-01 08:37:27.659125','4330adbc22c0');
INSERT INTO "dead_letters" VALUES(4,'t0123456789','cancelled','Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)','fdd940ec087e4e5dadb797fdc6f8467e','entity.UpdateValue','{}',NULL,'["2027-01-01T08:38:10.331+00:00"]',X'7B22636F6D6D616E645F6964223A202266646439343065632D303837652D346535642D616462372D393766646336663834363765222C2022656E746974795F6964223A202235633737303037632D363331342D346438362D393730312D373432306332626133306238222C202276616C7565223A2022627567227D',123,'{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "fdd940ec-087e-4e5d-adb7-97fdc6f8467e", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-01T08:38:10.331+00:00"}}','2027-01-01 08:38:15.178697','cc30eea536fc');
CREATE TABLE entities (
	id CHAR(32) NOT NULL, 
	value TEXT, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_entities PRIMARY KEY (id), 
	CONSTRAINT ck_entities_version_is_positive CHECK (version > 0)
);
INSERT INTO "entities" VALUES('5c77007c63144d8697017420c2ba30b8','value 19',22);
INSERT INTO "entities" VALUES('65244ccaf1bd4e99b374664428cfe3f0',NULL,1);
INSERT INTO "entities" VALUES('960f9691cac24640a10b138eb4675893',NULL,1);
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
INSERT INTO "inbox" VALUES('t0123456789','588ed67e883a428c8ddeffa0bf8389da','bb36c3b79d5919d9d6a22b2264439880df96083baa9f3246956a5c43346e698e','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"91c4b013-9980-4c5b-8ec4-1aa8dee7966b\",\"command_id\":\"588ed67e-883a-428c-8dde-ffa0bf8389da\",\"timestamp\":\"2027-01-01T08:37:06.121996+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"one\"}", "message_id": "91c4b013-9980-4c5b-8ec4-1aa8dee7966b", "correlation_id": "588ed67e-883a-428c-8dde-ffa0bf8389da", "timestamp": 1798792626, "headers": {"causation-id": "588ed67e-883a-428c-8dde-ffa0bf8389da", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-01 08:37:06.123818','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','730cdce8b5c44a70a201c49077d91acf','26bb7402fcec47dd436ba7262ade595ef2358d942dae77f95f20cc5baebec34a','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"a337e390-820e-4023-b25e-a1d0851a1028\",\"command_id\":\"730cdce8-b5c4-4a70-a201-c49077d91acf\",\"timestamp\":\"2027-01-01T08:37:06.115646+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\"}", "message_id": "a337e390-820e-4023-b25e-a1d0851a1028", "correlation_id": "730cdce8-b5c4-4a70-a201-c49077d91acf", "timestamp": 1798792626, "headers": {"causation-id": "730cdce8-b5c4-4a70-a201-c49077d91acf", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:37:06.123818','entity.Create','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','61c82a8974ba4080b18398c2d5eb3cf2','a2ce701f7f02538c4ecd81af27bfc771369eb50555e454af1ff8fdb8921d35fa','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"55bcd0b3-8dd1-4ed0-b10e-66ef8a0a83aa\",\"command_id\":\"61c82a89-74ba-4080-b183-98c2d5eb3cf2\",\"timestamp\":\"2027-01-01T08:37:10.749594+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"failed\",\"reason\":\"It could not be applied; attempts: 1.\"}", "message_id": "55bcd0b3-8dd1-4ed0-b10e-66ef8a0a83aa", "correlation_id": "61c82a89-74ba-4080-b183-98c2d5eb3cf2", "timestamp": 1798792630, "headers": {"causation-id": "61c82a89-74ba-4080-b183-98c2d5eb3cf2", "schema-version": 1}, "events": [], "aggregate_id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate_type": "entity", "error": "RuntimeError: the handler has a bug", "failed_at": ["2027-01-01T08:37:10.735+00:00"]}','2027-01-01 08:37:10.763154','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','e20adf92b28f415eb5b1ddba6141a744','a29ae394886c2b57e9d83b1ac6131842e782c0f9121ad4a52cff96c1285f6baa','retrying',2,NULL,'2027-01-01 08:38:19.558324','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','b72f1a888f774cb5bbfe5fdf81057938','932eff62e90a4f5a81b1baf86f96d79624ec66fcd7116c5381030fd3e364bd29','rejected',1,'{"type": "CommandRejected", "body": "{\"event_id\":\"1d359e1c-fac8-47a4-a9b5-9d5f1c41a6d7\",\"command_id\":\"b72f1a88-8f77-4cb5-bbfe-5fdf81057938\",\"timestamp\":\"2027-01-01T08:37:14.966918+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity 5b41090f-a91b-45bf-b745-3d05d6761aa2.\"}", "message_id": "1d359e1c-fac8-47a4-a9b5-9d5f1c41a6d7", "correlation_id": "b72f1a88-8f77-4cb5-bbfe-5fdf81057938", "timestamp": 1798792634, "headers": {"causation-id": "b72f1a88-8f77-4cb5-bbfe-5fdf81057938", "schema-version": 1, "new-version": 0}, "events": [], "aggregate_id": "5b41090f-a91b-45bf-b745-3d05d6761aa2", "aggregate_type": "entity"}','2027-01-01 08:37:14.972491','entity.UpdateValue','entity','5b41090f-a91b-45bf-b745-3d05d6761aa2');
INSERT INTO "inbox" VALUES('t0123456789','1507663fd57a4324936e25e1c2a7eb41','1ee6a021a5842a9c464c9b270cae65c6ed84eb02d6fcfb8694d1b6f6fdffc722','applied',1,'{"type": "order.Closed", "body": "{\"event_id\":\"4c0fd3a4-cc14-480b-b503-8884bd60e618\",\"command_id\":\"1507663f-d57a-4324-936e-25e1c2a7eb41\",\"timestamp\":\"2027-01-01T08:37:23.343365+00:00\",\"order_id\":\"67635c85-8c86-4593-816f-c40fa356bc17\"}", "message_id": "4c0fd3a4-cc14-480b-b503-8884bd60e618", "correlation_id": "1507663f-d57a-4324-936e-25e1c2a7eb41", "timestamp": 1798792643, "headers": {"causation-id": "1507663f-d57a-4324-936e-25e1c2a7eb41", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "67635c85-8c86-4593-816f-c40fa356bc17", "aggregate-version": 2, "new-version": 2}, "events": []}','2027-01-01 08:37:23.360973','order.Close','order','67635c85-8c86-4593-816f-c40fa356bc17');
INSERT INTO "inbox" VALUES('t0123456789','38ffb52bc85042b7953e19e6c6a282e9','e8d719335a3012f44acccd9206d1fbbfb432203314ce13ce3ed9a37ede12032b','applied',1,'{"type": "order.Placed", "body": "{\"event_id\":\"f60b9483-10c7-445e-ab78-508302ffb0c9\",\"command_id\":\"38ffb52b-c850-42b7-953e-19e6c6a282e9\",\"timestamp\":\"2027-01-01T08:37:23.342652+00:00\",\"order_id\":\"67635c85-8c86-4593-816f-c40fa356bc17\"}", "message_id": "f60b9483-10c7-445e-ab78-508302ffb0c9", "correlation_id": "38ffb52b-c850-42b7-953e-19e6c6a282e9", "timestamp": 1798792643, "headers": {"causation-id": "38ffb52b-c850-42b7-953e-19e6c6a282e9", "schema-version": 1, "aggregate-type": "order", "aggregate-id": "67635c85-8c86-4593-816f-c40fa356bc17", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:37:23.360973','order.Place','order','67635c85-8c86-4593-816f-c40fa356bc17');
INSERT INTO "inbox" VALUES('t0123456789','119fb58b68654e4ebc45e7829d374cfe','fdd02639cd46209addd05a65314c27242aca029a4dbd09d162d91a607c37076f','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"9d1c9afd-af8c-4bb9-a2e6-0125ce8a8bf8\",\"command_id\":\"119fb58b-6865-4e4e-bc45-e7829d374cfe\",\"timestamp\":\"2027-01-01T08:37:34.193116+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 15\"}", "message_id": "9d1c9afd-af8c-4bb9-a2e6-0125ce8a8bf8", "correlation_id": "119fb58b-6865-4e4e-bc45-e7829d374cfe", "timestamp": 1798792654, "headers": {"causation-id": "119fb58b-6865-4e4e-bc45-e7829d374cfe", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 18, "new-version": 18}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','1636d83505a7485caa92e9648a1a41dc','0b2a7c48dcb874275c186348ba3b4e6c27cc561bd804bd14dd878942168a99cb','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"c54f81b3-dee4-4ead-8b83-f2f07772294e\",\"command_id\":\"1636d835-05a7-485c-aa92-e9648a1a41dc\",\"timestamp\":\"2027-01-01T08:37:34.188520+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 0\"}", "message_id": "c54f81b3-dee4-4ead-8b83-f2f07772294e", "correlation_id": "1636d835-05a7-485c-aa92-e9648a1a41dc", "timestamp": 1798792654, "headers": {"causation-id": "1636d835-05a7-485c-aa92-e9648a1a41dc", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 3, "new-version": 3}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','1ac6cc6712db4e5a93cb18ac9b8a5bff','002db59151c3f6dcdfedf486ed82772f64fde1a58291d9ba5b699ff66f76c9db','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"04b4af34-9076-4836-a8f4-02bfc838e64c\",\"command_id\":\"1ac6cc67-12db-4e5a-93cb-18ac9b8a5bff\",\"timestamp\":\"2027-01-01T08:37:34.193273+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 16\"}", "message_id": "04b4af34-9076-4836-a8f4-02bfc838e64c", "correlation_id": "1ac6cc67-12db-4e5a-93cb-18ac9b8a5bff", "timestamp": 1798792654, "headers": {"causation-id": "1ac6cc67-12db-4e5a-93cb-18ac9b8a5bff", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 19, "new-version": 19}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','28bbc57219bc4e15a249619f8cbd5c7e','64aba202f1e68b45214eaa563f8e3bd5ccea00379d9b1c22b6dbd8354da1eaad','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"6e154403-0ed2-4667-8256-02cc9caf5f7d\",\"command_id\":\"28bbc572-19bc-4e15-a249-619f8cbd5c7e\",\"timestamp\":\"2027-01-01T08:37:34.193724+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 19\"}", "message_id": "6e154403-0ed2-4667-8256-02cc9caf5f7d", "correlation_id": "28bbc572-19bc-4e15-a249-619f8cbd5c7e", "timestamp": 1798792654, "headers": {"causation-id": "28bbc572-19bc-4e15-a249-619f8cbd5c7e", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 22, "new-version": 22}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','2ab64104b609446982bab9b4311f5dc1','17ffd5997731f163492cbbf70646018f10e46a738934c690abfff47226fdd95c','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"2386afe4-db72-4e95-8cb2-aefadcdb8913\",\"command_id\":\"2ab64104-b609-4469-82ba-b9b4311f5dc1\",\"timestamp\":\"2027-01-01T08:37:34.191588+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 6\"}", "message_id": "2386afe4-db72-4e95-8cb2-aefadcdb8913", "correlation_id": "2ab64104-b609-4469-82ba-b9b4311f5dc1", "timestamp": 1798792654, "headers": {"causation-id": "2ab64104-b609-4469-82ba-b9b4311f5dc1", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 9, "new-version": 9}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','369df72183154b71840395abf911379c','4bc7dce7f7a65560fa3a4546a67c960d6e063724e94d241736941c57a3f32a5e','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"7ecbadd4-15fd-4798-ad93-27e111b8f4d1\",\"command_id\":\"369df721-8315-4b71-8403-95abf911379c\",\"timestamp\":\"2027-01-01T08:37:34.192714+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 12\"}", "message_id": "7ecbadd4-15fd-4798-ad93-27e111b8f4d1", "correlation_id": "369df721-8315-4b71-8403-95abf911379c", "timestamp": 1798792654, "headers": {"causation-id": "369df721-8315-4b71-8403-95abf911379c", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 15, "new-version": 15}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','4e6c024153dc461f8b8fe9c910fc433c','5ef301e6aee77bad21fb2349792615441a06d600fb3a427716af70a2858750d6','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"e0ddd2d4-9326-4c72-8862-b4377cbbc61c\",\"command_id\":\"4e6c0241-53dc-461f-8b8f-e9c910fc433c\",\"timestamp\":\"2027-01-01T08:37:34.191392+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 5\"}", "message_id": "e0ddd2d4-9326-4c72-8862-b4377cbbc61c", "correlation_id": "4e6c0241-53dc-461f-8b8f-e9c910fc433c", "timestamp": 1798792654, "headers": {"causation-id": "4e6c0241-53dc-461f-8b8f-e9c910fc433c", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 8, "new-version": 8}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','54188d14c65f45e49d3d025780505c64','7c13b03aba65f3f15fd3021bfdac763ff4953582dc8d038655907df5f8b01084','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"0c200f67-a9c2-41bc-b35d-20c7806d0a14\",\"command_id\":\"54188d14-c65f-45e4-9d3d-025780505c64\",\"timestamp\":\"2027-01-01T08:37:34.192559+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 11\"}", "message_id": "0c200f67-a9c2-41bc-b35d-20c7806d0a14", "correlation_id": "54188d14-c65f-45e4-9d3d-025780505c64", "timestamp": 1798792654, "headers": {"causation-id": "54188d14-c65f-45e4-9d3d-025780505c64", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 14, "new-version": 14}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','5da1b41079f3486f8bdf8f93b45d338f','c92c6dbd517bccc70dcfd18e2a33b90242c6f65b2b029323a70d4933ffca8359','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"46b6a9e2-145a-4cca-a495-7adb84399987\",\"command_id\":\"5da1b410-79f3-486f-8bdf-8f93b45d338f\",\"timestamp\":\"2027-01-01T08:37:34.192022+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 8\"}", "message_id": "46b6a9e2-145a-4cca-a495-7adb84399987", "correlation_id": "5da1b410-79f3-486f-8bdf-8f93b45d338f", "timestamp": 1798792654, "headers": {"causation-id": "5da1b410-79f3-486f-8bdf-8f93b45d338f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 11, "new-version": 11}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','5de8788b31cc4000bbc33af1916adc22','97662bf08cc81e63f9e3248e4e325c31e1bf423b4a1e2f5c4c0a9769066e8d72','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"02d1de3b-5d33-4c81-be75-ba405704b687\",\"command_id\":\"5de8788b-31cc-4000-bbc3-3af1916adc22\",\"timestamp\":\"2027-01-01T08:37:34.192391+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 10\"}", "message_id": "02d1de3b-5d33-4c81-be75-ba405704b687", "correlation_id": "5de8788b-31cc-4000-bbc3-3af1916adc22", "timestamp": 1798792654, "headers": {"causation-id": "5de8788b-31cc-4000-bbc3-3af1916adc22", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 13, "new-version": 13}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','6b5fd9bc755b431e938f81052b4de63f','704a98e3473fe615061745e93f5b20afafe49c10f4e3357a267c4f0f6f82fae5','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"40c7b9b8-3abe-4078-8d1c-9bc9e5039a95\",\"command_id\":\"6b5fd9bc-755b-431e-938f-81052b4de63f\",\"timestamp\":\"2027-01-01T08:37:34.191817+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 7\"}", "message_id": "40c7b9b8-3abe-4078-8d1c-9bc9e5039a95", "correlation_id": "6b5fd9bc-755b-431e-938f-81052b4de63f", "timestamp": 1798792654, "headers": {"causation-id": "6b5fd9bc-755b-431e-938f-81052b4de63f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 10, "new-version": 10}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','7b51f218fc6e4b4bac347ea2f4914e69','4ab186ffdfa6619f6f598bc494dd36845ca8504bba07e9ca11fbed55ef8bc3bd','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"4a3cf34f-e2f8-4822-89ac-a6e459db9b96\",\"command_id\":\"7b51f218-fc6e-4b4b-ac34-7ea2f4914e69\",\"timestamp\":\"2027-01-01T08:37:34.189661+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 2\"}", "message_id": "4a3cf34f-e2f8-4822-89ac-a6e459db9b96", "correlation_id": "7b51f218-fc6e-4b4b-ac34-7ea2f4914e69", "timestamp": 1798792654, "headers": {"causation-id": "7b51f218-fc6e-4b4b-ac34-7ea2f4914e69", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 5, "new-version": 5}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','84c25a4cc1f449db9f3529d430cfe1eb','b2f2e818a7a102d633bf96b5a9a68a06d2a88fb94660c7b776da41d7e758946c','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"9082a30d-6d46-4257-a4c5-2b8549a93f77\",\"command_id\":\"84c25a4c-c1f4-49db-9f35-29d430cfe1eb\",\"timestamp\":\"2027-01-01T08:37:34.192985+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 14\"}", "message_id": "9082a30d-6d46-4257-a4c5-2b8549a93f77", "correlation_id": "84c25a4c-c1f4-49db-9f35-29d430cfe1eb", "timestamp": 1798792654, "headers": {"causation-id": "84c25a4c-c1f4-49db-9f35-29d430cfe1eb", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 17, "new-version": 17}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','90c7786a4b8e4aaab7bfabed9cb4d272','f235dff572a1b0e54fbe5e0f6d485cee7d866d04fa085bea482cd7382cb5a645','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"9e0fc349-0423-46d7-af90-4df64b8ce055\",\"command_id\":\"90c7786a-4b8e-4aaa-b7bf-abed9cb4d272\",\"timestamp\":\"2027-01-01T08:37:34.193571+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 18\"}", "message_id": "9e0fc349-0423-46d7-af90-4df64b8ce055", "correlation_id": "90c7786a-4b8e-4aaa-b7bf-abed9cb4d272", "timestamp": 1798792654, "headers": {"causation-id": "90c7786a-4b8e-4aaa-b7bf-abed9cb4d272", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 21, "new-version": 21}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','b2068604aabb4883b8da6aba4af78949','b4dc4b2fcf46e4a57f208081ead7f5a521dae90a867e3e2e4ecc3ee1f2f6f9b5','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"93641eb9-ef44-4051-8061-1d3cc51a2c62\",\"command_id\":\"b2068604-aabb-4883-b8da-6aba4af78949\",\"timestamp\":\"2027-01-01T08:37:34.188976+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 1\"}", "message_id": "93641eb9-ef44-4051-8061-1d3cc51a2c62", "correlation_id": "b2068604-aabb-4883-b8da-6aba4af78949", "timestamp": 1798792654, "headers": {"causation-id": "b2068604-aabb-4883-b8da-6aba4af78949", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 4, "new-version": 4}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','bfbf40d3c5cc4386ab04910d477dbdf4','6bac84a950ed7671b7ac0fdc58e299df858c5ed13ed8efd04420d84b2c2b82fd','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"e3197c6f-c583-4966-8f61-87c983f57737\",\"command_id\":\"bfbf40d3-c5cc-4386-ab04-910d477dbdf4\",\"timestamp\":\"2027-01-01T08:37:34.189909+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 3\"}", "message_id": "e3197c6f-c583-4966-8f61-87c983f57737", "correlation_id": "bfbf40d3-c5cc-4386-ab04-910d477dbdf4", "timestamp": 1798792654, "headers": {"causation-id": "bfbf40d3-c5cc-4386-ab04-910d477dbdf4", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 6, "new-version": 6}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','c2e4401efd894b2ca58ed0d85950cb76','e82b78f981e75485ffff877bd34355db57de67b24220a39e623ce731d93d2c31','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"e5d77b00-5fda-46bc-ab94-e2aae30a26b2\",\"command_id\":\"c2e4401e-fd89-4b2c-a58e-d0d85950cb76\",\"timestamp\":\"2027-01-01T08:37:34.192232+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 9\"}", "message_id": "e5d77b00-5fda-46bc-ab94-e2aae30a26b2", "correlation_id": "c2e4401e-fd89-4b2c-a58e-d0d85950cb76", "timestamp": 1798792654, "headers": {"causation-id": "c2e4401e-fd89-4b2c-a58e-d0d85950cb76", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 12, "new-version": 12}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','c51084ce264f4a4299006d65a98ea010','37bf5852c0889c13fc03238a1a45bf0da470c4028aeffeefe003b7ac7f9e3333','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"1ca1ad6a-1cd7-4dd9-98a5-b184f36c7a0c\",\"command_id\":\"c51084ce-264f-4a42-9900-6d65a98ea010\",\"timestamp\":\"2027-01-01T08:37:34.191075+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 4\"}", "message_id": "1ca1ad6a-1cd7-4dd9-98a5-b184f36c7a0c", "correlation_id": "c51084ce-264f-4a42-9900-6d65a98ea010", "timestamp": 1798792654, "headers": {"causation-id": "c51084ce-264f-4a42-9900-6d65a98ea010", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 7, "new-version": 7}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','d91c8dacae284d639d39cf7002c25a11','192121422cb959ae7929cca574a8ba40ca4fa3ad3d4f7b1b1771940e82a714f3','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"762a8f68-69dc-4db1-b786-4eb04f3b0cc1\",\"command_id\":\"d91c8dac-ae28-4d63-9d39-cf7002c25a11\",\"timestamp\":\"2027-01-01T08:37:34.192852+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 13\"}", "message_id": "762a8f68-69dc-4db1-b786-4eb04f3b0cc1", "correlation_id": "d91c8dac-ae28-4d63-9d39-cf7002c25a11", "timestamp": 1798792654, "headers": {"causation-id": "d91c8dac-ae28-4d63-9d39-cf7002c25a11", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 16, "new-version": 16}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','ea0ee7065b5745b38a254288b5587294','e0aeb0808195ef7bbb47eb02a42ee630296860e2525a2b6332b4052700067205','applied',1,'{"type": "entity.Updated", "body": "{\"event_id\":\"26a92cfa-0c6e-44f5-be98-a73270e5cfc7\",\"command_id\":\"ea0ee706-5b57-45b3-8a25-4288b5587294\",\"timestamp\":\"2027-01-01T08:37:34.193412+00:00\",\"entity_id\":\"5c77007c-6314-4d86-9701-7420c2ba30b8\",\"value\":\"value 17\"}", "message_id": "26a92cfa-0c6e-44f5-be98-a73270e5cfc7", "correlation_id": "ea0ee706-5b57-45b3-8a25-4288b5587294", "timestamp": 1798792654, "headers": {"causation-id": "ea0ee706-5b57-45b3-8a25-4288b5587294", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 20, "new-version": 20}, "events": []}','2027-01-01 08:37:34.198839','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
INSERT INTO "inbox" VALUES('t0123456789','4ea95f59f51c4b629c7b7e72d903470c','895d19536c31d66add4c55136a1a8ebda2f47240cf348a45f797f383f75e905d','rejected',1,'{"type": "CommandRejected", "body": "{\"event_id\":\"d541e739-5eb1-4560-b943-2c0fb2863402\",\"command_id\":\"4ea95f59-f51c-4b62-9c7b-7e72d903470c\",\"timestamp\":\"2027-01-01T08:37:39.937387+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"not-found\",\"reason\":\"There is no entity dd28c0ad-1064-45aa-874b-f0309c2ddd8a.\"}", "message_id": "d541e739-5eb1-4560-b943-2c0fb2863402", "correlation_id": "4ea95f59-f51c-4b62-9c7b-7e72d903470c", "timestamp": 1798792659, "headers": {"user-id": "ann", "causation-id": "4ea95f59-f51c-4b62-9c7b-7e72d903470c", "schema-version": 1, "new-version": 0}, "events": [], "aggregate_id": "dd28c0ad-1064-45aa-874b-f0309c2ddd8a", "aggregate_type": "entity"}','2027-01-01 08:37:39.939916','entity.UpdateValue','entity','dd28c0ad-1064-45aa-874b-f0309c2ddd8a');
INSERT INTO "inbox" VALUES('t0123456789','9db80960fd5b4bbaaaeeb691c98fb4d3','5f94501370c3cc3f70d8b4d463c834986a59523ce850df8d376f26049eb432cf','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"34f2aefc-c824-4abe-9e7a-d2f2ab76f9e0\",\"command_id\":\"9db80960-fd5b-4bba-aaee-b691c98fb4d3\",\"timestamp\":\"2027-01-01T08:37:47.174359+00:00\",\"entity_id\":\"960f9691-cac2-4640-a10b-138eb4675893\"}", "message_id": "34f2aefc-c824-4abe-9e7a-d2f2ab76f9e0", "correlation_id": "9db80960-fd5b-4bba-aaee-b691c98fb4d3", "timestamp": 1798792667, "headers": {"causation-id": "9db80960-fd5b-4bba-aaee-b691c98fb4d3", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "960f9691-cac2-4640-a10b-138eb4675893", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:37:47.176079','entity.Create','entity','960f9691-cac2-4640-a10b-138eb4675893');
INSERT INTO "inbox" VALUES('t0123456789','ea068a0d6c554f9f910332ca77cb1cd2','4b0895d60f970f20f42ca1b7906c37cf864c74b1695e37156aa87deda461accd','applied',1,'{"type": "entity.Created", "body": "{\"event_id\":\"2f73a095-1558-46de-9545-5c1002cc93fb\",\"command_id\":\"ea068a0d-6c55-4f9f-9103-32ca77cb1cd2\",\"timestamp\":\"2027-01-01T08:37:47.173885+00:00\",\"entity_id\":\"65244cca-f1bd-4e99-b374-664428cfe3f0\"}", "message_id": "2f73a095-1558-46de-9545-5c1002cc93fb", "correlation_id": "ea068a0d-6c55-4f9f-9103-32ca77cb1cd2", "timestamp": 1798792667, "headers": {"causation-id": "ea068a0d-6c55-4f9f-9103-32ca77cb1cd2", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "65244cca-f1bd-4e99-b374-664428cfe3f0", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:37:47.176079','entity.Create','entity','65244cca-f1bd-4e99-b374-664428cfe3f0');
INSERT INTO "inbox" VALUES('t0123456789','8758dbf7bdb744dd81cab796efee5929','f24c21d8854e1b3cd389008ae4c6060734a87cf1c2eddbaa85e78b709ae44371','retrying',1,NULL,'2027-01-01 08:37:53.656422','entity.UpdateValue','entity','65244cca-f1bd-4e99-b374-664428cfe3f0');
INSERT INTO "inbox" VALUES('t0123456789','ace6b8be4ce6464b861e5379ee05edb5','65fb9e743f0325400425c764e161f64fd6bb13fb570d63e2a3a6efa543f18bca','retrying',1,NULL,'2027-01-01 08:37:53.656422','entity.UpdateValue','entity','960f9691-cac2-4640-a10b-138eb4675893');
INSERT INTO "inbox" VALUES('t0123456789','ca5d6a369aee4b2095a66a36c52f609c','7c1842bf2046850c3fbb66e3bcec5517ec3c8b86fd51096cc67a94bd5646626f','retrying',2,NULL,'2027-01-01 08:37:53.656422','entity.UpdateValue','entity','65244cca-f1bd-4e99-b374-664428cfe3f0');
INSERT INTO "inbox" VALUES('t0123456789','fdd940ec087e4e5dadb797fdc6f8467e','b424c3c1f808c4efecf3412f58f6657ea112e0103c2084e59be2ce59d0181c8b','failed',2,'{"type": "CommandFailed", "body": "{\"event_id\":\"4af9fc09-7db2-4ce4-8918-2468ad8aab70\",\"command_id\":\"fdd940ec-087e-4e5d-adb7-97fdc6f8467e\",\"timestamp\":\"2027-01-01T08:38:15.178914+00:00\",\"command_type\":\"entity.UpdateValue\",\"code\":\"cancelled\",\"reason\":\"It was cancelled before it was applied.\"}", "message_id": "4af9fc09-7db2-4ce4-8918-2468ad8aab70", "correlation_id": "fdd940ec-087e-4e5d-adb7-97fdc6f8467e", "timestamp": 1798792695, "headers": {"causation-id": "fdd940ec-087e-4e5d-adb7-97fdc6f8467e", "schema-version": 1}, "events": [], "aggregate_id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate_type": "entity", "error": "Cancelled while it waited for attempt 2. Before that: RuntimeError: the handler has a bug (at support/misbehaving.py:79 in update)", "failed_at": ["2027-01-01T08:38:10.331+00:00"]}','2027-01-01 08:38:15.179296','entity.UpdateValue','entity','5c77007c-6314-4d86-9701-7420c2ba30b8');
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
INSERT INTO "operation_commands" VALUES(1,'e20adf92b28f415eb5b1ddba6141a744','4246dcea21e9');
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
INSERT INTO "operations" VALUES(1,'t0123456789','root','{"ids": [2]}','2027-01-01 08:38:19.496079','2027-01-01 08:38:19.580967','done',NULL,1,1,0,0,0,0,0,NULL);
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
INSERT INTO "outbox" VALUES(8,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"c54f81b3-dee4-4ead-8b83-f2f07772294e","command_id":"1636d835-05a7-485c-aa92-e9648a1a41dc","timestamp":"2027-01-01T08:37:34.188520+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 0"}','c54f81b3-dee4-4ead-8b83-f2f07772294e','1636d835-05a7-485c-aa92-e9648a1a41dc',1798792654,'{"causation-id": "1636d835-05a7-485c-aa92-e9648a1a41dc", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 3, "new-version": 3}');
INSERT INTO "outbox" VALUES(9,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"93641eb9-ef44-4051-8061-1d3cc51a2c62","command_id":"b2068604-aabb-4883-b8da-6aba4af78949","timestamp":"2027-01-01T08:37:34.188976+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 1"}','93641eb9-ef44-4051-8061-1d3cc51a2c62','b2068604-aabb-4883-b8da-6aba4af78949',1798792654,'{"causation-id": "b2068604-aabb-4883-b8da-6aba4af78949", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 4, "new-version": 4}');
INSERT INTO "outbox" VALUES(10,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"4a3cf34f-e2f8-4822-89ac-a6e459db9b96","command_id":"7b51f218-fc6e-4b4b-ac34-7ea2f4914e69","timestamp":"2027-01-01T08:37:34.189661+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 2"}','4a3cf34f-e2f8-4822-89ac-a6e459db9b96','7b51f218-fc6e-4b4b-ac34-7ea2f4914e69',1798792654,'{"causation-id": "7b51f218-fc6e-4b4b-ac34-7ea2f4914e69", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 5, "new-version": 5}');
INSERT INTO "outbox" VALUES(11,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"e3197c6f-c583-4966-8f61-87c983f57737","command_id":"bfbf40d3-c5cc-4386-ab04-910d477dbdf4","timestamp":"2027-01-01T08:37:34.189909+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 3"}','e3197c6f-c583-4966-8f61-87c983f57737','bfbf40d3-c5cc-4386-ab04-910d477dbdf4',1798792654,'{"causation-id": "bfbf40d3-c5cc-4386-ab04-910d477dbdf4", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 6, "new-version": 6}');
INSERT INTO "outbox" VALUES(12,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"1ca1ad6a-1cd7-4dd9-98a5-b184f36c7a0c","command_id":"c51084ce-264f-4a42-9900-6d65a98ea010","timestamp":"2027-01-01T08:37:34.191075+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 4"}','1ca1ad6a-1cd7-4dd9-98a5-b184f36c7a0c','c51084ce-264f-4a42-9900-6d65a98ea010',1798792654,'{"causation-id": "c51084ce-264f-4a42-9900-6d65a98ea010", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 7, "new-version": 7}');
INSERT INTO "outbox" VALUES(13,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"e0ddd2d4-9326-4c72-8862-b4377cbbc61c","command_id":"4e6c0241-53dc-461f-8b8f-e9c910fc433c","timestamp":"2027-01-01T08:37:34.191392+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 5"}','e0ddd2d4-9326-4c72-8862-b4377cbbc61c','4e6c0241-53dc-461f-8b8f-e9c910fc433c',1798792654,'{"causation-id": "4e6c0241-53dc-461f-8b8f-e9c910fc433c", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 8, "new-version": 8}');
INSERT INTO "outbox" VALUES(14,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"2386afe4-db72-4e95-8cb2-aefadcdb8913","command_id":"2ab64104-b609-4469-82ba-b9b4311f5dc1","timestamp":"2027-01-01T08:37:34.191588+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 6"}','2386afe4-db72-4e95-8cb2-aefadcdb8913','2ab64104-b609-4469-82ba-b9b4311f5dc1',1798792654,'{"causation-id": "2ab64104-b609-4469-82ba-b9b4311f5dc1", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 9, "new-version": 9}');
INSERT INTO "outbox" VALUES(15,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"40c7b9b8-3abe-4078-8d1c-9bc9e5039a95","command_id":"6b5fd9bc-755b-431e-938f-81052b4de63f","timestamp":"2027-01-01T08:37:34.191817+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 7"}','40c7b9b8-3abe-4078-8d1c-9bc9e5039a95','6b5fd9bc-755b-431e-938f-81052b4de63f',1798792654,'{"causation-id": "6b5fd9bc-755b-431e-938f-81052b4de63f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 10, "new-version": 10}');
INSERT INTO "outbox" VALUES(16,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"46b6a9e2-145a-4cca-a495-7adb84399987","command_id":"5da1b410-79f3-486f-8bdf-8f93b45d338f","timestamp":"2027-01-01T08:37:34.192022+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 8"}','46b6a9e2-145a-4cca-a495-7adb84399987','5da1b410-79f3-486f-8bdf-8f93b45d338f',1798792654,'{"causation-id": "5da1b410-79f3-486f-8bdf-8f93b45d338f", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 11, "new-version": 11}');
INSERT INTO "outbox" VALUES(17,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"e5d77b00-5fda-46bc-ab94-e2aae30a26b2","command_id":"c2e4401e-fd89-4b2c-a58e-d0d85950cb76","timestamp":"2027-01-01T08:37:34.192232+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 9"}','e5d77b00-5fda-46bc-ab94-e2aae30a26b2','c2e4401e-fd89-4b2c-a58e-d0d85950cb76',1798792654,'{"causation-id": "c2e4401e-fd89-4b2c-a58e-d0d85950cb76", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 12, "new-version": 12}');
INSERT INTO "outbox" VALUES(18,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"02d1de3b-5d33-4c81-be75-ba405704b687","command_id":"5de8788b-31cc-4000-bbc3-3af1916adc22","timestamp":"2027-01-01T08:37:34.192391+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 10"}','02d1de3b-5d33-4c81-be75-ba405704b687','5de8788b-31cc-4000-bbc3-3af1916adc22',1798792654,'{"causation-id": "5de8788b-31cc-4000-bbc3-3af1916adc22", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 13, "new-version": 13}');
INSERT INTO "outbox" VALUES(19,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"0c200f67-a9c2-41bc-b35d-20c7806d0a14","command_id":"54188d14-c65f-45e4-9d3d-025780505c64","timestamp":"2027-01-01T08:37:34.192559+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 11"}','0c200f67-a9c2-41bc-b35d-20c7806d0a14','54188d14-c65f-45e4-9d3d-025780505c64',1798792654,'{"causation-id": "54188d14-c65f-45e4-9d3d-025780505c64", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 14, "new-version": 14}');
INSERT INTO "outbox" VALUES(20,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"7ecbadd4-15fd-4798-ad93-27e111b8f4d1","command_id":"369df721-8315-4b71-8403-95abf911379c","timestamp":"2027-01-01T08:37:34.192714+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 12"}','7ecbadd4-15fd-4798-ad93-27e111b8f4d1','369df721-8315-4b71-8403-95abf911379c',1798792654,'{"causation-id": "369df721-8315-4b71-8403-95abf911379c", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 15, "new-version": 15}');
INSERT INTO "outbox" VALUES(21,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"762a8f68-69dc-4db1-b786-4eb04f3b0cc1","command_id":"d91c8dac-ae28-4d63-9d39-cf7002c25a11","timestamp":"2027-01-01T08:37:34.192852+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 13"}','762a8f68-69dc-4db1-b786-4eb04f3b0cc1','d91c8dac-ae28-4d63-9d39-cf7002c25a11',1798792654,'{"causation-id": "d91c8dac-ae28-4d63-9d39-cf7002c25a11", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 16, "new-version": 16}');
INSERT INTO "outbox" VALUES(22,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"9082a30d-6d46-4257-a4c5-2b8549a93f77","command_id":"84c25a4c-c1f4-49db-9f35-29d430cfe1eb","timestamp":"2027-01-01T08:37:34.192985+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 14"}','9082a30d-6d46-4257-a4c5-2b8549a93f77','84c25a4c-c1f4-49db-9f35-29d430cfe1eb',1798792654,'{"causation-id": "84c25a4c-c1f4-49db-9f35-29d430cfe1eb", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 17, "new-version": 17}');
INSERT INTO "outbox" VALUES(23,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"9d1c9afd-af8c-4bb9-a2e6-0125ce8a8bf8","command_id":"119fb58b-6865-4e4e-bc45-e7829d374cfe","timestamp":"2027-01-01T08:37:34.193116+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 15"}','9d1c9afd-af8c-4bb9-a2e6-0125ce8a8bf8','119fb58b-6865-4e4e-bc45-e7829d374cfe',1798792654,'{"causation-id": "119fb58b-6865-4e4e-bc45-e7829d374cfe", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 18, "new-version": 18}');
INSERT INTO "outbox" VALUES(24,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"04b4af34-9076-4836-a8f4-02bfc838e64c","command_id":"1ac6cc67-12db-4e5a-93cb-18ac9b8a5bff","timestamp":"2027-01-01T08:37:34.193273+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 16"}','04b4af34-9076-4836-a8f4-02bfc838e64c','1ac6cc67-12db-4e5a-93cb-18ac9b8a5bff',1798792654,'{"causation-id": "1ac6cc67-12db-4e5a-93cb-18ac9b8a5bff", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 19, "new-version": 19}');
INSERT INTO "outbox" VALUES(25,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"26a92cfa-0c6e-44f5-be98-a73270e5cfc7","command_id":"ea0ee706-5b57-45b3-8a25-4288b5587294","timestamp":"2027-01-01T08:37:34.193412+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 17"}','26a92cfa-0c6e-44f5-be98-a73270e5cfc7','ea0ee706-5b57-45b3-8a25-4288b5587294',1798792654,'{"causation-id": "ea0ee706-5b57-45b3-8a25-4288b5587294", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 20, "new-version": 20}');
INSERT INTO "outbox" VALUES(26,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"9e0fc349-0423-46d7-af90-4df64b8ce055","command_id":"90c7786a-4b8e-4aaa-b7bf-abed9cb4d272","timestamp":"2027-01-01T08:37:34.193571+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 18"}','9e0fc349-0423-46d7-af90-4df64b8ce055','90c7786a-4b8e-4aaa-b7bf-abed9cb4d272',1798792654,'{"causation-id": "90c7786a-4b8e-4aaa-b7bf-abed9cb4d272", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 21, "new-version": 21}');
INSERT INTO "outbox" VALUES(27,'t0123456789',NULL,'5c77007c63144d8697017420c2ba30b8','entity.Updated','{"event_id":"6e154403-0ed2-4667-8256-02cc9caf5f7d","command_id":"28bbc572-19bc-4e15-a249-619f8cbd5c7e","timestamp":"2027-01-01T08:37:34.193724+00:00","entity_id":"5c77007c-6314-4d86-9701-7420c2ba30b8","value":"value 19"}','6e154403-0ed2-4667-8256-02cc9caf5f7d','28bbc572-19bc-4e15-a249-619f8cbd5c7e',1798792654,'{"causation-id": "28bbc572-19bc-4e15-a249-619f8cbd5c7e", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "5c77007c-6314-4d86-9701-7420c2ba30b8", "aggregate-version": 22, "new-version": 22}');
INSERT INTO "outbox" VALUES(28,'t0123456789',NULL,NULL,'CommandRejected','{"event_id":"d541e739-5eb1-4560-b943-2c0fb2863402","command_id":"4ea95f59-f51c-4b62-9c7b-7e72d903470c","timestamp":"2027-01-01T08:37:39.937387+00:00","command_type":"entity.UpdateValue","code":"not-found","reason":"There is no entity dd28c0ad-1064-45aa-874b-f0309c2ddd8a."}','d541e739-5eb1-4560-b943-2c0fb2863402','4ea95f59-f51c-4b62-9c7b-7e72d903470c',1798792659,'{"user-id": "ann", "causation-id": "4ea95f59-f51c-4b62-9c7b-7e72d903470c", "schema-version": 1, "new-version": 0}');
INSERT INTO "outbox" VALUES(29,'t0123456789',NULL,'65244ccaf1bd4e99b374664428cfe3f0','entity.Created','{"event_id":"2f73a095-1558-46de-9545-5c1002cc93fb","command_id":"ea068a0d-6c55-4f9f-9103-32ca77cb1cd2","timestamp":"2027-01-01T08:37:47.173885+00:00","entity_id":"65244cca-f1bd-4e99-b374-664428cfe3f0"}','2f73a095-1558-46de-9545-5c1002cc93fb','ea068a0d-6c55-4f9f-9103-32ca77cb1cd2',1798792667,'{"causation-id": "ea068a0d-6c55-4f9f-9103-32ca77cb1cd2", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "65244cca-f1bd-4e99-b374-664428cfe3f0", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(30,'t0123456789',NULL,'960f9691cac24640a10b138eb4675893','entity.Created','{"event_id":"34f2aefc-c824-4abe-9e7a-d2f2ab76f9e0","command_id":"9db80960-fd5b-4bba-aaee-b691c98fb4d3","timestamp":"2027-01-01T08:37:47.174359+00:00","entity_id":"960f9691-cac2-4640-a10b-138eb4675893"}','34f2aefc-c824-4abe-9e7a-d2f2ab76f9e0','9db80960-fd5b-4bba-aaee-b691c98fb4d3',1798792667,'{"causation-id": "9db80960-fd5b-4bba-aaee-b691c98fb4d3", "schema-version": 1, "aggregate-type": "entity", "aggregate-id": "960f9691-cac2-4640-a10b-138eb4675893", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(31,'t0123456789',NULL,NULL,'CommandFailed','{"event_id":"4af9fc09-7db2-4ce4-8918-2468ad8aab70","command_id":"fdd940ec-087e-4e5d-adb7-97fdc6f8467e","timestamp":"2027-01-01T08:38:15.178914+00:00","command_type":"entity.UpdateValue","code":"cancelled","reason":"It was cancelled before it was applied."}','4af9fc09-7db2-4ce4-8918-2468ad8aab70','fdd940ec-087e-4e5d-adb7-97fdc6f8467e',1798792695,'{"causation-id": "fdd940ec-087e-4e5d-adb7-97fdc6f8467e", "schema-version": 1}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-01 08:36:55.670252');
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
INSERT INTO "processes" VALUES('e234529c60f644398f0719f3f7772460','t0123456789','consumer','consumer','vm',11059,'0.7.0+g3563cb7dd','2027-01-01 08:37:05.602396','2027-01-01 08:37:06.725976',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('42caf18a1661423f90581d71dca44f3f','t0123456789','consumer','consumer','vm',11074,'0.7.0+g3563cb7dd','2027-01-01 08:37:10.176065','2027-01-01 08:37:11.044388',0,0,3.57006784847400726601e-01,0.718922033101243,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('acee8e18952b4490add525ea59d3cc56','t0123456789','consumer','consumer','vm',11085,'0.7.0+g3563cb7dd','2027-01-01 08:37:14.745531','2027-01-01 08:37:15.339635',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('b2ec8b1e741f45b6b7d621d93a9c5185','t0123456789','consumer','consumer','vm',11100,'0.7.0+g3563cb7dd','2027-01-01 08:37:22.976010','2027-01-01 08:37:23.664894',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('86b1a2787a2843afb93b87d71e967c82','t0123456789','relay','relay','vm',11109,'0.7.0+g3563cb7dd','2027-01-01 08:37:27.447755','2027-01-01 08:37:28.079548',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('ad2b9ad6d0a246d9884d8b15642d3ba2','t0123456789','consumer','consumer','vm',11118,'0.7.0+g3563cb7dd','2027-01-01 08:37:33.796539','2027-01-01 08:37:34.378694',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('a460499f75ff43569b0474bbe46477a7','t0123456789','consumer','consumer','vm',11162,'0.7.0+g3563cb7dd','2027-01-01 08:37:39.615914','2027-01-01 08:37:40.305902',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('fed5a7e3c0f84233929456bbe7b161f1','t0123456789','consumer','consumer','vm',11177,'0.7.0+g3563cb7dd','2027-01-01 08:37:46.753303','2027-01-01 08:37:47.366007',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('aa4485dfde6441dea38cbcb518fdb312','t0123456789','consumer','consumer','vm',11197,'0.7.0+g3563cb7dd','2027-01-01 08:37:53.271868','2027-01-01 08:37:53.846993',0,0,0.0,0.0,'[]',NULL,1,NULL,1,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('c4fd7853d33843228434e348c1359ddc','t0123456789','consumer','consumer','vm',11259,'0.7.0+g3563cb7dd','2027-01-01 08:38:09.934361','2027-01-01 08:38:10.524261',0,0,0.0,0.0,'[]',NULL,1,NULL,1,'t0123456789.commands.lock1',NULL,NULL,NULL,NULL,NULL,NULL,'{}');
CREATE TABLE removed (
	component TEXT NOT NULL, 
	aggregate_type TEXT NOT NULL, 
	aggregate_id CHAR(32) NOT NULL, 
	version INTEGER NOT NULL, integer_id BIGINT, text_id TEXT, 
	CONSTRAINT pk_removed PRIMARY KEY (component, aggregate_type, aggregate_id)
);
INSERT INTO "removed" VALUES('t0123456789','order','67635c858c864593816fc40fa356bc17',2,NULL,NULL);
CREATE TABLE retries (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	due_at DATETIME NOT NULL, 
	body BLOB NOT NULL, 
	properties JSON NOT NULL
, command_id CHAR(32), attempt INTEGER, sends INTEGER DEFAULT '0' NOT NULL, error TEXT, reason TEXT, line CHAR(32), place BIGINT, starts INTEGER DEFAULT '0' NOT NULL, askers JSON, joins CHAR(32), task_type TEXT, task_due_at DATETIME, task_lease CHAR(32), task_began_at DATETIME);
INSERT INTO "retries" VALUES(1,'t0123456789','2027-01-01 08:38:18.702355',X'7B22636F6D6D616E645F6964223A202263613564366133362D396165652D346232302D393561362D366133366335326636303963222C2022656E746974795F6964223A202236353234346363612D663162642D346539392D623337342D363634343238636665336630222C202276616C7565223A202262756720756E74696C2032227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "ca5d6a36-9aee-4b20-95a6-6a36c52f609c", "headers": {"retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-01T08:37:53.650+00:00"}}','ca5d6a369aee4b2095a66a36c52f609c',2,0,'RuntimeError: the handler has a bug, for now (at support/misbehaving.py:84 in update)','attempt','65244ccaf1bd4e99b374664428cfe3f0',1798792673655849,0,'[["nobody", null]]',NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(2,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A202238373538646266372D626462372D343464642D383163612D623739366566656535393239222C2022656E746974795F6964223A202236353234346363612D663162642D346539392D623337342D363634343238636665336630222C202276616C7565223A2022626568696E64227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "8758dbf7-bdb7-44dd-81ca-b796efee5929", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','8758dbf7bdb744dd81cab796efee5929',1,0,NULL,'turn','65244ccaf1bd4e99b374664428cfe3f0',1798792673656195,0,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(3,'t0123456789','2027-01-01 08:38:18.702355',X'7B22636F6D6D616E645F6964223A202261636536623862652D346365362D343634622D383631652D353337396565303565646235222C2022656E746974795F6964223A202239363066393639312D636163322D343634302D613130622D313338656234363735383933222C202276616C7565223A2022696E20616E20686F7572227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "ace6b8be-4ce6-464b-861e-5379ee05edb5", "headers": {"retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','ace6b8be4ce6464b861e5379ee05edb5',1,0,NULL,'date',NULL,1798796273639174,0,NULL,'960f9691cac24640a10b138eb4675893',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(5,'t0123456789','2027-01-01 08:38:18.702355',X'7B22636F6D6D616E645F6964223A202265323061646639322D623238662D343135652D623562312D646462613631343161373434222C2022656E746974795F6964223A202235633737303037632D363331342D346438362D393730312D373432306332626133306238222C202276616C7565223A20226275672C20666F72206E6F77227D','{"type": "entity.UpdateValue", "content_type": "application/json", "message_id": "e20adf92-b28f-415e-b5b1-ddba6141a744", "headers": {"retry-attempt": 2, "retry-first": 2, "retry-history": "", "retry-origin": "2027-01-01T08:37:10.754000+00:00 2", "retry-error": "RuntimeError: the handler has a bug"}}','e20adf92b28f415eb5b1ddba6141a744',2,0,NULL,'attempt',NULL,1798792699547553,0,NULL,'5c77007c63144d8697017420c2ba30b8',NULL,NULL,NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','entity.Create',1,'shop','2027-01-01 08:37:06.685647','2027-01-01 08:37:06.685647',1);
INSERT INTO "senders" VALUES('t0123456789','entity.UpdateValue',1,'(says no name)','2027-01-01 08:37:06.685647','2027-01-01 08:38:10.507390',30);
INSERT INTO "senders" VALUES('t0123456789','order.Close',1,'(says no name)','2027-01-01 08:37:23.625124','2027-01-01 08:37:23.625124',1);
INSERT INTO "senders" VALUES('t0123456789','order.Place',1,'(says no name)','2027-01-01 08:37:23.625124','2027-01-01 08:37:23.625124',1);
INSERT INTO "senders" VALUES('t0123456789','entity.Create',1,'(says no name)','2027-01-01 08:37:47.341625','2027-01-01 08:37:47.341625',2);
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
