from collections.abc import Callable
from itertools import takewhile
from time import monotonic
from typing import Any

from pika import BasicProperties
from pika.channel import Channel
from pika.exceptions import ChannelWrongStateError, ConnectionWrongStateError
from pika.spec import Basic

from worker.amqp.broker import Broker
from worker.amqp.listening import _hearing
from worker.amqp.wire import DIRECT_REPLY, Message
from worker.runtime.exceptions import BrokerUnavailable, Unsendable

CONFIRM_TIMEOUT = 60.0  # seconds without any answer; a blocked connection may take longer


class Sending:
    """A published message, and the broker's answer. Confirmed and returned: no queue took it."""

    __slots__ = ("confirmed", "nacked", "place", "returned")

    def __init__(self, exchange: str, routing_key: str, message_id: object) -> None:
        self.place = exchange, routing_key, message_id
        self.confirmed = self.nacked = self.returned = False


class Publisher:
    """Publishes on a channel of its own, and notes the broker's answer in each `Sending`.

    Only `wait` waits: answers come while somebody steps the connection. `ready` tells that the
    channel is open, `error` that it has closed.
    """

    def __init__(self, broker: Broker) -> None:
        """Begin to open the channel of an open connection."""
        self._broker = broker
        self.ready = False
        self.error: BrokerUnavailable | None = None
        self._last = 0
        self._pending: dict[int, Sending] = {}  # by the broker's number, in their order
        self._progress: object = None
        self._deadline = 0.0
        self._channel: Channel = broker.open_channel(self._on_open, self._on_close)

    @property
    def pending(self) -> int:
        return len(self._pending)

    def publish(
        self, exchange: str, routing_key: str, body: bytes, properties: BasicProperties
    ) -> Sending:
        """Publish; the result will hold the answer. Raises `Unsendable`, with nothing sent."""
        # RabbitMQ before 4.2 also returns the direct replies that it has delivered.
        mandatory = not routing_key.startswith(f"{DIRECT_REPLY}.")
        try:
            self._channel.basic_publish(exchange, routing_key, body, properties, mandatory)
        except (ChannelWrongStateError, ConnectionWrongStateError) as error:
            raise self.error or BrokerUnavailable(str(error)) from error
        except Unsendable:
            raise
        except Exception as error:  # pika's encoder raises whatever it meets
            raise Unsendable(f"{type(error).__name__}: {error}") from error
        self._last += 1
        sending = Sending(exchange, routing_key, properties.message_id)
        self._pending[self._last] = sending
        return sending

    def hear_replies(self, hear: Callable[[Message], None]) -> None:
        """Have `hear` called with replies to what goes out with `DIRECT_REPLY` as reply_to."""
        self._channel.basic_consume(DIRECT_REPLY, _hearing(hear), auto_ack=True)

    def is_overdue(self) -> bool:
        """Tell whether the broker has not answered for too long. A nack is an answer, too."""
        progress = self.ready, self._last, len(self._pending)
        if progress != self._progress or self._broker.blocked:
            self._progress, self._deadline = progress, monotonic() + CONFIRM_TIMEOUT
        return monotonic() > self._deadline

    def wait(self, condition: Callable[[], object]) -> None:
        """Serve the connection until the condition holds. Raises `BrokerUnavailable`."""
        while not condition():
            if self.is_overdue():
                raise BrokerUnavailable(f"no answer within {CONFIRM_TIMEOUT:g} s")
            self._broker.step(1.0)
            if self.error:
                raise self.error

    def _on_open(self, channel: Channel) -> None:
        channel.add_on_return_callback(self._on_return)
        channel.confirm_delivery(self._on_confirm, callback=lambda _: setattr(self, "ready", True))

    def _on_close(self, error: BrokerUnavailable) -> None:
        self.error = error

    def _on_confirm(self, frame: Any) -> None:
        method, tag = frame.method, frame.method.delivery_tag
        numbers = list(takewhile(lambda n: n <= tag, self._pending)) if method.multiple else [tag]
        is_taken = isinstance(method, Basic.Ack)
        for sending in map(self._pending.pop, numbers):
            sending.confirmed, sending.nacked = is_taken, not is_taken

    def _on_return(
        self, channel: Channel, method: Any, properties: BasicProperties, body: bytes
    ) -> None:
        # A return has no number of ours. But it comes before the confirm of its message, and the
        # broker returns messages in the order in which they were published.
        place = method.exchange, method.routing_key, properties.message_id
        waiting = (sending for sending in self._pending.values() if not sending.returned)
        next(sending for sending in waiting if sending.place == place).returned = True
