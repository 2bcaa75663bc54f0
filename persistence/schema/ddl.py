"""Reads from an SQL script which constraints, indexes and enum types exist at its end.

It knows the statements that SQLAlchemy and Alembic write, and their usual spellings by hand.
"""

import re
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, replace
from enum import Enum

_TOKEN_PATTERN = re.compile(
    r"""--[^\n]* | /\*.*?\*/ | \$(\w*)\$.*?\$\1\$ | '(?:[^']|'')*' | "(?:[^"]|"")*"
    | \d+\.\d+ | \w+ | [<>=!~@&|:]+ | \S""",
    re.DOTALL | re.VERBOSE,
)
_NAME = r'((?:\w+\.)?(?:"(?:[^"]|"")*"|\w+))'
_SYNONYMS = {"!=": "<>"}
# These change how a statement runs, or name a default.
_NEEDLESS_WORDS_PATTERN = re.compile(
    r"('(?:[^']|'')*')| (?:if not exists|if exists|concurrently|not valid|using btree|asc"
    r"|on (?:delete|update) no action|(?<=table )only|(?<=on )only|unlogged)(?= |$)"
)
_CONSTRAINT = (
    rf"(?:constraint {_NAME} )?((?:check|primary key|unique|foreign key|exclude using) .*)"
)
_CONSTRAINT_OF_COLUMN_PATTERN = re.compile(
    rf"(?:constraint {_NAME} )?(check \(.*|primary key\b|unique\b|references \S+(?: \([^)]*\))?"
    r"(?: on (?:delete|update) (?:set )?\w+)*)"
)


class Kind(Enum):
    CONSTRAINT = "constraint"
    INDEX = "index"
    ENUM = "enum type"


@dataclass(frozen=True)
class Definition:
    """A constraint, an index or an enum type.

    Attributes:
        kind: Which of them it is.
        table: Its table. That of a type is empty.
        name: Its name, or None if the database chooses one.
        text: What it is, in a normal spelling. For a type, that is the list of its labels.
        has_old_name: Its table or a column was renamed, so that its name may not fit any more.
    """

    kind: Kind
    table: str
    name: str | None
    text: str
    has_old_name: bool = False

    @property
    def labels(self) -> list[str]:
        """The labels of an enum type, in quotes."""
        return _split(self.text, ",")


