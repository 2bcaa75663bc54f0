"""Consumers, relays and clients go on when a node of a RabbitMQ cluster dies or freezes."""

import os
import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from uuid import uuid4

import pika
import pytest

from persistence.engine.database import Database
from tests.sample import with_subscriptions
from tests.sample.thing import Create
from tests.support.foreign import create
from tests.support.foreign_queues import QUORUM, owner_of
from tests.support.health import get
from tests.support.system import DEFAULT_AGGREGATES, Process, System, running_system
from tests.support.traffic import Traffic, batches
from tests.support.waiting import hold, wait_for
from tools.packages import in_silence, install_rabbitmq
from tools.rabbitmq import RabbitMQNode, rabbitmq_version
from tools.servers import server_folder
from worker import Client
from worker.tooling.dev.ports import find_free_port

pytestmark = [pytest.mark.server, pytest.mark.long, pytest.mark.timeout(900)]

GAVE_UP = "the order is not certain"  # logged when a consumer has waited for as long as it may
NO_TIMEOUTS = "?heartbeat=600"  # No consumer is dropped, or gives up waiting, during a test.
SETTINGS = {
    "AGGREGATES": "tests.support.misbehaving_things",
    "BATCH_SIZE": "5",
    "PREFETCH_COUNT": "20",
    "LOG_LEVEL": "debug",
}


@pytest.fixture
def nodes() -> Iterator[list[RabbitMQNode]]:
    install_rabbitmq(in_silence)
    with ExitStack() as stack:
        folder = stack.enter_context(server_folder("cluster"))
        started: list[RabbitMQNode] = []
        for number in range(3):
            node = RabbitMQNode(folder / f"node-{number}", peer=started[0] if started else None)
            stack.callback(node.stop)
            node.start()
            started.append(node)
        yield started


@pytest.fixture
def system(
    nodes: list[RabbitMQNode], migrated_postgresql_url: str, tmp_path: Path
) -> Iterator[System]:
    """A component whose sender and relay use the first node. The last node leads its queue."""
    first, _, last = nodes
    with running_system(first.url, migrated_postgresql_url, tmp_path, **SETTINGS) as system:
        system.delete_queue()
        system.call("declare", AMQP_URL=last.url)
        queues = first.ctl("list_queues", "name", "leader").splitlines()
        assert [system.queue, last.name] in [line.split() for line in queues]
        yield system


def start_consumer(system: System, url: str, **settings: str) -> Process:
    return system.start("consume", AMQP_URL=url, **settings)


def start_standby(system: System, url: str) -> tuple[Process, int]:
    port = find_free_port()
    standby = start_consumer(system, url, HTTP_PORT=str(port))
    wait_for(lambda: get(port, "/readyz")[0] == 200, "a standby consumer")
    assert "consuming" not in standby.log()
    return standby, port


def test_consumers_take_over_while_a_node_stays_down(
    system: System, nodes: list[RabbitMQNode]
) -> None:
    first, second, last = nodes
    traffic = Traffic(system, things=2)
    system.start("relay")
    active = start_consumer(system, last.url)
    active.wait_for_log("consuming")
    standby, _ = start_standby(system, second.url)
    traffic.change(400, "slow")
    wait_for(lambda: batches(active) > 2, "some batches")
    assert system.waiting() > 0, "no command is left that could overtake others"

    last.kill()
    active.wait_for_log("the broker is away")
    standby.wait_for_log("consuming", seconds=180)
    traffic.settle(seconds=120)

    # A deployment, with an empty queue. The broker may still count the dead node's consumer.
    successor, _ = start_standby(system, first.url)
    assert standby.stop() == 0
    successor.wait_for_log("consuming", seconds=120)
    traffic.change(20)
    traffic.settle()
    assert GAVE_UP not in successor.log()
    if rabbitmq_version() < [4, 2]:  # Later versions keep the token of a node that is down.
        assert GAVE_UP not in standby.log()


def test_subscribed_events_are_read_while_a_node_stays_down(
    system: System, nodes: list[RabbitMQNode]
) -> None:
    if rabbitmq_version() >= [4, 2]:
        pytest.skip("This version keeps the token of a node that is down.")
    _, second, last = nodes
    with Database(system.database_url) as database:
        with_subscriptions.make_table(database.engine)
    sample = {"AGGREGATES": with_subscriptions.__name__, "CARRIER_EXCHANGE": "amq.fanout"}
    active = start_consumer(system, last.url + NO_TIMEOUTS, **sample)
    active.wait_for_log("reading subscribed events")
    standby = start_consumer(system, second.url + NO_TIMEOUTS, **sample)

    last.kill()
    active.wait_for_log("the broker is away")
    standby.wait_for_log("reading subscribed events", seconds=60)
    assert GAVE_UP not in standby.log()


