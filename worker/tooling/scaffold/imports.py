"""Reads Python source files, and finds those that import the modules of an aggregate."""

import ast
import re
import tokenize
from collections.abc import Iterator
from pathlib import Path

from worker.tooling.scaffold.layout import AGGREGATE_LAYER_PACKAGES

# Captures `order` in `domain.order.Create` and in `shop.domain.order`.
_AGGREGATE_MODULE_PATTERN = re.compile(
    rf"(?:\w+\.)?(?:{'|'.join(AGGREGATE_LAYER_PACKAGES)})\.(\w+)"
)


def read_python_source_file(file: Path) -> str:
    """Read a source file as Python does: in its declared encoding, with normalised line endings."""
    with tokenize.open(file) as stream:
        return stream.read()


def imported_aggregate_modules(node: ast.AST) -> set[str]:
    """Return the modules of `domain`, `schemas` and `persistence` that a statement imports."""
    if isinstance(node, ast.Import):
        dotted_names = [alias.name for alias in node.names]
    elif isinstance(node, ast.ImportFrom):
        dotted_names = [f"{node.module}.{alias.name}" for alias in node.names]
    else:
        return set()
    matches = (_AGGREGATE_MODULE_PATTERN.match(name) for name in dotted_names)
    return {match[1] for match in matches if match}


def find_files_importing_aggregate(root: Path, aggregate_name: str) -> Iterator[str]:
    """Yield the path, relative to `root`, of each file that imports a module of an aggregate."""
    for folder in sorted(root.iterdir()):
        is_virtual_environment = (folder / "pyvenv.cfg").exists()
        if folder.name.startswith(".") or is_virtual_environment:
            continue
        for file in sorted(folder.rglob("*.py")):
            source = read_python_source_file(file)
            if aggregate_name not in source:
                continue  # Do not parse unrelated files, which may not be valid Python.
            nodes = ast.walk(ast.parse(source, str(file)))
            if any(aggregate_name in imported_aggregate_modules(node) for node in nodes):
                yield str(file.relative_to(root))
