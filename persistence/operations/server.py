"""What the database server says of itself, and what waits for the component.

Every function here may raise a `PersistenceError`.
"""

from collections import Counter, defaultdict
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import REGCLASS

from persistence.columns import metadata
from persistence.engine.bulk import own
from persistence.engine.database import Database
from persistence.engine.errors import Conflict, Doubtful, driver_errors
from persistence.engine.locks import lock
from persistence.engine.sessions import APPLICATION
from persistence.messages import retries as waiting
from persistence.messages.dead_letters import CANCELLED, KINDS, normal
from persistence.messages.outbox import RETRYING, relay_name
from persistence.operations.groups import Group, Groups, Selection, by_another_index, is_awake
from persistence.operations.processes import Process, processes
from persistence.tables import MACHINERY, dead_letters, inbox, outbox, retries

LONG = 300.0  # seconds that a transaction may take before it keeps others' rubbish too long
CAUSES = 3  # groups of dead letters that are named
NEW = 600.0  # seconds that a dead letter is new, as for the alert of them
MOST = 1_000_000  # rows that are counted of a table: more take too long, and say nothing more
PAST = 100_000  # rows of a table, the latest, that tell of the past
ENDED, DIED = (inbox.c.recorded_at, inbox.c.status), (dead_letters.c.died_at, dead_letters.c.kind)


def _count_some(table: sa.Table, *conditions: sa.ColumnElement[bool]) -> sa.Select[Any]:
    some = own(table, table.c.id).where(*conditions).limit(sa.bindparam("most")).subquery()
    return sa.select(sa.func.count()).select_from(some)


def _in_one_row(*queries: sa.Select[Any]) -> sa.Select[Any]:
    return sa.select(*(query.scalar_subquery() for query in queries))


_events = own(outbox, outbox.c.timestamp).where(outbox.c.reply_to.is_(None))
_WAITING = _in_one_row(
    _count_some(outbox),
    _events.order_by(outbox.c.id).limit(1),
    _count_some(retries, waiting.has_no_date),
)
_facts = own(retries, retries.c.reason, sa.func.length(retries.c.body))
_of_all = _facts.limit(sa.bindparam("most")).subquery().c
_BY_REASON = sa.select(_of_all[0], sa.func.count(), sa.func.sum(_of_all[1])).group_by(_of_all[0])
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
_awake = sa.case((is_awake(sa.bindparam("component")), 1), else_=0).label("awake")
_some = own(dead_letters, dead_letters.c.kind, _awake).limit(sa.bindparam("most")).subquery()
_DEAD = sa.select(_some.c.kind, sa.func.count(), sa.func.sum(_some.c.awake)).group_by(_some.c.kind)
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
# The sequences of the tables that we see, and which share of each is `used`.
SEQUENCES = sa.text("""
    SELECT sequencename, CAST(last_value AS float8) / max_value AS used FROM pg_sequences
    WHERE schemaname = ANY (current_schemas(false)) AND last_value IS NOT NULL ORDER BY used DESC
""")


def settings(database: Database) -> dict[str, str]:
    """Return settings of a PostgreSQL where a session leaves them alone, as ours do not."""
    names = ["server_version", "synchronous_commit", "fsync", "full_page_writes"]
    query = sa.text("SELECT name, reset_val FROM pg_settings WHERE name = ANY (:names)")
    return dict(map(tuple, database.read(query, {"names": names})))


def long_transactions(database: Database) -> Sequence[Any]:
    """Return who has held back vacuum for long, and for how many seconds, as far as we may see."""
    holders = sa.text("""
        SELECT who, CAST(lasts AS float8) FROM (
            SELECT 'session ' || pid || ' ('
                || concat_ws(', ', usename, nullif(application_name, '')) || ')' AS who,
                extract(epoch FROM clock_timestamp() - xact_start) AS lasts
            FROM pg_stat_activity
            WHERE datname = current_database() AND pid <> pg_backend_pid()
                AND (backend_xmin IS NOT NULL OR backend_xid IS NOT NULL)
            UNION ALL
            SELECT 'prepared transaction ' || gid, extract(epoch FROM clock_timestamp() - prepared)
            FROM pg_prepared_xacts WHERE database = current_database()
        ) AS holders
        WHERE lasts > :seconds ORDER BY lasts DESC LIMIT 5
    """)
    return database.read(holders, {"seconds": LONG})


