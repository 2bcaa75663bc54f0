"""The decisions about a failed batch, and the state that they keep."""

from dataclasses import replace

import pytest

from persistence.engine import errors
from worker.consumer import recovery
from worker.consumer.recovery import (
    MIN_CONFLICTS_FOR_OUTAGE,
    DatabaseState,
    Defer,
    FailCommand,
    FailedBatch,
    Outage,
    Repeat,
    RepeatWithoutWaiting,
    Split,
    Tried,
    recover,
)

WORKING, AWAY, WRITABLE = DatabaseState.WORKING, DatabaseState.AWAY, DatabaseState.WRITABLE
REPEATED = Tried(was_repeated=True)
HALVES = Split()
PARTS = Split(was_too_slow=True)
CONFLICT = errors.Conflict("deadlock")

# The error, whether the batch is first repeated, and then the decision for several and for one.
TABLE = [
    (errors.Collision, True, HALVES, FailCommand),
    (errors.Conflict, True, HALVES, Defer),
    (errors.Stale, True, HALVES, Defer),
    (errors.Locked, False, HALVES, Defer),
    (errors.Doubtful, False, HALVES, Defer),
    (errors.Refused, False, HALVES, FailCommand),
    (errors.TooSlow, False, PARTS, FailCommand),
    (errors.Silent, False, PARTS, Outage),
    (errors.StorageUnavailable, False, Outage, Outage),
    (errors.Unsuitable, False, Outage, Outage),
]


def test_the_table_has_every_error_that_the_database_reports():
    assert set(errors.ERRORS) <= {error_class for error_class, *_ in TABLE}


@pytest.mark.parametrize("size", [1, 4])
@pytest.mark.parametrize(("error_class", "is_repeated", "for_several", "for_one"), TABLE)
def test_each_error_has_its_decision(error_class, is_repeated, for_several, for_one, size):
    error = error_class("failed")
    batch = FailedBatch(error, size, waited_for_locks=False)
    decision, tried = recover(batch, Tried())
    if is_repeated:
        assert (decision, tried) == (Repeat(), REPEATED)
        decision, tried = recover(batch, tried)
    expected = for_one if size == 1 else for_several
    assert decision == (expected if isinstance(expected, Split) else expected(error))
    assert not tried.was_repeated
    assert tried.database is (AWAY if expected is Outage else WORKING)


@pytest.mark.parametrize("tried", [Tried(), REPEATED])
@pytest.mark.parametrize("size", [1, 4])
@pytest.mark.parametrize(
    ("waited", "kind", "skipped_kind"),
    [(True, None, None), (True, "thing", None), (False, "thing", "thing")],
    ids=["another lock", "a row or a table of aggregates", "a table of aggregates"],
)
def test_a_lock_timeout_ends_the_waiting_for_locks(tried, size, waited, kind, skipped_kind):
    error = errors.Locked("lock timeout")
    error.kind = kind
    batch = FailedBatch(error, size, waited_for_locks=waited)
    assert recover(batch, tried) == (RepeatWithoutWaiting(skipped_kind), REPEATED)


@pytest.mark.parametrize(
    ("error_class", "size", "decision_class"),
    [
        (errors.StorageUnavailable, 4, Split),
        (errors.StorageUnavailable, 1, Defer),
        (errors.Silent, 4, Split),
        (errors.Silent, 1, Defer),
        (errors.TooSlow, 1, FailCommand),
    ],
)
def test_after_a_test_write_a_command_is_taken_for_the_cause(error_class, size, decision_class):
    decision, tried = recover(FailedBatch(error_class("away"), size), Tried(database=WRITABLE))
    assert type(decision) is decision_class
    assert tried.database is WRITABLE


def test_a_statement_that_somebody_cancelled_costs_no_attempt():
    error = errors.TooSlow("cancelled")
    assert recover(FailedBatch(error, 1, ended_before_deadline=True), Tried())[0] == Defer(error)
    assert recover(FailedBatch(error, 4, ended_before_deadline=True), Tried())[0] == PARTS


@pytest.mark.parametrize(("size", "allowed"), [(1, 8), (16, 8), (50, 11), (1024, 20)])
def test_the_first_conflict_allows_enough_further_ones_to_isolate_a_command(size, allowed):
    _, tried = recover(FailedBatch(CONFLICT, size), REPEATED)
    assert (tried.conflicts, tried.max_conflicts) == (1, allowed)
    _, tried = recover(FailedBatch(CONFLICT, 1), replace(tried, was_repeated=True))
    assert (tried.conflicts, tried.max_conflicts) == (2, allowed)


@pytest.mark.parametrize(
    ("earlier_conflicts", "batch", "decision", "conflicts_added"),
    [
        (MIN_CONFLICTS_FOR_OUTAGE - 1, FailedBatch(CONFLICT, 1), Defer(CONFLICT), 1),
        (MIN_CONFLICTS_FOR_OUTAGE, FailedBatch(CONFLICT, 1), Outage(CONFLICT, True), 1),
        (MIN_CONFLICTS_FOR_OUTAGE, FailedBatch(CONFLICT, 2), HALVES, 1),
        (100, FailedBatch(CONFLICT, 1, has_waiting_commands=True), Defer(CONFLICT), 0),
    ],
)
def test_too_many_successive_conflicts_of_new_commands_are_an_outage(
    earlier_conflicts, batch, decision, conflicts_added
):
    decided, tried = recover(batch, replace(REPEATED, conflicts=earlier_conflicts))
    assert decided == decision
    assert tried.conflicts == earlier_conflicts + conflicts_added
    assert tried.database is (AWAY if isinstance(decision, Outage) else WORKING)


@pytest.mark.parametrize(
    ("before", "has_pending", "after_commit", "after_deferral"),
    [
        (WORKING, False, WORKING, WORKING),
        (WORKING, True, WORKING, WORKING),
        (WRITABLE, False, WORKING, WORKING),
        (WRITABLE, True, WRITABLE, AWAY),
    ],
)
def test_a_commit_resets_the_conflicts_and_a_deferral_keeps_them(
    before, has_pending, after_commit, after_deferral
):
    tried = Tried(was_repeated=True, database=before, conflicts=3, max_conflicts=20)
    committed = recovery.after_commit(tried, has_pending_commands=has_pending)
    deferred = recovery.after_deferral(tried, has_pending_commands=has_pending)
    assert committed == Tried(database=after_commit)
    assert deferred == Tried(database=after_deferral, conflicts=3, max_conflicts=20)


def test_an_outage_and_its_test_write_keep_the_conflicts():
    away = recovery.after_outage(Tried(conflicts=9))
    assert away == Tried(database=AWAY, conflicts=9)
    assert recovery.after_test_write(away) == Tried(database=WRITABLE, conflicts=9)
