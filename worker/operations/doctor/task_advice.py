"""Judges the called system by the recent attempts of tasks, and chooses the doctor's advice."""

import shlex
from enum import Enum, auto

from persistence.config.project import cli_program_name
from persistence.processes.task_reports import AttemptReport
from worker.definition.task_handler import TaskHandlerClass, rate_limit_of

# From this share of refused attempts on, the called system gets too many calls.
MIN_SHARE_OF_REFUSALS = 0.25
# A system that limits its rate lets a call pass now and then. One that is down does not.
MIN_SECONDS_WITHOUT_SUCCESS = 10

_MOSTLY_FAILED = "In the last minute, most attempts have failed"


class Condition(Enum):
    """The state of the called system, judged by the attempts of the last minute."""

    WORKS = auto()  # also if there were none
    REFUSES = auto()
    MOSTLY_FAILS = auto()
    ALWAYS_FAILS = auto()


def judge_condition(attempts: AttemptReport, now: float) -> Condition:
    """Judge the attempts at a Unix time. Errors of earlier attempts may have been repaired."""
    refusals = attempts.overloaded + attempts.deferred
    if refusals and refusals >= MIN_SHARE_OF_REFUSALS * attempts.per_second:
        return Condition.REFUSES
    if attempts.failed <= attempts.succeeded:
        return Condition.WORKS
    if now - (attempts.last_success_at or 0) < MIN_SECONDS_WITHOUT_SUCCESS:
        return Condition.MOSTLY_FAILS
    return Condition.ALWAYS_FAILS


def advise_on_backlog(handler: TaskHandlerClass, condition: Condition, more_calls: str) -> str:
    """Return the advice `more_calls` only if the called system takes the present ones."""
    if condition is Condition.WORKS:
        return more_calls
    if condition is Condition.REFUSES:
        return advise_fewer_calls(handler)
    return f"{_MOSTLY_FAILED}, so more calls would not help. {_advise_limit_if_needed(handler)}"


def advise_on_failures(
    handler: TaskHandlerClass | None, task_type: str, condition: Condition
) -> str:
    """Return the advice for the failed tasks of a type that is not paused."""
    retry = f"run `{command_for_failed_tasks('now', task_type)}` to retry them at once."
    if handler is None:
        return f"After the repair, {retry}"
    if condition is Condition.REFUSES:
        return advise_fewer_calls(handler)
    if condition is Condition.MOSTLY_FAILS:
        return f"{_MOSTLY_FAILED}, but some have succeeded. {_advise_limit_if_needed(handler)}"
    retry += warn_of_burst(handler)
    if condition is Condition.ALWAYS_FAILS:
        pause = f"{cli_program_name()} pause {shlex.quote(task_type)}"
        return (
            "No recent attempt has succeeded. Check the called system, these tasks, and the last"
            f" deployment. `{pause}` stops the calls, so that no task is given up."
            f" After the repair, {retry}"
        )
    return f"Find out whether the error still occurs. After the repair, {retry}"


def advise_fewer_calls(handler: TaskHandlerClass) -> str:
    return (
        "In the last minute, the called system has refused many calls. To call it less often,"
        f" {_set_limit(handler)}. The console shows how many succeed a second. The tasks are"
        " retried without your help."
    )


def warn_of_burst(handler: TaskHandlerClass | None) -> str:
    """Return a further sentence for advice that starts many tasks at once, if one is needed."""
    if handler is None or rate_limit_of(handler):
        return ""
    return (
        f" That is a burst of calls. If the called system limits them, first {_set_limit(handler)}."
    )


def command_for_failed_tasks(action: str, task_type: str) -> str:
    return f"{cli_program_name()} waiting {action} --all --failed --type {shlex.quote(task_type)}"


def _advise_limit_if_needed(handler: TaskHandlerClass) -> str:
    return f"Read the error. Only if it says that there are too many calls, {_set_limit(handler)}."


def _set_limit(handler: TaskHandlerClass) -> str:
    name = f"{handler.__qualname__}.rate_limit"
    if rate := rate_limit_of(handler):
        return f"deploy a `{name}` below the present {rate}"
    return f"deploy a `{name}`, such as `Rate(5, per=timedelta(seconds=1))`"
