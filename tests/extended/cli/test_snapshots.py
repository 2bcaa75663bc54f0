"""A late subscriber gets a snapshot of all aggregates, and other subscribers do not."""

import json
from functools import partial
from subprocess import CalledProcessError
from uuid import uuid4

import pytest
from sqlalchemy import text

from persistence.engine.database import Database
from tests.sample.order_table import metadata
from tests.support.foreign import SentCommand, Subscriber, create, update
from tests.support.system import System
from tests.support.waiting import wait_for

BOTH = "tests.sample.aggregates"


def snapshot(reply_to: str, **body: object) -> SentCommand:
    body = {"command_id": str(uuid4()), **body}
    return SentCommand("SendSnapshot", body, {"reply_to": reply_to, "user_id": "guest"})


def has_heard(subscriber: Subscriber, count: int) -> bool:
    return len(subscriber.heard) > count


def order(type: str, order_id: str, **fields: object) -> SentCommand:
    return SentCommand(
        f"order.{type}", {"command_id": str(uuid4()), "order_id": order_id, **fields}
    )


def test_a_queue_is_sent_the_state_of_all_aggregates_and_of_removed_ones(either_system) -> None:
    system: System = either_system
    with Database(system.database_url) as database:
        metadata.create_all(database.engine)
    system.work(AGGREGATES=BOTH, ALLOWED_SENDERS="SendSnapshot=guest")
    sender, events, late = system.sender(), system.subscriber(), system.replies()
    things = [create() for _ in range(3)]
    first = things[0].body["thing_id"]
    closed, kept = str(uuid4()), str(uuid4())
    orders = [order("Place", closed), order("Place", kept), order("Close", closed)]
    sender.send([*things, update(first, "blue"), *orders])
    wait_for(lambda: events.distinct() == 7, "the events", 20)
    asked = snapshot(late.queue)
    sender.send([asked])
    wait_for(lambda: late.of_type("SnapshotSent"), "the end of the snapshot", 20)
    begun, *states, end = late.all()
    assert (begun.type, begun.body["aggregates"]) == ("SnapshotBegun", ["thing", "order"])
    assert end.body["aggregates"] == {"thing": 3, "order": 2}
    told = {one.headers["aggregate-id"]: one for one in states}
    assert len(told) == len(states) == 5
    blue, gone = told[first], told[closed]
    assert (blue.type, blue.headers["aggregate-type"]) == ("thing.Snapshot", "thing")
    assert blue.headers["aggregate-version"] == 2
    assert blue.headers["causation-id"] == blue.body["command_id"] == asked.command_id
    assert blue.properties.message_id == blue.body["event_id"]
    assert {name: blue.body[name] for name in ("id", "value", "version")} == {
        "id": first,
        "value": "blue",
        "version": 2,
    }
    assert gone.headers["aggregate-removed"] is True
    assert gone.headers["aggregate-version"] == 2
    assert gone.body.keys() == {"event_id", "command_id", "timestamp"}
    # Everybody hears that it has begun, and nobody else has any of it.
    wait_for(lambda: events.of_type("SnapshotBegun"), "the event", 20)
    assert [event.type for event in events.all()[7:]] == ["SnapshotBegun"]


def test_a_snapshot_does_not_overtake_its_outcome_in_a_backlog_of_replies(either_system) -> None:
    system: System = either_system
    system.start("consume", ALLOWED_SENDERS="SendSnapshot=guest")
    late = system.replies()
    things = [SentCommand("thing.Create", create().body, {"reply_to": "gone"}) for _ in range(2500)]
    system.sender().send([*things, snapshot(late.queue)])
    wait_for(lambda: system.count("operations") == 1, "the request")

    system.start("relay")

    wait_for(lambda: late.of_type("thing.Snapshot"), "the first page")
    assert late.heard[0].type == "SnapshotBegun"


