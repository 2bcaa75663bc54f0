"""A message above the size limit becomes one whole dead letter, in a process of 512 MB."""

import json
import resource
from contextlib import closing
from hashlib import sha256
from random import Random
from time import sleep
from uuid import uuid4

import pika
import pytest
from sqlalchemy import make_url

from benchmarks.processes import peak_memory
from tests.sample import with_all_sources
from tests.support.foreign_queues import QUORUM, owner_of
from tests.support.incoming import insert_rows
from tests.support.postgresql import as_worker
from tests.support.proxy import Proxy
from tests.support.waiting import wait_for
from worker.amqp.url import build_connection_parameters

MB = 10**6
PROJECT = {"AGGREGATES": with_all_sources.__name__}
QUEUES = ("commands", "subscription", "foreign")
JOURNEYS = {"commands": 1, "subscription": 2, "foreign": 3, "incoming": 4}
long = pytest.mark.long


class Senders:
    """Sends places to a journey for each source of the sample, in bodies of any size."""

    def __init__(self, owner):
        self.owner = owner
        self.system = owner.system
        self.queues = {
            "commands": self.system.queue,
            "subscription": f"{self.system.name}.subscriptions",
            "foreign": owner.old,
        }
        self.exchange = f"{self.system.name}.fanout"
        owner.channel.confirm_delivery()
        owner.channel.exchange_declare(self.exchange, "fanout", auto_delete=True)
        owner.declare(QUORUM, owner.old)
        self.system.call("declare", **PROJECT)

    def send(self, source, place, size=0, **properties):
        """Send a message, and return the hash of its body."""
        message_id = str(uuid4())
        content = {"journey": JOURNEYS[source], "place": place}
        if source in ("commands", "incoming"):
            content = {"command_id": message_id, "journey_id": JOURNEYS[source], "place": place}
        body = json.dumps(content).encode().ljust(size)
        type_ = "trip.Arrived" if source == "subscription" else "journey.Visit"
        if source == "incoming":
            row = {"component": self.system.name, "type": type_, "headers": None}
            insert_rows(self.system, [row | {"body": body.decode()}])
        else:
            route = (self.exchange, "") if source == "subscription" else ("", self.queues[source])
            sent = pika.BasicProperties(type=type_, message_id=message_id, **properties)
            self.owner.channel.basic_publish(*route, body, sent)
        return sha256(body).hexdigest()

    def take_and_die(self, source):
        parameters = build_connection_parameters(self.system.amqp_url, "dying", heartbeat=0)
        with pika.BlockingConnection(parameters) as connection:
            channel = connection.channel()
            wait_for(lambda: channel.basic_get(self.queues[source])[0], "a message")

    def consume(self, **settings):
        consumer = self.owner.consume(**PROJECT, **settings)
        limit = 512 * 2**20  # It counts reserved memory, too.
        resource.prlimit(consumer.pid, resource.RLIMIT_DATA, (limit, limit))
        return consumer

    def wait_for_places(self, consumer, count):
        def has_ended():
            return consumer.code is not None or self.owner.place_count() >= count

        wait_for(has_ended, "the places", 180)
        assert consumer.code is None, consumer.log()

    def dead_hashes(self):
        query = "SELECT body FROM dead_letters WHERE id = :id AND body_bytes = length(body)"
        return sorted(
            sha256(self.system.query(query, id=letter_id)[0][0]).hexdigest()
            for (letter_id,) in self.system.query("SELECT id FROM dead_letters")
        )

    def assert_peak(self, consumer):
        peak = peak_memory(consumer.pid) // MB
        print(f"The consumer has reached {peak} MB.")
        assert peak < 350


@pytest.fixture
def senders(either_system):
    with owner_of(either_system) as owner:
        senders = Senders(owner)
        yield senders
        either_system.delete_queue(senders.queues["subscription"])


