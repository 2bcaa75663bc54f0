"""Finds the stored functions on PostgreSQL that would catch the error of our lock timeout."""

import re

import sqlalchemy as sa

from persistence.engine.database import Database

_SELECT_CANDIDATES = sa.text("""
    SELECT function.oid::regproc::text, prosrc FROM pg_proc AS function
    WHERE prolang = (SELECT oid FROM pg_language WHERE lanname = 'plpgsql') AND prosrc ~* 'others'
        AND NOT EXISTS (  -- Nobody can change the functions of an extension.
            SELECT FROM pg_depend
            WHERE classid = 'pg_proc'::regclass AND objid = function.oid AND deptype = 'e'
        )
""")
_FLAGS = re.IGNORECASE | re.DOTALL
_COMMENT_PATTERN = re.compile(r"--[^\n]*|/\*.*?\*/", _FLAGS)
_HANDLERS_PATTERN = re.compile(r"\bEXCEPTION\s+(?=WHEN\b)", _FLAGS)
_OTHERS_PATTERN = re.compile(r"\b(?:WHEN|OR)\s+OTHERS\b", _FLAGS)
_LOCK_PATTERN = re.compile(r"\block_not_available\b|'55P03'", _FLAGS)
# Before any condition or block, and before the end of the handler.
_RAISE_AGAIN_PATTERN = re.compile(r"(?:(?!\b(?:IF|CASE|BEGIN|END)\b).)*?\bRAISE\s*;", _FLAGS)


def functions_that_swallow_locks(database: Database) -> list[str]:
    rows = database.read(_SELECT_CANDIDATES)
    return sorted({name for name, source in rows if swallows_locks(source)})


def swallows_locks(source: str) -> bool:
    """Tell whether PL/pgSQL has a `WHEN OTHERS` that gets a lock timeout, and keeps it."""
    _, *sections = _HANDLERS_PATTERN.split(_COMMENT_PATTERN.sub(" ", source))
    for section in sections:
        before, *after = _OTHERS_PATTERN.split(section, maxsplit=1)
        if after and not _LOCK_PATTERN.search(before) and not _RAISE_AGAIN_PATTERN.match(after[0]):
            return True
    return False
