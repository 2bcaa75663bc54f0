"""The `worker doctor` checks of tasks and schedules."""

import shlex
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from datetime import UTC, timedelta

from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.operations.status import WorkStatus
from persistence.processes.reports import ProcessStatus, recent_attempts, running_task_processes
from persistence.processes.task_reports import AttemptReport
from persistence.waiting.reports.groups import group_of_pending_tasks
from persistence.waiting.reports.task_status import TaskTypeStatus
from persistence.waiting.tasks.order import find_missing_triggers
from persistence.waiting.tasks.rates import Pace, is_rate_exhausted
from worker.component import Component
from worker.definition.give_up import is_give_up_type
from worker.definition.task_handler import TaskHandlerClass, pace_of
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    DATABASE_CHECK_SUBJECT,
    MAX_DELAY_SECONDS,
    PROCESSES_CHECK_SUBJECT,
    CheckFinding,
    FindingIterator,
)
from worker.operations.doctor.processes import describe_process_problem
from worker.operations.failure_summary import describe_failing_tasks, page_of_type
from worker.operations.schedule_status import ScheduleStatus, describe_last_run, describe_next_run
from worker.operations.tasks import NO_TASK_PROCESS_NOTICE
from worker.operations.waiting import describe_states
from worker.runtime.units import format_count_with_noun, format_duration

# A short burst may fill all threads. It is reported once a task has waited for this long.
MAX_WAIT_FOR_THREAD_SECONDS = 5
# At this share of its rate limit, more threads would not make a class faster.
SHARE_OF_EXHAUSTED_RATE = 0.8
# Fewer deferrals, a second or among all attempts, are the normal use of `RetryLater`.
MIN_REPORTED_DEFERRAL_RATE = 1
MIN_REPORTED_DEFERRAL_SHARE = 0.25


def check_tasks(
    work: WorkStatus,
    handler_by_type: Mapping[str, TaskHandlerClass],
    throttled: Collection[TaskHandlerClass] = (),
) -> FindingIterator:
    """Check the task processes and the stored tasks. A project without tasks gets no finding.

    Args:
        work: The stored tasks and the processes.
        handler_by_type: The handler class of each type of task that this release knows.
        throttled: The result of `find_throttled_handlers`.
    """
    tasks_by_handler: dict[TaskHandlerClass, list[TaskTypeStatus]] = defaultdict(list)
    for tasks in work.tasks:
        if tasks.paused_at:
            yield _explain_pause(tasks, work.age(tasks.paused_at), handler_by_type.get(tasks.type))
        if tasks.type in handler_by_type:
            tasks_by_handler[handler_by_type[tasks.type]].append(tasks)
        elif tasks.total:
            yield _explain_unknown_type(tasks)
        if tasks.failing:
            yield _explain_failing_tasks(tasks, work, handler_by_type.get(tasks.type))
    if not handler_by_type:
        return

    yield BACKLOG_CHECK_SUBJECT.ok("task-counts", _summarize_tasks(work.tasks))
    running = running_task_processes(work.processes)
    healthy_count = sum(process.trouble is None for process in running)
    if not healthy_count:
        known_tasks = [tasks for tasks in work.tasks if tasks.type in handler_by_type]
        yield _explain_missing_process(known_tasks, running)
        return
    yield PROCESSES_CHECK_SUBJECT.ok(
        "task-processes-running", f"Running task processes: {healthy_count}."
    )
    for handler, tasks_of_handler in tasks_by_handler.items():
        types = [name for name, each in handler_by_type.items() if each is handler]
        attempts = recent_attempts(running, types)
        yield from _check_deferrals(handler, attempts)
        thread_count = handler.concurrency * healthy_count
        pace = pace_of(handler)
        has_free_threads = sum(tasks.running for tasks in tasks_of_handler) < thread_count
        # Each of the two signs alone can miss: the first is one sample, the second a minute's mean.
        if pace and ((handler in throttled and has_free_threads) or _is_near_limit(attempts, pace)):
            yield from _check_rate(handler, pace, tasks_of_handler, attempts)
        else:
            yield from _check_threads(handler, tasks_of_handler, attempts, thread_count)


