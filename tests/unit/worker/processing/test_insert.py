"""`UnitOfWork.insert` writes in bulk, and yet as if each row had been inserted at once."""

from contextlib import suppress
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from uuid import UUID

import pytest
import sqlalchemy as sa
from sqlalchemy import (
    Column,
    Integer,
    MetaData,
    Table,
    TypeDecorator,
    column,
    exc,
    func,
    select,
    text,
)

from persistence import ExactDecimal, Timestamp, ValueObject
from persistence.engine.bulk import MIN_ROWS_FOR_COPY
from tests.support.databases import on_both, on_postgresql, sqlite_by_default
from tests.support.own_sql import (
    Item,
    Note,
    OwnSqlHarness,
    Receipt,
    Refused,
    Script,
    count,
    items,
    notes,
    receipts,
    refuse,
    steps,
    tills,
)

__all__ = ["sqlite_by_default"]

KINDS = pytest.mark.parametrize("kind", ["till", "safe"])


@pytest.fixture
def harness(database):
    return OwnSqlHarness(database)


def inserts(table=receipts, **values):
    return lambda unit: unit.insert(table, values)


def in_savepoint(*functions):
    def run(unit):
        with suppress(Refused, exc.IntegrityError), unit.session.begin_nested():
            steps(*functions)(unit)

    return run


@on_both
@pytest.mark.parametrize(("kind", "size"), [("till", MIN_ROWS_FOR_COPY + 1), ("safe", 5)])
def test_rows_of_two_tables_take_one_statement_each_and_may_refer_to_new_aggregates(
    harness, kind, size
):
    def script(number):
        receipt = inserts(id=number, **{f"{kind}_id": number})
        item = inserts(items, id=number, receipt_id=number)
        return Script(steps(receipt, item), kind=kind, id=number)

    assert harness.apply(*map(script, range(size))) == size * ["applied"]
    assert harness.column(items.c.receipt_id) == list(range(size))
    assert harness.count_statements("INSERT INTO own_receipts") == 1
    assert harness.count_statements("INSERT INTO own_items") == 1


@on_both
def test_types_and_defaults_apply_and_a_later_change_of_the_values_does_not(harness):
    def write(unit):
        content = {"tags": ["a"]}
        for _ in range(2):
            unit.insert(Note, {"content": content})
            content["tags"].append("b")
        unit.insert(Note, {"writer": "ann"})
        unit.insert(notes, {})
        unit.insert(notes, {})

    harness.apply(Script(write))
    assert harness.tables()["own_notes"] == [
        ({"tags": ["a"]}, "nobody", "till"),
        ({"tags": ["a", "b"]}, "nobody", "till"),
        (None, "ann", "till"),
        (None, "nobody", "till"),
        (None, "nobody", "till"),
    ]


@pytest.mark.parametrize(
    ("function", "reason"),
    [
        (inserts(id=1, amout=2), "own_receipts has no column for 'amout'"),
        (inserts(id=func.abs(1)), "'id' is an SQL expression"),
        (inserts("own_receipts", id=1), "takes a Table or a mapped class, not a str"),
    ],
)
def test_a_wrong_call_fails_its_command_and_names_the_cause(harness, function, reason):
    assert harness.apply(Script(function), Script()) == ["failed", "applied"]
    assert reason in harness.failure()


def test_rows_are_undone_in_memory_also_after_a_read_has_written_earlier_ones(harness):
    statuses = harness.apply(
        Script(inserts(id=1, till_id=1)),
        Script(steps(count(receipts), inserts(id=2), count(items), refuse)),
        Script(inserts(id=3), is_unchanged=True),
        Script(count(receipts)),
    )
    assert statuses == ["applied", "rejected", "failed", "applied"]
    assert (harness.column(receipts.c.id), harness.column(tills.c.total)) == ([1], [3])
    assert harness.runs == 4


