"""Writes the values of a scenario as Python source that another run of the test can evaluate."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import MISSING, Field, dataclass, fields, is_dataclass
from datetime import UTC, date, datetime, time, timedelta
from enum import Enum
from typing import Any
from uuid import UUID

from domain.messages import Command

UUID_PATTERN = re.compile(r"[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}")
_PATTERN_BY_COLLECTION: dict[type, str] = {
    list: "[{}]",
    tuple: "({},)",
    set: "{{{}}}",
    frozenset: "frozenset({{{}}})",
}


@dataclass(frozen=True)
class SourceWriter:
    """Writes values on one line. For random ids and for times, it refers to `world`.

    Attributes:
        now: The value of `world.now`.
        known: Ids and commands of the scenario, each by the expression that gives it.
        earlier_microseconds: The `microsecond` of each earlier value of `world.now`.
    """

    now: datetime
    known: Mapping[str, object]
    earlier_microseconds: Collection[int] = ()

    def write(self, value: Any) -> str:
        if isinstance(value, Enum):
            return _write_enum(value)
        if isinstance(value, UUID | str) and UUID_PATTERN.search(str(value)):
            return self._find_expression(value) or self._write_around_id(value)
        if isinstance(value, date | time | timedelta):
            return self._write_time(value)
        if is_dataclass(value):
            return self._write_dataclass(value)
        return self._write_collection(value) or repr(value)

    def write_all(self, values: Iterable[object]) -> str:
        return ", ".join(map(self.write, values))

    def _write_around_id(self, value: UUID | str) -> str:
        """Write a text that has a known id inside, such as an idempotency key, as a sum."""
        for match in UUID_PATTERN.finditer(value) if isinstance(value, str) else ():
            if expression := self._find_expression(match[0]):
                before, _, after = str(value).partition(match[0])
                parts = (before and repr(before), expression, after and self.write(after))
                return " + ".join(filter(None, parts))
        return repr(value)

    def _find_expression(self, value: UUID | str) -> str | None:
        for expression, known in self._known_values():
            if known == value:
                return expression
            if isinstance(known, UUID) and str(known) == value:
                return f"str({expression})"
        return None

    def _known_values(self) -> Iterator[tuple[str, object]]:
        for expression, known in self.known.items():
            if is_dataclass(known):
                for field in fields(known):
                    yield f"{expression}.{field.name}", getattr(known, field.name)
            else:
                yield expression, known

    def _write_time(self, value: date | time | timedelta) -> str:
        if isinstance(value, timedelta):
            return repr(value).removeprefix("datetime.")
        # A time with the clock's microseconds was derived from the clock.
        microseconds = {self.now.microsecond, *self.earlier_microseconds}
        if isinstance(value, datetime) and value.tzinfo and value.microsecond in microseconds:
            offset = value - self.now
            return f"world.now + {self._write_time(offset)}" if offset else "world.now"
        return f"{type(value).__name__}.fromisoformat({value.isoformat()!r})"

    def _write_dataclass(self, instance: Any) -> str:
        arguments = (
            f"{field.name}={self.write(getattr(instance, field.name))}"
            for field in fields(instance)
            if field.init and not self._is_default(instance, field)
        )
        return f"{_class_name(instance)}({', '.join(arguments)})"

    def _is_default(self, instance: object, field: Field[Any]) -> bool:
        value = getattr(instance, field.name)
        if isinstance(instance, Command) and field.name == "command_id":
            return self._find_expression(value) is None  # Otherwise it is a repeat.
        if isinstance(instance, Command) and field.name == "timestamp":
            return _is_recent(value)
        default = field.default if field.default_factory is MISSING else field.default_factory()
        return bool(value == default)

    def _write_collection(self, value: Any) -> str | None:
        if not value:
            return None
        if type(value) is dict:
            items = (f"{self.write(key)}: {self.write(item)}" for key, item in value.items())
            return f"{{{', '.join(items)}}}"
        pattern = _PATTERN_BY_COLLECTION.get(type(value))
        return pattern and pattern.format(self.write_all(value))


def _write_enum(member: Enum) -> str:
    if str(member.name) in type(member).__members__:
        return f"{_class_name(member)}.{member.name}"
    return f"{_class_name(member)}({member.value!r})"  # a combination of flags


def _class_name(instance: object) -> str:
    return type(instance).__qualname__.rpartition("<locals>.")[2]


def _is_recent(timestamp: object) -> bool:
    """Tell whether a command's timestamp looks like the default, which is when it was created."""
    if not isinstance(timestamp, datetime) or timestamp.tzinfo is not UTC:
        return False
    return timedelta(0) <= datetime.now(UTC) - timestamp < timedelta(hours=1)
