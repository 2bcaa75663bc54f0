"""Keeps SQLite from taking the cents of an `ExactDecimal` for its value.

These functions follow the unit of each expression, for `sqlite_compiler.py`. A parameter that meets
cents is converted, and all else that would mix units is refused.
"""

import re
from collections.abc import Container, Iterable, Iterator
from decimal import Decimal
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects.sqlite.base import SQLiteDialect
from sqlalchemy.sql import operators
from sqlalchemy.sql.expression import ExpressionClauseList, Grouping

from persistence.columns.decimals import ExactDecimal, ScaledIntegerDecimalType

# The functions whose result has the unit of some of their arguments, and these arguments.
_UNIT_ARGUMENTS = {
    **dict.fromkeys(("abs", "avg", "sum", "total", "min", "max"), slice(None)),
    **dict.fromkeys(("coalesce", "ifnull", "nullif"), slice(None)),
    **dict.fromkeys(("first_value", "last_value", "nth_value", "lag", "lead"), slice(0, None, 2)),
    "iif": slice(1, None),
}
_SAME_IN_ANY_UNIT = ("count", "sign", "typeof")
# `and_` joins the bounds of BETWEEN.
_UNIT_OPERATORS = (operators.add, operators.sub, operators.mod, operators.concat_op, operators.and_)
_SCALING_OPERATORS = (operators.mul, operators.truediv)
_NUMBER_TYPES = (sa.Integer, sa.Numeric, sa.Float)
_NUMBER_PATTERN = re.compile(r"\s*[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d{1,3})?\s*")
_ZERO_PATTERN = re.compile(r"0+(\.0*)?")
_DIALECT = SQLiteDialect()


class _ScaledParameter(sa.TypeDecorator[Any]):
    """A number beside an `ExactDecimal`. It need not fit the column, as a limit for an average."""

    impl = sa.Integer
    cache_ok = True

    def __init__(self, places: int) -> None:
        super().__init__()
        self.places = places

    def process_bind_param(self, value: Any, dialect: sa.Dialect) -> Any:
        is_digits = isinstance(value, str) and _NUMBER_PATTERN.fullmatch(value)
        if not (is_digits or isinstance(value, Decimal | int | float)):
            return value
        numerator, denominator = Decimal(str(value)).as_integer_ratio()
        units, rest = divmod(numerator * 10**self.places, denominator)
        return units + rest / denominator if rest else units


class _CastParameter(_ScaledParameter):
    """Such a number in a cast. `kept_places` are those of the cast's type, if it has a limit."""

    cache_ok = True

    def __init__(self, places: int, kept_places: int | None) -> None:
        super().__init__(places)
        self.kept_places = kept_places

    def process_bind_param(self, value: Any, dialect: sa.Dialect) -> Any:
        if value is None:
            return None
        number = Decimal(str(value))
        _, denominator = number.as_integer_ratio()
        if self.kept_places is not None and 10**self.kept_places % denominator:
            raise TypeError("SQLite does not round in a cast: round the number in Python")
        return super().process_bind_param(number, dialect)


def check_statement(statement: Any) -> None:
    """Refuse a statement that would return or store a wrong decimal."""
    if isinstance(statement, sa.SelectBase | sa.UpdateBase):
        _check_results(statement)
    if isinstance(statement, sa.Insert | sa.Update):
        _check_stored_values(statement)


def check_cast(cast: Any, allowed_casts: Container[Any]) -> None:
    """Refuse a cast of cents to a plain number, unless it stands where the unit vanishes."""
    if _casts_cents_exactly(cast) and cast not in allowed_casts:
        raise _refusal(cast)


