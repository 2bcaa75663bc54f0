"""The catalogue does not offer internal commands, but `catalog check` guards their bodies."""

import json
from dataclasses import field, make_dataclass
from datetime import date
from types import ModuleType
from typing import Any
from uuid import UUID, uuid4

import pytest
import sqlalchemy as sa

from domain import Command, CommandHandler, InternalCommand, handles
from persistence import Mapping
from tests.sample.with_deadlines import TICKET, Ticket, TicketDTO
from tests.support.component import settings
from worker import Aggregate
from worker.composition import compose
from worker.tooling.contract.check import CompatibilityReport, check_contract_compatibility
from worker.tooling.contract.document import build_asyncapi_document
from worker.tooling.contract.page import render_catalogue_page

DOCUMENT = build_asyncapi_document(compose(settings(), [TICKET]), "1")


def contract(base: type[Command], name: str = "Expire", **fields: Any) -> dict[str, Any]:
    """Return the contract of tickets with one command, as it is read from a file."""
    options: Any = {"frozen": True, "kw_only": True}
    described = [
        (key, *kind) if isinstance(kind, tuple) else (key, kind) for key, kind in fields.items()
    ]
    command = make_dataclass(name, [("ticket_id", UUID), *described], bases=(base,), **options)
    command.__module__ = __name__
    module = ModuleType(__name__)
    setattr(module, name, command)

    class Handler(CommandHandler[Ticket]):
        @handles(command)
        def accept(self, _: Any) -> Any:
            return self.unchanged()

    mapping = Mapping(TicketDTO, sa.Table("tickets_of_one_command", sa.MetaData()))
    tickets = Aggregate(name="ticket", handler=Handler, commands=module, mapping=mapping)
    return json.loads(json.dumps(build_asyncapi_document(compose(settings(), [tickets]), "1")))


def check(released: dict[str, Any], current: dict[str, Any]) -> CompatibilityReport:
    return check_contract_compatibility(current, {"1.json": released}, [], date(2030, 1, 1))


def test_an_internal_command_is_recorded_but_not_offered():
    offered = dict(DOCUMENT)
    assert offered.pop("x-internal-commands").keys() == {"ticket.Expire"}
    assert '"ticket.Pay"' in json.dumps(offered)
    assert '"ticket.Expire"' not in json.dumps(offered)
    assert 'id="ticket.Expire"' not in render_catalogue_page(DOCUMENT)


def test_an_unchanged_internal_command_gives_no_finding():
    assert check(contract(InternalCommand), contract(InternalCommand)) == ([], [])


def test_a_new_required_field_of_an_internal_command_fails_the_check():
    (error,) = check(contract(InternalCommand), contract(InternalCommand, reason=str)).errors
    assert "ticket.Expire version 1, field reason: A field becomes required" in error
    assert "those that wait may become dead letters" in error


def tone(*fields: Any) -> Any:
    return make_dataclass("Tone", [("pitch", int), *fields], frozen=True)


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ({}, {"note": (str, "")}, "fails if the field has another value"),
        ({}, {"key": (UUID, field(default_factory=uuid4))}, "each attempt of the older release"),
        (
            {"tones": dict[str, list[tone()]]},
            {"tones": dict[str, list[tone(("loud", bool, False))]]},
            "tones.*.[].loud: An internal command has a new field with a constant default",
        ),
        ({"note": str}, {"note": str | None}, "the older release makes a dead letter"),
    ],
)
def test_the_check_says_what_a_compatible_change_means_for_a_rollback(old, new, expected):
    errors, (note,) = check(contract(InternalCommand, **old), contract(InternalCommand, **new))
    assert errors == []
    assert expected in note


def test_removing_an_internal_command_fails_the_check():
    (error,) = check(contract(InternalCommand), contract(InternalCommand, "Lapse")).errors
    assert "ticket.Expire version 1: A command is removed" in error
    assert "until none waits" in error


def test_making_a_public_command_internal_fails_the_check():
    (error,) = check(contract(Command), contract(InternalCommand)).errors
    assert "ticket.Expire version 1: A command is removed (it is now internal)" in error


def test_an_internal_command_may_become_public_with_the_same_body():
    assert check(contract(InternalCommand), contract(Command)).errors == []
    assert len(check(contract(InternalCommand), contract(Command, reason=str)).errors) == 1
