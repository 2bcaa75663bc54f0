"""Store the progress of long-running operations: replays of dead letters, and snapshots."""

from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass, fields
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID, uuid4

from sqlalchemy import (
    BigInteger,
    ColumnElement,
    Connection,
    Update,
    bindparam,
    case,
    cast,
    func,
    or_,
    select,
)
from sqlalchemy.orm import Session

from persistence.dead_letters.reader import select_latest_cause
from persistence.dead_letters.selection import LettersOfReplay
from persistence.engine.bulk import RowValues
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import PersistenceError, translate_driver_errors
from persistence.inbox.joins import INBOX_STATUS, join_ended
from persistence.inbox.results import APPLIED, FAILED, REJECTED
from persistence.operations import states
from persistence.operations.snapshot_progress import SnapshotProgress
from persistence.operations.states import OPERATION_ABANDONED_AFTER
from persistence.outbox.replayed import OutboxPlace, is_unsent
from persistence.search.personal_data import RedactableData
from persistence.tables import operation_commands, operations
from persistence.waiting.reports.reader import task_types_among

# Replayed commands whose results are counted in one transaction.
REPLAY_RESULTS_PER_TRANSACTION = 500

_replayed_command_columns = operation_commands.c
_RUNNING_SNAPSHOT_SQL_CONDITIONS = (
    operations.c.snapshot.is_not(None),
    operations.c.state == states.RUNNING,
)

MAX_EXAMINED_PUBLICATIONS = 1000
_PUBLISHED = "published"  # the status of a message that the relay has not refused again
_replayed_id = operation_commands.c.command_id
_place_columns = operation_commands.c["outbox_id", "publication_id"]
_is_message = operation_commands.c.first_failed_at.is_not(None)
_message_failure = operation_commands.c.failure
_status = case(
    (_message_failure.is_not(None), FAILED), (_is_message, _PUBLISHED), else_=INBOX_STATUS
)
_failure = func.coalesce(_message_failure, select_latest_cause(_replayed_id).scalar_subquery())
_select_results = select(_replayed_id, _status.label("status"), _failure.label("failure"))
_SELECT_FINISHED_REPLAYED_COMMANDS = (
    join_ended(_select_results, _replayed_id)
    .where(operation_commands.c.operation_id == bindparam("operation"))
    .where(~is_unsent(*_place_columns))
    .limit(REPLAY_RESULTS_PER_TRANSACTION)
)
_SMALL_OPERATION_COLUMNS = [each for each in operations.c if each is not operations.c.letter_ids]

OPERATION_PERSONAL_DATA = RedactableData(operations)


@dataclass(frozen=True)
class Operation:
    """The progress of a replay of dead letters, or of a snapshot.

    A subscribed event that is a duplicate or causes no command has no result, so it counts only as
    `sent`. So does a command that waits for a date in the future.

    The fields are the keys of `dead operations --json`. A terminal shows `waiting` as "on the way",
    `skipped` as "could not be sent", and `cancelled` as "not sent". If `waiting` does not fall,
    check that a consumer and a relay are running, and for tasks a task process.

    A replay is `stopped` if a failure has occurred again, or if its tasks cannot run. It is
    `cancelled` if somebody has stopped it, and `broken off` if its process has ended or the
    database was not available. After any of these, start a new replay for the remaining dead
    letters.

    Attributes:
        id: The number of the operation.
        actor: The name of the person or program that started it.
        selection: The criteria that it was started with, as JSON values.
        began_at: When it started.
        state: `running`, `done`, `stopped`, `cancelled` or `broken off`.
        reason: Why it ended early, or a remark on dead letters that caused no command.
        asked: The number of dead letters to be sent.
        sent: The number that were sent, and deleted.
        applied: The number of sent commands that were applied.
        rejected: The number of sent commands that the domain rejected.
        failed_again: The number of sent commands and other messages that became dead letters again.
        skipped: The number of dead letters that could not be sent. They are kept.
        cancelled: The number of dead letters that the replay did not reach. They are kept.
        waiting: The number of sent commands and other messages whose result is not counted yet.
        published: The number of sent events, replies and publications that the relay has published.
    """

    id: int
    actor: str
    selection: dict[str, Any]
    began_at: datetime
    state: str
    reason: str | None
    asked: int
    sent: int
    applied: int
    rejected: int
    failed_again: int
    skipped: int
    cancelled: int
    waiting: int
    published: int = 0

    @property
    def is_snapshot(self) -> bool:
        """Whether it is a snapshot, and not a replay."""
        return "queue" in self.selection


