"""How tasks with an ordering key are stored, and what operators can do with them."""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from subprocess import CalledProcessError

import pytest
from sqlalchemy import NullPool, create_engine, make_url, text

from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.engine.database import Database
from tests.extended.adoption.test_another_schema import move_tables
from tests.support import pages
from tests.support.errands import LONG_AGO
from tests.support.health import metric
from tests.support.jobs import Jobs, in_turn
from tests.support.postgresql import WORKER
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

COPY_TASK = """
    INSERT INTO retries
        (component, due_at, body, properties, reason, place, task_type, task_due_at, task_key,
        error)
    SELECT component, due_at, body, properties, reason, place, task_type, now(), task_key, :name
    FROM retries ORDER BY id LIMIT 1
"""
SELECT_ORDER = """
    SELECT error, task_due_at = due_at FROM retries WHERE task_key IS NOT NULL
    ORDER BY task_position
"""


@pytest.fixture
def jobs(either_system):
    return Jobs(either_system)


def connect(system):
    return closing(create_engine(system.database_url, poolclass=NullPool).connect())


def refusal(jobs, *arguments):
    with pytest.raises(CalledProcessError) as raised:
        jobs.call(*arguments)
    return " ".join(raised.value.stderr.split())


def reasons(system):
    wait_for(lambda: system.count("dead_letters"), "a dead letter")
    return [reason for (reason,) in system.query("SELECT reason FROM dead_letters ORDER BY id")]


# Storing


def test_the_order_is_that_of_the_commits_and_not_of_the_ids(system):
    Jobs(system).plan("a1")
    with connect(system) as early, connect(system) as late:
        early.execute(text(COPY_TASK), {"name": "inserted first"})
        late.execute(text(COPY_TASK), {"name": "committed first"})
        late.commit()
        system.execute("DELETE FROM retries WHERE error IS NULL")
        early.commit()
    assert system.query(SELECT_ORDER) == [("committed first", False), ("inserted first", True)]
    in_replay_order = system.query("SELECT error FROM retries ORDER BY place, id")
    assert in_replay_order == [("committed first",), ("inserted first",)]


def test_a_task_that_is_being_cancelled_delays_only_its_key(system):
    jobs = Jobs(system)
    jobs.plan("a1 wait+ok", "a2", "a3")
    jobs.start()
    jobs.wait_for("a1 begin")
    with connect(system) as operator:
        operator.execute(text("DELETE FROM retries WHERE id = (SELECT min(id) + 1 FROM retries)"))
        jobs.open_gate("a1")
        jobs.wait_for("a1 end")
        jobs.plan("b1", "b2", "_1")
        wait_for(lambda: system.count("retries") == 3, "the other tasks")
        operator.commit()
    jobs.wait_until_done()
    assert jobs.journal("a") == in_turn("a1", "a3")


def test_the_commands_of_one_batch_keep_their_order(jobs):
    names = [f"a{number}" for number in range(150)]
    jobs.sender.send_at_once([jobs.command(name) for name in names])
    jobs.start()
    jobs.wait_for("a149 end", seconds=90)
    assert jobs.journal() == in_turn(*names)


@pytest.mark.parametrize(
    ("job", "words"),
    [
        ("a1 delayed", "Delay a command that adds the task instead"),
        ("a1 raising-key", "has raised in `ordering_key`: no such key"),
        ("a1 number-key", "must return a text or None from `ordering_key`, not int"),
    ],
)
def test_an_unusable_key_fails_only_its_command(make_system, migrated_sqlite_url, job, words):
    jobs = Jobs(make_system(migrated_sqlite_url), MAX_ATTEMPTS="1")
    jobs.sender.send([jobs.command(job)])
    jobs.plan("_1 delayed")
    (reason,) = reasons(jobs.system)
    assert words in reason


def office(system, level):
    url = make_url(system.database_url).set(username=WORKER, password=WORKER)
    return Jobs(system, OFFICE_URL=url.render_as_string(hide_password=False), OFFICE_LEVEL=level)


@pytest.mark.parametrize("level", ["REPEATABLE READ", "SERIALIZABLE"])
def test_a_service_at_a_higher_isolation_level_cannot_add_a_keyed_task(system, level):
    jobs = office(system, level)
    jobs.sender.send([jobs.command(name, type="office.Order") for name in ("a1", "_1")])
    (reason,) = reasons(system)
    assert "Add a follow-up command instead, whose handler adds the task." in reason
    wait_for(lambda: system.count("retries"), "the task without a key")
    assert list(jobs.waiting()) == ["_1"]


def test_a_service_needs_no_right_to_update_tasks(system):
    system.execute(f"REVOKE UPDATE ON retries FROM {WORKER}")
    try:
        jobs = office(system, "READ COMMITTED")
        jobs.sender.send([jobs.command("a1", "a2", type="office.Order")])
        wait_for(lambda: system.count("retries") == 2, "the tasks")
    finally:
        system.execute(f"GRANT UPDATE ON retries TO {WORKER}")
    assert system.query(SELECT_ORDER) == [(None, False), (None, True)]


