"""What is committed together: inbox, outbox, retries and dead letters."""

import sqlite3
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta, timezone
from typing import Any
from uuid import UUID, uuid4

import psycopg
import pytest
from sqlalchemy import event, exc

from persistence.batches.batch import Batch
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS, DeadLetterSelection
from persistence.dead_letters.store import TRUNCATED_BODY_BYTES, DeadLetter
from persistence.engine.bulk import MIN_ROWS_FOR_COPY
from persistence.engine.database import Database
from persistence.engine.errors import (
    ConcurrentWrite,
    DatabaseUnavailable,
    StatementRefused,
    TransactionConflict,
)
from persistence.engine.sessions import SQLiteConnection
from persistence.inbox.results import APPLIED, FAILED, REJECTED, RETRYING
from persistence.inbox.store import InboxEntry
from persistence.relay_session import RelaySession
from persistence.stored_messages import OutgoingMessage, StoredCommand
from persistence.tables import dead_letters, inbox, outbox, retries
from persistence.waiting.due_commands import DueCommands
from persistence.waiting.kinds import NewWaitingCommand, Reason
from tests.support.component import ping, rows
from tests.support.retrying import LONG_AGO
from worker.testing.backends import TEST_COMPONENT_NAME

EVENT = OutgoingMessage(
    type="thing.Created",
    body='{"žluť": 1}',
    message_id="m",
    correlation_id="c",
    timestamp=1_767_323_045,
    headers={"aggregate-version": 1, "odd": "\ttab"},
)
NOW = datetime.now(UTC)


@pytest.fixture
def batch(database: Database) -> Iterator[Batch]:
    with Batch(database, TEST_COMPONENT_NAME) as batch:
        yield batch


@pytest.fixture
def statements(database: Database) -> Iterator[list[str]]:
    """What the database was asked."""
    asked: list[str] = []

    def note(connection: object, cursor: object, statement: str, *more: object) -> None:
        asked.append(statement)

    event.listen(database.engine, "before_cursor_execute", note)
    yield asked
    event.remove(database.engine, "before_cursor_execute", note)


def entry(command_id: UUID, status: str = APPLIED, attempt: int = 1, **other: Any) -> InboxEntry:
    return InboxEntry(command_id, "digest", status, attempt, other.get("outcome"))


def record(database: Database, *entries: InboxEntry) -> None:
    with Batch(database, TEST_COMPONENT_NAME) as batch:
        for one in entries:
            batch.inbox.record(one)
        batch.commit()


def test_a_command_nobody_recorded_is_not_known(batch):
    batch.inbox.read([command_id := uuid4()])
    assert batch.inbox.get(command_id) is None


def test_a_recorded_command_is_known_at_once(batch):
    batch.inbox.record(recorded := entry(uuid4()))
    assert batch.inbox.get(recorded.command_id) == recorded


def test_a_recorded_command_is_known_to_later_batches(database, batch):
    record(database, recorded := entry(uuid4(), outcome=EVENT))
    batch.inbox.read([recorded.command_id])
    assert batch.inbox.get(recorded.command_id) == recorded._replace(outcome=None)


def test_the_outcome_of_a_known_command_is_read_when_somebody_asks_and_then_once(
    database, batch, statements
):
    record(database, recorded := entry(uuid4(), outcome=EVENT), neighbour := entry(uuid4()))
    batch.inbox.read([recorded.command_id, neighbour.command_id])
    statements.clear()
    outcomes = [batch.inbox.outcome(batch.inbox.get(recorded.command_id)) for _ in range(3)]
    assert outcomes == [EVENT] * 3
    assert len(statements) == 1


def test_the_outcome_of_what_was_recorded_in_this_batch_is_not_read(batch, statements):
    batch.inbox.record(recorded := entry(uuid4(), outcome=EVENT))
    batch.inbox.record(waiting := entry(uuid4(), RETRYING))
    assert [batch.inbox.outcome(one) for one in (recorded, waiting)] == [EVENT, None]
    assert statements == []


