"""Follow-ups in scenarios, in memory and on both databases."""

from dataclasses import replace
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from pytest_bdd import given, scenario

from domain import Change, CommandAccepted, DomainError, Event, NotFound, handles
from domain.ids import derive_command_id
from tests.sample import with_follow_ups
from tests.sample.with_deadlines import TICKET, Reserve
from tests.sample.with_follow_ups import Ring, Start, Timer, TimerDTO, TimerHandler, Tinker
from worker import Aggregate
from worker.processing.follow_ups import InvalidFollowUp
from worker.testing import World
from worker.testing.backends import Backend, MemoryBackend, SQLBackend
from worker.testing.scenarios import Facade

MINUTE = timedelta(minutes=1)


@pytest.fixture
def kind(backend: Backend, monkeypatch: pytest.MonkeyPatch) -> Aggregate:
    monkeypatch.setenv("AGGREGATES", with_follow_ups.__name__)
    if isinstance(backend, SQLBackend):
        with_follow_ups.make_table(backend._database.engine)
    return with_follow_ups.TIMER


@scenario("deadlines.feature", "A timer rings when its time has come")
def test_the_steps_for_passing_time(backend: Backend) -> None:
    """Run the scenario on each backend."""


@given("a timer for an hour")
def a_timer(world: World) -> None:
    world.handle(Start(timer_id=world.id, seconds=3600))


def test_a_follow_up_waits_with_its_derived_id_until_its_time(world: World) -> None:
    start = Start(timer_id=world.id)
    world.handle(start)
    (waiting,) = world.follow_ups
    assert waiting.due_at == world.now + MINUTE
    assert waiting.command.command_id == derive_command_id(start.command_id, "timer.Ring", 0)
    world.advance(MINUTE - timedelta(microseconds=1))
    assert world.follow_ups == [waiting]
    world.advance(timedelta(microseconds=1))
    assert world.follow_ups == []
    assert world.outcomes[-1].command_id == waiting.command.command_id
    assert world.view().rings == 1


def test_follow_ups_of_follow_ups_count_from_their_cause_and_come_in_order(world: World) -> None:
    started_at = world.now
    world.handle(Start(timer_id=world.id, seconds=150))
    world.handle(Start(timer_id=world.other_id, seconds=60, times=9))
    world.advance(3.5 * MINUTE)
    rung = [vars(outcome)["timer_id"] for outcome in world.outcomes[2:]]
    assert rung == [world.other_id, world.other_id, world.id, world.other_id]
    assert [each.due_at for each in world.follow_ups] == [started_at + 4 * MINUTE]
    assert world.now == started_at + 3.5 * MINUTE


def test_unchanged_undoes_changes_and_keeps_follow_ups_in_order(world: World) -> None:
    world.handle(Start(timer_id=world.id))
    world.handle(Tinker(timer_id=world.id, way="unchanged"))
    assert type(world.outcomes[-1]) is CommandAccepted
    assert (world.view().rings, world.view().version) == (0, 1)
    world.advance()
    assert [vars(outcome)["remaining"] for outcome in world.outcomes[2:]] == [0, 1, 0]


class MeddlingHandler(TimerHandler):
    """Writes by SQL or by its repository, and then returns `unchanged()` or rejects."""

    def __init__(self, repository: Any, *, unit_of_work: Any) -> None:
        super().__init__(repository)
        self._unit_of_work = unit_of_work

    @handles(Tinker)
    def tinker(self, command: Tinker) -> Change:
        if command.way == "save":
            event = Event(command_id=command.command_id)
            self.repository.save(Timer(TimerDTO(uuid4())), [event])
            return self.unchanged()
        insert = TICKET.mapping.table.insert().values(id=command.timer_id, state="x", version=1)
        self._unit_of_work.session.execute(insert)
        if command.way == "reject":
            raise DomainError("No.")
        return self.unchanged()


