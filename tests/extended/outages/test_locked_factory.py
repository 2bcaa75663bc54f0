"""A factory reads a table that somebody else has locked."""

import re
from uuid import uuid4

from tests.sample import with_seats
from tests.support.samples import command
from tests.support.waiting import wait_for

SAMPLE = {"AGGREGATES": with_seats.__name__}


def test_commands_wait_while_the_table_of_a_factory_is_locked(system):
    system.execute(with_seats.CREATE_TABLE)
    thing_id = str(uuid4())
    commands = [
        command("thing.Create", thing_id=thing_id),
        command("thing.UpdateValue", thing_id=thing_id, value="1"),
    ]
    settings = {**SAMPLE, "AMQP_URL": f"{system.amqp_url}?heartbeat=6"}  # for short timeouts
    active = system.start("consume", **settings)
    active.wait_for_log('"consuming"')
    with system.locked("closed_seats"):
        system.sender().send(commands)
        standby = system.start("consume", **settings)
        active.wait_for_log("LockNotAvailable", 60)
        standby.wait_for_log("a factory cannot use the database now")
        doctor = system.start("doctor", **settings)
        doctor.wait(60)
        assert re.search(r"^ok .*settings", doctor.log(), re.MULTILINE)

    wait_for(lambda: system.count("inbox", "status = 'applied'") == 2, "both commands")
    assert (active.code, standby.code) == (None, None)
    assert "attempt failed" not in active.log()
