"""Services of docker-compose.yml."""

import os
import re
import secrets
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path

from worker.dev import processes
from worker.dev.errors import ServerFailed
from worker.dev.ports import LOOPBACK, free_port
from worker.dev.processes import run

ADMIN = "throwaway"  # name and password, on servers on loopback that go away soon
FILE = Path("docker-compose.yml")
_PORTS = ("BROKER_PORT", "MANAGEMENT_PORT", "DATABASE_PORT")  # in it; others may use the usual ones


@cache
def has_compose() -> bool:
    """Tell whether there is such a file, an engine answers, and the compose plugin is there."""
    with suppress(ServerFailed, subprocess.TimeoutExpired, FileNotFoundError):
        if FILE.exists():
            run(["docker", "info"], os.environ, timeout=5)
            run(["docker", "compose", "version"], os.environ, timeout=5)
            return True
    return False


def passwords() -> dict[str, str]:
    """Return a new one for each variable without which the file cannot be used."""
    asked_for = re.findall(r"\$\{([A-Z_]+):\?", FILE.read_text())
    return {name: secrets.token_hex(16) for name in asked_for}


@contextmanager
def service(name: str, make_admin: Sequence[str], port: int | None = None) -> Iterator[str]:
    """Run one service under a project name of its own; yield `user:password@host:port`.

    `make_admin`: run in its container, it makes a user `ADMIN` who may do anything there.
    """
    project = f"ddd-component-{secrets.token_hex(4)}"
    published = f"{name.upper()}_PORT"
    ports = {variable: str(free_port()) for variable in _PORTS}
    ports |= {published: str(port), "MANAGEMENT_PORT": str(port + 1)} if port else {}
    environment = {**os.environ, **ports, **passwords()}
    compose = ("docker", "compose", "--file", str(FILE), "--project-name", project)
    down = (*compose, "down", "--volumes", "--timeout", "5")
    guard = processes.when_gone(down, environment)
    try:
        run([*compose, "up", "--detach", "--wait", name], environment)
        run([*compose, "exec", "-T", name, *make_admin], environment)
        yield f"{ADMIN}:{ADMIN}@{LOOPBACK}:{ports[published]}"
    finally:
        processes.end(guard)
        run(down, environment)
