"""Encodes events as outgoing messages, and sends outcomes to the senders that ask for them."""

from functools import cache
from typing import Any

from domain.messages import Event
from persistence.aggregates.identity_map import SavedEvent
from persistence.stored_messages import OutgoingMessage
from persistence.unit_of_work import UnitOfWork
from persistence.waiting.kinds import ReplyAddress
from schemas.codec import EncodedEvent
from worker.amqp import wire
from worker.amqp.declarations import dead_letter_queue_name, subscription_queue_declaration
from worker.amqp.wire import ReceivedMessage, select_correlation_headers
from worker.component import Component
from worker.processing.decoding import DecodedMessage
from worker.processing.headers import valid_trace_headers
from worker.runtime.logger import log


class OutcomeOutboxWriter:
    """Turns events into messages, and adds outcomes to the outbox of one unit of work."""

    def __init__(self, component: Component, unit: UnitOfWork) -> None:
        self._component = component
        self._settings = component.settings
        self._unit = unit

    def encode_aggregate_event(
        self, saved: SavedEvent, cause: ReceivedMessage
    ) -> list[OutgoingMessage]:
        """Return the messages of an aggregate's event, one for each version, the oldest first.

        An old subscriber reads the first message. It ignores the others as repeats, because they
        have the same event id and aggregate version.
        """
        aggregate_headers = {
            "aggregate-type": saved.aggregate_type,
            "aggregate-id": str(saved.aggregate_id),
            "aggregate-version": saved.aggregate_version,
        }
        versions = self._component.codec.encode_versions(saved.event)
        return [
            self._build_message(encoded, saved.event, cause, aggregate_headers)
            for encoded in versions
        ]

    def encode_outcome(
        self, event: Event, cause: ReceivedMessage, version: int | None = None
    ) -> OutgoingMessage:
        """Return the message of an outcome that no aggregate produced, such as a rejection.

        Args:
            event: The outcome.
            cause: The message of the command.
            version: The version of the command's aggregate, if it is known.
        """
        headers = {} if version is None else {wire.NEW_AGGREGATE_VERSION_HEADER: version}
        return self._build_message(self._component.codec.encode(event), event, cause, headers)

    def _build_message(
        self,
        encoded: EncodedEvent,
        event: Event,
        cause: ReceivedMessage,
        own_headers: dict[str, Any],
    ) -> OutgoingMessage:
        """Build the outgoing message of an encoded event, with its ids, timestamp and headers.

        A new header must also be named in the catalogue (worker/tooling/contract), among the
        reserved headers (worker/amqp), in docs/reference/wire-format.md, and in the console if
        everybody may see it.
        """
        type_, schema_version, body = encoded
        # The AMQP property cannot hold a time before 1970. The body has the exact one.
        timestamp = max(0, int(event.timestamp.timestamp()))
        event_id = str(event.event_id)
        command_id = str(event.command_id) if event.command_id else None
        correlation_id = cause.correlation_id or command_id or cause.message_id or event_id
        headers = select_correlation_headers(cause.headers, self._settings.correlation_headers)
        if command_id:
            headers[wire.CAUSATION_HEADER] = command_id
        headers |= {
            wire.SCHEMA_VERSION_HEADER: schema_version,
            **own_headers,
            **valid_trace_headers(cause.headers),
        }
        tracing = self._component.tracing
        if tracing.is_enabled:
            headers |= tracing.trace_outgoing_message(
                self._settings.event_exchange, type_, event_id
            )
        return OutgoingMessage(type_, body, event_id, correlation_id, timestamp, headers)

    def is_own_queue(self, queue: str) -> bool:
        """Tell whether this component consumes the queue, so that no reply may go there."""
        settings = self._settings
        if queue in (settings.command_queue, dead_letter_queue_name(settings)):
            return True
        if not self._component.definition.subscriptions:
            return False
        return queue == subscription_queue_declaration(settings.component_name).name

    def reply(self, item: DecodedMessage, outcome: OutgoingMessage) -> None:
        """Send the outcome to each reply address of a command, each with its own correlation id."""
        if not (item.message.reply_to or item.row):
            return
        addresses = [ReplyAddress(item.message.reply_to, item.message.correlation_id)]
        if item.row:
            addresses += self._unit.waiting.reply_addresses(item.row)
        for reply_to, correlation_id in addresses:
            if reply_to and self.is_own_queue(reply_to):
                _warn_of_reply_to_own_queue(reply_to)
            elif reply_to:
                reply = outcome._replace(correlation_id=correlation_id or outcome.correlation_id)
                self._unit.outbox.add(reply, reply_to=reply_to)


@cache
def _warn_of_reply_to_own_queue(queue: str) -> None:
    log.warning("a sender's reply_to is our own queue; no replies go there", queue=queue)
