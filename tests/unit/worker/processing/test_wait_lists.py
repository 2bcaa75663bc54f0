"""Lines: whatever happens, each command ends once, and those of one aggregate in their order."""

import json
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from functools import partial
from random import Random
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest

from domain.messages import Command, CommandID
from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.tables import dead_letters, inbox, outbox, retries
from persistence.unit_of_work import UnitOfWork
from persistence.waiting.crash_counts import CommandCrashCounts
from persistence.waiting.due_commands import DueCommands
from persistence.waiting.kinds import Dated, WaitingCommand
from tests.sample.thing_table import things
from tests.support.batch_loops import LoopParts
from tests.support.component import component, rows
from tests.support.messages import CREATE, UPDATE, create, message, read, update
from tests.support.retrying import make_due
from tests.support.triggers import leave_out
from worker.amqp.intake import Delivery
from worker.amqp.wire import ReceivedMessage
from worker.definition.aggregate import AggregateKindAndId
from worker.dispatch import Dispatcher
from worker.operations.replaying import replay_dead_letter
from worker.processing import scheduler
from worker.processing.builtin import BuiltinHandlers, NotWaiting
from worker.processing.decisions import wait_after_database_error
from worker.processing.decoding import DecodedMessage
from worker.processing.settlement import Settlement
from worker.processing.wait_lists import WaitLists

THINGS = [UUID(int=2**100 + i) for i in range(3)]
MAX_STEPS = 500
ROUNDS = 60  # after which whatever waits must have ended


class Crash(BaseException):
    """The process dies here."""


