"""Runs the commands of application services, each in an ordinary transaction of its own.

`sorting.py` has settled the commands of the batch that need no handler. The others are *jobs*. A
job reads nothing again: the inbox refuses its commit if another consumer was faster. One that ends
badly is rolled back, and a second transaction records that, before the next job of its key begins.
"""

from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from datetime import timedelta
from functools import partial
from logging import DEBUG
from math import inf
from time import monotonic
from uuid import UUID

from domain.exceptions import DomainError
from domain.messages import CommandAccepted
from persistence.application import count_connections
from persistence.batches.batch import Batch
from persistence.batches.service_batch import ServiceBatch
from persistence.engine import errors
from persistence.engine.attendant import Watch
from persistence.engine.errors import PersistenceError
from persistence.inbox.encoding import Details
from persistence.inbox.results import RETRYING, CommandResult
from persistence.outbox.publications import WORK_QUEUES, EncodedPublication
from persistence.waiting.kinds import Reason
from worker.amqp.interception import intercepting
from worker.component import Component
from worker.definition.callback import Callback
from worker.dispatch import Dispatcher, ProjectCodeGuard
from worker.processing import decisions
from worker.processing.calls import Call
from worker.processing.decisions import Decision, FailAttempt, Reject, Wait
from worker.processing.decoding import DecodedMessage
from worker.processing.failing import record_rejection
from worker.processing.failure_texts import error_summary_without_message
from worker.processing.job_queue import JobQueue
from worker.processing.lanes import Lanes, Round
from worker.processing.locks.lock_policy import FIRST_LOCK_WAIT_SECONDS
from worker.processing.log_lines import FailureLog, command_log_line, pointers_to_error
from worker.processing.recorder import Recorder
from worker.processing.running import Runner
from worker.processing.sorting import ServiceJob, Sorted
from worker.processing.transaction import (
    BatchResult,
    RecordOnly,
    RunHandlers,
    Shared,
    command_span,
    run_transaction,
    showing_commands,
)
from worker.runtime.logs.logger import log
from worker.runtime.logs.standard_logging import running_command


def run_jobs(shared: Shared, lanes: Lanes, mode: RunHandlers, sorted_batch: Sorted) -> BatchResult:
    """Run the jobs of a batch, as far as its limits allow, and return the result of all of it.

    Raises:
        PersistenceError: The database has failed before any command was settled.
    """
    jobs = sorted_batch.jobs
    runs = _ServiceRuns(mode, sorted_batch.reader, is_backlog=len(jobs) > 1)
    lane_count = _count_lanes(lanes, jobs) if mode.lock_policy.suits_lanes else 1
    round_ = Round(shared, JobQueue(jobs), runs)
    lanes.run(round_, lane_count)
    runs.advance_wait_lists(shared.component)
    result = round_.result(sorted_batch.result, sorted_batch.later)
    return replace(result, waited_seconds=result.waited_seconds / lane_count)


def _count_lanes(lanes: Lanes, jobs: Sequence[ServiceJob]) -> int:
    if lanes.count == 1 or not jobs:
        return 1
    services = {job.service.name: job.service for job in jobs}
    limits = [count_connections(service.database) for service in services.values()]
    return int(min(lanes.count, len({job.key for job in jobs}), *limits))


class _ServiceRuns:
    """The runs of one batch, of which each is one job.

    Attributes:
        mode: What is done with the commands.
        reader: The transaction that has sorted them.
        is_backlog: Whether there are several. Their commits then send no NOTIFY.
        long_holders: The transactions whose locks have outlasted a wait.
        shortened_lists: The keys of the wait lists that jobs have left.
    """

    def __init__(self, mode: RunHandlers, reader: Batch, is_backlog: bool) -> None:
        self.mode = mode
        self.reader = reader
        self.is_backlog = is_backlog
        self.long_holders: set[str] = set()
        self.shortened_lists: set[UUID] = set()

    def apply(self, shared: Shared, run: Sequence[ServiceJob]) -> BatchResult:
        (job,) = run
        with showing_commands(shared, [job.item]):
            shared.running.begin(job.item.command_id)
            return JobRunner(shared, self).run(job)

    def frees_keys(self, result: BatchResult) -> bool:
        """Tell whether a job has ended. Otherwise the next batch sorts the rest of its key anew."""
        return bool(result) and result.settled[0][1] != RETRYING

    def advance_wait_lists(self, component: Component) -> None:
        """Make the next command due in each list that a job has left."""
        if not self.shortened_lists:
            return
        # The scheduler's sweep finds them otherwise, as it does after a crash.
        with suppress(PersistenceError), component.open_batch() as batch:
            batch.waiting.shortened_lists.update(self.shortened_lists)
            batch.commit()


