"""Recognizes input that is JSON, but not the one object per line that `send -` reads."""

import re
from collections.abc import Iterator

import click

NumberedLine = tuple[int, bytes]

_JSON_ARRAY_START_PATTERN = re.compile(rb"\s*\[\s*(\{|\]|$)")
_UNFINISHED_JSON_OBJECT_PATTERN = re.compile(rb"\s*\{(.*[,{\[])?\s*")
_JSON_LINES_FORMAT_HINT = "Give one JSON object per line"


def require_json_lines(lines: Iterator[NumberedLine]) -> Iterator[NumberedLine]:
    """Yield the input lines unchanged, unless they begin a JSON array or multi-line object.

    Otherwise each line of such input would get an error of its own, and a line that happens to be
    a whole object, such as the last element of an array, would be sent.

    Args:
        lines: The lines that are not empty, each with its number.

    Yields:
        The same lines.

    Raises:
        click.ClickException: The input begins with an array, or with an object that spans several
            lines. No line has been yielded.
    """
    first = next(lines, None)
    if first is None:
        return
    _, first_text = first
    if _JSON_ARRAY_START_PATTERN.match(first_text):
        raise click.ClickException(
            f"The input is a JSON array. {_JSON_LINES_FORMAT_HINT}: pipe it through `jq -c '.[]'`."
        )
    # Read ahead only after an unfinished line: a whole command must not wait for the next one.
    second = next(lines, None) if _UNFINISHED_JSON_OBJECT_PATTERN.fullmatch(first_text) else None
    if second is None:
        yield first
    else:
        _, second_text = second
        if not second_text.startswith(b"{"):
            raise click.ClickException(
                f"The input has a JSON object that spans several lines. {_JSON_LINES_FORMAT_HINT}:"
                " pipe it through `jq -c .`."
            )
        yield from (first, second)
    yield from lines
