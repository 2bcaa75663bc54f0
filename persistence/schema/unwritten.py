"""Names the constraints, indexes and enum types in which the migrations differ from the tables.

Alembic overlooks checks, primary keys, conditions and the labels of enums. So this compares the SQL
of the migrations with that of `create_all`. Two spellings may mean the same, and a constraint may
be made by hand. So the result is advice for a person, and no step is written from it.
"""

import re
from collections.abc import Callable, Iterator
from copy import deepcopy
from dataclasses import dataclass, field
from functools import partial

import sqlalchemy as sa
from alembic.operations import ops
from alembic.script import Script

from persistence.columns import metadata
from persistence.schema.ddl import Definition, Definitions, Kind, normalize
from persistence.schema.history import all_migrations, is_builtin_migration, upgrade_source
from persistence.schema.offline import record_creation, record_sql
from persistence.schema.other_schemas import other_schemas
from persistence.schema.rendering import render_alembic_operations
from persistence.schema.sample_table import SAMPLE_REVISION, needs_sample_table
from persistence.table_derivation import VERSION_CHECK_NAME
from persistence.tables import WORKER_TABLES

_POSTGRESQL = sa.URL.create("postgresql+psycopg").get_dialect()(paramstyle="named")  # type: ignore[call-arg]  # Each dialect takes it.
_IF_POSTGRESQL = 'if op.get_context().dialect.name == "postgresql":'
_CHOICE_ADVICE = "A column with the type `Choice` needs no migration for its members."
_PARAMETER_COLON_PATTERN = re.compile(r"(?<![:\w\\]):(?=\w)")


@dataclass(frozen=True)
class Unwritten:
    """A difference for which `new migration` writes no step.

    Attributes:
        sentence: What differs.
        lines: The code for a migration's `upgrade` that removes it, if there is any.
        needs_migration: The program may fail or store wrong rows until it is removed.
    """

    sentence: str
    lines: list[str] = field(default_factory=list)
    needs_migration: bool = False


class MigratedDefinitions:
    """The constraints, indexes and enum types that the project's migrations make on PostgreSQL.

    Attributes:
        made: What their SQL defines.
    """

    def __init__(self) -> None:
        self.made = Definitions(other_schemas())
        self._unread_sources: dict[str, str] = {}
        self._repeated_enums: list[Definition] = []
        for migration in filter(_makes_project_tables, all_migrations()):
            self._read(migration.revision, migration.module.upgrade, upgrade_source(migration))

    def _read(self, name: str, upgrade: Callable[[], object], source: str) -> str:
        script = record_sql(upgrade)
        self.made.read(script.sql)
        if script.error or self.made.blocks:
            self._unread_sources[name] = source if script.error else " ".join(self.made.blocks)
            self.made.blocks.clear()
        return script.sql

    def add_draft(self, source: str) -> None:
        """Add the migration that is about to be written."""
        before = deepcopy(self.made)
        upgrade = partial(exec, f"{source}\nupgrade()", {})
        created = Definitions()
        created.read(self._read("the new migration", upgrade, source))
        enums = (each for each in created.all if each.kind is Kind.ENUM)
        self._repeated_enums = [each for each in enums if before.find(Kind.ENUM, "", each.name)]

    def differences(self) -> Iterator[Unwritten]:
        """Yield how they differ from what the project's tables declare."""
        tables = [table for table in metadata.tables.values() if table not in WORKER_TABLES]
        script = record_creation(tables)
        if script.error:
            cause = f"{type(script.error).__name__}: {script.error}"
            yield Unwritten(f"Constraints and indexes were not compared. {cause}")
            return
        declared = Definitions(other_schemas())
        declared.read(script.sql)
        yield from map(_describe_repeated_enum, self._repeated_enums)
        # If a table is created in another way, its constraints are unknown.
        compared = {""} | (declared.tables & self.made.tables)
        for table in sorted(declared.tables - compared):
            yield Unwritten(f"The constraints and indexes of {table} were not compared.")
        wanted = [each for each in declared.all if each.table in compared]
        made = [each for each in self.made.all if each.table in compared]
        for new, old in _pair_up(wanted, made):
            yield from self._compare(new, old)

    def _compare(self, new: Definition | None, old: Definition | None) -> Iterator[Unwritten]:
        if new is None:
            assert old is not None
            yield Unwritten(
                f"The migrations make {_title(old)}, which no table declares. It stays until you"
                " drop it in a migration."
            )
        elif old and old.text == new.text:
            if old.name not in (None, new.name) and not old.has_old_name:
                yield Unwritten(f"In the migrations, {_title(new)} has the name {old.name}.")
        elif migration := self._unread_migration_with(new):
            yield Unwritten(
                f"Compare {_title(new)} yourself: a part of {migration} needs the database, and was"
                " not read."
            )
        elif new.kind is Kind.ENUM:
            yield _describe_enum(new, old)
        else:
            sentence = f"The migrations seem to lack {_title(new)}."
            if old:
                sentence = f"The migrations seem to define {_title(new)} differently: {old.text}."
            # The project has not asked for the check of a derived table, and works without it.
            is_ours = str(new.name).endswith(VERSION_CHECK_NAME)
            yield Unwritten(sentence, _render_replacement(new, old), needs_migration=not is_ours)

    def _unread_migration_with(self, definition: Definition) -> str | None:
        mention = re.compile(rf"\b{re.escape(_unquoted(definition.name or definition.table))}\b")
        sources = self._unread_sources.items()
        return next((name for name, source in sources if mention.search(source)), None)


