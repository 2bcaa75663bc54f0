"""The inbox: the known commands, so that each takes effect once, even if it is repeated."""

from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import Executable, Select, bindparam, null, select, union_all

from persistence.engine.bulk import TableRows
from persistence.engine.database import Transaction
from persistence.engine.errors import ConcurrentWrite, translate_driver_errors
from persistence.engine.lookups import ByKey
from persistence.engine.paging import without_index
from persistence.engine.queries import (
    ColumnInListCondition,
    uuid_sort_key,
)
from persistence.inbox.encoding import (
    NO_DETAILS,
    Answer,
    Details,
    Subject,
    decode_details,
    encode_outcome,
    with_answers,
)
from persistence.stored_messages import OutgoingMessage
from persistence.tables import further_subjects, inbox

_INBOX_PRIMARY_KEY_NAMES = [column.name for column in inbox.primary_key]


class InboxEntry(NamedTuple):
    """The inbox row of one command: how it ended, or which attempt it waits for.

    `Inbox.read` leaves out the details and the outcome, which can be large; `Inbox.outcome`
    returns the latter. `subject` is the aggregate in whose history the command appears.
    Only the command of a foreign event has an `event_digest`.
    """

    command_id: UUID
    digest: str
    status: str
    attempt: int
    outcome: OutgoingMessage | None = None
    type: str = ""
    subject: Subject | None = None
    details: Details = NO_DETAILS
    event_digest: str | None = None


