"""In the database of an unfriendly application, commands do what its own code would do."""

import json
import random
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from itertools import pairwise
from threading import Event
from time import monotonic
from uuid import UUID, uuid4

import pytest
import sqlalchemy as sa

from tests.sample.host import State
from tests.support.doctor import with_code
from tests.support.foreign import SentCommand
from tests.support.host import ROWS, edit, random_edits, unfriendly_host
from tests.support.waiting import wait_for

KINDS = ("account", "card")
REFERENCE = UUID(int=0xABC)


def outcomes(guest, commands):
    """Apply commands as a backlog, and return an outcome for each."""
    subscriber = guest.subscriber()
    guest.sender().send_at_once(commands)
    guest.work()
    wait_for(lambda: len(subscriber.heard) >= len(commands), "the outcomes", 200)
    by_cause = {event.properties.correlation_id: event for event in subscriber.all()}
    assert len(by_cause) == len(subscriber.heard)
    return [by_cause[command.command_id] for command in commands]


def versions(events):
    return [event.headers["aggregate-version"] for event in events]


def reasons(guest):
    return [reason for (reason,) in guest.query("SELECT reason FROM guest.dead_letters")]


def read_tables(host):
    """Return all rows as exact text, and apart from them the times that were filled in."""
    rows, times = {}, []
    for table, generated in {
        "accounts": ["created_at"],
        "cards": ["created_at", "changed_at"],
        "bookings": [],
        "audit": ["at"],
    }.items():
        # A batch that is repeated uses up numbers, and writes its rows in the order of their ids.
        hidden = generated if "created_at" in generated else [*generated, "id"]
        text = f"(to_jsonb(each) - ARRAY{hidden})::text"
        found = host.rows(f"SELECT {', '.join([text, *generated])} FROM {table} each ORDER BY 1")
        rows[table] = [(row[0], *(time is None for time in row[1:])) for row in found]
        times += [time for row in found for time in row[1:] if time]
    return rows, times


@pytest.mark.parametrize(
    ("is_each_update_counted", "count"),
    [
        pytest.param(True, 150, id="always"),
        pytest.param(False, 400, id="when"),
        pytest.param(True, 2000, id="always-many", marks=pytest.mark.long),
        pytest.param(False, 2000, id="when-many", marks=pytest.mark.long),
    ],
)
def test_commands_leave_the_database_as_the_application_does(
    host, guest, postgresql_server, is_each_update_counted, count
):
    edits = random_edits(count, seed=1)
    ((started_at,),) = host.rows("SELECT min(created_at) FROM accounts")
    if is_each_update_counted:
        host.raise_versions(when="true")
    with postgresql_server.database() as url, unfriendly_host(url) as twin:
        for each in edits:
            twin.apply(each)
        expected, _ = read_tables(twin)

    events = outcomes(guest, [each.as_command() for each in edits])

    found, times = read_tables(host)
    if not is_each_update_counted:  # A trigger sees one update for all commands of a batch.
        states = {row for row in found.pop("audit") if "any_change" in row[0]}
        assert len(states) >= 2 * ROWS
        assert len(states - set(expected.pop("audit"))) == 0
    assert found == expected
    ((now,),) = host.rows("SELECT localtimestamp")
    assert started_at <= min(times) <= max(times) <= now
    assert {event.type for event in events} == {"account.Edited", "card.Edited", "CommandRejected"}
    published = defaultdict(list)
    for each, event in zip(edits, events, strict=True):
        if event.type != "CommandRejected":
            published[each.kind, each.id] += versions([event])
    assert all(b == a + 1 for numbers in published.values() for a, b in pairwise(numbers))


def test_a_handler_gets_enumerations_uuids_and_utc(host, guest):
    last, first = "9999-12-31 23:59:59+00:00", "0001-01-01 00:00:00+00:00"
    for table, due_at in (("accounts", last), ("cards", first)):
        values = f"state = 'blocked', reference = '{REFERENCE}', due_at = '{due_at}'"
        host.execute(f"UPDATE {table} SET {values} WHERE id = 1")
        host.execute(f"UPDATE {table} SET state = 'lost' WHERE id = 2")
    commands = [
        command
        for kind in KINDS
        for command in (edit(kind, 1, amount=-5), edit(kind, 1, amount=5), edit(kind, 2, amount=5))
    ]

    events = outcomes(guest, commands)

    assert [event.type for event in events[::3]] == ["CommandRejected"] * 2
    found = [event.body["found"] for event in events[1::3]]
    assert found == [f"{State.BLOCKED!r} {REFERENCE!r} {due_at}" for due_at in (last, first)]
    for table, reason in zip(("accounts", "cards"), sorted(reasons(guest)), strict=True):
        assert f"Cannot load {table}.state of aggregate 2" in reason
    assert json.loads(guest.call("show", "card", "1", "--json"))["state"] == "blocked"


