"""The examples `send` and `follow` survive the loss of processes, queues and the broker."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.clients import LANGUAGES, clients_of, table_of
from tests.support.system import Process, System, running_system
from tests.support.waiting import wait_for
from tools.rabbitmq import RabbitMQNode, private_rabbitmq

VALUES = [f"value {number}" for number in range(500)]
ROUNDS = 3


@pytest.fixture
def broker() -> Iterator[RabbitMQNode]:
    """A broker that may be killed."""
    with private_rabbitmq(print) as node:
        yield node


@pytest.mark.long
@pytest.mark.timeout(300)
def test_senders_the_component_and_followers_agree_whatever_is_killed(
    broker: RabbitMQNode, migrated_postgresql_url: str, tmp_path: Path
) -> None:
    with (
        running_system(broker.url, migrated_postgresql_url, tmp_path) as system,
        clients_of(system, tmp_path) as clients,
    ):
        senders = [clients.sender(language) for language in LANGUAGES]
        followers = [clients.follower(language) for language in LANGUAGES]
        for client in (*senders, *followers):
            client.start()
        for number in range(ROUNDS):
            component = start(system)
            for sender in senders:
                sender.wait_until_done()
            broker.save_queue_names()
            for sender in senders:
                sender.start(*VALUES)
            entities = system.count("entities")
            wait_for(lambda before=entities: system.count("entities") > before, "a new one")
            restart(broker)
            component.signal(9)
            component.wait()
            for follower in followers:
                follower.kill()
                if number % 2:
                    system.delete_queue(follower.queue())
                follower.start()
        start(system)
        for sender in senders:
            sender.wait_until_done()
        sent = {id: (2, value) for sender in senders for id, value in sender.sent().items()}
        assert len(sent) == ROUNDS * len(VALUES) * len(senders)
        wait_for(lambda: table_of(system) == sent, "what was sent", 60)
        for follower in followers:
            wait_for(lambda table=follower.followed: table() == sent, "a follower", 60)


def start(system: System) -> Process:
    settings = {"AGGREGATES": "worker.aggregates", "ALLOWED_SENDERS": "SendSnapshot=guest"}
    return system.start("run", BATCH_SIZE="20", PREFETCH_COUNT="40", **settings)


def restart(broker: RabbitMQNode) -> None:
    before = broker.pid
    broker.kill()
    broker.start()
    assert broker.pid != before
