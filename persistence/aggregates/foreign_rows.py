"""The care that a row needs if its table is an application's: few columns, and a true version."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import fields, is_dataclass
from functools import cache
from typing import Any

import sqlalchemy as sa

from domain.ids import AggregateId
from persistence.columns import metadata
from persistence.engine.database import Transaction
from persistence.engine.errors import SavepointsRequired
from persistence.engine.queries import ColumnInListCondition, ConditionClass, condition_for


@cache
def has_foreign_table(dto_class: type) -> bool:
    """Tell whether others migrate the table of a mapped class, and may have triggers on it."""
    mapper: Any = sa.inspect(dto_class)
    return any(table.metadata is not metadata for table in mapper.tables)


def is_same_value(old: Any, new: Any) -> bool:
    """Tell whether a column need not be written. Unlike `==`, this tells 1 from True in JSON."""
    if old is new:
        return True
    if type(old) is not type(new):
        return False
    if isinstance(old, dict):
        has_same_keys = is_same_value(list(old), list(new))
        return has_same_keys and all(map(is_same_value, old.values(), new.values(), strict=True))
    if isinstance(old, list | tuple):
        return len(old) == len(new) and all(map(is_same_value, old, new, strict=True))
    if is_dataclass(old):
        names = [field.name for field in fields(old)]
        return all(is_same_value(getattr(old, name), getattr(new, name)) for name in names)
    return (old == new) is True  # An array of NumPy answers with an array.


class WrittenVersions:
    """The versions that a batch has written to one foreign table, until they are checked.

    A check can wait beyond its segment if the update has raised the version by one. After any
    other write, a later command's SQL could make up for the steps that a trigger has left out.

    Attributes:
        of_segment: Those of the current segment, by id.
        may_wait: Whether their check can wait.
    """

    def __init__(self, transaction: Transaction, dto_class: type) -> None:
        self._transaction = transaction
        self._dto_class = dto_class
        self.of_segment: dict[AggregateId, int] = {}
        self._earlier: dict[AggregateId, int] = {}
        self.may_wait = True

    def add(self, aggregate_id: AggregateId, version: int, loaded_version: int | None) -> None:
        self.of_segment[aggregate_id] = version
        self.may_wait &= version - 1 == loaded_version

    def postpone(self) -> None:
        """Leave those of the segment to the next check, or to the next load of their rows."""
        self._earlier |= self.of_segment
        self.of_segment.clear()

    def check_loaded(self, ids: Collection[AggregateId], dtos: Mapping[AggregateId, Any]) -> None:
        """Check the rows that were loaded again, before a further write hides a wrong version.

        Raises:
            SavepointsRequired: A trigger may have replaced one.
        """
        written = {each: self._earlier[each] for each in self._earlier.keys() & ids}
        if not written:
            return
        stored = {each: dtos[each].version for each in written if each in dtos}
        # A handler may catch the error. So they stay, and the last check raises again.
        if problem := self._explain(written, stored):
            raise SavepointsRequired(problem)
        for each in written:
            del self._earlier[each]

    def check(self) -> str | None:
        """Read all versions, and describe the problem if a trigger has replaced one."""
        written = self._earlier | self.of_segment
        if not written:
            return None
        query = _build_version_query(self._dto_class, condition_for(written))
        stored = dict(self._transaction.execute(query, {"ids": list(written)}).all())
        problem = self._explain(written, stored)
        self._earlier.clear()
        self.of_segment.clear()
        self.may_wait = True
        return problem

    def _explain(
        self, written: Mapping[AggregateId, int], stored: Mapping[AggregateId, int]
    ) -> str | None:
        if any(each in self._earlier for each in written.keys() - stored.keys()):
            return "A row was deleted before its version was checked."
        return _explain_changed_version(self._transaction, self._dto_class, written, stored)


def _explain_changed_version(
    transaction: Transaction,
    dto_class: type,
    written: Mapping[AggregateId, int],
    found: Mapping[AggregateId, int],
) -> str | None:
    """Describe the problem if a trigger has replaced a version that was written.

    A higher version may also come from a further update of the row, as by the trigger of a ledger.
    That is a change of the application like any other.
    """
    key, version = _id_and_version_columns(dto_class)
    stored = {row_id: number for row_id, number in found.items() if number != written[row_id]}
    if not stored:
        return None
    row_id = min(stored, key=lambda each: (stored[each] or 0) - written[each])
    is_higher = (stored[row_id] or 0) > written[row_id]
    if is_higher and _keeps_version(transaction, dto_class, row_id, stored[row_id] + 1):
        return None
    name = version.name
    return (
        f"A trigger has stored the version {stored[row_id]} instead of {written[row_id]}. Let it"
        f" run only BEFORE UPDATE ON {key.table.name}, and WHEN (NEW.{name} <= OLD.{name})."
        " See docs/how-to/callback-to-handler.md."
    )


def lock_versions(
    transaction: Transaction, dto_class: type, ids: Iterable[AggregateId]
) -> dict[AggregateId, int]:
    """Lock aggregates without loading them, and return their stored versions."""
    query = _build_version_query(dto_class, ColumnInListCondition).with_for_update(key_share=True)
    return dict(transaction.execute(query, {"ids": list(ids)}).all())


def _keeps_version(
    transaction: Transaction, dto_class: type, row_id: AggregateId, number: int
) -> bool:
    """Try whether an update stores the version that it gives, and undo it."""
    key, version = _id_and_version_columns(dto_class)
    update = sa.update(key.table).where(key == row_id).values({version: number})
    with transaction.connection.begin_nested() as savepoint:
        stored = transaction.execute(update.returning(version)).scalar()
        savepoint.rollback()
    return bool(stored == number)


@cache
def _build_version_query(dto_class: type, condition: ConditionClass) -> sa.Select[Any]:
    key, version = _id_and_version_columns(dto_class)
    return sa.select(key, version).where(condition(key))


def _id_and_version_columns(dto_class: type) -> tuple[Any, Any]:
    mapper: Any = sa.inspect(dto_class)
    attributes = mapper.base_mapper.column_attrs
    return attributes["id"].columns[0], attributes["version"].columns[0]
