"""Gives `forget` the schemas of stored messages, and the aggregates of waiting commands."""

from collections import Counter
from collections.abc import Mapping, Sequence
from functools import cache, partial
from typing import Any
from uuid import UUID

from persistence.inbox.encoding import Subject
from persistence.inbox.erasure import read_subjects
from persistence.search.person_search import Declarations, Outline
from persistence.waiting.encoding import RetryHeaders, decode_origin, role_in_search
from persistence.waiting.kinds import FromEvent
from persistence.waiting.reports.reader import WaitingCommands
from schemas.base import MessageSchema
from schemas.builtin import BUILTIN_SCHEMAS
from schemas.outlines import field_names_of_schema, outline_of_schema
from worker.component import Component
from worker.definition.task_handler import derive_task_schemas
from worker.operations.report_items import describe_waiting_command
from worker.processing.headers import read_schema_version
from worker.processing.incoming import CORRELATION_ID_HEADER, DATABASE_SENDER
from worker.processing.translation import find_subscription

_outline_of = cache(outline_of_schema)

_SchemasByTypeAndVersion = Mapping[tuple[str, int | None], MessageSchema]


def declarations_of(component: Component) -> Declarations:
    """Collect the names and the schemas of all messages. No code of the project sees a message."""
    definition = component.definition
    schema_classes = [*BUILTIN_SCHEMAS]
    for aggregate in definition.entries:
        schema_classes += aggregate.schemas
    for handler in definition.task_handlers:
        schema_classes += derive_task_schemas(handler)
    schemas: _SchemasByTypeAndVersion = {
        (each.type, each.version): each() for each in schema_classes
    }

    names = {CORRELATION_ID_HEADER, *component.settings.correlation_headers}
    types = {component.settings.component_name, DATABASE_SENDER}
    for schema in schemas.values():
        names |= field_names_of_schema(schema)
        types.add(schema.type)
    for subscription in definition.subscriptions:
        names |= {subscription.key or "", *field_names_of_schema(subscription.schema)}
        types.add(subscription.name or "")
    return Declarations(names, types, partial(_find_outline, component, schemas), role_in_search)


def _find_outline(
    component: Component, schemas: _SchemasByTypeAndVersion, type_: str, headers: Mapping[str, Any]
) -> Outline:
    origin = decode_origin(headers)
    retry_headers = RetryHeaders(headers)
    if retry_headers.is_foreign_event and isinstance(origin, FromEvent):
        subscriptions = component.definition.subscriptions
        published_type = str(retry_headers.published_type(type_))
        subscription = find_subscription(subscriptions, origin, published_type, headers)
        return _outline_of(subscription.schema) if subscription else {}
    version = read_schema_version(headers)
    # Only the codec knows the types of give-up tasks.
    if version is not None and component.codec.command_class(type_, version):
        return _outline_of(component.codec.command_schema(type_, version))
    schema = schemas.get((type_, version))
    return _outline_of(schema) if schema else {}


def count_commands_by_aggregate(
    component: Component, waiting: WaitingCommands, command_ids: Sequence[UUID]
) -> Counter[Subject]:
    """Count waiting commands by the aggregate that has them in its history, if there is one."""
    subjects = read_subjects(waiting.database, waiting.component_name, command_ids)
    counts = Counter(subjects.values())
    # The inbox may lack the subject of an old command.
    for batch in waiting.batches([each for each in command_ids if each not in subjects]):
        for row in waiting.find_many(batch):
            if subject := describe_waiting_command(component, row).subject:
                counts[subject] += 1
    return counts
