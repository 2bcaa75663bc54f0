"""Tasks that follow a script, and note each attempt in a file.

A script has one step for each attempt, and its last step repeats. A step such as `wait+fail` first
waits until the test opens a gate, which is a file in `ERRANDS_FOLDER`.
"""

import decimal
import io
import json
import os
import resource
import signal
import subprocess
import sys
import threading
from contextlib import ExitStack
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import timedelta
from functools import cached_property
from pathlib import Path
from time import monotonic, sleep, time
from typing import Any
from uuid import uuid4

from sqlalchemy import Engine

from domain import AggregateRoot, Change, Command, CommandHandler, InternalCommand, Task, handles
from domain.exceptions import DomainError
from domain.follow_ups import FollowUp
from tests.sample import odd_errors
from worker import Aggregate, TaskHandler

MAX_WAIT_SECONDS = 120
CUSTOMER = "Dagmar"
PASSWORD = "open-sesame-4711"
ERROR_TEXT = f"No answer for {CUSTOMER} from https://shop:{PASSWORD}@pay.example/"
TENANT = ContextVar("tenant", default="nobody")


@dataclass(frozen=True, kw_only=True)
class Request(Command):
    """Create an errand, and start its task: a `Mail` for the script `mail`, else a `Call`."""

    errand_id: int
    script: str


@dataclass(frozen=True, kw_only=True)
class Call(Task):
    """Follow a script."""

    errand_id: int
    script: str


@dataclass(frozen=True, kw_only=True)
class Mail(Task):
    """Succeed at once, in another handler class."""

    errand_id: int


@dataclass(frozen=True, kw_only=True)
class Finish(InternalCommand):
    """Record the result of a task."""

    errand_id: int
    result: str


class CardBlocked(DomainError):
    """The provider refuses the card."""

    code = "card-blocked"


@dataclass
class ErrandDTO:
    id: int
    result: str = "open"
    version: int = 0


