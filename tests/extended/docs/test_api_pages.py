"""The API pages show only the members that they list, so no helper becomes public by itself."""

import re
from inspect import getdoc, ismodule
from pathlib import Path
from pkgutil import resolve_name
from typing import Any

import pytest
import yaml

from tests.extended.docs.test_docs_site import build
from tests.support.project import ROOT

PAGES = sorted((ROOT / "docs" / "reference" / "api").glob("*.md"))
ENTRY = re.compile(r"^::: (\S+)\n((?: +.*\n)*)", re.M)

SAMPLE_MODULE = '''
class Base:
    """A class whose entry lists nothing."""
    def inherited(self): "Listed for the subclass."
    def base_helper(self): "Not listed."

class Order(Base):
    """A class whose entry lists members."""
    def place(self): "Listed."
    def helper(self): "Not listed."

class Line(Base):
    """A class that is shown as a member of its module."""
    def helper(self): "Not listed."
'''
SAMPLE_PAGE = """
::: sample.Base

::: sample.Order
    options:
      members: [place, inherited]

::: sample
    options:
      members: [Line]
"""


@pytest.fixture
def options_by_name() -> dict[str, dict[str, Any]]:
    entries = [entry for page in PAGES for entry in ENTRY.findall(page.read_text())]
    assert entries
    return {name: yaml.safe_load(block)["options"] if block else {} for name, block in entries}


def test_a_member_is_shown_only_if_its_page_lists_it(tmp_path: Path) -> None:
    plugins = yaml.safe_load((ROOT / "mkdocs.yml").read_text())["plugins"]
    (plugin,) = [plugin for plugin in plugins if "mkdocstrings" in plugin]
    del plugin["mkdocstrings"]["handlers"]["python"]["options"]["preload_modules"]
    config = {"site_name": "Sample", "theme": "material", "plugins": [plugin]}
    (tmp_path / "mkdocs.yml").write_text(yaml.safe_dump(config))
    (tmp_path / "sample.py").write_text(SAMPLE_MODULE)
    (tmp_path / "docs").mkdir()
    (tmp_path / "docs" / "index.md").write_text(SAMPLE_PAGE)

    result = build(tmp_path, tmp_path / "site")

    assert result.returncode == 0, result.stderr
    shown = re.findall(r'id="sample\.([\w.]+)"', (tmp_path / "site" / "index.html").read_text())
    assert shown == ["Base", "Order", "Order.place", "Order.inherited", "Line"]


def test_an_entry_selects_members_only_by_name(options_by_name) -> None:
    for name, options in options_by_name.items():
        assert set(options) <= {"members"}, name
        assert isinstance(options.get("members", []), list), name


def test_each_listed_member_exists_and_is_described(options_by_name) -> None:
    # mkdocstrings skips any other without a warning.
    for name, options in options_by_name.items():
        for member in options.get("members", []):
            assert getdoc(resolve_name(f"{name}.{member}")), f"{name}.{member}"


def test_a_module_on_a_page_shows_all_that_it_exports(options_by_name) -> None:
    for name, options in options_by_name.items():
        module = resolve_name(name)
        if ismodule(module):
            unlisted = set(module.__all__) - set(options["members"])
            assert {f"{name}.{member}" for member in unlisted} <= set(options_by_name)


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_a_page_tells_how_to_read_it_in_a_clone(page: Path) -> None:
    (name,) = re.findall(r"`python -m pydoc (\S+)`", page.read_text())
    assert getdoc(resolve_name(name))
