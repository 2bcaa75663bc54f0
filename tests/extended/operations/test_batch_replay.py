"""Many letters are replayed in batches, which stop in time; what came of it is kept."""

import json
from collections import Counter
from dataclasses import replace
from datetime import timedelta
from unittest.mock import patch
from uuid import uuid4

import pytest
from sqlalchemy import delete

from persistence.batches.batch import Batch
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.engine.database import Database
from persistence.engine.errors import (
    ConcurrentWrite,
    DatabaseUnavailable,
    PersistenceError,
    TransactionConflict,
)
from persistence.operations import replays
from persistence.operations.replays import Operation, update_replay_counts
from persistence.operations.retention import OPERATION_PURGE_RULE
from persistence.relay_session import RelaySession
from persistence.tables import dead_letters, inbox, outbox
from tests.support.component import rows
from tests.support.messages import UPDATE, create, read, update
from tests.support.replay_scenario import ReplayScenario
from worker.operations import replaying
from worker.operations.letters import preview_replay
from worker.operations.replaying import replay_dead_letter
from worker.operations.resending import DeadLetterResender
from worker.runtime.exceptions import NotReplayable, StopRequested


@pytest.fixture
def scenario(database: Database) -> ReplayScenario:
    return ReplayScenario(database)


def counts(operation: Operation) -> dict[str, int]:
    names = "asked", "sent", "applied", "rejected", "failed_again", "skipped", "cancelled"
    return {name: count for name in names if (count := getattr(operation, name))}


def test_batches_grow_as_long_as_all_goes_well(scenario):
    ids = scenario.failed(40)
    scenario.broken.clear()
    ended = scenario.replay(ids)
    assert scenario.sizes() == [1, 2, 5, 20, 12]
    assert (ended.state, counts(ended)) == ("done", {"asked": 40, "sent": 40, "applied": 40})
    assert rows(scenario.database, dead_letters) == []


def test_the_same_failure_again_ends_it_and_each_was_tried_once(scenario):
    ids = scenario.failed(20)
    for thing_id in list(scenario.broken)[:4]:
        del scenario.broken[thing_id]
    ended = scenario.replay(ids)
    assert scenario.sizes() == [1, 2, 5]
    assert ended.state == "stopped"
    expected = {"asked": 20, "sent": 8, "applied": 4, "failed_again": 4, "cancelled": 12}
    assert counts(ended) == expected
    (group,) = {letter.fingerprint for letter in scenario.views.walk(ALL_DEAD_LETTERS)}
    assert f"came again, that of group {group}: RuntimeError: a bug" in (ended.reason or "")
    assert scenario.views.count(ALL_DEAD_LETTERS) == 16


def test_the_one_attempt_of_a_replay_is_the_next_one(scenario):
    """However many a command may have: it was given up after two."""
    ids = scenario.failed(1)
    scenario.component.settings = replace(scenario.component.settings, max_attempts=5)
    assert counts(scenario.replay(ids)) == {"asked": 1, "sent": 1, "failed_again": 1}
    assert sorted(row["attempt"] for row in rows(scenario.database, inbox)) == [1, 3]


def test_a_failure_of_another_kind_ends_it_when_it_comes_again(scenario):
    ids = scenario.failed(20)
    for thing_id in scenario.broken:
        scenario.broken[thing_id] = ValueError("another bug")
    ended = scenario.replay(ids)
    assert scenario.sizes() == [1, 2]  # the first is news, and costs the others nothing
    assert counts(ended)["failed_again"] == 3


def test_a_new_failure_that_comes_once_ends_nothing(scenario):
    ids = scenario.failed(4)
    first = next(iter(scenario.broken))
    scenario.broken = {first: ValueError("another bug")}
    ended = scenario.replay(ids)
    expected = {"asked": 4, "sent": 4, "applied": 3, "failed_again": 1}
    assert (ended.state, counts(ended)) == ("done", expected)


