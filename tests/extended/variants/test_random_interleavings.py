"""Any interleaving of commands, copies, failures, losses and replays, against a plain model."""

import json
import sys
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any
from unittest.mock import patch
from uuid import UUID

import pytest
from hypothesis import settings, strategies
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)
from sqlalchemy import Table, event

from domain.messages import Command
from persistence.batches.batch import Batch
from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import ConcurrentWrite, TransactionConflict
from persistence.tables import dead_letters, inbox, outbox, retries
from persistence.waiting.kinds import Reason
from tests.sample.thing import Create
from tests.sample.thing_table import things
from tests.support.component import component, rows
from tests.support.messages import CREATE, MAX_BYTES, UPDATE, codec, create, message, update
from tests.support.retrying import read_due
from worker.amqp.wire import ReceivedMessage
from worker.operations.replaying import replay_dead_letter
from worker.operations.waiting import cancel_commands_in_one_transaction
from worker.processing import attempts
from worker.processing.decoding import CommandDecoder, DecodedMessage
from worker.processing.processor import Processor
from worker.processing.scheduler import Scheduler
from worker.runtime.exceptions import NotReplayable

IDS = [UUID(int=2**100 + i) for i in range(3)]
MAX_ATTEMPTS = 2
BACKOFF_SECONDS = 10
DELAY_SECONDS = 50  # of commands that are sent with a date
MAX_DRAIN_BATCHES = 200
EXPIRED = [{"queue": "tests.commands", "reason": "expired"}]


class Crash(BaseException):
    """The process dies here."""


class Clock:
    """The time of both consumers. It moves a little with each reading, and far with `jump`."""

    def __init__(self) -> None:
        self._now = datetime(2100, 1, 1, tzinfo=UTC)

    def now(self) -> datetime:
        self._now += timedelta(microseconds=10)
        return self._now

    def jump(self) -> None:
        self._now += timedelta(hours=1)


class Known:
    """What must be known of one command."""

    def __init__(self) -> None:
        self.status = "new"
        self.attempt = 1
        self.firsts = {1}  # the attempts from which `MAX_ATTEMPTS` may count
        self.failures = 0  # how often it was given up


