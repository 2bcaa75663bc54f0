"""Report the state of a command, or the results of a search if no command has the id."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from uuid import UUID

from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.engine.database import Database
from persistence.inbox.reader import MAX_SEARCHED_ROWS, WAITING, CommandReader
from persistence.inbox.results import FAILED
from persistence.outbox.reader import find_unsent_events
from persistence.processes.reports import list_processes
from persistence.waiting.reports.agendas import MAX_EXAMINED_PLANNED
from persistence.waiting.reports.reader import WaitingCommands
from worker.amqp.permissions import SENDER_NOT_ALLOWED_ERROR_CODE
from worker.amqp.wire import CAUSATION_HEADER
from worker.component import Component
from worker.operations import aggregate_lookup
from worker.operations.aggregate_report import AggregateReport, build_aggregate_report
from worker.operations.command_json import Json, running_json, status_json
from worker.operations.command_search import (
    search_all_correlated,
    search_commands,
    search_correlated_commands,
    search_correlated_letters,
    select_recent_dead_letters,
)
from worker.operations.command_view import CommandView
from worker.operations.correlation import parse_uuid
from worker.operations.events import describe_message
from worker.operations.incoming import is_incoming
from worker.operations.report_items import (
    MAX_ITEMS_PER_REPORT_LIST,
    LetterSummary,
    describe_recorded_command,
    describe_waiting_command,
    summarize_dead_letter,
)
from worker.operations.running_commands import list_running_commands
from worker.settings import Settings


@dataclass(frozen=True)
class CommandReport:
    """The command with an id, or the results of a search. The field names are keys of the JSON.

    A command from the queue is recorded only when its transaction commits. So its `state` in the
    JSON is `unknown` while it is `running`, as is that of an incoming command.

    Attributes:
        command: The command as it is recorded. Its keys stand at the top level of the JSON.
        running: The same command, if a process reports that its handler is slow or has timed out.
        is_incoming: Whether it was sent in a transaction, and has not been taken.
        unsent_events: Its events in the outbox, as `describe_message` returns them.
        dead_letters: Its dead letters, or those that the search has found.
        commands: The commands that the search has found.
        aggregates: A report on each aggregate that has the searched id.
        correlated: If a command has the id, the others that have it as their correlation id.
    """

    command: CommandView
    running: CommandView | None = None
    is_incoming: bool = False
    unsent_events: Sequence[Json] = ()
    dead_letters: Sequence[LetterSummary] = ()
    commands: Sequence[CommandView] = ()
    aggregates: Sequence[AggregateReport] = ()
    correlated: Sequence[CommandView] = ()

    @property
    def is_command_known(self) -> bool:
        return bool(self.command.at or self.running or self.is_incoming)

    @property
    def has_search_results(self) -> bool:
        has_matches = self.aggregates or self.commands or self.dead_letters
        return bool(has_matches) and not self.is_command_known

    @property
    def is_unfinished(self) -> bool:
        is_waiting = self.command.wait or self.command.state == WAITING
        return bool(is_waiting or self.running or self.is_incoming)

    @property
    def current(self) -> CommandView:
        """The command in its present state, which the inbox may not know."""
        if self.running and not self.command.at:
            return self.running
        if self.running and self.running.is_running:
            return replace(self.command, state=self.running.state, summary=self.running.summary)
        if self.is_incoming:
            summary = "It was sent in a transaction, and no consumer has taken it yet."
            return replace(self.command, state="not taken yet", summary=summary)
        return self.command

    @property
    def other_commands(self) -> list[CommandView]:
        """Those of `commands` that no aggregate's report lists."""
        lists = [(*each.waiting, *each.tasks, *each.commands) for each in self.aggregates]
        listed_ids = {command.id for commands in lists for command in commands}
        return [command for command in self.commands if command.id not in listed_ids]

    @property
    def other_letters(self) -> list[LetterSummary]:
        """Those of `dead_letters` that no aggregate's report lists."""
        listed = [letter for each in self.aggregates for letter in each.letters]
        return [letter for letter in self.dead_letters if letter not in listed]

    @property
    def audit_parameters(self) -> dict[str, object]:
        """The ids of the commands and aggregates whose content it shows."""
        parameters: dict[str, object] = {}
        commands = (self.command, *self.commands, *self.correlated)
        if command_ids := [each.id for each in commands if each.at]:
            parameters["commands"] = command_ids
        if self.aggregates:
            parameters["aggregate"] = str(self.aggregates[0].id)
        if len(self.aggregates) == 1:
            parameters["aggregate_type"] = self.aggregates[0].type
        return parameters

    def to_json(self) -> Json:
        """Return the report as `command` prints it.

        JSON keys:
            id (string): The `command_id`, or the searched text if no command has it.
            running ([slow command] or null): Set if a process reports that its handler is slow or
                has timed out.
            is_incoming (boolean): Whether it was sent in a transaction, and no consumer has taken
                it yet. Its `state` is then `unknown`.
            unsent_events (array of [message]): Its events that are still in the outbox.
            dead_letters (array of [dead letter summary]): Its dead letters, or those that the
                search has found.
            commands (array of [command status]): The commands that the search has found, if no
                command has the id.
            aggregates (array of [aggregate report]): Each aggregate that has the searched id.
            correlated (array of [command status]): If a command has the id, the others that have
                it as their correlation id.
        """
        return status_json(self.command) | {
            "running": self.running and running_json(self.running),
            "is_incoming": self.is_incoming,
            "unsent_events": self.unsent_events,
            "dead_letters": self.dead_letters,
            "commands": [status_json(each) for each in self.commands],
            "aggregates": [each.to_json() for each in self.aggregates],
            "correlated": [status_json(each) for each in self.correlated],
        }


