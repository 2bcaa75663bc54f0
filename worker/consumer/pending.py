"""Commands that were taken from one source, the queue or the table, and are not settled yet."""

from collections import deque
from collections.abc import Callable, Iterator
from math import inf
from time import monotonic
from uuid import UUID

from worker.consumer.batch_size import BatchSizer
from worker.processing.decoding import DecodedMessage, MessageBatch

MAX_REMEMBERED_SLOW_COMMANDS = 1000
BLOCKED_DUPLICATE_RETRY_SECONDS = 1.0


class PendingCommands:
    """An ordered in-memory buffer of commands that are not yet processed, taken out in batches.

    Args:
        sizer: Chooses the size of these batches.
        slow_command_ids: Commands that have exceeded a deadline, and so run alone.
    """

    def __init__(self, sizer: BatchSizer, slow_command_ids: set[UUID | None]) -> None:
        self.sizer = sizer
        self._slow_command_ids = slow_command_ids
        self._items: deque[DecodedMessage] = deque()

    def __len__(self) -> int:
        return len(self._items)

    def __iter__(self) -> Iterator[DecodedMessage]:
        return iter(self._items)

    def extend(self, items: MessageBatch) -> None:
        self._items.extend(items)

    def put_back(self, batch: MessageBatch) -> None:
        """Put the unprocessed commands of a batch back at the front of the buffer, in order."""
        self._items.extendleft(reversed(batch))

    def clear(self) -> None:
        self._items.clear()

    def note_slow_command(self, item: DecodedMessage) -> None:
        if len(self._slow_command_ids) > MAX_REMEMBERED_SLOW_COMMANDS:
            self._slow_command_ids.clear()  # One that is still slow is found again.
        self._slow_command_ids.add(item.command_id)

    def next_batch(
        self, is_held_back: Callable[[DecodedMessage], bool] | None = None
    ) -> list[DecodedMessage]:
        """Take the next commands that may share a transaction, passing over those held back.

        Either all commands of a batch are suspected poison, or none is.
        """
        batch: list[DecodedMessage] = []
        passed_over: list[DecodedMessage] = []
        size = self.sizer.size
        while self._items and len(batch) < size:
            if batch and not self._may_share_batch(batch[0], self._items[0]):
                break
            item = self._items.popleft()
            if is_held_back and is_held_back(item):
                passed_over.append(item)
            else:
                batch.append(item)
        self.put_back(passed_over)
        return batch

    def _may_share_batch(self, first: DecodedMessage, other: DecodedMessage) -> bool:
        if first.is_suspected_poison or other.is_suspected_poison:
            return first.is_suspected_poison == other.is_suspected_poison
        if first.row and (first.crash_count or other.crash_count):
            return False  # Alone, the next crash shows which command is the cause.
        slow_ids = self._slow_command_ids
        return first.command_id not in slow_ids and other.command_id not in slow_ids


class LockBlockedDuplicateCommands:
    """Holds duplicate commands for a later retry, while the original's stored row is locked.

    Their `reply_to` cannot be stored yet, so they stay unacknowledged. They change no aggregate, so
    later commands may pass them.
    """

    def __init__(self) -> None:
        self._items: list[DecodedMessage] = []
        self._retry_at = 0.0

    def __len__(self) -> int:
        return len(self._items)

    @property
    def seconds_until_retry(self) -> float:
        return max(0.0, self._retry_at - monotonic()) if self._items else inf

    def add(self, items: MessageBatch) -> None:
        if not self._items:
            self._retry_at = monotonic() + BLOCKED_DUPLICATE_RETRY_SECONDS
        self._items += items

    def take_due(self) -> MessageBatch:
        """Remove and return all blocked duplicate commands once their retry time has come."""
        if self.seconds_until_retry > 0:
            return ()
        items = self._items
        self._items = []
        return items
