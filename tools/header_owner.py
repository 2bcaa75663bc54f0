"""Checks that only persistence/waiting knows the `retry-` headers. `make lint` runs this.

A module knows one if a string of it has a name or the prefix, or if it imports or reaches a
constant that has one. Docstrings may mention them. A name that is put together is not found.
"""

import ast
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from persistence.waiting import encoding
from tools.table_owners import PACKAGES

OWNER = "persistence/waiting"
# A migration never changes. An index in tables.py has a name, and cannot import it from above.
EXEMPT_PATHS = (OWNER, "persistence/migrations", "persistence/tables.py")

_NAME_PATTERN = re.compile(r"(?<![\w-])retry-")  # not RabbitMQ's `delayed-retry-type`
_CONSTANTS = {
    name
    for name, value in vars(encoding).items()
    if isinstance(value, str | tuple) and name.isupper() and _NAME_PATTERN.search(str(value))
}


def find_header_names(path: Path, source: str) -> Iterator[str]:
    """Yield an error for each line that knows such a name. `path` is relative to the root."""
    if any(path.is_relative_to(exempt) for exempt in EXEMPT_PATHS):
        return
    for line in sorted(set(_lines_with_names(ast.parse(source)))):
        yield (
            f"{path}:{line}: Only {OWNER} may know the names of the `retry-` headers. Use"
            " `RetryHeaders` or `encode_headers` of its encoding.py."
        )


def _lines_with_names(module: ast.Module) -> Iterator[int]:
    nodes = list(ast.walk(module))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        match node:
            case ast.alias(name=name) | ast.Attribute(attr=name) if name in _CONSTANTS:
                yield node.lineno
            case ast.Constant(str() | bytes()) if node not in docstrings:
                if _NAME_PATTERN.search(str(node.value)):
                    yield node.lineno


def main() -> None:
    """Print the errors in all packages, and exit with 1 if there are any."""
    root = Path(__file__).parents[1]
    errors: list[str] = []
    for package in PACKAGES:
        for path in sorted((root / package).rglob("*.py")):
            errors += find_header_names(path.relative_to(root), path.read_text(encoding="utf-8"))
    if errors:
        sys.exit("\n".join(errors))


if __name__ == "__main__":
    main()
