"""Records the returned events that a subscriber has missed, and counts unwanted ones."""

from collections import defaultdict
from uuid import UUID

from persistence.aggregates.reference import AGGREGATE_ID_HEADER
from persistence.outbox.routes import ALL_TYPES
from persistence.outbox.store import OutboxRow
from persistence.relay_session import RelaySession
from schemas.codec import uuid_or_none
from worker.amqp.wire import CAUSATION_HEADER
from worker.relay.publisher import SentMessages


class ReturnRecorder:
    """Keeps the table `outbox_routes` up to date for one term of a relay.

    It queries the database only for a change, and for events that a subscriber has missed.

    Args:
        routes_by_type: Whether the exchange may route each type of event in another way.
    """

    def __init__(self, *, routes_by_type: bool) -> None:
        self._routes_by_type = routes_by_type
        self._routed: set[str] = set()
        self._never_routed: set[str] = set()

    def record(self, session: RelaySession, confirmed: SentMessages[OutboxRow]) -> int:
        """Record the routes of a batch. Return how many of its events never had a subscriber."""
        by_type: dict[str, SentMessages[OutboxRow]] = defaultdict(list)
        for row, status in confirmed:
            by_type[row.message.type if self._routes_by_type else ALL_TYPES].append((row, status))
        return sum(self._record_type(session, name, sent) for name, sent in by_type.items())

    def _record_type(
        self, session: RelaySession, event_type: str, sent: SentMessages[OutboxRow]
    ) -> int:
        returned = [row for row, status in sent if status.returned]
        if len(returned) < len(sent):
            self._record_routed(session, event_type)
        if not returned or event_type in self._never_routed:
            return len(returned)
        self._routed.discard(event_type)
        if not session.record_returned(event_type, _causes_of_stored_events(returned)):
            self._never_routed.add(event_type)
            return len(returned)
        _, last_status = sent[-1]
        if not last_status.returned:
            self._record_routed(session, event_type)
        return 0

    def _record_routed(self, session: RelaySession, event_type: str) -> None:
        if event_type not in self._routed:
            session.record_routed(event_type)
            self._routed.add(event_type)
            self._never_routed.discard(event_type)


def _causes_of_stored_events(rows: list[OutboxRow]) -> list[UUID]:
    """Return the command of each event of an aggregate. Other outcomes cannot be republished."""
    headers = (row.headers for row in rows if AGGREGATE_ID_HEADER in row.headers)
    cause_ids = (uuid_or_none(each.get(CAUSATION_HEADER)) for each in headers)
    return [cause_id for cause_id in cause_ids if cause_id]
