"""Reads annotations, above all those of fields, from which schemas and tables are derived.

Quoted names and `type` aliases become the types that they stand for.
"""

import builtins
import inspect
import sys
from annotationlib import Format, ForwardRef, call_annotate_function
from collections.abc import Callable, Iterator, Mapping
from dataclasses import MISSING, Field, fields, is_dataclass
from functools import cached_property
from types import CellType, FunctionType, MemberDescriptorType, NoneType, UnionType
from typing import Annotated, Any, NamedTuple, NewType, Union, get_args, get_origin, get_type_hints

from domain.introspection import DefinitionError
from domain.json_values import JsonValue
from domain.meta import Meta

# An unquoted annotation may use a name that exists only for type checkers. Reading it then fails,
# unless such names are kept as forward references.
_ANNOTATION_FORMAT = Format.FORWARDREF
_METHOD_AND_SLOT_TYPES = (
    FunctionType,
    classmethod,
    staticmethod,
    property,
    cached_property,
    MemberDescriptorType,
)


class ParsedAnnotation(NamedTuple):
    """A type annotation, split into its plain type, its `Meta` values and its optionality.

    Attributes:
        type: The type without aliases, `NewType`, `Annotated` and `| None`.
        meta: The values that `Meta` sets, by name. An outer `Meta` overrides an inner one.
        is_optional: Whether `None` is allowed.
    """

    type: Any
    meta: dict[str, Any]
    is_optional: bool


def parse_annotation(hint: Any) -> ParsedAnnotation:
    """Split a type annotation into its plain type, its `Meta` values and its optionality.

    Args:
        hint: An annotation without quoted names, such as the resolved type of a field.

    Returns:
        The plain type, its `Meta` values, and whether it allows `None`.

    Raises:
        DefinitionError: An alias in the annotation cannot be resolved.
    """
    layers = list(_iter_annotation_layers(hint))
    meta: dict[str, Any] = {}
    for extra in _extras_of_layers(layers):
        if isinstance(extra, Meta):
            meta |= {name: value for name, value in vars(extra).items() if value is not None}
    plain = layers[-1]
    is_optional = plain is JsonValue or any(map(_is_optional_annotation, layers))
    return ParsedAnnotation(plain, meta, is_optional)


def annotation_extras(hint: Any) -> list[Any]:
    """Return the objects that `Annotated` adds to the plain type, the innermost first."""
    return _extras_of_layers(list(_iter_annotation_layers(hint)))


def _extras_of_layers(layers: list[Any]) -> list[Any]:
    annotated = (layer for layer in reversed(layers) if get_origin(layer) is Annotated)
    return [extra for layer in annotated for extra in get_args(layer)[1:]]


def newtype_wrappers_of(hint: Any) -> list[NewType]:
    """Return the `NewType`s around the plain type of an annotation, the outermost first."""
    return [layer for layer in _iter_annotation_layers(hint) if isinstance(layer, NewType)]


def parse_field_annotations(cls: type[Any]) -> dict[str, ParsedAnnotation]:
    """Return the parsed annotation of each field of a dataclass, by field name.

    Raises:
        DefinitionError: The annotation of a field cannot be resolved.
    """
    return {
        name: parse_annotation(hint) for name, hint in resolve_dataclass_field_types(cls).items()
    }


def resolve_dataclass_field_types(cls: type[Any]) -> dict[str, Any]:
    """Return the resolved annotation of each field of a dataclass, by field name.

    Raises:
        DefinitionError: The annotation of a field cannot be resolved.
    """
    return {field.name: resolve_field_annotation(cls, field.name) for field in fields(cls)}


def resolve_field_annotation(cls: type[Any], name: str) -> Any:
    """Resolve the annotation of one field, regardless of the other fields.

    Args:
        cls: The class that declares or inherits the field.
        name: The name of the field.

    Returns:
        The annotation without quoted names and aliases. `Annotated` and `NewType` are kept.

    Raises:
        DefinitionError: The annotation cannot be resolved, for example because it uses a type that
            is imported under `TYPE_CHECKING`.
    """
    place = f"{qualified_class_name(cls)}.{name}"
    try:
        owner = next(base for base in cls.__mro__ if name in get_annotations(base))
        scope = _scope_without_members(owner)
        annotation = get_annotations(owner)[name]
        hint = expand_type_aliases(resolve_forward_references(annotation, owner.__module__, scope))
        _require_defined_extras(hint)
        parse_annotation(hint)  # resolves an alias inside a `NewType`, too
    except DefinitionError as error:
        raise unresolvable_type_error(place, error.__cause__ or error) from error
    except Exception as error:  # an annotation is an expression, which may raise anything
        raise unresolvable_type_error(place, error) from error
    return hint


def _scope_without_members(cls: type[Any]) -> dict[str, Any]:
    """Return the names of a class's body, except the fields and methods that hide outer names.

    Python evaluates annotations after the body has ended. So a later field `date` would otherwise
    change the meaning of `due: date`, and a method `list` that of `tags: list[str]`.
    """
    module_names = getattr(sys.modules.get(cls.__module__), "__dict__", {})
    field_names = {field.name for field in fields(cls)} if is_dataclass(cls) else set()

    def hides(name: str, value: object) -> bool:
        is_outer = name in module_names or name in vars(builtins)
        return is_outer and (name in field_names or isinstance(value, _METHOD_AND_SLOT_TYPES))

    return {name: value for name, value in vars(cls).items() if not hides(name, value)}


