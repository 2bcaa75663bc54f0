"""`world.explore` finds mistakes of ordering that the happy paths miss, and prints a repro.

Each mistake is planted in a copy of the source. This file then runs as a program on that copy,
because the tables of examples/shop must not get into the metadata of other tests.
"""

import json
import shutil
import sys
from collections.abc import Iterator
from datetime import timedelta
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from tests.support.planting import describe, new_world, plant, run_program, run_steps, steps_of
from tools.workers import ROOT
from worker.testing import World

pytestmark = pytest.mark.slow

HOUR = timedelta(hours=1)
SOURCE_ID, TARGET_ID = 1, 2


class Mistake(NamedTuple):
    """A replacement in the source, and the failure that a search must report for it."""

    search: str
    correct: str
    wrong: str
    step_count: int
    error: str


MISTAKES = {
    "a late payment is not refunded": Mistake(
        "explore_repeated_report",
        "order.request_refund(command.charge_id)).then(refund)",
        "order.request_refund(command.charge_id))",
        4,
        "Each charge pays the order, is returned",
    ),
    "the deadline ignores the state": Mistake(
        "explore_repeated_report",
        "return self.unchanged()  # Nothing cancels a deadline, so most end here.",
        "pass",
        4,
        "An order is paid, declined or expired only once.",
    ),
    "a late decline is rejected": Mistake(
        "explore_second_charge",
        "return self.unchanged()  # The deadline was quicker than the provider.",
        "raise OrderNotPaid('The order is not open.')",
        3,
        "The order is not open.",
    ),
    "a charge that is being refunded is not remembered": Mistake(
        "explore_repeated_report",
        "self.dto.charge_ids += (charge_id,)\n        return self.RefundRequested",
        "return self.RefundRequested",
        9,
        "No charge is returned twice.",
    ),
    "a refund that overtakes the parcel ends a paid order": Mistake(
        "explore_parcel",
        "in (OrderState.EXPIRED, OrderState.DECLINED):",
        "in (OrderState.EXPIRED, OrderState.DECLINED, OrderState.PAID):",
        4,
        "The order 1001 is refunded, not paid.",
    ),
    "a refund hides that an earlier one has failed": Mistake(
        "explore_second_charge",
        "if is_only_charge or self.dto.state in",
        "if self.dto.state is OrderState.REFUND_FAILED or self.dto.state in",
        9,
        "An order is refunded if, and only if, all its money was returned.",
    ),
    "a target that has closed meanwhile is credited": Mistake(
        "explore_closing",
        "command.cents if target.dto.is_closed else 0",
        "0",
        6,
        "A closed account has no money.",
    ),
    "the source closes before its money comes back": Mistake(
        "explore_closing",
        "if account.has_transfer:",
        "if account.dto.held_cents:",
        6,
        "A closed account has no money.",
    ),
    "a transfer is cancelled while its credit is on the way": Mistake(
        "explore_cancelling",
        'raise Refused("No transfer waits for its release.")',
        "source.dto.held_cents = source.dto.sent_cents",
        6,
        "No money is made or lost.",
    ),
    "a second transfer overwrites one that waits": Mistake(
        "explore_cancelling",
        "if source.has_transfer or source.dto.cents",
        "if source.dto.cents",
        5,
        "No money is made or lost.",
    ),
}
QUICK_MISTAKES = (
    "a late payment is not refunded",
    "a late decline is rejected",
    "a transfer is cancelled while its credit is on the way",
)


class Shop:
    """The searches that examples/shop has in its own tests."""

    component = "shop.component"
    original = ROOT / "examples/shop"
    planted_file = "shop/domain/order.py"
    searches = ("explore_second_charge", "explore_repeated_report", "explore_parcel")

    def __init__(self) -> None:
        self._races = import_module("test_races")
        self.domain = import_module("shop.domain.order")
        self.names = vars(self.domain) | vars(self._races)
        self.check = self._races.check_order

    def start(self, world: World, search: str) -> None:
        (self._races.place_and_pay if search == "explore_parcel" else self._races.place)(world)

    def explore(self, world: World, search: str) -> int:
        return getattr(self._races, search)(world)

    def happy_paths(self) -> Iterator[World]:
        order_id = self._races.ORDER_ID
        shipped, declined, expired = new_world(), new_world(), new_world()
        self._races.place_and_pay(shipped)
        shipped.deliver(self._races.Dispatched(order_id=order_id))
        self._races.place(declined)
        declined.complete_task(declined.tasks[0], self.domain.Decline(order_id=order_id))
        declined.advance()
        self._races.place(expired)
        expired.advance(HOUR)
        for world, state in ((shipped, "shipped"), (declined, "declined"), (expired, "expired")):
            assert world.view(order_id).state.value == state
            yield world


