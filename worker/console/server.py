"""Runs the console's application in a uvicorn server."""

import os
import signal
import socket
from asyncio import BaseTransport, BufferedProtocol, TimerHandle, Transport
from collections.abc import Callable
from typing import ClassVar, cast

import h11
import uvicorn
from starlette.concurrency import run_in_threadpool
from uvicorn.protocols.http.h11_impl import H11Protocol

from worker.console import application
from worker.console.settings import ConsoleSettings
from worker.console.state import ConsoleState
from worker.runtime.logs.logger import log
from worker.settings import Settings

# The environment variable in which uvicorn expects the proxies that may set `X-Forwarded-For`.
TRUSTED_PROXIES_ENV_VAR = "FORWARDED_ALLOW_IPS"
MAX_CONCURRENT_CONNECTIONS = 200
SHUTDOWN_GRACE_SECONDS = 3  # Open event streams are cut off after this time.

MAX_IDLE_CONNECTIONS = 60
IDLE_TIMEOUT_SECONDS = 30.0
MAX_HEADER_LINES = 100  # Including the request line.
# Small reads keep the event loop responsive: even as one-byte chunks, this much parses in 3 ms.
READ_BUFFER_BYTES = 2**10


class _Server(uvicorn.Server):
    def __init__(self, state: ConsoleState) -> None:
        super().__init__(build_uvicorn_config(state))
        self._replays = state.replays

    async def shutdown(self, sockets: list[socket.socket] | None = None) -> None:
        # Replays would go on sending while uvicorn waits for the open connections.
        await run_in_threadpool(self._replays.stop_all)
        await super().shutdown(sockets)

    async def serve(self, sockets: list[socket.socket] | None = None) -> None:
        await super().serve(sockets)
        # An older uvicorn does not shut down if the signal has come while it was starting.
        if self.started and any(server.is_serving() for server in self.servers):
            await self.shutdown(sockets)


def serve_web_console(
    settings: Settings, console_settings: ConsoleSettings, on_listening: Callable[[], object]
) -> None:
    """Serve the console until SIGINT or SIGTERM arrives.

    Raises:
        OSError: The console cannot listen on its host and port.
    """
    family = socket.AF_INET6 if ":" in console_settings.host else socket.AF_INET
    address = (console_settings.host, console_settings.port)
    with socket.create_server(address, family=family) as listening_socket:
        server = _Server(ConsoleState(settings, console_settings))
        # uvicorn raises the signal again after its shutdown. These handlers make that harmless.
        for signal_number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(signal_number, server.handle_exit)
        on_listening()
        warn_about_insecure_settings(console_settings)
        server.run([listening_socket])


def build_uvicorn_config(state: ConsoleState) -> uvicorn.Config:
    """Build the uvicorn configuration for the console."""
    return uvicorn.Config(
        application.make_console_asgi_app(state),
        http=IdleLimitingHttpProtocol,
        loop="asyncio",  # uvloop would not read through the protocol's small buffer.
        ws="none",  # A WebSocket would pass by the protocol's limits, and by the guard.
        log_config=None,
        access_log=False,
        server_header=False,
        proxy_headers=bool(os.environ.get(TRUSTED_PROXIES_ENV_VAR)),
        timeout_graceful_shutdown=SHUTDOWN_GRACE_SECONDS,
        limit_concurrency=MAX_CONCURRENT_CONNECTIONS,
    )


def warn_about_insecure_settings(settings: ConsoleSettings) -> None:
    """Log a warning if the console serves plain HTTP to other machines."""
    if not settings.listens_on_loopback:
        log.warning(
            "remote connections are not encrypted: use a proxy with TLS", host=settings.host
        )


class IdleLimitingHttpProtocol(H11Protocol, BufferedProtocol):
    """uvicorn's HTTP/1.1 protocol, with a time limit and a count limit for idle connections.

    A connection is idle while the server waits for the client to send a request, or to read a
    response. A browser sends each request at once. If too many connections are idle, the oldest
    is closed.
    """

    # Both are shared by all connections.
    _read_buffer: ClassVar = bytearray(READ_BUFFER_BYTES)
    _idle_timers: ClassVar[dict[IdleLimitingHttpProtocol, TimerHandle]] = {}  # Oldest first.

    def connection_made(self, transport: BaseTransport) -> None:
        # uvicorn serves stream connections, so the transport can both read and write.
        super().connection_made(cast("Transport", transport))
        self._update_idle_timer()

    def get_buffer(self, sizehint: int) -> bytearray:
        return self._read_buffer

    def buffer_updated(self, nbytes: int) -> None:
        if self._has_too_many_header_lines():
            self.send_400_response("Too many headers.")
            return
        self.data_received(bytes(self._read_buffer[:nbytes]))
        if self.cycle and self.cycle.body and not self.cycle.response_complete:
            self.flow.pause_reading()  # uvicorn resumes when the handler reads more of the body.
        self._update_idle_timer()

    def on_response_complete(self) -> None:
        super().on_response_complete()
        self._update_idle_timer()

    def connection_lost(self, exc: Exception | None) -> None:
        self._cancel_idle_timer()
        super().connection_lost(exc)

    def _has_too_many_header_lines(self) -> bool:
        if self.conn.their_state is not h11.IDLE:
            return False
        unparsed_bytes, _ = self.conn.trailing_data
        return unparsed_bytes.count(b"\n") > MAX_HEADER_LINES

    def _is_waiting_for_client(self) -> bool:
        """Return whether the client has yet to send its request, or to read the response."""
        awaits_request = not self.cycle or self.cycle.response_complete
        return awaits_request or self.flow.write_paused or self.conn.their_state is h11.SEND_BODY

    def _update_idle_timer(self) -> None:
        """Start the idle timeout if the server waits for the client, and otherwise cancel it."""
        if not self._is_waiting_for_client():
            self._cancel_idle_timer()
            return
        if self in self._idle_timers:
            return
        if len(self._idle_timers) >= MAX_IDLE_CONNECTIONS:
            oldest = next(iter(self._idle_timers))
            oldest._cancel_idle_timer()
            oldest.transport.abort()
        self._idle_timers[self] = self.loop.call_later(IDLE_TIMEOUT_SECONDS, self.transport.abort)

    def _cancel_idle_timer(self) -> None:
        timer = self._idle_timers.pop(self, None)
        if timer:
            timer.cancel()
