"""Helper functions for migrations that preserve stored values, on SQLite and PostgreSQL alike.

A step either does all of its work or raises `MigrationStopped`, which rolls the migration back.
Migration files import this package, so its names and their behaviour do not change.

The steps need a connection to the database, so `alembic upgrade --sql` cannot print them.

On SQLite, a step that changes a column rebuilds the table, and keeps all its constraints, indexes
and triggers.

A migration runs more than once, so it must have no effects outside its own connection.
`new migration` applies all migrations to an empty SQLite database in memory. A process on SQLite
does the same at its start, to learn the units of `BIGINT` columns. If the project needs PostgreSQL,
`new migration` also applies them to an empty database on that server.

Example:
    ```python
    from persistence import steps

    def upgrade() -> None:
        steps.fill_column("orders", "colour", sa.Text(), lambda: "black")
        steps.set_nullable("orders", "colour", False)
    ```
"""

from persistence.schema.column_types import TextOf
from persistence.schema.steps.altering import SqlDefault
from persistence.schema.steps.filling import fill_column, fill_with_class_default, set_nullable
from persistence.schema.steps.json_values import (
    remove_part,
    rename_part,
    rewrite_json,
    stop_if_part,
    stop_until_chosen,
)
from persistence.schema.steps.numbers import change_number
from persistence.schema.steps.renaming import rename_aggregate, stop_if_rows, stop_if_values
from persistence.schema.steps.replacing import set_enum_labels, set_formula
from persistence.schema.steps.retyping import convert_column
from persistence.schema.steps.rows import MigrationStopped

__all__ = [
    "MigrationStopped",
    "SqlDefault",
    "TextOf",
    "change_number",
    "convert_column",
    "fill_column",
    "fill_with_class_default",
    "remove_part",
    "rename_aggregate",
    "rename_part",
    "rewrite_json",
    "set_enum_labels",
    "set_formula",
    "set_nullable",
    "stop_if_part",
    "stop_if_rows",
    "stop_if_values",
    "stop_until_chosen",
]
