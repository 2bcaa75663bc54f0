"""What runs periodically, or shows one page, reads as much from large tables as from small ones."""

from collections.abc import Callable
from contextlib import closing
from datetime import UTC, datetime, timedelta
from functools import partial
from pkgutil import resolve_name
from uuid import uuid4

import pytest
from sqlalchemy import NullPool, Pool, create_engine, event, text

from benchmarks.copies import copy_applied, copy_planned
from persistence.engine.database import Database
from persistence.inbox.purge import FURTHER_SUBJECT_PURGE_RULE, INBOX_PURGE_RULE
from persistence.inbox.status import read_last_applied_at
from persistence.relay_session import RelaySession
from persistence.tables import retries
from persistence.waiting.leases import Lease
from persistence.waiting.reports.groups import group_of_pending_tasks
from persistence.waiting.tasks.claims import TaskClaimer
from persistence.waiting.tasks.lease_store import LeaseStore
from tests.sample import with_tasks
from tests.support.command_line import worker
from tests.support.component import settings
from tests.support.console import console
from tests.support.messages import message
from worker.composition import compose
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.processing.scheduler import Scheduler
from worker.runtime.backlog_metrics import BacklogMetrics

# The numbers of deadlines, of planned tasks and of applied commands. The first exceeds all limits.
FEW, MANY = 7000, 70_000
LIMITS = (
    "persistence.waiting.reports.agendas.MAX_EXAMINED_PLANNED",
    "persistence.waiting.reports.reader.MAX_RECENT_COMMANDS",
    "persistence.inbox.reader.MAX_SEARCHED_ROWS",
)
MAX_GROWTH = 1.3
NOISE = 1500  # a sample has some hundred rows more, and a planner may probe an index
CHARGE = "task.Charge"
FAILED_ID = uuid4()
UNKNOWN_ID = uuid4()
# A short id could occur in the random id or the time of the copied task, and so in every copy.
BOOKING_ID = 777_777_777

PAGES = (
    "/",
    "/doctor",
    "/handover",
    "/processes",
    "/groups",
    "/letters",
    "/audit",
    "/operations",
    "/waiting",
    "/waiting?skip=100",
    "/waiting?planned=1",
    "/waiting?failed=1",
    "/waiting?since=1h",
    "/waiting?since=50d",
    "/waiting?type=booking.Book",
    "/waiting?type=booking.Unknown",
    f"/waiting?type={CHARGE}&failed=1",
    "/command",
    f"/command?id={FAILED_ID}",
    f"/command?id={UNKNOWN_ID}",
    "/command?id=some-text",
    f"/aggregate?type=booking&id={BOOKING_ID}",
)
COMMANDS = (
    "waiting list",
    f"waiting list --aggregate {BOOKING_ID}",
    "waiting groups",
    "waiting schedules",
    "waiting now --all --failed --yes",
    f"waiting now --group {group_of_pending_tasks(CHARGE)} --yes",
    f"waiting move {FAILED_ID} --to 1h",
    f"show booking {BOOKING_ID}",
    "republish --since 1h --dry-run",
    "dead groups",
)
MAX_ROWS_OF_TIMELINE = 200
SELECT_ROWS_READ = """
    SELECT (SELECT sum(seq_tup_read) FROM pg_stat_user_tables)
        + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes)
"""
END_OTHER_SESSIONS = """
    SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity
    WHERE datname = current_database() AND pid <> pg_backend_pid()
"""


def execute(url, *statements):
    """Run each statement in a transaction of its own, and return the value of the last."""
    engine = create_engine(url, poolclass=NullPool, isolation_level="AUTOCOMMIT")
    with engine.connect() as connection:
        for statement in statements:
            result = connection.execute(text(statement))
        return result.scalar() if result.returns_rows else None


def rows_read_on_postgresql(url, action):
    def total():
        # A session reports its statistics when it ends.
        return int(execute(url, END_OTHER_SESSIONS, SELECT_ROWS_READ))

    before = total()
    action()
    return total() - before


def rows_read_on_sqlite(_url, action):
    """SQLite counts only instructions. Reading a row takes at least three."""
    calls = []

    def count_instructions(connection, _record):
        connection.set_progress_handler(lambda: calls.append(None), 300)

    event.listen(Pool, "connect", count_instructions)
    try:
        action()
    finally:
        event.remove(Pool, "connect", count_instructions)
    return 100 * len(calls)


def store_originals(url):
    """Store a deadline and a task to be copied, and one row of each other kind."""
    component = compose(settings(url))
    decoder = CommandDecoder(component.codec, 10_000)

    def book(booking_id, command_id=None, **headers):
        body = {"command_id": str(command_id or uuid4()), "booking_id": booking_id}
        Processor(component).apply([decoder.decode(message("booking.Book", body, headers=headers))])

    with component.database as database:
        with_tasks.make_table(database.engine)
        tomorrow = datetime.now(UTC) + timedelta(days=1)
        book(555)
        book(666, **{"deliver-at": tomorrow})
        book(BOOKING_ID)
        book("no number")
        book(888, FAILED_ID, **{"deliver-at": tomorrow})
        book(999, **{"deliver-at": tomorrow})
        failed = retries.update().where(retries.c.command_id == FAILED_ID)
        database.write(failed.values(reason="attempt", error="a bug", line=uuid4(), joins=None))
        locked = retries.update().where(retries.c.id == 5)
        database.write(locked.values(reason="lock", line=uuid4(), joins=None))


