"""The console in a browser, as somebody who has never seen it would use it."""

import re
from datetime import UTC, datetime
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.engine.database import Database
from persistence.tables import retries
from tests.extended.browser.conftest import FAILED, INVALID, MALFORMED, PAUSE
from tests.sample.things import THING
from tests.support.component import settings
from tests.support.console import AS_OPERATOR, console_of, serving
from tests.support.console_data import create_waiting_command
from tests.support.lending import AGGREGATES, lending_component
from tests.support.messages import UPDATE, read
from tests.support.replay_scenario import ReplayScenario
from tests.support.waiting import wait_for
from tools.node import node_modules
from worker.console.samples import POINTS_PER_PLOT, MetricsSample
from worker.console.state import ConsoleState
from worker.console.tokens import ALL_ROLES, ConsoleAccessToken

expect.set_options(timeout=20_000)  # other tests may keep the machine busy
pytestmark = pytest.mark.server  # a browser is no server, but has to be had in the same way

PAGES = {
    "overview": "/",
    "doctor": "/doctor",
    "processes": "/processes",
    "handover": "/handover",
    "commands": "/command?id={thing}",
    "unknown command": "/command?id=none",
    "causes": "/groups",
    "cause": "/groups/{group}",
    "letters": "/letters",
    "letter": "/letters/1",
    "chosen": "/letters/chosen",
    "replays": "/operations",
    "waiting": "/waiting",
    "planned": "/waiting?planned=1",
    "cancel": "/waiting/chosen?id={waiting}",
    "events": "/events",
    "aggregates": "/aggregates?field=version&value=1",
    "aggregate": "/aggregate?id={thing}",
    "send": "/send?type=thing.UpdateValue",
    "catalogue": "/catalogue",
    "audit": "/audit",
    "login": "/login",
    "sorry": "/letters/999999",
}
AXE = "axe.run({ resultTypes: ['violations'] }).then(({ violations }) => violations)"
# axe takes its time for each row; rows of the same elements and classes would tell it nothing new.
ONE_OF_EACH_ROW = """() => {
    const shapes = new Set();
    for (const row of document.querySelectorAll("[data-row]")) {
        const parts = [row, ...row.querySelectorAll("*")];
        const shape = parts.map((part) => part.tagName + part.className).join();
        if (shapes.has(shape)) row.remove();
        shapes.add(shape);
    }
}"""
SEEN = """seen => {
    Object.defineProperty(document, "hidden", { value: !seen, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
}"""
UNDER_WAY = re.compile("^([1-9]|[123][0-9])$")


