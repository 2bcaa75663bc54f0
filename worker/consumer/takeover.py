"""Decides when a consumer may take the lock of the active one, and subscribe to a queue.

An outage of the database frees the lock, although its holder is well and still has messages. Each
return of those to the queue would count towards their delivery limit. So a standby leaves the lock
free while that consumer is on the queue.

With the lock, it waits until RabbitMQ has requeued the previous consumer's deliveries. Otherwise
later commands overtake them. The queue's count of consumers alone does not tell when that is:

- While a node of a cluster is down, the count may still include that node's consumers.
- While the queue has no leader that answers, the broker reports no consumers and no messages.

So the active consumer also holds a token: an exclusive queue, which RabbitMQ deletes when the
connection ends. `judge_occupancy` is the rule, and `QueueWait` applies it over time, to the command
queue and to the queue of subscriptions. `Takeover` is the blocking wait for the command queue.

RabbitMQ 4.3 keeps the token of a node that is down, and requeues that node's deliveries after a
minute. The next consumer waits that out, takes a spare token, and records its name in the database.
Its successors wait only for the recorded token.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from enum import Enum, auto
from time import monotonic

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.processes import reports
from persistence.processes.states import ProcessState
from worker.amqp.broker import Broker
from worker.amqp.declarations import Declaration, consumer_lock_queue_names
from worker.amqp.token import Token, claim_token, inspect_token
from worker.amqp.topology import inspect_declaration
from worker.consumer.lock import ConsumerLock
from worker.runtime.health import Health
from worker.runtime.logs.logger import log
from worker.runtime.outage import LoggedErrors
from worker.runtime.pause import Pause
from worker.settings import Settings

POLL_INTERVAL_SECONDS = 0.2
BROKER_REQUEUE_WAIT_SECONDS = 2.0  # Allowed for a requeue that cannot be observed.
REPORT_LONG_WAIT_AFTER_SECONDS = 3.0  # A shorter wait is normal, and does not affect readiness.
MISSED_HEARTBEATS_UNTIL_DISCONNECT = 3  # RabbitMQ has dropped a silent connection by then.
# A cluster gives up a frozen node within 75 seconds, and RabbitMQ 4.3 requeues the deliveries of a
# lost node after 60.
LOST_BROKER_NODE_TIMEOUT_SECONDS = 90.0


class Predecessors(Enum):
    """Whether other consumers ran recently, and whether all of them held a token."""

    NONE = auto()
    ALL_USE_TOKENS = auto()
    SOME_WITHOUT_TOKEN = auto()  # or the database does not say


class Occupancy(Enum):
    """Whether the queue is free of other consumers. The value is the reason, for the log."""

    FREE = "the queue has no other consumer"
    PROBABLY_FREE = "the broker may still be requeueing messages"
    HAS_CONSUMER = "the broker counts another consumer"
    TOKEN_IS_TAKEN = "the previous consumer still has the token"  # noqa: S105 - not a password


@dataclass(frozen=True, kw_only=True)
class QueueState:
    """A queue's consumer and message counts, as seen while waiting to take it over.

    `consumers` is None if the broker does not show the queue.
    """

    token: Token
    consumers: int | None
    ready_messages: int
    predecessors: Predecessors


def judge_occupancy(seen: QueueState) -> Occupancy:
    """Judge whether the previous consumer has left the queue.

    `PROBABLY_FREE` must last until requeuing is over.
    """
    if seen.token is Token.TAKEN:
        return Occupancy.TOKEN_IS_TAKEN
    if seen.consumers is None:
        return Occupancy.PROBABLY_FREE
    if seen.consumers == 0:
        # Only a leader reports messages. Two zeros may also mean that there is no leader.
        if seen.ready_messages or seen.predecessors is Predecessors.NONE:
            return Occupancy.FREE
        return Occupancy.PROBABLY_FREE
    if seen.token is Token.REFUSED or seen.predecessors is Predecessors.SOME_WITHOUT_TOKEN:
        return Occupancy.HAS_CONSUMER
    return Occupancy.PROBABLY_FREE  # The connection of the counted consumer has ended.


def max_wait_seconds(verdict: Occupancy, heartbeat: int) -> float:
    """Return how long an occupied queue is waited for, from the time that the lock became free."""
    # A foreign program, or the token of a lost node, may stay for ever.
    drop_seconds = MISSED_HEARTBEATS_UNTIL_DISCONNECT * heartbeat
    if verdict is Occupancy.TOKEN_IS_TAKEN:
        return max(drop_seconds, LOST_BROKER_NODE_TIMEOUT_SECONDS)
    return drop_seconds


class QueueWait:
    """One wait for the previous consumer to leave a queue. The caller polls, and does the pausing.

    Args:
        broker: The connection that will subscribe. It keeps the token.
        queue: The queue that is taken over.
        token_name: The name of the exclusive queue that serves as its token.
        heartbeat: The AMQP heartbeat in seconds.
        started_at: The monotonic time at which the wait began, if that was earlier.
    """

    def __init__(
        self,
        broker: Broker,
        queue: Declaration,
        token_name: str,
        heartbeat: int,
        started_at: float | None = None,
    ) -> None:
        self._broker = broker
        self._queue = queue
        self._token_name = token_name
        self._heartbeat = heartbeat
        self._started_at = monotonic() if started_at is None else started_at
        self._probably_free_since: float | None = None
        self._token = Token.TAKEN

    @property
    def seconds(self) -> float:
        """How long the wait has lasted."""
        return monotonic() - self._started_at

    def observe(self, predecessors: Predecessors) -> QueueState:
        """Claim the token if it was taken so far, and ask the broker about the queue."""
        if self._token is Token.TAKEN:
            self._token = claim_token(self._broker, self._token_name)
        status = inspect_declaration(self._broker, self._queue)
        return QueueState(
            token=self._token,
            consumers=None if status.exists is None else status.consumers,
            ready_messages=status.messages,
            predecessors=predecessors,
        )

    def is_over(self, verdict: Occupancy) -> bool:
        """Note the latest verdict, and tell whether the consumer may subscribe now."""
        if verdict is Occupancy.FREE:
            return True
        if verdict is Occupancy.PROBABLY_FREE:
            if self._probably_free_since is None:
                self._probably_free_since = monotonic()
            return monotonic() - self._probably_free_since >= BROKER_REQUEUE_WAIT_SECONDS
        self._probably_free_since = None
        if self.seconds <= max_wait_seconds(verdict, self._heartbeat):
            return False
        log.warning(
            "another consumer stays on the queue: the order is not certain", queue=self._queue.name
        )
        return True


class Takeover:
    """Waits until the command queue is free, and reports a long wait in the log and in `/readyz`.

    Args:
        settings: The component's settings.
        database: Has the table of processes.
        lock: The lock of the active consumer.
        health: Gets the reason for a long wait, and whether this consumer uses the token.
        pause: Waits, and keeps the connection alive.
    """

    def __init__(
        self,
        settings: Settings,
        database: Database,
        lock: ConsumerLock,
        health: Health,
        pause: Pause,
    ) -> None:
        self._settings = settings
        self._database = database
        self._lock = lock
        self._health = health
        self._pause = pause
        self._queue = Declaration("queue", settings.command_queue, {})
        self._token_names = consumer_lock_queue_names(settings)
        self._has_subscribed = False
        self._lock_free_since: float | None = None
        self._logged = LoggedErrors()
        health.activity.note_token_use(settings.keeps_order)  # until the broker refuses it

    def take_lock(self, broker: Broker) -> bool:
        """Take the lock of the active consumer; return False if another one has it.

        While the lock is free and its last holder is on the queue, this waits for that consumer to
        take it back or to leave.

        Raises:
            PersistenceError: The session of the lock is lost.
        """
        if self._lock.is_ours or not self._settings.keeps_order:
            return self._lock.acquire()
        free_since = monotonic()
        with self._reporting_wait():
            while not self._lock.is_held_by_another():
                verdict = self._inspect_predecessor(broker)
                has_left = verdict in (Occupancy.FREE, Occupancy.PROBABLY_FREE)
                seconds = monotonic() - free_since
                if has_left or seconds > max_wait_seconds(verdict, self._settings.heartbeat):
                    self._lock_free_since = free_since
                    return self._lock.acquire()
                self._report_long_wait(verdict, seconds)
                self._pause(POLL_INTERVAL_SECONDS)
        return False

    def wait_for_queue(self, broker: Broker, *, after_outage: bool) -> None:
        """Block until the previous consumer has left the queue and its messages are requeued.

        Args:
            broker: The connection that will subscribe. It keeps the token.
            after_outage: Whether the broker was unreachable before this connection.

        Raises:
            NotActive: The lock was lost meanwhile.
        """
        if not self._settings.keeps_order:
            return
        if after_outage:  # A broker that has just started shows its queues before it requeues.
            self._pause(BROKER_REQUEUE_WAIT_SECONDS)
        with self._reporting_wait():
            token_name = self._read_token_name()
            if token_name is None:
                self._health.activity.note_token_use(False)  # The predecessor may have another one.
                token_name = self._token_names[0]
            token = self._wait_for_predecessor(broker, token_name)
            if token is Token.TAKEN:
                token_name, token = self._claim_any_token(broker)
            uses_token = token is Token.OURS and self._record_token(token_name)
            self._health.activity.note_token_use(uses_token)
        self._has_subscribed = True

    def _inspect_predecessor(self, broker: Broker) -> Occupancy:
        """Judge whether the previous consumer is still subscribed, without claiming the token."""
        status = inspect_declaration(broker, self._queue)
        if not status.consumers:
            return Occupancy.PROBABLY_FREE
        token_name = self._read_token_name()
        seen = QueueState(
            # Without the token's name, only the count of consumers can be judged.
            token=inspect_token(broker, token_name) if token_name else Token.REFUSED,
            consumers=status.consumers,
            ready_messages=status.messages,
            predecessors=self._read_predecessors(),
        )
        return judge_occupancy(seen)

    def _wait_for_predecessor(self, broker: Broker, token_name: str) -> Token:
        """Poll until the wait is over, and return the result of claiming the token."""
        heartbeat = self._settings.heartbeat
        wait = QueueWait(broker, self._queue, token_name, heartbeat, self._lock_free_since)
        while True:
            seen = wait.observe(self._read_predecessors())
            verdict = judge_occupancy(seen)
            if wait.is_over(verdict):
                return seen.token
            self._report_long_wait(verdict, wait.seconds)
            self._lock.ensure_held()
            self._pause(POLL_INTERVAL_SECONDS)

    def _claim_any_token(self, broker: Broker) -> tuple[str, Token]:
        for name in self._token_names:
            token = claim_token(broker, name)
            if token is not Token.TAKEN:
                break
        return name, token

    def _read_predecessors(self) -> Predecessors:
        activity = self._health.activity
        drop_seconds = MISSED_HEARTBEATS_UNTIL_DISCONNECT * self._settings.heartbeat
        recent_seconds = drop_seconds + LOST_BROKER_NODE_TIMEOUT_SECONDS
        try:
            known = reports.list_processes(
                self._database, self._settings.component_name, recent_seconds
            )
        except PersistenceError as error:
            self._log_database_error(error)
            return Predecessors.SOME_WITHOUT_TOKEN
        consumers = [each for each in known if each.role == reports.ROLE_CONSUMER]
        others = [each for each in consumers if each.id != activity.process_id]
        if not others and not self._has_subscribed:
            return Predecessors.NONE
        if activity.uses_token and all(each.uses_token or each.has_stopped for each in others):
            return Predecessors.ALL_USE_TOKENS
        return Predecessors.SOME_WITHOUT_TOKEN

    def _read_token_name(self) -> str | None:
        """Return the name of the last consumer's token, or None if the database does not say."""
        names = self._token_names
        try:
            recorded = reports.read_last_taken_queue_token(
                self._database, self._settings.component_name, names
            )
        except PersistenceError as error:
            self._log_database_error(error)
            return None
        return recorded or names[0]

    def _record_token(self, token_name: str) -> bool:
        """Record the name of this consumer's token, and tell whether successors can see it."""
        process_id = self._health.activity.process_id
        try:
            reports.record_taken_queue_token(
                self._database, process_id, token_name, self._token_names
            )
        except PersistenceError as error:
            self._log_database_error(error)
            return False
        # This process may have no row yet.
        return self._read_token_name() == token_name

    def _log_database_error(self, error: PersistenceError) -> None:
        if self._logged.add_if_new(str(error)):
            log.warning("the table of processes cannot be used", error=str(error))

    @contextmanager
    def _reporting_wait(self) -> Iterator[None]:
        """Clear the report of a long wait when the block ends."""
        try:
            yield
        finally:
            if self._logged:  # Otherwise the problem is that of an outage, which may go on.
                self._health.clear_problem()
                self._logged.clear()

    def _report_long_wait(self, verdict: Occupancy, seconds: float) -> None:
        if seconds <= REPORT_LONG_WAIT_AFTER_SECONDS:
            return
        self._health.report_problem(ProcessState.WAITING_FOR_TAKEOVER, verdict.value)
        if self._logged.add_if_new(verdict.value):
            queue = self._settings.command_queue
            log.warning("waiting to take over the queue", queue=queue, reason=verdict.value)
