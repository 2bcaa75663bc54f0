"""Entities that an event changes, and bookings: `AGGREGATES=tests.upgrades.subscribed_entities`."""

from dataclasses import dataclass
from uuid import UUID

import domain.entity
from tests.sample import with_subscriptions, with_tasks
from worker import Subscription
from worker.aggregates import AGGREGATES as OURS


@dataclass(frozen=True, kw_only=True)
class Renamed:
    """A partner has another name."""

    entity_id: UUID
    value: str


def renamed(event: Renamed) -> domain.entity.UpdateValue:
    return domain.entity.UpdateValue(entity_id=event.entity_id, value=f"translated {event.value}")


AGGREGATES = (*OURS, with_tasks.BOOKING)
TASK_HANDLERS = with_tasks.TASK_HANDLERS
# The event has the name of a command.
SUBSCRIPTIONS = (Subscription(with_subscriptions.EXCHANGE, "entity.UpdateValue", renamed),)
