"""Notices and undoes the changes that a project's code makes to context variables."""

from contextvars import Context, ContextVar, copy_context
from decimal import getcontext
from typing import Any

_UNSET = object()


def snapshot() -> Context:
    """Return the present values of all variables."""
    getcontext()  # Otherwise the first use of a decimal would set a variable.
    return copy_context()


def changed_since(before: Context) -> list[ContextVar[Any]]:
    """Return the variables that have another value than in a snapshot."""
    now = copy_context()
    return [
        variable
        for variable in {*before, *now}
        if before.get(variable, _UNSET) is not now.get(variable, _UNSET)
        and _value(before, variable) is not _value(now, variable)
    ]


def restore(before: Context) -> None:
    """Give the variables their values of a snapshot. Python cannot unset one without a default."""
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
