"""How the processes start, stop and restart, and what their logs and endpoints report."""

import json
import os
import re
import signal
import socket
import subprocess
from collections.abc import Iterator
from contextlib import closing
from math import isfinite
from pathlib import Path
from threading import Thread
from uuid import uuid4

import pytest
from sqlalchemy import make_url

from persistence.engine.database import Database
from persistence.engine.process_locks import create_inter_process_lock
from tests.support.checker import check
from tests.support.foreign import SentCommand, create, update
from tests.support.health import get
from tests.support.interpreter import worker_error
from tests.support.pipes import fill
from tests.support.postgresql import CLEANER, PostgreSQLServer
from tests.support.processes import alive, state
from tests.support.proxy import Proxy
from tests.support.system import Process, System
from tests.support.waiting import wait_for
from worker.runtime.supervisor import ChildProcess
from worker.runtime.watchdog import HUNG_EXIT_CODE
from worker.tooling.dev.ports import find_free_port

SMALL_BATCHES = {"BATCH_SIZE": "2", "PREFETCH_COUNT": "20"}  # so that a backlog outlasts a stop


def children_of(pid: int) -> list[int]:
    children = subprocess.run(
        ["ps", "--ppid", str(pid), "-o", "pid="], capture_output=True, text=True, check=False
    ).stdout
    return [int(child) for child in children.split()]


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_a_stopping_consumer_settles_what_was_delivered(either_system: System, number: int) -> None:
    system = either_system
    thing = str(uuid4())
    system.sender().send_at_once([create(thing), *(update(thing, f"{i}") for i in range(400))])
    consumer = system.start("consume", **SMALL_BATCHES)
    wait_for(lambda: system.count("inbox") > 10, "some batches", every=0.02)
    consumer.signal(number)
    assert consumer.wait() == 0, consumer.log()
    settled = system.count("inbox")
    assert settled < 401, "it had settled everything before it was stopped"
    rest = 401 - settled
    wait_for(lambda: system.waiting() >= rest, f"{rest} back in the queue")
    assert system.waiting() == rest, "what was settled had not been acknowledged"
    with_count = system.start("consume")
    wait_for(lambda: system.count("inbox") == 401, "the rest")
    assert with_count.stop() == 0
    assert '"summary"' in with_count.log()
    assert '"duplicate"' not in with_count.log()


@pytest.mark.new_processes
def test_a_stop_that_everybody_is_told_of_twice_is_a_drain(system: System) -> None:
    supervisor = system.start("run", "--consumers", "2", **SMALL_BATCHES)
    supervisor.wait_for_log('"consuming"')
    supervisor.wait_for_log('"relaying"')
    everybody = [*children_of(supervisor.pid), supervisor.pid]
    system.sender().send_at_once(create() for _ in range(600))
    wait_for(lambda: system.count("inbox") > 10, "some batches", every=0.02)
    # As systemd, or whoever else ends a whole control group, may do it.
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGTERM):
        for process in everybody:
            os.kill(process, number)
    assert supervisor.wait() == 0, supervisor.log()
    settled = system.count("inbox")
    assert settled < 600, "they had settled everything before they were stopped"
    wait_for(lambda: system.waiting() == 600 - settled, "the rest back in the queue")
    assert '"draining"' in supervisor.log()
    assert supervisor.log().count('"stopped"') >= 2


def test_a_stop_while_a_second_connection_is_only_opened_is_a_drain(system: System) -> None:
    for _ in range(3):
        consumer = system.start("consume")
        consumer.wait_for_log('"consuming"')
        assert consumer.stop() == 0, consumer.log()


as_process_1_too = pytest.mark.parametrize(
    "module", ["worker", pytest.param("tests.support.as_process_1", marks=pytest.mark.long)]
)


def worker_of(process: Process) -> int:
    """Return the process id of a worker that was started by one of these modules."""
    wait_for(lambda: listens_to(inner(process.pid), signal.SIGTERM), "the handler", every=0.001)
    return inner(process.pid)


def inner(pid: int) -> int:
    is_outer = Path(f"/proc/{pid}/comm").read_text() == "unshare\n"
    return (children_of(pid) or [pid])[0] if is_outer else pid


