"""Reads the running snapshots page by page, and stores how far each has been published."""

from collections.abc import Mapping
from functools import lru_cache
from time import monotonic
from typing import Any, NamedTuple
from uuid import UUID, uuid5

from domain.ids import AggregateId
from domain.messages import CommandID, Event, EventID, Snapshot, SnapshotBegun, SnapshotSent
from persistence.aggregates.load_errors import AggregateLoadFailure, as_load_error
from persistence.aggregates.snapshot_pages import SnapshotPageReader
from persistence.engine.errors import PersistenceError, StatementRefused
from persistence.operations.replays import OperationStore, SnapshotRequest
from persistence.operations.snapshot_progress import SnapshotProgress
from persistence.operations.states import DONE, STOPPED
from persistence.outbox.store import UnsentReplies
from persistence.relay_session import RelaySession
from persistence.stored_messages import OutgoingMessage
from schemas import EventSchema
from schemas.codec import EncodedEvent, MessageCodec
from schemas.json_body import to_compact_json
from worker.amqp.wire import SCHEMA_VERSION_HEADER, AmqpMessage, to_storable_text
from worker.component import Component
from worker.definition.aggregate import Aggregate
from worker.relay.publisher import PublishCounts, SentMessages, encode_outgoing
from worker.runtime.logs.logger import log
from worker.runtime.outage import LoggedErrors

_REMOVED_AGGREGATE_EVENT_SCHEMA = EventSchema()

MAX_KEPT_READERS = 16
AGGREGATES_PER_SNAPSHOT_PAGE = 200  # Events wait while a page is read and published.
# The pause after a page, in multiples of its time: commands need the CPU, too.
SNAPSHOT_PAUSE_TO_WORK_RATIO = 3
SNAPSHOT_REQUEST_POLL_SECONDS = 1.0
SNAPSHOT_RETRY_DELAY_SECONDS = 5.0
SNAPSHOT_QUERY_TIMEOUT_SECONDS = 3.0
SNAPSHOT_DB_LOCK_TIMEOUT_SECONDS = 0.02  # Events wait meanwhile.
PAUSE_AFTER_SKIPPED_PAGE_SECONDS = 0.05  # after a page of which nothing could be sent


class SnapshotMessage(NamedTuple):
    """One message of a snapshot, with the name of the subscriber's queue that receives it."""

    reply_to: str
    message: OutgoingMessage

    @property
    def id(self) -> str:
        return self.message.message_id

    @property
    def headers(self) -> dict[str, Any]:
        return self.message.headers


class SnapshotMessageBuilder:
    """Builds the messages of one snapshot. A message that is built again has the same id."""

    def __init__(self, codec: MessageCodec, request: SnapshotRequest, command_id: UUID) -> None:
        self._codec = codec
        self._request = request
        self._command_id = command_id

    def of_stored(
        self, aggregate: Aggregate, aggregate_id: AggregateId, state: Mapping[str, Any]
    ) -> SnapshotMessage:
        """Build the snapshot message with an aggregate's state. Project code may raise anything."""
        assert aggregate.snapshot_class  # Otherwise the snapshot would not have begun.
        version = state["version"]
        values = {name: state[name] for name in aggregate.view.__dataclass_fields__}
        event = aggregate.snapshot_class(
            **self._command_and_event_ids((aggregate.name, aggregate_id, version)), **values
        )
        headers = _aggregate_headers(aggregate.name, aggregate_id, version)
        return self._build_message(event, self._codec.encode(event), headers)

    def of_removed(self, kind: str, aggregate_id: AggregateId, version: int) -> SnapshotMessage:
        """Build the snapshot message that reports a removed aggregate and its last version."""
        event = Snapshot(**self._command_and_event_ids((kind, aggregate_id, version)))
        encoded = (
            f"{kind}.Snapshot",
            1,
            to_compact_json(_REMOVED_AGGREGATE_EVENT_SCHEMA.write(event)),
        )
        headers = _aggregate_headers(kind, aggregate_id, version) | {"aggregate-removed": True}
        return self._build_message(event, encoded, headers)

    def last(self, progress: SnapshotProgress) -> SnapshotMessage:
        """Build the message that ends the snapshot."""
        event = SnapshotSent(
            aggregates=progress.counts,
            skipped=progress.skipped,
            skipped_ids={kind: tuple(ids) for kind, ids in progress.skipped_ids.items()},
            **self._command_and_event_ids("the end"),
        )
        return self._build_message(event, self._codec.encode(event), {})

    def _command_and_event_ids(self, subject: tuple[str, AggregateId, int] | str) -> dict[str, Any]:
        event_id = uuid5(self._command_id, str(subject))
        return {"command_id": CommandID(self._command_id), "event_id": EventID(event_id)}

    def _build_message(
        self, event: Event, encoded: EncodedEvent, headers: dict[str, Any]
    ) -> SnapshotMessage:
        type_, schema_version, body = encoded
        message = OutgoingMessage(
            type=type_,
            body=body,
            message_id=str(event.event_id),
            correlation_id=self._request.correlation_id,
            timestamp=int(event.timestamp.timestamp()),
            headers={**self._request.headers, SCHEMA_VERSION_HEADER: schema_version, **headers},
        )
        return SnapshotMessage(self._request.queue, message)


