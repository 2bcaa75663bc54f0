"""Marshmallow fields whose JSON form is a string: texts, UUIDs, enums, times and durations."""

import enum
import re
from collections.abc import Iterable
from datetime import UTC, date, datetime, time, timedelta
from typing import Any, TypeVar
from uuid import NAMESPACE_OID, UUID, uuid5

import orjson

from domain import durations
from schemas.fields.base import Field

E = TypeVar("E", bound=enum.Enum)

_MAX_CHOICES_IN_ERROR = 10

_UUID_PATTERN = re.compile(r"[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}", re.ASCII)
# JSON can carry NUL, which PostgreSQL refuses, and lone surrogates, which UTF-8 cannot encode.
_NUL_OR_SURROGATE_PATTERN = re.compile("[\0\ud800-\udfff]")
# The same rule as a pattern for JSON Schema. Not every language can name a surrogate in a pattern,
# so it lists all other characters. Where each half of a surrogate pair counts as a character, as in
# .NET, the pattern refuses only NUL.
_UNICODE_BASIC_PLANE_PATTERN = "[\\x01-\ud7ff\ue000-\uffff\U00010000]"
_UNICODE_HIGHER_PLANES_PATTERN = "[^\\x00-\U00010000\ue000-\uffff]"
STORABLE_TEXT_PATTERN = (
    f"^{_UNICODE_BASIC_PLANE_PATTERN}*"
    f"({_UNICODE_HIGHER_PLANES_PATTERN}+{_UNICODE_BASIC_PLANE_PATTERN}+)*"
    f"{_UNICODE_HIGHER_PLANES_PATTERN}*$"
)
# The same for a text id, which has no control characters and no line or paragraph separators.
TEXT_ID_PATTERN = STORABLE_TEXT_PATTERN.replace(
    _UNICODE_BASIC_PLANE_PATTERN,
    "[\\x20-\\x7e\u00a0-\u2027\u202a-\ud7ff\ue000-\uffff\U00010000]",
)
_DATE_PATTERN = re.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}")
_RFC_3339_PATTERN = re.compile(
    _DATE_PATTERN.pattern
    + r"[Tt ][0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?([Zz]|[+-][0-9]{2}:[0-9]{2})"
)


def _string_format_schema(format: str, pattern: re.Pattern[str], example: str) -> dict[str, Any]:
    """Return the JSON Schema of a string format, with a pattern for validators that ignore it."""
    keywords = {"format": format, "pattern": f"^{pattern.pattern}$"}
    return {"type": "string", **keywords, "examples": [example]}


def _invalid_choice_message(values: Iterable[str]) -> str:
    quoted = [f'"{value}"' for value in values]
    ellipsis = ", …" if len(quoted) > _MAX_CHOICES_IN_ERROR else ""
    return f"Not one of {', '.join(quoted[:_MAX_CHOICES_IN_ERROR])}{ellipsis}."


class Text(Field[str]):
    """A schema field for a `str`. NUL and lone surrogates are refused, as they cannot be stored.

    Args:
        min_length: The smallest number of code points that a command may have.
        max_length: The largest number of code points that a command may have. Unlimited by default.
        **options: The options of a marshmallow field.

    Attributes:
        unstorable: The error message for a text with a NUL or a lone surrogate.
    """

    invalid = "Not a valid string."
    unstorable = "Contains a NUL or a lone surrogate, which cannot be stored."

    def __init__(
        self, *, min_length: int = 0, max_length: int | None = None, **options: Any
    ) -> None:
        super().__init__(**options)
        self._min_length = min_length
        self._max_length = max_length

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a string of limited length, without NUL or lone surrogates."""
        limits: dict[str, Any] = {"minLength": self._min_length} if self._min_length else {}
        if self._max_length is not None:
            limits["maxLength"] = self._max_length
        return {**self.written_schema(), "pattern": STORABLE_TEXT_PATTERN, **limits}

    def written_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a string in an event, which has no length limits."""
        example = "hello"[: self._max_length].ljust(self._min_length, "!")
        return {"type": "string", "examples": [example]}

    def to_wire(self, value: str) -> str:
        """Serialize a `str`, string enum, date, time or UUID as a JSON string."""
        # Neither length nor characters are checked: an outcome may quote any text from a sender.
        return value if isinstance(value, str) else self._convert_to_text(value)

    def _convert_to_text(self, value: object) -> str:
        """Convert an enum member, date, time or UUID to the string that it has in JSON anyway."""
        if isinstance(value, enum.Enum) and isinstance(value.value, str):
            return value.value
        if isinstance(value, date | time):
            return value.isoformat()
        if isinstance(value, UUID):
            return str(value)
        raise self.unwritable()

    def from_wire(self, value: Any) -> str:
        """Check a received string for its length, NUL and lone surrogates, and return it."""
        if not isinstance(value, str):
            raise self.refusal()
        # Skip the search for plain ASCII: it takes 3 ns a character, or 60 us for 20 kB.
        is_plain_ascii = value.isascii() and "\0" not in value
        if not is_plain_ascii and _NUL_OR_SURROGATE_PATTERN.search(value):
            raise self.refusal(self.unstorable)
        length = len(value)
        if length < self._min_length or (
            self._max_length is not None and length > self._max_length
        ):
            upper_limit = "or more" if self._max_length is None else f"to {self._max_length}"
            raise self.refusal(
                f"Has {length} characters: {self._min_length} {upper_limit} are allowed."
            )
        return value


