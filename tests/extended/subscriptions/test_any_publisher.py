"""Events without a name, with an id in a header or with a varying key, on a real broker."""

import json
from datetime import UTC, datetime
from decimal import Decimal

import pytest

from persistence.engine.database import Database
from tests.sample import with_any_publisher, with_subscriptions
from tests.sample.with_any_publisher import ID_HEADER
from tests.support.doctor import with_code
from tests.support.journeys import READING, journeys_of
from tests.support.waiting import wait_for

RELEASE = {"AGGREGATES": with_any_publisher.__name__}
TABLE = with_subscriptions.DELIVERY.mapping.table.name
NO_NAME = {"kind": "fanout", "key": "", "type": None, "message_id": "1", "headers": {}}
ID_IN_HEADER = {
    "kind": "direct",
    "key": "seen",
    "type": None,
    "message_id": None,
    "headers": {ID_HEADER: "1"},
}
VARYING_KEY = {
    "kind": "topic",
    "key": "parcel.seen.17",
    "type": "Their.Type",
    "message_id": "1",
    "headers": {"schema-version": "v1"},
}
FORMS = dict(enumerate((NO_NAME, ID_IN_HEADER, VARYING_KEY)))  # by parcel


@pytest.fixture
def sample(either_system):
    with Database(either_system.database_url) as database:
        with_subscriptions.make_table(database.engine)
    with journeys_of(either_system) as sample:
        either_system.call("declare", **RELEASE)
        yield sample


def deliveries(system):
    """Return the version of each delivery, and the envelope of its last event."""
    rows = system.query(f"SELECT id, version, place FROM {TABLE}")
    return {parcel: (version, json.loads(place)) for parcel, version, place in rows}


def test_each_form_takes_effect_once_when_it_is_sent_twice(sample):
    system = sample.system
    for parcel, form in [*FORMS.items()] * 2:
        assert sample.publish({"parcel": parcel}, **form)
    sample.publish({"parcel": 9}, **NO_NAME | {"message_id": "last"})
    consumer = system.start("consume", **RELEASE)
    wait_for(lambda: 9 in deliveries(system), "the last event")

    assert consumer.stop() == 0
    versions = {parcel: version for parcel, (version, _) in deliveries(system).items()}
    assert versions == {0: 1, 1: 1, 2: 1, 9: 1}
    assert system.count("dead_letters") == 0


def test_a_replay_sees_the_envelope_of_the_first_delivery(sample):
    system = sample.system
    sent = {
        "x-tenant": "north",
        "bytes": b"\xff",
        "amount": Decimal("1.50"),
        "at": datetime(2030, 1, 2, tzinfo=UTC),
        "nested": {"list": [1, None, True]},
    }
    seen = sent | {"bytes": "\\xff", "amount": "1.50", "at": "2030-01-02 00:00:00+00:00"}
    for parcel, form in FORMS.items():
        headers = sent | form["headers"]
        sample.publish(
            {"parcel": parcel}, **form | {"headers": headers}, timestamp=7, correlation_id="c"
        )
    system.take_and_die(sample.queue)  # The broker adds its count of deliveries.
    faulty = system.start("consume", **RELEASE, IS_FAULTY="1")
    wait_for(lambda: system.count("dead_letters") == len(FORMS), "the dead letters")
    assert faulty.stop() == 0
    reasons = system.query("SELECT reason FROM dead_letters")
    first = [json.loads(reason.partition("RuntimeError: ")[2]) for (reason,) in reasons]

    system.start("consume", **RELEASE)
    system.call("dead", "replay", "--all", "--yes", **RELEASE)
    wait_for(lambda: len(deliveries(system)) == len(FORMS), "the replayed events")

    for parcel, (version, envelope) in deliveries(system).items():
        form = FORMS[parcel]
        assert (version, envelope in first) == (1, True)
        assert envelope == {
            "exchange": sample.exchange(form["kind"]),
            "routing_key": form["key"],
            "type": form["type"],
            "message_id": form["message_id"],
            "correlation_id": "c",
            "timestamp": 7,
            "headers": seen | form["headers"],
        }


def test_no_header_changes_the_origin_and_none_is_cut_off(sample):
    system = sample.system
    forged = {
        "retry-exchange": sample.exchange("fanout"),
        "retry-routing-key": "parcel.seen.1",
        "retry-type": "parcel.seen",
    }
    headers = {
        **{f"padding-{number}": number for number in range(60)},
        "CC": ["seen"],  # This key routes the event, but the broker reports the first.
        "exchange": "other",
        "routing_key": "other",
        ID_HEADER: "long" * 500,
    }
    body = {"parcel": 1, "envelope": {"exchange": "other"}}
    assert sample.publish(body, "direct", "unbound", type="seen", headers=forged | headers)
    system.start("consume", **RELEASE)
    wait_for(lambda: deliveries(system), "the event")

    _, envelope = deliveries(system)[1]
    assert envelope["exchange"] == sample.exchange("direct")
    assert (envelope["routing_key"], envelope["type"]) == ("unbound", "seen")
    assert envelope["headers"] == headers


def test_an_entry_without_a_name_does_not_get_our_own_events(sample):
    system = sample.system
    shared = {"EVENT_EXCHANGE": sample.exchange("fanout"), "DECLARE_EVENT_EXCHANGE": "false"}
    sample.publish({"parcel": 1}, **NO_NAME)
    consumer = system.work(**RELEASE, **shared)
    consumer.wait_for_log("ignoring events that match no subscription")

    assert consumer.stop() == 0
    assert (list(deliveries(system)), system.count("dead_letters")) == ([1], 0)


def test_an_exchange_whose_events_are_all_ignored_is_reported_until_it_is_heard(system):
    def warnings(**settings):
        process = system.start("doctor", "--json", MANAGEMENT_URL="http://127.0.0.1:1", **settings)
        process.wait()
        return with_code(json.loads(process.log())["findings"], "only-ignored-events")

    with Database(system.database_url) as database:
        with_subscriptions.make_table(database.engine)
    with journeys_of(system) as sample:
        deaf = {
            "AGGREGATES": with_subscriptions.__name__,
            "CARRIER_EXCHANGE": sample.exchange("fanout"),
        }
        consumer = system.start("consume", **deaf)
        consumer.wait_for_log(READING)
        for _ in range(3):
            wait_for(lambda: sample.publish({"parcel": 1}, **NO_NAME), "the binding")
        wait_for(lambda: warnings(**deaf), "the warning")
        assert consumer.stop() == 0
        assert consumer.log().count("ignoring events that match no subscription") == 1

        assert not warnings(**RELEASE)


def test_an_event_that_expires_while_the_consumer_is_stopped_leaves_no_trace(sample):
    system = sample.system
    assert sample.publish({"parcel": 1}, **NO_NAME, expiration="1")
    assert sample.publish({"parcel": 2}, **NO_NAME | {"message_id": "2"})
    wait_for(lambda: system.waiting(sample.queue) == 1, "the broker to drop the first event")
    system.start("consume", **RELEASE)
    wait_for(lambda: 2 in deliveries(system), "the second event")
    assert ([*deliveries(system)], system.count("dead_letters")) == ([2], 0)
