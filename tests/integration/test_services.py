"""Application services on real processes: through kills, beside an application, and replaced."""

import signal
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import count
from random import Random
from threading import Event

import psycopg
import pytest

from persistence.engine.database import Database
from tests.sample import purses, with_purse_aggregate, with_services
from tests.support.samples import command
from tests.support.waiting import wait_for

KEY_COUNT = 20
SETTINGS = {"AGGREGATES": with_services.__name__, "RETRY_DELAYS": "0.05"}
END_WORKERS_SESSIONS = """
    SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
    WHERE datname = current_database() AND application_name LIKE 'ddd-component%'
"""


def make_tables(system, purse_count=KEY_COUNT):
    with Database(system.database_url) as database:
        purses.make_table(database.engine, purse_count)


def book(purse_id, cents=1, note=""):
    return command("purse.Book", purse_id=purse_id, cents=cents, note=note)


def wait_until_settled(system, ended_count, seconds=120):
    wait_for(lambda: system.count("inbox", "status <> 'retrying'") >= ended_count, "all", seconds)
    wait_for(lambda: system.count("outbox") == 0, "the relay")


def first_of_each(subscriber):
    """Return what was heard, without repeats."""
    heard = {}
    for each in subscriber.all():
        heard.setdefault(each.properties.message_id, each)
    return list(heard.values())


class Model:
    """What the commands do one at a time."""

    def __init__(self, commands):
        self.balances = dict.fromkeys(range(1, KEY_COUNT + 1), 100)
        self.events = defaultdict(list)
        self.rejected, self.confirmed = [], []
        for each in commands:
            key = each.body["purse_id"]
            if self.balances[key] + each.body["cents"] < 0:
                self.rejected.append(each.command_id)
                continue
            self.balances[key] += each.body["cents"]
            self.events[key].append((each.command_id, self.balances[key]))
            if each.body["note"].startswith("confirm"):
                self.confirmed.append(f"confirmed {each.command_id}")

    def check(self, system, heard):
        assert dict(system.query("SELECT id, balance FROM purses")) == self.balances
        lines = system.query("SELECT purse_id, note FROM purse_lines ORDER BY id")
        confirmed = [note for _, note in lines if note.startswith("confirmed")]
        assert sorted(confirmed) == sorted(self.confirmed)
        for key, events in self.events.items():
            notes = [note for purse_id, note in lines if purse_id == key and " " not in note]
            assert notes == [command_id for command_id, _ in events]
            booked = [each.body for each in heard if each.type == "purse.Booked"]
            of_key = [body for body in booked if body["purse_id"] == key]
            assert [(body["command_id"], body["balance"]) for body in of_key] == events
        rejected = [each.body["command_id"] for each in heard if each.type == "CommandRejected"]
        assert sorted(rejected) == sorted(self.rejected)
        assert system.count("dead_letters") == system.count("retries") == 0


