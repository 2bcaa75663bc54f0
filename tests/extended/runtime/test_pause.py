"""Waiting, with a clock that goes on only when somebody waits; and work that is repeated."""

import pytest
from structlog.testing import capture_logs

from persistence.engine.database import Database
from worker.runtime import pause as module
from worker.runtime import stop as stop_module
from worker.runtime.exceptions import BrokerUnavailable, StopRequested
from worker.runtime.health import Health
from worker.runtime.outage import OutageRetrier, OutageTracker
from worker.runtime.pause import MAX_MAIN_LOOP_WAIT_SECONDS, Pause
from worker.runtime.stop import StopFlag

DRAIN = 5.0


class PauseHarness:
    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now = 1000.0
        self.waits: list[float] = []
        self.served: list[float] = []
        self.ticks = 0
        self.early = False
        monkeypatch.setattr(module, "monotonic", lambda: self.now)
        monkeypatch.setattr(stop_module, "monotonic", lambda: self.now)
        monkeypatch.setattr(module, "sleep", self.sleep)
        self.health = health = Health(database, 30)
        health.last_tick_at = self.now
        monkeypatch.setattr(health, "tick", self.tick)
        self.stop = StopFlag(DRAIN)
        self.pause = Pause(self.stop, health)

    def tick(self) -> None:
        self.ticks += 1
        self.health.last_tick_at = self.now

    def sleep(self, seconds: float) -> None:
        self.waits.append(seconds)
        self.now += seconds

    def serve(self, seconds: float) -> None:
        self.served.append(seconds)
        self.now += 0.1 if self.early else seconds


