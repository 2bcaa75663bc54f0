from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from time import monotonic
from typing import Any, Protocol
from uuid import UUID, uuid4

from persistence.messages.crash_counts import CrashCounts


class HeldDeliveries(Protocol):
    """The unsettled deliveries of a subscription, as far as other threads may read them."""

    @property
    def held(self) -> int:
        """Their number."""

    @property
    def oldest(self) -> Any:
        """The delivery that came first, or None."""


@dataclass
class Activity:
    """The current work of the main thread, which writes these fields. Other threads read them."""

    process_id: UUID = field(default_factory=uuid4)  # its row in the table of processes
    uses_token: bool = False  # whether it holds the broker's token while it is subscribed
    intake: HeldDeliveries | None = None  # the subscription to the command queue
    last_batch_at: float = 0.0  # by `monotonic`
    busy: float = 0.0  # seconds spent on batches since the start
    computed: float = 0.0  # seconds of processor time of the main thread in them
    command: UUID | None = None  # whose handler runs at this moment
    hanging: set[UUID] = field(default_factory=set)  # commands whose handlers hung before
    crash_counts: CrashCounts = field(default_factory=CrashCounts)

    @contextmanager
    def subscribed(self, intake: HeldDeliveries) -> Iterator[None]:
        """Show this subscription's deliveries to other threads while the block lasts."""
        self.intake = intake
        try:
            yield
        finally:
            self.intake = None

    def note_batch(self, seconds: float, cpu_seconds: float) -> None:
        """Record a batch that has settled commands."""
        self.last_batch_at = monotonic()
        self.busy += seconds
        self.computed += cpu_seconds

    def held(self) -> int:
        """Return the number of deliveries that are not settled."""
        intake = self.intake  # Read once: the main thread may set it to None.
        return 0 if intake is None else intake.held

    def held_for(self) -> float:
        """Return the seconds for which there have been deliveries and none was settled."""
        intake = self.intake
        oldest = None if intake is None else intake.oldest
        return monotonic() - max(oldest.arrived, self.last_batch_at) if oldest else 0.0
