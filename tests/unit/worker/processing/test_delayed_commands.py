"""When a command is applied, by the headers `deliver-at` and `x-delay`."""

from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import Any

import pytest

from persistence.engine.database import Database
from persistence.tables import dead_letters, retries
from tests.support.component import component, rows
from tests.support.messages import CREATE, create, read
from worker.processing.processor import Processor

DAY = 24 * 3600 * 1000
NOT_WHOLE = "x-delay: Not a whole number of milliseconds, such as 5000."
TOO_FAR = "More than ten years away."


def comes(database: Database, **headers: Any) -> dict[str, int]:
    """Let a command with these headers come; return how it ended."""
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    return dict(
        Processor(component(database)).apply([read(CREATE, create(), headers=named)]).counts
    )


@pytest.mark.parametrize(
    "delay",
    [
        *("1h", "1e9", "5000.0", "", "5 000", "\u0665000", b"\xff", "10675199.02:48:05.4775807"),
        *(datetime(2030, 1, 1, tzinfo=UTC), {"ms": 5000}, [5000], 0.5, float("inf"), float("nan")),
        *(True, False, Decimal("0.5")),
    ],
)
def test_a_delay_that_is_no_number_makes_the_command_invalid(sqlite, delay):
    assert comes(sqlite, x_delay=delay) == {"failed": 1}
    (letter,) = rows(sqlite, dead_letters)
    assert (letter["kind"], letter["reason"]) == ("invalid", NOT_WHOLE)


@pytest.mark.parametrize(
    ("name", "value"),
    [
        *(("x-delay", delay) for delay in (2**63 - 1, str(2**63 - 1), "9" * 30, 3660 * DAY)),
        ("deliver-at", datetime(2100, 1, 1, tzinfo=UTC)),
        ("deliver-at", "9999-12-31T23:59:59Z"),
    ],
    ids=str,
)
def test_a_date_more_than_ten_years_away_makes_the_command_invalid(sqlite, name, value):
    assert comes(sqlite, **{name: value}) == {"failed": 1}
    (letter,) = rows(sqlite, dead_letters)
    assert (letter["kind"], letter["reason"]) == ("invalid", f"{name}: {TOO_FAR}")


@pytest.mark.parametrize("delay", [5000, "5000", "+5000", 5000.0, 3650 * DAY])
def test_a_command_with_a_delay_waits_so_many_milliseconds(sqlite, delay):
    before = sqlite.now()
    assert comes(sqlite, x_delay=delay) == {"retrying": 1}
    (row,) = rows(sqlite, retries)
    wait = timedelta(milliseconds=int(delay))
    assert before + wait <= row["due_at"] <= sqlite.now() + wait


@pytest.mark.parametrize("delay", [0, -5, "-5000", -(2**63), "-" + "9" * 30, None])
def test_a_command_that_has_waited_already_is_applied(sqlite, delay):
    assert comes(sqlite, x_delay=delay) == {"applied": 1}


@pytest.mark.parametrize("date", ["0001-01-01T00:00:00Z", "2000-01-01T00:00:00+02:00"])
def test_a_command_whose_date_has_passed_is_applied(sqlite, date):
    assert comes(sqlite, deliver_at=date, x_delay="ignored beside it") == {"applied": 1}
