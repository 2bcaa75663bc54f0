"""Provides a RabbitMQ for development: the configured one, a Docker container or a private node."""

import os
import re
import secrets
import socket
import subprocess
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

from worker.amqp.url import (
    choose_reachable_broker_url,
    pika_parameters_from_url,
    validate_amqp_urls,
)
from worker.tooling.dev.ports import LOOPBACK, find_free_port
from worker.tooling.dev.private_rabbitmq import IsolatedRabbitMQNode
from worker.tooling.dev.processes import (
    ServerFailed,
    cancel_cleanup_on_exit,
    run_program,
    start_cleanup_on_exit,
)

# Both the name and the password of the administrator. The servers are temporary and on loopback.
ADMIN_NAME_AND_PASSWORD = "throwaway"  # noqa: S105 - only for temporary servers on loopback
COMPOSE_FILE = Path("docker-compose.yml")
DOCKER_PROBE_TIMEOUT_SECONDS = 5
# The file publishes these ports. All get free ones, because the defaults may be in use.
_PORT_ENV_VARIABLE_NAMES = ("BROKER_PORT", "MANAGEMENT_PORT", "DATABASE_PORT")

BROKER_CONNECT_TIMEOUT_SECONDS = 5

# Tests declare arbitrary queues, which the users defined in docker-compose.yml may not do.
_CREATE_RABBITMQ_ADMIN_COMMAND = (
    "bash",
    "-ec",
    f"rabbitmqctl add_user {ADMIN_NAME_AND_PASSWORD} {ADMIN_NAME_AND_PASSWORD}; rabbitmqctl"
    f" set_user_tags {ADMIN_NAME_AND_PASSWORD} administrator;"
    f" rabbitmqctl set_permissions {ADMIN_NAME_AND_PASSWORD} '.*' '.*' '.*'",
)


@cache
def is_docker_compose_available() -> bool:
    """Return whether docker-compose.yml exists, and Docker runs and has the Compose plugin."""
    if not COMPOSE_FILE.exists():
        return False
    try:
        run_program(["docker", "info"], os.environ, timeout=DOCKER_PROBE_TIMEOUT_SECONDS)
        run_program(
            ["docker", "compose", "version"], os.environ, timeout=DOCKER_PROBE_TIMEOUT_SECONDS
        )
    except ServerFailed, subprocess.TimeoutExpired, FileNotFoundError:
        return False
    return True


def generate_compose_passwords() -> dict[str, str]:
    """Generate a random password for each variable that docker-compose.yml marks as required."""
    required_variables = re.findall(r"\$\{([A-Z_]+):\?", COMPOSE_FILE.read_text())
    return {name: secrets.token_hex(16) for name in required_variables}


@contextmanager
def run_compose_service(
    name: str, create_admin_command: Sequence[str], port: int | None = None
) -> Iterator[str]:
    """Run one service in a new Compose project, and remove it with its volumes afterwards.

    Args:
        name: The name of the service in docker-compose.yml.
        create_admin_command: A command that creates the administrator, run in the container.
        port: The port to publish, by default a free one. The management API gets the next port.

    Yields:
        The address of the service, as `user:password@host:port`.
    """
    project_name = f"ddd-component-{secrets.token_hex(4)}"
    port_variable = f"{name.upper()}_PORT"
    ports = {variable: str(find_free_port()) for variable in _PORT_ENV_VARIABLE_NAMES}
    if port:
        ports[port_variable] = str(port)
        ports["MANAGEMENT_PORT"] = str(port + 1)
    environment = {**os.environ, **ports, **generate_compose_passwords()}
    compose = ("docker", "compose", "--file", str(COMPOSE_FILE), "--project-name", project_name)
    remove_command = (*compose, "down", "--volumes", "--timeout", "5")
    exit_guard = start_cleanup_on_exit(remove_command, environment)
    try:
        run_program([*compose, "up", "--detach", "--wait", name], environment)
        run_program([*compose, "exec", "-T", name, *create_admin_command], environment)
        credentials = f"{ADMIN_NAME_AND_PASSWORD}:{ADMIN_NAME_AND_PASSWORD}"
        yield f"{credentials}@{LOOPBACK}:{ports[port_variable]}"
    finally:
        cancel_cleanup_on_exit(exit_guard)
        run_program(remove_command, environment)


@contextmanager
def provide_rabbitmq(
    show_status: Callable[[str], object], port: int | None = None
) -> Iterator[str]:
    """Yield the URL of a running RabbitMQ. If AMQP_URL is not set, start a temporary one.

    Args:
        show_status: Called with a text that describes the current step.
        port: The AMQP port of a temporary broker, by default a free one. If it is given, the
            management API is served on the next port.

    Raises:
        ServerFailed: The broker at AMQP_URL is unreachable, or no broker could be started.
    """
    configured_url = os.environ.get("AMQP_URL")
    if configured_url:
        show_status("Using the RabbitMQ at AMQP_URL")
        _require_reachable_broker(configured_url)
        yield configured_url
    elif is_docker_compose_available():
        show_status("Starting RabbitMQ with Docker Compose")
        with run_compose_service("broker", _CREATE_RABBITMQ_ADMIN_COMMAND, port) as address:
            yield f"amqp://{address}/%2F"
    else:
        show_status("Starting a private RabbitMQ")
        with TemporaryDirectory(prefix="rabbitmq-") as folder, ExitStack() as cleanup:
            node = IsolatedRabbitMQNode(
                Path(folder), port or find_free_port(), has_management=bool(port)
            )
            epmd_process = node.start_epmd()
            cleanup.callback(epmd_process.stop)
            broker_process = node.start_broker()
            cleanup.callback(broker_process.stop)
            yield node.url


def _require_reachable_broker(url: str) -> None:
    """Raise `ServerFailed` if the AMQP URL is malformed, or if its port accepts no connection."""
    try:
        validate_amqp_urls(url)
        broker = pika_parameters_from_url(choose_reachable_broker_url(url))
        address = (broker.host, broker.port)
        socket.create_connection(address, timeout=BROKER_CONNECT_TIMEOUT_SECONDS).close()
    except OSError as error:
        raise ServerFailed(
            f"No broker answers at {broker.host}:{broker.port}, the address in AMQP_URL"
            f" ({error.strerror or error}). Start that broker, or run `unset AMQP_URL` to use a"
            " temporary one."
        ) from None
    except ValueError as error:
        raise ServerFailed(f"AMQP_URL: {error}") from None
