"""A copy of a command or a saved value shares nothing that a handler may change."""

from dataclasses import dataclass
from threading import Lock

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import registry

from persistence.columns.copies import unshared


@dataclass(eq=False)
class Line:
    id: int


@dataclass(frozen=True)
class Parcel:
    content: object
    tags: list[str]


@dataclass(frozen=True, eq=False)
class Unset:
    pass


lines = sa.Table("lines", sa.MetaData(), sa.Column("id", sa.Integer, primary_key=True))
registry().map_imperatively(Line, lines)


def test_a_mapped_object_is_copied_with_a_state_of_its_own():
    line = Line(7)
    copy = unshared(Parcel(line, [])).content
    assert copy is not line
    assert (copy.id, sa.inspect(copy).obj()) == (7, copy)


@pytest.mark.parametrize(
    "constant", [object(), Lock(), Unset()], ids=["unique", "uncopyable", "frozen"]
)
def test_an_object_without_an_equal_copy_stays_and_its_neighbours_are_copied(constant):
    parcel = Parcel(constant, ["tea"])
    copy = unshared(parcel)
    assert copy == parcel
    assert copy.tags is not parcel.tags


def test_a_constant_in_a_mapped_object_stays():
    line = Line(7)
    line.currency = object()
    assert unshared([line])[0].currency is line.currency


def test_a_mapped_object_that_occurs_twice_is_copied_once():
    line = Line(7)
    first, second = unshared([line, line])
    assert first is second is not line


def test_the_list_of_a_frozen_object_without_equality_is_copied():
    @dataclass(frozen=True, eq=False)
    class Basket:
        items: list[str]

    basket = Basket(["tea"])
    assert unshared(basket).items is not basket.items


def test_a_collection_that_cannot_be_copied_does_not_keep_its_neighbours_shared():
    class ReadOnly(dict):
        __setitem__ = None

    parcel = Parcel(ReadOnly(size=1), ["tea"])
    assert unshared(parcel).tags is not parcel.tags
