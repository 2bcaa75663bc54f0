from collections.abc import Mapping
from typing import Any

from prometheus_client import Metric
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily

Value = float | Mapping[Any, float]  # a number, or one a label, or a tuple of labels
Kind = type[GaugeMetricFamily | CounterMetricFamily]

PREFIX = "component"


def family(
    name: str, about: str, value: Value, label: str = "", kind: Kind = GaugeMetricFamily
) -> Metric:
    """`label`: its name, or several with a space between."""
    if not isinstance(value, Mapping):
        return kind(f"{PREFIX}_{name}", about, value)
    metric = kind(f"{PREFIX}_{name}", about, labels=label.split())
    for key, number in value.items():
        metric.add_metric(key if isinstance(key, tuple) else [key], number)
    return metric
