"""The column that stores the id of an aggregate: its type, and the order of its values."""

from typing import Any
from uuid import UUID

import sqlalchemy as sa

from domain.ids import AggregateId, AggregateIdType
from domain.keys import declared_id_type


def exact_text_type() -> sa.Text:
    """Return the column type for text ids, which both databases sort by code point, like Python."""
    return sa.Text().with_variant(sa.Text(collation="C"), "postgresql")


def id_type_of_dto(dto_class: type[Any], table: sa.Table | None = None) -> AggregateIdType:
    """Return the type of a DTO's id. A UUID column takes precedence over the annotation.

    Args:
        dto_class: The class of the DTO.
        table: Its table, if the class may not be mapped yet.
    """
    mapper = sa.inspect(dto_class, raiseerr=False)
    columns: Any = {} if table is None else table.c
    column = (columns if mapper is None else mapper.columns).get("id")
    if column is not None and getattr(column.type, "as_uuid", False):
        return UUID
    return declared_id_type(dto_class)


def id_sort_key(aggregate_id: AggregateId) -> Any:
    """Return the key that sorts ids of one type in the order of `in_id_order`."""
    # Integers sort as PostgreSQL sorts UUIDs, and faster than UUIDs do here.
    return aggregate_id.int if isinstance(aggregate_id, UUID) else aggregate_id
