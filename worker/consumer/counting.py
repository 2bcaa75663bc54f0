"""Counts processed commands, for the Prometheus metrics and for the statistics by sender."""

from collections import Counter
from collections.abc import Iterable
from datetime import UTC, datetime
from time import monotonic

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.inbox.results import APPLIED, FAILED, REJECTED
from persistence.inbox.senders import (
    OVERFLOW_SENDERS_LABEL,
    UNNAMED_SENDER_LABEL,
    SenderCountKey,
    add_sender_counts,
)
from persistence.outbox.store import MESSAGE_KIND_RETRY
from persistence.waiting.kinds import FROM_SENDER, Reason
from worker.amqp.wire import to_storable_text
from worker.processing.decoding import DecodedMessage
from worker.processing.headers import read_schema_version
from worker.processing.older_releases import is_legacy_retry_message
from worker.processing.transaction import BatchResult
from worker.runtime.health import Health
from worker.runtime.logs.logger import log
from worker.runtime.metrics import Metrics
from worker.runtime.outage import LoggedErrors
from worker.runtime.showing import format_with_secrets_masked

_FINAL_COMMAND_RESULTS = {APPLIED, REJECTED, FAILED}  # so the command has an outcome
# Seconds by which a command's timestamp may be ahead of our clock, or behind. Others are ignored:
# they have another unit, or were never set.
MAX_TIMESTAMP_SECONDS_IN_FUTURE = 3600.0
MAX_PLAUSIBLE_MESSAGE_AGE_SECONDS = 365 * 86_400.0
SENDER_COUNTS_FLUSH_INTERVAL_SECONDS = 5.0
MAX_TRACKED_SENDERS = 200  # counted one by one; senders can choose any number of names
MAX_SENDER_NAME_BYTES = 100

_TypeVersionAndSenderIds = tuple[str | None, int | None, str | None, str | None]


class ConsumerMetrics:
    """Updates the consumer's Prometheus metrics: batch size and time, command results and ages."""

    def __init__(self, database: Database, health: Health) -> None:
        self._database = database
        self._metrics = health.metrics
        self._activity = health.activity
        about = "1 while the broker has this consumer."
        self._metrics.add_callback_gauge("consumer_attached", about, lambda: health.is_active)
        about = "Time since the oldest command was published that this consumer has not settled."
        self._metrics.add_callback_gauge(
            "oldest_waiting_command_seconds", about, self._oldest_unacked_message_age
        )
        self._left_to_other_shards = Counter[str]()

    def export_lanes(self, lane_count: int) -> None:
        """Add the metrics that only a consumer with lanes has."""
        self._metrics.add_callback_gauge("lanes", "The number of lanes.", lambda: lane_count)
        self._metrics.add_callback_counter(
            "lane_busy_seconds",
            "Time that all lanes together have spent on commands.",
            lambda: self._activity.lane_seconds,
        )
        self._metrics.add_callback_counter(
            "lane_collision_seconds",
            "Time for which lanes were seen waiting for each other's locks.",
            lambda: self._database.attendant.collision_seconds,
        )

    def export_skipped_commands(self, schedule_names: Iterable[str]) -> None:
        """Add the metric that only a shard has."""
        self._left_to_other_shards.update(dict.fromkeys(schedule_names, 0))
        self._metrics.add_callback_counter(
            "other_shard_commands",
            "Commands of a schedule that were skipped, because another shard keeps them.",
            lambda: dict(self._left_to_other_shards),
            "schedule",
        )

    def count_settled(self, result: BatchResult, seconds: float) -> None:
        """Record a committed batch in the metrics: its duration, size, results and command ages."""
        self._metrics.batch_seconds.observe(seconds)
        self._metrics.batch_commands.observe(len(result.settled))
        settled = [(item.message, command_result) for item, command_result in result.settled]
        types = Counter([(message.type, command_result) for message, command_result in settled])
        for (type_, command_result), count in types.items():
            self._metrics.count_commands(type_, command_result, count)
        times = Counter(
            [
                message.timestamp
                for message, command_result in settled
                if command_result in _FINAL_COMMAND_RESULTS
            ]
        )
        for published, count in times.items():
            if (age := self._message_age_seconds(published)) is not None:
                self._metrics.command_ages.observe(age, count)
        self._left_to_other_shards.update(result.left_to_other_shards)
        self._metrics.summary.add(result.counts, seconds)
        retries = sum(_is_retry(item) for item, _ in result.settled if item.row)
        self._metrics.published.labels(MESSAGE_KIND_RETRY).inc(retries)

    def _oldest_unacked_message_age(self) -> float | None:
        """Return its age by its `timestamp`, or else since its delivery."""
        intake = self._activity.intake  # read once: this is another thread, and it may become None
        if intake is None:
            return None
        if (oldest := intake.oldest) is None:
            return 0.0
        age = self._message_age_seconds(oldest.message.timestamp)
        return monotonic() - oldest.arrived if age is None else age

    def _message_age_seconds(self, published: int | None) -> float | None:
        """Return the seconds since a message was published; None for an implausible timestamp.

        If a sender's clock is behind, its commands look older than they are.
        """
        # `now()` may have to connect, but metrics are needed during an outage too.
        age = self._database.last_known_time().timestamp() - (published or 0)
        return (
            max(0.0, age)
            if -MAX_TIMESTAMP_SECONDS_IN_FUTURE < age < MAX_PLAUSIBLE_MESSAGE_AGE_SECONDS
            else None
        )


