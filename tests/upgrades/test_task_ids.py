"""An event is a repeat for both releases, whichever has applied it, and its task keeps its id."""

import json
import shutil
from pathlib import Path
from uuid import uuid4

import pika
import pytest

from persistence.engine.database import Database
from tests.sample import with_payments, with_tasks
from tests.support.journeys import READING
from tests.support.system import ROOT
from tests.support.waiting import wait_for

EVENTS = ("order.Placed", "order.Shipped")  # The first gives a command, and the second a task.


@pytest.fixture
def system(make_bare_system, postgresql_database, old):
    system = make_bare_system(postgresql_database)
    system.call("migrate", root=old)
    system.call("migrate")
    with Database(system.database_url) as database:
        with_tasks.make_table(database.engine)
    shutil.copy(with_payments.__file__, system.folder)
    return system


@pytest.fixture
def channel(amqp_url):
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        yield channel


def project_settings(system, exchange):
    return {
        "AGGREGATES": "with_payments",
        "PYTHONPATH": str(system.folder),
        "ORDER_EXCHANGE": exchange,
        "KEYS_FILE": str(Path(system.folder, "keys")),
    }


def stored_tasks(system):
    rows = system.query("SELECT command_id FROM retries WHERE task_type IS NOT NULL")
    return {str(command_id) for (command_id,) in rows}


@pytest.mark.parametrize("is_rolled_back", [False, True])
def test_a_repeat_adds_nothing_and_a_task_keeps_its_id(system, channel, old, is_rolled_back):
    exchange = f"orders.{uuid4()}"
    channel.exchange_declare(exchange, "fanout", auto_delete=True)
    project = project_settings(system, exchange)
    releases = (old, ROOT, old) if is_rolled_back else (old, ROOT)
    tasks = set()
    for newest, release in enumerate(releases):
        consumer = system.start("consume", root=release, **project)
        consumer.wait_for_log(READING)
        # All earlier events come again, before the new ones.
        for number in range(newest + 1):
            for type_ in EVENTS:
                properties = pika.BasicProperties(type=type_, message_id=str(number))
                body = json.dumps({"number": number})
                channel.basic_publish(exchange, "", body, properties, mandatory=True)
        count = len(tasks) + len(EVENTS)
        wait_for(lambda count=count: len(stored_tasks(system)) >= count, "the new tasks")
        assert consumer.stop() == 0
        assert system.waiting(f"{system.name}.subscriptions") == 0
        assert tasks < stored_tasks(system)
        tasks = stored_tasks(system)
        assert len(tasks) == count

    system.start("tasks", root=releases[-1], **project)
    wait_for(lambda: not stored_tasks(system), "the end of the tasks")
    assert sorted(Path(project["KEYS_FILE"]).read_text().split()) == sorted(tasks)
    assert system.count("dead_letters") == 0


def test_an_event_whose_body_the_inbox_does_not_know_is_a_repeat(system, channel, old):
    exchange = f"orders.{uuid4()}"
    channel.exchange_declare(exchange, "fanout", auto_delete=True)
    project = project_settings(system, exchange)
    for release, events in ((old, [("1", 1)]), (ROOT, [("1", 2), ("2", 3)])):
        consumer = system.start("consume", root=release, **project)
        consumer.wait_for_log(READING)
        count = len(stored_tasks(system)) + 1
        for message_id, number in events:
            properties = pika.BasicProperties(type="order.Shipped", message_id=message_id)
            channel.basic_publish(exchange, "", json.dumps({"number": number}), properties)
        wait_for(lambda count=count: len(stored_tasks(system)) >= count, "the new task")
        assert consumer.stop() == 0

    assert (len(stored_tasks(system)), system.count("dead_letters")) == (2, 0)
