"""Fixtures for all tests in a browser."""

import re
from collections.abc import Iterator
from threading import Event, Thread

import pytest
from playwright.sync_api import Browser, Page, sync_playwright

from persistence.engine.database import Database
from tests.support.component import settings
from tests.support.console import OPERATOR, console_of, serving, wrong
from tests.support.messages import UPDATE, read
from tests.support.replay_scenario import ReplayScenario
from tools.chromium import chromium
from worker.console.state import ConsoleState

FAILED, INVALID, MALFORMED = 40, 100, 60
PAUSE = 10_000  # milliseconds between two refreshes of a page, at most
# The browser tells of answers that the pages show, too.
REFUSALS = re.compile(r"status of (404|409|422|504) \(")


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    program = chromium()
    with sync_playwright() as playwright:
        arguments = ["--no-sandbox", "--disable-gpu"]
        browser = playwright.chromium.launch(executable_path=program, args=arguments)
        yield browser
        browser.close()


@pytest.fixture
def world(sqlite: Database) -> ReplayScenario:
    """A component with 200 dead letters of three causes; the handler is mended since."""
    world = ReplayScenario(sqlite)
    world.failed(FAILED)
    world.broken.clear()
    world.processor.apply([read(UPDATE, wrong(value=number)) for number in range(INVALID)])
    world.processor.apply([read(UPDATE, b"{") for _ in range(MALFORMED)])
    return world


@pytest.fixture
def state(world: ReplayScenario) -> ConsoleState:
    url = world.database.url.render_as_string(hide_password=False)
    return console_of(settings(url), world.component.aggregates)


@pytest.fixture
def address(state: ConsoleState) -> Iterator[str]:
    with serving(state) as address:
        yield address


@pytest.fixture(params=[(1440, "light"), (390, "dark")], ids=["screen", "phone"])
def page(request: pytest.FixtureRequest, browser: Browser, address: str) -> Iterator[Page]:
    """A page on a screen in light colours, and on a phone in dark ones."""
    width, colours = request.param
    viewport = {"width": width, "height": 900}
    context = browser.new_context(viewport=viewport, color_scheme=colours, base_url=address)
    login = {"token": OPERATOR.secret}
    context.request.post("/login", form=login, headers={"origin": address}, max_redirects=0)
    page = context.new_page()
    page.set_default_timeout(20_000)
    complaints: list[str] = []
    page.on("console", lambda message: complaints.append(message.text))
    page.on("pageerror", lambda error: complaints.append(str(error)))
    page.on("request", lambda request: asked.append(request.url))
    asked: list[str] = []
    yield page
    context.close()
    assert [text for text in complaints if not REFUSALS.search(text)] == []
    assert [url for url in asked if not url.startswith((address, "data:"))] == []


@pytest.fixture
def consumer(world: ReplayScenario) -> Iterator[None]:
    """What relay and consumers do, as long as the test runs."""
    stop = Event()

    def work() -> None:
        while not stop.wait(0.02):
            world.consume()

    thread = Thread(target=work)
    thread.start()
    yield
    stop.set()
    thread.join()
