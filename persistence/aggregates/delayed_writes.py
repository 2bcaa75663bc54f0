"""Delays a project's writes to save statements.

Two kinds wait for the end of their segment, and are written after the aggregates:

- The rows of `UnitOfWork.insert`. They are written earlier if a statement may see them.
- The changes of the project's own ORM objects. The session has no autoflush.
"""

from collections.abc import Callable, Collection, Iterator
from contextlib import ExitStack, contextmanager
from contextvars import copy_context
from typing import Any, NamedTuple
from weakref import WeakSet

from sqlalchemy.orm import InstanceState, Session

from persistence.aggregates.identity_map import IdentityMap, SavepointMark
from persistence.engine.database import Transaction
from persistence.engine.row_buffer import RowBuffer


class _Savepoint(NamedTuple):
    name: str
    marks: dict[IdentityMap[Any], SavepointMark]


class DelayedWrites:
    """The rows and objects of a project that a segment has not written yet.

    Attributes:
        rows: The rows of `UnitOfWork.insert`.
        has_had_objects: Whether the session has had an ORM object that belongs to no aggregate.
        is_writing: Whether the running statement is one of the batch's own writes.
        failure: The error of such a write, until a rollback has undone it.
    """

    def __init__(
        self,
        session: Session,
        transaction: Transaction,
        identity_maps: Collection[IdentityMap[Any]],
    ) -> None:
        self._session = session
        self._identity_maps = identity_maps
        self.rows = RowBuffer(transaction)
        self._new_objects = WeakSet[InstanceState[Any]]()
        self._stored_objects = WeakSet[InstanceState[Any]]()
        self.has_had_objects = False
        self.is_writing = False
        self._is_writing_aggregates = False
        self.failure: BaseException | None = None
        self._rollback_count = 0
        self._savepoints: list[_Savepoint] = []  # of the running command, the newest last
        self._writes_rows_singly = False
        self._is_command_written = False  # in part
        # Those before the running command. The defaults of earlier commands' rows may read them.
        self._variables = copy_context()

    @property
    def is_undoable(self) -> bool:
        """Whether dropping the running command's rows undoes all that it has done here."""
        # No event reports later changes of an object, so assume them for every command.
        return not (self._is_command_written or self.has_had_objects or self.failure)

    @property
    def is_empty(self) -> bool:
        """Whether there is nothing to write."""
        return not (self.rows or self._has_new_or_deleted or self._has_updated)

    @property
    def has_changed_stored_object(self) -> bool:
        """Whether a flush may update or delete the row of one of the project's objects."""
        return self.has_had_objects and (self._has_updated or bool(self._session.deleted))

    @property
    def writes_earlier_commands_only(self) -> bool:
        """Whether a flush is ours, and writes nothing but the aggregates of earlier commands."""
        if not self.is_writing or self._is_writing_aggregates or self.has_had_objects:
            return False
        return not any(each.has_unfinished_changes for each in self._identity_maps)

    @property
    def _has_new_or_deleted(self) -> bool:
        if not self.has_had_objects:
            return False
        return any(each.pending for each in self._new_objects) or bool(self._session.deleted)

    @property
    def _has_updated(self) -> bool:
        if not self.has_had_objects:
            return False
        return any(each.modified and each.persistent for each in self._stored_objects)

    def track(self, state: InstanceState[Any]) -> None:
        """Note that one of the project's objects was added, inserted or loaded."""
        objects = self._stored_objects if state.has_identity else self._new_objects
        objects.add(state)
        self.has_had_objects = True

    def begin_command(self, *, writes_rows_singly: bool) -> None:
        self.rows.begin_command()
        self._variables = copy_context()
        self._writes_rows_singly = writes_rows_singly
        self._is_command_written = False
        self._savepoints.clear()

    def before_read(self, sql: str) -> None:
        """Write the rows that a query may see."""
        if self.rows.command_has_table_of(sql):
            self.write_rows()
        elif self.rows.has_table_of(sql):
            self._write_earlier_commands()

    def before_write(self) -> None:
        """Write the rows and the new aggregates that a statement may see or refer to."""
        self.write_rows()
        for identity_map in self._identity_maps:
            if identity_map.uses_unwritten:
                self._write_earlier_commands()

    def before_savepoint(self) -> None:
        """Write the rows, which a rollback must keep, and the aggregates of earlier commands."""
        self.write_rows()
        self._write_earlier_commands()

    def note_savepoint(self, name: str) -> None:
        marks = {each: each.mark() for each in self._identity_maps}
        self._savepoints.append(_Savepoint(name, marks))

    def note_release(self, name: str) -> None:
        self._pop_savepoint(name)

    def note_rollback(self, name: str) -> None:
        """Follow a rollback to a savepoint. All rows that are left were inserted after it."""
        self.clear()
        self._rollback_count += 1
        savepoint = self._pop_savepoint(name)
        with self._writing():
            if savepoint:
                self._savepoints.append(savepoint)  # A rollback does not end it.
                for identity_map in self._identity_maps:
                    identity_map.note_rollback(savepoint.marks.get(identity_map, SavepointMark()))

    def clear(self) -> None:
        """Drop the rows, and the error of their write."""
        self.rows.clear()
        self.failure = None

    def write_rows(self) -> None:
        """Write the rows, after all that they may refer to."""
        if self.is_writing or not (self.rows or self.failure):
            return
        if self.rows.has_earlier_rows and not self._is_writing_aggregates:
            self._write_earlier_commands()
        with self._writing():
            self._is_command_written |= self.rows.has_rows_of_command
            self._write_new_aggregates(of_command=self.rows.has_rows_of_command)
            # Adding an object writes the rows. So the objects that are still new are older.
            if self._has_new_or_deleted:
                self._session.flush()
            if self._writes_rows_singly:
                self.rows.write_singly()
            else:
                self.rows.write()

    def _write_earlier_commands(self) -> None:
        with self._writing():
            self._write_new_aggregates(of_command=False)
            if self.rows.has_earlier_rows and self._has_new_or_deleted:
                self._session.flush()
            self._variables.run(self.rows.write_earlier)

    def flush(self, flush: Callable[[], None]) -> None:
        """Run a flush, which takes along the changes of all aggregates that the ORM has."""
        self.write_rows()
        is_for_earlier_commands = self.writes_earlier_commands_only
        self._is_command_written |= self.is_writing and not is_for_earlier_commands
        with ExitStack() as stack:
            for identity_map in self._identity_maps:
                if self._is_writing_aggregates or is_for_earlier_commands:
                    stack.enter_context(identity_map.updating())
                else:
                    stack.enter_context(identity_map.flushing())
            if is_for_earlier_commands:
                self._variables.run(flush)
            else:
                flush()

    @contextmanager
    def writing_aggregates(self) -> Iterator[None]:
        """Enclose the write of the aggregates, and write the rows and the objects after it."""
        self._is_writing_aggregates = True
        try:
            if self._has_updated:
                # An object may refer to them, and is flushed with the aggregates.
                self.write_rows()
            with self._writing():
                yield
            self.write_rows()
            with self._writing():
                self._session.flush()
        finally:
            self._is_writing_aggregates = False

    @contextmanager
    def _writing(self) -> Iterator[None]:
        """Enclose a write. A handler can catch its error, so each further write raises it again."""
        if self.failure:
            raise self.failure
        rollback_count = self._rollback_count
        was_writing = self.is_writing
        self.is_writing = True
        try:
            yield
        except BaseException as error:
            if self._rollback_count == rollback_count:  # A failed flush rolls back at once.
                self.failure = error
            raise
        finally:
            self.is_writing = was_writing

    def _pop_savepoint(self, name: str) -> _Savepoint | None:
        """Remove the newest savepoint of this name and all after it, as the database does."""
        for index in reversed(range(len(self._savepoints))):
            savepoint = self._savepoints[index]
            if savepoint.name == name:
                del self._savepoints[index:]
                return savepoint
        return None

    def _write_new_aggregates(self, *, of_command: bool) -> None:
        for identity_map in self._identity_maps:
            if identity_map.write_new(of_command=of_command):
                self._is_command_written = True
