"""Preserves keys in the stored JSON of value objects that the current classes do not declare."""

from collections.abc import Callable, Mapping
from functools import cache
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Mapper

from persistence.aggregates.load_errors import table_name_of_mapped_class
from persistence.columns.value_objects import OriginalStoredJson, PreEncodedJsonText, ValueObject
from persistence.engine.errors import StatementRefused

OriginalJsonByField = dict[str, OriginalStoredJson]  # by the name of the field


def original_json_by_field(
    dto: Any, recorded: Mapping[int, OriginalStoredJson]
) -> OriginalJsonByField:
    """Return the JSON that was recorded when a DTO's value objects were loaded, by field name."""
    values = vars(dto)
    return {
        name: recorded[id(values[name])]
        for name in value_object_fields(sa.inspect(type(dto)))
        if name in values and id(values[name]) in recorded
    }


def merge_fields_with_stored_json(
    dto: Any, originals: OriginalJsonByField, is_schema_newer: Callable[[], bool]
) -> dict[str, PreEncodedJsonText | None]:
    """Merge a DTO's value objects with their stored JSON, by field.

    Raises:
        StatementRefused: A changed value would lose parts that a newer release may have added.
    """
    values = {}
    for name, original in originals.items():
        merge = original.merge(name, getattr(dto, name))
        values[name] = merge.value
        # Without a newer release, the project has removed those parts on purpose.
        if merge.lost_parts and is_schema_newer():
            table = table_name_of_mapped_class(type(dto))
            raise StatementRefused(
                f"A change of {table}.{name} would lose {', '.join(merge.lost_parts)}, which this"
                " release does not know. A newer release has migrated the database: let that one"
                " apply the command. To stay with this release, undo those migrations by the newer"
                " one's `alembic downgrade REVISION`, which drops the data that they have added."
            )
    return values


@cache
def value_object_fields(mapper: Mapper[Any]) -> list[str]:
    attributes = mapper.column_attrs
    return [a.key for a in attributes if isinstance(a.columns[0].type, ValueObject)]
