"""Builds Prometheus metrics from values that are read at the time of a scrape."""

from collections.abc import Mapping
from typing import Any

from prometheus_client import Metric
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily

METRIC_PREFIX = "component"

# One number, or a number for each label value (or for each tuple of label values).
MetricValue = float | Mapping[Any, float]
MetricFamilyType = type[GaugeMetricFamily | CounterMetricFamily]


def build_metric_family(
    name: str,
    description: str,
    value: MetricValue,
    label_names: str = "",
    family_type: MetricFamilyType = GaugeMetricFamily,
) -> Metric:
    """Build a Prometheus gauge or counter with the value. Spaces separate the label names."""
    full_name = f"{METRIC_PREFIX}_{name}"
    if not isinstance(value, Mapping):
        return family_type(full_name, description, value)
    metric = family_type(full_name, description, labels=label_names.split())
    for key, number in value.items():
        label_values = key if isinstance(key, tuple) else [key]
        metric.add_metric(label_values, number)
    return metric
