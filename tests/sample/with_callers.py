"""Gauges that answer the callers of a foreign queue, and echo each message of their exchange."""

import json

from tests.sample.with_publications import AGGREGATES, PREFIX, PUBLICATION_EXCHANGES, Publish
from worker import NO_ID, RawMessage, Subscription

__all__ = ["AGGREGATES", "PUBLICATION_EXCHANGES"]


def answer(call: RawMessage) -> Publish:
    arguments = {"exchange": "", "routing_key": call.reply_to, "type": call.type}
    return Publish(gauge_id=1, arguments=[arguments | {"body": json.loads(call.body)}])


def echo(event: RawMessage) -> Publish:
    return Publish(gauge_id=2, arguments=[{"exchange": event.exchange, "body": ["echo"]}])


SUBSCRIPTIONS = (
    Subscription.of_queue(f"{PREFIX}-calls", answer, id=NO_ID),
    Subscription(f"{PREFIX}-bus", None, echo, id=NO_ID),
)
