"""Gives waiting commands a new due time, for `worker waiting now` and `worker waiting move`."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, Select, bindparam, case, select, true

from persistence.columns import Timestamp
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.inbox.joins import is_awaited
from persistence.tables import retries
from persistence.waiting.encoding import HAS_DUE_TIME, IS_BLOCKED_TASK, IS_TASK, NEXT_TIME
from persistence.waiting.kinds import Reason, place_at
from persistence.waiting.lookups import IS_LISTED_COMMAND
from persistence.waiting.reports.states import is_running_task
from persistence.waiting.store import notify_consumer_of_due_command, notify_task_processes

COMMANDS_PER_RESCHEDULE_TRANSACTION = 1000
_MOVE_COMMAND = (
    retries.update()
    .where(retries.c.id == bindparam("row"))
    .values(
        due_at=bindparam("time", type_=Timestamp),
        place=case(
            (
                retries.c.reason == Reason.DATE,
                bindparam("new_place", type_=retries.c.place.type),
            ),
            else_=retries.c.place,
        ),
    )
)
# With a later time, a lease that has ended would count again.
_MOVE_TASK = (
    retries.update()
    .where(retries.c.id == bindparam("row"))
    .values(task_due_at=bindparam("time", type_=Timestamp), task_lease=None)
)


class _Move(NamedTuple):
    """The present and the new due time of a waiting command."""

    command_id: UUID
    old_time: datetime
    new_time: datetime


def reschedule(
    database: Database, component_name: str, command_ids: Sequence[UUID], to: datetime | None = None
) -> set[UUID]:
    """Make waiting commands due at the given time, or now. Return the changed commands' ids.

    The commands keep their order, so a due time may be some microseconds after the given one.

    A command or task that waits for its turn is not changed: it would lose its position. One
    that waits for a lock can be made due now, but not postponed. One that a consumer is
    applying at this moment is skipped: it will end, or begin a new wait. So is a running task.

    A move can therefore come too late for a command that is already due: if a consumer has just
    taken it, it may still run.
    """
    now = database.now()
    new_time = max(to or now, now)
    is_movable = _is_movable(now, to)
    moves = _plan_moves(_read_by_ids(database, component_name, command_ids, is_movable), new_time)
    if new_time == now:  # A command that is due already keeps its time.
        moves = [move._replace(new_time=min(move.old_time, move.new_time)) for move in moves]
    moved_ids: set[UUID] = set()
    for start in range(0, len(moves), COMMANDS_PER_RESCHEDULE_TRANSACTION):
        batch = moves[start : start + COMMANDS_PER_RESCHEDULE_TRANSACTION]
        moved_ids |= _move_in_one_transaction(database, component_name, batch, is_movable)
    return moved_ids


def find_movable(
    database: Database, component_name: str, command_ids: Sequence[UUID], to: datetime | None = None
) -> set[UUID]:
    """Return the ids of the commands that `reschedule` would change at this moment."""
    rows = _read_by_ids(database, component_name, command_ids, _is_movable(database.now(), to))
    return {row.command_id for row in rows}


def _is_movable(now: datetime, to: datetime | None) -> ColumnElement[bool]:
    is_movable_task = IS_TASK & ~is_running_task(now) & ~IS_BLOCKED_TASK
    if to is None:
        return is_movable_task | HAS_DUE_TIME
    return is_movable_task | retries.c.reason.in_((Reason.ATTEMPT, Reason.DATE))


def _move_in_one_transaction(
    database: Database, component_name: str, moves: Sequence[_Move], is_movable: ColumnElement[bool]
) -> set[UUID]:
    """Move those commands that are still movable and not locked, and return their ids."""
    time_by_id = {move.command_id: move.new_time for move in moves}
    lock_rows = _select_by_ids(component_name, is_movable).with_for_update(skip_locked=True)
    with translate_driver_errors(), database.engine.begin() as connection:
        rows = connection.execute(lock_rows, {"ids": list(time_by_id)}).all()
        command_moves = []
        task_moves = []
        for row in rows:
            time = time_by_id[row.command_id]
            parameters = {"row": row.id, "time": time}
            if row.task_type:
                task_moves.append(parameters)
            else:
                place = place_at(time)
                command_moves.append(parameters | {"new_place": place})
        if command_moves:
            connection.execute(_MOVE_COMMAND, command_moves)
            notify_consumer_of_due_command(connection, component_name)
        if task_moves:
            connection.execute(_MOVE_TASK, task_moves)
            notify_task_processes(connection, component_name)
    return {row.command_id for row in rows}


def _read_by_ids(
    database: Database,
    component_name: str,
    command_ids: Sequence[UUID],
    condition: ColumnElement[bool],
) -> Iterator[Any]:
    """Yield the rows of those of these waiting commands that meet a condition."""
    query = _select_by_ids(component_name, condition)
    for start in range(0, len(command_ids), COMMANDS_PER_RESCHEDULE_TRANSACTION):
        ids = list(command_ids[start : start + COMMANDS_PER_RESCHEDULE_TRANSACTION])
        yield from database.read_by_index(query, {"ids": ids})


def _select_by_ids(component_name: str, condition: ColumnElement[bool]) -> Select[Any]:
    """Select the waiting commands in the parameter `ids` that meet a condition."""
    time = NEXT_TIME.label("time")
    columns = (retries.c.id, retries.c.command_id, retries.c.line, retries.c.task_type, time)
    return select(*columns).where(
        IS_LISTED_COMMAND.params(own=component_name),
        is_awaited(retries),
        condition.is_(true()),  # Otherwise the planner might choose an index for it.
    )


def _plan_moves(rows: Iterable[Any], new_time: datetime) -> list[_Move]:
    """Give waiting commands new due times that keep their order, from `new_time` on.

    Rows with the same time are taken in the order of their ids. So the time rises by a microsecond
    wherever the ids fall. The moves are returned in an order in which no command has overtaken
    another after any number of them, because a consumer may look between two transactions.
    """
    moves = []
    time = new_time
    previous_id = 0
    for row in sorted(rows, key=lambda row: (row.time, row.id)):
        if row.line:  # Its place decides, and not its time.
            moves.append(_Move(row.command_id, row.time, new_time))
            continue
        if row.id < previous_id:
            time += timedelta(microseconds=1)
        previous_id = row.id
        moves.append(_Move(row.command_id, row.time, time))
    advanced = [move for move in moves if move.new_time <= move.old_time]
    postponed = [move for move in moves if move.new_time > move.old_time]
    return advanced + postponed[::-1]
