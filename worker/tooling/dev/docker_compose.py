"""Runs a service of docker-compose.yml temporarily, and removes it afterwards."""

import os
import re
import secrets
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import cache
from pathlib import Path

from worker.tooling.dev.errors import ServerFailed
from worker.tooling.dev.ports import LOOPBACK, find_free_port
from worker.tooling.dev.processes import cancel_cleanup_on_exit, run_program, start_cleanup_on_exit

# Both the name and the password of the administrator. The servers are temporary and on loopback.
ADMIN_NAME_AND_PASSWORD = "throwaway"  # noqa: S105 - only for temporary servers on loopback
COMPOSE_FILE = Path("docker-compose.yml")
DOCKER_PROBE_TIMEOUT_SECONDS = 5
# The file publishes these ports. All get free ones, because the defaults may be in use.
_PORT_ENV_VARIABLE_NAMES = ("BROKER_PORT", "MANAGEMENT_PORT", "DATABASE_PORT")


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
    except (ServerFailed, subprocess.TimeoutExpired, FileNotFoundError):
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
