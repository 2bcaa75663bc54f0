"""Puts the publications of a command in order, fills in their defaults, and encodes them."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from operator import itemgetter
from typing import Any
from uuid import UUID, uuid5

from domain.messages import Command
from domain.publication import (
    OPTIONAL_PROPERTIES,
    Publication,
    checked_headers,
    encode_body,
    is_mandatory,
)
from persistence.aggregates.identity_map import SavedEvent
from persistence.aggregates.repository import AddedPublication
from persistence.outbox.publications import EncodedPublication
from worker.component import Component


class UnlistedExchange(Exception):
    """No relay would send a publication, so the attempt of its command fails."""

    def __init__(self, exchange: str) -> None:
        super().__init__(
            f"A publication names the exchange {exchange!r}. Add that to PUBLICATION_EXCHANGES."
        )


class PublicationEncoder:
    """Encodes the publications of one command. Stores nothing."""

    def __init__(
        self, component: Component, command: Command, correlation_id: str | None, now: datetime
    ) -> None:
        self._component = component
        self._command = command
        self._correlation_id = correlation_id or str(command.command_id)
        self._timestamp = int(now.timestamp())

    def encode(
        self,
        of_handler: Sequence[AddedPublication],
        by_reaction: Mapping[str, Sequence[tuple[int, Publication]]],
        events: Sequence[SavedEvent],
    ) -> list[EncodedPublication]:
        """Return the handler's publications, and then those of the reactions, event by event.

        Args:
            of_handler: Those that the handler has added.
            by_reaction: Those of each reaction, with the positions of their events.
            events: The events of the command.

        Raises:
            UnlistedExchange: An exchange is not in `PUBLICATION_EXCHANGES`.
        """
        own = [
            self._encode_one(added, self._derive_id("", number))
            for number, added in enumerate(of_handler)
        ]
        answers = sorted(self._encode_answers(by_reaction, events), key=itemgetter(0))
        return own + [encoded for _, encoded in answers]

    def _encode_answers(
        self,
        by_reaction: Mapping[str, Sequence[tuple[int, Publication]]],
        events: Sequence[SavedEvent],
    ) -> Iterator[tuple[int, EncodedPublication]]:
        for name, publications in by_reaction.items():
            for number, (position, publication) in enumerate(publications):
                event = events[position]
                added = AddedPublication(publication, event.aggregate_type, event.aggregate_id)
                yield position, self._encode_one(added, self._derive_id(name, number))

    def _derive_id(self, reaction_name: str, number: int) -> UUID:
        """Count within each reaction, so that a new one changes no other id."""
        # Two components may get the same command, and publish to the same exchange.
        component_name = self._component.settings.component_name
        return uuid5(self._command.command_id, f"{component_name} {reaction_name} {number}")

    def _encode_one(self, added: AddedPublication, message_id: UUID) -> EncodedPublication:
        publication = added.publication
        if publication.exchange not in self._component.definition.publication_exchanges:
            raise UnlistedExchange(publication.exchange)
        aggregate_id = added.aggregate_id
        if aggregate_id is None:
            aggregate_id = self._component.aggregate_id(self._command)
        return EncodedPublication(
            exchange=publication.exchange,
            routing_key=publication.routing_key,
            mandatory=is_mandatory(publication),
            properties=self._properties_of(publication, message_id),
            body=encode_body(publication.body),
            is_json=not isinstance(publication.body, bytes),
            aggregate_type=added.aggregate_type,
            aggregate_id=str(aggregate_id),
            command_id=self._command.command_id,
        )

    def _properties_of(self, publication: Publication, message_id: UUID) -> dict[str, Any]:
        properties = {
            "message_id": str(message_id),
            "correlation_id": self._correlation_id,
            "timestamp": self._timestamp,
            # The project may have changed them since, and a bad one would fail the whole batch.
            "headers": checked_headers(publication.headers),
        }
        if not isinstance(publication.body, bytes):
            properties["content_type"] = "application/json"
        for name in OPTIONAL_PROPERTIES:
            if (value := getattr(publication, name)) is not None:
                properties[name] = value
        return properties