class WaitListHarness:
    """A queue, consumers, and others who lock things."""

    def __init__(self, database: Database, seed: int, consumers: int = 1, **settings: Any) -> None:
        self.database = database
        self.chance = Random(seed)
        self.locked: set[UUID] = set()
        self.broken: set[UUID] = set()
        self.queue: list[ReceivedMessage] = []
        self.sent: dict[UUID, list[str]] = defaultdict(list)
        settings = {"max_attempts": 1000, **settings}
        self.component = component(database, self._sabotage, **settings)
        self.consumers = [self._consumer() for _ in range(consumers)]
        for thing in THINGS:
            self.queue.append(message(CREATE, create(thing)))
        self.take()

    def _sabotage(self, command: Command) -> None:
        if getattr(command, "thing_id", None) in self.broken:
            raise RuntimeError("the handler has a bug")

    def send(self, thing: UUID, **headers: Any) -> str:
        content = update(thing, f"{len(self.sent[thing])}")
        self.sent[thing].append(content["command_id"])
        self.queue.append(message(UPDATE, content, headers=headers))
        return content["command_id"]

    def line(self, thing: UUID, length: int) -> None:
        """Make a line of commands that have found a lock, which is free again."""
        self.locked = {thing}
        for _ in range(length):
            self.send(thing)
            self.take()
        assert len(self.waiting()) == length
        self.locked.clear()

    def cancel(self, command_id: str) -> str:
        """Send the wish to cancel a command, and return its id."""
        content = {"command_id": str(uuid4()), "cancels": command_id}
        self.queue.append(message("CancelCommand", content))
        return content["command_id"]

    def _consumer(self) -> LoopParts:
        return LoopParts(self.component)

    def take(self, count: int = 1000, *, acks: bool = True) -> None:
        """Apply what is first in the queue; without `acks`, it comes again."""
        consumer = self.chance.choice(self.consumers)
        consumer.scheduler.wake_up()
        consumer.intake.waiting += [Delivery(1, False, one) for one in self.queue[:count]]
        self._work(consumer)
        if acks:
            del self.queue[:count]

    def take_due(self) -> None:
        """Let the time of all have come that wait for one, and apply what is due."""
        make_due(self.database)
        consumer = self.chance.choice(self.consumers)
        consumer.scheduler.wake_up()
        self._work(consumer)

    def _work(self, consumer: LoopParts) -> None:
        """Let a consumer do all that it can now; things that others have locked are left out."""
        lock = Dispatcher.lock

        def leave_out(
            handlers: Dispatcher, commands: Any, **options: Any
        ) -> set[AggregateKindAndId]:
            taken = {("thing", thing) for thing in self.locked}
            return taken | lock(handlers, commands, **options)

        with patch.object(Dispatcher, "lock", leave_out):
            for _ in range(MAX_STEPS):
                if consumer.loop.seconds_until_work:
                    return
                consumer.loop.step()
        raise AssertionError("The consumer does not come to rest.")

    def keep_busy(self, thing: UUID, batch_size: int, batches: int) -> list[int]:
        """Keep the queue full of commands for a thing; return its list's length at each batch.

        The scheduler is never given a share of the time, so it only applies the rows that it owes.
        """
        (consumer,) = self.consumers
        lengths = []
        with patch.object(scheduler.Scheduler, "take_due", return_value=[]):
            while len(lengths) < batches:
                if not consumer.intake:
                    lengths.append(len(self.waiting()))
                    for _ in range(batch_size):
                        self.send(thing)
                    consumer.intake.waiting += [Delivery(1, False, one) for one in self.queue]
                    self.queue.clear()
                consumer.loop.step()
        return lengths

    def die(self, do: Callable[[], None]) -> None:
        """A consumer dies before its commit; another one begins, which has counted nothing."""
        with patch.object(UnitOfWork, "write", self.end_process), suppress(Crash):
            do()
        self.consumers = [self._consumer() for _ in self.consumers]

    def end_process(self, *_: Any) -> None:
        for consumer in self.consumers:  # nobody lowers the counts that were raised
            consumer.activity.crash_counts = CommandCrashCounts()
        raise Crash

    def waiting(self) -> list[dict[str, Any]]:
        return rows(self.database, retries)

    def applied(self, thing: UUID) -> list[str]:
        """Return the commands that have changed it, in the order of its versions."""
        events = [row for row in rows(self.database, outbox) if row["aggregate_id"] == thing]
        events.sort(key=lambda row: row["headers"]["aggregate-version"])
        return [json.loads(row["body"])["command_id"] for row in events][1:]  # but its creation

    def end(self) -> None:
        """Let every fault be over, and all end that waits."""
        self.locked.clear()
        self.broken.clear()
        for _ in range(ROUNDS):
            self.take()
            if not self.waiting():
                break
            DueCommands(self.database, "tests").restart_stalled_lists()
            self.take_due()
        assert not self.waiting()
        self.take()
        assert {*self.endings().values()} <= {"applied", "rejected", "failed"}

    def endings(self) -> dict[str, str]:
        return {str(row["command_id"]): row["status"] for row in rows(self.database, inbox)}


@pytest.fixture
def empty(database: Database) -> Iterator[Callable[[], Database]]:
    """Return what empties the database for another run."""

    def clean() -> Database:
        with database.engine.begin() as connection:
            for table in (*metadata.sorted_tables, things):
                connection.execute(table.delete())
        return database

    return clean


