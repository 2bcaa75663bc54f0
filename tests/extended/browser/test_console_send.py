"""The page Send, with a real broker and consumer: a filled form is one command."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from tests.sample import with_odd_fields
from tests.support.console import AS_OPERATOR, OPERATOR
from tests.support.system import Process, System
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

expect.set_options(timeout=30_000)  # other tests may keep the machine busy
pytestmark = pytest.mark.server


class Desk:
    """A component with a consumer, and a browser that shows its page Send."""

    def __init__(self, system: System, page: Page) -> None:
        self.system = system
        self.page = page
        self.port = find_free_port()
        self.settings = {"AGGREGATES": with_odd_fields.__name__, "MAX_ATTEMPTS": "1"}
        self.result = page.locator("[data-result]").first
        self.button = page.get_by_role("button", name="Send 1 command").first
        system.start("consume", **self.settings)
        self.console = self.start_console()
        page.goto(f"http://127.0.0.1:{self.port}/send?type=wallet.Book")

    def start_console(self) -> Process:
        access = {"CONSOLE_PORT": str(self.port), "CONSOLE_TOKEN": OPERATOR.secret}
        console = self.system.start("console", **access, **self.settings)
        console.wait_for_log("127.0.0.1")
        return console

    def fill(self, **texts: str) -> None:
        for name, text in texts.items():
            self.page.locator(f'[name="field.{name}"]').fill(text)

    def count_commands(self) -> int:
        """Count the commands in the inbox, once the queue has been worked off."""
        self.fill(amount="0")
        self.button.click()
        expect(self.result).to_contain_text("The command was rejected")
        return self.system.count("inbox", "status = 'applied'")


@pytest.fixture
def desk(system: System, browser: Browser) -> Iterator[Desk]:
    with browser.new_page(extra_http_headers=AS_OPERATOR) as page:
        errors = []
        page.on("pageerror", errors.append)
        yield Desk(system, page)
        assert errors == []


def test_a_double_click_sends_once_and_a_form_that_is_filled_again_sends_again(desk):
    desk.fill(amount="500")
    desk.button.dblclick()
    expect(desk.result).to_contain_text("Applied")
    assert desk.count_commands() == 1
    desk.fill(amount="500")
    desk.button.click()
    expect(desk.result).to_contain_text("Applied")
    assert desk.count_commands() == 2


def test_a_retry_after_a_lost_answer_is_the_same_command_even_after_a_restart(desk):
    def lose_answer(route: Route) -> None:
        assert route.fetch().json()["sent"]
        route.abort()

    desk.fill(amount="500")
    desk.page.route("**/send", lose_answer, times=1)
    desk.button.click()
    expect(desk.result).to_have_class("bad")
    wait_for(lambda: desk.system.count("inbox") == 1, "the first command", 60)
    desk.console.stop()
    desk.start_console()
    desk.button.click()
    expect(desk.result).to_contain_text("Applied")
    assert desk.count_commands() == 1


def test_errors_stand_at_their_fields_and_null_can_be_entered(desk):
    desk.fill(amount="-1", lines='[{"quantity": 1}, {"quantity": "many"}]')
    desk.button.click()
    expect(desk.page.locator("[data-error=lines]")).to_contain_text("lines.1.quantity: ")
    desk.fill(lines="")
    desk.button.click()
    expect(desk.result).to_contain_text("The command failed: ValueError: note None, action 'book'")
    desk.page.get_by_label("Send null").check()
    desk.button.click()
    expect(desk.result).to_contain_text("note None, action None")
    desk.page.keyboard.press("?")
    expect(desk.page.get_by_role("dialog")).to_be_visible()
