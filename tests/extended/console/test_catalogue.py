"""The message catalogue at an address: for other teams, who see nothing else of the console."""

from collections.abc import Iterator

import pytest

from persistence.engine.database import Database
from tests.support.console import TestClient, console
from tests.support.messages import CREATE
from worker.console.routes import CONSOLE_HTTP_ROUTES
from worker.console.tokens import ROLE_READ, ROLE_VIEW_CATALOGUE, ConsoleAccessToken

SHOP = ConsoleAccessToken("shop", frozenset({ROLE_VIEW_CATALOGUE}), "token-of-the-shop-0123")
BEARER = {"authorization": f"Bearer {SHOP.secret}"}
PLACES = ("/catalogue", "/catalogue.json")
OTHERS = sorted(
    {p.path for p in CONSOLE_HTTP_ROUTES if p.method == "GET" and p.roles[:1] == (ROLE_READ,)}
)
PAGE = {"accept": "text/html"}


@pytest.fixture
def client(sqlite: Database) -> Iterator[TestClient]:
    with console(sqlite, SHOP) as client:
        yield client


def test_another_team_sees_the_catalogue_and_nothing_else(client):
    assert {client.get(place, headers=BEARER).status_code for place in PLACES} == {200}
    paths = [path.replace("{id:int}", "1").replace("{id}", "x") for path in OTHERS]
    assert len(paths) > 10
    assert {client.get(path, headers=BEARER).status_code for path in paths} == {403}


def test_a_program_needs_only_the_address_and_a_token(client):
    answer = client.get("/catalogue.json", headers={**BEARER, "accept": "*/*"})
    assert answer.headers["content-type"] == "application/json"
    assert CREATE in answer.json()["components"]["messages"]
    assert answer.json()["info"]["version"] != "0.0.0"
    assert client.get("/catalogue", headers=BEARER).json() == answer.json()


def test_a_login_of_another_team_leads_to_a_page_without_the_console_s_menu(client):
    answer = client.post("/login", data={"token": SHOP.secret})
    assert answer.headers["location"] == "/catalogue"
    page = client.get("/catalogue", headers=PAGE).text
    assert 'href="/catalogue.json"' in page
    assert "/letters" not in page
    assert 'href="/"' not in page


def test_without_a_token_there_is_no_catalogue(client):
    assert {client.get(place).status_code for place in PLACES} == {401}
    assert client.get("/catalogue", headers=PAGE).headers["location"].startswith("/login")


def test_where_the_owner_says_so_it_needs_no_token_and_all_else_does(sqlite: Database):
    with console(sqlite, SHOP, public=True) as client:
        assert {client.get(place).status_code for place in PLACES} == {200}
        assert CREATE in client.get("/catalogue", headers=PAGE).text
        assert client.get("/letters").status_code == 401
        assert client.get("/", headers=PAGE).headers["location"] == "/login"


def test_behind_a_proxy_the_page_names_the_address_there(sqlite: Database):
    with console(sqlite, SHOP, url="https://ops.example/console") as client:
        page = client.get("/catalogue", headers={**BEARER, **PAGE}).text
        assert 'href="/console/catalogue.json"' in page
