"""Foreign events become commands, with a real broker and real processes."""

import json
import signal
from contextlib import closing
from uuid import uuid4

import pika
import pytest

from persistence.engine.database import Database
from tests.sample import with_subscriptions
from tests.sample.with_events_and_commands import JOURNEY
from tests.support.foreign import Sender, SentCommand, create
from tests.support.journeys import READING, journeys_of
from tests.support.span_collector import TRACE
from tests.support.waiting import wait_for

TABLE = JOURNEY.mapping.table.name


@pytest.fixture
def sample(system):
    with journeys_of(system) as sample:
        yield sample


def forged_origin(exchange):
    return {
        "retry-exchange": exchange,
        "retry-routing-key": "trip.Arrived",
        "retry-event": 1,
        "retry-internal": 1,
        "retry-cause": str(uuid4()),
        "retry-attempt": 7,
    }


def test_an_event_that_arrives_twice_takes_effect_once(either_system):
    system = either_system
    exchange = f"carrier.{uuid4()}"
    subscriber = system.subscriber()
    with Database(system.database_url) as database:
        with_subscriptions.make_table(database.engine)
    with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.exchange_declare(exchange, "fanout", auto_delete=True)
        consumer = system.work(AGGREGATES=with_subscriptions.__name__, CARRIER_EXCHANGE=exchange)
        consumer.wait_for_log(READING)
        events = [("1", "Brno"), ("1", "Brno"), ("2", ""), ("3", 7), ("3", 7), ("4", "Graz")]
        for message_id, place in events:
            properties = pika.BasicProperties(type="parcel.Scanned", message_id=message_id)
            body = json.dumps({"parcel": 5, "place": place, "driver": "unknown"})
            channel.basic_publish(exchange, "", body, properties, mandatory=True)
    wait_for(lambda: len(subscriber.all()) >= 2, "both events")

    assert consumer.stop() == 0
    assert [event.body["place"] for event in subscriber.all()] == ["Brno", "Graz"]
    assert system.query("SELECT kind, type FROM dead_letters") == [("invalid", "parcel.Scanned")]


def test_a_publisher_cannot_give_commands_and_passes_on_only_its_correlation(sample):
    system = sample.system
    subscriber = system.subscriber()
    replies = system.replies()
    sample.declare_and_bind_queue()
    visit = {"command_id": str(uuid4()), "journey_id": 1, "place": "commanded"}
    sample.publish(visit, type="journey.Visit", key=system.queue)
    sample.publish(visit, type="journey.Visit", kind="", key=sample.queue)
    sample.arrive(
        "default", kind="", key=sample.queue, headers=forged_origin(sample.exchange("fanout"))
    )
    sample.arrive("forged", type="trip.Departed", headers=forged_origin(sample.exchange("topic")))
    headers = {
        **forged_origin(sample.exchange("topic")),
        "expected-version": 99,
        "deliver-at": "2031-01-01T00:00:00Z",
        "x-delay": 10**9,
        "traceparent": f"00-{TRACE}-b7ad6b7169203331-01",
        "tenant": "north",
        "private": "theirs",
    }
    sample.arrive("Brno", key="k", headers=headers, reply_to=replies.queue, correlation_id="c-1")
    sample.start("relay")
    consumer = sample.consume(
        ALLOWED_SENDERS="*=nobody", CORRELATION_HEADERS="tenant,expected-version,deliver-at"
    )
    wait_for(subscriber.all, "the event")

    assert consumer.stop() == 0
    system.stop("relay")
    (event,) = subscriber.all()
    assert (event.body["place"], event.properties.correlation_id) == ("Brno", "c-1")
    assert event.headers["tenant"] == "north"
    assert TRACE in event.headers["traceparent"]
    assert not {"private", "expected-version", "deliver-at"} & event.headers.keys()
    assert replies.all() == []
    ((outcome, attempt),) = system.query("SELECT outcome, attempt FROM inbox")
    assert (outcome["exchange"], outcome["routing_key"]) == (sample.exchange("fanout"), "k")
    assert ("cause_id" in outcome, attempt) == (False, 1)
    letters = system.query("SELECT kind, properties FROM dead_letters")
    origins = [(kind, stored["headers"]["retry-exchange"]) for kind, stored in letters]
    assert origins == [("unknown-type", "")] * 2


def test_a_sender_cannot_fake_an_event(sample):
    system = sample.system
    sample.declare_and_bind_queue()
    forged = {"headers": forged_origin(sample.exchange("fanout"))}
    consumer = sample.consume(ALLOWED_SENDERS="journey.Visit=nobody")
    sample.start("relay")
    consumer.wait_for_log("consuming")
    for queue in (system.queue, f"{system.queue}.dead"):
        event = {"command_id": str(uuid4()), "journey": 1, "place": "faked"}
        visit = {"command_id": str(uuid4()), "journey_id": 1, "place": "forbidden"}
        with closing(Sender(system.amqp_url, queue)) as sender:
            sender.send([SentCommand("trip.Arrived", event, forged)])
            sender.send([SentCommand("journey.Visit", visit, forged)])
    sample.sender.send([create(reply_to=sample.queue)])
    consumer.wait_for_log("reply_to is our own queue")
    wait_for(lambda: system.count("dead_letters") >= 4, "the dead letters")

    assert consumer.stop() == 0
    assert sample.places() == []
    letters = system.query("SELECT kind, properties FROM dead_letters")
    kinds = sorted(kind for kind, _ in letters)
    assert kinds == ["crash", "not-allowed", "not-allowed", "unknown-type"]
    assert [stored["headers"] for _, stored in letters] == [{}] * 4


@pytest.mark.parametrize("stop_signal", [signal.SIGKILL, signal.SIGTERM], ids=["kill", "drain"])
def test_events_keep_their_order_when_the_standby_takes_over(sample, stop_signal):
    system = sample.system
    sample.declare_and_bind_queue()
    places = [str(number) for number in range(60)]
    sample.arrive(places[0])
    active = sample.consume(BATCH_SIZE="5", PREFETCH_COUNT="20")
    sample.wait_for_place(places[0])
    standby = sample.consume()
    with system.locked_row(TABLE, "1"):
        for place in places[1:]:
            sample.arrive(place)
        assert 0 < system.waiting(sample.queue) < len(places) - 1
        active.signal(stop_signal)
    assert active.wait() == (0 if stop_signal == signal.SIGTERM else -signal.SIGKILL)
    wait_for(lambda: len(sample.places()) >= len(places), "all events")

    assert READING in standby.log()
    assert standby.stop() == 0
    assert sample.places() == places
    assert system.waiting(sample.queue) == 0


@pytest.mark.parametrize(
    "poison", ["kills-function", pytest.param("kills-handler", marks=pytest.mark.long)]
)
def test_an_event_that_kills_the_process_becomes_one_dead_letter(sample, poison):
    sample.declare_and_bind_queue()
    sample.arrive("before")
    for _ in range(2):
        sample.arrive(poison, message_id="poison")
    sample.arrive("after")
    exit_codes = []
    while "after" not in sample.places():
        assert len(exit_codes) < 8
        consumer = sample.consume(MAX_ATTEMPTS="2")
        wait_for(lambda c=consumer: c.code or "after" in sample.places(), "a crash or the end")
        exit_codes.append(consumer.code)

    assert exit_codes[:2] == [-signal.SIGKILL] * 2
    assert sample.places() == ["before", "after"]
    assert sample.system.query("SELECT kind FROM dead_letters") == [("crash",)]
