"""A decimal may have as many digits as its foreign `Numeric` column."""

from dataclasses import make_dataclass
from decimal import Decimal
from typing import Annotated

import pytest
import sqlalchemy as sa

from domain import Meta
from persistence import Mapping
from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import MappingError
from persistence.schema.migrating import migrate
from persistence.schema.without_migrations import create_foreign_tables
from tests.sample.with_long_decimals import VAULTS
from worker.testing import Wire

NEARLY_FULL = "99999999999999999999.999999999999999998"
FULL = "99999999999999999999.999999999999999999"


def test_all_digits_arrive_in_events_and_columns(postgresql_database: str) -> None:
    with Database(postgresql_database) as database:
        create_foreign_tables(database, [VAULTS])
        migrate(database)
        wire = Wire(database, "tests.sample.with_long_decimals")
        (first,) = wire.deliver("Mined", f'{{"vault_id": 7, "amount": {NEARLY_FULL}}}')
        (second,) = wire.send("vault.Fill", vault_id=7, amount="0.000000000000000001")
        (too_long,) = wire.send("vault.Fill", vault_id=7, amount=f"{FULL}9")
        rows = database.read(sa.text("SELECT balance, turnover FROM vaults"))

    assert first.body["latest"] == {"amount": NEARLY_FULL}
    assert second.body["balance"] == second.body["turnover"] == FULL
    assert too_long.type == "CommandFailed"
    assert list(map(tuple, rows)) == [(Decimal(FULL), Decimal(FULL))]


def test_a_column_of_our_own_has_at_most_18_digits() -> None:
    dto = make_dataclass("PurseDTO", [("sum", Annotated[Decimal, Meta(digits=19, places=3)])])
    table = sa.Table("purses", metadata)
    try:
        with pytest.raises(MappingError, match=r"PurseDTO\.sum has no column: .* at most 18"):
            Mapping(dto, table)
    finally:
        metadata.remove(table)
