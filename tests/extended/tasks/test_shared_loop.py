"""The tasks of `AsyncTaskHandler` classes share a loop, an engine and a client."""

import json
import signal
from collections import Counter
from time import sleep

import pytest

from persistence.engine.database import Database
from tests.sample import with_async_tasks, with_tasks
from tests.sample.with_async_tasks import APPLICATION, EFFECTS, Way
from tests.support.errands import LONG_AGO, log_lines
from tests.support.health import metric
from tests.support.provider import running_provider
from tests.support.samples import command
from tests.support.waiting import wait_for
from worker.runtime.watchdog import HUNG_EXIT_CODE
from worker.tooling.dev.ports import find_free_port

CHARGES = "task_type = 'task.Charge'"


class Bookings:
    def __init__(self, system, provider):
        self.system = system
        self.provider = provider
        self.count = 0
        system.execute(EFFECTS)
        with Database(system.database_url) as database:
            with_tasks.make_table(database.engine)
        system.start("consume", AGGREGATES=with_tasks.__name__)  # It needs no async libraries.

    def start(self, **settings):
        return self.system.start(
            "tasks",
            AGGREGATES=with_async_tasks.__name__,
            NOTES=str(self.system.folder),
            PROVIDER_URL=f"http://127.0.0.1:{self.provider.server_port}",
            RETRY_DELAYS="0.1",
            PYTHONWARNINGS="",
            **settings,
        )

    def book(self, *ways):
        numbered = enumerate(ways, self.count + 1)
        self.count += len(ways)
        self.system.sender().send_at_once(
            command("booking.Book", booking_id=number, amount=way) for number, way in numbered
        )
        wait_for(lambda: self.system.count("bookings", "id > 0") == self.count, "the bookings")

    def touch(self, name):
        (self.system.folder / name).touch()

    def notes(self):
        path = self.system.folder / "notes"
        return list(map(json.loads, path.read_text().splitlines())) if path.exists() else []

    def wait_until_waiting(self, count):
        wait_for(lambda: sum(each["what"] == "waiting" for each in self.notes()) == count, "all")

    def wait_for_more_calls(self, count):
        total = len(self.provider.paths) + count
        wait_for(lambda: len(self.provider.paths) >= total, f"{count} calls", 120, every=0.02)

    def confirmed(self):
        return self.system.count("bookings", "state = 'confirmed'")

    def wait_until_confirmed(self, count, seconds=120):
        wait_for(lambda: self.confirmed() >= count, f"{count} results", seconds)

    def end_leases(self):
        leased = "task_lease IS NOT NULL"
        self.system.execute(f"UPDATE retries SET task_due_at = {LONG_AGO} WHERE {leased}")

    def dead_letters(self):
        reasons = self.system.query("SELECT reason FROM dead_letters")
        return Counter(reason.partition(":")[0] for (reason,) in reasons)


@pytest.fixture
def bookings(make_system, migrated_postgresql_url):
    with running_provider() as provider:
        yield Bookings(make_system(migrated_postgresql_url), provider)


