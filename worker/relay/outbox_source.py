"""Reads events or replies from the outbox, and deletes those that the broker has answered."""

from collections.abc import Callable, Sequence
from math import inf
from uuid import UUID

from persistence.engine.queries import MAX_QUERY_PAGE_BYTES
from persistence.outbox.store import MESSAGE_KIND_EVENT, MESSAGE_KIND_REPLY, OutboxRow
from persistence.relay_session import RelaySession
from worker.component import Component
from worker.relay.source import BatchPublishResult, SentMessagesWithStatus
from worker.relay.unsendable import give_up_message
from worker.runtime.logger import IS_STARTED_BY_DEV
from worker.runtime.metrics import Metrics

# Returns the ids of the rows to delete, and the counts of the batch.
SelectDeletableOutboxRowsFunction = Callable[
    [SentMessagesWithStatus[OutboxRow]], tuple[list[int], BatchPublishResult]
]


class OutboxSource:
    """Reads events or replies from the outbox for a publisher, and deletes the published rows."""

    def __init__(
        self,
        kind: str,
        rule: SelectDeletableOutboxRowsFunction,
        component: Component,
        metrics: Metrics,
    ) -> None:
        self._kind = kind
        self._rule = rule
        self._component = component
        self._metrics = metrics
        self.next_read_at = 0.0

    def wake_up(self) -> None:
        self.request_read()

    def request_read(self) -> None:
        self.next_read_at = 0.0

    def read(self, session: RelaySession, limit: int) -> Sequence[OutboxRow]:
        rows = session.read_oldest(limit, self._kind)
        may_have_more = len(rows) == limit or _total_body_length(rows) >= MAX_QUERY_PAGE_BYTES
        self.next_read_at = 0.0 if may_have_more else inf
        return rows

    def settle(
        self, session: RelaySession, sent: SentMessagesWithStatus[OutboxRow], seconds: float
    ) -> BatchPublishResult:
        row_ids, settled = self._rule(sent)
        session.delete_outbox(row_ids)
        return settled

    def give_up(self, item: OutboxRow, reason: str) -> None:
        if give_up_message(self._component, item, self._kind, reason):
            self._metrics.unsendable.labels(self._kind).inc()
        self.request_read()

    def close(self) -> None:
        """Do nothing: this outbox reader has no database connection of its own to close."""


def create_event_outbox_source(component: Component, metrics: Metrics) -> OutboxSource:
    """Create the reader of the outbox's events. Events that the broker nacks are sent again."""

    def settle_events(
        sent: SentMessagesWithStatus[OutboxRow],
    ) -> tuple[list[int], BatchPublishResult]:
        confirmed = [sending for _, sending in sent if sending.confirmed]
        returned = sum(sending.returned for sending in confirmed)
        return deletable_outbox_event_ids(sent), BatchPublishResult(
            confirmed=len(confirmed),
            undelivered=0
            if IS_STARTED_BY_DEV
            else returned,  # In development, subscribers are optional.
            refused=sum(sending.nacked for _, sending in sent),
            target=component.settings.event_exchange,
        )

    return OutboxSource(MESSAGE_KIND_EVENT, settle_events, component, metrics)


def create_reply_outbox_source(component: Component, metrics: Metrics) -> OutboxSource:
    """Create the reader of the outbox's replies. A reply to a missing or full queue is dropped."""

    def settle_replies(
        sent: SentMessagesWithStatus[OutboxRow],
    ) -> tuple[list[int], BatchPublishResult]:
        answered = [(row, sending) for row, sending in sent if sending.confirmed or sending.nacked]
        row_ids = [row.id for row, _ in answered]
        return row_ids, BatchPublishResult(
            confirmed=sum(sending.confirmed for _, sending in answered),
            undelivered=sum(sending.nacked or sending.returned for _, sending in answered),
            refused=0,
            target="reply_to of a command",
        )

    return OutboxSource(MESSAGE_KIND_REPLY, settle_replies, component, metrics)


def deletable_outbox_event_ids(sent: SentMessagesWithStatus[OutboxRow]) -> list[int]:
    """Return the ids of the confirmed events that follow no unconfirmed event of their aggregate.

    A confirmed event after a lost one is published again, so that subscribers get all versions of
    an aggregate in order.
    """
    incomplete_aggregates: set[UUID] = set()
    row_ids = []
    for row, sending in sent:
        if not sending.confirmed and row.aggregate_id is not None:
            incomplete_aggregates.add(row.aggregate_id)
        elif sending.confirmed and row.aggregate_id not in incomplete_aggregates:
            row_ids.append(row.id)
    return row_ids


def _total_body_length(rows: Sequence[OutboxRow]) -> int:
    return sum(len(row.message.body) for row in rows)
