"""A link to a part of a page leads to an element that is there, and that no closed box hides."""

import re
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from urllib.parse import urldefrag

import pytest

from persistence.processes.reports import store_status_report
from persistence.processes.states import ProcessState, StatePeriod
from persistence.waiting.kinds import Reason
from tests.sample import with_foreign_queues, with_tasks
from tests.support.component import component
from tests.support.console import console
from tests.support.health_pages import measure, page
from tests.support.messages import CREATE, create, read
from tests.support.processes import SIGN
from worker import Schedule, operations
from worker.console import overview_tiles
from worker.operations.doctor.findings import BACKLOG_CHECK_SUBJECT, SUBSCRIPTIONS_PAGE
from worker.operations.doctor.report import DoctorReport
from worker.processing.decisions import Wait
from worker.processing.processor import Processor


def from_target_on(client, link: str) -> str:
    """Follow a link, and return the rest of the page from its target on."""
    url, fragment = urldefrag(link)
    before, after = page(client, url).split(f' id="{fragment}"')
    assert before.count("<details") == before.count("</details>"), link
    return after


def fragments_of_findings_and_tiles() -> set[str]:
    files = [*Path(operations.__file__).parent.rglob("*.py"), Path(overview_tiles.__file__)]
    pattern = r'"(?:/\w+|\{page_of_type\([^"]*\)\})#([a-z]+)"'
    return {fragment for file in files for fragment in re.findall(pattern, file.read_text())}


def test_each_link_of_a_finding_has_its_target(sqlite, monkeypatch):
    monkeypatch.setenv("AGGREGATES", with_tasks.__name__)
    schedule = Schedule("yearly", "0 3 1 7 *", lambda at: None)
    monkeypatch.setattr(with_tasks, "SCHEDULES", (schedule,), raising=False)
    wait = Wait(Reason.LOCK, sqlite.now() + timedelta(hours=1))
    Processor(component(sqlite)).defer([read(CREATE, create())], wait)
    spans = [StatePeriod(ProcessState.WAITING_FOR_TAKEOVER, 9)]
    store_status_report(sqlite, "tests", replace(SIGN, spans=spans))
    with console(sqlite, aggregates=None) as client:
        client.post("/tasks/pause", data={"type": "task.Charge"})
        measure(client)
        html = page(client, "/") + page(client, "/handover")
        links = set(re.findall(r'href="(/[^"]*#[^"]*)"', html))
        for link in links:
            from_target_on(client, link)
    followed = {urldefrag(link).fragment for link in links}
    assert followed == fragments_of_findings_and_tiles() - {"subscriptions"}


def test_a_lock_that_has_ended_has_no_link_to_the_current_locks(sqlite):
    spans = [StatePeriod(ProcessState.LOCK_WAITS, 95, 40)]
    store_status_report(sqlite, "tests", replace(SIGN, spans=spans))
    with console(sqlite) as client:
        incidents = client.get("/handover").json()["incidents"]
    assert [each["page"] for each in incidents if "lock" in each["what"]] == ["/waiting"]


PASSED = BACKLOG_CHECK_SUBJECT.ok("foreign-queue-read", "It is read.")
PROBLEM = BACKLOG_CHECK_SUBJECT.warning(
    "stale-binding", "It is stale.", "", page=SUBSCRIPTIONS_PAGE
)
OTHERS = [
    BACKLOG_CHECK_SUBJECT.wrong("events-late", "They are late.", ""),
    BACKLOG_CHECK_SUBJECT.ok("inbox-purged", "It is purged."),
]


@pytest.mark.parametrize(
    "findings", [[PROBLEM, PROBLEM, PASSED], [PASSED]], ids=["a problem", "mended meanwhile"]
)
def test_the_doctor_shows_the_subscriptions_at_their_anchor(sqlite, monkeypatch, findings):
    report = DoctorReport()
    report.add_findings(BACKLOG_CHECK_SUBJECT, OTHERS + findings)
    monkeypatch.setattr("worker.console.pages.status.examine", lambda _: report)
    monkeypatch.setenv("AGGREGATES", with_foreign_queues.__name__)
    with console(sqlite, aggregates=None) as client:
        shown = from_target_on(client, SUBSCRIPTIONS_PAGE).partition("<details")[0]
    assert "They are late." not in shown
    assert all(finding.sentence in shown for finding in findings)
