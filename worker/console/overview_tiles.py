"""Builds the figures of the overview from a sample. A value that was not measured is `unknown`.

The colours come from the doctor's findings. Only a trouble that a process reports is amber without.
A figure is red if a finding about it is `wrong`, amber if one is `warning` or `unknown`, and
otherwise green. But a zero is never red: it would only repeat the verdict above it.
"""

from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Literal, NamedTuple

from persistence.config.project import cli_program_name
from persistence.engine.queries import MAX_COUNTED_ROWS
from persistence.operations.status import WorkStatus
from persistence.processes.reports import ProcessStatus
from persistence.processes.states import ProcessState
from persistence.waiting.reports.states import WaitState
from worker.component import Component
from worker.console.samples import MetricsSample
from worker.operations.doctor.findings import FINDING_OK, FINDING_WRONG
from worker.operations.doctor.processes import describe_consumer_states
from worker.operations.waiting import describe_states
from worker.runtime.units import format_duration, format_estimate

UNKNOWN = "unknown"
MIN_MENTIONED_DELAY_SECONDS = 5

_ZEROS = ("0", "0.0")
_DATABASE_UNREADABLE = "The database cannot be read."
_BACKLOG_TITLES = (
    "Commands per second",
    "Oldest unsent event",
    "Retrying or blocked",
    "Dead letters",
)

_STALL_CODES = ("handler-hangs", "consumer-*", "takeover-pending")
_STANDSTILL_CODES = (*_STALL_CODES, "no-consumer", "queue-missing", "broker-unavailable")
# The codes of the doctor's problems that colour each tile. `*` stands for any text.
CODES_BY_TITLE = {
    "Commands per second": (*_STANDSTILL_CODES, "commands-failing"),
    "Oldest unsent event": ("events-late",),
    "Oldest unsent publication": ("publication*",),
    "Retrying or blocked": ("commands-overdue", "commands-failing", "commands-locked"),
    "Dead letters": ("dead-letters", "dead-letter-cause"),
    "Tasks": ("*task*",),
    "Subscribed events": ("*subscription*", "*binding*", "only-*", "foreign-queue-*"),
    "Database": ("database-*", "schema-*", "migration-missing", "incoming-late"),
    "Broker": ("broker-*", "queue-missing", "exchange-missing", "command-queue-unchecked"),
    "Consumers": (
        *_STANDSTILL_CODES,
        "command-queue-unchecked",
        "several-active-consumers",
        "slow-handlers",
    ),
    "Relay": ("no-relay", "relay-blocked"),
}

Colour = Literal["", "good", "warm", "bad"]  # CSS classes: neutral, green, amber and red.
Findings = Sequence[Mapping[str, str]]  # as the user may see them


class Tile(NamedTuple):
    """One figure of the overview, with an explanation and the page that has the details."""

    title: str
    value: str
    detail: str = ""
    page: str = ""
    colour: Colour = ""


class Figures(NamedTuple):
    """The tiles of the overview, and the parts of its line about servers and processes."""

    tiles: list[Tile]
    services: list[Tile]


def build_unknown_figures() -> Figures:
    """Build the figures for the case that there is no recent sample."""
    return Figures(
        tiles=[Tile(title, UNKNOWN, "No recent measurement.") for title in _BACKLOG_TITLES],
        services=[Tile(title, UNKNOWN) for title in ("Database", "Broker", "Consumers", "Relay")],
    )


def build_figures(sample: MetricsSample, findings: Findings, component: Component) -> Figures:
    """Build the figures for a recent sample, and for its findings."""
    work = sample.work
    if work:
        tiles = [
            _rate_tile(sample.rates),
            _outbox_tile(work),
            _waiting_tile(work, sample.oldest_waiting),
            _dead_letter_tile(work),
        ]
    else:
        tiles = [Tile(title, UNKNOWN, _DATABASE_UNREADABLE) for title in _BACKLOG_TITLES]
    if component.definition.relayed_exchanges or (work and work.publications):
        tiles.append(_publication_tile(work))
    if component.handler_by_task or (work and work.tasks):
        tiles.append(_task_tile(work))
    if component.definition.subscriptions:
        tiles.append(_subscription_tile(sample, findings))
    broker = _broker_tile(sample, is_stalled=bool(_select_problems(findings, _STALL_CODES)))
    services = [_database_tile(sample), broker, _consumer_tile(sample), _relay_tile(work)]
    return Figures(
        tiles=[_add_colour(tile, findings) for tile in tiles],
        services=[_add_colour(tile, findings) for tile in services],
    )


