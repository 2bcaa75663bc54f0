"""A value that a handler stores or publishes arrives unchanged, or the attempt fails."""

import time
from dataclasses import dataclass, make_dataclass, replace
from datetime import UTC, date, datetime, timedelta, timezone
from datetime import time as time_of_day
from decimal import Decimal
from enum import Enum, IntEnum, StrEnum
from typing import Literal
from uuid import UUID, uuid4

import marshmallow
import pytest
import sqlalchemy as sa
from sqlalchemy.orm import registry

from domain import JsonValue
from domain.messages import CommandRejected
from persistence import Timestamp, UnitOfWork
from persistence.aggregates.mapping_checks import enable_value_checks_before_write
from persistence.batches.batch import Batch
from persistence.engine.bulk import MIN_ROWS_FOR_COPY
from persistence.engine.errors import PersistenceError, StatementRefused
from persistence.tables import retries
from schemas.base import EventSchema
from tests.support.component import rows
from tests.support.custom_types import LocalTime
from tests.support.messages import codec
from tests.support.records import Records, record_aggregate

ID = UUID("123e4567-e89b-12d3-a456-426614174000")
NOON = datetime(2026, 1, 31, 12, tzinfo=UTC)
NAIVE_NOON = NOON.replace(tzinfo=None)
NOON_IN_BERLIN = NOON.replace(tzinfo=timezone(timedelta(hours=1)))


class Size(StrEnum):
    SMALL = "S"


class Colour(Enum):
    RED = "red"


class Level(IntEnum):
    HIGH = 3


@dataclass(frozen=True)
class Line:
    product: str


@dataclass(frozen=True)
class GiftLine(Line):
    greeting: str


class FormattedLine(Line):
    """Adds no field."""


FIELDS = {
    "count": int,
    "name": str,
    "day": date,
    "moment": datetime,
    "owner": UUID,
    "weight": float,
    "size": Literal["S", "M"],
    "is_new": bool,
    "line": Line,
    "tags": frozenset[str],
    "ids": tuple[int, ...],
    "period": timedelta,
    "extra": JsonValue,
}
BODY = {
    "count": 1,
    "name": "tea",
    "day": "2026-01-31",
    "moment": NOON.isoformat(),
    "owner": str(ID),
    "weight": 1.5,
    "size": "M",
    "is_new": True,
    "line": {"product": "tea"},
    "tags": ["a"],
    "ids": [1],
    "period": "PT30M",
    "extra": {"a": [1]},
}
WRONG = [
    *[("count", value) for value in (1.5, Decimal("1.5"), "007", "7", 2**63, -(2**63) - 1)],
    *[("count", value) for value in (float("nan"), float("inf"), None)],
    *[("name", value) for value in (7, 1.5, True, b"tea", Decimal(1), ["tea"], None)],
    *[("day", value) for value in (NOON, "2026-1-31", 20260131)],
    *[("moment", value) for value in (NOON.date(), time_of_day(12, tzinfo=UTC), 0, "2026-01-31")],
    *[("owner", value) for value in ("tea", ID.hex, ID.int)],
    *[("weight", value) for value in (float("nan"), float("inf"), 2**53 + 1, 10**400)],
    *[("weight", value) for value in (Decimal("0.1"), "1.5", True)],
    *[("size", value) for value in ("XL", 1)],
    *[("is_new", value) for value in (2, "false")],
    *[("line", value) for value in (GiftLine("tea", "Hello"), {"product": "tea"}, Line(7))],
    *[("tags", value) for value in (["a", "a"], "ab", frozenset({"a", 1}))],
    *[("ids", value) for value in ((1.5,), (None,), {1})],
    *[("period", value) for value in (30, "PT30M", timedelta.max, timedelta.min)],
    *[("extra", value) for value in ((1,), {1: 2}, [float("nan")], {"a": Decimal(1)}, ID)],
]
# Each way to the table: the database, the size of a batch, and a column that selects the way.
WRITE_PATHS = {
    "sqlite": ("sqlite", 1, None),
    "sqlite-orm": ("sqlite", 1, lambda: sa.Column("count", sa.BigInteger, server_default="0")),
    "json": ("postgresql", 1, None),
    "copy": ("postgresql", MIN_ROWS_FOR_COPY, None),
    "row-by-row": ("postgresql", 1, lambda: sa.Column("weight", sa.Double, nullable=False)),
    "orm": ("postgresql", 1, lambda: sa.Column("count", sa.BigInteger, server_default="0")),
}


