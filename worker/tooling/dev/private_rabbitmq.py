"""Runs a private RabbitMQ node from the local installation, without Docker."""

import os
import re
import shutil
import socket
from contextlib import suppress
from pathlib import Path

from worker.tooling.dev.ports import LOOPBACK, find_free_port, is_port_free
from worker.tooling.dev.processes import ServerFailed, ServerProcess, wait_until_ready

# Erlang must use the private epmd instead of starting one, and must listen on loopback only.
ERLANG_ISOLATION_ARGUMENTS = "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}"

_RABBITMQ_SBIN_GLOB_PATTERNS = (
    "usr/lib/rabbitmq/lib/rabbitmq_server-*/sbin",
    "usr/local/lib/rabbitmq_server-*/sbin",
    "opt/rabbitmq*/sbin",
    "opt/homebrew/opt/rabbitmq/sbin",
    "usr/local/opt/rabbitmq/sbin",
)
_BASE_RABBITMQ_CONFIG = """\
vm_memory_high_watermark.absolute = 1GB
disk_free_limit.absolute = 50MB
"""
# Such variables were set for another RabbitMQ, and must not reach the private node.
_EXCLUDED_ENV_VARIABLE_PATTERN = re.compile(r"(RABBITMQ|ERL|ELIXIR)_|NOTIFY_SOCKET")


def find_rabbitmq_scripts() -> Path | None:
    """Return the `sbin` folder of the RabbitMQ on the PATH, or else of the newest installed one."""
    if not find_epmd():
        return None
    folders = []
    for pattern in _RABBITMQ_SBIN_GLOB_PATTERNS:
        folders += [folder.resolve() for folder in Path("/").glob(pattern)]
    folders.sort(key=installed_rabbitmq_version, reverse=True)
    server_on_path = shutil.which("rabbitmq-server")
    if server_on_path:
        folders.insert(0, Path(server_on_path).resolve().parent)
    usable_folders = [folder for folder in folders if (folder / "rabbitmq-env").exists()]
    # The wrapper of a Linux distribution is the last choice, because it switches the user or
    # refuses to run. It is recognized by a folder name without a version.
    return max(
        usable_folders, key=lambda folder: bool(installed_rabbitmq_version(folder)), default=None
    )


def installed_rabbitmq_version(scripts_folder: Path) -> list[int]:
    """Return the RabbitMQ version in the path of an `sbin` folder, or an empty list."""
    return [int(number) for number in re.findall(r"\d+", scripts_folder.parent.name)]


def find_epmd() -> str:
    """Return the path of epmd, Erlang's port mapper, or an empty string if it is not installed."""
    bundled_with_erlang = map(str, Path("/").glob("usr/lib/erlang/erts-*/bin/epmd"))
    return shutil.which("epmd") or next(bundled_with_erlang, "")


class IsolatedRabbitMQNode:
    """A RabbitMQ node with its own data folder, ports and epmd, listening on loopback only."""

    def __init__(self, folder: Path, port: int, *, has_management: bool = False) -> None:
        """Configure a private RabbitMQ node without starting it.

        Args:
            folder: The folder for the node's configuration, data and logs.
            port: The AMQP port.
            has_management: Whether to serve the management API, on the port after `port`.

        Raises:
            ServerFailed: RabbitMQ is not installed.
        """
        scripts = find_rabbitmq_scripts()
        if scripts is None:
            raise ServerFailed(
                "RabbitMQ was not found. Install it (package rabbitmq-server), start Docker, or set"
                " AMQP_URL."
            )
        self._scripts = scripts
        self._folder = folder.resolve()
        self._config = _BASE_RABBITMQ_CONFIG
        self._plugins = ""
        if has_management:
            self._config += f"management.tcp.ip = {LOOPBACK}\nmanagement.tcp.port = {port + 1}\n"
            self._plugins = "rabbitmq_management"
        self.port = port
        self._epmd_port = find_free_port()
        self._distribution_port = find_free_port()

    @property
    def url(self) -> str:
        """The AMQP URL of the node, for the user `guest`."""
        return f"amqp://guest:guest@{LOOPBACK}:{self.port}/%2F"

    @property
    def name(self) -> str:
        """The Erlang node name."""
        return f"node-{self._distribution_port}@localhost"

    def start_epmd(self) -> ServerProcess:
        """Start epmd, Erlang's port mapper, for this RabbitMQ node, and wait until it listens."""
        self._folder.mkdir(parents=True, exist_ok=True)
        log = self._folder / "epmd.log"
        arguments = [find_epmd(), "-port", str(self._epmd_port), "-address", LOOPBACK]
        process = ServerProcess(arguments, log, self._environment())
        wait_until_ready(
            lambda: not is_port_free(self._epmd_port), process, "epmd", log, timeout=10
        )
        return process

    def start_broker(self, timeout: float = 180) -> ServerProcess:
        """Start RabbitMQ, keeping any existing data, and wait until it accepts AMQP connections."""
        for name in ("data", "log"):
            (self._folder / name).mkdir(parents=True, exist_ok=True)
        (self._folder / "rabbitmq.conf").write_text(self._config)
        (self._folder / "enabled_plugins").write_text(f"[{self._plugins}].\n")
        log = self._folder / "output.log"
        # With this variable, the start script replaces itself with the broker instead of forking.
        environment = {**self._environment(), "RUNNING_UNDER_SYSTEMD": "true"}
        process = ServerProcess([self._scripts / "rabbitmq-server"], log, environment)
        wait_until_ready(lambda: _accepts_amqp(self.port), process, "RabbitMQ", log, timeout)
        return process

    def _environment(self) -> dict[str, str]:
        """Return the environment variables that isolate this node from any other RabbitMQ."""
        inherited = {
            name: value
            for name, value in os.environ.items()
            if not _EXCLUDED_ENV_VARIABLE_PATTERN.match(name)
        }
        folder = self._folder
        return {
            **inherited,
            "HOME": str(folder),  # Erlang stores its cookie there
            "LC_ALL": "C.UTF-8",
            "ERL_EPMD_PORT": str(self._epmd_port),
            "ERL_EPMD_ADDRESS": LOOPBACK,
            "RABBITMQ_NODENAME": self.name,
            "RABBITMQ_NODE_IP_ADDRESS": LOOPBACK,
            "RABBITMQ_NODE_PORT": str(self.port),
            "RABBITMQ_DIST_PORT": str(self._distribution_port),
            "RABBITMQ_MNESIA_BASE": str(folder / "data"),
            "RABBITMQ_LOG_BASE": str(folder / "log"),
            "RABBITMQ_PID_FILE": str(folder / "pid"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(folder / "enabled_plugins"),
            "RABBITMQ_CONFIG_FILE": str(folder / "rabbitmq.conf"),
            "RABBITMQ_CONF_ENV_FILE": str(folder / "no-environment"),
            "RABBITMQ_ADVANCED_CONFIG_FILE": str(folder / "no-advanced.config"),
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": ERLANG_ISOLATION_ARGUMENTS,
        }


def _accepts_amqp(port: int) -> bool:
    """Return whether an AMQP 0-9-1 broker answers the protocol header with its first frame."""
    with suppress(OSError), socket.create_connection((LOOPBACK, port), timeout=5) as connection:
        connection.sendall(b"AMQP\x00\x00\x09\x01")
        return connection.recv(1) == b"\x01"
    return False