def test_letters_of_one_aggregate_are_applied_in_their_order_each_after_the_one_before(scenario):
    one, other = scenario.things(2)
    values = [(one, "1"), (one, "2"), (one, "3"), (other, "1"), (other, "2")]
    commands = [update(thing_id, value) for thing_id, value in values]
    ids = scenario.fail(commands[:3]) + scenario.fail(commands[3:])
    scenario.broken.clear()
    scenario.replay(ids)
    sent = [[(c.command.thing_id, c.command.value) for c in batch] for batch in scenario.batches]
    assert sent == [[(one, "1")], [(one, "2"), (other, "1")], [(one, "3"), (other, "2")]]


def test_what_failed_again_keeps_its_place_in_the_order(scenario):
    (one,) = scenario.things(1)
    ids = scenario.fail([update(one, str(number)) for number in range(3)])
    with scenario.database.engine.begin() as connection:  # in one millisecond
        connection.execute(dead_letters.update().values(attempts=["2026-01-01T00:00:00.000Z"]))
    assert scenario.replay(ids).state == "stopped"
    again = scenario.views.ids_in_replay_order(ALL_DEAD_LETTERS)
    assert again[0] == max(again)
    bodies = {
        letter.id: json.loads(letter.body)["value"]
        for letter in scenario.views.walk(ALL_DEAD_LETTERS)
    }
    assert [bodies[letter_id] for letter_id in again] == ["0", "1", "2"]


def test_one_that_cannot_be_sent_costs_the_others_nothing(scenario):
    ids = scenario.failed(4)
    scenario.broken.clear()
    with scenario.database.engine.begin() as connection:
        gone = dead_letters.c.id == ids[1]
        connection.execute(dead_letters.delete().where(gone))
        cut = dead_letters.update().where(dead_letters.c.id == ids[2])
        connection.execute(cut.values(body_bytes=10**6))
    ended = scenario.replay(ids)
    assert counts(ended) == {"asked": 4, "sent": 2, "applied": 2, "skipped": 2}
    assert scenario.replaying.left == {
        ids[1]: f"There is no dead letter {ids[1]}.",
        ids[
            2
        ]: "Only the beginning of its body was kept; its sender must send it anew, under another"
        " command_id.",
    }


def test_two_letters_of_one_command_are_sent_once(scenario):
    (letter_id,) = scenario.failed(1)
    scenario.broken.clear()
    (row,) = rows(scenario.database, dead_letters)
    with scenario.database.engine.begin() as connection:
        connection.execute(dead_letters.insert(), {**row, "id": letter_id + 1})
    ended = scenario.replay([letter_id, letter_id + 1])
    assert counts(ended) == {"asked": 2, "sent": 1, "applied": 1, "skipped": 1}
    assert "is applied; only a failed one" in scenario.replaying.left[letter_id + 1]


def test_a_batch_that_collides_is_sent_one_by_one(scenario):
    ids = scenario.failed(3)
    scenario.broken.clear()
    commit = Batch.commit
    large: list[int] = []

    def collide(batch: Batch) -> None:
        if len(batch.waiting.pending_inserts[1]) > 1:
            large.append(len(batch.waiting.pending_inserts[1]))
            raise ConcurrentWrite("Another transaction has settled a command of this batch.")
        commit(batch)

    with patch.object(Batch, "commit", collide):
        ended = scenario.replay(ids)
    assert large == [2]
    assert counts(ended) == {"asked": 3, "sent": 3, "applied": 3}


def test_what_comes_in_meanwhile_stays(scenario):
    ids = scenario.failed(5)
    scenario.broken.clear()
    (new,) = scenario.things(1)
    came: list[int] = []

    def come_in() -> None:
        if len(scenario.batches) == 1 and not came:
            came.append(0)
            came[0] = scenario.fail([update(new, "x")])[0]

    scenario.before_each = come_in
    scenario.replay(ids)
    assert [letter.id for letter in scenario.views.walk(ALL_DEAD_LETTERS)] == came