@pytest.mark.parametrize("change", [{"status": RETRYING}, {"attempt": 2}, None])
def test_an_outcome_is_only_told_of_an_entry_that_is_still_as_it_was_read(postgresql, change):
    record(postgresql, failed := entry(uuid4(), FAILED, outcome=EVENT))
    with Batch(postgresql, TEST_COMPONENT_NAME) as batch:
        batch.inbox.read([failed.command_id])
        with postgresql.engine.begin() as connection:
            connection.execute(inbox.update().values(change) if change else inbox.delete())
        with pytest.raises(ConcurrentWrite):
            batch.inbox.outcome(batch.inbox.get(failed.command_id))


def test_a_known_command_is_replaced(database):
    record(database, waiting := entry(uuid4(), RETRYING, 2))
    with Batch(database, TEST_COMPONENT_NAME) as batch:
        batch.inbox.read([waiting.command_id])
        batch.inbox.record(entry(waiting.command_id, APPLIED, 2))
        batch.commit()
    (row,) = rows(database, inbox)
    assert (row["status"], row["attempt"]) == ("applied", 2)


@pytest.mark.parametrize("change", [(RETRYING, 3), (APPLIED, 2), (FAILED, 2), (REJECTED, 2)])
def test_only_who_read_an_entry_as_it_still_is_may_change_it(postgresql, change):
    record(postgresql, waiting := entry(uuid4(), RETRYING, 2), neighbour := entry(uuid4()))
    other = Database(postgresql.url.render_as_string(hide_password=False))
    with (
        Batch(postgresql, TEST_COMPONENT_NAME) as slow,
        Batch(other, TEST_COMPONENT_NAME) as fast,
    ):
        for batch in (slow, fast):
            batch.inbox.read([waiting.command_id, neighbour.command_id])
        fast.inbox.record(entry(waiting.command_id, *change))
        fast.commit()
        slow.inbox.record(entry(waiting.command_id, APPLIED, 2))
        slow.outbox.add(EVENT)
        with pytest.raises(ConcurrentWrite):
            slow.commit()
    other.dispose()
    assert (change, []) == (
        next((r["status"], r["attempt"]) for r in rows(postgresql, inbox) if r["attempt"] > 1),
        rows(postgresql, outbox),
    )


def test_an_entry_that_was_forgotten_meanwhile_is_not_changed(postgresql):
    record(postgresql, failed := entry(uuid4(), FAILED))
    with Batch(postgresql, TEST_COMPONENT_NAME) as batch:
        batch.inbox.read([failed.command_id])
        with postgresql.engine.begin() as connection:
            assert connection.execute(inbox.delete()).rowcount == 1
        batch.inbox.record(entry(failed.command_id, RETRYING, 2))
        with pytest.raises(ConcurrentWrite):
            batch.commit()


def test_a_command_recorded_twice_in_one_batch_is_one_row(database):
    command_id = uuid4()
    record(database, entry(command_id, RETRYING, 2), entry(command_id, APPLIED, 3))
    (row,) = rows(database, inbox)
    assert (row["status"], row["attempt"]) == ("applied", 3)


def test_the_inbox_says_when_it_was_recorded(database):
    before = database.now()
    record(database, entry(uuid4()))
    assert before <= rows(database, inbox)[0]["recorded_at"] <= database.now()


def test_a_status_that_does_not_exist_is_refused(batch):
    batch.inbox.record(entry(uuid4(), "perhaps"))
    with pytest.raises(StatementRefused):
        batch.commit()


def test_two_batches_that_record_the_same_command_collide(database, batch):
    batch.inbox.record(recorded := entry(uuid4()))
    record(database, recorded)
    with pytest.raises(ConcurrentWrite):
        batch.commit()


def test_after_a_collision_nothing_is_there(database, batch):
    batch.inbox.record(recorded := entry(uuid4()))
    batch.outbox.add(EVENT)
    record(database, recorded)
    with pytest.raises(ConcurrentWrite):
        batch.commit()
    batch.__exit__(None, None, None)
    assert rows(database, outbox) == []


