"""Report the history of a command, or find commands by aggregate id, correlation id or text."""

import re
from collections.abc import Iterator, Sequence
from typing import Any
from uuid import UUID

from persistence.engine.database import Database
from persistence.messages.dead_letters import DeadLetterView
from persistence.messages.results import FAILED
from persistence.operations.commands import CAUSATION_ID_HEADER, SEARCHED, Commands, KnownCommand
from persistence.operations.letters import DeadLetterViews
from persistence.operations.selection import Selection
from persistence.operations.texts import Sought
from persistence.operations.waiting import Waiting
from worker.component import Component
from worker.operations.events import content_of
from worker.operations.waiting import described
from worker.permissions import NOT_ALLOWED
from worker.settings import Settings

SHOWN = 50  # the maximum length of each list in a report: dead letters, events, commands
OF_LETTERS = ("id", "died_at", "kind", "reason", "type")  # the fields of a listed dead letter

_UUID_PATTERN = re.compile(rb"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)


def what_became(component: Component, read_database: Database, id_or_text: str) -> dict[str, Any]:
    """Report the `state` of the command with this id, with its outcome, events and dead letters.

    If there is no such command, the argument is taken for an aggregate id, a correlation id or any
    text. The report's `commands` and `dead_letters` then list the matches.
    """
    component_name = component.settings.component_name
    commands = Commands(read_database, component_name)
    waiting_commands = Waiting(read_database, component_name)
    letter_reader = DeadLetterViews(read_database, component_name)
    uuid = _parse_uuid(id_or_text)
    text = str(uuid) if uuid else id_or_text

    command = None
    waiting_command = None
    unsent_events = []
    letters = []
    if uuid:
        letters = letter_reader.newest(Selection(command=uuid), SHOWN)
        command = commands.find(uuid)
        if command:
            waiting_command = waiting_commands.find(uuid)
            unsent_events = commands.unsent_events(CAUSATION_ID_HEADER, uuid, SHOWN)
        elif letters and letters[0].kind == NOT_ALLOWED:
            # The inbox does not record a command that its sender was not allowed to send.
            command = KnownCommand(uuid, FAILED, letters[0].died_at, attempt=1)

    matches: list[KnownCommand] = []
    if not command and not letters:
        letters = _search_dead_letters(letter_reader, text, uuid)
        matches += _search_waiting_commands(component, waiting_commands, text, uuid)
        matches += _search_ended_commands(commands, letters, text, uuid)

    return {
        **_describe_command(command or KnownCommand(text)),
        "waiting": described(component, waiting_command) if waiting_command else None,
        "unsent_events": [content_of(event) for event in unsent_events],
        "dead_letters": [
            {name: getattr(letter, name) for name in OF_LETTERS} for letter in letters
        ],
        "commands": [_describe_command(match) for match in matches],
    }


def why_unknown(settings: Settings) -> str:
    """Return the explanation that is shown when no command has the given id."""
    return (
        f"No command with this id waits, or has ended in the last {settings.inbox_retention_days}"
        " days. It may still be in the queue or with a consumer, or it never arrived. Users who may"
        f" see bodies can also search the latest {SEARCHED:,} commands for an aggregate id, a"
        " correlation id, or a text in their outcome or dead letter."
    )


def _parse_uuid(text: str) -> UUID | None:
    try:
        return UUID(text)
    except ValueError:
        return None


def _contains_outside_uuids(text: str, *values: str | bytes) -> bool:
    """Return whether a value contains the text, ignoring accidental matches inside UUIDs."""
    search = Sought(text)
    for value in values:
        data = value if isinstance(value, bytes) else value.encode(errors="surrogatepass")
        if search.is_in(_UUID_PATTERN.sub(b" ", data)):
            return True
    return False


def _search_dead_letters(
    reader: DeadLetterViews, text: str, uuid: UUID | None
) -> list[DeadLetterView]:
    """Return the recent dead letters that contain the text. `uuid` is the text, if it is a UUID."""
    letters = reader.newest(Selection(text=text, after=reader.last_id() - SEARCHED), SHOWN)
    if uuid:
        return letters
    return [
        letter for letter in letters if _contains_outside_uuids(text, letter.reason, letter.body)
    ]


def _search_waiting_commands(
    component: Component, waiting_commands: Waiting, text: str, uuid: UUID | None
) -> Iterator[KnownCommand]:
    """Yield the waiting commands that have this correlation id, aggregate id or text."""
    for candidate in waiting_commands.soonest(SHOWN, naming=text):
        match = KnownCommand(candidate.id, "waiting", candidate.since, candidate.attempt)
        if text == candidate.command.properties.get("correlation_id"):
            yield match
            continue
        # Read one body at a time, because each may be a megabyte large.
        with_body = waiting_commands.find(candidate.id)
        if with_body is None:
            continue
        if uuid:
            # A body can also contain the ids of other aggregates.
            if uuid == described(component, with_body)["aggregate_id"]:
                yield match
        elif _contains_outside_uuids(text, with_body.command.body):
            yield match


def _search_ended_commands(
    commands: Commands, letters: Sequence[DeadLetterView], text: str, uuid: UUID | None
) -> list[KnownCommand]:
    """Return the commands with the text in their outcome, and those of the given dead letters."""
    matches = {}
    for command in commands.search_outcomes(SHOWN, text, is_id=bool(uuid)):
        if uuid or _outcome_mentions(command, text):
            matches[command.id] = command
    for command_id in {letter.command_id for letter in letters} - matches.keys():
        failed = commands.find(command_id) if command_id else None
        if failed and failed.state == FAILED:
            matches[failed.id] = failed
    return sorted(matches.values(), key=lambda command: command.at or 0, reverse=True)


def _outcome_mentions(command: KnownCommand, text: str) -> bool:
    """Return whether the command's outcome has the text as correlation id or in its body."""
    outcome = command.outcome
    if outcome is None:
        return False
    return text == outcome.correlation_id or _contains_outside_uuids(text, outcome.body)


def _describe_command(command: KnownCommand) -> dict[str, Any]:
    """Return a command's state and outcome as a dict for display."""
    outcome = content_of(command.outcome) if command.outcome else None
    return {**command._asdict(), "outcome": outcome}
