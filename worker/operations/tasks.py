"""The facts and warnings that operators get when they replay, correct or cancel tasks."""

from collections import Counter
from collections.abc import Collection, Sequence
from uuid import UUID

from persistence.aggregates.reference import AggregateReference
from persistence.config.project import cli_program_name
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.dead_letters.store import DEAD_LETTER_KIND_CANCELLED, DeadLetterView
from persistence.engine.database import Database
from persistence.inbox.reader import CommandReader
from persistence.processes import reports
from persistence.stored_messages import StoredCommand
from persistence.waiting.kinds import FROM_SENDER
from persistence.waiting.tasks.claims import UNKNOWN_RESULT_NOTICE
from persistence.waiting.tasks.pauses import read_paused_types
from worker.component import Component
from worker.operations.aggregate_lookup import possible_aggregates
from worker.operations.foreign_events import stored_foreign_event
from worker.operations.letters import message_of_dead_letter
from worker.operations.mentions import only_aggregate_named_by_task
from worker.runtime.units import format_count_with_noun

NO_TASK_PROCESS_NOTICE = "No task process is running."
REPLAYED_TASK_NOTICE = (
    "This is a task: its work may have been done before. It runs again with the same command_id."
)
CORRECTED_TASK_WARNING = (
    "This is a task: its work may have been done before, and correcting it changes its id."
    " A system that uses the command_id as an idempotency key will do the work again."
)


def is_task_letter(component: Component, letter: DeadLetterView) -> bool:
    """Return whether a dead letter holds a task of this release, and not a sender's message."""
    if letter.type not in component.codec.task_class_by_type:
        return False
    return (
        message_of_dead_letter(letter).origin is not FROM_SENDER
        and stored_foreign_event(letter) is None
    )


def count_task_letters(
    component: Component, reader: DeadLetterReader, letter_ids: Sequence[int]
) -> Counter[str]:
    """Count the tasks among these dead letters, by their type."""
    if not component.codec.task_class_by_type:
        return Counter()
    letters = reader.find_many(letter_ids)
    return Counter(letter.type or "" for letter in letters if is_task_letter(component, letter))


def count_cancelled_tasks_that_may_have_run(
    reader: DeadLetterReader, command_ids: Collection[UUID], after_letter_id: int
) -> int:
    """Count the cancelled commands whose new dead letter says that their work may be done."""
    selection = DeadLetterSelection(
        kind=DEAD_LETTER_KIND_CANCELLED, text=UNKNOWN_RESULT_NOTICE, after=after_letter_id
    )
    return sum(
        letter.command_id in command_ids and UNKNOWN_RESULT_NOTICE in letter.reason
        for letter in reader.walk(selection)
    )


def is_task_process_running(database: Database, component_name: str) -> bool:
    """Return whether a task process has reported recently, and has not stopped since."""
    return bool(reports.running_task_processes(reports.list_processes(database, component_name)))


def why_tasks_cannot_run(
    database: Database, component_name: str, types: Collection[str]
) -> str | None:
    """Return the obstacle to running tasks of these types, with its remedy; None without one."""
    if not types:
        return None
    program = cli_program_name()
    for task_type in sorted(read_paused_types(database, component_name)):
        if task_type in types:
            return f"{task_type} is paused. Run `{program} resume {task_type}`."
    if not is_task_process_running(database, component_name):
        return f"{NO_TASK_PROCESS_NOTICE} Start `{program} tasks`."
    return None


def replayed_tasks_notice(count: int) -> str:
    """Return the warning for a replay of many dead letters, of which `count` are tasks."""
    return (
        f"This includes {format_count_with_noun(count, 'task')} whose work may have been done"
        " before. Each gets one attempt, with the same command_id."
    )


def cancelled_tasks_notice(count: int) -> str:
    """Return the warning for the cancelling of `count` tasks that were claimed or replayed."""
    return (
        f"This includes {format_count_with_noun(count, 'task')} whose work may have been done."
        " Cancelling neither stops a running attempt nor undoes it."
    )


def find_subject_of_task(
    component: Component, database: Database, letter: DeadLetterView
) -> AggregateReference | None:
    """Return the aggregate to which a task's dead letter belongs, or None."""
    commands = CommandReader(database, component.settings.component_name)
    row = commands.find(letter.command_id) if letter.command_id else None
    if row is None or row.subject is None:  # A dead letter can outlive its row in the inbox.
        stored = StoredCommand(letter.body, letter.properties)
        return only_aggregate_named_by_task(component, stored)
    return next(iter(possible_aggregates(component, row.subject.id, row.subject.type)), None)