class Definitions:
    """The constraints, indexes and enum types after the statements that were read so far.

    Args:
        schemas: The schemas that stay a part of a table's name. All other qualifiers are dropped.

    Attributes:
        all: The definitions, the oldest first.
        tables: The names of the tables.
        blocks: The `DO` statements, whose effect is unknown.
    """

    def __init__(self, schemas: Collection[str] = ()) -> None:
        self.all: list[Definition] = []
        self.tables: set[str] = set()
        self.blocks: list[str] = []
        self._schemas = schemas

    def read(self, script: str) -> None:
        """Apply the statements of a script. Those that define nothing are passed over."""
        readers: dict[str, Callable[..., None]] = {
            rf"create table {_NAME} (\(.*)": self._create_table,
            rf"alter table {_NAME} (.*)": self._alter_table,
            rf"drop table {_NAME}.*": self._drop_table,
            rf"create (unique )?index (?:{_NAME} )?on {_NAME} (.*)": self._create_index,
            rf"create type {_NAME} as enum \( (.*) \)": self._create_enum,
            rf"alter type {_NAME} add value ('.*?')(?: (before|after) ('.*'))?": self._add_label,
            rf"alter type {_NAME} rename value ('.*') to ('.*')": self._rename_label,
            rf"alter (?:index|type) {_NAME} rename to {_NAME}": self._rename,
            rf"drop (?:index|type) {_NAME}.*": self._drop,
            r"do (.*)": self.blocks.append,
        }
        for statement in _split(normalize(script, self._schemas), ";"):
            _read_first_match(statement, readers)

    def _create_table(self, table: str, rest: str) -> None:
        self.tables.add(table)
        for item in _split(_first_parenthesis(rest), ","):
            self._add_item(table, item)

    def _alter_table(self, table: str, actions: str) -> None:
        readers: dict[str, Callable[..., None]] = {
            r"add (?:column )?(.*)": self._add_item,
            rf"drop constraint {_NAME}.*": self._drop_constraint,
            rf"drop (?:column )?{_NAME}.*": self._drop_column,
            rf"rename to {_NAME}": self._rename_table,
            rf"rename constraint {_NAME} to {_NAME}": self._rename_constraint,
            rf"rename (?:column )?{_NAME} to {_NAME}": self._rename_column,
        }
        for action in _split(actions, ","):
            _read_first_match(action, readers, table)

    def _add_item(self, table: str, item: str) -> None:
        """Add a constraint of a table, or those in the definition of a column."""
        if match := re.fullmatch(_CONSTRAINT, item, re.DOTALL):
            self._add(Kind.CONSTRAINT, table, match[1], match[2])
            return
        for name, text in _constraints_of_column(item):
            self._add(Kind.CONSTRAINT, table, name, text)

    def _create_index(self, unique: str | None, name: str | None, table: str, rest: str) -> None:
        self._add(Kind.INDEX, table, name, f"{unique or ''}{rest}")

    def _create_enum(self, name: str, labels: str) -> None:
        self._add(Kind.ENUM, "", name, labels)

    def _add(self, kind: Kind, table: str, name: str | None, text: str) -> None:
        # With `IF NOT EXISTS`, the first one stays.
        if not (name and self.find(kind, table, name)):
            self.all.append(Definition(kind, table, name, _without_outer_parentheses(text)))

    def find(self, kind: Kind, table: str, name: str | None) -> Definition | None:
        """Return the definition that has this name, if there is one."""
        matches = (each for each in self.all if (each.kind, each.table) == (kind, table))
        return next((each for each in matches if name and each.name == name), None)

    def _add_label(self, name: str, label: str, side: str | None, neighbour: str | None) -> None:
        enum = self.find(Kind.ENUM, "", name)
        if enum is None or label in enum.labels:
            return
        labels = enum.labels
        position = len(labels)
        if neighbour in labels:
            position = labels.index(str(neighbour)) + (side == "after")
        labels.insert(position, label)
        self._replace(enum, text=" , ".join(labels))

    def _rename_label(self, name: str, old: str, new: str) -> None:
        if enum := self.find(Kind.ENUM, "", name):
            self._replace(enum, text=_replace_word(enum.text, old, new))

    def _rename(self, old: str, new: str) -> None:
        for each in self.all:
            if each.name == old:
                self._replace(each, name=new)

    def _rename_constraint(self, table: str, old: str, new: str) -> None:
        if constraint := self.find(Kind.CONSTRAINT, table, old):
            self._replace(constraint, name=new)

    def _rename_table(self, old: str, new: str) -> None:
        self.tables = self.tables - {old} | {new}
        for each in self.all:
            table = new if each.table == old else each.table
            text = each.text.replace(f" references {old} ", f" references {new} ")
            if (table, text) != (each.table, each.text):
                self._replace(each, table=table, text=text, has_old_name=True)

    def _rename_column(self, table: str, old: str, new: str) -> None:
        for each in self.all:
            own, keyword, referred = each.text.partition(" references ")
            if each.table == table:
                own = _replace_word(own, old, new)
            if referred.startswith(f"{table} "):
                referred = table + _replace_word(referred.removeprefix(table), old, new)
            if (text := own + keyword + referred) != each.text:
                self._replace(each, text=text, has_old_name=True)

    def _replace(self, old: Definition, **changes: str | bool) -> None:
        self.all[self.all.index(old)] = replace(old, **changes)  # type: ignore[arg-type]  # each has its field's type

    def _drop(self, name: str) -> None:
        name = name.rpartition(".")[2]
        self.all = [each for each in self.all if each.kind is Kind.CONSTRAINT or each.name != name]

    def _drop_constraint(self, table: str, name: str) -> None:
        if constraint := self.find(Kind.CONSTRAINT, table, name):
            self.all.remove(constraint)

    def _drop_table(self, table: str) -> None:
        self.tables.discard(table)
        self.all = [each for each in self.all if each.table != table]

    def _drop_column(self, table: str, column: str) -> None:
        """Remove all that uses the column, as PostgreSQL does."""
        for each in list(self.all):
            own, _, _ = each.text.partition(" references ")
            if each.table == table and _replace_word(own, column, "") != own:
                self.all.remove(each)


