"""Lines of input."""

import os
from codecs import BOM_UTF8
from collections.abc import Callable, Iterable, Iterator
from itertools import chain
from select import select

from persistence.config.environment import as_utf8

CHUNK = 65536  # bytes read at a time


def coming(fileno: int, meanwhile: Callable[[], None]) -> Iterator[bytes]:
    """Give what can be read, as it comes; call `meanwhile` as long as nothing does."""
    chunk = b"\n"
    while chunk:
        while not select([fileno], [], [], 0)[0]:
            meanwhile()
        chunk = os.read(fileno, CHUNK)
        yield chunk


def lines_of(chunks: Iterable[bytes], most: int) -> Iterator[tuple[int, bytes]]:
    """Give the number of each line that is not empty, from 1 on, and the line, in UTF-8.

    Of a line of more than `most` bytes only the beginning is kept, a little more than so many.
    """
    number, size = 1, 0
    pieces: list[bytes] = []
    for chunk in chain(as_utf8(chunks), [b"\n"]):
        for place, piece in enumerate(chunk.split(b"\n")):
            if place:
                line = b"".join(pieces).removeprefix(BOM_UTF8)  # of files that were put together
                if line.strip():
                    yield number, line
                number, pieces, size = number + 1, [], 0
            if size <= most:
                pieces.append(piece)
                size += len(piece)
