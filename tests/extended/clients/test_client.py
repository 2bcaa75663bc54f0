"""`Client` sends commands to real processes, through a real broker."""

import gc
import signal
import subprocess
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import partial
from time import sleep
from urllib.parse import urlsplit
from uuid import uuid4

import pika
import pytest
from opentelemetry import trace

from domain.messages import CancelCommand
from tests.extended.clients.test_forks import each_fork
from tests.sample.thing import Create, UpdateValue, new_thing_id
from tests.support import interpreter
from tests.support.project import PYTHON, ROOT, environment
from tests.support.proxy import Proxy
from tests.support.system import DEFAULT_AGGREGATES, System, running_system
from tests.support.waiting import hold, wait_for
from tools.rabbitmq import private_rabbitmq
from worker import Client, ClientClosed, QueueMissing, Result

THREAD_COUNT = 32
HEARTBEAT_SECONDS = 2
SHORT_TIMEOUT_SECONDS = 1.5


def client_variables(system: System, amqp_url: str | None = None) -> dict[str, str]:
    return {
        "AGGREGATES": DEFAULT_AGGREGATES,
        "AMQP_URL": amqp_url or system.amqp_url,
        "DATABASE_URL": system.database_url,
        "COMPONENT_NAME": system.name,
    }


@pytest.fixture
def make_client(monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[..., Client]]:
    with ExitStack() as stack:

        def make(system: System, amqp_url: str | None = None) -> Client:
            for name, value in client_variables(system, amqp_url).items():
                monkeypatch.setenv(name, value)
            return stack.enter_context(Client())

        yield make


@contextmanager
def proxy_to(amqp_url: str) -> Iterator[tuple[Proxy, str]]:
    """Yield a proxy to the broker, and the URL that leads through it."""
    port = urlsplit(amqp_url).port or 5672
    with closing(Proxy(port)) as proxy:
        yield proxy, amqp_url.replace(f":{port}", f":{proxy.port}")


