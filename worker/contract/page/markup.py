"""Template filters that format descriptions and source code."""

import re

from markupsafe import Markup, escape

from worker.contract.differences import Json
from worker.runtime.showing import json_text


def prose(text: str) -> Markup:
    """Return what an author wrote, with his backticks as code."""
    words = re.split("`([^`]+)`", text)
    code = Markup("<code>{}</code>")
    return Markup().join(code.format(word) if n % 2 else word for n, word in enumerate(words))


def coloured(code: str) -> Markup:
    words = "import|from|for|in|as|const|await|new|of|if|true|false|null|True|False|None|curl"
    parts = re.compile(
        rf"""(?P<comment>^\s*(\#|//).*$)
        | (?P<name>"[^"\n]*"(?=:\s)) | (?P<text>"[^"\n]*"|'[^']*')
        | (?P<word>\b({words})\b) | (?P<number>\b\d+(\.\d+)?\b)""",
        re.VERBOSE | re.MULTILINE,
    )
    done, at = Markup(), 0
    for match in parts.finditer(code):
        part = Markup('<span class="{}">{}</span>').format(f"c-{match.lastgroup}", match.group())
        done += escape(code[at : match.start()]) + part
        at = match.end()
    return done + escape(code[at:])


def python(body: Json) -> str:
    """Return it as Python writes it: a constant stands at the end of its line, no text."""
    words = {"true": "True", "false": "False", "null": "None"}
    text = json_text(body, indent=4)
    return re.sub("(true|false|null)(?=,?$)", lambda word: words[word[0]], text, flags=re.M)
