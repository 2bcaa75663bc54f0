"""Commands between their delivery and their batch: how they are decoded, held and divided."""

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from math import inf
from typing import NamedTuple
from uuid import UUID

from worker.amqp.intake import Delivery, Intake
from worker.dispatch import Heartbeat
from worker.processing.crash_probe import find_crashing_messages
from worker.processing.decoding import DecodedMessage, MessageBatch, MessageDecoder
from worker.processing.forecasts import Admission
from worker.processing.locks.lock_policy import LockPolicy
from worker.runtime.activity import Activity

# A new command waits for about so long while waiting ones are due.
WAITING_COMMAND_BATCH_TARGET_SECONDS = 0.2
FIRST_BATCH_SIZE = 256
BATCH_SPLIT_PARTS_AFTER_TIMEOUT = 32

MAX_ISOLATED_COMMANDS = 1000


class BatchSizer:
    """Finds the batch size, up to `max_size`, that takes about `target_seconds`.

    The size at most doubles, because one fast batch proves little. The time that even a single
    command takes (network, disk) is subtracted: smaller batches would only pay it more often.

    A batch that has exceeded a deadline is repeated in small parts. If a single command is too
    slow, each part with it takes the whole deadline again, and halves would need more such parts.
    """

    def __init__(self, max_size: int, target_seconds: float) -> None:
        self._max_size = max_size
        self._target_seconds = target_seconds
        self._overhead_seconds = 0.0
        self._size = min(FIRST_BATCH_SIZE, max_size)
        self._part_size = 1
        self._commands_left_in_parts = 0

    @property
    def size(self) -> int:
        return self._part_size if self._commands_left_in_parts > 0 else self._size

    def note_duration(self, commands: int, seconds: float) -> None:
        """Adjust the batch size to the time that the last committed batch has taken."""
        if commands == 1:
            # Count only so much as overhead: a longer time may be that of a slow command.
            self._overhead_seconds = 4 * self._target_seconds
        self._overhead_seconds = min(self._overhead_seconds, seconds)
        seconds -= self._overhead_seconds
        fitting_size = self._fitting_size(commands, seconds)
        if self._commands_left_in_parts > 0:
            self._commands_left_in_parts -= commands
        elif seconds > self._target_seconds:
            self._size = fitting_size
        elif commands >= self._size:
            self._size = min(self._max_size, 2 * commands, fitting_size)

    def split_into_parts(self, commands: int, seconds: float) -> None:
        """Shrink the batch size, so that a batch that timed out is repeated in small parts."""
        self._size = min(max(1, commands // 2), self._fitting_size(commands, seconds))
        self._part_size = max(1, commands // BATCH_SPLIT_PARTS_AFTER_TIMEOUT)
        self._commands_left_in_parts = commands

    def halve(self, commands: int) -> None:
        """Halve the next batch, to find the command that makes it fail."""
        self._size = max(1, commands // 2)
        self._commands_left_in_parts = 0

    def _fitting_size(self, commands: int, seconds: float) -> int:
        return max(1, int(commands * self._target_seconds / max(seconds, 1e-6)))


class PendingCommands:
    """An ordered in-memory buffer of commands that are not yet processed, taken out in batches.

    Args:
        sizer: Chooses the size of these batches.
        isolated_ids: Commands that run alone, since they have met a deadline or another error.
    """

    def __init__(self, sizer: BatchSizer, isolated_ids: set[UUID | None]) -> None:
        self.sizer = sizer
        self._isolated_ids = isolated_ids
        self._items: deque[DecodedMessage] = deque()

    def __len__(self) -> int:
        return len(self._items)

    def __iter__(self) -> Iterator[DecodedMessage]:
        return iter(self._items)

    @property
    def upcoming(self) -> Iterator[DecodedMessage]:
        """The commands from which the next batch is chosen."""
        return islice(self._items, self.sizer.size)

    def extend(self, items: MessageBatch) -> None:
        self._items.extend(items)

    def put_back(self, batch: MessageBatch) -> None:
        """Put the unprocessed commands of a batch back at the front of the buffer, in order."""
        self._items.extendleft(reversed(batch))

    def clear(self) -> None:
        self._items.clear()

    def drop_followers(self, blocked: Iterable[DecodedMessage]) -> None:
        """Drop the commands that wait behind blocked ones. Their rows stay in the table."""
        keys = {item.row.list_key for item in blocked if item.row and item.row.list_key}
        if keys:
            kept = [item for item in self._items if not (item.row and item.row.list_key in keys)]
            self._items = deque(kept)

    def isolate(self, item: DecodedMessage) -> None:
        """Let a command have a batch of its own."""
        if len(self._isolated_ids) > MAX_ISOLATED_COMMANDS:
            self._isolated_ids.clear()  # One that still fails is found again.
        self._isolated_ids.add(item.command_id)

    def next_batch(
        self,
        admission: Admission | None = None,
        is_held_back: Callable[[DecodedMessage], bool] | None = None,
        runs_alone: Callable[[DecodedMessage], bool] | None = None,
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
            if batch and runs_alone and (runs_alone(batch[0]) or runs_alone(self._items[0])):
                break
            if is_held_back and is_held_back(self._items[0]):
                passed_over.append(self._items.popleft())
            elif admission is None or admission.admits(self._items[0]):
                batch.append(self._items.popleft())
            else:
                break
        self.put_back(passed_over)
        return batch

    def _may_share_batch(self, first: DecodedMessage, other: DecodedMessage) -> bool:
        if first.is_suspected_poison or other.is_suspected_poison:
            return first.is_suspected_poison == other.is_suspected_poison
        if first.row and (first.crash_count or other.crash_count):
            return False  # Alone, the next crash shows which command is the cause.
        isolated_ids = self._isolated_ids
        return first.command_id not in isolated_ids and other.command_id not in isolated_ids


class ChosenBatch(NamedTuple):
    """The commands for the next transaction.

    Attributes:
        commands: They are taken out of `source`, and go back there unless they are settled.
        source: The pending commands of the queue, or those of the table of waiting commands.
        are_waiting: Whether it is the latter.
        lock_policy: How long the transaction waits for locks.
    """

    commands: MessageBatch
    source: PendingCommands
    are_waiting: bool
    lock_policy: LockPolicy


class Deliveries:
    """Takes, decodes and acknowledges one queue's messages. May raise `BrokerUnavailable`."""

    def __init__(
        self,
        intake: Intake,
        decoder: MessageDecoder,
        activity: Activity,
        heartbeat: Heartbeat,
    ) -> None:
        self._intake = intake
        self._decoder = decoder
        self._activity = activity
        self._heartbeat = heartbeat

    def __bool__(self) -> bool:
        """Tell whether commands have arrived that are not taken yet."""
        return bool(self._intake)

    @property
    def seconds_until_poll(self) -> float:
        """The seconds until `poll_if_due` has work. The messages of a queue come by themselves."""
        return inf

    @property
    def is_urgent(self) -> bool:
        """Whether no waiting command may run before the next `take`."""
        return False

    def poll_if_due(self) -> None:
        """Look for commands that do not come by themselves."""

    def stop(self) -> None:
        """End the polls, for a shutdown."""

    def take(self, limit: int) -> list[DecodedMessage]:
        """Take and decode the next messages, in their order."""
        return self._decode(self._intake.take(limit))

    def acknowledge(self, items: MessageBatch) -> None:
        """Acknowledge messages whose transaction has been committed."""
        if items:
            self._intake.acknowledge([item.delivery_tag for item in items])

    def _decode(self, deliveries: list[Delivery]) -> list[DecodedMessage]:
        """Decode messages. One that has come back twice is first decoded in a child process.

        Decoding it may be what ends its consumers.
        """
        suspects = [delivery for delivery in deliveries if delivery.is_suspected_poison]
        crashing_tags = self._find_crashing_tags(suspects) if suspects else set()
        items = [
            self._decoder.describe_crashing_message(delivery.message, delivery.tag)
            if delivery.tag in crashing_tags
            else self._decoder.decode(delivery.message, delivery.tag, delivery.is_suspected_poison)
            for delivery in deliveries
        ]
        if self._activity.previously_hung_commands:
            items = [self._mark_suspect_if_hung_before(item) for item in items]
        return items

    def _find_crashing_tags(self, suspects: list[Delivery]) -> set[int]:
        messages = [delivery.message for delivery in suspects]
        indexes = find_crashing_messages(messages, self._decoder.decode, self._heartbeat)
        return {suspects[index].tag for index in indexes}

    def _mark_suspect_if_hung_before(self, item: DecodedMessage) -> DecodedMessage:
        has_hung = item.command_id in self._activity.previously_hung_commands
        return item._replace(is_suspected_poison=True) if has_hung else item
