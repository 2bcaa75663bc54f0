"""Functions that find a command handler's aggregate class, DTO class and `@handles` methods."""

from inspect import getmembers
from typing import Any, get_args

from domain.introspection import DefinitionError
from domain.introspection.annotations import (
    expand_type_aliases,
    get_annotations,
    qualified_class_name,
    resolve_forward_references,
    unresolvable_type_error,
)


def methods_decorated_with_handles(handler: type[Any]) -> dict[str, Any]:
    """Return the methods of a handler class that are marked with `@handles`, sorted by name."""
    return dict(getmembers(handler, lambda member: hasattr(member, "handles")))


def aggregate_class_of(handler: type[Any]) -> type[Any] | None:
    """Return the aggregate class of a handler: `Account` for `CommandHandler[Account]`, or None."""
    return generic_type_argument_in_mro(handler)


def dto_class_of(aggregate: type[Any]) -> type[Any]:
    """Find the DTO class of an aggregate class.

    Args:
        aggregate: A subclass of `AggregateRoot[AccountDTO]`, or a class whose `__init__` has an
            annotated parameter for the DTO.

    Returns:
        The class of the DTO.

    Raises:
        DefinitionError: The aggregate names no DTO, or one that cannot be resolved.
    """
    dto = (
        _generic_base_type_argument(aggregate)
        or _constructor_parameter_type(aggregate)
        or generic_type_argument_in_mro(aggregate)
    )
    if dto is None:
        name = aggregate.__name__
        raise DefinitionError(
            f"{qualified_class_name(aggregate)} does not name the class of its DTO. Write"
            f" `class {name}(AggregateRoot[{name}DTO])`, with a class that is defined above it."
        )
    return dto


def nested_classes(aggregate: type[Any]) -> list[type[Any]]:
    """Return the classes in the body of an aggregate and of its bases, in order of definition."""
    members: dict[str, Any] = {}
    for base in reversed(aggregate.__mro__):
        members |= vars(base)
    return [member for member in members.values() if isinstance(member, type)]


def _generic_base_type_argument(cls: type[Any]) -> type[Any] | None:
    """Return the first class that is a type argument of a direct base, as `X` in `Base[X]`."""
    for base in vars(cls).get("__orig_bases__", ()):
        for argument in get_args(base):
            if isinstance(argument, type):
                return argument
    return None


def generic_type_argument_in_mro(cls: type[Any]) -> type[Any] | None:
    """Return the class that `cls` or one of its bases gives a generic base class, or None."""
    return next(filter(None, map(_generic_base_type_argument, cls.__mro__)), None)


def _constructor_parameter_type(cls: type[Any]) -> type[Any] | None:
    """Return the class of the first annotated parameter of `__init__`."""
    annotations = get_annotations(cls.__init__)
    parameter = next((name for name in annotations if name != "return"), None)
    if parameter is None:
        return None
    try:
        hint = expand_type_aliases(
            resolve_forward_references(annotations[parameter], cls.__init__.__module__, {})
        )
    except Exception as error:  # an annotation is an expression, which may raise anything
        place = f"{parameter!r} in {qualified_class_name(cls)}.__init__"
        raise unresolvable_type_error(place, error) from error
    return hint if isinstance(hint, type) else None
