"""A batch's rows arrive as they were given, whichever way they travel."""

from collections.abc import Iterator
from contextlib import nullcontext
from datetime import UTC, date, datetime, timedelta, timezone
from decimal import Decimal
from enum import Enum as PythonEnum
from itertools import count
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import (
    JSON,
    Boolean,
    Column,
    Date,
    Dialect,
    Enum,
    Float,
    Integer,
    LargeBinary,
    MetaData,
    Numeric,
    Table,
    Text,
    TypeDecorator,
    Uuid,
    cast,
    event,
    func,
    select,
    text,
)

from persistence.columns import Timestamp
from persistence.engine.bulk import MIN_ROWS_FOR_COPY, insert_rows, update_rows
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import (
    ConcurrentWrite,
    DatabaseUnavailable,
    PersistenceError,
    StatementRefused,
    translate_driver_errors,
)
from persistence.engine.queries import ColumnInListCondition
from persistence.tables import inbox, outbox

goods = Table(
    "goods",
    MetaData(),
    Column("shelf", Text, primary_key=True),
    Column("id", Uuid, primary_key=True),
    Column("number", Integer),
    Column("price", Numeric(12, 4)),
    Column("sold", Boolean),
    Column("day", Date),
    Column("at", Timestamp),
    Column("picture", LargeBinary),
    Column("notes", JSON(none_as_null=True)),
)
weights = Table(
    "weights", MetaData(), Column("id", Integer, primary_key=True), Column("grams", Float)
)


class Shouted(TypeDecorator[str]):
    """Its values pass through SQL, which only a statement has."""

    impl = Text
    cache_ok = True

    def bind_expression(self, bindparam: Any) -> Any:
        return func.upper(bindparam)


shouts = Table(
    "shouts", MetaData(), Column("id", Integer, primary_key=True), Column("text", Shouted)
)


class Doubled(TypeDecorator[str]):
    impl = Text
    cache_ok = True

    def process_bind_param(self, value: str | None, dialect: Dialect) -> str | None:
        return value and value * 2


odd = Table(
    "given",
    MetaData(),
    Column("Id %", Integer, key="number", primary_key=True),
    Column("key_number", Text),
    Column("rate%", Integer, key="rate"),
    Column("made", Integer, default=lambda: next(counter)),
)
typed = Table(
    "typed",
    MetaData(),
    Column("id", Uuid(native_uuid=False), primary_key=True),
    Column("text", Text().with_variant(Doubled(), "postgresql", "sqlite")),
    Column("notes", JSON),
    Column("at", Timestamp),
    Column("picture", LargeBinary),
)
counter = count(1)


class Colour(PythonEnum):
    RED = "red"
    BLUE = "blue"


class Tags(TypeDecorator[set[str]]):
    """JSON of a team's own making."""

    impl = JSON
    cache_ok = True

    def process_bind_param(self, value: set[str] | None, dialect: Dialect) -> list[str] | None:
        return value and sorted(value)

    def process_result_value(self, value: Any, dialect: Dialect) -> set[str] | None:
        return value and set(value)


class Whispered(TypeDecorator[str]):
    """Its values pass through SQL when they are read, never when they are written."""

    impl = Text
    cache_ok = True

    def column_expression(self, column: Any) -> Any:
        return func.lower(column)


own = Table(
    "own",
    MetaData(),
    Column("id", Integer, primary_key=True),
    Column("native", Enum(Colour, name="colour")),
    Column("plain", Enum(Colour, native_enum=False)),
    Column("tags", Tags),
    Column("whispered", Whispered),
)
OWN = {"native": Colour.RED, "plain": Colour.BLUE, "tags": {"b", "a"}, "whispered": "LOUD"}

EMPTY = dict.fromkeys(("number", "price", "sold", "day", "at", "picture", "notes"))
FULL = {
    "shelf": 'žluť "quoted" \\ {}',
    "id": UUID(int=2**100 + 7),
    "number": -7,
    "price": Decimal("12345678.0001"),
    "sold": True,
    "day": date(2024, 2, 29),
    "at": datetime(2026, 1, 2, 3, 4, 5, 678901, timezone(timedelta(hours=-5))),
    "picture": b"\0\xff\\x",
    "notes": {"a": [1, None, "ž"], "b": {}},
}


@pytest.fixture
def transaction(database: Database) -> Iterator[Transaction]:
    with Transaction(database) as transaction:
        for table in (goods, weights, shouts, odd, typed, own):
            table.create(transaction.connection)
        yield transaction


