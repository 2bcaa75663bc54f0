"""`call` raises while the transaction that has sent its command is open, and at no other time."""

import asyncio
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from uuid import uuid4

import psycopg
import pytest
import sqlalchemy as sa
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session, scoped_session, sessionmaker

from tests.sample.thing import Create
from tests.support.system import DEFAULT_AGGREGATES, ROOT
from worker import Client
from worker.tooling.dev.ports import find_free_port

STILL_OPEN = "thing.Create was sent in a transaction that is still open"
DJANGO = """
import sys
from ast import literal_eval

import django
from django.conf import settings
from django.db import connection, transaction

from tests.extended.incoming.test_early_calls import Client, Create, is_refused

settings.configure(DATABASES={"default": literal_eval(sys.argv[1])})
django.setup()
client, seen = Client(), []


@transaction.atomic
def view(command, sends):
    if sends:
        transaction.on_commit(lambda: seen.append(is_refused(client, command)))
        with transaction.atomic():
            client.send(command, connection=connection)
        transaction.on_commit(lambda: seen.append(is_refused(client, command)))
    seen.append(is_refused(client, command))


command = Create()
view(command, sends=True)
view(command, sends=False)
client.send(command, connection=connection)
with transaction.atomic():
    seen.append(is_refused(client, command))
if connection.vendor == "postgresql":
    transaction.set_autocommit(False)
    client.send(command, connection=connection)
    assert is_refused(client, command)
    transaction.commit()
    connection.cursor().execute("SELECT 1")
    assert not is_refused(client, command)
print(seen)
"""


@pytest.fixture
def client(monkeypatch):
    monkeypatch.setenv("AMQP_URL", f"amqp://127.0.0.1:{find_free_port()}")
    monkeypatch.setenv("AGGREGATES", DEFAULT_AGGREGATES)
    with Client() as created:
        yield created


def is_refused(client, command):
    with pytest.raises((RuntimeError, TimeoutError)) as raised:  # There is no broker.
        client.call(command, timeout=0)
    return STILL_OPEN in str(raised.value)


def engine_of(database, **options):
    return sa.create_engine(database.url, poolclass=sa.NullPool, **options)


def address_of(database):
    return database.configured_url.replace("+psycopg", "")


@pytest.mark.parametrize(
    "connect", [sa.Engine.connect, Session, lambda engine: scoped_session(sessionmaker(engine))]
)
def test_with_sqlalchemy_only_the_outermost_commit_allows_the_call(client, database, connect):
    connection, first, second = connect(engine_of(database)), Create(), Create()
    client.send(first, connection=connection)
    with connection.begin_nested():
        client.send(second, connection=connection)
    assert is_refused(client, first)
    assert is_refused(Client(), second)
    assert not is_refused(client, Create())
    connection.commit()
    client.send(Create(), connection=connection)
    assert not is_refused(client, first)
    connection.close()


def test_the_commit_of_a_session_within_a_transaction_is_not_enough(client, postgresql):
    command = Create()
    with engine_of(postgresql).begin() as connection, Session(connection) as session:
        client.send(command, connection=session)
        session.commit()
        assert is_refused(client, command)
    assert not is_refused(client, command)


def test_only_the_caller_or_the_same_object_is_refused(client, postgresql):
    command = Create()
    with Session(engine_of(postgresql)) as session, ThreadPoolExecutor() as other_request:
        client.send(command, connection=session)
        assert is_refused(client, replace(command))
        assert other_request.submit(is_refused, client, command).result()
        assert not other_request.submit(is_refused, client, replace(command)).result()


def test_a_hook_after_the_commit_may_call(client, database):
    command, seen = Create(), []
    with Session(engine_of(database)) as session, session.begin():
        sa.event.listen(session, "after_commit", lambda _: seen.append(is_refused(client, command)))
        client.send(command, connection=session)
    assert seen == [False]


def test_with_autocommit_the_call_may_follow_at_once(client, database):
    command = Create()
    with engine_of(database, isolation_level="AUTOCOMMIT").connect() as connection:
        client.send(command, connection=connection)
        assert not is_refused(client, command)


@pytest.mark.parametrize("driver", ["psycopg", "asyncpg"])
def test_a_coroutine_is_refused_too(client, postgresql, driver):
    async def view():
        url = postgresql.url.set(drivername=f"postgresql+{driver}")
        async with AsyncSession(create_async_engine(url, poolclass=sa.NullPool)) as session:
            await client.send_async(command, connection=session)
            with pytest.raises(RuntimeError, match=STILL_OPEN):
                await client.call_async(command, timeout=0)
            await session.commit()

    command = Create()
    asyncio.run(view())
    assert not is_refused(client, command)


@pytest.mark.parametrize("autocommit", [False, True])
def test_with_psycopg_a_later_transaction_does_not_count(client, postgresql, autocommit):
    command = Create()
    with psycopg.connect(address_of(postgresql), autocommit=autocommit) as connection:
        with connection.transaction():
            with connection.transaction():
                client.send(command, connection=connection)
            assert is_refused(client, command)
        assert not is_refused(client, command)
        with connection.transaction():
            assert not is_refused(client, command)
        client.send(command, connection=connection)
        with suppress(psycopg.DataError):
            connection.execute("SELECT 1 / 0")
        assert is_refused(client, command) is not autocommit
    assert not is_refused(client, command)


@pytest.mark.slow
def test_with_django_the_call_may_come_in_on_commit_or_in_a_later_block(client, database):
    url = database.url
    settings = {
        "ENGINE": f"django.db.backends.{'postgresql' if database.is_postgresql else 'sqlite3'}",
        "NAME": url.database,
        "HOST": url.host,
        "PORT": url.port,
        "USER": url.username,
        "PASSWORD": url.password,
    }
    command = [sys.executable, "-c", DJANGO, repr(settings)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.stdout.strip() == "[True, False, False, False, False]", done.stderr


def test_psycopg_needs_no_right_but_that_to_insert(client, postgresql):
    role, command = f"sender_{uuid4().hex}", Create()
    with psycopg.connect(address_of(postgresql)) as connection:
        connection.execute(f"CREATE ROLE {role}")
        connection.execute(f"GRANT INSERT ON incoming_commands TO {role}")
        connection.execute(f"SET LOCAL ROLE {role}")
        client.send(command, connection=connection)
        assert is_refused(client, command)
        connection.rollback()
