"""Lists and fields that a project declares without effect are refused."""

import sys
from dataclasses import dataclass
from importlib import import_module
from types import ModuleType
from unittest.mock import patch

import pytest
from marshmallow import fields, post_dump, pre_dump, pre_load, validates_schema
from sqlalchemy import BigInteger, Column, MetaData, Table

from domain import AggregateRoot, Command, CommandHandler, handles, message
from domain.introspection import DefinitionError
from persistence import Mapping
from schemas import EventSchema
from schemas.errors import CatalogueError
from schemas.fields import Integer, Nested, PartSchema, Text
from worker import Aggregate, AsyncTaskHandler, TaskHandler
from worker.composition import build_message_codec
from worker.definition.component import ComponentDefinition, read_definition
from worker.runtime.exceptions import SettingsError

COMPONENT = """
from tests.sample.with_subscriptions import DELIVERY, Delivery, scanned
from worker import Schedule, Subscription, TaskHandler

def react(event: Delivery.Moved): ...
def prepare(): ...
class Mails(TaskHandler): ...

NIGHTLY = Schedule("nightly", "0 3 * * *", lambda planned_at: [])
AGGREGATES = ()
"""


@pytest.fixture
def read(tmp_path, monkeypatch):
    def read(lines):
        (tmp_path / "misnamed.py").write_text(COMPONENT + lines)
        monkeypatch.syspath_prepend(tmp_path)
        return read_definition(import_module("misnamed"))

    yield read
    sys.modules.pop("misnamed", None)


@pytest.mark.parametrize(
    ("lines", "meant"),
    [
        ("REACTION = (react,)", "REACTIONS"),
        ("REACTION = react", "REACTIONS"),
        ("REACTION = (react,); REACTIONS = ()", "REACTIONS"),
        ("reactions = [react]; REACTIONS = (print,)", "REACTIONS"),
        ("REACTION = []; REACTION.append(react)", "REACTIONS"),
        ("REACTION = (); REACTION = (*REACTION, react)", "REACTIONS"),
        ("schedule = NIGHTLY", "SCHEDULES"),
        ("TASKHANDLERS = (Mails,)", "TASK_HANDLERS"),
        ("ON_STARTUP = (prepare,)", "ON_START"),
        ("SUBSCRIPTON = {Subscription('carrier', 'Scanned', scanned)}", "SUBSCRIPTIONS"),
        ("AGGREGATE = (DELIVERY,)", "AGGREGATES"),
        ("HARMLESS_TRIGGER = ('touch',)", "HARMLESS_TRIGGERS"),
        ("PUBLICATION_EXCHANGE = 'bank'", "PUBLICATION_EXCHANGES"),
    ],
)
def test_a_misnamed_list_is_refused(read, lines, meant):
    name = lines.split()[0]
    with pytest.raises(SettingsError, match=f"^{name} in misnamed .* into the tuple {meant}"):
        read(lines)


@pytest.mark.parametrize(
    "lines",
    [
        "SCHEDULE = (NIGHTLY,); SCHEDULES = (NIGHTLY,)",
        "SCHEDULE = (NIGHTLY,); SCHEDULES = SCHEDULE if False else ()",
        "schedule = NIGHTLY\nif False: SCHEDULES = (schedule,)",
        "reaction = react; REACTIONS = (reaction,)",
        "def on_start(): ...\nON_START = (lambda: on_start(),)",
        "def on_startup(): ...",
        "REDACTIONS = (str.lower,)\ndef mask(text): return [each(text) for each in REDACTIONS]",
        "ALL_SCHEDULES = (NIGHTLY,)",
        "_REACTION = (react,)",
        "SCHEDULE = '0 3 * * *'",
        "SCHEDULE = ()",
        "ACTIONS = (react,)",
        "import json as reactions",
    ],
)
def test_another_use_of_a_similar_name_is_allowed(read, lines):
    read(lines)


def module_with(**names):
    module = ModuleType("component")
    vars(module).update(AGGREGATES=(), **names)
    return module


