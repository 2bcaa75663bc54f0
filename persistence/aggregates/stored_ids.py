"""Lists the ids of stored aggregates page by page, also if a custom type converts them."""

from collections.abc import Collection
from functools import cache
from heapq import nsmallest
from itertools import pairwise
from typing import Any, NamedTuple
from uuid import NAMESPACE_OID, UUID, uuid5

import sqlalchemy as sa

from domain.ids import AggregateId
from persistence.aggregates.id_columns import in_id_order
from persistence.aggregates.identity_map import aggregate_id_column
from persistence.aggregates.load_errors import AggregateLoadFailure, table_name_of_mapped_class
from persistence.columns.custom_types import is_custom, type_in_database
from persistence.engine.queries import ColumnInListCondition
from persistence.engine.value_checks import DIALECTS

# Only a UUID id can have a custom type.
_SORTED_SAMPLE_IDS = sorted(uuid5(NAMESPACE_OID, str(number)) for number in range(1000))
_ID_OF_DIGITS = UUID("1" * 32)
_ID_OF_LETTERS = UUID("f" * 32)


class IdPage(NamedTuple):
    """The ids of a page, and the stored value after which the next page begins."""

    ids: list[AggregateId]
    end: Any


def read_ids_in_stored_order(
    connection: sa.Connection, dto_class: type[Any], start: Any, limit: int
) -> IdPage:
    """Read the ids after the `end` of the previous page, or from the first if `start` is None."""
    key = aggregate_id_column(dto_class)
    # A custom type need not turn a loaded id into the value from which it has come.
    stored = sa.type_coerce(key, sa.types.NULLTYPE) if is_custom(key.type) else key
    query = sa.select(key, stored.label(None)).order_by(in_id_order(stored)).limit(limit)
    if start is not None:
        query = query.where(in_id_order(stored) > sa.bindparam(None, start, stored.type))
    rows = connection.execute(query).all()
    return IdPage([row[0] for row in rows], rows[-1][1] if rows else start)


class SortedIdReader:
    """Reads the ids of one kind of aggregate in Python's order, for one pass over its table."""

    def __init__(self, dto_class: type[Any]) -> None:
        self._dto_class = dto_class
        self._key = aggregate_id_column(dto_class)
        self._is_examined = False
        self._can_database_sort = False
        self._has_other_spelling: sa.ColumnElement[bool] = sa.false()

    def read(
        self, connection: sa.Connection, after: AggregateId | None, limit: int
    ) -> list[AggregateId]:
        """Read the lowest ids above `after`."""
        key = self._key
        if not is_custom(key.type):
            return read_ids_in_stored_order(connection, self._dto_class, after, limit).ids
        if not self._is_examined:
            self._examine_table(connection)
        if self._can_database_sort:
            rows = connection.execute(self._select_page(connection, after, limit)).all()
            if not any(row.has_other_spelling for row in rows):
                return [row[0] for row in rows]
            self._can_database_sort = False  # Another program has added that row meanwhile.
        all_ids = connection.scalars(sa.select(key))
        return nsmallest(limit, (each for each in all_ids if after is None or each > after))

    def _examine_table(self, connection: sa.Connection) -> None:
        if _keeps_order(self._key, connection.dialect.name):
            self._has_other_spelling = _has_other_spelling(connection, self._key)
            query = sa.select(self._key).where(self._has_other_spelling)
            self._can_database_sort = not connection.scalar(sa.select(query.exists()))
        self._is_examined = True

    def _select_page(
        self, connection: sa.Connection, after: AggregateId | None, limit: int
    ) -> sa.Select[Any]:
        key = self._key
        ordered = in_id_order(sa.type_coerce(key, sa.Text)) if _is_text(connection, key) else key
        query = sa.select(key, self._has_other_spelling.label("has_other_spelling"))
        if after is not None:
            query = query.where(ordered > sa.literal(after, key.type))
        return query.order_by(ordered).limit(limit)


@cache
def _keeps_order(key: sa.Column[Any], dialect_name: str) -> bool:
    """Tell whether the values that a custom type stores for UUIDs have the order of the UUIDs."""
    dialect = DIALECTS[dialect_name]
    column_type = key.type.dialect_impl(dialect)
    if column_type.bind_expression(sa.bindparam(None)) is not None:
        return False
    convert = column_type.bind_processor(dialect)
    sent = map(convert, _SORTED_SAMPLE_IDS) if convert else _SORTED_SAMPLE_IDS
    values: list[Any] = [getattr(each, "obj", each) for each in sent]  # Both drivers wrap bytes.
    is_ordered_alike = all(isinstance(each, UUID | str | bytes) for each in values)
    return is_ordered_alike and all(low < high for low, high in pairwise(values))


def _is_text(connection: sa.Connection, key: sa.Column[Any]) -> bool:
    return isinstance(type_in_database(key.type, connection.dialect.name), sa.String)


def _has_other_spelling(connection: sa.Connection, key: sa.Column[Any]) -> sa.ColumnElement[bool]:
    """Build the condition that an id is stored in another case or length, and sorts elsewhere."""
    if not _is_text(connection, key):
        return sa.false()
    digits = _stored_text(connection, key, _ID_OF_DIGITS)
    letters = _stored_text(connection, key, _ID_OF_LETTERS)
    pairs = enumerate(zip(digits, letters, strict=False))
    prefix_length = next(index for index, (digit, letter) in pairs if digit != letter)
    text = sa.cast(key, sa.Text)
    rest = sa.func.substr(text, prefix_length + 1)
    is_upper = letters[prefix_length:].isupper()
    in_usual_case = sa.func.upper(rest) if is_upper else sa.func.lower(rest)
    has_other_prefix = sa.func.substr(text, 1, prefix_length) != letters[:prefix_length]
    return sa.or_(has_other_prefix, rest != in_usual_case, sa.func.length(text) != len(letters))


def _stored_text(connection: sa.Connection, key: sa.Column[Any], sample_id: UUID) -> str:
    return str(connection.scalar(sa.select(sa.cast(sa.literal(sample_id, key.type), sa.Text))))


def find_unreachable(
    connection: sa.Connection, dto_class: type[Any], ids: Collection[AggregateId]
) -> dict[AggregateId, AggregateLoadFailure]:
    """Return a failure for each of these ids by which no row is found."""
    if not ids:
        return {}
    key = aggregate_id_column(dto_class)
    query = sa.select(key).where(ColumnInListCondition(key))
    found = set(connection.scalars(query, {"ids": list(ids)}))
    table = table_name_of_mapped_class(dto_class)
    error = LookupError(
        "the id does not find its row, which stores it in another form than its column's type does"
    )
    return {
        each: AggregateLoadFailure(table, each, "id", error) for each in ids if each not in found
    }
