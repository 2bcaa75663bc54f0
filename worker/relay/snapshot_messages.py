"""Builds the messages of a snapshot."""

from collections.abc import Mapping
from typing import Any, NamedTuple
from uuid import UUID, uuid5

from domain.ids import AggregateId
from domain.messages import CommandID, Event, EventID, Snapshot, SnapshotSent
from persistence.operations.replays import SnapshotRequest
from persistence.operations.snapshot_progress import SnapshotProgress
from persistence.stored_messages import OutgoingMessage
from schemas import EventSchema
from schemas.codec import EncodedEvent, MessageCodec
from schemas.json_body import to_compact_json
from worker.amqp.wire import SCHEMA_VERSION_HEADER
from worker.definition.aggregate import Aggregate

_REMOVED_AGGREGATE_EVENT_SCHEMA = EventSchema()


class SnapshotMessage(NamedTuple):
    """One message of a snapshot, with the name of the subscriber's queue that receives it."""

    reply_to: str
    message: OutgoingMessage

    @property
    def id(self) -> str:
        return self.message.message_id

    @property
    def headers(self) -> dict[str, Any]:
        return self.message.headers


class SnapshotMessageBuilder:
    """Builds the messages of one snapshot. A message that is built again has the same id."""

    def __init__(self, codec: MessageCodec, request: SnapshotRequest, command_id: UUID) -> None:
        self._codec = codec
        self._request = request
        self._command_id = command_id

    def of_stored(
        self, aggregate: Aggregate, aggregate_id: AggregateId, state: Mapping[str, Any]
    ) -> SnapshotMessage:
        """Build the snapshot message with an aggregate's state. Project code may raise anything."""
        assert aggregate.snapshot_class  # Otherwise the snapshot would not have begun.
        version = state["version"]
        values = {name: state[name] for name in aggregate.view.__dataclass_fields__}
        event = aggregate.snapshot_class(
            **self._command_and_event_ids((aggregate.name, aggregate_id, version)), **values
        )
        headers = _aggregate_headers(aggregate.name, aggregate_id, version)
        return self._build_message(event, self._codec.encode(event), headers)

    def of_removed(self, kind: str, aggregate_id: AggregateId, version: int) -> SnapshotMessage:
        """Build the snapshot message that reports a removed aggregate and its last version."""
        event = Snapshot(**self._command_and_event_ids((kind, aggregate_id, version)))
        encoded = (
            f"{kind}.Snapshot",
            1,
            to_compact_json(_REMOVED_AGGREGATE_EVENT_SCHEMA.write(event)),
        )
        headers = _aggregate_headers(kind, aggregate_id, version) | {"aggregate-removed": True}
        return self._build_message(event, encoded, headers)

    def last(self, progress: SnapshotProgress) -> SnapshotMessage:
        """Build the message that ends the snapshot."""
        event = SnapshotSent(
            aggregates=progress.counts,
            skipped=progress.skipped,
            skipped_ids={kind: tuple(ids) for kind, ids in progress.skipped_ids.items()},
            **self._command_and_event_ids("the end"),
        )
        return self._build_message(event, self._codec.encode(event), {})

    def _command_and_event_ids(self, subject: tuple[str, AggregateId, int] | str) -> dict[str, Any]:
        event_id = uuid5(self._command_id, str(subject))
        return {"command_id": CommandID(self._command_id), "event_id": EventID(event_id)}

    def _build_message(
        self, event: Event, encoded: EncodedEvent, headers: dict[str, Any]
    ) -> SnapshotMessage:
        type_, schema_version, body = encoded
        message = OutgoingMessage(
            type=type_,
            body=body,
            message_id=str(event.event_id),
            correlation_id=self._request.correlation_id,
            timestamp=int(event.timestamp.timestamp()),
            headers={**self._request.headers, SCHEMA_VERSION_HEADER: schema_version, **headers},
        )
        return SnapshotMessage(self._request.queue, message)


def _aggregate_headers(kind: str, aggregate_id: AggregateId, version: int) -> dict[str, Any]:
    return {"aggregate-type": kind, "aggregate-id": str(aggregate_id), "aggregate-version": version}
