"""A replay that is stopped sends nothing more, and its page tells what is left and why."""

import re
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from datetime import timedelta
from http.client import HTTPConnection
from threading import Thread
from typing import Any

import pytest

from persistence.engine.database import Database
from persistence.operations.audit import audit
from persistence.processes.reports import store_status_report
from persistence.processes.states import ProcessState, StatePeriod
from persistence.tables import dead_letters, operations
from tests.support.component import rows
from tests.support.console import (
    AS_OPERATOR,
    TestClient,
    console,
    console_of,
    store_dead_letter,
    wrong,
)
from tests.support.databases import on_sqlite
from tests.support.processes import SIGN
from tests.support.replay_scenario import ReplayScenario
from tests.support.waiting import wait_for
from worker.console.server import _Server
from worker.operations.replaying import Replay
from worker.operations.resending import DeadLetterResender

HTML = {"accept": "text/html"}


@pytest.fixture
def client(database: Database) -> Iterator[TestClient]:
    with console(database) as client:
        yield client


@pytest.fixture
def scenario(database: Database) -> ReplayScenario:
    return ReplayScenario(database)


def begin(client: TestClient, **fields: Any) -> str:
    """Start a replay, and return its path when the first dead letter has been sent."""
    path = f"/operations/{client.post('/letters/replay', data=fields).json()['operation']}"
    wait_for(lambda: client.get(path).json()["operation"]["sent"], "the first batch")
    return path


def begin_and_reach_pause(client: TestClient, scenario: ReplayScenario) -> str:
    scenario.failed(3)
    scenario.broken.clear()
    path = begin(client, count=3, rate=0.1)
    scenario.consume()
    wait_for(lambda: client.get(path).json()["operation"]["applied"], "the first result")
    return path


def linked_letters(client: TestClient, path: str) -> list[int]:
    (link,) = re.findall(r'href="(/letters\?[^"]+)"', client.get(path, headers=HTML).text)
    return sorted(each["id"] for each in client.get(link.replace("&amp;", "&")).json()["letters"])


def test_stop_ends_a_replay_that_pauses_for_its_rate(client, scenario):
    path = begin_and_reach_pause(client, scenario)
    assert client.post(f"{path}/stop").status_code == 200
    ended = client.get(path).json()["operation"]
    assert (ended["state"], ended["sent"], ended["cancelled"]) == ("cancelled", 1, 2)


@on_sqlite
def test_the_shutdown_of_the_console_ends_it_too(database, scenario):
    with console(database) as client:
        begin_and_reach_pause(client, scenario)
    (ended,) = scenario.operations.latest(10)
    assert (ended.state, ended.sent, ended.cancelled) == ("cancelled", 1, 2)


@on_sqlite
def test_a_program_can_cancel_a_replay_whose_commands_nobody_takes(database, scenario):
    calls = iter(range(20))

    def watch(operation, idle_seconds):
        next(calls)
        if operation.sent:
            replay.cancel()

    replay = Replay(scenario.component, scenario.failed(2), watch)
    assert replay.run("ann", {}).state == "cancelled"


@on_sqlite
def test_a_refused_stop_is_not_audited(client, database, scenario):
    elsewhere = scenario.operations.begin("ann", {}, 5)
    ended = scenario.replay([]).id
    snapshot = client.post("/snapshots", data={"queue": "shop.events"}).json()["operation"]
    assert client.post(f"/operations/{snapshot}/stop").status_code == 200
    refusals = {elsewhere: "where it was started", ended: "already", snapshot: "already", 99: "99"}
    for operation_id, words in refusals.items():
        answer = client.post(f"/operations/{operation_id}/stop")
        assert (answer.status_code, words in answer.json()["error"]) == (409, True)
    assert [entry["action"] for entry in rows(database, audit)] == ["snapshot", "dead replay stop"]


