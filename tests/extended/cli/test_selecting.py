"""An operator's action touches only what was meant, and runs none of the project's code on it."""

import json
import re
import shlex
from collections.abc import Iterator
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.inbox.store import InboxEntry
from persistence.operations.status import read_work_status
from persistence.stored_messages import StoredCommand
from persistence.tables import dead_letters, inbox, outbox, retries
from persistence.waiting.kinds import NewWaitingCommand
from persistence.waiting.leases import Lease
from persistence.waiting.reports import rescheduling
from persistence.waiting.reports.reader import WaitingCommands
from persistence.waiting.tasks.claims import ClaimedTask, TaskClaimer
from tests.extended.cli.library import NEXT_YEAR, as_json, on_terminal, run
from tests.sample import same_ids
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.console import TestClient, console
from tests.support.databases import on_sqlite
from tests.support.deferring import defer
from tests.support.messages import message
from tests.support.pages import page_path
from worker.component import Component
from worker.operations.doctor.tasks import check_tasks
from worker.processing.decoding import CommandDecoder, DecodedMessage
from worker.processing.processor import Processor
from worker.processing.scheduler import Scheduler
from worker.tasks.attempt import AttemptFailed, FinishedAttempt
from worker.tasks.recording import record_attempts
from worker.tooling.contract.stored_commands import count_undecodable_commands

ID = str(uuid4())
CHARGE, REMIND, EXPIRE, PRINT = "task.Charge", "client.Remind", "bill.Expire", "task.Print"
OF_CLIENT = ("--aggregate", ID, "--aggregate-type", "client")
THREE_PLANNED = "3 of the selected commands are only planned"


class Firm:
    """Plays the consumer and the task process. The console and the command line are real."""

    def __init__(self, client: TestClient) -> None:
        self.client = client
        self.component: Component = client.app.state.console.component
        self.database = self.component.database
        self.processor = Processor(self.component)
        self.decoder = CommandDecoder(self.component.codec, 10_000)

    def decode(self, type: str, headers: Any = None, **fields: Any) -> DecodedMessage:
        body = {"command_id": str(uuid4()), **fields}
        return self.decoder.decode(message(type, body, headers=headers))

    def deliver(self, type: str, headers: Any = None, **fields: Any) -> str:
        command = self.decode(type, headers, **fields)
        self.processor.apply([command])
        return str(command.command_id)

    def register(self, *days: int) -> None:
        self.deliver("client.Register", client_id=ID, days=days)

    def store_task(self, type: str, version: int, **fields: Any) -> None:
        """Store a task as a release does whose newest version of it is this one."""
        task_id = uuid4()
        headers = {"schema-version": version, "retry-cause": str(uuid4()), "retry-internal": 1}
        body = json.dumps({"command_id": str(task_id), **fields}).encode()
        task = StoredCommand(body, {"type": type, "headers": headers})
        with self.component.open_batch() as batch:
            batch.inbox.record(InboxEntry(task_id, "", "retrying", 1))
            batch.waiting.schedule_task(NewWaitingCommand(task, task_id, 1), batch.now())
            batch.commit()

    def apply_due_commands(self) -> None:
        scheduler = Scheduler(self.database, "tests", lambda: True)
        for _ in range(10):
            if batch := scheduler.take_due(100):
                self.processor.apply(batch)

    def claim(self, limit: int, seconds: float = 60) -> list[ClaimedTask]:
        lease = Lease(uuid4(), self.database.now() + timedelta(seconds=seconds))
        return TaskClaimer(self.database, "tests").claim(CHARGE, limit, lease, with_suspects=True)

    def fail_charges(self, count: int) -> set[str]:
        failure = AttemptFailed.from_error(OSError("the provider is down"))
        tasks = self.claim(count)
        record_attempts(self.component, [FinishedAttempt(task, failure) for task in tasks])
        return {str(task.command_id) for task in tasks}

    def advice(self, handlers: Any) -> list[list[str]]:
        """Return the arguments of each `waiting` command that the doctor advises for tasks."""
        findings = check_tasks(read_work_status(self.database, "tests"), handlers)
        remedies = " ".join(finding.remedy or "" for finding in findings)
        return [shlex.split(line) for line in re.findall("`[^`]* (waiting [^`]*)`", remedies)]

    def page(self, url: str) -> str:
        answer = self.client.get(url, headers={"accept": "text/html"})
        assert answer.status_code == 200
        return answer.text

    def forget(self, aggregate_id: str, aggregate_type: str) -> None:
        self.database.write(outbox.delete())  # as a relay would
        run("forget", aggregate_id, "--aggregate-type", aggregate_type, "--yes")


