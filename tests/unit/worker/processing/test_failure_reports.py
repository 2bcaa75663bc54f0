"""What the log, the row and the outcome say about a failed attempt."""

import json
from unittest.mock import ANY, patch
from uuid import uuid4

import pytest
from structlog.testing import capture_logs

from domain.messages import Command
from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable, StatementRefused
from persistence.tables import outbox, retries
from tests.support.batch_harness import BatchHarness, Bug, failing, unwritable
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, create, read, update


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_a_failed_attempt_is_a_warning(harness):
    received = read(UPDATE, update(harness.thing(), "bug"))
    harness.sabotage(failing("bug"))
    with capture_logs() as logs:
        harness.apply(received)
    (warning,) = [line for line in logs if line["log_level"] == "warning"]
    (row,) = rows(harness.database, retries)
    assert warning == {
        "event": "attempt failed",
        "log_level": "warning",
        "type": UPDATE,
        "command_id": received.command_id,
        "aggregate_id": received.command.thing_id,
        "correlation_id": received.command_id,
        "attempt": 1,
        "error": "Bug",
        "file": ANY,
        "line": ANY,
        "see": f"python -m worker command {received.command_id}",
        "next_at": row["due_at"].isoformat(),
    }


def test_the_traceback_of_a_failed_attempt_is_said_at_debug(harness):
    harness.sabotage(failing("bug"))
    with capture_logs() as logs:
        harness.apply(received := read(UPDATE, update(harness.thing(), "bug")))
    (line,) = [line for line in logs if line["event"] == "traceback"]
    assert (line["log_level"], line["command_id"]) == ("debug", received.command_id)
    assert "in sabotage" in line["traceback"]
    assert line["traceback"].endswith("\nBug")  # without its words, which may be a sender's


def test_who_writes_the_handler_is_told_at_once_what_is_wrong_and_where(harness, monkeypatch):
    def sabotage(command: Command) -> None:
        raise Bug("what a sender wrote")

    monkeypatch.setattr("worker.processing.log_lines.IS_STARTED_BY_DEV", True)
    harness.sabotage(sabotage)
    with capture_logs() as logs:
        harness.apply(read(UPDATE, update(harness.thing(), "bug")))
    told, failed = [line for line in logs if line["log_level"] == "warning"]
    assert "in sabotage" in told["traceback"]
    assert told["traceback"].endswith("Bug: what a sender wrote\n")
    assert failed["event"] == "attempt failed"


def test_the_last_attempt_is_a_warning_that_says_so(harness):
    harness.sabotage(failing("bug"), max_attempts=1)
    with capture_logs() as logs:
        harness.apply(read(UPDATE, update(harness.thing(), "bug")))
    (warning,) = [line for line in logs if line["log_level"] == "warning"]
    assert warning["event"] == "attempt failed, command given up"
    assert (warning["attempt"], warning["error"], "next_at" in warning) == (1, "Bug", False)


def test_the_retry_has_the_error_in_one_harmless_line(harness):
    def sabotage(command: Command) -> None:
        raise Bug("first\x1b[2J line\nsecond line")

    harness.sabotage(sabotage)
    harness.apply(read(CREATE, create()))
    (row,) = rows(harness.database, retries)
    assert row["error"].startswith(
        r"Bug: first\x1b[2J line (at processing/test_failure_reports.py:"
    )


def test_the_error_of_a_retry_is_kept_up_to_a_kilobyte(harness):
    def sabotage(command: Command) -> None:
        raise Bug("\x1b" * 10_000)

    harness.sabotage(sabotage)
    harness.apply(read(CREATE, create()))
    (row,) = rows(harness.database, retries)
    assert len(row["error"]) == 1024


def test_a_crash_is_a_warning(harness):
    with capture_logs() as logs:
        harness.processor.fail([received := read(CREATE, create())])
    (warning,) = [line for line in logs if line["log_level"] == "warning"]
    assert (warning["event"], warning["command_id"]) == ("command given up", received.command_id)


def test_what_is_not_committed_is_not_said(harness):
    received = read(UPDATE, update(harness.thing(), "bug"))
    harness.sabotage(failing("bug"))
    with (
        capture_logs() as logs,
        patch.object(Batch, "write", unwritable),
        pytest.raises(DatabaseUnavailable),
    ):
        harness.apply(received)
    assert [line for line in logs if line["log_level"] == "warning"] == []
    assert [line for line in logs if line["event"] == "traceback"] == []


SECRETS = "postgresql://shop:hunter2@10.0.0.7/shop: SELECT salary FROM staff"


KEPT = SECRETS.replace("hunter2", "***")


@pytest.mark.parametrize("reply_to", [None, "sender"])
@pytest.mark.parametrize(
    "raised", [Bug(SECRETS), KeyError(SECRETS), OSError(2, SECRETS, "/etc/passwd")], ids=repr
)
def test_an_outcome_reveals_no_details_of_a_bug(harness, raised, reply_to):
    def sabotage(command: Command) -> None:
        raise raised

    harness.sabotage(sabotage, max_attempts=1)
    harness.apply(read(CREATE, create(), reply_to=reply_to))
    assert KEPT in harness.letter().reason
    assert KEPT in harness.letter().traceback
    for row in rows(harness.database, outbox):
        assert json.loads(row["body"])["reason"] == "It could not be applied; attempts: 1."
        assert not any(word in str(row) for word in ("hunter2", "SELECT", "passwd", "Bug", "Error"))


def test_an_outcome_reveals_no_database_error_text(harness):
    harness.sabotage(failing(), max_attempts=1)
    harness.processor.fail_attempt([read(CREATE, create())], StatementRefused(SECRETS))
    assert harness.letter().reason == f"StatementRefused: {KEPT}"
    assert [body["reason"] for body in harness.bodies()] == [
        "It could not be applied; attempts: 1."
    ]


def test_a_batch_holds_no_more_than_a_hundred_exceptions(harness, monkeypatch):
    batch = [read(CREATE, create(uuid4())) for _ in range(103)]

    def sabotage(command: Command) -> None:
        raise Bug

    harness.sabotage(sabotage)
    monkeypatch.setattr("worker.processing.transaction.monotonic", lambda: 0.0)  # Time is never up.
    result = harness.processor.apply(batch)
    assert len(harness.processor.unreported_errors) == 100
    assert list(result.unfinished) == batch[100:]
