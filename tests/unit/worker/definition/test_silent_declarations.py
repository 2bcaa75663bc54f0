"""Lists and fields that a project declares without effect are named."""

from dataclasses import dataclass
from types import ModuleType
from unittest.mock import patch

import pytest
from marshmallow import post_dump, pre_dump
from sqlalchemy import BigInteger, Column, MetaData, Table

from domain import AggregateRoot, Command, CommandHandler, handles, message
from persistence import Mapping
from schemas import EventSchema
from schemas.fields import Integer, Nested, PartSchema, Text
from worker import Aggregate, AsyncTaskHandler, Schedule, TaskHandler
from worker.definition.code_warnings import code_warnings
from worker.definition.component import ComponentDefinition, read_definition


def react(event):
    return None


NIGHTLY = Schedule("nightly", "0 3 * * *", lambda planned_at: [])


def warnings_of(**names):
    module = ModuleType("component")
    vars(module).update(AGGREGATES=(), **names)
    return [str(advice) for advice in code_warnings(read_definition(module))]


@pytest.mark.parametrize(
    ("names", "meant"),
    [
        ({"REACTION": (react,)}, "REACTIONS"),
        ({"REACTION": react}, "REACTIONS"),
        ({"REACTION": (react,), "REACTIONS": ()}, "REACTIONS"),
        ({"schedules": [NIGHTLY]}, "SCHEDULES"),
        ({"TASKHANDLERS": (TaskHandler,)}, "TASK_HANDLERS"),
        ({"ON_STARTUP": (print,)}, "ON_START"),
        ({"HARMLESS_TRIGGER": ("touch",)}, "HARMLESS_TRIGGERS"),
    ],
)
def test_a_misnamed_list_is_named_with_the_one_that_was_meant(names, meant):
    (warning,) = warnings_of(**names)
    assert warning.startswith(f"{next(iter(names))} in component is ignored")
    assert f"Rename it to {meant}" in warning


@pytest.mark.parametrize(
    "names",
    [
        {"SCHEDULE": (NIGHTLY,), "SCHEDULES": (NIGHTLY,)},
        {"SCHEDULE": NIGHTLY, "SCHEDULES": ()},
        {"ALL_SCHEDULES": (NIGHTLY,), "SCHEDULES": ()},
        {"schedules": [NIGHTLY], "SCHEDULES": ()},
        {"SCHEDULE": "0 3 * * *"},
        {"SUBSCRIPTION": object()},
        {"ACTIONS": (react,)},
        {"reactions": ModuleType("reactions"), "Subscription": type},
    ],
)
def test_another_use_of_a_similar_name_gets_no_warning(names):
    assert warnings_of(**names) == []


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


class GuestSchema(Hook, PartSchema):
    part = Guest
    name = Text(required=True)


seats = Table(
    "seats", MetaData(), Column("id", BigInteger, primary_key=True), Column("version", BigInteger)
)
MAPPING = Mapping(SeatDTO, seats)


def warnings_of_schema(*bases, **fields):
    schema = type("ReservedSchema", (*bases, EventSchema), {"message": Seat.Reserved, **fields})
    entry = Aggregate(name="seat", handler=Seats, mapping=MAPPING, schemas=(schema,))
    return [advice.problem for advice in code_warnings(ComponentDefinition((entry,)))]


@pytest.mark.parametrize("hook", [Hook, PreparingHook])
def test_the_fields_that_a_hook_keeps_from_being_derived_are_named(hook):
    (warning,) = warnings_of_schema(hook, note=Text())
    assert "ReservedSchema has a hook" in warning
    assert set(warning.rstrip(".").rpartition(": ")[2].split(", ")) == {"guest", "seat_id"}


def test_the_fields_of_a_part_are_named():
    (warning,) = warnings_of_schema(guest=Nested(GuestSchema))
    assert "GuestSchema has a hook" in warning
    assert warning.endswith(": age.")


def test_a_schema_that_declares_each_field_gets_no_warning():
    fields = {"seat_id": Integer(), "guest": Text(load_only=True), "note": Text()}
    assert warnings_of_schema(Hook, **fields) == []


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
