"""A shard keeps away from the queues of another one, as if its `COMPONENT_NAME` was forgotten."""

import shlex
import shutil
from subprocess import CalledProcessError

import pika
import pytest

from tests.support import pages
from tests.support.journeys import READING
from tests.support.shards import LOW_BOXES, items_by_box, two_shards
from tests.support.waiting import wait_for

ADVICE = "Give each shard its own COMPONENT_NAME"


@pytest.fixture
def shards(amqp_url, postgresql_copies, migrated_sqlite_url, tmp_path):
    with two_shards(amqp_url, (postgresql_copies().url, migrated_sqlite_url), tmp_path) as shards:
        yield shards


def assert_refused(process):
    process.wait_for_log(ADVICE)
    assert process.wait() == 1
    assert "consuming" not in process.log()


def test_the_queues_of_a_stopped_shard_keep_their_events_for_it(shards):
    low, high = shards
    low.call("declare")
    for box_id in LOW_BOXES:
        shards.announce("Command", {"box": box_id})

    with pytest.raises(CalledProcessError) as caught:
        high.call("declare", COMPONENT_NAME=low.name)
    assert ADVICE in caught.value.stderr
    assert_refused(high.start("run", COMPONENT_NAME=low.name))
    assert_refused(high.start("consume", COMPONENT_NAME=low.name, SINGLE_ACTIVE_CONSUMER="false"))
    assert_refused(high.start("consume", COMPONENT_NAME=low.name, COMMAND_QUEUE=high.queue))
    assert_refused(high.start("consume", COMMAND_QUEUE=low.queue))

    low.start("consume")
    high.start("consume").wait_for_log(READING)
    wait_for(lambda: items_by_box(low) == dict.fromkeys(LOW_BOXES, "news;"), "the events")


def test_one_of_two_shards_that_start_together_gets_the_name(shards):
    consumers = [shard.start("consume", COMPONENT_NAME=shards.low.name) for shard in shards]
    wait_for(lambda: any(each.code is not None for each in consumers), "the refusal")
    refused, accepted = sorted(consumers, key=lambda each: each.code is None)
    assert_refused(refused)
    accepted.wait_for_log(READING)


def test_a_shard_keeps_its_queues_in_another_database_and_with_further_keys(shards, tmp_path):
    shard = shards.high
    copy = shutil.copy(shard.database_url.removeprefix("sqlite:///"), tmp_path / "copy.db")
    shard.call("declare")
    settings = {"DATABASE_URL": f"sqlite:///{copy}", "SHARD_KEYS": "7,8,9,a,b,c,d,e,f"}
    shard.start("consume", **settings).wait_for_log(READING)


def test_a_shard_starts_after_the_exchanges_of_a_wrong_key_are_deleted(shards):
    shard = shards.high
    shard.call("declare", SHARD_KEYS="7,8,9,a,b,c,d,e,f")
    assert_refused(shard.start("consume"))
    with pika.BlockingConnection(pika.URLParameters(shard.amqp_url)) as connection:
        for claim in ("commands.lock1", "subscriptions.lock"):
            connection.channel().exchange_delete(f"{shard.name}.{claim}")
    shard.start("consume").wait_for_log(READING)


@pytest.fixture
def managed_shards(managed_broker, postgresql_copies, migrated_sqlite_url, tmp_path):
    database_urls = (postgresql_copies().url, migrated_sqlite_url)
    with two_shards(managed_broker.node.url, database_urls, tmp_path) as shards:
        yield shards


def test_the_documented_permissions_suffice_and_fewer_cause_a_warning(
    managed_broker, managed_shards
):
    low, high = managed_shards
    command = pages.example("reference/security.md", "subscription-permissions")
    patterns = shlex.split(command.replace(r"component\.", rf"{low.name}\."))[-3:]
    restricted = {
        "AMQP_URL": managed_broker.user(*patterns),
        "COMPONENT_NAME": low.name,
        "COMMAND_EXCHANGE": "",
        "DECLARE": "false",
    }
    low.call("declare", SHARD_KEYS="")
    low.start("consume", **restricted).wait_for_log(READING)
    assert_refused(high.start("consume", **restricted))

    without_tokens = managed_broker.user(configure=r"^(?!.*\.lock)")
    consumer = high.start("consume", AMQP_URL=without_tokens)
    consumer.wait_for_log(READING)
    assert "cannot check that no other shard uses the queue" in consumer.log()
