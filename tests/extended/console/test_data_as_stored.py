"""A user with the role `bodies` sees data as it is stored, but never the component's secrets."""

import json
import re
from html import unescape

import pytest

from persistence.config.masking import register_url_passwords_for_masking
from persistence.tables import dead_letters
from tests.extended.console.test_command_page import BODIES, READER
from tests.sample.natural_ids import AGGREGATES
from tests.support.articles import ADD, HTML, RESTOCK, articles, client
from tests.support.component import rows
from tests.support.console import console
from tests.support.databases import sqlite_by_default

__all__ = ["articles", "client", "sqlite_by_default"]

SKU = "sk-SK-2027-000000123456"
ARTICLE = f"/aggregate?type=article&id={SKU}"
PASSWORD = "the-password-of-the-broker"


def text_of(client, address, token=None):
    login = {"authorization": f"Bearer {token.secret}"} if token else {}
    answer = client.get(address, headers=HTML | login)
    assert answer.status_code == 200
    return unescape(re.sub("<.*?>", "", answer.text.partition("<main")[2], flags=re.DOTALL))


@pytest.mark.parametrize("name", ['{"key": "blue"}', "token=7", "ftp://ann:1@host"])
def test_ids_states_events_and_rejections_are_not_masked(articles, client, name):
    added = articles.send(ADD, {"sku": SKU, "name": name}, correlation_id="session_id=4")
    rejected = articles.send(ADD, {"sku": SKU})
    articles.send(RESTOCK, {"sku": SKU, "quantity": "x"})
    for address in (ARTICLE, "/aggregates?type=article", f"/command?id={SKU}"):
        assert name in text_of(client, address)
    (letter,) = rows(articles.database, dead_letters)
    commands = [f"/command?id={command_id}" for command_id in (added, rejected)]
    for address in (ARTICLE, *commands, f"/letters/{letter['id']}"):
        text = text_of(client, address)
        assert (SKU in text, "***" in text) == (True, False), address
    assert "***" not in client.get(ARTICLE).text


def test_a_list_of_objects_with_a_field_named_key_is_a_table(articles, client, monkeypatch):
    articles.send(ADD, {"sku": SKU})
    view = {"colours": [{"key": "blue"}, {"key": "red"}]}
    monkeypatch.setattr("worker.operations.aggregate_report.read_view_fields", lambda *_: view)
    assert "<td>blue</td>" in client.get(ARTICLE, headers=HTML).text


def test_own_secrets_stay_masked_and_control_characters_escaped(articles, client):
    register_url_passwords_for_masking(f"amqp://shop:{PASSWORD}@127.0.0.1:1")
    articles.send(ADD, {"sku": SKU, "name": f"a\u202eb\x1b {PASSWORD}"})
    for address in (ARTICLE, "/aggregates?type=article"):
        assert "a\\u202eb\\x1b ***" in text_of(client, address)


def test_a_reader_sees_no_more_after_a_user_with_bodies(articles):
    articles.send(ADD, {"sku": SKU})
    rejected = articles.send(ADD, {"sku": SKU})
    with console(articles.database, READER, BODIES, aggregates=AGGREGATES) as client:
        for address in (f"/aggregate?command={rejected}", f"/command?id={rejected}"):
            assert SKU in text_of(client, address, BODIES)
            assert SKU not in text_of(client, address, READER)


def test_the_editor_holds_the_stored_body(articles, client):
    register_url_passwords_for_masking(f"amqp://shop:{PASSWORD}@127.0.0.1:1")
    articles.send(ADD, {"sku": SKU, "key": "blue", "password": PASSWORD, "name": "a\u202e\x1b"})
    (letter,) = rows(articles.database, dead_letters)
    page = client.get(f"/letters/{letter['id']}", headers=HTML).text
    (editor,) = re.findall("<textarea.*?>(.*?)</textarea>", page, re.DOTALL)
    assert json.loads(unescape(editor)) == json.loads(letter["body"])
