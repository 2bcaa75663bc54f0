"""The arithmetic of rate limits, and of paused time."""

from bisect import bisect_right
from datetime import UTC, datetime, timedelta
from random import Random

import pytest

from persistence.waiting.tasks.pauses import TaskPause, paused_time
from persistence.waiting.tasks.rates import Pace

LIMITS = [1, 2, 4, 9, 10, 19, 20, 21, 22, 29, 39, 100, 200, 5000]


def simulate(pace: Pace, delays: list[float]) -> list[list[float]]:
    """Claim all that is allowed, each time a delay after it was allowed. Return the claims."""
    next_at, now, claims = 0.0, 1000.0, []
    for delay in delays:
        now += max(0.0, pace.seconds_until_claim(next_at, now)) + delay + 1e-9
        count = pace.allowed_claims(next_at, now)
        next_at = pace.start(next_at, now) + count * pace.interval
        claims.append([now] * count)
    return claims


@pytest.mark.parametrize("limit", LIMITS)
def test_no_period_exceeds_the_limit_and_no_burst_a_tenth_of_it(limit):
    random = Random(limit)
    delays = random.choices([0, 0.001, 0.03, 0.4, 3], weights=[80, 10, 7, 2, 1], k=1000)
    claims = simulate(Pace("Payments", limit, period=1), delays)
    times = [time for burst in claims for time in burst]
    assert max(bisect_right(times, time + 1) - index for index, time in enumerate(times)) <= limit
    assert max(map(len, claims)) <= max(1, limit // 10)


@pytest.mark.parametrize("limit", LIMITS)
def test_a_process_that_is_always_a_little_late_still_reaches_nine_tenths(limit):
    claims = simulate(Pace("Payments", limit, period=1), [0.02] * 1000)
    assert sum(map(len, claims)) / (claims[-1][0] - claims[0][0]) >= 0.9 * limit


def test_a_time_from_a_lower_limit_or_before_a_step_of_the_clock_costs_one_interval():
    pace = Pace("Payments", 10, period=1)
    assert pace.seconds_until_claim(next_at=5000, now=1000) == pytest.approx(pace.interval)


def test_only_the_paused_time_since_the_first_attempt_counts():
    def at(hour):
        return datetime(2030, 1, 1, hour, tzinfo=UTC)

    pauses = [TaskPause(at(0), at(1)), TaskPause(at(2), at(4)), TaskPause(at(6), None)]
    assert paused_time(pauses, since=at(3), now=at(8)) == timedelta(hours=3)
