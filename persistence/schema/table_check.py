"""Checks that the migrations create every table and column that the program uses."""

import re
from pathlib import Path

from alembic.script import Script
from alembic.util import to_tuple

from persistence.columns import metadata
from persistence.config import project
from persistence.engine.database import Database
from persistence.engine.errors import MigrationMissing, Unsuitable, driver_errors
from persistence.schema.history import histories
from persistence.schema.inspection import all_missing


def check_tables(database: Database) -> None:
    """Raise `MigrationMissing` if the program has a table or a column that no migration makes.

    `Unsuitable` if one makes it that the database has taken: somebody has changed the file since.
    For a database that has all our migrations. What it has besides, a newer release may need.
    """
    with driver_errors(), database.autocommit_connection() as connection:
        missing = all_missing(connection, metadata.tables.values())
    if not missing:
        return
    made = _made()
    if migration := next((made[name] for name in missing if name in made), None):
        gone = ", ".join(name for name in missing if made.get(name) is migration)
        before, *_ = to_tuple(migration.down_revision, default=("base",))
        raise Unsuitable(
            f"{Path(migration.path).name} was changed after this database had taken it: it makes"
            f" {gone}, which is not there.",
            f"`alembic downgrade {migration.revision}@{before}` drops what it made, with all rows;"
            f" then run `{project.program()} migrate`. To keep the rows, take the change back, and"
            " write another migration.",
        )
    raise MigrationMissing(
        f"The program has tables or columns that no migration makes: {', '.join(missing)}.",
        f'Write one: `{project.program()} new migration "what it does"`.',
    )


def _made() -> dict[str, Script]:
    """Return which migration makes a table or a column, such as `orders.paid`, as it is today."""
    calls = re.compile(
        r"""\b(create_table|batch_alter_table|add_column|Column|drop_column|drop_table)"""
        r"""\(\s*["'](\w+)["'](?:,\s*["'](\w+)["'])?"""
    )
    made: dict[str, Script] = {}
    for migration in (m for h in histories() for m in reversed([*h.script.walk_revisions()])):
        _, _, text = Path(migration.path).read_text().partition("def upgrade(")
        table = ""
        for call, name, column in calls.findall(text.partition("\ndef ")[0]):
            if call == "Column":
                made[f"{table}.{name}"] = migration
            elif call == "drop_column":
                made.pop(f"{name}.{column}" if column else f"{table}.{name}", None)
            elif call == "drop_table":
                made = {n: m for n, m in made.items() if n.partition(".")[0] != name}
            else:
                table = name
                if call == "create_table":
                    made[name] = migration
    return made
