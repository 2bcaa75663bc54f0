"""The relay's own session: one that works, news, and deleting what was published."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import Select, func, select, text

from persistence.batches.batch import Batch
from persistence.engine import marks, process_locks
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable, StatementRefused
from persistence.engine.queries import MAX_QUERY_PAGE_BYTES
from persistence.inbox.purge import (
    INBOX_PURGE_RULE,
    SELECT_INBOX_TIME_SPAN,
)
from persistence.inbox.results import APPLIED, RETRYING
from persistence.inbox.store import InboxEntry
from persistence.outbox import store as outbox_rows
from persistence.outbox.store import relay_lock_and_channel_name
from persistence.relay_session import RelaySession
from persistence.stored_messages import OutgoingMessage, StoredCommand
from persistence.tables import inbox, outbox
from persistence.waiting.kinds import NewWaitingCommand, Reason
from tests.support.component import rows
from tests.support.retrying import LONG_AGO
from tests.support.triggers import leave_out
from tests.support.waiting import wait_for

COMPONENT = "billing"
MESSAGE = OutgoingMessage("t", "{}", "m", "c", 0, {})


@pytest.fixture
def session(database: Database) -> Iterator[RelaySession]:
    with RelaySession(database, COMPONENT) as session:
        yield session


@pytest.fixture
def other(database: Database) -> Iterator[Database]:
    """The same database as another process sees it."""
    other = Database(database.url.render_as_string(hide_password=False))
    yield other
    other.dispose()


@pytest.fixture
def second_postgresql(postgresql: Database) -> Iterator[Database]:
    """The same database as another process sees it."""
    second = Database(postgresql.url.render_as_string(hide_password=False))
    yield second
    second.dispose()


def add(database: Database, messages: int, component: str = COMPONENT) -> None:
    """Store so many events."""
    with Batch(database, component) as batch:
        for i in range(messages):
            batch.outbox.add(MESSAGE._replace(message_id=f"{i}"))
        batch.commit()


@pytest.mark.parametrize(("bites", "read"), [(0.4, 3), (1.1, 1)])
def test_no_more_is_read_than_a_bite_holds(database, session, bites, read):
    body = "x" * int(bites * MAX_QUERY_PAGE_BYTES)
    # Only the bytes before a row decide whether it is read, so the last one may be small.
    for each in [*[body] * read, "x"]:
        with Batch(database, COMPONENT) as batch:
            batch.outbox.add(MESSAGE._replace(body=each))
            batch.commit()
    assert len(session.read_oldest(100)) == read


def test_the_first_who_asks_works(session):
    assert session.acquire()


def test_another_stands_by(session, other):
    session.acquire()
    with RelaySession(other, COMPONENT) as second:
        assert not second.acquire()


def test_another_works_when_the_first_has_gone(database, other):
    with RelaySession(database, COMPONENT) as first:
        first.acquire()
    with RelaySession(other, COMPONENT) as second:
        wait_for(second.acquire, "the lock is free", 30)


def test_a_relay_of_another_component_works_beside_it(session, other):
    session.acquire()
    with RelaySession(other, "shipping") as second:
        assert second.acquire()


def test_who_stands_by_may_ask_again(session, other):
    with RelaySession(other, COMPONENT) as first:
        first.acquire()
        assert not session.acquire()
    wait_for(session.acquire, "the lock is free", 30)


def test_one_who_lost_its_session_is_not_the_one_any_more(postgresql):
    other = Database(postgresql.url.render_as_string(hide_password=False))
    try:
        with (
            RelaySession(postgresql, COMPONENT) as first,
            RelaySession(other, COMPONENT) as second,
        ):
            first.acquire()
            kill = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = %s"
            pid = first._driver_connection().info.backend_pid
            with other.engine.connect() as connection:
                connection.exec_driver_sql(kill, (pid,))
            wait_for(second.acquire, "the lock is free", 30)
            with pytest.raises(DatabaseUnavailable):
                first.read_oldest(1)
    finally:
        other.dispose()


def test_a_relay_that_is_silent_for_long_is_not_the_one_any_more(postgresql, monkeypatch):
    assert process_locks.IDLE_SESSION_TIMEOUT_SECONDS <= 60, "about a minute, and no more"
    monkeypatch.setattr(process_locks, "IDLE_SESSION_TIMEOUT_SECONDS", 0.5)
    other = Database(postgresql.url.render_as_string(hide_password=False))
    try:
        with (
            RelaySession(postgresql, COMPONENT) as first,
            RelaySession(other, COMPONENT) as second,
        ):
            first.acquire()
            wait_for(second.acquire, "the server has ended the silent session", 10)
            with pytest.raises(DatabaseUnavailable):
                first.keep_alive()
    finally:
        other.dispose()


def test_a_relay_that_is_heard_of_now_and_then_stays_the_one(postgresql, second_postgresql):
    """The server measures a session's silence from `state_change`; each touch must reset it."""
    silent_since = text(
        "SELECT state_change FROM pg_stat_activity JOIN pg_locks USING (pid)"
        " WHERE locktype = 'advisory' AND granted AND datname = current_database()"
    )
    with (
        RelaySession(postgresql, COMPONENT) as first,
        RelaySession(second_postgresql, COMPONENT) as second,
    ):
        first.acquire()
        for _ in range(3):
            before = second_postgresql.read(silent_since)[0].state_change
            first.keep_alive()
            assert second_postgresql.read(silent_since)[0].state_change > before
        assert not second.acquire()