def test_messages_are_numbered_in_the_order_they_were_added(database, batch):
    for reply_to in ("1", "2", "3"):
        batch.outbox.add(EVENT, reply_to=reply_to)
    batch.commit()
    assert [row["reply_to"] for row in rows(database, outbox)] == ["1", "2", "3"]


def test_a_message_comes_out_as_it_was_added(database, batch):
    aggregate_id = uuid4()
    batch.outbox.add(EVENT, reply_to="sender", aggregate_id=aggregate_id)
    batch.commit()
    with RelaySession(database, TEST_COMPONENT_NAME) as session:
        (row,) = session.read_oldest(10, "reply")
    assert (row.message, row.reply_to, row.aggregate_id) == (EVENT, "sender", aggregate_id)


def test_ids_of_messages_are_not_given_twice(database):
    def add() -> int:
        with Batch(database, TEST_COMPONENT_NAME) as batch:
            batch.outbox.add(EVENT)
            batch.commit()
        return rows(database, outbox)[-1]["id"]

    first = add()
    with database.engine.begin() as connection:
        connection.execute(outbox.delete())
    assert add() > first


def test_a_retry_comes_out_as_it_was_added(database, batch):
    command = StoredCommand(b"\x00\xff", {"type": "t", "headers": {"a": 1}})
    batch.waiting.append_at(NewWaitingCommand(command), None, LONG_AGO, Reason.ATTEMPT)
    batch.commit()
    commands = DueCommands(database, TEST_COMPONENT_NAME)
    (due,) = commands.due_rows(database.now(), 10)
    assert commands.messages([due.row.id]) == {due.row.id: command}


def test_the_time_of_a_retry_is_kept_in_utc(database, batch):
    batch.waiting.append_at(
        NewWaitingCommand(StoredCommand(b"")),
        None,
        NOW.astimezone(timezone(timedelta(hours=9))),
        Reason.ATTEMPT,
    )
    batch.commit()
    due_at = rows(database, retries)[0]["due_at"]
    assert (due_at, due_at.utcoffset()) == (NOW, timedelta(0))


def letter(**changes: Any) -> DeadLetter:
    complete = {"kind": "invalid", "reason": "No.", "command": StoredCommand(b"{}"), **changes}
    return DeadLetter(**complete)


def bury(database: Database, *letters: DeadLetter) -> None:
    with Batch(database, TEST_COMPONENT_NAME) as batch:
        for one in letters:
            batch.dead_letters.add(one)
        batch.commit()


def test_a_dead_letter_comes_out_as_it_was_added(database):
    command = StoredCommand(b"\x00\xff", {"type": "t"})
    bury(
        database,
        letter(
            command=command,
            command_id=UUID(int=1),
            type="t",
            errors={"a": ["b"]},
            traceback="Traceback",
            attempts=["2026-01-02"],
        ),
    )
    (view,) = DeadLetterReader(database, TEST_COMPONENT_NAME).newest(ALL_DEAD_LETTERS, 10)
    assert (view.kind, view.reason, view.command_id) == ("invalid", "No.", UUID(int=1))
    assert (view.type, view.errors, view.traceback) == ("t", {"a": ["b"]}, "Traceback")
    assert (view.attempts, view.body, view.properties) == (
        ["2026-01-02"],
        b"\x00\xff",
        {"type": "t"},
    )


def test_a_dead_letter_says_when_it_died(database):
    before = database.now()
    bury(database, letter())
    (view,) = DeadLetterReader(database, TEST_COMPONENT_NAME).newest(ALL_DEAD_LETTERS, 1)
    assert before <= view.died_at <= database.now()


