"""Stores keyed tasks in waves, injects one fault into each wave, and checks the journal."""

import fcntl
import signal
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from enum import Enum
from itertools import batched, islice
from random import sample
from time import monotonic
from typing import IO

from persistence.engine.database import Database
from tests.chaos.order_runs import (
    ProcessGroup,
    mutant_options,
    split_into_waves,
    system_on_private_database,
    wait_while_running,
)
from tests.chaos.task_order import checker
from tests.chaos.task_order.checker import Attempt, Harm
from tests.chaos.task_order.component import TABLE, LoopStep, Step, ThreadStep
from tests.support.foreign import SentCommand
from tests.support.postgresql import as_worker
from tests.support.samples import command
from tests.support.system import ROOT, Process, System
from tests.support.waiting import hold, wait_for
from tools.pgbouncer import pgbouncer

PROCESS_COUNT = 4
# The commands of a burst have the same key and follow each other, so that their commits race.
BURST_SIZE = 2
SELECT_COMMITS = "SELECT id, pg_xact_commit_timestamp(xmin), thread FROM pairs"


class Fault(Enum):
    KILL = "killed"
    STOP = "stopped"
    FREEZE = "frozen"
    HOLD_GIL = "holds the GIL"


SIGNALS = {Fault.KILL: signal.SIGKILL, Fault.STOP: signal.SIGTERM, Fault.FREEZE: signal.SIGSTOP}
ENDING_FAULTS = (Fault.KILL, Fault.STOP)


@dataclass(frozen=True)
class Plan:
    """The size of a run.

    Attributes:
        tasks_per_key: A multiple of four.
        faults: Each hits a process that is in an attempt of that class.
        module: Runs the task processes.
    """

    keys: int = 200
    tasks_per_key: int = 20
    faults: Sequence[tuple[Fault, type[Step]]] = (
        (Fault.KILL, ThreadStep),
        (Fault.STOP, LoopStep),
        (Fault.FREEZE, ThreadStep),
        (Fault.KILL, LoopStep),
        (Fault.HOLD_GIL, ThreadStep),
        (Fault.STOP, ThreadStep),
        (Fault.FREEZE, LoopStep),
    )
    freeze_seconds: float = 70
    gil_seconds: float = 35
    module: str = "worker"


# Its processes count as dead after 6 seconds, and not after 20.
QUICK_PLAN = Plan(60, 20, freeze_seconds=10, gil_seconds=10, module="tests.support.quick_takeover")


@dataclass(frozen=True)
class Injection:
    """A fault that has happened, with the number of attempts that its process was in."""

    fault: Fault
    step: type[Step]
    pid: int
    open_count: int
    began_at: float
    ended_at: float


@dataclass(frozen=True)
class Outcome:
    """What a run has done, and its result.

    Attributes:
        lane_count: How many lanes have stored tasks.
        overtaking_count: How many bursts were committed in another order than they were sent in.
    """

    plan: Plan
    attempts: list[Attempt]
    injections: list[Injection]
    lane_count: int
    overtaking_count: int
    harm: dict[Harm, list[object]]


