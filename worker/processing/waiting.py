"""Stores the commands that cannot run yet as waiting commands."""

from uuid import UUID

from persistence.batches.batch import Batch
from persistence.inbox import results
from persistence.inbox.results import CommandResult
from persistence.inbox.store import InboxEntry
from persistence.waiting.kinds import (
    Dated,
    InList,
    Reason,
    WaitingCommand,
    place_at,
)
from worker.processing import (
    attempts,
    older_releases,
)
from worker.processing.decisions import (
    Wait,
)
from worker.processing.decoding import (
    DecodedMessage,
)
from worker.processing.log_lines import FailureLog
from worker.processing.recorder import Recorder
from worker.processing.wait_lists import WaitLists
from worker.runtime.activity import Activity

# No batch of another consumer holds a lock for so long.
LONG_LOCK_MICROSECONDS = 10_000_000


class Waits:
    """Lets commands of one batch wait for a lock, a date, a task process or their turn.

    Attributes:
        kept_row_ids: The rows of this batch that stay in the table.
        met_lock: A command has to wait for a lock.
        met_long_lock: A command has been waiting for the same lock for long.
    """

    def __init__(
        self,
        batch: Batch,
        recorder: Recorder,
        wait_lists: WaitLists,
        failure_log: FailureLog,
        activity: Activity,
    ) -> None:
        self._batch = batch
        self._recorder = recorder
        self._wait_lists = wait_lists
        self._failure_log = failure_log
        self._now = batch.shared_time()
        self._hung_command_ids = activity.previously_hung_commands
        self.kept_row_ids: set[int] = set()
        self.met_lock = False
        self.met_long_lock = False

    def wait(self, item: DecodedMessage, entry: InboxEntry | None, wait: Wait) -> CommandResult:
        """Store a command that cannot run yet as a waiting command, or keep its existing row."""
        self.met_lock |= wait.reason == Reason.LOCK
        match item.row:
            case WaitingCommand(wait=InList() as in_list):
                self._keep_in_list(item, item.row, in_list, wait)
            case WaitingCommand(wait=Dated(key=UUID() as key)) if wait.reason == Reason.TURN:
                # The scheduler gives it a place, in order with the other dated commands.
                self.kept_row_ids.add(item.row.id)
                self._wait_lists.note_dated_row(key)
            case _:
                self._store_new_row(item, entry, wait)
        return results.RETRYING

    def restore_missing_row(self, item: DecodedMessage, entry: InboxEntry) -> None:
        """Store a duplicate in the place of its waiting original, if that one's row is gone."""
        key = self._wait_lists.key_of(item)
        is_restored = older_releases.restore_missing_waiting_command(
            self._batch, item, entry, key, self._now
        )
        if is_restored and key:
            self._wait_lists.note_dated_row(key)
            self._wait_lists.block(key)

    def _store_new_row(self, item: DecodedMessage, entry: InboxEntry | None, wait: Wait) -> None:
        attempt = attempts.uncounted_attempt(item.message, entry)
        new = self._recorder.record_waiting(item, attempt, wait.error)
        # If its handler has hung before, it runs alone, like a command that has crashed a process.
        if item.is_suspected_poison and item.command_id in self._hung_command_ids:
            new = new._replace(crash_count=1)
        if wait.due_at is None:
            self._wait_lists.append(item, new)
        elif wait.reason == Reason.DATE:
            self._batch.waiting.schedule(new, self._wait_lists.key_of(item), wait.due_at)
        elif wait.reason == Reason.TASK:
            self._batch.waiting.schedule_task(new, wait.due_at)
        else:
            self._wait_lists.put_first(item, new, wait.due_at, wait.reason)
        self._log_wait(item, attempt.number, wait)

    def _log_wait(self, item: DecodedMessage, attempt: int, wait: Wait) -> None:
        """Log why the database keeps a command waiting. One line is enough for the whole list."""
        if wait.reason == Reason.LOCK:
            why = wait.logged_error or "another transaction has locked its aggregate"
            self._failure_log.add("a command waits for a lock", item, attempt, why)
        elif wait.logged_error:
            self._failure_log.add(
                "the database refuses a command", item, attempt, wait.logged_error
            )

    def _keep_in_list(
        self, item: DecodedMessage, row: WaitingCommand, in_list: InList, wait: Wait
    ) -> None:
        """Keep a stored command in its wait list, updating its due time but counting no attempt."""
        self.kept_row_ids.add(row.id)
        is_new_error = wait.logged_error and (wait.reason, wait.error) != (row.reason, row.error)
        if row.crash_count or (in_list.due_at, row.reason) != (wait.due_at, wait.reason):
            self._batch.waiting.postpone(row, wait.due_at, wait.reason, wait.error)
        if is_new_error:
            self._log_wait(item, row.attempt or 1, wait)
        if wait.reason != Reason.TURN:
            self._wait_lists.block(in_list.key)
        if wait.reason == row.reason == Reason.LOCK:
            self.met_long_lock |= place_at(self._now) - in_list.place > LONG_LOCK_MICROSECONDS
