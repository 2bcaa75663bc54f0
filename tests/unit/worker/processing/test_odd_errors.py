"""Any exception of a project's code gives an ordinary result that names it."""

from dataclasses import dataclass, replace
from enum import Enum
from uuid import UUID, uuid4

import pytest
import sqlalchemy as sa

from domain import DomainError
from persistence import Mapping
from tests.sample import scripted, with_value_objects
from tests.sample.odd_errors import CLASSES, TEXT, KeyLookup, raise_odd
from tests.sample.things import THING
from tests.support.batch_harness import BatchHarness
from tests.support.component import settings
from tests.support.customers import Customers, command, store
from tests.support.databases import on_postgresql
from tests.support.messages import CREATE, create, read
from tests.support.notes import WRITE, Notes
from worker import Subscription, compose
from worker.testing.foreign_events import ForeignEventSource

each_class = pytest.mark.parametrize("name", CLASSES)


@each_class
@pytest.mark.parametrize("runs_sql", [False, True])
def test_a_handler_fails_only_its_own_command(sqlite, name, runs_sql):
    def script(handler, _command):
        if runs_sql:
            handler.unit.session.execute(scripted.journal.insert().values(text="own SQL"))
        raise_odd(name)

    notes = Notes(sqlite, max_attempts=2)
    notes.scripts["odd"] = script
    assert notes.apply(notes.sent("first"), notes.sent("odd")) == {"applied": 1, "retrying": 1}
    assert name in notes.waiting()[0]["error"]
    assert notes.run_later() == {"failed": 1}
    (letter,) = notes.letters()
    assert name in letter["reason"].replace(":", "").split()
    assert TEXT in letter["traceback"] or name == "Unprintable"
    assert "in raise_odd" in letter["traceback"]


@each_class
def test_the_class_of_a_command_fails_only_that_command(sqlite, name, monkeypatch):
    notes = Notes(sqlite, max_attempts=1)
    first = notes.sent("first")
    monkeypatch.setattr(scripted.Write, "__init__", lambda *_, **__: raise_odd(name))
    assert notes.apply(first, notes.sent("odd")) == {"applied": 1, "failed": 1}
    assert name in notes.letters()[0]["reason"]


@each_class
def test_a_stored_value_fails_only_its_aggregate(sqlite, name, monkeypatch):
    def check(address):
        if address.street == "odd":
            raise_odd(name)

    shop = Customers(sqlite)
    ids = shop.create(count=2)
    store(sqlite, "customers.address", ids[0], {"street": "odd"})
    monkeypatch.setattr(with_value_objects.Address, "__post_init__", check)
    results = shop.apply(*(command("customer.Edit", each) for each in ids))
    assert results == {"applied": 1, "failed": 1}
    assert f"{ids[0]}: {name}" in shop.dead_letter_reasons()[0]


def test_the_notes_of_an_unusual_exception_are_kept(sqlite):
    error = KeyLookup(TEXT)
    error.__notes__ = ["for the second line"]

    def fail(_command):
        raise error

    harness = BatchHarness(sqlite)
    harness.sabotage(fail, max_attempts=1)
    harness.apply(read(CREATE, create()))
    assert "for the second line" in harness.letter().traceback


class OddText(sa.TypeDecorator):
    impl = sa.Text
    cache_ok = True

    def process_bind_param(self, value, _dialect):
        return raise_odd(value) if value in CLASSES else value


@dataclass
class OddNoteDTO:
    id: UUID
    text: str = ""
    version: int = 0


class OddNoteHandler(scripted.NoteHandler):
    dto_class = OddNoteDTO


ODD_TABLE = sa.Table(
    "odd_notes",
    sa.MetaData(),
    sa.Column("id", sa.Uuid, primary_key=True),
    sa.Column("text", OddText, nullable=False),
    sa.Column("version", sa.Integer, nullable=False),
)
ODD_NOTE = replace(scripted.NOTE, handler=OddNoteHandler, mapping=Mapping(OddNoteDTO, ODD_TABLE))


@on_postgresql
@each_class
def test_a_column_type_fails_only_the_command_that_it_cannot_write(database, name):
    notes = Notes(database, ODD_NOTE, max_attempts=1)
    notes.deliver(notes.sent(name), notes.read(WRITE, {"note_id": str(uuid4()), "text": "other"}))
    assert notes.run() == {"applied": 1, "failed": 1}
    assert name in notes.letters()[0]["reason"]


@each_class
def test_a_subscription_makes_a_dead_letter_of_its_event(sqlite, name):
    def translate(_event: scripted.Part):
        raise_odd(name)

    notes = Notes(sqlite)
    subscriber = compose(
        settings(), [THING], subscriptions=[Subscription("parts", "part", translate)]
    )
    item = ForeignEventSource(subscriber).publish("part", {"name": "a"}, None, None, None)
    assert notes.apply(item) == {"failed": 1}
    assert name in notes.letters()[0]["reason"]


class LookupRejection(KeyLookup, DomainError):
    code = Enum("Code", {"SOLD_OUT": "sold-out"}).SOLD_OUT


@dataclass(frozen=True)
class FrozenRejection(DomainError):
    text: str


class UnreadableCode(DomainError):
    code = property(lambda _: 1 / 0)


class UnstorableCode(DomainError):
    code = "a\0\ud800"


@pytest.mark.parametrize(
    ("cls", "code"),
    [
        (LookupRejection, "sold-out"),
        (FrozenRejection, "refused"),
        (UnreadableCode, "UnreadableCode"),
        (UnstorableCode, "a\\x00\\ud800"),
    ],
)
def test_a_rejection_stays_a_rejection_and_is_not_changed(sqlite, cls, code):
    rejection = cls(TEXT)
    attributes = dict(vars(rejection))

    def refuse(_command):
        raise rejection

    harness = BatchHarness(sqlite)
    harness.sabotage(refuse)
    assert harness.apply(read(CREATE, create())) == {"rejected": 1}
    assert [(body["code"], body["reason"]) for body in harness.bodies()] == [(code, TEXT)]
    assert vars(rejection) == attributes
