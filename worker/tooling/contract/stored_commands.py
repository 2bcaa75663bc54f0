"""Finds stored commands that the schemas cannot decode (`catalog check --live`, `verify`)."""

from collections import Counter
from collections.abc import Iterator
from itertools import chain, islice

from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.engine.database import Database
from persistence.stored_messages import StoredCommand
from persistence.waiting.reports.reader import walk_waiting_messages
from schemas.errors import Undecodable
from worker.amqp.wire import ReceivedMessage, message_from_stored_command
from worker.component import Component
from worker.dispatch import noop_heartbeat
from worker.processing.crash_probe import find_crashing_messages
from worker.processing.decoding import CommandDecoder
from worker.relay.unsendable import is_outgoing

_PlacedMessages = Iterator[tuple[str, ReceivedMessage]]  # each after the name of its place

# A class may end the process or hang, so a child process decodes the commands first.
_COMMANDS_PER_CHILD_PROCESS = 200

# Dead letters of these kinds were unusable when they arrived, so no change of a schema broke them.
_FAILURE_KINDS_REFUSED_ON_ARRIVAL = {
    "malformed",
    "unknown-type",
    "invalid",
    "too-large",
    "command-id-reused",
}


def count_undecodable_commands(component: Component, database: Database) -> Counter[str]:
    """Count the waiting commands and dead letters that the current schemas cannot decode.

    Returns:
        The number of commands for each sentence that names their type, version and error.
    """
    stored = chain(_waiting_commands(component, database), _dead_letters(component, database))
    return _count_undecodable(component, stored)


def count_undecodable_waiting_commands(component: Component, database: Database) -> Counter[str]:
    """Do as `count_undecodable_commands` does, without the dead letters."""
    return _count_undecodable(component, _waiting_commands(component, database))


def _count_undecodable(component: Component, stored: _PlacedMessages) -> Counter[str]:
    decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
    counts: Counter[str] = Counter()
    while page := list(islice(stored, _COMMANDS_PER_CHILD_PROCESS)):
        messages = [message for _, message in page]
        crashing = find_crashing_messages(messages, decoder.decode, noop_heartbeat)
        for index, (place, message) in enumerate(page):
            decode = decoder.describe_crashing_message if index in crashing else decoder.decode
            error = decode(message).error
            if isinstance(error, Undecodable):
                version = message.headers.get("schema-version", 1)
                subject = f"{place} of {message.type or 'no type'} version {version}"
                counts[f"{subject} cannot be read: {error.reason}"] += 1
    return counts


def _waiting_commands(component: Component, database: Database) -> _PlacedMessages:
    for stored in walk_waiting_messages(database, component.settings.component_name):
        yield "waiting commands", message_from_stored_command(stored)


def _dead_letters(component: Component, database: Database) -> _PlacedMessages:
    """Yield the dead letters that were once readable commands."""
    name = component.settings.component_name
    reader = DeadLetterReader(database, name, component.settings.max_body_bytes)
    for letter in reader.walk(ALL_DEAD_LETTERS):
        message = message_from_stored_command(StoredCommand(letter.body, letter.properties))
        is_command = not (message.is_foreign_event or is_outgoing(letter.properties))
        if is_command and letter.is_whole and letter.kind not in _FAILURE_KINDS_REFUSED_ON_ARRIVAL:
            yield "dead letters", message
