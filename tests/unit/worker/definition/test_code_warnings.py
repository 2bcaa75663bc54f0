"""Limits of other libraries and shared async clients are named, with what to write instead."""

import asyncio
import sys
from dataclasses import dataclass, make_dataclass
from decimal import Decimal
from functools import cached_property
from types import ModuleType
from typing import Annotated, NewType
from unittest.mock import MagicMock

import annotated_types
import httpx
import msgspec
import pydantic
import pytest

from domain import Meta, handles
from domain.introspection import DefinitionError
from domain.introspection.ignored_limits import find_ignored_limits
from schemas.fields import Decimal as DecimalField
from tests.sample.with_tasks import Charge
from worker import RetryLater, TaskHandler
from worker.definition.component import read_definition
from worker.definition.task_handler import event_loop_of, shared_client_warnings
from worker.runtime.exceptions import SettingsError

MONEY = Meta(digits=9, places=2)
CHARGE = Charge(booking_id=1, amount=1)


@dataclass
class Line:
    count: pydantic.PositiveInt


def limits_of(hint):
    found = find_ignored_limits([make_dataclass("Order", [("value", hint)])])
    return [(limit.meta, limit.without_meta) for limit in found]


@pytest.mark.parametrize(
    ("hint", "meta", "without_meta"),
    [
        (Annotated[int, pydantic.Field(gt=0, le=9)], "Meta(min=1, max=9)", ""),
        (Annotated[int, annotated_types.Interval(ge=1, lt=9)], "Meta(min=1, max=8)", ""),
        (Annotated[int, msgspec.Meta(ge=0, multiple_of=5)], "Meta(min=0)", "multiple_of=5"),
        (Annotated[int, annotated_types.Gt(0), Meta(min=0)], "Meta(min=1)", ""),
        (Annotated[Decimal, MONEY, annotated_types.Gt(0)], "Meta(min=Decimal('0.01'))", ""),
        (Annotated[Decimal, MONEY, pydantic.Field(max_digits=5)], "Meta(digits=5)", ""),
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
        pydantic.dataclasses.dataclass(make_dataclass("Part", [("count", pydantic.PositiveInt)])),
    ],
)
def test_what_is_enforced_or_is_no_limit_is_not_reported(hint):
    assert limits_of(hint) == []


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


def warnings_of(method=coroutine, **attributes):
    attributes |= {"__module__": "shop.payments", "charge": handles(Charge)(method)}
    return list(map(str, shared_client_warnings(type("Payments", (TaskHandler,), attributes))))


def test_a_client_of_a_module_a_class_or_an_object_of_the_project_is_found(module):
    module.http = httpx.AsyncClient(verify=False)
    module.clients = ModuleType("shop.clients")
    module.clients.bank = type("Bank", (), {"__module__": "shop.clients"})()
    module.clients.bank.http = httpx.AsyncClient(verify=False)
    of_class, of_module, of_object = warnings_of(limit=asyncio.Semaphore())
    assert "shop.payments.Payments.limit " in of_class
    assert "shop.payments.http " in of_module
    assert "@cached_property def client(self): return AsyncClient(...)" in of_module
    assert "shop.payments.clients.bank.http " in of_object


def test_a_client_that_no_threads_share_is_not_reported(module):
    module.httpx, module.AsyncClient, module.mock = httpx, httpx.AsyncClient, MagicMock()
    with httpx.Client(verify=False) as module.blocking:
        assert warnings_of(client=cached_property(lambda self: httpx.AsyncClient())) == []
    module.http = httpx.AsyncClient(verify=False)
    assert warnings_of(concurrency=1) == []
    assert warnings_of(lambda self, task: None) == []


def test_the_error_about_another_loop_shows_the_remedy():
    shared = asyncio.Event()

    class Payments(TaskHandler):
        @handles(Charge)
        async def charge(self, task):
            try:
                await asyncio.wait_for(shared.wait(), 0.01)
            except TimeoutError:
                raise RetryLater(after=self.timeout) from None

    first, second = Payments(None, None), Payments(None, None)
    with pytest.raises(RetryLater):
        first.handle(CHARGE)
    with pytest.raises(RuntimeError, match=r"@cached_property .* bound to a different event loop"):
        second.handle(CHARGE)
    event_loop_of(first).close()
    event_loop_of(second).close()


@pytest.mark.parametrize(
    ("entries", "words"),
    [(print, "must be a tuple"), ((None,), "without calling it"), ((coroutine,), "is `async`")],
)
def test_a_mistake_in_on_start_is_named(module, entries, words):
    module.AGGREGATES, module.ON_START = (), entries
    with pytest.raises((SettingsError, DefinitionError), match=words):
        read_definition(module)
