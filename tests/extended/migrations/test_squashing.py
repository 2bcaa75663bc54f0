"""After migrations are squashed or deleted, `migrate` applies each change or says what to do."""

import re
from contextlib import ExitStack
from itertools import count

import pytest
from sqlalchemy import text

from tests.support import interpreter
from tests.support.changing_shop import ChangingShop, edit
from tests.support.postgresql import as_worker, connect
from tests.support.project import ROOT, environment
from tests.support.shop import Shop
from tests.upgrades.release import PREVIOUS

pytestmark = pytest.mark.slow
COLOUR, SIZE, NOTE = (f"{name}: str | None = None" for name in ("colour", "size", "note"))
ROW = "INSERT INTO orders (id, version) VALUES ('00000000000000000000000000000001', 1)"
DATA_MIGRATION = """from alembic import op
revision, down_revision = {name!r}, {after!r}
def upgrade():
    op.execute("UPDATE orders SET value = 'changed'")
def downgrade():
    pass
"""
START = """
from worker.runtime.health import require_schema
from worker.composition import compose
from worker.settings import read_settings
with compose(read_settings()).database as database:
    require_schema(database)
"""


class Project(ChangingShop):
    def release(self, parent):
        """Return a copy, to which a later version of the project is made."""
        later = Project(Shop(self.folder), parent, *self.urls)
        later._source = self._source
        return later

    def add(self, name, *fields):
        self.define(*fields)
        self.run(self.urls[0], "shop", "new", "migration", name)

    def change_data(self, name, after):
        (self.migrations / f"{name}.py").write_text(DATA_MIGRATION.format(name=name, after=after))

    def squash_by_deleting(self):
        for path in self.migrations.glob("0*.py"):
            path.unlink()
        self.run(self.urls[0], "shop", "new", "migration", "squashed")

    def rename(self, old, new):
        (self.migrations / f"{old}.py").rename(self.migrations / f"{new}.py")
        for path in self.migrations.glob("0*.py"):
            path.write_text(path.read_text().replace(old, new))

    def migrates(self, url):
        return self.run(url, "shop", "migrate")

    def stops(self, url):
        return " ".join(self.refusal(url, "shop", "migrate").split())

    def migrates_and_starts(self, url, component=ROOT):
        (self.folder / "start.py").write_text(START)
        variables = environment(PYTHONPATH=Shop(self.folder).path(component), DATABASE_URL=url)
        variables["AGGREGATES"] = "shop.component"
        for words in (["shop", "migrate"], ["start"]):
            done = interpreter.run(words, variables, self.folder, seconds=60)
            assert done.returncode == 0, done.stdout + done.stderr


@pytest.fixture(scope="module")
def releases(new_shop, tmp_path_factory):
    """By name, the versions of a project. `first` has one migration, and `third` three."""
    folder = tmp_path_factory.mktemp
    first = Project(new_shop, folder("first"), f"sqlite:///{folder('unused')}/unused.db")
    third = first.release(folder("third"))
    third.add("colour", COLOUR)
    third.add("size", COLOUR, SIZE)
    deleted = third.release(folder("deleted"))
    deleted.squash_by_deleting()
    squashed = deleted.release(folder("squashed"))
    squashed.rename("0001_squashed", "0003_size")
    for project in (deleted, squashed):
        project.add("note", COLOUR, SIZE, NOTE)
    deleted.change_data("0003_data", "0002_note")
    squashed.change_data("0005_data", "0004_note")
    return {"first": first, "third": third, "deleted": deleted, "squashed": squashed}


@pytest.fixture(params=["sqlite", pytest.param("postgresql", marks=pytest.mark.long)])
def make_database(request, tmp_path):
    """Return what makes a database, which a release migrates and gives an order."""
    numbers = count()
    with ExitStack() as databases:

        def make(release=None):
            url = f"sqlite:///{tmp_path}/{next(numbers)}.db"
            if request.param == "postgresql":
                server = request.getfixturevalue("postgresql_server")
                url = databases.enter_context(server.database())
            if release:
                release.migrates(url)
                execute(url, ROW)
            return url

        yield make


def execute(url, sql):
    with connect(url) as connection:
        result = connection.execute(text(sql))
        return result.all() if result.returns_rows else None


def assert_has_every_change(url):
    assert execute(url, "SELECT value, colour, size, note FROM orders") == [
        ("changed", None, None, None)
    ]


def test_a_squash_as_the_page_says(releases, make_database):
    first, third, squashed = (releases[name] for name in ("first", "third", "squashed"))
    new, production, behind = make_database(), make_database(third), make_database(first)

    assert "first migrate with the last release before the squash" in squashed.stops(behind)
    third.migrates(behind)

    for url in (new, production, behind):
        assert "up to date" in squashed.migrates(url)
        third.migrates_and_starts(url)
    for url in (production, behind):
        assert_has_every_change(url)


