"""Operators see the incoming commands that nobody takes, and the doctor's advice repairs that."""

import json
import os
import re
from datetime import UTC, datetime, timedelta
from unittest.mock import patch

import pytest

from persistence.engine.database import Database
from tests.support.command_line import worker
from tests.support.console import console
from tests.support.foreign import create, update
from tests.support.health import get, metric
from tests.support.incoming import insert, insert_rows, row_of
from tests.support.postgresql import WORKER
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.cli import printing
from worker.tooling.dev.ports import find_free_port

ODD_NAME = "shpo'; `<b>\x1b[2J\n" + "ä" * 500


def ago(**duration: float) -> str:
    return f"'{datetime.now(UTC) - timedelta(**duration):%Y-%m-%d %H:%M:%S}+00:00'"


def make_rows_old(system: System) -> None:
    system.execute(f"UPDATE incoming_commands SET sent_at = {ago(minutes=10)}")


def absent_management_url() -> str:
    return f"http://127.0.0.1:{find_free_port()}"


def problems(system: System) -> list[dict[str, str]]:
    with patch.dict(os.environ, system._environment, MANAGEMENT_URL=absent_management_url()):
        findings = json.loads(worker("doctor", "--json").stdout)["findings"]
    return [
        each for each in findings if each["state"] != "ok" and each["code"].startswith("incoming-")
    ]


def follow_advice(system: System, finding: dict[str, str]) -> None:
    (statement,) = re.findall("`(.*?)`", finding["way_out"])
    system.execute(statement)


def start_other_component(system: System) -> str:
    name = f"{system.name}-other"
    system.start("relay", COMPONENT_NAME=name)
    wait_for(lambda: system.count("processes", f"component = '{name}'"), "its report")
    return name


def test_old_rows_are_reported_until_a_consumer_takes_them(either_system: System) -> None:
    system = either_system
    insert(system, [create(), create()])
    assert problems(system) == []
    make_rows_old(system)
    insert(system, [create()])

    (late,) = problems(system)
    assert (late["state"], late["code"]) == ("wrong", "incoming-late")
    assert "not been taken yet: 3. The oldest has waited for 10 min" in late["sentence"]
    assert "Check that a consumer is active" in late["way_out"]

    system.start("consume")
    wait_for(lambda: system.count("inbox") == 3, "the commands")
    assert problems(system) == []


def test_misaddressed_rows_are_applied_after_the_advice_and_no_others(either_system: System):
    system = either_system
    other = start_other_component(system)
    system.start("consume")
    thing = create()
    commands = [thing, update(thing.body["thing_id"], "later")]
    insert_rows(system, [row_of(system, each, component=ODD_NAME) for each in commands])
    insert_rows(system, [row_of(system, create(), component=other)])
    make_rows_old(system)
    insert_rows(system, [row_of(system, create(), component="about to start")])

    (unknown,) = problems(system)
    assert (unknown["state"], unknown["code"]) == ("warning", "incoming-misaddressed")
    assert "shpo'; `<b>\\x1b[2J\\nää" in unknown["sentence"]
    assert len(unknown["sentence"]) < 300

    follow_advice(system, unknown)
    wait_for(lambda: system.count("inbox", "status = 'applied'") == 2, "both commands")
    assert problems(system) == []
    assert system.count("incoming_commands") == 2


def test_the_advice_takes_nothing_from_a_component_that_has_followed_it_first(system: System):
    other = start_other_component(system)
    insert_rows(system, [row_of(system, create(), component=name) for name in ("shpo", other)])
    make_rows_old(system)
    (unknown,) = problems(system)
    system.execute(f"UPDATE incoming_commands SET component = '{other}'")
    follow_advice(system, unknown)
    assert system.count("incoming_commands", f"component = '{other}'") == 2


def test_a_component_is_unknown_a_day_after_its_last_report(system: System) -> None:
    other = start_other_component(system)
    system.stop("relay")
    insert_rows(system, [row_of(system, create(), component=other)])
    make_rows_old(system)
    system.execute(f"UPDATE processes SET seen_at = {ago(hours=23)}")
    assert problems(system) == []
    system.execute(f"UPDATE processes SET seen_at = {ago(hours=25)}")
    (unknown,) = problems(system)
    assert other in unknown["sentence"]


@pytest.mark.parametrize(
    "privileges", ["ALL", "UPDATE", pytest.param("DELETE", marks=pytest.mark.long)]
)
def test_missing_privileges_are_reported_with_their_grant(system: System, privileges: str) -> None:
    system.execute(f"REVOKE {privileges} ON incoming_commands FROM {WORKER}")
    insert(system, [create()])
    (missing,) = (each for each in problems(system) if each["state"] == "wrong")
    assert missing["code"] == "incoming-privileges-missing"
    follow_advice(system, missing)
    assert problems(system) == []
    system.start("consume")
    wait_for(lambda: system.count("inbox") == 1, "the command")


def test_a_relay_exports_both_ages_without_the_names_of_senders(either_system: System) -> None:
    system = either_system
    port = find_free_port()
    system.start("relay", HTTP_PORT=str(port))
    age = "oldest_incoming_command_seconds"
    wait_for(lambda: metric(port, age) == 0, "the metrics")

    insert_rows(system, [row_of(system, create(), component=f"shpo{n}") for n in range(100)])
    if system.database_url.startswith("sqlite"):
        system.execute("UPDATE incoming_commands SET component = CAST(x'ff' AS TEXT) WHERE id = 1")
        system.execute("UPDATE incoming_commands SET component = x'00ff' WHERE id = 2")
    make_rows_old(system)
    assert 600 <= metric(port, age, 'recipient="unknown"') < 660
    assert metric(port, age, 'recipient="own"') == metric(port, "incoming_commands") == 0
    assert "shpo" not in get(port, "/metrics")[1]
    assert len(problems(system)) == 3

    insert(system, [create(), create()])
    make_rows_old(system)
    assert 600 <= metric(port, age, 'recipient="own"') < 660
    assert metric(port, "incoming_commands") == 2


def test_a_command_is_shown_as_not_taken_yet(either_system: System, monkeypatch) -> None:
    system = either_system
    command, foreign = create(), create()
    insert_rows(system, [row_of(system, create(), body=f"no JSON {command.command_id}")])
    # Ids of version 7 begin with the time.
    neighbours = [command.command_id[:8] + create().command_id[8:] for _ in range(30)]
    insert_rows(system, [row_of(system, create(), body=each) for each in neighbours])
    insert_rows(system, [row_of(system, command), row_of(system, foreign, component="other")])

    def is_incoming(text: str) -> bool:
        printed = system.call_in_process("command", text, "--json")
        return json.loads(printed)["is_incoming"]

    assert is_incoming(command.command_id)
    assert not is_incoming(command.body["thing_id"])
    assert not is_incoming(foreign.command_id)

    monkeypatch.setattr(printing, "is_human_output", lambda: True)
    assert "not taken yet" in system.call_in_process("command", command.command_id)

    html = {"accept": "text/html"}
    servers = {"amqp_url": system.amqp_url, "management_url": absent_management_url()}
    with (
        Database(system.database_url) as database,
        console(database, component_name=system.name, **servers) as client,
    ):
        page = client.get(f"/command?id={command.command_id}", headers=html).text
        assert "not taken yet</span>" in page
        assert "no consumer has taken it yet" in page
        sampler = client.app.state.console.sampler
        sampler.take_sample()
        sampler._broker_probe.disconnect()
        assert "Incoming commands not taken yet: 32. Oldest:" in client.get("/", headers=html).text
    assert system.count("incoming_commands", "deliveries = 0") == 33
