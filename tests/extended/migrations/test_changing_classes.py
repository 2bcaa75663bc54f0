"""A project with data goes through the changes of how-to/change-a-class.md."""

import re
import shlex
from datetime import UTC, datetime
from shutil import copytree
from uuid import UUID

import pytest
import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.tables import removed
from tests.support import pages
from tests.support.changing_shop import ChangingShop, choose, edit, follow_comment
from tests.support.shop import Shop

pytestmark = pytest.mark.slow
FIRST, SECOND = "id=UUID(int=1)", "id=UUID(int=2)"
SIZE = 'class Size(Enum):\n    SMALL = "small"\n    LARGE = "large"\n'


def address(*parts: str) -> str:
    return "\n    ".join(["@dataclass(frozen=True)\nclass Address:", *parts]) + "\n"


@pytest.fixture(scope="module")
def begun(tmp_path_factory: pytest.TempPathFactory) -> Shop:
    return Shop.begin(tmp_path_factory.mktemp("begun"))


@pytest.fixture
def shop(request, begun, tmp_path, sqlite_database, postgresql_database) -> ChangingShop:
    """The project on both databases, or on the one that a parameter names."""
    urls = {
        "both": (sqlite_database, postgresql_database),
        "sqlite": (sqlite_database,),
        "postgresql": (postgresql_database,),
    }
    return ChangingShop(begun, tmp_path, *urls[getattr(request, "param", "both")])


def in_ci_only_on(kind: str) -> pytest.MarkDecorator:
    """Mark a test of steps that test_migration_steps.py applies to both databases."""
    kinds = [kind, pytest.param("both", marks=pytest.mark.long)]
    return pytest.mark.parametrize("shop", kinds, indirect=True)


def begin(shop: ChangingShop, fields: list[str], *orders: str, classes: str = "") -> None:
    shop.define(*fields, classes=classes)
    if fields:
        shop.write_migration()
    shop.migrate()
    shop.store(*orders)


def write_on_each(shop: ChangingShop):
    """Write the migration on each database, and check that it is the same file."""
    path = shop.write_migration()
    for url in shop.urls[1:]:
        text = path.read_text()
        path.unlink()
        path = shop.write_migration(url)
        assert path.read_text() == text
    return path


def assert_nothing_is_missing(shop: ChangingShop) -> None:
    assert "No migration is needed" in shop.run(shop.urls[0], "shop", "new", "migration", "more")


def write_by_hand(shop: ChangingShop, body: str) -> None:
    newest = max(path.stem for path in shop.migrations.glob("0*.py"))
    name = f"{int(newest[:4]) + 1:04}_by_hand"
    header = "import sqlalchemy as sa\nfrom alembic import op\nfrom persistence import steps\n"
    revisions = f"revision, down_revision = {name!r}, {newest!r}\n"
    (shop.migrations / f"{name}.py").write_text(f"{header}{revisions}{body}")


def example(name: str) -> str:
    return pages.example("how-to/change-a-class.md", name)


def run_example(shop: ChangingShop, name: str) -> None:
    for url in shop.urls:
        for line in example(name).splitlines():
            shop.run(url, *shlex.split(line))


@in_ci_only_on("postgresql")
def test_fields_are_added_renamed_and_converted_as_the_page_shows(shop):
    fields = ["total: Number(12, 2)", "due: str"]
    shop.define(*(f"{field} | None = None" for field in fields))
    shop.write_migration()
    shop.migrate()
    shop.store(f'{FIRST}, total=Decimal("12.50"), due="2026-01-31"')
    for name in ("required field", "rename", "number", "convert"):
        write_by_hand(shop, example(name))
    changed = ["total: Number(14, 4) | None = None", "due: date | None = None", "color: str"]
    shop.define(*changed, *example("new fields").splitlines())
    run_example(shop, "write")
    run_example(shop, "apply")
    shop.expect(
        color=["black"], total=["12.5000"], due=["2026-01-31"], currency=["EUR"], roles=[["reader"]]
    )


