"""The histories of migrations of the component and of a project, which may have been a clone."""

import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from shutil import copy

import pytest
from sqlalchemy import inspect, text

from persistence.engine.database import Database
from persistence.engine.errors import SchemaOutdated, UnsuitableDatabase
from persistence.schema import migrating
from persistence.schema.history import MigrationHistory, is_builtin_migration
from persistence.schema.migrating import apply_migrations, check_migrations_applied
from tests.support.databases import on_empty_sqlite
from tests.support.postgresql import WORKER
from tests.support.project import ROOT

VERSIONS = ROOT / "persistence" / "migrations" / "versions"
(NEWEST,) = MigrationHistory().parents_of("c999")
PACKAGE = "sample_shop"
COMPONENT = """\
from pathlib import Path
AGGREGATES, MIGRATIONS = (), Path(__file__).parent / "migrations"
"""
MIGRATION = """\
from alembic import op
revision, down_revision = {name!r}, {after!r}
def upgrade():
    {does}
"""


def write(folder: Path, name: str, after: str | tuple[str, ...] | None, does: str = "") -> None:
    does = does or f"op.execute('CREATE TABLE made_by_{name} (id INTEGER)')"
    (folder / f"{name}.py").write_text(MIGRATION.format(name=name, after=after, does=does))


@pytest.fixture
def database(empty_database_url: str) -> Iterator[Database]:
    with Database(empty_database_url) as database:
        yield database


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """A project whose migrations stand in the folder that is returned."""
    (folder := tmp_path / PACKAGE / "migrations").mkdir(parents=True)
    (folder.parent / "component.py").write_text(COMPONENT)
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setenv("AGGREGATES", f"{PACKAGE}.component")
    yield folder
    for name in (PACKAGE, f"{PACKAGE}.component"):
        sys.modules.pop(name, None)


def taken(database: Database) -> tuple[set[str], set[str]]:
    """Return what the tables of the component and of the project say."""
    with database.engine.connect() as connection:
        tables = "alembic_version", f"alembic_version_{PACKAGE}"
        both = [{*connection.scalars(text(f"SELECT version_num FROM {t}"))} for t in tables]
    return both[0], both[1]


def made(database: Database) -> set[str]:
    with database.engine.connect() as connection:
        names = inspect(connection).get_table_names()
    return {name for name in names if name.startswith("made_by_")}


def test_both_histories_are_applied_and_each_has_its_table(project, database):
    write(project, "0001_order", None)
    with pytest.raises(SchemaOutdated, match="at nothing"):
        check_migrations_applied(database)
    assert apply_migrations(database) is True
    assert check_migrations_applied(database) is True
    assert taken(database) == ({NEWEST}, {"0001_order"})


def test_only_the_owner_may_write_to_the_version_table_of_a_project(project, postgresql_database):
    write(project, "0001_order", None)
    query = text("SELECT has_table_privilege(:worker, :table, 'INSERT, UPDATE, DELETE')")
    with Database(postgresql_database) as database:
        apply_migrations(database)
        for table, may_write in (
            ("made_by_0001_order", True),
            (f"alembic_version_{PACKAGE}", False),
        ):
            assert database.read(query, {"worker": WORKER, "table": table}) == [(may_write,)]


@on_empty_sqlite
def test_a_project_may_be_behind_alone(project, database):
    apply_migrations(database)
    write(project, "0001_order", None)
    with pytest.raises(SchemaOutdated, match=f"at {NEWEST}"):
        check_migrations_applied(database)


@on_empty_sqlite
def test_a_later_release_of_a_project_is_newer_alone(project, database):
    write(project, "0001_order", None)
    write(project, "0002_colour", "0001_order")
    apply_migrations(database)
    (project / "0002_colour.py").unlink()
    assert check_migrations_applied(database) is False
    assert apply_migrations(database) is False
    assert taken(database) == ({NEWEST}, {"0002_colour"})


@on_empty_sqlite
def test_a_migration_of_a_project_that_fails_is_named(project, database):
    write(project, "0001_order", None, "op.execute('CREATE TABEL x')")
    with pytest.raises(
        UnsuitableDatabase, match=r"The migration 0001_order\.py, line 4, has failed"
    ):
        apply_migrations(database)


@pytest.fixture
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[Database], Path]:
    """Return what has a database used by a clone: by all migrations in the folder."""
    (folder := tmp_path / "clone").mkdir()
    for path in VERSIONS.glob("*.py"):
        if is_builtin_migration(path.stem.partition("_")[0]):
            copy(path, folder)
    write(folder, "0011", "0010")
    write(folder, "0012_colour", "0011")

    def use(database: Database) -> Path:
        with monkeypatch.context() as patch:
            patch.setattr(migrating, "histories", lambda: [MigrationHistory((folder,))])
            apply_migrations(database)
        return folder

    return use


def leave(clone: Path, project: Path) -> None:
    """Move the team's migrations to the project, and leave the component's."""
    for path in clone.glob("*.py"):
        if not is_builtin_migration(path.stem.partition("_")[0]):
            path.rename(project / path.name)


@pytest.mark.parametrize(
    ("empty_database_url", "kept"),
    [("sqlite", "newest"), ("sqlite", "0010"), ("postgresql", "joined")],
    indirect=["empty_database_url"],
)
def test_the_first_migration_after_a_clone_moves_the_team_s_revisions(
    project, clone, tmp_path, database, kept
):
    if kept == "0010":  # it was cloned before the component had others
        for path in (tmp_path / "clone").glob("c*"):
            path.unlink()
    if kept == "joined":
        write(tmp_path / "clone", "0013_joined", ("0012_colour", NEWEST))
    leave(clone(database), project)
    write(project, "0014_size", "0013_joined" if kept == "joined" else "0012_colour")
    before = made(database)
    with pytest.raises(SchemaOutdated):
        check_migrations_applied(database)
    assert apply_migrations(database) is True
    assert check_migrations_applied(database) is True
    assert taken(database) == ({NEWEST}, {"0014_size"})
    assert made(database) == before | {"made_by_0014_size"}
