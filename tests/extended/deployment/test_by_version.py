"""What differs between RabbitMQs: `make compat` runs it on others."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pika
import pytest

from tests.support.clients import LANGUAGES, clients_of
from tests.support.doctor import (
    ManagedBroker,
    declared,
    diagnosed,
    only_finding,
)
from tests.support.system import System
from tests.support.waiting import wait_for
from tools.rabbitmq import RabbitMQNode, rabbitmq_version
from tools.servers import install_programs, server_folder
from worker.amqp.broker import Broker
from worker.amqp.publisher import Publisher, PublishStatus
from worker.tooling.dev.ports import find_free_port

OLD_FLAGS = "quorum_queue,implicit_default_bindings,virtual_host_metadata,user_limits"


@pytest.fixture
def upgraded() -> Iterator[ManagedBroker]:
    """A RabbitMQ that was upgraded from before 3.9: nobody has enabled what is new since."""
    install_programs()
    with server_folder("rabbitmq") as folder:
        (folder / "no-environment").write_text(f"FEATURE_FLAGS={OLD_FLAGS}\n")
        port = find_free_port()
        config = f"management.tcp.ip = 127.0.0.1\nmanagement.tcp.port = {port}"
        node = RabbitMQNode(folder, config=config, plugins=["rabbitmq_management"])
        try:
            node.start(240)  # it starts anew for each plugin that brings flags
            yield ManagedBroker(node, port)
        finally:
            node.stop()


def version(managed_broker: ManagedBroker) -> tuple[int, ...]:
    with Broker(managed_broker.node.url, "test", 30) as broker:
        return tuple(int(number) for number in broker.version.split(".")[:2])


@pytest.mark.parametrize("language", LANGUAGES)
def test_an_example_sends_what_no_other_command_overtakes(
    language: str, system: System, tmp_path: Path
) -> None:
    system.declare()
    parameters = pika.URLParameters(system.amqp_url)
    with (
        clients_of(system, tmp_path) as clients,
        closing(pika.BlockingConnection(parameters)) as connection,
    ):
        clients.sender(language).start("blue")
        channel = connection.channel()
        wait_for(system.waiting, "a command")
        _, properties, _ = channel.basic_get(system.queue, auto_ack=True)
        assert properties.priority in {4, None}  # which is the same


def test_a_direct_reply_that_was_heard_does_not_count_as_returned(amqp_url: str) -> None:
    with Broker(amqp_url, "test", 30) as broker:
        asking, answering = Publisher(broker), Publisher(broker)
        asking.wait(lambda: asking.ready)
        answering.wait(lambda: answering.ready)
        heard: list[bytes] = []
        asking.consume_direct_replies(lambda message: heard.append(message.body))
        channel = broker.channel()
        queue = broker.call(channel.queue_declare, queue="", exclusive=True).queue
        asked: list[str] = []
        channel.basic_consume(queue, lambda *told: asked.append(told[2].reply_to), auto_ack=True)
        question = pika.BasicProperties(reply_to="amq.rabbitmq.reply-to")
        replies: list[PublishStatus] = []

        def is_heard() -> bool:
            """Ask and answer once more: RabbitMQ 4.0 loses the first replies after its start."""
            asked.clear()
            asking.publish("", queue, b"?", question)
            asking.wait(lambda: asked)
            replies.append(answering.publish("", asked[0], b"!", pika.BasicProperties()))
            answering.wait(lambda: replies[-1].confirmed)
            broker.step(0.1)
            return bool(heard)

        wait_for(is_heard, "a reply")
        assert not any(reply.returned for reply in replies)


@pytest.mark.skipif(
    [] < rabbitmq_version() < [4], reason="quorum queues have priorities from RabbitMQ 4.0 on"
)
def test_the_doctor_counts_commands_of_other_priorities(
    managed_broker: ManagedBroker, migrated_sqlite_url: str
) -> None:
    if version(managed_broker) < (4, 0):  # it was installed after the tests were collected
        pytest.skip("quorum queues have priorities from RabbitMQ 4.0 on")
    who = declared(managed_broker.component(migrated_sqlite_url))
    with closing(pika.BlockingConnection(pika.URLParameters(who.amqp_url))) as connection:
        for priority in (None, 4, 9):
            properties = pika.BasicProperties(priority=priority)
            connection.channel().basic_publish("", who.command_queue, b"", properties)
        wait_for(lambda: diagnosed(who, "mixed-priorities"), "statistics", 30)
    assert ": 1 with priority " in only_finding(diagnosed(who, "mixed-priorities")).sentence


@pytest.mark.long
@pytest.mark.server
@pytest.mark.skipif(rabbitmq_version() >= [3, 12], reason="later ones always have the flag on")
def test_the_doctor_misses_the_flag_without_which_dead_letters_may_be_lost(
    upgraded: ManagedBroker, migrated_sqlite_url: str
) -> None:
    who = declared(upgraded.component(migrated_sqlite_url))
    finding = only_finding(diagnosed(who, "feature-flag-disabled", "stream_queue"))
    assert (finding.state, "enable_feature_flag" in finding.remedy) == ("wrong", True)
