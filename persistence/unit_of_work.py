"""One transaction for a batch of commands, each of which can be undone alone."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from sqlalchemy import Table, text
from sqlalchemy.exc import NotSupportedError, SQLAlchemyError

from domain.handling import D
from persistence.aggregates.columns_map import ColumnsMap, is_columns_only
from persistence.aggregates.identity_map import IdentityMap, Removed, SavedEvent
from persistence.aggregates.mapped_values import enable_value_checks
from persistence.aggregates.mapping_checks import check_mapping
from persistence.aggregates.objects_map import ObjectsMap
from persistence.aggregates.orm_session import OwnSession
from persistence.aggregates.repository import ORMRepository as ORMRepository  # noqa  TEMPORARY
from persistence.aggregates.unknown_parts import LostParts
from persistence.engine import errors
from persistence.engine.bulk import Change, Part
from persistence.engine.combined_writes import steps_to_write
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import driver_errors, of_our_engine
from persistence.messages.dead_letters import DeadLetters
from persistence.messages.inbox import Inbox
from persistence.messages.list_heads import ListHead, read_list_heads
from persistence.messages.outbox import Outbox, relay_name
from persistence.messages.retries import Retries


class UnitOfWork(AbstractContextManager["UnitOfWork"]):
    """One transaction for a batch of commands: what they do is committed together or not at all.

    What reads or writes may raise a `PersistenceError`; leaving the block then rolls back.
    """

    def __init__(
        self, database: Database, component: str, alive: Callable[[], None] = lambda: None
    ) -> None:
        """`alive` is called between two writes, as each may be slow. It may end the block."""
        self._database = database
        self._component = component
        self._alive = alive
        self._transaction = Transaction(database)
        self._session: OwnSession | None = None
        self._has_savepoints = False
        self._is_written = False
        self._combined_update: Part | None = None
        self._dtos: dict[type[Any], IdentityMap[Any]] = {}
        self._saved: list[SavedEvent] = []  # since the command began
        self.inbox = Inbox(self._transaction, component)
        self.outbox = Outbox(self._transaction, component)
        self.retries = Retries(self._transaction, component)
        self.dead_letters = DeadLetters(self._transaction, component)

    def __exit__(self, kind: object, error: object, traceback: object) -> None:
        # Whoever still refers to this, in a circle even, keeps no batch by it.
        self._saved.clear()
        for dtos in self._dtos.values():
            dtos.forget()
        try:
            with driver_errors():
                if self._session:
                    self._session.close()
                self._transaction.close()
        except errors.PersistenceError:
            if error is None:
                raise  # else what is under way says more: a stop, or what went wrong first

    @property
    def session(self) -> OwnSession:
        """The session for SQL of a handler's or listener's own, in this transaction.

        What a command did by it is undone with the command. It does not see what aggregates have
        become in this batch: that is written at the end.
        """
        if self._session is None:
            self._session = OwnSession(self._transaction)
        return self._session

    def use_savepoints(self) -> None:
        """Let the database undo commands that fail: slower than memory, but it always can."""
        self._has_savepoints = True

    def now(self) -> datetime:
        return self._database.now()

    def dtos(self, dto_class: type[D], name: str, *, removable: bool = False) -> IdentityMap[D]:
        """Return what a repository works with. `removable`: some may be removed."""
        if dto_class not in self._dtos:
            check_mapping(dto_class)
            enable_value_checks(dto_class)
            removed = Removed(self._transaction, self._component, name) if removable else None
            self._dtos[dto_class] = (
                ColumnsMap(self._transaction, dto_class, name, removed, self._saved)
                if is_columns_only(dto_class)
                else ObjectsMap(self.session, dto_class, name, removed, self._saved)
            )
        return self._dtos[dto_class]

    def command(self) -> AbstractContextManager[None]:
        """Undo what the block did when it raises.

        Raises `NotUndone` where memory is not enough for that and there are no savepoints,
        `CommandRefused` where there are and the database refused what the block wrote.
        """
        self._saved.clear()
        for dtos in self._dtos.values():
            dtos.begin_command()
        if self._session:
            self._session.begin_command()
        return self._savepoint() if self._has_savepoints else _InMemory(self._undo)

    def _undo(self, error: Exception) -> None:
        _refusal_of_command(error)
        by_session = self._session is not None and self._session.may_have_changed
        if by_session or not all(dtos.is_undoable for dtos in self._dtos.values()):
            raise errors.NotUndone(f"Memory cannot undo it: {type(error).__name__}.") from error
        self._saved.clear()
        for dtos in self._dtos.values():
            dtos.undo_command()

    @contextmanager
    def _savepoint(self) -> Iterator[None]:
        try:
            with self.session.begin_nested():
                self.session.connection()  # only now the savepoint is there
                yield
                with _sent():
                    for dtos in self._dtos.values():
                        dtos.write_command()
                    self.session.flush()
        except Exception as error:
            refusal = _refusal_of_command(error)
            self._saved.clear()
            for dtos in self._dtos.values():
                dtos.undo_command(to_savepoint=True)
            if refusal:
                raise errors.CommandRefused(refusal).with_traceback(error.__traceback__) from None
            raise

    def saved_events(self) -> list[SavedEvent]:
        """Return the events of the current command, in the order in which they were saved."""
        return self._saved

    def list_heads(
        self, keys: Iterable[UUID], ignored_row_ids: Iterable[int], now: datetime
    ) -> dict[UUID, ListHead]:
        """Return the first row of each of these wait lists, leaving out some rows."""
        return read_list_heads(self._transaction, self._component, keys, ignored_row_ids, now)

    def lost_parts(self) -> list[LostParts]:
        """Return the stored parts of value objects that the written changes have dropped."""
        return [lost for dtos in self._dtos.values() for lost in dtos.lost_parts]

    def wait_for_locks(self, seconds: float) -> None:
        """Wait for a lock so long only; where the database has locks of rows."""
        if self._database.is_postgresql:
            with driver_errors():
                self._transaction.execute(text(f"SET LOCAL lock_timeout = {int(seconds * 1000)}"))

    def commit(self) -> None:
        if not self._is_written:
            self.write()
        with driver_errors():
            self._transaction.commit()

    def write(self) -> None:
        """Write everything with a few statements; to leave the block without a commit undoes it."""
        self._is_written = True
        for step in self._steps():
            self._alive()
            with _sent():
                step()

    def _steps(self) -> Iterator[Callable[[], None]]:
        yield self._take_combined_update
        for dtos in self._dtos.values():
            yield dtos.write
        if self._session:
            yield self._session.flush
        new = [part.new for part in (self.inbox, self.outbox, self.retries, self.dead_letters)]
        channel, news = relay_name(self._component), " ".join(self.outbox.kinds)
        writes: list[Change | Part] = [self.inbox.changed, *self.retries.changes, *new]
        if update := self._combined_update:
            for step in steps_to_write(self._transaction, [update, *writes], channel, news):
                yield partial(self._run_combined, step, update.table)
        else:
            yield from steps_to_write(self._transaction, writes, channel, news)
        yield self.retries.write_moves
        yield self.retries.write_turns

    def _take_combined_update(self) -> None:
        """Save a round trip: let a small UPDATE of aggregates go with the inbox and the outbox.

        This delays the UPDATE. So it is done only if the transaction has used no other type of
        aggregate and no session, whose writes might depend on it.
        """
        used = [dtos for dtos in self._dtos.values() if dtos.is_used]
        if len(used) == 1 and self._session is None:
            self._combined_update = used[0].take_small_update()

    def _run_combined(self, step: Callable[[], None], table: Table) -> None:
        """Run a step. If PostgreSQL refuses it because of a rule, have the batch repeated."""
        try:
            step()
        except NotSupportedError as error:
            if errors.meaning(error) is not errors.Refused:
                raise
            self._database.note_rules(table)
            raise errors.Conflict(f"The table {table.name} needs its own statement.") from None


class _InMemory(AbstractContextManager[None]):
    """Undoes a block that raises. Each command has one, and a generator would take much longer."""

    def __init__(self, undo: Callable[[Exception], None]) -> None:
        self._undo = undo

    def __exit__(self, kind: object, error: object, traceback: object) -> None:
        if isinstance(error, Exception):
            self._undo(error)


def _refusal_of_command(error: Exception) -> errors.PersistenceError | None:
    """Return what the database says of one command's changes; raise what concerns everybody."""
    answer = of_our_engine(error)
    if answer is None or isinstance(answer, errors.Refused | errors.Collision):
        return answer
    if answer is error:
        raise answer
    raise answer from None


@contextmanager
def _sent() -> Iterator[None]:
    with driver_errors():
        try:
            yield
        except (errors.PersistenceError, SQLAlchemyError, OSError):
            raise  # OSError: no connection could be opened
        except Exception as error:  # a value that nobody can send can raise anything
            name = type(error).__name__
            raise errors.Refused(f"A value cannot be sent: {name}: {error}.") from error


from persistence.write_probe import require_write as require_write  # noqa  TEMPORARY
