BEGIN TRANSACTION;
CREATE TABLE alembic_version (
	version_num VARCHAR(32) NOT NULL, 
	CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
);
INSERT INTO "alembic_version" VALUES('c022');
CREATE TABLE audit (
	id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, 
	component TEXT NOT NULL, 
	at DATETIME NOT NULL, 
	actor TEXT NOT NULL, 
	action TEXT NOT NULL, 
	parameters JSON NOT NULL
, os_user TEXT);
INSERT INTO "audit" VALUES(1,'t0123456789','2026-12-27 00:47:44.179661','root','migrate','{"from": [], "to": ["c022"]}','root');
INSERT INTO "audit" VALUES(2,'t0123456789','2026-12-27 00:47:46.689239','root','declare','{}','root');
INSERT INTO "audit" VALUES(3,'t0123456789','2026-12-27 00:47:58.907797','root','waiting now','{"ids": ["645245f7-085e-8dd1-9ed7-f906dddc0f01"], "commands": 1}','root');
INSERT INTO "audit" VALUES(4,'t0123456789','2026-12-27 00:48:04.073305','root','read','{"page": "waiting list", "commands": ["22347ab7-a42e-8ea7-ba98-8529dddc0f01"]}','root');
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
INSERT INTO "dead_letters" VALUES(1,'t0123456789','failed','The event cannot be translated: ValueError: The code has not been corrected yet.','9b1cdebd6265824ca26ee2b3dddc0f01','parcel.Scanned','{}','Traceback (most recent call last):
  File "worker/consumer/subscriptions/translation.py", line 109, in _translate
    command = subscription.function(event)
              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "tests/upgrades/stored_work.py", line 59, in scanned
    raise ValueError("The code has not been corrected yet.")
ValueError: The code has not been corrected yet.
','[]',X'7B2270617263656C223A20302C2022706C616365223A202241746C616E746973227D',34,'{"type": "parcel.Scanned", "message_id": "Atlantis", "headers": {"retry-exchange": "carrier.64f766e0196142d292495ea0e47c1b44", "retry-routing-key": "", "retry-event": 1, "retry-internal": 1}}','2026-12-27 00:47:54.772846','7a4eb93ea064');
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
CREATE TABLE inbox (
	component TEXT NOT NULL, 
	command_id CHAR(32) NOT NULL, 
	digest TEXT NOT NULL, 
	status TEXT NOT NULL, 
	attempt INTEGER NOT NULL, 
	outcome JSON, 
	recorded_at DATETIME NOT NULL, 
	CONSTRAINT pk_inbox PRIMARY KEY (component, command_id), 
	CONSTRAINT ck_inbox_status CHECK (status IN ('applied', 'rejected', 'failed', 'retrying'))
);
INSERT INTO "inbox" VALUES('t0123456789','645245f7085e8dd19ed7f906dddc0f01','1b25a035626675dbe5fe2995df3a620c3ad2e9e1b70bac1fc6b0e87217084cc3','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"a53610d3-4238-4d48-9795-fff5f4992e4d\",\"command_id\":\"645245f7-085e-8dd1-9ed7-f906dddc0f01\",\"timestamp\":\"2026-12-27T00:47:59.076186+00:00\",\"command_type\":\"RunSchedule\"}", "message_id": "a53610d3-4238-4d48-9795-fff5f4992e4d", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1798332479, "headers": {"causation-id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "schema-version": 1}, "schedule": "fees-0", "planned_at": "2028-02-29T00:00:00+00:00"}','2026-12-27 00:47:59.076941');
INSERT INTO "inbox" VALUES('t0123456789','7f43febec132850f8f368d4cdddc0f01','68ee7797e0120e37446c2e81dc5389ef03cf9adfa32b63752ef31b2c444df912','retrying',1,NULL,'2026-12-27 00:47:49.157193');
INSERT INTO "inbox" VALUES('t0123456789','2116500da50543e7b13a49d29d46db3b','c8b393f21f8e4eb93e65540a52e5be2228ed9103bc49c5589dd13e509c3ebe04','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"78b28104-2bf1-4007-9fe8-3c7c15069e83\",\"command_id\":\"2116500d-a505-43e7-b13a-49d29d46db3b\",\"timestamp\":\"2026-12-27T00:47:51.750288+00:00\",\"booking_id\":1}", "message_id": "78b28104-2bf1-4007-9fe8-3c7c15069e83", "correlation_id": "2116500d-a505-43e7-b13a-49d29d46db3b", "timestamp": 1798332471, "headers": {"causation-id": "2116500d-a505-43e7-b13a-49d29d46db3b", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}}','2026-12-27 00:47:51.762376');
INSERT INTO "inbox" VALUES('t0123456789','2edbc533617747aeaa57111ae8c1e05d','71728b9b8ccc10e8e86d252b6d3012a304fc984d2c9f58d54acafcdf643a5b07','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"beb7ec4c-1115-4d73-9ad5-8183fa5251ea\",\"command_id\":\"2edbc533-6177-47ae-aa57-111ae8c1e05d\",\"timestamp\":\"2026-12-27T00:47:51.749063+00:00\",\"timer_id\":\"1239dcea-e1f0-416f-8204-523890195ec3\"}", "message_id": "beb7ec4c-1115-4d73-9ad5-8183fa5251ea", "correlation_id": "2edbc533-6177-47ae-aa57-111ae8c1e05d", "timestamp": 1798332471, "headers": {"causation-id": "2edbc533-6177-47ae-aa57-111ae8c1e05d", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "1239dcea-e1f0-416f-8204-523890195ec3", "aggregate-version": 1, "new-version": 1}}','2026-12-27 00:47:51.762376');
INSERT INTO "inbox" VALUES('t0123456789','47a1cd69041f8a50a696b136dddc0f01','a5d13b8cefe13f54b43f7cfa54eded7297996e1cfc271f1deedfc3b6ee6b9853','applied',1,'{"type": "timer.Rung", "body": "{\"event_id\":\"36fc80f0-1a11-46f7-9699-162eee9ffc82\",\"command_id\":\"47a1cd69-041f-8a50-a696-b136dddc0f01\",\"timestamp\":\"2026-12-27T00:47:51.915774+00:00\",\"timer_id\":\"1239dcea-e1f0-416f-8204-523890195ec3\",\"remaining\":0}", "message_id": "36fc80f0-1a11-46f7-9699-162eee9ffc82", "correlation_id": "2edbc533-6177-47ae-aa57-111ae8c1e05d", "timestamp": 1798332471, "headers": {"causation-id": "47a1cd69-041f-8a50-a696-b136dddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "1239dcea-e1f0-416f-8204-523890195ec3", "aggregate-version": 2, "new-version": 2}, "cause_id": "2edbc533-6177-47ae-aa57-111ae8c1e05d"}','2026-12-27 00:47:51.918193');
INSERT INTO "inbox" VALUES('t0123456789','81ebbe87b0948102bab264f4dddc0f01','2ff4983d274945108f2e3a386946376e01e58fedddcfca179d74d3735d700c5e','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"8377bb9a-7b3b-45b9-b601-4041324fa061\",\"command_id\":\"81ebbe87-b094-8102-bab2-64f4dddc0f01\",\"timestamp\":\"2026-12-27T00:47:54.172973+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "8377bb9a-7b3b-45b9-b601-4041324fa061", "correlation_id": "2116500d-a505-43e7-b13a-49d29d46db3b", "timestamp": 1798332474, "headers": {"causation-id": "81ebbe87-b094-8102-bab2-64f4dddc0f01", "schema-version": 1}, "cause_id": "2116500d-a505-43e7-b13a-49d29d46db3b"}','2026-12-27 00:47:54.173233');
INSERT INTO "inbox" VALUES('t0123456789','f0f1916458798db483d4f8c3dddc0f01','948dba685decc012ff5252ca9558653156f884732d654771942594451a3d6563','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"45c6430f-0243-44fc-90cb-cac340fe3e3b\",\"command_id\":\"f0f19164-5879-8db4-83d4-f8c3dddc0f01\",\"timestamp\":\"2026-12-27T00:47:51.815916+00:00\",\"delivery_id\":0,\"place\":\"Brno\"}", "message_id": "45c6430f-0243-44fc-90cb-cac340fe3e3b", "correlation_id": "Brno", "timestamp": 1798332471, "headers": {"causation-id": "f0f19164-5879-8db4-83d4-f8c3dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}, "exchange": "carrier.64f766e0196142d292495ea0e47c1b44", "routing_key": ""}','2026-12-27 00:47:51.829557');
INSERT INTO "inbox" VALUES('t0123456789','57b1aa5f8a31832eb41098d0dddc0f01','f63da399fa2346b52b4329c01209ad51ea5376d5343bf62d8522643c86880dc5','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"894a1577-84b0-410c-8735-731fa242e630\",\"command_id\":\"57b1aa5f-8a31-832e-b410-98d0dddc0f01\",\"timestamp\":\"2026-12-27T00:47:54.518430+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "894a1577-84b0-410c-8735-731fa242e630", "correlation_id": "2116500d-a505-43e7-b13a-49d29d46db3b", "timestamp": 1798332474, "headers": {"causation-id": "57b1aa5f-8a31-832e-b410-98d0dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}, "cause_id": "81ebbe87-b094-8102-bab2-64f4dddc0f01"}','2026-12-27 00:47:54.528267');
INSERT INTO "inbox" VALUES('t0123456789','7a37292781498473bc1bb220dddc0f01','61d2d5bc9402b089ad88e53c22bad4520d2dc81c1c23c604c38a92baf757d3cc','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"50000988-372b-4839-842e-06e65ae14644\",\"command_id\":\"7a372927-8149-8473-bc1b-b220dddc0f01\",\"timestamp\":\"2026-12-27T00:47:54.517960+00:00\",\"delivery_id\":1,\"place\":\"depot 10\"}", "message_id": "50000988-372b-4839-842e-06e65ae14644", "correlation_id": "2116500d-a505-43e7-b13a-49d29d46db3b", "timestamp": 1798332474, "headers": {"causation-id": "7a372927-8149-8473-bc1b-b220dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}, "cause_id": "81ebbe87-b094-8102-bab2-64f4dddc0f01"}','2026-12-27 00:47:54.528267');
INSERT INTO "inbox" VALUES('t0123456789','ffd7f7186ee982619472c544dddc0f01','c6dcc87159664cbc562ec53aae537bec79d98cb6a37298257f1f1f91a7ca8e89','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"bde5ac92-49ee-4dfc-94f8-3023ab382abf\",\"command_id\":\"ffd7f718-6ee9-8261-9472-c544dddc0f01\",\"timestamp\":\"2026-12-27T00:47:54.527188+00:00\",\"delivery_id\":1,\"place\":\"van 10\"}", "message_id": "bde5ac92-49ee-4dfc-94f8-3023ab382abf", "correlation_id": "2116500d-a505-43e7-b13a-49d29d46db3b", "timestamp": 1798332474, "headers": {"causation-id": "ffd7f718-6ee9-8261-9472-c544dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}, "cause_id": "81ebbe87-b094-8102-bab2-64f4dddc0f01"}','2026-12-27 00:47:54.528267');
INSERT INTO "inbox" VALUES('t0123456789','9b1cdebd6265824ca26ee2b3dddc0f01','33a5da16f215432e54b548925f3460ba7e49fc099a3c7dd64c48adfe8e26051c','failed',1,'{"type": "CommandFailed", "body": "{\"event_id\":\"74170b08-a3b0-4131-bc3b-6e3f5bae6e3a\",\"command_id\":\"9b1cdebd-6265-824c-a26e-e2b3dddc0f01\",\"timestamp\":\"2026-12-27T00:47:54.773210+00:00\",\"command_type\":\"parcel.Scanned\",\"code\":\"failed\",\"reason\":\"The event cannot be translated: ValueError: The code has not been corrected yet.\"}", "message_id": "74170b08-a3b0-4131-bc3b-6e3f5bae6e3a", "correlation_id": "9b1cdebd-6265-824c-a26e-e2b3dddc0f01", "timestamp": 1798332474, "headers": {"causation-id": "9b1cdebd-6265-824c-a26e-e2b3dddc0f01", "schema-version": 1}, "exchange": "carrier.64f766e0196142d292495ea0e47c1b44", "routing_key": ""}','2026-12-27 00:47:54.773468');
INSERT INTO "inbox" VALUES('t0123456789','0a63aa591849493da70793976e3ac363','80141e17b9bdd8120c9a5aa008542485160fd35c65562e008d3b275e381dbf69','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"ed82ab0c-e836-48af-987f-c5d85a78465e\",\"command_id\":\"0a63aa59-1849-493d-a707-93976e3ac363\",\"timestamp\":\"2026-12-27T00:47:54.797228+00:00\",\"timer_id\":\"73767d07-d923-49ee-ac06-3605409a025f\"}", "message_id": "ed82ab0c-e836-48af-987f-c5d85a78465e", "correlation_id": "0a63aa59-1849-493d-a707-93976e3ac363", "timestamp": 1798332474, "headers": {"causation-id": "0a63aa59-1849-493d-a707-93976e3ac363", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "73767d07-d923-49ee-ac06-3605409a025f", "aggregate-version": 1, "new-version": 1}}','2026-12-27 00:47:54.804417');
INSERT INTO "inbox" VALUES('t0123456789','2c490bfbafde8ae7a130e9f8dddc0f01','a180c4a3c8fbb0a497dd23270d6b168170c77e4447935d516164e201046f855f','retrying',1,NULL,'2026-12-27 00:47:54.804417');
INSERT INTO "inbox" VALUES('t0123456789','828942ead91442f7a0e9460c10b361d7','5e3d2bceebbd7952b124721d869ab4adfdcaba5eeb7dede701fd92288925d9a3','applied',1,'{"type": "timer.Started", "body": "{\"event_id\":\"5eb2b06b-5645-485b-b29f-afe1f90dda91\",\"command_id\":\"828942ea-d914-42f7-a0e9-460c10b361d7\",\"timestamp\":\"2026-12-27T00:47:54.798064+00:00\",\"timer_id\":\"5783ce85-03b3-4adb-b212-90eac0f0c8b1\"}", "message_id": "5eb2b06b-5645-485b-b29f-afe1f90dda91", "correlation_id": "828942ea-d914-42f7-a0e9-460c10b361d7", "timestamp": 1798332474, "headers": {"causation-id": "828942ea-d914-42f7-a0e9-460c10b361d7", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "5783ce85-03b3-4adb-b212-90eac0f0c8b1", "aggregate-version": 1, "new-version": 1}}','2026-12-27 00:47:54.804417');
INSERT INTO "inbox" VALUES('t0123456789','be84b1317d088dc38291a11bdddc0f01','b2ceccaed124fb26371c0f419c53bee3f1a32e95dac8d17fe5625684cf982348','retrying',1,NULL,'2026-12-27 00:47:54.804417');
INSERT INTO "inbox" VALUES('t0123456789','22347ab7a42e8ea7ba988529dddc0f01','0a17d3cd48bdb02da89c00d3d3f1ba4d6dc12e17b9f473a80a2a6d96de03f7ba','retrying',2,NULL,'2026-12-27 00:48:01.675560');
INSERT INTO "inbox" VALUES('t0123456789','2da0fc9fd943485b92fa9f568743d82e','0fe6731dc5e17d9bb8fa3d4ee00e82610ad03c9be175d3851e1639ad76449d01','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"76d397e9-c27d-4a9f-95b7-1bbae1bb5319\",\"command_id\":\"2da0fc9f-d943-485b-92fa-9f568743d82e\",\"timestamp\":\"2026-12-27T00:47:54.818278+00:00\",\"booking_id\":2}", "message_id": "76d397e9-c27d-4a9f-95b7-1bbae1bb5319", "correlation_id": "2da0fc9f-d943-485b-92fa-9f568743d82e", "timestamp": 1798332474, "headers": {"causation-id": "2da0fc9f-d943-485b-92fa-9f568743d82e", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}}','2026-12-27 00:47:54.823923');
INSERT INTO "inbox" VALUES('t0123456789','5ef357df968d45f2bda3da083a60d1b3','30b5f3c8ebe49687c028ef4b836e047b985c932f3781e2cfca178d8a3ffb08ab','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"000444ce-fd93-4913-8e25-efab08fc8a57\",\"command_id\":\"5ef357df-968d-45f2-bda3-da083a60d1b3\",\"timestamp\":\"2026-12-27T00:47:54.842955+00:00\",\"booking_id\":3}", "message_id": "000444ce-fd93-4913-8e25-efab08fc8a57", "correlation_id": "5ef357df-968d-45f2-bda3-da083a60d1b3", "timestamp": 1798332474, "headers": {"causation-id": "5ef357df-968d-45f2-bda3-da083a60d1b3", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}}','2026-12-27 00:47:54.844702');
INSERT INTO "inbox" VALUES('t0123456789','ff222ea80299878a86de48e5dddc0f01','7eca7d4832c54787c6fb4f4ed0a73d2b197d9ad3c337f36f97effbf32738a745','applied',1,'{"type": "CommandAccepted", "body": "{\"event_id\":\"a4d6711c-15d4-4d62-b118-9b7a0cbee61c\",\"command_id\":\"ff222ea8-0299-878a-86de-48e5dddc0f01\",\"timestamp\":\"2026-12-27T00:48:01.682915+00:00\",\"command_type\":\"task.Charge\"}", "message_id": "a4d6711c-15d4-4d62-b118-9b7a0cbee61c", "correlation_id": "5ef357df-968d-45f2-bda3-da083a60d1b3", "timestamp": 1798332481, "headers": {"causation-id": "ff222ea8-0299-878a-86de-48e5dddc0f01", "schema-version": 1}, "cause_id": "5ef357df-968d-45f2-bda3-da083a60d1b3"}','2026-12-27 00:48:01.683109');
INSERT INTO "inbox" VALUES('t0123456789','4a068f8c50b84e7283384fca60484bf2','eb626dc24a4618d494f8753d8d4f06085064121c164f34561d85e422d43f78e8','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"da248525-3f76-478e-b117-dd9ab0cb85bf\",\"command_id\":\"4a068f8c-50b8-4e72-8338-4fca60484bf2\",\"timestamp\":\"2026-12-27T00:47:54.869562+00:00\",\"booking_id\":4}", "message_id": "da248525-3f76-478e-b117-dd9ab0cb85bf", "correlation_id": "4a068f8c-50b8-4e72-8338-4fca60484bf2", "timestamp": 1798332474, "headers": {"causation-id": "4a068f8c-50b8-4e72-8338-4fca60484bf2", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}}','2026-12-27 00:47:54.871262');
INSERT INTO "inbox" VALUES('t0123456789','bc7ebff393138d5ca849f521dddc0f01','3a67f1013f0bb07f1319ff11108106f3acad144dbb8b410950e39584f3064c3e','retrying',1,NULL,'2026-12-27 00:47:54.871262');
INSERT INTO "inbox" VALUES('t0123456789','13165770ec774c928dcb5aecdc0241e8','0f3c5ee5fce34a87b13058a2dfb23b93164972eb57e38fa4ea83254fa7cc28f0','applied',1,'{"type": "booking.Booked", "body": "{\"event_id\":\"23139336-c7ef-4983-ad04-46a545c3800b\",\"command_id\":\"13165770-ec77-4c92-8dcb-5aecdc0241e8\",\"timestamp\":\"2026-12-27T00:47:54.885862+00:00\",\"booking_id\":5}", "message_id": "23139336-c7ef-4983-ad04-46a545c3800b", "correlation_id": "13165770-ec77-4c92-8dcb-5aecdc0241e8", "timestamp": 1798332474, "headers": {"causation-id": "13165770-ec77-4c92-8dcb-5aecdc0241e8", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}}','2026-12-27 00:47:54.891680');
INSERT INTO "inbox" VALUES('t0123456789','db0b0e795608878a8c415f15dddc0f01','babe14752831bf82a4932e2274b8bc2e1405a1bf8c1d21cae620b2f56d02a09e','retrying',1,NULL,'2026-12-27 00:47:54.891680');
INSERT INTO "inbox" VALUES('t0123456789','71cd9d14489e8cb8865280e5dddc0f01','1ef6370f7ac82a8e082c43b6911ca755732c1ee1a36c565c3336111e697ec522','retrying',1,NULL,'2026-12-27 00:47:59.076896');
INSERT INTO "inbox" VALUES('t0123456789','9520e699c24c8e06943af490dddc0f01','2234ba24609a259ca48227a6a7f127148b3499854d54409cdecbddde45cac4fa','retrying',1,NULL,'2026-12-27 00:47:59.076896');
INSERT INTO "inbox" VALUES('t0123456789','c32a0b14fc608fa196e8173bdddc0f01','cede82cbda46a2c39fe195edf217ef63d4d637d690755c6dd03605dec574e59a','retrying',1,NULL,'2026-12-27 00:47:59.076896');
INSERT INTO "inbox" VALUES('t0123456789','d9a8fc66a5aa817898323f8fdddc0f01','a82916e961c59cfee3c414420b854513e34be96fa2fcfc735aa83558dd9c2fc6','applied',1,'{"type": "delivery.Moved", "body": "{\"event_id\":\"87c18b2e-232a-4585-85a9-540f8f8cc790\",\"command_id\":\"d9a8fc66-a5aa-8178-9832-3f8fdddc0f01\",\"timestamp\":\"2026-12-27T00:47:59.092778+00:00\",\"delivery_id\":1835395200,\"place\":\"planned\"}", "message_id": "87c18b2e-232a-4585-85a9-540f8f8cc790", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "timestamp": 1798332479, "headers": {"causation-id": "d9a8fc66-a5aa-8178-9832-3f8fdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}, "cause_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01"}','2026-12-27 00:47:59.093428');
INSERT INTO "inbox" VALUES('t0123456789','4a37889fca058ce8b61145dddddc0f01','057e6b57ff10ee7a94b0c80d01eb8bd40e718a1b9a2409d545e9182a9b15d638','retrying',1,NULL,'2026-12-27 00:48:01.683057');
INSERT INTO "inbox" VALUES('t0123456789','d348b71c4e82846585e82a8ddddc0f01','3cda7fa5b03b4a9ddd4f28f74ffe5799eb28ea0902108abf7673d412d59c8308','retrying',1,NULL,'2026-12-27 00:48:01.683057');
INSERT INTO "inbox" VALUES('t0123456789','febf84e3062182f8a398bffddddc0f01','d6a6ff4a1ef1b7cd2e92454da62a87267f438f643784ec7959d5a9114cca1be5','retrying',1,NULL,'2026-12-27 00:48:01.683057');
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
INSERT INTO "outbox" VALUES(1,'t0123456789',NULL,'1239dceae1f0416f8204523890195ec3','timer.Started','{"event_id":"beb7ec4c-1115-4d73-9ad5-8183fa5251ea","command_id":"2edbc533-6177-47ae-aa57-111ae8c1e05d","timestamp":"2026-12-27T00:47:51.749063+00:00","timer_id":"1239dcea-e1f0-416f-8204-523890195ec3"}','beb7ec4c-1115-4d73-9ad5-8183fa5251ea','2edbc533-6177-47ae-aa57-111ae8c1e05d',1798332471,'{"causation-id": "2edbc533-6177-47ae-aa57-111ae8c1e05d", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "1239dcea-e1f0-416f-8204-523890195ec3", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(2,'t0123456789',NULL,'ad6546899c348d0e834c14255678ed02','booking.Booked','{"event_id":"78b28104-2bf1-4007-9fe8-3c7c15069e83","command_id":"2116500d-a505-43e7-b13a-49d29d46db3b","timestamp":"2026-12-27T00:47:51.750288+00:00","booking_id":1}','78b28104-2bf1-4007-9fe8-3c7c15069e83','2116500d-a505-43e7-b13a-49d29d46db3b',1798332471,'{"causation-id": "2116500d-a505-43e7-b13a-49d29d46db3b", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(3,'t0123456789',NULL,'b6e2cc5e776b85c285882172ae44af85','delivery.Moved','{"event_id":"45c6430f-0243-44fc-90cb-cac340fe3e3b","command_id":"f0f19164-5879-8db4-83d4-f8c3dddc0f01","timestamp":"2026-12-27T00:47:51.815916+00:00","delivery_id":0,"place":"Brno"}','45c6430f-0243-44fc-90cb-cac340fe3e3b','Brno',1798332471,'{"causation-id": "f0f19164-5879-8db4-83d4-f8c3dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "0", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(4,'t0123456789',NULL,'1239dceae1f0416f8204523890195ec3','timer.Rung','{"event_id":"36fc80f0-1a11-46f7-9699-162eee9ffc82","command_id":"47a1cd69-041f-8a50-a696-b136dddc0f01","timestamp":"2026-12-27T00:47:51.915774+00:00","timer_id":"1239dcea-e1f0-416f-8204-523890195ec3","remaining":0}','36fc80f0-1a11-46f7-9699-162eee9ffc82','2edbc533-6177-47ae-aa57-111ae8c1e05d',1798332471,'{"causation-id": "47a1cd69-041f-8a50-a696-b136dddc0f01", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "1239dcea-e1f0-416f-8204-523890195ec3", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(5,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"50000988-372b-4839-842e-06e65ae14644","command_id":"7a372927-8149-8473-bc1b-b220dddc0f01","timestamp":"2026-12-27T00:47:54.517960+00:00","delivery_id":1,"place":"depot 10"}','50000988-372b-4839-842e-06e65ae14644','2116500d-a505-43e7-b13a-49d29d46db3b',1798332474,'{"causation-id": "7a372927-8149-8473-bc1b-b220dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(6,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"894a1577-84b0-410c-8735-731fa242e630","command_id":"57b1aa5f-8a31-832e-b410-98d0dddc0f01","timestamp":"2026-12-27T00:47:54.518430+00:00","delivery_id":1,"place":"van 10"}','894a1577-84b0-410c-8735-731fa242e630','2116500d-a505-43e7-b13a-49d29d46db3b',1798332474,'{"causation-id": "57b1aa5f-8a31-832e-b410-98d0dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 2, "new-version": 2}');
INSERT INTO "outbox" VALUES(7,'t0123456789',NULL,'b21a58bdcb2a85eca22fa52e9ddbc7be','delivery.Moved','{"event_id":"bde5ac92-49ee-4dfc-94f8-3023ab382abf","command_id":"ffd7f718-6ee9-8261-9472-c544dddc0f01","timestamp":"2026-12-27T00:47:54.527188+00:00","delivery_id":1,"place":"van 10"}','bde5ac92-49ee-4dfc-94f8-3023ab382abf','2116500d-a505-43e7-b13a-49d29d46db3b',1798332474,'{"causation-id": "ffd7f718-6ee9-8261-9472-c544dddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1", "aggregate-version": 3, "new-version": 3}');
INSERT INTO "outbox" VALUES(8,'t0123456789',NULL,'73767d07d92349eeac063605409a025f','timer.Started','{"event_id":"ed82ab0c-e836-48af-987f-c5d85a78465e","command_id":"0a63aa59-1849-493d-a707-93976e3ac363","timestamp":"2026-12-27T00:47:54.797228+00:00","timer_id":"73767d07-d923-49ee-ac06-3605409a025f"}','ed82ab0c-e836-48af-987f-c5d85a78465e','0a63aa59-1849-493d-a707-93976e3ac363',1798332474,'{"causation-id": "0a63aa59-1849-493d-a707-93976e3ac363", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "73767d07-d923-49ee-ac06-3605409a025f", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(9,'t0123456789',NULL,'5783ce8503b34adbb21290eac0f0c8b1','timer.Started','{"event_id":"5eb2b06b-5645-485b-b29f-afe1f90dda91","command_id":"828942ea-d914-42f7-a0e9-460c10b361d7","timestamp":"2026-12-27T00:47:54.798064+00:00","timer_id":"5783ce85-03b3-4adb-b212-90eac0f0c8b1"}','5eb2b06b-5645-485b-b29f-afe1f90dda91','828942ea-d914-42f7-a0e9-460c10b361d7',1798332474,'{"causation-id": "828942ea-d914-42f7-a0e9-460c10b361d7", "schema-version": 1, "aggregate-type": "timer", "aggregate-id": "5783ce85-03b3-4adb-b212-90eac0f0c8b1", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(10,'t0123456789',NULL,'307a0b575d118c808a34e0df53c05070','booking.Booked','{"event_id":"76d397e9-c27d-4a9f-95b7-1bbae1bb5319","command_id":"2da0fc9f-d943-485b-92fa-9f568743d82e","timestamp":"2026-12-27T00:47:54.818278+00:00","booking_id":2}','76d397e9-c27d-4a9f-95b7-1bbae1bb5319','2da0fc9f-d943-485b-92fa-9f568743d82e',1798332474,'{"causation-id": "2da0fc9f-d943-485b-92fa-9f568743d82e", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "2", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(11,'t0123456789',NULL,'11bafb64a57781c086b6662710056dd5','booking.Booked','{"event_id":"000444ce-fd93-4913-8e25-efab08fc8a57","command_id":"5ef357df-968d-45f2-bda3-da083a60d1b3","timestamp":"2026-12-27T00:47:54.842955+00:00","booking_id":3}','000444ce-fd93-4913-8e25-efab08fc8a57','5ef357df-968d-45f2-bda3-da083a60d1b3',1798332474,'{"causation-id": "5ef357df-968d-45f2-bda3-da083a60d1b3", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "3", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(12,'t0123456789',NULL,'665ec776a79d8058932fc4417de4c9b7','booking.Booked','{"event_id":"da248525-3f76-478e-b117-dd9ab0cb85bf","command_id":"4a068f8c-50b8-4e72-8338-4fca60484bf2","timestamp":"2026-12-27T00:47:54.869562+00:00","booking_id":4}','da248525-3f76-478e-b117-dd9ab0cb85bf','4a068f8c-50b8-4e72-8338-4fca60484bf2',1798332474,'{"causation-id": "4a068f8c-50b8-4e72-8338-4fca60484bf2", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "4", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(13,'t0123456789',NULL,'3c6e7484ab2e89f09c6251852512e47f','booking.Booked','{"event_id":"23139336-c7ef-4983-ad04-46a545c3800b","command_id":"13165770-ec77-4c92-8dcb-5aecdc0241e8","timestamp":"2026-12-27T00:47:54.885862+00:00","booking_id":5}','23139336-c7ef-4983-ad04-46a545c3800b','13165770-ec77-4c92-8dcb-5aecdc0241e8',1798332474,'{"causation-id": "13165770-ec77-4c92-8dcb-5aecdc0241e8", "schema-version": 1, "aggregate-type": "booking", "aggregate-id": "5", "aggregate-version": 1, "new-version": 1}');
INSERT INTO "outbox" VALUES(14,'t0123456789',NULL,'f2ccc6fa5f0584209533749c89c8a0be','delivery.Moved','{"event_id":"87c18b2e-232a-4585-85a9-540f8f8cc790","command_id":"d9a8fc66-a5aa-8178-9832-3f8fdddc0f01","timestamp":"2026-12-27T00:47:59.092778+00:00","delivery_id":1835395200,"place":"planned"}','87c18b2e-232a-4585-85a9-540f8f8cc790','645245f7-085e-8dd1-9ed7-f906dddc0f01',1798332479,'{"causation-id": "d9a8fc66-a5aa-8178-9832-3f8fdddc0f01", "schema-version": 1, "aggregate-type": "delivery", "aggregate-id": "1835395200", "aggregate-version": 1, "new-version": 1}');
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
	hung_command CHAR(32), uses_token BOOLEAN, token TEXT, project_release TEXT, subscriptions JSON, command_type TEXT, aggregate_type TEXT, aggregate_id TEXT, hung_stack TEXT, 
	CONSTRAINT pk_processes PRIMARY KEY (id)
);
INSERT INTO "processes" VALUES('236032e543e64edd8ada8738e6aa397c','t0123456789','consumer','consumer','vm',19444,'0.1.0+g7b8521ac6','2026-12-27 00:47:48.957546','2026-12-27 00:47:59.212087',0,0,2.12862106514238764998e-02,5.55517785145368536703e-01,'[["active", 9.741305767000085, 2.0008000092275324e-05]]',NULL,1,NULL,1,'t0123456789.commands.lock1','tests unknown','{"refused_bindings": null, "arrivals": [{"exchange": "carrier.64f766e0196142d292495ea0e47c1b44", "name": "parcel.Scanned", "versions": [1], "subscribed_version_at": 1798332475.50296, "other_version_at": null}]}',NULL,NULL,NULL,NULL);
INSERT INTO "processes" VALUES('10b74585797e4540ad5c59c25dd741a1','t0123456789','tasks','tasks','vm',19528,'0.1.0+g7b8521ac6','2026-12-27 00:47:54.040533','2026-12-27 00:47:54.606638',0,0,0.0,0.0,'[]',NULL,1,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL);
INSERT INTO "processes" VALUES('b20e74134ac04d28a0bb49de43142f0c','t0123456789','tasks','tasks','vm',19596,'0.1.0+g7b8521ac6','2026-12-27 00:48:01.598512','2026-12-27 00:48:01.598512',0,0,0.0,0.0,'[]',NULL,0,NULL,0,NULL,'tests unknown',NULL,NULL,NULL,NULL,NULL);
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
INSERT INTO "retries" VALUES(8,'t0123456789','2026-12-27 01:47:54.796392',X'7B22636F6D6D616E645F6964223A2262653834623133312D376430382D386463332D383239312D613131626464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34373A35342E3739373137312B30303A3030222C2274696D65725F6964223A2237333736376430372D643932332D343965652D616330362D333630353430396130323566222C227365636F6E6473223A333630302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "be84b131-7d08-8dc3-8291-a11bdddc0f01", "correlation_id": "0a63aa59-1849-493d-a707-93976e3ac363", "headers": {"schema-version": 1, "retry-cause": "0a63aa59-1849-493d-a707-93976e3ac363", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','be84b1317d088dc38291a11bdddc0f01',1,0,NULL,'date',NULL,1798336074796392,0,NULL,'73767d07d92349eeac063605409a025f',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(9,'t0123456789','2126-12-03 00:47:54.796392',X'7B22636F6D6D616E645F6964223A2232633439306266622D616664652D386165372D613133302D653966386464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34373A35342E3739383032362B30303A3030222C2274696D65725F6964223A2235373833636538352D303362332D346164622D623231322D393065616330663063386231222C227365636F6E6473223A333135333630303030302C2274696D6573223A312C22666565223A22302E3030227D','{"type": "timer.Ring", "message_id": "2c490bfb-afde-8ae7-a130-e9f8dddc0f01", "correlation_id": "828942ea-d914-42f7-a0e9-460c10b361d7", "headers": {"schema-version": 1, "retry-cause": "828942ea-d914-42f7-a0e9-460c10b361d7", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','2c490bfbafde8ae7a130e9f8dddc0f01',1,0,NULL,'date',NULL,4951932474796392,0,NULL,'5783ce8503b34adbb21290eac0f0c8b1',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(10,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2232323334376162372D613432652D386561372D626139382D383532396464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34373A35342E3831383232382B30303A3030222C22626F6F6B696E675F6964223A322C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "22347ab7-a42e-8ea7-ba98-8529dddc0f01", "correlation_id": "2da0fc9f-d943-485b-92fa-9f568743d82e", "headers": {"schema-version": 1, "retry-cause": "2da0fc9f-d943-485b-92fa-9f568743d82e", "retry-internal": 1, "retry-attempt": 2, "retry-first": 1, "retry-history": "2026-12-27T00:48:01.672+00:00"}}','22347ab7a42e8ea7ba988529dddc0f01',2,0,'ConnectionError: The provider does not answer. (at upgrades/stored_work.py:39 in charge)','task',NULL,1798332474817340,0,NULL,NULL,'task.Charge','2026-12-27 01:54:15.880304',NULL,'2026-12-27 00:48:01.650566');
INSERT INTO "retries" VALUES(12,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2262633765626666332D393331332D386435632D613834392D663532316464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34373A35342E3836393530372B30303A3030222C22626F6F6B696E675F6964223A342C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "bc7ebff3-9313-8d5c-a849-f521dddc0f01", "correlation_id": "4a068f8c-50b8-4e72-8338-4fca60484bf2", "headers": {"schema-version": 1, "retry-cause": "4a068f8c-50b8-4e72-8338-4fca60484bf2", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','bc7ebff393138d5ca849f521dddc0f01',1,0,NULL,'task',NULL,1798332474868752,1,NULL,NULL,'task.Charge','2026-12-27 00:50:31.705500','b4f792e59cea4ea286ae30291942bc4a','2026-12-27 00:48:01.705522');
INSERT INTO "retries" VALUES(13,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2264623062306537392D353630382D383738612D386334312D356631356464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34373A35342E3838353830382B30303A3030222C22626F6F6B696E675F6964223A352C22616D6F756E74223A31307D','{"type": "task.Charge", "message_id": "db0b0e79-5608-878a-8c41-5f15dddc0f01", "correlation_id": "13165770-ec77-4c92-8dcb-5aecdc0241e8", "headers": {"schema-version": 1, "retry-cause": "13165770-ec77-4c92-8dcb-5aecdc0241e8", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','db0b0e795608878a8c415f15dddc0f01',1,0,NULL,'task',NULL,1798332474885102,0,NULL,NULL,'task.Charge','2026-12-27 00:47:54.885102',NULL,NULL);
INSERT INTO "retries" VALUES(15,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2239353230653639392D633234632D386530362D393433612D663439306464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34373A35392E3037353239322B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A317D','{"type": "task.Charge", "message_id": "9520e699-c24c-8e06-943a-f490dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"schema-version": 1, "retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','9520e699c24c8e06943af490dddc0f01',1,0,NULL,'task',NULL,1798332479066265,0,NULL,NULL,'task.Charge','2026-12-27 00:47:59.066265',NULL,NULL);
INSERT INTO "retries" VALUES(16,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2237316364396431342D343839652D386362382D383635322D383065356464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34373A35392E3037353330342B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A327D','{"type": "task.Charge", "message_id": "71cd9d14-489e-8cb8-8652-80e5dddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"schema-version": 1, "retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','71cd9d14489e8cb8865280e5dddc0f01',1,0,NULL,'task',NULL,1798332479066265,0,NULL,NULL,'task.Charge','2026-12-27 00:47:59.066265',NULL,NULL);
INSERT INTO "retries" VALUES(17,'t0123456789','9000-01-01 00:00:00.000000',X'7B22636F6D6D616E645F6964223A2263333261306231342D666336302D386661312D393665382D313733626464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34373A35392E3037353330382B30303A3030222C22626F6F6B696E675F6964223A313833353339353230302C22616D6F756E74223A337D','{"type": "task.Charge", "message_id": "c32a0b14-fc60-8fa1-96e8-173bdddc0f01", "correlation_id": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "headers": {"schema-version": 1, "retry-cause": "645245f7-085e-8dd1-9ed7-f906dddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','c32a0b14fc608fa196e8173bdddc0f01',1,0,NULL,'task',NULL,1798332479066265,0,NULL,NULL,'task.Charge','2026-12-27 00:47:59.066265',NULL,NULL);
INSERT INTO "retries" VALUES(18,'t0123456789','2026-12-27 00:48:01.682773',X'7B22636F6D6D616E645F6964223A2266656266383465332D303632312D383266382D613339382D626666646464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34383A30312E3638303530352B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A226465706F74203130227D','{"type": "delivery.RecordScan", "message_id": "febf84e3-0621-82f8-a398-bffddddc0f01", "correlation_id": "5ef357df-968d-45f2-bda3-da083a60d1b3", "headers": {"schema-version": 1, "retry-cause": "ff222ea8-0299-878a-86de-48e5dddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','febf84e3062182f8a398bffddddc0f01',1,0,NULL,'date',NULL,1798332481682773,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(19,'t0123456789','2026-12-27 00:48:01.682773',X'7B22636F6D6D616E645F6964223A2264333438623731632D346538322D383436352D383565382D326138646464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34383A30312E3638303531392B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "d348b71c-4e82-8465-85e8-2a8ddddc0f01", "correlation_id": "5ef357df-968d-45f2-bda3-da083a60d1b3", "headers": {"schema-version": 1, "retry-cause": "ff222ea8-0299-878a-86de-48e5dddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','d348b71c4e82846585e82a8ddddc0f01',1,0,NULL,'date',NULL,1798332481682773,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
INSERT INTO "retries" VALUES(20,'t0123456789','2026-12-27 00:48:01.682773',X'7B22636F6D6D616E645F6964223A2234613337383839662D636130352D386365382D623631312D343564646464646330663031222C2274696D657374616D70223A22323032362D31322D32375430303A34383A30312E3638303532362B30303A3030222C2264656C69766572795F6964223A332C22706C616365223A2276616E203130227D','{"type": "delivery.RecordScan", "message_id": "4a37889f-ca05-8ce8-b611-45dddddc0f01", "correlation_id": "5ef357df-968d-45f2-bda3-da083a60d1b3", "headers": {"schema-version": 1, "retry-cause": "ff222ea8-0299-878a-86de-48e5dddc0f01", "retry-internal": 1, "retry-attempt": 1, "retry-first": 1, "retry-history": ""}}','4a37889fca058ce8b61145dddddc0f01',1,0,NULL,'date',NULL,1798332481682773,0,NULL,'e64bb41654cb85d49912ebaf468eee94',NULL,NULL,NULL,NULL);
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
INSERT INTO "senders" VALUES('t0123456789','booking.Book',1,'(says no name)','2026-12-27 00:47:53.964467','2026-12-27 00:47:59.008138',5);
INSERT INTO "senders" VALUES('t0123456789','timer.Start',1,'(says no name)','2026-12-27 00:47:53.964467','2026-12-27 00:47:59.008138',3);
CREATE TABLE timers (
	id CHAR(32) NOT NULL, 
	rings BIGINT NOT NULL, 
	version INTEGER NOT NULL, 
	CONSTRAINT pk_timers PRIMARY KEY (id), 
	CONSTRAINT ck_timers_version_is_positive CHECK (version > 0)
);
INSERT INTO "timers" VALUES('1239dceae1f0416f8204523890195ec3',1,2);
INSERT INTO "timers" VALUES('5783ce8503b34adbb21290eac0f0c8b1',0,1);
INSERT INTO "timers" VALUES('73767d07d92349eeac063605409a025f',0,1);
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
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('audit',4);
INSERT INTO "sqlite_sequence" VALUES('retries',20);
INSERT INTO "sqlite_sequence" VALUES('outbox',14);
INSERT INTO "sqlite_sequence" VALUES('dead_letters',1);
COMMIT;
