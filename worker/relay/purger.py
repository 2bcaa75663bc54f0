"""Deletes rows that are older than their retention, a batch at a time."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from time import monotonic

from persistence.engine.errors import PersistenceError
from persistence.engine.purge_rules import PurgeRule
from persistence.inbox.purge import (
    FURTHER_SUBJECT_PURGE_RULE,
    INBOX_PURGE_RULE,
    WrongClockSuspicion,
)
from persistence.inbox.senders import SENDER_COUNTS_PURGE_RULE
from persistence.operations.audit import AUDIT_PURGE_RULE
from persistence.operations.retention import DEAD_LETTER_PURGE_RULE, OPERATION_PURGE_RULE
from persistence.processes.reports import PROCESS_RETENTION_DAYS, PROCESS_STATUS_PURGE_RULE
from persistence.relay_session import RelaySession
from worker.processing.failure_texts import masked_error_class_and_message
from worker.runtime.logs.logger import log
from worker.settings import Settings

PURGE_INTERVAL_SECONDS = 60.0
PURGE_RETRY_SECONDS = 3600.0  # after an error, or after a doubt about the clock


def retention_days_by_table(settings: Settings) -> dict[PurgeRule, float]:
    """Return the days for which rows are kept, for each purged table other than the inbox.

    The days of a sender count from its last command.
    """
    days = {
        FURTHER_SUBJECT_PURGE_RULE: settings.inbox_retention_days,
        DEAD_LETTER_PURGE_RULE: settings.dead_letter_retention_days,
        AUDIT_PURGE_RULE: settings.audit_retention_days,
        OPERATION_PURGE_RULE: settings.audit_retention_days,
        SENDER_COUNTS_PURGE_RULE: settings.audit_retention_days,
        PROCESS_STATUS_PURGE_RULE: PROCESS_RETENTION_DAYS,
    }
    return {rule: limit for rule, limit in days.items() if limit is not None}


class Purger:
    """Deletes the old rows of one component, from the inbox and from other tables.

    The other tables have a session of their own, so that an error there does not end the relay's
    term. A table with an error is left out for an hour, and the others until the next batch. So a
    database that does not answer delays the relay only once.

    The age of a row is measured by the database's clock. The relay's database user needs the
    privileges `UPDATE` and `DELETE`.

    Args:
        open_session: Opens the session for the other tables.
        inbox_days: The retention of the inbox.
        other_days: The retention of the other tables.
    """

    def __init__(
        self,
        open_session: Callable[[], RelaySession],
        inbox_days: float,
        other_days: Mapping[PurgeRule, float],
    ) -> None:
        self._open_session = open_session
        self._inbox_days = inbox_days
        self._other_days = other_days
        self._session: RelaySession | None = None  # Open only while there is more to delete.
        self._due_at = dict.fromkeys(other_days, 0.0)
        self._suspicion_logged_at: float | None = None

    def purge(self, session: RelaySession) -> float:
        """Delete a batch of expired rows from each table; return the seconds to the next purge.

        Only the inbox is purged on `session`.
        """
        suspicion = session.check_clock_before_purge(self._inbox_days)
        if suspicion is None:
            self._suspicion_logged_at = None
        elif not self._has_clock_suspicion_expired(suspicion):
            self._log_clock_suspicion_hourly(suspicion)
            return PURGE_INTERVAL_SECONDS
        inbox_has_more = session.purge(INBOX_PURGE_RULE, self._inbox_days) == INBOX_PURGE_RULE.limit
        others_have_more = self._purge_tables_except_inbox()
        return 0 if inbox_has_more or others_have_more else PURGE_INTERVAL_SECONDS

    def close(self) -> None:
        """Close the database session that purges tables other than the inbox, ignoring errors."""
        session = self._session
        self._session = None
        if session:
            with suppress(PersistenceError):
                session.close()

    def _has_clock_suspicion_expired(self, suspicion: WrongClockSuspicion) -> bool:
        if not suspicion.is_temporary or self._suspicion_logged_at is None:
            return False
        return monotonic() - self._suspicion_logged_at > PURGE_RETRY_SECONDS

    def _log_clock_suspicion_hourly(self, suspicion: WrongClockSuspicion) -> None:
        logged_at = self._suspicion_logged_at
        if logged_at is None or monotonic() - logged_at > PURGE_RETRY_SECONDS:
            self._suspicion_logged_at = monotonic()
            log.error("old commands are not forgotten for now", reason=suspicion.reason)

    def _purge_tables_except_inbox(self) -> bool:
        """Delete some expired rows from each due table but the inbox; return if more may remain."""
        any_has_more = False
        due = [rule for rule, due_at in self._due_at.items() if monotonic() >= due_at]
        for rule in due:
            try:
                self._session = self._session or self._open_session()
                deleted = self._session.purge(rule, self._other_days[rule])
            except PersistenceError as error:
                self._due_at[rule] = monotonic() + PURGE_RETRY_SECONDS
                table = rule.statements[-1].table.name
                log.error(
                    "old rows are not deleted for now",
                    table=table,
                    reason=masked_error_class_and_message(error),
                )
                self.close()
                return any_has_more
            has_more = deleted == rule.limit
            self._due_at[rule] = monotonic() + (0 if has_more else PURGE_INTERVAL_SECONDS)
            any_has_more |= has_more
        if not any_has_more:
            self.close()
        return any_has_more
