"""Publishes one kind of message in batches, and handles the broker's errors."""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from logging import ERROR, WARNING
from math import inf
from random import uniform
from time import monotonic
from typing import Any, NamedTuple, Protocol, TypeVar

from persistence.outbox.publications import MESSAGE_KIND_PUBLICATION, Obstacle
from persistence.outbox.store import MESSAGE_KIND_EVENT, MESSAGE_KIND_REPLY
from persistence.relay_session import RelaySession
from persistence.stored_messages import OutgoingMessage
from worker.amqp.broker import Broker
from worker.amqp.publisher import Publisher, PublishStatus
from worker.amqp.reply_codes import (
    AMQP_ACCESS_REFUSED,
    AMQP_INTERNAL_ERROR,
    AMQP_NOT_FOUND,
    OUTAGE_REPLY_CODES,
)
from worker.amqp.wire import AmqpMessage, amqp_properties_for_outbox_message
from worker.relay.exchange_wait import ExchangeWait
from worker.runtime.exceptions import BrokerUnavailable, Unsendable
from worker.runtime.logs.logger import log
from worker.runtime.metrics import Metrics
from worker.runtime.outage import Backoff, LoggedErrors
from worker.runtime.tracing import DEFAULT_EXCHANGE_NAME_IN_SPANS, Tracing
from worker.settings import Settings

MAX_BROKER_INTERNAL_ERRORS_IN_A_ROW = 20

MAX_PUBLISH_BATCH_SIZE = 1000
MIN_PUBLISH_BACKOFF_SECONDS = 0.1
MAX_PUBLISH_BACKOFF_SECONDS = 5.0
UNDELIVERED_LOG_INTERVAL_SECONDS = 60.0
ANSWER_CONFIRM_SECONDS = 3.0  # Other callers wait so long for a queue that does not confirm.


class PublishableMessage(Protocol):
    """A message with its destination, such as a row of the outbox."""

    @property
    def id(self) -> Hashable:
        """The identifier of the message, which stays the same each time the message is read."""

    @property
    def headers(self) -> dict[str, Any]: ...


Item = TypeVar("Item", bound=PublishableMessage)
# Messages with the broker's answers, in the order of publishing.
SentMessages = list[tuple[Item, PublishStatus]]


class PublishCounts(NamedTuple):
    """The numbers of confirmed, undelivered and refused messages in a published batch.

    Attributes:
        confirmed: The number of messages that the broker has confirmed.
        undelivered: The number of messages that reached no queue, and are not published again.
        refused: The number of messages that the broker has refused, and that are published again.
        target: The destination of the batch, for the log.
        unwanted: How many of the undelivered ones are events that never had a subscriber.
    """

    confirmed: int
    undelivered: int
    refused: int
    target: str
    unwanted: int = 0


class Source(Protocol[Item]):
    """Supplies the messages of one kind, and records which of them have been published."""

    @property
    def next_read_at(self) -> float:
        """The `monotonic` time at which to read messages again; infinite until a wake-up call."""

    def wake_up(self) -> None:
        """Tell the source that the outbox may have new rows for it."""

    def request_read(self) -> None:
        """Make `read` due at once, because the last batch was not published completely."""

    def read(self, session: RelaySession, limit: int) -> Sequence[Item]:
        """Return the next messages to publish. They repeat until they are recorded as published."""

    def encode(self, item: Item) -> AmqpMessage:
        """Return a message as it is published, or raise `Unsendable`."""

    def settle(
        self, session: RelaySession, sent: SentMessages[Item], seconds: float
    ) -> PublishCounts:
        """Record the broker's answers to a batch that was published `seconds` ago."""

    def give_up(self, item: Item, reason: str) -> None:
        """Record that a message can never be published, so that it is not read again."""

    def close(self) -> None:
        """Close the source's own database connections. The next read reopens them."""


def encode_outgoing(
    settings: Settings, message: OutgoingMessage, reply_to: str | None
) -> AmqpMessage:
    """Address a message of our own format to a queue, or else to the event exchange."""
    properties = amqp_properties_for_outbox_message(message, settings.component_name)
    body = message.body.encode()
    if reply_to is None:
        return AmqpMessage(settings.event_exchange, message.type, body, properties)
    return AmqpMessage("", reply_to, body, properties)


