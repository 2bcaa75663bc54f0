"""The first finding names a hanging handler or a broker node that is down."""

from dataclasses import replace
from datetime import timedelta
from uuid import UUID, uuid4

from persistence.engine.database import Database
from persistence.operations.status import read_work_status
from persistence.processes.reports import (
    read_handler_timeouts,
    record_hung_command,
    store_status_report,
)
from persistence.processes.states import StatePeriod
from persistence.tables import inbox
from tests.support.component import settings
from tests.support.doctor import with_code
from tests.support.processes import SIGN
from worker.operations.doctor.findings import BACKLOG_CHECK_SUBJECT, CheckFinding
from worker.operations.doctor.queue_status import QueueStatus
from worker.operations.doctor.report import DoctorReport
from worker.operations.doctor.work import check_processes_and_backlogs

COMMAND = UUID(int=7)


def findings(database: Database, queue: QueueStatus) -> list[CheckFinding]:
    work = read_work_status(database, "tests")
    report = DoctorReport()
    report.add_findings(
        BACKLOG_CHECK_SUBJECT, check_processes_and_backlogs(work, queue, database, settings())
    )
    return report.findings


def record_in_inbox(database: Database, command_id: UUID, status: str, minutes_ago: int) -> None:
    at = database.now() - timedelta(minutes=minutes_ago)
    row = {"command_id": command_id, "status": status, "recorded_at": at}
    database.write(inbox.insert().values(component="tests", digest="", attempt=1, **row))


def test_a_hang_is_one_finding_between_restarts_until_the_command_has_ended(database):
    record_in_inbox(database, uuid4(), "applied", minutes_ago=20)
    record_in_inbox(database, COMMAND, "retrying", minutes_ago=5)
    for number in range(2):
        consumer = replace(SIGN, id=uuid4(), is_active=True)
        store_status_report(database, "tests", consumer)
        record_hung_command(database, "tests", consumer.id, COMMAND, f"stack {number}")
    assert read_handler_timeouts(database, "tests") == {COMMAND: (2, "stack 1")}

    first, *others = findings(database, QueueStatus(300, 0))
    assert first.code == "handler-hangs"
    assert first.facts == (
        f"The handler of command {COMMAND} has timed out 2 times."
        " The last command was applied 20 min ago. Ready: 300. Unacknowledged: 0."
    )
    assert not with_code(others, "processes-crashed")

    database.write(inbox.update().values(status="failed"))
    assert not with_code(findings(database, QueueStatus(0, 0)), "handler-hangs")


def test_a_broker_node_that_is_down_comes_before_its_effects(sqlite):
    spans = [StatePeriod("waiting to take over the queue", 9)]
    store_status_report(sqlite, "tests", replace(SIGN, spans=spans))
    first = findings(sqlite, QueueStatus(5, 1, 0, ("rabbit@b",)))[0]
    assert (first.state, first.code) == ("wrong", "broker-nodes-down")
    assert "rabbit@b" in first.facts


def test_a_node_that_is_down_is_reported_with_the_margin(sqlite):
    def facts(*nodes_down: str, members: int) -> str:
        found = findings(sqlite, QueueStatus(0, 1, 0, nodes_down, members))
        return with_code(found, "broker-nodes-down")[0].facts

    assert "Online: 2 of 3. If 1 more fails, the queue stops." in facts("b", members=3)
    assert "Online: 4 of 5. If 2 more fail, the queue stops." in facts("b", members=5)
    assert facts("b", "c", members=3).endswith("The queue is stopped until 2 are online.")
