"""What a callback's verdict, or its lack of one, does to its commits and publications."""

from contextlib import closing, suppress
from threading import Thread

import pytest
from sqlalchemy import event
from sqlalchemy.orm import scoped_session
from structlog.testing import capture_logs

from domain.introspection import DefinitionError
from tests.support.callbacks import Account
from tests.support.databases import on_both
from tests.support.old_callbacks import QUEUE, CallbackConsumer
from tests.unit.persistence.held.judge import create_engine
from worker import Callback
from worker.composition import check_service_databases
from worker.runtime.exceptions import SettingsError

NOT_ACKNOWLEDGED = "a callback has not acknowledged its message"


def ack(channel, tag):
    channel.basic_ack(tag)


def ack_in_thread(channel, tag):
    thread = Thread(
        target=channel.connection.add_callback_threadsafe, args=[lambda: ack(channel, tag)]
    )
    thread.start()
    thread.join()


def ack_and_nack(channel, tag):
    channel.basic_ack(delivery_tag=tag)
    channel.basic_nack(tag)


def fail(channel, tag):
    channel.basic_ack(tag)
    raise KeyError("late")


@pytest.fixture
def booking(credit):
    def create(end):
        def callback(channel, method, properties, body):
            credit()
            channel.basic_publish("bank", "booked", "1")
            end(channel, method.delivery_tag)

        return callback

    return create


@on_both
@pytest.mark.parametrize(
    "end", [ack, ack_in_thread, ack_and_nack, lambda channel, _: channel.basic_ack(multiple=True)]
)
def test_an_acknowledged_message_is_applied(consume, booking, end):
    consumer = consume(booking(end))
    assert consumer.run() == ["applied"]
    assert (consumer.balance(), consumer.bodies()) == (11, [b"1"])


@on_both
@pytest.mark.parametrize(
    ("end", "words"),
    [
        (lambda channel, tag: channel.basic_reject(tag, False), "has rejected"),
        (lambda channel, tag: channel.basic_nack(tag, requeue=False), "has rejected"),
        (lambda channel, tag: None, "auto_ack=True"),
        (lambda channel, tag: channel.basic_ack(tag - 1), "auto_ack=True"),
    ],
)
def test_a_refusal_keeps_commits_and_publications(consume, booking, end, words):
    consumer = consume(booking(end))
    assert consumer.run(b"\xff\0", message_id="1") == ["failed"]
    assert consumer.run(b"\xff\0", message_id="1") == ["failed"]
    assert (consumer.balance(), consumer.bodies()) == (11, [b"1"])
    assert words in consumer.reason()
    assert "a replay runs it all again" in consumer.reason()
    assert consumer.letters()[0]["body"] == b"\xff\0"


@on_both
@pytest.mark.parametrize("driver", ["psycopg", "psycopg2"])
def test_a_large_dead_letter_commits_with_the_callback(database, sessions, driver):
    engine = create_engine(database.url, driver if database.is_postgresql else "sqlite")
    consumer = CallbackConsumer(database, lambda *_: None, database=engine)
    body = bytes(range(256)) * 12_000
    assert consumer.run(body) == ["failed"]
    engine.dispose()
    assert consumer.letters()[0]["body"] == body


def test_with_auto_ack_no_verdict_is_needed(consume, booking):
    assert consume(booking(lambda *_: None), auto_ack=True).run() == ["applied"]


@on_both
@pytest.mark.parametrize(
    ("end", "words"),
    [
        (lambda channel, tag: channel.basic_nack(tag), "Requeued"),
        (lambda channel, tag: channel.basic_reject(tag), "Requeued"),
        (fail, "KeyError"),
    ],
)
def test_a_requeue_or_an_exception_undoes_all(consume, booking, end, words):
    consumer = consume(booking(end))
    assert consumer.run() == ["failed"]
    assert (consumer.balance(), consumer.bodies()) == (10, [])
    assert words in consumer.reason()
    assert len(consumer.letters()[0]["attempts"]) == 2


