"""Commands as people ask for them: those that wait, and what the tables know of all others."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import lru_cache
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import Select, case, false, func, literal, null, or_, select

from persistence.engine.bulk import OneOf
from persistence.engine.database import Database
from persistence.engine.errors import driver_errors
from persistence.messages import retries as waiting
from persistence.messages.dead_letters import fingerprint
from persistence.messages.outbox import StoredCommand
from persistence.operations.groups import EVERY
from persistence.operations.letters import DeadLetterViews, in_batches, pages
from persistence.operations.texts import says
from persistence.tables import NEVER, inbox, retries

BATCH = 1000  # commands moved in one transaction
ERRORS = 10_000  # the most frequent ones, which are put together to causes
SMALL = 4096  # bytes of a body that a list reads: it has only to tell whose the command is


class WaitingRow(NamedTuple):
    """A command that waits, for a `reason`: a lock, another attempt, its date, or its turn.

    `id`: the command's; `sent`: always 0, kept for programs that read it; `due_at`: None until its
    turn comes; `since`: when it began to wait, with the `error` of the attempt before.
    """

    id: UUID
    attempt: int
    reason: str
    sent: int
    due_at: datetime | None
    since: datetime
    error: str | None
    command: StoredCommand


class WaitingCause(NamedTuple):
    """Commands of one type that wait for one `reason`, with one `error` but for ids and numbers."""

    id: str
    type: str | None
    reason: str
    error: str | None
    commands: int
    since: datetime  # of the first


_has_time = retries.c.due_at != NEVER
_ROW = (
    *(retries.c.command_id, retries.c.attempt, retries.c.reason, literal(0)),
    *(case((_has_time, retries.c.due_at)), inbox.c.recorded_at, retries.c.error),
)
_small = case((func.length(retries.c.body) <= SMALL, retries.c.body), else_=b"")
_type = retries.c.properties["type"].as_string()
_CAUSE = _type.label("type"), retries.c.reason, retries.c.error


@lru_cache(ERRORS)
def _cause(type: str | None, reason: str, error: str | None) -> str:
    return fingerprint(reason, type, error or "", None)


@dataclass(frozen=True)
class Waiting:
    """The waiting commands of one component: of a `type`, or those that failed `within` a time."""

    database: Database
    component: str
    type: str | None = None
    within: timedelta | None = None

    def soonest(self, limit: int, *, skip: int = 0, naming: str | None = None) -> list[WaitingRow]:
        """Return what is due next, the first due first; a body that is not `SMALL` is left out.

        `skip`: how many that are due before were seen already; `naming`: a text that stands
        in the body, or their correlation id.
        """
        query = self._select(*_ROW, _small, retries.c.properties)
        if naming is not None:
            is_correlated = retries.c.properties["correlation_id"].as_string() == naming
            has_it = says(self.database.engine.dialect, retries.c.body, naming)
            query = query.where(or_(is_correlated, has_it))
        return self._read(query.order_by(retries.c.due_at, retries.c.id).offset(skip).limit(limit))

    def oldest(self) -> float | None:
        """Return for how many seconds the one waits that has waited longest, but for a date."""
        query = self._select(func.min(inbox.c.recorded_at)).where(waiting.has_no_date)
        ((since,),) = self.database.read(query)
        return (self.database.now() - since).total_seconds() if since else None

    def count(self) -> int:
        query = self._select(func.count(retries.c.command_id.distinct()))
        return int(self.database.read(query)[0][0])

    def causes(self) -> list[WaitingCause]:
        """Return why they wait, the most frequent cause first."""
        c = self._select(retries.c.command_id, inbox.c.recorded_at, *_CAUSE).subquery().c
        facts, count = (c.type, c.reason, c.error), func.count(c.command_id.distinct())
        query = select(*facts, count, func.min(c.recorded_at)).group_by(*facts)
        causes: dict[str, WaitingCause] = {}
        for row in self.database.read(query.order_by(count.desc(), c.error).limit(ERRORS)):
            new = WaitingCause(_cause(*row[:3]), *row)
            old = causes.setdefault(new.id, new._replace(commands=0))
            number, since = old.commands + new.commands, min(old.since, new.since)
            causes[new.id] = old._replace(commands=number, since=since)
        return sorted(causes.values(), key=lambda cause: -cause.commands)

    def find(self, command_id: UUID) -> WaitingRow | None:
        query = self._select(*_ROW, retries.c.body, retries.c.properties).limit(1)
        return next(iter(self._read(query.where(retries.c.command_id == command_id))), None)

    def ids(self, cause: str | None = None) -> list[UUID]:
        """Return the ids of all, or of one cause, in the order in which they began to wait."""
        query = self._select(retries.c.command_id, *_CAUSE)
        rows = self.database.read(query.order_by(retries.c.id))
        ids = (id for id, *facts in rows if cause is None or _cause(*facts) == cause)
        return list(dict.fromkeys(ids))

    def batches(self, ids: Sequence[UUID]) -> Iterator[list[UUID]]:
        """Give the ids in their order, so many at a time as memory can hold the commands of."""
        of_component = retries.c.component == self.component
        return in_batches(self.database, ids, retries.c.command_id, of_component)

    def move(self, command_ids: Sequence[UUID], to: datetime | None = None) -> set[UUID]:
        """Have them applied then, or at once; return those that were waiting for a time.

        Who waits for a turn would lose it, and a lock nobody can put off. One that is being settled
        at this moment is left alone: it waits no more, or anew.
        """
        of_component = retries.c.component == self.component
        movable = retries.c.reason.in_((waiting.ATTEMPT, waiting.DATE)) if to else _has_time
        now = self.database.now()
        then = max(to or now, now)
        has_date = retries.c.reason == waiting.DATE
        place = case((has_date, waiting.in_microseconds(then)), else_=retries.c.place)
        chosen = of_component, waiting.awaited, OneOf(retries.c.command_id), movable
        change = retries.update().where(waiting.unlocked(*chosen))
        # A row that is due already keeps its time, by which dated rows are ordered in their list.
        keeps_time = retries.c.due_at < now if then == now else false()
        due_at = case((keeps_time, retries.c.due_at), else_=literal(then, retries.c.due_at.type))
        due = change.values(due_at=due_at, place=place).returning(retries.c.command_id)
        moved: set[UUID] = set()
        for start in range(0, len(command_ids), BATCH):
            with driver_errors(), self.database.engine.begin() as connection:
                ids = list(command_ids[start : start + BATCH])
                moved.update(connection.execute(due, {"ids": ids}).scalars())
                waiting.notify_consumer(connection, self.component)
        return moved

    def _select(self, *columns: Any) -> Select[Any]:
        query = select(*columns).join_from(retries, inbox, waiting.awaits)
        query = query.where(retries.c.component == self.component)
        if self.type is not None:
            query = query.where(_type == self.type)
        if self.within is not None:
            query = query.where(inbox.c.recorded_at >= self.database.now() - self.within)
        return query

    def _read(self, query: Select[Any]) -> list[WaitingRow]:
        return [
            WaitingRow._make((*row, StoredCommand(body, properties)))
            for *row, body, properties in self.database.read(query)
        ]


def sent_again(database: Database, component: str) -> Iterator[Any]:
    """Yield what may be sent again, in the order of ids: retries first, then dead letters.

    `kind`: of a dead letter, None for a retry; `body_bytes`: what came, where it may be cut.
    """
    of_letters = null().label("kind"), null().label("body_bytes")
    query = select(retries.c.id, retries.c.body, retries.c.properties, *of_letters)
    query = query.where(retries.c.component == component)
    for page in pages(database, query, 50, retries.c.id):  # each row may have a megabyte
        yield from page
    yield from DeadLetterViews(database, component).walk(EVERY)
