"""What `ON_START` has declared comes back, and a callback can declare by its channel."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from time import monotonic
from urllib.parse import urlsplit

import pytest
from pika.exceptions import AMQPError

from tests.extended.callbacks import hurried
from tests.support.banks import TIMEOUT_SECONDS, bank_of
from tests.support.foreign import create
from tests.support.proxy import Proxy
from tests.support.system import running_system
from tests.support.waiting import hold, wait_for
from tools.rabbitmq import rabbitmq_version

COMPONENT = "tests.extended.callbacks.declaring_component"
AGAIN = "running ON_START again"


@pytest.fixture
def bank(system):
    with bank_of(system, COMPONENT, module=hurried.__name__, INTERVAL="1") as bank:
        yield bank


def start(bank):
    """Return the relay and the consumer, once these have applied and announced a booking."""
    relay, consumer = bank.start("relay"), bank.start("consume")
    relay.wait_for_log('"relaying"')
    consumer.wait_for_log('"consuming"')
    book(bank)
    return relay, consumer


def book(bank):
    bank.send()
    wait_for(lambda: bank.sent_count - 1 in bank.heard(), "its publication", TIMEOUT_SECONDS)


def ask_to_declare(bank, queue, **arguments):
    """Return what the callback has got from `queue_declare`."""
    bank.send(declare={"queue": queue, **arguments})
    bank.wait_until_ended()
    return bank.traces.read("replies")[-1]


def wait_for_broker(bank, ask=lambda channel: None):
    """Return the time at which the broker first accepts a connection, and a method on it."""

    def succeeds():
        with suppress(AMQPError, OSError), bank.channel() as channel:
            ask(channel)
            return True

    wait_for(succeeds, "the broker's consent", TIMEOUT_SECONDS, every=0.05)
    return monotonic()


def wait_for_queue(bank):
    """The queue of bookings is the last that `ON_START` declares."""
    return wait_for_broker(bank, lambda channel: channel.queue_declare(bank.bookings, passive=True))


@pytest.mark.parametrize("restart_count", [1, pytest.param(5, marks=pytest.mark.long)])
def test_after_a_restart_of_the_broker_all_is_declared_again_and_a_callback_can_declare(
    node, migrated_postgresql_url, tmp_path, restart_count
):
    if rabbitmq_version() >= [4, 3]:
        pytest.skip("This RabbitMQ refuses transient queues.")
    with (
        running_system(node.url, migrated_postgresql_url, tmp_path) as system,
        bank_of(system, COMPONENT, module=hurried.__name__, TRANSIENT="1") as bank,
    ):
        node.save_queue_names()
        processes = start(bank)
        assert ask_to_declare(bank, "audit", durable=True) == "audit has 0"
        for number in range(restart_count):
            loss_count = len(bank.traces.read("losses"))
            node.kill()
            with ThreadPoolExecutor(1) as thread:
                restart = thread.submit(node.start)
                accepted_at = wait_for_broker(bank)
                print(f"Declared {wait_for_queue(bank) - accepted_at:.2f} s after the broker")
                restart.result()
            assert len(bank.traces.read("losses")) > loss_count

            queue = f"audit-{number}"  # A kill can lose a queue that has just been declared.
            assert ask_to_declare(bank, queue, durable=True) == f"{queue} has 0"
            assert system.queue_exists(queue)
            book(bank)

        starts = bank.traces.read("starts")
        assert [starts.count(str(process.pid)) for process in processes] == [1, 1]
        assert [process.code for process in processes] == [None, None]
        assert "attempt failed" not in processes[1].log()
        assert system.count("dead_letters") == 0


def test_a_deleted_queue_comes_back_also_if_on_start_fails_at_first(bank):
    _, consumer = start(bank)
    bank.traces.close_gate("declaring")
    bank.system.delete_queue(bank.bookings)
    consumer.wait_for_log("ON_START has failed")
    assert "a function of ON_START has raised" in consumer.log()
    assert "RuntimeError" in consumer.log()
    assert not bank.system.queue_exists(bank.bookings)

    bank.traces.open_gate("declaring")
    wait_for_queue(bank)
    book(bank)


def test_a_deleted_exchange_comes_back_and_its_publication_is_not_lost(bank):
    relay, _ = start(bank)
    with bank.channel() as channel:
        channel.exchange_delete(bank.exchange)
    book(bank)
    assert "publications wait for their missing exchange" in relay.log()
    assert AGAIN in relay.log()


@pytest.mark.parametrize("owns_all", [False, True])
def test_a_reconnect_runs_on_start_until_it_succeeds_unless_the_component_owns_all(bank, owns_all):
    system = bank.system
    port = urlsplit(system.amqp_url).port
    with closing(Proxy(port)) as proxy:
        settings = {"AMQP_URL": system.amqp_url.replace(f":{port}", f":{proxy.port}")}
        consumer = bank.start("consume", **settings, **{"OWNS_ALL": "1"} if owns_all else {})
        consumer.wait_for_log('"consuming"')
        bank.traces.close_gate("declaring")
        proxy.reset()
        assert proxy.cut
        wait_for(lambda: consumer.log().count('"consuming"') == 2, "a new connection")
        if owns_all:
            system.sender().send([create()])
            wait_for(lambda: system.count("inbox"), "a command")
            hold(0.5, lambda: AGAIN not in consumer.log())
            assert bank.traces.read("starts") == [str(consumer.pid)]
        else:  # Nothing is missing, so only the failure causes the second run.
            wait_for(lambda: consumer.log().count(AGAIN) >= 2, "a second run")


def test_a_callback_gets_the_brokers_reply_to_a_declaration_or_its_refusal(bank):
    bank.start("consume").wait_for_log('"consuming"')
    with bank.channel() as channel:
        channel.confirm_delivery()
        channel.basic_publish(bank.exchange, "", "0")
    missing = f"{bank.system.name}-missing"

    assert ask_to_declare(bank, missing, passive=True) == "404"
    assert ask_to_declare(bank, bank.statements, durable=True, auto_delete=True) == "406"
    assert ask_to_declare(bank, bank.statements, durable=True) == f"{bank.statements} has 1"
    assert not bank.system.queue_exists(missing)
    assert bank.calls() == [0, 1, 2]
    assert bank.system.count("inbox", "status = 'applied'") == 3
