"""Commands go on beside programs that keep the server or a row busy, and harm none of them."""

from contextlib import contextmanager
from dataclasses import replace

import pytest

from persistence.engine.database import Database
from persistence.write_probe import check_database_writable
from tests.support.host import edit
from tests.support.neighbours import notifying, repeating
from tests.support.postgresql import WORKER
from tests.support.waiting import hold, wait_for

LOCK = "SELECT FROM accounts WHERE id = {} FOR UPDATE"
# Each booking refers to a user, by a key like those of Django.
USERS = """
    CREATE TABLE users AS SELECT generate_series(1, 2) AS id;
    ALTER TABLE users ADD PRIMARY KEY (id);
    ALTER TABLE bookings ADD user_id int DEFAULT 1 REFERENCES users DEFERRABLE INITIALLY DEFERRED
"""


def applied(guest):
    return guest.count("guest.inbox", "status = 'applied'")


def waiting_sessions(guest, condition="true"):
    """Return the ids of the component's sessions that wait for a lock."""
    ours = "datname = current_database() AND application_name LIKE 'ddd-component%'"
    query = f"SELECT pid FROM pg_stat_activity WHERE {ours} AND wait_event_type = 'Lock'"
    return [pid for (pid,) in guest.query(f"{query} AND {condition}")]


@contextmanager
def slow_notifying_neighbour(url):
    """Let each commit that notifies queue for at least 0.6 seconds, anywhere on the server."""
    slow_url = f"{url}?options=-c%20commit_delay%3D100000%20-c%20commit_siblings%3D0"
    with notifying(slow_url, connections=8):
        yield


def busy(host, account_id, statement=LOCK, requests=4, seconds=0.2):
    return repeating(
        host.url, f"{statement.format(account_id)}; SELECT pg_sleep({seconds})", requests
    )


@pytest.mark.parametrize("reply", [False, True], ids=["event", "reply"])
def test_commands_queue_behind_the_commits_of_a_neighbour_that_notifies(host, guest, reply):
    properties = {"reply_to": guest.replies().queue} if reply else {}
    sender, sent = guest.sender(), []

    def send(count):
        commands = [edit("account", id % 50 + 1, amount=1) for id in range(count)]
        sender.send_at_once(replace(each, properties=properties) for each in commands)
        sent.extend(commands)

    def has_queued_for_long():
        """Keep the consumer committing, because a look may miss the end of a wait."""
        if applied(guest) == len(sent):
            send(1)
        is_long = "wait_event = 'object' AND clock_timestamp() - query_start > '0.5 s'"
        return waiting_sessions(guest, is_long)

    with slow_notifying_neighbour(host.url):
        consumer = guest.start("consume")
        send(200)
        wait_for(has_queued_for_long, "a commit in the queue", every=0.05)
        wait_for(lambda: applied(guest) == len(sent), "all commands", 60)
    assert consumer.complaints() == 0, consumer.log()


def test_a_test_write_queues_behind_the_commits_of_a_neighbour_that_notifies(postgresql: Database):
    url = postgresql.url.render_as_string(hide_password=False)
    with slow_notifying_neighbour(url):
        check_database_writable(postgresql)
    assert not any(postgresql.errors.values())


def test_a_request_that_holds_the_row_of_a_deferred_key_can_update_the_aggregate(host, guest):
    host.execute(USERS)
    with host.engine.begin() as request:
        request.exec_driver_sql("SELECT FROM users WHERE id = 1 FOR UPDATE")
        guest.sender().send([edit("card", 1, amount=1)])
        guest.start("consume")
        wait_for(lambda: waiting_sessions(guest, "query LIKE '%COMMIT%'"), "the wait", every=0.01)
        # By now the batch has looked for a deadlock, and would not look again.
        request.exec_driver_sql("SELECT pg_sleep(1.1)")
        request.exec_driver_sql("UPDATE cards SET balance = balance + 10 WHERE id = 1")

    wait_for(lambda: applied(guest), "the command")
    assert host.rows("SELECT balance FROM cards WHERE id = 1") == [(111,)]


@pytest.mark.parametrize("count", [1, 25])
def test_other_commands_go_on_while_the_row_of_a_deferred_key_stays_locked(host, guest, count):
    host.execute(USERS)
    with host.engine.begin() as request:
        request.exec_driver_sql("SELECT FROM users WHERE id = 1 FOR UPDATE")
        others = [edit("account", id, amount=1) for id in range(1, 21)]
        locked = [edit("card", id + 1, amount=1) for id in range(count)]
        guest.sender().send_at_once([*locked, *others])
        consumer = guest.start("consume")
        wait_for(lambda: applied(guest) == 20, "the other commands")
        assert guest.query("SELECT reason FROM guest.retries") == [("lock",)] * count

    wait_for(lambda: applied(guest) == 20 + count, "the commands that have waited")
    assert "the database is away" not in consumer.log()


def test_a_deferred_trigger_may_write_rows_that_fit_only_together(host, guest):
    host.execute(f"""
        {USERS};
        CREATE TABLE visits (user_id int REFERENCES users DEFERRABLE INITIALLY DEFERRED);
        CREATE FUNCTION welcome() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO visits VALUES (3);
            INSERT INTO users VALUES (3);
            RETURN NULL;
        END $$;
        CREATE CONSTRAINT TRIGGER welcome AFTER INSERT ON bookings INITIALLY DEFERRED
        FOR EACH ROW EXECUTE FUNCTION welcome()
    """)
    guest.sender().send([edit("card", 1, amount=1)])
    guest.start("consume")

    wait_for(lambda: guest.count("guest.inbox"), "the outcome")
    assert host.rows("SELECT user_id FROM visits") == [(3,)]