class Model:
    """What must be true, in plain dictionaries.

    Attributes:
        broken: Whether the handler has its bug: it fails for every odd command id.
        wait_lists: The ids of the waiting commands of each thing, in their order.
        in_backoff: The first commands of wait lists whose next attempt is not due yet.
        dated: The commands that will join a wait list: seconds until then, thing and command.
    """

    def __init__(self, ordered_retries: bool) -> None:
        self._ordered_retries = ordered_retries
        self.broken = True
        self.things: dict[UUID, tuple[str | None, int]] = {}
        self.commands: dict[UUID, Known] = defaultdict(Known)
        self.wait_lists: dict[UUID, list[UUID]] = defaultdict(list)
        self.in_backoff: set[UUID] = set()
        self.dated: list[tuple[int, UUID, UUID]] = []
        self.rowless: set[UUID] = set()  # waiting commands whose row an older relay has deleted

    def fails(self, command: Command) -> bool:
        return self.broken and bool(command.command_id.int % 2)

    def has_ready_list(self) -> bool:
        return any(ids and ids[0] not in self.in_backoff for ids in self.wait_lists.values())

    def deliver(self, item: DecodedMessage) -> None:
        """Take a message from the queue. A new command never overtakes a waiting one."""
        known, thing_id = self.commands[item.command_id], item.command.thing_id
        if known.status != "new":
            self._take_copy(item)
        elif "x-delay" in item.message.headers:
            known.status = "retrying"
            self.dated.append((DELAY_SECONDS, thing_id, item.command_id))
        elif self.wait_lists[thing_id]:
            known.status = "retrying"
            self.wait_lists[thing_id].append(item.command_id)
        else:
            self._run(item, thing_id)

    def take_row(self, item: DecodedMessage) -> None:
        """Take a waiting command. It runs only if it is first in its list, and is due."""
        key = item.row.list_key
        assert item.command_id in self.wait_lists[key]
        assert item.command_id not in self.in_backoff
        if self.wait_lists[key][0] == item.command_id:
            self._run(item, key)

    def dead_letter(self, item: DecodedMessage) -> None:
        if self.commands[item.command_id].status == "new":
            self.fail(item.command_id)
        else:
            self._take_copy(item)

    def replay(self, command_id: UUID, key: UUID) -> None:
        known = self.commands[command_id]
        known.status, known.attempt = "retrying", known.attempt + 1
        known.firsts = {known.attempt}
        self.wait_lists[key].append(command_id)

    def pass_time(self) -> None:
        self.in_backoff.clear()
        for _, key, command_id in sorted(self.dated, key=lambda dated: dated[0]):
            self.wait_lists[key].append(command_id)
        self.dated.clear()

    def fail(self, command_id: UUID) -> None:
        known = self.commands[command_id]
        known.status, known.failures = "failed", known.failures + 1
        self.remove_row(command_id)

    def remove_row(self, command_id: UUID) -> None:
        self.in_backoff.discard(command_id)
        self.dated = [dated for dated in self.dated if dated[2] != command_id]
        for ids in self.wait_lists.values():
            if command_id in ids:
                ids.remove(command_id)

    def _run(self, item: DecodedMessage, key: UUID) -> None:
        command, known = item.command, self.commands[item.command_id]
        present = self.things.get(command.thing_id)
        self.remove_row(item.command_id)
        if isinstance(command, Create) is bool(present):
            known.status = "rejected"
        elif self.fails(command):
            self._fail_attempt(item, key)
        else:
            known.status = "applied"
            version = present[1] + 1 if present else 1
            self.things[command.thing_id] = getattr(command, "value", None), version

    def _fail_attempt(self, item: DecodedMessage, key: UUID) -> None:
        known = self.commands[item.command_id]
        first = item.message.headers.get("retry-first", 1)
        if known.attempt - first + 1 >= MAX_ATTEMPTS:
            self.fail(item.command_id)
            return
        known.status, known.attempt = "retrying", known.attempt + 1
        if self._ordered_retries:
            self.wait_lists[key].insert(0, item.command_id)
            self.in_backoff.add(item.command_id)
        else:
            self.dated.append((BACKOFF_SECONDS, key, item.command_id))

    def _take_copy(self, item: DecodedMessage) -> None:
        """Let any copy bring back the row that an older release has deleted.

        Only the one that the relay has sent knows of a replay. With another, all attempts count:
        there may be fewer than after other replays, and never more.
        """
        if item.command_id in self.rowless:
            self.rowless.remove(item.command_id)
            self.commands[item.command_id].firsts.add(item.message.headers.get("retry-first", 1))
            self.wait_lists[item.command.thing_id].append(item.command_id)


