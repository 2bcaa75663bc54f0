"""Finds the limits of Pydantic, annotated-types and msgspec in fields. Only `Meta` is enforced.

Those libraries are recognized by their names, and never imported.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import fields, is_dataclass
from decimal import Decimal
from itertools import starmap
from typing import Annotated, Any, NamedTuple, get_args, get_origin

from domain.introspection.annotations import (
    ParsedAnnotation,
    annotation_extras,
    field_type_or_any,
    get_annotations,
    parse_annotation,
    qualified_class_name,
)

_LIBRARIES = ("annotated_types", "msgspec", "pydantic")
# The attributes in which the objects of these libraries keep a limit. `func` is a validator's.
_LIMIT_NAMES = (
    *("gt", "ge", "lt", "le", "multiple_of", "max_digits", "decimal_places"),
    *("min_length", "max_length", "pattern", "tz", "uuid_version", "func"),
)
# These classes are limits by themselves.
_LIMIT_CLASS_NAMES = ("EmailStr", "FutureDate", "FutureDatetime", "PastDate", "PastDatetime")
_STEPS_BY_BOUND = {"ge": ("min", 0), "gt": ("min", 1), "le": ("max", 0), "lt": ("max", -1)}
_COLLECTIONS = (list, tuple, set, frozenset, dict)


class IgnoredLimit(NamedTuple):
    """The limits of another library in one annotation, which no `Meta` beside them covers.

    Attributes:
        place: The class that declares the field, and the field's name.
        written: Those limits, as in `gt=0, pattern='^A'`.
        meta: The `Meta` to write instead, as in `Meta(min=1)`. Empty if there is none.
        without_meta: The limits that `Meta` cannot express exactly.
        has_own_schema: Whether the project's own schema reads the field, so that no `Meta` helps.
    """

    place: str
    written: str
    meta: str = ""
    without_meta: str = ""
    has_own_schema: bool = False


def find_ignored_limits(cls: type[Any], own_fields: Collection[str] = ()) -> list[IgnoredLimit]:
    """Return the ignored limits in the fields of a dataclass, and in those of its parts.

    Args:
        cls: Any class. Only a dataclass has fields.
        own_fields: The fields that a schema of the project reads. No `Meta` applies to them.
    """
    found: list[IgnoredLimit] = []
    pending = [(cls, own_fields)]
    seen = {cls}
    for holder, own_names in pending:
        for name, hint in _field_types(holder).items():
            owners = (base for base in holder.__mro__ if name in get_annotations(base))
            place = f"{qualified_class_name(next(owners, holder))}.{name}"
            for annotation, limits in _limits_at_each_depth(hint):
                part = annotation.type
                if isinstance(part, type) and part not in seen:
                    seen.add(part)
                    pending.append((part, _field_types(part) if name in own_names else ()))
                if name not in own_names:
                    found += _find_uncovered(place, annotation, limits)
                elif limits:
                    written = ", ".join(starmap(_describe, limits.items()))
                    found.append(IgnoredLimit(place, written, has_own_schema=True))
    return found


def _field_types(cls: type[Any]) -> dict[str, Any]:
    # A dataclass of Pydantic enforces its own limits.
    if not is_dataclass(cls) or hasattr(cls, "__pydantic_validator__"):
        return {}
    types = {}
    for field in fields(cls):
        hint = field_type_or_any(cls, field.name)
        is_limit = type(field.default).__name__ == "FieldInfo"  # as in `n: int = Field(gt=0)`
        types[field.name] = Annotated[hint, field.default] if is_limit else hint
    return types


def _limits_at_each_depth(hint: Any) -> Iterator[tuple[ParsedAnnotation, dict[str, Any]]]:
    """Yield an annotation with its foreign limits, and then those of its items."""
    annotation = parse_annotation(hint)
    limits: dict[str, Any] = {}
    for extra in annotation_extras(hint):
        limits |= _limits_of(extra)
    yield annotation, limits
    for argument in get_args(annotation.type):
        yield from _limits_at_each_depth(argument)


def _limits_of(extra: Any) -> dict[str, Any]:
    cls = extra if isinstance(extra, type) else type(extra)
    if cls.__module__.partition(".")[0] not in _LIBRARIES or "Serializer" in cls.__name__:
        return {}
    if cls.__name__ in _LIMIT_CLASS_NAMES:
        return {cls.__name__: None}
    limits = {name: getattr(extra, name, None) for name in _LIMIT_NAMES}
    limits = {name: value for name, value in limits.items() if value is not None}
    if limits.get("min_length") == 0:
        del limits["min_length"]
    if cls.__name__ == "FieldInfo":
        for inner in getattr(extra, "metadata", ()):
            limits |= _limits_of(inner)
    return limits


def _find_uncovered(
    place: str, annotation: ParsedAnnotation, limits: Mapping[str, Any]
) -> Iterator[IgnoredLimit]:
    written = []
    meta: dict[str, Any] = {}
    without_meta = []
    for name, value in limits.items():
        equivalent = _equivalent_in_meta(name, value, annotation)
        if equivalent and _is_covered(*equivalent, annotation.meta):
            continue
        text = _describe(name, value)
        written.append(text)
        # Other digits or places would change the column, and the form in events.
        if not equivalent or equivalent[0] in ("digits", "places"):
            without_meta.append(text)
        elif not _is_covered(*equivalent, meta):
            meta[equivalent[0]] = equivalent[1]
    if written:
        meta_text = f"Meta({', '.join(starmap(_describe, meta.items()))})" if meta else ""
        yield IgnoredLimit(place, ", ".join(written), meta_text, ", ".join(without_meta))


def _equivalent_in_meta(
    name: str, value: Any, annotation: ParsedAnnotation
) -> tuple[str, Any] | None:
    """Return the argument of `Meta` that allows the same values; None if there is none."""
    kind = get_origin(annotation.type) or annotation.type
    if name in _STEPS_BY_BOUND:
        meta_name, steps = _STEPS_BY_BOUND[name]
        bound = _inclusive_bound(value, steps, annotation)
        return None if bound is None else (meta_name, bound)
    if name in ("min_length", "max_length") and kind in (str, *_COLLECTIONS):
        return name if kind is str else name.replace("length", "items"), value
    if name in ("max_digits", "decimal_places") and kind is Decimal:
        return name.partition("_")[2], value
    return None


def _inclusive_bound(value: object, steps: int, annotation: ParsedAnnotation) -> Any:
    """Return the number that lies so many of its type's smallest steps beside a value, if any."""
    if not isinstance(value, int | float | Decimal) or not Decimal(value).is_finite():
        return None
    if annotation.type is float:
        return None if steps else value
    if annotation.type is int and value == int(value):
        return int(value) + steps
    if annotation.type is Decimal and "places" in annotation.meta:
        step = Decimal(1).scaleb(-annotation.meta["places"])
        bound = Decimal(str(value))
        has_more_places = int(bound.as_tuple().exponent) < step.adjusted()
        return None if has_more_places else bound + steps * step
    return None


def _is_covered(name: str, value: Any, meta: Mapping[str, Any]) -> bool:
    if name not in meta:
        return False
    own = Decimal(str(meta[name]))
    wanted = Decimal(str(value))
    return own >= wanted if name.startswith("min") else own <= wanted


def _describe(name: str, value: Any) -> str:
    if name == "func":
        return f"the validator {getattr(value, '__name__', type(value).__name__)}"
    return name if value is None else f"{name}={value!r}"
