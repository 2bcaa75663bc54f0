"""Slow handlers, slow rows and long lock waits, at full size and with the default timeouts."""

import re
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.foreign import create, update
from tests.support.system import System, running_system
from tests.support.waiting import hold, wait_for
from tools.rabbitmq import RabbitMQNode, private_rabbitmq

pytestmark = pytest.mark.long

ALL_APPLIED_AT_ONCE = "status = 'applied' AND attempt = 1"


@pytest.fixture
def hasty_broker() -> Iterator[RabbitMQNode]:
    """A broker that takes back what is not acknowledged within 2 seconds, looking each second."""
    with private_rabbitmq() as node:
        for setting in ("consumer_timeout, 2000", "channel_tick_interval, 1000"):
            node.ctl("eval", f"application:set_env(rabbit, {setting}).")
        yield node


def test_a_slow_handler_and_many_commands_take_their_time_and_no_more(system: System) -> None:
    subscriber, thing = system.subscriber(), str(uuid4())
    system.sender().send([create(thing), *(update(thing, "slow") for _ in range(1500))])
    consumer = system.start("consume", module="tests.support.misbehaving")
    system.start("relay")
    wait_for(lambda: subscriber.distinct() == 1501, "all events", 240)
    assert system.count("inbox", ALL_APPLIED_AT_ONCE) == 1501
    assert consumer.log().count('"consuming"') == 1
    assert consumer.complaints() == 0, consumer.log()


def test_rows_that_take_long_each_need_no_second_attempt(system: System) -> None:
    system.execute(
        "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS"
        " $$ BEGIN PERFORM pg_sleep(0.03); RETURN NEW; END $$;"
        " CREATE TRIGGER slow BEFORE INSERT ON sample_things"
        " FOR EACH ROW EXECUTE FUNCTION slow()"
    )
    subscriber = system.subscriber()
    system.sender().send([create() for _ in range(1000)])
    consumer = system.start("consume")
    system.start("relay")
    wait_for(lambda: subscriber.distinct() == 1000, "all events", 240)
    assert system.count("inbox", ALL_APPLIED_AT_ONCE) == 1000
    assert "the database is away" not in consumer.log()


def test_a_broker_that_takes_back_what_waits_for_a_lock_costs_no_attempt(
    hasty_broker: RabbitMQNode, migrated_postgresql_url: str, tmp_path: Path
) -> None:
    with running_system(hasty_broker.url, migrated_postgresql_url, tmp_path) as system:
        subscriber = system.subscriber()
        consumer = system.start("consume")
        system.start("relay")
        consumer.wait_for_log('"consuming"')
        with system.locked("inbox"):
            system.sender().send([create()])
            hold(60)
        wait_for(lambda: subscriber.heard, "the event")
        taken_back = "delivery acknowledgement|cancelled our consumer"  # the latter from 4.3 on
        assert re.search(taken_back, consumer.log())
        # Taken back once or twice: before it is known that all have to wait, and after.
        assert consumer.log().count('"consuming"') <= 3
        assert system.count("inbox", ALL_APPLIED_AT_ONCE) == 1
        assert system.waiting() == 0