def check_task_triggers(database: Database) -> FindingIterator:
    """Report the missing triggers of those that keep tasks in order."""
    if names := find_missing_triggers(database):
        yield DATABASE_CHECK_SUBJECT.wrong(
            "task-triggers-missing",
            f"Triggers of the table retries are missing or disabled: {', '.join(names)}. Tasks with"
            " an ordering key may overlap, or stay blocked.",
            "See docs/how-to/runbooks.md#task-triggers-missing.",
        )


def _check_deferrals(handler: TaskHandlerClass, attempts: AttemptReport) -> FindingIterator:
    limit = max(MIN_REPORTED_DEFERRAL_RATE, MIN_REPORTED_DEFERRAL_SHARE * attempts.per_second)
    if attempts.deferred >= limit:
        yield BACKLOG_CHECK_SUBJECT.warning(
            "tasks-deferred",
            f"Many attempts of {handler.__qualname__} raise RetryLater."
            f" {_describe_rates(attempts)}",
            f"If the called system gets too many calls, {_deploy_limit(handler)}. The tasks are"
            " retried without your help.",
            page="/waiting#tasks",
        )


def _describe_rates(attempts: AttemptReport) -> str:
    """Describe the recent attempts. The doctor gives these numbers, and guesses no cause."""
    return (
        f"Attempts a second in the last minute: {attempts.succeeded:,.2f} succeeded,"
        f" {attempts.failed:,.2f} failed, {attempts.deferred:,.2f} deferred."
    )


def _deploy_limit(handler: TaskHandlerClass) -> str:
    name = f"{handler.__qualname__}.rate_limit"
    if rate := handler.rate_limit:
        return f"deploy a `{name}` below the present {rate}"
    return f"deploy a `{name}`, such as `Rate(5, per=timedelta(seconds=1))`"


def _advise_on_backlog(more_calls: str) -> str:
    return (
        "Check whether the called system is slow, or refuses calls. Only if it takes more calls,"
        f" {more_calls}. Otherwise let the backlog drain, or create fewer tasks."
    )


def _explain_pause(
    tasks: TaskTypeStatus, seconds: float, handler: TaskHandlerClass | None
) -> CheckFinding:
    command = f"{cli_program_name()} resume {shlex.quote(tasks.type)}"
    remedy = f"The audit shows who has paused it. When the reason is gone, run `{command}`."
    if tasks.paused and handler and not handler.rate_limit:
        remedy += " That is a burst of calls. If the called system limits them,"
        remedy += f" first {_deploy_limit(handler)}."
    return BACKLOG_CHECK_SUBJECT.warning(
        "tasks-paused",
        f"{tasks.type} is paused. The pause began {format_duration(seconds)} ago."
        f" Paused tasks: {tasks.paused:,}.",
        remedy,
        page=f"{page_of_type(tasks.type)}#tasks",
        affected_commands=tasks.paused,
    )


def _summarize_tasks(statuses: Sequence[TaskTypeStatus]) -> str:
    """Return a sentence with the number of tasks of each type in each state."""
    parts = [
        f"{tasks.type}: {describe_states(tasks.count_by_state, is_estimate=tasks.is_estimate)}"
        for tasks in statuses
        if tasks.total
    ]
    return f"Tasks of {'; '.join(parts)}." if parts else "No tasks are waiting or running."


def _describe_due_tasks(statuses: Sequence[TaskTypeStatus]) -> str:
    """Return a phrase such as `3 tasks are due (task.Charge), the oldest for 2 min`."""
    due_count = sum(tasks.due for tasks in statuses)
    types = ", ".join(tasks.type for tasks in statuses if tasks.due)
    delay = format_duration(max(tasks.overdue for tasks in statuses))
    verb = "is" if due_count == 1 else "are"
    counted = format_count_with_noun(due_count, "task")
    return f"{counted} {verb} due ({types}), the oldest for {delay}"


