"""Gives SQLAlchemy 2.0 the table option `postgresql_with`, which our first migration uses."""

from typing import Any

import sqlalchemy as sa


def support_storage_options() -> None:
    """Accept the option, and apply it when a table is created. SQLAlchemy 2.1 does so itself."""
    if sa.__version__.startswith("2.0."):
        sa.Table.argument_for("postgresql", "with", {})
        sa.event.listen(sa.Table, "after_create", _set_storage_options)


def _set_storage_options(table: sa.Table, connection: sa.Connection, **_: Any) -> None:
    options = table.kwargs.get("postgresql_with")
    if options and connection.dialect.name == "postgresql":
        name = connection.dialect.identifier_preparer.format_table(table)
        settings = ", ".join(f"{key} = {value}" for key, value in options.items())
        connection.execute(sa.text(f"ALTER TABLE {name} SET ({settings})"))
