"""A transaction whose BEGIN is sent together with its first statement is like any other."""

import pytest
from sqlalchemy import text

from persistence.engine.database import Database, Transaction
from persistence.engine.errors import DatabaseUnavailable, PersistenceError

TIMEOUT = text("SHOW lock_timeout")
TRANSACTION_ID = text("SELECT txid_current()")


def is_in_one_transaction(transaction: Transaction) -> bool:
    return transaction.read(TRANSACTION_ID, {}) == transaction.read(TRANSACTION_ID, {})


def test_the_first_query_gets_its_values_and_is_part_of_the_transaction(postgresql):
    value = "it's 100%s; \\"
    query = text("SELECT txid_current(), :value")
    with Transaction(postgresql) as transaction:
        first = transaction.begin_and_read(query, {"value": value})
        assert first[0][1] == value
        assert transaction.begin_and_read(query, {"value": value}) == first


@pytest.mark.parametrize("end", [Transaction.commit, Transaction.close])
def test_neither_the_timeout_nor_autocommit_outlasts_it(postgresql, end):
    usual = postgresql.read(TIMEOUT)
    with Transaction(postgresql) as transaction:
        driver = transaction.connection.connection.driver_connection
        transaction.set_lock_timeout(0.2)
        assert transaction.read(TIMEOUT, {}) == [("200ms",)]
        end(transaction)
    assert not driver.autocommit
    assert postgresql.read(TIMEOUT) == usual


@pytest.mark.parametrize("sql", ["SELECT 1 / 0", "SELECT not valid at all"])
def test_a_first_query_that_fails_raises_the_usual_error(postgresql, sql):
    with Transaction(postgresql) as transaction, pytest.raises(PersistenceError) as usual:
        transaction.read(text(sql), {})
    with Transaction(postgresql) as transaction, pytest.raises(usual.type):
        transaction.begin_and_read(text(sql), {})
    with Transaction(postgresql) as transaction:
        assert is_in_one_transaction(transaction)


def test_statements_after_a_rollback_by_text_are_in_a_transaction_too(postgresql):
    with Transaction(postgresql) as transaction:
        transaction.set_lock_timeout(0.2)
        transaction.execute(text("ROLLBACK"))
        assert is_in_one_transaction(transaction)


def test_a_session_that_has_ended_is_an_outage(postgresql):
    ((pid,),) = postgresql.read(text("SELECT pg_backend_pid()"))
    with Database(postgresql.configured_url) as other:
        other.read(text("SELECT pg_terminate_backend(:pid, 5000)"), {"pid": pid})
    with Transaction(postgresql) as transaction, pytest.raises(DatabaseUnavailable):
        transaction.set_lock_timeout(0.2)
    with Transaction(postgresql) as transaction:
        assert is_in_one_transaction(transaction)
