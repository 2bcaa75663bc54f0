"""Turns metrics samples into the SVG line plots of the web console's overview page."""

from collections.abc import Sequence
from math import floor, log10
from typing import NamedTuple

from worker.console.sampling import POINTS_PER_PLOT, MetricsSample

PLOTTED_COMMAND_RESULTS = ("applied", "rejected", "failed", "retrying")

PlotSeries = Sequence[float | None]  # The values of one line, oldest first. None is a gap.


class Plot(NamedTuple):
    """A line plot for the overview page. `svg_paths` has the path data of each line by name."""

    title: str
    axis_maximum: float
    svg_paths: dict[str, str]


def build_plots(samples: list[MetricsSample]) -> list[Plot]:
    """Build the plots of command rates, waiting messages and dead letters."""
    rates = {
        result: _commands_per_second_series(samples, result) for result in PLOTTED_COMMAND_RESULTS
    }
    # Samples from before the console's start have no `work`.
    backlog: dict[str, PlotSeries] = {
        "queued": [_count_messages_in_command_queue(sample) for sample in samples],
        "waiting": [sample.work.retries if sample.work else None for sample in samples],
        "outbox": [sample.work.outbox if sample.work else None for sample in samples],
    }
    return [
        _build_plot("Commands a second", rates),
        _build_plot("Messages that wait", backlog),
        _build_plot("Dead letters", {"dead": [sample.dead for sample in samples]}),
    ]


def _commands_per_second_series(samples: list[MetricsSample], result: str) -> PlotSeries:
    """Return a time series of commands per second that ended with one result, such as `applied`."""
    return [None if sample.database_error else sample.rates.get(result, 0.0) for sample in samples]


def _count_messages_in_command_queue(sample: MetricsSample) -> int | None:
    """Return the sum of ready and unacknowledged messages, or None if it is unknown."""
    if sample.queued is None:
        return None
    return sample.queued + (sample.held or 0)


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
