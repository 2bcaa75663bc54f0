"""The list of aggregates among a million rows."""

from functools import partial

import pytest

from persistence.engine.database import Database
from tests.extended.query_plans.test_large_tables import execute, rows_read_on_postgresql
from tests.sample.with_members import AGGREGATES, metadata
from tests.support.console import console
from worker.console import state
from worker.operations.aggregate_list import list_aggregates

MEMBER, LOCKER, _ = AGGREGATES
FILL = """
    WITH RECURSIVE numbers(n)
        AS (SELECT 1000000 UNION ALL SELECT n + 1 FROM numbers WHERE n < 1999999)
    INSERT INTO {table} ({id}, state, version) SELECT n, 'open', 1 FROM numbers
"""


def fill(database, aggregate):
    metadata.create_all(database.engine)
    mapping = aggregate.mapping
    execute(database.url, FILL.format(table=mapping.table.name, id=mapping.column("id").name))
    execute(database.url, f"ANALYZE {mapping.table.name}")
    database.dispose()


@pytest.mark.parametrize("aggregate", [MEMBER, LOCKER], ids=["integer", "text"])
def test_a_late_page_reads_no_more_rows_than_the_first(postgresql, aggregate):
    def read_page(after):
        with Database(postgresql.configured_url, read_only=True) as database:
            page = list_aggregates(aggregate, database, [("state", "open")], after, 50)
        assert len(page.aggregates) == 50

    fill(postgresql, aggregate)
    first = rows_read_on_postgresql(postgresql.url, partial(read_page, None))
    late = rows_read_on_postgresql(postgresql.url, partial(read_page, "1950000"))
    assert late == first == 51


def test_an_index_serves_a_frequent_value_whose_rows_lie_together(postgresql):
    def read_page(state, after, count):
        with Database(postgresql.configured_url, read_only=True) as database:
            page = list_aggregates(MEMBER, database, [("state", state)], after, 50)
        assert len(page.aggregates) == count

    metadata.create_all(postgresql.engine)
    states = "CASE WHEN n < 1700000 THEN 'closed' ELSE 'open' END"
    execute(postgresql.url, FILL.format(table="members", id="id").replace("'open'", states))
    execute(postgresql.url, "CREATE INDEX ON members (state, id)")
    execute(postgresql.url, "ANALYZE members")
    postgresql.dispose()
    for page in (("closed", None, 50), ("closed", "1699990", 9), ("open", None, 50)):
        assert rows_read_on_postgresql(postgresql.url, partial(read_page, *page)) <= 51


def test_a_slow_filter_ends_at_the_time_limit_and_names_an_index(database, monkeypatch):
    fill(database, LOCKER)
    execute(database.url, "ALTER TABLE lockers RENAME TO stored")
    # Each row takes long enough for any machine to reach the limit.
    floor = "length(replace(code, '1', '{}'))".format("x" * 20_000)
    columns = f'code, {floor} AS "order", state, size, opened_at, version'
    execute(database.url, f"CREATE VIEW lockers AS SELECT {columns} FROM stored")
    monkeypatch.setattr(state, "PAGE_QUERY_TIMEOUT_SECONDS", 1)
    with console(database, aggregates=AGGREGATES) as client:
        answer = client.get("/aggregates?type=locker&field=floor&value=3")
        assert answer.status_code == 503
        assert "Add an index on lockers (order, code)" in answer.json()["error"]
        assert client.get("/aggregates?type=locker&after=1950000").status_code == 200
