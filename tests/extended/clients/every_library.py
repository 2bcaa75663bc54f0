"""Every program of examples/libraries: `make libraries`. Not a part of `make test`."""

import re
from pathlib import Path

import pytest

from tests.support.libraries import BATCH, outcome_of
from tests.support.system import System
from tests.support.waiting import wait_for
from tools.libraries import programs

HAS_NO_TYPE = "amqp-tools"  # prints nothing but bodies
ASKS_BY_AMQP_1 = "rhea"  # its replies come directly, which AMQP 1.0 has from 4.2 on
BEFORE, AFTER = 5000, 5 * BATCH


@pytest.mark.parametrize("library", programs())
def test_the_program_of_a_library_creates_an_entity_in_its_turn(
    library: str, system: System, tmp_path: Path
) -> None:
    if library == ASKS_BY_AMQP_1 and system.broker_version() < (4, 2):
        pytest.skip("RabbitMQ has direct replies by AMQP 1.0 from 4.2 on")
    events = system.subscriber()
    said = outcome_of(programs()[library], system, tmp_path, BEFORE, AFTER)
    assert library == HAS_NO_TYPE or "entity.Created" in said
    assert "event_id" in said
    (entity_id,) = re.findall(r"entity_id\W+([\w-]{36})", said)  # as each language prints it
    wait_for(lambda: len(events.heard) > BEFORE + AFTER, "the events of all commands")
    created = [event.headers["aggregate-id"] for event in events.of_type("entity.Created")]
    assert abs(created.index(entity_id) - BEFORE) < BATCH