def test_a_stop_leaves_the_rest_and_says_so(scenario):
    ids = scenario.failed(9)
    scenario.broken.clear()

    def stop() -> None:
        if len(scenario.batches) == 2:
            raise StopRequested

    scenario.before_each = stop
    ended = scenario.replay(ids)
    assert (ended.state, ended.sent, ended.cancelled) == ("cancelled", 3, 6)
    assert scenario.views.count(ALL_DEAD_LETTERS) == 6
    update_replay_counts(scenario.database, "tests")
    assert scenario.operations.find(ended.id).applied == 3


def test_an_outage_ends_it_and_what_was_sent_is_told_later(scenario):
    ids = scenario.failed(9)
    scenario.broken.clear()

    def fail() -> None:
        if len(scenario.batches) == 2:
            raise DatabaseUnavailable("the server is gone")

    scenario.before_each = fail
    with pytest.raises(DatabaseUnavailable):
        scenario.replay(ids)
    (ended,) = scenario.operations.latest(10)
    assert (ended.state, ended.reason, ended.sent) == ("broken off", "the server is gone", 3)


def test_a_replay_goes_on_where_nothing_that_people_did_is_kept(scenario):
    ids = scenario.failed(3)
    scenario.broken.clear()
    with RelaySession(scenario.database, "tests") as session:
        scenario.before_each = lambda: session.purge(OPERATION_PURGE_RULE, 0)
        ended = scenario.replay(ids)
    assert counts(ended) == {"asked": 3, "sent": 3, "applied": 3}
    assert rows(scenario.database, replays.operation_commands) == []


def test_an_operation_that_is_gone_is_no_other_one_and_sends_nothing(scenario):
    (letter_id,) = scenario.failed(1)
    scenario.operations.begin("ann", {}, 1)
    gone = scenario.operations.begin("bob", {}, 1)
    with scenario.database.engine.begin() as connection:
        connection.execute(delete(replays.operations).where(replays.operations.c.id == gone))
    with pytest.raises(PersistenceError, match=f"operation {gone} "):
        scenario.operations.find(gone)
    with pytest.raises(PersistenceError):
        DeadLetterResender(scenario.component, gone).send([letter_id])
    assert rows(scenario.database, replays.operation_commands) == []
    assert len(rows(scenario.database, dead_letters)) == 1


def test_a_rate_is_kept(scenario, monkeypatch):
    ids = scenario.failed(7)
    scenario.broken.clear()
    slept: list[float] = []
    monkeypatch.setattr(replaying, "sleep", slept.append)
    monkeypatch.setattr(replaying, "monotonic", lambda: sum(slept))
    sent_at: dict[int, float] = {}

    def watch(operation, idle_seconds):
        sent_at.setdefault(operation.sent, sum(slept))
        scenario.consume(operation, idle_seconds)

    replaying.Replay(scenario.component, ids, watch, rate=2).run("ann", {})
    assert scenario.sizes() == [1, 2, 2, 2]
    assert sent_at == pytest.approx({0: 0, 1: 0, 3: 0.5, 5: 1.5, 7: 2.5})


def test_a_replay_that_is_cancelled_while_it_keeps_its_rate_sends_no_more(scenario, monkeypatch):
    ids = scenario.failed(2)
    scenario.broken.clear()
    monkeypatch.setattr(replaying, "sleep", lambda _seconds: scenario.replaying.cancel())
    ended = scenario.replay(ids, rate=0.01)
    assert (ended.state, ended.sent) == ("cancelled", 1)


def test_a_replay_that_is_cancelled_while_a_transaction_waits_in_vain_ends_as_cancelled(scenario):
    ids = scenario.failed(2)

    def time_out() -> None:
        scenario.replaying.cancel()
        raise TransactionConflict("the lock timeout has passed")

    scenario.before_each = time_out
    ended = scenario.replay(ids)
    assert ended.state == "cancelled"
    assert "the lock timeout has passed" in ended.reason


