"""Exports a consumer's counts of events, refused bindings and foreign queues, to be monitored."""

from collections import Counter, defaultdict
from collections.abc import Collection, Mapping, Sequence

from persistence.processes.reports import (
    EventArrivals,
    ForeignQueueState,
    SubscriptionReport,
    UnmatchedArrival,
)
from persistence.waiting.kinds import FromEvent
from worker.amqp.bindings import Binding
from worker.amqp.wire import ReceivedMessage
from worker.component import Component
from worker.consumer.foreign_queue import ForeignQueue
from worker.consumer.subscriptions import OwnQueue
from worker.definition.subscription import describe_subscribed, versions_by_event
from worker.processing.translation import OTHER_EVENTS_LABEL, EventFate
from worker.runtime.health import Health
from worker.runtime.logs.logger import log

EventCounts = Mapping[tuple[str, str, str], int]  # by exchange, name and fate

MAX_LOGGED_TYPES_PER_EXCHANGE = 20

_FATES_OF_SUBSCRIBED_VERSIONS = (
    EventFate.TRANSLATED,
    EventFate.SKIPPED,
    EventFate.OTHER_SHARD,
    EventFate.FAILED,
)


class UnmatchedEventLog:
    """Logs the first event of each type that matches no subscription."""

    def __init__(self) -> None:
        self._types_by_exchange = defaultdict[str, set[str | None]](set)

    def __call__(self, event: ReceivedMessage) -> None:
        origin = event.origin
        assert isinstance(origin, FromEvent)
        types = self._types_by_exchange[origin.exchange]
        if event.type in types or len(types) >= MAX_LOGGED_TYPES_PER_EXCHANGE:
            return
        types.add(event.type)
        log.info(
            "ignoring events that match no subscription",
            exchange=origin.exchange,
            routing_key=origin.routing_key,
            type=event.type,
        )


class SubscriptionMonitor:
    """Reads the state of the main thread from other threads, so that events cost nothing extra.

    Args:
        component: The component whose subscriptions are monitored.
        counts: The counts of events, which the main thread raises.
        own_queue: Knows the refused bindings.
        foreign_queues: Each knows whether it is read.
    """

    def __init__(
        self,
        component: Component,
        counts: EventCounts,
        own_queue: OwnQueue,
        foreign_queues: Sequence[ForeignQueue],
    ) -> None:
        self._component = component
        self._bindings = component.definition.bindings
        self._versions = versions_by_event(component.definition.subscriptions)
        self._counts = counts
        self._own_queue = own_queue
        self._foreign_queues = foreign_queues
        self._reported_counts: EventCounts = {}
        self._last_seen_at: dict[tuple[str, str, str], float] = {}

    def register(self, health: Health) -> None:
        """Add the metrics and the report to the process, if the component has subscriptions."""
        if not self._component.definition.subscriptions:
            return
        health.metrics.add_callback_counter(
            "subscribed_events",
            "Events from subscribed exchanges, by exchange, name and fate.",
            self._count_events,
            "exchange name fate",
        )
        health.metrics.add_callback_gauge(
            "missing_bindings",
            "1 while the exchange of a subscription is missing or forbidden.",
            self._flag_missing_bindings,
            "exchange name",
        )
        health.metrics.add_callback_gauge(
            "unread_queues",
            "1 while the active consumer does not read a foreign queue.",
            self._flag_unread_queues,
            "queue",
        )
        health.activity.report_subscriptions_with(self._build_report)

    def _count_events(self) -> EventCounts:
        """Return the counts of events, with 0 for each known series that has none yet."""
        fates = [*_FATES_OF_SUBSCRIBED_VERSIONS, EventFate.OTHER_VERSION]
        if not self._component.settings.shard_keys:
            fates.remove(EventFate.OTHER_SHARD)
        counts = Counter[tuple[str, str, str]]()
        for exchange, name in self._versions:
            for fate in fates:
                counts[exchange, name, fate] = 0
            counts[exchange, OTHER_EVENTS_LABEL, EventFate.UNSUBSCRIBED] = 0
        for queue in self._foreign_queues:
            for fate in (EventFate.TRANSLATED, EventFate.SKIPPED, EventFate.FAILED):
                counts["", queue.name, fate] = 0
        counts.update(dict(self._counts))  # A copy, because the main thread may add a key.
        return {(exchange, name, str(fate)): n for (exchange, name, fate), n in counts.items()}

    def _refused_bindings(self) -> Collection[Binding] | None:
        """Return the refused bindings, or None if this consumer does not bind."""
        return self._own_queue.refused_bindings if self._component.settings.declare else None

    def _flag_missing_bindings(self) -> dict[Binding, int] | None:
        refused = self._refused_bindings()
        if refused is None:
            return None
        return {binding: int(binding in refused) for binding in self._bindings}

    def _flag_unread_queues(self) -> dict[tuple[str], int] | None:
        reports = [queue.report for queue in self._foreign_queues]
        active = [each for each in reports if each.state != ForeignQueueState.STANDBY]
        return {(each.name,): int(each.state != ForeignQueueState.READ) for each in active} or None

    def _build_report(self) -> SubscriptionReport:
        """Return the report for the table `processes`. Only one thread may call this."""
        self._note_new_arrivals()
        refused = self._refused_bindings()
        return SubscriptionReport(
            refused_bindings=None if refused is None else sorted(refused),
            arrivals=[self._describe_arrivals(*event) for event in self._versions],
            unmatched=self._describe_unmatched(),
            queues=[queue.report for queue in self._foreign_queues],
        )

    def _note_new_arrivals(self) -> None:
        """Record the present time for each count that has risen since the previous report."""
        counts = dict(self._counts)
        now = self._component.database.now().timestamp()
        for key, count in counts.items():
            if count != self._reported_counts.get(key, 0):
                self._last_seen_at[key] = now
        self._reported_counts = counts

    def _describe_arrivals(self, exchange: str, name: str) -> EventArrivals:
        times = [
            self._last_seen_at.get((exchange, name, fate)) for fate in _FATES_OF_SUBSCRIBED_VERSIONS
        ]
        return EventArrivals(
            exchange,
            name,
            self._versions[exchange, name],
            subscribed_version_at=max(filter(None, times), default=None),
            other_version_at=self._last_seen_at.get((exchange, name, EventFate.OTHER_VERSION)),
        )

    def _describe_unmatched(self) -> list[UnmatchedArrival]:
        subscriptions = self._component.definition.subscriptions
        return [
            UnmatchedArrival(exchange, describe_subscribed(subscriptions, exchange), seen_at)
            for (exchange, _, fate), seen_at in self._last_seen_at.items()
            if fate == EventFate.UNSUBSCRIBED
        ]
