"""Read the console's pages about the component's health, and store work that has waited."""

import re
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from html import unescape
from uuid import uuid4

from persistence.engine.database import Database
from persistence.tables import incoming_commands, outbox_publications
from tests.support.console import TestClient


def page(client: TestClient, url: str) -> str:
    return unescape(client.get(url, headers={"accept": "text/html"}).text)


def measure(client: TestClient) -> None:
    client.app.state.console.sampler.take_sample()


def headlines(html: str) -> list[str]:
    """Return the bold sentences of a page, with which its banner and its findings begin."""
    return re.findall(r"<b>([^<]*\.)</b>", html)


@contextmanager
def refusing_address() -> Iterator[str]:
    """Give the host and the port of a server that is down."""
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{refusing.getsockname()[1]}"


def store_publications(
    database: Database, exchange: str, count: int, *, age: float, obstacle: str | None = None
) -> None:
    row = {
        "component": "tests",
        "exchange": exchange,
        "routing_key": "",
        "mandatory": True,
        "properties": {},
        "body": b"{}",
        "is_json": True,
        "aggregate_type": "gauge",
        "aggregate_id": "1",
        "command_id": uuid4(),
        "stored_at": database.now() - timedelta(seconds=age),
        "obstacle": obstacle,
    }
    database.write(outbox_publications.insert(), [row] * count)


def store_late_incoming_command(database: Database, component_name: str = "tests") -> None:
    sent_at = database.now() - timedelta(minutes=5)
    row = {"component": component_name, "type": "thing.Create", "body": "{}", "sent_at": sent_at}
    database.write(incoming_commands.insert().values(row))