class Bank:
    """The searches for a transfer of 30 cents from an account that has 100."""

    component = "bank"
    original = ROOT / "tests/sample/bank.py"
    planted_file = "bank.py"
    searches = ("explore_closing", "explore_cancelling")

    def __init__(self) -> None:
        self.domain = import_module("bank")
        self.names = vars(self.domain)

    def start(self, world: World, search: str = "") -> None:
        world.handle(self.domain.Open(account_id=SOURCE_ID, cents=100))
        world.handle(self.domain.Open(account_id=TARGET_ID, cents=0))
        world.handle(self._transfer(30))

    def explore(self, world: World, search: str) -> int:
        commands = {
            "explore_closing": [self.domain.Close(account_id=id) for id in (SOURCE_ID, TARGET_ID)],
            "explore_cancelling": [self.domain.Cancel(account_id=SOURCE_ID), self._transfer(5)],
        }
        return world.explore(partial(self.check, world), commands=commands[search])

    def check(self, world: World) -> None:
        accounts = [world.view(SOURCE_ID), world.view(TARGET_ID)]
        for account in accounts:
            assert not (account.is_closed and account.cents), "A closed account has no money."
            assert account.held_cents == account.sent_cents == 0, "Each transfer ends."
        total = sum(account.cents + account.paid_out_cents for account in accounts)
        assert total == 100, "No money is made or lost."

    def happy_paths(self) -> Iterator[World]:
        credited, cancelled = new_world(), new_world()
        self.start(credited)
        self.start(cancelled)
        cancelled.handle(self.domain.Cancel(account_id=SOURCE_ID))
        for world, cents in ((credited, 30), (cancelled, 0)):
            world.advance(HOUR)
            assert world.view(TARGET_ID).cents == cents
            world.handle(self.domain.Close(account_id=SOURCE_ID))
            yield world

    def _transfer(self, cents: int) -> Any:
        return self.domain.Transfer(account_id=SOURCE_ID, target_id=TARGET_ID, cents=cents)


PROJECT_BY_SEARCH = {search: project for project in (Shop, Bank) for search in project.searches}


def paste(project: Shop | Bank, search: str, steps: str) -> str | None:
    """Run printed steps and the check in a new world, and describe their error."""
    world = new_world()
    project.start(world, search)
    return run_steps(world, steps, project.names, project.check)


def try_project(search: str) -> dict[str, object]:
    """Run the happy paths, a search and the steps that it prints. This is the program."""
    project = PROJECT_BY_SEARCH[search]()
    for world in project.happy_paths():
        assert world.error is None
        project.check(world)
    report = {"file": project.domain.__file__}
    world = new_world()
    project.start(world, search)
    try:
        return report | {"sequence_count": project.explore(world, search)}
    except AssertionError as failure:
        steps = steps_of(failure)
        error = describe(failure.__cause__)
        assert paste(project, search, "") != error, "The check fails alike without any step."
        return report | {"steps": steps, "error": error, "pasted": paste(project, search, steps)}


def copy_project(search: str, folder: Path) -> Path:
    """Copy the source that a search tests, and return the file with its handler."""
    project = PROJECT_BY_SEARCH[search]
    if project.original.is_file():
        shutil.copy(project.original, folder)
    else:
        ignore = shutil.ignore_patterns("__pycache__")
        shutil.copytree(project.original / "shop", folder / "shop", ignore=ignore)
        shutil.copy(project.original / "tests/test_races.py", folder)
    return folder / project.planted_file


def run_on_copy(search: str, folder: Path) -> dict[str, Any]:
    project = PROJECT_BY_SEARCH[search]
    report = run_program([__name__, search], project.component, folder)
    assert Path(report.pop("file")) == folder / project.planted_file
    return report


# The tests of examples/shop run its searches, too.
@pytest.mark.parametrize(
    "search",
    [*Bank.searches, *(pytest.param(search, marks=pytest.mark.long) for search in Shop.searches)],
)
def test_the_code_without_a_mistake_passes(search: str, tmp_path: Path) -> None:
    copy_project(search, tmp_path)

    report = run_on_copy(search, tmp_path)

    assert "error" not in report, report
    assert report["sequence_count"] > 10


@pytest.mark.parametrize(
    "mistake",
    [
        pytest.param(mistake, id=name, marks=[] if name in QUICK_MISTAKES else [pytest.mark.long])
        for name, mistake in MISTAKES.items()
    ],
)
def test_a_mistake_that_the_happy_paths_miss_is_found_and_its_steps_fail_alike(
    mistake: Mistake, tmp_path: Path
) -> None:
    plant(copy_project(mistake.search, tmp_path), mistake.correct, mistake.wrong)

    report = run_on_copy(mistake.search, tmp_path)

    assert mistake.error in report.get("error", ""), report
    assert report["pasted"] == report["error"]
    steps = [line for line in report["steps"].splitlines() if line.startswith("world.")]
    assert len(steps) == mistake.step_count, report["steps"]


if __name__ == "__main__":
    print(json.dumps(try_project(sys.argv[1])))
