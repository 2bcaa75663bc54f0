"""What a task process logs about its attempts, and how it counts those of the last minute."""

from datetime import timedelta
from types import SimpleNamespace

import pytest
from structlog.testing import capture_logs

from tests.unit.worker.tasks.harness import CHARGE, TaskHarness
from worker.tasks import recent_attempts
from worker.tasks.attempt import AttemptFailed, Deferred, FailedForGood, FinishedAttempt, Succeeded
from worker.tasks.recent_attempts import RecentAttempts
from worker.tasks.reporter import AttemptLog

FAILURE = AttemptFailed.from_error(ConnectionError("No answer for Dagmar"))
DEFERRAL = Deferred(timedelta(0))


@pytest.mark.parametrize("result", [FAILURE, DEFERRAL, FailedForGood("rejected", "Not Dagmar")])
def test_a_task_that_is_given_up_is_an_error_that_quotes_no_data(sqlite, result):
    harness = TaskHarness(sqlite)
    with capture_logs() as lines:
        AttemptLog(harness.component).write(FinishedAttempt(harness.claim(), result), "failed")
    (line,) = lines
    assert line["log_level"] == "error"
    assert line["event"].endswith("task given up")
    assert "Dagmar" not in str(line)


def test_the_rates_are_those_of_the_last_minute_and_the_last_success_stays(sqlite, monkeypatch):
    clock = SimpleNamespace(now=0.0)
    monkeypatch.setattr(recent_attempts, "monotonic", lambda: clock.now)
    recent = RecentAttempts(sqlite, [CHARGE])
    overload = AttemptFailed.from_error(ConnectionError("429 Too Many Requests"))
    for result in (Succeeded([]), DEFERRAL, FAILURE, overload):
        recent.add(CHARGE, result)
    report = recent.report()[CHARGE]
    rates = report.succeeded, report.deferred, report.failed, report.overloaded
    assert rates == (0.1, 0.1, 0.2, 0)

    clock.now = 61
    later = recent.report()[CHARGE]
    assert later.per_second == 0
    assert later.last_success_at == report.last_success_at is not None
