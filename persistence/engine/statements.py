"""Tells what a project's statement may read and write.

It looks at the compiled SQL, which has all that options, column types and the ORM have added. A
statement that it does not understand may do anything, which is slower and always safe.
"""

import re
from collections.abc import Iterator
from enum import IntEnum
from functools import lru_cache
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

import sqlalchemy as sa
from sqlalchemy.engine import Compiled
from sqlalchemy.sql import visitors
from sqlalchemy.sql.functions import Function

from persistence.engine.row_encoding import MAX_CACHED_STATEMENTS

# Built-in functions that change nothing, and see only their arguments or a clock.
_FUNCTIONS = """
    abs array_agg array_append array_cat array_length array_position array_remove array_to_string
    avg bool_and bool_or btrim cardinality cast ceil ceiling char_length clock_timestamp coalesce
    concat concat_ws count date date_part date_trunc dense_rank extract first_value floor greatest
    group_concat ifnull initcap json_agg json_array_length json_build_array json_build_object
    json_extract json_quote json_set jsonb_agg jsonb_array_length jsonb_build_array
    jsonb_build_object jsonb_extract_path_text jsonb_insert jsonb_object_agg jsonb_set
    jsonb_strip_nulls jsonb_typeof lag last_value lead least left length lower lpad ltrim
    make_interval max md5 min mod now nullif plainto_tsquery position power rank regexp_replace
    replace right round row_number rpad rtrim setweight sign split_part sqrt starts_with
    statement_timestamp strftime string_agg strpos substr substring sum timezone to_char to_jsonb
    to_tsvector transaction_timestamp trim trunc upper
"""
# The other words after which a parenthesis may open.
_KEYWORDS = """
    ALL AND ANY AS BETWEEN BY CASE CHAR DISTINCT ELSE EXCEPT EXISTS FILTER FROM HAVING IN INTERSECT
    JOIN LATERAL LIKE ILIKE NOT NUMERIC ON OR OVER SELECT THEN UNION VARCHAR WHEN WHERE
"""
# Writes and defaults may have these, too.
_FURTHER_WORDS = "CONFLICT VALUES current_date current_timestamp gen_random_uuid nextval"
_WORDS_OF_READS = frozenset(_FUNCTIONS.upper().split() + _KEYWORDS.split())
_WORDS_OF_WRITES = _WORDS_OF_READS.union(_FURTHER_WORDS.upper().split())
# SQLAlchemy itself writes these as text, in `count(*)` and in `EXISTS (SELECT 1 …)`.
_HARMLESS_TEXTS = ("*", "1")
_ROWID_NAMES = ("rowid", "oid", "_rowid_")  # On SQLite, each may stand for the primary key.

_IDENTIFIER = r'(?:"(?:[^"]|"")+"|[^\W\d][\w$]*)'
_PATH = rf"{_IDENTIFIER}(?:\.{_IDENTIFIER})*"  # such as schema.table.column
_PATH_PATTERN = re.compile(rf"(?i)(\b(?:FROM|JOIN|USING)\s+)?({_PATH})(\()?")
_INSERT_PATTERN = re.compile(rf"^INSERT INTO {_PATH}")
_UPDATE_PATTERN = re.compile(rf"UPDATE\s{_PATH}\sSET\s")  # without a prefix such as OR REPLACE
_PARAMETER_PATTERN = re.compile(r"%\([^)]*\)s|__\[POSTCOMPILE_\w+")
_OPERATOR_PATTERN = re.compile(r"[-+*/<>=~!@#%^&|`?]+")
_WORD_BEFORE_PARENTHESIS_PATTERN = re.compile(r'([\w."]+)\s*\(')
_FURTHER_WRITE_PATTERN = re.compile(r";|\bINTO\b|\(\s*(?:UPDATE|DELETE)\b")
_INSERTED_PATTERN = re.compile(rf"INSERT INTO {_PATH} \(([^)]*)\)")
# `statement_timestamp()` is one time for all rows that are written together.
_TIME_PATTERN = re.compile(
    r"(?i)\b(?:(?:now|(?:transaction|statement)_timestamp)\(|(?:current_|local)time(?:stamp)?\b)"
)
_WORD_PATTERN = re.compile(r"\w+")

