"""How batches are settled when the database objects; no broker is needed for that."""

import itertools
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from math import inf
from time import monotonic
from typing import Any
from unittest.mock import Mock
from uuid import UUID, uuid4

import pytest
from sqlalchemy import event, text
from structlog.testing import capture_logs
from worker.consumer.batches import CLOSED_FOR, FEW, Batches, Locks, Pace, Settle
from worker.consumer.waiting import QUIET, Due

from persistence.engine.bulk import PAGE_BYTES
from persistence.engine.database import Database
from persistence.engine.errors import (
    Collision,
    Conflict,
    Doubtful,
    Locked,
    PersistenceError,
    Refused,
    Silent,
    StorageUnavailable,
    TooSlow,
)
from persistence.messages.dead_letters import dead_letters
from persistence.messages.outbox import StoredCommand
from persistence.messages.retries import count_starts, retries
from persistence.unit_of_work import UnitOfWork
from tests.sample.thing_table import things
from tests.support.component import component, rows
from tests.support.intake import FakeIntake
from tests.support.messages import CREATE, UPDATE, create, message, update
from tests.support.postgresql import connect
from tests.support.retrying import LONG_AGO
from worker.amqp.channels import Delivery
from worker.component import Handlers, Named
from worker.consumer import batches as module
from worker.consumer import settlement
from worker.consumer import waiting as due_module
from worker.consumer.batch import BatchProcessor, BatchResult
from worker.consumer.decoding import Decoded

Objection = Callable[[list[int]], None]


class Objecting(Batches):
    """Remembers what was tried; `objection` may raise when asked to commit some."""

    tags: dict[UUID, int]
    tried: list[list[int]]
    waited: list[bool]
    objection: Objection

    def _way(self, batch: Sequence[Decoded]) -> Settle:
        way = super()._way(batch)

        def settle(batch: Sequence[Decoded], *, wait: bool) -> BatchResult:
            asked = [self.tags[one.command_id] for one in batch if one.command_id]
            self.tried.append(asked)
            self.waited.append(wait)
            self.objection(asked)
            return way(batch, wait=wait)

        return settle


class World:
    def __init__(self, database: Database) -> None:
        self.component = component(database)
        self.intake = FakeIntake()
        self.pace = Pace(50, 10)
        self.locks = Locks()
        self.endings: Counter[str] = Counter()
        self.takes_waiting = False  # until a test wants it: so none depends on how long it takes
        self.connect()

    def connect(self) -> None:
        """Begin on a new connection."""
        self.due = Due(self.component, Mock(takes_waiting=lambda: self.takes_waiting))
        self.batches = Objecting(self.component, self.intake, self.pace, self.locks, self.due)
        self.batches._cancelled_before = 0.0  # whatever is too slow is so by itself
        self.batches.tags = {}
        self.batches.tried = []
        self.batches.waited = []
        self.batches.objection = lambda tags: None

    @property
    def tried(self) -> list[list[int]]:
        return self.batches.tried

    @property
    def waited(self) -> list[bool]:
        return self.batches.waited

    def deliver(self, body: dict[str, str], *, maybe_poison: bool = False, **more: Any) -> None:
        tag = len(self.batches.tags) + 1
        kind = UPDATE if "value" in body else CREATE
        self.intake.waiting.append(Delivery(tag, maybe_poison, message(kind, body, **more)))
        self.batches.tags[UUID(body["command_id"])] = tag

    def settle(self, count: int, objection: Objection, steps: int = 200) -> Counter[str]:
        """Settle `count` creates; raise whatever the batches raise."""
        for _ in range(count):
            self.deliver(create(uuid4()))
        return self.go_on(objection, steps)

    def go_on(self, objection: Objection, steps: int = 200) -> Counter[str]:
        self.batches.objection = objection
        for _ in range(steps):
            if due_module.monotonic is monotonic:
                self.due._share_at = 0.0  # no test waits for the next share
            if not self.batches.idle:
                self.endings += self.batches.step()
        return self.endings


@pytest.fixture
def world(sqlite: Database) -> World:
    return World(sqlite)


