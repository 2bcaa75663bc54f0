"""Maps a DTO to its table."""

from collections.abc import Iterable, Iterator
from collections.abc import Mapping as Attributes
from dataclasses import dataclass, field, fields, is_dataclass, make_dataclass
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import CompositeProperty, RelationshipProperty, registry

from domain.introspection.annotations import (
    qualified_class_name,
    resolve_field_annotation,
)
from persistence.columns import (
    metadata,
)
from persistence.engine.errors import MappingError
from persistence.engine.identifiers import check_column_name_for_postgresql
from persistence.engine.own_schema import foreign_metadata
from persistence.table_derivation import add_missing_columns

# This is not kept in `Table.info`, which Alembic would write into migrations.
_aggregate_of_table: dict[sa.Table, tuple[str, Mapping]] = {}


@dataclass(frozen=True)
class Mapping:
    """Connects a DTO to the table that stores it.

    An aggregate gets a mapping by default. Write one to choose the table's name, to declare special
    columns such as one with an index, or to store parts in tables of their own. Fields without a
    declared column get one that is derived from their type.

    **Columns that you declare** follow these rules:

    - The DTO needs a field for each column. To give a column another name than its field, write
        `Column("x_min", BigInteger, key="xmin")`. An SQL keyword such as `order` is a valid name.
    - A `Decimal` needs an `ExactDecimal`, and a `float` needs a `FiniteFloat`. That type and
        `LiteralText` are in `persistence.columns`.
    - An `int` id needs an integer type, and a `str` id needs `Text` or `String`. The start refuses
        `CHAR`, `CITEXT` and collations such as `NOCASE`. On PostgreSQL, give a text id the
        collation `C`, or each page of a list or a snapshot has to sort the table:
        `Text().with_variant(Text(collation="C"), "postgresql")`.
    - A handler gets the type that its DTO declares. A UUID, or an enumeration whose values are
        strings, is converted if its column holds text. An `IntEnum`, an `IntFlag` or a `bool` is
        converted if it holds integers. A query finds such a UUID only if it is stored in lower case
        with dashes, or without them in a column of 32 characters. The start refuses any other
        column whose values would not equal those of its field, such as a list for a tuple.
    - SQLAlchemy's `composite` works. So does a `TypeDecorator` of your own, which is fast if it
        decorates a plain type of SQLAlchemy. The attempt fails if it passes on what its column
        would change, such as a time with an offset for a column without a zone, or a list for a
        text. The values of a `JSON` column are not checked.
    - Only a UUID id can have a type of your own. Stored as text, it needs the collation `C`
        too. If it is stored in another order than UUIDs have, each page of a snapshot reads all
        ids.
    - A trigger may change the row of an aggregate. If it suppresses the row or moves it to another
        table, the command fails.

    **A value** that its column would round, truncate or convert fails the attempt, such as a
    `datetime` for a `date`. A few values of other types are accepted, because they lose nothing: a
    whole number such as `7.0` for an `int`, an `int` for a `Decimal` or for a `float` that holds it
    exactly, a subclass such as a `StrEnum` for a `str`, and a text of 36 characters for a `UUID`.

    **A table outside `metadata` is foreign:** others migrate it, so it gets no column, unless it
    lacks even a key.

    - Each field needs a column. That of `id` must be unique by itself. That of `version` must not
        be NULL, and other writers must raise it too. For a column with another name, pass
        `properties={"id": Wallet.__table__.c.wallet_id}`.
    - Further columns are not read. They get their `default` and `onupdate`, but no code of the
        model's class runs.
    - Defaults cost little if each mapped column with one is NOT NULL, and its field cannot be
        `None`. Otherwise the ORM loads and writes the aggregate, which is slower. So it does for
        a table with defaults if a mapped column has an `onupdate` or a type of your own, a default
        may query, or the DTO or the session has a hook. And it takes over once your code flushes,
        begins a savepoint, loads or adds an ORM object, or updates the table by a statement.
    - An update writes only the columns that have changed. If a trigger stores another version than
        the last event has, the commands are written one by one, which is slower. If the version
        still differs, the attempt fails.
    - Sessions keep the database's time zone, or take the one in `DATABASE_URL`, so that `now()`
        means what it means for the application. Handlers still get times with a zone in UTC.
    - A `Decimal` may have a `Numeric` column, but only on PostgreSQL. A value with more places than
        its scale fails the attempt. Give its `Meta` the column's precision and scale, also beyond
        18 digits. If the column has none, choose enough for its values.
    - A `float` may have a `Float` column. Other types, such as `JSONB` or a native enum, store what
        their model's type stores.
    - The start and the doctor compare the mapped columns with the database, and refuse one that is
        missing or would change values.

    Attributes:
        dto: The class that holds the aggregate's state.
        table: The table. The missing columns are added to it, unless it is foreign.
        properties: Additional mapped attributes, such as relationships, as SQLAlchemy's
            `map_imperatively` takes them.
        parts: The mappings of the DTOs that the relationships refer to. Such an aggregate is
            loaded and saved by SQLAlchemy's ORM, which is slower.

    Raises:
        MappingError: No column type can store a field exactly, or a foreign table lacks its column.

    Example:
        ```python
        accounts = Table("accounts", metadata, Column("owner", Text, nullable=False, index=True))
        MAPPING = Mapping(AccountDTO, accounts)
        FOREIGN_MAPPING = Mapping(WalletDTO, Wallet.__table__)
        ```
    """

    dto: type[Any]
    table: sa.Table
    properties: Attributes[str, Any] = field(default_factory=dict)
    parts: tuple[Mapping, ...] = ()

    def __post_init__(self) -> None:
        """Add a column to the table for each field that has none."""
        if self.is_foreign:
            foreign_metadata.add(self.table.metadata)
        mapper = sa.inspect(self.dto, raiseerr=False)
        is_mapped_by_project = mapper is not None and mapper.local_table is self.table
        if is_mapped_by_project or not is_dataclass(self.dto):
            return
        # A table without any key cannot be the finished table of an application.
        has_key = bool(self.table.primary_key) or "id" in self.table.c
        if self.is_foreign and has_key:
            self._require_column_for_each_field()
        else:
            add_missing_columns(self.table, self.dto, self.properties)

    @property
    def is_foreign(self) -> bool:
        """Whether the table is outside `metadata`, so that others migrate it."""
        return self.table.metadata is not metadata

    def _require_column_for_each_field(self) -> None:
        for dto_field in fields(self.dto):
            name = dto_field.name
            if name not in self.table.c and name not in self.properties:
                raise MappingError(
                    f"{qualified_class_name(self.dto)}.{name} has no column in {self.table}, which"
                    f" others migrate: {_advice_for_missing_column(name)}"
                )

    def apply(self) -> None:
        """Register the DTO and its parts with SQLAlchemy's ORM. A second call does nothing."""
        for mapping in with_parts([self]):
            if sa.inspect(mapping.dto, raiseerr=False) is None:
                registry(metadata=mapping.table.metadata).map_imperatively(
                    mapping.dto,
                    mapping.table,
                    properties=dict(mapping.properties),
                    exclude_properties=self._unused_columns(mapping),
                    primary_key=mapping._substitute_key(),
                )

    def _substitute_key(self) -> list[sa.Column[Any]] | None:
        """Return the key for the ORM if the DTO's `id` hides a primary key of that name."""
        id_column = self.properties.get("id")
        own_key = self.table.primary_key.columns.get("id")
        if own_key is None or not isinstance(id_column, sa.Column):
            return None
        is_hidden = all(each is not own_key for each in self.properties.values())
        return [id_column] if is_hidden else None

    def _unused_columns(self, mapping: Mapping) -> list[sa.Column[Any]]:
        """Return the columns of this or a part's foreign table that the aggregate does not need."""
        properties = mapping.properties.values()
        has_composite = any(isinstance(each, CompositeProperty) for each in properties)
        if not mapping.is_foreign or not is_dataclass(mapping.dto) or has_composite:
            return []
        names = {dto_field.name for dto_field in fields(mapping.dto)} - mapping.properties.keys()
        has_relationship = any(isinstance(each, RelationshipProperty) for each in properties)
        needs_foreign_keys = has_relationship or mapping is not self
        return [
            column
            for column in mapping.table.columns
            if column.key not in names
            and not column.primary_key
            and not (needs_foreign_keys and column.foreign_keys)
        ]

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


