"""The order of tasks with equal keys. Two triggers keep it, which migration c040 describes."""

from collections.abc import Collection
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.own_schema import qualify
from persistence.engine.queries import ColumnInListCondition
from persistence.tables import TASK_ORDER_TRIGGERS, retries

_SELECT_POSTGRESQL_TRIGGERS = sa.text("""
    SELECT tgname FROM pg_trigger WHERE tgrelid = to_regclass(:table) AND tgenabled IN ('O', 'A')
""")
_SELECT_SQLITE_TRIGGERS = sa.text("""
    SELECT name FROM sqlite_master WHERE type = 'trigger' AND tbl_name = :table
""")

_earlier = retries.alias("earlier")
_first_task_id = (
    sa.select(_earlier.c.command_id)
    .where(_earlier.c.component == retries.c.component, _earlier.c.task_key == retries.c.task_key)
    .where(_earlier.c.task_position.is_not(None))
    .order_by(_earlier.c.task_position)
    .limit(sa.literal_column("1", sa.Integer))
    .scalar_subquery()
)
_SELECT_FIRST_TASKS = sa.select(retries.c.task_key, _first_task_id).where(
    ColumnInListCondition(retries.c.id)
)


def read_first_tasks(database: Database, row_ids: Collection[int]) -> dict[UUID, UUID]:
    """Return the id of the first task for the key of each of these rows, by that key."""
    rows = database.read_by_index(_SELECT_FIRST_TASKS, {"ids": list(row_ids)}) if row_ids else []
    return dict(map(tuple, rows))


def find_missing_triggers(database: Database) -> list[str]:
    """Return the names of the dropped or disabled triggers."""
    query = _SELECT_POSTGRESQL_TRIGGERS if database.is_postgresql else _SELECT_SQLITE_TRIGGERS
    table = qualify(retries.name, database.engine.dialect)
    found = {name for (name,) in database.read(query, {"table": table})}
    return [name for name in TASK_ORDER_TRIGGERS if name not in found]