@pytest.fixture(
    params=[
        pytest.param(path, marks=[pytest.mark.server] if database == "postgresql" else [])
        for path, (database, _, _) in WRITE_PATHS.items()
    ]
)
def write_path(request):
    """Return records, the values that their handler stores, and the bodies of one batch."""
    database, batch_size, column = WRITE_PATHS[request.param]
    stored = {}
    aggregate = record_aggregate(FIELDS, stored=stored, columns=[column()] if column else [])
    bodies = [{**BODY, "record_id": str(uuid4())} for _ in range(batch_size)]
    return Records(request.getfixturevalue(database), aggregate), stored, bodies


def is_refused(records, bodies):
    try:
        records.put(*bodies)
    except StatementRefused:
        return True
    return False


@pytest.mark.parametrize("statement", ["insert", "update"])
def test_a_value_that_would_come_back_different_is_not_stored(write_path, statement):
    records, stored, bodies = write_path
    if statement == "update":
        bodies = bodies[:1]
        records.put(*bodies)
    accepted = []
    for name, value in [*WRONG, ("ids", [1]), ("name", Colour.RED), ("name", ID)]:
        if value is None and name == "count":
            continue  # where the column has a default, None asks for it
        stored.clear()
        stored[name] = value
        if not is_refused(records, bodies):
            accepted.append((name, value))
    assert accepted == []


@pytest.mark.parametrize(
    "values",
    [
        {"count": 7.0, "name": Size.SMALL, "weight": 7, "size": Size.SMALL, "is_new": 1},
        {"count": Decimal("7.00"), "moment": NOON_IN_BERLIN, "weight": 5e-324},
        {"count": Level.HIGH, "weight": 0.1 + 0.2},
        {"count": -(2**63), "weight": 1.7976931348623157e308},
    ],
)
def test_a_value_that_comes_back_equal_is_stored(write_path, values):
    records, stored, bodies = write_path
    stored.update(values, owner=str(ID))
    assert len(records.put(*bodies)) == len(bodies)
    view = records.views()[0]
    assert {name: getattr(view, name) for name in values} == values
    assert (type(view.count), type(view.weight), view.owner) == (int, float, ID)


def test_the_reason_names_class_field_and_types_but_no_value(write_path):
    records, stored, bodies = write_path
    stored["day"] = NOON
    with pytest.raises(
        StatementRefused, match=r"RecordDTO\.day .*expected date, got datetime"
    ) as error:
        records.put(*bodies)
    assert "2026" not in str(error.value)


@pytest.mark.parametrize(
    ("column_type", "value"),
    [
        (sa.DateTime(), NOON_IN_BERLIN),
        (sa.DateTime(timezone=True), NOON_IN_BERLIN),
        (sa.DateTime(), NOON.date()),
        (sa.String(3), "tea  "),
        (sa.CHAR(5), "tea"),
    ],
)
def test_a_written_column_does_not_change_a_value(database, column_type, value):
    columns = [sa.Column("value", column_type)]
    fields = {"value": column_type.python_type}
    records = Records(database, record_aggregate(fields, stored={"value": value}, columns=columns))
    expected = [] if is_refused(records, [{"value": BODY["moment"]}]) else [value]
    assert [view.value for view in records.views()] == expected


def test_an_event_with_a_value_of_the_wrong_type_fails_the_attempt(sqlite):
    published = {}
    records = Records(sqlite, record_aggregate(FIELDS, published=published))
    accepted = []
    for name, value in WRONG:
        published.clear()
        published[name] = value
        if records.put(BODY):
            accepted.append((name, value))
    assert accepted == []
    assert records.views() == []
    assert len(rows(sqlite, retries)) == len(WRONG)


