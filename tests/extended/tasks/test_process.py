"""The process `worker tasks`, its stops, locks and monitoring, with real processes."""

import json
import os
import signal
from contextlib import closing
from pathlib import Path
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample.with_scripted_tasks import CUSTOMER
from tests.support.errands import LONG_AGO, Errands, log_lines
from tests.support.health import get, metric
from tests.support.processes import alive
from tests.support.proxy import Proxy
from tests.support.span_collector import TRACE, collector
from tests.support.system import ROOT, Process
from tests.support.waiting import hold, wait_for
from worker.tooling.dev.ports import find_free_port


@pytest.fixture
def errands(either_system):
    return Errands(either_system)


def test_a_backlog_of_two_types_that_share_threads_is_claimed_oldest_first(errands):
    errands.request(*["wait+ok"] * 8)
    errands.request("mail")
    errands.request(*["wait+ok"] * 8)
    errands.start(ONE_CLASS="1")
    for errand_id in range(1, 9):
        errands.wait_for_attempt(errand_id)
        hold(0.1)  # longer than the due times are trusted
        errands.open_gate(errand_id)

    assert 9 in errands.wait_for_results(9)


# What a task does to its process


@pytest.mark.parametrize("script", ["globals", "rewrap"])
def test_a_task_may_change_the_working_folder_and_the_streams(
    make_system, migrated_sqlite_url, script
):
    errands = Errands(make_system(migrated_sqlite_url))
    folder = errands.system.folder
    (folder / "elsewhere").mkdir()
    errands.request(script, "query")
    tasks = errands.start(
        root=folder, PYTHONPATH=str(ROOT), DATABASE_URL="sqlite:///component.db", CALL_THREADS="1"
    )
    assert errands.wait_for_results(2) == {1: "attempt 1", 2: "saw open"}
    assert tasks.stop() == 0
    assert log_lines(tasks, "stopped")


@pytest.mark.new_processes
def test_attempts_are_retried_while_tasks_hold_all_descriptors(errands):
    errands.request("hoard succeed")
    tasks = errands.start()

    wait_for(lambda: errands.results() or tasks.code is not None, "the result")

    assert errands.results() == {1: "attempt 2"}
    assert log_lines(tasks, "task attempt failed")[0]["error"] == "OSError"
    assert tasks.stop() == 0


def test_the_list_tells_whose_process_is_gone(errands):
    def explanations():
        listed = json.loads(errands.call("waiting", "list", "--json"))
        assert all(each["wait_state"] == "running" for each in listed)
        assert all(each["is_abandoned"] == ("silent" in each["explanation"]) for each in listed)
        return [each["explanation"] for each in listed]

    def kill(process):
        process.signal(signal.SIGKILL)
        process.wait()
        errands.system.execute(
            f"UPDATE processes SET seen_at = {LONG_AGO} WHERE pid = {process.pid}"
        )

    processes = []
    for number in (1, 2):
        errands.request("wait+succeed")
        processes.append(errands.start(CALL_THREADS="1", CALL_TIMEOUT="21600"))
        errands.wait_for_attempt(number)
    wait_for(lambda: errands.system.count("processes", "role = 'tasks'") == 2, "both reports")
    assert explanations() == ["running in a task process"] * 2

    kill(processes[0])
    first, second = explanations()
    assert first == "its task process is silent; another one takes over once that has ended"
    assert second == "running in a task process"

    # The lease of an older release does not name its process.
    errands.system.execute(f"UPDATE retries SET task_lease = '{uuid4().hex}'")
    assert explanations() == ["running in a task process"] * 2
    kill(processes[1])
    assert explanations() == [first] * 2


def test_a_forked_child_ends_when_it_returns_from_the_task(errands):
    errands.request("fork")
    tasks = errands.start(PYTHONWARNINGS="ignore")
    assert errands.wait_for_results(1) == {1: "attempt 1"}
    assert "the child returns" in tasks.log()


