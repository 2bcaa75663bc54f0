"""A dead letter gets another chance, or a sentence that says why it cannot have one."""

from collections.abc import Callable
from typing import Any
from unittest.mock import patch
from uuid import uuid4

import pytest

from domain.messages import Command
from persistence.batches.batch import Batch
from persistence.dead_letters.store import TRUNCATED_BODY_BYTES
from persistence.engine.database import Database
from persistence.tables import dead_letters, inbox, retries
from tests.support import messages, retrying
from tests.support.component import component, rows
from tests.support.deferring import defer
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.retrying import make_due, read_due
from worker.operations.replaying import replay_dead_letter
from worker.processing.decoding import DecodedMessage
from worker.processing.processor import Processor
from worker.runtime.exceptions import NotReplayable


class SingleReplayScenario:
    """A component whose handler has a bug until it is mended."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.bug = True
        settings = {"max_attempts": 2, "max_message_bytes": 2**20}
        self.component = component(database, self._sabotage, **settings)
        self.processor = Processor(self.component)

    def _sabotage(self, command: Command) -> None:
        if self.bug:
            raise RuntimeError("the handler has a bug")

    def failed(self) -> DecodedMessage:
        """Let a command fail until it is given up."""
        received = read(CREATE, create())
        self.processor.apply([received])
        assert self.processor.apply(self.due()).counts == {"failed": 1}
        return received

    def due(self) -> list[DecodedMessage]:
        """Let the time of all have come that wait, and read them as a consumer does."""
        make_due(self.database)
        return read_due(self.database)

    def replay(self, index: int = 0) -> None:
        replay_dead_letter(self.component, rows(self.database, dead_letters)[index]["id"], "ann")

    def state(self) -> list[list[dict[str, Any]]]:
        return [rows(self.database, table) for table in (dead_letters, inbox, retries)]

    def status(self) -> tuple[str, int]:
        (entry,) = rows(self.database, inbox)
        return entry["status"], entry["attempt"]

    def set(self, table: Any, **values: object) -> None:
        with self.database.engine.begin() as connection:
            assert connection.execute(table.update().values(values)).rowcount == 1


@pytest.fixture
def scenario(database: Database) -> SingleReplayScenario:
    return SingleReplayScenario(database)


def test_a_replayed_command_waits_for_its_next_attempt(scenario):
    scenario.failed()
    scenario.replay()
    assert rows(scenario.database, dead_letters) == []
    assert scenario.status() == ("retrying", 3)
    (row,) = rows(scenario.database, retries)
    assert row["attempt"] == row["properties"]["headers"]["retry-attempt"] == 3


def test_a_replayed_command_is_applied_when_the_bug_is_mended(scenario):
    scenario.failed()
    scenario.replay()
    scenario.bug = False
    assert scenario.processor.apply(scenario.due()).counts == {"applied": 1}
    assert (scenario.status(), rows(scenario.database, retries)) == (("applied", 3), [])


def test_a_replayed_command_may_fail_as_often_as_any(scenario):
    scenario.failed()
    scenario.replay()
    assert scenario.processor.apply(scenario.due()).counts == {"retrying": 1}
    assert scenario.processor.apply(scenario.due()).counts == {"failed": 1}
    (letter,) = rows(scenario.database, dead_letters)
    assert (scenario.status(), len(letter["attempts"])) == (("failed", 4), 2)


@pytest.mark.parametrize("settle", [Processor.apply, Processor.fail])
def test_no_copy_of_before_passes_for_the_new_attempt(scenario, settle):
    received = read(CREATE, create())
    scenario.processor.apply([received])
    (second,) = scenario.due()
    assert scenario.processor.apply([second]).counts == {"failed": 1}
    second = second._replace(row=None)  # as a relay of an older release has sent it
    scenario.replay()
    assert settle(scenario.processor, [second, received]).counts == {"duplicate": 2}
    assert scenario.processor.apply(scenario.due()).counts == {"retrying": 1}
    assert settle(scenario.processor, [second, received]).counts == {"duplicate": 2}
    scenario.bug = False
    assert scenario.processor.apply(scenario.due()).counts == {"applied": 1}


def expire(processor: Processor, batch: list[DecodedMessage]) -> None:
    """Give up what has waited in the queue for longer than its sender allowed."""
    (one,) = batch
    deaths = [{"queue": "tests.commands", "reason": "expired"}]
    headers = {**one.message.headers, "x-death": deaths}
    processor.fail([one._replace(message=one.message._replace(headers=headers))])


def postpone(processor: Processor, batch: list[DecodedMessage]) -> None:
    defer(processor, *batch, error="LockTimeout: lock timeout")


@pytest.mark.parametrize("settle", [expire, postpone])
def test_a_replay_whose_row_is_gone_may_fail_as_often_as_any(scenario, settle):
    scenario.failed()
    scenario.replay()
    copies = [one._replace(row=None) for one in scenario.due()]
    with scenario.database.engine.begin() as connection:
        connection.execute(retries.delete())  # as older releases do with what they have sent
    settle(scenario.processor, copies)
    assert scenario.processor.apply(scenario.due()).counts == {"retrying": 1}
    assert scenario.processor.apply(scenario.due()).counts == {"failed": 1}


def test_a_command_that_crashed_is_replayed(scenario):
    received = read(CREATE, create())
    assert scenario.processor.fail([received]).counts == {"failed": 1}
    scenario.replay()
    scenario.bug = False
    assert scenario.processor.apply(scenario.due()).counts == {"applied": 1}


def test_a_command_that_the_inbox_has_forgotten_is_replayed(scenario):
    scenario.failed()
    with scenario.database.engine.begin() as connection:
        connection.execute(inbox.delete())
    scenario.replay()
    scenario.bug = False
    assert scenario.status() == ("retrying", 1)
    assert scenario.processor.apply(scenario.due()).counts == {"applied": 1}


def refused(scenario: SingleReplayScenario, words: str, index: int = 0) -> None:
    """Let a replay be refused in these words, and see that it changes nothing."""
    before = scenario.state()
    with pytest.raises(NotReplayable, match=words):
        scenario.replay(index)
    assert scenario.state() == before


@pytest.mark.parametrize("status", ["applied", "rejected", "retrying"])
def test_a_command_that_has_not_failed_is_left_alone(scenario, status):
    scenario.failed()
    scenario.set(inbox, status=status)
    refused(scenario, f"is {status}; only a failed one")


def test_content_that_came_second_is_not_replayed(scenario):
    content = update(uuid4(), 7)
    scenario.processor.apply([read(UPDATE, content)])
    assert scenario.processor.apply([read(UPDATE, {**content, "value": "7"})]).counts == {"dead": 1}
    refused(scenario, "Another content came first", index=1)


@pytest.mark.parametrize("type", [UPDATE, "thing.Explode"])
def test_content_of_another_type_that_came_second_is_not_replayed(scenario, type):
    failed = scenario.failed()
    other = read(type, failed.message.body)
    assert scenario.processor.apply([other]).counts == {"dead": 1}
    with pytest.raises(NotReplayable):
        scenario.replay(1)
    assert scenario.status() == ("failed", 2)


@pytest.mark.parametrize(
    ("type", "body", "kind"),
    [
        (CREATE, b"{", "malformed"),
        (CREATE, {}, "invalid"),
        (UPDATE, update(uuid4(), 7), "invalid"),
        ("thing.Explode", create(), "unknown-type"),
    ],
)
def test_what_still_cannot_be_read_is_not_replayed(scenario, type, body, kind):
    scenario.processor.apply([read(type, body)])
    refused(scenario, f"still cannot be read \\({kind}\\)")


def test_an_event_that_a_release_before_took_for_a_command_is_not_replayed(scenario):
    event_id, command_id = str(uuid4()), str(uuid4())
    body = {"event_id": event_id, "command_id": command_id}
    scenario.processor.apply([read("thing.Created", body, message_id=event_id, app_id="other")])
    (letter,) = rows(scenario.database, dead_letters)
    headers = {"causation-id": command_id}
    scenario.set(dead_letters, properties={**letter["properties"], "headers": headers})
    refused(scenario, "It is an event")


def test_what_can_be_read_by_now_is_replayed(scenario):
    scenario.processor.apply([read("thing.Explode", create())])
    (letter,) = rows(scenario.database, dead_letters)
    scenario.set(dead_letters, properties={**letter["properties"], "type": CREATE})
    scenario.set(inbox, digest=read(CREATE, letter["body"]).digest)
    scenario.replay()
    scenario.bug = False
    assert scenario.processor.apply(scenario.due()).counts == {"applied": 1}


def test_a_letter_whose_body_was_cut_is_not_replayed(scenario):
    scenario.processor.apply([read(CREATE, create(x="x" * 2**20))])
    scenario.set(dead_letters, body=b"x" * TRUNCATED_BODY_BYTES)  # as 0.9 has stored it
    refused(scenario, "Only the beginning of its body was kept")


def test_a_command_that_failed_is_replayed_however_large_it_is(scenario, monkeypatch):
    for reader in (messages, retrying):
        monkeypatch.setattr(reader, "MAX_BYTES", 2**20)
    thing = create()
    scenario.bug = False
    scenario.processor.apply([read(CREATE, thing)])
    scenario.bug = True
    content = update(thing["thing_id"], "x" * 2 * TRUNCATED_BODY_BYTES)
    scenario.processor.apply([read(UPDATE, content)])
    scenario.processor.apply(scenario.due())
    scenario.replay()
    scenario.bug = False
    assert scenario.processor.apply(scenario.due()).counts == {"applied": 1}


def test_a_letter_that_is_not_there_is_not_replayed(scenario):
    with pytest.raises(NotReplayable, match="There is no dead letter 7"):
        replay_dead_letter(scenario.component, 7, "ann")


def test_a_letter_is_replayed_once(scenario):
    scenario.failed()
    (letter,) = rows(scenario.database, dead_letters)
    scenario.replay()
    with pytest.raises(NotReplayable, match="There is no dead letter"):
        replay_dead_letter(scenario.component, letter["id"], "ann")
    assert len(rows(scenario.database, retries)) == 1


def meanwhile(scenario: SingleReplayScenario, do: Callable[[Processor], object]) -> None:
    """Replay the letter; before anything of that is written, somebody else does this."""
    url = scenario.database.url.render_as_string(hide_password=False)
    write = Batch.write
    with Database(url) as other:
        elsewhere = Processor(component(other))

        def after_the_other(batch: Batch) -> None:
            with patch.object(Batch, "write", write):
                do(elsewhere)
            write(batch)

        with patch.object(Batch, "write", after_the_other):
            scenario.replay()


def test_who_settles_a_command_during_its_replay_wins(postgresql):
    # Two letters of one command: the second is replayed, and applied, while the first is.
    scenario = SingleReplayScenario(postgresql)
    scenario.failed()
    (letter,) = rows(postgresql, dead_letters)
    with postgresql.engine.begin() as connection:
        connection.execute(dead_letters.insert(), {**letter, "id": letter["id"] + 1})

    def other(elsewhere: Processor) -> None:
        replay_dead_letter(elsewhere._component, letter["id"] + 1, "ann")
        elsewhere.apply(scenario.due())

    with pytest.raises(NotReplayable, match="is applied; only a failed one"):
        meanwhile(scenario, other)
    assert scenario.status() == ("applied", 3)
    assert rows(postgresql, retries) == []
    assert [row["id"] for row in rows(postgresql, dead_letters)] == [letter["id"]]
