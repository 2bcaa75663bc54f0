"""Finds the attributes of a saved aggregate that would not be stored, because no field has them."""

from collections.abc import Iterable, Iterator
from dataclasses import fields, is_dataclass
from difflib import get_close_matches
from functools import cache
from itertools import chain
from typing import Any, get_args

import sqlalchemy as sa

from domain.introspection.annotations import (
    get_annotations,
    parse_annotation,
    parse_field_annotations,
    qualified_class_name,
)
from persistence.aggregates.built_attributes import (
    sets_attribute,
    sets_attribute_of_parts,
    watch_building,
)
from persistence.aggregates.mapping_checks import mapped_columns, walk_mappers
from persistence.columns import ValueObject


@cache
def watch_dto_and_parts(dto_class: type) -> None:
    """Begin to learn which further attributes these classes give their objects."""
    for mapper in walk_mappers(sa.inspect(dto_class), set()):
        mapped: Any = mapper.class_
        watch_building(mapped)
        for cls in chain.from_iterable(_dataclasses_by_field(mapped).values()):
            watch_building(cls)


def describe_stray_attribute(mapped: Any, dto_class: type) -> str | None:
    """Examine a DTO or one of its child objects, and the value objects in it."""
    cls: Any = type(mapped)
    attributes = vars(mapped)
    has_others = not _declared_names(cls).issuperset(attributes)
    if has_others and (problem := _examine(mapped, dto_class)):
        return problem
    for name in _fields_with_mutable_dataclasses(cls):
        for part in _dataclasses_in(attributes.get(name)):
            if problem := _examine(part, dto_class):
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


def _examine(instance: object, dto_class: type) -> str | None:
    cls: Any = type(instance)
    for name in _unknown_names(instance):
        if sets_attribute_of_parts(dto_class, name):
            continue
        meant = get_close_matches(name, _field_names(cls), n=1)
        question = f" Did you mean `{meant[0]}`?" if meant else ""
        return (
            f"{qualified_class_name(cls)} has no field `{name}`, so its value would not be"
            f" stored.{question} To store it, add a field. If it is temporary, begin its name"
            " with `_`."
        )
    return None


def _unknown_names(instance: object) -> list[str]:
    cls: Any = type(instance)
    declared = _declared_names(cls)
    others = [name for name in getattr(instance, "__dict__", ()) if name not in declared]
    return [name for name in others if not name.startswith("_") and not sets_attribute(cls, name)]


@cache
def _declared_names(cls: Any) -> frozenset[str]:
    annotated = [name for base in cls.__mro__ for name in get_annotations(base)]
    return frozenset([*dir(cls), *annotated, "_sa_instance_state"])


def _field_names(cls: Any) -> list[str]:
    """Return the fields that a handler may have meant to assign."""
    names = cls.__dataclass_fields__ if is_dataclass(cls) else sa.inspect(cls).attrs.keys()
    return [name for name in names if name not in ("id", "version")]


@cache
def _fields_with_mutable_dataclasses(cls: Any) -> list[str]:
    return [
        name
        for name, classes in _dataclasses_by_field(cls).items()
        if not all(each.__dataclass_params__.frozen for each in classes)
    ]


def _dataclasses_by_field(cls: Any) -> dict[str, list[Any]]:
    """Return the classes in the value objects and composites of a mapped class."""
    mapper = sa.inspect(cls)
    value_objects = {
        name: list(_dataclasses_of(parse_annotation(column.type.kind).type))
        for name, column in mapped_columns(mapper)
        if isinstance(column.type, ValueObject)
    }
    composites = (each for each in mapper.composites if is_dataclass(each.composite_class))
    return value_objects | {each.key: [each.composite_class] for each in composites}


def _dataclasses_of(kind: Any) -> Iterator[Any]:
    inner = [parse_annotation(each).type for each in get_args(kind)]
    if is_dataclass(kind):
        cls: Any = kind
        yield cls
        parts = parse_field_annotations(cls)
        inner = [parts[field.name].type for field in fields(cls) if field.init]
    for each in inner:
        yield from _dataclasses_of(each)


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