@as_process_1_too
@pytest.mark.parametrize(
    ("command", "code"),
    [("run", 0), ("consume", 0), ("relay", 0), ("tasks", 0), ("dev", 0), ("migrate", 143)],
)
@pytest.mark.new_processes
def test_a_stop_in_the_first_moment_ends_at_once(
    system: System, command: str, code: int, module: str
) -> None:
    process = system.start(command, module=module)
    os.kill(worker_of(process), signal.SIGTERM)
    assert process.wait() == code
    assert process.log() == ""


@pytest.mark.new_processes
def test_what_our_parent_has_done_with_signals_changes_nothing(system: System) -> None:
    supervisor = system.start("run", module="tests.support.blocked_signals")
    wait_for(lambda: '"relaying"' in supervisor.log(), "the relay")
    os.kill(children_of(supervisor.pid)[0], signal.SIGKILL)
    supervisor.wait_for_log('"child died"')
    assert f'"code": {-signal.SIGKILL}' in supervisor.log()
    assert supervisor.stop(10) == 0


def listens_to(pid: int, number: int) -> bool:
    """Return whether the process has a handler of its own for this signal."""
    (caught,) = re.findall(r"SigCgt:\s*(\w+)", Path(f"/proc/{pid}/status").read_text())
    return bool(int(caught, 16) >> (number - 1) & 1)


@as_process_1_too
@pytest.mark.new_processes
def test_a_migration_that_waits_for_its_turn_ends_at_once(system: System, module: str) -> None:
    database = Database(system.database_url)
    ours = "datname = current_database() AND backend_type = 'client backend'"  # no autovacuum
    sessions = f"SELECT count(*) FROM pg_stat_activity WHERE {ours}"
    sessions += f" AND application_name <> '{CLEANER}'"
    with database, database.autocommit_connection() as connection:
        create_inter_process_lock(database, connection, "migrate").acquire(wait=True)
        migrate = system.start("migrate", module=module)
        wait_for(lambda: system.query(sessions) == [(3,)], "another session")
        os.kill(worker_of(migrate), signal.SIGTERM)
        assert migrate.wait() == 128 + signal.SIGTERM


def test_who_would_watch_ends_at_once_though_the_broker_says_nothing(system: System) -> None:
    port = make_url(system.amqp_url).port
    assert port is not None
    with closing(Proxy(port)) as proxy:
        proxy.silent()
        watch = system.start("watch", AMQP_URL=f"amqp://guest:guest@127.0.0.1:{proxy.port}/%2F")
        wait_for(lambda: proxy.swallowed > 0, "its first words")
        watch.signal(signal.SIGTERM)
        assert watch.wait(5) == 128 + signal.SIGTERM


@pytest.mark.parametrize("server", ["AMQP_URL", "DATABASE_URL"])
@pytest.mark.parametrize("command", ["consume", "relay"])
def test_who_holds_nothing_ends_at_once_though_a_server_says_nothing(
    system: System, command: str, server: str
) -> None:
    url = {"AMQP_URL": system.amqp_url, "DATABASE_URL": system.database_url}[server]
    port = make_url(url).port
    assert port is not None
    with closing(Proxy(port)) as proxy:
        proxy.silent()
        urls = {"AMQP_URL": system.amqp_url, server: url.replace(f":{port}", f":{proxy.port}")}
        urls["AMQP_URL"] += "?heartbeat=60"  # for which a database call may take half a minute
        process = system.start(command, **urls)
        wait_for(lambda: proxy.swallowed > 0, "its first words")
        process.signal(signal.SIGTERM)
        assert process.wait(20) == 0, process.log()


@pytest.fixture
def unread(tmp_path: Path) -> Iterator[Path]:
    """A pipe that is full, and whose reader is there but does not read."""
    path = tmp_path / "pipe"
    os.mkfifo(path)
    reader = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
    writer = os.open(path, os.O_WRONLY | os.O_NONBLOCK)
    fill(writer)
    yield path
    os.close(writer)
    os.close(reader)


@pytest.fixture
def left(tmp_path: Path) -> Iterator[Path]:
    """A pipe whose reader goes as soon as there is a writer."""
    path = tmp_path / "left"
    os.mkfifo(path)
    reader = Thread(target=lambda: os.close(os.open(path, os.O_RDONLY)), daemon=True)
    reader.start()
    yield path
    reader.join(5)
    assert not reader.is_alive()


@pytest.fixture(params=["full", "unread", "left"])
def broken_log(request: pytest.FixtureRequest) -> Path:
    return Path("/dev/full") if request.param == "full" else request.getfixturevalue(request.param)


