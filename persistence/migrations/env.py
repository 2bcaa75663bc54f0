"""The environment for Alembic's own command line. `worker migrate` does not use it."""

import os
import re
from contextlib import suppress
from dataclasses import replace
from io import StringIO
from pathlib import Path
from traceback import extract_tb
from warnings import warn

from alembic import context
from alembic.operations import MigrationScript
from alembic.script.revision import tuple_rev_as_scalar
from alembic.util import CommandError

from persistence.config.environment import InvalidVariable, read_database_url
from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.engine.errors import MigrationMissing, UnsuitableDatabase
from persistence.schema.comparing import alembic_comparison_options
from persistence.schema.history import histories, import_all_table_modules
from persistence.schema.rendering import flatten_alembic_operations
from persistence.schema.table_check import check_tables_and_columns_exist


def name_and_check_draft_migrations(_: object, __: object, drafts: list[MigrationScript]) -> None:
    """Name Alembic's drafts, each on its own branch; refuse one that repeats a migration."""
    if not all(ops.is_empty() for draft in drafts for ops in draft.upgrade_ops_list):
        with suppress(MigrationMissing):  # That is the reason for the draft.
            check_tables_and_columns_exist(database)
    for draft in drafts:
        refuse_column_type_changes(draft)
        name = draft.rev_id or ""
        if re.fullmatch("[0-9a-f]{12}", name):  # Alembic's random id: the user has given none.
            draft.rev_id = history.next_name(draft.message or "")
            context.script.file_template = "%(rev)s"
        if draft.head in (None, "head"):  # The command line passes None.
            draft.head = tuple_rev_as_scalar(history.parents_of(name))  # type: ignore[assignment]  # takes several
            draft.splice = True  # The other branch may begin at the same revision.


def refuse_column_type_changes(draft: MigrationScript) -> None:
    """Refuse a draft that changes a column's type: Alembic would cast or relabel the values."""
    for operations in draft.upgrade_ops_list:
        for operation in flatten_alembic_operations(operations):
            if getattr(operation, "modify_type", None) is not None:
                raise UnsuitableDatabase(
                    f"The type of {operation.table_name}.{operation.column_name} has changed.",
                    f"Write this migration with `{cli_program_name()}"
                    ' new migration "what it does"`.',
                )


if aggregates := context.config.get_alembic_option("aggregates"):  # from pyproject.toml
    os.environ.setdefault("AGGREGATES", aggregates)
import_all_table_modules()  # Alembic then finds the tables of a new aggregate, too.
history = replace(histories()[-1], folders=tuple(context.script._version_locations))
context.script.revision_map = history.script.revision_map
script = StringIO()  # The output of `--sql` is printed only if all migrations succeed.
try:
    with (
        Database(
            read_database_url("DATABASE_URL", "sqlite:///component.db", warn), None
        ) as database,
        database.engine.connect() as connection,
    ):
        context.configure(
            connection=connection,
            version_table=history.version_table,
            **alembic_comparison_options(),
            process_revision_directives=name_and_check_draft_migrations,
            output_buffer=script,
            transactional_ddl=True,  # SQLite can do it too, as our engine begins its transactions
            transaction_per_migration=True,
        )
        with context.begin_transaction():
            context.run_migrations()
except (InvalidVariable, UnsuitableDatabase) as error:
    raise CommandError(str(error)) from error
except Exception as error:  # A migration can raise anything.
    if not context.is_offline_mode():
        raise
    files = [Path(frame.filename) for frame in extract_tb(error.__traceback__)]
    name = next((file.stem for file in files if file.parent in history.folders), "one of them")
    raise CommandError(
        f"There is no script of these migrations, as {name} needs the database itself."
        f" Run `{cli_program_name()} migrate`, or write those after it alone:"
        f" `alembic upgrade {name.partition('_')[0]}:heads --sql`"
    ) from error
sql = script.getvalue()
if database.is_postgresql:
    # SQLAlchemy doubles each percent sign for psycopg, but the script is for psql.
    sql = sql.replace("%%", "%")
print(sql, end="", file=context.config.output_buffer)
