"""Provides a RabbitMQ for development: the configured one, a Docker container or a private node."""

import os
import socket
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from worker.amqp.url import (
    choose_reachable_broker_url,
    pika_parameters_from_url,
    validate_amqp_urls,
)
from worker.tooling.dev.docker_compose import (
    ADMIN_NAME_AND_PASSWORD,
    is_docker_compose_available,
    run_compose_service,
)
from worker.tooling.dev.errors import ServerFailed
from worker.tooling.dev.ports import find_free_port
from worker.tooling.dev.private_rabbitmq import IsolatedRabbitMQNode

BROKER_CONNECT_TIMEOUT_SECONDS = 5

# Tests declare arbitrary queues, which the users defined in docker-compose.yml may not do.
_CREATE_RABBITMQ_ADMIN_COMMAND = (
    "bash",
    "-ec",
    f"rabbitmqctl add_user {ADMIN_NAME_AND_PASSWORD} {ADMIN_NAME_AND_PASSWORD}; rabbitmqctl"
    f" set_user_tags {ADMIN_NAME_AND_PASSWORD} administrator;"
    f" rabbitmqctl set_permissions {ADMIN_NAME_AND_PASSWORD} '.*' '.*' '.*'",
)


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
