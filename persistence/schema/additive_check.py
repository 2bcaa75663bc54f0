"""Checks that pending migrations change or drop no data, so the `dev` command may apply them."""

import re
from pathlib import Path

from persistence.config import project
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase
from persistence.schema.history import applied_revisions, histories

# Steps that may change existing rows, such as all SQL but CREATE, or that need a person's decision.
_RISKY_MIGRATION_STEP_PATTERN = re.compile(
    r"\b(drop_\w+|alter_column|rename_table|get_bind|execute(?!\(\W*CREATE ))\(|: choose it\."
    r"|\bsteps\.(?!fill_with_class_default)[a-z_]+\("
)


def require_additive_migrations(database: Database) -> None:
    """Raise `UnsuitableDatabase` if a project's pending migration may change or drop data."""
    history = histories()[-1]
    applied = applied_revisions(database) & history.names
    if not applied:
        return  # A new database has no data to lose.
    pending = history.project_revisions - applied - history.ancestors_of(applied)
    for name in sorted(pending):
        path = Path(history.script.get_revision(name).path)
        upgrade_source, _, _ = path.read_text().partition("\ndef downgrade(")
        if _RISKY_MIGRATION_STEP_PATTERN.search(upgrade_source):
            remedy = f"Read it, and run `{project.cli_program_name()} migrate`."
            raise UnsuitableDatabase(f"{path.name} does more than add, so it waits.", remedy)
