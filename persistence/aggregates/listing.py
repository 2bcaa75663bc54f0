"""Reads a page of the aggregates of one kind for an operator, including the unreadable ones."""

from collections.abc import Mapping, Sequence
from dataclasses import fields
from itertools import chain
from typing import Any

import sqlalchemy as sa
from sqlalchemy.sql import operators

from domain.ids import AggregateId
from persistence.aggregates.converted_fields import as_declared
from persistence.aggregates.load_errors import AggregateLoader, AggregateLoadFailure, as_load_error
from persistence.columns import ValueObject
from persistence.columns.custom_types import is_custom, type_in_database
from persistence.engine.database import Database
from persistence.engine.row_encoding import unwrap_type_decorators
from persistence.engine.value_checks import DIALECTS, get_value_check_of_column
from persistence.mapping import Mapping as TableMapping

ViewFields = dict[str, Any]
ViewsById = Mapping[AggregateId, ViewFields | AggregateLoadFailure]


class UnfitFilter(Exception):
    """The column of a field cannot hold the value of a filter, or cannot be compared with it."""


def is_stored_as_json(column: sa.Column[Any]) -> bool:
    """Tell whether a column holds JSON, in which equal values can have different texts."""
    stored_types = [type_in_database(column.type, name) for name in DIALECTS]
    return any(
        isinstance(each, ValueObject) or isinstance(unwrap_type_decorators(each), sa.JSON)
        for each in stored_types
    )


def binds_in_two_ways(
    connection: sa.Connection, column: sa.ColumnElement[Any], value: Any, compared: Any
) -> bool:
    """Tell whether a type adds a random part to a value, so that no row would equal `compared`."""
    if value is None or not is_custom(column.type):
        return False
    # The database compares them, because a type may also encrypt in SQL.
    bound_type = column.type.coerce_compared_value(operators.eq, value)
    is_steady = sa.literal(value, bound_type) == sa.literal(value, bound_type)
    if connection.scalar(sa.select(is_steady)) is not False:
        return False
    # The type's own comparison may decrypt the column.
    is_found = sa.literal(value, column.type) == compared
    return not connection.scalar(sa.select(is_found))


def explain_random_column(name: str) -> str:
    """Return the error for a filter on a field whose column binds a value in two ways."""
    return (
        f"{name} cannot be a filter, because its column's type stores one value in different ways,"
        " as encryption with a random part does. Filter by another field, such as a keyed hash."
    )


