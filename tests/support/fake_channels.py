"""Fake pika channels and a fake broker, for unit tests of `Intake` and `Publisher`."""

from collections.abc import Callable, Iterable
from types import SimpleNamespace
from typing import Any

from pika import BasicProperties
from pika.spec import Basic

from worker.amqp.intake import Delivery, Intake
from worker.runtime.exceptions import BrokerUnavailable


def tags(deliveries: Iterable[Delivery]) -> list[int]:
    return [delivery.tag for delivery in deliveries]


class FakeConsumingChannel:
    def __init__(self, calls: list[tuple[str, Any]]) -> None:
        self._calls = calls

    def add_on_cancel_callback(self, callback: Callable[..., None]) -> None:
        self.on_cancel = callback

    def basic_qos(self, prefetch_count: int, **_: Any) -> None:
        self._calls.append(("qos", prefetch_count))

    def basic_cancel(self, consumer_tag: str, **_: Any) -> None:
        self._calls.append(("cancel", consumer_tag))

    def basic_ack(self, tag: int, multiple: bool) -> None:
        self._calls.append(("ack up to" if multiple else "ack", tag))

    def queue_declare(self, queue: str, passive: bool, **_: Any) -> None:
        assert passive
        self._calls.append(("ask", queue))

    def basic_consume(self, queue: str, on_message_callback: Callable[..., None], **_: Any) -> Any:
        self.on_message = on_message_callback
        return SimpleNamespace(consumer_tag="tag")


class IntakeHarness:
    def __init__(self) -> None:
        self.calls: list[tuple[str, Any]] = []
        self.channel = FakeConsumingChannel(self.calls)
        broker = SimpleNamespace(
            lost=None,
            channel=lambda: self.channel,
            call=lambda method, **arguments: method(**arguments, callback=None),
        )
        broker.count_unread_deliveries = lambda tag: 0
        broker.watch_held_bytes = lambda count: None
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


class FakePublishingChannel:
    def __init__(self) -> None:
        self.published: list[tuple[str, str, bytes, bool]] = []
        self.error: Exception | None = None

    def add_on_return_callback(self, callback: Callable[..., None]) -> None:
        self.on_return = callback

    def confirm_delivery(self, ack_nack_callback: Callable[[Any], None], callback: Any) -> None:
        self.on_confirm = ack_nack_callback
        callback(None)

    def basic_publish(
        self, exchange: str, key: str, body: bytes, properties: BasicProperties, mandatory: bool
    ) -> None:
        if self.error:
            raise self.error
        self.published.append((exchange, key, body, mandatory))


class FakeBroker:
    """Does one thing of a script at every step."""

    def __init__(self) -> None:
        self.fake_channel = FakePublishingChannel()
        self.blocked = False
        self.opens = True
        self.script: list[Callable[[], None]] = []
        self.steps = 0

    def open_channel(self, on_open: Callable[..., None], on_close: Any) -> FakePublishingChannel:
        self.on_close = on_close
        self.open = lambda: on_open(self.fake_channel)
        if self.opens:
            self.open()
        return self.fake_channel

    def step(self, timeout: float) -> None:
        self.steps += 1
        if not self.script:
            raise BrokerUnavailable("the test says no more")
        self.script.pop(0)()

    def ack(self, tag: int, multiple: bool = False) -> None:
        self.fake_channel.on_confirm(SimpleNamespace(method=Basic.Ack(tag, multiple)))

    def nack(self, tag: int, multiple: bool = False) -> None:
        self.fake_channel.on_confirm(SimpleNamespace(method=Basic.Nack(tag, multiple)))

    def give_back(self, exchange: str, key: str, message_id: str | None) -> None:
        method = Basic.Return(exchange=exchange, routing_key=key)
        properties = BasicProperties(message_id=message_id)
        self.fake_channel.on_return(self.fake_channel, method, properties, b"")
