"""The backlog of one exchange costs the others nothing."""

import pytest
from sqlalchemy import text

from persistence.engine.database import Database
from persistence.outbox.publications import Obstacle, read_oldest_publications
from persistence.relay_session import RelaySession
from tests.extended.query_plans.test_dead_rows import pages_read


def fill(database, exchange, count):
    database.write(
        text(
            "INSERT INTO outbox_publications (component, exchange, routing_key, mandatory,"
            " properties, body, is_json, aggregate_type, aggregate_id, command_id, stored_at)"
            f" SELECT 'tests', '{exchange}', '', false, '{{}}', repeat('x', 100)::bytea, false,"
            f" 'gauge', n, gen_random_uuid(), now() FROM generate_series(1, {count}) n"
        )
    )


@pytest.mark.parametrize("stuck", ["a", "z"])
@pytest.mark.parametrize("statistics", ["of the stuck", "of both", "of none"])
def test_only_the_first_rows_of_a_stuck_exchange_are_read(postgresql_copies, stuck, statistics):
    with Database(postgresql_copies().url) as database:
        database.write(text("ALTER TABLE outbox_publications SET (autovacuum_enabled = off)"))
        steps = {"of none": (), "of the stuck": (stuck, 40_000), "of both": ("healthy", 4000)}
        for name, rows in steps.items():
            if rows:
                fill(database, *rows)
            if name == statistics:
                database.write(text("ANALYZE outbox_publications"))

        def work():
            with RelaySession(database, "tests") as session:
                assert not session.read_publications("empty", 1000)
                assert len(session.read_publications(stuck, 1000)) == 1000
                rows = session.read_publications("healthy", 100)
                session.delete_publications([row.id for row in rows[:10]])
                session.record_obstacle("healthy", Obstacle.REFUSED)
                assert not session.was_exchange_missing("healthy")
                assert session.make_mandatory("empty", 0) is None
            assert len(read_oldest_publications(database, "tests")) == 2

        assert pages_read(database, work) < 600