def stored(transaction: Transaction) -> list[dict[str, object]]:
    return [dict(row) for row in transaction.execute(select(goods).order_by(goods.c.id)).mappings()]


@pytest.mark.parametrize("number", [2, MIN_ROWS_FOR_COPY])
def test_rows_come_back_as_they_were_inserted(transaction, number):
    empty = [{"shelf": "", "id": UUID(int=n), **EMPTY} for n in range(number - 1)]
    insert_rows(transaction, goods, [FULL, *empty])
    assert stored(transaction) == [*empty, {**FULL, "at": FULL["at"].astimezone(UTC)}]


def test_an_update_changes_the_rows_of_its_keys_and_no_others(transaction):
    keys = [{"shelf": shelf, "id": UUID(int=n)} for shelf, n in (("a", 1), ("a", 2), ("b", 1))]
    insert_rows(transaction, goods, [EMPTY | key for key in keys])
    update_rows(transaction, goods, ["shelf", "id"], [FULL | key for key in keys[1:]])
    numbers = {(row["shelf"], row["id"].int): row["number"] for row in stored(transaction)}
    assert numbers == {("a", 1): None, ("a", 2): -7, ("b", 1): -7}


def test_an_update_of_a_row_that_is_not_there_is_refused(transaction):
    insert_rows(transaction, goods, [EMPTY | {"shelf": "a", "id": UUID(int=1)}])
    changes = [FULL | {"shelf": "a", "id": UUID(int=n)} for n in (1, 2)]
    with pytest.raises(StatementRefused, match="1 of 2 rows of goods"):
        update_rows(transaction, goods, ["shelf", "id"], changes)


@pytest.mark.parametrize("number", [2, MIN_ROWS_FOR_COPY])
def test_a_value_that_json_cannot_carry_is_stored_exactly(transaction, number):
    grams = [float("inf"), *[0.1] * (number - 1)]
    insert_rows(transaction, weights, [{"id": n, "grams": value} for n, value in enumerate(grams)])
    assert (
        transaction.connection.scalars(select(weights.c.grams).order_by(weights.c.id)).all()
        == grams
    )


@pytest.mark.parametrize("number", [2, MIN_ROWS_FOR_COPY])
def test_a_value_that_passes_through_sql_does_so(transaction, number):
    insert_rows(transaction, shouts, [{"id": n, "text": "quiet"} for n in range(number)])
    assert set(transaction.connection.scalars(select(shouts.c.text))) == {"QUIET"}


def test_an_update_of_a_value_that_passes_through_sql_does_so(transaction):
    insert_rows(transaction, shouts, [{"id": 1, "text": ""}])
    update_rows(transaction, shouts, ["id"], [{"id": 1, "text": "quiet"}])
    assert transaction.connection.scalar(select(shouts.c.text)) == "QUIET"


@pytest.mark.parametrize("number", [2, MIN_ROWS_FOR_COPY])
def test_types_of_a_team_s_own_store_what_they_say(transaction, number):
    insert_rows(transaction, own, [{"id": n, **OWN} for n in range(number)])
    update_rows(transaction, own, ["id"], [{"id": 0, **OWN, "native": Colour.BLUE}])
    first, second = transaction.execute(select(own).order_by(own.c.id).limit(2)).mappings()
    assert dict(first) == {"id": 0, **OWN, "native": Colour.BLUE, "whispered": "loud"}
    assert dict(second) == {"id": 1, **OWN, "whispered": "loud"}


def test_what_is_only_whispered_is_stored_as_it_is(transaction):
    insert_rows(transaction, own, [{"id": 1, **OWN}])
    update_rows(transaction, own, ["id"], [{"id": 1, **OWN}])
    assert transaction.execute(text("SELECT whispered FROM own")).scalar() == "LOUD"


@pytest.mark.parametrize(("table", "row"), [(own, {"id": 1, **OWN}), (typed, None)])
def test_types_of_a_team_s_own_go_the_fast_way(postgresql, table, row):
    rows = [row] if row else typed_rows(1, "text", "")
    statements: list[str] = []
    with Transaction(postgresql) as transaction:
        table.create(transaction.connection)
        event.listen(postgresql.engine, "before_cursor_execute", lambda *a: statements.append(a[2]))
        insert_rows(transaction, table, rows)
        update_rows(transaction, table, ["id"], rows)
    assert all("json_to_recordset" in statement for statement in statements)
    assert len(statements) == 2