@pytest.mark.parametrize(
    ("name", "value", "written"),
    [
        ("name", Size.SMALL, "S"),
        ("name", Colour.RED, "red"),
        ("name", ID, str(ID)),
        ("name", NOON, NOON.isoformat()),
        ("owner", str(ID), str(ID)),
        ("weight", 7, 7.0),
        ("line", FormattedLine("tea"), {"product": "tea"}),
        ("tags", {"b", "a"}, ["a", "b"]),
        ("ids", [2, 1], [2, 1]),
    ],
)
def test_an_event_may_have_a_value_that_is_written_without_loss(sqlite, name, value, written):
    (event,) = Records(sqlite, record_aggregate(FIELDS, published={name: value})).put(BODY)
    assert event.body[name] == written


def test_a_rejection_is_published_even_if_its_code_is_no_text():
    rejected = CommandRejected(command_id=ID, command_type="thing.Create", code=404, reason="")
    assert '"code":"404"' in codec().encode(rejected)[2]


@pytest.fixture
def host_in_berlin():
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("TZ", "CET-1")
        time.tzset()
        yield
    time.tzset()


def test_a_naive_datetime_is_refused(write_path):
    records, stored, bodies = write_path
    stored["moment"] = NAIVE_NOON
    with pytest.raises(StatementRefused, match=r"RecordDTO\.moment .* datetime\.now\(UTC\)"):
        records.put(*bodies)


@pytest.mark.parametrize("way", ["insert", "statement", "default", "filter"])
def test_a_timestamp_takes_no_naive_datetime_in_sql(database, way):
    at = sa.Column("at", Timestamp, default=lambda: NAIVE_NOON)
    table = sa.Table("visits", sa.MetaData(), at)
    table.create(database.engine)

    def use(unit):
        if way == "statement":
            unit.session.execute(table.insert().values(at=NAIVE_NOON))
        elif way == "filter":
            unit.session.execute(table.select().where(at < NAIVE_NOON))
        else:
            for _ in range(2):
                unit.insert(table, {"at": NAIVE_NOON} if way == "insert" else {})

    with pytest.raises(
        (PersistenceError, sa.exc.StatementError), match=r"(?s)visits.*zone|zone.*visits"
    ):
        commit(database, use)


def commit(database, use):
    with Batch(database, "tests") as batch:
        use(UnitOfWork(batch))
        batch.commit()


def test_a_list_of_views_takes_no_naive_datetime(sqlite):
    records = Records(sqlite, record_aggregate({"moment": datetime}))
    with pytest.raises(StatementRefused, match="has no time zone"):
        records.component.aggregates[0].views(sqlite).list(moment=NAIVE_NOON)


@pytest.mark.usefixtures("host_in_berlin")
@pytest.mark.parametrize("has_zone", [False, True])
def test_a_column_of_an_application_takes_a_naive_datetime(database, has_zone):
    columns = [
        sa.Column("moment", sa.DateTime(timezone=has_zone)),
        sa.Column("created_at", sa.DateTime(timezone=has_zone), default=lambda: NAIVE_NOON),
    ]
    stored = {"moment": NAIVE_NOON}
    aggregate = record_aggregate({"moment": datetime}, stored=stored, columns=columns)
    Records(database, aggregate).put({"moment": BODY["moment"]})
    (row,) = database.read(sa.select(*columns))
    assert [each.replace(tzinfo=UTC) for each in row] == [NOON, NOON]


def own_type(sql_type, write=lambda value: value, read=lambda value: value):
    class Own(sa.TypeDecorator):
        impl = sql_type
        cache_ok = True

        def process_bind_param(self, value, _dialect):
            return None if value is None else write(value)

        def process_result_value(self, value, dialect):
            return None if value is None else read(value)

    return Own()


@pytest.fixture(params=["one", "many", "orm", "insert"])
def store_by_own_type(request, database):
    """Return a function that stores a value in a column of some type, and loads it."""

    def store(column_type, value):
        column = sa.Column("value", column_type)
        if request.param == "insert":
            table = sa.Table("visits", sa.MetaData(), column)
            table.create(database.engine)
            commit(database, lambda unit: unit.insert(table, {"value": value}))
        else:
            default = "0" if request.param == "orm" else None
            columns = [column, sa.Column("count", sa.BigInteger, server_default=default)]
            fields = {"value": str, "count": int}
            aggregate = record_aggregate(fields, stored={"value": value}, columns=columns)
            count = MIN_ROWS_FOR_COPY if request.param == "many" else 1
            Records(database, aggregate).put(*[{"value": "", "count": 1}] * count)
        return database.read(sa.select(column))[0][0]

    return store


