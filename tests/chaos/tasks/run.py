"""Sends orders in waves, injects one fault into each wave, and checks the charges."""

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from uuid import uuid4

from tests.chaos.order_runs import split_into_waves, system_on_private_database
from tests.chaos.tasks.checker import Harm, check, read_records
from tests.chaos.tasks.provider import Behaviour, running_provider
from tests.chaos.tasks.scene import DROPPED_RESULT_LOG, Fault, Injection, Scene
from tests.support.foreign import SentCommand
from tests.support.system import ROOT, System


@dataclass(frozen=True)
class Plan:
    """The size of a run.

    Attributes:
        orders: The number of orders.
        faults: The fault of each wave. One that hits a task process lasts as long as a lease.
    """

    orders: int = 5_000
    faults: Sequence[Fault] = tuple(Fault) * 2


@dataclass(frozen=True)
class Outcome:
    """The faults of a run, and its result.

    Attributes:
        orders: The number of orders.
        injections: The faults of the processes and of the database.
        behaviours: The number of requests that the provider has treated in each way.
        repeated_keys: The number of requests that got the earlier charge of their key.
        charges: The number of charges.
        dropped_results: The number of attempts that succeeded after their task had ended.
        harm: For each harm that was found, the ids of the orders, messages or rows.
    """

    orders: int
    injections: list[Injection]
    behaviours: Counter[Behaviour]
    repeated_keys: int
    charges: int
    dropped_results: int
    harm: dict[Harm, list[object]]


def run(
    plan: Plan,
    amqp_url: str,
    say: Callable[[str], None],
    mutant: str | None = None,
    beside: Path = ROOT,
) -> Outcome:
    """Run the orders and the faults on a private PostgreSQL, with a private provider.

    Args:
        plan: The size of the run.
        amqp_url: The broker. No fault touches it, so it may serve others.
        say: Receives a line of progress for each step.
        mutant: The name of a mutant of `tests.chaos.mutants`, to run as the task processes.
        beside: The folder of another release. Every second task process that starts runs it, and
            after each kill, the consumers change their release.

    Raises:
        AssertionError: A fault has not happened, a process has ended by itself, or the component
            has not settled.
    """
    with running_provider() as provider, system_on_private_database(amqp_url) as (system, database):
        scene = Scene(system, database, provider, mutant, beside)
        subscriber, sender = system.subscriber(), system.sender()
        injections = []
        order_ids = range(0)
        wave_sizes = split_into_waves(plan.orders, len(plan.faults))
        for size, fault in zip(wave_sizes, plan.faults, strict=True):
            order_ids = range(order_ids.stop, order_ids.stop + size)
            say(f"{fault.value} ({order_ids.stop} orders so far)")
            provider.withhold_answers(order_ids[size // 3 :])
            sender.send_at_once(map(_place_command, order_ids))
            injections.append(scene.inject(fault))
            scene.wait_until_placed(order_ids)
        say("settling")
        scene.settle()
        records = read_records(system, provider.charges, subscriber.all())
        dropped_results = _count_dropped_results(system)

    for behaviour in Behaviour:
        assert provider.behaviours[behaviour], f"The provider has never {behaviour.value}."
    assert dropped_results, "No attempt has succeeded after the end of its task."
    return Outcome(
        orders=plan.orders,
        injections=injections,
        behaviours=provider.behaviours,
        repeated_keys=provider.repeated_keys,
        charges=len(records.charges),
        dropped_results=dropped_results,
        harm=check(range(plan.orders), records),
    )


def _place_command(order_id: int) -> SentCommand:
    return SentCommand("order.Place", {"command_id": str(uuid4()), "order_id": order_id})


def _count_dropped_results(system: System) -> int:
    logs = system.folder.glob("*-tasks.log")
    return sum(log.read_text().count(DROPPED_RESULT_LOG) for log in logs)