@dataclass(frozen=True, kw_only=True)
class PublishingPolicy:
    """The rules by which a publisher treats one kind of message.

    Attributes:
        kind: The name of the kind in metrics, logs and notifications.
        uses_event_exchange: Whether the messages go to the event exchange. They are then published
            on the relay's main connection, which has declared it. Other kinds get a connection of
            their own, because a sender can cause messages for which the broker closes it.
        exchange: The exchange of publications. Each has a publisher of its own.
        undelivered_log_level: The level at which messages that reach no queue are logged.
        max_internal_errors: After the broker has reported internal errors for this many messages
            in a row, the broker itself may be at fault. The publisher then pauses after each one.
        refused_after: If the broker is silent for this many seconds, the unconfirmed messages count
            as refused. Without it, that is an outage, and they are sent again.
    """

    kind: str
    uses_event_exchange: bool = False
    exchange: str | None = None
    undelivered_log_level: int = WARNING
    max_internal_errors: float = MAX_BROKER_INTERNAL_ERRORS_IN_A_ROW
    refused_after: float | None = None


EVENT_PUBLISHING_POLICY = PublishingPolicy(
    kind=MESSAGE_KIND_EVENT, uses_event_exchange=True, undelivered_log_level=ERROR
)
# A single sender can cause any number of errors, which must not slow down the replies to others.
REPLY_PUBLISHING_POLICY = PublishingPolicy(kind=MESSAGE_KIND_REPLY, max_internal_errors=inf)
SNAPSHOT_PUBLISHING_POLICY = PublishingPolicy(kind="snapshot")


def publication_policy(exchange: str) -> PublishingPolicy:
    """Return the policy for an entry of `PUBLICATION_EXCHANGES`. Answers are like replies."""
    policy = PublishingPolicy(kind=MESSAGE_KIND_PUBLICATION, exchange=exchange)
    if exchange:
        return policy
    return replace(policy, max_internal_errors=inf, refused_after=ANSWER_CONFIRM_SECONDS)