class Callers:
    """Threads that each change a thing of their own, and check every outcome."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._stopping = threading.Event()
        self.versions = {new_thing_id(): 0 for _ in range(THREAD_COUNT)}

    @contextmanager
    def running(self) -> Iterator[None]:
        with ThreadPoolExecutor(THREAD_COUNT) as pool:
            self._futures = [pool.submit(self._call, thing_id) for thing_id in self.versions]
            try:
                yield
            finally:
                self._stopping.set()
        for future in self._futures:
            future.result()

    def wait_until_each_has_advanced(self) -> None:
        before = dict(self.versions)

        def has_advanced() -> bool:
            for future in self._futures:
                if future.done():
                    future.result()
            return all(self.versions[thing_id] > before[thing_id] + 1 for thing_id in before)

        wait_for(has_advanced, "two more outcomes for each thread", 120)

    def _call(self, thing_id) -> None:
        while not self._stopping.is_set():
            version = self.versions[thing_id]
            update = UpdateValue(thing_id=thing_id, value=str(version))
            command = update if version else Create(thing_id=thing_id)
            outcome = self._client.call(command, timeout=120, correlation_id="shared")
            assert outcome.result is Result.APPLIED
            assert outcome.body["command_id"] == str(command.command_id)
            assert outcome.new_version == version + 1
            self.versions[thing_id] = version + 1

    def check_each_command_took_effect_once(self, system: System) -> None:
        assert dict(system.query("SELECT id, version FROM sample_things")) == self.versions
        assert system.count("dead_letters") == 0


def test_outcomes_and_options(system, make_client):
    subscriber = system.subscriber()
    system.work()
    client = make_client(system)
    create = Create()
    update = UpdateValue(thing_id=create.thing_id, value="Žofie")

    span = trace.NonRecordingSpan(trace.SpanContext(0xABC, 0xDEF, is_remote=False))
    with trace.use_span(span):
        client.send(create, correlation_id="order-7")
    applied = client.call(update, expected_version=1)
    assert (applied.result, applied.type) == (Result.APPLIED, "thing.Updated")
    assert (applied.body["value"], applied.new_version) == ("Žofie", 2)
    assert client.call(update, expected_version=1) == applied
    wait_for(lambda: subscriber.of_type("thing.Created"), "the event")
    (created,) = subscriber.of_type("thing.Created")
    assert created.properties.correlation_id == "order-7"
    assert f"{0xABC:032x}" in created.headers["traceparent"]

    rejected = client.call(replace(update, command_id=uuid4()), expected_version=0)
    assert (rejected.result, rejected.new_version) == (Result.REJECTED, 2)
    assert rejected.body["code"] == "version-conflict"

    failed = client.call(replace(update, value="other"))
    assert (failed.result, failed.body["code"]) == (Result.FAILED, "command-id-reused")

    later = Create()
    client.send(later, deliver_at=datetime.now(UTC) + timedelta(days=1))
    assert client.call(CancelCommand(cancels=later.command_id)).type == "CommandCancelled"
    assert client.call(later).body["code"] == "cancelled"


def test_calls_with_one_command_id_get_the_outcome_of_their_own_content(system, make_client):
    client = make_client(system)
    command = Create()
    with pytest.raises(
        TimeoutError, match=r"no outcome.*lock.*the caller itself.*may still take effect"
    ):
        client.call(command, timeout=SHORT_TIMEOUT_SECONDS)
    other_content = replace(command, thing_id=new_thing_id())
    rebuilt = replace(command, timestamp=datetime.now(UTC))
    with ThreadPoolExecutor() as pool:
        call = partial(pool.submit, client.call, timeout=120)
        repeats = [call(command), call(command), call(rebuilt)]
        wait_for(lambda: system.waiting() == 4, "the repeats")
        reuse = call(other_content)
        system.work()
        first, second, third = (repeat.result() for repeat in repeats)
        reused = reuse.result()

    assert first == second == third
    assert first.result is Result.APPLIED
    assert reused.body["code"] == "command-id-reused"
    assert system.count("sample_things") == 1


def test_allowed_senders_know_the_user_of_the_client(system, make_client):
    user = urlsplit(system.amqp_url).username
    system.work(ALLOWED_SENDERS=f"thing.Create={user}; thing.UpdateValue=office")
    client = make_client(system)
    create = Create()
    assert client.call(create).result is Result.APPLIED
    refused = client.call(UpdateValue(thing_id=create.thing_id, value="x"))
    assert (refused.result, refused.body["code"]) == (Result.FAILED, "not-allowed")


def test_a_user_id_that_the_broker_refuses_is_omitted(system, make_client, monkeypatch):
    monkeypatch.setattr("worker.amqp.broker.Broker.user", "the name in a token's URL")
    with proxy_to(system.amqp_url) as (proxy, url):
        make_client(system, url).send(Create())
        assert proxy.accepted == 2
    assert system.waiting() == 1


def test_a_wrong_password_fails_without_a_timeout(system, make_client):
    password = urlsplit(system.amqp_url).password
    client = make_client(system, system.amqp_url.replace(f":{password}@", ":mistyped@"))
    with pytest.raises(PermissionError, match="ACCESS_REFUSED"):
        client.send(Create())


@pytest.mark.parametrize("problem", ["not found", "refused for user", "connection limit"])
def test_a_refused_virtual_host_is_an_outage_only_at_a_limit(
    system, make_client, managed_broker, problem
):
    url = urlsplit(managed_broker.user())._replace(path=f"/{system.name}")
    expected = PermissionError
    if problem != "not found":
        managed_broker.put(f"vhosts/{system.name}", {})
    if problem == "connection limit":
        rights = dict.fromkeys(("configure", "write", "read"), ".*")
        managed_broker.put(f"permissions/{system.name}/{url.username}", rights)
        managed_broker.put(f"vhost-limits/{system.name}/max-connections", {"value": 0})
        expected = TimeoutError
    with pytest.raises(expected, match=problem):
        make_client(system, url.geturl()).send(Create(), timeout=5)


def test_the_first_call_waits_for_the_broker(system, make_client):
    with proxy_to(system.amqp_url) as (proxy, url), ThreadPoolExecutor() as pool:
        proxy.down()
        client = make_client(system, url)
        with pytest.raises(TimeoutError, match=r"no connection to the broker \(.*refused"):
            client.send(Create(), timeout=SHORT_TIMEOUT_SECONDS)
        sending = pool.submit(client.send, Create())
        hold(0.2, lambda: not sending.done())
        proxy.up()
        sending.result()
    assert system.waiting() == 1  # The command that timed out is not sent later.


def test_a_missing_queue_is_an_error_and_the_client_stays_usable(system, make_client):
    client = make_client(system)
    system.delete_queue()
    for method in (client.send, client.call):
        with pytest.raises(QueueMissing, match=system.queue):
            method(Create())
    system.declare()
    client.send(Create())
    assert system.waiting() == 1


@pytest.mark.parametrize("options", ["", "?channel_max=1"])
def test_a_full_queue_is_tried_until_it_has_room(system, make_client, options):
    client = make_client(system, system.amqp_url + options)
    with system.command_queue_full(), ThreadPoolExecutor() as pool:
        with pytest.raises(TimeoutError, match="the queue may be full"):
            client.send(Create(), timeout=SHORT_TIMEOUT_SECONDS)
        sending = pool.submit(client.send, Create())
        hold(0.3, lambda: not sending.done())
        with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
            connection.channel().queue_purge(system.queue)
        sending.result()
        assert system.waiting() == 1


def test_a_blocked_client_holds_its_commands_back(system, make_client):
    with proxy_to(system.amqp_url) as (proxy, url):
        client = make_client(system, url)
        client.send(Create())
        proxy.tell(pika.frame.Method(0, pika.spec.Connection.Blocked("low on memory")).marshal())
        hold(0.3)
        with pytest.raises(TimeoutError, match="blocks publishers"):
            client.send(Create(), timeout=SHORT_TIMEOUT_SECONDS)
        proxy.tell(pika.frame.Method(0, pika.spec.Connection.Unblocked()).marshal())
        client.send(Create())
    assert system.waiting() == 2


def test_closing_ends_the_calls_that_wait(system, make_client):
    client = make_client(system)
    with ThreadPoolExecutor() as pool:
        call = pool.submit(client.call, Create(), timeout=None)
        wait_for(system.waiting, "the command")
        client.close()
        with pytest.raises(ClientClosed, match="may still take effect"):
            call.result(30)
    with pytest.raises(ClientClosed, match="was not sent"):
        client.send(Create())


def test_a_forgotten_client_closes_its_connection(system, monkeypatch):
    with proxy_to(system.amqp_url) as (proxy, url):
        for name, value in client_variables(system, url).items():
            monkeypatch.setenv(name, value)
        Client().send(Create())
        gc.collect()
        assert proxy.accepted == 1
        wait_for(lambda: proxy.connections == 0, "the end of the connection", 10)


FORKING_PROGRAM = """
import ctypes, os, sys
from tests.sample.thing import Create
from worker import Client

