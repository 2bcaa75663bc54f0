"""Keeps the stored parts of value objects that the present classes do not know."""

from collections.abc import Mapping
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.orm import Mapper

from persistence.aggregates.load_errors import table_of
from persistence.columns.value_objects import MergedValue, Original, ValueObject

Originals = dict[str, Original]  # by the name of the field


class LostParts(NamedTuple):
    """Stored parts, such as `address.zip`, that were dropped because their value was changed."""

    table: str
    aggregate_id: UUID
    parts: list[str]


def originals_of(dto: Any, recorded: Mapping[int, Original]) -> Originals:
    """Return the originals of an object's fields; `recorded` comes from `recording_originals`."""
    values = vars(dto)
    return {
        name: recorded[id(values[name])]
        for name in _value_object_fields(sa.inspect(type(dto)))
        if name in values and id(values[name]) in recorded
    }


def merge_with_originals(
    dto: Any, aggregate_id: UUID, originals: Originals, lost: list[LostParts]
) -> dict[str, MergedValue | None]:
    """Return the values to store for these fields, and add the parts that they lose to `lost`."""
    values = {}
    for name, original in originals.items():
        merge = original.merge(name, getattr(dto, name))
        values[name] = merge.value
        if merge.lost_parts:
            lost.append(LostParts(table_of(type(dto)), aggregate_id, merge.lost_parts))
    return values


@cache
def _value_object_fields(mapper: Mapper[Any]) -> list[str]:
    attributes = mapper.column_attrs
    return [a.key for a in attributes if isinstance(a.columns[0].type, ValueObject)]
