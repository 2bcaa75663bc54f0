"""Senders that speak AMQP 1.0: their commands are applied, or they are told what to set."""

import json
import re
import shlex
from collections.abc import Iterator
from typing import Any
from uuid import UUID, uuid4

import pytest

from tests.support import foreign, pages
from tests.support.amqp_1 import create, need_amqp_1, send
from tests.support.doctor import diagnosed, only_finding
from tests.support.journeys import journeys_of
from tests.support.system import System, running_system
from tests.support.waiting import wait_for

NAMED = UUID("c1b6f7de-2f11-4f0c-8b43-6f6f7b9d2e01")
TYPED = {"x-basic-type": "thing.Create"}
# What a sender sets besides the body, and what the event has then.
APPLIED: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "type as an application property": ({}, {}),
    "type as an annotation": ({"application_properties": {}, "message_annotations": TYPED}, {}),
    "content type": ({"content_type": "application/json"}, {}),
    "message id a uuid": ({"message_id": ["uuid", str(uuid4())]}, {}),
    "message id an unsigned number": ({"message_id": ["ulong", 7]}, {}),
    "message id a text": ({"message_id": ["string", "the seventh"]}, {}),
    "correlation id": ({"correlation_id": "order 7"}, {"correlation_id": "order 7"}),
    "headers": (
        {"application_properties": {"type": "thing.Create", "schema-version": 1, "user-id": "eve"}},
        {"user-id": "eve"},
    ),
    "time to live": ({"ttl": 60_000}, {}),
    "not durable": ({"durable": False}, {}),
}
# RabbitMQ passes on the encoded section. Its fourth byte is the code of the value's type.
ENCODED = "The body is not UTF-8: byte 3 is 0x"
REFUSED: dict[str, tuple[dict[str, Any], str]] = {
    "text as a value": ({"body": ["value", '{"thing_id": null}']}, ENCODED),
    "map as a value": ({"body": ["value", {"thing_id": None}]}, ENCODED),
    "sequence": ({"body": ["sequence", [1]]}, ENCODED),
    "type as the subject": (
        {"application_properties": {}, "subject": "thing.Create"},
        "The message has no type, nor a header of that name. Set the AMQP property 'type'; from"
        " AMQP 1.0, the application property of that name.",
    ),
}


@pytest.fixture
def system(make_system: Any, migrated_sqlite_url: str) -> System:
    """A component whose broker speaks AMQP 1.0; nothing runs yet."""
    system: System = make_system(migrated_sqlite_url, CORRELATION_HEADERS="user-id")
    need_amqp_1(system)
    return system


def test_what_is_sent_as_data_is_applied(system: System) -> None:
    subscriber = system.subscriber()
    things = {case: uuid4() for case in APPLIED}
    send(system, [create(things[case], **others) for case, (others, _) in APPLIED.items()])
    system.work()
    wait_for(lambda: len(subscriber.heard) == len(APPLIED), "an event of each")
    events = {event.body["thing_id"]: event for event in subscriber.of_type("thing.Created")}
    for case, (_, kept) in APPLIED.items():
        event = events[str(things[case])]
        carried = {**event.headers, "correlation_id": event.properties.correlation_id}
        assert kept.items() <= carried.items(), case


def test_what_cannot_be_read_is_a_dead_letter_that_names_the_cause(system: System) -> None:
    replies = system.replies()
    asking = {"reply_to": f"/queues/{replies.queue}"}
    sent = [
        create(uuid4(), correlation_id=case, **asking, **others)
        for case, (others, _) in REFUSED.items()
    ]
    system.work()
    send(system, sent)
    wait_for(lambda: len(replies.heard) == len(REFUSED), "an answer for each")
    expected = {case: reason for case, (_, reason) in REFUSED.items()}
    told = {reply.properties.correlation_id: reply.body["reason"] for reply in replies.heard}
    assert {case: told[case][: len(reason)] for case, reason in expected.items()} == expected
    letters = [json.loads(line) for line in system.call("dead", "list").splitlines()]
    assert sorted(letter["reason"] for letter in letters) == sorted(told.values())


def test_a_message_id_that_is_a_uuid_names_a_command_that_cannot_be_read(system: System) -> None:
    subscriber = system.subscriber()
    system.work()
    send(system, [create(uuid4(), body=["data", "{"], message_id=["uuid", str(NAMED)])])
    wait_for(lambda: subscriber.heard, "the failure")
    assert subscriber.heard[0].body["command_id"] == str(NAMED)