def _makes_project_tables(migration: Script) -> bool:
    is_component_s = is_builtin_migration(migration.revision)
    return not is_component_s or (migration.revision == SAMPLE_REVISION and needs_sample_table())


def _pair_up(
    wanted: list[Definition], made: list[Definition]
) -> list[tuple[Definition | None, Definition | None]]:
    """Pair each declared definition with its counterpart in the migrations, or with None."""
    pairs: list[tuple[Definition | None, Definition | None]] = []
    wanted = sorted(wanted, key=lambda each: (each.table, each.name or ""))
    made = list(made)
    for identity in (_name_of, _content_of):
        for new in list(wanted):
            old = next((each for each in made if identity(each) == identity(new)), None)
            if old:
                pairs.append((new, old))
                wanted.remove(new)
                made.remove(old)
    return [*pairs, *((new, None) for new in wanted), *((None, old) for old in made)]


def _name_of(definition: Definition) -> object:
    return definition.kind, definition.table, definition.name or definition.text


def _content_of(definition: Definition) -> object:
    if definition.kind is Kind.ENUM:
        return _name_of(definition)  # Columns refer to it by that.
    if definition.text.startswith("primary key"):
        return definition.table  # It has only one.
    return definition.kind, definition.table, definition.text


def _title(definition: Definition) -> str:
    title = f"the {definition.kind.value} {definition.name or definition.text}"
    return f"{title} of {definition.table}" if definition.table else title


def _unquoted(name: str) -> str:
    return name[1:-1].replace('""', '"') if name.startswith('"') else name


def _describe_repeated_enum(enum: Definition) -> Unwritten:
    arguments = f"{', '.join(enum.labels)}, name={_unquoted(enum.name or '')!r}, create_type=False"
    return Unwritten(
        f"The new migration creates {_title(enum)} again, which fails on PostgreSQL. Replace its"
        f" `sa.Enum(...)` by `sa.dialects.postgresql.ENUM({arguments})`. {_CHOICE_ADVICE}",
        needs_migration=True,
    )


def _describe_enum(new: Definition, old: Definition | None) -> Unwritten:
    if old is None:
        sentence = f"The migrations seem to lack {_title(new)}. Create it before its first column."
        create = f"CREATE TYPE {new.name} AS ENUM ({', '.join(new.labels)})"
        lines = _render_for_postgresql(create)
        return Unwritten(f"{sentence} {_CHOICE_ADVICE}", lines, needs_migration=True)
    additions = []
    following = ""
    for label in reversed(new.labels):
        if label not in old.labels:
            additions.append(f"ALTER TYPE {new.name} ADD VALUE {label}{following}")
        following = f" BEFORE {label}"
    sentence = (
        f"In the migrations, {_title(new)} has the labels {', '.join(old.labels)}, and not"
        f" {', '.join(new.labels)}. {_CHOICE_ADVICE}"
    )
    return Unwritten(sentence, _render_for_postgresql(*additions), needs_migration=bool(additions))


