"""Compares the tables that hold aggregates, but that others migrate, with the database."""

from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.aggregates.mapping_checks import mapped_columns
from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase, translate_driver_errors
from persistence.engine.row_encoding import is_float_type, unwrap_type_decorators
from persistence.engine.value_checks import is_plain_numeric
from persistence.mapping import Mapping, foreign_mappings
from persistence.schema.column_types import ColumnType, may_change_durations, number_format
from persistence.schema.history import SEPARATE_SCHEMA_ADVICE

# PostgreSQL converts between some of these without an error, as from a timestamp to a date.
_KINDS_OF_TYPES = (
    sa.Boolean,
    sa.Date,
    sa.DateTime,
    sa.Integer,
    sa.JSON,
    sa.LargeBinary,
    sa.Numeric,
    sa.String,
    sa.Time,
    sa.Uuid,
)

# The bits of 19 stand for BEFORE, UPDATE and FOR EACH ROW. A view cannot have such a trigger.
_SELECT_TABLE_WITHOUT_UPDATE_TRIGGER = sa.text("""
    SELECT relname FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = relnamespace
    WHERE relname = :name AND coalesce(nspname = :schema, pg_table_is_visible(c.oid))
        AND relkind IN ('r', 'p') AND NOT EXISTS (
            SELECT FROM pg_trigger
            WHERE tgrelid = c.oid AND tgtype & 19 = 19 AND tgenabled IN ('O', 'A')
        )
""")


class _Difference(NamedTuple):
    """A difference between the database and a model, with further advice if there is any."""

    description: str
    advice: str = ""


def check_foreign_mappings(database: Database, mappings: Iterable[Mapping]) -> None:
    """Raise `UnsuitableDatabase` if a foreign table cannot be used. This does not connect."""
    for mapping in foreign_mappings(mappings):
        table = mapping.table
        if not (table.schema or database.schema) and table.name in metadata.tables:
            raise UnsuitableDatabase(
                f"The table {table.name} of {mapping.dto.__qualname__} has the name of one of the"
                " component's own tables.",
                SEPARATE_SCHEMA_ADVICE,
            )
        for column in used_columns(mapping):
            if not database.is_postgresql and is_plain_numeric(column.type):
                raise UnsuitableDatabase(
                    f"The column {table.fullname}.{column.name} is {column.type!r}, which SQLite"
                    " would round.",
                    "Let DATABASE_URL name PostgreSQL.",
                )


def check_foreign_tables(database: Database, mappings: Iterable[Mapping]) -> None:
    """Check that the database has each mapped column of a foreign table, with a fitting type.

    Raises:
        UnsuitableDatabase: It has not. The message names the columns.
    """
    mappings = list(mappings)
    check_foreign_mappings(database, mappings)
    differences: list[_Difference] = []
    for mapping in foreign_mappings(mappings):
        with translate_driver_errors(), database.autocommit_connection() as connection:
            differences += _find_differences(connection, mapping)
    if differences:
        descriptions = "; ".join(each.description for each in differences)
        advice = "".join(f" {each.advice}" for each in differences if each.advice)
        raise UnsuitableDatabase(
            f"A table that others migrate does not fit its model: {descriptions}.",
            f"Apply the migrations of the application that owns it, or correct its model.{advice}",
        )


def tables_without_update_trigger(database: Database, mappings: Iterable[Mapping]) -> list[str]:
    """Name the foreign tables on PostgreSQL that run no trigger before the update of a row.

    Tables of child rows are left out, because they have no version that a trigger would raise.
    """
    preparer = database.engine.dialect.identifier_preparer
    tables = {mapping.table for mapping in mappings if mapping.is_foreign}
    names = []
    for table in tables:
        values = {"schema": preparer.schema_for_object(table), "name": table.name}
        if database.read(_SELECT_TABLE_WITHOUT_UPDATE_TRIGGER, values):
            names.append(table.fullname)
    return sorted(names)


def used_columns(mapping: Mapping) -> list[sa.Column[Any]]:
    """Return the columns of a mapping's table that its DTO is stored in."""
    mapping.apply()
    return [column for _, column in mapped_columns(sa.inspect(mapping.dto))]


def _find_differences(connection: sa.Connection, mapping: Mapping) -> Iterator[_Difference]:
    table = mapping.table
    dialect = connection.dialect
    schema = dialect.identifier_preparer.schema_for_object(table)
    try:
        reflected = sa.inspect(connection).get_columns(table.name, schema)
    except sa.exc.NoSuchTableError:
        yield _Difference(
            f"{table.fullname} is missing, or is in a schema that the user does not see"
        )
        return
    stored_types = {column["name"]: column["type"] for column in reflected}
    mapping.apply()
    for attribute, column in mapped_columns(sa.inspect(mapping.dto)):
        if column.table is not table:  # It is inherited.
            continue
        place = f"{table.fullname}.{column.name}"
        stored = stored_types.get(column.name)
        wanted = unwrap_type_decorators(column.type.dialect_impl(dialect))
        advice = _advice_for(mapping, attribute, column)
        if stored is None:
            yield _Difference(f"{place} is missing", advice)
        elif dialect.name == "postgresql" and (
            _may_change_values(stored, wanted) or may_change_durations(stored, column.type)
        ):
            declared = column.type.compile(dialect)
            description = f"{place} is {stored.compile(dialect)}, which may change a {declared}"
            yield _Difference(description, advice)


def _advice_for(mapping: Mapping, attribute: str, column: sa.Column[Any]) -> str:
    if attribute == "version":
        return (
            "Every aggregate needs a version: docs/how-to/callback-to-handler.md shows how to add"
            " its column."
        )
    if attribute == "id":
        return "Every aggregate needs an id: `properties` may name another unique column for it."
    # A key is mapped even without a field.
    if column.primary_key or column.foreign_keys:
        return ""
    return f"You can also leave {attribute} out of {mapping.dto.__qualname__}."


def _may_change_values(stored: ColumnType, wanted: ColumnType) -> bool:
    stored_kind = _kind_of(stored)
    wanted_kind = _kind_of(wanted)
    if stored_kind is None or wanted_kind is None:
        return False
    if stored_kind is not wanted_kind:
        return True
    if isinstance(stored, sa.DateTime) and isinstance(wanted, sa.DateTime):
        drops_microseconds = getattr(stored, "precision", None) in range(6)
        return stored.timezone != wanted.timezone or drops_microseconds
    if stored_kind is sa.Numeric and (stored_format := number_format(stored)):
        wanted_format = number_format(wanted)
        return wanted_format is None or not stored_format.includes(wanted_format)
    return isinstance(stored, sa.REAL)


def _kind_of(column_type: ColumnType) -> type[Any] | None:
    if is_float_type(column_type):
        return sa.Float
    return next((kind for kind in _KINDS_OF_TYPES if isinstance(column_type, kind)), None)
