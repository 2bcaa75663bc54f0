"""Names the constraints, indexes and enum types in which the migrations differ from the tables.

Alembic overlooks checks, primary keys, conditions and the labels of enums. So this compares the SQL
of the migrations with that of `create_all`. Two spellings may mean the same, and a constraint may
be made by hand. So the result is advice for a person, and no step is written from it.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

import sqlalchemy as sa
from alembic.operations import ops
from alembic.script import Script
from sqlalchemy.schema import conv

from persistence.columns import metadata
from persistence.schema.ddl import Definition, Definitions, Kind, normalize, unquote
from persistence.schema.history import all_migrations, is_builtin_migration
from persistence.schema.offline import OfflineScript, record_creation, record_sql
from persistence.schema.other_schemas import other_schemas
from persistence.schema.rendering import compile_condition, escape_colons, render_alembic_operations
from persistence.schema.sample_table import SAMPLE_REVISION, needs_sample_table
from persistence.table_derivation import VERSION_CHECK_NAME
from persistence.tables import WORKER_TABLES

_POSTGRESQL = sa.URL.create("postgresql+psycopg").get_dialect()(paramstyle="named")  # type: ignore[call-arg]  # Each dialect takes it.
_IF_POSTGRESQL = 'if op.get_context().dialect.name == "postgresql":'
_CHOICE_ADVICE = "A column with the type `Choice` needs no migration for its members."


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
        self._partly_read: dict[str, str] = {}  # the source of such migrations, by their names
        self._repeated_enums: list[Definition] = []
        for migration in filter(_makes_project_tables, all_migrations()):
            script = record_sql(migration.module.upgrade)
            self._read(migration.revision, script, Path(migration.path).read_text())

    def _read(self, name: str, script: OfflineScript, source: str) -> None:
        block_count = len(self.made.blocks)
        self.made.read(script.sql)
        if script.error or len(self.made.blocks) > block_count:
            self._partly_read[name] = source

    def add_draft(self, source: str) -> None:
        """Add the migration that is about to be written."""
        script = record_sql(partial(exec, f"{source}\nupgrade()", {}))
        created = Definitions()
        created.read(script.sql)
        enums = (each for each in created.all if each.kind is Kind.ENUM)
        self._repeated_enums = [each for each in enums if self.made.find(Kind.ENUM, "", each.name)]
        self._read("the new migration", script, source)

    def differences(self) -> Iterator[Unwritten]:
        """Yield each difference between the migrations and the project's tables."""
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
        uncompared = declared.tables - self.made.tables
        for table in sorted(uncompared):
            yield Unwritten(f"The constraints and indexes of {table} were not compared.")
        wanted = [each for each in declared.all if each.table not in uncompared]
        made = [each for each in self.made.all if each.table in ("", *declared.tables)]
        pairs, undeclared = _pair_up(wanted, made)
        for new, old in pairs:
            if old is None or old.text != new.text:
                yield self._with_doubts(_describe_change(new, old), new, old)
            elif old.name not in (None, new.name) and not old.has_old_name:
                yield Unwritten(f"In the migrations, {_title(new)} has the name {old.name}.")
        for old in undeclared:
            yield Unwritten(
                f"The migrations make {_title(old)}, which no table declares. It stays until you"
                " drop it in a migration."
            )

    def _with_doubts(self, change: Unwritten, new: Definition, old: Definition | None) -> Unwritten:
        """Point to the migrations that may make a change in a part that was not read."""
        subject = unquote(new.table.rpartition(".")[2] or str(new.name))
        names = [name for name, source in self._partly_read.items() if subject in source]
        if not names:
            return change
        doubt = f"Check that first: a part of {', '.join(names)} could not be read."
        is_needed = change.needs_migration and old is not None
        return Unwritten(f"{change.sentence} {doubt}", change.lines, is_needed)


def _makes_project_tables(migration: Script) -> bool:
    is_component_s = is_builtin_migration(migration.revision)
    return not is_component_s or (migration.revision == SAMPLE_REVISION and needs_sample_table())


def _pair_up(
    wanted: list[Definition], made: list[Definition]
) -> tuple[list[tuple[Definition, Definition | None]], list[Definition]]:
    """Pair each declared definition with its counterpart, and return the remaining ones too."""
    counterparts: dict[Definition, Definition] = {}
    remaining = list(made)
    for is_match in (_has_same_name, _has_same_content, _has_name_without_prefix):
        for new in wanted:
            alike = (each for each in remaining if (each.kind, each.table) == (new.kind, new.table))
            old = next((each for each in alike if is_match(new, each)), None)
            if old and new not in counterparts:
                counterparts[new] = old
                remaining.remove(old)
    ordered = sorted(wanted, key=lambda each: (each.table, each.name or ""))
    return [(new, counterparts.get(new)) for new in ordered], remaining


