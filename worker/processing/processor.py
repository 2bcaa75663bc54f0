"""Applies, defers or dead-letters a batch of commands in one database transaction.

Begin with `Processor.apply`. The five steps are in `transaction.py`. The commands of application
services have a transaction each, and take the way through `sorting.py` and `jobs.py`. With
`LANES`, several transactions run at once: see `lanes.py`.
"""

from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from functools import partial

from persistence.batches.segment import Savepoints
from persistence.engine.errors import PersistenceError
from persistence.waiting.crash_counts import postpone_command_in_case_of_crash
from worker.component import Component
from worker.dispatch import Heartbeat, noop_heartbeat
from worker.processing import decisions
from worker.processing.attempts import retry_delay
from worker.processing.calls import Surroundings
from worker.processing.decisions import (
    Wait,
)
from worker.processing.decoding import CommandDecoder, DecodedMessage, MessageBatch, NotDecoded
from worker.processing.forecasts import Admission, Forecasts
from worker.processing.jobs import run_jobs
from worker.processing.lanes import Lanes
from worker.processing.locks.lock_policy import (
    SHORT_LOCK_TIMEOUT_SECONDS,
    WAIT_FOR_LOCKS,
    LockPolicy,
)
from worker.processing.locks.locked_commands import LockedCommands
from worker.processing.recorder import Observer
from worker.processing.repetition import Plan, Planner
from worker.processing.runs import apply_in_lanes, are_worth_lanes, count_for_main_thread
from worker.processing.sorting import count_within_random_ids, cut_batch, sort
from worker.processing.transaction import (
    BatchResult,
    DryRun,
    RecordOnly,
    RunHandlers,
    Shared,
    create_catalogue,
    run_transaction,
    showing_commands,
)
from worker.runtime.activity import Activity
from worker.runtime.logs.error_records import FailedAttempt