@pytest.fixture(params=["half", pytest.param("rest", marks=pytest.mark.long)])
def seeds(request: pytest.FixtureRequest, database: Database) -> Callable[[int], range]:
    """Return the seeds below a number: one half on SQLite, the other on PostgreSQL.

    `make long` runs the rest, too, so that each seed is tried on both.
    """
    is_first = database.is_postgresql is (request.param == "rest")
    return lambda count: range(count // 2) if is_first else range(count // 2, count)


def pass_by(harness: WaitListHarness, seconds: float) -> None:
    """Let so much time have passed for the commands that wait."""
    waiting = harness.waiting()
    with harness.database.engine.begin() as connection:
        for row in waiting:
            this = retries.update().where(retries.c.id == row["id"])
            connection.execute(this.values(due_at=row["due_at"] - timedelta(seconds=seconds)))


def trouble(harness: WaitListHarness) -> None:
    """Do one thing of many."""
    chance = harness.chance
    thing = chance.choice(THINGS)
    what = chance.random()
    if what < 0.4:
        harness.send(thing)
    elif what < 0.6:
        harness.take(chance.randint(1, 8), acks=chance.random() < 0.9)
    elif what < 0.7:
        harness.locked ^= {thing}
    elif what < 0.75:
        harness.broken ^= {thing}
    elif what < 0.8:
        make_due(harness.database)
        harness.take(chance.randint(1, 8))
    elif what < 0.85:
        harness.die(chance.choice([harness.take, harness.take_due]))
    else:
        harness.take_due()


@pytest.mark.parametrize("consumers", [1, 2])
def test_each_command_ends_once_and_the_lines_keep_their_order(empty, consumers, seeds):
    """One queue, and each delivery is settled before the next: so this is the order they came."""
    for seed in seeds(12 if consumers == 1 else 6):
        harness = WaitListHarness(empty(), seed, consumers)
        for _ in range(60):
            trouble(harness)
        harness.end()
        for thing in THINGS:
            assert harness.applied(thing) == harness.sent[thing], f"seed {seed}"


def test_a_new_command_waits_for_the_rest_of_a_line_whose_first_is_due(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 3)
    make_due(harness.database)
    harness.send(thing)
    harness.take()
    harness.end()
    assert harness.applied(thing) == harness.sent[thing]


def test_a_busy_aggregate_s_line_empties_while_new_commands_go_on_arriving(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 30)
    for _ in range(5):
        harness.send(thing)
        harness.take()
    assert not harness.waiting()
    assert harness.applied(thing) == harness.sent[thing]


@pytest.mark.parametrize("batch_size", [1, 7])
def test_a_list_empties_although_each_batch_brings_new_commands_for_it(empty, batch_size):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 14)

    lengths = harness.keep_busy(thing, batch_size, batches=20)

    assert lengths[-3:] == [0, 0, 0]
    assert lengths[1:] == sorted(lengths[1:], reverse=True)
    harness.take()
    assert harness.applied(thing) == harness.sent[thing]


def test_another_aggregate_never_waits_for_a_line(empty):
    harness = WaitListHarness(empty(), 1)
    harness.locked = {THINGS[0]}
    for thing in THINGS * 3:
        harness.send(thing)
    harness.take()
    assert [len(harness.applied(thing)) for thing in THINGS] == [0, 3, 3]


def test_without_ordered_retries_a_failed_attempt_holds_nobody_back(empty):
    harness, thing = WaitListHarness(empty(), 1, ordered_retries=False), THINGS[0]
    harness.broken = {thing}
    harness.send(thing)
    harness.take()
    harness.broken = set()
    harness.send(thing)
    harness.take()
    assert harness.applied(thing) == harness.sent[thing][1:]
    harness.end()
    assert harness.applied(thing) == harness.sent[thing][::-1]


def test_one_that_ends_its_processes_is_applied_alone_and_the_others_soon(empty):
    """Each death is counted for all that were started, and only one is at fault."""
    harness, killer = WaitListHarness(empty(), 1, max_attempts=3), UUID(int=9)
    harness.queue.append(message(CREATE, create(killer)))
    harness.take()
    harness.locked = {*THINGS, killer}
    bad = harness.send(killer)
    good = [harness.send(thing) for thing in THINGS]
    harness.take()
    harness.locked.clear()

    def run(settlement: Settlement, command: Command, *more: Any) -> Any:
        if str(command.command_id) == bad:
            harness.end_process()
        return applied(settlement, command, *more)

    applied, deaths = Settlement._run_handler, 0
    with patch.object(Settlement, "_run_handler", run):
        while harness.waiting():
            with suppress(Crash):
                harness.take_due()
                continue
            deaths += 1
            harness.consumers = [harness._consumer()]
    assert deaths == 3
    assert {harness.endings()[each] for each in good} == {"applied"}
    (letter,) = rows(harness.database, dead_letters)
    assert (letter["kind"], str(letter["command_id"])) == ("crash", bad)


