"""A task runs until it succeeds or is given up, and its result takes effect once."""

import signal
from contextlib import closing

import pytest
from sqlalchemy import make_url

from tests.sample import with_steered_tasks, with_tasks
from tests.sample.with_scripted_tasks import CUSTOMER, PASSWORD
from tests.sample.with_steered_tasks import GIVEN_UP, HOLD_FILE
from tests.support.errands import Errands, file_exists, log_lines
from tests.support.health import get
from tests.support.postgresql import as_worker
from tests.support.proxy import Proxy
from tests.support.samples import command, start_sample
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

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
    amounts = {number: number * 20 for number in range(1, 101)}
    system.sender().send(
        [command("booking.Book", booking_id=key, amount=amount) for key, amount in amounts.items()]
    )
    wait_for(lambda: len(subscriber.all()) >= 200, "the events of all results")

    assert tasks.stop() == 0
    assert tasks.complaints() == 0
    assert len(subscriber.of_type("booking.Confirmed")) == 50
    assert len(subscriber.of_type("booking.Declined")) == 50
    assert system.count("inbox", "status = 'applied'") == system.count("inbox") == 300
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


def test_a_task_that_keeps_failing_is_a_dead_letter_that_names_the_cause(errands):
    errands.request("fail", "text", "event", "unencodable", "exit", "ok")
    tasks = errands.start(CALL_RETRY_FOR="0.2")
    errands.wait_until_nothing_waits()

    assert tasks.stop() == 0
    assert errands.results() == {6: "attempt 1"}
    assert errands.system.count("inbox", "status = 'failed'") == 5
    dead_letters = errands.dead_letters()
    causes = ["No answer", "The follow-up Finish", "SystemExit", "type Finished", "type str"]
    for (kind, reason, traceback), cause in zip(dead_letters, causes, strict=True):
        assert kind == "failed"
        assert cause in reason
        assert reason.endswith(MAY_HAVE_BEEN_DONE)
        assert traceback.startswith("Traceback")
    assert PASSWORD not in str(dead_letters) + tasks.log()
    assert len(log_lines(tasks, "task attempt failed, task given up")) == 5


def test_a_task_that_hangs_is_a_dead_letter_and_its_neighbours_are_not(errands):
    errands.request("wait+ok", *["ok"] * 6)
    tasks = errands.start(CALL_TIMEOUT="1", CALL_RETRY_FOR="0.5")
    errands.wait_until_nothing_waits()

    ((kind, reason, traceback),) = errands.dead_letters()
    assert kind == "failed"
    assert reason == f"TaskTimeout: The attempt timed out after 1 s. {MAY_HAVE_BEEN_DONE}"
    assert "in _wait_for_gate" in traceback
    errands.open_gate(1)
    tasks.wait_for_log("a task succeeded after it had ended")
    assert tasks.stop() == 0
    assert set(errands.results()) == set(range(2, 8))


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


def test_results_stay_in_memory_during_an_outage_of_the_database(system):
    errands = Errands(system)
    url = make_url(as_worker(system.database_url))
    port = find_free_port()
    with closing(Proxy(url.port)) as proxy:
        proxied_url = url.set(port=proxy.port).render_as_string(hide_password=False)
        errands.request("wait+ok", "wait+fail ok")
        tasks = errands.start(DATABASE_URL=proxied_url, HTTP_PORT=str(port))
        errands.wait_for_attempt(2)
        proxy.down()
        errands.open_gate(1)
        errands.open_gate(2)
        tasks.wait_for_log("the database is away")
        assert (get(port, "/livez")[0], get(port, "/readyz")[0]) == (200, 503)
        errands.end_leases()
        proxy.up()

        assert errands.wait_for_results(2) == {1: "attempt 1", 2: "attempt 2"}
        assert len(errands.attempts(1)) == 1
        assert tasks.stop() == 0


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


def test_a_task_that_kills_its_process_is_given_up_once_although_that_is_killed_too(either_system):
    errands = Errands(either_system, with_steered_tasks)
    errands.request("kill")
    for _ in range(3):
        assert errands.start(MAX_ATTEMPTS="1").wait() == -signal.SIGKILL
        errands.end_leases()
    with file_exists(errands.system.folder / HOLD_FILE):
        tasks = errands.start(MAX_ATTEMPTS="1")
        wait_for(lambda: errands.notes("give-up", 1), "the method to begin")
        tasks.signal(signal.SIGKILL)
        assert tasks.wait() == -signal.SIGKILL
    errands.end_leases()
    errands.start()

    errands.wait_until_nothing_waits()
    assert errands.results() == {1: GIVEN_UP}
    assert [note["reason"][:24] for note in errands.notes("give-up", 1)] == [
        "The process died 3 times"
    ] * 2
