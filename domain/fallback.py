"""An attribute of a base class that gives way to a project's own attribute of that name."""

from collections.abc import Callable
from typing import Any

from domain.introspection.annotations import get_annotations


class FallbackAttribute:
    """Computes a value like a property, unless the instance, a subclass or a mixin has its own."""

    def __init__(self, compute: Callable[[Any], object]) -> None:
        self._compute = compute

    def __set_name__(self, owner: type[Any], name: str) -> None:
        self._owner = owner
        self._name = name

    def __get__(self, instance: object, cls: type[Any]) -> object:
        later_bases = cls.__mro__[cls.__mro__.index(self._owner) + 1 :]
        if any(self._name in vars(base) for base in later_bases):
            return getattr(super(self._owner, cls if instance is None else instance), self._name)
        if instance is not None:
            return self._compute(instance)
        if any(self._name in get_annotations(base) for base in cls.__mro__):
            # A dataclass would otherwise take it for the default of a field.
            raise AttributeError(f"Only an instance of {cls.__qualname__} has `{self._name}`.")
        return self
