"""Lists are sorted by the column that somebody chooses, and keep their filter and their pages."""

import re
from collections.abc import Iterator

import pytest

from persistence.engine.database import Database
from tests.support.component import component
from tests.support.console import TestClient, console, store_dead_letter, wrong
from tests.support.console_data import create_waiting_command
from tests.support.messages import CREATE, UPDATE, read
from worker.processing.processor import Processor

HTML = {"accept": "text/html"}


@pytest.fixture
def client(sqlite: Database) -> Iterator[TestClient]:
    with console(sqlite) as client:
        yield client


def test_causes_are_sorted_by_what_the_heading_says(client, sqlite):
    for body in (b"{", b"{", wrong()):
        store_dead_letter(sqlite, body)
    kinds = {
        sort: [one["kind"] for one in client.get(f"/groups?sort={sort}").json()["groups"]]
        for sort in ("", "count", "-count", "kind", "-last_at")
    }
    assert kinds == {
        "": ["malformed", "invalid"],
        "count": ["invalid", "malformed"],
        "-count": ["malformed", "invalid"],
        "kind": ["invalid", "malformed"],
        "-last_at": ["invalid", "malformed"],
    }


def test_a_heading_turns_the_order_round_and_keeps_the_filter(client, sqlite):
    store_dead_letter(sqlite, wrong())
    page = client.get("/groups?kind=invalid&sort=-count", headers=HTML).text
    heading = 'aria-sort="descending"><a href="?kind=invalid&amp;sort=count">Count</a>'
    assert heading in page
    assert '<input type="hidden" name="sort" value="-count">' in page
    assert page.count("aria-sort") == 1


def test_the_oldest_letters_come_first_on_every_page(client, sqlite):
    processor = Processor(component(sqlite))
    for _ in range(3):
        processor.apply([read(UPDATE, b"{") for _ in range(50)])
    page = client.get("/letters?kind=malformed&sort=id", headers=HTML).text
    (more,) = re.findall('<a href="([^"]+)">Newer dead letters', page)
    assert more == "?kind=malformed&amp;sort=id&amp;after=100"
    ids = [
        [letter["id"] for letter in client.get(f"/letters{fields}").json()["letters"]]
        for fields in ("?sort=id", more.replace("&amp;", "&"))
    ]
    assert ids == [[*range(1, 101)], [*range(101, 151)]]


def test_a_page_says_so_if_only_its_own_rows_are_sorted(client, sqlite):
    processor = Processor(component(sqlite))
    for type in (UPDATE, CREATE, UPDATE):
        processor.apply([read(type, b"{") for _ in range(50)])
    page = client.get("/letters?sort=type", headers=HTML).text
    assert "Only the 100 rows of this page are sorted." in page
    (older,) = re.findall('<a href="([^"]+)">Older entries', page)
    assert older == "?sort=type&amp;before=51"
    letters = client.get("/letters?sort=type").json()["letters"]
    assert [letter["type"] for letter in letters] == [CREATE] * 50 + [UPDATE] * 50


def test_what_has_no_value_comes_last(client, sqlite):
    for type in (None, UPDATE, None):
        store_dead_letter(sqlite, b"{", type)
    letters = client.get("/letters?sort=type").json()["letters"]
    assert [letter["type"] for letter in letters] == [UPDATE, None, None]


def test_the_latest_to_wait_comes_first(client, sqlite):
    first, second = create_waiting_command(sqlite), create_waiting_command(sqlite)
    found = client.get("/waiting?sort=-since").json()["commands"]
    assert [one["id"] for one in found] == [str(second), str(first)]


@pytest.mark.parametrize("path", ["/groups", "/letters", "/waiting", "/operations"])
def test_a_column_that_is_none_is_told_in_a_sentence(path, client):
    answer = client.get(f"{path}?sort=colour")
    assert (answer.status_code, answer.json()["error"][:22]) == (422, "Sort by one of these: ")
