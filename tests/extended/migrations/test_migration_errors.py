"""What the author of a migration is told: it fails, it was changed too late, it has no script."""

import subprocess
from collections.abc import Callable
from io import StringIO
from pathlib import Path

import pytest
from alembic import command
from alembic.config import Config
from alembic.util import CommandError
from sqlalchemy import Column, Table, Uuid, text

from persistence.columns import ExactDecimal, metadata
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase
from persistence.schema import migrating
from persistence.schema.history import MigrationHistory
from persistence.schema.migrating import migrate
from persistence.schema.table_check import check_tables_and_columns_exist
from tests.support.databases import on_empty_sqlite
from tests.support.project import PYTHON, ROOT

FOLDER = ROOT / "persistence" / "migrations"
HEADER = """\
from alembic import op

revision, down_revision = "9001", {after!r}


def upgrade():
"""


@pytest.fixture
def alembic(empty_database_url: str, monkeypatch: pytest.MonkeyPatch) -> Config:
    """Alembic as a person uses it: the settings of pyproject.toml, and DATABASE_URL."""
    monkeypatch.setenv("DATABASE_URL", empty_database_url)
    return Config(
        toml_file=str(ROOT / "pyproject.toml"), stdout=StringIO(), output_buffer=StringIO()
    )


@pytest.fixture
def migration(
    alembic: Config, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Callable[[str], None]:
    """Return what writes a migration that comes after all others; its first line is the 7th."""
    (after,) = MigrationHistory().parents_of()

    def write(line: str) -> None:
        source = f"{HEADER.format(after=after)}    {line}\n"
        (tmp_path / "9001_mine.py").write_text(source)
        alembic.set_main_option("path_separator", "newline")
        alembic.set_main_option("version_locations", f"{FOLDER}/versions\n{tmp_path}")
        folders = FOLDER / "versions", tmp_path
        monkeypatch.setattr(migrating, "histories", lambda: [MigrationHistory(folders)])

    return write


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ('op.execute("UPDTE inbox")', 'rror: .*near "UPDTE"'),
        ('op.execute("ALTER TABLE missing ADD COLUMN x INTEGER")', "missing"),
        ("op.creat_table()", "AttributeError: .*creat_table"),
    ],
)
def test_a_migration_that_fails_is_told_with_its_line_and_its_error(
    migration, line, said, empty_database_url
):
    migration(line)
    with (
        Database(empty_database_url) as database,
        pytest.raises(
            UnsuitableDatabase, match=rf"^The migration 9001_mine\.py, line 7, has failed: .*{said}"
        ) as refusal,
    ):
        migrate(database)
    assert "\n" not in str(refusal.value)


@pytest.fixture
def damaged(alembic: Config, empty_database_url: str) -> Database:
    """A database whose `senders` lack a column, as if 0009 had not made it when it ran."""
    command.upgrade(alembic, "heads")
    with Database(empty_database_url) as database:
        with database.engine.begin() as connection:
            connection.execute(text("ALTER TABLE senders DROP COLUMN commands"))
        yield database


@pytest.fixture
def changed(damaged: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    """The same, as if 0009 were a migration of a project."""
    monkeypatch.setattr("persistence.schema.table_check.is_builtin_migration", lambda _: False)
    return damaged


@on_empty_sqlite
def test_no_downgrade_of_the_components_own_migrations_is_advised(damaged):
    with pytest.raises(UnsuitableDatabase, match=r"lacks senders\.commands, .* from a backup\.$"):
        migrate(damaged)


CHANGED = (
    "0009_operating.py was changed after this database had taken it: it makes senders.commands,"
    " which is not there. `alembic downgrade 0009@0002` drops what it made, with all rows; then run"
    " `python -m worker migrate`. To keep the rows, take the change back, and write another"
    " migration."
)


def test_a_migration_that_was_changed_after_it_ran_is_named_with_the_way_back(alembic, changed):
    with pytest.raises(UnsuitableDatabase) as refusal:
        migrate(changed)
    assert str(refusal.value) == CHANGED
    command.downgrade(alembic, "0009@0002")
    assert migrate(changed) is True


@on_empty_sqlite
def test_who_starts_is_told_the_same(changed):
    with pytest.raises(UnsuitableDatabase) as refusal:
        check_tables_and_columns_exist(changed)
    assert str(refusal.value) == CHANGED


@on_empty_sqlite
def test_no_second_migration_is_written_for_what_a_changed_one_makes(alembic, changed, tmp_path):
    alembic.set_main_option("path_separator", "newline")
    alembic.set_main_option("version_locations", f"{FOLDER}/versions\n{tmp_path}")
    with pytest.raises(CommandError) as refusal:
        command.revision(alembic, "again", autogenerate=True, version_path=str(tmp_path))
    assert str(refusal.value) == CHANGED
    assert list(tmp_path.glob("*.py")) == []


def test_alembic_leaves_an_unchanged_identity_alone(alembic, tmp_path):
    command.upgrade(alembic, "heads")
    alembic.set_main_option("path_separator", "newline")
    alembic.set_main_option("version_locations", f"{FOLDER}/versions\n{tmp_path}")
    command.revision(alembic, "nothing", autogenerate=True, version_path=str(tmp_path))
    (script,) = tmp_path.glob("*.py")
    assert "incoming_commands" not in script.read_text()


@on_empty_sqlite
def test_what_alembic_writes_passes_the_linter(alembic, tmp_path):
    command.upgrade(alembic, "heads")
    alembic.set_main_option("path_separator", "newline")
    alembic.set_main_option("version_locations", f"{FOLDER}/versions\n{tmp_path}")
    columns = Column("id", Uuid, primary_key=True), Column("fee", ExactDecimal(9, 2))
    made = Table("sample_notes", metadata, *columns)
    try:
        command.revision(alembic, "notes", autogenerate=True, version_path=str(tmp_path))
    finally:
        metadata.remove(made)
    settings = ("--no-cache", "--config", str(ROOT / "pyproject.toml"), str(tmp_path))
    linted = [PYTHON, "-m", "ruff", "check", *settings]
    result = subprocess.run(linted, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr


def test_a_script_for_alembic_s_sql_is_whole(alembic):
    command.upgrade(alembic, "0010:heads", sql=True)
    script = alembic.output_buffer.getvalue()
    assert "CREATE TABLE processes" in script
    assert script.rstrip().endswith("COMMIT;")


def test_where_no_script_can_be_whole_none_is_begun(alembic, tmp_path):
    alembic.set_main_option("path_separator", "newline")
    alembic.set_main_option("version_locations", f"{FOLDER}/versions\n{tmp_path}")
    (tmp_path / "0011_read.py").write_text(
        "from alembic import op\nfrom sqlalchemy import text\n\n"
        "revision, down_revision = '0011', '0010'\n\n\n"
        "def upgrade():\n    op.get_bind().execute(text('SELECT 1')).all()\n"
    )
    with pytest.raises(CommandError, match="as 0011_read needs the database itself"):
        command.upgrade(alembic, "heads", sql=True)
    assert alembic.output_buffer.getvalue() == ""