@pytest.fixture
def firm(database: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[Firm]:
    monkeypatch.setenv("AGGREGATES", same_ids.__name__)
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    same_ids.APPLIED_DAYS.clear()
    same_ids.make_table(database.engine)
    with console(database, aggregates=None) as client:
        firm = Firm(client)
        monkeypatch.setenv("AMQP_URL", firm.component.settings.amqp_url)
        yield firm
    for entry in same_ids.AGGREGATES:
        entry.mapping.table.drop(database.engine)


def waiting_ids(*options: str) -> list[str]:
    return [item["id"] for item in as_json("waiting", "list", *options)]


def types_in(*words: str) -> list[str]:
    return sorted(item["type"] for item in as_json(*words))


@on_sqlite
def test_the_runbooks_advice_retries_failed_tasks_and_no_planned_one(firm):
    firm.register(0, 0, 0, 30, 30, 30)
    failed = firm.fail_charges(3)
    runbook = page_path("how-to/runbooks.md").read_text()
    (advice,) = set(re.findall(r"`shop (waiting now [^`]*) TYPE` retries them at once", runbook))
    assert "planned" not in run(*advice.split(), CHARGE, "--yes")
    assert {str(task.command_id) for task in firm.claim(10)} == failed
    assert as_json("audit", "list")[0]["parameters"]["failed"] is True


@on_sqlite
def test_the_advice_for_tasks_without_a_handler_cancels_no_planned_one(firm):
    firm.register(0, 0, 0, 30, 31, 32)
    firm.fail_charges(2)
    planned = waiting_ids("--type", CHARGE)[3:]
    for advice in firm.advice({}):
        run(*advice, "--yes")
    assert waiting_ids("--type", CHARGE) == planned


def test_a_task_has_failed_if_its_attempt_was_lost_or_replayed_even_after_a_move(firm):
    firm.register(0, 0, 0, 0, 0, 30)
    (failed,) = firm.fail_charges(1)
    running, cancelled = firm.claim(2)
    (lost,) = firm.claim(1, seconds=-1)
    run("waiting", "cancel", str(cancelled.command_id), "--yes")
    run("dead", "replay", str(as_json("dead", "list")[0]["id"]))
    expected = {failed, str(lost.command_id), str(cancelled.command_id)}
    assert set(waiting_ids("--failed")) == expected

    run("waiting", "move", "--all", "--include-planned", "--type", CHARGE, "--to", "40d", "--yes")
    assert set(waiting_ids("--failed")) == expected
    assert str(running.command_id) in waiting_ids()
    groups = as_json("waiting", "groups", "--type", CHARGE)
    counts = sorted((group["commands"], group["failed"], group["planned"]) for group in groups)
    assert counts == [(1, 0, 0), (1, 1, 0), (2, 0, 2), (2, 2, 0)]


def test_a_deadline_has_failed_but_a_blocked_command_has_not(firm):
    firm.deliver("bill.Issue", bill_id=ID)
    (deadline,) = waiting_ids("--type", EXPIRE)
    run("waiting", "now", deadline)
    assert waiting_ids("--failed") == []
    firm.apply_due_commands()
    firm.deliver("bill.Issue", bill_id=ID)
    defer(firm.processor, firm.decode("voucher.Redeem", voucher_id="A"))
    reasons = {item["reason"] for item in as_json("waiting", "list")}
    assert reasons == {"attempt", "turn", "lock", "task"}
    assert waiting_ids("--failed") == [deadline]


@pytest.mark.parametrize("action", [["now"], ["move", "--to", "1h"], ["cancel"]], ids=" ".join)
@on_sqlite
def test_a_bulk_action_says_how_many_commands_are_only_planned(firm, action):
    firm.register(0, 0, 0, 30, 30, 30)
    firm.fail_charges(3)
    for type_ in (CHARGE, REMIND):
        assert THREE_PLANNED in worker("waiting", *action, "--all", "--type", type_).stderr
    ids = [item["id"] for item in as_json("waiting", "list", "--type", CHARGE)]
    output = run("waiting", *action, *ids, input="y\n")
    assert output.index(THREE_PLANNED) < output.index("6 commands")


@on_sqlite
def test_the_console_selects_failed_commands_and_counts_planned_ones(firm):
    firm.register(0, 0, 0, 30, 30, 30)
    failed = firm.fail_charges(3)
    assert "Planned: 3" in firm.page(f"/waiting?type={CHARGE}")
    assert '<input type="hidden" name="failed" value="1">' in firm.page("/waiting?failed=1")
    assert {
        item["id"] for item in firm.client.get("/waiting?failed=1").json()["commands"]
    } == failed

    fields = {"all": 1, "type": CHARGE}
    answer = firm.client.post("/waiting/now", data=fields | {"failed": 1, "count": 3})
    assert answer.json() == {"hurried": 3}
    misspelled = firm.client.post("/waiting/now", data=fields | {"failed": "ja", "count": 6})
    assert misspelled.status_code == 422
    fields["include_planned"] = 1
    answer = firm.client.post("/waiting/move", data=fields | {"to": "1h", "count": 6})
    assert answer.json() == {"moved": 6, "planned": 3}


@pytest.mark.parametrize("first_action", [["now"], ["move", "--to", "25d"]], ids=" ".join)
def test_commands_and_tasks_that_are_moved_together_keep_their_order(firm, first_action):
    firm.register(30, 10, 0, 40, 20)
    run("waiting", *first_action, *reversed(waiting_ids()), "--yes")
    run("waiting", "now", "--all", "--include-planned", "--yes")
    firm.apply_due_commands()
    assert same_ids.APPLIED_DAYS == [0, 10, 20, 30, 40]
    bodies = [firm.claim(1)[0].message.body for _ in range(5)]
    assert [re.findall(rb'"day":(\d+)', body)[0] for body in bodies] == b"0 10 20 30 40".split()


@pytest.mark.parametrize("action", [["now"], ["move", "--to", "25d"]], ids=" ".join)
def test_no_command_has_overtaken_another_between_two_transactions(firm, monkeypatch, action):
    firm.register(30, 10, 0, 40, 20)
    order = waiting_ids("--type", REMIND)
    commit = rescheduling._move_in_one_transaction
    seen_orders = []

    def commit_and_look(*arguments: Any) -> Any:
        moved = commit(*arguments)
        commands = WaitingCommands(firm.database, "tests")
        seen_orders.append([str(row.id) for row in commands.due_next(20) if not row.is_task])
        return moved

    monkeypatch.setattr(rescheduling, "COMMANDS_PER_RESCHEDULE_TRANSACTION", 1)
    monkeypatch.setattr(rescheduling, "_move_in_one_transaction", commit_and_look)
    run("waiting", *action, "--all", "--include-planned", "--type", REMIND, "--yes")
    assert seen_orders == [order] * 5


def test_forgetting_spares_another_kind_of_aggregate_with_the_same_uuid(firm):
    firm.register(30)
    firm.deliver("bill.Issue", bill_id=ID)
    counts = as_json("forget", ID, "--aggregate-type", "client", "--dry-run")["rows"]
    assert counts == {"retries": 2, "outbox": 1, "inbox": 3}
    firm.forget(ID, "client")
    assert types_in("waiting", "list") == [EXPIRE, PRINT]

    run("waiting", "cancel", "--all", "--include-planned", "--yes")
    firm.forget(ID, "client")
    assert types_in("dead", "list") == [EXPIRE, PRINT]
    outcomes = [row["outcome"] for row in rows(firm.database, inbox) if row["outcome"]]
    assert sorted(each["type"] for each in outcomes) == ["CommandFailed"] * 2 + ["bill.Issued"]


def test_an_aggregates_commands_and_dead_letters_are_selected_by_its_kind(firm):
    firm.register(30)
    firm.deliver("bill.Issue", bill_id=ID)

    def reported(section: str) -> list[str]:
        report = firm.client.get(f"/aggregate?type=client&id={ID}").json()
        return sorted(item["type"] for item in report[section])

    assert types_in("waiting", "list", "--aggregate", ID) == [EXPIRE, REMIND]
    assert types_in("waiting", "groups", *OF_CLIENT) == [REMIND]
    assert (reported("waiting"), reported("tasks")) == ([REMIND], [CHARGE])
    assert "Cancelled 1 command" in run(
        "waiting", "cancel", "--all", "--include-planned", *OF_CLIENT, "--yes"
    )
    run("waiting", "cancel", "--all", "--include-planned", "--yes")
    assert types_in("dead", "list", *OF_CLIENT) == [REMIND]
    assert reported("letters") == [REMIND, CHARGE]
    assert EXPIRE not in on_terminal("show", "client", ID)


def test_a_command_of_an_unknown_type_belongs_to_the_kind_that_its_name_begins_with(firm):
    firm.register(10, 20, 30)
    reminders = [row for row in rows(firm.database, retries) if not row["task_type"]]
    for row, name in zip(reminders, ["client.New", "bill.New", "parcel.New"], strict=True):
        update = retries.update().where(retries.c.id == row["id"])
        firm.database.write(update.values(properties=row["properties"] | {"type": name}))
        entry = inbox.update().where(inbox.c.command_id == row["command_id"])
        firm.database.write(entry.values(type=None, subject_type=None, subject_id=None))
    firm.forget(ID, "client")
    # No kind has the prefix `parcel`, so that may be an earlier name of the client.
    assert types_in("waiting", "list", "--aggregate", ID) == ["bill.New"]
    assert types_in("dead", "list") == []

    run("waiting", "cancel", "--all", "--include-planned", "--yes")
    firm.forget(ID, "client")
    assert types_in("dead", "list") == ["bill.New"]


@on_sqlite
def test_forgetting_finds_a_task_by_the_old_name_of_its_field(firm):
    for voucher_id in ("LAMP", "DESK", same_ids.FATAL_VOUCHER):
        firm.store_task("task.Post", 1, code=voucher_id, text="LAMP")
    assert len(waiting_ids()) == 3
    firm.forget("LAMP", "voucher")
    bodies = [json.loads(row["body"]) for row in rows(firm.database, retries)]
    assert [body["code"] for body in bodies] == ["DESK", same_ids.FATAL_VOUCHER]


@on_sqlite
def test_a_uuid_counts_in_a_field_that_is_named_after_a_kind_without_uuids(firm):
    firm.store_task("task.Post", 2, voucher_id=ID, text="")
    firm.forget(ID, "client")
    assert waiting_ids() == []


@on_sqlite
def test_the_live_check_reports_a_stored_command_that_ends_the_process(firm):
    for voucher_id in ("LAMP", same_ids.FATAL_VOUCHER):
        firm.store_task("task.Post", 1, code=voucher_id, text="")
    reason = "Decoding this message crashes or hangs the process."
    assert count_undecodable_commands(firm.component, firm.database) == {
        f"waiting commands of task.Post version 1 cannot be read: {reason}": 1
    }


def test_forgetting_counts_an_unsent_outcome_of_the_aggregate(firm):
    firm.deliver("client.Check", client_id=ID)
    counts = as_json("forget", ID, "--aggregate-type", "client", "--dry-run")["rows"]
    assert counts == {"outbox": 1, "inbox": 1}


@on_sqlite
def test_waiting_commands_are_shown_and_changed_without_the_projects_code(firm):
    firm.register(30)
    same_ids.CREATED.clear()
    listed = as_json("waiting", "list")
    assert [(item["aggregate_type"], item["aggregate_id"]) for item in listed] == [
        ("client", ID)
    ] * 2
    reminder = listed[0]["id"]
    for url in (
        "/waiting?planned=1",
        f"/command?id={reminder}",
        f"/command?id={ID}",
        f"/aggregate?id={ID}",
    ):
        assert REMIND in firm.page(url)
    run("waiting", "now", "--all", "--include-planned", "--yes")
    run("waiting", "cancel", reminder, "--yes")
    assert as_json("command", reminder)["aggregate_id"] == ID
    firm.forget(ID, "client")
    assert (waiting_ids(), types_in("dead", "list"), same_ids.CREATED) == ([], [], [])


@pytest.mark.parametrize("kind", ["cancelled", "crash"])
@on_sqlite
def test_a_dead_letter_that_may_end_the_process_is_shown_and_replayed_undecoded(firm, kind):
    firm.register(30)
    same_ids.CREATED.clear()
    run("waiting", "cancel", "--all", "--include-planned", "--yes")
    firm.database.write(dead_letters.update().values(kind=kind))
    for letter in as_json("dead", "list"):
        run("dead", "show", str(letter["id"]))
        run("dead", "group", letter["group"])
        for url in (f"/letters/{letter['id']}", f"/groups/{letter['group']}"):
            assert letter["type"] in firm.page(url)
        assert REMIND in firm.page(f"/aggregate?id={ID}")
        preview = run("dead", "replay", str(letter["id"]), "--dry-run")
        assert "1 dead letter can" in preview
        assert "Of 1 cancelled or crashed command, only the JSON was read" in preview
        assert "only the JSON was read" in firm.page(f"/letters/chosen?kind={kind}")
        run("dead", "replay", str(letter["id"]))
    assert same_ids.CREATED == []
    assert types_in("waiting", "list", *OF_CLIENT) == [REMIND]
    firm.apply_due_commands()
    assert (same_ids.APPLIED_DAYS, len(firm.claim(2))) == ([30], 1)


@on_sqlite
def test_a_cancelled_command_keeps_the_aggregate_that_its_class_has_chosen(firm):
    command_id = firm.deliver("voucher.Redeem", NEXT_YEAR, voucher_id="lamp")
    same_ids.CREATED.clear()
    firm.deliver("CancelCommand", cancels=command_id)
    (letter,) = as_json("dead", "list", "--aggregate", "LAMP")
    run("dead", "replay", str(letter["id"]))
    assert waiting_ids("--aggregate", "LAMP") == [command_id]
    assert same_ids.CREATED == []
