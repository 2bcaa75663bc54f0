"""Finds and erases the data of one person, or of one aggregate, for `worker forget`."""

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence.aggregates.erasure import (
    aggregate_personal_data,
    count_rows_of_aggregate,
)
from persistence.aggregates.reference import AggregateReference
from persistence.dead_letters.erasure import (
    DEAD_LETTER_PERSONAL_DATA,
    is_letter_of_commands,
    is_unparsed_letter,
    read_dead_follow_ups,
)
from persistence.dead_letters.grouping import GROUP_PERSONAL_DATA
from persistence.dead_letters.selection import DeadLetterSelection, SelectedDeadLetters
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors
from persistence.inbox.encoding import Subject
from persistence.inbox.erasure import (
    FURTHER_SUBJECT_PERSONAL_DATA,
    INBOX_PERSONAL_DATA,
    HistoryIds,
    find_inbox_rows,
    is_further_subject,
    is_inbox_row_of,
    read_history_ids,
)
from persistence.inbox.senders import SENDER_PERSONAL_DATA
from persistence.incoming.erasure import (
    INCOMING_TABLE_NAME,
    delete_incoming_rows,
    is_row_of_person,
)
from persistence.incoming.rows import IncomingRow
from persistence.incoming.search import IncomingSearch
from persistence.mapping import Mapping
from persistence.operations.audit import AUDIT_PERSONAL_DATA
from persistence.operations.replays import OPERATION_PERSONAL_DATA
from persistence.outbox.publications import PUBLICATION_PERSONAL_DATA, is_publication_of
from persistence.outbox.reader import OUTBOX_PERSONAL_DATA, is_unsent_message_of
from persistence.processes.reports import PROCESS_PERSONAL_DATA
from persistence.schema.inspection import has_table
from persistence.search.person_search import PersonSearch
from persistence.search.personal_data import ErasableData, FoundRows, Pages, PersonalData
from persistence.search.text_search import REDACTION_PLACEHOLDER
from persistence.stored_messages import StoredCommand
from persistence.waiting.reports.erasure import (
    WAITING_PERSONAL_DATA,
    FoundCommand,
    RowsOfAggregate,
    describe_found_commands,
)

# Erasure deletes none of these rows: they go when the message has been applied or sent.
_PENDING = (WAITING_PERSONAL_DATA, OUTBOX_PERSONAL_DATA, PUBLICATION_PERSONAL_DATA)
_DELETED = (
    DEAD_LETTER_PERSONAL_DATA,
    FURTHER_SUBJECT_PERSONAL_DATA,
    INBOX_PERSONAL_DATA,
    SENDER_PERSONAL_DATA,
)
_REMARKS = (
    GROUP_PERSONAL_DATA,
    OPERATION_PERSONAL_DATA,
    PROCESS_PERSONAL_DATA,
    AUDIT_PERSONAL_DATA,
)


@dataclass
class Findings:
    """The rows and commands that an erasure would change.

    Attributes:
        rows: The number of the person's rows and of remarks, by table; without any zero.
        errors: The number of other rows, which mention the person only in an error.
        words: How often each word has matched.
        longer_words: How often each longer word or address was seen that contains the text.
        unsearched: The names of the messages whose bodies may hide the person.
        waiting: The waiting commands that would be cancelled.
        incoming: The number of incoming commands that would be cancelled, by their aggregate.
    """

    rows: Counter[str] = field(default_factory=Counter)
    errors: Counter[str] = field(default_factory=Counter)
    words: Counter[str] = field(default_factory=Counter)
    longer_words: Counter[str] = field(default_factory=Counter)
    unsearched: list[str] = field(default_factory=list)
    waiting: list[FoundCommand] = field(default_factory=list)
    incoming: Counter[Subject] = field(default_factory=Counter)

    @property
    def is_empty(self) -> bool:
        return not (self.rows or self.errors)

    @property
    def waiting_ids(self) -> list[UUID]:
        ids = (command.command_id for command in self.waiting)
        return list(dict.fromkeys(filter(None, ids)))

    @property
    def follow_ups(self) -> Counter[str]:
        """The number of follow-ups among the waiting commands, by type."""
        return Counter(command.type for command in self.waiting if command.is_follow_up)


