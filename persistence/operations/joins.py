"""The subquery by which a selection of dead letters finds those of a replay."""

from typing import Any

import sqlalchemy as sa

from persistence.tables import operations


def select_letter_ids(
    dialect: sa.Dialect, component_name: str, operation_id: int
) -> sa.Select[Any]:
    """Build the query for the ids of the dead letters that a replay was asked to send."""
    is_replay = (operations.c.id == operation_id) & (operations.c.component == component_name)
    if dialect.name == "postgresql":
        element = sa.func.json_array_elements_text(operations.c.letter_ids)
        return sa.select(sa.cast(element, sa.BigInteger)).where(is_replay)
    letter_ids = sa.select(operations.c.letter_ids).where(is_replay).scalar_subquery()
    return sa.select(sa.func.json_each(letter_ids).table_valued("value").c.value)