def _explain_missing_process(
    statuses: Sequence[TaskTypeStatus], troubled: Sequence[ProcessStatus]
) -> CheckFinding:
    """Report that no task process works: as `wrong` if tasks are due, otherwise as a warning."""
    if troubled:
        code = "task-processes-unable"
        cause = describe_process_problem(troubled[0])
        problem = f"No task process is able to run tasks. Cause: {cause}."
        remedy = "Check the log of the task process, and restart it if it does not recover."
    else:
        code, problem = "no-task-process", NO_TASK_PROCESS_NOTICE
        remedy = f"Start `{cli_program_name()} tasks` or `{cli_program_name()} run`."
    due_count = sum(tasks.due for tasks in statuses)
    if not due_count:
        return PROCESSES_CHECK_SUBJECT.warning(code, f"{problem} No task is due yet.", remedy)
    sentence = f"{problem} {_describe_due_tasks(statuses)}."
    return PROCESSES_CHECK_SUBJECT.wrong(
        code, sentence, remedy, page="/waiting#tasks", affected_commands=due_count
    )


def find_throttled_handlers(component: Component, database: Database) -> set[TaskHandlerClass]:
    """Return the classes whose rate limit is exhausted now. May raise `PersistenceError`."""
    name = component.settings.component_name
    paces = {handler: pace_of(handler) for handler in component.definition.task_handlers}
    return {
        each for each, pace in paces.items() if pace and is_rate_exhausted(database, name, pace)
    }


def _is_near_limit(attempts: AttemptReport, pace: Pace) -> bool:
    return attempts.per_second * pace.interval >= SHARE_OF_EXHAUSTED_RATE


def _check_rate(
    handler: TaskHandlerClass,
    pace: Pace,
    statuses: Sequence[TaskTypeStatus],
    attempts: AttemptReport,
) -> FindingIterator:
    """Warn if tasks have become due faster than the rate limit allows, so that the wait grows."""
    due_count = sum(tasks.due for tasks in statuses)
    seconds_needed = (due_count - 1) * pace.interval
    is_growing = seconds_needed > max(tasks.due_period for tasks in statuses)
    if not is_growing or max(tasks.overdue for tasks in statuses) <= MAX_WAIT_FOR_THREAD_SECONDS:
        return
    name = handler.__qualname__
    yield BACKLOG_CHECK_SUBJECT.warning(
        "tasks-rate-limited",
        f"The tasks of {name} wait for its rate limit ({handler.rate_limit})."
        f" {_describe_due_tasks(statuses)}. They have become due faster than that, so the"
        f" newest will wait for about {format_duration(seconds_needed)}."
        f" {_describe_rates(attempts)}",
        _advise_on_backlog(f"raise `{name}.rate_limit`"),
        page=page_of_type(statuses[0].type),
        affected_commands=due_count,
    )


def _check_threads(
    handler: TaskHandlerClass,
    statuses: Sequence[TaskTypeStatus],
    attempts: AttemptReport,
    thread_count: int,
) -> FindingIterator:
    """Report due tasks of one handler class that wait although task processes work.

    A warning says that all threads are busy, or that the class is falling behind: some of its tasks
    are running, but another is late. If a task is late and none is running, that is `wrong`.
    """
    delay_seconds = max(tasks.overdue for tasks in statuses)
    due_count = sum(tasks.due for tasks in statuses)
    running_count = sum(tasks.running for tasks in statuses)
    name = handler.__qualname__
    is_late = delay_seconds > MAX_DELAY_SECONDS
    if running_count >= thread_count and delay_seconds > MAX_WAIT_FOR_THREAD_SECONDS:
        code, problem = "task-threads-busy", f"All threads of {name} are busy ({thread_count:,})"
    elif is_late and running_count:
        code = "tasks-behind"
        problem = f"{name} is falling behind. Busy threads: {running_count} of {thread_count}"
    elif is_late:
        yield BACKLOG_CHECK_SUBJECT.wrong(
            "tasks-not-started",
            f"The tasks of {name} are not being started. {_describe_due_tasks(statuses)}.",
            f"Check that the task processes run a release that has {name}. Check their log for"
            " attempts that timed out and still occupy a thread.",
            page="/waiting#tasks",
            affected_commands=due_count,
        )
        return
    else:
        return
    more_calls = f"raise `{name}.concurrency`, or start another `{cli_program_name()} tasks`"
    yield BACKLOG_CHECK_SUBJECT.warning(
        code,
        f"{problem}. {_describe_due_tasks(statuses)}. {_describe_rates(attempts)}",
        _advise_on_backlog(more_calls),
        page=page_of_type(statuses[0].type),
        affected_commands=due_count,
    )


