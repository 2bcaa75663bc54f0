"""Reads text files that users supply, whether they are encoded as UTF-8, UTF-16 or UTF-32."""

from codecs import BOM_UTF8, getincrementaldecoder
from collections.abc import Iterable, Iterator
from itertools import chain
from json import detect_encoding
from pathlib import Path


def text_of(path: Path, errors: str = "strict") -> str:
    return whole_as_utf8(path.read_bytes()).decode(errors=errors)


def whole_as_utf8(content: bytes) -> bytes:
    return b"".join(as_utf8([content]))


def as_utf8(chunks: Iterable[bytes]) -> Iterator[bytes]:
    """Give what a person's file holds as UTF-8, without the mark at its beginning.

    PowerShell's `>` writes UTF-16. Bytes that are no text stay none: the reader names their line.
    """
    rest, start = iter(chunks), b""
    for chunk in rest:
        start += chunk
        if len(start) >= 4 or b"\n" in start:  # bytes that tell the encoding
            break
    encoding = detect_encoding(start)
    if encoding.startswith("utf-8"):
        yield start.removeprefix(BOM_UTF8)
        yield from rest
    else:
        decode = getincrementaldecoder(encoding)("backslashreplace").decode
        yield from (decode(chunk).encode() for chunk in chain([start], rest))
