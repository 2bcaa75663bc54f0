"""All findings together: their order, the exit code, and what keeps the doctor from looking."""

from collections.abc import Iterator

import pytest

from persistence.engine.errors import DatabaseUnavailable
from tests.support.doctor import with_code
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    DATABASE_CHECK_SUBJECT,
    SETTINGS_CHECK_SUBJECT,
    CheckFinding,
)
from worker.operations.doctor.report import DoctorReport
from worker.runtime.exceptions import BrokerUnavailable

WELL, KNOW = (
    BACKLOG_CHECK_SUBJECT.ok("flows", "Well."),
    BACKLOG_CHECK_SUBJECT.warning("slow", "Look.", "So."),
)
ILL, UNSEEN = (
    BACKLOG_CHECK_SUBJECT.wrong("stands", "Ill.", "So."),
    BACKLOG_CHECK_SUBJECT.unknown("unseen", "Dark.", "So."),
)


@pytest.mark.parametrize(
    ("findings", "code"),
    [([WELL], 0), ([WELL, KNOW], 0), ([KNOW, UNSEEN], 2), ([UNSEEN, ILL, WELL], 1)],
)
def test_the_exit_code_is_that_of_the_worst(findings, code):
    report = DoctorReport()
    report.add_findings(BACKLOG_CHECK_SUBJECT, findings)
    assert report.exit_code == code


def test_the_worst_comes_first_and_then_the_order_of_the_subjects():
    report = DoctorReport()
    for subject in (BACKLOG_CHECK_SUBJECT, SETTINGS_CHECK_SUBJECT, DATABASE_CHECK_SUBJECT):
        report.add_findings(subject, [subject.ok("flows", "Well.")])
    report.add_findings(BACKLOG_CHECK_SUBJECT, [KNOW, UNSEEN, ILL])
    assert [f.state for f in report.findings[:4]] == ["wrong", "unknown", "warning", "ok"]
    assert [f.subject for f in report.findings[3:]] == ["settings", "database", "work"]


@pytest.mark.parametrize(
    ("findings", "summary"),
    [
        ([WELL, WELL], "No problems found: 2 checks passed."),
        ([WELL, KNOW], "1 warning, 1 ok."),
        ([KNOW, ILL, KNOW, UNSEEN], "1 wrong, 1 unknown, 2 warnings."),
    ],
)
def test_the_summary_counts_them(findings, summary):
    report = DoctorReport()
    report.add_findings(BACKLOG_CHECK_SUBJECT, findings)
    assert report.summary == summary


@pytest.mark.parametrize("error", [DatabaseUnavailable("it ended"), BrokerUnavailable("it ended")])
def test_what_is_lost_on_the_way_is_said_beside_what_was_seen(error):
    def look() -> Iterator[CheckFinding]:
        yield WELL
        raise error

    report = DoctorReport()
    report.add_findings(BACKLOG_CHECK_SUBJECT, look())
    aborted, well = report.findings
    assert (aborted.code, aborted.facts, well) == ("checks-aborted", "Error: it ended.", WELL)
    assert report.exit_code == 2


def test_a_bug_of_the_doctor_hides_nothing_of_the_rest():
    report = DoctorReport()
    report.add_findings(BACKLOG_CHECK_SUBJECT, (1 // 0 for _ in range(1)))
    report.add_findings(SETTINGS_CHECK_SUBJECT, [SETTINGS_CHECK_SUBJECT.ok("flows", "Well.")])
    work, settings = report.findings
    assert settings.sentence == "Well."
    assert "ZeroDivisionError" in work.sentence
    assert report.exit_code == 2


@pytest.mark.parametrize(
    ("headline", "facts"),
    [
        ("RabbitMQ 3.9.1 is too old.", ""),
        ("The queue 'a. b' is missing.", "Ready: 3. Unacknowledged: 0."),
        ("The consumer's bind failed.", "The user's permission is missing."),
    ],
)
def test_the_first_sentence_is_the_headline(headline, facts):
    finding = BACKLOG_CHECK_SUBJECT.ok("flows", f"{headline} {facts}".strip())
    assert (finding.headline, finding.facts) == (headline, facts)


def test_the_tests_cannot_look_for_a_code_that_does_not_exist():
    assert with_code([], "no-consumer") == []
    with pytest.raises(AssertionError, match="no-consumers"):
        with_code([], "no-consumers")
