"""`python -m benchmarks.sequences [ROUNDS]`: how fast `world.explore` searches the example shop."""

import os
import sys
from contextlib import closing
from decimal import Decimal
from importlib import import_module
from pathlib import Path
from time import monotonic
from types import ModuleType

from worker.testing import GIVE_UP, World
from worker.testing.backends import MemoryBackend
from worker.testing.facade import Facade

SHOP = Path(__file__).parents[1] / "examples" / "shop"
ORDER_ID = 7


def main(rounds: int = 3) -> None:
    sys.path.insert(0, str(SHOP))
    os.environ["AGGREGATES"] = "shop.component"
    for _ in range(rounds):
        with closing(MemoryBackend()) as backend:
            world = World(Facade(None, backend))
            shop = import_module("shop.domain.order")
            line = shop.Line(sku="tea", quantity=1, unit_price=Decimal("4.50"))
            world.handle(shop.Place(order_id=ORDER_ID, lines=(line,), card="ok"))
            started_at = monotonic()
            sequence_count = search(world, shop)
            seconds = monotonic() - started_at
        print(f"{sequence_count} sequences, {sequence_count / seconds:.0f} a second.", flush=True)


def search(world: World, shop: ModuleType) -> int:
    """Try an order whose charge and refunds have any result, and which is charged once more."""

    def check() -> None:
        if "ch_2" not in world.view(ORDER_ID).charge_ids:
            raise AssertionError("The order does not know its second charge.")

    pay = shop.Pay(order_id=ORDER_ID, charge_id="ch_1")
    return world.explore(
        check,
        commands=[shop.Pay(order_id=ORDER_ID, charge_id="ch_2")],
        results={
            shop.Charge: lambda _: [pay, shop.Decline(order_id=ORDER_ID), None, GIVE_UP],
            shop.Refund: lambda task: [
                shop.RecordRefund(order_id=ORDER_ID, charge_id=task.charge_id),
                GIVE_UP,
            ],
        },
    )


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
