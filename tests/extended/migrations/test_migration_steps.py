"""The steps that migrations call, on both databases."""

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta, timezone
from decimal import Decimal
from typing import Any
from uuid import UUID, uuid4

import pytest
import sqlalchemy as sa
from alembic import op
from alembic.migration import MigrationContext
from alembic.operations import Operations

from persistence.columns import ExactDecimal, Timestamp, ValueObject, metadata
from persistence.engine.database import Database
from persistence.schema import steps
from persistence.schema.part_planning import part_choices
from persistence.schema.steps import rows

INTEGER = sa.BigInteger()
MONEY = ExactDecimal(18, 2)
UNRECORDED_MONEY = sa.Numeric(18, 2).with_variant(sa.BigInteger(), "sqlite")
TEXT = steps.TextOf("str")


class Items:
    """A table `items` with a column `value`, in a database of its own."""

    def __init__(self, database: Database) -> None:
        self.database = database

    @contextmanager
    def migration(self) -> Iterator[sa.Connection]:
        with (
            self.database.engine.begin() as connection,
            Operations.context(MigrationContext.configure(connection)),
        ):
            yield connection

    def create(self, column_type: Any, values: list[Any], *more: Any, **options: Any) -> None:
        key = sa.Column("id", sa.Uuid, primary_key=True)
        with self.migration():
            op.create_table("items", key, sa.Column("value", column_type, **options), *more)
        for number, value in enumerate(values):
            self.insert(column_type, id=UUID(int=number), value=value)

    def insert(self, column_type: Any, **row: Any) -> None:
        table = sa.table("items", sa.column("id", sa.Uuid), sa.column("value", column_type))
        self.database.write(sa.insert(table).values(row))

    def values(self, column_type: Any) -> list[Any]:
        query = sa.text("SELECT value FROM items ORDER BY id").columns(value=column_type)
        return [row.value for row in self.database.read(query)]

    def stops(self, step: Callable[[], None]) -> str:
        with pytest.raises(steps.MigrationStopped) as stopped, self.migration():
            step()
        return str(stopped.value)


@pytest.fixture
def items(empty_database_url: str, monkeypatch: pytest.MonkeyPatch) -> Iterator[Items]:
    monkeypatch.setattr(rows, "PAGE_ROWS", 2)
    with Database(empty_database_url, deadline=None) as database:
        yield Items(database)


def numbers(text: str) -> list[Any]:
    return [Decimal(word) if "." in word else int(word) for word in text.split()]


@pytest.mark.parametrize(
    ("old", "new", "values"),
    [
        (ExactDecimal(9, 2), ExactDecimal(18, 4), "12.50 -0.01 9999999.99"),
        (MONEY, ExactDecimal(18, 4), "99999999999999.99 -99999999999999.99"),
        (ExactDecimal(18, 4), ExactDecimal(4, 2), "12.5000 -99.9900"),
        (INTEGER, MONEY, "12 -9999999999999999"),
        (MONEY, INTEGER, "12.00 -9999999999999999.00"),
        (sa.Integer(), INTEGER, "2147483647"),
        (INTEGER, ExactDecimal(18, 18), "0"),
    ],
)
def test_a_number_keeps_its_value_in_another_type_and_back(items, old, new, values):
    expected = [*numbers(values), None]
    items.create(old, expected)
    for source, target in ((old, new), (new, old)):
        with items.migration():
            steps.change_number("items", "value", old=source, new=target)
        assert items.values(target) == expected


@pytest.mark.parametrize(
    ("old", "new", "value"),
    [
        (ExactDecimal(18, 4), MONEY, "1.2345"),
        (MONEY, INTEGER, "-12.50"),
        (MONEY, ExactDecimal(4, 2), "100.00"),
        (MONEY, ExactDecimal(18, 4), "100000000000000.00"),
        (INTEGER, MONEY, "9223372036854775807"),
        (INTEGER, MONEY, "-9223372036854775808"),
        (INTEGER, sa.Integer(), "2147483648"),
    ],
)
def test_a_number_that_would_change_stops_the_migration(items, old, new, value):
    expected = [1, *numbers(value)]
    items.create(old, expected)
    message = items.stops(lambda: steps.change_number("items", "value", old=old, new=new))
    assert message.startswith("items.value cannot be converted: 1 stored value")
    assert items.values(old) == expected


