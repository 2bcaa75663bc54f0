"""Startup checks of the two functions of a subscription, and the class of event that they take."""

import inspect
from dataclasses import is_dataclass
from functools import partial
from typing import Any

from domain.introspection.annotations import resolve_forward_references, signature
from domain.introspection.attributes import parse_annotation, unresolvable_type_error
from domain.introspection.definition_error import DefinitionError


def event_class_of(function: object, subject: str) -> type[Any]:
    """Return the dataclass that a subscription's function takes.

    Args:
        function: A function, method, `functools.partial` or other callable.
        subject: The words that name the subscription at the start of an error.

    Raises:
        DefinitionError: The function cannot be called with an event, or does not name its class.
    """
    _check_returns_at_once(function, subject, "function")
    parameter = _event_parameter(function, subject, "function")
    event_class = None if parameter is None else _resolve_annotation(function, parameter)
    if not (isinstance(event_class, type) and is_dataclass(event_class)):
        parameter_name = "" if parameter is None else f" {parameter.name!r}"
        raise DefinitionError(
            f"{subject} does not say which fields it reads. Annotate the parameter{parameter_name}"
            " of its function with a dataclass."
        )
    return event_class


def check_id_function(function: object, subject: str) -> None:
    """Raise `DefinitionError` unless a subscription's `id` can be called with an event."""
    if not callable(function):
        raise DefinitionError(f"{subject} needs a function as `id`: `lambda event: event.id`.")
    _check_returns_at_once(function, subject, "id")
    _event_parameter(function, subject, "id")


def _check_returns_at_once(function: object, subject: str, attribute: str) -> None:
    if not callable(function):
        raise DefinitionError(f"{subject} needs a function as `{attribute}`, not {function!r}.")
    called = _called_function(function)
    if inspect.iscoroutinefunction(called) or inspect.isasyncgenfunction(called):
        raise DefinitionError(f"{subject} needs a function that is not `async` as `{attribute}`.")
    if inspect.isgeneratorfunction(called):
        raise DefinitionError(
            f"{subject} has a generator as `{attribute}`. Use `return` instead of `yield`."
        )


def _event_parameter(function: Any, subject: str, attribute: str) -> inspect.Parameter | None:
    """Return the parameter that gets the event; None for a built-in without a signature."""
    try:
        declared = signature(function)
    except ValueError:
        return None
    try:
        name, *_ = declared.bind("event").arguments
    except TypeError as error:
        raise DefinitionError(
            f"{subject} needs a function with one parameter, the event, as `{attribute}`: {error}."
        ) from None
    return declared.parameters[name]


def _resolve_annotation(function: object, parameter: inspect.Parameter) -> Any:
    """Evaluate the annotation of one parameter. The others may name types that do not exist."""
    called = _called_function(function)
    while hasattr(called, "__wrapped__"):
        called = _called_function(called.__wrapped__)
    namespace = _namespace_of_method(called) | getattr(called, "__globals__", {})
    module_name = getattr(called, "__module__", "")
    try:
        hint = resolve_forward_references(parameter.annotation, module_name, namespace)
        return parse_annotation(hint).type
    except Exception as error:  # an annotation is an expression, which may raise anything
        function_name = getattr(called, "__qualname__", repr(called))
        place = f"the parameter {parameter.name!r} of {module_name}.{function_name}"
        raise unresolvable_type_error(place, error) from error


def _called_function(function: Any) -> Any:
    """Return the function or bound method that runs when a partial or an object is called."""
    while isinstance(function, partial):
        function = function.func
    if inspect.isroutine(function) or inspect.isclass(function):
        return function
    return function.__call__ if inspect.ismethod(function.__call__) else function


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
