"""Notices and undoes the changes that a project's code makes to context variables."""

import sys
from collections.abc import Callable
from contextvars import Context, ContextVar, copy_context
from decimal import getcontext
from typing import Any, TypeVar

T = TypeVar("T")

_UNSET = object()
_DECIMAL_SETTINGS = ("prec", "rounding", "traps", "Emin", "Emax", "capitals", "clamp")
# These import parts of themselves at their first use, and set no variable then.
_HARMLESS_PACKAGES = sys.stdlib_module_names | {"psycopg", "sqlalchemy"}


class Snapshot:
    """The values of all variables, and the settings for decimals, at the start of a batch."""

    def __init__(self) -> None:
        self._decimals = getcontext().copy()  # first, since its first use sets a variable
        self._variables = copy_context()
        self._module_count = len(sys.modules)
        self._copy: Context | None = None  # without the variables that Python cannot unset

    def restore(self) -> None:
        """Undo the changes since then, as far as Python can.

        After an import, all changes stay. The module may have made some, and does not run again.
        """
        if self._has_imported():
            self._adopt_copy()
            return
        _assign(self._variables)
        self._copy = self._variables.copy() if changed_since(self._variables) else None
        for name in _DECIMAL_SETTINGS:
            setattr(getcontext(), name, getattr(self._decimals, name))

    def run(self, function: Callable[[], T]) -> T:
        """Call a function with the values of the snapshot, and keep its changes."""
        if self._copy is None:  # A copy would invalidate the tokens that a project has kept.
            return function()
        result = self._copy.run(function)
        self._adopt_copy()
        return result

    def _has_imported(self) -> bool:
        new_modules = list(sys.modules)[self._module_count :]
        return any(name.partition(".")[0] not in _HARMLESS_PACKAGES for name in new_modules)

    def _adopt_copy(self) -> None:
        if self._copy is not None:
            _assign(self._copy)
        self._copy = None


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
