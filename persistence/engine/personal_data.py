"""The form in which each subject offers the personal data of a table to `worker forget`.

Rows are read in pages and compared in Python: no database knows every way to write a text, and this
way no row is locked during the search.
"""

import json
from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence
from typing import Any

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.paging import IDS_PER_PAGE, read_query_in_pages, without_index
from persistence.engine.text_search import PersonalDataSearch

# Marks a column that may hold personal data. Erasure searches these columns.
PERSONAL_DATA_COLUMN_MARKER = {"personal": True}
SEARCHED_ROWS_PER_PAGE = 100  # each row may be a megabyte large

Pages = Iterator[Sequence[sa.Row[Any]]]


class PersonalData:
    """Finds a component's rows in one of its own tables. A row has its key as `key_NAME`."""

    def __init__(self, table: sa.Table) -> None:
        self.name = table.name
        self._table = table
        self._columns = [each for each in table.c if each.info == PERSONAL_DATA_COLUMN_MARKER]
        self._keys = [each for each in table.primary_key if each.name != "component"]

    def mentioning(
        self, database: Database, component_name: str, search: PersonalDataSearch
    ) -> Pages:
        """Yield the rows that mention a person, with the searched columns as text or bytes."""
        query = sa.select(*map(_as_text_or_bytes, self._columns))
        for page in self._read(database, component_name, query, SEARCHED_ROWS_PER_PAGE):
            if matches := [row for row in page if self._mentions(row, search)]:
                yield matches

    def where(
        self, database: Database, component_name: str, condition: sa.ColumnElement[bool]
    ) -> Pages:
        """Yield the keys of the rows that meet a condition."""
        # In the WHERE clause, a rare condition would let one query read the whole table.
        query = sa.select(condition.label("is_match"))
        for page in self._read(database, component_name, query, IDS_PER_PAGE):
            if matches := [row for row in page if row.is_match]:
                yield matches

    def _read(
        self, database: Database, component_name: str, query: sa.Select[Any], size: int
    ) -> Pages:
        keys = [column.label(f"key_{column.name}") for column in self._keys]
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
        # Avoid the index on this column: with it, the rows would be sorted for every page.
        return without_index(column) == component_name

    def _mentions(self, row: sa.Row[Any], search: PersonalDataSearch) -> bool:
        return search.is_in(*row[: len(self._columns)])


class ErasableData(PersonalData, ABC):
    """Personal data that `worker forget` erases, one found row at a time."""

    @abstractmethod
    def erase(
        self,
        connection: sa.Connection,
        component_name: str,
        row: sa.Row[Any],
        search: PersonalDataSearch,
    ) -> None:
        """Erase the person from a row."""

    def _is_row(self, component_name: str, row: sa.Row[Any]) -> sa.ColumnElement[bool]:
        key = {"key_component": component_name, **row._asdict()}
        return sa.and_(*(column == key[f"key_{column.name}"] for column in self._table.primary_key))


class DeletableData(ErasableData):
    """A table whose matching rows are deleted."""

    def erase(
        self,
        connection: sa.Connection,
        component_name: str,
        row: sa.Row[Any],
        search: PersonalDataSearch,
    ) -> None:
        connection.execute(self._table.delete().where(self._is_row(component_name, row)))


class RedactableData(ErasableData):
    """A table whose rows stay. Only their matching texts, and strings in JSON, are replaced."""

    def erase(
        self,
        connection: sa.Connection,
        component_name: str,
        row: sa.Row[Any],
        search: PersonalDataSearch,
    ) -> None:
        update = self._table.update().where(self._is_row(component_name, row))
        connection.execute(update.values(self._redacted_values(row, search)))

    def _mentions(self, row: sa.Row[Any], search: PersonalDataSearch) -> bool:
        return bool(self._redacted_values(row, search))

    def _redacted_values(self, row: sa.Row[Any], search: PersonalDataSearch) -> dict[str, Any]:
        values = {}
        for column in self._columns:
            text = row._mapping[column.key]
            if not search.is_in(text):
                continue
            stored = json.loads(text) if isinstance(column.type, sa.JSON) else text
            redacted = search.redact(stored)
            if redacted != stored:
                values[column.key] = redacted
        return values


def _as_text_or_bytes(column: sa.Column[Any]) -> sa.ColumnElement[Any]:
    if isinstance(column.type, sa.LargeBinary):
        return column
    return sa.cast(column, sa.Text).label(column.key)