def test_a_body_is_kept_whole_and_only_its_beginning_is_listed(database):
    size = TRUNCATED_BODY_BYTES + 5
    bury(database, letter(command=StoredCommand(b"x" * size)))
    views = DeadLetterReader(database, TEST_COMPONENT_NAME)
    (listed,), (view,) = views.newest(ALL_DEAD_LETTERS, 10), views.walk(ALL_DEAD_LETTERS)
    assert (len(listed.body), listed.body_bytes) == (TRUNCATED_BODY_BYTES, size)
    assert (len(view.body), view.body_bytes) == (size, size)


def test_a_disk_that_fills_while_sqlite_writes_a_large_body_is_an_outage(sqlite, monkeypatch):
    def fail(*_):
        error = sqlite3.OperationalError("database or disk is full")
        error.sqlite_errorname = "SQLITE_FULL"
        raise error

    monkeypatch.setattr(SQLiteConnection, "blobopen", fail)
    with pytest.raises(DatabaseUnavailable, match="disk is full"):
        bury(sqlite, letter(command=StoredCommand(bytes(5 * 2**20))))
    assert rows(sqlite, dead_letters) == []


def test_dead_letters_are_listed_the_newest_first(database):
    bury(database, letter(reason="1"), letter(reason="2"), letter(reason="3"))
    assert [
        view.reason
        for view in DeadLetterReader(database, TEST_COMPONENT_NAME).newest(ALL_DEAD_LETTERS, 2)
    ] == [
        "3",
        "2",
    ]


def test_dead_letters_of_one_kind_can_be_listed(database):
    bury(database, letter(kind="crash"), letter(kind="failed"))
    assert [
        view.kind
        for view in DeadLetterReader(database, TEST_COMPONENT_NAME).newest(
            DeadLetterSelection(kind="crash"), 9
        )
    ] == ["crash"]


def test_a_dead_letter_is_found_by_its_number(database):
    bury(database, letter(reason="1"), letter(reason="2"))
    number = rows(database, dead_letters)[0]["id"]
    assert DeadLetterReader(database, TEST_COMPONENT_NAME).find(number).reason == "1"


def test_an_unknown_number_finds_no_dead_letter(database):
    assert DeadLetterReader(database, TEST_COMPONENT_NAME).find(4711) is None


@pytest.mark.parametrize("reason", ["\ud800"])
def test_text_that_no_database_can_hold_is_refused(batch, reason):
    batch.dead_letters.add(letter(reason=reason))
    with pytest.raises(StatementRefused):
        batch.commit()


def test_a_number_that_no_database_can_hold_is_refused(batch):
    batch.inbox.record(entry(uuid4(), attempt=2**70))
    with pytest.raises(StatementRefused):
        batch.commit()


@pytest.mark.parametrize("number", [1, MIN_ROWS_FOR_COPY])
def test_a_value_that_is_none_of_its_column_is_refused(batch, number):
    for _ in range(number):
        batch.outbox.add(EVENT._replace(headers={"id": b""}))
    with pytest.raises(StatementRefused, match=r"not JSON serial|bytes is not JSON"):
        batch.commit()


class OtherUUID(UUID):
    """As libraries make them that know more versions."""


@pytest.mark.parametrize("number", [1, MIN_ROWS_FOR_COPY])
def test_ids_of_another_class_are_kept(database, batch, number):
    ids = {OtherUUID(int=uuid4().int) for _ in range(number)}
    for command_id in ids:
        batch.inbox.record(entry(command_id))
    batch.commit()
    assert {row["command_id"] for row in rows(database, inbox)} == ids


def test_everything_is_committed_together(database, batch):
    batch.inbox.record(entry(uuid4()))
    batch.outbox.add(EVENT)
    batch.waiting.append_at(NewWaitingCommand(StoredCommand(b"")), None, NOW, Reason.ATTEMPT)
    batch.dead_letters.add(letter())
    batch.commit()
    tables = (inbox, outbox, retries, dead_letters)
    assert [len(rows(database, table)) for table in tables] == [1, 1, 1, 1]


