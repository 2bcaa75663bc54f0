"""Keeps marshmallow's own fields from rounding the values of an event.

Its `Integer` writes 7.5 as 7, its `Decimal` rounds to its places, and its `Date` drops a time.
"""

from datetime import datetime
from decimal import Decimal
from typing import Any

from marshmallow import fields

# Subclasses are not checked: a project's own field may convert values on purpose.
_FIELD_TYPES_THAT_MAY_ROUND = (fields.Integer, fields.Float, fields.Decimal, fields.Date)


def make_field_refuse_rounding(field: fields.Field[Any]) -> None:
    """Patch a marshmallow field to raise `ValueError` instead of rounding a value that it dumps."""
    if type(field) not in _FIELD_TYPES_THAT_MAY_ROUND or "_serialize" in vars(field):
        return
    serialize = field._serialize

    def serialize_exactly(value: Any, attr: str | None, obj: Any, **options: Any) -> Any:
        written = serialize(value, attr, obj, **options)
        if _lost_precision_in_serializing(value, written):
            raise ValueError(
                f"{field.name} cannot be written: marshmallow's {type(field).__name__} would round"
                f" the {type(value).__name__}"
            )
        return written

    vars(field)["_serialize"] = serialize_exactly


def _lost_precision_in_serializing(value: object, written: object) -> bool:
    """Tell whether serializing a number or a datetime has lost part of its value."""
    if type(value) in (int, float, Decimal):
        return Decimal(str(value)) != Decimal(str(written))
    return isinstance(value, datetime)