@pytest.mark.parametrize(
    ("end", "events"),
    [
        (lambda channel, tag: channel.basic_reject(tag, False), [NOT_ACKNOWLEDGED]),
        (lambda channel, tag: None, [NOT_ACKNOWLEDGED]),
        (fail, ["attempt failed", "attempt failed, command given up"]),
    ],
)
def test_the_log_names_a_failed_message_by_the_id_of_its_sender(consume, booking, end, events):
    consumer = consume(booking(end))
    with capture_logs() as lines:
        consumer.run(message_id="booking-7")
    warnings = [line for line in lines if line["log_level"] == "warning"]
    assert [line["event"] for line in warnings if line.get("message_id") == "booking-7"] == events
    assert all(line["see"].endswith(f" command {line['command_id']}") for line in warnings)


@pytest.mark.parametrize(
    ("misstep", "words"),
    [
        (lambda channel: channel.basic_publish("other", "key", b""), "PUBLICATION_EXCHANGES"),
        (lambda channel: channel.basic_get("queue"), "`basic_get`"),
        (lambda channel: channel.connection.call_later(1, print), "`call_later`"),
    ],
)
def test_what_cannot_be_done_fails_also_if_it_is_caught(consume, booking, misstep, words):
    def end(channel, tag):
        with suppress(Exception):
            misstep(channel)
        channel.basic_ack(tag)

    consumer = consume(booking(end))
    assert consumer.run() == ["failed"]
    assert consumer.balance() == 10
    assert words in consumer.reason()


def test_a_kept_channel_serves_later_calls_and_no_later_thread(consume):
    channels = []

    def callback(channel, method, properties, body):
        channels.append(channel)
        channels[0].basic_qos(prefetch_count=1)
        channels[0].connection.channel().basic_publish("bank", "key", body)
        channels[0].basic_ack(method.delivery_tag)

    consumer = consume(callback)
    consumer.send(b"first")
    assert consumer.run(b"second") == ["applied"] * 2
    assert consumer.bodies() == [b"first", b"second"]
    with pytest.raises(RuntimeError, match="after the callback has returned"):
        channels[0].basic_publish("bank", "key", b"late")


@on_both
def test_the_worker_commits_no_scoped_session(consume, sessions):
    scoped = scoped_session(sessions)

    def callback(channel, method, properties, body):
        scoped.get(Account, 1).balance += 1
        if body == b"removed":
            scoped.flush()
            scoped.remove()
        channel.basic_ack(method.delivery_tag)

    consumer = consume(callback, database=scoped)
    assert consumer.run(b"removed") == ["applied"]
    assert consumer.run(b"left") == ["applied", "failed"]
    assert consumer.balance() == 10
    assert "Commit them, or roll them back" in consumer.reason()


@on_both
@pytest.mark.parametrize("exchange", ["bank", "unlisted"])
def test_what_a_hook_publishes_follows_the_rest(consume, sessions, exchange):
    def callback(channel, method, properties, body):
        with sessions.begin() as session:
            session.get(Account, 1).balance += 1
            tell = lambda _: channel.basic_publish(exchange, "key", b"hook")  # noqa: E731
            event.listen(session, "after_commit", tell)
        channel.basic_publish("bank", "key", b"own")

    consumer = consume(callback, auto_ack=True)
    assert consumer.run() == ["applied"]
    assert consumer.bodies() == [b"own", b"hook"]


async def coroutine(channel, method, properties, body):
    pass


@pytest.mark.parametrize(
    ("function", "options", "error", "words"),
    [
        (lambda *_: None, {}, SettingsError, "has no `database`"),
        (lambda *_: None, {"database": "sqlite://"}, SettingsError, "must be an `Engine`"),
        (lambda body, message: None, {"database": None}, DefinitionError, "pika's channel"),
        ("on_message", {"database": None}, DefinitionError, "pika's channel"),
        (coroutine, {"database": None}, DefinitionError, "async"),
        (lambda *_: None, {"database": None, "key": "id"}, DefinitionError, "as `key`"),
    ],
)
def test_a_wrong_entry_is_refused(function, options, error, words):
    with pytest.raises(error, match=words):
        Callback(QUEUE, function, **options)


@on_both
def test_the_start_refuses_a_connection_that_is_open_already(consume, sessions):
    component = consume(lambda *_: None).component
    with (
        closing(sessions.kw["bind"].raw_connection()),
        pytest.raises(SettingsError, match="a connection for each message"),
    ):
        check_service_databases(component)
    check_service_databases(component)
