"""Tasks and schedules in the console, the doctor's findings, the handover and the metrics."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime, timedelta
from itertools import islice
from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.operations.status import read_work_status
from persistence.processes.reports import ROLE_RELAY, ROLE_TASKS, store_status_report
from persistence.processes.states import ProcessState, StatePeriod
from persistence.processes.task_reports import AttemptReport
from persistence.tables import (
    ROWS_PER_SAMPLED_ROW,
    audit,
    dead_letters,
    inbox,
    retries,
    task_pauses,
)
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP
from persistence.waiting.leases import Lease
from persistence.waiting.tasks.claims import TaskClaimer
from tests.sample import with_tasks
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.console import TestClient, console
from tests.support.databases import on_sqlite
from tests.support.doctor import with_code
from tests.support.messages import message
from tests.support.overview import read_tiles
from tests.support.processes import SIGN
from worker import Rate, Schedule
from worker.component import Component
from worker.console.tokens import ConsoleAccessToken
from worker.definition.schedule import past_runs
from worker.definition.task_handler import pace_of
from worker.operations.decoding import decode_stored_command
from worker.operations.doctor.processes import check_outbox_relay
from worker.operations.doctor.tasks import check_schedule, check_tasks, find_throttled_handlers
from worker.operations.schedule_status import read_schedule_status
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.processing.scheduler import SchedulePlanner, encode_run
from worker.runtime.backlog_metrics import BacklogMetrics
from worker.runtime.metrics import Metrics

CHARGE = "task.Charge"
ERROR = "ConnectError: card 4711 could not be charged"
READER = ConsoleAccessToken("reader", frozenset({"read"}), "token-of-reader-0123456789")


def yearly(at: datetime) -> None:
    raise ValueError("The year cannot be closed.")


class Shop:
    """The bookings with a schedule, and their console. No task process runs."""

    def __init__(self, client: TestClient) -> None:
        self.client = client
        self.component: Component = client.app.state.console.component
        self.database = self.component.database

    def book(self, count: int, **properties: Any) -> None:
        decoder = CommandDecoder(self.component.codec, 10_000)
        bodies = [{"command_id": str(uuid4()), "booking_id": number} for number in range(count)]
        commands = [decoder.decode(message("booking.Book", body, **properties)) for body in bodies]
        Processor(self.component).apply(commands)

    def change_tasks(self, *, due_in_seconds: float, **values: Any) -> None:
        due_at = self.database.now() + timedelta(seconds=due_in_seconds)
        update = retries.update().where(retries.c.task_type == CHARGE)
        self.database.write(update.values(task_due_at=due_at, **values))

    def claim(self, count: int) -> None:
        lease = Lease(uuid4(), self.database.now() + timedelta(minutes=1))
        TaskClaimer(self.database, "tests").claim(CHARGE, count, lease, with_suspects=False)

    def report_task_process(self, **attempts: float) -> None:
        tasks = {CHARGE: AttemptReport(**attempts)}
        report = replace(SIGN, role=ROLE_TASKS, is_active=True, tasks=tasks)
        store_status_report(self.database, "tests", report)

    def advice(self) -> str:
        work = read_work_status(self.database, "tests")
        throttled = find_throttled_handlers(self.component, self.database)
        findings = check_tasks(work, self.component.handler_by_task_type, throttled)
        return " ".join(finding.remedy for finding in findings)

    def problems(self) -> list[str]:
        """Return the overview's findings about tasks and waiting commands that are not ok."""
        self.client.app.state.console.sampler.take_sample()
        return [
            f"{finding['state']} {finding['code']}: {finding['sentence']}"
            for finding in self.client.get("/").json()["findings"]
            if finding["state"] != "ok"
            and (finding["subject"] == "work" or "task" in finding["code"])
        ]

    def task_tile(self) -> tuple[str, str]:
        """Return the colour and the detail of the overview's tile of tasks."""
        tile = read_tiles(self.page("/"))["Tasks"]
        return tile.colour, tile.detail

    def metric(self, name: str, **labels: str) -> float | None:
        metrics = Metrics("tests", [])
        metrics.add_collector(BacklogMetrics(self.database, "tests", lambda: None))
        labels["component"] = "tests"
        return metrics.registry.get_sample_value(f"component_{name}", labels)

    def page(self, url: str) -> str:
        answer = self.client.get(url, headers={"accept": "text/html"})
        assert answer.status_code == 200
        return answer.text