@pytest.mark.long
@pytest.mark.new_processes
def test_a_log_that_takes_nothing_costs_nothing(system: System, broken_log: Path) -> None:
    supervisor = system.start("run", output=broken_log, LOG_LEVEL="debug")
    wait_for(lambda: len(children_of(supervisor.pid)) == 2, "a consumer and a relay")
    children = children_of(supervisor.pid)
    system.sender().send([create() for _ in range(500)])
    wait_for(lambda: system.count("inbox", "status = 'applied'") == 500, "the commands")
    wait_for(lambda: system.count("outbox") == 0, "an empty outbox")
    assert children_of(supervisor.pid) == children, "somebody was started again"
    assert supervisor.stop() == 0


@pytest.mark.long
def test_a_handler_that_never_returns_costs_its_neighbours_only_time(system: System) -> None:
    thing = str(uuid4())
    hanging = update(thing, "hang")
    system.sender().send([create(thing), hanging, *(create() for _ in range(50))])
    system.start("relay")

    def start() -> Process:
        own = {"PATIENCE": "8", "MAX_ATTEMPTS": "1", "RETRY_DELAYS": "0"}
        return system.start("consume", module="tests.support.misbehaving", **own)

    consumers = [start(), start()]

    def replaced() -> bool:
        consumers.extend(start() for c in consumers[-2:] if c.code is not None)
        return True

    def applied() -> bool:
        return replaced() and system.count("inbox", "status = 'applied'") == 51

    wait_for(applied, "the neighbours", 60, every=0.2)
    hung = next(c for c in consumers if c.code == HUNG_EXIT_CODE)
    assert '"stacks": "MainThread:' in hung.log()
    assert "in update" in hung.log()
    assert f'"command": "{hanging.command_id}"' in hung.log()
    wait_for(lambda: replaced() and system.count("dead_letters"), "the dead letter", 120, every=0.2)
    assert system.query("SELECT kind FROM dead_letters") == [("crash",)]
    ((reason, stack),) = system.query("SELECT reason, traceback FROM dead_letters")
    assert str(reason).startswith("The handler timed out ")
    assert "in update" in str(stack)


@pytest.mark.new_processes
def test_commands_that_come_one_by_one_leave_no_lines_of_their_own(system: System) -> None:
    processes = [system.start("consume"), system.start("relay")]
    processes[0].wait_for_log('"consuming"')
    processes[1].wait_for_log('"relaying"')
    subscriber, sender = system.subscriber(), system.sender()
    sent: list[SentCommand] = []
    while len(sent) < 20:
        sent.append(create())
        sender.send(sent[-1:])
        wait_for(lambda: subscriber.distinct() == len(sent), "its event")
    told = [json.loads(line)["event"] for each in processes for line in each.log().splitlines()]
    assert sorted(event for event in told if event != "summary") == ["consuming", "relaying"]
    assert told.count("summary") < 5


@pytest.mark.new_processes
def test_a_thread_of_a_handler_keeps_no_process_that_has_drained(system: System) -> None:
    thing = str(uuid4())
    system.sender().send([create(thing), update(thing, "thread")])
    consumer = system.start("consume", module="tests.support.misbehaving")
    wait_for(lambda: system.count("inbox") == 2, "the commands")
    assert consumer.stop() == 0
    assert "in the middle of something" not in consumer.log()


@pytest.mark.new_processes
def test_a_process_that_a_handler_forks_does_not_go_on_with_our_work(system: System) -> None:
    thing = str(uuid4())
    system.sender().send([create(thing), update(thing, "fork"), *(create() for _ in range(10))])
    consumer = system.start("consume", module="tests.support.misbehaving")
    wait_for(lambda: system.count("inbox", "status = 'applied'") == 12, "the commands")
    assert consumer.stop() == 0


def test_a_child_that_is_frozen_is_killed_and_started_again(system: System) -> None:
    settings = {
        "DATABASE_URL": system.database_url,
        "AMQP_URL": system.amqp_url,
        "COMPONENT_NAME": system.name,
    }
    child = ChildProcess(
        "relay", ["relay", "--supervised-by", str(os.getpid())], settings, freeze_timeout_seconds=3
    )

    def is_up() -> bool:
        child.keep_running()
        return isfinite(child._last_seen_alive_at)

    try:
        wait_for(is_up, "its pulse", every=0.2)
        assert child._process is not None
        first = child._process.pid
        os.kill(first, signal.SIGSTOP)
        wait_for(lambda: state(first) == "T", "the standstill")
        wait_for(lambda: is_up() and child._process.pid != first, "another one", every=0.2)
        child.send_signal(signal.SIGTERM)
        assert child.wait(10) == 0
    finally:
        child.send_signal(signal.SIGKILL)


