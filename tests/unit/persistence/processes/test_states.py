"""The stored texts of process states, which the releases before and after this one also read."""

from dataclasses import replace
from uuid import UUID

import pytest
from sqlalchemy import select

from persistence.processes.reports import list_processes, store_status_report
from persistence.processes.states import ProcessState, StatePeriod, stuck_in_command
from persistence.tables import processes
from tests.unit.persistence.processes.test_processes import SIGN

COMMAND = UUID(int=7)
RELEASED_TEXTS = {
    "ACTIVE": "active",
    "STANDBY": "standby",
    "STOPPED": "stopped",
    "GONE": "gone",
    "NOT_REPORTING": "without a sign of life",
    "FROZEN": "frozen",
    "NO_BROKER": "without the broker",
    "NO_DATABASE": "without the database",
    "CANNOT_WRITE": "held up (the database does not take our work)",
    "BLOCKED": "stuck (probably at a lock)",
    "TABLE_LOCKED": "held up (every command waits for a lock, or for what the database refuses)",
    "LOCK_WAITS": "retrying commands that wait for a lock",
    "NO_PROGRESS": "holding messages without settling any",
    "WAITING_FOR_TAKEOVER": "waiting to take over the queue",
    "RELAY_STALLED": "held up (the relay that works leaves messages in the outbox)",
}


def test_states_are_stored_and_read_in_the_texts_of_earlier_releases(database):
    states = [ProcessState[name] for name in RELEASED_TEXTS]
    spans = [StatePeriod(state, 9, 1) for state in states]
    store_status_report(database, "tests", replace(SIGN, spans=spans))
    ((stored,),) = database.read(select(processes.c.spans))
    assert stored == [[text, 9, 1] for text in RELEASED_TEXTS.values()]
    (process,) = list_processes(database, "tests")
    assert [span.state for span in process.spans] == states


def test_a_stuck_command_is_stored_with_its_id():
    period = StatePeriod(stuck_in_command(COMMAND), 9)
    assert period.what == period.label == f"stuck in command {COMMAND}"
    assert (period.state, period.command_id) == (ProcessState.STUCK_IN_COMMAND, COMMAND)


@pytest.mark.parametrize("text", ["held up (by something new)", ""])
def test_an_unknown_text_is_a_problem_that_is_shown_as_it_is(database, text):
    store_status_report(database, "tests", replace(SIGN, spans=[StatePeriod(text, 9)]))
    (process,) = list_processes(database, "tests")
    trouble = process.trouble
    assert (trouble.state, trouble.label, trouble.command_id) == (ProcessState.UNKNOWN, text, None)
