"""`RetryLater`, by which a task sets the time of its next attempt."""

from datetime import timedelta

from domain.exceptions import DomainError

MAX_RETRY_DELAY = timedelta(days=3653)


class RetryLater(Exception):
    """Raised by a task's method to end its attempt, and to get another one after a given time.

    The task keeps its `command_id`. The attempt does not count as failed, and does not lengthen the
    pauses after failures. If the time lies beyond `retry_for`, the next attempt is the last: if
    that fails or raises `RetryLater` again, the task becomes a dead letter.

    The time is never shortened. Until then the task is `planned`, and the other tasks of its class
    go on. With a time of zero, the next attempt follows at once, so wait at least a second.

    Args:
        after: How long to wait, for example as a `Retry-After` header says. A negative time counts
            as none.

    Raises:
        TypeError: `after` is not a timedelta.
        ValueError: It is more than ten years.

    Example:
        ```python
        if response.status_code == 429:
            raise RetryLater(after=timedelta(seconds=int(response.headers["Retry-After"])))
        ```
    """

    def __init__(self, after: timedelta) -> None:
        self.after = checked_retry_delay(after)
        super().__init__(self.after)

    def __str__(self) -> str:
        return f"The task has asked to wait {self.after.total_seconds():g} s."


def checked_retry_delay(after: object) -> timedelta:
    """Return the delay that `RetryLater` was given, or raise as its constructor does."""
    if not isinstance(after, timedelta):
        raise TypeError(f"RetryLater needs a timedelta as `after`, not {type(after).__name__}.")
    if after > MAX_RETRY_DELAY:
        raise ValueError(f"RetryLater can wait for ten years at most, not {after.days:,} days.")
    return max(after, timedelta(0))


def raise_if_unanimous(group: ExceptionGroup[Exception]) -> None:
    """Raise one member of a group in which all ask to wait, or all refuse the task."""
    errors = _members(group)
    requests = [error for error in errors if isinstance(error, RetryLater)]
    if len(requests) == len(errors):
        raise max(requests, key=lambda request: request.after) from None
    if all(isinstance(error, DomainError) for error in errors):
        raise errors[0] from None


def _members(error: Exception) -> list[Exception]:
    if isinstance(error, ExceptionGroup):
        return [member for each in error.exceptions for member in _members(each)]
    return [error]
