"""Addresses of `dev`."""

import os
import secrets
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from pathlib import Path
from random import Random

from worker.console.visitors import ConsoleSettings
from worker.dev import ports
from worker.dev.ports import LOOPBACK, free_port, is_free
from worker.dev.progress import console, doing
from worker.dev.servers import rabbitmq
from worker.settings import Settings

TOKEN = Path(".run-token")


@contextmanager
def broker() -> Iterator[dict[str, str]]:
    """Yield what has to be set so that the worker finds a broker; start one where none is named."""
    if "AMQP_URL_FILE" in os.environ:
        yield {}
        return
    usual, *others = own_ports("broker")
    if os.environ.get("AMQP_URL", "").endswith(f"@{LOOPBACK}:{usual}/%2F") and is_free(usual):
        del os.environ["AMQP_URL"]  # as an earlier start has printed it, whose broker has gone
    free = (port for port in (usual, *others) if is_free(port + 1))  # for the management API
    port = None if os.environ.get("AMQP_URL") else choose("the broker", *free)
    with ExitStack() as stack:
        with doing(console, "Looking for a RabbitMQ") as say:
            amqp_url = stack.enter_context(rabbitmq(say, port))
        management = {"MANAGEMENT_URL": f"http://{LOOPBACK}:{port + 1}"} if port else {}
        yield {"AMQP_URL": amqp_url, **management}


def own_ports(what: str) -> list[int]:
    """Return ports in the order in which this folder takes them for something: always the same."""
    own_order = Random(f"{Path.cwd()} {what}")  # noqa: S311 - no secret
    return own_order.sample(ports.LISTENING_PORTS, 100)


def choose(what: str, usual: int, *others: int) -> int:
    """Return the usual port; say so where somebody else has it, and return another."""
    port = free_port([usual, *others])
    if port != usual:
        console.print(f"Port {usual} is taken by another program: {what} has {port} this time.")
    return port


def with_health(settings: Settings) -> tuple[list[str], dict[str, str]]:
    """Return where consumer and relay tell whether they are ready, and what has to be set."""
    port, chosen = settings.http_port, {}
    if port is None:
        with_next = (port for port in own_ports("health") if is_free(port + 1))  # of the relay
        port = choose("the health page", *with_next)
        chosen["HTTP_PORT"] = str(port)
    host = f"[{settings.http_host}]" if ":" in settings.http_host else settings.http_host
    return [f"http://{host}:{port + place}/readyz" for place in (0, 1)], chosen


def with_console(settings: ConsoleSettings) -> tuple[str, dict[str, str]]:
    """Return the console's address, and what has to be set for it."""
    chosen = {}
    if "CONSOLE_PORT" not in os.environ:
        port = choose("the console", settings.port, *own_ports("console"))
        settings, chosen = replace(settings, port=port), {"CONSOLE_PORT": str(port)}
    if settings.tokens:
        return settings.address, chosen
    # Without a token, everybody on this machine could come. This one is the same at each start.
    TOKEN.touch(mode=0o600)
    if not TOKEN.read_text():
        TOKEN.write_text(secrets.token_urlsafe(24))
    chosen["CONSOLE_TOKEN"] = TOKEN.read_text()
    return f"{settings.address}/?token={chosen['CONSOLE_TOKEN']}", chosen