def test_a_foreign_queue_is_taken_over_while_a_node_stays_down(
    system: System, nodes: list[RabbitMQNode]
) -> None:
    first, second, last = nodes
    quick = {"BATCH_SIZE": "1", "LOG_LEVEL": "info"}
    with owner_of(system) as owner:
        owner.declare(QUORUM)
        active = owner.consume(AMQP_URL=f"{last.url}?heartbeat=5", **quick)
        owner.wait_until_read(owner.old)
        standby = owner.consume(AMQP_URL=f"{second.url}?heartbeat=5", **quick)
        wait_for(lambda: get(owner.port, "/readyz")[0] == 200, "a standby consumer")
        active.signal(signal.SIGSTOP)
        places = [str(number) for number in range(100)]
        for place in places:
            owner.send(owner.old, place)
        wait_for(lambda: system.waiting(owner.old) == 80, "messages behind the delivered ones")

        last.kill()
        active.signal(signal.SIGKILL)
        wait_for(lambda: owner.place_count() >= len(places), "all messages", 240)

        # A deployment. The broker may still count the dead node's consumer.
        owner.consume(AMQP_URL=f"{first.url}?heartbeat=5", **quick)
        assert standby.stop() == 0
        owner.send(owner.old, "last")
        wait_for(lambda: owner.place_count() > len(places), "the last message", 240)
        assert owner.places() == {1: [*places, "last"]}


def test_order_is_kept_while_the_leader_of_the_queue_is_frozen(
    system: System, nodes: list[RabbitMQNode]
) -> None:
    first, second, leader = nodes
    traffic = Traffic(system, things=1)
    system.start("relay")
    active = start_consumer(system, first.url + NO_TIMEOUTS)
    active.wait_for_log("consuming")
    standby, port = start_standby(system, second.url + NO_TIMEOUTS)
    wait_for(lambda: system.count("inbox") == 1, "the first command")

    # The active consumer holds 20 commands, and loses its lock but not its connection.
    active.signal(signal.SIGSTOP)
    traffic.change(40)
    wait_for(lambda: system.waiting() == 20, "commands behind those that were delivered")
    os.kill(leader.pid, signal.SIGSTOP)
    try:
        wait_for(lambda: not system.has_consumer(system.queue), "a wrong count of consumers")
        system.execute(
            "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory'"
            " AND pid IN (SELECT pid FROM pg_stat_activity"
            f" WHERE application_name = 'ddd-component {active.pid}')"
        )
        wait_for(lambda: system.has_consumer(system.queue), "a new leader", 180, every=1)
        hold(10, lambda: system.count("inbox") == 1)
        assert "waiting to take over" in get(port, "/readyz")[1]
    finally:
        os.kill(leader.pid, signal.SIGCONT)
    active.signal(signal.SIGKILL)
    standby.wait_for_log("consuming", seconds=180)
    traffic.settle(seconds=120)


@contextmanager
def long_election(nodes: list[RabbitMQNode]) -> Iterator[None]:
    """Kill the last node, and keep the others from electing new leaders for its queues."""
    if rabbitmq_version() >= [4]:
        pytest.skip("Only RabbitMQ 3 is known to refuse messages during an election.")
    _, second, last = nodes
    os.kill(second.pid, signal.SIGSTOP)
    try:
        last.kill()
        yield
    finally:
        os.kill(second.pid, signal.SIGCONT)


def test_a_relay_whose_first_event_meets_a_dead_leader_goes_on(
    system: System, nodes: list[RabbitMQNode]
) -> None:
    with pika.BlockingConnection(pika.URLParameters(nodes[-1].url)) as connection:
        channel = connection.channel()
        channel.queue_declare("subscriber", durable=True, arguments={"x-queue-type": "quorum"})
        channel.queue_bind("subscriber", system.exchange)
    relay = system.start("relay")
    relay.wait_for_log("relaying")
    relay.signal(signal.SIGSTOP)
    system.start("consume")
    system.sender().send([create(str(uuid4()))])
    wait_for(lambda: system.count("outbox") == 1, "an event")

    with long_election(nodes):
        relay.signal(signal.SIGCONT)
        relay.wait_for_log("the broker refuses messages")

    wait_for(lambda: system.count("outbox") == 0, "an empty outbox", 30)
    assert system.waiting("subscriber") == 1


def test_a_client_whose_first_command_meets_a_dead_leader_goes_on(
    system: System, nodes: list[RabbitMQNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("AGGREGATES", DEFAULT_AGGREGATES)
    monkeypatch.setenv("AMQP_URL", system.amqp_url)
    monkeypatch.setenv("DATABASE_URL", system.database_url)
    monkeypatch.setenv("COMPONENT_NAME", system.name)
    command = Create()
    with Client() as client:
        with long_election(nodes), pytest.raises(TimeoutError, match="refused"):
            client.send(command, timeout=3)

        client.send(command, timeout=30)

    assert system.waiting() == 1
