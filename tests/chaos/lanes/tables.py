"""The tables of tills, and those that tills and purses both write."""

from sqlalchemy import (
    BigInteger,
    CheckConstraint,
    Column,
    Engine,
    Integer,
    MetaData,
    Table,
    Text,
    func,
    insert,
)

from tests.chaos.lanes.traffic import PAIRED_TILLS, PURSES, TILLS, TOTALS
from tests.chaos.services.checker import FIRST_BALANCE
from tests.sample import purses

metadata = MetaData()
tills = Table(
    "tills",
    metadata,
    Column("id", Integer, primary_key=True, autoincrement=False),
    Column("balance", Integer, nullable=False),
    Column("version", Integer, nullable=False),
)
totals = Table(
    "totals",
    metadata,
    Column("id", Integer, primary_key=True, autoincrement=False),
    Column("cents", Integer, nullable=False),
)
lines = Table(
    "lines",
    metadata,
    Column("id", Integer, primary_key=True),
    Column("key", Integer, nullable=False),
    Column("number", Integer, CheckConstraint("number >= 0"), nullable=False),
    # A note has no balance.
    Column("balance", Integer),
    Column("thread", Text, nullable=False),
    # How many threads were in a handler of this kind.
    Column("thread_count", Integer, nullable=False),
    Column("xid", BigInteger, nullable=False, server_default=func.txid_current()),
)


def make_tables(engine: Engine) -> None:
    purses.make_table(engine, len(PURSES))
    metadata.create_all(engine)
    with engine.begin() as connection:
        new_till = insert(tills).values(balance=FIRST_BALANCE, version=1)
        connection.execute(new_till, [{"id": key} for key in (*TILLS, *PAIRED_TILLS)])
        connection.execute(insert(totals).values(cents=0), [{"id": key} for key in TOTALS])