@pytest.mark.parametrize(
    ("target", "number"),
    [("run", signal.SIGTERM), ("run", signal.SIGKILL), ("tasks", signal.SIGKILL)],
)
def test_a_program_that_a_task_has_started_ends_with_its_process(errands, target, number):
    errands.request("program ok")
    supervisor = errands.system.start("run", DRAIN_TIMEOUT="1", **errands.settings)
    pid_file = errands.system.folder / "program"
    wait_for(pid_file.exists, "the program", 60)
    program = int(pid_file.read_text())
    assert alive(program)

    os.kill(supervisor.pid if target == "run" else errands.attempts(1)[0]["pid"], number)
    wait_for(lambda: not alive(program), "the end of the program", 30)
    if number == signal.SIGTERM:
        assert supervisor.wait() == 0


# Timeouts and stops


def test_a_class_whose_threads_all_hang_claims_nothing_while_others_go_on(errands):
    errands.request("wait+ok", "wait+ok", "ok")
    tasks = errands.start(CALL_THREADS="2", CALL_TIMEOUT="0.2", RETRY_DELAYS="600")
    tasks.wait_for_log("all threads of a task handler hang")
    errands.request("mail")
    assert errands.wait_for_results(1) == {4: "mailed"}
    assert errands.attempts(3) == []
    timed_out = "error LIKE 'TaskTimeout%' AND starts = 0 AND task_lease IS NULL"
    assert errands.system.count("retries", timed_out) == 2

    errands.open_gate(1)
    assert set(errands.wait_for_results(3)) == {1, 3, 4}
    assert tasks.stop() == 0


def test_without_another_class_the_process_exits_with_70_and_a_late_success_counts(errands):
    errands.request("wait+ok")
    tasks = errands.start(CALL_THREADS="1", CALL_TIMEOUT="0.1", RETRY_DELAYS="600", ONE_CLASS="1")
    tasks.wait_for_log("draining")
    assert errands.system.count("retries", "error LIKE 'TaskTimeout%'") == 1
    hold(0.3, lambda: tasks.code is None)

    errands.open_gate(1)
    assert tasks.wait() == 70
    assert errands.wait_for_results(1) == {1: "attempt 1"}


def test_a_stop_waits_for_running_tasks_claims_no_more_and_counts_no_crash(errands):
    errands.request("wait+ok", "wait+ok ok", "ok")
    tasks = errands.start(CALL_THREADS="2", DRAIN_TIMEOUT="2")
    errands.wait_for_attempt(2)
    tasks.signal(signal.SIGTERM)
    tasks.wait_for_log("draining")
    errands.open_gate(1)

    assert tasks.wait() == 0
    assert errands.wait_for_results(1) == {1: "attempt 1"}
    assert errands.attempts(3) == []
    assert errands.system.count("retries", "starts = 0 AND task_lease IS NULL") == 2
    errands.start()
    assert errands.wait_for_results(3) == {1: "attempt 1", 2: "attempt 2", 3: "attempt 1"}


# Leases


def test_the_result_of_a_task_that_was_cancelled_during_its_attempt_is_dropped(errands):
    errands.request("wait+ok")
    tasks = errands.start()
    errands.wait_for_attempt(1)
    task_id = errands.attempts(1)[0]["command_id"]
    errands.system.call("waiting", "cancel", task_id, "--yes", **errands.settings)
    errands.open_gate(1)

    tasks.wait_for_log("a task succeeded after it had ended")
    assert errands.system.count("retries") == 0
    assert errands.results() == {}
    assert [kind for kind, _, _ in errands.dead_letters()] == ["cancelled"]


def test_two_processes_share_the_tasks_and_each_thread_has_its_own_handler(errands):
    errands.request(*["wait+ok"] * 8, *["ok"] * 24)
    processes = [errands.start(), errands.start()]
    for errand_id in range(1, 9):
        errands.wait_for_attempt(errand_id)
    errands.open_all_gates()

    assert set(errands.wait_for_results(32).values()) == {"attempt 1"}
    attempts = [attempt for errand_id in range(1, 33) for attempt in errands.attempts(errand_id)]
    assert len(attempts) == 32
    assert len({attempt["instance"] for attempt in attempts}) == 8
    assert len({(each["pid"], each["thread"], each["instance"]) for each in attempts}) == 8
    assert [process.complaints() for process in processes] == [0, 0]


