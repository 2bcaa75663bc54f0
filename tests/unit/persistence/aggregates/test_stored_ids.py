"""A snapshot's pages find every id, whatever a custom type or another program has stored."""

from random import Random
from uuid import UUID

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import registry

from persistence.aggregates.stored_ids import SortedIdReader
from tests.support.custom_types import UuidText

CHANCE = Random(1)
IDS = sorted(UUID(int=CHANCE.getrandbits(128)) for _ in range(100))
LAST_ID = UUID("f" * 32)


class Prefixed(sa.TypeDecorator):
    impl = sa.String(40)
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return f"Ord-{value}"

    def process_result_value(self, value, dialect):
        return UUID(value[4:])


@pytest.fixture
def connection(database):
    with database.engine.connect() as connection:
        yield connection


def reader_of(connection, id_type):
    dto_class = type("DTO", (), {})
    table = sa.Table("sorted_ids", sa.MetaData(), sa.Column("id", id_type, primary_key=True))
    registry().map_imperatively(dto_class, table)
    table.create(connection)
    connection.execute(table.insert(), [{"id": each} for each in IDS])
    return SortedIdReader(dto_class)


def test_a_row_of_another_spelling_that_comes_later_hides_no_others(connection):
    reader = reader_of(connection, UuidText)
    found = reader.read(connection, None, 1)
    connection.exec_driver_sql(f"INSERT INTO sorted_ids VALUES ('{str(LAST_ID).upper()}')")
    for _ in IDS:
        found += reader.read(connection, found[-1], 1)
    assert found == [*IDS, LAST_ID]


def test_a_page_of_ids_with_a_prefix_does_not_read_all(connection):
    reader = reader_of(connection, Prefixed)
    reader.read(connection, None, 10)
    statements = []
    sa.event.listen(connection, "before_cursor_execute", lambda *call: statements.append(call[2]))
    assert reader.read(connection, IDS[9], 10) == IDS[10:20]
    (statement,) = statements
    assert "LIMIT" in statement


def test_a_row_with_another_prefix_hides_no_others(connection):
    reader = reader_of(connection, Prefixed)
    connection.exec_driver_sql(f"INSERT INTO sorted_ids VALUES ('ORD-{LAST_ID}')")
    assert reader.read(connection, None, 10) == IDS[:10]
