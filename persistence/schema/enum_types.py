"""Compares the enum types of the declared columns with those that PostgreSQL has."""

from dataclasses import dataclass, field
from typing import Any

import sqlalchemy as sa

from persistence.columns.custom_types import type_in_database
from persistence.schema.steps.rows import quote_sql_string

_SELECT_LABELS = sa.text(
    "SELECT enumlabel FROM pg_enum WHERE enumtypid = to_regtype(:type) ORDER BY enumsortorder"
)
_SELECT_TYPE_OF_COLUMN = sa.text("""
    SELECT pg_type.oid::regtype::text AS name, typname, typtype = 'e' AS is_enum
    FROM pg_attribute JOIN pg_type ON atttypid IN (pg_type.oid, typarray) AND typcategory <> 'A'
    WHERE attrelid = to_regclass(:table) AND attname = :column
""")


@dataclass
class EnumChanges:
    """What makes a database's enum types fit the declared ones.

    Attributes:
        names: The types that are created, renamed or extended.
        statements: These create or rename a type.
        additions: These add a label, which can be used only after a commit.
        surplus: Each declared type that then has further labels or another order, with its labels.
    """

    names: set[str] = field(default_factory=set)
    statements: list[str] = field(default_factory=list)
    additions: list[str] = field(default_factory=list)
    surplus: dict[sa.Enum, list[str]] = field(default_factory=dict)


def adapt_enum_types(connection: sa.Connection, tables: list[sa.Table]) -> EnumChanges:
    """Give a scratch database the declared types and labels, and return how that was done."""
    changes = EnumChanges()
    columns = [(enum, each) for table in tables for each in table.c if (enum := _enum_of(each))]
    declared_names = {enum.name for enum, _ in columns}
    preparer: Any = connection.dialect.identifier_preparer
    for enum, column in columns:
        name = preparer.format_type(enum)
        place = {"table": preparer.format_table(column.table), "column": column.name}
        stored = connection.execute(_SELECT_TYPE_OF_COLUMN, place).first()
        if stored is None or _read_labels(connection, name):
            continue  # The new migration creates the type of a new column.
        if stored.is_enum and stored.typname not in declared_names:
            statement = f"ALTER TYPE {stored.name} RENAME TO {preparer.quote(str(enum.name))}"
        else:
            statement = (
                f"CREATE TYPE {name} AS ENUM ({', '.join(map(quote_sql_string, enum.enums))})"
            )
        changes.names.add(name)
        changes.statements.append(statement)
        _run(connection, statement)
    for name, enum in {preparer.format_type(enum): enum for enum, _ in columns}.items():
        if labels := _read_labels(connection, name):
            for statement in _add_labels(name, labels, enum.enums):
                changes.names.add(name)
                changes.additions.append(statement)
                _run(connection, statement)
            if (labels := _read_labels(connection, name)) != enum.enums:
                changes.surplus[enum] = labels
    connection.commit()
    return changes


def _enum_of(column: sa.Column[object]) -> sa.Enum | None:
    stored = type_in_database(column.type, "postgresql")
    item = getattr(stored, "item_type", stored)
    return item if isinstance(item, sa.Enum) and item.native_enum else None


def _add_labels(type_name: str, labels: list[str], wanted: list[str]) -> list[str]:
    statements = []
    following = ""
    for label in reversed(wanted):
        if label not in labels:
            addition = f"ADD VALUE IF NOT EXISTS {quote_sql_string(label)}{following}"
            statements.append(f"ALTER TYPE {type_name} {addition}")
        following = f" BEFORE {quote_sql_string(label)}"
    return statements


def _read_labels(connection: sa.Connection, type_name: str) -> list[str]:
    return list(connection.scalars(_SELECT_LABELS, {"type": type_name}))


def _run(connection: sa.Connection, statement: str) -> None:
    connection.exec_driver_sql(statement, execution_options={"no_parameters": True})