@pytest.mark.parametrize("key_count", [1, 10_000])
def test_a_command_with_10000_keyed_tasks_fails_no_other(system, key_count):
    names = (f"k{number % key_count}x{number}" for number in range(10_000))
    large = Jobs(system, MAX_ATTEMPTS="1")
    large.plan("a0 wait+ok")
    large.consumer.stop()
    jobs = office(system, "READ COMMITTED")
    jobs.sender.send([large.command(*names)])
    small_count = 0
    while not system.count("planners", "id = 2") and small_count < 2000:
        small_count += 1
        jobs.sender.send([jobs.command(f"a{small_count}", type="office.Order")])
    wait_for(lambda: system.count("retries") == 10_001 + small_count, "all tasks", 120)
    assert not system.count("inbox", "attempt > 1 OR status = 'failed'")
    assert system.count("retries", "task_due_at <> due_at") == key_count + 1


# Operators


def test_the_order_survives_a_move_of_the_tables(make_system, postgresql_database):
    system = make_system(postgresql_database, DATABASE_URL=postgresql_database)
    system.call("migrate")
    jobs = Jobs(system)
    jobs.plan("a1", "a2")
    jobs.consumer.stop()
    move_tables(system.database_url, "public", "moved")
    jobs.start(DATABASE_SCHEMA="moved")
    wait_for(lambda: not system.count("moved.retries"), "the tasks")
    assert jobs.journal() == in_turn("a1", "a2")


def test_a_blocked_task_is_shown_and_can_be_cancelled_but_not_moved(jobs):
    jobs.plan("a1 wait+ok", "A2", "a3")
    jobs.start()
    jobs.wait_for("a1 begin")
    waiting = jobs.waiting()
    running_id, blocked_id = waiting["a1"]["id"], waiting["A2"]["id"]
    for name in ("A2", "a3"):
        shown = [waiting[name][key] for key in ("wait_state", "blocked_by", "due_at")]
        assert shown == ["blocked", running_id, None]
        assert waiting[name]["explanation"] == f"blocked by task {running_id[:8]}"
    groups = json.loads(jobs.call("waiting", "groups", "--json"))
    assert [(each["commands"], each["blocked"]) for each in groups] == [(2, 1), (1, 1)]

    assert f"is blocked by task {running_id}" in refusal(jobs, "waiting", "now", blocked_id)
    assert "is running" in refusal(jobs, "waiting", "cancel", running_id, "--yes")
    jobs.call("waiting", "cancel", blocked_id, "--yes")
    jobs.open_gate("a1")
    jobs.wait_until_done()
    assert jobs.journal() == in_turn("a1", "a3")


def texts_in_replay_order(system):
    with Database(system.database_url) as database:
        letters = DeadLetterReader(database, system.name)
        ordered = map(letters.find, letters.ids_in_replay_order(DeadLetterSelection()))
        return [json.loads(letter.body)["text"] for letter in ordered]


def test_cancelling_all_skips_the_running_task_which_a_replay_still_takes_first(jobs):
    jobs.plan("a1 wait+reject", "a2", "a3")
    jobs.start()
    jobs.wait_for("a1 begin")
    output = jobs.call("waiting", "cancel", "--all", "--yes")
    assert "Skipped 1 running task.\nCancelled 2 commands." in output
    jobs.open_gate("a1")
    jobs.wait_until_done()
    assert texts_in_replay_order(jobs.system) == ["a1 wait+reject", "a2", "a3"]


def test_cancelling_many_tasks_of_a_key_lets_none_run_and_a_replay_keeps_their_order(jobs):
    jobs.call("pause", "task.ThreadJob")
    names = ["a0", *(f"A{number}" for number in range(1, 700))]
    jobs.plan(*names)
    process = jobs.start()
    process.wait_for_log("running tasks")
    assert "Cancelled 700 commands." in jobs.call("waiting", "cancel", "--all", "--yes")
    assert jobs.journal() == []

    assert texts_in_replay_order(jobs.system) == names


def test_the_task_of_a_dead_process_counts_as_due_and_can_be_cancelled(jobs):
    jobs.plan("a1 wait+kill", "a2", "B1 wait+ok")
    process = jobs.start()
    jobs.wait_for("B1 begin")
    jobs.open_gate("a1")
    process.wait()
    jobs.system.execute(f"UPDATE processes SET seen_at = {LONG_AGO} WHERE role = 'tasks'")
    assert "1 due, 1 blocked" in doctor_findings(jobs)["task-counts"]
    jobs.call("waiting", "cancel", jobs.waiting()["a1"]["id"], "--yes")
    states = {name: each["wait_state"] for name, each in jobs.waiting().items()}
    assert states == {"a2": "due", "B1": "running"}