def test_old_rows_get_each_kind_of_default(shop):
    begin(shop, [], FIRST, SECOND)
    started = datetime.now(UTC)
    shop.define(
        'roles: tuple[str, ...] = field(default_factory=lambda: ("reader",))',
        'home: Address = Address("50% :x", date(2020, 1, 2))',
        'work: Address | None = field(default_factory=lambda: Address("Brno", date(2020, 1, 2)))',
        'fee: Number(9, 2) = field(default_factory=lambda: Decimal("1.00"))',
        "ratio: float = 0.1",
        'mode: Literal["a", "b"] = "b"',
        'tags: frozenset[str] = frozenset({"y", "x"})',
        "token: UUID = field(default_factory=uuid4)",
        "seen: datetime = field(default_factory=lambda: datetime.now(UTC))",
        "day: date = field(default_factory=date.today)",
        "secret: str = field(default_factory=token_hex)",
        classes=address("city: str", "since: date"),
    )
    migration = write_on_each(shop).read_text()
    assert f"{started:%Y-%m}" not in migration
    shop.migrate()
    for url in shop.urls:
        first, second = shop.orders(url)
        assert (first["roles"], first["fee"]) == (["reader"], "1.00")
        assert (first["ratio"], first["mode"], first["tags"]) == (0.1, "b", ["x", "y"])
        assert first["home"] == {"city": "50% :x", "since": "2020-01-02"}
        assert first["work"] == {"city": "Brno", "since": "2020-01-02"}
        assert first["token"] != second["token"]
        assert first["secret"] != second["secret"]
        assert datetime.fromisoformat(first["seen"]) > started


@pytest.mark.long
def test_an_older_worker_can_insert_rows_without_a_new_id_or_time(shop):
    begin(shop, [], FIRST)
    shop.define(
        "token: UUID = field(default_factory=uuid4)",
        "seen: datetime = field(default_factory=lambda: datetime.now(UTC))",
    )
    shop.write_migration()
    shop.migrate()
    shop.define()
    shop.store(SECOND, "id=UUID(int=3)")
    shop.define("token: UUID", "seen: datetime")
    for url in shop.urls:
        assert len({order["token"] for order in shop.orders(url)}) == 3


@in_ci_only_on("sqlite")
def test_numbers_keep_their_values_and_are_refused_until_they_are_converted(shop):
    fields = ["total: Number(18, 2) = Decimal(1)", "pieces: int = 0", "weight: Number(9, 2) = 0"]
    begin(shop, fields, f'{FIRST}, total=Decimal("12.50"), pieces=12, weight=Decimal(3)')
    shop.define("total: Number(18, 4) = 0", "pieces: Number(18, 4) = 0", "weight: int = 0")
    for url in shop.urls:
        said = shop.refusal(url, "shop", "consume")
        assert all(f"orders.{name} is" in said for name in ("total", "pieces", "weight"))
    write_on_each(shop)
    shop.migrate()
    shop.expect(total=["12.5000"], pieces=["12.0000"], weight=[3])
    assert_nothing_is_missing(shop)


@pytest.mark.long
def test_a_number_that_does_not_fit_its_new_type_stays_as_it_is(shop):
    begin(shop, ["total: Number(18, 2) = 0"], f'{FIRST}, total=Decimal("12.50")')
    shop.define("total: int = 0")
    path = shop.write_migration()
    shop.migration_stops("orders.total cannot be converted")
    path.unlink()
    shop.define("total: Number(18, 2) = 0")
    shop.expect(total=["12.50"])


@pytest.mark.long
def test_a_column_without_recorded_places_is_compared_with_its_migration(shop):
    shop.define("total: Number(18, 2) = 0", "pieces: int = 0")
    path = shop.write_migration()
    unrecorded = 'sa.Numeric(precision=18, scale=2).with_variant(sa.BigInteger(), "sqlite")'
    path.write_text(path.read_text().replace("ExactDecimal(18, 2)", unrecorded))
    shop.migrate()
    shop.store(f'{FIRST}, total=Decimal("12.50"), pieces=12')
    assert_nothing_is_missing(shop)
    shop.run(shop.urls[0], "alembic", "check")
    shop.define("total: int = 0", "pieces: Number(18, 2) = 0")
    said = shop.refusal(shop.urls[0], "orders")
    assert "orders.total is a decimal with 18 digits and 2 places" in said
    assert "orders.pieces is an integer" in said
    shop.define("total: Number(18, 4) = 0", "pieces: Number(18, 2) = 0")
    write_on_each(shop)
    shop.migrate()
    shop.expect(total=["12.5000"], pieces=["12.00"])


@pytest.mark.long
def test_every_program_refuses_places_that_a_newer_release_has_changed_on_sqlite(shop):
    begin(shop, ["total: Number(18, 2) = 0"], f"{FIRST}, total=Decimal(12)")
    shop.define("total: int = 0")
    path = shop.write_migration()
    shop.migrate()
    path.unlink()
    shop.define("total: Number(18, 2) = 0")
    for command in ("consume", "relay", "run", "migrate", "verify", f"show {UUID(int=1)}"):
        assert "orders.total is an integer" in shop.refusal(shop.urls[0], "shop", *command.split())


