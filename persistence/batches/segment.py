"""A segment: neighbouring commands of a batch that share a session and the loaded aggregates."""

from bisect import insort
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from contextvars import Context, copy_context
from enum import Enum, auto
from functools import cache
from threading import RLock
from typing import Any

from sqlalchemy.orm import InstanceState, SessionTransaction
from sqlalchemy.orm.exc import DetachedInstanceError

from domain.aggregate_root import D
from domain.context import CommandContext
from domain.follow_ups import FollowUp
from domain.ids import AggregateId
from persistence.aggregates import hooks
from persistence.aggregates.bypass import Bypass
from persistence.aggregates.columns_map import ColumnsMap, is_mapped_to_plain_columns_only
from persistence.aggregates.converted_fields import enable_conversions
from persistence.aggregates.field_types import check_field_types
from persistence.aggregates.foreign_rows import WrittenVersions
from persistence.aggregates.identity_map import IdentityMap, SavedEvent
from persistence.aggregates.mapping_checks import (
    check_dto_table_mapping,
    enable_value_checks_before_write,
)
from persistence.aggregates.mutable_values import unshare_values
from persistence.aggregates.objects_map import ObjectsMap, dto_class_and_child_classes
from persistence.aggregates.orm_session import HeldLocks, UnitOfWorkSession
from persistence.aggregates.removed_versions import RemovedVersions
from persistence.aggregates.repository import AddedPublication
from persistence.aggregates.stray_attributes import watch_dto_and_parts
from persistence.batches.proof import doubts
from persistence.batches.proof.catalogue import Catalogue
from persistence.batches.proof.doubts import Doubt, Verdict
from persistence.batches.proof.proof import FactoryReads, Proof
from persistence.engine import errors
from persistence.engine.bulk import TableRows
from persistence.engine.database import Transaction
from persistence.engine.errors import translate_error_if_from_our_database, translate_write_errors
from persistence.engine.statements import Name

_CHANGED_BY_SESSION = (
    "A command that failed or changed nothing may have written through the session. Write only"
    " after the last check, and avoid SQL text, session.connection() and ORM objects of your own."
)
_CHANGED_IN_ORM = (
    "A command that failed or changed nothing has used a changed aggregate of the kind {}, which"
    " the ORM writes. Change it only after the last check, and name it in `keys` or `others`."
)
_KEPT_OBJECT_MESSAGE = "an ORM object was kept beyond its segment"
_PREPARATION_LOCK = RLock()


class Savepoints(Enum):
    """How the commands of a batch are kept apart."""

    NONE = auto()  # A failed one is undone in memory.
    LIGHT = auto()  # Each runs in a savepoint, but plain aggregates are still updated together.
    FULL = auto()  # The only command of a batch is also written whole inside its savepoint.


