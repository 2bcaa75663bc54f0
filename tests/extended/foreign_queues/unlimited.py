"""A project whose function unpacks a body of any size."""

import gzip
import json

from tests.sample.with_events_and_commands import JOURNEY, Maps, Visit
from tests.sample.with_foreign_queues import QUEUE_WITHOUT_IDS
from worker import NO_ID, RawMessage, Subscription


def unpack(raw: RawMessage) -> Visit:
    return Visit(journey_id=json.loads(gzip.decompress(raw.body))["order_id"], place="paid")


AGGREGATES = (JOURNEY,)
TASK_HANDLERS = (Maps,)
SUBSCRIPTIONS = (Subscription.of_queue(QUEUE_WITHOUT_IDS, unpack, NO_ID),)
