"""The HTTP server for `/livez`, `/readyz` and `/metrics`."""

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

from worker.runtime.logs.logger import log

if TYPE_CHECKING:
    from worker.runtime.health import Health

MAX_HEALTH_SERVER_CONNECTIONS = 32
SOCKET_ACCEPT_RETRY_SECONDS = 0.1


class HealthServer(ThreadingHTTPServer):
    """Serves health checks and metrics. Closes the oldest connections, so probes always get in."""

    def __init__(self, health: Health, host: str, port: int) -> None:
        self.socket = open_listening_socket(host, port)
        BaseServer.__init__(self, self.socket.getsockname(), _HealthRequestHandler)
        self.health = health
        # Limits the requests that may wait for the database. `/livez` needs no slot.
        self.database_request_slots = BoundedSemaphore(MAX_HEALTH_SERVER_CONNECTIONS // 2)
        self._recent_connections: deque[socket.socket] = deque()  # oldest first

    def get_request(self) -> tuple[socket.socket, Any]:
        """Accept a connection, and stop reading from the oldest one if there are too many."""
        try:
            connection, address = super().get_request()
        except OSError:
            # Avoid a busy loop, as when no file descriptor is left.
            sleep(SOCKET_ACCEPT_RETRY_SECONDS)
            raise
        self._recent_connections.append(connection)
        if len(self._recent_connections) > MAX_HEALTH_SERVER_CONNECTIONS:
            oldest = self._recent_connections.popleft()
            with suppress(OSError):  # It may be closed already.
                # This ends a thread that waits for the request, but not one that is responding.
                oldest.shutdown(socket.SHUT_RD)
        return connection, address

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Log a failed request, unless the cause is only a closed connection."""
        if not isinstance(sys.exception(), OSError):
            log.error("a request to the health port failed", exc_info=True)


class _HealthRequestHandler(BaseHTTPRequestHandler):
    """Answers one request for `/livez`, `/readyz` or `/metrics`."""

    server: HealthServer
    timeout = 5.0  # seconds for each read from the client and each write to it
    server_version = "worker"
    sys_version = ""

    def do_GET(self) -> None:
        health = self.server.health
        path = self.path.partition("?")[0]
        if path == "/livez":
            self._send_check_result(health.why_not_live())
            return
        if not self.server.database_request_slots.acquire(blocking=False):
            self._send_check_result("too many concurrent requests")
            return
        try:
            if path == "/readyz":
                self._send_check_result(strip_error_details_after_colon(health.why_not_ready()))
            elif path == "/metrics":
                # A project's own metrics are in Prometheus's default registry. They do not get the
                # label `component`, so their names should begin with the name of the project.
                body = generate_latest(health.metrics.registry) + generate_latest(REGISTRY)
                self._send_http_response(200, body, CONTENT_TYPE_LATEST)
            else:
                self._send_http_response(404, b"not found; use /livez, /readyz or /metrics\n")
        finally:
            self.server.database_request_slots.release()

    do_HEAD = do_GET  # noqa: N815 - http.server requires this name

    def _send_check_result(self, problem: str | None) -> None:
        """Respond with 503 and the problem, or with 200 if there is none."""
        if problem:
            self._send_http_response(503, f"{problem}\n".encode())
        else:
            self._send_http_response(200, b"ok\n")

    def _send_http_response(
        self, status: int, body: bytes, content_type: str = "text/plain"
    ) -> None:
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """Suppress the access log, because probes arrive every few seconds."""


def strip_error_details_after_colon(reasons: str | None) -> str | None:
    """Cut each line at its colon. The server's message after it may reveal hosts and users."""
    if not reasons:
        return reasons
    return "\n".join(reason.partition(": ")[0] for reason in reasons.splitlines())


def open_listening_socket(host: str, port: int) -> socket.socket:
    """Open a listening socket, dual-stack if possible. Raises `OSError` if the port is in use."""
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    is_dual_stack = family == socket.AF_INET6 and socket.has_dualstack_ipv6()
    address = (host.strip("[]"), port)
    return socket.create_server(address, family=family, dualstack_ipv6=is_dual_stack)


def start_health_server(health: Health, host: str, port: int) -> HealthServer:
    """Start the health server in a daemon thread. Raises `OSError` if the port is in use."""
    server = HealthServer(health, host, port)
    Thread(target=server.serve_forever, name="health", daemon=True).start()
    return server