def test_every_page_can_be_read_by_everybody_and_nothing_sticks_out(
    page: Page, world: ReplayScenario
) -> None:
    page.add_init_script(path=node_modules() / "axe-core" / "axe.min.js")
    told, (thing,) = {}, world.things(1)
    group = DeadLetterGroups(world.database, "tests").largest(1)[0].id
    waiting = create_waiting_command(world.database)
    for name, path in PAGES.items():
        page.goto(path.format(thing=thing, group=group, waiting=waiting))
        width = page.evaluate("document.documentElement.scrollWidth")
        page.evaluate(ONE_OF_EACH_ROW)
        found = page.evaluate(AXE)
        violations = [(v["id"], [node["html"][:200] for node in v["nodes"][:3]]) for v in found]
        sticks_out = width > page.viewport_size["width"]
        told |= {name: (violations, width)} if violations or sticks_out else {}
    assert told == {}


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_causes_are_found_replayed_corrected_and_put_on_hold(
    page: Page, world: ReplayScenario, consumer: None
) -> None:
    page.goto("/")
    page.get_by_role("link", name="Dead letters").first.click()
    expect(page.locator("[data-row] .number")).to_have_text(["100", "60", "40"])

    page.locator("[data-row]", has_text="malformed").get_by_role("link").click()
    page.get_by_label("Owner").fill("ann")
    page.get_by_label("Note").fill("asked the shop")
    page.get_by_role("button", name="Put on hold").click()
    expect(page.get_by_text("on hold until")).to_be_visible()
    expect(page.get_by_label("Note")).to_have_value("asked the shop")
    expect(page.get_by_role("button", name="Release")).to_be_visible()

    page.goto("/groups?kind=failed")
    page.keyboard.press("j")
    page.keyboard.press("Enter")
    expect(page.get_by_role("heading", name="40 dead letters")).to_be_visible()
    page.wait_for_load_state()
    page.keyboard.press("r")
    page.get_by_label("Messages per second").fill("5")
    page.get_by_role("button", name="Replay 40 dead letters").click()
    expect(page.locator("[data-count=applied]")).to_have_text(UNDER_WAY)  # nobody has reloaded
    expect(page.locator("[data-count=applied]")).to_have_text("40", timeout=30_000)
    expect(page.locator(".badge.done")).to_be_visible()

    page.goto("/letters?kind=invalid")
    page.locator("[data-row] a").first.click()
    page.keyboard.press("e")
    (thing_id,) = world.things(1)
    world.broken.clear()
    page.get_by_role("textbox").fill(f'{{"thing_id": "{thing_id}", "value": 8}}')
    told = page.locator("form.stack").get_by_role("status")
    page.get_by_role("button", name="Check").click()
    expect(told).to_contain_text("value")
    page.get_by_role("textbox").fill(f'{{"thing_id": "{thing_id}", "value": "eight"}}')
    page.get_by_role("button", name="Check").click()
    expect(told).to_have_text("The body is valid.")
    page.get_by_role("button", name="Send 1 corrected command").click()
    expect(told).to_contain_text("Applied: thing.Updated, version 2")
    expect(page.get_by_role("button", name="Replay 1 dead letter")).to_be_disabled()

    views = DeadLetterReader(world.database, "tests")
    assert views.count(ALL_DEAD_LETTERS) == INVALID + MALFORMED - 1
    held = [
        group.kind
        for group in DeadLetterGroups(world.database, "tests").largest(9)
        if group.on_hold
    ]
    assert held == ["malformed"]


def test_the_address_with_a_token_logs_in_and_no_request_repeats_it(
    browser: Browser, world: ReplayScenario
) -> None:
    token = ConsoleAccessToken("ann", ALL_ROLES, "token-of-ann-0123456789")
    url = world.database.url.render_as_string(hide_password=False)
    state = console_of(settings(url), world.component.aggregates, tokens=(token,))
    with serving(state) as address, browser.new_context(base_url=address) as context:
        page, asked = context.new_page(), []
        page.clock.install()
        page.set_viewport_size({"width": 1366, "height": 768})
        page.on("request", lambda request: asked.append(f"{request.url} {request.all_headers()}"))
        page.goto(f"/?token={token.secret}")
        expect(page).to_have_url(f"{address}/")
        expect(page.get_by_role("link", name="Audit")).to_be_hidden()
        page.get_by_text("More", exact=True).click()
        expect(page.get_by_role("link", name="Audit")).to_be_in_viewport(ratio=0.9)
        page.get_by_role("link", name="Events").click()
        expect(page.locator("#events-state")).to_contain_text("Cannot connect to RabbitMQ")
        assert [token.secret in request for request in asked] == [True] + [False] * (len(asked) - 1)

        state.authenticator._sessions.clear()
        expect(page.locator("#events-state")).to_contain_text("you may have to log in")
        page.goto("/")
        expect(page.get_by_label("Token")).to_be_visible()
        page.get_by_label("Token").fill(token.secret)
        page.keyboard.press("Enter")
        expect(page.locator(".tiles")).to_be_visible()
        page.wait_for_load_state()
        state.authenticator._sessions.clear()
        page.clock.fast_forward(PAUSE)
        expect(page.get_by_label("Token")).to_be_visible()  # nobody has reloaded


