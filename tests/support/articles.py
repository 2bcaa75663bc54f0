"""A component with text ids on a test's database, for tests of the console and the command line."""

import json
import re
from collections.abc import Iterator
from html import unescape
from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample import natural_ids
from tests.support.command_line import worker
from tests.support.console import TestClient, console
from tests.support.messages import MAX_BYTES, message
from tests.support.natural_ids import Warehouse
from worker.processing.decoding import CommandDecoder, DecodedMessage

ADD, RESTOCK = "article.AddArticle", "article.Restock"
HTML = {"accept": "text/html"}


class Articles(Warehouse):
    """Applies commands for articles."""

    def build(self, type_: str, fields: dict[str, Any], **properties: Any) -> DecodedMessage:
        body = {"command_id": str(uuid4()), **fields}
        decoder = CommandDecoder(self.component.codec, MAX_BYTES)
        return decoder.decode(message(type_, body, **properties))

    def send(self, type_: str, fields: dict[str, Any], **properties: Any) -> str:
        """Apply one command, and return its id."""
        item = self.build(type_, fields, **properties)
        self.apply(item)
        return str(item.command_id)


@pytest.fixture
def articles(database: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[Articles]:
    articles = Articles(database)
    monkeypatch.setenv("DATABASE_URL", articles.component.settings.database_url)
    monkeypatch.setenv("AMQP_URL", articles.component.settings.amqp_url)
    monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", natural_ids.__name__)
    yield articles
    for aggregate in natural_ids.AGGREGATES:
        aggregate.mapping.table.drop(database.engine)


@pytest.fixture
def client(articles: Articles) -> Iterator[TestClient]:
    with console(articles.database, aggregates=natural_ids.AGGREGATES) as client:
        yield client


def printed_json(*words: str) -> Any:
    result = worker(*words, "--json")
    assert result.exit_code == 0, result.output
    return json.loads(result.stdout)


def links_by_text(html: str) -> dict[str, str]:
    """Return the address of each link of a page that has only a text in it."""
    links = re.findall(r'<a [^>]*?href="([^"]*)"[^>]*>([^<]*)</a>', html)
    return {unescape(text): unescape(address) for address, text in links}
