"""The console: its addresses with the roles that each needs, served until a signal."""

import os
import signal
import socket
from asyncio import BaseTransport, BufferedProtocol, TimerHandle, Transport
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from functools import partial
from typing import ClassVar, NamedTuple, cast

import h11
import uvicorn
from starlette.applications import Starlette
from starlette.concurrency import run_in_threadpool
from starlette.middleware import Middleware
from starlette.requests import ClientDisconnect, Request
from starlette.responses import Response
from starlette.routing import Mount, Route
from starlette.staticfiles import StaticFiles
from uvicorn.protocols.http.h11_impl import H11Protocol

from domain.exceptions import NotFound
from persistence.config.masking import without_secrets
from persistence.engine.errors import PersistenceError, StorageUnavailable, TooSlow
from schemas.message import Undecodable
from worker.console import guard, letters, sending, visitors, watching
from worker.console.request import JSON, ConsoleRequest
from worker.console.state import AppState
from worker.console.visitors import BODIES, PURGE, READ, REPLAY, SEND, ConsoleSettings, Refusal
from worker.runtime import exceptions
from worker.runtime.logs import log
from worker.runtime.showing import json_text
from worker.settings import Settings

PROXIES = "FORWARDED_ALLOW_IPS"  # uvicorn's: whose word is taken for where a user comes from
QUEUE = 20  # searches that go on or wait
MOST = 60  # connections at a time that keep us waiting
LONGEST = 30.0  # seconds that one may do so
LINES = 100  # of an address and its headers
STATUS: dict[type[Exception], int] = {
    ClientDisconnect: 400,  # which nobody hears
    NotFound: 404,
    Undecodable: 422,
    exceptions.NotReplayable: 409,
    exceptions.Missing: 404,
    exceptions.Unusable: 422,
    exceptions.QueueMissing: 503,
    exceptions.BrokerUnavailable: 503,
    exceptions.Unsendable: 422,
    PersistenceError: 503,
}


class Page(NamedTuple):
    """What one address does, and who may ask for it.

    `roles`: all of them are needed; with none it is for everybody. `searches`: fields that look
    into bodies, which needs the role bodies, too. `is_slow`: a few at a time, like such searches.
    """

    method: str
    path: str
    roles: tuple[str, ...]
    handler: Callable[[ConsoleRequest], Response]
    searches: tuple[str, ...] = ()
    is_slow: bool = False


IN_BODIES = ("text", "aggregate")
# A new page also belongs in the menu (parts.html), in docs/console.md and in test_console_page.py.
PAGES = (
    Page("GET", "/login", (), guard.login),
    Page("POST", "/login", (), guard.login),
    Page("POST", "/logout", (), guard.logout),
    Page("GET", "/", (READ,), watching.overview),
    Page("GET", "/doctor", (READ,), watching.doctor, is_slow=True),
    Page("GET", "/processes", (READ,), watching.processes),
    Page("GET", "/handover", (READ,), watching.handover, is_slow=True),
    Page("GET", "/command", (READ,), watching.command, is_slow=True),
    Page("GET", "/groups", (READ,), letters.groups, IN_BODIES),
    Page("GET", "/groups/{id}", (READ,), letters.cause),
    Page("POST", "/groups/{id}", (REPLAY,), letters.annotate),
    Page("GET", "/letters", (READ,), letters.letters, IN_BODIES),
    Page("GET", "/letters/chosen", (READ,), letters.choice, IN_BODIES),
    Page("GET", "/letters/export", (READ, BODIES), letters.export, IN_BODIES),
    Page("POST", "/letters/replay", (REPLAY,), letters.replay, IN_BODIES),
    Page("POST", "/letters/purge", (PURGE,), letters.purge, IN_BODIES),
    Page("GET", "/letters/{id:int}", (READ,), letters.letter),
    Page("POST", "/letters/{id:int}/replay", (REPLAY,), letters.replay_letter),
    Page("POST", "/letters/{id:int}/correct", (REPLAY, BODIES, SEND), letters.correct),
    Page("GET", "/operations", (READ,), watching.operations),
    Page("GET", "/operations/{id:int}", (READ,), watching.operation),
    Page("POST", "/operations/{id:int}/stop", (REPLAY,), watching.stop),
    Page("POST", "/snapshots", (REPLAY, BODIES), watching.snapshot),
    Page("GET", "/waiting", (READ,), letters.waiting),
    Page("POST", "/waiting/now", (REPLAY,), letters.hurry),
    Page("POST", "/waiting/move", (REPLAY,), letters.move),
    Page("POST", "/waiting/cancel", (PURGE,), letters.cancel),
    Page("GET", "/events", (READ,), watching.events, ("correlation",)),
    Page("GET", "/events/stream", (READ,), watching.stream, ("correlation",)),
    Page("GET", "/aggregate", (READ,), watching.aggregate, ("id",)),
    Page("GET", "/send", (READ,), sending.form),
    Page("POST", "/send", (SEND,), sending.send),
    Page("GET", "/catalogue", (visitors.CATALOGUE,), sending.catalogue),
    Page("GET", "/catalogue.json", (visitors.CATALOGUE,), sending.document),
    Page("GET", "/audit", (READ,), watching.audit),
)