def test_run_starts_again_what_dies(either_system: System) -> None:
    system = either_system
    subscriber, sender = system.subscriber(), system.sender()
    supervisor = system.start("run", "--consumers", "2")
    wait_for(lambda: len(children_of(supervisor.pid)) == 3, "three children")
    first = children_of(supervisor.pid)
    supervisor.wait_for_log('"consuming"')
    for child in first:
        os.kill(child, signal.SIGKILL)
    sent = [create() for _ in range(20)]
    sender.send(sent)
    wait_for(lambda: len(subscriber.heard) == 20, "the events")
    assert not set(children_of(supervisor.pid)) & set(first)
    assert check(system, sent, subscriber.heard).problems == []
    assert supervisor.stop() == 0
    assert not [child for child in first if alive(child)]


@pytest.mark.parametrize(
    "number", [signal.SIGTERM, pytest.param(signal.SIGINT, marks=pytest.mark.long), signal.SIGKILL]
)
def test_no_child_outlives_run(either_system: System, number: int) -> None:
    supervisor = either_system.start("run")
    wait_for(lambda: '"relaying"' in supervisor.log(), "the relay")
    wait_for(lambda: '"consuming"' in supervisor.log(), "the consumer")
    children = children_of(supervisor.pid)
    assert len(children) == 2
    supervisor.signal(number)
    code = supervisor.wait()
    assert code == (-signal.SIGKILL if number == signal.SIGKILL else 0)
    wait_for(lambda: not [child for child in children if alive(child)], "the children's end")


def test_one_relay_works_and_another_takes_over(either_system: System) -> None:
    system = either_system
    subscriber, sender = system.subscriber(), system.sender()
    system.start("consume")
    first = system.start("relay")
    first.wait_for_log('"relaying"')
    second = system.start("relay")
    sender.send([create()])
    wait_for(lambda: len(subscriber.heard) == 1, "the first event")
    assert '"relaying"' not in second.log()
    first.signal(signal.SIGKILL)
    assert first.wait() == -signal.SIGKILL
    sender.send([create()])
    # Killed between confirm and delete, the first leaves its event to be published again.
    wait_for(lambda: subscriber.distinct() == 2, "the second event")
    assert '"relaying"' in second.log()
    assert second.stop() == 0, second.log()


def test_the_health_endpoint_tells_ready_from_not_ready(system: System) -> None:
    ports = find_free_port(), find_free_port()
    consumer = system.start("consume", HTTP_PORT=str(ports[0]))
    wait_for(lambda: get(ports[0], "/readyz") == (200, "ok\n"), "readiness")
    assert get(ports[0], "/livez") == (200, "ok\n")
    assert get(ports[0], "/nothing")[0] == 404
    system.sender().send([create()])
    labels = f'component="{system.name}",ending="applied",type="thing.Create"'
    counted = f"component_commands_total{{{labels}}} 1.0"
    wait_for(lambda: counted in get(ports[0], "/metrics")[1], "1")
    relay = system.start("relay", HTTP_PORT=str(ports[1]))
    wait_for(lambda: get(ports[1], "/readyz")[0] == 200, "the relay's readiness")
    system.execute("ALTER TABLE alembic_version RENAME TO elsewhere")
    try:
        status, reason = get(ports[0], "/readyz")
    finally:
        system.execute("ALTER TABLE elsewhere RENAME TO alembic_version")
    assert status == 503
    assert "migrate" in reason
    assert consumer.stop() == relay.stop() == 0


def test_not_ready_while_the_broker_does_not_have_us(system: System) -> None:
    port = find_free_port()
    consumer = system.start(
        "consume",
        HTTP_PORT=str(port),
        AMQP_URL=f"amqp://guest:guest@127.0.0.1:{find_free_port()}/%2F",
    )
    wait_for(lambda: get(port, "/readyz") == (503, "not connected to the broker\n"), "503")
    assert get(port, "/livez")[0] == 200
    consumer.wait_for_log("the broker is away")
    assert consumer.stop() == 0
    assert consumer.log().count("the broker is away") == 1