def test_a_row_gets_only_the_columns_that_have_changed(host, guest):
    outcomes(guest, [edit(kind, id, amount=1) for kind in KINDS for id in (1, 2)])

    for table in ("accounts", "cards"):
        found = host.rows(f"SELECT balance, options::text FROM {table} WHERE id < 3 ORDER BY id")
        assert found == [(101, None), (101, '{"rate": 1.234567890123456789}')]
    causes = host.rows("SELECT DISTINCT cause FROM audit ORDER BY 1")
    assert causes == [("accounts.any_change",), ("cards.any_change",)]
    assert guest.count("guest.audit", "action NOT LIKE 'migrate%'") == 0


def test_an_update_has_the_local_time_of_the_application(host, guest):
    outcomes(guest, [edit("card", 1, amount=1)])

    ((changed_at,),) = host.rows("SELECT changed_at FROM cards WHERE id = 1")
    in_tokyo = datetime.now(UTC).replace(tzinfo=None) + timedelta(hours=9)
    assert abs(changed_at - in_tokyo) < timedelta(hours=1)


def test_a_trigger_that_counts_each_update_gets_the_commands_one_by_one(host, guest):
    host.raise_versions(when="true")

    events = outcomes(guest, [edit(kind, 1, amount=1) for kind in KINDS for _ in range(3)])

    assert versions(events) == [2, 3, 4] * 2
    assert host.rows("SELECT max(a.version), max(c.version) FROM accounts a, cards c") == [(4, 4)]


@pytest.mark.parametrize("step", [0, 10])
def test_a_trigger_that_stores_another_version_fails_the_attempt(host, guest, step):
    host.raise_versions(when="NEW.id = 1", by=step)

    events = outcomes(guest, [edit(kind, id, amount=1) for kind in KINDS for id in (1, 2)])

    assert [event.type == "CommandFailed" for event in events] == [True, False] * 2
    for reason in reasons(guest):
        assert "WHEN (NEW.version <= OLD.version)" in reason
    assert host.rows("SELECT DISTINCT state->'id' FROM audit") == [(2,)]


def test_a_further_update_by_a_trigger_is_a_change_of_the_application(host, guest):
    host.execute("""
        CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            UPDATE cards SET email = 'booked' WHERE id = NEW.card_id;
            RETURN NULL;
        END $$;
        CREATE TRIGGER touch AFTER INSERT ON bookings FOR EACH ROW EXECUTE FUNCTION touch()
    """)

    assert versions(outcomes(guest, [edit("card", 1, amount=1)])) == [2]
    assert host.rows("SELECT version, balance, email FROM cards WHERE id = 1") == [
        (3, 101, "booked")
    ]


def test_a_new_row_inherits_nothing_from_a_removed_one(host, guest):
    host.execute("UPDATE cards SET created_at = '2001-01-01' WHERE id = 1")
    close = SentCommand("card.CloseCard", {"command_id": str(uuid4()), "card_id": 1})

    assert versions(outcomes(guest, [close, edit("card", 1, tag="new")])) == [3, 4]
    assert host.rows("SELECT tags FROM cards WHERE created_at < '2002-01-01'") == []


def test_a_required_column_that_a_handler_does_not_know_is_named(host, guest):
    host.execute("ALTER TABLE bookings ADD channel text NOT NULL")

    guest.sender().send([edit("card", 1, amount=1)])

    guest.work().wait_for_log("table bookings, column channel")
    (reason,) = reasons(guest)
    assert 'column "channel"' in reason


def test_a_statement_that_the_database_refuses_is_not_called_a_lock(host, guest):
    host.execute("ALTER TABLE audit RENAME cause TO why")
    guest.sender().send([edit("account", 1, amount=1)])
    consumer = guest.work()
    wait_for(lambda: guest.count("guest.retries"), "the waiting command")

    doctor = guest.start("doctor", "--json")
    doctor.wait(60)
    findings = json.loads(doctor.log())["findings"]
    assert with_code(findings, "commands-locked") == with_code(findings, "consumer-locked") == []
    error = 'column "cause" of relation "audit" does not exist'
    assert with_code(findings, "commands-failing", error)
    assert "lock" not in guest.call("waiting", "list").replace("blocked", "")
    consumer.wait_for_log("the database refuses a command")
    assert '"cause"' not in consumer.log().replace("\\", "")  # The server's words may quote data.

    host.execute("ALTER TABLE audit RENAME why TO cause")
    wait_for(lambda: guest.count("accounts", "balance = 101"), "the only attempt")