def test_a_long_line_is_applied_a_command_at_a_time_where_each_takes_long(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 30)
    harness.consumers[0].processor._max_seconds = 0
    harness.send(thing)
    harness.take()
    assert harness.applied(thing) == harness.sent[thing]


def anything(harness: WaitListHarness) -> None:
    """Do one thing of more: send with a date, cancel, or send a copy."""
    chance, thing = harness.chance, harness.chance.choice(THINGS)
    known = [command for commands in harness.sent.values() for command in commands]
    what = chance.random()
    if what < 0.15:
        harness.send(thing, **{"x-delay": chance.choice([-5, 1000, 10**9])})
    elif what < 0.3 and known:
        harness.cancel(chance.choice(known))
    elif what < 0.4 and harness.queue:
        harness.queue.append(chance.choice(harness.queue))
    else:
        trouble(harness)


@pytest.mark.parametrize("consumers", [1, 2])
def test_each_command_is_applied_or_cancelled_and_never_both(empty, consumers, seeds):
    for seed in seeds(8):
        harness = WaitListHarness(empty(), seed, consumers, ordered_retries=seed % 2 == 0)
        for _ in range(80):
            anything(harness)
        harness.end()
        endings, letters = harness.endings(), rows(harness.database, dead_letters)
        cancelled = {str(letter["command_id"]) for letter in letters}
        assert {letter["kind"] for letter in letters} <= {"cancelled"}
        for thing in THINGS:
            applied = harness.applied(thing)
            assert len(applied) == len(set(applied))
            assert set(applied) | cancelled >= set(harness.sent[thing])
            assert not set(applied) & cancelled
            assert {endings[command] for command in applied} <= {"applied"}


