"""The decisions about a failed batch, and the state that they keep."""

from dataclasses import replace

import pytest

from persistence.engine import errors
from worker.processing import recovery
from worker.processing.recovery import (
    MIN_CONFLICTS_FOR_OUTAGE,
    DatabaseState,
    Defer,
    FailCommand,
    FailedBatch,
    Outage,
    RecoveryState,
    Repeat,
    RepeatWithoutWaiting,
    Split,
    decide,
)

WORKING, AWAY, WRITABLE = DatabaseState.WORKING, DatabaseState.UNAVAILABLE, DatabaseState.WRITABLE
REPEATED = RecoveryState(was_repeated=True)
HALVES = Split()
PARTS = Split(was_too_slow=True)
CONFLICT = errors.TransactionConflict("deadlock")

# The error, whether the batch is first repeated, and then the decision for several and for one.
TABLE = [
    (errors.ConcurrentWrite, True, HALVES, FailCommand),
    (errors.TransactionConflict, True, HALVES, Defer),
    (errors.StaleSession, True, HALVES, Defer),
    (errors.LockTimeout, False, HALVES, Defer),
    (errors.AmbiguousDatabaseError, False, HALVES, Defer),
    (errors.StatementRefused, False, HALVES, FailCommand),
    (errors.StatementTimeout, False, PARTS, FailCommand),
    (errors.DatabaseTimeout, False, PARTS, Outage),
    (errors.DatabaseUnavailable, False, Outage, Outage),
    (errors.UnsuitableDatabase, False, Outage, Outage),
]


def test_the_table_has_every_error_that_the_database_reports():
    assert set(errors.ERROR_CLASSES_COUNTED_IN_METRICS) <= {
        error_class for error_class, *_ in TABLE
    }


@pytest.mark.parametrize("size", [1, 4])
@pytest.mark.parametrize(("error_class", "is_repeated", "for_several", "for_one"), TABLE)
def test_each_error_has_its_decision(error_class, is_repeated, for_several, for_one, size):
    error = error_class("failed")
    batch = FailedBatch(error, size, waited_for_locks=False)
    decision, tried = decide(batch, RecoveryState())
    if is_repeated:
        assert (decision, tried) == (Repeat(), REPEATED)
        decision, tried = decide(batch, tried)
    expected = for_one if size == 1 else for_several
    assert decision == (expected if isinstance(expected, Split) else expected(error))
    assert not tried.was_repeated
    assert tried.database is (AWAY if expected is Outage else WORKING)


@pytest.mark.parametrize("tried", [RecoveryState(), REPEATED])
@pytest.mark.parametrize("size", [1, 4])
@pytest.mark.parametrize(
    ("waited", "kind", "skipped_kind"),
    [(True, None, None), (True, "thing", None), (False, "thing", "thing")],
    ids=["another lock", "a row or a table of aggregates", "a table of aggregates"],
)
def test_a_lock_timeout_ends_the_waiting_for_locks(tried, size, waited, kind, skipped_kind):
    error = errors.LockTimeout("lock timeout")
    error.aggregate_type = kind
    batch = FailedBatch(error, size, waited_for_locks=waited)
    assert decide(batch, tried) == (
        RepeatWithoutWaiting(skipped_kind),
        REPEATED,
    )


@pytest.mark.parametrize(
    ("error_class", "size", "decision_class"),
    [
        (errors.DatabaseUnavailable, 4, Split),
        (errors.DatabaseUnavailable, 1, Defer),
        (errors.DatabaseTimeout, 4, Split),
        (errors.DatabaseTimeout, 1, Defer),
        (errors.StatementTimeout, 1, FailCommand),
    ],
)
def test_after_a_test_write_a_command_is_taken_for_the_cause(error_class, size, decision_class):
    decision, tried = decide(
        FailedBatch(error_class("away"), size), RecoveryState(database=WRITABLE)
    )
    assert type(decision) is decision_class
    assert tried.database is WRITABLE


def test_a_statement_that_somebody_cancelled_costs_no_attempt():
    error = errors.StatementTimeout("cancelled")
    assert decide(FailedBatch(error, 1, ended_before_deadline=True), RecoveryState())[0] == Defer(
        error
    )
    assert decide(FailedBatch(error, 4, ended_before_deadline=True), RecoveryState())[0] == PARTS


@pytest.mark.parametrize(("size", "allowed"), [(1, 8), (16, 8), (50, 11), (1024, 20)])
def test_the_first_conflict_allows_enough_further_ones_to_isolate_a_command(size, allowed):
    _, tried = decide(FailedBatch(CONFLICT, size), REPEATED)
    assert (tried.conflicts, tried.max_conflicts) == (1, allowed)
    _, tried = decide(FailedBatch(CONFLICT, 1), replace(tried, was_repeated=True))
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
    decided, tried = decide(batch, replace(REPEATED, conflicts=earlier_conflicts))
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
    tried = RecoveryState(was_repeated=True, database=before, conflicts=3, max_conflicts=20)
    committed = recovery.after_commit(tried, has_pending_commands=has_pending)
    deferred = recovery.after_deferral(tried, has_pending_commands=has_pending)
    assert committed == RecoveryState(database=after_commit)
    assert deferred == RecoveryState(database=after_deferral, conflicts=3, max_conflicts=20)


def test_an_outage_and_its_test_write_keep_the_conflicts():
    away = recovery.after_outage(RecoveryState(conflicts=9))
    assert away == RecoveryState(database=AWAY, conflicts=9)
    assert recovery.after_test_write(away) == RecoveryState(database=WRITABLE, conflicts=9)
