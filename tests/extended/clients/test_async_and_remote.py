"""`send_async` and `call_async`, and a client for another component, with real processes."""

import asyncio
import json
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import pika
import pytest

from tests.extended.clients.test_client import make_client, proxy_to
from tests.sample.thing import Create, UpdateValue
from tests.support.project import environment
from tests.support.waiting import hold, wait_for
from worker import Client, ClientClosed, QueueMissing, RemoteCommand, Result

__all__ = ["make_client"]

CALL_COUNT = 200


def test_many_calls_wait_without_threads(system, make_client):
    client = make_client(system)
    commands = [Create() for _ in range(CALL_COUNT)]
    threads_before = set(threading.enumerate())

    async def call_all() -> list:
        calls = [asyncio.create_task(client.call_async(each, timeout=120)) for each in commands]
        async with asyncio.timeout(60):
            while system.waiting() < CALL_COUNT:
                await asyncio.sleep(0.1)
        new_threads = set(threading.enumerate()) - threads_before
        assert [thread.name for thread in new_threads] == ["worker.Client"]
        assert not any(call.done() for call in calls)
        system.work()
        return await asyncio.gather(*calls)

    outcomes = asyncio.run(call_all())
    assert [each.body["thing_id"] for each in outcomes] == [str(each.thing_id) for each in commands]


def test_one_client_serves_several_loops_at_once_and_in_turn(system, make_client):
    system.work()
    client = make_client(system)

    async def create_and_update(number: int) -> str:
        create = Create()
        await client.send_async(create)
        update = UpdateValue(thing_id=create.thing_id, value=str(number))
        return (await client.call_async(update, expected_version=1)).body["value"]

    with ThreadPoolExecutor(4) as pool:
        values = pool.map(lambda number: asyncio.run(create_and_update(number)), range(12))
        assert list(values) == [str(number) for number in range(12)]


def test_a_cancelled_wait_cancels_no_command_but_its_timeout_does(system, make_client, caplog):
    with proxy_to(system.amqp_url) as (proxy, url):
        proxy.down()
        client = make_client(system, url)
        sent, called, overdue = Create(), Create(), Create()

        async def cancel_all() -> None:
            waits = asyncio.gather(
                client.send_async(sent),
                client.call_async(called, timeout=None),
                client.call_async(overdue, timeout=1),
            )
            await asyncio.sleep(0)
            waits.cancel()
            with pytest.raises(asyncio.CancelledError):
                await waits

        asyncio.run(cancel_all())  # The loop is closed afterwards.
        wait_for(lambda: f"{overdue.command_id}, whose caller" in caplog.text, "the warning")
        proxy.up()
        system.work()
        wait_for(lambda: system.count("sample_things") == 2, "both commands")
        hold(0.5, lambda: system.count("inbox") == 2)
    ids = {thing_id for (thing_id,) in system.query("SELECT id FROM sample_things")}
    assert ids == {sent.thing_id, called.thing_id}


def test_a_cancelled_call_still_asks_for_a_reply_and_so_overtakes_no_row(system, make_client):
    with proxy_to(system.amqp_url) as (proxy, url):
        proxy.down()
        client = make_client(system, url)
        with pytest.raises(TimeoutError):
            asyncio.run(asyncio.wait_for(client.call_async(Create()), 0.1))
        proxy.up()
        wait_for(system.waiting, "the command")
    with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
        _, properties, _ = connection.channel().basic_get(system.queue)
    assert properties.reply_to


def test_a_loop_that_stands_still_does_not_prolong_a_timeout(system, make_client):
    with proxy_to(system.amqp_url) as (proxy, url):
        proxy.down()
        client = make_client(system, url)

        async def block_the_loop() -> None:
            late = asyncio.create_task(client.send_async(Create(), timeout=0.2))
            await asyncio.sleep(0)
            hold(0.3)
            proxy.up()
            client.send(Create())
            with pytest.raises(TimeoutError):
                await late

        asyncio.run(block_the_loop())
    assert system.waiting() == 1


def test_a_coroutine_gets_the_errors_of_a_thread(system, make_client):
    client = make_client(system)

    async def wait_in_vain() -> None:
        with pytest.raises(TimeoutError, match=r"timed out after 0\.5 s"):
            await client.call_async(Create(), timeout=0.5)
        asyncio.get_running_loop().call_later(0.1, client.close)
        with pytest.raises(ClientClosed, match="under way"):
            await client.call_async(Create())

    asyncio.run(wait_in_vain())


def test_a_remote_client_ignores_the_settings_of_its_own_component(system, monkeypatch):
    system.work()
    monkeypatch.setenv("AMQP_URL", system.amqp_url)
    monkeypatch.setenv("AGGREGATES", "missing.component")
    monkeypatch.setenv("COMMAND_EXCHANGE", "our.shards")
    thing_id = uuid4()
    with Client(queue=system.queue) as client:
        client.send(RemoteCommand("thing.Create", {"thing_id": thing_id}))
        update = RemoteCommand("thing.UpdateValue", UpdateValue(thing_id=thing_id, value="Žofie"))
        outcome = client.call(update, expected_version=1)
        assert (outcome.result, outcome.body["value"]) == (Result.APPLIED, "Žofie")
        assert asyncio.run(client.call_async(update)) == outcome
        failed = client.call(RemoteCommand("thing.Create", {"thing": 7}))
        assert (failed.result, failed.body["code"]) == (Result.FAILED, "invalid")
        assert (
            client.call(RemoteCommand("thing.Create", {}, version=2)).body["code"] == "unknown-type"
        )
    missing = Client(queue=f"{system.queue}.missing")
    with missing as client, pytest.raises(QueueMissing, match="the other component"):
        client.send(update)


def test_a_remote_client_imports_no_project(tmp_path):
    program = (
        "import json, sys, worker; worker.Client(queue='kitchen.commands');"
        " print(json.dumps(list(sys.modules)))"
    )
    printed = subprocess.check_output([sys.executable, "-c", program], env=environment())
    assert {"worker.aggregates", "domain.entity", "alembic"}.isdisjoint(json.loads(printed))
