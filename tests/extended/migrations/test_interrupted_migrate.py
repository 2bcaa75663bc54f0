"""`migrate` is stopped, loses its connection, or meets another one, during a long statement."""

import json
import signal
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from tests.support.project import ROOT
from tests.support.system import Process, System
from tests.support.waiting import wait_for

COMPONENT = """\
from pathlib import Path
AGGREGATES, MIGRATIONS = (), Path(__file__).parent / "migrations"
"""
# Only the first run is slow.
MIGRATION = """\
from pathlib import Path
from alembic import op
revision, down_revision = "0001_slow", None
def upgrade():
    begun = Path(__file__).with_suffix(".begun")
    is_first_run = not begun.exists()
    op.execute("CREATE TABLE IF NOT EXISTS numbers AS SELECT 1 AS number")
    begun.touch()
    if is_first_run:
        {statement}
"""
ENDLESS_QUERY = """op.execute(
            "WITH RECURSIVE slow (n) AS (SELECT 1 UNION ALL SELECT n FROM slow)"
            " SELECT count(*) FROM slow"
        )"""
SLEEP = 'op.execute("SELECT pg_sleep(600) AS slow")'
SLOW_INDEX = """with op.get_context().autocommit_block():
            op.execute("CREATE FUNCTION nap(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS"
                " 'BEGIN PERFORM pg_sleep(600); RETURN 1; END'")
            op.execute("CREATE INDEX CONCURRENTLY slow ON numbers (nap(number))")"""
SLOW_SESSIONS = """
    SELECT pid FROM pg_stat_activity
    WHERE datname = current_database() AND wait_event = 'PgSleep'
"""
WAITS = "waiting for another migrate"
on_postgresql = pytest.mark.parametrize("empty_database_url", ["postgresql"], indirect=True)


class SlowProject:
    """A project whose migration has a statement that does not end."""

    def __init__(self, system: System) -> None:
        self.system = system
        self._migrations = system.folder / "slow_shop" / "migrations"
        self._migrations.mkdir(parents=True)
        (self._migrations.parent / "component.py").write_text(COMPONENT)

    def start_migrate(self) -> Process:
        return self.system.start(
            "migrate",
            AGGREGATES="slow_shop.component",
            DATABASE_URL=self.system.database_url,
            PYTHONPATH=f"{ROOT}:{self.system.folder}",
        )

    def migrate_until(self, statement: str) -> Process:
        """Start `migrate`, and return when it has reached this statement."""
        (self._migrations / "0001_slow.py").write_text(MIGRATION.format(statement=statement))
        process = self.start_migrate()
        begun = self._migrations / "0001_slow.begun"
        wait_for(lambda: begun.exists() or process.code is not None, "the migration")
        assert process.code is None, process.log()
        return process

    def wait_for_sleeping_session(self) -> object:
        wait_for(lambda: self.system.query(SLOW_SESSIONS), "the slow statement")
        ((pid,),) = self.system.query(SLOW_SESSIONS)
        return pid


@pytest.fixture
def project(amqp_url: str, empty_database_url: str, tmp_path: Path) -> Iterator[SlowProject]:
    with closing(System(amqp_url, empty_database_url, tmp_path)) as system:
        yield SlowProject(system)


@on_postgresql
@pytest.mark.parametrize(
    ("stop", "statement"),
    [
        pytest.param(signal.SIGINT, SLEEP, id="ctrl-c"),
        pytest.param(signal.SIGKILL, SLOW_INDEX, id="kill"),
        pytest.param(signal.SIGTERM, SLOW_INDEX, id="terminate", marks=pytest.mark.long),
    ],
)
def test_a_statement_ends_with_its_migrate_and_the_one_that_has_waited_goes_on(
    project: SlowProject, stop: signal.Signals, statement: str
) -> None:
    first = project.migrate_until(statement)
    pid = project.wait_for_sleeping_session()
    second = project.start_migrate()
    second.wait_for_log(WAITS)
    (report,) = (json.loads(line) for line in second.log().splitlines() if WAITS in line)
    assert (report["pid"], report["application"]) == (pid, f"ddd-component {first.pid}")

    first.signal(stop)
    assert first.wait() != 0
    assert second.wait() == 0, second.log()
    assert project.system.query(SLOW_SESSIONS) == []
    assert project.system.query("SELECT * FROM alembic_version_slow_shop") == [("0001_slow",)]


@pytest.mark.parametrize("empty_database_url", ["sqlite"], indirect=True)
def test_ctrl_c_ends_a_statement_of_sqlite_and_the_migrate_that_has_waited_goes_on(
    project: SlowProject,
) -> None:
    first = project.migrate_until(ENDLESS_QUERY)
    second = project.start_migrate()
    second.wait_for_log(WAITS)

    first.signal(signal.SIGINT)
    assert first.wait() == 128 + signal.SIGINT
    assert second.wait() == 0, second.log()
    assert project.system.query("SELECT * FROM alembic_version_slow_shop") == [("0001_slow",)]


@on_postgresql
@pytest.mark.parametrize(
    ("function", "cause"),
    [("pg_terminate_backend", "AdminShutdown"), ("pg_cancel_backend", "QueryCanceled")],
)
def test_the_cause_that_has_ended_the_build_of_an_index_is_reported(
    project: SlowProject, function: str, cause: str
) -> None:
    process = project.migrate_until(SLOW_INDEX)
    project.system.execute(f"SELECT {function}({project.wait_for_sleeping_session()})")
    assert process.wait() == 1
    assert f"0001_slow.py, line 13, has failed: {cause}" in process.log()
    assert "migrate` again" in process.log()
