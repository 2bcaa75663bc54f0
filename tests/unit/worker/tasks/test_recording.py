"""What the result of an attempt makes of its task, on both databases."""

from datetime import timedelta

import pytest

from persistence.tables import dead_letters, inbox, retries
from persistence.waiting.tasks.claims import UNKNOWN_RESULT_NOTICE
from persistence.waiting.tasks.pauses import pause_type, resume_type
from tests.support.component import rows
from tests.unit.worker.tasks.harness import CHARGE
from worker.tasks.attempt import AttemptFailed, Deferred, FailedForGood, Succeeded

SUCCESS = Succeeded([])
FAILURE = AttemptFailed.from_error(ConnectionError("No answer"))
REJECTION = FailedForGood("rejected", "card-blocked: No.", "Traceback of the rejection")
AT_ONCE = Deferred(timedelta(0))
IS_WAITING = inbox.c.status == "retrying"


def test_a_task_is_tried_until_retry_for_ends(harness):
    assert harness.attempt(FAILURE) == "retrying"
    harness.now += harness.retry_for - timedelta(seconds=1)
    assert harness.attempt(FAILURE) == "retrying"
    assert harness.due_in() == timedelta(seconds=1)
    assert harness.attempt(FAILURE) == "failed"
    reason = f"ConnectionError: No answer. {UNKNOWN_RESULT_NOTICE}"
    assert harness.dead_letters() == [("failed", reason)]


@pytest.mark.parametrize("earlier", ["nothing", "failure", "crash"])
def test_a_rejection_ends_the_task_and_does_not_deny_the_work_of_an_earlier_attempt(
    harness, earlier
):
    if earlier == "failure":
        harness.attempt(FAILURE)
    if earlier == "crash":
        harness.claim()
    assert harness.attempt(REJECTION) == "failed"
    ((kind, reason),) = harness.dead_letters()
    assert kind == "rejected"
    assert reason.endswith(UNKNOWN_RESULT_NOTICE) == (earlier != "nothing")
    assert rows(harness.database, dead_letters)[0]["traceback"] == REJECTION.traceback
    assert (harness.task(), harness.is_given_up()) == (None, True)


def test_deferrals_do_not_lengthen_the_delay_after_a_failure(harness):
    assert [harness.attempt(AT_ONCE) for _ in range(2)] == ["deferred"] * 2
    harness.attempt(FAILURE)
    assert harness.due_in() < timedelta(seconds=100)


@pytest.mark.parametrize(
    ("last", "errors"), [(SUCCESS, []), (FAILURE, ["ConnectionError"]), (AT_ONCE, ["RetryLater"])]
)
def test_after_a_deferral_beyond_retry_for_the_next_attempt_is_the_last(harness, last, errors):
    after = 2 * harness.retry_for
    assert harness.attempt(Deferred(after)) == "deferred"
    assert harness.due_in() == after
    harness.attempt(last)
    assert harness.task() is None
    assert [reason.partition(":")[0] for _, reason in harness.dead_letters()] == errors
    assert harness.is_given_up() == bool(errors)


def test_a_deferred_task_that_is_run_early_keeps_the_rest_of_its_time(harness):
    harness.attempt(Deferred(2 * harness.retry_for))
    harness.database.write(retries.update().values(task_due_at=harness.now))
    states = [harness.attempt(result) for result in (FAILURE, AT_ONCE, SUCCESS)]
    assert states == ["retrying", "deferred", "applied"]


def test_paused_time_does_not_count_against_retry_for(harness):
    harness.attempt(FAILURE)
    pause_type(harness.database, "tests", CHARGE)
    harness.now += 2 * harness.retry_for
    resume_type(harness.database, "tests", CHARGE)
    assert harness.attempt(FAILURE) == "retrying"
    harness.now += harness.retry_for
    assert harness.attempt(FAILURE) == "failed"


def test_after_its_lease_a_failure_does_not_count_but_a_success_does_once(harness):
    first, second, third = (harness.claim() for _ in range(3))
    assert harness.record(first, REJECTION) == "duplicate"
    assert harness.record(second, SUCCESS) == "applied"
    assert harness.record(third, SUCCESS) == "duplicate"
    assert harness.dead_letters() == []


@pytest.mark.parametrize(("result", "state"), [(SUCCESS, "applied"), (REJECTION, "failed")])
def test_a_task_without_an_inbox_entry_ends_all_the_same(harness, result, state):
    harness.database.write(inbox.delete().where(IS_WAITING))
    assert harness.attempt(result) == state
    assert harness.task() is None


def test_a_row_whose_task_has_ended_is_deleted_and_its_result_is_dropped(harness):
    harness.database.write(inbox.update().where(IS_WAITING).values(status="failed"))
    assert harness.attempt(SUCCESS) == "duplicate"
    assert harness.task() is None
