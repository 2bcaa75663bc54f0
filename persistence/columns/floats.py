"""The column type for floating-point numbers."""

from math import isfinite
from typing import Any

import sqlalchemy as sa


class FiniteFloat(sa.TypeDecorator[float]):
    """A column type that stores a finite `float` with all of its 64 bits.

    NaN and the infinities are refused: SQLite would store NaN as NULL, and JSON has neither.
    """

    impl = sa.Double
    cache_ok = True

    def process_bind_param(self, value: float | None, dialect: sa.Dialect) -> float | None:
        return None if value is None else to_finite_float(value)

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> float | None:
        return None if value is None else to_finite_float(value)


def to_finite_float(value: object) -> float:
    """Return the finite float that equals a float or an integer.

    Raises:
        TypeError: The value has another type.
        ValueError: The value is NaN or infinite, or no float equals it.
    """
    if not isinstance(value, float | int) or isinstance(value, bool):
        raise TypeError(f"expected float, got {type(value).__name__}")
    try:
        number = float(value)
    except OverflowError as error:
        raise ValueError("the integer is too large for a float") from error
    if not isfinite(number):
        raise ValueError("a float must be finite")
    if number != value:
        raise ValueError("the integer has more digits than a float can hold")
    return number