# Busy rows


@pytest.mark.parametrize(
    ("audit", "count"),
    [("DISABLE", 100), ("ENABLE", 10)],
    ids=["in one batch", "one by one, since a trigger may see the time"],
)
def test_commands_get_a_busy_row_in_their_order_while_other_rows_stay_locked(
    host, guest, audit, count
):
    host.execute(f"ALTER TABLE accounts {audit} TRIGGER any_change")
    subscriber = guest.subscriber()
    stuck = [edit("card", id, amount=1) for id in range(1, 51)]
    commands = [edit("account", 1, amount=1) for _ in range(count)]
    with host.engine.begin() as report, busy(host, 1):
        report.exec_driver_sql("SELECT FROM cards FOR UPDATE")
        guest.sender().send_at_once([*stuck[:25], *commands, *stuck[25:]])
        consumer = guest.work()
        wait_for(lambda: len(subscriber.heard) == count, "the commands of the busy row", 40)
    causes = [event.properties.correlation_id for event in subscriber.all()[:count]]
    assert causes == [each.command_id for each in commands]
    assert "a command waits for a lock" in consumer.log()


def test_a_parallel_consumer_gets_a_busy_row_while_it_skips_locks(host, guest):
    with host.engine.begin() as report, busy(host, 1):
        report.exec_driver_sql(LOCK.format(2))
        guest.sender().send_at_once([edit("account", id, amount=1) for id in (2, 1)])
        guest.start("consume", SINGLE_ACTIVE_CONSUMER="false")
        wait_for(lambda: applied(guest) == 1, "the command of the busy row", 40)


def test_a_command_that_the_database_refuses_does_not_keep_a_busy_row_from_others(host, guest):
    host.execute("ALTER TABLE accounts ADD CHECK (balance < 1000)")
    with busy(host, 1):
        guest.sender().send_at_once(edit("account", 1, amount=amount) for amount in (1, 999, 1))
        guest.start("consume")
        wait_for(lambda: applied(guest) == 2, "the commands around the refused one", 60)
    assert guest.count("guest.dead_letters") == 1


def test_a_batch_that_queues_for_a_busy_row_holds_no_other_row(host, guest):
    """The holder of the row goes on to lock the waiting command, and all other aggregates."""
    is_long = "clock_timestamp() - xact_start > '0.5 s'"
    with busy(host, 1, seconds=0.4):
        guest.sender().send_at_once([edit("account", id, amount=1) for id in (2, 1)])
        guest.start("consume")
        wait_for(lambda: applied(guest) == 1, "the command of the free row")
        wait_for(lambda: waiting_sessions(guest, is_long), "a long wait", 40, every=0.01)
        host.execute("SELECT FROM guest.retries, accounts WHERE accounts.id > 1 FOR UPDATE NOWAIT")
        wait_for(lambda: applied(guest) == 2, "the command of the busy row", 40)


def test_nobody_waits_long_for_a_row_that_one_transaction_keeps(host, guest):
    is_long = "clock_timestamp() - query_start > '1.5 s'"
    with host.engine.begin() as report:
        report.exec_driver_sql(LOCK.format(1))
        guest.sender().send([edit("account", 1, amount=1)])
        guest.start("consume").wait_for_log("a command waits for a lock")
        hold(7, lambda: not waiting_sessions(guest, is_long))


def test_a_row_that_only_seems_busy_is_waited_for_in_vain_and_fails_nothing(host, guest):
    """Each new reference to a row joins its lock, which then has another id."""
    share = "SELECT FROM accounts WHERE id = {} FOR KEY SHARE"
    is_long = "clock_timestamp() - query_start > '1 s'"
    with host.engine.begin() as report:
        report.exec_driver_sql("UPDATE accounts SET balance = 200 WHERE id = 1")
        with busy(host, 1, share, requests=1):
            guest.sender().send([edit("account", 1, amount=1)])
            guest.start("consume")
            wait_for(lambda: waiting_sessions(guest, is_long), "a long wait", 40)
            guest.sender().send([edit("account", 2, amount=1)])
            wait_for(lambda: applied(guest) == 1, "the command of a free row")
    wait_for(lambda: applied(guest) == 2, "the command that has waited")
    assert host.rows("SELECT balance FROM accounts WHERE id = 1") == [(201,)]


def test_a_busy_row_is_got_also_if_its_holder_cannot_be_read(host, guest):
    columns = "SELECT string_agg(column_name, ',') FROM information_schema.columns"
    ((names,),) = host.rows(f"{columns} WHERE table_name = 'accounts'")
    host.execute(f"REVOKE SELECT ON accounts FROM {WORKER}")
    host.execute(f"GRANT SELECT ({names}) ON accounts TO {WORKER}")
    with busy(host, 1):
        guest.sender().send([edit("account", 1, amount=1)])
        consumer = guest.start("consume")
        wait_for(lambda: applied(guest) == 1, "the command", 40)
    assert "permission denied" not in consumer.log()
