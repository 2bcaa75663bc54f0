"""A snapshot misses no aggregate, whatever changes while it runs."""

import json
from collections.abc import Iterator
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import event, text
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.operations.replays import (
    OperationStore,
    SnapshotRequest,
    insert_replay_or_snapshot_row,
)
from persistence.stored_messages import OutgoingMessage
from persistence.tables import outbox
from tests.sample.order_table import metadata
from tests.support.messages import message
from tests.support.orders import orders_component
from worker.amqp.publisher import PublishStatus
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.relay.snapshot_source import SnapshotMessage, SnapshotSource

MAX_PAGES = 20
UNUSED_SESSION: Any = None


class Shop:
    """Orders with the ids 1 to 4, of which 1 and 3 are removed, and a source of snapshots."""

    def __init__(self, database: Database) -> None:
        metadata.create_all(database.engine)
        self.database = database
        self.component = orders_component(database, lambda command, session: None)
        self.source = SnapshotSource(self.component)
        self.published: list[SnapshotMessage] = []
        self.apply("Place", 1, 2, 3, 4)
        self.apply("Close", 1, 3)

    def apply(self, name: str, *numbers: int) -> None:
        decoder = CommandDecoder(self.component.codec, 10_000)
        bodies = [{"command_id": str(uuid4()), "order_id": str(UUID(int=n))} for n in numbers]
        batch = [decoder.decode(message(f"order.{name}", body)) for body in bodies]
        assert Processor(self.component).apply(batch).counts == {"applied": len(numbers)}

    def begin_snapshot(self, *kinds: str, correlation_id: str = "c") -> int:
        request = SnapshotRequest("late", correlation_id, {})
        row = request.to_operation_row("tests", "ann", uuid4(), kinds)
        now = self.database.now()
        with self.database.engine.begin() as connection:
            return insert_replay_or_snapshot_row(connection, now, row)

    def store_reply(self, correlation_id: str) -> None:
        reply = OutgoingMessage("SnapshotBegun", "{}", "1", correlation_id, 0, {})
        row = {"component": "tests", "reply_to": "late", **reply._asdict()}
        with self.database.engine.begin() as connection:
            connection.execute(outbox.insert(), row)

    def publish_page(self, size: int = 1) -> None:
        page = self.source.read(UNUSED_SESSION, size)
        confirmed = PublishStatus("", "late", None)
        confirmed.confirmed = True
        if page:
            self.source.settle(UNUSED_SESSION, [(item, confirmed) for item in page], 0.0)
        self.published += page

    def finish(self, size: int = 1) -> dict[str, int]:
        """Publish the rest of a snapshot, and return the counts in its last message."""
        for _ in range(MAX_PAGES):
            self.publish_page(size)
            if self.published and self.published[-1].message.type == "SnapshotSent":
                return json.loads(self.published.pop().message.body)["aggregates"]
        raise AssertionError("The snapshot does not end.")

    @property
    def ids(self) -> list[int]:
        return [UUID(item.headers["aggregate-id"]).int for item in self.published]


@pytest.fixture
def shop(database: Database) -> Iterator[Shop]:
    shop = Shop(database)
    yield shop
    shop.source.close()


@pytest.fixture
def shop_on_postgresql(postgresql: Database) -> Iterator[Shop]:
    shop = Shop(postgresql)
    yield shop
    shop.source.close()


@pytest.mark.parametrize("page_size", [1, 3])
def test_stored_and_removed_aggregates_are_sent_in_the_order_of_their_ids(shop, page_size):
    shop.begin_snapshot("order")

    assert shop.finish(page_size) == {"order": 4}
    assert shop.ids == [1, 2, 3, 4]
    assert ["aggregate-removed" in item.headers for item in shop.published] == [True, False] * 2


