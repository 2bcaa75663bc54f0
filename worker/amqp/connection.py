import struct
from collections.abc import Sequence
from time import monotonic
from typing import Any

from pika import BasicProperties
from pika.adapters.select_connection import SelectConnection
from pika.frame import Header, Method
from pika.spec import FRAME_BODY, FRAME_HEADER, FRAME_METHOD, Basic

from worker.runtime.exceptions import Unsendable

CHUNK = 65536  # bytes handed to the socket at a time, or taken from it
# A frame has its kind, its channel and its size, then its content, then one byte.
_AROUND = 8
_METHOD, _HEADER, _BODY = map(struct.Struct, (">BH4xI", ">BHI4xQ", ">BHI"))


class Connection(SelectConnection):
    """Sends and reads much at a time: pika alone makes a system call of each frame."""

    def __init__(self, *arguments: Any, **options: Any) -> None:
        self._unsent: list[bytes] = []
        self._part = b""  # of a frame whose rest has not arrived yet
        self.blocked = False
        self.heard = monotonic()
        super().__init__(*arguments, **options)
        self.add_on_connection_blocked_callback(lambda *_: setattr(self, "blocked", True))
        self.add_on_connection_unblocked_callback(lambda *_: setattr(self, "blocked", False))

    def _proto_connection_made(self, transport: Any) -> None:
        transport._MAX_RECV_BYTES = CHUNK  # pika's 4096 make a system call of each few messages
        super()._proto_connection_made(transport)

    def _on_data_available(self, data_in: bytes) -> None:
        """Pass whole deliveries to their channels, and any other frame to pika, one at a time."""
        self.heard = monotonic()
        data, start, self._part = self._part + data_in, 0, b""
        while start < len(data) and self.is_open and not self._frame_buffer:
            end = start + _AROUND + int.from_bytes(data[start + 3 : start + 7])
            if end > len(data):
                self._part = data[start:]
                return
            behind = self._deliver(data, start, end)
            if behind is None:
                super()._on_data_available(data[start:end])
            start = behind or end
        if start < len(data):
            super()._on_data_available(data[start:])

    def _deliver(self, data: bytes, start: int, header: int) -> int | None:
        """Take a whole delivery, faster than pika does frame by frame; return where it ends."""
        try:
            kind, channel, method_id = _METHOD.unpack_from(data, start)
            *of_header, header_size, body_size = _HEADER.unpack_from(data, header)
            body = header + _AROUND + header_size
            of_body, end = _BODY.unpack_from(data, body), body + _AROUND + body_size
        except struct.error:  # the rest comes later
            return None
        expected = FRAME_METHOD, Basic.Deliver.INDEX, FRAME_HEADER, channel, FRAME_BODY, channel
        if (kind, method_id, *of_header, *of_body) != (*expected, body_size):
            return None
        if end > len(data) or channel not in self._channels:
            return None
        method, properties = Basic.Deliver(), BasicProperties()
        method.decode(data[start + _METHOD.size : header - 1])
        properties.decode(data[header + _HEADER.size : body - 1])
        self.bytes_received += end - start  # by which pika knows that the broker lives
        frames = Method(channel, method), Header(channel, body_size, properties)
        self._channels[channel]._on_deliver(*frames, data[body + _BODY.size : end - 1])
        return int(end)

    def _adapter_emit_data(self, data: bytes) -> None:
        self._unsent.append(data)

    def _output_marshaled_frames(self, marshaled_frames: Sequence[bytes]) -> None:
        """Refuse frames for which the broker would end the connection, before any is sent."""
        most = self.params.frame_max
        for frame in marshaled_frames:
            if len(frame) > most:
                raise Unsendable(f"A frame of {len(frame)} bytes, where {most} are agreed on.")
        super()._output_marshaled_frames(marshaled_frames)

    def flush(self) -> None:
        if self._unsent and not self.is_closed:
            data = b"".join(self._unsent)
            self._unsent.clear()
            for start in range(0, len(data), CHUNK):
                super()._adapter_emit_data(data[start : start + CHUNK])
