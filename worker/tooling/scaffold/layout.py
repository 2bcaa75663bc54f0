"""Locates the source files of the project or clone that the scaffolding edits."""

from pathlib import Path

from persistence.config import project
from worker.runtime.exceptions import InvalidInput
from worker.runtime.project import aggregates_module_name

# The packages in which an aggregate has modules. In a project, they are inside its own package.
AGGREGATE_LAYER_PACKAGES = ("domain", "schemas", "persistence")
# The folder that contains the component's packages: a clone, or site-packages.
INSTALL_FOLDER = Path(__file__).resolve().parents[3]


def project_root_folder() -> Path:
    """Return the root folder of the project or clone.

    Raises:
        InvalidInput: The code runs from an installed package, and not from its source folder.
    """
    folder = project.project_root_folder()
    if (folder / "pyproject.toml").is_file():
        return folder
    package = project.project_package_name()
    if package:
        remedy = f"Install {package} from its folder with `pip install -e`"
    else:
        remedy = "Use your project's command, such as `shop`, or create a project by `worker init`"
    raise InvalidInput(f"There is no pyproject.toml in {folder}. {remedy}.")


def aggregates_module_path() -> str:
    """Return the path of the file that defines `AGGREGATES`, relative to the project's root."""
    return f"{aggregates_module_name().replace('.', '/')}.py"


def list_project_files_at(path: str) -> list[str]:
    """List the project's file at a path, or all files in the folder at that path."""
    root = project.project_root_folder()
    candidates = [root / path, *(root / path).rglob("*")]
    return [
        str(file.relative_to(root))
        for file in sorted(candidates)
        if file.is_file() and "__pycache__" not in file.parts
    ]
