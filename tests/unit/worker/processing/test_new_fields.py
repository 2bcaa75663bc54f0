"""Follow-ups between two releases of a project: new fields, and the ids of a task's results."""

import json
from dataclasses import dataclass, field, make_dataclass
from types import ModuleType
from uuid import UUID, uuid4

import pytest

from domain import AggregateRoot, CommandHandler, InternalCommand, Task, handles
from domain.follow_ups import FollowUp
from domain.ids import derive_command_id
from persistence.tables import retries
from tests.sample import scripted
from tests.support.messages import message
from tests.support.notes import Notes
from worker import Aggregate
from worker.operations.replaying import replay_dead_letter
from worker.processing.follow_ups import FollowUpEncoder

NOTE = ("note", str, field(default=""))


class Releases(Notes):
    """A consumer whose internal command `bell.Ring` has the fields of its latest release."""

    def release(self, *fields):
        """Start a consumer of a release with these fields, and return the class of the command."""
        options = {"bases": (InternalCommand,), "frozen": True, "kw_only": True}
        ring = make_dataclass("Ring", [("bell_id", int), *map(copy_of, fields)], **options)
        ring.__module__ = __name__
        module = ModuleType(__name__)
        module.Ring = ring
        self.rung = rung = []

        @dataclass
        class BellDTO:
            id: int
            version: int = 0

        class Bell(AggregateRoot[BellDTO]):
            @dataclass(frozen=True, kw_only=True)
            class Rung:
                pass

        class BellHandler(CommandHandler[Bell]):
            @handles(ring)
            def accept(self, command):
                rung.append(command)
                return self.unchanged()

        bell = Aggregate(name="bell", handler=BellHandler, commands=module)
        table = bell.mapping.table
        table.metadata.remove(table)  # No migration creates it.
        table.create(self.database.engine, checkfirst=True)
        self.restart([scripted.NOTE, bell], max_attempts=2)
        return ring


def copy_of(description):
    """Copy the description of a field, because a class changes it."""
    name, kind, *options = description
    defaults = [field(default=one.default, default_factory=one.default_factory) for one in options]
    return name, kind, *defaults


def part(*fields):
    return make_dataclass("Tone", [("pitch", int), *map(copy_of, fields)], frozen=True)


@pytest.fixture
def releases(sqlite):
    return Releases(sqlite)


@pytest.mark.parametrize(
    ("new_field", "values"),
    [
        (NOTE, {}),
        (NOTE, {"note": ""}),
        (("note", str | None, field(default=None)), {}),
        (("tags", list[str], field(default_factory=list)), {}),
        (("tone", part(NOTE) | None, field(default=None)), {}),
    ],
)
def test_an_older_release_ignores_a_field_at_its_constant_default(releases, new_field, values):
    releases.schedule(releases.release(new_field)(bell_id=7, **values))
    assert new_field[0] in json.loads(releases.waiting()[0]["body"])
    releases.release()
    assert releases.run() == {"applied": 1}
    assert [command.bell_id for command in releases.rung] == [7]


@pytest.mark.parametrize(
    ("kind_of", "wrap"),
    [
        (lambda tone: tone, lambda tone: tone),
        (lambda tone: list[tone], lambda tone: [tone, tone]),
        (lambda tone: frozenset[tone] | None, lambda tone: frozenset([tone])),
        (lambda tone: dict[str, tuple[tone, ...]], lambda tone: {"note": (tone,)}),
    ],
    ids=["part", "list", "set", "mapping"],
)
def test_an_older_release_ignores_such_a_field_at_any_depth(releases, kind_of, wrap):
    new_tone, old_tone = part(NOTE), part()
    ring = releases.release(("tones", kind_of(new_tone)))
    releases.schedule(ring(bell_id=7, tones=wrap(new_tone(440))))
    releases.schedule(ring(bell_id=8, tones=wrap(new_tone(440, "would be lost"))))
    releases.release(("tones", kind_of(old_tone)))
    assert releases.run() == {"applied": 1, "retrying": 1}
    assert releases.rung[0].tones == wrap(old_tone(440))


