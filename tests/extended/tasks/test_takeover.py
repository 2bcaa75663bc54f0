"""The tasks of a dead process run again soon, and those of a living one do not."""

import signal
from time import monotonic

import pytest
from sqlalchemy import NullPool, create_engine, make_url, text

from tests.support.errands import LONG_AGO, log_lines
from tests.support.jobs import Jobs, in_turn
from tests.support.proxy import Proxy
from tests.support.waiting import hold, wait_for
from worker.runtime.watchdog import HUNG_EXIT_CODE

QUICK = {"module": "tests.support.quick_takeover"}
QUICK_SILENCE_SECONDS = 6
SELECT_LOCK_HOLDERS = """
    SELECT pid FROM pg_locks JOIN pg_database ON pg_database.oid = database
    WHERE locktype = 'advisory' AND datname = current_database()
"""


@pytest.fixture
def jobs(either_system):
    return Jobs(either_system)


@pytest.fixture
def proxied(system):
    """A proxy to the database, and the setting that leads a process through it."""
    url = make_url(system.database_url)
    proxy = Proxy(url.port)
    yield proxy, {"DATABASE_URL": url.set(port=proxy.port).render_as_string(hide_password=False)}
    proxy.close()


def start_with(jobs, *names, **settings):
    """Return a process that runs the tasks with these names."""
    process = jobs.start(**settings)
    for name in names:
        jobs.wait_for(f"{name} begin")
    return process


def start_judge(jobs, **settings):
    judge = jobs.start(**settings)
    judge.wait_for_log("running tasks")
    return judge


def lock_files(system):
    return list(system.folder.glob("*.tasks.*.lock"))


@pytest.mark.parametrize("options", [QUICK, pytest.param({}, marks=pytest.mark.long)])
def test_the_tasks_of_a_frozen_process_run_again_only_after_its_death(jobs, options):
    jobs.plan("a1 wait+ok wait+ok", "a2", "_1 wait+ok ok")
    victim = start_with(jobs, "a1", "_1", **options)
    judge = start_judge(jobs, **options)
    assert lock_files(jobs.system) or jobs.system.database_url.startswith("postgresql")
    victim.signal(signal.SIGSTOP)
    hold(QUICK_SILENCE_SECONDS + 3 if options else 70)
    assert sorted(jobs.journal()) == ["_1 begin", "a1 begin"]

    victim.signal(signal.SIGKILL)
    jobs.wait_for("_1 end")
    jobs.wait_for("a1 begin", times=2)
    assert jobs.system.query("SELECT max(starts) FROM retries") == [(2,)], "the crash counts"
    jobs.open_gate("a1", 2)
    jobs.wait_until_done()
    assert jobs.journal("a") == ["a1 begin", *in_turn("a1", "a2")]
    assert judge.stop() == 0
    assert lock_files(jobs.system) == []


def test_the_successor_of_a_killed_process_runs_its_task(jobs):
    jobs.plan("a1 kill ok", "a2")
    assert jobs.start(**QUICK).wait() == -signal.SIGKILL
    jobs.start(**QUICK)
    jobs.wait_until_done()
    assert jobs.journal() == ["a1 begin", *in_turn("a1", "a2")]


def test_a_draining_process_takes_its_lock_again(system):
    def holders():
        return system.query(SELECT_LOCK_HOLDERS)

    jobs = Jobs(system)
    jobs.plan("a1 wait+ok")
    draining = start_with(jobs, "a1", DRAIN_TIMEOUT="60", **QUICK)
    jobs.consumer.stop()
    draining.signal(signal.SIGTERM)
    draining.wait_for_log("draining")
    wait_for(lambda: len(holders()) == 1, "the consumer's lock to go")
    ((pid,),) = holders()
    system.execute(f"SELECT pg_terminate_backend({pid}, 5000)")
    wait_for(lambda: holders() not in ([], [(pid,)]), "the lock")
    jobs.open_gate("a1")
    assert draining.wait() == 0


def test_a_process_that_cannot_report_extends_no_lease(system):
    jobs = Jobs(system)
    jobs.plan("_1 kill ok")
    jobs.start(**QUICK).wait()
    with create_engine(system.database_url, poolclass=NullPool).begin() as other:
        other.execute(text("LOCK processes IN SHARE MODE"))
        start_judge(jobs, **QUICK)
        system.execute("UPDATE retries SET task_due_at = now() + interval '5 seconds'")
        jobs.wait_until_done()


