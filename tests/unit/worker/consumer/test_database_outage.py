"""When an outage is over: not before the work that failed would pass."""

from collections.abc import Callable, Sequence
from uuid import uuid4

import pytest
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.engine.errors import (
    DatabaseTimeout,
    DatabaseUnavailable,
    PersistenceError,
    SchemaOutdated,
    StatementRefused,
    StatementTimeout,
    TransactionConflict,
    UnsuitableDatabase,
)
from persistence.tables import inbox
from tests.support.component import component, rows
from tests.support.messages import CREATE, codec, create, message
from worker.consumer import database_outage as module
from worker.consumer.database_outage import DatabaseOutage
from worker.processing.decoding import CommandDecoder, DecodedMessage
from worker.processing.processor import Processor
from worker.runtime.health import Health

GONE = DatabaseUnavailable("gone")


def commands(count: int) -> list[DecodedMessage]:
    reader = CommandDecoder(codec(), 10_000)
    return [reader.decode(message(CREATE, create(uuid4()))) for _ in range(count)]


class OutageHarness:
    def __init__(self, database: Database) -> None:
        self.health = Health(database, 30)
        self.pauses: list[str | None] = []
        self.outage = DatabaseOutage(
            database,
            Processor(component(database)),
            self.health,
            lambda _: self.pauses.append(self.health.not_ready_reason),
        )
        self.dry_run_sizes: list[int] = []

    def fail_dry_runs_with(self, *errors: PersistenceError) -> None:
        """Let the first dry runs fail with these errors."""
        left = list(errors)

        def dry_run(work: Sequence[DecodedMessage]) -> None:
            self.dry_run_sizes.append(len(work))
            if left:
                raise left.pop(0)

        self.outage._processor.dry_run = dry_run  # type: ignore[method-assign]  # a stand-in


@pytest.fixture
def harness(sqlite: Database) -> OutageHarness:
    return OutageHarness(sqlite)


def failing(times: int, error: Exception) -> Callable[[Database], None]:
    left = [error] * times

    def ask(database: Database, *mappings: object) -> None:
        if left:
            raise left.pop()

    return ask


@pytest.mark.parametrize("question", ["require_schema", "check_database_writable"])
@pytest.mark.parametrize("error", [GONE, TransactionConflict("locked"), StatementRefused("no")])
def test_work_does_not_begin_while_it_takes_no_writes(harness, monkeypatch, question, error):
    monkeypatch.setattr(module, question, failing(3, error))
    harness.outage.wait_until_usable()
    assert harness.pauses == [f"cannot write to the database: {error}"] * 3
    assert harness.outage.seconds == 0


@pytest.mark.parametrize(
    "error",
    [
        GONE,
        TransactionConflict("locked"),
        StatementRefused("no"),
        UnsuitableDatabase("SQL_ASCII"),
        SchemaOutdated("0001"),
    ],
)
def test_it_is_away_while_it_takes_no_writes(harness, monkeypatch, error):
    monkeypatch.setattr(module, "check_database_writable", failing(3, error))
    harness.outage.wait_until_active(lambda: True)
    assert len(harness.pauses) == 3
    assert harness.outage.seconds == 0


def test_a_schema_that_is_behind_is_not_waited_for(harness, monkeypatch):
    monkeypatch.setattr(module, "require_schema", failing(1, SchemaOutdated("behind")))
    with pytest.raises(SchemaOutdated):
        harness.outage.wait_until_usable()


def test_in_an_outage_the_question_of_the_start_is_not_asked(harness, monkeypatch):
    monkeypatch.setattr(module, "require_schema", failing(1, SchemaOutdated("disk I/O error")))
    harness.outage.note_failure(GONE, "worker")
    harness.outage.wait_until_active(lambda: True)
    assert harness.outage.seconds == 0


def test_it_is_away_while_what_failed_would_fail_again(harness):
    harness.fail_dry_runs_with(GONE, TransactionConflict("locked"), DatabaseTimeout("no answer"))
    harness.outage.note_failure(GONE, "worker", commands(1))
    harness.outage.wait_until_active(lambda: True)
    assert harness.dry_run_sizes == [1, 1, 1, 1]


def test_a_consumer_that_has_stood_by_meanwhile_still_tries_what_failed(harness):
    harness.fail_dry_runs_with(GONE)
    harness.outage.note_failure(GONE, "worker", commands(3))
    has_lock = iter([False, True, True])
    harness.outage.wait_until_active(lambda: next(has_lock))
    assert harness.dry_run_sizes == [3, 3]
    assert harness.pauses[0] is None, "A standby is ready."


def test_a_standby_forgets_what_another_consumer_has_applied(harness, sqlite):
    harness.fail_dry_runs_with()
    batch = commands(1)
    harness.outage.note_failure(GONE, "worker", batch)
    Processor(component(sqlite)).apply(batch)
    has_lock = iter([False, True])
    harness.outage.wait_until_active(lambda: next(has_lock))
    assert harness.dry_run_sizes == []


def test_a_dry_run_is_rolled_back(harness, sqlite):
    harness.outage.note_failure(GONE, "worker", commands(3))
    harness.outage.wait_until_active(lambda: True)
    assert rows(sqlite, inbox) == []


def test_the_failed_batches_take_turns_in_dry_runs(harness):
    harness.fail_dry_runs_with(*[TransactionConflict("locked")] * 3)
    for count in (1, 2):
        harness.outage.note_failure(GONE, "worker", commands(count))
    harness.outage.wait_until_active(lambda: True)
    assert harness.dry_run_sizes == [1, 2, 1, 2]


@pytest.mark.parametrize(
    "error", [StatementRefused("value"), StatementTimeout("statement timeout")]
)
def test_an_answer_to_one_command_ends_the_outage(harness, error):
    harness.fail_dry_runs_with(error)
    harness.outage.note_failure(GONE, "worker", commands(1))
    harness.outage.wait_until_active(lambda: True)
    assert harness.dry_run_sizes == [1]


def test_who_is_asked_meanwhile_hears_why(harness, monkeypatch):
    monkeypatch.setattr(module, "check_database_writable", failing(1, GONE))
    harness.outage.wait_until_active(lambda: True)
    assert harness.pauses == ["cannot write to the database: gone"]
    assert harness.health.not_ready_reason is None


def test_an_outage_is_told_once_and_so_is_its_end(harness):
    someone = "worker", commands(1)
    harness.fail_dry_runs_with(GONE, GONE)
    with capture_logs() as logs:
        harness.outage.note_failure(GONE, *someone)
        harness.outage.note_failure(DatabaseUnavailable(str(GONE)), *someone)
        harness.outage.wait_until_active(lambda: True)
    told = [log["event"] for log in logs if log["log_level"] != "debug"]
    assert told == ["the database is away", "the database is back"]


def test_it_is_back_when_everybody_who_failed_could_work(harness):
    one, other = "one", "other"
    harness.outage.note_failure(GONE, one)
    harness.outage.note_failure(GONE, other)
    harness.outage.note_success(one)
    assert harness.outage.seconds > 0
    harness.outage.note_success(other)
    assert harness.outage.seconds == 0
    assert harness.health.not_ready_reason is None