def test_who_is_not_named_gets_no_snapshot(system: System) -> None:
    system.work()
    late = system.replies()
    system.sender().send([snapshot(late.queue)])
    wait_for(lambda: late.of_type("CommandFailed"), "the answer", 20)
    (refusal,) = late.all()
    assert refusal.body["code"] == "not-allowed"
    assert "ALLOWED_SENDERS" in refusal.body["reason"]


def test_only_an_aggregate_that_may_be_in_snapshots_is_sent(system: System) -> None:
    system.work(ALLOWED_SENDERS="SendSnapshot=guest")
    late = system.replies()
    asked = [snapshot(late.queue, aggregates=["account"]), snapshot(system.queue)]
    system.sender().send(asked)
    wait_for(lambda: system.count("dead_letters") == 2, "two failures", 20)
    wait_for(lambda: late.heard, "the answer", 20)
    (refusal,) = late.all()
    assert refusal.body["code"] == "invalid"
    assert (
        refusal.body["reason"]
        == "aggregates: Snapshots are available only for these aggregates: thing."
    )


def test_a_queue_that_is_gone_or_full_ends_its_own_snapshot_alone(system: System) -> None:
    system.work()
    system.sender().send([create() for _ in range(300)])
    wait_for(lambda: system.count("sample_things") == 300, "the things", 20)
    late, full = system.replies(), system.full_queue()
    for queue in ("nobody", full):
        with pytest.raises(CalledProcessError) as failed:
            system.call("snapshot", "--to", queue)
        why = "is full" if queue == full else "There is no queue nobody."
        assert why in failed.value.stderr
    assert "300 aggregates sent" in system.call("snapshot", "--to", late.queue)
    assert len(late.of_type("thing.Snapshot")) == 300
    kinds = {row["state"] for row in json.loads(system.call("dead", "operations", "--json"))}
    assert kinds == {"stopped", "done"}


def test_a_locked_table_delays_a_snapshot_and_no_event(system: System) -> None:
    with Database(system.database_url) as database:
        metadata.create_all(database.engine)
    system.work(AGGREGATES=BOTH, ALLOWED_SENDERS="SendSnapshot=guest")
    sender, events, late = system.sender(), system.subscriber(), system.replies()
    sender.send([create()])
    wait_for(lambda: events.distinct() == 1, "the thing", 20)
    (relay,) = system.folder.glob("*-relay.log")
    with Database(system.database_url) as other, other.engine.begin() as connection:
        connection.execute(text("LOCK TABLE sample_things IN ACCESS EXCLUSIVE MODE"))
        sender.send([snapshot(late.queue, aggregates=["thing"])])
        wait_for(lambda: "could not obtain lock" in relay.read_text(), "the lock to be met", 20)
        for number in range(2, 7):
            sender.send([order("Place", str(uuid4()))])
            wait_for(lambda count=number: events.distinct() > count, "the order", 20)
        assert not late.of_type("thing.Snapshot")
    wait_for(lambda: late.of_type("SnapshotSent"), "the end", 20)
    assert len(late.of_type("thing.Snapshot")) == 1
    assert relay.read_text().count('"relaying"') == 1, "the relay went on with its term"


def test_a_snapshot_goes_on_when_the_relay_is_killed(system: System) -> None:
    """Whoever keeps the highest version of each has all of them."""
    count = 3000
    system.start("consume", ALLOWED_SENDERS="SendSnapshot=guest")
    system.sender().send(create() for _ in range(count))
    wait_for(lambda: system.count("sample_things") == count, "the things", 30)
    late = system.replies()
    system.sender().send([snapshot(late.queue)])
    for _ in range(2):
        enough = len(late.heard) + 200
        relay = system.start("relay")
        wait_for(partial(has_heard, late, enough), "a part", 20, every=0.01)
        relay.signal(9)
    assert not late.of_type("SnapshotSent")
    system.start("relay")
    wait_for(lambda: late.of_type("SnapshotSent"), "the end", 30)
    states = late.of_type("thing.Snapshot")
    assert len({one.headers["aggregate-id"] for one in states}) == count
    assert late.of_type("SnapshotSent")[0].body["aggregates"] == {"thing": count}
    assert len({one.properties.message_id for one in states}) == count
