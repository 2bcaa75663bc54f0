"""`new migration`: what the tables of a project have, and its migrations do not make."""

import subprocess
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any

import pytest
from sqlalchemy import Boolean, Date, Integer, Text, text

from persistence.columns import ExactDecimal, Timestamp
from persistence.engine.database import Database
from tests.support.databases import on_empty_sqlite
from tests.support.shop import ORDER, Shop

pytestmark = pytest.mark.slow
ROW = "INSERT INTO orders (id, version) VALUES ('00000000000000000000000000000001', 1)"


@pytest.fixture(scope="module")
def begun(tmp_path_factory: pytest.TempPathFactory) -> Shop:
    return Shop.begin(tmp_path_factory.mktemp("begun"))


def migrations(shop: Shop) -> dict[str, str]:
    folder = shop.folder / "shop" / "persistence" / "migrations"
    return {path.name: path.read_text() for path in folder.glob("*.py")}


@on_empty_sqlite
def test_a_required_column_joins_a_table_without_rows(begun, empty_database_url, tmp_path):
    shop = begun.copy(tmp_path, DATABASE_URL=empty_database_url)
    shop.run("migrate")
    shop.add("colour: str", before="value: str | None")
    assert "add column orders.colour\n" in shop.run("new", "migration", "a colour", "--dry-run")
    assert [*migrations(shop)] == ["0001_order.py"]
    shop.run("new", "migration", "a colour")
    assert "0002_a_colour" in shop.run("migrate")
    assert "No migration is needed" in shop.run("new", "migration", "more")
    assert len(migrations(shop)) == 2


SIZE = """from datetime import UTC, date, datetime
from decimal import Decimal
from enum import Enum
from typing import Annotated

from domain import Meta

Money = Annotated[Decimal, Meta(digits=9, places=2)]


class Size(Enum):
    SMALL, LARGE = "small", "large"


"""
FIELDS: dict[str, tuple[Any, Any]] = {  # with their columns, and what old rows get
    'currency: str = "50% E\'UR"': (Text(), "50% E'UR"),
    'rate: Money = Decimal("12.5")': (ExactDecimal(9, 2), Decimal("12.50")),
    'free: Money = Decimal("0.00")': (ExactDecimal(9, 2), Decimal(0)),
    "paid: bool = True": (Boolean(), True),
    "pieces: int = 7": (Integer(), 7),
    "size: Size = Size.LARGE": (Text(), "large"),
    "since: date = date(2024, 5, 6)": (Date(), date(2024, 5, 6)),
    "seen: datetime = datetime(2024, 5, 6, tzinfo=UTC)": (
        Timestamp(),
        datetime(2024, 5, 6, tzinfo=UTC),
    ),
    "owner: str | None = None": (Text(), None),
}


def test_old_rows_get_the_defaults_of_the_dto(begun, empty_database_url, tmp_path):
    shop = begun.copy(tmp_path, DATABASE_URL=empty_database_url)
    shop.run("migrate")
    with Database(empty_database_url) as database, database.engine.begin() as connection:
        connection.execute(text(ROW))
    shop.add("\n    ".join(FIELDS))
    module = shop.folder / ORDER
    source = module.read_text()
    module.write_text(source.replace("@dataclass(eq=False)", f"{SIZE}@dataclass(eq=False)", 1))
    shop.run("new", "migration", "more")
    shop.run("migrate")
    kinds = {field.partition(":")[0]: kind for field, (kind, _) in FIELDS.items()}
    with Database(empty_database_url) as database:
        (row,) = database.read(text("SELECT * FROM orders").columns(**kinds))
    assert [getattr(row, name) for name in kinds] == [value for _, value in FIELDS.values()]


