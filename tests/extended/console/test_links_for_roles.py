"""Each role gets the links that it can follow, and a way to log out."""

import re
from html import unescape

import pytest

from tests.extended.console.test_catalogue import SHOP
from tests.sample import with_services
from tests.sample.natural_ids import AGGREGATES
from tests.support.articles import ADD, HTML, articles, links_by_text
from tests.support.console import console
from tests.support.databases import sqlite_by_default
from worker.console.tokens import ConsoleAccessToken

__all__ = ["articles", "sqlite_by_default"]

READER = ConsoleAccessToken("reader", frozenset({"read", "catalogue"}), "token-of-reader-012345")
SENDER = ConsoleAccessToken("sender", frozenset({"send", "catalogue"}), "token-of-sender-012345")


def part_of(client, address, tag):
    html = client.get(address, headers=HTML).text
    return html[html.index(f"<{tag}") : html.index(f"</{tag}>")]


def forbidden_links(client, html):
    addresses = {unescape(each) for each in re.findall('href="(/[^"]*)"', html)}
    return [each for each in addresses if client.get(each).status_code == 403]


@pytest.mark.parametrize("user", [READER, SHOP, SENDER], ids=lambda user: user.name)
def test_the_catalogue_lets_a_user_log_out(sqlite, user):
    with console(sqlite, user) as client:
        client.post("/login", data={"token": user.secret})
        assert 'action="/logout"' in part_of(client, "/catalogue", "header")
        assert client.post("/logout").status_code == 303
        assert client.get("/catalogue").status_code == 401


def test_a_visitor_of_a_public_catalogue_has_nothing_to_log_out_of(sqlite):
    with console(sqlite, SHOP, public=True) as client:
        client.cookies.set("console-8088", "ended")
        assert "Log out" not in part_of(client, "/catalogue", "header")


@pytest.mark.parametrize("user", [SHOP, SENDER], ids=lambda user: user.name)
def test_a_user_without_read_is_led_only_to_the_catalogue(sqlite, user):
    with console(sqlite, user) as client:
        assert (
            client.post("/login", data={"token": user.secret}).headers["location"] == "/catalogue"
        )
        assert client.get("/login", headers=HTML).headers["location"] == "/catalogue"
        assert links_by_text(part_of(client, "/letters", "nav")) == {"Catalogue": "/catalogue"}


def test_a_reader_gets_no_link_or_form_that_needs_bodies(articles):
    command_id = articles.send(ADD, {"sku": "lamp"})
    with console(articles.database, READER, aggregates=AGGREGATES) as client:
        client.post("/login", data={"token": READER.secret})
        for address in (
            f"/command?id={command_id}",
            f"/aggregate?command={command_id}",
            "/aggregate",
        ):
            main = part_of(client, address, "main")
            assert forbidden_links(client, main) == []
            assert 'action="/aggregate"' not in main


def test_a_component_with_aggregates_leads_to_its_application_services(articles, monkeypatch):
    monkeypatch.setenv("AGGREGATES", __name__)
    with console(articles.database, aggregates=None) as client:
        services = links_by_text(part_of(client, "/aggregates", "main"))
        assert client.get(services["purse"]).json()["type"] == "purse"
        assert client.get(services["chore"]).json()["history"]["id"] == "all"
        menu = links_by_text(part_of(client, "/letters", "nav"))
        assert client.get(menu["Services"]).json()["type"] == "chore"


SERVICES = with_services.SERVICES  # With `AGGREGATES`, this makes the module a definition.
