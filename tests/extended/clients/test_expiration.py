"""A command with `expiration` fails if it waits too long, and an expired repeat does no harm."""

import asyncio
import signal
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import pika
import pytest
from sqlalchemy import NullPool, create_engine

from domain.messages import Command
from tests.extended.clients.test_client import client_variables
from tests.sample.thing import Create, UpdateValue, new_thing_id
from tests.support.foreign import Subscriber, create
from tests.support.incoming import insert
from tests.support.system import System
from tests.support.waiting import hold, wait_for
from worker import Client, Result
from worker.client.encoding import MAX_EXPIRATION

SHORT = timedelta(milliseconds=50)


@pytest.fixture
def client(system: System, monkeypatch: pytest.MonkeyPatch) -> Iterator[Client]:
    system.call_in_process("declare")
    for name, value in client_variables(system).items():
        monkeypatch.setenv(name, value)
    with Client() as client:
        yield client


@pytest.fixture
def events(system: System) -> Subscriber:
    return system.subscriber()


def new_create() -> Create:
    return Create(thing_id=new_thing_id())


def let_expire(system: System, client: Client, command: Command) -> None:
    """Call while no consumer runs, and wait until the broker has moved the message."""
    dead_queue = f"{system.queue}.dead"
    count = system.waiting(dead_queue)
    with pytest.raises(TimeoutError):
        client.call(command, timeout=1, expiration=SHORT)
    wait_for(lambda: system.waiting(dead_queue) == count + 1, "the message to expire")


def settle_expired(system: System, client: Client, events: Subscriber, **settings: str) -> set[str]:
    """Start a worker, and return the ids of the expired commands that it has failed."""
    last = new_create()  # The dead-letter queue is read in order.
    last_id = str(last.command_id)
    let_expire(system, client, last)
    system.work(**settings)

    def announced() -> set[str]:
        return {event.body["command_id"] for event in events.of_type("CommandFailed")}

    wait_for(lambda: last_id in announced(), "the last expired command", 60)
    assert system.count("dead_letters") == len(announced())
    assert system.count("inbox", "status = 'failed'") == len(announced())
    return announced() - {last_id}


def versions(system: System, command: Create) -> list[tuple[object, ...]]:
    return system.query("SELECT version FROM sample_things WHERE id = :id", id=command.thing_id)


def test_each_method_sets_the_property(system, client):
    client.send(new_create())
    client.send(new_create(), expiration=MAX_EXPIRATION)
    asyncio.run(client.send_async(new_create(), expiration=timedelta(seconds=60.0019)))
    with pytest.raises(TimeoutError):
        client.call(new_create(), timeout=0.5, expiration=timedelta(minutes=2))
    with pytest.raises(TimeoutError):
        asyncio.run(client.call_async(new_create(), timeout=0.5, expiration=timedelta(minutes=3)))
    wait_for(lambda: system.waiting() == 5, "all messages")
    with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
        channel = connection.channel()
        found = [channel.basic_get(system.queue, auto_ack=True)[1].expiration for _ in range(5)]
    assert found == [None, "315360000000", "60001", "120000", "180000"]


def test_a_call_without_a_consumer_expires_and_only_a_replay_applies_it(system, client):
    command = new_create()
    with ThreadPoolExecutor() as pool:
        call = pool.submit(client.call, command, timeout=60, expiration=SHORT)
        wait_for(lambda: system.waiting(f"{system.queue}.dead"), "the message to expire")
        system.work()
    outcome = call.result()
    assert (outcome.result, outcome.body["code"]) == (Result.FAILED, "expired")
    assert client.call(command) == outcome
    assert client.call(command, expiration=timedelta(minutes=1)) == outcome
    assert versions(system, command) == []

    system.replay_the_dead_letter()
    wait_for(lambda: versions(system, command) == [(1,)], "the replay")


def test_a_command_expires_behind_one_without_expiration(system, client):
    client.send(new_create())
    late = new_create()
    client.send(late, expiration=SHORT)
    hold(0.2)
    system.work()
    wait_for(lambda: system.count("inbox") == 2, "both outcomes")
    assert client.call(late).body["code"] == "expired"


def test_a_command_that_a_consumer_has_fetched_does_not_expire(system, client):
    consumer = system.work()
    client.call(new_create())
    consumer.signal(signal.SIGSTOP)
    command = new_create()
    client.send(command, expiration=timedelta(seconds=0.5))
    hold(1)
    consumer.signal(signal.SIGCONT)
    wait_for(lambda: versions(system, command), "the late command")


def test_an_expired_repeat_leaves_applied_and_waiting_commands_alone(system, client, events):
    applied, dated = new_create(), new_create()
    retried = UpdateValue(thing_id=applied.thing_id, value="bug")
    behind = UpdateValue(thing_id=applied.thing_id, value="last")
    system.start("consume", module="tests.support.misbehaving", RETRY_DELAYS="3600")
    client.send(applied)
    wait_for(lambda: versions(system, applied), "the consumer")
    client.send(dated, deliver_at=datetime.now(UTC) + timedelta(hours=1))
    for command in (retried, behind):  # In the table, their own time runs out without effect.
        client.send(command, expiration=timedelta(seconds=2))
    wait_for(lambda: system.count("retries") == 3, "the waiting commands")
    system.stop("consume")
    waiting = "SELECT id, reason, attempt, due_at FROM retries ORDER BY id"
    before = system.query(waiting)

    commands = (applied, dated, retried, behind)
    for command in commands:
        let_expire(system, client, command)
    assert settle_expired(system, client, events) == set()
    assert system.query(waiting) == before

    for command in (dated, retried):
        system.call("waiting", "now", str(command.command_id))
    assert [client.call(command).new_version for command in commands] == [1, 1, 2, 3]
    assert (versions(system, applied), versions(system, dated)) == ([(3,)], [(1,)])


def test_an_expired_repeat_leaves_a_committed_row_alone(system, client, events):
    expired_first, committed_first = new_create(), new_create()
    insert(system, [create() for _ in range(200)])  # The expired messages arrive meanwhile.
    let_expire(system, client, expired_first)
    with create_engine(system.database_url, poolclass=NullPool).begin() as connection:
        client.send(expired_first, connection=connection)
        client.send(committed_first, connection=connection)
    let_expire(system, client, committed_first)

    assert settle_expired(system, client, events, BATCH_SIZE="5") == set()
    for command in (expired_first, committed_first):
        assert client.call(command).result is Result.APPLIED
        assert versions(system, command) == [(1,)]


@pytest.mark.parametrize("expirations", [(SHORT, None), (None, SHORT)])
def test_an_expired_and_a_queued_copy_have_one_outcome(system, client, expirations):
    command = new_create()
    system.sender().send_at_once(create() for _ in range(200))
    for expiration in expirations:
        client.send(command, expiration=expiration)
    hold(0.2)
    system.work(BATCH_SIZE="5")
    outcome = client.call(command)
    effects = (len(versions(system, command)), system.count("dead_letters", "kind = 'expired'"))
    assert effects == ((1, 0) if outcome.result is Result.APPLIED else (0, 1))