def test_each_child_of_run_says_once_and_by_its_name_that_the_broker_is_away(
    system: System,
) -> None:
    url = f"amqp://guest:guest@127.0.0.1:{find_free_port()}/%2F"
    supervisor = system.start("run", "--consumers", "2", AMQP_URL=url)
    away = '"event": "the broker is away"'
    wait_for(lambda: supervisor.log().count(away) >= 3, "each child's line")
    assert supervisor.stop() == 0
    told = [json.loads(line) for line in supervisor.log().splitlines()]
    said = [line["process"] for line in told if line["event"] == "the broker is away"]
    assert sorted(said) == ["consume-1", "consume-2", "relay"]
    assert {line["event"] for line in told} == {"the broker is away", "stopped"}


@pytest.mark.slow
@pytest.mark.new_processes
def test_every_command_refuses_a_wrong_setting_in_one_line(sqlite_database: str) -> None:
    said = worker_error("consume", BATCH_SIZE="many", DATABASE_URL=sqlite_database)
    assert '"BATCH_SIZE"' in said
    assert '"AMQP_URL"' in worker_error("run", AMQP_URL="http://x")
    assert "secret" not in worker_error("migrate", DATABASE_URL="mysql://root:secret@h/x")


@pytest.mark.slow
@pytest.mark.parametrize("host", ["127.0.0.1", "::"])
def test_run_refuses_the_ports_of_another_one_before_it_starts_anybody(
    host: str, sqlite_database: str
) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        said = worker_error(
            "run", HTTP_HOST=host, HTTP_PORT=str(port), DATABASE_URL=sqlite_database
        )
        assert f"{host}:{port} cannot be used" in said


@pytest.mark.parametrize("command", ["run", "consume", "relay", "show", "dead"])
def test_a_database_that_is_behind_is_refused_with_the_way_out(
    postgresql_database: str, amqp_url: str, command: str
) -> None:
    arguments = {"show": ["show", str(uuid4())], "dead": ["dead", "list"]}.get(command, [command])
    error = worker_error(*arguments, DATABASE_URL=postgresql_database, AMQP_URL=amqp_url)
    assert "behind" in error
    assert "python -m worker migrate" in error


@pytest.mark.parametrize("command", ["migrate", "run", "consume", "relay"])
def test_a_database_that_cannot_hold_every_text_is_refused_in_one_line(
    postgresql_server: PostgreSQLServer, amqp_url: str, command: str
) -> None:
    with postgresql_server.database(encoding="SQL_ASCII") as url:
        said = worker_error(command, DATABASE_URL=url, AMQP_URL=amqp_url)
    assert "encoding is SQL_ASCII" in said


@pytest.mark.slow
def test_people_get_a_sentence_when_the_broker_is_away() -> None:
    url = f"amqp://guest:guest@127.0.0.1:{find_free_port()}/%2F"
    assert "Connection refused" in worker_error("send", "thing.Create", AMQP_URL=url)
    assert "Connection refused" in worker_error("declare", AMQP_URL=url)


def test_people_get_a_sentence_for_a_command_that_is_none(system: System) -> None:
    settings = {"AMQP_URL": system.amqp_url, "COMPONENT_NAME": system.name}
    assert "unknown-type" not in worker_error("send", "thing.Destroy", **settings)
    assert "value: Missing data" in worker_error(
        "send", "thing.UpdateValue", f"thing_id={uuid4()}", **settings
    )
    assert "no queue" in worker_error(
        "send", "thing.Create", AMQP_URL=system.amqp_url, COMPONENT_NAME=f"x{uuid4().hex[:8]}"
    )


def test_a_queue_with_other_arguments_is_refused_with_a_sentence(system: System) -> None:
    consumer = system.start("consume", SINGLE_ACTIVE_CONSUMER="true")
    assert consumer.wait() == 1
    assert "x-single-active-consumer" in consumer.log()
    assert "Traceback" not in consumer.log()


@pytest.mark.new_processes
def test_watch_and_send_and_show_work_together(either_system: System) -> None:
    system = either_system
    watch = system.start("watch")
    watch.wait_for_log("Watching")
    system.work()
    thing = str(uuid4())
    system.call("send", "thing.Create", f"thing_id={thing}")
    system.call("send", "thing.UpdateValue", f"thing_id={thing}", 'value:="grün"')
    watch.wait_for_log('"thing.Updated"')
    assert '"value": "grün"' in system.call("show", thing)
    watch.signal(signal.SIGINT)
    assert watch.wait() == 0
