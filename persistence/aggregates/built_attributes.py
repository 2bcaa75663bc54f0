"""Finds the attributes that a class sets while an object is built or loaded.

Watching alone would not do: a load calls no constructor, so the answer would depend on whether this
process has built an object before. Reading the code alone misses the helpers that it cannot follow.
"""

from collections import defaultdict
from functools import cache, wraps
from inspect import isfunction
from typing import Any

import sqlalchemy as sa

from domain.introspection.assignments import Assignments, find_assignments
from persistence.aggregates.hooks import find_building_hooks

_BUILDING_METHODS = ("__new__", "__init__", "__post_init__", "__setattr__")

_watched_names = defaultdict[type, set[str]](set)


def sets_attribute(cls: Any, name: str) -> bool:
    return name in _watched_names[cls] or _assignments(cls).includes(name)


def sets_attribute_of_parts(cls: Any, name: str) -> bool:
    return name in _assignments(cls).names_on_others


@cache
def watch_building(cls: Any) -> None:
    """Note the attributes of each new or loaded object, if its class runs code of its own then."""
    hooks = _hooks_of(cls)
    if hooks:
        sa.event.listen(cls, "load", _note_names)
    if hooks or hasattr(cls, "__post_init__") or _has_written_constructor(cls):
        _watch_constructor(cls)


def _has_written_constructor(cls: Any) -> bool:
    """Tell whether a constructor is from a file, unlike the one that `dataclass` generates."""
    constructor = getattr(cls.__init__, "_sa_original_init", cls.__init__)
    return isfunction(constructor) and constructor.__code__.co_filename != "<string>"


def _watch_constructor(cls: Any) -> None:
    construct = cls.__init__

    @wraps(construct)
    def construct_and_note(self: object, *arguments: Any, **options: Any) -> None:
        construct(self, *arguments, **options)
        _note_names(self)

    cls.__init__ = construct_and_note


def _note_names(instance: object, _context: object = None) -> None:
    _watched_names[type(instance)].update(getattr(instance, "__dict__", ()))


@cache
def _assignments(cls: Any) -> Assignments:
    return find_assignments(cls, _BUILDING_METHODS, _hooks_of(cls))


def _hooks_of(cls: type) -> list[Any]:
    mapper: Any = sa.inspect(cls, raiseerr=False)
    return [] if mapper is None else find_building_hooks(mapper)
