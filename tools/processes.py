"""What private servers of tests need, besides what `worker dev` has for its own."""

import pwd
import re
from collections.abc import Callable
from typing import Any

from worker.tooling.dev.processes import ServerFailed


def as_user(name: str | None) -> dict[str, Any]:
    """Return how `subprocess` is told to run something as this user; None: as we are."""
    return {"user": name, "group": pwd.getpwnam(name).pw_gid, "extra_groups": []} if name else {}


def start_on_a_free_port(start: Callable[[], None], change_port: Callable[[], bool]) -> None:
    """Start a server; where somebody else was faster to take its port, change it and try again."""
    for _ in range(3):
        try:
            return start()
        except ServerFailed as failure:
            taken = re.search("eaddrinuse|address already in use", str(failure), re.IGNORECASE)
            if not (taken and change_port()):
                raise
    return start()
