"""A small message that unpacks to a gigabyte becomes a dead letter, and stops no queue."""

import gzip
import resource
from time import monotonic

import pytest

from benchmarks.processes import peak_memory
from tests.extended.foreign_queues import listings, unlimited
from tests.support.foreign_queues import CLASSIC, owner_of
from tests.support.waiting import wait_for

BOMB = gzip.compress(bytes(2**24)) * 64
GOOD = gzip.compress(b'{"order_id": 5}')


@pytest.fixture
def owner(system):
    with owner_of(system) as owner:
        yield owner
        system.delete_queue(f"{system.name}-gzip")


def test_the_function_of_the_manual_refuses_it(owner):
    queue = f"{owner.system.name}-gzip"
    owner.declare(CLASSIC, queue)
    consumer = owner.consume(AGGREGATES=listings.__name__)
    resource.prlimit(consumer.pid, resource.RLIMIT_DATA, (512 * 10**6, 512 * 10**6))
    owner.wait_until_read(queue)

    started_at = monotonic()
    for body in (BOMB, GOOD):
        owner.channel.basic_publish("", queue, body)
    wait_for(owner.places, "the next message")
    print(f"It has taken {monotonic() - started_at:.2f} s.")

    assert owner.system.query("SELECT body FROM dead_letters") == [(BOMB,)]
    assert peak_memory(consumer.pid) < 200 * 10**6


def test_the_probe_finds_it_after_a_function_without_a_limit_has_met_it(owner):
    owner.declare(CLASSIC, owner.plain)
    for body in (BOMB, GOOD):
        owner.channel.basic_publish("", owner.plain, body)
    owner.system.take_and_die(owner.plain)

    started_at = monotonic()
    consumer = owner.consume(AGGREGATES=unlimited.__name__)
    resource.prlimit(consumer.pid, resource.RLIMIT_DATA, (512 * 10**6, 512 * 10**6))
    wait_for(owner.places, "the next message")
    print(f"It has taken {monotonic() - started_at:.2f} s.")

    assert owner.system.query("SELECT kind, body FROM dead_letters") == [("crash", BOMB)]
    assert peak_memory(consumer.pid) < 200 * 10**6
