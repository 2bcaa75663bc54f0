"""Keyed tasks that note their attempts: `AGGREGATES=tests.chaos.task_order.component`."""

import asyncio
import ctypes
import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from random import random
from threading import current_thread
from time import monotonic, sleep

from domain import AggregateRoot, Change, Command, CommandHandler, Task, handles, message
from worker import Aggregate, AsyncTaskHandler, TaskHandler

FAILURE_SHARE = 0.1
STEP_SECONDS = 0.05
MAX_HELD_STEPS = 6000


@message
class AddPair(Command):
    """Add the tasks with the numbers `2 * pair_id` and the next, which have the same key."""

    pair_id: int
    key: int


@message
class Step(Task):
    key: int
    number: int

    def ordering_key(self) -> str:
        return f"key {self.key}"


@message
class ThreadStep(Step):
    pass


@message
class LoopStep(Step):
    pass


@dataclass
class PairDTO:
    id: int
    thread: str
    version: int = 0


class Pair(AggregateRoot[PairDTO]):
    @message
    class Added:
        pass


class Pairs(CommandHandler[Pair]):
    @handles(AddPair)
    def add(self, command: AddPair) -> Change:
        # Only slow commands run in lanes.
        sleep(0.002 + 0.01 * random())
        change = self.saved(Pair(PairDTO(command.pair_id, current_thread().name)), Pair.Added())
        for number in (2 * command.pair_id, 2 * command.pair_id + 1):
            type_ = ThreadStep if random() < 0.5 else LoopStep
            change = change.then(type_(key=command.key, number=number))
        return change


def _path(name: str) -> Path:
    return Path(os.environ["JOURNAL_FOLDER"], name)


def _note(task: Step, event: str) -> None:
    with _path("journal").open("a") as file:
        file.write(f"{monotonic()} {os.getpid()} {task.key} {task.number} {event}\n")


@contextmanager
def _attempt(task: Step) -> Iterator[None]:
    _note(task, "begun")
    try:
        yield
        if random() < FAILURE_SHARE:
            raise ConnectionError("No answer.")
    except asyncio.CancelledError:
        _note(task, "cancelled")
        raise
    except ConnectionError:
        _note(task, "failed")
        raise
    _note(task, "succeeded")


def _pauses(task: Step) -> Iterator[float]:
    """Yield the seconds that an attempt takes. One that takes the trap stays until it is freed."""
    yield STEP_SECONDS * random()
    # Only the first of a pair is sure to have a task behind it.
    if task.number % 2:
        return
    held = _path(f"held-{os.getpid()}")
    with suppress(FileNotFoundError):
        _path(f"trap-{type(task).__name__}").rename(held)
        for _ in range(MAX_HELD_STEPS):
            _note(task, "held")
            with held.open() as file:
                # The test has this lock while the GIL is to be held. `PyDLL` does not release that.
                ctypes.PyDLL(None).flock(file.fileno(), fcntl.LOCK_SH)
            yield STEP_SECONDS


class ThreadSteps(TaskHandler):
    @handles(ThreadStep)
    def run(self, task: ThreadStep) -> None:
        with _attempt(task):
            for seconds in _pauses(task):
                sleep(seconds)


class LoopSteps(AsyncTaskHandler):
    @handles(LoopStep)
    async def run(self, task: LoopStep) -> None:
        with _attempt(task):
            for seconds in _pauses(task):
                await asyncio.sleep(seconds)


PAIR = Aggregate(name="pair", handler=Pairs)
AGGREGATES = (PAIR,)
TASK_HANDLERS = (ThreadSteps, LoopSteps)
LANES = 8

# No migration creates this table, so other tests must not find it among the program's tables.
TABLE = PAIR.mapping.table
TABLE.metadata.remove(TABLE)
