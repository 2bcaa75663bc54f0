"""Search recent commands and dead letters for an aggregate id, a correlation id or a text."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from uuid import UUID

from domain.ids import AggregateId
from persistence.aggregates.reference import AggregateReference
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS, DeadLetterSelection
from persistence.dead_letters.store import DeadLetterView
from persistence.engine.database import Database
from persistence.inbox.reader import MAX_SEARCHED_ROWS, CommandReader, HistoryRow
from persistence.inbox.results import FAILED
from persistence.search.text_search import PersonalDataSearch
from persistence.waiting.reports.reader import WaitingCommands
from worker.component import Component
from worker.operations import aggregate_lookup
from worker.operations.command_view import CommandView
from worker.operations.correlation import is_same_correlation_id, parse_uuid, spellings_of
from worker.operations.report_items import (
    MAX_ITEMS_PER_REPORT_LIST,
    describe_recorded_command,
    describe_waiting_command,
    read_ended_commands,
)

_UUID_PATTERN = re.compile(rb"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)

SearchResult = tuple[list[CommandView], list[DeadLetterView]]


def search_commands(
    component: Component, database: Database, text: str, aggregate_type: str | None
) -> SearchResult:
    """Search for the aggregate with this id or, if nothing is found, for the text.

    The search for an aggregate covers the whole inbox. It is the only one if `aggregate_type` is
    given, or if the text is the integer or text id of an aggregate that has commands.

    The search for a text covers the waiting commands, and the latest `MAX_SEARCHED_ROWS` outcomes
    and dead letters. The body of an applied or rejected command is not stored, so a text can only
    be found in its outcome.
    """
    if aggregate_type is not None:
        aggregates = aggregate_lookup.parse_aggregate_id(component, text, aggregate_type)
        return _search_by_aggregate(component, database, aggregates, text, aggregate_type)
    aggregates = aggregate_lookup.possible_aggregates(component, text)
    # The search for a text finds every use of a UUID, and no UUID is a part of another one.
    if not aggregate_lookup.has_only_uuids(aggregates):
        commands, letters = _search_by_aggregate(component, database, aggregates, text, None)
        if commands or letters:
            return commands, letters
    return _search_by_text(component, database, text)


def search_correlated_commands(
    component: Component, database: Database, correlation_id: str, near: UUID | None
) -> list[CommandView]:
    """Find the waiting commands and the recent outcomes that have a correlation id.

    With `near`, as many outcomes around the time of that command are searched too.
    """
    scope = database, component.settings.component_name
    limit = MAX_ITEMS_PER_REPORT_LIST
    waiting = [
        describe_waiting_command(component, row)
        for row in WaitingCommands(*scope).search(correlation_id, limit)
        if is_same_correlation_id(row.command.properties.get("correlation_id"), correlation_id)
    ]
    inbox = CommandReader(*scope)
    spellings = spellings_of(correlation_id)
    rows = inbox.correlated(spellings, limit)
    if near:
        rows += inbox.correlated_near(near, spellings, limit)
    ended = {row.id: describe_recorded_command(component, row) for row in rows}
    return [*waiting, *ended.values()]


def search_all_correlated(
    component: Component, database: Database, correlation_id: str
) -> SearchResult:
    """Find the commands and dead letters of any age that have a correlation id. It reads all."""
    scope = database, component.settings.component_name
    limit = MAX_ITEMS_PER_REPORT_LIST
    spellings = spellings_of(correlation_id)
    waiting = WaitingCommands(*scope).all_correlated(spellings, limit)
    ended = islice(CommandReader(*scope).all_correlated(spellings), limit)
    commands = [describe_waiting_command(component, row) for row in waiting]
    commands += [describe_recorded_command(component, row) for row in ended]
    return commands, DeadLetterReader(*scope).newest_correlated(ALL_DEAD_LETTERS, spellings, limit)


def search_correlated_letters(
    component: Component, database: Database, correlation_id: str
) -> list[DeadLetterView]:
    """Find the recent dead letters that have a correlation id. Not each has an outcome."""
    reader = DeadLetterReader(database, component.settings.component_name)
    recent = select_recent_dead_letters(reader)
    return reader.newest_correlated(recent, spellings_of(correlation_id), MAX_ITEMS_PER_REPORT_LIST)


def select_recent_dead_letters(reader: DeadLetterReader) -> DeadLetterSelection:
    """Select the latest dead letters, to which a search is limited."""
    return DeadLetterSelection(after=reader.last_id() - MAX_SEARCHED_ROWS)


def _search_by_aggregate(
    component: Component,
    database: Database,
    aggregates: Sequence[AggregateReference],
    id_text: str,
    aggregate_type: str | None,
) -> SearchResult:
    """Find the waiting commands of these aggregates, and their recent outcomes and dead letters."""
    component_name = component.settings.component_name
    waiting = WaitingCommands(database, component_name, aggregates=aggregates)
    id_by_type = {aggregate.type: aggregate.id for aggregate in aggregates}
    commands = []
    for row in waiting.due_next(MAX_ITEMS_PER_REPORT_LIST):
        command = describe_waiting_command(component, row)
        # A large body is not read, but the wait list tells the id.
        aggregate_id = id_by_type.get(command.aggregate_type or "")
        commands.append(replace(command, aggregate_id=aggregate_id))
    commands += read_ended_commands(component, database, aggregates)
    reader = DeadLetterReader(database, component_name)
    recent = select_recent_dead_letters(reader)
    selection = aggregate_lookup.restrict_to_aggregate(recent, component, id_text, aggregate_type)
    return commands, reader.newest(selection, MAX_ITEMS_PER_REPORT_LIST)


def _search_by_text(component: Component, database: Database, id_or_text: str) -> SearchResult:
    """Find the messages that contain a text, or have it as aggregate UUID."""
    component_name = component.settings.component_name
    uuid = parse_uuid(id_or_text)
    text = str(uuid) if uuid else id_or_text
    letters = [
        letter
        for letter in _search_dead_letters(DeadLetterReader(database, component_name), text, uuid)
        if not _is_letter_of_similar_id(component, letter, text)
    ]
    waiting = WaitingCommands(database, component_name)
    commands = list(_search_waiting_commands(component, waiting, text, uuid))
    for row in _search_ended_commands(CommandReader(database, component_name), letters, text, uuid):
        commands.append(describe_recorded_command(component, row))
    return commands, letters


def _is_similar_id(aggregate_id: AggregateId | None, text: str) -> bool:
    """Return whether a text search finds an id that is not the text, as `LAMP` finds `lamp`."""
    if aggregate_id is None or isinstance(aggregate_id, UUID) or str(aggregate_id) == text:
        return False
    return _contains_text_ignoring_uuids(text, str(aggregate_id))


def _is_letter_of_similar_id(component: Component, letter: DeadLetterView, text: str) -> bool:
    aggregate = aggregate_lookup.aggregate_of_dead_letter(component, letter)
    return aggregate is not None and _is_similar_id(aggregate.id, text)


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
    selection = replace(select_recent_dead_letters(reader), text=text)
    letters = reader.newest(selection, MAX_ITEMS_PER_REPORT_LIST)
    if uuid:
        return letters
    return [
        letter
        for letter in letters
        if _contains_text_ignoring_uuids(text, letter.reason, letter.body)
    ]


def _search_waiting_commands(
    component: Component, waiting_commands: WaitingCommands, text: str, uuid: UUID | None
) -> Iterator[CommandView]:
    """Yield the waiting commands that have this correlation id, aggregate id or text."""
    for candidate in waiting_commands.search(text, MAX_ITEMS_PER_REPORT_LIST):
        if text == candidate.command.properties.get("correlation_id"):
            yield describe_waiting_command(component, candidate)
            continue
        # Read one body at a time, because each may be a megabyte large.
        with_body = waiting_commands.find(candidate.id)
        if with_body is None:
            continue
        match = describe_waiting_command(component, with_body)
        if uuid:
            # A body can also contain the ids of other aggregates.
            if uuid == match.aggregate_id:
                yield match
        elif _is_similar_id(match.aggregate_id, text):
            continue
        elif _contains_text_ignoring_uuids(text, with_body.command.body):
            yield match


def _search_ended_commands(
    commands: CommandReader, letters: Sequence[DeadLetterView], text: str, uuid: UUID | None
) -> list[HistoryRow]:
    """Find finished commands whose outcome contains a text, or that left these dead letters."""
    matches = {}
    for command in commands.search_outcomes(MAX_ITEMS_PER_REPORT_LIST, text, is_id=bool(uuid)):
        if uuid or _outcome_contains_text(command, text):
            matches[command.id] = command
    for command_id in {letter.command_id for letter in letters} - matches.keys():
        failed = commands.find(command_id) if command_id else None
        if failed and failed.state == FAILED:
            matches[failed.id] = failed
    return sorted(matches.values(), key=lambda command: command.at, reverse=True)


def _outcome_contains_text(command: HistoryRow, text: str) -> bool:
    """Return whether the command's outcome has the text in its body."""
    outcome = command.outcome
    if outcome is None:
        return False
    if _is_similar_id(command.aggregate_id, text):
        return False
    return _contains_text_ignoring_uuids(text, outcome.body)
