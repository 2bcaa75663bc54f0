"""The next migration: what the tables have and no migration makes, and the file that makes it."""

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import MISSING
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path
from tempfile import NamedTemporaryFile, TemporaryDirectory
from typing import Any, Literal, get_origin
from uuid import UUID

from alembic.autogenerate import produce_migrations, render_python_code
from alembic.autogenerate.api import AutogenContext
from alembic.autogenerate.render import _repr_type
from alembic.operations import ops
from alembic.runtime.migration import MigrationContext
from alembic.script.revision import tuple_rev_as_scalar
from alembic.util import template_to_file
from sqlalchemy import JSON, DefaultClause, MetaData, Table, TypeDecorator, inspect
from sqlalchemy.dialects import postgresql, sqlite

from persistence.aggregates.mapping_checks import mappers
from persistence.columns import Choice, ValueObject, metadata
from persistence.engine import project
from persistence.engine.database import Database
from persistence.engine.errors import MigrationMissing, Unsuitable, driver_errors
from persistence.mapping import Mapping
from persistence.schema.history import MIGRATIONS, check_tables, histories, load_all_tables
from persistence.schema.migrating import apply, check_schema

_Steps = ops.UpgradeOps | ops.DowngradeOps
_BEFORE_A_DROP = """\
# Workers of an older release need what goes, and do not start without it: stop them first, or
    # keep this file back for the next release, as the code that goes with it is content with both.
    """
_CHOOSE = "# Rows that are there, and those of older workers, get server_default: choose it.\n    "
_RENAMES = "# Has a column only got another name? To keep its values, replace both steps by:\n    "
_RENAME = '#     op.alter_column("{}", "{}", new_column_name="{}")\n    '


class Differences:
    """What the tables have and no migration makes; `steps`: such as `add column orders.colour`."""

    def __init__(self, database: Database) -> None:
        """`database`: looked at on PostgreSQL only; SQLite begins with a new file."""
        load_all_tables()
        with _migrated(database) as made:
            with suppress(MigrationMissing):  # that is what we look for
                check_tables(made)
            with driver_errors(), made.engine.connect() as connection:
                context = MigrationContext.configure(connection, opts=comparison())
                draft = produce_migrations(context, metadata)
                self._dialect = connection.dialect
        (self._up,), (self._down,) = draft.upgrade_ops_list, draft.downgrade_ops_list
        self.steps = [_in_words(step) for step in _steps(self._up)]

    def migration(self, text: str) -> dict[str, str]:
        """Return the migration that makes them, by its path."""
        after, defaults, remark = NextMigration(text), _defaults(), ""
        for step in _steps(self._up, ops.AddColumnOp):
            column = step.column
            default = defaults.get(str(column))
            if column.server_default is None and not (column.nullable and default is None):
                step.column = column.table.to_metadata(MetaData()).c[column.name]
                step.column.server_default = _for_old_rows(column.type, default)
                remark = remark or ("" if default is not None else _CHOOSE)
        remarks = self._renames(self._up) + remark, self._renames(self._down)
        return {after.path: after.written(text, self._up, self._down, *remarks)}

    def _renames(self, steps: _Steps) -> str:
        """Return a remark where a column goes and one of its type comes."""

        def kind(step: Any) -> tuple[str, str]:
            return step.table_name, step.to_column().type.compile(self._dialect)

        come, gone = _steps(steps, ops.AddColumnOp), _steps(steps, ops.DropColumnOp)
        pairs = [(old, new.column.name) for old in gone for new in come if kind(old) == kind(new)]
        lines = [_RENAME.format(old.table_name, old.column_name, new) for old, new in pairs]
        return "".join([_RENAMES, *lines] if lines else lines)


@contextmanager
def _migrated(database: Database) -> Iterator[Database]:
    """Give a database that has taken all migrations, and nothing else of this program."""
    if not database.is_postgresql:
        with TemporaryDirectory() as folder, Database(f"sqlite:///{folder}/new.db") as new:
            apply(new)
            yield new
    elif check_schema(database):
        yield database
    else:
        raise Unsuitable(
            "The database has migrations of a later release, with which nothing is compared.",
            "Let DATABASE_URL name another one.",
        )


def comparison() -> dict[str, Any]:
    """Return the settings by which Alembic compares what our own migrations make, and no more."""
    names = {table.name for table in histories()[-1].tables}
    return {
        "target_metadata": metadata,
        "render_item": render_item,
        "include_name": lambda name, kind, _: kind != "table" or name in names,
        "include_object": lambda _, name, kind, *__: kind != "table" or name in names,
    }


def _steps(step: Any, kind: Any = object) -> list[Any]:
    """Return the single steps of this kind that it consists of."""
    if isinstance(step, ops.OpContainer):
        return [single for inner in step.ops for single in _steps(inner, kind)]
    return [step] if isinstance(step, kind) else []


def _in_words(step: Any) -> str:
    words = re.findall(r"[A-Z][a-z]+", type(step).__name__.removesuffix("Op"))
    parts = vars(step)
    name = parts.get("index_name") or parts.get("constraint_name")
    column = parts["column"].name if "column" in parts else parts.get("column_name")
    name = name or ".".join(filter(None, (step.table_name, column)))
    return f"{' '.join(words).lower()} {name}"


