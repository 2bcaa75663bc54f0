"""When a consumer subscribes to a foreign queue, with a clock and a broker that tests control."""

from dataclasses import replace
from types import SimpleNamespace
from uuid import uuid4

import pytest
from structlog.testing import capture_logs

from persistence.processes.reports import (
    ForeignQueueReport,
    SubscriptionReport,
    store_status_report,
)
from tests.support.component import component
from tests.unit.worker.consumer.test_takeover import SIGN
from worker.amqp.topology import DeclarationStatus
from worker.consumer import foreign_queue
from worker.runtime.activity import Activity
from worker.runtime.declaring import Declarer

FOR_EVER = 1000
NO_OUTAGE = SimpleNamespace(seconds=0)


@pytest.fixture
def subscribe(sqlite, monkeypatch):
    """Return a function that waits, and returns its seconds and what was logged."""
    clock = [0.0]
    monkeypatch.setattr(foreign_queue, "monotonic", lambda: clock[0])
    monkeypatch.setattr(foreign_queue, "ForeignQueueIntake", lambda *arguments: arguments)

    def wait(count_at, exists=True, outage=NO_OUTAGE):
        def inspect(_broker, queue):
            return DeclarationStatus(queue, exists, 0, count_at(clock[0]))

        monkeypatch.setattr(foreign_queue, "inspect_declaration", inspect)
        queue = foreign_queue.ForeignQueue(
            component(sqlite), "old", Activity(), outage, Declarer(is_needed=False)
        )
        with capture_logs() as logs:
            while clock[0] < FOR_EVER and not queue.subscribe_if_free(None):
                clock[0] += 0.25
        return clock[0], " ".join(line["event"] for line in logs)

    return wait


def test_the_two_seconds_begin_again_with_each_consumer(subscribe):
    seconds, logged = subscribe(lambda now: int(now < 5 or 6 <= now < 7))
    assert seconds == 9
    assert logged == "waiting until the queue's other consumer stops"


def test_nothing_is_taken_in_an_outage(subscribe):
    assert subscribe(lambda _: 0, outage=SimpleNamespace(seconds=1)) == (FOR_EVER, "")


def test_without_the_right_to_count_it_warns_and_subscribes(subscribe):
    seconds, logged = subscribe(lambda _: 0, exists=None)
    assert seconds == 2
    assert "cannot count" in logged


@pytest.mark.parametrize(
    ("predecessors", "is_limited"),
    [
        ([], False),
        ([ForeignQueueReport("old", "occupied")], False),
        ([ForeignQueueReport("other", "read", 1.0)], False),
        ([ForeignQueueReport("old", "read", 1.0)], True),
        ([ForeignQueueReport("old", "read", 1.0), ForeignQueueReport("old", "occupied")], True),
        ([ForeignQueueReport("old", "", 2.0, True), ForeignQueueReport("old", "", 1.0)], False),
        ([ForeignQueueReport("old", "", 1.0, True), ForeignQueueReport("old", "", 2.0)], True),
    ],
)
def test_only_a_consumer_that_may_be_ours_is_waited_out(
    sqlite, subscribe, predecessors, is_limited
):
    store_status_report(sqlite, "tests", SIGN)
    for each in predecessors:
        report = SubscriptionReport(None, [], queues=[each])
        store_status_report(sqlite, "tests", replace(SIGN, id=uuid4(), subscriptions=report))
    seconds, logged = subscribe(lambda _: 1)
    limit = 3 * component(sqlite).settings.heartbeat
    assert seconds == pytest.approx(limit if is_limited else FOR_EVER, abs=0.5)
    assert ("the order is not certain" in logged) == is_limited
