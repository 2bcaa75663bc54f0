"""`Rate`, the value of a task handler's `rate_limit`."""

from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from domain.introspection import DefinitionError
from domain.introspection.annotations import qualified_class_name

MAX_RATE_LIMIT = 10**9
MAX_RATE_PERIOD = timedelta(days=365)

_PERIOD_NAMES = {
    timedelta(seconds=1): "a second",
    timedelta(minutes=1): "a minute",
    timedelta(hours=1): "an hour",
    timedelta(days=1): "a day",
}


@dataclass(frozen=True)
class Rate:
    """The greatest number of attempts that may begin in any period, over all task processes.

    Retries count too. The attempts are spread evenly over the period, in bursts of at most a tenth
    of the limit, but at least one. Unused time is not saved up. With enough threads, a backlog
    reaches about 0.9 of the limit. Tasks that have to wait stay `due`, and begin in the order of
    their due times.

    `rate_limit` is an attribute of the class, so it cannot come from `self.settings`.

    Attributes:
        limit: The number of attempts, of all types of task of one handler class.
        per: The length of the period.

    Raises:
        DefinitionError: An attribute has the wrong type, or is not positive.

    Example:
        ```python
        class Payments(TaskHandler[ShopSettings]):
            rate_limit = Rate(100, per=timedelta(minutes=1))
        ```
    """

    limit: int
    per: timedelta

    def __post_init__(self) -> None:
        if type(self.limit) is not int or not 1 <= self.limit <= MAX_RATE_LIMIT:
            raise DefinitionError(
                f"The limit of a `Rate` must be an integer from 1 to {MAX_RATE_LIMIT:,}, not"
                f" {self.limit!r}. For a lower rate, choose a longer `per`."
            )
        if not isinstance(self.per, timedelta) or not timedelta(0) < self.per <= MAX_RATE_PERIOD:
            raise DefinitionError(
                "`per` of a `Rate` must be a positive timedelta of at most a year, such as"
                f" `timedelta(seconds=1)`, not {self.per!r}."
            )

    def __str__(self) -> str:
        period = _PERIOD_NAMES.get(self.per, f"in {self.per.total_seconds():,g} s")
        return f"{self.limit:,} {period}"


def wrong_rate_limit_error(handler: type[Any]) -> DefinitionError:
    """Return the error for a `rate_limit` that would limit nothing."""
    return DefinitionError(
        f"{qualified_class_name(handler)}.rate_limit must be a `Rate` or None in the body of the"
        " class, such as `rate_limit = Rate(100, per=timedelta(minutes=1))`. All instances share"
        " it. If your attribute means something else, give it another name."
    )
