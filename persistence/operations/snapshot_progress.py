"""The progress of a snapshot, and its form in the column `operations.snapshot`."""

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple, Self
from uuid import UUID

from domain.ids import AggregateId

MAX_SKIPPED_IDS = 100  # of each kind, in the last message of a snapshot


class SnapshotProgress(NamedTuple):
    """The position of a snapshot: the aggregates already sent, and the kinds still to be sent.

    Attributes:
        command_id: The command that has asked for the snapshot.
        remaining_kinds: The kinds of aggregates that are not finished, the current one first.
        counts: The number of aggregates that were sent, by kind.
        last_id: The highest id of the current kind that was sent or skipped.
        skipped: The number of aggregates that could not be loaded, by kind.
        skipped_ids: The ids of the first skipped aggregates, by kind.
    """

    command_id: UUID
    remaining_kinds: list[str]
    counts: dict[str, int]
    last_id: AggregateId | None
    skipped: dict[str, int]
    skipped_ids: dict[str, list[str]]

    @classmethod
    def at_start(cls, command_id: UUID, kinds: Sequence[str]) -> Self:
        """Return the progress of a snapshot of which nothing has been sent."""
        return cls(command_id, list(kinds), dict.fromkeys(kinds, 0), None, {}, {})

    @classmethod
    def from_stored(cls, stored: Mapping[str, Any], kinds: Sequence[str]) -> Self:
        """Parse the column `operations.snapshot` of a snapshot of these aggregate kinds."""
        command_id = UUID(stored["command_id"])
        if "position" not in stored:  # Nothing tells which aggregates were missed.
            return cls.at_start(command_id, kinds)
        counts = dict(stored["counts"])
        last_id = None
        if position := stored["position"]:
            counts[stored["left"][0]] = position["count"]
            last_id = _last_id_from_json(position)
        return cls(
            command_id, stored["left"], counts, last_id, stored["skipped"], stored["skipped_ids"]
        )

    def to_stored(self) -> dict[str, Any]:
        """Serialise a snapshot's progress as the JSON of the column `operations.snapshot`."""
        position = None
        if self.last_id is not None:
            count = self.counts[self.remaining_kinds[0]]
            position = {**_last_id_to_json(self.last_id), "count": count}
        return {
            "command_id": str(self.command_id),
            "left": self.remaining_kinds,
            "counts": self.counts,
            "position": position,
            "skipped": self.skipped,
            "skipped_ids": self.skipped_ids,
        }

    def after_page(self, sent: Sequence[AggregateId], skipped: Sequence[AggregateId]) -> Self:
        """Return a snapshot's progress after a page of aggregates. An empty page ends the kind."""
        if not sent and not skipped:
            return self._replace(remaining_kinds=self.remaining_kinds[1:], last_id=None)
        kind = self.remaining_kinds[0]
        counts = {**self.counts, kind: self.counts[kind] + len(sent)}
        progress = self._replace(counts=counts, last_id=max([*sent, *skipped]))
        if not skipped:
            return progress
        count = self.skipped.get(kind, 0) + len(skipped)
        ids = [*self.skipped_ids.get(kind, ()), *map(str, skipped)][:MAX_SKIPPED_IDS]
        return progress._replace(
            skipped={**self.skipped, kind: count}, skipped_ids={**self.skipped_ids, kind: ids}
        )


def _last_id_to_json(last_id: AggregateId) -> dict[str, Any]:
    """Store a UUID under another key than other ids: a text id may look like a UUID."""
    return {"last_id": str(last_id)} if isinstance(last_id, UUID) else {"last_plain_id": last_id}


def _last_id_from_json(position: Mapping[str, Any]) -> AggregateId:
    if "last_id" in position:
        return UUID(position["last_id"])
    last_id: AggregateId = position["last_plain_id"]
    return last_id
