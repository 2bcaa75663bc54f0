"""The attendant: a thread that ends long waits for locks, and sends the NOTIFY of a backlog.

It cancels a wait from outside, because PL/pgSQL's `WHEN OTHERS` swallows a lock timeout, but no
cancellation. And it notifies, because PostgreSQL lets only one transaction that notifies commit at
a time.
"""

import logging
import os
import socket
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, field
from math import inf
from threading import Lock, Thread
from time import monotonic, sleep
from typing import Any, NamedTuple

import psycopg
from psycopg.pq import TransactionStatus

from persistence.engine.errors import PersistenceError

TICK_SECONDS = 0.025
# Reading `pg_locks` briefly stops all who take locks. So it is done only for a slow statement.
SLOW_STATEMENT_SECONDS = 0.04
# A lane's transaction ends soon, and one that gave way to it would only have to be repeated.
# But PostgreSQL looks for a deadlock after a second, and `WHEN OTHERS` would swallow that error.
LANE_WAIT_SECONDS = 0.7
IDLE_SECONDS = 1.0  # After so long without work, the thread ends, and its session with it.
_CANCEL_TIMEOUT_SECONDS = 5.0
_BLIND_SHARE_OF_DEADLINE = 0.8  # Our statement timeout, which fails a command, comes at 0.9.

# A commit that queues behind other commits is left alone. Behind those that notify, it waits for
# the database 0. Behind those that order tasks, it waits for the lock of migration c040.
_SELECT_WAITS = """
    WITH locks AS MATERIALIZED (SELECT * FROM pg_locks)
    SELECT coalesce(json_agg(json_build_array(
        pid,
        extract(epoch FROM clock_timestamp() - waitstart),
        (
            SELECT string_agg(virtualxid, ' ' ORDER BY virtualxid) FROM locks
            WHERE granted AND pid IN (SELECT unnest(pg_blocking_pids(waiting.pid)))
        ),
        coalesce(pid = ANY (others), false),
        coalesce(others <@ %(all_pids)s::int[], false)
    ) ORDER BY waitstart), '[]')
    FROM locks AS waiting, LATERAL (
        WITH RECURSIVE awaited (other) AS (
            SELECT unnest(pg_blocking_pids(waiting.pid))
            UNION SELECT unnest(pg_blocking_pids(other)) FROM awaited
        )
        SELECT array_agg(other) AS others FROM awaited
    ) AS chain
    WHERE pid = ANY (%(pids)s) AND waitstart IS NOT NULL
        AND NOT (locktype = 'object' AND objid = 0)
        AND NOT (locktype = 'advisory' AND objsubid = 2 AND classid = 1952543595)
"""
_NOTIFY = """
    SELECT count(pg_notify(channel, payload))
    FROM unnest(%(channels)s::text[], %(payloads)s::text[]) AS pending (channel, payload)
"""

_log = logging.getLogger(__name__)


@dataclass(eq=False, slots=True)
class Watch:
    """One transaction under the eyes of the attendant.

    Attributes:
        patience: The seconds for which it may wait for a lock.
        long_holders: Those who have outlasted a wait, and get no second. A batch shares this set.
        lane_patience: The seconds for which it may wait for other lanes, if that is longer.
        driver: Its connection of psycopg or psycopg2.
        pid: The process of the server that runs it.
        ends_at: The time of `monotonic` at which its connection is cut, if it still waits.
        is_cancelled: A wait was cancelled. It must roll back, whatever its code has caught.
        holder: The transactions that it has then waited for, if the database tells.
        is_cut: Its connection was cut, because the database has not answered.
        last_wait_at: The time of `monotonic` at which it was last seen waiting for a lock.
    """

    patience: float
    long_holders: set[str] = field(default_factory=set)
    lane_patience: float = 0.0
    driver: Any = None
    pid: int = 0
    ends_at: float = inf
    is_cancelled: bool = False
    holder: str | None = None
    is_cut: bool = False
    last_wait_at: float = -inf
    busy_since: float = inf  # Each tick since then has found a statement running.
    mutex: Lock = field(default_factory=Lock)


class LockWait(NamedTuple):
    pid: int
    seconds: float
    holder: str | None
    is_deadlock: bool
    is_collision: bool = False  # It waits only for other lanes.


def is_too_long(wait: LockWait, watch: Watch) -> bool:
    """Tell whether a wait must end. In a deadlock, PostgreSQL might cancel the application."""
    patience = max(watch.patience, watch.lane_patience) if wait.is_collision else watch.patience
    return wait.is_deadlock or wait.seconds > patience or wait.holder in watch.long_holders


