"""Checks that the pending migrations of a project only add, so that `dev` may apply them."""

import re
from pathlib import Path

from persistence.config import project
from persistence.engine.database import Database
from persistence.engine.errors import Unsuitable
from persistence.schema.history import histories, revisions

# Steps that may change existing rows, such as all SQL but CREATE, or that need a person's decision.
_HARMS = re.compile(
    r"\b(drop_\w+|alter_column|rename_table|get_bind|execute(?!\(\W*CREATE ))\(|: choose it\."
    r"|\bsteps\.(?!fill_with_class_default)[a-z_]+\("
)


def require_additions(database: Database) -> None:
    """Raise `Unsuitable` if a migration of the team's that is missing may harm what is there."""
    history = histories()[-1]
    current = revisions(database) & history.names
    missing = history.of_team - current - history.followed_by(current) if current else set()
    for name in sorted(missing):
        path = Path(history.script.get_revision(name).path)
        if _HARMS.search(path.read_text().partition("\ndef downgrade(")[0]):
            way_out = f"Read it, and run `{project.program()} migrate`."
            raise Unsuitable(f"{path.name} does more than add, so it waits.", way_out)
