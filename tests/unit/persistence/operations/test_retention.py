"""What the relay deletes once it is old, and what it leaves."""

from collections.abc import Iterator
from datetime import timedelta
from uuid import uuid4

import pytest
from sqlalchemy import Table, text, update
from structlog.testing import capture_logs

from persistence.engine import marks
from persistence.engine.database import Database
from persistence.engine.purge_rules import PurgeRule
from persistence.inbox.senders import SENDER_COUNTS_PURGE_RULE
from persistence.operations.audit import AUDIT_PURGE_RULE, audit
from persistence.operations.retention import DEAD_LETTER_PURGE_RULE, OPERATION_PURGE_RULE
from persistence.operations.states import RUNNING
from persistence.processes.reports import PROCESS_STATUS_PURGE_RULE
from persistence.relay_session import RelaySession
from persistence.tables import dead_letters, operation_commands, operations, processes, senders
from tests.support.component import component, rows, settings
from tests.support.processes import SIGN
from tests.support.triggers import refuse
from worker.relay.purger import PURGE_INTERVAL_SECONDS, Purger, retention_days_by_table
from worker.relay.relay import Relay
from worker.runtime.health import Health
from worker.runtime.stop import StopFlag

DAYS = 30
LETTER = {"kind": "failed", "reason": "", "errors": {}, "attempts": [], "body": b"", "type": "a"}
OPERATION = {"actor": "ann", "selection": {}, "state": "done"}
SENDER = {"type": "a", "version": 1, "commands": 1}


@pytest.fixture
def session(database: Database) -> Iterator[RelaySession]:
    with RelaySession(database, "tests") as session:
        yield session


@pytest.fixture
def second_postgresql(postgresql: Database) -> Iterator[Database]:
    with Database(postgresql.url.render_as_string(hide_password=False)) as database:
        yield database


def add(database: Database, table: Table, *ages: float, component: str = "tests", **more) -> None:
    """Add a row for each age in days."""
    values = []
    for number, age in enumerate(ages):
        then = database.now() - timedelta(days=age)
        row = {
            audit: {"at": then, "actor": "ann", "action": "dead purge", "parameters": {}},
            dead_letters: {**LETTER, "body_bytes": 0, "properties": {}, "died_at": then},
            operations: {**OPERATION, "began_at": then, "seen_at": then},
            senders: {**SENDER, "sender": f"{number}", "first_seen": then, "last_seen": then},
            processes: {**vars(SIGN), "id": uuid4(), "began_at": then, "seen_at": then},
        }[table]
        values.append({"component": component, **row, **more})
    with database.engine.begin() as connection:
        connection.execute(table.insert(), values)


EACH = pytest.mark.parametrize(
    ("table", "ending"),
    [
        (audit, AUDIT_PURGE_RULE),
        (dead_letters, DEAD_LETTER_PURGE_RULE),
        (operations, OPERATION_PURGE_RULE),
        (senders, SENDER_COUNTS_PURGE_RULE),
        (processes, PROCESS_STATUS_PURGE_RULE),
    ],
    ids=lambda value: getattr(value, "name", ""),
)


@EACH
def test_what_is_old_goes_and_what_is_younger_or_another_component_s_stays(
    database, session, table, ending
):
    add(database, table, 31, 400, 29, 0)
    add(database, table, 31, component="another")
    assert session.purge(ending, DAYS) == 2
    assert [row["component"] for row in rows(database, table)].count("tests") == 2
    assert len(rows(database, table)) == 3
    assert session.purge(ending, DAYS) == 0


@pytest.mark.parametrize(
    ("table", "ending"),
    [
        (audit, AUDIT_PURGE_RULE),
        (dead_letters, DEAD_LETTER_PURGE_RULE),
        (operations, OPERATION_PURGE_RULE),
    ],
)
def test_it_goes_in_bites(database, session, table, ending):
    add(database, table, *[31] * (ending.limit + 1))
    assert [session.purge(ending, DAYS) for _ in range(3)] == [ending.limit, 1, 0]


def test_what_a_replay_had_sent_goes_with_it(database, session):
    add(database, operations, 31, 29)
    old, young = (row["id"] for row in rows(database, operations))
    sent = [{"operation_id": n, "command_id": uuid4(), "fingerprint": ""} for n in (old, young)]
    with database.engine.begin() as connection:
        connection.execute(operation_commands.insert(), sent)
    assert session.purge(OPERATION_PURGE_RULE, DAYS) == 1
    assert [row["operation_id"] for row in rows(database, operation_commands)] == [young]


@pytest.mark.parametrize("state", [RUNNING, "done"])
def test_an_operation_that_was_seen_lately_stays_whatever_the_setting(database, session, state):
    add(database, operations, 0, 1, state=state)
    assert session.purge(OPERATION_PURGE_RULE, 0) == 1
    (left,) = rows(database, operations)
    assert database.now() - left["seen_at"] < timedelta(minutes=2)


