"""Checks that only a subject's package builds SQL on its tables. `make lint` runs this.

A module uses a table if it imports it from `persistence.tables`, reaches it as an attribute of that
module, looks it up by its name, or names it in a string of SQL.
"""

import ast
import re
import sys
from collections.abc import Iterator
from pathlib import Path

OWNER_BY_TABLE = {
    "removed": "persistence/aggregates",
    "inbox": "persistence/inbox",
    "senders": "persistence/inbox",
    "outbox": "persistence/outbox",
    "retries": "persistence/waiting",
    "dead_letters": "persistence/dead_letters",
    "dead_letter_groups": "persistence/dead_letters",
    "processes": "persistence/processes",
    "audit": "persistence/operations",
    "operations": "persistence/operations",
    "operation_commands": "persistence/operations",
}
# These define the tables, migrate them, or check that they exist.
EXEMPT_PATHS = (
    "persistence/tables.py",
    "persistence/migrations",
    "persistence/schema/steps",
    "persistence/schema/migration_state.py",
)
PACKAGES = ("domain", "schemas", "persistence", "worker")

_SQL_PATTERN = re.compile(r"\b(select|insert|update|delete|truncate|lock|alter)\s", re.I)
_TABLE_IN_SQL_PATTERN = re.compile(
    r'\b(?:from|join|into|update|truncate|table)\s+(?:\w+\.)?"?(\w+)', re.I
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
            case ast.Attribute() if _name_of(node.value) in aliases:
                yield node.lineno, node.attr
            case ast.Subscript(slice=ast.Constant(str(name))) if _name_of(node.value) == "tables":
                yield node.lineno, name
            case ast.Call(args=[ast.Constant(str(name)), *_]) if (
                _name_of(node.func).lower() == "table"
            ):
                yield node.lineno, name
            case ast.Constant(str()) | ast.JoinedStr() if node not in docstrings:
                yield from ((node.lineno, name) for name in _names_in_sql(node))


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
