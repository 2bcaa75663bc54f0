"""Delays a project's writes to save statements, but lets no SQL miss them.

Two kinds wait for the end of the batch, and are written after the aggregates:

- The rows of `UnitOfWork.insert`. They are written earlier if a statement may see them.
- The changes of the project's own ORM objects. The session has no autoflush, so a command does not
  see its own. But it must see those of earlier commands. If it may have missed one, the batch is
  repeated with savepoints, where each command's objects are flushed at its end.
"""

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from typing import Any, NamedTuple

from sqlalchemy.orm import Session

from persistence.aggregates.identity_map import IdentityMap, SavepointMark
from persistence.aggregates.project_objects import ProjectObjects
from persistence.engine.database import Transaction
from persistence.engine.row_buffer import RowBuffer


class _Savepoint(NamedTuple):
    name: str
    marks: dict[IdentityMap[Any], SavepointMark]


class DelayedWrites:
    """The rows and objects of a project that a unit of work has not written yet.

    Attributes:
        rows: The rows of `UnitOfWork.insert`.
        objects: The project's ORM objects.
        is_writing: Whether the running statement is one of the unit of work's own writes.
        needs_repetition: The running command may not have seen what it would see alone. It does if
            it has a savepoint.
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
        self.objects = ProjectObjects(session)
        self.is_writing = False
        self.needs_repetition = False
        self._failure: BaseException | None = None
        self._rollback_count = 0
        self._flush_count = 0
        self._savepoints: list[_Savepoint] = []  # of the running command, the newest last
        self._writes_rows_singly = False
        self._is_command_written = False  # in part

    @property
    def is_undoable(self) -> bool:
        """Whether dropping the running command's rows undoes all that it has done here."""
        # No event reports later changes of an object, so assume them for every command.
        return not (self._is_command_written or self.objects.is_used or self.needs_repetition)

    @property
    def is_empty(self) -> bool:
        """Whether there is nothing to write."""
        return not (self.rows or self.objects.has_new_or_deleted or self.objects.has_updated)

    def begin_command(self, *, writes_rows_singly: bool) -> None:
        self.rows.begin_command()
        self._writes_rows_singly = writes_rows_singly
        self._is_command_written = False
        self._savepoints.clear()
        self.needs_repetition = self.objects.is_misleading

    def before_savepoint(self) -> None:
        """Write the rows, which a rollback must keep, and the aggregates of earlier commands."""
        self.write_rows()
        with self._writing():
            self._write_new_aggregates(of_command=False)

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
        self._failure = None

    def write_rows(self) -> None:
        """Write the rows, after all that they may refer to."""
        if self.is_writing or not (self.rows or self._failure):
            return
        flush_count = self._flush_count
        with self._writing():
            self._is_command_written |= self.rows.has_rows_of_command
            self._write_new_aggregates(of_command=self.rows.has_rows_of_command)
            # Adding an object writes the rows. So the objects that are still new are older.
            if self.objects.has_new_or_deleted:
                self._session.flush()
            if self._writes_rows_singly:
                self.rows.write_singly()
            else:
                self.rows.write()
        # A flush takes along the unfinished changes of all aggregates that the ORM has loaded.
        self.needs_repetition |= self._flush_count > flush_count

    def before_flush(self) -> None:
        self._flush_count += 1
        if not self.is_writing:
            self.write_rows()
            self.needs_repetition |= self.objects.has_overwritten_change
            self.objects.note_flush()

    @contextmanager
    def writing_aggregates(self) -> Iterator[None]:
        """Enclose the write of the aggregates, and write the rows and the objects after it."""
        if self.objects.has_updated:
            self.write_rows()  # An object may refer to them, and is flushed with the aggregates.
        with self._writing():
            yield
        self.write_rows()
        with self._writing():
            self._session.flush()

    @contextmanager
    def _writing(self) -> Iterator[None]:
        """Enclose a write. A handler can catch its error, so each further write raises it again."""
        if self._failure:
            raise self._failure
        rollback_count = self._rollback_count
        was_writing = self.is_writing
        self.is_writing = True
        try:
            yield
        except BaseException as error:
            self.needs_repetition = True  # The cause may be an earlier command.
            if self._rollback_count == rollback_count:  # A failed flush rolls back at once.
                self._failure = error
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
            self._is_command_written |= identity_map.write_new(of_command=of_command)
