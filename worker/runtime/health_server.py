from __future__ import annotations

import socket
import sys
from collections import deque
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import BaseServer
from threading import BoundedSemaphore, Thread
from time import sleep
from typing import TYPE_CHECKING, Any

from prometheus_client import CONTENT_TYPE_LATEST, REGISTRY, generate_latest

from worker.runtime.logs import log

if TYPE_CHECKING:
    from worker.runtime.health import Health

MOST = 32  # connections that may still say what they want, the latest


def for_strangers(reasons: str | None) -> str | None:
    """Leave out what follows a colon: the words of a server, which may name hosts and users."""
    return reasons and "\n".join(reason.partition(": ")[0] for reason in reasons.splitlines())


class HealthServer(ThreadingHTTPServer):
    """Keeps room for a probe: of too many open connections, it ends the oldest."""

    def __init__(self, health: Health, host: str, port: int) -> None:
        self.socket = listen(host, port)
        BaseServer.__init__(self, self.socket.getsockname(), _Handler)
        self.health = health
        # Limits the answers that may wait for the database. `/livez` needs none, and no room.
        self.room = BoundedSemaphore(MOST // 2)
        self._latest: deque[socket.socket] = deque()  # the oldest first

    def get_request(self) -> tuple[socket.socket, Any]:
        try:
            request, address = super().get_request()
        except OSError:
            sleep(0.1)  # no descriptor is left, say: asking again at once would spin
            raise
        self._latest.append(request)
        if len(self._latest) > MOST:
            with suppress(OSError):  # it has gone by itself
                # A thread that still waits for the request ends; one that answers can go on.
                self._latest.popleft().shutdown(socket.SHUT_RD)
        return request, address

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exception(), OSError):  # the other side has gone, or was sent away
            log.error("a request to the health port failed", exc_info=True)


class _Handler(BaseHTTPRequestHandler):
    server: HealthServer
    timeout = 5.0  # seconds that one may say nothing, or not listen
    server_version = "worker"
    sys_version = ""

    def do_GET(self) -> None:
        health, path = self.server.health, self.path.partition("?")[0]
        if path == "/livez":
            return self._answer(health.why_not_live())
        if not self.server.room.acquire(blocking=False):
            return self._answer("too many ask at once")
        try:
            if path == "/readyz":
                return self._answer(for_strangers(health.why_not_ready()))
            if path != "/metrics":
                return self._send(404, b"there are /livez, /readyz and /metrics\n")
            registries = health.metrics.registry, REGISTRY  # a team's own are in the second
            return self._send(200, b"".join(map(generate_latest, registries)), CONTENT_TYPE_LATEST)
        finally:
            self.server.room.release()

    do_HEAD = do_GET  # noqa: N815 - http.server wants this name

    def _answer(self, problem: str | None) -> None:
        self._send(503 if problem else 200, f"{problem or 'ok'}\n".encode())

    def _send(self, status: int, body: bytes, content_type: str = "text/plain") -> None:
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """Probes come every few seconds; they are not worth a line."""


def listen(host: str, port: int) -> socket.socket:
    """Open the port, for IPv4 and IPv6 where that is possible. Raises `OSError` if it is taken."""
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    both = family == socket.AF_INET6 and socket.has_dualstack_ipv6()
    return socket.create_server((host.strip("[]"), port), family=family, dualstack_ipv6=both)


def serve(health: Health, host: str, port: int) -> HealthServer:
    """Answer in the background until the process ends. Raises `OSError` if the port is taken."""
    server = HealthServer(health, host, port)
    Thread(target=server.serve_forever, name="health", daemon=True).start()
    return server
