"""Finds out which components have rows in a table, and in which schemas."""

from dataclasses import dataclass

import sqlalchemy as sa

from persistence.engine.database import Database

_SELECT_SCHEMAS_WITH_READABLE_TABLE = sa.text("""
    SELECT nspname FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
    WHERE relname = :table AND relkind IN ('r', 'p') AND relpersistence <> 't'
        AND has_schema_privilege(relnamespace, 'USAGE')
        AND has_table_privilege(pg_class.oid, 'SELECT') AND NOT row_security_active(pg_class.oid)
        AND CAST(:columns AS text[]) <@ ARRAY(
            SELECT attname || ' ' || atttypid::regtype FROM pg_attribute
            WHERE attrelid = pg_class.oid
        )
""")


@dataclass(frozen=True)
class ComponentNames:
    """The names in the column `component` of a table, with which one of its indexes begins.

    Attributes:
        table: The table.
        columns: Some that each release has had, with their types in PostgreSQL. They tell the
            table from one of another program.
    """

    table: sa.Table
    columns: list[str]

    def read(self, database: Database) -> set[str]:
        """Return the names. It reads one index entry for each."""
        column = self.table.c.component
        names = [""]
        while name := _read_next_name(database, column, column > names[-1]):
            names.append(name)
        return set(names[1:])

    def find_schemas(self, database: Database, name: str) -> set[str]:
        """Return the PostgreSQL schemas that this user may read, and that have rows of a name."""
        schemas = set()
        values = {"table": self.table.name, "columns": self.columns}
        for (schema,) in database.read(_SELECT_SCHEMAS_WITH_READABLE_TABLE, values):
            column = sa.table(self.table.name, sa.column("component"), schema=schema).c.component
            if _read_next_name(database, column, column >= name) == name:
                schemas.add(schema)
        return schemas


def _read_next_name(
    database: Database, column: sa.ColumnElement[str], condition: sa.ColumnElement[bool]
) -> str | None:
    # With this order, the planner takes an index, whatever its statistics say. That of the waiting
    # commands is partial, so the query repeats its condition.
    query = sa.select(column).where(condition, column >= sa.literal_column("''"))
    rows = database.read_by_index(query.order_by(column).limit(1))
    return rows[0].component if rows else None
