"""Reads and checks the functions of a project: those of handlers, and of its other lists.

A function may also be a method, a `functools.partial` or an object with `__call__`. In each check,
`subject` has the words that name the function at the start of an error.
"""

import inspect
from collections.abc import Iterator
from functools import partial
from typing import Any, get_args

from domain.introspection import DefinitionError
from domain.introspection.annotations import (
    get_annotations,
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


def has_async_layer(function: object) -> bool:
    """Tell whether a function is `async`, with or without `yield`, or wraps one that is."""
    called = called_function(function)
    if inspect.iscoroutinefunction(called) or inspect.isasyncgenfunction(called):
        return True
    return hasattr(called, "__wrapped__") and has_async_layer(called.__wrapped__)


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
    called = _undecorated(function)
    try:
        return parse_annotation(_resolve_annotation(parameter.annotation, called)).type
    except Exception as error:  # an annotation is an expression, which may raise anything
        module_name = getattr(called, "__module__", "")
        function_name = getattr(called, "__qualname__", repr(called))
        place = f"the parameter {parameter.name!r} of {module_name}.{function_name}"
        raise unresolvable_type_error(place, error) from error


def returned_classes(function: object) -> list[type[Any]]:
    """Return the classes that a return annotation names, also inside unions and lists.

    That annotation is optional, so one that cannot be resolved names none.
    """
    called = _undecorated(function)
    try:
        hint = _resolve_annotation(get_annotations(called).get("return"), called)
        return list(_classes_in(hint))
    except Exception:  # an annotation is an expression, which may raise anything
        return []


def _classes_in(hint: Any) -> Iterator[type[Any]]:
    plain = parse_annotation(hint).type
    if isinstance(plain, type):
        yield plain
    for argument in get_args(plain):
        yield from _classes_in(argument)


def _undecorated(function: object) -> Any:
    called = called_function(function)
    while hasattr(called, "__wrapped__"):
        called = called_function(called.__wrapped__)
    return called


def _resolve_annotation(annotation: Any, function: Any) -> Any:
    namespace = _namespace_of_method(function) | getattr(function, "__globals__", {})
    return resolve_forward_references(annotation, getattr(function, "__module__", ""), namespace)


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
