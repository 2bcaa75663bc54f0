"""Finds the attributes that a class sets while an object is built or loaded.

Watching alone would not do: a load calls no constructor, so the answer would depend on whether this
process has built an object before. Reading the code alone misses the helpers that it cannot follow.
"""

from collections import defaultdict
from dataclasses import is_dataclass
from functools import cache, wraps
from typing import Any

import sqlalchemy as sa

from domain.introspection.assignments import find_assigned_names
from persistence.aggregates.hooks import find_building_hooks

_BUILDING_METHODS = ("__new__", "__init__", "__post_init__", "__setattr__")

_watched_names = defaultdict[type, set[str]](set)


def built_names(cls: type) -> frozenset[str]:
    return _names_in_code(cls) | _watched_names[cls]


@cache
def watch_building(cls: Any) -> None:
    """Note the attributes of each new or loaded object, if its class runs code of its own then."""
    hooks = _hooks_of(cls)
    if hooks:
        sa.event.listen(cls, "load", _note_names)
    if hooks or hasattr(cls, "__post_init__") or not is_dataclass(cls):
        _watch_constructor(cls)


def _watch_constructor(cls: Any) -> None:
    construct = cls.__init__

    @wraps(construct)
    def construct_and_note(instance: object, /, *arguments: Any, **options: Any) -> None:
        construct(instance, *arguments, **options)
        _note_names(instance)

    cls.__init__ = construct_and_note


def _note_names(instance: object, _context: object = None) -> None:
    _watched_names[type(instance)].update(getattr(instance, "__dict__", ()))


@cache
def _names_in_code(cls: Any) -> frozenset[str]:
    return find_assigned_names(cls, _BUILDING_METHODS, _hooks_of(cls))


def _hooks_of(cls: type) -> list[Any]:
    mapper: Any = sa.inspect(cls, raiseerr=False)
    return [] if mapper is None else find_building_hooks(mapper)
