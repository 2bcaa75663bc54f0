"""`send(connection=…)` leaves the caller's transaction to the caller, and explains a wrong one."""

import asyncio
import socket
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import psycopg
import pytest
import sqlalchemy as sa
from psycopg.rows import dict_row
from sqlalchemy.ext.asyncio import (
    AsyncSession,
    async_scoped_session,
    async_sessionmaker,
    create_async_engine,
)
from sqlalchemy.orm import Session, scoped_session, sessionmaker

from tests.sample.thing import Create, UpdateValue
from tests.support import transactions
from tests.support.system import DEFAULT_AGGREGATES
from tests.support.waiting import wait_for
from worker import Client, ClientClosed, RemoteCommand, Result

COUNT_ROWS = sa.text("SELECT count(*) FROM incoming_commands")
WRONG_DATABASE = "does not lead to the component's database"


@pytest.fixture(autouse=True)
def _broker_that_refuses_connections(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        monkeypatch.setenv("AMQP_URL", f"amqp://127.0.0.1:{unused.getsockname()[1]}")
        monkeypatch.setenv("AGGREGATES", DEFAULT_AGGREGATES)
        yield


def engine_of(url: object, **options: object) -> sa.Engine:
    return sa.create_engine(url, poolclass=sa.NullPool, **options)


def test_a_call_after_the_commit_gets_the_outcome_of_the_row(system, monkeypatch):
    monkeypatch.setenv("AMQP_URL", system.amqp_url)
    monkeypatch.setenv("COMPONENT_NAME", system.name)
    subscriber = system.subscriber()
    system.work()
    create, dated = Create(), Create()
    stale = UpdateValue(thing_id=create.thing_id, value="Žofie's 100% \\")
    with Client() as client:
        with Session(engine_of(system.database_url)) as session, session.begin():
            client.send(create, connection=session, correlation_id="7", headers={"user-id": 5})
            client.send(stale, connection=session, expected_version=0)
            client.send(dated, connection=session, deliver_at=datetime.now(UTC) + timedelta(days=1))
        assert client.call(stale).body["code"] == "version-conflict"
        assert client.call(create).result is Result.APPLIED
    wait_for(lambda: subscriber.of_type("thing.Created"), "the event")
    (created,) = subscriber.of_type("thing.Created")
    assert (created.properties.correlation_id, created.headers["user-id"]) == ("7", 5)
    assert system.query("SELECT command_id, reason FROM retries") == [(dated.command_id, "date")]


def test_a_call_after_the_commit_needs_a_rule_for_its_own_user(system, monkeypatch):
    monkeypatch.setenv("AMQP_URL", system.amqp_url)
    monkeypatch.setenv("COMPONENT_NAME", system.name)
    system.work(ALLOWED_SENDERS="thing.Create=database; thing.UpdateValue=database,guest")
    create = Create()
    update = UpdateValue(thing_id=create.thing_id, value="blue")
    with Client() as client:
        with engine_of(system.database_url).begin() as connection:
            client.send(create, connection=connection)
            client.send(update, connection=connection)
        assert client.call(create).body["code"] == "not-allowed"
        assert client.call(update).new_version == 2


def test_a_savepoint_that_rolls_back_takes_its_command_back(postgresql):
    kept, undone = Create(), Create()
    session = scoped_session(sessionmaker(engine_of(postgresql.url)))
    with Client() as client:
        client.send(kept, connection=session)
        savepoint = session.begin_nested()
        client.send(undone, connection=session)
        savepoint.rollback()
        assert postgresql.read(COUNT_ROWS) == [(0,)]
        session.commit()
    session.remove()
    ((body,),) = postgresql.read(sa.text("SELECT body FROM incoming_commands"))
    assert str(kept.command_id) in body


def test_nothing_is_prepared_that_could_stay_in_a_pooler(postgresql):
    address = postgresql.configured_url.replace("+psycopg", "")
    with Client() as client, psycopg.connect(address, cursor_factory=psycopg.ClientCursor) as raw:
        for _ in range(10):
            client.send(Create(), connection=raw)
        assert raw.execute("SELECT * FROM pg_prepared_statements").fetchall() == []


def test_the_applications_own_options_do_not_matter(postgresql):
    address = postgresql.configured_url.replace("+psycopg", "")
    tenant = engine_of(postgresql.url, execution_options={"schema_translate_map": {None: "tenant"}})

    async def send_with_scoped_session() -> None:
        engine = create_async_engine(postgresql.url, poolclass=sa.NullPool)
        session = async_scoped_session(async_sessionmaker(engine), asyncio.current_task)
        await client.send_async(Create(), connection=session)
        await session.commit()
        await session.remove()

    with Client() as client:
        with psycopg.connect(
            address, row_factory=dict_row, cursor_factory=psycopg.RawCursor
        ) as raw:
            client.send(Create(), connection=raw)
        with tenant.begin() as connection:
            client.send(Create(), connection=connection)
        asyncio.run(send_with_scoped_session())
    assert postgresql.read(COUNT_ROWS) == [(3,)]


def test_each_kind_finds_the_schema_and_explains_a_missing_table(make_system, postgresql_database):
    system = make_system(postgresql_database, DATABASE_URL=postgresql_database)
    thing = str(uuid4())
    system.execute("CREATE TABLE sample_things (id uuid, version integer)")
    system.execute(f"{transactions.CREATE_COUNTERS}; INSERT INTO counters VALUES ('{thing}', 0)")
    system.call("migrate", DATABASE_SCHEMA="Our-Shop", AGGREGATES="worker.aggregates")

    module = transactions.__name__
    for count, kind in enumerate(transactions.KINDS, 1):
        wrong = system.start(kind, "1", thing, module=module, PYTHONWARNINGS="")
        right = system.start(kind, "1", thing, module=module, DATABASE_SCHEMA="Our-Shop")
        assert wrong.wait() == 1, kind
        assert f"{WRONG_DATABASE}: it finds no table incoming_commands" in wrong.log(), kind
        assert right.wait() == 0, right.log()
        assert system.count('"Our-Shop".incoming_commands') == count, kind


def test_another_sqlite_file_is_explained_and_a_schema_is_ignored_there(
    sqlite, tmp_path, monkeypatch
):
    monkeypatch.setenv("DATABASE_SCHEMA", "shop")
    monkeypatch.delenv("DATABASE_URL", raising=False)
    with Client() as client:
        with engine_of(sqlite.url).begin() as connection:
            client.send(Create(), connection=connection)
        with (
            Session(engine_of(f"sqlite:///{tmp_path}/other.db")) as session,
            pytest.raises(RuntimeError, match=WRONG_DATABASE),
        ):
            client.send(Create(), connection=session)
    assert sqlite.read(COUNT_ROWS) == [(1,)]


def test_bad_input_is_refused_before_the_transaction_is_touched(monkeypatch):
    engine = engine_of("sqlite://")
    session, client = Session(engine), Client()
    with pytest.raises(ValueError, match="value"):
        client.send(UpdateValue(thing_id=uuid4(), value="\0"), connection=session)
    with pytest.raises(ValueError, match="correlation-id"):
        client.send(
            Create(), connection=session, correlation_id="a", headers={"correlation-id": "b"}
        )
    with pytest.raises(TypeError, match="no outcome before the commit"):
        client.call(Create(), connection=session)
    with pytest.raises(TypeError, match="no outcome before the commit"):
        asyncio.run(client.call_async(Create(), connection=session))
    with pytest.raises(TypeError, match=r"not sqlalchemy\.engine\.base\.Engine"):
        client.send(Create(), connection=engine)
    with pytest.raises(TypeError, match="send_async"):
        client.send(Create(), connection=AsyncSession())
    with pytest.raises(TypeError, match="use `send`"):
        asyncio.run(client.send_async(Create(), connection=session))
    with pytest.raises(ValueError, match="RemoteCommand cannot be sent with a connection"):
        Client(queue="kitchen.commands").send(RemoteCommand("a.B", {}), connection=session)
    with pytest.raises(TypeError, match="no default database"):
        client.send(Create(), connection=Session())
    client.close()
    with pytest.raises(ClientClosed):
        client.send(Create(), connection=session)
    monkeypatch.setenv("COMMAND_EXCHANGE", "shards")
    with pytest.raises(ValueError, match="COMMAND_EXCHANGE"):
        Client().send(Create(), connection=session)
    assert not session.in_transaction()
