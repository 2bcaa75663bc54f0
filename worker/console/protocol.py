"""The HTTP protocol."""

from asyncio import BaseTransport, BufferedProtocol, TimerHandle, Transport
from typing import ClassVar, cast

import h11
from uvicorn.protocols.http.h11_impl import H11Protocol

MOST = 60  # connections at a time that keep us waiting
LONGEST = 30.0  # seconds that one may do so
LINES = 100  # of an address and its headers


class Protocol(H11Protocol, BufferedProtocol):
    """Ends a connection that keeps us waiting for too long; where too many do, the oldest goes.

    It does so unless it gets an answer, and reads it. A browser says all it has to say at once.
    """

    _piece: ClassVar = bytearray(2**10)  # read at a time: as chunks of one byte, it takes 3 ms
    _idle: ClassVar[dict["Protocol", TimerHandle]] = {}  # the oldest first

    def connection_made(self, transport: BaseTransport) -> None:
        # What uvicorn serves has connections, whose transports can also write.
        super().connection_made(cast("Transport", transport))
        self._watch()

    def get_buffer(self, sizehint: int) -> bytearray:
        return self._piece

    def buffer_updated(self, nbytes: int) -> None:
        if self.conn.their_state is h11.IDLE and self.conn.trailing_data[0].count(b"\n") > LINES:
            self.send_400_response("Too many headers.")
            return
        self.data_received(bytes(self._piece[:nbytes]))
        if self.cycle and self.cycle.body and not self.cycle.response_complete:
            self.flow.pause_reading()  # until the page wants more
        self._watch()

    def on_response_complete(self) -> None:
        super().on_response_complete()
        self._watch()

    def connection_lost(self, exc: Exception | None) -> None:
        self._forget()
        super().connection_lost(exc)

    def _watch(self) -> None:
        is_asking = not self.cycle or self.cycle.response_complete
        if not (is_asking or self.flow.write_paused or self.conn.their_state is h11.SEND_BODY):
            self._forget()
        elif self not in self._idle:
            if len(self._idle) >= MOST:
                oldest = next(iter(self._idle))
                oldest._forget()
                oldest.transport.abort()
            self._idle[self] = self.loop.call_later(LONGEST, self.transport.abort)

    def _forget(self) -> None:
        if timer := self._idle.pop(self, None):
            timer.cancel()
