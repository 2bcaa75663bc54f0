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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-05 16:59:36.558439','root','migrate','{"from": [], "to": ["c034"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-05 16:59:37.125396','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-05 16:59:43.392494','root','waiting now','{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-05 16:59:44.780108','root','pause','{"type": "task.Charge"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-05 16:59:45.196934','root','read','{"page": "waiting list", "commands": ["78e52452-6b3e-8194-8739-956bdddc0f01"]}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2027-01-05 16:59:45.583954','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "booking"}','root');
INSERT INTO "audit" VALUES(7,'t0123456789','2027-01-05 16:59:45.996868','root','read','{"page": "history", "aggregate": "4", "aggregate_type": "booking"}','root');
INSERT INTO "audit" VALUES(8,'t0123456789','2027-01-05 16:59:46.389750','root','read','{"page": "history", "aggregate": "0", "aggregate_type": "delivery"}','root');
CREATE TABLE bookings (
	id BIGINT NOT NULL, 
	state TEXT NOT NULL, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_bookings PRIMARY KEY (id), 
	CONSTRAINT ck_bookings_version_is_positive CHECK (version > 0)
);
INSERT INTO "bookings" VALUES(1,'open',1);
INSERT INTO "bookings" VALUES(2,'open',1);
INSERT INTO "bookings" VALUES(3,'open',1);
INSERT INTO "bookings" VALUES(4,'open',1);
INSERT INTO "bookings" VALUES(5,'open',1);
INSERT INTO "bookings" VALUES(6,'open',1);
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','failed','The event cannot be translated: ValueError: The code has not been corrected yet.','305c6ac3cd7e85e08691f841dddc0f01','parcel.Scanned','{}','Traceback (most recent call last):
  File "worker/processing/translation.py", line 175, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 75, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
','[]',X'7B2270617263656C223A20302C2022706C616365223A202241746C616E746973227D',34,'{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.264c4385a89445568867bb85f3aa58f1", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}','2027-01-05 16:59:41.985800','7a4eb93ea064');
INSERT INTO "dead_letters" VALUES(2,'t0123456789','rejected','card-refused: The provider has refused the card.','6f0c65684f6383b29248e765dddc0f01','task.Charge','{}','Traceback (most recent call last):
  File "worker/tasks/attempt.py", line 195, in run
    return isolated_context().run(self._handle, self._handler, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 211, in _handle
    follow_ups = call_method(handler, task, message, self._component.settings)
                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 286, in call_method
    return handler.handle(task)
           ^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 279, in handle
    return _follow_ups_of_call(self, method_for(self, task), task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 312, in _follow_ups_of_call
    result = method(handler, *arguments)
             ^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 49, in charge
    raise CardRefused("The provider has refused the card.")
tests.upgrades.stored_work.CardRefused: The provider has refused the card.
','["2027-01-05T16:59:44.389+00:00"]',X'7B22636F6D6D616E645F6964223A2236663063363536382D346636332D383362322D393234382D653736356464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34322E3038383131382B30303A3030222C22626F6F6B696E675F6964223A342C22616D6F756E74223A31307D',127,'{"type": "task.Charge", "message_id": "6f0c6568-4f63-83b2-9248-e765dddc0f01", "correlation_id": "5c68f2ab-fc6a-454e-910d-9926d1e546b8", "headers": {"retry-cause": "5c68f2ab-fc6a-454e-910d-9926d1e546b8", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-given-up": 1}}','2027-01-05 16:59:44.389963','99c151381781');
CREATE TABLE deliveries (
	id BIGINT NOT NULL, 
	place TEXT NOT NULL, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_deliveries PRIMARY KEY (id), 
	CONSTRAINT ck_deliveries_version_is_positive CHECK (version > 0)
);
INSERT INTO "deliveries" VALUES(0,'Brno',1);
INSERT INTO "deliveries" VALUES(1,'van 10',3);
INSERT INTO "deliveries" VALUES(1835395200,'planned',1);
CREATE TABLE entities (
	id CHAR(32) NOT NULL, 
	value TEXT, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_entities PRIMARY KEY (id), 
	CONSTRAINT ck_entities_version_is_positive CHECK (version > 0)
);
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
INSERT INTO "inbox" VALUES('t0123456789','645245f7085e8dd19ed7f906dddc0f01','1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"af223989-4078-4b88-8a16-91404595a82a\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2027-01-05T16:59:43.853881+00:00\",\"command_type\":\"RunSchedule\"}", "message_id": "af223989-4078-4b88-8a16-91404595a82a", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1799168383, "headers": {"causation-id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1}, "events": [], "follow_up_ids": ["fb4e6171-75a1-8076-9652-1b73dddc0f01", "beb23634-d9e4-8ced-98ce-47afdddc0f01", "424d299d-bf15-822f-9025-5f3edddc0f01", "f5433986-45f5-849d-ae92-23c2dddc0f01"], "schedule": "fees-0", "planned_at": "2028-02-29T00:00:00+00:00"}','2027-01-05 16:59:43.856605','RunSchedule',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','7f43febec132850f8f368d4cdddc0f01','68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912','retrying',1,NULL,'2027-01-05 16:59:38.040985','RunSchedule',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','98fec5f1a8998a3894e1842edddc0f01','4815fa4ff49b94a0a040aec56d77add95ce2d3e6ca0e7da40ef8e55db8fb2b3b','applied',1,'{"type": "timer.Rung", "body": "{\"event_id\":\"6db18fdc-39c0-4a3e-818e-373039fcb823\",\"command_id\":\"98fec5f1-a899-8a38-94e1-842edddc0f01\",\"timestamp\":\"2027-01-05T16:59:40.732366+00:00\",\"timer_id\":\"6760fdd3-10a4-4614-a67e-d2207a277533\",\"remaining\":0}", "message_id": "6db18fdc-39c0-4a3e-818e-373039fcb823", "correlation_id": "9e303621-61a0-4a5e-aea2-52535b41014e", "timestamp": 1799168380, "headers": {"causation-id": "98fec5f1-a899-8a38-94e1-842edddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "6760fdd3-10a4-4614-a67e-d2207a277533", "aggregate-version": 2, "new-version": 2}, "events": [], "cause_id": "9e303621-61a0-4a5e-aea2-52535b41014e"}','2027-01-05 16:59:40.743227','timer.Ring','timer','6760fdd3-10a4-4614-a67e-d2207a277533');
INSERT INTO "inbox" VALUES('t0123456789','9e30362161a04a5eaea252535b41014e','6830c19f25c3a24a34b7898fce9fc01c32cd923bceb768ae99b0c3235c22c78c','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"5cece50f-ce9f-473a-9263-e717ed917796\",\"command_id\":\"9e303621-61a0-4a5e-aea2-52535b41014e\",\"timestamp\":\"2027-01-05T16:59:40.659102+00:00\",\"timer_id\":\"6760fdd3-10a4-4614-a67e-d2207a277533\"}", "message_id": "5cece50f-ce9f-473a-9263-e717ed917796", "correlation_id": "9e303621-61a0-4a5e-aea2-52535b41014e", "timestamp": 1799168380, "headers": {"causation-id": "9e303621-61a0-4a5e-aea2-52535b41014e", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "6760fdd3-10a4-4614-a67e-d2207a277533", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:59:40.671718','timer.Start','timer','6760fdd3-10a4-4614-a67e-d2207a277533');
INSERT INTO "inbox" VALUES('t0123456789','d2acc1deddb48ce482331164dddc0f01','7f6d6e6be650f932e8c67424ce31426c2e60f32762c0d62b30a43a50744726b8','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"c6590121-c1cd-45e8-b095-ce8df1e03c01\",\"command_id\":\"d2acc1de-ddb4-8ce4-8233-1164dddc0f01\",\"timestamp\":\"2027-01-05T16:59:40.787894+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}", "message_id": "c6590121-c1cd-45e8-b095-ce8df1e03c01", "correlation_id": "Brno", "timestamp": 1799168380, "headers": {"causation-id": "d2acc1de-ddb4-8ce4-8233-1164dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}, "events": [], "exchange": "carrier.264c4385a89445568867bb85f3aa58f1", "routing_key": ""}','2027-01-05 16:59:40.797863','delivery.RecordScan','delivery','0');
INSERT INTO "inbox" VALUES('t0123456789','4eb753261f7c47689b9465825a64c0ed','57cf0fd8b142ec304e5c8a9210cd23cbd37ae701d326e94e04d08702b0636b6c','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"81a292d3-ec53-4bb4-9370-4366bfecd21a\",\"command_id\":\"4eb75326-1f7c-4768-9b94-65825a64c0ed\",\"timestamp\":\"2027-01-05T16:59:40.819374+00:00\",\"booking_id\":1}", "message_id": "81a292d3-ec53-4bb4-9370-4366bfecd21a", "correlation_id": "4eb75326-1f7c-4768-9b94-65825a64c0ed", "timestamp": 1799168380, "headers": {"causation-id": "4eb75326-1f7c-4768-9b94-65825a64c0ed", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:59:40.830159','booking.Book','booking','1');
INSERT INTO "inbox" VALUES('t0123456789','f2a29f1220298f90885dd10adddc0f01','e1945aaf79b7e81db61d88ed1ad543c33b39f9a1498650c067e08fbd4059e744','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"ee75e7bb-5dec-4bdf-af63-924d19270300\",\"command_id\":\"f2a29f12-2029-8f90-885d-d10adddc0f01\",\"timestamp\":\"2027-01-05T16:59:41.647614+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "ee75e7bb-5dec-4bdf-af63-924d19270300", "correlation_id": "4eb75326-1f7c-4768-9b94-65825a64c0ed", "timestamp": 1799168381, "headers": {"causation-id": "f2a29f12-2029-8f90-885d-d10adddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "booking", "follow_up_ids": ["e4ac7e7e-7aeb-88f7-bc9e-0a30dddc0f01", "7c2d2b8f-d202-8a6c-9a8a-9ef9dddc0f01", "62f22c4a-16cb-8941-8665-8e35dddc0f01"], "cause_id": "4eb75326-1f7c-4768-9b94-65825a64c0ed"}','2027-01-05 16:59:41.647803','task.Charge','booking','1');
INSERT INTO "inbox" VALUES('t0123456789','62f22c4a16cb894186658e35dddc0f01','ffb8e5d6f2bb8a4e6c3793d1970974302b225ec6addedce4ffe388d418c252b5','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"903e10c5-e094-49f6-97b7-ac361fb4616a\",\"command_id\":\"62f22c4a-16cb-8941-8665-8e35dddc0f01\",\"timestamp\":\"2027-01-05T16:59:41.833467+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "903e10c5-e094-49f6-97b7-ac361fb4616a", "correlation_id": "4eb75326-1f7c-4768-9b94-65825a64c0ed", "timestamp": 1799168381, "headers": {"causation-id": "62f22c4a-16cb-8941-8665-8e35dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}, "events": [], "cause_id": "f2a29f12-2029-8f90-885d-d10adddc0f01"}','2027-01-05 16:59:41.834180','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','7c2d2b8fd2028a6c9a8a9ef9dddc0f01','2cbb09412ae85f3480105c63ff2f20b35f3f731f7026a7ed6a8cae887d2e45fc','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"3ffef98e-c8bc-4561-a821-d27cb5ba98cb\",\"command_id\":\"7c2d2b8f-d202-8a6c-9a8a-9ef9dddc0f01\",\"timestamp\":\"2027-01-05T16:59:41.826747+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "3ffef98e-c8bc-4561-a821-d27cb5ba98cb", "correlation_id": "4eb75326-1f7c-4768-9b94-65825a64c0ed", "timestamp": 1799168381, "headers": {"causation-id": "7c2d2b8f-d202-8a6c-9a8a-9ef9dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}, "events": [], "cause_id": "f2a29f12-2029-8f90-885d-d10adddc0f01"}','2027-01-05 16:59:41.834180','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','e4ac7e7e7aeb88f7bc9e0a30dddc0f01','38822dbb2e0f94800e428feb71da49c2be35b701491877a7390c04313a42a4c0','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"9facc7f2-2eef-4632-8d9e-bc537f240481\",\"command_id\":\"e4ac7e7e-7aeb-88f7-bc9e-0a30dddc0f01\",\"timestamp\":\"2027-01-05T16:59:41.817593+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}", "message_id": "9facc7f2-2eef-4632-8d9e-bc537f240481", "correlation_id": "4eb75326-1f7c-4768-9b94-65825a64c0ed", "timestamp": 1799168381, "headers": {"causation-id": "e4ac7e7e-7aeb-88f7-bc9e-0a30dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": [], "cause_id": "f2a29f12-2029-8f90-885d-d10adddc0f01"}','2027-01-05 16:59:41.834180','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','305c6ac3cd7e85e08691f841dddc0f01','33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"18fda702-c072-48dc-8671-762d37fc599f\",\"command_id\":\"305c6ac3-cd7e-85e0-8691-f841dddc0f01\",\"timestamp\":\"2027-01-05T16:59:41.986174+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}", "message_id": "18fda702-c072-48dc-8671-762d37fc599f", "correlation_id": "305c6ac3-cd7e-85e0-8691-f841dddc0f01", "timestamp": 1799168381, "headers": {"causation-id": "305c6ac3-cd7e-85e0-8691-f841dddc0f01", "schema-version": 1}, "events": [], "error": "The event cannot be translated: ValueError: The code has not been corrected yet.", "exchange": "carrier.264c4385a89445568867bb85f3aa58f1", "routing_key": ""}','2027-01-05 16:59:41.986586','parcel.Scanned',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','5c124326a0118796b54e4148dddc0f01','944a43c7d725298259a427bd58228e5d44a159432a4e5ffbe5e91ee699940a2b','retrying',1,NULL,'2027-01-05 16:59:42.012053','timer.Ring','timer','0a6b9bee-b763-41ec-8962-317515bba1d2');
INSERT INTO "inbox" VALUES('t0123456789','cf49a319a7ad406693cac733d882778b','a81f4f19b5efc0cdfad3104b5065ac473a04c325bdb5b089a1f5e1c0334cb57f','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"fc756891-5e4f-45ad-bde7-49ab7abcf3dd\",\"command_id\":\"cf49a319-a7ad-4066-93ca-c733d882778b\",\"timestamp\":\"2027-01-05T16:59:42.011021+00:00\",\"timer_id\":\"0a6b9bee-b763-41ec-8962-317515bba1d2\"}", "message_id": "fc756891-5e4f-45ad-bde7-49ab7abcf3dd", "correlation_id": "cf49a319-a7ad-4066-93ca-c733d882778b", "timestamp": 1799168382, "headers": {"causation-id": "cf49a319-a7ad-4066-93ca-c733d882778b", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "0a6b9bee-b763-41ec-8962-317515bba1d2", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:59:42.012053','timer.Start','timer','0a6b9bee-b763-41ec-8962-317515bba1d2');
INSERT INTO "inbox" VALUES('t0123456789','479e4109ca6047e4bdd0ae53e8437514','bc54987e15591363ccb7f198261c3a070bbd6e88b75c6f6960baebc55aab0c17','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"f4a50879-4bac-4415-b1d0-ff2a920529ff\",\"command_id\":\"479e4109-ca60-47e4-bdd0-ae53e8437514\",\"timestamp\":\"2027-01-05T16:59:42.036696+00:00\",\"booking_id\":2}", "message_id": "f4a50879-4bac-4415-b1d0-ff2a920529ff", "correlation_id": "479e4109-ca60-47e4-bdd0-ae53e8437514", "timestamp": 1799168382, "headers": {"causation-id": "479e4109-ca60-47e4-bdd0-ae53e8437514", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:59:42.043456','booking.Book','booking','2');
INSERT INTO "inbox" VALUES('t0123456789','501b3f19925b46bb80670628255f9a3d','4af7e5ed5aa193394a69726d85b36be151108b5578c0db68934a8bea2775e798','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"cf6b2cc3-c927-4b49-9175-f12dcf0d85d0\",\"command_id\":\"501b3f19-925b-46bb-8067-0628255f9a3d\",\"timestamp\":\"2027-01-05T16:59:42.033760+00:00\",\"timer_id\":\"53d07732-6c86-49f3-a325-aad4de1b0c76\"}", "message_id": "cf6b2cc3-c927-4b49-9175-f12dcf0d85d0", "correlation_id": "501b3f19-925b-46bb-8067-0628255f9a3d", "timestamp": 1799168382, "headers": {"causation-id": "501b3f19-925b-46bb-8067-0628255f9a3d", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "53d07732-6c86-49f3-a325-aad4de1b0c76", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:59:42.043456','timer.Start','timer','53d07732-6c86-49f3-a325-aad4de1b0c76');
INSERT INTO "inbox" VALUES('t0123456789','78e524526b3e81948739956bdddc0f01','0e7f7074b4abf716510eb8599c9e1d5bcba37d400c45eb8fb19cfe2799dfe960','retrying',2,NULL,'2027-01-05 16:59:44.379435','task.Charge','booking','2');
INSERT INTO "inbox" VALUES('t0123456789','a44dddfbeda180ceaf859138dddc0f01','b7ec552449ebf7ec213fdfeeea25a83a93bc5cb51e5b4e4c600d7389ef23d467','retrying',1,NULL,'2027-01-05 16:59:42.043456','timer.Ring','timer','53d07732-6c86-49f3-a325-aad4de1b0c76');
INSERT INTO "inbox" VALUES('t0123456789','21f6a1e6ce7e8852a56c60f0dddc0f01','61da06e64b05a89d71387a6491253dea1b509b2ce29c725849c1df9b2cd39f29','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"0cbac536-477f-42ca-b501-f454e1f489d3\",\"command_id\":\"21f6a1e6-ce7e-8852-a56c-60f0dddc0f01\",\"timestamp\":\"2027-01-05T16:59:44.384381+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "0cbac536-477f-42ca-b501-f454e1f489d3", "correlation_id": "64ae42ce-9e35-4c5b-99d1-731b94c0bcf1", "timestamp": 1799168384, "headers": {"causation-id": "21f6a1e6-ce7e-8852-a56c-60f0dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "3", "aggregate_type": "booking", "follow_up_ids": ["15598599-7577-8f33-96ea-8d1bdddc0f01", "48f2d9c3-6ecc-8734-927a-aaf0dddc0f01", "5372d28d-ce35-8945-906c-2e4fdddc0f01"], "cause_id": "64ae42ce-9e35-4c5b-99d1-731b94c0bcf1"}','2027-01-05 16:59:44.384484','task.Charge','booking','3');
INSERT INTO "inbox" VALUES('t0123456789','64ae42ce9e354c5b99d1731b94c0bcf1','b3c2552567978a35069b454fe008b017038ac12f5e0e2fe149238c525c7b175a','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"3b1e3578-6be8-425c-b33b-291d9f78151c\",\"command_id\":\"64ae42ce-9e35-4c5b-99d1-731b94c0bcf1\",\"timestamp\":\"2027-01-05T16:59:42.064925+00:00\",\"booking_id\":3}", "message_id": "3b1e3578-6be8-425c-b33b-291d9f78151c", "correlation_id": "64ae42ce-9e35-4c5b-99d1-731b94c0bcf1", "timestamp": 1799168382, "headers": {"causation-id": "64ae42ce-9e35-4c5b-99d1-731b94c0bcf1", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:59:42.066222','booking.Book','booking','3');
INSERT INTO "inbox" VALUES('t0123456789','5c68f2abfc6a454e910d9926d1e546b8','97782411fc34bbb65865c0b42ee184a89804d6420b2a1061d1ab47020177ba78','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"9ad64e7f-17b7-4e97-a192-010ff12461b8\",\"command_id\":\"5c68f2ab-fc6a-454e-910d-9926d1e546b8\",\"timestamp\":\"2027-01-05T16:59:42.088180+00:00\",\"booking_id\":4}", "message_id": "9ad64e7f-17b7-4e97-a192-010ff12461b8", "correlation_id": "5c68f2ab-fc6a-454e-910d-9926d1e546b8", "timestamp": 1799168382, "headers": {"causation-id": "5c68f2ab-fc6a-454e-910d-9926d1e546b8", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:59:42.093557','booking.Book','booking','4');
INSERT INTO "inbox" VALUES('t0123456789','6f0c65684f6383b29248e765dddc0f01','365d14677556d6d0352d41e56e28a1e13d415e23ac624f987ee9a56f2ce9253a','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"71ee43e2-c072-4cec-b6c7-3e019eab3318\",\"command_id\":\"6f0c6568-4f63-83b2-9248-e765dddc0f01\",\"timestamp\":\"2027-01-05T16:59:44.390264+00:00\",\"command_type\":\"task.Charge\",\"code\":\"rejected\",\"reason\":\"card-refused: The provider has refused the card.\"}", "message_id": "71ee43e2-c072-4cec-b6c7-3e019eab3318", "correlation_id": "5c68f2ab-fc6a-454e-910d-9926d1e546b8", "timestamp": 1799168384, "headers": {"causation-id": "6f0c6568-4f63-83b2-9248-e765dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "4", "aggregate_type": "booking", "error": "card-refused: The provider has refused the card.", "failed_at": ["2027-01-05T16:59:44.389+00:00"], "cause_id": "5c68f2ab-fc6a-454e-910d-9926d1e546b8"}','2027-01-05 16:59:44.390455','task.Charge','booking','4');
INSERT INTO "inbox" VALUES('t0123456789','a35653953810464098e3e3d2c5adb63a','bbd1519fd61262b42243ab571528be69c116948014a889e1ab9f1cb426bd021d','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"51b8290e-4a98-4812-9640-f7841b24e117\",\"command_id\":\"a3565395-3810-4640-98e3-e3d2c5adb63a\",\"timestamp\":\"2027-01-05T16:59:42.107257+00:00\",\"booking_id\":5}", "message_id": "51b8290e-4a98-4812-9640-f7841b24e117", "correlation_id": "a3565395-3810-4640-98e3-e3d2c5adb63a", "timestamp": 1799168382, "headers": {"causation-id": "a3565395-3810-4640-98e3-e3d2c5adb63a", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:59:42.108142','booking.Book','booking','5');
INSERT INTO "inbox" VALUES('t0123456789','ef57b7b86049824e914f79bfdddc0f01','506ed091eac8476ca9eba0d9c6919e20c3b2723b1293dd48e95d93c49d5e399d','retrying',1,NULL,'2027-01-05 16:59:42.108142','task.Charge','booking','5');
INSERT INTO "inbox" VALUES('t0123456789','a6fe4e0ee7d54b8bbc0b1cb1c391f99d','8aa03a9e8c8ae4c97fc804c33968bb09cd71ceea3afca648e8588eaa1923ad10','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"4fa0e201-6449-485d-9514-d4a3f1953309\",\"command_id\":\"a6fe4e0e-e7d5-4b8b-bc0b-1cb1c391f99d\",\"timestamp\":\"2027-01-05T16:59:42.129392+00:00\",\"booking_id\":6}", "message_id": "4fa0e201-6449-485d-9514-d4a3f1953309", "correlation_id": "a6fe4e0e-e7d5-4b8b-bc0b-1cb1c391f99d", "timestamp": 1799168382, "headers": {"causation-id": "a6fe4e0e-e7d5-4b8b-bc0b-1cb1c391f99d", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "6", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-05 16:59:42.130244','booking.Book','booking','6');
INSERT INTO "inbox" VALUES('t0123456789','b6ab4ca0e9ff8a0eb3afd6bedddc0f01','e1ba6257458a1cbd7b9484ab292b9e3493e6a016ae05018e18014cc320504324','retrying',1,NULL,'2027-01-05 16:59:42.130244','task.Charge','booking','6');
INSERT INTO "inbox" VALUES('t0123456789','424d299dbf15822f90255f3edddc0f01','0dc575ac6af7e53a82e8f33f5f542c29191fe550faa215b26b4782b1977c0d27','retrying',1,NULL,'2027-01-05 16:59:43.856605','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','beb23634d9e48ced98ce47afdddc0f01','ea82dffced2969dd07d57fa407035858a4997d5c6d8408e19f73246a39fe9d06','retrying',1,NULL,'2027-01-05 16:59:43.856605','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','f543398645f5849dae9223c2dddc0f01','d6357fa8875aac3f5ebaa004c4b956bed9ad01006adc8f8dfa0c6797dde5bbcd','retrying',1,NULL,'2027-01-05 16:59:43.856605','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','fb4e617175a1807696521b73dddc0f01','dc0769682f7422716a6531a88cab957c55d0270b78d587bf21b7c94cb682d2a7','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"576469b7-7eb6-4fef-883a-0bda41058ae0\",\"command_id\":\"fb4e6171-75a1-8076-9652-1b73dddc0f01\",\"timestamp\":\"2027-01-05T16:59:43.867182+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}", "message_id": "576469b7-7eb6-4fef-883a-0bda41058ae0", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1799168383, "headers": {"causation-id": "fb4e6171-75a1-8076-9652-1b73dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}, "events": [], "cause_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01"}','2027-01-05 16:59:43.869439','delivery.RecordScan','delivery','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','1559859975778f3396ea8d1bdddc0f01','227e1ae969392bcc7ddea114dfba5d251ca0ac4d7d71c1a25156f0139f4f2b41','retrying',1,NULL,'2027-01-05 16:59:44.384484','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','48f2d9c36ecc8734927aaaf0dddc0f01','1ac1f62692fb2f1a45610fdfc9a7f49458df85b7fd37d46bd97b6d2cb7fff3ea','retrying',1,NULL,'2027-01-05 16:59:44.384484','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','5372d28dce358945906c2e4fdddc0f01','68b1a5af1b16312f3e98a93fda07674ceb90aa3a586f11fe3061bf9e8dae9bdc','retrying',1,NULL,'2027-01-05 16:59:44.384484','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','d5b0a7dc658a888092d38b0edddc0f01','3cde5d6b4f42d9d25be624d6370703254cfc57e22d4e1db4b68d64d8e633613c','retrying',1,NULL,'2027-01-05 16:59:44.390455','task.Charge:give-up','booking','4');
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
INSERT INTO "outbox" VALUES(1,'t0123456789',NULL,'6760fdd310a44614a67ed2207a277533','timer.Started','{"event_id":"5cece50f-ce9f-473a-9263-e717ed917796","command_id":"9e303621-61a0-4a5e-aea2-52535b41014e","timestamp":"2027-01-05T16:59:40.659102+00:00","timer_id":"6760fdd3-10a4-4614-a67e-d2207a277533"}','5cece50f-ce9f-473a-9263-e717ed917796','9e303621-61a0-4a5e-aea2-52535b41014e',1799168380,'{"causation-id": "9e303621-61a0-4a5e-aea2-52535b41014e", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "6760fdd3-10a4-4614-a67e-d2207a277533", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(2,'t0123456789',NULL,'6760fdd310a44614a67ed2207a277533','timer.Rung','{"event_id":"6db18fdc-39c0-4a3e-818e-373039fcb823","command_id":"98fec5f1-a899-8a38-94e1-842edddc0f01","timestamp":"2027-01-05T16:59:40.732366+00:00","timer_id":"6760fdd3-10a4-4614-a67e-d2207a277533","remaining":0}','6db18fdc-39c0-4a3e-818e-373039fcb823','9e303621-61a0-4a5e-aea2-52535b41014e',1799168380,'{"causation-id": "98fec5f1-a899-8a38-94e1-842edddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "6760fdd3-10a4-4614-a67e-d2207a277533", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(3,'t0123456789',NULL,'b6e2cc5e776b85c285882172ae44af85','delivery.Moved','{"event_id":"c6590121-c1cd-45e8-b095-ce8df1e03c01","command_id":"d2acc1de-ddb4-8ce4-8233-1164dddc0f01","timestamp":"2027-01-05T16:59:40.787894+00:00","delivery_id":0,"place":"Brno"}','c6590121-c1cd-45e8-b095-ce8df1e03c01','Brno',1799168380,'{"causation-id": "d2acc1de-ddb4-8ce4-8233-1164dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(4,'t0123456789',NULL,'ad6546899c348d0e834c14255678ed02','booking.Booked','{"event_id":"81a292d3-ec53-4bb4-9370-4366bfecd21a","command_id":"4eb75326-1f7c-4768-9b94-65825a64c0ed","timestamp":"2027-01-05T16:59:40.819374+00:00","booking_id":1}','81a292d3-ec53-4bb4-9370-4366bfecd21a','4eb75326-1f7c-4768-9b94-65825a64c0ed',1799168380,'{"causation-id": "4eb75326-1f7c-4768-9b94-65825a64c0ed", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(5,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"9facc7f2-2eef-4632-8d9e-bc537f240481","command_id":"e4ac7e7e-7aeb-88f7-bc9e-0a30dddc0f01","timestamp":"2027-01-05T16:59:41.817593+00:00","delivery_id":1,"place":"depot 10"}','9facc7f2-2eef-4632-8d9e-bc537f240481','4eb75326-1f7c-4768-9b94-65825a64c0ed',1799168381,'{"causation-id": "e4ac7e7e-7aeb-88f7-bc9e-0a30dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(6,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"3ffef98e-c8bc-4561-a821-d27cb5ba98cb","command_id":"7c2d2b8f-d202-8a6c-9a8a-9ef9dddc0f01","timestamp":"2027-01-05T16:59:41.826747+00:00","delivery_id":1,"place":"van 10"}','3ffef98e-c8bc-4561-a821-d27cb5ba98cb','4eb75326-1f7c-4768-9b94-65825a64c0ed',1799168381,'{"causation-id": "7c2d2b8f-d202-8a6c-9a8a-9ef9dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(7,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"903e10c5-e094-49f6-97b7-ac361fb4616a","command_id":"62f22c4a-16cb-8941-8665-8e35dddc0f01","timestamp":"2027-01-05T16:59:41.833467+00:00","delivery_id":1,"place":"van 10"}','903e10c5-e094-49f6-97b7-ac361fb4616a','4eb75326-1f7c-4768-9b94-65825a64c0ed',1799168381,'{"causation-id": "62f22c4a-16cb-8941-8665-8e35dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}');
INSERT INTO "outbox" VALUES(8,'t0123456789',NULL,'0a6b9beeb76341ec8962317515bba1d2','timer.Started','{"event_id":"fc756891-5e4f-45ad-bde7-49ab7abcf3dd","command_id":"cf49a319-a7ad-4066-93ca-c733d882778b","timestamp":"2027-01-05T16:59:42.011021+00:00","timer_id":"0a6b9bee-b763-41ec-8962-317515bba1d2"}','fc756891-5e4f-45ad-bde7-49ab7abcf3dd','cf49a319-a7ad-4066-93ca-c733d882778b',1799168382,'{"causation-id": "cf49a319-a7ad-4066-93ca-c733d882778b", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "0a6b9bee-b763-41ec-8962-317515bba1d2", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(9,'t0123456789',NULL,'53d077326c8649f3a325aad4de1b0c76','timer.Started','{"event_id":"cf6b2cc3-c927-4b49-9175-f12dcf0d85d0","command_id":"501b3f19-925b-46bb-8067-0628255f9a3d","timestamp":"2027-01-05T16:59:42.033760+00:00","timer_id":"53d07732-6c86-49f3-a325-aad4de1b0c76"}','cf6b2cc3-c927-4b49-9175-f12dcf0d85d0','501b3f19-925b-46bb-8067-0628255f9a3d',1799168382,'{"causation-id": "501b3f19-925b-46bb-8067-0628255f9a3d", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "53d07732-6c86-49f3-a325-aad4de1b0c76", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(10,'t0123456789',NULL,'307a0b575d118c808a34e0df53c05070','booking.Booked','{"event_id":"f4a50879-4bac-4415-b1d0-ff2a920529ff","command_id":"479e4109-ca60-47e4-bdd0-ae53e8437514","timestamp":"2027-01-05T16:59:42.036696+00:00","booking_id":2}','f4a50879-4bac-4415-b1d0-ff2a920529ff','479e4109-ca60-47e4-bdd0-ae53e8437514',1799168382,'{"causation-id": "479e4109-ca60-47e4-bdd0-ae53e8437514", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(11,'t0123456789',NULL,'11bafb64a57781c086b6662710056dd5','booking.Booked','{"event_id":"3b1e3578-6be8-425c-b33b-291d9f78151c","command_id":"64ae42ce-9e35-4c5b-99d1-731b94c0bcf1","timestamp":"2027-01-05T16:59:42.064925+00:00","booking_id":3}','3b1e3578-6be8-425c-b33b-291d9f78151c','64ae42ce-9e35-4c5b-99d1-731b94c0bcf1',1799168382,'{"causation-id": "64ae42ce-9e35-4c5b-99d1-731b94c0bcf1", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(12,'t0123456789',NULL,'665ec776a79d8058932fc4417de4c9b7','booking.Booked','{"event_id":"9ad64e7f-17b7-4e97-a192-010ff12461b8","command_id":"5c68f2ab-fc6a-454e-910d-9926d1e546b8","timestamp":"2027-01-05T16:59:42.088180+00:00","booking_id":4}','9ad64e7f-17b7-4e97-a192-010ff12461b8','5c68f2ab-fc6a-454e-910d-9926d1e546b8',1799168382,'{"causation-id": "5c68f2ab-fc6a-454e-910d-9926d1e546b8", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(13,'t0123456789',NULL,'3c6e7484ab2e89f09c6251852512e47f','booking.Booked','{"event_id":"51b8290e-4a98-4812-9640-f7841b24e117","command_id":"a3565395-3810-4640-98e3-e3d2c5adb63a","timestamp":"2027-01-05T16:59:42.107257+00:00","booking_id":5}','51b8290e-4a98-4812-9640-f7841b24e117','a3565395-3810-4640-98e3-e3d2c5adb63a',1799168382,'{"causation-id": "a3565395-3810-4640-98e3-e3d2c5adb63a", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(14,'t0123456789',NULL,'d200f522742b8dc78eb3447774a5475c','booking.Booked','{"event_id":"4fa0e201-6449-485d-9514-d4a3f1953309","command_id":"a6fe4e0e-e7d5-4b8b-bc0b-1cb1c391f99d","timestamp":"2027-01-05T16:59:42.129392+00:00","booking_id":6}','4fa0e201-6449-485d-9514-d4a3f1953309','a6fe4e0e-e7d5-4b8b-bc0b-1cb1c391f99d',1799168382,'{"causation-id": "a6fe4e0e-e7d5-4b8b-bc0b-1cb1c391f99d", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "6", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(15,'t0123456789',NULL,'f2ccc6fa5f0584209533749c89c8a0be','delivery.Moved','{"event_id":"576469b7-7eb6-4fef-883a-0bda41058ae0","command_id":"fb4e6171-75a1-8076-9652-1b73dddc0f01","timestamp":"2027-01-05T16:59:43.867182+00:00","delivery_id":1835395200,"place":"planned"}','576469b7-7eb6-4fef-883a-0bda41058ae0','645245f7-085e-8dd1-9ed7-f906dddc0f01',1799168383,'{"causation-id": "fb4e6171-75a1-8076-9652-1b73dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-05 16:59:37.157200');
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
INSERT INTO "processes" VALUES('38b9c89b089041298b408758942ff396','t0123456789','consumer','consumer','vm',1648,'0.9.0+g80ea029d5','2027-01-05 16:59:37.905484','2027-01-05 16:59:43.942193',0,0,1.46827395930663861384e-02,3.98407083107591208914e-01,'[["active", 5.527729123999961, 1.999000005525886e-05]]',NULL,1,NULL,1,'t0123456789.commands.lock1','tests unknown','{"refused_bindings": null, "arrivals": [{"exchange": "carrier.264c4385a89445568867bb85f3aa58f1", "name": "parcel.Scanned", "versions": [1], "subscribed_version_at": 1799168382.421615, "other_version_at": null}], "unmatched": [], "queues": []}',NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('5e567fa9e80e47ec8f810ac546e6723a','t0123456789','tasks','tasks','vm',1678,'0.9.0+g80ea029d5','2027-01-05 16:59:41.479621','2027-01-05 16:59:41.908325',0,0,4.15527215102362741661e-03,0.0,'[]',NULL,1,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.1, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": 1799168381.652642}, "task.Charge:give-up": {"succeeded": 0.0, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": null}}');
INSERT INTO "processes" VALUES('47206e3666fd4cf9886044bfd9877897','t0123456789','tasks','tasks','vm',1738,'0.9.0+g80ea029d5','2027-01-05 16:59:44.325601','2027-01-05 16:59:44.325601',0,0,0.0,0.0,'[]',NULL,0,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{}');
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
INSERT INTO "retries" VALUES(2,'t0123456789','2028-02-29 00:30:00.000000',X'7B22636F6D6D616E645F6964223A2237663433666562652D633133322D383530662D386633362D386434636464646330663031222C2274696D657374616D70223A22323032382D30322D32395430303A33303A30302B30303A3030222C227363686564756C65223A22666565732D31222C22706C616E6E65645F6174223A22323032382D30322D32395430303A33303A30302B30303A3030227D','{"type": "RunSchedule", "message_id": "7f43febe-c132-850f-8f36-8d4cdddc0f01", "headers": {"schema-version": 1, "retry-schedule": "fees-1", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','7f43febec132850f8f368d4cdddc0f01',1,0,NULL,'date',NULL,1835397000000000,0,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(8,'t0123456789','2027-01-05 17:59:42.010113',X'7B22636F6D6D616E645F6964223A2235633132343332362D613031312D383739362D623534652D343134386464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34322E3031303936382B30303A3030222C2274696D65725F6964223A2230613662396265652D623736332D343165632D383936322D333137353135626261316432222C227365636F6E6473223A333630302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "5c124326-a011-8796-b54e-4148dddc0f01", "correlation_id": "cf49a319-a7ad-4066-93ca-c733d882778b", "headers": {"retry-cause": "cf49a319-a7ad-4066-93ca-c733d882778b", "schema-version": 1, "retry-internal": 1, "retry-defaults": "[\"seconds\",\"times\",\"fee\"]", "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','5c124326a0118796b54e4148dddc0f01',1,0,NULL,'date',NULL,1799171982010113,0,NULL,'0a6b9beeb76341ec8962317515bba1d2',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(9,'t0123456789','2126-12-12 16:59:42.023647',X'7B22636F6D6D616E645F6964223A2261343464646466622D656461312D383063652D616638352D393133386464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34322E3033333730372B30303A3030222C2274696D65725F6964223A2235336430373733322D366338362D343966332D613332352D616164346465316230633736222C227365636F6E6473223A333135333630303030302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "a44dddfb-eda1-80ce-af85-9138dddc0f01", "correlation_id": "501b3f19-925b-46bb-8067-0628255f9a3d", "headers": {"retry-cause": "501b3f19-925b-46bb-8067-0628255f9a3d", "schema-version": 1, "retry-internal": 1, "retry-defaults": "[\"seconds\",\"times\",\"fee\"]", "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','a44dddfbeda180ceaf859138dddc0f01',1,0,NULL,'date',NULL,4952768382023647,0,NULL,'53d077326c8649f3a325aad4de1b0c76',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(10,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2237386535323435322D366233652D383139342D383733392D393536626464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34322E3033363635382B30303A3030222C22626F6F6B696E675F6964223A322C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "78e52452-6b3e-8194-8739-956bdddc0f01", "correlation_id": "479e4109-ca60-47e4-bdd0-ae53e8437514", "headers": {"retry-cause": "479e4109-ca60-47e4-bdd0-ae53e8437514", "schema-version": 1, "retry-internal": 1, "retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-05T16:59:44.377+00:00", "retry-last": 0}}','78e524526b3e81948739956bdddc0f01',2,0,'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:47 in charge)','task',NULL,1799168382023647,0,NULL,NULL,'task.Charge','2027-01-05 18:06:29.825709',NULL,'2027-01-05 16:59:44.364342');
INSERT INTO "retries" VALUES(13,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2265663537623762382D363034392D383234652D393134662D373962666464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34322E3130373230302B30303A3030222C22626F6F6B696E675F6964223A352C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "ef57b7b8-6049-824e-914f-79bfdddc0f01", "correlation_id": "a3565395-3810-4640-98e3-e3d2c5adb63a", "headers": {"retry-cause": "a3565395-3810-4640-98e3-e3d2c5adb63a", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','ef57b7b86049824e914f79bfdddc0f01',1,0,NULL,'task',NULL,1799168382106120,1,NULL,NULL,'task.Charge','2027-01-05 17:02:14.393503','47206e3666fd4cf9a9b7c076c4ebaf9b','2027-01-05 16:59:44.393639');
INSERT INTO "retries" VALUES(14,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2262366162346361302D653966662D386130652D623361662D643662656464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34322E3132393335342B30303A3030222C22626F6F6B696E675F6964223A362C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "b6ab4ca0-e9ff-8a0e-b3af-d6bedddc0f01", "correlation_id": "a6fe4e0e-e7d5-4b8b-bc0b-1cb1c391f99d", "headers": {"retry-cause": "a6fe4e0e-e7d5-4b8b-bc0b-1cb1c391f99d", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','b6ab4ca0e9ff8a0eb3afd6bedddc0f01',1,0,NULL,'task',NULL,1799168382124340,0,NULL,NULL,'task.Charge','2027-01-05 16:59:42.124340',NULL,NULL);
INSERT INTO "retries" VALUES(16,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2262656232333633342D643965342D386365642D393863652D343761666464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34332E3835323937362B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A317D','{"type": "task.Charge", "message_id": "beb23634-d9e4-8ced-98ce-47afdddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','beb23634d9e48ced98ce47afdddc0f01',1,0,NULL,'task',NULL,1799168383852259,0,NULL,NULL,'task.Charge','2027-01-05 16:59:43.852259',NULL,NULL);
INSERT INTO "retries" VALUES(17,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2234323464323939642D626631352D383232662D393032352D356633656464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34332E3835323938362B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A327D','{"type": "task.Charge", "message_id": "424d299d-bf15-822f-9025-5f3edddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','424d299dbf15822f90255f3edddc0f01',1,0,NULL,'task',NULL,1799168383852259,0,NULL,NULL,'task.Charge','2027-01-05 16:59:43.852259',NULL,NULL);
INSERT INTO "retries" VALUES(18,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2266353433333938362D343566352D383439642D616539322D323363326464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34332E3835323938392B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A337D','{"type": "task.Charge", "message_id": "f5433986-45f5-849d-ae92-23c2dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','f543398645f5849dae9223c2dddc0f01',1,0,NULL,'task',NULL,1799168383852259,0,NULL,NULL,'task.Charge','2027-01-05 16:59:43.852259',NULL,NULL);
INSERT INTO "retries" VALUES(19,'t0123456789','2027-01-05 16:59:44.384283',X'7B22636F6D6D616E645F6964223A2231353539383539392D373537372D386633332D393665612D386431626464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34342E3338323437342B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A226465706F74203130227D','{"type": "delivery.RecordScan", "message_id": "15598599-7577-8f33-96ea-8d1bdddc0f01", "correlation_id": "64ae42ce-9e35-4c5b-99d1-731b94c0bcf1", "headers": {"retry-cause": "21f6a1e6-ce7e-8852-a56c-60f0dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','1559859975778f3396ea8d1bdddc0f01',1,0,NULL,'date',NULL,1799168384384283,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(20,'t0123456789','2027-01-05 16:59:44.384283',X'7B22636F6D6D616E645F6964223A2234386632643963332D366563632D383733342D393237612D616166306464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34342E3338323438302B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "48f2d9c3-6ecc-8734-927a-aaf0dddc0f01", "correlation_id": "64ae42ce-9e35-4c5b-99d1-731b94c0bcf1", "headers": {"retry-cause": "21f6a1e6-ce7e-8852-a56c-60f0dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','48f2d9c36ecc8734927aaaf0dddc0f01',1,0,NULL,'date',NULL,1799168384384283,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(21,'t0123456789','2027-01-05 16:59:44.384283',X'7B22636F6D6D616E645F6964223A2235333732643238642D636533352D383934352D393036632D326534666464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34342E3338323438342B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "5372d28d-ce35-8945-906c-2e4fdddc0f01", "correlation_id": "64ae42ce-9e35-4c5b-99d1-731b94c0bcf1", "headers": {"retry-cause": "21f6a1e6-ce7e-8852-a56c-60f0dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','5372d28dce358945906c2e4fdddc0f01',1,0,NULL,'date',NULL,1799168384384283,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(22,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2264356230613764632D363538612D383838302D393264332D386230656464646330663031222C2274696D657374616D70223A22323032372D30312D30355431363A35393A34322E3038383131382B30303A3030222C22626F6F6B696E675F6964223A342C22616D6F756E74223A31307D','{"type": "task.Charge:give-up", "message_id": "d5b0a7dc-658a-8880-92d3-8b0edddc0f01", "correlation_id": "5c68f2ab-fc6a-454e-910d-9926d1e546b8", "headers": {"schema-version": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-cause": "6f0c6568-4f63-83b2-9248-e765dddc0f01", "retry-internal": 1, "retry-reason": "card-refused: The provider has refused the card."}}','d5b0a7dc658a888092d38b0edddc0f01',1,0,NULL,'task',NULL,1799168384389889,0,NULL,NULL,'task.Charge:give-up','2027-01-05 16:59:44.389889',NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','booking.Book',1,'(says no name)','2027-01-05 16:59:42.928587','2027-01-05 16:59:42.928587',6);
INSERT INTO "senders" VALUES('t0123456789','timer.Start',1,'(says no name)','2027-01-05 16:59:42.928587','2027-01-05 16:59:42.928587',3);
CREATE TABLE shard_keys (
	component TEXT NOT NULL, 
	"key" TEXT NOT NULL, 
	CONSTRAINT pk_shard_keys PRIMARY KEY (component, "key")
);
INSERT INTO "shard_keys" VALUES('t0123456789','0');
INSERT INTO "shard_keys" VALUES('t0123456789','1');
INSERT INTO "shard_keys" VALUES('t0123456789','2');
INSERT INTO "shard_keys" VALUES('t0123456789','3');
INSERT INTO "shard_keys" VALUES('t0123456789','4');
INSERT INTO "shard_keys" VALUES('t0123456789','5');
INSERT INTO "shard_keys" VALUES('t0123456789','6');
INSERT INTO "shard_keys" VALUES('t0123456789','7');
INSERT INTO "shard_keys" VALUES('t0123456789','8');
INSERT INTO "shard_keys" VALUES('t0123456789','9');
INSERT INTO "shard_keys" VALUES('t0123456789','a');
INSERT INTO "shard_keys" VALUES('t0123456789','b');
INSERT INTO "shard_keys" VALUES('t0123456789','c');
INSERT INTO "shard_keys" VALUES('t0123456789','d');
INSERT INTO "shard_keys" VALUES('t0123456789','e');
INSERT INTO "shard_keys" VALUES('t0123456789','f');
CREATE TABLE task_pauses (
	component TEXT NOT NULL, 
	type TEXT NOT NULL, 
	paused_at DATETIME NOT NULL, 
	resumed_at DATETIME, 
	CONSTRAINT pk_task_pauses PRIMARY KEY (component, type, paused_at)
);
INSERT INTO "task_pauses" VALUES('t0123456789','task.Charge','2027-01-05 16:59:44.781819',NULL);
CREATE TABLE task_rates (
	component TEXT NOT NULL, 
	handler TEXT NOT NULL, 
	next_at FLOAT NOT NULL, 
	CONSTRAINT pk_task_rates PRIMARY KEY (component, handler, next_at)
);
CREATE TABLE timers (
	id CHAR(32) NOT NULL, 
	rings BIGINT NOT NULL, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_timers PRIMARY KEY (id), 
	CONSTRAINT ck_timers_version_is_positive CHECK (version > 0)
);
INSERT INTO "timers" VALUES('6760fdd310a44614a67ed2207a277533',1,2);
INSERT INTO "timers" VALUES('0a6b9beeb76341ec8962317515bba1d2',0,1);
INSERT INTO "timers" VALUES('53d077326c8649f3a325aad4de1b0c76',0,1);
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
INSERT INTO "sqlite_sequence" VALUES('audit',8);
INSERT INTO "sqlite_sequence" VALUES('retries',22);
INSERT INTO "sqlite_sequence" VALUES('outbox',15);
INSERT INTO "sqlite_sequence" VALUES('dead_letters',2);
COMMIT;
