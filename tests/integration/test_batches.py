"""Batches with a project's own SQL, on real processes."""

import re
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


def test_commands_wait_while_the_table_of_a_factory_is_locked(hall):
    settings = {**SAMPLE, "AMQP_URL": f"{hall.amqp_url}?heartbeat=6"}  # for short timeouts
    active = hall.start("consume", **settings)
    active.wait_for_log('"consuming"')
    with hall.locked("closed_seats"):
        hall.sender().send(take("1"))
        standby = hall.start("consume", **settings)
        active.wait_for_log("LockNotAvailable", 60)
        standby.wait_for_log("a factory cannot use the database now")
        doctor = hall.start("doctor", **settings)
        doctor.wait(60)
        assert re.search(r"^ok .*settings", doctor.log(), re.MULTILINE)

    wait_for(lambda: hall.count("inbox", "status = 'applied'") == 2, "both commands")
    assert (active.code, standby.code) == (None, None)
    assert "attempt failed" not in active.log()
