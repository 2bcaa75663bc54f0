"""The console: its addresses with the roles that each needs, served until a signal."""

import os
import signal
import socket
from collections.abc import Callable

import uvicorn

from worker.console.application import make_app
from worker.console.protocol import Protocol
from worker.console.settings import ConsoleSettings
from worker.console.state import AppState
from worker.runtime.logs import log
from worker.settings import Settings

PROXIES = "FORWARDED_ALLOW_IPS"  # uvicorn's: whose word is taken for where a user comes from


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


from worker.console.routes import PAGES as PAGES  # noqa  TEMPORARY
from worker.console.application import make_app as make_app  # noqa  TEMPORARY
