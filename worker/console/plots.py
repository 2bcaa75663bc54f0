"""Turns metrics samples into the SVG line plots of the web console's overview page."""

from collections.abc import Sequence
from datetime import datetime
from itertools import pairwise
from math import floor, log10
from typing import NamedTuple

from persistence.operations.status import WorkStatus
from worker.console.samples import POINTS_PER_PLOT, MetricsSample

PLOTTED_COMMAND_RESULTS = ("applied", "rejected", "failed", "retrying")

PlotSeries = Sequence[float | None]  # The values of one line, oldest first. None is a gap.


class Plot(NamedTuple):
    """A line plot for the overview page. `svg_paths` has the path data of each line by name."""

    title: str
    axis_maximum: float
    svg_paths: dict[str, str]


def build_plots(
    samples: list[MetricsSample], step_seconds: float, now: datetime, *, has_tasks: bool = False
) -> list[Plot]:
    """Build the plots of command rates, backlog and dead letters. Their right edge is `now`."""
    points = _with_gaps(samples, step_seconds, now)
    rates = {
        result: _commands_per_second_series(points, result) for result in PLOTTED_COMMAND_RESULTS
    }
    # Samples from before the console's start have no `work`.
    works = [point.work if point else None for point in points]
    backlog: dict[str, PlotSeries] = {
        "ready": [point.queued if point else None for point in points],
        "unacknowledged": [_count_unacknowledged(point) if point else None for point in points],
        "waiting": [work.retries if work else None for work in works],
        "outbox": [work.outbox if work else None for work in works],
    }
    tasks = [_count_tasks(work) if work else None for work in works]
    if has_tasks or any(tasks):
        backlog["tasks"] = tasks
    publications = [work.publication_count if work else None for work in works]
    incoming = [work.incoming if work else None for work in works]
    subscribed = [point.queued_events if point else None for point in points]
    # Many components have none of this work, so each line appears only when there is some.
    rare_lines: dict[str, PlotSeries] = {
        "publications": publications,
        "incoming": incoming,
        "subscribed": subscribed,
    }
    backlog |= {name: series for name, series in rare_lines.items() if any(series)}
    return [
        _build_plot("Commands per second", rates),
        _build_plot("Backlog", backlog),
        _build_plot("Dead letters", {"dead": [point.dead if point else None for point in points]}),
    ]


def _with_gaps(
    samples: list[MetricsSample], step_seconds: float, now: datetime
) -> list[MetricsSample | None]:
    """Insert None for each step without a sample, so that the time axis stays right."""
    points: list[MetricsSample | None] = []
    for sample, following in pairwise([*samples, MetricsSample(now)]):
        steps = round((following.at - sample.at).total_seconds() / step_seconds)
        points.append(sample)
        points.extend([None] * min(steps - 1, POINTS_PER_PLOT))
    return points[-POINTS_PER_PLOT:]


def _commands_per_second_series(points: list[MetricsSample | None], result: str) -> PlotSeries:
    """Return a time series of commands per second that ended with one result, such as `applied`."""
    return [
        point.rates.get(result, 0.0) if point and not point.database_error else None
        for point in points
    ]


def _count_tasks(work: WorkStatus) -> int:
    """Count the unfinished tasks, except those that only wait for their date."""
    return sum(tasks.total - tasks.scheduled for tasks in work.tasks)


def _count_unacknowledged(sample: MetricsSample) -> int | None:
    """Return RabbitMQ's number of unacknowledged commands, or None if it is unknown."""
    return 0 if sample.consumers == 0 else sample.held


def _build_plot(title: str, lines: dict[str, PlotSeries]) -> Plot:
    values = [value for series in lines.values() for value in series if value]
    axis_maximum = _round_up_for_axis(max(values, default=0))
    svg_paths = {
        name: svg_path_data_for_series(series, axis_maximum) for name, series in lines.items()
    }
    return Plot(title, axis_maximum, svg_paths)


def _round_up_for_axis(value: float) -> float:
    """Round a value up to 1, 2 or 5 times a power of ten. The result is at least 1."""
    magnitude = 10.0 ** floor(log10(max(value, 1)))
    return next(magnitude * factor for factor in (1, 2, 5, 10) if magnitude * factor >= value)


def svg_path_data_for_series(series: PlotSeries, axis_maximum: float) -> str:
    """Return the SVG path data for a line, scaled to a height of 1 and aligned to the right."""
    segments = []
    is_after_gap = True
    for x, value in enumerate(series, start=POINTS_PER_PLOT - len(series)):
        if value is not None:
            path_command = "M" if is_after_gap else "L"
            segments.append(f"{path_command}{x} {1 - value / axis_maximum:.3f}")
        is_after_gap = value is None
    return "".join(segments)
