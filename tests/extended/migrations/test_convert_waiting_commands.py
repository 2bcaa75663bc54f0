"""Migration c019 converts the waiting commands of old releases, and changes no others."""

import json
import sqlite3
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import timedelta
from io import StringIO
from typing import Any
from uuid import UUID, uuid4

import psycopg
import pytest
from alembic import command
from alembic.config import Config
from sqlalchemy import Column, Integer, MetaData, select, text

from persistence.engine.database import Database
from persistence.schema.migrating import migrate
from persistence.stored_messages import OutgoingMessage
from persistence.tables import inbox, outbox, retries
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP
from tests.support.component import component, rows
from tests.support.messages import CREATE, create
from tests.support.project import ROOT
from tests.support.retrying import LONG_AGO, read_due
from tests.support.waiting import wait_for
from worker.processing.processor import Processor

OLD_RETRIES = retries.to_metadata(MetaData())
OLD_RETRIES.append_column(Column("sends", Integer))
OUTCOME = OutgoingMessage("thing.Created", "{}", "event", "first", 1, {"new-version": 1})


@pytest.fixture
def alembic(database: Database, monkeypatch: pytest.MonkeyPatch) -> Config:
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    return Config(toml_file=str(ROOT / "pyproject.toml"), stdout=StringIO())


@pytest.fixture(autouse=True)
def _before_the_migration(database: Database, alembic: Config) -> Iterator[None]:
    command.downgrade(alembic, "c018")
    yield
    migrate(database)  # Later tests reuse the database.


def known_command(database: Database, status: str = "retrying", **columns: Any) -> UUID:
    """Add an inbox entry, by default one that waits for attempt 2, and return its id."""
    entry = {"component": "tests", "command_id": uuid4(), "status": status, "attempt": 2}
    entry |= {"digest": "digest", "recorded_at": LONG_AGO, **columns}
    database.write(inbox.insert(), entry)
    return entry["command_id"]


def store(database: Database, of_command: UUID, number: int = 2, **columns: Any) -> None:
    """Add a row for an attempt, without a reason and a place. `sender` has further properties."""
    properties = {"type": CREATE, "headers": {"retry-attempt": number}, **columns.pop("sender", {})}
    row = {
        "component": "tests",
        "due_at": LONG_AGO,
        "body": json.dumps(create(command_id=str(of_command))).encode(),
        "properties": properties,
        "command_id": of_command,
        "attempt": number,
    }
    database.write(OLD_RETRIES.insert(), row | columns)


def store_question(database: Database, command_id: UUID, reply_to: str, **properties: str) -> None:
    store(database, command_id, 0, sender={"reply_to": reply_to, **properties})


def rows_before_the_migration(database: Database) -> list[dict[str, Any]]:
    """Return the waiting commands, with NULL for the columns that later migrations add."""
    later = {column.name: None for column in retries.c if column.name.startswith("task_")}
    columns = [column for column in retries.c if column.name not in later]
    return [row._asdict() | later for row in database.read(select(*columns).order_by(retries.c.id))]


def migrated_rows(database: Database) -> list[dict[str, Any]]:
    migrate(database)
    return rows(database, retries)


def apply_due_commands(database: Database) -> None:
    Processor(component(database)).apply(read_due(database))


def replies(database: Database) -> list[str]:
    return [row["reply_to"] for row in rows(database, outbox) if row["reply_to"]]


def test_a_row_without_command_id_and_attempt_becomes_the_awaited_attempt(database):
    command_id = known_command(database)
    store(database, command_id, command_id=None, attempt=None)
    (row,) = migrated_rows(database)
    assert (row["command_id"], row["attempt"], row["reason"]) == (command_id, 2, "attempt")
    apply_due_commands(database)
    assert [entry["status"] for entry in rows(database, inbox)] == ["applied"]
    assert rows(database, retries) == []


def test_the_message_id_names_a_command_whose_body_does_not(database):
    command_id = known_command(database)
    sender = {"message_id": str(command_id)}
    store(database, command_id, command_id=None, attempt=None, body=b"\xff", sender=sender)
    (row,) = migrated_rows(database)
    assert (row["command_id"], row["attempt"]) == (command_id, 2)


def test_a_row_that_is_not_awaited_or_not_understood_keeps_its_message(database):
    waiting, of_another_component = known_command(database), known_command(database, component="x")
    unnamed = {"command_id": None, "attempt": None}
    store(database, waiting, 1, **unnamed)
    store(database, of_another_component, **unnamed)
    for body in (b"", b"\xff", b"[]", b"[" * 100_000, b'{"command_id": "no uuid"}'):
        store(database, waiting, body=body, **unnamed)
    for properties in ([], {"headers": 1}, {"headers": {"retry-attempt": "2"}}):
        store(database, waiting, properties=properties, **unnamed)
    store_question(database, uuid4(), "of-an-unknown-command")
    store_question(database, known_command(database, "applied"), "of-a-forgotten-outcome")
    before = rows_before_the_migration(database)
    expected = [{**row, "reason": "attempt", "place": row["id"]} for row in before]
    assert migrated_rows(database) == expected


def test_rows_without_a_place_keep_their_order_before_those_with_one(database):
    line = uuid4()
    for place in (database.increasing_microseconds(), None, None):
        store(database, known_command(database), line=line, place=place, reason="turn")
    newest, first, second = (row["place"] for row in migrated_rows(database))
    assert first < second < newest


