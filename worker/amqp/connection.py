"""The pika connection: it reads and writes in large chunks, and its errors are put into words."""

import re
import struct
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from io import BytesIO
from time import monotonic
from typing import Any

from pika import BasicProperties
from pika.adapters.select_connection import SelectConnection
from pika.frame import Body, Header, Method
from pika.spec import FRAME_BODY, FRAME_HEADER, FRAME_METHOD, Basic

from worker.runtime.exceptions import BrokerUnavailable, Unsendable

SOCKET_CHUNK_BYTES = 65536  # for one read from the socket, or one write to it
LARGE_BODY_BYTES = 8 * 2**20

# An AMQP frame has a type (1 byte), a channel (2), a payload size (4), the payload and an end byte.
_FRAME_OVERHEAD_BYTES = 8
_METHOD_FRAME_PREFIX_STRUCT = struct.Struct(">BH4xI")  # type, channel, method id
_HEADER_FRAME_PREFIX_STRUCT = struct.Struct(">BHI4xQ")  # type, channel, payload size, body size
_BODY_FRAME_PREFIX_STRUCT = struct.Struct(">BHI")  # type, channel, payload size

# The first pattern that matches an error's text selects the message, which may use its groups.
_ADVICE_BY_ERROR_PATTERN = {
    "Timeout (while|during)|attempt timed out": "it does not answer",
    "certificate has expired": "the broker's certificate has expired: renew it",
    "certificate is not valid for": (
        "the broker's certificate is for another host: use the certificate's host name in AMQP_URL"
    ),
    "unable to get|self.signed certificate": (
        "the broker's certificate is from an unknown authority: name the authority's file,"
        " amqps://…?cacertfile=/path/ca.pem"
    ),
    # Python rejects certificates made by following older guides.
    # Each needs an authority key identifier, and an authority's needs critical `basicConstraints`.
    r"certificate verify failed: (.+?) \(_ssl": (
        r"the broker's certificate, or its authority's, is invalid: \1. Issue a new one"
    ),
    "CERTIFICATE_REQUIRED|HANDSHAKE_FAILURE": (
        "the broker requires a client certificate: name one,"
        " amqps://…?certfile=/path/worker.pem&keyfile=/path/worker.key"
    ),
    "ALERT_(UNKNOWN_CA|(BAD|UNSUPPORTED)_CERTIFICATE|CERTIFICATE_(EXPIRED|REVOKED|UNKNOWN))": (
        "the broker does not accept our certificate, AMQP_URL's certfile"
    ),
    "SSLEOFError": (
        "the broker closed the TLS connection: it is shutting down, or does not accept our"
        " certificate, AMQP_URL's certfile, or requires one"
    ),
    # RabbitMQ before 3.11 does not say which permission is missing.
    "^(ACCESS_REFUSED - access to .*)": (
        r"\1: configure is needed to declare, read to consume or bind, write to publish"
    ),
    "WRONG_VERSION_NUMBER": "this port does not use TLS: amqps:// needs the TLS port, usually 5671",
}


@dataclass
class _LargeBody:
    """A body whose frames are arriving. pika would join a list of them, and so hold it twice."""

    size: int
    began_at: float = field(default_factory=monotonic)
    received: BytesIO = field(default_factory=BytesIO)


