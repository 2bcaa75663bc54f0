"""The ASGI application."""

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from functools import partial

from starlette.applications import Starlette
from starlette.concurrency import run_in_threadpool
from starlette.middleware import Middleware
from starlette.requests import ClientDisconnect, Request
from starlette.responses import Response
from starlette.routing import Mount, Route
from starlette.staticfiles import StaticFiles

from domain.exceptions import NotFound
from persistence.config.masking import without_secrets
from persistence.engine.errors import PersistenceError, StorageUnavailable, TooSlow
from schemas.message import Undecodable
from worker.console import guard
from worker.console.errors import Refusal
from worker.console.request import JSON, ConsoleRequest
from worker.console.roles import BODIES
from worker.console.routes import PAGES, Page
from worker.console.state import AppState
from worker.runtime import exceptions
from worker.runtime.showing import json_text

QUEUE = 20  # searches that go on or wait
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
