"""How much is taken at a time, and when more is asked for."""

from collections.abc import Callable, Iterable
from types import SimpleNamespace
from typing import Any

import pytest
from pika import BasicProperties

from worker.amqp import channels as module
from worker.amqp.channels import Delivery, Intake


def tags(deliveries: Iterable[Delivery]) -> list[int]:
    return [delivery.tag for delivery in deliveries]


class FakeChannel:
    def __init__(self, calls: list[tuple[str, Any]]) -> None:
        self._calls = calls

    def add_on_cancel_callback(self, callback: Callable[..., None]) -> None:
        self.on_cancel = callback

    def basic_qos(self, prefetch_count: int) -> None:
        self._calls.append(("qos", prefetch_count))

    def basic_cancel(self, consumer_tag: str) -> None:
        self._calls.append(("cancel", consumer_tag))

    def basic_ack(self, tag: int, multiple: bool) -> None:
        self._calls.append(("ack up to" if multiple else "ack", tag))

    def queue_declare(self, queue: str, passive: bool) -> None:
        assert passive
        self._calls.append(("ask", queue))

    def basic_consume(self, queue: str, on_message_callback: Callable[..., None]) -> Any:
        self.on_message = on_message_callback
        return SimpleNamespace(consumer_tag="tag")


class World:
    def __init__(self) -> None:
        self.calls: list[tuple[str, Any]] = []
        self.channel = FakeChannel(self.calls)
        broker = SimpleNamespace(
            channel=lambda: self.channel, call=lambda method, **arguments: method(**arguments)
        )
        broker.unread = lambda tag: 0
        self.intake = Intake(broker, "q", 7)
        self._tag = 0

    def deliver(self, size: int, *, redelivered: bool = False, **headers: Any) -> None:
        self._tag += 1
        method = SimpleNamespace(delivery_tag=self._tag, redelivered=redelivered)
        properties = BasicProperties(headers=headers)
        self.channel.on_message(None, method, properties, b"x" * size)

    def take(self, most: int = 100) -> list[int]:
        return [delivery.tag for delivery in self.intake.take(most)]

    def settle(self, most: int = 100) -> list[int]:
        taken = self.intake.take(most)
        self.intake.acknowledge(tags(taken))
        return [delivery.tag for delivery in taken]

    def deliver_again(self, *counts: int) -> None:
        for count in counts:
            self.deliver(1, redelivered=True, **{"x-delivery-count": count})


@pytest.fixture
def world(monkeypatch) -> World:
    monkeypatch.setattr(module, "BATCH_BYTES", 100)
    return World()


def test_what_waits_is_taken_in_its_order(world):
    for _ in range(3):
        world.deliver(1)
    assert world.take() == [1, 2, 3]


def test_no_more_is_taken_than_asked_for(world):
    for _ in range(3):
        world.deliver(1)
    assert (world.take(2), world.take(2)) == ([1, 2], [3])


def test_no_more_is_taken_than_there_is_room_for(world):
    for size in (40, 60, 1, 99):
        world.deliver(size)
    assert (world.take(), world.take()) == ([1, 2], [3, 4])


def test_the_oldest_is_what_was_delivered_first_and_is_not_settled(world):
    assert world.intake.oldest is None
    for _ in range(3):
        world.deliver(1)
    assert world.intake.oldest.tag == 1
    first, second = world.intake.take(2)
    assert world.intake.oldest == first
    world.intake.acknowledge(tags([first]))
    assert world.intake.oldest == second
    world.intake.acknowledge(tags([second]))
    assert world.intake.oldest.tag == 3


def test_one_is_taken_however_large(world):
    world.deliver(500)
    world.deliver(1)
    assert (world.take(), world.take()) == ([1], [2])


def test_the_bytes_count_until_they_are_settled(world):
    world.deliver(40)
    world.deliver(70)
    assert world.intake.bytes == 110
    taken = world.intake.take(1)
    assert world.intake.bytes == 110
    world.intake.acknowledge(tags(taken))
    assert world.intake.bytes == 70


def test_what_a_message_brings_besides_its_body_counts(world):
    properties = BasicProperties(headers={"h": "x" * 30})
    vars(properties)["wire_bytes"] = 9
    for tag in (1, 2):
        method = SimpleNamespace(delivery_tag=tag, redelivered=False)
        world.channel.on_message(None, method, properties, b"")
    assert world.intake.bytes == 180
    world.intake.acknowledge(tags(world.intake.take(1)))
    assert world.intake.bytes == 90


def test_it_takes_the_full_prefetch_from_the_start(world):
    assert world.calls == [("qos", 7)]


@pytest.mark.parametrize("cancel", [True, False])
def test_what_comes_after_a_stop_is_not_taken(world, cancel):
    world.deliver(1)
    world.intake.stop(cancel=cancel)
    world.deliver(1)
    assert world.settle() == [1]
    assert world.intake.held == 0
    assert (("cancel", "tag") in world.calls) is cancel


@pytest.mark.parametrize(("count", "maybe_poison"), [(1, False), (2, True), ("1", True)])
def test_one_return_to_the_queue_is_no_sign_of_poison(world, count, maybe_poison):
    world.deliver(1, redelivered=True, **{"x-delivery-count": count})
    assert world.intake.take(1)[0].maybe_poison is maybe_poison


def acks(world: World) -> list[tuple[str, Any]]:
    return [call for call in world.calls if call[0].startswith("ack")]


def test_what_is_settled_around_a_held_one_is_acknowledged_without_it(world):
    for _ in range(5):
        world.deliver(1)
    first, second, held, fourth, fifth = world.intake.take(5)
    world.intake.acknowledge(tags([first, second, fourth]))
    world.intake.acknowledge(tags([fifth]))
    assert acks(world) == [("ack up to", 2), ("ack", 4), ("ack", 5)]
    world.intake.acknowledge(tags([held]))
    assert acks(world)[3:] == [("ack up to", 3)]


def test_one_frame_acknowledges_a_batch_again_when_nothing_is_held(world):
    for _ in range(4):
        world.deliver(1)
    held, *others = world.intake.take(2)
    world.intake.acknowledge(tags(others))
    world.intake.acknowledge(tags([held]))
    world.intake.acknowledge(tags(world.intake.take(2)))
    assert acks(world)[-1] == ("ack up to", 4)


def test_what_is_settled_out_of_its_order_is_acknowledged_together(world):
    world.deliver_again(0, 0)
    world.intake.acknowledge(tags(world.intake.take(9)[::-1]))
    assert acks(world) == [("ack up to", 2)]


def test_the_queue_is_asked_at_the_end_behind_the_last_acknowledgement(world):
    world.deliver(1, redelivered=True)
    world.settle()
    world.intake.finish()
    assert world.calls[-2:] == [("ack up to", 1), ("ask", "q")]
