"""A stored row that does not fit the present classes fails only the commands of its aggregate."""

import sys

import pytest
from sqlalchemy import event, text
from structlog.testing import capture_logs

from persistence.aggregates.load_errors import AggregateLoadError
from tests.support.customers import Customers, command, store
from tests.support.databases import on_both, on_postgresql, sqlite_by_default

__all__ = ["sqlite_by_default"]

UNLOADABLE = [
    ("customers.address", {"zip": "11000"}, "missing 1 required positional argument: 'street'"),
    ("customers.address", {"street": "rejected"}, "DomainError: There is no such street."),
    ("customers.address", {"street": "missing file"}, "FileNotFoundError"),
    ("customers.address", {"street": "exit"}, "SystemExit"),
    ("customers.address", {"street": None}, "Address.street: null is stored"),
    ("customers.address", "not JSON", "JSONDecodeError"),
    ("customers.former", [{"street": "A"}, {}], "'street'"),
    ("customers.tier", "silver", "'silver' is not a valid Tier"),
    ("firms.seat", {}, "'street'"),
    ("offices.address", {"street": "rejected"}, "DomainError"),
]


@pytest.fixture
def customers(database):
    return Customers(database)


@on_postgresql
@pytest.mark.parametrize(("place", "value", "cause"), UNLOADABLE)
def test_only_the_commands_of_an_unloadable_aggregate_fail(customers, place, value, cause):
    is_customer = place.startswith("customers.")
    ids = customers.create("customer" if is_customer else "firm", 5)
    store(customers.database, place, ids[2], value)

    edit = "customer.Edit" if is_customer else "firm.Move"
    assert customers.apply(*(command(edit, each) for each in ids)) == {"applied": 4, "failed": 1}

    (reason,) = customers.dead_letter_reasons()
    assert f"Cannot load {place} of aggregate {ids[2]}" in reason
    assert cause in reason


@on_both
def test_a_value_that_the_driver_cannot_read_fails_only_its_aggregate(customers):
    ids = customers.create(count=5)
    is_postgresql = customers.database.is_postgresql
    field, value = ("since", "'infinity'") if is_postgresql else ("name", "CAST(x'ff' AS TEXT)")
    update = f"UPDATE customers SET {field} = {value} WHERE id = '{ids[1].hex}'"
    assert customers.database.write(text(update)) == 1

    results = customers.apply(*(command("customer.Edit", each) for each in ids))

    assert results == {"applied": 4, "failed": 1}
    assert f"customers.{field} of aggregate {ids[1]}" in customers.dead_letter_reasons()[0]


@pytest.mark.parametrize("type", ["customer.Register", "customer.Refuse", "customer.Erase"])
def test_an_unloadable_aggregate_is_neither_absent_nor_a_reason_to_reject(customers, type):
    (broken,) = customers.create()
    store(customers.database, "customers.tier", broken, "silver")
    assert customers.apply(command(type, broken)) == {"failed": 1}


def test_an_exception_in_the_constructor_of_the_aggregate_is_no_rejection(customers):
    (broken,) = customers.create()
    store(customers.database, "customers.name", broken, "rejected")
    assert customers.apply(command("customer.Edit", broken)) == {"failed": 1}
    assert f"customers of aggregate {broken}" in customers.dead_letter_reasons()[0]


def test_the_log_names_the_field_and_no_stored_value(customers):
    (broken,) = customers.create()
    store(customers.database, "customers.tier", broken, "silver")
    with capture_logs() as logs:
        customers.apply(command("customer.Edit", broken))
    (warning,) = (line for line in logs if line["log_level"] == "warning")
    assert warning["error"] == f"AggregateLoadError: customers.tier of {broken}"
    assert "silver" not in str(logs)


@pytest.mark.parametrize(("place", "value", "cause"), UNLOADABLE[:3] + UNLOADABLE[4:8])
def test_a_query_names_the_row_that_it_cannot_load(customers, place, value, cause):
    broken, sound = customers.create(count=2)
    store(customers.database, place, broken, value)
    queries = customers.queries()
    for query in (queries.views.list, lambda: queries.get(broken)):
        with pytest.raises(AggregateLoadError, match=f"{place} of aggregate {broken}") as raised:
            query()
        assert cause in str(raised.value)
    assert queries.get(sound).id == sound


def test_a_filter_by_an_unknown_field_lists_the_fields(customers):
    with pytest.raises(KeyError, match=r"view of customer has no field 'colour'.* tier"):
        customers.queries().views.list(colour="red")


def test_a_query_lets_the_program_exit(customers):
    queries = customers.queries()
    queries.views.list()

    def exit_as_a_signal_handler_does(_cursor, statement, *_):
        if "customers.address" in statement:
            sys.exit(7)

    event.listen(customers.database.engine, "do_execute", exit_as_a_signal_handler_does)
    with pytest.raises(SystemExit, match="7"):
        queries.views.list()
