"""The active consumer's token, on a real broker."""

import pika
import pytest

from tests.support.foreign import create, parameters_without_heartbeat
from tests.support.health import get
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.dev.ports import find_free_port


def test_a_consumer_waits_for_the_token_says_so_and_then_holds_it(system: System) -> None:
    token = f"{system.queue}.lock1"
    port = find_free_port()
    system.sender().send([create()])
    with pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url)) as predecessor:
        predecessor.channel().queue_declare(token, exclusive=True)
        consumer = system.start("consume", HTTP_PORT=str(port))
        consumer.wait_for_log("waiting to take over the queue")
        assert get(port, "/readyz") == (503, "waiting to take over the queue\n")
        assert not system.has_consumer(system.queue)
    wait_for(lambda: system.count("inbox") == 1, "the command")
    assert get(port, "/readyz") == (200, "ok\n")
    wait_for(lambda: system.count("processes", f"uses_token AND token = '{token}'"), "the record")
    with (
        pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url)) as other,
        pytest.raises(pika.exceptions.ChannelClosedByBroker, match="RESOURCE_LOCKED"),
    ):
        other.channel().queue_declare(token, exclusive=True)
