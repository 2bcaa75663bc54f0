"""The commands of an aggregate keep their order when the database's clock steps back."""

from datetime import UTC, datetime, timedelta
from uuid import uuid4

import pytest

from tests.support.notes import Notes
from worker.operations.replaying import replay_dead_letter
from worker.operations.waiting import cancel_waiting_command

START = datetime(2027, 6, 1, tzinfo=UTC)


class ClockedNotes(Notes):
    """Has a due deadline, behind which the command `first` waits, and a clock that tests set."""

    def __init__(self, database, monkeypatch):
        super().__init__(database)
        self.now = START
        monkeypatch.setattr(database, "now", lambda: self.now)
        self.schedule(self.remind("deadline"), after=timedelta(seconds=59))
        self.set_clock(60)
        assert self.apply(self.sent("first")) == {"retrying": 1}

    def set_clock(self, seconds):
        self.now = START + timedelta(seconds=seconds)

    def text_after_all(self):
        self.set_clock(61)
        self.restart()
        self.run()
        return self.state()[0]


@pytest.fixture
def notes(database, monkeypatch):
    return ClockedNotes(database, monkeypatch)


@pytest.mark.parametrize("seconds", [40, 59.999], ids=["before the deadline", "by a millisecond"])
def test_later_commands_do_not_overtake_one_that_waits_behind_a_deadline(notes, seconds):
    notes.set_clock(seconds)
    notes.apply(notes.sent("second"), notes.sent("third"))
    notes.set_clock(20)
    notes.restart()
    notes.deliver(notes.sent("fourth"))
    notes.run()
    assert notes.text_after_all() == "cause deadline first second third fourth"


def test_the_order_holds_if_the_deadline_has_been_applied_meanwhile(notes):
    notes.set_clock(59.5)
    assert notes.run() == {"applied": 1}
    notes.set_clock(40)
    notes.apply(notes.sent("second"))
    assert notes.text_after_all() == "cause deadline first second"


def test_replayed_commands_keep_their_places(notes):
    assert notes.text_after_all() == "cause deadline first"
    for text in ("second", "fourth"):
        command = notes.sent(text, headers={"x-delay": 5000})
        notes.apply(command)
        assert cancel_waiting_command(notes.component, command.command_id)
    second, fourth = notes.letters()
    replay_dead_letter(notes.component, second["id"], "ann")
    notes.set_clock(40)
    notes.apply(notes.sent("third"))
    replay_dead_letter(notes.component, fourth["id"], "ann")
    assert notes.text_after_all() == "cause deadline first second third fourth"


def test_other_aggregates_go_on_and_no_deadline_is_early(notes):
    notes.set_clock(40)
    other = notes.read("note.Write", {"note_id": str(uuid4()), "text": "a"})
    notes.deliver(other, notes.sent("second"))
    assert notes.run() == {"applied": 1, "retrying": 1}
    assert len(notes.waiting()) == 3
