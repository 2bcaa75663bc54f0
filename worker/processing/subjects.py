"""Finds the subject of a command: the aggregate that shows the command in its history.

That of a task or a foreign event is the aggregate that it names. No code of the project runs here.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from functools import lru_cache
from typing import Any
from uuid import UUID

from domain.ids import why_id_is_invalid
from domain.messages import Command
from persistence.inbox.encoding import Subject
from schemas.errors import Undecodable
from schemas.fields import Nested
from schemas.fields.containers import ContainerField
from schemas.fields.fast_schema import FastSchema
from schemas.fields.text import format_id
from schemas.json_body import parse_json_body
from worker.amqp.wire import ReceivedMessage
from worker.component import Component
from worker.definition.entry import Entry
from worker.definition.task_handler import derive_task_schemas
from worker.processing.decoding import (
    aggregate_id_in_body,
    aggregate_of_message_type,
    is_too_large_to_parse,
)


def subject_of_command(component: Component, command: Command) -> Subject | None:
    """Return the aggregate that a command is for; None for a task or a built-in command."""
    aggregate = component.aggregate_by_command.get(type(command))
    if aggregate is None:
        return None
    aggregate_id = aggregate.key(command)
    # A project's own schema may let any value pass, which the database might refuse.
    if type(aggregate_id) is not UUID and why_id_is_invalid(aggregate_id, aggregate.id_type):
        return None
    return Subject(aggregate.name, format_id(aggregate_id))


def subject_in_body(component: Component, message: ReceivedMessage) -> Subject | None:
    """Return the aggregate that the JSON of a command is for, or that a task or an event names."""
    is_event = message.is_foreign_event and not message.callback_command
    if is_event or message.type in component.handler_by_task_type:
        return only_named_subject(component, task_values(component, message))
    aggregate = aggregate_of_message_type(component, message)
    aggregate_id = aggregate_id_in_body(component, message) if aggregate else None
    if aggregate is None or aggregate_id is None:
        return None
    return Subject(aggregate.name, str(aggregate_id))


def only_named_subject(component: Component, values: Iterable[tuple[str, Any]]) -> Subject | None:
    """Return the aggregate that the id fields name; None if they name none or several."""
    kinds = _kinds_by_id_field(component)
    subjects = set()
    for name, value in values:
        aggregate = kinds.get(normalize_name(name))
        if aggregate is not None:
            with suppress(ValueError):  # The value is no id of that kind.
                subjects.add(Subject(aggregate.name, str(aggregate.parse_id(str(value)))))
    return subjects.pop() if len(subjects) == 1 else None


def task_values(component: Component, task: ReceivedMessage) -> list[tuple[str, Any]]:
    """Return the values in a task's JSON, each with its field's name in Python, if known."""
    if is_too_large_to_parse(task, component.settings.max_message_bytes):
        return []
    try:
        content = parse_json_body(task.body)
    except Undecodable:  # A body that is no JSON has no fields.
        return []
    return values_in_task_content(component, task.type, content)


def values_in_task_content(
    component: Component, task_type: str | None, content: dict[str, Any]
) -> list[tuple[str, Any]]:
    """Do as `task_values` does, for JSON that is already parsed."""
    is_known = task_type in component.handler_by_task_type
    attributes = _attributes_by_json_key(component, task_type) if is_known else {}
    return [(attributes.get(key, key), value) for key, value in named_values("", content)]


@lru_cache(1000)
def normalize_name(field_name: str) -> str:
    """Return the same text for each spelling of a name: `order_id`, `orderId` or `OrderId`."""
    return re.sub("[-_]", "", field_name).casefold()


@lru_cache
def _kinds_by_id_field(component: Component) -> dict[str, Entry]:
    kinds: dict[str, Entry] = {}
    for aggregate in component.entries:
        names = id_field_names(component, aggregate.name)
        if aggregate.id_type is UUID:  # A number in a field `order` might mean anything.
            names.add(aggregate.name)
        kinds |= dict.fromkeys(map(normalize_name, names), aggregate)
    return kinds


@lru_cache
def _attributes_by_json_key(component: Component, task_type: str) -> dict[str, str]:
    """Return the name in Python of each field of a task, in all versions and at any depth."""
    handler = component.handler_by_task_type[task_type]
    task_class = component.codec.task_class_by_type[task_type]
    schemas: list[FastSchema] = [
        each() for each in derive_task_schemas(handler) if each.message is task_class
    ]
    attributes = {}
    while schemas:
        for name, field in schemas.pop().fields.items():
            attributes[field.data_key or name] = field.attribute or name
            member = field
            while isinstance(member, ContainerField):
                member = member.inner
            if isinstance(member, Nested):
                schemas.append(member.schema)
    return attributes


def id_field_names(component: Component, aggregate_type: str) -> set[str]:
    """Return the names of the fields that can only hold ids of this kind, with their plurals."""
    own_keys: set[str] = set()
    ambiguous_keys = {"id"}
    for entry in component.entries:
        keys = own_keys if entry.name == aggregate_type else ambiguous_keys
        keys.update(entry.keys)
        for name, kind in entry.others.items():
            keys = own_keys if kind == aggregate_type else ambiguous_keys
            keys.add(name)
    names = (own_keys - ambiguous_keys) | {f"{aggregate_type}_id"}
    return names | {f"{name}s" for name in names}


def named_values(name: str, value: Any) -> Iterator[tuple[str, Any]]:
    """Yield each single JSON value at any depth, with the name of the field that holds it."""
    if isinstance(value, Mapping):
        for key, member in value.items():
            yield name, key
            yield from named_values(str(key), member)
    elif isinstance(value, list):
        for member in value:
            yield from named_values(name, member)
    elif value is not None:
        yield name, value
