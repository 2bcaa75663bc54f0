"""Journeys that two foreign queues extend. Their names begin with `COMPONENT_NAME`."""

import os
import signal

from tests.sample import things
from tests.sample.with_events_and_commands import JOURNEY, Arrived, Maps, Visit
from worker import NO_ID, RawMessage, Subscription

_PREFIX = os.environ.get("COMPONENT_NAME", "component")
QUEUE = f"{_PREFIX}-old"
QUEUE_WITHOUT_IDS = f"{_PREFIX}-plain"


def translate(old: RawMessage) -> Visit | None:
    event = old.read(Arrived)
    if event.place == "kills-function":
        os.kill(os.getpid(), signal.SIGKILL)
    if event.place.startswith("raises"):
        raise ValueError(f"There is no place in {old.body!r}.")
    return Visit(journey_id=event.journey, place=event.place) if event.place else None


AGGREGATES = (JOURNEY, *things.AGGREGATES)
TASK_HANDLERS = (Maps,)
SUBSCRIPTIONS = (
    Subscription.of_queue(QUEUE, translate),
    Subscription.of_queue(QUEUE_WITHOUT_IDS, translate, id=NO_ID),
)