class Attendant:
    """Watches transactions on PostgreSQL. It has a thread and a session only while it has work.

    Args:
        open_session: Opens a connection of psycopg, with the method `query_scalar`.
        deadline: The seconds after which a database that does not answer counts as away.

    Attributes:
        collision_seconds: For how long it has seen its transactions wait for each other.
    """

    def __init__(self, open_session: Callable[[], Any], deadline: float) -> None:
        self._open_session = open_session
        self._blind_seconds = _BLIND_SHARE_OF_DEADLINE * deadline
        self._mutex = Lock()
        self._watches: set[Watch] = set()
        self._notifications: set[tuple[str, str]] = set()
        self._needed_at = -inf
        self._thread: Thread | None = None
        self._session: Any = None
        self._is_failing = False
        self.collision_seconds = 0.0

    def add(self, watch: Watch) -> None:
        with self._mutex:
            self._watches.add(watch)
            self._keep_running()

    def remove(self, watch: Watch) -> None:
        """End a watch. No cancellation can then meet its connection's next transaction."""
        with watch.mutex, self._mutex:
            self._watches.discard(watch)

    def notify_soon(self, notifications: Iterable[tuple[str, str]]) -> None:
        """Send channels and payloads at the next tick. Their receivers also poll."""
        with self._mutex:
            self._notifications.update(notifications)
            self._keep_running()

    def _keep_running(self) -> None:
        self._needed_at = monotonic()
        if self._thread is None or not self._thread.is_alive():  # A fork has no threads.
            self._session = None
            self._thread = Thread(target=self._run, name="attendant", daemon=True)
            self._thread.start()

    def _run(self) -> None:
        while not self._end_if_idle():
            slept_at = monotonic()
            sleep(TICK_SECONDS)
            with self._mutex:
                watches = list(self._watches)
                notifications = self._notifications
                self._notifications = set()
            # Each pid is read once, because behind a pooler it ends with the transaction.
            if slow := {watch: watch.pid for watch in watches if _has_slow_statement(watch)}:
                waits = self._read_waits(list(slow.values()), watches)
                self._end_long_wait(slow, waits)
                collision_count = sum(wait.is_collision for wait in waits or ())
                self.collision_seconds += collision_count * (monotonic() - slept_at)
            if notifications:
                channels, payloads = map(list, zip(*notifications, strict=True))
                self._query_value(_NOTIFY, channels=channels, payloads=payloads)

    def _end_if_idle(self) -> bool:
        with self._mutex:
            if self._watches or self._notifications or monotonic() < self._needed_at + IDLE_SECONDS:
                return False
            self._close_session()
            self._thread = None
            return True

    def _read_waits(self, pids: list[int], watches: list[Watch]) -> list[LockWait] | None:
        all_pids = [watch.pid for watch in watches if watch.pid]
        rows = self._query_value(_SELECT_WAITS, pids=pids, all_pids=all_pids)
        return None if rows is None else list(map(LockWait._make, rows))

    def _end_long_wait(self, slow: dict[Watch, int], waits: list[LockWait] | None) -> None:
        """Cancel the oldest wait that is too long. Only one, since that may free the others."""
        watch_by_pid = {pid: watch for watch, pid in slow.items()}
        for watch in slow:
            is_lost_from_sight = (
                waits is None and monotonic() > watch.busy_since + self._blind_seconds
            )
            if is_lost_from_sight or monotonic() > watch.ends_at:
                self._cut(watch)
        for wait in waits or ():
            watch_by_pid[wait.pid].last_wait_at = monotonic()
        for wait in waits or ():
            if is_too_long(wait, watch_by_pid[wait.pid]):
                self._cancel(watch_by_pid[wait.pid], wait)
                return

    def _cancel(self, watch: Watch, wait: LockWait) -> None:
        with watch.mutex:
            if watch not in self._watches or watch.pid != wait.pid:
                return
            watch.is_cancelled = True  # first, since the error may come at once
            watch.holder = wait.holder
            if wait.holder and not wait.is_deadlock:
                watch.long_holders.add(wait.holder)
            try:
                _send_cancellation(watch.driver)
            except (
                Exception
            ) as error:  # Each driver has its own classes. The next tick tries again.
                _log.warning("A wait for a lock could not be cancelled: %s", error)

    def _cut(self, watch: Watch) -> None:
        with watch.mutex:
            if watch not in self._watches or not _is_running_statement(watch):
                return
            watch.is_cut = True
            # It may have ended by itself just now.
            with suppress(OSError), socket.socket(fileno=os.dup(watch.driver.fileno())) as copy:
                copy.shutdown(socket.SHUT_RDWR)

    def _query_value(self, query: str, **parameters: object) -> Any:
        """Return the value of a query, or None if the database does not give it."""
        try:
            self._session = self._session or self._open_session()
            value = self._session.query_scalar(query, parameters)
        except (psycopg.Error, PersistenceError) as error:
            self._close_session()
            if not self._is_failing:
                _log.warning("The session that watches waits for locks has failed: %s", error)
            self._is_failing = True
            return None
        self._is_failing = False
        return value

    def _close_session(self) -> None:
        if self._session:
            self._session.close()
            self._session = None


def _has_slow_statement(watch: Watch) -> bool:
    with watch.mutex:
        is_running = _is_running_statement(watch)
    if not is_running:
        watch.busy_since = inf
        return False
    watch.busy_since = min(watch.busy_since, monotonic())
    return bool(watch.long_holders) or monotonic() > watch.busy_since + SLOW_STATEMENT_SECONDS


def _is_running_statement(watch: Watch) -> bool:
    return bool(watch.driver.info.transaction_status == TransactionStatus.ACTIVE)


def _send_cancellation(driver: Any) -> None:
    """Cancel by the protocol, which needs no privilege, and which a pooler passes on."""
    if hasattr(driver, "cancel_safe"):
        driver.cancel_safe(timeout=_CANCEL_TIMEOUT_SECONDS)
    else:
        driver.cancel()