def test_a_squash_by_deleting_the_files(releases, make_database, tmp_path):
    first, third = releases["first"], releases["third"]
    deleted = releases["deleted"].release(tmp_path)
    new, production, behind = make_database(), make_database(third), make_database(first)
    assert "up to date" in deleted.migrates(new)

    assert "first migrate with the last release before the squash" in deleted.stops(behind)
    third.migrates(behind)
    for url in (production, behind):
        said = deleted.stops(url)
        assert "has not had 0001_squashed, 0002_note, which would be skipped" in said
        assert "give the squashed one the id of the last one that it replaces" in said
        assert "stamp" not in said
    deleted.rename("0003_data", "0005_data")
    deleted.rename("0002_note", "0004_note")
    deleted.rename("0001_squashed", "0003_size")

    for url in (production, behind):
        assert "up to date" in deleted.migrates(url)
        assert_has_every_change(url)
        third.migrates_and_starts(url)
    assert "create the database anew if its data may go" in deleted.stops(new)


def test_a_change_of_data_alone_is_not_skipped(releases, make_database, tmp_path):
    production = make_database(releases["third"])
    project = releases["third"].release(tmp_path)
    project.squash_by_deleting()
    project.rename("0001_squashed", "0001_order")
    project.change_data("0002_data", "0001_order")
    assert "has not had 0002_data, which" in project.stops(production)


def test_without_a_memory_a_missing_column_shows_the_squash(releases, make_database):
    production = make_database(releases["third"])
    execute(production, "DELETE FROM remembered_migrations")
    assert "has not had 0002_note, which" in releases["deleted"].stops(production)
    assert execute(production, "SELECT value FROM orders") == [(None,)]


def test_a_deleted_migration_does_not_hide_a_forgotten_one(releases, make_database, tmp_path):
    production = make_database(releases["third"])
    project = releases["third"].release(tmp_path)
    (project.migrations / "0003_size.py").unlink()
    project.define(COLOUR, NOTE)
    assert "no migration makes: orders.note" in project.stops(production)
    project.add("note", COLOUR, NOTE)
    project.migrates_and_starts(production)


@pytest.mark.parametrize(
    ("drop", "name"),
    [("drop_column('orders', 'size')", "orders.size"), ("drop_table('orders')", "orders")],
)
def test_a_rollback_past_a_drop_is_only_warned_of(releases, make_database, tmp_path, drop, name):
    third = releases["third"]
    production = make_database(third)
    later = third.release(tmp_path)
    later.change_data("0004_drop", "0003_size")
    edit(later.migrations / "0004_drop.py", "execute.*", drop)
    later.attempt(production, "shop", "migrate")
    said = third.migrates(production)
    assert f"The database lacks {name}, which a newer release seems to have dropped" in said


def test_a_rollback_past_a_column_of_hand_written_sql(releases, make_database, tmp_path):
    project = releases["third"].release(tmp_path)
    project.define(COLOUR, SIZE, NOTE)
    project.change_data("0004_note", "0003_size")
    project.change_data("0005_drop", "0004_note")
    edit(project.migrations / "0004_note.py", 'UPDATE[^"]*', "ALTER TABLE orders ADD note text")
    edit(project.migrations / "0005_drop.py", "execute.*", "drop_column('orders', 'note')")
    production = make_database()
    project.stops(production)  # after both migrations, since its class has the field
    (project.migrations / "0005_drop.py").unlink()
    assert "The database lacks orders.note" in project.migrates(production)


def test_a_database_that_alembic_migrates_counts_as_newer(releases, make_database):
    production = make_database(releases["first"])
    releases["third"].run(production, "alembic", "upgrade", "heads")
    assert "newer than this program" in releases["first"].migrates(production)


def test_a_user_who_may_not_remember_still_migrates(releases, postgresql_database):
    third = releases["third"]
    third.migrates(postgresql_database)
    execute(postgresql_database, "DELETE FROM remembered_migrations")
    worker = as_worker(postgresql_database)
    user = execute(worker, "SELECT current_user")[0][0]
    execute(postgresql_database, f"REVOKE ALL ON remembered_migrations FROM {user}")
    said = third.migrates(worker)
    assert "may not read and add rows of remembered_migrations" in said
    assert "up to date" in said


def test_the_last_release_migrates_and_starts_after_a_squash(releases, make_database, tmp_path):
    if not PREVIOUS.is_in_history:
        pytest.skip(f"{PREVIOUS.commit} is not in this clone")
    (tmp_path / "old").mkdir()
    component = PREVIOUS.check_out(tmp_path / "old")
    third = releases["third"]
    production = make_database()
    third.migrates_and_starts(production, component)
    execute(production, ROW)

    assert "has not had 0001_squashed, 0002_note" in releases["deleted"].stops(production)
    releases["squashed"].migrates(production)

    assert_has_every_change(production)
    third.migrates_and_starts(production, component)


