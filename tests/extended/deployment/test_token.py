"""The active consumer's token, on a real broker."""

import signal

import pika
import pytest

from tests.support.foreign import create, parameters_without_heartbeat
from tests.support.health import get
from tests.support.system import System, running_system
from tests.support.waiting import hold, wait_for
from worker.tooling.dev.ports import find_free_port


def test_a_consumer_waits_for_the_token_says_so_and_then_holds_it(system: System) -> None:
    token = f"{system.queue}.lock1"
    port = find_free_port()
    system.sender().send([create()])
    with pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url)) as predecessor:
        predecessor.channel().queue_declare(token, exclusive=True)
        consumer = system.start("consume", HTTP_PORT=str(port))
        consumer.wait_for_log("waiting to take over the queue")
        assert get(port, "/readyz") == (503, "waiting to take over the queue\n")
        assert not system.has_consumer(system.queue)
    wait_for(lambda: system.count("inbox") == 1, "the command")
    assert get(port, "/readyz") == (200, "ok\n")
    wait_for(lambda: system.count("processes", f"uses_token AND token = '{token}'"), "the record")
    with (
        pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url)) as other,
        pytest.raises(pika.exceptions.ChannelClosedByBroker, match="RESOURCE_LOCKED"),
    ):
        other.channel().queue_declare(token, exclusive=True)


@pytest.mark.parametrize("may_read", [True, False])
def test_a_policy_that_expires_queues_lets_nobody_overtake_a_frozen_consumer(
    managed_broker, migrated_postgresql_url, tmp_path, may_read
) -> None:
    url = managed_broker.user(read=".*" if may_read else r"^(?!.*\.lock\d$)")
    with running_system(url, migrated_postgresql_url, tmp_path) as system:
        policy = {"pattern": f"^{system.queue}.lock", "definition": {"expires": 1000}}
        managed_broker.put(f"policies/%2F/{system.name}", policy)
        first = system.start("consume")
        first.wait_for_log('"consuming"')
        wait_for(lambda: system.count("processes", "is_active"), "its status")
        first.signal(signal.SIGSTOP)
        unused = f"{system.queue}.lock-unused"
        with pika.BlockingConnection(parameters_without_heartbeat(url)) as connection:
            connection.channel().queue_declare(unused, durable=True)

        def has_expired() -> bool:
            hold(1.5)  # Each look counts as a use of the queue.
            return not system.queue_exists(unused)

        wait_for(has_expired, "the policy's effect")
        system.execute(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
            f" WHERE application_name = 'ddd-component {first.pid}'"
        )

        second = system.start("consume")
        second.wait_for_log("still has the token" if may_read else "counts another consumer")
        assert '"consuming"' not in second.log()
        first.signal(signal.SIGKILL)
        second.wait_for_log('"consuming"')
