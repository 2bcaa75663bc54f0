"""Decides whether a database gets `entities`, the table of the sample aggregate."""

import re

import sqlalchemy as sa

from persistence.columns import metadata
from persistence.config import project
from persistence.schema.history import all_migrations, is_builtin_migration, upgrade_source

SAMPLE_TABLE_NAME = "entities"
SAMPLE_REVISION = "0002"  # the migration that creates it
_SAMPLE_COLUMN_NAMES = {"id", "value", "version"}
_COMMENT_PATTERN = re.compile(r"^\s*#.*$", re.MULTILINE)
_MENTION_PATTERN = re.compile(rf"""(?P<creation>create_table\(\s*["'])?\b{SAMPLE_TABLE_NAME}\b""")


def needs_sample_table() -> bool:
    """Tell whether the program uses the table without creating it.

    Such a program lists the sample aggregate, or has a migration that changes or drops its table.
    One without a folder of migrations always gets the table.
    """
    if project.migrations_folder() is None:
        return True
    mention = _first_mention()
    return mention["creation"] is None if mention else _is_sample_listed()


def create_sample_table_if_listed(connection: sa.Connection) -> None:
    """Add the table to a database that was migrated before the sample aggregate was listed."""
    if _is_sample_listed() and _first_mention() is None:
        metadata.tables[SAMPLE_TABLE_NAME].create(connection, checkfirst=True)
        connection.commit()


def _is_sample_listed() -> bool:
    table = metadata.tables.get(SAMPLE_TABLE_NAME)
    return table is not None and set(table.c.keys()) == _SAMPLE_COLUMN_NAMES


def _first_mention() -> re.Match[str] | None:
    """Find the table's name in the migrations that the component does not ship."""
    own = (each for each in all_migrations() if not is_builtin_migration(each.revision))
    code = _COMMENT_PATTERN.sub("", "".join(map(upgrade_source, own)))
    return _MENTION_PATTERN.search(code)
