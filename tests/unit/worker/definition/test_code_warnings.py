"""Limits of other libraries are named, with what to write instead."""

import sys
from dataclasses import dataclass, make_dataclass
from datetime import date
from decimal import Decimal
from types import ModuleType
from typing import Annotated, NewType

import annotated_types
import msgspec
import pydantic
import pytest

from domain import Meta, Task, handles
from domain.introspection import DefinitionError
from domain.introspection.ignored_limits import find_ignored_limits
from schemas import CommandSchema
from schemas.fields import Decimal as DecimalField
from schemas.fields import Integer
from worker import TaskHandler
from worker.definition.advice import never_raising
from worker.definition.code_warnings import code_warnings
from worker.definition.component import ComponentDefinition, read_definition
from worker.runtime.exceptions import SettingsError

MONEY = Meta(digits=9, places=2)


@dataclass
class Line:
    count: pydantic.PositiveInt


class Options(pydantic.BaseModel, frozen=True):
    metadata: dict | None = None
    tz: str = "UTC"


def limits_of(hint):
    found = find_ignored_limits(make_dataclass("Order", [("value", hint)]))
    return [(limit.meta, limit.without_meta) for limit in found]


@pytest.mark.parametrize(
    ("hint", "meta", "without_meta"),
    [
        (Annotated[int, pydantic.Field(gt=0, le=9)], "Meta(min=1, max=9)", ""),
        (Annotated[int, annotated_types.Interval(ge=1, lt=9)], "Meta(min=1, max=8)", ""),
        (Annotated[int, msgspec.Meta(ge=0, multiple_of=5)], "Meta(min=0)", "multiple_of=5"),
        (Annotated[int, annotated_types.Gt(0), Meta(min=0)], "Meta(min=1)", ""),
        (Annotated[Decimal, MONEY, annotated_types.Gt(0)], "Meta(min=Decimal('0.01'))", ""),
        (Annotated[Decimal, MONEY, pydantic.Field(max_digits=5)], "", "max_digits=5"),
        (Annotated[Decimal, MONEY, annotated_types.Gt(0.005)], "", "gt=0.005"),
        (Annotated[int, pydantic.Field(ge=1, gt=5)], "Meta(min=6)", ""),
        (Annotated[date, pydantic.PastDate()], "", "PastDate"),
        (Annotated[float, annotated_types.Le(1.5)], "Meta(max=1.5)", ""),
        (Annotated[float, annotated_types.Lt(1)], "", "lt=1"),
        (pydantic.constr(max_length=3, pattern="^A"), "Meta(max_length=3)", "pattern='^A'"),
        (Annotated[list[int], annotated_types.MinLen(1)], "Meta(min_items=1)", ""),
        (Annotated[str, pydantic.AfterValidator(str.strip)], "", "the validator strip"),
        (NewType("Count", pydantic.PositiveInt) | None, "Meta(min=1)", ""),
        (dict[str, tuple[pydantic.NegativeInt, ...]], "Meta(max=-1)", ""),
        (list[Line], "Meta(min=1)", ""),
    ],
)
def test_a_limit_of_another_library_is_found(hint, meta, without_meta):
    assert limits_of(hint) == [(meta, without_meta)]


@pytest.mark.parametrize(
    "hint",
    [
        Annotated[int, pydantic.Field(gt=0), Meta(min=1)],
        Annotated[int, pydantic.Field(description="no limit"), msgspec.Meta(title="none"), "text"],
        Annotated[int, pydantic.PlainSerializer(str)],
        Annotated[list[int], annotated_types.Len(max_length=5), Meta(max_items=5)],
        make_dataclass("Part", [("options", Options, Options())]),
        pydantic.dataclasses.dataclass(make_dataclass("Part", [("count", pydantic.PositiveInt)])),
    ],
)
def test_what_is_enforced_or_is_no_limit_is_not_reported(hint):
    assert limits_of(hint) == []


def test_no_meta_covers_a_field_that_a_schema_of_the_project_reads():
    @dataclass(frozen=True, kw_only=True)
    class Refund(Task):
        own: Annotated[int, pydantic.Field(gt=0), Meta(min=1)]
        derived: Annotated[int, pydantic.Field(gt=0), Meta(min=1)]

    class RefundSchema(CommandSchema):
        message = Refund
        own = Integer()

    class Refunds(TaskHandler):
        schemas = (RefundSchema,)

        @handles(Refund)
        def refund(self, task): ...

    (advice,) = code_warnings(ComponentDefinition((), task_handlers=(Refunds,)))
    assert "Refund.own has a limit" in advice.problem
    assert advice.remedy.startswith("Your own schema")


def test_a_float_as_the_limit_of_a_decimal_means_what_is_written():
    field = DecimalField(digits=9, places=2, min=0.1, max=0.3)
    assert [field.deserialize(text) for text in ("0.10", "0.30")] == [
        Decimal("0.1"),
        Decimal("0.3"),
    ]


@pytest.fixture
def module(monkeypatch):
    module = ModuleType("shop.payments")
    monkeypatch.setitem(sys.modules, module.__name__, module)
    return module


async def coroutine(self, task):
    pass


def test_a_check_that_raises_stops_no_start():
    @never_raising
    def check(subject):
        return 1 / subject

    (warning,) = check(0)
    assert "was skipped" in warning.problem


@pytest.mark.parametrize(
    ("entries", "words"),
    [(print, "must be a tuple"), ((None,), "without calling it"), ((coroutine,), "is `async`")],
)
def test_a_mistake_in_on_start_is_named(module, entries, words):
    module.AGGREGATES, module.ON_START = (), entries
    with pytest.raises((SettingsError, DefinitionError), match=words):
        read_definition(module)
