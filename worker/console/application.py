"""The console's ASGI application: it calls the handlers, and turns errors into responses."""

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from functools import partial
from http import HTTPStatus

from starlette.applications import Starlette
from starlette.concurrency import run_in_threadpool
from starlette.middleware import Middleware
from starlette.requests import ClientDisconnect, Request
from starlette.responses import Response
from starlette.routing import Mount, Route
from starlette.staticfiles import StaticFiles

from domain.exceptions import NotFound
from persistence.aggregates.load_errors import AggregateLoadError
from persistence.config.masking import mask_secrets
from persistence.engine.errors import DatabaseUnavailable, PersistenceError, StatementTimeout
from schemas.errors import Undecodable
from worker.console.errors import RequestError
from worker.console.guard import SecurityMiddleware
from worker.console.request import JSON_MEDIA_TYPE, ConsoleRequest
from worker.console.routes import CONSOLE_HTTP_ROUTES, ConsoleRoute
from worker.console.state import ConsoleState
from worker.console.tokens import ROLE_VIEW_MESSAGE_BODIES
from worker.runtime import exceptions
from worker.runtime.showing import json_text

MAX_PENDING_SEARCHES = 20  # Running or waiting for a slot.
HTTP_STATUS_BY_EXCEPTION: dict[type[Exception], int] = {
    ClientDisconnect: 400,  # The client never receives this response.
    NotFound: 404,
    Undecodable: 422,
    exceptions.NotReplayable: 409,
    exceptions.ItemNotFound: 404,
    exceptions.InvalidInput: 422,
    exceptions.QueueMissing: 503,
    exceptions.BrokerUnavailable: 503,
    exceptions.Unsendable: 422,
    PersistenceError: 503,
    AggregateLoadError: 503,
}


def make_console_asgi_app(state: ConsoleState) -> Starlette:
    """Build the ASGI application. It starts the sampler, and closes the state on shutdown."""

    @asynccontextmanager
    async def lifespan(app: Starlette) -> AsyncIterator[None]:
        state.sampler.start()
        yield
        await run_in_threadpool(state.close)

    static_files = Mount("/static", StaticFiles(packages=[("worker.console", "static")]))
    routes = [
        Route(route.path, partial(_authorize_and_call_route_handler, route), methods=[route.method])
        for route in CONSOLE_HTTP_ROUTES
    ]
    public_paths = {route.path for route in CONSOLE_HTTP_ROUTES if not route.roles}
    expected_errors = (RequestError, *HTTP_STATUS_BY_EXCEPTION)
    app = Starlette(
        routes=[static_files, *routes],
        middleware=[Middleware(SecurityMiddleware, public_paths)],
        exception_handlers=dict.fromkeys(expected_errors, _error_response_for_exception),
        lifespan=lifespan,
    )
    app.state.console = state
    return app


async def _authorize_and_call_route_handler(
    route: ConsoleRoute, starlette_request: Request
) -> Response:
    """Check the user's roles, read the request's fields, and call the route's handler."""
    request = ConsoleRequest(starlette_request.scope, starlette_request.receive)
    request.require_roles(*route.roles)
    request.require_storable_fields()
    if request.method == "POST":
        await request.read_body_fields(is_anonymous=not route.roles)
    is_search = any(map(request.field, route.search_fields))
    if is_search:
        request.require_roles(ROLE_VIEW_MESSAGE_BODIES)
    request.require_storable_fields()  # Again, for the fields of a POST.
    if not route.roles:
        # Login and logout change the sessions, which only the event loop may do.
        return route.handler(request)
    handler = partial(route.handler, request)
    if is_search or route.is_slow:
        respond = partial(run_slow_handler, request.app_state, handler)
    else:
        respond = partial(run_in_threadpool, handler)
    if request.submission_id is None:
        return await respond()
    return await request.app_state.submissions.answer_once(request.submission_id, respond)


async def run_slow_handler(state: ConsoleState, handler: Callable[[], Response]) -> Response:
    """Run a slow request handler in a thread, limited by a semaphore; 503 if too many wait."""
    if state.pending_searches >= MAX_PENDING_SEARCHES:
        raise RequestError(503, "Too many searches are running. Try again shortly.")
    state.pending_searches += 1
    try:
        async with state.search_slots:
            return await run_in_threadpool(handler)
    finally:
        state.pending_searches -= 1


def _error_response_for_exception(starlette_request: Request, exception: Exception) -> Response:
    """Turn an expected exception into an error page or a JSON error.

    The JSON has the message in the key `error`.
    """
    request = ConsoleRequest(starlette_request.scope)
    error = _as_request_error(exception, request.app_state)
    data: dict[str, object] = {"error": str(error)}
    if request.wants_html:
        data["fields"] = list(error.field_errors)
        data["is_missing"] = error.status == HTTPStatus.NOT_FOUND
        is_slow_query = isinstance(exception, StatementTimeout)
        data["is_away"] = isinstance(exception, DatabaseUnavailable) and not is_slow_query
        return request.render("error.html", data, error.status)
    if error.field_errors:
        data["errors"] = error.field_errors
    return Response(json_text(data), error.status, media_type=JSON_MEDIA_TYPE)


def _as_request_error(exception: Exception, state: ConsoleState) -> RequestError:
    """Choose the HTTP status and the user's message for an expected exception."""
    if isinstance(exception, RequestError):
        return exception
    if isinstance(exception, StatementTimeout):
        message = "The query timed out. Narrow the filter, for example by kind or time."
        return RequestError(503, message)
    if isinstance(exception, AggregateLoadError):  # Its message may quote a stored value.
        row = f"{exception.failure.place} of {exception.failure.aggregate_id}"
        return RequestError(503, f"{row} does not fit its class. The command `verify` says why.")
    message = mask_secrets(str(exception))
    if isinstance(exception, DatabaseUnavailable):
        down_since = state.sampler.database_down_since
        outage = (
            f"has been unavailable since {down_since:%H:%M} UTC" if down_since else "is unavailable"
        )
        return RequestError(503, f"The database {outage}: {message}")
    listed_class = next(cls for cls in type(exception).__mro__ if cls in HTTP_STATUS_BY_EXCEPTION)
    field_errors = exception.errors if isinstance(exception, Undecodable) else None
    return RequestError(HTTP_STATUS_BY_EXCEPTION[listed_class], message, field_errors)
