"""In a browser, an action happens once, takes what the operator saw, and says what it did."""

import json
from pathlib import Path

import pytest
from playwright.sync_api import Page, Route, expect

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.tables import dead_letters, operations, retries
from tests.extended.browser.conftest import FAILED, MALFORMED, PAUSE
from tests.support.component import rows
from tests.support.console_data import create_waiting_command
from tests.support.messages import UPDATE, read
from tests.support.replay_scenario import ReplayScenario

expect.set_options(timeout=20_000)  # other tests may keep the machine busy
pytestmark = [
    pytest.mark.server,
    pytest.mark.parametrize("page", [(1440, "light")], ids=["screen"], indirect=True),
]


def add_letters(world: ReplayScenario, count: int) -> None:
    for _ in range(count):
        world.processor.apply([read(UPDATE, b"{")])


def refresh(page: Page) -> None:
    page.wait_for_load_state()
    page.clock.fast_forward(PAUSE)


def export(page: Page, role: str, name: str) -> list[int]:
    with page.expect_download() as download:
        page.get_by_role(role, name=name).click()
    return [json.loads(line)["id"] for line in Path(download.value.path()).read_text().splitlines()]


def ticked(page: Page) -> list[int]:
    return [int(box.input_value()) for box in page.locator("[data-row] :checked").all()]


def test_a_double_click_replays_a_letter_once_and_a_reload_says_where_it_went(page, world):
    page.goto("/letters/1")
    page.get_by_role("button", name="Replay 1 dead letter").dblclick()
    expect(page.locator("[data-result]").first).to_contain_text("Sent")
    assert (len(rows(world.database, operations)), len(rows(world.database, retries))) == (1, 1)
    page.reload()
    expect(page.get_by_text("A dead letter is deleted when it is replayed")).to_be_visible()


def test_a_replay_whose_answer_was_lost_is_not_started_again(page, world):
    def lose_answer(route: Route) -> None:
        assert route.fetch(max_redirects=0).status == 303
        route.fulfill(status=504, body="The proxy has given up.")

    page.goto("/letters/chosen?kind=failed")
    page.route("**/letters/replay", lose_answer, times=1)
    button = page.get_by_role("button", name=f"Replay {FAILED} dead letters")
    button.click()
    expect(page.get_by_role("alert")).to_be_visible()
    button.click()
    expect(page.get_by_role("heading", name="Replay 1")).to_be_visible()
    assert len(rows(world.database, operations)) == 1


def test_the_cursor_and_the_ticks_follow_their_letters(page, world):
    page.clock.install()
    page.goto("/letters?kind=malformed")
    newest = world.views.last_id()
    for key in "jxj":
        page.keyboard.press(key)
    add_letters(world, 3)
    refresh(page)
    expect(page.get_by_role("heading", level=1)).to_contain_text(f"{MALFORMED + 3} of")
    page.keyboard.press("x")
    assert ticked(page) == [newest, newest - 1]

    add_letters(world, 100)
    refresh(page)
    expect(page.locator(".gone")).to_have_count(2)
    assert export(page, "button", "Export 2 selected") == [newest - 1, newest]


def test_the_back_button_moves_no_tick_to_another_letter(page, world):
    page.goto("/letters")
    page.get_by_role("checkbox").first.check()
    chosen = ticked(page)
    page.get_by_role("button", name="Replay or purge 1 selected").click()
    expect(page.get_by_role("heading", name="1 dead letter selected")).to_be_visible()
    add_letters(world, 1)
    page.go_back()
    expect(page.get_by_role("heading", name="201 dead letters")).to_be_visible()
    page.wait_for_load_state()
    assert ticked(page) in ([], chosen)


def test_export_and_purge_take_the_letters_that_the_page_showed(page, world):
    page.clock.install()
    page.goto("/letters?kind=malformed")
    page.clock.pause_at(page.evaluate("Date.now()") / 1000 + 1)
    add_letters(world, 1)
    exported = export(page, "link", f"Export {MALFORMED}")
    add_letters(world, 1)
    refresh(page)
    expect(page.get_by_role("link", name="Show them too")).to_be_visible()
    page.reload()
    page.get_by_role("link", name="Replay or purge").click()
    page.get_by_role("button", name=f"Purge {MALFORMED} dead letters").click()
    expect(page.get_by_text(f"Purged {MALFORMED} dead letters.")).to_be_visible()
    left = [row["id"] for row in rows(world.database, dead_letters) if row["kind"] == "malformed"]
    assert (len(exported), len(left), set(left) & set(exported)) == (MALFORMED, 2, set())


