"""The column types for one of a fixed set of texts: enumerations and literals."""

import enum
from collections.abc import Iterable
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


class LiteralText(sa.TypeDecorator[str]):
    """One of the texts of a `Literal`. Other values are refused when written and when read.

    Args:
        values: The allowed texts, such as `("small", "large")`.

    Raises:
        TypeError: A value is not a string.
    """

    impl = sa.Text
    cache_ok = True

    def __init__(self, values: Iterable[str]) -> None:
        super().__init__()
        self.values = tuple(values)
        if isinstance(values, str) or any(type(value) is not str for value in self.values):
            raise TypeError('a Literal must list only strings, such as Literal["small", "large"]')
        self._allowed = {value: value for value in self.values}

    def __repr__(self) -> str:
        return f"LiteralText({self.values!r})"

    def coerce_compared_value(self, op: Any, value: Any) -> sa.types.TypeEngine[Any]:
        """Compare with any text, so that a query can use a pattern or look for a removed value."""
        return sa.Text()

    def process_bind_param(self, value: str | None, dialect: sa.Dialect) -> str | None:
        return None if value is None else self._checked(value)

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> str | None:
        return None if value is None else self._checked(value)

    def _checked(self, value: object) -> str:
        if not isinstance(value, str) or value not in self._allowed:
            raise ValueError(f"the value is not one of {', '.join(map(repr, self.values))}")
        return self._allowed[value]
