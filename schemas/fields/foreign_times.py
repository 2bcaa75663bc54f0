"""Fields for the times and durations of foreign events. They only read, and never assume a zone."""

import re
from datetime import UTC, date, datetime, timedelta
from email.utils import parsedate_to_datetime
from typing import Any

from schemas.fields.text import Date, Duration, Timestamp

_ISO_8601_PATTERN = re.compile(
    r"(?P<year>\d{4})-?(?P<month>\d\d)-?(?P<day>\d\d)[Tt ](?P<hour>\d\d):?(?P<minute>\d\d)"
    r"(:?(?P<second>\d\d([.,]\d+)?))?"
    r"( ?(?P<zone>[Zz]|UTC|GMT|(?P<zone_hours>[+-]\d\d)(:?(?P<zone_minutes>[0-5]\d))?))?"
    # The name of the zone adds nothing to an offset: `[Europe/Paris]` in Java, ` CET` in Go.
    r"((\[[!\w/+:=-]+\])+|(?<=[+-]\d{4}) [A-Z]{2,5})?",
    re.ASCII,
)
_RFC_2822_PATTERN = re.compile(
    r"(\w{3}, )?\d\d? \w{3} [1-9]\d{3} \d\d:\d\d(:\d\d)? (GMT|UTC|[+-]\d\d[0-5]\d)", re.ASCII
)
# The milliseconds count from 1970 in UTC. The offset does not change the moment.
_DOTNET_PATTERN = re.compile(r"/Date\((?P<milliseconds>-?\d{1,15})([+-]\d{4})?\)/", re.ASCII)
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MIDNIGHT_PATTERN = re.compile(r"[Tt ]00:00(:00(\.0+)?)?([Zz]|[+-]\d\d(:?\d\d)?)?\Z", re.ASCII)
_DOTNET_TIME_SPAN_PATTERN = re.compile(
    r"(?P<sign>-?)((?P<days>\d+)\.)?(?P<hours>\d\d):(?P<minutes>[0-5]\d)"
    r":(?P<seconds>[0-5]\d(\.\d+)?)",
    re.ASCII,
)
# In Django, a sign belongs to the days alone.
_DJANGO_DURATION_PATTERN = re.compile(r"(-?\d+) (\d\d):(\d\d):(\d\d(?:\.\d+)?)", re.ASCII)
_PROTOBUF_DURATION_PATTERN = re.compile(r"-?\d+(\.\d+)?s", re.ASCII)
_ZERO_YEARS_AND_MONTHS_PATTERN = re.compile("(?<=P)(0Y)?(0M)?")


class ForeignTimestamp(Timestamp):
    """A field for an aware `datetime`, from any usual text that fixes the moment."""

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a date-time string."""
        return {"type": "string", "format": "date-time"}

    def from_wire(self, value: Any) -> datetime:
        """Parse a date and time. One without an offset is refused."""
        if isinstance(value, dict) and value.keys() == {"date", "timezone_type", "timezone"}:
            value = f"{value['date']} {value['timezone']}"  # PHP's `DateTime`
        if not isinstance(value, str):
            raise self.refusal()
        try:
            # .NET writes an unset time as the year 1 in the local zone, which UTC cannot express.
            return self._parse(self._to_rfc_3339(value))
        except OverflowError as error:
            raise self.refusal(self._out_of_range) from error
        except ValueError as error:
            raise self.refusal() from error

    def _to_rfc_3339(self, text: str) -> str:
        if _RFC_2822_PATTERN.fullmatch(text):
            return parsedate_to_datetime(text.replace(" -0000", " +0000")).isoformat()
        if dotnet := _DOTNET_PATTERN.fullmatch(text):
            return (_EPOCH + timedelta(milliseconds=int(dotnet["milliseconds"]))).isoformat()
        iso = _ISO_8601_PATTERN.fullmatch(text)
        if iso is None:
            raise self.refusal()
        if iso["zone"] is None:
            raise self.refusal(
                "Has no time zone offset. If you know the publisher's zone, declare the field as"
                " `str`, and add the zone in the subscription's function."
            )
        day = f"{iso['year']}-{iso['month']}-{iso['day']}"
        second = (iso["second"] or "00").replace(",", ".")
        offset = f"{iso['zone_hours'] or '+00'}:{iso['zone_minutes'] or '00'}"
        return f"{day}T{iso['hour']}:{iso['minute']}:{second}{offset}"


class ForeignDate(Date):
    """A field for a `date`, also from a time at midnight, or from `[year, month, day]`."""

    def from_wire(self, value: Any) -> date:
        """Parse a date. Any other time of day is refused, because it would be dropped."""
        if isinstance(value, str):
            value = _MIDNIGHT_PATTERN.sub("", value)
        elif isinstance(value, list) and [type(part) for part in value] == [int, int, int]:
            value = "{}-{:02}-{:02}".format(*value)  # A year without four digits is refused.
        return super().from_wire(value)


class ForeignDuration(Duration):
    """A field for a `timedelta`, also as .NET, Django REST framework and protobuf write it."""

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a duration string."""
        return {"type": "string", "x-format": "duration"}

    def from_wire(self, value: Any) -> timedelta:
        """Parse a duration. A bare number is refused, because its unit is unknown."""
        if not isinstance(value, str):
            raise self.refusal()
        return super().from_wire(self._to_iso_8601(value))

    def _to_iso_8601(self, text: str) -> str:
        if span := _DOTNET_TIME_SPAN_PATTERN.fullmatch(text):
            return "{sign}P{days}DT{hours}H{minutes}M{seconds}S".format_map(span.groupdict("0"))
        if django := _DJANGO_DURATION_PATTERN.fullmatch(text):
            return "P{}DT{}H{}M{}S".format(*django.groups())
        if _PROTOBUF_DURATION_PATTERN.fullmatch(text):
            return f"PT{text.upper()}"
        return _ZERO_YEARS_AND_MONTHS_PATTERN.sub("", text, count=1)
