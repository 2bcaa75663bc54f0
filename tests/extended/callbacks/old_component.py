"""Runs the old callbacks in one component."""

import os

from tests.extended.callbacks.old_application import DECLARED, EXCHANGE, consumes, queue_of
from tests.extended.callbacks.old_consumer import CONSUMERS
from worker import Callback


def confirm_the_end(ch, method, properties, body):
    """Tell the test that earlier callbacks have ended, with their hooks."""
    ch.basic_publish("", properties.reply_to, b"done")


def failing_afterwards(function):
    def call(*delivery):
        function(*delivery)
        raise ValueError("It fails at its end.")

    return call


for name in os.environ["FAILING_CALLBACKS"].split():
    function, options = CONSUMERS[name]
    consumes(name=f"failing_{name}", **options)(failing_afterwards(function))

SERVICES = (
    Callback(queue_of("end"), confirm_the_end, database=None, auto_ack=True),
    *(Callback(queue_of(name), function, **opts) for name, (function, opts) in CONSUMERS.items()),
)
PUBLICATION_EXCHANGES = ("", EXCHANGE, DECLARED, *os.environ.get("FURTHER_EXCHANGES", "").split())
