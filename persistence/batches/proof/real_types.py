"""Compares the type with which a column is declared to the one that it has in the database."""

import re
from enum import Enum, auto
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.value_checks import DIALECTS


class Difference(Enum):
    """How a column's real type differs from its declared type."""

    NONE = auto()
    LIMIT = auto()  # The database may refuse or alter a new value.
    FORM = auto()  # Even a value that was loaded may not be as the declared type would store it.
    KIND = auto()  # Also, a COPY of many rows may store another value than an INSERT of one.


class _Type(NamedTuple):
    name: str
    size: tuple[int, ...] = ()


_NAMES_IN_CATALOGUE = {
    "char": "character",
    "decimal": "numeric",
    "float": "double precision",
    "nchar": "character",
    "varchar": "character varying",
}
# Within each of these, a value that the real type has returned is also one of the declared type.
_FAMILIES = (
    {"text", "character varying", "character"},
    {"smallint", "integer", "bigint"},
    {"json", "jsonb"},
)
_WIDEST_TYPES = (_Type("text"), _Type("character varying"), _Type("bigint"))
_DECORATION_PATTERN = re.compile(r"\(.*?\)|\[\]| collate .*")
# SQLite tries these patterns on a type's name, in order. Without a match, the affinity is numeric.
_AFFINITY_PATTERNS = {
    "int": "int",
    "text": "char|clob|text",
    "blob": "blob|^$",
    "real": "real|floa|doub",
}


def compare(declared: sa.types.TypeEngine[Any], real: str, dialect_name: str) -> Difference:
    """Compare a declared type with the name of a type in the database's catalogue."""
    try:
        declared_sql = declared.compile(DIALECTS[dialect_name]).lower()
    except sa.exc.CompileError:
        return Difference.LIMIT
    if dialect_name == "sqlite":
        is_same = _affinity(declared_sql) == _affinity(real.lower())
        return Difference.NONE if is_same else Difference.FORM
    return _compare_on_postgresql(_parse(declared_sql), _parse(real))


def _compare_on_postgresql(declared: _Type, real: _Type) -> Difference:
    if declared == real:
        return Difference.NONE
    if any({declared.name, real.name} <= family for family in _FAMILIES):
        return Difference.NONE if real in _WIDEST_TYPES else Difference.LIMIT
    if declared.name != real.name:
        return Difference.KIND
    has_other_places = real.name == "numeric" and declared.size[1:] != real.size[1:]
    return Difference.FORM if has_other_places else Difference.LIMIT


def _parse(sql: str) -> _Type:
    """Read a type of PostgreSQL. An array stands for its items."""
    name = _DECORATION_PATTERN.sub("", sql)
    size = tuple(map(int, re.findall(r"(?<=[(, ])\d+(?=[,)])", sql)))
    if name.startswith(("time", "interval")) and size == (6,):  # the default
        size = ()
    if name in ("numeric", "decimal") and len(size) == 1:
        size += (0,)
    return _Type(_NAMES_IN_CATALOGUE.get(name, name), size)


def _affinity(sql: str) -> str:
    found = (name for name, pattern in _AFFINITY_PATTERNS.items() if re.search(pattern, sql))
    return next(found, "int")  # NUMERIC stores all values as INTEGER does.
