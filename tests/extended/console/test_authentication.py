"""Sessions end, tokens are read again, and the log tells who came and what they read."""

import asyncio
import re
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from itertools import islice
from pathlib import Path
from typing import Any

import httpx
import pytest
from structlog.testing import capture_logs

from persistence.engine.database import Database
from tests.support.component import settings
from tests.support.console import (
    PORT,
    TestClient,
    console,
    console_of,
    serving,
    store_dead_letter,
    wrong,
)
from tests.support.pages import example
from worker.console import authentication
from worker.console.authentication import Authenticator
from worker.console.live_events import LiveEventFeed, LiveEventPageBuffer
from worker.console.pages import events as events_pages
from worker.console.server import TRUSTED_PROXIES_ENV_VAR, warn_about_insecure_settings
from worker.console.settings import ConsoleSettings
from worker.console.tokens import ALL_ROLES, ConsoleAccessToken

ANN = ConsoleAccessToken("ann", ALL_ROLES, "token-of-ann-0123456789")
BOB = ConsoleAccessToken("bob", frozenset({"read"}), "token-of-bob-0123456789")
COOKIE = f"console-{PORT}"
PAGE = {"accept": "text/html"}
NGINX_CONFIG = example("reference/console-access.md", "nginx")


@pytest.fixture
def client(sqlite: Database) -> Iterator[TestClient]:
    with console(sqlite, ANN, BOB) as client:
        yield client


@pytest.fixture
def wait(monkeypatch: pytest.MonkeyPatch) -> Callable[[float], None]:
    """Let time pass for the sessions."""
    now = [1000.0]
    monkeypatch.setattr("worker.console.authentication.monotonic", lambda: now[0])

    def pass_by(seconds: float) -> None:
        now[0] += seconds

    return pass_by


def login(client: TestClient, token: ConsoleAccessToken = ANN) -> str:
    answer = client.post("/login", data={"token": token.secret})
    assert answer.status_code == 303
    return str(client.cookies[COOKIE])


def bearer(secret: str) -> dict[str, str]:
    return {"authorization": f"Bearer {secret}"}


def test_the_cookie_is_another_random_id_each_time_and_never_the_token(client):
    first, second = login(client), login(client)
    assert first != second
    assert min(len(first), len(second)) >= 43  # 256 bits
    assert ANN.secret not in first + second
    assert client.get("/letters", headers={"cookie": f"{COOKIE}={first}"}).status_code == 401


def test_a_cookie_is_worth_nothing_after_the_logout(client):
    session = login(client)
    assert client.get("/letters").status_code == 200
    client.post("/logout")
    assert client.get("/letters", headers={"cookie": f"{COOKIE}={session}"}).status_code == 401


def test_a_session_ends_by_itself(client, wait):
    login(client)
    wait(authentication.SESSION_LIFETIME_SECONDS - 1)
    assert client.get("/letters").status_code == 200
    wait(2)
    assert client.get("/letters").status_code == 401


def test_a_session_ends_with_its_token(sqlite):
    soon = datetime.now(UTC) + timedelta(hours=1)
    token = ConsoleAccessToken("ann", ALL_ROLES, ANN.secret, soon)
    with console(sqlite, token) as client:
        login(client)
        assert client.get("/letters").status_code == 200
        object.__setattr__(token, "expires_at", datetime.now(UTC))
        assert client.get("/letters").status_code == 401


def test_the_oldest_session_goes_where_there_are_too_many(client, monkeypatch):
    monkeypatch.setattr("worker.console.authentication.MAX_SESSIONS", 2)
    first = login(client)
    for _ in range(2):
        client.cookies.clear()
        login(client)
    assert client.get("/letters").status_code == 200
    client.cookies.clear()
    assert client.get("/letters", headers={"cookie": f"{COOKIE}={first}"}).status_code == 401


def test_an_address_with_a_token_logs_a_browser_in_and_leads_on_without_it(client):
    address = f"/?span=day&token={ANN.secret}"
    with capture_logs() as logs:
        answer = client.get(address, headers=PAGE)
    assert (answer.status_code, answer.headers["location"]) == (303, "/?span=day")
    assert answer.headers["referrer-policy"] == "same-origin"
    assert [entry["event"] for entry in logs] == ["logged in"]
    assert ANN.secret not in f"{logs}{answer.headers}{answer.text}"
    assert client.get("/", headers=PAGE).status_code == 200