def test_a_suspected_poison_message_is_not_failed_before_it_has_run(database):
    store(database, known_command(database), line=uuid4(), reason="lock", starts=3)
    (row,) = migrated_rows(database)
    assert row["starts"] == 1
    apply_due_commands(database)
    assert [entry["status"] for entry in rows(database, inbox)] == ["applied"]


def test_a_row_that_a_relay_has_published_is_due_at_once(database):
    published, resend_at = known_command(database), database.now() + timedelta(minutes=50)
    store(database, published, sends=9, due_at=resend_at)
    store(database, known_command(database), due_at=resend_at)
    migrate(database)
    assert [row.sends for row in database.read(select(OLD_RETRIES.c.sends))] == [0, 0]
    assert [item.command_id for item in read_due(database)] == [published]


def test_a_published_row_keeps_a_time_that_is_not_that_of_a_resend(database):
    times = [LONG_AGO, database.now() + timedelta(days=1), NEVER_DUE_TIMESTAMP]
    for due_at in times:
        store(database, known_command(database), sends=1, due_at=due_at)
    assert [row["due_at"] for row in migrated_rows(database)] == times


def test_questions_about_a_waiting_command_become_its_askers(database):
    command_id = known_command(database)
    store(database, command_id, sender={"reply_to": "first"}, askers=[["second", None]])
    for reply_to in ("first", "second", "third", "third"):
        store_question(database, command_id, reply_to)
    store_question(database, command_id, "first", correlation_id="again")
    (row,) = migrated_rows(database)
    assert row["askers"] == [["second", None], ["third", None], ["first", "again"]]
    apply_due_commands(database)
    assert replies(database) == ["first", "second", "third", "first"]


def test_a_question_takes_the_place_of_a_missing_attempt(database):
    command_id = known_command(database)
    for reply_to in ("first", "second"):
        store_question(database, command_id, reply_to)
    (row,) = migrated_rows(database)
    assert row["attempt"] == 2
    apply_due_commands(database)
    assert replies(database) == ["first", "second"]


def test_questions_about_a_command_that_has_ended_become_replies(database):
    command_id = known_command(database, "applied", outcome=OUTCOME._asdict())
    store_question(database, command_id, "one")
    store_question(database, command_id, "other", correlation_id="its-own")
    assert migrated_rows(database) == []
    assert replies(database) == ["one", "other"]
    messages = [OutgoingMessage.from_stored(row) for row in rows(database, outbox)]
    assert messages == [OUTCOME, OUTCOME._replace(correlation_id="its-own")]


def test_rows_of_the_previous_release_stay_as_they_are(database):
    key, soon = uuid4(), database.now() + timedelta(minutes=5)
    for columns in (
        {"reason": "attempt", "line": key, "due_at": soon, "starts": 3, "askers": [["q", None]]},
        {"reason": "turn", "line": key, "due_at": NEVER_DUE_TIMESTAMP},
        {"reason": "date", "joins": key, "due_at": soon},
        {"reason": "attempt"},
    ):
        store(
            database, known_command(database), place=database.increasing_microseconds(), **columns
        )
    before = rows_before_the_migration(database)
    store_question(database, uuid4(), "so that every step of the migration runs")
    assert migrated_rows(database)[:-1] == before


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_the_asker_of_a_command_that_ends_during_the_migration_is_answered(database):
    command_id = known_command(database)
    store(database, command_id)
    store_question(database, command_id, "asker")
    with ThreadPoolExecutor(1) as pool, database.engine.connect() as consumer:
        consumer.execute(text("SELECT FROM retries WHERE attempt = 2 FOR UPDATE"))
        migration = pool.submit(migrate, Database(database.url.render_as_string(False)))
        is_blocked = text("SELECT count(*) FROM pg_locks WHERE NOT granted")
        wait_for(lambda: consumer.scalar(is_blocked), "the migration to wait for the consumer")
        consumer.execute(retries.delete().where(retries.c.attempt == 2))
        consumer.execute(inbox.update().values(status="applied", outcome=OUTCOME._asdict()))
        consumer.commit()
        migration.result()
    assert (rows(database, retries), replies(database)) == ([], ["asker"])


def run_as_sql_script(database: Database, alembic: Config) -> None:
    alembic.output_buffer = script = StringIO()
    command.upgrade(alembic, "c018:c019", sql=True)
    if database.is_postgresql:
        url = database.url.set(drivername="postgresql").render_as_string(hide_password=False)
        with psycopg.connect(url, autocommit=True) as connection:
            connection.execute(script.getvalue().encode())
    else:
        with closing(sqlite3.connect(str(database.url.database))) as connection:
            connection.executescript(script.getvalue())


def test_the_sql_script_converts_rows_that_need_no_decoding(database, alembic):
    store(database, known_command(database), sends=1, due_at=database.now() + timedelta(minutes=5))
    run_as_sql_script(database, alembic)
    migrate(database)
    (item,) = read_due(database)
    (row,) = rows(database, retries)
    assert (item.row.reason, row["place"]) == ("attempt", item.row.id)


def test_the_sql_script_refuses_other_rows_and_names_the_remedy(database, alembic):
    store_question(database, known_command(database), "asker")
    with pytest.raises((psycopg.IntegrityError, sqlite3.IntegrityError), match="worker_migrate"):
        run_as_sql_script(database, alembic)
    assert [row["attempt"] for row in migrated_rows(database)] == [2]
