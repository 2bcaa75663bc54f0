"""The consumer stores and applies the runs of schedules. The database's clock is a fake one."""

import json
import sys
from collections import Counter
from datetime import UTC, datetime, timedelta
from uuid import uuid4
from zoneinfo import ZoneInfo

import pytest

from domain.follow_ups import FollowUp
from persistence.inbox.purge import INBOX_PURGE_RULE
from persistence.inbox.store import Inbox
from persistence.tables import inbox, retries
from tests.sample import scripted, with_tasks
from tests.support.batch_loops import LoopParts
from tests.support.component import settings
from tests.support.notes import Notes, NotNow
from tests.unit.worker.processing.test_internal_commands import WAYS, arrive, assert_only_refused
from worker import Schedule, compose
from worker.definition.schedule import run_command
from worker.operations.replaying import replay_dead_letter
from worker.operations.waiting import cancel_waiting_command

PRAGUE = "Europe/Prague"
NIGHTLY = "0 3 * * *"


def june(day, hour=3, minute=0):
    return datetime(2027, 6, day, hour, minute, tzinfo=UTC)


class Scheduled(Notes):
    """A consumer whose schedule writes to a note, with a clock that the test sets.

    Attributes:
        calls: The planned times that the function has got.
        result: Computes what the function returns.
    """

    def __init__(self, database, monkeypatch):
        super().__init__(database)
        self.now = june(1, 0)
        monkeypatch.setattr(database, "now", lambda: self.now)
        self.calls = []
        self.result = lambda at: self.write(f"{at:%d}")

    def function(self, at):
        self.calls.append(at)
        return self.result(at)

    def release(self, *crons, zone="UTC", **changes):
        """Start a new consumer with a schedule for each cron expression, and let it work."""
        schedules = [
            Schedule(f"job{number}", cron, self.function, zone) for number, cron in enumerate(crons)
        ]
        self.component = compose(
            settings(self.database.url.render_as_string(hide_password=False), **changes),
            [scripted.NOTE],
            task_handlers=[with_tasks.Payments],
            schedules=schedules,
        )
        self.component.database.dispose()
        self.component.database = self.database
        self.parts = LoopParts(self.component)
        self.processor = self.parts.processor
        return self.work_at(self.now)

    def work_at(self, time):
        self.now = time
        self.parts.scheduler.wake_up()
        return self.parts.loop.step().counts + self.run()

    def stored_times(self):
        bodies = [json.loads(row["body"]) for row in self.waiting()]
        return sorted(datetime.fromisoformat(b["planned_at"]) for b in bodies if "planned_at" in b)

    def purge_inbox(self):
        border = self.now - timedelta(days=30)
        with self.database.engine.begin() as connection:
            parameters = {"own": "tests", "border": border, "limit": 1000}
            return len(connection.execute(INBOX_PURGE_RULE.statements[0], parameters).all())


@pytest.fixture
def job(sqlite, monkeypatch):
    return Scheduled(sqlite, monkeypatch)


def test_a_run_happens_at_its_time_and_only_its_follow_ups_publish(database, monkeypatch):
    job = Scheduled(database, monkeypatch)
    job.release(NIGHTLY)
    assert job.work_at(june(1) - timedelta.resolution) == {}
    assert job.release(NIGHTLY) == {}
    assert (job.calls, job.stored_times()) == ([], [june(1)])

    assert job.work_at(june(1)) == {"applied": 2}
    assert (job.calls, job.state(), job.stored_times()) == ([june(1)], ("01", 1), [june(2)])
    assert len(job.published()) == 1
    run_id = run_command("job0", june(1)).command_id
    outcome = job.inbox()[run_id]["outcome"]
    assert (outcome["schedule"], outcome["planned_at"]) == ("job0", june(1).isoformat())
    assert job.outbox()[0]["correlation_id"] == str(run_id)


def test_a_function_can_return_tasks_dated_commands_or_nothing(job):
    later = FollowUp(job.write(), after=timedelta(days=9))
    job.result = lambda at: (
        [with_tasks.Charge(booking_id=1, amount=1), later] if at.day < 2 else None
    )
    job.release(NIGHTLY)
    assert job.work_at(june(1)) == job.work_at(june(2)) == {"applied": 1}
    assert Counter(row["reason"] for row in job.waiting()) == {"task": 1, "date": 2}


def test_schedules_with_the_same_time_each_run(job):
    job.release(NIGHTLY, NIGHTLY)
    assert job.work_at(june(1)) + job.work_at(june(1, 3, 1)) == {"applied": 4}


def test_after_an_outage_the_stored_run_is_late_and_later_ones_are_skipped(job):
    job.release(NIGHTLY)
    job.now = june(4, 12)
    job.release(NIGHTLY)
    job.work_at(june(5))
    assert job.calls == [june(1), june(5)]


