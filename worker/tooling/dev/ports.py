"""Finds free TCP ports on the loopback interface."""

import random
import socket
from collections import deque
from collections.abc import Iterable
from contextlib import suppress

from worker.tooling.dev.processes import ServerFailed

LOOPBACK = "127.0.0.1"

# These ports are below the ephemeral range. Within that range, a client that keeps reconnecting to
# a stopped server could be given the server's port, and so block it or connect to itself.
CANDIDATE_PORT_RANGE = range(15_000, 32_000)
CANDIDATE_PORT_COUNT = 100

# A port still looks free until its server has started, so it must not be drawn for a second one.
_recent_ports: deque[int] = deque(maxlen=100)


def is_port_free(port: int) -> bool:
    """Return whether a server could listen on this port of the loopback interface."""
    with socket.socket() as probe, suppress(OSError):
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        probe.bind((LOOPBACK, port))
        return True
    return False


def find_free_port(preferred_ports: Iterable[int] = ()) -> int:
    """Return the first preferred port that is free, or else a random one not returned lately."""
    random_ports = random.sample(CANDIDATE_PORT_RANGE, CANDIDATE_PORT_COUNT)
    new_ports = [port for port in random_ports if port not in _recent_ports]
    for port in (*preferred_ports, *new_ports):
        if is_port_free(port):
            _recent_ports.append(port)
            return port
    raise ServerFailed(f"No free port was found on {LOOPBACK}.")
