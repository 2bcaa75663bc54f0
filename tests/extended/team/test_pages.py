"""What the manual advises about trackers, programs and reactions works as printed."""

import asyncio
import json
import os

import pytest

from examples.run_program import output_of
from persistence.aggregates.identity_map import SavedEvent
from tests.sample.with_reports import SENDERS_TEXT
from tests.sample.with_tasks import Book, Booking, BookingHandler
from tests.support import pages, recipes
from tests.support.waiting import wait_for
from worker.definition.reaction import Reaction
from worker.runtime.exceptions import TaskTimeout
from worker.tasks.timeouts import await_in_time
from worker.testing import MemoryRepository

TO_FILE = """
from functools import partial
from tests.sample.with_reports import append
class ToFile(sentry_sdk.Transport):
    def capture_envelope(self, envelope):
        append("sentry", envelope.get_event())
sentry_sdk.init = partial(sentry_sdk.init, transport=ToFile)
start_sentry()
"""


def test_the_setup_of_sentry_sends_no_data_of_a_sender(jobs):
    script = recipes.files("log-and-report-errors")["shop/tracker.py"] + TO_FILE
    jobs.send("command:raise", "task:raise")
    for role in "consume", "tasks":
        jobs.start(role, START_SCRIPT=script, SENTRY_DSN="http://key@127.0.0.1:9/1")
    wait_for(lambda: len(list(filter(None, jobs.notes("sentry")))) == 4, "four events")
    sent = json.dumps(jobs.notes("sentry"))
    assert "misbehave" in sent
    assert SENDERS_TEXT not in sent
    assert "user-1" not in sent


def test_a_timeout_ends_a_program(tmp_path):
    program = output_of("sh", "-c", f"echo $$ > {tmp_path}/pid; exec sleep 60")
    with pytest.raises(TaskTimeout):
        asyncio.run(await_in_time(program, seconds=1))
    with pytest.raises(ProcessLookupError):
        os.kill(int((tmp_path / "pid").read_text()), 0)


def test_a_reaction_gets_a_subclass_of_its_event():
    def react(event: Booking.Booked) -> None:
        seen.append((type(event) is Booking.Booked, isinstance(event, Booking.Booked)))

    seen = []
    (event,) = BookingHandler(MemoryRepository(Booking, "booking")).handle(Book(booking_id=1))
    Reaction(react).answer([SavedEvent(event, "booking", 1, 1)])
    assert seen == [(False, True)]
    assert "a subclass of yours" in pages.page_path("reference/reactions.md").read_text()
