"""A command that meets a locked row or table waits, and other commands go on."""

import itertools
from collections import Counter
from contextlib import suppress
from time import monotonic
from typing import Any
from unittest.mock import Mock
from uuid import uuid4

import pytest

from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.engine.errors import (
    LockTimeout,
)
from persistence.tables import retries
from tests.sample.thing import UpdateValue
from tests.sample.thing_table import things
from tests.support.component import rows
from tests.support.failing_batches import (
    IN_AN_HOUR,
    LOCKED,
    REFUSED,
    FailingBatchLoop,
    fine,
    locked_table,
    objecting,
)
from tests.support.messages import create, update
from worker.consumer import batcher, contention
from worker.consumer.pending import BatchSizer
from worker.definition.entry import AggregateKindAndId
from worker.dispatch import Dispatcher
from worker.processing import transaction, waiting
from worker.processing.forecasts import Admission, Forecasts
from worker.processing.locks import lock_policy, locked_commands
from worker.processing.locks.lock_policy import LOCKED_TABLE_RETRY_SECONDS
from worker.processing.locks.locked_commands import BusyRow
from worker.processing.recovery import MIN_CONFLICTS_FOR_OUTAGE


@pytest.fixture
def harness(sqlite: Database) -> FailingBatchLoop:
    return FailingBatchLoop(sqlite)


def test_only_the_command_that_needs_the_lock_waits(harness):
    assert harness.settle(50, objecting(LOCKED, 37)) == {"applied": 49, "retrying": 1}
    assert sorted(harness.intake.settled) == list(range(1, 51))
    assert not harness.loop.is_blocked_by_locked_tables


def test_it_waits_in_the_line_of_its_aggregate_and_says_why(harness):
    harness.settle(5, objecting(LOCKED, 3))
    (row,) = rows(harness.component.database, retries)
    assert (row["reason"], row["attempt"], row["error"]) == ("lock", 1, "LockTimeout: lock timeout")


def test_later_commands_for_the_same_aggregate_stay_behind_it(harness):
    thing = uuid4()
    harness.deliver(create(thing))
    harness.go_on(objecting(LOCKED, 1))
    harness.deliver(update(thing, "a"))
    harness.deliver(create(uuid4()))
    harness.deliver(update(thing, "b"))
    assert harness.go_on(fine) == {"applied": 1, "retrying": 3}
    waiting = [(row["line"], row["reason"]) for row in rows(harness.component.database, retries)]
    assert waiting == [(thing, "lock"), (thing, "turn"), (thing, "turn")]


def test_a_lock_on_everything_is_an_outage_in_which_all_are_kept(harness):
    with pytest.raises(LockTimeout):
        harness.settle(50, objecting(LOCKED, *range(1, 51)))
    assert len(harness.intake.settled) <= MIN_CONFLICTS_FOR_OUTAGE
    assert harness.loop.unsettled


def test_after_a_lock_on_everything_all_are_applied_in_their_order(harness):
    with pytest.raises(LockTimeout):
        harness.settle(50, objecting(LOCKED, *range(1, 51)))
    waiting = len(harness.intake.settled)
    assert harness.go_on(fine) == {"applied": 50 - waiting, "retrying": waiting}
    assert harness.intake.settled[waiting:] == sorted(harness.intake.settled[waiting:])


def test_however_many_rows_are_locked_the_others_go_on(harness):
    settled = harness.settle(100, objecting(LOCKED, *range(1, 80, 5)), 500)
    assert settled == {"applied": 84, "retrying": 16}