def test_a_purge_and_a_cancellation_show_what_goes_and_ask(page, world):
    before = world.views.count(ALL_DEAD_LETTERS)
    page.goto("/letters/1")
    page.get_by_text("Purge 1 dead letter").click()
    expect(page.get_by_role("link", name="RuntimeError: a bug")).to_have_count(2)
    assert world.views.count(ALL_DEAD_LETTERS) == before
    page.get_by_role("button", name="Purge 1 dead letter").click()
    expect(page.get_by_text("Purged 1 dead letter.")).to_be_visible()

    shown = {create_waiting_command(world.database) for _ in range(2)}
    page.goto("/waiting")
    page.get_by_text("Send, move or cancel these").click()
    page.get_by_role("button", name="Cancel 2 commands").click()
    expect(page.get_by_role("heading", name="Cancel 2 commands?")).to_be_visible()
    expect(page.locator("[data-row]")).to_have_count(2)
    assert {row["command_id"] for row in rows(world.database, retries)} == shown
    later = create_waiting_command(world.database)
    page.get_by_role("button", name="Cancel 2 commands").click()
    expect(page.get_by_text("Cancelled 2 commands.")).to_be_visible()
    assert [row["command_id"] for row in rows(world.database, retries)] == [later]


def test_two_people_who_save_one_cause_erase_nothing(page, world):
    groups = DeadLetterGroups(world.database, "tests")
    (group,) = groups.largest(1)
    page.clock.install()
    page.goto(f"/groups/{group.id}")
    page.get_by_label("Owner").fill("bob")
    groups.annotate(group.id, note="asked the shop")
    page.get_by_role("button", name="Save").click()
    expect(page.get_by_text("Saved the owner.")).to_be_visible()
    expect(page.get_by_label("Note")).to_have_value("asked the shop")

    page.get_by_label("Note").fill("a ticket is open")
    groups.annotate(group.id, note="the shop has answered")
    with page.expect_response(page.url):
        refresh(page)
    page.get_by_role("button", name="Save").click()
    expect(page.get_by_role("alert")).to_contain_text('the note to "the shop has answered"')
    expect(page.get_by_label("Note")).to_have_value("a ticket is open")
    stored = groups.find(group.id)
    assert (stored.owner, stored.note) == ("bob", "the shop has answered")


def test_all_of_a_page_refreshes_and_keeps_the_input(page, world):
    create_waiting_command(world.database)
    page.clock.install()
    page.goto("/waiting")
    box = page.get_by_role("checkbox", name="Choose command")
    box.check()
    box.uncheck()
    page.get_by_text("Send, move or cancel it").click()
    page.get_by_label("Waiting since").press_sequentially("1")
    create_waiting_command(world.database)
    refresh(page)
    expect(page.get_by_role("heading", name="2 commands waiting")).to_be_visible()
    expect(page.get_by_role("link", name="Failed, blocked or due: 2")).to_be_visible()
    expect(page.get_by_role("button", name="Send 2 commands now")).to_be_visible()
    expect(page.locator("[data-row]")).to_have_count(2)
    page.keyboard.type("h")
    expect(page.get_by_label("Waiting since")).to_have_value("1h")


def test_a_refresh_keeps_a_typed_time_and_an_error_but_no_old_number(page, world):
    create_waiting_command(world.database)
    page.clock.install()
    page.goto("/waiting")
    page.get_by_text("Send, move or cancel it").click()
    page.get_by_role("button", name="Move 1 command").click()
    expect(page.get_by_role("alert")).to_have_text("Enter a time.")
    page.get_by_role("checkbox", name="Choose command").check()
    page.locator("#chosen").get_by_label("Move to").fill("2")
    create_waiting_command(world.database)
    refresh(page)
    expect(page.get_by_role("button", name="Move 2 commands")).to_be_visible()
    expect(page.get_by_role("alert")).to_have_text("Enter a time.")
    page.keyboard.type("h")
    expect(page.locator("#chosen").get_by_label("Move to")).to_have_value("2h")


def test_a_long_id_leaves_room_for_the_other_columns(page, world):
    create_waiting_command(world.database)
    page.goto("/waiting")
    page.locator("td code").evaluate("cell => cell.textContent = 'x'.repeat(200)")
    assert page.evaluate("document.documentElement.scrollWidth") <= 1440
