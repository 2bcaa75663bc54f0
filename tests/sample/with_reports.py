"""Jobs whose handlers log, fail on request, and note their context. Sentry writes to a file."""

import json
import logging
import os
import time
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta
from pathlib import Path

from sqlalchemy import Engine, text

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandContext,
    CommandHandler,
    DomainError,
    InternalCommand,
    Task,
    handles,
)
from persistence.engine.errors import DatabaseUnavailable
from worker import Aggregate, RetryLater, Schedule, TaskHandler

log = logging.getLogger(__name__)

SENDERS_TEXT = "Dagmar Example"


class Refused(DomainError):
    code = "refused"


@dataclass(frozen=True, kw_only=True)
class Start(Command):
    """Create a job. `trouble` names a step and what goes wrong in it, as in `task:raise`."""

    job_id: int
    trouble: str = ""
    customer: str = ""


@dataclass(frozen=True, kw_only=True)
class Continue(InternalCommand):
    job_id: int
    trouble: str
    customer: str


@dataclass(frozen=True, kw_only=True)
class Work(Task):
    job_id: int
    trouble: str
    customer: str


@dataclass(frozen=True, kw_only=True)
class Finish(InternalCommand):
    job_id: int


@dataclass
class JobDTO:
    id: int
    is_finished: bool = False
    version: int = 0


class Job(AggregateRoot[JobDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Changed:
        pass


def append(file_name: str, content: object) -> None:
    if folder := os.environ.get("NOTES"):
        with Path(folder, file_name).open("a") as file:
            file.write(json.dumps(content) + "\n")


def note(step: str, job_id: int, context: CommandContext) -> None:
    append("contexts", {"step": step, "job_id": job_id, **asdict(context)})
    log.info("step of %d", job_id, extra={"step": step})


def is_first_time(what: str, job_id: int) -> bool:
    """Return True only once for each job, in whichever process."""
    marker = Path(os.environ["NOTES"], f"{what}-{job_id}")
    is_first = not marker.exists()
    marker.touch()
    return is_first


def misbehave(step: str, command: Start | Continue | Work, context: CommandContext) -> None:
    troubled_step, _, trouble = command.trouble.partition(":")
    if troubled_step != step or Path(os.environ.get("NOTES", ""), "repaired").exists():
        return
    if trouble == "raise" or (trouble == "once" and context.attempt == 1):
        raise LookupError(command.customer)
    if trouble == "outage" and context.attempt == 1:
        raise DatabaseUnavailable("as `self.queries` does")
    if trouble == "reject":
        raise Refused(command.customer)
    if trouble == "defer" and is_first_time("deferred", command.job_id):
        raise RetryLater(after=timedelta(seconds=0.1))
    if trouble == "block":
        time.sleep(4)
    if trouble == "kill" and is_first_time("killed", command.job_id):
        os._exit(9)


class JobHandler(CommandHandler[Job]):
    def __init__(self, repository, unit_of_work) -> None:
        super().__init__(repository)
        self._unit_of_work = unit_of_work

    @handles(Start)
    def start(self, command: Start) -> Change:
        note("command", command.job_id, self.context)
        if command.trouble:  # If it fails after SQL of its own, the batch runs a second time.
            self._unit_of_work.session.execute(text("UPDATE jobs SET version = 0 WHERE false"))
        misbehave("command", command, self.context)
        fields = {name: getattr(command, name) for name in ("job_id", "trouble", "customer")}
        return self.saved(Job(JobDTO(command.job_id)), Job.Changed()).then(Continue(**fields))

    @handles(Continue)
    def go_on(self, command: Continue) -> Change:
        note("follow-up", command.job_id, self.context)
        misbehave("follow-up", command, self.context)
        work = Work(job_id=command.job_id, trouble=command.trouble, customer=command.customer)
        return self.unchanged().then(work)

    @handles(Finish)
    def finish(self, command: Finish) -> Change:
        note("result", command.job_id, self.context)
        job = self.repository.get(command.job_id)
        job.dto.is_finished = True
        return self.saved(job, Job.Changed())


def listen(unit_of_work):
    return lambda event: note("listener", event.job_id, unit_of_work.context)


class Workers(TaskHandler):
    timeout = timedelta(seconds=1)
    retry_for = timedelta(seconds=float(os.environ.get("RETRY_FOR", "1")))

    @handles(Work)
    def work(self, task: Work) -> Finish:
        note("task", task.job_id, self.context)
        misbehave("task", task, self.context)
        return Finish(job_id=task.job_id)


def fail_first_run(at: datetime) -> None:
    """Fail at each attempt of the first run that this process sees."""
    if at == vars(fail_first_run).setdefault("first", at):
        raise LookupError(SENDERS_TEXT)


def start_sentry() -> None:
    import sentry_sdk  # noqa: PLC0415 - slow, and few tests need it

    class ToFile(sentry_sdk.Transport):
        def capture_envelope(self, envelope) -> None:
            if event := envelope.get_event():
                append("sentry", event)

    sentry_sdk.init("http://key@127.0.0.1:9/1", transport=ToFile)


def start_by_script() -> None:
    exec(os.environ["START_SCRIPT"], {"logging": logging})


JOB = Aggregate(
    name="job",
    handler=JobHandler,
    listeners=(listen,),
    dependencies=lambda unit_of_work, settings: {"unit_of_work": unit_of_work},
)
AGGREGATES = (JOB,)
TASK_HANDLERS = (Workers,)
SCHEDULES = [Schedule("failing", "* * * * * *", fail_first_run)] * ("SCHEDULE" in os.environ)
ON_START = [start_sentry] * ("SENTRY" in os.environ)
ON_START += [start_by_script] * ("START_SCRIPT" in os.environ)
exec(os.environ.get("IMPORT_SCRIPT", ""), {"logging": logging})

# No migration creates this table, so other tests must not find it among the program's tables.
JOB.mapping.table.metadata.remove(JOB.mapping.table)


def make_table(engine: Engine) -> None:
    JOB.mapping.table.create(engine, checkfirst=True)
