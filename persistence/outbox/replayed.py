"""Returns the messages of dead letters to the outbox, in rows that their replay can follow."""

from collections.abc import Collection
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.bulk import plan_writes
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import translate_driver_errors
from persistence.outbox.publications import EncodedPublication, PublicationStore
from persistence.outbox.store import Outbox
from persistence.stored_messages import OutgoingMessage
from persistence.tables import outbox, outbox_publications


class OutboxPlace(NamedTuple):
    """The row of an event or a reply, or else that of a publication."""

    outbox_id: int | None = None
    publication_id: int | None = None


def return_message(
    transaction: Transaction,
    component_name: str,
    message: OutgoingMessage,
    reply_to: str | None,
    aggregate_id: UUID | None,
) -> OutboxPlace:
    """Insert an event or a reply at once."""
    buffer = Outbox(transaction, component_name)
    buffer.add(message, reply_to=reply_to, aggregate_id=aggregate_id)
    return OutboxPlace(outbox_id=_insert(transaction, buffer))


def return_publication(
    transaction: Transaction, component_name: str, publication: EncodedPublication, now: datetime
) -> OutboxPlace:
    """Insert a publication at once."""
    buffer = PublicationStore(transaction, component_name)
    buffer.add(publication, now)
    return OutboxPlace(publication_id=_insert(transaction, buffer))


def is_unsent(
    outbox_id: sa.ColumnElement[int], publication_id: sa.ColumnElement[int]
) -> sa.ColumnElement[bool]:
    """Build the condition that the row of an `OutboxPlace` is still there."""
    # The offset makes PostgreSQL look up each id. Else it may read a whole backlog.
    messages = sa.select(outbox.c.id).where(outbox.c.id == outbox_id)
    own_id = outbox_publications.c.id
    publications = sa.select(own_id).where(own_id == publication_id)
    return sa.exists(messages.offset(0)) | sa.exists(publications.offset(0))


def read_exchanges(database: Database, publication_ids: Collection[int]) -> set[str]:
    """Return the exchanges for which any of these publications still wait."""
    columns = outbox_publications.c
    query = sa.select(columns.exchange).where(columns.id.in_(publication_ids))
    return {exchange for (exchange,) in database.read(query)}


def _insert(transaction: Transaction, buffer: Outbox | PublicationStore) -> int:
    """Insert a buffer's only row, have the commit wake the relay, and return the row's id."""
    table = buffer.pending_inserts.table
    (row,) = buffer.pending_inserts.rows
    with translate_driver_errors():
        row_id = transaction.execute(table.insert().returning(table.c.id), row).scalar_one()
        for notify in plan_writes(transaction, [], buffer.notifications):
            notify()
    return int(row_id)
