"""Runs the scripted tasks of `tests.sample.with_scripted_tasks` with real processes."""

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from types import ModuleType
from typing import Any
from uuid import uuid4

from persistence.engine.database import Database
from persistence.tables import retries
from tests.sample import with_scripted_tasks
from tests.sample.with_steered_tasks import read_notes
from tests.support.foreign import SentCommand
from tests.support.system import Process, System
from tests.support.waiting import wait_for

LONG_AGO = "'2020-01-01 00:00:00.000000'"


class Errands:
    """A component with a running consumer. Errands are numbered from 1 as they are requested."""

    def __init__(self, system: System, sample: ModuleType = with_scripted_tasks) -> None:
        self.system = system
        self.settings = {
            "AGGREGATES": sample.__name__,
            "ERRANDS_FOLDER": str(system.folder),
        }
        with Database(system.database_url) as database:
            with_scripted_tasks.make_table(database.engine)
        self.consumer = system.start("consume", **self.settings)
        self._sender = system.sender()
        self._count = 0

    def start(self, **settings: str) -> Process:
        """Start a task process that retries quickly."""
        return self.system.start("tasks", **{"RETRY_DELAYS": "0.05", **self.settings, **settings})

    def call(self, *arguments: str) -> str:
        """Run a command of the worker, and return its output."""
        return self.system.call(*arguments, **self.settings)

    def request(self, *scripts: str, headers: dict[str, str] | None = None) -> None:
        """Request one errand for each script, and wait until their tasks are stored."""
        commands = []
        for script in scripts:
            self._count += 1
            body = {"command_id": str(uuid4()), "errand_id": self._count, "script": script}
            commands.append(SentCommand("errand.Request", body, {"headers": headers or {}}))
        self._sender.send(commands)
        wait_for(
            lambda: self.system.count(with_scripted_tasks.TABLE.name) == self._count, "the errands"
        )

    def attempts(self, errand_id: int) -> list[dict[str, Any]]:
        return with_scripted_tasks.read_attempts(self.system.folder, errand_id)

    def notes(self, name: str, errand_id: Any) -> list[dict[str, Any]]:
        return read_notes(self.system.folder, name, errand_id)

    def change_task(self, errand_id: int, change: Callable[[Any, Any], None]) -> None:
        """Let a function change the body and the headers of a stored task."""
        with Database(self.system.database_url) as database:
            for row in database.read(retries.select()):
                body = json.loads(row.body)
                if body["errand_id"] == errand_id:
                    change(body, row.properties["headers"])
                    values = {"body": json.dumps(body).encode(), "properties": row.properties}
                    database.write(retries.update().where(retries.c.id == row.id).values(values))

    def wait_for_attempt(self, errand_id: int, number: int = 1) -> None:
        what = f"attempt {number} of errand {errand_id}"
        wait_for(lambda: len(self.attempts(errand_id)) >= number, what, 30, every=0.05)

    def open_gate(self, errand_id: int, number: int = 1) -> None:
        """Let one waiting attempt go on, and wait until it has."""
        name = f"gate-{errand_id}-{number}"
        (self.system.folder / name).touch()
        wait_for((self.system.folder / f"passed-{name}").exists, "the attempt to go on", 30)

    def open_all_gates(self) -> None:
        (self.system.folder / "gate").touch()

    def end_leases(self) -> None:
        """Do what the passing of `timeout` and 30 seconds does."""
        self.system.execute(
            f"UPDATE retries SET task_due_at = {LONG_AGO} WHERE task_lease IS NOT NULL"
        )

    def results(self) -> dict[object, object]:
        """Return the applied results by errand. Fail if one was applied twice."""
        rows = self.system.query(
            f"SELECT id, result, version FROM {with_scripted_tasks.TABLE.name}"
        )
        assert all(version in (1, 2) for _, _, version in rows), rows
        return {errand_id: result for errand_id, result, _ in rows if result != "open"}

    def wait_for_results(self, count: int) -> dict[object, object]:
        wait_for(lambda: len(self.results()) >= count, f"{count} results", 30, every=0.1)
        return self.results()

    def wait_until_nothing_waits(self) -> None:
        wait_for(lambda: self.system.count("retries") == 0, "all tasks to end", 30, every=0.1)

    def dead_letters(self) -> list[tuple[str, ...]]:
        """Return the kind, reason and traceback of each dead letter."""
        rows = self.system.query("SELECT kind, reason, traceback FROM dead_letters ORDER BY reason")
        return [tuple(map(str, row)) for row in rows]


_RECORD_CLAIMS = {
    "postgresql": (
        "CREATE FUNCTION record_claim() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$"
        " BEGIN INSERT INTO claims VALUES (extract(epoch FROM clock_timestamp())); RETURN NULL;"
        " END $$",
        "CREATE TRIGGER record_claim AFTER UPDATE ON retries FOR EACH ROW"
        " WHEN (new.task_lease IS NOT NULL) EXECUTE FUNCTION record_claim()",
    ),
    "sqlite": (
        "CREATE TRIGGER record_claim AFTER UPDATE ON retries WHEN new.task_lease IS NOT NULL"
        " BEGIN INSERT INTO claims VALUES ((julianday('now') - 2440587.5) * 86400); END",
    ),
}


@contextmanager
def recorded_claims(system: System) -> Iterator[Callable[[], list[Any]]]:
    """Have the database note the time of each claim, and yield a function that reads the times."""
    is_sqlite = system.database_url.startswith("sqlite")
    system.execute("CREATE TABLE claims (at double precision)")
    try:
        for statement in _RECORD_CLAIMS["sqlite" if is_sqlite else "postgresql"]:
            system.execute(statement)
        yield lambda: [time for (time,) in system.query("SELECT at FROM claims ORDER BY at")]
    finally:
        system.execute(
            "DROP TRIGGER record_claim" if is_sqlite else "DROP FUNCTION record_claim CASCADE"
        )
        system.execute("DROP TABLE claims")


def log_lines(process: Process, event: str) -> list[dict[str, Any]]:
    """Return the lines of a process's log that have this event."""
    lines = [json.loads(line) for line in process.log().splitlines() if line.startswith("{")]
    return [line for line in lines if line["event"] == event]


@contextmanager
def file_exists(path: Path) -> Iterator[None]:
    path.touch()
    yield
    path.unlink()