def build_command_status_report(
    component: Component,
    read_database: Database,
    id_or_text: str,
    aggregate_type: str | None = None,
    near: UUID | None = None,
) -> CommandReport:
    """Report the `state` of the command with this id, with its outcome, events and dead letters.

    If there is no such command, the argument is taken for an aggregate id, a correlation id or any
    text. The report's `commands` and `dead_letters` then list the matches, and `aggregates` has a
    report on each aggregate with this id. With `aggregate_type`, the argument is only taken for the
    id of an aggregate of this kind. With `near`, a correlation id is also searched around the time
    of that command.

    Raises:
        InvalidInput: There is no such `aggregate_type`, or the argument is no id of that kind.
    """
    if aggregate_type is not None:
        return _search(component, read_database, id_or_text, aggregate_type)
    report = look_up_command(component, read_database, id_or_text)
    correlated = search_correlated_commands(component, read_database, id_or_text, near)
    if report.is_command_known:
        others = [each for each in correlated if each.id != report.current.id]
        return replace(report, correlated=others)

    if not report.dead_letters:
        report = _search(component, read_database, id_or_text, None)
    found_ids = {each.id for each in report.commands}
    further_commands = [each for each in correlated if each.id not in found_ids]
    letters = search_correlated_letters(component, read_database, id_or_text)
    summaries = map(summarize_dead_letter, letters)
    further_letters = [each for each in summaries if each not in report.dead_letters]
    return replace(
        report,
        commands=[*report.commands, *further_commands],
        dead_letters=[*report.dead_letters, *further_letters],
    )


def build_correlation_report(
    component: Component, read_database: Database, correlation_id: str
) -> CommandReport:
    """Report the commands and dead letters of any age that have this correlation id."""
    commands, letters = search_all_correlated(component, read_database, correlation_id)
    summaries = [summarize_dead_letter(letter) for letter in letters]
    return CommandReport(CommandView(id=correlation_id), commands=commands, dead_letters=summaries)


def _search(
    component: Component, database: Database, text: str, aggregate_type: str | None
) -> CommandReport:
    commands, letters = search_commands(component, database, text, aggregate_type)
    return replace(
        _empty_report(component, text),
        commands=commands,
        dead_letters=[summarize_dead_letter(letter) for letter in letters],
        aggregates=_report_aggregates(component, database, text, aggregate_type),
    )


def look_up_command(component: Component, database: Database, id_text: str) -> CommandReport:
    """Report the command with this id, without searching the content of any message."""
    report = _empty_report(component, id_text)
    command_id = parse_uuid(id_text)
    if command_id is None:
        return report

    scope = database, component.settings.component_name
    selection = DeadLetterSelection(command=command_id)
    letters = DeadLetterReader(*scope).newest(selection, MAX_ITEMS_PER_REPORT_LIST)
    command = report.command
    events = []
    if row := CommandReader(*scope).find(command_id):
        cause = {CAUSATION_HEADER: str(command_id)}
        events = find_unsent_events(*scope, cause, MAX_ITEMS_PER_REPORT_LIST)
        if waiting := WaitingCommands(*scope).find(command_id):
            command = describe_waiting_command(component, waiting)
        else:
            command = describe_recorded_command(component, row)
    elif letters and letters[0].kind == SENDER_NOT_ALLOWED_ERROR_CODE:
        # The inbox does not record a command that its sender was not allowed to send.
        command = CommandView(id=command_id, state=FAILED, at=letters[0].died_at, attempt=1)

    # The last report of a process that has exited still names the command after it has ended.
    may_be_running = command.wait or not command.at
    running = list_running_commands(list_processes(*scope)) if may_be_running else {}
    return CommandReport(
        command,
        running=running.get(command_id),
        is_incoming=not command.at and is_incoming(component, database, command_id),
        unsent_events=[describe_message(event) for event in events],
        dead_letters=[summarize_dead_letter(letter) for letter in letters],
    )


def explain_unknown_command_id(settings: Settings) -> str:
    """Return the explanation that is shown when a search has found nothing."""
    explanation = (
        "No command with this id is waiting, or has ended in the last"
        f" {settings.inbox_retention_days} days. No aggregate has this id, and the latest"
        f" {MAX_SEARCHED_ROWS:,} outcomes and dead letters do not contain it, nor do the next"
        f" {MAX_EXAMINED_PLANNED:,} planned commands of each type. The command may still"
        " be in the queue, ready or unacknowledged, or among many incoming commands, or it was"
        " never published."
    )
    if settings.shard_keys:
        explanation += " Or it belongs to another shard: each one knows only its own commands."
    return explanation


def _empty_report(component: Component, text: str) -> CommandReport:
    """Give a UUID in its usual form, unless it may be a text id, which is compared exactly."""
    uuid = parse_uuid(text)
    aggregates = aggregate_lookup.possible_aggregates(component, text)
    is_uuid = uuid and aggregate_lookup.has_only_uuids(aggregates)
    return CommandReport(CommandView(id=str(uuid) if is_uuid else text))


def _report_aggregates(
    component: Component, database: Database, text: str, aggregate_type: str | None
) -> list[AggregateReport]:
    """Return a report on each known aggregate that has this id."""
    reader = DeadLetterReader(database, component.settings.component_name)
    recent_letters = select_recent_dead_letters(reader)
    reports = [
        build_aggregate_report(component, database, aggregate, recent_letters)
        for aggregate in aggregate_lookup.possible_aggregates(component, text, aggregate_type)
    ]
    return [report for report in reports if report.is_known]
