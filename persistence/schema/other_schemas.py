"""Tables of the project that name a PostgreSQL schema other than the component's."""

from persistence.columns import metadata
from persistence.config.environment import read_database_schema
from persistence.engine.errors import UnsuitableDatabase


def other_schemas() -> set[str]:
    """Return the schemas that tables name, apart from the one in which all others are."""
    named = {table.schema for table in metadata.tables.values() if table.schema}
    return named - {read_database_schema() or "public"}


def other_schema_error(table: str) -> UnsuitableDatabase:
    """Return the refusal of a change that `new migration` cannot write for such a table."""
    return UnsuitableDatabase(
        f"This change of {table} cannot be written, because the table names its schema.",
        "Write this migration yourself. Or leave `schema=` out, and set DATABASE_SCHEMA, which"
        " holds all tables of the component.",
    )