def test_one_refused_row_keeps_everything_else_away(database, batch):
    batch.inbox.record(entry(uuid4()))
    batch.outbox.add(EVENT)
    batch.waiting.append_at(NewWaitingCommand(StoredCommand(b"")), None, NOW, Reason.ATTEMPT)
    batch.dead_letters.add(letter(reason="\ud800"))
    with pytest.raises(StatementRefused):
        batch.commit()
    batch.__exit__(None, None, None)
    tables = (inbox, outbox, retries, dead_letters)
    assert [len(rows(database, table)) for table in tables] == [0, 0, 0, 0]


def test_json_in_the_tables_is_json(database, batch):
    batch.outbox.add(EVENT)
    batch.commit()
    assert rows(database, outbox)[0]["headers"] == EVENT.headers


# Several components may share a database


def test_a_command_that_another_component_knows_is_not_known(database):
    record(database, recorded := entry(uuid4()))
    with Batch(database, "another") as batch:
        batch.inbox.read([recorded.command_id])
        assert batch.inbox.get(recorded.command_id) is None


def test_two_components_may_know_the_same_command(database):
    record(database, recorded := entry(uuid4()))
    with Batch(database, "another") as batch:
        batch.inbox.record(recorded)
        batch.commit()
    assert {row["component"] for row in rows(database, inbox)} == {TEST_COMPONENT_NAME, "another"}


def test_a_command_is_replaced_for_its_own_component_only(database):
    record(database, waiting := entry(uuid4(), RETRYING, 2))
    with Batch(database, "another") as batch:
        batch.inbox.record(waiting)
        batch.commit()
    with Batch(database, "another") as batch:
        batch.inbox.read([waiting.command_id])
        batch.inbox.record(entry(waiting.command_id, APPLIED, 2))
        batch.commit()
    found = {row["component"]: row["status"] for row in rows(database, inbox)}
    assert found == {TEST_COMPONENT_NAME: "retrying", "another": "applied"}


def test_dead_letters_of_another_component_are_not_listed(database):
    bury(database, letter())
    assert DeadLetterReader(database, "another").newest(ALL_DEAD_LETTERS, 10) == []


def test_a_dead_letter_of_another_component_is_not_found(database):
    bury(database, letter())
    number = rows(database, dead_letters)[0]["id"]
    assert DeadLetterReader(database, "another").find(number) is None


def test_what_is_recorded_has_the_database_s_time(database, monkeypatch):
    told = datetime(2026, 1, 2, tzinfo=UTC)
    monkeypatch.setattr(database, "now", lambda: told)
    with Batch(database, TEST_COMPONENT_NAME) as batch:
        batch.inbox.record(InboxEntry(uuid4(), "d", APPLIED, 1, None))
        assert batch.now() == told
        batch.commit()
    assert [row["recorded_at"] for row in rows(database, inbox)] == [told]


def leave(database: Database, monkeypatch: pytest.MonkeyPatch, error: BaseException | None) -> None:
    """Leave a batch whose session cannot be closed, with an error under way or without."""

    def refuse() -> None:
        cause = psycopg.OperationalError("the connection is lost")
        raise exc.OperationalError("ROLLBACK", {}, cause)

    with Batch(database, TEST_COMPONENT_NAME) as batch:
        batch.inbox.read([uuid4()])
        monkeypatch.setattr(batch.transaction.connection, "close", refuse)
        if error:
            raise error


@pytest.mark.parametrize("error", [KeyboardInterrupt(), TransactionConflict("deadlock")])
def test_what_is_under_way_is_not_hidden_by_a_session_that_cannot_be_closed(
    database, monkeypatch, error
):
    with pytest.raises(type(error)) as seen:
        leave(database, monkeypatch, error)
    assert seen.value is error
    assert ping(database) == 1


def test_a_session_that_cannot_be_closed_is_told_where_nothing_else_is(database, monkeypatch):
    with pytest.raises(DatabaseUnavailable):
        leave(database, monkeypatch, None)
    assert ping(database) == 1
