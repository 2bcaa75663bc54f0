"""Builds the consumer of subscribed events from the parts that it shares with the commands."""

from collections.abc import Callable
from functools import partial

from worker.amqp.broker import Broker
from worker.amqp.intake import Intake
from worker.component import Component
from worker.consumer.batcher import Batcher
from worker.consumer.pending import BatchSizer, Deliveries
from worker.consumer.subscriptions.consumer import SubscriptionConsumer
from worker.dispatch import Heartbeat
from worker.processing.processor import Processor
from worker.processing.recovery import LongLocks
from worker.processing.scheduler import Scheduler, SchedulerObserver
from worker.processing.translation import EventTranslator
from worker.runtime.activity import Activity


class SubscriptionConsumerFactory:
    """Creates a `SubscriptionConsumer` each time that the process becomes the active consumer.

    Args:
        component: The component whose subscriptions these are.
        processor: Runs the transactions.
        locks: The long locks that commands or events have met.
        activity: Where other threads see what the process is doing.
        heartbeat: Called between slow steps.

    Attributes:
        translator: Translates and counts the events of all connections.
    """

    def __init__(
        self,
        component: Component,
        processor: Processor,
        locks: LongLocks,
        activity: Activity,
        heartbeat: Heartbeat,
    ) -> None:
        self._component = component
        self._processor = processor
        self._locks = locks
        self._activity = activity
        self._heartbeat = heartbeat
        self._sizer = BatchSizer(component.settings.batch_size, component.settings.batch_seconds)
        self.translator = EventTranslator(component)

    def create(
        self, connect: Callable[[], Broker], scheduler: Scheduler
    ) -> SubscriptionConsumer | None:
        """Return a consumer that has not connected yet; None if there are no subscriptions."""
        if not self._component.definition.subscriptions:
            return None
        create_batcher = partial(self._create_batcher, scheduler)
        return SubscriptionConsumer(self._component, connect, create_batcher)

    def _create_batcher(self, scheduler: Scheduler, intake: Intake) -> Batcher:
        deliveries = Deliveries(intake, self.translator, self._activity, self._heartbeat)
        observer = SchedulerObserver(scheduler)
        return Batcher(
            self._component, self._processor, deliveries, observer, self._sizer, self._locks
        )