def add_replies(database: Database, count: int) -> None:
    with Batch(database, COMPONENT) as batch:
        for i in range(count):
            batch.outbox.add(MESSAGE, reply_to=f"{i}")
        batch.commit()


def test_replies_that_wait_do_not_hide_events(database, session):
    add_replies(database, 3)
    add(database, messages=1)
    assert [row.reply_to for row in session.read_oldest(2)] == [None]
    assert [row.reply_to for row in session.read_oldest(2, "reply")] == ["0", "1"]


def test_the_lowest_of_what_waits_is_known(database, session):
    assert session.lowest_outbox_id() is None
    add(database, messages=1, component="shipping")
    add_replies(database, 1)
    add(database, messages=1)
    assert session.lowest_outbox_id() == rows(database, outbox)[1]["id"]


def pass_through(
    session: RelaySession, database: Database, count: int, kind: str = "event"
) -> None:
    """Have so many events or replies go through the outbox, a thousand at a time."""
    reply_to = "NULL" if kind == "event" else "'sender'"
    insert = text(
        "INSERT INTO outbox"
        " (component, reply_to, type, body, message_id, correlation_id, timestamp, headers)"
        f" SELECT '{COMPONENT}', {reply_to}, 't', '{{}}', 'm', 'c', 0, '{{}}'"
        " FROM generate_series(1, 2000)"
    )
    look = partial(session.read_oldest, kind=kind)
    for _ in range(count // 1000):
        with database.engine.begin() as connection:
            connection.execute(insert)
        for _ in range(2):
            session.delete_outbox([row.id for row in look(1000)])


def pages(session: RelaySession, look: Select[Any], **parameters: Any) -> int:
    """Return how many pages a look goes through."""
    query = look.compile(session._connection)
    own = {
        "component": COMPONENT,
        "own": COMPONENT,
        "limit": 1000,
        "now": datetime.now(UTC),
        **parameters,
    }
    parameters = query.construct_params(own, extracted_parameters=None)
    explain = f"EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) {query}"
    (plan,) = session._connection.exec_driver_sql(explain, parameters).scalar_one()
    return plan["Plan"]["Shared Hit Blocks"] + plan["Plan"]["Shared Read Blocks"]


@pytest.mark.parametrize(
    ("kind", "count"),
    [
        ("event", 15_000),
        pytest.param("event", 400_000, marks=pytest.mark.long),
        pytest.param("reply", 50_000, marks=pytest.mark.long),
    ],
)
def test_a_look_does_not_grow_with_rows_that_are_dead_but_kept(
    postgresql, second_postgresql, monkeypatch, kind, count
):
    monkeypatch.setattr(marks, "FULL_SCAN_INTERVAL_SECONDS", 1e9)
    with (
        second_postgresql.engine.connect() as connection,
        RelaySession(postgresql, COMPONENT) as session,
    ):
        connection.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"))
        connection.execute(
            text("SELECT count(*) FROM outbox")
        )  # from here on nothing is cleaned up
        pass_through(session, postgresql, count, kind)
        look, mark = (
            outbox_rows.SELECT_OLDEST_OUTBOX_ROWS_BY_KIND[kind],
            session._outbox_marks[kind],
        )
        assert pages(session, look, mark=0) > count / 100, "the dead rows are in the way"
        assert pages(session, look, mark=mark.value) < 100


def test_an_id_that_is_committed_late_is_seen_at_once(postgresql, second_postgresql, monkeypatch):
    monkeypatch.setattr(marks, "FULL_SCAN_INTERVAL_SECONDS", 1e9)
    with (
        RelaySession(postgresql, COMPONENT) as session,
        Batch(second_postgresql, COMPONENT) as late,
    ):
        session.read_oldest(1)  # the look at everything
        late.outbox.add(MESSAGE._replace(message_id="late"))
        late.write()
        pass_through(session, postgresql, 10_000)
        assert session.read_oldest(1) == []
        late.transaction.commit()
        assert [row.message.message_id for row in session.read_oldest(1)] == ["late"]
        session.delete_outbox([row.id for row in session.read_oldest(1)])
        before = session._outbox_marks["event"].value
        pass_through(session, postgresql, 10_000)
        assert session._outbox_marks["event"].value > before + 5000, "the mark goes on"


def test_the_oldest_messages_come_first(database, session):
    add(database, messages=5)
    assert [row.message.message_id for row in session.read_oldest(3)] == ["0", "1", "2"]


def test_what_is_deleted_is_gone(database, session):
    add(database, messages=3)
    session.delete_outbox([row.id for row in session.read_oldest(2)])
    assert [row["message_id"] for row in rows(database, outbox)] == ["2"]


def test_a_message_that_stays_where_it_is_deleted_ends_the_session(database, session):
    add(database, messages=2)
    leave_out(database, "DELETE ON outbox", "OLD.message_id = '1'")
    with pytest.raises(StatementRefused, match="1 of 2 rows of outbox"):
        session.delete_outbox([row.id for row in session.read_oldest(2)])


def test_deleting_nothing_deletes_nothing(database, session):
    add(database, messages=1)
    session.delete_outbox([])
    assert len(rows(database, outbox)) == 1


@pytest.fixture
def listening(postgresql: Database) -> Iterator[RelaySession]:
    with RelaySession(postgresql, COMPONENT) as session:
        session.acquire()
        yield session


def notified(session: RelaySession, database: Database) -> int:
    """Return how often the session was notified until now."""
    with database.engine.begin() as connection:
        connection.execute(
            select(func.pg_notify(relay_lock_and_channel_name(COMPONENT), "the end"))
        )
    # Notifications come in the order of the commits: behind this one none is under way.
    payloads = []
    for notification in session._driver_connection().notifies(timeout=10):
        payloads.append(notification.payload)
        if notification.payload == "the end":
            break
    assert payloads.pop() == "the end"
    return len(payloads)


def test_news_can_be_taken_once(listening, postgresql):
    add(postgresql, messages=3)
    wait_for(listening.take_notified_kinds, "the notification", 10)
    assert not listening.take_notified_kinds()


def test_news_names_the_kinds_to_look_for(listening, postgresql):
    add(postgresql, messages=1)
    wait_for(lambda: listening.take_notified_kinds() == {"event"}, "the notification", 10)
    add_replies(postgresql, 1)
    wait_for(lambda: listening.take_notified_kinds() == {"reply"}, "the notification", 10)


def test_a_commit_with_messages_is_notified_once(listening, postgresql):
    add(postgresql, messages=3)
    assert notified(listening, postgresql) == 1


def test_a_commit_of_another_component_is_not_notified(listening, postgresql):
    add(postgresql, messages=1, component="shipping")
    assert notified(listening, postgresql) == 0


def test_a_commit_without_news_is_not_notified(listening, postgresql):
    with Batch(postgresql, COMPONENT) as batch:
        batch.inbox.record(InboxEntry(uuid4(), "d", APPLIED, 1, None))
        batch.waiting.append_at(
            NewWaitingCommand(StoredCommand(b"")), None, LONG_AGO, Reason.ATTEMPT
        )
        batch.commit()
    assert notified(listening, postgresql) == 0


def test_there_is_a_descriptor_to_wait_for_where_there_are_notifications(database, session):
    assert (session.fileno() is not None) == database.is_postgresql


def remember(
    database: Database, *ages: float, status: str = APPLIED, component: str = COMPONENT
) -> None:
    """Put commands into the inbox that ended so many days ago."""
    values = [
        {
            "component": component,
            "command_id": uuid4(),
            "digest": f"{age}",
            "status": status,
            "attempt": 1,
            "outcome": None,
            "recorded_at": datetime.now(UTC) - timedelta(days=age),
        }
        for age in ages
    ]
    with database.engine.begin() as connection:
        connection.execute(inbox.insert(), values)


def test_to_forget_takes_no_longer_the_more_was_forgotten_and_is_kept(
    postgresql, second_postgresql, monkeypatch
):
    monkeypatch.setattr(marks, "FULL_SCAN_INTERVAL_SECONDS", 1e9)
    insert = (
        "INSERT INTO inbox (component, command_id, digest, status, attempt, recorded_at)"
        f" SELECT '{COMPONENT}', gen_random_uuid(), '', 'applied', 1, now() - n * interval '1 min'"
        " FROM generate_series(1, 50000) n"
    )
    with postgresql.engine.begin() as connection:
        connection.execute(text(f"{insert}; ANALYZE inbox"))
    with (
        second_postgresql.engine.connect() as connection,
        RelaySession(postgresql, COMPONENT) as session,
    ):
        connection.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"))
        connection.execute(text("SELECT count(*) FROM inbox"))
        while session.purge(INBOX_PURGE_RULE, 10) == INBOX_PURGE_RULE.limit:
            pass
        border = datetime.now(UTC) - timedelta(days=10)
        for query in (SELECT_INBOX_TIME_SPAN, *INBOX_PURGE_RULE.on_postgresql):
            everything = pages(session, query, since=marks.EARLIEST_TIME, border=border)
            assert everything > 250, "the dead rows are in the way"
            assert (
                pages(
                    session,
                    query,
                    since=session._purge_marks[INBOX_PURGE_RULE].value,
                    border=border,
                )
                < 50
            )


def test_commands_that_ended_long_ago_are_forgotten(database, session):
    remember(database, 29, 31, 400)
    assert session.purge(INBOX_PURGE_RULE, 30) == 2
    assert [row["digest"] for row in rows(database, inbox)] == ["29"]


def test_a_command_that_waits_is_never_forgotten(database, session):
    remember(database, 400, status=RETRYING)
    assert session.purge(INBOX_PURGE_RULE, 30) == 0


def test_commands_are_forgotten_in_small_bites(database, session):
    remember(database, *[31] * (INBOX_PURGE_RULE.limit + 1))
    assert [session.purge(INBOX_PURGE_RULE, 30), session.purge(INBOX_PURGE_RULE, 30)] == [
        INBOX_PURGE_RULE.limit,
        1,
    ]


def test_an_inbox_that_loses_a_little_is_purged_without_a_doubt(database, session):
    remember(database, 31, 30, 1, 0)
    assert session.check_clock_before_purge(days=30) is None


def test_an_empty_inbox_leaves_no_doubt(session):
    assert session.check_clock_before_purge(days=30) is None


@pytest.mark.parametrize("ages", [(31, 31, 31), (400, 31, 29)])
def test_to_forget_most_of_what_is_remembered_is_doubted_for_a_while(database, session, ages):
    remember(database, *ages)
    doubt = session.check_clock_before_purge(days=30)
    assert doubt is not None
    assert doubt.is_temporary
    assert "older than 30 days" in doubt.reason


def test_what_is_remembered_for_hours_is_forgotten_without_a_doubt(database, session):
    remember(database, 31, 31)
    assert session.check_clock_before_purge(days=0.5) is None


def test_a_command_that_waits_for_long_raises_no_doubt(database, session):
    remember(database, 400, status=RETRYING)
    remember(database, 31, 15, 0)
    assert session.check_clock_before_purge(days=30) is None


class Ahead(datetime):
    """The clock of a relay that is a month ahead."""

    @classmethod
    def now(cls, tz: Any = None) -> datetime:
        return datetime.now(tz) + timedelta(days=31)


def test_clocks_that_disagree_are_a_doubt_that_stays(database, session, monkeypatch):
    monkeypatch.setattr("persistence.relay_session.datetime", Ahead)
    doubt = session.check_clock_before_purge(days=0.5)
    assert doubt is not None
    assert not doubt.is_temporary
    assert "31 days" in doubt.reason or "30 days" in doubt.reason


def test_a_clock_of_sqlite_s_that_jumps_is_a_doubt_once(sqlite, monkeypatch):
    ahead = datetime.now(UTC).timestamp() + timedelta(days=31).total_seconds()
    with RelaySession(sqlite, COMPONENT) as session:
        monkeypatch.setattr("persistence.engine.database.time", lambda: ahead)
        assert session.check_clock_before_purge(days=30) is not None


def test_a_clock_of_ours_that_is_ahead_forgets_nothing(postgresql, monkeypatch):
    remember(postgresql, *[0] * 100)
    monkeypatch.setattr("persistence.engine.database.time", lambda: 1e11)
    monkeypatch.setattr("persistence.relay_session.datetime", Ahead)
    with RelaySession(postgresql, COMPONENT) as session:
        assert session.purge(INBOX_PURGE_RULE, 30) == 0


def test_a_session_whose_connection_is_gone_says_so_whatever_it_is_asked(listening):
    listening._driver_connection().close()
    for ask in (listening.fileno, listening.take_notified_kinds, lambda: listening.read_oldest(1)):
        with pytest.raises(DatabaseUnavailable):
            ask()


def end(session: RelaySession, database: Database) -> None:
    """Have the server end the session."""
    pid = session._driver_connection().info.backend_pid
    url = database.url.render_as_string(hide_password=False)
    with Database(url) as other, other.engine.connect() as connection:
        connection.exec_driver_sql("SELECT pg_terminate_backend(%s, 5000)", (pid,))


def test_a_session_that_was_ended_says_by_what_however_often_it_is_asked(listening, postgresql):
    end(listening, postgresql)
    said = []
    for ask in (
        listening.lowest_outbox_id,
        listening.keep_alive,
        lambda: listening.delete_outbox([1]),
    ):
        with pytest.raises(DatabaseUnavailable) as error:
            ask()
        said.append(str(error.value))
    assert "terminating connection" in said[0]
    assert said == [said[0]] * 3


def test_a_server_that_ends_the_session_while_it_waits_for_news_is_away(listening, postgresql):
    end(listening, postgresql)
    with pytest.raises(DatabaseUnavailable):
        wait_for(lambda: listening.take_notified_kinds() is None, "the end is noticed", 10)


def test_components_that_share_a_database_see_only_their_own_rows(database, other):
    add(database, messages=2)
    add(database, messages=1, component="shipping")
    with (
        RelaySession(database, COMPONENT) as ours,
        RelaySession(other, "shipping") as theirs,
    ):
        assert (len(ours.read_oldest(10)), len(theirs.read_oldest(10))) == (2, 1)


def test_commands_of_another_component_are_left_to_its_relay(database, session):
    remember(database, 400, component="shipping")
    assert session.purge(INBOX_PURGE_RULE, 30) == 0


def test_a_command_that_another_component_knows_too_is_forgotten_for_one(database, session):
    remember(database, 400)
    (mine,) = rows(database, inbox)
    with database.engine.begin() as connection:
        connection.execute(inbox.insert(), {**mine, "component": "shipping"})
    session.purge(INBOX_PURGE_RULE, 30)
    assert [row["component"] for row in rows(database, inbox)] == ["shipping"]
