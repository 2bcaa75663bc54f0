"""The console shows follow-ups with their cause, and takes no deadline for a problem."""

import json
from collections.abc import Iterator

import httpx
import pytest

from persistence.engine.database import Database
from persistence.relay_session import RelaySession
from tests.support.console import AS_OPERATOR, TestClient, console, console_of, serving
from tests.support.lending import AGGREGATES, Lending, lending_component
from tests.support.overview import read_tiles
from worker.console import sampling
from worker.console.probes import BrokerProbe
from worker.console.tokens import ConsoleAccessToken

HTML = {"accept": "text/html"}
READER = ConsoleAccessToken("reader", frozenset({"read"}), "token-of-reader-0123456789")
LOAN_PAGE = "/aggregate?type=loan&id=0"


@pytest.fixture
def lending(database: Database) -> Iterator[Lending]:
    with lending_component(database) as lending:
        yield lending


@pytest.fixture
def client(lending: Lending) -> Iterator[TestClient]:
    with console(lending.database, aggregates=AGGREGATES) as client:
        yield client


def page(client: TestClient, url: str) -> str:
    answer = client.get(url, headers=HTML)
    assert answer.status_code == 200
    return answer.text


def test_a_deadline_is_shown_with_its_cause_and_its_due_time(lending, client):
    cause_id = lending.apply("loan.Lend", loan_id=0)
    (deadline,) = client.get("/waiting").json()["commands"]
    due_time = deadline["due_at"][:19].replace("T", " ")
    for url in ("/waiting?planned=1", f"/command?id={deadline['id']}", LOAN_PAGE):
        html = page(client, url)
        assert f'href="/command?id={cause_id}"' in html
        assert due_time in html


def test_an_obsolete_deadline_is_applied_and_keeps_its_cause_and_aggregate(lending, client):
    cause_id = lending.apply("loan.Lend", loan_id=0)
    (deadline,) = client.get("/waiting").json()["commands"]
    lending.apply_deadlines()
    html = page(client, f"/command?id={deadline['id']}")
    assert '<span class="badge applied">' in html
    assert "nothing was changed" in html
    assert f'href="/command?id={cause_id}"' in html
    assert 'href="/aggregate?type=loan&amp;id=0"' in html


def test_a_rejected_deadline_is_a_dead_letter_that_links_to_its_cause(lending, client):
    cause_id = lending.apply("loan.Lend", loan_id=0, is_disputed=True)
    lending.apply_deadlines()
    (letter,) = client.get("/letters?kind=rejected").json()["letters"]
    for url in (f"/letters/{letter['id']}", f"/command?id={letter['command_id']}", LOAN_PAGE):
        assert f'href="/command?id={cause_id}"' in page(client, url)
    sampler = client.app.state.console.sampler
    sampler.take_sample()
    (finding,) = [each for each in sampler.findings if each.page == f"/groups/{letter['group']}"]
    assert "These rejections are not reported to any sender" in finding.remedy


def test_a_reader_sees_the_cause_and_the_version_but_not_the_reason(lending):
    cause_id = lending.apply("loan.Lend", loan_id=0, is_disputed=True)
    unchanged_id = lending.apply("loan.Confirm", loan_id=0)
    lending.apply_deadlines()
    with console(lending.database, READER, aggregates=AGGREGATES) as client:
        client.headers["authorization"] = f"Bearer {READER.secret}"
        (letter,) = client.get("/letters").json()["letters"]
        assert (letter["cause_id"], letter["is_internal"]) == (cause_id, True)
        assert letter["properties"] is None
        for url in (f"/letters/{letter['id']}", f"/command?id={letter['command_id']}"):
            assert "disputes" not in page(client, url) + client.get(url).text
        assert "the version is 1" in page(client, f"/command?id={unchanged_id}")


def test_the_send_form_neither_offers_nor_takes_an_internal_command(sqlite):
    with console(sqlite, aggregates=AGGREGATES) as client:
        offered_types = client.get("/send").json()["types"]
        answer = client.post("/send", data={"type": "loan.Review", "field.loan_id": "7"})
    assert "loan.Lend" in offered_types
    assert "loan.Review" not in offered_types
    assert answer.status_code == 422
    assert "loan.Review is internal" in answer.json()["error"]


def test_live_events_leave_out_the_outcomes_that_were_never_published(lending):
    lending.apply("loan.Lend", loan_id=1)
    lending.apply("loan.Lend", loan_id=2, is_disputed=True)
    lending.apply("loan.Confirm", loan_id=1)
    lending.apply_deadlines()
    with (
        serving(console_of(lending.component.settings, AGGREGATES)) as address,
        httpx.stream("GET", f"{address}/events/stream", headers=AS_OPERATOR, timeout=20) as answer,
    ):
        data = next(line for line in answer.iter_lines() if line.startswith("data: "))
    types = [event["type"] for event in json.loads(data.removeprefix("data: "))["events"]]
    assert sorted(types) == ["CommandAccepted", "loan.Granted", "loan.Granted"]


def test_deadlines_that_are_not_due_leave_the_overview_green(lending, client, monkeypatch):
    monkeypatch.setattr(BrokerProbe, "measure", lambda *_: None)
    monkeypatch.setattr(sampling, "SAMPLE_INTERVAL_SECONDS", 100.0)  # It includes all commands.
    lending.processor.apply([lending.delivery("loan.Lend", loan_id=n) for n in range(20)])
    sampler = client.app.state.console.sampler
    with RelaySession(lending.database, "tests") as relay:
        assert relay.acquire()
        sampler.take_sample()
    assert {finding.state for finding in sampler.findings} == {"ok"}
    html = page(client, "/")
    assert "No problems found." in html
    assert read_tiles(html)["Commands per second"].value == "0.2"
    assert "retrying 0.0. Tasks and deadlines count only when they end." in html
