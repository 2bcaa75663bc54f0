"""Sets up the validation of a DTO's column values before bulk or ORM writes."""

from functools import cache
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Mapper

from domain.introspection.attributes import qualified_class_name
from persistence.aggregates.mapping_checks import mapped_columns, walk_mappers
from persistence.engine.value_checks import enable_column_value_check, get_value_check_of_column


@cache
def enable_value_checks_before_write(dto_class: type[Any]) -> None:
    """Register checks that validate each column of a DTO and its child objects before a write."""
    for mapper in walk_mappers(sa.inspect(dto_class), set()):
        for name, column in mapped_columns(mapper):
            enable_column_value_check(column, f"{qualified_class_name(mapper.class_)}.{name}")
        for event in ("before_insert", "before_update"):
            if not sa.event.contains(mapper, event, _check_orm_values_before_write):
                sa.event.listen(mapper, event, _check_orm_values_before_write)


def _check_orm_values_before_write(
    mapper: Mapper[Any], connection: sa.Connection, dto: object
) -> None:
    """Check the values that the ORM is about to write. May raise `StatementRefused`."""
    values = vars(dto)
    for name, column in mapped_columns(mapper):
        check = get_value_check_of_column(column, connection.dialect.name)
        if check and name in values and not _is_sql_expression(values[name]):
            values[name] = check.apply(values[name])


def _is_sql_expression(value: object) -> bool:
    """Tell whether the value is an expression that the database computes, such as `func.now()`."""
    return isinstance(value, sa.ClauseElement) or hasattr(value, "__clause_element__")