def test_a_process_that_was_killed_leaves_an_operation_that_says_so(scenario, monkeypatch):
    scenario.operations.begin("ann", {}, 5)
    (running,) = scenario.operations.latest(10)
    later = scenario.database.now() + timedelta(minutes=3)
    monkeypatch.setattr(scenario.database, "now", lambda: later)
    (broken_off,) = scenario.operations.latest(10)
    assert (running.state, broken_off.state) == ("running", "broken off")


def test_one_is_replayed_with_all_its_attempts_and_its_operation_tells_what_came_of_it(scenario):
    (letter_id,) = scenario.failed(1)
    replay_dead_letter(scenario.component, letter_id, "ann")
    (asked,) = scenario.operations.latest(10)
    assert (asked.state, asked.sent, asked.waiting) == ("done", 1, 1)
    scenario.consume()
    update_replay_counts(scenario.database, "tests")
    assert scenario.operations.find(asked.id).waiting == 1
    scenario.broken.clear()
    scenario.consume()
    update_replay_counts(scenario.database, "tests")
    assert counts(scenario.operations.find(asked.id)) == {"asked": 1, "sent": 1, "applied": 1}


def test_a_letter_that_cannot_be_replayed_is_an_operation_too(scenario):
    with pytest.raises(NotReplayable):
        replay_dead_letter(scenario.component, 7, "ann")
    (asked,) = scenario.operations.latest(10)
    assert (asked.reason, counts(asked)) == (
        "There is no dead letter 7.",
        {"asked": 1, "skipped": 1},
    )


def test_what_ended_is_counted_once_whoever_looks(scenario):
    ids = scenario.failed(3)
    scenario.broken.clear()
    ended = scenario.replay(ids)
    for _ in range(2):
        update_replay_counts(scenario.database, "tests")
    assert scenario.operations.find(ended.id).applied == 3
    assert rows(scenario.database, replays.operation_commands) == []


def test_what_the_inbox_has_forgotten_is_waited_for_no_more(scenario):
    (letter_id,) = scenario.failed(1)
    replay_dead_letter(scenario.component, letter_id, "ann")
    with scenario.database.engine.begin() as connection:
        connection.execute(inbox.delete())
    update_replay_counts(scenario.database, "tests")
    (asked,) = scenario.operations.latest(10)
    assert (asked.sent, asked.waiting, asked.applied) == (1, 0, 0)


def test_an_event_is_put_back_and_counts_as_sent(scenario):
    (letter_id,) = scenario.failed(1)
    event = {
        "sent-as": "event",
        "message_id": "m",
        "correlation_id": "c",
        "timestamp": 0,
        "headers": {},
        "reply_to": None,
        "aggregate_id": None,
    }
    with scenario.database.engine.begin() as connection:
        connection.execute(dead_letters.update().values(properties=event, type="thing.Updated"))
        connection.execute(outbox.delete())
    replay_dead_letter(scenario.component, letter_id, "ann")
    assert counts(scenario.operations.latest(1)[0]) == {"asked": 1, "sent": 1}
    assert [row["message_id"] for row in rows(scenario.database, outbox)] == ["m"]


def test_a_preview_tells_what_can_be_read_and_changes_nothing(scenario):
    (good,) = scenario.failed(1)
    scenario.processor.apply([read(UPDATE, update(uuid4(), 7)) for _ in range(2)])
    scenario.processor.apply([read("thing.Explode", create())])
    before = rows(scenario.database, dead_letters)
    ids = [*scenario.views.ids_in_replay_order(ALL_DEAD_LETTERS), 999]
    found = preview_replay(scenario.component, scenario.views, ids)
    assert found.readable == 1
    assert good not in found.left
    whys = Counter(dict(found.reasons))
    assert [count for _, count in found.reasons] == [2, 1, 1]
    assert whys["It still cannot be read (invalid): value: Not a valid string."] == 2
    assert rows(scenario.database, dead_letters) == before
