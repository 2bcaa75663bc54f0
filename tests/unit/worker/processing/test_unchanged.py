"""A handler that returns `unchanged()` stores its outcome and its follow-ups, and nothing else."""

import json

import pytest

from persistence.aggregates.columns_map import is_mapped_to_plain_columns_only
from tests.sample import scripted
from tests.support.databases import on_both, sqlite_by_default
from tests.support.notes import WRITE, Notes

__all__ = ["sqlite_by_default"]


@pytest.fixture(params=[scripted.NOTE, scripted.ORM_NOTE], ids=["flat", "orm"])
def notes(database, request):
    notes = Notes(database, request.param)
    notes.apply(notes.sent("first"))
    is_flat = is_mapped_to_plain_columns_only(request.param.mapping.dto)
    assert is_flat == (request.param is scripted.NOTE)
    return notes


@on_both
def test_the_command_is_applied_with_the_outcome_accepted_and_the_same_version(notes):
    command = notes.sent("nothing", reply_to="answers", headers={"expected-version": 1})
    assert notes.apply(command) == {"applied": 1}

    assert notes.state() == ("first", 1)
    assert notes.inbox()[command.command_id]["status"] == "applied"
    assert notes.published() == ["note.Written", "CommandAccepted"]
    (reply,) = notes.replies()
    body = json.loads(reply["body"])
    assert body.keys() == {"event_id", "command_id", "timestamp", "command_type"}
    assert (body["command_id"], body["command_type"]) == (str(command.command_id), WRITE)
    assert reply["headers"]["new-version"] == 1
    assert [event.text for event in scripted.HEARD] == ["first"]


def test_a_duplicate_gets_the_same_outcome(notes):
    command = notes.sent("nothing", reply_to="answers")
    assert notes.apply(command, command) == {"applied": 1, "duplicate": 1}
    assert notes.apply(command) == {"duplicate": 1}
    first, *repeats = [(reply["body"], reply["headers"]) for reply in notes.replies()]
    assert repeats == [first, first]
    assert notes.published().count("CommandAccepted") == 1


@pytest.mark.parametrize("runs_sql", [False, True])
def test_changes_in_memory_are_undone_but_follow_ups_are_kept(notes, runs_sql):
    def scribble(handler, command):
        note = handler.repository.get(command.note_id)
        note.dto.text = "scribbled"
        note.dto.version = 99
        if runs_sql:
            handler.unit.session.execute(scripted.journal.delete())
        return handler.unchanged().then(notes.remind())

    notes.scripts["scribble"] = scribble
    batch = notes.sent("before"), notes.sent("scribble", reply_to="answers"), notes.sent("after")
    assert notes.apply(*batch) == {"applied": 3}

    assert notes.state() == ("first before after", 3)
    assert notes.replies()[0]["headers"]["new-version"] == 2
    assert notes.run() == {"applied": 1}
    assert notes.state() == ("first before after reminded", 4)


def test_an_aggregate_that_does_not_exist_is_not_created(notes):
    notes.database.write(notes.table.delete())
    assert notes.apply(notes.sent("nothing", reply_to="answers")) == {"applied": 1}
    assert notes.state() is None
    assert notes.replies()[0]["headers"]["new-version"] == 0


def test_beside_a_real_change_it_has_no_effect(notes):
    notes.scripts["both"] = lambda handler, command: [handler.unchanged(), handler.append(command)]
    assert notes.apply(notes.sent("both")) == {"applied": 1}
    assert notes.published() == ["note.Written", "note.Written"]


def test_the_attempt_fails_if_a_handler_that_it_called_has_saved_a_change(notes):
    def delegate(handler, _command):
        handler.handle(notes.write("inner"))
        return handler.unchanged().then(notes.remind())

    notes.scripts["delegate"] = delegate
    notes.restart(max_attempts=1)
    assert notes.apply(notes.sent("delegate")) == {"failed": 1}
    assert "has saved an aggregate, but returned `unchanged()`" in notes.letters()[0]["reason"]
    assert (notes.state(), notes.waiting()) == (("first", 1), [])


@pytest.mark.parametrize("arrange", [list, reversed])
def test_it_does_not_hide_a_change_without_an_event(notes, arrange):
    def forget_the_event(handler, command):
        note = handler.repository.get(command.note_id)
        note.dto.text = "changed"
        return arrange([handler.saved(note), handler.unchanged().then(notes.remind())])

    notes.scripts["both"] = forget_the_event
    notes.restart(max_attempts=1)
    assert notes.apply(notes.sent("both")) == {"failed": 1}
    assert "returned no event" in notes.letters()[0]["reason"]
    assert (notes.state(), notes.waiting()) == (("first", 1), [])
