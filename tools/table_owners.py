"""Checks that only a subject's package builds SQL on its tables. `make lint` runs this.

A module uses a table if it imports it, or a column or condition of it; if it reaches it as an
attribute of `persistence.tables`; if it looks it up by its name; or if it names it in a string of
SQL. SQL that is put together from several strings is not found.

Others may combine the whole statements that a package offers, and the contents of its `joins.py`.
"""

import ast
import re
import sys
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import sqlalchemy as sa
from sqlalchemy.sql import visitors

OWNER_BY_TABLE = {
    "removed": "persistence/aggregates",
    "shard_keys": "persistence/aggregates",
    "inbox": "persistence/inbox",
    "further_subjects": "persistence/inbox",
    "senders": "persistence/inbox",
    "outbox": "persistence/outbox",
    "outbox_publications": "persistence/outbox",
    "outbox_routes": "persistence/outbox",
    "outbox_exchanges": "persistence/outbox",
    "incoming_commands": "persistence/incoming",
    "retries": "persistence/waiting",
    "task_pauses": "persistence/waiting",
    "task_rates": "persistence/waiting",
    "dead_letters": "persistence/dead_letters",
    "dead_letter_groups": "persistence/dead_letters",
    "processes": "persistence/processes",
    "audit": "persistence/operations",
    "operations": "persistence/operations",
    "operation_commands": "persistence/operations",
    "remembered_migrations": "persistence/schema",
}
# These define the tables, migrate them, or check that they exist.
EXEMPT_PATHS = (
    "persistence/tables.py",
    "persistence/migrations",
    "persistence/schema/steps",
    "persistence/schema/history.py",
)
PACKAGES = ("domain", "schemas", "persistence", "worker")

_SQL_PATTERN = re.compile(r"\b(select|insert|update|delete|truncate|lock|alter)\s", re.I)
_TABLE_IN_SQL_PATTERN = re.compile(
    r'(?:\b(?:from|join|into|update|truncate|table|using)\s|,)\s*(?:only\s+)?(?:\w+\.)?"?(\w+)',
    re.I,
)


def find_foreign_tables(path: Path, source: str) -> Iterator[str]:
    """Yield an error for each use of another subject's table. `path` is relative to the root."""
    if any(path.is_relative_to(exempt) for exempt in EXEMPT_PATHS):
        return
    for line, name in sorted(set(_possible_table_names(ast.parse(source)))):
        owner = OWNER_BY_TABLE.get(name)
        if owner and not path.is_relative_to(owner):
            yield f"{path}:{line}: Only {owner} may use the table `{name}`. Move this SQL there."


def _possible_table_names(module: ast.Module) -> Iterator[tuple[int, str]]:
    nodes = list(ast.walk(module))
    imports = [node for node in nodes if isinstance(node, ast.alias)]
    aliases = {each.asname for each in imports if _last_part(each.name) == "tables"} | {"tables"}
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        match node:
            case ast.ImportFrom(module=str(source)) if _last_part(source) == "tables":
                yield from ((each.lineno, each.name) for each in node.names)
            case ast.ImportFrom(module=str(source)) if (
                source.startswith("persistence.") and _last_part(source) != "joins"
            ):
                for each in node.names:
                    imported = getattr(import_module(source), each.name, None)
                    yield from ((each.lineno, name) for name in _tables_behind(imported))
            case ast.Attribute() if _name_of(node.value) in aliases:
                yield node.lineno, node.attr
            case ast.Subscript(slice=ast.Constant(str(name))) if _name_of(node.value) == "tables":
                yield node.lineno, name
            case ast.Call(args=[ast.Constant(str(name)), *_]) if _name_of(
                node.func
            ).lower() == "table" or ast.unparse(node.func).endswith("tables.get"):
                yield node.lineno, name
            case ast.Constant(str()) | ast.JoinedStr() if node not in docstrings:
                yield from ((node.lineno, name) for name in _names_in_sql(node))


def _tables_behind(value: object) -> Iterator[str]:
    """Yield the name of a table, or those of the tables whose columns an expression has."""
    if type(value) is tuple:  # A named tuple is an offer of its package, like a statement.
        for item in value:
            yield from _tables_behind(item)
    elif isinstance(value, sa.Table):
        yield value.name
    elif isinstance(value, sa.ColumnElement):
        columns = (part for part in visitors.iterate(value) if isinstance(part, sa.Column))
        yield from (column.table.name for column in columns)


def _names_in_sql(string: ast.expr) -> list[str]:
    parts = [str(node.value) for node in ast.walk(string) if isinstance(node, ast.Constant)]
    text = "?".join(parts)
    return _TABLE_IN_SQL_PATTERN.findall(text) if _SQL_PATTERN.search(text) else []


def _name_of(node: ast.expr) -> str:
    return _last_part(ast.unparse(node))


def _last_part(dotted_name: str) -> str:
    return dotted_name.rpartition(".")[2]


def main() -> None:
    """Print the errors in all packages, and exit with 1 if there are any."""
    root = Path(__file__).parents[1]
    errors: list[str] = []
    for package in PACKAGES:
        for path in sorted((root / package).rglob("*.py")):
            errors += find_foreign_tables(path.relative_to(root), path.read_text(encoding="utf-8"))
    if errors:
        sys.exit("\n".join(errors))


if __name__ == "__main__":
    main()