def format_id(value: object) -> str:
    """Do as `str` does, but twice as fast for a UUID."""
    return orjson.dumps(value)[1:-1].decode() if type(value) is UUID else str(value)


class Uuid(Field[UUID]):
    """A schema field for a `UUID`, as a string of 36 characters with hyphens, in either case.

    Args:
        **options: The options of a marshmallow field.
    """

    invalid = "Not a valid UUID, such as 7d444840-9dc0-11d1-b245-5ffdce74fad2."

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a UUID string."""
        # Fields of the same name get the same example, so that the examples refer to each other.
        example = str(uuid5(NAMESPACE_OID, self.name or ""))
        return _string_format_schema("uuid", _UUID_PATTERN, example)

    def to_wire(self, value: UUID) -> str:
        """Format a UUID as a string of 36 characters."""
        text = str(value)
        if not _UUID_PATTERN.fullmatch(text):
            raise self.unwritable()
        return text

    def to_json(self, value: UUID) -> UUID | str:
        """Return a `UUID` unchanged for the JSON encoder, which is faster; format other values."""
        return value if type(value) is UUID else self.to_wire(value)

    def from_wire(self, value: Any) -> UUID:
        """Parse a UUID from a string of 36 characters."""
        if not isinstance(value, str) or not _UUID_PATTERN.fullmatch(value):
            raise self.refusal()
        return UUID(value)


class Enum(Field[E]):
    """A schema field for an `enum.Enum`. The JSON string is a member's value, not its name.

    Args:
        members: The class of the enumeration. All its values must be strings.
        **options: The options of a marshmallow field.

    Raises:
        TypeError: The value of a member is not a string.
    """

    def __init__(self, members: type[E], **options: Any) -> None:
        super().__init__(**options)
        for member in members:
            if not isinstance(member.value, str):
                raise TypeError(
                    f"{members.__qualname__}.{member.name} needs a string as its value, because"
                    f' messages carry the value: write {member.name} = "{member.name.lower()}"'
                )
        self._enum_class = members
        self._members_by_value = {member.value: member for member in members}
        self.invalid = _invalid_choice_message(self._members_by_value)

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a string that must be one of an enum's values."""
        values = list(self._members_by_value)
        return {"type": "string", "enum": values, "examples": values[:1]}

    def to_wire(self, value: E) -> str:
        """Serialize an enum member as its string value; raise for any other object."""
        if not isinstance(value, self._enum_class):
            raise self.unwritable()
        return str(value.value)

    def from_wire(self, value: Any) -> E:
        """Convert a received string to the enum member with that value; raise if there is none."""
        member = self._members_by_value.get(value) if isinstance(value, str) else None
        if member is None:
            raise self.refusal()
        return member


class Literal(Field[str]):
    """A schema field for one of a fixed set of strings, as in `typing.Literal["small", "large"]`.

    Args:
        values: The allowed texts, such as `("small", "large")`.
        **options: The options of a marshmallow field.

    Raises:
        TypeError: A value is not a string.
    """

    def __init__(self, values: Iterable[str], **options: Any) -> None:
        super().__init__(**options)
        listed = tuple(values)
        if isinstance(values, str) or any(type(value) is not str for value in listed):
            raise TypeError('a Literal must list only strings, such as Literal["small", "large"]')
        self._allowed = {value: value for value in listed}
        self.invalid = _invalid_choice_message(listed)

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a string that must be one of a `Literal`'s choices."""
        values = list(self._allowed)
        return {"type": "string", "enum": values, "examples": values[:1]}

    def to_wire(self, value: str) -> str:
        """Check that an outgoing value is one of a `Literal`'s choices; return it as a `str`."""
        if not isinstance(value, str) or value not in self._allowed:
            raise self.unwritable()
        return self._allowed[value]

    def from_wire(self, value: Any) -> str:
        """Check that a received string is one of a `Literal`'s choices, and return it."""
        if not isinstance(value, str) or value not in self._allowed:
            raise self.refusal()
        return value


