"""The overview begins with what is wrong, as the doctor says it; green is for nothing else."""

import re
from collections.abc import Callable, Iterator
from dataclasses import replace
from uuid import UUID

import pytest

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.engine.database import Database
from persistence.processes.reports import store_status_report
from persistence.processes.states import ProcessState, StatePeriod
from persistence.relay_session import RelaySession
from tests.support.component import component, settings
from tests.support.console import console, store_dead_letter, wrong
from tests.support.messages import CREATE, create, read
from tests.support.processes import SIGN
from tests.support.waiting import wait_for
from worker.console import sampling
from worker.console.probes import BrokerProbe
from worker.console.samples import MetricsSample
from worker.console.tokens import ConsoleAccessToken
from worker.operations.doctor.report import DoctorReport
from worker.operations.waiting import cancel_waiting_command
from worker.processing.processor import Processor

READER = ConsoleAccessToken("reader", frozenset({"read"}), "token-of-reader-0123456789")
Verdict = Callable[..., tuple[str, str]]


@pytest.fixture
def verdict(sqlite: Database) -> Verdict:
    """Return the colour and the first sentence of the overview."""

    def look(*tokens: ConsoleAccessToken) -> tuple[str, str]:
        head = {"authorization": f"Bearer {tokens[0].secret}"} if tokens else {}
        with console(sqlite, *tokens) as client, client:
            wait_for(lambda: client.get("/", headers=head).json()["now"], "a look")
            page = client.get("/", headers=head | {"accept": "text/html"}).text
        colour, _, rest = page.partition('class="verdict ')[2].partition('">')
        text = re.sub(r"<(?!a ).*?>", "", rest.partition("</p>")[0])
        return colour, " ".join(text.split())

    return look


