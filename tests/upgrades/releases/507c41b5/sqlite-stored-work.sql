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
INSERT INTO "audit" VALUES(1,'t0123456789','2027-01-03 07:49:59.609982','root','migrate','{"from": [], "to": ["c032"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2027-01-03 07:50:10.754286','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2027-01-03 07:50:49.237700','root','waiting now','{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2027-01-03 07:51:08.821798','root','pause','{"type": "task.Charge"}','root');
INSERT INTO "audit" VALUES(5,'t0123456789','2027-01-03 07:51:21.158052','root','read','{"page": "waiting list", "commands": ["2adaf823-9149-80f0-929b-9c63dddc0f01"]}','root');
INSERT INTO "audit" VALUES(6,'t0123456789','2027-01-03 07:51:34.250563','root','read','{"page": "history", "aggregate": "1", "aggregate_type": "booking"}','root');
INSERT INTO "audit" VALUES(7,'t0123456789','2027-01-03 07:51:44.763285','root','read','{"page": "history", "aggregate": "4", "aggregate_type": "booking"}','root');
INSERT INTO "audit" VALUES(8,'t0123456789','2027-01-03 07:51:53.366351','root','read','{"page": "history", "aggregate": "0", "aggregate_type": "delivery"}','root');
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','failed','The event cannot be translated: ValueError: The code has not been corrected yet.','bc5e53260f17841aa996b526dddc0f01','parcel.Scanned','{}','Traceback (most recent call last):
  File "worker/processing/translation.py", line 145, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 75, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
