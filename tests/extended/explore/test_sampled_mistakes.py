"""A sample of `world.explore` finds mistakes of ordering in a subscription of 36 periods.

Each mistake is planted in a copy of benchmarks/subscription, on which this file then runs as a
program. `SAMPLE_SEED=7 pytest -s` tries other sequences, and shows which of them fails.
"""

import json
import os
import shutil
import sys
from importlib import import_module
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from tests.support.planting import describe, new_world, plant, run_program, run_steps, steps_of
from tests.support.project import ROOT
from worker.testing import World

pytestmark = pytest.mark.slow

COMPONENT = "subscription.component"
PLANTED_FILE = "subscription/component.py"
SAMPLE = 200


class Mistake(NamedTuple):
    """A replacement in the source, a part of its error, and the first period that can show it."""

    correct: str
    wrong: str
    error: str
    first_period: int = 0


MISTAKES = {
    "the end of the trial ignores a cancellation": Mistake(
        "return self.unchanged()  # cancelled in the trial",
        "pass",
        "Only subscribed periods are charged.",
    ),
    "a slow payment is booked on the next period": Mistake(
        "customer.record_payment(command.period)",
        "customer.record_payment(customer.dto.period)",
        "farewell",
    ),
    "a payment after the end is rejected": Mistake(
        "self.repository.get(command.customer_id)\n        customer.record_payment",
        "self._get_subscribed(command.customer_id)\n        customer.record_payment",
        "The subscription has ended.",
    ),
    "a delayed renewal moves the day of billing": Mistake(
        "period_ends_at += MONTH",
        "period_ends_at = self.now + MONTH",
        "The day of billing never moves.",
    ),
    "a new card that overtakes the failure of the old one is not tried": Mistake(
        "if card != self.dto.card:",
        "if False:",
        "The newest card is tried for each debt.",
    ),
    "a new card repeats a charge that is on its way": Mistake(
        "sorted(self.dto.failed.items())",
        "sorted((self.dto.failed | self.dto.pending).items())",
        "paid",
    ),
    "a change of plan before a retry raises an old invoice": Mistake(
        "[self._charge(int(period), cents) for",
        "[self._charge(int(period), self.dto.cents) for",
        "A period costs the price at its start.",
    ),
    "a change of plan in the third year loses the discount": Mistake(
        "cents - DISCOUNT_CENTS if has_discount else cents",
        "cents",
        "A period costs the price at its start.",
        first_period=26,
    ),
    "a subscription that is cancelled in its last period ends twice": Mistake(
        "return self.unchanged()  # cancelled in the last period",
        "pass",
        "There is one farewell.",
        first_period=36,
    ),
    "the expiry does not wait for the last answer": Mistake(
        "return self._end(customer)",
        "customer.dto.pending = {}\n        return self._end(customer)",
        "There is one farewell.",
        first_period=36,
    ),
}
QUICK_MISTAKES = (
    "a payment after the end is rejected",
    "the expiry does not wait for the last answer",
)
MISSED_MISTAKE = "a delayed renewal moves the day of billing"


def marks_of(name: str) -> list[pytest.MarkDecorator]:
    if name == MISSED_MISTAKE:
        reason = "The clock never passes the last due time, so no renewal is late."
        return [pytest.mark.long, pytest.mark.xfail(reason=reason, strict=True)]
    return [] if name in QUICK_MISTAKES else [pytest.mark.long]


class Copy:
    """The copy of the subscription, as the program has imported it."""

    def __init__(self) -> None:
        self._component = import_module(COMPONENT)
        self._races = import_module("subscription.races")

    def check_happy_paths(self) -> None:
        """Pay for all periods; then fail once, change and cancel, each while nothing is due."""
        races = self._races
        expired, cancelled = self._start(), self._start()
        for _ in range(self._component.LAST_PERIOD + 1):
            self._pass_month(expired, races.paid)
        self._pass_month(cancelled, races.failed)
        for command in (races.CHANGE_CARD, races.CHANGE_PLAN, races.CANCEL):
            cancelled.handle(command)
            self._complete_tasks(cancelled, races.paid)
            self._pass_month(cancelled, races.paid)
        for world, period in ((expired, 36), (cancelled, 3)):
            assert world.view("ann").period == period
            assert not world.follow_ups
            races.check(world)

    def sample(self, options: dict[str, int]) -> dict[str, object]:
        """Try a sample, and paste the steps of its failure into a new world."""
        try:
            return {"sequence_count": self._races.explore(self._start(), **options)}
        except AssertionError as failure:
            world = self._start()
            pasted = run_steps(world, steps_of(failure), vars(self._component), self._races.check)
            return {
                "heading": str(failure).split("\n\n")[0],
                "error": describe(failure.__cause__),
                "pasted": pasted,
                "period": world.view("ann").period,
            }

    def _start(self) -> World:
        world = new_world()
        self._races.start(world)
        return world

    def _pass_month(self, world: World, answer: Any) -> None:
        world.advance(self._component.MONTH)
        self._complete_tasks(world, answer)

    def _complete_tasks(self, world: World, answer: Any) -> None:
        assert world.error is None
        for task in world.tasks:
            if isinstance(task, self._component.Charge):
                world.deliver(answer(task))
                assert world.error is None
        for task in world.tasks:
            world.complete_task(task)


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    ignore = shutil.ignore_patterns("__pycache__")
    shutil.copytree(ROOT / "benchmarks/subscription", tmp_path / "subscription", ignore=ignore)
    return tmp_path


def run_sample(sample: int, folder: Path) -> dict[str, Any]:
    options = {"sample": sample}
    if seed := os.environ.get("SAMPLE_SEED"):
        options["seed"] = int(seed)
    report = run_program([__name__, json.dumps(options)], COMPONENT, folder)
    print(report)
    return report


@pytest.mark.parametrize("sample", [5, pytest.param(SAMPLE, marks=pytest.mark.long)])
def test_the_code_without_a_mistake_passes(sample: int, folder: Path) -> None:
    assert run_sample(sample, folder) == {"sequence_count": sample}


@pytest.mark.parametrize(
    "mistake",
    [pytest.param(mistake, id=name, marks=marks_of(name)) for name, mistake in MISTAKES.items()],
)
def test_a_mistake_that_the_happy_paths_miss_is_found_and_its_steps_fail_alike(
    mistake: Mistake, folder: Path
) -> None:
    plant(folder / PLANTED_FILE, mistake.correct, mistake.wrong)

    report = run_sample(SAMPLE, folder)

    assert mistake.error in report.get("error", ""), report
    assert report["pasted"] == report["error"]
    assert report["period"] >= mistake.first_period


if __name__ == "__main__":
    copy = Copy()
    copy.check_happy_paths()
    print(json.dumps(copy.sample(json.loads(sys.argv[1]))))