@pytest.fixture
def at_work(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Let a relay work, and the broker be as it should."""
    monkeypatch.setattr(BrokerProbe, "measure", lambda *_: None)
    with RelaySession(sqlite, "tests") as session:
        assert session.acquire()
        yield


def test_all_is_well_where_nothing_is_wrong(at_work, verdict: Verdict):
    colour, sentence = verdict()
    assert (colour, sentence[:18]) == ("good", "No problems found.")


def test_who_works_and_who_stands_by_is_shown(at_work, sqlite, monkeypatch):
    def look(self: BrokerProbe, report: DoctorReport, sample: MetricsSample) -> None:
        sample.consumers, sample.queued = 1, 0

    monkeypatch.setattr(BrokerProbe, "measure", look)
    for number, is_active in enumerate([True, False]):
        store_status_report(
            sqlite, "tests", replace(SIGN, id=UUID(int=number), is_active=is_active)
        )
    with console(sqlite) as client, client:
        wait_for(lambda: client.get("/").json()["now"], "a look")
        page = client.get("/", headers={"accept": "text/html"}).text
    tile = page.partition(">Consumers</a>")[2].partition("</li>")[0]
    assert re.sub(r"<.*?>", " ", tile).split() == ["2", "(1", "active,", "1", "standby)"]


def test_a_standby_in_trouble_is_amber(at_work, sqlite, monkeypatch):
    def look(self: BrokerProbe, report: DoctorReport, sample: MetricsSample) -> None:
        sample.consumers, sample.queued = 1, 0

    monkeypatch.setattr(BrokerProbe, "measure", look)
    store_status_report(sqlite, "tests", replace(SIGN, is_active=True))
    spans = [StatePeriod(ProcessState.NO_BROKER, 12)]
    store_status_report(
        sqlite, "tests", replace(SIGN, id=UUID(int=9), is_active=False, spans=spans)
    )
    with console(sqlite) as client, client:
        wait_for(lambda: client.get("/").json()["now"], "a look")
        page = client.get("/", headers={"accept": "text/html"}).text
    assert re.search(r'<li class="warm">\s*<a href="/processes">Consumers', page)


def test_new_dead_letters_are_amber_and_lead_to_their_cause(at_work, sqlite, verdict: Verdict):
    store_dead_letter(sqlite, wrong())
    (group,) = DeadLetterGroups(sqlite, "tests").largest(1)
    colour, sentence = verdict()
    assert colour == "warm"
    assert f'<a href="/groups/{group.id}">1 dead letter needs attention.' in sentence
    assert "value: Not a valid string." in sentence
    colour, sentence = verdict(READER)
    assert colour == "warm"
    assert "1 dead letter needs attention. Kind: invalid" in sentence
    assert "Not a valid string" not in sentence
    DeadLetterGroups(sqlite, "tests").annotate(group.id, on_hold=True)
    assert verdict()[0] == "good"


def test_each_cause_gets_one_warning_that_counts_all_dead_letters(at_work, sqlite, verdict):
    for body, message_type in ((wrong(), "thing.UpdateValue"), (b"{", CREATE), ({}, "no.Such")):
        store_dead_letter(sqlite, body, message_type)
    sentence = verdict()[1]
    assert "1 of 3 dead letters has this cause." in sentence
    assert "2 more findings" in sentence
    assert "lists all causes" not in sentence
    with console(sqlite) as client, client:
        wait_for(lambda: client.get("/").json()["now"], "a look")
        codes = [each["code"] for each in client.get("/").json()["findings"]]
        for path in ("/doctor", "/handover"):
            page = client.get(path, headers={"accept": "text/html"}).text
            assert page.count("1 of 3 dead letters") == 3
            assert "By kind" not in page
        report = client.get("/doctor").json()
        warnings = [each for each in report["findings"] if each["state"] == "warning"]
        assert f"{len(warnings)} warnings" in report["summary"]
    assert (codes.count("dead-letter-cause"), codes.count("dead-letters")) == (3, 1)
    store_dead_letter(sqlite, wrong(), "no.Other")
    assert "dead groups lists all causes" in verdict()[1]


def test_commands_that_fail_and_are_tried_again_are_amber_however_many(at_work, sqlite, verdict):
    def fail(command: object) -> None:
        raise RuntimeError("a bug")

    Processor(component(sqlite, fail)).apply([read(CREATE, create()) for _ in range(10)])
    assert verdict()[0] == "warm"
    Processor(component(sqlite, fail)).apply([read(CREATE, create())])
    colour, sentence = verdict()
    assert colour == "warm"
    assert '<a href="/waiting?failed=1">11 commands failed and will be retried' in sentence
    assert "in the last minute: 11. Most frequent error: RuntimeError: a bug" in sentence


@pytest.mark.parametrize(
    ("invalid", "failing", "first"), [(3, 7, "7 commands"), (7, 3, "7 dead letters")]
)
def test_what_hits_more_commands_comes_first(at_work, sqlite, verdict, invalid, failing, first):
    def fail(command: object) -> None:
        raise RuntimeError("a bug")

    Processor(component(sqlite, fail)).apply([read(CREATE, create()) for _ in range(failing)])
    for _ in range(invalid):
        store_dead_letter(sqlite, wrong())
    assert first in verdict()[1]


def test_every_page_begins_with_what_is_wrong(sqlite):
    with console(sqlite) as client, client:
        wait_for(lambda: client.get("/").json()["now"], "a look")
        page = client.get("/command?id=17", headers={"accept": "text/html"}).text
    assert "Cannot connect to RabbitMQ." in page.partition("<h1>")[0]


def test_what_somebody_has_cancelled_is_no_cause_to_mend(at_work, sqlite, verdict: Verdict):
    def fail(command: object) -> None:
        raise RuntimeError("a bug")

    body = create()
    own = component(sqlite, fail)
    Processor(own).apply([read(CREATE, body)])
    assert cancel_waiting_command(own, UUID(body["command_id"]))
    assert verdict()[0] == "good"


def test_the_words_of_the_latest_failure_are_for_who_may_see_bodies(at_work, sqlite):
    def fail(command: object) -> None:
        raise RuntimeError("a bug")

    Processor(component(sqlite, fail)).apply([read(CREATE, create())])
    head = {"authorization": f"Bearer {READER.secret}"}
    with console(sqlite, READER) as client, client:
        wait_for(lambda: client.get("/", headers=head).json()["now"], "a look")
        work = client.get("/", headers=head).json()["now"]["work"]
    assert (work["failing"], work["failure"]) == (1, "RuntimeError")


def test_a_broker_that_is_away_is_wrong_and_says_nothing_of_consumers(verdict: Verdict):
    colour, sentence = verdict()
    assert colour == "bad"
    assert "Cannot connect to RabbitMQ." in sentence


def test_a_console_that_does_not_look_any_more_knows_nothing(at_work, monkeypatch, verdict):
    monkeypatch.setattr("worker.console.pages.status.STALE_SAMPLE_SECONDS", -1.0)
    colour, sentence = verdict()
    assert colour == "warm"
    assert "The current state is unknown." in sentence


def test_what_is_found_again_keeps_the_time_when_it_was_first_seen(sqlite: Database):
    sampler = sampling.MetricsSampler(settings(sqlite.url.render_as_string(hide_password=False)))
    for _ in range(2):
        sampler.take_sample()
    sampler._database.dispose()
    first, second = (sample.at for sample in sampler.last_hour)
    assert first < second
    assert set(sampler.first_seen_at.values()) == {first}
