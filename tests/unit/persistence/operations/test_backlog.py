"""What is told of the rows that wait."""

from datetime import UTC, datetime, timedelta
from typing import Any

from sqlalchemy import Table

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.engine.database import Database
from persistence.operations.status import Backlog, read_backlog, read_work_status
from persistence.tables import dead_letters, outbox, retries
from persistence.waiting.kinds import Reason

NOW = datetime.now(UTC)


Row = dict[str, Any]


def store(database: Database, table: Table, *rows: Row, component: str = "tests") -> None:
    with database.engine.begin() as connection:
        for row in rows:
            connection.execute(table.insert(), {"component": component, **row})


def message(timestamp: int, reply_to: str | None = None) -> Row:
    texts = dict.fromkeys(("type", "body", "message_id", "correlation_id"), "x")
    return {**texts, "timestamp": timestamp, "reply_to": reply_to, "headers": {}}


def letter(kind: str) -> Row:
    rest = {"reason": "r", "errors": {}, "attempts": [], "body": b"", "body_bytes": 0}
    return {"kind": kind, **rest, "properties": {}, "died_at": NOW}


RETRY = {"due_at": NOW, "body": b"", "properties": {}, "reason": Reason.ATTEMPT}
NOBODY = dict.fromkeys((Reason.LOCK, Reason.ATTEMPT, Reason.DATE, Reason.TURN, Reason.TASK), 0)


def assert_is_empty(found: Backlog) -> None:
    assert (found.outbox, found.oldest_event, found.retries, found.overdue) == (0, None, 0, None)
    assert (found.dead_letters, found.not_on_hold, found.processes, found.tasks) == ({}, {}, [], [])
    assert (found.waiting, found.waiting_bytes) == (NOBODY, NOBODY)


def test_where_nothing_waits_all_is_0_and_no_event_is_the_oldest(database):
    assert_is_empty(read_backlog(database, "tests"))


def test_deadlines_are_due_or_planned_by_their_date(database):
    assert read_work_status(database, "tests").waiting_by_state == {}
    due = {**RETRY, "reason": Reason.DATE}
    store(database, retries, due, due, {**due, "due_at": NOW + timedelta(days=1)})
    assert read_work_status(database, "tests").waiting_by_state == {"due": 2, "planned": 1}


def test_events_and_replies_wait_but_only_events_grow_old(database, monkeypatch):
    monkeypatch.setattr(database, "now", lambda: datetime.fromtimestamp(260, UTC))
    store(database, outbox, message(100, "q"), message(200), message(150), message(300, "q"))
    found = read_backlog(database, "tests")
    assert (found.outbox, found.oldest_event) == (4, 60)


def test_the_age_of_an_event_from_the_future_is_not_negative(database):
    store(database, outbox, message(int(database.now().timestamp()) + 60))
    assert read_backlog(database, "tests").oldest_event == 0


def test_waiting_commands_are_counted_except_those_that_wait_for_a_date(database):
    store(
        database,
        retries,
        RETRY,
        {**RETRY, "reason": Reason.LOCK},
        {**RETRY, "reason": Reason.DATE},
    )
    assert (
        read_backlog(database, "tests").retries == read_work_status(database, "tests").retries == 2
    )


def test_commands_that_wait_are_counted_by_reason_with_the_bytes_of_their_bodies(database):
    dated, failed = {**RETRY, "reason": Reason.DATE}, {**RETRY, "body": b"1234567"}
    store(database, retries, {**dated, "body": b"123"}, {**dated, "body": b"12"}, failed)
    store(database, retries, {**RETRY, "reason": "novel"})
    found = read_backlog(database, "tests")
    assert found.waiting == {
        Reason.LOCK: 0,
        Reason.ATTEMPT: 1,
        Reason.DATE: 2,
        Reason.TURN: 0,
        Reason.TASK: 0,
        "novel": 1,
    }
    assert found.waiting_bytes == {
        Reason.LOCK: 0,
        Reason.ATTEMPT: 7,
        Reason.DATE: 5,
        Reason.TURN: 0,
        Reason.TASK: 0,
        "novel": 0,
    }


def test_dead_letters_of_a_group_on_hold_do_not_alert(database):
    held, own = ({**letter("crash"), "fingerprint": name} for name in ("held", "own"))
    store(database, dead_letters, held, own, letter("crash"))
    DeadLetterGroups(database, "tests").annotate("held", on_hold=True)
    found = read_backlog(database, "tests")
    assert (found.dead_letters["crash"], found.not_on_hold["crash"]) == (3, 2)


def test_dead_letters_are_counted_by_kind_a_new_one_too(database):
    store(database, dead_letters, letter("crash"), letter("crash"), letter("novel"))
    counts = read_backlog(database, "tests").dead_letters
    assert list(counts.items()) == [("crash", 2), ("novel", 1)]


def test_what_another_component_has_is_not_ours(database):
    for table, row in ((outbox, message(1)), (retries, RETRY), (dead_letters, letter("crash"))):
        store(database, table, row, component="shipping")
    assert_is_empty(read_backlog(database, "tests"))


def test_a_look_ends_at_so_many_rows(database, monkeypatch):
    monkeypatch.setattr("persistence.engine.queries.MAX_COUNTED_ROWS", 2)
    store(database, outbox, *[message(1)] * 3)
    store(database, retries, *[RETRY] * 3)
    store(database, dead_letters, *[letter("crash")] * 3)
    found = read_backlog(database, "tests")
    assert (found.outbox, found.retries, found.dead_letters["crash"]) == (2, 2, 2)
    assert found.waiting[Reason.ATTEMPT] == 2


def test_the_size_of_many_deadlines_is_extrapolated_from_the_first(database, monkeypatch):
    monkeypatch.setattr("persistence.waiting.reports.counts.MAX_MEASURED_DEADLINES", 2)
    store(database, retries, RETRY, *[{**RETRY, "reason": Reason.DATE, "body": b"123"}] * 5)
    found = read_backlog(database, "tests")
    assert (found.waiting[Reason.DATE], found.waiting_bytes[Reason.DATE]) == (5, 15)
