"""Deadlines, tasks, schedules and a subscription: `AGGREGATES=tests.upgrades.stored_work`.

Tasks, runs and foreign events all end as scans of deliveries. No handler guards against a repeat,
so that a repeat shows as an event.

The previous release runs its own copy of this file beside this one.
"""

import os
from contextlib import suppress
from datetime import datetime, timedelta
from pathlib import Path

from domain import Command, DomainError, handles
from tests.sample import with_follow_ups, with_subscriptions, with_tasks
from tests.sample.with_subscriptions import RecordScan, Scanned
from tests.sample.with_tasks import Charge
from worker import Schedule, Subscription, TaskHandler, on_give_up
from worker.testing import wait_for

TASK_PLACES = ("depot", "van", "van")  # Two results of each task are equal.
RUN_AMOUNTS = (1, 2, 3)
RUN_PLACE = "planned"
GIVE_UP_PLACE = "review"
HOLD_SECONDS = 120


class CardRefused(DomainError):
    """The provider will not charge this card."""

    code = "card-refused"


class Payments(TaskHandler):
    """Notes each attempt in `ATTEMPTS_FOLDER`, where a file can make the next one fail or wait."""

    concurrency = int(os.environ.get("TASK_THREADS", "8"))
    timeout = timedelta(seconds=HOLD_SECONDS)

    @handles(Charge)
    def charge(self, task: Charge) -> list[RecordScan]:
        folder = Path(os.environ["ATTEMPTS_FOLDER"])
        with (folder / "attempts").open("a") as file:
            file.write(f"{task.booking_id} {task.amount} {task.command_id}\n")
        if (folder / f"fail-{task.booking_id}").exists():
            raise ConnectionError("The provider does not answer.")
        if (folder / f"refuse-{task.booking_id}").exists():
            raise CardRefused("The provider has refused the card.")
        held = folder / f"held-{task.booking_id}"
        with suppress(FileNotFoundError):  # Only the attempt that finds the file waits.
            (folder / f"hold-{task.booking_id}").rename(held)
            wait_for(lambda: not held.exists(), "the end of the hold", HOLD_SECONDS)
        return [
            RecordScan(delivery_id=task.booking_id, place=f"{place} {task.amount}")
            for place in TASK_PLACES
        ]

    @on_give_up(Charge)
    def review(self, task: Charge, reason: str) -> RecordScan:
        return RecordScan(delivery_id=task.booking_id, place=GIVE_UP_PLACE)


def charge_fees(at: datetime) -> list[Command]:
    """Return a command and several tasks, for the delivery whose id is the planned time."""
    run_id = int(at.timestamp())
    tasks = [Charge(booking_id=run_id, amount=amount) for amount in RUN_AMOUNTS]
    return [RecordScan(delivery_id=run_id, place=RUN_PLACE), *tasks]


def scanned(event: Scanned) -> RecordScan:
    if event.place == os.environ.get("UNKNOWN_PLACE"):
        raise ValueError("The code has not been corrected yet.")
    return RecordScan(delivery_id=event.parcel, place=event.place)


AGGREGATES = (with_tasks.BOOKING, with_follow_ups.TIMER, with_subscriptions.DELIVERY)
TASK_HANDLERS = (Payments,)
SCHEDULES = tuple(
    Schedule(f"fees-{number}", cron, charge_fees)
    for number, cron in enumerate(os.environ.get("CRONS", "").splitlines())
)
SUBSCRIPTIONS = (Subscription(with_subscriptions.EXCHANGE, "parcel.Scanned", scanned),)
