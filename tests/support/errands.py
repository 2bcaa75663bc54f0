"""Runs the scripted tasks of `tests.sample.with_scripted_tasks` with real processes."""

import json
from typing import Any
from uuid import uuid4

from persistence.engine.database import Database
from tests.sample import with_scripted_tasks
from tests.support.foreign import SentCommand
from tests.support.system import Process, System
from tests.support.waiting import wait_for

LONG_AGO = "'2020-01-01 00:00:00.000000'"


class Errands:
    """A component with a running consumer. Errands are numbered from 1 as they are requested."""

    def __init__(self, system: System) -> None:
        self.system = system
        self.settings = {
            "AGGREGATES": with_scripted_tasks.__name__,
            "ERRANDS_FOLDER": str(system.folder),
        }
        with Database(system.database_url) as database:
            with_scripted_tasks.make_table(database.engine)
        system.start("consume", **self.settings)
        self._sender = system.sender()
        self._count = 0

    def start(self, **settings: str) -> Process:
        """Start a task process that retries quickly."""
        return self.system.start("tasks", **{"RETRY_DELAYS": "0.05", **self.settings, **settings})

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


def log_lines(process: Process, event: str) -> list[dict[str, Any]]:
    """Return the lines of a process's log that have this event."""
    lines = [json.loads(line) for line in process.log().splitlines() if line.startswith("{")]
    return [line for line in lines if line["event"] == event]
