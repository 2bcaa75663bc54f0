"""A new aggregate, which is made from the sample by renaming, and the removal of one."""

import re
from pathlib import Path
from typing import NoReturn

from persistence.config import project
from worker.runtime.exceptions import Unusable
from worker.scaffold import changes, layout
from worker.scaffold.layout import OURS
from worker.scaffold.names import (
    Name,
    renamed,
)

SAMPLE = "entity"
# The files of an aggregate, as those of the sample are called.
FILES = (
    "domain/entity.py",
    "tests/features/entity.feature",
    "tests/features/test_entity.py",
    "examples/entity.py",
)
# What else may belong to one: what is special about it, and the layers as packages.
MORE = "domain/entity", "schemas/entity.py", "persistence/entity.py", "persistence/entity"
# What goes with the sample, too, and from which nothing is made; and how its tests begin.
OF_THE_SAMPLE = "worker/scaffold/sample_files", "contract/0.1.0.json", "contract/samples"
TEST_OF_THE_SAMPLE = "# This goes with the sample aggregate.\n"
# Those files that stand in none of our packages are linked here, so that a wheel has them.
LINKS = Path(__file__).parent / "sample_files"
# The one scenario that is red until its author replaces it, and its steps.
RULE = Path(__file__).parent / "rule"
_OF_THE_SAMPLE = re.compile(rf"(?<![\w./])({'|'.join(layout.LAYERS)})(?=([./])entity\b)")


def path_of(path: str, name: Name) -> str:
    """Return where an aggregate has the file that the sample has at `path` in a clone."""
    if package := project.package():
        is_ours = path.partition("/")[0] in layout.LAYERS
        path = f"{package}/{path}" if is_ours else path.replace("tests/features/", "tests/")
    return renamed(path, name)


def text_of(text: str, name: Name) -> str:
    """Return a text of the sample with another name, and with its modules where they belong."""
    if package := project.package():
        called = getattr(project.module(), "NAME", "component")
        text = text.replace('"COMPONENT_NAME", "component"', f'"COMPONENT_NAME", "{called}"')
        text = _OF_THE_SAMPLE.sub(rf"{package}\2\1", text)
    return renamed(text, name)


def paths(name: Name) -> list[str]:
    belonging = [path_of(path, name) for path in FILES + MORE]
    if name.package == SAMPLE:
        tests = sorted((project.root() / "tests").rglob("test_*.py"))
        marked = (path for path in tests if changes.read(path).startswith(TEST_OF_THE_SAMPLE))
        belonging += [*OF_THE_SAMPLE, *(str(path.relative_to(project.root())) for path in marked)]
    return belonging


def sources() -> dict[str, str]:
    """Return the sample's files, with the scenario that is left to the author."""
    texts = {}
    for path in FILES:
        link = LINKS / f"{path.replace('/', '.')}.txt"
        file = link if link.is_file() else OURS / path
        if not file.is_file():
            raise Unusable(
                f"A new aggregate is made from the sample, and there is no {path} here: bring it"
                " back from the history, or work in a whole clone."
            )
        texts[path] = file.read_text()
        if path.startswith("tests/"):
            texts[path] += RULE.with_suffix(f"{Path(path).suffix}.txt").read_text()
    return texts


def drafts(name: Name) -> dict[str, str]:
    return {path_of(path, name): text_of(text, name) for path, text in sources().items()}


def _files_at(path: str) -> list[str]:
    root = project.root()
    return [
        str(file.relative_to(root))
        for file in sorted([root / path, *(root / path).rglob("*")])
        if file.is_file() and "__pycache__" not in file.parts
    ]


def refuse(why: str) -> NoReturn:
    raise Unusable(f"{why} Nothing was changed.")