def test_a_consumer_whose_clock_lags_does_not_repeat_a_run(job):
    job.release(NIGHTLY)
    job.work_at(june(1))
    job.now = june(1, 2, 59)
    job.release(NIGHTLY)
    job.work_at(june(1, 3, 1))
    assert (job.calls, job.stored_times()) == ([june(1)], [june(2)])


@pytest.mark.parametrize(
    ("month", "day", "hours", "cron", "expected"),
    [
        (3, 28, 23, "30 2 * * *", ["03:00+0200"]),
        (10, 31, 25, "30 2 * * *", ["02:30+0200"]),
        (3, 28, 23, "0 * * * *", 23),
        (10, 31, 25, "0 * * * *", 25),
    ],
)
def test_the_days_on_which_clocks_change(job, month, day, hours, cron, expected):
    midnight = datetime(2027, month, day, tzinfo=ZoneInfo(PRAGUE)).astimezone(UTC)
    job.now = midnight - timedelta(minutes=1)
    job.release(cron, zone=PRAGUE)
    around_change = range(6, 16)
    for quarter in sorted({*range(0, hours * 4, 4), *around_change}):
        job.work_at(midnight + quarter * timedelta(minutes=15))
        if quarter in around_change:  # Another consumer begins at each of these times.
            job.release(cron, zone=PRAGUE)
    times = [f"{at:%H:%M%z}" for at in job.calls]
    assert (times if isinstance(expected, list) else len(times)) == expected
    assert len(set(times)) == len(times) == job.state()[1]


@pytest.mark.parametrize(("cron", "zone"), [("0 5 * * *", "UTC"), (NIGHTLY, "Etc/GMT+2")])
def test_after_a_change_of_cron_or_zone_only_the_new_time_runs(job, cron, zone):
    job.release(NIGHTLY)
    job.release(cron, zone=zone)
    assert job.work_at(june(1)) == {"applied": 1}
    job.work_at(june(1, 5))
    assert (job.calls, job.stored_times()) == ([june(1, 5)], [june(2, 5)])


def test_a_time_that_the_old_and_the_new_cron_share_runs_once(job):
    job.release(NIGHTLY)
    job.release("0 5,17 * * *", zone=PRAGUE)
    job.work_at(june(1))
    assert job.calls == [june(1)]


def test_the_run_of_a_removed_schedule_ends_unchanged(job):
    job.release(NIGHTLY)
    job.release()
    assert job.work_at(june(1)) == {"applied": 1}
    assert job.calls == job.waiting() == job.letters() == job.outbox() == []


def reject(_at):
    raise NotNow("Not now.")


@pytest.mark.parametrize(
    ("result", "kind", "reason"),
    [
        (lambda _at: 1 / 0, "failed", "ZeroDivisionError"),
        (lambda _at: sys.exit(3), "failed", "SystemExit"),
        (lambda _at: "text", "failed", "schedule 'job0' must return None, a command"),
        (lambda _at: with_tasks.Book(booking_id=1), "failed", "not a command of any aggregate"),
        (reject, "rejected", "not-now"),
    ],
)
def test_a_failed_run_can_be_replayed_and_does_not_end_the_series(job, result, kind, reason):
    working, job.result = job.result, result
    job.release(NIGHTLY)
    for hour in (3, 4, 5):
        job.work_at(june(1, hour))
    (letter,) = job.letters()
    assert letter["kind"] == kind
    assert reason in letter["reason"]
    assert letter["properties"]["headers"]["retry-schedule"] == "job0"
    assert job.outbox() == []

    job.result = working
    job.work_at(june(2))
    replay_dead_letter(job.component, letter["id"], "ann")
    assert job.work_at(june(2, 4)) == {"applied": 2}
    assert (job.state(), job.stored_times(), job.letters()) == (("02 01", 2), [june(3)], [])


def test_a_cancelled_run_is_not_stored_again_and_does_not_end_the_series(job):
    job.release(NIGHTLY)
    assert cancel_waiting_command(job.component, run_command("job0", june(1)).command_id)
    job.release(NIGHTLY)
    assert job.stored_times() == []
    job.work_at(june(1))
    job.work_at(june(2))
    assert job.calls == [june(2)]


def test_retention_neither_loses_a_run_nor_repeats_one_nor_undoes_a_cancellation(job):
    crons = ("0 3 1 6 *", "0 3 1 12 *", "0 3 2 12 *")
    december = [datetime(2027, 12, day, 3, tzinfo=UTC) for day in (1, 2)]
    job.release(*crons)
    job.work_at(june(1))
    assert cancel_waiting_command(job.component, run_command("job1", december[0]).command_id)
    job.now += timedelta(days=40)
    assert job.purge_inbox() == 3
    job.release(*crons)
    job.work_at(december[1])
    assert job.calls == [june(1), december[1]]