class BatchPublisher[Item: PublishableMessage]:
    """Publishes one kind of message to RabbitMQ in batches, and records the broker's confirms.

    No method waits for the broker, and the relay calls its publishers in turn. So a full queue or a
    lost connection delays only one kind of message.

    After the broker has refused a message or closed the channel, the next batch has one message,
    and each further batch twice as many. A message is given up if the broker closes the channel
    twice when it is sent alone.

    Args:
        source: Supplies the messages, and records their results.
        policy: The rules for this kind of message.
        settings: The settings of the process.
        tracing: Gets a span for each batch.
        metrics: Gets the counts of messages.
        exchange_wait: Holds the messages back, if they go to an exchange.
    """

    _main: Broker  # The relay's main connection in the current term.

    def __init__(
        self,
        source: Source[Item],
        policy: PublishingPolicy,
        settings: Settings,
        tracing: Tracing,
        metrics: Metrics,
        exchange_wait: ExchangeWait | None = None,
    ) -> None:
        self.kind = policy.kind
        self._source = source
        self._policy = policy
        self._settings = settings
        self._tracing = tracing
        self._metrics = metrics
        self._exchange_wait = exchange_wait
        self._log_fields = {"kind": policy.kind}
        if policy.exchange is not None:
            self._log_fields["exchange"] = policy.exchange

        self._broker: Broker | None = None
        self._channel: Publisher | None = None
        self._sent: SentMessages[Item] = []
        self._sent_at = 0.0
        self._batch_size = MAX_PUBLISH_BATCH_SIZE

        self._backoff = Backoff(MIN_PUBLISH_BACKOFF_SECONDS, MAX_PUBLISH_BACKOFF_SECONDS)
        self._resume_at = 0.0
        self._logged_reasons = LoggedErrors()
        self._suspect_id: Hashable = None  # The message for which the channel was closed once.
        self._internal_errors_in_a_row = 0
        self._idle_losses_in_a_row = 0  # Losses of the channel before anything was sent on it.

        self._undelivered_since_log = 0
        self._log_undelivered_at = 0.0
        self._has_warned_of_unwanted = False

    @property
    def awaits_confirms(self) -> bool:
        """Whether a published batch still waits for the broker's confirms to be recorded."""
        return bool(self._sent)

    @property
    def next_turn_at(self) -> float:
        """The `monotonic` time when the next batch is due; infinite while awaiting the broker."""
        if self._sent or self._is_channel_opening:
            return inf
        return max(self._source.next_read_at, self._resume_at)

    def begin_term(self, main: Broker, session: RelaySession) -> None:
        """Prepare to publish, now that this relay is the leader and has a broker connection."""
        self._main = main
        if self._policy.uses_event_exchange:
            self._broker = main
        if self._exchange_wait:
            self._exchange_wait.begin_term(main, session)
        self._source.request_read()

    def wake_up(self) -> None:
        """Tell this publisher that the outbox may have new messages for it to read."""
        self._source.wake_up()

    def take_turn(self, session: RelaySession) -> bool:
        """Record the broker's confirms of the last batch, and publish the next batch if it is due.

        Return whether this call may have run a query on the database session.
        """
        has_settled = self.settle_if_answered(session)
        if monotonic() < self.next_turn_at:
            return has_settled
        self._publish_next_batch(session)
        return True

    def settle_if_answered(self, session: RelaySession) -> bool:
        """Record a published batch's result once the broker has answered or closed the channel.

        Return whether either has happened.
        """
        self._refuse_if_silent()  # first, because it polls, and so may find the channel closed
        if error := self._channel_or_connection_error:
            self._recover_from_lost_channel(session, error)
            return True
        if self._broker and self._broker.is_open and self._channel is None:
            self._channel = Publisher(self._broker)
        if self._is_channel_opening or (self._channel and self._channel.pending):
            if self._broker and self._channel and self._channel.is_overdue():
                self._broker.mark_failed(
                    BrokerUnavailable("the broker owes an answer for too long")
                )
            return False
        if not self._sent:
            return False
        self._finish_batch(session)
        self._replace_channel_if_refused()
        return True

    def end_term(self, session: RelaySession) -> None:
        """Record confirmed messages and close the connections, as this relay stops leading."""
        try:
            if error := self._channel_or_connection_error:
                self._recover_from_lost_channel(session, error)
            elif self._channel:
                self._record_broker_answers(session, self._sent)
        finally:
            self._sent = []
            self._channel = None
            self._close_own_connection()
            self._source.close()

    # The connection

    @property
    def _is_channel_opening(self) -> bool:
        return self._broker is not None and not (self._channel and self._channel.ready)

    @property
    def _channel_or_connection_error(self) -> BrokerUnavailable | None:
        if self._channel and self._channel.error:
            return self._channel.error
        return self._broker.lost if self._broker else None

    def _connect(self) -> Broker:
        if self._policy.uses_event_exchange:
            return self._main
        name = f"{self._settings.component_name} relay {self.kind}"
        if self._policy.exchange:
            name += f" {self._policy.exchange}"
        return Broker(self._main.node_url, name, self._settings.heartbeat, primary=self._main)

    def _refuse_if_silent(self) -> None:
        channel, seconds = self._channel, self._policy.refused_after
        if not (seconds and channel and channel.pending and channel.is_overdue(seconds)):
            return
        self._main.flush()  # The confirms may have come while the relay waited for the database.
        if channel.is_overdue(seconds) and not channel.error:
            channel.refuse_pending()

    def _replace_channel_if_refused(self) -> None:
        if self._broker and self._channel and self._channel.was_refused:
            self._channel.close()
            self._channel = Publisher(self._broker)

    def _close_own_connection(self) -> None:
        if self._broker is not None and self._broker is not self._main:  # The relay closes that.
            self._broker.close()
        self._broker = None

    # Publishing

    def _publish_next_batch(self, session: RelaySession) -> None:
        wait = self._exchange_wait
        if wait and (seconds := wait.seconds_left(self._main, session)):
            self._resume_at = monotonic() + seconds
            return
        items = self._source.read(session, self._batch_size)
        if not items:
            return
        if wait and wait.holds_back(session):
            self._source.request_read()
            return
        if self._broker is None or self._channel is None:
            self._source.request_read()
            self._broker = self._connect()
            return
        self._sent_at = monotonic()
        is_for_exchange = self._policy.uses_event_exchange
        destination = (
            self._settings.event_exchange if is_for_exchange else DEFAULT_EXCHANGE_NAME_IN_SPANS
        )
        with self._tracing.publish_span(destination, (item.headers for item in items)):
            self._publish_until_unsendable(self._channel, items)
        self._broker.flush()  # The messages would else wait for the next publisher's query.

    def _publish_until_unsendable(self, channel: Publisher, items: Sequence[Item]) -> None:
        """Publish messages up to the first that cannot be sent; the rest go with the next batch."""
        for item in items:
            try:
                message = self._source.encode(item)
                self._sent.append((item, channel.publish(*message)))
            except BrokerUnavailable:
                raise
            except Unsendable as error:
                self._source.give_up(item, str(error))
                return
            except Exception as error:  # Rows that other programs have written can raise anything.
                self._source.give_up(item, f"{type(error).__name__}: {error}")
                return

    # The broker's answers

    def _finish_batch(self, session: RelaySession) -> None:
        counts = self._record_broker_answers(session, self._sent)
        size = len(self._sent)
        self._sent = []
        self._suspect_id = None
        seconds = monotonic() - self._sent_at
        self._metrics.summary.add({f"sent_{self.kind}": counts.confirmed}, seconds)
        log.debug("relayed", **self._log_fields, messages=counts.confirmed)
        if counts.refused:
            self._record_obstacle(session, Obstacle.REFUSED)
            self._batch_size = 1  # Queues that accept a refused message get it again each time.
            reason = f"{counts.refused} of {size}; is a queue full?"
            self._log_and_back_off("the broker refuses messages", reason)
            return
        self._internal_errors_in_a_row = 0
        self._batch_size = min(MAX_PUBLISH_BATCH_SIZE, 2 * self._batch_size)
        self._resume_at = 0.0
        if self._logged_reasons:
            log.info("the broker takes messages again", **self._log_fields)
            self._logged_reasons.clear()
            self._backoff.reset()

    def _record_broker_answers(
        self, session: RelaySession, sent: SentMessages[Item]
    ) -> PublishCounts:
        counts = self._source.settle(session, sent, monotonic() - self._sent_at)
        self._metrics.published.labels(self.kind).inc(counts.confirmed)
        if counts.undelivered:
            self._report_undelivered(counts)
        return counts

    def _report_undelivered(self, counts: PublishCounts) -> None:
        self._metrics.returned.labels(self.kind).inc(counts.undelivered)
        log_event = f"no queue takes this {self.kind}"
        if counts.unwanted and not self._has_warned_of_unwanted:
            self._has_warned_of_unwanted = True
            log.warning(log_event, target=counts.target, messages=counts.unwanted)
        self._undelivered_since_log += counts.undelivered - counts.unwanted
        if not self._undelivered_since_log or monotonic() < self._log_undelivered_at:
            return
        level = self._policy.undelivered_log_level
        log.log(level, log_event, target=counts.target, messages=self._undelivered_since_log)
        self._undelivered_since_log = 0
        self._log_undelivered_at = monotonic() + UNDELIVERED_LOG_INTERVAL_SECONDS

    # A lost channel

    def _recover_from_lost_channel(self, session: RelaySession, error: BrokerUnavailable) -> None:
        """Handle a lost AMQP channel: record the confirms, and check if a message caused it."""
        sent = self._sent
        had_channel = self._channel is not None
        self._sent = []
        self._channel = None
        if had_channel:
            self._record_broker_answers(session, sent)
        if self._broker and self._broker.lost:
            self._close_own_connection()
        self._source.request_read()
        self._idle_losses_in_a_row = 0 if sent else self._idle_losses_in_a_row + 1
        if error.code in OUTAGE_REPLY_CODES or self._idle_losses_in_a_row > 1:
            self._handle_broker_outage(session, error)
            return
        self._batch_size = 1
        if len(sent) == 1:
            item, status = sent[0]
            if not status.confirmed:
                self._suspect_or_give_up_message(item, error)

    def _suspect_or_give_up_message(self, item: Item, error: BrokerUnavailable) -> None:
        """Suspect a message that made the broker close the channel; give it up the second time."""
        if self._suspect_id != item.id:
            self._suspect_id = item.id
            return
        self._source.give_up(item, f"The broker ends the channel for it: {error}")
        # With any other code the message is at fault, however many such messages there are.
        if error.code == AMQP_INTERNAL_ERROR:
            self._internal_errors_in_a_row += 1
            if self._internal_errors_in_a_row >= self._policy.max_internal_errors:
                self._log_and_back_off("the broker takes nothing of what it is sent", str(error))

    def _handle_broker_outage(self, session: RelaySession, error: BrokerUnavailable) -> None:
        wait = self._exchange_wait
        if error.code == AMQP_ACCESS_REFUSED:
            # If a topic permission refuses one key, earlier messages of its batch would repeat.
            self._batch_size = 1
            self._record_obstacle(session, Obstacle.FORBIDDEN)
            self._log_and_back_off("messages may not be published", str(error))
        elif error.code == AMQP_NOT_FOUND and wait and wait.is_foreign:
            wait.begin()
            self._record_obstacle(session, Obstacle.MISSING)
            self._log_and_back_off("messages wait for the broker", str(error))
        elif self._policy.uses_event_exchange:
            # End the term, because the next one declares the exchange again. Only after an outage
            # does the next term begin with a pause, so any other code is dropped.
            self._main.mark_failed(
                error if error.code in OUTAGE_REPLY_CODES else BrokerUnavailable(str(error))
            )
        else:
            self._log_and_back_off("messages wait for the broker", str(error))

    def _record_obstacle(self, session: RelaySession, obstacle: Obstacle) -> None:
        if self._policy.exchange is not None:
            session.record_obstacle(self._policy.exchange, obstacle)

    def _log_and_back_off(self, log_event: str, reason: str) -> None:
        """Schedule the next publishing attempt after a backoff, and log each new error once."""
        if self._logged_reasons.add_if_new(f"{log_event}: {reason}"):
            log.warning(log_event, **self._log_fields, error=reason)
        jitter = uniform(1, 1.2)  # noqa: S311 - no secret
        self._resume_at = monotonic() + jitter * self._backoff.next_delay()
        self._source.request_read()
