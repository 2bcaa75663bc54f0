"""The environment of a chaos run: servers, proxies, processes and traffic."""

import os
import signal
import sys
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from math import isnan
from pathlib import Path

from sqlalchemy import make_url

from tests.chaos.disk import Disk, small_disk
from tests.chaos.traffic import Sender, Subscriber
from tests.support.checker import Report, check
from tests.support.health import metric
from tests.support.proxy import Proxy
from tests.support.replicated import ReplicatedPostgreSQL
from tests.support.system import ROOT, Process, System, running_system
from tests.support.waiting import hold, wait_for
from tools.postgresql import PostgreSQLCluster
from tools.rabbitmq import RabbitMQNode
from tools.servers import install_programs, server_folder
from worker.tooling.dev.ports import find_free_port

HEARTBEAT = 6  # seconds: short, so that silence is noticed soon; the watchdog gives 8 at least
RATE = 400  # commands a second, at most
CONSUMERS = ("consume 1", "consume 2", "consume 3")  # one works, the others stand by
RELAYS = ("relay 1", "relay 2")
OF_OTHER_RELEASE = (CONSUMERS[1], RELAYS[1])  # in a run beside another release
CLUSTER_NODES = 3


class Scene:
    """A component of three consumers and two relays on private servers, under load.

    `broker`: the node that is killed and started again; `entrance`: the broker's URL for others.
    `replicated`: the primary and its standby, which the processes reach without a proxy.
    """

    def __init__(
        self,
        system: System,
        entrance: str,
        nodes: list[RabbitMQNode],
        database: PostgreSQLCluster | ReplicatedPostgreSQL,
        worker: str,
        beside: Path = ROOT,
        rate: float = RATE,
    ) -> None:
        self.system = system
        self.nodes = nodes
        self.broker = nodes[0]
        self.replicated = database if isinstance(database, ReplicatedPostgreSQL) else None
        self.database = database.primary if isinstance(database, ReplicatedPostgreSQL) else database
        self.disk: Disk | None = None
        self.worker = worker  # the module that processes run
        self.broker_proxy = Proxy(*(node.port for node in nodes))
        self.database_proxy = Proxy(self.database.port)
        self._roots = dict.fromkeys(OF_OTHER_RELEASE, beside)
        self.sender = Sender(entrance, system.queue, rate)
        self.subscriber = Subscriber(entrance, system.exchange)
        url = make_url(system.database_url)
        if not self.replicated:
            url = url.set(port=self.database_proxy.port)
        self._behind = {
            "AMQP_URL": f"amqp://guest:guest@127.0.0.1:{self.broker_proxy.port}/%2F"
            f"?heartbeat={HEARTBEAT}",
            "DATABASE_URL": url.render_as_string(hide_password=False),
            "BATCH_SIZE": "100",
            "PREFETCH_COUNT": "200",
            "DRAIN_TIMEOUT": "5",
            "MAX_ATTEMPTS": "30",
            "RETRY_DELAYS": "0.1,0.5,2",
        }
        self.ports = {role: find_free_port() for role in (*CONSUMERS, *RELAYS)}
        self.processes: dict[str, Process] = {}
        self.done: Counter[str] = Counter()  # what was done to processes and servers
        self.restarted = 0
        self.reasons: set[object] = set()  # why commands have waited
        self._signs = 0
        for role in self.ports:
            self.start(role)

    def start(
        self,
        role: str,
        module: str | None = None,
        output: Path | None = None,
        **settings: str,
    ) -> Process:
        """Start the process of this role, in the place of the one before."""
        if role in self.processes:
            self._signs += self.processes[role].complaints() + 1  # its end is a sign, too
        settings = {**self._behind, "HTTP_PORT": str(self.ports[role]), **settings}
        root = ROOT if module else self._roots.get(role, ROOT)
        process = self.system.start(
            role.partition(" ")[0],
            module=module or self.worker,
            root=root,
            output=output,
            **settings,
        )
        self.processes[role] = process
        return process

    def signs(self) -> int:
        """Return how often our processes have ended, or said that something is wrong, so far."""
        self._signs += sum(process.complaints() for process in self.processes.values())
        return self._signs

    def listen(self, words: str) -> Callable[..., None]:
        """Return what waits until one of the processes of now says this once more."""
        before = [(process, process.log().count(words)) for process in self.processes.values()]

        def heard() -> bool:
            return any(process.log().count(words) > count for process, count in before)

        def wait(seconds: float = 60) -> None:
            with self._showing_logs():
                wait_for(heard, f"somebody to notice: {words}", seconds)

        return wait

    def working_consumer(self, among: Sequence[str] = CONSUMERS, seconds: float = 60) -> str:
        """Return which of these consumers settles commands: the first that does from now on."""
        settled: dict[str, float] = {}
        found: list[str] = []

        def works() -> bool:
            for role in among:
                now = metric(self.ports[role], "commands_total")
                if isnan(now):  # It has not answered, which says nothing about its count.
                    continue
                if now > settled.get(role, now):
                    found.append(role)
                settled[role] = now
            return bool(found)

        with self._showing_logs():
            wait_for(works, "a consumer that works", seconds)
        return found[0]

    def kill(self, *roles: str) -> None:
        """End these processes as a power cut would."""
        for role in roles:
            self.processes[role].signal(signal.SIGKILL)
        for role in roles:
            self.killed(role)

    @contextmanager
    def frozen(self, *roles: str) -> Iterator[None]:
        """Let these processes stand still."""
        processes = [self.processes[role] for role in roles]
        for process in processes:
            process.signal(signal.SIGSTOP)
        try:
            yield
        finally:
            for process in processes:
                process.signal(signal.SIGCONT)

    def killed(self, role: str, seconds: float = 10) -> None:
        """Make sure that this process was killed, and count it."""
        process = self.processes[role]
        assert process.wait(seconds) == -signal.SIGKILL, process.log()
        self.done["process kills"] += 1

    def restart(self, server: RabbitMQNode | PostgreSQLCluster, away: float = 0) -> None:
        """Let a server crash, and start it again on its data after so many seconds."""
        before = server.pid
        server.kill()
        wait_for(lambda: not _alive(before), "the server's end")
        hold(away)
        server.start()
        assert server.pid != before
        kind = "database" if server is self.database else "broker"
        self.done[f"{kind} restarts"] += 1

    def wait_until_flowing(self, seconds: float = 90) -> None:
        """Wait until commands are applied and events arrive; events alone may be old ones."""
        heard, applied = self.subscriber.distinct(), self.system.count("inbox")

        def flows() -> bool:
            self.keep_running()
            self.look_who_waits()
            has_events = self.subscriber.distinct() >= heard + 20
            return has_events and self.system.count("inbox") >= applied + 20

        with self._showing_logs():
            wait_for(flows, "commands and events to flow again", seconds, every=0.2)

    @contextmanager
    def _showing_logs(self) -> Iterator[None]:
        """Add the end of each process's log to a failed assertion."""
        try:
            yield
        except AssertionError as error:
            ends = (f"{role}: {p.log()[-1500:]}" for role, p in self.processes.items())
            raise AssertionError("\n".join([str(error), *ends])) from error

    def look_who_waits(self) -> None:
        """Remember the reasons of all commands that wait at this moment."""
        self.reasons |= {row[0] for row in self.system.query("SELECT DISTINCT reason FROM retries")}

    def keep_running(self) -> None:
        """Start again what died of itself, as a supervisor would; and remember that it did."""
        for role, process in self.processes.items():
            if process.code is not None:
                print(f"{role} ended with {process.code}:", process.log()[-2000:], file=sys.stderr)
                self.restarted += 1
                self.start(role)

    def settle(self, seconds: float = 600) -> None:
        """Wait until nothing moves any more; fail with what still does."""
        self.sender.stop()
        left: dict[str, int] = {}

        def settled() -> bool:
            self.keep_running()
            left.update(self._left())
            return not any(left.values())

        try:
            # Looking costs; the proxies, in this same process, need the time.
            wait_for(settled, "everything settled", seconds, every=1)
        except AssertionError as error:
            raise AssertionError(f"{error}: {left}") from error

    def check(self) -> Report:
        """Tell what went wrong, once everything has settled."""
        sender = self.sender
        return check(self.system, sender.sent, self.subscriber.heard, in_order=sender.in_order)

    def _left(self) -> dict[str, int]:
        ended = self.system.count("inbox", "status <> 'retrying'")
        return {
            "commands not in the inbox": max(0, len(self.sender.sent) - ended),
            "commands waiting": self.system.waiting(),
            "rows in the outbox": self.system.count("outbox"),
            "retries": self.system.count("retries"),
            "events waiting": self.system.waiting(self.subscriber.queue),
        }

    def close(self) -> None:
        self.sender.stop()
        self.subscriber.stop()
        self.broker_proxy.close()
        self.database_proxy.close()


