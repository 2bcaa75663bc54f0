"""The comparison of a command with the one that was read back from its message."""

from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal
from enum import Enum
from typing import Any
from zoneinfo import ZoneInfo

import pytest

from domain import Command
from worker.processing.follow_ups import find_changed_field

REPEATED_TIME = datetime(2030, 10, 27, 2, 30, tzinfo=ZoneInfo("Europe/Prague"), fold=1)
Colour = Enum("Colour", ["RED", "GREEN"])


@dataclass(frozen=True, kw_only=True)
class Put(Command):
    value: Any


@dataclass(eq=False)
class Line:
    price: Any


@dataclass(eq=False)
class DiscountedLine(Line):
    discount: int = 5


class Opaque:
    """A value without `__eq__`."""


@pytest.mark.parametrize(
    ("original", "read_back"),
    [
        (5, Decimal("5.00")),
        ((Line(1), Line(2)), [Line(1), Line(2)]),
        ({"a": (1,)}, {"a": [1]}),
        ([2, 1], frozenset({1, 2})),
        (REPEATED_TIME, REPEATED_TIME.astimezone(UTC)),
        (Opaque(), Opaque()),
    ],
)
def test_values_that_mean_the_same_are_unchanged(original, read_back):
    assert find_changed_field(Put(value=original), Put(value=read_back)) is None


@pytest.mark.parametrize(
    ("original", "read_back", "path"),
    [
        (1.5, 1, "value"),
        ("ab", "ba", "value"),
        ("Ann", None, "value"),
        (Colour.RED, Colour.GREEN, "value"),
        ([1, 2], [1], "value"),
        ([1, 1], {1}, "value"),
        ({"a": 1, "b": 2}, {"a": 1}, "value"),
        ({"a": 1}, {"a": 2}, "value[...]"),
        ([Line(1), Line(Decimal("1.005"))], [Line(1), Line(Decimal(1))], "value[1].price"),
        (DiscountedLine(1), Line(1), "value"),
        (REPEATED_TIME, REPEATED_TIME.replace(fold=0).astimezone(UTC), "value"),
    ],
)
def test_the_path_of_a_lost_or_changed_value_is_found(original, read_back, path):
    assert find_changed_field(Put(value=original), Put(value=read_back)) == path