def test_a_note_that_is_being_typed_survives_the_end_of_the_login(
    browser: Browser, world: ReplayScenario
) -> None:
    token = ConsoleAccessToken("ann", ALL_ROLES, "token-of-ann-0123456789")
    url = world.database.url.render_as_string(hide_password=False)
    state = console_of(settings(url), world.component.aggregates, tokens=(token,))
    (group, *_) = DeadLetterGroups(world.database, "tests").largest(1)
    with serving(state) as address, browser.new_context(base_url=address) as context:
        page = context.new_page()
        page.clock.install()
        page.goto(f"/?token={token.secret}")
        page.goto(f"/groups/{group.id}")
        page.get_by_label("Note").fill("asked the shop")
        state.authenticator._sessions.clear()
        page.clock.fast_forward(PAUSE)
        expect(page.locator(".note")).to_contain_text("You are logged out")
        page.get_by_role("button", name="Save").click()
        expect(page.get_by_role("alert")).to_contain_text("You are logged out")
        expect(page.get_by_label("Note")).to_have_value("asked the shop")


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_a_command_is_filled_in_checked_and_copied_as_a_program(page: Page, address: str) -> None:
    page.context.grant_permissions(["clipboard-read", "clipboard-write"], origin=address)
    page.goto("/send?type=thing.UpdateValue")
    page.get_by_label("value").fill("a new one")
    page.get_by_role("button", name="Check only").click()
    expect(page.locator("[data-error=thing_id]")).to_contain_text("required")
    page.get_by_label("thing_id").fill(str(uuid4()))
    page.get_by_role("button", name="Check only").click()
    expect(page.get_by_role("status").first).to_have_text("The body is valid.")
    expect(page.locator("[data-error=thing_id]")).to_be_empty()
    page.get_by_role("button", name="Copy").first.click()
    expect(page.get_by_role("button", name="Copied")).to_be_visible()
    copied = page.evaluate("navigator.clipboard.readText()")
    assert '"value": "a new one"' in copied
    compile(copied, "copied", "exec")


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_live_events_pause_while_nobody_can_see_them(
    page: Page, state: ConsoleState, world: ReplayScenario
) -> None:
    world.things(1)
    page.goto("/events")
    expect(page.get_by_role("status")).to_contain_text("Cannot connect to RabbitMQ")
    expect(page.locator("#events .facts").first).to_contain_text(f"{datetime.now(UTC):%Y-%m-%d}")
    expect(page.locator("#events .facts").first).to_contain_text(" UTC ")
    page.evaluate(SEEN, False)
    wait_for(lambda: not state.event_feed.thread, "nobody to listen any more")
    page.evaluate(SEEN, True)
    wait_for(lambda: state.event_feed.thread, "somebody to listen again")


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_more_than_a_hundred_are_purged_only_once_their_number_is_typed(
    page: Page, world: ReplayScenario
) -> None:
    page.goto("/letters/chosen")
    button = page.get_by_role("button", name="Purge 200 dead letters")
    replay = page.locator("form", has=page.get_by_label("Only the first"))
    replay.get_by_label("Only the first").fill("150")
    expect(replay.get_by_role("button")).to_have_text("Replay 150 dead letters")
    expect(replay.get_by_label("Enter 150 to confirm")).to_be_visible()
    replay.get_by_label("Only the first").fill("-2")
    expect(replay.get_by_role("button")).to_have_text("Replay 200 dead letters")
    replay.get_by_label("Only the first").fill("1")
    expect(replay.get_by_role("button", name="Replay 1 dead letter", exact=True)).to_be_visible()
    expect(replay.get_by_label("to confirm")).to_be_hidden()
    form = page.locator("form.danger")
    form.get_by_label("Enter 200 to confirm").fill("20")
    button.click()
    assert page.url.endswith("/letters/chosen")
    form.get_by_label("Enter 200 to confirm").fill("200")
    button.click()
    expect(page.get_by_text("Purged 200 dead letters.")).to_be_visible()
    expect(page.get_by_text("There are no dead letters.")).to_be_visible()
    assert DeadLetterReader(world.database, "tests").count(ALL_DEAD_LETTERS) == 0


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_a_command_is_found_from_any_page_by_its_id(page: Page, world: ReplayScenario) -> None:
    letter = DeadLetterReader(world.database, "tests").find(1)
    assert letter
    page.goto("/audit")
    page.keyboard.press("c")
    page.keyboard.type(str(letter.command_id))
    page.keyboard.press("Enter")
    expect(page.get_by_text("failed", exact=True).first).to_be_visible()
    page.get_by_role("link", name="RuntimeError: a bug").click()
    expect(page.get_by_role("heading", name="Dead letter 1")).to_be_visible()


