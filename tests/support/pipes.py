"""Fill a pipe, so that the next write to it blocks."""

import os

import pytest


def fill(writer: int) -> None:
    """Write to a pipe until it is full."""
    os.set_blocking(writer, False)
    try:
        while True:
            os.write(writer, b"x" * 4096)
    except BlockingIOError:
        pass
    with pytest.raises(BlockingIOError):
        os.write(writer, b"x")