def test_places_that_the_column_does_not_record_are_taken_from_the_step(items):
    items.create(UNRECORDED_MONEY, [])
    items.insert(MONEY, id=uuid4(), value=Decimal("12.50"))
    with items.migration():
        steps.change_number("items", "value", old=MONEY, new=ExactDecimal(18, 4))
    assert items.values(ExactDecimal(18, 4)) == [Decimal("12.5")]


def test_the_default_of_a_number_is_converted_too(items):
    items.create(INTEGER, [], server_default="7", nullable=False)
    with items.migration():
        steps.change_number("items", "value", old=INTEGER, new=MONEY)
    items.insert(MONEY, id=uuid4())
    assert items.values(MONEY) == [Decimal(7)]


def test_a_default_that_would_be_rounded_is_dropped(items):
    default = "12.50" if items.database.is_postgresql else "1250"
    items.create(MONEY, [], server_default=default)
    with items.migration():
        steps.change_number("items", "value", old=MONEY, new=INTEGER)
    items.insert(INTEGER, id=uuid4())
    assert items.values(INTEGER) == [None]


def test_constraints_indexes_and_referring_rows_survive_a_conversion(items):
    check = sa.CheckConstraint("value IS NOT NULL AND value >= 0", name="not_negative")
    note = sa.Column("note", sa.Text, server_default="value, (50%: 'x'")
    items.create(INTEGER, [1, 100], note, check, nullable=False, unique=True, index=False)
    refers = sa.ForeignKey("items.id", ondelete="CASCADE")

    def definitions(connection: sa.Connection) -> list[Any]:
        inspector = sa.inspect(connection)
        return [
            [
                (one["name"], one["nullable"], one["default"])
                for one in inspector.get_columns("items")
            ],
            [one["name"] for one in inspector.get_check_constraints("items")],
            inspector.get_unique_constraints("items"),
            inspector.get_pk_constraint("items"),
            inspector.get_indexes("items"),
            inspector.get_foreign_keys("parts"),
            connection.scalars(sa.text("SELECT item_id FROM parts")).all(),
        ]

    with items.migration() as connection:
        op.create_index("by_note", "items", ["note", "value"])
        op.create_table("parts", sa.Column("item_id", sa.Uuid, refers))
        op.execute("INSERT INTO parts SELECT id FROM items")
        before = definitions(connection)
        steps.change_number("items", "value", old=INTEGER, new=MONEY)
        assert definitions(connection) == before
    assert items.values(MONEY) == [1, 100]


def test_triggers_views_and_expression_indexes_survive_on_sqlite(sqlite_database):
    others = sa.text("SELECT sql FROM sqlite_master WHERE type <> 'table' ORDER BY name")
    with Database(sqlite_database, deadline=None) as database:
        items = Items(database)
        items.create(INTEGER, [1])
        with items.migration() as connection:
            op.execute("CREATE INDEX by_size ON items (abs(value)) WHERE value > 0")
            op.execute("CREATE VIEW every_item AS SELECT * FROM items")
            op.execute(
                "CREATE TRIGGER closed BEFORE INSERT ON items BEGIN SELECT RAISE(FAIL, 'x'); END"
            )
            before = connection.scalars(others).all()
            steps.change_number("items", "value", old=INTEGER, new=MONEY)
            assert connection.scalars(others).all() == before


def test_a_batch_of_alembic_keeps_the_recorded_places_on_sqlite(sqlite_database):
    with Database(sqlite_database, deadline=None) as database:
        items = Items(database)
        items.create(MONEY, [Decimal("12.50")])
        with items.migration(), op.batch_alter_table("items") as batch:
            batch.create_unique_constraint("once", ["value"])
        declared = "SELECT type FROM pragma_table_info('items') WHERE name = 'value'"
        assert database.read(sa.text(declared)) == [("DECIMAL_INT(18,2)",)]


def convert(old: Any, new: Any, function: Any) -> Callable[[], None]:
    return lambda: steps.convert_column("items", "value", old=old, new=new, convert=function)