def _defaults() -> dict[str, Any]:
    """Return the defaults that classes of DTOs have, by columns such as `orders.currency`."""
    defaults: dict[str, Any] = {}
    for mapping in (aggregate.mapping for aggregate in project.module().AGGREGATES):
        mapping.apply()
        for mapper in mappers(inspect(mapping.dto), set()):
            fields = getattr(mapper.class_, "__dataclass_fields__", {})
            columns = ((a.columns[0], fields.get(a.key)) for a in mapper.column_attrs)
            defaults |= {str(c): f.default for c, f in columns if f and f.default is not MISSING}
    return defaults


def _for_old_rows(kind: Any, default: Any) -> DefaultClause:
    """Return the default, or else a first value, as each database keeps it."""
    if default is None:
        return DefaultClause(_first_value(kind))
    texts = []
    for dialect in (module.dialect() for module in (sqlite, postgresql)):
        bind = kind.dialect_impl(dialect).bind_processor(dialect)
        kept = bind(default) if bind else default
        texts.append(repr(str(int(kept) if kept in (0, 1) else kept)))  # also of True and of 0.00
    is_sqlite, clause = ' if op.get_context().dialect.name == "sqlite" else ', DefaultClause("")
    vars(clause)["in_python"] = is_sqlite.join(dict.fromkeys(texts))
    return clause


def _first_value(kind: Any) -> str:
    """Return a value that the program can read, as the database keeps it."""
    if isinstance(kind, Choice):
        return next(str(member.value) for member in kind.members)
    if isinstance(kind, ValueObject | JSON):
        return "[]" if get_origin(getattr(kind, "kind", None)) in (tuple, list) else "{}"
    first = {
        **dict.fromkeys((int, float, Decimal, bool), "0"),
        datetime: "1970-01-01 00:00:00+00:00",
        date: "1970-01-01",
        UUID: UUID(int=0).hex,
    }
    return first.get(getattr(kind, "impl_instance", kind).python_type, "")


class NextMigration:
    """The migration after the newest one of a team's own. `path`: from the project's folder."""

    def __init__(self, words: str, *, instead_of_newest: bool = False) -> None:
        """`instead_of_newest`: the newest one itself, as it would be written today."""
        history = histories()[-1]
        newest = history.before()
        self.after: Any = tuple_rev_as_scalar(newest)
        self.name = history.next_name(words)
        if instead_of_newest and newest:
            self.after = history.script.get_revision(newest[0]).down_revision
            self.name = history.next_name(words, instead_of=newest[0])
        self.path = str(history.folders[0].relative_to(project.root()) / f"{self.name}.py")

    def creating(self, tables: Sequence[Table]) -> str:
        return self.written(f"Create the table {tables[0]}", *_creation_and_removal(tables))

    def dropping(self, tables: Sequence[Table]) -> str:
        return self.written(f"Drop the table {tables[0]}", *_creation_and_removal(tables)[::-1])

    def written(self, message: str, up: _Steps, down: _Steps, *remarks: str) -> str:
        """Return the text of the migration. `remarks`: what stands before its steps up and down."""
        before_up, before_down = remarks or ("", "")
        upgrades = _python(up)
        if re.search(r"\bdrop_(table|column)\(", upgrades):
            before_up += _BEFORE_A_DROP
        with NamedTemporaryFile() as draft:
            template_to_file(
                MIGRATIONS / "script.py.mako",
                draft.name,
                "utf-8",
                message=message,
                up_revision=self.name,
                down_revision=self.after,
                branch_labels=None,
                depends_on=None,
                imports="from sqlalchemy.dialects import postgresql, sqlite",
                upgrades=before_up + upgrades,
                downgrades=before_down + _python(down),
            )
            return Path(draft.name).read_text()


def _python(operations: _Steps) -> str:
    # What SQLite can only do by making the table anew, for which Alembic has to see all its steps.
    anew = ops.AlterColumnOp, ops.AddConstraintOp, ops.DropConstraintOp
    is_batch = bool(_steps(operations, anew))
    code = render_python_code(operations, render_as_batch=is_batch, render_item=render_item)
    return "\n".join(line for line in code.splitlines() if not line.strip().startswith("#")).strip()


def render_item(kind: str, item: object, autogenerate: AutogenContext) -> str | Literal[False]:
    """Write a type of our own as what it is in the database: a migration outlives our classes."""
    if in_python := getattr(item, "in_python", None):  # a default that depends on the database
        return str(in_python)
    return isinstance(item, TypeDecorator) and _repr_type(item.impl_instance, autogenerate)


def tables_of(mapping: Mapping, files: Iterable[Path]) -> list[Table]:
    """Return the tables of an aggregate and of its files, each behind those it refers to."""
    texts = (path.read_text() for path in files)
    names = {name for text in texts for name in re.findall(r"""\bTable\(\s*["'](\w+)""", text)}
    load_all_tables()
    return [t for t in metadata.sorted_tables if t is mapping.table or t.name in names]


def referring_to(tables: Sequence[Table]) -> list[str]:
    others = (table for table in metadata.sorted_tables if table not in tables)
    return sorted(t.name for t in others if any(k.column.table in tables for k in t.foreign_keys))


def _creation_and_removal(tables: Sequence[Table]) -> tuple[_Steps, _Steps]:
    steps: list[ops.MigrateOperation] = []
    for table in tables:
        indexes = sorted(table.indexes, key=lambda index: str(index.name))
        steps += [ops.CreateTableOp.from_table(table), *map(ops.CreateIndexOp.from_index, indexes)]
    drops = [ops.DropTableOp.from_table(table) for table in reversed(tables)]
    return ops.UpgradeOps(steps), ops.UpgradeOps(drops)
