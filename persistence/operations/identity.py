"""Refuses a name or a schema under which an existing component would begin anew.

It would know none of its deadlines, and would apply repeated commands again.
"""

import sqlalchemy as sa

from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase, translate_driver_errors
from persistence.inbox.components import INBOX_NAMES
from persistence.operations.audit import has_migrate_entry
from persistence.schema.history import has_own_inbox
from persistence.schema.inspection import has_table, is_file_or_schema_missing
from persistence.tables import audit
from persistence.waiting.components import WAITING_NAMES


def require_known_name_and_schema(database: Database, component_name: str) -> None:
    """Check the name or, before the first migration, the schema. Raises `UnsuitableDatabase`."""
    if _is_installed(database):
        require_known_name(database, component_name)
    elif database.is_postgresql:
        _require_no_commands_elsewhere(database, component_name)


def require_known_name(database: Database, component_name: str) -> None:
    """Raise `UnsuitableDatabase` if the tables have commands of others, and nothing of a name."""
    names = sorted(INBOX_NAMES.read(database) | WAITING_NAMES.read(database))
    if not names or component_name in names:
        return
    if _has_table(database, audit) and has_migrate_entry(database, component_name):
        return
    settings = " or ".join(f"COMPONENT_NAME={name}" for name in names)
    raise UnsuitableDatabase(
        f"The component's name is {component_name}, but its tables have only commands of"
        f" {', '.join(names)}. Their deadlines would not fire, and repeats would be applied again.",
        f"To go on with them, set {settings}, and check DATABASE_URL and DATABASE_SCHEMA. If"
        f" {component_name} is a further component that shares these tables, run"
        f" `{cli_program_name()} migrate --new` once with its settings.",
    )


def _require_no_commands_elsewhere(database: Database, component_name: str) -> None:
    with Database(database.configured_url, deadline=None) as without_schema:
        with_inbox_rows = INBOX_NAMES.find_schemas(without_schema, component_name)
        with_waiting_rows = WAITING_NAMES.find_schemas(without_schema, component_name)
    schemas = sorted(with_inbox_rows | with_waiting_rows)
    if not schemas:
        return
    settings = " or ".join(f"DATABASE_SCHEMA={schema}" for schema in schemas)
    raise UnsuitableDatabase(
        f"The commands of {component_name} are in the schema {', '.join(schemas)}, so it"
        " would get a second, empty set of tables. Nothing was changed.",
        f"To go on with its data, set {settings}. Or stop it, and move its tables with"
        " deploy/postgresql/move-tables.sql: see docs/how-to/adopt.md#move-the-tables. To begin"
        f" without that data, run `{cli_program_name()} migrate --new`.",
    )


def _is_installed(database: Database) -> bool:
    if is_file_or_schema_missing(database):
        return False
    with translate_driver_errors(), database.autocommit_connection() as connection:
        return has_own_inbox(connection)


def _has_table(database: Database, table: sa.Table) -> bool:
    """Tell whether a table exists. `migrate` also meets the databases of old releases."""
    with translate_driver_errors(), database.autocommit_connection() as connection:
        return has_table(connection, table)
