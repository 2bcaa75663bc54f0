"""`record_commands` keeps clients from the servers, and `world` and `wire` take their commands."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import pytest
import sqlalchemy as sa
from sqlalchemy.ext.asyncio import AsyncSession
from sqlalchemy.orm import Session

from tests.sample.thing import Create, UpdateValue
from worker import Client, ClientClosed, RemoteCommand
from worker.testing import SentCommand, record_commands
from worker.testing.fixtures import wire
from worker.tooling.dev.ports import find_free_port

__all__ = ["wire"]  # the fixture that projects have


@pytest.fixture
def client(monkeypatch):
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    monkeypatch.setenv("AMQP_URL", f"amqp://127.0.0.1:{find_free_port()}")
    with Client() as created:
        yield created


def connect(database):
    return sa.create_engine(database.url, poolclass=sa.NullPool).connect()


def test_an_entry_has_the_command_and_its_options(client, sent_commands):
    command = Create()
    headers = {"user-id": "ann"}
    options = {
        "timeout": 3,
        "expected_version": 0,
        "deliver_at": datetime.now(UTC),
        "correlation_id": "basket-7",
        "connection": Session(),
    }
    client.send(command, headers=headers, **options)
    headers.clear()
    assert sent_commands == [SentCommand(command, headers={"user-id": "ann"}, **options)]
    assert not options["connection"].in_transaction()


def test_an_expiration_is_recorded_and_world_applies_in_time(client, sent_commands, world):
    expiration = timedelta(milliseconds=1)
    update = UpdateValue(thing_id=world.id, value="blue")
    client.send(Create(thing_id=world.id), expiration=expiration)
    asyncio.run(client.send_async(update, expiration=expiration))
    assert [sent.expiration for sent in sent_commands] == [expiration, expiration]
    assert world.client.call(update, expiration=expiration).new_version == 2


@pytest.mark.parametrize(
    ("expiration", "others", "error", "words"),
    [
        (5, {}, TypeError, "must be a timedelta, not int"),
        (timedelta(), {}, ValueError, "not 0 s"),
        (timedelta(seconds=-1), {}, ValueError, "not -1 s"),
        (timedelta(microseconds=999), {}, ValueError, "between 1 millisecond"),
        (timedelta(days=3650, milliseconds=1), {}, ValueError, "and 3650 days"),
        (timedelta(seconds=5), {"deliver_at": datetime.now(UTC)}, ValueError, "with deliver_at"),
        (timedelta(seconds=5), {"connection": Session()}, ValueError, "with connection"),
    ],
)
def test_a_wrong_expiration_is_refused_as_in_production(client, expiration, others, error, words):
    options = {"timeout": 0, "expiration": expiration, **others}
    with pytest.raises(error, match=words):
        client.send(Create(), **options)
    with record_commands() as sent, pytest.raises(error, match=words):
        asyncio.run(client.send_async(Create(), **options))
    assert sent == []


def test_threads_coroutines_and_clients_of_other_components_are_recorded(client, sent_commands):
    commands = [Create(), Create(), Create(), RemoteCommand("ticket.Create", {})]
    with ThreadPoolExecutor() as pool:
        pool.submit(client.send, commands[0]).result()
    asyncio.run(client.send_async(commands[1]))
    asyncio.run(client.send_async(commands[2], connection=AsyncSession()))
    Client(queue="kitchen.commands").send(commands[3])
    assert [each.command for each in sent_commands] == commands


def test_what_production_refuses_is_refused_and_not_recorded(client, sent_commands):
    with pytest.raises(ValueError, match="cannot be sent"):
        client.send(Create(thing_id="seven"))
    with pytest.raises(ValueError, match="expected_version"):
        client.send(Create(), expected_version=-1)
    with pytest.raises(TypeError, match="send_async"):
        client.send(Create(), connection=AsyncSession())
    with pytest.raises(TypeError, match="must be an AsyncSession"):
        asyncio.run(client.send_async(Create(), connection=Session()))
    client.close()
    with pytest.raises(ClientClosed):
        client.send(Create())
    assert sent_commands == []


@pytest.mark.parametrize("text", ["request-1\n", "order\u00a07"])
def test_a_client_passes_on_each_correlation_id_that_a_handler_can_get(client, sent_commands, text):
    client.send(Create(), correlation_id=text)
    assert sent_commands[0].correlation_id == text


def test_a_call_needs_world(client, sent_commands):
    with pytest.raises(AssertionError, match="fixture `world`"):
        client.call(Create())
    with pytest.raises(AssertionError, match="fixture `world`"):
        asyncio.run(client.call_async(Create()))


def test_the_innermost_block_records_and_afterwards_the_client_is_real(client, world):
    with record_commands() as outer:
        with record_commands() as inner:
            client.send(Create())
        client.send(Create())
        client.send(Create())
    with pytest.raises(TimeoutError):
        client.send(Create(), timeout=0)
    assert (len(inner), len(outer), len(world.commands)) == (1, 2, 3)


def test_with_world_a_client_acts_as_that_of_the_world(client, world, sent_commands, recwarn):
    create = Create(thing_id=world.id)
    with connect(world.database) as connection:
        client.send(create, connection=connection)
        connection.commit()
        client.send(UpdateValue(thing_id=world.id, value="undone"), connection=connection)
    assert client.call(create).new_version == 1
    client.send(UpdateValue(thing_id=world.id, value="blue"))
    assert (world.view().value, world.view().version) == ("blue", 2)
    assert len(sent_commands) == 3
    assert not [each for each in recwarn if each.category is UserWarning]


def test_world_takes_a_remote_command_only_for_its_own_queue(client, world, sent_commands):
    create = RemoteCommand("thing.Create", {"thing_id": world.id})
    Client(queue="kitchen.commands").send(create)
    assert world.published == []
    assert Client(queue="component.commands").call(create).new_version == 1


def test_world_refuses_a_call_before_the_commit_of_its_send(client, world, sent_commands):
    create = Create()
    with connect(world.database) as connection:
        client.send(create, connection=connection)
        for caller in (client, world.client):
            with pytest.raises(RuntimeError, match="transaction that is still open"):
                caller.call(create)
    assert world.commands == []


def test_world_warns_of_commands_that_were_sent_before_its_setup(
    client, sent_commands, backend, request
):
    client.send(Create())
    with pytest.warns(UserWarning, match="earlier fixture has sent: Create"):
        request.getfixturevalue("world")


def test_wire_gets_only_the_commands_that_have_a_connection(client, wire, sent_commands):
    client.send(Create())
    with connect(wire.component.database) as connection, connection.begin():
        client.send(Create(), connection=connection)
    assert [event.type for event in wire.advance()] == ["thing.Created"]
    assert len(sent_commands) == 2
