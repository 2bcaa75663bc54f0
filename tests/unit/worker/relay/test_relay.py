"""When the relay looks again; how its publishers publish is elsewhere."""

from collections.abc import Callable
from math import inf
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from persistence.engine.database import Database
from persistence.engine.errors import LockTimeout, StatementRefused, TransactionConflict
from tests.support.component import component
from worker.relay import relay as module
from worker.relay.relay import Relay
from worker.runtime import health, pause, stop
from worker.runtime.exceptions import StopRequested
from worker.runtime.health import Health
from worker.runtime.stop import StopFlag


class FakePublisher:
    kind = "event"

    def __init__(self) -> None:
        self.asks, self.next_turn_at, self.told = False, inf, 0

    def take_turn(self, session: object) -> bool:
        return self.asks

    def wake_up(self) -> None:
        self.told += 1


class World:
    """A relay with one publisher; nothing of it is real."""

    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now = 1000.0
        for part in (module, stop, pause, health):
            monkeypatch.setattr(part, "monotonic", lambda: self.now)
        monkeypatch.setattr(pause, "sleep", self.pass_by)
        self.health = Health(database, 30)
        self.relay = Relay(component(database), StopFlag(1), self.health)
        self.publisher = FakePublisher()
        self.relay._publishers = [self.publisher]
        self.waits: list[float] = []
        self.notifications: set[str] = set()
        self.taken = self.touches = 0
        self.lowest: list[int | None] = []
        self.session: Any = SimpleNamespace(
            fileno=lambda: 7,
            take_notified_kinds=self.take_notified_kinds,
            keep_alive=self.touch,
            check_clock_before_purge=lambda days: None,
            purge=lambda ending, days: 0,
            acquire=lambda: not self.lowest,
            lowest_outbox_id=lambda: self.lowest.pop(0),
        )
        self.turn()  # everything is due at the start
        self.turn()  # and notifications may have come with the answers
        self.waits.clear()
        self.publisher.told = self.taken = 0

    def take_notified_kinds(self) -> set[str]:
        self.taken += 1
        came, self.notifications = self.notifications, set()
        return came

    def touch(self) -> None:
        self.touches += 1

    def turn(self) -> None:
        with self.relay._pause.polling_connection(self.waits.append):
            self.relay._take_turns(self.session)

    def pass_by(self, seconds: float) -> None:
        self.now += seconds


@pytest.fixture
def world(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> World:
    return World(sqlite, monkeypatch)


def test_a_publisher_looks_only_for_news_of_its_own_kind(world):
    world.relay._note_possible_notification()
    world.notifications = {"reply"}
    world.turn()
    assert world.publisher.told == 0
    world.relay._note_possible_notification()
    world.notifications = {"reply", "event"}
    world.turn()
    assert world.publisher.told == 1


def test_news_that_came_with_another_answer_are_not_slept_over(world):
    world.publisher.asks = True
    world.notifications = {"event"}  # the driver read it together with our answer
    world.turn()
    assert world.waits == [0.0]
    world.turn()
    assert world.publisher.told == 1


def test_a_notified_publisher_has_its_turn_without_another_wait(world):
    steps = []
    world.publisher.wake_up = lambda: steps.append("woken")
    world.publisher.take_turn = lambda session: steps.append("turn")
    world.notifications = {"event"}
    world.relay._note_possible_notification()
    world.turn()
    assert steps == ["woken", "turn"]


def test_where_nothing_was_asked_and_nothing_came_the_driver_is_left_alone(world):
    world.turn()
    assert (world.taken, world.publisher.told) == (0, 0)


def test_what_the_descriptor_tells_is_taken(world):
    world.notifications = {"event"}
    world.relay._note_possible_notification()
    world.turn()
    assert (world.taken, world.publisher.told) == (1, 1)


def test_without_news_it_looks_for_itself_now_and_then(world):
    for _ in range(7):
        world.pass_by(1.0)
        world.turn()
    assert world.publisher.told == 2


@pytest.mark.parametrize(("wake_in", "waits"), [(-5.0, 0.0), (0.25, 0.25), (inf, 1.0)])
def test_no_wait_is_longer_than_a_publisher_or_the_heartbeats_allow(world, wake_in, waits):
    world.publisher.next_turn_at = world.now + wake_in
    world.turn()
    assert world.waits == [pytest.approx(waits)]


def test_the_session_is_never_silent_for_long(world):
    for _ in range(60):
        world.pass_by(1.0)
        world.turn()
    assert world.touches >= 6


def test_commands_that_cannot_be_forgotten_are_left_for_a_while(world):
    asked: list[float] = []

    def refused(ending: object, days: float) -> int:
        asked.append(world.now)
        raise StatementRefused("no right to delete")

    world.session.purge = refused
    world.pass_by(60)
    with pytest.raises(StatementRefused):
        world.turn()
    world.turn()  # in the next term
    assert len(asked) == 1


def stand_by(world: World, *lowest: int | None) -> list[str | None]:
    """Return what health says after each look for the lowest row."""
    seen: list[str | None] = []
    look: Callable[[], int | None] = world.session.lowest_outbox_id

    def looked() -> int | None:
        seen.append(world.health.not_ready_reason)
        return look()

    world.session.lowest_outbox_id = looked
    world.lowest = [*lowest, None]
    world.relay._stand_by(world.session)
    return seen[1:]


def test_a_relay_that_stands_by_is_not_ready_while_the_leader_leaves_a_row(world):
    assert stand_by(world, *[5] * 9)[-1] == "the relay that works leaves messages in the outbox"


@pytest.mark.parametrize(
    "lowest", [[None] * 12, [5, 6, 7, 8, 9, 10, 11, 12, 13, 14], [5, 5, 5, 5, None, 5, 5, 5, 5]]
)
def test_a_relay_that_stands_by_is_ready_while_the_outbox_moves(world, lowest):
    assert set(stand_by(world, *lowest)) == {None}


def test_who_becomes_the_leader_is_not_in_trouble_any_more(world):
    stand_by(world, *[5] * 9)
    assert world.health.not_ready_reason is None


def test_a_stop_is_seen_while_standing_by(world):
    world.lowest = [5] * 9
    world.relay._stop.set()
    with pytest.raises(StopRequested):
        world.relay._stand_by(world.session)


@pytest.mark.parametrize(
    "error", [LockTimeout("lock timeout"), TransactionConflict("busy"), StatementRefused("no")]
)
def test_a_relay_waits_for_the_database_at_its_start_as_a_consumer_does(world, monkeypatch, error):
    check = Mock(side_effect=[error, StopRequested])
    monkeypatch.setattr(module, "require_schema", check)
    world.relay.run()
    assert check.call_count == 2