def run(
    plan: Plan, amqp_url: str, say: Callable[[str], None], mutant: str | None = None
) -> Outcome:
    """Run the tasks and the faults on a private PostgreSQL behind PgBouncer.

    Raises:
        AssertionError: A fault has not happened, or the tasks have not ended.
    """
    burst_count = plan.tasks_per_key // (2 * BURST_SIZE)
    keys = sample(range(plan.keys), plan.keys * burst_count, counts=[burst_count] * plan.keys)
    commands = (
        command("pair.AddPair", pair_id=pair_id, key=keys[pair_id // BURST_SIZE])
        for pair_id in range(len(keys) * BURST_SIZE)
    )
    sizes = split_into_waves(len(keys), 1 + 2 * len(plan.faults))
    waves = (list(islice(commands, size * BURST_SIZE)) for size in sizes)
    with (
        system_on_private_database(amqp_url, {"track_commit_timestamp": "on"}) as (system, _),
        pgbouncer(as_worker(system.database_url), "session", pool_size=80) as pooled_url,
    ):
        scene = Scene(plan, system, pooled_url, mutant)
        scene.send(next(waves))
        scene.settle()
        for fault, step in plan.faults:
            say(f"a task process in a {step.__name__}: {fault.value}")
            scene.inject(fault, step, before=next(waves), meanwhile=next(waves))
            scene.settle()
        return scene.check()


class Scene:
    """A consumer and four task processes, and the faults that can be done to these."""

    def __init__(self, plan: Plan, system: System, pooled_url: str, mutant: str | None) -> None:
        self._plan = plan
        self._system = system
        self._sender = system.sender()
        self._sent_count = 0
        self._injections: list[Injection] = []
        self._exits: list[object] = []
        with Database(system.database_url) as database:
            TABLE.create(database.engine)
        options = {
            "AGGREGATES": "tests.chaos.task_order.component",
            "DATABASE_URL": pooled_url,
            "JOURNAL_FOLDER": str(system.folder),
            "RETRY_DELAYS": "0.05",
            "DRAIN_TIMEOUT": "3",
            **mutant_options(mutant),
        }
        self._consumer = system.start("consume", **options)
        options = {"module": plan.module} | options
        self._group = ProcessGroup(system, "tasks", PROCESS_COUNT, options, [ROOT])

    def send(self, commands: Sequence[SentCommand]) -> None:
        self._sender.send_at_once(commands)
        self._sent_count += len(commands)

    def settle(self) -> None:
        """Wait until all tasks have ended, and four task processes have reported."""
        ended_pids = {each.pid for each in self._injections if each.fault in ENDING_FAULTS}

        def has_settled() -> bool:
            for process in self._group.processes:
                if process.code is not None and process.pid not in ended_pids:
                    self._exits.append(f"{process.code}: {process.log()[-500:]}")
            self._group.replace_ended()
            pids = ", ".join(str(process.pid) for process in self._group.processes)
            return (
                self._system.count("pairs") == self._sent_count
                and not self._system.count("retries")
                and self._system.count("processes", f"pid IN ({pids})") == PROCESS_COUNT
            )

        wait_while_running([self._consumer], has_settled, "all tasks to end", every=0.25)

    def inject(
        self,
        fault: Fault,
        step: type[Step],
        before: Sequence[SentCommand],
        meanwhile: Sequence[SentCommand],
    ) -> None:
        """Do a fault to the process whose attempt takes the trap, while more tasks arrive."""
        with self._trapped(step, before) as (process, trap):
            if fault is Fault.HOLD_GIL:
                fcntl.flock(trap, fcntl.LOCK_EX)
            else:
                process.signal(SIGNALS[fault])
            began_at = monotonic()
            if fault in ENDING_FAULTS:
                self.send(meanwhile)
                code = -signal.SIGKILL if fault is Fault.KILL else 0
                assert process.wait() == code, process.log()
            else:
                self._keep_silent(fault, process, meanwhile)
            attempts = checker.read_attempts(self._system.folder, {})
            own = [each for each in attempts if each.pid == process.pid]
            hit = [each for each in own if not each.has_result or each.ended_at > began_at]
            assert hit, "The process was in no attempt."
            injection = Injection(fault, step, process.pid, len(hit), began_at, monotonic())
            self._injections.append(injection)
            if fault is Fault.FREEZE:
                process.signal(signal.SIGCONT)

    def check(self) -> Outcome:
        kills = {each.pid: each.began_at for each in self._injections if each.fault is Fault.KILL}
        attempts = checker.read_attempts(self._system.folder, kills)
        pairs = self._system.query(SELECT_COMMITS)
        commit_times = {pair_id: time for pair_id, time, _ in pairs}
        harm = defaultdict(list)
        for kind, key_or_number in checker.find_disorder(attempts, commit_times):
            harm[kind].append(key_or_number)
        for each in self._injections:
            if each.fault not in ENDING_FAULTS:
                harm[Harm.TAKEN] += checker.find_taken(
                    attempts, each.pid, each.began_at, each.ended_at
                )
        harm[Harm.DEAD_LETTER] = self._system.query("SELECT id FROM dead_letters")
        harm[Harm.EXIT] = self._exits
        first_ids = range(0, len(pairs), BURST_SIZE)
        return Outcome(
            plan=self._plan,
            attempts=attempts,
            injections=self._injections,
            lane_count=len({thread for *_, thread in pairs if thread.startswith("lane")}),
            overtaking_count=sum(commit_times[x + 1] < commit_times[x] for x in first_ids),
            harm={kind: found for kind, found in harm.items() if found},
        )

    @contextmanager
    def _trapped(
        self, step: type[Step], commands: Sequence[SentCommand]
    ) -> Iterator[tuple[Process, IO[str]]]:
        """Send commands, and hold one of their attempts. Yield its process, and the trap's file."""
        folder = self._system.folder
        with (folder / f"trap-{step.__name__}").open("w") as trap:
            self.send(commands)
            wait_for(lambda: any(folder.glob("held-*")), "an attempt in the trap", every=0.02)
            (held,) = folder.glob("held-*")
            (process,) = (x for x in self._group.processes if held.name == f"held-{x.pid}")
            yield process, trap
            held.unlink()

    def _keep_silent(self, fault: Fault, process: Process, commands: Sequence[SentCommand]) -> None:
        """Spread commands over the time of a fault. Prove that the process has not reported."""
        seconds = self._plan.freeze_seconds if fault is Fault.FREEZE else self._plan.gil_seconds
        bursts = list(batched(commands, BURST_SIZE, strict=True))
        end = monotonic() + seconds
        for index, burst in enumerate(bursts):
            self.send(burst)
            hold((end - monotonic()) / (len(bursts) - index))
        # A thread of its own reports every two seconds, unless it cannot get the GIL.
        is_silent = f"pid = {process.pid} AND seen_at < now() - interval '{seconds - 2} seconds'"
        assert self._system.count("processes", is_silent), "The process has reported."
        assert process.code is None, process.log()
