"""The channel that a callback gets in place of pika's, and what a callback can do with it."""

from collections.abc import Callable
from enum import Enum, auto
from functools import partial
from inspect import signature
from itertools import count
from time import sleep
from typing import Any, NoReturn, Protocol, Self
from uuid import uuid4

from pika import BasicProperties, spec
from pika.adapters.blocking_connection import BlockingChannel, BlockingConnection
from pika.exceptions import ChannelClosedByBroker
from pika.frame import Method

from worker.amqp.wire import AmqpMessage

_IGNORED_METHODS = frozenset(
    {"basic_cancel", "basic_qos", "close", "confirm_delivery", "stop_consuming"}
)
_MAX_EVENT_WAIT_SECONDS = 0.05  # pika returns earlier than it may, too.
# No real channel reaches these, so a verdict on another message is told apart.
_tags = count(2**62)


class Verdict(Enum):
    ACK = auto()
    REJECT = auto()
    REQUEUE = auto()

    @classmethod
    def of_refusal(cls, requeue: object) -> Verdict:
        return cls.REQUEUE if requeue else cls.REJECT


class RunningCall(Protocol):
    """One call of a callback."""

    def publish(self, message: AmqpMessage, *, mandatory: bool) -> None: ...

    def take_verdict(self, tag: int | None, verdict: Verdict) -> bool:
        """Take a verdict on the message with a tag, or on all. Tell whether it was for this one."""

    def declare(self, method: str, arguments: dict[str, Any]) -> object:
        """Send a method to the broker, and return the reply."""

    def refuse(self, reason: str) -> NoReturn: ...


def build_method(message: AmqpMessage, *, is_redelivered: bool) -> spec.Basic.Deliver:
    """Return the argument `method` of a callback, with a new delivery tag."""
    return spec.Basic.Deliver(
        "callback", next(_tags), is_redelivered, message.exchange, message.routing_key
    )


def build_message(
    exchange: str, routing_key: str, body: str | bytes, properties: BasicProperties | None
) -> AmqpMessage:
    """Read the arguments of `basic_publish` as pika does."""
    data = body.encode() if isinstance(body, str) else memoryview(body).tobytes()
    return AmqpMessage(exchange, routing_key, data, properties or BasicProperties())


def closed_by_broker(code: int, reason: str) -> Exception:
    """Return the error by which pika tells of a declaration that the broker has refused."""
    return ChannelClosedByBroker(code, reason)


def reply_without_broker(method: str, arguments: dict[str, Any]) -> object:
    """Return what an empty broker would reply to a declaration."""
    if method == "queue_declare":
        return spec.Queue.DeclareOk(arguments["queue"] or f"amq.gen-{uuid4()}", 0, 0)
    kind, _, verb = method.partition("_")
    return getattr(getattr(spec, kind.title()), f"{verb.title()}Ok")()


class _StandIn:
    """Refuses each method of the real class that it does not have, and does not ignore."""

    _real_class: type[Any]
    is_open = True
    is_closed = False

    def __init__(self, find_call: Callable[[], RunningCall]) -> None:
        self._find_call = find_call

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        pass

    def __getattr__(self, name: str) -> Callable[..., Any]:
        if name in _IGNORED_METHODS:
            return lambda *_, **__: None
        if name.startswith("_") or not callable(getattr(self._real_class, name, None)):
            raise AttributeError(f"{name!r} does not exist under a `Callback`.")
        return partial(self._refuse, name)

    def _refuse(self, name: str, *_: object, **__: object) -> NoReturn:
        self._find_call().refuse(
            f"The callback calls `{name}` of the channel or the connection that it has got, which"
            " only publish, acknowledge and declare. Remove the call, or open a connection of your"
            " own for it."
        )


class StandInChannel(_StandIn):
    """Stands for a `BlockingChannel`.

    Args:
        find_call: Returns the call that is running. The callback may keep its channel for later.
    """

    _real_class = BlockingChannel
    channel_number = 1

    @property
    def connection(self) -> StandInConnection:
        return StandInConnection(self._find_call)

    def __getattr__(self, name: str) -> Callable[..., Any]:
        if name.startswith(("queue_", "exchange_")) and hasattr(BlockingChannel, name):
            return partial(self._declare, name)
        return super().__getattr__(name)

    def basic_publish(
        self,
        exchange: str,
        routing_key: str,
        body: str | bytes,
        properties: BasicProperties | None = None,
        mandatory: bool = False,
    ) -> None:
        message = build_message(exchange, routing_key, body, properties)
        self._find_call().publish(message, mandatory=bool(mandatory))

    def basic_ack(self, delivery_tag: int = 0, multiple: bool = False) -> None:
        self._give_verdict(delivery_tag, multiple, Verdict.ACK)

    def basic_nack(
        self, delivery_tag: int = 0, multiple: bool = False, requeue: bool = True
    ) -> None:
        self._give_verdict(delivery_tag, multiple, Verdict.of_refusal(requeue))

    def basic_reject(self, delivery_tag: int = 0, requeue: bool = True) -> None:
        self._give_verdict(delivery_tag, False, Verdict.of_refusal(requeue))

    def _give_verdict(self, tag: int, is_multiple: bool, verdict: Verdict) -> None:
        self._find_call().take_verdict(None if is_multiple and not tag else tag, verdict)

    def _declare(self, name: str, *arguments: object, **options: object) -> Method[Any]:
        bound = signature(getattr(BlockingChannel, name)).bind(self, *arguments, **options)
        del bound.arguments["self"]
        reply: Any = self._find_call().declare(name, bound.arguments)
        return Method(self.channel_number, reply)


class StandInConnection(_StandIn):
    """Stands for the `BlockingConnection` of that channel."""

    _real_class = BlockingConnection

    def channel(self, channel_number: int | None = None) -> StandInChannel:
        return StandInChannel(self._find_call)

    def add_callback_threadsafe(self, callback: Callable[[], object]) -> None:
        callback()

    def sleep(self, duration: float) -> None:
        sleep(duration)

    def process_data_events(self, time_limit: float | None = 0) -> None:
        sleep(0 if time_limit == 0 else _MAX_EVENT_WAIT_SECONDS)