def _explain_failing_tasks(
    tasks: TaskTypeStatus, work: WorkStatus, handler: TaskHandlerClass | None
) -> CheckFinding:
    """Create the warning about tasks of one type whose latest attempt has failed."""
    summary = describe_failing_tasks(tasks)
    if tasks.failing_since and handler and not tasks.paused_at:
        period = handler.retry_for + timedelta(seconds=tasks.paused_seconds)
        gives_up_at = (tasks.failing_since + period).astimezone(UTC)
        summary += f" The oldest is retried until about {gives_up_at:%Y-%m-%d %H:%M} UTC."
    if blocked_count := sum(each.blocked for each in work.tasks):
        summary += f" A failing task holds its ordering key. Blocked tasks: {blocked_count:,}."
    if tasks.failing > 1:  # The rates tell whether all calls fail, or only some.
        summary += f" {_describe_rates(recent_attempts(work.processes, [tasks.type]))}"
    advice = _advise_on_failing_tasks(tasks, handler)
    if blocked_count:
        advice += " Cancel a task that can never succeed, which frees its key."
    return BACKLOG_CHECK_SUBJECT.warning(
        "tasks-failing",
        summary,
        f"{advice} See docs/how-to/runbooks.md#tasks-failing.",
        page=f"{page_of_type(tasks.type)}&failed=1",
        affected_commands=tasks.failing,
    ).with_error("Most frequent error", tasks.error)


def _advise_on_failing_tasks(tasks: TaskTypeStatus, handler: TaskHandlerClass | None) -> str:
    if tasks.paused_at:
        return "Repair the cause, and then resume the type. Paused time does not count."
    if is_give_up_type(tasks.type):  # It cannot be paused.
        return "Repair the method under `@on_give_up`."
    if handler is None:
        return "Repair the cause."
    pause = f"{cli_program_name()} pause {shlex.quote(tasks.type)}"
    return f"Repair the cause. If that takes long, run `{pause}`."


def _command_for_failed(action: str, task_type: str) -> str:
    return f"{cli_program_name()} waiting {action} --all --failed --type {shlex.quote(task_type)}"


def _explain_unknown_type(tasks: TaskTypeStatus) -> CheckFinding:
    """Report stored tasks without a handler. During an upgrade, another release may run them.

    The finding is therefore a warning, and becomes `wrong` only when one of the tasks is late.
    """
    sentence = (
        f"This release has no handler for {format_count_with_noun(tasks.total, 'stored task')}."
        f" Type: {tasks.type}"
    )
    remedy = (
        "Run a task process of a release that has the handler. Or cancel the tasks that have"
        f" failed, with `{_command_for_failed('cancel', tasks.type)}`, and those that are"
        f" due, with `{cli_program_name()} waiting cancel --group"
        f" {group_of_pending_tasks(tasks.type)}`. Neither cancels a task that is only planned."
    )
    page = page_of_type(tasks.type)
    if tasks.overdue <= MAX_DELAY_SECONDS:
        return BACKLOG_CHECK_SUBJECT.warning("unknown-task-type", f"{sentence}.", remedy, page=page)
    return BACKLOG_CHECK_SUBJECT.wrong(
        "unknown-task-type",
        f"{sentence}. The oldest has been due for {format_duration(tasks.overdue)}.",
        remedy,
        page=page,
        affected_commands=tasks.due,
    )


def check_schedule(schedule: ScheduleStatus) -> FindingIterator:
    """Name a schedule's last and next run. Another check reports an overdue one.

    The warning about a failed run lasts until that run is applied, or the next one is due.
    """
    run = schedule.last_run
    if run and run.state in ("failed", "retrying"):
        yield BACKLOG_CHECK_SUBJECT.warning(
            "schedule-failed",
            describe_last_run(schedule.name, run),
            f"`{cli_program_name()} command {run.command_id}` shows the error. Repair the"
            " schedule's function. If the run has become a dead letter, replay that.",
            page=f"/command?id={run.command_id}",
        )
    elif run:
        yield BACKLOG_CHECK_SUBJECT.ok("schedule-last-run", describe_last_run(schedule.name, run))
    yield BACKLOG_CHECK_SUBJECT.ok("schedule-next-run", describe_next_run(schedule))
