"""Commands that wait are listed, moved to another time, and cancelled."""

from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from threading import Thread
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest
from sqlalchemy import text

from domain.messages import Command
from persistence.batches.batch import Batch
from persistence.dead_letters.selection import ALL_DEAD_LETTERS, DeadLetterSelection
from persistence.engine import paging
from persistence.engine.database import Database
from persistence.engine.errors import ConcurrentWrite, TransactionConflict
from persistence.inbox.store import Inbox
from persistence.tables import audit, dead_letters, inbox, outbox, retries
from persistence.waiting.reports.reader import WaitingCommands
from persistence.waiting.reports.rescheduling import COMMANDS_PER_RESCHEDULE_TRANSACTION, reschedule
from tests.support.component import component, rows
from tests.support.deferring import defer
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.retrying import read_due
from tests.support.waiting import wait_for
from worker.operations.actions import OperatorActions
from worker.operations.command_json import waiting_json
from worker.operations.replaying import replay_dead_letter
from worker.operations.report_items import describe_waiting_command
from worker.operations.waiting import cancel_waiting_command
from worker.processing.decoding import DecodedMessage
from worker.processing.processor import Processor


class WaitingScenario:
    """A component whose handler has a bug until it is mended."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.bug = True
        self.component = component(database, self._sabotage)
        self.processor = Processor(self.component)
        self.waiting = WaitingCommands(database, "tests")

    def _sabotage(self, command: Command) -> None:
        if self.bug:
            raise RuntimeError("the handler has a bug")

    def failed(self, type: str = CREATE, body: Any = None, **properties: Any) -> DecodedMessage:
        """Let the first attempt at a command fail."""
        received = read(type, body or create(), **properties)
        assert self.processor.apply([received]).counts == {"retrying": 1}
        return received

    def due(self) -> list[DecodedMessage]:
        return read_due(self.database)

    def cancel(self, received: DecodedMessage) -> bool:
        assert received.command_id is not None
        return cancel_waiting_command(self.component, received.command_id)

    def listed(self, **filters: Any) -> list[UUID]:
        return [row.id for row in replace(self.waiting, **filters).due_next(100)]


@pytest.fixture
def scenario(database: Database) -> WaitingScenario:
    return WaitingScenario(database)


def test_a_waiting_command_is_described(scenario):
    before = scenario.database.now()
    content = create()
    received = scenario.failed(body=content)
    (row,) = scenario.waiting.due_next(10)
    seen = SimpleNamespace(**waiting_json(describe_waiting_command(scenario.component, row)))
    expected = (received.command_id, CREATE, UUID(content["thing_id"]), 2, 0)
    assert (seen.id, seen.type, seen.aggregate_id, seen.attempt, seen.sent) == expected
    assert seen.error.startswith("RuntimeError: the handler has a bug (at ")
    assert before <= seen.since <= scenario.database.now() < seen.due_at


def test_what_today_s_schemas_cannot_read_is_described_too(scenario):
    received = scenario.failed()
    with scenario.database.engine.begin() as connection:
        connection.execute(retries.update().values(body=b"{}"))
    (row,) = scenario.waiting.due_next(10)
    seen = SimpleNamespace(**waiting_json(describe_waiting_command(scenario.component, row)))
    assert (seen.id, seen.aggregate_id) == (received.command_id, None)


def test_the_first_due_comes_first(scenario):
    first, second = scenario.failed(), scenario.failed()
    with scenario.database.engine.begin() as connection:
        late = retries.update().where(retries.c.command_id == first.command_id)
        connection.execute(late.values(due_at=datetime(2100, 1, 1, tzinfo=UTC)))
    assert scenario.listed() == [second.command_id, first.command_id]
    assert [row.id for row in scenario.waiting.due_next(1)] == [second.command_id]


def test_commands_of_one_type_are_listed(scenario):
    scenario.bug = False
    thing_id = uuid4()
    scenario.processor.apply([read(CREATE, create(thing_id))])
    scenario.bug = True
    scenario.failed()
    updating = scenario.failed(UPDATE, update(thing_id))
    assert scenario.listed(type=UPDATE) == [updating.command_id]
    assert replace(scenario.waiting, type=UPDATE).ids() == [updating.command_id]


def test_commands_that_failed_lately_are_listed(scenario):
    old, new = scenario.failed(), scenario.failed()
    with scenario.database.engine.begin() as connection:
        of_old = inbox.update().where(inbox.c.command_id == old.command_id)
        connection.execute(of_old.values(recorded_at=scenario.database.now() - timedelta(hours=2)))
    assert scenario.listed(within=timedelta(hours=1)) == [new.command_id]
    assert set(scenario.listed(within=timedelta(hours=3))) == {old.command_id, new.command_id}


def test_what_has_ended_waits_no_more_though_its_row_is_left(scenario):
    received = scenario.failed()
    with scenario.database.engine.begin() as connection:
        connection.execute(inbox.update().values(status="applied"))
    assert (scenario.listed(), scenario.waiting.ids()) == ([], [])
    assert reschedule(scenario.database, "tests", [received.command_id]) == set()


def test_the_commands_of_another_component_are_not_seen(scenario):
    received = scenario.failed()
    other = WaitingCommands(scenario.database, "another")
    assert (other.due_next(10), other.ids()) == ([], [])
    assert reschedule(other.database, other.component_name, [received.command_id]) == set()


def test_a_hurried_command_is_due_at_once(scenario):
    received, patient = scenario.failed(), scenario.failed()
    assert scenario.due() == []
    assert reschedule(scenario.database, "tests", [received.command_id, uuid4()]) == {
        received.command_id
    }
    assert [sent.command_id for sent in scenario.due()] == [received.command_id]
    assert patient.command_id in scenario.listed()


def test_a_hurried_command_is_applied_as_its_next_attempt(scenario):
    received = scenario.failed()
    reschedule(scenario.database, "tests", [received.command_id])
    scenario.bug = False
    assert scenario.processor.apply(scenario.due()).counts == {"applied": 1}


@pytest.fixture
def kinds(scenario: WaitingScenario) -> dict[str, UUID]:
    """Let a command wait for each of the four reasons."""
    thing = uuid4()
    dated, locked, behind = (
        read(UPDATE, update(thing), headers=headers) for headers in ({"x-delay": 10**7}, {}, {})
    )
    scenario.processor.apply([dated])
    for one in (locked, behind):
        defer(scenario.processor, one)
    found = {"attempt": scenario.failed(), "date": dated, "lock": locked, "turn": behind}
    return {reason: received.command_id for reason, received in found.items()}


def test_each_is_listed_with_its_reason_and_who_waits_for_a_turn_without_a_time(scenario, kinds):
    found = scenario.waiting.due_next(10)
    assert {row.reason: row.id for row in found} == kinds
    assert [row.reason for row in found if row.due_at is None] == ["turn"]


def test_who_waits_for_a_turn_keeps_it(scenario, kinds):
    assert reschedule(scenario.database, "tests", [*kinds.values()]) == {*kinds.values()} - {
        kinds["turn"]
    }
    assert kinds["turn"] not in {sent.command_id for sent in scenario.due()}


def test_a_date_and_an_attempt_can_be_moved_and_a_lock_cannot(scenario, kinds):
    later = scenario.database.now() + timedelta(days=400)
    assert reschedule(scenario.database, "tests", [*kinds.values()], later) == {
        kinds["date"],
        kinds["attempt"],
    }
    moved = {row.id for row in scenario.waiting.due_next(10) if row.due_at == later}
    assert moved == {kinds["date"], kinds["attempt"]}


def test_a_time_in_the_past_is_now(scenario, kinds):
    reschedule(scenario.database, "tests", [kinds["date"]], datetime(2000, 1, 1, tzinfo=UTC))
    assert (found := scenario.waiting.find(kinds["date"])) is not None
    assert found.due_at is not None
    assert found.due_at.year > 2000
    assert [sent.command_id for sent in scenario.due()] == [kinds["date"]]


def test_more_than_a_bite_are_hurried(scenario):
    received = scenario.failed()
    ids = [uuid4() for _ in range(COMMANDS_PER_RESCHEDULE_TRANSACTION)] + [received.command_id]
    assert reschedule(scenario.database, "tests", ids) == {received.command_id}


def test_what_somebody_settles_is_not_waited_for(postgresql):
    scenario = WaitingScenario(postgresql)
    received = scenario.failed()
    with (
        Database(postgresql.url.render_as_string(hide_password=False)) as other,
        other.engine.begin() as connection,
    ):
        connection.execute(text("SELECT 1 FROM retries FOR UPDATE"))
        assert reschedule(scenario.database, "tests", [received.command_id]) == set()


def test_a_cancelled_command_ends_as_failed(scenario):
    received = scenario.failed()
    assert scenario.cancel(received)
    (entry,) = rows(scenario.database, inbox)
    assert (entry["status"], entry["attempt"], entry["digest"]) == ("failed", 2, received.digest)
    assert (rows(scenario.database, retries), scenario.listed()) == ([], [])


def test_the_dead_letter_of_a_cancelled_command_has_its_last_error_and_its_attempts(scenario):
    received = scenario.failed()
    scenario.cancel(received)
    (letter,) = rows(scenario.database, dead_letters)
    assert (letter["kind"], letter["command_id"], letter["type"]) == (
        "cancelled",
        received.command_id,
        CREATE,
    )
    assert "attempt 2" in letter["reason"]
    assert "RuntimeError: the handler has a bug" in letter["reason"]
    assert (letter["body"], len(letter["attempts"])) == (received.message.body, 1)


def test_a_replay_of_all_leaves_out_what_somebody_has_cancelled(scenario):
    scenario.cancel(scenario.failed())
    actions = OperatorActions(scenario.component, "ann")
    chosen = (
        ALL_DEAD_LETTERS,
        DeadLetterSelection(kind="failed"),
        DeadLetterSelection(kind="cancelled"),
    )
    assert [len(actions.select_for_replay(each)[1]) for each in chosen] == [0, 0, 1]


def test_everybody_hears_of_it_and_who_asked_but_not_what_the_error_was(scenario):
    received = scenario.failed(reply_to="sender")
    scenario.cancel(received)
    announced, reply = rows(scenario.database, outbox)
    assert (announced["type"], announced["reply_to"]) == ("CommandFailed", None)
    assert (reply["type"], reply["reply_to"]) == ("CommandFailed", "sender")
    assert '"cancelled"' in announced["body"]
    assert "bug" not in announced["body"]


def test_a_sender_that_asks_again_gets_the_outcome(scenario):
    received = scenario.failed()
    scenario.cancel(received)
    again = received._replace(message=received.message._replace(reply_to="sender"))
    assert scenario.processor.apply([again]).counts == {"duplicate": 1}
    assert rows(scenario.database, outbox)[-1]["reply_to"] == "sender"


def test_a_cancelled_command_that_a_consumer_has_read_is_not_applied(scenario):
    received = scenario.failed()
    reschedule(scenario.database, "tests", [received.command_id])
    (in_queue,) = scenario.due()
    scenario.cancel(received)
    scenario.bug = False
    assert scenario.processor.apply([in_queue]).counts == {}  # Its row is gone.
    for copy in (received, in_queue._replace(row=None)):
        assert scenario.processor.apply([copy]).counts == {"duplicate": 1}
        assert scenario.processor.fail([copy]).counts == {"duplicate": 1}


def test_a_cancelled_command_can_be_replayed(scenario):
    scenario.cancel(scenario.failed())
    (letter,) = rows(scenario.database, dead_letters)
    replay_dead_letter(scenario.component, letter["id"], "ann")
    scenario.bug = False
    assert scenario.processor.apply(scenario.due()).counts == {"applied": 1}


def test_what_today_s_schemas_cannot_read_can_be_cancelled(scenario):
    received = scenario.failed()
    with scenario.database.engine.begin() as connection:
        connection.execute(retries.update().values(body=b"{}"))
    assert scenario.cancel(received)
    (entry,) = rows(scenario.database, inbox)
    assert (entry["status"], entry["digest"]) == ("failed", received.digest)
    (letter,), (told,) = rows(scenario.database, dead_letters), rows(scenario.database, outbox)
    assert letter["command_id"] == received.command_id
    assert told["headers"]["causation-id"] == str(received.command_id)


def test_what_does_not_wait_is_not_cancelled(scenario):
    scenario.bug = False
    received = read(CREATE, create())
    scenario.processor.apply([received])
    before = rows(scenario.database, inbox)
    assert not scenario.cancel(received)
    assert (rows(scenario.database, inbox), rows(scenario.database, dead_letters)) == (before, [])


def ended(scenario: WaitingScenario, commands: Sequence[DecodedMessage]) -> list[bool]:
    """Cancel these; return whether each of them still waited."""
    ids = [command.command_id for command in commands]
    left = OperatorActions(scenario.component, "ann").cancel(ids).unchanged_ids
    return [command_id not in left for command_id in ids]


def test_many_are_cancelled_in_one_transaction(scenario):
    commands = [scenario.failed(reply_to="sender") for _ in range(4)]
    stranger = read(CREATE, create())
    commit = Batch.commit
    with patch.object(Batch, "commit", autospec=True, side_effect=commit) as commits:
        assert ended(scenario, [*commands, stranger]) == [True] * 4 + [False]
    assert commits.call_count == 1
    assert {entry["status"] for entry in rows(scenario.database, inbox)} == {"failed"}
    assert [letter["kind"] for letter in rows(scenario.database, dead_letters)] == ["cancelled"] * 4
    assert len(rows(scenario.database, outbox)) == 8


def test_large_ones_are_cancelled_a_few_at_a_time(scenario, monkeypatch):
    commands = [scenario.failed() for _ in range(3)]
    monkeypatch.setattr(paging, "BATCH_BYTES", 2 * len(commands[0].message.body))
    ids = [command.command_id for command in commands]
    assert list(scenario.waiting.batches(ids)) == [ids[:2], ids[2:]]


@pytest.mark.parametrize("error", [ConcurrentWrite, TransactionConflict])
def test_many_that_are_in_the_way_of_a_consumer_are_cancelled_one_after_the_other(scenario, error):
    commands = [scenario.failed() for _ in range(3)]
    write, errors = Batch.write, iter([error("deadlock detected")])

    def write_later(batch: Batch) -> None:
        for each in errors:
            raise each
        write(batch)

    with patch.object(Batch, "write", write_later):
        assert ended(scenario, commands) == [True] * 3
    assert next(errors, None) is None


def test_one_that_ends_meanwhile_costs_the_others_nothing(postgresql):
    scenario = WaitingScenario(postgresql)
    commands = [scenario.failed() for _ in range(3)]
    ids, read_inbox = iter([commands[1].command_id]), Inbox.read
    with Database(postgresql.url.render_as_string(hide_password=False)) as other:

        def before_another_ends_it(inbox: Inbox, *sought: Any) -> set[UUID]:
            found = read_inbox(inbox, *sought)
            assert all(cancel_waiting_command(component(other), command_id) for command_id in ids)
            return found

        with patch.object(Inbox, "read", before_another_ends_it):
            assert ended(scenario, commands) == [True, False, True]
    assert len(rows(postgresql, dead_letters)) == 3
    plan, result = rows(postgresql, audit)
    assert (plan["action"], plan["parameters"]["commands"]) == ("waiting cancel", 3)
    assert (result["action"], result["parameters"]["changed"]) == ("waiting cancel result", 2)
    assert result["parameters"]["unchanged"] == {"ended": 1}


def test_a_consumer_that_has_it_first_wins(postgresql):
    scenario = WaitingScenario(postgresql)
    received = scenario.failed()
    reschedule(scenario.database, "tests", [received.command_id])
    scenario.bug = False
    write, cancelled = Batch.write, []
    elsewhere = component(Database(postgresql.url.render_as_string(hide_password=False)))
    person = Thread(
        target=lambda: cancelled.append(cancel_waiting_command(elsewhere, received.command_id))
    )

    def while_a_person_cancels(batch: Batch) -> None:
        Batch.write = write  # the person writes, too
        person.start()
        waits = (
            "SELECT count(*) FROM pg_stat_activity"
            " WHERE wait_event_type = 'Lock' AND datname = current_database()"
        )
        # A query in this thread would have the batch rolled back and repeated, without its lock.
        with ThreadPoolExecutor(1) as pool:
            pool.submit(wait_for, lambda: postgresql.read(text(waits))[0][0], "a wait").result()
        write(batch)

    wait_for(scenario.due, "its due time")  # A new session may set the clock back a little.
    with patch.object(Batch, "write", while_a_person_cancels):
        assert scenario.processor.apply(scenario.due()).counts == {"applied": 1}
    person.join()
    elsewhere.database.dispose()
    assert cancelled == [False]
    assert rows(postgresql, dead_letters) == []
