"""How much is taken at a time, and when more is asked for."""

from types import SimpleNamespace
from typing import Any

import pytest
from pika import BasicProperties

from tests.support.fake_channels import IntakeHarness, tags
from worker.amqp import intake as module


@pytest.fixture
def harness(monkeypatch) -> IntakeHarness:
    monkeypatch.setattr(module, "MAX_BATCH_BYTES", 100)
    return IntakeHarness()


def test_what_waits_is_taken_in_its_order(harness):
    for _ in range(3):
        harness.deliver(1)
    assert harness.take() == [1, 2, 3]


def test_no_more_is_taken_than_asked_for(harness):
    for _ in range(3):
        harness.deliver(1)
    assert (harness.take(2), harness.take(2)) == ([1, 2], [3])


def test_no_more_is_taken_than_there_is_room_for(harness):
    for size in (40, 60, 1, 99):
        harness.deliver(size)
    assert (harness.take(), harness.take()) == ([1, 2], [3, 4])


def test_the_oldest_is_what_was_delivered_first_and_is_not_settled(harness):
    assert harness.intake.oldest is None
    for _ in range(3):
        harness.deliver(1)
    assert harness.intake.oldest.tag == 1
    first, second = harness.intake.take(2)
    assert harness.intake.oldest == first
    harness.intake.acknowledge(tags([first]))
    assert harness.intake.oldest == second
    harness.intake.acknowledge(tags([second]))
    assert harness.intake.oldest.tag == 3


def test_one_is_taken_however_large(harness):
    harness.deliver(500)
    harness.deliver(1)
    assert (harness.take(), harness.take()) == ([1], [2])


def test_the_bytes_count_until_they_are_settled(harness):
    harness.deliver(40)
    harness.deliver(70)
    assert harness.intake.unacknowledged_bytes == 110
    taken = harness.intake.take(1)
    assert harness.intake.unacknowledged_bytes == 110
    harness.intake.acknowledge(tags(taken))
    assert harness.intake.unacknowledged_bytes == 70


def test_what_a_message_brings_besides_its_body_counts(harness):
    properties = BasicProperties(headers={"h": "x" * 30})
    vars(properties)["wire_bytes"] = bytes(9)
    for tag in (1, 2):
        method = SimpleNamespace(delivery_tag=tag, redelivered=False)
        harness.channel.on_message(None, method, properties, b"")
    assert harness.intake.unacknowledged_bytes == 180
    harness.intake.acknowledge(tags(harness.intake.take(1)))
    assert harness.intake.unacknowledged_bytes == 90


def test_it_takes_the_full_prefetch_from_the_start(harness):
    assert harness.calls == [("qos", 7)]


@pytest.mark.parametrize("cancel", [True, False])
def test_what_comes_after_a_stop_is_not_taken(harness, cancel):
    harness.deliver(1)
    harness.intake.stop(cancel=cancel)
    harness.deliver(1)
    assert harness.settle() == [1]
    assert harness.intake.held == 0
    assert (("cancel", "tag") in harness.calls) is cancel


@pytest.mark.parametrize(("count", "is_suspected_poison"), [(1, False), (2, True), ("1", True)])
def test_one_return_to_the_queue_is_no_sign_of_poison(harness, count, is_suspected_poison):
    harness.deliver(1, redelivered=True, **{"x-delivery-count": count})
    assert harness.intake.take(1)[0].is_suspected_poison is is_suspected_poison


def acks(harness: IntakeHarness) -> list[tuple[str, Any]]:
    return [call for call in harness.calls if call[0].startswith("ack")]


def test_what_is_settled_around_a_held_one_is_acknowledged_without_it(harness):
    for _ in range(5):
        harness.deliver(1)
    first, second, held, fourth, fifth = harness.intake.take(5)
    harness.intake.acknowledge(tags([first, second, fourth]))
    harness.intake.acknowledge(tags([fifth]))
    assert acks(harness) == [("ack up to", 2), ("ack", 4), ("ack", 5)]
    harness.intake.acknowledge(tags([held]))
    assert acks(harness)[3:] == [("ack up to", 3)]


def test_one_frame_acknowledges_a_batch_again_when_nothing_is_held(harness):
    for _ in range(4):
        harness.deliver(1)
    held, *others = harness.intake.take(2)
    harness.intake.acknowledge(tags(others))
    harness.intake.acknowledge(tags([held]))
    harness.intake.acknowledge(tags(harness.intake.take(2)))
    assert acks(harness)[-1] == ("ack up to", 4)


def test_what_is_settled_out_of_its_order_is_acknowledged_together(harness):
    harness.deliver_again(0, 0)
    harness.intake.acknowledge(tags(harness.intake.take(9)[::-1]))
    assert acks(harness) == [("ack up to", 2)]


def test_the_queue_is_asked_at_the_end_behind_the_last_acknowledgement(harness):
    harness.deliver(1, redelivered=True)
    harness.settle()
    harness.intake.flush_acknowledgements()
    assert harness.calls[-2:] == [("ack up to", 1), ("ask", "q")]
