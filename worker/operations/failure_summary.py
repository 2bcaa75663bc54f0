"""Describe failing commands and tasks alike for `doctor`, the overview and the handover."""

import re
from collections.abc import Mapping
from datetime import UTC, datetime
from urllib.parse import urlencode

from persistence.config.masking import mask_secrets
from persistence.operations.status import WorkStatus
from persistence.processes.releases import RunningRelease, has_unknown_version
from persistence.waiting.reports.task_status import TaskTypeStatus
from worker.runtime.units import format_count_with_noun, format_duration, format_utc_time

MAX_NAMED_TYPES = 3
# Failures that begin within this time after a start of the consumers are related to that start.
MAX_SECONDS_FROM_START_TO_FAILURE = 600

# Errors are stored on one line, with their line breaks escaped.
_LINE_BREAK = re.compile(r"[\r\n]|\\x0[ad]")


def first_line_of_error(error: str) -> str:
    """Return an error's first line that has text. Secrets are masked first, while still whole."""
    lines = (line.strip() for line in _LINE_BREAK.split(mask_secrets(error)))
    return next(filter(None, lines), "")


def error_on_one_line(error: str) -> str:
    """Return a whole error on one line, without secrets and without a final full stop."""
    return " ".join(_LINE_BREAK.sub(" ", mask_secrets(error)).split()).rstrip(".")


def describe_failing_commands(work: WorkStatus) -> str:
    """Return a headline, and sentences with the types, the blocked commands and the releases.

    The text quotes no error, so every user may see it.
    """
    total = sum(work.failing_by_type.values())
    sentences = [
        f"{format_count_with_noun(total, 'command')} failed and will be retried.",
        _describe_types(work.failing_by_type),
    ]
    if blocked := work.blocked:
        verb = "is" if blocked == 1 else "are"
        sentences.append(
            f"{format_count_with_noun(blocked, 'more command')} {verb} blocked behind"
            f" {'it' if total == 1 else 'them'} ({total + blocked:,} in total)."
        )
    sentences += map(_describe_release, work.releases)
    if work.releases:
        sentences.append(_describe_start(work.releases[0].started_at, work.failing_since))
    return " ".join(sentences)


def describe_failing_tasks(tasks: TaskTypeStatus) -> str:
    """Return a headline, and a sentence with the type. The text quotes no error."""
    counted = format_count_with_noun(tasks.failing, "task")
    return f"{counted} failed and will be retried. Type: {tasks.type}."


def page_of_type(task_type: str) -> str:
    """Return the path of the console page that lists the tasks of one type."""
    return f"/waiting?{urlencode({'type': task_type})}"


def _describe_types(count_by_type: Mapping[str, int]) -> str:
    if len(count_by_type) == 1:
        return f"Type: {next(iter(count_by_type))}."
    counts = list(count_by_type.items())
    parts = [f"{name} ({count:,})" for name, count in counts[:MAX_NAMED_TYPES]]
    other_count = sum(count for _, count in counts[MAX_NAMED_TYPES:])
    if other_count:
        parts.append(f"others ({other_count:,})")
    return f"Types: {', '.join(parts)}."


def _describe_release(release: RunningRelease) -> str:
    if has_unknown_version(release.name):
        return "The project's version is unknown, so any restart may have been a deployment."
    since = f"{release.since.astimezone(UTC):%Y-%m-%d %H:%M} UTC"
    if release.previous is None:
        return f"Release {release.name} has been running since {since} or earlier."
    return f"Release {release.name} has been running since {since} (before: {release.previous})."


def _describe_start(started_at: datetime, failing_since: datetime | None) -> str:
    """Return a sentence on when the consumers started, and whether the failures began then."""
    start = f"The consumers were started at {format_utc_time(started_at)} UTC"
    if failing_since is None:
        return f"{start}."
    delay_seconds = (failing_since - started_at).total_seconds()
    if 0 <= delay_seconds <= MAX_SECONDS_FROM_START_TO_FAILURE:
        return f"{start}, and these failures began {format_duration(delay_seconds)} later."
    return f"{start}. The oldest failing command dates from {format_utc_time(failing_since)} UTC."
