"""Live events come from a real broker, while somebody looks and no longer; others get through."""

import json
import socket
from contextlib import ExitStack
from pathlib import Path
from uuid import uuid4

import httpx
import pytest

from persistence.engine.database import Database
from tests.support.component import settings
from tests.support.console import AS_OPERATOR, OPERATOR, console_of, serving
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.amqp.broker import Broker
from worker.amqp.publisher import Publisher
from worker.amqp.topology import declare
from worker.amqp.wire import amqp_properties_for_new_command
from worker.tooling.dev.ports import find_free_port


def test_a_page_hears_what_it_asked_for_and_nobody_listens_once_it_is_gone(
    amqp_url: str, sqlite: Database
) -> None:
    name, url = f"live-{uuid4().hex[:8]}", sqlite.url.render_as_string(hide_password=False)
    names = {"command_queue": f"{name}.commands", "event_exchange": f"{name}.events"}
    own = settings(url, amqp_url=amqp_url, **names)
    state = console_of(own)
    with Broker(amqp_url, name, 30) as broker, serving(state) as address:
        declare(broker, own)
        publisher = Publisher(broker)
        publisher.wait(lambda: publisher.ready)

        def is_taken() -> bool:
            for type in ("thing.Updated", "thing.Created"):
                properties = amqp_properties_for_new_command(type, str(uuid4()), 1, None)
                sent = publisher.publish(
                    own.event_exchange, type, json.dumps(type).encode(), properties
                )
            publisher.wait(lambda: not publisher.pending)
            return not sent.returned  # as it is until somebody listens

        stream = f"{address}/events/stream?type=thing.Created"
        with httpx.stream("GET", stream, headers=AS_OPERATOR) as answer:
            wait_for(is_taken, "a listener at the exchange")
            lines = (line for line in answer.iter_lines() if line.startswith("data: "))
            heard = json.loads(next(lines)[6:])["events"]
        assert {event["body"] for event in heard} == {"thing.Created"}
        wait_for(lambda: not state.event_feed.thread, "nobody to listen any more")
        for queue in (own.command_queue, f"{own.command_queue}.dead"):
            broker.call(broker.channel().queue_delete, queue=queue)
        broker.call(broker.channel().exchange_delete, exchange=own.event_exchange)


def test_a_console_answers_while_others_say_half_a_line(system: System) -> None:
    port = find_free_port()
    console = system.start("console", CONSOLE_PORT=str(port), CONSOLE_TOKEN=OPERATOR.secret)
    console.wait_for_log("127.0.0.1")
    with ExitStack() as stack:
        for _ in range(1_021):
            half = stack.enter_context(socket.create_connection(("127.0.0.1", port), timeout=30))
            half.sendall(b"GET /li")
        assert httpx.get(f"http://127.0.0.1:{port}/livez", timeout=30).status_code < 500
        assert len(list(Path(f"/proc/{console.pid}/fd").iterdir())) < 100


WHOLE = b"GET /login HTTP/1.1\r\nHost: HOST\r\n\r\n"
LOGIN = b"POST /login HTTP/1.1\r\nHost: HOST\r\nOrigin: http://HOST\r\nContent-Length: 9\r\n\r\nto"


@pytest.mark.parametrize(
    ("before", "half"),
    [(b"", b""), (b"", b"GET /li"), (b"", LOGIN), (WHOLE, b"GET /li")],
    ids=["nothing", "half a line", "half a body", "half a line after a request"],
)
def test_who_never_says_all_is_sent_away(
    sqlite: Database, monkeypatch: pytest.MonkeyPatch, before: bytes, half: bytes
) -> None:
    monkeypatch.setattr("worker.console.server.IDLE_TIMEOUT_SECONDS", 0.5)
    state = console_of(settings(sqlite.url.render_as_string(hide_password=False)))
    host = f"127.0.0.1:{state.console.port}".encode()
    with serving(state), socket.create_connection(("127.0.0.1", state.console.port), 30) as client:
        if before:
            client.sendall(before.replace(b"HOST", host))
            assert client.recv(65536).startswith(b"HTTP/1.1 ")
        client.sendall(half.replace(b"HOST", host))
        try:
            while client.recv(65536):
                pass
        except ConnectionResetError:
            pass  # what was said in vain is unread