class PersonalDataEraser:
    """Finds, counts and erases the database rows that mention one person, given a text or an id.

    Every method may raise `PersistenceError`.

    Args:
        database: The component's database.
        component_name: The component's name.
        read_database: The same database, opened for long reads.
        incoming: The search in the component's incoming commands.
        search: The search for a name, a number or an id that identifies the person.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        read_database: Database,
        incoming: IncomingSearch,
        search: PersonSearch,
    ) -> None:
        self._database = database
        self._read_database = read_database
        self._component_name = component_name
        self._incoming = incoming
        self._search = search

    def find(self) -> Findings:
        """Search all tables of the component."""
        return self._find((*_PENDING, *_DELETED, *_REMARKS), self._incoming.all_rows())

    def cancel_incoming_commands(self) -> None:
        """Delete the person's incoming commands. Any that was settled meanwhile is elsewhere."""
        row_ids = [row.id for row in self._incoming.all_rows() if self._owns_incoming(row)]
        delete_incoming_rows(self._database, row_ids)

    def waiting_command_ids(self) -> list[UUID]:
        """Return the ids of the person's commands that are waiting now."""
        return self._find([WAITING_PERSONAL_DATA]).waiting_ids

    def count_pending(self) -> int:
        """Count the person's incoming and waiting commands, and unsent messages."""
        return self._find(_PENDING, self._incoming.all_rows()).rows.total()

    def find_in_aggregate_tables(self, tables: Iterable[sa.Table]) -> Findings:
        """Count the rows that mention the person in aggregate tables, which are never erased."""
        with translate_driver_errors(), self._read_database.engine.connect() as connection:
            existing = [each for each in tables if has_table(connection, each)]
        return self._find(aggregate_personal_data(existing))

    def erase(self) -> None:
        """Erase the person's rows, except waiting and unsent messages, and redact all others."""
        # Dead letters and subjects go after the inbox, because outcomes are found through them.
        for table in (WAITING_PERSONAL_DATA, *reversed(_DELETED), *_REMARKS):
            self._erase(table, self._matching_pages(table))

    def _find(
        self, tables: Iterable[PersonalData], incoming_rows: Iterable[IncomingRow] = ()
    ) -> Findings:
        self._search.words.clear()
        self._search.longer_words.clear()
        findings = Findings()
        # These come first, because a consumer moves them to the other tables.
        for row in incoming_rows:
            self._add_incoming(findings, row)
        for table in tables:
            quoting_counts = findings.rows if table in _REMARKS else findings.errors
            for owned, quoting, unsearched in self._matching_pages(table):
                findings.unsearched += unsearched
                findings.rows.update(table.name for _ in owned)
                quoting_counts.update(table.name for _ in quoting)
                if owned and table is WAITING_PERSONAL_DATA:
                    findings.waiting += describe_found_commands(self._read_database, owned)
        findings.words.update(self._search.words)
        findings.longer_words.update(self._search.longer_words)
        return findings

    def _add_incoming(self, findings: Findings, row: IncomingRow) -> None:
        if self._owns_incoming(row):
            findings.rows[INCOMING_TABLE_NAME] += 1
            if aggregate := self._incoming.find_aggregate(row):
                findings.incoming[Subject(aggregate.type, str(aggregate.id))] += 1
        elif row.is_cut:
            findings.unsearched.append(f"{INCOMING_TABLE_NAME} row {row.id}")

    def _erase(self, table: PersonalData, pages: Pages) -> None:
        # All writers change rows in the order of their keys, which avoids deadlocks. So each of
        # the two lists has a transaction of its own.
        for owned, quoting, _ in pages:
            if owned and isinstance(table, ErasableData):
                with translate_driver_errors(), self._database.engine.begin() as connection:
                    for row in owned:
                        table.erase(connection, self._component_name, row)
            if quoting:
                with translate_driver_errors(), self._database.engine.begin() as connection:
                    for row in quoting:
                        table.redact(connection, self._component_name, row, self._search)

    def _matching_pages(self, table: PersonalData) -> Pages:
        return table.mentioning(self._read_database, self._component_name, self._search)

    def _owns_incoming(self, row: IncomingRow) -> bool:
        return is_row_of_person(row, self._search)


