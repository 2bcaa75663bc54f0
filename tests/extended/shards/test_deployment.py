"""Shards behind one exchange, as examples/shards.py runs them."""

import json
import os
import re
import signal
import subprocess
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing
from uuid import UUID, uuid4

import pika
import pytest

from examples.shards import KEYS, routing_key
from tests.support import pages
from tests.support.foreign import Subscriber
from tests.support.project import PYTHON, ROOT, environment
from tests.support.waiting import wait_for
from tools.node import node_modules
from worker.amqp import shards as shards_module

NAME = f"t{uuid4().hex[:10]}"
CHANGES = 5  # of each aggregate; each but the first sets its own number as the value

SENDER_IN_NODE = """
const amqp = require("amqplib");
const { randomUUID } = require("node:crypto");

async function main(url, exchange, changes, ...ids) {
  const connection = await amqp.connect(url);
  const channel = await connection.createConfirmChannel();
  channel.on("return", () => { process.exitCode = 1; });
  for (let change = 1; change <= changes; change++) {
    for (const id of ids) {
      const body = { command_id: randomUUID(), entity_id: id };
      if (change > 1) body.value = `${change}`;
      const type = change > 1 ? "entity.UpdateValue" : "entity.Create";
      const content = Buffer.from(JSON.stringify(body));
      channel.publish(exchange, id.at(-1), content, { type, mandatory: true });
    }
  }
  await channel.waitForConfirms();
  await connection.close();
}

main(...process.argv.slice(1));
"""

STARTS = {  # by the number of shards
    2: ["-c", f"from examples import shards; shards.SHARDS = 2; shards.main({NAME!r})"],
    4: ["-m", "examples.shards", NAME],
}


@pytest.fixture
def shards(amqp_url: str, shard_count: int) -> Iterator["subprocess.Popen[str]"]:
    """Start the example, in a group of its own, and return when one can publish."""
    with subprocess.Popen(
        [PYTHON, *STARTS[shard_count]],
        cwd=ROOT,
        env=environment(AMQP_URL=amqp_url),
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    ) as process:
        try:
            assert process.stdout
            assert any(f"exchange {NAME}.commands" in line for line in process.stdout)
            yield process
        finally:
            process.terminate()  # as Ctrl-C, where the test has not come to that


def send_with_both(url: str, ids: list[str]) -> None:
    """Have each sender change a half of the aggregates, at the same time."""
    half, exchange = len(ids) // 2, f"{NAME}.commands"
    words = ["node", "-e", SENDER_IN_NODE, url, exchange, str(CHANGES), *ids[half:]]
    with subprocess.Popen(words, env={**os.environ, "NODE_PATH": str(node_modules())}) as node:
        send(url, exchange, ids[:half])
    assert node.returncode == 0


def send(url: str, exchange: str, ids: list[str]) -> None:
    with pika.BlockingConnection(pika.URLParameters(url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for change in range(1, CHANGES + 1):
            for entity_id in ids:
                body = {"command_id": str(uuid4()), "entity_id": entity_id}
                if change > 1:
                    body["value"] = str(change)
                kind = "entity.UpdateValue" if change > 1 else "entity.Create"
                content, properties = json.dumps(body), pika.BasicProperties(type=kind)
                key = routing_key(UUID(entity_id))
                channel.basic_publish(exchange, key, content, properties, mandatory=True)


@pytest.mark.parametrize("aggregate_id", ["LAMP", "lamp", "007", "a/b", "Žofie", 0, 7, 2**53 + 1])
def test_the_page_computes_the_routing_key(aggregate_id: int | str) -> None:
    names = {}
    exec(pages.example("how-to/shards.md", "routing-key-python"), names)
    key = names["routing_key"](aggregate_id)
    assert key == routing_key(aggregate_id) == shards_module.routing_key(aggregate_id)

    (in_shell,) = re.findall("`(printf .+?)`", pages.page_path("how-to/shards.md").read_text())
    program = ["sh", "-c", f'id="$0"; {in_shell}', str(aggregate_id)]
    assert subprocess.check_output(program, text=True).strip() == key


@pytest.mark.parametrize(
    ("shard_count", "ids_per_key"), [(2, 2), pytest.param(4, 25, marks=pytest.mark.long)]
)
def test_shards_keep_the_order_of_each_aggregate_and_leave_nothing_behind(
    amqp_url: str, shards: "subprocess.Popen[str]", shard_count: int, ids_per_key: int
) -> None:
    ids = [str(uuid4())[:-1] + key for key in KEYS * ids_per_key]
    with closing(Subscriber(amqp_url, f"{NAME}.events")) as subscriber:
        send_with_both(amqp_url, ids)
        wait_for(lambda: len(subscriber.heard) >= len(ids) * CHANGES, "all events")
        heard = subscriber.all()
    changes, places = defaultdict(list), defaultdict(set)
    for event in heard:
        aggregate = event.headers.get("aggregate-id")  # a rejection has none
        changes[aggregate].append(event.body.get("value"))
        places[aggregate].add(event.properties.app_id)
    assert changes == {id: [None, "2", "3", "4", "5"] for id in ids}
    assert {len(names) for names in places.values()} == {1}
    assert set.union(*places.values()) == {f"{NAME}-{number}" for number in range(shard_count)}

    shards.send_signal(signal.SIGINT)
    assert shards.wait(60) == 0
    with pytest.raises(ProcessLookupError):
        os.killpg(shards.pid, 0)
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        for queue in (f"{NAME}-0.commands", f"{NAME}-{shard_count - 1}.commands.dead"):
            with pytest.raises(pika.exceptions.ChannelClosedByBroker):
                connection.channel().queue_declare(queue, passive=True)
