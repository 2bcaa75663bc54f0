"""Compares the enum types of the declared columns with those that PostgreSQL has."""

from dataclasses import dataclass, field
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.columns.custom_types import type_in_database
from persistence.schema.steps.rows import quote_sql_string

_SELECT_LABELS = sa.text(
    "SELECT enumlabel FROM pg_enum WHERE enumtypid = to_regtype(:type) ORDER BY enumsortorder"
)
_HAS_COLUMN = sa.text("""
    SELECT true FROM pg_attribute WHERE attrelid = to_regclass(:table) AND attname = :column
""")


class Labels(NamedTuple):
    made: list[str]
    declared: list[str]


@dataclass
class EnumChanges:
    """The changes that make a database's enum types fit the declared ones.

    Attributes:
        names: The types that are created or extended.
        creations: The statements that create a type.
        additions: Those that add a label, which can be used only after a commit.
        surplus: The types that then have further labels, or another order.
    """

    names: set[str] = field(default_factory=set)
    creations: list[str] = field(default_factory=list)
    additions: list[str] = field(default_factory=list)
    surplus: dict[str, Labels] = field(default_factory=dict)


def adapt_enum_types(connection: sa.Connection, tables: list[sa.Table]) -> EnumChanges:
    """Give a scratch database the declared types and labels, and return how that was done."""
    changes = EnumChanges()
    preparer: Any = connection.dialect.identifier_preparer
    for column in (each for table in tables for each in table.columns):
        enum = _enum_of(column)
        if enum is None:
            continue
        name = preparer.format_type(enum)
        place = {"table": preparer.format_table(column.table), "column": column.name}
        if labels := _read_labels(connection, name):
            statements = _add_labels(name, labels, enum.enums)
            changes.additions += statements
        elif connection.scalar(_HAS_COLUMN, place):
            quoted_labels = ", ".join(map(quote_sql_string, enum.enums))
            statements = [f"CREATE TYPE {name} AS ENUM ({quoted_labels})"]
            changes.creations += statements
        else:
            continue  # The new migration creates the type of a new column.
        for statement in statements:
            connection.exec_driver_sql(statement, execution_options={"no_parameters": True})
            changes.names.add(name)
        if (labels := _read_labels(connection, name)) != enum.enums:
            changes.surplus[name] = Labels(labels, enum.enums)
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