def test_while_somebody_replays_letters_none_goes(database, session):
    add(database, dead_letters, 31)
    add(database, operations, 0, state=RUNNING)
    assert session.purge(DEAD_LETTER_PURGE_RULE, DAYS) == 0
    silent = database.now() - timedelta(minutes=3)  # its process has died
    with database.engine.begin() as connection:
        connection.execute(update(operations).values(seen_at=silent))
    assert session.purge(DEAD_LETTER_PURGE_RULE, DAYS) == 1


def test_a_letter_that_is_being_sent_is_not_waited_for(postgresql, second_postgresql):
    add(postgresql, dead_letters, 31, 32)
    with (
        RelaySession(postgresql, "tests") as session,
        second_postgresql.engine.begin() as connection,
    ):
        connection.execute(text("SELECT id FROM dead_letters ORDER BY id LIMIT 1 FOR UPDATE"))
        assert session.purge(DEAD_LETTER_PURGE_RULE, DAYS) == 1


def test_the_relay_ends_each_of_them_by_the_settings(database, session):
    tables = audit, dead_letters, operations, senders
    for table in tables:
        add(database, table, 31, 29)
    both = settings(dead_letter_retention_days=DAYS, audit_retention_days=DAYS)
    for told, left in ((settings(), 2), (both, 1)):
        purging = Purger(
            lambda: RelaySession(database, "tests"), DAYS, retention_days_by_table(told)
        )
        assert purging.purge(session) == PURGE_INTERVAL_SECONDS
        assert [len(rows(database, table)) for table in tables] == [left] * 4


def test_the_relay_forgets_processes_after_a_week_whatever_the_settings(database, session):
    add(database, processes, 8, 6)
    Purger(
        lambda: RelaySession(database, "tests"), DAYS, retention_days_by_table(settings())
    ).purge(session)
    assert len(rows(database, processes)) == 1


def test_what_cannot_be_deleted_costs_the_relay_and_the_rest_nothing(database, session):
    refuse(database, "DELETE ON dead_letters")
    with database.engine.begin() as connection:
        connection.execute(text("ALTER TABLE senders RENAME TO elsewhere"))  # ends the session
    for table in (dead_letters, audit):
        add(database, table, 31)
    settings = {"dead_letter_retention_days": DAYS, "audit_retention_days": DAYS}
    relay = Relay(component(database, **settings), StopFlag(1), Health(database, 30))
    assert session.acquire()
    with capture_logs() as logs:
        for _ in range(3):
            relay._purge_at = 0
            relay._purge_old_rows_if_due(session)
    assert (len(rows(database, dead_letters)), rows(database, audit)) == (1, [])
    assert [log["table"] for log in logs] == ["dead_letters", "senders"]
    assert session.lowest_outbox_id() is None, "the session of the relay works"


def pages(session: RelaySession, ending: PurgeRule, since: object) -> int:
    """Return how many pages the database looks at to find nothing to delete."""
    statement = ending.statements[0].compile(dialect=session._connection.dialect)
    now = session._database.now()
    these = {"own": "tests", "since": since, "limit": ending.limit, "lately": now}
    these["border"] = now - timedelta(days=DAYS)
    values = {name: these.get(name, value) for name, value in statement.params.items()}
    explain = f"EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) {statement}"
    plan = session._connection.exec_driver_sql(explain, values).scalar_one()[0]["Plan"]
    return plan["Shared Hit Blocks"] + plan["Shared Read Blocks"]


def test_to_purge_takes_no_longer_the_more_was_purged_and_is_kept(
    postgresql, second_postgresql, monkeypatch
):
    monkeypatch.setattr(marks, "FULL_SCAN_INTERVAL_SECONDS", 1e9)
    ages = "now() - make_interval(hours => 2000 - n / 10) FROM generate_series(1, 20000) n"
    fill = (
        "INSERT INTO audit (component, actor, action, parameters, at)"
        f" SELECT 'tests', 'ann', 'a', '{{}}', {ages}",
        "INSERT INTO dead_letters (component, kind, reason, errors, attempts, body, body_bytes,"
        f" properties, died_at) SELECT 'tests', 'a', '', '{{}}', '[]', '', 0, '{{}}', {ages}",
        "ANALYZE",
    )
    with postgresql.engine.begin() as connection:
        connection.execute(text("; ".join(fill)))
    with (
        second_postgresql.engine.connect() as connection,
        RelaySession(postgresql, "tests") as session,
    ):
        connection.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"))
        connection.execute(text("SELECT count(*) FROM audit"))
        for ending in (AUDIT_PURGE_RULE, DEAD_LETTER_PURGE_RULE):
            while session.purge(ending, DAYS) == ending.limit:
                pass
            everything = pages(session, ending, ending.initial_mark)
            assert everything > 3 * pages(session, ending, session._purge_marks[ending].value)
