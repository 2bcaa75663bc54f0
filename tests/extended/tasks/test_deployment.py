"""The task process under `run`, without handlers, without a broker, and behind a pooler."""

import os
import signal
import socket
from pathlib import Path

import pytest

from persistence.engine.database import Database
from tests.extended.runtime.test_processes import children_of
from tests.sample import with_tasks
from tests.support.health import get
from tests.support.postgresql import as_worker
from tests.support.samples import command, start_sample
from tests.support.system import System
from tests.support.waiting import wait_for
from tools.pgbouncer import pgbouncer
from worker.settings import read_settings
from worker.tooling.dev.addresses import choose_readiness_urls
from worker.tooling.dev.ports import LOOPBACK, find_free_port

SAMPLE = {"AGGREGATES": with_tasks.__name__}


def task_process_ids(supervisor_pid: int) -> list[int]:
    return [
        pid
        for pid in children_of(supervisor_pid)
        if b"\0tasks\0" in Path(f"/proc/{pid}/cmdline").read_bytes()
    ]


def book_and_await_confirmation(system: System) -> None:
    subscriber = system.subscriber()
    system.sender().send([command("booking.Book", booking_id=1)])
    wait_for(lambda: subscriber.of_type("booking.Confirmed"), "the result of the task")


def test_run_gives_the_task_process_a_health_port_and_restarts_it(system: System) -> None:
    with Database(system.database_url) as database:
        with_tasks.make_table(database.engine)
    _, ports = choose_readiness_urls(read_settings())
    task_port = int(ports["HTTP_PORT"]) + 2
    supervisor = system.start("run", **SAMPLE, **ports)
    supervisor.wait_for_log('"running tasks"')
    (first_pid,) = task_process_ids(supervisor.pid)

    os.kill(first_pid, signal.SIGKILL)
    supervisor.wait_for_log('"child died"')
    book_and_await_confirmation(system)

    (second_pid,) = task_process_ids(supervisor.pid)
    assert second_pid != first_pid
    assert get(task_port, "/readyz")[0] == 200
    assert "component_task_threads{" in get(task_port, "/metrics")[1]
    assert supervisor.stop() == 0


def test_without_handlers_it_is_idle_and_ready_and_never_connects_to_the_broker(
    system: System,
) -> None:
    port = find_free_port()
    with socket.create_server((LOOPBACK, 0)) as broker:
        amqp_url = f"amqp://nobody:nothing@{LOOPBACK}:{broker.getsockname()[1]}/%2F"
        tasks = system.start("tasks", AMQP_URL=amqp_url, HTTP_PORT=str(port))
        tasks.wait_for_log('"running tasks"')

        assert "TASK_HANDLERS is empty" in tasks.log()
        assert get(port, "/readyz")[0] == get(port, "/metrics")[0] == 200
        assert tasks.stop() == 0
        assert tasks.complaints() == 0
        broker.setblocking(False)
        with pytest.raises(BlockingIOError):
            broker.accept()


@pytest.mark.long
def test_tasks_run_as_the_worker_user_behind_a_session_pooler(system: System) -> None:
    start_sample(system, with_tasks)
    with pgbouncer(as_worker(system.database_url), "session", pool_size=12) as url:
        tasks = system.start("tasks", DATABASE_URL=url, **SAMPLE)
        book_and_await_confirmation(system)
        assert tasks.stop() == 0
    assert tasks.complaints() == 0


@pytest.mark.long
def test_a_task_process_refuses_a_transaction_pooler(system: System) -> None:
    with pgbouncer(as_worker(system.database_url), "transaction") as url:
        tasks = system.start("tasks", DATABASE_URL=url, **SAMPLE)
        assert tasks.wait() == 1
    assert "behind a pooler" in tasks.log()
