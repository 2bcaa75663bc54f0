"""The crash counts of waiting commands (column `starts`).

A count is raised before the command runs, in a transaction of its own, and lowered again if the
process survives. So a count that remains shows that a process ended while it had the command.
"""

from collections.abc import Collection, Iterable
from datetime import datetime
from functools import cache

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.queries import ColumnInListCondition, ConditionClass, condition_for
from persistence.tables import retries
from persistence.waiting.encoding import LIST_KEY
from persistence.waiting.kinds import Reason
from persistence.waiting.wait_lists import row_id_in_subquery


class CommandCrashCounts:
    """Tracks the crash counts that this process has raised. Methods may raise `PersistenceError`.

    They take the database as an argument, because a thread that ends the process on purpose lowers
    the counts on a connection of its own.
    """

    def __init__(self) -> None:
        self._raised: set[int] = set()

    def raise_counts(self, database: Database, row_ids: Iterable[int]) -> None:
        """Increment the crash counts of these waiting commands, skipping locked rows."""
        row_ids = set(row_ids) - self._raised
        self._raised |= row_ids  # Before the statement: its answer may get lost.
        self._raised -= row_ids - _add_to_counts(database, row_ids, 1)

    def lower_counts(self, database: Database) -> None:
        """Undo this process's increments of commands' crash counts, because it did not crash.

        A locked row is left to the next call. After an outage, the server may not yet have noticed
        the loss of our own session, which holds such locks.
        """
        if self._raised:
            self._raised -= _add_to_counts(database, self._raised, -1)
        if self._raised:
            self._raised &= _find_rows(database, self._raised)

    def forget(self, row_ids: Iterable[int]) -> None:
        """Stop tracking the crash counts of waiting commands whose rows were deleted."""
        self._raised.difference_update(row_ids)


def postpone_command_in_case_of_crash(database: Database, row_id: int, due_at: datetime) -> None:
    """Postpone a waiting command and its wait list to `due_at`, in case running it crashes."""
    parameters = {"ids": [row_id], "due": due_at, "last_place": database.increasing_microseconds()}
    with translate_driver_errors(), database.autocommit_connection() as connection:
        connection.execute(_build_crash_delay_update(database.is_postgresql), parameters)


def _add_to_counts(database: Database, row_ids: Collection[int], addend: int) -> set[int]:
    """Add `addend` to the crash counts of waiting commands; return the updated row ids."""
    parameters = {"ids": list(row_ids), "addend": addend}
    statement = _build_crash_count_update(database.is_postgresql, condition_for(row_ids))
    with translate_driver_errors(), database.autocommit_connection() as connection:
        return set(connection.scalars(statement, parameters))


def _find_rows(database: Database, row_ids: Iterable[int]) -> set[int]:
    """Return those of the row ids that still exist."""
    query = sa.select(retries.c.id).where(ColumnInListCondition(retries.c.id))
    with translate_driver_errors(), database.autocommit_connection() as connection:
        return set(connection.scalars(query, {"ids": list(row_ids)}))


def _build_update_of_unlocked_rows(is_postgresql: bool, condition: ConditionClass) -> sa.Update:
    unlocked = (
        sa.select(retries.c.id).where(condition(retries.c.id)).with_for_update(skip_locked=True)
    )
    return retries.update().where(row_id_in_subquery(unlocked, is_postgresql))


@cache
def _build_crash_count_update(is_postgresql: bool, condition: ConditionClass) -> sa.Executable:
    count = retries.c.starts + sa.bindparam("addend", type_=sa.Integer)
    # A count may be lowered that was never raised, if the database was away.
    statement = _build_update_of_unlocked_rows(is_postgresql, condition).values(
        starts=sa.case((count > 0, count), else_=0)
    )
    if is_postgresql:  # A count need not survive a crash of the server.
        statement = statement.where(sa.func.set_config("synchronous_commit", "off", True) == "off")
    return statement.returning(retries.c.id)


@cache
def _build_crash_delay_update(is_postgresql: bool) -> sa.Executable:
    # A dated row would not delay its list before its time, so it gets a place in the list.
    is_dated = retries.c.joins.is_not(None)
    last_place = sa.bindparam("last_place", type_=sa.BigInteger)
    return _build_update_of_unlocked_rows(is_postgresql, ColumnInListCondition).values(
        due_at=sa.bindparam("due", type_=Timestamp),
        line=LIST_KEY,
        place=sa.case((is_dated, last_place), else_=retries.c.place),
        reason=sa.case((is_dated, Reason.ATTEMPT.value), else_=retries.c.reason),
        joins=None,
    )
