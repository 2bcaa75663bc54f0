"""The manual fits the program: links that the program prints resolve, and tables are described."""

import re
from dataclasses import replace
from pathlib import Path

from markdown.extensions.toc import slugify

from persistence.tables import WORKER_TABLES
from tests.support.pages import DOCS, ROOT, blocks
from tests.support.project import PACKAGES
from tools import reference
from worker.cli import cli
from worker.settings import read_settings

LINK_TO_PAGE = re.compile(r"((?:docs|maintainers)/[\w/-]+\.md)(?:#([\w-]+))?")
FOLDERS_WITH_LINKS = (*PACKAGES, "benchmarks", "contract", "deploy", "tools")
SUFFIXES_OF_TEXT_FILES = {".py", ".md", ".html", ".toml", ".yml", ".yaml", ".json", ".sql", ".sh"}
PAGES_WITH_PROGRAMS = [
    ROOT / "README.md",
    ROOT / "CHANGELOG.md",
    *(page for part in ("tutorial", "how-to", "reference") for page in DOCS.glob(f"{part}/*.md")),
]


def files_with_links() -> list[Path]:
    nested = (path for folder in FOLDERS_WITH_LINKS for path in (ROOT / folder).rglob("*"))
    paths = [*ROOT.iterdir(), *nested, *(ROOT / "examples").rglob("*")]
    suffixes = {*SUFFIXES_OF_TEXT_FILES, ".service"}
    return [path for path in paths if path.suffix in suffixes and "node_modules" not in path.parts]


def resolves(page: str | Path, anchor: str) -> bool:
    if not (ROOT / page).is_file():
        return False
    headings = re.findall(r"^#+ (.+)$", (ROOT / page).read_text(), re.MULTILINE)
    return not anchor or anchor in {slugify(heading, "-") for heading in headings}


def test_every_link_to_the_manual_resolves():
    links = {
        (str(path.relative_to(ROOT)), page, anchor)
        for path in files_with_links()
        for page, anchor in LINK_TO_PAGE.findall(path.read_text())
    }
    assert any(source == "deploy/prometheus/rules.yml" for source, _, _ in links)
    assert sorted(link for link in links if not resolves(*link[1:])) == []


def test_every_link_of_a_page_outside_the_site_resolves():
    patterns = ("*.md", "*/README.md", "*/*/README.md", "maintainers/**/*.md")
    links = [
        (page.parent / (target or page.name), anchor)
        for pattern in patterns
        for page in ROOT.glob(pattern)
        for target, anchor in re.findall(r"\]\(([\w./-]*)#?([\w-]*)\)", page.read_text())
    ]
    assert (ROOT / "examples/shop/README.md", "") in links
    assert [path for path, _ in links if not path.exists()] == []
    assert [(path, anchor) for path, anchor in links if anchor and not resolves(path, anchor)] == []


def test_the_index_lists_every_page():
    listed = set(re.findall(r"\]\(([\w/-]+\.md)\)", (DOCS / "index.md").read_text()))
    pages = DOCS.glob("*/*.md")  # The pages of the Python API have an overview of their own.
    assert listed == {str(page.relative_to(DOCS)) for page in pages}


def test_the_sidebar_has_the_order_of_the_index():
    in_index = re.findall(r"\]\(([\w/-]+\.md)\)", (DOCS / "index.md").read_text())
    in_sidebar = re.findall(r": (\w[\w-]*/[\w-]+\.md)$", (ROOT / "mkdocs.yml").read_text(), re.M)
    assert list(dict.fromkeys(in_index)) == in_sidebar


def test_the_page_of_tables_has_every_table_and_column():
    _, *sections = (ROOT / "maintainers" / "tables.md").read_text().split("\n## ")
    described = {}
    for section in sections:
        first_cells = re.findall(r"^\| (`.+?) \|", section, re.MULTILINE)
        described[section.split("`")[1]] = set(re.findall(r"`(\w+)`", " ".join(first_cells)))
    common = {"id", "component"}
    assert described == {table.name: set(table.c.keys()) - common for table in WORKER_TABLES}


def test_every_block_of_the_readme_and_the_manual_has_a_marker():
    unmarked = [
        f"{page.relative_to(ROOT)}:{block.line}"
        for page in PAGES_WITH_PROGRAMS
        for block in blocks(page)
        # test_wire_format_page.py finds the messages of its page by their types.
        if block.marker is None and (page.stem, block.language) != ("wire-format", "json")
    ]
    assert unmarked == []


def test_a_changed_default_or_help_text_makes_its_page_outdated(monkeypatch):
    def outdated():
        texts = {name: (ROOT / name).read_text() for name in reference.PAGES}
        return [name for name, text in texts.items() if reference.render(name) != text]

    assert outdated() == []
    monkeypatch.setattr(cli.commands["migrate"], "help", "Another text.")
    monkeypatch.setattr(reference, "read_settings", lambda: replace(read_settings(), batch_size=7))
    assert outdated() == ["docs/reference/command-line.md", "docs/reference/settings.md"]
