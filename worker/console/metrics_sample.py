"""One measurement of the component, as the overview shows it."""

from dataclasses import dataclass, field
from datetime import datetime

from persistence.operations.status import WorkStatus


@dataclass
class MetricsSample:
    """The measurements of the component at one time. A value is None if it could not be read.

    The field names are keys of the JSON API.

    Attributes:
        at: The time of the measurement.
        rates: Commands per second, by result (such as `applied`). Commands that were stored to
            wait for a date, such as deadlines, and unfinished tasks are `scheduled`.
        work: The backlog and the processes, as the database records them.
        dead: The number of dead letters.
        oldest_waiting: The age of the oldest waiting command, in seconds.
        relay: Whether a relay is running.
        database_error: The reason why the database could not be read.
        queued: The number of ready messages in the command queue.
        held: The number of unacknowledged messages, according to the management API.
        consumers: The number of consumers of the command queue.
        broker_error: The reason why the broker could not be reached.
        queued_events: The number of ready messages in the queue of subscriptions.
    """

    at: datetime
    rates: dict[str, float] = field(default_factory=dict)
    work: WorkStatus | None = None
    dead: int | None = None
    oldest_waiting: float | None = None
    relay: bool | None = None
    database_error: str | None = None
    queued: int | None = None
    held: int | None = None
    consumers: int | None = None
    broker_error: str | None = None
    queued_events: int | None = None
