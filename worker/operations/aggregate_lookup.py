"""Find the aggregate that an operator names, or that a stored message belongs to."""

from collections.abc import Hashable, Sequence
from dataclasses import replace
from functools import partial
from typing import Any
from uuid import UUID

from domain.ids import AggregateId
from domain.messages import Command
from persistence.aggregates.reference import (
    AGGREGATE_ID_HEADER,
    AGGREGATE_KEY_PROPERTY,
    AGGREGATE_TYPE_HEADER,
    AggregateReference,
    DeadMessage,
)
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.dead_letters.store import DeadLetterView
from persistence.stored_messages import StoredCommand
from schemas.base import CommandSchema
from schemas.codec import uuid_or_none
from schemas.errors import Undecodable
from schemas.json_body import parse_json_body
from worker.amqp.wire import ReceivedMessage, message_from_stored_command
from worker.component import Component
from worker.definition.aggregate import Aggregate
from worker.definition.entry import Entry
from worker.definition.service import ONLY_KEY, describe_missing_view
from worker.operations.decoding import UNSAFE_DEAD_LETTER_KINDS, decode_stored_command
from worker.operations.foreign_events import stored_foreign_event
from worker.processing.decoding import aggregate_id_in_body, aggregate_of_message_type
from worker.processing.headers import read_schema_version
from worker.processing.translation import EventTranslator
from worker.relay.unsendable import is_outgoing
from worker.runtime.exceptions import InvalidInput


def parse_aggregate_id(
    component: Component, text: str, aggregate_type: str | None = None
) -> list[AggregateReference]:
    """Return the aggregates that an operator can mean by an id: one of each kind that takes it.

    Ids are compared exactly, so `7` does not match `007`, and `LAMP` does not match `lamp`. Order 7
    and invoice 7 are different aggregates, and so are two kinds with the same UUID.

    Raises:
        InvalidInput: There is no such kind of aggregate, or the text is no id of any that is meant.
    """
    references = []
    problems = []
    for aggregate in _aggregates_of_type(component, aggregate_type):
        try:
            references.append(_reference_to(component, aggregate, aggregate.parse_id(text)))
        except ValueError as error:
            problems.append(str(error))
    if not references:
        raise InvalidInput(problems[0] if problems else "This component has no aggregates.")
    return references


def possible_aggregates(
    component: Component, text: str, aggregate_type: str | None = None
) -> list[AggregateReference]:
    """Return the aggregates that a text may name, if it is an id at all."""
    try:
        return parse_aggregate_id(component, text, aggregate_type)
    except InvalidInput:
        return []


def has_only_uuids(references: Sequence[AggregateReference]) -> bool:
    """Return whether none of the aggregates has an integer or a text as its id."""
    return all(isinstance(reference.id, UUID) for reference in references)


def restrict_to_aggregate(
    selection: DeadLetterSelection,
    component: Component,
    text: str,
    aggregate_type: str | None = None,
) -> DeadLetterSelection:
    """Narrow a selection to the dead letters of the aggregate with this id.

    A UUID without a kind also selects the dead letters that only mention it, such as those whose
    body is no JSON. Any other id must be that of the message's own aggregate.

    A foreign event belongs to the aggregate of its command, so it must be possible to translate it.

    Raises:
        InvalidInput: There is no such kind of aggregate, or the text is no valid id.
    """
    uuid = uuid_or_none(text)
    if aggregate_type is None and uuid is not None:
        is_canonical = text == str(uuid)
        if is_canonical or has_only_uuids(possible_aggregates(component, text)):
            return replace(selection, aggregate=uuid)
    references = parse_aggregate_id(component, text, aggregate_type)
    return replace(
        selection,
        aggregate=str(references[0].id) if has_only_uuids(references) else text,
        aggregate_type=aggregate_type,
        is_of_aggregate=partial(_belongs_to_any, component, references),
    )


def _belongs_to_any(
    component: Component, references: Sequence[AggregateReference], stored: StoredCommand
) -> bool:
    return any(belongs_to(component, reference, stored) for reference in references)


def belongs_to(component: Component, aggregate: AggregateReference, stored: StoredCommand) -> bool:
    """Return whether a stored message is a command for this aggregate, or its event."""
    key = kept_aggregate_key(stored)
    if key is None or is_outgoing(stored.properties):
        return find_aggregate(component, stored) == aggregate
    if key != aggregate.key:
        return False
    message_type = message_from_stored_command(stored).type
    is_key_of_one_kind = not isinstance(aggregate.id, UUID)
    return is_key_of_one_kind or _owns_type(component, aggregate.type, message_type)


def kept_aggregate_key(stored: StoredCommand | DeadLetterView) -> UUID | None:
    """Return the key of a dead letter's aggregate, if it was kept because the body lacks it."""
    return uuid_or_none(stored.properties.get(AGGREGATE_KEY_PROPERTY))


def find_aggregate(component: Component, stored: StoredCommand) -> AggregateReference | None:
    """Return the aggregate of a waiting command or of a dead letter, or None if that is unknown.

    An invalid or unknown command has an aggregate too, if its type and its key show that.
    A foreign event has that of its command, provided that it can be translated. The project's code
    sees only a `DeadMessage` of a kind that a consumer has survived.
    """
    if is_outgoing(stored.properties):
        return _aggregate_of_event(component, stored.properties.get("headers"))
    is_safe = isinstance(stored, DeadMessage) and stored.kind not in UNSAFE_DEAD_LETTER_KINDS
    event = stored_foreign_event(stored)
    if event is not None and not event.callback_command:
        command = EventTranslator(component).decode(event).command if is_safe else None
    else:
        command = decode_stored_command(component, stored).command if is_safe else None
        if command is None:
            return _aggregate_in_json(component, message_from_stored_command(stored))
    return aggregate_of_command(component, command)


