"""Decides whether a trigger in `HARMLESS_TRIGGERS` can do no more than assign to its row."""

import re
from collections.abc import Set

from persistence.engine.control_statements import bare_words
from persistence.engine.statements import is_known_function

_WORDS_OF_STATEMENTS = frozenset(
    """
    alter call copy create delete do drop execute insert lock merge notify perform refresh reset
    select set table truncate update
    """.split()  # noqa: SIM905 - as a list, it would take a line for each word
)
_KEYWORDS_BEFORE_PARENTHESIS = frozenset({"elsif", "if", "return", "row"})
_WORD_PATTERN = re.compile(r"\w+")
_CALL_PATTERN = re.compile(r"([\w.]+)\s*\(")
_ARGUMENT_SEPARATOR = r"\000"


def only_assigns(arguments: str, source: str, key_columns: Set[str]) -> bool:
    """Tell whether a trigger can reach neither another row nor a key.

    Args:
        arguments: Those of the trigger, as PostgreSQL prints them.
        source: That of its function. It is empty for a function in C.
        key_columns: The table's columns that are unique or referred to, in lower case.
    """
    text = f"{arguments.replace(_ARGUMENT_SEPARATOR, ' ').lower()} {bare_words(source)}"
    words = set(_WORD_PATTERN.findall(text))
    calls = set(_CALL_PATTERN.findall(text)) - _KEYWORDS_BEFORE_PARENTHESIS
    key_words = {bare_words(f'"{column}"') for column in key_columns}
    return words.isdisjoint(_WORDS_OF_STATEMENTS | key_words) and all(map(is_known_function, calls))
