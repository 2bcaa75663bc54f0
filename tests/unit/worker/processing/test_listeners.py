"""Who hears the events of a command that changes aggregates of two kinds."""

from contextvars import ContextVar
from dataclasses import replace
from uuid import uuid4

import pytest

from tests.sample import scripted, thing
from tests.sample.things import THING
from tests.support.messages import CREATE, create
from tests.support.notes import Notes, NotNow

ACTOR = ContextVar("actor", default=None)


class Recorder:
    def __init__(self):
        self.heard = []

    def listen(self, _unit):
        return lambda event: self.heard.append(type(event).__name__)


class BothHandler(scripted.NoteHandler):
    events = (*scripted.NoteHandler.events, *THING.handler.events)

    def handle(self, command):
        token = ACTOR.set("the handler")
        try:
            return super().handle(command)
        finally:
            ACTOR.reset(token)


def delegate(handler, command):
    THING.handler(THING.repository(handler.unit)).handle(thing.Create())
    return handler.append(command)


def start(database, of_notes, of_things):
    """Start a consumer with these listeners, on a database that has one thing."""
    notes = Notes(database)
    thing_id = uuid4()
    notes.restart([THING])
    notes.apply(notes.read(CREATE, create(thing_id)))

    def save_both(handler, command):
        things = THING.repository(handler.unit)
        other = things.get(thing_id)
        return [handler.append(command), handler.saved(other, other.update("x"), repository=things)]

    notes.scripts |= {"both": save_both, "delegate": delegate}
    note_entry = replace(scripted.NOTE, handler=BothHandler, listeners=of_notes)
    notes.restart([note_entry, replace(THING, listeners=of_things)])
    return notes


@pytest.mark.parametrize(
    ("script", "events", "event_of_thing"),
    [("both", ["Written", "Updated"], "Updated"), ("delegate", ["Created", "Written"], "Created")],
)
def test_a_listener_hears_its_handler_and_its_aggregate_once(
    sqlite, script, events, event_of_thing
):
    of_notes, of_things, of_both = Recorder(), Recorder(), Recorder()
    notes = start(sqlite, (of_notes.listen, of_both.listen), (of_things.listen, of_both.listen))
    assert notes.apply(notes.sent(script), notes.sent("alone")) == {"applied": 2}
    assert of_things.heard == [event_of_thing]
    assert of_notes.heard == of_both.heard == [*events, "Written"]


def test_the_listener_of_the_other_aggregate_can_reject_the_command(sqlite):
    def refuse(_event):
        raise NotNow("Not now.")

    notes = start(sqlite, (), (lambda _unit: refuse,))
    assert notes.apply(notes.sent("both")) == {"rejected": 1}
    assert notes.state() is None


def test_listeners_run_inside_an_overriding_handle(sqlite):
    actors = []
    notes = start(sqlite, (lambda _unit: lambda _event: actors.append(ACTOR.get()),), ())
    notes.apply(notes.sent("alone"))
    assert actors == ["the handler"]


def create_a_thing(unit):
    return lambda _event: THING.handler(THING.repository(unit)).handle(thing.Create())


def test_an_event_that_a_listener_saves_reaches_the_listeners_of_its_aggregate(sqlite):
    of_things = Recorder()
    notes = start(sqlite, (create_a_thing,), (of_things.listen,))
    assert notes.apply(notes.sent("alone")) == {"applied": 1}
    assert of_things.heard == ["Created"]


def test_a_listener_that_keeps_answering_itself_fails_the_attempt(sqlite):
    notes = start(sqlite, (), (create_a_thing,))
    assert notes.apply(notes.sent("both")) == {"retrying": 1}
    assert "Listeners keep saving events" in notes.waiting()[0]["error"]
