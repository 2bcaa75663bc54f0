"""`RemoteCommand` writes values as messages have them, and refuses what it cannot write."""

import json
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime
from decimal import Decimal
from enum import Enum
from types import MappingProxyType
from uuid import UUID, uuid4

import pytest

from domain.ids import derive_command_id, is_derived_command_id
from tests.sample.thing import Create
from worker import Client, RemoteCommand
from worker.client.remote import encode_remote

AN_ID = UUID(int=7)


class Size(Enum):
    LARGE = "L"


@dataclass(frozen=True)
class Line:
    price: Decimal
    sizes: frozenset[Size]


def test_values_have_the_form_of_the_wire():
    body = {
        "id": AN_ID,
        "lines": (Line(Decimal("1.20E+3"), frozenset([Size.LARGE])),),
        "days": MappingProxyType({"first": date(2030, 1, 31)}),
        "at": datetime(2030, 1, 31, tzinfo=UTC),
    }
    message = encode_remote(RemoteCommand("a.B", body, version=2, command_id=AN_ID))
    assert (message.type, message.version, message.command_id) == ("a.B", 2, str(AN_ID))
    assert json.loads(message.body) == {
        "command_id": str(AN_ID),
        "id": str(AN_ID),
        "lines": [{"price": "1200", "sizes": ["L"]}],
        "days": {"first": "2030-01-31"},
        "at": "2030-01-31T00:00:00+00:00",
    }


@pytest.mark.parametrize(
    "value", [float("nan"), b"bytes", object(), Line, "\ud800", {AN_ID: 1}, {1: 1, "1": 2}]
)
def test_a_value_without_an_exact_form_is_refused(value):
    with pytest.raises(ValueError, match=r"a\.B cannot be sent"):
        encode_remote(RemoteCommand("a.B", {"value": value}))


def test_a_reserved_id_becomes_an_ordinary_one_that_never_changes():
    command = RemoteCommand("a.B", {}, command_id=derive_command_id("task"))
    assert not is_derived_command_id(command.command_id)
    assert command.command_id == UUID("ff692ec7-592c-575e-8941-73b928111067")
    assert replace(command) in {command}


def test_the_id_comes_from_the_argument_or_the_body_or_is_new():
    create = Create()
    assert RemoteCommand("a.B", create).command_id == create.command_id
    assert RemoteCommand("a.B", create, command_id=AN_ID).command_id == AN_ID
    assert RemoteCommand("a.B", {"command_id": str(AN_ID)}).command_id == AN_ID
    assert RemoteCommand("a.B", {}).command_id != RemoteCommand("a.B", {}).command_id


@pytest.mark.parametrize(
    ("arguments", "error", "words"),
    [
        ({"type": Create}, TypeError, "type must be a str"),
        ({"type": ""}, ValueError, "type must be 1 to 255"),
        ({"body": "{}"}, TypeError, "mapping or a dataclass"),
        ({"body": Create}, TypeError, "mapping or a dataclass"),
        ({"version": "1"}, TypeError, "version"),
        ({"version": 0}, ValueError, "version"),
        ({"command_id": 7}, TypeError, "command_id must be a UUID"),
        ({"body": {"command_id": "7"}}, ValueError, "command_id must be a UUID"),
        ({"body": {"command_id": uuid4()}, "command_id": AN_ID}, ValueError, "another command_id"),
    ],
)
def test_bad_arguments_are_refused(arguments, error, words):
    with pytest.raises(error, match=words):
        RemoteCommand(**{"type": "a.B", "body": {}} | arguments)


def test_each_client_takes_only_its_kind_of_command():
    with pytest.raises(TypeError, match="takes only a RemoteCommand, not Create"):
        Client(queue="kitchen.commands").send(Create())
    with pytest.raises(TypeError, match="is for another component"):
        Client().send(RemoteCommand("a.B", {}))
    with pytest.raises(TypeError, match="use `queue=`"):
        Client("kitchen.commands")
    with pytest.raises(ValueError, match="queue: Must be 1 to"):
        Client(queue="")