class Inbox:
    """The inbox entries that one transaction has read or recorded."""

    def __init__(self, transaction: Transaction, component_name: str) -> None:
        self._transaction = transaction
        self._component_name = component_name
        self._entries: dict[UUID, InboxEntry] = {}
        # The status and the attempt of each entry, as the table had them.
        self._state_when_read: dict[UUID, tuple[str, int]] = {}
        self._recorded: set[UUID] = set()
        self._further_subjects: list[tuple[UUID, Subject]] = []
        self._written_at: datetime | None = None
        self._later_by: dict[UUID, timedelta] = {}

    def read(self, command_ids: Iterable[UUID]) -> None:
        """Load the inbox entries of these commands into the transaction's cache."""
        parameters = {"component": self._component_name, "ids": list(command_ids)}
        self._cache_entries_from_rows(
            self._transaction.read(_SELECT_INBOX_ENTRIES_BY_ID, parameters)
        )

    def stored_ids_among(self, command_ids: Iterable[UUID]) -> set[UUID]:
        """Return those of these command ids that the table has, without caching their entries."""
        parameters = {"component": self._component_name, "ids": list(command_ids)}
        rows = self._transaction.read(_SELECT_INBOX_ENTRIES_BY_ID, parameters)
        return {row.command_id for row in rows}

    def read_together_with(
        self, command_ids: Iterable[UUID], select_keys: Select[Any], parameters: dict[str, Any]
    ) -> set[UUID]:
        """Do as `read` does, and return the result of a query for UUIDs in the same round trip."""
        own_parameters = {"component": self._component_name, "ids": list(command_ids)}
        rows = self._transaction.read(_select_entries_and(select_keys), parameters | own_parameters)
        self._cache_entries_from_rows(row for row in rows if row.status is not None)
        return {row.command_id for row in rows if row.status is None}

    def _cache_entries_from_rows(self, rows: Iterable[Any]) -> None:
        for command_id, digest, status, attempt, subject_type, subject_id, event_digest in rows:
            subject = None if subject_id is None else Subject(subject_type, subject_id)
            self._entries[command_id] = InboxEntry(
                command_id, digest, status, attempt, subject=subject, event_digest=event_digest
            )
            self._state_when_read[command_id] = status, attempt

    def take_over(self, reader: Inbox, command_id: UUID) -> None:
        """Rely on what another transaction has read of a command. The write checks it again."""
        if state := reader._state_when_read.get(command_id):
            self._state_when_read[command_id] = state
        if entry := reader.get(command_id):
            self._entries[command_id] = entry

    def get(self, command_id: UUID | None) -> InboxEntry | None:
        """Return an entry that this transaction has read or recorded, without a query."""
        return self._entries.get(command_id) if command_id else None

    def outcome(self, entry: InboxEntry) -> OutgoingMessage | None:
        """Return a command's outcome from the inbox. Raise `ConcurrentWrite` if its row changed."""
        if entry.outcome or entry.command_id in self._recorded:
            return entry.outcome
        stored = self._read_outcome_column(entry)
        outcome = OutgoingMessage.from_stored(stored) if stored else None
        # For the next call. This takes no more memory, because the caller keeps the outcome too.
        self._entries[entry.command_id] = entry._replace(outcome=outcome)
        return outcome

    def answers(self, entry: InboxEntry) -> Sequence[Answer]:
        """Return what a command has answered to its caller, likewise."""
        if entry.command_id in self._recorded:
            return entry.details.answers
        return decode_details(self._read_outcome_column(entry) or {}).answers

    def add_answers(self, command_id: UUID, answers: Sequence[Answer]) -> None:
        """Add to the answers of a command that has ended, at once. An erased row gets none."""
        is_row = (inbox.c.component == self._component_name) & (inbox.c.command_id == command_id)
        query = select(inbox.c.outcome).where(is_row).with_for_update()
        for (stored,) in self._transaction.read(query, {}):
            if stored:
                update = inbox.update().where(is_row).values(outcome=with_answers(stored, answers))
                with translate_driver_errors():
                    self._transaction.execute(update)

    def _read_outcome_column(self, entry: InboxEntry) -> dict[str, Any] | None:
        rows = self._transaction.read(
            _SELECT_COMMAND_OUTCOME, {"component": self._component_name, **entry._asdict()}
        )
        if not rows:
            raise ConcurrentWrite("Another transaction has changed a command of this batch.")
        stored: dict[str, Any] | None = rows[0].outcome
        return stored

    def record(self, entry: InboxEntry) -> None:
        """Add or replace an entry. It keeps the hash of its event, which later attempts lack."""
        earlier = self._entries.get(entry.command_id)
        if earlier and earlier.event_digest and not entry.event_digest:
            entry = entry._replace(event_digest=earlier.event_digest)
        self._recorded.add(entry.command_id)
        self._entries[entry.command_id] = entry

    def order_by_time(self, command_id: UUID) -> None:
        """Have a command without a version recorded a microsecond after the last such command."""
        self._later_by.setdefault(command_id, timedelta(microseconds=len(self._later_by)))

    def discard(self, command_id: UUID) -> None:
        """Treat a command as unknown in this transaction. Its next entry replaces the old row."""
        del self._entries[command_id]
        self._recorded.discard(command_id)

    def add_subjects(self, command_id: UUID, subjects: Iterable[Subject]) -> None:
        """Show an applied command in the histories of the further aggregates that it changed."""
        self._further_subjects += [(command_id, subject) for subject in subjects]

    @property
    def pending_subjects(self) -> TableRows:
        rows = [
            {
                "component": self._component_name,
                "command_id": command_id,
                "subject_type": subject.type,
                "subject_id": subject.id,
                "recorded_at": self._time_of_write(),
            }
            for command_id, subject in self._further_subjects
        ]
        return TableRows(further_subjects, rows)

    @property
    def pending_inserts(self) -> TableRows:
        return TableRows(
            inbox, self._build_rows_to_write(self._recorded.difference(self._state_when_read))
        )

    @property
    def pending_updates(self) -> TableRows:
        """The inbox rows to update, each on condition that it is unchanged since it was read.

        Two consumers can have the same retry if a connection is lost during a slow handler. Only
        the first may settle the attempt; the second is rolled back.
        """
        rows = self._build_rows_to_write(self._recorded.intersection(self._state_when_read))
        for row in rows:
            row["was_status"], row["was_attempt"] = self._state_when_read[row["command_id"]]
        return TableRows(inbox, rows, (*_INBOX_PRIMARY_KEY_NAMES, "was_status", "was_attempt"))

    def _time_of_write(self) -> datetime:
        """Return one time for all rows of the transaction, which readers then order by version."""
        self._written_at = self._written_at or self._transaction.database.now()
        return self._written_at

    def _build_rows_to_write(self, command_ids: set[UUID]) -> list[dict[str, Any]]:
        component_name = self._component_name
        now = self._time_of_write()
        later_by = self._later_by
        entries = map(self._entries.__getitem__, sorted(command_ids, key=uuid_sort_key))
        return [
            {
                "component": component_name,
                "command_id": command_id,
                "digest": digest,
                "status": status,
                "attempt": attempt,
                "outcome": outcome and encode_outcome(outcome, subject, details),
                "recorded_at": now + later_by[command_id] if command_id in later_by else now,
                "type": type_,
                "subject_type": subject and subject.type,
                "subject_id": subject and subject.id,
                "event_digest": event,
            }
            for command_id, digest, status, attempt, outcome, type_, subject, details, event in (
                entries
            )
        ]


# The rows of `component` that have one of the command ids in `ids`.
IS_LISTED_ENTRY = ByKey(
    inbox, inbox.c.component == bindparam("component"), ColumnInListCondition(inbox.c.command_id)
)
# Built once, because that takes longer than to run them.
_SELECT_COMMAND_OUTCOME = select(inbox.c.outcome).where(
    *(inbox.c[name] == bindparam(name) for name in (*_INBOX_PRIMARY_KEY_NAMES, "attempt")),
    # Otherwise the planner might read the index of all ended commands.
    without_index(inbox.c.status) == bindparam("status"),
)
_inbox_entry_columns = [
    *inbox.c["command_id", "digest", "status", "attempt"],
    *inbox.c["subject_type", "subject_id", "event_digest"],
]
_SELECT_INBOX_ENTRIES_BY_ID = select(*_inbox_entry_columns).where(IS_LISTED_ENTRY)


@cache
def _select_entries_and(select_keys: Select[Any]) -> Executable:
    nulls = (null().label(column.name) for column in _inbox_entry_columns[1:])
    return union_all(_SELECT_INBOX_ENTRIES_BY_ID, select_keys.add_columns(*nulls))
