"""Waits out a database outage: retries with a backoff until the failed operation works again."""

from collections import deque
from collections.abc import Callable, Sequence
from contextlib import suppress

from persistence.engine import errors
from persistence.engine.database import Database
from persistence.mapping import Mapping
from persistence.processes.states import ProcessState
from persistence.write_probe import check_database_writable
from worker.consumer.lock import LOCK_POLL_SECONDS
from worker.processing.decoding import MessageBatch
from worker.processing.processor import Processor
from worker.runtime.health import Health, require_schema
from worker.runtime.outage import OutageRetrier, OutageTracker
from worker.runtime.pause import Pause

# After this long an outage, deliveries go back to the queue. Otherwise the broker's own timeout
# would close the channel of a consumer that acknowledges nothing.
GIVE_BACK_AFTER_SECONDS = 300.0
MAX_FAILED_BATCHES_KEPT_FOR_DRY_RUN = 16


class DatabaseOutage(OutageRetrier):
    """Waits, with a backoff, until the database takes the consumer's work.

    An outage is over when the operation that failed works again, not when a test query does.
    """

    def __init__(
        self,
        database: Database,
        processor: Processor,
        health: Health,
        pause: Pause,
    ) -> None:
        handled = (
            errors.DatabaseUnavailable,
            errors.TransactionConflict,
            errors.ConcurrentWrite,
            errors.StatementRefused,
        )
        super().__init__(OutageTracker("the database"), handled, pause)
        self._database = database
        self._processor = processor
        self._health = health
        self._failing_loops: set[object] = set()
        self._batches_for_dry_runs: deque[MessageBatch] = deque(
            maxlen=MAX_FAILED_BATCHES_KEPT_FOR_DRY_RUN
        )

    def wait_until_usable(self, mappings: Sequence[Mapping] = ()) -> None:
        """Wait until the database has the schema and is writable, or raise `UnsuitableDatabase`."""
        self(lambda: self._require_usable(mappings))

    def wait_until_active(self, take_lock: Callable[[], bool]) -> None:
        """Wait until `take_lock` gets the active consumer's lock, and the database is writable."""
        self(lambda: self._become_active(take_lock))

    def note_failure(
        self, error: errors.PersistenceError, loop: object, dry_run: MessageBatch = ()
    ) -> float:
        """Record a database error of a batcher, and return the seconds to back off.

        If the consumer leaves the queue, `dry_run` must succeed before it subscribes again.
        """
        self._failing_loops.add(loop)
        if dry_run and dry_run not in self._batches_for_dry_runs:
            self._batches_for_dry_runs.append(dry_run)
        self.record_failure(error)
        return self.next_delay()

    def note_success(self, loop: object) -> None:
        """Record that a batcher works again; end the database outage if no other one fails."""
        self._failing_loops.discard(loop)
        if not self._failing_loops:
            self.record_recovery()

    def record_failure(self, error: Exception) -> None:
        self._health.report_problem(ProcessState.CANNOT_WRITE, str(error))
        super().record_failure(error)

    def record_recovery(self) -> None:
        self._batches_for_dry_runs.clear()
        self._record_reachable()

    def _record_reachable(self) -> None:
        self._failing_loops.clear()
        self._health.clear_problem()
        super().record_recovery()

    def _require_usable(self, mappings: Sequence[Mapping]) -> None:
        require_schema(self._database, mappings)
        check_database_writable(self._database)

    def _become_active(self, take_lock: Callable[[], bool]) -> None:
        try:
            while not take_lock():
                # To the active consumer, a count that an outage has left would look like a crash.
                self._processor.lower_crash_counts()
                self._forget_stored_batches()
                self._record_reachable()
                self._sleep(LOCK_POLL_SECONDS)
            check_database_writable(self._database)
            self._dry_run_next_batch()
        except errors.UnsuitableDatabase as error:
            # Only at the start does an unsuitable database end the process.
            raise errors.DatabaseUnavailable(str(error)) from error

    def _forget_stored_batches(self) -> None:
        """Keep the dry runs of a standby until another consumer has stored their commands.

        Without them, two consumers would take turns at a failing batch, up to its delivery limit.
        """
        for batch in list(self._batches_for_dry_runs):
            if self._processor.is_stored(batch):
                self._batches_for_dry_runs.remove(batch)

    def _dry_run_next_batch(self) -> None:
        """Test whether an outage is over: run a batch that failed in it, and roll that back."""
        if self._batches_for_dry_runs:
            self._batches_for_dry_runs.rotate(-1)
            # With these errors the database refuses only this batch: a test write has succeeded.
            with suppress(errors.StatementRefused, errors.ConcurrentWrite, errors.StatementTimeout):
                self._processor.dry_run(self._batches_for_dry_runs[-1])