def parameter_types(element: Any) -> dict[Any, sa.TypeDecorator[Any]]:
    """Return the types that an expression's parameters need. Raise if it mixes units otherwise."""
    operands = operands_of(element)
    match element:
        case sa.Function() if not operands and element.name.lower() not in _SAME_IN_ANY_UNIT:
            if any(map(_places, element.clauses)):
                raise _refusal(element)
        case sa.BinaryExpression(operator=operators.floordiv):
            if _places(element.left) != _places(element.right):
                raise _refusal(element)
        case sa.Cast() if not operands:
            if _places(element.clause) not in (0, _declared_places(element)):
                raise _refusal(element)
            operands = [element, element.clause]
        case sa.BinaryExpression() if operators.is_comparison(element.operator):
            operands = [] if isinstance(element.left, sa.Tuple) else [element.left, element.right]
    places = _common_places(operands)
    if not places:
        return {}
    # Beside a cast to a plain number, an operand of an unknown type is hardly meant as cents.
    has_cast = bool(list(casts_in(operands)))
    parameters: dict[Any, sa.TypeDecorator[Any]] = {}
    for source in sources_of(operands):
        if _places(source) == places or operands_of(source) or _fits_any_unit(source):
            continue
        if _is_parameter(source):
            parameters[source] = _scaled_type(source, places)
        elif has_cast or _places(source) or _is_plain_number(source):
            raise _refusal(element)
    return parameters


def _scaled_type(parameter: Any, places: int) -> _ScaledParameter:
    if isinstance(parameter, sa.Cast):
        return _CastParameter(places, _scale_of(parameter))
    return _ScaledParameter(places)


def _is_parameter(element: Any) -> bool:
    """Tell whether this is a parameter, or the cast of one to a number."""
    if isinstance(element, sa.Cast):
        is_number = isinstance(element.type, (*_NUMBER_TYPES, ExactDecimal))
        return is_number and isinstance(element.clause, sa.BindParameter)
    return isinstance(element, sa.BindParameter)


def _fits_any_unit(element: Any) -> bool:
    return element is None or isinstance(element, sa.Null) or _is_literal_zero(element)


def _is_literal_zero(element: Any) -> bool:
    if isinstance(element, sa.Cast):
        return _is_literal_zero(element.clause)
    if isinstance(element, sa.TextClause):
        return bool(_ZERO_PATTERN.fullmatch(element.text))
    is_literal = isinstance(element, sa.ColumnClause) and element.is_literal
    return is_literal and bool(_ZERO_PATTERN.fullmatch(element.name))


def _casts_cents_exactly(element: Any) -> bool:
    """Tell whether this casts cents to a plain number that has enough places for them."""
    if not isinstance(element, sa.Cast) or not isinstance(element.type, _NUMBER_TYPES):
        return False
    places = _places(element.clause)
    scale = _scale_of(element)
    return bool(places) and not _declared_places(element) and (scale is None or scale >= places)


def _scale_of(cast: Any) -> int | None:
    """Return the places to which PostgreSQL rounds in a cast to a number, or None for a float."""
    if isinstance(cast.type, sa.Integer):
        return 0
    if isinstance(cast.type, sa.Float) or cast.type.precision is None:
        return None
    return cast.type.scale or 0


def parts_whose_unit_vanishes(element: Any) -> list[Any]:
    """Return the sides of a comparison or a ratio, or the keys of a window."""
    if isinstance(element, sa.Over):
        keys: Any = element.order_by, element.partition_by
        return [key for each in keys if each is not None for key in each]
    if isinstance(element, sa.BinaryExpression) and operators.is_comparison(element.operator):
        return [element.left, element.right]
    is_ratio = _is_scaling(element) and isinstance(element.type, sa.Float) and not _places(element)
    return list(element.get_children()) if is_ratio else []


def casts_in(elements: Iterable[Any]) -> Iterator[Any]:
    """Yield the casts of cents from which these values get their unit."""
    # A key of a sort may be a reference to a label.
    for source in sources_of(getattr(each, "element", each) for each in elements):
        if _casts_cents_exactly(source):
            yield source
        elif _is_scaling(source):
            yield from casts_in(source.get_children())


def _check_results(statement: sa.SelectBase | sa.UpdateBase) -> None:
    """Refuse a result whose type would not convert its cents."""
    for column in statement.exported_columns:
        if _places(column) != _declared_places(column):
            raise _refusal(column)