@in_ci_only_on("sqlite")
def test_another_change_of_type_stops_until_a_person_has_completed_it(shop):
    begin(shop, ['due: str = ""', 'size: str = ""'], f'{FIRST}, due="2026-01-31", size="L"')
    shop.define("due: date | None = None", "size: Size = Size.SMALL", classes=SIZE)
    path = write_on_each(shop)
    shop.migration_stops("The type of orders.due has changed")
    edit(path, "convert=None", "convert=date.fromisoformat")
    edit(path, "import sqlalchemy", "from datetime import date\nimport sqlalchemy")
    shop.migration_stops("The type of orders.size has changed")
    edit(path, "convert=None", 'convert={"L": "large"}.__getitem__')
    shop.migrate()
    shop.expect(due=["2026-01-31"], size=["large"])
    assert_nothing_is_missing(shop)


@pytest.mark.long
def test_a_required_field_stops_until_old_rows_are_given_a_value(shop):
    begin(shop, [], FIRST)
    shop.define("home: Address", classes=address("city: str"))
    path = write_on_each(shop)
    shop.migration_stops("orders.home is required, but 1 row(s) have no value")
    edit(path, r"#     (steps.fill_column.*?)VALUE", r"""\1'{"city":"Brno"}'""")
    shop.migrate()
    shop.expect(home=[{"city": "Brno"}])
    assert_nothing_is_missing(shop)


@pytest.mark.long
@pytest.mark.parametrize("field", ["pieces: int = 1.5", 'fee: Number(9, 2) = Decimal("0.001")'])
def test_a_default_that_cannot_be_stored_is_not_proposed(begun, tmp_path, sqlite_database, field):
    shop = ChangingShop(begun, tmp_path, sqlite_database)
    shop.define(field)
    assert field.partition(":")[0] in shop.refusal(sqlite_database, "shop", "new", "migration", "x")


@in_ci_only_on("postgresql")
def test_a_renamed_field_keeps_its_values_and_a_removed_one_is_dropped(shop):
    begin(shop, ['colour: str = ""', 'note: str = ""'], f'{FIRST}, colour="red", note="kept"')
    shop.define('color: str = ""', 'note: str = ""')
    path = shop.write_migration(shop.urls[-1])
    shop.migration_stops("orders.colour would be dropped with 1 value(s)")
    follow_comment(path)
    assert example("rename") in path.read_text()
    shop.define('color: str = ""')
    write_on_each(shop)
    shop.migrate()
    shop.expect(color=["red"])


@in_ci_only_on("postgresql")
def test_parts_and_enum_members_are_changed_as_the_page_shows(shop):
    fields = ["address: Address | None = None", "size: Size = Size.SMALL"]
    classes = SIZE + '    HUGE = "huge"\n' + address("zip: str", "floor: str", "fax: str")
    order = f'{FIRST}, address=Address("0123", "4", "none"), size=Size.HUGE'
    begin(shop, fields, order, SECOND, classes=classes)
    classes = (
        SIZE + '    TINY = "tiny"\n' + address("postcode: str", "floor: int", 'bell: str = "x"')
    )
    shop.define(*fields, classes=classes)
    path = write_on_each(shop)
    choose(path, 'remove_part("orders", "address", "fax")', '"zip", "postcode"')
    write_by_hand(shop, example("parts"))
    write_by_hand(shop, example("enum"))
    shop.migrate()
    shop.expect(
        address=[{"postcode": "0123", "floor": 4, "bell": "x"}, None], size=["large", "small"]
    )


def test_a_renamed_aggregate_takes_its_rows_and_removed_versions_along(shop):
    begin(shop, [], f'{FIRST}, value="kept"')
    row = {
        "component": "shop",
        "aggregate_type": "order",
        "aggregate_id": UUID(int=9),
        "version": 3,
    }
    for url in shop.urls:
        with Database(url) as database:
            database.write(sa.insert(removed), row)
    edit(shop.folder / "shop/component.py", 'name="order"', 'name="purchase"')
    path = write_on_each(shop)
    shop.migration_stops("The data of orders would be left behind")
    follow_comment(path)
    assert example("rename aggregate") in path.read_text()
    shop.migrate()
    shop.expect(value=["kept"])
    assert_nothing_is_missing(shop)
    for url in shop.urls:
        with Database(url) as database:
            assert database.read(sa.select(removed.c.aggregate_type)) == [("purchase",)]