def _advice_for_missing_column(field_name: str) -> str:
    if field_name == "id":
        return 'name a unique column, as in `properties={"id": table.c.wallet_id}`'
    if field_name == "version":
        return (
            "every aggregate needs a version, so add an integer column to the model and to the"
            " table (see docs/how-to/callback-to-handler.md), or name an existing one in"
            " `properties`"
        )
    return "add the column there, name another one in `properties`, or leave the field out"


def with_parts(mappings: Iterable[Mapping]) -> Iterator[Mapping]:
    """Yield each mapping, after those of its parts."""
    for mapping in mappings:
        yield from with_parts(mapping.parts)
        yield mapping


def foreign_mappings(mappings: Iterable[Mapping]) -> list[Mapping]:
    """Return each of these mappings and of their parts that has a foreign table."""
    return [mapping for mapping in with_parts(mappings) if mapping.is_foreign]


def register_aggregate_mapping(name: str, mapping: Mapping) -> None:
    """Register the table mapping of a kind of aggregate under its name, for migrations."""
    _aggregate_of_table[mapping.table] = (name, mapping)


def aggregate_mappings() -> dict[str, Mapping]:
    """Return the mapping of each registered kind of aggregate, by the name of that kind."""
    tables = metadata.tables.values()
    return dict(_aggregate_of_table[table] for table in tables if table in _aggregate_of_table)


def id_column_names(table_name: str) -> set[str]:
    """Return the names of the id columns of the registered aggregates in tables of this name."""
    mappings = [mapping for _, mapping in _aggregate_of_table.values()]
    return {each.column("id").name for each in mappings if each.table.name == table_name}