def test_without_its_source_a_module_is_refused_only_if_it_lacks_the_list():
    read_definition(module_with(REACTION=(print,), REACTIONS=()))
    with pytest.raises(SettingsError, match="REACTIONS"):
        read_definition(module_with(REACTION=(print,)))


async def coroutine():
    pass


@pytest.mark.parametrize(
    ("entries", "words"),
    [(print, "must be a tuple"), ((None,), "without calling it"), ((coroutine,), "is `async`")],
)
def test_a_mistake_in_on_start_is_named(entries, words):
    with pytest.raises((SettingsError, DefinitionError), match=words):
        read_definition(module_with(ON_START=entries))


@dataclass
class SeatDTO:
    id: int
    version: int = 0


@dataclass(frozen=True)
class Guest:
    name: str
    age: int = 0


class Seat(AggregateRoot[SeatDTO]):
    @message
    class Reserved:
        guest: Guest
        note: str

    class Freed:
        pass


@message
class Reserve(Command):
    seat_id: int


class Seats(CommandHandler[Seat]):
    @handles(Reserve)
    def reserve(self, command):
        return self.saved(Seat(SeatDTO(command.seat_id)), Seat.Freed())


class Hook:
    @post_dump
    def add_source(self, data, **_):
        return data | {"source": "shop"}


class PreparingHook:
    @pre_dump
    def prepare(self, event, **_):
        return event


class LoadingHook:
    @pre_load
    def tidy(self, data, **_):
        return data


class ValidatingHook:
    @validates_schema
    def check(self, data, **_):
        pass


class GuestSchema(Hook, PartSchema):
    part = Guest
    name = Text(required=True)


seats = Table(
    "seats", MetaData(), Column("id", BigInteger, primary_key=True), Column("version", BigInteger)
)
MAPPING = Mapping(SeatDTO, seats)


def schema_with(*bases, **members):
    return type("ReservedSchema", (*bases, EventSchema), {"message": Seat.Reserved, **members})


def start(*schemas, **options):
    entry = Aggregate(name="seat", handler=Seats, mapping=MAPPING, schemas=schemas, **options)
    return build_message_codec(ComponentDefinition((entry,)))


@pytest.mark.parametrize("publish", [True, False])
@pytest.mark.parametrize("hook", [Hook, PreparingHook, LoadingHook, ValidatingHook])
def test_a_hook_that_keeps_fields_from_being_derived_is_refused(hook, publish):
    with pytest.raises(CatalogueError, match=r"ReservedSchema has a hook.*: seat_id, guest\."):
        start(schema_with(hook, note=Text()), publish=publish)


def test_such_a_hook_in_a_part_is_refused():
    with pytest.raises(CatalogueError, match=r"GuestSchema has a hook.*: age\."):
        start(schema_with(guest=Nested(GuestSchema)))


@pytest.mark.parametrize(
    "members",
    [
        {"guest": fields.Raw(load_only=True)},
        {"guest": fields.Function(lambda event: event.guest.name)},
        {"name": Text(attribute="guest.name")},
        {"guest": Text(), "Meta": type("Meta", (), {"exclude": ["guest"]})},
    ],
)
def test_a_schema_with_a_hook_may_declare_each_field(members):
    start(schema_with(Hook, seat_id=Integer(), note=Text(), **members))


def test_an_older_version_with_a_hook_may_lack_fields():
    start(schema_with(Hook, seat_id=Integer()), schema_with(version=2))


def test_an_event_without_its_decorator_is_told_to_get_it():
    class Repository:
        save = print

    with pytest.raises(TypeError, match=r"Seat\.Freed is no event.* Put `@message` before it"):
        Seats(Repository()).handle(Reserve(seat_id=1))


@pytest.mark.parametrize("name", ["context", "database", "owns"])
@pytest.mark.parametrize("base", [TaskHandler, AsyncTaskHandler])
def test_a_test_can_patch_an_attribute_of_task_handlers(base, name):
    class Payments(base):
        pass

    for cls in base, Payments:
        with patch.object(cls, name, "patched"):
            assert getattr(object.__new__(Payments), name) == "patched"
        assert name not in vars(cls)
