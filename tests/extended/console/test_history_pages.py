"""The history of an aggregate has pages, which together show each command once."""

import re
import shlex
from datetime import UTC, datetime, timedelta
from io import StringIO
from uuid import uuid4

import pytest
from rich.console import Console

from persistence.tables import inbox
from tests.extended.cli.test_tasks_and_schedules import hotel
from tests.extended.operations.test_timeline import READER, library, shop
from tests.sample import with_services
from tests.sample.natural_ids import AGGREGATES
from tests.support.articles import (
    ADD,
    HTML,
    RESTOCK,
    articles,
    client,
    links_by_text,
    printed_json,
)
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.console import console
from tests.support.databases import on_sqlite
from tests.support.messages import MAX_BYTES, message
from worker.cli import printing
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor

__all__ = ["articles", "client", "hotel", "library", "shop"]

LAMP = "/aggregate?type=article&id=lamp"
MAX_PAGES = 30
SERVICES = with_services.SERVICES  # With `AGGREGATES`, this makes the module a definition.


def restock(articles, quantities, **properties):
    """Apply one batch, and return the ids of its commands."""
    fields = [{"sku": "lamp", "quantity": quantity} for quantity in quantities]
    batch = [articles.build(RESTOCK, each, **properties) for each in fields]
    articles.apply(*batch)
    return [str(item.command_id) for item in batch]


def long_history(articles):
    return [articles.send(ADD, {"sku": "lamp"}), *restock(articles, [1] * 229)]


def follow(client, address, link_text):
    """Return the ids on each page that a link leads to, and the address of the last one."""
    pages = []
    for _ in range(MAX_PAGES):
        html = client.get(address, headers=HTML).text
        pages.append(re.findall('id="command-(.*?)"', html))
        if link_text not in links_by_text(html):
            return pages, address
        address = links_by_text(html)[link_text]
    raise AssertionError("The pages do not end.")


def printed_ids(*words, between_pages=lambda: None):
    """Return the ids of all pages of the command line, the oldest page first."""
    ids, options = [], ()
    for _ in range(MAX_PAGES):
        history = printed_json("history", *words, *options)
        ids = [entry["id"] for entry in history["entries"]] + ids
        if history["older_page"] is None:
            return ids
        options = ("--page", history["older_page"])
        between_pages()
    raise AssertionError("The pages do not end.")


def test_the_links_lead_through_a_large_batch_and_back(articles, client):
    sent = long_history(articles)
    pages, oldest = follow(client, LAMP, "Older commands")
    assert pages == [sent[130:], sent[30:130], sent[:30]]
    assert follow(client, oldest, "Newer commands")[0] == pages[::-1]
    older_page = client.get(LAMP).json()["history"]["older_page"]
    entries = client.get(f"{LAMP}&page={older_page}").json()["history"]["entries"]
    assert [entry["id"] for entry in entries] == sent[30:130]


def test_the_id_of_a_command_opens_its_page_with_its_neighbours(articles, client):
    sent = long_history(articles)
    for index in (0, 60, 129, 130, 229):
        address = f"/aggregate?command={sent[index]}"
        older, _ = follow(client, address, "Older commands")
        ids = [each for page in reversed(older) for each in page]
        assert ids == sent[: len(ids)]
        assert set(sent[max(0, index - 1) : index + 2]) <= {*older[0], sent[129]}


def test_json_has_an_old_command_and_the_latest_ones(articles, client):
    sent = long_history(articles)
    of_console = client.get(f"/aggregate?command={sent[60]}").json()["history"]
    for history in (of_console, printed_json("history", sent[60])):
        assert [entry["id"] for entry in history["entries"]] == [sent[60], *sent[130:]]


