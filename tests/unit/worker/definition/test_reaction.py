"""The functions that `REACTIONS` accepts, and the mistakes that stop the start."""

from __future__ import annotations

import json
from datetime import timedelta
from functools import lru_cache, partial
from typing import TYPE_CHECKING, Annotated, Any
from uuid import UUID

import pytest

from domain.introspection import DefinitionError
from tests.sample.with_deadlines import Ticket
from tests.sample.with_reactions import AGGREGATES, Patron, PlaceHold, Statistics, reserve
from tests.support.component import settings
from worker.composition import compose
from worker.runtime.exceptions import SettingsError
from worker.tooling.contract.document import build_asyncapi_document

if TYPE_CHECKING:
    from tests.sample.with_reactions import Reserve


class Notifier:
    def __call__(self, event: Patron.HoldPlaced) -> None: ...

    def placed(self, event: Patron.HoldPlaced, patron_id: int) -> None: ...


def with_prefix(prefix: str, event: Annotated[Patron.HoldPlaced, "note"]) -> None: ...
def returns_hidden_type(event: Patron.HoldPlaced) -> Reserve | None: ...
def takes_nothing() -> None: ...
def takes_three(event: Patron.HoldPlaced, patron_id: int, now: Any) -> None: ...
def lacks_annotation(event) -> None: ...
def takes_any(event: Any) -> None: ...
def takes_command(event: PlaceHold) -> None: ...
def takes_foreign_event(event: Patron.HoldPlaced | Ticket.Paid) -> None: ...
def takes_other_id(event: Patron.HoldPlaced, patron_id: UUID) -> None: ...
def takes_delay(event: Patron.HoldPlaced, after: timedelta) -> None: ...
def takes_default(event: Patron.HoldPlaced, copies: int = 1) -> None: ...
async def asynchronous(event: Patron.HoldPlaced) -> None: ...


def start_with(*reactions):
    return compose(settings(), AGGREGATES, task_handlers=[Statistics], reactions=reactions)


@pytest.mark.parametrize(
    ("function", "name"),
    [
        (returns_hidden_type, "returns_hidden_type"),
        (partial(with_prefix, "a"), "with_prefix"),
        (lru_cache(reserve), "reserve"),
        (Notifier(), "Notifier.__call__"),
        (Notifier().placed, "Notifier.placed"),
    ],
)
def test_any_callable_has_a_name_and_an_event_class(function, name):
    (reaction,) = start_with(function).definition.reactions
    assert (reaction.name, reaction.event_classes) == (name, (Patron.HoldPlaced,))


@pytest.mark.parametrize(
    ("function", "words"),
    [
        (takes_nothing, "takes_nothing must take the event, and may take the id"),
        (takes_three, "takes_three must take the event, and may take the id"),
        (lacks_annotation, "lacks_annotation does not say which event it answers"),
        (takes_any, "takes_any does not say which event it answers"),
        (takes_command, "PlaceHold, which is not an event of any aggregate"),
        (takes_foreign_event, "Ticket.Paid, which is not an event of any aggregate"),
        (takes_other_id, "id of the patron, which has the type int, and not UUID"),
        (takes_delay, "id of the patron, which has the type int, and not timedelta"),
        (takes_default, "would get the id of the event's aggregate as 'copies'"),
        (asynchronous, "The reaction asynchronous .*async"),
    ],
)
def test_a_wrong_function_stops_the_start(function, words):
    with pytest.raises(DefinitionError, match=words):
        start_with(function)


@pytest.mark.parametrize(
    ("entries", "words"),
    [
        (["reserve"], "REACTIONS lists 'reserve', which is not a function"),
        ([Notifier], "which is not a function"),
        ([reserve, reserve], "two functions with the name reserve"),
    ],
)
def test_a_wrong_list_stops_the_start(entries, words):
    with pytest.raises(SettingsError, match=words):
        start_with(*entries)


def test_the_catalogue_records_internal_results_for_its_check_but_does_not_offer_them():
    offered = build_asyncapi_document(start_with(reserve), "1")
    assert "book.Reserve" in offered.pop("x-internal-commands")
    assert '"book.Reserve"' not in json.dumps(offered)