def _render_replacement(new: Definition, old: Definition | None) -> list[str]:
    """Return the code that creates a declared constraint or index, after dropping the old one."""
    item = _find_declared(new)
    old_name = _unquoted(old.name) if old and old.name else None
    if item is None or (old and not old_name):
        return []
    table, declared = item
    if isinstance(declared, sa.Index):
        return render_index_replacement(declared) if old else _render_index(declared)
    name = _unquoted(new.name or "")
    if isinstance(declared, sa.CheckConstraint):
        options = {"include_table": False, "literal_binds": True}
        condition = str(declared.sqltext.compile(dialect=_POSTGRESQL, compile_kwargs=options))
        call = f"create_check_constraint({name!r}, {_without_parameters(condition)!r})"
    elif isinstance(declared, sa.PrimaryKeyConstraint):
        call = f"create_primary_key({name!r}, {[str(each.name) for each in declared.columns]!r})"
    else:  # Alembic has compared all that SQLite knows of it.
        add = str(sa.schema.AddConstraint(declared).compile(dialect=_POSTGRESQL))
        quoted_table = _POSTGRESQL.identifier_preparer.format_table(table)
        drops = [f"ALTER TABLE {quoted_table} DROP CONSTRAINT {old.name}"] if old else []
        return _render_for_postgresql(*drops, add)
    calls = [f"drop_constraint({old_name!r})", call] if old else [call]
    return _render_batch(table, calls)


def _find_declared(definition: Definition) -> tuple[sa.Table, sa.Index | sa.Constraint] | None:
    """Return the object behind a definition. One that a listener creates has none."""
    preparer = _POSTGRESQL.identifier_preparer
    for table in metadata.tables.values():
        if normalize(preparer.format_table(table), other_schemas()) != definition.table:
            continue
        items: list[sa.Index | sa.Constraint] = [*table.indexes, *table.constraints]
        items += [each for column in table.columns for each in column.constraints]
        for item in items:
            name = item.name and preparer.format_constraint(item)
            if name and normalize(name) == definition.name:
                return table, item
    return None


def render_index_replacement(index: sa.Index) -> list[str]:
    """Return the code that drops an index, and creates it as it is declared."""
    assert index.table is not None
    drop = f"op.drop_index({str(index.name)!r}{_render_schema(index.table)}, if_exists=True)"
    return [drop, *_render_index(index)]


def _render_index(index: sa.Index, if_not_exists: bool | None = None) -> list[str]:
    create = ops.CreateIndexOp.from_index(index)
    create.if_not_exists = if_not_exists
    return render_alembic_operations(ops.UpgradeOps([create]))


def _render_batch(table: sa.Table, calls: list[str]) -> list[str]:
    lines = [f"with op.batch_alter_table({table.name!r}{_render_schema(table)}) as batch_op:"]
    lines += [f"    batch_op.{call}" for call in calls]
    # On SQLite, a batch loses the indexes on expressions.
    for index in sorted(table.indexes, key=lambda index: str(index.name)):
        if any(not isinstance(part, sa.Column) for part in index.expressions):
            lines += _render_index(index, if_not_exists=True)
    return lines


def _render_schema(table: sa.Table) -> str:
    return f", schema={table.schema!r}" if table.schema else ""


def _render_for_postgresql(*statements: str) -> list[str]:
    calls = [f"    op.execute({_without_parameters(each)!r})" for each in statements]
    return [_IF_POSTGRESQL, *calls] if calls else []


def _without_parameters(sql: str) -> str:
    return _PARAMETER_COLON_PATTERN.sub(r"\\:", sql)
