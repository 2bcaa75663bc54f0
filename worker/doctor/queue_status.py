"""Checks: queue status."""

from typing import NamedTuple

from worker.amqp.topology import Management, Seen
from worker.doctor.management import _page
from worker.runtime.showing import counted


class Queue(NamedTuple):
    """The command queue. Only the management API knows what is `held`, up to ten seconds late."""

    ready: int
    consumers: int
    held: int | None = None
    nodes_down: tuple[str, ...] | None = None  # among its members; None without that API

    def waiting(self, known_held: int = 0) -> str:
        """Say how many commands wait; `known_held`: as many as consumers have told of."""
        count = self.ready + max(self.held or 0, known_held)
        if self.consumers and not count:
            return "how many commands wait with consumers is not known"
        least = "at least " if self.consumers else ""
        return f"{least}{counted(count, 'command')} wait{'s' * (count == 1)}"


def queue_of(seen: Seen, management: Management | None) -> Queue | None:
    """Return what waits in the command queue; None if it cannot be seen. Raises `NotAnswered`."""
    if not seen.exists:
        return None
    # The management API is some seconds behind: without consumers, it may count what has come back.
    page = management and seen.consumers and _page(management, "queue", seen.declaration.name)
    if not page:
        return Queue(seen.messages, seen.consumers)
    members = page.get("members") or []
    nodes_down = tuple(sorted(set(members) - set(page.get("online", members))))
    return Queue(seen.messages, seen.consumers, page.get("messages_unacknowledged"), nodes_down)
