"""Reads text files that users supply, whether they are encoded as UTF-8, UTF-16 or UTF-32."""

from codecs import BOM_UTF8, getincrementaldecoder
from collections.abc import Iterable, Iterator
from itertools import chain
from json import detect_encoding
from pathlib import Path


def read_text_file(path: Path, errors: str = "strict") -> str:
    """Read a text file, detecting its encoding. `errors` is passed to `bytes.decode`."""
    return to_utf8(path.read_bytes()).decode(errors=errors)


def to_utf8(content: bytes) -> bytes:
    """Convert the content of a file to UTF-8 without a byte order mark."""
    return b"".join(stream_to_utf8([content]))


def stream_to_utf8(chunks: Iterable[bytes]) -> Iterator[bytes]:
    """Convert a stream of bytes to UTF-8 without a byte order mark.

    PowerShell's `>` writes UTF-16, for example. Invalid bytes do not raise here, so that the caller
    can report their line.
    """
    rest = iter(chunks)
    start = b""
    for chunk in rest:
        start += chunk
        if len(start) >= 4 or b"\n" in start:  # enough to detect the encoding
            break
    encoding = detect_encoding(start)
    if encoding.startswith("utf-8"):
        yield start.removeprefix(BOM_UTF8)
        yield from rest
    else:
        decode = getincrementaldecoder(encoding)("backslashreplace").decode
        yield from (decode(chunk).encode() for chunk in chain([start], rest))
