"""What a consumer records about a command whose handler hangs."""

from threading import main_thread

from persistence.processes.reports import HandlerTimeouts
from tests.support.batch_harness import BatchHarness
from tests.support.component import component
from tests.support.messages import UPDATE, read, update
from worker.processing.processor import Processor
from worker.runtime.activity import Activity
from worker.runtime.stack_dumps import format_stack_of


def test_the_dead_letter_says_that_the_handler_timed_out_and_has_its_stack(sqlite):
    harness = BatchHarness(sqlite)
    received = read(UPDATE, update(harness.thing(), "blue"))
    timeouts = HandlerTimeouts(5, format_stack_of(main_thread()))
    activity = Activity(handler_timeouts={received.command_id: timeouts})
    Processor(component(sqlite), activity=activity).fail([received])
    letter = harness.letter()
    assert letter.kind == "crash"
    assert letter.reason == "The handler timed out 5 times; the command was not applied."
    assert "in test_the_dead_letter_says" in letter.traceback


def test_the_running_command_is_described_with_its_type_and_aggregate(sqlite):
    thing_id = BatchHarness(sqlite).thing()
    activity = Activity()
    seen = []
    own = component(sqlite, lambda *_: seen.append(activity.running.describe()))
    Processor(own, activity=activity).apply([read(UPDATE, update(thing_id, "blue"))])
    assert (seen[0].command_type, seen[0].aggregate_id) == (UPDATE, str(thing_id))
