"""`python -m benchmarks.sequences [ROUNDS [SAMPLE]]`: how fast `world.explore` takes its steps.

Each round searches the example shop in full, and samples a subscription of 36 periods, unless
SAMPLE is 0. The mean of all steps includes the checks, and the resets between sequences. The means
of single periods do not.
"""

import os
import sys
from collections import defaultdict
from collections.abc import Callable
from contextlib import closing
from importlib import import_module
from itertools import pairwise
from multiprocessing import get_context
from pathlib import Path
from statistics import mean
from time import monotonic, process_time
from typing import Any, NamedTuple

from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.facade import Facade

SHOP = Path(__file__).parents[1] / "examples" / "shop"


class Step(NamedTuple):
    """What a `TimedWorld` notes at the start of a step."""

    cpu_seconds: float
    command_count: int
    begins_period: bool


def _timed(method: Callable[..., None]) -> Callable[..., None]:
    def take(world: TimedWorld, *arguments: Any, **options: Any) -> None:
        begins_period = any(type(each).__name__ in ("EndTrial", "Renew") for each in arguments)
        world.steps.append(Step(process_time(), len(world.commands), begins_period))
        method(world, *arguments, **options)

    return take


class TimedWorld(World):
    def __init__(self, backend: MemoryBackend) -> None:
        super().__init__(Facade(None, backend))
        self.steps: list[Step] = []

    handle = _timed(World.handle)
    deliver = _timed(World.deliver)
    complete_task = _timed(World.complete_task)
    give_up = _timed(World.give_up)
    move_clock = _timed(World.move_clock)


def search_shop() -> None:
    sys.path[:0] = [str(SHOP), str(SHOP / "tests")]
    os.environ["AGGREGATES"] = "shop.component"
    races = import_module("test_races")
    _measure("Full search", races.place, races.explore_second_charge)


def sample_subscription(sample: int) -> None:
    os.environ["AGGREGATES"] = "benchmarks.subscription.component"
    component = import_module("benchmarks.subscription.component")
    races = import_module("benchmarks.subscription.races")
    steps = _measure("Sample", races.start, lambda world: races.explore(world, sample=sample))
    seconds_by_period = _seconds_by_period(steps)
    for period in (1, component.LAST_PERIOD):
        seconds = seconds_by_period[period]
        text = _describe(len(seconds), mean(seconds)) if seconds else "not reached"
        print(f"  Period {period}: {text}.", flush=True)


def _measure(
    title: str, start: Callable[[World], None], explore: Callable[[World], int]
) -> list[Step]:
    with closing(MemoryBackend()) as backend:
        world = TimedWorld(backend)
        start(world)
        world.steps.clear()
        started_at, cpu_started_at = monotonic(), process_time()
        sequence_count = explore(world)
        seconds, cpu_seconds = monotonic() - started_at, process_time() - cpu_started_at
    sequences = f"{sequence_count} sequences, {sequence_count / seconds:.1f} a second"
    steps = _describe(len(world.steps), cpu_seconds / len(world.steps))
    print(f"{title}: {sequences}; {steps}.", flush=True)
    return world.steps


def _seconds_by_period(steps: list[Step]) -> defaultdict[int, list[float]]:
    """Time each step up to the start of the next one, which includes the choice of that."""
    seconds = defaultdict(list)
    period = 0
    for step, following in pairwise(steps):
        ends_sequence = following.command_count < step.command_count
        if ends_sequence:
            period = 0
        else:
            period += step.begins_period
            seconds[period].append(following.cpu_seconds - step.cpu_seconds)
    return seconds


def _describe(step_count: int, mean_seconds: float) -> str:
    return f"{step_count} steps, {mean_seconds * 1000:.2f} ms of CPU each"


def main(rounds: int = 3, sample: int = 200) -> None:
    # Each component has a process of its own, so that it does not get the tables of the other.
    context = get_context("spawn")
    with context.Pool(1) as shop, context.Pool(1) as subscription:
        for _ in range(rounds):
            shop.apply(search_shop)
            if sample:
                subscription.apply(sample_subscription, (sample,))


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
