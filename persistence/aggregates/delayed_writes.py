"""Delays a project's writes to save statements, but never beyond SQL that could miss them.

Two kinds wait for the end of the batch: the rows of `UnitOfWork.insert`, and the changes of the
project's own ORM objects. Either may refer to a new aggregate, which is then written first.

A command must see the same as in a transaction of its own. That includes all rows, and the objects
of earlier commands. It does not include its own objects, because the session has no autoflush.
"""

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from typing import Any
from weakref import WeakSet

import sqlalchemy as sa
from sqlalchemy.orm import InstanceState, Session

from persistence.aggregates.identity_map import IdentityMap
from persistence.engine.database import Transaction
from persistence.engine.reads import Read
from persistence.engine.row_buffer import RowBuffer


class DelayedWrites:
    """The rows and objects of a project that a unit of work has not written yet.

    Attributes:
        rows: The rows of `UnitOfWork.insert`.
        is_writing: Whether the running statement is one of the unit of work's own writes.
        needs_savepoints: The running command could not be shown what it would see alone. It can if
            each command is written at its end.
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
        self.is_writing = False
        self.needs_savepoints = False
        self._failure: BaseException | None = None
        self._rollback_count = 0
        self._objects = WeakSet[InstanceState[Any]]()
        self._object_tables: set[Any] = set()
        self._has_earlier_objects = False  # with changes that are not flushed
        # Of the running command:
        self._statements: set[Read | None] = set()
        self._savepoint_depth = 0
        self._has_added = False
        self._has_written = False

    @property
    def has_objects(self) -> bool:
        """Whether the session has had an object of the project."""
        return bool(self._object_tables)

    @property
    def is_undoable(self) -> bool:
        """Whether dropping the running command's rows undoes all that it has done here."""
        # No event reports later changes of an object, so assume them for every command.
        return not (self._has_written or self.has_objects or self.needs_savepoints)

    def track(self, instance: object) -> None:
        """Note that the session has an object of the project."""
        state: Any = sa.inspect(instance)
        self._objects.add(state)
        self._object_tables.update(_tables_of(state.mapper))

    def note_added(self, instance: object) -> None:
        """Note that the running command has added an object to the session."""
        self.track(instance)
        self._has_added = True

    def begin_command(self) -> None:
        self.rows.begin_command()
        self._statements.clear()
        self._savepoint_depth = 0
        self._has_added = self._has_written = self.needs_savepoints = False

    def end_command(self) -> None:
        """Flush the objects of a successful command, if a next one like it would need them."""
        self._has_earlier_objects = self._has_changed_objects()
        if self._has_earlier_objects and any(map(self._may_see_objects, self._statements)):
            self.write_rows()
            self._write_objects(of_command=True)
        self._has_added = False

    def write_before(self, read: Read | None) -> None:
        """Write what a statement may see. `read` is None unless it is known to only read."""
        if self.is_writing:
            return
        self._statements.add(read)
        if read is None or self.rows.is_seen_by(read):
            self.write_rows()
        if self._has_earlier_objects and self._may_see_objects(read):
            self._write_objects(of_command=False)

    def before_savepoint(self) -> None:
        """Write what a rollback to the savepoint must keep, and what its SQL may refer to."""
        if self.is_writing:
            return
        self.write_rows()
        with self._writing():
            self._write_new_aggregates(of_command=True)

    def note_savepoint(self) -> None:
        self._savepoint_depth += 1

    def note_release(self) -> None:
        self._savepoint_depth = max(0, self._savepoint_depth - 1)

    def note_rollback(self) -> None:
        """Follow a rollback to a savepoint. All rows that are left were inserted after it."""
        self.note_release()
        self.rows.clear()
        self._failure = None
        self._rollback_count += 1

    def before_flush(self) -> None:
        if not self.is_writing:
            self.write_rows()
        elif self._has_added or not all(each.is_undoable for each in self._identity_maps):
            self.needs_savepoints = True  # A flush takes the command's unfinished changes along.
        self._has_written = True
        self._has_earlier_objects = False

    def write_rows(self) -> None:
        """Write the rows, after all that they may refer to."""
        if self.is_writing or not (self.rows or self._failure):
            return
        with self._writing():
            self._has_written |= self.rows.has_rows_of_command
            self._write_new_aggregates(of_command=self.rows.has_rows_of_command)
            # Adding an object writes the rows. So the objects that are still new are older.
            if any(state.pending for state in self._objects) or self._session.deleted:
                self._session.flush()
            self.rows.write()

    @contextmanager
    def writing_aggregates(self) -> Iterator[None]:
        """Enclose the write of the aggregates, and write the rows and the objects after it."""
        if self._has_changed_objects():
            self.write_rows()  # An object may refer to them, and is flushed with the aggregates.
        with self._writing():
            yield
        self.write_rows()
        with self._writing():
            self._session.flush()

    def _write_objects(self, *, of_command: bool) -> None:
        with self._writing():
            self._write_new_aggregates(of_command=of_command)
            self._session.flush()

    @contextmanager
    def _writing(self) -> Iterator[None]:
        """Enclose a write. A handler can catch its error, so each further write raises it again."""
        if self._failure:
            raise self._failure
        rollback_count = self._rollback_count
        self.is_writing = True
        try:
            yield
        except BaseException as error:
            self.needs_savepoints = True  # The cause may be an earlier command.
            if self._rollback_count == rollback_count:  # A failed flush rolls back at once.
                self._failure = error
            raise
        finally:
            self.is_writing = False

    def _write_new_aggregates(self, *, of_command: bool) -> None:
        if self._savepoint_depth:
            return  # A rollback would remove their rows, but not their events.
        for identity_map in self._identity_maps:
            self._has_written |= identity_map.write_new(of_command=of_command)

    def _has_changed_objects(self) -> bool:
        if not self.has_objects:
            return False
        has_changes = any(state.modified or state.pending for state in self._objects)
        return has_changes or bool(self._session.deleted)

    def _may_see_objects(self, read: Read | None) -> bool:
        return read is None or any(map(read.may_see, self._object_tables))


def _tables_of(mapper: Any) -> list[sa.Table]:
    """Return the tables that a flush of a class's object writes, with those of many-to-many."""
    links = [each.secondary for each in mapper.relationships]
    return [*mapper.tables, *(table for table in links if isinstance(table, sa.Table))]
