"""What release 0.4, which has no tasks, does with tasks, their results and runs of schedules."""

import json
import shutil
import socket
from collections.abc import Callable
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample import with_tasks
from tests.support.foreign import SentCommand
from tests.support.health import metric
from tests.support.system import Process, System
from tests.support.waiting import wait_for
from tests.upgrades import scheduled_bookings
from tests.upgrades.commands import create, where_it_is_there
from tests.upgrades.release import Release, call_old
from worker.tooling.dev.ports import find_free_port

pytestmark = [
    where_it_is_there,
    pytest.mark.parametrize("release", [Release("9cf2ed87")], ids=lambda release: release.commit),
]
HOUR_MS = 3_600_000
IS_TASK = "task_type IS NOT NULL"


@pytest.fixture
def system(make_bare_system: Callable[[str], System], migrated_postgresql_url: str) -> System:
    system = make_bare_system(migrated_postgresql_url)
    system.declare()
    with Database(system.database_url) as database:
        with_tasks.make_table(database.engine)
    return system


def start_ours(system: System, role: str) -> Process:
    return system.start(role, AGGREGATES=with_tasks.__name__)


def store_task(system: System) -> str:
    """Let a consumer of this release store a due task, and return the task's id."""
    start_ours(system, "consume")
    book = SentCommand("booking.Book", {"command_id": str(uuid4()), "booking_id": 1})
    system.sender().send([book])
    wait_for(lambda: system.count("retries", IS_TASK), "the task")
    system.stop("consume")
    ((task_id,),) = system.query("SELECT command_id FROM retries")
    return str(task_id)


def wait_until_confirmed_once(system: System) -> None:
    wait_for(lambda: system.count("bookings", "state = 'confirmed'"), "the result of the task")
    assert system.query("SELECT version FROM bookings") == [(2,)]
    assert system.count("retries") == system.count("dead_letters") == 0


def read_old(system: System, old: Path, *arguments: str) -> Any:
    return json.loads(system.call(*arguments, "--json", root=old))


@pytest.mark.long
def test_it_neither_runs_nor_moves_a_task(system: System, old: Path) -> None:
    store_task(system)
    stored = system.query("SELECT * FROM retries")
    system.start("relay", root=old).wait_for_log("relaying")
    system.start("consume", root=old)
    # The old consumer applies a waiting command, which proves that it has looked for due rows.
    system.sender().send([create(headers={"x-delay": HOUR_MS})])
    wait_for(lambda: system.count("retries", "reason = 'date'"), "the dated command to be stored")
    everything = "--all", "--yes"
    moved = system.call("waiting", "move", "--to", "2h", *everything, root=old)
    assert moved == "Moved 1 command.\n"
    assert system.call("waiting", "now", *everything, root=old) == "Due now: 1 command.\n"
    wait_for(lambda: system.count("entities"), "the dated command to be applied")
    assert system.query("SELECT * FROM retries") == stored

    system.stop("consume")
    start_ours(system, "tasks")
    start_ours(system, "consume")
    wait_until_confirmed_once(system)


def cancel_with_old_release(system: System, old: Path, task_id: str) -> str:
    """Cancel a task, and return the id of its dead letter."""
    system.call("waiting", "cancel", task_id, "--yes", root=old)
    assert system.count("retries") == 0
    ((letter_id, kind),) = system.query("SELECT id, kind FROM dead_letters")
    assert kind == "cancelled"
    return str(letter_id)


@pytest.mark.long
def test_it_cancels_a_task_which_only_we_can_replay(system: System, old: Path) -> None:
    letter_id = cancel_with_old_release(system, old, store_task(system))
    exit_code, refusal = call_old(system, old, "dead", "replay", letter_id)
    assert exit_code == 1
    assert "There is no command 'task.Charge'" in refusal

    system.call("dead", "replay", letter_id, AGGREGATES=with_tasks.__name__)
    start_ours(system, "consume")
    start_ours(system, "tasks")
    wait_until_confirmed_once(system)