@pytest.fixture
def meddling_world(kind: Aggregate, backend: Backend) -> World:
    meddling = replace(
        kind, handler=MeddlingHandler, dependencies=lambda unit, _: {"unit_of_work": unit}
    )
    return World(Facade(meddling, backend))


def test_a_rejection_undoes_sql(meddling_world: World) -> None:
    meddling_world.handle(Tinker(timer_id=meddling_world.id, way="reject"))
    assert isinstance(meddling_world.error, DomainError)
    with pytest.raises(NotFound):
        meddling_world.view(of="ticket")


def test_a_handler_that_writes_cannot_return_unchanged(meddling_world: World) -> None:
    with pytest.raises(TypeError, match="has written to the database, and returned"):
        meddling_world.handle(Tinker(timer_id=meddling_world.id, way="unchanged"))


def test_a_handler_that_saves_cannot_return_unchanged(meddling_world: World) -> None:
    with pytest.raises(TypeError, match="has saved an aggregate, but returned"):
        meddling_world.handle(Tinker(timer_id=meddling_world.id, way="save"))


def test_a_command_that_a_listener_rejects_leaves_no_follow_up(world: World) -> None:
    def reject(event: Event) -> None:
        raise DomainError("No.")

    world.facade.commands.register(reject)
    world.handle(Start(timer_id=world.id))
    assert isinstance(world.error, DomainError)
    assert world.follow_ups == []


def test_a_follow_up_that_cannot_be_encoded_fails_its_cause(world: World) -> None:
    world.handle(Start(timer_id=world.id))
    before = world.follow_ups
    with pytest.raises(InvalidFollowUp, match="The follow-up Ring cannot be"):
        world.handle(Tinker(timer_id=world.id, way="unreadable"))
    assert world.follow_ups == before
    assert world.view().rings == 0


def test_a_follow_up_for_another_aggregate_is_rejected_or_applied(world: World) -> None:
    world.handle(Start(timer_id=world.id))
    world.handle(Tinker(timer_id=world.id, way="pay"))
    world.advance()
    assert isinstance(world.error, NotFound)
    world.handle(Reserve(ticket_id=world.id))
    world.handle(Tinker(timer_id=world.id, way="pay"))
    world.advance(30 * MINUTE)
    assert world.view(of="ticket").state == "paid"
    assert type(world.outcomes[-1]) is CommandAccepted


def test_a_bug_in_a_follow_up_is_raised_and_it_keeps_waiting(world: World) -> None:
    world.handle(Start(timer_id=world.id))
    world.handle(Tinker(timer_id=world.id, way="bug later"))
    with pytest.raises(RuntimeError, match="a bug"):
        world.advance()
    assert [type(each.command) for each in world.follow_ups] == [Tinker, Ring]


@pytest.fixture
def world_with_short_chains(monkeypatch: pytest.MonkeyPatch) -> World:
    monkeypatch.setattr("worker.testing.follow_ups.MAX_CHAIN_LENGTH_WITHOUT_DELAY", 20)
    return World(Facade(with_follow_ups.TIMER, MemoryBackend()))


def test_a_follow_up_that_causes_itself_for_ever_fails_the_test(
    world_with_short_chains: World,
) -> None:
    world = world_with_short_chains
    world.handle(Start(timer_id=world.id, seconds=0, times=30))
    with pytest.raises(AssertionError, match="Ring seems to cause itself for ever"):
        world.advance()


def test_a_long_series_with_delays_is_not_taken_for_an_endless_one(
    world_with_short_chains: World,
) -> None:
    world = world_with_short_chains
    world.handle(Start(timer_id=world.id, times=30))
    world.advance(30 * MINUTE)
    assert world.view().rings == 30


@pytest.mark.parametrize(("by", "error"), [(-MINUTE, ValueError), (60, TypeError)])
def test_advance_needs_a_duration(by: Any, error: type[Exception]) -> None:
    with pytest.raises(error, match="`advance`"):
        World(Facade(with_follow_ups.TIMER, MemoryBackend())).advance(by)
