"""Proves that a command is harmless: it ends in a shared segment as it would alone.

In a segment, the aggregates and rows of earlier commands are still in memory, and are written
together later. A command is harmless if neither the database nor the project's code can notice
that. Begin with `Proof._find_doubt`, which has the four conditions.
"""

from collections.abc import Collection, Iterable, Iterator
from contextvars import Context
from dataclasses import dataclass
from itertools import chain
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import Mapper

from domain.ids import AggregateId
from persistence.aggregates.identity_map import IdentityMap, TrackedAggregate
from persistence.aggregates.orm_session import SessionUse, UnitOfWorkSession
from persistence.aggregates.row_changes import RowChange, change_of_row, changes_of_object
from persistence.batches import context_variables, doubts, hooks
from persistence.batches.catalogue import Catalogue, CatalogueUnreadable, Kind, TableFacts
from persistence.batches.doubts import Doubt
from persistence.batches.layouts import layout_of
from persistence.batches.references import References
from persistence.engine.database import Transaction
from persistence.engine.errors import PersistenceError
from persistence.engine.statements import (
    Name,
    Operation,
    Statement,
    has_column_that_may_query,
    is_expression,
    name_of,
)

READ, INSERT, DELETE, UPDATE = Operation

_NO_USE = SessionUse()


@dataclass(slots=True)
class _Footprint:
    """All that one command has done.

    Attributes:
        session: The session of its segment, if that has one.
        use: What it has done with the session.
        variables: The context variables before it began.
        aggregates: The aggregates that it has used.
        changes: The rows of the aggregates that it has saved.
        new_rows: Its rows of `insert` and of `session.add`.
        accesses: What its statements and new rows do to each table, as bits of `Operation`.
        stale: The kinds and ids of the aggregates that a later command would have to load.
    """

    session: UnitOfWorkSession | None
    use: SessionUse
    variables: Context
    aggregates: list[tuple[IdentityMap[Any], TrackedAggregate[Any]]]
    changes: list[tuple[TableFacts, RowChange]]
    new_rows: list[tuple[TableFacts, RowChange]]
    accesses: list[tuple[TableFacts, int]]
    stale: list[tuple[str, AggregateId]]