@contextmanager
def staged(
    worker: str = "tests.chaos.worker", beside: Path = ROOT, rate: float = RATE
) -> Iterator[Scene]:
    """Start everything on one private RabbitMQ and one private PostgreSQL.

    `worker`: the module that the processes run; `beside`: the folder of another release, which runs
    one of the consumers and one of the relays; `rate`: of the sender.
    """
    install_programs()
    with ExitStack() as stack:
        folder = stack.enter_context(server_folder("chaos"))
        nodes = _broker(stack, folder, 1)
        database = PostgreSQLCluster(folder / "database")
        stack.callback(database.stop)
        database.start()
        url = database.create_database("component")
        disk = stack.enter_context(small_disk(database))
        system = _migrated_system(stack, nodes[0].url, url)
        scene = Scene(system, nodes[0].url, nodes, database, worker, beside, rate)
        scene.disk = disk
        yield _under_load(stack, scene)


@contextmanager
def staged_on_clusters(
    worker: str = "tests.chaos.worker", beside: Path = ROOT, rate: float = RATE
) -> Iterator[Scene]:
    """Start everything on a cluster of RabbitMQ, and a PostgreSQL with a synchronous standby.

    The arguments are those of `staged`.
    """
    install_programs()
    with ExitStack() as stack:
        folder = stack.enter_context(server_folder("chaos"))
        nodes = _broker(stack, folder, CLUSTER_NODES)
        balancer = stack.enter_context(closing(Proxy(*(node.port for node in nodes))))
        entrance = nodes[0].url.replace(str(nodes[0].port), str(balancer.port))
        database = stack.enter_context(closing(ReplicatedPostgreSQL(folder)))
        database.primary.start()
        database.primary.create_database("component")
        database.attach_standby()
        database.make_synchronous()
        system = _migrated_system(stack, entrance, database.url("component"))
        yield _under_load(stack, Scene(system, entrance, nodes, database, worker, beside, rate))


def _migrated_system(stack: ExitStack, amqp_url: str, database_url: str) -> System:
    logs = stack.enter_context(server_folder("chaos-logs"))
    system = stack.enter_context(running_system(amqp_url, database_url, logs))
    system.migrate()
    return system


def _under_load(stack: ExitStack, scene: Scene) -> Scene:
    stack.enter_context(closing(scene))
    scene.subscriber.start()
    scene.sender.start()
    return scene


def _broker(stack: ExitStack, folder: Path, count: int) -> list[RabbitMQNode]:
    nodes: list[RabbitMQNode] = []
    for number in range(count):
        node = RabbitMQNode(folder / f"broker-{number}", peer=nodes[0] if nodes else None)
        stack.callback(node.stop)
        node.start()
        nodes.append(node)
    return nodes


def _alive(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return True