def batch(*parts: str) -> str:
    return "\n    ".join(["@dataclass(frozen=True)\nclass Batch:", "quantity: int", *parts]) + "\n"


BATCHES = "batches: tuple[Batch, ...] = ()"
SOLD_OUT = f"{FIRST}, batches=(Batch(5, 5),)"
RENAMED = [[{"quantity": 5, "allocated": 5}]]


@in_ci_only_on("postgresql")
def test_a_renamed_part_keeps_its_values_in_both_directions(shop):
    begin(shop, [BATCHES], SOLD_OUT, classes=batch("sold: int = 0"))
    shop.define(BATCHES, classes=batch("allocated: int = 0"))
    for url in shop.urls:
        for command in ("shop migrate", "shop consume", "alembic check"):
            said = shop.refusal(url, *command.split())
            assert "orders.batches.*.allocated, orders.batches.*.sold" in said
    path = write_on_each(shop)
    assert "Stop the older release first" in path.read_text()
    assert example("record") in path.read_text()
    shop.migration_stops("The part *.sold of orders.batches has vanished")
    choose(path, '"*.sold", "*.allocated"')
    assert example("rename part").splitlines()[-1] in path.read_text().splitlines()
    shop.migrate()
    shop.expect(batches=RENAMED)
    assert_nothing_is_missing(shop)

    for url in shop.urls:
        assert "*.allocated" in shop.refusal(url, "alembic", "downgrade", "0002_change")
    choose(path, '"*.allocated", "*.sold"')
    for url in shop.urls:
        shop.run(url, "alembic", "downgrade", "0002_change")
    path.unlink()
    shop.define(BATCHES, classes=batch("sold: int = 0"))
    shop.expect(batches=[[{"quantity": 5, "sold": 5}]])


@pytest.fixture(scope="module")
def sold_out_template(begun, tmp_path_factory) -> ChangingShop:
    folder = tmp_path_factory.mktemp("sold-out")
    shop = ChangingShop(begun, folder, f"sqlite:///{folder / 'shop.db'}")
    begin(shop, [BATCHES], SOLD_OUT, classes=batch("sold: int = 0"))
    return shop


@pytest.fixture
def sold_out(begun, sold_out_template, tmp_path) -> ChangingShop:
    shop = ChangingShop(begun, tmp_path, f"sqlite:///{tmp_path / 'shop.db'}")
    copytree(sold_out_template.folder.parent, tmp_path, dirs_exist_ok=True)
    return shop


def test_a_part_that_is_only_added_or_removed_is_recorded_and_changes_no_row(sold_out):
    for parts in (["sold: int = 0", "late: bool = False"], ["late: bool = False"]):
        sold_out.define(BATCHES, classes=batch(*parts))
        sold_out.migration_stops("parts that no migration records")
        path = sold_out.write_migration()
        sold_out.migrate()
    assert "batches.sold" in sold_out.refusal(sold_out.urls[0], "shop", "verify")
    follow_comment(path)
    sold_out.run(sold_out.urls[0], "alembic", "downgrade", "0003_change")
    sold_out.migrate()
    sold_out.run(sold_out.urls[0], "shop", "verify")


def test_a_part_is_not_lost_when_its_column_is_renamed_too(sold_out):
    sold_out.define("lots: tuple[Batch, ...] = ()", classes=batch("allocated: int = 0"))
    path = sold_out.write_migration()
    choose(path, 'new_column_name="lots"')
    edit(path, r"    op.add_column.*?op.drop_column[^\n]*\n", "")
    sold_out.migration_stops("The part *.sold of orders.lots has vanished")
    choose(path, '"*.sold", "*.allocated"')
    sold_out.migrate()
    sold_out.expect(lots=RENAMED)
    assert_nothing_is_missing(sold_out)


def test_a_part_is_not_lost_when_its_table_was_renamed_by_hand(sold_out):
    write_by_hand(sold_out, example("rename aggregate"))
    edit(sold_out.folder / "shop/component.py", 'name="order"', 'name="purchase"')
    sold_out.migrate()
    sold_out.define(BATCHES, classes=batch("allocated: int = 0"))
    sold_out.migration_stops("purchases.batches.*.sold")
    path = sold_out.write_migration()
    sold_out.migration_stops("The part *.sold of purchases.batches has vanished")
    choose(path, '"*.sold", "*.allocated"')
    sold_out.migrate()
    sold_out.expect(batches=RENAMED)
    assert_nothing_is_missing(sold_out)