@pytest.fixture
def harness(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> PauseHarness:
    return PauseHarness(sqlite, monkeypatch)


def test_it_waits_as_long_as_it_is_asked_to(harness):
    harness.pause(2.5)
    assert harness.now == 1002.5


def test_no_wait_is_longer_than_a_second_without_a_sign_of_life(harness):
    harness.pause(2.5)
    assert (max(harness.waits), harness.ticks) == (MAX_MAIN_LOOP_WAIT_SECONDS, 3)


def test_between_slow_steps_it_serves_the_connection_without_waiting(harness):
    with harness.pause.polling_connection(harness.serve):
        for _ in range(25):
            harness.now += MAX_MAIN_LOOP_WAIT_SECONDS / 10
            harness.pause.keep_alive_if_due()
    assert (harness.served, harness.ticks) == ([0, 0], 2)


def test_it_waits_by_serving_the_connection(harness):
    with harness.pause.polling_connection(harness.serve):
        harness.pause(2.5)
    assert (harness.served, harness.waits) == ([1.0, 1.0, 0.5], [])


def test_after_the_connection_it_only_waits(harness):
    with harness.pause.polling_connection(harness.serve):
        pass
    harness.pause(1)
    assert (harness.served, harness.waits) == ([], [1.0])


def test_a_moment_ends_when_something_has_come(harness):
    harness.early = True
    with harness.pause.polling_connection(harness.serve):
        harness.pause.wait_for_data(5)
    assert harness.now == pytest.approx(1000.1)


def test_a_whole_pause_does_not(harness):
    harness.early = True
    with harness.pause.polling_connection(harness.serve):
        harness.pause(1)
    assert harness.now >= 1001


def test_what_is_overdue_is_a_moment_of_nothing(harness):
    with harness.pause.polling_connection(harness.serve):
        harness.pause.wait_for_data(-3)
    assert harness.served == [0.0]


def test_without_a_connection_a_stop_ends_it_at_once(harness):
    harness.stop.set()
    with pytest.raises(StopRequested):
        harness.pause(1)
    assert harness.waits == []


def test_with_a_connection_it_goes_on_until_the_time_to_drain_is_over(harness):
    harness.stop.set()
    with harness.pause.polling_connection(harness.serve), pytest.raises(StopRequested):
        harness.pause(60)
    assert DRAIN <= harness.now - 1000 <= DRAIN + 2 * MAX_MAIN_LOOP_WAIT_SECONDS


def test_whoever_waits_hears_that_the_connection_is_lost(harness):
    def lose(seconds: float) -> None:
        raise BrokerUnavailable("reset by peer")

    with pytest.raises(BrokerUnavailable), harness.pause.polling_connection(lose):
        harness.pause(1)


class Away(Exception):
    pass


class GivenUp(Exception):
    pass


class Work:
    """Fails so many times, then returns 42."""

    def __init__(self, failures: int, error: type[Exception] = Away) -> None:
        self.failures = failures
        self.calls = 0
        self._error = error

    def __call__(self) -> int:
        self.calls += 1
        if self.calls <= self.failures:
            raise self._error("out for lunch")
        return 42


@pytest.fixture
def pauses() -> list[float]:
    return []


@pytest.fixture
def patience(pauses: list[float]) -> OutageRetrier:
    return OutageRetrier(OutageTracker("the database"), Away, pauses.append)


def test_work_that_succeeds_is_done_once(patience, pauses):
    work = Work(0)
    assert (patience(work), work.calls, pauses) == (42, 1, [])


def test_work_is_repeated_until_it_succeeds(patience):
    work = Work(3)
    assert (patience(work), work.calls) == (42, 4)


def test_there_is_no_limit_to_it(patience):
    assert patience(Work(500)) == 42


def test_the_first_pause_is_short(patience, pauses):
    patience(Work(1))
    assert 0 < pauses[0] <= 0.3


def test_pauses_grow_to_seconds_and_no_further(patience, pauses):
    patience(Work(100))
    assert 4 <= max(pauses) <= 5.2
    assert min(pauses[-50:]) >= 4


def test_two_who_wait_do_not_come_back_in_step(patience, pauses):
    patience(Work(3))
    patience(Work(3))
    assert pauses[:3] != pauses[3:]


def test_another_outage_begins_with_short_pauses_again(patience, pauses):
    patience(Work(20))
    pauses.clear()
    patience(Work(1))
    assert pauses[0] <= 0.3


def test_another_error_is_not_waited_for(patience, pauses):
    with pytest.raises(ValueError, match="out for lunch"):
        patience(Work(1, ValueError))
    assert pauses == []


def test_whoever_sleeps_may_give_up():
    def give_up(seconds: float) -> None:
        raise GivenUp

    with pytest.raises(GivenUp):
        OutageRetrier(OutageTracker("the database"), Away, give_up)(Work(1))


def test_an_outage_is_told_once_at_its_beginning_and_once_at_its_end(patience):
    with capture_logs() as logs:
        patience(Work(10))
    assert [(log["log_level"], log["event"]) for log in logs] == [
        ("warning", "the database is away"),
        ("info", "the database is back"),
    ]


def test_the_log_says_why_it_is_away(patience):
    with capture_logs() as logs:
        patience(Work(1))
    assert logs[0]["error"] == "out for lunch"


def test_success_alone_is_not_worth_a_line(patience):
    with capture_logs() as logs:
        patience(Work(0))
    assert logs == []


def test_it_is_away_while_work_fails():
    seen = []
    patience = OutageRetrier(
        OutageTracker("the database"), Away, lambda seconds: seen.append(patience.seconds > 0)
    )
    patience(Work(2))
    assert (seen, patience.seconds > 0) == ([True, True], False)


def test_a_loss_noted_from_outside_is_told_once(patience):
    with capture_logs() as logs:
        patience.record_failure(Away("gone"))
        patience.record_failure(Away("gone"))
    assert (len(logs), patience.seconds > 0) == (1, True)


def test_the_end_of_a_loss_noted_from_outside_is_told_at_the_next_success(patience):
    patience.record_failure(Away("gone"))
    with capture_logs() as logs:
        patience(Work(0))
    assert [log["event"] for log in logs] == ["the database is back"]


def test_one_patience_may_be_tried_within_another(pauses):
    outer = OutageRetrier(OutageTracker("the broker"), GivenUp, pauses.append)
    inner = OutageRetrier(OutageTracker("the database"), Away, pauses.append)
    first, second = Work(2, GivenUp), Work(2)
    assert outer(lambda: first() and inner(second)) == 42


def test_during_an_outage_each_new_reason_is_told_once(patience):
    reasons = ["refused", "no password", "refused", "no password", "refused at port 1", "and 2"]
    reasons += ["refused at port 2"] * 3
    errors = [Away(reason) for reason in reasons]

    def work() -> None:
        if errors:
            raise errors.pop(0)

    with capture_logs() as logs:
        patience(work)
    assert [(log["event"], log.get("error")) for log in logs] == [
        ("the database is away", "refused"),
        ("the database still is away", "no password"),
        ("the database still is away", "refused at port 1"),
        ("the database still is away", "and 2"),
        ("the database is back", None),
    ]


def test_the_next_outage_tells_its_reasons_anew(patience):
    with capture_logs() as logs:
        patience(Work(2))
        patience(Work(2))
    assert [log["event"] for log in logs] == ["the database is away", "the database is back"] * 2
