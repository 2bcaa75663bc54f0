"""The entries of `SERVICES`: their keys, their events, and the mistakes that the start reports."""

from dataclasses import field, fields, make_dataclass
from enum import StrEnum
from types import ModuleType
from typing import NewType
from uuid import UUID, uuid4

import pytest

import persistence
from domain import Command, handles, message
from domain.introspection import DefinitionError
from persistence.config.masking import mask_secrets
from schemas.errors import CatalogueError
from tests.sample import with_services
from tests.sample.purses import Base, Book
from tests.sample.things import THING
from tests.sample.with_services import PURSES, Purses
from tests.support.component import settings
from worker import Service, ServiceHandler, compose
from worker.composition import build_message_codec
from worker.definition.component import read_definition
from worker.runtime.exceptions import SettingsError


@message
class Label(Command):
    tenant: str
    number: int
    key: str = field(init=False)

    def __post_init__(self):
        object.__setattr__(self, "key", f"{self.tenant}/{self.number}")


class Labels(ServiceHandler):
    @message
    class Labelled:
        id: int

    @handles(Label)
    def label(self, command):
        return self.done(self.Labelled(id=command.number))


def handler_with_keys(*hints):
    commands = [
        make_dataclass(f"Use{number}", [("key", hint)], bases=(Command,), frozen=True, kw_only=True)
        for number, hint in enumerate(hints)
    ]
    methods = {cls.__name__: handles(cls)(lambda self, command: self.done()) for cls in commands}
    return type("Handler", (ServiceHandler,), methods)


def module_with(**lists):
    module = ModuleType("component")
    vars(module).update(lists)
    return module


@pytest.mark.parametrize(
    ("key", "own_fields", "id_type"),
    [("number", {"id", "number"}, int), ("command_id", {"id"}, UUID), (None, {"id"}, str)],
)
def test_an_event_has_the_field_of_the_key(key, own_fields, id_type):
    service = Service("label", Labels, key)
    (event,) = service.events
    assert {each.name for each in fields(event)} - {
        "command_id",
        "event_id",
        "timestamp",
    } == own_fields
    assert service.id_type is id_type


def test_a_key_can_be_made_of_several_values():
    service = Service("label", Labels, "key")
    codec = build_message_codec(read_definition(module_with(SERVICES=(service,))))
    content = {"command_id": str(uuid4()), "tenant": "north", "number": 7}
    assert service.key(codec.decode("label.Label", content, 1)) == "north/7"


def test_a_key_may_have_a_new_type():
    assert Service("use", handler_with_keys(int, NewType("ID", int)), "key").id_type is int


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ({}, "has no `key`. Set `key` to the field"),
        ({"key": ("tenant", "number")}, "fill it in `__post_init__`"),
        ({"key": "label_id"}, "Label has no field 'label_id'"),
        ({"key": "timestamp"}, "must be a UUID, an int or a str"),
        ({"key": None, "metadata": Base}, "metadata=Base.metadata"),
        ({"key": None, "handler": Labels()}, "a class that extends `ServiceHandler`"),
        ({"key": None, "handler": THING.handler}, "a class that extends `ServiceHandler`"),
        ({"key": "key", "handler": handler_with_keys(int | None)}, "never None"),
        ({"key": "key", "handler": handler_with_keys(StrEnum("Kind", "a"))}, "an int or a str"),
        ({"key": "key", "handler": handler_with_keys(int, str)}, "one type in all its commands"),
        (
            {"key": None, "handler": type("H", (Labels,), {"done": Labels.label})},
            "hides `ServiceHandler.done`",
        ),
    ],
)
def test_a_wrong_entry_says_what_to_do(arguments, words):
    with pytest.raises((SettingsError, DefinitionError)) as raised:
        Service(**{"name": "label", "handler": Labels, **arguments})
    assert words in mask_secrets(str(raised.value))
    assert "***" not in mask_secrets(str(raised.value))


@pytest.mark.parametrize(
    ("lists", "words"),
    [
        ({}, "has no AGGREGATES"),
        ({"SERVICES": PURSES}, "Add a comma"),
        ({"SERVICES": (Purses,)}, "SERVICES lists Purses"),
        ({"SERVICES": (PURSES, THING)}, "SERVICES lists Aggregate"),
        ({"SERVICE": (PURSES,)}, "into the tuple SERVICES"),
        ({"AGGREGATES": (PURSES,)}, "Move it to SERVICES"),
    ],
)
def test_a_wrong_list_says_what_to_do(lists, words):
    with pytest.raises(SettingsError, match=words):
        read_definition(module_with(**lists))


@pytest.mark.parametrize("value", [{"billing": "http://billing"}, ["billing"], "billing", (THING,)])
def test_a_project_may_use_the_name_for_something_else(value):
    definition = read_definition(module_with(AGGREGATES=(THING,), SERVICES=value))
    assert definition.entries == (THING,)


def test_parallel_consumers_are_refused():
    with pytest.raises(SettingsError, match="SERVICES needs SINGLE_ACTIVE_CONSUMER=true"):
        compose(settings(single_active_consumer=False), (), services=with_services.SERVICES)


def test_parallel_consumers_may_run_a_service_without_order():
    service = Service("label", Labels, "command_id")
    component = compose(settings(single_active_consumer=False), (), services=[service])
    assert component.entries == (service,)


def test_a_database_of_another_kind_is_refused():
    with pytest.raises(SettingsError, match="must be an `Engine`"):
        Service("label", Labels, None, database="postgresql://localhost/shop")


def test_an_aggregate_cannot_have_the_same_name():
    with pytest.raises(CatalogueError, match="both named thing"):
        compose(settings(), [THING], services=[Service("thing", Labels, None)])


def test_a_missing_dependency_is_named():
    class Needy(Labels):
        def __init__(self, printer):
            self.printer = printer

    with pytest.raises(SettingsError, match=r"SERVICES: .* needs 'printer'"):
        compose(settings(), (), services=[Service("label", Needy, None)])


def test_the_tables_of_the_project_itself_stay_its_own():
    assert not Service("label", Labels, None, persistence.metadata).metadata.tables


def test_a_handler_that_a_test_creates_says_what_it_lacks():
    with pytest.raises(AttributeError, match="assign its `session`"):
        Purses().book(Book(purse_id=1, cents=1))