class ReplayedCommand(NamedTuple):
    """A command that a replay has sent, and the cause (`fingerprint`) of its dead letter."""

    command_id: UUID
    fingerprint: str


class ReplayedMessage(NamedTuple):
    """An event, a reply or a publication that a replay has returned to the outbox."""

    place: OutboxPlace
    fingerprint: str
    first_failed_at: str


type Replayed = ReplayedCommand | ReplayedMessage


class Awaited(NamedTuple):
    """The numbers of pending commands and messages of a replay. Publications count as messages.

    The length of `publication_ids` is at most `MAX_EXAMINED_PUBLICATIONS`.
    """

    command_count: int
    message_count: int
    publication_ids: list[int]


class SnapshotRequest(NamedTuple):
    """The queue that receives a snapshot, and the correlation id and headers of its messages."""

    queue: str
    correlation_id: str
    headers: dict[str, Any]

    def to_operation_row(
        self, component_name: str, actor: str, command_id: UUID, kinds: Sequence[str]
    ) -> RowValues:
        """Build the snapshot's row for `operations`. The relay sends it after the commit."""
        return {
            "component": component_name,
            "actor": actor,
            "selection": {"aggregates": list(kinds), **self._asdict()},
            "asked": 0,
            "snapshot": SnapshotProgress.at_start(command_id, kinds).to_stored(),
        }


class OperationStore:
    """Read and update the replays and snapshots of one component.

    Every method raises `PersistenceError` if the database fails.

    Args:
        database: The component's database.
        component: The component's name.
    """

    def __init__(self, database: Database, component: str) -> None:
        self._database = database
        self._component_name = component

    def begin(
        self, actor: str, selection: dict[str, Any], asked: int, letter_ids: Sequence[int] = ()
    ) -> int:
        """Record the start of a replay.

        Args:
            actor: The name of the person or program that starts it.
            selection: The criteria of the replay, as JSON values. They are only displayed.
            asked: The number of dead letters to be sent.
            letter_ids: Their ids, which `letters_of` needs.

        Returns:
            The id of the new operation.
        """
        now = self._database.now()
        row = {
            "component": self._component_name,
            "actor": actor,
            "selection": selection,
            "asked": asked,
            "letter_ids": sorted(letter_ids),
        }
        with translate_driver_errors(), self._database.engine.begin() as connection:
            return insert_replay_or_snapshot_row(connection, now, row)

    def update(self, operation_id: int, **values: Any) -> None:
        """Update the row of a replay or snapshot, and record that its process is still alive.

        Args:
            operation_id: The id of the operation.
            **values: New values by column name, such as `state` and `reason`.
        """
        statement = _build_operation_update(operation_id, seen_at=self._database.now(), **values)
        self._database.write(statement)

    def end(self, operation_id: int, state: str, reason: str | None, skipped: int) -> None:
        """Record the end of a replay. Dead letters neither sent nor skipped count as cancelled.

        Args:
            operation_id: The id of the operation.
            state: The final state.
            reason: Why the replay ended early, if it did.
            skipped: The number of dead letters that could not be sent.
        """
        cancelled = operations.c.asked - operations.c.sent - skipped
        self.update(operation_id, state=state, reason=reason, skipped=skipped, cancelled=cancelled)

    def stop(self, operation_id: int) -> bool:
        """Cancel a snapshot, so that the relay sends no more of it.

        Args:
            operation_id: The id of the snapshot.

        Returns:
            False if no snapshot with this id is running.
        """
        cancel = _build_operation_update(
            operation_id, state=states.CANCELLED, reason=states.REASON_CANCELLED_BY_OPERATOR
        )
        return bool(self._database.write(cancel.where(*_RUNNING_SNAPSHOT_SQL_CONDITIONS)))

    def find(self, operation_id: int) -> Operation:
        """Look up one dead letter replay or snapshot by its id.

        Args:
            operation_id: The id of the operation.

        Returns:
            Its present state and counts.

        Raises:
            PersistenceError: The component has no operation with this id.
        """
        found = self.latest(1, before=operation_id + 1)
        if not found or found[0].id != operation_id:
            raise _missing_operation_error(operation_id)
        return found[0]

    def latest(self, limit: int, before: int | None = None) -> list[Operation]:
        """Return one page of dead letter replays and snapshots, the newest first.

        Args:
            limit: The maximum number of operations.
            before: The last id of the previous page.

        Returns:
            The operations, the newest first.
        """
        waiting_count = select(func.count()).where(
            _replayed_command_columns.operation_id == operations.c.id
        )
        query = select(*_SMALL_OPERATION_COLUMNS, waiting_count.label("waiting"))
        query = query.where(operations.c.component == self._component_name)
        if before is not None:
            query = query.where(operations.c.id < before)
        rows = self._database.read(query.order_by(operations.c.id.desc()).limit(limit))
        abandoned_before = self._database.now() - OPERATION_ABANDONED_AFTER
        return [_operation_from_row(row, abandoned_before) for row in rows]

    def letters_of(self, operation_id: int) -> LettersOfReplay:
        """Return the criterion for the dead letters that a replay has not sent.

        Args:
            operation_id: The id of the replay. For an unknown one, no dead letter matches.

        Returns:
            The value for `operation` of a `DeadLetterSelection`.
        """
        is_replay = operations.c.id == operation_id, operations.c.component == self._component_name
        if self._database.is_postgresql:
            element = func.json_array_elements_text(operations.c.letter_ids)
            query = select(cast(element, BigInteger)).where(*is_replay)
        else:
            letter_ids = select(operations.c.letter_ids).where(*is_replay).scalar_subquery()
            query = select(func.json_each(letter_ids).table_valued("value").c.value)
        return LettersOfReplay(operation_id, query)

    def next_snapshot(
        self, excluded_ids: Collection[int]
    ) -> tuple[int, SnapshotRequest, SnapshotProgress] | None:
        """Pick the running snapshot whose row was updated longest ago.

        Args:
            excluded_ids: The ids of snapshots that must not be picked.

        Returns:
            The snapshot's id, recipient and progress, or None if no other snapshot is running.
        """
        query = (
            select(operations.c.id, operations.c.selection, operations.c.snapshot)
            .where(
                operations.c.component == self._component_name, operations.c.id.not_in(excluded_ids)
            )
            .where(*_RUNNING_SNAPSHOT_SQL_CONDITIONS)
            .order_by(operations.c.seen_at, operations.c.id)
            .limit(1)
        )
        # The relay polls this while events wait, and a transaction would add two round trips.
        with translate_driver_errors(), self._database.autocommit_connection() as connection:
            row = connection.execute(query).first()
        if row is None:
            return None
        request = SnapshotRequest(*(row.selection[name] for name in SnapshotRequest._fields))
        return (
            row.id,
            request,
            SnapshotProgress.from_stored(row.snapshot, row.selection["aggregates"]),
        )