class ViewPageReader:
    """Reads views page by page, and locks no row.

    Text ids are in the order of their column's collation, so that its index serves every page.
    """

    def __init__(self, database: Database, mapping: TableMapping, view: type[Any]) -> None:
        self._database = database
        self._mapping = mapping
        self._view = view
        self._id = mapping.column("id")
        names = [field.name for field in fields(view)]
        self._columns = {name: as_declared(view, name, mapping.column(name)) for name in names}
        self._select = sa.select(self._id, *(each.label(None) for each in self._columns.values()))

    def read(
        self, filters: Mapping[str, Sequence[Any]], after: AggregateId | None, limit: int
    ) -> ViewsById:
        """Return the first views after an id, in which each filtered field has a listed value.

        Raises:
            UnfitFilter: A column cannot hold a value, or binds it in two ways.
            PersistenceError: The database fails, or its deadline has passed.
        """
        query = self._select.limit(limit)
        if after is not None:
            query = query.where(self._id > _parameter(after, self._id))
        with self._database.reading_until_deadline() as connection:
            indexed_name = self._first_field_of_index(connection, filters)
            for name, values in filters.items():
                self._require_comparable(connection, name, values)
                if name == indexed_name:
                    query = self._through_index(query, name, values[0])
                else:
                    query = query.where(sa.or_(*(self._equals(name, value) for value in values)))
            query = query.order_by(self._id)
            try:
                return self._load(connection, query)
            except BaseException as error:  # The project's classes can raise anything.
                as_load_error(error)  # This raises unless a row is at fault.
            ids = connection.scalars(query.with_only_columns(self._id)).all()
            return self._load_with_failures(connection, ids)

    def _require_comparable(
        self, connection: sa.Connection, name: str, values: Sequence[Any]
    ) -> None:
        for value in values:
            try:
                parameter = self._bind(name, value)
            except UnfitFilter:  # Building the condition decides whether that is an error.
                continue
            if binds_in_two_ways(connection, self._mapping.column(name), value, parameter):
                raise UnfitFilter(explain_random_column(name))

    def _first_field_of_index(
        self, connection: sa.Connection, filters: Mapping[str, Sequence[Any]]
    ) -> str | None:
        """Return the first field of PostgreSQL's index on all filtered fields and then the id."""
        seeks_none = any(None in values for values in filters.values())
        if not filters or seeks_none or not self._database.is_postgresql:
            return None
        name_by_column = {self._mapping.column(name).name: name for name in filters}
        table = self._id.table
        schema = connection.dialect.identifier_preparer.schema_for_object(table)
        # Unlike `get_indexes`, this leaves the error for a missing table to the query.
        found = sa.inspect(connection).get_multi_indexes(schema, [table.name])
        for index in chain.from_iterable(found.values()):
            *leading, last = map(str, index["column_names"][: len(filters) + 1])
            # Such as a partial or a descending one, which may not serve the order.
            is_special = "column_sorting" in index or any(index.get("dialect_options", {}).values())
            if set(leading) == name_by_column.keys() and last == self._id.name and not is_special:
                return name_by_column[leading[0]]
        return None

    def _through_index(self, query: Any, name: str, value: Any) -> Any:
        # With `=`, the primary key has the right order too. For a frequent value the planner
        # prefers it, and may pass most of the table.
        column = self._columns[name]
        parameter = self._bind(name, value)
        return query.where(column.in_([parameter, parameter])).order_by(column)

    def _load(
        self, connection: sa.Connection, query: sa.Executable
    ) -> dict[AggregateId, ViewFields]:
        views = {}
        for aggregate_id, *values in connection.execute(query).all():
            view = self._view(**dict(zip(self._columns, values, strict=True)))
            views[aggregate_id] = {name: getattr(view, name) for name in self._columns}
        return views

    def _load_with_failures(
        self, connection: sa.Connection, ids: Sequence[AggregateId]
    ) -> ViewsById:
        def load_all(some_ids: Sequence[AggregateId]) -> dict[AggregateId, ViewFields]:
            return self._load(connection, self._select.where(self._id.in_(some_ids)))

        loaded = AggregateLoader(connection, self._mapping.dto, load_all, self._columns).load(ids)
        found = loaded.values | loaded.failures
        return {each: found[each] for each in ids if each in found}

    def _equals(self, name: str, value: Any) -> sa.ColumnElement[bool]:
        column = self._columns[name]
        if value is None:
            return column.is_(None)
        try:
            return column == self._bind(name, value)
        except UnfitFilter:
            if value == "":  # The filter for a missing value is valid for every column.
                return sa.false()
            raise

    def _bind(self, name: str, value: Any) -> sa.ColumnElement[Any]:
        try:
            return _parameter(self._as_stored(name, value), self._columns[name])
        except Exception:  # A project's column type can raise anything, and quote the value.
            raise UnfitFilter(f"{name}: Its column cannot hold this value.") from None

    def _as_stored(self, name: str, value: Any) -> Any:
        """Return a value as a write would pass it to the column. Raise if that would fail."""
        dialect = self._database.engine.dialect
        column = self._columns[name]
        if isinstance(column, sa.Column) and (
            check := get_value_check_of_column(column, dialect.name)
        ):
            value = check.apply(value)
        to_driver = column.type.dialect_impl(dialect).bind_processor(dialect)
        sent = to_driver(value) if to_driver else value
        if isinstance(column.type, sa.Enum) and sent not in column.type.enums:
            raise ValueError("not a value of the enumeration")
        return value


def _parameter(value: Any, column: sa.ColumnElement[Any]) -> sa.ColumnElement[Any]:
    # PostgreSQL would refuse to cast a large number to a narrow integer.
    is_integer = isinstance(column.type, sa.Integer) and not is_custom(column.type)
    return sa.literal(value, sa.BigInteger() if is_integer else column.type)
