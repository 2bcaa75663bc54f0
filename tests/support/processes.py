"""A sample of the status record that a process stores about itself."""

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
