"""The indexes of waiting commands are replaced while commands go on, and never are missing."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from sqlalchemy import text

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.schema.migrating import migrate
from tests.support.postgresql import DROP_COLUMNS_AFTER_C035, connect
from tests.support.waiting import wait_for

SELECT_DUE_INDEXES = text("""
    SELECT indexrelid::regclass::text, indisvalid, indpred IS NOT NULL FROM pg_index
    WHERE indexrelid::regclass::text LIKE 'ix_retries_due%'
""")
SELECT_WAITING_STEP = text("""
    SELECT pid FROM pg_stat_activity
    WHERE datname = current_database() AND wait_event_type = 'Lock' AND query LIKE :step
""")
STORE_COMMAND = text("""
    INSERT INTO retries (component, due_at, body, properties) VALUES ('tests', now(), '', '{}')
""")


@pytest.mark.parametrize(
    ("isolation", "step"),
    [("REPEATABLE READ", "%CREATE INDEX%"), ("READ COMMITTED", "%DROP INDEX%")],
)
def test_a_step_that_waits_for_a_reader_stops_no_command_and_can_be_repeated(
    postgresql_copies, postgresql_url, isolation, step
):
    url = postgresql_copies().url
    with connect(url) as owner, ThreadPoolExecutor() as pool, connect(url) as reader:
        later_tables = "incoming_commands, remembered_migrations, outbox_publications"
        owner.execute(text(f"DROP TABLE {later_tables} CASCADE"))
        owner.execute(text(DROP_COLUMNS_AFTER_C035))
        owner.execute(text("UPDATE alembic_version SET version_num = 'c030'"))
        reader.execute(text(f"BEGIN ISOLATION LEVEL {isolation}"))
        reader.execute(text("SELECT count(*) FROM retries"))
        migration = pool.submit(migrate, Database(url))
        wait_for(lambda: owner.scalar(SELECT_WAITING_STEP, {"step": step}), "the wait", 60)
        pid = owner.scalar(SELECT_WAITING_STEP, {"step": step})

        owner.execute(text("SET lock_timeout = '1s'"))
        owner.execute(STORE_COMMAND)
        owner.execute(text("SELECT pg_cancel_backend(:pid)"), {"pid": pid})
        with pytest.raises(PersistenceError):
            migration.result(timeout=30)
        indexes = owner.execute(SELECT_DUE_INDEXES).all()
        assert len(indexes) == 2
        assert ("ix_retries_due", True, True) in indexes

        reader.execute(text("COMMIT"))
        migrate(Database(url))
        assert owner.execute(SELECT_DUE_INDEXES).all() == [("ix_retries_due", True, True)]


def test_the_drop_of_an_index_stops_no_command_and_can_be_repeated(postgresql_copies):
    url = postgresql_copies().url
    select_index = text("SELECT to_regclass('ix_retries_undated')")
    with connect(url) as owner, ThreadPoolExecutor() as pool, connect(url) as reader:
        owner.execute(text("CREATE INDEX ix_retries_undated ON retries (component)"))
        owner.execute(text(DROP_COLUMNS_AFTER_C035))
        owner.execute(text("UPDATE alembic_version SET version_num = 'c034'"))
        reader.execute(text("BEGIN"))
        reader.execute(text("SELECT count(*) FROM retries"))
        migration = pool.submit(migrate, Database(url))
        step = {"step": "%DROP INDEX%"}
        wait_for(lambda: owner.scalar(SELECT_WAITING_STEP, step), "the wait", 60)
        pid = owner.scalar(SELECT_WAITING_STEP, step)

        owner.execute(text("SET lock_timeout = '1s'"))
        owner.execute(STORE_COMMAND)
        owner.execute(text("SELECT pg_cancel_backend(:pid)"), {"pid": pid})
        with pytest.raises(PersistenceError):
            migration.result(timeout=30)
        assert owner.scalar(select_index) is not None

        reader.execute(text("COMMIT"))
        migrate(Database(url))
        assert owner.scalar(select_index) is None
