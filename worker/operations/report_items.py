"""Builds the commands and dead letters that lists, reports and timelines show."""

import json
from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from typing import TypedDict
from uuid import UUID

from domain.ids import AggregateId
from domain.messages import CommandAccepted, RunSchedule
from persistence.aggregates.reference import (
    AGGREGATE_ID_HEADER,
    AGGREGATE_TYPE_HEADER,
    AGGREGATE_VERSION_HEADER,
    AggregateReference,
)
from persistence.config.masking import mask_own_secrets
from persistence.dead_letters.store import DeadLetterView
from persistence.engine.database import Database
from persistence.inbox.encoding import Subject
from persistence.inbox.history import HistoryReader
from persistence.inbox.reader import HistoryRow
from persistence.inbox.results import FAILED, REJECTED
from persistence.stored_messages import OutgoingMessage, StoredCommand
from persistence.waiting.kinds import FromSchedule
from persistence.waiting.reports.reader import WaitingCommandView
from worker.amqp.wire import message_from_stored_command, select_correlation_headers
from worker.component import Component
from worker.operations import aggregate_lookup
from worker.operations.command_view import CommandOrigin, CommandView, EntryKind, HistoryEvent
from worker.operations.events import describe_message
from worker.operations.foreign_events import event_origin_fields
from worker.operations.letters import message_of_dead_letter
from worker.operations.mentions import only_aggregate_named_by_task
from worker.operations.waiting import explain_wait
from worker.processing.decoding import (
    aggregate_id_in_body,
    aggregate_of_message_type,
    inspect_message,
)

# The maximum length of each list in a report: dead letters, events, commands.
MAX_ITEMS_PER_REPORT_LIST = 50


class LetterSummary(TypedDict):
    """The fields that a list shows of a dead letter. They are keys of the JSON output.

    Attributes:
        id: The number of the dead letter.
        died_at: When the message became a dead letter.
        kind: The kind of failure, such as `invalid` or `failed`.
        reason: The description of the failure.
        type: The message type, if it could be read.
        cause_id: For a follow-up, the command that has caused it.
    """

    id: int
    died_at: datetime
    kind: str
    reason: str
    type: str | None
    cause_id: UUID | None


def summarize_dead_letter(letter: DeadLetterView) -> LetterSummary:
    return LetterSummary(
        id=letter.id,
        died_at=letter.died_at,
        kind=letter.kind,
        reason=letter.reason,
        type=letter.type,
        cause_id=message_of_dead_letter(letter).cause_id,
    )


def describe_waiting_command(component: Component, row: WaitingCommandView) -> CommandView:
    """Describe a waiting command, with its type, aggregate and origin.

    Only its JSON is read. So an operator can list and cancel a command whose `__post_init__`,
    schema or upcaster hangs or ends the process.
    """
    settings = component.settings
    message = message_from_stored_command(row.command)
    decoded = inspect_message(component, message).command
    aggregate = aggregate_of_message_type(component, message)
    aggregate_type = aggregate.name if aggregate else None
    aggregate_id = aggregate_id_in_body(component, message)  # None if a list has omitted the body
    if row.is_task and (named := only_aggregate_named_by_task(component, row.command)):
        aggregate_type, aggregate_id = named.type, named.id
    event_origin = event_origin_fields(message)
    origin = CommandOrigin(
        cause_id=message.cause_id,
        schedule=message.origin.name if isinstance(message.origin, FromSchedule) else None,
        planned_at=decoded.planned_at if isinstance(decoded, RunSchedule) else None,
        exchange=event_origin["exchange"],
        routing_key=event_origin["routing_key"],
    )
    attempt = message.retry_headers.attempt(row.attempt)
    number = attempt.counted_attempts
    # A task is limited by a period, and not by a number of attempts.
    of_maximum = f"{number} of {max(number, settings.max_attempts)}"
    return CommandView(
        id=row.id,
        state=row.wait_state,
        summary=explain_wait(row),
        type=message.type,
        kind=_kind_of(component, message.type, origin),
        at=row.since,
        attempt=row.attempt,
        aggregate_type=aggregate_type,
        aggregate_id=aggregate_id,
        origin=origin,
        headers=select_correlation_headers(message.headers, settings.correlation_headers),
        failed_at=_parse_times(attempt.history),
        error=row.error,
        other_error=message.retry_headers.earlier_error,
        wait=row._replace(command=StoredCommand(b"", {})),  # Each body may be a megabyte large.
        next_attempt=str(row.attempt) if row.is_task else of_maximum,
        is_internal=message.is_internal,
    )


