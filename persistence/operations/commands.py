"""Commands as people ask for them: those that wait, and what the tables know of all others."""

from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import Select, Subquery, func, or_, select

from domain.messages import CommandRejected
from persistence.engine.database import Database
from persistence.messages.outbox import RETRYING, OutgoingMessage
from persistence.operations.groups import by_another_index
from persistence.tables import inbox, outbox

SEARCHED = 20_000  # of the latest commands, or of the events to send: no index leads to them
AGGREGATE, CAUSE = "aggregate-id", "causation-id"  # headers that name whose an event is
_KNOWN = inbox.c.command_id, inbox.c.status, inbox.c.recorded_at, inbox.c.attempt, inbox.c.outcome

# An event as it was published, and when its command had ended; None: it waits to be sent.
KnownEvent = tuple[OutgoingMessage, datetime | None]


class KnownCommand(NamedTuple):
    """`attempt`: by which it ended, or for which it waits. `at`: since when that is its state.

    `outcome`: of those that ended, unless somebody had to be forgotten.
    """

    id: UUID | str
    state: str = "unknown"
    at: datetime | None = None
    attempt: int | None = None
    outcome: OutgoingMessage | None = None
    aggregate_id: str | None = None


def _newest_first(commands: Subquery) -> Select[Any]:
    """Order by time. The commands of one batch have the same, so the version decides there."""
    c = commands.c
    headers = (c.outcome[("headers", name)] for name in ("new-version", "aggregate-version"))
    version = func.coalesce(*(header.as_integer() for header in headers), 0)
    return select(commands).order_by(c.recorded_at.desc(), version.desc(), c.status.desc())


class Commands:
    """The commands of one component, as people ask for them; may raise a `PersistenceError`."""

    def __init__(self, database: Database, component: str) -> None:
        self._database = database
        self._known = select(*_KNOWN).where(inbox.c.component == component)
        of_component = by_another_index(database.engine.dialect, inbox.c.component) == component
        self._newest = select(*_KNOWN).where(of_component).order_by(inbox.c.recorded_at.desc())
        self._searched = self._newest.limit(SEARCHED).subquery()
        self._aggregate = self._searched.c.outcome[("headers", AGGREGATE)].as_string()
        self._unsent = select(outbox).where(outbox.c.component == component)

    def find(self, command_id: UUID) -> KnownCommand | None:
        return next(iter(self._read(self._known.where(inbox.c.command_id == command_id))), None)

    def newest(self, limit: int) -> list[KnownCommand]:
        return self._read(_newest_first(self._newest.limit(limit).subquery()))

    def naming(self, limit: int, text: str, *, is_id: bool) -> list[KnownCommand]:
        """Search the latest `SEARCHED` for an aggregate, a correlation id, or other text."""
        outcome = self._searched.c.outcome
        is_in_body = func.lower(outcome["body"].as_string()).contains(text.lower(), autoescape=True)
        # Earlier releases name the aggregate only in the reason of a rejection.
        is_rejection = outcome["type"].as_string() == CommandRejected.__name__
        is_named = or_(
            self._aggregate == text,
            *(outcome[key].as_string() == text for key in ("aggregate_id", "correlation_id")),
            is_rejection & is_in_body if is_id else is_in_body,
        )
        return self._read(_newest_first(self._searched).where(is_named).limit(limit))

    def unsent_events(self, header: str, id: UUID, limit: int) -> list[OutgoingMessage]:
        """Return those of the next `SEARCHED` events whose `header` has the id, newest first."""
        events = self._unsent.where(outbox.c.reply_to.is_(None)).order_by(outbox.c.id)
        first = events.limit(SEARCHED).subquery()
        named = select(first).where(first.c.headers[header].as_string() == str(id))
        rows = self._database.read(named.order_by(first.c.id.desc()).limit(limit))
        return [OutgoingMessage.restored(row._asdict()) for row in rows]

    def events_of(self, aggregate_id: UUID, limit: int) -> list[KnownEvent]:
        """Return events of the aggregate, the newest first: unsent, or the first of a command."""
        events = self.unsent_events(AGGREGATE, aggregate_id, limit)
        unsent = {event.message_id: event for event in events}
        ended = _newest_first(self._searched).where(self._aggregate == str(aggregate_id))
        outcomes = ((command.outcome, command.at) for command in self._read(ended.limit(limit)))
        sent = [(event, at) for event, at in outcomes if event and event.message_id not in unsent]
        return [*((event, None) for event in unsent.values()), *sent][:limit]

    def _read(self, query: Any) -> list[KnownCommand]:
        return [
            KnownCommand(
                *(id, "waiting" if status == RETRYING else status, at, attempt),
                outcome and OutgoingMessage.restored(outcome),
                outcome and outcome.get("aggregate_id", outcome["headers"].get(AGGREGATE)),
            )
            for id, status, at, attempt, outcome in self._database.read(query)
        ]


from persistence.operations.waiting import BATCH as BATCH  # noqa  TEMPORARY
from persistence.operations.senders import OLD_SENDERS as OLD_SENDERS  # noqa  TEMPORARY
from persistence.operations.waiting import SMALL as SMALL  # noqa  TEMPORARY
from persistence.operations.senders import Sender as Sender  # noqa  TEMPORARY
from persistence.operations.waiting import Waiting as Waiting  # noqa  TEMPORARY
from persistence.operations.waiting import WaitingRow as WaitingRow  # noqa  TEMPORARY
from persistence.operations.senders import add_senders as add_senders  # noqa  TEMPORARY
from persistence.operations.senders import seen_senders as seen_senders  # noqa  TEMPORARY
from persistence.tables import senders as senders  # noqa  TEMPORARY
from persistence.operations.waiting import sent_again as sent_again  # noqa  TEMPORARY
