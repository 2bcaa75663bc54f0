# This goes with the sample aggregate.
"""Entities and deliveries that events change: `AGGREGATES=tests.upgrades.subscribed_entities`.

Earlier releases know the commands of entities, but not those of deliveries.
"""

import os
from dataclasses import dataclass
from uuid import UUID

import domain.entity
from tests.sample import with_subscriptions
from worker import Subscription
from worker.aggregates import AGGREGATES as OURS


@dataclass(frozen=True, kw_only=True)
class Renamed:
    """A partner has another name."""

    entity_id: UUID
    value: str


def renamed(event: Renamed) -> domain.entity.UpdateValue:
    if "TRANSLATION_FAILS" in os.environ:
        raise ValueError("The code has not been corrected yet.")
    return domain.entity.UpdateValue(entity_id=event.entity_id, value=f"translated {event.value}")


AGGREGATES = (*(one for one in OURS if one.name == "entity"), with_subscriptions.DELIVERY)
SUBSCRIPTIONS = (
    *with_subscriptions.SUBSCRIPTIONS,
    Subscription(with_subscriptions.EXCHANGE, "partner.Renamed", renamed),
    Subscription(
        with_subscriptions.EXCHANGE, "entity.UpdateValue", renamed
    ),  # also a command's name
)