# The database


def test_a_thread_gets_its_next_task_only_after_its_result_is_stored(system):
    system.execute("""
        CREATE TABLE leases (held bigint);
        CREATE FUNCTION count_leases() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO leases SELECT count(task_lease) FROM retries;
            RETURN NULL;
        END $$;
        CREATE TRIGGER count_leases AFTER UPDATE OF task_lease ON retries
        EXECUTE FUNCTION count_leases()
    """)
    errands = Errands(system)
    errands.request(*["query"] * 30)
    errands.start(CALL_THREADS="4")

    errands.wait_for_results(30)
    assert system.query("SELECT max(held) FROM leases") == [(4,)]


@pytest.mark.long  # SQLite waits for its lock for seconds.
def test_results_stay_in_memory_while_sqlite_is_locked(make_system, migrated_sqlite_url):
    errands = Errands(make_system(migrated_sqlite_url))
    errands.request("wait+ok")
    tasks = errands.start(AMQP_URL=with_short_heartbeat(errands.system.amqp_url))
    errands.wait_for_attempt(1)
    with Database(migrated_sqlite_url) as database, database.engine.begin():
        errands.open_gate(1)
        tasks.wait_for_log("the database is away")

    assert errands.wait_for_results(1) == {1: "attempt 1"}


def with_short_heartbeat(amqp_url: str) -> str:
    return f"{amqp_url.partition('?')[0]}?heartbeat=5"


def test_a_locked_row_delays_only_its_own_task(system):
    errands = Errands(system)
    errands.request("ok", "wait+ok", "wait+ok")
    first_row, second_row, _ = (
        row for (row,) in system.query("SELECT id FROM retries ORDER BY id")
    )
    with system.locked_row("retries", first_row):
        tasks = errands.start()
        errands.wait_for_attempt(2)
        with system.locked_row("retries", second_row):
            errands.open_gate(2)
            errands.open_gate(3)
            assert errands.wait_for_results(1) == {3: "attempt 1"}
        assert set(errands.wait_for_results(2)) == {2, 3}
        assert errands.attempts(1) == []

    assert set(errands.wait_for_results(3).values()) == {"attempt 1"}
    assert tasks.complaints() == 0


def test_a_locked_row_does_not_make_a_stop_count_as_a_crash_of_other_tasks(system):
    errands = Errands(system)
    errands.request("wait+ok", "wait+ok")
    tasks = errands.start(DRAIN_TIMEOUT="0")
    errands.wait_for_attempt(2)
    ((row_id,),) = system.query("SELECT min(id) FROM retries")
    with system.locked_row("retries", row_id):
        assert tasks.stop() == 0
        assert system.query("SELECT starts FROM retries ORDER BY id") == [(1,), (0,)]


def test_follow_ups_that_the_database_refuses_fail_only_their_own_attempt(system):
    errands = Errands(system)
    system.execute("ALTER TABLE retries ADD CONSTRAINT no_mail CHECK (task_type <> 'task.Mail')")
    try:
        errands.request("task ok", "ok", "ok")
        tasks = errands.start()
        assert errands.wait_for_results(3) == {1: "attempt 2", 2: "attempt 1", 3: "attempt 1"}
        assert log_lines(tasks, "task attempt failed")[0]["error"] == "StatementRefused"
    finally:
        system.execute("ALTER TABLE retries DROP CONSTRAINT no_mail")


# Results and queries


def test_a_task_may_return_nothing_a_task_or_a_dated_task_and_reads_no_replica(errands, tmp_path):
    errands.request("none", "tomorrow", "task", "soon", "query")
    tasks = errands.start(READ_DATABASE_URL=f"sqlite:///{tmp_path / 'empty-replica.db'}")

    assert errands.wait_for_results(3) == {3: "mailed", 4: "mailed", 5: "saw open"}
    assert tasks.stop() == 0
    assert tasks.complaints() == 0
    assert errands.system.query("SELECT task_type, starts FROM retries") == [("task.Mail", 0)]


# Monitoring


