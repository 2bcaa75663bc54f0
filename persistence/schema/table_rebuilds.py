"""Keeps all parts of a table that Alembic's `batch_alter_table` rebuilds on SQLite.

Alembic creates a new table from the reflection of the old one, copies the rows, drops the old
table, renames the new one, and creates its indexes. This module follows those statements.
"""

import logging
import re
from collections.abc import Iterator
from contextlib import contextmanager
from enum import Enum, auto
from typing import Any

import sqlalchemy as sa

from persistence.engine.own_schema import worker_table_names
from persistence.schema.attachments import Attachments
from persistence.schema.sqlite_sql import (
    TOKEN_PATTERN,
    TableSql,
    column_names,
    escape_colons,
    leading_words,
    normalize,
    operands_in,
    unquote,
)
from persistence.schema.steps.rows import MigrationStopped

_SELECT_REPLACED = sa.text("""
    SELECT name FROM sqlite_master
    WHERE type = 'table' AND substr('_alembic_tmp_' || name, 1, 50) = :new COLLATE NOCASE
""")
_MOVE_COUNTER = sa.text("UPDATE sqlite_sequence SET name = :new WHERE name = :old")

_log = logging.getLogger(__name__)


class _Phase(Enum):
    IDLE = auto()
    COPYING = auto()  # until the new table gets the name of the old one
    INDEXING = auto()  # until a statement that creates no index


