"""The doctor's checks of shards, on a real broker. Its advice repairs what it has found."""

import json
import shlex
from dataclasses import replace

import pika
import pytest
from sqlalchemy import text

from persistence.aggregates.shard_keys import remember_shard_keys
from tests.support.command_line import output_of
from tests.support.doctor import (
    declare_by_hand,
    declared,
    diagnosed,
    only_finding,
    problems_mentioning,
)
from tests.support.project import environment


@pytest.fixture
def low(managed_broker, migrated_sqlite_url):
    """The settings of a shard whose queue exists, but is not bound."""
    settings = declared(managed_broker.component(migrated_sqlite_url))
    exchange = f"{settings.component_name}.shards"
    return replace(settings, command_exchange=exchange, shard_keys=frozenset("01234567"))


@pytest.fixture
def high(managed_broker, low):
    settings = declared(managed_broker.component(low.database_url))
    return replace(
        settings, command_exchange=low.command_exchange, shard_keys=frozenset("89abcdef")
    )


def run(shard, *words, **settings):
    variables = {
        "AMQP_URL": shard.amqp_url,
        "DATABASE_URL": shard.database_url,
        "COMPONENT_NAME": shard.component_name,
        "COMMAND_EXCHANGE": shard.command_exchange,
        "SHARD_KEYS": ",".join(shard.shard_keys),
    }
    return output_of(words, environment(**variables | settings))


def routing_problems(shard):
    return problems_mentioning(shard, "shard")


def test_each_key_that_no_shard_has_bound_is_named(low, high):
    assert only_finding(routing_problems(low)).code == "command-exchange-missing"
    run(low, "declare")
    run(high, "declare", SHARD_KEYS="8,9,a,b,c,d")
    finding = only_finding(routing_problems(low))
    assert (finding.state, finding.code) == ("wrong", "shard-keys-unbound")
    assert ": e,f." in finding.sentence
    assert diagnosed(high, "own-keys-unbound", "not bound with e,f")
    run(high, "declare")
    assert routing_problems(low) == routing_problems(high) == []


def test_a_key_that_two_shards_have_is_named_until_its_binding_is_deleted(low, high):
    run(low, "declare")
    run(high, "declare", SHARD_KEYS="7,8,9,a,b,c,d,e,f")
    finding = only_finding(routing_problems(low))
    assert finding.code == "shard-keys-shared"
    assert (finding.state, "bound with 7." in finding.sentence) == ("wrong", True)
    assert diagnosed(high, "foreign-keys-bound", "bound with 7,")
    with pika.BlockingConnection(pika.URLParameters(low.amqp_url)) as connection:
        channel = connection.channel()
        channel.queue_unbind(high.command_queue, low.command_exchange, "7")
        recorder = channel.queue_declare("", exclusive=True).method.queue
        channel.queue_bind(recorder, low.command_exchange, "7")
        assert routing_problems(low) == routing_problems(high) == []


def test_a_stored_aggregate_of_another_shard_is_named(low):
    with low.open_database() as database:
        database.write(text(f"INSERT INTO entities (id, version) VALUES ('{'f' * 32}', 1)"))
    assert diagnosed(low, "foreign-aggregates", "entities ")


def test_keys_without_an_exchange_get_a_warning(low):
    finding = only_finding(routing_problems(replace(low, command_exchange=None)))
    assert finding.code == "routing-unchecked"
    assert (finding.state, "COMMAND_EXCHANGE" in finding.remedy) == ("warning", True)


def test_an_exchange_of_another_type_is_named(low):
    declare_by_hand(low, exchange=low.command_exchange, exchange_type="fanout")
    finding = only_finding(diagnosed(low, "wrong-arguments", low.command_exchange))
    assert "Set COMMAND_EXCHANGE" in finding.remedy


def test_a_remembered_key_that_the_list_lacks_is_named(low):
    with low.open_database() as database:
        remember_shard_keys(database, low.component_name, set("078"))
    assert (
        only_finding(diagnosed(low, "database-unsuitable", "SHARD_KEYS lacks 8.")).state == "wrong"
    )


def test_the_definitions_have_the_exchange_and_the_bindings(managed_broker, low, high):
    for shard in (low, high):
        definitions = json.loads(run(shard, "doctor", "--definitions", DECLARE="false"))
        managed_broker.put("definitions", definitions, "POST")
    assert routing_problems(low) == []
    assert not diagnosed(low, "wrong-arguments")


def test_the_advised_permissions_let_a_shard_bind_and_send(managed_broker, low):
    others = rf"^(?!{low.command_exchange}$|{low.command_queue}$).*$"
    shard = replace(low, amqp_url=managed_broker.user(others, others, others))
    findings = diagnosed(shard, "permission-missing")
    text = " ".join(finding.sentence for finding in findings)
    assert f"no configure permission on exchange {low.command_exchange!r}" in text
    assert f"no read permission on exchange {low.command_exchange!r}" in text
    assert f"no write permission on queue {low.command_queue!r}" in text

    user, configure, write, read = shlex.split(findings[0].remedy)[-4:]
    rights = {"configure": configure, "write": write, "read": read}
    managed_broker.put(f"permissions/%2F/{user}", rights)
    assert not problems_mentioning(shard, "permission")
    assert "Bound to" in run(shard, "declare")
    run(shard, "send", "entity.Create", "entity_id=0b54f3a4-7bb1-44d5-9d1f-9f0a2b6f3c10")
