"""Servers on demand, gone at the end: services of docker-compose.yml, or a private RabbitMQ."""

import os
import socket
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from worker.amqp.url import check_nodes, parameters_of, reachable
from worker.dev.docker_compose import ADMIN, has_compose, service
from worker.dev.errors import ServerFailed
from worker.dev.ports import free_port
from worker.dev.private_rabbitmq import PrivateRabbitMQ

# Tests make queues as they like, which the users of the file may not.
_MAKE_ADMIN = (
    *("bash", "-ec"),
    f"rabbitmqctl add_user {ADMIN} {ADMIN}; rabbitmqctl set_user_tags {ADMIN} administrator;"
    f" rabbitmqctl set_permissions {ADMIN} '.*' '.*' '.*'",
)


@contextmanager
def rabbitmq(say: Callable[[str], object], port: int | None = None) -> Iterator[str]:
    """Yield the URL of a RabbitMQ, and `say` what is being done. `port`: of one that is started."""
    if url := os.environ.get("AMQP_URL"):
        say("Using the RabbitMQ of AMQP_URL")
        try:
            check_nodes(url)
            broker = parameters_of(reachable(url))
            socket.create_connection((broker.host, broker.port), timeout=5).close()
        except OSError as error:
            raise ServerFailed(
                f"No broker answers at {broker.host}:{broker.port}, which AMQP_URL names"
                f" ({error.strerror or error}). Start that one; or type `unset AMQP_URL`, and one"
                " is started for you."
            ) from None
        except ValueError as error:
            raise ServerFailed(f"AMQP_URL: {error}") from None
        yield url
    elif has_compose():
        say("Starting RabbitMQ with Docker Compose")
        with service("broker", _MAKE_ADMIN, port) as address:
            yield f"amqp://{address}/%2F"
    else:
        say("Starting a private RabbitMQ")
        with TemporaryDirectory(prefix="rabbitmq-") as folder, ExitStack() as running:
            node = PrivateRabbitMQ(Path(folder), port or free_port(), has_management=bool(port))
            running.callback(node.start_epmd().stop)
            running.callback(node.start_broker().stop)
            yield node.url


from worker.dev.docker_compose import passwords as passwords  # noqa  TEMPORARY
from worker.dev.private_rabbitmq import NO_EPMD_OF_ITS_OWN as NO_EPMD_OF_ITS_OWN  # noqa  TEMPORARY
from worker.dev.private_rabbitmq import rabbitmq_scripts as rabbitmq_scripts  # noqa  TEMPORARY
from worker.dev.private_rabbitmq import version as version  # noqa  TEMPORARY
from worker.dev.docker_compose import ADMIN as ADMIN, has_compose as has_compose, service as service  # noqa  TEMPORARY
from worker.dev.private_rabbitmq import PrivateRabbitMQ as PrivateRabbitMQ  # noqa  TEMPORARY