def test_nobody_waits_again_for_a_row_that_stays_locked(harness, monkeypatch):
    passed, thing, lock = [0.0], uuid4(), Dispatcher.lock
    monkeypatch.setattr(lock_policy, "monotonic", lambda: monotonic() + passed[0])
    monkeypatch.setattr(waiting, "LONG_LOCK_MICROSECONDS", 0)
    monkeypatch.setattr(locked_commands, "lock_retry_delay", lambda *_: 600.0)  # due only by hand
    monkeypatch.setattr(locked_commands, "WATCH_HOLDERS_AFTER_SECONDS", float("inf"))
    harness.deliver(create(thing))
    harness.go_on(fine)
    locked = lambda *given, **how: {("thing", thing)} | lock(*given, **how)  # noqa: E731 - once
    monkeypatch.setattr(Dispatcher, "lock", locked)
    harness.locks.note_long_lock()
    harness.deliver(update(thing, "a"))
    harness.go_on(fine)
    for _ in range(8):
        passed[0] += 0.4 * lock_policy.SKIP_LOCKED_MODE_DURATION_SECONDS
        harness.make_all_due()
        harness.go_on(fine)
    assert harness.waited == [True] + 9 * [False]


def test_a_locked_table_moves_no_backlog_into_ours(harness):
    for _ in range(3):
        with suppress(LockTimeout):
            harness.settle(20, locked_table("thing"))
    assert harness.loop.is_blocked_by_locked_tables
    assert harness.intake.settled == rows(harness.component.database, retries) == []
    assert 0 < harness.loop.seconds_until_work <= LOCKED_TABLE_RETRY_SECONDS


def test_what_a_locked_table_kept_is_applied_in_its_order(harness, monkeypatch):
    with pytest.raises(LockTimeout):
        harness.settle(20, locked_table("thing"))
    monkeypatch.setattr(lock_policy, "monotonic", lambda: monotonic() + LOCKED_TABLE_RETRY_SECONDS)
    assert harness.go_on(fine) == {"applied": 20}
    assert harness.intake.settled == list(range(1, 21))


def test_a_command_whose_class_raises_stays_behind_those_that_a_locked_table_keeps(
    harness, monkeypatch
):
    monkeypatch.setattr(lock_policy, "monotonic", lambda: 0.0)
    thing = uuid4()
    harness.deliver(create(thing))
    with pytest.raises(LockTimeout):
        harness.go_on(locked_table("thing"))
    monkeypatch.setattr(UpdateValue, "__init__", Mock(side_effect=RuntimeError("a bug")))
    harness.deliver(update(thing, "second"))
    harness.go_on(fine)
    assert harness.intake.settled == []


def test_a_command_that_waits_for_a_lock_is_tried_without_new_ones(harness):
    harness.settle(1, objecting(LOCKED, 1))
    harness.make_all_due()
    harness.settle(2, fine)
    assert harness.tried[-2:] in ([[1], [2, 3]], [[2, 3], [1]])


def test_commands_that_wait_for_a_lock_which_cannot_be_skipped_are_tried_alone(harness):
    harness.settle(3, objecting(LOCKED, 1, 2, 3))
    harness.make_all_due()
    harness.go_on(fine)
    assert harness.tried[-3:] == [[1], [2], [3]]


def apply_during_long_waits(harness, batch_seconds):
    harness.make_all_due()
    harness.tried.clear()
    long_waits = lock_policy.policy_in(lock_policy.WaitingLong(since=0, until=30))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(harness.locks, "policy", lambda: long_waits)
        patch.setattr(batcher, "monotonic", itertools.count(step=batch_seconds).__next__)
        patch.setattr(transaction, "monotonic", lambda: 0.0)
        harness.go_on(fine)
    harness.takes_waiting = False


def test_commands_that_have_met_a_lock_share_long_waits_once_one_has_got_it(harness):
    for tags in ([1, 2, 3], [4, 5, 6]):
        harness.settle(3, objecting(LOCKED, *tags))
        apply_during_long_waits(harness, batch_seconds=2)
        assert harness.tried == [tags[:1], tags[1:]]