@pytest.mark.parametrize("column", ["sold", "allocated"])
def test_a_part_that_moves_to_another_column_stops_the_migration(sold_out, column):
    sold_out.define(BATCHES, f"{column}: int = 0", classes=batch())
    sold_out.write_migration()
    sold_out.migration_stops("The part *.sold of orders.batches has vanished")


def test_a_column_that_becomes_a_part_is_not_dropped_unasked(sold_out):
    sold_out.define(BATCHES, "late: bool = True", classes=batch("sold: int = 0"))
    sold_out.write_migration()
    sold_out.define(BATCHES, classes=batch("sold: int = 0", "late: bool = False"))
    sold_out.write_migration()
    sold_out.migration_stops("orders.late would be dropped with 1 value(s)")


def test_a_dropped_column_takes_its_record_along(sold_out):
    sold_out.define()
    sold_out.migrate()  # The column may be dropped one release later.
    sold_out.write_migration()
    sold_out.define(BATCHES, classes=batch("allocated: int = 0"))
    assert "stop" not in sold_out.write_migration().read_text()
    sold_out.migrate()
    assert_nothing_is_missing(sold_out)


def test_two_branches_that_add_a_part_each_merge_as_they_are(sold_out):
    sold_out.define(BATCHES, classes=batch("sold: int = 0", "late: bool = False"))
    other = sold_out.write_migration()
    other_text = other.read_text().replace("0003_change", "0003_other")
    other.unlink()
    sold_out.define(BATCHES, classes=batch("sold: int = 0", "lost: int = 0"))
    sold_out.write_migration()
    other.with_stem("0003_other").write_text(other_text)
    sold_out.define(BATCHES, classes=batch("sold: int = 0", "late: bool = False", "lost: int = 0"))
    sold_out.migrate()
    assert_nothing_is_missing(sold_out)


def test_durations_and_json_values_are_added_and_converted(shop):
    imports = "from datetime import timedelta\nfrom domain import JsonValue\n"
    begin(shop, ["period: int = 90"], FIRST, classes=imports)
    changed = "period: timedelta = timedelta(0)"
    shop.define(changed, classes=imports)
    for url in shop.urls:
        assert "needs a duration with microseconds" in shop.refusal(url, "orders")
    shop.define(
        changed,
        "grace: timedelta = timedelta(microseconds=-1)",
        "extra: JsonValue = None",
        'labels: dict[str, JsonValue] = field(default_factory=lambda: {"a": [None]})',
        classes=imports,
    )
    path = write_on_each(shop)
    edit(path, "import sqlalchemy", "from datetime import timedelta\nimport sqlalchemy")
    edit(path, "convert=None", "convert=lambda seconds: timedelta(seconds=seconds)")
    shop.migrate()
    shop.expect(
        period=["0:01:30"], grace=["-1 day, 23:59:59.999999"], extra=[None], labels=[{"a": [None]}]
    )
    assert_nothing_is_missing(shop)
    shop.define("period: int = 90")
    assert "period is a duration" in shop.refusal(shop.urls[0], "orders")


@pytest.mark.long
def test_an_aggregate_is_added_and_removed_beside_one_that_has_data(shop):
    begin(shop, [], f'{FIRST}, value="kept"')
    shop.run(shop.urls[0], "shop", "new", "aggregate", "invoice")
    shop.migrate()
    shop.run(shop.urls[1], "shop", "remove", "aggregate", "invoice", "--yes")
    shop.migrate()
    shop.expect(value=["kept"])


@pytest.mark.long
def test_a_project_whose_migrations_need_postgresql_is_compared_there(
    begun, tmp_path, postgresql_database
):
    shop = ChangingShop(begun, tmp_path, postgresql_database)
    write_by_hand(shop, "def upgrade():\n    op.execute('SELECT now()')\n")
    begin(shop, [], FIRST)
    for places in (2, 4):
        shop.define(f'total: Number(18, {places}) = Decimal("12.5")')
        shop.write_migration()
        shop.migrate()
    shop.expect(total=["12.5000"])


@pytest.mark.long
def test_removed_fields_are_dropped_in_the_order_of_their_names(begun, tmp_path, sqlite_database):
    shop = ChangingShop(begun, tmp_path, sqlite_database)
    names = list("abcdefgh")
    shop.define(*(f"{name}: int = 0" for name in names))
    shop.write_migration()
    shop.define()
    assert re.findall(r'drop_column\("orders", "(.)"', shop.write_migration().read_text()) == names