class RebuildKeeper:
    """Watches the migrations on a connection. It does nothing on PostgreSQL.

    Args:
        connection: The connection of the migrations.
        is_new: The database had no tables before these migrations. What cannot be kept then stops
            none of them, because they must still build what other databases have.
    """

    def __init__(self, connection: sa.Connection, *, is_new: bool) -> None:
        self._connection = connection
        self._is_new = is_new
        self._attachments = Attachments(connection)
        self._losses: list[str] = []
        self._reflected: set[str] = set()
        self._phase = _Phase.IDLE

    @contextmanager
    def watching(self) -> Iterator[None]:
        """Follow the statements of a block, which calls `finish` after each migration."""
        if self._connection.dialect.name != "sqlite":
            yield
            return
        with (
            _listening(sa.Table, "column_reflect", self._complete_column),
            _listening(self._connection, "before_execute", self._adapt_statement, retval=True),
            _listening(self._connection, "before_cursor_execute", self._follow_statement),
        ):
            yield

    def finish(self, **_step: object) -> None:
        """Restore the remaining indexes and triggers at the end of a migration.

        Raises:
            MigrationStopped: Something cannot be kept.
        """
        self._end_rebuild()
        losses = ", and ".join(self._losses + self._attachments.finish())
        self._losses.clear()
        if losses and not self._is_new:
            raise MigrationStopped(
                f"On SQLite, it would lose {losses}. Drop an index or a trigger first, and create"
                " it afterwards if you need it. For a clause of a table, give `batch_alter_table`"
                " the whole table in `copy_from`"
            )
        if losses and self._connection.engine.url.database:
            _log.warning("A migration has lost %s.", losses)

    def _complete_column(self, inspector: sa.Inspector, table: sa.Table, column: Any) -> None:
        if inspector.bind is not self._connection or table.name in worker_table_names:
            return
        self._reflected.add(table.name)
        sql = TableSql(self._connection, table.name)
        if column["name"] in sql.collations:
            column["type"].collation = sql.collations[column["name"]]
        if column["name"] in sql.formulas:
            column["computed"]["sqltext"] = escape_colons(sql.formulas[column["name"]])
        if column["default"]:
            column["default"] = escape_colons(column["default"])

    def _adapt_statement(
        self, _connection: object, statement: Any, *values: Any
    ) -> tuple[Any, ...]:
        if isinstance(statement, sa.schema.CreateTable):
            self._begin_rebuild(statement.element)
        elif self._phase is _Phase.COPYING and isinstance(statement, sa.Insert):
            self._keep_counter(statement.table.name)
            statement = _without_generated_columns(statement)
        return statement, *values[:2]

    def _follow_statement(self, _connection: object, _cursor: object, sql: str, *_: object) -> None:
        action = leading_words(sql)[:2]
        if self._phase is _Phase.COPYING:
            if action == ["alter", "table"]:
                self._phase = _Phase.INDEXING
            return
        if action != ["create", "index"]:
            self._end_rebuild()
        self._attachments.give_way(sql)

    def _begin_rebuild(self, new: sa.Table) -> None:
        """Complete a table that is to replace another, and note the old indexes and triggers."""
        old = self._connection.scalar(_SELECT_REPLACED, {"new": new.name})
        if old is None or old in worker_table_names:
            return
        # A column keeps its key when a batch renames it.
        dropped_columns = column_names(self._connection, old) - {
            each.key.lower() for each in new.columns
        }
        if old in self._reflected:  # Else the migration has given the whole table.
            self._complete_table(old, new, dropped_columns)
        self._reflected.clear()
        self._attachments.note(old, dropped_columns)
        # Otherwise the rename fails if a view or another table's trigger names the old table.
        self._connection.exec_driver_sql("PRAGMA legacy_alter_table = ON")
        self._phase = _Phase.COPYING

    def _end_rebuild(self) -> None:
        if self._phase is _Phase.INDEXING:
            self._phase = _Phase.IDLE
            self._connection.exec_driver_sql("PRAGMA legacy_alter_table = OFF")
            self._attachments.restore()

    def _complete_table(self, old: str, new: sa.Table, dropped_columns: set[str]) -> None:
        sql = TableSql(self._connection, old)
        if sql.has_autoincrement:
            new.dialect_options["sqlite"]["autoincrement"] = True
        new_sql = str(sa.schema.CreateTable(new).compile(self._connection))
        for clause, column in sql.unreflected_clauses:
            if clause not in new_sql and column.lower() not in dropped_columns:
                self._losses.append(f"a clause `{clause}` of {old}")
        checks = [each for each in new.constraints if isinstance(each, sa.CheckConstraint)]
        conditions = {normalize(getattr(each.sqltext, "text", "")): each for each in checks}
        new_names = {column.key.lower(): column.name for column in new.columns}
        for name, condition in sql.checks:
            kept = conditions.get(normalize(condition))
            if kept is not None:
                kept.sqltext = sa.text(escape_colons(condition))
            elif name is None and dropped_columns.isdisjoint(operands_in(condition)):
                renamed = _rename_columns(condition, new_names)
                new.append_constraint(sa.CheckConstraint(escape_colons(renamed)))

    def _keep_counter(self, new: str) -> None:
        if TableSql(self._connection, new).has_autoincrement:
            old = self._connection.scalar(_SELECT_REPLACED, {"new": new})
            self._connection.execute(_MOVE_COUNTER, {"new": new, "old": old})


@contextmanager
def _listening(target: Any, event: str, listener: Any, **options: bool) -> Iterator[None]:
    sa.event.listen(target, event, listener, **options)
    try:
        yield
    finally:
        sa.event.remove(target, event, listener)


def _without_generated_columns(copy: Any) -> sa.Insert:
    """Leave the columns out of a batch's `INSERT ... SELECT` that SQLite computes itself."""
    sources = zip(copy._select_names, copy.select.selected_columns, strict=True)
    stored = {name: source for name, source in sources if copy.table.c[name].computed is None}
    return sa.insert(copy.table).inline().from_select(list(stored), sa.select(*stored.values()))


def _rename_columns(sql: str, new_names: dict[str, str]) -> str:
    def rename(token: re.Match[str]) -> str:
        old = unquote(token[0]).lower()
        new = new_names.get(old, old)
        is_other = token[0].startswith("'") or sql[token.end() :].lstrip().startswith("(")
        return token[0] if is_other or new.lower() == old else f'"{new}"'

    return TOKEN_PATTERN.sub(rename, sql)
