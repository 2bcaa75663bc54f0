"""Tasks with ordering keys, which note in a journal when each attempt begins and ends.

A task is given as a text such as `a1 wait+fail ok`. Its name comes first, and the letters of that
are its key; `_1` has none. Then comes a step for each attempt, and the last step repeats. `wait+`
waits for a file in `JOBS_FOLDER`. A name in capitals belongs to a coroutine, and has the same key.
"""

import asyncio
import json
import os
import signal
import string
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from time import monotonic, sleep, time

from sqlalchemy import create_engine

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    FollowUp,
    Task,
    handles,
    message,
)
from worker import Aggregate, AsyncTaskHandler, Service, ServiceHandler, TaskHandler, on_give_up

MAX_WAIT_SECONDS = 300
TIMEOUT = timedelta(seconds=float(os.environ.get("JOB_TIMEOUT", "18000")))


@message
class Plan(Command):
    """Add these tasks."""

    planner_id: int
    jobs: list[str]


@message
class Job(Task):
    """Follow the steps."""

    text: str

    @property
    def name(self) -> str:
        return self.text.split()[0]

    def ordering_key(self) -> str | None:
        if "raising-key" in self.text:
            raise LookupError("no such key")
        if "number-key" in self.text:
            return 7
        return self.name.lower().strip(string.digits + "_") or None


@message
class ThreadJob(Job):
    """Runs in a thread."""


@message
class LoopJob(Job):
    """Runs on the event loop."""


def follow_up_for(text: str) -> FollowUp:
    job = LoopJob(text=text) if text[0].isupper() else ThreadJob(text=text)
    return FollowUp(job, after=timedelta(hours=1) if "delayed" in text else None)


def with_jobs(change: Change, texts: list[str]) -> Change:
    for follow_up in map(follow_up_for, texts):
        change = change.then(follow_up.command, after=follow_up.after)
    return change


@dataclass
class PlannerDTO:
    id: int
    version: int = 0


class Planner(AggregateRoot[PlannerDTO]):
    @message
    class Planned:
        """Tasks were added."""


class PlannerHandler(CommandHandler[Planner]):
    @handles(Plan)
    def plan(self, command: Plan) -> Change:
        planner = Planner(PlannerDTO(command.planner_id))
        return with_jobs(self.saved(planner, Planner.Planned()), command.jobs)


@message
class Order(Command):
    """Add these tasks by the application service."""

    planner_id: int
    jobs: list[str]


class Office(ServiceHandler):
    @handles(Order)
    def order(self, command: Order) -> Change:
        return with_jobs(self.done(), command.jobs)


def read_journal(folder: Path) -> list[dict]:
    path = folder / "journal"
    return list(map(json.loads, path.read_text().splitlines())) if path.exists() else []


def _note(name: str, event: str) -> None:
    with Path(os.environ["JOBS_FOLDER"], "journal").open("a") as file:
        line = {"name": name, "event": event, "pid": os.getpid(), "time": time()}
        file.write(json.dumps(line) + "\n")


def follow_steps(job: Job) -> FollowUp | None:
    folder = Path(os.environ["JOBS_FOLDER"])
    steps = job.text.split()[1:] or ["ok"]
    notes = [each for each in read_journal(folder) if each["name"] == job.name]
    number = 1 + sum(each["event"] == "begin" for each in notes)
    step = steps[min(number, len(steps)) - 1]
    _note(job.name, "begin")
    deadline = monotonic() + MAX_WAIT_SECONDS
    while step.startswith("wait+") and monotonic() < deadline:
        if (folder / f"gate-{job.name}-{number}").exists():
            break
        sleep(0.02)
    action = step.removeprefix("wait+")
    if action == "kill":
        os.kill(os.getpid(), signal.SIGKILL)
    _note(job.name, "end")
    if action == "fail":
        raise ConnectionError("no answer")
    if action == "reject":
        raise DomainError("refused")
    return follow_up_for(action.removeprefix("add:")) if action.startswith("add:") else None


class ThreadJobs(TaskHandler):
    timeout = TIMEOUT

    @handles(ThreadJob)
    def run(self, task: ThreadJob) -> FollowUp | None:
        return follow_steps(task)

    @on_give_up(ThreadJob)
    def give_up(self, task: ThreadJob, reason: str) -> None:
        _note(task.name, "given up")


class LoopJobs(AsyncTaskHandler):
    timeout = TIMEOUT

    @handles(LoopJob)
    async def run(self, task: LoopJob) -> FollowUp | None:
        return await asyncio.to_thread(follow_steps, task)


PLANNER = Aggregate(name="planner", handler=PlannerHandler)
AGGREGATES = (PLANNER,)
TASK_HANDLERS = (ThreadJobs, LoopJobs)
options = {}  # The previous release, which also runs this file, has no `database`.
if url := os.environ.get("OFFICE_URL"):
    options["database"] = create_engine(url, isolation_level=os.environ["OFFICE_LEVEL"])
SERVICES = (Service(name="office", handler=Office, key="planner_id", **options),)

# No migration creates this table, so other tests must not find it among the program's tables.
TABLE = PLANNER.mapping.table
TABLE.metadata.remove(TABLE)
