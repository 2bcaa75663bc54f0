"""A transaction whose BEGIN is sent together with its first statement is like any other."""

import pytest
from psycopg import Cursor
from psycopg.sql import SQL
from sqlalchemy import event, text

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


@pytest.mark.parametrize("opens_cursor", [False, True])
def test_a_hook_may_run_a_statement_before_the_first(postgresql, opens_cursor):
    def set_tenant(_connection, cursor, *_):
        sender = cursor.connection if opens_cursor else cursor
        sender.execute(SQL("SET LOCAL app.tenant = {}").format("100%"))

    warnings = []
    with Transaction(postgresql) as transaction:
        connection = transaction.connection
        connection.connection.driver_connection.add_notice_handler(warnings.append)
        event.listen(connection, "before_cursor_execute", set_tenant)
        assert transaction.begin_and_read(text("SHOW app.tenant"), {}) == [("100%",)]
        assert is_in_one_transaction(transaction)
    assert warnings == []


def test_it_commits_through_a_cursor_that_adds_comments(postgresql):
    class CommentingCursor(Cursor):
        def execute(self, query, *arguments, **options):
            return super().execute(f"{query} /* traced */", *arguments, **options)

    with Transaction(postgresql) as transaction:
        transaction.connection.connection.driver_connection.cursor_factory = CommentingCursor
        transaction.set_lock_timeout(0.2)
        ((number,),) = transaction.read(TRANSACTION_ID, {})
        transaction.commit()
    assert postgresql.read(text("SELECT txid_status(:id)"), {"id": number}) == [("committed",)]