class Processor:
    """Processes batches of commands, and returns only what is committed.

    Each operation returns the results of the commands, or raises a `PersistenceError`. Then nothing
    was committed, or it is unknown whether the commit succeeded, and the batch can be repeated. The
    caller acknowledges the messages.

    Args:
        component: The component whose commands these are.
        activity: Where other threads see what the process is doing.
        heartbeat: Called between steps, each of which may be slow. It may raise to end the batch.
        surroundings: What the calls of callbacks need of the process.
        lane_count: How many transactions may run at once.

    Attributes:
        locked_commands: What is known of the commands that wait for locks.
        unreported_errors: The committed failed attempts. The caller takes them out, and reports
            them after its acknowledgement.
    """

    def __init__(
        self,
        component: Component,
        activity: Activity | None = None,
        heartbeat: Heartbeat = noop_heartbeat,
        surroundings: Surroundings | None = None,
        lane_count: int = 1,
    ) -> None:
        self._component = component
        self._settings = component.settings
        self._activity = activity or Activity()
        self._heartbeat = heartbeat
        self._decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
        self.locked_commands = LockedCommands(component.settings.database_deadline / 3)
        self.unreported_errors = deque[FailedAttempt]()
        self._shared = Shared(
            component,
            self._activity,
            self._activity.main,
            heartbeat,
            Planner(Forecasts(component)),
            create_catalogue(component),
            self.locked_commands,
            self.unreported_errors,
            component.settings.batch_seconds,
            surroundings or Surroundings(),
        )
        self._lanes = Lanes(self._shared, lane_count)

    def open_admission(
        self, upcoming: Iterable[DecodedMessage], lock_policy: LockPolicy
    ) -> Admission | None:
        """Begin to choose the commands of a batch. `apply` would leave any further ones."""
        forecasts = self._shared.planner.forecasts
        if self._may_use_lanes(lock_policy) and are_worth_lanes(forecasts, upcoming):
            return None  # In lanes, one batch has many transactions.
        return forecasts.open_admission()

    def _may_use_lanes(self, lock_policy: LockPolicy) -> bool:
        return self._lanes.count > 1 and lock_policy.suits_lanes

    def _count_for_main_thread(self, items: MessageBatch, lock_policy: LockPolicy) -> int:
        if not self._may_use_lanes(lock_policy):
            return len(items)
        return count_for_main_thread(self._shared.planner.forecasts, items)

    # Operations

    def apply(self, batch: MessageBatch, lock_policy: LockPolicy = WAIT_FOR_LOCKS) -> BatchResult:
        """Run the handlers of a batch of commands and commit. A failing one affects no other."""
        cut = cut_batch(self._component, batch, self._lanes.count)
        mode = RunHandlers(lock_policy)
        shared = self._shared
        with self._counting_crashes(cut.commands) as decoded, self._batch_span(cut.commands):
            if cut.are_of_services:
                result = run_jobs(shared, self._lanes, mode, sort(shared, mode, decoded))
            elif (count := self._count_for_main_thread(decoded, lock_policy)) or not decoded:
                run = partial(run_transaction, shared, mode)
                result, rest = shared.planner.run(decoded[:count], run)  # It may repeat that.
                result = result.with_rest([*rest, *decoded[count:]])
            else:
                result = apply_in_lanes(shared, self._lanes, mode, decoded)
        return result.with_rest(cut.rest)

    def dry_run(self, batch: MessageBatch) -> BatchResult:
        """Apply commands and roll back, to learn whether the database would take them.

        No handler of an application service runs. If its SQL fails, its command only has to wait.
        """
        cut = cut_batch(self._component, batch)
        mode = DryRun(WAIT_FOR_LOCKS)
        if cut.are_of_services:
            self._component.check_service_connections()
            wait = decisions.wait_as_suspected_poison(self._component.database.now())
            mode = DryRun(WAIT_FOR_LOCKS, partial(decisions.decide_deferred, wait=wait))
        with self._counting_crashes(cut.commands) as decoded, self._batch_span(cut.commands):
            run = partial(run_transaction, self._shared, mode)
            result, _ = self._shared.planner.run(decoded, run)
            return result

    def apply_at_once(self, item: DecodedMessage, observer: Observer) -> BatchResult:
        """Apply a decoded command for a test, ahead of any that wait for its aggregate."""
        mode = RunHandlers(WAIT_FOR_LOCKS, decisions.decide_ahead_of_list, observer)
        if cut_batch(self._component, [item]).are_of_services:
            return run_jobs(self._shared, self._lanes, mode, sort(self._shared, mode, [item]))
        # Without savepoints, the handler might have to run a second time.
        return run_transaction(self._shared, mode, [item], Plan(1, Savepoints.FULL))

    def defer(self, batch: MessageBatch, wait: Wait) -> BatchResult:
        """Store commands in the wait lists of their aggregates, without running any."""
        decide = partial(decisions.decide_deferred, wait=wait)
        count = count_within_random_ids(batch, self._lanes.count)
        with self._counting_crashes(batch[:count]) as decoded:
            result = run_transaction(self._shared, RecordOnly(decide), decoded)
        return result.with_rest(batch[count:])

    def fail_attempt(self, batch: MessageBatch, error: Exception) -> BatchResult:
        """Count a failed attempt for commands whose changes the database has refused."""
        decide = partial(decisions.decide_refused, error=error)
        with self._counting_crashes(batch) as decoded:
            return run_transaction(self._shared, RecordOnly(decide), decoded)

    def fail(self, batch: MessageBatch) -> BatchResult:
        """Make dead letters of commands from the broker's dead-letter queue."""
        decide = partial(decisions.decide_dead_lettered, command_queue=self._settings.command_queue)
        mode = RecordOnly(decide, SHORT_LOCK_TIMEOUT_SECONDS)  # Commands would wait meanwhile.
        return run_transaction(self._shared, mode, batch)

    def is_stored(self, items: MessageBatch) -> bool:
        """Tell whether the inbox knows all commands of a batch."""
        command_ids = {item.command_id for item in items if item.command_id}
        with self._component.open_batch() as batch:
            return len(batch.inbox.stored_ids_among(command_ids)) == len(command_ids)

    def lower_crash_counts(self) -> None:
        """Undo the precautionary increments of commands' crash counts that are still stored."""
        self._activity.crash_counts.lower_counts(self._component.database)

    # Around the transaction

    def _batch_span(self, batch: MessageBatch) -> AbstractContextManager[object]:
        headers = (item.message.headers for item in batch)
        return self._component.tracing.batch_span(self._settings.command_queue, headers)

    @contextmanager
    def _counting_crashes(self, batch: MessageBatch) -> Iterator[MessageBatch]:
        """Raise the crash counts of waiting commands, decode them, and lower the counts at the end.

        If the process dies in between, the increment stays and so records the crash. New commands
        pass unchanged: `Deliveries` has decoded them.
        """
        database = self._component.database
        rows = [item.row for item in batch if item.row]
        self.lower_crash_counts()
        try:
            for row in rows:
                if row.crash_count:  # The delay grows slowly, since a restart takes time, too.
                    delay = retry_delay(max(1, row.crash_count // 2), self._settings.retry_delays)
                    postpone_command_in_case_of_crash(database, row.id, database.now() + delay)
            if rows:
                self._activity.crash_counts.raise_counts(database, [row.id for row in rows])
            yield self._decode_rows(batch) if rows else batch
        finally:
            with suppress(PersistenceError):  # They are lowered before the next batch then.
                self.lower_crash_counts()

    def _decode_rows(self, batch: MessageBatch) -> MessageBatch:
        # The watchdog names the command if its class hangs.
        with showing_commands(self._shared, batch):
            return [self._decode_row(item) for item in batch]

    def _decode_row(self, item: DecodedMessage) -> DecodedMessage:
        """Decode a waiting command, unless that may be what has ended too many processes."""
        is_given_up = decisions.has_crashed_too_often(item, self._settings.max_attempts)
        if is_given_up or not isinstance(item.error, NotDecoded):
            return item
        self._heartbeat()
        self._activity.main.begin(item.command_id)
        return self._decoder.finish_decoding(item)
