"""Cuts a batch into what one transaction may take, and sorts that of application services.

One query reads the inbox and the wait lists for all their commands. Those that need no handler are
settled together. The others become the jobs of `jobs.py`.
"""

from dataclasses import dataclass
from typing import NamedTuple
from uuid import UUID

from persistence.batches.batch import Batch
from persistence.waiting.kinds import Reason
from worker.component import Component
from worker.definition.service import Service
from worker.processing.builtin import is_builtin
from worker.processing.decisions import Decision, Duplicate, Run, Wait
from worker.processing.decoding import DecodedMessage, MessageBatch, aggregate_of_message_type
from worker.processing.event_repeats import delete_letters_of_repeats
from worker.processing.job_queue import Job
from worker.processing.log_lines import FailureLog
from worker.processing.transaction import (
    BatchResult,
    BatchTransaction,
    Read,
    RecordOnly,
    RunHandlers,
    Settled,
    Shared,
    build_result,
    command_span,
)
from worker.processing.wait_lists import wait_list_key


class Cut(NamedTuple):
    """The commands that go together, whether they are of application services, and the rest."""

    commands: MessageBatch
    are_of_services: bool
    rest: MessageBatch


@dataclass(frozen=True, slots=True, kw_only=True)
class ServiceJob(Job):
    """A service's command that needs its handler. `key` names its wait list."""

    service: Service
    key: UUID
    expected_version: int | None


class Sorted(NamedTuple):
    """A sorted batch.

    Attributes:
        result: That of the commands which have needed no handler.
        jobs: The commands that need one.
        later: Those that the next batch must sort.
        reader: The transaction, which has ended, with the inbox entries that it has read.
    """

    result: BatchResult
    jobs: list[ServiceJob]
    later: list[Job]
    reader: Batch


def cut_batch(component: Component, batch: MessageBatch, lane_count: int = 1) -> Cut:
    """Take the commands of the first one's kind, without decoding any.

    With lanes, they may pass those of the other kind that have other keys and ids.
    """
    count = count_within_random_ids(batch, lane_count)
    if not component.definition.services:
        return Cut(batch[:count], False, batch[count:])
    are_of_services = None
    taken: list[DecodedMessage] = []
    passed: list[DecodedMessage] = []
    passed_keys: set[UUID | None] = set()
    for item in batch[:count]:
        if not item.is_event:  # That is ignored, so it fits both kinds.
            is_of_service = isinstance(entry_of(component, item), Service)
            are_of_services = is_of_service if are_of_services is None else are_of_services
            is_of_other_kind = is_of_service != are_of_services
            if is_of_other_kind or passed:
                keys = {item.command_id, wait_list_key(component, item)}
                if lane_count == 1 or is_builtin(item):  # That may concern any key.
                    break
                if is_of_other_kind:
                    passed.append(item)
                    passed_keys |= keys
                    continue
                if keys & passed_keys:
                    break
        taken.append(item)
    return Cut(taken, bool(are_of_services), [*passed, *batch[len(taken) + len(passed) :]])


def count_within_random_ids(batch: MessageBatch, limit: int) -> int:
    """Count the commands until so many have `NO_ID`. A kill doubles all such of a batch."""
    for position, item in enumerate(batch):
        if item.has_random_id and not item.is_event:
            limit -= 1
            if limit == 0:
                return position + 1
    return len(batch)


def entry_of(component: Component, item: DecodedMessage) -> object:
    if item.command is None:
        return aggregate_of_message_type(component, item.message)
    return component.aggregate_for(item.command)


def sort(shared: Shared, mode: RunHandlers, items: MessageBatch) -> Sorted:
    """Settle the commands that need no handler, and list the jobs. Raises `PersistenceError`."""
    recording = RecordOnly(mode.decide, observer=mode.observer, has_aggregates=False)
    with shared.component.open_batch(shared.heartbeat) as batch:
        sorting = _Sorting(shared, batch, recording)
        locked = sorting.lock(items)
        read = sorting.read(locked)
        settled = sorting.settle(read)
        written = sorting.write(settled)
        return Sorted(sorting.commit(written), sorting.jobs, sorting.later, batch)


class _Sorting(BatchTransaction):
    """A transaction that leaves each command whose handler is to run."""

    def __init__(self, shared: Shared, batch: Batch, mode: RecordOnly) -> None:
        super().__init__(shared, batch, mode)
        self.jobs: list[ServiceJob] = []
        self.later: list[Job] = []

    def settle(self, read: Read) -> Settled:
        failure_log = FailureLog(self._component)
        settlement = self._create_settlement(read, failure_log)
        settled = []
        job_ids: set[UUID | None] = set()
        job_keys: set[UUID | None] = set()
        for position, item in enumerate(read.items):
            if item.command_id in job_ids:  # The next batch finds it in the inbox.
                self._leave([item], position)
                continue
            entry, decision = self._decide(item, read)
            key = wait_list_key(self._component, item)
            if isinstance(decision, Run):
                self.jobs.append(self._create_job(position, item, key, decision))
                job_ids.add(item.command_id)
                job_keys.add(key)
            elif key in job_keys and _has_order(decision):
                self._leave(read.items[position:], position)
                break
            else:
                with command_span(self._component, item), self._sentry_scope(item):
                    settled.append((item, settlement.carry_out(item, entry, decision)))
                self._log_settled(*settled[-1])
        if self._component.definition.subscriptions:
            # Their messages stay in the queue until their jobs have ended, so nothing is lost.
            delete_letters_of_repeats(self._batch, [job.item for job in self.jobs])
        result = build_result(read, settlement, settled, unfinished=())
        return Settled(result, settlement, failure_log, read.locked.locked_at)

    def _leave(self, items: MessageBatch, first_position: int) -> None:
        for position, item in enumerate(items, first_position):
            self.later.append(Job(position=position, item=item, keys=frozenset()))

    def _create_job(
        self, position: int, item: DecodedMessage, key: UUID | None, run: Run
    ) -> ServiceJob:
        service = self._component.aggregate_for(item.command)
        assert isinstance(service, Service)
        assert key is not None
        return ServiceJob(
            position=position,
            item=item,
            keys=frozenset([key]),
            service=service,
            key=key,
            expected_version=run.expected_version,
        )


def _has_order(decision: Decision) -> bool:
    """Tell whether a decision would overtake an earlier job of the same key."""
    waits_for_date = isinstance(decision, Wait) and decision.reason == Reason.DATE
    return not (waits_for_date or isinstance(decision, Duplicate))
