"""Compares a history of migrations with the revisions that a database has."""

import re

import sqlalchemy as sa
from alembic.script.revision import Revision

from persistence.engine.errors import Unsuitable
from persistence.schema.history import History
from persistence.schema.inspection import all_missing
from persistence.schema.revision_names import is_of_the_component
from persistence.tables import inbox, senders


class State:
    """A history in a database, which lacks the `missing` ones; `is_newer`: of a later release."""

    def __init__(self, history: History, connection: sa.Connection) -> None:
        """Raise `Unsuitable` if it was somebody else who has migrated."""
        self.history, self.connection = history, connection
        self.current = history.taken_by(connection)
        later = self.current - history.names
        self.is_newer = bool(later)
        # Others may number theirs as we do.
        if self.current and inbox.name in all_missing(connection, [inbox]):
            raise self._of_others(f"and has no table {inbox.name}")
        self._require_no_interrupted_upgrade()
        absent = all_missing(connection, history.tables) if later else []
        taken = self.current.union(*map(history.before, later))
        if later and not absent and not any(map(is_of_the_component, self.current)):
            # All that we need is there: a team's migration may have joined the branches.
            taken.update(filter(is_of_the_component, history.names))
        followed = history.followed_by(taken)
        if behind := self.current & followed:
            raise self._of_others(f"but for {min(behind)}, which is behind")
        taken |= followed
        migrations = reversed([*history.script.walk_revisions()])
        self.missing = [m for m in migrations if m.revision not in taken]
        tables = [name for name in absent if "." not in name]
        if tables and not self.missing:
            raise self._of_others(f"and has no table {tables[0]}")
        for name in later:  # Alembic looks them up where one of ours joins branches
            history.script.revision_map.add_revision(Revision(name, None))

    def _of_others(self, why: str) -> Unsuitable:
        at = f"The database is at {', '.join(sorted(self.current))}"
        at += ", which is no migration of ours" if self.is_newer else ""
        return Unsuitable(
            f"{at}, {why}: another program keeps its versions in {self.history.version_table}.",
            "Give each program a database or a PostgreSQL schema of its own.",
        )

    def _require_no_interrupted_upgrade(self) -> None:
        """Raise `Unsuitable` at a step that only former releases had between two of ours."""
        if self.history.of:
            return
        former = {name for name in self.current if re.fullmatch(r"000[3-8]|c01[12]", name)}
        if "0009" in self.current and all_missing(self.connection, [senders]):
            former.add("0009")  # theirs made less than ours
        if former:
            raise Unsuitable(
                f"An upgrade of the database was interrupted at {min(former)}:",
                "finish it with the release that began it, then migrate with this one.",
            )