def test_a_command_with_a_date_waits_for_it_and_holds_nobody_back(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    year = harness.database.now().year + 9
    later = harness.send(thing, **{"deliver-at": f"{year}-01-01T00:00:00Z"})
    now = harness.send(thing, **{"deliver-at": "2000-01-01T00:00:00Z"})
    harness.take()
    assert harness.applied(thing) == [now]
    (row,) = harness.waiting()
    assert (row["reason"], row["due_at"].year) == ("date", year)
    harness.end()
    assert harness.applied(thing) == [now, later]


def test_a_replayed_dead_letter_joins_the_end_of_the_line(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    first = harness.send(thing, **{"x-delay": 10**6})
    harness.take()
    harness.cancel(first)
    harness.take()
    harness.locked = {thing}
    others = [harness.send(thing) for _ in range(3)]
    harness.take()
    (letter,) = rows(harness.database, dead_letters)
    replay_dead_letter(harness.component, letter["id"], "ann")
    harness.take_due()
    assert [row["reason"] for row in harness.waiting()] == ["lock", "turn", "turn", "turn"]
    harness.end()
    assert harness.applied(thing) == [*others, first]


def test_a_command_can_be_cancelled_in_the_batch_in_which_it_comes(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    waits = harness.send(thing, **{"x-delay": 10**6})
    cancels = harness.cancel(waits)
    harness.take()
    assert (harness.endings()[waits], harness.endings()[cancels]) == ("failed", "applied")
    assert harness.waiting() == []


def test_a_waiting_command_is_cancelled_once(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    waits = harness.send(thing, **{"x-delay": 10**6})
    harness.take()
    first, second, unknown = (
        harness.cancel(waits),
        harness.cancel(waits),
        harness.cancel(str(uuid4())),
    )
    harness.take()
    endings = harness.endings()
    assert [endings[each] for each in (waits, first, second, unknown)] == [
        *("failed", "applied", "rejected", "rejected")
    ]
    codes = [json.loads(row["body"]).get("code") for row in rows(harness.database, outbox)]
    assert codes[-4:] == ["cancelled", None, "not-waiting", "not-found"]
    assert harness.applied(thing) == []


def test_a_date_that_nobody_can_read_makes_the_command_invalid(empty):
    harness = WaitListHarness(empty(), 1)
    harness.send(THINGS[0], **{"deliver-at": "tomorrow"})
    harness.take()
    assert [letter["kind"] for letter in rows(harness.database, dead_letters)] == ["invalid"]
    assert harness.applied(THINGS[0]) == harness.waiting() == []


def test_a_date_joins_the_line_at_its_time(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.locked = {thing}
    first = harness.send(thing)
    harness.take()
    soon = datetime.now(UTC) + timedelta(hours=1)
    dated = harness.send(thing, **{"deliver-at": soon.isoformat()})
    second = harness.send(thing)
    harness.take()
    with harness.database.engine.begin() as connection:
        has_date = retries.c.joins.is_not(None)
        connection.execute(retries.update().where(has_date).values(due_at=harness.database.now()))
    harness.consumers[0].scheduler.wake_up()
    harness._work(harness.consumers[0])
    third = harness.send(thing)
    harness.take()
    harness.end()
    assert harness.applied(thing) == [first, second, dated, third]


def test_a_new_command_comes_behind_what_was_due_before_it(empty):
    """Thousands may be due at once, and a consumer takes only some with each batch."""
    harness, thing = WaitListHarness(empty(), 1, batch_size=2), THINGS[0]
    for other in THINGS[1:]:
        harness.send(other, **{"x-delay": 10**6})
    dated = [harness.send(thing, **{"x-delay": 10**6 + place}) for place in range(2)]
    harness.take()
    pass_by(harness, 1001)
    new = harness.send(thing)
    harness.take()
    assert harness.applied(thing) == [*dated, new]


def test_what_the_database_refuses_in_a_line_costs_its_neighbours_no_attempt(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 3)
    leave_out(harness.database, "INSERT ON outbox", """NEW.body LIKE '%"1"%'""")
    for _ in range(9):
        harness.take_due()
    assert harness.applied(thing) == harness.sent[thing][:1]
    assert [row["reason"] for row in harness.waiting()] == ["turn", "attempt"]


def test_a_wish_to_cancel_that_meets_a_lock_waits_like_any_command(empty):
    harness = WaitListHarness(empty(), 1)
    wish = read("CancelCommand", {"command_id": str(uuid4()), "cancels": str(uuid4())})
    wait = wait_after_database_error("LockTimeout: lock timeout", harness.database.now())
    assert harness.consumers[0].processor.defer([wish], wait).counts == {"retrying": 1}
    assert [(row["reason"], row["line"]) for row in harness.waiting()] == [("lock", None)]


def test_a_line_goes_on_whose_first_command_others_have_ended(empty):
    """Who ended it did not see the next one, which was not committed yet."""
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 3)
    with harness.database.engine.begin() as connection:
        first = UUID(harness.sent[thing][0])
        connection.execute(retries.delete().where(retries.c.command_id == first))
        ended = inbox.update().where(inbox.c.command_id == first)
        connection.execute(ended.values(status="failed"))
    harness.end()
    assert harness.applied(thing) == harness.sent[thing][1:]


def test_a_line_that_others_have_locked_is_not_begun(empty):
    """Else a few busy consumers would count so many starts that all go through the queue."""
    harness, thing = WaitListHarness(empty(), 1, consumers=5), THINGS[0]
    harness.locked = {thing}
    for _ in range(20):
        harness.send(thing)
        harness.take()
    assert {row["starts"] for row in harness.waiting()} == {0}


find_waiting = BuiltinHandlers._find_waiting


def careless(handlers: BuiltinHandlers, command_id: UUID) -> DecodedMessage:
    """Cancel whatever has become of the command."""
    try:
        return find_waiting(handlers, command_id)
    except NotWaiting:
        row = WaitingCommand(0, command_id, 1, Dated(None, datetime.now(UTC)), None)
        return read(UPDATE, update(THINGS[0]))._replace(command_id=CommandID(command_id), row=row)


@pytest.mark.parametrize(
    ("mutant", "finds"),
    [
        (
            patch.object(DueCommands, "restart_stalled_lists"),
            test_a_line_goes_on_whose_first_command_others_have_ended,
        ),
        (
            patch.object(WaitLists, "_count_join"),
            test_a_busy_aggregate_s_line_empties_while_new_commands_go_on_arriving,
        ),
        (
            patch.object(scheduler, "ROWS_OWED_PER_JOIN", 1),
            partial(
                test_a_list_empties_although_each_batch_brings_new_commands_for_it, batch_size=7
            ),
        ),
        (
            patch.object(BuiltinHandlers, "_find_waiting", careless),
            partial(
                test_each_command_is_applied_or_cancelled_and_never_both, consumers=1, seeds=range
            ),
        ),
    ],
    ids=["no look for lines", "nothing owed", "one row owed", "cancel without condition"],
)
def test_a_mutant_is_caught(empty, mutant, finds):
    with mutant, pytest.raises(AssertionError):
        finds(empty)


def test_the_first_batch_of_a_consumer_joins_the_end_of_a_line_whatever_its_clock_says(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.line(thing, 1)
    with harness.database.engine.begin() as connection:  # the last one's clock was an hour ahead
        connection.execute(retries.update().values(place=retries.c.place + 3600 * 10**6))
    harness.consumers = [harness._consumer()]
    harness.send(thing)
    harness.take()
    harness.end()
    assert harness.applied(thing) == harness.sent[thing]


def test_commands_of_a_line_that_are_due_together_keep_their_places(empty):
    """The date comes while the first waits for its next attempt, and no consumer looks."""
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    harness.broken = {thing}
    harness.send(thing)
    harness.send(thing, **{"x-delay": 5000})
    harness.take()
    harness.broken.clear()
    pass_by(harness, 1000)
    harness.consumers = [harness._consumer()]
    harness.take()
    assert harness.applied(thing) == harness.sent[thing]


def on_one_date(harness: WaitListHarness, thing: UUID, count: int) -> None:
    """Send commands that all have the same date, and let it come."""
    date = (harness.database.now() + timedelta(hours=1)).isoformat()
    for _ in range(count):
        harness.send(thing, **{"deliver-at": date})
    harness.take()
    pass_by(harness, 3601)


@pytest.mark.parametrize("size", [1, 50])
@pytest.mark.parametrize("fault", ["broken", "locked"])
def test_commands_of_one_date_keep_their_order_when_the_first_has_to_wait(empty, size, fault):
    harness, thing = WaitListHarness(empty(), 1, batch_size=size), THINGS[0]
    on_one_date(harness, thing, 3)
    getattr(harness, fault).add(thing)
    harness.take()
    assert [row["reason"] for row in harness.waiting()].count("turn") == 2
    harness.end()
    assert harness.applied(thing) == harness.sent[thing]


def test_commands_of_one_date_keep_their_order_wherever_their_rows_lie(empty):
    harness, thing = WaitListHarness(empty(), 1, batch_size=1), THINGS[0]
    on_one_date(harness, thing, 3)
    first = harness.waiting()[0]
    harness.database.write(retries.delete().where(retries.c.id == first["id"]))
    harness.database.write(retries.insert(), first)  # the same row, at the end of the file
    harness.take()
    assert harness.applied(thing) == harness.sent[thing]


def test_a_command_with_a_date_that_ends_its_processes_holds_its_line(empty):
    harness, thing = WaitListHarness(empty(), 1), THINGS[0]
    on_one_date(harness, thing, 1)
    for _ in range(2):  # after the second, it has a pause
        harness.die(harness.take)
    harness.send(thing)
    harness.take()
    harness.end()
    assert harness.applied(thing) == harness.sent[thing]
