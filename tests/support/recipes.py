"""Reads the programs in examples/recipes."""

from tests.support.pages import ROOT

FOLDER = ROOT / "examples" / "recipes"


def files(name: str) -> dict[str, str]:
    """Return the files of a recipe, by their paths in a project."""
    folder = FOLDER / name
    paths = sorted([*folder.rglob("*.py"), *folder.rglob("*.feature")])
    assert paths, f"There is no recipe {name!r}."
    return {str(path.relative_to(folder)): path.read_text() for path in paths}
