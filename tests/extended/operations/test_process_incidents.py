"""Each lock, freeze, outage or hang is one incident, with its real length."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

from persistence.processes.reports import ProcessStatus
from persistence.processes.states import ProcessState, StatePeriod
from tests.support.processes import SIGN
from worker.operations.processes import list_process_incidents
from worker.runtime import activity

NOW = datetime(2026, 1, 1, tzinfo=UTC)
CONSUMER = ProcessStatus(
    **vars(SIGN), began_at=NOW - timedelta(days=1), seen_at=NOW, hung_command=None, silent=0
)


def process(*spans: tuple[Any, ...], **changes: Any) -> ProcessStatus:
    return replace(CONSUMER, spans=[StatePeriod(*span) for span in spans], **changes)


def listed(*processes: ProcessStatus) -> list[str]:
    return [each.what for each in list_process_incidents(processes, NOW - timedelta(hours=1))]


def test_a_frozen_database_is_one_outage():
    consumer = process(
        (ProcessState.BLOCKED, 98, 70),
        (ProcessState.CANNOT_WRITE, 70, 35),
        (ProcessState.NO_DATABASE, 100, 40),
    )
    relay = process(
        (ProcessState.BLOCKED, 90, 60),
        (ProcessState.NO_DATABASE, 99, 41),
        name="relay",
    )
    assert listed(consumer, relay) == [
        "consume-1, relay: disconnected from the database for 60 s; ended at 23:59:20 UTC"
    ]


def test_two_separate_outages_are_two_entries():
    no_broker = ProcessState.NO_BROKER
    assert listed(process((no_broker, 300, 280), (no_broker, 10))) == [
        "consume-1: disconnected from RabbitMQ for 20 s; ended at 23:55:20 UTC",
        "consume-1: disconnected from RabbitMQ for at least 10 s",
    ]


def test_a_lock_lasts_from_the_first_wait_to_the_last_retry():
    consumer = process(
        (ProcessState.BLOCKED, 100, 95),
        (ProcessState.LOCK_WAITS, 95, 40),
    )
    assert listed(consumer) == ["Commands had to wait for a lock for 60 s; ended at 23:59:20 UTC"]
    (ongoing,) = list_process_incidents(
        [consumer], NOW - timedelta(hours=1), locked_since=NOW - timedelta(seconds=100)
    )
    assert ongoing.what.endswith("; still blocked")


def test_retries_at_a_lock_form_one_period_until_they_pause(monkeypatch):
    main_thread = activity.Activity()
    for now in (0, 2, 4, 100):
        monkeypatch.setattr(activity, "monotonic", lambda now=now: now)
        main_thread.note_lock_wait(now)
    assert main_thread.lock_wait_periods == ((0, 4), (100, 100))


def test_a_freeze_is_one_entry_while_it_lasts_and_afterwards():
    assert listed(process(silent=75)) == [
        "consume-1 (process 12 on here) has not responded for 75 s: it is frozen or was killed"
    ]
    thawed = process((ProcessState.FROZEN, 100, 25))
    standby = process((ProcessState.WAITING_FOR_TAKEOVER, 60, 25), name="consume-2")
    assert listed(thawed, standby) == ["consume-1: frozen for 75 s; ended at 23:59:35 UTC"]


def test_all_timeouts_of_a_handler_are_one_entry():
    command = UUID(int=7)
    hung = [
        process((f"stuck in command {command}", 10), hung_command=command, seen_at=NOW - ago)
        for ago in (timedelta(seconds=80), timedelta(seconds=40), timedelta())
    ]
    assert listed(*hung) == [
        f"The handler of command {command} timed out 3 times in 90 s;"
        " the last timeout was at 00:00:00 UTC"
    ]


def test_unknown_states_of_another_release_are_listed_apart_in_its_words():
    first, second = listed(process(("asleep", 100, 40), ("dreaming", 90, 50)))
    assert "asleep for" in first
    assert "dreaming for" in second
