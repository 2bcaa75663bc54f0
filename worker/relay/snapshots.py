"""Sends snapshots: the present state of aggregates, for subscribers that have missed events."""

from time import monotonic
from typing import Any, NamedTuple
from uuid import UUID, uuid5

from domain.messages import CommandID, Event, EventID, Snapshot, SnapshotSent
from persistence.aggregates.load_errors import LoadFailure
from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError, Refused
from persistence.messages.outbox import OutgoingMessage
from persistence.operations.replays import DONE, STOPPED, Operations, Progress, Request
from persistence.relay import OutboxRow, RelaySession
from schemas.codec import EncodedEvent, compact
from schemas.message import EventSchema
from worker.amqp.wire import VERSION_HEADER, printable
from worker.component import Component
from worker.relay.publishing import LONGEST_PAUSE, OutboxPublisher, Sent
from worker.runtime.logs import Reasons, log
from worker.runtime.metrics import Metrics

PART = 200  # aggregates that are read and sent at a time, while events wait
REST = 3  # times as long as a part has taken: commands and events need the processor, too
LOOK = 1.0  # seconds between two searches for snapshots
DEADLINE = 3.0  # seconds for the database, as events wait meanwhile
SKIPPED_PAGE_PAUSE_SECONDS = 0.05  # after a part of which nothing could be sent
_OF_REMOVED = EventSchema()

Place = tuple[str, UUID, int]  # kind, id and version of an aggregate


class _Page(NamedTuple):
    """The messages for some aggregates of one kind, and the ids of those that have none."""

    rows: list[OutboxRow]
    skipped: list[UUID]


