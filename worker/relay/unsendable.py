"""Turns a message that cannot be published into a dead letter, and back into a row."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any
from uuid import UUID

from domain.publication import checked_name, needs_queue
from persistence.aggregates.reference import AGGREGATE_ID_HEADER, AGGREGATE_TYPE_HEADER
from persistence.batches.batch import Batch
from persistence.dead_letters.store import (
    DEAD_LETTER_KIND_UNSENDABLE,
    PUBLICATION_PROPERTY,
    DeadLetter,
    DeadLetterView,
    masked_dead_letter_columns,
)
from persistence.operations.replays import read_first_failures, record_message_failure
from persistence.outbox.publications import EncodedPublication, PublicationRow
from persistence.outbox.replayed import OutboxPlace, return_message, return_publication
from persistence.outbox.store import OutboxRow
from persistence.stored_messages import OutgoingMessage, StoredCommand
from schemas.codec import uuid_or_none
from worker.amqp.verbatim import ENCODED_PROPERTY
from worker.amqp.wire import CAUSATION_HEADER, to_storable_text
from worker.component import Component
from worker.processing.log_lines import outgoing_message_log_line
from worker.runtime.exceptions import NotReplayable
from worker.runtime.logs.logger import log

NO_QUEUE_REASON = "It is mandatory, and no queue has taken it."
_ADVICE_FOR_CALLBACK = " A callback gets no `UnroutableError`. Bind a queue, and replay it."

# A property of the dead letter: `event` or `reply`. A command has none.
_SENT_AS_PROPERTY = "sent-as"


def is_outgoing(properties: Mapping[str, Any]) -> bool:
    """Tell by its properties whether a dead letter is an event, a reply or a publication."""
    return _SENT_AS_PROPERTY in properties or PUBLICATION_PROPERTY in properties


def return_to_outbox(component: Component, batch: Batch, letter: DeadLetterView) -> OutboxPlace:
    """Put the event, reply or publication of a dead letter back for the relay.

    Raises:
        NotReplayable: It is a publication that cannot be sent.
    """
    scope = (batch.transaction, component.settings.component_name)
    properties = letter.properties
    if PUBLICATION_PROPERTY in properties:
        return return_publication(*scope, publication_in(component, letter), batch.now())
    content = {"type": letter.type or "", "body": letter.body.decode()}
    message = OutgoingMessage.from_stored(properties | content)
    aggregate_id = uuid_or_none(properties["aggregate_id"])
    return return_message(*scope, message, properties["reply_to"], aggregate_id)


def _add_dead_letters(batch: Batch, letters: Mapping[OutboxPlace, DeadLetter]) -> None:
    """Store the dead letters of deleted rows, and tell the replays that had sent any of them."""
    first_failures = read_first_failures(batch.transaction, letters.keys())
    for place, letter in letters.items():
        if place not in first_failures:
            batch.dead_letters.add(letter)
            continue
        # The next replay sorts by the first of these, so the message keeps its place in the order.
        attempts = [first_failures[place], batch.now().isoformat()]
        batch.dead_letters.add(replace(letter, attempts=attempts))
        cause = masked_dead_letter_columns(letter)["fingerprint"]
        record_message_failure(batch.transaction, place, cause)


# Events and replies


def give_up_message(component: Component, row: OutboxRow, kind: str, reason: str) -> bool:
    """Replace an event or a reply by a dead letter; return False if the row was already gone."""
    body = row.message.body.encode(errors="surrogatepass")
    dead_letter = DeadLetter(
        kind=DEAD_LETTER_KIND_UNSENDABLE,
        reason=to_storable_text(reason),
        command=StoredCommand(body, _dead_letter_properties_of_row(row, kind)),
        command_id=uuid_or_none(row.headers.get(CAUSATION_HEADER)),
        type=row.message.type,
    )
    with component.open_batch() as batch:
        if not batch.outbox.delete_by_ids([row.id]):
            return False
        _add_dead_letters(batch, {OutboxPlace(outbox_id=row.id): dead_letter})
        batch.commit()
    log_event = f"this {kind} cannot be sent and is set aside"
    short_reason = reason.partition(":")[0]  # The rest may contain a sender's data.
    log.error(**outgoing_message_log_line(component, row, log_event, reason=short_reason))
    return True


def _dead_letter_properties_of_row(row: OutboxRow, kind: str) -> dict[str, Any]:
    message = row.message
    properties = {_SENT_AS_PROPERTY: kind, **message._asdict(), "reply_to": row.reply_to}
    properties["aggregate_id"] = row.aggregate_id and str(row.aggregate_id)
    del properties["type"], properties["body"]  # A dead letter has columns for them.
    try:
        json.dumps(message.headers, allow_nan=False)
    except ValueError, RecursionError:  # JSON cannot express them, such as an infinite number.
        properties["headers"] = to_storable_text(message.headers)
    return properties


# Publications


def set_publications_aside(
    component: Component, rows: Sequence[PublicationRow], reason: str
) -> int:
    """Replace publications by dead letters, and return how many of them were still there."""
    with component.open_batch() as batch:
        removed = batch.publications.remove(rows)
        letters = {
            OutboxPlace(publication_id=row.id): _to_dead_letter(row.publication, reason)
            for row in removed
        }
        _add_dead_letters(batch, letters)
        batch.commit()
    return len(removed)


def _to_dead_letter(publication: EncodedPublication, reason: str) -> DeadLetter:
    # Its own properties stand apart, so that nothing takes it for a command or an event.
    properties = {
        "headers": {
            AGGREGATE_TYPE_HEADER: publication.aggregate_type,
            AGGREGATE_ID_HEADER: publication.aggregate_id,
        },
        PUBLICATION_PROPERTY: {
            "exchange": publication.exchange,
            "routing_key": publication.routing_key,
            "mandatory": publication.mandatory,
            "properties": publication.properties,
        },
    }
    own: object = publication.properties  # Another program may have written the row.
    type_ = own.get("type") if isinstance(own, dict) else None
    subject = f"A publication for the exchange {publication.exchange!r}"
    if reason == NO_QUEUE_REASON:  # The filter by text can then select those that a binding takes.
        subject += f" with the routing key {publication.routing_key!r}"
    if reason == NO_QUEUE_REASON and isinstance(own, dict) and ENCODED_PROPERTY in own:
        reason += _ADVICE_FOR_CALLBACK
    return DeadLetter(
        kind=DEAD_LETTER_KIND_UNSENDABLE,
        reason=to_storable_text(f"{subject}. {reason}"),
        command=StoredCommand(publication.body, properties),
        command_id=publication.command_id,
        type=None if type_ is None else to_storable_text(type_),
    )


def publication_in(component: Component, letter: DeadLetterView) -> EncodedPublication:
    """Return the publication that a dead letter holds.

    Raises:
        NotReplayable: Its exchange is not listed, or it has been edited and is incomplete.
    """
    try:
        stored = letter.properties[PUBLICATION_PROPERTY]
        headers = letter.properties["headers"]
        properties = dict(stored["properties"])
        # It has waited, and a replay before its subscriber is bound must not lose it.
        is_needed = needs_queue(stored["exchange"], properties.get("headers"))
        publication = EncodedPublication(
            exchange=stored["exchange"],
            routing_key=checked_name(stored["routing_key"], "The routing key"),
            mandatory=bool(stored["mandatory"]) or is_needed,
            properties=properties,
            body=letter.body,
            is_json=False,
            aggregate_type=to_storable_text(headers[AGGREGATE_TYPE_HEADER]),
            aggregate_id=to_storable_text(headers[AGGREGATE_ID_HEADER]),
            command_id=UUID(str(letter.command_id)),
        )
    except (KeyError, TypeError, ValueError) as error:
        raise NotReplayable("It is a publication whose properties are damaged.") from error
    if publication.exchange not in component.definition.relayed_exchanges:
        raise NotReplayable(
            f"Its exchange {publication.exchange!r} is not in PUBLICATION_EXCHANGES."
        )
    return publication
