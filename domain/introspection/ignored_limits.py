"""Finds the limits of Pydantic, annotated-types and msgspec in fields. Only `Meta` is enforced.

Those libraries are recognized by their names, and never imported.
"""

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, is_dataclass
from decimal import Decimal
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
_STEPS_BY_BOUND = {"ge": ("min", 0), "gt": ("min", 1), "le": ("max", 0), "lt": ("max", -1)}
_COLLECTIONS = (list, tuple, set, frozenset, dict)


class IgnoredLimit(NamedTuple):
    """The limits of another library in one annotation, which no `Meta` beside them covers.

    Attributes:
        place: The class that declares the field, and the field's name.
        written: Those limits, as in `gt=0, pattern='^A'`.
        meta: The `Meta` to write instead, as in `Meta(min=1)`. Empty if there is none.
        without_meta: The limits that `Meta` cannot express exactly.
    """

    place: str
    written: str
    meta: str
    without_meta: str


def find_ignored_limits(classes: Iterable[type[Any]]) -> list[IgnoredLimit]:
    """Return the ignored limits in the fields of dataclasses, and in those of their parts."""
    found: list[IgnoredLimit] = []
    pending = list(classes)
    seen = set()
    while pending:
        cls = pending.pop(0)
        # A dataclass of Pydantic enforces its own limits.
        if cls in seen or not is_dataclass(cls) or hasattr(cls, "__pydantic_validator__"):
            continue
        seen.add(cls)
        for field in fields(cls):
            owners = (base for base in cls.__mro__ if field.name in get_annotations(base))
            place = f"{qualified_class_name(next(owners, cls))}.{field.name}"
            hint = field_type_or_any(cls, field.name)
            if _is_foreign(field.default):  # as in `amount: int = Field(gt=0)`
                hint = Annotated[hint, field.default]
            for annotation, limits in _limits_at_each_depth(hint):
                if isinstance(annotation.type, type):
                    pending.append(annotation.type)
                found += _find_uncovered(place, annotation, limits)
    return list(dict.fromkeys(found))


def _limits_at_each_depth(hint: Any) -> Iterator[tuple[ParsedAnnotation, dict[str, Any]]]:
    """Yield an annotation with its foreign limits, and then those of its items."""
    annotation = parse_annotation(hint)
    limits: dict[str, Any] = {}
    for extra in annotation_extras(hint):
        limits |= _limits_of(extra)
    yield annotation, limits
    for argument in get_args(annotation.type):
        yield from _limits_at_each_depth(argument)


def _is_foreign(extra: object) -> bool:
    return any(base.__module__.partition(".")[0] in _LIBRARIES for base in type(extra).__mro__)


def _limits_of(extra: Any) -> dict[str, Any]:
    if not _is_foreign(extra) or "Serializer" in type(extra).__name__:
        return {}
    limits = {name: getattr(extra, name, None) for name in _LIMIT_NAMES}
    limits = {name: value for name, value in limits.items() if value is not None}
    for inner in getattr(extra, "metadata", ()):  # of Pydantic's `Field`
        limits |= _limits_of(inner)
    return limits


def _find_uncovered(
    place: str, annotation: ParsedAnnotation, limits: Mapping[str, Any]
) -> Iterator[IgnoredLimit]:
    written = []
    meta = []
    without_meta = []
    for name, value in limits.items():
        equivalent = _equivalent_in_meta(name, value, annotation)
        if equivalent and _is_covered(*equivalent, annotation.meta):
            continue
        text = _describe(name, value)
        written.append(text)
        if equivalent:
            meta.append(_describe(*equivalent))
        else:
            without_meta.append(text)
    if written:
        meta_text = f"Meta({', '.join(meta)})" if meta else ""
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
    if not isinstance(value, int | float | Decimal) or not math.isfinite(value):
        return None
    if annotation.type is float:
        return None if steps else value
    if annotation.type is int and value == int(value):
        return int(value) + steps
    if annotation.type is Decimal and "places" in annotation.meta:
        return Decimal(str(value)) + Decimal(steps).scaleb(-annotation.meta["places"])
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
    return f"{name}={value!r}"