def fine(tags: list[int]) -> None:
    """Object to nothing."""


def raising(error: Exception, times: int) -> Objection:
    """Object the first few times."""
    left = [error] * times

    def object_to(tags: list[int]) -> None:
        if left:
            raise left.pop()

    return object_to


def objecting(error: PersistenceError, *bad: int) -> Objection:
    """Object to every batch that holds one of these deliveries."""

    def object_to(tags: list[int]) -> None:
        if set(bad) & set(tags):
            raise error

    return object_to


def larger_than(size: int, error: PersistenceError) -> Objection:
    def object_to(tags: list[int]) -> None:
        if len(tags) > size:
            raise error

    return object_to


IN_AN_HOUR = {"x-delay": 3_600_000}
REFUSED, LOCKED = Refused("value too long"), Locked("lock timeout")


@pytest.mark.parametrize(
    ("error", "several", "one"),  # what it means for several commands, and for one alone
    [
        (Collision("c"), "fewer", "attempt"),
        (Conflict("c"), "fewer", "lock"),
        (LOCKED, "fewer", "lock"),
        (Doubtful("d"), "fewer", "lock"),
        (REFUSED, "fewer", "attempt"),
        (TooSlow("t"), "fewer", "attempt"),
        (Silent("s"), "fewer", "an outage"),
        (StorageUnavailable("away"), "an outage", "an outage"),
    ],
    ids=lambda value: type(value).__name__ if isinstance(value, Exception) else value,
)
def test_each_error_means_something_for_several_commands_and_for_one(sqlite, error, several, one):
    try:
        meant = "fewer" if World(sqlite).settle(4, larger_than(1, error))["applied"] == 4 else ""
    except PersistenceError:
        meant = "an outage"
    assert meant == several
    try:
        World(sqlite).settle(1, objecting(error, 1))
        (meant,) = [row["reason"] for row in rows(sqlite, retries)]
    except PersistenceError:
        meant = "an outage"
    assert meant == one


def test_what_was_committed_is_acknowledged(world):
    assert world.settle(3, fine) == {"applied": 3}
    assert world.intake.settled == [1, 2, 3]


def test_nothing_is_acknowledged_before_the_commit(world):
    world.settle(2, lambda tags: world.intake.settled.append(0))
    assert world.intake.settled == [0, 1, 2]


def test_a_collision_repeats_the_whole_batch(world):
    world.settle(4, raising(Collision("other"), 1))
    assert world.tried == [[1, 2, 3, 4], [1, 2, 3, 4]]


def test_a_second_collision_splits_the_batch(world):
    world.settle(4, raising(Collision("other"), 2))
    assert world.tried == [[1, 2, 3, 4], [1, 2, 3, 4], [1, 2], [3, 4]]


@pytest.mark.parametrize("bad", range(1, 8))
@pytest.mark.parametrize("error", [REFUSED, TooSlow("statement timeout"), Collision("other")])
def test_one_command_that_does_not_pass_costs_its_neighbours_nothing(world, bad, error):
    assert world.settle(7, objecting(error, bad)) == {"applied": 6, "retrying": 1}
    assert world.intake.settled == [1, 2, 3, 4, 5, 6, 7]


def test_commands_that_are_all_refused_all_wait_for_a_retry(world):
    assert world.settle(5, objecting(REFUSED, 1, 2, 3, 4, 5)) == {"retrying": 5}


def test_a_batch_is_isolated_in_few_steps(world):
    world.settle(50, objecting(REFUSED, 37))
    assert len(world.tried) < 20


def test_a_command_that_was_too_slow_is_tried_alone_when_it_comes_again(world):
    slow = create(uuid4())
    world.deliver(slow)
    assert world.go_on(raising(TooSlow("statement timeout"), 1)) == {"retrying": 1}
    world.deliver(create(uuid4()))
    world.deliver(slow)
    world.deliver(create(uuid4()))
    world.go_on(fine)
    assert [len(tags) for tags in world.tried] == [1, 1, 1, 1]


def test_a_conflict_is_tried_again_whole(world):
    assert world.settle(2, raising(Conflict("deadlock"), 1)) == {"applied": 2}
    assert world.tried == [[1, 2]] * 2


