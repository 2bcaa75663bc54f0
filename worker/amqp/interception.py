"""Shows a command what its code sends by pika, by py-amqp and by any socket.

All that we wrap in these libraries is wrapped here, and only once a project needs it. A wrapper
acts only in a thread that is inside `intercepting`.
"""

import logging
import os
import socket
import ssl
import struct
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cache, wraps
from importlib import import_module
from importlib.util import find_spec
from typing import Any, NoReturn, Protocol

from pika import BasicProperties, spec
from pika.adapters.blocking_connection import BlockingChannel
from pika.channel import Channel
from pika.exceptions import AMQPError

from worker.amqp.stand_in import Verdict, build_message
from worker.amqp.verbatim import build_properties
from worker.amqp.wire import AmqpMessage, VirtualHost

_FRAME_PREFIX = struct.Struct(">BxxI")  # type, channel, size
_PUBLISH_METHOD = struct.pack(">I", spec.Basic.Publish.INDEX)
_THREAD_SAFE_MODULE = "pika.adapters.thread_safe_connection"
_thread = threading.local()
_wrapping_mutex = threading.Lock()
_heartbeat_mutex = threading.Lock()  # Lanes may publish by one connection of the project.


class Interceptor(Protocol):
    """Decides about what a command's code sends. What it does not take goes its usual way."""

    @property
    def is_committed(self) -> bool:
        """Whether the real commit is over, so that nothing can be refused any more."""

    @property
    def refuses_calls(self) -> bool:
        """Whether nothing may go to another system now."""

    def refuse_call(self, target: str) -> None: ...

    def refuse(self, reason: str) -> NoReturn: ...

    def take_from_pika(
        self, message: AmqpMessage, host: VirtualHost, *, mandatory: bool
    ) -> bool: ...

    def take_from_amqp(
        self, message: AmqpMessage, host: VirtualHost, *, mandatory: bool
    ) -> bool: ...

    def take_verdict(self, tag: int | None, verdict: Verdict) -> bool: ...

    def note_amqp_rollback(self) -> None: ...


def current_interceptor() -> Interceptor | None:
    return getattr(_thread, "interceptor", None)


@contextmanager
def intercepting(interceptor: Interceptor | None) -> Iterator[None]:
    with _wrapping_mutex:
        _wrap_libraries()
    earlier = current_interceptor()
    _thread.interceptor = interceptor
    try:
        yield
    finally:
        _thread.interceptor = earlier


@cache
def _wrap_libraries() -> None:
    os.register_at_fork(after_in_child=lambda: setattr(_thread, "interceptor", None))
    for name in ("send", "sendall", "sendmsg"):
        _wrap(socket.socket, name, _send)
    for name in ("send", "sendall", "write"):
        _wrap(ssl.SSLSocket, name, _send)
    _wrap(logging.Logger, "handle", _log)
    _wrap(BlockingChannel, "basic_publish", _publish_by_pika)
    _wrap(BlockingChannel, "basic_ack", _ack)
    _wrap(BlockingChannel, "basic_nack", _nack)
    _wrap(BlockingChannel, "basic_reject", _reject)
    _wrap(BlockingChannel, "tx_rollback", _roll_back)
    _wrap(Channel, "basic_publish", _publish_past_wrappers)
    if find_spec(_THREAD_SAFE_MODULE):  # from pika 1.5 on
        thread_safe = import_module(_THREAD_SAFE_MODULE).Channel
        _wrap(thread_safe, "basic_publish", _publish_by_thread_safe_channel)
    if find_spec("amqp"):  # Celery imports it only in the middle of its first `delay`.
        for name in ("basic_publish", "basic_publish_confirm"):
            _wrap(import_module("amqp").Channel, name, _publish_by_amqp)


def _wrap(cls: type[Any], name: str, intercept: Callable[..., Any]) -> None:
    """Let `intercept` get the interceptor, the original call, and the arguments of that call."""
    original = getattr(cls, name)

    @wraps(original)
    def wrapper(*arguments: Any, **options: Any) -> Any:
        interceptor = current_interceptor()
        if interceptor is None:
            return original(*arguments, **options)
        return intercept(
            interceptor, lambda: original(*arguments, **options), *arguments, **options
        )

    setattr(cls, name, wrapper)


# Sockets


def _send(
    interceptor: Interceptor,
    go_on: Callable[[], int],
    sock: socket.socket,
    data: Any,
    *_: object,
    **__: object,
) -> int:
    if interceptor.refuses_calls and sock.type == socket.SOCK_STREAM and not _tells_nothing(data):
        peer = sock.getpeername()
        interceptor.refuse_call(
            f"{peer[0]}, port {peer[1]}" if isinstance(peer, tuple) else "a socket"
        )
    return go_on()


def _tells_nothing(data: object) -> bool:
    """Recognize the byte that wakes an event loop, and all of AMQP but a publication."""
    if not isinstance(data, bytes | bytearray | memoryview):
        return False
    if len(data) <= 1 or data[:5] == b"AMQP\0":
        return True
    rest = bytes(data)
    while len(rest) > _FRAME_PREFIX.size:
        frame_type, size = _FRAME_PREFIX.unpack_from(rest)
        payload = rest[_FRAME_PREFIX.size :]
        is_frame = len(payload) > size and payload[size] == spec.FRAME_END
        is_chatter = frame_type in (spec.FRAME_METHOD, spec.FRAME_HEARTBEAT)
        if not (is_frame and is_chatter) or payload.startswith(_PUBLISH_METHOD):
            return False
        rest = payload[size + 1 :]
    return not rest


