"""The operators' commands, applied to tasks and to the runs of schedules."""

import json
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from click.testing import Result

from persistence.aggregates.reference import AggregateReference
from persistence.engine.database import Database
from persistence.processes.reports import ProcessStatusReport, store_status_report
from persistence.stored_messages import StoredCommand
from persistence.tables import dead_letters, retries
from persistence.waiting.due_commands import DueCommands
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP, encode_headers
from persistence.waiting.kinds import FromCommand
from persistence.waiting.leases import Lease
from persistence.waiting.tasks.claims import ClaimedTask, TaskClaimer
from tests.sample import with_tasks, with_yearly_schedule
from tests.support.command_line import worker
from tests.support.component import rows, settings
from tests.support.databases import on_sqlite
from tests.support.messages import message
from worker.cli import printing
from worker.composition import compose
from worker.operations import replaying
from worker.operations.mentions import is_task_naming
from worker.processing.decoding import CommandDecoder, undecoded_row
from worker.processing.processor import Processor
from worker.processing.scheduler import SchedulePlanner
from worker.tasks.attempt import (
    AttemptFailed,
    AttemptResult,
    FailedForGood,
    FinishedAttempt,
    Succeeded,
)
from worker.tasks.recording import record_attempts

MAY_BE_DONE = "work may have been done"
PROVIDER_DOWN = AttemptFailed.from_error(OSError("the provider is down"))
REFUSED = FailedForGood("rejected", "refused: no such card")


class Hotel:
    """Plays the consumer and the task process of the sample's bookings."""

    def __init__(self, database: Database, url: str) -> None:
        self.database = database
        self.component = compose(
            # No retry becomes due while a slow test looks at it.
            settings(url, max_attempts=1, retry_delays=(3600,)),
            with_tasks.AGGREGATES,
            task_handlers=with_tasks.TASK_HANDLERS,
            schedules=with_yearly_schedule.SCHEDULES,
        )
        self.decoder = CommandDecoder(self.component.codec, 10_000)

    def book(self, booking_id: int, amount: int = 10) -> str:
        """Apply a booking, and return the id of its task."""
        body = {"command_id": str(uuid4()), "booking_id": booking_id, "amount": amount}
        Processor(self.component).apply([self.decoder.decode(message("booking.Book", body))])
        return str(rows(self.database, retries)[-1]["command_id"])

    def claim(self, seconds: float = 60, limit: int = 1) -> list[ClaimedTask]:
        lease = Lease(uuid4(), self.database.now() + timedelta(seconds=seconds))
        claimer = TaskClaimer(self.database, "tests")
        return claimer.claim("task.Charge", limit, lease, with_suspects=True)

    def finish_due_tasks(self, result: AttemptResult) -> list[str]:
        """Give each due task this result, and return their states afterwards."""
        attempts = [FinishedAttempt(task, result) for task in self.claim(limit=100)]
        return [state for _, state in record_attempts(self.component, attempts).settled]

    def apply_due_commands(self) -> None:
        commands = DueCommands(self.database, "tests")
        due = [candidate.row for candidate in commands.due_rows(self.database.now(), 100)]
        messages = commands.messages(row.id for row in due)
        batch = [undecoded_row(row, messages[row.id]) for row in due]
        Processor(self.component).apply(batch)

    def letters(self) -> list[dict[str, Any]]:
        return rows(self.database, dead_letters)

    def letter_id(self) -> str:
        (letter,) = self.letters()
        return str(letter["id"])


