"""Each aggregate's commands take effect in the order in which they reached the queue.

Any number of consumers may come, stop, die, freeze and hang, and commands may fail meanwhile.
"""

import signal
from collections.abc import Iterator
from contextlib import closing
from uuid import uuid4

import pytest
from sqlalchemy import make_url

from tests.support.foreign import create, update
from tests.support.proxy import Proxy
from tests.support.system import Process, System
from tests.support.traffic import Traffic, batches, start_consumers, working
from tests.support.waiting import wait_for

MISBEHAVING = {"AGGREGATES": "tests.support.misbehaving_things"}
SMALL = {**MISBEHAVING, "BATCH_SIZE": "10"}  # half a second's work, where commands are slow


def test_what_a_sender_does_at_once_takes_effect_in_its_order(either_system: System) -> None:
    system = either_system
    traffic = Traffic(system, things=0)
    start_consumers(system)
    system.start("relay")
    things = [str(uuid4()) for _ in range(40)]
    traffic.send(
        command
        for thing in things
        for command in (create(thing), update(thing, "red"), update(thing, "blue"))
    )
    wait_for(lambda: system.count("inbox") == 120, "the commands")
    assert traffic.subscriber.of_type("CommandRejected") == []
    assert system.query("SELECT value, count(*) FROM sample_things GROUP BY 1") == [("blue", 40)]
    traffic.settle()


def test_later_commands_wait_behind_one_that_is_tried_again(either_system: System) -> None:
    system = either_system
    traffic = Traffic(system)
    start_consumers(system, **MISBEHAVING, RETRY_DELAYS="0.5")
    system.start("relay")
    thing = traffic.things[0]
    traffic.send([update(thing, "bug until 2"), update(thing, "red")])
    traffic.change(40)
    wait_for(lambda: system.count("retries"), "the failed attempt")
    traffic.send([update(thing, "blue")])
    traffic.settle()
    assert system.count("inbox", "attempt = 2") >= 1, "nothing was tried again"


def test_all_consumers_work_where_no_order_is_asked_for(either_system: System) -> None:
    system = either_system
    traffic = Traffic(system)
    settings = {**SMALL, "PREFETCH_COUNT": "10", "SINGLE_ACTIVE_CONSUMER": "false"}
    consumers = start_consumers(system, **settings)
    traffic.change(100, "slow")
    wait_for(lambda: all(map(batches, consumers)), "work by both")


@pytest.mark.parametrize(
    "number", [pytest.param(signal.SIGTERM, marks=pytest.mark.long), signal.SIGKILL]
)
def test_the_next_consumer_works_soon_after_the_end_of_one(
    either_system: System, number: int
) -> None:
    system = either_system
    traffic = Traffic(system)
    consumers = start_consumers(system, **SMALL)
    system.start("relay")
    traffic.change(60, "slow")
    ending = working(consumers)
    ending.signal(number)
    assert ending.wait() == (0 if number == signal.SIGTERM else -number)
    consumers.remove(ending)
    done = batches(consumers[0])
    traffic.change(20)
    wait_for(lambda: batches(consumers[0]) > done, "the next consumer", 25)
    traffic.settle()


@pytest.mark.long
def test_another_consumer_works_when_one_is_frozen(system: System) -> None:
    traffic = Traffic(system)
    consumers = start_consumers(system, **SMALL)
    system.start("relay")
    traffic.change(200, "slow")
    frozen = working(consumers)
    frozen.signal(signal.SIGSTOP)
    try:
        traffic.change(100)
        (other,) = (consumer for consumer in consumers if consumer is not frozen)
        done = batches(other)
        wait_for(lambda: batches(other) > done, "the other consumer", 120)
    finally:
        frozen.signal(signal.SIGCONT)
    traffic.change(100)
    traffic.settle(seconds=120)


@pytest.mark.long
@pytest.mark.parametrize("settings", [{}, {"SINGLE_ACTIVE_CONSUMER": "true"}], ids=["", "by queue"])
def test_order_is_kept_while_working_consumers_stop_and_others_follow(
    system: System, settings: dict[str, str]
) -> None:
    system.delete_queue()
    system.call("declare", **settings)
    traffic = Traffic(system, things=1)
    traffic.change(2000)
    # However busy this machine is, none of them shall empty the queue before it is stopped.
    system.execute(
        "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS"
        " $$ BEGIN PERFORM pg_sleep(0.02); RETURN NULL; END $$;"
        " CREATE TRIGGER slow AFTER INSERT ON inbox EXECUTE FUNCTION slow()"
    )
    small = {**settings, "BATCH_SIZE": "2", "PREFETCH_COUNT": "50"}
    consumers = start_consumers(system, 3, **small)
    system.start("relay", **settings)
    for _ in range(3):
        stopping = working(consumers, more=6)  # each had one delivery at most, while it began
        assert stopping.stop() == 0
        consumers.remove(stopping)
    assert system.waiting() > 0, "nothing was left for the next consumer"
    system.execute("DROP TRIGGER slow ON inbox")
    system.start("consume", **settings)
    traffic.settle()


def test_order_is_kept_when_a_drain_is_cut_off(either_system: System) -> None:
    system = either_system
    traffic = Traffic(system)
    consumers = start_consumers(system, **SMALL, DRAIN_TIMEOUT="1")
    system.start("relay")
    traffic.change(100, "slow")
    stopping = working(consumers)
    assert stopping.stop() == 0
    assert "goes back to the queue" in stopping.log()
    traffic.change(40)
    traffic.settle()


def test_order_is_kept_when_an_outage_gives_commands_back(system: System) -> None:
    traffic = Traffic(system)
    consumers = start_consumers(system, module="tests.support.short_timeouts")
    system.start("relay")
    traffic.change(40)
    with system.only_reading():
        traffic.change(60)
        wait_for(lambda: any(map(gave_back, consumers)), "commands that are given back")
        traffic.change(60)
    traffic.change(60)
    traffic.settle()


def gave_back(consumer: Process) -> bool:
    return "gave back what was delivered" in consumer.log()


@pytest.fixture
def way_to_the_database(system: System) -> Iterator[Proxy]:
    port = make_url(system.database_url).port
    assert port is not None
    with closing(Proxy(port)) as proxy:
        yield proxy


@pytest.mark.parametrize("fault", ["down", pytest.param("silent", marks=pytest.mark.long)])
def test_order_is_kept_when_one_consumer_alone_loses_the_database(
    system: System, way_to_the_database: Proxy, fault: str
) -> None:
    proxy, traffic = way_to_the_database, Traffic(system)
    url = make_url(system.database_url).set(port=proxy.port)
    settings = {**SMALL, "AMQP_URL": f"{system.amqp_url}?heartbeat=4"}
    behind = {**settings, "DATABASE_URL": url.render_as_string(hide_password=False)}
    (lonely,) = start_consumers(system, 1, **behind)
    (other,) = start_consumers(system, 1, **settings)
    system.start("relay")
    traffic.change(100, "slow")
    wait_for(lambda: batches(lonely) > 2, "some batches")
    getattr(proxy, fault)()
    lonely.wait_for_log("the database is away")
    assert proxy.cut + proxy.swallowed > 0
    done = batches(other)
    traffic.change(20)
    wait_for(lambda: batches(other) > done, "the other consumer", 120)
    proxy.up()
    traffic.change(20)
    traffic.settle(seconds=120)
