"""Proves that a command is harmless: it ends in a shared segment as it would alone.

In a segment, the aggregates and rows of earlier commands are still in memory, and are written
together later. A command is harmless if neither the database nor the project's code can notice
that. Begin with `Proof._prove`, which checks the conditions. `doubts.py` has the verdicts.

A harmless command can still leave an aggregate *stale*: only a write and a load can tell its state,
as with a filled column. The segment then goes on until a command needs that aggregate.
"""

from collections.abc import Collection, Iterator, Sequence
from contextvars import Context, copy_context
from dataclasses import dataclass, field
from itertools import chain, islice
from typing import Any

from sqlalchemy.orm import Mapper

from domain.ids import AggregateId
from persistence.aggregates import hooks
from persistence.aggregates.identity_map import IdentityMap
from persistence.aggregates.orm_session import UnitOfWorkSession
from persistence.aggregates.row_changes import RowChange, change_of_row
from persistence.batches.proof import context_variables, doubts
from persistence.batches.proof.catalogue import Catalogue, CatalogueUnreadable, Kind, TableFacts
from persistence.batches.proof.doubts import Doubt, Verdict
from persistence.batches.proof.footprints import Footprint, Footprints
from persistence.batches.proof.layouts import layout_of
from persistence.batches.proof.precedents import Precedents
from persistence.batches.proof.references import References
from persistence.batches.proof.times import check_time
from persistence.engine.database import Transaction
from persistence.engine.errors import PersistenceError
from persistence.engine.row_buffer import NewRow
from persistence.engine.statements import (
    Name,
    Operation,
    Statement,
    has_column_that_may_query,
    is_expression,
)


@dataclass
class FactoryReads:
    """What the factories of a segment have read: their queries, and the classes of aggregates."""

    statements: set[Statement] = field(default_factory=set)
    dto_classes: set[type] = field(default_factory=set)


