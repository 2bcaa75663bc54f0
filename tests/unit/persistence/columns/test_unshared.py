"""A copy of a command or a saved value shares nothing that a handler may change."""

from collections import UserString
from dataclasses import dataclass
from datetime import UTC
from enum import Enum
from fractions import Fraction
from ipaddress import ip_address
from pathlib import Path
from threading import Lock

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import registry, relationship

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


@dataclass(eq=False)
class Currency:
    details: object


class Order:
    pass


class OrderWithBackref:
    pass


mappers = registry()
orders = sa.Table("orders", mappers.metadata, sa.Column("id", sa.Integer, primary_key=True))
lines = sa.Table(
    "lines",
    mappers.metadata,
    sa.Column("id", sa.Integer, primary_key=True),
    sa.Column("order_id", sa.ForeignKey(orders.c.id)),
)
mappers.map_imperatively(Line, lines)
mappers.map_imperatively(
    Order, orders, properties={"lines": relationship(Line, overlaps="lines,order")}
)
mappers.map_imperatively(
    OrderWithBackref,
    orders,
    properties={"lines": relationship(Line, backref="order", overlaps="lines")},
)


def test_a_mapped_object_is_copied_with_a_state_of_its_own():
    line = Line(7)
    copy = unshared(Parcel(line, [])).content
    assert copy is not line
    assert (copy.id, sa.inspect(copy).obj()) == (7, copy)


CONSTANTS = {
    "unique": object(),
    "uncopyable": Lock(),
    "empty": Unset(),
    "flat": Currency("EUR"),
    "with a fraction": Currency(Fraction(1, 2)),
    "with a list": Currency(["DE", "FR"]),
}


@pytest.mark.parametrize("constant", CONSTANTS.values(), ids=CONSTANTS)
def test_an_object_without_an_equal_copy_stays_and_its_neighbours_are_copied(constant):
    parcel = Parcel(constant, ["tea"])
    copy = unshared(parcel)
    assert copy == parcel
    assert copy.tags is not parcel.tags


class Country(Enum):
    DE = "DE"


@dataclass(frozen=True)
class Address:
    part: object


@dataclass(frozen=True, slots=True)
class SlimAddress:
    part: object


@dataclass(unsafe_hash=True)
class Counter:
    number: int = 0


@pytest.mark.parametrize("neighbour", [None, object()], ids=["plain", "beside an odd object"])
@pytest.mark.parametrize("cls", [Address, SlimAddress])
@pytest.mark.parametrize(
    "part",
    [
        "text",
        Country.DE,
        ("a", (1,)),
        frozenset({Country.DE}),
        Address(("a",)),
        Fraction(1, 2),
        Path("a"),
        ip_address("192.0.2.1"),
        UTC,
        int,
    ],
    ids=repr,
)
def test_a_value_in_which_nothing_can_change_keeps_its_identity(cls, part, neighbour):
    keep = cls(part)
    parcel = Parcel(keep, [neighbour])
    copy = unshared(parcel)
    assert copy.content is keep
    assert copy.tags is not parcel.tags


@pytest.mark.parametrize("neighbour", [None, object()], ids=["plain", "beside an odd object"])
def test_a_mutable_part_of_a_hashable_value_is_copied(neighbour):
    value = Address((Counter(), neighbour))
    unshared(value).part[0].number += 1
    assert value.part[0].number == 0


def test_a_constant_in_a_mapped_object_stays():
    line = Line(7)
    line.currency = object()
    assert unshared([line])[0].currency is line.currency


def test_a_mapped_object_that_occurs_twice_is_copied_once():
    line = Line(7)
    first, second = unshared([line, line])
    assert first is second is not line


@pytest.mark.parametrize("order_class", [Order, OrderWithBackref])
def test_the_children_of_a_mapped_object_are_copied_and_stay_in_the_original(order_class):
    order = order_class()
    order.lines = [Line(1), Line(2)]
    copy = unshared(Parcel(order, [])).content
    assert [line.id for line in copy.lines] == [line.id for line in order.lines] == [1, 2]
    assert copy.lines[0] is not order.lines[0]


def test_a_cycle_beside_an_uncopyable_object_is_copied():
    parcel = Parcel(Lock(), [])
    parcel.tags.append(Parcel(parcel, []))
    copy = unshared(parcel)
    assert copy.tags[0].content is copy is not parcel


def test_each_part_is_copied_only_a_few_times():
    copies = []

    class Counted(UserString):
        def __deepcopy__(self, memo):
            copies.append(self)
            return Counted(self)

    parcel = Parcel(object(), [])
    parcel.tags.extend(Parcel(Counted("tea"), [parcel]) for _ in range(50))
    unshared(parcel)
    assert len(copies) == 2 * 50


def test_a_collection_that_cannot_be_copied_does_not_keep_its_neighbours_shared():
    class ReadOnly(dict):
        __setitem__ = None

    parcel = Parcel(ReadOnly(size=1), ["tea"])
    assert unshared(parcel).tags is not parcel.tags
