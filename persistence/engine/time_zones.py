"""Reads PostgreSQL's times in UTC, also in a session with another time zone."""

from datetime import UTC, datetime
from typing import Any

import psycopg
import sqlalchemy as sa
from psycopg.abc import Buffer
from psycopg.adapt import Loader

_CALENDAR_CYCLE_YEARS = 400
_NAMES_OF_UTC = ("UTC", "UCT", "GMT", "Universal", "Zulu")


def has_local_zone(connection: sa.Connection) -> bool:
    """Tell whether a session has another time zone than UTC."""
    driver: Any = connection.connection.driver_connection
    if connection.dialect.name != "postgresql":
        return False
    name = driver.info.parameter_status("TimeZone") or "UTC"
    return name.removeprefix("Etc/") not in _NAMES_OF_UTC


class UtcLoader(Loader):
    """Loads a `timestamptz` as a `datetime` in UTC."""

    def load(self, data: Buffer) -> datetime:
        text = str(data, "ascii")
        try:
            return _parse(text)
        except ValueError, OverflowError:
            raise psycopg.DataError(f"Python has no datetime for {text!r}") from None


def _parse(text: str) -> datetime:
    # In another zone, the last and the first hours of Python's range fall outside of it.
    if text.startswith("10000-"):
        return _parse_in_other_cycle(10_000, text[5:], -_CALENDAR_CYCLE_YEARS)
    if text.endswith(" BC") and text.startswith("0001-"):
        return _parse_in_other_cycle(0, text[4:-3], _CALENDAR_CYCLE_YEARS)
    return datetime.fromisoformat(text).astimezone(UTC)


def _parse_in_other_cycle(year: int, after_year: str, shift: int) -> datetime:
    shifted = _parse(f"{year + shift:04}{after_year}")
    return shifted.replace(year=shifted.year - shift)
