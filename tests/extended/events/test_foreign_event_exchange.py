"""A component publishes to an exchange that another system owns."""

import json
import signal
from contextlib import closing, contextmanager

import pika
import pytest

from persistence.engine.database import Database
from tests.sample import with_events_and_commands
from tests.support.foreign import Sender, create
from tests.support.system import running_system
from tests.support.waiting import hold, wait_for
from tools.rabbitmq import private_rabbitmq

CREATED = "thing.Created"
MISSING = "events wait for their missing exchange"


@contextmanager
def owner(url):
    with pika.BlockingConnection(pika.URLParameters(url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        yield channel


def take_ids(channel, queue):
    ids = set()
    for _ in range(channel.queue_declare(queue, passive=True).method.message_count):
        ids.add(json.loads(channel.basic_get(queue, auto_ack=True)[2])["command_id"])
    return ids


def test_an_exchange_of_another_type_is_refused_with_the_setting_that_accepts_it(system):
    with owner(system.amqp_url) as channel:
        channel.exchange_delete(system.exchange)
        channel.exchange_declare(system.exchange, "direct")
        relay = system.start("relay")
        assert relay.wait() != 0
        assert "DECLARE_EVENT_EXCHANGE=false" in relay.log()
        assert "delete" not in relay.log().lower()

        system.work(DECLARE_EVENT_EXCHANGE="false")
        watch = system.start("watch", DECLARE_EVENT_EXCHANGE="false")
        watch.wait_for_log("Watching")
        channel.basic_publish(system.exchange, CREATED, b'"of another system"')
        system.sender().send([create()])
        watch.wait_for_log(CREATED)
        assert "of another system" not in watch.log()


@pytest.mark.parametrize("is_replaced", [False, True], ids=["same relay", "next relay"])
def test_commands_and_replies_go_on_while_the_exchange_is_missing(either_system, is_replaced):
    system = either_system
    replies = system.replies()
    with owner(system.amqp_url) as channel:
        channel.exchange_delete(system.exchange)
        relay = system.start("relay", DECLARE_EVENT_EXCHANGE="false")
        system.start("consume", DECLARE_EVENT_EXCHANGE="false")
        commands = [create(reply_to=replies.queue) for _ in range(2)]
        system.sender().send(commands[:1])
        relay.wait_for_log(MISSING)
        system.sender().send(commands[1:])
        wait_for(lambda: len(replies.all()) == len(commands), "the replies")

        channel.exchange_declare(system.exchange, "topic")
        if is_replaced:
            assert relay.stop() == 0
            system.start("relay", DECLARE_EVENT_EXCHANGE="false").wait_for_log("relaying")
        hold(2, always=lambda: system.count("outbox") >= len(commands))  # a slow subscriber
        queue = channel.queue_declare("", exclusive=True).method.queue
        channel.queue_bind(queue, system.exchange, "thing.*")
        wait_for(lambda: system.count("outbox") == 0, "the events")
        assert take_ids(channel, queue) == {command.command_id for command in commands}


@pytest.fixture
def node():
    with private_rabbitmq() as node:
        yield node


@pytest.fixture
def guest(node, migrated_postgresql_url, tmp_path):
    with Database(migrated_postgresql_url) as database:
        with_events_and_commands.make_table(database.engine)
    settings = {"AGGREGATES": with_events_and_commands.__name__, "DECLARE_EVENT_EXCHANGE": "false"}
    with running_system(node.url, migrated_postgresql_url, tmp_path, **settings) as system:
        yield system


@pytest.mark.long
def test_a_restart_of_the_broker_loses_no_event_of_a_transient_exchange(node, guest):
    shared = f"{guest.name}.direct"  # The component also subscribes to it.

    def declare_exchange_and_subscriber():
        with owner(node.url) as channel:
            channel.exchange_declare(shared, "direct")
            channel.queue_declare("theirs", durable=True, arguments={"x-queue-type": "quorum"})
            channel.queue_bind("theirs", shared, CREATED)

    def outbox_ids():
        return {row_id for (row_id,) in guest.query("SELECT id FROM outbox")}

    def is_heard(journey):
        event = json.dumps({"journey": journey, "place": f"place-{journey}"})
        with owner(node.url) as channel:
            channel.basic_publish(shared, "trip.Arrived", event)
        return guest.count(with_events_and_commands.JOURNEY.mapping.table.name, f"id = {journey}")

    declare_exchange_and_subscriber()
    relay = guest.start("relay", EVENT_EXCHANGE=shared)
    consumer = guest.start("consume", EVENT_EXCHANGE=shared, BATCH_SIZE="5", PREFETCH_COUNT="20")
    wait_for(lambda: is_heard(1) and not outbox_ids(), "the first binding")
    node.save_queue_names()
    commands = [create() for _ in range(1500)]
    consumer.signal(signal.SIGSTOP)
    with closing(Sender(node.url, guest.queue)) as sender:
        sender.send_at_once(commands)
    consumer.signal(signal.SIGCONT)
    wait_for(lambda: guest.waiting("theirs"), "the first events")
    node.kill()
    assert guest.count("inbox") < len(commands)
    relay.signal(signal.SIGSTOP)
    node.start()
    with owner(node.url) as channel:
        channel.exchange_delete(shared)  # RabbitMQ 4.3 keeps even a transient exchange.
    relay.signal(signal.SIGCONT)

    relay.wait_for_log(MISSING, 60)
    held = outbox_ids()
    wait_for(lambda: guest.count("inbox") == len(commands) + 1, "all commands", 60)
    later = outbox_ids()
    assert held <= later
    assert later
    hold(2, always=lambda: outbox_ids() == later)

    declare_exchange_and_subscriber()
    wait_for(lambda: not outbox_ids(), "the events")
    with owner(node.url) as channel:
        assert take_ids(channel, "theirs") == {command.command_id for command in commands}
    wait_for(lambda: is_heard(2), "the new binding")