def aggregate_of_command(
    component: Component, command: Command | None
) -> AggregateReference | None:
    """Return the aggregate that a decoded command is for, if it has one."""
    aggregate = component.aggregate_for(command)
    aggregate_id = component.aggregate_id(command)
    if aggregate is None or aggregate_id is None:
        return None
    return _reference_to(component, aggregate, aggregate_id)


def aggregate_of_dead_letter(
    component: Component, letter: DeadLetterView
) -> AggregateReference | None:
    """Return the aggregate of a dead letter, or None if that is unknown."""
    return find_aggregate(component, DeadMessage(letter.body, letter.properties, letter.kind))


def aggregate_key_of_dead_letter(component: Component, letter: DeadLetterView) -> Hashable:
    """Return a key that the dead letters of one aggregate share, so a replay keeps their order.

    The key is the aggregate's name and id for a command, and the aggregate's id for an event. If
    the aggregate is unknown, it is the id of the dead letter. So it is for a publication, whose
    order the relay keeps.
    """
    if is_outgoing(letter.properties):
        return letter.properties.get(AGGREGATE_KEY_PROPERTY) or letter.id
    aggregate = aggregate_of_dead_letter(component, letter)
    return (aggregate.type, aggregate.id) if aggregate else letter.id


def type_prefix(message_type: str) -> str:
    """Return the part of a message type before its last dot: `order` for `order.Expire`."""
    return message_type.rpartition(".")[0]


def possible_owners(component: Component, message_type: str | None) -> list[Entry]:
    """Return the kinds of aggregate that a command of this type may be for.

    A type that this release does not know counts for the kinds whose commands have its prefix.
    """
    if message_type is None:
        return []
    owners = []
    namesakes = []
    for aggregate in component.entries:
        types = {each.type for each in aggregate.schemas if issubclass(each, CommandSchema)}
        if message_type in types:
            owners.append(aggregate)
        if type_prefix(message_type) in {aggregate.name, *map(type_prefix, types)}:
            namesakes.append(aggregate)
    return owners or namesakes


def _owns_type(component: Component, aggregate_type: str, message_type: str | None) -> bool:
    """Tell whether a type may be that of a command for this kind. One without an owner may be."""
    owners = possible_owners(component, message_type)
    return not owners or any(each.name == aggregate_type for each in owners)


def _aggregate_of_event(component: Component, headers: Any) -> AggregateReference | None:
    if not isinstance(headers, dict) or AGGREGATE_ID_HEADER not in headers:
        return None
    text = str(headers[AGGREGATE_ID_HEADER])
    references = possible_aggregates(component, text, str(headers.get(AGGREGATE_TYPE_HEADER)))
    return references[0] if references else None


def _aggregate_in_json(component: Component, message: ReceivedMessage) -> AggregateReference | None:
    """Return the aggregate that the JSON of a command names, without running the project's code."""
    known = aggregate_of_message_type(component, message)
    aggregate_id = aggregate_id_in_body(component, message)
    if known is not None and aggregate_id is not None:
        return _reference_to(component, known, aggregate_id)
    try:
        content = parse_json_body(message.body)
    except Undecodable:  # A body that is no JSON names no aggregate.
        return None
    for aggregate in possible_owners(component, message.type):
        if not aggregate.keys:
            return _reference_to(component, aggregate, ONLY_KEY)
        value = content.get(_key_name_in_body(aggregate, message))
        if type(value) not in (int, str):
            continue
        if references := possible_aggregates(component, str(value), aggregate.name):
            return references[0]
    return None


def _key_name_in_body(aggregate: Entry, message: ReceivedMessage) -> str:
    """Return the JSON key of the aggregate's id in a command, whose schema may have renamed it."""
    version = read_schema_version(message.headers)
    for schema in aggregate.schemas:
        if schema.type == message.type and schema.version == version:
            return schema().wire_name(aggregate.keys[0])
    return aggregate.keys[0]


def _aggregates_of_type(component: Component, aggregate_type: str | None) -> Sequence[Entry]:
    """Return the kind of aggregate with this name, or all kinds if no name is given."""
    if aggregate_type is None:
        return component.entries
    return [_entry_of_type(component, aggregate_type)]


def aggregate_of_type(component: Component, aggregate_type: str) -> Aggregate:
    """Return the kind of aggregate with this name. Raise `InvalidInput` if there is none."""
    entry = _entry_of_type(component, aggregate_type)
    if not isinstance(entry, Aggregate):
        raise InvalidInput(describe_missing_view(entry.name))
    return entry


def _entry_of_type(component: Component, aggregate_type: str) -> Entry:
    for aggregate in component.entries:
        if aggregate.name == aggregate_type:
            return aggregate
    choices = ", ".join(sorted(aggregate.name for aggregate in component.entries))
    raise InvalidInput(f"There is no aggregate type {aggregate_type!r}. Choose from: {choices}.")


def _reference_to(
    component: Component, aggregate: Entry, aggregate_id: AggregateId
) -> AggregateReference:
    owns_type = partial(_owns_type, component, aggregate.name)
    table_name = aggregate.mapping.table.name if isinstance(aggregate, Aggregate) else None
    return AggregateReference(aggregate.name, aggregate_id, table_name, owns_type)
