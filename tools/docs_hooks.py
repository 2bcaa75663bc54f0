"""MkDocs hooks that adapt the pages, which are written for a git host, to the site."""

import re
from functools import partial
from logging import getLogger
from os.path import normpath, relpath
from pathlib import Path
from typing import Any

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

ROOT = Path(__file__).parents[1]
DOCS = ROOT / "docs"
ROOT_PAGES = ("README.md", "CHANGELOG.md")  # The site has them as if they stood in docs/.
FENCE = re.compile(r"^```(\w+) (\S+)$", re.M)  # ```python domain/account/account.py
RELATIVE_LINK = re.compile(r"\[([^\]]+)\]\(([\w./-]+)(#[^)\s]*)?\)")

log = getLogger("mkdocs.hooks")  # Its warnings fail a strict build.


def on_files(files: Files, *, config: MkDocsConfig) -> None:
    """Add the pages from the repository's root. The README becomes the front page."""
    files.src_uris["index.md"].dest_uri = "manual.html"
    for name in ROOT_PAGES:
        files.append(File(name, str(ROOT), config.site_dir, config.use_directory_urls))


def on_page_markdown(markdown: str, *, page: Page, **_: Any) -> str:
    """Give listings their file names as titles, and adapt the links."""
    name = page.file.src_uri
    if name == "CHANGELOG.md":
        page.meta["search"] = {"boost": 0.2}  # Search results list the manual first.
    return RELATIVE_LINK.sub(partial(_adapt_link, name), FENCE.sub(_titled, markdown))


def _titled(fence: re.Match[str]) -> str:
    language, about = fence.groups()
    return f'```{language} title="{about}"' if "/" in about else f"```{language}"


def _adapt_link(page: str, link: re.Match[str]) -> str:
    """Point a link to its page on the site, or replace it by its path if the site has none."""
    text, target, anchor = link.groups("")
    source = ROOT / page if page in ROOT_PAGES else DOCS / page
    path = Path(normpath(source.parent / target))
    if path.parent == ROOT and path.name in ROOT_PAGES:
        path = DOCS / path.name
    if path.is_relative_to(DOCS):
        return f"[{text}]({relpath(path, (DOCS / page).parent)}{anchor})"
    if not path.exists():
        log.warning("%s links to %s, which is not there.", page, target)
    name = str(path.relative_to(ROOT))
    return f"`{name}`" if text in (name, path.name) else f"{text} (`{name}`)"
