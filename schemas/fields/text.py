"""Fields that are text on the wire: texts, ids, one of a few values, days and moments."""

import enum
import re
from collections.abc import Iterable
from datetime import UTC, date, datetime, time, timedelta
from typing import Any, TypeVar
from uuid import NAMESPACE_OID, UUID, uuid5

from schemas.fields.base import Field

E = TypeVar("E", bound=enum.Enum)

SHOWN = 10  # values of an enumeration that an error names

_UUID = re.compile(r"[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}", re.ASCII)
# PostgreSQL text has no NUL, UTF-8 no lone surrogate; JSON can carry both.
_UNSTORABLE = re.compile("[\0\ud800-\udfff]")
# The same for JSON Schema. Not every language can name a surrogate in a pattern: it names all other
# characters. Where each half of a pair counts as one, as in .NET, it refuses only NUL.
_BASIC, _BEYOND = "[\\x01-\ud7ff\ue000-\uffff\U00010000]", "[^\\x00-\U00010000\ue000-\uffff]"
STORABLE = f"^{_BASIC}*({_BEYOND}+{_BASIC}+)*{_BEYOND}*$"
_DAY = re.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}")
_RFC_3339 = re.compile(
    _DAY.pattern + r"[Tt ][0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?([Zz]|[+-][0-9]{2}:[0-9]{2})"
)


def _formatted(format: str, pattern: re.Pattern[str], example: str) -> dict[str, Any]:
    """Return the JSON Schema of text of a format, with a pattern for who does not check formats."""
    form = {"format": format, "pattern": f"^{pattern.pattern}$"}
    return {"type": "string", **form, "examples": [example]}


def _not_one_of(values: Iterable[str]) -> str:
    quoted = [f'"{value}"' for value in values]
    more = ", …" if len(quoted) > SHOWN else ""
    return f"Not one of {', '.join(quoted[:SHOWN])}{more}."


class Text(Field[str]):
    """Any text that UTF-8 and both databases can hold; its length is in code points."""

    invalid = "Not a valid string."
    unstorable = "Contains a NUL or a lone surrogate, which cannot be stored."

    def __init__(
        self, *, min_length: int = 0, max_length: int | None = None, **options: Any
    ) -> None:
        super().__init__(**options)
        self._min, self._max = min_length, max_length

    def json_schema(self) -> dict[str, Any]:
        limits: dict[str, Any] = {"minLength": self._min} if self._min else {}
        if self._max is not None:
            limits["maxLength"] = self._max
        return {**self.written_schema(), "pattern": STORABLE, **limits}

    def written_schema(self) -> dict[str, Any]:
        example = "hello"[: self._max].ljust(self._min, "!")
        return {"type": "string", "examples": [example]}

    def to_wire(self, value: str) -> str:
        # Neither length nor characters are checked: an outcome may quote any text of a sender.
        return value if isinstance(value, str) else self._text_of(value)

    def _text_of(self, value: object) -> str:
        """Return a value of another type as text, if that is its form on the wire anyway."""
        if isinstance(value, enum.Enum) and isinstance(value.value, str):
            return value.value
        if isinstance(value, date | time):
            return value.isoformat()
        if isinstance(value, UUID):
            return str(value)
        raise self.unwritable()

    def from_wire(self, value: Any) -> str:
        if not isinstance(value, str):
            raise self.refusal()
        # Most text needs no search, which takes 3 ns a character: 60 us for 20 kB.
        if not (value.isascii() and "\0" not in value) and _UNSTORABLE.search(value):
            raise self.refusal(self.unstorable)
        length = len(value)
        if length < self._min or (self._max is not None and length > self._max):
            most = "or more" if self._max is None else f"to {self._max}"
            raise self.refusal(f"Has {length} characters: {self._min} {most} are allowed.")
        return value


class Uuid(Field[UUID]):
    """A UUID in its usual form of 36 characters."""

    invalid = "Not a valid UUID, such as 7d444840-9dc0-11d1-b245-5ffdce74fad2."

    def json_schema(self) -> dict[str, Any]:
        example = str(uuid5(NAMESPACE_OID, self.name or ""))  # one id by this name everywhere
        return _formatted("uuid", _UUID, example)

    def to_wire(self, value: UUID) -> str:
        text = str(value)
        if not _UUID.fullmatch(text):
            raise self.unwritable()
        return text

    def to_json(self, value: UUID) -> UUID | str:
        return value if type(value) is UUID else self.to_wire(value)

    def from_wire(self, value: Any) -> UUID:
        if not isinstance(value, str) or not _UUID.fullmatch(value):
            raise self.refusal()
        return UUID(value)


