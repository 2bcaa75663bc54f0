"""What the stream of live events selects, and what it tells of trouble."""

import json
from contextlib import closing, contextmanager
from itertools import islice
from urllib.parse import urlsplit
from uuid import uuid4

import httpx
import pika
import pytest

from persistence.tables import outbox
from tests.sample.natural_ids import AGGREGATES
from tests.support.articles import ADD, RESTOCK, articles
from tests.support.component import rows, settings
from tests.support.console import AS_OPERATOR, console_of, serving
from tests.support.databases import on_sqlite
from tests.support.proxy import Proxy
from worker.console import live_events

__all__ = ["articles"]


@contextmanager
def updates_of(address, **filters):
    stream = f"{address}/events/stream"
    with httpx.stream("GET", stream, params=filters, headers=AS_OPERATOR, timeout=10) as answer:
        lines = (line for line in answer.iter_lines() if line.startswith("data: "))
        yield (json.loads(line.removeprefix("data: ")) for line in lines)


def types_in_first_update(address, **filters):
    with updates_of(address, **filters) as updates:
        return [event["type"] for event in next(updates)["events"]]


def test_the_events_of_an_aggregate_include_its_rejections_and_failures(articles):
    articles.send(ADD, {"sku": "7"})
    articles.send(RESTOCK, {"sku": "7", "quantity": -1})
    articles.send(RESTOCK, {"sku": "7", "quantity": "x"})
    articles.send(RESTOCK, {"sku": "other", "quantity": 1})
    articles.send("invoice.Charge", {"invoice_id": 7, "amount": 1})
    with serving(console_of(articles.component.settings, AGGREGATES)) as address:
        types = types_in_first_update(address, aggregate="7", aggregate_type="article")
    assert types == ["article.Added", "CommandRejected", "CommandFailed"]


@on_sqlite
def test_any_spelling_of_a_uuid_selects_its_events(articles):
    correlation_id = uuid4()
    articles.send(ADD, {"sku": "a"}, correlation_id=correlation_id.hex)
    articles.send(ADD, {"sku": "a"}, correlation_id=str(correlation_id).upper())
    articles.send(ADD, {"sku": "b"})
    with serving(console_of(articles.component.settings, AGGREGATES)) as address:
        types = types_in_first_update(address, correlation=f"{{{correlation_id}}}")
    assert types == ["article.Added", "CommandRejected"]


@on_sqlite
@pytest.mark.server
def test_the_end_of_an_outage_is_told_and_new_rejections_arrive(articles, amqp_url, monkeypatch):
    monkeypatch.setattr(live_events, "RECONNECT_DELAY_SECONDS", 0.1)
    port = urlsplit(amqp_url).port
    proxy = Proxy(port)
    exchange = f"tests.{uuid4().hex}"
    own = settings(
        articles.component.settings.database_url,
        amqp_url=amqp_url.replace(f":{port}", f":{proxy.port}"),
        event_exchange=exchange,
    )
    with (
        closing(proxy),
        pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection,
        serving(console_of(own, AGGREGATES)) as address,
    ):
        channel = connection.channel()
        channel.exchange_declare(exchange, "fanout", durable=True)
        proxy.down()
        with updates_of(address, aggregate="lamp") as updates:
            assert "RabbitMQ" in next(updates)["trouble"]
            proxy.up()
            assert None in (update["trouble"] for update in islice(updates, 40))
            articles.send(RESTOCK, {"sku": "other", "quantity": 1})
            rejected = articles.send(RESTOCK, {"sku": "lamp", "quantity": 1})
            for row in rows(articles.database, outbox):
                properties = pika.BasicProperties(type=row["type"], headers=row["headers"])
                channel.basic_publish(exchange, row["type"], row["body"], properties)
            (event,) = next(updates)["events"]
        channel.exchange_delete(exchange)
    assert (event["type"], event["body"]["command_id"]) == ("CommandRejected", rejected)
