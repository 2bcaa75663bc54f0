"""Derives the table of an aggregate: its name, and a column for each field of the DTO."""

import re
from collections.abc import Collection
from dataclasses import fields
from decimal import Decimal
from enum import Enum
from typing import Any, Literal, get_args, get_origin

import sqlalchemy as sa

from domain.introspection.annotations import (
    ParsedAnnotation,
    parse_annotation,
    qualified_class_name,
    resolve_field_annotation,
)
from persistence.columns import Choice, ExactDecimal, LiteralText, ValueObject, metadata
from persistence.columns.decimals import MAX_DECIMAL_DIGITS
from persistence.columns.scalar_types import SCALAR_TYPES
from persistence.columns.scalars import exact_text_type
from persistence.engine.errors import MappingError

VERSION_CHECK_NAME = "version_is_positive"
DERIVED_COLUMN = "is_derived"  # a key in the `info` of a column that no table declares


def plural(word: str) -> str:
    """Return the English plural of a noun, for the name of a table."""
    if word.endswith(("s", "x", "z", "ch", "sh")):
        return f"{word}es"
    if re.search(r"[^aeiou]y$", word):
        return f"{word[:-1]}ies"
    return f"{word}s"


def table(name: str) -> sa.Table:
    """Add a table for an aggregate to `metadata`. A `Mapping` adds its columns.

    Raises:
        MappingError: A table of this name exists already.
    """
    if name in metadata.tables:
        raise MappingError(
            f"there is a table {name} already: if the aggregate has a second entry, delete that;"
            " otherwise write a Table of another name, and `mapping` with it"
        )
    is_positive = sa.CheckConstraint("version > 0", name=VERSION_CHECK_NAME)
    return sa.Table(name, metadata, is_positive)


def add_missing_columns(target: sa.Table, dto: type[Any], mapped_names: Collection[str]) -> None:
    """Add a column for each field that has none, and that is not mapped in another way."""
    for dto_field in fields(dto):
        if dto_field.name in target.c or dto_field.name in mapped_names:
            continue
        kind = parse_annotation(resolve_field_annotation(dto, dto_field.name))
        try:
            column = _column_for_field(dto_field.name, kind)
            column.info[DERIVED_COLUMN] = True
            target.append_column(column)
        except TypeError as error:
            place = f"{qualified_class_name(dto)}.{dto_field.name}"
            reason = str(error).removesuffix(".")  # The command line adds a period.
            raise MappingError(f"{place} has no column: {reason}") from error


def _column_for_field(name: str, kind: ParsedAnnotation) -> sa.Column[Any]:
    """Build the SQL column for a DTO field. Raise `TypeError` if no type stores it exactly."""
    if name == "version":  # Every aggregate has this field.
        return sa.Column(name, sa.Integer, nullable=False)
    if name == "id" and kind.type is int:  # The sender or the handler picks the number.
        return sa.Column(name, sa.BigInteger, primary_key=True, autoincrement=False)
    if name == "id" and kind.type is str:
        return sa.Column(name, exact_text_type(), primary_key=True)
    column_type: Any
    if kind.type is Decimal:
        if not {"digits", "places"} <= kind.meta.keys():
            raise TypeError("say `Annotated[Decimal, Meta(digits=18, places=2)]`, for instance")
        if kind.meta["digits"] > MAX_DECIMAL_DIGITS:
            raise TypeError(
                f"give this field at most {MAX_DECIMAL_DIGITS} digits in its `Meta`. More fit only"
                " into a Numeric column of a table that others migrate, or into a value object"
            )
        column_type = ExactDecimal(kind.meta["digits"], kind.meta["places"])
    elif isinstance(kind.type, type) and issubclass(kind.type, Enum):
        column_type = Choice(kind.type)
    elif get_origin(kind.type) is Literal:
        column_type = LiteralText(get_args(kind.type))
    elif kind.type in SCALAR_TYPES:
        column_type = SCALAR_TYPES[kind.type].column
    else:
        column_type = ValueObject(kind.type)
    return sa.Column(name, column_type, nullable=kind.is_optional, primary_key=name == "id")
