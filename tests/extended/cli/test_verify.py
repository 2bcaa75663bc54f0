"""`verify` lists stored aggregates that do not fit their classes; other commands warn of them."""

import json

import pytest
from sqlalchemy import select

from persistence.aggregates import verification
from tests.sample.with_value_objects import CUSTOMER
from tests.support.command_line import worker
from tests.support.component import settings
from tests.support.customers import Customers, store
from tests.support.databases import on_sqlite
from worker.composition import compose
from worker.operations import verification as sampling
from worker.operations.doctor.database import check_stored_aggregates_can_load


@pytest.fixture
def customers(database, monkeypatch):
    customers = Customers(database)
    monkeypatch.setenv("DATABASE_URL", customers.url)
    monkeypatch.setenv("AGGREGATES", "tests.sample.with_child_rows")
    monkeypatch.setenv("LOG_FORMAT", "json")
    monkeypatch.setattr(verification, "AGGREGATES_PER_PAGE", 4)
    return customers


def test_aggregates_that_fit_are_counted(customers):
    added_part_is_missing, *_ = customers.create(count=9)
    customers.create("firm")
    store(customers.database, "customers.address", added_part_is_missing, {"street": "A"})

    result = worker("verify", "--json")

    assert (result.exit_code, json.loads(result.stdout)) == (0, [])
    assert result.stderr == "Checked 10 aggregates: no problems.\n"


@pytest.mark.parametrize(
    ("database", "options"), [("sqlite", ()), ("postgresql", ("--json",))], indirect=["database"]
)
def test_each_problem_is_listed_with_table_id_and_field(customers, options):
    ids = customers.create(count=9)
    firms = customers.create("firm", 3)
    faults = [
        ("customers.tier", ids[0], "silver", "cannot-be-loaded"),
        ("customers.address", ids[1], {"street": "rejected"}, "cannot-be-loaded"),
        ("customers.former", ids[2], [{"street": "A", "zip": "1"}], "unknown-parts"),
        ("offices.address", firms[0], {"street": "A", "floor": 2}, "unknown-parts"),
        ("offices.address", firms[1], {}, "cannot-be-loaded"),
    ]
    for place, aggregate_id, value, _ in faults:
        store(customers.database, place, aggregate_id, value)
    store(customers.database, "customers.name", ids[3], "rejected")

    result = worker("verify", *options)

    lines = result.stdout.splitlines()
    problems = json.loads(result.stdout) if options else [json.loads(line) for line in lines]
    found = {(f"{p['table']}.{p['field']}", p["id"], p["problem"]) for p in problems}
    expected = {(place, str(each), problem) for place, each, _, problem in faults}
    assert found == expected | {("customers.None", str(ids[3]), "cannot-be-loaded")}
    assert "former.zip" in result.stdout
    assert "Checked 12 aggregates: problems in 6." in result.stderr
    assert result.exit_code == 1


@on_sqlite
def test_only_the_named_kinds_are_checked(customers):
    (broken,) = customers.create()
    store(customers.database, "customers.tier", broken, "silver")
    assert worker("verify", "firm").exit_code == 0
    assert worker("verify", "customer").exit_code == 1
    assert "Choose from: customer, firm." in worker("verify", "order").stderr


def test_locked_aggregates_are_checked_without_waiting(customers):
    customers.create(count=2)
    with customers.database.engine.begin() as connection:
        connection.execute(select(CUSTOMER.mapping.table).with_for_update())
        assert "Checked 2 aggregates" in worker("verify").stderr


@on_sqlite
def test_migrate_warns_and_succeeds(customers):
    broken, _ = customers.create(count=2)
    store(customers.database, "customers.tier", broken, "silver")

    result = worker("migrate", "--new")

    assert result.exit_code == 0
    assert f"customers.tier cannot be loaded in 1 of 2 aggregates checked, such as {broken}" in (
        result.stderr
    )
    assert "silver" not in result.output


@on_sqlite
def test_the_doctor_checks_a_page_of_each_kind_even_without_time(customers, monkeypatch):
    monkeypatch.setattr(sampling, "SAMPLE_SECONDS", -1.0)
    for each in customers.create(count=9):
        store(customers.database, "customers.address", each, {"street": "A", "zip": "1"})
    (firm,) = customers.create("firm")
    store(customers.database, "firms.seat", firm, {})

    first, second = check_stored_aggregates_can_load(
        compose(settings(customers.url)), customers.database
    )

    assert first.state == second.state == "warning"
    assert first.code == second.code == "aggregates-mismatch"
    assert "(address.zip) in 4 of 4 aggregates checked" in first.sentence
    assert "firms.seat cannot be loaded" in second.sentence