def test_no_task_can_be_moved_to_the_time_that_stands_for_blocked(system):
    jobs = Jobs(system)
    jobs.plan("a1")
    arguments = "waiting", "move", jobs.waiting()["a1"]["id"], "--to", "9000-01-01T00:00:00Z"
    assert "before the year 9000" in refusal(jobs, *arguments)


def test_migrate_takes_away_the_right_to_add_a_trigger_to_tasks(system):
    system.execute(f"GRANT TRIGGER ON retries TO {WORKER}")
    system.migrate()
    assert system.query(f"SELECT has_table_privilege('{WORKER}', 'retries', 'TRIGGER')") == [
        (False,)
    ]


def test_a_paused_task_keeps_its_turn_until_it_is_cancelled(jobs):
    jobs.call("pause", "task.ThreadJob")
    jobs.plan("a1", "A2", "B1")
    jobs.start()
    jobs.wait_for("B1 end")
    assert jobs.journal("a") == []
    jobs.call("waiting", "cancel", jobs.waiting()["a1"]["id"], "--yes")
    jobs.wait_for("A2 end")


def test_a_replay_joins_its_key_at_the_end_and_a_correction_its_new_key(jobs):
    jobs.plan("a1 reject ok", "a2 reject", "a3 wait+ok", "a4", "b1 wait+ok")
    jobs.start()
    for entry in ("a3 begin", "a1 given up", "a2 given up"):  # Giving up has no key.
        jobs.wait_for(entry)
    letters = jobs.system.query("SELECT id, body FROM dead_letters ORDER BY id")
    jobs.call("dead", "replay", str(letters[0][0]))
    corrected = jobs.system.folder / "corrected.json"
    corrected.write_bytes(bytes(letters[1][1]).replace(b"a2 reject", b"b2"))
    jobs.call("dead", "replay", str(letters[1][0]), "--body", str(corrected), "--yes")

    waiting = jobs.waiting()
    assert waiting["a1"]["blocked_by"] == waiting["a3"]["id"]
    assert waiting["b2"]["blocked_by"] == waiting["b1"]["id"]
    jobs.open_gate("a3")
    jobs.wait_for("a1 end", times=2)
    assert jobs.journal("a")[-4:] == in_turn("a4", "a1")


def test_forget_waits_for_the_running_task_and_cancels_the_others(jobs):
    jobs.system.start("relay", **jobs.settings)
    jobs.plan("a1 wait+fail fail Dagmar", "a2 ok Dagmar", "a3")
    jobs.start(RETRY_DELAYS="3600")
    jobs.wait_for("a1 begin")
    assert "running tasks" in refusal(jobs, "forget", "Dagmar", "--yes", "--wait", "0")

    with ThreadPoolExecutor() as threads:
        forgetting = threads.submit(jobs.call, "forget", "Dagmar", "--yes")
        wait_for(lambda: jobs.system.count("audit", "action = 'waiting cancel'") == 2, "forget")
        jobs.open_gate("a1")
        forgetting.result()
    jobs.wait_until_done()
    assert jobs.journal() == in_turn("a1", "a3")
    assert jobs.system.count("dead_letters") == 0


def doctor_findings(jobs):
    with pytest.raises(CalledProcessError) as raised:  # No relay runs.
        jobs.call("doctor", "--json")
    return {each["code"]: json.dumps(each) for each in json.loads(raised.value.stdout)["findings"]}


def test_the_metrics_and_the_doctor_count_blocked_tasks(jobs):
    jobs.plan("a1 fail", "a2", "a3")
    jobs.start(RETRY_DELAYS="3600")
    wait_for(lambda: jobs.system.count("retries", "error IS NOT NULL"), "the failure")
    findings = doctor_findings(jobs)
    assert "1 retrying, 2 blocked" in findings["task-counts"]
    assert "Blocked tasks: 2." in findings["tasks-failing"]
    port = find_free_port()
    jobs.system.start("relay", HTTP_PORT=str(port), **jobs.settings)
    wait_for(lambda: metric(port, "tasks", 'state="blocked"') == 2, "the metric")


def test_the_runbook_restores_the_triggers_that_the_doctor_misses(system):
    jobs = Jobs(system)
    jobs.plan("a1", "a2", "a3")
    assert "task-triggers-missing" not in doctor_findings(jobs)
    system.execute("ALTER TABLE retries DISABLE TRIGGER USER")
    try:
        system.execute("DELETE FROM retries WHERE task_due_at <> due_at")
        assert "task_joins_key, task_leaves_key" in doctor_findings(jobs)["task-triggers-missing"]
    finally:
        system.execute(pages.example("how-to/runbooks.md", "task triggers"))
    assert "task-triggers-missing" not in doctor_findings(jobs)
    jobs.start()
    jobs.wait_until_done()
    assert jobs.journal() == in_turn("a2", "a3")
