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
INSERT INTO "audit" VALUES(1,'t0123456789','2026-12-30 06:41:01.797248','root','migrate','{"from": [], "to": ["c030"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2026-12-30 06:41:03.575500','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2026-12-30 06:41:22.086235','root','waiting now','{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2026-12-30 06:41:33.212093','root','pause','{"type": "task.Charge"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2026-12-30 06:41:44.353264','root','read','{"page": "waiting list", "commands": ["a48dc578-ebe4-8e7a-9ee2-6c23dddc0f01"]}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2026-12-30 06:41:50.941613','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "booking"}','root');
INSERT INTO "audit" VALUES(7,'t0123456789','2026-12-30 06:41:56.785178','root','read','{"page": "history", "aggregate": "4", "aggregate_type": "booking"}','root');
INSERT INTO "audit" VALUES(8,'t0123456789','2026-12-30 06:42:01.700219','root','read','{"page": "history", "aggregate": "0", "aggregate_type": "delivery"}','root');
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','failed','The event cannot be translated: ValueError: The code has not been corrected yet.','930e87c2ab138311bca41eeedddc0f01','parcel.Scanned','{}','Traceback (most recent call last):
  File "worker/processing/translation.py", line 147, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 75, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
','[]',X'7B2270617263656C223A20302C2022706C616365223A202241746C616E746973227D',34,'{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.82aa23eb01b1457f8a7413f073d3b167", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}','2026-12-30 06:41:14.932869','7a4eb93ea064');
INSERT INTO "dead_letters" VALUES(2,'t0123456789','rejected','card-refused: The provider has refused the card.','a72bba17d9df8e888610d76adddc0f01','task.Charge','{}','Traceback (most recent call last):
  File "worker/tasks/attempt.py", line 142, in run
    return isolated_context().run(self._run_in_span, self._handler, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 156, in _run_in_span
    return self._decode_and_handle(handler, message)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 166, in _decode_and_handle
    follow_ups = call_method(handler, decoded.command, message)
                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 177, in call_method
    return handler.handle(task)
           ^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 212, in handle
    return _follow_ups_of_call(self, method, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 232, in _follow_ups_of_call
    result = method(handler, *arguments)
             ^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 49, in charge
    raise CardRefused("The provider has refused the card.")
tests.upgrades.stored_work.CardRefused: The provider has refused the card.
','["2026-12-30T06:41:26.194+00:00"]',X'7B22636F6D6D616E645F6964223A2261373262626131372D643964662D386538382D383631302D643736616464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A31342E3938343332372B30303A3030222C22626F6F6B696E675F6964223A342C22616D6F756E74223A31307D',127,'{"type": "task.Charge", "message_id": "a72bba17-d9df-8e88-8610-d76adddc0f01", "correlation_id": "ef3ade2d-2dce-4029-861a-7ea6902eb976", "headers": {"retry-cause": "ef3ade2d-2dce-4029-861a-7ea6902eb976", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-given-up": 1}}','2026-12-30 06:41:26.195324','99c151381781');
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
INSERT INTO "inbox" VALUES('t0123456789','645245f7085e8dd19ed7f906dddc0f01','1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"3e0ee67f-a756-452e-8a80-d79764150c19\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2026-12-30T06:41:22.262160+00:00\",\"command_type\":\"RunSchedule\"}", "message_id": "3e0ee67f-a756-452e-8a80-d79764150c19", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1798612882, "headers": {"causation-id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1}, "events": [], "follow_up_ids": ["ffd9c48a-298a-81cf-b21f-3861dddc0f01", "0344b93d-30b0-8bef-bea5-a0f0dddc0f01", "6fbd85a6-d0ea-8556-9171-4138dddc0f01", "66ddef13-29e9-8495-b2d0-bf5adddc0f01"], "schedule": "fees-0", "planned_at": "2028-02-29T00:00:00+00:00"}','2026-12-30 06:41:22.262369','RunSchedule',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','7f43febec132850f8f368d4cdddc0f01','68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912','retrying',1,NULL,'2026-12-30 06:41:07.593766','RunSchedule',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','4a3bd279a7964f76841f1f10473ace4b','1c66273278bf7e8c8320c4476906304f17f9c0268ededdc53664b64229fb18d7','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"4b458b66-be7d-4e8c-8f30-f5477e876768\",\"command_id\":\"4a3bd279-a796-4f76-841f-1f10473ace4b\",\"timestamp\":\"2026-12-30T06:41:09.996246+00:00\",\"timer_id\":\"8da4dda1-b79c-4640-8c74-24a778b610f4\"}", "message_id": "4b458b66-be7d-4e8c-8f30-f5477e876768", "correlation_id": "4a3bd279-a796-4f76-841f-1f10473ace4b", "timestamp": 1798612869, "headers": {"causation-id": "4a3bd279-a796-4f76-841f-1f10473ace4b", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "8da4dda1-b79c-4640-8c74-24a778b610f4", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:41:10.028669','timer.Start','timer','8da4dda1-b79c-4640-8c74-24a778b610f4');
INSERT INTO "inbox" VALUES('t0123456789','86aa6156bd6f43b8b86442fbf1faf58f','f52b2c8c3ce1ef3922f210d128d37582dd7966ceaf7f50746665b20c0de41a7d','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"a20418f9-f02d-4af8-b04f-7ebd20e6e679\",\"command_id\":\"86aa6156-bd6f-43b8-b864-42fbf1faf58f\",\"timestamp\":\"2026-12-30T06:41:10.008324+00:00\",\"booking_id\":1}", "message_id": "a20418f9-f02d-4af8-b04f-7ebd20e6e679", "correlation_id": "86aa6156-bd6f-43b8-b864-42fbf1faf58f", "timestamp": 1798612870, "headers": {"causation-id": "86aa6156-bd6f-43b8-b864-42fbf1faf58f", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:41:10.028669','booking.Book','booking','1');
INSERT INTO "inbox" VALUES('t0123456789','94c043d157a88c269519d345dddc0f01','7759b2f3b24bdbf696df9327131f30670f1cb62e5279f33dc17715671529268d','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"f0d97411-d17d-4482-972d-7f16fce01abd\",\"command_id\":\"94c043d1-57a8-8c26-9519-d345dddc0f01\",\"timestamp\":\"2026-12-30T06:41:14.173192+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "f0d97411-d17d-4482-972d-7f16fce01abd", "correlation_id": "86aa6156-bd6f-43b8-b864-42fbf1faf58f", "timestamp": 1798612874, "headers": {"causation-id": "94c043d1-57a8-8c26-9519-d345dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "booking", "follow_up_ids": ["17af88de-f07a-81b6-b87a-6531dddc0f01", "ba8828f3-85ac-8fd3-b0fd-7a20dddc0f01", "a119a2b9-ce01-8c28-b5b1-23cedddc0f01"], "cause_id": "86aa6156-bd6f-43b8-b864-42fbf1faf58f"}','2026-12-30 06:41:14.176922','task.Charge','booking','1');
INSERT INTO "inbox" VALUES('t0123456789','b35ce0078e6388efb11d5385dddc0f01','a3d481f3693fc14b7a575b7d27da47cf55274b68850d95b9f0bafa50830a94f5','applied',1,'{"type": "timer.Rung", "body": "{\"event_id\":\"cfab4015-5e04-4516-bdc1-011df01c3e8e\",\"command_id\":\"b35ce007-8e63-88ef-b11d-5385dddc0f01\",\"timestamp\":\"2026-12-30T06:41:10.084582+00:00\",\"timer_id\":\"8da4dda1-b79c-4640-8c74-24a778b610f4\",\"remaining\":0}", "message_id": "cfab4015-5e04-4516-bdc1-011df01c3e8e", "correlation_id": "4a3bd279-a796-4f76-841f-1f10473ace4b", "timestamp": 1798612870, "headers": {"causation-id": "b35ce007-8e63-88ef-b11d-5385dddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "8da4dda1-b79c-4640-8c74-24a778b610f4", "aggregate-version": 2, "new-version": 2}, "events": [], "cause_id": "4a3bd279-a796-4f76-841f-1f10473ace4b"}','2026-12-30 06:41:10.089154','timer.Ring','timer','8da4dda1-b79c-4640-8c74-24a778b610f4');
INSERT INTO "inbox" VALUES('t0123456789','1164a1c9a41b8e09888318a0dddc0f01','c5834af4a5f71798a21e1df68014859c9009efdd0213b61e8063e9ffedb3b508','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"d3df5e5b-0e38-4199-b9d9-4b4ed27fa923\",\"command_id\":\"1164a1c9-a41b-8e09-8883-18a0dddc0f01\",\"timestamp\":\"2026-12-30T06:41:10.125166+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}", "message_id": "d3df5e5b-0e38-4199-b9d9-4b4ed27fa923", "correlation_id": "Brno", "timestamp": 1798612870, "headers": {"causation-id": "1164a1c9-a41b-8e09-8883-18a0dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}, "events": [], "exchange": "carrier.82aa23eb01b1457f8a7413f073d3b167", "routing_key": ""}','2026-12-30 06:41:10.132600','delivery.RecordScan','delivery','0');
INSERT INTO "inbox" VALUES('t0123456789','17af88def07a81b6b87a6531dddc0f01','3d9fc2ce94a546b375c5468fb21cf21a9fd250e5bbf0da6c834a902e1e38a9cc','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"fb3706c0-bd00-41ce-a6df-d4616326fa29\",\"command_id\":\"17af88de-f07a-81b6-b87a-6531dddc0f01\",\"timestamp\":\"2026-12-30T06:41:14.680403+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}", "message_id": "fb3706c0-bd00-41ce-a6df-d4616326fa29", "correlation_id": "86aa6156-bd6f-43b8-b864-42fbf1faf58f", "timestamp": 1798612874, "headers": {"causation-id": "17af88de-f07a-81b6-b87a-6531dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": [], "cause_id": "94c043d1-57a8-8c26-9519-d345dddc0f01"}','2026-12-30 06:41:14.681605','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','a119a2b9ce018c28b5b123cedddc0f01','a8094861a68ac06a50755e7d93222af24aab51ef4c3f23e05de8cf52755583c6','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"20273e1e-db8c-454b-849b-b50f1127383b\",\"command_id\":\"a119a2b9-ce01-8c28-b5b1-23cedddc0f01\",\"timestamp\":\"2026-12-30T06:41:14.681026+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "20273e1e-db8c-454b-849b-b50f1127383b", "correlation_id": "86aa6156-bd6f-43b8-b864-42fbf1faf58f", "timestamp": 1798612874, "headers": {"causation-id": "a119a2b9-ce01-8c28-b5b1-23cedddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}, "events": [], "cause_id": "94c043d1-57a8-8c26-9519-d345dddc0f01"}','2026-12-30 06:41:14.681605','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','ba8828f385ac8fd3b0fd7a20dddc0f01','aa667ca84a3597154ffbf10cc25f7171bdb7f208ba7d10ae91d5ca28ff838a35','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"1b60fc29-4fac-4975-b5f4-6b846c616a60\",\"command_id\":\"ba8828f3-85ac-8fd3-b0fd-7a20dddc0f01\",\"timestamp\":\"2026-12-30T06:41:14.680792+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "1b60fc29-4fac-4975-b5f4-6b846c616a60", "correlation_id": "86aa6156-bd6f-43b8-b864-42fbf1faf58f", "timestamp": 1798612874, "headers": {"causation-id": "ba8828f3-85ac-8fd3-b0fd-7a20dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}, "events": [], "cause_id": "94c043d1-57a8-8c26-9519-d345dddc0f01"}','2026-12-30 06:41:14.681605','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','930e87c2ab138311bca41eeedddc0f01','33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"30d725c2-7dd9-4803-9b72-bbed077bb9eb\",\"command_id\":\"930e87c2-ab13-8311-bca4-1eeedddc0f01\",\"timestamp\":\"2026-12-30T06:41:14.933226+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}", "message_id": "30d725c2-7dd9-4803-9b72-bbed077bb9eb", "correlation_id": "930e87c2-ab13-8311-bca4-1eeedddc0f01", "timestamp": 1798612874, "headers": {"causation-id": "930e87c2-ab13-8311-bca4-1eeedddc0f01", "schema-version": 1}, "events": [], "error": "The event cannot be translated: ValueError: The code has not been corrected yet.", "exchange": "carrier.82aa23eb01b1457f8a7413f073d3b167", "routing_key": ""}','2026-12-30 06:41:14.933789','parcel.Scanned',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','b7c46b47509d849c82edc3dfdddc0f01','f7fc61ca5eaf56309602a584db57bf707a756eb6a8abf5c6db217c68492bfe51','retrying',1,NULL,'2026-12-30 06:41:14.951831','timer.Ring','timer','7f36851c-8f84-40cb-82e7-b1815121734b');
INSERT INTO "inbox" VALUES('t0123456789','fc0ff7ceba044901aa64c2f3936a61c4','f5a12e5369902ae7c791f266fe598840c690220fa812b303d8769f3bb5804f21','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"123fd5cc-b793-4746-8b93-e55304260038\",\"command_id\":\"fc0ff7ce-ba04-4901-aa64-c2f3936a61c4\",\"timestamp\":\"2026-12-30T06:41:14.950473+00:00\",\"timer_id\":\"7f36851c-8f84-40cb-82e7-b1815121734b\"}", "message_id": "123fd5cc-b793-4746-8b93-e55304260038", "correlation_id": "fc0ff7ce-ba04-4901-aa64-c2f3936a61c4", "timestamp": 1798612874, "headers": {"causation-id": "fc0ff7ce-ba04-4901-aa64-c2f3936a61c4", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "7f36851c-8f84-40cb-82e7-b1815121734b", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:41:14.951831','timer.Start','timer','7f36851c-8f84-40cb-82e7-b1815121734b');
INSERT INTO "inbox" VALUES('t0123456789','538b1219fc5349899d56d01436e89538','3ff606f1e48e312b8e29317ccbd41e0a09f075cbbe4de4495061eb6f834a7af8','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"d55ca953-dbd1-4098-b1de-ca2a064330d4\",\"command_id\":\"538b1219-fc53-4989-9d56-d01436e89538\",\"timestamp\":\"2026-12-30T06:41:14.958981+00:00\",\"booking_id\":2}", "message_id": "d55ca953-dbd1-4098-b1de-ca2a064330d4", "correlation_id": "538b1219-fc53-4989-9d56-d01436e89538", "timestamp": 1798612874, "headers": {"causation-id": "538b1219-fc53-4989-9d56-d01436e89538", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:41:14.960060','booking.Book','booking','2');
INSERT INTO "inbox" VALUES('t0123456789','8fcd792806558d9bb8d403cedddc0f01','1a7885e7655c147f6d2f76a9caf7d2342442af5c5224671d9eef6657cadf7041','retrying',1,NULL,'2026-12-30 06:41:14.960060','timer.Ring','timer','b2f4e072-165d-4615-81b1-beb0a5191307');
INSERT INTO "inbox" VALUES('t0123456789','a25f99391b204a1581a40d1c3adfe59f','3fddd5d2462836e3343c22f3db7212e343e723cfd4bb5c29b676a47b1c34b565','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"cc96643f-29f8-4cd1-8ac9-e77a39b28294\",\"command_id\":\"a25f9939-1b20-4a15-81a4-0d1c3adfe59f\",\"timestamp\":\"2026-12-30T06:41:14.958279+00:00\",\"timer_id\":\"b2f4e072-165d-4615-81b1-beb0a5191307\"}", "message_id": "cc96643f-29f8-4cd1-8ac9-e77a39b28294", "correlation_id": "a25f9939-1b20-4a15-81a4-0d1c3adfe59f", "timestamp": 1798612874, "headers": {"causation-id": "a25f9939-1b20-4a15-81a4-0d1c3adfe59f", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "b2f4e072-165d-4615-81b1-beb0a5191307", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:41:14.960060','timer.Start','timer','b2f4e072-165d-4615-81b1-beb0a5191307');
INSERT INTO "inbox" VALUES('t0123456789','a48dc578ebe48e7a9ee26c23dddc0f01','3201870c55a30a2bf4c49763952f7e10df0ff333a95f3bb87a951873df2cf1da','retrying',2,NULL,'2026-12-30 06:41:26.157511','task.Charge','booking','2');
INSERT INTO "inbox" VALUES('t0123456789','0a661b520aa34d5fae22c8dca1a4e835','067fd4f282aa0e985a389c4c6a483478d1ffc73c8b20d83cea4b0127da8a2a92','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"abc93f2f-22e4-4f9a-9b63-dea6cd7ce01d\",\"command_id\":\"0a661b52-0aa3-4d5f-ae22-c8dca1a4e835\",\"timestamp\":\"2026-12-30T06:41:14.967454+00:00\",\"booking_id\":3}", "message_id": "abc93f2f-22e4-4f9a-9b63-dea6cd7ce01d", "correlation_id": "0a661b52-0aa3-4d5f-ae22-c8dca1a4e835", "timestamp": 1798612874, "headers": {"causation-id": "0a661b52-0aa3-4d5f-ae22-c8dca1a4e835", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:41:14.968365','booking.Book','booking','3');
INSERT INTO "inbox" VALUES('t0123456789','5993af5d3b228d1a90326618dddc0f01','4d5ba40d06b8f8fdb67649156e1cb51319862fb5ba5e5ff7157fc390d2c6bc26','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"e9ac49e3-dd9b-4657-9fd4-adfc85cb90d5\",\"command_id\":\"5993af5d-3b22-8d1a-9032-6618dddc0f01\",\"timestamp\":\"2026-12-30T06:41:26.175015+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "e9ac49e3-dd9b-4657-9fd4-adfc85cb90d5", "correlation_id": "0a661b52-0aa3-4d5f-ae22-c8dca1a4e835", "timestamp": 1798612886, "headers": {"causation-id": "5993af5d-3b22-8d1a-9032-6618dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "3", "aggregate_type": "booking", "follow_up_ids": ["6c616b77-3ec9-89d4-8535-e7c3dddc0f01", "b690ddd3-30c2-86c0-b30c-b8e6dddc0f01", "64bcb3e7-41f5-8c76-bca8-b966dddc0f01"], "cause_id": "0a661b52-0aa3-4d5f-ae22-c8dca1a4e835"}','2026-12-30 06:41:26.175177','task.Charge','booking','3');
INSERT INTO "inbox" VALUES('t0123456789','a72bba17d9df8e888610d76adddc0f01','cf82b014be757b5578c52b052adc5d5c16e9f9e8e1564955a309e5469df03f0c','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"abb5db94-2c79-4e26-a2c8-436cf0832029\",\"command_id\":\"a72bba17-d9df-8e88-8610-d76adddc0f01\",\"timestamp\":\"2026-12-30T06:41:26.195691+00:00\",\"command_type\":\"task.Charge\",\"code\":\"rejected\",\"reason\":\"card-refused: The provider has refused the card.\"}", "message_id": "abb5db94-2c79-4e26-a2c8-436cf0832029", "correlation_id": "ef3ade2d-2dce-4029-861a-7ea6902eb976", "timestamp": 1798612886, "headers": {"causation-id": "a72bba17-d9df-8e88-8610-d76adddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "4", "aggregate_type": "booking", "error": "card-refused: The provider has refused the card.", "failed_at": ["2026-12-30T06:41:26.194+00:00"], "cause_id": "ef3ade2d-2dce-4029-861a-7ea6902eb976"}','2026-12-30 06:41:26.195959','task.Charge','booking','4');
INSERT INTO "inbox" VALUES('t0123456789','ef3ade2d2dce4029861a7ea6902eb976','3e2951ddb00321387bb4572c4be4bf02487d856a850ed8c107968611bddee08b','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"56676cac-daeb-4c4c-945b-25a9ae08ec4e\",\"command_id\":\"ef3ade2d-2dce-4029-861a-7ea6902eb976\",\"timestamp\":\"2026-12-30T06:41:14.984376+00:00\",\"booking_id\":4}", "message_id": "56676cac-daeb-4c4c-945b-25a9ae08ec4e", "correlation_id": "ef3ade2d-2dce-4029-861a-7ea6902eb976", "timestamp": 1798612874, "headers": {"causation-id": "ef3ade2d-2dce-4029-861a-7ea6902eb976", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:41:14.985273','booking.Book','booking','4');
INSERT INTO "inbox" VALUES('t0123456789','0b5ec797f8354c9cb16c4f6e10c8ef5d','94f694c105085e2105e28cd08d562563351eacb8dad700b9e70fd3b2460d3721','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"f54c88de-e5bc-48fa-a291-1892c08962b8\",\"command_id\":\"0b5ec797-f835-4c9c-b16c-4f6e10c8ef5d\",\"timestamp\":\"2026-12-30T06:41:15.000921+00:00\",\"booking_id\":5}", "message_id": "f54c88de-e5bc-48fa-a291-1892c08962b8", "correlation_id": "0b5ec797-f835-4c9c-b16c-4f6e10c8ef5d", "timestamp": 1798612875, "headers": {"causation-id": "0b5ec797-f835-4c9c-b16c-4f6e10c8ef5d", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:41:15.002024','booking.Book','booking','5');
INSERT INTO "inbox" VALUES('t0123456789','a9c26fe145d08f42a5439603dddc0f01','cdd64df7ea4c8ce815cb12be316731308fc784c7cbd25f55b438cabc2c20829a','retrying',1,NULL,'2026-12-30 06:41:15.002024','task.Charge','booking','5');
INSERT INTO "inbox" VALUES('t0123456789','46ee022c7131871396c0c513dddc0f01','bda0d834df71282ebc2d6621a6250b4deb57da677cb8dc561c0c7f720aaeb13e','retrying',1,NULL,'2026-12-30 06:41:15.015795','task.Charge','booking','6');
INSERT INTO "inbox" VALUES('t0123456789','91ff76937e0e401fa2aae173021e12f9','406b72d99d6f8e67121e49d5103a6ba06c3cf566742580534851ed82cf8a5165','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"7e0d53fc-de45-4a29-ad18-1976cd28e864\",\"command_id\":\"91ff7693-7e0e-401f-a2aa-e173021e12f9\",\"timestamp\":\"2026-12-30T06:41:15.015168+00:00\",\"booking_id\":6}", "message_id": "7e0d53fc-de45-4a29-ad18-1976cd28e864", "correlation_id": "91ff7693-7e0e-401f-a2aa-e173021e12f9", "timestamp": 1798612875, "headers": {"causation-id": "91ff7693-7e0e-401f-a2aa-e173021e12f9", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "6", "aggregate-version": 1, "new-version": 1}, "events": []}','2026-12-30 06:41:15.015795','booking.Book','booking','6');
INSERT INTO "inbox" VALUES('t0123456789','0344b93d30b08befbea5a0f0dddc0f01','0554ed57d570d2d7ceb233fcffa700bc46044c224d184b9838374f46d5783167','retrying',1,NULL,'2026-12-30 06:41:22.262369','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','66ddef1329e98495b2d0bf5adddc0f01','1b3467b2a0cee67961e982542e6ea7bd679e3a0ee68ee77672d682f82da1f773','retrying',1,NULL,'2026-12-30 06:41:22.262369','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','6fbd85a6d0ea855691714138dddc0f01','bc5fe59c49aa2991e54b2666b6fd136bba81bf533794c187d7cc6e3647fac343','retrying',1,NULL,'2026-12-30 06:41:22.262369','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','ffd9c48a298a81cfb21f3861dddc0f01','9873d626cca9fa8bd357bc610b76d1ba7e7533ac495b38dc90cf5d48c19e1f14','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"5ecf9dc1-52e6-46fd-bf1c-368a2c6818d2\",\"command_id\":\"ffd9c48a-298a-81cf-b21f-3861dddc0f01\",\"timestamp\":\"2026-12-30T06:41:22.304688+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}", "message_id": "5ecf9dc1-52e6-46fd-bf1c-368a2c6818d2", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1798612882, "headers": {"causation-id": "ffd9c48a-298a-81cf-b21f-3861dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}, "events": [], "cause_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01"}','2026-12-30 06:41:22.305547','delivery.RecordScan','delivery','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','64bcb3e741f58c76bca8b966dddc0f01','505689db9a078cccabec91553532f53d02e8bb0e85d062b5fe849b8e650b3975','retrying',1,NULL,'2026-12-30 06:41:26.175177','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','6c616b773ec989d48535e7c3dddc0f01','3a43c9bc9654106bd9f764f1a2b002474737775ab0a3e25c06cfc3b08d723e59','retrying',1,NULL,'2026-12-30 06:41:26.175177','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','b690ddd330c286c0b30cb8e6dddc0f01','67bc50500c2472c0736067aef5bbbec760226cf873fb23eae615e073025f0a24','retrying',1,NULL,'2026-12-30 06:41:26.175177','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','7abfa4da2e748d9fad790e53dddc0f01','495ac693a8fd7458db3251032ce604c52fa45b9c04a3887082af8057f3acd379','retrying',1,NULL,'2026-12-30 06:41:26.195959','task.Charge:give-up','booking','4');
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
INSERT INTO "outbox" VALUES(1,'t0123456789',NULL,'8da4dda1b79c46408c7424a778b610f4','timer.Started','{"event_id":"4b458b66-be7d-4e8c-8f30-f5477e876768","command_id":"4a3bd279-a796-4f76-841f-1f10473ace4b","timestamp":"2026-12-30T06:41:09.996246+00:00","timer_id":"8da4dda1-b79c-4640-8c74-24a778b610f4"}','4b458b66-be7d-4e8c-8f30-f5477e876768','4a3bd279-a796-4f76-841f-1f10473ace4b',1798612869,'{"causation-id": "4a3bd279-a796-4f76-841f-1f10473ace4b", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "8da4dda1-b79c-4640-8c74-24a778b610f4", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(2,'t0123456789',NULL,'ad6546899c348d0e834c14255678ed02','booking.Booked','{"event_id":"a20418f9-f02d-4af8-b04f-7ebd20e6e679","command_id":"86aa6156-bd6f-43b8-b864-42fbf1faf58f","timestamp":"2026-12-30T06:41:10.008324+00:00","booking_id":1}','a20418f9-f02d-4af8-b04f-7ebd20e6e679','86aa6156-bd6f-43b8-b864-42fbf1faf58f',1798612870,'{"causation-id": "86aa6156-bd6f-43b8-b864-42fbf1faf58f", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(3,'t0123456789',NULL,'8da4dda1b79c46408c7424a778b610f4','timer.Rung','{"event_id":"cfab4015-5e04-4516-bdc1-011df01c3e8e","command_id":"b35ce007-8e63-88ef-b11d-5385dddc0f01","timestamp":"2026-12-30T06:41:10.084582+00:00","timer_id":"8da4dda1-b79c-4640-8c74-24a778b610f4","remaining":0}','cfab4015-5e04-4516-bdc1-011df01c3e8e','4a3bd279-a796-4f76-841f-1f10473ace4b',1798612870,'{"causation-id": "b35ce007-8e63-88ef-b11d-5385dddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "8da4dda1-b79c-4640-8c74-24a778b610f4", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(4,'t0123456789',NULL,'b6e2cc5e776b85c285882172ae44af85','delivery.Moved','{"event_id":"d3df5e5b-0e38-4199-b9d9-4b4ed27fa923","command_id":"1164a1c9-a41b-8e09-8883-18a0dddc0f01","timestamp":"2026-12-30T06:41:10.125166+00:00","delivery_id":0,"place":"Brno"}','d3df5e5b-0e38-4199-b9d9-4b4ed27fa923','Brno',1798612870,'{"causation-id": "1164a1c9-a41b-8e09-8883-18a0dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(5,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"fb3706c0-bd00-41ce-a6df-d4616326fa29","command_id":"17af88de-f07a-81b6-b87a-6531dddc0f01","timestamp":"2026-12-30T06:41:14.680403+00:00","delivery_id":1,"place":"depot 10"}','fb3706c0-bd00-41ce-a6df-d4616326fa29','86aa6156-bd6f-43b8-b864-42fbf1faf58f',1798612874,'{"causation-id": "17af88de-f07a-81b6-b87a-6531dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(6,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"1b60fc29-4fac-4975-b5f4-6b846c616a60","command_id":"ba8828f3-85ac-8fd3-b0fd-7a20dddc0f01","timestamp":"2026-12-30T06:41:14.680792+00:00","delivery_id":1,"place":"van 10"}','1b60fc29-4fac-4975-b5f4-6b846c616a60','86aa6156-bd6f-43b8-b864-42fbf1faf58f',1798612874,'{"causation-id": "ba8828f3-85ac-8fd3-b0fd-7a20dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(7,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"20273e1e-db8c-454b-849b-b50f1127383b","command_id":"a119a2b9-ce01-8c28-b5b1-23cedddc0f01","timestamp":"2026-12-30T06:41:14.681026+00:00","delivery_id":1,"place":"van 10"}','20273e1e-db8c-454b-849b-b50f1127383b','86aa6156-bd6f-43b8-b864-42fbf1faf58f',1798612874,'{"causation-id": "a119a2b9-ce01-8c28-b5b1-23cedddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}');
INSERT INTO "outbox" VALUES(8,'t0123456789',NULL,'7f36851c8f8440cb82e7b1815121734b','timer.Started','{"event_id":"123fd5cc-b793-4746-8b93-e55304260038","command_id":"fc0ff7ce-ba04-4901-aa64-c2f3936a61c4","timestamp":"2026-12-30T06:41:14.950473+00:00","timer_id":"7f36851c-8f84-40cb-82e7-b1815121734b"}','123fd5cc-b793-4746-8b93-e55304260038','fc0ff7ce-ba04-4901-aa64-c2f3936a61c4',1798612874,'{"causation-id": "fc0ff7ce-ba04-4901-aa64-c2f3936a61c4", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "7f36851c-8f84-40cb-82e7-b1815121734b", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(9,'t0123456789',NULL,'b2f4e072165d461581b1beb0a5191307','timer.Started','{"event_id":"cc96643f-29f8-4cd1-8ac9-e77a39b28294","command_id":"a25f9939-1b20-4a15-81a4-0d1c3adfe59f","timestamp":"2026-12-30T06:41:14.958279+00:00","timer_id":"b2f4e072-165d-4615-81b1-beb0a5191307"}','cc96643f-29f8-4cd1-8ac9-e77a39b28294','a25f9939-1b20-4a15-81a4-0d1c3adfe59f',1798612874,'{"causation-id": "a25f9939-1b20-4a15-81a4-0d1c3adfe59f", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "b2f4e072-165d-4615-81b1-beb0a5191307", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(10,'t0123456789',NULL,'307a0b575d118c808a34e0df53c05070','booking.Booked','{"event_id":"d55ca953-dbd1-4098-b1de-ca2a064330d4","command_id":"538b1219-fc53-4989-9d56-d01436e89538","timestamp":"2026-12-30T06:41:14.958981+00:00","booking_id":2}','d55ca953-dbd1-4098-b1de-ca2a064330d4','538b1219-fc53-4989-9d56-d01436e89538',1798612874,'{"causation-id": "538b1219-fc53-4989-9d56-d01436e89538", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(11,'t0123456789',NULL,'11bafb64a57781c086b6662710056dd5','booking.Booked','{"event_id":"abc93f2f-22e4-4f9a-9b63-dea6cd7ce01d","command_id":"0a661b52-0aa3-4d5f-ae22-c8dca1a4e835","timestamp":"2026-12-30T06:41:14.967454+00:00","booking_id":3}','abc93f2f-22e4-4f9a-9b63-dea6cd7ce01d','0a661b52-0aa3-4d5f-ae22-c8dca1a4e835',1798612874,'{"causation-id": "0a661b52-0aa3-4d5f-ae22-c8dca1a4e835", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(12,'t0123456789',NULL,'665ec776a79d8058932fc4417de4c9b7','booking.Booked','{"event_id":"56676cac-daeb-4c4c-945b-25a9ae08ec4e","command_id":"ef3ade2d-2dce-4029-861a-7ea6902eb976","timestamp":"2026-12-30T06:41:14.984376+00:00","booking_id":4}','56676cac-daeb-4c4c-945b-25a9ae08ec4e','ef3ade2d-2dce-4029-861a-7ea6902eb976',1798612874,'{"causation-id": "ef3ade2d-2dce-4029-861a-7ea6902eb976", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(13,'t0123456789',NULL,'3c6e7484ab2e89f09c6251852512e47f','booking.Booked','{"event_id":"f54c88de-e5bc-48fa-a291-1892c08962b8","command_id":"0b5ec797-f835-4c9c-b16c-4f6e10c8ef5d","timestamp":"2026-12-30T06:41:15.000921+00:00","booking_id":5}','f54c88de-e5bc-48fa-a291-1892c08962b8','0b5ec797-f835-4c9c-b16c-4f6e10c8ef5d',1798612875,'{"causation-id": "0b5ec797-f835-4c9c-b16c-4f6e10c8ef5d", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(14,'t0123456789',NULL,'d200f522742b8dc78eb3447774a5475c','booking.Booked','{"event_id":"7e0d53fc-de45-4a29-ad18-1976cd28e864","command_id":"91ff7693-7e0e-401f-a2aa-e173021e12f9","timestamp":"2026-12-30T06:41:15.015168+00:00","booking_id":6}','7e0d53fc-de45-4a29-ad18-1976cd28e864','91ff7693-7e0e-401f-a2aa-e173021e12f9',1798612875,'{"causation-id": "91ff7693-7e0e-401f-a2aa-e173021e12f9", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "6", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(15,'t0123456789',NULL,'f2ccc6fa5f0584209533749c89c8a0be','delivery.Moved','{"event_id":"5ecf9dc1-52e6-46fd-bf1c-368a2c6818d2","command_id":"ffd9c48a-298a-81cf-b21f-3861dddc0f01","timestamp":"2026-12-30T06:41:22.304688+00:00","delivery_id":1835395200,"place":"planned"}','5ecf9dc1-52e6-46fd-bf1c-368a2c6818d2','645245f7-085e-8dd1-9ed7-f906dddc0f01',1798612882,'{"causation-id": "ffd9c48a-298a-81cf-b21f-3861dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2026-12-30 06:41:03.590683');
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
INSERT INTO "processes" VALUES('f614b4306e4844dc9b34a970049a0fd3','t0123456789','consumer','consumer','vm',16298,'0.6.0+gac803f468','2026-12-30 06:41:07.325610','2026-12-30 06:41:22.346066',0,0,1.60284366000663980322e-01,0.735740965913529,'[["active", 14.490976928999999, 2.018799995084919e-05]]',NULL,1,NULL,1,'t0123456789.commands.lock1','tests unknown','{"refused_bindings": null, "arrivals": [{"exchange": "carrier.82aa23eb01b1457f8a7413f073d3b167", "name": "parcel.Scanned", "versions": [1], "subscribed_version_at": 1798612875.929624, "other_version_at": null}], "unmatched": []}',NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('1540e916513947759bb04e929182b80f','t0123456789','tasks','tasks','vm',16362,'0.6.0+gac803f468','2026-12-30 06:41:14.030663','2026-12-30 06:41:14.855323',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.1, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": 1798612874.184115}, "task.Charge:give-up": {"succeeded": 0.0, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": null}}');
INSERT INTO "processes" VALUES('266c1c6b2def4e379fc21c9d5064b0c7','t0123456789','tasks','tasks','vm',16472,'0.6.0+gac803f468','2026-12-30 06:41:25.975797','2026-12-30 06:41:25.975797',0,0,0.0,0.0,'[]',NULL,0,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.0, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": null}, "task.Charge:give-up": {"succeeded": 0.0, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": null}}');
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
INSERT INTO "retries" VALUES(8,'t0123456789','2026-12-30 07:41:14.948935',X'7B22636F6D6D616E645F6964223A2262376334366234372D353039642D383439632D383265642D633364666464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A31342E3935303430322B30303A3030222C2274696D65725F6964223A2237663336383531632D386638342D343063622D383265372D623138313531323137333462222C227365636F6E6473223A333630302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "b7c46b47-509d-849c-82ed-c3dfdddc0f01", "correlation_id": "fc0ff7ce-ba04-4901-aa64-c2f3936a61c4", "headers": {"retry-cause": "fc0ff7ce-ba04-4901-aa64-c2f3936a61c4", "schema-version": 1, "retry-internal": 1, "retry-defaults": "[\"seconds\",\"times\",\"fee\"]", "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','b7c46b47509d849c82edc3dfdddc0f01',1,0,NULL,'date',NULL,1798616474948935,0,NULL,'7f36851c8f8440cb82e7b1815121734b',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(9,'t0123456789','2126-12-06 06:41:14.957110',X'7B22636F6D6D616E645F6964223A2238666364373932382D303635352D386439622D623864342D303363656464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A31342E3935383232392B30303A3030222C2274696D65725F6964223A2262326634653037322D313635642D343631352D383162312D626562306135313931333037222C227365636F6E6473223A333135333630303030302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "8fcd7928-0655-8d9b-b8d4-03cedddc0f01", "correlation_id": "a25f9939-1b20-4a15-81a4-0d1c3adfe59f", "headers": {"retry-cause": "a25f9939-1b20-4a15-81a4-0d1c3adfe59f", "schema-version": 1, "retry-internal": 1, "retry-defaults": "[\"seconds\",\"times\",\"fee\"]", "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','8fcd792806558d9bb8d403cedddc0f01',1,0,NULL,'date',NULL,4952212874957110,0,NULL,'b2f4e072165d461581b1beb0a5191307',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(10,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2261343864633537382D656265342D386537612D396565322D366332336464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A31342E3935383934362B30303A3030222C22626F6F6B696E675F6964223A322C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "a48dc578-ebe4-8e7a-9ee2-6c23dddc0f01", "correlation_id": "538b1219-fc53-4989-9d56-d01436e89538", "headers": {"retry-cause": "538b1219-fc53-4989-9d56-d01436e89538", "schema-version": 1, "retry-internal": 1, "retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-30T06:41:26.148+00:00", "retry-last": 0}}','a48dc578ebe48e7a9ee26c23dddc0f01',2,0,'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:47 in charge)','task',NULL,1798612874957110,0,NULL,NULL,'task.Charge','2026-12-30 07:51:37.421804',NULL,'2026-12-30 06:41:26.117496');
INSERT INTO "retries" VALUES(13,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2261396332366665312D343564302D386634322D613534332D393630336464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A31352E3030303836332B30303A3030222C22626F6F6B696E675F6964223A352C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "a9c26fe1-45d0-8f42-a543-9603dddc0f01", "correlation_id": "0b5ec797-f835-4c9c-b16c-4f6e10c8ef5d", "headers": {"retry-cause": "0b5ec797-f835-4c9c-b16c-4f6e10c8ef5d", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','a9c26fe145d08f42a5439603dddc0f01',1,0,NULL,'task',NULL,1798612874999905,1,NULL,NULL,'task.Charge','2026-12-30 06:43:56.212310','4c1787b9395c4a5cb3a32f876dc0418f','2026-12-30 06:41:26.212466');
INSERT INTO "retries" VALUES(14,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2234366565303232632D373133312D383731332D393663302D633531336464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A31352E3031353133362B30303A3030222C22626F6F6B696E675F6964223A362C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "46ee022c-7131-8713-96c0-c513dddc0f01", "correlation_id": "91ff7693-7e0e-401f-a2aa-e173021e12f9", "headers": {"retry-cause": "91ff7693-7e0e-401f-a2aa-e173021e12f9", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','46ee022c7131871396c0c513dddc0f01',1,0,NULL,'task',NULL,1798612875014473,0,NULL,NULL,'task.Charge','2026-12-30 06:41:15.014473',NULL,NULL);
INSERT INTO "retries" VALUES(16,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2230333434623933642D333062302D386265662D626561352D613066306464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A32322E3235323538382B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A317D','{"type": "task.Charge", "message_id": "0344b93d-30b0-8bef-bea5-a0f0dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','0344b93d30b08befbea5a0f0dddc0f01',1,0,NULL,'task',NULL,1798612882252063,0,NULL,NULL,'task.Charge','2026-12-30 06:41:22.252063',NULL,NULL);
INSERT INTO "retries" VALUES(17,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2236666264383561362D643065612D383535362D393137312D343133386464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A32322E3235323539392B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A327D','{"type": "task.Charge", "message_id": "6fbd85a6-d0ea-8556-9171-4138dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','6fbd85a6d0ea855691714138dddc0f01',1,0,NULL,'task',NULL,1798612882252063,0,NULL,NULL,'task.Charge','2026-12-30 06:41:22.252063',NULL,NULL);
INSERT INTO "retries" VALUES(18,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2236366464656631332D323965392D383439352D623264302D626635616464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A32322E3235323630342B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A337D','{"type": "task.Charge", "message_id": "66ddef13-29e9-8495-b2d0-bf5adddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','66ddef1329e98495b2d0bf5adddc0f01',1,0,NULL,'task',NULL,1798612882252063,0,NULL,NULL,'task.Charge','2026-12-30 06:41:22.252063',NULL,NULL);
INSERT INTO "retries" VALUES(19,'t0123456789','2026-12-30 06:41:26.174873',X'7B22636F6D6D616E645F6964223A2236633631366237372D336563392D383964342D383533352D653763336464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A32362E3136383032312B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A226465706F74203130227D','{"type": "delivery.RecordScan", "message_id": "6c616b77-3ec9-89d4-8535-e7c3dddc0f01", "correlation_id": "0a661b52-0aa3-4d5f-ae22-c8dca1a4e835", "headers": {"retry-cause": "5993af5d-3b22-8d1a-9032-6618dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','6c616b773ec989d48535e7c3dddc0f01',1,0,NULL,'date',NULL,1798612886174873,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(20,'t0123456789','2026-12-30 06:41:26.174873',X'7B22636F6D6D616E645F6964223A2262363930646464332D333063322D383663302D623330632D623865366464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A32362E3136383033352B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "b690ddd3-30c2-86c0-b30c-b8e6dddc0f01", "correlation_id": "0a661b52-0aa3-4d5f-ae22-c8dca1a4e835", "headers": {"retry-cause": "5993af5d-3b22-8d1a-9032-6618dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','b690ddd330c286c0b30cb8e6dddc0f01',1,0,NULL,'date',NULL,1798612886174873,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(21,'t0123456789','2026-12-30 06:41:26.174873',X'7B22636F6D6D616E645F6964223A2236346263623365372D343166352D386337362D626361382D623936366464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A32362E3136383034312B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "64bcb3e7-41f5-8c76-bca8-b966dddc0f01", "correlation_id": "0a661b52-0aa3-4d5f-ae22-c8dca1a4e835", "headers": {"retry-cause": "5993af5d-3b22-8d1a-9032-6618dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','64bcb3e741f58c76bca8b966dddc0f01',1,0,NULL,'date',NULL,1798612886174873,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(22,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2237616266613464612D326537342D386439662D616437392D306535336464646330663031222C2274696D657374616D70223A22323032362D31322D33305430363A34313A31342E3938343332372B30303A3030222C22626F6F6B696E675F6964223A342C22616D6F756E74223A31307D','{"type": "task.Charge:give-up", "message_id": "7abfa4da-2e74-8d9f-ad79-0e53dddc0f01", "correlation_id": "ef3ade2d-2dce-4029-861a-7ea6902eb976", "headers": {"schema-version": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-cause": "a72bba17-d9df-8e88-8610-d76adddc0f01", "retry-internal": 1, "retry-reason": "card-refused: The provider has refused the card."}}','7abfa4da2e748d9fad790e53dddc0f01',1,0,NULL,'task',NULL,1798612886195240,0,NULL,NULL,'task.Charge:give-up','2026-12-30 06:41:26.195240',NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','booking.Book',1,'(says no name)','2026-12-30 06:41:12.667104','2026-12-30 06:41:17.723711',6);
INSERT INTO "senders" VALUES('t0123456789','timer.Start',1,'(says no name)','2026-12-30 06:41:12.667104','2026-12-30 06:41:17.723711',3);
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
INSERT INTO "task_pauses" VALUES('t0123456789','task.Charge','2026-12-30 06:41:33.218696',NULL);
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
INSERT INTO "timers" VALUES('8da4dda1b79c46408c7424a778b610f4',1,2);
INSERT INTO "timers" VALUES('7f36851c8f8440cb82e7b1815121734b',0,1);
INSERT INTO "timers" VALUES('b2f4e072165d461581b1beb0a5191307',0,1);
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
INSERT INTO "sqlite_sequence" VALUES('audit',8);
INSERT INTO "sqlite_sequence" VALUES('retries',22);
INSERT INTO "sqlite_sequence" VALUES('outbox',15);
INSERT INTO "sqlite_sequence" VALUES('dead_letters',2);
COMMIT;