def test_what_all_have_to_wait_for_is_told_and_the_batch_is_kept(world):
    with pytest.raises(StorageUnavailable):
        world.settle(3, objecting(StorageUnavailable("gone"), 1, 2, 3))
    assert world.intake.settled == []
    assert world.go_on(fine) == {"applied": 3}


def test_only_what_fails_although_a_write_works_is_rehearsed(world):
    """Else one command that has to wait would keep the consumer from the queue for ever."""
    gone = objecting(StorageUnavailable("gone"), *range(1, 21))
    with pytest.raises(StorageUnavailable):
        world.settle(20, gone)
    assert not world.batches.failed
    with pytest.raises(StorageUnavailable):
        world.go_on(gone)
    assert world.batches.failed
    world.go_on(fine)
    assert not world.batches.failed


@pytest.mark.parametrize("error", [TooSlow("statement timeout"), Silent("no answer")])
def test_a_batch_that_is_too_slow_becomes_smaller_until_it_passes(world, error):
    assert world.settle(50, larger_than(5, error)) == {"applied": 50}
    assert world.intake.settled == list(range(1, 51))


def test_a_single_command_that_is_not_answered_waits(world):
    with pytest.raises(Silent):
        world.settle(1, objecting(Silent("no answer"), 1))
    assert world.batches.unsettled


def test_a_bug_of_ours_acknowledges_nothing(world):
    with pytest.raises(ZeroDivisionError):
        world.settle(2, raising(ZeroDivisionError(), 1))
    assert world.intake.settled == []


# What waits for a lock


def test_only_the_command_that_needs_the_lock_waits(world):
    assert world.settle(50, objecting(LOCKED, 37)) == {"applied": 49, "retrying": 1}
    assert sorted(world.intake.settled) == list(range(1, 51))
    assert not world.batches.all_wait


def test_it_waits_in_the_line_of_its_aggregate_and_says_why(world):
    world.settle(5, objecting(LOCKED, 3))
    (row,) = rows(world.component.database, retries)
    assert (row["reason"], row["attempt"], row["error"]) == ("lock", 1, "Locked: lock timeout")


def test_later_commands_for_the_same_aggregate_stay_behind_it(world):
    thing = uuid4()
    world.deliver(create(thing))
    world.go_on(objecting(LOCKED, 1))
    world.deliver(update(thing, "a"))
    world.deliver(create(uuid4()))
    world.deliver(update(thing, "b"))
    assert world.go_on(fine) == {"applied": 1, "retrying": 3}
    waiting = [(row["line"], row["reason"]) for row in rows(world.component.database, retries)]
    assert waiting == [(thing, "lock"), (thing, "turn"), (thing, "turn")]


def test_a_lock_on_everything_is_an_outage_in_which_all_are_kept(world):
    with pytest.raises(Locked):
        world.settle(50, objecting(LOCKED, *range(1, 51)))
    assert len(world.intake.settled) <= FEW
    assert world.batches.unsettled


def test_after_a_lock_on_everything_all_are_applied_in_their_order(world):
    with pytest.raises(Locked):
        world.settle(50, objecting(LOCKED, *range(1, 51)))
    waiting = len(world.intake.settled)
    assert world.go_on(fine) == {"applied": 50 - waiting, "retrying": waiting}
    assert world.intake.settled[waiting:] == sorted(world.intake.settled[waiting:])


def test_however_many_rows_are_locked_the_others_go_on(world):
    settled = world.settle(500, objecting(LOCKED, *range(1, 400, 13)), 500)
    assert settled == {"applied": 469, "retrying": 31}


def test_nobody_waits_again_for_a_row_that_stays_locked(world, monkeypatch):
    passed, thing, lock = [0.0], uuid4(), Handlers.lock
    monkeypatch.setattr(module, "monotonic", lambda: monotonic() + passed[0])
    monkeypatch.setattr(settlement, "LONG", 0)
    world.deliver(create(thing))
    world.go_on(fine)
    locked = lambda *given, **how: {("thing", thing)} | lock(*given, **how)  # noqa: E731 - once
    monkeypatch.setattr(Handlers, "lock", locked)
    world.locks.hold()
    world.deliver(update(thing, "a"))
    world.go_on(fine)
    for _ in range(8):
        passed[0] += 0.4 * module.KNOWN_FOR
        again(world)
        world.go_on(fine)
    assert world.waited == [True] + 9 * [False]


