"""Remembers which commands this process has sent in transactions that are still open.

It runs no statement on an application's connection, which a pool may have given to another thread.
"""

from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

import psycopg
import sqlalchemy as sa
from psycopg.pq import TransactionStatus

_CONNECT_TIMEOUT_SECONDS = 2


class _Transaction(NamedTuple):
    """The last transaction in which an object of a library has sent commands.

    Attributes:
        mark: Tells it from other transactions of that object.
        is_open: Takes the object and the mark.
        command_ids: The commands that were sent in it.
    """

    mark: Any
    is_open: Callable[[Any, Any], bool]
    command_ids: set[str]


_transactions = WeakKeyDictionary[Any, _Transaction]()


def is_uncommitted(command_id: str) -> bool:
    """Tell whether a command was sent in a transaction that is still open."""
    for reference in _transactions.keyrefs():  # a copy, because other threads add entries
        owner = reference()
        sent = None if owner is None else _transactions.get(owner)
        if sent and command_id in sent.command_ids and sent.is_open(owner, sent.mark):
            return True
    return False


def _remember(owner: object, mark: object, is_open: Callable[..., bool], command_id: str) -> None:
    sent = _transactions.get(owner)
    if sent is None or sent.mark != mark:
        sent = _transactions[owner] = _Transaction(mark, is_open, set())
    sent.command_ids.add(command_id)


def remember_for_sqlalchemy(connection: sa.Connection, command_id: str) -> None:
    """Remember a command that this connection has just inserted."""
    # With `AUTOCOMMIT`, SQLAlchemy has a transaction, but the database has none.
    if _is_in_transaction(connection.connection.driver_connection):
        _remember(connection.get_transaction(), None, _is_open_in_sqlalchemy, command_id)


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


def remember_for_django(connection: Any, command_id: str) -> None:
    """Remember a command that this connection, which is not the proxy, has just inserted."""
    # Where autocommit was turned off, Django calls no hook at a commit.
    if connection.in_atomic_block and connection.commit_on_exit:
        _remember(connection, connection.atomic_blocks[0], _is_open_in_django, command_id)
        # As a decorator, one `atomic` begins many transactions.
        connection.on_commit(partial(_transactions.pop, connection, None))


def _is_open_in_django(connection: Any, outermost_block: object) -> bool:
    return outermost_block in connection.atomic_blocks


def remember_for_psycopg(
    connection: psycopg.Connection[Any], transaction_id: int, command_id: str
) -> None:
    """Remember a command that this connection has just inserted, with its `txid_current()`."""
    _remember(connection, transaction_id, _is_open_in_psycopg, command_id)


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
