"""Consumers that mishandle foreign events, to show that the checker sees it.

This file is copied into the environment of an installed example, so it imports no tests.
"""

import json
import os
from collections.abc import Callable
from pathlib import Path
from time import sleep
from typing import Any
from unittest.mock import patch
from uuid import uuid4

from worker import main
from worker.amqp.intake import EventIntake
from worker.processing import translation


def ack_event_before_commit() -> None:
    """Acknowledge events when they are taken, instead of after the commit of their commands.

    Each process keeps the order ids of its latest batch in a file in `LAST_BATCHES_FOLDER`.
    """
    take, acknowledge = EventIntake.take, EventIntake.acknowledge

    def take_and_acknowledge(self: EventIntake, max_count: int) -> Any:
        deliveries = take(self, max_count)
        if deliveries:
            events = [json.loads(delivery.message.body) for delivery in deliveries]
            last_batch = Path(os.environ["LAST_BATCHES_FOLDER"], f"{os.getpid()}.json")
            draft = last_batch.with_suffix(".draft")  # A kill must not leave half a file.
            draft.write_text(
                json.dumps([event["order_id"] for event in events if "order_id" in event])
            )
            draft.replace(last_batch)
            acknowledge(self, [delivery.tag for delivery in deliveries])
            self.flush_acknowledgements()
            sleep(0.5)  # Widens the gap, so that a few kills are enough to hit it.
        return deliveries

    patch.object(EventIntake, "take", take_and_acknowledge).start()
    patch.object(EventIntake, "acknowledge", lambda self, tags: None).start()


def random_id_for_each_delivery() -> None:
    """Give the command of an event a new id each time, so that no repeat is recognized."""
    patch.object(translation, "derive_command_id", lambda *_: uuid4()).start()


MUTANTS: dict[str, Callable[[], None]] = {
    mutant.__name__: mutant for mutant in (ack_event_before_commit, random_id_for_each_delivery)
}

if __name__ == "__main__":
    MUTANTS[os.environ["MUTANT"]]()
    main()
