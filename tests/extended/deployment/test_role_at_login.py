"""A worker whose user takes another role at login still gives way in a deadlock."""

from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import pytest
from sqlalchemy import make_url, text
from sqlalchemy.exc import DBAPIError

from persistence.engine.database import Database, Transaction
from persistence.engine.errors import LOCK_WAIT_CANCELLED
from tests.support.postgresql import connect
from tests.support.waiting import wait_for

LOCK = "SELECT pg_advisory_xact_lock({})"
IS_WAITING = text("SELECT cardinality(pg_blocking_pids(:pid)) > 0")


@pytest.fixture(params=["INHERIT", "NOINHERIT"])
def url(request, postgresql_database):
    """The URL of a user who becomes a group at login."""
    user = f"user_{uuid4().hex}"
    with connect(postgresql_database) as administrator:
        administrator.exec_driver_sql(f"""
            CREATE ROLE {user}_group;
            CREATE ROLE {user} LOGIN PASSWORD 'secret' {request.param} IN ROLE {user}_group;
            ALTER ROLE {user} SET role = {user}_group;
            ALTER ROLE {user} SET deadlock_timeout = '1 h'
        """)
        address = make_url(postgresql_database).set(username=user, password="secret")
        yield address.render_as_string(hide_password=False)
        administrator.exec_driver_sql(f"DROP ROLE {user}, {user}_group")


def test_the_attendant_cancels_the_statement_of_its_own_user(url):
    with Database(url) as database, connect(url) as application, ThreadPoolExecutor(1) as threads:
        pid = application.scalar(text("SELECT pg_backend_pid()"))
        application.exec_driver_sql(f"BEGIN; {LOCK.format(1)}")
        with Transaction(database) as transaction:
            ours = transaction.connection
            ours.exec_driver_sql(LOCK.format(2))
            threads.submit(application.exec_driver_sql, LOCK.format(2))
            wait_for(lambda: ours.scalar(IS_WAITING, {"pid": pid}), "the application's wait")
            transaction.limit_lock_waits(3600)
            with pytest.raises(DBAPIError, match=LOCK_WAIT_CANCELLED):
                ours.exec_driver_sql(LOCK.format(1))
