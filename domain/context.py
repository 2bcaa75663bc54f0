"""`CommandContext`: what a handler can learn about its command, beside the command's fields."""

from collections.abc import Mapping
from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True, kw_only=True)
class CommandContext:
    """Tells who has sent the running command or task, and which attempt this is.

    Handlers read it as `self.context`, and listeners as `unit_of_work.context`. Follow-ups and
    tasks inherit the correlation id and the headers of their parent. Both are the same at each
    attempt, and after a replay. They are the sender's claims, which nobody has verified.

    Attributes:
        correlation_id: The correlation id of the sender, or else the id of its command.
        attempt: 1, plus the number of failed attempts. A replay begins again at 1. `RetryLater`,
            an outage or a crash of the process does not count.
        headers: Those headers of the message that `CORRELATION_HEADERS` names, such as `user-id`.

    Example:
        ```python
        user = self.context.headers.get("user-id")
        ```
    """

    correlation_id: str = ""
    attempt: int = 1
    headers: Mapping[str, str | int] = field(default_factory=dict)
