"""Reads from the text of SQL what it may do. Whatever is not recognized counts as a write."""

import re
from collections.abc import Mapping
from enum import Enum, auto
from functools import lru_cache
from typing import Any, NamedTuple

from persistence.engine import control_statements

_MAX_CACHED_LENGTH = 10_000


class Kind(Enum):
    QUERY = auto()  # It names the tables that it reads and writes, unless it calls a function.
    OPAQUE = auto()  # It may read and write anything, as CALL and DDL do.
    HARMLESS = auto()  # It uses no table, as SHOW does.
    SETTING = auto()
    BEGIN = auto()  # without options
    CONTROL = auto()  # Any other that begins or ends a transaction.
    SAVEPOINT = auto()
    RELEASE = auto()
    ROLLBACK_TO = auto()


class Statement(NamedTuple):
    """The facts about one statement.

    Attributes:
        kind: Its kind.
        savepoint: The name of its savepoint.
        written_tables: The tables that it names as targets.
        read_names: The words that may name a table that it reads. None if it reads no table.
        calls: The words that may name a function that it calls.
        has_effect: A rollback would undo more than its writes, such as a lock.
        chooses_level: It sets an isolation level.
        chooses_read_only: It may make its transaction read-only.
        sets_constraints: It changes when its transaction checks constraints.
        avoids_locks: Its result depends on the row locks of others, for which it does not wait.
        temporary_table: The table that it creates with `ON COMMIT DROP` or `DELETE ROWS`.
    """

    kind: Kind
    savepoint: str = ""
    written_tables: frozenset[str] = frozenset()
    read_names: frozenset[str] | None = None
    calls: frozenset[str] = frozenset()
    has_effect: bool = False
    chooses_level: bool = False
    chooses_read_only: bool = False
    sets_constraints: bool = False
    avoids_locks: bool = False
    temporary_table: str = ""


class Settings(NamedTuple):
    """The settings that a text changes for its transaction, and whether it changes the session."""

    local_names: tuple[str, ...] = ()
    changes_session: bool = False


_QUERY_VERBS = {
    *("select", "with", "values", "table", "declare", "explain", "lock"),
    *("insert", "update", "delete", "merge", "replace"),
}
_HARMLESS_VERBS = {"show", "fetch", "move", "close", "pragma"}
_WORD_PATTERN = re.compile(r"\w+")
_SPACED_DOT_PATTERN = re.compile(r"\s?\.\s?")
_PLAIN_BEGIN_PATTERN = re.compile(r"\s*begin(\s+(deferred|immediate|exclusive|transaction))*\s*")
_ROW_LOCK_PATTERN = re.compile(r"\bfor\s+((no\s+key\s+)?update|(key\s+)?share)\b")
_OTHER_EFFECT_PATTERN = re.compile(r"^\s*(lock|declare)\b|\bpg_(try_)?advisory")
_NO_WAIT_PATTERN = re.compile(r"\bskip\s+locked\b|\bnowait\b")
_TEMPORARY_TABLE_PATTERN = re.compile(
    r"\s*create\s[\w\s]*?\btable\s+(?:if\s+not\s+exists\s+)?(?:\w+\.)?(\w+)"
    r".*\bon\s+commit\s+(?:drop|delete)\b",
    re.DOTALL,
)
_TARGET_PATTERN = re.compile(
    r"\b(?:into|update(?:\s+or\s+\w+)?|delete\s+from)\s+(?:only\s+)?(?:\w+\.)*(?!set\b)(\w+)"
)
_INSERT_TARGET_PATTERN = re.compile(r"^\s*insert\s+into\s+[\w.]+")
_READS_PATTERN = re.compile(r"\b(from|join)\b(?!\s*\(\s*values\b)|\b(update|using|table)\b")
_UNQUALIFIED_NAME_PATTERN = re.compile(r"\b\w+\b(?!\.)")
_CALL_PATTERN = re.compile(r"(\w+)\s*\(")
_LEVEL_PATTERN = re.compile(r"\bisolation\s+level\b|transaction_isolation\b")
_READ_ONLY_PATTERN = re.compile(r"\bread\s+only\b|\btransaction_read_only\b")

_ANY_SETTING_PATTERN = re.compile(r"^\s*(re)?set\b|[;/\n]\s*(re)?set\b|set_config", re.IGNORECASE)
_SET_PATTERN = re.compile(
    r"\s*(?:re)?set\s+(?P<local>local\s+)?(?P<name>time\s+zone|session\s+authorization|[\w.]+)"
)
_SET_CONFIG_PATTERN = re.compile(
    r"set_config\s*\(\s*(?:cast\s*\(\s*)?'(?P<name>[\w.]+)'"
    r".*?,\s*'?(?:(?P<local>true|t|on)|false|f|off)'?(?:::\w+)?\s*\)",
    re.DOTALL,
)
_PLACEHOLDER_PATTERN = re.compile(r"%%|%(?:\((\w+)\))?s")
_NAME_BY_SPELLING = {
    "time zone": "timezone",
    "session authorization": "session_authorization",
    "schema": "search_path",
    "names": "client_encoding",
}
# These belong to a transaction, and no other value can be set once it has begun.
_OF_TRANSACTION = ("transaction", "transaction_isolation", "transaction_read_only", "constraints")


