"""Commands whose changes the database has refused."""

import pytest
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.engine.errors import StatementRefused
from persistence.tables import retries
from tests.support.batch_harness import BatchHarness, failing
from tests.support.component import rows
from tests.support.messages import CREATE, UPDATE, read, update
from tests.support.triggers import refuse


@pytest.fixture
def harness(sqlite: Database) -> BatchHarness:
    return BatchHarness(sqlite)


def test_the_letter_says_what_the_database_said_and_the_log_does_not(harness):
    refuse(harness.database, "UPDATE ON sample_things")  # its trigger says: no
    received = read(UPDATE, update(harness.thing(), "blue"))
    harness.sabotage(failing(), max_attempts=1)
    with pytest.raises(StatementRefused) as refused:
        harness.apply(received)
    with capture_logs() as logs:
        harness.processor.fail_attempt([received], refused.value)
    assert harness.letter().reason.endswith(": no")
    assert not any("no" in str(line.get("error")).split() for line in logs)


def test_a_command_that_the_database_refuses_is_tried_again(harness):
    received = read(UPDATE, update(harness.thing(), "blue"))
    assert harness.processor.fail_attempt([received], StatementRefused("too long")).counts == {
        "retrying": 1
    }
    assert len(rows(harness.database, retries)) == 1


def test_a_command_that_the_database_refuses_at_last_is_a_dead_letter(harness):
    received = read(UPDATE, update(harness.thing(), "blue"))
    harness.sabotage(failing(), max_attempts=1)
    assert harness.processor.fail_attempt([received], StatementRefused("too long")).counts == {
        "failed": 1
    }
    assert harness.letter().reason == "StatementRefused: too long"


def test_a_duplicate_that_the_database_refused_stays_a_duplicate(harness):
    received = read(UPDATE, update(harness.thing(), "blue"))
    harness.apply(received)
    assert harness.processor.fail_attempt([received], StatementRefused("too long")).counts == {
        "duplicate": 1
    }


def test_an_unreadable_message_that_the_database_refused_is_a_dead_letter(harness):
    assert harness.processor.fail_attempt(
        [read(CREATE, b"{")], StatementRefused("too long")
    ).counts == {"dead": 1}
