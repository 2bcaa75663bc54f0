"""What a process counts, for `/metrics` and for the log, and what waits in the tables."""

from bisect import bisect_left
from collections.abc import Callable, Collection, Iterable, Iterator
from functools import partial
from itertools import accumulate, product

from prometheus_client import CollectorRegistry, Counter, Histogram, Metric
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, HistogramMetricFamily
from prometheus_client.registry import Collector

from persistence.messages.dead_letters import UNSENDABLE
from persistence.messages.outbox import ENDINGS
from worker.runtime.logs import Summary, dropped
from worker.runtime.metric_family import PREFIX, Kind, Value, family

Ask = Callable[[], Value | None]
UNKNOWN = "unknown"  # the type of what no schema knows: a sender can write anything there
SENT = ("event", "reply", "retry", "snapshot")

_BATCH = (1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000)
# A message tells in whole seconds when it was published.
_AGES = (1, 2, 5, 10, 20, 30, 60, 120, 300, 900, 3600, 14_400, 86_400)


class Metrics(Collector):
    """One set a process, with its component's name. Every label is there from the start, at 0."""

    def __init__(self, component: str = "component", types: Collection[str] = ()) -> None:
        """`types`: of the commands that there are."""
        self._unlabelled = CollectorRegistry()  # `collect` adds the label of the component
        self.registry = CollectorRegistry()
        self.registry.register(self)
        self.summary = Summary()
        self._labels = {"component": component}
        self._asked: list[tuple[Kind, str, str, Ask, str]] = []
        self._types = frozenset(types)
        counter = self._counter
        histogram = partial(Histogram, namespace=PREFIX, registry=self._unlabelled)
        about = "Commands settled, by type and ending."
        self._commands = counter("commands", about, type=[*types, UNKNOWN], ending=ENDINGS)
        about = "Commands by type, version and sender."
        self.senders = counter("commands_by_sender", about, type=(), version=(), sender=())
        self.batches = histogram("batch_seconds", "Time from a batch taken to its ack.")
        about = "Commands settled by a batch."
        self.batch_commands = histogram("batch_commands", about, buckets=_BATCH)
        self.ages = CommandAges()
        self.add(self.ages)
        self.published = counter("published", "Messages confirmed by the broker.", kind=SENT)
        self.returned = counter("returned", "Messages that no queue wanted.", kind=SENT)
        self.unsendable = counter("unsendable", f"Messages set aside as {UNSENDABLE}.", kind=SENT)
        self.reconnects = counter("broker_reconnects", "Connections to the broker after the first.")
        self.ask_counter("log_lines_dropped", "Lines that could not be written.", dropped)

    def _counter(self, name: str, about: str, **labels: Iterable[str]) -> Counter:
        """Return a counter that begins with 0 for each combination of what its labels may be."""
        counter = Counter(name, about, list(labels), namespace=PREFIX, registry=self._unlabelled)
        for values in product(*labels.values()) if labels else ():
            counter.labels(*values)
        return counter

    def settled(self, type: str | None, ending: str, count: int) -> None:
        """Count commands that ended so; a type that nobody knows is no label of its own."""
        self._commands.labels(type if type in self._types else UNKNOWN, ending).inc(count)

    def ask_gauge(self, name: str, about: str, ask: Ask, label: str = "") -> None:
        """Show what `ask` returns when somebody looks; where that is None, nothing."""
        self._asked.append((GaugeMetricFamily, name, about, ask, label))

    def ask_counter(self, name: str, about: str, ask: Ask, label: str = "") -> None:
        """Show what somebody else counts, as `ask_gauge` does."""
        self._asked.append((CounterMetricFamily, name, about, ask, label))

    def add(self, collector: Collector) -> None:
        self._unlabelled.register(collector)

    def collect(self) -> Iterator[Metric]:
        metrics = [*self._unlabelled.collect()]
        for kind, name, about, ask, label in [*self._asked]:
            if (value := ask()) is not None:
                metrics.append(family(name, about, value, label, kind))
        for metric in metrics:
            metric.samples = [s._replace(labels=self._labels | s.labels) for s in metric.samples]
            yield metric


class CommandAges(Collector):
    """A histogram that takes many of one age at once. One thread counts; another may look."""

    def __init__(self) -> None:
        self._counts = [0] * (len(_AGES) + 1)
        self._sum = 0.0

    def observe(self, value: float, count: int) -> None:
        self._counts[bisect_left(_AGES, value)] += count
        self._sum += value * count

    def collect(self) -> Iterator[Metric]:
        bounds = [*(str(float(bound)) for bound in _AGES), "+Inf"]
        buckets = list(zip(bounds, map(float, accumulate(self._counts)), strict=True))
        about = "Time from a command's publishing to its commit."
        yield HistogramMetricFamily(f"{PREFIX}_command_age_seconds", about, buckets, self._sum)


from worker.runtime.metric_family import Value as Value  # noqa  TEMPORARY
from worker.runtime.metric_family import Kind as Kind  # noqa  TEMPORARY
from worker.runtime.metric_family import PREFIX as PREFIX  # noqa  TEMPORARY
from worker.runtime.metric_family import family as family  # noqa  TEMPORARY
from worker.runtime.backlog_metrics import BACKLOG_DEADLINE as BACKLOG_DEADLINE  # noqa  TEMPORARY
from worker.runtime.backlog_metrics import TIMEOUT as TIMEOUT  # noqa  TEMPORARY
from worker.runtime.backlog_metrics import BacklogMetrics as BacklogMetrics  # noqa  TEMPORARY