def test_the_keys_choose_rows_and_the_number_is_in_the_button(
    page: Page, world: ReplayScenario
) -> None:
    page.goto("/letters")
    for key in "jxjjx":
        page.keyboard.press(key)
    page.get_by_role("button", name="Replay or purge 2 selected…").click()
    expect(page.get_by_role("heading", name="2 dead letters selected")).to_be_visible()
    page.go_back()
    page.keyboard.press("?")
    expect(page.get_by_role("dialog")).to_be_visible()
    page.keyboard.press("Escape")
    page.keyboard.press("/")
    page.keyboard.type("nothing says so")
    page.keyboard.press("Enter")
    expect(page.get_by_text("No dead letter matches the filter.")).to_be_visible()


def test_a_page_turns_grey_while_the_console_is_away(
    browser: Browser, world: ReplayScenario
) -> None:
    own = settings(world.database.url.render_as_string(hide_password=False))
    state = console_of(own, world.component.aggregates)
    with browser.new_context(
        base_url=state.console.address, extra_http_headers=AS_OPERATOR
    ) as context:
        page = context.new_page()
        page.clock.install()
        note, figures = page.locator(".note"), page.locator(".tiles")
        with serving(state):
            page.goto("/")
            page.reload()
            expect(figures).to_have_css("filter", "none")
        page.clock.fast_forward(PAUSE)
        expect(note).to_contain_text("No response since")
        expect(figures).to_have_css("filter", "grayscale(1)")
        with serving(ConsoleState(own, state.console, world.component.aggregates)):
            page.clock.fast_forward(PAUSE)
            expect(note).to_be_empty()
            # The first answer may come before the console has seen anything.
            expect(figures).to_have_css("filter", "none")


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_a_list_renews_itself_and_keeps_what_was_chosen(page: Page, world: ReplayScenario) -> None:
    def bury(count: int) -> None:
        world.processor.apply([read(UPDATE, b"{") for _ in range(count)])
        page.wait_for_load_state()
        page.clock.fast_forward(PAUSE)

    page.clock.install()
    page.goto("/letters?kind=malformed")
    expect(page.locator("[data-row]")).to_have_count(MALFORMED)
    bury(1)
    expect(page.locator("[data-row]")).to_have_count(MALFORMED + 1)
    page.get_by_role("checkbox").first.check()
    bury(2)
    expect(page.locator("[data-row]")).to_have_count(MALFORMED + 3)
    expect(page.get_by_role("checkbox").nth(2)).to_be_checked()
    expect(page.get_by_role("button", name="Export 1 selected")).to_be_visible()
    page.locator("[data-row] a").first.click()
    page.get_by_role("link", name="Cause", exact=True).click()
    expect(page.get_by_role("heading", name=f"{MALFORMED + 3} dead letters")).to_be_visible()
    bury(1)
    more = page.get_by_role("heading", name=f"{MALFORMED + 4} dead letters")
    expect(more).to_be_visible()


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_a_plot_tells_the_values_under_the_pointer(page: Page, state: ConsoleState) -> None:
    page.goto("/")
    wait_for(lambda: state.sampler.latest, "the first sample")
    work = state.sampler.last_hour[-1].work
    seen = [
        MetricsSample(datetime.now(UTC), {"applied": 31.5}, work) for _ in range(POINTS_PER_PLOT)
    ]
    state.sampler.last_hour.extend(seen)
    page.reload()
    page.locator(".plot").first.hover()
    expect(page.locator("figcaption").first).to_contain_text("applied 31.5, rejected 0")


def test_the_first_row_is_on_the_first_screen_and_sorted_by_a_click(page: Page) -> None:
    page.goto("/letters")
    expect(page.locator("[data-row]").first).to_be_in_viewport(ratio=1)
    page.get_by_role("link", name="Id", exact=True).click()
    expect(page.locator("[data-row] .number").first).to_have_text("1")
    expect(page.get_by_role("columnheader", name="Id", exact=True)).to_have_attribute(
        "aria-sort", "ascending"
    )


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_waiting_commands_are_chosen_and_moved_and_no_key_sends_them(
    page: Page, world: ReplayScenario
) -> None:
    create_waiting_command(world.database)
    page.goto("/waiting")
    page.get_by_role("checkbox", name="Choose command").check()
    time = page.locator("#chosen").get_by_label("Move to")
    time.press("Enter")
    page.get_by_role("button", name="Move 1 selected").click()
    expect(page.locator("[name=to] + .wrong")).to_have_text("Enter a time.")
    time.fill("2h")
    page.get_by_role("button", name="Move 1 selected").click()
    moved = page.get_by_text(re.compile(r"Next attempt\s+2 of 3\s+Due at\s+in (119|120) min"))
    expect(moved).to_be_visible()
    page.go_back()
    page.get_by_role("checkbox", name="Choose command").press("Enter")
    expect(moved).to_be_visible()


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_choosing_a_planned_command_shows_a_warning(page: Page, world: ReplayScenario) -> None:
    create_waiting_command(world.database)
    properties = {"type": "thing.UpdateValue", "headers": {}}
    planned = retries.update().values(reason="date", error=None, properties=properties)
    world.database.write(planned)
    page.goto("/waiting?planned=1")
    warning = page.get_by_text("commands that are only planned")
    expect(warning).to_be_hidden()
    page.get_by_role("checkbox", name="Choose command").check()
    expect(warning).to_be_visible()


@pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True)
def test_what_a_form_is_refused_for_stands_beside_the_field(
    page: Page, world: ReplayScenario
) -> None:
    page.goto("/letters/chosen?kind=failed")
    rate = page.locator("[name=rate]")
    rate.fill("fast")
    page.get_by_role("button", name="Replay 40 dead letters").click()
    expect(page.locator("[name=rate] + .wrong")).to_contain_text("'fast' is not a valid float")
    expect(rate).to_have_value("fast")


def test_the_browser_rounds_no_id_and_takes_no_id_for_markup(
    browser: Browser, sqlite: Database
) -> None:
    large = 2**53 + 1
    with lending_component(sqlite) as lending:
        lending.apply("invoice.IssueInvoice", invoice_id=large, amount=large + 2)
        lending.apply("article.AddArticle", sku="<b>a/b?x=1")
        state = console_of(lending.component.settings, AGGREGATES)
        with (
            serving(state) as address,
            browser.new_page(base_url=address, extra_http_headers=AS_OPERATOR) as page,
        ):
            for aggregate_id in (large, "<b>a/b?x=1"):
                page.goto("/events")
                expect(page.locator("#events")).to_contain_text(f"amount {large + 2}")
                page.get_by_role("link", name=f"{aggregate_id} v1").click()
                expect(page.locator("dl.card dd").first).to_have_text(str(aggregate_id))


def test_the_send_form_shows_a_command_that_changed_nothing_as_applied(
    browser: Browser, sqlite: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    with lending_component(sqlite) as lending:
        lending.apply("loan.Lend", loan_id=7)
        monkeypatch.setattr(
            "worker.console.pages.send._publish_and_confirm",
            lambda _, draft: lending.apply(draft.type, **draft.content),
        )
        state = console_of(lending.component.settings, AGGREGATES)
        with (
            serving(state) as address,
            browser.new_page(base_url=address, extra_http_headers=AS_OPERATOR) as page,
        ):
            page.goto("/send?type=loan.Confirm")
            page.get_by_label("loan_id").fill("7")
            page.get_by_role("button", name="Send 1 command").first.click()
            result = page.locator("[data-result].good")
            expect(result).to_contain_text("Applied: there was nothing to change, or to publish.")


def test_an_aggregate_is_found_by_a_field_and_its_history_is_opened(
    page: Page, world: ReplayScenario
) -> None:
    (thing_id,) = world.things(1)
    key = THING.mapping.column("id")
    world.database.write(key.table.update().where(key == thing_id).values(value="ann@example.org"))
    page.goto("/")
    page.get_by_role("link", name="Aggregates").click()
    page.get_by_label("Field").select_option("value")
    page.get_by_label("Equals").fill("ann@example.org")
    page.get_by_role("button", name="Filter").click()
    expect(page.locator("[data-row]")).to_have_count(1)
    page.get_by_role("link", name=str(thing_id)).click()
    expect(page.get_by_role("heading", name="History")).to_be_visible()
    expect(page.get_by_text("No further step is planned")).to_be_visible()

    page.get_by_placeholder("Id or text").fill("ann@example.org")
    page.keyboard.press("Enter")
    page.get_by_role("link", name="value", exact=True).click()
    expect(page.locator("[data-row] a")).to_have_text([str(thing_id)])
    page.get_by_role("link", name="Remove the filter value").click()
    expect(page.locator("[data-row]")).to_have_count(FAILED + 1)