class Enum(Field[E]):
    """A member of an enumeration by its value, a text: names are Python's, values are public."""

    def __init__(self, members: type[E], **options: Any) -> None:
        super().__init__(**options)
        if odd := [m.name for m in members if not isinstance(m.value, str)]:
            raise TypeError(
                f"{members.__qualname__}.{odd[0]} has no text as its value, which the wire shows:"
                f' give it one, such as {odd[0]} = "{odd[0].lower()}"'
            )
        self._class = members
        self._members = {member.value: member for member in members}
        self.invalid = _not_one_of(self._members)

    def json_schema(self) -> dict[str, Any]:
        values = list(self._members)
        return {"type": "string", "enum": values, "examples": values[:1]}

    def to_wire(self, value: E) -> str:
        if not isinstance(value, self._class):
            raise self.unwritable()
        return str(value.value)

    def from_wire(self, value: Any) -> E:
        member = self._members.get(value) if isinstance(value, str) else None
        if member is None:
            raise self.refusal()
        return member


class Literal(Field[str]):
    """One of a fixed set of texts, as in `typing.Literal["small", "large"]`.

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
        self.invalid = _not_one_of(listed)

    def json_schema(self) -> dict[str, Any]:
        values = list(self._allowed)
        return {"type": "string", "enum": values, "examples": values[:1]}

    def to_wire(self, value: str) -> str:
        if not isinstance(value, str) or value not in self._allowed:
            raise self.unwritable()
        return self._allowed[value]

    def from_wire(self, value: Any) -> str:
        if not isinstance(value, str) or value not in self._allowed:
            raise self.refusal()
        return value


class Date(Field[date]):
    """A day, as ISO 8601 writes it."""

    invalid = "Not a valid date, such as 2026-01-31."

    def json_schema(self) -> dict[str, Any]:
        return _formatted("date", _DAY, "2026-01-31")

    def to_wire(self, value: date) -> str:
        if type(value) is not date:  # a moment is a date in Python
            raise self.unwritable()
        return value.isoformat()

    def from_wire(self, value: Any) -> date:
        if not isinstance(value, str) or not _DAY.fullmatch(value):
            raise self.refusal()
        try:
            return date.fromisoformat(value)
        except ValueError as error:
            raise self.refusal() from error


class Timestamp(Field[datetime]):
    """A date and time with its offset, as RFC 3339 writes it."""

    invalid = "Not a valid RFC 3339 date-time, such as 2026-01-31T12:00:00Z."

    def json_schema(self) -> dict[str, Any]:
        return _formatted("date-time", _RFC_3339, "2026-01-31T12:00:00Z")

    def to_wire(self, value: datetime) -> str:
        if not isinstance(value, datetime):
            raise self.unwritable()
        if value.tzinfo is UTC:
            return value.isoformat()
        offset = value.utcoffset()
        if offset is None:
            raise self.unwritable()
        try:
            moment = value.astimezone(UTC)
        except OverflowError as error:
            raise self.unwritable() from error
        # All offsets that RFC 3339 knows are of whole minutes.
        return (moment if offset % timedelta(minutes=1) else value).isoformat()

    def from_wire(self, value: Any) -> datetime:
        if not isinstance(value, str) or not _RFC_3339.fullmatch(value):
            raise self.refusal()
        is_leap = value[17:19] == "60"  # Python knows no leap second: we take the second after it
        text = f"{value[:17]}59{value[19:]}" if is_leap else value
        try:
            moment = datetime.fromisoformat(text.upper())
            if is_leap:
                moment += timedelta(seconds=1)
            stored = moment.astimezone(UTC)  # the year may become 10000 by that
        except (ValueError, OverflowError) as error:
            raise self.refusal() from error
        if is_leap and stored.time().replace(microsecond=0) != time():
            raise self.refusal()  # leap seconds come at the end of a day in UTC
        return moment
