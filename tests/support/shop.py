"""Create and run a generated project, `shop`, from source folders and without installing it."""

from pathlib import Path
from shutil import copytree

from tests.support import interpreter
from tests.support.project import PACKAGES, ROOT, environment

ORDER = "shop/domain/order.py"


class Shop:
    """A project in `folder` with an aggregate `order`; `settings` is its environment."""

    def __init__(self, folder: Path, **settings: str) -> None:
        self.folder = folder
        self._settings = settings

    @classmethod
    def begin(cls, parent: Path) -> "Shop":
        """Create the project with `worker init` and `new aggregate`."""
        component = "--component", "https://git.test/ddd-component"
        _run(parent, "worker", "init", "shop", *component, PYTHONPATH=str(ROOT))
        shop = cls(parent / "shop")
        shop.run("new", "aggregate", "order")
        return shop

    def copy(self, parent: Path, **settings: str) -> "Shop":
        return Shop(copytree(self.folder, parent / "shop"), **settings)

    def path(self, component: Path = ROOT) -> str:
        """Return PYTHONPATH. `component`: the folder that has the component's packages."""
        return f"{component}:{self.folder}"

    def run(self, *words: str) -> str:
        """Run a command of the project, and return its output."""
        return _run(self.folder, "shop", *words, PYTHONPATH=self.path(), **self._settings)

    def add(self, field: str, *, before: str = "version: int = 0") -> None:
        """Give orders one more field, `before` another one."""
        module = self.folder / ORDER
        text = module.read_text()
        assert before in text
        module.write_text(text.replace(before, f"{field}\n    {before}"))


def _run(folder: Path, *words: str, **variables: str) -> str:
    done = interpreter.run(words, environment(**variables), folder)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def later_component(folder: Path, migration: str) -> Path:
    """Copy the component's packages, with one more migration; return the folder."""
    for package in PACKAGES:
        copytree(ROOT / package, folder / package)
    (folder / "persistence/migrations/versions/c999_later.py").write_text(migration)
    return folder
