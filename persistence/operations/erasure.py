"""Finds and erases the data of one person, or of one aggregate, for `worker forget`."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.aggregates.erasure import (
    aggregate_personal_data,
    aggregate_tables,
    count_rows_of_aggregate,
)
from persistence.aggregates.reference import AggregateReference
from persistence.dead_letters.grouping import GROUP_PERSONAL_DATA
from persistence.dead_letters.purge import DEAD_LETTER_PERSONAL_DATA
from persistence.dead_letters.selection import DeadLetterSelection, SelectedDeadLetters
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.engine.personal_data import Pages, PersonalData
from persistence.engine.text_search import REDACTION_PLACEHOLDER, PersonalDataSearch
from persistence.inbox.purge import (
    FURTHER_SUBJECT_PERSONAL_DATA,
    INBOX_PERSONAL_DATA,
    is_further_subject,
    is_inbox_row_of,
)
from persistence.inbox.senders import SENDER_PERSONAL_DATA
from persistence.mapping import Mapping
from persistence.operations.audit import AUDIT_PERSONAL_DATA
from persistence.operations.replays import OPERATION_PERSONAL_DATA
from persistence.outbox.reader import OUTBOX_PERSONAL_DATA, is_unsent_message_of
from persistence.processes.reports import PROCESS_PERSONAL_DATA
from persistence.schema.inspection import has_table
from persistence.stored_messages import StoredCommand
from persistence.waiting.erasure import (
    WAITING_PERSONAL_DATA,
    FoundCommand,
    RowsOfAggregate,
    describe_found_commands,
)

# Erasure leaves these alone: their rows are deleted when the message has been applied or sent.
PENDING_MESSAGE_TABLES = (WAITING_PERSONAL_DATA, OUTBOX_PERSONAL_DATA)
_DELETED = (
    DEAD_LETTER_PERSONAL_DATA,
    FURTHER_SUBJECT_PERSONAL_DATA,
    INBOX_PERSONAL_DATA,
    SENDER_PERSONAL_DATA,
)
_REDACTED = (
    GROUP_PERSONAL_DATA,
    OPERATION_PERSONAL_DATA,
    PROCESS_PERSONAL_DATA,
    AUDIT_PERSONAL_DATA,
)
_PERSONAL_DATA_TABLES = (*PENDING_MESSAGE_TABLES, *_DELETED, *_REDACTED)


class PersonalDataEraser:
    """Finds, counts and erases the database rows that mention one person, given a text or an id.

    Every method may raise `PersistenceError`.

    Args:
        database: The component's database.
        component: The component's name.
        read_database: The same database, opened for long reads.
        text: A name, a number or an id that identifies the person.
    """

    def __init__(
        self, database: Database, component_name: str, read_database: Database, text: str
    ) -> None:
        self._database = database
        self._read_database = read_database
        self._component_name = component_name
        self._search = PersonalDataSearch(text)

    def count(
        self, searched_tables: Iterable[PersonalData] = _PERSONAL_DATA_TABLES
    ) -> Counter[str]:
        """Count the rows that mention the person, by table name; omit tables without any."""
        counts = Counter[str]()
        for table in searched_tables:
            for rows in self._matching_pages(table):
                counts[table.name] += len(rows)
        return counts

    def count_in_aggregate_tables(self, mappings: Iterable[Mapping]) -> Counter[str]:
        """Count the rows that mention the person in aggregate tables, which are never erased."""
        with translate_driver_errors(), self._read_database.engine.connect() as connection:
            tables = [each for each in aggregate_tables(mappings) if has_table(connection, each)]
        return self.count(aggregate_personal_data(tables))

    def waiting_command_ids(self) -> list[UUID]:
        """Return the ids of the waiting commands that mention the person."""
        ids = (command.command_id for command in self._waiting_commands())
        return list(dict.fromkeys(filter(None, ids)))

    def waiting_follow_ups(self) -> Counter[str]:
        """Count the follow-ups among the waiting commands that mention the person, by type."""
        return Counter(command.type for command in self._waiting_commands() if command.is_follow_up)

    def erase(self) -> None:
        """Delete or redact rows that mention the person, except waiting and unsent messages."""
        # Dead letters and subjects go after the inbox, because outcomes are found through them.
        for table in (*reversed(_DELETED), *_REDACTED):
            for rows in self._matching_pages(table):
                with translate_driver_errors(), self._database.engine.begin() as connection:
                    # All writers change rows in the order of their keys, which avoids deadlocks.
                    for row in rows:
                        table.erase(connection, self._component_name, row, self._search)

    def _waiting_commands(self) -> Iterator[FoundCommand]:
        pages = self._matching_pages(WAITING_PERSONAL_DATA)
        return describe_found_commands(self._read_database, pages)

    def _matching_pages(self, table: PersonalData) -> Pages:
        return table.mentioning(self._read_database, self._component_name, self._search)


class AggregateDataEraser(PersonalDataEraser):
    """Finds, counts and erases the rows of one aggregate, by its key and not by a text.

    A search for the text `7` would also find each amount and version 7, and parcel 7 beside
    invoice 7.

    Args:
        database: The component's database.
        component: The component's name.
        read_database: The same database, opened for long reads.
        aggregate: The aggregate.
        table: The table of its kind.
        letters: The selection of its dead letters.
        is_task_naming: Tells whether a waiting task names the aggregate.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        read_database: Database,
        *,
        aggregate: AggregateReference,
        table: sa.Table,
        letters: DeadLetterSelection,
        is_task_naming: Callable[[StoredCommand], bool] | None = None,
    ) -> None:
        super().__init__(database, component_name, read_database, str(aggregate.id))
        self._search = _AggregateParameterSearch(aggregate)
        self._aggregate = aggregate
        self._table = table
        self._waiting = RowsOfAggregate(read_database, component_name, aggregate, is_task_naming)
        self._letters = SelectedDeadLetters(read_database, component_name, letters)

    def count_in_aggregate_tables(self, mappings: Iterable[Mapping]) -> Counter[str]:
        """Count the aggregate's own row, or the record of its removal. Neither is erased."""
        return count_rows_of_aggregate(
            self._read_database, self._component_name, self._aggregate, self._table
        )

    def _matching_pages(self, table: PersonalData) -> Pages:
        if table in (AUDIT_PERSONAL_DATA, OPERATION_PERSONAL_DATA):
            return super()._matching_pages(table)
        if table is WAITING_PERSONAL_DATA:
            return self._waiting.pages()
        return table.where(
            self._read_database, self._component_name, self._is_row_of_aggregate(table)
        )

    def _is_row_of_aggregate(self, table: PersonalData) -> sa.ColumnElement[bool]:
        if table is OUTBOX_PERSONAL_DATA:
            return is_unsent_message_of(self._aggregate)
        if table is DEAD_LETTER_PERSONAL_DATA:
            return sa.and_(*self._letters.conditions())
        if table is INBOX_PERSONAL_DATA:
            letter_commands = self._letters.select_command_ids()
            return is_inbox_row_of(self._component_name, self._aggregate, letter_commands)
        if table is FURTHER_SUBJECT_PERSONAL_DATA:
            return is_further_subject(self._aggregate)
        return sa.false()


class _AggregateParameterSearch(PersonalDataSearch):
    """Redacts the parameter `aggregate` of an audit entry or a replay, if it is this aggregate."""

    def __init__(self, aggregate: AggregateReference) -> None:
        super().__init__(str(aggregate.id))
        self._aggregate = aggregate

    def redact(self, value: Any) -> Any:
        if not isinstance(value, dict) or value.get("aggregate") != str(self._aggregate.id):
            return value
        if value.get("aggregate_type") not in (None, self._aggregate.type):
            return value
        return {**value, "aggregate": REDACTION_PLACEHOLDER}
