"""Failures reach `worker.errors` and the real Sentry, and their texts stay out of our log."""

import signal

import pytest

from tests.sample.with_reports import SENDERS_TEXT
from tests.support.journeys import journeys_of
from tests.support.project import ROOT
from tests.support.waiting import hold, wait_for

NOTE_RECORDS = """
from tests.sample.with_reports import append
class Notes(logging.Handler):
    def emit(self, record):
        fields = [record.command_type, record.attempt, record.is_last]
        append("records", [record.levelname, record.exc_info[0].__name__, *fields])
logging.getLogger("worker.errors").addHandler(Notes())
"""
# The last record belongs to the last batch, however the commands were divided among batches.
HANG_AT_EIGHTH = """
import itertools, time
class Hanging(logging.Handler):
    numbers = itertools.count(1)
    def emit(self, record):
        if next(self.numbers) == 8:
            time.sleep(60)
logging.getLogger("worker.errors").addHandler(Hanging())
"""
RESETTING_CONFIG = """
import logging.config
logging.config.dictConfig({
    "version": 1,
    "handlers": {"all": {"class": "logging.StreamHandler"}},
    "root": {"handlers": ["all"], "level": "CRITICAL"},
    "loggers": %s,
})
"""


def exception_of(event):
    return event["exception"]["values"][-1]


def functions_in(event):
    return [frame["function"] for frame in exception_of(event)["stacktrace"]["frames"]]


def reports(jobs, command_type):
    events = [
        each for each in jobs.notes("sentry") if each["extra"]["command_type"] == command_type
    ]
    return [(exception_of(each)["type"], each["extra"]["is_last"]) for each in events]


def test_sentry_gets_the_first_and_the_last_failure_of_each_kind_of_work(jobs):
    troubles = "command:raise", "command:reject", "task:raise", "task:defer", ""
    failing, *_ = jobs.send(*troubles)
    consumer = jobs.start("consume", SENTRY="1", SCHEDULE="1", LOG_LEVEL="debug")
    tasks = jobs.start("tasks", SENTRY="1", LOG_LEVEL="debug")
    jobs.wait_for(finished=2, dead=3)
    assert consumer.stop() == tasks.stop() == 0

    assert "again, with savepoints" in consumer.log()  # the batch has run twice
    assert "task deferred" in tasks.log()
    for command_type in "job.Start", "task.Work", "RunSchedule":
        assert reports(jobs, command_type) == [("LookupError", False), ("LookupError", True)]
    events = jobs.notes("sentry")
    assert len(events) == 6
    for event in events:
        assert exception_of(event)["value"] == SENDERS_TEXT
        assert functions_in(event)[-1] in ("misbehave", "fail_first_run")
    of_command = [each["extra"] for each in events if each["extra"]["command_type"] == "job.Start"]
    assert [each["attempt"] for each in of_command] == [1, 3]
    assert {each["command_id"] for each in of_command} == {failing.command_id}
    assert SENDERS_TEXT not in consumer.log() + tasks.log()


def test_an_outage_is_not_reported(jobs):
    consumer = jobs.start("consume", SENTRY="1")
    jobs.start("tasks", SENTRY="1")
    jobs.send("")
    jobs.wait_for(finished=1)
    with jobs.system.only_reading():
        jobs.send("", first_id=2)
        consumer.wait_for_log("the database is away")
    jobs.send("command:once", first_id=3)
    jobs.wait_for(finished=3)
    assert [exception_of(each)["type"] for each in jobs.notes("sentry")] == ["LookupError"]


def test_a_task_that_meets_an_outage_is_not_reported(jobs):
    jobs.send("task:outage")
    jobs.start("consume")
    tasks = jobs.start("tasks", SENTRY="1")
    jobs.wait_for(finished=1)
    assert tasks.stop() == 0
    assert "DatabaseUnavailable" in tasks.log()
    assert jobs.notes("sentry") == []


def test_failures_that_no_sender_hears_of_are_reported(jobs):
    jobs.send("follow-up:reject", "task:reject", "task:block")
    jobs.start("consume", SENTRY="1")
    jobs.start("tasks", SENTRY="1", RETRY_FOR="0")
    wait_for(lambda: len(jobs.notes("sentry")) == 3, "three events")
    assert reports(jobs, "job.Continue") == [("Refused", True)]
    assert reports(jobs, "task.Work") == [("Refused", True), ("TaskTimeout", True)]
    assert functions_in(jobs.notes("sentry")[-1])[-1] == "misbehave"  # where the thread is stuck


