"""`declare`, the doctor, the console and the metrics for a component with a subscription."""

import json
import re
import shlex
from collections.abc import Iterator
from dataclasses import replace
from urllib.request import urlopen
from uuid import uuid4

import pika
import pytest
import yaml

from persistence.engine.database import Database
from tests.sample import with_subscriptions
from tests.support import pages
from tests.support.command_line import worker
from tests.support.console import console as console_client
from tests.support.doctor import (
    ManagedBroker,
    declared,
    diagnosed,
    only_finding,
    problems_mentioning,
)
from tests.support.overview import read_tiles
from tests.support.system import running_system
from tests.support.tls_servers import rights
from tests.support.waiting import wait_for
from worker import Subscription
from worker.composition import compose
from worker.console.sampling import MetricsSampler
from worker.operations.doctor import examine
from worker.settings import Settings
from worker.tooling.dev.ports import find_free_port

EVENT = "parcel.Scanned"


@pytest.fixture
def exchange(monkeypatch) -> str:
    """The name of a subscribed exchange that does not exist yet."""
    name = f"carrier.{uuid4().hex}"
    monkeypatch.setenv("AGGREGATES", with_subscriptions.__name__)
    subscription = Subscription(name, EVENT, with_subscriptions.scanned)
    monkeypatch.setattr(with_subscriptions, "SUBSCRIPTIONS", (subscription,))
    return name


@pytest.fixture
def channel(managed_broker: ManagedBroker):
    with pika.BlockingConnection(pika.URLParameters(managed_broker.node.url)) as connection:
        yield connection.channel()


@pytest.fixture
def ours(managed_broker, migrated_sqlite_url, channel, exchange, monkeypatch) -> Iterator[Settings]:
    """A component without its queue of subscriptions, also for the command line."""
    who = declared(managed_broker.component(migrated_sqlite_url))
    monkeypatch.setenv("COMPONENT_NAME", who.component_name)
    monkeypatch.setenv("AMQP_URL", who.amqp_url)
    monkeypatch.setenv("DATABASE_URL", who.database_url)
    monkeypatch.setenv("MANAGEMENT_URL", str(who.management_url))
    yield who
    channel.queue_delete(queue_of(who))


def queue_of(who: Settings) -> str:
    return f"{who.component_name}.subscriptions"


def publish(channel, exchange: str, version: int = 1) -> None:
    properties = pika.BasicProperties(message_id=str(uuid4()), headers={"schema-version": version})
    channel.basic_publish(exchange, EVENT, json.dumps({"parcel": 5, "place": "Brno"}), properties)


def user_with(broker: ManagedBroker, patterns: list[str], who: Settings) -> str:
    """Return the URL of a new user with the documented patterns, for this component."""
    return broker.user(*(each.replace("component", who.component_name) for each in patterns))


def test_declare_reports_a_missing_exchange_and_binds_once_it_exists(ours, exchange, channel):
    assert (
        only_finding(diagnosed(ours, "subscription-queue-missing", queue_of(ours))).state == "wrong"
    )

    result = worker("declare")
    assert result.exit_code == 0
    assert f"the exchange {exchange} is missing" in result.output
    assert only_finding(diagnosed(ours, "subscription-exchange-missing", exchange)).state == "wrong"

    channel.exchange_declare(exchange, "direct")  # This would fail if we had declared a fanout.
    for _ in range(2):  # The doctor does not bind.
        assert only_finding(diagnosed(ours, "binding-missing", EVENT)).state == "wrong"

    assert f"Bound to {exchange} for {EVENT}." in worker("declare").output
    assert not problems_mentioning(ours, exchange)
    publish(channel, exchange)
    wait_for(
        lambda: diagnosed(ours, "no-subscription-consumer", "': 1."),
        "the count",
    )


