"""The documentation site builds without warnings, and loads nothing from other hosts."""

import re
import subprocess
from html.parser import HTMLParser
from importlib import import_module
from pathlib import Path
from shutil import copy

import pytest

from tests.support.project import PYTHON, ROOT, environment

API_PAGES = {
    "domain": "domain",
    "schemas": "schemas",
    "persistence": "persistence",
    "worker": "worker",
    "testing": "worker.testing",
    "operations": "worker.api",
}
RESOURCE_ATTRIBUTES = {
    "link": "href",
    "script": "src",
    "img": "src",
    "iframe": "src",
    "source": "src",
}


def build(project: Path, site: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [PYTHON, "-m", "mkdocs", "build", "--strict", "--site-dir", str(site)],
        cwd=project,
        env=environment(NO_MKDOCS_2_WARNING="1"),
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


class ResourceCollector(HTMLParser):
    """Collects the addresses of the resources that a browser loads to show a page."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.addresses: list[str] = []
        self.feed(page)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        address = dict(attrs).get(RESOURCE_ATTRIBUTES.get(tag, ""))
        if address is not None:
            self.addresses.append(address)


@pytest.fixture(scope="session")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("site")
    result = build(ROOT, folder)
    assert result.returncode == 0, result.stderr
    assert all(line.startswith("INFO ") for line in result.stderr.splitlines()), result.stderr
    assert result.stdout == ""
    return folder


@pytest.fixture
def small_project(tmp_path: Path) -> Path:
    """A project with our hooks and our rules of validation, and with few and short pages."""
    for folder in ("docs", "tools"):
        (tmp_path / folder).mkdir()
    copy(ROOT / "tools" / "docs_hooks.py", tmp_path / "tools")  # It finds the pages beside itself.
    for page in ("README.md", "CHANGELOG.md", "docs/index.md"):
        (tmp_path / page).write_text("# A page\n")
    (tmp_path / "mkdocs.yml").write_text(
        f"INHERIT: {ROOT / 'mkdocs.yml'}\nplugins: []\nnav: [README.md, CHANGELOG.md, index.md]\n"
    )
    return tmp_path


def test_no_page_asks_another_host(site: Path) -> None:
    pages = {page: page.read_text() for page in site.rglob("*.html")}
    addresses = [
        address for page in pages.values() for address in ResourceCollector(page).addresses
    ]
    styles = "".join(style.read_text() for style in site.rglob("*.css")) + "".join(pages.values())
    addresses += re.findall(r"""(?:url\(|@import )\s*["']?([^"')]+)""", styles)
    assert any(address.endswith(".css") for address in addresses)
    assert not [address for address in addresses if re.match(r"(?:\w+:)?//", address)]


def test_no_page_has_a_diagram_for_which_the_theme_fetches_a_program(site: Path) -> None:
    assert not [page for page in site.rglob("*.html") if 'class="mermaid"' in page.read_text()]


def test_every_listing_is_shown_as_a_listing(site: Path) -> None:
    assert not [page.name for page in site.rglob("*.html") if "```" in page.read_text()]


def test_a_listing_of_a_file_has_its_name_as_title(site: Path) -> None:
    page = (site / "how-to" / "own-settings.html").read_text()
    assert '<span class="filename">shop/component.py</span>' in page


@pytest.mark.parametrize(("page", "module"), API_PAGES.items())
def test_the_reference_describes_every_public_name(site: Path, page: str, module: str) -> None:
    html = (site / "reference" / "api" / f"{page}.html").read_text()
    names = import_module(module).__all__
    assert [name for name in names if f'id="{module}.{name}"' not in html] == []


def test_the_readme_is_the_front_page_and_its_links_lead_to_pages(site: Path) -> None:
    front_page = (site / "index.html").read_text()
    assert '<span class="filename">shop/component.py</span>' in front_page
    assert '<a href="manual.html">manual</a>' in front_page
    assert '<a href="CHANGELOG.html">Changelog</a>' in front_page
    assert 'src="reference/console.png"' in front_page
    stability = (site / "reference" / "stability.html").read_text()
    assert '<a href="../CHANGELOG.html">changelog</a>' in stability


@pytest.mark.slow
def test_the_build_fails_for_whatever_leads_nowhere(small_project: Path) -> None:
    with (small_project / "docs" / "index.md").open("a") as index:
        index.write("\n[a file](../nowhere.py) [a place](../README.md#nowhere)\n")
    (small_project / "docs" / "lonely.md").write_text("# A page that the navigation forgot\n")
    result = build(small_project, small_project / "site")
    assert result.returncode == 1
    nowhere = ["nowhere.py", "#nowhere", "lonely.md"]
    assert [name for name in nowhere if name in result.stderr] == nowhere
    assert "3 warnings" in result.stdout
