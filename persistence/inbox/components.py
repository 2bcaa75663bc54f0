"""Finds out which components have commands in an inbox, and which schemas have an inbox."""

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.tables import inbox

# Another program may have an inbox too, but not with these columns, which each release has had.
_SELECT_SCHEMAS_WITH_READABLE_INBOX = sa.text("""
    SELECT nspname FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
    WHERE relname = 'inbox' AND relkind IN ('r', 'p') AND relpersistence <> 't'
        AND has_schema_privilege(relnamespace, 'USAGE')
        AND has_table_privilege(pg_class.oid, 'SELECT') AND NOT row_security_active(pg_class.oid)
        AND ARRAY['component text', 'command_id uuid', 'digest text'] <@ ARRAY(
            SELECT attname || ' ' || atttypid::regtype FROM pg_attribute
            WHERE attrelid = pg_class.oid
        )
    ORDER BY nspname
""")


def read_component_names(database: Database) -> list[str]:
    """Return the names that have commands in the inbox. It reads one index entry for each."""
    names = [""]
    while name := _read_next_name(database, inbox.c.component, inbox.c.component > names[-1]):
        names.append(name)
    return names[1:]


def find_schemas_with_commands(database: Database, component_name: str) -> list[str]:
    """Return the PostgreSQL schemas that this user may read, and that have commands of a name."""
    schemas = []
    for (schema,) in database.read(_SELECT_SCHEMAS_WITH_READABLE_INBOX):
        column = sa.table(inbox.name, sa.column("component"), schema=schema).c.component
        if _read_next_name(database, column, column >= component_name) == component_name:
            schemas.append(schema)
    return schemas


def _read_next_name(
    database: Database, column: sa.ColumnElement[str], condition: sa.ColumnElement[bool]
) -> str | None:
    # With this order, the planner takes the primary key, whatever its statistics say.
    rows = database.read_by_index(sa.select(column).where(condition).order_by(column).limit(1))
    return rows[0].component if rows else None