@pytest.mark.parametrize(
    ("column_type", "value"),
    [
        (own_type(sa.DateTime), NOON_IN_BERLIN),
        (own_type(own_type(sa.DateTime), datetime.fromisoformat), "2026-01-31T12:00+02:00"),
        (own_type(sa.Time), NOON_IN_BERLIN.timetz()),
        (own_type(sa.Time), "12:00+02:00"),
        (own_type(sa.Date), NAIVE_NOON),
        (own_type(sa.Date), "2026-01-31T12:00"),
        (own_type(sa.Text), ["a", "b c"]),
        (own_type(sa.String(20), tuple), "ab"),
        (own_type(sa.Integer, lambda amount: amount * 100), Decimal("0.125")),
    ],
)
def test_an_own_type_passes_on_nothing_that_would_change(store_by_own_type, column_type, value):
    with pytest.raises(StatementRefused, match=r"\.value cannot be stored exactly: .* passes on"):
        store_by_own_type(column_type, value)


@pytest.mark.parametrize(
    ("column_type", "value"),
    [
        (own_type(sa.DateTime, read=lambda time: time.replace(tzinfo=UTC)), NOON),
        (LocalTime(), NOON_IN_BERLIN),
        (own_type(Timestamp), NOON_IN_BERLIN),
        (own_type(sa.Text, ",".join, lambda text: text.split(",")), ["a", "b c"]),
        (own_type(sa.JSON), ["a", "b c"]),
        (own_type(sa.Text, read=int), 7),
        (own_type(sa.Integer, lambda price: price * 100, lambda cents: round(cents) / 100), 19.99),
    ],
)
def test_an_own_type_may_rely_on_a_cast_that_loses_nothing(store_by_own_type, column_type, value):
    assert store_by_own_type(column_type, value) == value


def test_an_own_type_may_pass_on_the_error_of_a_float(store_by_own_type):
    cents = own_type(sa.Integer, lambda price: price * 100, round)
    assert store_by_own_type(cents, 100.10 - 100) == 10


@pytest.mark.parametrize("way", ["orm", "insert"])
@pytest.mark.parametrize("zone", ["Europe/London", "UTC-2"])
def test_a_time_in_utc_is_not_moved_to_the_zone_of_the_session(postgresql, way, zone):
    column = sa.Column("value", own_type(sa.DateTime))
    table = sa.Table("visits", sa.MetaData(), sa.Column("id", sa.Integer, primary_key=True), column)
    table.create(postgresql.engine)
    visit = make_dataclass("Visit", ["id", "value"])
    registry().map_imperatively(visit, table)
    enable_value_checks_before_write(visit)

    def store(unit):
        unit.session.execute(sa.text(f"SET LOCAL TimeZone = '{zone}'"))
        if way == "orm":
            unit.session.add(visit(1, NOON))
        else:
            unit.insert(table, {"id": 1, "value": NOON})

    with pytest.raises(StatementRefused, match="passes on a time in UTC"):
        commit(postgresql, store)


@pytest.mark.parametrize(
    ("field", "exact", "inexact"),
    [
        (marshmallow.fields.Integer(), Decimal("7.00"), Decimal("7.50")),
        (marshmallow.fields.Decimal(2, as_string=True), Decimal("1.5"), Decimal("1.505")),
        (marshmallow.fields.Float(), Decimal("0.1"), 2**53 + 1),
        (marshmallow.fields.Date(), NOON.date(), NOON),
        (marshmallow.fields.List(marshmallow.fields.Integer()), [1, None], [1.5]),
    ],
)
def test_a_field_of_marshmallow_rounds_nothing_in_an_event(sqlite, field, exact, inexact):
    published = {"value": exact}
    aggregate = record_aggregate({"value": int}, published=published)
    schema = type("Stored", (EventSchema,), {"message": aggregate.aggregate.Stored, "value": field})
    records = Records(sqlite, replace(aggregate, schemas=(schema,)))
    assert [event.type for event in records.put({"value": 1})] == ["record.Stored"]
    published["value"] = inexact
    assert records.put({"value": 1}) == []
