"""Servers on demand, gone at the end: services of docker-compose.yml, or a private RabbitMQ."""

import os
import re
import secrets
import shutil
import socket
import subprocess
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

from worker.amqp.url import check_nodes, parameters_of, reachable
from worker.dev import processes
from worker.dev.processes import LOOPBACK, ServerFailed, ServerProcess, free_port, is_free, run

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
ADMIN = "throwaway"  # name and password, on servers on loopback that go away soon
FILE = Path("docker-compose.yml")
_PORTS = ("BROKER_PORT", "MANAGEMENT_PORT", "DATABASE_PORT")  # in it; others may use the usual ones
# Tests make queues as they like, which the users of the file may not.
_MAKE_ADMIN = (
    *("bash", "-ec"),
    f"rabbitmqctl add_user {ADMIN} {ADMIN}; rabbitmqctl set_user_tags {ADMIN} administrator;"
    f" rabbitmqctl set_permissions {ADMIN} '.*' '.*' '.*'",
)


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
