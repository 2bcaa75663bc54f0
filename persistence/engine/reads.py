"""Tells which of a project's statements only read, and which tables they may see.

It looks at the compiled SQL, which has all that options, column types and the ORM have added. What
it does not know counts as a write, which is slower and always safe.
"""

import re
from functools import lru_cache
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

import sqlalchemy as sa
from sqlalchemy.engine import Compiled
from sqlalchemy.sql import visitors

from persistence.engine.row_encoding import MAX_CACHED_STATEMENTS

# Built-in functions that change nothing, and see only their arguments.
_FUNCTIONS = """
    abs array_agg avg bool_and bool_or cast coalesce count date_trunc extract greatest least length
    lower max min now nullif rank round row_number sum trim upper
"""
# The other words after which a parenthesis may open.
_KEYWORDS = """
    ALL AND ANY AS BETWEEN BY CASE CHAR DISTINCT ELSE EXCEPT EXISTS FILTER FROM HAVING IN INTERSECT
    JOIN LATERAL LIKE ILIKE NOT NUMERIC ON OR OVER SELECT THEN UNION VARCHAR WHEN WHERE
"""
_HARMLESS_WORDS = frozenset(_FUNCTIONS.upper().split() + _KEYWORDS.split())
_WORD_BEFORE_PARENTHESIS_PATTERN = re.compile(r'([\w."]+)\s*\(')
_WRITE_PATTERN = re.compile(r";|\bINTO\b|\(\s*(?:UPDATE|DELETE)\b")
_WORD_PATTERN = re.compile(r"\w+")
# SQLAlchemy itself writes these as text, in `count(*)` and in `EXISTS (SELECT 1 …)`.
_HARMLESS_TEXTS = ("*", "1")


class Read(NamedTuple):
    """A statement that changes nothing in the database, and the classes whose objects it loads."""

    classes: frozenset[type]


_reads: WeakKeyDictionary[Compiled, Read | None] = WeakKeyDictionary()


def as_read(compiled: Compiled | None) -> Read | None:
    """Describe a compiled statement if it is certain to only read, and otherwise return None."""
    if compiled is None:
        return None
    if compiled not in _reads:
        _reads[compiled] = _describe(compiled)
    return _reads[compiled]


def names_table(sql: str, table: sa.Table) -> bool:
    """Tell whether a statement has the name of a table. It may also reach it through a view."""
    return _words(table.name) <= _words(sql)


def _describe(compiled: Compiled) -> Read | None:
    statement = compiled.statement
    if not isinstance(statement, sa.Select | sa.CompoundSelect):
        return None
    sql = compiled.string
    called = {word.upper() for word in _WORD_BEFORE_PARENTHESIS_PATTERN.findall(sql)}
    has_text = any(map(_is_text, visitors.iterate(statement)))
    if has_text or not called <= _HARMLESS_WORDS or _WRITE_PATTERN.search(sql):
        return None
    columns = statement.column_descriptions if isinstance(statement, sa.Select) else []
    classes = frozenset(each["type"] for each in columns if isinstance(each["type"], type))
    return Read(classes)


def _is_text(element: Any) -> bool:
    if isinstance(element, sa.ColumnClause):
        return element.is_literal and element.name not in _HARMLESS_TEXTS
    return isinstance(element, sa.TextClause)


@lru_cache(MAX_CACHED_STATEMENTS)
def _words(text: str) -> frozenset[str]:
    return frozenset(_WORD_PATTERN.findall(text.lower()))
