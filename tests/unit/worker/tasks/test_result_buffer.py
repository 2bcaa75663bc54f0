"""Results wait in memory until the database takes them, in transactions of a bounded size."""

from types import SimpleNamespace
from unittest.mock import patch

import pytest

from persistence.batches.batch import Batch
from persistence.engine.errors import DatabaseUnavailable
from tests.support.batch_harness import unwritable
from worker.tasks.attempt import FinishedAttempt, Succeeded
from worker.tasks.result_buffer import (
    MAX_ATTEMPTS_PER_TRANSACTION,
    MAX_FOLLOW_UPS_PER_TRANSACTION,
    ResultBuffer,
    count_for_one_transaction,
)

MOST = MAX_FOLLOW_UPS_PER_TRANSACTION


@pytest.mark.parametrize(
    ("follow_up_counts", "count"),
    [
        ([0] * (MAX_ATTEMPTS_PER_TRANSACTION + 1), MAX_ATTEMPTS_PER_TRANSACTION),
        ([MOST - 1, 1, 0], 3),
        ([MOST - 1, 1, 1], 2),
        ([MOST + 1, 0], 1),
    ],
)
def test_a_transaction_takes_the_first_attempts_that_fit_and_at_least_one(follow_up_counts, count):
    attempts = [FinishedAttempt(None, Succeeded([None] * each)) for each in follow_up_counts]
    assert count_for_one_transaction(attempts) == count


def test_a_result_stays_through_an_outage_and_is_reported_once_it_is_committed(harness):
    states = []
    reporter = SimpleNamespace(report=lambda _, state: states.append(state))
    buffer = ResultBuffer(harness.component, reporter, report_alive=lambda: None)
    task = harness.claim()
    buffer.add([FinishedAttempt(task, Succeeded([]))])
    with patch.object(Batch, "commit", unwritable), pytest.raises(DatabaseUnavailable):
        buffer.record_all()
    assert (buffer.tasks, states) == ([task], [])

    buffer.record_all()
    assert (buffer.tasks, states, harness.task()) == ([], ["applied"], None)
