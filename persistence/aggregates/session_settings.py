"""Tells whether a project's SQL may change a setting of PostgreSQL beyond its transaction."""

import re
from typing import Any
from weakref import WeakKeyDictionary

import psycopg
from psycopg.rows import scalar_row

from persistence.held.statements import read_settings

_WORD_PATTERN = re.compile(r"\w+")
# The stored functions that change the session, and those that call such a one.
_SELECT_FUNCTIONS = r"""
    WITH RECURSIVE stored AS (
        SELECT lower(proname) AS name, lower(prosrc) AS source FROM pg_catalog.pg_proc
        WHERE oid >= 16384 AND prolang > 13  -- neither built in nor in C
    ), found AS (
        SELECT name FROM stored
        WHERE source ~ 'set_config\s*\([^;]*,\s*''?(false|f|off)''?\s*\)'
            OR source ~ ('(^|[;'']|--[^\n]*\n|\m(begin|then|else|loop)\M)\s*(re)?set\s+'
                '(?!local|constraints|transaction)\w')
        UNION SELECT stored.name FROM stored JOIN found ON strpos(source, found.name) > 0
    )
    SELECT name FROM found
"""

_functions = WeakKeyDictionary[psycopg.Connection[Any], frozenset[str]]()


def may_change_session(sql: str, parameters: object, connection: psycopg.Connection[Any]) -> bool:
    """Examine a statement that has just run, and the stored functions that it names."""
    lower_sql = sql.lower()
    if settings := read_settings(sql, parameters):
        has_unread_call = len(settings.local_names) < lower_sql.count("set_config")
        if settings.changes_session or has_unread_call:
            return True
    if connection not in _functions:
        with psycopg.Cursor(connection, row_factory=scalar_row) as cursor:
            _functions[connection] = frozenset(cursor.execute(_SELECT_FUNCTIONS.encode()))
    return not _functions[connection].isdisjoint(_WORD_PATTERN.findall(lower_sql))
