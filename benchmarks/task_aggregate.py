"""The aggregate `entity`, changed so that each update causes a task: a module of `AGGREGATES`."""

import asyncio
import os
from dataclasses import dataclass
from datetime import timedelta
from random import Random
from time import sleep

from benchmarks.constants import (
    COROUTINE_COUNT,
    MEAN_COROUTINE_SECONDS,
    RESULT_PREFIX,
    THREAD_COUNT,
)
from domain import Change, Command, CommandHandler, InternalCommand, Task, handles
from domain.entity import Entity, EntityID
from worker import Aggregate, AsyncTaskHandler, TaskHandler

DEADLINE_DELAY = timedelta(days=float(os.environ.get("BENCH_DEADLINE_DAYS", "0")))
CHANCE = Random(1)


@dataclass(frozen=True, kw_only=True)
class UpdateValue(Command):
    """The same as in `domain.entity`, because all commands of a handler stand in one module."""

    entity_id: EntityID
    value: str


@dataclass(frozen=True, kw_only=True)
class CallProvider(Task):
    """The task of one update."""

    entity_id: EntityID
    value: str

    def ordering_key(self) -> str | None:
        return f"entity {self.entity_id}" if "BENCH_TASK_KEYS" in os.environ else None


@dataclass(frozen=True, kw_only=True)
class StoreResult(InternalCommand):
    """The result of one task."""

    entity_id: EntityID
    value: str


@dataclass(frozen=True, kw_only=True)
class Expire(InternalCommand):
    """The deadline of one update, if `BENCH_DEADLINE_DAYS` is set."""

    entity_id: EntityID


class EntityHandlerWithTasks(CommandHandler[Entity]):
    @handles(UpdateValue)
    def update_value(self, command: UpdateValue) -> Change:
        entity = self.repository.get(command.entity_id)
        change = self.saved(entity, entity.update(command.value))
        if DEADLINE_DELAY:
            change = change.then(Expire(entity_id=command.entity_id), after=DEADLINE_DELAY)
        return change.then(CallProvider(entity_id=command.entity_id, value=command.value))

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        return self.unchanged()

    @handles(StoreResult)
    def store_result(self, command: StoreResult) -> Change:
        entity = self.repository.get(command.entity_id)
        return self.saved(entity, entity.update(command.value))


class SleepingProvider(TaskHandler):
    concurrency = int(os.environ.get("BENCH_TASK_THREADS", THREAD_COUNT))

    @handles(CallProvider)
    def call(self, task: CallProvider) -> StoreResult:
        sleep(float(os.environ["BENCH_TASK_SECONDS"]))
        return StoreResult(entity_id=task.entity_id, value=RESULT_PREFIX + task.value)


class AwaitingProvider(AsyncTaskHandler):
    concurrency = COROUTINE_COUNT

    @handles(CallProvider)
    async def call(self, task: CallProvider) -> StoreResult:
        # With equal times, the tasks would end in waves, and be recorded in a few large batches.
        await asyncio.sleep(MEAN_COROUTINE_SECONDS * CHANCE.uniform(0.5, 1.5))
        return StoreResult(entity_id=task.entity_id, value=RESULT_PREFIX + task.value)


AGGREGATES = (Aggregate(name="entity", handler=EntityHandlerWithTasks, snapshot=True),)
TASK_HANDLERS = (AwaitingProvider if "BENCH_COROUTINES" in os.environ else SleepingProvider,)
