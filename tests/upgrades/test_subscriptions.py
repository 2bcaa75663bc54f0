# This goes with the sample aggregate.
"""What release 0.4, which has no subscriptions, does with events and with their commands."""

import json
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from uuid import uuid4

import pika
import pytest

from persistence.engine.database import Database
from tests.sample import with_subscriptions
from tests.support.foreign import parameters_without_heartbeat
from tests.support.system import System
from tests.support.waiting import wait_for
from tests.upgrades.commands import create, where_it_is_there
from tests.upgrades.release import Release, call_old

pytestmark = [
    pytest.mark.long,
    where_it_is_there,
    pytest.mark.parametrize("release", [Release("9cf2ed87")], ids=lambda release: release.commit),
]
ENTITY_ID = str(uuid4())
RENAMED = {"entity_id": ENTITY_ID, "value": "name"}

Publish = Callable[[str, dict[str, Any]], None]


@pytest.fixture
def system(make_bare_system: Callable[[str], System], postgresql_database: str) -> System:
    """A component with one entity and one delivery."""
    system = make_bare_system(postgresql_database)
    system.declare()
    system.call("migrate")
    with Database(system.database_url) as database:
        with_subscriptions.make_table(database.engine)
    system.execute("INSERT INTO deliveries (id, place, version) VALUES (1, 'Brno', 1)")
    system.sender().send([create(ENTITY_ID)])
    return system


@pytest.fixture
def publish(system: System) -> Iterator[Publish]:
    """Declare the foreign exchange, and yield a function that publishes an event there."""
    exchange = our_settings(system)["CARRIER_EXCHANGE"]
    with pika.BlockingConnection(parameters_without_heartbeat(system.amqp_url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.exchange_declare(exchange, "fanout")

        def publish_event(name: str, body: dict[str, Any]) -> None:
            properties = pika.BasicProperties(type=name, message_id=str(uuid4()))
            channel.basic_publish(exchange, "", json.dumps(body), properties, mandatory=True)

        yield publish_event
        channel.exchange_delete(exchange)
        channel.queue_delete(f"{system.name}.subscriptions")


def our_settings(system: System) -> dict[str, Any]:
    return {
        "AGGREGATES": "tests.upgrades.subscribed_entities",
        "CARRIER_EXCHANGE": f"{system.name}.carrier",
    }


def start_our_consumer(system: System, **settings: Any) -> None:
    consumer = system.start("consume", **our_settings(system), **settings)
    consumer.wait_for_log("reading subscribed events")
    wait_for(lambda: system.count("entities"), "the entity")


def wait_until_renamed_once(system: System) -> None:
    wait_for(lambda: system.count("entities", "value IS NOT NULL"), "the new name")
    assert system.query("SELECT value, version FROM entities") == [("translated name", 2)]
    assert system.count("retries") == system.count("dead_letters") == 0


def store_dead_event(system: System, publish: Publish, name: str, body: dict[str, Any]) -> str:
    """Publish an event whose translation fails, and return the id of its dead letter."""
    start_our_consumer(system, TRANSLATION_FAILS="yes")
    publish(name, body)
    wait_for(lambda: system.count("dead_letters"), "the dead letter")
    system.stop("consume")
    ((letter_id,),) = system.query("SELECT id FROM dead_letters")
    return str(letter_id)


def test_events_wait_in_their_queue_while_it_is_the_active_consumer(
    system: System, publish: Publish, old: Path
) -> None:
    start_our_consumer(system)
    system.stop("consume")
    system.start("consume", root=old)
    publish("partner.Renamed", RENAMED)
    system.sender().send([create()])
    wait_for(lambda: system.count("entities") == 2, "the old consumer to apply a command")
    assert system.waiting(f"{system.name}.subscriptions") == 1

    system.stop("consume")
    start_our_consumer(system)
    wait_for(lambda: system.count("entities", "value = 'translated name'"), "the event's effect")


def test_it_shows_the_dead_letter_of_an_event_which_only_we_can_replay(
    system: System, publish: Publish, old: Path
) -> None:
    letter_id = store_dead_event(system, publish, "partner.Renamed", RENAMED)
    assert "partner.Renamed" in system.call("dead", "show", letter_id, root=old)
    exit_code, refusal = call_old(system, old, "dead", "replay", letter_id)
    assert exit_code == 1
    assert "There is no command 'partner.Renamed'" in refusal

    system.call("dead", "replay", letter_id, **our_settings(system))
    start_our_consumer(system)
    wait_until_renamed_once(system)


def test_its_replay_obeys_an_event_that_has_the_name_and_the_fields_of_a_command(
    system: System, publish: Publish, old: Path
) -> None:
    """The upgrade notes warn of this: that release cannot tell an event from a command."""
    body = {**RENAMED, "command_id": str(uuid4())}
    letter_id = store_dead_event(system, publish, "entity.UpdateValue", body)
    system.call("dead", "replay", letter_id, root=old)
    system.start("consume", root=old)
    wait_for(lambda: system.count("entities", "value = 'name'"), "the untranslated value")


def test_our_consumer_does_not_obey_an_event_that_it_has_replayed(
    system: System, publish: Publish, old: Path
) -> None:
    body = {**RENAMED, "command_id": str(uuid4())}
    letter_id = store_dead_event(system, publish, "entity.UpdateValue", body)
    system.call("dead", "replay", letter_id, root=old)
    assert system.count("retries") == 1
    start_our_consumer(system)
    wait_for(lambda: not system.count("retries"), "the end of the replay")
    assert not system.count("entities", "value = 'name'")


def test_it_applies_a_waiting_command_of_an_event_if_it_knows_the_type(
    system: System, publish: Publish, old: Path
) -> None:
    start_our_consumer(system)
    with system.locked_row("entities", ENTITY_ID):
        publish("partner.Renamed", RENAMED)
        wait_for(lambda: system.count("retries"), "the waiting command")
        system.stop("consume")
    system.start("consume", root=old)
    wait_until_renamed_once(system)


def test_it_makes_a_dead_letter_of_a_waiting_command_of_a_new_type_which_we_can_replay(
    system: System, publish: Publish, old: Path
) -> None:
    start_our_consumer(system)
    with system.locked_row("deliveries", "1"):
        publish("parcel.Scanned", {"parcel": 1, "place": "Linz"})
        wait_for(lambda: system.count("retries"), "the waiting command")
        system.stop("consume")
    system.start("consume", root=old)
    wait_for(lambda: system.count("dead_letters"), "the dead letter")
    system.stop("consume")
    assert system.count("outbox", "type = 'CommandFailed'") == 1
    ((letter_id, type_, kind),) = system.query("SELECT id, type, kind FROM dead_letters")
    assert (type_, kind) == ("delivery.RecordScan", "unknown-type")

    system.call("dead", "replay", str(letter_id), **our_settings(system))
    start_our_consumer(system)
    wait_for(lambda: system.count("deliveries", "place = 'Linz'"), "the replayed command")
    assert system.count("retries") == system.count("dead_letters") == 0
