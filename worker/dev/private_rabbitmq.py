"""A private RabbitMQ."""

import os
import re
import shutil
import socket
from contextlib import suppress
from pathlib import Path

from worker.dev import processes
from worker.dev.errors import ServerFailed
from worker.dev.ports import LOOPBACK, free_port, is_free
from worker.dev.processes import ServerProcess

_HOMES = (
    "usr/lib/rabbitmq/lib/rabbitmq_server-*/sbin",
    "usr/local/lib/rabbitmq_server-*/sbin",
    "opt/rabbitmq*/sbin",
    "opt/homebrew/opt/rabbitmq/sbin",
    "usr/local/opt/rabbitmq/sbin",
)
_CONFIG = """\
vm_memory_high_watermark.absolute = 1GB
disk_free_limit.absolute = 50MB
"""
NO_EPMD_OF_ITS_OWN = "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}"


def rabbitmq_scripts() -> Path | None:
    """Return the folder of RabbitMQ's own scripts: of the one on the PATH, else the newest."""
    homes = (folder.resolve() for pattern in _HOMES for folder in Path("/").glob(pattern))
    folders = sorted(homes, key=version, reverse=True)
    if on_path := shutil.which("rabbitmq-server"):
        folders.insert(0, Path(on_path).resolve().parent)
    complete = [folder for folder in folders if epmd() and (folder / "rabbitmq-env").exists()]
    # What a distribution puts on the PATH is the last choice, as it changes the user, or refuses to
    # run. Its folder is not named after a version.
    return max(complete, key=lambda folder: bool(version(folder)), default=None)


def version(scripts: Path) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", scripts.parent.name)]


def epmd() -> str:
    """Return the program by which Erlang's nodes find each other; nothing where there is none."""
    beside_erlang = map(str, Path("/").glob("usr/lib/erlang/erts-*/bin/epmd"))
    return shutil.which("epmd") or next(beside_erlang, "")


class PrivateRabbitMQ:
    """One node with its own data folder, ports and epmd, on the loopback interface only."""

    def __init__(self, folder: Path, port: int, *, has_management: bool = False) -> None:
        scripts = rabbitmq_scripts()
        if scripts is None:
            raise ServerFailed(
                "RabbitMQ was not found: install it (package rabbitmq-server), start Docker, or set"
                " AMQP_URL."
            )
        self._scripts, self._folder = scripts, folder.resolve()
        self._config, self._plugins = _CONFIG, ""
        if has_management:
            self._config += f"management.tcp.ip = {LOOPBACK}\nmanagement.tcp.port = {port + 1}\n"
            self._plugins = "rabbitmq_management"
        self.port, self._epmd_port, self._distribution_port = port, free_port(), free_port()

    @property
    def url(self) -> str:
        return f"amqp://guest:guest@{LOOPBACK}:{self.port}/%2F"

    @property
    def name(self) -> str:
        return f"node-{self._distribution_port}@localhost"

    def start_epmd(self) -> ServerProcess:
        self._folder.mkdir(parents=True, exist_ok=True)
        log = self._folder / "epmd.log"
        words = [epmd(), "-port", str(self._epmd_port), "-address", LOOPBACK]
        process = ServerProcess(words, log, self._environment())
        processes.wait_until(lambda: not is_free(self._epmd_port), process, "epmd", log, timeout=10)
        return process

    def start_broker(self, timeout: float = 180) -> ServerProcess:
        """Start the broker, on its old data if there are any; return when AMQP answers."""
        for name in ("data", "log"):
            (self._folder / name).mkdir(parents=True, exist_ok=True)
        (self._folder / "rabbitmq.conf").write_text(self._config)
        (self._folder / "enabled_plugins").write_text(f"[{self._plugins}].\n")
        log = self._folder / "output.log"
        # As under systemd: the script then becomes the broker and does not stay its parent.
        environment = {**self._environment(), "RUNNING_UNDER_SYSTEMD": "true"}
        process = ServerProcess([self._scripts / "rabbitmq-server"], log, environment)
        processes.wait_until(lambda: _speaks_amqp(self.port), process, "RabbitMQ", log, timeout)
        return process

    def _environment(self) -> dict[str, str]:
        # What the parent has set for another RabbitMQ must not reach this one.
        foreign = re.compile(r"(RABBITMQ|ERL|ELIXIR)_|NOTIFY_SOCKET")
        folder = self._folder
        return {
            **{k: v for k, v in os.environ.items() if not foreign.match(k)},
            "HOME": str(folder),  # Erlang's cookie is kept there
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
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": NO_EPMD_OF_ITS_OWN,
        }


def _speaks_amqp(port: int) -> bool:
    """Tell whether an AMQP 0-9-1 broker answers the protocol header with its first frame."""
    with suppress(OSError), socket.create_connection((LOOPBACK, port), timeout=5) as connection:
        connection.sendall(b"AMQP\x00\x00\x09\x01")
        return connection.recv(1) == b"\x01"
    return False