def test_the_outcome_goes_to_the_address_of_a_queue(system: System) -> None:
    replies = system.replies()
    system.work()
    send(system, [create(uuid4(), reply_to=f"/queues/{replies.queue}")])
    wait_for(lambda: replies.heard, "the reply")
    assert replies.heard[0].type == "thing.Created"


def test_a_command_that_waits_longer_than_it_lives_has_expired(system: System) -> None:
    system.call("declare")  # the backstop queue, where it goes
    replies = system.replies()
    send(system, [create(uuid4(), ttl=1, reply_to=f"/queues/{replies.queue}")])
    system.work()
    wait_for(lambda: replies.heard, "the answer")
    assert replies.heard[0].body["code"] == "expired"


def test_what_the_broker_cannot_deliver_from_the_backstop_queue_costs_commands_nothing(
    system: System,
) -> None:
    system.call("declare")
    subscriber, backstop = system.subscriber(), f"{system.queue}.dead"
    send(system, [undeliverable()], backstop)
    consumer = system.work()
    consumer.wait_for_log("cannot take from the backstop queue")
    assert "INTERNAL_ERROR" in consumer.log()
    sent: list[foreign.SentCommand] = []
    while len(sent) < 20:
        sent.append(foreign.create())
        system.sender().send(sent[-1:])
        wait_for(lambda: subscriber.distinct() == len(sent), "its event")
    assert system.waiting() == 0
    assert consumer.log().count('"consuming"') == 1
    assert "the broker is away" not in consumer.log()
    assert consumer.log().count("cannot take from the backstop queue") == 1


def undeliverable() -> dict[str, Any]:
    properties = {"type": "thing.Create", "order": ["uuid", str(NAMED)]}
    return create(uuid4(), application_properties=properties)


@pytest.fixture
def managed_system(managed_broker, migrated_sqlite_url, tmp_path) -> Iterator[System]:
    """A component on a broker whose policies a test may set."""
    url = managed_broker.node.url
    settings = {"MANAGEMENT_URL": managed_broker.management}
    with running_system(url, migrated_sqlite_url, tmp_path, **settings) as system:
        need_amqp_1(system)
        yield system


@pytest.mark.long
def test_the_doctor_frees_commands_that_lie_behind_an_undeliverable_message(
    managed_system, managed_broker
):
    system = managed_system
    subscriber = system.subscriber()
    send(system, [undeliverable(), create(uuid4()), undeliverable(), create(uuid4())])
    system.work().wait_for_log("cannot take from the backstop queue", 120)
    wait_for(lambda: system.waiting(f"{system.queue}.dead") == 4, "the delivery limit")
    who = managed_broker.component(
        system.database_url, component_name=system.name, command_queue=system.queue
    )
    advice = only_finding(diagnosed(who, "dead-letter-queue-not-empty")).remedy
    set_policy, clear_policy = re.findall("`rabbitmqctl (.+?)`", advice)

    managed_broker.node.ctl(*shlex.split(set_policy))
    wait_for(lambda: len(subscriber.of_type("CommandFailed")) == 2, "the outcomes", 200)
    managed_broker.node.ctl(*shlex.split(clear_policy))
    for (letter_id,) in system.query("SELECT id FROM dead_letters"):
        system.call("dead", "replay", str(letter_id))
    wait_for(lambda: len(subscriber.of_type("thing.Created")) == 2, "the commands")
    assert system.waiting(f"{system.queue}.dead") == 0


@pytest.mark.long
def test_the_page_frees_events_that_lie_behind_an_undeliverable_message(
    managed_system, managed_broker
):
    system = managed_system
    with journeys_of(system) as sample:
        sample.declare_and_bind_queue()
        send(system, [undeliverable()], sample.queue)
        for place in ("Brno", "Graz", "Linz"):
            sample.arrive(place)
        consumer = sample.consume()
        consumer.wait_for_log("INTERNAL_ERROR")
        assert consumer.stop() == 0
        assert sample.places() == []

        sample.consume(PREFETCH_COUNT="1", BATCH_SIZE="1")
        command = pages.example("how-to/replace-a-queue.md", "discard-undeliverable-events")
        managed_broker.node.ctl(*shlex.split(command.replace("shop", system.name))[1:])
        sample.arrive("Wien")
        sample.wait_for_place("Wien")
        managed_broker.node.ctl("clear_policy", "undeliverable")
        assert sample.places() == ["Brno", "Graz", "Linz", "Wien"]
