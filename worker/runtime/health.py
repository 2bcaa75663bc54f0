"""What a process says of itself, and the port where it does: `/livez`, `/readyz`, `/metrics`."""

import socket
import sys
from collections import deque
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import BaseServer
from threading import BoundedSemaphore, Lock, Thread
from time import monotonic, sleep
from typing import Any, Protocol

from prometheus_client import CONTENT_TYPE_LATEST, REGISTRY, generate_latest

from persistence.config.project import program
from persistence.engine.database import Database, check_database
from persistence.engine.errors import Conflict, DatabaseBehind, PersistenceError
from persistence.operations.processes import ACTIVE, NO_BROKER, WAITING_TO_TAKE_OVER
from persistence.schema.history import check_tables
from persistence.schema.migrating import check_schema
from persistence.schema.number_check import check_number_columns
from persistence.unit_of_work import require_write
from worker.runtime.logs import Outage, log
from worker.runtime.metrics import Metrics
from worker.runtime.presence import Activity

# Heartbeats. The broker looks twice in each, and sends one if it has sent nothing since then.
SILENT = 1.1
STUCK = 4.0  # seconds without a turn of the main loop that others should know of
MOST = 32  # connections that may still say what they want, the latest


class Connection(Protocol):
    """The connection to the broker, as far as one may look at it from another thread."""

    @property
    def is_open(self) -> bool: ...
    @property
    def blocked(self) -> bool: ...
    @property
    def heard(self) -> float: ...


class Health:
    """The state of the main thread, which it sets itself, and which other threads read."""

    def __init__(
        self, database: Database, heartbeat: float, metrics: Metrics | None = None
    ) -> None:
        """`database`: for those who ask alone. `heartbeat`: seconds the main loop may be silent."""
        self.metrics = metrics or Metrics()
        about = "1 while there is a connection to the broker."
        self.metrics.ask_gauge("broker_connected", about, self._connected)
        self.metrics.ask_gauge(
            "broker_blocked",
            "1 while the broker takes nothing that we publish.",
            lambda: bool(self._broker and self._broker.blocked),
        )
        self.trouble: str | None = None  # what else keeps us from being ready
        self.serving = False
        self.ticked = monotonic()
        self._stands_by = False  # because another works
        self.activity = Activity()
        self.broker_outage = Outage("the broker")  # The main thread records its failures here.
        self._broker: Connection | None = None
        self._database = database
        self._heartbeat = heartbeat
        self._asking = Lock()
        self._outage = Outage("the database", "is not usable", "is usable again")

    def tick(self) -> None:
        self.ticked = monotonic()
        self.metrics.summary.tell_in_time()

    def working(self, working: bool) -> None:
        """Say whether the broker has us: consuming, or relaying, or standing by for the relay."""
        self.tick()
        self.serving = working
        self._stands_by = False

    def standing_by(self, *, connected: bool = False) -> None:
        """Say that another process works. We need no broker, unless we stay `connected`."""
        self.working(True)
        self._stands_by = True
        if not connected:
            self._broker = None

    def connected(self, broker: Connection) -> None:
        if self._broker:
            self.metrics.reconnects.inc()
        self._broker = broker

    @property
    def has_broker(self) -> bool:
        return self.serving and not self._stands_by and not self.why_not_live()

    def states(self) -> dict[str, float]:
        """Return what the process is now, each with the seconds that it is known to have lasted."""
        states = {ACTIVE: 0.0} if self.serving and not self._stands_by else {}
        if self.serving and (silent := monotonic() - self.ticked) > STUCK:
            command = self.activity.command
            where = f"in command {command}" if command else "(probably at a lock)"
            states[f"stuck {where}"] = silent
        elif self.trouble and self.trouble.startswith(WAITING_TO_TAKE_OVER):
            states[WAITING_TO_TAKE_OVER] = 0.0
        elif self.trouble:  # without the words of a server
            states[f"held up ({self.trouble.partition(': ')[0]})"] = 0.0
        elif (seconds := self.activity.held_for()) > 2 * STUCK:
            states["holding messages without settling any"] = seconds
        elif not self.serving and (seconds := self.broker_outage.seconds):
            states[NO_BROKER] = seconds
        return states

    def why_not_live(self) -> str | None:
        silent = monotonic() - self.ticked
        return f"the main loop is silent for {silent:.0f} s" if silent > self._heartbeat else None

    def why_not_ready(self) -> str | None:
        """Return the reasons, one a line; None if the broker has us and the database is usable."""
        database_trouble = self.database_trouble()
        reasons: list[str | None] = []
        # Without the database we do not try the broker, so nothing is known of it.
        if not self.serving and (self.broker_outage.seconds or not database_trouble):
            reasons.append("the broker does not have us")
        elif self.serving and (broker := self._broker):
            # What came while the main loop was busy, it reads when it turns again.
            if (silent := self.ticked - broker.heard) > SILENT * self._heartbeat:
                reasons.append(f"the broker is silent for {silent:.0f} s")
            elif broker.blocked:
                reasons.append("the broker blocks our connection: it is short of memory or disk")
        reasons += [self.trouble, database_trouble, self.why_not_live()]
        return "\n".join(" ".join(reason.splitlines()) for reason in reasons if reason) or None

    def _connected(self) -> float | None:
        if self._stands_by and self._broker is None:
            return None
        return float(self._broker is not None and self._broker.is_open)

    def database_trouble(self) -> str | None:
        """Return why a write would not work now, or why the schema does not fit."""
        # One asks at a time, and none waits long for its turn: who waits takes others' room.
        if not self._asking.acquire(timeout=1.0):
            return "the database has not answered for more than a second"
        try:
            check_schema(self._database)
            with suppress(Conflict):  # others are writing: what they lock the main loop knows
                require_write(self._database)
        except PersistenceError as error:
            self._database.dispose()  # what is wrong may be with this session alone
            self._outage.lost(error)
            is_behind = isinstance(error, DatabaseBehind)
            until = f" until `{program()} migrate` has run" if is_behind else ""
            return f"the database is not usable{until}: {error}"
        else:
            self._outage.back()
            return None
        finally:
            self._asking.release()


def require_schema(database: Database) -> None:
    """Raise `Unsuitable` if we cannot work here. For the start, as it takes a second session."""
    check_database(database)
    if check_schema(database):
        check_tables(database)
    else:
        log.warning("the database schema is newer than this program")
    check_number_columns(database)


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
