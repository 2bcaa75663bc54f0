"""Value objects are read and written exactly, or not at all."""

from dataclasses import InitVar, dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Annotated, Literal
from uuid import UUID

import pytest

from domain.meta import Meta
from persistence.columns.json_types import json_converter_for_type

Money = Annotated[Decimal, Meta(digits=6, places=2)]


@dataclass(frozen=True)
class Tag:
    name: str


@dataclass
class Cached:
    text: str
    length: int = field(init=False)

    def __post_init__(self):
        self.length = len(self.text)


@dataclass
class Tree:
    children: tuple["Tree", ...]


@dataclass
class Salted:
    salt: InitVar[str]


@pytest.mark.parametrize(
    ("annotation", "stored", "value"),
    [(str, 7, "7"), (int, "-7", -7), (Money, 12, Decimal(12)), (float, 3, 3.0)],
)
def test_a_part_of_an_earlier_type_is_read_if_that_is_exact(annotation, stored, value):
    loaded = json_converter_for_type(annotation).read(stored)
    assert (type(loaded), loaded) == (type(value), value)


@pytest.mark.parametrize(
    ("annotation", "stored"),
    [
        (int, 12.5),
        (int, "007"),
        (str, None),
        (str, {"a": 1}),
        (bool, "false"),
        (float, 2**53 + 1),
        (Money, "1.234"),
        (Money, 0.1),
        (datetime, "2026-01-31"),
        (UUID, 7),
        (tuple[str, ...], "abc"),
        (Tag, "name"),
        (Literal["a"], "b"),
    ],
)
def test_a_part_that_would_be_read_as_another_value_is_refused(annotation, stored):
    with pytest.raises(ValueError, match=r"stored|exactly|not one of"):
        json_converter_for_type(annotation).read(stored)


def test_a_field_that_is_not_stored_must_come_back_by_itself():
    value = Cached("abc")
    assert json_converter_for_type(Cached).write(value) == {"text": "abc"}
    value.length = 7
    with pytest.raises(ValueError, match=r"Cached\.length has init=False"):
        json_converter_for_type(Cached).write(value)


@pytest.mark.parametrize(
    ("annotation", "message"), [(Tree, "contains itself"), (Salted, "give each InitVar a default")]
)
def test_a_class_that_could_not_be_loaded_is_refused_at_once(annotation, message):
    with pytest.raises(TypeError, match=message):
        json_converter_for_type(annotation)


@pytest.mark.parametrize(
    ("annotation", "stored", "value", "expected"),
    [
        (
            frozenset[Tag],
            [{"name": "b", "old": 1}, {"name": "c", "old": 2}],
            frozenset({Tag("a"), Tag("b")}),
            [{"name": "a"}, {"name": "b", "old": 1}],
        ),
        (
            dict[str, Tag | None],
            {"x": {"name": "a", "old": 1}, "y": {"name": "b", "old": 2}, "z": None},
            {"x": Tag("a"), "y": None, "z": Tag("c")},
            {"x": {"name": "a", "old": 1}, "y": None, "z": {"name": "c"}},
        ),
    ],
)
def test_unchanged_items_of_sets_and_dictionaries_keep_their_parts(
    annotation, stored, value, expected
):
    form = json_converter_for_type(annotation)
    assert form.merge(stored, form.write(form.read(stored)), form.write(value)) == expected
