"""The benchmark of orders accepts only a run in which each order came to its own end, once."""

import json

import pytest
from pika import BasicProperties

from benchmarks.orders.measure import OrderMeasurement, verify_events, verify_orders
from benchmarks.orders.workload import Order, orders
from benchmarks.report import sheets
from benchmarks.results import Results
from benchmarks.throughput import Measurement
from benchmarks.verify import NotDone

SENT = [Order("a", has_card=True), Order("b", has_card=False)]


def event(order_id, name):
    return BasicProperties(type=f"order.{name}"), json.dumps({"order_id": order_id}).encode()


def test_every_tenth_order_has_no_card():
    assert [order.has_card for order in orders(20)] == 2 * (9 * [True] + [False])


@pytest.mark.parametrize("wrong", [[], [("a", "expired", 2)], [("a", "paid", 3)]])
def test_an_order_that_is_lost_expired_or_paid_twice_is_refused(wrong):
    verify_orders(SENT, [("b", "expired", 2), ("a", "paid", 2)])
    with pytest.raises(NotDone, match="the orders differ"):
        verify_orders(SENT, [("b", "expired", 2), *wrong])


def test_a_repeated_event_is_refused():
    events = [event("a", "Placed"), event("b", "Placed"), event("a", "Paid"), event("b", "Expired")]
    verify_events(SENT, events)
    with pytest.raises(NotDone, match="not two for each order"):
        verify_events(SENT, [*events, events[0]])


def test_the_cpu_time_includes_the_servers_and_is_compared_with_pgqueuer():
    ours = Measurement(4, 2000, {"consumer": 1, "broker": 1, "database": 1}, {})
    peer = Measurement(5, 2000, {"worker": 2, "database": 2}, {})
    rounds = {
        "ours": [OrderMeasurement(ours, {0: 0.045, 1: 0.08})],
        "pgqueuer": [OrderMeasurement(peer, {0: 0.03, 1: 0.04})],
    }
    (sheet,) = sheets(Results(orders=rounds))
    assert sheet.lines[0] == ["ours", "500", "1.50", "0.75", "45.0", "1.50", "80.0", "2.00"]
