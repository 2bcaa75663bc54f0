"""Keeps SQLite from taking the microseconds of a `Duration` for a plain number.

As for decimals, a parameter that meets a duration is converted, and the rest is refused.
"""

from collections.abc import Sequence
from itertools import chain
from typing import Any

import sqlalchemy as sa
from sqlalchemy.sql import operators

from persistence.columns.decimal_units import operands_of, sources_of
from persistence.columns.durations import Duration, is_duration

_FUNCTIONS_WITH_FRACTIONS = ("avg", "total")


def check_statement(statement: Any) -> None:
    """Refuse a statement that would return or store a wrong duration."""
    if isinstance(statement, sa.SelectBase | sa.UpdateBase):
        for column in statement.exported_columns:
            if _has_duration([column]) and not is_duration(column.type):
                raise _refusal(column)
    if isinstance(statement, sa.Insert | sa.Update):
        _check_stored_values(statement)


def parameter_types(element: Any) -> dict[Any, sa.TypeDecorator[Any]]:
    """Return the type of each `timedelta` beside a duration. Raise if anything else is there."""
    if isinstance(element, sa.Over):  # Its function is checked by itself.
        return {}
    if _has_duration(_plain_arguments(element)):
        raise _refusal(element)
    parameters: dict[Any, sa.TypeDecorator[Any]] = {}
    groups = [peers for peers in _peers_in(element) if _has_duration(peers)]
    for source in sources_of(chain.from_iterable(groups)):
        if operands_of(source) or _has_duration([source]):
            continue
        source_type = getattr(source, "type", sa.types.NULLTYPE)
        if isinstance(source, sa.BindParameter) and isinstance(source_type, sa.Interval):
            parameters[source] = Duration()
        elif isinstance(source, sa.Function) or not isinstance(source_type, sa.types.NullType):
            raise _refusal(element)
    return parameters


def _peers_in(element: Any) -> list[Sequence[Any]]:
    """Return the groups of an expression's parts that must have one unit."""
    if isinstance(element, sa.Case):
        return [operands_of(element), [element.value, *(when for when, _ in element.whens)]]
    if not _is_comparison(element):
        return [operands_of(element)]
    if isinstance(element.left, sa.Tuple):
        others = element.right if isinstance(element.right, sa.Tuple) else ()
        return list(zip(element.left, others, strict=False))
    return [[element.left, element.right]]


def _check_stored_values(statement: sa.Insert | sa.Update) -> None:
    """Refuse to store an `Interval`, such as the difference of two times, as a `Duration`."""
    # SQLAlchemy does not tell which value is for which column.
    types = [column.type for column in statement.table.columns]
    if not any(map(is_duration, types)):
        return
    for child in statement.get_children():
        for value in child.selected_columns if isinstance(child, sa.Select) else [child]:
            if isinstance(value, sa.Column):  # It may be a target, or a result.
                continue
            if isinstance(getattr(value, "type", None), sa.Interval) and not _has_duration([value]):
                raise _refusal(value)


def _plain_arguments(element: Any) -> list[Any]:
    """Return the parts of an expression that would lose their unit in it."""
    if isinstance(element, sa.Function):
        name = element.name.lower()
        keeps_unit = operands_of(element) and name not in _FUNCTIONS_WITH_FRACTIONS
        return [] if keeps_unit or name == "count" else list(element.clauses)
    if isinstance(element, sa.Cast):
        return [] if is_duration(element.type) else [element.clause]
    if operands_of(element) or _is_comparison(element):
        return []
    return list(element.get_children())


def _is_comparison(element: Any) -> bool:
    return isinstance(element, sa.BinaryExpression) and operators.is_comparison(element.operator)


def _has_duration(elements: Sequence[Any]) -> bool:
    for source in sources_of(elements):
        # The column of a subquery stands for an expression.
        bases = source.base_columns if isinstance(source, sa.ColumnClause) else ()
        expressions = [base for base in bases if not isinstance(base, sa.ColumnClause)]
        if is_duration(getattr(source, "type", None)) or _has_duration(expressions):
            return True
    return False


def _refusal(element: Any) -> TypeError:
    return TypeError(
        f"{element} would be wrong on SQLite, where a Duration is an integer of microseconds:"
        " calculate it in Python, or store the result in a field. An expression that only picks"
        " one of several durations, such as lag or case, works in type_coerce(..., Duration)"
    )
