"""Skips the proof for a command whose footprint matches that of an earlier, proven command.

It covers what is harmless whatever the values are. Any other command gets the whole proof.
"""

from collections.abc import Iterable
from typing import Any

import sqlalchemy as sa

from persistence.aggregates import hooks
from persistence.aggregates.identity_map import IdentityMap
from persistence.aggregates.orm_session import UnitOfWorkSession
from persistence.batches.proof.footprints import Footprint
from persistence.engine.statements import Statement, timed_columns


class Precedents:
    """The statements, rows and kinds of aggregates of the harmless commands of one segment."""

    def __init__(self) -> None:
        self._statements: set[Statement] = set()
        self._hooks: object = None  # of the session, when it ran those
        self._tables_of_rows: set[sa.Table] = set()
        self._required_fields: dict[type, list[str]] = {}  # by the class of a DTO
        self._only_updates: set[type] = set()  # A new aggregate of these needs the whole proof.

    def add(self, command: Footprint) -> None:
        """Remember the footprint of a harmless command."""
        if command.session and command.use.statements:
            self._statements |= command.use.statements
            self._hooks = hooks.registrations(command.session)
        for table, row in command.new_rows:
            is_timed = table.timed or table.timed_triggers or timed_columns(row.table)
            if not (table.referrers or is_timed or table.of_other_kind(row.table)):
                self._tables_of_rows.add(row.table)
        orm_classes = {each.dto_class for each, _ in command.aggregates if each.uses_orm}
        for table, change in command.changes:
            dto_class = table.aggregates[0].dto_class
            if not table.only_stores or dto_class in orm_classes:
                continue
            required = table.required & change.keys.keys()
            self._required_fields[dto_class] = [change.keys[column] for column in required]
            is_timed = table.timed or timed_columns(change.table)
            if table.referrers or table.has_harmless_trigger or is_timed:
                self._only_updates.add(dto_class)

    def cover_aggregates(self, identity_maps: Iterable[IdentityMap[Any]]) -> bool:
        """Tell whether a command has only put plain values into tables that only store them."""
        for identity_map in identity_maps:
            for entry in identity_map.touched:
                required = self._required_fields.get(identity_map.dto_class)
                if required is None or not entry.is_fetched or identity_map.needs_load(entry):
                    return False
                if entry.stored is None and identity_map.dto_class in self._only_updates:
                    return False
                for name in required if entry.is_saved else ():
                    if entry.dto.__dict__.get(name) is None:
                        return False
        return True

    def cover_session(self, session: UnitOfWorkSession) -> bool:
        """Tell whether a command has only run known statements, and added rows to known tables."""
        use = session.use
        if use.has_savepoint:
            return False
        if use.uses_objects or session.delayed.has_had_objects:
            return False
        for row in use.rows:
            if row.table not in self._tables_of_rows:
                return False
        if not use.statements:
            return True
        return use.statements <= self._statements and hooks.registrations(session) == self._hooks
