"""A person starts the console in a terminal, and opens it directly or behind nginx."""

from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest
from playwright.sync_api import Browser, Page, expect

from persistence.engine.database import Database
from persistence.operations.audit import audit, os_user_name
from tests.support.component import rows
from tests.support.console import store_dead_letter, wrong
from tests.support.console_process import console_environment, console_in_terminal
from tests.support.nginx import nginx
from tests.support.pages import example
from worker.tooling.dev.ports import find_free_port

expect.set_options(timeout=20_000)  # other tests may keep the machine busy
pytestmark = pytest.mark.server

MANUAL = "reference/console-access.md"
LOCATION = example(MANUAL, "nginx")
ADDS_TOKEN = example(MANUAL, "nginx adds the token")
HAS_LOGIN = "\n".join(line for line in ADDS_TOKEN.splitlines() if line.startswith("auth_basic"))
PROXY_USER = {"username": "ann", "password": "password-of-ann"}


@pytest.fixture
def environment(sqlite: Database) -> Iterator[dict[str, str]]:
    store_dead_letter(sqlite, wrong())
    with console_environment(sqlite) as environment:
        yield environment


def location_with(lines: str, environment: dict[str, str], folder: Path) -> str:
    """Return the manual's `location` with further lines, for this console and one user."""
    users = folder / "console-users"
    users.write_text(f"{PROXY_USER['username']}:{{PLAIN}}{PROXY_USER['password']}\n")
    location = LOCATION.replace("}", f"{lines}\n}}")
    location = location.replace("8088", environment["CONSOLE_PORT"])
    return location.replace("/etc/nginx/console-users", str(users))


def write_a_note(page: Page, address: str, database: Database) -> list[str]:
    """Save a note on the cause of the dead letter, and return whom the audit log names."""
    page.goto(f"{address}/groups")
    page.locator("[data-row] a[href*='/groups/']").first.click()
    page.get_by_label("Note").fill("asked the shop")
    page.get_by_role("button", name="Save").click()
    expect(page.get_by_text("Saved the note.")).to_be_visible()
    return [entry["actor"] for entry in rows(database, audit) if entry["action"] == "dead group"]


def test_the_link_in_the_terminal_lets_in_only_who_follows_it(
    browser: Browser, environment: dict[str, str], sqlite: Database
) -> None:
    address = f"http://127.0.0.1:{environment['CONSOLE_PORT']}"
    with console_in_terminal(environment) as link, browser.new_page() as page:
        page.goto(f"{address}/letters")
        expect(page.get_by_label("Token")).to_be_visible()

        page.goto(link)
        expect(page).to_have_url(f"{address}/")
        assert write_a_note(page, address, sqlite) == [os_user_name()]

        page.get_by_role("button", name="Log out").click()
        expect(page.get_by_label("Token")).to_be_visible()


def test_the_link_leads_through_a_proxy_with_a_login_of_its_own(
    browser: Browser, environment: dict[str, str], sqlite: Database, tmp_path: Path
) -> None:
    port = find_free_port()
    address = f"http://127.0.0.1:{port}/console"
    with (
        console_in_terminal(environment | {"CONSOLE_URL": address}) as link,
        nginx(tmp_path, port, location_with(HAS_LOGIN, environment, tmp_path)),
        browser.new_page(http_credentials=PROXY_USER) as page,
    ):
        assert httpx.get(link, trust_env=False).status_code == 401
        page.goto(f"{address}/letters")
        expect(page.get_by_label("Token")).to_be_visible()

        page.goto(link)
        expect(page).to_have_url(f"{address}/")
        assert write_a_note(page, address, sqlite) == [os_user_name()]

        page.get_by_role("button", name="Log out").click()
        page.get_by_label("Token").fill(link.partition("token=")[2])
        page.keyboard.press("Enter")
        page.get_by_text("More", exact=True).click()
        page.get_by_role("link", name="Events").click()
        expect(page.locator("#events-state")).to_contain_text("Cannot connect to RabbitMQ")


def test_a_proxy_that_adds_the_token_spares_its_users_the_second_login(
    browser: Browser, environment: dict[str, str], sqlite: Database, tmp_path: Path
) -> None:
    port = find_free_port()
    address = f"http://127.0.0.1:{port}/console"
    tokens = tmp_path / "tokens"
    tokens.write_text(example(MANUAL, "tokens"))
    settings = {"CONSOLE_URL": address, "CONSOLE_TOKENS_FILE": str(tokens)}
    with (
        console_in_terminal(environment | settings) as link,
        nginx(tmp_path, port, location_with(ADDS_TOKEN, environment, tmp_path)),
        browser.new_page(http_credentials=PROXY_USER) as page,
    ):
        assert link == address
        for stranger in (address, f"http://127.0.0.1:{environment['CONSOLE_PORT']}"):
            assert httpx.get(f"{stranger}/letters", trust_env=False).status_code == 401

        page.goto(link)
        expect(page).to_have_url(f"{address}/")
        assert write_a_note(page, address, sqlite) == ["ann"]
        expect(page.get_by_role("button", name="Log out")).to_have_count(0)
        page.get_by_text("More", exact=True).click()
        page.get_by_role("link", name="Events").click()
        expect(page.locator("#events-state")).to_contain_text("Cannot connect to RabbitMQ")