def make_app(state: AppState) -> Starlette:
    @asynccontextmanager
    async def lifespan(app: Starlette) -> AsyncIterator[None]:
        state.samples.start()
        yield
        await run_in_threadpool(state.close)

    static = Mount("/static", StaticFiles(packages=[("worker.console", "static")]))
    routes = [Route(page.path, partial(_answer, page), methods=[page.method]) for page in PAGES]
    app = Starlette(
        routes=[static, *routes],
        middleware=[Middleware(guard.Guard, {page.path for page in PAGES if not page.roles})],
        exception_handlers=dict.fromkeys((Refusal, *STATUS), _refuse),
        lifespan=lifespan,
    )
    app.state.console = state
    return app


async def _answer(page: Page, received: Request) -> Response:
    request = ConsoleRequest(received.scope, received.receive)
    request.require(*page.roles)
    if request.method == "POST":
        await request.read_fields(is_open=not page.roles)
    is_search = any(map(request.field, page.searches))
    request.require(*([BODIES] if is_search else []))
    if not page.roles:  # the thread of the event loop alone knows the sessions
        return page.handler(request)
    if is_search or page.is_slow:
        return await search(request.app_state, partial(page.handler, request))
    return await run_in_threadpool(page.handler, request)


async def search(state: AppState, answer: Callable[[], Response]) -> Response:
    """Let a few at a time look into bodies; a search that waits for its turn holds no thread."""
    if state.searches >= QUEUE:
        raise Refusal(503, "Too many searches go on: try again soon.")
    state.searches += 1
    try:
        async with state.search_turns:
            return await run_in_threadpool(answer)
    finally:
        state.searches -= 1


def _refuse(received: Request, error: Exception) -> Response:
    """Say why something is not done, as a page or as JSON; the error is no bug."""
    request, is_away = ConsoleRequest(received.scope), False
    if isinstance(error, TooSlow):
        error = Refusal(503, "The database takes too long for this: choose less, by kind or time.")
    elif isinstance(error, StorageUnavailable):
        since = request.app_state.samples.away_since
        away = f"has been away since {since:%H:%M} UTC" if since else "is away"
        error, is_away = Refusal(503, f"The database {away}: {without_secrets(str(error))}"), True
    elif not isinstance(error, Refusal):
        status = next(STATUS[kind] for kind in type(error).__mro__ if kind in STATUS)
        errors = error.errors if isinstance(error, Undecodable) else None
        error = Refusal(status, without_secrets(str(error)), errors)
    if request.wants_html:
        content = {"error": str(error), "fields": [*error.errors], "is_away": is_away}
        return request.answer("sorry.html", content, error.status)
    answer = {"error": str(error), **({"errors": error.errors} if error.errors else {})}
    return Response(json_text(answer), error.status, media_type=JSON)


def serve(settings: Settings, console: ConsoleSettings, ready: Callable[[], object]) -> None:
    """Raises `OSError` where the address cannot be used."""
    family = socket.AF_INET6 if ":" in console.host else socket.AF_INET
    with socket.create_server((console.host, console.port), family=family) as listening:
        server = uvicorn.Server(config_of(AppState(settings, console)))
        for number in (signal.SIGINT, signal.SIGTERM):  # uvicorn raises them again once it is done
            signal.signal(number, server.handle_exit)
        ready()
        warn_of(console)
        server.run([listening])


def config_of(state: AppState) -> uvicorn.Config:
    return uvicorn.Config(
        make_app(state),
        http=Protocol,
        log_config=None,
        access_log=False,
        server_header=False,
        proxy_headers=bool(os.environ.get(PROXIES)),
        timeout_graceful_shutdown=3,  # seconds for who still reads events
        limit_concurrency=200,
    )


def warn_of(console: ConsoleSettings) -> None:
    if console.is_open:
        log.warning("whoever is on this machine may do everything here: set CONSOLE_TOKEN")
    if not console.is_local:
        log.warning("others come by plain HTTP: put a proxy with TLS before it", host=console.host)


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
