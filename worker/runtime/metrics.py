"""The Prometheus metrics of one process."""

import collections
from bisect import bisect_left
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import accumulate, product
from time import monotonic
from typing import Any, NamedTuple

from prometheus_client import CollectorRegistry, Counter, Histogram, Metric
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, HistogramMetricFamily
from prometheus_client.registry import Collector

from persistence.dead_letters.store import DEAD_LETTER_KIND_UNSENDABLE
from persistence.inbox.results import COMMAND_RESULTS
from worker.runtime.logs.logger import log
from worker.runtime.logs.output import count_dropped_output_lines

METRIC_PREFIX = "component"

# One number, or a number for each label value (or for each tuple of label values).
MetricValue = float | Mapping[Any, float]
MetricFamilyType = type[GaugeMetricFamily | CounterMetricFamily]

MetricValueCallback = Callable[[], MetricValue | None]

# Senders can write any type, so all unknown ones share a label. That bounds the number of series.
UNKNOWN_COMMAND_TYPE_LABEL = "unknown"
# `retry` counts waiting commands that became due, except follow-ups at their first attempt.
OUTGOING_MESSAGE_KINDS = ("event", "reply", "retry", "snapshot", "publication")

_BATCH_SIZE_BUCKETS = (1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000)
# None is below one second, which is the resolution of AMQP timestamps.
_COMMAND_AGE_BUCKETS_SECONDS = (1, 2, 5, 10, 20, 30, 60, 120, 300, 900, 3600, 14_400, 86_400)

THROUGHPUT_LOG_INTERVAL_SECONDS = 60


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


class _CallbackMetric(NamedTuple):
    """A metric whose value is read from a callback at each scrape."""

    family_type: MetricFamilyType
    name: str
    description: str
    read_value: MetricValueCallback
    label_names: str


class Metrics(Collector):
    """All Prometheus metrics of one process, labelled with the component's name.

    Every known combination of labels is exported from the start, with the value 0.
    """

    def __init__(self, component_name: str = "component", types: Collection[str] = ()) -> None:
        """Create a process's Prometheus metrics, with a label for each command type in `types`."""
        self._inner_registry = CollectorRegistry()  # `collect` adds the component label to these.
        self.registry = CollectorRegistry()
        self.registry.register(self)
        self.summary = ThroughputSummary()
        self._common_labels = {"component": component_name}
        self._callback_metrics: list[_CallbackMetric] = []
        self._command_types = frozenset(types)
        counter = self._create_counter
        histogram = partial(Histogram, namespace=METRIC_PREFIX, registry=self._inner_registry)

        self._commands_counter = counter(
            "commands",
            "Commands settled, by type and ending.",
            type=[*types, UNKNOWN_COMMAND_TYPE_LABEL],
            ending=COMMAND_RESULTS,
        )
        # Follow-ups have no sender, and are not counted.
        self.commands_by_sender = counter(
            "commands_by_sender",
            "Commands by type, version and sender.",
            type=(),
            version=(),
            sender=(),
        )
        self.batch_seconds = histogram(
            "batch_seconds", "Time from the start of a batch to its acknowledgement."
        )
        self.batch_commands = histogram(
            "batch_commands", "Commands settled by a batch.", buckets=_BATCH_SIZE_BUCKETS
        )
        self.command_ages = CommandLatencyHistogram()
        self.add_collector(self.command_ages)
        self.published = counter(
            "published", "Messages confirmed by the broker.", kind=OUTGOING_MESSAGE_KINDS
        )
        self.returned = counter(
            "returned", "Messages that were routed to no queue.", kind=OUTGOING_MESSAGE_KINDS
        )
        self.unsendable = counter(
            "unsendable",
            f"Messages set aside as {DEAD_LETTER_KIND_UNSENDABLE}.",
            kind=OUTGOING_MESSAGE_KINDS,
        )
        self.reconnects = counter("broker_reconnects", "Connections to the broker after the first.")
        self.add_callback_counter(
            "log_lines_dropped", "Lines that could not be written.", count_dropped_output_lines
        )

    def _create_counter(self, name: str, description: str, **labels: Iterable[str]) -> Counter:
        """Create a counter that starts at 0 for each combination of the given label values."""
        counter = Counter(
            name, description, list(labels), namespace=METRIC_PREFIX, registry=self._inner_registry
        )
        if labels:
            for label_values in product(*labels.values()):
                counter.labels(*label_values)
        return counter

    def create_histogram(
        self, name: str, description: str, buckets: Sequence[float], **labels: Iterable[str]
    ) -> Histogram:
        """Create a histogram that starts empty for each combination of the given label values."""
        histogram = Histogram(
            name,
            description,
            list(labels),
            namespace=METRIC_PREFIX,
            registry=self._inner_registry,
            buckets=buckets,
        )
        for label_values in product(*labels.values()):
            histogram.labels(*label_values)
        return histogram

    def count_commands(self, command_type: str | None, result: str, count: int) -> None:
        """Add `count` to the Prometheus counter of commands with this type and result.

        An internal command is counted under its own type. A follow-up is counted when it is due,
        not when it is stored.
        """
        if command_type not in self._command_types:
            command_type = UNKNOWN_COMMAND_TYPE_LABEL
        self._commands_counter.labels(command_type, result).inc(count)

    def add_callback_gauge(
        self, name: str, description: str, read_value: MetricValueCallback, label: str = ""
    ) -> None:
        """Add a gauge that calls `read_value` at each scrape. It is omitted if that gives None."""
        metric = _CallbackMetric(GaugeMetricFamily, name, description, read_value, label)
        self._callback_metrics.append(metric)

    def add_callback_counter(
        self, name: str, description: str, read_value: MetricValueCallback, label: str = ""
    ) -> None:
        """Add a counter that calls `read_value` at each scrape, for a count kept elsewhere."""
        metric = _CallbackMetric(CounterMetricFamily, name, description, read_value, label)
        self._callback_metrics.append(metric)

    def add_collector(self, collector: Collector) -> None:
        """Export another collector's metrics too, with the component label."""
        self._inner_registry.register(collector)

    def collect(self) -> Iterator[Metric]:
        """Yield all metrics for a scrape, with the component label added to each sample."""
        metrics = list(self._inner_registry.collect())
        # Iterate over a copy, because the main thread may add a metric meanwhile.
        for family_type, name, description, read_value, label_names in list(self._callback_metrics):
            value = read_value()
            if value is not None:
                metric = build_metric_family(name, description, value, label_names, family_type)
                metrics.append(metric)
        for metric in metrics:
            metric.samples = [
                sample._replace(labels=self._common_labels | sample.labels)
                for sample in metric.samples
            ]
            yield metric


