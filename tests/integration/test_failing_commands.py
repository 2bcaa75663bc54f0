"""Commands that fail through bugs, refused statements or crashes."""

import json
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.foreign import create, update
from tests.support.system import System
from tests.support.two_consumers import let_two_take_one_retry
from tests.support.waiting import wait_for

MISBEHAVING = "tests.support.misbehaving"


def test_a_command_whose_handler_always_fails_ends_as_a_dead_letter(either_system: System) -> None:
    system = either_system
    subscriber, replies = system.subscriber(), system.replies()
    system.start("consume", module=MISBEHAVING, RETRY_DELAYS="0.1", MAX_ATTEMPTS="3")
    system.start("relay")
    thing = str(uuid4())
    command = update(thing, "bug", reply_to=replies.queue)
    system.sender().send([create(thing), command])
    wait_for(lambda: len(subscriber.heard) == 2 and replies.heard, "the failure")
    failed = subscriber.heard[1]
    assert failed.type == "CommandFailed"
    assert failed.body["command_id"] == command.command_id
    assert (failed.body["code"], failed.body["command_type"]) == ("failed", command.type)
    assert failed.body["reason"] == "It could not be applied; attempts: 3."
    assert replies.heard[0].body == failed.body
    (line,) = system.call_in_process("dead", "list").splitlines()
    letter = json.loads(line)
    assert len(letter["attempts"]) == 3
    assert "RuntimeError: the handler has a bug" in letter["traceback"]
    assert json.loads(letter["body"]) == command.body
    assert json.loads(system.call_in_process("show", thing))["value"] is None


def test_a_command_that_the_database_refuses_costs_only_itself(system: System) -> None:
    subscriber = system.subscriber()
    things = [str(uuid4()) for _ in range(20)]
    sender = system.sender()
    sender.send([create(thing) for thing in things])
    sender.send([update(thing, "fine") for thing in things[:10]])
    refused = update(things[10], "unstorable")
    sender.send([refused])
    sender.send([update(thing, "fine") for thing in things[11:]])
    system.start("consume", module=MISBEHAVING, RETRY_DELAYS="0.1", MAX_ATTEMPTS="2")
    system.start("relay")
    wait_for(lambda: len(subscriber.heard) == 40, "39 events and a failure")
    (failed,) = subscriber.of_type("CommandFailed")
    assert failed.body["command_id"] == refused.command_id
    assert failed.body["code"] == "failed"
    assert system.count("sample_things", "value = 'fine'") == 19
    assert system.query("SELECT kind FROM dead_letters") == [("failed",)]


@pytest.mark.parametrize(
    ("settings", "attempts"),
    [
        pytest.param({"MAX_ATTEMPTS": "2"}, 2, id="two attempts"),
        pytest.param({}, 5, id="default", marks=pytest.mark.long),
    ],
)
def test_a_poison_command_ends_as_a_dead_letter_and_its_neighbours_are_applied(
    system: System, settings: dict[str, str], attempts: int
) -> None:
    subscriber, replies, sender = system.subscriber(), system.replies(), system.sender()
    things = [str(uuid4()) for _ in range(30)]
    sender.send([create(thing) for thing in things])
    sender.send([update(thing, "fine") for thing in things[:15]])
    poison = update(things[15], "exit", reply_to=replies.queue)
    sender.send([poison])
    sender.send([update(thing, "fine") for thing in things[16:]])
    system.start("relay")
    deaths = 0
    while system.count("dead_letters") == 0:
        consumer = system.start("consume", module=MISBEHAVING, **settings)
        wait_for(lambda: consumer.code is not None or system.count("dead_letters"), "an end", 60)  # noqa: B023
        deaths += consumer.code is not None
        assert deaths <= 40, "the poison loops for ever"
    wait_for(lambda: len(subscriber.heard) == 60, "59 events and a failure")
    wait_for(lambda: replies.heard, "the reply")
    (failed,) = subscriber.of_type("CommandFailed")
    assert failed.body["command_id"] == poison.command_id
    assert failed.body["code"] == "crash"
    assert replies.heard[0].body == failed.body
    assert system.query("SELECT kind FROM dead_letters") == [("crash",)]
    assert system.count("sample_things", "value = 'fine'") == 29
    assert attempts <= deaths < 20, "MAX_ATTEMPTS ends it, and not the limit of the queue"
    wait_for(
        lambda: system.waiting() == system.waiting(f"{system.queue}.dead") == 0, "empty queues"
    )


