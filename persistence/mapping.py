"""Which table keeps which DTO: its columns follow from the DTO, unless they are written."""

import re
from collections.abc import Mapping as Attributes
from dataclasses import dataclass, field, fields, is_dataclass, make_dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from typing import Any, Literal, get_args, get_origin
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.orm import registry

from domain.attributes import Kind, field_type, kind_of, name_of
from persistence.columns import (
    Choice,
    ExactDecimal,
    FiniteFloat,
    LiteralText,
    Timestamp,
    ValueObject,
    metadata,
)
from persistence.engine.errors import MappingError
from persistence.engine.identifiers import check_column_name

_TYPES: dict[Any, Any] = {
    str: sa.Text,
    int: sa.BigInteger,
    float: FiniteFloat,
    bool: sa.Boolean,
    date: sa.Date,
    datetime: Timestamp,
    UUID: sa.Uuid,
}


@dataclass(frozen=True)
class Mapping:
    """A DTO, mapped imperatively with `properties`. `parts`: the DTOs behind its relationships.

    `table`: with the columns that are special, as one with an index. It gets those that it lacks.
    """

    dto: type[Any]
    table: sa.Table
    properties: Attributes[str, Any] = field(default_factory=dict)
    parts: tuple["Mapping", ...] = ()

    def __post_init__(self) -> None:
        """Raise `MappingError` where no column keeps the values of a field."""
        mapper = sa.inspect(self.dto, raiseerr=False)
        is_mapped = mapper is not None and mapper.local_table is self.table  # by a team's own code
        for one in fields(self.dto) if is_dataclass(self.dto) and not is_mapped else ():
            if one.name not in self.table.c and one.name not in self.properties:
                kind = kind_of(field_type(self.dto, one.name))
                try:
                    self.table.append_column(_column(one.name, kind))
                except TypeError as error:
                    place = f"{name_of(self.dto)}.{one.name}"
                    reason = str(error).removesuffix(".")  # the command line adds one
                    raise MappingError(f"{place} has no column: {reason}") from error

    def apply(self) -> None:
        """Map the class; a second call changes nothing."""
        for part in self.parts:
            part.apply()
        if sa.inspect(self.dto, raiseerr=False) is None:
            mapper = registry(metadata=self.table.metadata)
            mapper.map_imperatively(self.dto, self.table, properties=dict(self.properties))

    def check_column_names(self, *, is_postgresql: bool) -> None:
        """Look for columns, also of the parts, whose names PostgreSQL cannot have.

        Args:
            is_postgresql: Whether the database is PostgreSQL. SQLite only causes a warning.

        Raises:
            MappingError: There is such a column, and the database is PostgreSQL.
        """
        for column in self.table.columns:
            place = f"{name_of(self.dto)}.{column.key}"
            check_column_name(column, place, is_postgresql=is_postgresql)
        for part in self.parts:
            part.check_column_names(is_postgresql=is_postgresql)

    def column(self, attribute: str) -> sa.Column[Any]:
        """Return the column behind an attribute; raise `MappingError` if there is none."""
        self.apply()
        attributes = sa.inspect(self.dto).column_attrs
        if attribute not in attributes:
            raise MappingError(f"{attribute}, a field of a view, has no column in {self.table}")
        column: sa.Column[Any] = attributes[attribute].columns[0]
        return column

    def view(self) -> type[Any]:
        """Return what readers get where nothing else is written: all that is in the table."""
        others = {n for n, value in self.properties.items() if not isinstance(value, sa.Column)}
        names = [one.name for one in fields(self.dto) if one.name not in others]
        columns = [(name, field_type(self.dto, name)) for name in names]
        return make_dataclass(f"{self.dto.__name__.removesuffix('DTO')}View", columns, frozen=True)


def plural(word: str) -> str:
    """Return the English plural: a table is called by it."""
    if word.endswith(("s", "x", "z", "ch", "sh")):
        return f"{word}es"
    if re.search(r"[^aeiou]y$", word):
        return f"{word[:-1]}ies"
    return f"{word}s"


def table(name: str) -> sa.Table:
    """Return a new table without columns; raise `MappingError` where there is one of this name."""
    if name in metadata.tables:
        raise MappingError(
            f"there is a table {name} already: write a Table of another name, and `mapping` with it"
        )
    is_positive = sa.CheckConstraint("version > 0", name="version_is_positive")
    return sa.Table(name, metadata, is_positive)


def _column(name: str, kind: Kind) -> sa.Column[Any]:
    """Return the column of a field; raise `TypeError` if none keeps such values exactly."""
    if name == "version":  # of every aggregate, as its id is
        return sa.Column(name, sa.Integer, nullable=False)
    column_type: Any
    if kind.type is Decimal:
        if not {"digits", "places"} <= kind.meta.keys():
            raise TypeError("say `Annotated[Decimal, Meta(digits=18, places=2)]`, for instance")
        column_type = ExactDecimal(kind.meta["digits"], kind.meta["places"])
    elif isinstance(kind.type, type) and issubclass(kind.type, Enum):
        column_type = Choice(kind.type)
    elif get_origin(kind.type) is Literal:
        column_type = LiteralText(get_args(kind.type))
    else:
        column_type = _TYPES.get(kind.type) or ValueObject(kind.type)
    return sa.Column(name, column_type, nullable=kind.is_optional, primary_key=name == "id")
