"""Money that moves between shards as the manual shows arrives once, also after a restore."""

import sqlite3
from contextlib import closing
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample import with_transfers
from tests.support.foreign import SentCommand
from tests.support.shards import HIGH_BOXES, LOW_BOXES, two_shards
from tests.support.waiting import wait_for

PAYER = HIGH_BOXES[0]
PAYEE = LOW_BOXES[0]


@pytest.fixture
def shards(amqp_url, postgresql_copies, migrated_sqlite_url, tmp_path):
    with two_shards(amqp_url, (postgresql_copies().url, migrated_sqlite_url), tmp_path) as shards:
        for shard in shards:
            with Database(shard.database_url) as database:
                with_transfers.make_table(database.engine)
        yield shards


def transfer(cents):
    body = {"command_id": str(uuid4()), "wallet_id": PAYER, "to_id": PAYEE, "cents": cents}
    return SentCommand("wallet.Transfer", body)


def balance(shard):
    table = with_transfers.WALLET.mapping.table.name
    return sum(cents for (cents,) in shard.query(f"SELECT cents FROM {table}"))


def copy_database(source, target):
    with closing(sqlite3.connect(source)) as old, closing(sqlite3.connect(target)) as new:
        old.backup(new)


def test_a_transfer_that_is_repeated_after_a_restore_is_paid_once(shards, tmp_path):
    payees, payers = shards
    settings = {
        "AGGREGATES": with_transfers.__name__,
        "EVENT_EXCHANGE": payers.exchange,
    }
    database = payers.database_url.removeprefix("sqlite:///")
    copy_database(database, tmp_path / "backup.db")
    subscriber = payers.subscriber()
    payees.call("declare", **settings)
    payees.start("consume", **settings)
    payers.work(**settings)
    lost = transfer(100)
    payers.sender().send([lost])
    wait_for(lambda: balance(payees) == 100, "the deposit")

    payers.stop("consume")
    payers.stop("relay")
    copy_database(tmp_path / "backup.db", database)
    assert balance(payers) == 0
    payers.work(**settings)
    # The first takes the version number of the lost one, and the last shows that all have arrived.
    payers.sender().send([transfer(20), lost, transfer(3)])
    wait_for(lambda: balance(payees) % 10 == 3, "the last deposit")

    assert (balance(payers), balance(payees)) == (-123, 123)
    wait_for(lambda: len(subscriber.of_type("wallet.Withdrawn")) == 4, "an event for the repeat")