client = Client()
client.send(Create())
child = {fork}()
client.send(Create(), timeout=10)
if child == 0:
    sys.exit()
assert os.waitpid(child, 0)[1] == 0
client.send(Create(), timeout=10)
"""


@each_fork
def test_a_forked_process_has_its_own_connection_and_exits_without_closing(system, fork):
    with proxy_to(system.amqp_url) as (proxy, url):
        variables = environment(PYTHONWARNINGS="ignore", **client_variables(system, url))
        result = interpreter.script(FORKING_PROGRAM.format(fork=fork), variables)
        assert (result.returncode, result.stdout, result.stderr) == (0, "", "")
        assert proxy.accepted == 2
    assert system.waiting() == 4


def test_threads_get_their_own_outcomes_through_cut_connections(system, make_client):
    system.work()
    with proxy_to(system.amqp_url) as (proxy, url):
        callers = Callers(make_client(system, url))
        with callers.running():
            for cut in (proxy.reset, proxy.tear, proxy.reset):
                callers.wait_until_each_has_advanced()
                cut()
            callers.wait_until_each_has_advanced()
        assert proxy.cut >= 3
        assert proxy.accepted == 4
    callers.check_each_command_took_effect_once(system)


@pytest.mark.long
def test_threads_survive_a_restart_of_the_broker_and_idle_heartbeats(
    migrated_postgresql_url, tmp_path, make_client
):
    with (
        private_rabbitmq() as node,
        running_system(node.url, migrated_postgresql_url, tmp_path) as system,
        proxy_to(node.url) as (proxy, url),
    ):
        system.work()
        client = make_client(system, f"{url}?heartbeat={HEARTBEAT_SECONDS}")
        callers = Callers(client)
        with callers.running():
            callers.wait_until_each_has_advanced()
            node.save_queue_names()
            connections_before_restart = proxy.accepted
            node.kill()
            node.start()
            callers.wait_until_each_has_advanced()
        connections_after_restart = proxy.accepted
        assert connections_after_restart > connections_before_restart
        callers.check_each_command_took_effect_once(system)

        hold(5 * HEARTBEAT_SECONDS + 1, lambda: proxy.connections == 1)
        later_callers = Callers(client)
        with later_callers.running():
            later_callers.wait_until_each_has_advanced()
        assert proxy.accepted == connections_after_restart
        callers.versions |= later_callers.versions
        callers.check_each_command_took_effect_once(system)


SEND_FOR_EACH_LINE = """
import sys
from tests.sample.thing import Create
from worker import Client

client = Client()
for _ in sys.stdin:
    client.send(Create())
    print("sent", flush=True)
"""


def test_a_client_that_was_frozen_does_not_wait_for_a_forgotten_connection(system):
    system.declare()
    with proxy_to(system.amqp_url) as (proxy, url):
        quick_url = f"{url.partition('?')[0]}?heartbeat={HEARTBEAT_SECONDS}"
        variables = environment(**client_variables(system, quick_url))
        pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
        arguments = [PYTHON, "-c", SEND_FOR_EACH_LINE]
        with subprocess.Popen(arguments, env=variables, cwd=ROOT, text=True, **pipes) as program:
            print(file=program.stdin, flush=True)
            assert program.stdout.readline() == "sent\n"
            program.send_signal(signal.SIGSTOP)
            proxy.forget()
            sleep(2 * HEARTBEAT_SECONDS)
            program.send_signal(signal.SIGCONT)
            output, log = program.communicate("\n")
    assert output == "sent\n"
    assert proxy.accepted > 1
    assert "the process was frozen" in log.splitlines()[0]
