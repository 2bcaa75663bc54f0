"""A command as operators see it, with its labels and notes.

`report_items.py` builds it, the command line and the console lay it out, and `command_json.py`
derives the JSON output from it.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from enum import StrEnum
from typing import Any, NamedTuple
from urllib.parse import urlencode
from uuid import UUID

from domain.ids import AggregateId
from domain.messages import CommandAccepted
from persistence.aggregates.reference import AGGREGATE_ID_HEADER, AGGREGATE_TYPE_HEADER
from persistence.config.masking import mask_secrets
from persistence.inbox.encoding import Subject
from persistence.inbox.results import APPLIED
from persistence.waiting.reports.reader import WaitingCommandView
from persistence.waiting.reports.states import WaitState
from worker.operations.events import summarise_event_body
from worker.runtime.units import format_utc_time


class EntryKind(StrEnum):
    """The kind of an entry in a timeline."""

    COMMAND = "command"
    TASK = "task"
    FOREIGN_EVENT = "foreign event"
    SCHEDULE_RUN = "schedule run"


class Note(NamedTuple):
    """One fact about a command. Its text may come from a sender.

    Attributes:
        label: Stands before the text, such as `follow-up of`. It may be empty.
        text: The fact.
        page: The path of the console's page that tells more.
        time: The time that the text gives, if it is one.
        is_error: Whether the text is an error, or as urgent.
        needs_bodies: Whether `page` opens only for a user with the role `bodies`.
    """

    label: str
    text: str
    page: str = ""
    time: datetime | None = None
    is_error: bool = False
    needs_bodies: bool = False


class CommandOrigin(NamedTuple):
    """The source of a command that the component has created. The fields are keys of the JSON.

    Attributes:
        cause_id: For a follow-up, the command that has caused it.
        schedule: For a run of a schedule, the name of that schedule.
        planned_at: The time for which that run was planned.
        exchange: For a foreign event, where it was published.
        routing_key: Its routing key there.
    """

    cause_id: UUID | None = None
    schedule: str | None = None
    planned_at: datetime | None = None
    exchange: str | None = None
    routing_key: str | None = None


@dataclass(frozen=True)
class HistoryEvent:
    """An event that a command has saved. The field names are keys of the JSON output.

    Attributes:
        type: The message type.
        event_id: The id of the event.
        aggregate_type: The type of its aggregate.
        aggregate_id: The id of that aggregate. Even an integer id is a string.
        version: The version of the aggregate after the event. An application service has none.
        body: The fields of the event.
        is_waiting: Whether it is still in the outbox.
    """

    type: str
    event_id: str
    aggregate_type: str
    aggregate_id: str
    version: int | None
    body: dict[str, Any] | None
    is_waiting: bool

    @property
    def subject(self) -> Subject:
        return Subject(self.aggregate_type, self.aggregate_id)

    def summarise(self) -> list[tuple[str, str]]:
        """Return the name and the text of each field that is specific to this event."""
        headers = {
            AGGREGATE_TYPE_HEADER: self.aggregate_type,
            AGGREGATE_ID_HEADER: self.aggregate_id,
        }
        return summarise_event_body(self.body, headers)


@dataclass(frozen=True, kw_only=True)
class CommandView:
    """A command or a task, whether it waits, runs or has ended.

    Attributes:
        id: The `command_id`, or the searched text if no command has it.
        state: `applied`, `rejected` or `failed`; its `WaitState`; or that of a handler or a search.
        summary: What became of it, or what it waits for. It never quotes a message.
        type: Its type. None if its row lacks that.
        reported_type: The type that its outcome names, such as that of a rejection.
        kind: What it is.
        at: When it ended, or began to wait. None unless it is recorded.
        attempt: The number of the attempt that ended it, or that it waits for.
        aggregate_type: The kind of its own aggregate, or of the one that a task names.
        aggregate_id: The id of that aggregate.
        recorded_subject: Its subject in the inbox. A task may inherit that from its cause.
        origin: Where it comes from, unless that is a sender.
        headers: Its headers that `CORRELATION_HEADERS` names, such as `user-id`.
        failed_at: The times of its first and its latest failed attempts.
        error: The error of its last failed attempt.
        other_error: The error from before a replay or a deferral, or that of its dead letter.
        wait: Its row without the message, while it waits.
        next_attempt: The number of that attempt as `MAX_ATTEMPTS` counts it, as in `4 of 5`.
        is_internal: Whether it waits, and is an `InternalCommand`.
        outcome: Its outcome, as `describe_message` returns it.
        reason: The code and the reason of a rejection.
        events: In a timeline, the events that it has saved.
        dead_letter: In a timeline, the id of its dead letter, if that is still stored.
        depth: How many of its causes stand above it in a timeline.
    """

    id: UUID | str
    state: str = "unknown"
    summary: str = ""
    type: str | None = None
    reported_type: str | None = None
    kind: EntryKind = EntryKind.COMMAND
    at: datetime | None = None
    attempt: int | None = None
    aggregate_type: str | None = None
    aggregate_id: AggregateId | None = None
    recorded_subject: Subject | None = None
    origin: CommandOrigin = field(default_factory=CommandOrigin)
    headers: Mapping[str, str | int] = field(default_factory=dict)
    failed_at: Sequence[datetime] = ()
    error: str | None = None
    other_error: str | None = None
    wait: WaitingCommandView | None = None
    next_attempt: str | None = None
    is_internal: bool = False
    outcome: dict[str, Any] | None = None
    reason: str | None = None
    events: Sequence[HistoryEvent] = ()
    dead_letter: int | None = None
    depth: int = 0

    @property
    def name(self) -> str:
        return self.type or self.reported_type or "(a command)"

    @property
    def subject(self) -> Subject | None:
        return self.recorded_subject or subject_of(self.aggregate_type, self.aggregate_id)

    @property
    def is_running(self) -> bool:
        return self.state == WaitState.RUNNING

    @property
    def is_abandoned(self) -> bool:
        """Whether it is a task that counts as running, although its process is gone."""
        return self.wait is not None and self.wait.is_abandoned

    @property
    def due_at(self) -> datetime | None:
        """The time of its next attempt, if it has one."""
        return self.wait.due_at if self.wait and not self.is_running else None

    @property
    def due_label(self) -> datetime | str:
        """Its due time, or else the state that keeps it from being taken at any time."""
        return self.due_at if self.due_at and self.state != WaitState.PAUSED else self.state

    @property
    def last_error(self) -> str | None:
        error = self.error or self.other_error
        return error and mask_secrets(str(error))  # An edited export may have any value.

    def notes(self, within: Subject | None = None) -> Iterator[Note]:
        """Yield the details for a timeline, which may be that of the aggregate `within`."""
        if self.subject and self.subject != within:
            yield _aggregate_note("for", *self.subject)
        if self.outcome and AGGREGATE_ID_HEADER in self.outcome["headers"] and not self.events:
            yield Note("outcome", describe_outcome(self.outcome))
        yield from self._common_notes()
        for sentence in filter(None, [self._describe_attempts(), self.reason]):
            yield Note("", sentence)
        if self.last_error:
            yield self._error_note(self.last_error)

    def facts(self) -> Iterator[Note]:
        """Yield all that is known of it, for a view of this command alone."""
        if self.type or self.reported_type:
            yield Note(
                "type",
                f"{self.name} (internal)" if self.is_internal else self.name,
                self._page_of_type,
            )
        aggregate_type, aggregate_id = self.subject or (None, self.aggregate_id)
        if aggregate_id is not None:
            yield _aggregate_note("aggregate", aggregate_type, aggregate_id)
        if self.at:
            yield _time_note("waiting since" if self.wait else "ended", self.at)
            label = "next attempt" if self.wait and not self.is_running else "attempt"
            yield Note(label, self.next_attempt or str(self.attempt))
        if self.wait and self.wait.blocked_by:
            yield _command_note("blocked by", self.wait.blocked_by)
        yield from self._common_notes()
        if self.last_error:
            yield self._error_note(self.last_error)
        if self.wait and self.wait.is_task:
            yield Note("task", _describe_task(self.wait), is_error=self.wait.may_have_run)
        elif self.kind is EntryKind.TASK and self.state == APPLIED:
            yield Note("outcome", "The task succeeded.")
        elif self.outcome:
            yield Note("outcome", describe_outcome(self.outcome))
        if self.outcome and self.outcome["correlation_id"]:
            yield _correlation_note(self.outcome["correlation_id"], self.id)

    def _error_note(self, error: str) -> Note:
        if self.state == APPLIED:
            return Note("earlier error", error)
        return Note("last error", error, is_error=True)

    def origin_notes(self) -> Iterator[Note]:
        """Yield where it comes from. A timeline shows a cause by nesting, if it has that."""
        cause_id, schedule, planned_at, exchange, routing_key = self.origin
        if exchange is not None:
            key = f"routing key {routing_key}" if routing_key else "no routing key"
            yield Note("from", f"exchange {exchange or '(default)'}, {key}")
        if schedule:
            yield Note("run of the schedule", schedule, "/waiting#schedules")
        if planned_at:
            yield _time_note("planned at", planned_at)
        if cause_id and not self.depth:
            yield _command_note("follow-up of", cause_id)

    def _common_notes(self) -> Iterator[Note]:
        yield from self.origin_notes()
        if self.headers:
            pairs = (f"{name} {value}" for name, value in self.headers.items())
            yield Note("headers", ", ".join(pairs))
        if self.wait and self.wait.due_at:
            has_lease = self.wait.wait_state is WaitState.RUNNING
            yield _time_note("lease ends at" if has_lease else "due at", self.wait.due_at)

    @property
    def _page_of_type(self) -> str:
        """The page that lists the waiting commands of its type, if it is one of them."""
        planned = "&planned=1" if self.state == WaitState.PLANNED else ""
        return f"/waiting?{urlencode({'type': self.name})}{planned}" if self.wait else ""

    def _describe_attempts(self) -> str:
        """Return a phrase with its attempts; an empty one if none has failed."""
        is_repeated = (self.attempt or 1) > 1
        if not (is_repeated and (self.last_error or self.kind is EntryKind.TASK)):
            return ""
        count = f"attempt {self.next_attempt}" if self.wait else f"{self.attempt} attempts"
        # The first and the latest times are kept, and a replay begins them again.
        times = [format_utc_time(time) for time in self.failed_at]
        if len(times) > 1:
            return f"{count}; failures from {times[0]} to {times[-1]}"
        return f"{count}; failed at {times[0]}" if times else count


def _describe_task(task: WaitingCommandView) -> str:
    if not task.may_have_run:
        return "not started"
    is_running = task.wait_state is WaitState.RUNNING and not task.is_abandoned
    attempt = "running" if is_running else "attempted before"
    return f"{attempt}, so its work may have been done. Cancelling does not stop or undo that."


def describe_outcome(message: Mapping[str, Any]) -> str:
    """Return the type of an event or an outcome, with the version that it has left."""
    headers = message["headers"]
    if AGGREGATE_ID_HEADER in headers:
        aggregate = f"{headers[AGGREGATE_TYPE_HEADER]} {headers[AGGREGATE_ID_HEADER]}"
        if "aggregate-version" not in headers:
            return f"{message['type']} of {aggregate}"
        return f"{message['type']}, version {headers['aggregate-version']} of {aggregate}"
    if message["type"] != CommandAccepted.__name__:
        return str(message["type"])
    version = f"; the version is {headers['new-version']}" if "new-version" in headers else ""
    return f"{message['type']}, nothing was changed that subscribers hear of{version}"


def subject_of(aggregate_type: str | None, aggregate_id: AggregateId | None) -> Subject | None:
    if aggregate_type is None or aggregate_id is None:
        return None
    return Subject(aggregate_type, str(aggregate_id))


def aggregate_page_url(aggregate_type: str | None, aggregate_id: AggregateId) -> str:
    """Return the address of an aggregate's page. Without a type, that page looks for one."""
    query = {"type": aggregate_type} if aggregate_type else {}
    query["id"] = str(aggregate_id)
    return f"/aggregate?{urlencode(query)}"


def _aggregate_note(label: str, aggregate_type: str | None, aggregate_id: AggregateId) -> Note:
    text = f"{aggregate_type or ''} {aggregate_id}".lstrip()
    return Note(label, text, aggregate_page_url(aggregate_type, aggregate_id), needs_bodies=True)


def _command_note(label: str, command_id: UUID | str) -> Note:
    return Note(label, str(command_id), f"/command?{urlencode({'id': command_id})}")


def _correlation_note(correlation_id: str, command_id: UUID | str) -> Note:
    query = urlencode({"id": correlation_id, "near": command_id})
    return Note("correlation id", correlation_id, f"/command?{query}", needs_bodies=True)


def _time_note(label: str, time: datetime) -> Note:
    return Note(label, f"{format_utc_time(time)} UTC", time=time)
