"""The processes of the part on tasks, and the faults that can be done to them."""

import signal
from collections.abc import Callable
from enum import Enum
from pathlib import Path
from typing import NamedTuple

from tests.chaos.order_runs import (
    ProcessGroup,
    count_orders,
    crashed,
    mutant_options,
    wait_while_running,
)
from tests.chaos.tasks.provider import Provider
from tests.support.system import ROOT, Process, System
from tests.support.waiting import hold, wait_for
from tools.postgresql import PostgreSQLCluster
from worker.runtime.watchdog import HUNG_EXIT_CODE

AGGREGATES_MODULE = "tests.chaos.tasks.aggregate"
PROCESSES_PER_ROLE = 2
CONSUMER_FREEZE_SECONDS = 3
DROPPED_RESULT_LOG = "its result is dropped"

_IS_PAID = "state = 'paid'"
_IS_RESULT = "properties ->> 'type' = 'order.Pay'"


class Fault(Enum):
    KILL_TASK_PROCESSES = "kill the task processes"
    KILL_CONSUMERS = "kill the consumers"
    FREEZE_CONSUMERS = "freeze the consumers"
    CRASH_DATABASE = "crash the database"
    FREEZE_TASK_PROCESS = "freeze a task process beyond its leases"


class Injection(NamedTuple):
    """A fault that has happened, and the number of orders that it met charged but not paid."""

    fault: Fault
    orders_met: int


class Scene:
    """A relay, consumers and task processes, which call a provider.

    Each fault begins while the provider withholds the answers for charges that it has made. Its
    method releases them, and returns the number of orders that the fault has provably met.
    """

    def __init__(
        self,
        system: System,
        database: PostgreSQLCluster,
        provider: Provider,
        mutant: str | None,
        beside: Path,
    ) -> None:
        """Start the processes. `mutant` runs as the task processes."""
        self._system = system
        self._database = database
        self._provider = provider
        options = {"AGGREGATES": AGGREGATES_MODULE, "RETRY_DELAYS": "0.2,1"}
        task_options = options | {"PROVIDER_PORT": str(provider.server_port)}
        task_options |= mutant_options(mutant)
        self._relay = system.start("relay", AGGREGATES=AGGREGATES_MODULE)
        roots = [ROOT] * PROCESSES_PER_ROLE + [beside] * PROCESSES_PER_ROLE
        self._consumers = ProcessGroup(system, "consume", PROCESSES_PER_ROLE, options, roots)
        self._task_processes = ProcessGroup(
            system, "tasks", PROCESSES_PER_ROLE, task_options, [ROOT, beside]
        )

    def inject(self, fault: Fault) -> Injection:
        """Wait until the provider withholds an answer, inject a fault, and prove its effect."""
        self._wait_for(lambda: self._provider.withheld, "a charge whose answer is withheld")
        methods = {
            Fault.KILL_TASK_PROCESSES: self._kill_task_processes,
            Fault.KILL_CONSUMERS: self._kill_consumers,
            Fault.FREEZE_CONSUMERS: self._freeze_consumers,
            Fault.CRASH_DATABASE: self._crash_database,
            Fault.FREEZE_TASK_PROCESS: self._freeze_task_process,
        }
        orders_met = methods[fault]()
        assert orders_met, f"The fault has met no order: {fault.value}."
        return Injection(fault, orders_met)

    def wait_until_placed(self, order_ids: range) -> None:
        """Wait until the table has all of these orders."""
        self._wait_for(lambda: count_orders(self._system, order_ids) == len(order_ids), "orders")

    def settle(self) -> None:
        """Wait until all tasks and results have ended, and everything is published."""
        self._wait_for(lambda: not self._system.count("retries"), "all tasks and results")
        self._wait_for(lambda: self._provider.is_idle, "the provider's late answers")
        for process in self._task_processes.processes:
            process.wait_for_log("running tasks")  # A new interpreter would die of the signal.
        self._system.stop("tasks")
        others = [self._relay, *self._consumers.processes]
        wait_while_running(others, lambda: not self._system.count("retries"), "late results")
        wait_while_running(others, lambda: not self._system.count("outbox"), "an empty outbox")

    def _kill_task_processes(self) -> int:
        self._task_processes.kill()
        unanswered = self._provider.release_answers()
        self._task_processes.replace_ended()
        return len(unanswered)

    def _kill_consumers(self) -> int:
        results = self._freeze_consumers_until_results_wait()
        self._consumers.kill()
        self._consumers.replace_ended()
        return results

    def _freeze_consumers(self) -> int:
        results = self._freeze_consumers_until_results_wait()
        hold(CONSUMER_FREEZE_SECONDS, lambda: self._system.count("retries", _IS_RESULT))
        self._consumers.signal(signal.SIGCONT)
        return results

    def _freeze_consumers_until_results_wait(self) -> int:
        self._consumers.signal(signal.SIGSTOP)
        released_ids = {request.order_id for request in self._provider.release_answers()}
        self._wait_for(
            lambda: self._system.count("retries", _IS_RESULT) >= len(released_ids),
            "results that no consumer applies",
        )
        return self._system.count("retries", _IS_RESULT)

    def _crash_database(self) -> int:
        with crashed(self._database):
            answered_during_outage = self._provider.release_answers()
        return len(answered_during_outage)

    def _freeze_task_process(self) -> int:
        """Freeze a process until the other one has finished its tasks, then let it report them."""
        pid = self._provider.withheld[0].pid
        (frozen,) = (process for process in self._task_processes.processes if process.pid == pid)
        frozen.signal(signal.SIGSTOP)
        released = self._provider.release_answers()
        order_ids = {request.order_id for request in released if request.pid == pid}
        is_taken_over = f"{_IS_PAID} AND id IN ({', '.join(map(str, order_ids))})"
        self._wait_for(
            lambda: self._system.count("orders", is_taken_over) == len(order_ids),
            "the other process to finish the tasks of the frozen one",
        )
        self._thaw_and_replace(frozen)
        return len(order_ids)

    def _thaw_and_replace(self, frozen: Process) -> None:
        dropped_before = frozen.log().count(DROPPED_RESULT_LOG)
        frozen.signal(signal.SIGCONT)
        # If all of its threads were busy, it may find them all overdue, and exit for that reason.
        wait_for(
            lambda: frozen.log().count(DROPPED_RESULT_LOG) > dropped_before or frozen.code,
            "the obsolete results of the frozen process",
        )
        assert frozen.stop() in (0, HUNG_EXIT_CODE), frozen.log()
        self._task_processes.replace_ended()

    def _wait_for(self, condition: Callable[[], object], description: str) -> None:
        processes = [self._relay, *self._consumers.processes, *self._task_processes.processes]
        wait_while_running(processes, condition, description)
