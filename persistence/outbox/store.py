"""The outbox: events and replies that are stored until the relay has published them."""

from uuid import UUID

from persistence.engine.bulk import InsertBuffer
from persistence.stored_messages import OutgoingMessage
from persistence.tables import outbox

# The kinds of messages that the relay publishes.
MESSAGE_KIND_EVENT = "event"
MESSAGE_KIND_REPLY = "reply"
MESSAGE_KIND_RETRY = "retry"  # in metrics: a waiting command


def relay_lock_and_channel_name(component: str) -> str:
    """Return the name of the relay's lock, and of the notifications that wake it."""
    return f"{component}.outbox"


class Outbox(InsertBuffer):
    """The messages that one transaction adds to the outbox."""

    _table = outbox
    _names = "component", "reply_to", "aggregate_id", *OutgoingMessage._fields

    @property
    def kinds(self) -> set[str]:
        return {
            MESSAGE_KIND_EVENT if row["reply_to"] is None else MESSAGE_KIND_REPLY
            for row in self._rows
        }

    def add(
        self,
        message: OutgoingMessage,
        *,
        reply_to: str | None = None,
        aggregate_id: UUID | None = None,
    ) -> None:
        values = self._component, reply_to, aggregate_id, *message
        self._rows.append(dict(zip(self._names, values, strict=True)))
