"""Part of `worker.scaffold.changes`."""

from pathlib import Path

from persistence.config import project
from worker.runtime.exceptions import Unusable

LAYERS = ("domain", "schemas", "persistence")
OURS = Path(__file__).resolve().parents[2]  # the folder of our packages: a clone, or site-packages


def root() -> Path:
    """Return the folder with what can be edited; raise where there is none."""
    folder, package = project.root(), project.package()
    way_out = "use the command of your project, such as `shop`, or begin one with `worker init`"
    if package:
        way_out = f"install {package} from its folder with `pip install -e`"
    if not (folder / "pyproject.toml").is_file():
        raise Unusable(f"There is no pyproject.toml in {folder}: {way_out}.")
    return folder


def listing() -> str:
    return f"{project.module_name().replace('.', '/')}.py"