@on_sqlite
def test_a_reader_turns_the_pages_without_the_id_of_the_aggregate(articles):
    sent = long_history(articles)
    with console(articles.database, READER, aggregates=AGGREGATES) as client:
        client.headers["authorization"] = f"Bearer {READER.secret}"
        pages, oldest = follow(client, f"/aggregate?command={sent[-1]}", "Older commands")
        entries = client.get(oldest).json()["history"]["entries"]
    assert {event["body"] for entry in entries for event in entry["events"]} == {None}
    assert pages == [sent[130:], sent[30:130], sent[:30]]


def test_the_key_of_an_application_service_has_pages_too(database, monkeypatch):
    monkeypatch.setenv("AGGREGATES", __name__)
    with console(database, aggregates=None) as client:
        component = client.app.state.console.component
        decoder = CommandDecoder(component.codec, MAX_BYTES)
        sent = [str(uuid4()) for _ in range(130)]
        batch = [decoder.decode(message("chore.Tidy", {"command_id": each})) for each in sent]
        Processor(component).apply(batch)
        pages, _ = follow(client, "/aggregate?type=chore&id=all", "Older commands")
    assert pages == [sent[30:], sent[:30]]


def test_commands_that_share_their_time_and_version_are_shown_once(articles):
    sent = [articles.send(ADD, {"sku": "lamp"}), *restock(articles, [-1] * 5 + ["x"] * 4 + [1])]
    ids = printed_ids(
        "article", "lamp", "--limit", "3", between_pages=lambda: restock(articles, [1])
    )
    assert sorted(ids) == sorted(sent)


def test_waiting_commands_are_shown_once_too(articles, client):
    later = {"headers": {"deliver-at": datetime.now(UTC) + timedelta(days=1)}}
    sent = [articles.send(ADD, {"sku": "lamp"})]
    for _ in range(2):
        sent += restock(articles, [1] * 8, **later)
        sent += restock(articles, [1] * 2)
    assert sorted(printed_ids("article", "lamp", "--limit", "3")) == sorted(sent)
    for command_id in sent[::3]:
        entries = printed_json("history", command_id, "--limit", "3")["entries"]
        assert [entry["id"] for entry in entries].count(command_id) == 1


@on_sqlite
def test_forgotten_commands_do_not_end_the_pages(articles):
    sent = [articles.send(ADD, {"sku": "lamp"}), *restock(articles, [-1] * 6)]
    articles.database.write(inbox.update().where(inbox.c.status == "rejected").values(outcome=None))
    sent[1:] = restock(articles, [1] * 2)
    assert printed_ids("article", "lamp", "--limit", "2") == sent


@pytest.mark.parametrize("aggregate", [("patron", "1234"), ("book", "5678")])
def test_follow_ups_and_commands_of_other_aggregates_are_shown_once(library, aggregate):
    for _ in range(3):
        library.hold_and_recall()
        library.apply_due_commands()
    whole = [entry["id"] for entry in printed_json("history", *aggregate)["entries"]]
    assert len(whole) > len(rows(library.database, inbox)) / 3
    assert sorted(printed_ids(*aggregate, "--limit", "2")) == sorted(whole)


@on_sqlite
def test_a_terminal_gives_the_command_for_the_older_page_on_one_line(articles, monkeypatch):
    added = articles.send(ADD, {"sku": "a lamp"})
    articles.send(RESTOCK, {"sku": "a lamp", "quantity": 1})
    screen = StringIO()
    narrow = Console(file=screen, force_terminal=True, width=80, color_system=None)
    monkeypatch.setattr(printing, "console", narrow)
    worker("history", "a lamp", "--limit", "1")
    words = shlex.split(screen.getvalue().splitlines()[-1])
    assert added not in screen.getvalue()
    worker(*words[words.index("history") :])
    assert added in screen.getvalue()


@on_sqlite
def test_a_page_that_no_history_has_named_is_refused(client):
    position = f"0.{'0' * 32}"
    for page in ("2", "x-y", f"{'9' * 30}.{position}-1.{position}", f"1.{position}"):
        assert client.get(f"{LAMP}&page={page}").status_code == 422
        assert worker("history", "article", "lamp", "--page", page).exit_code == 2
