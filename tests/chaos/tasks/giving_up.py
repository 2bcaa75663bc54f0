"""Gives tasks up in every way, under faults, and counts how often each aggregate is told."""

import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.chaos.order_runs import (
    ProcessGroup,
    crashed,
    mutant_options,
    system_on_private_database,
    wait_while_running,
)
from tests.sample import with_steered_tasks
from tests.sample.with_steered_tasks import GIVEN_UP, HOLD_FILE
from tests.support.errands import Errands
from tests.support.system import ROOT
from tests.support.waiting import wait_for
from tools.postgresql import PostgreSQLCluster

CRASHING_TASKS = 3
TASK_SETTINGS = {"CALL_RETRY_FOR": "0.5", "RETRY_DELAYS": "0.2", "MAX_ATTEMPTS": "3"}


@dataclass(frozen=True)
class Outcome:
    """What a run has done and found.

    Attributes:
        given_up: The number of tasks that were given up, by the cause.
        repeated_calls: How often a method under `@on_give_up` was called again after a fault.
        failed_replays: The number of dead letters that were replayed and have failed again.
        never_told: The ids of the aggregates that have got no follow-up.
        told_twice: The ids of those that have got several.
    """

    given_up: dict[str, int]
    repeated_calls: int
    failed_replays: int
    never_told: list[object]
    told_twice: list[object]


def run(
    count: int, amqp_url: str, say: Callable[[str], None], mutant: str | None = None
) -> Outcome:
    """Give up `count` tasks at the end of `retry_for`, as many by a `DomainError`, and a few more.

    Raises:
        AssertionError: A fault has not happened, or the component has not settled.
    """
    with system_on_private_database(amqp_url) as (system, database):
        scene = _Scene(Errands(system, with_steered_tasks), database, mutant)
        say("giving up after retry_for, and killing the task processes")
        scene.kill_while_giving_up(["fail"] * count)
        say("giving up after a DomainError, and crashing the database")
        scene.crash_database_while_giving_up(["reject"] * count)
        say("giving up tasks that kill their process")
        scene.let_tasks_kill_processes()
        say("replaying dead letters that fail again")
        failed_replays = scene.replay_and_fail_again()

        errands = system.query("SELECT id, result, version FROM errands")
        kinds = system.query("SELECT kind, count(*) FROM dead_letters GROUP BY kind")
        calls = sum(len(scene.errands.notes("give-up", row[0])) for row in errands)
    given_up = {str(kind): int(str(number)) for kind, number in kinds}
    assert given_up == {"failed": count, "rejected": count, "crash": CRASHING_TASKS}, given_up
    return Outcome(
        given_up=given_up,
        repeated_calls=calls - len(errands),
        failed_replays=failed_replays,
        never_told=[key for key, result, _ in errands if result != GIVEN_UP],
        told_twice=[key for key, _, version in errands if version not in (1, 2)],
    )


class _Scene:
    """Leases are ended by hand once their processes are proven dead, which saves minutes."""

    def __init__(self, errands: Errands, database: PostgreSQLCluster, mutant: str | None) -> None:
        self.errands = errands
        self._system = errands.system
        self._database = database
        self._options = errands.settings | TASK_SETTINGS | mutant_options(mutant)
        self._processes = ProcessGroup(self._system, "tasks", 2, self._options, [ROOT])

    def kill_while_giving_up(self, scripts: list[str]) -> None:
        with self._holding_methods(scripts):
            self._processes.kill()
        self.errands.end_leases()
        self._processes.replace_ended()
        self._settle()

    def crash_database_while_giving_up(self, scripts: list[str]) -> None:
        with self._holding_methods(scripts) as hold_file, crashed(self._database):
            hold_file.unlink()
        self._settle()

    def let_tasks_kill_processes(self) -> None:
        self._system.stop("tasks")
        self.errands.request(*["kill"] * CRASHING_TASKS)
        for _ in range(3 * CRASHING_TASKS + 1):
            process = self._system.start("tasks", **self._options)
            wait_for(lambda p=process: p.code or not self._system.count("retries"), "a crash")
            if process.code is None:
                self._processes.processes = [process]
                return
            assert process.code == -signal.SIGKILL, process.log()
            self.errands.end_leases()
        raise AssertionError("The tasks keep killing their processes.")

    def replay_and_fail_again(self) -> int:
        self._system.execute("DELETE FROM inbox WHERE status = 'applied'")  # as the retention does
        letters = self._system.query("SELECT id FROM dead_letters WHERE kind <> 'crash'")
        for (letter_id,) in letters:
            self.errands.call("dead", "replay", str(letter_id))
        self._settle()
        newest_id = max(letter_id for (letter_id,) in letters)
        failed_again = self._system.count("dead_letters", f"id > {newest_id} AND kind <> 'crash'")
        assert failed_again == len(letters)
        return failed_again

    @contextmanager
    def _holding_methods(self, scripts: list[str]) -> Iterator[Path]:
        """Request errands, and enter the block while a method under `@on_give_up` is running."""
        hold_file = self._system.folder / HOLD_FILE
        hold_file.touch()
        called_before = self._noted_calls()
        self.errands.request(*scripts)
        self._wait_for(lambda: self._noted_calls() > called_before, "a held method")
        yield hold_file
        hold_file.unlink(missing_ok=True)

    def _noted_calls(self) -> set[Path]:
        # A kill must not come between the creation of a file and its first line.
        return {file for file in self._system.folder.glob("give-up-*") if file.stat().st_size}

    def _settle(self) -> None:
        self._wait_for(lambda: not self._system.count("retries"), "all tasks and results")

    def _wait_for(self, condition: Callable[[], object], description: str) -> None:
        wait_while_running(self._processes.processes, condition, description)
