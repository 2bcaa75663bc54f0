"""The benchmark of handlers accepts only a run in which just the applied commands had effects."""

import json
from types import SimpleNamespace

import pytest
from pika import BasicProperties

from benchmarks.handlers.cases import Handler, HandlerCase, Rejections
from benchmarks.handlers.tables import verify_case
from benchmarks.verify import NotDone
from benchmarks.workload import Workload

CASE = HandlerCase(Handler.LEDGER, Rejections.AFTER_WRITE)
WORKLOAD = Workload(commands=2, entities=1)
APPLIED, REJECTED = WORKLOAD.updates


def verify(bookings):
    tables = {
        "inbox": [(APPLIED.command_id, "applied"), (REJECTED.command_id, "rejected")],
        "outbox": [],
        "entities": [(APPLIED.entity_id, APPLIED.value, 2)],
        "bookings": [(each.command_id, each.entity_id, 0) for each in bookings],
    }
    updated = BasicProperties(type="entity.Updated", headers={"aggregate-version": 2})
    events = [
        (updated, json.dumps({"command_id": APPLIED.command_id, "value": APPLIED.value})),
        (BasicProperties(type="CommandRejected"), json.dumps({"command_id": REJECTED.command_id})),
    ]
    database = SimpleNamespace(rows=lambda query: tables[query.split()[-1]])
    verify_case(CASE, WORKLOAD, database, events, keeps_order=True)


@pytest.mark.parametrize("wrong", [[], [APPLIED, APPLIED], [APPLIED, REJECTED]])
def test_a_booking_that_is_lost_doubled_or_of_a_rejected_command_is_refused(wrong):
    verify([APPLIED])
    with pytest.raises(NotDone, match="the ledger"):
        verify(wrong)
