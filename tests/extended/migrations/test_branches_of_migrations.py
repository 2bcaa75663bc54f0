"""Migrations of the component and of a team, side by side: nobody numbers anew, nobody waits."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from alembic import command
from alembic.config import Config
from sqlalchemy import Column, Integer, Table, inspect, text

from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import SchemaOutdated
from persistence.schema import migrating
from persistence.schema.history import MigrationHistory, import_all_table_modules
from persistence.schema.migrating import check_migrations_applied, migrate
from tests.support.project import ROOT
from worker.runtime.project import load_aggregates_module

load_aggregates_module()
import_all_table_modules()
VERSIONS = ROOT / "persistence" / "migrations" / "versions"
KNOWN = MigrationHistory()
(TEAM,), (COMPONENT,) = KNOWN.parents_of(), KNOWN.parents_of("c999")
# Whatever migrations there are, these come later. 9003 joins the branches, as `alembic merge` does.
AFTER = {
    "9001": TEAM,
    "9002": "9001",
    "9002_colour": "9001",  # of two people, at the same time
    "9002_size": "9001",
    "c901": COMPONENT,
    "c902": "c901",
    "9003": ("9002", "c901"),
    "123456789012": "9001",
    "c12345678901": "123456789012",
}

Release = Callable[[str], Config]


@pytest.fixture
def release(tmp_path: Path, sqlite_database: str, monkeypatch: pytest.MonkeyPatch) -> Release:
    """Return what makes Alembic's settings for a release that has these migrations besides."""
    monkeypatch.setenv("DATABASE_URL", sqlite_database)

    def make(names: str) -> Config:
        folder = tmp_path / names
        folder.mkdir()
        for name in names.split():
            (folder / f"{name}.py").write_text(
                f"from alembic import op\nrevision, down_revision = {name!r}, {AFTER[name]!r}\n"
                f"def upgrade():\n    op.execute('CREATE TABLE made_by_{name} (id INTEGER)')\n"
            )
        config = Config(toml_file=str(ROOT / "pyproject.toml"))
        config.set_main_option("path_separator", "newline")
        config.set_main_option("version_locations", f"{VERSIONS}\n{folder}")
        return config

    return make


@pytest.fixture
def database(sqlite_database: str) -> Iterator[Database]:
    with Database(sqlite_database) as database:
        yield database


def run_as(config: Config, monkeypatch: pytest.MonkeyPatch) -> None:
    """Let this program have the migrations of a release."""
    folders = tuple(map(Path, config.get_version_locations_list()))
    monkeypatch.setattr(migrating, "histories", lambda: [MigrationHistory(folders)])


def is_at(database: Database) -> set[str]:
    with database.engine.connect() as connection:
        return set(connection.scalars(text("SELECT version_num FROM alembic_version")))


@pytest.mark.parametrize(
    ("there", "ours"),
    [
        ("9001 c901 c902", "9001 c901"),
        ("9001 9002 c901", "9001 c901"),
        ("9001 9002 c901 c902", "9001 c901"),
        ("9001 9002 c901 9003", "9001 9002 c901"),
        ("9001 c901", "9001"),
        ("9001 c901", "c901"),
    ],
)
@pytest.mark.usefixtures("migrated_sqlite_url")
def test_a_release_works_on_what_a_later_one_has_migrated(
    release, database, monkeypatch, there, ours
):
    command.upgrade(release(there), "heads")
    before = is_at(database)
    run_as(release(ours), monkeypatch)
    assert check_migrations_applied(database) is False
    assert migrate(database) is False
    assert is_at(database) == before


@pytest.mark.parametrize(
    ("there", "ours", "then"),
    [
        ("9001 9002 c901", "9001 c901 c902", {"9002", "c902"}),
        ("9001 c901 c902", "9001 9002 c901", {"9002", "c902"}),
        ("c901 c902", "9001 c901", {"9001", "c902"}),
        ("9001 9002_colour", "9001 9002_size", {"9002_colour", "9002_size", COMPONENT}),
        ("9001 9002 9002_colour c901", "9001 9002 c901 9003", {"9002_colour", "9003"}),
    ],
)
@pytest.mark.usefixtures("migrated_sqlite_url")
def test_a_database_that_is_newer_on_one_branch_is_migrated_on_the_other(
    release, database, monkeypatch, there, ours, then
):
    command.upgrade(release(there), "heads")
    run_as(release(ours), monkeypatch)
    with pytest.raises(SchemaOutdated):
        check_migrations_applied(database)
    assert migrate(database) is False
    assert check_migrations_applied(database) is False
    assert is_at(database) == then
    with database.engine.connect() as connection:
        made = set(inspect(connection).get_table_names())
    assert {f"made_by_{name}" for name in (there + " " + ours).split()} <= made


def test_a_later_migration_of_a_team_does_not_hide_that_one_of_the_component_is_missing(
    release, database, monkeypatch
):
    """It could have joined the branches; so it counts what the program needs and does not find."""
    command.upgrade(release("9001 9002"), "9002")
    run_as(release("9001 c901"), monkeypatch)
    needed = Table("made_by_c901", metadata, Column("id", Integer))
    try:
        with pytest.raises(SchemaOutdated):
            check_migrations_applied(database)
        migrate(database)
        assert check_migrations_applied(database) is False
    finally:
        metadata.remove(needed)
    assert "c901" in is_at(database)


@pytest.mark.parametrize(
    ("there", "asked", "number", "after"),
    [
        ("9001 c901", {}, "9002_more", "9001"),
        ("9001 c901", {"autogenerate": True}, "9002_more", "9001"),
        ("9001 c901", {"head": None}, "9002_more", "9001"),  # as the command line has it
        ("9001 c901", {"rev_id": "c902"}, "c902", "c901"),
        ("9001", {"rev_id": "c901"}, "c901", COMPONENT),
        ("c901", {}, KNOWN.next_name("more"), TEAM),
        ("9001 c901", {"rev_id": "mine"}, "mine", "9001"),
        ("9001 c901", {"head": "c901"}, "9002_more", "c901"),
        ("9001 c901 123456789012 c12345678901", {}, "9002_more", "c12345678901"),
        ("9001 9002 c901 123456789012", {}, "9003_more", ("123456789012", "9002")),
        ("9001 9002 c901 9003 c902", {}, "9004_more", "9003"),
        ("9001 9002_colour 9002_size", {}, "9003_more", ("9002_colour", "9002_size")),
    ],
)
@pytest.mark.usefixtures("migrated_sqlite_url")
def test_a_new_migration_follows_its_own_branch(release, there, asked, number, after):
    config = release(there)
    command.upgrade(config, "heads")
    folder = config.get_main_option("version_locations").split("\n")[1]
    script = command.revision(config, "More", version_path=folder, **asked)
    assert (script.revision, script.down_revision) == (number, after)
    command.upgrade(config, "heads")
