"""The scalar types that a field of a message may have, and the schema fields of each."""

from datetime import date, datetime, timedelta
from decimal import Decimal
from typing import Any, NamedTuple
from uuid import UUID

from schemas.fields import foreign_times, foreign_values, numbers, text
from schemas.fields.base import Field


class ScalarFields(NamedTuple):
    """The strict field for the component's own messages, and the lenient one for foreign events."""

    own: type[Field[Any]]
    foreign: type[Field[Any]]


SCALAR_TYPES: dict[type, ScalarFields] = {
    str: ScalarFields(text.Text, text.Text),
    int: ScalarFields(numbers.Integer, foreign_values.ForeignInteger),
    float: ScalarFields(numbers.Float, foreign_values.ForeignFloat),
    Decimal: ScalarFields(numbers.Decimal, foreign_values.ForeignDecimal),
    bool: ScalarFields(numbers.Boolean, foreign_values.ForeignBoolean),
    date: ScalarFields(text.Date, foreign_times.ForeignDate),
    datetime: ScalarFields(text.Timestamp, foreign_times.ForeignTimestamp),
    timedelta: ScalarFields(text.Duration, foreign_times.ForeignDuration),
    UUID: ScalarFields(text.Uuid, foreign_values.ForeignUuid),
}
SCALAR_TYPE_NAMES = ", ".join(scalar.__name__ for scalar in SCALAR_TYPES)
