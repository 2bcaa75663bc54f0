"""The column type for exact decimal numbers, and the check that a number fits its digits."""

from decimal import Context, Decimal, DecimalException, Inexact, InvalidOperation
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects.sqlite.base import SQLiteDialect
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql import operators

from domain.type_names import with_article

MAX_DECIMAL_DIGITS = 18  # Every number of this many digits fits into 64 bits.


class DecimalLimits:
    """The digits that a stored decimal may have: in total, and after the point."""

    def __init__(self, digits: int, places: int) -> None:
        self._unit = Decimal(f"1E{-places}")
        self._no_rounding_context = Context(digits, traps=[Inexact, InvalidOperation])

    def fit(self, value: Decimal) -> Decimal | None:
        """Return an equal number with exactly these places, or None if there is none."""
        try:
            exact = value.quantize(self._unit, context=self._no_rounding_context)
        except DecimalException:  # too many digits, on one side of the point or the other
            return None
        return None if exact.is_nan() else exact


class ScaledIntegerDecimalType(sa.BigInteger):
    """SQLite's column for a decimal: an integer of the smallest unit, such as cents.

    The declared type, `DECIMAL_INT(18,2)`, records the unit. SQLite treats the column as an integer
    because the name contains `INT`.
    """

    def __init__(self, digits: int, places: int) -> None:
        self.digits = digits
        self.places = places


@compiles(ScaledIntegerDecimalType)
def _compile_scaled_integer_type(
    column_type: ScaledIntegerDecimalType, compiler: object, **options: object
) -> str:
    return f"DECIMAL_INT({column_type.digits},{column_type.places})"


# Alembic rebuilds a table from its reflection, which would otherwise turn the type into INTEGER.
SQLiteDialect.ischema_names["DECIMAL_INT"] = ScaledIntegerDecimalType


class _ExactDecimalOperatorGuard(
    sa.TypeDecorator.Comparator[Decimal], sa.Numeric.Comparator[Decimal]
):
    """Rejects SQL operations that would give wrong results on SQLite's scaled integers."""

    _SCALING_OPERATORS = (operators.mul, operators.truediv, operators.floordiv, operators.mod)

    def operate(self, op: Any, *other: Any, **options: Any) -> sa.ColumnElement[Any]:
        self._reject_inexact_operation(op, other)
        return super().operate(op, *other, **options)

    def reverse_operate(self, op: Any, other: Any, **options: Any) -> sa.ColumnElement[Any]:
        self._reject_inexact_operation(op, (other,))
        return super().reverse_operate(op, other, **options)

    def _reject_inexact_operation(self, op: Any, others: tuple[Any, ...]) -> None:
        if op in self._SCALING_OPERATORS:
            raise TypeError("ExactDecimal is not multiplied or divided in SQL: do it in Python")
        own_type: Any = self.type
        for other_type in (getattr(other, "type", None) for other in others):
            if isinstance(other_type, ExactDecimal) and other_type.places != own_type.places:
                raise TypeError(
                    f"{own_type!r} and {other_type!r} do not go together in SQL: their places"
                )


class ExactDecimal(sa.TypeDecorator[Decimal]):
    """A column type that stores a `Decimal` exactly, for example an amount of money.

    It is `NUMERIC` on PostgreSQL. On SQLite it is an integer of the smallest unit, such as cents,
    so that SQL compares, sorts and sums exactly there too. Its declared type there records the
    places, as in `DECIMAL_INT(18,2)`. A value that does not fit is refused, not rounded.

    In SQL, comparisons, sorting, `+`, `-`, `sum`, `min` and `max` are exact. Multiply, divide and
    average in Python. Multiplying or dividing the column in SQL raises a `TypeError`.

    On SQLite, the component's connections also raise a `TypeError` for an expression that would
    take the cents for the value, such as `round`, or a selected `avg` or `cast` to another type.
    To select `abs`, `nullif` or `lag`, name the type: `func.abs(column, type_=column.type)`.
    SQL text is not checked, nor is a value that SQL copies between columns of different types.

    Args:
        digits: The total number of digits, at most 18.
        places: The number of digits after the decimal point.

    Raises:
        ValueError: There are more than 18 digits, or more places than digits.

    Example:
        ```python
        Column("balance", ExactDecimal(18, 2), nullable=False)
        ```
    """

    impl = sa.Numeric
    cache_ok = True
    comparator_factory = _ExactDecimalOperatorGuard

    def __init__(self, digits: int, places: int) -> None:
        if not 0 <= places <= digits <= MAX_DECIMAL_DIGITS:
            raise ValueError(
                f"ExactDecimal({digits}, {places}): at most {MAX_DECIMAL_DIGITS} digits can be"
                " stored exactly, and no more places than digits"
            )
        super().__init__(digits, places)
        stored_type = self.impl_instance.with_variant(
            ScaledIntegerDecimalType(digits, places), "sqlite"
        )
        self.impl = self.impl_instance = stored_type  # type: ignore[assignment]  # of this very column
        self.digits = digits
        self.places = places
        self._limits = DecimalLimits(digits, places)
        self._no_rounding_context = Context(digits, traps=[Inexact, InvalidOperation])

    def __repr__(self) -> str:
        return f"ExactDecimal({self.digits}, {self.places})"

    def process_bind_param(
        self, value: Decimal | int | None, dialect: sa.Dialect
    ) -> Decimal | int | None:
        """Convert a `Decimal` for storage (an integer on SQLite). Raise if it does not fit."""
        if value is None:
            return None
        if not isinstance(value, Decimal | int) or isinstance(value, bool):
            raise TypeError(f"{self!r} takes a Decimal, and no {type(value).__name__}")
        exact = self.fitting(Decimal(value))
        if dialect.name == "sqlite":
            return int(exact.scaleb(self.places, self._no_rounding_context))
        return exact

    def fitting(self, value: Decimal) -> Decimal:
        """Return the number with exactly the column's decimal places.

        Args:
            value: The number to store.

        Raises:
            ValueError: The number would have to be rounded, has too many digits, or is not finite.
        """
        exact = self._limits.fit(value)
        if exact is None:
            raise ValueError(f"a number does not fit {self!r}: round it before it is stored")
        return exact

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> Decimal | None:
        """Convert a stored number to a `Decimal` with the column's places."""
        if value is None or isinstance(value, Decimal):
            return value
        if not isinstance(value, int):
            raise TypeError(f"{with_article(type(value))} was stored as {self!r}")
        return Decimal(f"{value}E-{self.places}")  # Arithmetic would round by the caller's context.
