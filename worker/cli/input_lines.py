"""Reads input as UTF-8: a whole file, or a slow stream as numbered lines of limited length."""

import os
import re
from codecs import BOM_UTF8, iterdecode
from collections.abc import Callable, Iterable, Iterator
from itertools import chain
from json import detect_encoding
from select import select

import click

READ_CHUNK_BYTES = 65536

NumberedLine = tuple[int, bytes]

_JSON_ARRAY_START_PATTERN = re.compile(rb"\s*\[\s*(\{|\]|$)")
_UNFINISHED_JSON_OBJECT_PATTERN = re.compile(rb"\s*\{(.*[,{\[])?\s*")
_JSON_LINES_FORMAT_HINT = "Give one JSON object per line"


def to_utf8(data: bytes) -> bytes:
    """Convert the content of a file to UTF-8, or raise `click.ClickException`."""
    try:
        return data.decode(detect_encoding(data)).encode()
    except UnicodeDecodeError as error:
        bad_byte = f"byte {error.start} is {error.object[error.start]:#04x}"
        raise click.ClickException(
            f"The file is not {error.encoding.upper()}: {bad_byte}. Save it as UTF-8."
        ) from error


def read_chunks(descriptor: int, while_idle: Callable[[], None]) -> Iterator[bytes]:
    """Yield the data of a file descriptor as it arrives, and an empty chunk at its end.

    Args:
        descriptor: The file descriptor to read.
        while_idle: Called repeatedly while no data is available. It should block briefly.
    """
    while True:
        while not _has_input_ready(descriptor):
            while_idle()
        chunk = os.read(descriptor, READ_CHUNK_BYTES)
        yield chunk
        if not chunk:
            return


def _has_input_ready(descriptor: int) -> bool:
    readable, _, _ = select([descriptor], [], [], 0)
    return bool(readable)


def numbered_lines(chunks: Iterable[bytes], max_line_bytes: int) -> Iterator[tuple[int, bytes]]:
    """Yield each line that is not blank, converted to UTF-8, with its line number (from 1).

    A line longer than `max_line_bytes` is truncated to save memory. It stays longer than the
    limit, so that the caller can detect it.
    """
    line_number = 1
    pieces: list[bytes] = []
    kept_bytes = 0
    # The added newline ends a last line that has none.
    for chunk in chain(_chunks_as_utf8(iter(chunks)), [b"\n"]):
        for index, piece in enumerate(chunk.split(b"\n")):
            follows_newline = index > 0
            if follows_newline:
                # Concatenated files can have a byte order mark at the start of any line.
                line = b"".join(pieces).removeprefix(BOM_UTF8)
                if line.strip():
                    yield line_number, line
                line_number += 1
                pieces = []
                kept_bytes = 0
            if kept_bytes <= max_line_bytes:
                pieces.append(piece)
                kept_bytes += len(piece)


def _chunks_as_utf8(chunks: Iterator[bytes]) -> Iterator[bytes]:
    """Convert a stream to UTF-8. Invalid bytes spoil only their line, which the caller reports."""
    start = b""
    for chunk in chunks:
        start += chunk
        if len(start) >= 4 or b"\n" in start:  # enough for `detect_encoding`
            break
    encoding = detect_encoding(start)
    if encoding.startswith("utf-8"):
        return chain([start.removeprefix(BOM_UTF8)], chunks)
    # JSON has no escape `\x`, so a line with a replaced byte is refused.
    return map(str.encode, iterdecode(chain([start], chunks), encoding, "backslashreplace"))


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
