"""Reads and checks the functions of a project: those of handlers, and of its other lists.

A function may also be a method, a `functools.partial` or an object with `__call__`. In each check,
`subject` has the words that name the function at the start of an error.
"""

import inspect
from functools import partial
from typing import Any

from domain.introspection import DefinitionError
from domain.introspection.annotations import (
    parse_annotation,
    resolve_forward_references,
    signature,
    unresolvable_type_error,
)


def check_function(function: object, subject: str, argument: str) -> None:
    """Raise `DefinitionError` unless a value is a synchronous function of one argument.

    Args:
        function: The value that the project has given.
        subject: Such as `The function of the schedule 'nightly'`.
        argument: What the function is called with, such as `the planned time`.
    """
    if not callable(function):
        raise DefinitionError(
            f"{subject} must be callable, not a value of the type {type(function).__name__}. Pass"
            f" a function that takes {argument}, without calling it."
        )
    check_is_synchronous(function, subject)
    try:
        parameter_of(function)
    except TypeError as error:
        raise DefinitionError(f"{subject} must take one argument, {argument}: {error}.") from None


def check_is_synchronous(function: object, subject: str) -> None:
    """Raise `DefinitionError` if a function is `async`, with or without `yield`."""
    called = called_function(function)
    if inspect.iscoroutinefunction(called) or inspect.isasyncgenfunction(called):
        raise DefinitionError(
            f"{subject} is `async`, but nothing would await it. Use `def`, and do input and output"
            " only in tasks."
        )


def check_is_no_generator(function: object, subject: str) -> None:
    """Raise `DefinitionError` if a function that must return one value has a `yield`."""
    if inspect.isgeneratorfunction(called_function(function)):
        raise DefinitionError(f"{subject} is a generator. Use `return` instead of `yield`.")


def parameter_of(function: Any) -> inspect.Parameter | None:
    """Return the parameter that gets the only argument; None for a built-in without a signature.

    Raises:
        TypeError: The function cannot be called with one argument.
    """
    try:
        declared = signature(function)
    except ValueError:
        return None
    name, *_ = declared.bind("argument").arguments
    return declared.parameters[name]


def resolve_parameter_type(function: object, parameter: inspect.Parameter) -> Any:
    """Return the plain type of one parameter. The others may name types that do not exist.

    Raises:
        DefinitionError: The annotation cannot be resolved.
    """
    called = called_function(function)
    while hasattr(called, "__wrapped__"):
        called = called_function(called.__wrapped__)
    namespace = _namespace_of_method(called) | getattr(called, "__globals__", {})
    module_name = getattr(called, "__module__", "")
    try:
        hint = resolve_forward_references(parameter.annotation, module_name, namespace)
        return parse_annotation(hint).type
    except Exception as error:  # an annotation is an expression, which may raise anything
        function_name = getattr(called, "__qualname__", repr(called))
        place = f"the parameter {parameter.name!r} of {module_name}.{function_name}"
        raise unresolvable_type_error(place, error) from error


def called_function(function: Any) -> Any:
    """Return the function or bound method that runs when a partial or an object is called."""
    while isinstance(function, partial):
        function = function.func
    if inspect.isroutine(function) or inspect.isclass(function) or not callable(function):
        return function
    call = function.__call__
    return call if inspect.ismethod(call) or inspect.isfunction(call) else function


def _namespace_of_method(function: Any) -> dict[str, Any]:
    """Return the attributes of a bound method's class, such as a nested dataclass."""
    if not inspect.ismethod(function):
        return {}
    owner = function.__self__
    owner_class = owner if isinstance(owner, type) else type(owner)
    namespace: dict[str, Any] = {}
    for base in reversed(owner_class.__mro__):
        namespace |= vars(base)
    return namespace