@pytest.mark.parametrize(
    ("token", "headers"),
    [("wrong", {}), (ANN.secret, {"sec-fetch-site": "cross-site", "sec-fetch-mode": "navigate"})],
    ids=["a wrong one", "a link on another site"],
)
def test_such_an_address_logs_nobody_else_in(token, headers, client):
    answer = client.get(f"/?token={token}", headers=PAGE | headers)
    assert answer.status_code == 303
    assert token not in answer.headers["location"]
    assert "set-cookie" not in answer.headers


def test_a_right_token_is_let_in_after_any_number_of_wrong_ones_from_its_address(client):
    for number in range(20):
        assert client.get("/letters", headers=bearer(f"wrong {number}")).status_code == 401
        assert client.post("/login", data={"token": f"wrong {number}"}).status_code == 403
        place = client.get(f"/?token=wrong{number}", headers=PAGE).headers["location"]
        assert place == "/login?refused=1"
    assert client.get("/letters", headers=bearer(ANN.secret)).status_code == 200
    assert client.get(f"/?token={ANN.secret}", headers=PAGE).headers["location"] == "/"
    login(client)


@pytest.mark.parametrize("token", ["\N{EURO SIGN}" * 16, "\\ud800" * 16], ids=ascii)
def test_a_token_of_any_characters_is_nobodys(token, client):
    answer = client.post(
        "/login", content=f'{{"token": "{token}"}}', headers={"content-type": "application/json"}
    )
    assert answer.status_code in (403, 422)


@pytest.mark.parametrize(("proxies", "known"), [("127.0.0.1", "10.0.0.1"), ("", "127.0.0.1")])
def test_behind_a_known_proxy_the_log_has_the_address_of_each_visitor(
    proxies, known, sqlite, monkeypatch
):
    monkeypatch.setenv(TRUSTED_PROXIES_ENV_VAR, proxies)
    (header,) = re.findall(r"proxy_set_header (\S+) \$proxy_add_x_forwarded_for;", NGINX_CONFIG)
    state = console_of(settings(sqlite.url.render_as_string(hide_password=False)), tokens=(ANN,))
    with serving(state) as address, capture_logs() as logs:
        assert httpx.get(f"{address}/audit", headers={header: "10.0.0.1"}).status_code == 401
    assert [entry["address"] for entry in logs if entry["event"] == "refused"] == [known]


def test_the_log_names_who_comes_and_goes_and_what_is_refused(client):
    with capture_logs() as logs:
        login(client, BOB)
        client.post("/letters/replay")
        client.post("/logout")
        client.get("/letters?text=secret")
        client.post("/login", data={"token": "a wrong token"})
    told = [(e["event"], e.get("status"), e.get("path"), e["visitor"]) for e in logs]
    assert told == [
        ("logged in", None, None, "bob"),
        ("refused", 403, "/letters/replay", "bob"),
        ("logged out", None, None, "bob"),
        ("refused", 401, "/letters", None),
        ("refused", 403, "/login", None),
    ]
    assert {e["address"] for e in logs} == {"testclient"}
    assert "a wrong token" not in str(logs)
    assert "secret" not in str(logs)


def test_the_log_names_whose_bodies_were_read_and_by_whom(client, sqlite):
    aggregate = "6f1c2d3e-0000-4000-8000-000000000001"
    letter = store_dead_letter(sqlite, wrong(value={"secret": "s3cr3t"}))
    pages = ["/letters", f"/letters/{letter}", "/letters/export", f"/aggregate?id={aggregate}"]
    with capture_logs() as logs:
        for page in pages:
            assert client.get(page, headers=bearer(ANN.secret)).status_code == 200
        for page in pages[:2]:
            assert client.get(page, headers=bearer(BOB.secret)).status_code == 200
    assert {(e["event"], e["visitor"]) for e in logs} == {("bodies were read", "ann")}
    assert [e["path"] for e in logs] == [page.partition("?")[0] for page in pages]
    assert [e.get("letters") for e in logs[:2]] == [[letter], [letter]]
    assert logs[3]["aggregate"] == aggregate
    assert "s3cr3t" not in str(logs)


