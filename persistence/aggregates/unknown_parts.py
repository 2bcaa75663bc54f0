"""Preserves keys in the stored JSON of value objects that the current classes do not declare."""

from collections.abc import Mapping
from functools import cache
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import Mapper

from domain.ids import AggregateId
from persistence.aggregates.load_errors import table_name_of_mapped_class
from persistence.columns.value_objects import OriginalStoredJson, PreEncodedJsonText, ValueObject

OriginalJsonByField = dict[str, OriginalStoredJson]  # by the name of the field


class DroppedJsonKeys(NamedTuple):
    """A record of unknown JSON keys, such as `address.zip`, lost when their value was changed."""

    table: str
    aggregate_id: AggregateId
    parts: list[str]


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
    dto: Any, aggregate_id: AggregateId, originals: OriginalJsonByField, lost: list[DroppedJsonKeys]
) -> dict[str, PreEncodedJsonText | None]:
    """Merge a DTO's value objects with their stored JSON, by field; add dropped keys to `lost`."""
    values = {}
    for name, original in originals.items():
        merge = original.merge(name, getattr(dto, name))
        values[name] = merge.value
        if merge.lost_parts:
            lost.append(
                DroppedJsonKeys(
                    table_name_of_mapped_class(type(dto)), aggregate_id, merge.lost_parts
                )
            )
    return values


@cache
def value_object_fields(mapper: Mapper[Any]) -> list[str]:
    attributes = mapper.column_attrs
    return [a.key for a in attributes if isinstance(a.columns[0].type, ValueObject)]
