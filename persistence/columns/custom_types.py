"""Recognizes the column types of a project or a library, which may convert any value."""

from functools import cache
from typing import Any

import sqlalchemy as sa
from sqlalchemy.types import TypeDecorator, TypeEngine

_KNOWN_PACKAGES = ("sqlalchemy.", "persistence.columns.")


def is_custom(column_type: TypeEngine[Any]) -> bool:
    """Tell whether a type, one of its variants or its items are neither SQLAlchemy's nor ours."""
    parts = list(column_type._variant_mapping.values())
    if isinstance(column_type, sa.ARRAY):
        parts.append(column_type.item_type)
    return _has_custom_class(column_type) or any(map(is_custom, parts))


def _has_custom_class(column_type: TypeEngine[Any]) -> bool:
    return not type(column_type).__module__.startswith(_KNOWN_PACKAGES)


def chooses_type_by_dialect(column_type: TypeEngine[Any]) -> bool:
    """Tell whether a custom `TypeDecorator` may ask a database for another type than its `impl`."""
    if any(map(chooses_type_by_dialect, column_type._variant_mapping.values())):
        return True
    if not (isinstance(column_type, TypeDecorator) and _has_custom_class(column_type)):
        return False
    has_own_choice = type(column_type).load_dialect_impl is not TypeDecorator.load_dialect_impl
    has_variants = bool(column_type._variant_mapping)
    return has_own_choice or has_variants or chooses_type_by_dialect(column_type.impl_instance)


def type_in_database(column_type: TypeEngine[Any], dialect_name: str) -> TypeEngine[Any]:
    """Return the type that a database is asked for, without custom decorators and variants."""
    chosen = column_type._variant_mapping.get(dialect_name, column_type)
    if isinstance(chosen, TypeDecorator) and _has_custom_class(chosen):
        inner = chosen.load_dialect_impl(_dialect_without_own_types(dialect_name))
        return type_in_database(inner, dialect_name)
    if not chosen._variant_mapping:
        return chosen
    plain = chosen.copy()
    plain._variant_mapping = TypeEngine._variant_mapping
    return plain


@cache
def _dialect_without_own_types(name: str) -> sa.Dialect:
    """Return a dialect that keeps declared types, instead of adapting them to its driver."""
    driver = "postgresql+psycopg" if name == "postgresql" else name
    dialect: Any = sa.create_engine(f"{driver}://").dialect
    dialect.colspecs = {}
    return dialect  # type: ignore[no-any-return]  # `Any` only allows the assignment above
