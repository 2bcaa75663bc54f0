"""Report what became of one aggregate: its state, and its unfinished and failed work."""

from collections.abc import Iterator
from dataclasses import dataclass, fields, replace
from functools import partial
from itertools import islice
from typing import Any
from uuid import UUID

from domain.exceptions import NotFound
from domain.ids import AggregateId
from persistence.aggregates.reference import AggregateReference
from persistence.config.project import cli_program_name
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS, DeadLetterSelection
from persistence.engine.database import Database
from persistence.engine.errors import LockTimeout, StatementTimeout
from persistence.inbox.encoding import Subject
from persistence.inbox.reader import CommandReader
from persistence.operations.lock_holders import find_lock_holders
from persistence.processes.reports import list_processes, running_task_processes
from persistence.stored_messages import StoredCommand
from persistence.waiting.kinds import Reason
from persistence.waiting.reports.lock_waits import LockBlockedWaitList
from persistence.waiting.reports.reader import WaitingCommands, WaitingCommandView
from worker.component import Component
from worker.definition.service import Service, describe_missing_view
from worker.operations.aggregate_lookup import possible_aggregates, restrict_to_aggregate
from worker.operations.command_json import Json, running_json, status_json, waiting_json
from worker.operations.command_view import CommandView
from worker.operations.mentions import is_about_aggregate, is_task_naming
from worker.operations.report_items import (
    MAX_ITEMS_PER_REPORT_LIST,
    LetterSummary,
    describe_waiting_command,
    read_ended_commands,
    summarize_dead_letter,
)
from worker.operations.running_commands import list_running_commands
from worker.operations.tasks import NO_TASK_PROCESS_NOTICE

MAX_LOCK_HOLDERS_SHOWN = 3


@dataclass(frozen=True, kw_only=True)
class AggregateReport:
    """An aggregate's state and work. The field names are keys of the JSON output.

    Attributes:
        type: The type of the aggregate.
        id: Its id.
        view: The fields of its state; None if it does not exist, or if `is_view_unreadable`.
        is_view_unreadable: Whether the query for its state has timed out, as at a locked table.
        is_service: Whether it is a key of an application service, which has no `view`.
        running: Its commands whose handlers are slow or have timed out.
        waiting: The next ones of its `waiting_count` waiting commands.
        waiting_count: The number of its waiting commands.
        lock_holders: A sentence for each session that may hold the lock for which they wait.
        tasks: The unfinished tasks that name it.
        has_unsearched_tasks: Whether too many tasks are planned or blocked to search them all, so
            that one may be missing.
        lacks_task_process: Whether it has unfinished tasks, and no task process is running.
        letters: Its dead letters, and those that name it.
        commands: Its latest ended commands and tasks, the newest first.
    """

    type: str
    id: AggregateId
    view: dict[str, Any] | None
    is_view_unreadable: bool
    is_service: bool
    running: list[CommandView]
    waiting: list[CommandView]
    waiting_count: int
    lock_holders: list[str]
    tasks: list[CommandView]
    has_unsearched_tasks: bool
    lacks_task_process: bool
    letters: list[LetterSummary]
    commands: list[CommandView]

    @property
    def subject(self) -> Subject:
        return Subject(self.type, str(self.id))

    @property
    def is_known(self) -> bool:
        """Whether it shows that its id is that of an aggregate of its kind."""
        # A UUID is matched in any field of a task or a dead letter, so these do not tell its kind.
        is_named = not isinstance(self.id, UUID) and (self.tasks or self.letters)
        return bool(self.view or self.running or self.waiting or self.commands or is_named)

    @property
    def is_at_rest(self) -> bool:
        """Whether it exists, and is known to have no unfinished command or task that names it."""
        may_have_work = self.running or self.waiting or self.tasks or self.has_unsearched_tasks
        return self.view is not None and not may_have_work

    @property
    def missing_view_notice(self) -> str:
        if self.is_service:
            return describe_missing_view(self.type)
        if self.is_view_unreadable:
            return "The state is unknown: the query timed out. Its table may be locked."
        return f"There is no {self.type} with this id."

    @property
    def unfinished_by_heading(self) -> dict[str, list[CommandView]]:
        dated = [each for each in self.waiting if each.wait and each.wait.reason == Reason.DATE]
        return {
            "Waiting commands": [each for each in self.waiting if each not in dated],
            "Deadlines and dated commands": dated,
            "Tasks": self.tasks,
        }

    def warnings(self) -> Iterator[str]:
        """Yield the reasons why its work does not go on."""
        yield from self.lock_holders
        if self.lacks_task_process:
            yield f"{NO_TASK_PROCESS_NOTICE} Start `{cli_program_name()} tasks`."

    def omissions(self) -> Iterator[str]:
        """Yield a sentence for each list of unfinished work that may be incomplete."""
        if self.waiting_count > len(self.waiting):
            yield f"Shown: {len(self.waiting)} of {self.waiting_count:,} waiting commands."
        if self.has_unsearched_tasks:
            yield "Too many tasks are planned or blocked to search them all. One may be missing."

    def to_json(self) -> Json:
        """Return the fields, with each command in its form for JSON.

        JSON keys:
            running (array of [slow command]): Its commands whose handlers are slow or have timed
                out.
            waiting (array of [waiting command]): The next ones of its waiting commands.
            tasks (array of [waiting command]): The unfinished tasks that name it.
            commands (array of [command status]): Its latest ended commands and tasks, the newest
                first.
        """
        return vars(self) | {
            "running": [running_json(each) for each in self.running],
            "waiting": [waiting_json(each) for each in self.waiting],
            "tasks": [waiting_json(each) for each in self.tasks],
            "commands": [status_json(each) for each in self.commands],
        }


