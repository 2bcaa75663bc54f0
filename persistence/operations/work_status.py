"""What the database server says of itself, and what waits for the component.

Every function here may raise a `PersistenceError`.
"""

from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.bulk import own
from persistence.engine.database import Database
from persistence.engine.errors import Conflict, Doubtful, driver_errors
from persistence.engine.locks import lock
from persistence.engine.sessions import APPLICATION
from persistence.messages import retries as waiting
from persistence.messages.dead_letters import CANCELLED, normal
from persistence.messages.outbox import RETRYING, relay_name
from persistence.operations.backlog import MOST, _count_some, _in_one_row, backlog
from persistence.operations.groups import Group, Groups, Selection
from persistence.operations.processes import Process
from persistence.tables import MACHINERY, dead_letters, inbox, retries

CAUSES = 3  # groups of dead letters that are named
NEW = 600.0  # seconds that a dead letter is new, as for the alert of them
_failed = retries.c.error.is_not(None) & (retries.c.reason == waiting.ATTEMPT)
_MOMENTS = _in_one_row(
    own(retries, sa.func.min(retries.c.due_at)),
    own(dead_letters, sa.func.max(dead_letters.c.died_at)),
    own(inbox, sa.func.min(inbox.c.recorded_at)).where(inbox.c.status != RETRYING),
    own(inbox, sa.func.max(inbox.c.recorded_at)),
    _count_some(retries, _failed),
    _count_some(retries, _failed, retries.c.place > sa.bindparam("minute")),
)
_ERRORS = own(retries, retries.c.error).where(_failed).order_by(retries.c.id.desc()).limit(200)
# Readers count only if somebody waits for them; sessions that wait themselves only if they change a
# table, because all others queue up behind those. Our own transactions are short as a rule.
_HOLDERS = sa.text("""
    WITH waits AS (SELECT pid, relation, mode FROM pg_locks WHERE NOT granted)
    SELECT pid, usename::text, application_name, xact_start, array_agg(DISTINCT relname::text),
        backend_xid::text
    FROM pg_locks JOIN pg_class ON pg_class.oid = relation JOIN pg_stat_activity USING (pid)
    WHERE database = datid AND datname = current_database() AND usename IS NOT NULL
        AND relkind IN ('r', 'p') AND relnamespace <> 'pg_catalog'::regnamespace
        AND pg_table_is_visible(relation)
        AND (mode <> 'AccessShareLock' OR relation IN (SELECT relation FROM waits))
        AND pid NOT IN (SELECT pid FROM waits WHERE mode <> 'AccessExclusiveLock')
        AND coalesce(xact_start < now() - interval '2 s', application_name NOT LIKE :ours)
    GROUP BY pid, usename, application_name, xact_start, backend_xid::text ORDER BY xact_start, pid
""").bindparams(ours=f"{APPLICATION} %")
_locked = own(retries, retries.c.line).where(retries.c.reason == waiting.LOCK).correlate(None)
_LOCKED_LINES = (
    own(retries, retries.c.line, sa.func.count(), sa.func.min(retries.c.place))
    .where(retries.c.line.in_(_locked))
    .group_by(retries.c.line)
    .order_by(sa.func.count().desc())
    .limit(1000)
)


class Holder(NamedTuple):
    """A session that keeps locks on tables; `since` is None if we may not see it."""

    pid: int
    user: str
    application: str
    since: datetime | None
    tables: list[str]
    transaction: str | None


class LockedLine(NamedTuple):
    """The commands of one aggregate, the first of which waits for a lock."""

    aggregate_id: UUID
    commands: int
    since: datetime


