"""The relay shows integer and text ids as they were sent, in snapshots and in its log."""

import json
from contextlib import closing
from uuid import uuid4

import pytest
from structlog.testing import capture_logs

from persistence.operations.replays import SnapshotRequest, insert_replay_or_snapshot_row
from persistence.relay_session import RelaySession
from persistence.tables import dead_letters, operations, outbox
from tests.support.component import rows
from tests.support.natural_ids import IDS, Warehouse
from worker.amqp.publisher import PublishStatus
from worker.operations.replaying import replay_dead_letter
from worker.relay.snapshot_source import SnapshotSource
from worker.relay.unsendable import give_up_message

MAX_PAGES = 100


@pytest.fixture
def warehouse(database):
    return Warehouse(database)


def publish_snapshot(warehouse, page_size):
    """Request a snapshot of all kinds, and return its messages without the last one."""
    row = SnapshotRequest("late", "c", {}).to_operation_row("tests", "ann", uuid4(), list(IDS))
    now = warehouse.database.now()
    with warehouse.database.engine.begin() as connection:
        insert_replay_or_snapshot_row(connection, now, row)
    confirmed = PublishStatus("", "late", None)
    confirmed.confirmed = True
    published = []
    with closing(SnapshotSource(warehouse.component)) as source:
        for _ in range(MAX_PAGES):
            page = source.read(None, page_size)
            assert page, rows(warehouse.database, operations)[0]["reason"]
            if page[0].message.type == "SnapshotSent":
                return published
            source.settle(None, [(item, confirmed) for item in page], 0.0)
            published += [item.message for item in page]
    raise AssertionError("The snapshot does not end.")


@pytest.mark.parametrize("page_size", [1, 5])
def test_a_snapshot_has_each_stored_and_removed_aggregate_once(warehouse, page_size):
    removed_ids = {"article": IDS["article"][::2], "invoice": IDS["invoice"][1::2], "parcel": [7]}
    for kind, ids in IDS.items():
        warehouse.create(kind, ids)
        warehouse.remove(kind, removed_ids[kind])

    messages = publish_snapshot(warehouse, page_size)

    sent = [
        (one.type, one.headers["aggregate-id"], json.loads(one.body).get("id")) for one in messages
    ]
    assert sent == [
        (f"{kind}.Snapshot", str(id), None if id in removed_ids[kind] else id)
        for kind, ids in IDS.items()
        for id in sorted(ids)
    ]


@pytest.mark.parametrize(("kind", "aggregate_id"), [("article", "Žofie"), ("invoice", 0)])
def test_an_unsendable_event_is_logged_with_its_id_and_goes_back(warehouse, kind, aggregate_id):
    warehouse.create(kind, [aggregate_id])
    (before,) = rows(warehouse.database, outbox)
    with RelaySession(warehouse.database, "tests") as session:
        (row,) = session.read_oldest(1)

    with capture_logs() as lines:
        give_up_message(warehouse.component, row, "event", "why")
    (letter,) = rows(warehouse.database, dead_letters)
    replay_dead_letter(warehouse.component, letter["id"], "ann")

    assert [line["aggregate_id"] for line in lines] == [aggregate_id]
    (after,) = rows(warehouse.database, outbox)
    assert (after["aggregate_id"], after["headers"]) == (before["aggregate_id"], before["headers"])
