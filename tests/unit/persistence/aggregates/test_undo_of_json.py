"""A failed command that has used an aggregate with JSON undoes no earlier command of its batch."""

from contextlib import closing, suppress

import pytest

from persistence import UnitOfWork
from persistence.batches.batch import Batch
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
    with Batch(runner.database, "tests") as batch:
        carts = runner.cart_entry.repository(UnitOfWork(batch))
        with batch.segment.command():
            carts.remove(carts.get(1), [])
        with suppress(Bug), batch.segment.command():
            carts.find(1)
            raise Bug
        batch.commit()

    assert [row["id"] for row in runner.schema.read()["carts"]] == [2]


def test_a_change_in_place_after_an_earlier_one_needs_a_savepoint(runner):
    with Batch(runner.database, "tests") as batch:
        carts = runner.cart_entry.repository(UnitOfWork(batch))
        with batch.segment.command():
            cart = carts.get(1)
            cart.dto.tags.append("kept")
            carts.save(cart, [])
            batch.session.flush()

        with pytest.raises(LightSavepointsRequired), batch.segment.command():
            change_and_fail(carts.get(1))
