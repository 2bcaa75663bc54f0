"""Notices and undoes the changes that a project's code makes to context variables."""

from collections.abc import Callable
from contextvars import Context, ContextVar, copy_context
from decimal import getcontext
from typing import Any, TypeVar

T = TypeVar("T")

_UNSET = object()
_DECIMAL_SETTINGS = ("prec", "rounding", "traps", "Emin", "Emax", "capitals", "clamp")


class Snapshot:
    """The values of all variables, and the settings for decimals, at the start of a batch."""

    def __init__(self) -> None:
        self._decimals = getcontext().copy()  # first, since its first use sets a variable
        self._variables = copy_context()
        self._is_restored = True

    def restore(self) -> None:
        """Undo the changes since then, as far as Python can."""
        _assign(self._variables)
        self._is_restored = not changed_since(self._variables)
        for name in _DECIMAL_SETTINGS:
            setattr(getcontext(), name, getattr(self._decimals, name))

    def run(self, function: Callable[[], T]) -> T:
        """Call a function with the values of the snapshot, and keep its changes."""
        if self._is_restored:  # A copy would invalidate the tokens that a project has kept.
            return function()
        context = self._variables.copy()
        result = context.run(function)
        _assign(context)
        return result


def changed_since(before: Context) -> list[ContextVar[Any]]:
    """Return the variables that have another value than in a context."""
    now = copy_context()
    return [
        variable
        for variable in {*before, *now}
        if before.get(variable, _UNSET) is not now.get(variable, _UNSET)
        and _value(before, variable) is not _value(now, variable)
    ]


def _assign(before: Context) -> None:
    """Give the variables the values of a context. Python cannot unset one without a default."""
    for variable in changed_since(before):
        value = _value(before, variable)
        if value is not _UNSET:
            variable.set(value)


def _value(context: Context, variable: ContextVar[Any]) -> object:
    """Return a variable's value in a context, or else its default."""
    try:
        return context.run(variable.get)
    except LookupError:
        return _UNSET
