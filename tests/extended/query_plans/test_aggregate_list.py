"""The list of aggregates among many rows."""

from functools import partial

import pytest

from persistence.engine.database import Database
from tests.extended.query_plans.test_large_tables import execute, rows_read_on_postgresql
from tests.sample.with_members import AGGREGATES, metadata
from tests.support.console import console
from worker.console import state
from worker.operations.aggregate_list import list_aggregates

MEMBER, LOCKER, _ = AGGREGATES
SIZES = [20_000, pytest.param(1_000_000, marks=pytest.mark.long)]
FIRST_ID = 1_000_000  # All ids have the same length, so texts are in the order of the numbers.
FILL = """
    WITH RECURSIVE numbers(n)
        AS (SELECT {first} UNION ALL SELECT n + 1 FROM numbers WHERE n < {last})
    INSERT INTO {table} ({id}, state, version) SELECT n, {state}, 1 FROM numbers
"""


def fill(database, aggregate, row_count, state_sql="'open'"):
    metadata.create_all(database.engine)
    mapping = aggregate.mapping
    names = {"table": mapping.table.name, "id": mapping.column("id").name}
    last_id = FIRST_ID + row_count - 1
    execute(database.url, FILL.format(first=FIRST_ID, last=last_id, state=state_sql, **names))
    execute(database.url, f"ANALYZE {mapping.table.name}")
    database.dispose()


@pytest.mark.parametrize("row_count", SIZES)
@pytest.mark.parametrize("aggregate", [MEMBER, LOCKER], ids=["integer", "text"])
def test_a_late_page_reads_no_more_rows_than_the_first(postgresql, aggregate, row_count):
    def read_page(after):
        with Database(postgresql.configured_url, read_only=True) as database:
            page = list_aggregates(aggregate, database, [("state", "open")], after, 50)
        assert len(page.aggregates) == 50

    fill(postgresql, aggregate, row_count)
    late_id = str(FIRST_ID + row_count * 95 // 100)
    first = rows_read_on_postgresql(postgresql.url, partial(read_page, None))
    late = rows_read_on_postgresql(postgresql.url, partial(read_page, late_id))
    assert late == first == 51


@pytest.mark.parametrize("row_count", SIZES)
def test_an_index_serves_a_frequent_value_whose_rows_lie_together(postgresql, row_count):
    def read_page(state, after, count):
        with Database(postgresql.configured_url, read_only=True) as database:
            page = list_aggregates(MEMBER, database, [("state", state)], after, 50)
        assert len(page.aggregates) == count

    first_open = FIRST_ID + row_count * 70 // 100
    fill(postgresql, MEMBER, row_count, f"CASE WHEN n < {first_open} THEN 'closed' ELSE 'open' END")
    execute(postgresql.url, "CREATE INDEX ON members (state, id)")
    for page in (("closed", None, 50), ("closed", str(first_open - 10), 9), ("open", None, 50)):
        assert rows_read_on_postgresql(postgresql.url, partial(read_page, *page)) <= 51


def test_a_slow_filter_ends_at_the_time_limit_and_names_an_index(database, monkeypatch):
    fill(database, LOCKER, 100_000)
    execute(database.url, "ALTER TABLE lockers RENAME TO stored")
    # Each row takes long enough for any machine to reach the limit.
    floor = "length(replace(code, '1', '{}'))".format("x" * 50_000)
    columns = f'code, {floor} AS "order", state, size, opened_at, version'
    execute(database.url, f"CREATE VIEW lockers AS SELECT {columns} FROM stored")
    monkeypatch.setattr(state, "PAGE_QUERY_TIMEOUT_SECONDS", 1)
    with console(database, aggregates=AGGREGATES) as client:
        answer = client.get("/aggregates?type=locker&field=floor&value=3")
        assert answer.status_code == 503
        assert "Add an index on lockers (order, code)" in answer.json()["error"]
        assert client.get("/aggregates?type=locker&after=1095000").status_code == 200