class Interleavings(RuleBasedStateMachine):
    """A queue, two consumers, the messages of an older release's relay, and an operator."""

    database: Database
    other: Database
    clock: Clock
    ordered_retries: bool

    @initialize()
    def begin(self) -> None:
        with self.database.engine.begin() as connection:
            for table in (*metadata.sorted_tables, things):
                connection.execute(table.delete())
        self._model = Model(self.ordered_retries)
        changes = {
            "max_attempts": MAX_ATTEMPTS,
            "retry_delays": (BACKOFF_SECONDS,),
            "ordered_retries": self.ordered_retries,
        }
        self._component = component(self.database, self._sabotage, **changes)
        self._processor = Processor(self._component)
        self._elsewhere = Processor(component(self.other, self._sabotage, **changes))
        self._decoder = CommandDecoder(codec(), MAX_BYTES)
        self._queue: list[ReceivedMessage] = []
        self._sent: list[ReceivedMessage] = []
        self.send_creates([IDS[0], IDS[1]], is_odd=False)  # Updates of these reach their handler.
        self.take_a_batch(count=2, is_acked=True)

    def teardown(self) -> None:
        """Check that all wait lists empty, unless a step has already failed."""
        if not hasattr(self, "_model") or sys.exc_info()[0]:
            return
        self._model.broken = False
        self.let_time_pass()
        for _ in range(MAX_DRAIN_BATCHES):
            if self._model.has_ready_list():
                self.take_what_is_due(count=6, dies=False)
        assert self._rows(retries) == []
        self.the_tables_are_what_the_model_says()

    @rule(
        things=strategies.lists(strategies.sampled_from([None, *IDS]), min_size=1, max_size=3),
        is_odd=strategies.sampled_from([True, True, False]),
    )
    def send_creates(self, things: list[UUID | None], is_odd: bool) -> None:
        for thing_id in things:
            content = create(thing_id, command_id=self._id(is_odd))
            if thing_id is None:
                del content["thing_id"]
            self._send(message(CREATE, content))

    @rule(
        thing_id=strategies.sampled_from(IDS),
        are_odd=strategies.lists(strategies.booleans(), min_size=1, max_size=3),
        has_date=strategies.sampled_from([False, False, True]),
    )
    def send_updates(self, thing_id: UUID, are_odd: list[bool], has_date: bool) -> None:
        headers = {"x-delay": 1000 * DELAY_SECONDS} if has_date else {}
        for is_odd in are_odd:
            content = update(thing_id, f"{len(self._sent)}", command_id=self._id(is_odd))
            self._send(message(UPDATE, content, headers=headers))

    @rule(thing_id=strategies.sampled_from(IDS[:2]))
    def take_updates_of_which_one_may_fail(self, thing_id: UUID) -> None:
        """This makes wait lists, which the other rules would do too seldom."""
        self.send_updates(thing_id, [False, True, False], has_date=False)
        self.take_a_batch(len(self._queue), is_acked=True)

    @rule(data=strategies.data())
    def send_again(self, data: strategies.DataObject) -> None:
        self._queue.append(data.draw(strategies.sampled_from(self._sent)))

    @precondition(lambda self: self._any("retrying"))
    @rule()
    def mend_or_break_the_handler(self) -> None:
        self._model.broken = not self._model.broken

    @precondition(lambda self: self._queue)
    @rule(count=strategies.integers(1, 6), is_acked=strategies.booleans())
    def take_a_batch(self, count: int, is_acked: bool) -> None:
        """Without the ack, the process has died after the commit."""
        batch = self._read(self._queue[:count])
        self._processor.apply(batch)
        self._applied(batch)
        if is_acked:
            del self._queue[:count]

    @precondition(lambda self: self._queue)
    @rule(count=strategies.integers(1, 6))
    def die_before_the_commit(self, count: int) -> None:
        with self._before_the_end(self._die), pytest.raises(Crash):
            self._processor.apply(self._read(self._queue[:count]))

    @precondition(lambda self: self._queue and self.database.is_postgresql)
    @rule(count=strategies.integers(1, 4))
    def two_take_a_batch(self, count: int) -> None:
        """The second has what the first has, and commits before the first writes."""
        messages = self._queue[:count]
        batch = self._read(messages)
        with self._before_the_end(lambda: self._be_faster(self._read(messages))):
            try:
                self._processor.apply(batch)
            except ConcurrentWrite:
                again = True
            else:
                again = False
        if again:
            self._processor.apply(batch)
        self._applied(batch)
        self._queue = [*self._queue[count:], *messages]  # the second's ack was lost

    @precondition(lambda self: self._queue)
    @rule(count=strategies.integers(1, 4), has_expired=strategies.booleans())
    def end_in_the_dead_letter_queue(self, count: int, has_expired: bool) -> None:
        death = {"x-death": EXPIRED} if has_expired else {}
        ended = [one._replace(headers={**one.headers, **death}) for one in self._queue[:count]]
        batch = self._read(ended)
        self._processor.fail(batch)
        for item in batch:
            self._model.dead_letter(item)
        del self._queue[:count]

    @precondition(lambda self: self._model.in_backoff or self._model.dated)
    @rule()
    def let_time_pass(self) -> None:
        self.clock.jump()
        self._model.pass_time()

    @precondition(lambda self: self._model.in_backoff)
    @rule(count=strategies.integers(1, 6))
    def make_the_next_attempts(self, count: int) -> None:
        self.let_time_pass()
        self.take_what_is_due(count, dies=False)

    @precondition(lambda self: self._any("retrying"))
    @rule(count=strategies.integers(1, 6), dies=strategies.sampled_from([False, False, True]))
    def take_what_is_due(self, count: int, dies: bool) -> None:
        scheduler = Scheduler(self.database, "tests", lambda: True)
        for _ in range(MAX_DRAIN_BATCHES):  # A call may only give dated rows their places.
            batch = scheduler.take_due(count)
            if batch or scheduler.seconds_until_work:
                break
        assert bool(batch) == self._model.has_ready_list()
        # Decoded once, so that the model sees the same generated id of a thing.
        batch = [self._decoder.finish_decoding(item) for item in batch]
        if dies:
            with self._before_the_end(self._die), pytest.raises(Crash):
                self._processor.apply(batch)
        self._processor.apply(batch)
        for item in batch:
            self._model.take_row(item)

    @precondition(lambda self: self._any("retrying"))
    @rule()
    def find_attempts_in_the_queue(self) -> None:
        """The oldest relays published the attempts that were due, and deleted their rows."""
        self.let_time_pass()
        for item in read_due(self.database):
            if item.row.reason == Reason.ATTEMPT:
                with self.database.engine.begin() as connection:
                    connection.execute(retries.delete().where(retries.c.id == item.row.id))
                self._model.remove_row(item.command_id)
                self._model.rowless.add(item.command_id)
                self._queue.append(item.message)

    @precondition(lambda self: self._any("retrying"))
    @rule(data=strategies.data())
    def cancel(self, data: strategies.DataObject) -> None:
        commands = self._model.commands.items()
        waiting = [command_id for command_id, known in commands if known.status == "retrying"]
        command_id = data.draw(strategies.sampled_from(waiting))
        has_row = command_id not in self._model.rowless
        assert bool(cancel_commands_in_one_transaction(self._component, [command_id])) == has_row
        if has_row:
            self._model.fail(command_id)

    @precondition(lambda self: self._queue)
    @rule()
    def lose_the_queue(self) -> None:
        self._queue.clear()

    @precondition(lambda self: self._any("failed"))
    @rule(data=strategies.data())
    def replay(self, data: strategies.DataObject) -> None:
        letter = data.draw(strategies.sampled_from(self._rows(dead_letters)))
        if "x-delay" in letter["properties"]["headers"]:
            self.let_time_pass()  # A replay keeps a future date, and the model has no clock.
        replay_dead_letter(self._component, letter["id"], "ann")
        (row,) = [row for row in self._rows(retries) if row["command_id"] == letter["command_id"]]
        # A `Create` that names no thing gets a new id each time that it is decoded.
        key = json.loads(letter["body"]).get("thing_id") or str(row["joins"])
        self._model.replay(letter["command_id"], UUID(key))
        with pytest.raises(NotReplayable):
            replay_dead_letter(self._component, letter["id"], "ann")

    @invariant()
    def the_tables_are_what_the_model_says(self) -> None:
        known = {row["command_id"]: (row["status"], row["attempt"]) for row in self._rows(inbox)}
        commands = self._model.commands.items()
        assert known == {one: (k.status, k.attempt) for one, k in commands if k.status != "new"}
        found = {row["id"]: (row["value"], row["version"]) for row in self._rows(things)}
        assert found == self._model.things
        letters = sorted(row["command_id"] for row in self._rows(dead_letters))
        assert letters == sorted(one for one, k in commands if k.status == "failed")

    @invariant()
    def every_command_that_has_ended_has_one_outcome(self) -> None:
        heard = Counter(
            (json.loads(row["body"])["command_id"], row["type"].partition(".")[0])
            for row in self._rows(outbox)
        )
        for command_id, known in self._model.commands.items():
            outcomes = [heard[f"{command_id}", kind] for kind in ("thing", "CommandRejected")]
            assert outcomes == [known.status == "applied", known.status == "rejected"]
            assert heard[f"{command_id}", "CommandFailed"] == known.failures

    @invariant()
    def each_waiting_command_has_one_row_and_no_other_command_has_any(self) -> None:
        commands = self._model.commands.items()
        waiting = [(one, k.attempt) for one, k in commands if k.status == "retrying"]
        stored = [(row["command_id"], row["attempt"]) for row in self._rows(retries)]
        assert sorted(stored) == sorted(one for one in waiting if one[0] not in self._model.rowless)

    @invariant()
    def the_wait_lists_have_the_order_of_the_model(self) -> None:
        stored, now = self._rows(retries), self.clock.now()
        placed = [row for row in stored if row["line"]]
        due_dated = [row for row in stored if row["joins"] and row["due_at"] <= now]
        placed.sort(key=lambda row: row["place"])
        due_dated.sort(key=lambda row: row["due_at"])
        wait_lists = defaultdict(list)
        for row in placed + due_dated:
            wait_lists[row["line"] or row["joins"]].append(row["command_id"])
        assert wait_lists == {key: ids for key, ids in self._model.wait_lists.items() if ids}

    @invariant()
    def no_start_is_counted_of_a_process_that_lives(self) -> None:
        assert {row["starts"] for row in self._rows(retries)} <= {0}

    @invariant()
    def no_command_is_tried_too_often(self) -> None:
        for known in self._model.commands.values():
            assert known.attempt - max(known.firsts) < MAX_ATTEMPTS

    @invariant()
    def attempts_are_counted_from_the_last_replay(self) -> None:
        for row in self._rows(retries):
            first = row["properties"]["headers"].get("retry-first", 1)
            assert first in self._model.commands[row["command_id"]].firsts

    @invariant()
    def the_events_of_a_thing_are_stored_in_their_order(self) -> None:
        versions: dict[Any, list[int]] = defaultdict(list)
        for row in self._rows(outbox):
            if row["aggregate_id"]:
                versions[row["aggregate_id"]].append(row["headers"]["aggregate-version"])
        for thing_id, (_, version) in self._model.things.items():
            assert versions[thing_id] == list(range(1, version + 1))

    def _id(self, is_odd: bool) -> str:
        return str(UUID(int=2 * len(self._sent) + is_odd))

    def _any(self, status: str) -> bool:
        return any(known.status == status for known in self._model.commands.values())

    def _rows(self, table: Table) -> list[dict[str, Any]]:
        return rows(self.database, table)

    def _send(self, one: ReceivedMessage) -> None:
        self._sent.append(one)
        self._queue.append(one)

    def _read(self, messages: Sequence[ReceivedMessage]) -> list[DecodedMessage]:
        return [self._decoder.decode(one) for one in messages]

    def _applied(self, batch: Sequence[DecodedMessage]) -> None:
        for item in batch:
            self._model.deliver(item)

    def _be_faster(self, batch: Sequence[DecodedMessage]) -> None:
        try:
            self._elsewhere.apply(batch)
        except TransactionConflict:  # the first has locked a thing
            return
        self._applied(batch)

    def _before_the_end(self, do: Callable[[], object]) -> Any:
        """Have this done before the next unit of work writes."""
        write = Batch.write

        def first(batch: Batch) -> None:
            with patch.object(Batch, "write", write):
                do()
            write(batch)

        return patch.object(Batch, "write", first)

    def _die(self) -> None:
        raise Crash

    def _sabotage(self, command: Command) -> None:
        if self._model.fails(command):
            raise RuntimeError("the handler has a bug")