def closing(*kinds: str) -> Objection:
    """Object as the database does where the tables of these aggregates are locked."""

    def object_to(tags: list[int]) -> None:
        for kind in kinds:
            error = Locked("lock timeout")
            error.kind = kind
            raise error

    return object_to


def test_a_locked_table_moves_no_backlog_into_ours(world):
    for _ in range(3):
        with suppress(Locked):
            world.settle(20, closing("thing"))
    assert world.batches.all_wait
    assert world.intake.settled == rows(world.component.database, retries) == []
    assert 0 < world.batches.idle <= CLOSED_FOR


def test_what_a_locked_table_kept_is_applied_in_its_order(world, monkeypatch):
    with pytest.raises(Locked):
        world.settle(20, closing("thing"))
    monkeypatch.setattr(module, "monotonic", lambda: monotonic() + CLOSED_FOR)
    assert world.go_on(fine) == {"applied": 20}
    assert world.intake.settled == list(range(1, 21))


@pytest.mark.parametrize(
    "error",
    [Conflict("serialization"), Doubtful("no such function"), TooSlow("cancelled by somebody")],
    ids=lambda error: type(error).__name__,
)
def test_what_the_database_refuses_one_command_delays_no_other(world, error):
    world.batches._cancelled_before = inf
    assert world.settle(20, objecting(error, 7), 60) == {"applied": 19, "retrying": 1}


@pytest.mark.parametrize("error", [StorageUnavailable("no such server"), Silent("no answer")])
def test_one_command_for_which_the_database_seems_away_delays_no_other(world, error):
    with suppress(StorageUnavailable):  # nobody knows yet that it is one command's affair
        world.settle(20, objecting(error, 7))
    assert world.go_on(objecting(error, 7), 60) == {"applied": 19, "retrying": 1}


def test_while_no_write_passes_nothing_is_tried_and_nobody_blamed(world, monkeypatch):
    def no_write(database: Database) -> None:
        raise StorageUnavailable("read-only")

    gone = StorageUnavailable("gone")
    monkeypatch.setattr(module, "require_write", no_write)
    for _ in range(3):
        with pytest.raises(StorageUnavailable):
            world.settle(2, objecting(gone, 1))
    assert world.tried == [[1, 2]]
    monkeypatch.undo()
    assert world.go_on(fine) == {"applied": 6}


def test_a_lock_on_our_own_tables_holds_nobody_but_all(world, monkeypatch):
    def no_write(database: Database) -> None:
        raise Locked("lock timeout")

    monkeypatch.setattr(module, "require_write", no_write)
    with pytest.raises(StorageUnavailable):
        world.settle(1, objecting(LOCKED, 1))
    assert world.batches.failed


@pytest.mark.parametrize("error", [LOCKED, Doubtful("permission denied")])
def test_the_line_about_a_command_that_waits_names_it(world, error):
    body = create(uuid4())
    world.deliver(body)
    with capture_logs() as logs:
        world.go_on(objecting(error, 1))
    (line,) = [log for log in logs if log["log_level"] == "warning"]
    assert (str(line["command_id"]), str(line["aggregate_id"])) == (
        body["command_id"],
        body["thing_id"],
    )


def test_a_column_that_changes_its_type_under_a_worker_costs_no_attempt(postgresql):
    world = World(postgresql)
    world.deliver(create(thing_id := uuid4()))
    for value in range(10):  # by then the driver has prepared its statements
        world.deliver(update(thing_id, f"{value}"))
        world.go_on(fine, steps=1)
    with connect(postgresql.url) as administrator:
        administrator.execute(text("ALTER TABLE sample_things ALTER value TYPE varchar(9999)"))
    world.deliver(update(thing_id, "last"))
    assert world.go_on(fine) == {"applied": 12}
    assert world.tried[-2:] == [[12], [12]]


