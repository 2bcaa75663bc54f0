"""The consumer's two locks, and the notifications that arrive on their session."""

import os
import select
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from typing import Any

import pytest
from sqlalchemy import text

from persistence.engine.database import Database
from persistence.waiting.store import notify_consumer_of_due_command
from tests.support.component import settings
from tests.support.waiting import wait_for
from worker.consumer.due_listener import DueListener
from worker.consumer.lock import ConsumerLock, NotActive

MakeLock = Callable[..., ConsumerLock]


@pytest.fixture
def make_lock() -> Iterator[MakeLock]:
    with ExitStack() as stack:

        def make(
            database: Database, *, keeps_order: bool = True, pause: Any = lambda _: None
        ) -> ConsumerLock:
            url = database.url.render_as_string(hide_password=False)
            lock = ConsumerLock(settings(url, single_active_consumer=keeps_order), pause)
            stack.callback(lock.release)
            return lock

        yield make


def lock_holders(database: Database) -> list[int]:
    query = (
        "SELECT DISTINCT pid FROM pg_locks JOIN pg_database ON database = pg_database.oid"
        " WHERE locktype = 'advisory' AND datname = current_database()"
    )
    with database.autocommit_connection() as connection:
        return list(connection.scalars(text(query)))


def end_lock_session(database: Database) -> None:
    (pid,) = lock_holders(database)
    with database.autocommit_connection() as connection:
        assert connection.scalar(text("SELECT pg_terminate_backend(:pid, 30000)"), {"pid": pid})


def test_a_standby_gets_the_lock_when_the_active_consumer_releases_it(database, make_lock):
    active, standby = make_lock(database), make_lock(database)
    assert active.acquire()
    assert [standby.acquire(), standby.acquire(), active.acquire()] == [False, False, True]
    active.release()
    wait_for(standby.acquire, "the lock")
    assert not active.acquire()


def test_without_order_all_are_active_and_one_takes_the_waiting_commands(database, make_lock):
    locks = [make_lock(database, keeps_order=False) for _ in range(2)]
    assert [lock.acquire() for lock in locks] == [True, True]
    assert [lock.acquire_waiting_commands() for lock in locks] == [True, False]
    assert [lock.listening_session is not None for lock in locks] == [True, False]


def test_a_lost_lock_is_taken_again_unless_another_consumer_has_it(postgresql, make_lock):
    active, standby = make_lock(postgresql), make_lock(postgresql)
    assert active.acquire()
    end_lock_session(postgresql)
    active.request_check()
    active.ensure_held()
    assert not standby.acquire()

    end_lock_session(postgresql)
    assert standby.acquire()
    active.request_check()
    with pytest.raises(NotActive):
        active.ensure_held()


def test_a_lock_that_another_session_has_for_a_moment_is_taken_again(postgresql, make_lock):
    other = make_lock(postgresql)
    active = make_lock(postgresql, pause=lambda _: wait_until_released(other))
    assert active.acquire()
    end_lock_session(postgresql)
    assert other.acquire()
    refused = []

    def wait_until_released(lock: ConsumerLock) -> None:
        refused.append(active.is_held_by_another())
        if len(refused) == 2:  # The first pause follows the loss, and the second a refusal.
            lock.release()
            wait_for(lambda: not lock_holders(postgresql), "the free lock")

    active.request_check()
    active.ensure_held()
    assert refused == [True, True]
    assert other.is_held_by_another()


class Listener:
    """The listener for due commands, on a real session. Stands in for the broker's loop."""

    def __init__(self, database: Database, lock: ConsumerLock) -> None:
        self.database = database
        self.lock = lock
        self.watched: set[int] = set()
        self.wake_ups: list[None] = []
        assert lock.acquire()
        assert lock.acquire_waiting_commands()
        broker: Any = self
        self.notifications = DueListener(broker, lock, lambda: self.wake_ups.append(None))
        self.notifications.read()
        self.wake_ups.clear()

    def watch(self, descriptor: int, on_readable: object) -> None:
        self.watched.add(descriptor)

    def unwatch(self, descriptor: int) -> None:
        os.fstat(descriptor)  # The real loop fails, too, if it is closed.
        self.watched.remove(descriptor)

    def is_readable(self) -> bool:
        poll = select.poll()
        for descriptor in self.watched:
            poll.register(descriptor, select.POLLIN)
        return bool(poll.poll(0))

    def notify(self) -> None:
        with self.database.engine.begin() as connection:
            notify_consumer_of_due_command(connection, "tests")
        wait_for(self.is_readable, "the notification")


@pytest.fixture
def listener(postgresql: Database, make_lock: MakeLock) -> Iterator[Listener]:
    listener = Listener(postgresql, make_lock(postgresql))
    with closing(listener.notifications):
        yield listener


def test_a_notification_wakes_up_once(listener):
    listener.notify()
    listener.notifications.read()
    listener.notifications.read()
    assert len(listener.wake_ups) == 1
    assert not listener.is_readable()


def test_a_notification_that_a_query_has_read_is_not_lost(listener):
    listener.notify()
    assert listener.lock.acquire()
    assert not listener.is_readable()
    listener.notifications.read()
    assert len(listener.wake_ups) == 1


@pytest.mark.parametrize("is_noticed_by_reading", [True, False])
def test_a_lost_session_is_replaced(listener, is_noticed_by_reading):
    end_lock_session(listener.database)
    if is_noticed_by_reading:
        wait_for(lambda: listener.notifications.read() or not listener.watched, "the loss")
    else:
        listener.lock.request_check()
    listener.lock.ensure_held()
    assert listener.lock.listening_session is None
    assert listener.lock.acquire_waiting_commands()
    listener.notifications.read()
    assert len(listener.wake_ups) == 1, "commands may have become due in between"
    assert not listener.is_readable()

    listener.notify()
    listener.notifications.read()
    assert len(listener.wake_ups) == 2
    assert len(listener.watched) == 1