def impatient(connection: Any, record: object) -> None:
    connection.execute("SET lock_timeout = 50")
    connection.commit()


@pytest.mark.parametrize(
    ("database", "ordered_retries", "examples"),
    [
        ("postgresql", True, 5),
        ("sqlite", False, 10),
        pytest.param("postgresql", True, 15, marks=pytest.mark.long),
        pytest.param("postgresql", False, 15, marks=pytest.mark.long),
        pytest.param("sqlite", True, 30, marks=pytest.mark.long),
        pytest.param("sqlite", False, 30, marks=pytest.mark.long),
    ],
    indirect=["database"],
)
def test_any_interleaving_does_what_the_model_says(
    database, ordered_retries, examples, monkeypatch
):
    with Database(database.url.render_as_string(hide_password=False)) as other:
        if database.is_postgresql:
            event.listen(other.engine, "connect", impatient)
        clock = Clock()
        monkeypatch.setattr(database, "now", clock.now)
        monkeypatch.setattr(other, "now", clock.now)
        monkeypatch.setattr(attempts, "MAX_JITTER_FACTOR", 1)
        attributes = {
            "database": database,
            "other": other,
            "clock": clock,
            "ordered_retries": ordered_retries,
        }
        machine = type("Machine", (Interleavings,), attributes)
        run_state_machine_as_test(
            machine,
            settings=settings(max_examples=examples, stateful_step_count=40, deadline=None),
        )
