"""Splits the statements in `sqlite_master`, which SQLite keeps as they were sent."""

import re
from collections.abc import Iterator
from itertools import groupby, islice, pairwise
from typing import NamedTuple

import sqlalchemy as sa

# A comment, a quoted name or string, a number, a word, an operator, or any other character.
TOKEN_PATTERN = re.compile(
    r"""--[^\n]*|/\*.*?\*/|'(?:[^']|'')*'|"(?:[^"]|"")*"|`[^`]*`|\[[^\]]*\]"""
    r"|\d+\.\d+|\w+|[<>!=]=|<>|\|\||\S",
    re.DOTALL,
)
_PARAMETER_COLON_PATTERN = re.compile(r"(?<![:\w\\]):(?=\w)")
_SYNONYMS = {"!=": "<>", "==": "=", "true": "1", "false": "0"}
_CONSTRAINT_KEYWORDS = ("constraint", "primary", "unique", "check", "foreign")
_OPTIONAL_WORDS = ("unique", "if", "not", "exists", "column")
_SELECT_COLUMNS = sa.text("SELECT lower(name) FROM pragma_table_xinfo(:table)")
_SELECT_TABLE = sa.text(
    "SELECT sql FROM sqlite_master WHERE type = 'table' AND name = :table COLLATE NOCASE"
)


class Check(NamedTuple):
    name: str | None
    condition: str


class TableSql:
    """The parts of a `CREATE TABLE` that SQLite's pragmas do not tell.

    Attributes:
        has_autoincrement: Whether its key has `AUTOINCREMENT`.
        unreflected_clauses: The other clauses that SQLAlchemy's reflection overlooks, each with the
            first word of its column or constraint.
        checks: Its checks, also those inside a column.
        collations: The collation of each column that names one.
        formulas: The expression of each generated column.
    """

    def __init__(self, connection: sa.Connection, table: str) -> None:
        self.has_autoincrement = False
        self.unreflected_clauses: list[tuple[str, str]] = []
        self.checks: list[Check] = []
        self.collations: dict[str, str] = {}
        self.formulas: dict[str, str] = {}
        statement = connection.scalar(_SELECT_TABLE, {"table": table}) or ""
        body = next((piece for piece in split(statement) if piece.startswith("(")), "()")
        for is_comma, pieces in groupby(split(body[1:-1]), lambda piece: piece == ","):
            if not is_comma:
                self._read_item(list(pieces))

    def _read_item(self, pieces: list[str]) -> None:
        column = unquote(pieces[0])
        words = [piece.lower() for piece in pieces]
        first = 0 if words[0] in _CONSTRAINT_KEYWORDS else 1
        self.has_autoincrement |= "autoincrement" in words[first:]
        for index in range(first, len(pieces) - 1):
            argument = pieces[index + 1]
            if words[index] == "check":
                has_name = index >= 2 and words[index - 2] == "constraint"
                name = unquote(pieces[index - 1]) if has_name else None
                self.checks.append(Check(name, argument[1:-1]))
            elif words[index] == "collate":
                self.collations[column] = unquote(argument)
            elif words[index] == "as":
                self.formulas[column] = argument[1:-1]
            elif words[index] == "on" and (first or words[index + 1] == "conflict"):
                self.unreflected_clauses.append((f"ON {argument.upper()}", column))
            elif (
                words[index] in ("unique", "key")
                and argument.startswith("(")
                and "collate" in names_in(argument)
            ):
                self.unreflected_clauses.append(("COLLATE", column))


def split(sql: str) -> Iterator[str]:
    """Yield the tokens of SQL without its comments. A parenthesis with its content is one."""
    depth = start = 0
    for token in TOKEN_PATTERN.finditer(sql):
        if token[0].startswith(("--", "/*")):
            continue
        if depth == 0:
            start = token.start()
        depth += {"(": 1, ")": -1}.get(token[0], 0)
        if depth == 0:
            yield sql[start : token.end()]


def leading_words(statement: str, count: int = 8) -> list[str]:
    """Return the first tokens of a statement in lower case, without those that are optional."""
    words = (unquote(piece).lower() for piece in islice(split(statement), count))
    return [word for word in words if word not in _OPTIONAL_WORDS]


def names_in(sql: str) -> set[str]:
    """Return the tokens of SQL in lower case, without its strings."""
    return {unquote(token).lower() for token in TOKEN_PATTERN.findall(sql) if token[0] != "'"}


def operands_in(sql: str) -> set[str]:
    """Return those of `names_in` that may be columns: a function's name is none."""
    tokens = [*TOKEN_PATTERN.findall(sql), ""]
    return names_in(
        " ".join(
            token
            for token, following in pairwise(tokens)
            if following != "(" and not token.startswith("--")
        )
    )


def column_names(connection: sa.Connection, table: str) -> set[str]:
    """Return the names of a table's columns, in lower case."""
    return set(connection.scalars(_SELECT_COLUMNS, {"table": table}))


def normalize(sql: str) -> str:
    """Spell an expression in lower case, without quotes around names or outer parentheses."""
    pieces = list(split(sql))
    if len(pieces) == 1 and pieces[0].startswith("("):
        return normalize(pieces[0][1:-1])
    return " ".join(map(_normalize_piece, pieces))


def _normalize_piece(piece: str) -> str:
    if piece.startswith("("):
        return f"({normalize(piece)})"
    if piece.startswith("'"):
        return piece
    return _SYNONYMS.get(piece.lower(), unquote(piece).lower())


def escape_colons(sql: str) -> str:
    """Keep `sa.text` from taking a word after a colon for a parameter."""
    return _PARAMETER_COLON_PATTERN.sub(r"\\:", sql)


def unquote(name: str) -> str:
    return name[1:-1].replace('""', '"') if name.startswith(('"', "`", "[", "'")) else name
