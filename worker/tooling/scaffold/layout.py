"""Locates the source files of a project, and finds those that import an aggregate."""

import ast
import re
import tokenize
from collections.abc import Iterator
from pathlib import Path

from persistence.config import project
from worker.runtime.exceptions import InvalidInput
from worker.runtime.project import aggregates_module_name

# The packages in which an aggregate has modules, inside the project's own package.
AGGREGATE_LAYER_PACKAGES = ("domain", "schemas", "persistence")
# The folder that contains the component's packages: its repository, or site-packages.
INSTALL_FOLDER = Path(__file__).resolve().parents[3]

# Captures `order` in `domain.order.Create` and in `shop.domain.order`.
_AGGREGATE_MODULE_PATTERN = re.compile(
    rf"(?:\w+\.)?(?:{'|'.join(AGGREGATE_LAYER_PACKAGES)})\.(\w+)"
)


def project_package() -> str:
    """Return the name of the project's package.

    Raises:
        InvalidInput: There is no project.
    """
    package = project.project_package_name()
    if package is None:
        raise InvalidInput(
            "This command works only in a project. Use your project's command, such as `shop`, or"
            " create a project by `worker init`."
        )
    return package


def project_root_folder() -> Path:
    """Return the root folder of the project.

    Raises:
        InvalidInput: There is no project, or it runs from an installed package, and not from its
            source folder.
    """
    package = project_package()
    folder = project.project_root_folder()
    if not (folder / "pyproject.toml").is_file():
        raise InvalidInput(
            f"There is no pyproject.toml in {folder}. Write one, or install {package} from its own"
            " folder with `pip install -e`."
        )
    return folder


def source_path(path: str) -> str:
    """Return the path of a package or module from the project's root, as in `src/shop`."""
    return str((project.source_folder() / path).relative_to(project.project_root_folder()))


def aggregates_module_path() -> str:
    """Return the path of the file that defines `AGGREGATES`, relative to the project's root."""
    path = source_path(aggregates_module_name().replace(".", "/"))
    package_file = f"{path}/__init__.py"
    return (
        package_file if (project.project_root_folder() / package_file).is_file() else f"{path}.py"
    )


def list_project_files_at(path: str) -> list[str]:
    """List the project's file at a path, or all files in the folder at that path."""
    root = project.project_root_folder()
    candidates = [root / path, *(root / path).rglob("*")]
    return [
        str(file.relative_to(root))
        for file in sorted(candidates)
        if file.is_file() and "__pycache__" not in file.parts
    ]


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
