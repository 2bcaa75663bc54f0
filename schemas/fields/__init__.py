"""The field types of message schemas.

They are strict: a value is never converted or rounded, and only values that JSON, PostgreSQL and
SQLite can all store exactly are accepted. Each field also takes the options of a marshmallow
field, such as `required`, `allow_none`, `data_key`, `attribute`, `validate` and `metadata`.
A function in `validate` refuses a value by raising `ValidationError`, or by returning `False`.

A schema may also use marshmallow's own fields, but not its `Decimal` as a JSON number. If such a
field would round or truncate a value of an event, the attempt fails. `data_key` can also rename a
standard field, such as `event_id` or `command_id`.
"""

from schemas.fields.base import Field, said
from schemas.fields.containers import List, Mapping, Set
from schemas.fields.json_values import JsonValue
from schemas.fields.numbers import Boolean, Decimal, Float, Integer
from schemas.fields.parts import Nested, PartSchema
from schemas.fields.text import Date, Duration, Enum, Literal, Text, Timestamp, Uuid

__all__ = [
    "Boolean",
    "Date",
    "Decimal",
    "Duration",
    "Enum",
    "Field",
    "Float",
    "Integer",
    "JsonValue",
    "List",
    "Literal",
    "Mapping",
    "Nested",
    "PartSchema",
    "Set",
    "Text",
    "Timestamp",
    "Uuid",
    "said",
]
