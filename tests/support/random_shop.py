"""Fill a database with random orders of `examples/shop`, or run `forget` on it for many texts.

It runs as a program of its own, because importing the shop changes the tables of the process.
"""

import json
import sys
from datetime import timedelta
from random import Random
from time import monotonic
from typing import Any
from uuid import UUID, uuid4

from persistence.tables import outbox
from persistence.waiting.leases import Lease
from persistence.waiting.tasks.claims import TaskClaimer
from tests.support.command_line import worker
from tests.support.messages import message
from worker.amqp.foreign_events import as_foreign_event
from worker.component import Component
from worker.composition import compose
from worker.processing.decoding import CommandDecoder, DecodedMessage
from worker.processing.processor import Processor
from worker.processing.translation import EventTranslator
from worker.settings import read_settings
from worker.tasks.attempt import AttemptFailed, FailedForGood, FinishedAttempt, Succeeded
from worker.tasks.recording import record_attempts

PLANTED = "Žofie Quandt"
ORDERS_PER_BATCH = 100
SKUS = ("tea", "mug", "pot", "spoon", "cup", "jug", "sugar", "box", "bowl", "kettle")
RARE_SKUS = ("timer", "Sam's blend", "tray", "linen")
ERRORS = (TimeoutError("timed out"), OSError("the same key was seen"), ValueError("invalid call"))


def fill(order_count: int) -> None:
    """Place orders, and let their charges succeed, fail, die or wait. Twenty have `PLANTED`."""
    random = Random(1)
    component = compose(read_settings())
    for first in range(1, order_count + 1, ORDERS_PER_BATCH):
        order_ids = range(first, min(first + ORDERS_PER_BATCH, order_count + 1))
        messages = []
        for order_id in order_ids:
            is_planted = order_id % (order_count // 20) == 0
            messages += _messages_of_order(component, random, order_id, is_planted)
        Processor(component).apply(messages)
        _attempt_charges(component, random, len(order_ids) * 3 // 4)
        component.database.write(outbox.delete())
    component.database.dispose()


def _messages_of_order(
    component: Component, random: Random, order_id: int, is_planted: bool
) -> list[DecodedMessage]:
    def new_id() -> str:
        return str(UUID(int=random.getrandbits(128), version=4))

    def place(**changes: Any) -> DecodedMessage:
        body = {"command_id": new_id(), "order_id": order_id, "lines": [line], "card": card}
        received = message("order.Place", body | changes, headers={"user-id": user})
        return CommandDecoder(component.codec, 10_000).decode(received)

    sku = random.choice(RARE_SKUS if random.random() < 0.03 else SKUS)
    texts = [sku, f"tok_{random.randrange(10**6)}", f"u{random.randrange(1000)}"]
    if is_planted:
        texts[random.randrange(len(texts))] = PLANTED
    sku, card, user = texts
    price = f"{random.randrange(1, 10_000) / 100:.2f}"
    line = {"sku": sku, "quantity": random.randint(1, 9), "unit_price": price}
    messages = [place()]
    if is_planted or random.random() < 0.1:
        messages += [place(), place(order_id=0)]  # rejected, and invalid
    if random.random() < 0.1:  # An order that is not paid cannot be shipped.
        published = message("parcel.Dispatched", {"order_id": order_id}, message_id=new_id())
        event = as_foreign_event(published, "shipping.events", "parcel.Dispatched")
        messages.append(EventTranslator(component).decode(event))
    return messages


def _attempt_charges(component: Component, random: Random, count: int) -> None:
    lease = Lease(uuid4(), component.database.now() + timedelta(minutes=1))
    claimer = TaskClaimer(component.database, component.settings.component_name)
    attempts = []
    for task in claimer.claim("task.Charge", count, lease, with_suspects=True):
        is_quoted = random.random() < 0.1
        failed = _fail_with(OSError(f"ask {PLANTED}") if is_quoted else random.choice(ERRORS))
        dead = FailedForGood("failed", failed.reason, failed.traceback)
        attempts.append(FinishedAttempt(task, random.choice([failed, dead, Succeeded([])])))
    record_attempts(component, attempts)


def _fail_with(error: Exception) -> AttemptFailed:
    try:
        raise error.with_traceback(None)
    except type(error):
        return AttemptFailed.from_error(error)


def forget(texts: list[str]) -> None:
    """Forget each text, and print a line of JSON with its exit code and its duration."""
    for text in texts:
        started = monotonic()
        result = worker("forget", text, "--anywhere", "--yes")
        seconds = round(monotonic() - started, 1)
        print(json.dumps({"text": text, "exit_code": result.exit_code, "seconds": seconds}))


if __name__ == "__main__":
    if sys.argv[1] == "fill":
        assert worker("migrate").exit_code == 0
        fill(int(sys.argv[2]))
    else:
        forget(sys.argv[2:])