def _check_stored_values(statement: sa.Insert | sa.Update) -> None:
    """Refuse to store a fraction of a cent, or cents in a table that has no column for them."""
    # SQLAlchemy does not tell which value is for which column.
    columns = statement.table.columns
    has_types = not any(isinstance(column.type, sa.types.NullType) for column in columns)
    for value in sources_of(statement.get_children()):
        if isinstance(value, sa.Function) and (places := _places(value)):
            has_no_column = has_types and places not in map(_declared_places, columns)
            if has_no_column or value.name.lower() == "avg":
                raise _refusal(value)


def operands_of(element: Any) -> list[Any]:  # noqa: PLR0911 - one for each kind of expression
    """Return the parts of an expression that must have the same unit as its value."""
    match element:
        case sa.Function():
            return list(element.clauses)[_UNIT_ARGUMENTS.get(element.name.lower(), slice(0))]
        case sa.Case():
            return [*(result for _, result in element.whens), element.else_]
        case sa.BinaryExpression() | ExpressionClauseList() if element.operator in _UNIT_OPERATORS:
            return list(element.get_children())
        case sa.Cast() if _casts_cents_exactly(element):
            return [element.clause]
        case sa.Exists():
            return []
        case sa.Label() | sa.Over() | sa.ScalarSelect() | sa.UnaryExpression() | Grouping():
            return [element.element]
        case sa.FunctionFilter():
            return [element.func]
        case sa.Select():
            return list(element.selected_columns)
    return []


def sources_of(elements: Iterable[Any]) -> Iterator[Any]:
    """Yield these expressions, their operands, and so on."""
    for element in elements:
        yield element
        yield from sources_of(operands_of(element))


def _places(element: Any) -> int:
    """Return by how many places SQLite's value of an expression is shifted: 2 for cents."""
    if _is_scaling(element):
        first, *others = map(_places, element.get_children())
        return first + sum(others) if element.operator is operators.mul else first - sum(others)
    parts = operands_of(element)
    if isinstance(element, sa.ColumnClause):  # That of a subquery stands for an expression.
        parts = [base for base in element.base_columns if not isinstance(base, sa.ColumnClause)]
    return _common_places(parts) or _declared_places(element)


def _common_places(operands: list[Any]) -> int:
    """Return the unit of some operands. Parameters and zeros follow the others."""
    fixed = [each for each in operands if not (_is_parameter(each) or _is_literal_zero(each))]
    places = max(map(_places, fixed), key=abs, default=0)
    return places or max((_places(each) for each in operands if _is_parameter(each)), default=0)


def _declared_places(element: Any) -> int:
    column_type = getattr(element, "type", None)
    if isinstance(column_type, sa.Numeric):  # Its variant for SQLite may be an `ExactDecimal`.
        column_type = column_type.dialect_impl(_DIALECT)
    while isinstance(column_type, sa.TypeDecorator):
        if isinstance(column_type, ExactDecimal):
            return column_type.places
        column_type = column_type.impl_instance
    return 0


def _is_scaling(element: Any) -> bool:
    is_operation = isinstance(element, sa.BinaryExpression | ExpressionClauseList)
    return is_operation and element.operator in _SCALING_OPERATORS


def _is_plain_number(element: Any) -> bool:
    """Tell whether this is known to be no cents. With `type_coerce`, the program has decided."""
    column_type = getattr(element, "type", None)
    if isinstance(element, sa.TypeCoerce) or isinstance(column_type, ScaledIntegerDecimalType):
        return False
    return isinstance(column_type, _NUMBER_TYPES)


def _refusal(element: Any) -> TypeError:
    return TypeError(
        f"{element} would be wrong on SQLite, where an ExactDecimal is an integer such as cents:"
        " calculate it in Python. A function that keeps whole cents, such as abs, works with"
        " type_=column.type. To calculate with the cents, use type_coerce(column, BigInteger)"
    )
