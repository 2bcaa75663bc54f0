"""Restores attributes of the kit's objects after each step of a search."""

from collections.abc import Iterator
from contextlib import contextmanager
from copy import copy


@contextmanager
def restoring(owner: object, *names: str) -> Iterator[None]:
    """Let a block change shallow copies of some attributes, and put the originals back after it."""
    originals = {name: getattr(owner, name) for name in names}
    vars(owner).update({name: copy(value) for name, value in originals.items()})
    try:
        yield
    finally:
        vars(owner).update(originals)
