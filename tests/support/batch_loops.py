"""A consumer's batch loop without a broker."""

from collections.abc import Callable

from tests.support.intake import FakeIntake
from worker.component import Component
from worker.consumer.batch_loop import BatchLoop
from worker.consumer.batch_size import BatchSizer
from worker.consumer.deliveries import QueueDeliveries
from worker.dispatch import noop_heartbeat
from worker.processing.batch import BatchProcessor
from worker.processing.decoding import CommandMessageDecoder
from worker.processing.locks import LongLockTracker
from worker.processing.schedule_planner import SchedulePlanner
from worker.processing.scheduler import WaitingCommandScheduler
from worker.runtime.activity import MainThreadActivity


class LoopParts:
    """A batch loop, and the collaborators that it was given."""

    def __init__(
        self,
        component: Component,
        *,
        takes_waiting: Callable[[], bool] = lambda: True,
        intake: FakeIntake | None = None,
        sizer: BatchSizer | None = None,
        locks: LongLockTracker | None = None,
        activity: MainThreadActivity | None = None,
        processor_class: type[BatchProcessor] = BatchProcessor,
    ) -> None:
        settings = component.settings
        decoder = CommandMessageDecoder(component.codec, settings.max_message_bytes)
        self.intake = FakeIntake() if intake is None else intake
        self.sizer = sizer or BatchSizer(settings.batch_size, 10)
        self.locks = locks or LongLockTracker()
        self.activity = activity or MainThreadActivity()
        self.processor = processor_class(component, self.activity)
        store_next_runs = SchedulePlanner(component).store_next_runs
        self.scheduler = WaitingCommandScheduler(
            component.database, settings.component_name, takes_waiting, store_next_runs
        )
        deliveries = QueueDeliveries(self.intake, decoder, self.activity, noop_heartbeat)
        self.loop = BatchLoop(
            component, self.processor, deliveries, self.scheduler, self.sizer, self.locks
        )