class CommandLatencyHistogram(Collector):
    """A histogram of the time from publishing a command to committing it.

    It covers only messages with a `timestamp`, and no retries.

    Unlike Prometheus's own, it records many equal values in one call. Only one thread may record.
    """

    def __init__(self) -> None:
        self._bucket_counts = [0] * (len(_COMMAND_AGE_BUCKETS_SECONDS) + 1)
        self._total_seconds = 0.0

    def observe(self, age_seconds: float, count: int) -> None:
        """Add `count` commands to the latency histogram, each `age_seconds` old at its commit."""
        self._bucket_counts[bisect_left(_COMMAND_AGE_BUCKETS_SECONDS, age_seconds)] += count
        self._total_seconds += age_seconds * count

    def collect(self) -> Iterator[Metric]:
        upper_bounds = [str(float(bound)) for bound in _COMMAND_AGE_BUCKETS_SECONDS] + ["+Inf"]
        cumulative_counts = map(float, accumulate(self._bucket_counts))
        yield HistogramMetricFamily(
            f"{METRIC_PREFIX}_command_age_seconds",
            "Time from a command's publishing to its commit.",
            list(zip(upper_bounds, cumulative_counts, strict=True)),
            self._total_seconds,
        )


class ThroughputSummary(collections.Counter[str]):
    """Counts processed messages by kind, and logs the totals a minute after the first message."""

    _period_started_at = 0.0
    _busy_seconds = 0.0

    def add(self, counts: Mapping[str, int], seconds: float) -> None:
        """Add a batch's message counts, and the seconds that the batch took."""
        if not self:
            self._period_started_at = monotonic() - seconds
        self.update({kind: count for kind, count in counts.items() if count})
        self._busy_seconds += seconds

    def log_if_due(self) -> None:
        """Log the throughput summary if messages have been counted for a minute."""
        if self and monotonic() - self._period_started_at >= THROUGHPUT_LOG_INTERVAL_SECONDS:
            self.log_and_reset()

    def log_and_reset(self) -> None:
        """Log the throughput summary, unless it is empty, and reset the message counts."""
        if self:
            seconds = monotonic() - self._period_started_at
            per_second = self.total() / max(seconds, 0.001)
            log.info(
                "summary",
                **self,
                seconds=round(seconds, 1),
                busy=round(self._busy_seconds, 1),
                per_second=round(per_second, 1),
            )
        self.clear()
        self._busy_seconds = 0.0