class Proof:
    """Examines the commands of one segment, each at its end.

    Attributes:
        stale: The kinds and ids of the aggregates that memory cannot give as a load would. The
            segment must end before a command uses one.
    """

    def __init__(self, catalogue: Catalogue, transaction: Transaction) -> None:
        self._catalogue = catalogue
        self._transaction = transaction
        self._dialect = transaction.database.engine.dialect
        self.stale: set[tuple[str, AggregateId]] = set()
        self._references = References()
        self._tables_of_objects: set[Name] = set()
        self._used_names: dict[Name, str] = {}  # what SQL calls each table
        self._facts_by_table: dict[sa.Table, TableFacts] = {}
        self._accesses_by_statement: dict[Statement, list[tuple[TableFacts, int]]] = {}
        self._proven_classes: set[type] = set()

    def examine(
        self,
        identity_maps: Iterable[IdentityMap[Any]],
        session: UnitOfWorkSession | None,
        variables: Context,
    ) -> Doubt | None:
        """Return why the command that has just run is not proven to be harmless, or None."""
        if session and (session.use.has_failed or session.delayed.failure or not session.is_active):
            return doubts.FAILED_STATEMENT  # The transaction may answer no further query.
        try:
            command = self._trace(identity_maps, session, variables)
            doubt = self._find_doubt(command)
            self._remember(command)
        except PersistenceError:
            raise
        except CatalogueUnreadable:
            return doubts.NO_CATALOGUE
        except Exception as error:  # A project's odd value or mapping must not fail its command.
            return doubts.ERROR.about(type(error).__name__)
        return doubt

    # The conditions

    def _find_doubt(self, command: _Footprint) -> Doubt | None:
        found = chain(
            self._check_sql(command),
            self._check_hidden_code(command),
            self._check_keys(command),
            self._check_python(command),
        )
        return next(found, None)

    def _check_sql(self, command: _Footprint) -> Iterator[Doubt]:
        """Its SQL cannot reach anything that is still in memory."""
        # SQLAlchemy has built it, without text or unknown functions.
        if command.use.has_unknown_sql:
            yield doubts.UNKNOWN_SQL
        if command.session and command.session.has_lent_connection:
            yield doubts.CONNECTION
        # It and the new rows reach only ordinary tables, which hold no aggregates.
        for table, _ in command.accesses:
            if not table.is_ordinary:
                yield doubts.NOT_ORDINARY.about(table.label)
            if table.aggregates:
                yield doubts.TABLE_OF_AGGREGATES.about(table.label)
            # A query has the rows of `insert` written first, but only if it has their table's name.
            if self._used_names.setdefault(table.name, table.label) != table.label:
                yield doubts.PARTITION.about(table.name[1])
        # No statement misses an object that an earlier command has added.
        for statement in command.use.statements if self._tables_of_objects else ():
            for table, operations in self._accesses_of(statement):
                referrers = [key.other for key in table.referrers if operations != READ]
                for _, name in self._tables_of_objects.intersection([table.name, *referrers]):
                    yield doubts.TABLE_OF_OBJECTS.about(name)

    def _check_hidden_code(self, command: _Footprint) -> Iterator[Doubt]:
        """Nothing runs that could see what is unwritten, or count the writes."""
        # No trigger, rule, policy or function of the project runs in the database.
        for table, operations in command.accesses:
            if table.code:
                yield from _check_database_code(table, operations)
        for table, change in command.changes:
            if table.code:
                yield from _check_database_code(table, change.operation)
            for trigger in table.version_triggers:
                if not change.concerns(trigger.columns):
                    yield doubts.VERSION_TRIGGER.about(trigger.label)
        # No mapping has an SQL expression or a project's hook, and the session has no hook.
        for identity_map, _ in command.aggregates:
            if identity_map.dto_class not in self._proven_classes:
                yield from self._check_mapping(identity_map.dto_class)
        if command.session:
            yield from _check_code_in_session(command, command.session)

    def _check_mapping(self, dto_class: type) -> Iterator[Doubt]:
        layout = layout_of(dto_class)
        if layout.expression:
            yield doubts.EXPRESSION.about(layout.expression)
        for mapper in layout.orm_mappers:
            yield from _check_mapper(mapper)
        for part in layout.tables:
            table = self._facts_of(part.table)
            if not table.is_ordinary:
                yield doubts.NOT_ORDINARY.about(table.label)
            if len(table.aggregates) > 1:
                yield doubts.SHARED_TABLE.about(table.label)
            yield from _check_database_code(table, READ)
        self._proven_classes.add(dto_class)  # A doubt has ended the search before.

    def _check_keys(self, command: _Footprint) -> Iterator[Doubt]:
        """No key depends on the order in which the segment's rows are written."""
        for table, change in command.changes:
            # It changes no column of an existing aggregate that is unique, excluded or referred to.
            if change.operation is UPDATE and change.concerns(table.keys):
                yield doubts.CHANGED_KEY.about(table.label)
            # It removes no row that a key can refer to, or whose unique value another can take.
            if change.operation is DELETE:
                for key in table.referrers:
                    yield doubts.REFERRED_REMOVAL.about(table.label, key.other[1])
                if table.unique - table.filled:
                    yield doubts.CHANGED_KEY.about(table.label)
        # It creates no row that an earlier row of the segment refers to.
        for table, change in command.changes + command.new_rows:
            if change.operation is INSERT and self._references.may_lead_to(table, change):
                yield doubts.REFERRED_CREATION.about(table.label)
        # It writes no table that an aggregate refers to.
        for table, operations in command.accesses:
            for referrer in self._referrers(table) if operations != READ else ():
                if referrer.aggregates:
                    yield doubts.REFERRED_TABLE.about(table.label, referrer.label)

    def _check_python(self, command: _Footprint) -> Iterator[Doubt]:
        """It shares no state with other commands, apart from what the repositories hand out."""
        # It leaves no context variable changed: a column's default may read it at the write.
        for variable in context_variables.changed_since(command.variables):
            yield doubts.CONTEXT_VARIABLE.about(variable.name)
        # It uses no ORM object of its own, except to add a plain new one.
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

    # What a command has done

    def _trace(
        self,
        identity_maps: Iterable[IdentityMap[Any]],
        session: UnitOfWorkSession | None,
        variables: Context,
    ) -> _Footprint:
        use = session.use if session else _NO_USE
        command = _Footprint(session, use, variables, [], [], [], [], [])
        for identity_map in identity_maps:
            for entry in identity_map.touched:
                self._trace_aggregate(command, identity_map, entry)
        if session:
            self._trace_session(command)
        return command

    def _trace_aggregate(
        self, command: _Footprint, identity_map: IdentityMap[Any], entry: TrackedAggregate[Any]
    ) -> None:
        command.aggregates.append((identity_map, entry))
        is_stale = identity_map.needs_load(entry)
        for change in identity_map.changes(entry) if entry.is_saved else ():
            table = self._facts_of(change.table)
            command.changes.append((table, change))
            is_stale = is_stale or _does_more_than_store(table, change)
        if is_stale:
            command.stale.append((identity_map.aggregate_type, entry.key))

    def _trace_session(self, command: _Footprint) -> None:
        for statement in command.use.statements:
            command.accesses += self._accesses_of(statement)
        rows = list(map(change_of_row, command.use.rows))
        for state in command.use.added:
            rows += changes_of_object(state, INSERT)
        for row in rows:
            table = self._facts_of(row.table)
            command.new_rows.append((table, row))
            command.accesses.append((table, INSERT))

    def _remember(self, command: _Footprint) -> None:
        """Note what a command leaves in memory that later ones must not meet."""
        self.stale.update(command.stale)
        for table, change in command.changes + command.new_rows:
            if table.references:
                self._references.add(table, change)
        for state in command.use.added:
            tables: Any = state.mapper.tables
            self._tables_of_objects.update(self._facts_of(table).name for table in tables)

    # Facts

    def _facts_of(self, table: sa.Table) -> TableFacts:
        if table not in self._facts_by_table:
            (self._facts_by_table[table],) = self._look_up([name_of(table, self._dialect)])
        return self._facts_by_table[table]

    def _accesses_of(self, statement: Statement) -> list[tuple[TableFacts, int]]:
        if statement not in self._accesses_by_statement:
            self._accesses_by_statement[statement] = list(self._find_accesses(statement))
        return self._accesses_by_statement[statement]

    def _find_accesses(self, statement: Statement) -> Iterator[tuple[TableFacts, int]]:
        for table in self._look_up(statement.names):
            yield table, READ
        if statement.target is None:
            return
        (target,) = self._look_up([statement.target])
        yield target, statement.operations
        # An update or a deletion may cascade. The list grows meanwhile.
        changed = [] if statement.operations == INSERT else [target]
        for table in changed:
            for referrer in self._referrers(table):
                yield referrer, UPDATE | DELETE
                if all(referrer.name != each.name for each in changed):
                    changed.append(referrer)

    def _referrers(self, table: TableFacts) -> list[TableFacts]:
        return self._look_up([key.other for key in table.referrers]) if table.referrers else []

    def _look_up(self, names: Collection[Name]) -> list[TableFacts]:
        return self._catalogue.look_up(self._transaction, names)


