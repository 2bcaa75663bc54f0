"""Names of tables and columns: which need quotes, and which PostgreSQL cannot have."""

import sqlalchemy as sa

_MAX_NAME_BYTES = 63  # PostgreSQL truncates a longer name
_SYSTEM_COLUMNS = frozenset({"cmax", "cmin", "ctid", "tableoid", "xmax", "xmin"})

# Keywords that a database refuses as a bare name, and that SQLAlchemy does not always quote.
_MORE_KEYWORDS = {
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


def quote_all_keywords(dialect: sa.Dialect) -> None:
    """Make the dialect quote every name that is a reserved word of its database."""
    preparer = dialect.identifier_preparer
    preparer.reserved_words = preparer.reserved_words | _MORE_KEYWORDS.get(dialect.name, set())


def postgresql_name_error(column_name: str) -> str | None:
    """Return why PostgreSQL cannot have a column of this name, and the remedy; None if it can."""
    if column_name in _SYSTEM_COLUMNS:
        reason = f"every table there has a system column {column_name}"
    elif len(column_name.encode()) > _MAX_NAME_BYTES:
        reason = f"the name of a column has at most {_MAX_NAME_BYTES} bytes there"
    else:
        return None
    return (
        f"cannot be stored on PostgreSQL, because {reason}: rename the field, or map it to a column"
        " of another name"
    )
