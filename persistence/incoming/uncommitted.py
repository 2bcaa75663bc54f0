"""Remembers which commands this process has sent in transactions that are still open.

It runs no statement on an application's connection, which a pool may have given to another thread.
"""

import asyncio
import threading
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

import psycopg
import sqlalchemy as sa
from psycopg.pq import TransactionStatus

_CONNECT_TIMEOUT_SECONDS = 2


class _Sending(NamedTuple):
    command: object
    caller: int


class _Transaction(NamedTuple):
    """The last transaction in which an object of a library has sent commands.

    Attributes:
        mark: Tells it from other transactions of that object.
        is_open: Takes the object and the mark.
        sendings: What was sent in it, by the command's id.
    """

    mark: Any
    is_open: Callable[[Any, Any], bool]
    sendings: dict[str, _Sending]


_transactions = WeakKeyDictionary[Any, _Transaction]()


def is_uncommitted(command: Any) -> bool:
    """Tell whether the caller has sent a command in a transaction that is still open."""
    for reference in _transactions.keyrefs():  # a copy, because other threads add entries
        owner = reference()
        sent = None if owner is None else _transactions.get(owner)
        if sent and _has_own_sending(sent, command) and sent.is_open(owner, sent.mark):
            return True
    return False


def _has_own_sending(transaction: _Transaction, command: Any) -> bool:
    sending = transaction.sendings.get(str(command.command_id))
    if sending is None:
        return False
    # After a double click, another request has the same id in a transaction of its own.
    return sending.command is command or sending.caller == _current_caller()


def _current_caller() -> int:
    try:
        return id(asyncio.current_task())
    except RuntimeError:  # This thread has no event loop.
        return threading.get_ident()


def _remember(owner: object, mark: object, is_open: Callable[..., bool], command: Any) -> None:
    sent = _transactions.get(owner)
    if sent is None or sent.mark != mark:
        sent = _transactions[owner] = _Transaction(mark, is_open, {})
    sent.sendings[str(command.command_id)] = _Sending(command, _current_caller())


def remember_for_sqlalchemy(connection: sa.Connection, command: object) -> None:
    """Remember a command that this connection has just inserted."""
    # With `AUTOCOMMIT`, SQLAlchemy has a transaction, but the database has none.
    if _is_in_transaction(connection.connection.driver_connection):
        _remember(connection.get_transaction(), None, _is_open_in_sqlalchemy, command)


def _is_open_in_sqlalchemy(transaction: sa.RootTransaction, _mark: None) -> bool:
    return transaction.is_active


def _is_in_transaction(driver_connection: Any) -> bool:
    if hasattr(driver_connection, "in_transaction"):  # sqlite3 and aiosqlite
        return bool(driver_connection.in_transaction)
    if hasattr(driver_connection, "is_in_transaction"):  # asyncpg
        return bool(driver_connection.is_in_transaction())
    if hasattr(driver_connection, "info"):  # psycopg 2 and 3
        return bool(driver_connection.info.transaction_status != TransactionStatus.IDLE)
    return not getattr(driver_connection, "autocommit", False)


def remember_for_django(connection: Any, command: object) -> None:
    """Remember a command that this connection, which is not the proxy, has just inserted."""
    if connection.in_atomic_block and connection.commit_on_exit:
        _remember(connection, connection.atomic_blocks[0], _is_open_in_django, command)
        # As a decorator, one `atomic` begins many transactions.
        connection.on_commit(partial(_transactions.pop, connection, None))
    elif isinstance(driver := connection.connection, psycopg.Connection) and not driver.autocommit:
        # Where autocommit was turned off, Django calls no hook at a commit.
        with connection.cursor() as cursor:
            cursor.execute("SELECT txid_current()")
            remember_for_psycopg(driver, cursor.fetchone()[0], command)


def _is_open_in_django(connection: Any, outermost_block: object) -> bool:
    return outermost_block in connection.atomic_blocks


def remember_for_psycopg(
    connection: psycopg.Connection[Any], transaction_id: int, command: object
) -> None:
    """Remember a command that this connection has just inserted, with its `txid_current()`."""
    _remember(connection, transaction_id, _is_open_in_psycopg, command)


def _is_open_in_psycopg(connection: psycopg.Connection[Any], transaction_id: int) -> bool:
    # If the server cannot be asked, a call after the commit must still work.
    with suppress(psycopg.Error):
        info = connection.info
        if info.transaction_status in (TransactionStatus.IDLE, TransactionStatus.UNKNOWN):
            return False
        # Only the server knows whether this is still that transaction, or a later one.
        with psycopg.connect(
            info.dsn, password=info.password, connect_timeout=_CONNECT_TIMEOUT_SECONDS
        ) as other:
            status = other.execute("SELECT txid_status(%s)", [transaction_id]).fetchone()
        return status != ("committed",)
    return False
