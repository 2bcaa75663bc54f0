"""Reads incoming commands for operators."""

from functools import partial
from uuid import UUID

from persistence.aggregates.reference import AggregateReference
from persistence.engine.database import Database
from persistence.incoming.rows import IncomingRow
from persistence.incoming.search import IncomingSearch
from worker.component import Component
from worker.operations.aggregate_lookup import aggregate_of_command, find_aggregate
from worker.operations.decoding import decode_old_version
from worker.processing.incoming import body_bytes_to_read, message_from_row
from worker.processing.inspection import inspect_message


def open_incoming_search(component: Component, database: Database) -> IncomingSearch:
    """Create a search that reads as much of each body as a consumer would."""
    settings = component.settings
    max_body_bytes = body_bytes_to_read(settings.max_message_bytes)
    aggregate_of_row = partial(_aggregate_of_row, component)
    return IncomingSearch(database, settings.component_name, max_body_bytes, aggregate_of_row)


def is_incoming(component: Component, database: Database, command_id: UUID) -> bool:
    """Tell whether one of the oldest incoming commands has this id."""
    for row in open_incoming_search(component, database).rows_mentioning(command_id):
        message = message_from_row(row, correlation_headers=())
        if inspect_message(component, message).command_id == command_id:
            return True
    return False


def _aggregate_of_row(component: Component, row: IncomingRow) -> AggregateReference | None:
    stored = message_from_row(row, correlation_headers=()).to_stored_command()
    # In the JSON of an old version, the id could only be guessed.
    command = decode_old_version(component, stored)
    return aggregate_of_command(component, command) or find_aggregate(component, stored)
