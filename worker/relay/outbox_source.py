"""Reads events or replies from the outbox, and deletes those that the broker has answered."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from math import inf
from uuid import UUID

from persistence.engine.queries import MAX_QUERY_PAGE_BYTES
from persistence.outbox.store import MESSAGE_KIND_EVENT, MESSAGE_KIND_REPLY, OutboxRow
from persistence.relay_session import RelaySession
from worker.amqp.wire import AmqpMessage
from worker.component import Component
from worker.relay.publisher import PublishCounts, SentMessages, encode_outgoing
from worker.relay.returns import ReturnRecorder
from worker.relay.unsendable import give_up_message
from worker.runtime.logs.logger import IS_STARTED_BY_DEV
from worker.runtime.metrics import Metrics


class OutboxSource(ABC):
    """Reads one kind of message from the outbox for a publisher, and deletes the published rows."""

    kind: str

    def __init__(self, component: Component, metrics: Metrics) -> None:
        self._component = component
        self._metrics = metrics
        self.next_read_at = 0.0

    def wake_up(self) -> None:
        self.request_read()

    def request_read(self) -> None:
        self.next_read_at = 0.0

    def read(self, session: RelaySession, limit: int) -> Sequence[OutboxRow]:
        rows = session.read_oldest(limit, self.kind)
        may_have_more = len(rows) == limit or _total_body_length(rows) >= MAX_QUERY_PAGE_BYTES
        self.next_read_at = 0.0 if may_have_more else inf
        return rows

    def encode(self, item: OutboxRow) -> AmqpMessage:
        return encode_outgoing(self._component.settings, item.message, item.reply_to)

    @abstractmethod
    def settle(
        self, session: RelaySession, sent: SentMessages[OutboxRow], seconds: float
    ) -> PublishCounts:
        """Delete the rows that need not be published again, and count the broker's answers."""

    def give_up(self, item: OutboxRow, reason: str) -> None:
        if give_up_message(self._component, item, self.kind, reason):
            self._metrics.unsendable.labels(self.kind).inc()
        self.request_read()

    def close(self) -> None:  # noqa: B027 - not abstract
        """Do nothing: the outbox is read on the relay's session."""


class EventSource(OutboxSource):
    """The outbox's events. Events that the broker nacks are sent again."""

    kind = MESSAGE_KIND_EVENT

    def __init__(self, component: Component, metrics: Metrics) -> None:
        super().__init__(component, metrics)
        self._returns = self._create_return_recorder()

    def settle(
        self, session: RelaySession, sent: SentMessages[OutboxRow], seconds: float
    ) -> PublishCounts:
        confirmed = [(row, status) for row, status in sent if status.confirmed]
        returned = unwanted = 0
        if not IS_STARTED_BY_DEV:  # In development, subscribers are optional.
            returned = sum(status.returned for _, status in confirmed)
            # This comes before the deletion, so that no crash can hide a loss.
            unwanted = self._returns.record(session, confirmed)
        session.delete_outbox(deletable_outbox_event_ids(sent))
        return PublishCounts(
            confirmed=len(confirmed),
            undelivered=returned,
            refused=sum(status.nacked for _, status in sent),
            target=self._component.settings.event_exchange,
            unwanted=unwanted,
        )

    def close(self) -> None:
        """Forget the routes, because another relay may change them before our next term."""
        self._returns = self._create_return_recorder()

    def _create_return_recorder(self) -> ReturnRecorder:
        return ReturnRecorder(routes_by_type=not self._component.settings.declare_event_exchange)


class ReplySource(OutboxSource):
    """The outbox's replies. A reply to a missing or full queue is dropped."""

    kind = MESSAGE_KIND_REPLY

    def settle(
        self, session: RelaySession, sent: SentMessages[OutboxRow], seconds: float
    ) -> PublishCounts:
        answered = [(row, status) for row, status in sent if status.confirmed or status.nacked]
        session.delete_outbox([row.id for row, _ in answered])
        return PublishCounts(
            confirmed=sum(status.confirmed for _, status in answered),
            undelivered=sum(status.nacked or status.returned for _, status in answered),
            refused=0,
            target="reply_to of a command",
        )


def deletable_outbox_event_ids(sent: SentMessages[OutboxRow]) -> list[int]:
    """Return the ids of the confirmed events that follow no unconfirmed event of their aggregate.

    A confirmed event after a lost one is published again, so that subscribers get all versions of
    an aggregate in order.
    """
    incomplete_aggregates: set[UUID] = set()
    row_ids = []
    for row, status in sent:
        if not status.confirmed and row.aggregate_id is not None:
            incomplete_aggregates.add(row.aggregate_id)
        elif status.confirmed and row.aggregate_id not in incomplete_aggregates:
            row_ids.append(row.id)
    return row_ids


def _total_body_length(rows: Sequence[OutboxRow]) -> int:
    return sum(len(row.message.body) for row in rows)