class SenderCounter:
    """Counts commands by type, version and sender: `app_id`, or `user_id` if there is none."""

    def __init__(self, database: Database, component_name: str, metrics: Metrics) -> None:
        self._database = database
        self._component_name = component_name
        self._metrics = metrics
        self._new_counts: Counter[_TypeVersionAndSenderIds] = Counter()
        self._unwritten: Counter[SenderCountKey] = Counter()
        self._known: set[SenderCountKey] = set()
        self._due = monotonic() + SENDER_COUNTS_FLUSH_INTERVAL_SECONDS
        self._logged = LoggedErrors()

    def count(self, commands: Iterable[DecodedMessage]) -> None:
        """Add processed commands to the counts by sender, leaving out republished retries."""
        messages = [each.message for each in commands if each.command is not None]
        self._new_counts.update(
            (m.type, read_schema_version(m.command_headers), m.app_id, m.user_id)
            for m in messages
            if not (m.headers and is_legacy_retry_message(m))
        )

    def write_if_due(self) -> None:
        if monotonic() >= self._due:
            self.write()

    def write(self) -> None:
        """Store the command counts by sender in the database; on failure, keep them for later."""
        self._due = monotonic() + SENDER_COUNTS_FLUSH_INTERVAL_SECONDS
        counts = self._new_counts
        self._new_counts = Counter()
        for (type, number, app_id, user_id), commands in counts.items():
            assert type is not None  # The decoder has found a command, so both are valid.
            assert number is not None
            name = to_storable_text(
                app_id or user_id or UNNAMED_SENDER_LABEL, max_bytes=MAX_SENDER_NAME_BYTES
            )
            sender = SenderCountKey(type, number, name)
            if sender not in self._known and len(self._known) >= MAX_TRACKED_SENDERS:
                sender = SenderCountKey(type, number, OVERFLOW_SENDERS_LABEL)
            self._known.add(sender)
            self._unwritten[sender] += commands
            self._metrics.commands_by_sender.labels(
                type, number, format_with_secrets_masked(sender.sender)
            ).inc(commands)
        if not self._unwritten:
            return
        try:
            add_sender_counts(
                self._database, self._component_name, self._unwritten, datetime.now(UTC)
            )
        except PersistenceError as error:
            if self._logged.add_if_new(str(error)):
                log.warning("senders were not written yet", reason=str(error))
            return
        self._logged.clear()
        self._unwritten.clear()


def _is_retry(item: DecodedMessage) -> bool:
    """Tell whether a command has had to wait before. A follow-up that falls due is new."""
    if item.row is None:
        return False
    is_new_follow_up = item.row.reason == Reason.DATE and item.message.origin is not FROM_SENDER
    return not is_new_follow_up
