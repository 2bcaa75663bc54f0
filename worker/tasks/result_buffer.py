"""Keeps the results of attempts in memory until the database has taken them."""

from collections.abc import Callable, Iterable, Sequence

from domain.follow_ups import MAX_FOLLOW_UPS_PER_COMMAND
from persistence.engine import errors
from persistence.waiting.tasks.claims import ClaimedTask
from persistence.write_probe import check_database_writable
from worker.component import Component
from worker.tasks.attempt import AttemptFailed, FinishedAttempt, Succeeded
from worker.tasks.recording import record_attempts
from worker.tasks.reporter import TaskReporter

MAX_ATTEMPTS_PER_TRANSACTION = 200
MAX_FOLLOW_UPS_PER_TRANSACTION = MAX_FOLLOW_UPS_PER_COMMAND

# One result may cause these, for example with too many or too large follow-ups.
_ERRORS_OF_ONE_RESULT = (
    errors.StatementRefused,
    errors.StatementTimeout,
    errors.AmbiguousDatabaseError,
)


class ResultBuffer:
    """The finished attempts that are not recorded yet, the oldest first.

    Args:
        component: The component whose tasks these are.
        reporter: Counts and logs each attempt once it is committed.
        report_alive: Called before each transaction, because each may be slow.
    """

    def __init__(
        self, component: Component, reporter: TaskReporter, report_alive: Callable[[], None]
    ) -> None:
        self._component = component
        self._reporter = reporter
        self._report_alive = report_alive
        self._attempts: list[FinishedAttempt] = []
        self._postponed: list[FinishedAttempt] = []  # Another transaction has locked their rows.

    @property
    def tasks(self) -> list[ClaimedTask]:
        """The tasks whose results are waiting."""
        return [attempt.task for attempt in (*self._postponed, *self._attempts)]

    def add(self, attempts: Iterable[FinishedAttempt]) -> None:
        """Keep finished attempts for the next call of `record_all`."""
        self._attempts += attempts

    def record_all(self) -> None:
        """Record all attempts. Those whose rows others are changing stay for the next call.

        Raises:
            PersistenceError: The database is not usable. The unrecorded attempts stay.
        """
        self._attempts = self._postponed + self._attempts
        self._postponed = []
        while self._attempts:
            count = count_for_one_transaction(self._attempts)
            try:
                self._record_first(count)
            except (*_ERRORS_OF_ONE_RESULT, errors.ConcurrentWrite):
                for _ in range(count):
                    self._record_first_alone()

    def _record_first_alone(self) -> None:
        """Record one attempt. If the database refuses its follow-ups, the attempt has failed."""
        attempt = self._attempts[0]
        try:
            self._record_first(1)
        except _ERRORS_OF_ONE_RESULT as error:
            if not isinstance(attempt.result, Succeeded):
                raise
            check_database_writable(self._component.database)  # An outage fails no task.
            # If the failure cannot be stored either, the result is not to blame, and stays.
            self._record([attempt._replace(result=AttemptFailed.from_error(error))])
            del self._attempts[0]

    def _record_first(self, count: int) -> None:
        self._record(self._attempts[:count])
        del self._attempts[:count]

    def _record(self, attempts: Sequence[FinishedAttempt]) -> None:
        self._report_alive()
        try:
            recorded = record_attempts(self._component, attempts)
        except errors.ConcurrentWrite:  # An operator is cancelling one of the tasks, or the next.
            if len(attempts) > 1:
                raise
            self._postponed += attempts
            return
        self._postponed += recorded.postponed
        for attempt, state in recorded.settled:
            self._reporter.report(attempt, state)
            self._report_alive()  # An error tracker takes its time for each failure.


def count_for_one_transaction(attempts: Sequence[FinishedAttempt]) -> int:
    """Return how many of the first attempts fit into one transaction; at least one does."""
    follow_up_count = 0
    for index, attempt in enumerate(attempts[:MAX_ATTEMPTS_PER_TRANSACTION]):
        if isinstance(attempt.result, Succeeded):
            follow_up_count += len(attempt.result.follow_ups)
        if index and follow_up_count > MAX_FOLLOW_UPS_PER_TRANSACTION:
            return index
    return min(len(attempts), MAX_ATTEMPTS_PER_TRANSACTION)