class Segment:
    """Runs commands on aggregates in memory, undoes those that fail, and writes the rest together.

    Args:
        transaction: The transaction of the batch.
        component: The name of the component.
        alive: Called before each write.
        previous: The segment before it in the batch, if any.

    Attributes:
        bypass: The classes with defaults for which the batch does without the ORM.
        command_count: How many commands have begun in it.
        needed_savepoints: Whether a command's savepoint has done what memory could not have.
        saved_events: The events of the current command.
        follow_ups: Its follow-ups.
        publications: The publications of its handler.
        build_context: Builds its `CommandContext`.
    """

    def __init__(
        self,
        transaction: Transaction,
        component: str,
        alive: Callable[[], None],
        previous: Segment | None = None,
    ) -> None:
        self._transaction = transaction
        self._component_name = component
        self._alive = alive
        self.savepoints: Savepoints = previous.savepoints if previous else Savepoints.NONE
        # The first segment meets all classes. Later ones write in the same order.
        self._write_order: dict[type[Any], int] = previous._write_order if previous else {}
        self._orm_classes: set[type[Any]] = previous._orm_classes if previous else set()
        self.bypass: Bypass = previous.bypass if previous else Bypass()
        self._held_locks: HeldLocks = previous._held_locks if previous else set()
        self._written_versions: dict[type, WrittenVersions] = (
            previous._written_versions if previous else {}
        )
        self._earlier_objects: list[InstanceState[Any]] = (
            previous._earlier_objects if previous else []
        )
        self._map_by_class: dict[type[Any], IdentityMap[Any]] = {}
        self._identity_maps: list[IdentityMap[Any]] = []
        self._session: UnitOfWorkSession | None = None
        self._has_lent_session = False
        self._proof: Proof | None = None
        self._has_expired_objects = False  # by a rollback. The ORM would load each by itself.
        self._factory_reads = FactoryReads()
        self._has_unshareable_factory = False
        self._runs_project = False  # a command or a factory
        self.command_count = 0
        self.needed_savepoints = False
        # The rest is about the current command.
        self._doubts: Sequence[Doubt] | None = None
        self._is_unproven = False  # No other command may follow it.
        self.saved_events: list[SavedEvent] = []
        self.follow_ups: list[FollowUp] = previous.follow_ups if previous else []
        self.publications: list[AddedPublication] = previous.publications if previous else []
        self.build_context: Callable[[], CommandContext] | None = None
        self._active_maps: dict[IdentityMap[Any], None] = {}
        self._variables = Context()
        self._preloaded: set[tuple[str, AggregateId]] = set()
        self._is_discarded = False

    def require_proofs(self, catalogue: Catalogue, written_tables: set[Name]) -> None:
        self._proof = Proof(catalogue, self._transaction, self._factory_reads, written_tables)

    def note_locks(self) -> None:
        """Let later segments load the ORM's aggregates without locking them again.

        Call this before the first command, so that no rollback to a savepoint releases the locks.
        """
        if self._session is None:
            return
        for identity_map in self._identity_maps:
            dto_class = identity_map.dto_class
            self._held_locks.update((dto_class, key) for key in identity_map.loaded_ids)

    # What its commands share

    @property
    def session(self) -> UnitOfWorkSession:
        if self._session is None:
            self._session = UnitOfWorkSession(
                self._transaction,
                self._identity_maps,
                self._orm_classes,
                self._held_locks,
                lambda: self._runs_project,
            )
        return self._session

    def lend_session(self) -> UnitOfWorkSession:
        """Return the session for the project's code."""
        self._has_lent_session = True
        return self.session

    @property
    def has_saved_aggregate(self) -> bool:
        return any(entry.is_saved for each in self._identity_maps for entry in each.touched)

    def identity_map(
        self, dto_class: type[D], name: str, *, removable: bool = False
    ) -> IdentityMap[D]:
        """Return the one identity map of a mapped class. May raise `MappingError`."""
        if dto_class not in self._map_by_class:
            identity_map = self._create_identity_map(dto_class, name, removable)
            self._map_by_class[dto_class] = identity_map
            self._write_order.setdefault(dto_class, len(self._write_order))
            insort(self._identity_maps, identity_map, key=self._place_in_write_order)
        return self._map_by_class[dto_class]

    def _place_in_write_order(self, identity_map: IdentityMap[Any]) -> int:
        return self._write_order[identity_map.dto_class]

    def _create_identity_map(self, dto_class: Any, name: str, removable: bool) -> IdentityMap[Any]:
        _prepare_class(dto_class)
        removed_versions = None
        if removable:
            removed_versions = RemovedVersions(self._transaction, self._component_name, name)
        if dto_class not in self._written_versions:
            self._written_versions[dto_class] = WrittenVersions(self._transaction, dto_class)
        shared = (self.saved_events, self._active_maps, self._written_versions[dto_class])
        arguments = (dto_class, name, removed_versions, *shared)
        if self.savepoints is Savepoints.FULL:  # No slower way is left to repeat the command.
            self.bypass.forbid()
        if is_mapped_to_plain_columns_only(dto_class) or self.bypass.admits(dto_class):
            return ColumnsMap(self._transaction, *arguments, self._is_schema_newer)
        self._orm_classes |= dto_class_and_child_classes(dto_class)
        return ObjectsMap(self.session, *arguments, self._is_schema_newer)

    def _is_schema_newer(self) -> bool:
        # Imported here, because an application that imports `Client` does not need Alembic.
        from persistence.schema.history import is_schema_newer  # noqa: PLC0415

        return is_schema_newer(self._transaction)

    @property
    def has_stale(self) -> bool:
        proof = self._proof
        return self._has_expired_objects or bool(proof and (proof.stale or proof.has_stale_factory))

    def is_stale_for(self, aggregates: Iterable[tuple[str, AggregateId]]) -> bool:
        """Tell whether a new segment would give a command for these kinds and ids other values."""
        proof = self._proof
        if self._has_expired_objects or (proof and proof.has_stale_factory):
            return True
        return proof is not None and not proof.stale.isdisjoint(aggregates)

    def find_reason_to_commit_alone(self) -> Doubt | None:
        """Return a doubt if a command or a factory may have changed the whole transaction."""
        if self._has_unshareable_factory:
            return doubts.FACTORY
        if self._session is None:
            return None
        if self._session.has_lent_connection:
            return doubts.CONNECTION
        return doubts.UNKNOWN_SQL if self._session.has_run_text else None

    def take_doubts(self) -> Sequence[Doubt] | None:
        """Return the latest command's doubts, or None if none has ended since the last call."""
        found = self._doubts
        self._doubts = None
        return found

    def was_alone(self, aggregates: Iterable[tuple[str, AggregateId]]) -> bool:
        """Tell whether the latest command has found only its own aggregates in memory.

        Alone, it would have loaded any other at its first use, and so after its SQL.
        """
        return self.command_count == 1 and self._preloaded.issubset(aggregates)

    # Its factories

    def begin_factories(self) -> None:
        """Begin to note what factories read and write, before a command."""
        self._forget_previous_command()
        if self._session:
            self._session.begin_command()
        self._runs_project = True

    def end_factories(self, *, have_read_time: bool) -> None:
        self._runs_project = False
        self._has_unshareable_factory |= have_read_time
        session = self._session
        if session:
            self.bypass.note_use(session.use)
        used_maps = [each for each in self._active_maps if each.touched]
        if session is None and not used_maps:
            return
        statements = session.use.statements if session else set()
        self._has_unshareable_factory |= bool(
            self.find_reason_to_commit_alone()
            or self.has_saved_aggregate
            or any(statement.target for statement in statements)
            or (session and session.has_command_written())
        )
        self._factory_reads.statements |= statements
        self._factory_reads.dto_classes |= {each.dto_class for each in used_maps}
        if self._proof and (statements or used_maps):
            self._proof.forget_precedents()

    # One command

    def command(
        self, build_context: Callable[[], CommandContext] = CommandContext
    ) -> AbstractContextManager[None]:
        """Begin one command, so that its changes can be undone without the others'.

        Args:
            build_context: Called whenever the command's `context` is read.

        Returns:
            A context manager that undoes the command's changes if its block raises.

        Raises:
            SavepointsRequired: From the block, if the command cannot be undone, or the database
                may have rejected its writes only because of other commands.
            CommandRefused: From the block, if the database rejected the command's writes under
                full savepoints.
            PersistenceError: From the block, if an outage, a deadlock or a lock timeout has ended
                the whole transaction.
        """
        self.command_count += 1
        self.build_context = build_context
        self._variables = copy_context()
        self._is_discarded = False
        self._forget_previous_command()
        if self.savepoints is not Savepoints.NONE:
            return self._run_command_in_savepoint()
        if self._session:
            self._session.begin_command()
        self._runs_project = True
        return _Command(self._end_command, self._undo_command_in_memory)

    def _forget_previous_command(self) -> None:
        self.saved_events.clear()
        self.follow_ups.clear()
        self.publications.clear()
        for identity_map in self._active_maps:
            identity_map.begin_command()
        self._active_maps.clear()

    def discard_command(self) -> None:
        """Have the running command undone when its block ends, since it is `unchanged()`."""
        if self._session and self._session.has_command_written():
            raise TypeError(
                "The handler has written to the database, and returned `unchanged()`, which would"
                " undo the write. To keep it, return `self.saved(aggregate, event)`. Otherwise"
                " return before the write."
            )
        self._is_discarded = True

    def refuse_stray_attributes(self) -> None:
        """Raise if the running command has saved an attribute that would not be stored."""
        for identity_map in self._active_maps:
            identity_map.refuse_stray_attributes()

    def raise_if_commit_was_refused(self) -> None:
        if self._session:
            self._session.guard.raise_if_refused()

    def _leave_command(self) -> None:
        """Note that the project's code has ended, before the batch uses the session itself."""
        self._runs_project = False
        self.bypass.note_command(self._active_maps)
        if self._session:
            self.bypass.note_use(self._session.use)

    def _examine_command(self) -> None:
        """Look for a doubt. A failed command needs a proof too: it may have read an old value."""
        if self._proof is None:
            return
        self._doubts = self._proof.examine(self._active_maps, self._session, self._variables)
        if self._doubts:
            self._is_unproven = any(each.verdict is not Verdict.SEES_TIME for each in self._doubts)
        for each in self._identity_maps if self._is_unproven else ():
            self._preloaded.update((each.aggregate_type, key) for key in each.preloaded_ids())

    def _keep_command(self) -> None:
        """Keep the changes of a command that has succeeded, so that no later one can alter them."""
        self.bypass.require_unnoticed()
        self._examine_command()
        may_be_followed = self._proof is not None and not self._is_unproven
        for identity_map in self._active_maps:
            if may_be_followed:
                identity_map.keep_command()
            else:
                identity_map.end_command()
        if may_be_followed and self._session:
            for state in self._session.use.added:
                unshare_values(state)

    def _end_command(self) -> None:
        """Keep the changes of a command that has succeeded without a savepoint, or discard them."""
        if self._is_discarded:
            self._undo_command_in_memory(_Discarded())
            return
        self._leave_command()
        # A failed flush has rolled back the transaction, also if the handler has caught its error.
        if self._session and (self._session.delayed.failure or not self._session.is_active):
            raise errors.SavepointsRequired("A write has failed, and the handler has gone on.")
        self._keep_command()

    def _undo_command_in_memory(self, error: Exception) -> None:
        """Restore the aggregates after a command has raised or was discarded, without SQL."""
        self._leave_command()
        self._refuse_load_for_earlier_object(error)
        refusal = _refusal_or_raise(error)
        if refusal and self._session:
            raise errors.SavepointsRequired("The database has refused a statement.") from error
        if reason := self._why_memory_cannot_undo():
            raise errors.LightSavepointsRequired(reason) from error
        self._examine_command()
        self.saved_events.clear()
        if self._session:
            self._session.delayed.rows.undo_command()
        for identity_map in self._identity_maps:
            identity_map.undo_command()

    def _why_memory_cannot_undo(self) -> str | None:
        if self._session and self._session.may_have_changed:
            return _CHANGED_BY_SESSION
        for identity_map in self._identity_maps:
            if not identity_map.is_undoable:
                return _CHANGED_IN_ORM.format(identity_map.aggregate_type)
        return None

    @contextmanager
    def _run_command_in_savepoint(self) -> Iterator[None]:
        """Run a command in a savepoint, and write its changes before the savepoint ends."""
        try:
            with self.session.begin_nested() as savepoint:
                self.session.begin_command(writes_rows_singly=self.savepoints is Savepoints.FULL)
                try:
                    with self.session.guard.protecting_savepoint(), self._running_project():
                        yield
                    if self._is_discarded:
                        raise _Discarded
                    self._write_command()
                except Exception as error:  # Any failure is examined before its rollback.
                    self._prepare_rollback(savepoint, error)
                    raise
        except Exception as error:  # Memory must follow every rollback.
            self._follow_rollback(error)
            if not isinstance(error, _Discarded):
                raise

    @contextmanager
    def _running_project(self) -> Iterator[None]:
        self._runs_project = True
        try:
            yield
        finally:
            self._leave_command()

    def _write_command(self) -> None:
        self.session.require_active()
        self._keep_command()
        delayed = self.session.delayed
        # Rows and objects are written after their command's aggregates, which triggers may read.
        is_whole = self.savepoints is Savepoints.FULL or self._is_unproven or not delayed.is_empty
        with translate_write_errors(), delayed.writing_aggregates():
            for identity_map in self._identity_maps:
                if is_whole:
                    identity_map.write_command()
                else:
                    identity_map.write_command_lightly()
        self.check_versions(errors.StatementRefused)

    def _prepare_rollback(self, savepoint: SessionTransaction, error: Exception) -> None:
        self.needed_savepoints |= self._why_memory_cannot_undo() is not None
        if not translate_error_if_from_our_database(error):
            self._examine_command()
        if not self.session.is_active:
            self.session.drop_changes_after_failed_flush(savepoint)

    def _follow_rollback(self, error: Exception) -> None:
        """Undo a command in memory too, and raise if the database was the cause."""
        self._refuse_load_for_earlier_object(error)
        refusal = _refusal_or_raise(error)
        if self._transaction.connection.invalidated:  # SQLAlchemy's answer to a `SystemExit`
            reason = f"A statement has raised {type(error).__name__}."
            raise refusal or errors.StatementRefused(reason) from None
        if refusal and self.savepoints is Savepoints.LIGHT:
            raise errors.SavepointsRequired("The database has refused a statement.") from error
        self.saved_events.clear()
        for identity_map in self._identity_maps:
            identity_map.undo_command(to_savepoint=True)
            self._has_expired_objects |= identity_map.uses_orm and identity_map.is_used
        if refusal:
            raise errors.CommandRefused(refusal).with_traceback(error.__traceback__) from None

    def _refuse_load_for_earlier_object(self, error: Exception) -> None:
        if self._earlier_objects and isinstance(error, DetachedInstanceError):
            raise errors.SegmentRefused(_KEPT_OBJECT_MESSAGE) from None

    # Its end

    def refuse_changes_of_earlier_objects(self) -> None:
        """Raise if an ORM object of an earlier segment has a change, which no session writes."""
        for state in self._earlier_objects:
            if state.modified:
                raise errors.SegmentRefused(_KEPT_OBJECT_MESSAGE)

    def take_small_write(self) -> TableRows | None:
        """Give away a small write of aggregates, to be sent with the inbox in one round trip.

        This delays the write. So it is done only if the segment has used no other type of
        aggregate and no session, whose writes might depend on it.
        """
        used_maps = [identity_map for identity_map in self._identity_maps if identity_map.is_used]
        if len(used_maps) != 1 or self._session:
            return None
        with translate_write_errors():
            return used_maps[0].take_small_write()

    def write(self) -> None:
        """Write the aggregates, and then the project's rows and objects."""
        # `insert` needs the session, but does not let the project add a hook to it.
        if self._session and (self._has_lent_session or self._orm_classes):
            self.bypass.note_session_hooks(self._session)
        self.bypass.require_unnoticed()
        if self._session is None:
            self._write_aggregates()
            return
        delayed = self._session.delayed
        has_rows = bool(delayed.rows)
        try:
            with translate_write_errors(), delayed.writing_aggregates():
                self._write_aggregates()
        except (errors.StatementRefused, errors.ConcurrentWrite) as error:
            if has_rows and self.savepoints is Savepoints.NONE:
                raise errors.SavepointsRequired(f"A row may be refused: {error}") from None
            raise

    def _write_aggregates(self) -> None:
        for identity_map in self._identity_maps:
            if identity_map.needs_write:
                self._alive()
                with translate_write_errors():
                    identity_map.write()

    def check_versions(
        self, error_class: type[errors.PersistenceError] = errors.SavepointsRequired
    ) -> None:
        """Raise if a foreign table's trigger has stored another version than the events have.

        A trigger that adds 1 to each update agrees if the commands are written one by one.
        """
        with translate_write_errors():
            for versions in self._written_versions.values():
                if problem := versions.check():
                    raise error_class(problem)

    def check_or_postpone_versions(self) -> None:
        """Do the same before another segment, unless one check at the batch's end will do."""
        all_versions = self._written_versions.values()
        if self.savepoints is Savepoints.NONE and all(each.may_wait for each in all_versions):
            for versions in all_versions:
                versions.postpone()
        else:
            self.check_versions()

    def hand_over(self, refuse_use: Callable[[], None]) -> Segment:
        """Close this written segment, and return the next one of its transaction."""
        if self._session:
            self._earlier_objects += self._session.identity_map.all_states()
        self.close()
        if self._session:
            self._session.retire(refuse_use)
            if hooks.has_own_hook(self._transaction.connection):
                raise errors.SegmentRefused("a hook of the connection would be added again")
        for identity_map in self._identity_maps:
            identity_map.retire(refuse_use)
        return Segment(self._transaction, self._component_name, self._alive, previous=self)

    def close(self) -> None:
        """Drop all that was loaded, so that a reference cycle cannot keep it in memory."""
        self.build_context = None
        self.saved_events.clear()
        self.follow_ups.clear()
        self.publications.clear()
        self._active_maps.clear()
        for identity_map in self._identity_maps:
            identity_map.clear()
        if self._session:
            self._session.end()