def test_a_request_that_locks_rows_in_another_order_loses_no_deadlock(host, guest):
    subscriber = guest.subscriber()
    lock = "SELECT FROM accounts WHERE id = {} FOR UPDATE"
    is_waiting = "NOT granted AND pid IN (SELECT pid FROM pg_stat_activity WHERE datname = '{}')"
    with host.engine.begin() as request:
        request.exec_driver_sql(lock.format(2))
        guest.sender().send_at_once([edit("account", id, amount=1) for id in (1, 2)])
        guest.work()
        condition = is_waiting.format(sa.make_url(host.url).database)
        wait_for(lambda: guest.count("pg_locks", condition), "the batch's wait", every=0.01)
        # The batch holds row 1. By now it has looked for a deadlock, and would not look again.
        request.exec_driver_sql("SELECT pg_sleep(1.1)")
        request.exec_driver_sql(lock.format(1))

    wait_for(lambda: len(subscriber.heard) == 2, "both commands")


@pytest.mark.parametrize("seconds", [3, pytest.param(60, marks=pytest.mark.long)])
def test_requests_and_a_backlog_lose_no_change_of_the_same_rows(host, guest, seconds):
    """Each request locks two accounts in any order. With `-s`, this prints the lost deadlocks."""
    sender = guest.sender()
    guest.work()
    deadline = monotonic() + seconds

    def make_requests(seed):
        chance, results = random.Random(seed), []
        while monotonic() < deadline:
            results.append(host.transfer(chance.sample(range(1, ROWS + 1), 2), pause=0.01))
        return results

    sent = 0
    with ThreadPoolExecutor() as pool:
        requests = [pool.submit(make_requests, seed) for seed in range(4)]
        while monotonic() < deadline:
            sender.send_at_once(edit("account", id % ROWS + 1, amount=1000) for id in range(500))
            sent += 500
            enough = sent - 1000
            wait_for(lambda least=enough: guest.count("guest.inbox") >= least, "progress", 120)
    results = Counter(result for each in requests for result in each.result())

    wait_for(lambda: guest.count("guest.inbox", "status = 'applied'") == sent, "the backlog", 200)
    print(f"{sent} commands. Requests that were done, or lost a deadlock to: {dict(results)}")
    total = 100 * ROWS + 1000 * sent + 2 * results["done"]
    assert host.rows("SELECT sum(balance) FROM accounts") == [(total,)]


TOTALS = """
    CREATE TABLE totals AS SELECT 0 AS sum;
    CREATE FUNCTION add_up() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        UPDATE totals SET sum = sum + 1;
        RETURN NULL;
    END $$;
    CREATE TRIGGER add_up AFTER UPDATE ON accounts FOR EACH ROW EXECUTE FUNCTION add_up()
"""


@pytest.mark.parametrize(
    "request_sql",
    [
        "UPDATE accounts SET email = NULL WHERE id = 1; SELECT pg_sleep(0.25)",
        "UPDATE totals SET sum = sum; SELECT pg_sleep(0.5)",
        "LOCK accounts; SELECT pg_sleep(0.7)",
    ],
    ids=["aggregate", "row of a trigger", "table"],
)
def test_commands_get_a_lock_that_requests_pass_from_one_to_the_next(host, guest, request_sql):
    if "totals" in request_sql:
        host.execute(TOTALS)
    is_done, deadline = Event(), monotonic() + 60

    def make_requests():
        while not is_done.is_set() and monotonic() < deadline:
            host.execute(request_sql)

    def are_first_commands_applied():
        # Batches wait long only while the lock stops new commands too.
        sender.send_at_once(edit("account", id, amount=1) for id in range(31, 36))
        return host.rows("SELECT count(*) FROM accounts WHERE id <= 30 AND balance = 101") == [
            (30,)
        ]

    sender = guest.sender()
    with ThreadPoolExecutor() as pool:
        requests = [pool.submit(make_requests) for _ in range(2)]
        try:
            sender.send_at_once(edit("account", id, amount=1) for id in range(1, 31))
            consumer = guest.work()
            wait_for(are_first_commands_applied, "the first commands", 45)
        finally:
            is_done.set()
    assert [each.result() for each in requests] == [None, None]
    assert "the database is away" not in consumer.log()
