"""Run the console on a test's database, with a test client or as a server."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from threading import Thread
from typing import Any
from uuid import uuid4
from warnings import catch_warnings, simplefilter

import uvicorn
from starlette.exceptions import StarletteDeprecationWarning

from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.engine.database import Database
from persistence.operations.audit import os_user_name
from tests.sample.things import THING
from tests.support.component import component, settings
from tests.support.messages import read
from tests.support.waiting import wait_for
from worker import Aggregate
from worker.console.application import make_console_asgi_app
from worker.console.server import build_uvicorn_config
from worker.console.settings import ConsoleSettings
from worker.console.state import ConsoleState
from worker.console.tokens import ALL_ROLES, ConsoleAccessToken
from worker.processing.processor import Processor
from worker.settings import Settings
from worker.tooling.dev.ports import find_free_port

with catch_warnings():  # it would rather have a successor of httpx, which few have yet
    simplefilter("ignore", StarletteDeprecationWarning)
    from starlette.testclient import TestClient

PORT = 8088
HOST = f"127.0.0.1:{PORT}"
ORIGIN = f"http://{HOST}"
# The user of a console for which a test names no tokens, like one who starts it in a terminal.
OPERATOR = ConsoleAccessToken(os_user_name(), ALL_ROLES, "token-of-the-operator")
AS_OPERATOR = {"authorization": f"Bearer {OPERATOR.secret}"}


@contextmanager
def console(
    database: Database,
    *tokens: ConsoleAccessToken,
    host: str = "127.0.0.1",
    tokens_file: str = "",
    url: str = "",
    public: bool = False,
    aggregates: Sequence[Aggregate] | None = (THING,),
    **changes: Any,
) -> Iterator[TestClient]:
    """Give a client, whose requests have the host and the origin of the console's own pages.

    Without `tokens` or `tokens_file`, the client sends the token of `OPERATOR`.
    `public`: the catalogue is for everybody. `changes`: settings of the component.
    """
    own = settings(database.url.render_as_string(hide_password=False), **changes)
    headers = {"origin": ORIGIN, "accept": "application/json"}
    if not tokens and not tokens_file:
        tokens = (OPERATOR,)
        headers |= AS_OPERATOR
    told = ConsoleSettings(
        host=host,
        port=PORT,
        tokens=tokens,
        tokens_file=tokens_file,
        url=url,
        has_public_catalogue=public,
    )
    state = ConsoleState(own, told, aggregates)
    client = TestClient(
        make_console_asgi_app(state),
        ORIGIN,
        headers=headers,
        follow_redirects=False,
        raise_server_exceptions=True,
    )
    try:
        yield client
    finally:
        client.close()
        state.close()


def store_dead_letter(database: Database, body: Any, type: str = "thing.UpdateValue") -> int:
    """Store a message as a dead letter, and return the id of the dead letter."""
    Processor(component(database)).apply([read(type, body)])
    return DeadLetterReader(database, "tests").newest(ALL_DEAD_LETTERS, 1)[0].id


def wrong(**fields: Any) -> dict[str, Any]:
    """Return a command body that fails validation."""
    return {"command_id": str(uuid4()), "thing_id": str(uuid4()), "value": 7, **fields}


def console_of(
    own: Settings, aggregates: Sequence[Aggregate] = (THING,), **told: Any
) -> ConsoleState:
    """Return what a console works with, at a free port; by default, it knows `OPERATOR`."""
    told.setdefault("tokens", (OPERATOR,))
    return ConsoleState(own, ConsoleSettings(port=find_free_port(), **told), aggregates)


@contextmanager
def serving(state: ConsoleState) -> Iterator[str]:
    """Serve a console; give its address."""
    config = build_uvicorn_config(state)
    config.host, config.port = state.console.host, state.console.port
    config.timeout_graceful_shutdown = 1
    server = uvicorn.Server(config)
    thread = Thread(target=server.run)
    thread.start()
    try:
        wait_for(lambda: server.started, "the console")
        yield state.console.address
    finally:
        server.should_exit = True
        thread.join(20)
