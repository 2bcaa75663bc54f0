"""A consumer's batch loop without a broker."""

from collections import Counter
from collections.abc import Callable

from tests.support.intake import FakeIntake
from worker.component import Component
from worker.consumer.batcher import Batcher
from worker.consumer.contention import Contention
from worker.consumer.pending import BatchSizer, Deliveries
from worker.dispatch import noop_heartbeat
from worker.processing.decoding import CommandDecoder, MessageBatch, MessageDecoder
from worker.processing.locks.lock_policy import ActiveConsumerLocks, LongLocks
from worker.processing.processor import Processor
from worker.processing.scheduler import SchedulePlanner, Scheduler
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
        locks: LongLocks | None = None,
        activity: Activity | None = None,
        processor_class: type[Processor] = Processor,
        decoder: MessageDecoder | None = None,
    ) -> None:
        settings = component.settings
        decoder = decoder or CommandDecoder(component.codec, settings.max_message_bytes)
        self.intake = FakeIntake() if intake is None else intake
        self.sizer = sizer or BatchSizer(settings.batch_size, 10)
        self.locks = locks or (ActiveConsumerLocks() if settings.keeps_order else LongLocks())
        self.activity = activity or Activity()
        self.processor = processor_class(component, self.activity)
        store_next_runs = SchedulePlanner(component).store_next_runs
        self.scheduler = Scheduler(
            component.database, settings.component_name, takes_waiting, store_next_runs
        )
        deliveries = Deliveries(self.intake, decoder, self.activity, noop_heartbeat)
        contention = Contention(component, self.locks, self.processor.locked_commands)
        self.loop = Batcher(
            component, self.processor, deliveries, self.scheduler, self.sizer, contention
        )


def apply_whole(processor: Processor, batch: MessageBatch) -> Counter[str]:
    """Apply commands in as many transactions as they need, and count their results."""
    counts = Counter[str]()
    for _ in range(len(batch)):
        result = processor.apply(batch)
        counts += result.counts
        batch = result.unfinished
        if not batch:
            break
    return counts