@pytest.mark.parametrize(
    ("exchange_type", "key", "warnings"),
    [("direct", "parcel.*", 1), ("topic", "parcel.*", 0), ("direct", None, 0)],
)
def test_a_pattern_needs_a_topic_exchange(
    ours, exchange, channel, monkeypatch, exchange_type, key, warnings
):
    subscription = Subscription(exchange, None, with_subscriptions.scanned, key=key)
    monkeypatch.setattr(with_subscriptions, "SUBSCRIPTIONS", (subscription,))
    channel.exchange_declare(exchange, exchange_type)
    assert worker("declare").exit_code == 0
    assert [each.code for each in problems_mentioning(ours, exchange)] == [
        "wildcard-binding"
    ] * warnings


def test_with_declare_false_the_printed_definitions_are_enough(
    ours, exchange, channel, managed_broker, monkeypatch
):
    monkeypatch.setenv("DECLARE", "false")
    channel.exchange_declare(exchange, "topic")
    assert worker("declare").exit_code != 0
    missing = json.loads(worker("doctor", "--json").stdout)["missing"]["definitions"]
    whole = json.loads(worker("doctor", "--definitions").stdout)
    assert [queue["name"] for queue in missing["queues"]] == [queue_of(ours)]
    assert missing["bindings"] == whole["bindings"]
    assert exchange not in [each["name"] for each in whole["exchanges"]]
    *_, binding = yaml.safe_load_all(worker("doctor", "--topology-operator").stdout)
    assert binding["kind"] == "Binding"
    assert (binding["spec"]["source"], binding["spec"]["routingKey"]) == (exchange, EVENT)

    managed_broker.put("definitions", whole, "POST")

    assert worker("declare").exit_code == 0
    assert json.loads(worker("doctor", "--json").stdout)["missing"] == {}


def test_the_doctor_prints_the_rights_that_make_a_forbidden_exchange_usable(
    ours, exchange, channel, managed_broker, monkeypatch
):
    channel.exchange_declare(exchange, "direct")
    restricted = replace(ours, amqp_url=user_with(managed_broker, rights("component"), ours))
    monkeypatch.setenv("AMQP_URL", restricted.amqp_url)
    assert f"the exchange {exchange} is forbidden" in worker("declare").output
    finding = only_finding(diagnosed(restricted, "binding-refused", exchange, "is forbidden"))

    patterns = shlex.split(finding.remedy.partition("rabbitmqctl")[2])[-3:]
    permitted = replace(ours, amqp_url=managed_broker.user(*patterns))
    monkeypatch.setenv("AMQP_URL", permitted.amqp_url)

    assert "Bound to" in worker("declare").output
    assert not diagnosed(permitted, "binding-refused")
    assert not diagnosed(permitted, "permission-missing")


def test_the_doctor_names_missing_rights_on_the_queue(ours, managed_broker):
    others = r"^(?!.*\.subscriptions$)"
    restricted = replace(ours, amqp_url=managed_broker.user(others, others, others))
    findings = diagnosed(
        restricted, "permission-missing", f"permission on queue '{queue_of(ours)}'"
    )
    purposes = [finding.sentence.rpartition("needed to ")[2] for finding in findings]
    assert purposes == ["declare it.", "bind it.", "consume it."]


def test_the_doctor_finds_harmful_policies_and_stale_bindings(ours, channel, managed_broker):
    worker("declare")
    channel.queue_bind(queue_of(ours), "amq.direct", "old")
    policy = {"pattern": queue_of(ours), "definition": {"message-ttl": 5000, "max-length": 9}}
    managed_broker.put(f"policies/%2F/{ours.component_name}", policy)

    wait_for(lambda: len(diagnosed(ours, "unsafe-policy", "lost")) == 2, "both keys")
    assert only_finding(diagnosed(ours, "stale-binding", "amq.direct")).state == "warning"