@pytest.mark.parametrize(
    ("stored_field", "value", "known_fields"),
    [
        (("note", str), "required", []),
        (("note", UUID, field(default_factory=uuid4)), UUID(int=1), []),
        (NOTE, "would be lost", [("remark", str, field(default=""))]),
        (NOTE, "would be lost", []),
        (("note", list[str], field(default_factory=list)), ["would be lost"], []),
    ],
    ids=["no default", "a computed default", "renamed", "another value", "not empty"],
)
def test_any_other_unknown_field_fails_the_attempt(releases, stored_field, value, known_fields):
    releases.schedule(releases.release(stored_field)(bell_id=7, note=value))
    releases.release(*known_fields)
    assert releases.run() == {"retrying": 1}
    assert "note: Unknown field." in releases.waiting()[0]["error"]
    assert releases.run_later() == {"failed": 1}
    (letter,) = releases.letters()
    assert (letter["kind"], letter["errors"]) == ("invalid", {"note": ["Unknown field."]})

    releases.release(stored_field)
    replay_dead_letter(releases.component, letter["id"], "ann")
    assert releases.run() == {"applied": 1}
    assert releases.rung[0].note == value


def test_a_failed_attempt_of_an_older_release_keeps_many_fields_and_their_paths(releases):
    many = [(f"a_field_with_a_long_name_{number}", int, field(default=0)) for number in range(99)]
    key = ("key", UUID, field(default_factory=uuid4))
    releases.schedule(releases.release(key, *many, NOTE)(bell_id=7))
    releases.release()
    assert releases.run() == {"retrying": 1}
    assert json.loads(releases.waiting()[0]["body"])["note"] == ""
    releases.release(key)
    assert releases.run_later() == {"applied": 1}


@pytest.mark.parametrize("header", ['["no', 7, "[[]]", None])
def test_a_damaged_list_of_paths_lets_no_field_be_ignored(releases, header):
    releases.schedule(releases.release(NOTE)(bell_id=7))
    properties = releases.waiting()[0]["properties"]
    properties["headers"]["retry-defaults"] = header
    releases.database.write(retries.update().values(properties=properties))
    releases.release()
    assert releases.run() == {"retrying": 1}


def test_a_sender_cannot_have_an_unknown_field_ignored(releases):
    body = {"note_id": str(releases.note_id), "text": "a", "extra": 1}
    sent = releases.read("note.Write", body, headers={"retry-defaults": '["extra"]'})
    assert releases.apply(sent) == {"failed": 1}
    assert "retry-defaults" not in releases.letters()[0]["properties"]["headers"]


def ids_of_results(releases, *commands):
    """Return the ids that commands get as the results of one and the same task."""
    task = Task(command_id=UUID(int=1))
    follow_ups = [FollowUp(command) for command in commands]
    encoder = FollowUpEncoder(releases.component)
    encoded = encoder.encode(follow_ups, task, message(None, {}), releases.database.now())
    return [follow_up.command_id for follow_up in encoded]


def test_the_ids_of_several_results_depend_on_neither_their_order_nor_a_new_default(releases):
    old_tone, new_tone = part(), part(NOTE)
    ring = releases.release(("tones", dict[str, old_tone]))
    tones = {"a": old_tone(1), "b": old_tone(2)}
    before = ids_of_results(releases, ring(bell_id=1, tones=tones), ring(bell_id=2, tones={}))
    # Other systems keep these ids, so no release may change them.
    assert before[1] == derive_command_id(UUID(int=1), "bell.Ring", '{"bell_id":2,"tones":{}}', 0)

    tags = ("tags", list[str], field(default_factory=list))
    ring = releases.release(("tones", dict[str, new_tone]), NOTE, tags)
    tones = {"b": new_tone(2), "a": new_tone(1)}
    results = [ring(bell_id=2, tones={}, note="other"), ring(bell_id=2, tones={})]
    after = ids_of_results(releases, *results, ring(bell_id=1, tones=tones))
    assert after[0] not in before
    assert after[1:] == before[::-1]


def test_the_only_result_of_its_type_has_the_id_of_its_position(releases):
    ring = releases.release()
    ids = ids_of_results(releases, releases.write("a"), releases.write("b"), ring(bell_id=1))
    assert ids[2] == derive_command_id(UUID(int=1), "bell.Ring", 2)
