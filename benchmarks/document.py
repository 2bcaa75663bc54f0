"""The chart in `maintainers/benchmarks.md`; the figures of that page are written by hand."""

from pathlib import Path

from benchmarks.chart import chart
from benchmarks.results import Results
from benchmarks.systems import CEILINGS, DEADLINE_SYSTEMS, ON_SQLITE, OURS

_CHART = Path(__file__).parents[1] / "maintainers/benchmarks.svg"


def write(results: Results) -> None:
    """Draw the chart anew from what this run has measured: the peers, and ours by its defaults."""
    default, *others = OURS
    left_out = (*ON_SQLITE, *DEADLINE_SYSTEMS, *CEILINGS, *others)
    rates = {
        "ours, in order" if name == default else name: rate
        for name in results.throughput
        if name not in left_out and (rate := results.rate(name))
    }
    if rates:
        title = "Commands a second"
        _CHART.write_text(chart(title, rates))
