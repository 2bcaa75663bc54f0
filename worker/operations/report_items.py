"""Describe the commands and dead letters that reports and search results list."""

from collections.abc import Sequence
from typing import Any

from persistence.aggregates.reference import AggregateReference
from persistence.dead_letters.store import DeadLetterView
from persistence.engine.database import Database
from persistence.inbox.encoding import Subject
from persistence.inbox.history import HistoryReader
from persistence.inbox.reader import CommandStatus
from persistence.waiting.reader import WaitingCommandView
from worker.component import Component
from worker.operations import aggregate_lookup
from worker.operations.events import describe_message
from worker.operations.letters import cause_of_dead_letter
from worker.operations.waiting import describe_waiting_command

# The maximum length of each list in a report: dead letters, events, commands.
MAX_ITEMS_PER_REPORT_LIST = 50
# The fields of a listed dead letter.
LISTED_DEAD_LETTER_FIELDS = (
    "id",
    "died_at",
    "kind",
    "reason",
    "type",
)


def summarize_dead_letter(letter: DeadLetterView) -> dict[str, Any]:
    """Return the fields that a list shows of a dead letter."""
    summary = {name: getattr(letter, name) for name in LISTED_DEAD_LETTER_FIELDS}
    return summary | {"cause_id": cause_of_dead_letter(letter)}


def status_of_waiting_command(component: Component, row: WaitingCommandView) -> CommandStatus:
    """Return the status of a waiting command, with its type and the reason why it waits."""
    described = describe_waiting_command(component, row)
    return CommandStatus(
        row.id,
        "waiting",
        row.since,
        row.attempt,
        aggregate_id=described["aggregate_id"],
        aggregate_type=described["aggregate_type"],
        cause_id=described["cause_id"],
        schedule=described["schedule"],
        planned_at=described["planned_at"],
        exchange=described["exchange"],
        routing_key=described["routing_key"],
        waiting=described,
        type=described["type"],
    )


def describe_command_status(component: Component, command: CommandStatus) -> dict[str, Any]:
    """Return a command's state and outcome as a dict for display."""
    outcome = describe_message(command.outcome) if command.outcome else None
    aggregate_id = command.aggregate_id
    if isinstance(aggregate_id, str) and command.aggregate_type:
        # The inbox has every id as text, but an integer id is a number in JSON.
        known = aggregate_lookup.possible_aggregates(
            component, aggregate_id, command.aggregate_type
        )
        if known and isinstance(known[0].id, int):
            aggregate_id = known[0].id
    return {
        **command._asdict(),
        "outcome": outcome,
        "aggregate_id": aggregate_id,
        "is_task": is_task_type(component, command.type),
    }


def is_task_type(component: Component, message_type: str | None) -> bool:
    """Tell whether a type is that of a task, even of one that this release has no longer."""
    if message_type in component.handler_by_task_type:
        return True
    has_task_prefix = aggregate_lookup.type_prefix(message_type or "") == "task"
    return has_task_prefix and not aggregate_lookup.possible_owners(component, message_type)


def read_ended_commands(
    database: Database, component_name: str, aggregates: Sequence[AggregateReference]
) -> list[CommandStatus]:
    """Return the latest ended commands and tasks of these aggregates, the newest first."""
    reader = HistoryReader(database, component_name)
    commands = []
    for aggregate in aggregates:
        subject = Subject(aggregate.type, str(aggregate.id))
        commands += [
            row.command for row in reader.ended_commands(subject, MAX_ITEMS_PER_REPORT_LIST)
        ]
    commands.sort(key=lambda command: command.at or 0, reverse=True)
    return commands[:MAX_ITEMS_PER_REPORT_LIST]
