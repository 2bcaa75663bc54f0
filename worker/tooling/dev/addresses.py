"""Chooses the ports of `worker dev` (broker, health, console), the same ones at each start."""

import os
import secrets
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from pathlib import Path
from random import Random

from worker.console.settings import ConsoleSettings
from worker.settings import Settings
from worker.tooling.dev import ports
from worker.tooling.dev.ports import LOOPBACK, find_free_port, is_port_free
from worker.tooling.dev.progress import dev_terminal_output, show_progress_spinner
from worker.tooling.dev.servers import provide_rabbitmq

CONSOLE_TOKEN_FILE = Path(".run-token")
BROKER_PORT_COUNT = 2  # for AMQP and the management API
HEALTH_PORT_COUNT = 3  # for the consumer, the relay and the task process


@contextmanager
def start_broker_and_yield_env_vars() -> Iterator[dict[str, str]]:
    """Start a broker unless one is configured, and yield the environment variables to reach it."""
    if "AMQP_URL_FILE" in os.environ:
        yield {}
        return
    candidates = stable_ports("broker")
    if _is_stale_broker_url(os.environ.get("AMQP_URL", ""), candidates[0]):
        del os.environ["AMQP_URL"]
    port = None
    if not os.environ.get("AMQP_URL"):
        port = _choose_consecutive_ports("the broker", candidates, BROKER_PORT_COUNT)
    with ExitStack() as cleanup:
        with show_progress_spinner(dev_terminal_output, "Looking for a RabbitMQ") as show_status:
            amqp_url = cleanup.enter_context(provide_rabbitmq(show_status, port))
        variables = {"AMQP_URL": amqp_url}
        if port:
            variables["MANAGEMENT_URL"] = f"http://{LOOPBACK}:{port + 1}"
        yield variables


def _is_stale_broker_url(amqp_url: str, usual_port: int) -> bool:
    """Return whether the URL points to the temporary broker of an earlier `dev` that has ended."""
    return amqp_url.endswith(f"@{LOOPBACK}:{usual_port}/%2F") and is_port_free(usual_port)


def stable_ports(purpose: str) -> list[int]:
    """Return pseudo-random TCP ports to try, the same for each purpose and working directory."""
    generator = Random(f"{Path.cwd()} {purpose}")  # noqa: S311 - ports are not secrets
    return generator.sample(ports.CANDIDATE_PORT_RANGE, ports.CANDIDATE_PORT_COUNT)


def _choose_port(server_name: str, candidates: Sequence[int]) -> int:
    """Return the first free candidate port, and print a notice if it is not the first candidate."""
    usual_port = candidates[0]
    port = find_free_port(candidates)
    if port != usual_port:
        dev_terminal_output.print(
            f"Port {usual_port} is taken by another program, so {server_name} uses port {port}."
        )
    return port


def _choose_consecutive_ports(server_name: str, candidates: Sequence[int], count: int) -> int:
    """Return a candidate port that is the first of `count` consecutive free ports."""
    usable = [port for port in candidates if all(map(is_port_free, range(port + 1, port + count)))]
    return _choose_port(server_name, usable)


def choose_readiness_urls(settings: Settings) -> tuple[list[str], dict[str, str]]:
    """Choose the health ports of the children of `worker run`, unless HTTP_PORT is set.

    The task process always gets a port, because a saved change may add the first task handler.

    Returns:
        The `/readyz` URLs of the consumer, the relay and the task process, and the environment
        variables to set.
    """
    variables = {}
    port = settings.http_port
    if port is None:
        port = _choose_consecutive_ports(
            "the health endpoint", stable_ports("health"), HEALTH_PORT_COUNT
        )
        variables["HTTP_PORT"] = str(port)
    host = settings.http_host
    if ":" in host:  # an IPv6 address
        host = f"[{host}]"
    urls = [f"http://{host}:{port + offset}/readyz" for offset in range(HEALTH_PORT_COUNT)]
    return urls, variables


def choose_console_url(settings: ConsoleSettings) -> tuple[str, dict[str, str]]:
    """Choose the port and the access token of the web console, unless they are configured.

    Returns:
        The URL to open, and the environment variables to set. The URL includes a generated token,
        but never one that the user has configured.
    """
    variables = {}
    if "CONSOLE_PORT" not in os.environ:
        port = _choose_port("the console", [settings.port, *stable_ports("console")])
        settings = replace(settings, port=port)
        variables["CONSOLE_PORT"] = str(port)
    if settings.tokens:
        return settings.address, variables
    token = _read_or_create_console_token()
    variables["CONSOLE_TOKEN"] = token
    return f"{settings.address}/?token={token}", variables


def _read_or_create_console_token() -> str:
    """Return the console's access token, which is kept in a file so that it survives restarts."""
    CONSOLE_TOKEN_FILE.touch(mode=0o600)
    if not CONSOLE_TOKEN_FILE.read_text():
        CONSOLE_TOKEN_FILE.write_text(secrets.token_urlsafe(24))
    return CONSOLE_TOKEN_FILE.read_text()
