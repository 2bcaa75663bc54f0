"""Maps a DTO to its table, and derives the columns that the table does not declare."""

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

from domain.introspection.attributes import (
    ParsedAnnotation,
    parse_annotation,
    qualified_class_name,
    resolve_field_annotation,
)
from persistence.columns import (
    Choice,
    ExactDecimal,
    FiniteFloat,
    LiteralText,
    Timestamp,
    ValueObject,
    metadata,
)
from persistence.columns.text_ids import exact_text_type
from persistence.engine.errors import MappingError
from persistence.engine.identifiers import check_column_name_for_postgresql

_COLUMN_TYPE_BY_FIELD_TYPE: dict[Any, Any] = {
    str: sa.Text,
    int: sa.BigInteger,
    float: FiniteFloat,
    bool: sa.Boolean,
    date: sa.Date,
    datetime: Timestamp,
    UUID: sa.Uuid,
}

# These are not kept in `Table.info`, which Alembic would write into migrations.
_aggregate_of_table: dict[sa.Table, tuple[str, "Mapping"]] = {}
_unclaimed_table_names: set[str] = set()


@dataclass(frozen=True)
class Mapping:
    """Connects a DTO to the table that stores it.

    An aggregate gets a mapping by default. Write one to choose the table's name, to declare special
    columns such as one with an index, or to store parts in tables of their own. Fields without a
    declared column get one that is derived from their type.

    Attributes:
        dto: The class that holds the aggregate's state.
        table: The table. The missing columns are added to it.
        properties: Additional mapped attributes, such as relationships, as SQLAlchemy's
            `map_imperatively` takes them.
        parts: The mappings of the DTOs that the relationships refer to.

    Raises:
        MappingError: No column type can store a field exactly.

    Example:
        ```python
        accounts = Table("accounts", metadata, Column("owner", Text, nullable=False, index=True))
        MAPPING = Mapping(AccountDTO, accounts)
        ```
    """

    dto: type[Any]
    table: sa.Table
    properties: Attributes[str, Any] = field(default_factory=dict)
    parts: tuple["Mapping", ...] = ()

    def __post_init__(self) -> None:
        """Add a column to the table for each field that has none."""
        mapper = sa.inspect(self.dto, raiseerr=False)
        is_mapped_by_project = mapper is not None and mapper.local_table is self.table
        if is_mapped_by_project or not is_dataclass(self.dto):
            return
        for dto_field in fields(self.dto):
            if dto_field.name in self.table.c or dto_field.name in self.properties:
                continue
            kind = parse_annotation(resolve_field_annotation(self.dto, dto_field.name))
            try:
                self.table.append_column(_column_for_field(dto_field.name, kind))
            except TypeError as error:
                place = f"{qualified_class_name(self.dto)}.{dto_field.name}"
                reason = str(error).removesuffix(".")  # The command line adds a period.
                raise MappingError(f"{place} has no column: {reason}") from error

    def apply(self) -> None:
        """Register the DTO and its parts with SQLAlchemy's ORM. A second call does nothing."""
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
            place = f"{qualified_class_name(self.dto)}.{column.key}"
            check_column_name_for_postgresql(column, place, is_postgresql=is_postgresql)
        for part in self.parts:
            part.check_column_names(is_postgresql=is_postgresql)

    def column(self, attribute: str) -> sa.Column[Any]:
        """Return the column that stores an attribute.

        Args:
            attribute: The name of an attribute of the DTO.

        Raises:
            MappingError: The attribute is not stored in a column.
        """
        self.apply()
        attributes = sa.inspect(self.dto).column_attrs
        if attribute not in attributes:
            raise MappingError(f"{attribute}, a field of a view, has no column in {self.table}")
        column: sa.Column[Any] = attributes[attribute].columns[0]
        return column

    def view(self) -> type[Any]:
        """Build the default view of the aggregate, for queries.

        Returns:
            A frozen dataclass with the DTO's fields, except for those that `properties` maps to
                something other than a column.
        """
        non_columns = {
            name for name, value in self.properties.items() if not isinstance(value, sa.Column)
        }
        names = [
            dto_field.name for dto_field in fields(self.dto) if dto_field.name not in non_columns
        ]
        columns = [(name, resolve_field_annotation(self.dto, name)) for name in names]
        return make_dataclass(f"{self.dto.__name__.removesuffix('DTO')}View", columns, frozen=True)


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
    if name in _unclaimed_table_names:
        _unclaimed_table_names.remove(name)
        return metadata.tables[name]
    if name in metadata.tables:
        raise MappingError(
            f"there is a table {name} already: write a Table of another name, and `mapping` with it"
        )
    is_positive = sa.CheckConstraint("version > 0", name="version_is_positive")
    return sa.Table(name, metadata, is_positive)


def register_aggregate_mapping(name: str, mapping: Mapping) -> None:
    """Register the table mapping of a kind of aggregate under its name, for migrations."""
    _aggregate_of_table[mapping.table] = (name, mapping)


def aggregate_mappings() -> dict[str, Mapping]:
    """Return the mapping of each registered kind of aggregate, by the name of that kind."""
    tables = metadata.tables.values()
    return dict(_aggregate_of_table[table] for table in tables if table in _aggregate_of_table)


def get_or_create_aggregate_table(name: str) -> sa.Table:
    """Return the aggregate table of this name, and add it to `metadata` if it is missing."""
    if name not in metadata.tables:
        table(name)
        _unclaimed_table_names.add(name)
    return metadata.tables[name]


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
        column_type = ExactDecimal(kind.meta["digits"], kind.meta["places"])
    elif isinstance(kind.type, type) and issubclass(kind.type, Enum):
        column_type = Choice(kind.type)
    elif get_origin(kind.type) is Literal:
        column_type = LiteralText(get_args(kind.type))
    else:
        column_type = _COLUMN_TYPE_BY_FIELD_TYPE.get(kind.type) or ValueObject(kind.type)
    return sa.Column(name, column_type, nullable=kind.is_optional, primary_key=name == "id")
