"""A row that the database leaves out in silence: its command has failed, and its neighbours not."""

from collections.abc import Iterator
from uuid import uuid4

import pytest

from persistence.engine.bulk import MIN_ROWS_FOR_COPY
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable
from persistence.tables import inbox, outbox
from tests.sample.thing_table import things
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, message, update
from tests.support.orders import OrdersHarness, add, close, drop, place
from tests.support.triggers import leave_out

ONE_FAILED = {"applied": 2, "retrying": 1}


@pytest.fixture
def harness(database: Database) -> Iterator[OrdersHarness]:
    harness = OrdersHarness(database)
    yield harness
    harness.close()


@pytest.mark.parametrize("count", [3, MIN_ROWS_FOR_COPY + 1])
def test_a_new_row_that_is_left_out_costs_its_command_alone(harness, count):
    first, *others = (uuid4() for _ in range(count))
    key = first if harness.database.is_postgresql else first.hex
    leave_out(harness.database, "INSERT ON sample_things", f"NEW.id = '{key}'")
    endings = harness.apply(*(message(CREATE, create(thing_id)) for thing_id in (first, *others)))
    assert endings == {"applied": count - 1, "retrying": 1}
    assert {row["id"] for row in rows(harness.database, things)} == set(others)
    assert {row["aggregate_id"] for row in rows(harness.database, outbox)} == set(others)


def test_a_change_that_is_left_out_costs_its_command_alone(harness):
    ids = [uuid4() for _ in range(3)]
    harness.apply(*(message(CREATE, create(thing_id)) for thing_id in ids))
    leave_out(harness.database, "UPDATE ON sample_things", "NEW.value = 'no'")
    values = zip(ids, ("yes", "no", "yes"), strict=True)
    assert harness.apply(*(message(UPDATE, update(*value)) for value in values)) == ONE_FAILED
    found = {row["id"]: row["value"] for row in rows(harness.database, things)}
    assert [found[thing_id] for thing_id in ids] == ["yes", None, "yes"]


@pytest.mark.parametrize(
    ("change", "when", "command"),
    [
        ("INSERT ON sample_orders", "NEW.reference = 'no'", lambda _: place(uuid4(), "no")),
        ("INSERT ON sample_lines", "NEW.product = 'milk'", lambda order: add(order, "milk")),
        ("UPDATE ON sample_lines", "NEW.product = 'tea'", lambda order: add(order, "tea")),
        ("DELETE ON sample_lines", "OLD.product = 'tea'", lambda order: drop(order, "tea")),
        ("DELETE ON sample_orders", "true", close),
    ],
)
def test_what_the_orm_writes_is_counted_too(harness, change, when, command):
    order_id, other_id = harness.place("tea"), harness.place("salt")
    leave_out(harness.database, change, when)
    batch = add(other_id, "sugar"), command(order_id), place(uuid4())
    assert harness.apply(*batch) == ONE_FAILED
    assert harness.order(order_id) == (2, {"tea": 1})


def test_a_command_that_cannot_be_recorded_is_held(harness):
    leave_out(harness.database, "INSERT ON inbox")
    with pytest.raises(DatabaseUnavailable, match="cannot be stored: 1 of 1 rows of inbox"):
        harness.apply(message(CREATE, create(uuid4())))
    assert rows(harness.database, inbox) == rows(harness.database, things) == []
