"""A command never erases stored parts of values that it did not change."""

from decimal import Decimal

import pytest
from sqlalchemy import event, select, text

from persistence.engine.errors import StatementRefused
from tests.sample.with_value_objects import CUSTOMER
from tests.support.customers import Customers, command, store, stored_json
from tests.support.databases import on_both, on_postgresql, sqlite_by_default

__all__ = ["sqlite_by_default"]

OLD_ADDRESS = {"street": "A", "zip": "11000", "country": {"code": "CZ", "name": "Czechia"}}


@pytest.fixture
def customers(database):
    return Customers(database)


def apply(customers, *commands):
    assert customers.apply(*commands).keys() <= {"applied", "rejected"}


def migrate_by_newer_release(customers):
    customers.database.write(text("INSERT INTO alembic_version VALUES ('0099_floor')"))


def written(street):
    return {"street": street, "country": None, "postcode": ""}


@on_both
@pytest.mark.parametrize("changes", [[{"name": "B"}], [{"street": "A"}, {"name": "B"}]])
def test_an_unchanged_value_stays_as_it_was_stored(customers, changes):
    (customer,) = customers.create()
    store(customers.database, "customers.address", customer, OLD_ADDRESS)
    edits = [command("customer.Edit", customer, **change) for change in changes]

    migrate_by_newer_release(customers)

    apply(customers, command("customer.Refuse", customer), *edits)

    assert stored_json(customers.database, "customers.address", customer) == OLD_ADDRESS


@on_both
def test_a_changed_value_drops_the_parts_that_the_project_has_removed(customers):
    (customer,) = customers.create()
    store(customers.database, "customers.address", customer, OLD_ADDRESS)

    apply(customers, command("customer.Edit", customer, street="B"))

    expected = written("B") | {"country": OLD_ADDRESS["country"]}
    assert stored_json(customers.database, "customers.address", customer) == expected


@pytest.mark.parametrize(
    ("before", "after", "floors"),
    [
        ("AB", "BAC", [1, 0, None]),
        ("AA", "AAA", [0, 1, None]),
        ("AA", "BA", [None, 1]),
        ("AAA", "BAB", [None, 1, None]),
        ("ABA", "BA", [1, 2]),
        ("BAA", "AA", [1, 2]),
    ],
)
def test_each_unchanged_item_of_a_list_keeps_its_own_parts(customers, before, after, floors):
    (customer,) = customers.create()
    items = [{"street": street, "floor": floor} for floor, street in enumerate(before)]
    store(customers.database, "customers.former", customer, items)

    apply(customers, command("customer.Edit", customer, former_streets=list(after)))

    stored = stored_json(customers.database, "customers.former", customer)
    assert [item["street"] for item in stored] == list(after)
    assert [item.get("floor") for item in stored] == floors


@on_both
@pytest.mark.parametrize(
    ("place", "stored", "type", "change"),
    [
        ("customers.address", OLD_ADDRESS, "customer.Edit", {"street": "B"}),
        ("customers.former", [OLD_ADDRESS], "customer.Edit", {"former_streets": ["B"]}),
        ("customers.former", [OLD_ADDRESS], "customer.Edit", {"former_streets": ["C", "B"]}),
        ("offices.address", OLD_ADDRESS, "firm.Move", {"street": "B"}),
    ],
)
def test_no_part_of_a_newer_release_is_lost(customers, place, stored, type, change):
    first, other = customers.create(type.partition(".")[0], count=2)
    migrate_by_newer_release(customers)
    store(customers.database, place, first, stored)

    # The consumer splits such a batch, until the command at fault is alone.
    with pytest.raises(StatementRefused, match=rf"{place} would lose .*\.zip"):
        customers.apply(command(type, first, **change))
    apply(customers, command(type, other, **change))

    assert stored_json(customers.database, place, first) == stored


def test_the_schema_is_looked_up_only_if_a_part_would_be_lost(customers):
    (customer,) = customers.create()
    store(customers.database, "customers.address", customer, OLD_ADDRESS)
    statements = []
    engine = customers.database.engine
    event.listen(engine, "before_cursor_execute", lambda *call: statements.append(call[2]))

    apply(customers, command("customer.Edit", customer, name="B"))

    assert statements
    assert not [each for each in statements if "alembic" in each]


def test_a_new_aggregate_inherits_no_parts_from_a_removed_one(customers):
    (customer,) = customers.create()
    store(customers.database, "customers.address", customer, {"street": "Main Street", "zip": "1"})
    apply(customers, command("customer.Erase", customer), command("customer.Register", customer))
    assert stored_json(customers.database, "customers.address", customer) == written("Main Street")


@on_postgresql
@pytest.mark.parametrize("with_savepoints", [False, True])
def test_the_orm_keeps_unknown_parts_in_all_tables(customers, with_savepoints):
    (firm,) = customers.create("firm")
    for place in ("firms.seat", "offices.address"):
        store(customers.database, place, firm, OLD_ADDRESS)
    # Only a savepoint can undo a rejected command of an aggregate that the ORM stores.
    rejected = [command("firm.Move", firm, street="rejected")] * with_savepoints

    apply(customers, command("firm.Move", firm), *rejected, command("firm.Move", firm))
    for place in ("firms.seat", "offices.address"):
        assert stored_json(customers.database, place, firm) == OLD_ADDRESS

    apply(customers, command("firm.Move", firm, street="B"))
    assert stored_json(customers.database, "offices.address", firm) == written("B")
    assert stored_json(customers.database, "firms.seat", firm) == OLD_ADDRESS


@on_both
def test_a_number_that_a_wider_class_has_stored_stays(customers):
    kept, replaced, other = ids = customers.create(count=3)
    database, table = customers.database, CUSTOMER.mapping.table
    if database.is_postgresql:
        database.write(text("ALTER TABLE customers ALTER credit TYPE numeric(18, 2)"))
    number = "1234567.89" if database.is_postgresql else "123456789"
    database.write(text(f"UPDATE customers SET credit = {number} WHERE id <> '{other.hex}'"))

    edits = [command("customer.Edit", each, name="B") for each in ids]
    apply(customers, *edits, command("customer.Edit", replaced, credit="1.00"))

    credits = dict(database.read(select(table.c.id, table.c.credit).where(table.c.name == "B")))
    assert credits == {kept: Decimal("1234567.89"), replaced: Decimal(1), other: Decimal(0)}
