"""The histories of migrations: which there are, and what a database has and lacks of them."""

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from functools import cached_property
from importlib import import_module
from importlib.util import find_spec
from math import inf
from pathlib import Path
from pkgutil import walk_packages

import sqlalchemy as sa
from alembic.runtime.migration import MigrationContext
from alembic.script import Script, ScriptDirectory
from alembic.script.revision import Revision, RevisionMap, tuple_rev_as_scalar
from alembic.util import to_tuple

from persistence.columns import metadata
from persistence.config import project
from persistence.engine.database import Database
from persistence.engine.errors import MigrationMissing, Unsuitable, driver_errors
from persistence.tables import MACHINERY, dead_letters, inbox, outbox, retries, senders

MIGRATIONS = Path(__file__).parents[1] / "migrations"
# Steps that may change existing rows, such as all SQL but CREATE, or that need a person's decision.
_HARMS = re.compile(
    r"\b(drop_\w+|alter_column|rename_table|get_bind|execute(?!\(\W*CREATE ))\(|: choose it\."
    r"|\bsteps\.(?!fill_with_class_default)[a-z_]+\("
)


@dataclass(frozen=True)
class History:
    """One line of migrations. `folders`: where they are. `of`: the project's package, if it is its.

    In a clone, the component's has those of the team, too.
    """

    folders: tuple[Path, ...] = (MIGRATIONS / "versions",)
    of: str | None = None

    @property
    def version_table(self) -> str:
        return f"alembic_version_{self.of}" if self.of else "alembic_version"

    @property
    def tables(self) -> list[sa.Table]:
        """Return the tables of the program that these migrations make."""
        if not project.migrations():
            return metadata.sorted_tables
        return [t for t in metadata.sorted_tables if (t in MACHINERY) is (self.of is None)]

    @cached_property
    def script(self) -> ScriptDirectory:
        """Return them as Alembic has them.

        A project's follow none of the component's, though in a clone, they did.
        """
        script = ScriptDirectory(str(MIGRATIONS), version_locations=self.folders)
        migrations = [*script._load_revisions()]
        known = {migration.revision for migration in migrations}
        for migration in migrations:
            before = to_tuple(migration.down_revision, default=())
            kept = tuple(name for name in before if name in known or not is_ours(name))
            migration.down_revision = tuple_rev_as_scalar(kept)
        script.revision_map = RevisionMap(lambda: migrations)
        return script

    @cached_property
    def names(self) -> set[str]:
        return {migration.revision for migration in self.script.walk_revisions()}

    @property
    def of_team(self) -> set[str]:
        """Return the names of those that the component does not bring along."""
        return {name for name in self.names if not is_ours(name)}

    def next_name(self, words: str, *, instead_of: str = "") -> str:
        """Return what a team's next migration is called, and its file."""
        number = number_of(instead_of) or max(map(number_of, self.names), default=0) + 1
        name = "_".join([f"{number:04}", *re.findall(r"\w+", words.lower())])
        return name[:32].rstrip("_")  # Alembic's table has room for no more

    def followed_by(self, later: Collection[str]) -> set[str]:
        followed: set[str] = set()
        for migration in self.script.walk_revisions():  # the newest first
            if migration.revision in later or migration.revision in followed:
                followed.update(migration._all_down_revisions)
        return followed

    def before(self, later: str = "") -> tuple[str, ...]:
        """Return what a migration of this name follows: one, or several that none has joined.

        As far as its name tells; without a name, it is the next one of a team's.
        """
        branch, number = self.names - self.of_team, number_of(later) or inf
        if not is_of_the_component(later):
            branch = {n for n in self.names if number_of(n) < number and not is_of_the_component(n)}
        return tuple(sorted(branch - self.followed_by(branch)))

    def taken_by(self, connection: sa.Connection) -> set[str]:
        """Return the newest of them that the database has."""
        return set(self.context(connection).get_current_heads())

    def context(self, connection: sa.Connection) -> MigrationContext:
        return MigrationContext.configure(connection, opts={"version_table": self.version_table})


def histories() -> list[History]:
    """Return the component's and, where there is a project of one's own, the project's."""
    folder = project.migrations()
    return [History(), *([History((folder,), project.package())] if folder else [])]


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


# The first are called 0001 to 0010. Then there are two branches: the component goes on with c013,
# c014, ..., a team with 0011_colour, 0012_size, ...: two who write one at the same time seldom call
# them the same. In a clone, both branches are in one folder, and a team may merge them.


def is_of_the_component(revision: str) -> bool:
    return bool(re.fullmatch(r"c\d{3}", revision))


def is_ours(revision: str) -> bool:
    return bool(re.fullmatch(r"000\d|0010|c\d{3}", revision))


def number_of(revision: str) -> int:
    """Return the number by which a team's migration is called; 0 if it has none."""
    match = re.match(r"(\d{4})(?:_|$)", revision)
    return int(match[1]) if match else 0