def insert_before_size(project, name):
    project.change_data(name, "0002_colour")
    edit(
        project.migrations / "0003_size.py",
        'down_revision = "0002_colour"',
        f"down_revision = {name!r}",
    )


@pytest.mark.parametrize("command", ["shop migrate", "alembic upgrade heads"])
def test_a_migration_that_a_merge_has_put_earlier_is_not_skipped(
    releases, make_database, tmp_path, command
):
    production = make_database(releases["first"])
    releases["third"].run(production, *command.split())
    merged = releases["third"].release(tmp_path)
    insert_before_size(merged, "0002_lower")
    for _ in ("at first", "after Alembic has gone on"):
        said = merged.stops(production)
        assert "has had 0003_size, but not 0002_lower" in said
        assert "move it to the end" in said
        (merged.migrations / "0004_more.py").write_text(
            'revision, down_revision = "0004_more", "0003_size"\ndef upgrade(): pass\n'
        )
        merged.run(production, "alembic", "upgrade", "heads")

    (merged.migrations / "0002_lower.py").unlink()
    edit(merged.migrations / "0003_size.py", "0002_lower", "0002_colour")
    merged.change_data("0005_lower", "0004_more")
    merged.migrates(production)
    assert execute(production, "SELECT value FROM orders") == [("changed",)]


def test_a_migration_that_was_applied_by_hand_can_be_recorded(releases, make_database, tmp_path):
    production = make_database(releases["third"])
    merged = releases["third"].release(tmp_path)
    insert_before_size(merged, "0002_lower")
    execute(production, re.search("`(INSERT .*?)`", merged.stops(production))[1])
    assert "up to date" in merged.migrates(production)


def test_a_migration_that_was_undone_or_is_put_first_is_not_skipped(
    releases, make_database, tmp_path
):
    project = releases["first"].release(tmp_path)
    project.change_data("0002_lower", "0001_order")
    production = make_database(project)
    project.run(production, "alembic", "downgrade", "0001_order")
    releases["third"].migrates(production)
    (tmp_path / "merged").mkdir()
    merged = releases["third"].release(tmp_path / "merged")
    insert_before_size(merged, "0002_lower")
    assert "but not 0002_lower" in merged.stops(production)

    merged.change_data("0000_first", None)
    edit(
        merged.migrations / "0001_order.py", "down_revision = None", 'down_revision = "0000_first"'
    )
    assert "but not 0000_first, 0002_lower" in merged.stops(production)


def test_a_column_that_is_created_again_proves_nothing(releases, make_database, tmp_path):
    production = make_database(releases["third"])
    merged = releases["third"].release(tmp_path)
    insert_before_size(merged, "0002_lower")
    steps = "drop_column('orders', 'value'); op.add_column('orders', sa.Column('value', sa.Text))"
    edit(merged.migrations / "0002_lower.py", "execute.*", steps)
    assert "but not 0002_lower" in merged.stops(production)


def test_a_rollback_across_a_squash_of_the_last_migrations(releases, make_database, tmp_path):
    squashed = releases["first"].release(tmp_path)
    squashed.add("both", COLOUR, SIZE)
    squashed.rename("0002_both", "0003_size")
    assert "up to date" in releases["third"].migrates(make_database(squashed))


def test_a_migration_may_be_put_earlier_after_a_downgrade(releases, make_database, tmp_path):
    production = make_database(releases["third"])
    merged = releases["third"].release(tmp_path)
    merged.run(production, "alembic", "downgrade", "0002_colour")
    insert_before_size(merged, "0002_lower")
    merged.run(production, "alembic", "upgrade", "heads")
    assert "up to date" in merged.migrates(production)
    assert execute(production, "SELECT value FROM orders") == [("changed",)]


@pytest.mark.parametrize(
    "step",
    [
        "execute(\"UPDATE orders SET value = 'changed'\")",
        "create_index('ix_value', 'orders', ['value'])",
        "drop_table('remembered_migrations')",
    ],
)
def test_without_a_memory_no_later_migration_is_skipped(releases, make_database, tmp_path, step):
    production = make_database(releases["third"])
    execute(production, "DELETE FROM remembered_migrations")
    project = releases["third"].release(tmp_path)
    project.squash_by_deleting()
    project.change_data("0002_data", "0001_squashed")
    edit(project.migrations / "0002_data.py", "execute.*", step)
    assert "Nothing shows that it has had 0002_data," in project.stops(production)


def test_a_rollback_works_without_a_memory(releases, make_database, tmp_path):
    production = make_database(releases["squashed"])
    execute(production, "DELETE FROM remembered_migrations")
    assert "newer than this program" in releases["third"].migrates(production)

    later = releases["squashed"].release(tmp_path)
    later.change_data("0006_more", "0005_data")
    later.migrates(production)
    execute(production, "DELETE FROM remembered_migrations")
    assert "first run the newer release's `migrate`" in releases["squashed"].stops(production)
    later.migrates(production)
    assert "newer than this program" in releases["squashed"].migrates(production)