FAR_EAST = datetime(2026, 1, 2, tzinfo=timezone(timedelta(hours=23, minutes=59)))
# How a value is stored shall not depend on how much there is to do.
TYPED = [
    ("text", "ab", "abab"),
    ("notes", None, "null"),
    ("notes", {"nul": "\0", "ž": [1.5, None]}, '{"nul": "\\u0000", "\\u017e": [1.5, null]}'),
    ("at", FAR_EAST, FAR_EAST),
    ("picture", bytearray(b"\0\xff"), b"\0\xff"),
    ("picture", memoryview(b"\0\xff"), b"\0\xff"),
]


def typed_rows(number: int, name: str, value: object) -> list[dict[str, Any]]:
    plain = {"text": "", "notes": 0, "at": None, "picture": None}
    return [{**plain, "id": UUID(int=n), name: value} for n in range(number)]


def values(transaction: Transaction, name: str) -> set[object]:
    """Return what is stored; of JSON, its text."""
    column = typed.c[name]
    return set(
        transaction.connection.scalars(select(cast(column, Text) if name == "notes" else column))
    )


@pytest.mark.parametrize("number", [2, MIN_ROWS_FOR_COPY])
@pytest.mark.parametrize(("name", "value", "expected"), TYPED)
def test_a_value_is_stored_as_its_type_says_however_many_there_are(
    transaction, number, name, value, expected
):
    insert_rows(transaction, typed, typed_rows(number, name, value))
    assert values(transaction, name) == {expected}


@pytest.mark.parametrize(("name", "value", "expected"), TYPED)
def test_an_update_stores_a_value_as_its_type_says(transaction, name, value, expected):
    insert_rows(transaction, typed, typed_rows(2, "text", ""))
    update_rows(transaction, typed, ["id"], typed_rows(2, name, value))
    assert values(transaction, name) == {expected}


@pytest.mark.parametrize("number", [2, MIN_ROWS_FOR_COPY])
def test_names_that_need_care_get_it(transaction, number):
    rows = [{"number": n, "key_number": "a", "rate": 5, "made": 0} for n in range(number)]
    insert_rows(transaction, odd, rows)
    update_rows(transaction, odd, ["number"], [{**rows[1], "key_number": "b", "rate": 15}])
    assert transaction.execute(select(odd).limit(3).order_by(odd.c.number)).all()[:2] == [
        (0, "a", 5, 0),
        (1, "b", 15, 0),
    ]


@pytest.mark.parametrize("number", [2, MIN_ROWS_FOR_COPY])
def test_a_default_that_is_made_for_each_row_is_made(transaction, number):
    rows = [{"number": n, "key_number": "a", "rate": 5} for n in range(number)]
    insert_rows(transaction, odd, rows)
    assert len(set(transaction.connection.scalars(select(odd.c.made))) - {None}) == number


@pytest.mark.parametrize("number", [2, MIN_ROWS_FOR_COPY])
def test_rows_of_a_view_are_never_an_outage(postgresql, number):
    with Transaction(postgresql) as transaction:
        weights.create(transaction.connection)
        transaction.execute(text("CREATE VIEW loads AS SELECT * FROM weights"))
        loads = weights.to_metadata(MetaData(), name="loads")
        insert_rows(transaction, loads, [{"id": 0, "grams": 0.0}])
        rows = [{"id": n, "grams": 0.0} for n in range(1, 1 + number)]
        with (
            pytest.raises(StatementRefused) if number == MIN_ROWS_FOR_COPY else nullcontext(),
            translate_driver_errors(),
        ):
            insert_rows(transaction, loads, rows)  # a batch that is refused comes again in halves


@pytest.mark.parametrize("number", [1, MIN_ROWS_FOR_COPY])
def test_a_text_that_is_no_unicode_is_refused(database, number):
    assert_refused(database, "\ud800", number)


@pytest.mark.parametrize("number", [1, MIN_ROWS_FOR_COPY])
def test_an_enumeration_is_refused_where_its_column_is_text(database, number):
    assert_refused(database, Colour.RED, number)


@pytest.mark.parametrize("number", [1, MIN_ROWS_FOR_COPY])
def test_a_text_that_postgresql_cannot_store_is_refused(postgresql, number):
    assert_refused(postgresql, "\0", number)


