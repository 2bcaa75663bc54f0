"""Replies and events that no queue takes hold up nothing, with real processes."""

from uuid import uuid4

from tests.support.foreign import create
from tests.support.system import System
from tests.support.waiting import wait_for


def test_a_reply_queue_that_is_gone_costs_nothing(either_system: System) -> None:
    system = either_system
    subscriber = system.subscriber()
    relay = system.start("relay")
    system.start("consume")
    sent = [create(reply_to=f"gone-{uuid4()}") for _ in range(20)]
    system.sender().send(sent)
    wait_for(lambda: len(subscriber.heard) == 20, "the events")
    wait_for(lambda: system.count("outbox") == 0, "an empty outbox")
    relay.wait_for_log("no queue takes this reply")
    assert relay.log().count("no queue takes this reply") == 1


def test_events_that_nobody_subscribes_to_do_not_stay(either_system: System) -> None:
    system = either_system
    relay = system.start("relay")
    system.start("consume")
    system.sender().send([create() for _ in range(20)])
    wait_for(lambda: system.count("inbox") == 20, "the commands")
    wait_for(lambda: system.count("outbox") == 0, "an empty outbox")
    relay.wait_for_log("no queue takes this event")
    assert relay.log().count("no queue takes this event") == 1


def test_a_reply_queue_that_is_full_does_not_hold_up_events(system: System) -> None:
    subscriber, replies = system.subscriber(), system.full_queue()
    relay = system.start("relay")
    system.start("consume")
    system.sender().send_at_once(create(reply_to=replies) for _ in range(100))
    wait_for(lambda: subscriber.distinct() == 100, "the events")
    wait_for(lambda: system.count("outbox") == 0, "an empty outbox")
    relay.wait_for_log("no queue takes this reply")


def test_a_forged_reply_address_does_not_hold_up_events(either_system: System) -> None:
    system = either_system
    subscriber = system.subscriber()
    forged = "amq.rabbitmq.reply-to.g2dkAA5ub2RlQGxvY2FsaG9zdAAAAAAAAAAAAAAAAA==.abc"
    commands = [create() for _ in range(60)]
    commands[30] = create(reply_to=forged)
    relay = system.start("relay")
    system.sender().send_at_once(commands)
    system.start("consume")
    wait_for(lambda: subscriber.distinct() == 60, "the events", 60)
    wait_for(lambda: system.count("outbox") == 0, "an empty outbox", 60)
    if system.broker_version() < (4,):  # from 4.0 on, the broker just drops such a message
        relay.wait_for_log("this reply cannot be sent and is set aside")
