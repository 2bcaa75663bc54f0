"""What has happened: to a command or an aggregate, and to the component since some time."""

from typing import Any

from persistence.operations import processes
from persistence.operations.processes import ACTIVE, GONE, Process


def describe_process(one: Process) -> dict[str, Any]:
    """Return a process as people look at it: `doing` says at what it has been, for `seconds`."""
    terms = (span for span in one.spans if span.what == ACTIVE and span.ended is None)
    term = next(terms, None) if one.is_active else None
    doing, seconds = one.state, term.began + one.silent if term else None
    if one.state in (processes.STOPPED, GONE):
        seconds = one.silent
    elif one.trouble:
        doing, seconds, _ = one.trouble
    facts = "id", "name", "role", "state", "held", "command", "host", "pid", "release", "began_at"
    return {name: getattr(one, name) for name in facts} | {"doing": doing, "seconds": seconds}
