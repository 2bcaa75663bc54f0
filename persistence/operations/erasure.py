"""Find and erase the data of one person in the component's tables, for `worker forget`."""

import json
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence import tables
from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.paging import read_query_in_pages
from persistence.engine.text_search import PersonalDataSearch
from persistence.tables import PERSONAL_DATA_COLUMN_MARKER, WORKER_TABLES, audit, inbox
from persistence.waiting.encoding import IS_FOLLOW_UP

SEARCHED_ROWS_PER_PAGE = 100  # each row may be a megabyte large

# Erasure leaves these alone: their rows are deleted when the message has been applied or sent.
PENDING_MESSAGE_TABLES = (tables.retries, tables.outbox)
# A matching row is deleted. The inbox loses only the outcome, so duplicates are still recognised.
_TABLES_ERASED_BY_DELETION = (tables.dead_letters, inbox, tables.senders)
# A matching row stays, and only its matching texts are replaced.
_TABLES_ERASED_BY_REDACTION = (
    tables.dead_letter_groups,
    tables.operations,
    tables.processes,
    audit,
)
_PERSONAL_DATA_TABLES = (
    *PENDING_MESSAGE_TABLES,
    *_TABLES_ERASED_BY_DELETION,
    *_TABLES_ERASED_BY_REDACTION,
)


