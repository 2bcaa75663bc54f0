"""Keeps the oldest publications of one exchange in memory, and chooses those to send next."""

from collections import Counter
from collections.abc import Hashable, Iterable, Sequence
from time import monotonic

from persistence.engine.queries import MAX_QUERY_PAGE_BYTES
from persistence.outbox.publications import PublicationRow
from persistence.relay_session import RelaySession

# A page with many publications of one aggregate takes as many batches. It is read again after this
# time, so that newer ones of other aggregates need not wait for all of them.
MAX_PAGE_AGE_SECONDS = 1.0
# A full page with this many rows for each aggregate hides the aggregates behind it for long.
CROWDED_ROWS_PER_AGGREGATE = 20
MAX_READS_PAST_CROWDS = 3
# Such reads pass the crowd's whole backlog. The pause after them, in multiples of their time:
PAUSE_TO_READ_RATIO = 20
# With several hundred for a queue that takes none, RabbitMQ stops reading the whole connection.
MAX_ANSWERS_PER_QUEUE = 100


class PublicationPage:
    """The publications that were read and not yet sent. Of each aggregate, they are the oldest."""

    def __init__(self, exchange: str) -> None:
        self._exchange = exchange
        self._rows: dict[int, PublicationRow] = {}  # by id
        self._expires_at = 0.0
        self._read_past_crowds_at = 0.0

    def next_batch(self, session: RelaySession, limit: int) -> list[PublicationRow]:
        """Return publications that may be in flight together; none only if none is stored."""
        if not self._rows or monotonic() > self._expires_at:
            self._read(session, limit)
        choose = _first_of_each_aggregate if self._exchange else _some_of_each_queue
        return _distinguishable(choose(self._rows.values()))[:limit]

    def drop(self, rows: Iterable[PublicationRow]) -> None:
        for row in rows:
            self._rows.pop(row.id, None)

    def clear(self) -> None:
        self._rows = {}
        self._read_past_crowds_at = 0.0

    def _read(self, session: RelaySession, limit: int) -> None:
        rows = session.read_publications(self._exchange, limit)
        if self._exchange and monotonic() >= self._read_past_crowds_at and _is_crowded(rows, limit):
            rows += self._read_past_crowds(session, rows, limit)
        self._rows = {row.id: row for row in rows}
        self._expires_at = monotonic() + MAX_PAGE_AGE_SECONDS

    def _read_past_crowds(
        self, session: RelaySession, crowd: Sequence[PublicationRow], limit: int
    ) -> list[PublicationRow]:
        """Return the oldest publications of other aggregates than those of the crowd."""
        began_at = monotonic()
        others: list[PublicationRow] = []
        for _ in range(MAX_READS_PAST_CROWDS):
            known_ids = {row.publication.aggregate_id for row in (*crowd, *others)}
            rows = session.read_publications_of_others(self._exchange, limit, known_ids)
            others += rows
            if not _is_crowded(rows, limit):
                break
        pause = max(MAX_PAGE_AGE_SECONDS, PAUSE_TO_READ_RATIO * (monotonic() - began_at))
        self._read_past_crowds_at = monotonic() + pause
        return others


def _is_crowded(rows: Sequence[PublicationRow], limit: int) -> bool:
    body_bytes = sum(len(row.publication.body) for row in rows)
    if len(rows) < limit and body_bytes < MAX_QUERY_PAGE_BYTES:
        return False
    return len(rows) >= CROWDED_ROWS_PER_AGGREGATE * len(_first_of_each_aggregate(rows))


def _first_of_each_aggregate(rows: Iterable[PublicationRow]) -> list[PublicationRow]:
    firsts: dict[Hashable, PublicationRow] = {}
    for row in rows:
        firsts.setdefault((row.publication.aggregate_type, row.publication.aggregate_id), row)
    return list(firsts.values())


def _some_of_each_queue(answers: Iterable[PublicationRow]) -> list[PublicationRow]:
    counts = Counter[str]()
    chosen = []
    for row in answers:
        counts[row.publication.routing_key] += 1
        if counts[row.publication.routing_key] <= MAX_ANSWERS_PER_QUEUE:
            chosen.append(row)
    return chosen


def _distinguishable(rows: Iterable[PublicationRow]) -> list[PublicationRow]:
    """Keep one row for each routing key and message id, by which a returned one is recognized."""
    distinct: dict[Hashable, PublicationRow] = {}
    for row in rows:
        distinct.setdefault((row.publication.routing_key, row.publication.message_id), row)
    return list(distinct.values())