def _aggregate_headers(kind: str, aggregate_id: AggregateId, version: int) -> dict[str, Any]:
    return {"aggregate-type": kind, "aggregate-id": str(aggregate_id), "aggregate-version": version}


class _SnapshotPage(NamedTuple):
    """One page of a snapshot: a message for each aggregate, and the ids of skipped aggregates."""

    messages: dict[AggregateId, SnapshotMessage]
    skipped: list[AggregateId]


class SnapshotSource:
    """Reads the messages of running snapshots for the relay to publish, one page at a time.

    The progress is stored when the broker has confirmed a page, so a restart repeats one page at
    most. The source has a database connection of its own, whose errors do not end the relay's term.
    """

    def __init__(self, component: Component) -> None:
        settings = component.settings
        self._component = component
        self._database = settings.open_database(
            deadline=SNAPSHOT_QUERY_TIMEOUT_SECONDS,
            connections=1,
            lock_timeout=SNAPSHOT_DB_LOCK_TIMEOUT_SECONDS,
        )
        self._operations = OperationStore(self._database, settings.component_name)
        self._unsent_outcomes = UnsentReplies(
            self._database, settings.component_name, SnapshotBegun.__name__
        )
        # A snapshot that has begun before an aggregate became private stops at that aggregate.
        self._aggregates = {entry.name: entry for entry in component.aggregates if entry.publish}
        self._logged_errors = LoggedErrors()
        # A reader may examine its table once, so each snapshot keeps its own.
        self._reader_of = lru_cache(MAX_KEPT_READERS)(self._make_reader)
        self._postponed_until: dict[int, float] = {}  # by the id of the operation
        self.next_read_at = 0.0
        # The snapshot of the last page, and the columns to store after the page is confirmed.
        self._operation_id = 0
        self._queue = ""
        self._columns_after_page: dict[str, Any] = {}

    def wake_up(self) -> None:
        """Do nothing: snapshots are polled, and their messages are not in the outbox."""

    def request_read(self) -> None:
        self.next_read_at = 0.0

    def read(self, session: RelaySession, limit: int) -> list[SnapshotMessage]:
        self.next_read_at = monotonic() + SNAPSHOT_REQUEST_POLL_SECONDS
        try:
            running = self._operations.next_snapshot(excluded_ids=self._postponed_snapshot_ids())
        except Exception as error:  # A malformed row can raise anything.
            self._delay_next_read_after_error(error)
            return []
        if running is None:
            return []
        self._operation_id, request, progress = running
        self._queue = request.queue
        try:
            if self._would_overtake_outcome(request, progress):
                self._let_other_snapshots_go_first()
                return []
            return self._build_next_messages(
                request, progress, min(limit, AGGREGATES_PER_SNAPSHOT_PAGE)
            )
        except Exception as error:  # This release may lack a kind of aggregate, for example.
            if isinstance(error, PersistenceError) and not isinstance(error, StatementRefused):
                self._postpone_snapshot(SNAPSHOT_RETRY_DELAY_SECONDS)
                self._log_database_error_once(error)
            else:
                self._mark_snapshot_stopped(f"{type(error).__name__}: {error}")
            return []

    def encode(self, item: SnapshotMessage) -> AmqpMessage:
        return encode_outgoing(self._component.settings, item.message, item.reply_to)

    def settle(
        self,
        session: RelaySession,
        sent: SentMessages[SnapshotMessage],
        seconds: float,
    ) -> PublishCounts:
        self.next_read_at = monotonic() + SNAPSHOT_PAUSE_TO_WORK_RATIO * seconds
        confirmed = sum(status.confirmed for _, status in sent)
        returned = sum(status.returned for _, status in sent)
        if returned:
            self._mark_snapshot_stopped(f"There is no queue {self._queue}.")
        elif any(status.nacked for _, status in sent):
            self._mark_snapshot_stopped(f"The queue {self._queue} is full.")
        elif sent and confirmed == len(sent):
            self._update_snapshot_row(self._columns_after_page)
        return PublishCounts(confirmed, undelivered=returned, refused=0, target=self._queue)

    def give_up(self, item: SnapshotMessage, reason: str) -> None:
        self._mark_snapshot_stopped(reason)

    def close(self) -> None:
        self._database.dispose()

    def _would_overtake_outcome(self, request: SnapshotRequest, progress: SnapshotProgress) -> bool:
        """Tell whether the first page must wait for `SnapshotBegun`, which is sent as a reply."""
        if any(progress.counts.values()):
            return False
        return self._unsent_outcomes.include(request.queue, request.correlation_id)

    def _let_other_snapshots_go_first(self) -> None:
        self._postpone_snapshot(SNAPSHOT_REQUEST_POLL_SECONDS)
        self.request_read()
        # Snapshots take turns by the time at which their row was last updated.
        self._update_snapshot_row({})

    def _build_next_messages(
        self, request: SnapshotRequest, progress: SnapshotProgress, limit: int
    ) -> list[SnapshotMessage]:
        """Return the messages of the next page, or the last message of the snapshot."""
        builder = SnapshotMessageBuilder(self._component.codec, request, progress.command_id)
        page = _SnapshotPage({}, [])
        while progress.remaining_kinds and not (page.messages or page.skipped):
            page = self._read_page(builder, progress, limit)
            progress = progress.after_page(list(page.messages), page.skipped)
        self._columns_after_page = _progress_columns(progress)
        if page.messages:
            return list(page.messages.values())
        if page.skipped:  # There is nothing for the broker to confirm.
            self.next_read_at = monotonic() + PAUSE_AFTER_SKIPPED_PAGE_SECONDS
            self._update_snapshot_row(self._columns_after_page)
            return []
        self._columns_after_page["state"] = DONE
        return [builder.last(progress)]

    def _make_reader(self, _operation_id: int, kind: str) -> SnapshotPageReader:
        aggregate = self._aggregates[kind]
        name = self._component.settings.component_name
        return SnapshotPageReader(self._database, name, kind, aggregate.mapping, aggregate.view)

    def _read_page(
        self, builder: SnapshotMessageBuilder, progress: SnapshotProgress, limit: int
    ) -> _SnapshotPage:
        """Build a snapshot's next page, skipping aggregates that fail to load or encode."""
        kind = progress.remaining_kinds[0]
        aggregate = self._aggregates[kind]
        reader = self._reader_of(self._operation_id, kind)
        states, removed_versions, failures = reader.read(progress.last_id, limit)
        messages = {}
        for aggregate_id, version in removed_versions.items():
            messages[aggregate_id] = builder.of_removed(kind, aggregate_id, version)
        for aggregate_id, state in states.items():
            try:
                messages[aggregate_id] = builder.of_stored(aggregate, aggregate_id, state)
            except BaseException as error:  # A project's own field can raise anything.
                table = aggregate.mapping.table.name
                failures[aggregate_id] = AggregateLoadFailure(
                    table, aggregate_id, None, as_load_error(error)
                )
        for failure in failures.values():
            self._log_skipped_aggregate(failure)
        return _SnapshotPage(dict(sorted(messages.items())), sorted(failures))

    def _log_skipped_aggregate(self, failure: AggregateLoadFailure) -> None:
        log.warning(
            "a snapshot skips an aggregate that cannot be loaded",
            operation=self._operation_id,
            table=failure.table,
            aggregate_id=failure.aggregate_id,
            field=failure.field,
            error=type(failure.error).__name__,  # Its message may quote stored data.
        )

    def _mark_snapshot_stopped(self, reason: str) -> None:
        log_event = "a snapshot was stopped; `dead operations` has the reason"
        log.warning(log_event, operation=self._operation_id)
        self._update_snapshot_row({"state": STOPPED, "reason": to_storable_text(reason)})

    def _update_snapshot_row(self, columns: dict[str, Any]) -> None:
        """Update the row of the snapshot. If that fails, the page is published again."""
        try:
            self._operations.update(self._operation_id, **columns)
        except PersistenceError as error:
            self._delay_next_read_after_error(error)
        else:
            self._logged_errors.clear()

    def _postpone_snapshot(self, seconds: float) -> None:
        """Postpone the current snapshot, so that other snapshots go on."""
        self._postponed_until[self._operation_id] = monotonic() + seconds

    def _postponed_snapshot_ids(self) -> list[int]:
        now = monotonic()
        self._postponed_until = {id: at for id, at in self._postponed_until.items() if at > now}
        return list(self._postponed_until)

    def _delay_next_read_after_error(self, error: Exception) -> None:
        self.next_read_at = monotonic() + SNAPSHOT_RETRY_DELAY_SECONDS
        self._log_database_error_once(error)

    def _log_database_error_once(self, error: Exception) -> None:
        if self._logged_errors.add_if_new(str(error)):
            log.warning("snapshots wait for the database", error=str(error))


def _progress_columns(progress: SnapshotProgress) -> dict[str, Any]:
    sent = sum(progress.counts.values())
    skipped = sum(progress.skipped.values())
    return {
        "snapshot": progress.to_stored(),
        "asked": sent + skipped,
        "sent": sent,
        "skipped": skipped,
    }