def assert_refused(database: Database, text: object, number: int) -> None:
    with translate_driver_errors(), Transaction(database) as transaction:
        goods.create(transaction.connection)
        rows = [{"shelf": text, "id": UUID(int=n), **EMPTY} for n in range(number)]
        with pytest.raises((PersistenceError, UnicodeEncodeError)), translate_driver_errors():
            insert_rows(transaction, goods, rows)


@pytest.mark.parametrize(
    ("number", "verb"), [(MIN_ROWS_FOR_COPY - 1, "INSERT"), (MIN_ROWS_FOR_COPY, "COPY")]
)
def test_a_batch_is_one_statement_on_postgresql(postgresql, number, verb):
    statements: list[str] = []
    with Transaction(postgresql) as transaction:
        goods.create(transaction.connection)
        event.listen(postgresql.engine, "before_cursor_execute", lambda *a: statements.append(a[2]))
        rows = [{"shelf": "a", "id": UUID(int=n), **EMPTY} for n in range(number)]
        insert_rows(transaction, goods, rows)
        update_rows(transaction, goods, ["shelf", "id"], rows)
    assert [statement.split()[0] for statement in statements] == [verb, "UPDATE"]
    assert not any("VALUES" in statement for statement in statements)


@pytest.mark.parametrize("wanted", [[], [1], [0, 2, 9]])
def test_one_of_finds_what_is_there(transaction, wanted):
    rows = [{"shelf": "a", "id": UUID(int=n), **EMPTY} for n in range(3)]
    insert_rows(transaction, goods, rows)
    query = select(goods.c.id).where(ColumnInListCondition(goods.c.id))
    found = transaction.connection.scalars(query, {"ids": [UUID(int=n) for n in wanted]}).all()
    assert {id.int for id in found} == set(wanted) & {0, 1, 2}


@pytest.mark.parametrize("number", [1, MIN_ROWS_FOR_COPY, 50 * MIN_ROWS_FOR_COPY])
def test_a_key_that_is_there_is_a_collision(postgresql, number):
    rows = [{"id": n, "grams": 0.0} for n in range(number)]
    with Transaction(postgresql) as transaction:
        weights.create(transaction.connection)
        insert_rows(transaction, weights, rows[:1])
        with pytest.raises(ConcurrentWrite), translate_driver_errors():
            insert_rows(transaction, weights, rows)


@pytest.mark.parametrize("number", [1, MIN_ROWS_FOR_COPY])
def test_a_connection_that_is_lost_meanwhile_is_replaced(postgresql, number):
    rows = [{"id": n, "grams": 0.0} for n in range(number)]
    with Transaction(postgresql) as transaction, Transaction(postgresql) as other:
        weights.create(transaction.connection)
        transaction.commit()
        server_process = transaction.connection.scalar(select(func.pg_backend_pid()))
        other.execute(select(func.pg_terminate_backend(server_process)))
        with pytest.raises(DatabaseUnavailable), translate_driver_errors():
            insert_rows(transaction, weights, rows)
    with Transaction(postgresql) as transaction:
        insert_rows(transaction, weights, rows)
        assert transaction.connection.scalar(select(func.count()).select_from(weights)) == number


@pytest.mark.parametrize("number", [MIN_ROWS_FOR_COPY - 1, MIN_ROWS_FOR_COPY])
def test_inbox_and_outbox_get_the_same_rows_by_either_way(postgresql, number):
    text = "tab\t line\n back\\slash \\N é 😀"
    then = datetime(9999, 12, 31, 1, 2, 3, 4, tzinfo=timezone(timedelta(hours=2)))
    known = {"digest": text, "status": "failed", "attempt": 2**31 - 1, "recorded_at": then}
    sent = {"type": "", "body": text, "message_id": "", "correlation_id": "", "timestamp": 2**40}
    ids = [UUID(int=n) for n in range(number)]
    rows = {
        inbox: [{"command_id": n, "outcome": {text: 1} if n.int else None, **known} for n in ids],
        outbox: [{"aggregate_id": n, "reply_to": None, "headers": {text: 1}, **sent} for n in ids],
    }
    with Transaction(postgresql) as transaction:
        for table, given in rows.items():
            insert_rows(transaction, table, [{"component": "shop", **row} for row in given])
            columns = [table.c[name] for name in given[0]]
            stored = transaction.connection.execute(select(*columns).order_by(columns[0]))
            assert stored.mappings().all() == given