def _holders(database: Database, lines: Sequence[LockedLine]) -> list[Holder]:
    """Return the sessions that keep locks: those on the rows of these lines, if that is known."""
    if not database.is_postgresql:
        return []
    holders = [Holder(*row) for row in database.read(_HOLDERS)]
    lockers: set[str] = set()
    names = {name for holder in holders for name in holder.tables} - {t.name for t in MACHINERY}
    for name in names if lines and len(holders) > 1 else ():
        with suppress(Conflict, Doubtful), driver_errors():  # all of it is locked, or not ours
            key = sa.Table(name, sa.MetaData(), autoload_with=database.engine).primary_key
            for column in (column for column in key if isinstance(column.type, sa.Uuid)):
                named = column.in_([line.aggregate_id for line in lines])
                rows = database.read(sa.select(sa.literal_column("xmax::text")).where(named))
                lockers.update(locker for (locker,) in rows)
    return [holder for holder in holders if holder.transaction in lockers] or holders


@dataclass(frozen=True)
class Work:
    """Counts, and ages in seconds by the database's clock; None where there is nothing."""

    outbox: int
    oldest_event: float | None
    retries: int
    overdue: float | None  # since when the retry has been due that should go next
    dead_letters: dict[str, int]  # by kind
    alerting: int  # of them, those that nobody has cancelled or put on hold
    causes: list[Group]  # of those: first by their new letters, then the largest
    new_letters: dict[str, int]  # of the causes that have any
    newest_dead_letter: float | None
    remembered: float | None  # how old the oldest command is that the inbox knows
    failing: int  # of the retries, those whose attempt before has failed
    newly_failing: int  # of those, how many came in the last minute
    failure: str | None  # the most frequent error among the latest of them
    idle: float | None  # since a command was last settled
    locked: list[LockedLine]
    holders: list[Holder]
    relay_works: bool
    processes: list[Process]  # with those that have gone lately
    at: datetime

    def age(self, time: datetime) -> float:
        return max(0.0, (self.at - time).total_seconds())


def look_at_work(database: Database, component: str) -> Work:
    counts, now = backlog(database, component), database.now()
    minute = waiting.in_microseconds(now - timedelta(minutes=1))
    parameters = {"component": component, "most": MOST, "minute": minute}
    ((due, newest, oldest, latest, failing, newly_failing),) = database.read(_MOMENTS, parameters)
    errors = [error for (error,) in database.read(_ERRORS, parameters)] if failing else []
    frequency = Counter(map(normal, errors))
    groups, lately = Groups(database, component), now - timedelta(seconds=NEW)
    new = {g.id: g.count for g in groups.largest(CAUSES, Selection(but_held=True, since=lately))}
    largest = {group.id: group for group in groups.largest(CAUSES, Selection(but_held=True))}
    causes = [largest.pop(id, None) or groups.find(id) for id in new] + [*largest.values()]
    rows = database.read(_LOCKED_LINES, parameters) if counts.waiting[waiting.LOCK] else ()
    lines = [LockedLine(id, n, datetime.fromtimestamp((at or 0) / 1e6, UTC)) for id, n, at in rows]
    with driver_errors(), database.autocommit_connection() as connection:
        relay_works = lock(database, connection, relay_name(component)).is_held()
    kinds = sorted(counts.dead_letters.items(), key=lambda kind: -kind[1])
    return Work(
        outbox=counts.outbox_messages,
        oldest_event=None if counts.oldest_event is None else now.timestamp() - counts.oldest_event,
        retries=counts.retries,
        overdue=due and max(0.0, (now - due).total_seconds()),
        dead_letters={kind: count for kind, count in kinds if count},
        alerting=sum(count for kind, count in counts.alerting.items() if kind != CANCELLED),
        causes=[group for group in causes if group][:CAUSES],
        new_letters=new,
        newest_dead_letter=newest and (now - newest).total_seconds(),
        remembered=oldest and (now - oldest).total_seconds(),
        failing=failing,
        newly_failing=newly_failing,
        failure=max(errors, key=lambda error: frequency[normal(error)], default=None),
        idle=latest and max(0.0, (now - latest).total_seconds()),
        locked=lines,
        holders=_holders(database, lines),
        relay_works=relay_works,
        processes=counts.processes,
        at=now,
    )