def insert_replay_or_snapshot_row(
    connection: Connection | Session, now: datetime, row: RowValues
) -> int:
    """Insert the row of a new replay or snapshot in the caller's transaction; return its id."""
    values = row | {"began_at": now, "seen_at": now, "state": states.RUNNING}
    insert = operations.insert().values(values).returning(operations.c.id)
    with translate_driver_errors():
        return int(connection.execute(insert).scalar_one())


def record_replayed_messages(
    session: Session, operation_id: int, messages: Collection[Replayed | None]
) -> None:
    """Add messages to a replay's sent count, in the transaction that sends them.

    None stands for a message whose result the replay does not count, such as a dated command.
    """
    rows = [_awaited_row(operation_id, message) for message in messages if message]
    with translate_driver_errors():
        if rows:
            session.execute(operation_commands.insert(), rows)
        add_to_sent = _build_operation_update(operation_id, sent=operations.c.sent + len(messages))
        if not session.connection().execute(add_to_sent).rowcount:
            raise _missing_operation_error(operation_id)


def _awaited_row(operation_id: int, sent: Replayed) -> RowValues:
    row = dict.fromkeys(operation_commands.c.keys()) | {"operation_id": operation_id}
    if isinstance(sent, ReplayedCommand):
        return row | sent._asdict()
    details = {"fingerprint": sent.fingerprint, "first_failed_at": sent.first_failed_at}
    # One command may have caused several messages, so its id is no key for them.
    return row | sent.place._asdict() | details | {"command_id": uuid4()}


def read_first_failures(
    transaction: Transaction, places: Collection[OutboxPlace]
) -> dict[OutboxPlace, str]:
    """Return when each of these messages first became a dead letter, if a replay has sent it."""
    query = select(*_place_columns, _replayed_command_columns.first_failed_at)
    rows = transaction.read(query.where(_is_at_any(places)), {})
    return {OutboxPlace(row.outbox_id, row.publication_id): row.first_failed_at for row in rows}


def record_message_failure(transaction: Transaction, place: OutboxPlace, cause: str) -> None:
    """Tell its replay that a message is a dead letter again, in the transaction that makes one."""
    update = operation_commands.update().where(_is_at_any([place])).values(failure=cause)
    with translate_driver_errors():
        transaction.execute(update, {})