def test_a_snapshot_that_waits_for_its_reply_holds_up_no_other(shop, monkeypatch):
    # In a busy relay, a postponement may be over by the next turn.
    monkeypatch.setattr("worker.relay.snapshot_source.SNAPSHOT_REQUEST_POLL_SECONDS", 0)
    shop.begin_snapshot("order", correlation_id="waiting")
    shop.store_reply("waiting")
    shop.begin_snapshot("order", correlation_id="ready")

    assert shop.finish() == {"order": 4}
    assert {item.message.correlation_id for item in shop.published} == {"ready"}


def test_waiting_snapshots_share_one_search_of_the_replies(shop, monkeypatch):
    monkeypatch.setattr("worker.relay.snapshot_source.SNAPSHOT_REQUEST_POLL_SECONDS", 0)
    for name in "abc":
        shop.begin_snapshot("order", correlation_id=name)
        shop.store_reply(name)
    statements = []
    engine = shop.source._database.engine
    event.listen(engine, "before_cursor_execute", lambda *call: statements.append(call[2]))

    for _ in range(9):
        shop.publish_page()

    by_id = ["outbox.id =" in each for each in statements if "FROM outbox" in each]
    assert (shop.published, by_id) == ([], [False] + [True] * 8)
    with shop.database.engine.begin() as connection:
        connection.execute(outbox.delete().where(outbox.c.correlation_id == "b"))
    assert shop.finish() == {"order": 4}
    assert {item.message.correlation_id for item in shop.published} == {"b"}


def test_a_removed_aggregate_that_is_created_again_meanwhile_is_not_missed(shop):
    shop.begin_snapshot("order")
    shop.publish_page()
    shop.apply("Place", 1, 3)
    shop.apply("Close", 2)

    assert shop.finish() == {"order": 4}
    assert sorted(shop.ids) == [1, 2, 3, 4]


def test_an_aggregate_that_changes_tables_while_its_page_is_read_is_not_missed(shop):
    changes = [("Place", 1), ("Close", 2)]

    def change_after_first_query(connection, cursor, statement, *_):
        while changes and statement.startswith("SELECT") and "orders" in statement:
            shop.apply(*changes.pop())

    shop.begin_snapshot("order")
    engine = shop.source._database.engine
    event.listen(engine, "after_cursor_execute", change_after_first_query)

    assert shop.finish(size=10) == {"order": 4}
    assert changes == []
    assert shop.ids == [1, 2, 3, 4]


@pytest.mark.parametrize("are_removed", [False, True])
def test_a_snapshot_that_was_sent_in_two_passes_so_far_starts_again(shop, are_removed):
    two_passes = {
        "command_id": str(uuid4()),
        "left": ["order"],
        "counts": {"order": 2},
        "after": str(UUID(int=2)),
        "are_removed": are_removed,
    }
    OperationStore(shop.database, "tests").update(shop.begin_snapshot("order"), snapshot=two_passes)

    assert shop.finish() == {"order": 4}
    assert shop.ids == [1, 2, 3, 4]


@pytest.mark.parametrize("table", ["sample_orders", "removed"])
def test_the_relay_does_not_wait_for_a_locked_table(shop_on_postgresql, table):
    shop = shop_on_postgresql
    shop.begin_snapshot("order")

    with shop.database.engine.begin() as connection, capture_logs() as logs:
        connection.execute(text(f"LOCK TABLE {table}"))
        shop.publish_page()

    (log,) = logs
    assert log["event"] == "snapshots wait for the database"
    assert "could not obtain lock" in log["error"]  # A wait would end with "lock timeout".


def test_other_locks_are_waited_for_only_briefly(shop_on_postgresql):
    database = shop_on_postgresql.source._database
    assert database.read(text("SHOW lock_timeout")) == [("20ms",)]


def test_a_locked_table_does_not_delay_a_snapshot_of_another_kind(shop_on_postgresql):
    shop = shop_on_postgresql
    shop.begin_snapshot("thing")
    shop.begin_snapshot("order")

    with shop.database.engine.begin() as connection:
        connection.execute(text("LOCK TABLE sample_things"))
        shop.publish_page()
        assert shop.published == []
        shop.publish_page()

    assert len(shop.published) == 1