class Proof:
    """Examines the commands of one segment, each at its end.

    Args:
        catalogue: The facts about tables.
        transaction: That of the batch.
        factory_reads: What the segment's factories have read.
        written_tables: Those that the transaction's commands have written. The proof adds to them.

    Attributes:
        stale: The kinds and ids of the aggregates that memory cannot give as a load would. The
            segment must end before a command uses one.
        has_stale_factory: A command has written what a factory has read. The segment must end.
    """

    def __init__(
        self,
        catalogue: Catalogue,
        transaction: Transaction,
        factory_reads: FactoryReads,
        written_tables: set[Name],
    ) -> None:
        self._transaction = transaction
        self._factory_reads = factory_reads
        self._written_tables = written_tables
        self.has_stale_factory = False
        self._footprints = Footprints(catalogue, transaction)
        self._precedents = Precedents()
        self.stale: set[tuple[str, AggregateId]] = set()
        self._references = References()
        self._rows_of_precedents: list[NewRow] = []  # whose references are not noted yet
        self._tables_of_objects: set[Name] = set()
        self._tables_with_removals: set[Name] = set()
        self._tables_with_chosen_keys: set[Name] = set()  # where the database would fill them
        self._used_names: dict[Name, str] = {}  # what SQL calls each table
        self._proven_classes: set[type] = set()

    def examine(
        self,
        identity_maps: Collection[IdentityMap[Any]],
        session: UnitOfWorkSession | None,
        variables: Context,
    ) -> Sequence[Doubt]:
        """Return why the command that has just run is not proven to be harmless, if it is not."""
        if session and self._is_aborted(session):
            return [doubts.ABORTED]
        try:
            if self._has_precedent(identity_maps, session, variables):
                self._rows_of_precedents += session.use.rows if session else ()
                return ()
            return self._prove(self._footprints.collect(identity_maps, session, variables))
        except PersistenceError:
            raise
        except CatalogueUnreadable:
            return [doubts.NO_CATALOGUE]
        except Exception as error:  # A project's odd value or mapping must not fail its command.
            return [doubts.ERROR.about(type(error).__name__)]

    def forget_precedents(self) -> None:
        """Have each command examined again, since a further factory has read something."""
        self._precedents = Precedents()

    def _is_aborted(self, session: UnitOfWorkSession) -> bool:
        """Tell whether the transaction may answer no further query."""
        if session.delayed.failure or not session.is_active:
            return True
        return session.use.has_failed and self._transaction.has_failed_statement

    def _has_precedent(
        self,
        identity_maps: Collection[IdentityMap[Any]],
        session: UnitOfWorkSession | None,
        variables: Context,
    ) -> bool:
        if self.stale or variables != copy_context():
            return False
        if session and not self._precedents.cover_session(session):
            return False
        return self._precedents.cover_aggregates(identity_maps)

    def _prove(self, command: Footprint) -> list[Doubt]:
        for row in self._rows_of_precedents:
            self._references.add(self._footprints.facts_of(row.table), change_of_row(row))
        self._rows_of_precedents.clear()
        found = list(islice(self._check_segment(command), 1))
        if self._transaction.is_postgresql:  # SQLite has no such time, and no deferred triggers.
            found += islice(self._check_transaction(command, is_harmless=not found), 1)
        self._written_tables |= command.written_tables
        if not found or found[0].verdict is Verdict.SEES_TIME:
            self._remember(command)
        if not (found or self.stale):  # With a stale aggregate, no precedent counts.
            self._precedents.add(command)
        return found

    # The conditions. `Precedents` must cover nothing that could fail one of them.

    def _check_segment(self, command: Footprint) -> Iterator[Doubt]:
        """It may share its segment."""
        return chain(
            self._check_sql(command),
            self._check_hidden_code(command),
            self._check_keys(command),
            self._check_python(command),
        )

    def _check_transaction(self, command: Footprint, *, is_harmless: bool) -> Iterator[Doubt]:
        """It may share its transaction. The gravest doubt comes first."""
        hidden_code = () if is_harmless else self._check_hidden_code(command)
        hidden = next((doubt for doubt in hidden_code if doubt.hides_sql), None)
        if hidden and (trigger := self._footprints.find_deferred_trigger()):
            yield doubts.DEFERRED_TRIGGER.about(hidden.reason, trigger)
        factory_statements = self._factory_reads.statements
        yield from check_time(command, factory_statements, self._footprints, self._written_tables)
        if hidden:
            yield hidden._replace(verdict=Verdict.SEES_TIME)

    def _check_sql(self, command: Footprint) -> Iterator[Doubt]:
        """Its SQL cannot reach anything that is still in memory."""
        if command.use.has_failed:
            yield doubts.FAILED_STATEMENT
        if command.use.has_savepoint:
            yield doubts.SAVEPOINT
        # It and the new rows reach only tables that hold no aggregates.
        for table, _ in command.accesses:
            if table.aggregates:
                yield doubts.TABLE_OF_AGGREGATES.about(table.label)
            # A query has the rows of `insert` written first, but only if it has their table's name.
            if self._used_names.setdefault(table.name, table.label) != table.label:
                yield doubts.PARTITION.about(table.name[1])
        # No statement misses an object that an earlier command has added.
        for statement in command.use.statements if self._tables_of_objects else ():
            for table, operations in self._footprints.accesses_of(statement):
                referrers = [key.other for key in table.referrers if operations != Operation.READ]
                for _, name in self._tables_of_objects.intersection([table.name, *referrers]):
                    yield doubts.TABLE_OF_OBJECTS.about(name)

    def _check_hidden_code(self, command: Footprint) -> Iterator[Doubt]:
        """Nothing runs that could see what is unwritten, or count the writes."""
        yield from _check_tables(command)
        # The database converts no new row, which it would do differently for many rows.
        for table, change in command.changes + command.new_rows:
            for column in table.of_other_kind(change.table):
                if change.operation is Operation.INSERT and change.value(column) is not None:
                    yield doubts.OTHER_TYPE.about(f"{table.label}.{column}")
        # No mapping has an SQL expression or a project's hook, and the session has no hook.
        for identity_map, _ in command.aggregates:
            if identity_map.dto_class not in self._proven_classes:
                yield from self._check_mapping(identity_map)
        if command.session:
            yield from _check_code_in_session(command, command.session)

    def _check_mapping(self, identity_map: IdentityMap[Any]) -> Iterator[Doubt]:
        dto_class: type = identity_map.dto_class
        layout = layout_of(dto_class)
        if layout.expression:
            yield doubts.EXPRESSION.about(layout.expression)
        for mapper in layout.mappers if identity_map.uses_orm else ():
            yield from _check_mapper(mapper)
        for part in layout.tables:
            table = self._footprints.facts_of(part.table)
            if not table.is_ordinary:
                yield doubts.NOT_ORDINARY.about(table.label)
            if len(table.aggregates) > 1:
                yield doubts.SHARED_TABLE.about(table.label)
            yield from _check_database_code(table, Operation.READ)

    def _check_keys(self, command: Footprint) -> Iterator[Doubt]:
        """No key depends on the order in which the segment's rows are written."""
        for table, change in command.changes:
            # It changes no column of an existing aggregate that is unique, excluded or referred to.
            if change.operation is Operation.UPDATE and change.concerns(table.keys):
                yield doubts.CHANGED_KEY.about(table.label)
            # It removes no row that a key can refer to, or whose unique value another can take.
            if change.operation is Operation.DELETE:
                for key in table.referrers:
                    yield doubts.REFERRED_REMOVAL.about(table.label, key.other[1])
                if table.unique - table.filled:
                    yield doubts.CHANGED_KEY.about(table.label)
                if table.name in self._tables_with_chosen_keys:
                    yield doubts.REUSED_KEY.about(table.label)
            # A serial key is taken again only if a handler chooses it. The ORM would then turn the
            # removal and the insert into one update.
            if table.name in self._tables_with_removals and _chooses_key(table, change):
                yield doubts.REUSED_KEY.about(table.label)
        # It creates no row that an earlier row of the segment refers to.
        for table, change in command.changes + command.new_rows:
            if change.operation is Operation.INSERT and self._references.may_lead_to(table, change):
                yield doubts.REFERRED_CREATION.about(table.label)
        # It adds no row to a table that an aggregate refers to. Other writes count as cascades.
        for table, operations in command.accesses:
            is_insert = operations & Operation.INSERT
            for referrer in self._footprints.referrers(table) if is_insert else ():
                if referrer.aggregates:
                    yield doubts.REFERRED_TABLE.about(table.label, referrer.label)

    def _check_python(self, command: Footprint) -> Iterator[Doubt]:
        """It shares no state with other commands, apart from what the repositories hand out."""
        # It leaves no context variable changed: a column's default may read it at the write.
        for variable in context_variables.changed_since(command.variables):
            yield doubts.CONTEXT_VARIABLE.about(variable.name)
        # No hook of the session sees its statements.
        session = command.session
        if session and command.use.statements and (event := hooks.find_session_hook(session)):
            yield doubts.HOOK_OF_STATEMENTS.about(event, "the session")
        # It uses no ORM object of its own, except to add a plain new one.
        if command.use.is_flushed_early:
            yield doubts.EARLY_FLUSH
        if command.session:
            if command.use.uses_objects or command.session.delayed.has_changed_stored_object:
                yield doubts.OBJECTS
            if any(state.mapper.relationships for state in command.use.added):
                yield doubts.OBJECTS
        # It has got each aggregate as a load would give it.
        for identity_map, entry in command.aggregates:
            if not (entry.is_fetched or entry.is_new_in_command):
                yield doubts.KEPT_AGGREGATE.about(identity_map.aggregate_type)
            if self.stale and (identity_map.aggregate_type, entry.key) in self.stale:
                yield doubts.UNNAMED_AGGREGATE.about(identity_map.aggregate_type)

    # What later commands must know

    def _remember(self, command: Footprint) -> None:
        """Note what a harmless command has proven, and what it leaves in memory."""
        self.stale.update(command.stale)
        if self._factory_reads.statements or self._factory_reads.dto_classes:
            self.has_stale_factory = self._has_written_for_factory(command)
        self._proven_classes.update(each.dto_class for each, _ in command.aggregates)
        for table, change in command.changes + command.new_rows:
            if table.references:
                self._references.add(table, change)
        for table, change in command.changes:
            if change.operation is Operation.DELETE:
                self._tables_with_removals.add(table.name)
            elif _chooses_key(table, change):
                self._tables_with_chosen_keys.add(table.name)
        for state in command.use.added:
            tables: Any = state.mapper.tables
            self._tables_of_objects.update(
                self._footprints.facts_of(table).name for table in tables
            )

    def _has_written_for_factory(self, command: Footprint) -> bool:
        """Tell whether a command may have written a table that a factory has read."""
        written = command.written_tables
        for table in self._tables_of_factories() if written else ():
            may_read_any = not table.is_ordinary or any(_check_database_code(table, Operation.READ))
            if may_read_any or table.name in written:
                return True
        return False

    def _tables_of_factories(self) -> Iterator[TableFacts]:
        for statement in self._factory_reads.statements:
            for table, _ in self._footprints.accesses_of(statement):
                yield table
        for dto_class in self._factory_reads.dto_classes:
            for part in layout_of(dto_class).tables:
                yield self._footprints.facts_of(part.table)


