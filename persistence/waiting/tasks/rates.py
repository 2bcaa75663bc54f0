"""Limits the claims of a task handler class over all processes.

This is the generic cell rate algorithm. One row holds `next_at`, the time at which the next claim
would be made if all were spaced evenly. A claim may come a little before that time, and moves it.
"""

from dataclasses import dataclass
from functools import cache
from math import floor
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects import postgresql, sqlite

from persistence.engine.database import Database
from persistence.tables import task_rates

# Both are shares of the period. The tolerance lets a late process catch up, and bounds a burst at
# a tenth of the limit. The margin covers the varying delay between a claim and its call.
TOLERANCE_SHARE = 0.05
MARGIN_SHARE = 0.03
# PostgreSQL ends the session of a process that is frozen for this long while it has locked a rate.
MAX_LOCK_MILLISECONDS = 5000

_UNIX_EPOCH_AS_JULIAN_DAY = 2440587.5
_SECONDS_PER_DAY = 86400


@dataclass(frozen=True)
class Pace:
    """The rate limit of a handler class. All times are Unix times by the database's clock.

    Attributes:
        handler: The qualified name of the class.
        limit: The greatest number of claims in one period.
        period: Its length in seconds.
    """

    handler: str
    limit: int
    period: float

    @property
    def interval(self) -> float:
        """The seconds between two evenly spaced claims."""
        return self.period * (1 + TOLERANCE_SHARE + MARGIN_SHARE) / self.limit

    def start(self, next_at: float, now: float) -> float:
        """Return the time from which further claims are spaced. Unused time is not saved up."""
        # A later time stems from a lower limit, or from before a step of the clock.
        latest = now + self.period * TOLERANCE_SHARE + self.interval
        return min(max(next_at, now), latest)

    def seconds_until_claim(self, next_at: float, now: float) -> float:
        """Return the time until a claim is allowed; zero or less if one is."""
        return self.start(next_at, now) - self.period * TOLERANCE_SHARE - now

    def allowed_claims(self, next_at: float, now: float) -> int:
        """Return how many claims may be made at once."""
        return max(0, floor(-self.seconds_until_claim(next_at, now) / self.interval) + 1)

    def is_exhausted(self, next_at: float, now: float) -> bool:
        """Tell whether claims have lately been made about as fast as the limit allows."""
        return next_at - now > self.period * TOLERANCE_SHARE / 2


def is_rate_exhausted(database: Database, component_name: str, pace: Pace) -> bool:
    """Tell whether a rate limit is holding claims back. May raise `PersistenceError`."""
    query = _SELECT_NEXT_TIME.add_columns(_clock(database.is_postgresql))
    rows = database.read_by_index(query, {"own": component_name, "name": pace.handler})
    return any(pace.is_exhausted(next_at, now) for next_at, now in rows)


class RateRow:
    """The row of one handler class, in the transaction of a claim."""

    def __init__(self, connection: sa.Connection, component_name: str, pace: Pace) -> None:
        self._connection = connection
        self._is_postgresql = connection.dialect.name == "postgresql"
        self._key = {"own": component_name, "name": pace.handler}

    def lock(self) -> tuple[float, float] | None:
        """Lock the row, and return `next_at` and the time. None if another process has it."""
        select_locked = _select_locked(self._is_postgresql)
        row = self._connection.execute(select_locked, self._key).first()
        if row is None and self._create_if_missing():
            row = self._connection.execute(select_locked, self._key).first()
        return (row.next_at, row.now) if row else None

    def advance(self, start: float, seconds: float) -> tuple[float, float]:
        """Move `next_at` by the time that the claims have used. Return it, and the time."""
        parameters = self._key | {"start": start, "seconds": seconds}
        next_at, now = self._connection.execute(_advance(self._is_postgresql), parameters).one()
        return next_at, now

    def _create_if_missing(self) -> bool:
        # The insert alone would wait for the process that has locked an existing row.
        if self._connection.execute(_SELECT_NEXT_TIME, self._key).first():
            return False
        dialect = postgresql if self._is_postgresql else sqlite
        row = {"component": self._key["own"], "handler": self._key["name"], "next_at": 0.0}
        self._connection.execute(dialect.insert(task_rates).values(row).on_conflict_do_nothing())
        return True


# In updates, no parameter may have the name of a column.
_IS_OF_HANDLER = sa.and_(
    task_rates.c.component == sa.bindparam("own"), task_rates.c.handler == sa.bindparam("name")
)
# If two processes create the row at once, one of them may add a second, which stays behind.
_SELECT_NEXT_TIME = (
    sa.select(task_rates.c.next_at)
    .where(_IS_OF_HANDLER)
    .order_by(task_rates.c.next_at.desc())
    .limit(1)
    .correlate(None)
)
_IS_OWN_ROW = _IS_OF_HANDLER & (task_rates.c.next_at == _SELECT_NEXT_TIME.scalar_subquery())


def _clock(is_postgresql: bool) -> sa.ColumnElement[float]:
    if is_postgresql:
        return sa.cast(sa.extract("epoch", sa.func.clock_timestamp()), sa.Float)
    days = sa.func.julianday("now", type_=sa.Float) - _UNIX_EPOCH_AS_JULIAN_DAY
    return days * _SECONDS_PER_DAY


@cache
def _select_locked(is_postgresql: bool) -> sa.Select[Any, float]:
    query = sa.select(task_rates.c.next_at, _clock(is_postgresql).label("now")).where(_IS_OWN_ROW)
    if is_postgresql:
        setting = "idle_in_transaction_session_timeout"
        query = query.add_columns(sa.func.set_config(setting, str(MAX_LOCK_MILLISECONDS), True))
    return query.with_for_update(skip_locked=True)


@cache
def _advance(is_postgresql: bool) -> sa.Executable:
    # The clock is read again, so that a claim that was slow counts from its end.
    clock = _clock(is_postgresql)
    greatest = sa.func.greatest if is_postgresql else sa.func.max
    start = greatest(sa.bindparam("start", type_=sa.Float), clock)
    return (
        task_rates.update()
        .where(_IS_OWN_ROW)
        .values(next_at=start + sa.bindparam("seconds", type_=sa.Float))
        .returning(task_rates.c.next_at, clock)
    )
