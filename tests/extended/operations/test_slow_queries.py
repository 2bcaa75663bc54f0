"""A query that takes too long is reported as that, and not as a lost connection."""

import pytest
from sqlalchemy import event, text
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.engine.errors import DatabaseTimeout, StatementTimeout
from persistence.operations import status
from tests.support.command_line import worker
from tests.support.console import console
from tests.support.doctor import with_code
from tests.support.overview import read_tiles
from tests.support.proxy import Proxy
from worker.cli.errors import message_for_user_fixable_error
from worker.operations.doctor.database import explain_database_error
from worker.runtime.backlog_metrics import BacklogMetrics
from worker.runtime.outage import OutageTracker

SLEEP = text("SELECT pg_sleep(4)")


def read_until_the_server_cancels(database, *_):
    database.read(SLEEP)


def read_without_the_servers_timeout(database, *_):
    """Do what a server does that is too busy to cancel a query in time."""

    def turn_off(connection):
        connection.exec_driver_sql("SET LOCAL statement_timeout = 0")

    event.listen(database.engine, "begin", turn_off, once=True)
    database.read(SLEEP)


@pytest.fixture(params=[read_until_the_server_cancels, read_without_the_servers_timeout])
def slow_status(request, monkeypatch):
    monkeypatch.setattr(status, "count_waiting_commands", request.param)


def test_the_overview_calls_the_database_slow(postgresql, slow_status):
    with console(postgresql) as client:
        sampler = client.app.state.console.sampler
        sampler.take_sample()
        page = client.get("/", headers={"accept": "text/html"}).text

    assert with_code(sampler.findings, "database-slow")
    assert read_tiles(page)["Database"].value == "slow"
    assert not with_code(sampler.findings, "database-unavailable")
    assert sampler.database_down_since is None


def test_the_metrics_call_it_available(migrated_postgresql_url, slow_status):
    with Database(migrated_postgresql_url, 1, read_only=True) as database:
        (metric,) = BacklogMetrics(database, "tests", lambda: None).collect()
    assert (metric.name, metric.samples[0].value) == ("component_database_available", 1)


def test_a_command_says_that_its_query_took_too_long(
    migrated_postgresql_url, slow_status, monkeypatch
):
    monkeypatch.setenv("DATABASE_URL", migrated_postgresql_url)
    monkeypatch.setenv("AMQP_URL", "amqp://127.0.0.1:1/?heartbeat=4")  # A query may take half.
    monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
    result = worker("handover")
    assert result.exit_code == 1
    assert message_for_user_fixable_error(result.exception).startswith("A query took too long")


def test_a_process_logs_that_the_database_is_slow():
    with capture_logs() as lines:
        OutageTracker("the database").record_failure(StatementTimeout("canceling statement"))
    assert [line["event"] for line in lines] == ["the database is slow"]


def test_a_server_that_answers_nobody_is_not_called_slow(postgresql):
    proxy = Proxy(postgresql.url.port)
    url = postgresql.url.set(port=proxy.port).render_as_string(hide_password=False)
    try:
        with Database(url, 1, read_only=True) as database:
            database.now()
            event.listen(database.engine, "begin", lambda _: proxy.silent())
            with pytest.raises(DatabaseTimeout) as raised:
                database.read(text("SELECT 1"))
    finally:
        proxy.close()

    assert proxy.swallowed
    assert not isinstance(raised.value, StatementTimeout)
    assert explain_database_error(database, raised.value, None).code == "database-timeout"