def load_all_tables() -> None:
    """Import the aggregates, and every module that defines tables of a project or a clone."""
    project.module()
    package = f"{project.package()}.persistence" if project.migrations() else "persistence"
    folders = import_module(package).__path__ if find_spec(package) else []
    for module in walk_packages(folders, f"{package}."):
        if ".migrations" not in module.name:
            import_module(module.name)


def revisions(database: Database) -> set[str]:
    """Return the newest migrations that the database has."""
    if is_no_file(database):
        return set()
    with driver_errors(), database.engine.connect() as connection:
        return set().union(*(history.taken_by(connection) for history in histories()))


def is_no_file(database: Database) -> bool:
    """Tell whether there is no database to look at; a look would make the file of SQLite."""
    return not database.is_postgresql and not Path(database.url.database or "").exists()


def leftovers(database: Database, tables: Sequence[sa.Table], types: Collection[str]) -> list[str]:
    """Return what is there, in words. `types`: the wire names of commands and events."""
    if is_no_file(database):
        return []
    kept = retries.c.properties
    waiting = (kept[path].as_string().in_(types) for path in ("type", ("headers", "type")))
    questions: list[tuple[sa.Table, str, sa.ColumnElement[bool]]] = [
        *((table, f"rows in {table.name}", sa.literal(True)) for table in tables),
        (outbox, "events that are not published yet", outbox.c.type.in_(types)),
        (retries, "commands that wait to be tried again", sa.or_(*waiting)),
        (dead_letters, "dead letters", dead_letters.c.type.in_(types)),
    ]
    with driver_errors(), database.engine.connect() as connection:
        existing = sa.inspect(connection).get_table_names()
        return [
            words
            for table, words, condition in questions
            if table.name in existing
            and connection.scalar(sa.select(sa.select(table).where(condition).exists()))
        ]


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


def check_tables(database: Database) -> None:
    """Raise `MigrationMissing` if the program has a table or a column that no migration makes.

    `Unsuitable` if one makes it that the database has taken: somebody has changed the file since.
    For a database that has all our migrations. What it has besides, a newer release may need.
    """
    with driver_errors(), database.autocommit_connection() as connection:
        missing = all_missing(connection, metadata.tables.values())
    if not missing:
        return
    made = _made()
    if migration := next((made[name] for name in missing if name in made), None):
        gone = ", ".join(name for name in missing if made.get(name) is migration)
        before, *_ = to_tuple(migration.down_revision, default=("base",))
        raise Unsuitable(
            f"{Path(migration.path).name} was changed after this database had taken it: it makes"
            f" {gone}, which is not there.",
            f"`alembic downgrade {migration.revision}@{before}` drops what it made, with all rows;"
            f" then run `{project.program()} migrate`. To keep the rows, take the change back, and"
            " write another migration.",
        )
    raise MigrationMissing(
        f"The program has tables or columns that no migration makes: {', '.join(missing)}.",
        f'Write one: `{project.program()} new migration "what it does"`.',
    )


def all_missing(connection: sa.Connection, tables: Iterable[sa.Table]) -> list[str]:
    """Return those of the tables, and of their columns, that the database does not have."""
    # Neither asks for a right on the table, and both find what a statement would find.
    names_of_columns = {
        "postgresql": "SELECT attname FROM pg_attribute"
        " WHERE attrelid = to_regclass(:table) AND attnum > 0 AND NOT attisdropped",
        "sqlite": "SELECT name FROM pragma_table_xinfo(:table)",
    }
    dialect, missing = connection.dialect, []
    for table in tables:
        quoted = dialect.identifier_preparer.format_table(table)
        name = quoted if dialect.name == "postgresql" else table.name
        present = set(connection.scalars(sa.text(names_of_columns[dialect.name]), {"table": name}))
        absent = [f"{table.name}.{column.name}" for column in table.c if column.name not in present]
        missing += absent if present else [table.name]
    return missing


def _made() -> dict[str, Script]:
    """Return which migration makes a table or a column, such as `orders.paid`, as it is today."""
    calls = re.compile(
        r"""\b(create_table|batch_alter_table|add_column|Column|drop_column|drop_table)"""
        r"""\(\s*["'](\w+)["'](?:,\s*["'](\w+)["'])?"""
    )
    made: dict[str, Script] = {}
    for migration in (m for h in histories() for m in reversed([*h.script.walk_revisions()])):
        _, _, text = Path(migration.path).read_text().partition("def upgrade(")
        table = ""
        for call, name, column in calls.findall(text.partition("\ndef ")[0]):
            if call == "Column":
                made[f"{table}.{name}"] = migration
            elif call == "drop_column":
                made.pop(f"{name}.{column}" if column else f"{table}.{name}", None)
            elif call == "drop_table":
                made = {n: m for n, m in made.items() if n.partition(".")[0] != name}
            else:
                table = name
                if call == "create_table":
                    made[name] = migration
    return made
