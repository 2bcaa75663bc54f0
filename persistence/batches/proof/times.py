"""Finds out whether a command can notice that PostgreSQL's `now()` stands still."""

from collections.abc import Iterable, Iterator, Set

from persistence.batches.proof import doubts
from persistence.batches.proof.catalogue import TableFacts
from persistence.batches.proof.doubts import Doubt
from persistence.batches.proof.footprints import Footprint, Footprints
from persistence.engine.statements import Name, Operation, Statement, timed_columns


def check_time(
    command: Footprint,
    factory_statements: Set[Statement],
    footprints: Footprints,
    written_tables: Set[Name],
) -> Iterator[Doubt]:
    """Yield how a command reads or stores the time, the gravest way first.

    Args:
        command: What it has done.
        factory_statements: The queries of the factories, whose results it may use.
        footprints: The facts about tables.
        written_tables: Those that earlier commands of the transaction have written.
    """
    timed = [each for each in (*command.use.statements, *factory_statements) if each.sees_time]
    for statement in timed:
        # A row that is valid from an earlier command's `self.now` would seem to lie in the future.
        for table, _ in footprints.accesses_of(statement) if statement.selects_by_time else ():
            if table.name in written_tables:
                yield doubts.TIME_IN_QUERY.about(table.label)
    if timed:
        yield doubts.TIME_IN_STATEMENT
    for statement in command.use.statements:
        for table, operations in footprints.accesses_of(statement):
            if operations & Operation.INSERT:
                yield from _check_insert(table, table.timed - statement.inserted)
    for table, change in command.changes + command.new_rows:
        if change.operation is Operation.INSERT:
            columns = table.timed | timed_columns(change.table)
            yield from _check_insert(
                table, [each for each in columns if change.value(each) is None]
            )


def _check_insert(table: TableFacts, omitted_columns: Iterable[str]) -> Iterator[Doubt]:
    for column in omitted_columns:
        yield doubts.TIME_AS_DEFAULT.about(f"{table.label}.{column}")
    for trigger in table.timed_triggers:
        yield doubts.TIME_IN_TRIGGER.about(trigger)