def build_aggregate_report(
    component: Component,
    database: Database,
    aggregate: AggregateReference,
    searched_letters: DeadLetterSelection = ALL_DEAD_LETTERS,
) -> AggregateReport:
    """Report an aggregate's state, its commands, and the tasks and dead letters that name it.

    The report contains the content of messages. The caller checks roles and writes the audit log.

    Args:
        component: The component that has the aggregate.
        database: Its database, opened for reading.
        aggregate: The aggregate, which need not exist.
        searched_letters: The dead letters among which those of the aggregate are searched.
    """
    component_name = component.settings.component_name
    wait_list = WaitingCommands(database, component_name, aggregates=[aggregate])
    waiting = wait_list.due_next(MAX_ITEMS_PER_REPORT_LIST)
    all_waiting = WaitingCommands(database, component_name)
    tasks = _read_tasks(component, all_waiting, aggregate)
    commands = CommandReader(database, component_name)
    processes = list_processes(database, component_name)

    view = None
    is_view_unreadable = False
    is_service = isinstance(component.entry_with_name_or_view(aggregate.type), Service)
    try:
        view = None if is_service else read_view_fields(component, aggregate)
    except LockTimeout, StatementTimeout:  # The rest of the report may name the lock.
        is_view_unreadable = True

    return AggregateReport(
        type=aggregate.type,
        id=aggregate.id,
        view=view,
        is_view_unreadable=is_view_unreadable,
        is_service=is_service,
        running=[
            command
            for command_id, command in list_running_commands(processes).items()
            if command.subject == (aggregate.type, str(aggregate.id))
            and (command.is_running or commands.inbox_entry(command_id) is None)
        ],
        waiting=[describe_waiting_command(component, row) for row in waiting],
        waiting_count=wait_list.count(),
        lock_holders=_describe_lock_holders(database, aggregate, waiting),
        tasks=[describe_waiting_command(component, row) for row in tasks],
        has_unsearched_tasks=all_waiting.has_unsearched_tasks(),
        lacks_task_process=bool(tasks) and not running_task_processes(processes),
        letters=_read_dead_letters(component, database, aggregate, searched_letters),
        commands=read_ended_commands(component, database, [aggregate]),
    )


def read_view_fields(component: Component, aggregate: AggregateReference) -> dict[str, Any] | None:
    """Return an aggregate's current state as a dictionary, or None if it does not exist."""
    with component.read_database() as database:
        try:
            view = component.queries(aggregate.type, database).get(aggregate.id)
        except NotFound:
            return None
        return {field.name: getattr(view, field.name) for field in fields(view)}


def filter_fields_for(component: Component, aggregate: AggregateReference) -> dict[str, str]:
    """Return the fields of a filter. Without a type, a UUID finds malformed messages too."""
    if isinstance(aggregate.id, UUID) and not _namesakes(component, aggregate):
        return {"aggregate": str(aggregate.id)}
    return {"aggregate": str(aggregate.id), "aggregate_type": aggregate.type}


def _namesakes(component: Component, aggregate: AggregateReference) -> list[AggregateReference]:
    """Return the aggregates of other kinds that may have the same id."""
    candidates = possible_aggregates(component, str(aggregate.id))
    return [each for each in candidates if each != aggregate and each.id == aggregate.id]


def _is_letter_of(
    component: Component, aggregate: AggregateReference, stored: StoredCommand
) -> bool:
    """Return whether the report on an aggregate lists a dead letter that contains its id."""
    if is_about_aggregate(component, aggregate, stored):
        return True
    if not isinstance(aggregate.id, UUID):
        return False
    # Any other mention of a UUID counts, as in a malformed message, unless it means another kind.
    namesakes = _namesakes(component, aggregate)
    return not any(is_about_aggregate(component, other, stored) for other in namesakes)


def _read_tasks(
    component: Component, waiting: WaitingCommands, aggregate: AggregateReference
) -> list[WaitingCommandView]:
    tasks = (
        task
        for task in waiting.tasks_containing(str(aggregate.id))
        if is_task_naming(component, aggregate, task.command)
    )
    return list(islice(tasks, MAX_ITEMS_PER_REPORT_LIST))


def _read_dead_letters(
    component: Component,
    database: Database,
    aggregate: AggregateReference,
    searched_letters: DeadLetterSelection,
) -> list[LetterSummary]:
    selection = restrict_to_aggregate(
        searched_letters, component, str(aggregate.id), aggregate.type
    )
    selection = replace(selection, is_of_aggregate=partial(_is_letter_of, component, aggregate))
    reader = DeadLetterReader(database, component.settings.component_name)
    letters = reader.newest(selection, MAX_ITEMS_PER_REPORT_LIST)
    return [summarize_dead_letter(letter) for letter in letters]


def _describe_lock_holders(
    database: Database, aggregate: AggregateReference, waiting: list[WaitingCommandView]
) -> list[str]:
    """Return a sentence for each session that may hold the lock for which a command waits."""
    blocked = [row for row in waiting if row.reason == Reason.LOCK]
    if not blocked:
        return []
    wait_list = LockBlockedWaitList(
        aggregate.id, len(blocked), blocked[0].since, aggregate.type, aggregate.table_name
    )
    sentences = []
    for holder in find_lock_holders(database, [wait_list])[:MAX_LOCK_HOLDERS_SHOWN]:
        identity = ", ".join(name for name in (holder.user, holder.application) if name)
        tables = ", ".join(holder.tables)
        sentences.append(f"PostgreSQL session {holder.pid} ({identity}) holds locks on {tables}.")
    return sentences
