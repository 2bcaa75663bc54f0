"""A fake intake that delivers messages without a broker."""

from collections import deque
from collections.abc import Sequence

from worker.amqp.intake import Delivery


class FakeIntake:
    """Has deliveries 1 to n, and remembers which were settled."""

    def __init__(self) -> None:
        self.waiting: deque[Delivery] = deque()
        self.settled: list[int] = []

    def __len__(self) -> int:
        return len(self.waiting)

    def take(self, most: int) -> list[Delivery]:
        return [self.waiting.popleft() for _ in range(min(most, len(self.waiting)))]

    def acknowledge(self, tags: Sequence[int]) -> None:
        self.settled += tags

    def stop(self, *, cancel: bool = True) -> None: ...
