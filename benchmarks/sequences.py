"""`python -m benchmarks.sequences [ROUNDS]`: how fast `world.explore` searches the example shop."""

import os
import sys
from contextlib import closing
from importlib import import_module
from pathlib import Path
from time import monotonic

from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.facade import Facade

SHOP = Path(__file__).parents[1] / "examples" / "shop"


def main(rounds: int = 3) -> None:
    sys.path[:0] = [str(SHOP), str(SHOP / "tests")]
    os.environ["AGGREGATES"] = "shop.component"
    races = import_module("test_races")
    for _ in range(rounds):
        with closing(MemoryBackend()) as backend:
            world = World(Facade(None, backend))
            races.place(world)
            started_at = monotonic()
            sequence_count = races.explore_second_charge(world)
            seconds = monotonic() - started_at
        print(f"{sequence_count} sequences, {sequence_count / seconds:.0f} a second.", flush=True)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
