"""A batch that the database refuses is repeated or split, or begins an outage."""

import itertools
from contextlib import suppress
from math import inf
from uuid import uuid4

import pytest
from sqlalchemy import event, text
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.engine.errors import (
    AmbiguousDatabaseError,
    ConcurrentWrite,
    DatabaseTimeout,
    DatabaseUnavailable,
    LockTimeout,
    PersistenceError,
    StatementTimeout,
    TransactionConflict,
)
from persistence.tables import retries
from tests.sample.thing_table import things
from tests.support.component import rows
from tests.support.failing_batches import (
    IN_AN_HOUR,
    LOCKED,
    REFUSED,
    FailingBatchLoop,
    fine,
    larger_than,
    objecting,
    raising,
)
from tests.support.messages import create, update
from tests.support.postgresql import connect
from worker.consumer import batcher
from worker.processing.recovery import MIN_CONFLICTS_FOR_OUTAGE


@pytest.fixture
def harness(sqlite: Database) -> FailingBatchLoop:
    return FailingBatchLoop(sqlite)


@pytest.mark.parametrize(
    ("error", "several", "one"),  # what it means for several commands, and for one alone
    [
        (ConcurrentWrite("c"), "fewer", "attempt"),
        (TransactionConflict("c"), "fewer", "lock"),
        (LOCKED, "fewer", "lock"),
        (AmbiguousDatabaseError("d"), "fewer", "attempt"),
        (REFUSED, "fewer", "attempt"),
        (StatementTimeout("t"), "fewer", "attempt"),
        (DatabaseTimeout("s"), "fewer", "an outage"),
        (DatabaseUnavailable("away"), "an outage", "an outage"),
    ],
    ids=lambda value: type(value).__name__ if isinstance(value, Exception) else value,
)
def test_each_error_means_something_for_several_commands_and_for_one(sqlite, error, several, one):
    try:
        meant = (
            "fewer"
            if FailingBatchLoop(sqlite).settle(4, larger_than(1, error))["applied"] == 4
            else ""
        )
    except PersistenceError:
        meant = "an outage"
    assert meant == several
    try:
        FailingBatchLoop(sqlite).settle(1, objecting(error, 1))
        (meant,) = [row["reason"] for row in rows(sqlite, retries)]
    except PersistenceError:
        meant = "an outage"
    assert meant == one


def test_what_was_committed_is_acknowledged(harness):
    assert harness.settle(3, fine) == {"applied": 3}
    assert harness.intake.settled == [1, 2, 3]


def test_nothing_is_acknowledged_before_the_commit(harness):
    harness.settle(2, lambda tags: harness.intake.settled.append(0))
    assert harness.intake.settled == [0, 1, 2]


def test_a_collision_repeats_the_whole_batch(harness):
    harness.settle(4, raising(ConcurrentWrite("other"), 1))
    assert harness.tried == [[1, 2, 3, 4], [1, 2, 3, 4]]


def test_a_second_collision_splits_the_batch(harness):
    harness.settle(4, raising(ConcurrentWrite("other"), 2))
    assert harness.tried == [[1, 2, 3, 4], [1, 2, 3, 4], [1, 2], [3, 4]]


@pytest.mark.parametrize("bad", range(1, 8))
@pytest.mark.parametrize(
    "error", [REFUSED, StatementTimeout("statement timeout"), ConcurrentWrite("other")]
)
def test_one_command_that_does_not_pass_costs_its_neighbours_nothing(harness, bad, error):
    assert harness.settle(7, objecting(error, bad)) == {"applied": 6, "retrying": 1}
    assert harness.intake.settled == [1, 2, 3, 4, 5, 6, 7]


def test_commands_that_are_all_refused_all_wait_for_a_retry(harness):
    assert harness.settle(5, objecting(REFUSED, 1, 2, 3, 4, 5)) == {"retrying": 5}


def test_a_batch_is_isolated_in_few_steps(harness):
    harness.settle(50, objecting(REFUSED, 37))
    assert len(harness.tried) < 20