@on_both
def test_rows_that_a_read_has_written_are_undone_with_their_command(harness):
    harness.apply(Script(inserts(id=1)), Script(steps(inserts(id=2), count(receipts), refuse)))
    assert harness.column(receipts.c.id) == [1]


@pytest.mark.parametrize(
    "read",
    [
        count(receipts),
        lambda unit: len(unit.session.query(Receipt).all()),
        lambda unit: unit.session.scalar(text("SELECT count(*) FROM own_receipts")),
        lambda unit: unit.session.scalar(select(select(func.count(Receipt.id)).scalar_subquery())),
        lambda unit: unit.session.connection().scalar(select(func.count(receipts.c.id))),
    ],
)
def test_sql_sees_the_rows_of_earlier_commands_and_its_own(harness, read):
    harness.apply(Script(inserts(id=1)), Script(steps(inserts(id=2), read), id=2))
    assert harness.column(tills.c.total) == [1, 3]


def test_a_read_of_other_tables_keeps_the_rows_together(harness):
    harness.apply(*(Script(steps(inserts(id=number), count(items))) for number in range(3)))
    assert harness.count_statements("INSERT INTO own_receipts") == 1


@on_both
@pytest.mark.parametrize("next_step", [lambda unit: None, in_savepoint(count(items))])
def test_a_refused_row_fails_its_own_command_and_not_the_one_that_has_written_it(
    harness, next_step
):
    statuses = harness.apply(
        Script(inserts(id=1)), Script(inserts(id=2, amount=-1)), Script(next_step)
    )
    assert (statuses, harness.column(receipts.c.id)) == (["applied", "failed", "applied"], [1])


@on_both
def test_a_command_that_catches_the_error_of_its_refused_row_fails(harness):
    script = Script(steps(inserts(id=1, amount=-1), in_savepoint(count(items))))
    assert harness.apply(script) == ["failed"]


@on_both
@pytest.mark.parametrize("table", [items, receipts])
def test_a_row_cannot_refer_to_that_of_a_later_command(harness, table):
    column = "receipt_id" if table is items else "corrects_id"
    statuses = harness.apply(
        Script(inserts(id=1, corrects_id=None)),
        Script(inserts(table, id=2, **{column: 3})),
        Script(inserts(id=3, corrects_id=None)),
    )
    assert statuses == ["applied", "failed", "applied"]


@KINDS
@pytest.mark.parametrize("failing", [refuse, steps(count(receipts), refuse), inserts(id=1)])
def test_a_rollback_drops_the_rows_of_its_savepoint_and_keeps_a_new_aggregate(
    harness, kind, failing
):
    nested = in_savepoint(inserts(id=2, **{f"{kind}_id": 1}), failing)
    script = Script(listener=steps(inserts(id=1), nested, inserts(id=3)), kind=kind)
    assert harness.apply(script) == ["applied"]
    assert harness.column(receipts.c.id) == [1, 3]
    assert len(harness.tables()[f"own_{kind}s"]) == 1


@on_postgresql
def test_a_savepoint_of_the_connection_keeps_a_new_aggregate_too(harness):
    def roll_back(unit):
        savepoint = unit.session.connection().begin_nested()
        steps(inserts(id=1, till_id=1), count(receipts), inserts(id=2))(unit)
        savepoint.rollback()

    assert harness.apply(Script(listener=roll_back)) == ["applied"]
    assert (harness.column(receipts.c.id), harness.column(tills.c.id)) == ([], [1])


@on_postgresql
@KINDS
def test_rows_and_objects_may_refer_to_each_other(harness, kind):
    def write(unit):
        unit.insert(receipts, {"id": 1, f"{kind}_id": 1})
        unit.session.add(Item(id=1, receipt_id=1))
        unit.session.add(Receipt(id=2))
        unit.insert(items, {"id": 2, "receipt_id": 2})

    assert harness.apply(Script(listener=write, kind=kind)) == ["applied"]
    assert harness.column(items.c.receipt_id) == [1, 2]