class PersonalDataEraser:
    """Finds, counts and erases the database rows that mention one person, given a text or an id.

    Rows are read in pages and compared in Python: no database knows every way to write a text, and
    this way no row is locked during the search. Every method may raise `PersistenceError`.

    Args:
        database: The component's database.
        component: The component's name.
        read_database: The same database, opened for long reads.
        text: A name, a number or an id that identifies the person.
    """

    def __init__(
        self, database: Database, component: str, read_database: Database, text: str
    ) -> None:
        self._database = database
        self._read_database = read_database
        self._component = component
        self._search = PersonalDataSearch(text)

    def count(self, searched_tables: Iterable[sa.Table] = _PERSONAL_DATA_TABLES) -> Counter[str]:
        """Count the rows that mention the person, by table name; omit tables without any."""
        counts = Counter[str]()
        for table in searched_tables:
            for rows in self._matching_pages(table):
                counts[table.name] += len(rows)
        return counts

    def count_in_aggregate_tables(self) -> Counter[str]:
        """Count the rows that mention the person in aggregate tables, which are never erased."""
        with translate_driver_errors(), self._read_database.engine.connect() as connection:
            existing_names = sa.inspect(connection).get_table_names()
        aggregate_tables = [
            table
            for table in metadata.sorted_tables
            if table not in WORKER_TABLES and table.name in existing_names
        ]
        return self.count([*aggregate_tables, tables.removed])

    def waiting_command_ids(self) -> list[UUID]:
        """Return the ids of the waiting commands that mention the person."""
        ids = (row.command_id for rows in self._matching_pages(tables.retries) for row in rows)
        return list(dict.fromkeys(UUID(text) for text in ids if text))

    def waiting_follow_ups(self) -> Counter[str]:
        """Count the follow-ups among the waiting commands that mention the person, by type."""
        retries = tables.retries
        query = sa.select(retries.c.properties["type"].as_string()).where(IS_FOLLOW_UP)
        counts = Counter[str]()
        for rows in self._matching_pages(retries):
            is_match = retries.c.id.in_([row.key_id for row in rows])
            counts.update(type_ for (type_,) in self._read_database.read(query.where(is_match)))
        return counts

    def erase(self) -> None:
        """Delete or redact rows that mention the person, except waiting and unsent messages."""
        # Dead letters go after the inbox, because outcomes can be found through them.
        for table in (*reversed(_TABLES_ERASED_BY_DELETION), *_TABLES_ERASED_BY_REDACTION):
            for rows in self._matching_pages(table):
                with translate_driver_errors(), self._database.engine.begin() as connection:
                    # All writers change rows in the order of their keys, which avoids deadlocks.
                    for row in rows:
                        connection.execute(self._erasing_statement(table, row))

    def _erasing_statement(self, table: sa.Table, row: sa.Row[Any]) -> sa.Executable:
        """Build the SQL statement that deletes or redacts one row that holds personal data."""
        key = {"key_component": self._component, **row._asdict()}
        is_this_row = [column == key[f"key_{column.name}"] for column in table.primary_key]
        if table is inbox:
            return table.update().values(outcome=sa.null()).where(*is_this_row)
        if table in _TABLES_ERASED_BY_DELETION:
            return table.delete().where(*is_this_row)
        values = self._redacted_values(table, row)
        if table is audit and self._database.is_postgresql:
            parameters = sa.cast(values["parameters"], sa.JSON)
            return sa.select(sa.func.audit_masked(row.key_id, parameters))
        return table.update().values(values).where(*is_this_row)

    def _matching_pages(self, table: sa.Table) -> Iterator[Sequence[sa.Row[Any]]]:
        """Yield, in pages, the rows of a table that mention the person whose data is erased.

        A row has the searched columns as text or bytes, and then the key columns as `key_NAME`.
        """
        searched_columns = _personal_data_columns(table)
        key_columns = labeled_primary_key_columns(table)
        query = sa.select(*searched_columns, *key_columns).where(
            *self._sql_conditions_for_search(table)
        )
        if key_columns:
            pages = read_query_in_pages(
                self._read_database, query, SEARCHED_ROWS_PER_PAGE, *key_columns
            )
        else:
            pages = self._stream_pages(query)
        for page in pages:
            if table in _TABLES_ERASED_BY_REDACTION:
                matches = [row for row in page if self._redacted_values(table, row)]
            else:
                matches = [row for row in page if self._search.is_in(*row[: len(searched_columns)])]
            if matches:
                yield matches

    def _sql_conditions_for_search(self, table: sa.Table) -> list[sa.ColumnElement[bool]]:
        """Return the WHERE conditions for the rows of a table to search for personal data."""
        if table not in WORKER_TABLES:
            return []
        component: sa.ColumnElement[str] = table.c.component
        if not component.primary_key:
            # Avoid the index on this column: with it, the rows would be sorted for every page.
            component = component.concat("")
        conditions = [component == self._component]
        if table is inbox:
            conditions.append(inbox.c.outcome.is_not(sa.null()))
        return conditions

    def _stream_pages(self, query: sa.Select[Any]) -> Iterator[Sequence[sa.Row[Any]]]:
        """Yield pages from one cursor, for a table that has no primary key to page by."""
        with translate_driver_errors(), self._read_database.engine.connect() as connection:
            streaming = connection.execution_options(yield_per=SEARCHED_ROWS_PER_PAGE)
            yield from streaming.execute(query).partitions()

    def _redacted_values(self, table: sa.Table, row: sa.Row[Any]) -> dict[str, Any]:
        """Return the redacted value of each column of a row that mentions the person.

        In JSON, only strings are redacted.
        """
        values = {}
        for column in table.c:
            if column.info != PERSONAL_DATA_COLUMN_MARKER:
                continue
            text = row._mapping[column.key]
            if not self._search.is_in(text):
                continue
            stored = json.loads(text) if isinstance(column.type, sa.JSON) else text
            redacted = self._search.redact(stored)
            if redacted != stored:
                values[column.key] = redacted
        return values


def _personal_data_columns(table: sa.Table) -> list[sa.ColumnElement[Any]]:
    """Return the columns that can hold personal data, as text or bytes.

    In the table of an aggregate, every column can.
    """
    columns: list[sa.ColumnElement[Any]] = []
    for column in table.c:
        if table in WORKER_TABLES and column.info != PERSONAL_DATA_COLUMN_MARKER:
            continue
        if isinstance(column.type, sa.LargeBinary):
            columns.append(column)
        else:
            columns.append(sa.cast(column, sa.Text).label(column.key))
    return columns


def labeled_primary_key_columns(table: sa.Table) -> list[sa.Label[Any]]:
    """Return the primary key columns that tell the rows of one component apart, as `key_NAME`."""
    return [
        column.label(f"key_{column.name}")
        for column in table.primary_key
        if table not in WORKER_TABLES or column.name != "component"
    ]