@pytest.fixture
def shop(database: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[Shop]:
    monkeypatch.setenv("AGGREGATES", with_tasks.__name__)
    schedule = Schedule("yearly", "0 3 1 7 *", yearly, zone="Europe/Prague")
    monkeypatch.setattr(with_tasks, "SCHEDULES", (schedule,), raising=False)
    with_tasks.make_table(database.engine)
    try:
        with console(database, aggregates=None) as client:
            yield Shop(client)
    finally:
        with_tasks.BOOKING.mapping.table.drop(database.engine)


def test_a_search_reads_only_the_first_and_the_newest_of_many_blocked_tasks(shop, monkeypatch):
    monkeypatch.setattr("persistence.waiting.reports.agendas.MAX_EXAMINED_PLANNED", 2)
    shop.book(7)
    blocked = retries.update().where(retries.c.task_type == CHARGE)
    shop.database.write(blocked.values(task_due_at=NEVER_DUE_TIMESTAMP))
    reports = [
        shop.client.get(f"/aggregate?type=booking&id={number}").json() for number in range(7)
    ]
    assert [len(report["tasks"]) for report in reports] == [1, 1, 0, 0, 0, 1, 1]
    assert all(report["has_unsearched_tasks"] for report in reports)


def test_due_tasks_are_reported_with_the_reason_why_they_wait(shop):
    (problem,) = shop.problems()
    assert problem.startswith("warning no-task-process:")
    assert shop.task_tile() == ("warm", "")
    shop.book(10)
    shop.change_tasks(due_in_seconds=-600)
    (problem,) = shop.problems()
    assert problem.startswith("wrong no-task-process:")
    assert "10 tasks are due (task.Charge)" in problem
    assert shop.task_tile() == ("bad", "10 due")

    shop.report_task_process()
    (problem,) = shop.problems()
    assert problem.startswith("wrong tasks-not-started:")
    assert "Payments" in problem

    shop.claim(8)
    shop.report_task_process()
    (problem,) = shop.problems()
    assert problem.startswith("warning task-threads-busy:")
    assert "Payments are busy (8). 2 tasks are due" in problem
    assert "running" in shop.page("/waiting").partition("<h2>Commands</h2>")[2]

    shop.claim(2)
    shop.report_task_process()
    assert shop.problems() == []
    assert shop.task_tile() == ("good", "10 running")


@pytest.mark.parametrize("step", ["task", "dated command"])
@on_sqlite
def test_an_aggregate_without_a_task_or_a_deadline_has_no_further_step(shop, step):
    notice = "No further step is planned"
    assert notice not in shop.page("/aggregate?id=0")
    shop.book(1)
    if step == "dated command":
        shop.database.write(retries.delete())
        shop.book(1, headers={"deliver-at": shop.database.now() + timedelta(days=1)})
    assert notice not in shop.page("/aggregate?id=0")
    shop.database.write(retries.delete())
    assert notice in shop.page("/aggregate?id=0")


@on_sqlite
def test_failing_tasks_are_shown_with_their_error_but_not_to_a_reader(shop):
    shop.book(3)
    shop.change_tasks(due_in_seconds=600, error=ERROR, task_began_at=shop.database.now())
    shop.report_task_process()
    (problem,) = shop.problems()
    assert problem.startswith("warning tasks-failing: 3 tasks ")
    assert "Type: task.Charge." in problem
    assert ERROR in problem
    (tasks,) = shop.client.get("/waiting").json()["tasks"]
    assert (tasks["retrying"], tasks["due"], tasks["error"]) == (3, 0, ERROR)
    (incident,) = [
        each for each in shop.client.get("/handover").json()["incidents"] if each["reason"]
    ]
    assert (incident["kind"], incident["reason"]) == ("failing tasks", ERROR)

    with console(shop.database, READER, aggregates=None) as client:
        client.headers["authorization"] = f"Bearer {READER.secret}"
        client.app.state.console.sampler.take_sample()
        for url in ("/", "/waiting", "/handover"):
            text = client.get(url).text
            assert CHARGE in text
            assert "could not be charged" not in text


@on_sqlite
def test_a_project_without_tasks_hears_only_of_stored_tasks_of_another_release(shop):
    def states() -> list[str]:
        return [each.state for each in check_tasks(read_work_status(shop.database, "tests"), {})]

    assert states() == []
    shop.book(1)
    assert states() == ["warning"]
    shop.change_tasks(due_in_seconds=-600)
    assert states() == ["wrong"]


def test_tasks_and_future_runs_are_not_in_the_metrics_of_waiting_commands(shop):
    metrics = Metrics("tests", [])
    metrics.add_collector(BacklogMetrics(shop.database, "tests", lambda: None, [CHARGE]))

    def value(name: str, **labels: str) -> Any:
        labels["component"] = "tests"
        return metrics.registry.get_sample_value(f"component_{name}", labels)

    assert value("tasks", type=CHARGE, state="due") == 0
    SchedulePlanner(shop.component).store_next_runs(shop.database.now())
    shop.book(5)
    shop.change_tasks(due_in_seconds=-600, error=ERROR)
    shop.claim(2)
    assert value("tasks", type=CHARGE, state="due") == 3
    assert value("tasks", type=CHARGE, state="running") == 2
    assert value("failing_tasks", type=CHARGE) == value("waiting_commands", reason="task") == 5
    assert value("overdue_task_seconds", type=CHARGE) >= 600
    assert value("waiting_commands", reason="date") == 1
    assert value("retries_waiting") == value("overdue_command_seconds") == 0


@on_sqlite
def test_the_next_run_of_a_schedule_is_shown_with_its_state(shop):
    def sentence() -> str:
        schedules = shop.component.definition.schedules
        (status,) = read_schedule_status(shop.database, "tests", schedules)
        *_, next_run = check_schedule(status)
        return next_run.sentence

    assert sentence().endswith("-07-01 01:00:00 UTC; no consumer has stored it yet.")
    assert "-07-01 01:00:00 UTC" in shop.page("/waiting")
    SchedulePlanner(shop.component).store_next_runs(shop.database.now())
    assert sentence().endswith("-07-01 01:00:00 UTC.")
    assert sentence() in shop.page("/handover")
    (schedule,) = shop.client.get("/waiting").json()["schedules"]
    assert (schedule["name"], schedule["state"]) == ("yearly", "waiting")
    assert "RunSchedule" in shop.page(f"/command?id={schedule['command_id']}")
    shop.client.post("/waiting/cancel", data={"id": schedule["command_id"]})
    assert sentence().endswith("it was cancelled, or has run early.")


@on_sqlite
def test_cancelling_correcting_and_replaying_say_that_the_work_may_have_been_done(shop):
    shop.book(3)
    shop.claim(3)
    task_id = shop.client.get("/waiting").json()["commands"][0]["id"]
    assert "may have been done" in shop.page(f"/command?id={task_id}")
    answer = shop.client.post("/waiting/cancel", data={"all": "1", "count": "3"}).json()
    assert "3 tasks whose work may have been done" in answer["notice"]

    assert "whose work may have been done before" in shop.page("/letters/chosen?kind=cancelled")
    first, second, _ = shop.client.get("/letters").json()["letters"]
    html = shop.page(f"/letters/{first['id']}")
    assert "It runs again with the same command_id" in html
    assert "correcting it changes its id" in html
    assert "same command_id" in shop.client.post(f"/letters/{first['id']}/replay").json()["notice"]
    body = shop.client.get(f"/letters/{second['id']}").json()["letter"]["body"]
    answer = shop.client.post(f"/letters/{second['id']}/correct", data={"body": body}).json()
    assert "changes its id" in answer["notice"]


@on_sqlite
def test_the_dead_letter_of_a_task_leads_to_its_aggregate(shop):
    shop.book(1)
    shop.client.post("/waiting/cancel", data={"all": "1", "count": "1"})
    (letter,) = shop.client.get("/letters").json()["letters"]
    link = '<a href="/aggregate?type=booking&amp;id=0">'
    shop.database.write(dead_letters.update().values(body=b"{}"))  # So the task names none.
    assert link in shop.page(f"/letters/{letter['id']}")
    shop.database.write(dead_letters.update().values(body=letter["body"].encode()))
    shop.database.write(inbox.delete())
    assert link in shop.page(f"/letters/{letter['id']}")


@on_sqlite
def test_the_doctor_counts_the_tasks_and_names_the_next_run(shop):
    shop.book(2)
    findings = shop.client.get("/doctor").json()["findings"]
    assert with_code(findings, "task-counts", "task.Charge: 2 due.")
    assert with_code(findings, "schedule-next-run", "yearly")


def test_every_tool_counts_each_waiting_command_in_one_state(shop):
    shop.book(10)
    shop.book(10, headers={"x-delay": 60_000})
    now = shop.database.now()
    tasks = [row["id"] for row in rows(shop.database, retries) if row["task_type"]]
    deadlines = [row["id"] for row in rows(shop.database, retries) if not row["task_type"]]
    past, future = now - timedelta(minutes=10), now + timedelta(hours=1)
    in_list = {"line": uuid4(), "joins": None}
    changes = [
        (tasks[:4], {"error": ERROR, "task_due_at": past}),
        (tasks[4:7], {"error": ERROR, "task_due_at": future, "task_lease": uuid4(), "starts": 1}),
        (tasks[7:9], {"error": ERROR, "task_due_at": future}),
        (tasks[9:], {"task_due_at": future}),
        (deadlines, {"due_at": future}),
        (deadlines[:1], {"due_at": past}),
        (deadlines[1:2], {"reason": "attempt", "error": ERROR, "due_at": now}),
        (deadlines[2:3], {"reason": "attempt", "error": ERROR}),
        (deadlines[3:4], {"starts": 2}),
        (deadlines[4:5], {"reason": "lock", "due_at": now, **in_list}),
        (deadlines[5:6], {"reason": "turn", "due_at": NEVER_DUE_TIMESTAMP, **in_list}),
    ]
    for ids, values in changes:
        shop.database.write(retries.update().where(retries.c.id.in_(ids)).values(values))
    shop.client.app.state.console.sampler.take_sample()

    assert "4 due, 3 running, 2 retrying, 1 planned" in shop.page("/")
    waiting = shop.page("/waiting")
    for figure in (
        "15 commands waiting",
        "Due: 6. Running: 3. Retrying: 4. Blocked: 2.",
        "Planned: 5",
    ):
        assert figure in waiting
    summary = (
        "20 (6 due, 3 running, 4 retrying, 2 blocked, 5 planned). The next one is overdue by 10"
    )
    assert any(summary in problem for problem in shop.problems())
    listed = shop.client.get("/waiting").json()
    assert Counter(command["wait_state"] for command in listed["commands"]) == +Counter(
        listed["states"]
    )
    failed = shop.client.get("/waiting?failed=1").json()
    assert failed["task_states"] == {CHARGE: {"due": 4, "running": 3, "retrying": 2}}
    states = ("due", "running", "retrying", "scheduled")
    assert [shop.metric("tasks", type=CHARGE, state=state) for state in states] == [4, 3, 2, 1]
    assert shop.metric("failing_tasks", type=CHARGE) == 9


def test_a_row_that_the_inbox_lacks_is_overdue_for_the_doctor_and_for_the_metric(shop):
    shop.book(1, headers={"x-delay": 60_000})
    past = shop.database.now() - timedelta(minutes=10)
    shop.database.write(retries.update().where(retries.c.reason == "date").values(due_at=past))
    shop.database.write(inbox.delete())
    assert any(
        "commands-overdue:" in problem and "10 min" in problem for problem in shop.problems()
    )
    assert shop.metric("overdue_command_seconds") >= 600


def test_the_states_of_more_tasks_than_are_examined_add_up(shop, monkeypatch):
    shop.book(10)
    shop.change_tasks(due_in_seconds=600)
    soon = shop.database.now() + timedelta(minutes=1)
    is_first = retries.c.id == rows(shop.database, retries)[0]["id"]
    shop.database.write(retries.update().where(is_first).values(task_due_at=soon, error=ERROR))
    assert shop.metric("tasks", type=CHARGE, state="retrying") == 1
    assert shop.metric("tasks", type=CHARGE, state="scheduled") == 9

    monkeypatch.setattr("persistence.waiting.reports.agendas.MAX_EXAMINED_PLANNED", 3)
    unexamined = rows(shop.database, retries)[3:]
    sampled = sum(row["id"] % ROWS_PER_SAMPLED_ROW == 0 for row in unexamined)
    planned = 2 + sampled * ROWS_PER_SAMPLED_ROW
    (tasks,) = read_work_status(shop.database, "tests").tasks
    assert (tasks.retrying, tasks.scheduled, tasks.total) == (1, planned, 1 + planned)
    assert tasks.is_estimate


@on_sqlite
def test_the_tile_and_the_doctor_agree_on_a_relay_that_does_not_hold_the_lock(shop):
    frozen = [StatePeriod(ProcessState.FROZEN, 10)]
    store_status_report(shop.database, "tests", replace(SIGN, role=ROLE_RELAY, spans=frozen))
    shop.client.app.state.console.sampler.take_sample()
    finding = check_outbox_relay(read_work_status(shop.database, "tests"))
    assert finding.code == "no-relay"
    tile = read_tiles(shop.page("/"))["Relay"]
    assert (tile.value, tile.colour) == ("not running", "bad")


# Steering


def test_a_pause_is_one_state_everywhere_and_is_audited(shop):
    assert 'aria-label="Pause task.Charge"' in shop.page("/waiting")  # before any task exists
    shop.book(3)
    shop.change_tasks(due_in_seconds=-600)
    shop.claim(1)
    shop.report_task_process()
    answer = shop.client.post("/tasks/pause", data={"type": CHARGE}).json()
    assert answer == {"changed": True}
    assert not shop.client.post("/tasks/pause", data={"type": CHARGE}).json()["changed"]
    shop.claim(2)  # A process that has not heard of the pause gets nothing.

    (problem,) = shop.problems()
    assert problem.startswith("warning tasks-paused: task.Charge ")
    assert "worker resume task.Charge`. That is a burst of calls." in shop.advice()
    assert shop.task_tile() == ("warm", "1 running, 2 paused")
    listed = shop.client.get("/waiting").json()
    assert listed["task_states"] == {CHARGE: {"running": 1, "paused": 2}}
    assert [(each["due"], each["paused"]) for each in listed["causes"]] == [(0, 2)]
    assert shop.metric("tasks", type=CHARGE, state="paused") == 2
    assert shop.metric("overdue_task_seconds", type=CHARGE) == 0
    assert 'aria-label="Resume task.Charge"' in shop.page("/waiting")

    assert shop.client.post("/tasks/resume", data={"type": CHARGE}).json() == {"changed": True}
    assert shop.metric("tasks", type=CHARGE, state="due") == 2
    actions = [(row["action"], row["parameters"]) for row in rows(shop.database, audit)]
    assert actions == [(name, {"type": CHARGE}) for name in ("pause", "resume")]


@on_sqlite
def test_steering_needs_the_role_replay_and_a_known_type(shop):
    with console(shop.database, READER, aggregates=None) as client:
        client.headers["authorization"] = f"Bearer {READER.secret}"
        assert "/tasks/" not in client.get("/waiting", headers={"accept": "text/html"}).text
        for action in ("pause", "resume", "retry"):
            assert client.post(f"/tasks/{action}", data={"type": CHARGE}).status_code == 403
    for task_type, text in [("Charge", "The types: task.Charge."), ("", "Name a type of task.")]:
        answer = shop.client.post("/tasks/pause", data={"type": task_type})
        assert (answer.status_code, text in answer.text) == (422, True)
    assert rows(shop.database, task_pauses) == []


@on_sqlite
def test_waiting_now_tells_of_the_tasks_of_a_paused_type(shop, monkeypatch):
    monkeypatch.setenv("DATABASE_URL", shop.database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    assert worker("pause", CHARGE).exit_code == 0
    shop.book(1)
    assert "1 task of a paused type" in worker("waiting", "now", "--all").output


def test_the_row_of_a_type_has_its_rate_and_last_success_and_retries_only_failed_tasks(
    shop, monkeypatch
):
    monkeypatch.setattr(with_tasks.Payments, "rate_limit", Rate(100, per=timedelta(minutes=1)))
    shop.book(3)
    shop.change_tasks(due_in_seconds=600)
    is_first = retries.c.id == rows(shop.database, retries)[0]["id"]
    failure = {"error": ERROR, "task_began_at": shop.database.now()}
    shop.database.write(retries.update().where(is_first).values(failure))
    shop.report_task_process(succeeded=1, failed=0.5, last_success_at=1_800_000_000)

    page = shop.page("/waiting")
    for text in (
        "1 succeeded<br>0.5 failed",
        "limit: 100 a minute",
        "2027-01-15 08:00:00 UTC",
        "Retry 1 failed",
    ):
        assert text in page
    assert shop.client.post("/tasks/retry", data={"type": CHARGE}).json() == {"hurried": 1}
    assert shop.client.get("/waiting").json()["task_states"] == {CHARGE: {"due": 1, "planned": 2}}
    shop.client.app.state.console.sampler.take_sample()
    assert '<path class="tasks" d="M' in shop.page("/")


@on_sqlite
def test_the_doctor_advises_more_threads_only_if_the_called_system_takes_them(shop):
    shop.book(10)
    shop.change_tasks(due_in_seconds=-600)
    shop.claim(8)
    shop.report_task_process(succeeded=5)
    advice = shop.advice()
    assert "Only if it takes more calls, raise `Payments.concurrency`" in advice
    shop.report_task_process(succeeded=5, failed=10, overloaded=10, deferred=0.05)
    assert shop.advice() == advice
    (problem,) = shop.problems()
    assert "5.00 succeeded, 10.00 failed, 0.05 deferred" in problem


@on_sqlite
def test_the_doctor_reports_many_deferrals_but_not_a_few(shop, monkeypatch):
    shop.book(1)
    shop.report_task_process(deferred=0.1)
    assert shop.problems() == []
    shop.report_task_process(succeeded=50, deferred=2)
    assert shop.problems() == []
    shop.report_task_process(succeeded=5, deferred=45)
    (problem,) = shop.problems()
    assert problem.startswith("warning tasks-deferred:")
    assert "5.00 succeeded, 0.00 failed, 45.00 deferred" in problem
    assert "`Payments.rate_limit`, such as `Rate(5, " in shop.advice()
    monkeypatch.setattr(with_tasks.Payments, "rate_limit", LIMIT)
    assert "`Payments.rate_limit` below the present 5 a second" in shop.advice()


DOWN = "ConnectError: refused (at shop/pay.py:429 in charge)"
BUSY = "HTTPStatusError: Client error '429 Too Many Requests'"
LIMIT = Rate(5, per=timedelta(seconds=1))


@on_sqlite
def test_the_advice_on_failed_tasks_is_the_same_for_any_cause(shop):
    shop.book(3)
    advices = set()
    for error, succeeded, failed in [(DOWN, 0, 10), (DOWN, 5, 0), (BUSY, 2, 2)]:
        shop.change_tasks(due_in_seconds=600, error=error, task_began_at=shop.database.now())
        shop.report_task_process(succeeded=succeeded, failed=failed)
        (problem,) = shop.problems()
        assert f"{succeeded}.00 succeeded, {failed}.00 failed, 0.00 deferred" in problem
        advices.add(shop.advice())
    (advice,) = advices
    assert "worker pause task.Charge`" in advice
    assert "concurrency" not in advice


@on_sqlite
def test_the_console_offers_no_retry_of_failed_tasks_that_are_due_already(shop):
    shop.book(3)
    shop.change_tasks(due_in_seconds=-1, error=DOWN, task_began_at=shop.database.now())
    shop.report_task_process(succeeded=1)
    assert "/tasks/retry" not in shop.page("/waiting")


def test_the_doctor_names_the_rate_if_the_wait_for_it_grows(shop, monkeypatch):
    monkeypatch.setattr(with_tasks.Payments, "rate_limit", Rate(1, per=timedelta(seconds=1)))
    shop.book(10)
    shop.change_tasks(due_in_seconds=-600)
    shop.report_task_process(succeeded=0.9)
    (problem,) = shop.problems()
    assert problem.startswith("warning tasks-rate-limited:")
    assert "Payments wait for its rate limit (1 a second)" in problem
    assert "Only if it takes more calls, raise `Payments.rate_limit`" in shop.advice()
    assert "concurrency" not in shop.advice()

    is_last = retries.c.id == rows(shop.database, retries)[-1]["id"]
    shop.database.write(retries.update().where(is_last).values(task_due_at=shop.database.now()))
    shop.report_task_process(succeeded=0.9)
    assert shop.problems() == []  # Ten tasks in ten minutes: the backlog drains.


def test_the_doctor_blames_a_rate_only_if_it_is_exhausted(shop, monkeypatch):
    monkeypatch.setattr(with_tasks.Payments, "rate_limit", Rate(1, per=timedelta(hours=1)))
    shop.book(10)
    shop.change_tasks(due_in_seconds=-600)
    shop.claim(1)
    shop.report_task_process()
    assert "rate_limit" not in shop.advice()

    lease = Lease(uuid4(), shop.database.now() + timedelta(minutes=1))
    pace = pace_of(with_tasks.Payments)
    TaskClaimer(shop.database, "tests").claim_at_pace(CHARGE, 1, lease, pace, with_suspects=False)
    assert "raise `Payments.rate_limit`" in shop.advice()


def test_the_end_of_the_retries_that_the_doctor_names_includes_a_pause(shop):
    shop.book(1)
    now = shop.database.now()
    shop.change_tasks(due_in_seconds=600, error=ERROR, task_began_at=now - timedelta(days=3))
    pause = {"component": "tests", "type": CHARGE, "paused_at": now - timedelta(days=3)}
    shop.database.write(task_pauses.insert().values(pause))
    shop.report_task_process()
    assert "waiting now" not in shop.advice()

    shop.database.write(task_pauses.update().values(resumed_at=now))
    shop.report_task_process()
    (problem,) = shop.problems()
    assert f"until about {now + timedelta(hours=12):%Y-%m-%d %H:%M} UTC" in problem


def test_a_run_that_has_raised_is_shown_with_the_name_of_its_schedule(shop):
    (schedule,) = shop.component.definition.schedules
    assert "no recent run is recorded" in shop.page("/waiting")
    _, run = islice(past_runs(schedule, shop.database.now()), 2)  # An outage has skipped one.
    stored = encode_run(shop.component, run).message
    Processor(shop.component).apply([decode_stored_command(shop.component, stored)])

    def last_run() -> dict[str, str]:
        return shop.client.get("/waiting").json()["schedules"][0]["last_run"]

    assert (last_run()["command_id"], last_run()["state"]) == (str(run.command_id), "retrying")
    assert ">yearly</a>" in shop.page(f"/command?id={run.command_id}")
    findings = shop.client.get("/doctor").json()["findings"]
    assert with_code(findings, "schedule-failed", "yearly", "will be retried")
    shop.client.post("/waiting/cancel", data={"id": str(run.command_id)})
    assert f'href="/command?id={run.command_id}">cancelled</a>' in shop.page("/waiting")
    assert "schedule yearly" in shop.page("/letters")
    assert ">yearly</a>" in shop.page(f"/letters/{rows(shop.database, dead_letters)[0]['id']}")
