"""`world.explore` is complete: real processes produce no sequence that it has not tried."""

import json
import signal
from collections import Counter, defaultdict
from contextlib import closing
from datetime import datetime
from itertools import cycle
from random import Random

import pytest

from domain.messages import CommandAccepted
from persistence.engine.database import Database
from persistence.inbox.encoding import Subject
from persistence.inbox.history import HistoryReader
from persistence.inbox.reader import HistoryRow
from tests.chaos.order_runs import TIMEOUT_SECONDS, ProcessGroup
from tests.sample import with_refunds
from tests.sample.with_refunds import (
    ANSWERS,
    ORDER,
    Cancel,
    Charge,
    Decline,
    Pay,
    Place,
    RecordRefund,
    Refund,
)
from tests.support.foreign import SentCommand
from tests.support.samples import command
from tests.support.system import ROOT, System
from tests.support.waiting import hold, wait_for
from worker.testing import GIVE_UP, World
from worker.testing.backends import MemoryBackend
from worker.testing.facade import Facade

TICK_SECONDS = 0.05
TICKS_PER_ROUND = 25
ORDERS_PER_ROUND = 60
HOUR_SECONDS = 3600
# However often a kill meets the same command, it must not become a dead letter.
SETTINGS = {"AGGREGATES": with_refunds.__name__, "RETRY_DELAYS": "0.2", "MAX_ATTEMPTS": "100"}

# For each role, the table and the condition of the rows that show a process in the middle of work.
WORK = {
    "consume": (
        "pg_locks JOIN pg_database ON pg_database.oid = database",
        "datname = current_database() AND relation = 'orders'::regclass AND mode LIKE 'Row%'",
    ),
    "tasks": ("retries", "task_lease IS NOT NULL AND task_due_at > now()"),
}
END_LEASES = "UPDATE retries SET task_due_at = now() WHERE task_lease IS NOT NULL"
IS_DISTANT = "task_type IS NULL AND due_at > now() + interval '30 minutes'"

# The plan has many orders for each of these, whatever the speed of the machine.
RACES = {
    "a message overtakes a follow-up": "Place, Cancel, Reserve unchanged",
    "a payment is in time": "Pay, Ship, Expire unchanged",
    "a payment comes after the deadline": "Expire, Pay, RecordRefund",
    "a payment comes after the cancellation": "Cancel, Reserve unchanged, Pay, RecordRefund",
    "a cancellation is too late": "Cancel rejected",
    "a decline comes after the deadline": "Expire, Decline unchanged",
    "a charge is given up": "Abandon, ",
}


@pytest.mark.parametrize("round_count", [4, pytest.param(8, marks=pytest.mark.long)])
def test_explore_has_tried_the_sequence_of_each_real_order(
    system: System, monkeypatch: pytest.MonkeyPatch, round_count: int
) -> None:
    monkeypatch.setenv("AGGREGATES", with_refunds.__name__)
    tried = explore_sequences()
    order_ids = range(round_count * ORDERS_PER_ROUND)

    with Database(system.database_url) as database:
        with_refunds.make_table(database.engine)
        kills = Run(system).play(Random(1), order_ids, round_count * TICKS_PER_ROUND)
        history = HistoryReader(database, system.name)
        real = {order_id: read_sequence(history, order_id) for order_id in order_ids}
    distinct = set(real.values())
    print(f"explore: {len(tried)} sequences, {len(set(tried))} distinct")
    print(f"real: {len(distinct)} distinct; kills during work: {dict(kills)}")

    # The roles take turns, and each must be met at work in half of its rounds.
    assert min(kills[role] for role in WORK) >= round_count // 4
    # The plan forces 3 answers, with 2 deadlines and 2 cancellations. The delays add further ones.
    assert len(distinct) >= 3 * 2 * 2
    for race, steps in RACES.items():
        assert any(steps in sequence for sequence in distinct), race
    untried = {sequence: order_id for order_id, sequence in real.items() if sequence not in tried}
    assert not untried, untried


def explore_sequences() -> list[str]:
    sequences = []

    def collect() -> None:
        outcomes = {
            event.command_id: "unchanged" if isinstance(event, CommandAccepted) else "applied"
            for event in world.outcomes
        }
        steps = [
            describe(type(each).__name__, outcomes.get(each.command_id, "rejected"))
            for each in world.commands
        ]
        sequences.append(", ".join(steps))

    with closing(MemoryBackend()) as backend:
        world = World(Facade(ORDER, backend))
        world.handle(Place(order_id=7))
        world.explore(
            collect,
            commands=[Cancel(order_id=7)],
            results={
                Charge: lambda task: [Pay(order_id=7), Decline(order_id=7), GIVE_UP],
                Refund: lambda task: [RecordRefund(order_id=7)],
            },
        )
    return sequences


