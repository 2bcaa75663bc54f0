"""The copy of a value object is equal to it, and shares nothing that can change."""

from dataclasses import dataclass, field
from decimal import Decimal

import pytest

from persistence.columns.copies import copy_value_object


@dataclass
class Plain:
    tags: list[str]
    price: Decimal = Decimal("1.50")


@dataclass(frozen=True)
class Frozen:
    tags: list[str]


@dataclass(frozen=True, slots=True)
class Slotted:
    tags: list[str]


@dataclass(slots=True)
class SlottedSubclass(Plain):
    count: int = field(init=False, default=3)


@pytest.mark.parametrize("kind", [Plain, Frozen, Slotted, SlottedSubclass])
def test_a_change_deep_inside_the_original_does_not_reach_the_copy(kind):
    def build():
        return {"lines": ([kind(["a"])],), "names": {"ann"}}

    original = build()
    copy = copy_value_object(original)
    original["lines"][0][0].tags.append("b")
    original["names"].add("bob")
    assert copy == build()


def test_a_reference_between_the_parts_of_a_value_leads_to_the_copied_part():
    original = Frozen([Plain(["a"])])
    original.tags[0].owner = original
    copy = copy_value_object(original)
    assert copy.tags[0].owner is copy
    assert copy is not original