def _is_at_any(places: Collection[OutboxPlace]) -> ColumnElement[bool]:
    outbox_ids = [place.outbox_id for place in places if place.outbox_id]
    publication_ids = [place.publication_id for place in places if place.publication_id]
    return or_(
        _replayed_command_columns.outbox_id.in_(outbox_ids),
        _replayed_command_columns.publication_id.in_(publication_ids),
    )


def read_awaited(database: Database, operation_id: int) -> Awaited:
    """Count the commands and messages of a replay that have no recorded result yet."""
    is_own = _replayed_command_columns.operation_id == operation_id
    counts = select(func.count().filter(~_is_message), func.count().filter(_is_message))
    ((command_count, message_count),) = database.read(counts.where(is_own))
    publication_id = _replayed_command_columns.publication_id
    query = select(publication_id).where(is_own, publication_id.is_not(None))
    rows = database.read(query.limit(MAX_EXAMINED_PUBLICATIONS))
    return Awaited(command_count, message_count, [row.publication_id for row in rows])


def tally_finished_replayed_commands(
    database: Database, component_name: str, operation_id: int
) -> list[Any]:
    """Add the replayed commands and messages that have ended to an operation's counts.

    Each is counted once, even if several processes call this at the same time.

    Returns:
        A row for each that was counted, with `command_id`, `status` and `failure` (the cause).
    """
    counted: list[Any] = []
    parameters = {"operation": operation_id, "component": component_name}
    lock_operation = (
        select(operations.c.id).where(operations.c.id == operation_id).with_for_update()
    )
    # Read first: usually no command has ended, and a write would block other processes.
    while database.read(_SELECT_FINISHED_REPLAYED_COMMANDS.limit(1), parameters):
        with translate_driver_errors(), database.engine.begin() as connection:
            connection.execute(lock_operation)
            ended = connection.execute(_SELECT_FINISHED_REPLAYED_COMMANDS, parameters).all()
            delete_ended = operation_commands.delete().where(
                _replayed_command_columns.operation_id == operation_id,
                _replayed_command_columns.command_id.in_([row.command_id for row in ended]),
            )
            connection.execute(delete_ended)
            counts = Counter(row.status for row in ended)
            add_counts = _build_operation_update(
                operation_id,
                applied=operations.c.applied + counts[APPLIED],
                rejected=operations.c.rejected + counts[REJECTED],
                failed_again=operations.c.failed_again + counts[FAILED],
                published=operations.c.published + counts[_PUBLISHED],
            )
            connection.execute(add_counts)
        counted += ended
    return counted


def replayed_task_types(database: Database, component_name: str, operation_id: int) -> set[str]:
    """Return the types of the tasks among the commands of a replay that have not ended."""
    replayed_ids = select(_replayed_command_columns.command_id).where(
        _replayed_command_columns.operation_id == operation_id
    )
    return task_types_among(database, component_name, replayed_ids)


def update_replay_counts(database: Database, component: str) -> None:
    """Update the counts of all replays that no process is watching any more.

    A command can end after its replay has returned. Call this before you read the counts.

    Args:
        database: The component's database.
        component: The component's name.

    Raises:
        PersistenceError: The database failed.
    """
    is_abandoned = operations.c.seen_at < database.now() - OPERATION_ABANDONED_AFTER
    query = select(operations.c.id).where(
        operations.c.component == component,
        operations.c.id.in_(select(_replayed_command_columns.operation_id).distinct()),
        or_(operations.c.state != states.RUNNING, is_abandoned),
    )
    for (operation_id,) in database.read(query):
        tally_finished_replayed_commands(database, component, operation_id)


def _operation_from_row(row: Any, abandoned_before: datetime) -> Operation:
    """Build an `Operation` from a row, and mark an abandoned replay as `broken off`."""
    values = {field.name: getattr(row, field.name) for field in fields(Operation)}
    # A replay dies with its process, whereas the next relay continues a snapshot.
    if row.state == states.RUNNING and row.snapshot is None and row.seen_at < abandoned_before:
        values["state"] = states.BROKEN_OFF
        values["reason"] = states.REASON_ABANDONED
        values["cancelled"] = row.asked - row.sent - row.skipped
    return Operation(**values)


def _build_operation_update(operation_id: int, **values: Any) -> Update:
    return operations.update().where(operations.c.id == operation_id).values(values)


def _missing_operation_error(operation_id: int) -> PersistenceError:
    return PersistenceError(f"The row of operation {operation_id} is gone.")