@pytest.mark.parametrize(("seconds", "have_queued"), [(0.3, False), (2, True)])
def test_due_commands_count_as_queuing_only_if_far_slower_than_a_full_batch(
    harness, seconds, have_queued
):
    for _ in range(2):
        for _ in range(3):
            harness.deliver(create(uuid4()), headers=IN_AN_HOUR)
        harness.go_on(fine)
        harness.locks.note_commit = Mock()
        apply_during_long_waits(harness, seconds)
        assert harness.locks.note_commit.called == have_queued
    assert (harness.tried == [[4, 5, 6]]) == have_queued


@pytest.mark.parametrize("is_applied", [False, True])
def test_a_quick_batch_shows_that_the_lock_is_free_only_if_it_ends_a_command(
    harness, monkeypatch, is_applied
):
    long_waits = lock_policy.policy_in(lock_policy.WaitingLong(since=0, until=30))
    monkeypatch.setattr(harness.locks, "policy", lambda: long_waits)
    monkeypatch.setattr(batcher, "monotonic", lambda: 0.0)
    for _ in range(2):
        for _ in range(3):
            harness.deliver(create(uuid4()), headers=IN_AN_HOUR)
        harness.settle(int(is_applied), fine)
        harness.locks.note_commit = Mock()
        apply_during_long_waits(harness, batch_seconds=2)
        harness.locks.note_commit.assert_called()
    assert list(map(len, harness.tried)) == ([1, 1, 1] if is_applied else [3])


def test_the_wait_for_a_busy_row_does_not_prolong_the_long_waits_of_all_batches(harness):
    thing = uuid4()
    harness.deliver(create(thing))
    harness.go_on(objecting(REFUSED, 1))
    row = BusyRow(thing, uuid4(), ("thing", thing), wait_seconds=1)
    harness.loop._processor.locked_commands.note_wait(row, seconds=0)
    harness.locks.note_commit = Mock()
    apply_during_long_waits(harness, batch_seconds=2)
    assert harness.results["applied"] == 1
    harness.locks.note_commit.assert_not_called()


def test_a_commit_that_queues_does_not_make_batches_smaller(harness, monkeypatch):
    now, commit = [0.0], Batch.commit

    def commit_after_a_second(batch):
        now[0] += 1
        commit(batch)

    monkeypatch.setattr(Batch, "commit", commit_after_a_second)
    for module in (batcher, transaction):
        monkeypatch.setattr(module, "monotonic", lambda: now[0])
    harness.sizer = BatchSizer(10, target_seconds=0.2)
    harness.connect()
    harness.settle(20, fine)
    assert list(map(len, harness.tried)) == [10, 10]


def test_a_locked_table_is_tried_again_with_one_of_the_commands_that_wait_for_it(harness):
    with pytest.raises(LockTimeout):
        harness.settle(20, locked_table("thing"))
    assert len(harness.loop.batch_for_dry_run) == 1


def test_what_waited_before_a_table_was_locked_comes_first(harness, monkeypatch):
    thing, passed = uuid4(), [0.0]
    monkeypatch.setattr(lock_policy, "monotonic", lambda: monotonic() + passed[0])
    harness.deliver(create(thing))
    harness.go_on(fine)
    harness.deliver(update(thing, "first"))
    harness.go_on(objecting(REFUSED, 2))
    assert harness.reasons() == ["attempt"]
    harness.deliver(update(thing, "second"))
    for _ in range(9):
        with suppress(LockTimeout):
            harness.go_on(locked_table("thing"), steps=1)
    harness.make_all_due()
    for _ in range(9):
        with suppress(LockTimeout):
            harness.go_on(locked_table("thing"), steps=1)
    passed[0] += 60
    harness.go_on(fine)
    assert [row["value"] for row in rows(harness.component.database, things)] == ["second"]