def _add_colour(tile: Tile, findings: Findings) -> Tile:
    """Colour a tile by its worst problem. Without one, it is green unless it shows a trouble."""
    # An aborted check may have missed a problem of any tile.
    problems = _select_problems(findings, (*CODES_BY_TITLE[tile.title], "checks-aborted"))
    if any(problem["state"] == FINDING_WRONG for problem in problems):
        return tile if tile.value in _ZEROS else tile._replace(colour="bad")
    if problems:
        return tile._replace(colour="warm")
    return tile if tile.value == UNKNOWN or tile.colour else tile._replace(colour="good")


def _select_problems(findings: Findings, codes: Sequence[str]) -> Findings:
    problems = (finding for finding in findings if finding["state"] != FINDING_OK)
    return [each for each in problems if any(fnmatchcase(each["code"], code) for code in codes)]


def _rate_tile(rates: Mapping[str, float]) -> Tile:
    applied, rejected, failed, retrying = (
        rates.get(result, 0.0) for result in ("applied", "rejected", "failed", "retrying")
    )
    detail = (
        f"Applied {applied:.1f}, rejected {rejected:.1f}, failed {failed:.1f},"
        f" retrying {retrying:.1f}. Tasks and deadlines count only when they end."
    )
    total = sum(rate for result, rate in rates.items() if result != "scheduled")
    return Tile("Commands per second", f"{total:.1f}", detail)


def _outbox_tile(work: WorkStatus) -> Tile:
    age = work.oldest_event
    value = "none" if age is None else format_duration(max(0.0, age))
    detail = f"Events and replies in the outbox: {_format_count(work.outbox)}."
    return Tile("Oldest unsent event", value, detail)


def _publication_tile(work: WorkStatus | None) -> Tile:
    title = "Oldest unsent publication"
    if work is None:
        return Tile(title, UNKNOWN, _DATABASE_UNREADABLE)
    ages = [backlog.age for backlog in work.publications]
    value = format_duration(max(ages)) if ages else "none"
    detail = f"Publications in the outbox: {_format_count(work.publication_count)}."
    return Tile(title, value, detail)


def _waiting_tile(work: WorkStatus, oldest_seconds: float | None) -> Tile:
    sentences = []
    if oldest_seconds is not None:
        sentences.append(f"Longest wait: {format_duration(oldest_seconds)}.")
    overdue_seconds = work.overdue or 0
    if overdue_seconds >= MIN_MENTIONED_DELAY_SECONDS:
        sentences.append(f"A command is overdue by {format_duration(overdue_seconds)}.")
    if states := describe_states(work.commands, is_estimate=work.is_estimate):
        sentences.append(f"Waiting commands: {states}.")
    sentences.append("Tasks are not counted.")
    count = _format_count(work.commands[WaitState.RETRYING] + work.commands[WaitState.BLOCKED])
    return Tile("Retrying or blocked", count, " ".join(sentences), "/waiting")


def _dead_letter_tile(work: WorkStatus) -> Tile:
    total = sum(work.dead_letters.values())
    sentences = []
    if work.newest_dead_letter is not None:
        sentences.append(f"Newest: {format_duration(work.newest_dead_letter)} ago.")
    if total > work.alerting:
        sentences.append(f"On hold or cancelled: {total - work.alerting:,}.")
    return Tile("Dead letters", _format_count(total), " ".join(sentences), "/groups")


def _task_tile(work: WorkStatus | None) -> Tile:
    if work is None:
        return Tile("Tasks", UNKNOWN, _DATABASE_UNREADABLE)
    counts = work.tasks_by_state
    is_estimate = any(status.is_estimate for status in work.tasks)
    detail = describe_states(counts, is_estimate=is_estimate)
    total = counts.total()
    value = format_estimate(total, is_estimate=True) if is_estimate else _format_count(total)
    return Tile("Tasks", value, detail, "/waiting#tasks")


def _database_tile(sample: MetricsSample) -> Tile:
    if sample.is_database_slow:
        return Tile("Database", "slow", sample.database_error or "", "/doctor")
    if sample.database_error:
        return Tile("Database", "unavailable", sample.database_error)
    return Tile("Database", "connected", _describe_incoming(sample.work))