@pytest.mark.parametrize(
    ("count", "rounds"),
    [(150, 1), pytest.param(2500, 2, marks=[pytest.mark.long, pytest.mark.timeout(900)])],
)
def test_each_task_that_is_done_has_its_row_through_all_troubles(bookings, count, rounds):
    system = bookings.system
    calls_between_troubles = count // (6 * rounds)  # A third of all calls precedes the last one.
    ways = [Way.RAISE_AT_FIRST, Way.AIOHTTP, *[Way.PLAIN] * 8] * (count // 10)
    ways[5] = ways[-5] = Way.SLOW_AT_FIRST
    bookings.book(*ways)
    settings = {"TIMEOUT": "4", "RETRY_FOR": "600"}
    end_sessions = (
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
        f" WHERE datname = current_database() AND application_name = '{APPLICATION}'"
    )
    logs = ""
    for number, stop_signal in enumerate([signal.SIGKILL, signal.SIGTERM] * rounds):
        tasks = bookings.start(**settings)
        bookings.wait_for_more_calls(calls_between_troubles)
        assert system.query(end_sessions)
        bookings.wait_for_more_calls(calls_between_troubles)
        assert system.count("retries", "task_type IS NOT NULL"), number
        tasks.signal(stop_signal)
        assert tasks.wait() == (0 if stop_signal is signal.SIGTERM else -stop_signal)
        logs += tasks.log()
        bookings.end_leases()
    tasks = bookings.start(**settings)
    bookings.wait_until_confirmed(count, seconds=600)

    for error in ("TaskTimeout", "ConnectionError"):
        assert f'"error": "{error}"' in logs + tasks.log()
    assert system.count("effects") == 2 * count
    assert system.count("inbox", "type LIKE 'task.%' AND status = 'applied'") == 2 * count
    assert system.query("SELECT DISTINCT version FROM bookings") == [(2,)]
    assert len(set(bookings.provider.paths)) == 2 * count
    assert not bookings.dead_letters()


def test_tasks_call_the_component_and_nothing_that_they_do_ends_the_loop(bookings):
    bookings.book(Way.CALL, Way.EXIT_IN_CHILD, Way.STOP_LOOP, Way.BLOCK_BRIEFLY_IN_CHILD)
    blocker = "SELECT command_id FROM retries ORDER BY id DESC LIMIT 1"
    ((blocker_id,),) = bookings.system.query(blocker)
    bookings.system.start("relay")
    tasks = bookings.start()
    bookings.wait_until_confirmed(4)  # One of them is the booking that a task has made.

    assert bookings.dead_letters() == {"Quit": 1}
    lines = log_lines(tasks, "the event loop of tasks is blocked")
    (line,) = (each for each in lines if "function(*arguments)" in each["traceback"])
    assert (line["command_id"], line["type"]) == (str(blocker_id), "task.Charge")
    assert tasks.stop() == 0
    assert "AsyncTaskHandler" not in tasks.log()


def test_attempts_that_overlap_keep_their_own_user_in_sentry(bookings):
    bookings.book(*[Way.SENTRY] * 3)
    bookings.start(WITH_SENTRY="1")
    bookings.wait_until_confirmed(3)
    events = [(each["message"], each["user"]) for each in bookings.notes() if "user" in each]
    assert sorted(events) == [("1", 1), ("2", 2), ("3", 3)]


@pytest.mark.parametrize(
    ("concurrency", "times"),
    [
        (40, {"TIMEOUT": "5", "MAX_BLOCKED_SECONDS": "6"}),
        pytest.param(500, {"TIMEOUT": "10"}, marks=pytest.mark.long),
    ],
    ids=["40", "500"],
)
def test_among_many_tasks_only_those_pay_that_block_resist_or_hang(bookings, concurrency, times):
    system, port = bookings.system, find_free_port()
    bystanders = concurrency - 22  # 21 tasks will be overdue, and one will block.
    tasks = bookings.start(CONCURRENCY=str(concurrency), HTTP_PORT=str(port), **times)
    bookings.book(Way.RESIST, *[Way.HANG_IN_THREAD] * 20)
    wait_for(lambda: bookings.dead_letters() == {"TaskTimeout": 21}, "their timeouts")
    wait_for(lambda: metric(port, "task_threads_overdue", 'handler="Payments"') == 21, "overdue")
    bookings.touch("go")
    bookings.book(*[Way.WAIT] * 30)
    bookings.wait_until_confirmed(30)

    (system.folder / "go").unlink()
    bookings.book(Way.BLOCK, *[Way.WAIT] * bystanders)
    bookings.wait_until_waiting(30 + bystanders)
    bookings.touch("misbehave")
    assert tasks.wait(60) == HUNG_EXIT_CODE

    ((blocker_id, crashes),) = system.query(
        "SELECT command_id, starts FROM retries WHERE task_due_at > now()"
    )
    (line,) = log_lines(tasks, "the event loop of tasks stays blocked; exiting")
    assert (line["command_id"], crashes) == (str(blocker_id), 1)
    assert "time.sleep(600)" in line["traceback"]
    assert system.count("retries", f"{CHARGES} AND starts = 0 AND error IS NULL") == bystanders
    system.call("waiting", "cancel", str(blocker_id), "--yes")
    bookings.touch("go")
    bookings.start(CONCURRENCY=str(concurrency), TIMEOUT="100")
    bookings.wait_until_confirmed(30 + bystanders)
    assert system.count("dead_letters", "kind <> 'cancelled'") == 21


def test_if_no_task_is_known_to_block_the_loop_all_on_it_count_a_crash(bookings):
    bookings.book(Way.WAIT, Way.BLOCK_IN_BACKGROUND)
    assert bookings.start(MAX_BLOCKED_SECONDS="2").wait(60) == HUNG_EXIT_CODE
    assert bookings.system.query("SELECT starts FROM retries") == [(1,), (1,)]


def test_among_30_tasks_only_the_one_that_ends_the_process_is_a_dead_letter(bookings):
    bookings.book(*[Way.WAIT] * 15, Way.CRASH, *[Way.WAIT] * 14)
    for number in range(3):
        if number == 2:
            assert bookings.system.count("retries", "starts = 2") == 30
            bookings.touch("go")
        assert bookings.start(CONCURRENCY="30", MAX_ATTEMPTS="3").wait(60) == 9
        bookings.end_leases()
    bookings.start(CONCURRENCY="30", MAX_ATTEMPTS="3")
    bookings.wait_until_confirmed(29)
    wait_for(bookings.dead_letters, "the dead letter")
    assert bookings.system.query("SELECT kind FROM dead_letters") == [("crash",)]


@pytest.mark.long
def test_a_process_that_was_suspended_blames_no_task(bookings):
    bookings.book(Way.WAIT)
    tasks = bookings.start(TIMEOUT="100")
    bookings.wait_until_waiting(1)
    tasks.signal(signal.SIGSTOP)
    sleep(22)
    tasks.signal(signal.SIGCONT)
    bookings.touch("go")
    bookings.wait_until_confirmed(1)
    assert tasks.stop() == 0


def test_a_stop_cancels_and_releases_attempts_and_then_leaves_the_lifespan(bookings):
    bookings.touch("provider is down")
    bookings.book(Way.WAIT)
    tasks = bookings.start(RETRY_FOR="600", DRAIN_TIMEOUT="1")
    tasks.wait_for_log("LifespanFailed")
    (bookings.system.folder / "provider is down").unlink()
    bookings.wait_until_waiting(1)
    assert tasks.stop() == 0

    entering, waiting, cancelled, left = bookings.notes()[-4:]
    assert (waiting["what"], cancelled["what"], left["what"]) == ("waiting", "cancelled", "left")
    assert entering["task"] == left["task"]
    assert bookings.system.query("SELECT starts, task_lease FROM retries") == [(0, None)]
