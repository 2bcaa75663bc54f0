"""Doctor, overview and handover name a failing release, and show quoted text as text."""

import json
import re
from dataclasses import replace
from datetime import timedelta
from html import unescape
from uuid import uuid4

import pytest

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.engine.database import Database
from persistence.processes.releases import read_running_releases
from persistence.processes.reports import SubscriptionReport, list_processes, store_status_report
from persistence.tables import processes, retries
from tests.support.command_line import worker
from tests.support.component import component, rows
from tests.support.console import console, store_dead_letter, wrong
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.processes import SIGN
from worker.cli import printing
from worker.console.tokens import ConsoleAccessToken
from worker.operations.actions import OperatorActions
from worker.operations.doctor.findings import BROKER_CHECK_SUBJECT
from worker.operations.doctor.report import DoctorReport
from worker.processing.processor import Processor

HTML = {"accept": "text/html"}
READER = ConsoleAccessToken("reader", frozenset({"read"}), "token-of-reader-0123456789")
MARKUP = "a`MARK`b<i>MARK</i>[red]:x:"


@pytest.fixture
def database(database: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    return database


def start_consumer(database: Database, release: str, hours_ago: int, *, has_stopped: bool) -> str:
    """Store a consumer's status, and return its start time as the findings print it."""
    report = replace(SIGN, id=uuid4(), name=f"c{hours_ago}", project_release=release)
    store_status_report(database, "tests", replace(report, has_stopped=has_stopped))
    began_at = database.now() - timedelta(hours=hours_ago)
    database.write(processes.update().where(processes.c.id == report.id).values(began_at=began_at))
    return f"{began_at:%Y-%m-%d %H:%M} UTC"


def fail_two_commands_and_block_three(database: Database, error: str) -> None:
    def fail(command: object) -> None:
        raise RuntimeError(error)

    thing_ids = [uuid4(), uuid4()]
    processor = Processor(component(database, fail))
    processor.apply([read(CREATE, create(thing_id)) for thing_id in thing_ids])
    processor.apply([read(UPDATE, update(thing_ids[0], "later")) for _ in range(3)])


def test_type_error_release_and_blocked_commands_are_named_everywhere(database):
    start_consumer(database, "1.5", 9, has_stopped=True)  # It was rolled back once.
    start_consumer(database, "1.4", 8, has_stopped=True)
    deployed_at = start_consumer(database, "1.5", 3, has_stopped=True)
    start_consumer(database, "1.5", 1, has_stopped=False)  # A restart is no deployment.
    fail_two_commands_and_block_three(database, "no coupon")
    assert len(rows(database, retries)) == 5
    expected = (
        f"2 commands failed and will be retried. Type: {CREATE}."
        " 3 more commands are blocked behind them (5 in total)."
        f" Release 1.5 has been running since {deployed_at} (before: 1.4)."
    )

    texts = [worker("handover").stdout]
    with console(database) as client:
        client.app.state.console.sampler.take_sample()
        texts += [client.get(url).text for url in ("/", "/doctor", "/handover")]
    for text in texts:
        assert expected in text
        assert "RuntimeError: no coupon" in text

    with console(database, READER) as client:
        client.headers["authorization"] = f"Bearer {READER.secret}"
        client.app.state.console.sampler.take_sample()
        for url in ("/", "/handover"):
            text = client.get(url).text
            assert expected in text
            assert "no coupon" not in text


def test_both_releases_of_a_rolling_upgrade_are_found(sqlite):
    start_consumer(sqlite, "1.4", 8, has_stopped=False)
    start_consumer(sqlite, "1.5", 1, has_stopped=False)
    releases = read_running_releases(sqlite, "tests", list_processes(sqlite, "tests"))
    assert [(each.name, each.previous) for each in releases] == [("1.5", "1.4"), ("1.4", None)]


def test_the_handover_names_a_missing_exchange(database):
    refused = SubscriptionReport([("billing", "Paid"), ("billing", "Refunded")], [])
    store_status_report(database, "tests", replace(SIGN, is_active=True, subscriptions=refused))
    entries = json.loads(worker("handover", "--json").stdout)
    (entry,) = [each for each in entries if each["kind"] == "missing exchange"]
    assert "the exchange 'billing'" in entry["what"]


def test_quoted_text_is_never_markup_on_a_page(sqlite):
    letter_id = store_dead_letter(sqlite, wrong(), type=MARKUP)
    (group,) = DeadLetterGroups(sqlite, "tests").largest(1)
    note = {"on_hold": True, "owner": MARKUP, "note": MARKUP}
    OperatorActions(component(sqlite), MARKUP).annotate_group(group.id, note)
    store_dead_letter(sqlite, wrong(), type=MARKUP)
    fail_two_commands_and_block_three(sqlite, MARKUP)
    urls = ["/handover", "/doctor", "/waiting", "/groups", "/letters", "/audit"]
    urls += [f"/groups/{group.id}", f"/letters/{letter_id}"]
    with console(sqlite) as client:
        client.app.state.console.sampler.take_sample()
        for url in urls:
            html = client.get(url, headers=HTML).text
            assert MARKUP in unescape(html), url
            assert not re.search(r"<\w+>MARK", html), url


def test_quoted_text_is_never_markup_in_a_terminal():
    assert printing.console.render_str(MARKUP).plain == MARKUP


def test_a_release_without_a_version_is_not_dated_before_the_restart(sqlite, monkeypatch):
    monkeypatch.setenv("DATABASE_URL", sqlite.url.render_as_string())
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    start_consumer(sqlite, "shop unknown", 8, has_stopped=True)
    start_consumer(sqlite, "shop unknown", 0, has_stopped=False)
    fail_two_commands_and_block_three(sqlite, "no coupon\nSee the manual.")
    entries = {each["kind"]: each for each in json.loads(worker("handover", "--json").stdout)}
    failing = entries["failing commands"]
    assert "has been running since" not in failing["what"]
    assert "The project's version is unknown" in failing["what"]
    assert re.search(r"started at .* UTC, and these failures began \d+ s later", failing["what"])
    assert failing["reason"].startswith("RuntimeError: no coupon")
    assert "manual" not in failing["reason"]
    assert entries["process"]["what"].endswith("started with shop (version unknown)")


def test_a_terminal_shows_current_problems_and_running_processes_first(sqlite, monkeypatch):
    monkeypatch.setenv("DATABASE_URL", sqlite.url.render_as_string())
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setattr(printing, "is_human_output", lambda: True)
    report = DoctorReport()
    node_down = BROKER_CHECK_SUBJECT.warning("slow", "A RabbitMQ node is down.", "Start it.")
    report.add_findings(BROKER_CHECK_SUBJECT, [node_down])
    monkeypatch.setattr("worker.cli.on_call.examine", lambda settings: report)
    start_consumer(sqlite, "shop 1.4", 1, has_stopped=True)
    start_consumer(sqlite, "shop 1.5", 2, has_stopped=False)
    assert node_down.sentence in worker("handover").stdout
    table = worker("processes").stdout
    assert table.index("c2") < table.index("c1")
