"""No repeat follows a later publication, whichever process or server fails."""

import signal
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.support import slow_relay
from tests.support.publications import bus_of
from tests.support.system import running_system
from tests.support.waiting import hold, wait_for
from tools.postgresql import PostgreSQLCluster
from tools.rabbitmq import private_rabbitmq
from tools.servers import install_programs, server_folder

GAUGES, CHANGES = 20, 25


@pytest.fixture
def node():
    with private_rabbitmq() as node:
        yield node


@pytest.fixture(params=[pytest.param("sqlite", marks=pytest.mark.long), "postgresql"])
def cluster(request):
    """A PostgreSQL whose crash undoes each recent commit that has not waited for the disk."""
    if request.param == "sqlite":
        yield None
        return
    install_programs()
    with server_folder("publications") as folder, ExitStack() as stack:
        cluster = PostgreSQLCluster(folder, settings={"wal_writer_delay": "10s"})
        stack.callback(cluster.stop)
        cluster.start()
        yield cluster


class Relays:
    """Two slow relays, which work on a backlog."""

    def __init__(self, bus, pause_file):
        self.bus = bus
        self.pause_file = pause_file
        self.leader = self.start()
        self.leader.wait_for_log("relaying")
        self.standby = self.start()

    def start(self):
        return self.bus.start("relay", module=slow_relay.__name__, PAUSE_FILE=str(self.pause_file))

    def let_them_send(self, batch_count=2):
        goal = self.bus.unsent() - batch_count * GAUGES
        assert goal > 0
        wait_for(lambda: self.bus.unsent() <= goal, "further publications", 90, every=0.01)

    def kill_leader(self):
        """Kill it after it has sent a batch, and before it deletes that."""
        self.let_them_send(1)
        hold(slow_relay.HESITATION_SECONDS / 2)
        self.leader.signal(signal.SIGKILL)
        assert self.leader.wait() == -signal.SIGKILL
        self.standby.wait_for_log("relaying")
        self.leader, self.standby = self.standby, self.start()

    def pause_leader(self, after, *, is_replaced):
        self.pause_file.write_text(after)
        state = Path(f"/proc/{self.leader.pid}/stat")
        wait_for(lambda: state.read_text().rpartition(")")[2].split()[0] == "T", "the pause")
        if is_replaced:
            self.let_them_send()
        else:  # On SQLite, a paused process keeps its lock.
            hold(1.5)
        self.leader.signal(signal.SIGCONT)
        if is_replaced:
            self.leader.wait_for_log("the database is away")
            self.leader, self.standby = self.standby, self.leader


def test_each_sequence_is_exact_through_kills_pauses_and_restarts(
    node, cluster, sqlite_database, tmp_path
):
    url = cluster.create_database("gauges") if cluster else sqlite_database
    with running_system(node.url, url, tmp_path, DATABASE_URL=url) as system, bus_of(system) as bus:
        system.call("migrate")
        bus.declare()
        node.save_queue_names()
        bus.start("consume")
        bus.set_values(GAUGES, CHANGES)
        bus.wait_until_unsent(GAUGES * CHANGES)
        system.stop("consume")

        relays = Relays(bus, tmp_path / "pause")
        relays.kill_leader()
        relays.pause_leader("delete_publications", is_replaced=bool(cluster))
        relays.kill_leader()
        relays.let_them_send()
        if cluster:
            cluster.kill()
            cluster.start()
            relays.let_them_send()
        node.kill()
        assert bus.unsent()
        node.start()

        bus.wait_for_values(GAUGES, CHANGES)
        assert bus.count_repeats() >= GAUGES


def test_a_leader_that_was_paused_during_its_query_sends_nothing_of_that_page(bus, tmp_path):
    bus.declare()
    relays = Relays(bus, tmp_path / "pause")
    bus.start("consume")
    bus.publish({"headers": {"kind": "gauge"}})  # so that the leader has its connection
    with bus.channel() as channel:
        wait_for(lambda: channel.basic_get(bus.name(), auto_ack=True)[2], "the first publication")
    bus.wait_until_unsent(0)
    relays.pause_file.write_text("read_publications")
    bus.set_values(2, 3)
    bus.wait_for_values(2, 3)
    assert "relaying" in relays.standby.log()
    relays.leader.signal(signal.SIGCONT)
    relays.leader.wait_for_log("the database is away")
    assert bus.count_repeats() == 0
