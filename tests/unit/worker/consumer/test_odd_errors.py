"""Any exception of a project's code gives an ordinary result that names it."""

from dataclasses import dataclass
from enum import Enum

import pytest

from domain import DomainError
from tests.sample import customers, scripted
from tests.sample.odd_errors import CLASSES, TEXT, KeyLookup, raise_odd
from tests.support.batch_harness import BatchHarness
from tests.support.customers import Customers, command, store
from tests.support.messages import CREATE, create, read
from tests.support.notes import Notes

each_class = pytest.mark.parametrize("name", CLASSES)


@each_class
@pytest.mark.parametrize("runs_sql", [False, True])
def test_a_handler_fails_only_its_own_command(sqlite, name, runs_sql):
    def script(handler, _command):
        if runs_sql:
            handler.unit.session.execute(scripted.journal.insert().values(text="own SQL"))
        raise_odd(name)

    notes = Notes(sqlite)
    notes.restart(max_attempts=2)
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
    notes = Notes(sqlite)
    notes.restart(max_attempts=1)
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
    monkeypatch.setattr(customers.Address, "__post_init__", check)
    results = shop.apply(*(command("customer.Edit", each) for each in ids))
    assert results == {"applied": 1, "failed": 1}
    assert f"{ids[0]}: {name}" in shop.dead_letter_reasons()[0]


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
