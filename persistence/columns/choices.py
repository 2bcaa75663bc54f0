"""The column type for members of enumerations."""

import enum
from typing import Any, TypeVar

import sqlalchemy as sa

E = TypeVar("E", bound=enum.Enum)


class Choice(sa.TypeDecorator[E]):
    """A member of an enumeration, kept as its value, which is a text."""

    impl = sa.Text
    cache_ok = True

    def __init__(self, members: type[E]) -> None:
        super().__init__()
        if odd := [m.name for m in members if not isinstance(m.value, str)]:
            raise TypeError(
                f"{members.__qualname__}.{odd[0]} has no text as its value, which is stored: give"
                f' it one, such as {odd[0]} = "{odd[0].lower()}"'
            )
        self.members = members

    def process_bind_param(self, value: E | None, dialect: sa.Dialect) -> str | None:
        if value is None:
            return None
        if not isinstance(value, self.members):
            raise TypeError(f"Choice({self.members.__qualname__}) takes no {type(value).__name__}")
        return str(value.value)

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> E | None:
        return None if value is None else self.members(value)