def _log(interceptor: Interceptor, go_on: Callable[[], None], *_: object, **__: object) -> None:
    with intercepting(None):  # A handler may write to syslog, or to the broker.
        go_on()


# pika


def _publish_by_pika(
    interceptor: Interceptor,
    go_on: Callable[[], None],
    channel: Any,
    exchange: str,
    routing_key: str,
    body: str | bytes,
    properties: BasicProperties | None = None,
    mandatory: bool = False,
) -> None:
    connection = channel.connection
    host = VirtualHost.of(connection._impl)  # pika has no public way to it.
    message = build_message(exchange, routing_key, body, properties)
    if not interceptor.take_from_pika(message, host, mandatory=bool(mandatory)):
        _publish_at_once(interceptor, go_on)
    elif connection.is_open:
        # Its messages may be all that has kept it alive. Its loss harms no publication.
        # pika does not dispatch twice, so no consumer of that connection runs inside this call.
        with _heartbeat_mutex, suppress(AMQPError), connection._acquire_event_dispatch():
            connection.process_data_events(0)


def _publish_by_thread_safe_channel(
    interceptor: Interceptor,
    go_on: Callable[[], None],
    channel: Any,
    exchange: str,
    routing_key: str,
    body: str | bytes,
    properties: BasicProperties | None = None,
    mandatory: bool = False,
    on_publish: object = None,
) -> None:
    host = VirtualHost.of(channel._channel.connection)
    message = build_message(exchange, routing_key, body, properties)
    if on_publish and interceptor.is_committed:
        go_on()
    elif not interceptor.take_from_pika(message, host, mandatory=bool(mandatory)):
        _publish_at_once(interceptor, go_on)
    elif on_publish:
        interceptor.refuse("The outbox confirms no publication. Leave out `on_publish`.")


def _publish_past_wrappers(
    interceptor: Interceptor,
    go_on: Callable[[], None],
    channel: Channel,
    exchange: str,
    routing_key: str,
    body: str | bytes,
    properties: BasicProperties | None = None,
    mandatory: bool = False,
) -> None:
    """Refuse what belongs into the outbox: the caller may go on to wait for a confirm."""
    message = build_message(exchange, routing_key, body, properties)
    host = VirtualHost.of(channel.connection)
    if not interceptor.is_committed and interceptor.take_from_pika(
        message, host, mandatory=bool(mandatory)
    ):
        interceptor.refuse(
            "The callback publishes by an asynchronous channel, or by a method that was bound"
            " before the first message, as by `partial`. Write `channel.basic_publish(...)`, with"
            " the channel that the callback gets, or one of a `BlockingConnection`."
        )
    _publish_at_once(interceptor, go_on)


def _publish_at_once(interceptor: Interceptor, go_on: Callable[[], Any]) -> Any:
    if interceptor.refuses_calls:  # Here, since an error in its socket would end the connection.
        interceptor.refuse_call("a broker")
    return go_on()


def _ack(
    interceptor: Interceptor,
    go_on: Callable[[], None],
    channel: object,
    delivery_tag: int = 0,
    multiple: bool = False,
) -> None:
    if not interceptor.take_verdict(delivery_tag, Verdict.ACK):
        go_on()


def _nack(
    interceptor: Interceptor,
    go_on: Callable[[], None],
    channel: object,
    delivery_tag: int = 0,
    multiple: bool = False,
    requeue: bool = True,
) -> None:
    _reject(interceptor, go_on, channel, delivery_tag, requeue)


def _reject(
    interceptor: Interceptor,
    go_on: Callable[[], None],
    channel: object,
    delivery_tag: int = 0,
    requeue: bool = True,
) -> None:
    if not interceptor.take_verdict(delivery_tag, Verdict.of_refusal(requeue)):
        go_on()


def _roll_back(interceptor: Interceptor, go_on: Callable[[], object], channel: object) -> object:
    interceptor.note_amqp_rollback()
    return go_on()


# py-amqp


def _publish_by_amqp(
    interceptor: Interceptor,
    go_on: Callable[[], Any],
    channel: Any,
    msg: Any,
    exchange: str = "",
    routing_key: str = "",
    mandatory: bool = False,
    *_: object,
    **__: object,
) -> Any:
    connection = channel.connection
    if connection is None:  # The library raises, and Celery then connects again.
        return go_on()
    values = {**msg.properties, "headers": _with_lists(msg.headers)}
    body = msg.body
    if isinstance(body, str):
        body = body.encode(values.setdefault("content_encoding", "utf-8"))
    message = build_message(exchange or "", routing_key or "", body, build_properties(values))
    address = import_module("amqp.transport").to_host_port(connection.host)
    cluster_name = connection.server_properties.get("cluster_name")
    host = VirtualHost(cluster_name, connection.virtual_host, *address)
    if interceptor.take_from_amqp(message, host, mandatory=bool(mandatory)):
        return None
    return _publish_at_once(interceptor, go_on)


def _with_lists(value: object) -> object:
    """Replace each tuple, which only py-amqp can encode."""
    if isinstance(value, dict):
        return {name: _with_lists(each) for name, each in value.items()}
    if isinstance(value, list | tuple):
        return [_with_lists(each) for each in value]
    return value
