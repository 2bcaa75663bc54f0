"""A consumer's batch loop without a broker."""

from collections.abc import Callable

from tests.support.intake import FakeIntake
from worker.component import Component
from worker.consumer.batch import BatchProcessor
from worker.consumer.batch_loop import BatchLoop
from worker.consumer.batch_size import BatchSizer
from worker.consumer.decoding import Decoder
from worker.consumer.deliveries import Deliveries
from worker.consumer.locks import KnownLocks
from worker.consumer.scheduler import Scheduler
from worker.dispatch import no_heartbeat
from worker.runtime.activity import Activity


class LoopParts:
    """A batch loop, and the collaborators that it was given."""

    def __init__(
        self,
        component: Component,
        *,
        takes_waiting: Callable[[], bool] = lambda: True,
        intake: FakeIntake | None = None,
        sizer: BatchSizer | None = None,
        locks: KnownLocks | None = None,
        activity: Activity | None = None,
        processor_class: type[BatchProcessor] = BatchProcessor,
    ) -> None:
        settings = component.settings
        decoder = Decoder(component.codec, settings.max_message_bytes)
        self.intake = FakeIntake() if intake is None else intake
        self.sizer = sizer or BatchSizer(settings.batch_size, 10)
        self.locks = locks or KnownLocks()
        self.activity = activity or Activity()
        self.processor = processor_class(component, self.activity)
        self.scheduler = Scheduler(
            component.database, settings.component_name, decoder, takes_waiting
        )
        deliveries = Deliveries(self.intake, decoder, self.activity, no_heartbeat)
        self.loop = BatchLoop(
            component, self.processor, deliveries, self.scheduler, self.sizer, self.locks
        )
