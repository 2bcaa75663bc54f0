"""Tickets that another component's events pay: `AGGREGATES=tests.sample.with_paid_tickets`."""

import os
from dataclasses import dataclass
from uuid import UUID

from tests.sample.with_deadlines import TICKET, Pay
from worker import Subscription

EXCHANGE = os.environ.get("PAYMENT_EXCHANGE", "payments.events")


@dataclass(frozen=True, kw_only=True)
class Created:
    """The other component has created a thing, which stands for the payment of that ticket."""

    thing_id: UUID


def created(event: Created) -> Pay:
    return Pay(ticket_id=event.thing_id)


AGGREGATES = (TICKET,)
SUBSCRIPTIONS = (Subscription(EXCHANGE, "thing.Created", created),)
