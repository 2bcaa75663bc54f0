"""The console behind a proxy or a tunnel on the same machine, with TLS and a path there."""

import re

import pytest

from persistence.engine.database import Database
from tests.support.console import HOST, TestClient, console
from worker.console.tokens import ALL_ROLES, ConsoleAccessToken

ANN = ConsoleAccessToken("ann", ALL_ROLES, "token-of-ann-0123456789")
PAGE = {"accept": "text/html"}
NAMED = {"sec-fetch-site": "same-origin"}  # as browsers do where there is TLS
# What the browser sees, and what the console gets of it, by the way between them.
WAYS = {
    "Host $host": ("https://ops.example", {"host": "ops.example"}),
    "Host $host, another port": ("https://ops.example:8443", {"host": "ops.example", **NAMED}),
    "Host $http_host": ("https://ops.example:8443", {"host": "ops.example:8443"}),
    "no header named": ("https://ops.example", {"host": HOST, **NAMED}),
    "a tunnel": ("http://localhost:9000", {"host": "localhost:9000"}),
    "a tunnel to IPv6": ("http://[::1]:9000", {"host": "[::1]:9000"}),
}
FORWARDED = {
    "X-Forwarded-For": "203.0.113.7",
    "X-Forwarded-Host": "ops.example",
    "X-Forwarded-Proto": "https",
    "X-Real-IP": "",
    "Forwarded": "for=203.0.113.7",
    "Via": "1.1 proxy",
}
PROXY_LOGINS = ["Basic YW5uOnNlY3JldA==", "Negotiate YIIabc", "Bearer token-of-the-single-sign-on"]


def log_in(client: TestClient, **fields: str) -> str:
    """Log in as the form does; return where that leads."""
    answer = client.post("/login", data={"token": ANN.secret, **fields}, headers=PAGE)
    assert answer.status_code == 303
    return str(answer.headers["location"])


@pytest.mark.parametrize("way", WAYS)
def test_one_logs_in_and_acts_by_every_usual_way(way, sqlite: Database):
    origin, headers = WAYS[way]
    with console(sqlite, ANN) as client:
        client.headers.update(headers | {"origin": origin})
        answer = client.post("/login", data={"token": ANN.secret})
        assert answer.status_code == 303
        assert ("Secure" in answer.headers["set-cookie"]) == origin.startswith("https")
        session = {"cookie": answer.headers["set-cookie"].partition(";")[0]}
        assert client.get("/letters", headers=session).status_code == 200
        assert client.post("/waiting/now", data={"all": 1, "count": 0}, headers=session).is_success


def test_what_a_proxy_has_forwarded_needs_a_token_like_any_request(sqlite: Database):
    with console(sqlite, ANN) as client:
        client.headers.update(FORWARDED)
        assert client.get("/letters").status_code == 401
        log_in(client)
        assert client.get("/letters").status_code == 200


@pytest.mark.parametrize("authorization", PROXY_LOGINS)
def test_the_login_of_a_proxy_neither_begins_nor_ends_a_session(authorization, sqlite: Database):
    with console(sqlite, ANN) as client:
        client.headers["authorization"] = authorization
        assert client.get("/letters").status_code == 401
        log_in(client)
        assert client.get("/letters").status_code == 200
        assert client.post("/waiting/now", data={"all": 1, "count": 0}).is_success


@pytest.mark.parametrize("authorization", PROXY_LOGINS)
def test_the_login_of_a_proxy_does_not_replace_the_origin(authorization, sqlite: Database):
    with console(sqlite, ANN) as client:
        log_in(client)
        del client.headers["origin"]
        client.headers["authorization"] = authorization
        answer = client.post("/waiting/now", data={"all": 1, "count": 0})
        assert answer.status_code in (401, 403)


@pytest.mark.parametrize(
    "headers",
    [{"origin": "https://evil.example"}, {"sec-fetch-site": "cross-site"}],
    ids=["by its origin", "without an origin"],
)
def test_another_site_cannot_act_with_the_token_that_a_proxy_adds(headers, sqlite: Database):
    with console(sqlite, ANN) as client:
        del client.headers["origin"]
        client.headers["authorization"] = f"Bearer {ANN.secret}"
        answer = client.post("/waiting/now", data={"all": 1, "count": 0}, headers=headers)
        assert answer.status_code == 403


@pytest.mark.parametrize("cut", [True, False], ids=["the proxy cuts it off", "it passes it on"])
def test_a_console_can_be_under_a_path(cut, sqlite: Database):
    url = "https://ops.example/shop/console/"
    prefix = "" if cut else "/shop/console"
    with console(sqlite, url=url) as client:
        client.headers.update({"host": "ops.example", "origin": "https://ops.example"})
        page = client.get(f"{prefix}/groups", headers=PAGE)
        assert page.status_code == 200
        links = re.findall(r'(?:href|src|action)="(/.*?)"', page.text)
        assert len(links) > 10
        assert [link for link in links if not link.startswith("/shop/console/")] == []
        answer = client.post(f"{prefix}/waiting/now", data={"all": 1, "count": 0}, headers=PAGE)
        assert answer.headers["location"].startswith("/shop/console/waiting?done=")
    with console(sqlite, ANN, url=url) as client:
        answer = client.get(f"{prefix}/letters", headers=PAGE)
        assert answer.headers["location"] == "/shop/console/login?next=%2Fletters"
        answer = client.post(f"{prefix}/login", data={"token": ANN.secret, "next": "/letters"})
        assert answer.headers["location"] == "/shop/console/letters"
        assert "Path=/shop/console;" in answer.headers["set-cookie"]


def test_a_link_survives_the_login(sqlite: Database):
    with console(sqlite, ANN) as client:
        place = "/letters?kind=failed&type=a%26b"
        login = client.get(place, headers=PAGE).headers["location"]
        form = client.get(login, headers=PAGE).text
        (wanted,) = re.findall('name="next" value="(.*?)"', form)
        assert log_in(client, next=wanted.replace("&amp;", "&")) == place
        assert client.get(login, headers=PAGE).headers["location"] == place  # logged in already


@pytest.mark.parametrize(
    "place", ["//evil.example", "/\\evil.example", "https://evil.example", "x"]
)
def test_the_login_leads_to_no_other_site(place, sqlite: Database):
    with console(sqlite, ANN) as client:
        assert log_in(client, next=place) == "/"


def test_a_browser_that_another_site_led_to_the_login_asks_again_with_its_session(sqlite: Database):
    led = PAGE | {"sec-fetch-site": "cross-site", "sec-fetch-mode": "navigate"}
    with console(sqlite, ANN) as client:
        page = client.get("/login?next=%2Fletters%2F1", headers=led).text
        assert 'http-equiv="refresh" content="0;url=login?next=%2Fletters%2F1"' in page
        page = client.get("/login?next=%2Fletters%2F1", headers=PAGE | NAMED).text
        assert "refresh" not in page