@pytest.mark.parametrize("total", [600, pytest.param(5000, marks=pytest.mark.long)])
def test_through_kills_the_result_is_that_of_one_command_at_a_time(either_system, total):
    system = either_system
    make_tables(system)
    random = Random(total)
    notes = ["fails once", "confirm", "confirm", *[""] * 27]
    commands = [
        book(random.randint(1, KEY_COUNT), random.randint(-120, 100), random.choice(notes))
        for _ in range(total)
    ]
    model = Model(commands)
    subscriber = system.subscriber()
    system.sender().send_at_once([*commands, *random.sample(commands, total // 10)])
    consumer = system.work(**SETTINGS)
    for step in (1, 2, 3, 4):
        wait_for(
            lambda step=step: system.count("purse_lines") > step * total // 10,
            "progress",
            every=0.02,
        )
        if step % 2:
            consumer.signal(signal.SIGKILL)
            assert consumer.wait() == -signal.SIGKILL
            if step == 1:
                assert system.count("purse_lines") < total - len(model.rejected), "killed at work"
            consumer = system.start("consume", **SETTINGS)
        elif system.database_url.startswith("postgresql"):
            assert system.query(END_WORKERS_SESSIONS)[0][0] > 0
    wait_until_settled(system, total + len(model.confirmed))
    heard = first_of_each(subscriber)
    assert model.rejected
    model.check(system, heard)
    event = next(each for each in heard if each.type == "purse.Booked")
    assert event.headers["aggregate-type"] == "purse"
    assert event.headers["aggregate-id"] == str(event.body["purse_id"])
    assert not {"aggregate-version", "new-version"} & event.headers.keys()


def test_it_becomes_an_aggregate_while_its_commands_and_a_deadline_wait(system):
    make_tables(system)
    subscriber, sender = system.subscriber(), system.sender()
    old = system.work(**SETTINGS)
    applied = [book(1, note="confirm later"), book(2)]
    sender.send(applied)
    wait_until_settled(system, 2)
    waiting = [book(2, 5), book(2, -1000), book(2, 7)]
    with system.locked_row("purses", 2):
        sender.send(waiting)
        wait_for(lambda: system.count("retries") == 4, "the deadline and three commands")
        system.start("consume", **SETTINGS | {"AGGREGATES": with_purse_aggregate.__name__})
        assert old.stop() == 0
        sender.send([*applied, *waiting])
    ((deadline_id,),) = system.query("SELECT command_id FROM retries WHERE reason = 'date'")
    system.call("waiting", "now", str(deadline_id), **SETTINGS)
    wait_until_settled(system, 6)
    heard = first_of_each(subscriber)
    Model([*applied, *waiting]).check(system, heard)
    of_key = [each for each in heard if each.body.get("purse_id") == 2]
    assert [each.headers.get("aggregate-version") for each in of_key] == [None, 2, 3]


@contextmanager
def application(system, *works):
    """Repeat each function in transactions of a session of its own. Its error fails the test."""
    has_ended = Event()

    def repeat(work):
        with psycopg.connect(system.database_url.replace("+psycopg", "")) as connection:
            for _ in range(100_000):
                if has_ended.is_set():
                    return
                work(connection)
                connection.commit()

    with ThreadPoolExecutor(len(works)) as threads:
        running = [threads.submit(repeat, work) for work in works]
        try:
            yield
        finally:
            has_ended.set()
    for each in running:
        each.result()


def locking(*purse_ids, seconds):
    def work(connection):
        for purse_id in purse_ids:
            connection.execute("UPDATE purses SET version = version + 1 WHERE id = %s", [purse_id])
            connection.execute("SELECT pg_sleep(%s)", [seconds])

    return work


def move(purse_id, to_id):
    return command("transfer.Move", purse_id=purse_id, to_id=to_id)


def assert_all_applied(system, total):
    wait_until_settled(system, total)
    assert system.count("inbox", "status = 'applied'") == system.count("inbox") == total


@pytest.mark.parametrize("seconds", [0, pytest.param(15, marks=pytest.mark.long)])
def test_a_hundred_held_rows_delay_only_their_own_commands(system, seconds):
    make_tables(system, 104)
    sender = system.sender()
    consumer = system.work(**SETTINGS, MAX_ATTEMPTS="1")
    with psycopg.connect(system.database_url.replace("+psycopg", "")) as holder:
        holder.execute("SELECT FROM purses WHERE id <= 100 FOR UPDATE")
        sender.send_at_once(move(key, 101) for key in range(1, 101))
        wait_for(lambda: system.count("retries") == 100, "all have met their lock")
        for free_count in count(1):
            sender.send([move(102, 103)])
            wait_for(
                lambda n=free_count: system.count("inbox", "status = 'applied'") == n, "a free key"
            )
            age = holder.execute("SELECT clock_timestamp() - now()").fetchone()[0]
            if age.total_seconds() > seconds or free_count > 10_000:
                break
        assert system.count("retries", "reason = 'lock'") == 100
    assert_all_applied(system, 100 + free_count)
    assert system.query("SELECT balance FROM purses WHERE id = 101") == [(200,)]
    assert "a command waits for a lock" in consumer.log()


@pytest.mark.parametrize(
    "busy_id", [1, pytest.param(2, marks=pytest.mark.long)], ids=["first", "second"]
)
def test_the_commands_of_a_row_that_is_always_busy_get_their_turn(system, busy_id):
    make_tables(system)
    consumer = system.work(**SETTINGS, MAX_ATTEMPTS="1")
    with application(system, *[locking(busy_id, seconds=0.3)] * 4):
        consumer.wait_for_log('"consuming"')
        system.sender().send([*(move(1, 2) for _ in range(20)), move(3, 4)])
        assert_all_applied(system, 21)
    assert "a command waits for a lock" in consumer.log()
    assert system.query("SELECT balance FROM purses WHERE id < 3 ORDER BY id") == [(80,), (120,)]


def test_beside_an_application_that_locks_in_the_opposite_order_all_are_applied(system):
    make_tables(system)
    consumer = system.work(**SETTINGS, MAX_ATTEMPTS="1")

    def with_pause(connection):
        locking(2, 1, seconds=0.05)(connection)
        connection.commit()
        connection.execute("SELECT pg_sleep(0.05)")

    sender = system.sender()
    with application(system, with_pause):
        for total in range(1, 100):
            sender.send([move(1, 2)])
            assert_all_applied(system, total)
            if "a command waits for a lock" in consumer.log():
                break
    assert "a command waits for a lock" in consumer.log()


@pytest.mark.long
@pytest.mark.parametrize("seconds", [0.02, 0.3, 0.8, 1.5])
def test_an_application_that_never_frees_the_pair_loses_no_deadlock(system, seconds):
    make_tables(system)
    consumer = system.work(**SETTINGS, MAX_ATTEMPTS="1")
    with application(system, *[locking(2, 1, seconds=seconds)] * 2):
        consumer.wait_for_log('"consuming"')
        system.sender().send([*(move(1, 2) for _ in range(20)), move(3, 4)])
        is_old_or_applied = "recorded_at < now() - interval '15 s' OR status = 'applied'"
        wait_for(lambda: system.count("inbox", is_old_or_applied) == 21, "several long waits")
        assert system.query("SELECT balance FROM purses WHERE id = 4") == [(101,)]
    assert_all_applied(system, 21)
    assert "a command waits for a lock" in consumer.log()
