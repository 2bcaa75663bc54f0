"""Evaluation of annotations: quoted names and `type` aliases become the types they stand for."""

import inspect
import sys
from collections.abc import Callable, Mapping
from types import UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints

# From Python 3.14 on, an unquoted annotation may use a name that exists only for type checkers.
# Reading it then fails, unless such names are kept as forward references.
if sys.version_info >= (3, 14):
    from annotationlib import Format

    _ANNOTATION_OPTIONS: dict[str, Any] = {"format": Format.FORWARDREF}
    _SIGNATURE_OPTIONS: dict[str, Any] = {"annotation_format": Format.FORWARDREF}
else:
    _ANNOTATION_OPTIONS: dict[str, Any] = {}
    _SIGNATURE_OPTIONS: dict[str, Any] = {}


def get_annotations(owner: Callable[..., Any]) -> dict[str, Any]:
    """Return the annotations of a class or function, even if they use undefined names."""
    return inspect.get_annotations(owner, **_ANNOTATION_OPTIONS)


def signature(function: Callable[..., Any]) -> inspect.Signature:
    """Return the signature of a callable, even if its annotations use undefined names."""
    return inspect.signature(function, **_SIGNATURE_OPTIONS)


def resolve_forward_references(
    annotation: Any, module: str, class_namespace: Mapping[str, Any]
) -> Any:
    """Evaluate the quoted names in an annotation, as `typing.get_type_hints` does for a class.

    Args:
        annotation: The annotation as it was written.
        module: The name of the module in which it was written.
        class_namespace: Further names. Those of the module take precedence, so that the default
            in `date: "date | None" = None` does not hide the type.

    Returns:
        The annotation without quoted names. `Annotated` and aliases are kept.

    Raises:
        NameError: A name does not exist at run time. Other errors of the expression pass, too.
    """
    module_namespace = getattr(sys.modules.get(module), "__dict__", {})
    holder = type("Holder", (), {"__annotations__": {"value": annotation}})
    hints = get_type_hints(holder, dict(class_namespace), module_namespace, include_extras=True)
    return hints["value"]


def expand_type_aliases(hint: Any, enclosing: tuple[Any, ...] = ()) -> Any:
    """Replace each alias such as `type Money = ...` by its value, at any depth.

    Args:
        hint: An evaluated annotation.
        enclosing: The aliases whose values are being expanded.

    Returns:
        An equivalent annotation without aliases; `hint` itself if it has none.

    Raises:
        NameError: The value of an alias uses a name that does not exist at run time.
        TypeError: An alias contains itself, or has the wrong number of type arguments.
    """
    if _is_type_alias(hint):
        return _type_alias_value(hint, enclosing)

    origin = get_origin(hint)
    arguments = get_args(hint)
    expanded = tuple(expand_type_aliases(argument, enclosing) for argument in arguments)
    if _is_type_alias(origin):
        return _expand_generic_type_alias(origin, expanded, enclosing)
    if all(new is old for new, old in zip(expanded, arguments, strict=True)):
        return hint
    generic: Any = Union if origin is UnionType else origin
    return generic[expanded]


def _is_type_alias(hint: Any) -> bool:
    # Compare by name: Python 3.11 lacks the class, and typing_extensions has one of its own.
    return type(hint).__name__ == "TypeAliasType"


def _type_alias_value(alias: Any, enclosing: tuple[Any, ...]) -> Any:
    if alias in enclosing:
        raise TypeError(f"the alias {alias.__name__} contains itself")
    parameters = {parameter.__name__: parameter for parameter in alias.__type_params__}
    value = resolve_forward_references(alias.__value__, alias.__module__, parameters)
    return expand_type_aliases(value, (*enclosing, alias))


def _expand_generic_type_alias(
    alias: Any, arguments: tuple[Any, ...], enclosing: tuple[Any, ...]
) -> Any:
    """Return the value of an alias such as `Many[Line]`, with its type parameters replaced."""
    if len(arguments) != len(alias.__type_params__):
        raise TypeError(f"the alias {alias.__name__} has the wrong number of type arguments")
    argument_of = dict(zip(alias.__type_params__, arguments, strict=True))
    value = _type_alias_value(alias, enclosing)
    if value in alias.__type_params__:
        return argument_of[value]
    # The value may use the parameters in another order than the alias declares them.
    used = getattr(value, "__parameters__", ())
    return value[tuple(argument_of[parameter] for parameter in used)] if used else value
