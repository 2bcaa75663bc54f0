"""Reads incoming commands for operators."""

from uuid import UUID

from persistence.aggregates.reference import AggregateReference
from persistence.engine.database import Database
from persistence.incoming.rows import IncomingRow
from persistence.incoming.search import IncomingSearch
from schemas.codec import uuid_or_none
from schemas.errors import Undecodable
from schemas.json_body import parse_json_body
from worker.amqp.wire import ReceivedMessage
from worker.component import Component
from worker.operations.aggregate_lookup import aggregate_of_command, find_aggregate
from worker.operations.decoding import decode_old_version, needs_upcaster
from worker.processing.decoding import inspect_message
from worker.processing.incoming import body_bytes_to_read, message_from_row


def open_incoming_search(component: Component, database: Database) -> IncomingSearch:
    """Create a search that reads as much of each body as a consumer would."""
    settings = component.settings
    max_body_bytes = body_bytes_to_read(settings.max_message_bytes)
    known: dict[int, AggregateReference | None] = {}  # An old version costs a child process.

    def aggregate_of_row(row: IncomingRow) -> AggregateReference | None:
        if row.id not in known:
            known[row.id] = _aggregate_of_row(component, row)
        return known[row.id]

    return IncomingSearch(database, settings.component_name, max_body_bytes, aggregate_of_row)


def is_incoming(component: Component, database: Database, command_id: UUID) -> bool:
    """Tell whether one of the oldest incoming commands has this id."""
    for row in open_incoming_search(component, database).rows_mentioning(command_id):
        message = message_from_row(row, correlation_headers=())
        if inspect_message(component, message).command_id == command_id:
            return True
    return False


def _aggregate_of_row(component: Component, row: IncomingRow) -> AggregateReference | None:
    message = message_from_row(row, correlation_headers=())
    stored = message.to_stored_command()
    if not needs_upcaster(component, message):
        return find_aggregate(component, stored)
    command = decode_old_version(component, stored)
    if command:
        return aggregate_of_command(component, command)
    # In the JSON of an old version, the id is guessed. A wrong guess would erase another's row.
    return None if _has_several_uuids(message) else find_aggregate(component, stored)


def _has_several_uuids(message: ReceivedMessage) -> bool:
    try:
        content = parse_json_body(message.body)
    except Undecodable:  # Such a body has no fields.
        return False
    values = (value for name, value in content.items() if name != "command_id")
    return len(set(map(uuid_or_none, values)) - {None}) > 1
