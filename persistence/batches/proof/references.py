"""Remembers what the unwritten rows of a segment refer to.

The database checks their foreign keys only when the segment is written. By then, a later command
may have created a row that was missing.
"""

from uuid import UUID

from persistence.aggregates.row_changes import RowChange
from persistence.batches.proof.catalogue import TableFacts
from persistence.engine.statements import Name, Operation


class References:
    """The values of foreign keys. Of a key with several columns, the first stands for all."""

    def __init__(self) -> None:
        # By the table and the column that they refer to. None stands for any value.
        self._values: dict[Name, dict[str, set[str | None]]] = {}

    def add(self, table: TableFacts, change: RowChange) -> None:
        """Note the foreign keys that a row gets."""
        for key in table.references:
            if change.operation is Operation.DELETE or not change.concerns(key.columns):
                continue
            column = key.columns[0]
            value = change.value(column)
            if value is not None or _may_be_filled(table, change, column):
                by_column = self._values.setdefault(key.other, {})
                by_column.setdefault(key.other_columns[0], set()).add(_as_text(value))

    def may_lead_to(self, table: TableFacts, new_row: RowChange) -> bool:
        """Tell whether any of the foreign keys may refer to a new row."""
        for column, values in self._values.get(table.name, {}).items():
            value = _as_text(new_row.value(column))
            if value is None or value in values or None in values:
                return True
        return False


def _may_be_filled(table: TableFacts, change: RowChange, column: str) -> bool:
    """Tell whether a column without a value may get one: from a default, or from the ORM."""
    is_from_parent = any(column in part.owner for part in table.aggregates)
    defaults = [each.name.lower() for each in change.table.columns if each.default is not None]
    return is_from_parent or column in table.filled or column in defaults


def _as_text(value: object) -> str | None:
    """Return one text for all values that a database may find equal, or None if that is unclear."""
    if type(value) is UUID:
        return value.bytes.hex()
    if type(value) not in (int, str):
        return None
    return str(value).casefold().replace("-", "").strip()
