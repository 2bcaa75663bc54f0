"""SQLAlchemy and psycopg still use the undocumented names on which the held connection relies."""

import inspect
import re
from functools import partial

import psycopg
import sqlalchemy as sa
from sqlalchemy.orm import Session

from persistence.held.engines import _Checkout
from persistence.held.own_use import _OwnCheckout


def test_a_connection_needs_no_further_private_name_of_its_checkout():
    source = inspect.getsource(sa.Connection) + inspect.getsource(sa.engine.default.DefaultDialect)
    source += inspect.getsource(sa.Pool._invalidate)
    used = set(re.findall(r"\b(?:conn|connection|_dbapi_connection)\.(_[a-z]\w*)", source))
    assert used - set(dir(sa.Connection)) <= {"_close_special", "_connection_record"}
    assert "._close_special(" in source
    assert '"_connection_record"' in source
    assert all(hasattr(each, "_close_special") for each in (_Checkout, _OwnCheckout))


def test_each_checkout_of_an_engine_calls_the_attribute_connect_of_its_pool():
    engine, calls = sa.create_engine("sqlite://"), []

    def connect(pool):
        calls.append(pool)
        return type(pool).connect(pool)

    vars(engine.pool)["connect"] = partial(connect, engine.pool)
    engine.execution_options(logging_token="derived").connect().close()
    pooled = engine.raw_connection()
    assert pooled._connection_record.record_info is pooled.record_info
    pooled.close()
    engine.dispose()
    assert len(calls) == 2


def test_a_session_calls_its_hooks_through_a_dispatch_of_its_own():
    session, calls = Session(), []
    session.dispatch.after_commit = calls.append
    session.commit()
    Session().commit()
    assert calls == [session]


def test_a_cursor_of_psycopg_takes_the_lock_of_its_connection_for_each_statement():
    for cursor_class in (psycopg.Cursor, psycopg.ServerCursor):
        assert "with self._conn.lock:" in inspect.getsource(cursor_class.execute)
