"""The code and the remedy of a finding fit the thing that it is about."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from persistence.aggregates.verification import ForeignAggregate
from persistence.dead_letters.grouping import DeadLetterGroup
from persistence.operations.status import read_work_status
from persistence.waiting.reports.task_status import TaskTypeStatus
from tests.sample.with_refunds import Payments
from tests.support.component import settings
from tests.support.doctor import with_code
from worker.composition import compose
from worker.operations import verification
from worker.operations.doctor import database
from worker.operations.doctor.dead_letters import build_dead_letter_group_warning
from worker.operations.doctor.tasks import check_tasks


def test_the_code_of_foreign_aggregates_does_not_depend_on_the_headline(sqlite, monkeypatch):
    problem = ForeignAggregate("entities", "7")
    warning = verification._build_stored_aggregate_warning(problem, 1, 1)
    reworded = warning._replace(headline="Stored aggregates belong elsewhere.")
    monkeypatch.setattr(database, "spot_check_stored_aggregates", lambda *_: [reworded])
    (finding,) = database.check_stored_aggregates_can_load(compose(settings()), sqlite)
    assert finding.code == "foreign-aggregates"


@pytest.mark.parametrize(
    ("message_type", "culprit"), [("task.Charge", "task's method"), ("order.Expire", "aggregate")]
)
def test_the_advice_for_a_rejection_names_who_has_raised_it(sqlite, message_type, culprit):
    now = datetime.now(UTC)
    group = DeadLetterGroup(
        "a1", 1, "rejected", message_type, "No.", now, now, [], [1], None, None, False
    )
    finding = build_dead_letter_group_warning(group, read_work_status(sqlite, "tests"))
    assert culprit in finding.remedy


@pytest.mark.parametrize(
    ("task_type", "can_be_paused"),
    [("task.Charge", True), ("task.Charge:give-up", False), ("task.Unknown", False)],
)
def test_a_pause_is_advised_only_where_it_applies(sqlite, task_type, can_be_paused):
    tasks = TaskTypeStatus(task_type, failing=1)
    work = replace(read_work_status(sqlite, "tests"), tasks=[tasks])
    handlers = dict.fromkeys(["task.Charge", "task.Charge:give-up"], Payments)
    (finding,) = with_code(check_tasks(work, handlers), "tasks-failing")
    assert (f"pause {task_type}`" in finding.remedy) is can_be_paused
    assert "runbooks.md#tasks-failing" in finding.remedy
    assert len(f"{finding.sentence} {finding.remedy}".split()) < 25
