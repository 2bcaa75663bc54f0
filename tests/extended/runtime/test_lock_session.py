"""The session of a consumer's lock: a standby keeps it, and the active one listens on it."""

import pytest

from tests.support.foreign import SentCommand, create
from tests.support.health import get
from tests.support.system import Process, System
from tests.support.waiting import hold, wait_for
from worker.tooling.dev.ports import find_free_port

SLOW_POLLING = "tests.support.slow_polling"


def session_ids(system: System, consumer: Process, last_query: str) -> set[object]:
    query = "SELECT pid FROM pg_stat_activity WHERE application_name = :name AND query LIKE :query"
    rows = system.query(query, name=f"ddd-component {consumer.pid}", query=last_query)
    return {pid for (pid,) in rows}


def test_a_standby_keeps_one_session_and_takes_over_after_losing_it(system: System) -> None:
    active = system.start("consume")
    active.wait_for_log("consuming")
    port = find_free_port()
    standby = system.start("consume", HTTP_PORT=str(port))
    wait_for(lambda: get(port, "/readyz")[0] == 200, "the end of its checks at the start")

    def asking_for_the_lock() -> set[object]:
        return session_ids(system, standby, "%pg_try_advisory%")

    wait_for(asking_for_the_lock, "a standby that asks for the lock")
    seen: set[object] = set()

    def is_one_session() -> bool:
        seen.update(asking_for_the_lock())
        return len(seen) <= 1

    hold(1.5, is_one_session)
    (session,) = seen
    assert system.query("SELECT pg_terminate_backend(:pid)", pid=session) == [(True,)]
    standby.wait_for_log("the database is back")
    assert active.stop() == 0
    standby.wait_for_log("consuming")


def lock_sessions(system: System) -> set[object]:
    """Return the session that has both locks of a consumer."""
    rows = system.query(
        "SELECT pid FROM pg_locks JOIN pg_database ON database = pg_database.oid"
        " WHERE locktype = 'advisory' AND datname = current_database()"
        " GROUP BY pid HAVING count(*) = 2"
    )
    return {pid for (pid,) in rows}


def make_due_by_hand(system: System, command: SentCommand) -> None:
    """Let the command wait for tomorrow, make it due as an operator does, and see it applied."""
    applied_before = system.count("sample_things")
    system.sender().send([command])
    wait_for(lambda: system.count("retries") == 1, "the waiting command")
    system.call("waiting", "now", command.command_id)
    wait_for(lambda: system.count("sample_things") > applied_before, "the command")


@pytest.mark.parametrize("loses_session", [False, True])
def test_a_notification_wakes_the_consumer(system: System, loses_session: bool) -> None:
    consumer = system.start("consume", module=SLOW_POLLING)
    wait_for(lambda: lock_sessions(system), "the locks")
    if loses_session:
        (session,) = lock_sessions(system)
        system.query("SELECT pg_terminate_backend(:pid)", pid=session)
        consumer.wait_for_log("lost the lock of the active consumer")
        wait_for(lambda: lock_sessions(system) - {session}, "the locks, in a new session")
    make_due_by_hand(system, create(headers={"x-delay": 86_400_000}))
    assert consumer.stop() == 0
