"""Keeps what Alembic's `batch_alter_table` would lose when it rebuilds a table on SQLite.

Alembic creates a new table from the reflection of the old one, copies the rows, drops the old
table, and renames the new one. This module follows those statements.
"""

import logging
import re
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import islice
from typing import Any, NamedTuple

import sqlalchemy as sa
from alembic.ddl.base import RenameTable

from persistence.engine.own_schema import worker_table_names
from persistence.schema.sqlite_sql import (
    TOKEN_PATTERN,
    TableSql,
    escape_colons,
    normalize,
    split,
    unquote,
)
from persistence.schema.steps.rows import MigrationStopped

# A later migration may create again what a batch used to lose. So a restored index or trigger has
# this mark in its SQL, and gives way to one of the same name.
_MARK = "/* restored after a batch */"
_OPTIONAL_WORDS = ("unique", "if", "not", "exists")

# Reflection skips an index on an expression, and overlooks the order and the collation of a column.
_SELECT_UNREFLECTED = sa.text("""
    SELECT type, name, sql FROM sqlite_master AS own
    WHERE tbl_name = :table COLLATE NOCASE AND sql IS NOT NULL AND (type = 'trigger' OR EXISTS (
        SELECT 1 FROM pragma_index_xinfo(own.name)
        WHERE own.type = 'index' AND key AND (cid = -2 OR "desc" OR own.sql LIKE '%collate%')
    ))
""")
_SELECT_SQL = sa.text(
    "SELECT sql FROM sqlite_master WHERE type = :type AND name = :name COLLATE NOCASE"
)
_SELECT_COLUMNS = sa.text("SELECT lower(name) FROM pragma_table_xinfo(:table)")
_SELECT_KEYS = sa.text("SELECT name FROM pragma_index_info(:name) ORDER BY seqno")
_SELECT_REPLACED = sa.text("""
    SELECT name FROM sqlite_master
    WHERE type = 'table' AND substr('_alembic_tmp_' || name, 1, 50) = :new COLLATE NOCASE
""")
_MOVE_COUNTER = sa.text("UPDATE sqlite_sequence SET name = :new WHERE name = :old")

_log = logging.getLogger(__name__)