def read_statements(sql: str) -> tuple[Statement, ...]:
    """Return the facts about each statement of a text."""
    return _read_cached(sql) if len(sql) < _MAX_CACHED_LENGTH else _read_all(sql)


def _read_all(sql: str) -> tuple[Statement, ...]:
    texts = _SPACED_DOT_PATTERN.sub(".", control_statements.bare_words(sql)).split(";")
    return tuple(_read(text) for text in texts if _WORD_PATTERN.search(text))


_read_cached = lru_cache(1000)(_read_all)


def _read(text: str) -> Statement:
    if control_statements.begins_or_ends_transaction(text):
        return Statement(Kind.BEGIN if _PLAIN_BEGIN_PATTERN.fullmatch(text) else Kind.CONTROL)
    if savepoint := control_statements.SAVEPOINT_PATTERN.match(text):
        return Statement(_kind_of_savepoint(savepoint), savepoint["name"], has_effect=True)
    verb = next(_WORD_PATTERN.finditer(text))[0]
    if verb in ("set", "reset"):
        is_read_only = _READ_ONLY_PATTERN.search(text) is not None
        outlasts_restore = is_read_only or not re.match(r"\s*set\s+local\b", text)
        return Statement(
            Kind.SETTING,
            has_effect=outlasts_restore,
            chooses_level=_LEVEL_PATTERN.search(text) is not None,
            chooses_read_only=is_read_only,
            sets_constraints=re.match(r"\s*set\s+constraints\b", text) is not None,
        )
    if verb in _QUERY_VERBS:
        return _read_query(text)
    if table := _TEMPORARY_TABLE_PATTERN.match(text):
        return Statement(Kind.OPAQUE, temporary_table=table[1])
    return Statement(Kind.HARMLESS if verb in _HARMLESS_VERBS else Kind.OPAQUE)


def _kind_of_savepoint(match: re.Match[str]) -> Kind:
    if match["release"]:
        return Kind.RELEASE
    return Kind.ROLLBACK_TO if match["rollback"] else Kind.SAVEPOINT


def _read_query(text: str) -> Statement:
    unlocked, lock_count = _ROW_LOCK_PATTERN.subn(" ", text)
    sources = _INSERT_TARGET_PATTERN.sub(" ", unlocked)
    reads = _READS_PATTERN.search(sources) is not None
    return Statement(
        Kind.QUERY,
        written_tables=frozenset(_TARGET_PATTERN.findall(unlocked)),
        read_names=frozenset(_UNQUALIFIED_NAME_PATTERN.findall(sources)) if reads else None,
        calls=frozenset(_CALL_PATTERN.findall(sources)),
        has_effect=bool(lock_count or _OTHER_EFFECT_PATTERN.search(text)),
        avoids_locks=_NO_WAIT_PATTERN.search(text) is not None,
    )


def read_settings(sql: str, parameters: Any) -> Settings | None:
    """Return what a text sets, by SET or by `set_config`. A stored function's are not seen."""
    if not _ANY_SETTING_PATTERN.search(sql):
        return None
    texts = control_statements.bare_words(sql.replace('"', "")).split(";")
    matches = [match for text in texts if (match := _SET_PATTERN.match(text))]
    matches += _SET_CONFIG_PATTERN.finditer(_with_names_and_flags(sql, parameters).lower())
    changes = [(" ".join(match["name"].split()), match["local"]) for match in matches]
    changes = [(name, is_local) for name, is_local in changes if name not in _OF_TRANSACTION]
    names = tuple(_NAME_BY_SPELLING.get(name, name) for name, is_local in changes if is_local)
    return Settings(names, changes_session=len(names) < len(changes))


def _with_names_and_flags(sql: str, parameters: Any) -> str:
    """Put those parameters into a text that may be the name of a setting, or a flag."""
    if not parameters or not isinstance(parameters, Mapping | tuple | list):
        return sql
    positional = iter(parameters)

    def replace(match: re.Match[str]) -> str:
        if match[0] == "%%":
            return "%"
        value = parameters.get(match[1]) if isinstance(parameters, Mapping) else next(positional, 0)
        is_plain = isinstance(value, str | bool) and re.fullmatch(r"[\w.]+", str(value))
        return f"'{value}'" if is_plain else "null"

    return _PLACEHOLDER_PATTERN.sub(replace, sql)
