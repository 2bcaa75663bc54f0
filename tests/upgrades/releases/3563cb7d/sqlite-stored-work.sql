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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-01 08:40:53.392632','root','migrate','{"from": [], "to": ["c032"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-01 08:40:55.737934','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-01 08:41:12.838585','root','waiting now','{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-01 08:41:19.589887','root','pause','{"type": "task.Charge"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-01 08:41:22.630190','root','read','{"page": "waiting list", "commands": ["4c796581-f33c-8c51-ade2-e80adddc0f01"]}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2027-01-01 08:41:25.791466','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "booking"}','root');
INSERT INTO "audit" VALUES(7,'t0123456789','2027-01-01 08:41:28.518291','root','read','{"page": "history", "aggregate": "4", "aggregate_type": "booking"}','root');
INSERT INTO "audit" VALUES(8,'t0123456789','2027-01-01 08:41:31.270053','root','read','{"page": "history", "aggregate": "0", "aggregate_type": "delivery"}','root');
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','failed','The event cannot be translated: ValueError: The code has not been corrected yet.','34364faca7c48858b528cf76dddc0f01','parcel.Scanned','{}','Traceback (most recent call last):
  File "worker/processing/translation.py", line 145, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 75, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
','[]',X'7B2270617263656C223A20302C2022706C616365223A202241746C616E746973227D',34,'{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.511c18a77b434bf09053c23dfa966dce", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}','2027-01-01 08:41:06.719902','7a4eb93ea064');
INSERT INTO "dead_letters" VALUES(2,'t0123456789','rejected','card-refused: The provider has refused the card.','c0a169fc62f786a38b0a9daedddc0f01','task.Charge','{}','Traceback (most recent call last):
  File "worker/tasks/attempt.py", line 160, in run
    return isolated_context().run(self._run_in_span, self._handler, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 175, in _run_in_span
    return self._decode_and_handle(handler, message)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 185, in _decode_and_handle
    follow_ups = call_method(handler, decoded.command, message, self._component.settings)
                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/tasks/attempt.py", line 204, in call_method
    return handler.handle(task)
           ^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 282, in handle
    return _follow_ups_of_call(self, method, task)
           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "worker/definition/task_handler.py", line 307, in _follow_ups_of_call
    result = method(handler, *arguments)
             ^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 49, in charge
    raise CardRefused("The provider has refused the card.")
tests.upgrades.stored_work.CardRefused: The provider has refused the card.
','["2027-01-01T08:41:16.384+00:00"]',X'7B22636F6D6D616E645F6964223A2263306131363966632D363266372D383661332D386230612D396461656464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A30362E3739393130362B30303A3030222C22626F6F6B696E675F6964223A342C22616D6F756E74223A31307D',127,'{"type": "task.Charge", "message_id": "c0a169fc-62f7-86a3-8b0a-9daedddc0f01", "correlation_id": "0f8d2ffe-204a-4d1f-bd59-05e26d0d8760", "headers": {"retry-cause": "0f8d2ffe-204a-4d1f-bd59-05e26d0d8760", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-given-up": 1}}','2027-01-01 08:41:16.385940','99c151381781');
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
INSERT INTO "inbox" VALUES('t0123456789','645245f7085e8dd19ed7f906dddc0f01','1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"501d6cc5-500e-4312-b1e6-20194670f197\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2027-01-01T08:41:12.886105+00:00\",\"command_type\":\"RunSchedule\"}", "message_id": "501d6cc5-500e-4312-b1e6-20194670f197", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1798792872, "headers": {"causation-id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1}, "events": [], "follow_up_ids": ["4003c11c-885e-887d-be65-0691dddc0f01", "7359d025-cb3c-892a-abf2-a752dddc0f01", "95f914c1-60e6-857a-ba5a-d997dddc0f01", "4ef27779-03e8-8cba-a32f-8917dddc0f01"], "schedule": "fees-0", "planned_at": "2028-02-29T00:00:00+00:00"}','2027-01-01 08:41:12.886539','RunSchedule',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','7f43febec132850f8f368d4cdddc0f01','68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912','retrying',1,NULL,'2027-01-01 08:40:59.903281','RunSchedule',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','020d00c406674bb58f4400fc3f9b1f85','9ed241cbcfa83abe54b5a074df30c4857fd6f8c9fb4735cf8d2c1cff36c3b80a','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"c164b690-9a11-4e80-bcc5-1293b0a586b0\",\"command_id\":\"020d00c4-0667-4bb5-8f44-00fc3f9b1f85\",\"timestamp\":\"2027-01-01T08:41:02.193736+00:00\",\"timer_id\":\"c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37\"}", "message_id": "c164b690-9a11-4e80-bcc5-1293b0a586b0", "correlation_id": "020d00c4-0667-4bb5-8f44-00fc3f9b1f85", "timestamp": 1798792862, "headers": {"causation-id": "020d00c4-0667-4bb5-8f44-00fc3f9b1f85", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:41:02.204231','timer.Start','timer','c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37');
INSERT INTO "inbox" VALUES('t0123456789','5673b6b264bd8303a1fb5ec9dddc0f01','a80f8ab1c324607b96f8c9a3eae1cf4542ed881fb60510ea6f30a19600581a2f','applied',1,'{"type": "timer.Rung", "body": "{\"event_id\":\"f96cff6b-9d43-49e0-8324-c6bc460632bb\",\"command_id\":\"5673b6b2-64bd-8303-a1fb-5ec9dddc0f01\",\"timestamp\":\"2027-01-01T08:41:02.253750+00:00\",\"timer_id\":\"c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37\",\"remaining\":0}", "message_id": "f96cff6b-9d43-49e0-8324-c6bc460632bb", "correlation_id": "020d00c4-0667-4bb5-8f44-00fc3f9b1f85", "timestamp": 1798792862, "headers": {"causation-id": "5673b6b2-64bd-8303-a1fb-5ec9dddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37", "aggregate-version": 2, "new-version": 2}, "events": [], "cause_id": "020d00c4-0667-4bb5-8f44-00fc3f9b1f85"}','2027-01-01 08:41:02.264388','timer.Ring','timer','c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37');
INSERT INTO "inbox" VALUES('t0123456789','14c9289fe7dd8058b505c7ecdddc0f01','afff57e18f41cc7b8dff3f7a36b24ab1155f420658c1667c2ee7ea8602566d8b','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"23636178-851b-40a2-9b5d-243887018fc4\",\"command_id\":\"14c9289f-e7dd-8058-b505-c7ecdddc0f01\",\"timestamp\":\"2027-01-01T08:41:02.298016+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}", "message_id": "23636178-851b-40a2-9b5d-243887018fc4", "correlation_id": "Brno", "timestamp": 1798792862, "headers": {"causation-id": "14c9289f-e7dd-8058-b505-c7ecdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}, "events": [], "exchange": "carrier.511c18a77b434bf09053c23dfa966dce", "routing_key": ""}','2027-01-01 08:41:02.299977','delivery.RecordScan','delivery','0');
INSERT INTO "inbox" VALUES('t0123456789','09d7fd54250c8748b2456224dddc0f01','9c399804ca084b1034f286330ceb875741b316ba691158a45115ecc39f970579','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"4dd05b0a-6782-4bf2-91e8-162690a486ea\",\"command_id\":\"09d7fd54-250c-8748-b245-6224dddc0f01\",\"timestamp\":\"2027-01-01T08:41:05.953227+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "4dd05b0a-6782-4bf2-91e8-162690a486ea", "correlation_id": "faab4020-5353-4b2b-8ca9-0daebaacb4dc", "timestamp": 1798792865, "headers": {"causation-id": "09d7fd54-250c-8748-b245-6224dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "booking", "follow_up_ids": ["346e0478-bded-89d6-aaa0-5a1edddc0f01", "3db6e9a3-544c-8414-a78f-5210dddc0f01", "fd2ef834-fdf2-80b1-a1e5-9d9bdddc0f01"], "cause_id": "faab4020-5353-4b2b-8ca9-0daebaacb4dc"}','2027-01-01 08:41:05.953578','task.Charge','booking','1');
INSERT INTO "inbox" VALUES('t0123456789','faab402053534b2b8ca90daebaacb4dc','57ebe4155a94d6e57c669c9db1b741fb9e467bb7d849be0cf0fd7b3c957a9bd9','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"eaefc1d4-1f62-433f-9aaf-4f4c622b31ec\",\"command_id\":\"faab4020-5353-4b2b-8ca9-0daebaacb4dc\",\"timestamp\":\"2027-01-01T08:41:02.330034+00:00\",\"booking_id\":1}", "message_id": "eaefc1d4-1f62-433f-9aaf-4f4c622b31ec", "correlation_id": "faab4020-5353-4b2b-8ca9-0daebaacb4dc", "timestamp": 1798792862, "headers": {"causation-id": "faab4020-5353-4b2b-8ca9-0daebaacb4dc", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:41:02.349714','booking.Book','booking','1');
INSERT INTO "inbox" VALUES('t0123456789','346e0478bded89d6aaa05a1edddc0f01','08dd0291c951aa20204797857b58dcb98cc3c34c560aaa31678802f76593468a','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"ec05ea12-2ec4-4bdf-8e43-79c9b71c426c\",\"command_id\":\"346e0478-bded-89d6-aaa0-5a1edddc0f01\",\"timestamp\":\"2027-01-01T08:41:06.330773+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}", "message_id": "ec05ea12-2ec4-4bdf-8e43-79c9b71c426c", "correlation_id": "faab4020-5353-4b2b-8ca9-0daebaacb4dc", "timestamp": 1798792866, "headers": {"causation-id": "346e0478-bded-89d6-aaa0-5a1edddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": [], "cause_id": "09d7fd54-250c-8748-b245-6224dddc0f01"}','2027-01-01 08:41:06.332747','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','3db6e9a3544c8414a78f5210dddc0f01','836e75c4f529722f819011545285541fd6d091ea52aa3cebf0fc12986e0860c3','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"d5659344-32d5-4f8e-86f5-b2ea3bff3616\",\"command_id\":\"3db6e9a3-544c-8414-a78f-5210dddc0f01\",\"timestamp\":\"2027-01-01T08:41:06.331571+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "d5659344-32d5-4f8e-86f5-b2ea3bff3616", "correlation_id": "faab4020-5353-4b2b-8ca9-0daebaacb4dc", "timestamp": 1798792866, "headers": {"causation-id": "3db6e9a3-544c-8414-a78f-5210dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}, "events": [], "cause_id": "09d7fd54-250c-8748-b245-6224dddc0f01"}','2027-01-01 08:41:06.332747','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','fd2ef834fdf280b1a1e59d9bdddc0f01','2803f51a34e892d90dd8aa10bdac76cf4c8c58710700f775c71a0382ba392d39','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"f4eace41-947e-4a0d-9791-c02d0d3d0227\",\"command_id\":\"fd2ef834-fdf2-80b1-a1e5-9d9bdddc0f01\",\"timestamp\":\"2027-01-01T08:41:06.331967+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "f4eace41-947e-4a0d-9791-c02d0d3d0227", "correlation_id": "faab4020-5353-4b2b-8ca9-0daebaacb4dc", "timestamp": 1798792866, "headers": {"causation-id": "fd2ef834-fdf2-80b1-a1e5-9d9bdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}, "events": [], "cause_id": "09d7fd54-250c-8748-b245-6224dddc0f01"}','2027-01-01 08:41:06.332747','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','34364faca7c48858b528cf76dddc0f01','33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"c336f33e-d579-4d08-89ca-d2e1064ee09e\",\"command_id\":\"34364fac-a7c4-8858-b528-cf76dddc0f01\",\"timestamp\":\"2027-01-01T08:41:06.720415+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}", "message_id": "c336f33e-d579-4d08-89ca-d2e1064ee09e", "correlation_id": "34364fac-a7c4-8858-b528-cf76dddc0f01", "timestamp": 1798792866, "headers": {"causation-id": "34364fac-a7c4-8858-b528-cf76dddc0f01", "schema-version": 1}, "events": [], "error": "The event cannot be translated: ValueError: The code has not been corrected yet.", "exchange": "carrier.511c18a77b434bf09053c23dfa966dce", "routing_key": ""}','2027-01-01 08:41:06.720892','parcel.Scanned',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','29ceb4aee6ee4f93ab87e0fca5044501','bff6d16d83898b49a9acbb694e16ad8b416751dfec1551f9e9cf3593dfc93bea','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"1a599e47-34a9-4b26-a798-c84cd1d7af87\",\"command_id\":\"29ceb4ae-e6ee-4f93-ab87-e0fca5044501\",\"timestamp\":\"2027-01-01T08:41:06.740920+00:00\",\"timer_id\":\"ea6f99f7-f978-4982-b005-c4a35d854785\"}", "message_id": "1a599e47-34a9-4b26-a798-c84cd1d7af87", "correlation_id": "29ceb4ae-e6ee-4f93-ab87-e0fca5044501", "timestamp": 1798792866, "headers": {"causation-id": "29ceb4ae-e6ee-4f93-ab87-e0fca5044501", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "ea6f99f7-f978-4982-b005-c4a35d854785", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:41:06.742234','timer.Start','timer','ea6f99f7-f978-4982-b005-c4a35d854785');
INSERT INTO "inbox" VALUES('t0123456789','ddee5b2643688b6f873258e4dddc0f01','dbb29dc9cfd5fe219cf4dbe9d895483deeea3b630dbb81150b2dbc6dc9ab79c6','retrying',1,NULL,'2027-01-01 08:41:06.742234','timer.Ring','timer','ea6f99f7-f978-4982-b005-c4a35d854785');
INSERT INTO "inbox" VALUES('t0123456789','5966167f137b4a0e82778b7fc8559fef','2c830fa5388bb366ea0e650a4f5871dedad482ee28495ab12f6d49e7d89362d6','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"ae57dce0-825e-4e12-a2dd-be1fcd78451a\",\"command_id\":\"5966167f-137b-4a0e-8277-8b7fc8559fef\",\"timestamp\":\"2027-01-01T08:41:06.749949+00:00\",\"timer_id\":\"7266d897-46a1-4029-bc81-f4db0ad7c082\"}", "message_id": "ae57dce0-825e-4e12-a2dd-be1fcd78451a", "correlation_id": "5966167f-137b-4a0e-8277-8b7fc8559fef", "timestamp": 1798792866, "headers": {"causation-id": "5966167f-137b-4a0e-8277-8b7fc8559fef", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "7266d897-46a1-4029-bc81-f4db0ad7c082", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:41:06.751245','timer.Start','timer','7266d897-46a1-4029-bc81-f4db0ad7c082');
INSERT INTO "inbox" VALUES('t0123456789','d91d2f0afd628cf8aac62699dddc0f01','10cc500dd0b44475eca1e83208a6066f0539e9890e67bfa87ea629bde9ffb639','retrying',1,NULL,'2027-01-01 08:41:06.751245','timer.Ring','timer','7266d897-46a1-4029-bc81-f4db0ad7c082');
INSERT INTO "inbox" VALUES('t0123456789','4c796581f33c8c51ade2e80adddc0f01','4d330495ec326ba55b23930431f4ae49bdf2fd80b13e3ab264e3206c9cef3dfb','retrying',2,NULL,'2027-01-01 08:41:16.353459','task.Charge','booking','2');
INSERT INTO "inbox" VALUES('t0123456789','f25e00def59d4b65a23b1d58bcba9b80','87dec6c0fbae658ea9e1b2af72cf245adcb28b61920877ac7a3e022eade22340','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"c0d2cccc-c1b2-4a90-aac6-e1756ef338df\",\"command_id\":\"f25e00de-f59d-4b65-a23b-1d58bcba9b80\",\"timestamp\":\"2027-01-01T08:41:06.759070+00:00\",\"booking_id\":2}", "message_id": "c0d2cccc-c1b2-4a90-aac6-e1756ef338df", "correlation_id": "f25e00de-f59d-4b65-a23b-1d58bcba9b80", "timestamp": 1798792866, "headers": {"causation-id": "f25e00de-f59d-4b65-a23b-1d58bcba9b80", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:41:06.760622','booking.Book','booking','2');
INSERT INTO "inbox" VALUES('t0123456789','55f13746b0668a3d8338c1c0dddc0f01','0383a9fb8b46c42cc494220111c9701df6c558ddda05cea4fd5effa8d7856c0a','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"81ad8e34-d27d-4d14-b9f7-18e7c2872ec2\",\"command_id\":\"55f13746-b066-8a3d-8338-c1c0dddc0f01\",\"timestamp\":\"2027-01-01T08:41:16.366434+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "81ad8e34-d27d-4d14-b9f7-18e7c2872ec2", "correlation_id": "e5f9def9-13f8-49bc-abe9-6d003ef64a73", "timestamp": 1798792876, "headers": {"causation-id": "55f13746-b066-8a3d-8338-c1c0dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "3", "aggregate_type": "booking", "follow_up_ids": ["53944ba4-dc81-89d4-82c1-59b0dddc0f01", "52126706-a847-8da9-a5da-a852dddc0f01", "4db118d5-5b9e-8e2c-b9ac-1222dddc0f01"], "cause_id": "e5f9def9-13f8-49bc-abe9-6d003ef64a73"}','2027-01-01 08:41:16.366738','task.Charge','booking','3');
INSERT INTO "inbox" VALUES('t0123456789','e5f9def913f849bcabe96d003ef64a73','2d022c7fee5229d564d74df331515f589ec14cd4103061f902dd047005b5f183','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"62c8ec12-de23-499c-b895-40ea1d646bed\",\"command_id\":\"e5f9def9-13f8-49bc-abe9-6d003ef64a73\",\"timestamp\":\"2027-01-01T08:41:06.779974+00:00\",\"booking_id\":3}", "message_id": "62c8ec12-de23-499c-b895-40ea1d646bed", "correlation_id": "e5f9def9-13f8-49bc-abe9-6d003ef64a73", "timestamp": 1798792866, "headers": {"causation-id": "e5f9def9-13f8-49bc-abe9-6d003ef64a73", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:41:06.781802','booking.Book','booking','3');
INSERT INTO "inbox" VALUES('t0123456789','0f8d2ffe204a4d1fbd5905e26d0d8760','e3c40931c5724483ba59b17b0f2e1eb61c4fdfc5bb8e006a91fa55316720ff81','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"3b2b00b7-3abc-4231-9af1-86374b24d654\",\"command_id\":\"0f8d2ffe-204a-4d1f-bd59-05e26d0d8760\",\"timestamp\":\"2027-01-01T08:41:06.799157+00:00\",\"booking_id\":4}", "message_id": "3b2b00b7-3abc-4231-9af1-86374b24d654", "correlation_id": "0f8d2ffe-204a-4d1f-bd59-05e26d0d8760", "timestamp": 1798792866, "headers": {"causation-id": "0f8d2ffe-204a-4d1f-bd59-05e26d0d8760", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:41:06.800529','booking.Book','booking','4');
INSERT INTO "inbox" VALUES('t0123456789','c0a169fc62f786a38b0a9daedddc0f01','09073bef708907602d9ddbf98aa3b0f32d5454ac0ad5dd41f64a0b7a45a8b1d3','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"10068cb3-9d86-4e99-8066-10dc7d6b268b\",\"command_id\":\"c0a169fc-62f7-86a3-8b0a-9daedddc0f01\",\"timestamp\":\"2027-01-01T08:41:16.386752+00:00\",\"command_type\":\"task.Charge\",\"code\":\"rejected\",\"reason\":\"card-refused: The provider has refused the card.\"}", "message_id": "10068cb3-9d86-4e99-8066-10dc7d6b268b", "correlation_id": "0f8d2ffe-204a-4d1f-bd59-05e26d0d8760", "timestamp": 1798792876, "headers": {"causation-id": "c0a169fc-62f7-86a3-8b0a-9daedddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "4", "aggregate_type": "booking", "error": "card-refused: The provider has refused the card.", "failed_at": ["2027-01-01T08:41:16.384+00:00"], "cause_id": "0f8d2ffe-204a-4d1f-bd59-05e26d0d8760"}','2027-01-01 08:41:16.387141','task.Charge','booking','4');
INSERT INTO "inbox" VALUES('t0123456789','b94c09d0310c4536a5acdb4f78701f9a','cebf358a452fa8f278b51cf9cf333e784f9e0daa34f9a7dcf2a48e0ddcce59ed','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"9b771553-8503-43d2-a3f4-6edc2b621512\",\"command_id\":\"b94c09d0-310c-4536-a5ac-db4f78701f9a\",\"timestamp\":\"2027-01-01T08:41:06.817427+00:00\",\"booking_id\":5}", "message_id": "9b771553-8503-43d2-a3f4-6edc2b621512", "correlation_id": "b94c09d0-310c-4536-a5ac-db4f78701f9a", "timestamp": 1798792866, "headers": {"causation-id": "b94c09d0-310c-4536-a5ac-db4f78701f9a", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:41:06.818769','booking.Book','booking','5');
INSERT INTO "inbox" VALUES('t0123456789','cbb8fce3e30a8f55a0a27caedddc0f01','c9be831841572487eea6c534b8dd0caf23a6ddb5f7a87a7ab0e35c215ddb5c6f','retrying',1,NULL,'2027-01-01 08:41:06.818769','task.Charge','booking','5');
INSERT INTO "inbox" VALUES('t0123456789','2b89ef49a649433da56c449325cb67d9','4c92bda9eddff4b781de27af8eb1b740f906bd2f8014e23ab5f5751fec4a5ae5','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"0e63f896-bb63-4abf-82ed-e57fe6f6b7a5\",\"command_id\":\"2b89ef49-a649-433d-a56c-449325cb67d9\",\"timestamp\":\"2027-01-01T08:41:06.844055+00:00\",\"booking_id\":6}", "message_id": "0e63f896-bb63-4abf-82ed-e57fe6f6b7a5", "correlation_id": "2b89ef49-a649-433d-a56c-449325cb67d9", "timestamp": 1798792866, "headers": {"causation-id": "2b89ef49-a649-433d-a56c-449325cb67d9", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "6", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-01 08:41:06.846086','booking.Book','booking','6');
INSERT INTO "inbox" VALUES('t0123456789','cdf5792701ea812582593d44dddc0f01','a1f63a602a31e460709fdd8a1956cec296bb03126fc0608cacf4ae0b51b9bfe2','retrying',1,NULL,'2027-01-01 08:41:06.846086','task.Charge','booking','6');
INSERT INTO "inbox" VALUES('t0123456789','4003c11c885e887dbe650691dddc0f01','3eb1510a63ff0448e613ac0fcecef07f7cc54ae0e1756b258d2a5b18faf6da73','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"63f6ceb7-5977-4288-9d4b-b1e19e171fab\",\"command_id\":\"4003c11c-885e-887d-be65-0691dddc0f01\",\"timestamp\":\"2027-01-01T08:41:12.912196+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}", "message_id": "63f6ceb7-5977-4288-9d4b-b1e19e171fab", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1798792872, "headers": {"causation-id": "4003c11c-885e-887d-be65-0691dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}, "events": [], "cause_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01"}','2027-01-01 08:41:12.913114','delivery.RecordScan','delivery','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','4ef2777903e88cbaa32f8917dddc0f01','01eafb724ab0968bacd1131fc508b5fec4f9e833722a354442b34fb21acb6403','retrying',1,NULL,'2027-01-01 08:41:12.886539','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','7359d025cb3c892aabf2a752dddc0f01','dc29693ef0cc02eac8c43897b97748b69a4a55777a9dcb9e44e84cab73551340','retrying',1,NULL,'2027-01-01 08:41:12.886539','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','95f914c160e6857aba5ad997dddc0f01','530c5a9f3f16b3fd4033870245e0ab17e8c5ef985f022d7581ba76ad2e65655c','retrying',1,NULL,'2027-01-01 08:41:12.886539','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','4db118d55b9e8e2cb9ac1222dddc0f01','b1ad0ef4575ab923dc4a432c608b8616ac3740c6129312afdfa5a58d981583a3','retrying',1,NULL,'2027-01-01 08:41:16.366738','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','52126706a8478da9a5daa852dddc0f01','b53d35c74d3e13f1926eb24cca3043e9d44d772aaeea4328e7f64ffef4a8d2fd','retrying',1,NULL,'2027-01-01 08:41:16.366738','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','53944ba4dc8189d482c159b0dddc0f01','6eead343ac07154074b6d877c85ecf0a860e7df8ffe40eecc30f5a3aa0938008','retrying',1,NULL,'2027-01-01 08:41:16.366738','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','38bc328253f0846a913dfcaadddc0f01','e88a918cd569463f0e3e4d2e9911657b18c5c7bdaf9fb8e98725628f83eda6c6','retrying',1,NULL,'2027-01-01 08:41:16.387141','task.Charge:give-up','booking','4');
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
INSERT INTO "outbox" VALUES(1,'t0123456789',NULL,'c8a241a3d78a47d1a0e5c3d70ee6bd37','timer.Started','{"event_id":"c164b690-9a11-4e80-bcc5-1293b0a586b0","command_id":"020d00c4-0667-4bb5-8f44-00fc3f9b1f85","timestamp":"2027-01-01T08:41:02.193736+00:00","timer_id":"c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37"}','c164b690-9a11-4e80-bcc5-1293b0a586b0','020d00c4-0667-4bb5-8f44-00fc3f9b1f85',1798792862,'{"causation-id": "020d00c4-0667-4bb5-8f44-00fc3f9b1f85", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(2,'t0123456789',NULL,'c8a241a3d78a47d1a0e5c3d70ee6bd37','timer.Rung','{"event_id":"f96cff6b-9d43-49e0-8324-c6bc460632bb","command_id":"5673b6b2-64bd-8303-a1fb-5ec9dddc0f01","timestamp":"2027-01-01T08:41:02.253750+00:00","timer_id":"c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37","remaining":0}','f96cff6b-9d43-49e0-8324-c6bc460632bb','020d00c4-0667-4bb5-8f44-00fc3f9b1f85',1798792862,'{"causation-id": "5673b6b2-64bd-8303-a1fb-5ec9dddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "c8a241a3-d78a-47d1-a0e5-c3d70ee6bd37", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(3,'t0123456789',NULL,'b6e2cc5e776b85c285882172ae44af85','delivery.Moved','{"event_id":"23636178-851b-40a2-9b5d-243887018fc4","command_id":"14c9289f-e7dd-8058-b505-c7ecdddc0f01","timestamp":"2027-01-01T08:41:02.298016+00:00","delivery_id":0,"place":"Brno"}','23636178-851b-40a2-9b5d-243887018fc4','Brno',1798792862,'{"causation-id": "14c9289f-e7dd-8058-b505-c7ecdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(4,'t0123456789',NULL,'ad6546899c348d0e834c14255678ed02','booking.Booked','{"event_id":"eaefc1d4-1f62-433f-9aaf-4f4c622b31ec","command_id":"faab4020-5353-4b2b-8ca9-0daebaacb4dc","timestamp":"2027-01-01T08:41:02.330034+00:00","booking_id":1}','eaefc1d4-1f62-433f-9aaf-4f4c622b31ec','faab4020-5353-4b2b-8ca9-0daebaacb4dc',1798792862,'{"causation-id": "faab4020-5353-4b2b-8ca9-0daebaacb4dc", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(5,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"ec05ea12-2ec4-4bdf-8e43-79c9b71c426c","command_id":"346e0478-bded-89d6-aaa0-5a1edddc0f01","timestamp":"2027-01-01T08:41:06.330773+00:00","delivery_id":1,"place":"depot 10"}','ec05ea12-2ec4-4bdf-8e43-79c9b71c426c','faab4020-5353-4b2b-8ca9-0daebaacb4dc',1798792866,'{"causation-id": "346e0478-bded-89d6-aaa0-5a1edddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(6,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"d5659344-32d5-4f8e-86f5-b2ea3bff3616","command_id":"3db6e9a3-544c-8414-a78f-5210dddc0f01","timestamp":"2027-01-01T08:41:06.331571+00:00","delivery_id":1,"place":"van 10"}','d5659344-32d5-4f8e-86f5-b2ea3bff3616','faab4020-5353-4b2b-8ca9-0daebaacb4dc',1798792866,'{"causation-id": "3db6e9a3-544c-8414-a78f-5210dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(7,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"f4eace41-947e-4a0d-9791-c02d0d3d0227","command_id":"fd2ef834-fdf2-80b1-a1e5-9d9bdddc0f01","timestamp":"2027-01-01T08:41:06.331967+00:00","delivery_id":1,"place":"van 10"}','f4eace41-947e-4a0d-9791-c02d0d3d0227','faab4020-5353-4b2b-8ca9-0daebaacb4dc',1798792866,'{"causation-id": "fd2ef834-fdf2-80b1-a1e5-9d9bdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}');
INSERT INTO "outbox" VALUES(8,'t0123456789',NULL,'ea6f99f7f9784982b005c4a35d854785','timer.Started','{"event_id":"1a599e47-34a9-4b26-a798-c84cd1d7af87","command_id":"29ceb4ae-e6ee-4f93-ab87-e0fca5044501","timestamp":"2027-01-01T08:41:06.740920+00:00","timer_id":"ea6f99f7-f978-4982-b005-c4a35d854785"}','1a599e47-34a9-4b26-a798-c84cd1d7af87','29ceb4ae-e6ee-4f93-ab87-e0fca5044501',1798792866,'{"causation-id": "29ceb4ae-e6ee-4f93-ab87-e0fca5044501", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "ea6f99f7-f978-4982-b005-c4a35d854785", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(9,'t0123456789',NULL,'7266d89746a14029bc81f4db0ad7c082','timer.Started','{"event_id":"ae57dce0-825e-4e12-a2dd-be1fcd78451a","command_id":"5966167f-137b-4a0e-8277-8b7fc8559fef","timestamp":"2027-01-01T08:41:06.749949+00:00","timer_id":"7266d897-46a1-4029-bc81-f4db0ad7c082"}','ae57dce0-825e-4e12-a2dd-be1fcd78451a','5966167f-137b-4a0e-8277-8b7fc8559fef',1798792866,'{"causation-id": "5966167f-137b-4a0e-8277-8b7fc8559fef", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "7266d897-46a1-4029-bc81-f4db0ad7c082", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(10,'t0123456789',NULL,'307a0b575d118c808a34e0df53c05070','booking.Booked','{"event_id":"c0d2cccc-c1b2-4a90-aac6-e1756ef338df","command_id":"f25e00de-f59d-4b65-a23b-1d58bcba9b80","timestamp":"2027-01-01T08:41:06.759070+00:00","booking_id":2}','c0d2cccc-c1b2-4a90-aac6-e1756ef338df','f25e00de-f59d-4b65-a23b-1d58bcba9b80',1798792866,'{"causation-id": "f25e00de-f59d-4b65-a23b-1d58bcba9b80", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(11,'t0123456789',NULL,'11bafb64a57781c086b6662710056dd5','booking.Booked','{"event_id":"62c8ec12-de23-499c-b895-40ea1d646bed","command_id":"e5f9def9-13f8-49bc-abe9-6d003ef64a73","timestamp":"2027-01-01T08:41:06.779974+00:00","booking_id":3}','62c8ec12-de23-499c-b895-40ea1d646bed','e5f9def9-13f8-49bc-abe9-6d003ef64a73',1798792866,'{"causation-id": "e5f9def9-13f8-49bc-abe9-6d003ef64a73", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(12,'t0123456789',NULL,'665ec776a79d8058932fc4417de4c9b7','booking.Booked','{"event_id":"3b2b00b7-3abc-4231-9af1-86374b24d654","command_id":"0f8d2ffe-204a-4d1f-bd59-05e26d0d8760","timestamp":"2027-01-01T08:41:06.799157+00:00","booking_id":4}','3b2b00b7-3abc-4231-9af1-86374b24d654','0f8d2ffe-204a-4d1f-bd59-05e26d0d8760',1798792866,'{"causation-id": "0f8d2ffe-204a-4d1f-bd59-05e26d0d8760", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(13,'t0123456789',NULL,'3c6e7484ab2e89f09c6251852512e47f','booking.Booked','{"event_id":"9b771553-8503-43d2-a3f4-6edc2b621512","command_id":"b94c09d0-310c-4536-a5ac-db4f78701f9a","timestamp":"2027-01-01T08:41:06.817427+00:00","booking_id":5}','9b771553-8503-43d2-a3f4-6edc2b621512','b94c09d0-310c-4536-a5ac-db4f78701f9a',1798792866,'{"causation-id": "b94c09d0-310c-4536-a5ac-db4f78701f9a", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(14,'t0123456789',NULL,'d200f522742b8dc78eb3447774a5475c','booking.Booked','{"event_id":"0e63f896-bb63-4abf-82ed-e57fe6f6b7a5","command_id":"2b89ef49-a649-433d-a56c-449325cb67d9","timestamp":"2027-01-01T08:41:06.844055+00:00","booking_id":6}','0e63f896-bb63-4abf-82ed-e57fe6f6b7a5','2b89ef49-a649-433d-a56c-449325cb67d9',1798792866,'{"causation-id": "2b89ef49-a649-433d-a56c-449325cb67d9", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "6", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(15,'t0123456789',NULL,'f2ccc6fa5f0584209533749c89c8a0be','delivery.Moved','{"event_id":"63f6ceb7-5977-4288-9d4b-b1e19e171fab","command_id":"4003c11c-885e-887d-be65-0691dddc0f01","timestamp":"2027-01-01T08:41:12.912196+00:00","delivery_id":1835395200,"place":"planned"}','63f6ceb7-5977-4288-9d4b-b1e19e171fab','645245f7-085e-8dd1-9ed7-f906dddc0f01',1798792872,'{"causation-id": "4003c11c-885e-887d-be65-0691dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-01 08:40:55.769004');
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
INSERT INTO "processes" VALUES('d1e788fc9acf41f79a63dc9e91478b24','t0123456789','consumer','consumer','vm',12732,'0.7.0+g3563cb7dd','2027-01-01 08:40:59.657894','2027-01-01 08:41:13.032843',0,0,0.0732630565221451,5.65411629623420286527e-01,'[["active", 12.861310368000204, 2.186800020353985e-05]]',NULL,1,NULL,1,'t0123456789.commands.lock1','tests unknown','{"refused_bindings": null, "arrivals": [{"exchange": "carrier.511c18a77b434bf09053c23dfa966dce", "name": "parcel.Scanned", "versions": [1], "subscribed_version_at": 1798792868.283213, "other_version_at": null}], "unmatched": []}',NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('15aa760217c44129a9f5088d06f8d4e9','t0123456789','tasks','tasks','vm',12812,'0.7.0+g3563cb7dd','2027-01-01 08:41:05.678627','2027-01-01 08:41:06.625424',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.1, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": 1798792865.962862}, "task.Charge:give-up": {"succeeded": 0.0, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": null}}');
INSERT INTO "processes" VALUES('1db0acf719fd45babb54593f6ee56c5d','t0123456789','tasks','tasks','vm',12824,'0.7.0+g3563cb7dd','2027-01-01 08:41:16.222923','2027-01-01 08:41:16.222923',0,0,0.0,0.0,'[]',NULL,0,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.0, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": null}, "task.Charge:give-up": {"succeeded": 0.0, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": null}}');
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
INSERT INTO "retries" VALUES(8,'t0123456789','2027-01-01 09:41:06.739658',X'7B22636F6D6D616E645F6964223A2264646565356232362D343336382D386236662D383733322D353865346464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A30362E3734303835382B30303A3030222C2274696D65725F6964223A2265613666393966372D663937382D343938322D623030352D633461333564383534373835222C227365636F6E6473223A333630302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "ddee5b26-4368-8b6f-8732-58e4dddc0f01", "correlation_id": "29ceb4ae-e6ee-4f93-ab87-e0fca5044501", "headers": {"retry-cause": "29ceb4ae-e6ee-4f93-ab87-e0fca5044501", "schema-version": 1, "retry-internal": 1, "retry-defaults": "[\"seconds\",\"times\",\"fee\"]", "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','ddee5b2643688b6f873258e4dddc0f01',1,0,NULL,'date',NULL,1798796466739658,0,NULL,'ea6f99f7f9784982b005c4a35d854785',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(9,'t0123456789','2126-12-08 08:41:06.748893',X'7B22636F6D6D616E645F6964223A2264393164326630612D666436322D386366382D616163362D323639396464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A30362E3734393839322B30303A3030222C2274696D65725F6964223A2237323636643839372D343661312D343032392D626338312D663464623061643763303832222C227365636F6E6473223A333135333630303030302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "d91d2f0a-fd62-8cf8-aac6-2699dddc0f01", "correlation_id": "5966167f-137b-4a0e-8277-8b7fc8559fef", "headers": {"retry-cause": "5966167f-137b-4a0e-8277-8b7fc8559fef", "schema-version": 1, "retry-internal": 1, "retry-defaults": "[\"seconds\",\"times\",\"fee\"]", "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','d91d2f0afd628cf8aac62699dddc0f01',1,0,NULL,'date',NULL,4952392866748893,0,NULL,'7266d89746a14029bc81f4db0ad7c082',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(10,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2234633739363538312D663333632D386335312D616465322D653830616464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A30362E3735393031342B30303A3030222C22626F6F6B696E675F6964223A322C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "4c796581-f33c-8c51-ade2-e80adddc0f01", "correlation_id": "f25e00de-f59d-4b65-a23b-1d58bcba9b80", "headers": {"retry-cause": "f25e00de-f59d-4b65-a23b-1d58bcba9b80", "schema-version": 1, "retry-internal": 1, "retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-01T08:41:16.349+00:00", "retry-last": 0}}','4c796581f33c8c51ade2e80adddc0f01',2,0,'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:47 in charge)','task',NULL,1798792866757967,0,NULL,NULL,'task.Charge','2027-01-01 09:55:57.024156',NULL,'2027-01-01 08:41:16.327490');
INSERT INTO "retries" VALUES(13,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2263626238666365332D653330612D386635352D613061322D376361656464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A30362E3831373334302B30303A3030222C22626F6F6B696E675F6964223A352C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "cbb8fce3-e30a-8f55-a0a2-7caedddc0f01", "correlation_id": "b94c09d0-310c-4536-a5ac-db4f78701f9a", "headers": {"retry-cause": "b94c09d0-310c-4536-a5ac-db4f78701f9a", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','cbb8fce3e30a8f55a0a27caedddc0f01',1,0,NULL,'task',NULL,1798792866816181,1,NULL,NULL,'task.Charge','2027-01-01 08:43:46.396009','4fc719ca963e4293b17ee8c3170ca836','2027-01-01 08:41:16.396286');
INSERT INTO "retries" VALUES(14,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2263646635373932372D303165612D383132352D383235392D336434346464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A30362E3834343030322B30303A3030222C22626F6F6B696E675F6964223A362C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "cdf57927-01ea-8125-8259-3d44dddc0f01", "correlation_id": "2b89ef49-a649-433d-a56c-449325cb67d9", "headers": {"retry-cause": "2b89ef49-a649-433d-a56c-449325cb67d9", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','cdf5792701ea812582593d44dddc0f01',1,0,NULL,'task',NULL,1798792866842896,0,NULL,NULL,'task.Charge','2027-01-01 08:41:06.842896',NULL,NULL);
INSERT INTO "retries" VALUES(16,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2237333539643032352D636233632D383932612D616266322D613735326464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A31322E3837393734302B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A317D','{"type": "task.Charge", "message_id": "7359d025-cb3c-892a-abf2-a752dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','7359d025cb3c892aabf2a752dddc0f01',1,0,NULL,'task',NULL,1798792872878664,0,NULL,NULL,'task.Charge','2027-01-01 08:41:12.878664',NULL,NULL);
INSERT INTO "retries" VALUES(17,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2239356639313463312D363065362D383537612D626135612D643939376464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A31322E3837393735372B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A327D','{"type": "task.Charge", "message_id": "95f914c1-60e6-857a-ba5a-d997dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','95f914c160e6857aba5ad997dddc0f01',1,0,NULL,'task',NULL,1798792872878664,0,NULL,NULL,'task.Charge','2027-01-01 08:41:12.878664',NULL,NULL);
INSERT INTO "retries" VALUES(18,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2234656632373737392D303365382D386362612D613332662D383931376464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A31322E3837393736362B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A337D','{"type": "task.Charge", "message_id": "4ef27779-03e8-8cba-a32f-8917dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','4ef2777903e88cbaa32f8917dddc0f01',1,0,NULL,'task',NULL,1798792872878664,0,NULL,NULL,'task.Charge','2027-01-01 08:41:12.878664',NULL,NULL);
INSERT INTO "retries" VALUES(19,'t0123456789','2027-01-01 08:41:16.366144',X'7B22636F6D6D616E645F6964223A2235333934346261342D646338312D383964342D383263312D353962306464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A31362E3336303933302B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A226465706F74203130227D','{"type": "delivery.RecordScan", "message_id": "53944ba4-dc81-89d4-82c1-59b0dddc0f01", "correlation_id": "e5f9def9-13f8-49bc-abe9-6d003ef64a73", "headers": {"retry-cause": "55f13746-b066-8a3d-8338-c1c0dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','53944ba4dc8189d482c159b0dddc0f01',1,0,NULL,'date',NULL,1798792876366144,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(20,'t0123456789','2027-01-01 08:41:16.366144',X'7B22636F6D6D616E645F6964223A2235323132363730362D613834372D386461392D613564612D613835326464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A31362E3336303935302B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "52126706-a847-8da9-a5da-a852dddc0f01", "correlation_id": "e5f9def9-13f8-49bc-abe9-6d003ef64a73", "headers": {"retry-cause": "55f13746-b066-8a3d-8338-c1c0dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','52126706a8478da9a5daa852dddc0f01',1,0,NULL,'date',NULL,1798792876366144,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(21,'t0123456789','2027-01-01 08:41:16.366144',X'7B22636F6D6D616E645F6964223A2234646231313864352D356239652D386532632D623961632D313232326464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A31362E3336303936312B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "4db118d5-5b9e-8e2c-b9ac-1222dddc0f01", "correlation_id": "e5f9def9-13f8-49bc-abe9-6d003ef64a73", "headers": {"retry-cause": "55f13746-b066-8a3d-8338-c1c0dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','4db118d55b9e8e2cb9ac1222dddc0f01',1,0,NULL,'date',NULL,1798792876366144,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(22,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2233386263333238322D353366302D383436612D393133642D666361616464646330663031222C2274696D657374616D70223A22323032372D30312D30315430383A34313A30362E3739393130362B30303A3030222C22626F6F6B696E675F6964223A342C22616D6F756E74223A31307D','{"type": "task.Charge:give-up", "message_id": "38bc3282-53f0-846a-913d-fcaadddc0f01", "correlation_id": "0f8d2ffe-204a-4d1f-bd59-05e26d0d8760", "headers": {"schema-version": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-cause": "c0a169fc-62f7-86a3-8b0a-9daedddc0f01", "retry-internal": 1, "retry-reason": "card-refused: The provider has refused the card."}}','38bc328253f0846a913dfcaadddc0f01',1,0,NULL,'task',NULL,1798792876385780,0,NULL,NULL,'task.Charge:give-up','2027-01-01 08:41:16.385780',NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','booking.Book',1,'(says no name)','2027-01-01 08:41:04.737300','2027-01-01 08:41:09.793363',6);
INSERT INTO "senders" VALUES('t0123456789','timer.Start',1,'(says no name)','2027-01-01 08:41:04.737300','2027-01-01 08:41:09.793363',3);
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
INSERT INTO "task_pauses" VALUES('t0123456789','task.Charge','2027-01-01 08:41:19.594484',NULL);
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
INSERT INTO "timers" VALUES('c8a241a3d78a47d1a0e5c3d70ee6bd37',1,2);
INSERT INTO "timers" VALUES('ea6f99f7f9784982b005c4a35d854785',0,1);
INSERT INTO "timers" VALUES('7266d89746a14029bc81f4db0ad7c082',0,1);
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
INSERT INTO "sqlite_sequence" VALUES('audit',8);
INSERT INTO "sqlite_sequence" VALUES('retries',22);
INSERT INTO "sqlite_sequence" VALUES('outbox',15);
INSERT INTO "sqlite_sequence" VALUES('dead_letters',2);
COMMIT;