def test_a_command_that_was_too_slow_is_tried_alone_when_it_comes_again(harness):
    slow = create(uuid4())
    harness.deliver(slow)
    assert harness.go_on(raising(StatementTimeout("statement timeout"), 1)) == {"retrying": 1}
    harness.deliver(create(uuid4()))
    harness.deliver(slow)
    harness.deliver(create(uuid4()))
    harness.go_on(fine)
    assert [len(tags) for tags in harness.tried] == [1, 1, 1, 1]


def test_a_conflict_is_tried_again_whole(harness):
    assert harness.settle(2, raising(TransactionConflict("deadlock"), 1)) == {"applied": 2}
    assert harness.tried == [[1, 2]] * 2


def test_what_all_have_to_wait_for_is_told_and_the_batch_is_kept(harness):
    with pytest.raises(DatabaseUnavailable):
        harness.settle(3, objecting(DatabaseUnavailable("gone"), 1, 2, 3))
    assert harness.intake.settled == []
    assert harness.go_on(fine) == {"applied": 3}


def test_only_what_fails_although_a_write_works_gets_a_dry_run(harness):
    """Else one command that has to wait would keep the consumer from the queue for ever."""
    gone = objecting(DatabaseUnavailable("gone"), *range(1, 21))
    with pytest.raises(DatabaseUnavailable):
        harness.settle(20, gone)
    assert not harness.loop.batch_for_dry_run
    with pytest.raises(DatabaseUnavailable):
        harness.go_on(gone)
    assert harness.loop.batch_for_dry_run
    harness.go_on(fine)
    assert not harness.loop.batch_for_dry_run


@pytest.mark.parametrize(
    "error", [StatementTimeout("statement timeout"), DatabaseTimeout("no answer")]
)
def test_a_batch_that_is_too_slow_becomes_smaller_until_it_passes(harness, error):
    assert harness.settle(50, larger_than(5, error)) == {"applied": 50}
    assert harness.intake.settled == list(range(1, 51))


def test_a_single_command_that_is_not_answered_waits(harness):
    with pytest.raises(DatabaseTimeout):
        harness.settle(1, objecting(DatabaseTimeout("no answer"), 1))
    assert harness.loop.unsettled


def test_a_bug_of_ours_acknowledges_nothing(harness):
    with pytest.raises(ZeroDivisionError):
        harness.settle(2, raising(ZeroDivisionError(), 1))
    assert harness.intake.settled == []


@pytest.mark.parametrize(
    "error",
    [
        TransactionConflict("serialization"),
        AmbiguousDatabaseError("no such function"),
        StatementTimeout("cancelled by somebody"),
    ],
    ids=lambda error: type(error).__name__,
)
def test_what_the_database_refuses_one_command_delays_no_other(harness, error):
    harness.loop._early_end_seconds = inf
    assert harness.settle(20, objecting(error, 7), 60) == {"applied": 19, "retrying": 1}


@pytest.mark.parametrize(
    "error", [DatabaseUnavailable("no such server"), DatabaseTimeout("no answer")]
)
def test_one_command_for_which_the_database_seems_away_delays_no_other(harness, error):
    with suppress(DatabaseUnavailable):  # nobody knows yet that it is one command's affair
        harness.settle(20, objecting(error, 7))
    assert harness.go_on(objecting(error, 7), 60) == {"applied": 19, "retrying": 1}


def test_while_no_write_passes_nothing_is_tried_and_nobody_blamed(harness, monkeypatch):
    def no_write(database: Database) -> None:
        raise DatabaseUnavailable("read-only")

    gone = DatabaseUnavailable("gone")
    monkeypatch.setattr(batcher, "check_database_writable", no_write)
    for _ in range(3):
        with pytest.raises(DatabaseUnavailable):
            harness.settle(2, objecting(gone, 1))
    assert harness.tried == [[1, 2]]
    monkeypatch.undo()
    assert harness.go_on(fine) == {"applied": 6}