def test_a_function_converts_each_value(items):
    days = [date(2026, 1, day) for day in range(27, 32)]
    items.create(TEXT, [*map(str, days), None], server_default="never", index=True)
    with items.migration() as connection:
        convert(TEXT, sa.Date(), date.fromisoformat)()
        inspector = sa.inspect(connection)
        assert [column["name"] for column in inspector.get_columns("items")] == ["id", "value"]
        assert [index["name"] for index in inspector.get_indexes("items")] == ["ix_items_value"]
    assert items.values(sa.Date()) == [*days, None]


def test_a_converted_time_keeps_its_instant(items):
    moment = datetime(2026, 1, 31, 12, tzinfo=timezone(timedelta(hours=2)))
    items.create(TEXT, [moment.isoformat()])
    with items.migration():
        convert(TEXT, sa.DateTime(timezone=True), datetime.fromisoformat)()
    assert items.values(Timestamp()) == [moment]


@pytest.mark.parametrize(
    ("new", "function", "said"),
    [
        (sa.Date(), None, "replace `convert=None` by a function"),
        (sa.Date(), date.fromisoformat, "of the row 0000"),
        (INTEGER, float, "takes int, not float"),
        (MONEY, Decimal, "does not fit"),
        (sa.Date(), lambda _: datetime(2026, 1, 31, 12, tzinfo=UTC), "not be stored exactly"),
    ],
)
def test_a_conversion_that_is_missing_or_inexact_stops(items, new, function, said):
    items.create(TEXT, ["1.005"])
    message = items.stops(convert(TEXT, new, function))
    assert "items.value" in message
    assert said in message
    assert items.values(TEXT) == ["1.005"]


def test_a_column_becomes_required_only_when_each_row_has_a_value(items):
    items.create(TEXT, ["red", None, None, None])
    message = items.stops(lambda: steps.set_nullable("items", "value", False))
    assert "items.value is required, but 3 row(s)" in message
    with items.migration() as connection:
        steps.fill_column("items", "value", TEXT, lambda: "black")
        steps.set_nullable("items", "value", False)
        assert not sa.inspect(connection).get_columns("items")[1]["nullable"]
    assert items.values(TEXT) == ["red", "black", "black", "black"]


def test_a_default_of_a_class_that_has_gone_stops_only_where_there_are_rows(items):
    def fill() -> None:
        steps.fill_with_class_default("items", "value", TEXT, nullable=True)

    items.create(TEXT, [])
    with items.migration():
        fill()
    items.insert(TEXT, id=uuid4())
    assert "the class has changed" in items.stops(fill)


@dataclass(frozen=True)
class Address:
    postcode: str
    city: str


def rename_zip(address: dict[str, Any]) -> dict[str, Any]:
    address["postcode"] = address.pop("zip")
    return address


def test_rewritten_json_is_the_text_that_the_class_writes(items):
    stored = [f'{{"zip": "0{number}", "city": "Plze\\u0148"}}' for number in range(5)]
    items.create(TEXT, [*stored, None, '{"zip":"1","city":"Brno","floor":0.1}'])
    column_type = ValueObject(Address)
    table = sa.Table("items", metadata, sa.Column("value", column_type))
    try:
        with items.migration() as connection:
            steps.rewrite_json("items", "value", rename_zip)
    finally:
        metadata.remove(table)
    addresses = [Address(f"0{number}", "Plzeň") for number in range(5)]
    written = [column_type.process_bind_param(one, connection.dialect) for one in addresses]
    assert items.values(TEXT) == [*written, None, '{"city":"Brno","floor":0.1,"postcode":"1"}']


@pytest.mark.parametrize("change", [rename_zip, lambda address: address.clear()])
def test_json_stays_as_it_is_if_the_function_fails_or_returns_nothing(items, change):
    stored = ['{"zip":"1"}', '{"zip":"2"}', "{}"]
    items.create(TEXT, stored)
    assert "items.value of the row" in items.stops(
        lambda: steps.rewrite_json("items", "value", change)
    )
    assert items.values(TEXT) == stored