def test_a_stopped_process_keeps_its_key_until_it_has_ended(jobs):
    jobs.plan("a1 wait+ok wait+ok", "a2")
    stopping = start_with(jobs, "a1", DRAIN_TIMEOUT="1")
    start_judge(jobs)
    stopping.signal(signal.SIGTERM)
    jobs.wait_for("a1 begin", times=2)
    assert stopping.code == 0
    assert jobs.system.query("SELECT max(starts) FROM retries") == [(1,)], "no crash counts"


@pytest.mark.parametrize("name", ["a1", "A1"])
def test_a_thread_beyond_its_timeout_keeps_its_key(jobs, name):
    jobs.plan(f"{name} wait+fail ok", "a2")
    process = start_with(jobs, name, JOB_TIMEOUT="0.5")
    process.wait_for_log("has exceeded its timeout, and holds its ordering key")
    hold(1)
    jobs.open_gate(name)
    jobs.wait_until_done()
    assert jobs.journal() == in_turn(name, name, "a2")


def test_a_thread_that_hangs_ends_its_process_and_counts_a_crash(jobs):
    jobs.plan("a1 wait+ok wait+ok")
    hanging = start_with(jobs, "a1", JOB_TIMEOUT="0.5", DRAIN_TIMEOUT="1", **QUICK)
    assert hanging.wait() == HUNG_EXIT_CODE
    jobs.start(**QUICK)
    jobs.wait_for("a1 begin", times=2)
    assert jobs.system.query("SELECT starts FROM retries") == [(2,)]


def test_a_process_that_was_cut_off_exits_when_it_finds_its_task_taken(system, proxied):
    proxy, through_proxy = proxied
    jobs = Jobs(system)
    jobs.plan("a1 wait+ok wait+ok", "a2")
    cut_off = start_with(jobs, "a1", **through_proxy, **QUICK)
    start_judge(jobs, **QUICK)
    proxy.down()
    jobs.wait_for("a1 begin", times=2)
    proxy.up()
    assert cut_off.wait() == HUNG_EXIT_CODE
    assert "a running task has been taken over; exiting" in cut_off.log()


def test_a_late_success_does_not_pass_the_key_on_while_another_attempt_runs(system, proxied):
    proxy, through_proxy = proxied
    jobs = Jobs(system)
    jobs.plan("a1 wait+ok wait+ok", "a2")
    cut_off = start_with(jobs, "a1", **through_proxy, **QUICK)
    start_judge(jobs, **QUICK)
    proxy.down()
    jobs.open_gate("a1")
    jobs.wait_for("a1 begin", times=2)
    proxy.up()
    cut_off.wait_for_log("its result is dropped")
    jobs.open_gate("a1", 2)
    jobs.wait_until_done()
    assert jobs.journal() == in_turn("a1", "a1", "a2")


@pytest.mark.parametrize("is_started_in_outage", [False, True])
def test_no_task_that_has_finished_in_an_outage_runs_again(system, proxied, is_started_in_outage):
    proxy, through_proxy = proxied
    jobs = Jobs(system)
    jobs.plan("_1 wait+ok", "a1 wait+ok")
    owner = start_with(jobs, "_1", "a1", **through_proxy, **QUICK)
    other = None if is_started_in_outage else start_judge(jobs, **through_proxy, **QUICK)
    proxy.down()
    for name in ("_1", "a1"):
        jobs.open_gate(name)
    hold(QUICK_SILENCE_SECONDS + 1)
    other = other or jobs.start(**through_proxy, **QUICK)
    other.wait_for_log("the database is away")
    system.execute(f"UPDATE retries SET task_due_at = {LONG_AGO} WHERE task_key IS NULL")

    owner.signal(signal.SIGSTOP)  # The other one is back first.
    proxy.up()
    wait_for(lambda: not system.count("retries", f"task_due_at = {LONG_AGO}"), "the extension")
    owner.signal(signal.SIGCONT)
    jobs.wait_until_done()
    assert sorted(jobs.journal()) == in_turn("_1", "a1")
    assert not log_lines(other, "the tasks of an ended process run again")


@pytest.mark.long
def test_an_outage_of_75_seconds_repeats_no_task(system, proxied):
    proxy, through_proxy = proxied
    jobs = Jobs(system, JOB_TIMEOUT="30")
    names = [f"{key}{number}" for number in range(4) for key in (f"k{number}x", "_")]
    for start in (0, 4):  # Each of two processes gets four tasks, and has room for those of both.
        jobs.plan(*(f"{name} wait+ok" for name in names[start : start + 4]))
        start_with(jobs, *names[start : start + 4], **through_proxy)
    proxy.down()
    down_at = monotonic()
    for name in names:
        jobs.open_gate(name)
    hold(down_at + 75 - monotonic())
    proxy.up()
    jobs.wait_until_done()
    assert sorted(jobs.journal()) == sorted(in_turn(*names))