def _with_scope(annotate: FunctionType, scope: dict[str, Any]) -> Any:
    """Copy the `__annotate__` of a class. It finds the body's names in a cell of its closure."""
    cells = zip(annotate.__code__.co_freevars, annotate.__closure__ or (), strict=True)
    closure = tuple(CellType(scope) if name == "__classdict__" else cell for name, cell in cells)
    return FunctionType(annotate.__code__, annotate.__globals__, closure=closure)


def _require_defined_extras(hint: Any) -> None:
    """Raise `NameError` for an undefined name beside a type in `Annotated`. It may be a limit."""
    arguments = get_args(hint)
    if get_origin(hint) is Annotated:
        extras = arguments[1:]
        limits = [each for meta in extras if isinstance(meta, Meta) for each in vars(meta).values()]
        undefined = [each for each in (*extras, *limits) if isinstance(each, ForwardRef)]
        if undefined:
            raise NameError(f"a name in `{undefined[0].__forward_arg__}` is not defined")
    for argument in arguments:
        _require_defined_extras(argument)


def field_type_or_any(cls: type[Any], name: str) -> Any:
    """Return the resolved annotation of a field, or `Any` if it is missing or unresolvable.

    Use this where the annotation is optional, because the project defines the schema or the table.
    """
    try:
        return resolve_field_annotation(cls, name)
    except DefinitionError:
        return Any


def is_compatible_with_type(hint: Any, expected: type[Any]) -> bool:
    """Tell whether an annotation is compatible with `expected`; `| None` is ignored.

    Args:
        hint: A resolved annotation.
        expected: A class, such as `UUID`.

    Returns:
        True for the class, its subclasses, unions of these, `Any` and `object`.
    """
    plain = parse_annotation(hint).type
    if get_origin(plain) in (Union, UnionType):
        members = (member for member in get_args(plain) if member is not NoneType)
        return all(is_compatible_with_type(member, expected) for member in members)
    return plain in (Any, object) or (isinstance(plain, type) and issubclass(plain, expected))


def unresolvable_type_error(place: str, error: BaseException) -> DefinitionError:
    """Build the `DefinitionError` for a type annotation that cannot be evaluated, with a remedy."""
    remedy = "Correct the annotation."
    if isinstance(error, NameError):
        remedy = "Import or define it at the top level of the module, not under `TYPE_CHECKING`."
    return DefinitionError(f"The type of {place} cannot be resolved: {error}. {remedy}")


def dataclass_field_has_default(field: Field[Any]) -> bool:
    """Tell whether a dataclass field has a default value or a default factory."""
    return field.default is not MISSING or field.default_factory is not MISSING


def qualified_class_name(cls: type[Any]) -> str:
    """Return the dotted name of a class, `module.ClassName`, for use in error messages."""
    return f"{cls.__module__}.{cls.__qualname__}"


def get_annotations(owner: Callable[..., Any]) -> dict[str, Any]:
    """Return the annotations of a class or function, even if they use undefined names."""
    annotate = getattr(owner, "__annotate__", None)
    if isinstance(owner, type) and isinstance(annotate, FunctionType):
        scope = _scope_without_members(owner)
        if len(scope) < len(vars(owner)):
            return call_annotate_function(_with_scope(annotate, scope), _ANNOTATION_FORMAT)
    return inspect.get_annotations(owner, format=_ANNOTATION_FORMAT)


def signature(function: Callable[..., Any]) -> inspect.Signature:
    """Return the signature of a callable, even if its annotations use undefined names."""
    return inspect.signature(function, annotation_format=_ANNOTATION_FORMAT)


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


def _iter_annotation_layers(hint: Any) -> Iterator[Any]:
    """Yield a type annotation, then the type inside each `NewType`, `Annotated` and `| None`."""
    try:
        hint = expand_type_aliases(hint)
    except Exception as error:  # the value of an alias is an expression, too
        raise unresolvable_type_error(repr(hint), error) from error

    yield hint
    if hint is JsonValue:
        return
    if isinstance(hint, NewType):
        yield from _iter_annotation_layers(hint.__supertype__)
    elif get_origin(hint) is Annotated:
        yield from _iter_annotation_layers(get_args(hint)[0])
    elif _is_optional_annotation(hint):
        (inner,) = (argument for argument in get_args(hint) if argument is not NoneType)
        yield from _iter_annotation_layers(inner)


def _is_optional_annotation(hint: Any) -> bool:
    arguments = get_args(hint)
    return get_origin(hint) in (Union, UnionType) and len(arguments) == 2 and NoneType in arguments


def _is_type_alias(hint: Any) -> bool:
    # Compare by name: typing_extensions may have a class of its own.
    return type(hint).__name__ == "TypeAliasType"


def _type_alias_value(alias: Any, enclosing: tuple[Any, ...]) -> Any:
    if alias in enclosing:
        hint = "for free-form JSON, use domain.JsonValue"
        raise TypeError(f"the alias {alias.__name__} contains itself ({hint})")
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
