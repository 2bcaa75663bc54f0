"""MkDocs hooks that adapt the pages, which are written for a git host, to the site."""

import re
from functools import partial
from logging import getLogger
from os.path import normpath
from pathlib import Path
from typing import Any

from mkdocs.structure.pages import Page

ROOT = Path(__file__).parents[1]
DOCS = ROOT / "docs"
FENCE = re.compile(r"^```(\w+) (\S+)$", re.M)  # ```python domain/account/account.py
LINK = re.compile(r"(?<!!)\[([^\]]+)\]\((\.\./[^)#\s]*)[^)]*\)")

log = getLogger("mkdocs.hooks")  # Its warnings fail a strict build.


def on_page_markdown(markdown: str, *, page: Page, **_: Any) -> str:
    """Give listings their file names as titles, and take away links that lead nowhere."""
    name = page.file.src_uri
    if name.startswith(("decisions/", "how-to/older-installations")):
        page.meta["search"] = {"boost": 0.2}  # Search results list the manual first.
    text = LINK.sub(partial(_inside, name), FENCE.sub(_titled, markdown))
    return text + _decisions() if name == "decisions/README.md" else text


def _decisions() -> str:
    """Return a Markdown list of the decision records."""
    pages = sorted(DOCS.glob("decisions/0*.md"))
    titles = [page.read_text().partition("\n")[0].lstrip("# ") for page in pages]
    return "\n" + "\n".join(
        f"- [{title}]({page.name})" for title, page in zip(titles, pages, strict=True)
    )


def _titled(fence: re.Match[str]) -> str:
    language, about = fence.groups()
    return f'```{language} title="{about}"' if "/" in about else f"```{language}"


def _inside(page: str, link: re.Match[str]) -> str:
    """Replace a link to a file outside docs/ by its path, since the site has no page for it."""
    text, target = link.groups()
    path = Path(normpath((DOCS / page).parent / target))
    if path.is_relative_to(DOCS):
        return link[0]
    if not path.exists():
        log.warning("%s links to %s, which is not there.", page, target)
    name = str(path.relative_to(ROOT))
    return f"`{name}`" if text in name else f"{text} (`{name}`)"