def describe_recorded_command(component: Component, row: HistoryRow) -> CommandView:
    """Describe a command by its row in the inbox. Only a timeline adds its events and letter."""
    command = CommandView(id=row.id, state=row.state, at=row.at, attempt=row.attempt)
    if row.outcome is None:
        return command
    details = row.details
    report = {} if row.events else json.loads(row.outcome.body)  # such as `CommandRejected`
    reported_type = report.get("command_type")
    origin = CommandOrigin(
        details.cause_id,
        details.schedule,
        details.planned_at,
        details.exchange,
        details.routing_key,
    )
    correlation_headers = component.settings.correlation_headers
    command = replace(
        command,
        type=row.type,
        reported_type=reported_type,
        kind=_kind_of(component, row.type or reported_type, origin),
        aggregate_type=row.aggregate_type,
        aggregate_id=_typed_aggregate_id(component, row),
        recorded_subject=row.subject,
        origin=origin,
        headers=select_correlation_headers(row.outcome.headers, correlation_headers),
        failed_at=_parse_times(details.failed_at),
        error=details.error,
        outcome=describe_message(row.outcome),
    )
    if row.state == REJECTED:
        return replace(command, reason=mask_own_secrets(f"{report['code']}: {report['reason']}"))
    if row.state == FAILED:
        summary = f"became a dead letter of the kind {report['code']}"
        return replace(command, summary=summary, other_error=report["reason"])
    if command.kind is EntryKind.TASK:
        return replace(command, summary="succeeded")
    is_unchanged = row.outcome.type == CommandAccepted.__name__ and not row.events
    has_done_nothing = is_unchanged and not origin.schedule
    return replace(command, summary="had nothing to do") if has_done_nothing else command


def read_ended_commands(
    component: Component, database: Database, aggregates: Sequence[AggregateReference]
) -> list[CommandView]:
    """Return the latest ended commands and tasks of these aggregates, the newest first."""
    reader = HistoryReader(database, component.settings.component_name)
    rows = []
    for aggregate in aggregates:
        subject = Subject(aggregate.type, str(aggregate.id))
        rows += reader.ended_commands(subject, MAX_ITEMS_PER_REPORT_LIST)
    rows.sort(key=lambda row: row.at, reverse=True)
    latest = rows[:MAX_ITEMS_PER_REPORT_LIST]
    return [describe_recorded_command(component, row) for row in latest]


def describe_events(
    messages: Sequence[OutgoingMessage], unsent_ids: Collection[str]
) -> list[HistoryEvent]:
    """Describe each event once, although it may have a message for each published version."""
    events = {}
    for message in messages:
        events[message.message_id] = HistoryEvent(
            type=message.type,
            event_id=message.message_id,
            aggregate_type=message.headers[AGGREGATE_TYPE_HEADER],
            aggregate_id=message.headers[AGGREGATE_ID_HEADER],
            version=message.headers.get(AGGREGATE_VERSION_HEADER),
            body=json.loads(message.body),
            is_waiting=message.message_id in unsent_ids,
        )
    return list(events.values())


def _typed_aggregate_id(component: Component, row: HistoryRow) -> AggregateId | None:
    """Return an integer id as a number, as JSON has it. The inbox has every id as text."""
    if row.aggregate_id is None or not row.aggregate_type:
        return row.aggregate_id
    known = aggregate_lookup.possible_aggregates(component, row.aggregate_id, row.aggregate_type)
    return known[0].id if known and isinstance(known[0].id, int) else row.aggregate_id


def _kind_of(component: Component, message_type: str | None, origin: CommandOrigin) -> EntryKind:
    if _is_task_type(component, message_type):
        return EntryKind.TASK
    if origin.exchange is not None:
        return EntryKind.FOREIGN_EVENT
    return EntryKind.SCHEDULE_RUN if origin.schedule else EntryKind.COMMAND


def _is_task_type(component: Component, message_type: str | None) -> bool:
    """Tell whether a type is that of a task, even of one that this release has no longer."""
    if message_type in component.handler_by_task_type:
        return True
    has_task_prefix = aggregate_lookup.type_prefix(message_type or "") == "task"
    return has_task_prefix and not aggregate_lookup.possible_owners(component, message_type)


def _parse_times(texts: Sequence[str]) -> list[datetime]:
    try:
        return [datetime.fromisoformat(text).astimezone(UTC) for text in texts]
    except ValueError:  # An exported dead letter can have been edited.
        return []