def test_health_metrics_and_the_table_of_processes_show_the_work_without_a_broker(errands):
    system = errands.system
    port = find_free_port()
    errands.request("fail ok", "reject", *["wait+ok"] * 3)
    with closing(Proxy()) as no_broker:
        amqp_url = f"amqp://guest:guest@127.0.0.1:{no_broker.port}/"
        tasks = errands.start(HTTP_PORT=str(port), AMQP_URL=amqp_url)
        errands.wait_for_results(1)
        assert (get(port, "/livez")[0], get(port, "/readyz")[0]) == (200, 200)

    assert metric(port, "task_threads", 'handler="Calls"') == 4
    assert metric(port, "task_threads_busy", 'handler="Calls"') == 3
    assert metric(port, "task_threads_overdue") == 0
    assert metric(port, "task_seconds_count", 'type="task.Call"') == 3
    for result in ("applied", "retrying", "failed"):
        assert metric(port, "commands_total", f'"{result}",type="task.Call"') == 1
    assert "component_broker_connected{" not in get(port, "/metrics")[1]
    is_loaded = "role = 'tasks' AND held = 3 AND busy > 0.1"
    wait_for(lambda: system.count("processes", is_loaded), "the load of the process", 30)
    errands.open_all_gates()
    assert tasks.stop() == 0
    assert system.query("SELECT held FROM processes WHERE role = 'tasks'") == [(0,)]


def test_a_trace_continues_from_the_command_through_the_task_to_the_event(system):
    errands = Errands(system)
    subscriber = system.subscriber()
    system.start("relay")
    senders_parent = f"00-{TRACE}-b7ad6b7169203331-01"
    errands.request("fail ok", headers={"traceparent": senders_parent})
    with collector() as (address, requests):
        tasks = errands.start(
            OTEL_TRACES_EXPORTER="otlp",
            OTEL_EXPORTER_OTLP_ENDPOINT=address,
            OTEL_EXPORTER_OTLP_COMPRESSION="none",
        )
        wait_for(lambda: subscriber.of_type("errand.Finished"), "the event of the result")
        assert tasks.stop() == 0

    spans = b"".join(requests)
    (finished,) = subscriber.of_type("errand.Finished")
    _, trace_id, parent_span_id, _ = finished.headers["traceparent"].split("-")
    assert trace_id == TRACE
    assert bytes.fromhex(parent_span_id) in spans
    assert spans.count(b"process task.Call") == 2
    assert CUSTOMER.encode() not in spans


def measure_main_thread(process: Process) -> tuple[int, int]:
    """Return how often the main thread has gone to sleep, and its CPU time in clock ticks."""
    folder = Path(f"/proc/{process.pid}/task/{process.pid}")
    status = dict(line.split(":", 1) for line in (folder / "status").read_text().splitlines())
    user_ticks, system_ticks = (folder / "stat").read_text().rpartition(")")[2].split()[11:13]
    return int(status["voluntary_ctxt_switches"]), int(user_ticks) + int(system_ticks)


@pytest.mark.parametrize("waiting_tasks", [0, 6], ids=["idle", "all threads taken"])
def test_the_main_loop_sleeps_while_it_can_start_nothing(errands, waiting_tasks):
    errands.request("ok", *["wait+ok"] * waiting_tasks)
    tasks = errands.start()
    errands.wait_for_results(1)

    sleeps_before, ticks_before = measure_main_thread(tasks)
    hold(0.7)
    sleeps, ticks = measure_main_thread(tasks)
    assert sleeps - sleeps_before < 100
    assert ticks - ticks_before < 10


@pytest.mark.long  # It keeps a core busy for seconds.
def test_the_watchdog_keeps_restarting_its_cpu_timer_among_many_busy_threads(errands):
    errands.request(*["wait+spin"] * 32)
    tasks = errands.start(CALL_THREADS="32", AMQP_URL=with_short_heartbeat(errands.system.amqp_url))
    errands.wait_for_attempt(32)
    errands.open_all_gates()

    assert set(errands.wait_for_results(32).values()) == {"attempt 1"}
    assert tasks.stop() == 0
