"""This release works with the data of all earlier ones, and runs beside the previous one."""

import json
from collections.abc import Callable
from pathlib import Path
from uuid import UUID, uuid4

import pytest
from sqlalchemy import NullPool, create_engine

from persistence.engine.database import Database
from tests.sample import order_table
from tests.support.checker import check
from tests.support.foreign import SentCommand
from tests.support.retrying import make_due
from tests.support.system import System
from tests.support.waiting import wait_for
from tests.upgrades.commands import TABLE, create, place, update
from tests.upgrades.release import RELEASES, Release, assert_shows_the_same

each_release = pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.commit)
WITHOUT_ASKERS = {"f39a2c3"}  # It did not answer a sender who repeated a waiting command.
MISBEHAVING = "tests.support.misbehaving"
NOT_CONVERTED = """
    reason IS NULL OR place IS NULL OR sends > 0 OR NOT EXISTS (
        SELECT 1 FROM inbox WHERE inbox.command_id = retries.command_id
            AND inbox.attempt = retries.attempt AND inbox.status = 'retrying'
    )
"""


@each_release
@pytest.mark.parametrize(
    ("kind", "declared_on"),
    [pytest.param("sqlite", "3", marks=pytest.mark.long), ("postgresql", "4")],
)
def test_what_a_release_left_behind_is_worked_off(
    release: Release,
    kind: str,
    declared_on: str,
    make_bare_system: Callable[[str], System],
    request: pytest.FixtureRequest,
) -> None:
    system = make_bare_system(request.getfixturevalue(f"{kind}_database"))
    release.declare(system, declared_on)
    known = release.left_behind(kind, system)
    subscriber = system.subscriber()
    system.call("migrate")
    assert system.count("retries", NOT_CONVERTED) == 0
    has_asker = release.commit not in WITHOUT_ASKERS
    assert system.count("retries", "CAST(askers AS TEXT) LIKE '%nobody%'") == int(has_asker)
    for words, then_shown in known.get("shown", {}).items():
        now_shown = json.loads(system.call_in_process(*words.split(), "--json"))
        assert_shows_the_same(now_shown, then_shown)
    before = endings(system)
    unsent = system.count("outbox", "reply_to IS NULL")
    assert "retrying" in before.values()
    assert unsent
    order_table.metadata.create_all(create_engine(system.database_url, poolclass=NullPool))
    processes = [
        system.start(role, AGGREGATES="tests.upgrades.aggregates") for role in ("consume", "relay")
    ]
    wait_for(lambda: endings(system) == known["expected"], "every command's ending", 60)
    wait_for(lambda: system.count("outbox") == system.count("retries") == 0, "all published")
    newly = [i for i in known["expected"] if before.get(i) != known["expected"][i]]
    # A command that is sent again is known, and what comes now comes after all of its events.
    again, last = SentCommand(**known["settled"]), create()
    placed = [place(known["removed"])] if "removed" in known else []
    system.sender().send([again, *placed, last])
    wait_for(
        lambda: (
            {last.command_id, *(one.command_id for one in placed)}
            <= {heard.body["command_id"] for heard in list(subscriber.heard)}
        ),
        "the last event",
    )
    heard = [event.body["command_id"] for event in subscriber.all()]
    assert len(heard) == len(set(heard)) == unsent + len(newly) + len(placed) + 1
    assert {*newly, last.command_id} <= set(heard)
    # An order that comes again goes on from the version with which it went.
    versions = [event.headers["aggregate-version"] for event in subscriber.of_type("order.Placed")]
    assert versions == [3 for _ in placed]
    (letter,) = [x for x in letters(system) if x["command_id"] == known["failed"]]
    system.call_in_process("dead", "replay", str(letter["id"]))
    wait_for(lambda: endings(system)[known["failed"]] == "applied", "the replayed command")
    assert json.loads(system.call_in_process("show", "entity", known["entity"]))["value"] == "bug"
    assert [process.code for process in processes] == [None, None]


def test_the_previous_release_works_beside_this_one(
    old: Path, make_bare_system: Callable[[str], System], postgresql_database: str
) -> None:
    system = make_bare_system(postgresql_database)
    for command in ("migrate", "declare"):
        system.call(command, root=old)
    system.call("migrate")  # under the old ones' feet
    subscriber = system.subscriber()
    shared = {"PREFETCH_COUNT": "20", "BATCH_SIZE": "10", "LOG_LEVEL": "debug"}
    # This release waits three heartbeats for the queue to have no other consumer.
    shared["AMQP_URL"] = f"{system.amqp_url}?heartbeat=4"
    old_relay = system.start("relay", root=old)
    old_relay.wait_for_log("relaying")
    old_consumer = system.start("consume", root=old, **shared)
    old_consumer.wait_for_log("consuming")
    new_consumer = system.start("consume", **shared)
    consumers = old_consumer, new_consumer
    wait_for(lambda: system.count("processes", "role = 'consumer'") == 2, "both consumers")
    sent = traffic(200)
    system.sender().send(sent[:100])
    wait_for(lambda: subscriber.distinct() > 25, "events by the old relay", 60)
    assert old_relay.stop() == 0, old_relay.log()
    assert old_consumer.stop() == 0, old_consumer.log()
    relay = system.start("relay")
    relay.wait_for_log("relaying")
    system.sender().send(sent[100:])
    system.sender().send(sent[::10])
    wait_for(lambda: subscriber.distinct() == len(sent), "all events", 60)
    wait_for(lambda: system.waiting() == system.count("outbox") == 0, "nothing left")
    assert check(system, sent, subscriber.all(), table=TABLE, in_order=[]).problems == []
    for process in (*consumers, relay):
        assert process.stop() == 0, process.log()
    for consumer in consumers:
        assert consumer.log().count('"batch"') > 1, "one of the two has done nothing"


def test_the_previous_release_goes_on_after_a_rollback(
    old: Path, make_bare_system: Callable[[str], System], postgresql_database: str
) -> None:
    system = make_bare_system(postgresql_database)
    for command in ("migrate", "declare"):
        system.call(command, root=old)
    system.call("migrate")
    subscriber, entity = system.subscriber(), str(uuid4())
    consumer = system.start("consume", module=MISBEHAVING, RETRY_DELAYS="3600")
    sent = [create(entity), update(entity, "bug until 2"), update(entity, "fine")]
    system.sender().send(sent)
    wait_for(lambda: system.count("inbox") == 3, "all applied, or waiting")
    assert consumer.stop() == 0
    assert system.count("retries") == 2
    with Database(system.database_url) as database:
        make_due(database)
    for role in ("consume", "relay"):
        system.start(role, root=old)
    late = [update(entity, "later"), create()]
    system.sender().send(late)
    wait_for(lambda: subscriber.distinct() == 5, "the events of all")
    wait_for(lambda: system.count("retries") == 0, "no retry left")
    assert check(system, [*sent, *late], subscriber.all(), table=TABLE).problems == []


def traffic(number: int) -> list[SentCommand]:
    entities = [str(uuid4()) for _ in range(10)]
    updates = [update(entities[n % 10], f"value {n}") for n in range(number)]
    return [*map(create, entities), *updates]


def endings(system: System) -> dict[str, str]:
    rows = system.query("SELECT command_id, status FROM inbox")
    return {str(UUID(str(command_id))): str(status) for command_id, status in rows}


def letters(system: System) -> list[dict[str, object]]:
    return [json.loads(line) for line in system.call_in_process("dead", "list").splitlines()]