class BufferedConnection(SelectConnection):
    """A pika connection that reads and writes in large chunks, instead of frame by frame.

    Attributes:
        alarm: Why the broker blocks publishing, such as `low on memory`. None if it does not.
        is_redelivering: Whether the latest message of several body frames is a redelivery.
        last_received_at: The monotonic time at which data last arrived.
    """

    def __init__(self, *arguments: Any, **options: Any) -> None:
        self._unsent_frames: list[bytes] = []
        self._incomplete_frame = b""
        self._large_body_by_channel: dict[int, _LargeBody] = {}
        self._count_held_bytes: Callable[[], int] = lambda: 0
        self.alarm: str | None = None
        self.is_redelivering = False
        self.last_received_at = monotonic()
        super().__init__(*arguments, **options)
        self.add_on_connection_blocked_callback(self._on_blocked)
        self.add_on_connection_unblocked_callback(lambda *_: setattr(self, "alarm", None))

    def _on_blocked(self, connection: object, frame: Any) -> None:
        self.alarm = frame.method.reason or "low on memory or disk"

    def _proto_connection_made(self, transport: Any) -> None:
        # With pika's 4096 bytes, every few messages would cost a system call.
        transport._MAX_RECV_BYTES = SOCKET_CHUNK_BYTES
        super()._proto_connection_made(transport)

    def _proto_connection_lost(self, error: Any) -> None:
        self._large_body_by_channel.clear()
        super()._proto_connection_lost(error)

    @property
    def large_body_began_at(self) -> float | None:
        """The monotonic time since which a large body is arriving, if any is."""
        bodies = self._large_body_by_channel.values()
        return min(body.began_at for body in bodies) if bodies else None

    @property
    def is_full(self) -> bool:
        """Whether its unacknowledged messages take as much memory as a large body."""
        return self._count_held_bytes() > LARGE_BODY_BYTES

    def watch_held_bytes(self, count_held_bytes: Callable[[], int]) -> None:
        self._count_held_bytes = count_held_bytes

    def set_reading(self, is_allowed: bool) -> None:
        """Let the I/O loop read from the socket, or make it leave the data there."""
        transport: Any = self._transport
        transport._MAX_CONSUME_BYTES = type(transport)._MAX_CONSUME_BYTES if is_allowed else 0

    def _deliver_frame_to_channel(self, value: Any) -> None:
        """Pass a frame on to pika, but all frames of a large body as one."""
        channel = value.channel_number
        if isinstance(value, Method) and isinstance(value.method, Basic.Deliver):
            self.is_redelivering = value.method.redelivered
        elif isinstance(value, Header) and value.body_size > LARGE_BODY_BYTES:
            self._large_body_by_channel[channel] = _LargeBody(value.body_size)
        elif isinstance(value, Body) and (body := self._large_body_by_channel.get(channel)):
            body.received.write(value.fragment)
            if body.received.tell() < body.size:
                return
            del self._large_body_by_channel[channel]
            value = Body(channel, body.received.getvalue())  # This makes no copy.
        super()._deliver_frame_to_channel(value)

    def _on_data_available(self, data_in: bytes) -> None:
        """Split received bytes into frames. Dispatch whole deliveries; leave the rest to pika."""
        self.last_received_at = monotonic()
        data = self._incomplete_frame + data_in
        self._incomplete_frame = b""
        frame_start = 0
        while frame_start < len(data) and self.is_open and not self._frame_buffer:
            payload_size = int.from_bytes(data[frame_start + 3 : frame_start + 7])
            frame_end = frame_start + _FRAME_OVERHEAD_BYTES + payload_size
            if frame_end > len(data):
                self._incomplete_frame = data[frame_start:]
                return
            delivery_end = self._dispatch_whole_delivery(data, frame_start, frame_end)
            if delivery_end is None:
                super()._on_data_available(data[frame_start:frame_end])
                frame_start = frame_end
            else:
                frame_start = delivery_end
        if frame_start < len(data):
            super()._on_data_available(data[frame_start:])

    def _dispatch_whole_delivery(self, data: bytes, start: int, header_start: int) -> int | None:
        """Decode a delivery's method, header and body frames in one step, and pass it on.

        Returns the offset after the delivery. Returns None, and does nothing, unless the data at
        `start` is a complete delivery with exactly one body frame.
        """
        try:
            method_type, channel, method_id = _METHOD_FRAME_PREFIX_STRUCT.unpack_from(data, start)
            header_prefix = _HEADER_FRAME_PREFIX_STRUCT.unpack_from(data, header_start)
            header_type, header_channel, header_size, body_size = header_prefix
            body_start = header_start + _FRAME_OVERHEAD_BYTES + header_size
            body_prefix = _BODY_FRAME_PREFIX_STRUCT.unpack_from(data, body_start)
        except struct.error:  # The remaining frames have not arrived yet.
            return None
        end = body_start + _FRAME_OVERHEAD_BYTES + body_size
        is_simple_delivery = (
            method_type == FRAME_METHOD
            and method_id == Basic.Deliver.INDEX
            and header_type == FRAME_HEADER
            and header_channel == channel
            and body_prefix == (FRAME_BODY, channel, body_size)
        )
        if not is_simple_delivery or end > len(data) or channel not in self._channels:
            return None
        method = Basic.Deliver()
        method.decode(data[start + _METHOD_FRAME_PREFIX_STRUCT.size : header_start - 1])
        properties = BasicProperties()
        properties.decode(data[header_start + _HEADER_FRAME_PREFIX_STRUCT.size : body_start - 1])
        body = data[body_start + _BODY_FRAME_PREFIX_STRUCT.size : end - 1]
        self.bytes_received += end - start  # pika's heartbeat check reads this.
        self._channels[channel]._on_deliver(
            Method(channel, method), Header(channel, body_size, properties), body
        )
        return int(end)

    def _adapter_emit_data(self, data: bytes) -> None:
        """Buffer an outgoing frame until the next `flush`."""
        self._unsent_frames.append(data)

    def _output_marshaled_frames(self, marshaled_frames: Sequence[bytes]) -> None:
        """Buffer a message's frames, or none if one is so large that the broker would hang up."""
        max_bytes = self.params.frame_max
        for frame in marshaled_frames:
            if len(frame) > max_bytes:
                raise Unsendable(f"A frame of {len(frame)} bytes exceeds the limit of {max_bytes}.")
        super()._output_marshaled_frames(marshaled_frames)

    def flush(self) -> None:
        """Pass all buffered frames to the socket's transport."""
        if self._unsent_frames and not self.is_closed:
            data = b"".join(self._unsent_frames)
            self._unsent_frames.clear()
            for start in range(0, len(data), SOCKET_CHUNK_BYTES):
                super()._adapter_emit_data(data[start : start + SOCKET_CHUNK_BYTES])


def translate_pika_error(error: object) -> BrokerUnavailable:
    """Convert pika's reason for a closed connection or channel to a `BrokerUnavailable`."""
    code = getattr(error, "reply_code", None)
    cause = _find_innermost_cause(error)
    text = str(getattr(cause, "reply_text", cause))
    for pattern, advice in _ADVICE_BY_ERROR_PATTERN.items():
        match = re.search(pattern, text)
        if match:
            return BrokerUnavailable(match.expand(advice), code)
    return BrokerUnavailable(text or type(cause).__name__, code)


def _find_innermost_cause(error: object) -> object:
    """Unwrap the layers of exceptions that pika puts around a failed connection attempt."""
    while True:
        nested = getattr(error, "exceptions", None) or getattr(error, "args", None)
        cause = getattr(error, "exception", None) or (nested and nested[-1])
        if not isinstance(cause, Exception):
            return error
        error = cause
