"""examples/faults.py repeats, reorders and drops events, so that a subscriber can be tested."""

import subprocess
from collections.abc import Iterator
from contextlib import closing
from uuid import uuid4

import pika
import pytest

from tests.support.foreign import Subscriber, create, update
from tests.support.project import PYTHON, ROOT, environment
from tests.support.system import System
from tests.support.waiting import wait_for


@pytest.fixture
def faulty(system: System) -> Iterator[str]:
    """Start the example beside the component; return the exchange that it names."""
    with subprocess.Popen(
        [PYTHON, "-m", "examples.faults"],
        cwd=ROOT,
        env=environment(AMQP_URL=system.amqp_url, COMPONENT_NAME=system.name),
        stdout=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            assert process.stdout
            yield process.stdout.readline().split()[-1].rstrip(".")
        finally:
            process.kill()
    with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
        connection.channel().exchange_delete(f"{system.name}.faulty")


def test_a_subscriber_can_try_repeated_early_and_missing_events(
    system: System, faulty: str
) -> None:
    system.work()
    sender, thing = system.sender(), str(uuid4())
    with closing(Subscriber(system.amqp_url, faulty)) as subscriber:
        sender.send([update(thing, "too soon"), create(thing)])
        sender.send(update(thing, "x") for _ in range(6))
        wait_for(lambda: len(subscriber.heard) >= 9, "all but the missing event")
        assert versions(subscriber) == [None, None, 1, 2, 2, 4, 3, 6, 7]
        sender.send([update(thing, "x")])
        wait_for(lambda: len(subscriber.heard) >= 11, "the missing event")
        assert versions(subscriber)[-2:] == [8, 5]


def versions(subscriber: Subscriber) -> list[int | None]:
    return [event.headers.get("aggregate-version") for event in subscriber.all()]
