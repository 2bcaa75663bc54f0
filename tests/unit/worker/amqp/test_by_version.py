"""What another RabbitMQ does otherwise, and what we make of it."""

import pytest
from pika import BasicProperties

from tests.support.fake_channels import FakeBroker, IntakeHarness
from worker.amqp.intake import REDELIVERIES_UNTIL_SUSPECTED_POISON
from worker.amqp.publisher import Publisher
from worker.amqp.wire import MAX_HEADERS_PER_MESSAGE, message_from_pika


@pytest.mark.parametrize(
    ("headers", "is_suspected_poison"),
    [
        ({"x-acquired-count": 9}, False),  # 4.3: given back by hand, so often you like
        (
            {"x-acquired-count": 9, "x-delivery-count": REDELIVERIES_UNTIL_SUSPECTED_POISON - 1},
            False,
        ),
        ({"x-acquired-count": 9, "x-delivery-count": REDELIVERIES_UNTIL_SUSPECTED_POISON}, True),
        ({}, True),  # a classic queue: nothing is counted
    ],
)
def test_only_failed_deliveries_are_a_sign_of_poison(headers, is_suspected_poison):
    harness = IntakeHarness()
    harness.deliver(1, redelivered=True, **headers)
    (delivery,) = harness.intake.take(1)
    assert delivery.is_suspected_poison is is_suspected_poison


def test_the_count_is_read_of_a_message_with_too_many_headers():
    headers = {f"theirs-{number}": 1 for number in range(MAX_HEADERS_PER_MESSAGE + 1)}
    properties = BasicProperties(headers={**headers, "x-acquired-count": 9})
    assert message_from_pika(properties, b"").headers["x-acquired-count"] == 9


def test_a_direct_reply_is_not_asked_back():
    broker = FakeBroker()
    for queue in ("amq.rabbitmq.reply-to.g1h2.key", "replies"):
        Publisher(broker).publish("", queue, b"", BasicProperties())
    assert [mandatory for *_, mandatory in broker.fake_channel.published] == [False, True]
