"""Private events reach no queue, by this release or by the previous one."""

import pytest

from persistence.engine.database import Database
from tests.sample import with_private_events
from tests.support.foreign import create
from tests.support.samples import command
from tests.support.system import ROOT
from tests.support.waiting import wait_for

NAME = "Ada Lovelace"
SAMPLE = {"AGGREGATES": with_private_events.__name__}


@pytest.fixture(params=["this", pytest.param("previous", marks=pytest.mark.long)])
def other(request):
    """The arguments with which a release runs beside the consumer."""
    root = ROOT if request.param == "this" else request.getfixturevalue("old")
    return {"root": root, **SAMPLE}


@pytest.fixture
def system(make_bare_system, migrated_postgresql_url):
    system = make_bare_system(migrated_postgresql_url)
    system.declare()
    with Database(system.database_url) as database:
        with_private_events.make_table(database.engine)
    return system


def test_no_private_event_is_relayed_replied_or_republished_and_forget_finds_it(system, other):
    subscriber, replies = system.subscriber(), system.replies()
    commands = [
        command("counter.Count", counter_id=1, note=NAME),
        command("counter.Issue", counter_id=1, coupon_id=70),
        command("coupon.Print", counter_id=1, coupon_id=70, note=NAME),
    ]
    snapshot = command("SendSnapshot", aggregates=["counter"])
    for each in (*commands, snapshot):
        each.properties.update(reply_to=replies.queue, user_id="guest")
    system.start("consume", ALLOWED_SENDERS="SendSnapshot=guest", **SAMPLE)
    system.start("relay", **other)
    for batch, reply_count in ((commands, 3), (commands, 6), ([snapshot], 7)):
        system.sender().send(batch)
        wait_for(lambda count=reply_count: len(replies.heard) >= count, "the replies")
    system.call("republish", "--since", "1h", "--yes", **other)
    wait_for(lambda: system.count("outbox") == 0, "the relay")

    events = ["coupon.Issued", "coupon.Printed"]
    outcomes = ["CommandAccepted", *events]
    *answers, refusal = replies.all()
    assert sorted(reply.type for reply in answers) == sorted(outcomes * 2)
    assert "Snapshots are available only for these aggregates: none" in refusal.body["reason"]
    heard = sorted(event.type for event in subscriber.all())
    assert heard == sorted([*outcomes, "CommandFailed", *events])

    has_name = f"CAST(outcome AS TEXT) LIKE '%{NAME}%'"
    assert system.count("inbox", has_name) == 2
    system.call("forget", NAME, "--yes", **other)
    assert system.count("inbox", has_name) == 0


def test_a_snapshot_stops_if_its_aggregate_has_become_private_since_the_request(system):
    replies = system.replies()
    request = command("SendSnapshot", {"reply_to": replies.queue, "user_id": "guest"})
    system.start("consume", ALLOWED_SENDERS="SendSnapshot=guest", AGGREGATES="tests.sample.things")
    system.sender().send([create(), request])
    wait_for(lambda: system.count("inbox") == 2, "the commands")

    system.start("relay", AGGREGATES="tests.sample.private_things")
    wait_for(lambda: system.count("operations", "state = 'stopped'") == 1, "the stop")
    wait_for(lambda: system.count("outbox") == 0, "the relay")
    assert [reply.type for reply in replies.all()] == ["SnapshotBegun"]