def test_a_lock_on_our_own_tables_holds_nobody_but_all(harness, monkeypatch):
    def no_write(database: Database) -> None:
        raise LockTimeout("lock timeout")

    monkeypatch.setattr(batcher, "check_database_writable", no_write)
    with pytest.raises(DatabaseUnavailable):
        harness.settle(1, objecting(LOCKED, 1))
    assert harness.loop.batch_for_dry_run


@pytest.mark.parametrize("error", [LOCKED, AmbiguousDatabaseError("permission denied")])
def test_the_line_about_a_command_that_waits_names_it(harness, error):
    body = create(uuid4())
    harness.deliver(body)
    with capture_logs() as logs:
        harness.go_on(objecting(error, 1))
    (line,) = [log for log in logs if log["log_level"] == "warning"]
    assert (str(line["command_id"]), str(line["aggregate_id"])) == (
        body["command_id"],
        body["thing_id"],
    )


def test_a_column_that_changes_its_type_under_a_worker_costs_no_attempt(postgresql):
    harness = FailingBatchLoop(postgresql)
    harness.deliver(create(thing_id := uuid4()))
    for value in range(10):  # by then the driver has prepared its statements
        harness.deliver(update(thing_id, f"{value}"))
        harness.go_on(fine, steps=1)
    with connect(postgresql.url) as administrator:
        administrator.execute(text("ALTER TABLE sample_things ALTER value TYPE varchar(9999)"))
    harness.deliver(update(thing_id, "last"))
    assert harness.go_on(fine) == {"applied": 12}
    assert harness.tried[-2:] == [[12], [12]]


@pytest.mark.parametrize("statement", range(1, 21))
def test_whichever_statement_fails_every_delivery_is_applied_in_its_order(harness, statement):
    harness.takes_waiting, thing, count = True, uuid4(), itertools.count(1)
    for body in (create(thing), update(thing, "red"), update(thing, "blue")):
        harness.deliver(body)
    harness.sizer._size = harness.sizer._max_size = 1

    @event.listens_for(harness.component.database.engine, "before_cursor_execute")
    def fail_once(*_: object) -> None:
        if next(count) == statement:
            raise DatabaseUnavailable("away")

    with pytest.raises(DatabaseUnavailable):
        harness.go_on(fine)
    harness.go_on(fine)
    assert harness.intake.settled == [1, 2, 3]
    assert [row["value"] for row in rows(harness.component.database, things)] == ["blue"]


@pytest.mark.parametrize("error", [REFUSED, StatementTimeout("statement timeout")])
def test_a_command_keeps_its_date_when_its_batch_fails(harness, error):
    harness.deliver(create(uuid4()), headers=IN_AN_HOUR)
    harness.go_on(raising(error, 1), steps=1)
    assert harness.reasons() == ["date"]


@pytest.mark.parametrize("error", [LOCKED, AmbiguousDatabaseError("no such function")])
def test_a_command_that_waits_again_and_again_stops_no_other(harness, error):
    harness.settle(1, objecting(error, 1))
    for _ in range(MIN_CONFLICTS_FOR_OUTAGE + 1):
        harness.make_all_due()
        with suppress(PersistenceError):
            harness.go_on(objecting(error, 1), steps=3)
    assert harness.settle(2, objecting(error, 1, 2), steps=9)["applied"] == 1


def test_a_command_that_has_a_place_in_its_list_tells_why_it_is_deferred(harness):
    harness.settle(1, objecting(REFUSED, 1))
    harness.make_all_due()
    with capture_logs() as logs:
        harness.go_on(objecting(AmbiguousDatabaseError("no such function"), 1), steps=3)
    (row,) = rows(harness.component.database, retries)
    assert (row["reason"], row["error"]) == ("attempt", "AmbiguousDatabaseError: no such function")
    assert row["attempt"] == 2
    assert [line["error"] for line in logs if line["log_level"] == "warning"] == [row["error"]]
