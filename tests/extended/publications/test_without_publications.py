"""A project without publications pays nothing for them."""

import re
from urllib.parse import urlsplit

import pytest
from sqlalchemy import make_url

from tests.support.foreign import create
from tests.support.health import get
from tests.support.postgresql import WORKER
from tests.support.proxy import Proxy
from tests.support.publications import TABLE
from tests.support.trips import RecordingProxy
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port


@pytest.fixture
def database(system):
    proxy = RecordingProxy(make_url(system.database_url).port)
    yield proxy
    proxy.close()


@pytest.fixture
def broker(system):
    proxy = Proxy(urlsplit(system.amqp_url).port)
    yield proxy
    proxy.close()


def test_it_needs_no_query_right_or_connection(system, database, broker):
    url = make_url(system.database_url).set(port=database.port, username=WORKER, password=WORKER)
    proxied = {"DATABASE_URL": url.render_as_string(hide_password=False) + "?sslmode=disable"}
    amqp_url = system.amqp_url.replace(f":{urlsplit(system.amqp_url).port}", f":{broker.port}")
    port = find_free_port()
    subscriber = system.subscriber()
    system.start("consume", **proxied)
    system.start("relay", HTTP_PORT=str(port), AMQP_URL=amqp_url, **proxied)
    system.sender().send([create()])
    wait_for(lambda: subscriber.heard, "the event")
    metrics = get(port, "/metrics")[1]
    assert "component_outbox_messages" in metrics
    assert "unsent_publication" not in metrics
    statements = b"".join(request.data for request in database.requests)
    assert b"INSERT INTO outbox " in statements
    assert not re.search(f"(FROM|INTO|UPDATE) {TABLE}".encode(), statements)
    assert broker.accepted == 1
