"""Ready means that our work would be done: not only that somebody answers."""

import pytest
from sqlalchemy import text
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.processes.states import ProcessState
from tests.support.postgresql import connect
from worker.runtime.health import Health
from worker.runtime.health_server import strip_error_details_after_colon


@pytest.fixture
def health(database: Database) -> Health:
    health = Health(database, 30)
    health.set_serving(True)
    return health


def test_it_is_ready_when_a_write_would_work(health):
    assert health.why_not_ready() is None


def test_it_is_not_ready_when_only_reading_works(health, database):
    with database.engine.begin() as connection:
        connection.execute(text("ALTER TABLE inbox RENAME TO away"))
    assert str(health.why_not_ready()).startswith("the database is not usable")


@pytest.mark.parametrize("sqlstate", ["53100", "57P03"], ids=["full", "shutting down"])
def test_it_is_not_ready_while_the_database_takes_nothing(postgresql, sqlstate):
    health = Health(postgresql, 30)
    health.set_serving(True)
    with postgresql.engine.begin() as connection:
        connection.exec_driver_sql(
            "CREATE FUNCTION no() RETURNS trigger LANGUAGE plpgsql AS"
            f" $$ BEGIN RAISE 'no room' USING ERRCODE = '{sqlstate}'; END $$;"
            " CREATE TRIGGER no BEFORE INSERT ON inbox FOR EACH ROW EXECUTE FUNCTION no()"
        )
    assert f"({sqlstate})" in str(health.why_not_ready())
    with postgresql.engine.begin() as connection:
        connection.exec_driver_sql("DROP TRIGGER no ON inbox; DROP FUNCTION no()")
    assert health.why_not_ready() is None


def test_it_is_ready_when_a_new_session_sees_the_schema_again(postgresql):
    health = Health(postgresql, 30)
    health.set_serving(True)
    setting = f'ALTER DATABASE "{postgresql.url.database}" %s search_path'
    with connect(postgresql.url) as administrator:
        administrator.execute(text(f"{setting % 'SET'} = nowhere"))
        assert "behind" in str(health.why_not_ready())
        administrator.execute(text(setting % "RESET"))
    assert health.why_not_ready() is None


def test_strangers_hear_that_the_database_is_not_usable_and_the_log_why(health, database):
    with database.engine.begin() as connection:
        connection.execute(text("ALTER TABLE inbox RENAME TO away"))
    with capture_logs() as logs:
        told = [strip_error_details_after_colon(health.why_not_ready()) for _ in range(3)]
    assert told == ["the database is not usable"] * 3
    (log,) = logs
    assert log["event"] == "the database is not usable"
    assert "no table inbox" in log["error"]


def test_it_is_not_ready_while_the_main_loop_has_trouble_and_says_which(health):
    health.report_problem(ProcessState.TABLE_LOCKED)
    assert (
        health.why_not_ready()
        == "all commands are blocked by a locked table or a refused statement"
    )


def test_a_lock_of_somebody_who_writes_is_no_trouble(sqlite):
    url = sqlite.url.render_as_string(hide_password=False)
    with Database(url, 0.3) as patient, sqlite.engine.begin():
        health = Health(patient, 30)
        health.set_serving(True)
        assert health.why_not_ready() is None
