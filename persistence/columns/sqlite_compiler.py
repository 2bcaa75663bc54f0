"""Compiles statements for SQLite, where decimals and durations are stored as integers.

SQLAlchemy caches what it compiles, so the units of a statement are checked only once.
"""

from collections.abc import Callable, Iterable
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects.sqlite.base import SQLiteCompiler

from persistence.columns import decimal_units, duration_units


def _in_one_unit(visit: Callable[..., str]) -> Callable[..., str]:
    """Let a method of the compiler check its expression, and pass on the parameters to convert."""

    def visit_checked(compiler: SQLiteCompiler, element: Any, **options: Any) -> str:
        durations = duration_units.parameter_types(element)
        decimals = decimal_units.parameter_types(element)
        options["converted"] = options.get("converted", {}) | decimals | durations
        options = _allow_casts(decimal_units.parts_whose_unit_vanishes(element), options)
        return visit(compiler, element, **options)

    return visit_checked


def _allow_casts(elements: Iterable[Any], options: dict[str, Any]) -> dict[str, Any]:
    """Extend the compiler's options by the casts from which these values get their unit."""
    casts = {*options.get("allowed_casts", ()), *decimal_units.casts_in(elements)}
    return options | {"allowed_casts": casts}


class UnitCompiler(SQLiteCompiler):
    """Converts parameters to the unit beside them. Raises `TypeError` if a value would be wrong."""

    def __init__(self, dialect: sa.Dialect, statement: Any, *args: Any, **options: Any) -> None:
        super().__init__(dialect, statement, *args, **options)
        decimal_units.check_statement(statement)
        duration_units.check_statement(statement)

    visit_binary = _in_one_unit(SQLiteCompiler.visit_binary)
    visit_case = _in_one_unit(SQLiteCompiler.visit_case)
    _visit_checked_cast = _in_one_unit(SQLiteCompiler.visit_cast)
    visit_expression_clauselist = _in_one_unit(SQLiteCompiler.visit_expression_clauselist)
    visit_extract = _in_one_unit(SQLiteCompiler.visit_extract)
    visit_function = _in_one_unit(SQLiteCompiler.visit_function)
    visit_over = _in_one_unit(SQLiteCompiler.visit_over)

    def order_by_clause(self, select: Any, **options: Any) -> Any:
        """Compile the keys of a sort, which gives the same order in any unit."""
        options = _allow_casts(select._order_by_clauses, options)
        return super().order_by_clause(select, **options)  # type: ignore[no-untyped-call]  # SQLAlchemy's has no annotations

    def visit_cast(self, cast: Any, **options: Any) -> Any:
        """Compile a cast. That of a parameter gets the unit of the decimal beside it."""
        if cast in options.get("converted", ()):
            converting_type = options.pop("converted")[cast]
            return self.process(sa.type_coerce(cast.clause, converting_type), **options)
        decimal_units.check_cast(cast, options.get("allowed_casts", ()))
        return self._visit_checked_cast(cast, **options)

    def visit_bindparam(self, bindparam: Any, *args: Any, **options: Any) -> Any:
        """Compile a parameter, in the unit of the value beside it."""
        converted = options.pop("converted", {})
        if bindparam in converted:
            return self.process(sa.type_coerce(bindparam, converted[bindparam]), **options)
        return super().visit_bindparam(bindparam, *args, **options)  # type: ignore[no-untyped-call]  # SQLAlchemy's has no annotations
