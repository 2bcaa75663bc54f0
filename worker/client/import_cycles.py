"""Tells whether the import of a module would close a cycle, by reading its import statements.

Trying is no way to find out, because Python does not undo the effects of a failed import.
"""

import ast
import sys
from collections.abc import Iterator
from contextlib import suppress
from importlib.util import find_spec, resolve_name
from inspect import currentframe
from pathlib import Path
from traceback import walk_stack

_NEVER_TRUE = ("TYPE_CHECKING", "typing.TYPE_CHECKING", "t.TYPE_CHECKING", "__name__ == '__main__'")
_LIBRARY_FOLDERS = frozenset({"site-packages", "dist-packages"})


def unfinished_modules() -> set[str]:
    """Return the names of the modules that this thread is importing now."""
    frames = (frame for frame, _ in walk_stack(currentframe()))
    module_frames = (frame for frame in frames if frame.f_code.co_name == "<module>")
    return {frame.f_globals.get("__name__", "") for frame in module_frames} - {"__main__", ""}


def would_close_cycle(module_name: str) -> bool:
    """Tell whether a module is unfinished, or needs one that is. Libraries are not read."""
    unfinished = unfinished_modules()
    if not unfinished:
        return False
    own_packages = {name.partition(".")[0] for name in (module_name, *unfinished)}
    seen = set(sys.modules)
    needed = [module_name]
    while needed:
        name = needed.pop()
        if name in unfinished:
            return True
        if name in seen:
            continue
        seen.add(name)
        parent = name.rpartition(".")[0]
        if parent and parent not in seen:
            needed.append(parent)
        file = _source_file(name)
        is_own = name.partition(".")[0] in own_packages
        if file and (is_own or _LIBRARY_FOLDERS.isdisjoint(file.parts)):
            package = name if file.stem == "__init__" else parent
            # The import itself reports such a mistake, with its place.
            with suppress(SyntaxError, ImportError, ValueError, OSError):
                needed += _imported_names(ast.parse(file.read_bytes(), file), package)
    return False


def _source_file(module_name: str) -> Path | None:
    package, *parts = module_name.split(".")
    if package in sys.stdlib_module_names:
        return None
    for root in _paths_of(package):
        path = root.joinpath(*parts)
        for file in path / "__init__.py", path.with_suffix(".py"):
            if file.is_file():
                return file
    return None


def _paths_of(top_level_name: str) -> list[Path]:
    """Return the folders of a package or the file of a module, without importing it."""
    try:
        spec = find_spec(top_level_name)
    except ValueError:  # The program has made up this module, as a test does with a mock.
        return []
    if spec is None:
        return []
    places = spec.submodule_search_locations or filter(None, [spec.origin])
    return [Path(place).absolute() for place in places]


def _imported_names(node: ast.AST, package: str) -> Iterator[str]:
    """Yield the full names that a module's own import needs. Some may be no modules."""
    if isinstance(node, ast.Import):
        yield from (alias.name for alias in node.names)
    elif isinstance(node, ast.ImportFrom):
        origin = resolve_name("." * node.level + (node.module or ""), package)
        names = [f"{origin}.{alias.name}" for alias in node.names]
        yield from names
        # A package need not be finished to give its modules.
        if not all(map(_source_file, names)):
            yield origin
    elif isinstance(node, ast.If) and ast.unparse(node.test) in _NEVER_TRUE:
        for statement in node.orelse:
            yield from _imported_names(statement, package)
    elif not isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.expr):
        for child in ast.iter_child_nodes(node):
            yield from _imported_names(child, package)
