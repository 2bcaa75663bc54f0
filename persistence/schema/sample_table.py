"""Decides whether a new database gets `entities`, the table of the sample aggregate."""

import re

from persistence.columns import metadata
from persistence.config import project
from persistence.schema.history import histories, upgrade_source

SAMPLE_TABLE_NAME = "entities"
_SAMPLE_COLUMN_NAMES = {"id", "value", "version"}
_COMMENT_PATTERN = re.compile(r"^\s*#.*$", re.MULTILINE)
_MENTION_PATTERN = re.compile(rf"""(?P<creation>create_table\(\s*["'])?\b{SAMPLE_TABLE_NAME}\b""")


def needs_sample_table() -> bool:
    """Tell whether this is a clone, or a project that uses the table without creating it.

    Such a project lists the sample aggregate, or has a migration that changes or drops its table.
    """
    if project.migrations_folder() is None:
        return True
    for migration in histories()[-1].oldest_first:
        code = _COMMENT_PATTERN.sub("", upgrade_source(migration))
        if mention := _MENTION_PATTERN.search(code):
            return mention["creation"] is None
    table = metadata.tables.get(SAMPLE_TABLE_NAME)
    return table is not None and set(table.c.keys()) == _SAMPLE_COLUMN_NAMES