def _chooses_key(table: TableFacts, change: RowChange) -> bool:
    if change.operation is not Operation.INSERT:
        return False
    return any(change.value(column) is not None for column in table.unique & table.filled)


def _may_name(table: TableFacts, change: RowChange, columns: Collection[str]) -> bool:
    """Tell whether the statement for an aggregate's row may run a trigger UPDATE OF `columns`."""
    always_named = table.generated.union(*(part.owner | part.version for part in table.aggregates))
    return change.may_name(columns) or not always_named.isdisjoint(columns)


def _check_tables(command: Footprint) -> Iterator[Doubt]:
    """No view, trigger, rule, policy or function of the project runs in the database."""
    for table, operations in command.accesses:
        if not table.is_ordinary:
            yield doubts.NOT_ORDINARY.about(table.label)
        if table.code:
            yield from _check_database_code(table, operations)
    for table, change in command.changes:
        if table.code:
            yield from _check_database_code(table, change.operation, change)
        for trigger in table.version_triggers:
            if not change.concerns(trigger.columns):
                yield doubts.VERSION_TRIGGER.about(trigger.label)


def _check_database_code(
    table: TableFacts, operations: int, change: RowChange | None = None
) -> Iterator[Doubt]:
    for code in table.code:
        if not code.operations & operations:
            continue
        if change and code.other_columns and not _may_name(table, change, code.other_columns):
            continue
        if code.kind is Kind.TRIGGER and code.label in table.untrusted_triggers:
            yield doubts.UNTRUSTED_TRIGGER.about(code.label)
        elif code.kind is Kind.TRIGGER:
            yield doubts.TRIGGER.about(code.label)
        else:
            yield doubts.DATABASE_CODE.about(code.kind, code.label)


def _check_code_in_session(command: Footprint, session: UnitOfWorkSession) -> Iterator[Doubt]:
    for table, row in command.new_rows:
        if has_column_that_may_query(row.table):
            yield doubts.EXPRESSION.about(f"a column of {table.label}")
    for state in command.use.added:
        yield from _check_mapper(state.mapper)
    uses_orm = (
        command.use.added
        or command.use.uses_objects
        or any(each.uses_orm for each, _ in command.aggregates)
    )
    for table, change in command.changes + command.new_rows if uses_orm else ():
        if any(map(is_expression, change.new.values())):
            yield doubts.EXPRESSION.about(f"a value for {table.label}")
    if uses_orm and (event := hooks.find_session_hook(session)):
        yield doubts.HOOK.about(event, "the session")


def _check_mapper(mapper: Mapper[Any]) -> Iterator[Doubt]:
    event = hooks.find_mapper_hook(mapper)
    if event:
        yield doubts.HOOK.about(event, mapper.class_.__name__)