def test_rows_with_a_key_of_several_columns_are_each_rewritten_once(items):
    keys = sa.Column("id", sa.Uuid), sa.Column("line", sa.Integer)
    lines = [{"id": UUID(int=n // 3), "line": n % 3, "value": f"[{n}]"} for n in range(7)]
    with items.migration():
        primary_key = sa.PrimaryKeyConstraint("id", "line")
        table = op.create_table("items", *keys, sa.Column("value", sa.Text), primary_key)
        op.bulk_insert(table, lines)
        steps.rewrite_json("items", "value", lambda values: [*values, 0])
    assert sorted(items.values(TEXT)) == [f"[{n},0]" for n in range(7)]


def paths_in(value: Any, outer: str = "") -> set[str]:
    if isinstance(value, list):
        return {path for item in value for path in paths_in(item, f"{outer}*.")}
    if not isinstance(value, dict):
        return set()
    nested = (paths_in(part, f"{outer}{name}.") for name, part in value.items())
    return {f"{outer}{name}" for name in value}.union(*nested)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ([{"a": [{"x": 1}]}, {"a": []}], [{"a": [{"y": 1}]}, {"a": []}]),
        ([{"a": {"x": 1}}, {"a": None}], [{"b": {"x": 1}}, {"b": None}]),
        ({"a": [{"x": 1, "k": 2}]}, {"b": [{"y": 1, "k": 2}]}),
        ({"a": {"x": 1}, "c": {"y": 2}}, {"b": {"x": 1}, "d": {"y": 2}}),
        ({"x": 1, "y": 2}, {"a": {"x": 1, "y": 2}}),
        ({"a": {"x": 1, "y": 2}}, {"x": 1, "y": 2}),
        ({"a": {"x": 1, "y": 2}}, {"b": {"x": 1}, "y": 2}),
    ],
    ids=["inner list", "parent", "parent and part", "two", "down", "up", "parent and up"],
)
def test_the_first_offers_for_vanished_parts_keep_the_values_both_ways(items, old, new):
    items.create(sa.Text(), [json.dumps(old), None])
    for source, target in ((old, new), (new, old)):
        with items.migration():
            for part, candidates in part_choices(paths_in(source), paths_in(target)):
                if candidates:
                    steps.rename_part("items", "value", part, candidates[0])
                else:
                    steps.remove_part("items", "value", part)
        stored, missing = items.values(sa.Text())
        assert (json.loads(stored), missing) == (target, None)


def test_a_part_is_renamed_in_the_values_of_a_dictionary_and_not_in_its_keys(items):
    items.create(sa.Text(), ['{"x":{"x":1},"*":{"x":2},"older":{}}'])
    with items.migration():
        steps.rename_part("items", "value", "*.x", "*.y")
    assert items.values(sa.Text()) == ['{"x":{"y":1},"*":{"y":2},"older":{}}']


@pytest.mark.parametrize(
    ("new", "reason"),
    [("y", "another value"), ("a.x", "a is no object"), ("b.*.x", "same collection")],
)
def test_a_part_is_not_moved_where_a_value_would_be_lost(items, new, reason):
    items.create(sa.Text(), ['{"x":1,"y":2,"a":null,"b":[]}'])
    assert reason in items.stops(lambda: steps.rename_part("items", "value", "x", new))


def test_a_part_is_found_on_a_later_page(items):
    items.create(sa.Text(), ["[]", None, '[{"y":1}]', '[{"y":1},{"x":null}]'])
    with items.migration():
        steps.stop_if_part("items", "value", "*.z")
    assert "*.x of items.value" in items.stops(lambda: steps.stop_if_part("items", "value", "*.x"))


def test_a_table_with_a_deferred_foreign_key_can_be_filled_and_altered_repeatedly(items):
    key = sa.ForeignKey("items.id", deferrable=True, initially="DEFERRED")
    items.create(sa.Text(), ['{"a":1}'], sa.Column("parent", sa.Uuid, key))
    items.database.write(sa.text("UPDATE items SET parent = id"))
    with items.migration():
        for name in ("first", "second"):
            op.add_column("items", sa.Column(name, INTEGER))
            steps.fill_column("items", name, INTEGER, lambda: 1)
            steps.set_nullable("items", name, False)
        steps.convert_column("items", "first", old=INTEGER, new=TEXT, convert=str)
        steps.rename_part("items", "value", "a", "b")
        op.drop_column("items", "second")
        # The key is still deferred.
        op.execute(f"UPDATE items SET parent = '{uuid4().hex}'")
        op.execute("UPDATE items SET parent = id")
    assert items.values(sa.Text()) == ['{"b":1}']
