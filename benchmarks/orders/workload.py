"""The orders that every system gets. The peers import this, so it needs only Python."""

import sys
from collections.abc import Iterator
from random import Random
from time import monotonic, sleep
from typing import NamedTuple
from uuid import UUID

DEADLINE_SECONDS = 3
CHARGE_SECONDS = 0.02
CHARGES_AT_ONCE = 64
UNPAID_EVERY = 10

CREATE_TABLE = """
    CREATE TABLE orders (
        id uuid PRIMARY KEY,
        has_card boolean NOT NULL,
        state text NOT NULL,
        version integer NOT NULL
    )
"""


class Order(NamedTuple):
    """An order with a card is charged and paid. One without a card expires."""

    id: str
    has_card: bool


def orders(count: int) -> list[Order]:
    chance = Random(1)
    ids = (str(UUID(int=chance.getrandbits(128), version=4)) for _ in range(count))
    return [Order(id_, number % UNPAID_EVERY != 0) for number, id_ in enumerate(ids, start=1)]


def orders_to_send() -> Iterator[Order]:
    """Yield the orders of a sender whose arguments are `COUNT PAUSE`, each when it is due.

    PAUSE is a mean, in seconds. Print each id and its time, by the clock that all processes share.
    """
    count = int(sys.argv[1])
    pause_seconds = float(sys.argv[2])
    chance = Random(2)
    due_at = monotonic()
    for order in orders(count):
        # With even pauses, each order would come together with the deadline of an earlier one.
        due_at += pause_seconds * chance.uniform(0.5, 1.5)
        sleep(max(0.0, due_at - monotonic()))
        print(order.id, monotonic())
        yield order
