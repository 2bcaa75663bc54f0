"""The form in which each subject offers the personal data of a table to `worker forget`.

Rows are read in pages and compared in Python: no database knows every way to write a text, and this
way no row is locked during the search.
"""

import json
from abc import ABC, abstractmethod
from collections.abc import Collection, Iterator, Sequence
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.columns.custom_types import is_custom, type_in_database
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.lookups import ByKey
from persistence.engine.paging import IDS_PER_PAGE, batch_ids_by_body_size, read_query_in_pages
from persistence.search.person_search import PersonSearch

# Marks a column that may hold personal data. Erasure searches these columns.
PERSONAL_DATA_COLUMN_MARKER = {"personal": True}
SEARCHED_ROWS_PER_PAGE = 100  # each row may be a megabyte large
IDS_PER_LOOK_UP = 1000
_BINARY_TYPES = (sa.LargeBinary, sa.BINARY, sa.VARBINARY, sa.PickleType)

Rows = Sequence[sa.Row[Any]]


class FoundRows(NamedTuple):
    """The rows of one page that mention a person. A row has its key as `key_NAME`.

    Attributes:
        owned: Those with a matching value, which are the person's.
        quoting: The others, which mention the person only in an error or a remark.
        unsearched: The names of other messages, whose bodies may hide the person.
    """

    owned: Rows
    quoting: Rows = ()
    unsearched: Sequence[str] = ()


Pages = Iterator[FoundRows]


