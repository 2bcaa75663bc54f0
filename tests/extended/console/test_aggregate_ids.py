"""Integer and text ids pass through every page and link of the console unchanged."""

import json
import re
from collections.abc import Iterator
from datetime import timedelta
from html import unescape
from typing import Any

import httpx
import pytest

from domain.ids import aggregate_uuid
from persistence.engine.database import Database
from persistence.waiting.kinds import Reason
from tests.support.console import AS_OPERATOR, TestClient, console, console_of, serving
from tests.support.lending import AGGREGATES, Lending, lending_component
from worker.console.pages import send
from worker.operations.events import summarise_event_body
from worker.processing.decisions import Wait

HTML = {"accept": "text/html"}
LARGE = 2**53 + 1
TEXT_IDS = ("LAMP", "lamp", "007", "7", "a/b", "Žofie", "<b>", "?x=1&y=2 #+")
IDS: list[tuple[str, Any]] = [("article", sku) for sku in TEXT_IDS]
IDS += [("invoice", number) for number in (0, 7, LARGE)]
KEYS = {"article": "sku", "invoice": "invoice_id"}
CREATE_TYPES = {"article": "article.AddArticle", "invoice": "invoice.IssueInvoice"}


@pytest.fixture
def lending(database: Database) -> Iterator[Lending]:
    with lending_component(database) as lending:
        yield lending


@pytest.fixture
def client(lending: Lending) -> Iterator[TestClient]:
    with console(lending.database, aggregates=AGGREGATES) as client:
        yield client


def create(lending: Lending, kind: str, aggregate_id: Any, **fields: Any) -> str:
    return lending.apply(CREATE_TYPES[kind], **{KEYS[kind]: aggregate_id}, **fields)


def links(client: TestClient, url: str, prefix: str) -> list[str]:
    """Return a page's links with this prefix; check that it shows no hash and no id as markup."""
    page = client.get(url, headers=HTML)
    assert page.status_code == 200
    assert "<b></code>" not in page.text
    for kind, aggregate_id in IDS:
        assert str(aggregate_uuid(kind, aggregate_id))[:8] not in page.text
    found = map(unescape, re.findall(r'href="([^"]*)"', page.text))
    return [link for link in found if link.startswith(prefix)]


def aggregate_at(client: TestClient, link: str) -> tuple[str, Any]:
    page = client.get(link).json()
    return page["type"], page["view"]["id"]


def test_a_command_links_to_its_aggregate_which_has_only_its_own_events(lending, client):
    command_ids = [create(lending, kind, aggregate_id) for kind, aggregate_id in IDS]
    for command_id, expected in zip(command_ids, IDS, strict=True):
        (link,) = set(links(client, f"/command?id={command_id}", "/aggregate?type="))
        assert aggregate_at(client, link) == expected
        assert [event["caused_by"] for event in client.get(link).json()["events"]] == [command_id]


def test_a_rejected_command_links_to_its_aggregate(lending, client):
    for kind, aggregate_id in IDS:
        create(lending, kind, aggregate_id)
        rejected_id = create(lending, kind, aggregate_id)
        (link,) = links(client, f"/command?id={rejected_id}", "/aggregate?type=")
        assert aggregate_at(client, link) == (kind, aggregate_id)


def test_waiting_commands_and_lock_reports_name_their_aggregates(lending, client):
    wait = Wait(Reason.LOCK, lending.database.now() + timedelta(hours=1))
    for kind, aggregate_id in IDS:
        create(lending, kind, aggregate_id)
        delivery = lending.delivery(CREATE_TYPES[kind], **{KEYS[kind]: aggregate_id})
        lending.processor.defer([delivery], wait)
    sampler = client.app.state.console.sampler
    sampler.take_sample()

    aggregate_links = links(client, "/waiting?sort=aggregate_id", "/aggregate?")
    assert {aggregate_at(client, link) for link in aggregate_links} == set(IDS)
    assert all(len(client.get(link).json()["waiting"]) == 1 for link in aggregate_links)

    lock_links = [link for link in links(client, "/waiting", "/command?") if "_type=" in link]
    found = [client.get(link).json()["commands"] for link in lock_links]
    waiting = [item for commands in found for item in commands if item["state"] == "waiting"]
    assert len(waiting) == len(IDS)
    assert {(item["aggregate_type"], item["aggregate_id"]) for item in waiting} == set(IDS)

    (finding,) = [finding for finding in sampler.findings if finding.code == "commands-locked"]
    assert finding.page == "/waiting#locks"
    assert any(
        f"Most affected: {kind} {aggregate_id}." in finding.sentence for kind, aggregate_id in IDS
    )


