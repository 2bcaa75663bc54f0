"""Faults of a RabbitMQ cluster and of a replicated PostgreSQL; they need `staged_on_clusters`."""

from tests.chaos.faults.processes import deploy
from tests.chaos.scene import CONSUMERS, RELAYS, Scene
from tests.support.waiting import hold, wait_for
from tools.postgresql import PostgreSQLCluster
from tools.rabbitmq import RabbitMQNode
from worker.consumer.takeover import LOST_BROKER_NODE_TIMEOUT_SECONDS


def kill_the_leader_of_the_queue(scene: Scene) -> None:
    """Kill the node through which every command goes, and start it again soon."""
    leader = _queue_info(scene, "leader")
    (node,) = (node for node in scene.nodes if node.name == leader)
    _kill_node(scene, node)
    wait_for(lambda: _queue_info(scene, "leader") not in ("", leader), "another leader", 60)
    hold(2)
    _start_node(scene, node)


def leave_a_node_down_across_a_deployment(scene: Scene) -> None:
    """Kill the node of the active consumer, and replace all processes before it returns.

    While the node is down, the queue may go on counting the consumer that was connected to it.
    """
    node = _node_of_active_consumer(scene)
    _kill_node(scene, node)
    wait_for(lambda: _members_online(scene) == len(scene.nodes) - 1, "a missing member", 60)
    # RabbitMQ 4.3 keeps a lost node's deliveries for a minute, and the consumer waits for them.
    scene.wait_until_flowing(2 * LOST_BROKER_NODE_TIMEOUT_SECONDS)
    old_pids = {process.pid for process in scene.processes.values()}
    deploy(scene, (*CONSUMERS, *RELAYS))
    assert old_pids.isdisjoint(process.pid for process in scene.processes.values())
    scene.wait_until_flowing()
    assert node.name not in _queue_info(scene, "online"), "the node has not stayed down"
    _start_node(scene, node)


def promote_the_synchronous_standby(scene: Scene) -> None:
    """Cut the standby off, crash the primary a moment later, and promote the standby.

    The standby misses the primary's last writes, so an asynchronous one would lose commands. The
    failed server stays down until commands flow again, and then becomes the standby.
    """
    servers = scene.replicated
    assert servers is not None
    link = servers.link
    assert link is not None
    assert servers.standby_state() == "sync"
    timeline = _timeline(servers.primary)
    noticed = scene.listen("the database is away")
    link.silent()
    wait_for(lambda: link.swallowed, "writes that do not reach the standby")
    hold(2)
    servers.fail_over()
    scene.database = servers.primary
    assert _timeline(servers.primary) == timeline + 1
    noticed()
    scene.wait_until_flowing()
    servers.attach_standby()
    servers.make_synchronous()
    scene.done["database failovers"] += 1


def _timeline(primary: PostgreSQLCluster) -> int:
    """Return the timeline, which each promotion raises; a standby answers with an error."""
    ((file_name,),) = primary.query("SELECT pg_walfile_name(pg_current_wal_lsn())")
    return int(file_name[:8], 16)


def _kill_node(scene: Scene, node: RabbitMQNode) -> None:
    node.kill()
    scene.broker = next(other for other in scene.nodes if other is not node)


def _start_node(scene: Scene, node: RabbitMQNode) -> None:
    node.start()
    wait_for(lambda: _members_online(scene) == len(scene.nodes), "all members of the queue", 60)
    scene.done["broker restarts"] += 1


def _node_of_active_consumer(scene: Scene) -> RabbitMQNode:
    nodes: list[RabbitMQNode] = []

    def has_one_consumer() -> bool:
        listing = scene.broker.ctl("list_consumers", "queue_name", "channel_pid")
        channels = _values_of_queue(scene, listing)
        # The id of an Erlang process begins with the name of its node.
        nodes[:] = [node for node in scene.nodes for pid in channels if f"<{node.name}." in pid]
        return len(nodes) == 1

    wait_for(has_one_consumer, "one consumer of the queue", 60)
    return nodes[0]


def _members_online(scene: Scene) -> int:
    return _queue_info(scene, "online").count("@")


def _queue_info(scene: Scene, column: str) -> str:
    values = _values_of_queue(scene, scene.broker.ctl("list_queues", "name", column))
    return values[0] if values else ""


def _values_of_queue(scene: Scene, listing: str) -> list[str]:
    """Return the second column of the lines of `rabbitmqctl` that are about the command queue."""
    rows = (line.partition("\t") for line in listing.splitlines())
    return [value for name, _, value in rows if name == scene.system.queue]