class PersonalData:
    """Finds a component's rows in one of its own tables.

    Each searched column holds one value, unless a subclass tells its values and errors apart.
    """

    def __init__(self, table: sa.Table, *further_columns: sa.Column[Any]) -> None:
        self.name = table.name
        self._table = table
        marked = [each for each in table.c if each.info == PERSONAL_DATA_COLUMN_MARKER]
        self._columns = [*marked, *further_columns]
        self._keys = [each for each in table.primary_key if each.name != "component"]

    def mentioning(self, database: Database, component_name: str, search: PersonSearch) -> Pages:
        """Yield the rows that mention a person, with the searched columns as text or bytes."""
        for page in self._read_searched_columns(database, component_name):
            owned = []
            quoting = []
            for row in page:
                if not self._may_mention(row, search):
                    continue
                if self._has_value(row, search):
                    owned.append(row)
                elif self._redacted_columns(row, search):
                    quoting.append(row)
            unsearched = self._name_unsearched(page, owned, search)
            if owned or quoting or unsearched:
                yield FoundRows(owned, quoting, unsearched)

    def where(
        self, database: Database, component_name: str, condition: sa.ColumnElement[bool]
    ) -> Pages:
        """Yield the keys of the rows that meet a condition."""
        # In the WHERE clause, a rare condition would let one query read the whole table.
        query = sa.select(condition.label("is_match"))
        for page in self._read(database, component_name, query, IDS_PER_PAGE):
            if matches := [row for row in page if row.is_match]:
                yield FoundRows(matches)

    def redact(
        self, connection: sa.Connection, component_name: str, row: sa.Row[Any], search: PersonSearch
    ) -> None:
        """Erase the person from the errors and remarks of a row, and keep the rest of it."""
        is_row = self._is_row(component_name, row)
        # A process may have changed the row since it was found.
        query = self._select(connection.dialect.name).where(is_row)
        current = connection.execute(query.with_for_update()).first()
        if current and (changes := self._redacted_columns(current, search)):
            connection.execute(self._table.update().where(is_row).values(changes))

    def _may_mention(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        return search.may_be_in(*row[: len(self._columns)])

    def _has_value(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        return search.is_in_values(*row[: len(self._columns)])

    def _redacted_columns(self, row: sa.Row[Any], search: PersonSearch) -> dict[str, Any]:
        """Return the new value of each column whose errors or remarks mention the person."""
        return {}

    def _name_unsearched(self, page: Rows, owned: Rows, search: PersonSearch) -> list[str]:
        return []

    def _read_searched_columns(self, database: Database, component_name: str) -> Iterator[Rows]:
        query = self._select(database.engine.name)
        return self._read(database, component_name, query, SEARCHED_ROWS_PER_PAGE)

    def _select(self, dialect_name: str) -> sa.Select[Any]:
        return sa.select(*(_as_text_or_bytes(column, dialect_name) for column in self._columns))

    def _read(
        self, database: Database, component_name: str, query: sa.Select[Any], size: int
    ) -> Iterator[Rows]:
        keys = [_as_stored(column).label(f"key_{column.name}") for column in self._keys]
        query = query.add_columns(*keys).where(self._is_searched(component_name))
        if keys:
            yield from read_query_in_pages(database, query, size, *keys)
            return
        # A table without a primary key can only be read from one cursor.
        with translate_driver_errors(), database.engine.connect() as connection:
            yield from connection.execution_options(yield_per=size).execute(query).partitions()

    def _is_searched(self, component_name: str) -> sa.ColumnElement[bool]:
        column = self._table.c.component
        if column.primary_key:
            return column == component_name
        # With the index on this column, or if the planner expected few rows, the whole table would
        # be sorted for every page.
        return sa.case((column == component_name, 1), else_=0) != 0

    def _is_row(self, component_name: str, row: sa.Row[Any]) -> sa.ColumnElement[bool]:
        key = {"key_component": component_name, **row._asdict()}
        return sa.and_(*(column == key[f"key_{column.name}"] for column in self._table.primary_key))


class MessageData(PersonalData):
    """A table of messages, whose `body` may be any bytes, and very large."""

    def _name_message(self, row: sa.Row[Any]) -> str:
        """Return the name by which an operator finds the message."""
        return f"{self.name} row {row.key_id}"

    def _name_unsearched(self, page: Rows, owned: Rows, search: PersonSearch) -> list[str]:
        owned_ids = {row.key_id for row in owned}
        others = (row for row in page if row.key_id not in owned_ids)
        return [self._name_message(row) for row in others if not self._is_searchable(row, search)]

    def _is_searchable(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        return search.can_search(row.body)

    def _read_searched_columns(self, database: Database, component_name: str) -> Iterator[Rows]:
        key = self._table.c.id
        query = self._select(database.engine.name).add_columns(key.label("key_id"))
        for page in self._read(database, component_name, sa.select(), IDS_PER_PAGE):
            for ids in batch_ids_by_body_size(database, [row.key_id for row in page], key):
                rows = database.read(query.where(ByKey(self._table, key.in_(ids))))
                yield sorted(rows, key=lambda row: row.key_id)


class ErasableData(PersonalData, ABC):
    """A table whose rows `worker forget` erases if they are the person's."""

    @abstractmethod
    def erase(self, connection: sa.Connection, component_name: str, row: sa.Row[Any]) -> None:
        """Erase a row of the person."""


class DeletableData(ErasableData):
    """A table whose rows are deleted if they are the person's."""

    def erase(self, connection: sa.Connection, component_name: str, row: sa.Row[Any]) -> None:
        connection.execute(self._table.delete().where(self._is_row(component_name, row)))


class RedactableData(PersonalData):
    """A table whose rows stay. Only their matching texts, and strings in JSON, are replaced."""

    def _has_value(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        return False

    def _redacted_columns(self, row: sa.Row[Any], search: PersonSearch) -> dict[str, Any]:
        stored = {}
        for column in self._columns:
            text = row._mapping[column.key]
            stored[column.key] = parse_column(text) if isinstance(column.type, sa.JSON) else text
        redacted = {name: search.redact_remark(value) for name, value in stored.items()}
        return changed_columns(stored, redacted)


def read_by_ids(
    database: Database, query: sa.Select[*tuple[Any, ...]], ids: Collection[Any]
) -> Iterator[Rows]:
    """Yield the rows of a query with the list parameter `ids`, for any number of ids."""
    ordered = sorted(ids)
    for start in range(0, len(ordered), IDS_PER_LOOK_UP):
        yield database.read_by_index(query, {"ids": ordered[start : start + IDS_PER_LOOK_UP]})


def parse_column(text: str | None) -> Any:
    """Parse a JSON column of a found row."""
    return text and json.loads(text)


def changed_columns(stored: dict[str, Any], redacted: dict[str, Any]) -> dict[str, Any]:
    """Return those redacted columns that differ from the stored ones."""
    return {name: value for name, value in redacted.items() if value != stored[name]}


def _as_stored(key: sa.Column[Any]) -> sa.ColumnElement[Any]:
    """Bypass a custom type, which need not turn a loaded key into its stored value again."""
    return sa.type_coerce(key, sa.types.NULLTYPE) if is_custom(key.type) else key


def _as_text_or_bytes(column: sa.Column[Any], dialect_name: str) -> sa.ColumnElement[Any]:
    if isinstance(type_in_database(column.type, dialect_name), _BINARY_TYPES):
        return sa.type_coerce(column, sa.LargeBinary).label(column.key)
    # Without its type, because SQLite's checks of decimals and durations refuse a cast.
    return sa.cast(sa.type_coerce(column, sa.types.NULLTYPE), sa.Text).label(column.key)