def reasons(world: World) -> list[str]:
    """Return why the commands wait, in their order."""
    return [row["reason"] for row in rows(world.component.database, retries)]


def test_what_has_returned_twice_is_set_aside_in_its_order_before_anything_is_applied(world):
    thing = uuid4()
    world.settle(1, fine)
    for body in (create(thing), update(thing, "red"), update(thing, "blue")):
        world.deliver(body, maybe_poison=True)
    world.deliver(update(thing, "new"))
    world.go_on(fine, steps=1)
    assert reasons(world) == ["attempt", "turn", "turn"]
    assert world.tried[1:] == [[2, 3, 4]]
    world.takes_waiting = True
    world.due.news()
    assert world.go_on(fine)["applied"] == 5
    assert "new" in [row["value"] for row in rows(world.component.database, things)]


def test_commands_without_an_aggregate_are_set_aside_too(world):
    for tag in (1, 2):
        command_id = uuid4()
        body = {"command_id": str(command_id), "cancels": str(uuid4())}
        world.intake.waiting.append(Delivery(tag, True, message("CancelCommand", body)))
        world.batches.tags[command_id] = tag
    world.go_on(fine, steps=1)
    assert reasons(world) == ["attempt"] * 2


def again(world: World, starts: int = 0) -> None:
    """Let the time of what waits have come, and so many processes have ended with it."""
    database = world.component.database
    with database.engine.begin() as connection:
        connection.execute(retries.update().values(starts=starts, due_at=database.now()))
    world.takes_waiting = True
    world.due.news()


def test_commands_with_which_a_process_has_ended_are_applied_alone(world):
    world.settle(3, objecting(REFUSED, 1, 2, 3))
    before = len(world.tried)
    again(world, starts=1)
    assert world.go_on(fine)["applied"] == 3
    assert world.tried[before:] == [[1], [2], [3]]


def test_a_command_that_ends_every_process_becomes_a_dead_letter(world):
    world.settle(1, objecting(REFUSED, 1))
    again(world, starts=world.component.settings.max_attempts)
    assert world.go_on(fine)["failed"] == 1
    (letter,) = rows(world.component.database, dead_letters)
    assert letter["kind"] == "crash"


@pytest.mark.parametrize("starts", [0, 1])
def test_a_start_is_counted_until_the_process_has_survived_it(world, monkeypatch, starts):
    """A process that ends takes nothing back; a second one waits before it tries the command."""

    def waiting() -> tuple[int, bool]:
        (row,) = rows(world.component.database, retries)
        return row["starts"], row["due_at"] > world.component.database.now()

    def write(unit: UnitOfWork) -> None:
        raise StorageUnavailable("gone")

    def look_and_survive(processor: BatchProcessor) -> None:
        during.append(waiting())
        survive(processor)

    during: list[tuple[int, bool]] = []
    survive = BatchProcessor._take_back_starts
    world.settle(1, objecting(REFUSED, 1))
    again(world, starts)
    monkeypatch.setattr(UnitOfWork, "write", write)
    monkeypatch.setattr(BatchProcessor, "_take_back_starts", look_and_survive)
    with pytest.raises(StorageUnavailable):
        world.go_on(fine)
    assert during[-1] == (starts + 1, starts > 0)
    assert waiting()[0] == starts


def test_batches_of_new_commands_take_shares_of_those_that_are_due_along(world, monkeypatch):
    now = monotonic()
    monkeypatch.setattr(due_module, "monotonic", lambda: now)
    monkeypatch.setattr(due_module, "SHARE", 4)
    monkeypatch.setattr(due_module, "RATE", 10)
    for _ in range(30):
        world.deliver(create(uuid4()), headers=IN_AN_HOUR)
    world.go_on(fine, steps=1)
    world.takes_waiting = True
    world.due.news()
    world.go_on(fine, steps=1)  # a look, at which none is due
    again(world)
    for seconds, new in ((0, 1), (0.3, 2), (0.2, 1), (0.3, 5), (0.2, 1), (QUIET + 0.1, 0)):
        now += seconds
        world.settle(new, fine, steps=1)
    assert [len(tags) for tags in world.tried[1:]] == [4 + 1, 2, 4 + 1, 5, 6 + 1, 16]