def create_table(harness, *columns):
    table = Table("further", MetaData(), Column("id", Integer, primary_key=True), *columns)
    table.create(harness.database.engine)
    return table


@on_both
def test_a_default_that_reads_the_table_sees_each_earlier_row(harness):
    last = select(func.max(column("number"))).select_from(text("further")).scalar_subquery()
    table = create_table(harness, Column("number", Integer, default=func.coalesce(last, 0) + 1))
    harness.apply(*(Script(inserts(table, id=number)) for number in range(3)))
    assert harness.column(table.c.number) == [1, 2, 3]


@on_both
def test_rows_keep_their_order_for_a_key_that_only_the_database_knows(harness):
    lines = Table(items.name, MetaData(), Column("id", Integer), Column("receipt_id", Integer))
    harness.apply(Script(inserts(id=1)))
    functions = (
        inserts(lines, id=1, receipt_id=1),
        inserts(id=2),
        inserts(lines, id=2, receipt_id=2),
    )
    assert harness.apply(Script(steps(*functions))) == ["applied"]


@on_both
def test_a_column_type_that_exits_fails_only_the_command_of_its_row(harness):
    class Exiting(TypeDecorator):
        impl = Integer
        cache_ok = True

        def process_bind_param(self, value, dialect):
            raise SystemExit

    table = create_table(harness, Column("value", Exiting))
    statuses = harness.apply(Script(inserts(table, id=1, value=1)), Script(count(table)))
    assert statuses == ["failed", "applied"]


MOMENT = datetime(2026, 1, 1, 1, tzinfo=timezone(timedelta(hours=5)))


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_a_value_is_stored_in_bulk_as_it_is_by_a_statement_of_its_own(harness):
    cases = [
        (sa.Text, ['a"\\é', None, 7, True]),
        (sa.Integer, [7, 1.5]),
        (sa.Numeric(5, 2), [Decimal("1.25"), float("nan")]),
        (sa.Numeric(asdecimal=False), [float("inf")]),
        (sa.Date, [date(2026, 1, 1), MOMENT]),
        (sa.DateTime, [MOMENT]),
        (sa.DateTime(timezone=True), [MOMENT]),
        (sa.Uuid, [UUID(int=7)]),
        (sa.Enum("a", "b", name="letter"), ["a"]),
        (sa.JSON, [{"a": 1.5}, None, "a"]),
        (ExactDecimal(5, 2), [Decimal("1.25")]),
        (Timestamp, [MOMENT]),
        (ValueObject(tuple[str, ...]), [("a",)]),
    ]
    columns = [Column(f"c{number}", each) for number, (each, _) in enumerate(cases)]
    table = create_table(harness, *columns)
    rows = [
        {each.key: value}
        for each, (_, values) in zip(columns, cases, strict=True)
        for value in values
    ]

    def write(unit):
        for row in rows:
            unit.insert(table, row)
            unit.insert(table, row)
            unit.session.execute(table.insert(), row)

    assert harness.apply(Script(write)) == ["applied"]
    stored = [str(row[1:]) for row in harness.database.read(select(table).order_by(table.c.id))]
    assert stored[0::3] == stored[1::3] == stored[2::3]
    assert (len(stored), harness.runs) == (3 * len(rows), 1)
    table.drop(harness.database.engine)  # with its enum, so that other tests can have the database


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
@pytest.mark.parametrize(
    ("column", "value"),
    [
        (Column("price", sa.Numeric(5, 2)), Decimal("1.2345")),
        (Column("label", sa.String(3)), "tea  "),
        (Column("label", sa.Text, key="long" * 20), "tea"),
    ],
)
def test_only_the_real_column_limits_a_value_in_bulk(harness, column, value):
    real = create_table(harness, Column("price", sa.Numeric), Column("label", sa.Text))
    declared = Table(real.name, MetaData(), column)
    harness.apply(*[Script(inserts(declared, **{column.key: value}))] * 2)
    assert harness.column(real.c[column.name]) == [value, value]