class Date(Field[date]):
    """A schema field for a `date`, as an ISO 8601 string such as `"2026-01-31"`.

    Args:
        **options: The options of a marshmallow field.
    """

    invalid = "Not a valid date, such as 2026-01-31."

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of a `YYYY-MM-DD` date string."""
        return _string_format_schema("date", _DATE_PATTERN, "2026-01-31")

    def to_wire(self, value: date) -> str:
        """Format a date as `YYYY-MM-DD`. A `datetime` is refused."""
        if type(value) is not date:  # `datetime` is a subclass of `date`
            raise self.unwritable()
        return value.isoformat()

    def from_wire(self, value: Any) -> date:
        """Parse a date from `YYYY-MM-DD`."""
        if not isinstance(value, str) or not _DATE_PATTERN.fullmatch(value):
            raise self.refusal()
        try:
            return date.fromisoformat(value)
        except ValueError as error:
            raise self.refusal() from error


class Timestamp(Field[datetime]):
    """A schema field for an aware `datetime`, as an RFC 3339 string like `"2026-01-31T12:00:00Z"`.

    A time without an offset is refused. Digits beyond microseconds are ignored, and a leap second
    is read as the second after it.

    Args:
        **options: The options of a marshmallow field.
    """

    invalid = "Not a valid RFC 3339 date-time, such as 2026-01-31T12:00:00Z."
    _out_of_range = "In UTC, this time is outside the years 1 to 9999."

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of an RFC 3339 date-time string."""
        return _string_format_schema("date-time", _RFC_3339_PATTERN, "2026-01-31T12:00:00Z")

    def to_wire(self, value: datetime) -> str:
        """Format a `datetime` with its offset. One without a time zone is refused."""
        if not isinstance(value, datetime):
            raise self.unwritable()
        if value.tzinfo is UTC:
            # orjson is several times as fast as `isoformat`, but writes no subclass.
            quoted = orjson.dumps(value, default=type(value).isoformat)
            return quoted[1:-1].decode()
        offset = value.utcoffset()
        if offset is None:
            raise self.unwritable()
        try:
            in_utc = value.astimezone(UTC)
        except OverflowError as error:
            raise ValueError(f"{self.name} cannot be written: {self._out_of_range}") from error
        if offset % timedelta(minutes=1):  # RFC 3339 allows only offsets of whole minutes
            return in_utc.isoformat()
        return value.isoformat()

    def from_wire(self, value: Any) -> datetime:
        """Parse an RFC 3339 date and time, keeping its offset."""
        try:
            moment = self._parse(value)
            moment.astimezone(UTC)
        except OverflowError as error:
            raise self.refusal(self._out_of_range) from error
        return moment

    def _parse(self, value: Any) -> datetime:
        """Parse a time that may have no equivalent in UTC. A leap second can overflow."""
        if not isinstance(value, str) or not _RFC_3339_PATTERN.fullmatch(value):
            raise self.refusal()
        if value[11:13] == "24":  # Python reads it as the next day, but RFC 3339 has no such hour.
            raise self.refusal()
        # `datetime` cannot represent a leap second, so use the second after it.
        is_leap_second = value[17:19] == "60"
        text = f"{value[:17]}59{value[19:]}" if is_leap_second else value
        try:
            moment = datetime.fromisoformat(text.upper())
        except ValueError as error:
            raise self.refusal() from error
        if is_leap_second:
            moment += timedelta(seconds=1)
            if moment.astimezone(UTC).time().replace(microsecond=0) != time():
                raise self.refusal()  # leap seconds come at the end of a day in UTC
        return moment


class Duration(Field[timedelta]):
    """A schema field for a `timedelta`, as an ISO 8601 duration such as `"PT30M"` or `"P7D"`.

    A day has 24 hours. A sender may also use weeks, fractions and signs, as in `"PT-1M-1.5S"`.
    Years, months and parts of a microsecond are refused, and so is more than 106,751,991 days.
    Events have days as their largest unit, and one sign before the `P` if they are negative.

    Args:
        **options: The options of a marshmallow field.
    """

    invalid = durations.INVALID_DURATION

    def __init__(self, **options: Any) -> None:
        if options.keys() & {"min", "max"}:
            raise TypeError("a duration takes no `min` or `max`: check it in `__post_init__`")
        super().__init__(**options)
        example = self.metadata.get("example")
        if isinstance(example, timedelta):
            self.metadata = {**self.metadata, "example": self.to_wire(example)}

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of an ISO 8601 duration without years and months."""
        schema = _string_format_schema("duration", durations.DURATION_PATTERN, "PT30M")
        # A validator would refuse signs and fractions, which its format of that name lacks.
        schema["x-format"] = schema.pop("format")
        return schema

    def to_wire(self, value: timedelta) -> str:
        """Format a `timedelta` as an ISO 8601 duration."""
        try:
            return durations.format_iso_duration(value)
        except (TypeError, ValueError) as error:
            raise ValueError(f"{self.name} cannot be written: {error}") from error

    def from_wire(self, value: Any) -> timedelta:
        """Parse an ISO 8601 duration; raise if no `timedelta` equals it."""
        if not isinstance(value, str):
            raise self.refusal()
        try:
            return durations.parse_iso_duration(value)
        except ValueError as error:
            raise self.refusal(str(error)) from error
