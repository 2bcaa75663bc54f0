"""Counts the incoming commands, and finds those that were sent to an unknown component.

`sent_at` has no index, so the row with the lowest id counts as the oldest. Reading may raise
`PersistenceError`.
"""

from collections.abc import Collection
from functools import cache
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.own_schema import qualify
from persistence.engine.queries import MAX_COUNTED_ROWS, MAX_ROWS_PARAMETER, select_in_one_row
from persistence.incoming.rows import IS_OWN_ROW, beginning_of
from persistence.tables import incoming_commands

MAX_UNKNOWN_NAMES = 20  # Senders can choose any number of names.
MAX_NAME_CHARACTERS = 60

_columns = incoming_commands.c
_INDEX_ORDER = _columns.component, _columns.id
_SENT_AT = sa.extract("epoch", _columns.sent_at)
_own_ids = sa.select(_columns.id).where(IS_OWN_ROW).order_by(*_INDEX_ORDER)
_SELECT_STATUS = select_in_one_row(
    sa.select(sa.func.count()).select_from(_own_ids.limit(MAX_ROWS_PARAMETER).subquery()),
    _own_ids.with_only_columns(_SENT_AT).limit(1),
)
_SELECT_MISSING_PRIVILEGES = sa.text("""
    SELECT quote_ident(current_user), privilege
    FROM unnest(ARRAY['SELECT', 'UPDATE', 'DELETE']) AS privilege
    WHERE NOT has_table_privilege(CAST(:table AS text), privilege)
""")


class IncomingStatus(NamedTuple):
    """The number of a component's incoming commands, and the age of the oldest in seconds."""

    command_count: int
    oldest: float | None


class MisaddressedCommand(NamedTuple):
    """The oldest incoming command under a name that no known component has.

    Attributes:
        row_id: The id of its row.
        component: The beginning of that name, which may be any text.
        age: Its age in seconds.
    """

    row_id: int
    component: str
    age: float


def read_incoming_status(database: Database, component_name: str) -> IncomingStatus:
    parameters = {"own": component_name, "max_rows": MAX_COUNTED_ROWS}
    ((count, sent_at),) = database.read_by_index(_SELECT_STATUS, parameters)
    return IncomingStatus(count, _age(database, sent_at) if count else None)


def find_misaddressed(
    database: Database, known_names: Collection[str]
) -> list[MisaddressedCommand]:
    """Return a command for each of the first names that are not known, the oldest first."""
    parameters = {"known": list(known_names), "max_names": len(known_names) + MAX_UNKNOWN_NAMES}
    rows = database.read_by_index(_select_misaddressed(database.is_postgresql), parameters)
    return [
        MisaddressedCommand(row_id, name.decode(errors="replace"), _age(database, sent_at))
        for row_id, name, sent_at in rows
    ]


def build_missing_grant(database: Database) -> str | None:
    """Return the GRANT that the connected user needs to take incoming commands, if any."""
    if not database.is_postgresql:
        return None
    table = _table_name(database)
    rows = database.read(_SELECT_MISSING_PRIVILEGES, {"table": table})
    if not rows:
        return None
    privileges = ", ".join(privilege for _, privilege in rows)
    return f"GRANT {privileges} ON {table} TO {rows[0][0]}"


def build_readdressing(
    database: Database, component_name: str, row_id: int, known_names: Collection[str]
) -> str:
    """Return the SQL by which an operator gives a component all rows with the name in this row."""
    table = _table_name(database)
    # The operator of another component may have taken the row since, by the same advice.
    known = ", ".join(map(_quote, sorted({component_name, *known_names})))
    return (
        f"UPDATE {table} SET component = {_quote(component_name)}"  # noqa: S608 - it has no text of a sender
        f" WHERE component = (SELECT component FROM {table} WHERE id = {row_id})"
        f" AND component NOT IN ({known})"
    )


def _quote(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


def _table_name(database: Database) -> str:
    return qualify(incoming_commands.name, database.engine.dialect)


def select_incoming_of_types(types: Collection[str]) -> sa.Select[Any]:
    return sa.select(_columns.id).where(_columns.type.in_(types))


def _age(database: Database, sent_at: Any) -> float:
    if sent_at is None:  # SQLite keeps any text as a time.
        return 0.0
    return max(0.0, database.now().timestamp() - float(sent_at))


@cache
def _select_misaddressed(is_postgresql: bool) -> sa.Executable:
    """Build a query that jumps through the index, from the first row of each name to the next."""
    one = sa.literal_column("1", sa.Integer)
    first_id = sa.select(_columns.id).order_by(*_INDEX_ORDER).limit(one)
    firsts = sa.select(first_id.scalar_subquery().label("id"), one.label("number"))
    found = firsts.cte("first_rows", recursive=True)
    previous = incoming_commands.alias("previous")
    next_id = first_id.where(_columns.component > previous.c.component).scalar_subquery()
    found = found.union_all(
        sa.select(next_id, found.c.number + one).where(
            previous.c.id == found.c.id, found.c.number < sa.bindparam("max_names")
        )
    )
    name = beginning_of(_columns.component, MAX_NAME_CHARACTERS, is_postgresql)
    is_known = _columns.component.in_(sa.bindparam("known", expanding=True))
    return (
        sa.select(_columns.id, name, _SENT_AT)
        .where(_columns.id == found.c.id, ~is_known)
        .order_by(_columns.sent_at, _columns.id)
    )
