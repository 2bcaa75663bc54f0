"""Field types that accept exactly what every part behind them can store and compare."""

from schemas.fields.base import Field
from schemas.fields.containers import List, Mapping, Set
from schemas.fields.numbers import Boolean, Decimal, Float, Integer
from schemas.fields.parts import Nested, PartSchema
from schemas.fields.text import Date, Enum, Literal, Text, Timestamp, Uuid

__all__ = [
    "Boolean",
    "Date",
    "Decimal",
    "Enum",
    "Field",
    "Float",
    "Integer",
    "List",
    "Literal",
    "Mapping",
    "Nested",
    "PartSchema",
    "Set",
    "Text",
    "Timestamp",
    "Uuid",
]
