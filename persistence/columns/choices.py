"""The column types for one of a fixed set of texts: enumerations and literals."""

import enum
from collections.abc import Iterable
from typing import Any, TypeVar

import sqlalchemy as sa

E = TypeVar("E", bound=enum.Enum)


class Choice(sa.TypeDecorator[E]):
    """A column type that stores a member of an enumeration as its string value.

    Args:
        members: The enumeration. All its values must be strings.

    Raises:
        TypeError: The value of a member is not a string.

    Example:
        ```python
        Column("status", Choice(Status), nullable=False)
        ```
    """

    impl = sa.Text
    cache_ok = True

    def __init__(self, members: type[E]) -> None:
        super().__init__()
        invalid_names = [member.name for member in members if not isinstance(member.value, str)]
        if invalid_names:
            name = invalid_names[0]
            raise TypeError(
                f"{members.__qualname__}.{name} has no text as its value, which is stored: give"
                f' it one, such as {name} = "{name.lower()}"'
            )
        self.members = members

    def process_bind_param(self, value: E | None, dialect: sa.Dialect) -> str | None:
        """Convert an enum member to the string to store. Raise `TypeError` for any other object."""
        if value is None:
            return None
        if not isinstance(value, self.members):
            raise TypeError(f"Choice({self.members.__qualname__}) takes no {type(value).__name__}")
        return str(value.value)

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> E | None:
        """Convert a stored string to its enum member. Raise `ValueError` if there is none."""
        return None if value is None else self.members(value)


class LiteralText(sa.TypeDecorator[str]):
    """A column type for the strings of a `Literal`. It refuses other values on write and on read.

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
        """Treat a value compared with this column as plain text, so that SQL may use any string."""
        return sa.Text()

    def process_bind_param(self, value: str | None, dialect: sa.Dialect) -> str | None:
        return None if value is None else self._require_allowed_value(value)

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> str | None:
        return None if value is None else self._require_allowed_value(value)

    def _require_allowed_value(self, value: object) -> str:
        if not isinstance(value, str) or value not in self._allowed:
            raise ValueError(f"the value is not one of {', '.join(map(repr, self.values))}")
        return self._allowed[value]