def test_events_end_with_the_session_that_listens(sqlite: Database):
    url = sqlite.url.render_as_string(hide_password=False)
    state = console_of(settings(url), tokens=(ANN,))
    with serving(state) as address, httpx.Client(base_url=address, timeout=20) as browser:
        origin = {"origin": address}
        browser.post("/login", data={"token": ANN.secret}, headers=origin)
        with browser.stream("GET", "/events/stream") as answer:
            assert answer.status_code == 200
            lines = answer.iter_lines()
            assert "data: " in next(lines) + next(lines)  # that the broker is away
            browser.post("/logout", headers=origin)
            assert len(list(islice(lines, 20))) < 20  # the console has ended it


def test_what_events_show_follows_the_roles_as_they_are_now():
    roles: list[Any] = [ALL_ROLES, frozenset({"read"}), frozenset({"send"})]
    listener = LiveEventPageBuffer()

    def ask() -> ConsoleAccessToken | None:
        listener.broker_error = "so that each look has news"
        return ConsoleAccessToken("ann", roles.pop(0))

    async def seen() -> int:
        return len(
            [
                news
                async for news in events_pages._generate_server_sent_events(
                    LiveEventFeed(settings()), listener, ask
                )
            ]
        )

    assert asyncio.run(seen()) == 2
    assert roles == []


def test_a_changed_file_of_tokens_is_read_again(sqlite, tmp_path: Path):
    file = tmp_path / "tokens"
    file.touch(mode=0o600)
    lines = [f"{token.name} read {token.secret}\n" for token in (ANN, BOB)]
    file.write_text("".join(lines))
    with console(sqlite, tokens_file=str(file)) as client:
        login(client)
        assert client.get("/letters").status_code == 200
        file.write_text(lines[1])
        assert client.get("/letters").status_code == 401
        assert client.get("/letters", headers=bearer(ANN.secret)).status_code == 401
        assert client.get("/letters", headers=bearer(BOB.secret)).status_code == 200


@pytest.mark.parametrize("text", ["", "ann read\n", None], ids=["empty", "a wrong line", "gone"])
def test_a_file_that_cannot_be_read_any_more_lets_nobody_in(text, sqlite, tmp_path: Path):
    file = tmp_path / "tokens"
    file.touch(mode=0o600)
    file.write_text(f"ann read {ANN.secret}\n")
    with console(sqlite, BOB, tokens_file=str(file)) as client, capture_logs() as logs:
        if text is None:
            file.unlink()
        else:
            file.write_text(text)
        for _ in range(2):
            assert client.get("/letters", headers=bearer(ANN.secret)).status_code == 401
        assert client.get("/letters").status_code == 401
        assert client.get("/letters", headers=bearer(BOB.secret)).status_code == 200
    assert [e["event"] for e in logs if e["log_level"] == "error"] == [
        "cannot load the tokens file; its tokens are refused"
    ]


@pytest.mark.parametrize(("mode", "warnings"), [(0o600, 0), (0o640, 0), (0o644, 1)])
def test_a_file_of_tokens_that_all_may_read_is_warned_of(mode, warnings, tmp_path: Path):
    file = tmp_path / "tokens"
    file.write_text(f"ann read {ANN.secret}\n")
    file.chmod(mode)
    with capture_logs() as logs:
        authentication.Authenticator(ConsoleSettings(tokens_file=str(file)))
    assert sum(e["log_level"] == "warning" for e in logs) == warnings


@pytest.mark.parametrize(
    ("told", "warning"),
    [
        ({"tokens": (ANN,)}, None),
        ({"tokens": (ANN,), "host": "10.0.0.1"}, "not encrypted"),
    ],
    ids=["on loopback", "on another host"],
)
def test_the_start_warns_of_whoever_else_can_come(told, warning):
    with capture_logs() as logs:
        warn_about_insecure_settings(ConsoleSettings(**told))
    assert len(logs) == (warning is not None)
    assert (warning or "") in str(logs)


@pytest.mark.parametrize("in_dev", [True, False])
def test_only_under_dev_a_login_outlasts_the_console(monkeypatch, in_dev):
    monkeypatch.setattr("worker.console.authentication.IS_STARTED_BY_DEV", in_dev)
    session = Authenticator(ConsoleSettings(tokens=(ANN,))).start_session(ANN.secret)
    assert Authenticator(ConsoleSettings(tokens=(ANN, BOB))).user_for_session(session) == (
        ANN if in_dev else None
    )
    assert Authenticator(ConsoleSettings(tokens=(BOB,))).user_for_session(session) is None