def test_our_consumer_hands_over_a_task_that_it_has_replayed(system: System, old: Path) -> None:
    task_id = store_task(system)
    letter_id = cancel_with_old_release(system, old, task_id)
    shutil.copy(Path(__file__).with_name("task_aggregate.py"), old)
    system.execute("CREATE TABLE tasks (id uuid PRIMARY KEY, version integer NOT NULL)")
    exit_code, output = call_old(
        system, old, "dead", "replay", letter_id, AGGREGATES="task_aggregate"
    )
    assert exit_code == 0, output
    assert system.count("retries", "task_type IS NULL") == 1

    start_ours(system, "consume")
    wait_for(lambda: system.count("retries", IS_TASK), "the consumer to hand the task over")
    assert system.query("SELECT CAST(command_id AS text) FROM retries") == [(task_id,)]
    start_ours(system, "tasks")
    wait_until_confirmed_once(system)


@pytest.mark.long
def test_it_makes_a_dead_letter_of_a_result_which_we_can_replay(system: System, old: Path) -> None:
    store_task(system)
    start_ours(system, "tasks")
    system.start("consume", root=old)
    wait_for(lambda: system.count("dead_letters"), "the dead letter")
    system.stop("consume")
    assert system.count("outbox", "type = 'CommandFailed'") == 1
    ((letter_id, type_, kind),) = system.query("SELECT id, type, kind FROM dead_letters")
    assert (type_, kind) == ("booking.Confirm", "unknown-type")

    system.call("dead", "replay", str(letter_id), AGGREGATES=with_tasks.__name__)
    start_ours(system, "consume")
    wait_until_confirmed_once(system)


@pytest.mark.long
def test_it_makes_a_dead_letter_of_a_scheduled_run_which_we_can_replay(
    system: System, old: Path
) -> None:
    ours = {"AGGREGATES": scheduled_bookings.__name__}
    system.start("consume", **ours)
    wait_for(lambda: system.count("retries"), "the next run")
    system.stop("consume")
    system.call("waiting", "now", "--all", "--yes", root=old)
    system.start("consume", root=old)
    wait_for(lambda: system.count("dead_letters"), "the dead letter")
    system.stop("consume")
    ((letter_id, type_, kind),) = system.query("SELECT id, type, kind FROM dead_letters")
    assert (type_, kind) == ("RunSchedule", "unknown-type")

    system.call("dead", "replay", str(letter_id), **ours)
    system.start("consume", **ours)
    wait_for(lambda: system.count("bookings"), "the command of the schedule")
    assert system.count("dead_letters") == 0


@pytest.mark.long
def test_its_tools_work_beside_a_task_and_a_task_process(system: System, old: Path) -> None:
    task_id = store_task(system)
    system.execute("UPDATE retries SET task_due_at = now() + interval '1 hour'")
    start_ours(system, "tasks")
    port = find_free_port()
    system.start("consume", root=old, HTTP_PORT=str(port)).wait_for_log("consuming")
    system.start("relay", root=old).wait_for_log("relaying")
    wait_for(lambda: system.count("processes", "role = 'tasks'"), "the row of the task process")

    assert metric(port, "waiting_commands", 'reason="task"') == 1
    assert metric(port, "retries_waiting") == 1
    assert metric(port, "processes", 'role="tasks",state="active"') == 1
    processes = read_old(system, old, "processes")
    assert [row["state"] for row in processes if row["role"] == "tasks"] == ["active"]
    (waiting,) = read_old(system, old, "waiting", "list")
    assert (waiting["id"], waiting["reason"], waiting["due_at"]) == (task_id, "task", None)
    assert read_old(system, old, "command", task_id)["state"] == "waiting"

    with socket.socket() as absent_management_api:
        absent_management_api.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{absent_management_api.getsockname()[1]}"
        _, report = call_old(system, old, "doctor", "--json", MANAGEMENT_URL=url)
    findings = json.loads(report)["findings"]
    unknown, warning = (each["sentence"] for each in findings if each["state"] != "ok")
    assert "the management API" in unknown
    assert "The schema is ahead of this program" in warning
