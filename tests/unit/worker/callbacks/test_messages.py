"""What a callback gets and sends, and which of its messages are repeats."""

from datetime import UTC, datetime
from decimal import Decimal

import pytest
from pika import BasicProperties
from sqlalchemy import event

from tests.support.callbacks import Account
from tests.support.databases import on_both
from tests.support.old_callbacks import QUEUE, decoded
from worker import NO_ID

DEATH = {"count": 1, "queue": "delay", "time": datetime(2026, 1, 2, tzinfo=UTC)}
HEADERS = {
    "x-death": [DEATH],
    "retry-count": 2,
    "retry-command": {"command_id": "mine"},
    "bytes": b"\xff\0",
    "price": Decimal("1.50"),
    "type": "no property",
    # These would steer a command.
    "x-delay": 3_600_000,
    "deliver-at": "never",
    "expected-version": 3,
    "schema-version": "v2",
}
PROPERTIES = {
    "headers": HEADERS,
    "content_type": "application/x-protobuf",
    "delivery_mode": 1,
    "priority": 0,
    "expiration": "60000",
    "message_id": "7",
    "timestamp": 1_700_000_000,
    "app_id": "till",
    "user_id": "guest",
}
BODY = b"\0\xfe\xff"


def recording(calls):
    return lambda channel, method, properties, body: calls.append(body)


@on_both
def test_each_attempt_gets_the_message_as_it_has_arrived(consume):
    calls = []

    def callback(channel, method, properties, body):
        calls.append(
            (method.exchange, method.routing_key, body, repr(properties), method.redelivered)
        )
        properties.headers.clear()
        channel.basic_nack(method.delivery_tag, requeue=not method.redelivered)

    assert consume(callback).run(BODY, ("till", "sale"), **PROPERTIES) == ["failed"]
    message = "till", "sale", BODY, repr(decoded(BasicProperties(**PROPERTIES)))
    assert calls == [(*message, False), (*message, True)]


@on_both
def test_a_publication_has_only_the_given_properties_and_is_persistent_by_default(consume):
    def callback(channel, method, properties, body):
        channel.basic_publish("bank", "copy", body, BasicProperties(**vars(properties)))
        channel.basic_publish(exchange="bank", routing_key="text", body="\N{EURO SIGN}")

    consumer = consume(callback, auto_ack=True)
    consumer.run(BODY, **PROPERTIES)
    assert consumer.published() == [
        ("bank", "copy", BODY, decoded(BasicProperties(**PROPERTIES))),
        ("bank", "text", b"\xe2\x82\xac", BasicProperties(delivery_mode=2)),
    ]


@pytest.mark.parametrize(
    ("second", "is_repeat"),
    [
        ({}, True),
        ({"redelivered": True, "headers": {"b": 2, "a": 1, "x-delivery-count": 1}}, True),
        ({"body": b"other"}, False),
        ({"route": ("bank", QUEUE)}, False),
        ({"correlation_id": "other"}, False),
        ({"headers": {"a": 1, "b": 2, "retry-count": 1}}, False),
        ({"headers": {"a": 1, "b": 2, "x-death": [DEATH]}}, False),
    ],
)
def test_only_the_same_message_is_a_repeat(consume, second, is_repeat):
    calls = []
    consumer = consume(recording(calls), auto_ack=True)
    first = {"body": b"one", "message_id": "1", "headers": {"a": 1, "b": 2}}
    consumer.send(**first)
    consumer.run(**first | second)
    assert len(calls) == (1 if is_repeat else 2)


@pytest.mark.parametrize("headers", [{"x-death": [DEATH]}, {"x-delay": -200}])
def test_a_delayed_message_may_come_alike_in_each_round(consume, headers):
    calls = []
    consumer = consume(recording(calls), auto_ack=True)
    consumer.send(message_id="1", headers=headers)
    consumer.run(message_id="1", headers=headers)
    assert len(calls) == 2


@pytest.mark.parametrize(
    ("id_of", "message_id", "call_count"),
    [(None, None, 2), (NO_ID, "1", 2), (lambda raw: raw.body, None, 1)],
)
def test_the_id_decides_about_repeats(consume, id_of, message_id, call_count):
    calls = []
    consumer = consume(recording(calls), auto_ack=True, id=id_of)
    consumer.send(message_id=message_id)
    consumer.run(message_id=message_id)
    assert len(calls) == call_count


@pytest.mark.parametrize(
    ("key", "order"), [(None, [b"a", b"a", b"b"]), (lambda raw: raw.priority, [b"a", b"b", b"a"])]
)
def test_a_failure_holds_back_the_messages_of_its_key(consume, key, order):
    calls = []

    def callback(channel, method, properties, body):
        calls.append(body)
        assert len(calls) > 1

    consumer = consume(callback, auto_ack=True, key=key)
    consumer.send(b"a", priority=1, message_id="a")
    assert consumer.run(b"b", priority=2, message_id="b") == ["applied"] * 2
    assert calls == order


def test_a_message_without_a_key_is_a_dead_letter(consume):
    calls = []
    consumer = consume(recording(calls), key=lambda raw: raw.user_id)
    consumer.run(message_id="1")
    assert not calls
    assert "no valid key" in consumer.reason()


@pytest.mark.parametrize(("counts_rounds", "status"), [(False, "failed"), (True, "applied")])
def test_a_message_that_would_return_as_a_repeat_is_refused(consume, counts_rounds, status):
    def callback(channel, method, properties, body):
        properties.headers = {"round": 1} if counts_rounds else None
        channel.basic_publish("", QUEUE, body, properties)

    consumer = consume(callback, auto_ack=True)
    assert consumer.run(message_id="1") == [status]
    assert counts_rounds or "dropped as a repeat" in consumer.reason()


@on_both
@pytest.mark.parametrize("is_acknowledged", [True, False])
def test_a_repeated_call_gets_its_answer_again(consume, credit, is_acknowledged):
    def callback(channel, method, properties, body):
        credit()
        channel.basic_publish("", "work", b"job")
        answer = BasicProperties(correlation_id=properties.correlation_id)
        channel.basic_publish("", properties.reply_to, b"\xff", answer)

    consumer = consume(callback, auto_ack=is_acknowledged, id=lambda raw: raw.message_id)
    consumer.send(message_id="1", reply_to="first", correlation_id="a")
    consumer.run(message_id="1", reply_to="second", correlation_id="b")
    assert consumer.balance() == 11
    assert [
        (*route, body, properties.correlation_id)
        for *route, body, properties in consumer.published()
    ] == [
        ("amq.default", "work", b"job", None),
        ("", "first", b"\xff", "a"),
        ("", "second", b"\xff", "b"),
    ]


@on_both
def test_the_answer_of_a_hook_is_kept_too(consume, sessions):
    def callback(channel, method, properties, body):
        def answer(_):
            channel.basic_publish("", properties.reply_to, b"late")

        channel.basic_publish("", properties.reply_to, b"early")
        with sessions.begin() as session:
            session.get(Account, 1).balance += 1
            event.listen(session, "after_commit", answer)

    consumer = consume(callback, auto_ack=True)
    consumer.send(message_id="1", reply_to="caller")
    consumer.run(message_id="1", reply_to="caller")
    assert (consumer.balance(), consumer.bodies()) == (11, [b"early", b"late"] * 2)
