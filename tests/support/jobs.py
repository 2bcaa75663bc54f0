"""Runs the tasks of `tests.sample.with_keyed_tasks` with real processes."""

import json
from itertools import count
from uuid import uuid4

from persistence.engine.database import Database
from tests.sample import with_keyed_tasks
from tests.support.foreign import SentCommand
from tests.support.system import Process, System
from tests.support.waiting import wait_for


class Jobs:
    """A component with a running consumer."""

    def __init__(self, system: System, **settings: str) -> None:
        self.system = system
        self.settings = {"AGGREGATES": with_keyed_tasks.__name__, "JOBS_FOLDER": str(system.folder)}
        self.settings |= settings
        with Database(system.database_url) as database:
            with_keyed_tasks.TABLE.create(database.engine, checkfirst=True)
        self.consumer = system.start("consume", **self.settings)
        self.sender = system.sender()
        self._planner_ids = count(1)

    def start(self, **settings: object) -> Process:
        """Start a task process that retries quickly."""
        return self.system.start("tasks", **{"RETRY_DELAYS": "0.05", **self.settings, **settings})

    def call(self, *arguments: str) -> str:
        return self.system.call(*arguments, **self.settings)

    def command(self, *jobs: str, type: str = "planner.Plan") -> SentCommand:
        body = {"command_id": str(uuid4()), "planner_id": next(self._planner_ids), "jobs": jobs}
        return SentCommand(type, body, {})

    def plan(self, *jobs: str) -> None:
        """Add tasks by one command, and wait until they are stored."""
        command = self.command(*jobs)
        self.sender.send([command])
        is_planned = f"id = {command.body['planner_id']}"
        wait_for(lambda: self.system.count("planners", is_planned), "the tasks", 60)

    def journal(self, key: str = "") -> list[str]:
        """Return entries such as `a1 begin` for the names that start so, in any case."""
        notes = with_keyed_tasks.read_journal(self.system.folder)
        entries = [f"{each['name']} {each['event']}" for each in notes]
        return [entry for entry in entries if entry.lower().startswith(key)]

    def waiting(self) -> dict[str, dict]:
        """Return the entries of `waiting list`, by the names of their tasks."""
        bodies = self.system.query("SELECT body FROM retries WHERE task_type IS NOT NULL")
        tasks = [json.loads(bytes(body)) for (body,) in bodies]
        name_by_id = {task["command_id"]: task["text"].split()[0] for task in tasks}
        listed = json.loads(self.call("waiting", "list", "--json"))
        return {name_by_id[each["id"]]: each for each in listed}

    def wait_for(self, entry: str, times: int = 1, seconds: float = 30) -> None:
        wait_for(lambda: self.journal().count(entry) >= times, entry, seconds, every=0.05)

    def open_gate(self, name: str, attempt: int = 1) -> None:
        (self.system.folder / f"gate-{name}-{attempt}").touch()

    def wait_until_done(self, seconds: float = 30) -> None:
        wait_for(lambda: not self.system.count("retries"), "all tasks to end", seconds, every=0.1)


def in_turn(*names: str) -> list[str]:
    """Return the journal of attempts that have run one after another."""
    return [f"{name} {event}" for name in names for event in ("begin", "end")]