@pytest.mark.parametrize("sizes", [(2, 9), pytest.param((100, 100, 2, 20), marks=long)])
def test_each_is_kept_whole_and_the_next_message_is_applied(senders, sizes):
    """All wait at the start, so the three connections receive them at the same time."""
    hashes = {
        (source, number): senders.send(source, f"{size}MB", size * MB)
        for number, size in enumerate(sizes)
        for source in JOURNEYS
    }
    del hashes["foreign", sizes.index(2)]
    for source in JOURNEYS:
        senders.send(source, "next")

    consumer = senders.consume()
    senders.wait_for_places(consumer, 5)

    assert senders.owner.places() == {1: ["next"], 2: ["next"], 3: ["2MB", "next"], 4: ["next"]}
    assert senders.dead_hashes() == sorted(hashes.values())
    assert senders.system.count("dead_letters", "kind <> 'too-large'") == 0
    senders.assert_peak(consumer)


def test_with_a_higher_limit_each_is_replayed(senders):
    """Of 5 MB, the consumer parses nothing, so the inbox has the hash of the bare bytes."""
    for source in JOURNEYS:
        senders.send(source, "2MB", 2 * MB)
        senders.send(source, "5MB", 5 * MB)
    consumer = senders.consume()
    wait_for(lambda: senders.system.count("dead_letters") == 7, "the dead letters")
    assert consumer.stop() == 0

    higher = {"MAX_MESSAGE_BYTES": str(6 * MB)}
    senders.consume(**higher)
    senders.system.call("dead", "replay", "--all", "--yes", **PROJECT, **higher)

    assert senders.owner.places() == {journey: ["2MB", "5MB"] for journey in JOURNEYS.values()}
    assert senders.system.count("dead_letters") == 0


def test_a_limit_that_is_set_holds_for_a_foreign_queue(senders):
    refused = senders.send("foreign", "refused", 2001)
    senders.send("foreign", "accepted", 2000)
    senders.wait_for_places(senders.consume(MAX_MESSAGE_BYTES="2000"), 1)
    assert senders.dead_hashes() == [refused]


@pytest.mark.parametrize("size", [9, pytest.param(100, marks=long)])
def test_one_that_has_come_back_twice_is_kept_whole(senders, size):
    hashes = [senders.send(source, "large", size * MB) for source in QUEUES]
    for source in QUEUES:
        senders.take_and_die(source)
        senders.take_and_die(source)
        senders.send(source, "next")

    consumer = senders.consume()
    senders.wait_for_places(consumer, 3)
    wait_for(lambda: senders.system.count("dead_letters") == 3, "the dead letters")

    assert senders.dead_hashes() == sorted(hashes)
    senders.assert_peak(consumer)


@pytest.mark.parametrize("size", [9, pytest.param(100, marks=long)])
def test_one_from_the_dead_letter_queue_is_kept_whole(senders, size):
    system = senders.system
    expired = senders.send("commands", "expired", size * MB, expiration="1")
    wait_for(lambda: system.waiting(f"{system.queue}.dead"), "its expiry", 60)
    refused = senders.send("commands", "large", size * MB)
    senders.send("commands", "next")

    consumer = senders.consume()
    senders.wait_for_places(consumer, 1)
    wait_for(lambda: system.count("dead_letters") == 2, "the dead letters")

    assert senders.dead_hashes() == sorted([expired, refused])
    senders.assert_peak(consumer)


class SlowLink(Proxy):
    def _pass_on(self, source, data):
        sleep(len(data) / (3 * MB))
        super()._pass_on(source, data)


@pytest.mark.parametrize("either_system", ["postgresql"], indirect=True)
def test_one_that_takes_longer_to_send_than_a_statement_may_take_is_kept_whole(senders):
    bodies = [Random(size).randbytes(size) for size in (8 * 2**20, 20 * MB)]
    for body in bodies:
        senders.owner.channel.basic_publish("", senders.system.queue, body)
    senders.send("commands", "next")
    url = make_url(as_worker(senders.system.database_url))
    broker_url = senders.system.amqp_url.partition("?")[0]
    with closing(SlowLink(url.port)) as link:
        consumer = senders.consume(
            AMQP_URL=f"{broker_url}?heartbeat=10",  # A statement gets half of that.
            DATABASE_URL=url.set(port=link.port).render_as_string(hide_password=False),
        )
        senders.wait_for_places(consumer, 1)
    assert senders.dead_hashes() == sorted(sha256(body).hexdigest() for body in bodies)