def _describe_incoming(work: WorkStatus | None) -> str:
    if work is None or work.oldest_incoming is None:
        return ""
    return (
        f"Incoming commands not taken yet: {_format_count(work.incoming)}."
        f" Oldest: {format_duration(work.oldest_incoming)}."
    )


def _broker_tile(sample: MetricsSample, is_stalled: bool) -> Tile:
    if sample.broker_error:
        return Tile("Broker", "unavailable", sample.broker_error)
    if sample.queued is None:
        detail = "The command queue is missing or inaccessible."
        return Tile("Broker", "connected", detail, "/doctor")
    unacknowledged = _describe_unacknowledged(sample, is_stalled)
    detail = f"Ready: {sample.queued:,}. Unacknowledged: {unacknowledged}."
    return Tile("Broker", "connected", detail)


def _describe_unacknowledged(sample: MetricsSample, is_stalled: bool) -> str:
    """Describe the number of unacknowledged commands, which both of its sources report late.

    The management API and the active consumers each report a number, and the larger one is shown.
    The plot uses only that of the management API.
    """
    if not sample.consumers:
        return "0"  # RabbitMQ has requeued any that a consumer last reported.
    consumers = _running_processes(sample.work, "consumer") if sample.work else []
    reported_count = sum(consumer.held for consumer in consumers if consumer.is_active)
    count = max(sample.held or 0, reported_count)
    if count:
        return f"at least {count:,}"
    if sample.held is None or sample.work is None or is_stalled:
        return UNKNOWN
    return "0"


def _subscription_tile(sample: MetricsSample, findings: Findings) -> Tile:
    title = "Subscribed events"
    if sample.queued_events is None:
        value, detail = UNKNOWN, "The queue cannot be read."
    else:
        value, detail = f"{sample.queued_events:,}", "Events that are ready in the queue."
    if problems := _select_problems(findings, CODES_BY_TITLE[title]):
        detail = problems[0]["sentence"]
    return Tile(title, value, detail, "/doctor")


def _consumer_tile(sample: MetricsSample) -> Tile:
    if sample.work is None:
        return Tile("Consumers", UNKNOWN, _DATABASE_UNREADABLE)
    consumers = _running_processes(sample.work, "consumer")
    if sample.consumers is None and not consumers:
        return Tile("Consumers", UNKNOWN, "The command queue cannot be read.")
    count = len(consumers) or sample.consumers
    if not count:
        return Tile("Consumers", "not running", _how_to_start(), "/processes")
    troubled = [consumer for consumer in consumers if consumer.trouble]
    if troubled:
        active = [consumer for consumer in troubled if consumer.is_active]
        detail = _describe_trouble(active or troubled)
    elif consumers:
        detail = describe_consumer_states(consumers)
    else:
        detail = ""
    return Tile("Consumers", str(count), detail, "/processes", "warm" if troubled else "")


def _relay_tile(work: WorkStatus | None) -> Tile:
    if work is None:
        return Tile("Relay", UNKNOWN, _DATABASE_UNREADABLE)
    if blocked := work.blocked_relays:
        return Tile("Relay", "blocked", _describe_trouble(blocked), "/processes")
    troubled = [
        each for each in _running_processes(work, "relay") if each.is_active and each.trouble
    ]
    if work.relay_works:
        return Tile(
            "Relay",
            "running",
            _describe_trouble(troubled),
            "/processes",
            "warm" if troubled else "",
        )
    return Tile("Relay", "not running", _how_to_start(), "/processes")


def _describe_trouble(processes: list[ProcessStatus]) -> str:
    """Name the first process's problem, and all the processes that have it."""
    troubles = [(process.name, process.trouble.label) for process in processes if process.trouble]
    if not troubles:
        return ""
    first_trouble = troubles[0][1]
    names = [name for name, trouble in troubles if trouble == first_trouble]
    return f"{', '.join(names)}: {first_trouble}"


def _running_processes(work: WorkStatus, role: str) -> list[ProcessStatus]:
    return [
        each for each in work.processes if each.role == role and each.state is not ProcessState.GONE
    ]


def _format_count(count: int) -> str:
    """Format a number of rows. The queries stop counting at `MAX_COUNTED_ROWS`."""
    return f"at least {count:,}" if count >= MAX_COUNTED_ROWS else f"{count:,}"


def _how_to_start() -> str:
    return f"Start one with: {cli_program_name()} run"