@on_empty_sqlite
def test_who_renames_a_column_is_shown_how_its_values_are_kept(begun, empty_database_url, tmp_path):
    shop = begun.copy(tmp_path, DATABASE_URL=empty_database_url)
    shop.run("migrate")
    with Database(empty_database_url) as database, database.engine.begin() as connection:
        connection.execute(text(ROW))
        connection.execute(text("UPDATE orders SET value = 'kept'"))
    source = (shop.folder / ORDER).read_text()
    renamed = source.replace("    value: str | None", "    colour: str | None")
    (shop.folder / ORDER).write_text(renamed.replace("dto.value", "dto.colour"))
    shop.run("new", "migration", "rename")
    path = shop.folder / "shop/persistence/migrations/0002_rename.py"
    made = path.read_text()
    for old, new in (("value", "colour"), ("colour", "value")):  # also on the way back
        line = f'op.alter_column("orders", "{old}", new_column_name="{new}")\n'
        assert f"    #     {line}" in made
        assert "# Case: value was renamed to colour." in made
        made = made.replace(f"#     {line}", line)
    steps = [
        line for line in made.splitlines() if not line.startswith(("    op.add", "    op.drop"))
    ]
    path.write_text("\n".join(steps))
    shop.run("migrate")
    with Database(empty_database_url) as database:
        assert [row.colour for row in database.read(text("SELECT * FROM orders"))] == ["kept"]
    assert "No migration is needed" in shop.run("new", "migration", "more")


def test_a_value_that_somebody_has_to_choose_waits_for_a_look_under_dev(
    begun, sqlite_database, tmp_path
):
    settings = {"DATABASE_URL": sqlite_database}
    shop = begun.copy(tmp_path, **settings)
    shop.run("migrate")
    shop.add("colour: str", before="value: str | None")
    shop.run("new", "migration", "colour")
    dev = Shop(shop.folder, **settings, STARTED_BY_DEV="1")
    with pytest.raises(AssertionError, match=r"0002_colour\.py does more than add, so it waits"):
        dev.run("dev", "--trial")


DROPS = """
revision, down_revision = "0003_drops", "0002_colour"


def upgrade() -> None:
    {}


def downgrade() -> None:
    pass
"""


@on_empty_sqlite
def test_what_may_lose_rows_waits_for_a_look_under_dev(begun, empty_database_url, tmp_path):
    settings = {"DATABASE_URL": empty_database_url}
    shop = begun.copy(tmp_path, **settings)
    dev = Shop(shop.folder, **settings, STARTED_BY_DEV="1")
    assert "(at 0001_order" in dev.run("dev", "--trial")
    shop.add("colour: str | None = None")
    shop.run("new", "migration", "colour")
    assert "(at 0002_colour" in dev.run("dev", "--trial")
    path = shop.folder / "shop/persistence/migrations/0003_drops.py"
    for step in ('drop_column("orders", "value")', 'execute("DELETE FROM orders")'):
        path.write_text("from alembic import op\n" + DROPS.format(f"op.{step}"))
        with pytest.raises(AssertionError, match=r"0003_drops\.py does more than add, so it waits"):
            dev.run("dev", "--trial")
    assert "(at 0003_drops" in shop.run("migrate")
    assert "(at 0003_drops" in dev.run("dev", "--trial")


def test_a_new_database_has_nothing_to_lose(begun, sqlite_database, tmp_path):
    shop = begun.copy(tmp_path, DATABASE_URL=sqlite_database, STARTED_BY_DEV="1")
    path = shop.folder / "shop/persistence/migrations/0002_drops.py"
    text = DROPS.replace("0002_colour", "0001_order").format('op.execute("DELETE FROM orders")')
    path.write_text(f"from alembic import op\n{text}")
    assert "(at 0003_drops" in shop.run("dev", "--trial")


def test_two_branches_that_add_a_migration_each_merge_as_they_are(begun, sqlite_database, tmp_path):
    shop = begun.copy(tmp_path, DATABASE_URL=sqlite_database)

    def git(*words: str) -> None:
        author = "-c", "user.name=author", "-c", "user.email=author@team.test"
        subprocess.run(["git", *author, *words], cwd=shop.folder, check=True, capture_output=True)

    def commit() -> None:
        git("add", "--all")
        git("commit", "--message", "Something more")

    git("init", "--initial-branch", "colour")
    commit()
    git("branch", "size")
    shop.add("colour: str | None = None", before="value: str | None")
    shop.run("new", "migration", "colour")
    commit()
    shop.run("migrate")
    git("checkout", "size")
    shop.add("size: str | None = None")
    shop.run("new", "migration", "size")
    commit()
    shop.run("migrate")  # the same database, as on a machine where somebody looks at both
    git("merge", "colour")
    assert "up to date (at 0002_colour, 0002_size" in shop.run("migrate")
    shop.add("weight: str | None = None")
    shop.run("new", "migration", "weight")
    made = migrations(shop)["0003_weight.py"]
    assert 'down_revision = ("0002_colour", "0002_size")' in made
    assert "up to date (at 0003_weight" in shop.run("migrate")
