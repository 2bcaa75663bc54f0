"""Restores the indexes and triggers that Alembic drops with a table that it rebuilds on SQLite.

A migration may have been written when they were lost: it creates them again, or drops what they
need. So each restored one has a mark in its SQL, and gives way to such a statement.
"""

from collections.abc import Sequence
from contextlib import closing
from itertools import takewhile
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.schema.sqlite_sql import (
    TOKEN_PATTERN,
    column_names,
    leading_words,
    names_in,
    operands_in,
)

_MARK = "/* restored after a batch */"
_EVENTS = {"before", "after", "insert", "update", "delete"}

# Reflection skips an index on an expression, and overlooks the order and the collation of a column.
_SELECT_UNREFLECTED = sa.text("""
    SELECT type, lower(name), sql FROM sqlite_master AS own
    WHERE tbl_name = :table COLLATE NOCASE AND sql IS NOT NULL AND (type = 'trigger' OR EXISTS (
        SELECT 1 FROM pragma_index_xinfo(own.name)
        WHERE own.type = 'index' AND key AND (cid = -2 OR "desc" OR own.sql LIKE '%collate%')
    ))
""")
_SELECT_MARKED = (
    "SELECT type, lower(name), lower(tbl_name), sql FROM sqlite_master WHERE instr(sql, ?)"
)
_EXISTS = sa.text("SELECT 1 FROM sqlite_master WHERE type = :type AND name = :name COLLATE NOCASE")
_SELECT_KEYS = sa.text("SELECT name FROM pragma_index_info(:name) ORDER BY seqno")


class _Marked(NamedTuple):
    type: str
    name: str
    table: str
    sql: str


class _Attachment(NamedTuple):
    """An index or a trigger of a rebuilt table.

    Attributes:
        type: `index` or `trigger`.
        name: Its name, in lower case.
        table: The name of its table.
        sql: The statement that creates it.
        columns: The table's columns that this statement names.
        keys: The columns of an index, with None for each expression. A trigger has one None.
    """

    type: str
    name: str
    table: str
    sql: str
    columns: set[str]
    keys: list[str | None]


