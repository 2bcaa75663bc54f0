"""Report the history of a command, or find commands by aggregate id, correlation id or text."""

import re
from collections.abc import Iterator, Sequence
from typing import Any
from uuid import UUID

from persistence.engine.database import Database
from persistence.messages.dead_letters import DeadLetterView
from persistence.messages.results import FAILED
from persistence.operations.commands import (
    CAUSATION_ID_HEADER,
    MAX_SEARCHED_ROWS,
    CommandReader,
    CommandStatus,
)
from persistence.operations.letters import DeadLetterReader
from persistence.operations.selection import DeadLetterSelection
from persistence.operations.texts import PersonalDataSearch
from persistence.operations.waiting import WaitingCommands
from worker.component import Component
from worker.operations.events import describe_message
from worker.operations.waiting import describe_waiting_command
from worker.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.settings import Settings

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

_UUID_PATTERN = re.compile(rb"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)


def build_command_status_report(
    component: Component, read_database: Database, id_or_text: str
) -> dict[str, Any]:
    """Report the `state` of the command with this id, with its outcome, events and dead letters.

    If there is no such command, the argument is taken for an aggregate id, a correlation id or any
    text. The report's `commands` and `dead_letters` then list the matches.
    """
    component_name = component.settings.component_name
    commands = CommandReader(read_database, component_name)
    waiting_commands = WaitingCommands(read_database, component_name)
    letter_reader = DeadLetterReader(read_database, component_name)
    uuid = _parse_uuid(id_or_text)
    text = str(uuid) if uuid else id_or_text

    command = None
    waiting_command = None
    unsent_events = []
    letters = []
    if uuid:
        letters = letter_reader.newest(DeadLetterSelection(command=uuid), MAX_ITEMS_PER_REPORT_LIST)
        command = commands.find(uuid)
        if command:
            waiting_command = waiting_commands.find(uuid)
            unsent_events = commands.unsent_events(
                CAUSATION_ID_HEADER, uuid, MAX_ITEMS_PER_REPORT_LIST
            )
        elif letters and letters[0].kind == SENDER_NOT_ALLOWED_ERROR_CODE:
            # The inbox does not record a command that its sender was not allowed to send.
            command = CommandStatus(uuid, FAILED, letters[0].died_at, attempt=1)

    matches: list[CommandStatus] = []
    if not command and not letters:
        letters = _search_dead_letters(letter_reader, text, uuid)
        matches += _search_waiting_commands(component, waiting_commands, text, uuid)
        matches += _search_ended_commands(commands, letters, text, uuid)

    return {
        **_command_status_to_dict(command or CommandStatus(text)),
        "waiting": describe_waiting_command(component, waiting_command)
        if waiting_command
        else None,
        "unsent_events": [describe_message(event) for event in unsent_events],
        "dead_letters": [
            {name: getattr(letter, name) for name in LISTED_DEAD_LETTER_FIELDS}
            for letter in letters
        ],
        "commands": [_command_status_to_dict(match) for match in matches],
    }


def explain_unknown_command_id(settings: Settings) -> str:
    """Return the explanation that is shown when no command has the given id."""
    return (
        f"No command with this id waits, or has ended in the last {settings.inbox_retention_days}"
        " days. It may still be in the queue or with a consumer, or it never arrived. Users who may"
        f" see bodies can also search the latest {MAX_SEARCHED_ROWS:,} commands for an aggregate"
        " id, a correlation id, or a text in their outcome or dead letter."
    )


def _parse_uuid(text: str) -> UUID | None:
    try:
        return UUID(text)
    except ValueError:
        return None


def _contains_text_ignoring_uuids(text: str, *values: str | bytes) -> bool:
    """Return whether a value contains the text, ignoring accidental matches inside UUIDs."""
    search = PersonalDataSearch(text)
    for value in values:
        data = value if isinstance(value, bytes) else value.encode(errors="surrogatepass")
        if search.is_in(_UUID_PATTERN.sub(b" ", data)):
            return True
    return False


def _search_dead_letters(
    reader: DeadLetterReader, text: str, uuid: UUID | None
) -> list[DeadLetterView]:
    """Return the recent dead letters that contain a search text, which may be a UUID."""
    letters = reader.newest(
        DeadLetterSelection(text=text, after=reader.last_id() - MAX_SEARCHED_ROWS),
        MAX_ITEMS_PER_REPORT_LIST,
    )
    if uuid:
        return letters
    return [
        letter
        for letter in letters
        if _contains_text_ignoring_uuids(text, letter.reason, letter.body)
    ]


def _search_waiting_commands(
    component: Component, waiting_commands: WaitingCommands, text: str, uuid: UUID | None
) -> Iterator[CommandStatus]:
    """Yield the waiting commands that have this correlation id, aggregate id or text."""
    for candidate in waiting_commands.due_next(MAX_ITEMS_PER_REPORT_LIST, containing=text):
        match = CommandStatus(candidate.id, "waiting", candidate.since, candidate.attempt)
        if text == candidate.command.properties.get("correlation_id"):
            yield match
            continue
        # Read one body at a time, because each may be a megabyte large.
        with_body = waiting_commands.find(candidate.id)
        if with_body is None:
            continue
        if uuid:
            # A body can also contain the ids of other aggregates.
            if uuid == describe_waiting_command(component, with_body)["aggregate_id"]:
                yield match
        elif _contains_text_ignoring_uuids(text, with_body.command.body):
            yield match


def _search_ended_commands(
    commands: CommandReader, letters: Sequence[DeadLetterView], text: str, uuid: UUID | None
) -> list[CommandStatus]:
    """Find finished commands whose outcome contains a text, or that left these dead letters."""
    matches = {}
    for command in commands.search_outcomes(MAX_ITEMS_PER_REPORT_LIST, text, is_id=bool(uuid)):
        if uuid or _outcome_contains_text(command, text):
            matches[command.id] = command
    for command_id in {letter.command_id for letter in letters} - matches.keys():
        failed = commands.find(command_id) if command_id else None
        if failed and failed.state == FAILED:
            matches[failed.id] = failed
    return sorted(matches.values(), key=lambda command: command.at or 0, reverse=True)


def _outcome_contains_text(command: CommandStatus, text: str) -> bool:
    """Return whether the command's outcome has the text as correlation id or in its body."""
    outcome = command.outcome
    if outcome is None:
        return False
    return text == outcome.correlation_id or _contains_text_ignoring_uuids(text, outcome.body)


def _command_status_to_dict(command: CommandStatus) -> dict[str, Any]:
    """Return a command's state and outcome as a dict for display."""
    outcome = describe_message(command.outcome) if command.outcome else None
    return {**command._asdict(), "outcome": outcome}