@cache
def _prepare_class(dto_class: type) -> None:
    """Check a mapped class, and add our hooks to it."""
    # `cache` lets several threads in at once. Each step is cached too, so the later ones skip it.
    with _PREPARATION_LOCK:
        check_dto_table_mapping(dto_class)
        check_field_types(dto_class)
        enable_conversions(dto_class)  # first, so that the checks see the stored values
        enable_value_checks_before_write(dto_class)
        watch_dto_and_parts(dto_class)


class _Discarded(Exception):
    """Rolls back the savepoint of a discarded command, as an error does."""


class _Command(AbstractContextManager[None]):
    """Calls `end` after its block, or `undo` if that raises. It is faster than `contextmanager`."""

    def __init__(self, end: Callable[[], None], undo: Callable[[Exception], None]) -> None:
        self._end = end
        self._undo = undo

    def __exit__(self, kind: object, error: object, traceback: object) -> None:
        if error is None:
            self._end()
        elif isinstance(error, Exception):
            self._undo(error)


def _refusal_or_raise(error: Exception) -> errors.PersistenceError | None:
    """Return the database's refusal of a command's writes, or None for a non-database error.

    Raises:
        PersistenceError: The error ends the whole batch: an outage, a deadlock or a lock timeout.
    """
    database_error = translate_error_if_from_our_database(error)
    if database_error is None or isinstance(
        database_error, errors.StatementRefused | errors.ConcurrentWrite
    ):
        return database_error
    if database_error is error:
        raise database_error
    raise database_error from None