class _Attachment(NamedTuple):
    """An index or a trigger of a rebuilt table.

    Attributes:
        table: The name of that table.
        sql: The statement that creates it.
        columns: The table's columns that this statement names.
        keys: The columns of an index, with None for each expression.
    """

    table: str
    sql: str
    columns: set[str]
    keys: list[str | None]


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
        self._attachments: dict[tuple[str, str], _Attachment] = {}  # by type and name
        self._losses: list[str] = []
        self._reflected: set[str] = set()
        self._rebuild: tuple[str, sa.Table] | None = None  # the old table's name, and the new one

    @contextmanager
    def watching(self) -> Iterator[None]:
        """Follow the statements of a block, which calls `restore` after each migration."""
        if self._connection.dialect.name != "sqlite":
            yield
            return
        with (
            _listening(sa.Table, "column_reflect", self._complete_column),
            _listening(self._connection, "before_execute", self._follow_rebuild, retval=True),
            _listening(self._connection, "before_cursor_execute", self._follow_statement),
        ):
            yield

    def restore(self, **_step: object) -> None:
        """Create the indexes and triggers again that the batches of a migration have dropped.

        Raises:
            MigrationStopped: Something cannot be kept.
        """
        for (type_, name), attachment in list(self._attachments.items()):
            if not self._is_settled(type_, name, attachment):
                self._create_again(type_, name, attachment)
        losses = ", and ".join(self._losses)
        self._attachments.clear()
        self._losses.clear()
        if losses and not self._is_new:
            raise MigrationStopped(
                f"On SQLite, `batch_alter_table` would lose {losses}. Drop an index or a trigger"
                " before the batch, and create it afterwards. For a clause of the table, give the"
                " batch the whole table in `copy_from`"
            )
        if losses and self._connection.engine.url.database:
            _log.warning("A migration's `batch_alter_table` has lost %s.", losses)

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

    def _follow_rebuild(self, _connection: object, statement: Any, *values: Any) -> tuple[Any, ...]:
        if isinstance(statement, sa.schema.CreateTable):
            self._rebuild = self._begin_rebuild(statement.element)
        elif self._rebuild and isinstance(statement, sa.Insert):
            statement = _without_generated_columns(statement)
            self._note_what_is_dropped(*self._rebuild)
        elif isinstance(statement, RenameTable):
            self._rebuild = None
        return statement, *values[:2]

    def _begin_rebuild(self, new: sa.Table) -> tuple[str, sa.Table] | None:
        """If a table is to replace another, complete it, and return the other's name with it."""
        old = self._connection.scalar(_SELECT_REPLACED, {"new": new.name})
        if old is None or old in worker_table_names:
            return None
        if old in self._reflected:  # Else the migration has given the whole table.
            self._complete_table(old, new)
        self._reflected.clear()
        return old, new

    def _complete_table(self, old: str, new: sa.Table) -> None:
        sql = TableSql(self._connection, old)
        if "autoincrement" in sql.keywords:
            new.dialect_options["sqlite"]["autoincrement"] = True
        if "conflict" in sql.keywords and "ON CONFLICT" not in self._compile(new):
            self._losses.append(f"the `ON CONFLICT` of {old}")
        checks = [each for each in new.constraints if isinstance(each, sa.CheckConstraint)]
        conditions = {normalize(getattr(each.sqltext, "text", "")): each for each in checks}
        new_names = {column.key.lower(): column.name for column in new.columns}
        dropped = self._columns_of(old) - new_names.keys()
        for name, condition in sql.checks:
            kept = conditions.get(normalize(condition))
            if kept is not None:
                kept.sqltext = sa.text(escape_colons(condition))
            elif name is None and dropped.isdisjoint(_words(condition)):
                renamed = _rename_columns(condition, new_names)
                new.append_constraint(sa.CheckConstraint(escape_colons(renamed)))

    def _note_what_is_dropped(self, old: str, new: sa.Table) -> None:
        if "autoincrement" in TableSql(self._connection, new.name).keywords:
            self._connection.execute(_MOVE_COUNTER, {"new": new.name, "old": old})
        columns = self._columns_of(old)
        dropped = columns - {column.key.lower() for column in new.columns}
        for type_, name, sql in self._connection.execute(_SELECT_UNREFLECTED, {"table": old}).all():
            attachment = _Attachment(old, sql, columns & _words(sql), self._keys_of(type_, name))
            # PostgreSQL, too, drops an index with its column.
            if type_ == "trigger" or dropped.isdisjoint(attachment.columns):
                self._attachments.setdefault((type_, name.lower()), attachment)

    def _follow_statement(self, _connection: object, _cursor: object, sql: str, *_: object) -> None:
        """Let a migration's own statements on an index or a trigger prevail."""
        words = (unquote(piece).lower() for piece in islice(split(sql), 7))
        match [word for word in words if word not in _OPTIONAL_WORDS]:
            case ["drop", "index" | "trigger" as type_, name, *_]:
                self._attachments.pop((type_, name), None)
            case ["drop", "table", name, *_] if self._rebuild is None:
                kept = self._attachments.items()
                self._attachments = {key: each for key, each in kept if each.table.lower() != name}
            case ["create", "index" | "trigger" as type_, name, *_]:
                if _MARK in (self._sql_of(type_, name) or ""):
                    self._drop(type_, name)

    def _is_settled(self, type_: str, name: str, old: _Attachment) -> bool:
        """Tell whether the migration has dropped or replaced it on purpose."""
        exists = self._sql_of(type_, name) is not None
        if type_ == "trigger" or None in old.keys:
            return exists
        # Alembic has created this index again, but only with the names of its columns.
        has_other_columns = self._keys_of(type_, name) != old.keys
        return not exists or (has_other_columns and old.columns <= self._columns_of(old.table))

    def _create_again(self, type_: str, name: str, old: _Attachment) -> None:
        if missing := old.columns - self._columns_of(old.table):
            self._losses.append(f"the {type_} {name}, which names {old.table}.{min(missing)}")
            return
        self._drop(type_, name)
        on = next(each for each in TOKEN_PATTERN.finditer(old.sql) if each[0].lower() == "on")
        mark = "" if _MARK in old.sql else f"{_MARK} "
        self._connection.exec_driver_sql(old.sql[: on.start()] + mark + old.sql[on.start() :])

    def _drop(self, type_: str, name: str) -> None:
        quoted = self._connection.dialect.identifier_preparer.quote_identifier(name)
        self._connection.exec_driver_sql(f"DROP {type_} IF EXISTS {quoted}")

    def _compile(self, table: sa.Table) -> str:
        return str(sa.schema.CreateTable(table).compile(self._connection))

    def _sql_of(self, type_: str, name: str) -> str | None:
        sql: str | None = self._connection.scalar(_SELECT_SQL, {"type": type_, "name": name})
        return sql

    def _columns_of(self, table: str) -> set[str]:
        return set(self._connection.scalars(_SELECT_COLUMNS, {"table": table}))

    def _keys_of(self, type_: str, name: str) -> list[str | None]:
        return (
            list(self._connection.scalars(_SELECT_KEYS, {"name": name})) if type_ == "index" else []
        )


@contextmanager
def _listening(target: Any, event: str, listener: Any, **options: bool) -> Iterator[None]:
    sa.event.listen(target, event, listener, **options)
    try:
        yield
    finally:
        sa.event.remove(target, event, listener)


def _without_generated_columns(copy: sa.Insert) -> sa.Insert:
    """Leave the columns out of a batch's `INSERT ... SELECT` that SQLite computes itself."""
    select: Any = copy.select
    sources = zip(copy._select_names or (), select.selected_columns, strict=True)
    stored = {name: source for name, source in sources if copy.table.c[name].computed is None}
    return sa.insert(copy.table).inline().from_select(list(stored), sa.select(*stored.values()))


def _words(sql: str) -> set[str]:
    return {unquote(token).lower() for token in TOKEN_PATTERN.findall(sql) if token[0] != "'"}


def _rename_columns(sql: str, new_names: dict[str, str]) -> str:
    def rename(token: re.Match[str]) -> str:
        old = unquote(token[0]).lower()
        new = new_names.get(old, old)
        return token[0] if new.lower() == old or token[0].startswith("'") else f'"{new}"'

    return TOKEN_PATTERN.sub(rename, sql)