class AggregateDataEraser(PersonalDataEraser):
    """Finds, counts and erases the rows of one aggregate, by its key and its history.

    A search for the text `7` would also find each amount 7, and parcel 7 beside invoice 7.

    An aggregate of another kind keeps its data, even if it has the same UUID. A dead letter is not
    found if it has outlasted its history and does not name the aggregate.

    Args:
        database: The component's database.
        component_name: The component's name.
        read_database: The same database, opened for long reads.
        incoming: The search in the component's incoming commands.
        aggregate: The aggregate.
        mapping: The mapping of its kind. An application service has none.
        letters: The selection of the dead letters that name it.
        max_parsed_bytes: The size above which that selection does not parse a body.
        is_task_naming: Tells whether a waiting task names the aggregate.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        read_database: Database,
        incoming: IncomingSearch,
        *,
        aggregate: AggregateReference,
        mapping: Mapping | None,
        letters: DeadLetterSelection,
        max_parsed_bytes: int,
        is_task_naming: Callable[[StoredCommand], bool] | None = None,
    ) -> None:
        search = _AggregateParameterSearch(aggregate)
        super().__init__(database, component_name, read_database, incoming, search)
        self._aggregate = aggregate
        self._mapping = mapping
        self._max_parsed_bytes = max_parsed_bytes
        self._scope = read_database, component_name
        self._waiting = RowsOfAggregate(*self._scope, aggregate, is_task_naming)
        self._letters = SelectedDeadLetters(*self._scope, letters)

    def find(self) -> Findings:
        """Search all tables, and name the other dead letters whose aggregate cannot be read."""
        findings = super().find()
        letters = DEAD_LETTER_PERSONAL_DATA
        pages = letters.where(*self._scope, is_unparsed_letter(self._max_parsed_bytes))
        if ids := {row.key_id for page in pages for row in page.owned}:
            ids -= {row.key_id for page in self._matching_pages(letters) for row in page.owned}
        findings.unsearched += [f"dead letter {letter_id}" for letter_id in sorted(ids)]
        return findings

    def find_in_aggregate_tables(self, tables: Iterable[sa.Table]) -> Findings:
        """Count the aggregate's own row, or the record of its removal. Neither is erased."""
        if self._mapping is None:
            return Findings()
        return Findings(count_rows_of_aggregate(*self._scope, self._aggregate, self._mapping))

    def erase(self) -> None:
        """Erase the aggregate's rows, except waiting and unsent messages."""
        # Rows that only the history leads to go first, so an interrupted run can be repeated.
        history = self._read_history()
        self._erase(INBOX_PERSONAL_DATA, find_inbox_rows(*self._scope, history.elsewhere))
        is_in_history = is_letter_of_commands(*self._scope, history.all)
        letters = DEAD_LETTER_PERSONAL_DATA.where(*self._scope, is_in_history)
        self._erase(DEAD_LETTER_PERSONAL_DATA, letters)
        super().erase()

    def _read_history(self) -> HistoryIds:
        history = read_history_ids(*self._scope, self._aggregate)
        # An old task may lack its subject, but its message tells its cause.
        dead_ids = read_dead_follow_ups(*self._scope, history.own)
        history.elsewhere.update(dead_ids - history.all)
        return history

    def _matching_pages(self, table: PersonalData) -> Pages:
        if table in (AUDIT_PERSONAL_DATA, OPERATION_PERSONAL_DATA):
            return super()._matching_pages(table)
        if table is WAITING_PERSONAL_DATA:
            return self._waiting.pages(read_history_ids(*self._scope, self._aggregate))
        if table is INBOX_PERSONAL_DATA:
            return self._inbox_pages()
        return table.where(*self._scope, self._is_row_of_aggregate(table))

    def _owns_incoming(self, row: IncomingRow) -> bool:
        return self._incoming.find_aggregate(row) == self._aggregate

    def _inbox_pages(self) -> Pages:
        elsewhere = self._read_history().elsewhere
        yield from find_inbox_rows(*self._scope, elsewhere)
        letter_commands = self._letters.select_command_ids()
        is_own = is_inbox_row_of(self._component_name, self._aggregate, letter_commands)
        for page in INBOX_PERSONAL_DATA.where(*self._scope, is_own):
            yield FoundRows([row for row in page.owned if row.key_command_id not in elsewhere])

    def _is_row_of_aggregate(self, table: PersonalData) -> sa.ColumnElement[bool]:
        if table is OUTBOX_PERSONAL_DATA:
            return is_unsent_message_of(self._aggregate)
        if table is PUBLICATION_PERSONAL_DATA:
            return is_publication_of(self._aggregate)
        if table is DEAD_LETTER_PERSONAL_DATA:
            is_in_history = is_letter_of_commands(*self._scope, self._read_history().all)
            return sa.and_(*self._letters.conditions()) | is_in_history
        if table is FURTHER_SUBJECT_PERSONAL_DATA:
            return is_further_subject(self._aggregate)
        return sa.false()


class _AggregateParameterSearch(PersonSearch):
    """Redacts the parameter `aggregate` of an audit entry or a replay, if it is this aggregate."""

    def __init__(self, aggregate: AggregateReference) -> None:
        super().__init__(str(aggregate.id))
        self._aggregate = aggregate

    def redact_remark(self, remark: Any) -> Any:
        if not isinstance(remark, dict) or remark.get("aggregate") != str(self._aggregate.id):
            return remark
        if remark.get("aggregate_type") not in (None, self._aggregate.type):
            return remark
        return {**remark, "aggregate": REDACTION_PLACEHOLDER}
