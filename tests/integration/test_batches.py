"""Batches with a project's own SQL, on real processes."""

from uuid import uuid4

import pytest

from tests.sample import with_seats
from tests.support.samples import command
from tests.support.waiting import wait_for

SAMPLE = {"AGGREGATES": with_seats.__name__}


@pytest.fixture
def hall(system):
    system.execute(with_seats.CREATE_TABLE)
    return system


def take(seat):
    thing_id = str(uuid4())
    return [
        command("thing.Create", thing_id=thing_id),
        command("thing.UpdateValue", thing_id=thing_id, value=seat),
    ]


def test_a_backlog_sells_each_seat_once(hall):
    hall.sender().send([each for number in range(40) for each in take(str(number // 2))])
    consumer = hall.start("consume", **SAMPLE)
    wait_for(lambda: hall.count("inbox") == 80, "the outcomes")

    seats = hall.query("SELECT value::int FROM sample_things WHERE value IS NOT NULL ORDER BY 1")
    assert seats == [(number,) for number in range(20)]
    assert consumer.log().count("commands of this type run alone") == 1