def normalize(sql: str, schemas: Collection[str] = ()) -> str:
    """Spell SQL in lower case, with one space between tokens, and no needless quotes or words."""
    tokens: list[str] = []
    for match in _TOKEN_PATTERN.finditer(sql):
        token = _normalize_token(match[0])
        if token.startswith(("--", "/*")):
            continue
        if tokens[-1:] == ["."] and len(tokens) > 1:
            tokens.pop()
            qualifier = tokens.pop()
            token = f"{qualifier}.{token}" if qualifier in schemas else token
        tokens.append(token)
    return _NEEDLESS_WORDS_PATTERN.sub(r"\1", " ".join(tokens))


def unquote(name: str) -> str:
    """Return the name that a normalized identifier stands for."""
    return name[1:-1].replace('""', '"') if name.startswith('"') else name


def _normalize_token(token: str) -> str:
    if re.fullmatch(r'"[a-z_][a-z0-9_]*"', token):
        return token[1:-1]
    if token.startswith(("'", '"', "$")):
        return token
    return _SYNONYMS.get(token, token.lower())


def _read_first_match(text: str, readers: dict[str, Callable[..., None]], *first: str) -> None:
    for pattern, read in readers.items():
        if match := re.fullmatch(pattern, text, re.DOTALL):
            read(*first, *match.groups())
            return


def _constraints_of_column(definition: str) -> Iterator[tuple[str | None, str]]:
    """Yield the name of each constraint in a column, and its text as a constraint of the table."""
    column = definition.partition(" ")[0]
    for token, depth in _tokens_with_depth(definition):
        match = _CONSTRAINT_OF_COLUMN_PATTERN.match(definition, token.start())
        is_after_name = re.search(rf"\bconstraint {_NAME} $", definition[: token.start()])
        if depth or not match or is_after_name:
            continue
        name, text = match.groups()
        if text.startswith("check"):
            yield name, f"check ( {_first_parenthesis(text)} )"
        elif text.startswith("references"):
            yield name, f"foreign key ( {column} ) {text}"
        else:
            yield name, f"{text} ( {column} )"


def _tokens_with_depth(text: str) -> Iterator[tuple[re.Match[str], int]]:
    """Yield each token with the number of brackets around it. A bracket is outside itself."""
    depth = 0
    for token in _TOKEN_PATTERN.finditer(text):
        depth -= token[0] in (")", "]")
        yield token, depth
        depth += token[0] in ("(", "[")


def _split(text: str, separator: str) -> list[str]:
    """Split a text where a separator stands outside brackets and quotes."""
    parts = []
    start = 0
    for token, depth in _tokens_with_depth(text):
        if token[0] == separator and depth == 0:
            parts.append(text[start : token.start()].strip())
            start = token.end()
    return [*parts, text[start:].strip()]


def _first_parenthesis(text: str) -> str:
    """Return the text between the first opening parenthesis and its partner."""
    tokens = _tokens_with_depth(text)
    closing = (token.start() for token, depth in tokens if token[0] == ")" and depth == 0)
    return text[text.index("(") + 1 : next(closing, len(text))].strip()


def _without_outer_parentheses(text: str) -> str:
    """Drop needless parentheses around the condition of a check or of a partial index."""
    match = re.fullmatch(r"(check \( )(\(.*\))( \))|(.*? where )(\(.*\))()", text, re.DOTALL)
    if match is None:
        return text
    before, condition, after = (group for group in match.groups() if group is not None)
    inner = _first_parenthesis(condition)
    return (
        _without_outer_parentheses(before + inner + after) if condition == f"( {inner} )" else text
    )


def _replace_word(text: str, old: str, new: str) -> str:
    """Replace a name, but not where it is a keyword of a constraint, or calls a function."""

    def replacement(token: re.Match[str]) -> str:
        is_call = text.startswith(" (", token.end())
        return new if token[0] == old and not is_call else token[0]

    return _TOKEN_PATTERN.sub(replacement, text)
