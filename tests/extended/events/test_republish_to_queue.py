"""`republish --to` succeeds only if the queue has taken every event."""

import json
from subprocess import CalledProcessError

import pika
import pytest

from tests.support.foreign import create, parameters_without_heartbeat
from tests.support.waiting import wait_for
from worker.operations.republishing import EVENTS_PER_PAGE, EventsNotTaken, Republication


@pytest.fixture
def channel(system):
    with pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url)) as connection:
        yield connection.channel()


def apply(system, count):
    system.work()
    system.sender().send([create() for _ in range(count)])
    wait_for(lambda: system.count("inbox") == count and not system.count("outbox"), "the events")


def republish(system, queue):
    return system.call("republish", "--since", "1h", "--to", queue, "--yes", "--json")


def test_a_full_queue_fails_the_command_on_any_page(system, channel):
    count = EVENTS_PER_PAGE + 10
    apply(system, count)

    def declare(room):
        limits = {"x-max-length": room, "x-overflow": "reject-publish"}
        return channel.queue_declare("", exclusive=True, arguments=limits).method.queue

    for room in (0, 3, count - 1):
        with pytest.raises(CalledProcessError) as failure:
            republish(system, declare(room))
        assert failure.value.returncode == 1
        assert f"Stopped after {room} of {count} events" in failure.value.stderr
        assert "is probably full" in failure.value.stderr
    assert json.loads(republish(system, declare(count)))["republished"] == count


def test_a_queue_that_is_deleted_meanwhile_fails_the_command(system, channel, monkeypatch):
    apply(system, 2)
    queue = channel.queue_declare("", exclusive=True).method.queue
    plan = Republication.plan

    def plan_and_delete(republication):
        plan(republication)
        channel.queue_delete(queue)

    monkeypatch.setattr(Republication, "plan", plan_and_delete)
    with pytest.raises(EventsNotTaken, match="no longer exists"):
        system.call_in_process("republish", "--since", "1h", "--to", queue, "--yes")


@pytest.mark.parametrize("queue_type", ["classic", pytest.param("quorum", marks=pytest.mark.long)])
def test_a_queue_that_drops_its_oldest_fails_the_command(system, channel, queue_type):
    apply(system, 5)
    queue = f"{system.name}.small"
    arguments = {"x-max-length": 7, "x-queue-type": queue_type}
    channel.queue_declare(queue, durable=True, arguments=arguments)
    republish(system, queue)
    with pytest.raises(CalledProcessError) as failure:
        republish(system, queue)
    channel.queue_delete(queue)
    assert "3 of its messages are gone" in failure.value.stderr


def test_a_stream_whose_length_lags_fails_nothing(system, channel):
    apply(system, 5)
    queue = f"{system.name}.stream"
    channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "stream"})
    assert json.loads(republish(system, queue))["republished"] == 5
    channel.queue_delete(queue)
