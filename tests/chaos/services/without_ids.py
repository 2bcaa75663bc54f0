"""A foreign queue without ids, whose messages add lines to purses.

`PURSES_FROM` names the sample in which a purse is a service, or that in which it is an aggregate.
"""

import json
import os
from importlib import import_module

from tests.sample.purses import Confirm
from worker import NO_ID, RawMessage, Subscription

_SAMPLE = import_module(os.environ["PURSES_FROM"])


def translate(old: RawMessage) -> Confirm:
    fields = json.loads(old.body)
    return Confirm(purse_id=fields["journey"], note=fields["place"])


AGGREGATES = getattr(_SAMPLE, "AGGREGATES", ())
SERVICES = _SAMPLE.SERVICES
SUBSCRIPTIONS = (Subscription.of_queue(os.environ["FOREIGN_QUEUE"], translate, id=NO_ID),)
