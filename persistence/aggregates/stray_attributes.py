"""Finds the attributes of a saved aggregate that are not stored, because no class declares them."""

from collections.abc import Iterable, Iterator
from dataclasses import fields, is_dataclass
from difflib import get_close_matches
from functools import cache
from typing import Any, NamedTuple, get_args

import sqlalchemy as sa

from domain.introspection.annotations import (
    get_annotations,
    parse_annotation,
    parse_field_annotations,
)
from persistence.aggregates.hooks import has_load_hook
from persistence.aggregates.mapping_checks import mapped_columns
from persistence.columns import ValueObject

_SIMILARITY_OF_TYPO = 0.85


class StrayAttribute(NamedTuple):
    """An attribute that an object has and its class lacks, with the field that may be meant."""

    owner: type
    name: str
    nearest_field: str | None


def find_stray_attributes(mapped: Any) -> list[StrayAttribute]:
    """Examine a DTO or a child object, and the value objects in it."""
    cls: Any = type(mapped)
    attributes = vars(mapped)
    found: list[StrayAttribute] = []
    if not _declared_names(cls).issuperset(attributes):
        found += _find_in(mapped)
    for name in _fields_with_mutable_dataclasses(cls):
        for part in _dataclasses_in(attributes.get(name)):
            found += _find_in(part)
    return found


def _find_in(instance: object) -> Iterator[StrayAttribute]:
    cls: Any = type(instance)
    for name in getattr(instance, "__dict__", {}).keys() - _declared_names(cls):
        if name.startswith("_"):
            continue
        # Such a class may compute attributes on purpose, so only a near miss is reported.
        cutoff = _SIMILARITY_OF_TYPO if _has_code_that_sets_attributes(cls) else 0
        nearest = get_close_matches(name, _field_names(cls), n=1, cutoff=cutoff)
        if nearest or not cutoff:
            yield StrayAttribute(cls, name, nearest[0] if nearest else None)


@cache
def _declared_names(cls: Any) -> frozenset[str]:
    annotated = [name for base in cls.__mro__ for name in get_annotations(base)]
    return frozenset([*dir(cls), *annotated, "_sa_instance_state"])


def _field_names(cls: Any) -> list[str]:
    """Return the fields that a handler may have meant to assign."""
    names = cls.__dataclass_fields__ if is_dataclass(cls) else sa.inspect(cls).attrs.keys()
    return [name for name in names if name not in ("id", "version")]


def _has_code_that_sets_attributes(cls: Any) -> bool:
    if not is_dataclass(cls) or hasattr(cls, "__post_init__"):
        return True
    mapper: Any = sa.inspect(cls, raiseerr=False)
    return mapper is not None and has_load_hook(mapper)


@cache
def _fields_with_mutable_dataclasses(cls: Any) -> list[str]:
    mapper = sa.inspect(cls)
    value_objects = [
        name
        for name, column in mapped_columns(mapper)
        if isinstance(column.type, ValueObject)
        and _has_mutable_dataclass(parse_annotation(column.type.kind).type)
    ]
    return [*value_objects, *mapper.composites.keys()]


def _has_mutable_dataclass(kind: Any) -> bool:
    if not is_dataclass(kind):
        return any(_has_mutable_dataclass(parse_annotation(each).type) for each in get_args(kind))
    cls: Any = kind
    parts = parse_field_annotations(cls)
    stored = [parts[field.name].type for field in fields(cls) if field.init]
    return not cls.__dataclass_params__.frozen or any(map(_has_mutable_dataclass, stored))


def _dataclasses_in(value: Any) -> Iterator[object]:
    parts: Iterable[object] = ()
    if isinstance(value, dict):
        parts = value.values()
    elif isinstance(value, list | tuple):  # The items of a set are frozen.
        parts = value
    elif is_dataclass(type(value)):
        yield value
        parts = [getattr(value, field.name, None) for field in fields(value) if field.init]
    for part in parts:
        yield from _dataclasses_in(part)
