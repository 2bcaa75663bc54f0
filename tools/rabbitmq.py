"""A RabbitMQ on demand, and nodes that tests and benchmarks set as they like, also in a cluster."""

import os
import shutil
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

from tools.packages import Say, in_silence, install_rabbitmq
from tools.processes import start_on_a_free_port
from tools.servers import server_folder
from worker.tooling.dev import servers
from worker.tooling.dev.ports import find_free_port
from worker.tooling.dev.private_rabbitmq import (
    ERLANG_ISOLATION_ARGUMENTS,
    IsolatedRabbitMQNode,
    find_rabbitmq_scripts,
    installed_rabbitmq_version,
)
from worker.tooling.dev.processes import (
    ServerFailed,
    ServerProcess,
    interrupt_on_termination_signals,
    run_program,
)

# Otherwise `rabbitmqctl` spins while it waits, and is slow on a busy machine.
_NO_BUSY_WAITING = "+sbwt none +sbwtdcpu none +sbwtdio none"
_ADVANCED = "advanced.config"
_COOKIE = ".erlang.cookie"  # who knows it belongs to the cluster


@contextmanager
def rabbitmq(say: Say = in_silence) -> Iterator[str]:
    """Yield the AMQP URL of a RabbitMQ; `say` is told in a few words what is being done.

    It is the one that `worker dev` would have, but one is installed where there is none.
    """
    with interrupt_on_termination_signals():
        if os.environ.get("AMQP_URL") or servers.is_docker_compose_available():
            with servers.provide_rabbitmq(say) as url:
                yield url
        else:
            with private_rabbitmq(say) as node:
                yield node.url


class RabbitMQNode(IsolatedRabbitMQNode):
    """One node; `config` is added to rabbitmq.conf, `plugins` are enabled.

    `advanced`: settings of the application `rabbit` for which rabbitmq.conf has no name.
    With a `peer`, a node that has been started, it belongs to the same cluster, and ends before it.
    """

    def __init__(
        self,
        folder: Path,
        port: int | None = None,
        config: str = "",
        peer: RabbitMQNode | None = None,
        plugins: Sequence[str] = (),
        advanced: Mapping[str, int] | None = None,
    ) -> None:
        super().__init__(folder, port or find_free_port())
        self._any_port = port is None
        self._config += config + "\n"
        self._plugins = ",".join(plugins)
        self._advanced = ",".join(f"{{{k},{v}}}" for k, v in (advanced or {}).items())
        self._peer = peer
        self._server: ServerProcess | None = None
        self._epmd: ServerProcess | None = None
        self._take_ports()

    @property
    def pid(self) -> int:
        """The process id of the broker itself (the Erlang virtual machine)."""
        if self._server is None:
            raise ServerFailed("This RabbitMQ node is not running.")
        return self._server.pid

    def ctl(self, *arguments: str) -> str:
        """Run rabbitmqctl against this node and return what it printed."""
        program = str(self._scripts / "rabbitmqctl")
        return run_program([program, "--quiet", *arguments], self._environment(), timeout=60)

    def save_queue_names(self) -> None:
        """Write the register of quorum queues to disk, so that new ones survive a `kill`.

        RabbitMQ does that by itself only about a second after it has declared a queue.
        """
        self.ctl("eval", "[ok = dets:sync(Table) || Table <- dets:all()].")

    def start(self, timeout: float = 180) -> None:
        """Start the node, or start it again on its old data; return when AMQP answers."""
        start_on_a_free_port(lambda: self._start(timeout), self._change_ports)

    def stop(self) -> None:
        """Stop everything at once; the data stays, as after a power cut."""
        self.kill()
        if self._epmd is not None:
            self._epmd.stop()
            self._epmd = None

    def kill(self) -> None:
        """Kill the broker with SIGKILL, so that `start` can bring it back."""
        if self._server is not None:
            self._server.stop()
            self._server = None

    def _change_ports(self) -> bool:
        if self._any_port:
            self.port = find_free_port()
            self._take_ports()
        return self._any_port

    def _take_ports(self) -> None:
        self._distribution_port, self._ctl_port = find_free_port(), find_free_port()
        self._epmd_port = self._peer._epmd_port if self._peer else find_free_port()

    def _start(self, timeout: float) -> None:
        is_new = not any((self._folder / "data").glob("*"))
        self._folder.mkdir(parents=True, exist_ok=True)
        if self._advanced:
            (self._folder / _ADVANCED).write_text(f"[{{rabbit,[{self._advanced}]}}].\n")
        if self._peer and not (self._folder / _COOKIE).exists():
            shutil.copy(self._peer._folder / _COOKIE, self._folder)
        try:
            if self._peer is None and self._epmd is None:
                self._epmd = self.start_epmd()
            self._server = self.start_broker(timeout)
            if self._peer and is_new:
                join = f"join_cluster {self._peer.name}"
                for command in ("stop_app", "reset", join, "start_app"):
                    self.ctl(*command.split())
        except BaseException:
            self.stop()
            raise

    def _environment(self) -> dict[str, str]:
        return {
            **super()._environment(),
            "RABBITMQ_ADVANCED_CONFIG_FILE": str(self._folder / _ADVANCED),
            "RABBITMQ_CTL_ERL_ARGS": f"{ERLANG_ISOLATION_ARGUMENTS} {_NO_BUSY_WAITING}",
            "RABBITMQ_CTL_DIST_PORT_MIN": str(self._ctl_port),
            "RABBITMQ_CTL_DIST_PORT_MAX": str(self._ctl_port + 10),
        }


@contextmanager
def private_rabbitmq(say: Say = in_silence) -> Iterator[RabbitMQNode]:
    """Yield a node that nobody else uses, to set and to stop as one likes."""
    install_rabbitmq(say)
    say("Starting a private RabbitMQ")
    with server_folder("rabbitmq") as folder:
        node = RabbitMQNode(folder)
        try:
            node.start()
            yield node
        finally:
            node.stop()


def rabbitmq_version() -> list[int]:
    """Return the version of the RabbitMQ that nodes are started from; nothing where none is."""
    scripts = find_rabbitmq_scripts()
    return installed_rabbitmq_version(scripts) if scripts else []
