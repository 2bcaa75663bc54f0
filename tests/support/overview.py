"""Reads the tiles back from the HTML of the console's overview."""

import re
from html import unescape

from worker.console.overview_tiles import Tile

_TILE = re.compile(
    r'class="tile (\w*)"[^>]*>\s*<h2>(.*?)</h2>'
    r'\s*<p class="big">(.*?)</p>\s*<p class="sub">(.*?)</p>'
)
_SERVICE = re.compile(
    r'<li class="(\w*)">\s*(?:<a [^>]*>)?(\w+)(?:</a>)?\s*<b>(.*?)</b>'
    r'\s*(?:<span class="sub">\((.*?)\)</span>)?\s*</li>'
)


def read_tiles(html: str) -> dict[str, Tile]:
    """Return the tiles, and the parts of the line about servers and processes, by their titles."""
    return {
        title: Tile(title, value, unescape(detail), colour=colour)
        for colour, title, value, detail in _TILE.findall(html) + _SERVICE.findall(html)
    }