def read_sequence(history: HistoryReader, order_id: int) -> str:
    rows = history.ended_commands(Subject(ORDER.name, str(order_id)), limit=100)
    steps = []
    for row in sorted(rows, key=time_of_outcome):
        owner, name = str(row.type).split(".")
        if owner == ORDER.name:  # Tasks are no commands of `world`.
            is_unchanged = row.state == "applied" and not row.events
            steps.append(describe(name, "unchanged" if is_unchanged else row.state))
    return ", ".join(steps)


def time_of_outcome(row: HistoryRow) -> datetime:
    """Return when the outcome was created. A row's own time is that of its whole batch."""
    assert row.outcome
    return datetime.fromisoformat(json.loads(row.outcome.body)["timestamp"])


def describe(name: str, outcome: str) -> str:
    return name if outcome == "applied" else f"{name} {outcome}"


def plan_commands(
    random: Random, order_ids: range, tick_count: int
) -> dict[int, list[SentCommand]]:
    """Return the commands of each tick. Those of `tick_count` wait until all else is done.

    A third of the deadlines, and of the cancellations, come at once, and a third at the very end.
    So the races do not depend on how long the random delays take.
    """
    commands = defaultdict(list)
    for order_id in order_ids:
        tick = random.randrange(tick_count)
        place = command(
            "order.Place",
            order_id=order_id,
            deadline_seconds=random.choice([0.001, random.uniform(0, 1), HOUR_SECONDS]),
            answer=random.choices(ANSWERS, weights=[3, 1, 1])[0],
            answer_seconds=random.uniform(0, 0.5),
        )
        commands[tick].append(place)
        cancel_tick = random.choice([tick, tick + random.randint(1, 15), tick_count])
        commands[min(cancel_tick, tick_count)].append(command("order.Cancel", order_id=order_id))
    return commands


class Run:
    """Sends the orders to a consumer and a task process, and kills these in turn."""

    def __init__(self, system: System) -> None:
        self._system = system
        self._sender = system.sender()
        self._sent_count = 0
        self._groups = {role: ProcessGroup(system, role, 1, SETTINGS, [ROOT]) for role in WORK}

    def play(self, random: Random, order_ids: range, tick_count: int) -> Counter[str]:
        """Take all orders to their end, and return the number of kills of each role."""
        commands = plan_commands(random, order_ids, tick_count)
        kills = Counter[str]()
        for start, role in zip(range(0, tick_count, TICKS_PER_ROUND), cycle(WORK)):
            ticks = [commands[tick] for tick in range(start, start + TICKS_PER_ROUND)]
            kills[role] += self._play_round(ticks, role, random.randrange(TICKS_PER_ROUND // 2))
        # Do what the passing of an hour does.
        self._system.execute(f"UPDATE retries SET due_at = now() WHERE {IS_DISTANT}")
        self._send(commands[tick_count])
        wait_for(self._is_settled, "the orders", TIMEOUT_SECONDS)
        return kills

    def _play_round(self, ticks: list[list[SentCommand]], role: str, kill_tick: int) -> bool:
        """Kill a process when it is first at work from `kill_tick` on. Return whether it was."""
        is_killed = False

        def kill_once() -> bool:
            nonlocal is_killed
            is_killed = is_killed or self._kill_if_working(role)
            return is_killed

        for tick, commands in enumerate(ticks):
            self._send(commands)
            if tick >= kill_tick:
                kill_once()
            hold(TICK_SECONDS)
        # On a slow machine, the work may begin only after the last tick.
        wait_for(lambda: kill_once() or self._is_settled(), "work", TIMEOUT_SECONDS, every=0.02)
        wait_for(self._is_settled, "the orders", TIMEOUT_SECONDS)
        return is_killed

    def _send(self, commands: list[SentCommand]) -> None:
        self._sender.send_at_once(commands)
        self._sent_count += len(commands)

    def _is_settled(self) -> bool:
        arrived_count = self._system.count("inbox", "type IN ('order.Place', 'order.Cancel')")
        waiting_count = self._system.count("retries", f"NOT ({IS_DISTANT})")
        return arrived_count == self._sent_count and not waiting_count

    def _kill_if_working(self, role: str) -> bool:
        group = self._groups[role]
        group.signal(signal.SIGSTOP)
        if not self._system.count(*WORK[role]):
            group.signal(signal.SIGCONT)
            return False
        group.kill()
        if role == "tasks":  # Their leases would last a minute.
            self._system.execute(END_LEASES)
        group.replace_ended()
        return True
