"""A callback's messages take effect once and in order, and a fault repeats at most one call."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from functools import partial
from time import monotonic

import pytest
from sqlalchemy import NullPool, create_engine, text

from tests.chaos.order_runs import crashed, split_into_waves, system_on_private_database
from tests.support.banks import TIMEOUT_SECONDS, bank_of, kill
from tests.support.health import get
from tests.support.publications import FULL
from tests.support.waiting import hold, wait_for
from worker.runtime.watchdog import HUNG_EXIT_CODE
from worker.tooling.dev.ports import find_free_port

HEARTBEAT = 2
LOCK_WAIT = "a callback waits for a lock"
ACTIVE = '"consuming"'
LONG = [pytest.mark.long, pytest.mark.timeout(900)]
LOCK_WALLET = text("SELECT FROM wallets WHERE id = :id FOR UPDATE")
WAITS = "datname = current_database() AND wait_event_type = 'Lock'"
IS_IN_TRANSACTION = "datname = current_database() AND backend_xid IS NOT NULL"


def shorten_heartbeat(bank):
    bank.settings["AMQP_URL"] = f"{bank.system.amqp_url}?heartbeat={HEARTBEAT}"


class Processes:
    """A relay, an active consumer and a standby. Each method sends bookings into one fault."""

    def __init__(self, bank):
        self.bank = bank
        self._ports = {}
        self.relay = bank.start("relay")
        self._consumers = [self._start_consumer()]
        self._consumers[0].wait_for_log(ACTIVE)
        self._consumers.append(self._start_consumer())

    def _start_consumer(self):
        port = find_free_port()
        consumer = self.bank.start("consume", HTTP_PORT=str(port))
        self._ports[consumer] = port
        return consumer

    def _find_roles(self):
        """Return the consumer that has made the last call, and the other."""
        pid = int(self.bank.traces.read("processes")[-1])
        return sorted(self._consumers, key=lambda consumer: consumer.pid != pid)

    def _kill_and_replace(self, gate):
        active, standby = self._find_roles()
        kill(active)
        kill(self.relay)
        assert len(self.bank.entries()) < self.bank.sent_count
        self.bank.traces.open_gate(gate)
        self.relay = self.bank.start("relay")
        self._consumers = [standby, self._start_consumer()]

    def _send_backlog(self, count):
        """Return in the middle of the work, with the gate that keeps it from ending."""
        bank = self.bank
        goal = bank.sent_count + count // 4
        gate = f"written {bank.sent_count + count - 1}"
        bank.traces.close_gate(gate)
        bank.send(count)
        wait_for(lambda: goal in bank.calls(), "progress", TIMEOUT_SECONDS, every=0.01)
        return gate

    def kill_at_random(self, count):
        self._kill_and_replace(self._send_backlog(count))

    def kill_in_transaction(self, count):
        self._kill_and_replace(self.bank.send_until_gate(count, "written"))

    def kill_after_verdict(self, count):
        self._kill_and_replace(self.bank.send_until_gate(count, "acknowledged"))

    def restart_broker(self, count, node):
        gate = self._send_backlog(count)
        with self._noticing("the broker is away"):
            node.kill()
            self.bank.traces.open_gate(gate)
        node.start()

    def restart_database(self, count, cluster):
        gate = self.bank.send_until_gate(count, "acknowledged")
        with ExitStack() as outage, self._noticing("the database is away"):
            outage.enter_context(crashed(cluster))
            self.bank.traces.open_gate(gate)

    def lock_row(self, count, seconds):
        """Also assert that the active consumer stays active and alive."""
        bank = self.bank
        wait_for(self._are_alive, "two consumers")
        takeover_count = self._count_lines(ACTIVE)
        with bank.system.locked_row("wallets", 1):
            with self._noticing(LOCK_WAIT):
                bank.send(count)
            calls = bank.calls()
            hold(seconds, lambda: self._are_alive() and bank.calls() == calls)
        bank.wait_until_ended()
        assert self._count_lines(ACTIVE) == takeover_count

    def assert_running(self):
        for process in (self.relay, *self._consumers):
            assert process.code is None, process.log()

    def _are_alive(self):
        return all(get(self._ports[each], "/livez")[0] == 200 for each in self._consumers)

    def _count_lines(self, words):
        return sum(consumer.log().count(words) for consumer in self._consumers)

    @contextmanager
    def _noticing(self, words):
        before = self._count_lines(words)
        yield
        wait_for(lambda: self._count_lines(words) > before, words, TIMEOUT_SECONDS, every=0.1)


@pytest.mark.parametrize(
    ("total", "is_complete", "queue_type"),
    [
        (120, False, "classic"),
        pytest.param(3000, True, "classic", marks=LONG),
        pytest.param(3000, True, "quorum", marks=LONG),
    ],
)
def test_a_kill_or_a_restart_repeats_one_call_at_most(node, total, is_complete, queue_type):
    with system_on_private_database(node.url) as (system, cluster), bank_of(system) as bank:
        bank.declare(queue_type)
        if queue_type == "quorum":
            node.save_queue_names()
        processes = Processes(bank)
        faults = [
            ("the broker", partial(processes.restart_broker, node=node)),
            ("the database", partial(processes.restart_database, cluster=cluster)),
            # The standby that takes over has a dead connection in the application's pool.
            ("a kill in the transaction", processes.kill_in_transaction),
        ]
        if is_complete:
            faults += [
                ("a kill at random", processes.kill_at_random),
                ("a kill at random", processes.kill_at_random),
                ("a kill after the verdict", processes.kill_after_verdict),
                ("a lock", partial(processes.lock_row, seconds=80)),
                ("a kill at random", processes.kill_at_random),
                ("a kill at random", processes.kill_at_random),
            ]
        for (name, inject), count in zip(faults, split_into_waves(total, len(faults)), strict=True):
            before = bank.count_repeated_calls()
            started_at = monotonic()
            inject(count)
            bank.wait_until_ended()
            repeat_count = bank.count_repeated_calls() - before
            print(f"{name}: {repeat_count} repeated calls, {monotonic() - started_at:.1f} s")
            assert repeat_count <= (0 if name == "a lock" else 1), name

        before = bank.count_repeated_calls()
        bank.check()
        print(f"{len(bank.heard()) - total} repeated publications")
        assert bank.count_repeated_calls() == before
        processes.assert_running()


def test_a_lock_that_outlasts_the_time_of_a_call_repeats_nothing_and_starts_no_takeover(bank):
    shorten_heartbeat(bank)
    bank.settings["SHORT_CALLS"] = "1"
    Processes(bank).lock_row(5, seconds=3 * HEARTBEAT)
    bank.check()
    assert bank.count_repeated_calls() == 0


def test_a_stop_ends_a_wait_for_a_lock_and_loses_nothing(bank):
    bank.start("relay")
    with bank.system.locked_row("wallets", 1):
        bank.send(5)
        consumer = bank.start("consume")
        consumer.wait_for_log(LOCK_WAIT)
        assert consumer.stop(60) == 0
        assert '"event": "stopped"' in consumer.log()
        assert bank.calls() == [0]
    bank.start("consume")
    bank.check()
    assert bank.calls() == [0, *range(5)]


def test_a_deadlock_repeats_the_call_and_fails_nothing(bank):
    bank.start("relay")
    consumer = bank.start("consume", MAX_ATTEMPTS="1")
    bank.traces.close_gate("written 0")
    bank.send(3, wallets=[1, 2])
    bank.wait_at("written 0")
    application = create_engine(bank.system.database_url, poolclass=NullPool)
    with application.begin() as connection, ThreadPoolExecutor(1) as thread:
        # Otherwise PostgreSQL would choose it as the victim if the machine is slow.
        connection.execute(text("SET deadlock_timeout = '60s'"))
        connection.execute(LOCK_WALLET, {"id": 2})
        waiting = thread.submit(connection.execute, LOCK_WALLET, {"id": 1})
        wait_for(lambda: bank.system.count("pg_stat_activity", WAITS), "the application's wait")
        bank.traces.open_gate("written 0")
        waiting.result()

    bank.check()
    assert bank.calls() == [0, 0, 1, 2]
    assert bank.system.query("SELECT balance FROM wallets") == [(3,), (3,)]
    assert "attempt failed" not in consumer.log()


def test_a_call_may_take_three_heartbeats_in_an_open_transaction(bank):
    shorten_heartbeat(bank)
    bank.start("relay")
    consumer = bank.start("consume")
    gate = bank.send_until_gate(3, "written")
    hold(3 * HEARTBEAT, lambda: bank.system.count("pg_stat_activity", IS_IN_TRANSACTION))
    bank.traces.open_gate(gate)

    bank.check()
    assert bank.calls() == [0, 1, 2]
    assert consumer.log().count(ACTIVE) == 1
    assert "the broker is away" not in consumer.log()


@pytest.mark.parametrize(
    "settings",
    [pytest.param({"SHORT_CALLS": "1"}, id="short"), pytest.param({}, id="real", marks=LONG)],
)
def test_a_call_that_hangs_for_ever_ends_as_the_only_dead_letter(bank, settings):
    shorten_heartbeat(bank)
    bank.start("relay")
    bank.traces.close_gate("written 1")
    bank.send(3)
    exit_codes = []
    for _ in range(10):
        consumer = bank.start("consume", MAX_ATTEMPTS="1", **settings)
        wait_for(
            lambda c=consumer: c.code is not None or 2 in bank.entries(), "an end", TIMEOUT_SECONDS
        )
        if consumer.code is None:
            break
        exit_codes.append(consumer.code)

    assert set(exit_codes) == {HUNG_EXIT_CODE}
    bank.check(failed=(1,))
    assert [number for number in bank.calls() if number != 1] == [0, 2]


def test_a_full_work_queue_gets_its_messages_later_and_in_order(bank):
    with bank.channel() as channel:
        channel.queue_delete(bank.statements)
        channel.queue_declare(bank.statements, durable=True, arguments=FULL)
    relay = bank.start("relay")
    bank.start("consume")
    bank.send(8, route=["", bank.statements])
    bank.wait_until_ended()
    relay.wait_for_log("the broker refuses messages")
    hold(1, lambda: bank.system.count("outbox_publications") >= 8 - FULL["x-max-length"])

    bank.check()