class Errand(AggregateRoot[ErrandDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Requested:
        """The errand was created."""

    @dataclass(frozen=True, kw_only=True)
    class Finished:
        """The result of its task was applied."""


class ErrandHandler(CommandHandler[Errand]):
    @handles(Request)
    def request(self, command: Request) -> Change:
        errand_id = command.errand_id
        if command.script == "litter":
            _leave_garbage()
        self.repository.require_new(errand_id)
        change = self.saved(Errand(ErrandDTO(errand_id)), Errand.Requested())
        if command.script == "mail":
            return change.then(Mail(errand_id=errand_id))
        return change.then(Call(errand_id=errand_id, script=command.script))

    @handles(Finish)
    def finish(self, command: Finish) -> Change:
        errand = self.repository.get(command.errand_id)
        errand.dto.result = command.result
        return self.saved(errand, Errand.Finished())


def read_attempts(folder: Path, errand_id: int) -> list[dict[str, Any]]:
    """Return the notes of the attempts that the task of an errand has begun."""
    path = folder / f"attempts-{errand_id}"
    lines = path.read_text().splitlines() if path.exists() else []
    return [json.loads(line) for line in lines]


class Calls(TaskHandler):
    concurrency = int(os.environ.get("CALL_THREADS", "4"))
    timeout = timedelta(seconds=float(os.environ.get("CALL_TIMEOUT", "60")))
    retry_for = timedelta(seconds=float(os.environ.get("CALL_RETRY_FOR", "3600")))

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        TENANT.set("the handler's")
        decimal.getcontext().prec = 20

    @cached_property
    def _instance_id(self) -> str:
        return str(uuid4())

    @cached_property
    def _folder(self) -> Path:
        return Path(os.environ["ERRANDS_FOLDER"])

    @handles(Call)
    def call(self, task: Call) -> Any:
        number = self._note_attempt(task)
        steps = task.script.split()
        step = steps[min(number, len(steps)) - 1]
        if step.startswith("wait+"):
            self._wait_for_gate(f"gate-{task.errand_id}-{number}")
        action = step.removeprefix("wait+")
        self._misbehave(action)
        return self._result(task.errand_id, action, number)

    def _note_attempt(self, task: Call) -> int:
        """Note this attempt in the errand's file, and return its number."""
        number = len(read_attempts(self._folder, task.errand_id)) + 1
        note = {
            "command_id": str(task.command_id),
            "time": time(),
            "pid": os.getpid(),
            "thread": threading.get_ident(),
            "instance": self._instance_id,
            "context": [TENANT.get(), decimal.getcontext().prec],
        }
        with (self._folder / f"attempts-{task.errand_id}").open("a") as file:
            file.write(json.dumps(note) + "\n")
        return number

    def _wait_for_gate(self, own_gate: str) -> None:
        deadline = monotonic() + MAX_WAIT_SECONDS
        gates = [self._folder / own_gate, self._folder / "gate"]
        while not any(gate.exists() for gate in gates) and monotonic() < deadline:
            sleep(0.02)
        (self._folder / f"passed-{own_gate}").touch()

    def _misbehave(self, action: str) -> None:
        if action == "fail" or (action == "provider" and not (self._folder / "gate").exists()):
            raise ConnectionError(ERROR_TEXT)
        if action == "reject":
            raise CardBlocked(ERROR_TEXT)
        if action == "exit":
            sys.exit(3)
        if action == "kill":
            os.kill(os.getpid(), signal.SIGKILL)
        if action == "spin":
            _compute_until_cpu_timer_restarts()
        if action in odd_errors.CLASSES:
            odd_errors.raise_odd(action)
        if action == "context":
            TENANT.set(CUSTOMER)
            decimal.getcontext().prec = 2
            raise ConnectionError(ERROR_TEXT)
        if action == "litter":
            _leave_garbage()
        if action == "hoard":
            _use_up_descriptors()
        if action == "globals":
            os.chdir(self._folder / "elsewhere")
            sys.stderr.close()
            sys.stderr = io.StringIO()
        if action == "rewrap":
            sys.stderr = io.TextIOWrapper(sys.stderr.detach(), "utf-8", line_buffering=True)
        if action == "fork":
            if child := os.fork():
                os.waitpid(child, 0)
            else:
                print("the child returns", file=sys.stderr)
        if action == "program":
            script = f"echo $$ >new && mv new program && exec sleep {MAX_WAIT_SECONDS}"
            subprocess.run(["sh", "-c", script], cwd=self._folder, check=True)

    def _result(self, errand_id: int, action: str, number: int) -> object:
        mail = Mail(errand_id=errand_id)
        if action == "query":
            return Finish(errand_id=errand_id, result=f"saw {self._stored_result(errand_id)}")
        other_results = {
            "none": None,
            "text": "paid",
            "event": [mail, Errand.Finished()],
            "unencodable": Finish(errand_id=errand_id, result=object()),  # type: ignore[arg-type]  # on purpose
            "task": mail,
            "soon": [FollowUp(mail, after=timedelta(seconds=0.3))],
            "tomorrow": [FollowUp(mail, after=timedelta(days=1))],
        }
        return other_results.get(action, Finish(errand_id=errand_id, result=f"attempt {number}"))

    def _stored_result(self, errand_id: int) -> str:
        return str(self.queries("errand").get(errand_id).result)


def _leave_garbage() -> None:
    """Leave two megabytes in a reference cycle of a single object."""
    cycle: list[object] = [b"x" * 2 * 2**20]
    cycle.append(cycle)
    sleep(0.01)


def _use_up_descriptors() -> None:
    """Take each descriptor that is or becomes free within two seconds. Then raise `OSError`."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (200, 200))
    deadline = monotonic() + 2
    with ExitStack() as descriptors:
        while True:
            try:
                descriptors.callback(os.close, os.open(os.devnull, os.O_RDONLY))
            except OSError:
                if monotonic() > deadline:
                    raise


def _compute_until_cpu_timer_restarts() -> None:
    """Keep the interpreter busy until the watchdog has restarted its CPU timer twice."""
    deadline = monotonic() + MAX_WAIT_SECONDS
    restarts = 0
    seconds_left, _ = signal.getitimer(signal.ITIMER_PROF)
    while restarts < 2:
        if monotonic() > deadline:
            raise TimeoutError("The watchdog does not restart its timer.")
        previous = seconds_left
        seconds_left, _ = signal.getitimer(signal.ITIMER_PROF)
        restarts += seconds_left > previous


class Mails(TaskHandler):
    @handles(Mail)
    def mail(self, task: Mail) -> Finish:
        return Finish(errand_id=task.errand_id, result="mailed")


class CallsAndMails(Calls, Mails):
    """Runs all tasks in one class."""


ERRAND = Aggregate(name="errand", handler=ErrandHandler)
AGGREGATES = (ERRAND,)
TASK_HANDLERS = (CallsAndMails,) if "ONE_CLASS" in os.environ else (Calls, Mails)

# No migration creates this table, so other tests must not find it among the program's tables.
TABLE = ERRAND.mapping.table
TABLE.metadata.remove(TABLE)


def make_table(engine: Engine) -> None:
    """Create the table of errands."""
    TABLE.create(engine, checkfirst=True)