','[]',X'7B2270617263656C223A20302C2022706C616365223A202241746C616E746973227D',34,'{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.d5781a41e15148d1b4383d5f7fc8f0c1", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}','2027-01-03 07:50:35.816154','7a4eb93ea064');
INSERT INTO "dead_letters" VALUES(2,'t0123456789','rejected','card-refused: The provider has refused the card.','1dda7306dbef81cd82e119b3dddc0f01','task.Charge','{}','Traceback (most recent call last):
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
','["2027-01-03T07:50:58.631+00:00"]',X'7B22636F6D6D616E645F6964223A2231646461373330362D646265662D383163642D383265312D313962336464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A33362E3034353532362B30303A3030222C22626F6F6B696E675F6964223A342C22616D6F756E74223A31307D',127,'{"type": "task.Charge", "message_id": "1dda7306-dbef-81cd-82e1-19b3dddc0f01", "correlation_id": "2e21b63b-d595-464d-998a-595619925add", "headers": {"retry-cause": "2e21b63b-d595-464d-998a-595619925add", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-given-up": 1}}','2027-01-03 07:50:58.632236','99c151381781');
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
INSERT INTO "inbox" VALUES('t0123456789','645245f7085e8dd19ed7f906dddc0f01','1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"97c32dff-54ce-48ad-88ae-8ef2b09775fe\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2027-01-03T07:50:49.403794+00:00\",\"command_type\":\"RunSchedule\"}", "message_id": "97c32dff-54ce-48ad-88ae-8ef2b09775fe", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1798962649, "headers": {"causation-id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1}, "events": [], "follow_up_ids": ["f1778295-9521-8caa-bf78-71b3dddc0f01", "7e38fa75-27b4-8183-ab3f-93cedddc0f01", "8fa1bbf2-2fcd-8eb8-81ee-7471dddc0f01", "4685f2d9-b189-875e-a7f6-ddfddddc0f01"], "schedule": "fees-0", "planned_at": "2028-02-29T00:00:00+00:00"}','2027-01-03 07:50:49.404275','RunSchedule',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','7f43febec132850f8f368d4cdddc0f01','68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912','retrying',1,NULL,'2027-01-03 07:50:23.891871','RunSchedule',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','06d24de8be6d48529e682598359ad6be','a587bde6a88bf2eec062013c87bed1657391a904bfe5e931a2f639a763faa021','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"4e716c30-78d8-40cb-8806-92e37732630a\",\"command_id\":\"06d24de8-be6d-4852-9e68-2598359ad6be\",\"timestamp\":\"2027-01-03T07:50:26.754028+00:00\",\"timer_id\":\"22207d4e-62dd-4e0c-8a95-f7ffb48c71c6\"}", "message_id": "4e716c30-78d8-40cb-8806-92e37732630a", "correlation_id": "06d24de8-be6d-4852-9e68-2598359ad6be", "timestamp": 1798962626, "headers": {"causation-id": "06d24de8-be6d-4852-9e68-2598359ad6be", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "22207d4e-62dd-4e0c-8a95-f7ffb48c71c6", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:50:26.795157','timer.Start','timer','22207d4e-62dd-4e0c-8a95-f7ffb48c71c6');
INSERT INTO "inbox" VALUES('t0123456789','872da6c0a25d852db3a466cfdddc0f01','e0bbf3adfab09e1e9d9f859e372215483bd0b9ffa57eab6789554f552ce42a59','applied',1,'{"type": "timer.Rung", "body": "{\"event_id\":\"3d67dc85-5328-4c50-96ab-27c5e5a18b18\",\"command_id\":\"872da6c0-a25d-852d-b3a4-66cfdddc0f01\",\"timestamp\":\"2027-01-03T07:50:26.919462+00:00\",\"timer_id\":\"22207d4e-62dd-4e0c-8a95-f7ffb48c71c6\",\"remaining\":0}", "message_id": "3d67dc85-5328-4c50-96ab-27c5e5a18b18", "correlation_id": "06d24de8-be6d-4852-9e68-2598359ad6be", "timestamp": 1798962626, "headers": {"causation-id": "872da6c0-a25d-852d-b3a4-66cfdddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "22207d4e-62dd-4e0c-8a95-f7ffb48c71c6", "aggregate-version": 2, "new-version": 2}, "events": [], "cause_id": "06d24de8-be6d-4852-9e68-2598359ad6be"}','2027-01-03 07:50:26.939392','timer.Ring','timer','22207d4e-62dd-4e0c-8a95-f7ffb48c71c6');
INSERT INTO "inbox" VALUES('t0123456789','9f90e3accc7f8db5ad6de79ddddc0f01','282d14576f93cbf3ede3dab2c8a9f9a7c62bc9546e1e37610c00be16c4a9d47c','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"9682fab2-9b96-4136-94cc-a82b755a3ca2\",\"command_id\":\"9f90e3ac-cc7f-8db5-ad6d-e79ddddc0f01\",\"timestamp\":\"2027-01-03T07:50:27.049859+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}", "message_id": "9682fab2-9b96-4136-94cc-a82b755a3ca2", "correlation_id": "Brno", "timestamp": 1798962627, "headers": {"causation-id": "9f90e3ac-cc7f-8db5-ad6d-e79ddddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}, "events": [], "exchange": "carrier.d5781a41e15148d1b4383d5f7fc8f0c1", "routing_key": ""}','2027-01-03 07:50:27.073485','delivery.RecordScan','delivery','0');
INSERT INTO "inbox" VALUES('t0123456789','2776fef98c36820f84b03eb0dddc0f01','5381464a06a3fd6d2cf77393b1ae23a851da4208462ec7de82bdfffe9bf5b5bf','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"5599a746-2fd2-4616-97b0-cb041163240f\",\"command_id\":\"2776fef9-8c36-820f-84b0-3eb0dddc0f01\",\"timestamp\":\"2027-01-03T07:50:34.749199+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "5599a746-2fd2-4616-97b0-cb041163240f", "correlation_id": "e1c34b68-d03d-4b6d-954e-c040e0889d7c", "timestamp": 1798962634, "headers": {"causation-id": "2776fef9-8c36-820f-84b0-3eb0dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "1", "aggregate_type": "booking", "follow_up_ids": ["b1abb620-58ce-8547-a349-b1bfdddc0f01", "0b4e5d21-2422-8f9a-8455-042bdddc0f01", "2e786da9-6551-83f1-87bd-af03dddc0f01"], "cause_id": "e1c34b68-d03d-4b6d-954e-c040e0889d7c"}','2027-01-03 07:50:34.749480','task.Charge','booking','1');
INSERT INTO "inbox" VALUES('t0123456789','e1c34b68d03d4b6d954ec040e0889d7c','da9f6c7269e0ae125638bfcb19a02c5e7e721ccf500b5f4ae8bdbbe66c4b3393','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"b2c719b5-7576-4fcf-9180-386a1e09411f\",\"command_id\":\"e1c34b68-d03d-4b6d-954e-c040e0889d7c\",\"timestamp\":\"2027-01-03T07:50:27.186280+00:00\",\"booking_id\":1}", "message_id": "b2c719b5-7576-4fcf-9180-386a1e09411f", "correlation_id": "e1c34b68-d03d-4b6d-954e-c040e0889d7c", "timestamp": 1798962627, "headers": {"causation-id": "e1c34b68-d03d-4b6d-954e-c040e0889d7c", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:50:27.222400','booking.Book','booking','1');
INSERT INTO "inbox" VALUES('t0123456789','0b4e5d2124228f9a8455042bdddc0f01','1133c2a86a547a72a7d66438ea15c576a06466ff5c831db9d2db27bef0a3c629','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"8e843226-d6c7-4b4e-8c85-bccf939001f2\",\"command_id\":\"0b4e5d21-2422-8f9a-8455-042bdddc0f01\",\"timestamp\":\"2027-01-03T07:50:35.237853+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "8e843226-d6c7-4b4e-8c85-bccf939001f2", "correlation_id": "e1c34b68-d03d-4b6d-954e-c040e0889d7c", "timestamp": 1798962635, "headers": {"causation-id": "0b4e5d21-2422-8f9a-8455-042bdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}, "events": [], "cause_id": "2776fef9-8c36-820f-84b0-3eb0dddc0f01"}','2027-01-03 07:50:35.250577','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','2e786da9655183f187bdaf03dddc0f01','a1b2fcd624bee214ca8ed73f89bff7d043b1f020ef935f308ad1017d0c2a3b70','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"7d3fc7d9-6c2f-448f-a0c1-3781cf5d3149\",\"command_id\":\"2e786da9-6551-83f1-87bd-af03dddc0f01\",\"timestamp\":\"2027-01-03T07:50:35.238226+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "7d3fc7d9-6c2f-448f-a0c1-3781cf5d3149", "correlation_id": "e1c34b68-d03d-4b6d-954e-c040e0889d7c", "timestamp": 1798962635, "headers": {"causation-id": "2e786da9-6551-83f1-87bd-af03dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}, "events": [], "cause_id": "2776fef9-8c36-820f-84b0-3eb0dddc0f01"}','2027-01-03 07:50:35.250577','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','b1abb62058ce8547a349b1bfdddc0f01','432ea13d7d059c654dcc6dbd3274db50454c9b6f1878c04e19a288929663cd4b','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"8584336e-9b43-4932-9e3e-a598c04f7ed0\",\"command_id\":\"b1abb620-58ce-8547-a349-b1bfdddc0f01\",\"timestamp\":\"2027-01-03T07:50:35.222907+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}", "message_id": "8584336e-9b43-4932-9e3e-a598c04f7ed0", "correlation_id": "e1c34b68-d03d-4b6d-954e-c040e0889d7c", "timestamp": 1798962635, "headers": {"causation-id": "b1abb620-58ce-8547-a349-b1bfdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "events": [], "cause_id": "2776fef9-8c36-820f-84b0-3eb0dddc0f01"}','2027-01-03 07:50:35.250577','delivery.RecordScan','delivery','1');
INSERT INTO "inbox" VALUES('t0123456789','bc5e53260f17841aa996b526dddc0f01','33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"85c40835-90a8-45af-880d-be56ed02948a\",\"command_id\":\"bc5e5326-0f17-841a-a996-b526dddc0f01\",\"timestamp\":\"2027-01-03T07:50:35.816691+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}", "message_id": "85c40835-90a8-45af-880d-be56ed02948a", "correlation_id": "bc5e5326-0f17-841a-a996-b526dddc0f01", "timestamp": 1798962635, "headers": {"causation-id": "bc5e5326-0f17-841a-a996-b526dddc0f01", "schema-version": 1}, "events": [], "error": "The event cannot be translated: ValueError: The code has not been corrected yet.", "exchange": "carrier.d5781a41e15148d1b4383d5f7fc8f0c1", "routing_key": ""}','2027-01-03 07:50:35.817196','parcel.Scanned',NULL,NULL);
INSERT INTO "inbox" VALUES('t0123456789','b7a7c83d7d0b437cb10f264e32ce0629','69488d7ab2a0af8fc09276e564bf0d380c4f7d7e39083a94ac3d643ce65d3b23','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"f6ee8985-97cc-4a0f-9fff-a2cedd92310b\",\"command_id\":\"b7a7c83d-7d0b-437c-b10f-264e32ce0629\",\"timestamp\":\"2027-01-03T07:50:35.876203+00:00\",\"timer_id\":\"89320b3a-05c8-4ec1-b748-ed0cc9a8e5f7\"}", "message_id": "f6ee8985-97cc-4a0f-9fff-a2cedd92310b", "correlation_id": "b7a7c83d-7d0b-437c-b10f-264e32ce0629", "timestamp": 1798962635, "headers": {"causation-id": "b7a7c83d-7d0b-437c-b10f-264e32ce0629", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "89320b3a-05c8-4ec1-b748-ed0cc9a8e5f7", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:50:35.880746','timer.Start','timer','89320b3a-05c8-4ec1-b748-ed0cc9a8e5f7');
INSERT INTO "inbox" VALUES('t0123456789','c6a9c8ce27e68dbaa7ccd85edddc0f01','e8f437de294a6761f7cdf5192f560fbaba335ff22012d61154384dab3d32dc3c','retrying',1,NULL,'2027-01-03 07:50:35.880746','timer.Ring','timer','89320b3a-05c8-4ec1-b748-ed0cc9a8e5f7');
INSERT INTO "inbox" VALUES('t0123456789','0e190c62b7d08d17a1bf9560dddc0f01','3913d820de0774fd3369a0b8972c6e732756a0b6919cea9bd09f88bf54cfe865','retrying',1,NULL,'2027-01-03 07:50:35.948454','timer.Ring','timer','5c374ab2-8fdd-439f-a2a2-e89d60a9f94c');
INSERT INTO "inbox" VALUES('t0123456789','2adaf823914980f0929b9c63dddc0f01','6f113b5b144869db5095656f8c805580598eb5cad3390f84574bf2ba1637f43e','retrying',2,NULL,'2027-01-03 07:50:58.541050','task.Charge','booking','2');
INSERT INTO "inbox" VALUES('t0123456789','e8a76ebd3b6d484d9d86e257e7c1d491','7d6d77cd73508151ae922ca91300a39b78b6bcdecaccbd63cb35fdee0bcef5ef','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"f0a3e6a2-1b80-449e-a8d9-4e56d2175c36\",\"command_id\":\"e8a76ebd-3b6d-484d-9d86-e257e7c1d491\",\"timestamp\":\"2027-01-03T07:50:35.917161+00:00\",\"timer_id\":\"5c374ab2-8fdd-439f-a2a2-e89d60a9f94c\"}", "message_id": "f0a3e6a2-1b80-449e-a8d9-4e56d2175c36", "correlation_id": "e8a76ebd-3b6d-484d-9d86-e257e7c1d491", "timestamp": 1798962635, "headers": {"causation-id": "e8a76ebd-3b6d-484d-9d86-e257e7c1d491", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "5c374ab2-8fdd-439f-a2a2-e89d60a9f94c", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:50:35.948454','timer.Start','timer','5c374ab2-8fdd-439f-a2a2-e89d60a9f94c');
INSERT INTO "inbox" VALUES('t0123456789','ea8375df16ef4d8b89502d9fe956d0cb','729509e81f83a31f66411616349733eae68abab2a306ded2c53826b86782672f','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"2b7249d8-6628-4a8b-97ed-cdea84374675\",\"command_id\":\"ea8375df-16ef-4d8b-8950-2d9fe956d0cb\",\"timestamp\":\"2027-01-03T07:50:35.932373+00:00\",\"booking_id\":2}", "message_id": "2b7249d8-6628-4a8b-97ed-cdea84374675", "correlation_id": "ea8375df-16ef-4d8b-8950-2d9fe956d0cb", "timestamp": 1798962635, "headers": {"causation-id": "ea8375df-16ef-4d8b-8950-2d9fe956d0cb", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:50:35.948454','booking.Book','booking','2');
INSERT INTO "inbox" VALUES('t0123456789','368fe8dd9ac34de9b15397cb710f9329','e73357078bab127a674ae5f6502e1070b4fc5add611c0dba8a7284ac5a6e8d5b','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"b2a6a1f8-322c-4ebf-b2cb-e5b56893d879\",\"command_id\":\"368fe8dd-9ac3-4de9-b153-97cb710f9329\",\"timestamp\":\"2027-01-03T07:50:35.994179+00:00\",\"booking_id\":3}", "message_id": "b2a6a1f8-322c-4ebf-b2cb-e5b56893d879", "correlation_id": "368fe8dd-9ac3-4de9-b153-97cb710f9329", "timestamp": 1798962635, "headers": {"causation-id": "368fe8dd-9ac3-4de9-b153-97cb710f9329", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:50:36.004251','booking.Book','booking','3');
INSERT INTO "inbox" VALUES('t0123456789','6a84e25f72b681458705a2c2dddc0f01','26fe1ca023d07b6098c1a07afc597a26a37d624666a2c46b70b86fe1b021010d','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"4fd4af6d-079f-4a79-b91d-5b88a3f53b4e\",\"command_id\":\"6a84e25f-72b6-8145-8705-a2c2dddc0f01\",\"timestamp\":\"2027-01-03T07:50:58.579561+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "4fd4af6d-079f-4a79-b91d-5b88a3f53b4e", "correlation_id": "368fe8dd-9ac3-4de9-b153-97cb710f9329", "timestamp": 1798962658, "headers": {"causation-id": "6a84e25f-72b6-8145-8705-a2c2dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "3", "aggregate_type": "booking", "follow_up_ids": ["e11cbad5-ae9d-8d72-ae3d-123edddc0f01", "71872fc3-e2f6-8534-b963-db6fdddc0f01", "07d09d4d-1241-8629-ac6a-d34edddc0f01"], "cause_id": "368fe8dd-9ac3-4de9-b153-97cb710f9329"}','2027-01-03 07:50:58.579788','task.Charge','booking','3');
INSERT INTO "inbox" VALUES('t0123456789','1dda7306dbef81cd82e119b3dddc0f01','ec88d5c9d56b0d30169689607c5f7403030478342efeb89a5a01804084ef3571','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"2c9f79b9-327a-4f3a-92d1-4b7c13c30eef\",\"command_id\":\"1dda7306-dbef-81cd-82e1-19b3dddc0f01\",\"timestamp\":\"2027-01-03T07:50:58.632677+00:00\",\"command_type\":\"task.Charge\",\"code\":\"rejected\",\"reason\":\"card-refused: The provider has refused the card.\"}", "message_id": "2c9f79b9-327a-4f3a-92d1-4b7c13c30eef", "correlation_id": "2e21b63b-d595-464d-998a-595619925add", "timestamp": 1798962658, "headers": {"causation-id": "1dda7306-dbef-81cd-82e1-19b3dddc0f01", "schema-version": 1}, "events": [], "aggregate_id": "4", "aggregate_type": "booking", "error": "card-refused: The provider has refused the card.", "failed_at": ["2027-01-03T07:50:58.631+00:00"], "cause_id": "2e21b63b-d595-464d-998a-595619925add"}','2027-01-03 07:50:58.632928','task.Charge','booking','4');
INSERT INTO "inbox" VALUES('t0123456789','2e21b63bd595464d998a595619925add','abc9310955398473f929207626ea422bf07042f10165015714ed7056ae555c51','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"db168773-6675-4f38-9456-d7f5adda0176\",\"command_id\":\"2e21b63b-d595-464d-998a-595619925add\",\"timestamp\":\"2027-01-03T07:50:36.045580+00:00\",\"booking_id\":4}", "message_id": "db168773-6675-4f38-9456-d7f5adda0176", "correlation_id": "2e21b63b-d595-464d-998a-595619925add", "timestamp": 1798962636, "headers": {"causation-id": "2e21b63b-d595-464d-998a-595619925add", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:50:36.049924','booking.Book','booking','4');
INSERT INTO "inbox" VALUES('t0123456789','0a10259810ef48a698ce8ffeb9b57f90','ea2e342a95790f6042f6f92b1f91ccd758f0cdcfa6234bafae06e510433be2b1','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"10f5e7a1-e7e8-4de4-8db7-690f30e09dc2\",\"command_id\":\"0a102598-10ef-48a6-98ce-8ffeb9b57f90\",\"timestamp\":\"2027-01-03T07:50:36.096970+00:00\",\"booking_id\":5}", "message_id": "10f5e7a1-e7e8-4de4-8db7-690f30e09dc2", "correlation_id": "0a102598-10ef-48a6-98ce-8ffeb9b57f90", "timestamp": 1798962636, "headers": {"causation-id": "0a102598-10ef-48a6-98ce-8ffeb9b57f90", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:50:36.107164','booking.Book','booking','5');
INSERT INTO "inbox" VALUES('t0123456789','a8c3606080a58e64b97b101fdddc0f01','8a3bfe771377c2e3a27e54dcc578991bdf4191322f8c15c830fe35c8e7ff2e89','retrying',1,NULL,'2027-01-03 07:50:36.107164','task.Charge','booking','5');
INSERT INTO "inbox" VALUES('t0123456789','3db23c97d6c544e295b319cf154aeef8','45e66d30f174b984887174033b184b8ba0bda8d96c7b02e9a28e2b46841b0805','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"482308ff-5438-468b-a6ac-4ce91b09d496\",\"command_id\":\"3db23c97-d6c5-44e2-95b3-19cf154aeef8\",\"timestamp\":\"2027-01-03T07:50:36.153585+00:00\",\"booking_id\":6}", "message_id": "482308ff-5438-468b-a6ac-4ce91b09d496", "correlation_id": "3db23c97-d6c5-44e2-95b3-19cf154aeef8", "timestamp": 1798962636, "headers": {"causation-id": "3db23c97-d6c5-44e2-95b3-19cf154aeef8", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "6", "aggregate-version": 1, "new-version": 1}, "events": []}','2027-01-03 07:50:36.163330','booking.Book','booking','6');
INSERT INTO "inbox" VALUES('t0123456789','ec529a4f06c6866cb581ee6fdddc0f01','a76abbcbeb5118b52aee51c6bed683d62e4483b5fb02944eb74afa91d6f4b4ed','retrying',1,NULL,'2027-01-03 07:50:36.163330','task.Charge','booking','6');
INSERT INTO "inbox" VALUES('t0123456789','4685f2d9b189875ea7f6ddfddddc0f01','3d5550757e101235749e95591e7950e721279fe3eb5357f3198db405f28e780d','retrying',1,NULL,'2027-01-03 07:50:49.404275','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','7e38fa7527b48183ab3f93cedddc0f01','df537e77f9db938dee4cecbf48ae0a1e78a14b9ec679b9bd2bfdd84585dbcbf7','retrying',1,NULL,'2027-01-03 07:50:49.404275','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','8fa1bbf22fcd8eb881ee7471dddc0f01','bc77b7392ceea5be124fc7a9090da45af9cad58fffbf8fb426fcd25dafcb1b1c','retrying',1,NULL,'2027-01-03 07:50:49.404275','task.Charge','booking','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','f177829595218caabf7871b3dddc0f01','06f7b097601e6ecdf608ad82b84baecc208548cee737fb726d1dc8b9a09e1823','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"c8409dfe-a113-4065-8826-4a71b0345bee\",\"command_id\":\"f1778295-9521-8caa-bf78-71b3dddc0f01\",\"timestamp\":\"2027-01-03T07:50:49.463151+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}", "message_id": "c8409dfe-a113-4065-8826-4a71b0345bee", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1798962649, "headers": {"causation-id": "f1778295-9521-8caa-bf78-71b3dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}, "events": [], "cause_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01"}','2027-01-03 07:50:49.464371','delivery.RecordScan','delivery','1835395200');
INSERT INTO "inbox" VALUES('t0123456789','07d09d4d12418629ac6ad34edddc0f01','f6d53ad3cfde5773b459831d8e989e32469badd32eb1d23446fae6dcbf8bc95d','retrying',1,NULL,'2027-01-03 07:50:58.579788','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','71872fc3e2f68534b963db6fdddc0f01','3d0266e8a24af1febadf384bc343b93d90af0516d929cc8b7ba1829306ec154c','retrying',1,NULL,'2027-01-03 07:50:58.579788','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','e11cbad5ae9d8d72ae3d123edddc0f01','43f807e00c13d5742ea2079a918914ed3977508f744ccc91d54b888837a46e3b','retrying',1,NULL,'2027-01-03 07:50:58.579788','delivery.RecordScan','delivery','3');
INSERT INTO "inbox" VALUES('t0123456789','3ec50e6d11288f0c88528205dddc0f01','9e77cd4bf71a09358c9191e3a05e8bd629bf520d5a860f9619b919cfcd00b2e3','retrying',1,NULL,'2027-01-03 07:50:58.632928','task.Charge:give-up','booking','4');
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
INSERT INTO "outbox" VALUES(1,'t0123456789',NULL,'22207d4e62dd4e0c8a95f7ffb48c71c6','timer.Started','{"event_id":"4e716c30-78d8-40cb-8806-92e37732630a","command_id":"06d24de8-be6d-4852-9e68-2598359ad6be","timestamp":"2027-01-03T07:50:26.754028+00:00","timer_id":"22207d4e-62dd-4e0c-8a95-f7ffb48c71c6"}','4e716c30-78d8-40cb-8806-92e37732630a','06d24de8-be6d-4852-9e68-2598359ad6be',1798962626,'{"causation-id": "06d24de8-be6d-4852-9e68-2598359ad6be", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "22207d4e-62dd-4e0c-8a95-f7ffb48c71c6", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(2,'t0123456789',NULL,'22207d4e62dd4e0c8a95f7ffb48c71c6','timer.Rung','{"event_id":"3d67dc85-5328-4c50-96ab-27c5e5a18b18","command_id":"872da6c0-a25d-852d-b3a4-66cfdddc0f01","timestamp":"2027-01-03T07:50:26.919462+00:00","timer_id":"22207d4e-62dd-4e0c-8a95-f7ffb48c71c6","remaining":0}','3d67dc85-5328-4c50-96ab-27c5e5a18b18','06d24de8-be6d-4852-9e68-2598359ad6be',1798962626,'{"causation-id": "872da6c0-a25d-852d-b3a4-66cfdddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "22207d4e-62dd-4e0c-8a95-f7ffb48c71c6", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(3,'t0123456789',NULL,'b6e2cc5e776b85c285882172ae44af85','delivery.Moved','{"event_id":"9682fab2-9b96-4136-94cc-a82b755a3ca2","command_id":"9f90e3ac-cc7f-8db5-ad6d-e79ddddc0f01","timestamp":"2027-01-03T07:50:27.049859+00:00","delivery_id":0,"place":"Brno"}','9682fab2-9b96-4136-94cc-a82b755a3ca2','Brno',1798962627,'{"causation-id": "9f90e3ac-cc7f-8db5-ad6d-e79ddddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(4,'t0123456789',NULL,'ad6546899c348d0e834c14255678ed02','booking.Booked','{"event_id":"b2c719b5-7576-4fcf-9180-386a1e09411f","command_id":"e1c34b68-d03d-4b6d-954e-c040e0889d7c","timestamp":"2027-01-03T07:50:27.186280+00:00","booking_id":1}','b2c719b5-7576-4fcf-9180-386a1e09411f','e1c34b68-d03d-4b6d-954e-c040e0889d7c',1798962627,'{"causation-id": "e1c34b68-d03d-4b6d-954e-c040e0889d7c", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(5,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"8584336e-9b43-4932-9e3e-a598c04f7ed0","command_id":"b1abb620-58ce-8547-a349-b1bfdddc0f01","timestamp":"2027-01-03T07:50:35.222907+00:00","delivery_id":1,"place":"depot 10"}','8584336e-9b43-4932-9e3e-a598c04f7ed0','e1c34b68-d03d-4b6d-954e-c040e0889d7c',1798962635,'{"causation-id": "b1abb620-58ce-8547-a349-b1bfdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(6,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"8e843226-d6c7-4b4e-8c85-bccf939001f2","command_id":"0b4e5d21-2422-8f9a-8455-042bdddc0f01","timestamp":"2027-01-03T07:50:35.237853+00:00","delivery_id":1,"place":"van 10"}','8e843226-d6c7-4b4e-8c85-bccf939001f2','e1c34b68-d03d-4b6d-954e-c040e0889d7c',1798962635,'{"causation-id": "0b4e5d21-2422-8f9a-8455-042bdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(7,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"7d3fc7d9-6c2f-448f-a0c1-3781cf5d3149","command_id":"2e786da9-6551-83f1-87bd-af03dddc0f01","timestamp":"2027-01-03T07:50:35.238226+00:00","delivery_id":1,"place":"van 10"}','7d3fc7d9-6c2f-448f-a0c1-3781cf5d3149','e1c34b68-d03d-4b6d-954e-c040e0889d7c',1798962635,'{"causation-id": "2e786da9-6551-83f1-87bd-af03dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}');
INSERT INTO "outbox" VALUES(8,'t0123456789',NULL,'89320b3a05c84ec1b748ed0cc9a8e5f7','timer.Started','{"event_id":"f6ee8985-97cc-4a0f-9fff-a2cedd92310b","command_id":"b7a7c83d-7d0b-437c-b10f-264e32ce0629","timestamp":"2027-01-03T07:50:35.876203+00:00","timer_id":"89320b3a-05c8-4ec1-b748-ed0cc9a8e5f7"}','f6ee8985-97cc-4a0f-9fff-a2cedd92310b','b7a7c83d-7d0b-437c-b10f-264e32ce0629',1798962635,'{"causation-id": "b7a7c83d-7d0b-437c-b10f-264e32ce0629", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "89320b3a-05c8-4ec1-b748-ed0cc9a8e5f7", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(9,'t0123456789',NULL,'5c374ab28fdd439fa2a2e89d60a9f94c','timer.Started','{"event_id":"f0a3e6a2-1b80-449e-a8d9-4e56d2175c36","command_id":"e8a76ebd-3b6d-484d-9d86-e257e7c1d491","timestamp":"2027-01-03T07:50:35.917161+00:00","timer_id":"5c374ab2-8fdd-439f-a2a2-e89d60a9f94c"}','f0a3e6a2-1b80-449e-a8d9-4e56d2175c36','e8a76ebd-3b6d-484d-9d86-e257e7c1d491',1798962635,'{"causation-id": "e8a76ebd-3b6d-484d-9d86-e257e7c1d491", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "5c374ab2-8fdd-439f-a2a2-e89d60a9f94c", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(10,'t0123456789',NULL,'307a0b575d118c808a34e0df53c05070','booking.Booked','{"event_id":"2b7249d8-6628-4a8b-97ed-cdea84374675","command_id":"ea8375df-16ef-4d8b-8950-2d9fe956d0cb","timestamp":"2027-01-03T07:50:35.932373+00:00","booking_id":2}','2b7249d8-6628-4a8b-97ed-cdea84374675','ea8375df-16ef-4d8b-8950-2d9fe956d0cb',1798962635,'{"causation-id": "ea8375df-16ef-4d8b-8950-2d9fe956d0cb", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(11,'t0123456789',NULL,'11bafb64a57781c086b6662710056dd5','booking.Booked','{"event_id":"b2a6a1f8-322c-4ebf-b2cb-e5b56893d879","command_id":"368fe8dd-9ac3-4de9-b153-97cb710f9329","timestamp":"2027-01-03T07:50:35.994179+00:00","booking_id":3}','b2a6a1f8-322c-4ebf-b2cb-e5b56893d879','368fe8dd-9ac3-4de9-b153-97cb710f9329',1798962635,'{"causation-id": "368fe8dd-9ac3-4de9-b153-97cb710f9329", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(12,'t0123456789',NULL,'665ec776a79d8058932fc4417de4c9b7','booking.Booked','{"event_id":"db168773-6675-4f38-9456-d7f5adda0176","command_id":"2e21b63b-d595-464d-998a-595619925add","timestamp":"2027-01-03T07:50:36.045580+00:00","booking_id":4}','db168773-6675-4f38-9456-d7f5adda0176','2e21b63b-d595-464d-998a-595619925add',1798962636,'{"causation-id": "2e21b63b-d595-464d-998a-595619925add", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(13,'t0123456789',NULL,'3c6e7484ab2e89f09c6251852512e47f','booking.Booked','{"event_id":"10f5e7a1-e7e8-4de4-8db7-690f30e09dc2","command_id":"0a102598-10ef-48a6-98ce-8ffeb9b57f90","timestamp":"2027-01-03T07:50:36.096970+00:00","booking_id":5}','10f5e7a1-e7e8-4de4-8db7-690f30e09dc2','0a102598-10ef-48a6-98ce-8ffeb9b57f90',1798962636,'{"causation-id": "0a102598-10ef-48a6-98ce-8ffeb9b57f90", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(14,'t0123456789',NULL,'d200f522742b8dc78eb3447774a5475c','booking.Booked','{"event_id":"482308ff-5438-468b-a6ac-4ce91b09d496","command_id":"3db23c97-d6c5-44e2-95b3-19cf154aeef8","timestamp":"2027-01-03T07:50:36.153585+00:00","booking_id":6}','482308ff-5438-468b-a6ac-4ce91b09d496','3db23c97-d6c5-44e2-95b3-19cf154aeef8',1798962636,'{"causation-id": "3db23c97-d6c5-44e2-95b3-19cf154aeef8", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "6", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(15,'t0123456789',NULL,'f2ccc6fa5f0584209533749c89c8a0be','delivery.Moved','{"event_id":"c8409dfe-a113-4065-8826-4a71b0345bee","command_id":"f1778295-9521-8caa-bf78-71b3dddc0f01","timestamp":"2027-01-03T07:50:49.463151+00:00","delivery_id":1835395200,"place":"planned"}','c8409dfe-a113-4065-8826-4a71b0345bee','645245f7-085e-8dd1-9ed7-f906dddc0f01',1798962649,'{"causation-id": "f1778295-9521-8caa-bf78-71b3dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}');
CREATE TABLE outbox_exchanges (
	component TEXT NOT NULL, 
	missing_at DATETIME NOT NULL, 
	CONSTRAINT pk_outbox_exchanges PRIMARY KEY (component)
);
INSERT INTO "outbox_exchanges" VALUES('t0123456789','2027-01-03 07:50:10.897055');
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
INSERT INTO "processes" VALUES('fde8ad035cbc44deb31989ae345c3f54','t0123456789','consumer','consumer','vm',9555,'0.8.0+g507c41b55','2027-01-03 07:50:23.073521','2027-01-03 07:50:49.579228',0,0,0.0,0.0,'[["active", 25.373099446000197, 0.037345586000128606]]',NULL,1,NULL,1,'t0123456789.commands.lock1','tests unknown','{"refused_bindings": null, "arrivals": [{"exchange": "carrier.d5781a41e15148d1b4383d5f7fc8f0c1", "name": "parcel.Scanned", "versions": [1], "subscribed_version_at": 1798962636.358792, "other_version_at": null}], "unmatched": []}',NULL,NULL,NULL,NULL,'{}');
INSERT INTO "processes" VALUES('dcd013a517c748d9bf13e0c185d5ae23','t0123456789','tasks','tasks','vm',9999,'0.8.0+g507c41b55','2027-01-03 07:50:34.570255','2027-01-03 07:50:35.622571',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.1, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": 1798962634.795737}, "task.Charge:give-up": {"succeeded": 0.0, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": null}}');
INSERT INTO "processes" VALUES('390f8eb9e2224c68a17bafa4a1b60f0d','t0123456789','tasks','tasks','vm',10392,'0.8.0+g507c41b55','2027-01-03 07:50:58.201248','2027-01-03 07:50:58.763064',1,1,3.14599831565838095048e-01,0.0,'[["active", 2.6134999870919273e-05, null]]',NULL,0,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL,'{"task.Charge": {"succeeded": 0.1, "failed": 0.2, "overloaded": 0.0, "deferred": 0.0, "last_success_at": 1798962658.60784}, "task.Charge:give-up": {"succeeded": 0.0, "failed": 0.0, "overloaded": 0.0, "deferred": 0.0, "last_success_at": null}}');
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
INSERT INTO "retries" VALUES(8,'t0123456789','2027-01-03 08:50:35.861858',X'7B22636F6D6D616E645F6964223A2263366139633863652D323765362D386462612D613763632D643835656464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A33352E3837363132342B30303A3030222C2274696D65725F6964223A2238393332306233612D303563382D346563312D623734382D656430636339613865356637222C227365636F6E6473223A333630302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "c6a9c8ce-27e6-8dba-a7cc-d85edddc0f01", "correlation_id": "b7a7c83d-7d0b-437c-b10f-264e32ce0629", "headers": {"retry-cause": "b7a7c83d-7d0b-437c-b10f-264e32ce0629", "schema-version": 1, "retry-internal": 1, "retry-defaults": "[\"seconds\",\"times\",\"fee\"]", "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','c6a9c8ce27e68dbaa7ccd85edddc0f01',1,0,NULL,'date',NULL,1798966235861858,0,NULL,'89320b3a05c84ec1b748ed0cc9a8e5f7',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(9,'t0123456789','2126-12-10 07:50:35.915193',X'7B22636F6D6D616E645F6964223A2230653139306336322D623764302D386431372D613162662D393536306464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A33352E3931373038392B30303A3030222C2274696D65725F6964223A2235633337346162322D386664642D343339662D613261322D653839643630613966393463222C227365636F6E6473223A333135333630303030302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "0e190c62-b7d0-8d17-a1bf-9560dddc0f01", "correlation_id": "e8a76ebd-3b6d-484d-9d86-e257e7c1d491", "headers": {"retry-cause": "e8a76ebd-3b6d-484d-9d86-e257e7c1d491", "schema-version": 1, "retry-internal": 1, "retry-defaults": "[\"seconds\",\"times\",\"fee\"]", "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','0e190c62b7d08d17a1bf9560dddc0f01',1,0,NULL,'date',NULL,4952562635915193,0,NULL,'5c374ab28fdd439fa2a2e89d60a9f94c',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(10,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2232616461663832332D393134392D383066302D393239622D396336336464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A33352E3933323331342B30303A3030222C22626F6F6B696E675F6964223A322C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "2adaf823-9149-80f0-929b-9c63dddc0f01", "correlation_id": "ea8375df-16ef-4d8b-8950-2d9fe956d0cb", "headers": {"retry-cause": "ea8375df-16ef-4d8b-8950-2d9fe956d0cb", "schema-version": 1, "retry-internal": 1, "retry-attempt": 2, "retry-first": 1, "retry-history": "2027-01-03T07:50:58.528+00:00", "retry-last": 0}}','2adaf823914980f0929b9c63dddc0f01',2,0,'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:47 in charge)','task',NULL,1798962635915193,0,NULL,NULL,'task.Charge','2027-01-03 09:01:03.453689',NULL,'2027-01-03 07:50:58.443829');
INSERT INTO "retries" VALUES(13,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2261386333363036302D383061352D386536342D623937622D313031666464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A33362E3039363930382B30303A3030222C22626F6F6B696E675F6964223A352C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "a8c36060-80a5-8e64-b97b-101fdddc0f01", "correlation_id": "0a102598-10ef-48a6-98ce-8ffeb9b57f90", "headers": {"retry-cause": "0a102598-10ef-48a6-98ce-8ffeb9b57f90", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','a8c3606080a58e64b97b101fdddc0f01',1,0,NULL,'task',NULL,1798962636093660,1,NULL,NULL,'task.Charge','2027-01-03 07:53:28.676001','bd7b4b82306548efb66de300682f383c','2027-01-03 07:50:58.676242');
INSERT INTO "retries" VALUES(14,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2265633532396134662D303663362D383636632D623538312D656536666464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A33362E3135333532392B30303A3030222C22626F6F6B696E675F6964223A362C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "ec529a4f-06c6-866c-b581-ee6fdddc0f01", "correlation_id": "3db23c97-d6c5-44e2-95b3-19cf154aeef8", "headers": {"retry-cause": "3db23c97-d6c5-44e2-95b3-19cf154aeef8", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','ec529a4f06c6866cb581ee6fdddc0f01',1,0,NULL,'task',NULL,1798962636152411,0,NULL,NULL,'task.Charge','2027-01-03 07:50:36.152411',NULL,NULL);
INSERT INTO "retries" VALUES(16,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2237653338666137352D323762342D383138332D616233662D393363656464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A34392E3338383335312B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A317D','{"type": "task.Charge", "message_id": "7e38fa75-27b4-8183-ab3f-93cedddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','7e38fa7527b48183ab3f93cedddc0f01',1,0,NULL,'task',NULL,1798962649387007,0,NULL,NULL,'task.Charge','2027-01-03 07:50:49.387007',NULL,NULL);
INSERT INTO "retries" VALUES(17,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2238666131626266322D326663642D386562382D383165652D373437316464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A34392E3338383337372B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A327D','{"type": "task.Charge", "message_id": "8fa1bbf2-2fcd-8eb8-81ee-7471dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','8fa1bbf22fcd8eb881ee7471dddc0f01',1,0,NULL,'task',NULL,1798962649387007,0,NULL,NULL,'task.Charge','2027-01-03 07:50:49.387007',NULL,NULL);
INSERT INTO "retries" VALUES(18,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2234363835663264392D623138392D383735652D613766362D646466646464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A34392E3338383339302B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A337D','{"type": "task.Charge", "message_id": "4685f2d9-b189-875e-a7f6-ddfddddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','4685f2d9b189875ea7f6ddfddddc0f01',1,0,NULL,'task',NULL,1798962649387007,0,NULL,NULL,'task.Charge','2027-01-03 07:50:49.387007',NULL,NULL);
INSERT INTO "retries" VALUES(19,'t0123456789','2027-01-03 07:50:58.579325',X'7B22636F6D6D616E645F6964223A2265313163626164352D616539642D386437322D616533642D313233656464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A35382E3536393333332B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A226465706F74203130227D','{"type": "delivery.RecordScan", "message_id": "e11cbad5-ae9d-8d72-ae3d-123edddc0f01", "correlation_id": "368fe8dd-9ac3-4de9-b153-97cb710f9329", "headers": {"retry-cause": "6a84e25f-72b6-8145-8705-a2c2dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','e11cbad5ae9d8d72ae3d123edddc0f01',1,0,NULL,'date',NULL,1798962658579325,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(20,'t0123456789','2027-01-03 07:50:58.579325',X'7B22636F6D6D616E645F6964223A2237313837326663332D653266362D383533342D623936332D646236666464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A35382E3536393335302B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "71872fc3-e2f6-8534-b963-db6fdddc0f01", "correlation_id": "368fe8dd-9ac3-4de9-b153-97cb710f9329", "headers": {"retry-cause": "6a84e25f-72b6-8145-8705-a2c2dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','71872fc3e2f68534b963db6fdddc0f01',1,0,NULL,'date',NULL,1798962658579325,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(21,'t0123456789','2027-01-03 07:50:58.579325',X'7B22636F6D6D616E645F6964223A2230376430396434642D313234312D383632392D616336612D643334656464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A35382E3536393335382B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "07d09d4d-1241-8629-ac6a-d34edddc0f01", "correlation_id": "368fe8dd-9ac3-4de9-b153-97cb710f9329", "headers": {"retry-cause": "6a84e25f-72b6-8145-8705-a2c2dddc0f01", "schema-version": 1, "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','07d09d4d12418629ac6ad34edddc0f01',1,0,NULL,'date',NULL,1798962658579325,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(22,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2233656335306536642D313132382D386630632D383835322D383230356464646330663031222C2274696D657374616D70223A22323032372D30312D30335430373A35303A33362E3034353532362B30303A3030222C22626F6F6B696E675F6964223A342C22616D6F756E74223A31307D','{"type": "task.Charge:give-up", "message_id": "3ec50e6d-1128-8f0c-8852-8205dddc0f01", "correlation_id": "2e21b63b-d595-464d-998a-595619925add", "headers": {"schema-version": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": "", "retry-cause": "1dda7306-dbef-81cd-82e1-19b3dddc0f01", "retry-internal": 1, "retry-reason": "card-refused: The provider has refused the card."}}','3ec50e6d11288f0c88528205dddc0f01',1,0,NULL,'task',NULL,1798962658632108,0,NULL,NULL,'task.Charge:give-up','2027-01-03 07:50:58.632108',NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','booking.Book',1,'(says no name)','2027-01-03 07:50:28.147484','2027-01-03 07:50:38.291688',6);
INSERT INTO "senders" VALUES('t0123456789','timer.Start',1,'(says no name)','2027-01-03 07:50:28.147484','2027-01-03 07:50:38.291688',3);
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
INSERT INTO "task_pauses" VALUES('t0123456789','task.Charge','2027-01-03 07:51:08.851428',NULL);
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
INSERT INTO "timers" VALUES('22207d4e62dd4e0c8a95f7ffb48c71c6',1,2);
INSERT INTO "timers" VALUES('89320b3a05c84ec1b748ed0cc9a8e5f7',0,1);
INSERT INTO "timers" VALUES('5c374ab28fdd439fa2a2e89d60a9f94c',0,1);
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
