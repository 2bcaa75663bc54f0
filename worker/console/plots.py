"""The plots of the overview."""

from collections.abc import Sequence
from math import floor, log10
from typing import Any

from worker.console.sampling import HOUR, Sample

ENDINGS = "applied", "rejected", "failed", "retrying"

Values = Sequence[float | None]


def _plots(samples: list[Sample]) -> list[dict[str, Any]]:
    """Return each plot with its lines by their kind, and the value at its top."""
    plots: dict[str, dict[str, Values]] = {
        "Commands a second": {
            ending: [None if s.database_error else s.rates.get(ending, 0.0) for s in samples]
            for ending in ENDINGS
        },
        "Messages that wait": {  # of the time before the first look there is no work
            "queued": [None if s.queued is None else s.queued + (s.held or 0) for s in samples],
            "waiting": [s.work.retries if s.work else None for s in samples],
            "outbox": [s.work.outbox if s.work else None for s in samples],
        },
        "Dead letters": {"dead": [s.dead for s in samples]},
    }
    drawn = []
    for title, lines in plots.items():
        most = max((v for values in lines.values() for v in values if v), default=0)
        unit = 10.0 ** floor(log10(max(most, 1)))
        top = next(unit * factor for factor in (1, 2, 5, 10) if unit * factor >= most)
        paths = {kind: path(values, top) for kind, values in lines.items()}
        drawn.append({"title": title, "top": top, "lines": paths})
    return drawn


def path(values: Values, top: float) -> str:
    """Return a line of SVG, 1 high; the latest value is at the right, a missing one is a gap."""
    points, command = [], "M"
    for place, value in enumerate(values, start=HOUR - len(values)):
        if value is not None:
            points.append(f"{command}{place} {1 - value / top:.3f}")
        command = "M" if value is None else "L"
    return "".join(points)