def behind(database: Database) -> list[Any]:
    """Return each sequence that is behind its table, with its last number and the largest id."""
    sequences: list[Any] = []
    with driver_errors(), database.engine.connect() as connection:
        quoted = connection.dialect.identifier_preparer.format_table
        for table in metadata.sorted_tables:
            if (key := table.autoincrement_column) is not None:
                name = sa.func.pg_get_serial_sequence(quoted(table), key.name)
                last = sa.func.coalesce(sa.func.pg_sequence_last_value(sa.cast(name, REGCLASS)), 0)
                query = sa.select(name, last, sa.func.max(key)).having(sa.func.max(key) > last)
                sequences += [row for row in connection.execute(query) if row[0]]
    return sequences


def rows(database: Database) -> list[Any]:
    """Estimate the `live` and `dead` rows of our tables, and their `size` in bytes with indexes."""
    estimates = sa.text("""
        SELECT relname AS "table", n_live_tup AS live, n_dead_tup AS dead,
            pg_total_relation_size(relid) AS size FROM pg_stat_user_tables
        WHERE schemaname = ANY (current_schemas(false)) ORDER BY relname
    """)
    return [row for row in database.read(estimates) if row.table in metadata.tables]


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


def past(
    database: Database, component: str, of: tuple[Any, Any], step: float, steps: int
) -> dict[int, Counter[str]]:
    """Count what `ENDED` or `DIED` so many steps ago, by status (`retrying`, too) or kind."""
    (time, kind), now = of, database.now()
    of_component = by_another_index(database.engine.dialect, time.table.c.component) == component
    lately = of_component, time > now - timedelta(seconds=step * steps)
    latest = sa.select(time, kind).where(*lately).order_by(time.desc()).limit(PAST).subquery().c
    ago = sa.func.floor((now.timestamp() - sa.extract("epoch", latest[0])) / step)
    counted: dict[int, Counter[str]] = defaultdict(Counter)
    counts = sa.select(ago, latest[1], sa.func.count()).group_by(ago, latest[1])
    for place, name, count in map(tuple, database.read(counts)):
        counted[min(max(int(place), 0), steps - 1)][name] += count
    return counted


class Backlog(NamedTuple):
    """`oldest_event`: the time of the event that waits for longest, in seconds since 1970.

    `retries`: the commands that wait, but for a date. `dead_letters`: how many of each kind;
    `alerting`: of them, those in no group on hold. No number is above `MOST`. `processes`: with
    those that have gone lately. `waiting`: all commands, by reason; `waiting_bytes`: their bodies.
    """

    outbox_messages: int
    oldest_event: int | None
    retries: int
    dead_letters: dict[str, int]
    alerting: dict[str, int]
    processes: list[Process]
    waiting: dict[str, int]
    waiting_bytes: dict[str, int]


def backlog(database: Database, component: str) -> Backlog:
    parameters = {"component": component, "most": MOST}
    ((messages, oldest, undated),) = database.read(_WAITING, parameters)
    # Without its 0, the first one of a kind would be no increase.
    letters, alerting = dict.fromkeys(KINDS, 0), dict.fromkeys(KINDS, 0)
    for kind, count, awake in database.read(_DEAD, parameters):
        letters[kind], alerting[kind] = count, awake
    unstopped = [process for process in processes(database, component) if not process.has_stopped]
    counts, sizes = (dict.fromkeys(waiting.REASONS, 0) for _ in range(2))
    for reason, count, size in database.read(_BY_REASON, parameters):
        counts[reason], sizes[reason] = count, int(size)
    return Backlog(messages, oldest, undated, letters, alerting, unstopped, counts, sizes)
