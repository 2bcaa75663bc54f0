"""`examples/shop` on two shards that share a database, as docs/how-to/shards.md describes."""

import os
import subprocess
from contextlib import ExitStack, closing
from uuid import uuid4

import pika
import pytest
from sqlalchemy import text

from examples.shards import routing_key
from tests.support import pages
from tests.support.postgresql import WORKER, PostgreSQLServer, as_worker, connect
from tests.support.samples import command
from tests.support.shards import HIGH_KEYS, LOW_KEYS
from tests.support.system import ROOT, System
from tests.support.waiting import wait_for
from tools.postgresql import postgresql_programs
from tools.servers import postgresql

PAGE = "how-to/shards.md"
LOW_ORDERS = [order for order in range(1, 20) if routing_key(order) in LOW_KEYS][:2]
HIGH_ORDERS = [order for order in range(1, 20) if routing_key(order) in HIGH_KEYS][:2]
LINES = [{"sku": "tea", "quantity": 2, "unit_price": "4.50"}]


@pytest.fixture
def create_shard(amqp_url, postgresql_database, tmp_path):
    """A function that migrates and declares a shard in the test's database."""
    exchange = f"t{uuid4().hex[:10]}"
    with ExitStack() as stack:
        connection = pika.BlockingConnection(pika.URLParameters(f"{amqp_url}?heartbeat=0"))
        channel = stack.enter_context(connection).channel()
        stack.callback(channel.exchange_delete, f"{exchange}.commands")
        stack.callback(channel.exchange_delete, f"{exchange}.events")

        def create(keys, **settings):
            folder = tmp_path / keys[0]
            folder.mkdir()
            settings |= {
                "AGGREGATES": "shop.component",
                "PYTHONPATH": os.pathsep.join([str(ROOT / "examples/shop"), str(ROOT)]),
                "PAYMENTS_URL": "http://127.0.0.1:1",  # No task process runs.
                "COMMAND_EXCHANGE": f"{exchange}.commands",
                "EVENT_EXCHANGE": f"{exchange}.events",
                "SHARD_KEYS": keys,
            }
            shard = System(amqp_url, postgresql_database, folder, **settings)
            stack.callback(channel.queue_delete, f"{shard.name}.subscriptions")
            for claim in ("commands.lock1", "subscriptions.lock"):
                stack.callback(channel.exchange_delete, f"{shard.name}.{claim}")
            stack.enter_context(closing(shard))
            if schema := settings.get("DATABASE_SCHEMA"):
                create_schema(shard, schema)
            shard.call("migrate")
            shard.call("declare")
            return shard

        yield create


def create_schema(shard, schema):
    """Leave the worker only the privileges that the page gives it."""
    for objects in ("TABLES", "SEQUENCES"):
        shard.execute(f"ALTER DEFAULT PRIVILEGES REVOKE ALL ON {objects} FROM {WORKER}")
    listing = pages.example(PAGE, "shard-privileges").replace("shop0", schema)
    shard.execute(listing.replace("component_worker", WORKER).replace("component_reader", WORKER))


def place(shard, order, **properties):
    shard.sender().send(
        [command("order.Place", properties, order_id=order, card="ok", lines=LINES)]
    )


def place_and_wait(shard, order):
    replies = shard.replies()
    place(shard, order, reply_to=replies.queue)
    wait_for(lambda: replies.of_type("order.Placed"), "the reply")


def run_tool(name, url, *arguments):
    database = url.replace("+psycopg", "")
    subprocess.run([postgresql_programs() / name, f"--dbname={database}", *arguments], check=True)


def test_both_shards_work_at_once_and_keep_their_rows_apart(create_shard):
    listing = pages.example(PAGE, "shard-schema")
    variable, first_schema = listing.strip().removeprefix("export ").split("=")
    low = create_shard(LOW_KEYS, **{variable: first_schema})
    high = create_shard(HIGH_KEYS, **{variable: "shop1"})
    low.work()
    high.work()
    place_and_wait(low, LOW_ORDERS[0])
    place_and_wait(high, HIGH_ORDERS[0])

    is_blocked = "datname = current_database() AND wait_event_type = 'Lock'"
    with low.locked("shop0.orders"):
        place(low, LOW_ORDERS[1])
        wait_for(lambda: low.count("pg_stat_activity", is_blocked), "a blocked batch")
        place_and_wait(high, HIGH_ORDERS[1])
    wait_for(lambda: low.count("shop0.orders") == 2, "the blocked order")

    for shard, schema, orders in ((low, "shop0", LOW_ORDERS), (high, "shop1", HIGH_ORDERS)):
        assert shard.query(f"SELECT array_agg(id ORDER BY id) FROM {schema}.orders") == [(orders,)]
        for table in ("inbox", "retries", "shard_keys"):
            names = shard.query(f"SELECT DISTINCT component FROM {schema}.{table}")
            assert names == [(shard.name,)]
        assert shard.count(f"{schema}.dead_letters") == 0
    assert low.count("pg_tables", "schemaname = 'public'") == 0


def test_a_shard_goes_on_after_its_schema_has_moved_to_another_server(create_shard, tmp_path):
    create_shard(LOW_KEYS, DATABASE_SCHEMA="shop0")
    shard = create_shard(HIGH_KEYS, DATABASE_SCHEMA="shop1")
    shard.work()
    place_and_wait(shard, HIGH_ORDERS[0])
    shard.stop("consume")
    shard.stop("relay")
    place(shard, HIGH_ORDERS[1])

    dump = tmp_path / "shard.dump"
    run_tool("pg_dump", shard.database_url, "--format=custom", "--schema=shop1", f"--file={dump}")
    with (
        postgresql() as server_url,
        closing(PostgreSQLServer(server_url)) as server,
        server.database() as url,
        connect(url) as connection,
    ):
        run_tool("pg_restore", url, "--single-transaction", dump)
        shard.execute("ALTER SCHEMA shop1 RENAME TO shop1_moved; CREATE SCHEMA shop1")
        assert shard.start("consume").wait() == 1  # With the old URL, it refuses to start.
        shard.work(DATABASE_URL=as_worker(url))
        query = text("SELECT id FROM shop1.orders ORDER BY id")
        wait_for(lambda: connection.scalars(query).all() == HIGH_ORDERS, "both orders")
    assert shard.count("shop1_moved.orders") == 1