def test_the_overview_has_a_tile_that_names_the_problem(ours, exchange):
    worker("declare")
    names = ("amqp_url", "management_url", "component_name", "command_queue", "event_exchange")
    changes = {name: getattr(ours, name) for name in names}
    with (
        Database(ours.database_url) as database,
        console_client(database, aggregates=None, **changes) as client,
        client,
    ):
        wait_for(lambda: client.get("/").json()["now"], "a sample")
        assert client.get("/").json()["now"]["queued_events"] == 0
        page = client.get("/", headers={"accept": "text/html"}).text
    tile = read_tiles(page)["Subscribed events"]
    assert (tile.value, tile.colour) == ("0", "")
    assert 'class="verdict bad"' in page
    assert exchange in tile.detail


def test_a_project_without_subscriptions_sees_nothing_of_them(ours, monkeypatch):
    monkeypatch.setattr(with_subscriptions, "SUBSCRIPTIONS", ())
    output = worker("declare").output + worker("doctor", "--definitions").output
    output += " ".join(finding.sentence + finding.remedy for finding in examine(ours).findings)
    assert not re.search('subscriptions|subscribed|"bindings"', output)


@pytest.mark.long
def test_operators_see_an_exchange_come_and_go_while_the_consumer_runs(
    ours, exchange, channel, managed_broker, tmp_path
):
    """The worker and the console have the documented rights, and no management API."""
    line = pages.example("reference/security.md", "subscription-permissions")
    patterns = [each.replace(r"shipping\.events", exchange) for each in shlex.split(line)[3:]]
    no_api = f"http://127.0.0.1:{find_free_port()}"
    url = user_with(managed_broker, patterns, ours)
    doctor = replace(ours, amqp_url=url, management_url=no_api)
    console = replace(doctor, amqp_url=user_with(managed_broker, rights("component_console"), ours))
    port = find_free_port()
    with Database(ours.database_url) as database:
        with_subscriptions.make_table(database.engine)

    def metric(name: str, /, **labels: str) -> float:
        with urlopen(f"http://127.0.0.1:{port}/metrics") as response:
            lines = response.read().decode().splitlines()
        words = [f"component_{name}{{", *(f'{key}="{value}"' for key, value in labels.items())]
        (sample,) = [each for each in lines if all(word in each for word in words)]
        return float(sample.split()[-1])

    def overview() -> list[str]:
        sampler.refresh_if_stale()
        return [each.code for each in sampler.findings if each.page == "/doctor#subscriptions"]

    with running_system(managed_broker.node.url, ours.database_url, tmp_path) as system:
        consumer = system.start(
            "consume",
            COMPONENT_NAME=ours.component_name,
            AMQP_URL=url,
            MANAGEMENT_URL=no_api,
            HTTP_PORT=str(port),
            AGGREGATES=with_subscriptions.__name__,
            CARRIER_EXCHANGE=exchange,
        )
        consumer.wait_for_log("cannot bind to a subscribed exchange")
        consumer.wait_for_log("reading subscribed events")
        sampler = MetricsSampler(console, compose(console))
        sampler.start()
        try:
            assert diagnosed(doctor, "subscription-exchange-missing", exchange)
            wait_for(lambda: "subscription-exchange-missing" in overview(), "the overview")
            wait_for(lambda: metric("missing_bindings", exchange=exchange) == 1, "the gauge")

            channel.exchange_declare(exchange, "direct")
            wait_for(lambda: metric("missing_bindings") == 0, "the binding")
            publish(channel, exchange, version=2)
            wait_for(lambda: diagnosed(doctor, "only-other-versions"), "the warning")
            publish(channel, exchange)
            wait_for(lambda: not problems_mentioning(doctor, exchange), "a clean report")
            wait_for(lambda: not overview(), "a clean overview")
            assert metric("subscribed_events_total", fate="other_version", name=EVENT) == 1

            channel.exchange_delete(exchange)
            assert diagnosed(doctor, "subscription-exchange-missing", exchange)
            wait_for(lambda: metric("missing_bindings") == 1, "the loss")
            channel.exchange_declare(exchange, "direct")
            wait_for(lambda: metric("missing_bindings") == 0, "the new binding")
            publish(channel, exchange)
            wait_for(lambda: metric("subscribed_events_total", fate="translated") == 2, "events")
        finally:
            sampler.close()
