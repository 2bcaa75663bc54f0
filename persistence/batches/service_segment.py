"""The segment for one command of an application service. Its SQL can be anything.

The command runs in a savepoint, and is written whole before the next begins. So it needs no proof.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from domain.context import CommandContext
from persistence.batches.proof.catalogue import Catalogue
from persistence.batches.segment import Segment, refusal_or_raise
from persistence.batches.service_session import ServiceSession
from persistence.engine import control_statements, errors
from persistence.engine.database import Transaction
from persistence.engine.deadlock_guard import DeadlockGuard

# `set_config` can get the name of the setting as a parameter.
_TIMEOUT_PATTERN = re.compile("lock_timeout|set_config", re.IGNORECASE)


@dataclass
class Effects:
    """A command's effects on the transaction, which concern the later commands of its batch."""

    savepoint_count: int = 1
    may_have_set_timeout: bool = False


class ServiceSegment(Segment):
    """Runs one command on an ordinary session. It may read aggregates, but never writes them.

    Attributes:
        effects: What the command has done to the transaction of its batch.
    """

    def __init__(
        self, transaction: Transaction, component: str, alive: Callable[[], None], previous: Segment
    ) -> None:
        super().__init__(transaction, component, alive, previous)
        self._service_session = ServiceSession(transaction)
        self.effects = Effects()

    @property
    def project_session(self) -> ServiceSession:
        return self._service_session

    @contextmanager
    def service_command(
        self, build_context: Callable[[], CommandContext], guard: DeadlockGuard | None
    ) -> Iterator[None]:
        """Enclose the command, and undo it if the block raises. The block calls `write_command`.

        Raises:
            CommandLocked: It has met a lock, also if the handler has caught that error.
            CommandRefused: The database has refused one of its statements.
            PersistenceError: The whole batch has failed.
        """
        self.build_context = build_context
        session = self._service_session
        with errors.translate_write_errors():
            session.begin_command()
        watcher = _Watcher(session, self.effects, guard)
        try:
            with session.guarding_connection(), self._transaction.watched_by(watcher):
                yield
            session.raise_if_commit_was_refused()
        except Exception as error:  # Project code can raise anything. Undo it, then raise.
            self._undo(error, watcher)
            raise
        if watcher.lock_error:
            self._undo(watcher.lock_error, watcher)
        session.keep_command()

    def write_command(self) -> None:
        """Flush the command's session. The project's hooks may raise anything."""
        self._require_usable_transaction()
        if any(entry.is_saved for each in self._identity_maps for entry in each.touched):
            raise TypeError(
                "An application service cannot save an aggregate. Give it a command instead, as in"
                " `self.done().then(command)`."
            )
        self._service_session.write_command()
        self._require_usable_transaction()

    def require_proofs(self, catalogue: Catalogue) -> None:
        """Do nothing: no other command shares this segment."""

    def write(self) -> None:
        """Do nothing: the command has written all that it keeps."""

    def take_small_write(self) -> None:
        return None

    def close(self) -> None:
        self._service_session.end()
        super().close()

    def _require_usable_transaction(self) -> None:
        if not (self._service_session.is_active and self._transaction.is_usable):
            raise errors.StatementRefused(
                "A statement has failed, and the handler has gone on. Call `session.rollback()`"
                " first, or run the statement inside `with session.begin_nested():`."
            )

    def _undo(self, error: Exception, watcher: _Watcher) -> None:
        """Roll back to the command's savepoint, and raise if the database was the cause."""
        if self._transaction.connection.invalidated:
            raise watcher.cause_of_lost_connection(error) from None
        if self._transaction.was_ended:
            # The driver has refused. SQLAlchemy does not know that its transaction is still open.
            self._transaction.connection.invalidate()
            raise errors.StatementRefused("The handler has tried to end the transaction.") from None
        with errors.translate_write_errors():
            self._service_session.undo_command()
        if watcher.lock_error or _is_conflict(error):
            raise errors.CommandLocked(watcher.locked_row()) from None
        refusal = refusal_or_raise(error)
        self._service_session.raise_if_commit_was_refused()
        if refusal:
            raise errors.CommandRefused(refusal).with_traceback(error.__traceback__) from None


class _Watcher:
    """Checks the statements of a command, and sees their errors before a handler can."""

    def __init__(
        self, session: ServiceSession, effects: Effects, guard: DeadlockGuard | None
    ) -> None:
        self._session = session
        self._effects = effects
        self._guard = guard
        self._last_error: Exception | None = None
        self.lock_error: Exception | None = None

    def before_statement(self, sql: str) -> None:
        for statement in control_statements.split_statements(sql):
            if control_statements.begins_or_ends_transaction(statement):
                self._session.commit()  # raises
            control_statements.refuse_session_wide_setting(statement)
        self._session.note_statement(sql)
        self._effects.savepoint_count += sql.startswith("SAVEPOINT")
        self._effects.may_have_set_timeout |= _TIMEOUT_PATTERN.search(sql) is not None

    def note_error(self, error: Exception) -> None:
        self._last_error = error
        is_cancelled_in_deadlock = self._guard and self._guard.has_caused(error)
        if is_cancelled_in_deadlock or errors.is_lock_timeout_or_deadlock(error):
            self.lock_error = error

    def locked_row(self) -> str | None:
        return errors.awaited_row_version(self.lock_error) if self.lock_error else None

    def cause_of_lost_connection(self, error: Exception) -> errors.PersistenceError:
        if self._last_error:
            return errors.to_persistence_error(self._last_error)
        # SQLAlchemy's answer to a `SystemExit`
        return errors.StatementRefused(f"A statement has raised {type(error).__name__}.")


def _is_conflict(error: Exception) -> bool:
    """Tell whether a handler has let the error of a NOWAIT or of a serialization failure pass."""
    translated = errors.translate_error_if_from_our_database(error)
    return isinstance(translated, errors.TransactionConflict)