def test_a_line_that_cannot_go_on_has_one_turn_before_a_new_command(harness, monkeypatch):
    """Its first command waits for a second aggregate, which the new one does not name."""
    thing, lock = uuid4(), Dispatcher.lock

    def second_is_locked(
        handlers: Dispatcher, commands: Any, **policy: Any
    ) -> set[AggregateKindAndId]:
        needs_it = any(getattr(command, "value", None) == "first" for command in commands)
        return lock(handlers, commands, **policy) | ({("thing", thing)} if needs_it else set())

    monkeypatch.setattr(Dispatcher, "lock", second_is_locked)
    harness.takes_waiting = True
    harness.deliver(create(thing))
    harness.deliver(update(thing, "first"))
    harness.go_on(fine, steps=4)
    harness.deliver(update(thing, "second"))
    harness.deliver(create(uuid4()))
    harness.scheduler.wake_up()
    harness.go_on(fine, steps=9)
    assert harness.intake.settled == [1, 2, 3, 4]


@pytest.mark.parametrize("looks", range(1, 5))
def test_whenever_a_locked_table_is_tried_again_its_first_command_is_first(
    harness, monkeypatch, looks
):
    monkeypatch.setattr(lock_policy, "monotonic", lambda: 0.0)
    with pytest.raises(LockTimeout):
        harness.settle(4, locked_table("thing"))
    clock = itertools.chain([0.0] * looks, itertools.repeat(2 * LOCKED_TABLE_RETRY_SECONDS))
    monkeypatch.setattr(lock_policy, "monotonic", lambda: next(clock))
    harness.objection = fine
    for _ in range(9):
        harness.loop.step()
    assert harness.intake.settled == [1, 2, 3, 4]


def test_a_due_command_of_a_locked_table_is_not_read_without_a_pause(harness, monkeypatch):
    monkeypatch.setattr(lock_policy, "monotonic", lambda: 0.0)
    # The first pause is so short that it can pass during the test.
    monkeypatch.setattr(locked_commands, "FIRST_LOCK_RETRY_SECONDS", 2.0)
    harness.settle(1, objecting(REFUSED, 1))
    harness.make_all_due()
    harness.objection = locked_table("thing")
    for _ in range(2):  # with and without waiting for locks
        harness.loop.step()
    assert harness.locks.policy().locked_kinds == {"thing"}
    harness.go_on(fine, steps=3)
    assert harness.reasons() == ["lock"]
    assert harness.loop.seconds_until_work > 0


def test_nobody_waits_again_for_another_lock_that_stays(harness, monkeypatch):
    """The lock is not that of an aggregate, so it cannot be skipped."""
    now = [0.0]
    monkeypatch.setattr(lock_policy, "monotonic", lambda: now[0])
    harness.settle(1, objecting(LOCKED, 1))
    for _ in range(8):
        now[0] += 0.4 * lock_policy.SKIP_LOCKED_MODE_DURATION_SECONDS
        harness.make_all_due()
        harness.go_on(objecting(LOCKED, 1))
    assert harness.waited == [True] + 9 * [False]


def test_the_active_consumer_queues_again_after_pauses_that_grow(monkeypatch):
    clock = Mock(return_value=100.0)
    monkeypatch.setattr(lock_policy, "monotonic", clock)
    locks, waits = lock_policy.ActiveConsumerLocks(), []
    for step in range(120):
        clock.return_value = 100 + step / 4
        policy = locks.policy()
        if policy.waits_for_aggregates:
            waits.append((step / 4, policy.timeout))
            locks.note_timeout()
    assert waits == [(0, 0.2), *((at, 0.35) for at in (0.5, 1, 2, 4, 8, 16, 24))]


def test_the_active_consumer_waits_long_only_until_that_fails():
    locks = lock_policy.ActiveConsumerLocks()
    assert locks.try_long_waits()
    assert locks.policy() == lock_policy.LockPolicy(waits_for_aggregates=False, timeout=None)
    locks.note_timeout()
    assert not locks.try_long_waits()
    assert locks.policy().timeout


