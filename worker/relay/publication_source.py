"""Reads the publications for one exchange, and deletes those that the broker has confirmed."""

from collections.abc import Sequence
from math import inf
from time import monotonic

from persistence.outbox.publications import MESSAGE_KIND_PUBLICATION, WORK_QUEUES, PublicationRow
from persistence.relay_session import RelaySession
from worker.amqp.verbatim import from_stored_properties
from worker.amqp.wire import AmqpMessage
from worker.component import Component
from worker.relay.exchange_wait import PublicationExchangeWait
from worker.relay.publication_page import PublicationPage
from worker.relay.publisher import PublishCounts, SentMessages
from worker.relay.unsendable import NO_QUEUE_REASON, set_publications_aside
from worker.runtime.exceptions import Unsendable
from worker.runtime.logs.logger import log
from worker.runtime.metrics import Metrics


class PublicationSource:
    """Supplies one publication of each aggregate, and the next only when that one is deleted.

    Existing subscribers drop no repeats, and have no version by which to notice a wrong order. With
    two in flight, a queue could refuse the first and take the second.
    """

    def __init__(
        self,
        component: Component,
        metrics: Metrics,
        exchange: str,
        exchange_wait: PublicationExchangeWait | None,
    ) -> None:
        self._component = component
        self._metrics = metrics
        self._exchange = exchange
        self._exchange_wait = exchange_wait
        self._page = PublicationPage(exchange)
        self._paused_until = 0.0
        self.next_read_at = 0.0

    def wake_up(self) -> None:
        self.next_read_at = self._paused_until

    def request_read(self) -> None:
        self.wake_up()
        self._page.clear()

    def read(self, session: RelaySession, limit: int) -> Sequence[PublicationRow]:
        batch = self._page.next_batch(session, limit)
        self.next_read_at = 0.0 if batch else inf
        # After a pause, another relay may have sent these and later ones.
        return batch if batch and session.prove_lock() else []

    def encode(self, item: PublicationRow) -> AmqpMessage:
        publication = item.publication
        settings = self._component.settings
        reads_queue = self._component.definition.reads_queue
        if not self._exchange and reads_queue(settings, publication.routing_key):
            raise Unsendable("Its routing key names a queue that this component reads.")
        properties = from_stored_properties(publication.properties, settings.component_name)
        exchange = "" if self._exchange == WORK_QUEUES else self._exchange
        return AmqpMessage(exchange, publication.routing_key, publication.body, properties)

    def settle(
        self, session: RelaySession, sent: SentMessages[PublicationRow], seconds: float
    ) -> PublishCounts:
        wait = self._exchange_wait
        if wait and monotonic() < wait.bindings_due_at:
            sent = self._keep_returned(sent, until=wait.bindings_due_at)
        confirmed = [row for row, status in sent if status.confirmed]
        returned = [row for row, status in sent if status.confirmed and status.returned]
        refused = [row for row, status in sent if status.nacked]
        if not self._exchange:  # One caller must not hold up the others.
            self._set_aside(refused, "The caller's queue has refused it, or no confirm has come.")
            refused = []
        missed = {row.id: row for row in returned if row.publication.mandatory}
        self._set_aside([*missed.values()], NO_QUEUE_REASON)
        sent_ids = [row.id for row in confirmed if row.id not in missed]
        if sent_ids:
            session.delete_publications(sent_ids)
        self._page.drop(confirmed)
        return PublishCounts(len(confirmed), len(returned), len(refused), self._exchange)

    def give_up(self, item: PublicationRow, reason: str) -> None:
        self._set_aside([item], reason)

    def close(self) -> None:
        self.request_read()

    def _keep_returned(
        self, sent: SentMessages[PublicationRow], until: float
    ) -> SentMessages[PublicationRow]:
        """Leave out the returned publications, and pause before they are sent again."""
        if any(status.returned for _, status in sent):
            self._paused_until = until
            self.request_read()
        return [(row, status) for row, status in sent if not status.returned]

    def _set_aside(self, rows: Sequence[PublicationRow], reason: str) -> None:
        if not rows:
            return
        count = set_publications_aside(self._component, rows, reason)
        self._page.drop(rows)
        self._metrics.unsendable.labels(MESSAGE_KIND_PUBLICATION).inc(count)
        log.error(
            "publications cannot be sent and are set aside",
            exchange=self._exchange,
            messages=count,
            reason=reason.partition(":")[0],  # The rest may contain a sender's data.
        )
