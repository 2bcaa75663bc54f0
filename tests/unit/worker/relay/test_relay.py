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


class RelayHarness:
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
            self.relay._run_publishers_then_wait(self.session)

    def pass_by(self, seconds: float) -> None:
        self.now += seconds


@pytest.fixture
def harness(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> RelayHarness:
    return RelayHarness(sqlite, monkeypatch)


def test_a_publisher_looks_only_for_news_of_its_own_kind(harness):
    harness.relay._expect_notifications()
    harness.notifications = {"reply"}
    harness.turn()
    assert harness.publisher.told == 0
    harness.relay._expect_notifications()
    harness.notifications = {"reply", "event"}
    harness.turn()
    assert harness.publisher.told == 1


def test_news_that_came_with_another_answer_are_not_slept_over(harness):
    harness.publisher.asks = True
    harness.notifications = {"event"}  # the driver read it together with our answer
    harness.turn()
    assert harness.waits == [0.0]
    harness.turn()
    assert harness.publisher.told == 1


def test_a_notified_publisher_has_its_turn_without_another_wait(harness):
    steps = []
    harness.publisher.wake_up = lambda: steps.append("woken")
    harness.publisher.take_turn = lambda session: steps.append("turn")
    harness.notifications = {"event"}
    harness.relay._expect_notifications()
    harness.turn()
    assert steps == ["woken", "turn"]


def test_where_nothing_was_asked_and_nothing_came_the_driver_is_left_alone(harness):
    harness.turn()
    assert (harness.taken, harness.publisher.told) == (0, 0)


def test_what_the_descriptor_tells_is_taken(harness):
    harness.notifications = {"event"}
    harness.relay._expect_notifications()
    harness.turn()
    assert (harness.taken, harness.publisher.told) == (1, 1)


def test_without_news_it_looks_for_itself_now_and_then(harness):
    for _ in range(7):
        harness.pass_by(1.0)
        harness.turn()
    assert harness.publisher.told == 2


@pytest.mark.parametrize(("wake_in", "waits"), [(-5.0, 0.0), (0.25, 0.25), (inf, 1.0)])
def test_no_wait_is_longer_than_a_publisher_or_the_heartbeats_allow(harness, wake_in, waits):
    harness.publisher.next_turn_at = harness.now + wake_in
    harness.turn()
    assert harness.waits == [pytest.approx(waits)]


def test_the_session_is_never_silent_for_long(harness):
    for _ in range(60):
        harness.pass_by(1.0)
        harness.turn()
    assert harness.touches >= 6


def test_commands_that_cannot_be_forgotten_are_left_for_a_while(harness):
    asked: list[float] = []

    def refused(ending: object, days: float) -> int:
        asked.append(harness.now)
        raise StatementRefused("no right to delete")

    harness.session.purge = refused
    harness.pass_by(60)
    with pytest.raises(StatementRefused):
        harness.turn()
    harness.turn()  # in the next term
    assert len(asked) == 1


def stand_by(harness: RelayHarness, *lowest: int | None) -> list[str | None]:
    """Return what health says after each look for the lowest row."""
    seen: list[str | None] = []
    look: Callable[[], int | None] = harness.session.lowest_outbox_id

    def looked() -> int | None:
        seen.append(harness.health.not_ready_reason)
        return look()

    harness.session.lowest_outbox_id = looked
    harness.lowest = [*lowest, None]
    harness.relay._wait_for_leadership(harness.session)
    return seen[1:]


def test_a_relay_that_stands_by_is_not_ready_while_the_leader_leaves_a_row(harness):
    assert stand_by(harness, *[5] * 9)[-1] == "the relay that works leaves messages in the outbox"


@pytest.mark.parametrize(
    "lowest", [[None] * 12, [5, 6, 7, 8, 9, 10, 11, 12, 13, 14], [5, 5, 5, 5, None, 5, 5, 5, 5]]
)
def test_a_relay_that_stands_by_is_ready_while_the_outbox_moves(harness, lowest):
    assert set(stand_by(harness, *lowest)) == {None}


def test_who_becomes_the_leader_is_not_in_trouble_any_more(harness):
    stand_by(harness, *[5] * 9)
    assert harness.health.not_ready_reason is None


def test_a_stop_is_seen_while_standing_by(harness):
    harness.lowest = [5] * 9
    harness.relay._stop.set()
    with pytest.raises(StopRequested):
        harness.relay._wait_for_leadership(harness.session)


@pytest.mark.parametrize(
    "error", [LockTimeout("lock timeout"), TransactionConflict("busy"), StatementRefused("no")]
)
def test_a_relay_waits_for_the_database_at_its_start_as_a_consumer_does(
    harness, monkeypatch, error
):
    check = Mock(side_effect=[error, StopRequested])
    monkeypatch.setattr(module, "require_schema", check)
    harness.relay.run()
    assert check.call_count == 2
