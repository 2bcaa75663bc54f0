"""Free ports."""

import random
import socket
from collections.abc import Iterable
from contextlib import suppress

from worker.dev.errors import ServerFailed

LOOPBACK = "127.0.0.1"

# Below the range that systems take outgoing ports from: a client that keeps reconnecting to a
# server that is down would otherwise now and then take the server's own port, or reach itself.
LISTENING_PORTS = range(15_000, 32_000)


def is_free(port: int) -> bool:
    """Tell whether nobody listens on this port of the loopback interface."""
    with socket.socket() as probe, suppress(OSError):
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        probe.bind((LOOPBACK, port))
        return True
    return False


def free_port(wishes: Iterable[int] = ()) -> int:
    for port in (*wishes, *random.sample(LISTENING_PORTS, 100)):
        if is_free(port):
            return port
    raise ServerFailed("No free port was found on 127.0.0.1.")
