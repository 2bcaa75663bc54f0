"""Finds personal data in the tables of aggregates. `worker forget` counts it, but erases none."""

from collections import Counter
from collections.abc import Iterable
from typing import Any

import sqlalchemy as sa

from persistence.aggregates.reference import AggregateReference
from persistence.columns import metadata
from persistence.columns.custom_types import is_custom
from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.mapping import Mapping, foreign_mappings
from persistence.search.person_search import PersonSearch
from persistence.search.personal_data import PersonalData
from persistence.tables import WORKER_TABLES, removed


class _AggregateData(PersonalData):
    """A project's table, in which every row and every column can hold personal data."""

    def __init__(self, table: sa.Table) -> None:
        super().__init__(table)
        self._columns = list(table.c)
        self._keys = list(table.primary_key)

    def _has_value(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        return any(search.is_in_document(text) for text in row[: len(self._columns)] if text)

    def _is_searched(self, component_name: str) -> sa.ColumnElement[bool]:
        return sa.true()


def project_tables(
    mappings: Iterable[Mapping], service_metadata: Iterable[sa.MetaData]
) -> list[sa.Table]:
    """Return the project's own tables, and the foreign ones of its mappings and its services."""
    own = [table for table in metadata.sorted_tables if table not in WORKER_TABLES]
    mapped = [mapping.table for mapping in foreign_mappings(mappings)]
    of_services = [table for owner in service_metadata for table in owner.tables.values()]
    return list(dict.fromkeys(own + mapped + of_services))


def unreadable_tables(database: Database, owners: Iterable[sa.MetaData]) -> list[sa.Table]:
    """Return those tables of applications that are missing, forbidden, or unlike their models."""
    unreadable = []
    for table in (table for owner in owners for table in owner.tables.values()):
        try:
            database.read(sa.select(table).where(sa.false()))
        except PersistenceError:  # An outage will also stop the search of our own tables.
            unreadable.append(table)
    return unreadable


def unsearchable_columns(tables: Iterable[sa.Table]) -> list[str]:
    """Return the columns with custom types. A search misses a text that such a type encodes."""
    columns = (column for table in tables for column in table.columns)
    return [str(column) for column in columns if is_custom(column.type)]


def aggregate_personal_data(tables: Iterable[sa.Table]) -> list[PersonalData]:
    """Return the data of these tables of aggregates, and of the removed aggregates."""
    return [*map(_AggregateData, tables), PersonalData(removed)]


def count_rows_of_aggregate(
    database: Database, component_name: str, aggregate: AggregateReference, mapping: Mapping
) -> Counter[str]:
    """Count an aggregate's own row, or the record of its removal, by table name."""
    id_column = mapping.column("id")
    conditions: dict[sa.Table, list[Any]] = {
        id_column.table: [id_column == aggregate.id],
        removed: [
            removed.c.component == component_name,
            removed.c.aggregate_type == aggregate.type,
            removed.c.aggregate_id == aggregate.key,
        ],
    }
    counts = Counter[str]()
    for searched, is_match in conditions.items():
        query = sa.select(sa.func.count()).select_from(searched).where(*is_match)
        counts[searched.name] = database.read(query)[0][0]
    return +counts  # without the zeros