def test_a_stored_run_that_a_failover_has_lost_is_stored_again(job):
    job.release(NIGHTLY)
    job.database.write(retries.delete())
    job.database.write(inbox.delete())
    assert job.stored_times() == []
    job.work_at(june(1, 0, 1))
    assert job.stored_times() == [june(1)]


def test_two_consumers_that_store_a_run_at_once_store_it_once(database, monkeypatch):
    job = Scheduled(database, monkeypatch)
    job.release(NIGHTLY)
    with monkeypatch.context() as patch:  # It has read the inbox before the other one committed.
        patch.setattr(Inbox, "stored_ids_among", lambda *_: set())
        job.release(NIGHTLY, "0 4 * * *")
    assert job.stored_times() == [june(1)]
    job.work_at(job.now)
    assert job.stored_times() == [june(1), june(1, 4)]


def test_only_the_consumer_that_takes_the_waiting_commands_stores_runs(job):
    job.release(NIGHTLY, single_active_consumer=False)
    job.now = june(1)
    LoopParts(job.component, takes_waiting=lambda: False).loop.step()
    assert (job.calls, job.stored_times()) == ([], [june(1)])


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("has_real_id", [False, True])
def test_a_sender_cannot_send_a_run(sqlite, way, has_real_id):
    notes = Notes(sqlite)
    command_id = run_command("job0", june(1)).command_id if has_real_id else uuid4()
    body = {"command_id": str(command_id), "schedule": "job0", "planned_at": june(1).isoformat()}
    assert arrive(notes, way, "RunSchedule", body) == {"dead": 1}
    assert_only_refused(notes)
    assert notes.inbox() == {}


def test_a_sender_cannot_cancel_a_run_or_give_its_own_command_a_schedule(job):
    job.release(NIGHTLY)
    cancels = str(run_command("job0", june(1)).command_id)
    job.apply(job.read("CancelCommand", {"cancels": cancels}))
    job.apply(job.sent("dated", headers={"retry-schedule": "job0", "x-delay": 1000}))
    assert job.letters()[0]["kind"] == "not-allowed"
    headers = [row["properties"]["headers"] for row in job.waiting()]
    assert ["retry-schedule" in each for each in headers] == [True, False]


def test_a_sender_who_uses_the_id_of_a_future_run_does_not_prevent_it(database, monkeypatch):
    job = Scheduled(database, monkeypatch)
    job.release(NIGHTLY)
    run_id = run_command("job0", june(2)).command_id
    forged = {"retry-schedule": "job0", "retry-internal": 1}
    refused = [job.sent("mine", command_id=run_id, headers=headers) for headers in ({}, forged)]
    assert job.apply(*refused) == {"dead": 2}
    assert [letter["command_id"] for letter in job.letters()] == [run_id, run_id]
    job.work_at(june(1))
    job.work_at(june(2))
    assert job.calls == [june(1), june(2)]


def charge(booking_id):
    return with_tasks.Charge(booking_id=booking_id, amount=5)


def ids_by_booking(job, results, **changes):
    """Make the first run in an empty database; return the ids of its tasks for each booking."""
    for table in (inbox, retries):
        job.database.write(table.delete())
    job.now = june(1, 0)
    job.result = lambda _at: results
    job.release(NIGHTLY, **changes)
    job.work_at(june(1))
    assert run_command("job0", june(1)).command_id in job.inbox()
    tasks = [row for row in job.waiting() if row["reason"] == "task"]
    return {row["command_id"]: json.loads(row["body"])["booking_id"] for row in tasks}


@pytest.mark.parametrize("results", [[charge(1)], [charge(1), charge(2)]], ids=["one", "several"])
def test_the_results_of_a_run_have_other_ids_on_another_shard(job, results):
    first = ids_by_booking(job, results, component_name="shop-0")
    second = ids_by_booking(job, results, component_name="shop-1")
    assert len(first | second) == 2 * len(results)


def test_a_run_that_finds_one_account_more_after_a_restore_keeps_the_ids_of_the_others(job):
    before = ids_by_booking(job, [charge(2), charge(3), charge(3)])
    after = ids_by_booking(job, [charge(1), charge(3), charge(2), charge(3)])
    assert sorted(before.values()) == [2, 3, 3]
    assert before.items() < after.items()


def test_the_only_result_of_its_type_keeps_its_id_when_the_others_change(job):
    before = ids_by_booking(job, [job.write("a"), charge(1)])
    assert ids_by_booking(job, [job.write("a"), job.write("b"), charge(1)]) == before