def test_a_command_in_the_backstop_queue_survives_any_number_of_deaths(system: System) -> None:
    subscriber, command = system.subscriber(), create()
    backstop = f"{system.queue}.dead"
    system.call("declare")
    system.send_to(backstop, command)
    for _ in range(25):
        system.take_and_die(backstop)
    system.work()
    wait_for(lambda: subscriber.distinct() == 1, "the failure")
    assert subscriber.heard[0].body["command_id"] == command.command_id
    assert system.query("SELECT kind FROM dead_letters") == [("crash",)]


@pytest.mark.parametrize(
    "settings",
    [
        pytest.param({}, id="retry"),
        pytest.param({"MAX_ATTEMPTS": "1"}, id="replay", marks=pytest.mark.long),
    ],
)
def test_an_attempt_that_two_consumers_have_is_applied_once(
    system: System, tmp_path: Path, settings: dict[str, str]
) -> None:
    subscriber = system.subscriber()
    let_two_take_one_retry(system, tmp_path, MISBEHAVING, **settings)
    wait_for(lambda: system.count("outbox") == 0, "an empty outbox")
    subscriber.all()
    assert system.count("sample_things") == len(subscriber.of_type("thing.Created")) == 1
    assert system.query("SELECT status, attempt FROM inbox") == [("applied", 2)]
    assert system.count("retries") == 0


def test_a_waiting_command_needs_no_queue(either_system: System) -> None:
    system = either_system
    subscriber, thing = system.subscriber(), str(uuid4())
    command = update(thing, "bug")
    # The attempts must last until a slow test has stopped this consumer.
    broken = system.start("consume", module=MISBEHAVING, RETRY_DELAYS="0.5", MAX_ATTEMPTS="50")
    system.sender().send([create(thing), command])
    wait_for(lambda: system.count("retries") == 1, "the failed attempt")
    assert broken.stop() == 0
    system.start("relay")
    system.delete_queue()
    assert not system.queue_exists()
    system.declare()
    # The bug is mended. This consumer must know the repeats under another hash seed.
    system.start("consume", PYTHONHASHSEED="4711")
    system.sender().send([command] * 3)
    wait_for(lambda: subscriber.of_type("thing.Updated"), "the event")
    wait_for(lambda: system.count("retries") == 0, "no retry")
    assert system.count("inbox", "status = 'applied'") == 2
    assert json.loads(system.call_in_process("show", thing))["value"] == "bug"


def test_another_content_under_a_known_command_id_is_a_dead_letter(either_system: System) -> None:
    system = either_system
    subscriber, replies = system.subscriber(), system.replies()
    system.work()
    thing = str(uuid4())
    first = update(thing, "first")
    other = update(thing, "other", reply_to=replies.queue)
    other.body["command_id"] = first.command_id
    later = create(reply_to=replies.queue)
    system.sender().send([create(thing), first, other, later])
    wait_for(lambda: len(replies.heard) == 2, "a reply to each")
    wait_for(lambda: len(subscriber.heard) == 3, "three events, none of the failure")
    refused, created = sorted(replies.heard, key=lambda reply: reply.type)
    assert (refused.type, refused.body["code"]) == ("CommandFailed", "command-id-reused")
    assert created.body["command_id"] == later.command_id
    assert system.query("SELECT kind FROM dead_letters") == [("command-id-reused",)]
    assert json.loads(system.call_in_process("show", thing))["value"] == "first"


def test_a_replayed_dead_letter_is_applied_and_answered(either_system: System) -> None:
    system = either_system
    subscriber, replies = system.subscriber(), system.replies()
    broken = system.start("consume", module=MISBEHAVING, MAX_ATTEMPTS="1")
    system.start("relay")
    thing = str(uuid4())
    command = update(thing, "bug", reply_to=replies.queue)
    system.sender().send([create(thing), command])
    wait_for(lambda: len(replies.heard) == 1, "the failure")
    (letter,) = system.call_in_process("dead", "list").splitlines()
    assert broken.stop() == 0
    system.start("consume")  # the bug is mended
    system.call_in_process("dead", "replay", str(json.loads(letter)["id"]))
    wait_for(lambda: len(replies.heard) == 2, "the new outcome")
    assert [reply.type for reply in replies.heard] == ["CommandFailed", "thing.Updated"]
    assert subscriber.heard[-1].body["command_id"] == command.command_id
    assert system.call_in_process("dead", "list") == ""
    system.sender().send([command])
    wait_for(lambda: len(replies.heard) == 3, "the stored outcome")
    assert replies.heard[2].body == replies.heard[1].body
