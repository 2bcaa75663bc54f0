"""The doctor's advice to a user whom a topic exchange allows only some routing keys."""

import shlex
from dataclasses import replace
from urllib.parse import urlsplit
from uuid import uuid4

import pika
import pytest

from tests.sample import with_subscriptions
from tests.support import pages
from tests.support.doctor import declared, diagnosed, only_finding, problems_mentioning
from tests.support.foreign import create, update
from tests.support.system import running_system
from tests.support.waiting import wait_for
from worker import Subscription
from worker.operations.doctor.topic_permissions import OUTCOME_KEYS


@pytest.fixture
def channel(managed_broker):
    with pika.BlockingConnection(pika.URLParameters(managed_broker.node.url)) as connection:
        yield connection.channel()


@pytest.fixture
def exchange(channel):
    name = f"company.{uuid4().hex}"
    channel.exchange_declare(name, "topic")
    yield name
    channel.exchange_delete(name)


def limited_user(broker, exchange, write, read):
    url = broker.user()
    limits = {"exchange": exchange, "write": write, "read": read}
    broker.put(f"topic-permissions/%2F/{urlsplit(url).username}", limits)
    return url


def follow(broker, finding):
    broker.node.ctl(*shlex.split(finding.remedy.rpartition(": rabbitmqctl ")[2]))


def test_events_flow_again_once_the_keys_of_outcomes_are_granted(
    managed_broker, migrated_sqlite_url, channel, exchange, tmp_path, monkeypatch
):
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    url = limited_user(managed_broker, exchange, write=r"^thing\.", read=".*")
    foreign = {"event_exchange": exchange, "declare_event_exchange": False}
    who = managed_broker.component(migrated_sqlite_url, amqp_url=url, **foreign)
    queue = channel.queue_declare("", exclusive=True).method.queue
    channel.queue_bind(queue, exchange, "#")

    def published():
        return channel.queue_declare(queue, passive=True).method.message_count

    with running_system(managed_broker.node.url, migrated_sqlite_url, tmp_path) as system:
        environment = {
            "AMQP_URL": url,
            "MANAGEMENT_URL": managed_broker.management,
            "EVENT_EXCHANGE": exchange,
            "DECLARE_EVENT_EXCHANGE": "false",
        }
        system.start("consume", **environment)
        relay = system.start("relay", **environment)
        system.sender().send([update(str(uuid4()), "is rejected"), create()])
        relay.wait_for_log("messages may not be published")

        finding = only_finding(diagnosed(who, "topic-permission-missing"))
        assert "'CommandRejected'" in finding.sentence
        assert "thing." not in finding.sentence
        assert published() == 0
        follow(managed_broker, finding)
        wait_for(lambda: published() == 2, "the rejection and the event")
    assert not diagnosed(who, "topic-permission-missing")
    (granted,) = managed_broker.get(f"topic-permissions/%2F/{urlsplit(url).username}")
    assert (r"thing\..*" in granted["write"], granted["read"]) == (True, ".*")


def test_the_key_of_a_subscription_is_named_and_granted(
    managed_broker, migrated_sqlite_url, exchange, monkeypatch
):
    subscription = Subscription(exchange, "scan", with_subscriptions.scanned, key="parcel.*")
    monkeypatch.setenv("AGGREGATES", with_subscriptions.__name__)
    monkeypatch.setattr(with_subscriptions, "SUBSCRIPTIONS", (subscription,))
    who = declared(managed_broker.component(migrated_sqlite_url))
    who = replace(who, amqp_url=limited_user(managed_broker, exchange, "^$", r"^order\."))

    finding = only_finding(diagnosed(who, "topic-permission-missing", exchange))
    assert "'parcel.*'" in finding.sentence
    follow(managed_broker, finding)
    assert not problems_mentioning(who, "permission", exchange)


def test_the_page_grants_the_keys_of_all_outcomes():
    command = pages.example("reference/security.md", "topic-permissions")
    assert "|".join(OUTCOME_KEYS) in command
