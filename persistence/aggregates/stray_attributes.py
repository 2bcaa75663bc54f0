"""Finds the attributes of a saved aggregate that would not be stored, because no field has them."""

from collections.abc import Iterable, Iterator
from dataclasses import fields, is_dataclass
from difflib import get_close_matches
from functools import cache
from typing import Any, get_args

import sqlalchemy as sa

from domain.introspection.annotations import (
    get_annotations,
    parse_annotation,
    parse_field_annotations,
    qualified_class_name,
)
from domain.introspection.assignments import Assignments, find_assignments
from persistence.aggregates.hooks import find_building_hooks
from persistence.aggregates.mapping_checks import mapped_columns
from persistence.columns import ValueObject

_SIMILARITY_OF_TYPO = 0.85


def describe_stray_attribute(mapped: Any) -> str | None:
    """Examine a DTO or a child object, and the value objects in it."""
    cls: Any = type(mapped)
    attributes = vars(mapped)
    if not _declared_names(cls).issuperset(attributes) and (problem := _examine(mapped)):
        return problem
    for name in _fields_with_mutable_dataclasses(cls):
        for part in _dataclasses_in(attributes.get(name)):
            if problem := _examine(part):
                return problem
    return None


def refuse_fields_beside_dto(aggregate: object, dto: Any) -> None:
    """Raise after `self.guest = …` in an aggregate, where `self.dto.guest` was meant."""
    attributes = getattr(aggregate, "__dict__", {})
    if len(attributes) <= 1:
        return
    for name in _unknown_names(aggregate):
        if name in _field_names(type(dto)) and attributes[name] != getattr(dto, name):
            raise AttributeError(
                f"The attribute `{name}` of {qualified_class_name(type(aggregate))} would not be"
                f" stored. Assign the value to `self.dto.{name}`. If it is temporary, begin its"
                " name with `_`."
            )


def _examine(instance: object) -> str | None:
    cls: Any = type(instance)
    for name in _unknown_names(instance):
        meant = get_close_matches(name, _field_names(cls), n=1)
        is_typo = get_close_matches(name, meant, cutoff=_SIMILARITY_OF_TYPO)
        if is_typo or not _own_assignments(cls).has_computed_names:
            question = f" Did you mean `{meant[0]}`?" if meant else ""
            return (
                f"{qualified_class_name(cls)} has no field `{name}`, so its value would not be"
                f" stored.{question} To store it, add a field. If it is temporary, begin its name"
                " with `_`."
            )
    return None


def _unknown_names(instance: object) -> list[str]:
    cls: Any = type(instance)
    known = _declared_names(cls) | _own_assignments(cls).names
    names = getattr(instance, "__dict__", ())
    return [name for name in names if name not in known and not name.startswith("_")]


@cache
def _declared_names(cls: Any) -> frozenset[str]:
    annotated = [name for base in cls.__mro__ for name in get_annotations(base)]
    return frozenset([*dir(cls), *annotated, "_sa_instance_state"])


@cache
def _own_assignments(cls: Any) -> Assignments:
    """Return what a class assigns while an object is built or loaded.

    Watching that would not do: a load calls no constructor, so the answer would depend on whether
    this process has built an object before.
    """
    mapper: Any = sa.inspect(cls, raiseerr=False)
    hooks = [] if mapper is None else find_building_hooks(mapper)
    return find_assignments(cls, ("__new__", "__init__", "__post_init__", "__setattr__"), hooks)


def _field_names(cls: Any) -> list[str]:
    """Return the fields that a handler may have meant to assign."""
    names = cls.__dataclass_fields__ if is_dataclass(cls) else sa.inspect(cls).attrs.keys()
    return [name for name in names if name not in ("id", "version")]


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
