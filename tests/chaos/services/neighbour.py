"""An application that is in the way of transfers, and the transfers that meet its locks."""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from threading import Event
from time import monotonic
from typing import Any

import psycopg

from persistence.engine.database import Database
from tests.sample import purses
from tests.support.foreign import SentCommand
from tests.support.samples import command
from tests.support.system import System
from tests.support.waiting import wait_for

type Connection = psycopg.Connection[Any]
type Work = Callable[[Connection], None]

HELD_IDS = range(1, 101)
TO_HELD = 101  # The held purses pay into it.
# Each is the key of some transfers, and the purse that they pay into.
TO_BUSY, TO_PAIR, SLOW, FREE = (102, 103), (104, 105), (106, 107), (108, 109)
PURSE_COUNT = 109
MAX_TRANSACTIONS = 100_000

_CREATE_FUNCTION = """
    CREATE FUNCTION move_cent(from_id integer, to_id integer) RETURNS boolean AS $$
    BEGIN
        UPDATE purses SET balance = balance - 1 WHERE id = from_id;
        UPDATE purses SET balance = balance + 1 WHERE id = to_id;
        RETURN true;
    EXCEPTION WHEN OTHERS THEN
        RETURN false;
    END $$ LANGUAGE plpgsql
"""
_SLOW_DOWN = f"""
    CREATE FUNCTION dawdle() RETURNS trigger AS $$
    BEGIN PERFORM pg_sleep(0.3); RETURN NULL; END $$ LANGUAGE plpgsql;
    CREATE TRIGGER dawdle AFTER UPDATE OF balance ON purses
    FOR EACH ROW WHEN (NEW.id = {SLOW[0]}) EXECUTE FUNCTION dawdle()
"""
_TOUCH = "UPDATE purses SET version = version + 1 WHERE id = %s"
_TAKE_IF_FREE = "SELECT FROM purses WHERE id = %s FOR UPDATE SKIP LOCKED"


def make_tables(system: System) -> None:
    with Database(system.database_url) as database:
        purses.make_table(database.engine, PURSE_COUNT)
    system.execute(_CREATE_FUNCTION)
    system.execute(_SLOW_DOWN)


def connect(url: str) -> Connection:
    return psycopg.connect(url.replace("+psycopg", ""), prepare_threshold=None)


@contextmanager
def repeating(url: str, *works: Work) -> Iterator[None]:
    """Repeat each function in transactions of a session of its own. Its error fails the test."""
    has_ended = Event()

    def repeat(work: Work) -> None:
        with connect(url) as connection:
            for _ in range(MAX_TRANSACTIONS):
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


def keep_row_busy(connection: Connection) -> None:
    connection.execute(_TOUCH, [TO_BUSY[1]])
    connection.execute("SELECT pg_sleep(0.3)")


def lock_pair_backwards(connection: Connection) -> None:
    for purse_id in reversed(TO_PAIR):
        connection.execute(_TOUCH, [purse_id])
        connection.execute("SELECT pg_sleep(0.05)")
    connection.commit()
    connection.execute("SELECT pg_sleep(0.05)")


def win_a_deadlock(connection: Connection, transfers: Transfers) -> None:
    """Hold a transfer's second purse, and wait for its first before it closes the cycle.

    PostgreSQL would cancel the one who has waited longer, which is the application.
    """
    first_id, second_id = SLOW

    def is_first_taken() -> bool:
        with connection.transaction(force_rollback=True):
            return not connection.execute(_TAKE_IF_FREE, [first_id]).rowcount

    connection.execute(_TOUCH, [second_id])
    commands = transfers.send(SLOW)
    wait_for(is_first_taken, "a transfer that holds its first purse", every=0.01)
    connection.execute(_TOUCH, [first_id])
    connection.commit()
    wait_for(lambda: transfers.have_ended(commands), "the transfer that has given way")


class Transfers:
    """Sends commands that each move a cent.

    Attributes:
        balances: What the purses have when all are applied.
        free_seconds: How long each transfer between free purses has taken.
    """

    def __init__(self, system: System, command_type: str) -> None:
        self._system = system
        self._type = command_type
        self._sender = system.sender()
        self.balances = dict.fromkeys(range(1, PURSE_COUNT + 1), 100)
        self.free_seconds: list[float] = []

    def send(self, *pairs: tuple[int, int]) -> list[SentCommand]:
        commands = [command(self._type, purse_id=key, to_id=to_id) for key, to_id in pairs]
        for key, to_id in pairs:
            self.balances[key] -= 1
            self.balances[to_id] += 1
        self._sender.send(commands)
        return commands

    def have_ended(self, commands: list[SentCommand]) -> bool:
        query = """
            SELECT count(*) FROM inbox
            WHERE command_id = ANY (CAST(:ids AS uuid[])) AND status <> 'retrying'
        """
        ids = [each.command_id for each in commands]
        return self._system.query(query, ids=ids) == [(len(ids),)]

    def move_between_free_purses_until(self, condition: Callable[[], object], what: str) -> None:
        def is_met_after_a_transfer() -> object:
            started_at = monotonic()
            commands = self.send(FREE)
            wait_for(lambda: self.have_ended(commands), "a free key", every=0.01)
            self.free_seconds.append(monotonic() - started_at)
            return condition()

        wait_for(is_met_after_a_transfer, what, 180, every=0.05)
