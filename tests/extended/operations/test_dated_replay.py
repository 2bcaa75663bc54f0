"""A replay keeps the date of a command that has not waited for it yet."""

import json
from datetime import timedelta
from uuid import uuid4

import pytest

from persistence.tables import dead_letters, retries
from tests.extended.cli.library import as_json, run
from tests.support.command_line import worker
from tests.support.component import component, rows, settings
from tests.support.console import console
from tests.support.databases import on_sqlite
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.replay_scenario import ReplayScenario
from tests.support.retrying import read_due
from worker.amqp.shards import ROUTING_KEYS, routing_key
from worker.operations import replaying
from worker.processing.processor import Processor

DELAY = timedelta(days=300)
MILLISECONDS = DELAY // timedelta(milliseconds=1)
THING = uuid4()
OTHER_KEYS = ROUTING_KEYS - {routing_key(THING)}


@pytest.fixture
def scenario(database, monkeypatch):
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("AMQP_URL", settings().amqp_url)
    monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    scenario = ReplayScenario(database)
    monkeypatch.setattr(replaying, "sleep", lambda _seconds: apply_due(scenario))
    return scenario


@pytest.fixture
def date(scenario):
    return (scenario.database.now() + DELAY).replace(microsecond=0)


def apply_due(scenario):
    if due := read_due(scenario.database):
        scenario.processor.apply(due)


def misroute(scenario, headers):
    shard = Processor(component(scenario.database, shard_keys=OTHER_KEYS))
    shard.apply([read(CREATE, create(THING), headers=headers)])
    assert rows(scenario.database, dead_letters)[-1]["kind"] == "wrong-shard"


def letter_id(scenario):
    return str(scenario.views.last_id())


def planned_date(scenario):
    (waiting,) = as_json("waiting", "list")
    assert waiting["explanation"] == "waits for its due time"
    assert waiting["next_attempt"].startswith("1 of")
    return rows(scenario.database, retries)[0]["due_at"]


@pytest.mark.parametrize(
    "write_date",
    [lambda date: date.isoformat(), lambda date: date, lambda date: int(date.timestamp()) * 1000],
    ids=["text", "timestamp", "milliseconds"],
)
@on_sqlite
def test_a_moved_letter_keeps_its_date(scenario, date, write_date, tmp_path):
    misroute(scenario, {"deliver-at": write_date(date)})
    file = tmp_path / "letters.jsonl"
    file.write_text(run("dead", "export"))
    run("dead", "purge", "--all", "--yes")
    run("dead", "import", str(file))
    assert f"{date:%Y-%m-%d %H:%M:%S}" in run("dead", "replay", letter_id(scenario))
    assert planned_date(scenario) == date


@pytest.mark.parametrize("delay", [MILLISECONDS, float(MILLISECONDS), str(MILLISECONDS)])
def test_a_delay_counts_from_the_arrival(scenario, delay):
    misroute(scenario, {"x-delay": delay})
    arrived_at = scenario.database.now() - timedelta(days=100)
    scenario.database.write(dead_letters.update().values(died_at=arrived_at))
    run("dead", "replay", letter_id(scenario))
    assert planned_date(scenario) == arrived_at + DELAY


@on_sqlite
def test_a_corrected_command_keeps_its_date(scenario, date):
    scenario.processor.apply([read(UPDATE, update(THING, 7), headers={"deliver-at": date})])
    body = json.dumps(update(THING, "seven"))
    run("dead", "replay", letter_id(scenario), "--body", "-", input=body)
    assert planned_date(scenario) == date


@on_sqlite
def test_the_console_keeps_the_date_of_a_command_that_has_crashed_its_consumers(scenario, date):
    scenario.processor.fail([read(CREATE, create(), headers={"deliver-at": date})])
    with console(scenario.database) as client:
        preview = client.get("/letters/chosen", headers={"accept": "text/html"})
        assert "a date in the future: 1." in preview.text
        client.post(f"/letters/{letter_id(scenario)}/replay")
    assert planned_date(scenario) == date


def test_a_replay_of_several_does_not_wait_for_a_date(scenario, date):
    misroute(scenario, {"deliver-at": date})
    misroute(scenario, {"deliver-at": date - 2 * DELAY})
    assert "a date in the future: 1." in run("dead", "replay", "--all", "--dry-run")
    assert "done: 1 of 2 applied." in run("dead", "replay", "--all", "--yes")
    assert "a date in the future: 1." in as_json("dead", "operations")[0]["reason"]
    assert planned_date(scenario) == date


@pytest.mark.parametrize("action", ["cancel", "now"])
@on_sqlite
def test_a_date_that_an_operator_has_ended_does_not_return(scenario, date, action):
    (thing,) = scenario.things(1)
    command = read(UPDATE, update(thing), headers={"deliver-at": date})
    scenario.processor.apply([command])
    run("waiting", action, str(command.command_id), "--yes")
    for _ in range(2):
        while rows(scenario.database, retries):
            scenario.consume()
        run("dead", "replay", letter_id(scenario))
        assert len(read_due(scenario.database)) == 1


@pytest.mark.parametrize(
    "headers", [{"deliver-at": "2999-01-01T00:00:00Z"}, {"x-delay": 10**13}, {"x-delay": "soon"}]
)
@on_sqlite
def test_a_command_with_an_invalid_date_is_not_applied(scenario, headers):
    scenario.processor.apply([read(CREATE, create(), headers=headers)])
    result = worker("dead", "replay", letter_id(scenario))
    assert "Its date is invalid" in f"{result.output}{result.exception}"
    assert rows(scenario.database, retries) == []


@on_sqlite
def test_a_command_does_not_wait_for_its_date_on_the_wrong_shard(scenario, date, monkeypatch):
    misroute(scenario, {"deliver-at": date})
    monkeypatch.setenv("SHARD_KEYS", ",".join(OTHER_KEYS))
    result = worker("dead", "replay", letter_id(scenario))
    assert "another shard" in f"{result.output}{result.exception}"
    assert rows(scenario.database, retries) == []