@pytest.fixture
def hotel(database: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[Hotel]:
    url = database.url.render_as_string(hide_password=False)
    monkeypatch.setenv("DATABASE_URL", url)
    monkeypatch.setenv("AMQP_URL", settings().amqp_url)
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("MAX_ATTEMPTS", "1")
    monkeypatch.setenv("AGGREGATES", with_yearly_schedule.__name__)
    with_tasks.make_table(database.engine)
    hotel = Hotel(database, url)
    yield hotel
    hotel.component.database.dispose()
    with_tasks.BOOKING.mapping.table.drop(database.engine)


def succeed(*words: str, input: str | None = None) -> Result:
    result = worker(*words, input=input)
    assert result.exit_code == 0, result.output
    return result


def read_json(*words: str) -> Any:
    return json.loads(succeed(*words, "--json").stdout)


def test_tasks_are_listed_and_moved_by_their_own_time(hotel):
    first, second = hotel.book(1), hotel.book(2)
    SchedulePlanner(hotel.component).store_next_runs(hotel.database.now() + timedelta(days=2))
    succeed("waiting", "move", first, "--to", "1h")

    listed = read_json("waiting", "list")
    assert [item["id"] for item in listed[:2]] == [second, first]
    assert [item["is_task"] for item in listed] == [True, True, False]
    assert datetime.fromisoformat(listed[1]["due_at"]) > hotel.database.now()
    assert hotel.finish_due_tasks(Succeeded([])) == ["applied"]

    succeed("waiting", "now", first)
    assert rows(hotel.database, retries)[0]["due_at"] == NEVER_DUE_TIMESTAMP
    assert hotel.finish_due_tasks(Succeeded([])) == ["applied"]


def test_a_running_task_is_left_alone(hotel, monkeypatch):
    task_id = hotel.book(1)
    hotel.claim()
    before = rows(hotel.database, retries)

    named = worker("waiting", "now", task_id)
    assert named.exit_code == 1
    assert "is a task that is running" in named.stderr
    assert (
        "Skipped 1 running task."
        in succeed("waiting", "move", "--all", "--include-planned", "--to", "1h").stdout
    )
    assert rows(hotel.database, retries) == before

    status = read_json("command", task_id)
    assert (status["state"], status["waiting"]["is_running"]) == ("waiting", True)
    assert status["cause_id"]
    monkeypatch.setattr(printing, "is_human_output", lambda: True)
    assert "running" in succeed("waiting", "list").stdout
    assert "running" in succeed("command", task_id).stdout


@on_sqlite
def test_a_terminal_shows_that_the_process_of_a_task_is_gone(hotel, monkeypatch):
    task_id = hotel.book(1)
    hotel.claim(seconds=6 * 3600)
    stopped = ProcessStatusReport(
        uuid4(), "tasks", "tasks", "here", 12, "0.9", False, 0, 0, 0, [], None, has_stopped=True
    )
    store_status_report(hotel.database, "tests", stopped)
    monkeypatch.setattr(printing, "is_human_output", lambda: True)

    listed = succeed("waiting", "list").stdout

    assert "process is gone" in listed
    lease_ends_at = rows(hotel.database, retries)[0]["task_due_at"]
    assert printing.format_table_cell(lease_ends_at) in listed
    assert "lease has not ended" in worker("waiting", "now", task_id).stderr


@on_sqlite
def test_moving_a_task_does_not_revive_its_ended_lease(hotel):
    task_id = hotel.book(1)
    hotel.claim(seconds=-1)
    succeed("waiting", "move", task_id, "--to", "1h")
    (task,) = read_json("waiting", "list")
    assert (task["is_running"], task["may_have_run"]) == (False, True)


@on_sqlite
def test_cancelling_tells_whether_the_work_may_have_been_done(hotel):
    claimed, untouched = hotel.book(1), hotel.book(2)
    hotel.claim()
    assert MAY_BE_DONE not in succeed("waiting", "cancel", untouched, "--yes").output
    assert succeed("waiting", "cancel", claimed, "--yes").output.count(MAY_BE_DONE) == 1
    assert [MAY_BE_DONE in letter["reason"] for letter in hotel.letters()] == [False, True]

    succeed("dead", "replay", str(hotel.letters()[-1]["id"]))
    assert MAY_BE_DONE in succeed("waiting", "cancel", claimed, "--yes").output
    assert MAY_BE_DONE in hotel.letters()[-1]["reason"]


@on_sqlite
def test_a_task_that_is_claimed_during_the_question_is_reported(hotel, monkeypatch):
    task_id = hotel.book(1)
    monkeypatch.setattr("click.confirm", lambda question: bool(hotel.claim()))
    assert MAY_BE_DONE in succeed("waiting", "cancel", task_id).output


def test_a_replay_of_many_gives_one_attempt_and_a_replay_of_one_retries(hotel, monkeypatch):
    task_id = hotel.book(1)
    hotel.finish_due_tasks(REFUSED)
    monkeypatch.setattr(replaying, "sleep", lambda _: hotel.finish_due_tasks(PROVIDER_DOWN))
    monkeypatch.setattr(replaying, "TASK_PROCESS_CHECK_SECONDS", 0.5)
    many = worker("dead", "replay", "--all")
    assert MAY_BE_DONE in many.stdout
    assert "0 of 1 applied, 1 failed again" in many.stdout

    assert MAY_BE_DONE in succeed("dead", "replay", hotel.letter_id()).stdout
    (row,) = rows(hotel.database, retries)
    assert (str(row["command_id"]), row["reason"], row["task_began_at"]) == (task_id, "task", None)
    assert hotel.finish_due_tasks(PROVIDER_DOWN) == ["retrying"]


@on_sqlite
def test_a_replay_stops_without_a_task_process(hotel, monkeypatch):
    for booking_id in range(3):
        hotel.book(booking_id)
    hotel.finish_due_tasks(REFUSED)
    monkeypatch.setattr(replaying, "TASK_PROCESS_CHECK_SECONDS", 0.0)
    result = worker("dead", "replay", "--all", "--yes")
    assert result.exit_code == 1
    assert "is stopped: 0 of 3 applied, 1 on the way, 2 not sent" in result.stdout
    assert "No task process is running." in result.stderr

    hotel.finish_due_tasks(Succeeded([]))
    assert read_json("dead", "operations")[0]["applied"] == 1


@on_sqlite
def test_an_imported_task_can_be_corrected_with_a_warning(hotel, tmp_path):
    task_id = hotel.book(1)
    hotel.finish_due_tasks(REFUSED)
    file = str(tmp_path / "letters.jsonl")
    succeed("dead", "export", "--output", file)
    succeed("dead", "purge", "--all", "--yes")
    succeed("dead", "import", file)

    body = json.dumps({"booking_id": 1, "amount": 5})
    result = succeed("dead", "replay", hotel.letter_id(), "--body", "-", input=body)
    assert "changes its id" in result.stderr
    (task,) = hotel.claim()
    assert str(task.command_id) != task_id
    assert json.loads(task.message.body)["amount"] == 5


def test_forgetting_an_aggregate_takes_the_tasks_that_name_it(hotel):
    hotel.book(7)
    other_letter = hotel.book(8, amount=7)
    hotel.finish_due_tasks(REFUSED)
    other_task = hotel.book(17, amount=7)
    hotel.book(9)
    hotel.claim(limit=2)
    with hotel.database.engine.begin() as connection:  # as a relay would
        connection.exec_driver_sql("DELETE FROM outbox")

    succeed("forget", "7", "--aggregate-type", "booking", "--yes")
    assert MAY_BE_DONE in succeed("forget", "9", "--aggregate-type", "booking", "--yes").stdout
    assert [str(letter["command_id"]) for letter in hotel.letters()] == [other_letter]
    assert [item["id"] for item in read_json("waiting", "list")] == [other_task]


CUSTOMER = uuid4()


@pytest.mark.parametrize(
    ("aggregate_id", "content", "expected"),
    [
        (7, {"lines": [{"booking_id": 7}]}, True),
        (7, {"booking_ids": [6, 7]}, True),
        (7, {"booking_id": 17, "id": 7, "amount": 7}, False),
        (CUSTOMER, {"payer": str(CUSTOMER)}, True),
        (CUSTOMER, {"payer": str(UUID(int=1))}, False),
    ],
    ids=["nested", "list", "other fields", "uuid", "other uuid"],
)
def test_the_fields_in_which_a_task_names_an_aggregate(aggregate_id, content, expected):
    component = compose(settings(), with_tasks.AGGREGATES, task_handlers=with_tasks.TASK_HANDLERS)
    headers = encode_headers(origin=FromCommand(uuid4()), is_internal=True)
    properties = {"type": "task.Removed", "headers": headers}
    stored = StoredCommand(json.dumps(content).encode(), properties)
    aggregate = AggregateReference("booking", aggregate_id)
    assert is_task_naming(component, aggregate, stored) is expected


@on_sqlite
def test_a_run_names_its_schedule_in_every_state(hotel):
    (planned,) = read_json("waiting", "schedules")
    assert (planned["schedule"], planned["state"]) == ("yearly", "not stored")
    run_id = planned["id"]

    def state_and_run() -> tuple[str, str, str]:
        status = read_json("command", run_id)
        return status["state"], status["schedule"], status["planned_at"]

    SchedulePlanner(hotel.component).store_next_runs(hotel.database.now())
    assert read_json("waiting", "schedules")[0]["due_at"] == planned["planned_at"]
    assert state_and_run() == ("waiting", "yearly", planned["planned_at"])

    succeed("waiting", "cancel", run_id, "--yes")
    assert state_and_run() == ("failed", "yearly", planned["planned_at"])
    assert read_json("dead", "list")[0]["schedule"] == "yearly"

    succeed("dead", "replay", hotel.letter_id())
    hotel.apply_due_commands()
    assert state_and_run() == ("applied", "yearly", planned["planned_at"])
    assert read_json("waiting", "list")[0]["cause_id"] == run_id


@on_sqlite
@pytest.mark.parametrize(
    ("message_type", "hint"), [("task.Charge", "is a task"), ("RunSchedule", "waiting now")]
)
def test_send_refuses_tasks_and_runs(hotel, message_type, hint):
    result = worker("send", message_type, "booking_id=1", "amount=1")
    assert result.exit_code != 0
    assert hint in result.output


@on_sqlite
def test_the_catalogue_offers_no_task_but_guards_its_shape(hotel, tmp_path):
    document = json.loads(succeed("catalog").stdout)
    recorded = document.pop("x-internal-commands")
    assert "task.Charge" not in json.dumps(document)
    assert "RunSchedule" not in json.dumps([document, recorded])

    (charge,) = (entry for entry in recorded.values() if entry["name"] == "task.Charge")
    charge["payload"]["properties"]["card"] = {"type": "string"}
    released = tmp_path / "1.json"
    released.write_text(json.dumps(document | {"x-internal-commands": recorded}))
    result = worker("catalog", "check", str(released))
    assert result.exit_code == 1
    assert "task.Charge version 1, field card: A field is removed" in result.stderr


@on_sqlite
def test_a_task_names_its_aggregate_and_its_group_has_a_type(hotel, monkeypatch):
    hotel.book(7)
    (task,) = read_json("waiting", "list")
    assert (task["aggregate_type"], task["aggregate_id"]) == ("booking", 7)
    monkeypatch.setattr(printing, "is_human_output", lambda: True)
    assert "task.Charge" in succeed("waiting", "groups").stdout
    assert "Did you mean task.Charge?" in succeed("waiting", "list", "--type", "Charge").stdout
