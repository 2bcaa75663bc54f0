"""Shows a postponed `on_commit` hook its variables and models as they were at its commit.

Django calls a hook at once. So `lambda: announce(order.status)` may rely on that, although the
code goes on to change the order, or to take the next one in a loop.
"""

import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from importlib import import_module
from types import CellType, FunctionType, MethodType
from typing import Any, NamedTuple

_MISSING = object()
_MAX_DEPTH = 3  # of functions that refer to functions


class _Value(NamedTuple):
    """A variable of a closure, or an attribute of a model's instance."""

    owner: CellType | dict[str, Any]
    name: str
    value: object

    def read(self) -> _Value:
        if isinstance(self.owner, dict):
            return self._replace(value=self.owner.get(self.name, _MISSING))
        try:
            return self._replace(value=self.owner.cell_contents)
        except ValueError:  # The variable is not assigned.
            return self._replace(value=_MISSING)

    def write(self) -> None:
        if self.value is _MISSING:
            return
        if isinstance(self.owner, dict):
            self.owner[self.name] = self.value
        else:
            self.owner.cell_contents = self.value


class PostponedHook:
    """A hook that has become due. Changes by other hooks stay visible to it."""

    def __init__(self, function: Callable[[], object]) -> None:
        self._function = function
        self._values = list(_find_values(function, _MAX_DEPTH))
        self._later_values: list[_Value] = []

    def note_end_of_code(self) -> None:
        """Keep only the values that the code has replaced since."""
        self._values = [each for each in self._values if each.read().value is not each.value]

    def __call__(self) -> None:
        if not self._values:
            self._function()
            return
        self._later_values = [each.read() for each in self._values]
        pre_save = import_module("django.db.models.signals").pre_save
        pre_save.connect(self._restore_instance)
        try:
            for value in self._values:
                value.write()
            self._function()
        finally:
            pre_save.disconnect(self._restore_instance)
            for value in self._later_values:
                value.write()

    def _restore_instance(self, instance: object, **_: object) -> None:
        """Keep a hook that saves an instance from overwriting what the code has saved later."""
        for earlier, later in zip(self._values, self._later_values, strict=True):
            if earlier.owner is vars(instance) and earlier.read().value is earlier.value:
                later.write()


def _find_values(thing: object, depth: int) -> Iterator[_Value]:
    models = sys.modules.get("django.db.models")
    if models and issubclass(type(thing), models.Model):  # `isinstance` would load a lazy object.
        yield from (_Value(vars(thing), name, value) for name, value in vars(thing).items())
    if not depth:
        return
    parts: list[object] = []
    if type(thing) is partial:
        parts = [thing.func, *thing.args, *thing.keywords.values()]
    elif type(thing) is MethodType:
        parts = [thing.__self__]
    elif type(thing) is FunctionType:
        parts = [*(thing.__defaults__ or ())]
        for cell in thing.__closure__ or ():
            with suppress(ValueError):  # The variable is not assigned.
                parts.append(cell.cell_contents)
                yield _Value(cell, "", parts[-1])
    for part in parts:
        yield from _find_values(part, depth - 1)