class Snapshots(OutboxPublisher):
    """Sends a part of one snapshot, then one of the next, and rests after each part.

    How far a snapshot has come is stored when the broker has confirmed a part. So at most one part
    is sent again after a restart. The database is asked on a connection of its own, so its errors,
    such as a locked table of an aggregate, delay only snapshots.
    """

    kind = "snapshot"

    def __init__(self, component: Component, metrics: Metrics) -> None:
        super().__init__(component, metrics)
        self._database = Database(self._settings.database_url, DEADLINE, connections=1)
        self._operations = Operations(self._database, self._settings.component_name)
        self._aggregates = {aggregate.name: aggregate for aggregate in component.aggregates}
        self._id = 0  # of the operation whose messages are on their way
        self._queue = ""
        self._confirmed: dict[str, Any] = {}  # what is stored when the broker has confirmed them
        self._waits = Reasons()

    def news(self) -> None:
        """Events and replies do not hurry a snapshot."""

    def _next(self, session: RelaySession) -> list[OutboxRow]:
        self._id, self._look_at = 0, monotonic() + LOOK
        try:
            if running := self._operations.next_snapshot():
                self._id, request, progress = running
                self._queue = request.queue
                return self._part(request, progress)
        except Exception as error:  # such as a kind of aggregate that this release lacks
            may_pass = isinstance(error, PersistenceError) and not isinstance(error, Refused)
            if may_pass or not self._id:  # or no operation is known that could be stopped
                self._wait(error)
            else:
                self._stop(f"{type(error).__name__}: {error}")
        return []

    def leave(self, session: RelaySession) -> None:
        try:
            super().leave(session)
        finally:
            self._database.dispose()

    def _part(self, request: Request, progress: Progress) -> list[OutboxRow]:
        """Return the next messages, of one kind of aggregate, or the last one."""
        page = _Page([], [])
        while progress.left and not (page.rows or page.skipped):
            read_page = self._page_of_removed if progress.are_removed else self._page_of_stored
            page = read_page(request, progress)
            sent_ids = [row.aggregate_id for row in page.rows if row.aggregate_id]
            progress = progress.after_page(sent_ids, page.skipped)
        sent = sum(progress.counts.values())
        skipped = sum(progress.skipped.values())
        counts = {"asked": sent + skipped, "sent": sent, "skipped": skipped}
        self._confirmed = {"snapshot": progress._asdict(), **counts}
        if page.rows:
            return page.rows
        if page.skipped:  # There is nothing for the broker to confirm.
            self._look_at = monotonic() + SKIPPED_PAGE_PAUSE_SECONDS
            self._note(**self._confirmed)
            return []
        self._confirmed["state"] = DONE
        end = SnapshotSent(
            aggregates=progress.counts,
            skipped=progress.skipped,
            skipped_ids={kind: tuple(ids) for kind, ids in progress.skipped_ids.items()},
            **_ids(progress, "the end"),
        )
        return [_row(request, end, self._component.codec.encode(end))]

    def _page_of_removed(self, request: Request, progress: Progress) -> _Page:
        kind = progress.left[0]
        rows = []
        removed = self._operations.removed_after(kind, progress.last, min(PART, self._size))
        for aggregate_id, version in removed:
            place = kind, aggregate_id, version
            event = Snapshot(**_ids(progress, place))
            encoded = f"{kind}.Snapshot", 1, compact(_OF_REMOVED.write(event))
            rows.append(_row(request, event, encoded, place))
        return _Page(rows, [])

    def _page_of_stored(self, request: Request, progress: Progress) -> _Page:
        """Read the next aggregates, and skip those that cannot be loaded or encoded."""
        aggregate = self._aggregates[progress.left[0]]
        message = aggregate.state
        assert message  # or the snapshot had not begun
        views = aggregate.views(self._component.database)
        states, failures = views.states(progress.last, min(PART, self._size))
        rows = []
        for aggregate_id, state in sorted(states.items()):
            place = aggregate.name, aggregate_id, state["version"]
            values = {name: state[name] for name in aggregate.view.__dataclass_fields__}
            try:
                event = message(**_ids(progress, place), **values)
                rows.append(_row(request, event, self._component.codec.encode(event), place))
            except Exception as error:  # A project's own field can raise anything.
                table = aggregate.mapping.table.name
                failures[aggregate_id] = LoadFailure(table, aggregate_id, None, error)
        for failure in failures.values():
            log.warning(
                "a snapshot skips an aggregate that cannot be loaded",
                operation=self._id,
                table=failure.table,
                aggregate_id=failure.aggregate_id,
                field=failure.field,
                error=type(failure.error).__name__,  # Its message may quote stored data.
            )
        return _Page(rows, sorted(failures))

    def _done(self, session: RelaySession, sent: Sent) -> int:
        self._look_at = monotonic() + REST * (monotonic() - self._sent_at)
        sendings = [sending for _, sending in sent]
        if returned := sum(sending.returned for sending in sendings):
            self._stop(f"There is no queue {self._queue}.")
        elif any(sending.nacked for sending in sendings):
            self._stop(f"The queue {self._queue} is full.")
        elif sendings and all(sending.confirmed for sending in sendings):
            self._note(**self._confirmed)
        self._count(sum(sending.confirmed for sending in sendings), returned, self._queue)
        return 0

    def _set_aside(self, row: OutboxRow, reason: str) -> None:
        self._stop(reason)

    def _stop(self, reason: str) -> None:
        log.warning("a snapshot was stopped; `dead operations` has the reason", operation=self._id)
        self._note(state=STOPPED, reason=printable(reason))

    def _note(self, **values: Any) -> None:
        """Store what has become of the part. If that fails, it is sent again."""
        try:
            self._operations.note(self._id, **values)
            self._waits.clear()
        except PersistenceError as error:
            self._wait(error)

    def _wait(self, error: Exception) -> None:
        self._look_at = monotonic() + LONGEST_PAUSE
        if self._waits.is_new(str(error)):
            log.warning("snapshots wait for the database", error=str(error))


def _ids(progress: Progress, of: Place | str) -> dict[str, Any]:
    """Return the ids of an event, which are the same when it is sent again."""
    command_id = UUID(progress.command_id)
    return {"command_id": CommandID(command_id), "event_id": EventID(uuid5(command_id, str(of)))}


def _row(
    request: Request, event: Event, encoded: EncodedEvent, place: Place | None = None
) -> OutboxRow:
    type_, schema_version, body = encoded
    headers = {**request.headers, VERSION_HEADER: schema_version}
    if place:
        kind, aggregate_id, version = place
        headers |= {"aggregate-type": kind, "aggregate-id": str(aggregate_id)}
        headers["aggregate-version"] = version
        if type(event) is Snapshot:
            headers["aggregate-removed"] = True
    message = OutgoingMessage(
        type=type_,
        body=body,
        message_id=str(event.event_id),
        correlation_id=request.correlation_id,
        timestamp=int(event.timestamp.timestamp()),
        headers=headers,
    )
    return OutboxRow(0, request.queue, place and place[1], message)
