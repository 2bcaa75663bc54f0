"""What the doctor says of settings alone."""

import pytest

from schemas.errors import CatalogueError
from tests.support.component import settings
from worker.operations.doctor.examination import examine_settings
from worker.operations.doctor.findings import FINDING_OK, FINDING_WARNING, FINDING_WRONG
from worker.operations.doctor.report import DoctorReport
from worker.runtime.units import format_duration


def states(**changes: object) -> list[tuple[str, str]]:
    findings = examine_settings(settings(**changes), DoctorReport())
    return [(finding.state, finding.code) for finding in findings]


def test_settings_that_fit_are_well():
    assert states() == [(FINDING_OK, "settings-valid")]


def test_a_prefetch_below_a_batch_is_told():
    assert states(prefetch_count=10, batch_size=20) == [
        (FINDING_OK, "settings-valid"),
        (FINDING_WARNING, "prefetch-too-low"),
    ]


def test_aggregates_that_do_not_fit_are_told(monkeypatch):
    def compose(_: object) -> None:
        raise CatalogueError("two aggregates are named entity")

    monkeypatch.setattr("worker.operations.doctor.examination.compose", compose)
    (finding,) = examine_settings(settings(), DoctorReport())
    assert (finding.state, finding.code) == (FINDING_WRONG, "invalid-definition")
    assert "two aggregates are named entity" in finding.sentence


@pytest.mark.parametrize(
    ("seconds", "words"),
    [
        (0.4, "0 s"),
        (90, "90 s"),
        (150, "2 min"),
        (7200, "2 h"),
        (90_000, "25 h"),
        (864_000, "10 days"),
    ],
)
def test_a_length_of_time_is_said_in_its_largest_unit(seconds, words):
    assert format_duration(seconds) == words
