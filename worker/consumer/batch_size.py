"""Chooses how many commands go into the next batch."""

FIRST_BATCH_SIZE = 256
BATCH_SPLIT_PARTS_AFTER_TIMEOUT = 32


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
        fitting_size = self._size_fitting_target_duration(commands, seconds)
        if self._commands_left_in_parts > 0:
            self._commands_left_in_parts -= commands
        elif seconds > self._target_seconds:
            self._size = fitting_size
        elif commands >= self._size:
            self._size = min(self._max_size, 2 * commands, fitting_size)

    def split_into_parts(self, commands: int, seconds: float) -> None:
        """Shrink the batch size, so that a batch that timed out is repeated in small parts."""
        self._size = min(
            max(1, commands // 2), self._size_fitting_target_duration(commands, seconds)
        )
        self._part_size = max(1, commands // BATCH_SPLIT_PARTS_AFTER_TIMEOUT)
        self._commands_left_in_parts = commands

    def halve(self, commands: int) -> None:
        """Halve the next batch, to find the command that makes it fail."""
        self._size = max(1, commands // 2)
        self._commands_left_in_parts = 0

    def _size_fitting_target_duration(self, commands: int, seconds: float) -> int:
        return max(1, int(commands * self._target_seconds / max(seconds, 1e-6)))
