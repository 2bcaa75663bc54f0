"""Cuts a batch into what one transaction may take, and sorts that of application services.

One query reads the inbox and the wait lists for all their commands. Those that need no handler are
settled together. The others become the jobs of `jobs.py`.
"""

from typing import NamedTuple
from uuid import UUID

from persistence.batches.batch import Batch
from persistence.waiting.kinds import Reason
from worker.component import Component
from worker.definition.service import Service
from worker.processing.decisions import Decision, Duplicate, Run, Wait
from worker.processing.decoding import DecodedMessage, MessageBatch, aggregate_of_message_type
from worker.processing.event_repeats import delete_letters_of_repeats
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


class Job(NamedTuple):
    """A command whose handler is to run.

    Attributes:
        position: Its place in its batch.
        key: That of its wait list. Jobs with one key run in their order.
    """

    position: int
    item: DecodedMessage
    service: Service
    key: UUID
    expected_version: int | None


class Sorted(NamedTuple):
    """A sorted batch.

    Attributes:
        result: That of the commands which have needed no handler.
        jobs: The commands that need one.
        later: Those that the next batch must sort, by their positions.
        reader: The transaction, which has ended, with the inbox entries that it has read.
    """

    result: BatchResult
    jobs: list[Job]
    later: dict[int, DecodedMessage]
    reader: Batch


def cut_batch(component: Component, batch: MessageBatch) -> Cut:
    """Take the leading commands of one kind, without decoding any."""
    count = count_until_random_id(batch)
    are_of_services = None
    for position, item in enumerate(batch[:count] if component.definition.services else ()):
        if item.is_event:  # It is ignored, so it fits both kinds.
            continue
        is_of_service = isinstance(_entry_of(component, item), Service)
        if are_of_services not in (None, is_of_service):
            count = position
            break
        are_of_services = is_of_service
    return Cut(batch[:count], bool(are_of_services), batch[count:])


def count_until_random_id(batch: MessageBatch) -> int:
    """Count the commands up to the first with `NO_ID`. A kill doubles all such of a batch."""
    for position, item in enumerate(batch):
        if item.has_random_id and not item.is_event:
            return position + 1
    return len(batch)


def _entry_of(component: Component, item: DecodedMessage) -> object:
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
        self.jobs: list[Job] = []
        self.later: dict[int, DecodedMessage] = {}

    def settle(self, read: Read) -> Settled:
        failure_log = FailureLog(self._component)
        settlement = self._create_settlement(read, failure_log)
        settled = []
        job_ids: set[UUID | None] = set()
        job_keys: set[UUID | None] = set()
        for position, item in enumerate(read.items):
            if item.command_id in job_ids:  # The next batch finds it in the inbox.
                self.later[position] = item
                continue
            entry, decision = self._decide(item, read)
            key = wait_list_key(self._component, item)
            if isinstance(decision, Run):
                self.jobs.append(self._create_job(position, item, key, decision))
                job_ids.add(item.command_id)
                job_keys.add(key)
            elif key in job_keys and _has_order(decision):
                self.later |= enumerate(read.items[position:], position)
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

    def _create_job(self, position: int, item: DecodedMessage, key: UUID | None, run: Run) -> Job:
        service = self._component.aggregate_for(item.command)
        assert isinstance(service, Service)
        assert key is not None
        return Job(position, item, service, key, run.expected_version)


def _has_order(decision: Decision) -> bool:
    """Tell whether a decision would overtake an earlier job of the same key."""
    waits_for_date = isinstance(decision, Wait) and decision.reason == Reason.DATE
    return not (waits_for_date or isinstance(decision, Duplicate))
