"""The example shop and its shipping lose no event, and support can see what has happened."""

import json
import re
import shlex
import subprocess
import sys
from dataclasses import replace
from time import monotonic, sleep

import httpx
import pika
import pytest
from sqlalchemy import NullPool, create_engine, text

from tools.example.orders import LINES, place_order
from tools.example.stage import running_example

pytestmark = [pytest.mark.long, pytest.mark.server]

SECONDS_TO_PAY = 30
SECONDS_WITHOUT_BINDING = 60


@pytest.fixture
def stage():
    with running_example(SECONDS_TO_PAY, say=lambda _line: None) as stage:
        stage.order_count = 0
        yield stage


def query(project, sql):
    engine = create_engine(project.settings["DATABASE_URL"], poolclass=NullPool)
    with engine.connect() as connection:
        return [tuple(row) for row in connection.execute(text(sql))]


def place_next_order(stage):
    stage.order_count += 1
    place_order(stage.broker.url, stage.order_count, "ok", LINES)


def place_orders(stage, seconds):
    deadline = monotonic() + seconds
    while monotonic() < deadline:
        place_next_order(stage)
        sleep(0.1)


def wait_until_each_is_shipped_once(stage):
    expected = [("shipped", 3, stage.order_count)]
    states = "SELECT state, version, count(*) FROM orders GROUP BY state, version"
    stage.wait_until(lambda: query(stage.shop, states) == expected, "all orders to be shipped")
    for project in stage.projects:
        assert query(project, "SELECT id FROM dead_letters") == []


def restart(stage, project, between):
    stage.processes.pop(project.name).stop()
    between()
    stage.start(project.name, project, "-m", project.name, "run")


def on_channel(stage, action):
    with pika.BlockingConnection(pika.URLParameters(stage.broker.url)) as connection:
        action(connection.channel())


def advice_of_doctor(project):
    command = [sys.executable, "-m", project.name, "doctor", "--json"]
    result = subprocess.run(command, env=project.environment, capture_output=True, check=False)
    remedies = " ".join(each["way_out"] for each in json.loads(result.stdout)["findings"])
    return re.findall(r"`shipping (republish .*?)`", remedies)


def set_provider(stage, mode):
    answer = httpx.put(f"{stage.provider_url}/mode", json={"mode": mode}, trust_env=False)
    answer.raise_for_status()


def test_an_orders_history_and_two_incidents_with_bindings(stage):
    set_provider(stage, "down")
    place_next_order(stage)
    has_failed = "SELECT id FROM retries WHERE error IS NOT NULL"
    stage.wait_until(lambda: query(stage.shop, has_failed), "a failed charge")
    set_provider(stage, "up")

    def delete_exchange():
        place_orders(stage, 3)
        on_channel(stage, lambda channel: channel.exchange_delete("shipping.events"))

    place_orders(stage, 5)
    restart(stage, stage.shipping, between=delete_exchange)
    place_orders(stage, 10)
    wait_until_each_is_shipped_once(stage)
    assert query(stage.shipping, "SELECT count(*) FROM outbox_exchanges") == [(1,)]
    assert advice_of_doctor(stage.shipping) == []

    # With DECLARE=false, the shop does not renew its binding.
    unbound_shop = replace(stage.shop, settings={**stage.shop.settings, "DECLARE": "false"})
    binding = "shop.subscriptions", "shipping.events", "parcel.Dispatched"
    restart(stage, unbound_shop, lambda: on_channel(stage, lambda c: c.queue_unbind(*binding)))
    place_orders(stage, SECONDS_WITHOUT_BINDING)
    on_channel(stage, lambda channel: channel.queue_bind(*binding))
    place_orders(stage, 2)
    unfinished = "SELECT 1 FROM retries UNION ALL SELECT 1 FROM outbox"
    stage.wait_until(lambda: not query(stage.shipping, unfinished), "the last parcels")
    assert len(query(stage.shop, "SELECT id FROM orders WHERE state = 'paid'")) > 100

    (advice,) = advice_of_doctor(stage.shipping)
    stage.shipping.run(*shlex.split(advice), "--yes")
    stage.shipping.run("republish", "--since", "1h", "--yes")  # These are all repeats.
    wait_until_each_is_shipped_once(stage)
    assert advice_of_doctor(stage.shipping) == []

    entries = json.loads(stage.shop.run("history", "order", "1", "--json"))["entries"]
    assert [(each["depth"], each["type"], each["summary"]) for each in entries] == [
        (0, "order.Place", ""),
        (1, "task.Charge", "succeeded"),
        (2, "order.Pay", ""),
        (1, "order.Expire", "had nothing to do"),
        (0, "order.Ship", ""),
    ]
    assert (entries[1]["attempt"] > 1, "503" in entries[1]["error"]) == (True, True)
    assert entries[-1]["exchange"] == "shipping.events"
