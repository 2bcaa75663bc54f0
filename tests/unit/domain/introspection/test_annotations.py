"""Resolution of the annotations of a dataclass."""

from dataclasses import dataclass, make_dataclass
from datetime import date
from decimal import Decimal
from typing import TYPE_CHECKING, Annotated, ClassVar, NewType, TypeAliasType, TypeVar

import pytest

from domain.introspection import DefinitionError
from domain.introspection.annotations import (
    ParsedAnnotation,
    parse_annotation,
    parse_field_annotations,
    resolve_dataclass_field_types,
    resolve_field_annotation,
)
from domain.meta import Meta

if TYPE_CHECKING:
    from fractions import Fraction

K = TypeVar("K")
V = TypeVar("V")
PlainMoney = Annotated[Decimal, Meta(digits=9, places=2)]
DIGITS = {"digits": 9, "places": 2}

Money = TypeAliasType("Money", PlainMoney)
Name = TypeAliasType("Name", str)
MaybeMoney = TypeAliasType("MaybeMoney", Money | None)
Quoted = TypeAliasType("Quoted", "tuple[Money, ...]")
Table = TypeAliasType("Table", dict[K, V], type_params=(V, K))
Same = TypeAliasType("Same", V, type_params=(V,))
Tree = TypeAliasType("Tree", "tuple[Tree, ...]")
Hidden = TypeAliasType("Hidden", "Fraction")


@pytest.mark.parametrize(
    ("hint", "expected"),
    [
        (Money, ParsedAnnotation(Decimal, DIGITS, False)),
        (Money | None, ParsedAnnotation(Decimal, DIGITS, True)),
        (MaybeMoney | None, ParsedAnnotation(Decimal, DIGITS, True)),
        (NewType("Price", Money), ParsedAnnotation(Decimal, DIGITS, False)),
        (
            Annotated[Money, Meta(places=4)],
            ParsedAnnotation(Decimal, {"digits": 9, "places": 4}, False),
        ),
        (
            dict[Name, tuple[Money, ...]],
            ParsedAnnotation(dict[str, tuple[PlainMoney, ...]], {}, False),
        ),
        (Quoted, ParsedAnnotation(tuple[PlainMoney, ...], {}, False)),
        (Table[Money, Name], ParsedAnnotation(dict[str, PlainMoney], {}, False)),
        (Same[Same[Money]], ParsedAnnotation(Decimal, DIGITS, False)),
    ],
)
def test_an_alias_means_the_same_as_its_value(hint, expected):
    assert parse_annotation(hint) == expected
    assert parse_field_annotations(make_dataclass("Line", [("price", hint)])) == {"price": expected}


def test_the_type_statement_makes_an_alias():
    names = {"Money": Money}
    exec("type Many[T] = tuple[T, ...]\ntype Prices = Many[Money] | None", names)
    assert parse_annotation(names["Prices"]) == ParsedAnnotation(tuple[PlainMoney, ...], {}, True)


@pytest.mark.parametrize(
    ("hint", "cause"),
    [
        ("Fraction", "name 'Fraction' is not defined. Import or define it at the top level"),
        (tuple["Fraction", ...], "name 'Fraction' is not defined"),
        (Hidden, "name 'Fraction' is not defined"),
        (NewType("Share", Hidden), "name 'Fraction' is not defined. Import"),
        ("date.nothing", "has no attribute 'nothing'. Correct the annotation."),
        ("not a type", "Correct the annotation."),
        (Tree, "the alias Tree contains itself"),
    ],
)
def test_an_unresolvable_annotation_is_reported_with_class_and_field(hint, cause):
    @dataclass
    class Line:
        number: int
        share: hint

    with pytest.raises(DefinitionError, match=r"^The type of .*\.Line\.share cannot be") as raised:
        parse_field_annotations(Line)
    assert cause in str(raised.value)
    assert resolve_field_annotation(Line, "number") is int


def test_only_the_annotations_of_fields_are_resolved():
    @dataclass
    class Line:
        rate: ClassVar["Fraction"]
        date: "date | None" = None

    assert resolve_dataclass_field_types(Line) == {"date": date | None}