Name = tuple[str | None, str]  # the schema, if SQL names one, and a table or function in it


class Operation(IntEnum):
    """What is done with a table. These are bits, and the writes have those of `pg_trigger`."""

    READ = 1
    INSERT = 4
    DELETE = 8
    UPDATE = 16


class Statement(NamedTuple):
    """What a statement reaches.

    Attributes:
        names: All that may be the name of a table, a function or an operator.
        target: The table that it writes, or None if it only reads.
        operations: The bits of each `Operation` on that table.
        classes: The classes whose objects a query returns.
        set_names: All that may be the name of a column that it sets, in lower case. Only an UPDATE
            that does no more than that has them.
        inserted: The columns that an INSERT names, in lower case.
        sees_time: Whether it reads the time of the transaction, other than for an `onupdate`.
        selects_by_time: Whether that time may decide which rows it finds.
    """

    names: frozenset[Name]
    target: Name | None = None
    operations: int = 0
    classes: frozenset[type] = frozenset()
    set_names: frozenset[str] | None = None
    inserted: frozenset[str] = frozenset()
    sees_time: bool = False
    selects_by_time: bool = False


_statements: WeakKeyDictionary[Compiled, Statement | None] = WeakKeyDictionary()


def describe(compiled: Compiled | None) -> Statement | None:
    """Describe a compiled statement, or return None if it has text or an unknown function."""
    if compiled is None:
        return None
    try:
        return _statements[compiled]
    except KeyError:
        return _statements.setdefault(compiled, _describe(compiled))


def name_of(table: sa.TableClause, dialect: sa.Dialect) -> Name:
    """Return the name that statements give a table."""
    return dialect.identifier_preparer.schema_for_object(table), table.name


@lru_cache(MAX_CACHED_STATEMENTS)
def names_table(sql: str, table: sa.Table) -> bool:
    """Tell whether a statement has the name of a table. It may also reach it through a view."""
    return _words(table.name) <= _words(sql)


def is_expression(value: object) -> bool:
    """Tell whether a value is SQL that the database evaluates, such as `func.now()`."""
    return isinstance(value, sa.ClauseElement) or hasattr(value, "__clause_element__")


def names_time(sql: str) -> bool:
    """Tell whether a text reads the time of the transaction."""
    return _TIME_PATTERN.search(sql) is not None


def is_known_function(name: str) -> bool:
    """Tell whether a word before a parenthesis is a harmless function, or a keyword."""
    return name.upper() in _WORDS_OF_READS


@lru_cache(MAX_CACHED_STATEMENTS)
def timed_columns(table: sa.Table) -> frozenset[str]:
    """Return the columns that SQLAlchemy fills with the time of the transaction, in lower case."""
    defaults = {each.name.lower(): getattr(each.default, "arg", None) for each in table.columns}
    expressions = {name: each for name, each in defaults.items() if is_expression(each)}
    return frozenset(name for name, each in expressions.items() if _has_time(each))


def _has_time(expression: Any) -> bool:
    functions = [each for each in visitors.iterate(expression) if isinstance(each, Function)]
    return any(_TIME_PATTERN.match(f"{each.name}(") for each in functions)


def may_query(expression: sa.ClauseElement) -> bool:
    """Tell whether an expression has a subquery, text or an unknown function."""
    for part in visitors.iterate(expression):
        if isinstance(part, sa.SelectBase) or _is_text(part):
            return True
        is_function = isinstance(part, sa.FunctionElement)
        if is_function and getattr(part, "name", "").upper() not in _WORDS_OF_WRITES:
            return True
    return False


@lru_cache(MAX_CACHED_STATEMENTS)
def has_column_that_may_query(table: sa.Table) -> bool:
    """Tell whether SQLAlchemy may read other rows for a default or a type of a table's columns."""
    for column in table.columns:
        defaults = [getattr(each, "arg", None) for each in (column.default, column.onupdate)]
        if any(map(_gets_connection, filter(callable, defaults))):
            return True
        written = column.type.bind_expression(sa.bindparam("value"))
        read = column.type.column_expression(column)
        parts = [*defaults, written, read]
        if any(may_query(each) for each in parts if isinstance(each, sa.ClauseElement)):
            return True
    return False


