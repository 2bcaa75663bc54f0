"""A task runs until it succeeds or is given up, and its result takes effect once."""

import signal

import pytest

from tests.sample import with_steered_tasks, with_tasks
from tests.sample.with_scripted_tasks import CUSTOMER, PASSWORD
from tests.sample.with_steered_tasks import GIVEN_UP
from tests.support.errands import Errands, log_lines
from tests.support.samples import command, start_sample
from tests.support.waiting import wait_for

SAMPLE = {"AGGREGATES": with_tasks.__name__}
MAY_HAVE_BEEN_DONE = "Its work may have been done."


@pytest.fixture
def errands(either_system):
    return Errands(either_system)


def test_the_result_of_each_task_is_applied_once(either_system):
    system = either_system
    subscriber = system.subscriber()
    start_sample(system, with_tasks)
    tasks = system.start("tasks", **SAMPLE)
    amounts = {number: number * 100 for number in range(1, 21)}
    system.sender().send(
        [command("booking.Book", booking_id=key, amount=amount) for key, amount in amounts.items()]
    )
    wait_for(lambda: len(subscriber.all()) >= 40, "the events of all results")

    assert tasks.stop() == 0
    assert tasks.complaints() == 0
    assert len(subscriber.of_type("booking.Confirmed")) == 10
    assert len(subscriber.of_type("booking.Declined")) == 10
    assert system.count("inbox", "status = 'applied'") == system.count("inbox") == 60
    assert system.count("retries") == 0


def test_a_provider_that_is_down_for_long_causes_no_dead_letter_and_delays_nothing(errands):
    system = errands.system
    tasks = errands.start(RETRY_DELAYS="0.02,0.05", MAX_ATTEMPTS="3")
    errands.request(*["provider"] * 10)
    for errand_id in range(1, 11):
        errands.wait_for_attempt(errand_id, 6)
    errands.request(*["wait+ok"] * 4)  # Now the provider takes all threads of its class, too.
    for errand_id in range(11, 15):
        errands.wait_for_attempt(errand_id)

    errands.request("mail")
    assert errands.wait_for_results(1) == {15: "mailed"}
    assert system.count("retries", "error LIKE 'ConnectionError: No answer%'") == 10
    assert system.count("retries", f"error LIKE '%{PASSWORD}%'") == 0

    errands.open_all_gates()
    errands.wait_for_results(15)
    assert tasks.stop() == 0
    assert errands.dead_letters() == []
    assert len({attempt["command_id"] for attempt in errands.attempts(1)}) == 1
    (warning,) = log_lines(tasks, "task attempt failed")
    assert (warning["type"], warning["error"]) == ("task.Call", "ConnectionError")
    assert "in _misbehave" in warning["traceback"]
    assert CUSTOMER not in tasks.log()
    assert sum(line["retrying"] for line in log_lines(tasks, "summary")) >= 50


def test_a_task_that_kills_its_process_is_a_dead_letter_and_its_neighbours_are_not(errands):
    errands.request("wait+kill", *["wait+ok"] * 3)
    for number in (1, 2):
        tasks = errands.start(MAX_ATTEMPTS="1")
        for errand_id in (1, 2, 3, 4):
            errands.wait_for_attempt(errand_id, number)
        errands.open_gate(1, number)
        assert tasks.wait() == -signal.SIGKILL
        errands.end_leases()

    errands.request("wait+ok")
    tasks = errands.start(MAX_ATTEMPTS="1")
    errands.wait_for_attempt(1, 3)
    errands.wait_for_attempt(5)  # A task without crashes runs beside the suspect.
    errands.open_gate(1, 3)
    assert tasks.wait() == -signal.SIGKILL
    assert [len(errands.attempts(errand_id)) for errand_id in (2, 3, 4)] == [2, 2, 2]

    errands.end_leases()
    errands.open_all_gates()
    errands.start(MAX_ATTEMPTS="1")
    errands.wait_until_nothing_waits()
    ((kind, reason, _),) = errands.dead_letters()
    assert kind == "crash"
    assert reason == f"The process died 3 times while it ran this task. {MAY_HAVE_BEEN_DONE}"
    assert set(errands.results()) == {2, 3, 4, 5}


def test_of_overlapping_attempts_a_success_counts_once_and_a_failure_only_under_its_lease(errands):
    system = errands.system
    errands.request("wait+fail wait+ok", "wait+ok wait+ok")
    first = errands.start(CALL_THREADS="2")
    errands.wait_for_attempt(1)
    errands.wait_for_attempt(2)
    errands.end_leases()
    second = errands.start(CALL_THREADS="2")
    errands.wait_for_attempt(1, 2)
    errands.wait_for_attempt(2, 2)

    errands.open_gate(1, 1)
    first.wait_for_log("after it had lost its lease")
    assert system.count("retries", "error IS NULL AND task_lease IS NOT NULL AND starts = 2") == 2
    errands.open_gate(2, 1)
    assert errands.wait_for_results(1) == {2: "attempt 1"}

    errands.open_all_gates()
    second.wait_for_log("a task succeeded after it had ended")
    errands.wait_until_nothing_waits()
    assert errands.results() == {1: "attempt 2", 2: "attempt 1"}


def test_giving_up_takes_effect_once_also_if_a_replay_fails_again(either_system):
    errands = Errands(either_system, with_steered_tasks)
    system = errands.system
    errands.request("fail", "reject")
    errands.start(CALL_RETRY_FOR="0.1")
    assert errands.wait_for_results(2) == {1: GIVEN_UP, 2: GIVEN_UP}
    for errand_id, (_, reason, _) in enumerate(sorted(errands.dead_letters()), 1):
        task_id = errands.attempts(errand_id)[0]["command_id"]
        assert errands.notes("give-up", errand_id) == [{"command_id": task_id, "reason": reason}]

    system.execute("DELETE FROM inbox WHERE status = 'applied'")  # as the retention does
    for (letter_id,) in system.query("SELECT id FROM dead_letters"):
        errands.call("dead", "replay", str(letter_id))
    errands.wait_until_nothing_waits()
    assert len(errands.attempts(2)) == len(errands.dead_letters()) == 2
    assert [len(errands.notes("give-up", errand_id)) for errand_id in (1, 2)] == [1, 1]
