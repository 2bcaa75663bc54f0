"""Quotes reserved words, and rejects column names that PostgreSQL does not allow."""

import logging
from functools import cache
from typing import Any

import sqlalchemy as sa

from persistence.engine.errors import MappingError

_log = logging.getLogger(__name__)

_MAX_SQL_IDENTIFIER_BYTES = 63  # PostgreSQL truncates a longer name
_POSTGRESQL_SYSTEM_COLUMNS = frozenset({"cmax", "cmin", "ctid", "tableoid", "xmax", "xmin"})

# Keywords that a database refuses as a bare name, and that SQLAlchemy does not always quote.
_EXTRA_RESERVED_WORDS = {
    "postgresql": {
        "collation",
        "concurrently",
        "lateral",
        "system_user",
        "tablesample",
        "variadic",
    },
    "sqlite": {"nothing", "returning"},
}


def enable_quoting_of_reserved_words(dialect: sa.Dialect) -> None:
    """Make the dialect quote every name that is a reserved word of its database."""
    preparer = dialect.identifier_preparer
    preparer.reserved_words = preparer.reserved_words | _EXTRA_RESERVED_WORDS.get(
        dialect.name, set()
    )


def check_column_name_for_postgresql(
    column: sa.Column[Any], field: str, *, is_postgresql: bool
) -> None:
    """Report a column whose name PostgreSQL cannot have. On SQLite, log one warning.

    Args:
        column: The column.
        field: The class and the field that it stores, for the message.
        is_postgresql: Whether the database is PostgreSQL.

    Raises:
        MappingError: The database is PostgreSQL, and cannot have this column.
    """
    if column.name in _POSTGRESQL_SYSTEM_COLUMNS and not column.system:
        reason = f"every table there has a system column {column.name}"
    elif len(column.name.encode()) > _MAX_SQL_IDENTIFIER_BYTES:
        reason = f"the name of a column has at most {_MAX_SQL_IDENTIFIER_BYTES} bytes there"
    else:
        return
    message = (
        f"{field} cannot be stored on PostgreSQL, because {reason}: rename the field, or map it to"
        " a column of another name"
    )
    if is_postgresql:
        raise MappingError(message)
    _warn_once(column, message)


@cache
def _warn_once(column: sa.Column[Any], message: str) -> None:
    _log.warning("%s.", message)
