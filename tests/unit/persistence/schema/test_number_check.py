"""The check that no column would change the numbers of its class."""

from collections.abc import Callable, Iterator
from typing import Any

import pytest
import sqlalchemy as sa

from persistence.columns import ExactDecimal, metadata
from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase
from persistence.schema.number_check import install_number_column_check
from worker.runtime.health import require_schema

MONEY = ExactDecimal(12, 2)
BOTH, SQLITE, POSTGRESQL, NONE = {"sqlite", "postgresql"}, {"sqlite"}, {"postgresql"}, set()


def store_as(database: Database, column_type: Any) -> None:
    table = sa.Table("prices", sa.MetaData(), sa.Column("amount", column_type))
    with database.engine.begin() as connection:
        table.drop(connection, checkfirst=True)
        table.create(connection)


@pytest.fixture
def class_needs() -> Iterator[Callable[[Any], object]]:
    table = sa.Table("prices", metadata)
    yield lambda column_type: table.append_column(sa.Column("amount", column_type))
    metadata.remove(table)


@pytest.mark.parametrize(
    ("stored", "needed", "refused_on"),
    [
        (MONEY, MONEY, NONE),
        (sa.Numeric(12, 2), MONEY, NONE),
        (ExactDecimal(18, 2), MONEY, NONE),
        (sa.Integer(), sa.BigInteger(), NONE),
        (MONEY, ExactDecimal(14, 4), BOTH),
        (ExactDecimal(18, 4), MONEY, SQLITE),
        (ExactDecimal(11, 2), MONEY, POSTGRESQL),
        (ExactDecimal(12, 4), MONEY, BOTH),
        (sa.Integer(), MONEY, BOTH),
        (MONEY, sa.BigInteger(), BOTH),
        (sa.Double(), MONEY, BOTH),
        (MONEY, sa.Double(), BOTH),
        (sa.REAL(), sa.Double(), POSTGRESQL),
        (MONEY, sa.Text(), BOTH),
        (sa.Text(), sa.BigInteger(), BOTH),
    ],
)
def test_the_start_refuses_a_column_that_would_change_numbers(
    database, class_needs, stored, needed, refused_on
):
    store_as(database, stored)
    class_needs(needed)
    if database.engine.dialect.name in refused_on:
        with pytest.raises(
            UnsuitableDatabase, match=r"the column prices\.amount is .* new migration"
        ):
            require_schema(database)
    else:
        require_schema(database)


def test_a_running_process_stops_reading_when_places_change_on_sqlite(sqlite, class_needs):
    store_as(sqlite, MONEY)
    class_needs(MONEY)
    query = sa.text("SELECT * FROM prices")
    with Database(str(sqlite.url)) as running:
        install_number_column_check(running)
        assert running.read(query) == []
        store_as(sqlite, ExactDecimal(18, 4))
        for _ in range(2):
            with pytest.raises(UnsuitableDatabase, match=r"prices\.amount"):
                running.read(query)
        store_as(sqlite, MONEY)
        assert running.read(query) == []
