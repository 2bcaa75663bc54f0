"""A sample of the status that a process stores, and what the system says of a process."""

from pathlib import Path
from uuid import UUID

from persistence.processes.reports import ProcessStatusReport

SIGN = ProcessStatusReport(
    id=UUID(int=1),
    role="consumer",
    name="consume-1",
    host="here",
    pid=12,
    release="1.0",
    is_active=False,
    held=0,
    busy=0.0,
    waiting=0.0,
    spans=[],
    command=None,
    has_stopped=False,
)


def alive(pid: int) -> bool:
    try:
        return state(pid) != "Z"
    except FileNotFoundError, ProcessLookupError:
        return False


def state(pid: int) -> str:
    return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