class Attachments:
    """The indexes and triggers of the tables that one migration rebuilds."""

    def __init__(self, connection: sa.Connection) -> None:
        self._connection = connection
        self._dropped: list[_Attachment] = []
        self._restored: list[_Attachment] = []
        self._changes_at_restore: dict[str, int] = {}  # the connection's count, by their names
        self._losses: list[str] = []

    def note(self, table: str, dropped_columns: set[str]) -> None:
        """Remember the indexes and triggers of a table that is about to be dropped."""
        columns = column_names(self._connection, table)
        for type_, name, sql in self._connection.execute(
            _SELECT_UNREFLECTED, {"table": table}
        ).all():
            keys: list[str | None] = self._keys_of(name) if type_ == "index" else [None]
            attachment = _Attachment(
                type_, name, table.lower(), sql, columns & operands_in(sql), keys
            )
            # PostgreSQL, too, drops an index with its column.
            if type_ == "trigger" or dropped_columns.isdisjoint(attachment.columns):
                self._dropped.append(attachment)

    def restore(self) -> None:
        """Create each dropped index and trigger again, if its columns still exist."""
        dropped, self._dropped = self._dropped, []
        for each in dropped:
            if self._is_settled(each):
                continue
            if each.columns <= column_names(self._connection, each.table):
                self._create(each)
            else:
                self._dropped.append(each)

    def give_way(self, statement: str) -> None:
        """Drop or forget the indexes and triggers that the next statement replaces or breaks."""
        match leading_words(statement):
            case ["drop", "index" | "trigger" as type_, name, *_]:
                self._dropped = [
                    each for each in self._dropped if (each.type, each.name) != (type_, name)
                ]
            case ["create", "index" | "trigger" as type_, name, *_]:
                self._give_way_to_successor(type_, name, statement)
            case ["drop", "table", table, *_]:
                self._dropped = [each for each in self._dropped if each.table != table]
                for marked in self._read_marked():
                    if (
                        marked.type == "trigger"
                        and marked.table != table
                        and table in names_in(marked.sql)
                    ):
                        self._lose(marked.type, marked.name, f"which names {table}")
            case ["alter", "table", table, "drop", column, *_]:
                for marked in self._read_marked():
                    if marked.table == table and column in operands_in(marked.sql):
                        self._lose(marked.type, marked.name, f"which names {table}.{column}")

    def finish(self) -> list[str]:
        """Describe all that the migration has lost, and be ready for the next."""
        self.restore()
        losses = self._losses
        for each in self._dropped:
            missing = min(each.columns - column_names(self._connection, each.table))
            losses.append(f"the {each.type} {each.name}, which names {each.table}.{missing}")
        self._dropped, self._restored, self._losses = [], [], []
        self._changes_at_restore.clear()
        return losses

    def _give_way_to_successor(self, type_: str, name: str, statement: str) -> None:
        marked_names = {each.name for each in self._read_marked() if each.type == type_}
        if name in marked_names:
            self._drop(type_, name)
            changes = self._changes_at_restore.get(name)
            if type_ == "trigger" and changes is not None and changes != self._count_changes():
                self._losses.append(f"the pause of the trigger {name} while it changes rows")
            return
        for old in self._restored:
            is_rival = type_ == old.type == "trigger" and _occasion(old.sql) == _occasion(statement)
            if is_rival and old.name in marked_names:
                self._lose(type_, old.name, f"which {name} may be meant to replace")

    def _is_settled(self, old: _Attachment) -> bool:
        """Tell whether the migration has dropped or replaced it on purpose."""
        exists = bool(self._connection.scalar(_EXISTS, {"type": old.type, "name": old.name}))
        if None in old.keys:
            return exists
        # Alembic has created this index again, but only with the names of its columns.
        has_its_columns = old.columns <= column_names(self._connection, old.table)
        return not exists or (has_its_columns and self._keys_of(old.name) != old.keys)

    def _create(self, old: _Attachment) -> None:
        self._drop(old.type, old.name)
        sql = old.sql
        if _MARK not in sql:
            on = next(each for each in TOKEN_PATTERN.finditer(sql) if each[0].lower() == "on")
            sql = f"{sql[: on.start()]}{_MARK} {sql[on.start() :]}"
        self._run(sql)
        self._restored.append(old)
        self._changes_at_restore[old.name] = self._count_changes()

    def _count_changes(self) -> int:
        return int(self._run("SELECT total_changes()")[0][0])

    def _lose(self, type_: str, name: str, reason: str) -> None:
        self._drop(type_, name)
        self._losses.append(f"the {type_} {name}, {reason}")

    def _drop(self, type_: str, name: str) -> None:
        quoted = self._connection.dialect.identifier_preparer.quote_identifier(name)
        self._run(f"DROP {type_} IF EXISTS {quoted}")

    def _read_marked(self) -> list[_Marked]:
        return [_Marked(*row) for row in self._run(_SELECT_MARKED, _MARK)]

    def _run(self, sql: str, *parameters: str) -> Sequence[Any]:
        """Run SQL by the driver, so that it does not count as a statement of the migration."""
        with closing(self._connection.connection.cursor()) as cursor:
            cursor.execute(sql, parameters)
            return cursor.fetchall()

    def _keys_of(self, index: str) -> list[str | None]:
        return list(self._connection.scalars(_SELECT_KEYS, {"name": index}))


def _occasion(create_trigger: str) -> tuple[set[str], str]:
    """Return when a trigger fires, and for which table."""
    words = leading_words(create_trigger, count=100)
    header = list(takewhile(lambda word: word != "on", words))
    return _EVENTS.intersection(header), "".join(words[len(header) + 1 : len(header) + 2])