def test_the_failures_between_the_first_and_the_last_are_warnings(jobs):
    jobs.send("command:raise")
    jobs.start("consume", START_SCRIPT=NOTE_RECORDS)
    wait_for(lambda: len(jobs.notes("records")) == 3, "three records")
    assert jobs.notes("records") == [
        ["ERROR", "LookupError", "job.Start", 1, False],
        ["WARNING", "LookupError", "job.Start", 2, False],
        ["ERROR", "LookupError", "job.Start", 3, True],
    ]


@pytest.mark.parametrize("loggers", ["{}", "{'worker': {'level': 'INFO'}}"])
def test_a_dict_config_neither_disables_the_records_nor_prints_them(jobs, loggers):
    jobs.send("command:raise")
    script = RESETTING_CONFIG % loggers + NOTE_RECORDS
    consumer = jobs.start("consume", SENTRY="1", START_SCRIPT=script)
    wait_for(lambda: len(jobs.notes("sentry")) == 2, "two events")
    assert consumer.stop() == 0
    assert SENDERS_TEXT not in consumer.log()


def test_commands_are_acknowledged_while_a_slow_tracker_gets_their_failures(jobs):
    jobs.send(*["command:raise"] * 8)
    consumer = jobs.start("consume", START_SCRIPT=NOTE_RECORDS + HANG_AT_EIGHTH, MAX_ATTEMPTS="1")
    wait_for(lambda: len(jobs.notes("records")) == 8, "the records")
    consumer.signal(signal.SIGKILL)
    consumer.wait()
    wait_for(lambda: not jobs.system.has_consumer(jobs.system.queue), "the end of the consumer")
    assert (jobs.system.count("dead_letters"), jobs.system.waiting()) == (8, 0)


JOURNEYS_THAT_FAIL_OR_WAIT = """
import logging, pathlib
from tests.sample.with_events_and_commands import *
from tests.sample.with_events_and_commands import Journey
from tests.sample.with_reports import append
from tests.support.waiting import wait_for

def visit(self, *, place, original=Journey.Visited.__init__):
    if place == "slow":
        append("slow", 1)
        wait_for(pathlib.Path(__file__).with_name("go on").exists, "the test")
    if place == "bad":
        raise LookupError
    original(self, place=place)

Journey.Visited.__init__ = visit
"""


def test_a_failure_is_reported_although_its_event_cannot_be_acknowledged(jobs):
    (jobs.folder / "journeys.py").write_text(JOURNEYS_THAT_FAIL_OR_WAIT + NOTE_RECORDS)
    settings = {"AGGREGATES": "journeys", "PYTHONPATH": f"{jobs.folder}:{ROOT}"}
    with journeys_of(jobs.system) as journeys:
        journeys.declare_and_bind_queue()
        for journey_id, place in enumerate(["bad", "slow", "good"], 1):
            journeys.arrive(place, journey_id)
        consumer = jobs.start("consume", MAX_ATTEMPTS="1", **settings)
        wait_for(lambda: jobs.notes("slow"), "the batch")
        journeys.channel.queue_delete(journeys.queue)
        hold(1.2)  # After a second, the batch polls the broker.
        (jobs.folder / "go on").touch()
        consumer.wait_for_log("cannot read the queue of subscriptions")
        wait_for(lambda: jobs.notes("records"), "the record")
    assert jobs.notes("records") == [["ERROR", "LookupError", "journey.Visit", 1, True]]


def test_a_handler_of_the_records_that_raises_harms_no_command(jobs):
    jobs.send("command:once")
    consumer = jobs.start("consume", START_SCRIPT=NOTE_RECORDS.replace("record.attempt", "1 / 0"))
    jobs.start("tasks")
    jobs.wait_for(finished=1)
    assert "an error cannot be reported" in consumer.log()
    assert consumer.stop() == 0


@pytest.mark.new_processes
@pytest.mark.parametrize(
    "role",
    ["consume", *(pytest.param(role, marks=pytest.mark.long) for role in ("relay", "tasks"))],
)
def test_a_start_function_that_raises_ends_the_start_and_is_reported_once(jobs, role):
    process = jobs.start(role, SENTRY="1", START_SCRIPT="1 / 0")
    assert process.wait() == 1
    assert "ZeroDivisionError" in process.log()
    (event,) = jobs.notes("sentry")
    assert (event["logger"], exception_of(event)["type"]) == ("worker.errors", "ZeroDivisionError")


def test_other_commands_do_not_call_the_start_functions(jobs):
    assert jobs.call("send", "job.Start", "job_id=1", START_SCRIPT="1 / 0")
    assert jobs.system.waiting() == 1
