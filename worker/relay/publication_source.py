"""Reads the publications for one exchange, and deletes those that the broker has confirmed."""

from collections.abc import Hashable, Iterable, Sequence
from math import inf
from time import monotonic

from persistence.outbox.publications import MESSAGE_KIND_PUBLICATION, PublicationRow
from persistence.relay_session import RelaySession
from worker.amqp.wire import AmqpMessage, amqp_properties_for_publication
from worker.component import Component
from worker.relay.publisher import PublishCounts, SentMessages
from worker.relay.unsendable import set_publications_aside
from worker.runtime.exceptions import Unsendable
from worker.runtime.logs.logger import log
from worker.runtime.metrics import Metrics

# A page with many publications of one aggregate takes as many batches. It is read again after this
# time, so that newer ones of other aggregates need not wait for all of them.
MAX_PAGE_AGE_SECONDS = 1.0


class PublicationSource:
    """Supplies one publication of each aggregate, and the next only when that one is deleted.

    Existing subscribers drop no repeats, and have no version by which to notice a wrong order. With
    two in flight, a queue could refuse the first and take the second.
    """

    def __init__(self, component: Component, metrics: Metrics, exchange: str) -> None:
        self._component = component
        self._metrics = metrics
        self._exchange = exchange
        self._page: dict[int, PublicationRow] = {}  # by id; those that are read, and not yet sent
        self._page_expires_at = 0.0
        self.next_read_at = 0.0

    def wake_up(self) -> None:
        self.next_read_at = 0.0

    def request_read(self) -> None:
        self.next_read_at = 0.0
        self._page = {}

    def read(self, session: RelaySession, limit: int) -> Sequence[PublicationRow]:
        if not self._page or monotonic() > self._page_expires_at:
            rows = session.read_publications(self._exchange, limit)
            self._page = {row.id: row for row in rows}
            self._page_expires_at = monotonic() + MAX_PAGE_AGE_SECONDS
        self.next_read_at = 0.0 if self._page else inf
        batch = choose_batch(self._page.values())[:limit]
        # After a pause, another relay may have sent these and later ones.
        return batch if batch and session.prove_lock() else []

    def encode(self, item: PublicationRow) -> AmqpMessage:
        publication = item.publication
        settings = self._component.settings
        reads_queue = self._component.definition.reads_queue
        if not self._exchange and reads_queue(settings, publication.routing_key):
            raise Unsendable("Its routing key names a queue that this component reads.")
        properties = amqp_properties_for_publication(
            publication.properties, settings.component_name
        )
        return AmqpMessage(self._exchange, publication.routing_key, publication.body, properties)

    def settle(
        self, session: RelaySession, sent: SentMessages[PublicationRow], seconds: float
    ) -> PublishCounts:
        confirmed = [row for row, status in sent if status.confirmed]
        returned = [row for row, status in sent if status.confirmed and status.returned]
        refused = [row for row, status in sent if status.nacked]
        if not self._exchange:  # One caller must not hold up the others.
            self._set_aside(refused, "The caller's queue has refused it.")
            refused = []
        missed = {row.id: row for row in returned if row.publication.mandatory}
        self._set_aside([*missed.values()], "It is mandatory, and no queue has taken it.")
        sent_ids = [row.id for row in confirmed if row.id not in missed]
        if sent_ids:
            session.delete_publications(sent_ids)
        self._drop_from_page(confirmed)
        return PublishCounts(len(confirmed), len(returned), len(refused), self._exchange)

    def give_up(self, item: PublicationRow, reason: str) -> None:
        self._set_aside([item], reason)

    def close(self) -> None:
        self.request_read()

    def _set_aside(self, rows: Sequence[PublicationRow], reason: str) -> None:
        if not rows:
            return
        count = set_publications_aside(self._component, rows, reason)
        self._drop_from_page(rows)
        self._metrics.unsendable.labels(MESSAGE_KIND_PUBLICATION).inc(count)
        log.error(
            "publications cannot be sent and are set aside",
            exchange=self._exchange,
            messages=count,
            reason=reason.partition(":")[0],  # The rest may contain a sender's data.
        )

    def _drop_from_page(self, rows: Iterable[PublicationRow]) -> None:
        for row in rows:
            self._page.pop(row.id, None)


def choose_batch(rows: Iterable[PublicationRow]) -> list[PublicationRow]:
    """Return those of an exchange's oldest publications that may be in flight together."""
    firsts: dict[Hashable, PublicationRow] = {}
    for row in rows:
        publication = row.publication
        aggregate = publication.aggregate_type, publication.aggregate_id
        firsts.setdefault(
            aggregate if publication.exchange else row.id, row
        )  # Answers have no order.
    # The broker's return of a message is recognized only by these two.
    distinct: dict[Hashable, PublicationRow] = {}
    for row in firsts.values():
        distinct.setdefault((row.publication.routing_key, row.publication.message_id), row)
    return list(distinct.values())
