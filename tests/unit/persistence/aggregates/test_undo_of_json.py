"""A failed command that has used an aggregate with JSON undoes no earlier command of its unit."""

from contextlib import closing, suppress

import pytest

from persistence import UnitOfWork
from persistence.engine.errors import LightSavepointsRequired
from tests.support.own_sql import Bug
from tests.support.programs import Program, Runner


@pytest.fixture
def runner(sqlite):
    program = Program([], mapping="default")
    with closing(Runner(sqlite)) as runner:
        runner.schema.create(program)
        runner.in_batches(program)
        yield runner


def change_and_fail(cart):
    cart.dto.tags.append("lost")
    raise Bug


def test_an_earlier_removal_stays(runner):
    with UnitOfWork(runner.database, "tests") as unit:
        carts = runner.cart_entry.repository(unit)
        with unit.command():
            carts.remove(carts.get(1), [])
        with suppress(Bug), unit.command():
            carts.find(1)
            raise Bug
        unit.commit()

    assert [row["id"] for row in runner.schema.read()["carts"]] == [2]


def test_a_change_in_place_after_an_earlier_one_needs_a_savepoint(runner):
    with UnitOfWork(runner.database, "tests") as unit:
        carts = runner.cart_entry.repository(unit)
        with unit.command():
            cart = carts.get(1)
            cart.dto.tags.append("kept")
            carts.save(cart, [])
            unit.session.flush()

        with pytest.raises(LightSavepointsRequired), unit.command():
            change_and_fail(carts.get(1))
