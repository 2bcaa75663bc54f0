"""Jinja filters that format descriptions and example code for the HTML message catalogue."""

import re

from markupsafe import Markup, escape

from worker.runtime.showing import json_text
from worker.tooling.contract.differences import JsonObject

_HIGHLIGHTED_KEYWORDS_PATTERN = (
    "import|from|for|in|as|const|await|new|of|if|true|false|null|True|False|None|curl"
)
# The name of each group is the end of a CSS class.
_SYNTAX_HIGHLIGHT_PATTERN = re.compile(
    rf"""(?P<comment>^\s*(\#|//).*$)
    | (?P<name>"[^"\n]*"(?=:\s)) | (?P<text>"[^"\n]*"|'[^']*')
    | (?P<word>\b({_HIGHLIGHTED_KEYWORDS_PATTERN})\b) | (?P<number>\b\d+(\.\d+)?\b)""",
    re.VERBOSE | re.MULTILINE,
)
_PYTHON_LITERAL_BY_JSON_LITERAL = {"true": "True", "false": "False", "null": "None"}


def backticks_to_html(text: str) -> Markup:
    """Escape a description for HTML, and turn the spans in backticks into `<code>` elements."""
    pieces = re.split("`([^`]+)`", text)  # the pieces at odd positions were in backticks
    code = Markup("<code>{}</code>")
    return Markup().join(
        code.format(piece) if position % 2 else piece for position, piece in enumerate(pieces)
    )


def highlight_syntax(code: str) -> Markup:
    """Escape JSON, Python, JavaScript or shell code for HTML, and mark its tokens for colouring."""
    html = Markup()
    position = 0
    for match in _SYNTAX_HIGHLIGHT_PATTERN.finditer(code):
        html += escape(code[position : match.start()])
        html += Markup('<span class="{}">{}</span>').format(f"c-{match.lastgroup}", match.group())
        position = match.end()
    return html + escape(code[position:])


def python_literal(body: JsonObject) -> str:
    """Format a JSON object as the source code of a Python dictionary."""
    text = json_text(body, indent=4)
    # In indented JSON, a constant ends its line. The same word inside a string never does.
    return re.sub(
        "(true|false|null)(?=,?$)",
        lambda match: _PYTHON_LITERAL_BY_JSON_LITERAL[match[0]],
        text,
        flags=re.M,
    )
