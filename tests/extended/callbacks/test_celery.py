"""No other system hears of a Django callback's commit before that is real."""

import socket
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import pytest

from tests.extended.callbacks import hurried
from tests.support.banks import TIMEOUT_SECONDS, bank_of, kill
from tests.support.waiting import wait_for

SITE = "tests.extended.callbacks.celery_site"
CELERY_WORKER = "worker --pool=solo --without-gossip --without-mingle --without-heartbeat"


@pytest.fixture
def bank(system):
    with bank_of(system, SITE, module=hurried.__name__) as bank:
        bank.declare()
        yield bank


@pytest.fixture
def tasks(bank):
    """The queue of a running Celery worker."""
    queue = f"{bank.system.name}-tasks"
    arguments = (f"--app={SITE}", *CELERY_WORKER.split())
    options = {"module": "celery", "PYTHONWARNINGS": ""}  # It warns if it runs as root.
    worker = bank.system.start(*arguments, **bank.settings | options)
    wait_for(lambda: bank.system.has_consumer(queue) or worker.code, "Celery", TIMEOUT_SECONDS)
    assert worker.code is None, worker.log()
    yield queue
    kill(worker)
    with bank.channel() as channel:
        channel.queue_delete(queue)
        channel.exchange_delete(queue)


@pytest.fixture
def web_service(bank):
    """The URL of a service that notes, as the task does, whether it finds a number's row."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            number = int(self.path.removeprefix("/"))
            bank.traces.note("found" if number in bank.entries() else "missed", number)
            self.send_response(204)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize(
    ("count", "settings"),
    [
        pytest.param(10, [{}, {"CONFIRM_PUBLISH": "1"}, {}], id="small"),
        pytest.param(300, [{}] * 3, id="plain", marks=pytest.mark.long),
        pytest.param(300, [{"CONFIRM_PUBLISH": "1"}] * 3, id="confirms", marks=pytest.mark.long),
    ],
)
def test_through_two_kills_each_task_is_sent_and_finds_its_row(bank, tasks, count, settings):
    first, second, third = settings  # of the three consumers
    bank.start("relay")
    for each in (first, second):
        consumer = bank.start("consume", **each)
        gate = bank.send_until_gate(count, "acknowledged")  # It has called `delay`.
        kill(consumer)
        bank.traces.open_gate(gate)
    bank.start("consume", **third)
    bank.wait_until_ended()
    numbers = list(range(2 * count))
    assert bank.entries() == numbers

    def has_run_last_task():
        return str(numbers[-1]) in bank.traces.read("found") + bank.traces.read("missed")

    wait_for(has_run_last_task, "all tasks", TIMEOUT_SECONDS)
    assert bank.traces.read("missed") == []
    assert bank.traces.read("found") == list(map(str, numbers))
    assert bank.count_repeated_calls() == 2


def test_after_a_commit_http_is_refused_but_works_in_on_commit_and_syslog_works(bank, web_service):
    with socket.create_server(("127.0.0.1", 0)) as syslog:
        bank.send(then="http", url=web_service)
        bank.send(then="http on commit", url=web_service)
        bank.send(then="syslog", port=syslog.getsockname()[1])
        bank.start("consume")
        bank.wait_until_ended()
        assert bank.entries() == [1, 2]
        syslog.settimeout(TIMEOUT_SECONDS)
        with syslog.accept()[0] as line:
            assert b"booked 2" in line.recv(1000)

    assert (bank.traces.read("found"), bank.traces.read("missed")) == (["1"], [])
    assert bank.calls() == [0, 1, 2]
    ((reason,),) = bank.system.query("SELECT reason FROM dead_letters")
    assert f"port {web_service.rpartition(':')[2]}" in reason
    assert "`on_commit`" in reason