@pytest.mark.parametrize(("batch_seconds", "end"), [(0.125, 1), (0.5, 30)])
def test_long_waits_end_when_batches_are_quick_again(monkeypatch, batch_seconds, end):
    clock = Mock(return_value=0.0)
    monkeypatch.setattr(lock_policy, "monotonic", clock)
    locks = lock_policy.ActiveConsumerLocks()
    locks.try_long_waits()
    while locks.policy().timeout is None and clock() < 60:
        clock.return_value += batch_seconds
        locks.note_commit(batch_seconds)
    assert clock() == end


def test_other_waiting_commands_have_a_turn_between_the_batches_of_a_busy_row(harness):
    thing = uuid4()
    harness.deliver(create(thing))
    harness.go_on(fine)
    for number in range(9):
        harness.deliver(update(thing, str(number)))
    harness.deliver(create(uuid4()))
    harness.go_on(objecting(REFUSED, 2, 11))
    harness.make_all_due()
    harness.loop._processor._shared.max_seconds = 0  # Each batch has time for one command.
    row = BusyRow(thing, uuid4(), ("thing", thing), wait_seconds=1)
    harness.loop._processor.locked_commands.note_wait(row, seconds=0)
    harness.tried.clear()
    harness.go_on(fine, steps=2)
    assert 11 not in harness.tried[0]
    assert 11 in harness.tried[1]


@pytest.fixture
def list_of_lone_commands(harness, monkeypatch):
    """Return the id of a thing for which five commands wait, each of which commits alone."""
    thing = uuid4()
    harness.deliver(create(thing))
    harness.go_on(fine)
    for number in range(5):
        harness.deliver(update(thing, str(number)))
    harness.go_on(objecting(REFUSED, 2))
    harness.make_all_due()
    harness.tried.clear()
    monkeypatch.setattr(Forecasts, "open_admission", lambda it: Admission(it, harness.component))
    monkeypatch.setattr(Forecasts, "commits_alone", lambda *_: True)
    return thing


@pytest.mark.parametrize(("turn_seconds", "wait_count"), [(600, 4), (0, 1)])
def test_commands_that_commit_alone_queue_for_their_busy_row_during_a_whole_turn(
    harness, list_of_lone_commands, monkeypatch, turn_seconds, wait_count
):
    monkeypatch.setattr(contention, "BUSY_ROW_TURN_SECONDS", turn_seconds)
    thing = list_of_lone_commands
    row = BusyRow(thing, uuid4(), ("thing", thing), wait_seconds=1)
    harness.loop._processor.locked_commands.note_wait(row, seconds=0)
    monkeypatch.setattr(locked_commands.LockedCommands, "note_wait", Mock())
    wait = Mock()
    monkeypatch.setattr(transaction, "wait_for_busy_row", wait)
    harness.go_on(fine, steps=4)
    assert (harness.tried, wait.call_count) == ([[2], [3], [4], [5]], wait_count)


def test_owed_commands_that_commit_alone_are_read_together(
    harness, list_of_lone_commands, monkeypatch
):
    joined = Counter({list_of_lone_commands: 2})
    harness.scheduler.note_result(transaction.BatchResult(joined_ready_lists=joined))
    take_owed = Mock(wraps=harness.scheduler.take_owed)
    monkeypatch.setattr(harness.scheduler, "take_owed", take_owed)
    harness.go_on(fine, steps=4)
    # The first has met an error, and so has a turn of its own.
    assert (harness.tried, take_owed.call_count) == ([[2], [3], [4], [5]], 2)


def test_commands_that_commit_alone_take_no_transaction_behind_one_that_waits_again(
    harness, list_of_lone_commands, monkeypatch
):
    rows_of_list = harness.scheduler.take_list(list_of_lone_commands, 10)
    monkeypatch.setattr(harness.scheduler, "take_due", Mock(side_effect=[rows_of_list, [], [], []]))
    harness.go_on(objecting(REFUSED, 2), steps=4)
    assert harness.tried == [[2]]
