"""Rates, pauses, `RetryLater`, `@on_give_up` and coroutines, with real processes."""

import json
import signal
from subprocess import CalledProcessError

import pytest

from persistence.engine.database import Database
from persistence.processes.reports import list_processes
from persistence.processes.task_reports import read_last_successes
from tests.sample import with_steered_tasks
from tests.sample.with_steered_tasks import GIVEN_UP, HOLD_FILE
from tests.support.errands import Errands, file_exists, log_lines, recorded_claims
from tests.support.health import metric
from tests.support.waiting import hold, wait_for
from worker.tooling.dev.ports import find_free_port

CALL = "task.Call"
GIVE_UP = "task.Call:give-up"


@pytest.fixture
def errands(either_system):
    return Errands(either_system, with_steered_tasks)


def most_in_any_period(times, seconds):
    """Return the greatest number of times in a period of this length, with both its ends."""
    return max(sum(start <= time <= start + seconds for time in times) for start in times)


# Rates


@pytest.mark.parametrize(("limit", "count"), [(4, 14), (200, 250)])
def test_no_period_has_more_claims_than_the_limit_although_a_process_dies(errands, limit, count):
    processes = [errands.start(CALL_RATE=str(limit), CALL_THREADS="16") for _ in range(3)]
    errands.call("pause", CALL)
    errands.request(*["none"] * count)
    for process in processes:
        process.wait_for_log("running tasks")

    with recorded_claims(errands.system) as read_times:
        errands.call("resume", CALL)
        wait_for(lambda: len(read_times()) >= count / 3, "a third of the claims", every=0.05)
        processes[0].signal(signal.SIGKILL)
        assert processes[0].wait() == -signal.SIGKILL
        wait_for(lambda: len(read_times()) >= count, "all claims")
        times = read_times()

    assert most_in_any_period(times, 1) <= limit
    assert most_in_any_period(times, 0.04) <= max(1, limit // 10)


def test_a_rate_holds_across_restarts_and_spares_other_classes_and_give_up_tasks(errands):
    port = find_free_port()
    hourly = {"CALL_RATE": "1", "CALL_RATE_PER": "3600"}
    errands.request("reject", "ok", "mail")
    first = errands.start(**hourly)
    assert errands.wait_for_results(2) == {1: GIVEN_UP, 3: "mailed"}
    assert first.stop() == 0

    second = errands.start(HTTP_PORT=str(port), **hourly)
    second.wait_for_log("running tasks")
    wait_for(lambda: metric(port, "task_throttled", f'type="{CALL}"') == 1, "the throttled type")
    assert metric(port, "task_throttled", 'type="task.Mail"') == 0
    assert second.stop() == 0
    assert errands.attempts(2) == []

    errands.start(CALL_RATE="10")  # A higher limit does not wait out the hour.
    assert errands.wait_for_results(3)[2] == "attempt 1"


def test_a_locked_rate_delays_only_its_own_class(system):
    errands = Errands(system, with_steered_tasks)
    errands.request("ok")
    tasks = errands.start(CALL_RATE="100")
    errands.wait_for_results(1)
    with Database(system.database_url) as database, database.engine.begin() as connection:
        assert connection.exec_driver_sql("SELECT 1 FROM task_rates FOR UPDATE").all()
        errands.request("ok", "mail")
        assert set(errands.wait_for_results(2)) == {1, 3}
    assert set(errands.wait_for_results(3)) == {1, 2, 3}
    assert tasks.complaints() == 0


# RetryLater


def test_a_deferred_task_comes_back_at_its_time_under_the_same_key(errands):
    port = find_free_port()
    errands.request("later=1.5 ok")
    tasks = errands.start(HTTP_PORT=str(port))
    assert errands.wait_for_results(1) == {1: "attempt 2"}

    first, second = errands.attempts(1)
    assert second["command_id"] == first["command_id"]
    assert second["time"] - first["time"] >= 1.5
    counts = {
        ending: metric(port, "commands_total", f'"{ending}",type="{CALL}"')
        for ending in ("deferred", "retrying", "failed")
    }
    assert counts == {"deferred": 1, "retrying": 0, "failed": 0}
    assert tasks.complaints() == 0
    assert "Traceback" not in tasks.log()

    assert tasks.stop() == 0
    with Database(errands.system.database_url) as database:
        assert set(read_last_successes(database, errands.system.name)) == {CALL}
        (report,) = (
            each.tasks for each in list_processes(database, errands.system.name) if each.tasks
        )
    assert report[CALL].deferred == report[CALL].succeeded > report[CALL].failed


def test_a_deferral_is_no_failure_and_does_not_lengthen_the_backoff(errands):
    errands.request("later=0 later=0 fail ok", "fail later=3600")
    errands.start(RETRY_DELAYS="0.05,3600")
    assert errands.wait_for_results(1) == {1: "attempt 4"}
    wait_for(lambda: errands.system.count("retries", "attempt = 3"), "the deferral")

    assert errands.call("waiting", "now", "--all", "--failed", "--yes") == "Due now: 0 commands.\n"
    (waiting,) = json.loads(errands.call("waiting", "list", "--json"))
    assert (waiting["wait_state"], waiting["error"]) == ("planned", None)


# Pauses


def test_a_paused_type_waits_across_restarts_while_others_go_on(errands):
    errands.request("wait+ok")
    first = errands.start()
    errands.wait_for_attempt(1)
    assert errands.call("pause", CALL).startswith("Paused task.Call.")
    errands.request("ok", "ok", "mail")
    errands.open_gate(1)
    assert errands.wait_for_results(2) == {1: "attempt 1", 4: "mailed"}
    assert first.stop() == 0

    errands.start()
    errands.start()
    errands.request("mail")
    errands.wait_for_results(3)
    hold(0.6, lambda: not errands.attempts(2) + errands.attempts(3))

    assert errands.call("resume", CALL) == "Resumed task.Call.\n"
    errands.wait_until_nothing_waits()
    assert [len(errands.attempts(errand_id)) for errand_id in (1, 2, 3)] == [1, 1, 1]
    assert len(errands.results()) == 5


def test_a_replay_of_many_stops_at_a_paused_type(system):
    errands = Errands(system, with_steered_tasks)
    errands.request("reject ok", "reject ok")
    errands.start()
    errands.wait_for_results(2)
    errands.call("pause", CALL)
    with pytest.raises(CalledProcessError) as stopped:
        errands.call("dead", "replay", "--all", "--yes")
    assert "worker resume task.Call`. What was sent keeps waiting" in stopped.value.stderr


# Giving up


def test_a_replay_that_succeeds_takes_effect_too(errands):
    errands.request("reject ok")
    errands.start()
    errands.wait_for_results(1)
    ((letter_id,),) = errands.system.query("SELECT id FROM dead_letters")
    errands.call("dead", "replay", str(letter_id))
    errands.wait_until_nothing_waits()
    assert errands.system.query("SELECT result, version FROM errands") == [("attempt 2", 3)]


def test_a_cancelled_or_unreadable_task_is_not_given_up(errands):
    system = errands.system
    errands.request("ok", "ok", "ok")
    (cancelled_id,), _, _ = system.query("SELECT command_id FROM retries ORDER BY id")
    errands.call("waiting", "cancel", str(cancelled_id), "--yes")
    errands.change_task(2, lambda body, headers: body.update(errand_id="two"))
    errands.change_task(3, lambda body, headers: headers.update({"schema-version": 9}))
    errands.start(CALL_RETRY_FOR="0")

    errands.wait_until_nothing_waits()
    assert sorted(kind for kind, _, _ in errands.dead_letters()) == [
        "cancelled",
        "failed",
        "invalid",
    ]
    assert system.count("inbox", "status = 'applied'") == 3
    assert errands.results() == {}


def test_a_give_up_task_ignores_the_pause_and_can_be_replayed_when_it_has_failed(errands):
    system = errands.system
    errands.request("wait+reject")
    errands.start(CALL_RETRY_FOR="0.1")
    errands.wait_for_attempt(1)
    errands.call("pause", CALL)
    with file_exists(system.folder / "break-give-ups"):
        errands.open_gate(1)
        wait_for(lambda: system.count("dead_letters") == 2, "both dead letters")

    ((letter_id,),) = system.query(f"SELECT id FROM dead_letters WHERE type = '{GIVE_UP}'")
    errands.call("dead", "replay", str(letter_id))
    assert errands.wait_for_results(1) == {1: GIVEN_UP}
    assert len(errands.attempts(1)) == 1
    assert len({json.dumps(note) for note in errands.notes("give-up", 1)}) == 1


def test_a_release_without_the_method_leaves_a_give_up_task_alone_and_forget_finds_it(errands):
    system = errands.system
    errands.request("reject ok")
    with file_exists(system.folder / HOLD_FILE):
        tasks = errands.start(DRAIN_TIMEOUT="0")
        wait_for(lambda: errands.notes("give-up", 1), "the method to begin")
        assert tasks.stop() == 0
    errands.start(AGGREGATES="tests.sample.with_scripted_tasks")
    errands.request("ok")
    assert errands.wait_for_results(1) == {2: "attempt 1"}
    assert len(errands.attempts(1)) == 1

    system.start("relay")
    errands.call("forget", "1", "--aggregate-type", "errand", "--yes")
    assert system.count("retries") == system.count("dead_letters") == 0


# Coroutines and overdue threads


def test_a_coroutine_that_hangs_is_cancelled_and_frees_its_place(errands):
    errands.request("sleep", "ok")
    tasks = errands.start(CALL_ASYNC="1", CALL_THREADS="1", CALL_TIMEOUT="1")
    assert errands.wait_for_results(2) == {1: "attempt 1", 2: "attempt 1"}

    assert errands.notes("cleanup", 1) == [{}]
    assert len({note["loop"] for key in (1, 2) for note in errands.notes("loop", key)}) == 1
    (warning,) = log_lines(tasks, "task attempt failed")
    assert warning["error"] == "TaskTimeout"
    assert "in _sleep_for_ever" in warning["traceback"]
    assert "hang" not in tasks.log()
    assert tasks.stop() == 0


def test_a_call_that_hangs_in_another_thread_makes_its_place_overdue(errands):
    errands.request("thread")
    tasks = errands.start(CALL_ASYNC="1", CALL_THREADS="1", CALL_TIMEOUT="0.1")
    tasks.wait_for_log("all threads of a task handler hang")
    assert tasks.stop() == 0


def test_busy_coroutines_of_another_class_do_not_put_off_the_exit(errands):
    errands.request("wait+ok", "mail", "mail", "mail")
    hanging = {"CALL_THREADS": "1", "CALL_TIMEOUT": "0.1", "MAX_STUCK_SECONDS": "0.5"}
    assert errands.start(MAIL_ASYNC="1", DRAIN_TIMEOUT="0.1", **hanging).wait() == 70


@pytest.mark.parametrize("kind", [{}, {"CALL_ASYNC": "1"}], ids=["thread", "coroutine"])
def test_beside_a_class_that_hangs_a_long_task_runs_once_and_ends(errands, kind):
    errands.request("mail", "wait+ok")
    hanging = {"CALL_THREADS": "1", "CALL_TIMEOUT": "0.1", "MAX_STUCK_SECONDS": "0.5"}
    tasks = errands.start(MAIL_WAITS="1", DRAIN_TIMEOUT="0.1", **hanging, **kind)
    tasks.wait_for_log("exiting after the running attempts")
    errands.request("mail")  # Its timeout would end after that of the first.
    hold(1, lambda: tasks.code is None)

    (errands.system.folder / "mail-gate-1").touch()
    assert tasks.wait() == 70
    assert errands.wait_for_results(1) == {1: "mailed"}
    assert [len(errands.notes("mail", errand_id)) for errand_id in (1, 3)] == [1, 0]


def test_before_the_exit_a_task_with_a_shorter_timeout_is_still_claimed(errands):
    errands.request("mail", "wait+ok ok")
    hanging = {"CALL_THREADS": "1", "CALL_TIMEOUT": "1", "MAX_STUCK_SECONDS": "0"}
    tasks = errands.start(MAIL_WAITS="1", RETRY_DELAYS="600", **hanging)
    tasks.wait_for_log("exiting after the running attempts")
    errands.open_gate(2)
    errands.request("ok")
    assert set(errands.wait_for_results(2)) == {2, 3}
    assert tasks.code is None
