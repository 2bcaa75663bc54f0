"""An incoming command, and the parts of queries that read one with bounded memory."""

from collections.abc import Iterable
from functools import cache
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.queries import MAX_QUERY_PAGE_BYTES, limit_hidden_from_planner
from persistence.tables import incoming_commands

# A value may have a gigabyte, so only the beginning of each column is read.
MAX_TYPE_BYTES = 1024
MAX_HEADERS_BYTES = 128 * 1024  # as much as fits into a frame of RabbitMQ
_MAX_VALUE_BYTES = 2**30

_columns = incoming_commands.c


class IncomingRow(NamedTuple):
    """An incoming command, as its sender has written it. Nothing in it is checked yet.

    Attributes:
        id: The id of its row.
        type: The public name of the command.
        body: The JSON body, or the beginning of one that is too large.
        body_bytes: The size of the whole body.
        headers: The JSON of its headers, if it has any.
        deliveries: How often consumers have taken it, including this time.
    """

    id: int
    type: bytes
    body: bytes
    body_bytes: int
    headers: bytes | None
    deliveries: int

    @property
    def is_cut(self) -> bool:
        """Whether `body` lacks its end."""
        return len(self.body) < self.body_bytes


def row_columns(max_body_bytes: int, is_postgresql: bool) -> list[sa.ColumnElement[Any]]:
    """Build the columns of an `IncomingRow`, whose body is whole up to this size."""
    return [
        _columns.id,
        beginning_of(_columns.type, MAX_TYPE_BYTES, is_postgresql),
        beginning_of(_columns.body, min(max_body_bytes, _MAX_VALUE_BYTES), is_postgresql),
        _size(_columns.body, is_postgresql),
        beginning_of(_columns.headers, MAX_HEADERS_BYTES, is_postgresql),
        _columns.deliveries,
    ]


def _size(column: sa.ColumnElement[str], is_postgresql: bool) -> sa.ColumnElement[int]:
    if is_postgresql:
        return sa.func.octet_length(column)  # This does not read the value.
    return sa.func.length(sa.cast(column, sa.LargeBinary))


def beginning_of(
    column: sa.ColumnElement[str], size: int, is_postgresql: bool
) -> sa.ColumnElement[bytes]:
    """Build an expression for the first bytes of a column: at least `size`, if it has so many."""
    one = sa.literal_column("1", sa.Integer)
    if is_postgresql:
        return sa.func.convert_to(sa.func.substr(column, one, size), sa.literal_column("'UTF8'"))
    # SQLite keeps whatever it is given, also text that is not UTF-8.
    as_bytes = sa.cast(column, sa.LargeBinary)
    return sa.func.coalesce(sa.func.substr(as_bytes, one, size), as_bytes)  # An empty one is NULL.


def select_whole_body(row_id: int, is_postgresql: bool) -> sa.Select[Any]:
    """Build the query for the bytes of a row's body, so that the database can copy them."""
    body: sa.ColumnElement[bytes] = sa.cast(_columns.body, sa.LargeBinary)
    if is_postgresql:
        body = sa.func.convert_to(_columns.body, sa.literal_column("'UTF8'"))
    return sa.select(body).where(_columns.id == row_id)


def may_mention(command_id: UUID, length: int) -> sa.ColumnElement[bool]:
    """Build the condition that the first characters of a body may have this id, in any field."""
    beginning = sa.func.substr(sa.cast(_columns.body, sa.Text), 1, min(length, _MAX_VALUE_BYTES))
    # Each form of a UUID has its last twelve digits in one piece. The first may be a time.
    return sa.func.lower(beginning).contains(command_id.hex[-12:])


# With `component = …`, the primary key would have the right order too. The planner might scan it,
# and pass all rows of other components.
_own = sa.bindparam("own", type_=sa.Text)
IS_OWN_ROW = _columns.component.between(_own, _own)


@cache
def select_first_rows(is_postgresql: bool) -> sa.Executable:
    """Build a SELECT of the id and the size of the first `limit` rows above the id `mark`."""
    header_bytes = sa.func.coalesce(_size(_columns.headers, is_postgresql), sa.literal_column("0"))
    mark = sa.tuple_(_own, sa.bindparam("mark", type_=sa.BigInteger))
    return (
        sa.select(_columns.id, _size(_columns.body, is_postgresql) + header_bytes)
        .where(sa.tuple_(_columns.component, _columns.id) > mark, _columns.component <= _own)
        .order_by(_columns.component, _columns.id)
        .limit(limit_hidden_from_planner("limit"))
    )


def ids_of_first_page(rows: Iterable[Any]) -> list[int]:
    """Return the first ids that `select_first_rows` has found, as many as one query may read."""
    ids = []
    total_bytes = 0
    for row_id, row_bytes in rows:
        if total_bytes >= MAX_QUERY_PAGE_BYTES:
            break
        ids.append(row_id)
        total_bytes += row_bytes
    return ids
