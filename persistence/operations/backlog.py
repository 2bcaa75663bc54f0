"""What the database server says of itself, and what waits for the component.

Every function here may raise a `PersistenceError`.
"""

from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.bulk import own
from persistence.engine.database import Database
from persistence.messages import retries as waiting
from persistence.messages.dead_letters import KINDS
from persistence.operations.groups import is_awake
from persistence.operations.processes import Process, processes
from persistence.tables import dead_letters, outbox, retries

MOST = 1_000_000  # rows that are counted of a table: more take too long, and say nothing more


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
_awake = sa.case((is_awake(sa.bindparam("component")), 1), else_=0).label("awake")
_some = own(dead_letters, dead_letters.c.kind, _awake).limit(sa.bindparam("most")).subquery()
_DEAD = sa.select(_some.c.kind, sa.func.count(), sa.func.sum(_some.c.awake)).group_by(_some.c.kind)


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
