"""Our own tables get many rows by a binary COPY, which a column of another type refuses."""

from uuid import uuid4

import pytest

from persistence.engine.bulk import MIN_ROWS_FOR_COPY
from tests.support.checker import check
from tests.support.foreign import create
from tests.support.waiting import wait_for


@pytest.mark.parametrize(
    "change",
    [
        "outbox ALTER headers TYPE jsonb",
        pytest.param("inbox ALTER attempt TYPE bigint", marks=pytest.mark.long),
    ],
)
def test_a_column_of_another_type_costs_time_only(system, change):
    system.execute(f"ALTER TABLE {change}")
    subscriber, sent = (
        system.subscriber(),
        [create(str(uuid4())) for _ in range(6 * MIN_ROWS_FOR_COPY)],
    )
    system.sender().send(sent)  # before the consumer starts, so that its batches are large
    system.start("consume")
    system.start("relay")
    wait_for(lambda: subscriber.distinct() == len(sent), "all events", 60)
    wait_for(lambda: system.count("outbox") == 0, "an empty outbox")
    assert system.count("inbox", "status = 'applied' AND attempt = 1") == len(sent)
    assert check(system, sent, subscriber.heard).problems == []