def test_the_link_shows_the_letters_that_were_not_sent(client, scenario):
    ids = scenario.failed(17)
    path = begin(client, id=ids[:16], count=16, first=15)
    scenario.consume()  # The first one fails again, and is a new dead letter.
    wait_for(lambda: client.get(path).json()["operation"]["state"] == "stopped", "the end")
    assert "14 dead letters were not sent" in client.get(path, headers=HTML).text
    assert linked_letters(client, path) == ids[1:15]

    client.post(f"/letters/{ids[1]}/replay")
    assert "the 13 dead letters that are left" in client.get(path, headers=HTML).text
    assert linked_letters(client, path) == ids[2:15]
    assert not client.get("/letters?operation=0").json()["letters"]

    operation_id = int(path.rpartition("/")[2])
    rest = begin(client, operation=operation_id, count=13)
    assert client.get(rest).json()["operation"]["selection"]["operation"] == operation_id


@on_sqlite
def test_the_link_leaves_out_what_was_on_hold_and_what_came_later(client, database, scenario):
    store_dead_letter(database, wrong())
    (group,) = client.get("/groups").json()["groups"]
    client.post(f"/groups/{group['id']}", data={"on_hold": "true"})
    ids = scenario.failed(3)
    path = begin(client, count=3)
    client.post(f"{path}/stop")
    client.post(f"/groups/{group['id']}", data={"on_hold": "false"})
    store_dead_letter(database, wrong())
    assert linked_letters(client, path) == ids[1:]


def test_the_figures_agree_after_the_process_was_killed(client, database, scenario):
    ids = scenario.failed(10)
    scenario.broken.clear()
    operation_id = Replay(scenario.component, ids, scenario.consume).begin("ann", {})
    DeadLetterResender(scenario.component, operation_id).send(ids[:1])
    database.write(operations.update().values(seen_at=database.now() - timedelta(minutes=3)))
    scenario.consume()
    path = f"/operations/{operation_id}"
    for _ in range(2):  # Counting the late result must not bring it back to life.
        shown = client.get(path).json()["operation"]
        assert (shown["state"], shown["applied"], shown["cancelled"]) == ("broken off", 1, 9)
    assert "9 dead letters were not sent" in client.get(path, headers=HTML).text
    assert "9 not sent" in client.get("/operations", headers=HTML).text
    assert linked_letters(client, path) == [row["id"] for row in rows(database, dead_letters)]


def test_a_replay_says_that_it_waits_for_a_consumer(client, database, scenario):
    scenario.failed(2)
    path = begin(client, count=2)
    assert "No consumer is running" in client.get(path, headers=HTML).text

    consumer = replace(SIGN, is_active=True, spans=[StatePeriod(ProcessState.NO_BROKER, 5)])
    store_status_report(database, "tests", consumer)
    assert "disconnected from RabbitMQ" in client.get(path).json()["obstacle"]
    store_status_report(database, "tests", replace(consumer, spans=[]))
    assert client.get(path).json()["obstacle"] is None
    store_status_report(database, "tests", replace(consumer, has_stopped=True))
    assert "No consumer is running" in client.get(path).json()["obstacle"]


@on_sqlite
def test_a_shutdown_stops_replays_before_it_waits_for_open_connections(database, scenario):
    scenario.failed(2)
    state = console_of(scenario.component.settings)
    server = _Server(state)
    server.config.port = state.console.port
    server.config.timeout_graceful_shutdown = 60
    thread = Thread(target=server.run)
    thread.start()
    try:
        wait_for(lambda: server.started, "the console")
        with closing(HTTPConnection("127.0.0.1", state.console.port)) as connection:
            headers = AS_OPERATOR | {"content-type": "application/x-www-form-urlencoded"}
            connection.request("POST", "/letters/replay", "count=2", headers)
            connection.getresponse().read()
            connection.request("POST", "/letters/replay", "", headers | {"content-length": "9"})
            wait_for(lambda: server.server_state.tasks, "the unfinished request")
            server.should_exit = True
            wait_for(lambda: rows(database, operations)[0]["state"] == "cancelled", "the end", 5)
    finally:
        server.should_exit = True
        thread.join(20)
