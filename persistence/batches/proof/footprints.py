"""Collects all that a command has done, with the catalogue's facts about each table."""

from collections.abc import Collection, Iterator
from contextvars import Context
from dataclasses import dataclass
from typing import Any

import sqlalchemy as sa

from domain.ids import AggregateId
from persistence.aggregates.identity_map import IdentityMap, TrackedAggregate
from persistence.aggregates.orm_session import SessionUse, UnitOfWorkSession
from persistence.aggregates.row_changes import (
    RowChange,
    change_of_row,
    changes_of_object,
)
from persistence.batches.proof.catalogue import DATABASE, Catalogue, TableFacts
from persistence.engine.database import Transaction
from persistence.engine.statements import (
    Name,
    Operation,
    Statement,
    name_of,
)

_NO_USE = SessionUse()


@dataclass(slots=True)
class Footprint:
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

    @property
    def written_tables(self) -> set[Name]:
        written = {table.name for table, _ in self.changes}
        return written | {table.name for table, how in self.accesses if how != Operation.READ}


class Footprints:
    """Builds the footprints of the commands of one segment."""

    def __init__(self, catalogue: Catalogue, transaction: Transaction) -> None:
        self._catalogue = catalogue
        self._transaction = transaction
        self._dialect = transaction.database.engine.dialect
        self._facts_by_table: dict[sa.Table, TableFacts] = {}
        self._accesses_by_statement: dict[Statement, list[tuple[TableFacts, int]]] = {}

    def collect(
        self,
        identity_maps: Collection[IdentityMap[Any]],
        session: UnitOfWorkSession | None,
        variables: Context,
    ) -> Footprint:
        use = session.use if session else _NO_USE
        command = Footprint(session, use, variables, [], [], [], [], [])
        for identity_map in identity_maps:
            for entry in identity_map.touched:
                self._collect_aggregate(command, identity_map, entry)
        if session:
            self._collect_session(command)
        return command

    def _collect_aggregate(
        self, command: Footprint, identity_map: IdentityMap[Any], entry: TrackedAggregate[Any]
    ) -> None:
        command.aggregates.append((identity_map, entry))
        is_stale = identity_map.needs_load(entry)
        for change in identity_map.changes(entry) if entry.is_saved else ():
            table = self.facts_of(change.table)
            command.changes.append((table, change))
            is_stale = is_stale or _does_more_than_store(table, change)
        if is_stale:
            command.stale.append((identity_map.aggregate_type, entry.key))

    def _collect_session(self, command: Footprint) -> None:
        for statement in command.use.statements:
            command.accesses += self.accesses_of(statement)
        rows = list(map(change_of_row, command.use.rows))
        for state in command.use.added:
            rows += changes_of_object(state, Operation.INSERT)
        for row in rows:
            table = self.facts_of(row.table)
            command.new_rows.append((table, row))
            command.accesses.append((table, Operation.INSERT))

    def facts_of(self, table: sa.Table) -> TableFacts:
        if table not in self._facts_by_table:
            (self._facts_by_table[table],) = self._look_up([name_of(table, self._dialect)])
        return self._facts_by_table[table]

    def accesses_of(self, statement: Statement) -> list[tuple[TableFacts, int]]:
        if statement not in self._accesses_by_statement:
            self._accesses_by_statement[statement] = list(self._find_accesses(statement))
        return self._accesses_by_statement[statement]

    def _find_accesses(self, statement: Statement) -> Iterator[tuple[TableFacts, int]]:
        for table in self._look_up(statement.names):
            yield table, Operation.READ
        if statement.target is None:
            return
        (target,) = self._look_up([statement.target])
        yield target, statement.operations
        # An update or a deletion may cascade. The list grows meanwhile.
        changed = [target] if _may_cascade(statement, target) else []
        for table in changed:
            for referrer in self.referrers(table):
                yield referrer, Operation.UPDATE | Operation.DELETE
                if all(referrer.name != each.name for each in changed):
                    changed.append(referrer)

    def referrers(self, table: TableFacts) -> list[TableFacts]:
        return self._look_up([key.other for key in table.referrers]) if table.referrers else []

    def find_deferred_trigger(self) -> str | None:
        (database,) = self._look_up([DATABASE])
        return next((trigger.label for trigger in database.code), None)

    def _look_up(self, names: Collection[Name]) -> list[TableFacts]:
        return self._catalogue.look_up(self._transaction, names)


def _may_cascade(statement: Statement, table: TableFacts) -> bool:
    """Tell whether a write may change or remove a value that a foreign key refers to."""
    if statement.operations == Operation.INSERT:
        return False
    if statement.set_names is None:
        return True
    if table.is_partitioned:
        return True  # A row that leaves its partition is deleted there.
    changed = statement.set_names | table.generated
    return any(changed.intersection(key.columns) for key in table.referrers)


def _does_more_than_store(table: TableFacts, change: RowChange) -> bool:
    """Tell whether the database may refuse or alter a row, so it must see this state of it."""
    for column in table.converted:
        if change.value(column) is not None:
            return True
    if table.checked and change.concerns(table.checked):
        return True
    if change.operation is Operation.INSERT and table.has_harmless_trigger:
        return True  # Otherwise the trigger would see no update at all.
    if change.operation is Operation.INSERT and any(each.other_columns for each in table.code):
        return True  # Only the update of a loaded row leaves out the columns of such a trigger.
    return change.leaves_empty(table.required)
