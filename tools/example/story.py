"""Places one order of each fate, checks how each ends, and shows it."""

import json
from dataclasses import dataclass
from decimal import Decimal

from rich.console import Console

from tools.demo.client import Client
from tools.demo.story import NotAsPromised
from tools.example.orders import LINES, place_order
from tools.example.stage import Stage
from tools.packages import Say

SECONDS_TO_PAY = 6  # less than the provider takes for the card `slow`
TOTAL = Decimal("21.00")  # of the first two lines


@dataclass(frozen=True)
class Fate:
    """An order, and what must become of it."""

    order_id: int
    card: str
    colour: str
    explanation: str
    events: tuple[str, ...]
    charged: Decimal = Decimal(0)
    refunded: Decimal = Decimal(0)


_REFUND_EVENTS = ("Placed", "Expired", "RefundRequested", "Refunded")
FATES = (
    Fate(
        1001,
        "ok",
        "green",
        "The card is charged, and shipping announces the parcel.",
        ("Placed", "Paid", "Shipped"),
        charged=TOTAL,
    ),
    Fate(1002, "declined", "red", "The provider declines the card.", ("Placed", "Declined")),
    Fate(
        1003,
        "unreachable",
        "yellow",
        "The provider is down until the deadline has passed.",
        ("Placed", "Expired"),
    ),
    Fate(
        1004,
        "slow",
        "blue",
        "The payment comes after the deadline.",
        _REFUND_EVENTS,
        charged=TOTAL,
        refunded=TOTAL,
    ),
    Fate(
        1005,
        "lost",
        "blue",
        "Each answer is lost. The nightly task finds the charge.",
        _REFUND_EVENTS,
        charged=TOTAL,
        refunded=TOTAL,
    ),
)
_FOUND_AT_NIGHT = FATES[-1]


class Story:
    """Runs the orders of `FATES` on a stage."""

    def __init__(self, stage: Stage) -> None:
        self._stage = stage
        self._subscriber = Client(stage.broker.url, "shop.commands", "shop.events")
        self._events: dict[int, list[str]] = {fate.order_id: [] for fate in FATES}

    def play(self, say: Say) -> None:
        """Place the orders, and wait for their ends. Raise `NotAsPromised` for a wrong one."""
        say(f"Placing {len(FATES)} orders, each with {SECONDS_TO_PAY} seconds to pay")
        for fate in FATES:
            place_order(self._stage.broker.url, fate.order_id, fate.card, LINES[:2])
        self._stage.wait_until(
            lambda: all(self._has_ended(fate) for fate in FATES if fate is not _FOUND_AT_NIGHT),
            "the orders to end",
        )
        say("Running the nightly reconciliation now")
        self._stage.shop.run(
            "waiting", "now", "--all", "--include-planned", "--type=RunSchedule", "--yes"
        )
        self._stage.wait_until(lambda: self._has_ended(_FOUND_AT_NIGHT), "the reconciliation")
        self._check_money()
        self._check_dead_letters()

    def show(self, console: Console) -> None:
        """Print the events that each order has published, and the money that `play` has checked."""
        console.print(f"\n[bold]Orders of 2 teas and 1 mug, for {TOTAL} each[/]")
        for fate in FATES:
            events = self._events[fate.order_id]
            heading = f"[bold {fate.colour}]{fate.order_id}  {events[-1].lower():<9}[/]"
            console.print(f"\n{heading} {fate.explanation}")
            console.print(f"      [dim]events[/]    {' → '.join(events)}")
            money = f"charged {fate.charged:.2f}, refunded {fate.refunded:.2f}"
            console.print(f"      [dim]provider[/]  {money}")

    def _has_ended(self, fate: Fate) -> bool:
        for event in self._subscriber.new_events():
            if not event.type.startswith("order."):
                raise NotAsPromised(f"The shop published {event.type}: {event.body}")
            self._events[event.body["order_id"]].append(event.type.removeprefix("order."))
        events = tuple(self._events[fate.order_id])
        if events != fate.events[: len(events)]:
            raise NotAsPromised(f"Order {fate.order_id} published {events}, not {fate.events}.")
        return events == fate.events

    def _check_money(self) -> None:
        all_charges = self._stage.charges()
        for fate in FATES:
            charges = [charge for charge in all_charges if charge["order"] == fate.order_id]
            charged = sum(Decimal(charge["amount"]) for charge in charges)
            refunded = sum(Decimal(charge["amount"]) for charge in charges if charge["is_refunded"])
            if (charged, refunded) != (fate.charged, fate.refunded):
                raise NotAsPromised(f"Order {fate.order_id} has wrong charges: {charges}")

    def _check_dead_letters(self) -> None:
        for project in self._stage.projects:
            dead_letters = json.loads(project.run("dead", "list", "--json"))
            if dead_letters:
                raise NotAsPromised(f"{project.name} has dead letters: {dead_letters}")