def _has_same_name(new: Definition, old: Definition) -> bool:
    return new.name is not None and new.name == old.name


def _has_same_content(new: Definition, old: Definition) -> bool:
    if new.kind is Kind.ENUM:
        return False  # Columns refer to it by its name.
    are_primary_keys = all(each.text.startswith("primary key") for each in (new, old))
    return are_primary_keys or new.text == old.text


def _has_name_without_prefix(new: Definition, old: Definition) -> bool:
    """Tell whether a migration has named a check without the naming convention."""
    return new.name == f"ck_{new.table}_{old.name}"


def _title(definition: Definition) -> str:
    title = f"the {definition.kind.value} {definition.name or definition.text}"
    return f"{title} of {definition.table}" if definition.table else title


def _quote(name: str | None) -> str:
    return _POSTGRESQL.identifier_preparer.quote(unquote(name or ""))


def _describe_change(new: Definition, old: Definition | None) -> Unwritten:
    if new.kind is Kind.ENUM:
        return _describe_enum(new, old)
    sentence = f"The migrations seem to lack {_title(new)}."
    if old:
        sentence = f"The migrations seem to define {_title(new)} differently: {old.text}."
    lines = _render_replacement(new, old)
    if any("batch_op" in line for line in lines):
        sentence += " On SQLite, a batch loses the table's triggers, collations and AUTOINCREMENT."
    # The project has not asked for the check of a derived table, and works without it.
    is_ours = str(new.name).endswith(VERSION_CHECK_NAME)
    return Unwritten(sentence, lines, needs_migration=not is_ours)


def _describe_repeated_enum(enum: Definition) -> Unwritten:
    arguments = f"{', '.join(enum.labels)}, name={unquote(enum.name or '')!r}, create_type=False"
    return Unwritten(
        f"The new migration creates {_title(enum)} again, which fails on PostgreSQL. Replace its"
        f" `sa.Enum(...)` by `sa.dialects.postgresql.ENUM({arguments})`. {_CHOICE_ADVICE}",
        needs_migration=True,
    )


def _describe_enum(new: Definition, old: Definition | None) -> Unwritten:
    if old is None:
        sentence = f"The migrations seem to lack {_title(new)}. Create it before its first column."
        create = f"CREATE TYPE {_quote(new.name)} AS ENUM ({', '.join(new.labels)})"
        lines = _render_for_postgresql(create)
        return Unwritten(f"{sentence} {_CHOICE_ADVICE}", lines, needs_migration=True)
    additions = []
    following = ""
    for label in reversed(new.labels):
        if label not in old.labels:
            additions.append(f"ALTER TYPE {_quote(new.name)} ADD VALUE {label}{following}")
        following = f" BEFORE {label}"
    sentence = (
        f"In the migrations, {_title(new)} has the labels {', '.join(old.labels)}, and not"
        f" {', '.join(new.labels)}. {_CHOICE_ADVICE}"
    )
    return Unwritten(sentence, _render_for_postgresql(*additions), needs_migration=bool(additions))


def _render_replacement(new: Definition, old: Definition | None) -> list[str]:
    """Return the code that creates a declared constraint or index, after dropping the old one."""
    item = _find_declared(new)
    if item is None or (old and not old.name):
        return []
    table, declared = item
    if isinstance(declared, sa.Index):
        return render_index_replacement(declared) if old else _render_index(declared)
    # Only PostgreSQL shortens a long name. `op.f` keeps the naming convention from adding to it.
    full_name = declared.name if isinstance(declared.name, conv) else unquote(str(new.name))
    name = f"op.f({str(full_name)!r})"
    if isinstance(declared, sa.CheckConstraint):
        condition = compile_condition(declared.sqltext, "postgresql")
        call = f"create_check_constraint({name}, {condition!r})"
    elif isinstance(declared, sa.PrimaryKeyConstraint):
        call = f"create_primary_key({name}, {[str(each.name) for each in declared.columns]!r})"
    else:  # Alembic has compared all that SQLite knows of it.
        add = str(sa.schema.AddConstraint(declared).compile(dialect=_POSTGRESQL))
        quoted_table = _POSTGRESQL.identifier_preparer.format_table(table)
        drops = [f"ALTER TABLE {quoted_table} DROP CONSTRAINT {_quote(old.name)}"] if old else []
        return _render_for_postgresql(*drops, add)
    if old is None:
        return _render_batch(table, [call])
    old_name = name if old.name == new.name else f"op.f({unquote(str(old.name))!r})"
    return _render_batch(table, [f"drop_constraint({old_name})", call])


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
    drop = f"op.drop_index(op.f({str(index.name)!r}){_render_schema(index.table)}, if_exists=True)"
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
    calls = [f"    op.execute({escape_colons(each)!r})" for each in statements]
    return [_IF_POSTGRESQL, *calls] if calls else []