def test_due_and_new_commands_take_turns_in_batches_of_one(world, monkeypatch):
    world.settle(2, objecting(REFUSED, 1, 2))
    again(world)
    monkeypatch.setattr(Pace, "size", 1)
    world.settle(2, fine)
    assert world.tried[-4:] == [[1], [3], [2], [4]]


def test_a_command_that_waits_for_a_lock_is_tried_without_new_ones(world):
    world.settle(1, objecting(LOCKED, 1))
    again(world)
    world.settle(2, fine)
    assert world.tried[-2:] == [[1], [2, 3]]


def test_a_due_command_that_a_new_one_has_to_follow_is_tried_once(world):
    thing = uuid4()
    world.deliver(create(thing), headers=IN_AN_HOUR)
    world.go_on(fine)
    again(world)
    world.deliver(update(thing, "new"))
    assert world.go_on(fine) == {"retrying": 1, "applied": 2}


def test_a_new_command_comes_behind_a_date_for_which_a_bite_had_no_room(world):
    """What is due is read up to a number of commands, and up to a number of bytes."""
    thing, database = uuid4(), world.component.database
    world.deliver(create(thing))
    world.deliver(update(thing, "dated"), headers=IN_AN_HOUR)
    world.go_on(fine)
    again(world)
    with world.component.unit_of_work() as unit:
        for _ in range(2):
            unit.retries.add(StoredCommand(b" " * PAGE_BYTES), LONG_AGO)
        unit.commit()
    world.deliver(update(thing, "new"))
    world.go_on(fine)
    assert [row["value"] for row in rows(database, things)] == ["new"]


def test_a_locked_table_is_tried_again_with_one_of_the_commands_that_wait_for_it(world):
    with pytest.raises(Locked):
        world.settle(20, closing("thing"))
    assert len(world.batches.failed) == 1


def test_what_waited_before_a_table_was_locked_comes_first(world, monkeypatch):
    thing, passed = uuid4(), [0.0]
    monkeypatch.setattr(module, "monotonic", lambda: monotonic() + passed[0])
    world.deliver(create(thing))
    world.go_on(fine)
    world.deliver(update(thing, "first"))
    world.go_on(objecting(REFUSED, 2))
    assert reasons(world) == ["attempt"]
    world.deliver(update(thing, "second"))
    for _ in range(9):
        with suppress(Locked):
            world.go_on(closing("thing"), steps=1)
    again(world)
    for _ in range(9):
        with suppress(Locked):
            world.go_on(closing("thing"), steps=1)
    passed[0] += 60
    world.go_on(fine)
    assert [row["value"] for row in rows(world.component.database, things)] == ["second"]


@pytest.mark.parametrize("statement", range(1, 21))
def test_whichever_statement_fails_every_delivery_is_applied_in_its_order(world, statement):
    world.takes_waiting, thing, count = True, uuid4(), itertools.count(1)
    for body in (create(thing), update(thing, "red"), update(thing, "blue")):
        world.deliver(body)
    world.pace._size = world.pace._most = 1

    @event.listens_for(world.component.database.engine, "before_cursor_execute")
    def fail_once(*_: object) -> None:
        if next(count) == statement:
            raise StorageUnavailable("away")

    with pytest.raises(StorageUnavailable):
        world.go_on(fine)
    world.go_on(fine)
    assert world.intake.settled == [1, 2, 3]
    assert [row["value"] for row in rows(world.component.database, things)] == ["blue"]


