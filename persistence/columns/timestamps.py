"""The column type for points in time."""

from datetime import UTC, datetime

import sqlalchemy as sa


class Timestamp(sa.TypeDecorator[datetime]):
    """A column type that stores a `datetime` in UTC, and loads it with the time zone UTC.

    It behaves the same on PostgreSQL and on SQLite, which has no time zones. A `datetime` without a
    time zone is taken as local time.

    Example:
        ```python
        Column("opened_at", Timestamp, nullable=False)
        ```
    """

    impl = sa.DateTime(timezone=True)
    cache_ok = True

    def process_bind_param(self, value: datetime | None, dialect: sa.Dialect) -> datetime | None:
        """Convert a time to UTC before it is stored."""
        return value and value.astimezone(UTC)

    def process_result_value(self, value: datetime | None, dialect: sa.Dialect) -> datetime | None:
        """Return a stored time with the time zone UTC."""
        return value and (value.astimezone(UTC) if value.tzinfo else value.replace(tzinfo=UTC))
