"""The status and the look-up of an id stay cheap beside many incoming commands."""

from uuid import uuid4

from sqlalchemy import text

from persistence.engine.database import Database
from persistence.incoming.status import find_misaddressed, read_incoming_status
from tests.extended.query_plans.test_dead_rows import pages_read
from tests.support.component import component
from worker.operations.incoming import is_incoming, open_incoming_search

ROW_COUNT = 30_000  # Their pages are more than the limit below.


def fill(database: Database, name_sql: str) -> None:
    database.write(
        text(
            f"INSERT INTO incoming_commands (component, type, body) SELECT {name_sql}, 't',"
            f" repeat('x', 100) FROM generate_series(1, {ROW_COUNT}) n"
        )
    )


def test_the_rows_of_other_names_are_not_read(postgresql_copies) -> None:
    with Database(postgresql_copies().url) as database:
        fill(database, "'other'")
        fill(database, "'unknown ' || n")
        database.write(text("ANALYZE incoming_commands"))
        own = component(database)

        def look() -> None:
            assert read_incoming_status(database, "tests") == (0, None)
            assert find_misaddressed(database, {"tests", "other"})
            assert not is_incoming(own, database, uuid4())
            assert not list(open_incoming_search(own, database).all_rows())

        assert pages_read(database, look) < 500
