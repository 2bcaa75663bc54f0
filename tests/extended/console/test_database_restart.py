"""After PostgreSQL has ended the console's sessions, the first request works, and works once."""

import pytest
from sqlalchemy import text

from persistence.tables import audit
from tests.sample import with_tasks
from tests.support.component import rows
from tests.support.console import console, store_dead_letter, wrong
from tests.support.health_pages import measure

END_OTHER_SESSIONS = text(
    "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity"
    " WHERE datname = current_database() AND pid <> pg_backend_pid()"
    " AND backend_type = 'client backend'"
)
TASK = {"type": "task.Charge"}


@pytest.fixture
def client(postgresql, monkeypatch):
    """Yield the client of a console, each of whose pools has a connection that has been ended."""
    monkeypatch.setenv("AGGREGATES", with_tasks.__name__)
    store_dead_letter(postgresql, wrong())
    with console(postgresql, aggregates=None) as client:
        measure(client)
        assert client.get("/operations").status_code == 200
        assert len(postgresql.read(END_OTHER_SESSIONS)) >= 3
        yield client


@pytest.mark.parametrize("is_clock_due", [False, True])
def test_the_first_action_is_done_once(postgresql, client, monkeypatch, is_clock_due):
    if is_clock_due:  # The pool then asks for the time before it hands out a connection.
        monkeypatch.setattr("persistence.engine.database._CLOCK_SYNC_INTERVAL_SECONDS", 0)
    answer = client.post("/tasks/pause", data=TASK)
    assert (answer.status_code, answer.json().get("changed")) == (200, True)
    assert [row["action"] for row in rows(postgresql, audit)].count("pause") == 1


@pytest.mark.parametrize("path", ["/operations", "/groups", "/letters", "/processes"])
def test_the_first_page_is_shown(client, path):
    assert client.get(path).status_code == 200


def test_the_first_measurement_finds_the_database(client):
    measure(client)
    assert client.get("/").json()["now"]["database_error"] is None