def _check_database_code(table: TableFacts, operations: int) -> Iterator[Doubt]:
    for code in table.code:
        if not code.operations & operations:
            continue
        if code.kind is Kind.TRIGGER:
            yield doubts.TRIGGER.about(code.label)
        else:
            yield doubts.DATABASE_CODE.about(code.kind, code.label)


def _check_code_in_session(command: _Footprint, session: UnitOfWorkSession) -> Iterator[Doubt]:
    for table, row in command.new_rows:
        if has_column_that_may_query(row.table):
            yield doubts.EXPRESSION.about(f"a column of {table.label}")
    for state in command.use.added:
        yield from _check_mapper(state.mapper)
    uses_orm = command.use.added or any(each.uses_orm for each, _ in command.aggregates)
    for table, change in command.changes + command.new_rows if uses_orm else ():
        if any(map(is_expression, change.new.values())):
            yield doubts.EXPRESSION.about(f"a value for {table.label}")
    if uses_orm or command.use.statements:
        event = hooks.find_session_hook(session)
        if event:
            yield doubts.HOOK.about(event, "the session")


def _check_mapper(mapper: Mapper[Any]) -> Iterator[Doubt]:
    event = hooks.find_mapper_hook(mapper)
    if event:
        yield doubts.HOOK.about(event, mapper.class_.__name__)


def _does_more_than_store(table: TableFacts, change: RowChange) -> bool:
    """Tell whether the database may refuse or fill a row, so that it must see this state of it."""
    if table.checked and change.concerns(table.checked):
        return True
    if change.operation is INSERT and table.harmless_operations & INSERT:
        return True
    return change.leaves_empty(table.required)
