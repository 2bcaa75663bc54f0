"""The thread that says what a process does, while the database answers and while it does not."""

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from threading import Event, main_thread
from time import monotonic
from types import SimpleNamespace
from uuid import UUID

import pytest
from sqlalchemy import text
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable, TransactionConflict
from persistence.processes.reports import ProcessStatus, list_processes, read_hung_commands
from tests.support.waiting import wait_for
from worker.runtime import presence as module
from worker.runtime.activity import Activity
from worker.runtime.presence import Presence
from worker.runtime.release import project_release

COMMAND = UUID(int=7)


@pytest.fixture
def activity() -> Activity:
    return Activity()


@pytest.fixture
def begin(database: Database, activity: Activity) -> Iterator[Callable[[], Presence]]:
    """Let a process say what it does."""
    url = database.url.render_as_string(hide_password=False)
    with Database(url, module.STATUS_WRITE_TIMEOUT_SECONDS, connections=1) as own:
        presence = Presence(
            own,
            "tests",
            "consumer",
            "consume-1",
            activity,
            lambda: {"active": 0} if activity.count_unacknowledged() else {},
        )

        def start() -> Presence:
            presence.start()
            return presence

        yield start
        if presence.ident:
            presence.stop()


def only(database: Database) -> ProcessStatus:
    wait_for(lambda: list_processes(database, "tests"), "a sign")
    (process,) = list_processes(database, "tests")
    return process


@contextmanager
def locked(database: Database) -> Iterator[None]:
    """Let nobody else write to the table."""
    with database.engine.begin() as connection:
        if database.is_postgresql:
            connection.execute(text("LOCK TABLE processes"))
        yield


def test_a_process_says_what_it_is_and_leaves(database, begin):
    presence = begin()
    process = only(database)
    assert (process.role, process.name, process.pid) == ("consumer", "consume-1", os.getpid())
    assert process.release[0].isdigit()
    presence.stop()
    assert only(database).state == "stopped"


def test_a_process_reports_the_release_of_its_project(database, begin, monkeypatch, request):
    monkeypatch.setenv("AGGREGATES", "pytest.component")  # Any installed package will do.
    project_release.cache_clear()
    request.addfinalizer(project_release.cache_clear)
    begin()
    assert only(database).project_release == f"pytest {pytest.__version__}"


def test_it_says_how_much_of_the_time_the_main_thread_worked_and_waited(
    database, begin, activity, monkeypatch
):
    monkeypatch.setattr(module, "STATUS_INTERVAL_SECONDS", 0.05)
    activity.intake = SimpleNamespace(held=3)
    begin()
    wait_for(lambda: only(database).is_active, "an active process")
    assert (only(database).held, only(database).busy) == (3, 0)

    def worked() -> bool:
        activity.busy_seconds += 10
        activity.cpu_seconds += 2.5
        return only(database).busy == 1

    wait_for(worked, "a busy process", every=0)
    wait_for(lambda: only(database).busy == 0, "an idle process")


@pytest.mark.parametrize(
    ("error", "told"),
    [(DatabaseUnavailable("away"), ["without the database"]), (TransactionConflict("a lock"), [])],
)
def test_a_time_without_the_database_is_told_afterwards(database, begin, monkeypatch, error, told):
    monkeypatch.setattr(module, "STATUS_INTERVAL_SECONDS", 0.01)
    monkeypatch.setattr(module, "STATUS_OVERDUE_SECONDS", 0.3)
    real = module.store_status_report
    attempted_at: list[float] = []

    def say(*arguments) -> None:
        attempted_at.append(monotonic())
        if attempted_at[-1] < attempted_at[0] + 1:
            raise error
        real(*arguments)

    monkeypatch.setattr(module, "store_status_report", say)
    begin()
    spans = [span for span in only(database).spans if span.what != "frozen"]  # by a busy machine
    assert [span.what for span in spans] == told
    assert all(span.began - span.ended > 0.3 for span in spans)


def test_the_command_that_hangs_is_noted_at_once(database, begin):
    presence = begin()
    only(database)
    presence.note_hung_command(COMMAND, main_thread())
    assert read_hung_commands(database, "tests") == {COMMAND}


def test_a_database_that_does_not_answer_holds_up_nobody(database, begin, monkeypatch):
    monkeypatch.setattr(module, "STATUS_INTERVAL_SECONDS", 0.05)
    presence = begin()
    only(database)
    with locked(database), capture_logs() as logs:
        wait_for(lambda: logs, "a reason")
        presence.note_hung_command(
            COMMAND, main_thread()
        )  # must return while the table is still locked
        wait_for(lambda: presence._logged_errors, "a reason")
    assert {log["log_level"] for log in logs} == {"debug"}
    wait_for(lambda: not presence._logged_errors, "an answer")


def test_who_ends_a_process_does_not_wait_for_long(database, activity, monkeypatch):
    presence = Presence(database, "tests", "consumer", "consume-1", activity, dict)
    monkeypatch.setattr(module, "FINAL_WRITE_WAIT_SECONDS", 0.01)
    answer, asked, answered = Event(), Event(), Event()

    def note(*_: object) -> None:
        asked.set()
        answer.wait(60)
        answered.set()

    monkeypatch.setattr(module, "record_hung_command", note)
    presence.note_hung_command(COMMAND, main_thread())
    assert not answered.is_set()
    assert asked.wait(60)
    answer.set()


def test_a_reason_is_told_once(database, begin, monkeypatch):
    monkeypatch.setattr(module, "STATUS_INTERVAL_SECONDS", 0.01)
    with database.engine.begin() as connection:
        connection.execute(text("ALTER TABLE processes RENAME TO elsewhere"))
    asked = []
    real = module.store_status_report
    monkeypatch.setattr(
        module, "store_status_report", lambda *them: (asked.append(them), real(*them))
    )
    with capture_logs() as logs:
        begin()
        wait_for(lambda: len(asked) > 3, "more than one attempt")
    assert [log["event"] for log in logs] == ["cannot write the status of this process"]
    with database.engine.begin() as connection:
        connection.execute(text("ALTER TABLE elsewhere RENAME TO processes"))
