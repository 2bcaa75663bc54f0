"""Recognizes statements that begin or end a transaction, or change a setting of the session."""

import re

_SESSION_WIDE_SET_PATTERN = re.compile(
    r"\s*SET\s+(?!LOCAL\s|TRANSACTION\s|CONSTRAINTS\s)", re.IGNORECASE
)
_BEGIN_OR_END_PATTERN = re.compile(
    r"\s*(BEGIN|COMMIT|END|ABORT|(START|PREPARE)\s+TRANSACTION|ROLLBACK(?!(\s+\w+)?\s+TO\b))\b",
    re.IGNORECASE,
)
SAVEPOINT_PATTERN = re.compile(
    r"\s*(SAVEPOINT|((?P<release>RELEASE)|(?P<rollback>ROLLBACK)(\s+\w+)?\s+TO)(\s+SAVEPOINT)?)"
    r'\s+"?(?P<name>\w+)',
    re.IGNORECASE,
)
_COMMENT_OR_QUOTE_PATTERN = re.compile(
    r"""
    --[^\n]* | /\*.*?\*/
    | \b[eE]'(?:[^'\\]|\\.|'')*' | '[^']*' | "[^"]*"
    | (?<!\w)(\$\w*\$).*?\1
    | (?i:\b(?:TRIGGER\b[^;$]*\bBEGIN|BEGIN\s+ATOMIC)\b.*?;\s*END\b)  # a body without quotes
    """,
    re.DOTALL | re.VERBOSE,
)


def refuse_session_wide_setting(sql: str) -> None:
    """Raise `RuntimeError` for a SET statement that would outlast the transaction."""
    if _SESSION_WIDE_SET_PATTERN.match(sql):
        raise RuntimeError(
            f"The setting would also apply to later commands: use SET LOCAL in {sql!r}."
        )


def begins_or_ends_transaction(statement: str) -> bool:
    return _BEGIN_OR_END_PATTERN.match(statement) is not None


def split_statements(sql: str) -> list[str]:
    """Return the statements of a text. They may lack their comments and quoted parts."""
    if ";" not in sql and "--" not in sql and "/*" not in sql:
        return [sql]
    return _COMMENT_OR_QUOTE_PATTERN.sub(" ", sql).split(";")


def bare_words(sql: str) -> str:
    """Return a text in lower case, without comments and literals. A quoted name is one word."""

    def replace(match: re.Match[str]) -> str:
        return re.sub(r"\W", "_", match[0][1:-1]) if match[0].startswith('"') else " "

    return _COMMENT_OR_QUOTE_PATTERN.sub(replace, sql).lower()
