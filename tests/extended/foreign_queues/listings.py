"""A project with the listings of the page on subscriptions. Each payment is a journey's place."""

import os

from domain import message
from tests.sample.with_events_and_commands import JOURNEY, Maps, Visit
from tests.support import pages
from worker import NO_ID, Subscription

PREFIX = os.environ.get("COMPONENT_NAME", "component")
FORMATS = ("xml", "gzip", "array")


def pay(order_id: int, cents: tuple[int, ...] = ()) -> Visit:
    return Visit(journey_id=order_id, place="+".join(map(str, cents)) or "paid")


_page = {"__name__": __name__, "message": message, "Pay": pay, "PayInParts": pay}
for _name in ("formats", "foreign queues"):
    exec(pages.example("reference/subscriptions.md", _name), _page)

AGGREGATES = (JOURNEY,)
TASK_HANDLERS = (Maps,)
SUBSCRIPTIONS = (
    *(
        Subscription.of_queue(f"{PREFIX}-{each.queue}", each.function, each.id)
        for each in _page["SUBSCRIPTIONS"]
    ),
    *(Subscription.of_queue(f"{PREFIX}-{each}", _page[f"from_{each}"], NO_ID) for each in FORMATS),
)