def get_page(url, address):
    with Database(url) as database, console(database, aggregates=None) as client:
        answer = client.get(address, headers={"accept": "text/html"})
        assert answer.status_code == 200


def run_command(line):
    result = worker(*line.split())
    assert result.exit_code == 0, (line, result.output)


def sample_for_overview(url):
    with Database(url) as database, console(database, aggregates=None) as client:
        sampler = client.app.state.console.sampler
        sampler.take_sample()
        assert sampler.latest.work.locked
        assert sampler.latest.work.failing


def scrape(url):
    with Database(url) as database:
        metrics = BacklogMetrics(database, "tests", lambda: None).collect()
        assert "component_waiting_commands" in {metric.name for metric in metrics}


def purge(url):
    with Database(url) as database, closing(RelaySession(database, "tests")) as session:
        assert session.check_clock_before_purge(30) is None
        assert session.purge(INBOX_PURGE_RULE, 30) == 0
        assert session.purge(FURTHER_SUBJECT_PURGE_RULE, 30) == 0


def look_for_work(url):
    with Database(url) as database:
        scheduler = Scheduler(database, "tests", lambda: True)
        scheduler.begin()
        scheduler.take_due(50)
        claimer = TaskClaimer(database, "tests")
        assert claimer.next_due_times([CHARGE], timedelta(seconds=1), with_suspects=True)
        lease = Lease(uuid4(), database.now() + timedelta(minutes=1))
        assert claimer.claim(CHARGE, 8, lease, with_suspects=True)
        LeaseStore(database, "tests").release([lease.id])
        assert read_last_applied_at(database, "tests")


def actions(url) -> dict[str, Callable[[], object]]:
    periodic = (sample_for_overview, scrape, purge, look_for_work)
    return (
        {action.__name__: partial(action, url) for action in periodic}
        | {address: partial(get_page, url, address) for address in PAGES}
        | {line: partial(run_command, line) for line in COMMANDS}
    )


@pytest.fixture
def tables(request, monkeypatch):
    """The URL of a database, a function that counts the rows read, and one that adds rows.

    The kinds of statistics are those of PostgreSQL.
    """
    if request.param == "sqlite":
        url, rows_read = request.getfixturevalue("migrated_sqlite_url"), rows_read_on_sqlite
    else:
        url, rows_read = request.getfixturevalue("postgresql_copies")().url, rows_read_on_postgresql
        for table in ("retries", "inbox"):
            execute(url, f"ALTER TABLE {table} SET (autovacuum_enabled = false)")
    monkeypatch.setenv("DATABASE_URL", url)
    monkeypatch.setenv("AMQP_URL", settings(url).amqp_url)
    monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", with_tasks.__name__)
    store_originals(url)
    if request.param == "old statistics":
        execute(url, "VACUUM ANALYZE")

    def grow_by(count):
        copy_planned(url, "date", count)
        copy_planned(url, "task", count)
        copy_applied(url, count)
        if request.param == "fresh statistics":
            execute(url, "ANALYZE")

    return url, partial(rows_read, url), grow_by


@pytest.mark.server
@pytest.mark.parametrize(
    ("tables", "divisor"),
    [
        ("sqlite", 5),
        ("old statistics", 5),
        pytest.param("sqlite", 1, marks=pytest.mark.long),
        pytest.param("old statistics", 1, marks=pytest.mark.long),
        pytest.param("fresh statistics", 1, marks=pytest.mark.long),
        pytest.param("no statistics", 1, marks=pytest.mark.long),
    ],
    indirect=["tables"],
)
def test_ten_times_as_many_planned_and_ended_commands_cost_no_more_rows(
    tables, divisor, monkeypatch
):
    """The divisor shrinks the tables and the product's limits alike."""
    for name in LIMITS:
        monkeypatch.setattr(name, resolve_name(name) // divisor)
    url, rows_read, grow_by = tables
    grow_by(FEW // divisor)
    few = {name: rows_read(action) for name, action in actions(url).items()}
    grow_by((MANY - FEW) // divisor)
    many = {name: rows_read(action) for name, action in actions(url).items()}

    assert few["/waiting"] > FEW // divisor, "the rows are counted"
    grown = [name for name in few if many[name] > MAX_GROWTH * few[name] + NOISE // divisor]
    assert {name: (few[name], many[name]) for name in grown} == {}

    is_of_booking = f"subject_id = '{BOOKING_ID}'"
    execute(url, f"UPDATE inbox SET recorded_at = '2020-01-01 00:00:00' WHERE {is_of_booking}")
    assert "booking.Booked" in worker("history", str(BOOKING_ID)).output
    # SQLite's count of instructions includes reading the schema.
    baseline = rows_read(partial(run_command, "audit list")) if url.startswith("sqlite") else 0
    limit = MAX_ROWS_OF_TIMELINE * (10 if baseline else 1)
    assert rows_read(partial(run_command, f"history {BOOKING_ID}")) - baseline < limit
