"""`Rate`, the value of a task handler's `rate_limit`, and the check of that attribute."""

import inspect
import sys
from contextlib import suppress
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


def check_rate_limit(handler: type[Any], base: type[Any]) -> None:
    """Raise `DefinitionError` for a `rate_limit` that is meant as a limit, but would limit nothing.

    A class may use that name for a purpose of its own, which its source shows.
    """
    value = inspect.getattr_static(handler, "rate_limit")
    own_classes = set(handler.__mro__) - set(base.__mro__)
    source = "".join(map(_source_of, own_classes))
    is_computed = hasattr(type(value), "__get__") or "self.rate_limit =" in source
    modules = (sys.modules.get(cls.__module__) for cls in own_classes)
    if is_computed:
        is_mistake = any(getattr(module, "Rate", None) is Rate for module in modules)
    else:
        is_mistake = not isinstance(value, Rate | None) and ".rate_limit" not in source
    if is_mistake:
        raise DefinitionError(
            f"{qualified_class_name(handler)}.rate_limit must be a `Rate` in the body of the class,"
            " such as `rate_limit = Rate(100, per=timedelta(minutes=1))`. All instances share it."
        )


def _source_of(cls: type[Any]) -> str:
    with suppress(OSError, TypeError):  # The class has no source file.
        return inspect.getsource(cls)
    return ""
