"""Lets a database print the parts of a table that Alembic does not compare."""

from collections.abc import Iterator
from enum import StrEnum
from itertools import dropwhile
from typing import NamedTuple

import sqlalchemy as sa

from persistence.columns.custom_types import type_in_database
from persistence.schema import sqlite_sql
from persistence.schema.column_types import ColumnType


class Kind(StrEnum):
    """The parts of a table, in the order in which a migration must change them."""

    FORMULA = "formula"
    COLLATION = "collation"
    DEFAULT = "default"
    CONSTRAINT = "constraint"
    INDEX = "index"


class Definition(NamedTuple):
    """One part of a table, as a database prints it.

    Attributes:
        kind: Which part it is.
        table: The declared table.
        name: The name of the constraint, the index or the column. Only a constraint may have none.
        text: What it is, without its name.
    """

    kind: Kind
    table: sa.Table
    name: str | None
    text: str

    @property
    def place(self) -> tuple[Kind, sa.Table, str | None]:
        """All but the text, which each database prints in its own way."""
        return self.kind, self.table, self.name

    @property
    def is_primary_key(self) -> bool:
        return self.kind is Kind.CONSTRAINT and self.text.startswith("PRIMARY KEY")


# The default of a serial column is left out, because its sequence keeps its name in a rename.
_SELECT_ON_POSTGRESQL = sa.text(r"""
    WITH own AS (SELECT to_regclass(:table) AS id), columns AS (
        SELECT pg_attribute.*, pg_get_expr(adbin, adrelid) AS expression
        FROM own JOIN pg_attribute ON attrelid = id AND attnum > 0 AND NOT attisdropped
        LEFT JOIN pg_attrdef ON adrelid = id AND adnum = attnum
    )
    SELECT 'formula', attname, expression || CASE attgenerated WHEN 's' THEN ' STORED' ELSE '' END
    FROM columns WHERE attgenerated <> ''
    UNION ALL
    SELECT 'collation', attname, attcollation::regcollation::text
    FROM columns JOIN pg_type ON pg_type.oid = atttypid WHERE attcollation <> typcollation
    UNION ALL
    SELECT 'default', attname, expression FROM columns
    WHERE attgenerated = '' AND expression IS NOT NULL
        AND pg_get_serial_sequence(:table, attname) IS NULL
    UNION ALL
    SELECT 'default', attname,
        'IDENTITY ' || CASE attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END
        || ' START ' || seqstart || ' INCREMENT ' || seqincrement
    FROM columns JOIN pg_sequence ON seqrelid = pg_get_serial_sequence(:table, attname)::regclass
    WHERE attidentity <> ''
    UNION ALL
    SELECT 'constraint', conname, regexp_replace(pg_get_constraintdef(oid), ' NOT VALID$', '')
    FROM own JOIN pg_constraint ON conrelid = id WHERE contype IN ('c', 'f', 'p', 'u', 'x')
    UNION ALL
    SELECT 'index', relname, CASE WHEN indisunique THEN 'UNIQUE ' ELSE '' END
        || substring(pg_get_indexdef(indexrelid) FROM ' (USING .*)')
    FROM own JOIN pg_index ON indrelid = id JOIN pg_class ON pg_class.oid = indexrelid
    WHERE NOT EXISTS (
        SELECT FROM pg_constraint WHERE conrelid = id AND conindid = indexrelid AND contype <> 'f'
    )
""")
_SELECT_SQLITE_INDEXES = sa.text("""
    SELECT name, sql FROM sqlite_master
    WHERE type = 'index' AND tbl_name = :table COLLATE NOCASE AND sql IS NOT NULL
""")


def read_definitions(connection: sa.Connection, tables: list[sa.Table]) -> list[Definition]:
    """Return the parts that these tables have in a scratch database."""
    read = _read_on_postgresql if connection.dialect.name == "postgresql" else _read_on_sqlite
    parts = ((table, part) for table in tables for part in read(connection, table))
    return [Definition(kind, table, name, text) for table, (kind, name, text) in parts]


type _Parts = Iterator[tuple[Kind, str | None, str]]


def _read_on_postgresql(connection: sa.Connection, table: sa.Table) -> _Parts:
    name = connection.dialect.identifier_preparer.format_table(table)
    for kind, part_name, text in connection.execute(_SELECT_ON_POSTGRESQL, {"table": name}):
        yield Kind(kind), part_name, text


def _read_on_sqlite(connection: sa.Connection, table: sa.Table) -> _Parts:
    """Yield all but the unique constraints and foreign keys, which Alembic compares whole."""
    inspector = sa.inspect(connection)
    if not inspector.has_table(table.name):
        return
    sql = sqlite_sql.TableSql(connection, table.name)
    for column in inspector.get_columns(table.name):
        name = column["name"]
        if name in sql.formulas:
            storage = " STORED" if column["computed"]["persisted"] else ""
            yield Kind.FORMULA, name, sqlite_sql.normalize(sql.formulas[name]) + storage
        if collation := _describe_collation(column["type"], sql.collations.get(name)):
            yield Kind.COLLATION, name, collation
        if column["default"] is not None:
            yield Kind.DEFAULT, name, _normalize_default(column["default"])
    for check in sql.checks:
        yield Kind.CONSTRAINT, check.name, f"CHECK ({sqlite_sql.normalize(check.condition)})"
    key = inspector.get_pk_constraint(table.name)
    if key["constrained_columns"]:
        yield Kind.CONSTRAINT, key["name"], f"PRIMARY KEY ({', '.join(key['constrained_columns'])})"
    for name, statement in connection.execute(_SELECT_SQLITE_INDEXES, {"table": table.name}):
        yield Kind.INDEX, name, _normalize_index(statement)


def _describe_collation(declared: ColumnType, written: str | None) -> str | None:
    """Name a column's collation on each database. The scratch database records declared types."""
    on_postgresql, on_sqlite = (
        getattr(type_in_database(declared, name), "collation", None)
        for name in ("postgresql", "sqlite")
    )
    if written or on_postgresql == on_sqlite:
        return written or on_sqlite
    return f"{on_postgresql or 'none'} on PostgreSQL, and {on_sqlite or 'none'} on SQLite"


def _normalize_default(sql: str) -> str:
    text = sqlite_sql.normalize(sql)
    return text[1:-1] if text.strip("'").isdigit() and text.startswith("'") else text


def _normalize_index(statement: str) -> str:
    pieces = list(sqlite_sql.split(statement))
    unique = "UNIQUE " if pieces[1].lower() == "unique" else ""
    columns, *rest = dropwhile(lambda piece: not piece.startswith("("), pieces)
    keys = [piece for piece in sqlite_sql.split(columns[1:-1]) if piece.lower() != "asc"]
    condition = f" WHERE {sqlite_sql.normalize(' '.join(rest[1:]))}" if rest else ""
    return f"{unique}({sqlite_sql.normalize(' '.join(keys))}){condition}"
