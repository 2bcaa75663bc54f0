"""The next step after an attempt that has failed, was deferred, or has ended its process."""

from datetime import UTC, datetime, timedelta

import pytest

from worker.tasks.decisions import (
    GiveUp,
    Retry,
    decide_after_deferral,
    decide_after_failed_attempt,
    failure_after_crashes,
    with_unknown_result_notice,
)

NOW = datetime(2030, 1, 1, tzinfo=UTC)
SECOND = timedelta(seconds=1)
HOUR = timedelta(hours=1)
DELAYS = (10, 100)


@pytest.mark.parametrize(("failed_attempts", "delay"), [(1, 10), (2, 100), (50, 100)])
def test_a_failed_task_waits_its_delay_and_at_most_a_quarter_more(failed_attempts, delay):
    retry = decide_after_failed_attempt(NOW, HOUR, failed_attempts, DELAYS)
    assert delay * SECOND <= retry.due_at - NOW <= 1.25 * delay * SECOND


def test_the_last_attempt_is_made_when_retry_for_ends():
    assert decide_after_failed_attempt(NOW, SECOND, 1, DELAYS) == Retry(NOW + SECOND)


@pytest.mark.parametrize("time_left", [timedelta(0), -HOUR])
def test_a_failure_at_or_after_the_end_of_retry_for_gives_the_task_up(time_left):
    assert decide_after_failed_attempt(NOW, time_left, 1, DELAYS) == GiveUp()


@pytest.mark.parametrize(
    ("after", "is_last"), [(timedelta(0), False), (HOUR, False), (HOUR + SECOND, True)]
)
def test_a_deferral_keeps_its_time_and_beyond_retry_for_is_the_last(after, is_last):
    assert decide_after_deferral(NOW, HOUR, after) == Retry(NOW + after, is_last)


@pytest.mark.parametrize("reason", ["No answer", "No answer."])
def test_a_reason_says_once_that_the_work_may_have_been_done(reason):
    told = with_unknown_result_notice(reason)
    assert told == "No answer. Its work may have been done."
    assert with_unknown_result_notice(told) == told


@pytest.mark.parametrize(("max_attempts", "limit"), [(1, 3), (3, 3), (5, 5)])
def test_crashes_end_a_task_at_max_attempts_but_not_before_the_third(max_attempts, limit):
    assert failure_after_crashes(limit - 1, max_attempts) is None
    failure = failure_after_crashes(limit, max_attempts)
    assert failure.kind == "crash"
    assert f"{limit} times" in failure.reason
