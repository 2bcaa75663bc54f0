"""The faults of a chaos run. Each verifies that it happened, or fails the run."""

from tests.chaos.faults import clusters, network, processes, servers
from tests.chaos.faults.fault import Fault

__all__ = ["CLUSTER_FAULTS", "FAULTS", "RELEASE_FAULTS", "Fault"]

# Some of the cheap ones come more often, as they do in life.
FAULTS: tuple[Fault, ...] = (
    Fault(processes.kill_a_consumer),
    Fault(processes.kill_the_working_consumer, often=3),
    Fault(processes.kill_a_relay, often=2),
    Fault(processes.kill_everything),
    Fault(processes.drain_the_working_consumer),
    Fault(processes.replace_the_consumers),
    Fault(processes.freeze_the_working_consumer),
    Fault(processes.freeze_the_relay),
    Fault(processes.write_logs_nowhere),
    Fault(processes.slow_handlers),
    Fault(processes.let_a_handler_hang),
    *(Fault(kill) for kill in processes.AIMED),
    Fault(servers.restart_the_database),
    Fault(servers.take_the_database_away_for_three_seconds),
    Fault(servers.make_the_database_read_only),
    Fault(servers.switch_over),
    Fault(servers.fill_the_disk),
    Fault(servers.lock_the_table),
    Fault(servers.lock_a_row),
    Fault(servers.restart_the_broker),
    Fault(servers.take_the_broker_away_for_three_seconds),
    Fault(servers.block_publishers),
    Fault(servers.delete_the_queue),
    Fault(network.cut_off_the_broker),
    Fault(network.cut_off_the_database),
    Fault(network.silence_the_broker),
    Fault(network.silence_the_database),
    Fault(network.lose_a_host),
    Fault(network.reset_connections_in_mid_frame),
    Fault(network.lose_the_answers_to_commits),
    Fault(network.slow_both_servers_down),
)
CLUSTER_FAULTS = (
    Fault(clusters.kill_the_leader_of_the_queue),
    Fault(clusters.leave_a_node_down_across_a_deployment),
    Fault(clusters.promote_the_synchronous_standby),
)
RELEASE_FAULTS = (Fault(processes.roll_back_and_forward, often=2),)  # beside another release