class JobRunner:
    """Runs one job, in the current thread."""

    def __init__(self, shared: Shared, runs: _ServiceRuns) -> None:
        self._shared = shared
        self._component = shared.component
        self._runs = runs
        self._mode = runs.mode
        self._reader = runs.reader

    def run(self, job: ServiceJob) -> BatchResult:
        """Apply a job, or record why it was not applied. May raise `PersistenceError`."""
        item = job.item
        busy_row = self._mode.lock_policy.busy_row
        if isinstance(job.service, Callback):  # It may have done what must not be repeated.
            watch = Watch(inf)
        elif busy_row and busy_row.list_key == job.key:
            watch = Watch(busy_row.wait_seconds)
        else:
            watch = Watch(FIRST_LOCK_WAIT_SECONDS, self._runs.long_holders)
        started_at = monotonic()
        try:
            with (
                command_span(self._component, item),
                self._shared.sentry_scopes.begin(item.command_id),
            ):
                result = self._apply(job, watch)
        except errors.CommandLocked as lock:
            seconds = monotonic() - started_at
            result = self._record(item, self._wait_for_lock(job, lock, watch, seconds))
            return replace(result, waited_seconds=seconds)
        except Exception as error:  # A bug in a handler can raise anything.
            result = self._record(item, self._decide_about(item, error))
        self._shared.spoilt_command_ids.discard(item.command_id)
        return result

    # Its own transaction

    def _apply(self, job: ServiceJob, watch: Watch) -> BatchResult:
        item = job.item
        assert item.command_id is not None
        running = running_command.set((item.command_id, item.message.type))
        try:
            with self._component.open_service_batch(job.service, watch) as batch:
                batch.take_over(self._reader, item.command_id)
                batch.fix_time()
                if self._runs.is_backlog:
                    batch.leave_notifications_to_attendant()
                if isinstance(job.service, Callback):
                    result = self._call_back(job.service, item, batch, watch)
                else:
                    result = self._handle(job, batch)
        finally:
            running_command.reset(running)
        return BatchResult([(item, result)], next_due_at=batch.waiting.next_due_at)

    def _handle(self, job: ServiceJob, batch: ServiceBatch) -> CommandResult:
        """Call the handler and the reactions, add our rows, commit, and call the hooks."""
        component = self._component
        item = self._without_stray_row(job.item)
        recorder = Recorder(batch, component)
        dispatcher = Dispatcher.without_handlers(component.settings, batch)
        runner = Runner(batch, component, dispatcher, recorder, self._mode.observer)
        with batch.hold.running():
            outcome, details = runner.run_service(job.service, item, job.expected_version)
            result = recorder.record_applied(item, outcome, details)
            self._commit(job.item, batch)
        self._note_commit(job.item, batch, result)
        self._call_hooks(item, batch.hold.hooks)
        return result

    def _call_back(
        self, callback: Callback, item: DecodedMessage, batch: ServiceBatch, watch: Watch
    ) -> CommandResult:
        """Do the same for a callback, whose commits are kept also if it rejects its message."""
        surroundings = self._shared.surroundings
        call = Call(self._component, callback, item, batch, surroundings)
        failure_log = FailureLog(self._component)
        with surroundings.attending(watch, self._shared.running), closing(call):
            with batch.hold.running():
                with ProjectCodeGuard():
                    refusal = call.run()
                    batch.hold.end_code()
                recorded = self._without_stray_row(item)
                result = self._record_call(recorded, batch, call, refusal, failure_log)
                self._commit(item, batch)
            self._note_commit(item, batch, result)
            failure_log.write()
            self._shared.unreported_errors.extend(failure_log.errors)
            with intercepting(call):
                self._call_hooks(item, batch.hold.hooks)
            self._store_late_publications(item, call.take_publications())
        return result

    def _record_call(
        self,
        item: DecodedMessage,
        batch: ServiceBatch,
        call: Call,
        refusal: DomainError | None,
        failure_log: FailureLog,
    ) -> CommandResult:
        assert item.command is not None
        observer = self._mode.observer
        recorder = Recorder(batch, self._component)
        answers = recorder.record_publications(item.message, call.take_publications())
        if refusal:
            if observer:
                observer.refused(refusal)
            return record_rejection(item, refusal, batch, recorder, failure_log, answers)
        if observer:
            type_ = item.message.type or ""
            observer.applied(
                [CommandAccepted(command_id=item.command.command_id, command_type=type_)]
            )
        outcome = recorder.record_acceptance(item.command, item.message, version=None)
        return recorder.record_applied(item, outcome, Details(answers=answers))

    def _commit(self, item: DecodedMessage, batch: ServiceBatch) -> None:
        deletions = [batch.incoming.deletion_of(item.incoming.id)] if item.incoming else []
        with batch.committing(self._component.database.deadline_seconds):
            if item.row and self._is_stray(item):
                batch.waiting.delete_by_ids([item.row.id])
            batch.write_together(deletions)

    def _is_stray(self, item: DecodedMessage) -> bool:
        """Tell whether a waiting command is not the one that the inbox has awaited."""
        return not decisions.is_awaited_attempt(item, self._reader.inbox.get(item.command_id))

    def _without_stray_row(self, item: DecodedMessage) -> DecodedMessage:
        return item._replace(row=None) if item.row and self._is_stray(item) else item

    def _store_late_publications(
        self, item: DecodedMessage, publications: Sequence[EncodedPublication]
    ) -> None:
        """Store what the hooks of a callback have published. The command stays applied."""
        if not publications:
            return
        try:
            with self._component.open_batch() as batch:
                recorder = Recorder(batch, self._component)
                if answers := recorder.record_publications(item.message, publications):
                    batch.inbox.add_answers(publications[0].command_id, answers)
                batch.commit()
        except PersistenceError as error:
            line = command_log_line(self._component, item, "the publications of a hook are lost")
            log.error(**line, error=str(error))
            return
        relayed = self._component.definition.relayed_exchanges
        for exchange in {each.exchange for each in publications}.difference(relayed):
            log.error(
                "a publication waits until PUBLICATION_EXCHANGES has its exchange",
                exchange="" if exchange == WORK_QUEUES else exchange,
            )

    def _note_commit(
        self, item: DecodedMessage, batch: ServiceBatch, result: CommandResult
    ) -> None:
        if item.row:
            self._runs.shortened_lists.update(batch.waiting.shortened_lists)
            self._shared.locked_commands.forget(item.command_id)
            self._shared.activity.crash_counts.forget([item.row.id])
        if self._mode.observer is None and log.is_enabled_for(DEBUG):
            log.debug(**command_log_line(self._component, item, "command settled", ending=result))

    def _call_hooks(self, item: DecodedMessage, hooks: Sequence[Callable[[], object]]) -> None:
        """Call what has waited for the commit. The command is applied, whatever these do."""
        for hook in hooks:
            try:
                with ProjectCodeGuard():
                    hook()
            except Exception as error:  # Project code can raise anything.
                self._report_failed_hook(item, error)

    def _report_failed_hook(self, item: DecodedMessage, error: Exception) -> None:
        line = command_log_line(self._component, item, "a hook has failed after the commit")
        pointers = pointers_to_error(error, item.command_id)
        del pointers["see"]  # Nothing is stored of this error.
        log.error(**line, error=error_summary_without_message(error), **pointers)

    # The second transaction

    def _decide_about(self, item: DecodedMessage, error: Exception) -> Decision:
        """Decide about a job that was rolled back. Raise if the database may be the cause."""
        spoilt_ids = self._shared.spoilt_command_ids
        match error:
            case DomainError():
                return Reject(error)
            case errors.NotReproducible():
                return FailAttempt(error, is_final=True)
            case errors.ConnectionSpoilt() if item.command_id in spoilt_ids:
                # In a real outage, this cannot be recorded either.
                return FailAttempt(errors.CommandRefused(error).with_traceback(error.__traceback__))
            case errors.ConnectionSpoilt():
                spoilt_ids.add(item.command_id)
                raise error
            case PersistenceError():
                raise error
        return FailAttempt(error)

    def _wait_for_lock(
        self, job: ServiceJob, lock: errors.CommandLocked, watch: Watch, seconds: float
    ) -> Wait:
        item = job.item
        assert item.command_id is not None
        assert item.command is not None
        locked_commands = self._shared.locked_commands
        if busy_row := self._mode.lock_policy.busy_row:
            locked_commands.note_vain_wait(busy_row, seconds)
        key = job.service.name, job.service.key(item.command)
        delay = locked_commands.note_service_timeout(item.command_id, job.key, key, watch.holder)
        due_at = self._component.database.now() + timedelta(seconds=delay)
        return Wait(Reason.LOCK, due_at, logged_error=str(lock))

    def _record(self, item: DecodedMessage, decision: Decision) -> BatchResult:
        """Carry out a decision on our own connection, unless the command has been settled since."""
        decide = partial(decisions.decide_after_rollback, decision=decision)
        mode = RecordOnly(decide, observer=self._mode.observer, has_aggregates=False)
        return run_transaction(self._shared, mode, [item])
