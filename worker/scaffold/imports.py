"""Part of `worker.scaffold.changes`."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

from worker.scaffold.changes import read
from worker.scaffold.layout import LAYERS

# What belongs to an aggregate; the layers of a project are in its package.
_PART = re.compile(rf"(?:\w+\.)?(?:{'|'.join(LAYERS)})\.(\w+)")


def packages_of(statement: ast.AST) -> set[str]:
    """Return the packages and modules below the layers from which a statement imports."""
    if not isinstance(statement, ast.Import | ast.ImportFrom):
        return set()
    module = f"{statement.module}." if isinstance(statement, ast.ImportFrom) else ""
    parts = (_PART.match(f"{module}{alias.name}") for alias in statement.names)
    return {part[1] for part in parts if part}


def importers(root: Path, package: str) -> Iterator[str]:
    """Give the files that import what belongs to an aggregate, by their paths below `root`."""
    for folder in sorted(root.iterdir()):
        if folder.name.startswith(".") or (folder / "pyvenv.cfg").exists():
            continue  # it is of a tool, or a virtual environment
        for path in sorted(folder.rglob("*.py")):
            text = read(path)
            statements = ast.walk(ast.parse(text, str(path))) if package in text else ()
            if any(package in packages_of(statement) for statement in statements):
                yield str(path.relative_to(root))