def _gets_connection(default: object) -> bool:
    """Tell whether a function takes the context of its statement. SQLAlchemy wraps any other."""
    module = getattr(default, "__globals__", {}).get("__name__", "")
    return not module.startswith("sqlalchemy.")


def _describe(compiled: Compiled) -> Statement | None:
    statement: Any = compiled.statement
    is_read = isinstance(statement, sa.Select | sa.CompoundSelect)
    is_write = isinstance(statement, sa.UpdateBase) and isinstance(statement.table, sa.TableClause)
    if not (is_read or is_write):
        return None
    sql = _INSERT_PATTERN.sub("", compiled.string)
    parts = list(visitors.iterate(statement))
    called = {word.upper() for word in _WORD_BEFORE_PARENTHESIS_PATTERN.findall(sql)}
    known = _WORDS_OF_READS if is_read else _WORDS_OF_WRITES
    if any(map(_is_text, parts)) or not called <= known or _FURTHER_WRITE_PATTERN.search(sql):
        return None
    columns = {each.name for each in parts if isinstance(each, sa.ColumnClause | sa.Label)}
    sees_time = names_time(sql)
    if is_read:
        results = statement.column_descriptions if isinstance(statement, sa.Select) else []
        classes = frozenset(each["type"] for each in results if isinstance(each["type"], type))
        return Statement(
            frozenset(_find_names(sql, columns)),
            classes=classes,
            sees_time=sees_time,
            selects_by_time=sees_time,
        )
    columns.update(each.name for each in statement.table.columns)
    target = name_of(statement.table, compiled.dialect)
    inserted = _INSERTED_PATTERN.match(compiled.string)
    return Statement(
        frozenset([target, *_find_names(sql, columns)]),
        target,
        _operations(statement, sql),
        set_names=_find_set_names(sql),
        inserted=_words(inserted[1] if inserted else ""),
        sees_time=_has_time(statement) if statement.is_update else sees_time,
        selects_by_time=names_time(sql.partition("WHERE")[2]),
    )


def _operations(statement: sa.UpdateBase, sql: str) -> int:
    if not statement.is_insert:
        return Operation.UPDATE if statement.is_update else Operation.DELETE
    return Operation.INSERT | Operation.UPDATE if "DO UPDATE" in sql else Operation.INSERT


def _find_set_names(sql: str) -> frozenset[str] | None:
    """Return the first name of each path: SET names bare columns, and WHERE their tables."""
    if not _UPDATE_PATTERN.match(sql):
        return None
    paths = (path for _, path, _ in _PATH_PATTERN.findall(_without_parameters(sql)))
    names = frozenset(_split_path(path)[0].lower() for path in paths)
    return names if names.isdisjoint(_ROWID_NAMES) else None


def _find_names(sql: str, columns: set[str]) -> Iterator[Name]:
    """Yield the names in SQL, except for those that can only be keywords or columns."""
    sql = _without_parameters(sql)
    for keyword, path, parenthesis in _PATH_PATTERN.findall(sql):
        first, *rest = _split_path(path)
        if rest:
            yield first, rest[0]
        is_keyword = path.isupper() and '"' not in path
        if keyword or rest or parenthesis or not (is_keyword or first in columns):
            yield None, first
    for operator in _OPERATOR_PATTERN.findall(sql):
        yield None, operator


def _without_parameters(sql: str) -> str:
    return _PARAMETER_PATTERN.sub("", sql).replace("%%", "%")


def _split_path(path: str) -> list[str]:
    return list(map(_unquote, re.findall(_IDENTIFIER, path)))


def _unquote(identifier: str) -> str:
    is_quoted = identifier.startswith('"')
    return identifier[1:-1].replace('""', '"') if is_quoted else identifier.lower()


def _is_text(element: Any) -> bool:
    if isinstance(element, sa.ColumnClause):
        return element.is_literal and element.name not in _HARMLESS_TEXTS
    return isinstance(element, sa.TextClause)


def _words(text: str) -> frozenset[str]:
    return frozenset(_WORD_PATTERN.findall(text.lower()))