def test_dead_letters_are_found_by_their_aggregate_and_link_to_it(lending, client):
    for kind, aggregate_id in IDS:
        create(lending, kind, aggregate_id)
        create(lending, kind, aggregate_id, unknown_field=7)
    for kind, aggregate_id in IDS:
        page = str(httpx.URL("/aggregate", params={"type": kind, "id": aggregate_id}))
        (list_link,) = links(client, page, "/letters?")
        (letter,) = client.get(list_link).json()["letters"]
        (link,) = links(client, f"/letters/{letter['id']}", "/aggregate?")
        assert aggregate_at(client, link) == (kind, aggregate_id)
    assert client.get("/letters?aggregate=7").json()["count"] == 2


def test_without_a_type_the_aggregate_that_exists_is_shown(lending, client):
    lending.apply("parcel.PackParcel", parcel_id=7)
    assert aggregate_at(client, "/aggregate?id=7") == ("parcel", 7)
    assert client.get("/aggregate?type=invoice&id=7").json()["view"] is None


@pytest.mark.parametrize(
    "url",
    [
        "/aggregate?type=invoice&id=LAMP",
        "/letters?aggregate_type=invoice&aggregate=LAMP",
        "/letters?aggregate_type=invoice",
        "/events?aggregate_type=invoice&aggregate=LAMP",
        "/events?aggregate_type=invoice",
    ],
)
def test_an_id_that_does_not_fit_its_type_is_an_error_beside_the_field(sqlite, url):
    with console(sqlite, aggregates=AGGREGATES) as client:
        assert client.get(url).status_code == 422
        page = client.get(url, headers=HTML)
    assert page.status_code == 422
    assert '<span class="wrong" role="alert">' in page.text


def test_the_send_form_keeps_each_id(sqlite, monkeypatch):
    sent = []
    monkeypatch.setattr(send, "_publish_and_confirm", lambda _, draft: sent.append(draft.content))
    with console(sqlite, aggregates=AGGREGATES) as client:
        for kind, aggregate_id in IDS:
            form = {"type": CREATE_TYPES[kind], f"field.{KEYS[kind]}": str(aggregate_id)}
            assert client.post("/send", data=form).status_code == 200
            assert sent[-1][KEYS[kind]] == aggregate_id


def test_live_events_are_filtered_by_type_and_id_and_have_numbers_as_text(lending):
    for kind, aggregate_id in IDS:
        create(lending, kind, aggregate_id, **({"amount": LARGE} if kind == "invoice" else {}))
    with serving(console_of(lending.component.settings, AGGREGATES)) as address:
        for kind, aggregate_id in IDS:
            query = {"aggregate": aggregate_id, "aggregate_type": kind}
            with httpx.stream(
                "GET", f"{address}/events/stream", params=query, headers=AS_OPERATOR, timeout=20
            ) as answer:
                data = next(line for line in answer.iter_lines() if line.startswith("data: "))
            (event,) = json.loads(data.removeprefix("data: "))["events"]
            assert event["headers"]["aggregate-id"] == str(aggregate_id)
    assert event["summary"] == [["amount", "9007199254740993"]]


def test_a_summary_keeps_a_number_that_only_equals_the_id():
    headers = {"aggregate-type": "invoice", "aggregate-id": "7"}
    assert summarise_event_body({"invoice_id": 7, "amount": 7}, headers) == [("amount", "7")]