def test_a_line_that_cannot_go_on_has_one_turn_before_a_new_command(world, monkeypatch):
    """Its first command waits for a second aggregate, which the new one does not name."""
    thing, lock = uuid4(), Handlers.lock

    def second_is_locked(handlers: Handlers, commands: Any, *, wait: bool) -> set[Named]:
        needs_it = any(getattr(command, "value", None) == "first" for command in commands)
        return lock(handlers, commands, wait=wait) | ({("thing", thing)} if needs_it else set())

    monkeypatch.setattr(Handlers, "lock", second_is_locked)
    world.takes_waiting = True
    world.deliver(create(thing))
    world.deliver(update(thing, "first"))
    world.go_on(fine, steps=4)
    world.deliver(update(thing, "second"))
    world.deliver(create(uuid4()))
    world.due.news()
    world.go_on(fine, steps=9)
    assert world.intake.settled == [1, 2, 3, 4]


@pytest.mark.parametrize("error", [LOCKED, Doubtful("no such function")])
def test_a_command_that_waits_again_and_again_stops_no_other(world, error):
    world.settle(1, objecting(error, 1))
    for _ in range(FEW + 1):
        again(world)
        with suppress(PersistenceError):
            world.go_on(objecting(error, 1), steps=3)
    assert world.settle(2, objecting(error, 1, 2), steps=9)["applied"] == 1


@pytest.mark.parametrize("error", [REFUSED, TooSlow("statement timeout")])
def test_a_command_keeps_its_date_when_its_batch_fails(world, error):
    world.deliver(create(uuid4()), headers=IN_AN_HOUR)
    world.go_on(raising(error, 1), steps=1)
    assert reasons(world) == ["date"]


@pytest.mark.parametrize("looks", range(1, 5))
def test_whenever_a_locked_table_is_tried_again_its_first_command_is_first(
    world, monkeypatch, looks
):
    monkeypatch.setattr(module, "monotonic", lambda: 0.0)
    with pytest.raises(Locked):
        world.settle(4, closing("thing"))
    clock = itertools.chain([0.0] * looks, itertools.repeat(2 * CLOSED_FOR))
    monkeypatch.setattr(module, "monotonic", lambda: next(clock))
    world.batches.objection = fine
    for _ in range(9):
        world.batches.step()
    assert world.intake.settled == [1, 2, 3, 4]


def test_a_due_command_of_a_locked_table_is_not_read_without_a_pause(world, monkeypatch):
    monkeypatch.setattr(module, "monotonic", lambda: 0.0)
    world.settle(1, objecting(REFUSED, 1))
    again(world)
    with pytest.raises(Locked):
        world.go_on(closing("thing"))
    world.batches.step()
    world.due._busy_until = 0.0  # no new command has come for a while
    assert world.batches.idle > 0


def test_a_date_comes_first_also_between_two_shares(world, monkeypatch):
    thing = uuid4()
    monkeypatch.setattr(due_module, "monotonic", lambda: 0.0)
    world.deliver(create(thing))
    world.deliver(update(thing, "dated"), headers=IN_AN_HOUR)
    world.settle(1, objecting(REFUSED, 3))
    with world.component.database.engine.begin() as connection:
        attempt = retries.update().where(retries.c.reason == "attempt")
        connection.execute(attempt.values(due_at=world.component.database.now()))
    world.takes_waiting = True
    world.due.news()
    world.go_on(fine, steps=1)
    again(world)
    assert world.due.next_look > 0
    world.deliver(update(thing, "new"))
    world.go_on(fine)
    assert reasons(world) == []
    assert "new" in [row["value"] for row in rows(world.component.database, things)]


def test_a_start_that_an_outage_has_left_is_taken_for_no_death(world, monkeypatch):
    def until_the_start(database: Database, ids: set[int], more: int = 1, **due: Any) -> None:
        if more < 0:
            raise StorageUnavailable("gone")
        count_starts(database, ids, **due)

    world.settle(1, objecting(REFUSED, 1))
    again(world, starts=world.component.settings.max_attempts - 1)
    with monkeypatch.context() as outage:
        outage.setattr("worker.consumer.steps.count_starts", until_the_start)
        outage.setattr(UnitOfWork, "write", Mock(side_effect=StorageUnavailable("gone")))
        with pytest.raises(StorageUnavailable):
            world.go_on(fine)
    again(world, starts=world.component.settings.max_attempts)  # as it is, but due
    tags = world.batches.tags
    world.connect()
    world.batches.tags = tags
    assert world.go_on(fine)["applied"] == 1
