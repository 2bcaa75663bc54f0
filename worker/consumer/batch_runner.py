"""Runs one batch under the lock of the active consumer, counts it, and waits during an outage."""

from time import monotonic, thread_time

from persistence.engine.errors import PersistenceError
from worker.consumer.batcher import Batcher
from worker.consumer.counting import ConsumerMetrics, SenderCounter
from worker.consumer.database_outage import DatabaseOutage
from worker.consumer.dead_letter_queue import DeadLetterQueue
from worker.consumer.lock import ConsumerLock, NotActive
from worker.consumer.subscriptions.consumer import SubscriptionConsumer
from worker.processing.processor import BatchResult
from worker.runtime.activity import Activity
from worker.runtime.logger import log
from worker.runtime.pause import Pause

# After this long an outage, deliveries go back to the queue. Otherwise the broker's own timeout
# would close the channel of a consumer that acknowledges nothing.
GIVE_BACK_AFTER_SECONDS = 300.0

BatchSource = Batcher | DeadLetterQueue | SubscriptionConsumer


class BatchRunner:
    """Runs one batch at a time: checks the consumer lock, records metrics, backs off in outages."""

    def __init__(
        self,
        lock: ConsumerLock,
        outage: DatabaseOutage,
        counting: ConsumerMetrics,
        senders: SenderCounter,
        activity: Activity,
        pause: Pause,
    ) -> None:
        self._lock = lock
        self._outage = outage
        self._counting = counting
        self._senders = senders
        self._activity = activity
        self._pause = pause

    def run_next(self, source: BatchSource) -> bool:
        """Run the next batch of commands, events or dead letters; tell whether any was settled.

        No error of the database ends the process: this waits a moment, and returns False.

        Raises:
            NotActive: The lock is lost, or the outage has lasted too long.
            BrokerUnavailable: The connection to the broker is lost.
            StopRequested: The time to drain is over.
        """
        self._lock.ensure_held()
        started_at = monotonic()
        cpu_seconds_before = thread_time()
        try:
            result = source.step()
        except PersistenceError as error:
            self._back_off(source, error)
            return False
        if result:
            self._record_batch_metrics(
                result, monotonic() - started_at, thread_time() - cpu_seconds_before
            )
        if self._outage.seconds and (result or not source.unsettled):
            self._outage.note_success(source)
        if not self._outage.seconds:
            self._senders.write_if_due()  # also when idle, to store the last counts
        return bool(result)

    def _back_off(self, source: BatchSource, error: PersistenceError) -> None:
        self._lock.request_check()
        pause_seconds = self._outage.note_failure(error, source, source.batch_for_dry_run)
        if self._outage.seconds > GIVE_BACK_AFTER_SECONDS:
            raise NotActive("cannot write to the database") from error
        self._pause(pause_seconds)

    def _record_batch_metrics(
        self, result: BatchResult, seconds: float, cpu_seconds: float
    ) -> None:
        self._activity.note_batch(seconds, cpu_seconds)
        self._counting.count_settled(result, seconds)
        self._senders.count(command for command, _ in result.settled)
        log.debug("batch", commands=result.total(), seconds=round(seconds, 4), **result)
