"""`world.client` sends in a transaction, from a coroutine, and as another component does."""

import asyncio

import pytest
import sqlalchemy as sa

from tests.sample.thing import Create, UpdateValue
from worker import Client, RemoteCommand, Result


@pytest.fixture
def engine(world) -> sa.Engine:
    return sa.create_engine(world.database.url, poolclass=sa.NullPool)


def test_advance_applies_the_committed_rows_in_order(world, engine):
    with engine.begin() as connection:
        world.client.send(Create(thing_id=world.id), connection=connection)
        world.client.send(UpdateValue(thing_id=world.id, value="blue"), connection=connection)
    with engine.connect() as connection:
        world.client.send(UpdateValue(thing_id=world.id, value="undone"), connection=connection)
    assert world.published == []
    world.advance()
    world.advance()
    assert (world.view().value, world.view().version) == ("blue", 2)
    assert len(world.commands) == 2


def test_a_call_overtakes_no_row_not_even_that_of_a_real_client(world, engine, monkeypatch):
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    create = Create(thing_id=world.id)
    with Client() as client, engine.begin() as connection:
        client.send(create, connection=connection)
    assert world.client.call(UpdateValue(thing_id=world.id, value="blue")).new_version == 2
    assert world.client.call(create).new_version == 1


def test_a_bad_row_is_refused_and_one_whose_handler_raises_stays(world, engine):
    insert = "INSERT INTO incoming_commands (component, type, body) VALUES ('tests', 'a.B', '')"
    world.execute(sa.text(insert))
    with engine.begin() as connection:
        world.client.send(Create(thing_id=world.id), connection=connection)
    bugs = [KeyError("a bug")]

    def raise_once(_event) -> None:
        if bugs:
            raise bugs.pop()

    world.facade.commands.register(raise_once)
    with pytest.raises(KeyError, match="a bug"):
        world.advance()
    world.advance()
    assert "not JSON" in str(world.error)
    assert world.view().version == 1


def test_coroutines_and_remote_commands_are_applied_at_once(world):
    async def ask() -> Result:
        await world.client.send_async(Create(thing_id=world.id))
        update = RemoteCommand("thing.UpdateValue", {"thing_id": world.id, "value": "blue"})
        return (await world.client.call_async(update)).result

    assert asyncio.run(ask()) is Result.APPLIED
    assert world.view().value == "blue"
    assert world.client.call(RemoteCommand("thing.Create", {"x": 1})).body["code"] == "invalid"
    with pytest.raises(ValueError, match="cannot be sent with a connection"):
        world.client.send(RemoteCommand("thing.Create", {}), connection=object())
